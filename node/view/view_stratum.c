#include "node/view/view_stratum.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/mining/miners/handshakes.h"
#include "node/mining/upstream/feeds.h"
#include "node/view/view_state.h"
#include "node/view/view_upstream.h"

struct stratum_totals view_stratum_totals(const struct view *view)
{
    struct stratum_totals totals;
    stratum_totals(view->mining->miners.stratum, view_now(view), &totals);
    return totals;
}

bool view_is_serving(const struct view *view)
{
    return !view_stratum_totals(view).is_paused && !view->core->is_stopping &&
           work_drain_reason(&view->mining->work) == NULL;
}

void view_stratum(const struct view *view, struct view_stratum *stratum)
{
    const struct node_miners *miners = &view->mining->miners;
    struct error wrong;
    *stratum = (struct view_stratum){
        .totals = view_stratum_totals(view),
        .pause_effect = view_pause_effect(view),
        .is_drained = work_drain_reason(&view->mining->work) != NULL,
        .workers = miner_book_count_workers(view->books->miner_book, NULL, view_now(view)),
        .authority_key = handshakes_view(miners->handshakes).authority,
    };
    stratum->hashrate = view_hashrate(view, NULL, stratum->totals.hashrate_10m);
    for (size_t i = 0; i < miners->listeners_count; i++) {
        uint16_t port = net_listener_port(miners->listeners[i]);
        if (port != 0) // else a Unix socket
            stratum->ports[stratum->ports_count++] = port;
    }
    (void)host_port_parse_partly(view->config->stratum_address, stratum->host, &stratum->port,
                                 &wrong);
    if (stratum->port == 0)
        stratum->port = stratum->ports[0];
}

struct session_pick {
    double hashrate;
    struct channel_id channel;
};

struct session_list {
    struct session_pick *items;
    size_t count;
    struct mono_time now;
    // Filters; NULL for none.
    const struct script *payout;
    const char *worker;
};

static void add_if_chosen(void *context, const struct stratum_session_line *line)
{
    struct session_list *list = context;
    if ((list->payout == NULL ||
         (line->payee != NULL && script_equal(list->payout, &line->payee->payout))) &&
        (list->worker == NULL || strcmp(list->worker, line->worker) == 0))
        list->items[list->count++] =
            (struct session_pick){rate_get(line->rate, RATE_10M, list->now), line->channel};
}

// Largest first. Equal ones: the oldest connection first.
static int compare_sessions(const void *a, const void *b)
{
    const struct session_pick *left = a, *right = b;
    double difference = right->hashrate - left->hashrate;
    if (difference < 0 || difference > 0)
        return difference > 0 ? 1 : -1;
    return (left->channel.number > right->channel.number) -
           (left->channel.number < right->channel.number);
}

struct view_sessions view_sessions(const struct view *view, const struct script *payout,
                                   const char *worker, struct sorted_range page)
{
    const struct stratum *stratum = view->mining->miners.stratum;
    struct now now = view_now(view);
    struct session_list list = {memory_new(view_stratum_totals(view).sessions, sizeof(*list.items)),
                                0, now.mono, payout, worker};
    stratum_each_line(stratum, now, add_if_chosen, &list);
    sorted_part(list.items, list.count, sizeof(*list.items), compare_sessions, page);
    size_t end = page.end < list.count ? page.end : list.count;
    size_t count = page.begin < end ? end - page.begin : 0;
    struct view_sessions sessions = {list.count, memory_new(count, sizeof(*sessions.page))};
    for (size_t i = 0; i < count; i++)
        stratum_find_session(stratum, list.items[page.begin + i].channel, now, &sessions.page[i]);
    free(list.items);
    return sessions;
}

struct view_connection view_connection(const struct view *view,
                                       const struct stratum_session_view *session)
{
    const struct upstreams *upstreams = feeds_upstreams(view->mining->miners.feeds);
    return (struct view_connection){
        .session = *session,
        .upstream = upstreams_url_of(upstreams, session),
        .split_obstacle = upstreams_split_obstacle(upstreams, session),
        .aux_payout = session->aux_payout != NULL ? *session->aux_payout : (struct script){0},
    };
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
