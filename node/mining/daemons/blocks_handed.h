// The blocks of one coin that borrowers have handed over. Only the lender has their transactions,
// so it stores them like its own finds, and submits them until its daemon's chain has passed them.
// blocks.c owns this list.
//
//   submitted -> safe   The store has committed the block, or a daemon has taken it. Only then may
//                       the borrower get its receipt.
//   submitted again     When a daemon works: after a restart, a change of daemons or a submission
//                       that was given up, and each minute while the chain ends below the block.
//   removed             Every daemon has refused it, or one has answered and its chain is some
//                       blocks longer.
#ifndef SHOAL_NODE_MINING_DAEMONS_BLOCKS_HANDED_H
#define SHOAL_NODE_MINING_DAEMONS_BLOCKS_HANDED_H

#include "node/mining/daemons/daemons.h"

// Each costs a block's work, so only a test chain reaches this limit. The oldest is then dropped.
#define BLOCKS_HANDED_MAX 32

struct kept_block {
    struct hash256 id;
    int64_t height;
    uint32_t time;     // in its header
    uint64_t sequence; // sequence number of its put; 0: it was read from the store
    bool is_answered, is_taken;
    struct mono_time offer_at; // MONO_NEVER while it is being submitted
    struct mono_time answer_due;
};

struct blocks_handed {
    const struct node_daemons *daemons; // borrowed
    bool is_loaded;
    struct kept_block items[BLOCKS_HANDED_MAX];
    size_t count;
};

// Submits and stores a whole block.
void blocks_handed_add(struct blocks_handed *handed, int64_t height, struct bytes_view bytes);
// nullptr if the block is not kept.
const struct kept_block *blocks_handed_find(const struct blocks_handed *handed,
                                            const struct hash256 *id);
// True if the end of the process would lose this block.
bool blocks_handed_is_at_risk(const struct blocks_handed *handed, const struct hash256 *id);
// True while a block has waited for some seconds without the answer of any daemon.
bool blocks_handed_is_stalled(const struct blocks_handed *handed, struct mono_time now);
// Call when the store or other daemons have been opened.
void blocks_handed_resume(struct blocks_handed *handed);
void blocks_handed_result(struct blocks_handed *handed, const struct block_report *report);
// Call at the end of each turn of the loop while a daemon works. Its polls cause enough turns.
void blocks_handed_follow(struct blocks_handed *handed, int64_t tip_height, struct now now);

#endif
