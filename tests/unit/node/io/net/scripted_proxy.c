#include "tests/unit/node/io/net/scripted_proxy.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "tests/support/test_loop.h"

#define LIMIT_MS 600000 // tests with a simulated clock wait for several time limits

static void send_more(void *context, struct now now)
{
    struct scripted_proxy *proxy = context;
    size_t size = proxy->is_slow ? 1 : proxy->unsent.size;
    if (proxy->connection == nullptr)
        return;
    net_connection_write(proxy->connection, proxy->unsent.data, size);
    proxy->unsent = (struct bytes_view){proxy->unsent.data + size, proxy->unsent.size - size};
    if (proxy->unsent.size > 0)
        net_timer_start(proxy->timer, mono_after(now.mono, 1));
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct scripted_proxy *proxy = context;
    size_t n = proxy->messages_count;
    if (connection != proxy->connection || n == SCRIPT_STEPS_MAX)
        return;
    proxy->messages_count++;
    size_t room = sizeof(proxy->messages[n].bytes);
    proxy->messages[n].size = size < room ? size : room;
    memcpy(proxy->messages[n].bytes, data, proxy->messages[n].size);
    if (proxy->script.answers[n].data == nullptr)
        return;
    proxy->unsent = proxy->script.answers[n];
    if (proxy->unsent.size > 0)
        send_more(proxy, net_loop_now(proxy->loop));
    else
        net_connection_close(connection);
}

static void on_closed(void *context, struct net_connection *connection, const char *)
{
    struct scripted_proxy *proxy = context;
    if (connection == proxy->connection)
        proxy->connection = nullptr;
}

static void on_accepted(void *context, struct net_connection *connection)
{
    static const struct net_connection_events events = {.received = on_received,
                                                        .closed = on_closed};
    struct scripted_proxy *proxy = context;
    net_timer_stop(proxy->timer);
    proxy->connections_count++;
    proxy->connection = connection;
    proxy->messages_count = 0;
    net_connection_begin(connection, &events, proxy);
}

int scripted_proxy_set_up(void **state)
{
    struct error error;
    struct scripted_proxy *proxy = memory_new(1, sizeof(*proxy));
    proxy->loop = test_loop_new(LIMIT_MS);
    proxy->log = log_new_silent();
    proxy->timer = net_timer_new(proxy->loop, send_more, proxy);
    const struct net_listen_options options = {
        .address = "127.0.0.1:0", .accepted = on_accepted, .context = proxy, .log = proxy->log};
    proxy->listener = net_listener_open(proxy->loop, &options, &error);
    *state = proxy;
    if (proxy->listener == nullptr)
        return 1;
    proxy->port = net_listener_port(proxy->listener);
    return 0;
}

int scripted_proxy_tear_down(void **state)
{
    struct scripted_proxy *proxy = *state;
    scripted_proxy_stop(proxy);
    net_timer_free(proxy->timer);
    test_loop_free(proxy->loop);
    log_free(proxy->log);
    free(proxy);
    return 0;
}

void scripted_proxy_use(struct scripted_proxy *proxy, const char *start)
{
    char url[128];
    snprintf(url, sizeof(url), "%s:%u", start, (unsigned)proxy->port);
    net_proxy_set(proxy->loop, url);
}

void scripted_proxy_stop(struct scripted_proxy *proxy)
{
    if (proxy->listener != nullptr)
        net_listener_close(proxy->listener);
    proxy->listener = nullptr;
}
