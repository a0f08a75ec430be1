// The plan gives each group of miners a supply, and fallback.h delays its changes: a group is
// *away* from some time after it has lost the own work until some time after that has returned.
//
//   supply     away  route (stratum.h)  its miners
//   OWN        no    HERE               have own jobs; in a split, also a login
//   OWN        yes   AWAY               stay at their pool, unless it has no work for them
//   RESERVE    no    HERE               as with OWN
//   RESERVE    yes   HELD               get a login, and own jobs while that has no work
//   FALL_BACK  no    HERE or HELD       keep their last job, or have the pool of a split
//   FALL_BACK  yes   HELD               get a login, and are disconnected after an idle minute
//   NONE       any   AWAY               are disconnected and refused
//
// The pools have *failed* when miners with FALL_BACK have been idle for a minute, and no pool has
// shown that it works. The next plan then says NONE.
//
// Invariants:
// - While the pools have failed, one login without miners keeps testing them. Otherwise the node
//   would never learn that one works again.
// - Miners move a few at a time, so that neither a pool nor this node gets all of them at once.
#include "node/mining/upstream/feeds.h"
#include <stdlib.h>
#include "node/base/telemetry/log.h"
#include "node/base/memory.h"
#include "node/mining/upstream/fallback.h"

#define WAITING_MS 1000 // No event tells that miners have waited too long, so a timer looks.

// The moves that are due at one time. They take several turns at a large site.
struct move_batch {
    bool is_running;
    enum stratum_group group;
    struct upstreams_search search; // of that group
    bool has_more;                  // for the next batch
    bool is_outdated; // a miner that the batch has already visited may have to move now
};

struct feeds {
    struct upstreams_options options;
    struct upstreams *upstreams;
    struct net_timer *timer;
    struct work_plan plan;
    struct fallback groups[STRATUM_GROUPS_COUNT];
    bool have_pools_failed;
    bool has_chosen_user;
    bool has_diverted;         // a diverted miner has arrived since the last search began
    unsigned split_configured; // percent
    unsigned split_applied;    // to the engine; 0 while no group has a split
    struct mono_time move_at;  // the next miners change no earlier
    struct move_batch batch;
    struct upstreams_search diverted;
};

static struct now now_of(const struct feeds *feeds)
{
    return net_loop_now(feeds->options.loop);
}

static void wake(void *context)
{
    struct feeds *feeds = context;
    feeds->batch.is_outdated = feeds->batch.is_running;
    net_timer_start(feeds->timer, now_of(feeds).mono);
}

static bool on_diverted(void *context)
{
    struct feeds *feeds = context;
    if (!upstreams_is_configured(feeds->upstreams) || upstreams_is_full(feeds->upstreams))
        return false;
    feeds->has_diverted = true;
    wake(feeds);
    return true;
}

// The miners of both coins need the work of both, so they leave first and return last.
static const struct fallback *neediest(const struct feeds *feeds)
{
    return &feeds->groups[STRATUM_BOTH_COINS];
}

static enum stratum_route route_of(const struct feeds *feeds, enum stratum_group group)
{
    bool is_away = feeds->groups[group].is_away;
    switch (feeds->plan.supply[group]) {
    case SUPPLY_OWN:
        return is_away ? STRATUM_ROUTE_AWAY : STRATUM_ROUTE_HERE;
    case SUPPLY_RESERVE:
        return is_away ? STRATUM_ROUTE_HELD : STRATUM_ROUTE_HERE;
    case SUPPLY_FALL_BACK: // Own jobs, if there are any, are for the other group.
        return is_away || feeds->plan.jobs != WORK_JOBS_NONE ? STRATUM_ROUTE_HELD
                                                             : STRATUM_ROUTE_HERE;
    case SUPPLY_NONE:
        break;
    }
    return STRATUM_ROUTE_AWAY;
}

static enum upstreams_use use_of(const struct feeds *feeds, enum stratum_group group)
{
    if (feeds->split_configured > 0 && route_of(feeds, group) == STRATUM_ROUTE_HERE)
        return UPSTREAMS_SPLIT;
    return feeds->plan.supply[group] == SUPPLY_RESERVE ? UPSTREAMS_PREFERRED : UPSTREAMS_FALL_BACK;
}

static void apply_routes(struct feeds *feeds)
{
    unsigned percent = 0;
    for (enum stratum_group group = 0; group < STRATUM_GROUPS_COUNT; group++) {
        enum stratum_route route = route_of(feeds, group);
        // Without a split, the engine would give a miner with a login only the jobs of that pool.
        if (route == STRATUM_ROUTE_HERE && feeds->split_configured == 0 && feeds->split_applied > 0)
            upstreams_return_miners(feeds->upstreams, group, SIZE_MAX, false);
        upstreams_set_use(feeds->upstreams, group, use_of(feeds, group));
        stratum_set_route(feeds->options.stratum, group, route, now_of(feeds));
        percent = route == STRATUM_ROUTE_HERE ? feeds->split_configured : percent;
    }
    if (percent != feeds->split_applied)
        stratum_set_split(feeds->options.stratum, percent, now_of(feeds));
    feeds->split_applied = percent;
    upstreams_set_probing(feeds->upstreams, feeds->have_pools_failed);
}

// A pool that refuses one user name may well accept the next.
static bool is_any_pool_alive(const struct upstreams_view *pools)
{
    return pools->is_serving || pools->is_refusing;
}

static void decide(struct feeds *feeds, const struct upstreams_view *pools, struct now now)
{
    struct log *log = feeds->options.env->log;
    bool was_away = neediest(feeds)->is_away;
    for (enum stratum_group group = 0; group < STRATUM_GROUPS_COUNT; group++) {
        bool before = feeds->groups[group].is_away;
        fallback_decide(&feeds->groups[group], pools->is_serving, now.mono);
        feeds->batch.is_outdated |=
            feeds->batch.is_running && feeds->groups[group].is_away != before;
    }
    if (neediest(feeds)->is_away && !was_away)
        log_event(log, LOG_WARN, "upstream", "no own work, moving miners to a fall-back pool",
                  LOG_TEXT("reason", feeds->plan.text));
    else if (was_away && !neediest(feeds)->is_away)
        log_plain(log, LOG_INFO, "upstream",
                  "own work available, miners return from the fall-back pool");
    if (is_any_pool_alive(pools))
        feeds->have_pools_failed = false;
}

// While the others stay away, a miner whose pool provides no work returns at once.
static void return_some(struct feeds *feeds, enum stratum_group group, size_t most)
{
    struct upstreams_search *search = &feeds->batch.search;
    size_t left = most > search->moved ? most - search->moved : 0;
    size_t wanted = left < UPSTREAMS_MOVES_AT_ONCE ? left : UPSTREAMS_MOVES_AT_ONCE;
    size_t moved =
        upstreams_return_miners(feeds->upstreams, group, wanted, feeds->groups[group].is_away);
    search->moved += moved;
    search->has_more = search->moved >= most;
    search->walk.is_done = search->has_more || moved < wanted;
}

// Moves some miners of the group to where they should be. False if its batch needs another turn.
static bool move_some(struct feeds *feeds, enum stratum_group group, size_t most)
{
    const struct fallback *fallback = &feeds->groups[group];
    bool is_split = use_of(feeds, group) == UPSTREAMS_SPLIT;
    if (!is_split && fallback->has_work)
        return_some(feeds, group, most);
    else if (is_split || (fallback->is_away && feeds->plan.supply[group] != SUPPLY_NONE))
        upstreams_take_miners(feeds->upstreams, group, most, &feeds->batch.search);
    else
        return true;
    return feeds->batch.search.walk.is_done;
}

static bool has_only_pools(const struct feeds *feeds, enum stratum_group group)
{
    enum work_supply supply = feeds->plan.supply[group];
    return !feeds->groups[group].has_work && (supply == SUPPLY_FALL_BACK || supply == SUPPLY_NONE);
}

// Disconnects miners that have had no work for a minute, so that they fail over.
static void give_up_idle(struct feeds *feeds, enum stratum_group group,
                         const struct upstreams_view *pools)
{
    if (!feeds->groups[group].is_away || !has_only_pools(feeds, group))
        return;
    if (upstreams_count_idle(feeds->upstreams, group) > 0) { // guests do not count
        feeds->have_pools_failed =
            !is_any_pool_alive(pools) && !upstreams_lack_files(feeds->upstreams);
        upstreams_set_probing(feeds->upstreams, feeds->have_pools_failed);
    }
    upstreams_disconnect_idle(feeds->upstreams, group);
}

static void move_miners(struct feeds *feeds, const struct upstreams_view *pools, struct now now)
{
    struct move_batch *batch = &feeds->batch;
    struct stratum_totals totals = stratum_totals(feeds->options.stratum, now);
    for (; batch->group < STRATUM_GROUPS_COUNT; batch->group++) {
        if (batch->group == STRATUM_BOTH_COINS && feeds->options.aux_chain == nullptr)
            continue; // it has no miners, and a walk over all of them takes time
        if (!move_some(feeds, batch->group, fallback_batch(totals.sessions))) {
            batch->is_running = true;
            return;
        }
        batch->has_more |= batch->search.has_more;
        batch->search = (struct upstreams_search){.moved = 0};
        give_up_idle(feeds, batch->group, pools);
    }
    if (batch->has_more || batch->is_outdated)
        feeds->move_at = mono_after(now.mono, FALLBACK_BATCH_MS);
    *batch = (struct move_batch){.is_running = false};
}

static void move_diverted(struct feeds *feeds)
{
    if (feeds->diverted.walk.is_done) {
        feeds->has_diverted = false;
        feeds->diverted = (struct upstreams_search){.moved = 0};
    }
    upstreams_take_diverted(feeds->upstreams, &feeds->diverted);
}

static bool seeks_diverted(const struct feeds *feeds)
{
    return feeds->has_diverted || !feeds->diverted.walk.is_done;
}

static void on_timer(void *context, struct now now)
{
    struct feeds *feeds = context;
    if (seeks_diverted(feeds))
        move_diverted(feeds);
    if (!upstreams_is_configured(feeds->upstreams)) {
        if (seeks_diverted(feeds))
            wake(feeds);
        return;
    }
    struct upstreams_view pools = upstreams_view(feeds->upstreams);
    decide(feeds, &pools, now);
    apply_routes(feeds);
    if (mono_is_due(feeds->move_at, now))
        move_miners(feeds, &pools, now);
    struct mono_time next = mono_is_due(feeds->move_at, now) ? MONO_NEVER : feeds->move_at;
    for (enum stratum_group group = 0; group < STRATUM_GROUPS_COUNT; group++)
        next = mono_min(next, fallback_deadline(&feeds->groups[group]));
    pools = upstreams_view(feeds->upstreams);
    if (pools.is_waiting)
        next = mono_min(next, mono_after(now.mono, WAITING_MS));
    net_timer_start(feeds->timer,
                    seeks_diverted(feeds) || feeds->batch.is_running ? now.mono : next);
}

enum pools_offer feeds_offer(const struct feeds *feeds)
{
    if (!upstreams_is_configured(feeds->upstreams))
        return POOLS_OFFER_NONE;
    return feeds->have_pools_failed ? POOLS_OFFER_FAILED : POOLS_OFFER_USABLE;
}

static bool has_own_jobs(const struct work_plan *plan, enum stratum_group group)
{
    return plan->supply[group] == SUPPLY_OWN || plan->supply[group] == SUPPLY_RESERVE;
}

static void set_rivals(const struct feeds *feeds, const struct work_plan *plan)
{
    struct upstreams_rivals rivals = {.is_pool_chosen =
                                          feeds->has_chosen_user || feeds->split_configured > 0};
    for (enum stratum_group group = 0; group < STRATUM_GROUPS_COUNT; group++)
        rivals.has_jobs[group] = has_own_jobs(plan, group) && !plan->has_dubious_tip;
    rivals.has_aux_jobs = rivals.has_jobs[STRATUM_BOTH_COINS] && plan->coins[COIN_AUX].is_mined;
    upstreams_set_rivals(feeds->upstreams, &rivals);
}

// A miner may stay at its backup pool for long after the node has work for it again.
static void forget_unserved(const struct feeds *feeds, const struct work_plan *plan)
{
    for (enum stratum_group group = 0; group < STRATUM_GROUPS_COUNT; group++) {
        if (has_own_jobs(plan, group) && !has_own_jobs(&feeds->plan, group))
            stratum_forget_unserved(feeds->options.stratum, group);
    }
}

void feeds_follow(struct feeds *feeds, const struct work_plan *plan)
{
    struct now now = now_of(feeds);
    bool is_drained = plan->reason == REASON_DRAINED; // The operator wants no fall-back.
    if (!plan_moves_alike(&feeds->plan, plan))
        wake(feeds);
    else if (plan->reason == REASON_STARTING && feeds->plan.reason == REASON_STARTING)
        return; // A live upgrade may have brought miners without their jobs, which follow at once.
    forget_unserved(feeds, plan);
    feeds->plan = *plan;
    for (enum stratum_group group = 0; group < STRATUM_GROUPS_COUNT; group++) {
        struct fallback *fallback = &feeds->groups[group];
        fallback_set_work(fallback, is_drained || plan->supply[group] == SUPPLY_OWN, now.mono);
        if (is_drained || !upstreams_is_configured(feeds->upstreams))
            fallback_call_back(fallback);
        else if (plan->is_lasting)
            fallback_expect_none(fallback, now.mono);
    }
    set_rivals(feeds, plan);
    if (!has_only_pools(feeds, STRATUM_BOTH_COINS))
        feeds->have_pools_failed = false;
    if (plan->supply[STRATUM_ONE_COIN] == SUPPLY_NONE)
        stratum_pause(feeds->options.stratum, plan->text, now);
    else if (plan->jobs == WORK_JOBS_NONE)
        stratum_hold(feeds->options.stratum, plan->text, now);
    apply_routes(feeds);
}

void feeds_count_lost_time(struct feeds *feeds, int64_t ms)
{
    for (enum stratum_group group = 0; group < STRATUM_GROUPS_COUNT; group++)
        fallback_count_lost_time(&feeds->groups[group], ms);
    wake(feeds);
}

void feeds_expect_none(struct feeds *feeds)
{
    feeds_count_lost_time(feeds, neediest(feeds)->after_ms);
}

void feeds_miner_connected(struct feeds *feeds)
{
    if (feeds->split_applied > 0 || (neediest(feeds)->is_away && !neediest(feeds)->has_work))
        wake(feeds);
}

static void read_config(struct feeds *feeds, const struct config *config)
{
    for (enum stratum_group group = 0; group < STRATUM_GROUPS_COUNT; group++) {
        feeds->groups[group].after_ms = INT64_C(1000) * config->upstream_after_s;
        feeds->groups[group].back_ms = INT64_C(1000) * config->upstream_back_s;
    }
    feeds->has_chosen_user = config_has_upstream_user(config);
    feeds->split_configured =
        upstreams_is_configured(feeds->upstreams) ? config->upstream_share : 0;
}

static void begin_waits(struct feeds *feeds)
{
    for (enum stratum_group group = 0; group < STRATUM_GROUPS_COUNT; group++)
        fallback_init(&feeds->groups[group], now_of(feeds).mono);
    read_config(feeds, feeds->options.config);
}

struct feeds *feeds_new(const struct upstreams_options *options)
{
    struct feeds *feeds = memory_new(1, sizeof(*feeds));
    feeds->options = *options;
    feeds->diverted.walk.is_done = true;
    feeds->upstreams = upstreams_new(options, wake, feeds);
    feeds->timer = net_timer_new(options->loop, on_timer, feeds);
    stratum_set_diverter(options->stratum, on_diverted, feeds);
    begin_waits(feeds);
    return feeds;
}

void feeds_start(struct feeds *feeds)
{
    begin_waits(feeds);
    upstreams_load(feeds->upstreams);
}

void feeds_free(struct feeds *feeds)
{
    if (feeds == nullptr)
        return;
    stratum_set_diverter(feeds->options.stratum, nullptr, nullptr);
    upstreams_free(feeds->upstreams);
    net_timer_free(feeds->timer);
    free(feeds);
}

void feeds_configure(struct feeds *feeds, const struct config *config)
{
    if (upstreams_configure(feeds->upstreams, config))
        feeds->have_pools_failed = false; // New pools get their chance.
    read_config(feeds, config);
    feeds_follow(feeds, &feeds->plan);
    wake(feeds);
}

void feeds_skip_own_pool(struct feeds *feeds, bool is_skipped)
{
    upstreams_skip_own_pool(feeds->upstreams, is_skipped);
    feeds_configure(feeds, feeds->options.config);
}

struct upstreams *feeds_upstreams(const struct feeds *feeds)
{
    return feeds->upstreams;
}

struct feeds_view feeds_view(const struct feeds *feeds)
{
    const struct fallback *fallback = neediest(feeds);
    struct mono_time back = fallback->has_work ? fallback_deadline(fallback) : MONO_NEVER;
    struct upstreams_view pools = upstreams_view(feeds->upstreams);
    struct feeds_view view = {
        .is_configured = upstreams_is_configured(feeds->upstreams),
        .reason = fallback->has_work ? nullptr : feeds->plan.text,
        .pool = "",
        .is_name_refused = !fallback->has_work && pools.is_owner_refused,
        .has_waiting_login = pools.is_waiting,
        .unsuited = pools.unsuited,
        .without_aux = pools.without_aux,
        .has_unpaid = pools.has_unpaid,
        .has_unpaid_work = pools.has_unpaid_work,
        .has_unmarked = !fallback->has_work && pools.has_unmarked,
        .split_percent = feeds->split_configured,
        .shares = pools.shares,
        .back_ms = back.ms == MONO_NEVER.ms ? -1 : back.ms - now_of(feeds).mono.ms,
        .is_waiting =
            feeds->plan.supply[STRATUM_BOTH_COINS] == SUPPLY_FALL_BACK && !pools.is_serving};
    for (enum stratum_group group = 0; group < STRATUM_GROUPS_COUNT; group++) {
        bool is_split = use_of(feeds, group) == UPSTREAMS_SPLIT && feeds->groups[group].has_work;
        view.is_away |= feeds->groups[group].is_away;
        view.miners += is_split ? 0 : pools.group_miners[group];
        view.split_left_out += is_split ? upstreams_count_idle(feeds->upstreams, group) : 0;
    }
    view.is_split_idle = view.split_left_out > 0 && !pools.is_serving;
    for (size_t i = 0; i < pools.pools_count && pools.is_serving; i++) {
        if (pools.pools[i].is_current)
            view.pool = pools.pools[i].url;
    }
    return view;
}
