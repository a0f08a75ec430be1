// HTTP server of a fake coin daemon for tests, on the test's loop. Reads requests, answers them at
// once or later, and simulates the faults of real daemons and networks.
#ifndef SHOAL_TESTS_SUPPORT_FAKE_DAEMON_HTTP_H
#define SHOAL_TESTS_SUPPORT_FAKE_DAEMON_HTTP_H

#include <stddef.h>
#include <stdint.h>
#include "node/io/net/loop.h"

enum fake_fault {
    FAULT_NONE,
    FAULT_HANG,           // accepts the request and never answers
    FAULT_GARBAGE,        // HTTP 200 with a body that is not JSON
    FAULT_NOT_HTTP,       // bytes that are not HTTP
    FAULT_HTTP_500,       // HTTP 500 with an HTML page
    FAULT_EMPTY,          // HTTP 200 with an empty body
    FAULT_CLOSE_AT_ONCE,  // closes the connection without an answer
    FAULT_RESET,          // the same with a reset
    FAULT_CLOSE_MID_BODY, // closes after half of the announced length
    FAULT_HUGE,           // an 80 MB body with a content length
    FAULT_HUGE_UNSIZED,   // the same without a content length
    FAULT_ENDLESS_HEADER, // endless header lines
    FAULT_DRIP,           // one byte of the body every 20 ms
    FAULT_REDIRECT,       // HTTP 302 to itself
};

struct fake_http;
struct fake_http_exchange; // a connection with an unanswered request

struct fake_http_request {
    const char *method;
    const char *authorization; // value of the header field; empty if there is none
    const char *user_agent;    // likewise
    const char *body;          // zero-terminated
    size_t body_size;
};

// Must call fake_http_answer, at once or later.
typedef void fake_http_handler(void *context, struct fake_http_exchange *exchange,
                               const struct fake_http_request *request);
// A client disconnected before its answer; the exchange is freed. May be nullptr.
typedef void fake_http_vanished(void *context, struct fake_http_exchange *exchange);

struct fake_http_options {
    fake_http_handler *handler;
    fake_http_vanished *vanished;
    void *context;
    uint16_t port; // 0 = any
};

struct fake_http *fake_http_new(struct net_loop *loop, const struct fake_http_options *options);
// Stops listening and resets all connections, like a killed daemon.
void fake_http_free(struct fake_http *http);
uint16_t fake_http_port(const struct fake_http *http);
size_t fake_http_connections(const struct fake_http *http);
void fake_http_answer(struct fake_http_exchange *exchange, int status, const char *body,
                      size_t size);
// Resets the connection at its next request, although the answers announce keep-alive.
void fake_http_reset_next(struct fake_http_exchange *exchange);
void fake_http_misbehave(struct fake_http_exchange *exchange, enum fake_fault fault);

#endif
