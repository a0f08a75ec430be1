// node/io/net/resolve.h: the names are those of the world's hosts.
#include "node/io/net/resolve.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/world/io/internal.h"

struct net_resolve {
    struct net_timer *timer;
    struct net_address address;
    bool is_known;
    net_resolved *resolved;
    void *context;
};

static void on_answer(void *context, struct now)
{
    struct net_resolve *resolve = context;
    resolve->resolved(resolve->context, &resolve->address, resolve->is_known ? 1 : 0,
                      resolve->is_known ? "" : "unknown node or service");
    net_resolve_cancel(resolve);
}

struct net_resolve *net_resolve_directly(struct net_loop *loop, const char *host, uint16_t port,
                                         net_resolved *resolved, void *context)
{
    struct net_resolve *resolve = memory_new(1, sizeof(*resolve));
    resolve->is_known = network_resolve(loop->host, host, &resolve->address.ip);
    resolve->address.port = port;
    resolve->resolved = resolved;
    resolve->context = context;
    resolve->timer = net_timer_new(loop, on_answer, resolve);
    timer_start_in(resolve->timer, 1 + loop->host->resolver_ms);
    return resolve;
}

void net_resolve_cancel(struct net_resolve *resolve)
{
    if (resolve != nullptr)
        net_timer_free(resolve->timer);
    free(resolve);
}

void host_slow_resolver(struct host *host, int64_t ms)
{
    host->resolver_ms = ms;
}
