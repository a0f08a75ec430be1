// Records of the blocks found by this node's miners and their results, kept in STORE_BLOCKS. The
// pool's own chain and its auxiliary chain have a list each.
#ifndef SHOAL_NODE_MINING_BLOCKS_H
#define SHOAL_NODE_MINING_BLOCKS_H

#include "node/io/daemon/backend.h"
#include "node/coin/script.h"
#include "node/mining/core.h"

struct aux_paid;
struct node_daemons;
struct stopwatch;

struct found_block {
    enum coin coin;
    uint64_t number; // 1, 2, ... of the coin's list
    struct hash256 id;
    struct hash256 share; // with COIN_AUX: the share that proves the block and names its payouts
    int64_t height;
    int64_t found_at; // Unix time
    uint64_t coinbase_value;
    struct script payout_script; // of the miner that found it
    struct script aux_script;    // with COIN_AUX and is_solo: receives the coins
    char user[128];
    bool is_link;
    bool is_solo;  // by choice: it pays only this miner, and is no share
    bool has_fate; // a daemon has reported a final result
    enum block_fate fate;
    enum block_state state;
    int64_t confirmations;
    char reason[128];
    uint64_t found_ns; // of net_clock_ns; 0: found before this start
    bool is_kept;      // the whole block is in the store, to be submitted again after a restart
    bool is_due;       // to be submitted again once the disk responds
};

// The list of one coin.
struct node_blocks {
    // Borrowed
    const struct node_core *core;
    struct stopwatch *stopwatch;
    const struct node_daemons *daemons; // of the same coin
    struct aux_paid *aux_paid;          // with COIN_AUX
    enum coin coin;
    // State
    struct found_block *items; // newest last
    size_t count, capacity;
    bool has_due; // at least one block is_due
};

// Reads the blocks of earlier runs. Open daemons watch them (blocks_resume).
bool blocks_load(struct node_blocks *blocks);
void blocks_clear(struct node_blocks *blocks);
// Confirmations after which the coins of a block can be spent.
int64_t blocks_maturity(const struct pool *pool, enum coin coin);
struct found_block *blocks_add(struct node_blocks *blocks, const struct found_block *block);
// Stores the whole block until every daemon has refused it or it is mature.
// Otherwise it would be lost if the node stops while the daemon is down, or if the daemon crashes
// right after it accepted the block.
void blocks_keep(struct node_blocks *blocks, struct found_block *block, const void *bytes,
                 size_t size);
// The daemons, if they are open, watch all blocks and get those again that none has accepted.
void blocks_resume(struct node_blocks *blocks);
// At the end of a turn of the loop: submits the blocks that the disk did not return in time.
void blocks_turn_ended(struct node_blocks *blocks);
// True if a daemon has the block, on its best chain or on a branch.
bool blocks_is_taken(const struct found_block *block);
bool blocks_is_refused(const struct found_block *block);
struct found_block *blocks_find(const struct node_blocks *blocks, const struct hash256 *id);
// The number of solo blocks, or of the others.
size_t blocks_count(const struct node_blocks *blocks, bool is_solo);
// The script that receives all coins of a solo block.
const struct script *blocks_solo_script(const struct found_block *block);
// Passes the states of auxiliary blocks found here on to aux_paid. The daemon reports a state once,
// usually before a link credits the block's share.
void blocks_place_aux(const struct node_blocks *blocks);
// Events of the daemons; the context is the list. Peers' blocks are in no list.
void blocks_result(void *context, const struct block_report *report);
void blocks_moved(void *context, const struct hash256 *hash, enum block_state state,
                  int64_t confirmations);
void blocks_missing(void *context, const struct hash256 *hash);

#endif
