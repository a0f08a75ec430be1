// Spreading of shares: among honest nodes, with black holes, with NATs, and beside a large block.
#include <stdlib.h>
#include "tests/sim/mesh.h"

#define NAT_PERMILLE   300
#define HOLES_PERMILLE 400
#define LEARN_MS       240000
#define BLOCK_SIZE     1500000

static const struct unit ms = {"ms", 0};
static const struct unit each = {"", 2};
static const struct unit percent = {"%", 3};

void scenario_broadcast(const struct scenario_run *run)
{
    struct copies copies;
    struct report *report = run->report;
    struct mesh *mesh = mesh_new(run);
    mesh_fill(mesh, run->nodes);
    report_at_least(report, "nodes with 8 peers or more", mesh_connected(mesh, 8), percent, 95);
    mesh_warm_up_and_measure(mesh, &copies);
    double first = (double)copies.first;
    report_at_least(report, "coverage", mesh_coverage(mesh), percent, 99.999);
    report_at_most(report, "share until valid at a node, p50", mesh_time_ms(mesh, 50), ms, 130);
    report_value(report, "share until valid at a node, p95", mesh_time_ms(mesh, 95), ms);
    report_at_most(report, "share until valid at a node, p99", mesh_time_ms(mesh, 99), ms, 230);
    report_at_most(report, "share until valid at a node, most", mesh_time_ms(mesh, 100), ms, 500);
    report_at_most(report, "copies that a node receives", (double)copies.received / first, each,
                   4.5);
    report_value(report, "announcements that a node sends", (double)copies.announced / first, each);
    report_value(report, "requests that a node sends", (double)copies.wants / first, each);
    mesh_free(mesh, run);
}

void scenario_black_holes(const struct scenario_run *run)
{
    struct copies copies;
    struct report *report = run->report;
    struct mesh *mesh = mesh_new(run);
    mesh->holes_permille = HOLES_PERMILLE;
    mesh_fill(mesh, run->nodes);
    mesh_warm_up_and_measure(mesh, &copies);
    report_at_least(report, "coverage of honest nodes", mesh_coverage(mesh), percent, 99.95);
    report_value(report, "share until valid at a node, p50", mesh_time_ms(mesh, 50), ms);
    report_at_most(report, "share until valid at a node, p99", mesh_time_ms(mesh, 99), ms, 300);
    report_value(report, "share until valid at a node, most", mesh_time_ms(mesh, 100), ms);
    mesh_free(mesh, run);
}

// Percentage of reachable nodes that know it, and of unreachable nodes that wrongly think they are
// reachable.
static void report_reachable(const struct mesh *mesh, struct report *report)
{
    size_t open = 0;
    size_t open_known = 0;
    size_t closed = 0;
    size_t closed_wrong = 0;
    for (size_t i = SWARM_SEEDS; i < mesh->count; i++) {
        const struct swarm_node *node = mesh->nodes[i]->swarm_node;
        struct network_stats stats = network_stats(node->network);
        bool is_open = host_is_reachable(node->host);
        open += is_open;
        open_known += is_open && stats.is_reachable;
        closed += !is_open;
        closed_wrong += !is_open && stats.is_reachable;
    }
    report_at_least(report, "reachable nodes with the right result",
                    100.0 * (double)open_known / (double)open, percent, 98);
    report_at_most(report, "unreachable nodes with a wrong result",
                   100.0 * (double)closed_wrong / (double)closed, percent, 0);
}

void scenario_nat(const struct scenario_run *run)
{
    struct copies copies;
    struct report *report = run->report;
    struct mesh *mesh = mesh_new(run);
    mesh->nat_permille = NAT_PERMILLE;
    mesh_fill(mesh, run->nodes);
    sim_run_ms(mesh->swarm.sim, LEARN_MS);
    report_reachable(mesh, report);
    report_at_least(report, "nodes with 8 peers or more", mesh_connected(mesh, 8), percent, 95);
    mesh_warm_up_and_measure(mesh, &copies);
    report_at_least(report, "coverage", mesh_coverage(mesh), percent, 99.999);
    report_value(report, "share until valid at a node, p50", mesh_time_ms(mesh, 50), ms);
    report_at_most(report, "share until valid at a node, p99", mesh_time_ms(mesh, 99), ms, 300);
    mesh_free(mesh, run);
}

static void find_block(struct mesh *mesh, const struct mesh_node *finder)
{
    struct sim *sim = mesh->swarm.sim;
    struct host *host = finder->swarm_node->host;
    uint8_t *block = calloc(1, BLOCK_SIZE);
    size_t share = toy_pool_make(&mesh->pool, &sim->random, sim->now_us);
    struct new_share told = toy_gossip_share(&mesh->pool, share, true);
    if (block == nullptr)
        abort();
    const struct chain_block found = {COIN_OWN, block, BLOCK_SIZE};
    network_block_found(finder->swarm_node->network, &told, &found, sim_now(host));
    host_wake(host);
    free(block);
}

void scenario_block(const struct scenario_run *run)
{
    struct copies copies;
    struct histogram times;
    struct report *report = run->report;
    struct mesh *mesh = mesh_new(run);
    histogram_init(&times);
    mesh_fill(mesh, run->nodes);
    mesh_warm_up_and_measure(mesh, &copies);
    double quiet_ms = mesh_time_ms(mesh, 99);
    int64_t found_us = mesh->swarm.sim->now_us;
    find_block(mesh, mesh->nodes[mesh->count - 1]);
    mesh_measure(mesh, &copies);
    for (size_t i = 0; i < mesh->count; i++) {
        int64_t block_us = mesh->nodes[i]->swarm_node->block_us;
        if (block_us > 0)
            histogram_add(&times, (uint64_t)(block_us - found_us) / 1000);
    }
    report_at_least(report, "other nodes that have the block",
                    100.0 * (double)times.count / (double)(mesh->count - 1), percent, 100);
    report_at_most(report, "block until whole at the first of them",
                   (double)histogram_percentile(&times, 0), ms, 2000);
    report_value(report, "block until whole at a node, p50",
                 (double)histogram_percentile(&times, 50), ms);
    report_value(report, "share until valid at a node before, p99", quiet_ms, ms);
    report_at_least(report, "coverage of shares meanwhile", mesh_coverage(mesh), percent, 99.9);
    report_at_most(report, "share until valid at a node meanwhile, p99", mesh_time_ms(mesh, 99), ms,
                   quiet_ms + 500);
    mesh_free(mesh, run);
}
