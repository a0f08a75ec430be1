// What the Stratum engine reports about miners: to the log, as events, and to
// node/mining/devices.
#include "node/mining/devices/devices.h"
#include "node/mining/miners/miners.h"
#include "node/io/net/tls_stream.h"
#include "node/mining/work/coin_mining.h"
#include "node/mining/own_credit.h"
#include "node/mining/self_check/self_check.h"
#include "node/mining/upstream/feeds.h"
#include "node/mining/waste.h"

static void on_share_checked(void *context, const struct stratum_checked_share *checked)
{
    struct node_miners *miners = context;
    struct net_connection *connection = miners_connection(miners, checked->channel);
    if (connection != nullptr && checked->verdict == STRATUM_ACCEPTED && !checked->is_guest) {
        net_connection_prefer(connection);
        const struct net_address *peer = net_connection_peer(connection);
        miners->home.has_share |= !peer->is_unix && !ip_is_loopback(&peer->ip);
        if (checked->payout != nullptr)
            upstreams_note_share(feeds_upstreams(miners->feeds), checked->payout);
    }
    for (size_t i = 0; i < COINS_COUNT && checked->is_own && checked->share != nullptr; i++)
        self_check_offer(miners->coins[i].check, checked->share, checked->is_guest);
    waste_share_checked(miners->waste, checked);
    own_credit_share_checked(miners->credit, checked);
    core_publish(miners->core, &(struct event){.kind = EVENT_SHARE, .share = checked});
    if (log_wants(miners->core->log, LOG_DEBUG))
        log_event(miners->core->log, LOG_DEBUG, "stratum", "share judged",
                  LOG_U64("session", checked->channel.number),
                  LOG_TEXT("verdict", stratum_verdict_text(checked->verdict)),
                  LOG_NUMBER("difficulty", checked->difficulty),
                  LOG_BOOL("grain", checked->is_grain), LOG_BOOL("block", checked->is_block));
}

// A miner without work tries again every few seconds, also from its backup pool.
static enum log_level level_of(struct node_miners *miners,
                               const struct stratum_session_view *session)
{
    return stratum_log_level(miners->stratum, session->is_guest,
                             session->is_authorized && !session->is_retry ? LOG_INFO : LOG_DEBUG);
}

static void on_session_authorized(void *context, const struct stratum_session_view *session)
{
    struct node_miners *miners = context;
    const struct net_connection *connection = miners_connection(miners, session->channel);
    core_publish(miners->core, &(struct event){.kind = EVENT_MINER_UP, .miner = session});
    feeds_miner_connected(miners->feeds);
    enum log_level level = level_of(miners, session);
    log_event(miners->core->log, level, "stratum", "miner connected",
              LOG_TEXT("peer", session->address), LOG_TEXT("user", session->user),
              LOG_TEXT("device", session->kind), LOG_TEXT("user_agent", session->user_agent),
              LOG_BOOL("tls", connection != nullptr && tls_stream_is(connection)));
}

static bool is_sent_away(enum stratum_close reason)
{
    return reason == STRATUM_CLOSE_DRAINED || reason == STRATUM_CLOSE_PAUSED ||
           reason == STRATUM_CLOSE_NO_JOB || reason == STRATUM_CLOSE_OPERATOR ||
           reason == STRATUM_CLOSE_EXTRANONCE || reason == STRATUM_CLOSE_GAVE_WAY;
}

static void on_session_closed(void *context, const struct stratum_session_view *session,
                              enum stratum_close reason)
{
    struct node_miners *miners = context;
    core_publish(miners->core, &(struct event){.kind = EVENT_MINER_DOWN,
                                               .miner = session,
                                               .is_sent_away = is_sent_away(reason),
                                               .reason = stratum_close_text(reason)});
    enum log_level level = level_of(miners, session);
    log_event(miners->core->log, level, "stratum", "miner disconnected",
              LOG_TEXT("peer", session->address), LOG_TEXT("user", session->user),
              LOG_TEXT("reason", stratum_close_text(reason)),
              LOG_U64("accepted", session->shares[STRATUM_ACCEPTED]));
}

static void on_device_refused(void *context, const struct stratum_refused_device *device)
{
    struct node_miners *miners = context;
    enum log_level level = stratum_log_level(miners->stratum, device->is_guest, LOG_WARN);
    log_event(miners->core->log, level, "stratum", "device cannot process this pool's coinbase",
              LOG_TEXT("peer", device->address), LOG_TEXT("user", device->user),
              LOG_TEXT("device", device->kind), LOG_TEXT("user_agent", device->user_agent),
              LOG_U64("coinbase_max", device->coinbase_max), LOG_TEXT("reason", device->reason));
}

static bool has_mined(void *context, const struct script *payout)
{
    const struct node_miners *miners = context;
    return miner_book_has_mined(miners->books->miner_book, payout);
}

static bool has_mined_without_aux(void *context, const struct script *payout)
{
    const struct node_miners *miners = context;
    return miner_book_has_mined_without_aux(miners->books->miner_book, payout);
}

static double on_worker_rate_find(void *context, struct channel_id channel)
{
    const struct node_miners *miners = context;
    return miner_book_speed(miners->books->miner_book, channel);
}

static void on_worker_rate_changed(void *context, struct channel_id channel, double hashrate)
{
    struct node_miners *miners = context;
    miner_book_set_speed(miners->books->miner_book, channel, hashrate);
}

void miners_fill_reports(struct stratum_events *events)
{
    events->share_checked = on_share_checked;
    events->session_authorized = on_session_authorized;
    events->session_closed = on_session_closed;
    events->device_refused = on_device_refused;
    events->has_mined = has_mined;
    events->has_mined_without_aux = has_mined_without_aux;
    events->worker_rate_find = on_worker_rate_find;
    events->worker_rate_changed = on_worker_rate_changed;
}

struct visit {
    const struct node_miners *miners;
    device_session_seen *seen;
    void *visitor;
};

static void see(void *context, const struct stratum_session_line *view)
{
    const struct visit *visit = context;
    const struct net_connection *connection = miners_connection(visit->miners, view->channel);
    if (view->payee == nullptr || view->peer->is_guest || connection == nullptr)
        return;
    struct device_session session = {
        .address = net_connection_peer(connection),
        .is_proxied = net_connection_is_proxied(connection),
        .payout = &view->payee->payout,
        .worker = view->worker,
    };
    visit->seen(visit->visitor, &session);
}

static bool next_sessions(void *context, struct stratum_walk *walk, device_session_seen *seen,
                          void *visitor)
{
    const struct node_miners *miners = context;
    struct visit visit = {miners, seen, visitor};
    return stratum_next_lines(miners->stratum, walk, net_loop_now(miners->core->loop), see, &visit);
}

void miners_configure_devices(struct node_miners *miners)
{
    struct devices_options options = {.loop = miners->core->loop,
                                      .env = miners->core->env,
                                      .next_sessions = next_sessions,
                                      .context = miners,
                                      .heat = &miners->heat};
    if (miners->core->config->devices == (miners->devices != nullptr))
        return;
    devices_free(miners->devices);
    miners->devices = miners->core->config->devices ? devices_new(&options) : nullptr;
}
