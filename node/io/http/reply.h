// The reply to an HTTP request. Routes fill it; the server sends it.
#ifndef SHOAL_NODE_IO_HTTP_REPLY_H
#define SHOAL_NODE_IO_HTTP_REPLY_H

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"

#define HTTP_ETAG_SIZE       35 // a hash in quotes, and the terminating zero
#define HTTP_UPLOAD_KEY_SIZE 33
#define HTTP_VERSION_SIZE    13

// Bytes that many connections can send at the same time. Reference counted; threads may share them.
struct http_body {
    atomic_size_t references;
    size_t size;
    char etag[HTTP_ETAG_SIZE]; // strong: a hash of the bytes
    struct http_body *gzip;    // made when first needed, and only by the server's thread
    uint8_t data[] __attribute__((counted_by(size)));
};

// Copies the data. The caller owns the one reference.
struct http_body *http_body_new(const void *data, size_t size);
// Like http_body_new, but without an ETag, for a part of an answer.
struct http_body *http_body_new_part(const void *data, size_t size);
struct http_body *http_body_ref(struct http_body *body);
void http_body_unref(struct http_body *body); // accepts nullptr

// Texts must be literals: the server's thread reads them later.
struct http_reply {
    int status;               // default: 200
    const char *content_type; // default: "text/plain; charset=utf-8"
    // Becomes the body if `body` is nullptr; starts empty, with a size limit
    struct buffer *text;
    struct http_body *body;    // default: nullptr; the server takes over the reference
    const char *cache_control; // default: "no-store"
    bool has_etag;             // send the body's ETag and answer If-None-Match
    bool is_gzip;              // the body is compressed: send Content-Encoding and Vary
    bool varies;               // depends on Accept-Encoding, although this body is not compressed
    char set_cookie[256];      // "" for none, also in the fields below
    char allow[40];
    const char *location;
    const char *attachment; // Content-Disposition
    const char *challenge;  // WWW-Authenticate of a 401; default: "Bearer"
    int64_t retry_after_s;  // 0 for none
    size_t notes_count;     // Shoal-Notes: gaps and notes of the file in the body; 0 for none
    // Shoal-Version; "" for none
    char version[HTTP_VERSION_SIZE];
    // The server may gzip the body. Never set it if the body contains a secret. Miners and peers
    // choose other texts in the body, and the compressed size, which TLS does not hide, would show
    // how much of the secret they have guessed (BREACH).
    bool may_compress;
    // Lifetime in the cache: other clients without credentials get the same reply without a call of
    // the handler. 0: not cached
    int64_t good_ms;
    // A secret for an authorised client. For HTTP_UPLOAD_IDLE_MS, requests with it in their query
    // may have a body of HTTP_UPLOAD_PIECE_MAX. It replaces the secret of an earlier reply.
    char upload_key[HTTP_UPLOAD_KEY_SIZE];
    bool is_signed_in;     // the client is no visitor: its download is the last to be closed
    bool is_held;          // no answer yet: http_server_answer follows
    bool has_parts;        // the body is the first part: http_server_send_part follows
    bool is_stream;        // no body; messages follow by http_server_publish
    uint32_t stream_kinds; // one bit for each kind of message it receives
};

// The reason phrase, such as "Not Found".
const char *http_status_text(int status);
// Sets the defaults and empties `text`.
struct http_reply http_reply_init(struct buffer *text);
// Replaces the text by a problem (RFC 9457). `parameter` (may be nullptr) is the name of the wrong
// parameter; `detail` names the fault and the valid values. Always returns false.
bool http_reply_fail(struct http_reply *reply, int status, const char *parameter,
                     const char *detail);
extern const struct schema http_problem_schema;
// For a reply that contains a secret: it is not cached or compressed, and has no ETag.
void http_reply_keep_back(struct http_reply *reply);
// Turns reply->text into reply->body if there is no body yet.
void http_reply_finish(struct http_reply *reply);

#endif
