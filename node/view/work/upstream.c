#include "node/view/work/upstream.h"
#include <string.h>
#include "node/mining/upstream/feeds.h"
#include "node/view/state.h"

#define MINERS_OWN_USER UPSTREAM_ADDRESS "." UPSTREAM_WORKER

bool view_upstream_host(const struct view *view, char host[VIEW_HOST_SIZE])
{
    struct feeds_view feeds = feeds_view(view->mining->miners.feeds);
    if (feeds.miners == 0 || feeds.pool[0] == '\0')
        return false;
    pool_url_name(feeds.pool, host);
    return true;
}

// Another node of the own pool gets each miner's own login.
static const char *user_at(const struct view *view, bool is_own_pool)
{
    return is_own_pool ? MINERS_OWN_USER : view->config->upstream_user;
}

struct error view_upstream_user(const struct view *view)
{
    const struct upstreams *upstreams = feeds_upstreams(view->mining->miners.feeds);
    struct error payee;
    const char *user = user_at(view, upstreams_is_own_pool(upstreams));
    if (strcmp(user, MINERS_OWN_USER) == 0 || strcmp(user, UPSTREAM_ADDRESS) == 0)
        error_set(&payee, "each miner's own address");
    else
        error_set(&payee, "the user %s", user);
    return payee;
}

struct error view_upstream_payee(const struct view *view)
{
    struct error payee = {};
    if (upstreams_is_configured(feeds_upstreams(view->mining->miners.feeds)))
        error_set(&payee, "The login at the fall-back pool is %s.", view_upstream_user(view).text);
    return payee;
}

void view_upstream_hide_users(struct view_upstream *upstream)
{
    error_clear(&upstream->payee);
    for (size_t i = 0; i < upstream->pools_count; i++)
        upstream->pools[i].user = nullptr;
}

bool view_upstream_rejecting(const struct view *view, char host[VIEW_HOST_SIZE],
                             const char **reason)
{
    struct upstreams_view upstreams = upstreams_view(feeds_upstreams(view->mining->miners.feeds));
    for (size_t i = 0; i < upstreams.pools_count; i++) {
        if (upstreams.pools[i].loss[0] != '\0') {
            pool_url_name(upstreams.pools[i].url, host);
            *reason = upstreams.pools[i].loss;
            return true;
        }
    }
    return false;
}

const char *view_pause_effect(const struct view *view)
{
    return feeds_view(view->mining->miners.feeds).is_waiting
               ? "Miners stay connected and wait for work of a fall-back pool."
               : "Miners switch to their backup pool, if they have one, and return by "
                 "themselves.";
}

const char *view_aux_loss_effect(const struct view *view)
{
    if (!view->config->aux_required)
        return "Miners earn the pool's own coin only.";
    if (view->mining->work.facts.pools == POOLS_OFFER_USABLE)
        return "Miners with an address on that chain use a fall-back pool, if one serves them.";
    return view->mining->work.facts.has_had_aux_daemon
               ? "Miners with an address on that chain switch to their backup pool."
               : "Miners earn the pool's own coin only.";
}

// The problem is the failure of the preferred pool. For the warning, the pool in use comes first.
static void find_troubles(const struct upstreams_view *upstreams, struct view_upstream *upstream)
{
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        const struct upstreams_pool *pool = &upstreams->pools[i];
        if (upstream->pool[0] == '\0' && pool->error[0] != '\0' &&
            !error_is_set(&upstream->problem))
            error_set(&upstream->problem, "%s: %s", pool->url, pool->error);
        if (pool->warning[0] != '\0' && (!error_is_set(&upstream->warning) || pool->is_current))
            error_set(&upstream->warning, "%s: %s", pool->url, pool->warning);
    }
    for (size_t i = 0; i < upstreams->pools_count && !error_is_set(&upstream->warning); i++) {
        if (upstreams->pools[i].doubt[0] != '\0')
            error_set(&upstream->warning, "%s: %s", upstreams->pools[i].url,
                      upstreams->pools[i].doubt);
    }
}

bool view_upstream(const struct view *view, struct view_upstream *upstream)
{
    struct feeds_view feeds = feeds_view(view->mining->miners.feeds);
    struct upstreams_view upstreams = upstreams_view(feeds_upstreams(view->mining->miners.feeds));
    struct stratum_totals totals = stratum_totals(view->mining->miners.stratum, view_now(view));
    *upstream = (struct view_upstream){
        .is_away = feeds.is_away,
        .reason = feeds.reason,
        .pool = feeds.pool,
        .payee = view_upstream_payee(view),
        .miners = feeds.miners,
        .split_percent = feeds.split_percent,
        .hashrate_1h = totals.foreign_hashrate_1h,
        .back_s = feeds.back_ms < 0 ? -1 : feeds.back_ms / 1000,
        .shares_sent = feeds.shares.sent,
        .shares_lost = feeds.shares.lost,
        .pools_count = upstreams.pools_count,
    };
    for (size_t i = 0; i < upstreams.pools_count; i++) {
        const struct upstreams_pool *pool = &upstreams.pools[i];
        upstream->pools[i] =
            (struct view_upstream_pool){pool->url,       user_at(view, pool->is_own_pool),
                                        pool->is_in_use, pool->error,
                                        pool->accepted,  pool->rejected,
                                        pool->difficulty};
    }
    if (feeds.is_away || feeds.split_percent > 0)
        find_troubles(&upstreams, upstream);
    return feeds.is_configured;
}
