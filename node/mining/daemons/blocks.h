// The blocks of one coin that were found here: records the daemons' results in the ledger, and
// submits a block again until a daemon's chain has it. chain_reader.h reports the states.
//
// The *fate* of a find is the best result that any daemon has given. A submission that times out is
// repeated by node/io/daemon/submit.c, which at last reports "unreachable". If the block then shows
// up in the chain, its fate becomes "known".
//
// The block's bytes stay in the store until every daemon has refused it, or it is as deep as a
// mature one. Until then it is submitted again (enum block_offer):
//
//   - after a restart or a change of daemons, if no daemon has accepted it;
//   - at a new tip, unless it was refused: if the daemon's chain ends below it, if it has just left
//     that chain, or if it is outside the chain and no daemon was reachable.
//
// If the read of the bytes is pending, it is repeated at each turn of the loop.
//
// A block on a borrowed template has no bytes here. Its fate is "accepted" or "unreachable", as the
// borrower reports it. At the lender, blocks_handed.h keeps it.
//
// The ledger decides which blocks are lost. For that it also gets the daemons' results for the
// blocks of peers.
#ifndef SHOAL_NODE_MINING_DAEMONS_BLOCKS_H
#define SHOAL_NODE_MINING_DAEMONS_BLOCKS_H

#include "node/mining/daemons/blocks_handed.h"
#include "node/mining/daemons/chain_reader.h"

struct stopwatch;
struct swarm;

struct node_blocks {
    // Borrowed
    const struct node_core *core;
    struct stopwatch *stopwatch;
    const struct books *books;
    const struct node_daemons *daemons; // of the same coin
    enum coin coin;
    // State
    bool has_due;       // at least one offer waits for the disk
    bool has_rejection; // for blocks_take_rejection
    struct chain_reader reader;
    struct blocks_handed handed;
    struct net_timer *timer; // for the next verdict on a lost block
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
// Sends an auxiliary block's transactions to the peers, which rebuild the block from its share.
void blocks_relay_aux(struct swarm *swarm, const struct hash256 *share,
                      const struct block_template *block_template);
// Call when the daemons or the books have been opened. Once both are, it submits the kept blocks
// that no daemon has accepted.
void blocks_resume(struct node_blocks *blocks);
// Call at the end of each turn of the loop.
void blocks_turn_ended(struct node_blocks *blocks, struct now now);
// Call after blocks_turn_ended. in_work: the coin's template that miners work on; nullptr: none.
void blocks_find_losses(struct node_blocks *blocks, const struct block_template *in_work,
                        struct now now);
// True once after a daemon has rejected a borrower's block, which has a template of this node.
bool blocks_take_rejection(struct node_blocks *blocks);
// Records the result of a block that was handed over, unless the node's daemon's chain has it.
// failure: why it was not delivered; nullptr if the lender reports that it has submitted the block.
void blocks_lender_result(struct node_blocks *blocks, const struct hash256 *id,
                          const char *failure);
// An event of the daemons; the context is the struct node_blocks.
void blocks_result(void *context, const struct block_report *report);
// True if no daemon works, and the newest find is not known to be final.
bool blocks_need_headers(const struct node_blocks *blocks);

#endif
