// Large answers of the HTTP server, and the limit on their memory. If an answer has several parts,
// the owner supplies each when the one before is sent. With chunked encoding, a client notices if
// the answer breaks off.
#include <math.h>
#include <microhttpd.h>
#include <string.h>
#include <sys/socket.h>
#include "node/io/http/internal.h"

#define BLOCK_SIZE 16384 // the library's buffer for each download

// A body that several clients read counts once.
static size_t count_unsent(const struct http_core *core)
{
    size_t size = 0;
    const struct http_connection *at;
    LIST_FOREACH(at, &core->connections, list_entry) {
        const struct http_connection *first = LIST_FIRST(&core->connections);
        while (first->parts.body != at->parts.body)
            first = LIST_NEXT(first, list_entry);
        size += first == at && at->parts.body != nullptr ? at->parts.body->size : 0;
    }
    return size;
}

// A download that begins now is the fastest.
static double speed_of(const struct http_connection *connection)
{
    int64_t ms = net_loop_now(connection->core->loop).mono.ms - connection->since.ms;
    return ms == 0 ? INFINITY : (double)(connection->parts.position + BLOCK_SIZE) / (double)ms;
}

// Closes the slowest downloads of visitors, or of signed-in clients, while the bodies of all
// downloads exceed the size.
static void close_slowest(struct http_core *core, bool is_signed_in, size_t size_max)
{
    while (count_unsent(core) > size_max) {
        struct http_connection *slowest = nullptr, *at;
        LIST_FOREACH(at, &core->connections, list_entry) {
            if (at->parts.body != nullptr && at->is_signed_in == is_signed_in &&
                (slowest == nullptr || speed_of(at) <= speed_of(slowest)))
                slowest = at;
        }
        if (slowest == nullptr)
            return;
        http_connection_drop(slowest);
    }
}

static void set_part(struct http_connection *connection, struct http_body *body, bool is_last)
{
    connection->parts = (struct http_parts){
        .is_open = true, .is_last = is_last, .body = body, .position = connection->parts.position};
    // A server with larger replies, such as devchain, must be able to send two of them.
    size_t size_max = 2 * connection->core->options.reply_size_max;
    size_max = size_max > HTTP_UNSENT_MAX ? size_max : HTTP_UNSENT_MAX;
    close_slowest(connection->core, false, size_max);
    close_slowest(connection->core, true, 2 * size_max);
}

static ssize_t give_part(void *context, uint64_t position, char *out, size_t size)
{
    struct http_connection *connection = context;
    struct http_parts *parts = &connection->parts;
    parts->position = position;
    if (!parts->is_open)
        return MHD_CONTENT_READER_END_WITH_ERROR;
    size_t left = parts->body == nullptr ? 0 : parts->body->size - parts->sent;
    if (left > 0) {
        size_t given = left < size ? left : size;
        memcpy(out, parts->body->data + parts->sent, given);
        parts->sent += given;
        return (ssize_t)given;
    }
    if (parts->is_last)
        return MHD_CONTENT_READER_END_OF_STREAM;
    if (parts->body != nullptr)
        http_server_part_sent(connection->core->server, connection->request.ticket, true);
    http_body_unref(parts->body);
    parts->body = nullptr;
    if (!connection->is_suspended)
        http_connection_suspend(connection);
    return 0;
}

// HTTP/1.0, which nginx uses by default, has no chunks: only a reset tells a broken answer from a
// whole one. This makes the kernel send one if the process dies.
static void reset_at_close(const struct http_connection *connection, bool is_on)
{
    const struct linger linger = {.l_onoff = is_on, .l_linger = 0};
    (void)setsockopt(connection->descriptor, SOL_SOCKET, SO_LINGER, &linger, sizeof(linger));
}

struct MHD_Response *http_parts_begin(struct http_connection *connection, struct http_body *first,
                                      bool is_last)
{
    uint64_t size = is_last ? first->size : MHD_SIZE_UNKNOWN;
    reset_at_close(connection, true);
    set_part(connection, first, is_last);
    struct MHD_Response *response =
        MHD_create_response_from_callback(size, BLOCK_SIZE, give_part, connection, nullptr);
    // libmicrohttpd 0.9.75 sends a last chunk even for HEAD, and it passes for the next answer.
    if (response != nullptr && !is_last && connection->request.method == HTTP_HEAD)
        MHD_set_response_options(response, MHD_RF_HTTP_1_0_COMPATIBLE_STRICT, MHD_RO_END);
    return response;
}

void http_parts_add(struct http_core *core, uint64_t ticket, struct http_body *body, bool is_last)
{
    struct http_connection *connection = http_connection_find(core, ticket);
    if (connection == nullptr || !connection->parts.is_open) {
        http_body_unref(body);
    } else if (body == nullptr) {
        http_connection_drop(connection);
    } else {
        set_part(connection, body, is_last);
        http_connection_resume(connection);
    }
}

void http_parts_break(const struct http_connection *connection)
{
    if (connection->parts.is_open) // sends a reset; see connect(2) and reset_at_close
        (void)connect(connection->descriptor, &(struct sockaddr){.sa_family = AF_UNSPEC},
                      sizeof(struct sockaddr));
}

void http_parts_end(struct http_connection *connection)
{
    if (connection->parts.is_open)
        reset_at_close(connection, false);
    if (connection->parts.is_open && !connection->parts.is_last)
        http_server_part_sent(connection->core->server, connection->request.ticket, false);
    http_body_unref(connection->parts.body);
    connection->parts = (struct http_parts){.is_open = false};
}
