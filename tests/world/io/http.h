// The interface between the world's HTTP client (visit.c) and server (http_server.c).
#ifndef SHOAL_TESTS_WORLD_IO_HTTP_H
#define SHOAL_TESTS_WORLD_IO_HTTP_H

#include "tests/world/io/internal.h"
#include "tests/world/visit.h"

struct served_request;

// A request arrives; it is borrowed until the visit ends.
struct served_request *served_request_begin(struct http_server *server, struct visit *visit,
                                            const struct http_request *request);
// The request's client has disconnected.
void served_request_abandon(struct served_request *served);
bool http_server_is_secure(const struct http_server *server);

// What the server sends. After the end of an answer or stream it does not use the visit again.
void visit_reply(struct visit *visit, const struct http_reply *reply);
void visit_stream(struct visit *visit, const struct http_message *message);
void visit_hang_up(struct visit *visit);
int64_t visit_part_ms(const struct visit *visit);
// For http_client.c: true once the server has received the request.
bool visit_is_connected(const struct visit *visit);
bool visit_has_route(const struct visit *visit);

#endif
