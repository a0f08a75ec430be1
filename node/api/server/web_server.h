// The HTTP server of the node: the files of node/web; under /api/v1 the documents of
// documents/document.h, the events, and routes added by other modules; /livez, /readyz and /healthz
// for monitoring. It connects node/io/http/server.h with node/api and authenticates requests with
// dashboard->access.
//
// Created by dashboard.c if http-listen is set; otherwise dashboard->server is nullptr.
#ifndef SHOAL_NODE_API_SERVER_WEB_SERVER_H
#define SHOAL_NODE_API_SERVER_WEB_SERVER_H

#include "node/api/accounts/access.h"
#include "node/api/routing/route.h"
#include "node/base/error.h"
#include "node/io/http/server.h"

struct node_dashboard;
struct web_server;

// nullptr with an error.
struct web_server *web_server_new(struct node_dashboard *dashboard, struct error *error);
void web_server_free(struct web_server *web); // nullptr is allowed

// For further routes. Add them before the loop runs.
struct api_router *web_server_router(struct web_server *web);

// Answers a request whose route has set is_held. ticket: call->request->ticket; nothing happens if
// its client has disconnected, or if the server was replaced. Calls `fill` at once with an empty
// reply.
void web_server_answer(const struct node_dashboard *dashboard, uint64_t ticket,
                       void (*fill)(void *context, struct http_reply *reply), void *context);
struct web_backup *web_server_backup(struct web_server *web);

#endif
