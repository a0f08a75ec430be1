// node/io/http/client_stream.h over a plain connection, also if it is to be encrypted.
#include "node/io/http/client_stream.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "tests/world/io/internal.h"

struct client_stream {
    struct net_connection *connection; // nullptr after its end
    struct client_stream_events events;
    void *context;
    const char *failure; // why its host has no address; nullptr: it has one
    bool is_closed;      // by the owner; it is freed at the end of the connection
};

static void on_connected(void *context, struct net_connection *)
{
    struct client_stream *stream = context;
    stream->events.connected(stream->context);
}

static void on_received(void *context, struct net_connection *, const uint8_t *data, size_t size)
{
    struct client_stream *stream = context;
    stream->events.received(stream->context, data, size);
}

static void on_closed(void *context, struct net_connection *, const char *reason)
{
    struct client_stream *stream = context;
    stream->connection = nullptr;
    if (stream->is_closed)
        free(stream);
    else
        stream->events.closed(stream->context,
                              stream->failure != nullptr ? stream->failure : reason);
}

struct client_stream *client_stream_open(struct net_loop *loop,
                                         const struct client_stream_options *options,
                                         const struct client_stream_events *events, void *context)
{
    static const struct net_connection_events own_events = {
        .connected = on_connected, .received = on_received, .closed = on_closed};
    struct client_stream *stream = memory_new(1, sizeof(*stream));
    struct ip address;
    char ip[IP_TEXT_SIZE] = "";
    *stream = (struct client_stream){.events = *events, .context = context};
    bool has_proxy = net_proxy_is_set(loop);
    if (net_proxy_is_lacking(loop, options->host))
        stream->failure = PROXY_ONION;
    else if (!has_proxy && !network_resolve(loop->host, options->host, &address))
        stream->failure = "host name not found";
    else if (!has_proxy)
        ip_to_text(&address, ip);
    const struct net_connect_options connect = {.host = has_proxy ? options->host : ip,
                                                .port = options->port,
                                                .timeout_ms = options->timeout_ms,
                                                .send_bytes_max = CLIENT_STREAM_UNSENT_MAX};
    stream->connection = net_connect(loop, &connect, &own_events, stream);
    return stream;
}

void client_stream_write(struct client_stream *stream, const void *data, size_t size)
{
    if (stream->connection != nullptr)
        net_connection_write(stream->connection, data, size);
}

void client_stream_close(struct client_stream *stream)
{
    if (stream == nullptr || stream->connection == nullptr) {
        free(stream);
        return;
    }
    stream->is_closed = true;
    net_connection_close(stream->connection);
}
