// Tests the proxy while the node opens no other connection through it, so that its state is also
// known on a node that has all its peers, or none to dial.
#include "node/io/net/dial.h"
#include <stdlib.h>
#include "node/base/memory.h"

#define CHECK_MS 10000

struct net_proxy_monitor {
    struct net_loop *loop;
    struct net_timer *timer;           // nullptr after net_proxy_monitor_free
    struct net_connection *connection; // of the running handshake; its end may free the monitor
    void (*tried)(void *context);
    void *context;
};

static void on_connected(void *, struct net_connection *connection)
{
    net_connection_close(connection);
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    struct net_proxy_monitor *monitor = context;
    monitor->connection = nullptr;
    if (monitor->timer == nullptr) {
        free(monitor);
        return;
    }
    net_timer_start(monitor->timer, mono_after(net_loop_now(monitor->loop).mono, CHECK_MS));
    if (monitor->tried != nullptr)
        monitor->tried(monitor->context);
}

static void on_timer(void *context, struct now now)
{
    static const struct net_connection_events events = {.connected = on_connected,
                                                        .closed = on_closed};
    struct net_proxy_monitor *monitor = context;
    const struct net_proxy *proxy = net_loop_proxy(monitor->loop);
    struct mono_time due = mono_after(proxy->tried_at, CHECK_MS);
    if (proxy->view.state != NET_PROXY_UNTRIED && !mono_is_due(due, now))
        net_timer_start(monitor->timer, due);
    else
        monitor->connection = net_proxy_dial(
            monitor->loop, &(struct net_connect_options){.host = ""}, &events, monitor);
}

struct net_proxy_monitor *net_proxy_monitor_new(struct net_loop *loop, struct log *log,
                                                void (*tried)(void *context), void *context)
{
    if (!net_proxy_is_set(loop))
        return nullptr;
    struct net_proxy_monitor *monitor = memory_new(1, sizeof(*monitor));
    *monitor = (struct net_proxy_monitor){.loop = loop,
                                          .timer = net_timer_new(loop, on_timer, monitor),
                                          .tried = tried,
                                          .context = context};
    net_loop_proxy(loop)->log = log;
    net_timer_start(monitor->timer, net_loop_now(loop).mono);
    return monitor;
}

void net_proxy_monitor_free(struct net_proxy_monitor *monitor)
{
    if (monitor == nullptr)
        return;
    net_loop_proxy(monitor->loop)->log = nullptr;
    net_timer_free(monitor->timer);
    monitor->timer = nullptr;
    if (monitor->connection != nullptr)
        net_connection_reset(monitor->connection);
    else
        free(monitor);
}
