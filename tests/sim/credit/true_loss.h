// A node's true loss, from the verdicts of all its shares. Its credit watch has only samples.
#ifndef SHOAL_TESTS_SIM_CREDIT_TRUE_LOSS_H
#define SHOAL_TESTS_SIM_CREDIT_TRUE_LOSS_H

#include "tests/sim/full_node.h"

// Initialise it with zeros.
struct true_loss {
    struct judged_share *shares; // the oldest first
    size_t count, capacity;
};

// Sums of the weights of shares that have a verdict.
struct loss_sums {
    double all, lost;
    double lost_aux_only; // the part of `lost` that has credit on the pool's own coin
};

void true_loss_clear(struct true_loss *loss);
// Records a share that the node has found. Ignores detached ones, which pay like solo work.
void true_loss_add(struct true_loss *loss, const struct full_node *node, const struct hash256 *id);
// Judges the shares of the last window by the node's best chain. Older ones may be pruned.
void true_loss_judge(struct true_loss *loss, const struct full_node *node);
// Sums the shares that were found in this interval.
struct loss_sums true_loss_sums(const struct true_loss *loss, int64_t from_ms, int64_t until_ms);
// When the first share since this level of the coin was found; INT64_MAX without one.
int64_t true_loss_first_ms(const struct true_loss *loss, struct level level);
// The loss in percent among the shares since this level of the coin; 0 without shares.
double true_loss_since(const struct true_loss *loss, struct level level);

#endif
