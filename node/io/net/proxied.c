// Connections passed on by a load balancer. The listener's owner gets them after their PROXY header
// has been read.
#include <stdlib.h>
#include <string.h>
#include "node/io/net/uv_state.h"
#include "node/io/net/proxy_header.h"
#include "node/base/memory.h"

#define PATIENCE_MS 10000

struct proxied {
    struct net_connection *connection;
    struct net_timer *patience;
    size_t size;        // of all received bytes
    size_t header_size; // 0: unknown
    uint8_t start[PROXY_HEADER_START_SIZE];
};

static void free_proxied(struct proxied *proxied)
{
    net_timer_free(proxied->patience);
    free(proxied);
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    free_proxied(context);
}

static void on_patience_over(void *context, struct now)
{
    const struct proxied *proxied = context;
    net_connection_reset(proxied->connection);
}

// False if the start of the header is incomplete or invalid.
static bool read_start(struct proxied *proxied, const uint8_t *data, size_t size)
{
    struct net_connection *connection = proxied->connection;
    size_t before = proxied->size - size;
    size_t room = sizeof(proxied->start) - before;
    size_t taken = size < room ? size : room;
    memcpy(proxied->start + before, data, taken);
    enum proxy_header_result result =
        proxy_header_read(proxied->start, before + taken, &connection->peer, &proxied->header_size);
    if (result != PROXY_HEADER_OK && result != PROXY_HEADER_SHORT)
        net_listener_refuse_source(connection, proxy_header_result_text(result));
    return result == PROXY_HEADER_OK;
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct proxied *proxied = context;
    proxied->size += size;
    if (proxied->header_size == 0 && !read_start(proxied, data, size))
        return;
    if (proxied->size < proxied->header_size)
        return;
    size_t remainder = proxied->size - proxied->header_size;
    free_proxied(proxied);
    // Pass the connection on as if it had just been accepted, then the bytes after the header.
    net_connection_pause(connection, true);
    connection->events = nullptr;
    connection->context = nullptr;
    net_listener_hand_on(connection);
    if (remainder > 0 && connection->state == CONNECTION_OPEN)
        connection->events->received(connection->context, connection, data + size - remainder,
                                     remainder);
}

void net_proxied_begin(struct net_connection *connection)
{
    static const struct net_connection_events events = {.received = on_received,
                                                        .closed = on_closed};
    struct proxied *proxied = memory_new(1, sizeof(*proxied));
    struct net_timer *patience = net_timer_new(connection->loop, on_patience_over, proxied);
    proxied->connection = connection;
    proxied->patience = patience;
    net_timer_start(patience, mono_after(net_loop_now(connection->loop).mono, PATIENCE_MS));
    net_connection_begin(connection, &events, proxied);
}
