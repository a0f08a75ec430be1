#include "tests/sim/scenario.h"

#include <string.h>
#include "tests/sim/crypto_model.h"

const struct scenario scenarios[] = {
    {"look-up", "look-ups of random keys, with 15 % of all nodes dead", 10000, 600,
     scenario_look_up},
    {"join", "new nodes fill their tables, with 15 % of all nodes dead", 10000, 600, scenario_join},
    {"record-get", "searches for records, with 20 % malicious nodes", 10000, 600,
     scenario_record_get},
    {"broadcast", "shares of random nodes spread to all others", 10000, 400, scenario_broadcast},
    {"black-holes", "the same, with 40 % of all nodes relaying nothing", 1000, 400,
     scenario_black_holes},
    {"nat", "the same, with 30 % behind NATs; nodes find out their address", 1000, 200,
     scenario_nat},
    {"block", "a large block and shares spread at the same time", 200, 60, scenario_block},
    {"flood", "5 % of the nodes send 100 invalid shares per second each", 500, 200, scenario_flood},
    {"eclipse", "200 nodes of one operator try to isolate a node", 500, 150, scenario_eclipse},
    {"partition", "40 % of the nodes are partitioned for two minutes", 50, 15, scenario_partition},
    {"orders", "shares arrive in different orders", 8, 5, scenario_orders},
    {"lying-sync", "new nodes sync, with 40 % malicious peers", 30, 15, scenario_lying_sync},
    {"low-work", "peers claim much work and prove little", 20, 10, scenario_low_work},
    {"serve", "ten new nodes sync from a few with slow up-links", 3, 3, scenario_serve},
    {"churn", "nodes leave and return, with sessions of an hour", 2000, 200, scenario_churn},
    {"catch-up", "nodes join, or return after 40 links and three weeks", 5, 5, scenario_catch_up},
    {"catch-up-120", "the same with 120 grains a link", 5, 5, scenario_catch_up_120},
    {"catch-up-v2", "the same in version 2", 5, 5, scenario_catch_up_v2},
    {"catch-up-v1", "the same in version 1", 5, 0, scenario_catch_up_v1},
    {"genesis", "two nodes begin a pool 40 days after its genesis", 2, 2, scenario_genesis},
    {"departure", "a miner 1,000 or 10,000 times the pool leaves", 3, 3, scenario_departure},
    {"surge", "5,000 devices join an idle pool, of Bitcoin or Litecoin, at one node or more", 8, 4,
     scenario_surge},
    {"pause", "no node mines for longer than a window", 3, 3, scenario_pause},
    {"private-chain", "a heavier private chain of 28 blocks appears", 3, 3, scenario_private_chain},
    {"reunion", "two groups meet after pruning; a new node has synced the lighter chain", 5, 5,
     scenario_reunion},
    {"reunion-equal", "two groups with the same hashrate meet after pruning", 4, 4,
     scenario_reunion_equal},
    {"withheld", "no peer serves the bodies of a heavier chain", 7, 7, scenario_withheld},
    {"foreign-pool", "a peer replays the chain of a heavier pool", 4, 4, scenario_foreign_pool},
    {"old-anchors", "a peer sends detached links on old anchors", 5, 5, scenario_old_anchors},
    {"retarget", "nodes join after a fourfold retarget, and after ten windows", 3, 3,
     scenario_retarget},
    {"strangers", "nodes without seeds meet in a mainline DHT with liars; 70 % are unreachable",
     200, 20, scenario_strangers},
    {"routers", "two homes meet by rendezvous, for each pair of routers", 2, 2, scenario_routers},
    {"decade", "ten years with outages, retargets and halvings", 3, 3, scenario_decade},
    {"search", "the seed draws a pool, honest events and faulty peers", 10, 0, scenario_search},
    {"search-short", "the same for two seeds with short runs", 10, 10, scenario_search_short},
    {"search-seeds", "the same for the seeds that once found a fault, and for further ones", 10, 10,
     scenario_search_seeds},
    {"majority", "income of a small miner while a majority drops its shares", 3, 3,
     scenario_majority},
    {"mishaps", "the credit watch with islands, a surge, an outage and a restore", 3, 0,
     scenario_mishaps},
    {"tiny-pool", "the same in an honest pool far below its easiest target", 3, 0,
     scenario_tiny_pool},
    {"minority", "a quarter of the hashrate tries to cause a strike", 3, 0, scenario_minority},
    {"search-credit", "the faulty peers of the search try the same", 10, 0, scenario_search_credit},
    {"return", "a quarter of the hashrate erases the first work after all have rested", 3, 3,
     scenario_return},
    {"stall", "the daemon of the larger of two honest homes gets no blocks for hours", 2, 2,
     scenario_stall},
    {"outage", "a member with 10 to 200 times the others has no internet for four hours", 4, 4,
     scenario_outage},
    {"apart", "the members of a club are apart, work in shifts or have wrong clocks", 5, 0,
     scenario_apart},
    {"older-links", "what it costs if some members' devices get a job only once a minute", 4, 0,
     scenario_older_links},
    {"thermostat", "the largest miner of a Litecoin pool runs every other hour", 3, 0,
     scenario_thermostat},
    {"homes", "the seed draws up to eight honest homes, with their habits and faults of a month", 8,
     4, scenario_homes},
    {"many-homes", "the same with 30 homes for four days", 30, 0, scenario_many_homes},
    {"replay", "the same seed gives the same run", 60, 40, scenario_replay},
};
const size_t scenarios_count = sizeof scenarios / sizeof scenarios[0];

bool scenario_is_listed(const char *name, const char *names)
{
    size_t size = strlen(name);
    for (const char *at = names; at != nullptr && (at = strstr(at, name)) != nullptr; at += size)
        if ((at == names || at[-1] == ',') && (at[size] == ',' || at[size] == '\0'))
            return true;
    return false;
}

struct sim *scenario_sim(const struct scenario_run *run)
{
    struct sim_options options = {.seed = run->seed,
                                  .loss_permille = 2,
                                  .reorder_permille = 5,
                                  .duplicate_permille = 1,
                                  .has_log = run->has_log,
                                  .trace = run->trace_file};
    return sim_new(&options);
}

void scenario_sim_done(const struct scenario_run *run, struct sim *sim)
{
    struct report *report = run->report;
    report->trace = (report->trace * 31) ^ sim->trace;
    report->events += sim->handled;
    report->virtual_seconds += (double)sim->now_us / 1e6;
    sim_free(sim);
}

static struct report run_inside(const struct scenario_run *run,
                                void (*scenario)(const struct scenario_run *run), uint64_t seed)
{
    struct report report = {.seed = seed, .nodes = run->nodes};
    struct scenario_run inside = {
        .nodes = run->nodes, .seed = seed, .trace_file = run->trace_file, .report = &report};
    scenario(&inside);
    run->report->events += report.events;
    run->report->virtual_seconds += report.virtual_seconds;
    run->report->trace = (run->report->trace * 31) ^ report.trace;
    return report;
}

void scenario_replay(const struct scenario_run *run)
{
    struct report *report = run->report;
    struct report first = run_inside(run, scenario_broadcast, run->seed);
    struct report again = run_inside(run, scenario_broadcast, run->seed);
    struct report other = run_inside(run, scenario_broadcast, run->seed + 1);
    report_holds(report, "broadcast: one seed, one trace", first.trace == again.trace);
    report_holds(report, "broadcast: another seed, another trace", first.trace != other.trace);
    first = run_inside(run, scenario_partition, run->seed);
    again = run_inside(run, scenario_partition, run->seed);
    report_holds(report, "partition: one seed, one trace", first.trace == again.trace);
    bool was_model = crypto_model_use(false);
    first = run_inside(run, scenario_broadcast, run->seed);
    crypto_model_use(was_model);
    report_holds(report, "broadcast: limits also met with real cryptography",
                 report_failed(&first) == 0 && report_passed(&first) > 0);
}
