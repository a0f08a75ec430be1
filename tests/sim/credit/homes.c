#include "tests/sim/credit/homes.h"

#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/sim/credit/pass.h"
#include "tests/sim/node_daemon.h"

#define LOOK_MS         10000
#define LEAD_MS         MINUTE_MS       // for the nodes to connect after skipped time
#define SETTLING_MS     (5 * MINUTE_MS) // a node that is cut off is alone by then
#define SETTLING_MAX_MS (4 * HOUR_MS)   // Bitcoin can take hours for two blocks
#define ALL_GRAINS_PART 0.25            // with five nodes; less with more, as each gets all shares
#define ALLOWED_PERCENT 5
#define OUTAGE_PART     0.2 // of a loss; losses with other causes also continue during outages

static const struct unit each = {"", 0};

int64_t homes_now_ms(const struct homes *homes)
{
    return homes->net->swarm.sim->now_us / 1000;
}

static void deliver(void *, struct full_node *finder, struct full_node *receiver,
                    const struct made_share *made)
{
    pass_new_share(finder, receiver, made);
}

static bool note_share(void *context, struct full_node *node, const struct new_share *news)
{
    struct homes *homes = context;
    if (news->is_own)
        true_loss_add(&homes->nodes[node->swarm_node->host->index].loss, node, &news->id);
    return true;
}

struct homes *homes_new(const struct scenario_run *run, const struct trio_coin *coin)
{
    struct homes *homes = memory_new(1, sizeof *homes);
    homes->run = run;
    homes->net = trio_coin_net(run, coin);
    homes->net->deliver = deliver;
    homes->net->screening_share = note_share;
    homes->net->watch_context = homes;
    homes->start_ms = homes_now_ms(homes);
    return homes;
}

void homes_free(struct homes *homes)
{
    full_net_free(homes->net, homes->run);
    for (size_t i = 0; i < homes->count; i++)
        true_loss_clear(&homes->nodes[i].loss);
    free(homes->faults);
    free(homes);
}

void homes_make_club(struct homes *homes)
{
    homes->net->swarm.is_built_in = false;
    homes->net->swarm.is_club = true;
    homes->net->swarm.membership.is_private = true;
}

// The first nodes are the seeds. Two thirds of the others are not reachable. The second node of a
// home has the first as its seed.
void homes_add_node(struct homes *homes, unsigned home, struct habit habit)
{
    const struct home_node *last = homes->count > 0 ? &homes->nodes[homes->count - 1] : nullptr;
    const struct swarm_node *first =
        last != nullptr && last->home == home ? last->node->swarm_node : nullptr;
    bool is_reachable = homes->count < SWARM_SEEDS || home % 3 == 0;
    struct host_options options = {.nat = is_reachable ? NAT_NONE : NAT_PORT_RESTRICTED};
    if (first != nullptr) {
        first->host->nat = NAT_NONE;
        options =
            (struct host_options){.address = first->host->endpoint.address, .port = SIM_PORT + 1};
    }
    struct full_node *node = trio_add_node(homes->net, &options, true);
    node->swarm_node->seed = first;
    homes->nodes[homes->count++] = (struct home_node){.node = node, .home = home, .habit = habit};
}

void homes_add_fault(struct homes *homes, struct home_fault fault)
{
    homes->faults =
        memory_grow(homes->faults, homes->faults_count, &homes->faults_capacity, sizeof fault);
    homes->faults[homes->faults_count++] = fault;
}

// Watching

static void judge_all(struct homes *homes)
{
    homes->judged_ms = homes_now_ms(homes);
    for (struct home_node *at = homes->nodes; at < homes->nodes + homes->count; at++) {
        if (at->node->chain != nullptr && full_node_is_current(at->node))
            true_loss_judge(&at->loss, at->node);
    }
}

// The part of the node's loss since this level that falls into outages of any home's line.
static double part_in_outages(const struct homes *homes, const struct true_loss *loss,
                              struct level level)
{
    int64_t first_ms = true_loss_first_ms(loss, level);
    double lost = 0;
    for (size_t i = 0; i < homes->faults_count; i++) {
        const struct home_fault *fault = &homes->faults[i];
        int64_t from_ms = fault->from_ms > first_ms ? fault->from_ms : first_ms;
        if (fault->kind == HOME_FAULT_LINE)
            lost += true_loss_sums(loss, from_ms, fault->until_ms + SETTLING_MS).lost;
    }
    return lost > 0 ? lost / true_loss_sums(loss, first_ms, INT64_MAX).lost : 0;
}

// The true loss is that of a window, or of the time of the samples if that is longer. A shorter
// time would excuse a strike for any three lost samples that follow a strike.
static void judge_strike(struct homes *homes, struct home_node *at)
{
    const struct credit_watch *watch = &at->node->watch->engine;
    struct level from =
        level_add(coin_model_level(&homes->net->coin), -(int64_t)homes->net->pool.window_blocks);
    if (levels_above(from, at->oldest_sample) > 0)
        from = at->oldest_sample;
    true_loss_judge(&at->loss, at->node);
    double percent = true_loss_since(&at->loss, from);
    double outage_part = part_in_outages(homes, &at->loss, from);
    bool rests = credit_watch_is_resting(watch);
    homes->warnings += !rests && at->node->watch->strikes > at->strikes;
    homes->rests += rests;
    homes->unfair_rests += rests && percent <= ALLOWED_PERCENT;
    homes->outage_strikes += outage_part > OUTAGE_PART;
    if (homes->run->notes != nullptr)
        fprintf(homes->run->notes,
                "  day %5.2f, home %u: %s, count %u; sampled loss %.1f %%%s, true loss %.1f %%, "
                "%.0f %% of it in outages\n",
                (double)(homes_now_ms(homes) - homes->start_ms) / DAY_MS, at->home,
                rests ? "rest" : "warning", watch->count,
                100 * watch->sets[CREDIT_OWNER].strike.lost_part,
                watch->sets[CREDIT_OWNER].strike.is_aux_only ? " of Dogecoin" : "", percent,
                100 * outage_part);
}

static void look_at_node(struct homes *homes, struct home_node *at)
{
    const struct node_watch *watch = at->node->watch;
    const struct credit_set *set = &watch->engine.sets[CREDIT_OWNER];
    if (watch->strikes > at->strikes || watch->engine.count > at->count)
        judge_strike(homes, at);
    at->strikes = watch->strikes;
    at->count = watch->engine.count;
    at->oldest_sample = set->count > 0 ? (struct level){set->samples[0].slot * CREDIT_SLOT_LEVELS}
                                       : coin_model_level(&homes->net->coin);
    bool is_behind = node_daemon_offer(at->node) == DAEMON_OFFER_BEHIND;
    if (is_behind && !at->was_behind)
        at->behind_ms = homes_now_ms(homes);
    at->was_behind = is_behind;
}

static double hashrate_at(const struct habit *habit, int64_t now_ms)
{
    int64_t ms = now_ms - habit->first_ms;
    bool is_on = ms >= 0 && (habit->period_ms == 0 || ms % habit->period_ms < habit->on_ms);
    return is_on ? habit->hashrate : 0;
}

static void look(void *context)
{
    struct homes *homes = context;
    int64_t now_ms = homes_now_ms(homes);
    sim_at(homes->net->swarm.sim, 1000 * (now_ms + LOOK_MS), look, homes);
    for (struct home_node *at = homes->nodes; at < homes->nodes + homes->count; at++) {
        double hashrate = hashrate_at(&at->habit, now_ms);
        if (at->node->chain == nullptr)
            continue;
        if (at->node->miner.hashrate != hashrate)
            miner_set_hashrate(at->node, hashrate);
        homes->hashes += hashrate * LOOK_MS / 1000;
        if (homes->never_skips)
            homes->hashes_by_jobs[miner_jobs(at->node)] += hashrate * LOOK_MS / 1000;
        look_at_node(homes, at);
    }
    if (now_ms - homes->judged_ms >= DAY_MS / 2)
        judge_all(homes);
}

// Running

static void apply_faults(struct homes *homes, struct home_node *at)
{
    struct full_node *node = at->node;
    int64_t now_ms = homes_now_ms(homes);
    bool has[HOME_FAULT_KINDS_COUNT] = {false};
    for (size_t i = 0; i < homes->faults_count; i++) {
        const struct home_fault *fault = &homes->faults[i];
        has[fault->kind] |=
            fault->home == at->home && fault->from_ms <= now_ms && now_ms < fault->until_ms;
    }
    node->swarm_node->host->partition =
        has[HOME_FAULT_LINE] || has[HOME_FAULT_APART] ? 1 + at->home : 0;
    node_daemon_set_stalled(node, has[HOME_FAULT_STALL] || has[HOME_FAULT_LINE]);
    if (has[HOME_FAULT_OFF] && node->chain != nullptr) {
        true_loss_judge(&at->loss, node);
        swarm_node_stop(node->swarm_node, HOST_VANISHES);
        full_node_stop(node);
    }
    if (!has[HOME_FAULT_OFF] && node->swarm_node->network == nullptr)
        full_node_start(node);
}

static int64_t next_change_ms(const struct homes *homes, int64_t until_ms)
{
    int64_t now_ms = homes_now_ms(homes), next_ms = until_ms;
    for (size_t i = 0; i < homes->faults_count; i++) {
        const struct home_fault *fault = &homes->faults[i];
        int64_t ms = fault->from_ms > now_ms ? fault->from_ms : fault->until_ms;
        next_ms = ms > now_ms && ms < next_ms ? ms : next_ms;
    }
    return next_ms;
}

static bool is_online(const struct full_node *node)
{
    return node->chain != nullptr && node->swarm_node->host->partition == 0;
}

// A node whose daemon is behind may keep another tip: it follows no deep fork that the daemon
// lacks.
static bool is_comparable(const struct full_node *node)
{
    return is_online(node) && node->swarm_node->peers > 0 &&
           node_daemon_offer(node) != DAEMON_OFFER_BEHIND;
}

// Settled nodes with a line are synced, have one tip, and know whether their daemon is behind.
static bool is_unsettled(void *context)
{
    const struct full_net *net = context;
    struct link_view first = {}, tip;
    bool has_good_daemon = false, awaits_verdict = false;
    for (size_t i = 0; i < net->count; i++) {
        const struct full_node *node = net->nodes[i];
        if (!is_comparable(node))
            continue;
        tip = sharechain_tip(node->chain);
        first = first.time == 0 ? tip : first;
        if (!hash_equal(&first.id, &tip.id) || !full_node_is_synced(node))
            return true;
        has_good_daemon |= node->stalled == nullptr;
        awaits_verdict |= node->stalled != nullptr;
    }
    return has_good_daemon && awaits_verdict;
}

// Shares can pass directly only between nodes with one chain. The others catch up afterwards.
static void skip(struct full_net *net, int64_t ms)
{
    struct link_view common = {}, tip;
    for (size_t i = 0; i < net->count; i++) {
        if (is_comparable(net->nodes[i]))
            common = sharechain_tip(net->nodes[i]->chain);
    }
    for (size_t i = 0; i < net->count; i++) {
        struct full_node *node = net->nodes[i];
        node->is_alone_in_skip = !full_node_is_synced(node);
        if (node->is_alone_in_skip || !is_online(node) || is_comparable(node))
            continue;
        tip = sharechain_tip(node->chain);
        node->is_alone_in_skip = !hash_equal(&tip.id, &common.id);
    }
    full_net_skip(net, ms);
}

static void advance(struct homes *homes, int64_t until_ms)
{
    struct sim *sim = homes->net->swarm.sim;
    int64_t left_ms = until_ms - homes_now_ms(homes) - SETTLING_MS;
    bool is_settled = false;
    if (left_ms > 0) {
        sim_run_ms(sim, SETTLING_MS);
        is_settled = sim_run_while(sim, left_ms < SETTLING_MAX_MS ? left_ms : SETTLING_MAX_MS,
                                   is_unsettled, homes->net);
        homes->unsettled += !is_settled && left_ms > SETTLING_MAX_MS;
    }
    if (is_settled && !homes->never_skips && until_ms - homes_now_ms(homes) > SETTLING_MS)
        skip(homes->net, until_ms - homes_now_ms(homes) - LEAD_MS);
    sim_run_until(sim, 1000 * until_ms);
}

static void begin(struct homes *homes)
{
    double total = 0, part = ALL_GRAINS_PART * (homes->count > 5 ? 5.0 / (double)homes->count : 1);
    for (size_t i = 0; i < homes->count; i++)
        total += homes->nodes[i].habit.hashrate;
    for (struct home_node *at = homes->nodes; at < homes->nodes + homes->count; at++)
        at->node->miner.finds_all_grains = at->habit.hashrate < part * total;
    look(homes);
}

void homes_run_until(struct homes *homes, int64_t until_ms)
{
    if (homes_now_ms(homes) == homes->start_ms)
        begin(homes);
    while (homes_now_ms(homes) < until_ms) {
        for (struct home_node *at = homes->nodes; at < homes->nodes + homes->count; at++)
            apply_faults(homes, at);
        advance(homes, next_change_ms(homes, until_ms));
    }
    judge_all(homes);
}

void homes_report(const struct homes *homes)
{
    struct report *report = homes->run->report;
    report_at_most(report, "rests with a true loss that the watch allows", homes->unfair_rests,
                   each, 0);
    report_at_most(report, "bans, and changes without agreement",
                   (double)(full_net_honest_banned(homes->net) + homes->unsettled), each, 0);
}
