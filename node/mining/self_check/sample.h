// A share that the self-check keeps beyond its job, with all that its block is made of. It is the
// copy of a miner's share, or the first header of a fresh job that no miner has seen.
#ifndef SHOAL_NODE_MINING_SELF_CHECK_SAMPLE_H
#define SHOAL_NODE_MINING_SELF_CHECK_SAMPLE_H

#include "node/mining/check_result.h"
#include "node/mining/work/work.h"

struct self_check_sample {
    struct stratum_share share; // points to the members below
    bool is_fresh;
    struct node_workbase base; // base.prefix owns the bytes to which `prefix` points
    struct payee payee;
    struct stratum_commitment commitment;
    struct coinbase_prefix prefix;
    char user[SELF_CHECK_TEXT_SIZE]; // empty for a fresh job
};

// Copies a share of the node's own work.
struct self_check_sample *self_check_sample_new(const struct stratum_share *share);
// Makes a job on the newest templates that has a block of this coin. Nothing in it comes from a
// miner, except for the pool's payout list. nullptr if no work can be made now.
struct self_check_sample *self_check_sample_new_fresh(struct node_work *work, enum coin coin);
void self_check_sample_free(struct self_check_sample *sample);

#endif
