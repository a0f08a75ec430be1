#include "tests/sim/credit/trio.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

#define SMALL_PART   (1.0 / 60)
#define FAST_AFTER_S (2 * PLAN_DAY_S) // a pool's anchor must be a day older than the change
#define TIDY_LINKS   4096
#define AGREEMENT_MS HOUR_MS

static const struct trio_coin coins[TRIO_COINS_COUNT] = {
    {"Bitcoin Cash, fast blocks", PLAN_CASH_POOL, FAST_BEFORE, 3.4e18, 60e12, false},
    {"Litecoin", "litecoin", FAST_NEVER, 2.5e15, 6e9, true},
    {"Bitcoin Cash", PLAN_CASH_POOL, FAST_NEVER, 3.4e18, 60e12, false},
};

const struct trio_coin *trio_coin_of(const struct scenario_run *run)
{
    for (const struct trio_coin *coin = coins; coin < coins + TRIO_COINS_COUNT; coin++) {
        bool is_named = run->pool != nullptr && strcmp(run->pool, coin->pool) == 0;
        if (coin->fast == FAST_NEVER ? is_named : run->fast != FAST_NEVER)
            return coin;
    }
    return &coins[run->seed % TRIO_COINS_COUNT];
}

struct full_net *trio_coin_net(const struct scenario_run *run, const struct trio_coin *coin)
{
    const struct full_options options = {.built_in = coin->pool,
                                         .coin_hashrate = coin->coin_hashrate};
    struct full_net *net = full_net_new(run, &options);
    if (coin->fast != FAST_NEVER)
        net->coin.params.fast_time = SIM_START_SECS + FAST_AFTER_S;
    while (coin->fast != FAST_NEVER && net->coin.pace.fast_above == 0)
        full_net_skip(net, HOUR_MS);
    net->grain_shift = UINT8_MAX;
    net->tidy_links = TIDY_LINKS;
    return net;
}

struct full_node *trio_add_node(struct full_net *net, const struct host_options *options,
                                bool has_watch)
{
    struct full_node *node = full_net_add(net, options);
    node->miner.script_first = (uint32_t)net->count;
    node->miner.has_one_payee = true;
    node->miner.has_aux_script = true;
    full_node_open(node);
    if (has_watch)
        node_watch_begin(node);
    return node;
}

struct trio *trio_new(const struct scenario_run *run, bool has_watches)
{
    const struct trio_coin *coin = trio_coin_of(run);
    struct full_net *net = trio_coin_net(run, coin);
    struct trio *trio = memory_new(1, sizeof *trio);
    int64_t level_ms = 1000 * (int64_t)net->coin.params.spacing;
    *trio = (struct trio){.run = run,
                          .coin = coin,
                          .net = net,
                          .slot_ms = CREDIT_SLOT_LEVELS * level_ms,
                          .window_ms = net->pool.window_blocks * level_ms};
    net->deliver = stranger_deliver;
    net->watch_context = trio;
    trio->small = trio_add_node(net, nullptr, has_watches);
    trio->large = trio_add_node(net, nullptr, has_watches);
    trio->stranger = trio_add_node(net, nullptr, false);
    trio->small->miner.finds_all_grains = true;
    miner_set_hashrate(trio->small, coin->hashrate * SMALL_PART);
    miner_set_hashrate(trio->large, coin->hashrate * (1 - SMALL_PART));
    return trio;
}

void trio_free(struct trio *trio)
{
    full_net_free(trio->net, trio->run);
    free(trio->to_stranger.shares);
    free(trio->from_stranger.shares);
    free(trio);
}

void trio_set_stranger(struct trio *trio, double multiple)
{
    miner_set_hashrate(trio->stranger, multiple * trio->coin->hashrate);
}

int64_t trio_now_ms(const struct trio *trio)
{
    return trio->net->swarm.sim->now_us / 1000;
}

double trio_draw(struct trio *trio, double least, double most)
{
    return least * pow(most / least, random_unit(&trio->net->swarm.sim->random));
}

void trio_connect(struct trio *trio)
{
    for (size_t i = 0; i < trio->net->count; i++)
        full_node_start(trio->net->nodes[i]);
}

static bool lacks_agreement(void *context)
{
    const struct full_net *net = context;
    struct link_view former = {}, tip;
    for (size_t i = 0; i < net->count; i++) {
        if (net->nodes[i]->chain == nullptr)
            continue;
        tip = sharechain_tip(net->nodes[i]->chain);
        if (former.time != 0 && !hash_equal(&former.id, &tip.id))
            return true;
        former = tip;
    }
    return false;
}

void trio_disconnect(struct trio *trio)
{
    struct full_net *net = trio->net;
    trio->failed_meetings += !sim_run_while(net->swarm.sim, AGREEMENT_MS, lacks_agreement, net);
    for (size_t i = 0; i < net->count; i++) {
        if (net->nodes[i]->swarm_node->network != nullptr)
            swarm_node_stop(net->nodes[i]->swarm_node, HOST_CRASHES);
    }
}

void trio_meet(struct trio *trio, int64_t ms)
{
    trio_connect(trio);
    sim_run_ms(trio->net->swarm.sim, ms);
    trio_disconnect(trio);
}
