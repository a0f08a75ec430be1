// Pools over months and years: nodes can join at any time, and stores and memory stop growing.
#include <math.h>
#include <stdlib.h>
#include "node/coin/pow/target.h"
#include "tests/sim/chain_compare.h"
#include "tests/sim/miner.h"
#include "tests/support/heap.h"
#include "tests/support/store_memory.h"

#define POOL_PART    0.02 // of the coin's hashrate: its window ends by work, not by blocks
#define WINDOWS      10
#define YEARS        10
#define YEAR_MS      (365 * DAY_MS)
#define LONG_SPACING 1800 // between links; three blocks on average, so that many are detached
#define SMALL_SPEED  10   // in a small run, the years are this many times as short
#define SYNC_MS      (15 * MINUTE_MS)

static const struct unit seconds = {"s", 1};
static const struct unit each = {"", 0};
static const struct unit times = {"", 2};
static const struct unit megabytes = {"MB", 1};

static bool is_behind(void *context)
{
    struct full_node *node = context;
    struct link_view own = sharechain_tip(node->chain);
    struct link_view wanted = sharechain_tip(node->net->nodes[0]->chain);
    return !full_node_is_synced(node) || !hash_equal(&own.id, &wanted.id);
}

// Starts a node. Returns the seconds until it has the window of node 0, which accepts a link of it;
// ten times SYNC_MS if this does not happen.
static double join(struct full_node *node)
{
    struct full_net *net = node->net;
    struct sim *sim = net->swarm.sim;
    int64_t start_us = sim->now_us;
    full_node_start(node);
    bool is_synced = sim_run_while(sim, SYNC_MS, is_behind, node);
    double took_s = (double)(sim->now_us - start_us) / 1e6;
    miners_pause(net, 5000);
    bool mints =
        is_synced && chain_has_same_window(net->nodes[0], node) && miner_find(node, MAKER_LINK);
    miners_pause(net, 5000);
    return mints && !is_behind(node) ? took_s : SYNC_MS / 100.0;
}

static double difficulty_at(const struct coin_model *coin, size_t count)
{
    struct u256 target;
    struct header header = header_decode(coin_model_header(coin, count));
    if (!target_expand(header.bits, &target))
        abort();
    return 1 / u256_to_double(&target);
}

void scenario_retarget(const struct scenario_run *run)
{
    struct report *report = run->report;
    const double hashrate = FULL_HASHRATE / POOL_PART;
    struct full_net *net = full_net_new_long(run, (struct full_options){.coin_hashrate = hashrate});
    const size_t window = net->pool.window_blocks;
    full_net_fill(net, 1);
    miner_set_hashrate(net->nodes[0], FULL_HASHRATE);
    full_net_skip_blocks(net, 2 * COIN_PERIOD);
    coin_model_set_hashrate(&net->coin, 4.5 * hashrate);
    full_net_skip_blocks(net, COIN_PERIOD + 10);
    double step = difficulty_at(&net->coin, COIN_HISTORY + 3 * COIN_PERIOD) /
                  difficulty_at(&net->coin, COIN_HISTORY + 2 * COIN_PERIOD);
    report_at_least(report, "factor of the retarget", step, times, 3.99);
    report_at_most(report, "a new node mints after", join(full_net_add(net, nullptr)), seconds,
                   300);
    // A node keeps a number of blocks, and these come too fast until the next retarget.
    full_net_skip_blocks(net, WINDOWS / 2 * window);
    double stored[2] = {(double)full_node_stored(net->nodes[0]),
                        (double)full_node_stored(net->nodes[1])};
    full_net_skip_blocks(net, WINDOWS / 2 * window);
    report_at_most(report, "after ten windows, another one mints after",
                   join(full_net_add(net, nullptr)), seconds, 300);
    report_value(report, "store after five windows", stored[0] / 1e6, megabytes);
    report_at_most(report, "store after ten windows, times that",
                   (double)full_node_stored(net->nodes[0]) / stored[0], times, 1.1);
    report_at_most(report, "the same at the node that joined",
                   (double)full_node_stored(net->nodes[1]) / stored[1], times, 1.1);
    report_at_most(report, "honest nodes banned by honest ones",
                   (double)full_net_honest_banned(net), each, 0);
    full_net_free(net, run);
}

// Memory of a node that has only the coin's headers, its store included. As in a node with a pruned
// chain, old headers are only in the store.
static double headers_memory(const struct full_net *net)
{
    int64_t before = heap()->bytes;
    struct store *store = store_memory_new();
    struct sharechain *chain = sharechain_new(&net->nodes[0]->swarm_node->host->env, &net->pool,
                                              store, &(struct sharechain_events){});
    struct error error;
    if (!sharechain_load(chain, &error))
        abort();
    for (size_t i = 0; i < net->coin.count; i++) {
        sharechain_add_header(chain, net->coin.headers[i]);
        if (i % 16 == 0)
            header_chain_keep_from(sharechain_headers(chain), COIN_ANCHOR_HEIGHT + (int64_t)i);
    }
    int64_t bytes = heap()->bytes - before;
    sharechain_free(chain);
    store_close(store);
    return (double)bytes;
}

struct sizes {
    double stored; // by the node with the largest store
    double shares; // in the memory of the node with most
    double memory; // of all nodes and their stores, without the coin's headers
};

static struct sizes measure(const struct full_net *net, int64_t heap_before)
{
    struct sizes sizes = {0, 0, 0};
    size_t simulator = net->coin.capacity * HEADER_SIZE + events_memory(&net->swarm.sim->events);
    sizes.memory = (double)(heap()->bytes - heap_before) - (double)simulator;
    sizes.memory -= (double)net->count * headers_memory(net);
    for (size_t i = 0; i < net->count; i++) {
        struct sharechain_counts counts = sharechain_counts(net->nodes[i]->chain);
        sizes.stored = fmax(sizes.stored, (double)full_node_stored(net->nodes[i]));
        sizes.shares = fmax(sizes.shares, (double)(counts.shares + counts.waiting));
    }
    return sizes;
}

struct returns {
    double minutes_s, weeks_s, year_s; // the slowest of each kind
};

static void be_away(struct full_node *node, int64_t ms, double *slowest_s)
{
    full_node_stop(node);
    full_net_skip(node->net, ms);
    *slowest_s = fmax(*slowest_s, join(node));
}

// Node 0 is never restarted. Node 1 is away for minutes and for weeks, and in two years for all the
// rest. The coin's hashrate changes, and new miners replace the old ones.
static void live_a_year(struct full_net *net, unsigned year, int64_t year_ms,
                        struct returns *returns)
{
    struct sim *sim = net->swarm.sim;
    int64_t end_us = sim->now_us + 1000 * year_ms;
    coin_model_set_hashrate(&net->coin, net->coin.hashrate * (year % 3 == 2 ? 0.5 : 2));
    for (size_t i = 0; i < net->count; i++)
        net->nodes[i]->miner.script_first = year * FULL_SCRIPTS;
    miners_spread(net, FULL_HASHRATE * (1 + year % 3));
    sim_run_ms(sim, 2 * HOUR_MS);
    be_away(net->nodes[1], 45 * MINUTE_MS, &returns->minutes_s);
    be_away(net->nodes[1], 21 * DAY_MS, &returns->weeks_s);
    if (year % 4 == 3)
        be_away(net->nodes[1], year_ms, &returns->year_s);
    else
        full_net_skip(net, (end_us - sim->now_us) / 1000);
    sim_run_ms(sim, MINUTE_MS);
}

static size_t count_retargets(const struct coin_model *coin)
{
    size_t count = 0;
    for (size_t at = COIN_PERIOD; at <= coin->count; at += COIN_PERIOD)
        count += fabs(difficulty_at(coin, at) / difficulty_at(coin, at - 1) - 1) > 0.2;
    return count;
}

void scenario_decade(const struct scenario_run *run)
{
    struct report *report = run->report;
    int64_t heap_before = heap()->bytes;
    struct full_net *net = full_net_new(run, &(struct full_options){.link_spacing = LONG_SPACING});
    struct returns returns = {0, 0, 0};
    struct sizes first = {0, 0, 0};
    int64_t year_ms = run->is_small ? YEAR_MS / SMALL_SPEED : YEAR_MS;
    net->grain_shift = run->is_small ? 2 : 0;
    full_net_fill(net, 2);
    for (unsigned year = 0; year < YEARS; year++) {
        live_a_year(net, year, year_ms, &returns);
        // Before node 1 is away for a year: it then starts with fewer links than it will keep.
        if (year == 2)
            first = measure(net, heap_before);
    }
    struct sizes last = measure(net, heap_before);
    const struct chain_params *params = &net->coin.params;
    int64_t height = COIN_ANCHOR_HEIGHT + (int64_t)net->coin.count;
    report_value(report, "links", sharechain_tip_height(net->nodes[0]->chain), each);
    report_at_least(report, "retargets by more than 20 %", (double)count_retargets(&net->coin),
                    each, 5);
    report_holds(report, "the subsidy was halved",
                 chain_subsidy(params, PACE_USUAL, height) <
                     chain_subsidy(params, PACE_USUAL, COIN_ANCHOR_HEIGHT));
    report_at_most(report, "a node mints again after 45 minutes away, most", returns.minutes_s,
                   seconds, 30);
    report_at_most(report, "after three weeks, most", returns.weeks_s, seconds, 120);
    report_at_most(report, "after a year, most", returns.year_s, seconds, 120);
    report_at_most(report, "a new node mints after", join(full_net_add(net, nullptr)), seconds,
                   120);
    report_value(report, "store without headers after three years", first.stored / 1e6, megabytes);
    report_at_most(report, "at the end, times that", last.stored / first.stored, times, 1.15);
    report_at_most(report, "shares in memory at the end, times those", last.shares / first.shares,
                   times, 1.15);
    report_value(report, "memory with stores, without headers, after three years",
                 first.memory / 1e6, megabytes);
    report_at_most(report, "at the end, times that", last.memory / first.memory, times, 1.15);
    report_at_most(report, "honest nodes banned by honest ones",
                   (double)full_net_honest_banned(net), each, 0);
    full_net_free(net, run);
}
