// Streams of the HTTP server: events sent to clients as server-sent events or over a WebSocket. A
// client that does not keep up is dropped.
#include <fcntl.h>
#include <microhttpd.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/http/internal.h"

#define QUEUE_BYTES_MAX 1048576
#define SLOW_MS         20000
// After this time a ping or comment checks that the client is still there
#define QUIET_MS            15000
#define CLOSING_MS          5000 // time limit for the last messages
#define STREAMS_PER_ADDRESS 32
#define EVENTS_PIECE_SIZE   16384 // memory for each reader of server-sent events
#define DEAF_MS             75000 // longest time without any frame of the client, such as a pong
#define RECEIVED_BYTES_MAX  65536 // limit of received bytes between two messages sent
#define QUEUED_MAX          (4 * HTTP_PIECE_SIZE)

static void drop_slow(struct http_connection *connection)
{
    connection->core->counts.dropped++;
    http_connection_drop(connection);
}

void http_stream_add(struct http_connection *connection, struct http_message *message,
                     bool is_beginning)
{
    struct http_stream *stream = connection->stream;
    size_t size = http_message_size(message);
    if (is_beginning)
        stream->allowance += size;
    if (stream->bytes + size > QUEUE_BYTES_MAX + stream->allowance) {
        drop_slow(connection);
        return;
    }
    if (stream->ring.count == stream->capacity)
        stream->queue = ring_grow(&stream->ring, stream->queue, &stream->capacity,
                                  sizeof(struct http_message *));
    stream->queue[ring_push(&stream->ring, stream->capacity)] = http_message_ref(message);
    stream->bytes += size;
}

// Removes the oldest message from a queue that is not empty. The caller owns the reference.
static struct http_message *take_message(struct http_stream *stream)
{
    struct http_message *message = stream->queue[ring_pop(&stream->ring, stream->capacity)];
    stream->bytes -= http_message_size(message);
    return message;
}

// Callback of the library for the next bytes. The connection is suspended if there are none.
static ssize_t give_events(void *context, uint64_t, char *out, size_t size)
{
    struct http_connection *connection = context;
    struct http_stream *stream = connection->stream;
    if (stream == nullptr)
        return MHD_CONTENT_READER_END_WITH_ERROR;
    while (stream->ring.count > 0 && stream->remainder.size < size) {
        struct http_message *message = take_message(stream);
        http_message_write_event(message, &stream->remainder);
        http_message_unref(message);
    }
    if (stream->remainder.failed)
        return MHD_CONTENT_READER_END_WITH_ERROR;
    if (stream->remainder.size == 0) {
        buffer_clear(&stream->remainder);
        http_connection_suspend(connection);
        return 0;
    }
    size_t given = stream->remainder.size < size ? stream->remainder.size : size;
    memcpy(out, stream->remainder.data, given);
    buffer_consume(&stream->remainder, given);
    stream->sent_at = net_loop_now(connection->core->loop).mono;
    return (ssize_t)given;
}

static struct MHD_Response *make_events(struct http_connection *connection)
{
    struct MHD_Response *response = MHD_create_response_from_callback(
        MHD_SIZE_UNKNOWN, EVENTS_PIECE_SIZE, give_events, connection, nullptr);
    if (response == nullptr)
        return nullptr;
    // No chunked encoding and no further request: the stream ends with the connection.
    MHD_set_response_options(response, MHD_RF_HTTP_1_0_COMPATIBLE_STRICT, MHD_RO_END);
    MHD_add_response_header(response, "content-type", "text/event-stream");
    MHD_add_response_header(response, "cache-control", "no-store");
    MHD_add_response_header(response, "x-content-type-options", "nosniff");
    MHD_add_response_header(response, "cross-origin-resource-policy", "same-origin");
    MHD_add_response_header(response, "x-accel-buffering", "no");
    http_add_origin(connection, response);
    write_text(&connection->stream->remainder, "retry: 2000\n\n");
    return response;
}

// The library passes on the socket after its answer; with TLS this is one end of a socket pair
// whose other end the library keeps.
struct http_socket {
    struct http_connection *connection; // nullptr after its stream has ended
    struct net_connection *socket;
    struct MHD_UpgradeResponseHandle *handover; // to be returned to the library; nullptr afterwards
    bool is_relayed; // with TLS: the library copies between the socket pair and the client
    LIST_ENTRY(http_socket) list_entry;
};

static void send_now(struct http_connection *connection, const struct buffer *out)
{
    struct http_stream *stream = connection->stream;
    stream->sent_at = net_loop_now(connection->core->loop).mono;
    stream->received_bytes = 0;
    net_connection_write(stream->socket->socket, out->data, out->size);
}

static void socket_flush(struct http_connection *connection)
{
    struct buffer *out = &connection->core->scratch;
    struct http_stream *stream = connection->stream;
    while (stream->ring.count > 0 && net_connection_queued(stream->socket->socket) == 0) {
        buffer_reset(out);
        while (stream->ring.count > 0 && out->size < HTTP_PIECE_SIZE) {
            struct http_message *message = take_message(stream);
            http_message_write_socket(message, out);
            http_message_unref(message);
        }
        send_now(connection, out);
    }
}

static void receive(struct http_socket *socket, const uint8_t *data, size_t size)
{
    struct http_connection *connection = socket->connection;
    if (connection == nullptr || size == 0)
        return;
    struct http_stream *stream = connection->stream;
    stream->received_at = net_loop_now(connection->core->loop).mono;
    stream->received_bytes += size;
    // Clients have no reason to send much here.
    if (stream->received_bytes > RECEIVED_BYTES_MAX) {
        http_stream_end(connection);
        return;
    }
    struct buffer answer = buffer_init(2 * RECEIVED_BYTES_MAX);
    unsigned code = web_socket_read(&stream->reader, data, size, &answer);
    // Skip the pong if the client has not read the earlier output.
    if (answer.size > 0 && !answer.failed && net_connection_queued(socket->socket) == 0)
        net_connection_write(socket->socket, answer.data, answer.size);
    buffer_clear(&answer);
    if (code != 0)
        http_stream_end(connection);
}

static void on_received(void *context, struct net_connection *, const uint8_t *data, size_t size)
{
    receive(context, data, size);
}

// With TLS the library sends what it finds in the socket pair and then closes the client's
// connection, but only if it was told to close before it reads the end of the socket (process_urh
// and is_urh_ready in daemon.c of libmicrohttpd 0.9.75 and 1.0.1). So the end is not sent here;
// on_closed tells the library.
static void close_socket(struct http_socket *socket)
{
    if (!socket->is_relayed)
        net_connection_close(socket->socket);
    else if (net_connection_queued(socket->socket) == 0)
        net_connection_reset(socket->socket);
}

static void on_drained(void *context, struct net_connection *)
{
    struct http_socket *socket = context;
    if (socket->connection != nullptr)
        http_stream_flush(socket->connection);
    else
        close_socket(socket);
}

static void give_back(struct http_socket *socket)
{
    if (socket->handover == nullptr)
        return;
    MHD_upgrade_action(socket->handover, MHD_UPGRADE_ACTION_CLOSE);
    socket->handover = nullptr;
    LIST_REMOVE(socket, list_entry);
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    struct http_socket *socket = context;
    socket->socket = nullptr;
    if (socket->connection != nullptr)
        http_stream_end(socket->connection);
    give_back(socket);
    free(socket);
}

static const struct net_connection_events socket_events = {
    .received = on_received,
    .drained = on_drained,
    .closed = on_closed,
};

// The signature is given by the library. NOLINTNEXTLINE(readability-function-size)
static void take_over(void *context, struct MHD_Connection *, void *, const char *extra,
                      size_t extra_size, int descriptor, struct MHD_UpgradeResponseHandle *handover)
{
    struct http_connection *connection = context;
    struct http_socket *socket = memory_new(1, sizeof(*socket));
    struct http_core *core = connection->core;
    // The library closes its own descriptor.
    int copy = connection->stream == nullptr ? -1 : fcntl(descriptor, F_DUPFD_CLOEXEC, 0);
    if (copy >= 0)
        socket->socket = net_connection_of_socket(core->loop, copy, QUEUED_MAX);
    if (copy < 0 || socket->socket == nullptr) {
        free(socket);
        http_stream_end(connection);
        MHD_upgrade_action(handover, MHD_UPGRADE_ACTION_CLOSE);
        return;
    }
    net_connection_begin(socket->socket, &socket_events, socket);
    socket->connection = connection;
    socket->handover = handover;
    socket->is_relayed = connection->identity != nullptr;
    LIST_INSERT_HEAD(&core->sockets, socket, list_entry);
    connection->stream->socket = socket;
    receive(socket, (const uint8_t *)extra, extra_size); // bytes that the library has already read
    http_stream_flush(connection);
}

void http_sockets_close(struct http_core *core)
{
    while (!LIST_EMPTY(&core->sockets))
        give_back(LIST_FIRST(&core->sockets));
}

static bool is_one_too_many(const struct http_connection *connection)
{
    size_t count = 0;
    const struct http_connection *at;
    LIST_FOREACH(at, &connection->core->connections, list_entry)
        count += at->stream != nullptr && ip_equal(&at->host, &connection->host);
    return connection->core->counts.streams >= HTTP_STREAMS_MAX ||
           (!connection->request.is_loopback && count >= STREAMS_PER_ADDRESS);
}

// The handler counts the stream as open, so it must be notified.
static bool refuse(struct http_connection *connection, int status, const char *detail)
{
    http_server_stream_closed(connection->core->server, connection->request.ticket);
    return http_answer_problem(connection, status, detail);
}

bool http_stream_begin(struct http_connection *connection, const struct http_reply *reply)
{
    const struct http_request *request = &connection->request;
    bool is_socket = request->wants_socket;
    char accept[WEB_SOCKET_ACCEPT_SIZE];
    if (is_one_too_many(connection))
        return refuse(connection, 503, "Too many event streams are open; try again later.");
    if (is_socket && strcmp(request->fields[HTTP_SOCKET_VERSION], "13") != 0)
        return refuse(connection, 426, "Only version 13 of the WebSocket protocol is supported.");
    if (is_socket && !web_socket_accept(request->fields[HTTP_SOCKET_KEY], accept))
        return refuse(connection, 400, "Sec-WebSocket-Key is not 16 bytes of base64.");
    struct http_stream *stream = memory_new(1, sizeof(*stream));
    stream->kinds = reply->stream_kinds;
    stream->sent_at = stream->received_at = net_loop_now(connection->core->loop).mono;
    stream->remainder = buffer_init(EVENTS_PIECE_SIZE + 2 * HTTP_MESSAGE_SIZE_MAX);
    connection->stream = stream;
    connection->state = HTTP_STREAMING;
    connection->core->counts.streams++;
    struct MHD_Response *response = is_socket
                                        ? MHD_create_response_for_upgrade(take_over, connection)
                                        : make_events(connection);
    if (response == nullptr)
        return false;
    if (is_socket) {
        MHD_add_response_header(response, "upgrade", "websocket");
        MHD_add_response_header(response, "sec-websocket-accept", accept);
    }
    bool is_queued =
        MHD_queue_response(connection->library, is_socket ? 101 : 200, response) == MHD_YES;
    MHD_destroy_response(response); // our reference
    return is_queued;
}

void http_stream_end(struct http_connection *connection)
{
    struct http_stream *stream = connection->stream;
    struct http_core *core = connection->core;
    if (stream == nullptr)
        return;
    connection->stream = nullptr;
    core->counts.streams--;
    if (stream->socket != nullptr) {
        stream->socket->connection = nullptr;
        if (stream->socket->socket != nullptr)
            close_socket(stream->socket);
    }
    while (stream->ring.count > 0)
        http_message_unref(take_message(stream));
    buffer_clear(&stream->remainder);
    free(stream->queue);
    free(stream);
    http_connection_wait(connection, HTTP_CLOSING, CLOSING_MS);
    http_server_stream_closed(core->server, connection->request.ticket);
}

void http_stream_close(struct http_connection *connection, unsigned code)
{
    struct buffer *out = &connection->core->scratch;
    if (connection->stream == nullptr || connection->stream->socket == nullptr) {
        http_connection_drop(connection);
        return;
    }
    buffer_reset(out);
    web_socket_write_close(code, out);
    send_now(connection, out);
    http_stream_end(connection);
}

void http_stream_flush(struct http_connection *connection)
{
    if (connection->stream == nullptr || connection->stream->ring.count == 0)
        return;
    if (connection->stream->socket != nullptr)
        socket_flush(connection);
    else
        http_connection_resume(connection);
}

void http_stream_sweep(struct http_connection *connection, struct now now)
{
    struct http_stream *stream = connection->stream;
    int64_t silent_ms = now.mono.ms - stream->sent_at.ms;
    // The library does not read a suspended connection, and does not report the end of a client's
    // TLS messages.
    struct pollfd look = {.fd = connection->descriptor, .events = POLLRDHUP};
    if (poll(&look, 1, 0) > 0) {
        http_connection_drop(connection);
        return;
    }
    if (stream->socket == nullptr) {
        // The library closes connections whose client reads nothing.
        if (connection->is_suspended && silent_ms > QUIET_MS) {
            write_text(&stream->remainder, ":\n\n");
            http_connection_resume(connection);
        }
        return;
    }
    bool is_choked = net_connection_queued(stream->socket->socket) > 0;
    if ((is_choked && silent_ms > SLOW_MS) || now.mono.ms - stream->received_at.ms > DEAF_MS) {
        drop_slow(connection);
    } else if (!is_choked && silent_ms > QUIET_MS) {
        struct buffer *out = &connection->core->scratch;
        buffer_reset(out);
        web_socket_write(WEB_SOCKET_PING, nullptr, 0, out);
        send_now(connection, out);
    }
}
