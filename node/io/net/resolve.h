// Resolves host names with the system's resolver on another thread.
#ifndef SHOAL_NODE_IO_NET_RESOLVE_H
#define SHOAL_NODE_IO_NET_RESOLVE_H

#include <stddef.h>
#include "node/io/net/loop.h"
#include "node/io/net/tcp.h"

#define NET_RESOLVED_MAX 8

struct net_resolve;

// Called once, from a later turn, with up to NET_RESOLVED_MAX different addresses including the
// port, or with none and the reason. The request is freed after return.
typedef void net_resolved(void *context, const struct net_address *addresses, size_t count,
                          const char *reason);

// `host` is a name or an IP literal (IPv6 without brackets). nullptr if it cannot be a host name,
// for an onion address, for any name on a loop with a proxy, and if the system provides no thread.
struct net_resolve *net_resolve_begin(struct net_loop *loop, const char *host, uint16_t port,
                                      net_resolved *resolved, void *context);
// Cancels the request without waiting; `resolved` is not called. Only valid before that call.
void net_resolve_cancel(struct net_resolve *resolve);

#endif
