// What it would cost to send some devices a job only once a minute, instead of one for each link.
// An Avalon is reported to pause at each job. But a link on an older anchor often loses its race,
// and its miner then pays an inclusion fee. The protocol's node policy rests on these results.
//
// A member's loss compares its part of the credit with its part of the weight of all shares. The
// luck of finding shares therefore plays no part, and neither does the time that a device may save.
// Shares reach all nodes at once, so only the pace makes links lose. --except leaves out scenes.
#include <math.h>
#include "node/coin/pow/target.h"
#include "tests/sim/credit/trio.h"

#define PACE_MS      MINUTE_MS
#define MEMBERS_MAX  4
#define WARM_UP_MS   (3 * HOUR_MS)
#define AUX_BLOCK_US 60e6
#define LOSS_ALLOWED 0.3 // percent; the pace would be worth building below it
#define FEE          1.0 // percent

static const struct unit percent = {"%", 2}, times = {"x", 1};

struct scene {
    const char *name;
    const char *pool;
    enum plan_fast fast;
    unsigned hours;
    // The members' percentages of the hashrate. The first `paced` of them have the Avalons.
    unsigned parts[MEMBERS_MAX], paced;
    // The members find all grains, as small addresses do. Otherwise each share meets the link
    // target, as with a large part of a pool (node/mining/work/grain_shift.c).
    bool finds_all_grains;
    // Blocks align the jobs of all members. The chain then grows too slowly at any target, so the
    // target rises without end, and links cannot include all shares.
    bool runs_away;
};

static const struct scene scenes[] = {
    {"none", PLAN_CASH_POOL, FAST_NEVER, 24, {10, 45, 45}, .paced = 0},
    {"tenth", PLAN_CASH_POOL, FAST_NEVER, 96, {10, 45, 45}, .paced = 1},
    {"grains", PLAN_CASH_POOL, FAST_NEVER, 96, {20, 80}, .paced = 1, .finds_all_grains = true},
    {"most", PLAN_CASH_POOL, FAST_NEVER, 48, {80, 10, 10}, .paced = 1},
    {"most-members", PLAN_CASH_POOL, FAST_NEVER, 48, {40, 20, 10, 30}, .paced = 3},
    {"everyone", PLAN_CASH_POOL, FAST_NEVER, 2, {80, 10, 10}, .paced = 3, .runs_away = true},
    {"fast-tenth", PLAN_CASH_POOL, FAST_BEFORE, 96, {10, 45, 45}, .paced = 1},
    {"fast-most", PLAN_CASH_POOL, FAST_BEFORE, 48, {40, 20, 10, 30}, .paced = 3},
    {"litecoin-tenth", "litecoin", FAST_NEVER, 48, {10, 45, 45}, .paced = 1},
};

// The weights of one member, or of all.
struct account {
    double found, credited;
};

struct accounts {
    const struct full_net *net;
    struct account members[MEMBERS_MAX], all;
};

struct outcome {
    double lost;       // percent, of the worst-hit member
    double uncredited; // percent of all work
    double easing;     // the factor by which the link target has risen
};

static void add_credit(void *context, const struct script *script, const struct u256 *weight)
{
    struct accounts *accounts = context;
    accounts->all.credited += u256_to_double(weight);
    for (size_t i = 0; i < accounts->net->count; i++) {
        const struct payee payee = miner_payee(accounts->net->nodes[i]);
        if (script_equal(script, &payee.payout))
            accounts->members[i].credited += u256_to_double(weight);
    }
}

static void find_aux_block(void *context)
{
    struct full_net *net = context;
    struct sim *sim = net->swarm.sim;
    for (size_t i = 0; i < net->count; i++)
        miner_aux_block_arrived(net->nodes[i]);
    int64_t wait_us = 1 + (int64_t)(-AUX_BLOCK_US * log(1 - random_unit(&sim->random)));
    sim_at(sim, sim->now_us + wait_us, find_aux_block, net);
}

// Ends with a link of the first member, which credits the remaining grains.
static struct link_view mine(struct full_net *net, const struct scene *scene, double hashrate,
                             int64_t ms)
{
    for (size_t i = 0; i < net->count; i++) {
        net->nodes[i]->miner.work_kept = 0;
        miner_set_hashrate(net->nodes[i], hashrate * scene->parts[i] / 100);
    }
    full_net_skip(net, ms);
    miners_spread(net, 0);
    net->is_skipping = true;
    sim_run_ms(net->swarm.sim, 2000); // for a later time than that of the last link
    miner_find(net->nodes[0], MAKER_LINK);
    net->is_skipping = false;
    return sharechain_tip(net->nodes[0]->chain);
}

static double target_of(const struct link_view *link)
{
    struct u256 target;
    return target_expand(link->link_bits, &target) ? u256_to_double(&target) : NAN;
}

// Accounts for the links after `start`, up to `end`.
static struct outcome judge(const struct full_net *net, const struct link_view *start,
                            const struct link_view *end)
{
    const struct sharechain *chain = net->nodes[0]->chain;
    const struct u256 last_weight = sharechain_link_weight(chain, &end->id);
    struct accounts accounts = {.net = net, .members[0].found = u256_to_double(&last_weight)};
    struct link_view link;
    for (uint32_t height = start->height + 1;
         height <= end->height && sharechain_link_at(chain, height, &link); height++)
        sharechain_link_credits(chain, &link.id, COIN_OWN, add_credit, &accounts);
    for (size_t i = 0; i < net->count; i++) {
        accounts.members[i].found += net->nodes[i]->miner.work_kept;
        accounts.all.found += accounts.members[i].found;
    }
    const double usual = accounts.all.credited / accounts.all.found;
    struct outcome outcome = {.uncredited = 100 * (1 - usual),
                              .easing = target_of(end) / target_of(start)};
    for (const struct account *own = accounts.members; own < accounts.members + net->count; own++)
        outcome.lost = fmax(outcome.lost, 100 * (1 - own->credited / own->found / usual));
    return outcome;
}

static struct outcome play(struct scenario_run run, const struct scene *scene)
{
    run.pool = scene->pool;
    run.fast = scene->fast;
    const struct trio_coin *coin = trio_coin_of(&run);
    struct full_net *net = trio_coin_net(&run, coin);
    for (unsigned i = 0; i < MEMBERS_MAX && scene->parts[i] > 0; i++)
        trio_add_node(net, nullptr, false)->miner.finds_all_grains = scene->finds_all_grains;
    if (net->pool.aux_chain != nullptr)
        find_aux_block(net);
    const struct link_view start = mine(net, scene, coin->hashrate, WARM_UP_MS);
    for (unsigned i = 0; i < scene->paced; i++)
        net->nodes[i]->miner.pace_ms = PACE_MS;
    const struct link_view end = mine(net, scene, coin->hashrate, scene->hours * HOUR_MS);
    const struct outcome outcome = judge(net, &start, &end);
    full_net_free(net, &run);
    return outcome;
}

void scenario_older_links(const struct scenario_run *run)
{
    double worst = 0;
    for (size_t i = 0; i < sizeof scenes / sizeof scenes[0]; i++) {
        const struct scene *scene = &scenes[i];
        char what[REPORT_WHAT_SIZE];
        if (scenario_is_listed(scene->name, run->except))
            continue;
        const struct outcome outcome = play(*run, scene);
        snprintf(what, sizeof what, "%s: lost by the worst-hit member", scene->name);
        report_at_most(run->report, what, outcome.lost, percent, scene->paced > 0 ? FEE : 0.01);
        if (scene->runs_away)
            report_at_least(run->report, "  rise of the link target", outcome.easing, times, 10);
        else
            report_at_most(run->report, "  work without credit", outcome.uncredited, percent, 0.1);
        worst = fmax(worst, outcome.lost);
    }
    report_at_least(run->report, "worst loss, which rules the pace out", worst, percent,
                    LOSS_ALLOWED);
}
