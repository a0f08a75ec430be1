// A stranger outweighs a pool that is one window old, and drops the shares of the others. Each
// attack runs twice: with the credit watch, and as a control without it.
#include "tests/sim/credit/trio.h"

#define WINDOWS        8
#define WINDOWS_SMALL  2
#define SPARE_SLOTS    18
#define MEETING_MS     (10 * MINUTE_MS)
#define VISITS_MS      (150 * MINUTE_MS)
#define PRIVATE_WORK   1.25 // of the chain that the stranger shows first, in windows of the pool
#define TOLD_HOURS_MAX 24

struct attack {
    const char *name;
    double multiple; // of the honest hashrate
    enum conduct conduct;
    int64_t period_ms;              // of the meetings with a stranger that is apart; 0: a window
    double income_min, control_max; // percent of solo income
};

static const struct attack attacks[] = {
    {"visits-3", 3, CONDUCT_APART, VISITS_MS, 85, 10},
    {"visits-10", 10, CONDUCT_APART, VISITS_MS, 85, 10},
    {"deaf", 3, CONDUCT_DEAF, 0, 85, 5},
    {"late", 3, CONDUCT_LATE, 0, 85, 5},
    {"replaces", 3, CONDUCT_APART, 0, 60, 40},
};

static const struct unit percent = {"%", 1}, hours = {"h", 1}, each = {"", 0};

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

// While all honest nodes rest, a meeting only gives them the stranger's shares. It is much cheaper
// to pass these directly.
static void visit(struct trio *trio, int64_t period_ms)
{
    if (trio->conduct == CONDUCT_APART)
        trio_meet(trio, MEETING_MS);
    bool all_rest =
        rests_for(trio, trio->small, period_ms) && rests_for(trio, trio->large, period_ms);
    stranger_set_conduct(trio, all_rest ? CONDUCT_FAIR : CONDUCT_APART);
}

static void play(struct trio *trio, const struct attack *attack, int64_t windows)
{
    int64_t period_ms = attack->period_ms != 0 ? attack->period_ms : trio->window_ms;
    int64_t start_ms = trio_now_ms(trio);
    income_begin(trio->net);
    for (int64_t ms = period_ms; ms < windows * trio->window_ms + period_ms; ms += period_ms) {
        if (attack->conduct == CONDUCT_APART)
            visit(trio, period_ms);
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
    const struct node_watch *watch = trio->small->watch;
    int64_t start_us = trio->net->swarm.sim->now_us;
    play(trio, attack, run->is_small ? WINDOWS_SMALL : WINDOWS);
    report_at_least(run->report, name_row(attack, "income").text,
                    income_percent(trio->small, COIN_OWN), percent, attack->income_min);
    if (trio->net->pool.aux_chain != NULL)
        report_at_least(run->report, name_row(attack, "auxiliary income").text,
                        income_percent(trio->small, COIN_AUX), percent, attack->income_min);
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
    if (attack->conduct == CONDUCT_LATE)
        report_at_least(run->report, name.text, income, percent, attack->income_min);
    else
        report_at_most(run->report, name.text, income, percent, attack->control_max);
    if (trio->net->pool.aux_chain != NULL)
        report_at_most(run->report, name_row(attack, "auxiliary income without it").text,
                       income_percent(trio->large, COIN_AUX), percent, attack->control_max);
    size_t faults = trio->failed_meetings + full_net_honest_banned(trio->net);
    trio_free(trio);
    return faults;
}

static bool applies(const struct scenario_run *run, const struct attack *attack)
{
    bool is_late = attack->conduct == CONDUCT_LATE;
    if (scenario_is_listed(attack->name, run->except))
        return false;
    if (trio_coin_of(run)->has_aux)
        return is_late || !run->is_small;
    return run->is_small ? attack->conduct == CONDUCT_DEAF : !is_late;
}

void scenario_majority(const struct scenario_run *run)
{
    size_t faults = 0;
    if (run->notes != NULL)
        fprintf(run->notes, "%s\n", trio_coin_of(run)->title);
    for (size_t i = 0; i < sizeof attacks / sizeof attacks[0]; i++) {
        if (!applies(run, &attacks[i]))
            continue;
        faults += report_watch(run, &attacks[i]);
        faults += report_control(run, &attacks[i]);
    }
    report_at_most(run->report, "bans, and meetings without agreement", (double)faults, each, 0);
}
