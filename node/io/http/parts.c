// Answers of the HTTP server that are too large for memory. The owner supplies a part when the one
// before is sent. With chunked encoding, a client notices if the answer breaks off.
#include <microhttpd.h>
#include <string.h>
#include "node/io/http/internal.h"

static ssize_t give_part(void *context, uint64_t position, char *out, size_t size)
{
    struct http_connection *connection = context;
    struct http_parts *parts = &connection->parts;
    (void)position;
    if (!parts->is_open)
        return MHD_CONTENT_READER_END_WITH_ERROR;
    size_t left = parts->body == NULL ? 0 : parts->body->size - parts->sent;
    if (left > 0) {
        size_t given = left < size ? left : size;
        memcpy(out, parts->body->data + parts->sent, given);
        parts->sent += given;
        return (ssize_t)given;
    }
    if (parts->is_last)
        return MHD_CONTENT_READER_END_OF_STREAM;
    if (parts->body != NULL)
        http_server_part_sent(connection->core->server, connection->request.ticket, true);
    http_body_unref(parts->body);
    parts->body = NULL;
    if (!connection->is_suspended)
        http_connection_suspend(connection);
    return 0;
}

struct MHD_Response *http_parts_begin(struct http_connection *connection, struct http_body *first)
{
    connection->parts = (struct http_parts){.is_open = true, .body = first};
    return MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, HTTP_PIECE_SIZE, give_part,
                                             connection, NULL);
}

void http_parts_add(struct http_core *core, uint64_t ticket, struct http_body *body, bool is_last)
{
    struct http_connection *connection = http_connection_find(core, ticket);
    if (connection == NULL || !connection->parts.is_open) {
        http_body_unref(body);
    } else if (body == NULL) {
        http_connection_drop(connection);
    } else {
        connection->parts = (struct http_parts){.is_open = true, .body = body, .is_last = is_last};
        http_connection_resume(connection);
    }
}

void http_parts_end(struct http_connection *connection)
{
    if (connection->parts.is_open && !connection->parts.is_last)
        http_server_part_sent(connection->core->server, connection->request.ticket, false);
    http_body_unref(connection->parts.body);
    connection->parts = (struct http_parts){.is_open = false};
}
