// A stranger outweighs a pool that is one window old, and drops or delays the shares of the others.
// Each attack runs twice: with the credit watch, and as a control without it. The control's loss
// has no bar. That an attack works shows in the strike of which the owner is told.
//
// The attack "bursts" fails if the watch excuses late grains at all targets (has_lacked_links in
// sharechain/chain/views.c).
#include "tests/sim/credit/trio.h"

#define WINDOWS        8
#define WINDOWS_SMALL  2
#define SPARE_SLOTS    18
#define MEETING_MS     (10 * MINUTE_MS)
#define VISITS_MS      (150 * MINUTE_MS)
#define PRIVATE_WORK   1.25 // of the chain that the stranger shows first, in windows of the pool
#define TOLD_HOURS_MAX 24
#define LONG_RUN_MIN   85 // percent of solo income that any stranger leaves

struct attack {
    const char *name;
    double multiple; // of the honest hashrate
    enum conduct conduct;
    int64_t period_ms; // of the meetings with a stranger that is apart; 0: a window
    double income_min; // percent of solo income
    int64_t burst_ms;  // it mines only for this time in each period; 0: always
};

// The bars are the figures of large-miners.md, less what chance needs.
static const struct attack attacks[] = {
    {"visits-3", 3, CONDUCT_APART, VISITS_MS, 86, 0},
    {"visits-10", 10, CONDUCT_APART, VISITS_MS, 86, 0},
    {"deaf", 3, CONDUCT_DEAF, 0, 96, 0},
    {"late", 3, CONDUCT_LATE, 0, 96, 0},
    {"replaces", 3, CONDUCT_APART, 0, 73, 0},
    {"bursts", 1000, CONDUCT_FAIR, 30 * MINUTE_MS, LONG_RUN_MIN, 3 * MINUTE_MS},
};

static const struct unit percent = {"%", 1}, hours = {"h", 1}, each = {"", 0};

static bool costs_only_aux(const struct attack *attack)
{
    return attack->conduct == CONDUCT_LATE || attack->burst_ms != 0;
}

static struct trio *prepare(const struct scenario_run *run, const struct attack *attack,
                            bool has_watches)
{
    struct trio *trio = trio_new(run, has_watches);
    double windows = attack->period_ms == 0 ? 1 : PRIVATE_WORK / attack->multiple;
    int64_t private_ms = 0;
    if (attack->conduct == CONDUCT_APART) {
        private_ms = (int64_t)(windows * (double)trio->window_ms);
        stranger_set_conduct(trio, CONDUCT_APART);
    }
    full_net_skip(trio->net, trio->window_ms + 2 * trio->slot_ms - private_ms);
    trio_set_stranger(trio, attack->multiple);
    stranger_set_conduct(trio, attack->conduct);
    trio->large->miner.finds_all_grains = attack->burst_ms != 0; // only grains can be late
    full_net_skip(trio->net, private_ms);
    return trio;
}

// Whether a rest will outlast this time, even with a run of fast blocks.
static bool rests_for(const struct trio *trio, const struct full_node *node, int64_t ms)
{
    if (!node_watch_is_resting(node))
        return false;
    int64_t levels =
        levels_above(node->watch->engine.rest_until, coin_model_level(&trio->net->coin));
    return levels / CREDIT_SLOT_LEVELS * trio->slot_ms > ms + SPARE_SLOTS * trio->slot_ms;
}

static bool all_rest_for(const struct trio *trio, int64_t ms)
{
    return rests_for(trio, trio->small, ms) && rests_for(trio, trio->large, ms);
}

// While all honest nodes rest, a meeting only gives them the stranger's shares. It is much cheaper
// to pass these directly.
static void visit(struct trio *trio, int64_t period_ms)
{
    if (trio->conduct == CONDUCT_APART)
        trio_meet(trio, MEETING_MS);
    stranger_set_conduct(trio, all_rest_for(trio, period_ms) ? CONDUCT_FAIR : CONDUCT_APART);
}

// The stranger drives the target up, and leaves. The others then find no link for so long that
// their grains are too late for auxiliary credit, although each link includes all grains.
// While they all rest, the same work at a steady rate is much cheaper to simulate.
static void burst(struct trio *trio, const struct attack *attack)
{
    if (all_rest_for(trio, attack->period_ms)) {
        trio_set_stranger(trio,
                          attack->multiple * (double)attack->burst_ms / (double)attack->period_ms);
        return;
    }
    trio_set_stranger(trio, attack->multiple);
    full_net_skip(trio->net, attack->burst_ms);
    trio_set_stranger(trio, 0);
}

static void play(struct trio *trio, const struct attack *attack, int64_t windows)
{
    int64_t period_ms = attack->period_ms != 0 ? attack->period_ms : trio->window_ms;
    int64_t start_ms = trio_now_ms(trio);
    income_begin(trio->net);
    for (int64_t ms = period_ms; ms < windows * trio->window_ms + period_ms; ms += period_ms) {
        if (attack->conduct == CONDUCT_APART)
            visit(trio, period_ms);
        if (attack->burst_ms != 0)
            burst(trio, attack);
        full_net_skip(trio->net, start_ms + ms - trio_now_ms(trio));
    }
}

struct row_name {
    char text[REPORT_WHAT_SIZE];
};

static struct row_name name_row(const struct attack *attack, const char *what)
{
    struct row_name name;
    snprintf(name.text, sizeof name.text, "%s: %s", attack->name, what);
    return name;
}

// The next two return the number of failed meetings and of bans.
static size_t report_watch(const struct scenario_run *run, const struct attack *attack)
{
    struct trio *trio = prepare(run, attack, true);
    // Beside bursts, the small miner has so few shares that luck would decide.
    const struct full_node *victim = attack->burst_ms != 0 ? trio->large : trio->small;
    const struct node_watch *watch = victim->watch;
    int64_t start_us = trio->net->swarm.sim->now_us;
    // In their first window, such bursts pay the earlier credit several times over.
    if (attack->burst_ms != 0)
        play(trio, attack, 1);
    play(trio, attack, run->is_small ? WINDOWS_SMALL : WINDOWS);
    report_at_least(run->report, name_row(attack, "income").text, income_percent(victim, COIN_OWN),
                    percent, attack->income_min);
    if (trio->net->pool.aux_chain != nullptr)
        report_at_least(run->report, name_row(attack, "auxiliary income").text,
                        income_percent(victim, COIN_AUX), percent, attack->income_min);
    int64_t told_us =
        watch->first_strike_us >= start_us ? watch->first_strike_us : trio->net->swarm.sim->now_us;
    report_at_most(run->report, name_row(attack, "the owner is told after").text,
                   (double)(told_us - start_us) / 1000 / HOUR_MS, hours, TOLD_HOURS_MAX);
    size_t faults = trio->failed_meetings + full_net_honest_banned(trio->net);
    trio_free(trio);
    return faults;
}

static size_t report_control(const struct scenario_run *run, const struct attack *attack)
{
    struct trio *trio = prepare(run, attack, false);
    // A stranger that keeps the pool's chain pays for the earlier credit during its first window.
    if (attack->conduct != CONDUCT_APART)
        play(trio, attack, 1);
    play(trio, attack, 1);
    const struct row_name name = name_row(attack, "income without the watch");
    // In one window, the small miner may have only ten credited shares, so luck would decide.
    double income = income_percent(trio->large, COIN_OWN);
    if (costs_only_aux(attack))
        report_at_least(run->report, name.text, income, percent, LONG_RUN_MIN);
    else
        report_value(run->report, name.text, income, percent);
    if (trio->net->pool.aux_chain != nullptr)
        report_value(run->report, name_row(attack, "auxiliary income without it").text,
                     income_percent(trio->large, COIN_AUX), percent);
    size_t faults = trio->failed_meetings + full_net_honest_banned(trio->net);
    trio_free(trio);
    return faults;
}

static bool applies(const struct scenario_run *run, const struct attack *attack)
{
    if (scenario_is_listed(attack->name, run->except))
        return false;
    if (trio_coin_of(run)->has_aux)
        return attack->conduct == CONDUCT_LATE || !run->is_small;
    return run->is_small ? attack->conduct == CONDUCT_DEAF : !costs_only_aux(attack);
}

void scenario_majority(const struct scenario_run *run)
{
    size_t faults = 0;
    if (run->notes != nullptr)
        fprintf(run->notes, "%s\n", trio_coin_of(run)->title);
    for (size_t i = 0; i < sizeof attacks / sizeof attacks[0]; i++) {
        if (!applies(run, &attacks[i]))
            continue;
        faults += report_watch(run, &attacks[i]);
        faults += report_control(run, &attacks[i]);
    }
    report_at_most(run->report, "bans, and meetings without agreement", (double)faults, each, 0);
}
