// Replies: their body, their header fields with the security policy for browsers, and problems.
#include "node/io/http/http_reply.h"
#include <assert.h>
#include <inttypes.h>
#include <microhttpd.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/hex.h"
#include "node/base/json.h"
#include "node/base/memory.h"
#include "node/io/http/http_internal.h"

#define POLICY_SIZE (512 + HTTP_NAMES_MAX * HTTP_ORIGIN_SIZE)

struct http_body *http_body_new(const void *data, size_t size)
{
    struct http_body *body = memory_resize(NULL, 1, sizeof(*body) + size);
    uint8_t hash[16];
    atomic_init(&body->references, 1);
    body->size = size;
    if (size > 0)
        memcpy(body->data, data, size);
    crypto_generichash(hash, sizeof(hash), body->data, size, NULL, 0);
    body->etag[0] = '"';
    hex_encode(hash, sizeof(hash), body->etag + 1);
    body->etag[HTTP_ETAG_SIZE - 2] = '"';
    body->etag[HTTP_ETAG_SIZE - 1] = '\0';
    return body;
}

struct http_body *http_body_ref(struct http_body *body)
{
    atomic_fetch_add_explicit(&body->references, 1, memory_order_relaxed);
    return body;
}

void http_body_unref(struct http_body *body)
{
    if (body == NULL)
        return;
    if (atomic_fetch_sub_explicit(&body->references, 1, memory_order_acq_rel) == 1)
        free(body);
}

void http_reply_init(struct http_reply *reply, struct buffer *text)
{
    buffer_reset(text);
    *reply = (struct http_reply){
        .status = 200,
        .content_type = "text/plain; charset=utf-8",
        .cache_control = "no-store",
        .challenge = "Bearer",
        .text = text,
    };
}

void http_reply_keep_back(struct http_reply *reply)
{
    reply->cache_control = "no-store";
    reply->has_etag = false;
}

void http_reply_finish(struct http_reply *reply)
{
    if (reply->body != NULL)
        return;
    if (reply->text->failed) {
        buffer_reset(reply->text);
        reply->status = 500;
        reply->has_etag = false;
        reply->content_type = "text/plain; charset=utf-8";
        write_text(reply->text, "The reply is too large.\n");
    }
    reply->body = http_body_new(reply->text->data, reply->text->size);
    // Free the memory of a large answer; small ones do not need it.
    if (reply->text->capacity > HTTP_PIECE_SIZE)
        buffer_clear(reply->text);
}

struct status_name {
    int status;
    const char *text;
};

static const struct status_name names[] = {
    {101, "Switching Protocols"},
    {200, "OK"},
    {201, "Created"},
    {202, "Accepted"},
    {204, "No Content"},
    {303, "See Other"},
    {304, "Not Modified"},
    {400, "Bad Request"},
    {401, "Unauthorized"},
    {403, "Forbidden"},
    {404, "Not Found"},
    {405, "Method Not Allowed"},
    {406, "Not Acceptable"},
    {409, "Conflict"},
    {411, "Length Required"},
    {413, "Content Too Large"},
    {414, "URI Too Long"},
    {415, "Unsupported Media Type"},
    {417, "Expectation Failed"},
    {421, "Misdirected Request"},
    {422, "Unprocessable Content"},
    {426, "Upgrade Required"},
    {429, "Too Many Requests"},
    {431, "Request Header Fields Too Large"},
    {500, "Internal Server Error"},
    {501, "Not Implemented"},
    {503, "Service Unavailable"},
    {504, "Gateway Timeout"},
    {505, "HTTP Version Not Supported"},
};

static const char *status_text(int status)
{
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (names[i].status == status)
            return names[i].text;
    }
    return "Unknown";
}

bool http_reply_fail(struct http_reply *reply, int status, const char *parameter,
                     const char *detail)
{
    struct json_writer writer;
    reply->status = status;
    reply->content_type = "application/problem+json";
    http_reply_keep_back(reply);
    buffer_reset(reply->text);
    json_writer_init(&writer, reply->text);
    json_begin_object(&writer, NULL);
    json_write_text(&writer, "type", "about:blank");
    json_write_text(&writer, "title", status_text(status));
    json_write_i64(&writer, "status", status);
    json_write_text(&writer, "detail", detail);
    if (parameter != NULL)
        json_write_text(&writer, "parameter", parameter);
    json_end_object(&writer);
    return false;
}

// The same for people, as an HTML page. `detail` must not contain markup.
static void write_problem_page(struct http_reply *reply, const char *detail)
{
    const char *title = status_text(reply->status);
    reply->content_type = "text/html; charset=utf-8";
    write_format(reply->text,
                 "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
                 "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
                 "<meta name=\"color-scheme\" content=\"light dark\">\n<title>%s</title>\n"
                 "<link rel=\"stylesheet\" href=\"/style.css\">\n"
                 "<main>\n<h1>%s</h1>\n<p>%s</p>\n</main>\n",
                 title, title, detail);
}

static void add(struct MHD_Response *response, const char *name, const char *value)
{
    if (value != NULL && value[0] != '\0')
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
static void add_policy(const struct http_server_options *options, struct MHD_Response *response)
{
    char text[POLICY_SIZE];
    struct buffer policy;
    buffer_init_fixed(&policy, text, sizeof(text));
    write_text(&policy,
               "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
               "img-src 'self'; font-src 'self'; manifest-src 'self'; base-uri 'none'; "
               "form-action 'none'; frame-ancestors");
    for (size_t i = 0; i < options->origins_count; i++)
        write_format(&policy, " %s", options->origins[i]);
    write_text(&policy, options->origins_count == 0 ? " 'none'" : "");
    write_u8(&policy, 0);
    assert(!policy.failed);
    add(response, "content-security-policy", text);
    // Has no form that names a site; browsers that know frame-ancestors ignore it.
    add(response, "x-frame-options", options->origins_count == 0 ? "DENY" : NULL);
}

static void add_fields(const struct http_connection *connection, const struct http_reply *reply,
                       struct MHD_Response *response)
{
    char seconds[24] = "";
    if (reply->retry_after_s > 0)
        snprintf(seconds, sizeof(seconds), "%" PRId64, reply->retry_after_s);
    add(response, "content-type", reply->content_type);
    add(response, "cache-control", reply->cache_control);
    add(response, "etag", reply->has_etag ? reply->body->etag : NULL);
    add(response, "content-encoding", reply->is_gzip && reply->status == 200 ? "gzip" : NULL);
    add(response, "vary", reply->is_gzip || reply->varies ? "accept-encoding" : NULL);
    add(response, "set-cookie", reply->set_cookie);
    add(response, "allow", reply->allow);
    add(response, "location", reply->location);
    add(response, "www-authenticate", reply->status == 401 ? reply->challenge : NULL);
    add(response, "upgrade", reply->status == 426 ? "websocket" : NULL);
    add(response, "sec-websocket-version", reply->status == 426 ? "13" : NULL);
    add(response, "retry-after", seconds);
    // Strict-Transport-Security is left out: it applies to all ports of a host name (RFC
    // 6797, 8.3), and other services of this machine may have no TLS.
    add_policy(&connection->core->options, response);
    add(response, "x-content-type-options", "nosniff");
    add(response, "referrer-policy", "no-referrer");
    add(response, "cross-origin-opener-policy", "same-origin");
    add(response, "cross-origin-resource-policy", "same-origin");
    http_add_origin(connection, response);
}

static void forget_body(void *context)
{
    http_body_unref(context);
}

bool http_answer(struct http_connection *connection, struct http_reply *reply)
{
    if (reply->is_stream)
        return http_stream_begin(connection, reply);
    const char *known = connection->request.fields[HTTP_IF_NONE_MATCH];
    if (reply->has_etag && reply->status == 200 && http_request_is_reading(&connection->request) &&
        (strcmp(known, "*") == 0 || strstr(known, reply->body->etag) != NULL))
        reply->status = 304;
    struct MHD_Response *response = MHD_create_response_from_buffer_with_free_callback_cls(
        reply->body->size, reply->body->data, forget_body, reply->body);
    if (response == NULL) {
        http_body_unref(reply->body);
        return false;
    }
    add_fields(connection, reply, response);
    reply->body = NULL;
    // The library closes the connection if this takes too long
    http_connection_wait(connection, HTTP_SENDING, 0);
    bool is_queued =
        MHD_queue_response(connection->library, (unsigned)reply->status, response) == MHD_YES;
    MHD_destroy_response(response); // the library keeps its own reference
    return is_queued;
}

bool http_answer_problem(struct http_connection *connection, int status, const char *detail)
{
    struct http_reply reply;
    http_reply_init(&reply, &connection->core->text);
    reply.status = status;
    reply.retry_after_s = status == 429 ? 1 : 0;
    // A person who opens the URL in a browser gets a page; scripts accept any type.
    if (http_list_has(connection->request.fields[HTTP_ACCEPT], "text/html"))
        write_problem_page(&reply, detail);
    else
        http_reply_fail(&reply, status, NULL, detail);
    http_reply_finish(&reply);
    return http_answer(connection, &reply);
}
