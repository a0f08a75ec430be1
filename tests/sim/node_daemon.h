// Simulates a stalled coin daemon for a full node. The node detects the stall (lag_model.h) from
// the headers that its peers send.
#ifndef SHOAL_TESTS_SIM_NODE_DAEMON_H
#define SHOAL_TESTS_SIM_NODE_DAEMON_H

#include "node/mining/plan.h"
#include "tests/sim/full_node.h"

// The daemon stays on its present block, or catches up at once.
void node_daemon_set_stalled(struct full_node *node, bool is_stalled);
void node_daemon_free(struct full_node *node);
// The block on which the node's jobs build.
struct hash256 node_daemon_tip(const struct full_node *node);
enum daemon_offer node_daemon_offer(const struct full_node *node);

#endif
