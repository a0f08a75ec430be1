// The cost of syncing nodes for the peers that serve them: home nodes with slow up-links.
#include <stdlib.h>
#include "tests/sim/chain_compare.h"
#include "tests/sim/miner.h"
#include "tests/sim/histogram.h"

#define GROW_MS     (4 * HOUR_MS)
#define UPLINK_BITS 8000000
#define JOINING     10
#define QUIET_MS    20000
#define PAUSE_MS    200 // between two shares
#define SYNC_MS     600000

static const struct unit ms = {"ms", 0};
static const struct unit megabytes = {"MB", 1};

struct spreading {
    const struct full_net *net;
    size_t settled; // nodes that were there before; the first ones
    struct hash256 id;
};

static bool is_spreading(void *context)
{
    const struct spreading *spreading = context;
    for (size_t i = 0; i < spreading->settled; i++) {
        const struct network_chain *table = &spreading->net->nodes[i]->table;
        if (!table->has_share(table->context, &spreading->id))
            return true;
    }
    return false;
}

// Makes shares at the settled nodes, one after the other, each after all of them have the last one.
static void time_share(struct full_net *net, size_t settled, struct histogram *times)
{
    struct sim *sim = net->swarm.sim;
    struct full_node *miner = net->nodes[random_below(&sim->random, settled)];
    if (miner_find(miner, MAKER_GRAIN)) {
        struct spreading spreading = {net, settled, net->made[net->made_count - 1].id};
        int64_t start_us = sim->now_us;
        sim_run_while(sim, 60000, is_spreading, &spreading);
        histogram_add(times, (uint64_t)(sim->now_us - start_us) / 1000);
    }
    sim_run_ms(sim, PAUSE_MS);
}

static size_t count_synced(const struct full_net *net, size_t first)
{
    size_t count = 0;
    for (size_t i = first; i < net->count; i++)
        count += network_is_synced(net->nodes[i]->swarm_node->network);
    return count;
}

static double fetched_megabytes(const struct full_net *net, size_t first)
{
    uint64_t bytes = 0;
    for (size_t i = first; i < net->count; i++) {
        struct network_stats stats = network_stats(net->nodes[i]->swarm_node->network);
        bytes += stats.sync.bytes_fetched;
    }
    return (double)bytes / 1e6;
}

static double percentile(const struct histogram *times, double percent)
{
    return (double)histogram_percentile(times, percent);
}

void scenario_serve(const struct scenario_run *run)
{
    const struct host_options options = {};
    struct report *report = run->report;
    struct full_net *net = full_net_new(run, nullptr);
    struct sim *sim = net->swarm.sim;
    struct histogram quiet;
    struct histogram busy;
    histogram_init(&quiet);
    histogram_init(&busy);
    full_net_fill(net, run->nodes);
    miners_warm_up(net);
    full_net_skip(net, GROW_MS);
    miners_spread(net, 0);
    sim_run_ms(sim, 30000);
    sim->options.uplink_bits = UPLINK_BITS;
    int64_t start_us = sim->now_us;
    while (sim->now_us < start_us + 1000 * QUIET_MS)
        time_share(net, run->nodes, &quiet);
    start_us = sim->now_us;
    for (unsigned i = 0; i < JOINING; i++)
        full_node_start(full_net_add(net, &options));
    while (count_synced(net, run->nodes) < JOINING && sim->now_us < start_us + 1000 * SYNC_MS)
        time_share(net, run->nodes, &busy);
    report_value(report, "fetched by joining nodes", fetched_megabytes(net, run->nodes), megabytes);
    report_at_most(report, "until all of them were synced", (double)(sim->now_us - start_us) / 1000,
                   ms, 30000);
    report_value(report, "share to all others before, p50", percentile(&quiet, 50), ms);
    report_value(report, "share to all others before, p90", percentile(&quiet, 90), ms);
    report_at_most(report, "share to all others meanwhile, p50", percentile(&busy, 50), ms,
                   percentile(&quiet, 50) + 50);
    report_at_most(report, "share to all others meanwhile, p90", percentile(&busy, 90), ms,
                   percentile(&quiet, 90) + 200);
    report_value(report, "share to all others meanwhile, most", percentile(&busy, 100), ms);
    full_net_free(net, run);
}
