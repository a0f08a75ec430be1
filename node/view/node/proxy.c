#include "node/view/node/proxy.h"
#include "node/io/net/proxy.h"
#include "node/view/state.h"

// Single targets fail all the time, such as peers that have left.
#define UNREACHED_MIN 3

#define EFFECT                                                                                     \
    " Until then, the node reaches no peer, fall-back pool or notification service on the "        \
    "internet."

static struct view_proxy failing(const char *problem, const char *advice)
{
    return (struct view_proxy){.is_set = true, .problem = problem, .advice = advice};
}

struct view_proxy view_proxy(const struct view *view)
{
    const struct net_proxy_view *proxy = &net_loop_proxy(view->core->loop)->view;
    switch (proxy->state) {
    case NET_PROXY_NONE:
    case NET_PROXY_UNTRIED:
    case NET_PROXY_UP:
        break;
    case NET_PROXY_DOWN:
        return failing("the proxy is down", "Start Tor or your other proxy, or correct the proxy "
                                            "in the settings and restart the node." EFFECT);
    case NET_PROXY_NOT_SOCKS:
        return failing(
            "the proxy does not speak SOCKS5",
            "Another program answers at its port; that of Tor is usually 9050. Stop "
            "that program, or correct the proxy in the settings and restart the node." EFFECT);
    case NET_PROXY_LOGIN_REFUSED:
        return failing("the proxy refuses the login",
                       "Look up its user and password, then correct the proxy in the settings and "
                       "restart the node." EFFECT);
    }
    return (struct view_proxy){
        .is_set = proxy->state != NET_PROXY_NONE,
        .is_up = true,
        .unreached = proxy->unreached_count >= UNREACHED_MIN ? proxy->unreached_reason : nullptr};
}
