// Tries the proxy while no other connection does, so that its state is also known on a node that
// has all its peers, or none to dial.
#include "node/io/net/dial.h"
#include <stdlib.h>
#include "node/base/memory.h"

#define CHECK_MS 10000

struct net_proxy_watch {
    struct net_loop *loop;
    struct net_timer *timer;           // NULL after net_proxy_watch_free
    struct net_connection *connection; // of the running handshake; its end may free the watch
    void (*tried)(void *context);
    void *context;
};

static void on_connected(void *context, struct net_connection *connection)
{
    (void)context;
    net_connection_close(connection);
}

static void on_closed(void *context, struct net_connection *connection, const char *reason)
{
    struct net_proxy_watch *watch = context;
    (void)connection;
    (void)reason;
    watch->connection = NULL;
    if (watch->timer == NULL) {
        free(watch);
        return;
    }
    net_timer_start(watch->timer, mono_after(net_loop_now(watch->loop).mono, CHECK_MS));
    if (watch->tried != NULL)
        watch->tried(watch->context);
}

static void on_timer(void *context, struct now now)
{
    static const struct net_connection_events events = {.connected = on_connected,
                                                        .closed = on_closed};
    struct net_proxy_watch *watch = context;
    const struct net_proxy *proxy = net_loop_proxy(watch->loop);
    struct mono_time due = mono_after(proxy->tried_at, CHECK_MS);
    if (proxy->view.state != NET_PROXY_UNTRIED && !mono_is_due(due, now))
        net_timer_start(watch->timer, due);
    else
        watch->connection =
            net_proxy_dial(watch->loop, &(struct net_connect_options){.host = ""}, &events, watch);
}

struct net_proxy_watch *net_proxy_watch_new(struct net_loop *loop, struct log *log,
                                            void (*tried)(void *context), void *context)
{
    if (!net_proxy_is_set(loop))
        return NULL;
    struct net_proxy_watch *watch = memory_new(1, sizeof(*watch));
    *watch = (struct net_proxy_watch){.loop = loop,
                                      .timer = net_timer_new(loop, on_timer, watch),
                                      .tried = tried,
                                      .context = context};
    net_loop_proxy(loop)->log = log;
    net_timer_start(watch->timer, net_loop_now(loop).mono);
    return watch;
}

void net_proxy_watch_free(struct net_proxy_watch *watch)
{
    if (watch == NULL)
        return;
    net_loop_proxy(watch->loop)->log = NULL;
    net_timer_free(watch->timer);
    watch->timer = NULL;
    if (watch->connection != NULL)
        net_connection_reset(watch->connection);
    else
        free(watch);
}
