#include "tests/sim/node_daemon.h"

#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/sim/lag_model.h"
#include "tests/sim/miner.h"

#define LOOK_US 10000000
#define POLL_MS MINUTE_MS // as in node/mining/swarm/loans.c

struct stalled_daemon {
    size_t count;             // of the coin's blocks that it has
    struct chain_behind *lag; // nullptr while the node is down, which forgets it
    enum daemon_offer offer;
    int64_t look_us;
    struct mono_time poll_at;
};

static void judge(struct full_node *node)
{
    struct stalled_daemon *daemon = node->stalled;
    const struct hash256 tip = node_daemon_tip(node);
    const struct now now = sim_now(node->swarm_node->host);
    const enum daemon_offer before = daemon->offer;
    if (daemon->lag == nullptr)
        daemon->lag = lag_model_new();
    daemon->offer = lag_model_judge(daemon->lag, node->chain, &tip,
                                    COIN_ANCHOR_HEIGHT + (int64_t)daemon->count, now);
    if (daemon->offer != before)
        miner_renew(node);
    if (node->swarm_node->network == nullptr || !mono_is_due(daemon->poll_at, now) ||
        !lag_model_wants_headers(daemon->lag, now))
        return;
    daemon->poll_at = mono_after(now.mono, POLL_MS);
    network_poll_headers(node->swarm_node->network);
    host_wake(node->swarm_node->host);
}

static void look(void *context)
{
    struct full_node *node = context;
    struct stalled_daemon *daemon = node->stalled;
    struct sim *sim = node->net->swarm.sim;
    if (daemon == nullptr || daemon->look_us != sim->now_us)
        return;
    daemon->look_us += LOOK_US;
    sim_at(sim, daemon->look_us, look, node);
    if (node->chain != nullptr) {
        judge(node);
        return;
    }
    free(daemon->lag);
    daemon->lag = nullptr;
    daemon->offer = DAEMON_OFFER_MAYBE_BEHIND;
}

void node_daemon_free(struct full_node *node)
{
    if (node->stalled != nullptr)
        free(node->stalled->lag);
    free(node->stalled);
    node->stalled = nullptr;
}

void node_daemon_set_stalled(struct full_node *node, bool is_stalled)
{
    if (is_stalled == (node->stalled != nullptr))
        return;
    node_daemon_free(node);
    full_node_follow_daemon(node);
    if (!is_stalled)
        return;
    node->stalled = memory_new(1, sizeof *node->stalled);
    node->stalled->count = node->headers_count;
    node->stalled->look_us = node->net->swarm.sim->now_us;
    look(node);
}

struct hash256 node_daemon_tip(const struct full_node *node)
{
    if (node->stalled == nullptr)
        return header_chain_best(sharechain_headers(node->chain))->id;
    struct hash256 id = header_id(coin_model_header(&node->net->coin, node->stalled->count));
    return id;
}

enum daemon_offer node_daemon_offer(const struct full_node *node)
{
    return node->stalled == nullptr ? DAEMON_OFFER_GOOD : node->stalled->offer;
}
