// Sends the events of the node to the clients of GET /api/v1/events. The parts of the node call the
// functions below; status and daemons are polled every two seconds. Created by web_server.c. All
// functions accept NULL, for a node without HTTP.
#ifndef SHOAL_NODE_API_SERVER_WEB_EVENTS_H
#define SHOAL_NODE_API_SERVER_WEB_EVENTS_H

#include "node/api/routing/route.h"
#include "node/io/http/http_server.h"

struct found_block;
struct hash256;
struct mint;
struct new_share;
struct new_tip;
struct node_dashboard;
struct stratum_checked_share;
struct stratum_session_view;
struct web_events;

// Sends nothing before web_events_serve.
struct web_events *web_events_new(struct node_dashboard *dashboard);
void web_events_free(struct web_events *events);
void web_events_serve(struct web_events *events, struct http_server *server);

// The route of the streams.
const struct api_route *web_events_route(const struct web_events *events);
// Sends a new stream the events that its client missed. The stream is closed when its client loses
// access.
void web_events_stream_opened(struct web_events *events, uint64_t ticket);
void web_events_stream_closed(struct web_events *events, uint64_t ticket);

void web_events_share(struct web_events *events, const struct stratum_checked_share *checked);
// Grains and links are sent by web_events_turn_ended, so that miners get their new job first.
void web_events_grain(struct web_events *events, const struct new_share *share);
void web_events_link(struct web_events *events, const struct new_tip *tip);
void web_events_turn_ended(struct web_events *events);
// A block of either coin.
void web_events_block(struct web_events *events,
                      const struct found_block *block); // NULL is allowed
void web_events_job(struct web_events *events, const struct mint *mint, bool is_new_block);
// reason: why the connection ended; NULL for a new one.
void web_events_miner(struct web_events *events, const struct stratum_session_view *session,
                      const char *reason);
void web_events_peer(struct web_events *events, const struct hash256 *id, bool is_inbound,
                     const char *reason);

#endif
