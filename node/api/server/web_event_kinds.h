// The members of each kind of live event, and the code that fills them. web_events.c decides when
// an event is made, and delivers it.
#ifndef SHOAL_NODE_API_SERVER_WEB_EVENT_KINDS_H
#define SHOAL_NODE_API_SERVER_WEB_EVENT_KINDS_H

#include "node/api/documents/document.h"
#include "node/api/routing/events.h"
#include "node/event.h"

struct backend_view;
struct daemon_view;

extern const struct schema *const web_event_schemas[API_EVENTS_COUNT];

// Each sends one event, unless the rate limit of its kind is reached or the API has no such kind.
void web_event_send(struct api_events *events, const struct document_sources *sources,
                    const struct event *event);
void web_event_send_daemon(struct api_events *events, const struct document_sources *sources,
                           const struct daemon_view *daemon);
void web_event_send_status(struct api_events *events, const struct document_sources *sources,
                           const struct backend_view *daemons);

#endif
