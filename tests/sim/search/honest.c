// The pool's history, and the events of honest nodes.
#include <math.h>
#include "tests/sim/miner.h"
#include "tests/sim/search/search.h"

// Weeks of history are affordable only with few links: the pool stays below its easiest target.
#define QUIET_LINKS_PER_LEVEL 0.9
// Pruning keeps 1,920 links after two windows, and 360 before them (protocol section 9).
#define FIRST_LINKS      450
#define LATER_LINKS      2000
#define DOUBLING_MS      200000 // of the hashrate after that; the target can follow
#define CONTROL_JOINS_S  120
#define CONTROL_LEAVES_S (PLAN_CALM_S - 1)
#define REUNION_S        360  // a node tries a lost part of the network every five minutes
#define SLOW_UNTIL_S     5400 // slow blocks that are still missing then come one a minute
#define ANCHOR_AGE_S     (2 * PLAN_DAY_S) // at the change to fast blocks, at least
#define PAUSED_PARTITION 1000

static void add_nodes(struct search *search)
{
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        const struct plan_node *plan = &search->plan.nodes[i];
        const struct host_options options = {.habit = plan->habit,
                                             .clock_error_ms = plan->clock_error_ms};
        struct search_node *node = &search->nodes[i];
        *node = (struct search_node){.search = search, .plan = plan, .index = i, .joining_ms = -1};
        node->full = full_net_add(search->net, &options);
        node->full->miner.script_first = (uint32_t)i * FULL_SCRIPTS;
        costs_count_store(node);
        if (plan->role != ROLE_NEWCOMER && plan->role != ROLE_CONTROL)
            full_node_open(node->full);
    }
}

static void stop_sleepers(struct search *search)
{
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        if (search->plan.nodes[i].role == ROLE_SLEEPER)
            full_node_stop(search->nodes[i].full);
    }
}

// The duration of make_history in a plan with fast blocks, rounded up by some minutes.
static int64_t history_s(const struct search *search)
{
    const struct plan *plan = &search->plan;
    const struct pool *pool = &search->net->pool;
    int64_t doublings = plan->busy_s > 0 ? (int64_t)ceil(log2(plan->scale)) : 0;
    int64_t pruned_s = (int64_t)(FIRST_LINKS + LATER_LINKS) * pool->link_spacing;
    return (plan->is_pruned ? pruned_s : plan->busy_s) +
           (int64_t)plan->quiet_levels * pool->chain->spacing +
           (doublings + 1) * DOUBLING_MS / 1000;
}

// Sets the time of the change, and lets the coin run until the history has to begin.
static void schedule_fast_blocks(struct search *search)
{
    int64_t slow_history_s = history_s(search) - search->plan.fast_age_s;
    int64_t change_s = slow_history_s > ANCHOR_AGE_S ? slow_history_s : ANCHOR_AGE_S;
    search->net->coin.params.fast_time = (uint32_t)(SIM_START_SECS + change_s);
    full_net_skip(search->net, 1000 * (change_s - slow_history_s));
}

// The change has a fixed time, so a history around it cannot wait for the luck of the coin.
static void skip_levels(struct search *search, uint32_t levels)
{
    if (search->plan.fast == FAST_NEVER)
        full_net_skip_blocks(search->net, levels);
    else
        full_net_skip(search->net, 1000 * (int64_t)levels * search->net->coin.params.spacing);
}

// The sixth block after the time of the change is the last slow one. A new pool stays without
// links.
static void approach_fast_blocks(struct search *search)
{
    struct full_net *net = search->net;
    int64_t change_ms = 1000 * (int64_t)(net->coin.params.fast_time - SIM_START_SECS);
    if (search->plan.busy_s == 0)
        miner_set_hashrate(search->nodes[0].full, 0);
    full_net_skip(net, change_ms - net->swarm.sim->now_us / 1000);
    full_net_skip_blocks(net, COIN_MEDIAN_DEPTH + 1 - search->plan.slow_blocks);
}

// Node 0 mines the whole history, with two shares a link.
static void make_history(struct search *search)
{
    const struct plan *plan = &search->plan;
    struct full_net *net = search->net;
    struct full_node *miner = search->nodes[0].full;
    double easiest = faulty_work_of(net->pool.easiest_bits);
    double hashrate = easiest / net->pool.link_spacing;
    int64_t link_ms = 1000 * (int64_t)net->pool.link_spacing;
    search->hashrate = plan->scale * hashrate;
    while (net->pool.grains_per_link >> net->grain_shift > 2)
        net->grain_shift++;
    miner_set_hashrate(miner, hashrate);
    if (plan->is_pruned)
        full_net_skip(net, FIRST_LINKS * link_ms);
    if (plan->quiet_levels > 0) {
        miner_set_hashrate(miner, QUIET_LINKS_PER_LEVEL * easiest / net->coin.params.spacing);
        skip_levels(search, plan->quiet_levels - plan->sleeper_levels);
        stop_sleepers(search);
        skip_levels(search, plan->sleeper_levels);
    }
    miner_set_hashrate(miner, hashrate);
    if (plan->is_pruned)
        full_net_skip(net, LATER_LINKS * link_ms - 1000 * plan->busy_s);
    while (plan->busy_s > 0 && hashrate < search->hashrate) {
        miner_set_hashrate(miner, hashrate);
        full_net_skip(net, DOUBLING_MS);
        hashrate *= 2;
    }
    miner_set_hashrate(miner, search->hashrate);
    full_net_skip(net, 1000 * plan->busy_s);
    if (plan->fast == FAST_DURING)
        approach_fast_blocks(search);
    net->grain_shift = 0;
}

// Partitions that overlap cut the network into more parts.
static unsigned partition_of(const struct search_node *node, int64_t second)
{
    const struct plan *plan = &node->search->plan;
    unsigned partition = 0;
    for (size_t i = 0; i < plan->events_count; i++) {
        const struct plan_event *event = &plan->events[i];
        if (event->kind == PLAN_PARTITION && event->start_s <= second && second < event->end_s)
            partition = 2 * partition + (event->side >> node->index & 1);
    }
    return node->is_paused ? PAUSED_PARTITION : partition;
}

static void set_hosts_and_miners(struct search *search, int64_t second)
{
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        struct search_node *node = &search->nodes[i];
        bool is_mining = search_is_up(node) && !node->is_paused && search->pool_pauses == 0;
        double hashrate = is_mining ? node->plan->part * search->level * search->hashrate : 0;
        search_host(node)->partition = partition_of(node, second);
        if (search_is_up(node) &&
            search_host(node)->partition != partition_of(search->nodes, second))
            node->cut_until_s = second + REUNION_S;
        if (hashrate != node->full->miner.hashrate)
            miner_set_hashrate(node->full, hashrate);
    }
}

void honest_begin(struct search *search)
{
    if (search->plan.fast != FAST_NEVER)
        schedule_fast_blocks(search);
    add_nodes(search);
    make_history(search);
    search->level = 1;
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        struct search_node *node = &search->nodes[i];
        if (node->full->chain == nullptr)
            continue;
        full_node_start(node->full);
        node->has_joined = true;
    }
    set_hosts_and_miners(search, 0);
}

static void start(struct search_node *node)
{
    if (search_is_up(node))
        return;
    full_node_start(node->full);
    node->joining_ms = node->search->now_ms;
}

static void set_apart(struct search_node *node, const struct plan_event *event)
{
    if (node->apart_until_s <= event->start_s)
        node->apart_level = coin_model_level(&node->search->net->coin);
    if (node->apart_until_s < event->end_s + REUNION_S)
        node->apart_until_s = event->end_s + REUNION_S;
}

static void race(struct search *search, struct search_node *rival)
{
    struct full_node *both[] = {search->nodes[0].full, rival->full};
    for (size_t i = 0; i < 2; i++) {
        if (both[i]->miner.hashrate > 0 && full_node_is_synced(both[i]) &&
            miner_find(both[i], MAKER_LINK))
            miner_find(both[i], MAKER_GRAIN);
    }
}

static void begin_event(struct search *search, const struct plan_event *event)
{
    struct search_node *node = &search->nodes[event->node];
    switch (event->kind) {
    case PLAN_JOIN:
        start(node);
        return;
    case PLAN_RESTART:
        costs_stop(node);
        return;
    case PLAN_NODE_PAUSE:
        node->is_paused = true;
        set_apart(node, event);
        return;
    case PLAN_POOL_PAUSE:
        search->pool_pauses++;
        return;
    case PLAN_PARTITION:
        for (size_t i = 0; i < search->plan.nodes_count; i++)
            set_apart(&search->nodes[i], event);
        return;
    case PLAN_JUMP:
        search->level = event->level;
        return;
    case PLAN_RACE:
        race(search, node);
        return;
    }
}

static void end_event(struct search *search, const struct plan_event *event)
{
    struct search_node *node = &search->nodes[event->node];
    if (event->kind == PLAN_RESTART)
        start(node);
    if (event->kind == PLAN_NODE_PAUSE)
        node->is_paused = false;
    if (event->kind == PLAN_POOL_PAUSE)
        search->pool_pauses--;
}

void honest_each_second(struct search *search)
{
    const struct plan *plan = &search->plan;
    struct search_node *control = &search->nodes[search_control_index(search)];
    int64_t second = search->now_ms / 1000;
    if (second == CONTROL_JOINS_S)
        start(control);
    if (second == CONTROL_LEAVES_S)
        costs_stop(control);
    if (plan->fast == FAST_DURING && search->net->coin.pace.fast_above == 0 &&
        second >= SLOW_UNTIL_S && second % 60 == 0)
        coin_model_add_block(&search->net->coin);
    for (size_t i = 0; i < plan->events_count; i++) {
        if (plan->events[i].start_s == second)
            begin_event(search, &plan->events[i]);
        if (plan->events[i].end_s == second)
            end_event(search, &plan->events[i]);
    }
    set_hosts_and_miners(search, second);
}
