// The faulty peers of the search, with a quarter of the hashrate, against the credit watch. One
// plan is too short for a strike, so it is repeated. The watches are new: any three lost samples
// are a strike.
#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/sim/credit/trio.h"
#include "tests/sim/search/search.h"

#define FAULTY_LEVELS (6 * CREDIT_SLOT_LEVELS) // at least; the last round is completed
#define RIPE_LEVELS   (3 * CREDIT_SLOT_LEVELS)
#define LOST_MAX      5 // percent; a steady loss above it is a strike

static const struct unit each = {"", 0}, percent = {"%", 2};

// Long partitions lose shares without any faulty peer.
static void draw_plan(struct plan *plan, const struct scenario_run *run)
{
    const struct trio_coin *coin = trio_coin_of(run);
    size_t kept = 0;
    plan_draw(plan, run->seed, coin->pool, coin->fast);
    plan->faulty_part = 0.25;
    for (size_t i = 0; i < plan->events_count; i++) {
        if (plan->events[i].kind != PLAN_PARTITION)
            plan->events[kept++] = plan->events[i];
    }
    plan->events_count = kept;
}

static void play_round(struct search *search)
{
    for (size_t i = 0; i < search->plan.faults_count; i++)
        search->faults[i].done = 0;
    for (search->now_ms = 0; search->now_ms < 1000 * PLAN_END_S; search->now_ms += SEARCH_STEP_MS) {
        if (search->now_ms % 1000 == 0) {
            honest_each_second(search);
            faulty_mine_each_second(search);
        }
        faulty_step(search);
        sim_run_ms(search->net->swarm.sim, SEARCH_STEP_MS);
    }
}

// Mines on without faults, until each share is credited or beyond the horizon.
static void ripen(struct search *search)
{
    struct full_net *net = search->net;
    const struct sharechain *chain = search->nodes[0].full->chain;
    const struct level level = level_add(coin_model_level(&net->coin), RIPE_LEVELS);
    uint32_t height = sharechain_tip_height(chain) + net->pool.horizon;
    net->grain_shift = UINT8_MAX;
    miners_pause(net, 0); // ends the jobs with the former shift
    for (int64_t ms = 0; ms < DAY_MS; ms += MINUTE_MS) {
        if (level_is_below(level, coin_model_level(&net->coin)) &&
            sharechain_tip_height(chain) > height)
            return;
        sim_run_ms(net->swarm.sim, MINUTE_MS);
    }
}

// Of all shares instead of samples: it shows what the faults would do in weeks.
static double lost_percent(const struct search *search)
{
    const struct sharechain *chain = search->nodes[0].full->chain;
    double all = 0, lost = 0;
    for (size_t i = 0; i < search->found_count; i++) {
        const struct found_share *share = &search->found[i];
        all += share->weight;
        lost += sharechain_share_credit(chain, &share->id) == SHARE_CREDIT_FULL ? 0 : share->weight;
    }
    return lost > 0 ? 100 * lost / all : 0;
}

void scenario_search_credit(const struct scenario_run *run)
{
    struct search *search = memory_new(1, sizeof *search);
    search->run = run;
    draw_plan(&search->plan, run);
    search_begin(search);
    for (size_t i = 0; i < search->plan.nodes_count; i++) {
        search->nodes[i].full->miner.has_aux_script = true;
        if (search_is_honest(&search->nodes[i]))
            node_watch_begin(search->nodes[i].full);
    }
    const struct level end = level_add(coin_model_level(&search->net->coin), FAULTY_LEVELS);
    while (level_is_below(coin_model_level(&search->net->coin), end))
        play_round(search);
    ripen(search);
    const struct watch_totals totals = node_watch_totals(search->net);
    report_at_most(run->report, "honest work without full credit", lost_percent(search), percent,
                   LOST_MAX);
    report_value(run->report, "most lost samples of a node", (double)totals.lost_most, each);
    report_at_most(run->report, "most strikes of a node", totals.strikes_most, each, 0);
    faulty_end(search);
    full_net_free(search->net, run);
    free(search->found);
    free(search);
}
