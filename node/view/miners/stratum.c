#include "node/view/miners/stratum.h"
#include <string.h>
#include "node/mining/miners/handshakes.h"
#include "node/mining/upstream/feeds.h"
#include "node/view/miners/connect.h"
#include "node/view/state.h"
#include "node/view/work/upstream.h"

struct stratum_totals view_stratum_totals(const struct view *view)
{
    return stratum_totals(view->mining->miners.stratum, view_now(view));
}

bool view_is_serving(const struct view *view)
{
    return !view_stratum_totals(view).is_paused && !view->core->is_stopping &&
           work_drain_reason(&view->mining->work) == nullptr;
}

void view_stratum(const struct view *view, struct view_stratum *stratum)
{
    const struct node_miners *miners = &view->mining->miners;
    struct error wrong;
    *stratum = (struct view_stratum){
        .totals = view_stratum_totals(view),
        .pause_effect = view_pause_effect(view),
        .is_drained = work_drain_reason(&view->mining->work) != nullptr,
        .workers = miner_book_count_workers(view->books->miner_book, nullptr, view_now(view)),
        .fee_percent = view->config->stratum_fee,
        .authority_key = handshakes_view(miners->handshakes).authority,
    };
    stratum->hashrate = view_hashrate(view, nullptr, stratum->totals.hashrate_10m);
    // The listeners for customers come last. A Unix socket has the port 0.
    size_t of_owner =
        view->config->stratum_listen.count + view->config->stratum_listen_proxied.count;
    for (size_t i = 0; i < miners->listeners_count; i++) {
        uint16_t port = net_listener_port(miners->listeners[i]);
        if (i < of_owner && port != 0)
            stratum->ports[stratum->ports_count++] = port;
        else if (i >= of_owner && stratum->customer_port == 0)
            stratum->customer_port = port;
    }
    (void)host_port_parse_partly(view->config->stratum_address, stratum->host, &stratum->port,
                                 &wrong);
    size_t chosen = view_miners_listener(view);
    if (stratum->port == 0 && chosen < view->config->stratum_listen.count &&
        chosen < miners->listeners_count)
        stratum->port = net_listener_port(miners->listeners[chosen]);
    if (stratum->port == 0)
        stratum->port = stratum->ports[0];
}

struct session_choice {
    struct view_sessions *list;
    size_t most;
    struct mono_time now;
    // Filters; nullptr for none.
    const struct script *payout;
    const char *worker;
};

// Of equal hashrates, the oldest connection comes first.
static void add_if_chosen(void *context, const struct stratum_session_line *line)
{
    const struct session_choice *choice = context;
    if ((choice->payout != nullptr &&
         (line->payee == nullptr || !script_equal(choice->payout, &line->payee->payout))) ||
        (choice->worker != nullptr && strcmp(choice->worker, line->worker) != 0))
        return;
    choice->list->count++;
    shortlist_offer(&choice->list->picks, choice->most,
                    -rate_get(line->rate, RATE_10M, choice->now), line->channel.number);
}

bool view_sessions_step(struct view_sessions *list, const struct view *view,
                        const struct script *payout, const char *worker, struct sorted_range page)
{
    struct now now = view_now(view);
    struct session_choice choice = {list, page.end, now.mono, payout, worker};
    if (!list->walk.is_done &&
        stratum_next_lines(view->mining->miners.stratum, &list->walk, now, add_if_chosen, &choice))
        shortlist_sort_from(&list->picks, page.begin);
    return list->walk.is_done;
}

void view_sessions_clear(struct view_sessions *list)
{
    shortlist_clear(&list->picks);
}

bool view_sessions_find(const struct view_sessions *list, const struct view *view, size_t place,
                        struct view_connection *row)
{
    const struct upstreams *upstreams = feeds_upstreams(view->mining->miners.feeds);
    const struct channel_id channel = {list->picks.entries[place].id};
    struct stratum_session_view *session = &row->session;
    if (!stratum_find_session(view->mining->miners.stratum, channel, view_now(view), session))
        return false;
    row->upstream = upstreams_url_of(upstreams, session);
    row->split_obstacle = upstreams_split_obstacle(upstreams, session);
    row->aux_payout = session->aux_payout != nullptr ? *session->aux_payout : (struct script){};
    return true;
}

void view_each_refused(const struct view *view,
                       void (*visit)(void *context, const struct stratum_refused_device *device),
                       void *context)
{
    stratum_each_refused(view->mining->miners.stratum, visit, context);
}

void view_each_miner_ban(const struct view *view, view_ban_visit *visit, void *context)
{
    stratum_each_ban(view->mining->miners.stratum, view_now(view), visit, context);
}
