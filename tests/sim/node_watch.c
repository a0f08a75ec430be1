#include "tests/sim/node_watch.h"

#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/sim/miner.h"

#define WATCH_STREAMS (UINT64_C(2) << 32) // random sequences, beyond those of hosts and faults

void node_watch_begin(struct full_node *node)
{
    const struct host *host = node->swarm_node->host;
    struct node_watch *watch = memory_new(1, sizeof *watch);
    random_init(&watch->random, host->sim->options.seed, WATCH_STREAMS + host->index);
    watch->env =
        (struct env){.random = random_fill, .context = &watch->random, .log = host->env.log};
    node->watch = watch;
    node_watch_load(node);
}

void node_watch_load(struct full_node *node)
{
    struct node_watch *watch = node->watch;
    if (watch == nullptr)
        return;
    watch->engine = (struct credit_watch){
        .env = &watch->env, .chain = node->chain, .may_rest = node->net->swarm.is_built_in};
    struct codec codec = codec_reader(CODEC_PACKED, watch->record.bytes, watch->record.size);
    if (watch->record.size > 0 && !credit_watch_fields(&codec, &watch->engine))
        abort();
}

static void save(struct node_watch *watch)
{
    struct buffer out = buffer_init_fixed(watch->record.bytes, sizeof watch->record.bytes);
    struct codec codec = codec_writer(CODEC_PACKED, &out);
    if (!credit_watch_fields(&codec, &watch->engine))
        abort();
    watch->record.size = out.size;
}

void node_watch_add(struct full_node *node, const struct hash256 *share)
{
    if (node->watch != nullptr)
        credit_watch_add(&node->watch->engine, CREDIT_OWNER, share);
}

void node_watch_follow(struct full_node *node)
{
    struct node_watch *watch = node->watch;
    if (watch == nullptr)
        return;
    bool was_resting = node_watch_is_resting(node);
    const struct credit_news news = credit_watch_follow(&watch->engine, full_node_is_current(node),
                                                        sim_now(node->swarm_node->host).wall);
    if (news.has_strike[CREDIT_OWNER] && watch->strikes++ == 0)
        watch->first_strike_us = node->net->swarm.sim->now_us;
    if (node_watch_is_resting(node) != was_resting) {
        watch->rests += !was_resting;
        miner_renew(node);
    }
    if (!news.wants_save)
        return;
    size_t lost = credit_watch_figures(&watch->engine, CREDIT_OWNER).lost_samples;
    watch->lost_most = lost > watch->lost_most ? lost : watch->lost_most;
    save(watch);
}

bool node_watch_is_resting(const struct full_node *node)
{
    return node->watch != nullptr && credit_watch_is_resting(&node->watch->engine);
}

struct watch_totals node_watch_totals(const struct full_net *net)
{
    struct watch_totals totals = {};
    for (size_t i = 0; i < net->count; i++) {
        const struct node_watch *watch = net->nodes[i]->watch;
        if (watch == nullptr)
            continue;
        totals.rests += watch->rests;
        if (watch->strikes > totals.strikes_most)
            totals.strikes_most = watch->strikes;
        if (watch->lost_most > totals.lost_most)
            totals.lost_most = watch->lost_most;
    }
    return totals;
}
