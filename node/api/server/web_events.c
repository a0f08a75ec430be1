#include "node/api/server/web_events.h"
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/access.h"
#include "node/api/server/dashboard.h"
#include "node/api/server/web_event_kinds.h"
#include "node/base/encoding/decimal.h"
#include "node/base/memory.h"
#include "node/view/work/daemons.h"

#define HISTORY_MAX       4096
#define HISTORY_BYTES_MAX (2u << 20)
#define STATUS_MS         2000
#define ACCESS_MS         1000 // interval for checking the access of clients
#define KINDS_ALL         ((1u << API_EVENTS_COUNT) - 1)

// The request whose stream is being opened.
struct stream_wish {
    struct api_identity who;
    bool is_socket;
    bool has_last; // the client has given the number of its last event
    struct api_event_position position;
};

struct event_stream {
    uint64_t ticket;
    struct api_identity who;
};

// The last reported states of the daemons of one chain.
struct sent_daemons {
    enum daemon_state states[LIMIT_DAEMONS];
    size_t count;
};

struct web_events {
    struct node_dashboard *dashboard;
    struct http_server *server; // nullptr before web_events_serve
    struct api_events *events;
    struct net_timer *timer;
    struct stream_wish wish;
    uint64_t opening; // ticket of the stream that receives the missed events
    struct net_timer *access_timer;
    // Has room for all connections, because a stream is listed here even if the server then refuses
    // it.
    struct event_stream streams[HTTP_CONNECTIONS_MAX];
    size_t streams_count;
    struct sent_daemons daemons, aux_daemons;
};

static struct now time_of(const struct web_events *events)
{
    return net_loop_now(events->dashboard->loop);
}

void web_events_apply(struct web_events *events, const struct event *event)
{
    web_event_send(events->events, events->dashboard->sources, event);
}

static void send_daemons(struct web_events *events, const struct backend_view *view,
                         struct sent_daemons *sent)
{
    for (size_t i = 0; i < view->daemons_count; i++) {
        const struct daemon_view *daemon = &view->daemons[i];
        if (i < sent->count && sent->states[i] == daemon->state)
            continue;
        sent->states[i] = daemon->state;
        web_event_send_daemon(events->events, events->dashboard->sources, daemon);
    }
    sent->count = view->daemons_count;
}

static void on_timer(void *context, struct now now)
{
    struct web_events *events = context;
    const struct document_sources *sources = events->dashboard->sources;
    struct view_daemons daemons;
    view_daemons(sources->view, COIN_AUX, &daemons);
    send_daemons(events, &daemons.backend, &events->aux_daemons);
    view_daemons(sources->view, COIN_OWN, &daemons);
    send_daemons(events, &daemons.backend, &events->daemons);
    api_events_send_skipped(events->events, now);
    // The status is also made without a reader, because a later one may ask for the history.
    web_event_send_status(events->events, sources, &daemons.backend);
    net_timer_start(events->timer, mono_after(now.mono, STATUS_MS));
}

static void on_sent(void *context, enum api_event_kind kind, struct http_message *message)
{
    struct web_events *events = context;
    if (events->server != nullptr)
        http_server_publish(events->server, 1u << kind, message);
}

static void on_replayed(void *context, struct http_message *message)
{
    struct web_events *events = context;
    http_server_send(events->server, events->opening, message);
}

// A new client gets an id at once. Otherwise one that waits for a rare kind would have none to
// reconnect with, and would not learn what happened meanwhile.
static void send_beginning(struct web_events *events)
{
    if (events->wish.has_last) {
        api_events_replay(events->events, events->wish.position, time_of(events), on_replayed,
                          events);
    } else if (!events->wish.is_socket) {
        struct http_message *id = http_message_new_id(api_events_last_number(events->events));
        http_server_send(events->server, events->opening, id);
        http_message_unref(id);
    }
}

void web_events_stream_opened(struct web_events *events, uint64_t ticket)
{
    events->opening = ticket;
    send_beginning(events);
    if (events->streams_count < HTTP_CONNECTIONS_MAX)
        events->streams[events->streams_count++] = (struct event_stream){ticket, events->wish.who};
}

void web_events_stream_closed(struct web_events *events, uint64_t ticket)
{
    for (size_t i = events->streams_count; i-- > 0;) {
        if (events->streams[i].ticket == ticket)
            events->streams[i] = events->streams[--events->streams_count];
    }
}

// Closes streams whose client has lost access: its session or token has ended, or http-public was
// turned off for an anonymous client.
static void on_access_timer(void *context, struct now now)
{
    struct web_events *events = context;
    for (size_t i = events->streams_count; i-- > 0;) {
        const struct event_stream *stream = &events->streams[i];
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
    return size <= 19 && decimal_decode(text, size, UINT64_MAX, number);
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

static const struct api_parameter events_parameters[] = {
    {"kinds", API_NAME, .min = 1, .max = 120, .meaning = "Only these kinds, separated by commas."},
    {"after", API_NUMBER, .max = INT64_MAX, .has_no_default = true,
     .meaning = "Number of the last event seen, for clients that cannot set Last-Event-ID. 0: "
                "begin with the oldest event that the node has."},
};

const struct api_route web_events_route = {
    .name = "events",
    .path = "events",
    .media_type = "text/event-stream",
    .events = web_event_schemas,
    .answer_doc = "A stream; the data of each event is an Event.",
    .summary = "Events as they happen: server-sent events, or WebSocket messages.",
    API_PARAMETERS(events_parameters),
    .problems = {406},
};

void web_events_answer(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct web_events *events = context;
    struct stream_wish *wish = &events->wish;
    const struct http_request *request = call->request;
    const char *last_id = request->fields[HTTP_LAST_EVENT_ID];
    *wish = (struct stream_wish){.who = call->identity,
                                 .is_socket = request->wants_socket,
                                 .has_last = call->values[1].is_given || last_id[0] != '\0',
                                 .position = {call->values[1].number, KINDS_ALL}};
    if (!request->wants_socket && !accepts_events(request->fields[HTTP_ACCEPT])) {
        http_reply_fail(reply, 406, nullptr,
                        "Send \"Accept: text/event-stream\", or open a WebSocket.");
        return;
    }
    if (call->values[0].is_given && !read_kinds(call->values[0].text, &wish->position.kinds)) {
        http_reply_fail(
            reply, 400, "kinds",
            "\"kinds\" must be a comma-separated list of: share, grain, link, block, "
            "aux_block, job, miner_up, miner_down, peer_up, peer_down, daemon, status.");
        return;
    }
    if (last_id[0] != '\0' && !read_number(last_id, &wish->position.number)) {
        http_reply_fail(reply, 400, nullptr,
                        "The header Last-Event-ID must be the number of an event.");
        return;
    }
    if (call->identity.role == API_PUBLIC && (wish->position.kinds & 1u << API_EVENT_DAEMON) != 0)
        wish->position.kinds ^= 1u << API_EVENT_DAEMON | 1u << API_EVENT_PUBLIC_DAEMON;
    reply->is_stream = true;
    reply->stream_kinds = wish->position.kinds;
}

struct web_events *web_events_new(struct node_dashboard *dashboard)
{
    struct web_events *events = memory_new(1, sizeof(*events));
    events->dashboard = dashboard;
    events->events = api_events_new(HISTORY_MAX, HISTORY_BYTES_MAX, on_sent, events,
                                    net_loop_now(dashboard->loop));
    events->timer = net_timer_new(dashboard->loop, on_timer, events);
    events->access_timer = net_timer_new(dashboard->loop, on_access_timer, events);
    return events;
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
    if (events == nullptr)
        return;
    net_timer_free(events->timer);
    net_timer_free(events->access_timer);
    api_events_free(events->events);
    free(events);
}
