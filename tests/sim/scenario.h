// The scenarios. Each builds a simulation from a seed, lets events happen and measures. They run in
// the order of this list.
//
// To add one:
//
//   1. Write a function in a scenario_*.c and add a row to scenario.c, with the number of nodes for
//      --all and for --selection.
//   2. Use mesh.h for thousands of nodes with a toy chain, or full_node.h for whole nodes in a pool
//      with the parameters of `pool new`. Their miners follow hashrate and targets (miner.h).
//   3. Make weeks of history with full_net_skip, which mines without the network.
//      full_net_new_long makes that history cheaper in --selection.
//   4. Report each requirement with a bar (report.h), and check that it fails without the feature.
#ifndef SHOAL_TESTS_SIM_SCENARIO_H
#define SHOAL_TESTS_SIM_SCENARIO_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include "tests/sim/report.h"
#include "tests/sim/search/plan.h"
#include "tests/sim/sim.h"

struct scenario_run {
    size_t nodes;
    bool is_small; // as in --selection: scenarios with a long history make a cheaper one
    bool has_log;
    uint64_t seed;
    FILE *trace_file;    // or nullptr
    FILE *notes;         // for an account of what happens, or nullptr
    const char *except;  // the list of --except, or nullptr
    const char *pool;    // of --pool, or nullptr
    enum plan_fast fast; // of --fast-blocks
    struct report *report;
};

struct scenario {
    const char *name;
    const char *about;
    size_t nodes;       // for --all; the limits apply to this number
    size_t nodes_small; // for --selection; 0: not included
    void (*run)(const struct scenario_run *run);
};

extern const struct scenario scenarios[];
extern const size_t scenarios_count;

// True if the comma-separated list contains this name. The list may be nullptr.
bool scenario_is_listed(const char *name, const char *names);
// Creates a simulation with the seed and trace of this run, and the usual faults of a network: per
// thousand datagrams, 2 are lost, 5 delayed and 1 duplicated.
struct sim *scenario_sim(const struct scenario_run *run);
// Adds the counters of the simulation to the report and frees it.
void scenario_sim_done(const struct scenario_run *run, struct sim *sim);

void scenario_look_up(const struct scenario_run *run);
void scenario_join(const struct scenario_run *run);
void scenario_record_get(const struct scenario_run *run);
void scenario_broadcast(const struct scenario_run *run);
void scenario_black_holes(const struct scenario_run *run);
void scenario_routers(const struct scenario_run *run);
void scenario_nat(const struct scenario_run *run);
void scenario_block(const struct scenario_run *run);
void scenario_flood(const struct scenario_run *run);
void scenario_eclipse(const struct scenario_run *run);
void scenario_partition(const struct scenario_run *run);
void scenario_replay(const struct scenario_run *run);
void scenario_orders(const struct scenario_run *run);
void scenario_lying_sync(const struct scenario_run *run);
void scenario_low_work(const struct scenario_run *run);
void scenario_serve(const struct scenario_run *run);
void scenario_churn(const struct scenario_run *run);
void scenario_catch_up(const struct scenario_run *run);
void scenario_catch_up_120(const struct scenario_run *run);
void scenario_catch_up_v1(const struct scenario_run *run);
void scenario_catch_up_v2(const struct scenario_run *run);
void scenario_genesis(const struct scenario_run *run);
void scenario_departure(const struct scenario_run *run);
void scenario_surge(const struct scenario_run *run);
void scenario_pause(const struct scenario_run *run);
void scenario_private_chain(const struct scenario_run *run);
void scenario_reunion(const struct scenario_run *run);
void scenario_reunion_equal(const struct scenario_run *run);
void scenario_withheld(const struct scenario_run *run);
void scenario_foreign_pool(const struct scenario_run *run);
void scenario_old_anchors(const struct scenario_run *run);
void scenario_retarget(const struct scenario_run *run);
void scenario_strangers(const struct scenario_run *run);
void scenario_decade(const struct scenario_run *run);
void scenario_search(const struct scenario_run *run);
void scenario_search_short(const struct scenario_run *run);
void scenario_search_seeds(const struct scenario_run *run);
void scenario_majority(const struct scenario_run *run);
void scenario_mishaps(const struct scenario_run *run);
void scenario_tiny_pool(const struct scenario_run *run);
void scenario_minority(const struct scenario_run *run);
void scenario_search_credit(const struct scenario_run *run);
void scenario_return(const struct scenario_run *run);
void scenario_stall(const struct scenario_run *run);
void scenario_outage(const struct scenario_run *run);
void scenario_apart(const struct scenario_run *run);
void scenario_older_links(const struct scenario_run *run);
void scenario_thermostat(const struct scenario_run *run);
void scenario_homes(const struct scenario_run *run);
void scenario_many_homes(const struct scenario_run *run);

#endif
