#include "node/mining/trial/proxy.h"

static void on_tried(void *context)
{
    net_loop_stop(context);
}

bool trial_proxy(const char *url, struct net_proxy_view *view)
{
    struct net_loop *loop = net_loop_new();
    *view = (struct net_proxy_view){NET_PROXY_DOWN, .reason = "the system lacks resources"};
    if (loop == nullptr)
        return false;
    net_proxy_set(loop, url);
    struct net_proxy_monitor *monitor = net_proxy_monitor_new(loop, nullptr, on_tried, loop);
    net_loop_run(loop);
    *view = net_loop_proxy(loop)->view;
    net_proxy_monitor_free(monitor);
    net_loop_free(loop);
    return view->state == NET_PROXY_UP;
}
