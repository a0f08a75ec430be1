// What the Stratum engine reports about miners: to the log, the statistics, browsers and
// node/mining/devices.
#include <stdio.h>
#include "node/base/memory.h"
#include "node/api/server/dashboard.h"
#include "node/api/server/web_events.h"
#include "node/mining/devices/devices.h"
#include "node/mining/miners.h"
#include "node/io/net/tls_stream.h"
#include "node/coin/pow/target.h"
#include "node/books/miners/miner_book.h"
#include "node/books/miners/work_days.h"
#include "node/mining/upstream/feeds.h"

// Limits of the statistics. The largest sites have about 100,000 machines. A worker takes 5 KB of
// memory with its history, and only accepted work gives a name a place.
#define ADDRESSES_MAX 4096
#define WORKERS_MAX   131072

// A copy until the end of the turn. The pointers of `checked` are set when it is passed on.
struct waiting_share {
    struct stratum_checked_share checked;
    struct script payout; // size 0: NULL
    char worker[LIMIT_WORKER_NAME + 1];
};

static void on_share_checked(void *context, const struct stratum_checked_share *checked)
{
    struct node_miners *miners = context;
    struct checked_shares *shares = &miners->shares;
    shares->items =
        memory_grow(shares->items, shares->count, &shares->capacity, sizeof(*shares->items));
    struct waiting_share *share = &shares->items[shares->count++];
    share->checked = *checked;
    share->payout = checked->payout != NULL ? *checked->payout : (struct script){.size = 0};
    snprintf(share->worker, sizeof(share->worker), "%s", checked->worker);
    if (log_wants(miners->log, LOG_DEBUG))
        log_event(miners->log, LOG_DEBUG, "stratum", "share judged",
                  LOG_U64("session", checked->session),
                  LOG_TEXT("verdict", stratum_verdict_text(checked->verdict)),
                  LOG_NUMBER("difficulty", checked->difficulty),
                  LOG_BOOL("grain", checked->is_grain), LOG_BOOL("block", checked->is_block));
}

void miners_count_shares(struct node_miners *miners)
{
    struct checked_shares *shares = &miners->shares;
    struct now now = net_loop_now(miners->loop);
    for (size_t i = 0; i < shares->count; i++) {
        struct waiting_share *share = &shares->items[i];
        struct stratum_checked_share *checked = &share->checked;
        checked->worker = share->worker;
        checked->payout = share->payout.size > 0 ? &share->payout : NULL;
        miner_book_checked(miners->miner_book, checked, now);
        // Another pool pays for its own work.
        if (checked->verdict == STRATUM_ACCEPTED && checked->payout != NULL && checked->is_own)
            work_days_add(miners->work_days, checked, now);
        struct net_connection *connection = miners_connection(miners, checked->session);
        if (connection != NULL && checked->verdict == STRATUM_ACCEPTED)
            net_connection_prefer(connection);
        web_events_share(miners->dashboard->events, checked);
    }
    shares->count = 0;
}

static void on_session_authorized(void *context, const struct stratum_session_view *session)
{
    struct node_miners *miners = context;
    const struct net_connection *connection = miners_connection(miners, session->session);
    miners_count_shares(miners);
    miner_book_connected(miners->miner_book, session, net_loop_now(miners->loop));
    feeds_miner_connected(miners->feeds);
    log_event(miners->log, LOG_INFO, "stratum", "miner connected",
              LOG_TEXT("peer", session->address), LOG_TEXT("user", session->user),
              LOG_TEXT("device", session->kind), LOG_TEXT("user_agent", session->user_agent),
              LOG_BOOL("tls", connection != NULL && tls_stream_is(connection)));
    web_events_miner(miners->dashboard->events, session, NULL);
}

static void on_session_closed(void *context, const struct stratum_session_view *session,
                              enum stratum_close reason)
{
    struct node_miners *miners = context;
    miners_count_shares(miners);
    miner_book_gone(miners->miner_book, session->session, net_loop_now(miners->loop));
    feeds_miner_gone(miners->feeds, session->session);
    enum log_level level = session->is_authorized ? LOG_INFO : LOG_DEBUG;
    log_event(miners->log, level, "stratum", "miner disconnected",
              LOG_TEXT("peer", session->address), LOG_TEXT("user", session->user),
              LOG_TEXT("reason", stratum_close_text(reason)),
              LOG_U64("accepted", session->shares[STRATUM_ACCEPTED]));
    if (session->is_authorized)
        web_events_miner(miners->dashboard->events, session, stratum_close_text(reason));
}

static void on_device_refused(void *context, const struct stratum_refused_device *device)
{
    struct node_miners *miners = context;
    log_event(miners->log, LOG_WARN, "stratum", "device cannot process this pool's coinbase",
              LOG_TEXT("peer", device->address), LOG_TEXT("user", device->user),
              LOG_TEXT("device", device->kind), LOG_TEXT("user_agent", device->user_agent),
              LOG_U64("coinbase_max", device->coinbase_max), LOG_TEXT("reason", device->reason));
}

static double on_worker_rate_find(void *context, uint64_t session)
{
    const struct node_miners *miners = context;
    return miner_book_speed(miners->miner_book, session);
}

static void on_worker_rate_changed(void *context, uint64_t session, double hashrate)
{
    struct node_miners *miners = context;
    miner_book_set_speed(miners->miner_book, session, hashrate);
}

void miners_fill_reports(struct stratum_events *events)
{
    events->share_checked = on_share_checked;
    events->session_authorized = on_session_authorized;
    events->session_closed = on_session_closed;
    events->device_refused = on_device_refused;
    events->worker_rate_find = on_worker_rate_find;
    events->worker_rate_changed = on_worker_rate_changed;
}

struct miner_book *miners_open_book(struct node_miners *miners)
{
    struct u256 target = target_from_difficulty(1, pow_algorithm(miners->pool->chain->pow));
    struct u256 work = target_work(&target);
    struct miner_book_options options = {
        .env = miners->env,
        .store = miners->store,
        .hashes_per_difficulty = u256_to_double(&work),
        .addresses_max = ADDRESSES_MAX,
        .workers_max = WORKERS_MAX,
    };
    return miner_book_new(&options, net_loop_now(miners->loop));
}

struct visit {
    const struct node_miners *miners;
    device_session_seen *seen;
    void *visitor;
};

static void see(void *context, const struct stratum_session_view *view)
{
    const struct visit *visit = context;
    const struct net_connection *connection = miners_connection(visit->miners, view->session);
    if (!view->is_authorized || view->payout == NULL || connection == NULL)
        return;
    struct device_session session = {
        .address = net_connection_peer(connection),
        .is_proxied = net_connection_is_proxied(connection),
        .payout = view->payout,
        .worker = view->worker,
    };
    visit->seen(visit->visitor, &session);
}

static void each_session(void *context, device_session_seen *seen, void *visitor)
{
    const struct node_miners *miners = context;
    struct visit visit = {miners, seen, visitor};
    stratum_each_session(miners->stratum, net_loop_now(miners->loop), see, &visit);
}

void miners_configure_devices(struct node_miners *miners)
{
    struct devices_options options = {
        .loop = miners->loop, .env = miners->env, .each_session = each_session, .context = miners};
    if (miners->config->devices == (miners->devices != NULL))
        return;
    devices_free(miners->devices);
    miners->devices = miners->config->devices ? devices_new(&options) : NULL;
}
