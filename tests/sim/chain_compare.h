// Comparisons of several share-chains, for scenarios.
#ifndef SHOAL_TESTS_SIM_CHAIN_COMPARE_H
#define SHOAL_TESTS_SIM_CHAIN_COMPARE_H

#include "tests/sim/full_node.h"

// Number of honest running nodes with this node's tip.
size_t chain_count_agreeing(const struct full_net *net, const struct full_node *with);
// Hash of links, credits, window and uncredited shares.
struct hash256 chain_state(struct sharechain *chain);
// Time until `wanted` honest nodes have this node's tip, in milliseconds; ten times most_ms if they
// do not reach it by then.
double chain_converge_ms(struct full_net *net, struct full_node *with, size_t wanted,
                         int64_t most_ms);
// Number of honest nodes whose whole state (chain_state) equals that of this one.
size_t chain_count_states(const struct full_net *net, const struct full_node *with);
// True if both nodes have the links of a's newest window, with equal credits and weights.
bool chain_has_same_window(const struct full_node *a, const struct full_node *b);
// Percentage of shares that the best chain of node 0 credits or contains as links. Counts the
// shares from net->made[first] on that were mined on this side of a partition.
double chain_credited(const struct full_net *net, size_t first, unsigned side);

#endif
