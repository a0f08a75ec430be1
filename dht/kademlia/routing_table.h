// Kademlia routing table (docs/protocol/p2p.md, Finding nodes), one per address family. Buckets are
// numbered by the leading bits that an id shares with ours. They hold 16 nodes; the first two,
// where look-ups begin, 64 and 32.
//
// A node enters only by answering a query of ours, and leaves only when our own pings fail. The
// table sends nothing: the caller asks it which nodes to ping.
#ifndef SHOAL_DHT_KADEMLIA_ROUTING_TABLE_H
#define SHOAL_DHT_KADEMLIA_ROUTING_TABLE_H

#include <stddef.h>
#include <stdint.h>
#include "dht/kademlia/rtt.h"
#include "dht/transport/contact.h"
#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define ROUTING_BUCKET_MAX       16
#define ROUTING_BUCKET_0_MAX     64
#define ROUTING_BUCKET_1_MAX     32
#define ROUTING_REPLACEMENTS_MAX 10 // per bucket: nodes that answered but found no slot
#define ROUTING_BUCKET_NEAR_MAX  2  // per bucket and /24 or /48
#define ROUTING_BUCKET_WIDE_MAX  4  // per bucket and /16 or /32
#define ROUTING_TABLE_NEAR_MAX   10 // per table and /24 or /48
#define ROUTING_PINGS            3  // failed pings after a lost query before a node is removed
#define ROUTING_SAVED_MAX        512
#define ROUTING_SAVED_SIZE_MAX   (8 + ROUTING_SAVED_MAX * 83)

struct routing_table;

struct routing_config {
    struct node_id own;
    // Nodes may share addresses: pool on one machine or test network. Disables the limits per
    // network.
    bool is_crowded;
};

struct routing_node {
    struct contact contact;
    struct rtt rtt;
    struct mono_time answered; // last answer
    uint64_t token;            // latest token from this node, see token.h
    bool is_inbound;           // it contacted us first
    unsigned pings_sent;       // since a query was lost; only valid for suspects
    struct mono_time suspect_since;
};

// A node's answer to a query of ours. The endpoint is where the query was sent.
struct routing_answer {
    struct contact contact;
    int64_t round_trip_ms;
    uint64_t token;
    bool is_inbound;
};

enum routing_result {
    ROUTING_ADDED,
    ROUTING_KNOWN,          // already in the table; updated
    ROUTING_REPLACEMENT,    // stored for when a slot becomes free
    ROUTING_SELF,           // our own id
    ROUTING_NEIGHBOURS,     // too many nodes of its network
    ROUTING_INBOUND_ENOUGH, // half of the bucket are inbound nodes already
    ROUTING_NO_ROOM,        // slower than all replacements
};

struct routing_table *routing_table_new(const struct routing_config *config);
void routing_table_free(struct routing_table *table);

enum routing_result routing_table_answered(struct routing_table *table,
                                           const struct routing_answer *answer,
                                           struct mono_time now);
// Whether to query this node so that it can enter: it is unknown, and a slot is free.
bool routing_table_wants(const struct routing_table *table, const struct contact *contact,
                         bool is_inbound);
// A query to this node was lost. It is now suspect: not returned by routing_table_closest, and not
// passed on to other nodes, until it answers.
void routing_table_lost(struct routing_table *table, const struct node_id *id,
                        struct mono_time now);

// The next suspect to ping. Call until it returns false, then call routing_table_tick.
bool routing_table_next_ping(struct routing_table *table, struct mono_time now,
                             struct contact *contact);
// Replaces nodes whose last ping failed. While no node answers at all, none is removed: our own
// connection is probably down.
void routing_table_tick(struct routing_table *table, struct mono_time now);
struct mono_time routing_table_next_deadline(const struct routing_table *table);

// nullptr if not found. Valid until the table changes.
const struct routing_node *routing_table_find(const struct routing_table *table,
                                              const struct node_id *id);
// The node with this id prefix and key; nullptr if not found.
const struct routing_node *routing_table_find_hint(const struct routing_table *table,
                                                   const struct hint *hint);
// Returns up to `count_max` nodes nearest to a key, nearest first, without suspects.
size_t routing_table_closest(const struct routing_table *table, const struct hash256 *key,
                             struct contact *out, size_t count_max);
// The node with the oldest answer, without suspects; nullptr if there is none.
const struct routing_node *routing_table_oldest(const struct routing_table *table);

// Picks the bucket with the oldest look-up, if that is at least age_ms ago, marks it as looked up
// and returns a random id in it. Ignores buckets deeper than the deepest one in use.
bool routing_table_refresh(struct routing_table *table, const struct env *env, int64_t age_ms,
                           struct mono_time now, struct hash256 *target);

// A random id of a bucket, 0..255.
void routing_table_random_id(const struct routing_table *table, const struct env *env,
                             unsigned bucket, struct hash256 *out);
// Marks the bucket as looked up, because its nodes are up to date. routing_table_refresh skips it
// for a while.
void routing_table_looked_up(struct routing_table *table, unsigned bucket, struct mono_time now);

size_t routing_table_count(const struct routing_table *table);
static inline size_t routing_bucket_capacity(unsigned bucket)
{
    if (bucket > 1)
        return ROUTING_BUCKET_MAX;
    return bucket == 0 ? ROUTING_BUCKET_0_MAX : ROUTING_BUCKET_1_MAX;
}
// No bucket from this one on has ever held a node.
unsigned routing_table_depth(const struct routing_table *table);
// Number of nodes in a bucket, 0..255.
size_t routing_table_bucket_count(const struct routing_table *table, unsigned bucket);
// Iterates over all nodes, nearest buckets last. Start with *cursor = 0.
const struct routing_node *routing_table_next(const struct routing_table *table, size_t *cursor);

// Encodes the table, to keep it over a restart: u8 version=1, u16 count, then per node bytes(32)
// id, bytes(32) key, u8 family (4 or 6), bytes(4 or 16) address, u16 port. Takes one node of each
// bucket in turn, so that the first few are spread over all distances. Leaves out suspects. At most
// ROUTING_SAVED_SIZE_MAX bytes.
void routing_table_encode(const struct routing_table *table, struct buffer *out);
// Decodes at most `count_max` contacts. They enter a table only after they have answered. False if
// the bytes are malformed.
bool routing_contacts_decode(const void *data, size_t size, struct contact *out, size_t count_max,
                             size_t *count);

#endif
