// HTTP/1.1 server, with or without TLS. Passes requests with bounded bodies to one handler, which
// answers at once or later, and sends streams of messages (server-sent events, WebSocket).
//
// The callbacks run on the owner's loop; reading, TLS and sending run on a thread of the server.
// Sizes, numbers and times are bounded and slow clients are dropped, so that no client affects the
// others.
//
// The server refuses requests that a foreign page may have caused (guard.h).
//
// Why a thread: with 200 event streams and 2,000 requests a second on the owner's loop, the p99 of
// a miner's submit doubles or triples, whichever library serves them.
//
// Why libmicrohttpd: it is widely used and tested, and Debian updates it. libwebsockets 4.1 (Debian
// 12) uses a whole processor for a client that sends but does not read; 4.3.5 (Debian 13) does not.
// The library itself answers malformed HTTP, so those errors are not problem documents.
#ifndef SHOAL_NODE_IO_HTTP_SERVER_H
#define SHOAL_NODE_IO_HTTP_SERVER_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/error.h"
#include "node/base/telemetry/log.h"
#include "node/io/http/reply.h"
#include "node/io/http/request.h"
#include "node/io/net/loop.h"
#include "node/io/net/tls.h"

#define HTTP_BODY_SIZE_MAX    16384        // default limit of a request body
#define HTTP_UPLOAD_PIECE_MAX (512u << 10) // nginx passes up to 1 MiB by default
#define HTTP_UPLOAD_IDLE_MS   300000
#define HTTP_CONNECTIONS_MAX  256
#define HTTP_STREAMS_MAX      220 // leaves connections for requests
// Memory of unsent answers at which visitors' downloads are closed, the slowest first. Signed-in
// clients may use twice as much.
#define HTTP_UNSENT_MAX  (32u << 20)
#define HTTP_NAMES_MAX   8
#define HTTP_ORIGIN_SIZE 1024 // size of an origin, with its terminating zero

struct http_server;

// Called on the loop for each request, which is borrowed for the call.
typedef void http_handler(void *context, const struct http_request *request,
                          struct http_reply *reply);
// False if a request from another machine must be answered with status 429. Called on the server's
// thread, so it must not use data of other threads.
typedef bool http_limiter(void *context, const struct http_request *request, struct mono_time now);
// A stream has started: its missed messages can be sent (http_server_send). `ticket` is that of its
// request. stream_closed follows when it ends or if it could not start; http_server_close calls it
// for every open stream.
typedef void http_stream_opened(void *context, uint64_t ticket);
typedef void http_stream_closed(void *context, uint64_t ticket);
// A held request needs no answer: its client has left, or its time is over.
typedef void http_abandoned(void *context, uint64_t ticket);
// A part of an answer is sent, and the next one is due. wants_more is false if the client has left.
typedef void http_part_sent(void *context, uint64_t ticket, bool wants_more);

struct http_server_options {
    const char *address;               // "127.0.0.1:8080" or "[::1]:8080"
    const char *names[HTTP_NAMES_MAX]; // accepted in Host besides IP addresses and localhost
    size_t names_count;
    // Websites, as in the header Origin, that may embed pages and read answers without credentials.
    const char *origins[HTTP_NAMES_MAX];
    size_t origins_count;
    // Paths answered for any Host, because health checks use many; any web page can read them.
    // Constant.
    const char *const *open_paths;
    size_t open_paths_count;
    struct tls_identity *identity; // borrowed for http_server_open; nullptr for plain HTTP
    bool is_home_only;             // refuse clients without a private address
    size_t body_size_max;          // limit of a request body; 0: HTTP_BODY_SIZE_MAX
    size_t reply_size_max;         // limit of http_reply.text
    int64_t held_ms;               // time limit for a later answer; 0: 20 s
    http_handler *handler;
    http_abandoned *abandoned; // may be nullptr
    http_limiter *limiter;     // nullptr: no limit
    void *limiter_context;
    http_stream_opened *stream_opened;
    http_stream_closed *stream_closed;
    http_part_sent *part_sent;
    void *context;
    struct log *log;
};

// nullptr with a message in `error` on failure.
struct http_server *http_server_open(struct net_loop *loop,
                                     const struct http_server_options *options,
                                     struct error *error);
// Closes all connections and waits for the thread to end.
void http_server_close(struct http_server *server);
uint16_t http_server_port(const struct http_server *server);
// Uses another certificate for new connections of a TLS server; existing ones continue. The server
// takes its own reference.
void http_server_renew(struct http_server *server, struct tls_identity *identity);

// Answers a request that the handler has held. Takes over reply->body. Does nothing if the client
// has disconnected. A request held for longer than held_ms is closed without an answer.
void http_server_answer(struct http_server *server, uint64_t ticket, struct http_reply *reply);
// Continues an answer with has_parts, once after each part_sent. Takes over the body; nullptr
// breaks the answer off.
void http_server_send_part(struct http_server *server, uint64_t ticket, struct http_body *body,
                           bool is_last);

// One message of a stream: a JSON text framed for server-sent events and for WebSocket. Reference
// counted, so all readers share one copy; threads may share it.
#define HTTP_MESSAGE_SIZE_MAX 32768
struct http_message;

// `json` contains no line feed. `number` is the event id that a client sends to resume, 0 for none.
// nullptr if too large.
struct http_message *http_message_new(const char *event, uint64_t number, const void *json,
                                      size_t size);
// A message that only sets the last event id of an SSE client, without an event. Not for WebSocket.
struct http_message *http_message_new_id(uint64_t number);
struct http_message *http_message_ref(struct http_message *message);
void http_message_unref(struct http_message *message); // accepts nullptr
uint64_t http_message_number(const struct http_message *message);
size_t http_message_size(const struct http_message *message); // approximate size of its frame
void http_message_write_event(const struct http_message *message, struct buffer *out);  // SSE
void http_message_write_socket(const struct http_message *message, struct buffer *out); // WebSocket

// Queues a message for all streams that receive its kind (one bit), or for one stream if it still
// exists. A stream is dropped if its queue exceeds 1 MiB or the client reads nothing for 20 s. The
// messages sent by http_server_send at its start do not count.
void http_server_publish(struct http_server *server, uint32_t kind, struct http_message *message);
void http_server_send(struct http_server *server, uint64_t ticket, struct http_message *message);
// Closes a stream whose client has lost the right to read it.
void http_server_end(struct http_server *server, uint64_t ticket);

struct http_server_counts {
    size_t connections, streams;
    size_t answering;           // answers not fully sent
    uint64_t requests, refused; // refused: connections above a limit
    uint64_t dropped;           // streams of slow clients
};
void http_server_counts(struct http_server *server, struct http_server_counts *counts);

#endif
