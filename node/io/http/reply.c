#include "node/io/http/reply.h"
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/schema/sink.h"
#include "node/base/memory.h"

#define TEXT_KEPT_MAX 65536 // memory that a text keeps for the next reply

struct http_body *http_body_new_part(const void *data, size_t size)
{
    struct http_body *body = memory_resize(nullptr, 1, sizeof(*body) + size);
    atomic_init(&body->references, 1);
    body->size = size;
    body->gzip = nullptr;
    if (size > 0)
        memcpy(body->data, data, size);
    body->etag[0] = '\0';
    return body;
}

struct http_body *http_body_new(const void *data, size_t size)
{
    struct http_body *body = http_body_new_part(data, size);
    uint8_t hash[16];
    crypto_generichash(hash, sizeof(hash), body->data, size, nullptr, 0);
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
    while (body != nullptr &&
           atomic_fetch_sub_explicit(&body->references, 1, memory_order_acq_rel) == 1) {
        struct http_body *gzip = body->gzip;
        free(body);
        body = gzip;
    }
}

struct http_reply http_reply_init(struct buffer *text)
{
    buffer_reset(text);
    return (struct http_reply){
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
    reply->may_compress = false;
}

void http_reply_finish(struct http_reply *reply)
{
    if (reply->body != nullptr)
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
    if (reply->text->capacity > TEXT_KEPT_MAX)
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

const char *http_status_text(int status)
{
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (names[i].status == status)
            return names[i].text;
    }
    return "Unknown";
}

struct problem_row {
    const char *type, *title, *detail, *parameter;
    int status;
};

static const struct column problem_columns[] = {
    COLUMN("type", problem_row, type, TEXT,
           "Always \"about:blank\": the status says which problem it is."),
    COLUMN("title", problem_row, title, TEXT, "Name of the HTTP status."),
    COLUMN("status", problem_row, status, INTEGER, "HTTP status."),
    COLUMN("detail", problem_row, detail, TEXT, "The problem, with the value, and a valid one."),
    COLUMN("parameter", problem_row, parameter, TEXT,
           "Name of the wrong parameter; missing if there is none.", .omit = IF_UNSET),
};
const struct schema http_problem_schema = SCHEMA(problem_row, problem_columns, .name = "Problem",
                                                 .doc = "Why a request failed (RFC 9457).");

bool http_reply_fail(struct http_reply *reply, int status, const char *parameter,
                     const char *detail)
{
    reply->status = status;
    reply->content_type = "application/problem+json";
    http_reply_keep_back(reply);
    buffer_reset(reply->text);
    struct json_writer writer = json_begin_document(reply->text);
    struct sink sink = sink_make(&sink_json, &writer, &http_problem_schema, nullptr);
    struct problem_row row = {"about:blank", http_status_text(status), detail, parameter, status};
    SINK_PUT(&sink, &row);
    json_end_object(&writer);
    return false;
}
