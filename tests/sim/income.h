// Expected coins of the miners, on both chains. Each hash is worth the same, and is divided as the
// coinbase of its job divides a block. A hash without a job of the pool pays its own miner, as in
// solo mining. The luck of finding blocks therefore plays no part.
#ifndef SHOAL_TESTS_SIM_INCOME_H
#define SHOAL_TESTS_SIM_INCOME_H

#include "tests/sim/full_node.h"

// Counts from now on, and forgets earlier income. All miners need `has_one_payee`.
void income_begin(struct full_net *net);
// Books the node's hashes up to now. Call it before its job or hashrate changes.
void income_book(struct full_node *node);
// The node's income, in percent of what its hashes would have earned solo.
double income_percent(const struct full_node *node, enum coin coin);

#endif
