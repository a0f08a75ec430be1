// Passes shares from one node to another without the network, with all that they refer to.
#ifndef SHOAL_TESTS_SIM_CREDIT_PASS_H
#define SHOAL_TESTS_SIM_CREDIT_PASS_H

#include "tests/sim/full_node.h"

void pass_share(const struct full_node *from, struct full_node *to, const struct hash256 *id);
// A cheaper pass_share for a share that was just found.
void pass_new_share(const struct full_node *from, struct full_node *to,
                    const struct made_share *made);

#endif
