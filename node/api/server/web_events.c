#include "node/api/server/web_events.h"
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/access.h"
#include "node/api/routing/events.h"
#include "node/base/memory.h"
#include "node/base/team.h"
#include "node/api/server/dashboard.h"
#include "node/api/documents/report_parts.h"
#include "node/mining/swarm/swarm.h"

#define HISTORY_MAX       4096
#define HISTORY_BYTES_MAX (2u << 20)
#define STATUS_MS         2000
#define ACCESS_MS         1000 // interval for checking the access of clients
#define KINDS_ALL         ((1u << API_EVENTS_COUNT) - 1)

// The request whose stream is being opened.
struct stream_wish {
    struct api_identity who;
    bool has_last;
    uint64_t last; // number of the last event that the client received
    uint32_t kinds;
};

struct event_stream {
    uint64_t ticket; // 0: free entry
    struct api_identity who;
};

struct web_events {
    struct node_dashboard *dashboard;
    struct http_server *server; // NULL before web_events_serve
    struct api_events *events;
    struct api_route route;
    struct net_timer *timer;
    struct stream_wish wish;
    uint64_t opening; // ticket of the stream that receives the missed events
    struct net_timer *access_timer;
    // The server can refuse a stream after this, so there can be as many as connections.
    struct event_stream streams[HTTP_CONNECTIONS_MAX];
    enum daemon_state daemons[LIMIT_DAEMONS]; // last reported states
    bool has_daemons;
};

static struct now time_of(const struct web_events *events)
{
    return net_loop_now(events->dashboard->loop);
}

// False over the rate limit of the kind.
static bool is_wanted(const struct web_events *events, enum api_event_kind kind)
{
    return api_events_wanted(events->events, kind, time_of(events));
}

// NULL if the event is not to be sent.
static struct json_writer *begin(struct web_events *events, enum api_event_kind kind)
{
    return is_wanted(events, kind) ? api_event_begin(events->events, kind, time_of(events)) : NULL;
}

static void write_address(const struct web_events *events, const struct script *script,
                          struct json_writer *writer)
{
    char address[ADDRESS_SIZE_MAX];
    bool has_address = script != NULL && script->size > 0 &&
                       address_encode(events->dashboard->sources->pool->chain, script, address);
    json_write_text(writer, "address", has_address ? address : NULL);
}

static void write_share(struct web_events *events, const struct stratum_checked_share *checked)
{
    struct json_writer *writer = begin(events, API_EVENT_SHARE);
    if (writer == NULL)
        return;
    write_address(events, checked->payout, writer);
    json_write_text(writer, "worker", checked->worker);
    json_write_text(writer, "verdict", stratum_verdict_text(checked->verdict));
    json_write_double(writer, "difficulty", checked->difficulty);
    api_event_end(events->events);
}

static void write_grain(struct web_events *events, const struct new_share *grain)
{
    struct share_view view;
    struct team team;
    if (!is_wanted(events, API_EVENT_GRAIN) ||
        !sharechain_share(events->dashboard->sources->sharechain, &grain->id, &view))
        return;
    struct json_writer *writer = api_event_begin(events->events, API_EVENT_GRAIN, time_of(events));
    bool has_team = team_from_tag(grain->share->info.node_tag, &team);
    report_write_id(writer, "id", &grain->id);
    write_address(events, &view.payout_script, writer);
    report_write_u256(writer, "weight", &view.weight);
    json_write_text(writer, "team", has_team ? team.name : NULL);
    json_write_bool(writer, "is_own", grain->is_own);
    json_write_u64(writer, "link_height", view.link_height);
    api_event_end(events->events);
}

static void write_link(struct web_events *events, const struct new_tip *link)
{
    struct link_view view;
    if (!is_wanted(events, API_EVENT_LINK) ||
        !sharechain_link(events->dashboard->sources->sharechain, &link->id, &view))
        return;
    struct json_writer *writer = api_event_begin(events->events, API_EVENT_LINK, time_of(events));
    json_write_u64(writer, "height", view.height);
    report_write_id(writer, "id", &link->id);
    write_address(events, &view.payout_script, writer);
    json_write_u64(writer, "grains", view.grains_count);
    report_write_u256(writer, "credits", &view.credits);
    json_write_bool(writer, "is_own", link->is_own);
    json_write_bool(writer, "is_reorganisation", link->depth > 0 || link->is_replaced);
    api_event_end(events->events);
}

static void write_block(struct web_events *events, const struct found_block *block)
{
    struct json_writer *writer =
        begin(events, block->coin == COIN_AUX ? API_EVENT_AUX_BLOCK : API_EVENT_BLOCK);
    if (writer == NULL)
        return;
    json_write_u64(writer, "block", block->number);
    report_write_block_id(writer, "id", &block->id);
    json_write_i64(writer, "height", block->height);
    write_address(events, &block->payout_script, writer);
    json_write_text(writer, "fate", block->has_fate ? block_fate_text(block->fate) : NULL);
    json_write_text(writer, "place", report_block_place(events->dashboard->sources, block));
    report_write_sats(writer, "value_sats", block->coinbase_value);
    api_event_end(events->events);
}

static void write_job(struct web_events *events, const struct mint *mint, bool is_new_block)
{
    struct json_writer *writer = begin(events, API_EVENT_JOB);
    if (writer == NULL)
        return;
    json_write_i64(writer, "height", mint->height);
    json_write_u64(writer, "link_height", mint->info.link_height);
    report_write_sats(writer, "value_sats", mint->coinbase_value);
    json_write_bool(writer, "is_solo", mint->is_solo);
    json_write_bool(writer, "is_new_block", is_new_block);
    api_event_end(events->events);
}

static void write_miner(struct web_events *events, const struct stratum_session_view *session,
                        const char *reason)
{
    enum api_event_kind kind = reason == NULL ? API_EVENT_MINER_UP : API_EVENT_MINER_DOWN;
    struct json_writer *writer = begin(events, kind);
    if (writer == NULL)
        return;
    json_write_u64(writer, "session", session->session);
    write_address(events, session->payout, writer);
    json_write_text(writer, "worker", session->worker);
    json_write_text(writer, "device", session->kind);
    if (reason != NULL)
        json_write_text(writer, "reason", reason);
    api_event_end(events->events);
}

static void write_peer(struct web_events *events, const struct hash256 *id, bool is_inbound,
                       const char *reason)
{
    enum api_event_kind kind = reason == NULL ? API_EVENT_PEER_UP : API_EVENT_PEER_DOWN;
    struct json_writer *writer = begin(events, kind);
    if (writer == NULL)
        return;
    report_write_id(writer, "key", id);
    json_write_text(writer, "direction", is_inbound ? "inbound" : "outbound");
    if (reason != NULL)
        json_write_text(writer, "reason", reason);
    api_event_end(events->events);
}

void web_events_apply(struct web_events *events, const struct event *event)
{
    switch (event->kind) {
    case EVENT_SHARE:
        write_share(events, event->share);
        break;
    case EVENT_GRAIN:
        write_grain(events, event->grain);
        break;
    case EVENT_LINK:
        write_link(events, event->link);
        break;
    case EVENT_JOB:
        write_job(events, event->job, event->is_new_block);
        break;
    case EVENT_BLOCK:
        write_block(events, event->block);
        break;
    case EVENT_MINER_UP:
    case EVENT_MINER_DOWN:
        if (event->kind == EVENT_MINER_UP || event->miner->is_authorized)
            write_miner(events, event->miner, event->reason);
        break;
    case EVENT_PEER_UP:
    case EVENT_PEER_DOWN:
        write_peer(events, event->peer.id, event->peer.is_inbound, event->reason);
        break;
    case EVENT_TEMPLATE:
    case EVENT_CHAIN_REPLACED:
    case EVENT_DEEP_FORK:
        break;
    }
}

static void send_daemons(struct web_events *events, const struct backend_view *view)
{
    for (size_t i = 0; i < view->daemons_count; i++) {
        const struct daemon_view *daemon = &view->daemons[i];
        if (events->has_daemons && events->daemons[i] == daemon->state)
            continue;
        events->daemons[i] = daemon->state;
        struct json_writer *writer = begin(events, API_EVENT_DAEMON);
        if (writer == NULL)
            continue;
        json_write_text(writer, "url", daemon->url);
        json_write_text(writer, "state", daemon_state_text(daemon->state));
        json_write_text(writer, "error", daemon->error[0] == '\0' ? NULL : daemon->error);
        api_event_end(events->events);
    }
    events->has_daemons = true;
}

static void send_status(struct web_events *events, const struct backend_view *view)
{
    const struct report_sources *sources = events->dashboard->sources;
    struct stratum_totals totals;
    struct link_view tip;
    struct swarm_view swarm = {.network = NULL};
    struct network_stats network = {.inbound = 0};
    stratum_totals(sources->stratum, time_of(events), &totals);
    sharechain_tip(sources->sharechain, &tip);
    if (sources->swarm != NULL)
        swarm_view(sources->swarm, &swarm);
    if (swarm.network != NULL)
        network_stats(swarm.network, &network);
    struct json_writer *writer = begin(events, API_EVENT_STATUS);
    if (writer == NULL)
        return;
    json_write_estimate(writer, "hashrate_1m", totals.hashrate_1m);
    json_write_u64(writer, "sessions_authorized", totals.sessions_authorized);
    json_write_estimate(writer, "pool_hashrate", report_pool_hashrate(sources, &tip));
    json_write_u64(writer, "link_height", tip.height);
    json_write_u64(writer, "peers", network.inbound + network.outbound);
    if (view->template_height < 0)
        json_write_null(writer, "template_height");
    else
        json_write_i64(writer, "template_height", view->template_height);
    report_write_banner(sources, writer);
    api_event_end(events->events);
}

static void on_timer(void *context, struct now now)
{
    struct web_events *events = context;
    struct backend_view view;
    backend_get_view(events->dashboard->sources->daemons->backend, &view);
    send_daemons(events, &view);
    send_status(events, &view);
    net_timer_start(events->timer, mono_after(now.mono, STATUS_MS));
}

static void on_sent(void *context, enum api_event_kind kind, struct http_message *message)
{
    struct web_events *events = context;
    if (events->server != NULL)
        http_server_publish(events->server, 1u << kind, message);
}

static void on_replayed(void *context, enum api_event_kind kind, struct http_message *message)
{
    struct web_events *events = context;
    if ((events->wish.kinds & 1u << kind) != 0)
        http_server_send(events->server, events->opening, message);
}

static void send_missed(struct web_events *events)
{
    char text[128];
    int size = snprintf(text, sizeof(text),
                        "{\"event\":\"missed\",\"number\":%" PRIu64 ",\"at\":%" PRId64 "}",
                        events->wish.last, time_of(events).wall.ms);
    struct http_message *message = http_message_new("missed", 0, text, (size_t)size);
    if (message != NULL)
        http_server_send(events->server, events->opening, message);
    http_message_unref(message);
}

static void skip(void *context, enum api_event_kind kind, struct http_message *message)
{
    (void)context;
    (void)kind;
    (void)message;
}

static void send_missed_events(struct web_events *events)
{
    if (!events->wish.has_last)
        return;
    if (!api_events_replay(events->events, events->wish.last, skip, events))
        send_missed(events);
    api_events_replay(events->events, events->wish.last, on_replayed, events);
}

void web_events_stream_opened(struct web_events *events, uint64_t ticket)
{
    size_t i = 0;
    events->opening = ticket;
    send_missed_events(events);
    while (i < HTTP_CONNECTIONS_MAX && events->streams[i].ticket != 0)
        i++;
    if (i < HTTP_CONNECTIONS_MAX)
        events->streams[i] = (struct event_stream){ticket, events->wish.who};
}

void web_events_stream_closed(struct web_events *events, uint64_t ticket)
{
    for (size_t i = 0; i < HTTP_CONNECTIONS_MAX; i++) {
        if (events->streams[i].ticket == ticket)
            events->streams[i].ticket = 0;
    }
}

// Closes streams whose client has lost access: its session or token has ended, or http-public was
// turned off for an anonymous client.
static void on_access_timer(void *context, struct now now)
{
    struct web_events *events = context;
    for (size_t i = 0; i < HTTP_CONNECTIONS_MAX; i++) {
        const struct event_stream *stream = &events->streams[i];
        if (stream->ticket == 0)
            continue;
        bool is_anonymous = stream->who.session == 0 && stream->who.token[0] == '\0';
        if (is_anonymous ? !events->dashboard->config->http_public
                         : !access_is_current(events->dashboard->access, &stream->who, now))
            http_server_end(events->server, stream->ticket);
    }
    net_timer_start(events->access_timer, mono_after(now.mono, ACCESS_MS));
}

static bool read_number(const char *text, uint64_t *number)
{
    size_t size = strlen(text);
    if (size == 0 || size > 19 || strspn(text, "0123456789") != size)
        return false;
    *number = strtoull(text, NULL, 10);
    return true;
}

// Converts "link,block" to bits; false if a kind is unknown.
static bool read_kinds(const char *text, uint32_t *kinds)
{
    *kinds = 0;
    while (*text != '\0') {
        size_t size = strcspn(text, ",");
        unsigned i = 0;
        while (i < API_EVENTS_COUNT &&
               (strlen(api_event_text((enum api_event_kind)i)) != size ||
                memcmp(api_event_text((enum api_event_kind)i), text, size) != 0))
            i++;
        if (i == API_EVENTS_COUNT)
            return false;
        *kinds |= 1u << i;
        text += size + (text[size] == ',' ? 1 : 0);
    }
    return true;
}

static bool accepts_events(const char *accept)
{
    return accept[0] == '\0' || http_list_has(accept, "text/event-stream") ||
           http_list_has(accept, "text/*") || http_list_has(accept, "*/*");
}

static void answer_events(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct web_events *events = context;
    struct stream_wish *wish = &events->wish;
    const struct http_request *request = call->request;
    const char *last_id = request->fields[HTTP_LAST_EVENT_ID];
    *wish = (struct stream_wish){.who = call->identity,
                                 .kinds = KINDS_ALL,
                                 .has_last = call->values[1].is_given || last_id[0] != '\0',
                                 .last = call->values[1].number};
    if (!request->wants_socket && !accepts_events(request->fields[HTTP_ACCEPT])) {
        http_reply_fail(reply, 406, NULL,
                        "Send \"Accept: text/event-stream\", or open a WebSocket.");
        return;
    }
    if (call->values[0].is_given && !read_kinds(call->values[0].text, &wish->kinds)) {
        http_reply_fail(
            reply, 400, "kinds",
            "\"kinds\" must be a comma-separated list of: share, grain, link, block, "
            "aux_block, job, miner_up, miner_down, peer_up, peer_down, daemon, status.");
        return;
    }
    if (last_id[0] != '\0' && !read_number(last_id, &wish->last)) {
        http_reply_fail(reply, 400, NULL,
                        "The header Last-Event-ID must be the number of an event.");
        return;
    }
    reply->is_stream = true;
    reply->stream_kinds = wish->kinds;
}

struct web_events *web_events_new(struct node_dashboard *dashboard)
{
    static const struct api_parameter parameters[] = {
        {"kinds", API_NAME, 1, 120, 0, NULL, "Only these kinds, separated by commas."},
        {"after", API_NUMBER, 0, INT64_MAX, 0, NULL,
         "Number of the last event seen, for clients that cannot set Last-Event-ID."},
    };
    struct web_events *events = memory_new(1, sizeof(*events));
    events->dashboard = dashboard;
    events->events = api_events_new(HISTORY_MAX, HISTORY_BYTES_MAX, on_sent, events,
                                    net_loop_now(dashboard->loop));
    events->timer = net_timer_new(dashboard->loop, on_timer, events);
    events->access_timer = net_timer_new(dashboard->loop, on_access_timer, events);
    events->route = (struct api_route){
        .method = HTTP_GET,
        .path = "events",
        .role = API_PUBLIC,
        .parameters = parameters,
        .parameters_count = sizeof(parameters) / sizeof(parameters[0]),
        .answer = answer_events,
        .context = events,
    };
    return events;
}

const struct api_route *web_events_route(const struct web_events *events)
{
    return &events->route;
}

void web_events_serve(struct web_events *events, struct http_server *server)
{
    struct now now = time_of(events);
    events->server = server;
    net_timer_start(events->timer, now.mono);
    net_timer_start(events->access_timer, mono_after(now.mono, ACCESS_MS));
}

void web_events_free(struct web_events *events)
{
    if (events == NULL)
        return;
    net_timer_free(events->timer);
    net_timer_free(events->access_timer);
    api_events_free(events->events);
    free(events);
}
