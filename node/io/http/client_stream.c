#include "node/io/http/client_stream.h"
#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include "node/io/http/authorities.h"
#include "node/io/http/client_route.h"
#include "node/io/net/lane.h"
#include "node/io/net/uv_state.h"
#include "node/base/memory.h"

#define READS_MAX 64 // in one turn of the loop
#define GRACE_MS  1000

// The libcurl handle of a stream. The lane's thread owns this struct while it connects.
struct stream_dial {
    CURL *easy;
    struct client_route route;
    int64_t timeout_ms;
    CURLcode result;
    char detail[CURL_ERROR_SIZE];
};

struct client_stream {
    struct net_loop *loop;
    struct client_stream_events events;
    void *context;
    struct net_lane *lane;    // nullptr after connecting
    struct stream_dial *dial; // nullptr while connecting
    uv_poll_t poll;
    curl_socket_t descriptor;
    bool is_polling;
    bool is_closed; // by the owner
    size_t unsent_size;
    // OpenSSL requires the same memory when a write is repeated, so this is not a growing buffer.
    uint8_t unsent[CLIENT_STREAM_UNSENT_MAX];
};

static void free_dial(void *data)
{
    struct stream_dial *dial = data;
    if (dial == nullptr)
        return;
    curl_easy_cleanup(dial->easy);
    explicit_bzero(&dial->route, sizeof(dial->route));
    free(dial);
    curl_global_cleanup();
}

static bool set_options(struct stream_dial *dial, struct net_loop *loop,
                        const struct client_stream_options *options)
{
    CURL *easy = dial->easy;
    char url[320];
    bool is_ipv6 = strchr(options->host, ':') != nullptr;
    authorities_use_on_thread(easy);
    // With CONNECT_ONLY, libcurl sends no request.
    snprintf(url, sizeof(url), "%s://%s%.256s%s:%u", options->is_encrypted ? "https" : "http",
             is_ipv6 ? "[" : "", options->host, is_ipv6 ? "]" : "", (unsigned)options->port);
    client_route_find(loop, NET_PARTY_STRANGER, url, &dial->route);
    dial->timeout_ms = client_route_limit_ms(&dial->route, options->timeout_ms);
    return curl_easy_setopt(easy, CURLOPT_URL, url) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_CONNECT_ONLY, 1L) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, dial->detail) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https") == CURLE_OK &&
           client_route_apply(&dial->route, easy) &&
           curl_easy_setopt(easy, CURLOPT_SSL_ENABLE_ALPN, 0L) == CURLE_OK && // it is not HTTP
           curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, (long)dial->timeout_ms) == CURLE_OK;
}

static struct stream_dial *dial_new(struct net_loop *loop,
                                    const struct client_stream_options *options)
{
    struct stream_dial *dial = memory_new(1, sizeof(*dial));
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) {
        free(dial);
        return nullptr;
    }
    dial->easy = curl_easy_init();
    if (dial->easy != nullptr && set_options(dial, loop, options))
        return dial;
    free_dial(dial);
    return nullptr;
}

static void run(void *data, struct net_call *)
{
    struct stream_dial *dial = data;
    dial->result = curl_easy_perform(dial->easy);
    (void)client_route_explain(&dial->route, dial->easy, (int)dial->result, dial->detail,
                               sizeof(dial->detail));
    if (dial->result == CURLE_PEER_FAILED_VERIFICATION)
        authorities_advise(nullptr, dial->easy, dial->detail, sizeof(dial->detail));
}

static const char *error_text(const struct stream_dial *dial, CURLcode code)
{
    return dial->detail[0] != '\0' ? dial->detail : curl_easy_strerror(code);
}

static void watch(struct client_stream *stream);

static void end(struct client_stream *stream, const char *reason)
{
    uv_poll_stop(&stream->poll);
    stream->events.closed(stream->context, reason);
}

// libcurl and OpenSSL may hold bytes that they have read already: reads until there are none.
static void receive(struct client_stream *stream)
{
    for (unsigned i = 0; i < READS_MAX && !stream->is_closed; i++) {
        uint8_t *bytes = stream->loop->read_buffer;
        size_t size = 0;
        CURLcode code = curl_easy_recv(stream->dial->easy, bytes, NET_READ_SIZE, &size);
        if (code == CURLE_AGAIN)
            return;
        if (code != CURLE_OK || size == 0) {
            end(stream, code == CURLE_OK ? "closed by the server" : error_text(stream->dial, code));
            return;
        }
        stream->events.received(stream->context, bytes, size);
    }
}

static void flush(struct client_stream *stream)
{
    size_t done = 0;
    CURLcode code = CURLE_OK;
    while (done < stream->unsent_size && code == CURLE_OK) {
        size_t sent = 0;
        code = curl_easy_send(stream->dial->easy, stream->unsent + done, stream->unsent_size - done,
                              &sent);
        done += sent;
    }
    memmove(stream->unsent, stream->unsent + done, stream->unsent_size - done);
    stream->unsent_size -= done;
    if (code != CURLE_OK && code != CURLE_AGAIN)
        shutdown(stream->descriptor, SHUT_RDWR); // the next read reports the end
}

static void on_poll(uv_poll_t *poll, int status, int events)
{
    struct client_stream *stream = poll->data;
    if ((events & UV_WRITABLE) != 0)
        flush(stream);
    if (status < 0 || (events & UV_READABLE) != 0)
        receive(stream);
    if (!stream->is_closed && uv_is_active((uv_handle_t *)poll))
        watch(stream);
}

static void watch(struct client_stream *stream)
{
    uv_poll_start(&stream->poll, UV_READABLE | (stream->unsent_size > 0 ? UV_WRITABLE : 0),
                  on_poll);
}

void client_stream_write(struct client_stream *stream, const void *data, size_t size)
{
    if (!stream->is_polling || !uv_is_active((uv_handle_t *)&stream->poll))
        return;
    if (size > sizeof(stream->unsent) - stream->unsent_size) {
        shutdown(stream->descriptor, SHUT_RDWR);
        return;
    }
    memcpy(stream->unsent + stream->unsent_size, data, size);
    stream->unsent_size += size;
    flush(stream);
    watch(stream);
}

static void done(void *context, void *data)
{
    struct client_stream *stream = context;
    struct stream_dial *dial = data;
    (void)net_lane_free(stream->lane, 0); // so that an open stream has no thread
    stream->lane = nullptr;
    if (dial == nullptr) {
        stream->events.closed(stream->context, "no connection in time");
        return;
    }
    stream->dial = dial;
    bool is_open =
        dial->result == CURLE_OK &&
        curl_easy_getinfo(dial->easy, CURLINFO_ACTIVESOCKET, &stream->descriptor) == CURLE_OK &&
        uv_poll_init_socket(&stream->loop->uv, &stream->poll, stream->descriptor) == 0;
    if (!is_open) {
        stream->events.closed(stream->context, error_text(dial, dial->result));
        return;
    }
    stream->poll.data = stream;
    stream->is_polling = true;
    watch(stream);
    stream->events.connected(stream->context);
}

struct client_stream *client_stream_open(struct net_loop *loop,
                                         const struct client_stream_options *options,
                                         const struct client_stream_events *events, void *context)
{
    struct client_stream *stream = memory_new(1, sizeof(*stream));
    stream->loop = loop;
    stream->events = *events;
    stream->context = context;
    stream->lane = net_lane_new(&(struct net_lane_options){.loop = loop, .load_max = 1});
    struct stream_dial *dial = dial_new(loop, options);
    int64_t timeout_ms = dial != nullptr ? dial->timeout_ms : 0;
    const struct net_task task = {.run = run,
                                  .done = done,
                                  .free_data = free_dial,
                                  .context = stream,
                                  .data = dial,
                                  // Reached only if a resolver blocks longer than libcurl allows.
                                  .limit_ms = timeout_ms + GRACE_MS};
    if (dial != nullptr && net_lane_submit(stream->lane, &task))
        return stream;
    free_dial(dial);
    client_stream_close(stream);
    return nullptr;
}

static void free_stream(struct client_stream *stream)
{
    free_dial(stream->dial);
    free(stream);
}

static void on_poll_closed(uv_handle_t *handle)
{
    free_stream(handle->data);
}

void client_stream_close(struct client_stream *stream)
{
    if (stream == nullptr)
        return;
    stream->is_closed = true;
    (void)net_lane_free(stream->lane, 0);
    if (stream->is_polling)
        uv_close((uv_handle_t *)&stream->poll, on_poll_closed);
    else
        free_stream(stream);
}
