// Nodes for the tests of sync. Each has a toy chain and a sync engine, and answers requests from
// its table, which a test may falsify. Messages are encoded and take time on a virtual clock. The
// peer number of a node is its index plus 1.
#ifndef SHOAL_TESTS_UNIT_DHT_SYNC_SYNC_WORLD_H
#define SHOAL_TESTS_UNIT_DHT_SYNC_SYNC_WORLD_H

#include "dht/gossip/serve.h"
#include "dht/sync/sync.h"
#include "tests/unit/dht/sync/sync_toy.h"

#define WORLD_NODES_MAX 12
#define WORLD_START_MS  5000

struct world_message {
    struct world_message *next;
    int64_t at_ms;
    size_t from, to;
    uint8_t type;
    size_t size;
    uint8_t bytes[];
};

struct world;

struct world_node {
    struct world *world;
    size_t number;
    struct toy_chain toy;
    struct network_chain served; // table for answering requests
    struct sync *sync;           // NULL: only answers requests
    bool is_connected[WORLD_NODES_MAX];
    struct chain_tip claim; // tip claimed in HELLO; initially the real one
    int64_t latency_ms;
    uint32_t bytes_ms;     // rate of its up-link; 0: unlimited
    int64_t busy_until_ms; // when its up-link is free again
    int answers_left;      // then it stops answering; -1: unlimited
    bool is_full;          // its queues to all peers are full
    bool has_vote;         // on the clock of other nodes
    unsigned requests[PEER_TYPES_END - PEER_HELLO];
    unsigned requests_of[WORLD_NODES_MAX]; // received, by type
    // Events of its engine
    unsigned faults[PEER_FAULTS_COUNT];
    unsigned faults_of[WORLD_NODES_MAX];
    enum peer_fault last_fault;
    enum sync_phase phase;
    unsigned phase_changes;
    bool was_fetching;
    size_t memory_max;
    int64_t done_ms;
    size_t passed_on; // for tests that count relayed shares
};

struct world {
    struct world_node nodes[WORLD_NODES_MAX];
    size_t count;
    int64_t ms;
    struct world_message *messages; // in order of arrival
    uint64_t steps;
};

struct world *world_new(size_t count);
void world_free(struct world *world);
// Creates the node's engine.
void world_add_sync(struct world *world, size_t number);
// Connects two nodes; both send HELLO.
void world_connect(struct world *world, size_t a, size_t b);
void world_disconnect(struct world *world, size_t a, size_t b);
// Sends the node's claim to all peers; world_tell first sets it to the real tip.
void world_hello(struct world *world, size_t number);
void world_tell(struct world *world, size_t number);
// Sends a message made by the test.
void world_send(struct world *world, size_t from, size_t to, const struct peer_message *message);
struct now world_now(const struct world *world);
// Runs until no message is in flight and no deadline is due within ms, or until ms are over.
void world_run(struct world *world, int64_t ms);
// Runs until the node is in this phase. False if it is not within ms.
bool world_run_until(struct world *world, size_t number, enum sync_phase phase, int64_t ms);
bool world_same_tip(const struct world *world, size_t a, size_t b);

#endif
