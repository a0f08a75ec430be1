// A client of a node's HTTP server: a browser with its session cookie, or a program with a token.
// Each request advances the world until its answer has arrived. Clients and answers last as long as
// the world. A path that does not begin with "/" is below /api/v1/.
#ifndef SHOAL_TESTS_WORLD_CLIENT_H
#define SHOAL_TESTS_WORLD_CLIENT_H

#include "tests/world/document.h"
#include "tests/world/shoal.h"
#include "tests/world/visit.h"

struct client;
struct request;
struct stream;

struct answer {
    int status;              // 0 if there was no answer
    struct http_reply reply; // the header fields
    const char *etag;
    const char *text; // the body, with a terminating zero
    size_t size;
    struct json_value json; // absent unless the body is JSON
};

// A visitor on the host of this name; a new host has a private address.
struct client *client_new(struct shoal *shoal, const char *host);
// A program with a new token of this role: "viewer", "operator" or "admin". Costs no password hash.
struct client *client_with_role(struct shoal *shoal, const char *role);
// Sends this header field from now on; nullptr removes it.
void client_set_field(struct client *client, enum http_field field, const char *value);
void client_set_token(struct client *client, const char *token);
// Keeps the cookie and the CSRF text of the session. `code` may be nullptr. Checking a password
// takes about 0.1 s of real time.
struct answer client_sign_in(struct client *client, const char *name, const char *password,
                             const char *code);

// `body` is JSON, or nullptr for none. It may have ' in place of ".
struct answer client_send(struct client *client, enum http_method method, const char *path,
                          const char *body);
struct answer client_post_bytes(struct client *client, const char *path, const void *body,
                                size_t size);
struct answer client_get(struct client *client, const char *path);
struct answer client_post(struct client *client, const char *path, const char *body);
// The same as client_get in two steps: the request is sent without advancing.
struct request *client_begin_get(struct client *client, const char *path);
// As client_begin_get, on a line that needs a second for each part of a long answer.
struct request *client_begin_slow_get(struct client *client, const char *path);
bool request_is_answered(struct request *request);
struct answer request_answer(struct request *request);
// The client closes its connection.
void request_abandon(struct request *request);
// The document at this path. The test fails unless the status is 200.
__attribute__((format(printf, 2, 3))) struct json_value client_read(struct client *client,
                                                                    const char *format, ...);
// The value of a line of /metrics, such as shoal_shares_total{verdict="accepted"}.
double client_metric(struct client *client, const char *series);

// Opens a stream of server-sent events: "events?kinds=share". The test fails if it is refused.
struct stream *client_stream(struct client *client, const char *path);
bool stream_is_open(struct stream *stream);
const char *stream_text(struct stream *stream); // as received so far
// The data of the events so far, as an array. `kind` selects them by name; nullptr: all.
struct json_value stream_events(struct stream *stream, const char *kind);

#endif
