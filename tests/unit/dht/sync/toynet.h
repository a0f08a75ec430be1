// Nodes for the tests of sync. Each has a toy chain and a sync engine, and answers requests from
// its table, which a test may falsify. Messages are encoded and take time on a virtual clock. The
// peer number of a node is its index plus 1.
#ifndef SHOAL_TESTS_UNIT_DHT_SYNC_TOYNET_H
#define SHOAL_TESTS_UNIT_DHT_SYNC_TOYNET_H

#include "dht/gossip/serve.h"
#include "dht/sync/sync.h"
#include "tests/support/flights.h"
#include "tests/unit/dht/sync/toy.h"

#define TOYNET_NODES_MAX 12
#define TOYNET_START_MS  5000

struct sync_toynet;

struct toynet_node {
    struct sync_toynet *toynet;
    size_t number;
    struct toy_chain toy;
    struct network_chain served; // table for answering requests
    struct sync *sync;           // nullptr: only answers requests
    bool is_connected[TOYNET_NODES_MAX];
    struct chain_tip claim; // tip claimed in HELLO; initially the real one
    int64_t latency_ms;
    uint32_t bytes_ms;     // rate of its up-link; 0: unlimited
    int64_t busy_until_ms; // when its up-link is free again
    int answers_left;      // then it stops answering; -1: unlimited
    bool is_full;          // its queues to all peers are full
    bool has_vote;         // it counts when other nodes check their clocks
    unsigned requests[PEER_TYPES_END - PEER_HELLO];
    unsigned requests_of[TOYNET_NODES_MAX]; // requests sent, by receiving node
    // Events of its engine
    unsigned faults[PEER_FAULTS_COUNT];
    unsigned faults_of[TOYNET_NODES_MAX];
    enum peer_fault last_fault;
    enum sync_phase phase;
    unsigned phase_changes;
    bool was_fetching;
    size_t memory_max;
    int64_t done_ms;
    size_t passed_on; // for tests that count relayed shares
};

struct sync_toynet {
    struct toynet_node nodes[TOYNET_NODES_MAX];
    size_t count;
    int64_t ms;
    struct flights flights;
    uint64_t steps;
};

struct sync_toynet *toynet_new(size_t count);
void toynet_free(struct sync_toynet *toynet);
// Creates the node's engine.
void toynet_add_sync(struct sync_toynet *toynet, size_t number);
// Connects two nodes; both send HELLO.
void toynet_connect(struct sync_toynet *toynet, size_t a, size_t b);
void toynet_disconnect(struct sync_toynet *toynet, size_t a, size_t b);
// Sends the node's claim to all peers; toynet_tell first sets it to the real tip.
void toynet_hello(struct sync_toynet *toynet, size_t number);
void toynet_tell(struct sync_toynet *toynet, size_t number);
// Sends a message made by the test.
void toynet_send(struct sync_toynet *toynet, size_t from, size_t to,
                 const struct peer_message *message);
struct now toynet_now(const struct sync_toynet *toynet);
// Runs until no message is in flight and no deadline is due within ms, or until ms are over.
void toynet_run(struct sync_toynet *toynet, int64_t ms);
// Runs until the node is in this phase. False if it is not within ms.
bool toynet_run_until(struct sync_toynet *toynet, size_t number, enum sync_phase phase, int64_t ms);
bool toynet_same_tip(const struct sync_toynet *toynet, size_t a, size_t b);

#endif
