// Sends replies: their header fields with the security policy for browsers, and their body.
#include <assert.h>
#include <inttypes.h>
#include <microhttpd.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include "node/io/http/internal.h"

#define POLICY_SIZE (512 + HTTP_NAMES_MAX * HTTP_ORIGIN_SIZE)

// A problem for people, as an HTML page. `detail` must not contain markup.
static void write_problem_page(struct http_reply *reply, const char *path, const char *detail)
{
    const char *title = http_status_text(reply->status);
    reply->content_type = "text/html; charset=utf-8";
    write_format(reply->text,
                 "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
                 "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
                 "<meta name=\"color-scheme\" content=\"light dark\">\n<title>%s</title>\n"
                 "<link rel=\"stylesheet\" href=\"",
                 title);
    // A relative address, because a proxy may serve the pages below a path.
    for (const char *at = path; *at != '\0'; at++)
        write_text(reply->text, *at == '/' && at != path ? "../" : "");
    write_format(reply->text, "style.css\">\n<main>\n<h1>%s</h1>\n<p>%s</p>\n</main>\n", title,
                 detail);
}

static void add(struct MHD_Response *response, const char *name, const char *value)
{
    if (value != nullptr && value[0] != '\0')
        MHD_add_response_header(response, name, value);
}

void http_add_origin(const struct http_connection *connection, struct MHD_Response *response)
{
    const struct http_server_options *options = &connection->core->options;
    const char *origin = connection->request.fields[HTTP_ORIGIN];
    if (options->origins_count == 0)
        return;
    add(response, "vary", "origin");
    for (size_t i = 0; i < options->origins_count; i++) {
        if (strcasecmp(options->origins[i], origin) == 0)
            add(response, "access-control-allow-origin", origin);
    }
}

// The content security policy, with the sites that may embed pages.
static void add_policy(const struct http_server_options *options, const struct http_reply *reply,
                       struct MHD_Response *response)
{
    char text[POLICY_SIZE];
    struct buffer policy = buffer_init_fixed(text, sizeof(text));
    write_text(&policy, "default-src 'none'; ");
    if (strcmp(reply->content_type, "application/json") != 0) // JSON loads no resources
        write_text(&policy,
                   "script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; "
                   "font-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'none'; ");
    write_text(&policy, "frame-ancestors");
    for (size_t i = 0; i < options->origins_count; i++)
        write_format(&policy, " %s", options->origins[i]);
    write_text(&policy, options->origins_count == 0 ? " 'none'" : "");
    write_u8(&policy, 0);
    assert(!policy.failed);
    add(response, "content-security-policy", text);
    // X-Frame-Options cannot allow a particular site; browsers that know frame-ancestors ignore it.
    add(response, "x-frame-options", options->origins_count == 0 ? "DENY" : nullptr);
}

static void add_fields(const struct http_connection *connection, const struct http_reply *reply,
                       struct MHD_Response *response)
{
    char seconds[24] = "", notes[24] = "";
    if (reply->retry_after_s > 0)
        snprintf(seconds, sizeof(seconds), "%" PRId64, reply->retry_after_s);
    if (reply->notes_count > 0)
        snprintf(notes, sizeof(notes), "%zu", reply->notes_count);
    add(response, "content-type", reply->content_type);
    add(response, "cache-control", reply->cache_control);
    add(response, "etag", reply->has_etag ? reply->body->etag : nullptr);
    add(response, "content-encoding", reply->is_gzip && reply->status == 200 ? "gzip" : nullptr);
    add(response, "vary", reply->is_gzip || reply->varies ? "accept-encoding" : nullptr);
    add(response, "set-cookie", reply->set_cookie);
    add(response, "allow", reply->allow);
    add(response, "content-disposition", reply->attachment);
    add(response, "x-accel-buffering", reply->has_parts ? "no" : nullptr);
    add(response, "location", reply->location);
    add(response, "www-authenticate", reply->status == 401 ? reply->challenge : nullptr);
    add(response, "upgrade", reply->status == 426 ? "websocket" : nullptr);
    add(response, "sec-websocket-version", reply->status == 426 ? "13" : nullptr);
    add(response, "retry-after", seconds);
    add(response, "shoal-notes", notes);
    add(response, "shoal-version", reply->version);
    // Strict-Transport-Security is left out: it applies to all ports of a host name (RFC
    // 6797, 8.3), and other services of this machine may have no TLS.
    add_policy(&connection->core->options, reply, response);
    add(response, "x-content-type-options", "nosniff");
    add(response, "referrer-policy", "no-referrer");
    add(response, "cross-origin-opener-policy", "same-origin");
    add(response, "cross-origin-resource-policy", "same-origin");
    http_add_origin(connection, response);
}

bool http_answer(struct http_connection *connection, struct http_reply *reply)
{
    if (reply->is_stream)
        return http_stream_begin(connection, reply);
    http_gzip_reply(&connection->request, reply);
    const char *known = connection->request.fields[HTTP_IF_NONE_MATCH];
    if (reply->has_etag && reply->status == 200 && http_request_is_reading(&connection->request) &&
        (strcmp(known, "*") == 0 || strstr(known, reply->body->etag) != nullptr))
        reply->status = 304;
    // The library closes the connection if this takes too long
    http_connection_wait(connection, HTTP_SENDING, 0);
    connection->is_signed_in = reply->is_signed_in;
    struct http_body *body = reply->body;
    struct MHD_Response *response =
        reply->has_parts || body->size > HTTP_PIECE_SIZE
            ? http_parts_begin(connection, http_body_ref(body), !reply->has_parts)
            : MHD_create_response_from_buffer(body->size, body->data, MHD_RESPMEM_MUST_COPY);
    if (response != nullptr)
        add_fields(connection, reply, response);
    http_body_unref(body);
    reply->body = nullptr;
    if (response == nullptr)
        return false;
    bool is_queued =
        connection->state == HTTP_SENDING &&
        MHD_queue_response(connection->library, (unsigned)reply->status, response) == MHD_YES;
    MHD_destroy_response(response); // the library keeps its own reference
    return is_queued;
}

bool http_answer_problem(struct http_connection *connection, int status, const char *detail)
{
    struct http_reply reply = http_reply_init(&connection->core->text);
    reply.status = status;
    reply.retry_after_s = status == 429 ? 1 : 0;
    // A person who opens the URL in a browser gets a page; scripts accept any type.
    if (http_list_has(connection->request.fields[HTTP_ACCEPT], "text/html"))
        write_problem_page(&reply, connection->request.path, detail);
    else
        http_reply_fail(&reply, status, nullptr, detail);
    http_reply_finish(&reply);
    return http_answer(connection, &reply);
}
