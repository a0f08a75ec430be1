// Sends the events of mining to the clients of GET /api/v1/events; status and daemons are polled
// every two seconds. Created by web_server.c.
#ifndef SHOAL_NODE_API_SERVER_WEB_EVENTS_H
#define SHOAL_NODE_API_SERVER_WEB_EVENTS_H

#include "node/api/routing/route.h"
#include "node/event.h"
#include "node/io/http/server.h"

struct node_dashboard;
struct web_events;

// Sends nothing before web_events_serve.
struct web_events *web_events_new(struct node_dashboard *dashboard);
void web_events_free(struct web_events *events);
void web_events_serve(struct web_events *events, struct http_server *server);

// The route of the streams, and its function, whose context is the events.
extern const struct api_route web_events_route;
api_answer web_events_answer;
// Sends a new stream the events that its client missed. The stream is closed when its client loses
// access.
void web_events_stream_opened(struct web_events *events, uint64_t ticket);
void web_events_stream_closed(struct web_events *events, uint64_t ticket);

void web_events_apply(struct web_events *events, const struct event *event);

#endif
