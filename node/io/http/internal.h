// Shared by the files of the HTTP server; not included elsewhere.
#ifndef SHOAL_NODE_IO_HTTP_INTERNAL_H
#define SHOAL_NODE_IO_HTTP_INTERNAL_H

#include <arpa/inet.h>
#include "node/base/error.h"
#include "node/base/collections/ring.h"
#include "node/io/http/server.h"
#include "node/io/net/uv_state.h"
#include "node/io/net/tls.h"
#include "node/io/http/web_socket.h"

#define HTTP_PIECE_SIZE     65536 // the most that a stream writes to the kernel at once
#define HTTP_CACHE_MAX      32
#define HTTP_CACHE_BODY_MAX 262144 // larger replies are not cached

enum http_state {
    HTTP_READING,   // reading a request, or waiting for one
    HTTP_HELD,      // the handler answers later
    HTTP_SENDING,   // the answer is being sent
    HTTP_STREAMING, // messages are sent until one side closes
    HTTP_CLOSING,   // the last messages are being sent
    HTTP_ENDED,     // the library is closing it
};

// Types of libmicrohttpd, called "the library" below.
struct MHD_Connection;
struct MHD_Daemon;
struct MHD_Response;

struct http_socket; // a WebSocket taken over from the library

struct http_stream {
    // Bit set of the kinds of messages that the stream receives.
    uint32_t kinds;
    struct http_message **queue;
    struct ring ring;
    size_t capacity;
    size_t bytes;
    // The size of the stream's initial messages, which do not count against the limit of its queue.
    size_t allowance;
    struct mono_time sent_at;     // time of the last message or ping
    struct buffer remainder;      // server-sent events: bytes that the library has not read yet
    struct http_socket *socket;   // nullptr: server-sent events, or not taken over yet
    struct mono_time received_at; // the following fields are used by WebSockets only
    size_t received_bytes;        // bytes received since sent_at
    struct web_socket_reader reader;
};

struct http_parts {
    bool is_open, is_last;
    struct http_body *body; // nullptr while the next part is due
    size_t sent;            // of this part
    uint64_t position;      // bytes sent of the whole answer
};

struct http_connection {
    struct http_core *core;
    LIST_ENTRY(http_connection) list_entry;
    struct MHD_Connection *library; // the library's object
    int descriptor;                 // owned by the library
    struct ip host;                 // the client's host: see ip_host
    char address[IP_TEXT_SIZE];
    enum http_state state;
    bool is_suspended;                // the library ignores the connection
    struct mono_time since, deadline; // entry into the state, and its time limit
    struct http_request request;      // its path is nullptr before the head has been read
    char *target;                     // request target; `request` points into it
    struct buffer body;
    struct http_stream *stream;
    struct http_parts parts;
    bool is_signed_in;                // as in the last reply
    struct tls_identity *identity;    // used since its start; nullptr: no TLS
    struct http_handshake *handshake; // nullptr after the handshake, or without TLS
};

// A reply that is the same for all clients.
struct http_cached {
    char *target; // path, "?" and query; nullptr: the entry is free
    struct http_reply reply;
    struct mono_time good_until;
};

struct http_core {
    struct http_server *server; // calls the handler
    struct net_loop *loop;
    struct http_server_options options;
    struct net_listener *listener;
    struct tls_identity *identity; // for new connections; nullptr: no TLS
    struct MHD_Daemon *library;
    uv_poll_t *poll;        // watches the library's epoll descriptor
    struct net_timer *turn; // fires at the library's next timeout
    struct net_timer *sweep;
    struct net_timer *flush;
    bool is_flush_due;
    struct http_connection *accepted; // being passed to the library
    LIST_HEAD(, http_connection) connections;
    LIST_HEAD(, http_socket) sockets;
    struct http_cached cache[HTTP_CACHE_MAX];
    struct http_server_counts counts;
    uint64_t next_ticket;
    char upload_key[HTTP_UPLOAD_KEY_SIZE]; // see struct http_reply
    struct mono_time upload_until;
    struct buffer text;    // text of the answer being written
    struct buffer scratch; // bytes to be written
};

// accept.c
void http_connection_accept(void *context, struct net_connection *socket);
// Does nothing if there is no handshake
void http_handshake_end(struct http_connection *connection);

// connection.c
// Callbacks of the library: it has accepted core->accepted; it has finished the connection.
void http_connection_begin(struct http_core *core, struct MHD_Connection *library);
void http_connection_end(struct http_connection *connection);
// Called for a request's head, for each piece of its body, and finally with an empty piece. False:
// close the connection.
bool http_connection_request(struct http_connection *connection,
                             const struct http_request_line *line, const char *piece, size_t size);
// nullptr if the client of the request has disconnected
struct http_connection *http_connection_find(const struct http_core *core, uint64_t ticket);
// Answers a request that was passed to the handler; takes over reply->body.
void http_connection_answer(struct http_core *core, uint64_t ticket, struct http_reply *reply);
// The answer was sent or has failed.
void http_connection_completed(struct http_connection *connection);
void http_connection_suspend(struct http_connection *connection);
void http_connection_resume(struct http_connection *connection);
// Closes the connection at once.
void http_connection_drop(struct http_connection *connection);
void http_connection_wait(struct http_connection *connection, enum http_state state,
                          int64_t timeout_ms);
// Handles expired time limits.
void http_connection_sweep(struct http_connection *connection, struct now now);
void http_cache_clear(struct http_core *core);

// core.c: implements server.h on the thread that runs `loop`. Requests and the ends of
// streams go to the server.
struct http_core *http_core_open(struct http_server *server, struct net_loop *loop,
                                 const struct http_server_options *options, struct error *error);
void http_core_close(struct http_core *core);
void http_core_publish(struct http_core *core, uint32_t kind, struct http_message *message);
void http_core_send(struct http_core *core, uint64_t ticket, struct http_message *message);
void http_core_end_streams(struct http_core *core); // ends all streams
size_t http_core_body_limit(const struct http_core *core, const struct http_request *request);
void http_core_counts(const struct http_core *core, struct http_server_counts *counts);
// Runs the library.
void http_core_turn(struct http_core *core);

// server.c, called by the core
void http_server_receive(struct http_server *server, const struct http_request *request);
void http_server_abandoned(struct http_server *server, uint64_t ticket);
void http_server_stream_closed(struct http_server *server, uint64_t ticket);
void http_server_part_sent(struct http_server *server, uint64_t ticket, bool wants_more);

// parts.c. The first two take over the body, and may close downloads, also this one.
struct MHD_Response *http_parts_begin(struct http_connection *connection, struct http_body *first,
                                      bool is_last);
void http_parts_add(struct http_core *core, uint64_t ticket, struct http_body *body, bool is_last);
// Call it before http_parts_end if the answer is not whole.
void http_parts_break(const struct http_connection *connection);
void http_parts_end(struct http_connection *connection);

// gzip.c
// Replaces the body by its compressed form, if reply and request allow that.
void http_gzip_reply(const struct http_request *request, struct http_reply *reply);

// answer.c
// Passes the reply to the library; takes over reply->body. False if the connection must be closed.
bool http_answer(struct http_connection *connection, struct http_reply *reply);
// Allows a configured origin to read the answer. Without Access-Control-Allow-Credentials, browsers
// withhold answers to requests with cookies or tokens.
void http_add_origin(const struct http_connection *connection, struct MHD_Response *response);
bool http_answer_problem(struct http_connection *connection, int status, const char *detail);

// stream.c
// Answers with a stream or a problem, like http_answer.
bool http_stream_begin(struct http_connection *connection, const struct http_reply *reply);
void http_stream_end(struct http_connection *connection);
// Like http_connection_drop, but a WebSocket first gets a Close frame with this code.
void http_stream_close(struct http_connection *connection, unsigned code);
// Queues a message. Drops the stream if its queue is too long, except for its first messages.
void http_stream_add(struct http_connection *connection, struct http_message *message,
                     bool is_beginning);
void http_stream_flush(struct http_connection *connection);
void http_stream_sweep(struct http_connection *connection, struct now now);
// Returns all WebSockets to the library, which needs them to stop.
void http_sockets_close(struct http_core *core);

#endif
