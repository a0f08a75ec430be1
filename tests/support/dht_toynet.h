// A small network of DHT engines in memory, with a virtual clock and seeded randomness, so that
// every run is the same. Datagrams take 10 to 110 ms, depending on the pair of nodes. Nodes can
// stop, be behind a NAT, or be malicious. For unit tests: no regions, no limited bandwidth.
#ifndef SHOAL_TESTS_SUPPORT_DHT_TOYNET_H
#define SHOAL_TESTS_SUPPORT_DHT_TOYNET_H

#include <stddef.h>
#include <stdint.h>
#include "dht/kademlia/dht.h"
#include "tests/support/flights.h"
#include "tests/support/seeded.h"

#define TOYNET_NODES_MAX 400

struct dht_toynet;

struct toynet_node {
    struct dht_toynet *toynet;
    size_t index;
    struct identity identity;
    struct endpoint endpoint;
    struct dht *dht;          // nullptr: stopped, or malicious
    bool is_liar;             // answers, but returns only malicious nodes
    struct toynet_node *robs; // a malicious node that presents this node's record as its own
    bool is_deaf;             // behind a NAT: receives only from nodes it has queried
    int64_t deadline_ms;
    int64_t joined_ms; // 0: not yet
    uint64_t sent;
    uint64_t sent_bytes;
    uint64_t received;
    // Result of the last search:
    uint64_t search;
    struct contact contacts[16];
    size_t contacts_count;
    struct node_record records[DHT_RECORDS_MAX];
    size_t records_count;
    size_t kept;
    int64_t searched_ms;
    struct endpoint told; // our endpoint, as reported by others
    uint64_t dial_ticket; // ticket of a dial-back requested from this node
    struct endpoint dial_to;
    bool is_dialled_back;
    bool was_reachable;
    uint8_t asked[TOYNET_NODES_MAX / 8]; // nodes it has sent datagrams to
};

struct dht_toynet {
    struct seeded seeded;
    struct env env;
    struct membership membership;
    struct now now;
    unsigned loss_percent;
    size_t records_max;
    struct toynet_node nodes[TOYNET_NODES_MAX];
    size_t nodes_count;
    struct flights flights;
    uint64_t trace; // hash of all delivered datagrams
    size_t liars[TOYNET_NODES_MAX];
    size_t liars_count;
    // Last datagram to an address outside the toynet:
    uint8_t stray[1200];
    size_t stray_size;
    size_t stray_count;
};

struct dht_toynet *toynet_new(uint64_t seed);
void toynet_free(struct dht_toynet *toynet);
// Adds a reachable node with node 0 as its seed, and starts it.
struct toynet_node *toynet_add(struct dht_toynet *toynet);
// Adds a node without seeds; it is not started.
struct toynet_node *toynet_add_idle(struct dht_toynet *toynet);
// Replaces the node's engine by a new one with the same identity, without seeds and not started.
void toynet_restart(struct toynet_node *node);
struct toynet_node *toynet_add_liar(struct dht_toynet *toynet);
void toynet_kill(struct toynet_node *node);
void toynet_run(struct dht_toynet *toynet, int64_t ms);
// Adds nodes, one every 100 ms, and runs until all have joined.
void toynet_fill(struct dht_toynet *toynet, size_t count);
// Delivers a datagram from any endpoint to a node now.
void toynet_inject(struct toynet_node *node, const struct endpoint *from, const void *data,
                   size_t size);
// Runs until the search has ended, a minute at most. False if it has not.
bool toynet_wait(struct toynet_node *node, uint64_t search);
// The nearest running honest node to a key.
const struct toynet_node *toynet_nearest(const struct dht_toynet *toynet,
                                         const struct hash256 *key);

#endif
