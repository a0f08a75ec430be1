// Nodes without a network: each has a share-chain with its port, and one catches up with another by
// the engine in dht/sync.
#ifndef SHOAL_TESTS_UNIT_NODE_MINING_CHAIN_PORT_FIXTURE_H
#define SHOAL_TESTS_UNIT_NODE_MINING_CHAIN_PORT_FIXTURE_H

#include "node/mining/chain_port/chain_port.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

// Tests that run in one version of the protocol, in two, or in each.
#define VERSION_TEST(name, version)   UNIT_CASES(name, IN_VERSION(name, version))
#define TWO_VERSIONS_TEST(name, a, b) UNIT_CASES(name, IN_VERSION(name, a), IN_VERSION(name, b))
#define EACH_VERSION_TEST(name)                                                                    \
    UNIT_CASES(name, IN_VERSION(name, 1), IN_VERSION(name, 2), IN_VERSION(name, 3))
#define IN_VERSION(test, version)                                                                  \
    {                                                                                              \
        #test " (version " #version ")", test, nullptr, nullptr, &(uint8_t)                        \
        {                                                                                          \
            version                                                                                \
        }                                                                                          \
    }

struct port_node {
    struct maker_random random;
    struct env env;
    const struct pool *pool;
    struct store *store;
    struct sharechain *chain;
    struct chain_port *port;
    struct network_chain table;
    size_t told_shares; // shares announced without a body
    size_t told_links;  // shares announced with a body
    size_t told_own;
    size_t tip_changes;
    size_t own_tips;
    size_t damage_reports;        // log lines that report damage
    uint64_t replaced_at;         // sequence of the store when its chain was last replaced
    bool is_pruned_by_test;       // the test prunes; the port does not while the node catches up
    struct port_sync_state *sync; // while it catches up
};

// A devchain pool in which the difficulty of links doubles within two links if they come every
// second. A window holds about 1500 of the easiest links, or 30 after 12 such fast links.
void port_pool(struct pool *pool);
// The same with an auxiliary chain. Most of its miners earn both coins.
void port_pool_aux(struct pool *pool);
// Like port_pool, with another window.
void port_pool_window(struct pool *pool, uint32_t window_multiple);
// The pools above have the current version, and keep the links of 2,000 blocks. After this call,
// pruning keeps about PORT_KEPT_LINKS, if a block follows every ninth link.
void port_pool_shorten(struct pool *pool);
#define PORT_KEPT_LINKS 780
// Like port_pool. Version 2 has an auxiliary chain. In version 3, a window ends after 6 blocks.
void port_pool_version(struct pool *pool, uint8_t version);
// Gives the pool the version in `state`, the argument of a VERSION_TEST. Shortens it from version 3
// on; older versions prune by work, and so keep fewer links anyway.
void port_pool_for_pruning(struct pool *pool, void **state);
void port_node_open(struct port_node *node, const struct pool *pool, uint64_t seed);
void port_node_close(struct port_node *node);
// Stops the node and starts it again with its store.
void port_node_restart(struct port_node *node);
uint32_t port_node_height(const struct port_node *node);
// The number of entries in a table of its store.
size_t port_node_entries(const struct port_node *node, enum store_table table);
// Lets its port do all pending work.
void port_node_tidy(struct port_node *node, int64_t clock_s);

// Mining at a node.
struct port_growth {
    uint32_t links;
    uint32_t grains;      // before each link
    uint32_t seconds;     // between two links
    uint32_t block_links; // a block after this many links; 0: none
    uint32_t scripts;     // number of miners
    uint32_t teams;       // number of teams; the miners change between them and no team
};
// Mines from *clock_s on, and advances it.
void port_node_grow(struct port_node *node, const struct port_growth *growth, int64_t *clock_s);
// Mines up to this height quickly: without grains, and with a block after every ninth link.
void port_node_fill(struct port_node *node, uint32_t height, int64_t *clock_s);
// Both clocks at this second.
struct now port_now(int64_t seconds);

// Gives the node all block headers of another one, as its daemon does.
void port_node_give_headers(struct port_node *node, const struct port_node *from);
// The same, and its daemon reports the best of them.
void port_node_give_daemon(struct port_node *node, const struct port_node *from);

// One run of the engine in dht/sync at `to`, with `from` as its peer. Messages are encoded and
// answered as by the network (dht/gossip/serve.h).
struct port_sync {
    struct port_node *from;
    struct port_node *to;
    struct port_node *second; // another peer, with the next number; nullptr: none
    uint32_t source;          // the peer number of `from` at `to`; 0 selects 1
    int64_t clock_s;          // time of the beginning
    uint32_t links_max;       // stops after this many links; 0: all
    int64_t answer_ms[2];     // the time that an answer of each peer takes
    // Called for each share that a peer sends; may change it. nullptr: none.
    void (*meddle)(void *context, uint8_t *share, size_t size);
    void *context;
    size_t answering;              // during `meddle`: 0 for `from`, 1 for `second`
    unsigned faults;               // of the peers, in the last run
    struct port_sync_state *state; // between begin and end
};
void port_sync_begin(struct port_sync *sync);
// Handles the next message or deadline. False if there is none for some seconds.
bool port_sync_step(struct port_sync *sync);
struct now port_sync_now(const struct port_sync *sync);
// Returns whether a proven chain was followed.
bool port_sync_end(struct port_sync *sync);
// Begins the sync, runs all its steps, and ends it.
bool port_sync_run(struct port_sync *sync);

// Checks that tip, window, credits of its links, weights and payouts are equal.
void port_assert_equal(struct port_node *a, struct port_node *b);
// Tidies the node. Then checks that nothing waits, and that the store has no record of another
// chain.
void port_assert_clean(struct port_node *node, int64_t clock_s);

#endif
