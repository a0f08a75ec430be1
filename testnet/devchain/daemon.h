// The daemon without its network: connects chain, mempool, traffic generator and disk. Called by
// the RPC; main calls daemon_tick. `now` is always a parameter.
#ifndef SHOAL_TESTNET_DEVCHAIN_DAEMON_H
#define SHOAL_TESTNET_DEVCHAIN_DAEMON_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "node/base/error.h"
#include "node/base/time.h"
#include "testnet/devchain/chain.h"
#include "testnet/devchain/fault.h"
#include "testnet/devchain/generator.h"
#include "testnet/devchain/mempool.h"
#include "testnet/devchain/store.h"
#include "testnet/devchain/template.h"

// A block of a real chain, below the first one that the daemon has.
struct earlier_block {
    int64_t height;
    const char *id; // as daemons show it; nullptr ends a list
};

struct daemon_options {
    const struct chain_params *params;
    enum block_kind kind;
    uint32_t bits;
    uint32_t genesis_time;
    // These four are as in struct chain_options.
    const uint8_t *genesis_header;
    int64_t genesis_height;
    uint64_t size_limit;
    uint32_t activation_time;
    const struct earlier_block *earlier_blocks; // for getblockhash below genesis_height
    enum bip54_state bip54;
    uint32_t version;       // in getnetworkinfo; 0: that of devchain, or of Bitcoin Cash Node
    const char *subversion; // in getnetworkinfo; nullptr: the default
    double spacing;         // target time between blocks, for the rate of transactions
    uint64_t transactions;  // target number per block
    const char *directory;  // where blocks are stored; nullptr: in memory
};

// Real daemons hold their main lock while they create a template or check a proposal, and answer
// no other call until then.
struct main_lock {
    int64_t template_ms, proposal_ms; // how long each of these calls holds the lock
    bool is_held;
    struct mono_time holder; // arrival of the request that holds it
    struct mono_time until;
};

// For tests that link the daemon: scripted answers that replace the check of block proposals.
struct proposal_script {
    unsigned count;    // number of further proposals that get the scripted answer
    const char *text;  // the result, or the message of the error
    int code;          // of an RPC error; 0: none
    bool is_held;      // no proposal is answered
    bool ignores_mode; // the answer is a template
};

struct daemon {
    struct daemon_options options;
    const struct env *env;
    struct chain *chain;
    struct mempool *mempool;
    struct generator *generator;
    struct block_file *store;
    struct fault fault;
    // For tests that link the daemon: getblock refuses blocks below this height, and counts calls.
    int64_t pruned_below;
    uint64_t getblock_count, getblockheader_count;
    uint64_t wrong_logins_count; // bitcoind logs these, but not the requests without a login
    // Also for tests: slow calls, and a header height ahead of the daemon's blocks.
    struct main_lock lock;
    int64_t headers_height;
    // Not 0: it is in its initial download at this height, whatever its chain has.
    int64_t syncing_height;
    // The requests that wait for an answer, also abandoned ones, and their limit; 0: none.
    size_t queued_count, queued_max;
    // Its RPC threads; 0: no limit. A request keeps its thread until the answer is ready, even if
    // its client has gone. Further requests wait in the order of their arrival.
    size_t threads;
    bool lacks_wait;     // it does not have waitforblockheight
    const char *warning; // in getblockchaininfo and getnetworkinfo; nullptr: none
    int64_t expiry_time; // Unix time in "upgrade_status"; 0: it does not expire
    bool is_blocks_only; // only getnetworkinfo shows it
    struct proposal_script proposal_script;
    uint64_t proposals_count; // proposals answered so far
    struct now started;
    struct mono_time generated_until; // transactions up to this time have been created
    bool is_stopping;
};

// Returns nullptr with a message in `error` if the stored chain is not usable. env is borrowed and
// must outlive the daemon.
struct daemon *daemon_new(const struct env *env, const struct daemon_options *options,
                          struct now now, struct error *error);
void daemon_free(struct daemon *daemon);

// Submits a block, updates the mempool if the tip changes, and logs the result.
enum block_verdict daemon_submit(struct daemon *daemon, const uint8_t *bytes, size_t size,
                                 struct wall_time now);
// Creates the transactions that are due.
void daemon_tick(struct daemon *daemon, struct mono_time now);
// Mines one block on the tip, after filling the mempool with a block's worth of traffic. False if
// hashes_max did not suffice or the disk is full.
bool daemon_generate(struct daemon *daemon, const struct mine_options *mine, struct wall_time now,
                     struct hash256 *id);
// Replaces the last `count` blocks (count <= height) by mining a branch of count + 1 blocks without
// transactions, or more if that branch would be parked. Fails like daemon_generate.
bool daemon_reorganise(struct daemon *daemon, uint64_t count, uint64_t hashes_max,
                       struct wall_time now);
// Average number of hashes to find a block.
double daemon_hashes_per_block(const struct daemon *daemon);

#endif
