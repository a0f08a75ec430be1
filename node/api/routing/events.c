#include "node/api/routing/events.h"
#include <assert.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/base/collections/ring.h"

#define LIMIT_WINDOW_MS 1000

struct event_rule {
    const char *name;
    unsigned per_second; // 0: no limit
};

static const struct event_rule kinds[API_EVENT_VARIANTS_COUNT] = {
    [API_EVENT_SHARE] = {"share", 10},         [API_EVENT_GRAIN] = {"grain", 20},
    [API_EVENT_LINK] = {"link", 20},           [API_EVENT_BLOCK] = {"block", 0},
    [API_EVENT_AUX_BLOCK] = {"aux_block", 0},  [API_EVENT_JOB] = {"job", 0},
    [API_EVENT_MINER_UP] = {"miner_up", 20},   [API_EVENT_MINER_DOWN] = {"miner_down", 20},
    [API_EVENT_PEER_UP] = {"peer_up", 20},     [API_EVENT_PEER_DOWN] = {"peer_down", 20},
    [API_EVENT_DAEMON] = {"daemon", 0},        [API_EVENT_STATUS] = {"status", 0},
    [API_EVENT_PUBLIC_DAEMON] = {"daemon", 0},
};

// The rate limit of a kind.
struct event_rate {
    struct mono_time window_began;
    unsigned count;    // in this window
    uint64_t skipped;  // events dropped since the last sent one of the kind
    uint64_t unstated; // events dropped since the last notice "skipped"
};

struct kept_event {
    enum api_event_kind kind;
    struct http_message *message;
};

struct api_events {
    api_event_sink *sent;
    void *context;
    struct kept_event *history; // a ring
    struct ring ring;
    size_t history_max;
    size_t bytes, bytes_max;
    uint64_t first_number, next_number;
    uint64_t forgotten[API_EVENT_VARIANTS_COUNT]; // the newest number that has left the history
    struct event_rate rates[API_EVENT_VARIANTS_COUNT];
    enum api_event_kind making;
    const char *making_name; // nullptr between events
    struct buffer text;
    struct json_writer writer;
};

const char *api_event_text(enum api_event_kind kind)
{
    assert(kind < API_EVENTS_COUNT);
    return kinds[kind].name;
}

struct api_events *api_events_new(size_t history_max, size_t bytes_max, api_event_sink *sent,
                                  void *context, struct now now)
{
    struct api_events *events = memory_new(1, sizeof(*events));
    events->history = memory_new(history_max, sizeof(struct kept_event));
    events->history_max = history_max;
    events->bytes_max = bytes_max;
    events->sent = sent;
    events->context = context;
    events->first_number = events->next_number = now.wall.ms > 1 ? (uint64_t)now.wall.ms : 2;
    events->text = buffer_init(HTTP_MESSAGE_SIZE_MAX);
    return events;
}

static struct kept_event *kept(const struct api_events *events, size_t i)
{
    return &events->history[ring_at(&events->ring, i, events->history_max)];
}

static void forget_oldest(struct api_events *events)
{
    struct kept_event *oldest = &events->history[ring_pop(&events->ring, events->history_max)];
    events->forgotten[oldest->kind] = http_message_number(oldest->message);
    events->bytes -= http_message_size(oldest->message);
    http_message_unref(oldest->message);
}

void api_events_free(struct api_events *events)
{
    if (events == nullptr)
        return;
    while (events->ring.count > 0)
        forget_oldest(events);
    free(events->history);
    buffer_clear(&events->text);
    free(events);
}

bool api_events_wanted(struct api_events *events, enum api_event_kind kind, struct now now)
{
    struct event_rate *rate = &events->rates[kind];
    if (kinds[kind].per_second == 0)
        return true;
    if (now.mono.ms - rate->window_began.ms >= LIMIT_WINDOW_MS) {
        rate->window_began = now.mono;
        rate->count = 0;
    }
    if (rate->count < kinds[kind].per_second) {
        rate->count++;
        return true;
    }
    rate->skipped++;
    rate->unstated++;
    return false;
}

struct event_head {
    uint64_t number, skipped;
    int64_t at_ms;
    bool is_limited;
};

static const struct column head_columns[] = {
    COLUMN("number", event_head, number, COUNT,
           "Number of the event; they increase, also over restarts."),
    COLUMN("at", event_head, at_ms, COUNT, "Milliseconds since 1970."),
    COLUMN("skipped", event_head, skipped, COUNT,
           "Events of this kind that were left out just before, because of too many.",
           .omit = UNLESS(event_head, is_limited)),
};
const struct schema api_event_head_schema = SCHEMA(event_head, head_columns);

struct missed_row {
    const char *cause;
};

static const struct column missed_columns[] = {
    COLUMN("cause", missed_row, cause, TEXT,
           "restart: the number is from before the node's start or upgrade. expired: the node has "
           "had too many events since.",
           .words = "restart expired"),
};
const struct schema api_event_missed_schema = SCHEMA(
    missed_row, missed_columns, .name = "Event_missed",
    .doc = "Some events after the number that the client gave are no longer available. `number` is "
           "that number.");

struct skipped_row {
    const char *kind;
    uint64_t count;
};

static const struct column skipped_columns[] = {
    COLUMN("kind", skipped_row, kind, TEXT, "Their kind, such as share."),
    COLUMN("count", skipped_row, count, COUNT,
           "Since the previous notice of this kind. The field `skipped` counts the same events.",
           .min = 1),
};
const struct schema api_event_skipped_schema =
    SCHEMA(skipped_row, skipped_columns, .name = "Event_skipped",
           .doc = "Events were left out in the last two seconds, because of too many.");

static void begin_event(struct json_writer *writer, const char *kind, const struct event_head *head)
{
    struct sink sink = sink_make(&sink_json, writer, &api_event_head_schema, nullptr);
    json_begin_object(writer, nullptr);
    json_write_text(writer, "event", kind);
    SINK_PUT(&sink, head);
}

static void begin_numbered(struct api_events *events, enum api_event_kind kind, const char *name,
                           const struct event_head *head)
{
    assert(events->making_name == nullptr);
    events->making = kind;
    events->making_name = name;
    buffer_reset(&events->text);
    events->writer = json_writer_init(&events->text);
    begin_event(&events->writer, name, head);
}

struct json_writer *api_event_begin(struct api_events *events, enum api_event_kind kind,
                                    struct now now)
{
    struct event_head head = {events->next_number, events->rates[kind].skipped, now.wall.ms,
                              kinds[kind].per_second > 0};
    begin_numbered(events, kind, kinds[kind].name, &head);
    events->rates[kind].skipped = 0;
    return &events->writer;
}

void api_event_end(struct api_events *events)
{
    assert(events->making_name != nullptr);
    json_end_object(&events->writer);
    struct http_message *message = events->text.failed
                                       ? nullptr
                                       : http_message_new(events->making_name, events->next_number,
                                                          events->text.data, events->text.size);
    events->making_name = nullptr;
    if (message == nullptr) {
        events->rates[events->making].unstated++;
        return;
    }
    events->next_number += events->making != API_EVENT_PUBLIC_DAEMON;
    size_t size = http_message_size(message);
    while (events->ring.count > 0 &&
           (events->ring.count == events->history_max || events->bytes + size > events->bytes_max))
        forget_oldest(events);
    events->history[ring_push(&events->ring, events->history_max)] =
        (struct kept_event){events->making, http_message_ref(message)};
    events->bytes += size;
    events->sent(events->context, events->making, message);
    http_message_unref(message);
}

void api_events_send_skipped(struct api_events *events, struct now now)
{
    for (enum api_event_kind kind = API_EVENT_SHARE; kind < API_EVENTS_COUNT; kind++) {
        struct skipped_row row = {kinds[kind].name, events->rates[kind].unstated};
        if (row.count == 0)
            continue;
        events->rates[kind].unstated = 0;
        begin_numbered(events, kind, API_EVENT_SKIPPED,
                       &(struct event_head){.number = events->next_number, .at_ms = now.wall.ms});
        struct sink sink =
            sink_make(&sink_json, &events->writer, &api_event_skipped_schema, nullptr);
        SINK_PUT(&sink, &row);
        api_event_end(events);
    }
}

uint64_t api_events_last_number(const struct api_events *events)
{
    return events->next_number - 1;
}

// Makes the notice "missed". It has no event id, so a client that is cut off after it still
// continues from its own number.
static struct http_message *missed_new(uint64_t number, const char *cause, struct now now)
{
    struct buffer text = BUFFER_ON_STACK(128);
    struct json_writer writer = json_writer_init(&text);
    begin_event(&writer, API_EVENT_MISSED,
                &(struct event_head){.number = number, .at_ms = now.wall.ms});
    struct sink sink = sink_make(&sink_json, &writer, &api_event_missed_schema, nullptr);
    SINK_PUT(&sink, &(struct missed_row){cause});
    json_end_object(&writer);
    return http_message_new(API_EVENT_MISSED, 0, text.data, text.size);
}

static bool has_expired(const struct api_events *events, struct api_event_position position)
{
    for (unsigned kind = 0; kind < API_EVENT_VARIANTS_COUNT; kind++) {
        if ((position.kinds & 1u << kind) != 0 && events->forgotten[kind] > position.number)
            return true;
    }
    return false;
}

void api_events_replay(const struct api_events *events, struct api_event_position position,
                       struct now now, api_event_replayed *replayed, void *context)
{
    // A number that is too large comes from an earlier process, after which the clock was set back.
    bool is_ours =
        position.number >= events->first_number - 1 && position.number < events->next_number;
    if (!is_ours || has_expired(events, position)) {
        struct http_message *missed =
            missed_new(position.number, is_ours ? "expired" : "restart", now);
        replayed(context, missed);
        http_message_unref(missed);
    }
    for (size_t i = 0; i < events->ring.count; i++) {
        const struct kept_event *event = kept(events, i);
        if ((position.kinds & 1u << event->kind) != 0 &&
            (!is_ours || http_message_number(event->message) > position.number))
            replayed(context, event->message);
    }
}
