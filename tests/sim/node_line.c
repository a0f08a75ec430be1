#include "tests/sim/node_line.h"

#include "tests/sim/miner.h"

#define RECONNECT_US 30000000

static void follow_peers(struct node_line *line, const struct swarm_node *own)
{
    int64_t now_us = own->swarm->sim->now_us;
    if (own->network == nullptr)
        return;
    if (network_has_outside_peer(own->network, nullptr, 0)) {
        line->has_outside_peer = true;
        line->seen_us = now_us;
    } else if (line->seen_us > own->started_us || now_us - own->started_us >= RECONNECT_US) {
        line->has_outside_peer = false;
    }
}

// No block of coin_model.h is a node's own.
void node_line_follow(struct full_node *node)
{
    bool was_in_doubt = node_line_is_in_doubt(node);
    follow_peers(&node->line, node->swarm_node);
    const struct line_evidence evidence = {
        .has_outside_peer = node->line.has_outside_peer,
        .spacing_s = sharechain_pool(node->chain)->chain->spacing,
        .level = header_level(header_chain_best(sharechain_headers(node->chain)))};
    line_doubt_follow(&node->line.doubt, &evidence, sim_now(node->swarm_node->host).mono);
    if (node_line_is_in_doubt(node) != was_in_doubt)
        miner_renew(node);
}

bool node_line_is_in_doubt(const struct full_node *node)
{
    return node->line.doubt.state == LINE_IN_DOUBT;
}
