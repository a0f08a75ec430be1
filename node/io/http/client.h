// Asynchronous HTTP client (libcurl) for coin daemons and notifications. Runs many requests at once
// without blocking the loop; sizes and times are bounded. Supports http and https; ignores
// redirects and proxy variables of the environment; no compression. Uses the proxy of
// its loop (client_route.h).
#ifndef SHOAL_NODE_IO_HTTP_CLIENT_H
#define SHOAL_NODE_IO_HTTP_CLIENT_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/config/values/http_url.h"
#include "node/io/net/tcp.h"

struct http_client;
struct http_exchange; // one pending request

enum http_result {
    HTTP_OK,           // a complete answer with any status
    HTTP_NAME_UNKNOWN, // host name not found
    HTTP_REFUSED,      // connection refused, or no route
    HTTP_TIMED_OUT,    // no connection or no complete answer in time
    HTTP_BROKEN,       // the connection ended early, or the answer is not HTTP
    HTTP_TOO_LARGE,    // body or headers exceed the limit
    HTTP_TLS_FAILED,   // certificate or handshake
    HTTP_PROXY_FAILED, // the proxy is down, is needed but not set, or cannot connect; see detail
    HTTP_FAILED,       // anything else; see detail
};
const char *http_result_text(enum http_result result);

struct http_answer {
    enum http_result result;
    int status;            // 0 unless HTTP_OK
    bool is_cut_off;       // with HTTP_BROKEN: the connection ended before a status line
    bool is_unsent;        // with HTTP_TIMED_OUT: the lookup or the connection did not complete
    int64_t retry_after_s; // from the header Retry-After; 0: none
    // Empty unless HTTP_OK. The callback may take over its memory and leave an empty buffer.
    struct buffer *body;
    int64_t duration_ms;
    const char *detail; // text of the library about a failure; never contains credentials
};
// The exchange is freed after return.
typedef void http_answered(void *context, const struct http_answer *answer);

struct http_call {
    const char *url;      // without user and password
    enum net_party party; // decides whether the loop's proxy is used
    const char *user;     // nullptr = no authentication
    const char *password;
    const char *user_agent; // nullptr = none
    const void *body;       // nullptr = GET, else POST; borrowed until answered or cancelled
    size_t body_size;
    const char *content_type;   // nullptr = application/json
    int64_t timeout_ms;         // for the whole request
    int64_t connect_timeout_ms; // for resolving and connecting
    size_t reply_size_max;      // 0 = LIMIT_RPC_REPLY_SIZE
    bool cuts_reply;            // a longer body is cut at that size, and is no failure
    // Not nullptr: gets each part of the reply, and appends the needed bytes to `body`. The size
    // limit then applies to `body`.
    void (*sift)(void *context, const char *data, size_t size, struct buffer *body);
    http_answered *answered;
    void *context;
};

struct http_client *http_client_new(struct net_loop *loop);
struct net_loop *http_client_loop(const struct http_client *client);
// Cancels all requests.
void http_client_free(struct http_client *client);
// Copies the request but not its body. Calls `answered` exactly once, in a later turn of the loop,
// unless cancelled. nullptr if the URL is not http or https, or if libcurl cannot start.
struct http_exchange *http_client_start(struct http_client *client,
                                        const struct http_call *request);
// Ends the request without calling `answered`. Must not be called from inside `answered`.
void http_exchange_cancel(struct http_exchange *exchange);

#endif
