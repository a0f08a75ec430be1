// Merged mining (protocol section 9): keeps the chosen template of the auxiliary chain, which
// work.c puts into every job. Without one, miners earn the pool's own coin only.
// own_shares.c submits the blocks.
#ifndef SHOAL_NODE_MINING_WORK_MERGED_H
#define SHOAL_NODE_MINING_WORK_MERGED_H

#include "node/base/error.h"
#include "node/io/daemon/backend.h"
#include "node/coin/aux_block.h"
#include "node/mining/core.h"

struct chain_block;
struct node_daemons;
struct stratum_work;
struct swarm;

struct node_merged {
    // Borrowed
    const struct node_core *core;
    struct swarm *swarm;
    struct node_daemons *daemons; // of the auxiliary chain
    // State
    struct block_template *block_template; // the chosen one; nullptr: none
    // Until then, a borrower's first work waits for the loan of this coin.
    struct mono_time awaited_until;
    struct hash256 served;   // tip of the auxiliary chain in the newest work
    uint64_t blocks_arrived; // from peers, submitted to our daemons
    struct mono_time log_again_at;
};

// Opens the daemons of the auxiliary chain, in place of those in use.
// Returns false if they make no sense in this pool.
bool merged_open(struct node_merged *merged, struct error *error);
// A step of work_continue.
void merged_continue(struct node_merged *merged, struct block_template *block_template);
void merged_close(struct node_merged *merged);

// Keeps the template that the plan has chosen; nullptr: none.
void merged_set_template(struct node_merged *merged, struct block_template *block_template,
                         bool is_new_block);

// A peer sent a block of the auxiliary chain that this share proves. It fits the share, and our
// daemon knows its parent.
void merged_block_arrived(struct node_merged *merged, const struct hash256 *share,
                          const struct chain_block *block);

// The first template of the auxiliary chain may arrive in the next seconds.
void merged_await(struct node_merged *merged);
// The auxiliary block's data for new shares. False without a template.
bool merged_work(struct node_merged *merged, struct aux_work *aux);
// Sets the auxiliary fields of the miners' work from this template, which may be nullptr.
void merged_serve(struct node_merged *merged, const struct block_template *block_template,
                  struct stratum_work *work);
// Logs that a miner is disconnected for lack of a template, once a minute at most.
void merged_log_refusal(struct node_merged *merged);

#endif
