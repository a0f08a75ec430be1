// An HTTP request with header fields, and its answer or stream: what a browser can do beyond
// http/client.h. Both reach any node or actor of the world that has called http_server_open. The
// request is passed as a struct; HTTP on the wire and TLS have unit tests of their own.
#ifndef SHOAL_TESTS_WORLD_VISIT_H
#define SHOAL_TESTS_WORLD_VISIT_H

#include "node/io/http/client.h"
#include "node/io/http/server.h"

struct visit;

struct visit_options {
    enum http_method method;
    const char *url;
    bool uses_proxy;                       // use the loop's proxy
    const char *fields[HTTP_FIELDS_COUNT]; // nullptr: absent; Host follows from the URL
    const void *body;
    size_t body_size;
    int64_t part_ms; // the line needs this long for each part of a long answer
    // Called once, on the loop, when `result` is final or a stream has begun. May be nullptr, and
    // may free the visit.
    void (*answered)(void *context, struct visit *visit);
    void *context;
};

struct visit_answer {
    bool has_arrived; // the other members are valid
    enum http_result result;
    struct http_reply reply; // status and header fields; its `text` and `body` are nullptr
    char etag[HTTP_ETAG_SIZE];
    struct buffer body; // of a stream: the server-sent events so far
    bool is_streaming;  // until the server ends the stream
};

// Copies the options. There is no time limit. nullptr if the URL is not http or https.
struct visit *visit_begin(struct net_loop *loop, const struct visit_options *options);
struct visit_answer *visit_answer(struct visit *visit);
// The server notices that the client has left. Accepts nullptr.
void visit_free(struct visit *visit);

#endif
