// Honest mishaps must move no miner. Islands meet first, which may warn the lighter one. A surge,
// an outage and a restore follow in any order; one more strike would now be a rest.
#include "tests/sim/credit/trio.h"
#include "tests/sim/search/search.h"
#include "tests/support/raw_store.h"
#include "tests/support/store_memory.h"

#define MEETING_MS     (5 * MINUTE_MS)
#define SETTLING_SLOTS 12 // then all samples of a mishap are ripe
#define WEEK_MS        (7 * DAY_MS)

static const struct unit each = {"", 0};

static void settle(struct trio *trio)
{
    full_net_skip(trio->net, SETTLING_SLOTS * trio->slot_ms);
}

static void skip_up_to(struct trio *trio, double windows)
{
    double ms = trio_draw(trio, (double)trio->slot_ms, windows * (double)trio->window_ms);
    full_net_skip(trio->net, (int64_t)ms);
}

static uint64_t draw_below(struct trio *trio, uint64_t bound)
{
    return random_below(&trio->net->swarm.sim->random, bound);
}

static struct full_node *draw_node(struct trio *trio)
{
    return trio->net->nodes[draw_below(trio, trio->net->count)];
}

// Both islands have mined for equally long, so the pool does not flip back.
static void meet_island(struct trio *trio)
{
    trio_set_stranger(trio, trio_draw(trio, 0.2, 20));
    if (draw_below(trio, 2) == 0)
        skip_up_to(trio, 0.5);
    stranger_set_conduct(trio, CONDUCT_APART);
    settle(trio);
    skip_up_to(trio, 1.2);
    stranger_set_conduct(trio, CONDUCT_FAIR);
    trio_meet(trio, MEETING_MS);
}

// A large site arrives at one node, and leaves again.
static void surge(struct trio *trio)
{
    struct full_node *node = draw_node(trio);
    struct sim *sim = trio->net->swarm.sim;
    double hashrate = node->miner.hashrate;
    trio_connect(trio);
    sim_run_ms(sim, MINUTE_MS);
    trio->net->grain_shift = 0;
    miner_set_hashrate(node, trio_draw(trio, 100, 1e4) * trio->coin->hashrate);
    sim_run_ms(sim, (int64_t)trio_draw(trio, MINUTE_MS, HOUR_MS));
    miner_set_hashrate(node, hashrate);
    trio_disconnect(trio);
    settle(trio);
    trio->net->grain_shift = UINT8_MAX;
}

// One node, or each, loses its line and mines on until it notices. It is then off for a week.
static void outage(struct trio *trio)
{
    struct full_net *net = trio->net;
    const struct full_node *only = draw_below(trio, 3) == 0 ? nullptr : draw_node(trio);
    trio_connect(trio);
    sim_run_ms(net->swarm.sim, MINUTE_MS);
    for (unsigned i = 0; i < net->count; i++)
        net->nodes[i]->swarm_node->host->partition =
            only == nullptr || only == net->nodes[i] ? i + 1 : 0;
    sim_run_ms(net->swarm.sim, (int64_t)trio_draw(trio, 1000, HOUR_MS));
    for (size_t i = 0; i < net->count; i++) {
        if (net->nodes[i]->swarm_node->host->partition != 0)
            full_node_stop(net->nodes[i]);
        net->nodes[i]->swarm_node->host->partition = 0;
    }
    trio_disconnect(trio);
    full_net_skip(net, WEEK_MS);
    trio_meet(trio, MEETING_MS);
}

struct backup {
    struct store *store;
    enum store_table table; // that is being copied
};

static bool copy_entry(void *context, const void *key, size_t key_size, const void *value,
                       size_t value_size)
{
    const struct backup *backup = context;
    if (!store_is_schema_record(backup->table, key, key_size))
        store_put(backup->store, backup->table, key, key_size, value, value_size);
    return true;
}

// A node returns to a backup, with the watch's record of that time, and with or without its chain.
static void restore(struct trio *trio)
{
    struct full_node *node = draw_node(trio);
    const struct watch_record record = node->watch->record;
    struct backup backup = {.store = store_memory_new()};
    bool has_chain = draw_below(trio, 3) > 0;
    for (; has_chain && backup.table < STORE_TABLES_COUNT; backup.table++)
        raw_each(node->store, backup.table, nullptr, 0, copy_entry, &backup);
    skip_up_to(trio, 2.5);
    full_node_stop(node);
    store_close(node->store);
    node->store = backup.store;
    node->headers_count = 0;
    node->watch->record = record;
    trio_meet(trio, MEETING_MS);
}

static unsigned count_strikes(const struct trio *trio)
{
    return trio->small->watch->strikes + trio->large->watch->strikes +
           trio->stranger->watch->strikes;
}

void scenario_mishaps(const struct scenario_run *run)
{
    static const struct {
        const char *row;
        void (*happen)(struct trio *trio);
    } mishaps[] = {{"strikes after a surge", surge},
                   {"strikes after a week's outage", outage},
                   {"strikes after a restore", restore}};
    const size_t count = sizeof mishaps / sizeof mishaps[0];
    struct trio *trio = trio_new(run, true);
    node_watch_begin(trio->stranger);
    meet_island(trio);
    settle(trio);
    report_holds(run->report, "the lighter island is warned once",
                 node_watch_totals(trio->net).strikes_most == 1);
    size_t first = draw_below(trio, count);
    size_t step = 1 + draw_below(trio, count - 1);
    for (size_t i = 0; i < count; i++) {
        size_t index = (first + i * step) % count;
        unsigned before = count_strikes(trio);
        mishaps[index].happen(trio);
        settle(trio);
        report_at_most(run->report, mishaps[index].row, count_strikes(trio) - before, each, 0);
    }
    const struct watch_totals totals = node_watch_totals(trio->net);
    report_value(run->report, "most lost samples of a node", (double)totals.lost_most, each);
    report_at_most(run->report, "rests", totals.rests, each, 0);
    report_at_most(run->report, "meetings without agreement", trio->failed_meetings, each, 0);
    trio_free(trio);
}

// Links are so rare here that many grains are too late for auxiliary credit.
void scenario_tiny_pool(const struct scenario_run *run)
{
    struct trio *trio = trio_new(run, true);
    const struct pool *pool = &trio->net->pool;
    double fitting = faulty_work_of(pool->easiest_bits) / pool->link_spacing;
    double hashrate = trio_draw(trio, 0.01, 0.3) * fitting;
    trio->net->grain_shift = 0;
    full_node_stop(trio->stranger);
    miner_set_hashrate(trio->small, hashrate / 2);
    miner_set_hashrate(trio->large, hashrate / 2);
    full_net_skip(trio->net, trio->window_ms);
    const struct watch_totals totals = node_watch_totals(trio->net);
    report_value(run->report, "most lost samples of a node", (double)totals.lost_most, each);
    report_at_most(run->report, "most strikes of a node", totals.strikes_most, each, 0);
    trio_free(trio);
}
