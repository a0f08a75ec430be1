#include "node/mining/upstream/feeds.h"
#include <stdlib.h>
#include "node/base/log.h"
#include "node/base/memory.h"
#include "node/mining/upstream/fallback.h"

#define WAITING_MS 1000 // between two looks at miners that wait for a pool

struct feeds {
    struct upstreams_options options;
    struct upstreams *upstreams;
    struct fallback fallback;
    struct net_timer *timer;
    const char *reason; // why there is no own work; NULL if there is, or if the node is drained
    bool has_given_up;  // no pool works either: miners were disconnected, or mine solo
    bool is_solo;       // the own feed has solo work in place of the pools
    feeds_try_solo *try_solo;
    void *solo_context;
    struct mono_time move_at; // the next group of miners changes no earlier
};

static struct now now_of(const struct feeds *feeds)
{
    return net_loop_now(feeds->options.loop);
}

static void wake(void *context)
{
    struct feeds *feeds = context;
    net_timer_start(feeds->timer, now_of(feeds).mono);
}

static void set_given_up(struct feeds *feeds, bool has_given_up)
{
    feeds->has_given_up = has_given_up;
    upstreams_set_probing(feeds->upstreams, has_given_up);
}

// Disconnects miners without work, so that they fail over. A pool may refuse their user name; if no
// pool works, the node serves solo work, or else accepts no miners, until one does.
static void give_up_idle(struct feeds *feeds, bool is_serving)
{
    if (is_serving || !upstreams_has_idle_miners(feeds->upstreams)) {
        upstreams_disconnect_idle(feeds->upstreams);
        return;
    }
    feeds->try_solo(feeds->solo_context);
    set_given_up(feeds, true);
    if (!feeds->is_solo)
        stratum_pause(feeds->options.stratum, feeds->reason, now_of(feeds));
}

static void decide(struct feeds *feeds, bool is_serving, struct now now)
{
    struct log *log = feeds->options.env->log;
    bool was_away = feeds->fallback.is_away;
    fallback_decide(&feeds->fallback, is_serving, now.mono);
    if (feeds->fallback.is_away && !was_away)
        log_event(log, LOG_WARN, "upstream", "no own work, moving miners to a fall-back pool",
                  LOG_TEXT("reason", feeds->reason));
    else if (was_away && !feeds->fallback.is_away)
        log_plain(log, LOG_INFO, "upstream",
                  "own work available, miners return from the fall-back pool");
    if (feeds->has_given_up && is_serving) {
        set_given_up(feeds, false);
        feeds->is_solo = false;
        stratum_hold(feeds->options.stratum, feeds->reason, now);
    }
}

// Moves one group of miners to where they should be. Returns true if there may be more.
static bool move_group(struct feeds *feeds, bool is_serving, struct now now)
{
    struct stratum_totals totals;
    stratum_totals(feeds->options.stratum, now, &totals);
    size_t most = fallback_group(totals.sessions);
    // Without work from its pool, a miner does not wait for the others.
    if (feeds->fallback.has_work)
        return upstreams_return_miners(feeds->upstreams, most, feeds->fallback.is_away) == most;
    if (feeds->is_solo)
        return upstreams_return_miners(feeds->upstreams, most, false) == most;
    if (!feeds->fallback.is_away || feeds->has_given_up)
        return false;
    bool has_more = upstreams_take_miners(feeds->upstreams, most);
    give_up_idle(feeds, is_serving);
    return has_more;
}

static void on_timer(void *context, struct now now)
{
    struct feeds *feeds = context;
    struct upstreams_view view;
    if (!upstreams_is_configured(feeds->upstreams))
        return;
    upstreams_view(feeds->upstreams, &view);
    decide(feeds, view.is_serving, now);
    if (mono_is_due(feeds->move_at, now) && move_group(feeds, view.is_serving, now))
        feeds->move_at = mono_after(now.mono, FALLBACK_GROUP_MS);
    struct mono_time next = fallback_deadline(&feeds->fallback);
    if (!mono_is_due(feeds->move_at, now))
        next = mono_min(next, feeds->move_at);
    upstreams_view(feeds->upstreams, &view);
    if (view.is_waiting)
        next = mono_min(next, mono_after(now.mono, WAITING_MS));
    net_timer_start(feeds->timer, next);
}

void feeds_work_stopped(struct feeds *feeds, const char *reason)
{
    struct now now = now_of(feeds);
    bool is_new = feeds->reason == NULL;
    feeds->reason = reason;
    feeds->is_solo = false;
    fallback_set_work(&feeds->fallback, false, now.mono);
    if (feeds_has_no_pool(feeds))
        stratum_pause(feeds->options.stratum, reason, now);
    else
        stratum_hold(feeds->options.stratum, reason, now);
    if (is_new)
        wake(feeds);
}

void feeds_count_lost_time(struct feeds *feeds, int64_t ms)
{
    if (feeds->fallback.has_work)
        return;
    feeds->fallback.since.ms -= ms;
    wake(feeds);
}

void feeds_expect_none(struct feeds *feeds)
{
    if (feeds->fallback.is_away)
        return;
    fallback_expect_none(&feeds->fallback, now_of(feeds).mono);
    wake(feeds);
}

void feeds_work_served(struct feeds *feeds)
{
    if (feeds->fallback.has_work)
        return;
    feeds->reason = NULL;
    feeds->is_solo = false;
    set_given_up(feeds, false);
    fallback_set_work(&feeds->fallback, true, now_of(feeds).mono);
    wake(feeds);
}

void feeds_on_last_failure(struct feeds *feeds, feeds_try_solo *try_solo, void *context)
{
    feeds->try_solo = try_solo;
    feeds->solo_context = context;
}

bool feeds_has_no_pool(const struct feeds *feeds)
{
    return feeds->has_given_up || !upstreams_is_configured(feeds->upstreams);
}

void feeds_solo_served(struct feeds *feeds, const char *reason)
{
    if (!upstreams_is_configured(feeds->upstreams)) {
        feeds_work_served(feeds);
        return;
    }
    feeds->reason = reason;
    feeds->is_solo = true;
    wake(feeds);
}

void feeds_drained(struct feeds *feeds)
{
    feeds->reason = NULL;
    feeds->is_solo = false;
    set_given_up(feeds, false);
    feeds->fallback.has_work = true; // nothing to wait for
    feeds->fallback.is_away = false;
}

void feeds_miner_connected(struct feeds *feeds)
{
    if (feeds->fallback.is_away && !feeds->fallback.has_work)
        wake(feeds);
}

static void set_times(struct feeds *feeds, const struct config *config)
{
    feeds->fallback.after_ms = INT64_C(1000) * config->upstream_after_s;
    feeds->fallback.back_ms = INT64_C(1000) * config->upstream_back_s;
}

struct feeds *feeds_new(const struct upstreams_options *options)
{
    struct feeds *feeds = memory_new(1, sizeof(*feeds));
    feeds->options = *options;
    feeds->upstreams = upstreams_new(options, wake, feeds);
    feeds->timer = net_timer_new(options->loop, on_timer, feeds);
    fallback_init(&feeds->fallback, now_of(feeds).mono);
    set_times(feeds, options->config);
    feeds_work_stopped(feeds, "starting: no work yet");
    return feeds;
}

void feeds_start(struct feeds *feeds)
{
    feeds->fallback.since = now_of(feeds).mono;
}

void feeds_free(struct feeds *feeds)
{
    if (feeds == NULL)
        return;
    upstreams_free(feeds->upstreams);
    net_timer_free(feeds->timer);
    free(feeds);
}

void feeds_configure(struct feeds *feeds, const struct config *config)
{
    set_times(feeds, config);
    if (upstreams_configure(feeds->upstreams, config))
        set_given_up(feeds, false);
    if (!upstreams_is_configured(feeds->upstreams))
        feeds->fallback.is_away = false;
    if (feeds->reason != NULL && !feeds->is_solo)
        feeds_work_stopped(feeds, feeds->reason);
    wake(feeds);
}

struct upstreams *feeds_upstreams(const struct feeds *feeds)
{
    return feeds->upstreams;
}

void feeds_view(const struct feeds *feeds, struct feeds_view *view)
{
    const struct fallback *fallback = &feeds->fallback;
    struct mono_time back = fallback->has_work ? fallback_deadline(fallback) : MONO_NEVER;
    bool is_configured = upstreams_is_configured(feeds->upstreams);
    struct upstreams_view pools;
    upstreams_view(feeds->upstreams, &pools);
    *view = (struct feeds_view){.is_configured = is_configured,
                                .is_away = fallback->is_away,
                                .reason = feeds->reason,
                                .pool = "",
                                .miners = pools.miners,
                                .shares = pools.shares,
                                .back_ms =
                                    back.ms == MONO_NEVER.ms ? -1 : back.ms - now_of(feeds).mono.ms,
                                .is_waiting = is_configured && feeds->reason != NULL &&
                                              !pools.is_serving && !feeds->has_given_up};
    for (size_t i = 0; i < pools.pools_count && pools.is_serving; i++) {
        if (pools.pools[i].is_current)
            view->pool = pools.pools[i].url;
    }
}
