// The two paths of net_connect, direct and through the proxy, and their shared parts. Only for
// node/io/net: other code must not choose the path itself.
#ifndef SHOAL_NODE_IO_NET_DIAL_H
#define SHOAL_NODE_IO_NET_DIAL_H

#include "node/io/net/proxy.h"
#include "node/io/net/resolve.h"

#define NET_DIAL_TIMEOUT_MS 10000 // used if the options have no timeout_ms

// dial.c: connects directly. The host of NET_PARTY_DAEMON may be a name.
struct net_connection *net_dial(struct net_loop *loop, const struct net_connect_options *options,
                                const struct net_connection_events *events, void *context);
// proxy_dial.c: connects through the loop's proxy. Port 0 only tests the proxy: no target is
// requested, and `connected` is called as soon as the proxy has accepted the login.
struct net_connection *net_proxy_dial(struct net_loop *loop,
                                      const struct net_connect_options *options,
                                      const struct net_connection_events *events, void *context);
// proxy.c: records the result of a handshake.
void net_proxy_note(struct net_loop *loop, enum net_proxy_state state, const char *reason);
// resolve.c: like net_resolve_begin, but works on a loop with a proxy, to resolve the proxy's name.
struct net_resolve *net_resolve_directly(struct net_loop *loop, const char *host, uint16_t port,
                                         net_resolved *resolved, void *context);

#endif
