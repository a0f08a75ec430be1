#include "node/view/work/choice.h"
#include "node/mining/upstream/feeds.h"
#include "node/view/state.h"
#include "node/view/work/upstream.h"

static const char *effect_of(const struct view *view, enum work_supply supply)
{
    const struct work_plan *plan = &view->mining->work.plan;
    char host[VIEW_HOST_SIZE];
    bool is_at_pool = view_upstream_host(view, host);
    if (supply == SUPPLY_NONE)
        return "get no work";
    if (supply == SUPPLY_OWN && is_at_pool)
        return "will return from the fall-back pool";
    if (is_at_pool)
        return "work for a fall-back pool";
    if (supply == SUPPLY_FALL_BACK)
        return "wait for a fall-back pool";
    if (plan->reason == REASON_BEHIND)
        return "stay on an old block";
    if (plan->reason == REASON_NO_AUX || plan->reason == REASON_AUX_BEHIND)
        return "mine only one";
    if (plan->jobs == WORK_JOBS_SOLO)
        return "mine solo";
    if (plan->reason == REASON_DAEMON_FAILED)
        return "stay, but their work may be outdated";
    return "work for this pool";
}

struct view_choice view_choice(const struct view *view)
{
    static const char *const sources[] = {[WORK_SOURCE_NONE] = "none",
                                          [WORK_SOURCE_DAEMON] = "daemon",
                                          [WORK_SOURCE_PEERS] = "peers"};
    static const char *const jobs[] = {
        [WORK_JOBS_NONE] = "none", [WORK_JOBS_POOL] = "pool", [WORK_JOBS_SOLO] = "solo"};
    static const char *const supplies[] = {[SUPPLY_OWN] = "own",
                                           [SUPPLY_RESERVE] = "fall_back_first",
                                           [SUPPLY_FALL_BACK] = "fall_back",
                                           [SUPPLY_NONE] = "none"};
    const struct node_work *work = &view->mining->work;
    const struct work_plan *plan = &work->plan;
    struct view_choice choice = {
        .source = sources[plan->coins[COIN_OWN].source],
        .aux_source = sources[plan->coins[COIN_AUX].source],
        .jobs = jobs[plan->jobs],
        .supply = supplies[plan->supply[STRATUM_ONE_COIN]],
        .merged_supply = supplies[plan->supply[STRATUM_BOTH_COINS]],
        .code = plan_reason_code(plan->reason),
        .has_aux = view->pool->aux_chain != nullptr,
        .is_behind = work->facts.coins[COIN_OWN].daemon == DAEMON_OFFER_BEHIND,
        .is_aux_behind = work->facts.coins[COIN_AUX].daemon == DAEMON_OFFER_BEHIND};
    bool is_about_aux = plan->reason == REASON_NO_AUX || plan->reason == REASON_AUX_BEHIND;
    error_set(&choice.effect, "%s %s", is_about_aux ? "Miners of both coins" : "Miners",
              effect_of(view, plan->supply[is_about_aux ? STRATUM_BOTH_COINS : STRATUM_ONE_COIN]));
    error_set(&choice.reason, "%s: %s.", choice.effect.text, plan->text);
    return choice;
}

bool view_choice_is_in_reserve(const struct view *view, enum coin coin)
{
    char host[VIEW_HOST_SIZE];
    struct upstreams_view pools = upstreams_view(feeds_upstreams(view->mining->miners.feeds));
    enum stratum_group group = coin == COIN_AUX ? STRATUM_BOTH_COINS : STRATUM_ONE_COIN;
    return view->mining->work.plan.supply[group] == SUPPLY_RESERVE && !pools.is_yielding &&
           view_upstream_host(view, host);
}

bool view_misses_aux(const struct view *view)
{
    const struct work_plan *plan = &view->mining->work.plan;
    struct stratum_aux_miners miners =
        stratum_aux_miners(view->mining->miners.stratum, view_now(view));
    bool is_sent_away = plan->supply[STRATUM_BOTH_COINS] >= SUPPLY_FALL_BACK;
    return plan->jobs != WORK_JOBS_NONE && !plan->coins[COIN_AUX].is_mined &&
           (miners.with_address > 0 || (miners.is_wanted && is_sent_away));
}

bool view_choice_is_elsewhere(const struct view *view, enum coin coin)
{
    return view->mining->work.plan.jobs == WORK_JOBS_NONE || view_choice_is_in_reserve(view, coin);
}

bool view_choice_is_still(const struct view *view)
{
    const struct work_plan *plan = &view->mining->work.plan;
    return view->mining->coins[COIN_OWN].daemons.behind.is_still && plan->jobs != WORK_JOBS_NONE &&
           plan->coins[COIN_OWN].source == WORK_SOURCE_DAEMON &&
           !view_choice_is_in_reserve(view, COIN_OWN);
}

const char *view_choice_solo_end(const struct view *view)
{
    static const char *const ends[REASONS_COUNT + 1] = {
        [REASON_DISK] = "the disk saves data again",
        [REASON_NO_WINDOW] = "this node has the old shares that the payouts depend on",
        [REASON_DISAGREES] = "the full node and this release agree",
        [REASON_BEHIND] = "the full node has caught up",
        [REASON_STILL] = "the full node gets a new block",
        [REASON_FORKED] = "the full node and the pool follow the same chain",
        [REASON_APART] = "a peer has the same share-chain",
        [REASON_OLD_TIPS] = "new blocks have a current time",
        [REASON_IN_DOUBT] = "a peer or new blocks show that the internet connection works"};
    const char *end = ends[view->mining->work.plan.solo_reason];
    if (view->mining->work.facts.is_resting)
        return "this node's rest from the pool ends";
    return end != nullptr ? end : "this node has synced with a peer";
}
