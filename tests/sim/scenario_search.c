// The search for faults: the seed draws a plan, and the run checks the guarantees for honest nodes.
// search/search.h lists the parts.
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "node/base/memory.h"
#include "tests/sim/search/search.h"

#define SELECTION_SEEDS 4  // the first of the kept ones
#define FURTHER_SEEDS   40 // in --all; the seed of the run chooses them
#define FAST_SEEDS      10 // the same, with fast blocks
#define CASH_SEED       3  // a short run

// protocol.md names this run among its limits: a faulty miner makes all links of a surge, and each
// node stores their bodies.
#define SURGE_SEED   14
#define SURGE_EXCEPT "0,2,4,10,11,12"

struct seed {
    uint64_t number;
    const char *except; // faults that only cost time, or that were added to the plan later
};

// Seeds that have found a fault. Each fails when all the code in its parentheses is taken out.
static const struct seed kept_seeds[] = {
    // Relaying a burst of shares made honest nodes ban each other (the rate limits of relay_queue.c
    // and throttle.c, and dropping gossip above the receiver's limits without a penalty).
    {54, "habits"},
    // Cheap grains with small ids took the places of honest ones (the halvings in choice_of, and
    // the budget of cheap.c).
    {7, "0,6,7,habits"},
    // A false `oldest` made a node fetch the whole chain again (skip_known).
    {1, "0,6,7,habits"},
    // False claims of work made a node write the pool's own skeletons (skip_known).
    {13, "0,habits"},
    // A burst of cheap shares made honest nodes ban each other (as for seed 54, and the budget of
    // cheap.c).
    {24, "habits"},
    // Cheap links filled the disk (the budget of cheap.c).
    {143, "habits"},
    // The exception: this run is kept for the limits of a surge that protocol.md states.
    {SURGE_SEED, SURGE_EXCEPT},
};

struct search_node *search_node_of(struct search *search, const struct full_node *full)
{
    struct search_node *node = search->nodes;
    while (node->full != full)
        node++;
    return node;
}

void search_note(const struct search *search, const char *format, ...)
{
    FILE *out = search->run->notes;
    va_list arguments;
    if (out == nullptr)
        return;
    fprintf(out, "  %10.1f s  ", (double)(search->net->swarm.sim->now_us - search->start_us) / 1e6);
    va_start(arguments, format);
    vfprintf(out, format, arguments);
    va_end(arguments);
    fprintf(out, "\n");
    fflush(out);
}

static void step(struct search *search)
{
    if (search->now_ms % 1000 == 0) {
        honest_each_second(search);
        faulty_mine_each_second(search);
        checks_each_second(search);
        costs_each_second(search);
    }
    faulty_step(search);
    sim_run_ms(search->net->swarm.sim, SEARCH_STEP_MS);
    search->now_ms += SEARCH_STEP_MS;
    checks_watch_joins(search);
}

// Leaving out faults one by one shows which of them a failure needs.
static void leave_out_faults(struct plan *plan, const char *numbers)
{
    for (size_t i = 0; i < plan->faults_count; i++) {
        char number[24];
        snprintf(number, sizeof number, "%zu", i);
        if (scenario_is_listed(number, numbers))
            plan->faults[i].count = 0;
    }
}

static bool is_admitted_surge(const struct scenario_run *run)
{
    return run->seed == SURGE_SEED && run->pool == nullptr && run->fast == FAST_NEVER &&
           run->except != nullptr && strcmp(run->except, SURGE_EXCEPT) == 0;
}

void search_begin(struct search *search)
{
    const struct scenario_run *run = search->run;
    const struct plan *plan = &search->plan;
    leave_out_faults(&search->plan, run->except);
    run->report->nodes = plan->nodes_count;
    if (run->notes != nullptr)
        plan_print(plan, run->notes);
    const struct full_options options = {.built_in = plan->pool,
                                         .coin_hashrate = plan->coin_hashrate};
    search->net = full_net_new(run, &options);
    honest_begin(search);
    search->start_us = search->net->swarm.sim->now_us;
    search_note(search, "the history has the links %u to %u; the clocks show %lld",
                sharechain_root_height(search->nodes[0].full->chain),
                sharechain_tip_height(search->nodes[0].full->chain),
                (long long)(SIM_START_SECS + search->start_us / 1000000));
    faulty_begin(search);
    checks_begin(search);
}

void scenario_search(const struct scenario_run *run)
{
    struct search *search = memory_new(1, sizeof *search);
    search->run = run;
    plan_draw(&search->plan, run->seed, run->pool, run->fast);
    if (!scenario_is_listed("habits", run->except) && !is_admitted_surge(run))
        plan_draw_habits(&search->plan, run->seed);
    search_begin(search);
    while (search->now_ms < 1000 * PLAN_END_S)
        step(search);
    checks_report(search);
    costs_report(search, is_admitted_surge(run));
    faulty_end(search);
    full_net_free(search->net, run);
    free(search);
}

static bool passes(const struct scenario_run *run, struct seed seed, const char *pool,
                   enum plan_fast fast)
{
    struct report report = {.scenario = "search", .seed = seed.number};
    const struct scenario_run one = {
        .seed = seed.number, .except = seed.except, .pool = pool, .fast = fast, .report = &report};
    clock_t start = clock();
    scenario_search(&one);
    report.cpu_seconds = (double)(clock() - start) / CLOCKS_PER_SEC;
    run->report->events += report.events;
    run->report->virtual_seconds += report.virtual_seconds;
    run->report->trace = (run->report->trace * 31) ^ report.trace;
    if (run->notes != nullptr)
        report_print(&report, REPORT_LINE);
    if (run->notes != nullptr && report_failed(&report) > 0 && seed.except != nullptr)
        fprintf(run->notes, "  it ran with --except %s\n", seed.except);
    if (run->notes != nullptr && report_failed(&report) > 0 && pool != nullptr)
        fprintf(run->notes, "  it ran with --pool %s\n", pool);
    if (run->notes != nullptr && report_failed(&report) > 0 && fast != FAST_NEVER)
        fprintf(run->notes, "  it ran with --fast-blocks %s\n", plan_fast_name(fast));
    return report_failed(&report) == 0;
}

void scenario_search_short(const struct scenario_run *run)
{
    size_t failed = !passes(run, kept_seeds[0], nullptr, FAST_NEVER);
    failed += !passes(run, (struct seed){CASH_SEED, nullptr}, nullptr, FAST_DURING);
    report_at_most(run->report, "seeds that fail", (double)failed, (struct unit){"", 0}, 0);
}

void scenario_search_seeds(const struct scenario_run *run)
{
    size_t kept = run->is_small ? SELECTION_SEEDS : sizeof kept_seeds / sizeof kept_seeds[0];
    size_t failed = 0;
    for (size_t i = 1; i < kept; i++) // search-short has the first
        failed += !passes(run, kept_seeds[i], nullptr, FAST_NEVER);
    for (uint64_t i = 0; i < FURTHER_SEEDS && !run->is_small; i++)
        failed += !passes(run, (struct seed){run->seed * 1000 + i, nullptr},
                          i % 4 == 3 ? PLAN_CASH_POOL : nullptr, FAST_NEVER);
    for (uint64_t i = 0; i < FAST_SEEDS && !run->is_small; i++)
        failed += !passes(run, (struct seed){run->seed * 1000 + FURTHER_SEEDS + i, nullptr},
                          nullptr, i % 2 == 0 ? FAST_DURING : FAST_BEFORE);
    report_at_most(run->report, "seeds that fail", (double)failed, (struct unit){"", 0}, 0);
}
