// Gives the real line_doubt.h the evidence of a full node.
//
// The simulator stops the network engines while it skips time, which no real node does. A node
// therefore keeps its doubt, and counts its peers as connected until they have had time to return.
// Only full_node_stop forgets both, as a restart does.
#ifndef SHOAL_TESTS_SIM_NODE_LINE_H
#define SHOAL_TESTS_SIM_NODE_LINE_H

#include "node/mining/line_doubt.h"

struct full_node;

// Starts zeroed.
struct node_line {
    struct line_doubt doubt;
    bool has_outside_peer;
    int64_t seen_us; // when a running network last had one
};

// Call it at each tick and block, and before each job and share.
void node_line_follow(struct full_node *node);
bool node_line_is_in_doubt(const struct full_node *node);

#endif
