// Connects the ledger of one coin with its daemons. Records the results of blocks found here and
// submits them again if needed; takes the ledger's questions to the daemon in use, and brings it
// blocks from any daemon that has them.
#ifndef SHOAL_NODE_MINING_BLOCKS_H
#define SHOAL_NODE_MINING_BLOCKS_H

#include "node/books/books.h"
#include "node/mining/core.h"

struct node_daemons;
struct stopwatch;

// Why the ledger wants a block, the most urgent reason first.
enum block_need { NEED_SCAN, NEED_UNREAD, NEED_TXID };

struct node_blocks {
    // Borrowed
    const struct node_core *core;
    struct stopwatch *stopwatch;
    const struct books *books;
    const struct node_daemons *daemons; // of the same coin
    enum coin coin;
    // State
    bool has_due; // at least one find is_due
    struct net_timer *timer;
    struct watch_tip tip;
    struct mono_time tip_at;       // when it was first seen
    struct mono_time behind_since; // of the ledger's scan; 0: it is not behind
    struct mono_time ask_at;       // no request before
    size_t unanswered;             // questions of the last request
    // The next block to read
    enum block_need need;
    int64_t wanted_height; // 0: none
    struct hash256 wanted; // zero until the daemon has named it
    size_t daemon;         // that is asked for it
    unsigned refusers;     // a bit for each daemon that has not supplied it
    unsigned tries;        // at that daemon
    struct mono_time requested_at, read_at;
    // Old blocks
    size_t old_daemon;        // has supplied the last one
    struct mono_time seek_at; // no step for transaction ids before
    uint64_t arrivals;        // watch_arrivals at the last look
    bool has_refused;         // since the last retry
    int64_t retry_ms;
    struct mono_time retry_at;
};

void blocks_open(struct node_blocks *blocks);
void blocks_close(struct node_blocks *blocks);
// Adds a block that a miner of this node has found to the ledger, and publishes it.
struct ledger_block *blocks_add(struct node_blocks *blocks, const struct ledger_block *block);
// Stores the whole block until every daemon has refused it or it is mature.
// Otherwise it would be lost if the node stops while the daemon is down, or if the daemon crashes
// right after it accepted the block.
void blocks_keep(struct node_blocks *blocks, struct ledger_block *block, const void *bytes,
                 size_t size);
// Submits a block of the pool's own coin that a peer has relayed.
void blocks_submit_relayed(struct node_blocks *blocks, const struct hash256 *id, const void *bytes,
                           size_t size);
// The daemons, if they and the books are open, get those blocks again that none has accepted.
void blocks_resume(struct node_blocks *blocks);
// Call at the end of each turn of the loop. is_synced: the share-chain has the pool's shares.
void blocks_turn_ended(struct node_blocks *blocks, bool is_synced, struct now now);
// Events of the daemons; the context is the struct node_blocks.
void blocks_result(void *context, const struct block_report *report);
void blocks_answered(void *context, const struct watch_question *question,
                     const struct hash256 *id);

#endif
