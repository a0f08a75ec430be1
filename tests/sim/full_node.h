// Hosts that run a whole node: the network engine, the real share-chain with a store in memory, and
// node/mining/chain_port between them. The pool has the parameters that `shoal pool new` writes for
// Bitcoin. Each node gets the blocks of coin_model.h as if from a daemon of its own, and may have a
// miner (miner.h).
#ifndef SHOAL_TESTS_SIM_FULL_NODE_H
#define SHOAL_TESTS_SIM_FULL_NODE_H

#include <stddef.h>
#include <stdint.h>
#include "node/mining/chain_port/chain_port.h"
#include "node/mining/work/surge.h"
#include "sharechain/sharechain.h"
#include "tests/sim/coin_model.h"
#include "tests/sim/node_line.h"
#include "tests/sim/scenario.h"
#include "tests/sim/swarm.h"
#include "tests/support/share_maker.h"

#define FULL_MADE_MAX      16384
#define FULL_HASHRATE      1e12 // the hashrate that the pool file expects
#define FULL_COIN_HASHRATE 1e21
#define FULL_PRUNED_BLOCKS 2900 // after so many blocks, the first links of a pool are pruned
#define FULL_SCRIPTS       50   // payout scripts of a miner

#define MINUTE_MS 60000ll
#define HOUR_MS   (60 * MINUTE_MS)
#define DAY_MS    (24 * HOUR_MS)

struct full_net;
struct node_watch;
struct stalled_daemon;

#define MINER_JOBS_MAX 8

struct miner_job {
    struct mint *mint;
    struct u256 target; // of the shares that devices report
    int64_t from_us;    // when the devices begin it
};

struct miner {
    double hashrate;                       // per second
    uint32_t script_first;                 // number of the first of its FULL_SCRIPTS payout scripts
    bool has_one_payee;                    // it uses only its first script
    bool has_aux_script;                   // in a pool with an auxiliary chain
    bool finds_all_grains;                 // whatever the grain_shift of the net
    struct miner_job jobs[MINER_JOBS_MAX]; // the current job, then those not yet begun
    size_t jobs_count;
    int64_t pace_ms;       // see miner.h; 0: the devices get each mint
    struct mint *withheld; // the newest mint, if the devices have not got it
    int64_t paced_us;      // when they get it
    struct surge surge;
    int64_t renew_us;   // when the node makes the next job
    int64_t share_us;   // when the devices find the next share
    struct u256 target; // the target that the next share meets
    int64_t due_us;     // of the next event
    uint64_t found;     // valid shares
    // The work of all shares that the devices have found, and the weight of the valid ones.
    double work_done, work_kept;
};

// See income.h.
struct income {
    double hashes;
    double earned[COINS_COUNT]; // as the number of solo hashes that earn as much
    int64_t booked_us;
};

struct full_node {
    struct full_net *net;
    const struct pool *pool; // that of the net, unless it is set before the first start
    struct swarm_node *swarm_node;
    struct store *store;
    struct sharechain *chain; // nullptr: down
    struct chain_port *port;
    struct network_chain table;
    struct miner miner;
    struct income income;
    struct node_line line;
    struct node_watch *watch;       // nullptr: it has no credit watch
    struct stalled_daemon *stalled; // nullptr: its daemon gets blocks (node_daemon.h)
    bool is_alone_in_skip;      // it is not synced while time is skipped, and receives no shares
    bool lacks_daemon;          // it gets headers only from peers, and has no miner
    size_t headers_count;       // headers that its daemon has given to the chain
    struct hash256 topic_block; // the block last passed to network_set_topic_block
    // Makes the node hostile by changing its table; nullptr: honest.
    void (*twist)(struct full_node *node, struct network_chain *table);
    struct network_chain honest; // the original table, for `twist`
    void *twist_data;
};

// A share mined in this simulation.
struct made {
    struct hash256 id;
    unsigned side; // partition of its miner
};

struct full_net {
    struct swarm swarm;
    struct coin_model coin;
    struct pool pool;
    struct full_node **nodes;
    size_t count;
    size_t capacity;
    struct made *made; // the first FULL_MADE_MAX outside full_net_skip
    size_t made_count;
    bool is_skipping;
    uint32_t tidy_links; // links between calls of full_node_tidy in a skip; each visits all links
    bool counts_income;
    uint8_t grain_shift; // of all miners; grains take most of the time of a long history
    // Sees each share that becomes valid in a node, and returns whether to relay it. May be
    // nullptr.
    bool (*screening_share)(void *context, struct full_node *node, const struct new_share *share);
    // Passes a share to another node while time is skipped. nullptr: each arrives at once.
    void (*deliver)(void *context, struct full_node *finder, struct full_node *receiver,
                    const struct made_share *made);
    void *watch_context; // passed to screening_share and deliver
};

// Differences from a new pool on Bitcoin. 0: none.
struct full_options {
    // The name of a built-in pool, for its parameters, policy, block spacing and kind of proof of
    // work. Genesis, anchor and the other rules of the coin stay those of coin_model.h.
    const char *built_in;
    uint8_t version; // versions 1 and 2 also get their original number of grains per link
    bool has_120_grains;
    uint32_t link_spacing; // the half-life grows with it
    uint32_t genesis_after_s;
    uint32_t block_spacing_s;
    double coin_hashrate;
};
// options may be nullptr.
struct full_net *full_net_new(const struct scenario_run *run, const struct full_options *options);
// The same for scenarios with weeks of history. In a small run, blocks come every two minutes, so
// that a window has a fifth of the links, and miners use a grain_shift that leaves one or two
// shares a link.
struct full_net *full_net_new_long(const struct scenario_run *run, struct full_options options);
void full_net_free(struct full_net *net, const struct scenario_run *run);

// Payout script i, of a kind that the pool's chain pays.
struct script full_net_script(const struct full_net *net, uint32_t i);

// Adds a node that is down. options may be nullptr.
struct full_node *full_net_add(struct full_net *net, const struct host_options *options);
// Opens only the node's chain.
void full_node_open(struct full_node *node);
// Starts the network, and opens the chain if needed.
void full_node_start(struct full_node *node);
// Stops the node, but keeps its store and the saved state of the network.
void full_node_stop(struct full_node *node);
// Gives a node the new blocks of its daemon.
void full_node_follow_daemon(void *context);
// Adds and starts honest nodes until there are `count`.
void full_net_fill(struct full_net *net, size_t count);
// The node of a table's context, for `twist`.
struct full_node *full_node_of_port(void *port);

// Prunes the chain, which the port does only while the network engine runs.
void full_node_tidy(struct full_node *node);
// Lets time pass cheaply. The network engines are stopped meanwhile, and miners add their shares
// directly to the open chains of their partition.
void full_net_skip(struct full_net *net, int64_t ms);
// Like full_net_skip, until the coin has this number of further blocks.
void full_net_skip_blocks(struct full_net *net, size_t blocks);

bool full_node_is_synced(const struct full_node *node);
// Like full_node_is_synced, but true while time is skipped, unless `is_alone_in_skip` is set.
bool full_node_is_current(const struct full_node *node);
// As network_is_apart. In skipped time, shares pass without the network, so no node is apart.
bool full_node_is_apart(const struct full_node *node);
struct network_stats full_node_stats(const struct full_node *node);
// Bytes in the store, without the coin's headers.
size_t full_node_stored(const struct full_node *node);
// Bans of honest nodes by honest ones, since the simulation began.
size_t full_net_honest_banned(const struct full_net *net);

#endif
