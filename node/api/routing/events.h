// Live events of the node for HTTP clients: a short history and a fan-out. An event is formatted
// once as JSON for all clients. No event is lost without a notice:
//
//   over the rate limit, or too large   it is counted, and the notice "skipped" states the count.
//                                       That notice is numbered and kept like an event of the kind.
//   while a client is not connected     the client gives its last number, and gets the later events
//                                       from the history. A slow client is disconnected.
//   no longer in the history            the notice "missed" comes first, with the cause "expired"
//   before these events began           the same with the cause "restart". This also covers counts
//                                       that the earlier process had not stated yet.
//
// No I/O: the owner (node/api/server/web_events.c) sends the events and drops slow clients.
#ifndef SHOAL_NODE_API_ROUTING_EVENTS_H
#define SHOAL_NODE_API_ROUTING_EVENTS_H

#include <stdint.h>
#include "node/base/schema/sink.h"
#include "node/base/time.h"
#include "node/io/http/server.h"

// node/api/server/web_event_kinds.c has the schema of each.
enum api_event_kind {
    API_EVENT_SHARE,      // a miner's share got its verdict
    API_EVENT_GRAIN,      // a valid share entered the share-chain
    API_EVENT_LINK,       // the best chain has a new tip
    API_EVENT_BLOCK,      // a block was found here, or its fate or state changed
    API_EVENT_AUX_BLOCK,  // the same for a block of the auxiliary chain
    API_EVENT_JOB,        // miners received a new job
    API_EVENT_MINER_UP,   // a miner was authorized
    API_EVENT_MINER_DOWN, // its connection ended, with the reason
    API_EVENT_PEER_UP,
    API_EVENT_PEER_DOWN,
    API_EVENT_DAEMON, // a coin daemon's state changed
    API_EVENT_STATUS, // main numbers of the node, every two seconds
    API_EVENTS_COUNT,
    // Visitors get it in place of the API_EVENT_DAEMON that follows, with its name and number.
    API_EVENT_PUBLIC_DAEMON = API_EVENTS_COUNT,
    API_EVENT_VARIANTS_COUNT
};
const char *api_event_text(enum api_event_kind kind); // "share", "miner_up"

// The members after "event" that all kinds have.
extern const struct schema api_event_head_schema;

// The notices. Clients do not select them.
#define API_EVENT_MISSED  "missed"
#define API_EVENT_SKIPPED "skipped"
extern const struct schema api_event_missed_schema, api_event_skipped_schema;

struct api_events;

// `sent` is called for every new event, which is borrowed for the call.
typedef void api_event_sink(void *context, enum api_event_kind kind, struct http_message *message);

// Keeps the newest `history_max` events, at most `bytes_max` in total. Event numbers start from the
// current time, so they are larger than those before a restart.
struct api_events *api_events_new(size_t history_max, size_t bytes_max, api_event_sink *sent,
                                  void *context, struct now now);
void api_events_free(struct api_events *events);

// Whether the rate limit allows another event of this kind: 10 shares per second, 20 of other
// frequent kinds. Skipped events are also counted in the member "skipped" of the next one.
bool api_events_wanted(struct api_events *events, enum api_event_kind kind, struct now now);
// Sends the notice "skipped" for each kind that has lost events since the last call. Call it
// regularly: the next event of the kind may never come.
void api_events_send_skipped(struct api_events *events, struct now now);

// Writes an event: begin returns the writer after {"event":…,"number":…,"at":…, and end closes and
// sends the event. Call no other function of this object in between.
struct json_writer *api_event_begin(struct api_events *events, enum api_event_kind kind,
                                    struct now now);
void api_event_end(struct api_events *events);

// A client that has all events of its kinds up to a number.
struct api_event_position {
    uint64_t number;
    uint32_t kinds; // bit set of enum api_event_kind
};
// The number for a client that begins now.
uint64_t api_events_last_number(const struct api_events *events);
// Passes on what the client lacks: the notice "missed" if some of it is lost, then the stored
// events, oldest first. Messages are borrowed for the call.
typedef void api_event_replayed(void *context, struct http_message *message);
void api_events_replay(const struct api_events *events, struct api_event_position position,
                       struct now now, api_event_replayed *replayed, void *context);

#endif
