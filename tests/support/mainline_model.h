// A model of BitTorrent's mainline DHT: nodes that answer get_peers and announce_peer as libtorrent
// does, and liars. The caller delivers the datagrams.
//
// Routing tables are not stored. A node names 8 nodes that are at least one bit nearer to the key
// than itself, always the same ones, or else the 8 nearest.
#ifndef SHOAL_TESTS_SUPPORT_MAINLINE_MODEL_H
#define SHOAL_TESTS_SUPPORT_MAINLINE_MODEL_H

#include <stddef.h>
#include <stdint.h>
#include "dht/mainline/krpc.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define MODEL_ANSWER_MAX 4096
#define MODEL_KEEP_MS    (32 * 60000) // lifetime of an announcement, as in jech/dht
#define MODEL_KEYS_MAX   4            // keys that liars can attack
#define MODEL_PHANTOMS   64           // invented nodes per key
#define MODEL_DECOYS     16

// No liar stores announcements.
enum model_role {
    MODEL_HONEST,
    MODEL_DEAD,    // appears in answers of other nodes, but never answers
    MODEL_SPY,     // has an id next to a key; names other spies, and the same decoys as they do
    MODEL_FORGER,  // names near nodes with valid ids that do not exist, and random addresses
    MODEL_DROPPER, // answers like an honest node
    MODEL_BLOATER, // fills 1,500 bytes or more with random nodes and addresses
};

struct model_announcement {
    struct mainline_id info_hash;
    struct endpoint endpoint;
    struct mono_time until;
};

struct model_node {
    struct mainline_node node;
    enum model_role role;
    struct model_announcement *stored;
    size_t stored_count;
    size_t stored_capacity;
    uint64_t get_peers; // get_peers queries received
    uint64_t announces; // announce_peer queries received with the right token
};

struct mainline_model {
    const struct env *env;
    struct model_node *nodes;
    struct model_node **by_id;
    size_t count;
    struct mainline_id keys[MODEL_KEYS_MAX];
    struct mainline_node phantoms[MODEL_KEYS_MAX][MODEL_PHANTOMS];
    size_t keys_count;
    struct endpoint decoys[MODEL_DECOYS];
    bool omits_ip; // answers omit the requester's address, as before BEP 42
};

// A query, as a DHT node reads it.
struct model_query {
    struct bytes_view transaction;
    struct mainline_id info_hash;
    bool is_announce;
    struct bytes_view token;
    uint16_t port;
};
// False unless it is get_peers or announce_peer of a read-only node.
bool model_query_decode(const void *data, size_t size, struct model_query *query);

// Makes room for `count` nodes. env is borrowed.
void mainline_model_init(struct mainline_model *model, const struct env *env, size_t count);
void mainline_model_clear(struct mainline_model *model);
// Adds a node with a random id, which is valid by BEP 42 or not.
struct model_node *mainline_model_add(struct mainline_model *model, const struct endpoint *endpoint,
                                      enum model_role role, bool is_valid);
// Sets the keys that the liars attack, and sorts the nodes. Call it after adding nodes.
void mainline_model_aim(struct mainline_model *model, const struct mainline_id *keys, size_t count);
// Stores an announcement at a node.
void model_node_store(struct model_node *node, const struct model_announcement *announcement);

struct model_arrival {
    struct endpoint from;
    struct bytes_view bytes;
    struct mono_time at;
};
// Appends the node's answer, at most MODEL_ANSWER_MAX bytes. False if it gives none.
bool mainline_model_answer(struct mainline_model *model, struct model_node *node,
                           const struct model_arrival *arrival, struct buffer *out);

#endif
