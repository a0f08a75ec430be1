// Compresses replies. It runs on the server's thread, so miners never wait for it.
#define ZLIB_CONST
#include <stdlib.h>
#include <zlib.h>
#include "node/base/memory.h"
#include "node/io/http/internal.h"

#define PLAIN_SIZE_MIN 200        // below it, the header field costs more than is saved
#define PLAIN_SIZE_MAX (1u << 20) // other clients of the server wait meanwhile
#define LEVEL          3          // the highest of zlib's fast levels
#define WITH_GZIP_HEAD 16
#define MEMORY_LEVEL   8 // zlib's default

// nullptr if the library lacks memory.
static struct http_body *compress_body(const struct http_body *plain)
{
    z_stream stream = {.next_in = plain->data, .avail_in = (uInt)plain->size};
    if (deflateInit2(&stream, LEVEL, Z_DEFLATED, MAX_WBITS + WITH_GZIP_HEAD, MEMORY_LEVEL,
                     Z_DEFAULT_STRATEGY) != Z_OK)
        return nullptr;
    stream.avail_out = (uInt)deflateBound(&stream, plain->size);
    uint8_t *out = memory_resize(nullptr, stream.avail_out, 1);
    stream.next_out = out;
    bool is_whole = deflate(&stream, Z_FINISH) == Z_STREAM_END;
    struct http_body *body = is_whole ? http_body_new(out, stream.total_out) : nullptr;
    deflateEnd(&stream);
    free(out);
    return body;
}

void http_gzip_reply(const struct http_request *request, struct http_reply *reply)
{
    struct http_body *plain = reply->body;
    if (!reply->may_compress || reply->status != 200 || plain->size < PLAIN_SIZE_MIN ||
        plain->size > PLAIN_SIZE_MAX)
        return;
    reply->varies = true;
    if (!http_list_has(request->fields[HTTP_ACCEPT_ENCODING], "gzip"))
        return;
    if (plain->gzip == nullptr)
        plain->gzip = compress_body(plain);
    if (plain->gzip == nullptr)
        return;
    reply->body = http_body_ref(plain->gzip);
    reply->is_gzip = true;
    http_body_unref(plain);
}
