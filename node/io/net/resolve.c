#include "node/io/net/resolve.h"
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include "node/io/net/dial.h"
#include "node/io/net/lane.h"
#include "node/io/net/uv_state.h"
#include "node/base/memory.h"

#define NAME_SIZE 256 // RFC 1035, 2.3.4

// A lookup cannot be interrupted, so each has a lane of its own. In libuv's thread pool, a silent
// name server would delay all other lookups, the end of the loop, and the exit of the process. A
// cancelled lookup keeps its thread and a few descriptors until the resolver gives up.
struct net_resolve {
    struct net_lane *lane;
    net_resolved *resolved;
    void *context;
};

// Owned by the thread.
struct name_lookup {
    char host[NAME_SIZE], port[8];
    int status;
    size_t count;
    struct net_address found[NET_RESOLVED_MAX];
};

static size_t gather(const struct addrinfo *from, struct net_address out[NET_RESOLVED_MAX])
{
    size_t count = 0;
    for (; from != nullptr && count < NET_RESOLVED_MAX; from = from->ai_next) {
        bool is_new = true;
        net_address_from_socket(from->ai_addr, &out[count]);
        for (size_t i = 0; i < count; i++)
            is_new = is_new && !net_address_equal(&out[i], &out[count]);
        count += is_new && !out[count].is_unix ? 1 : 0;
    }
    return count;
}

// Unlike getaddrinfo, libuv encodes international names in any locale. Without a callback it works
// on the calling thread, but still writes to the loop that it is given.
static void run(void *data, struct net_call *)
{
    static const struct addrinfo hints = {.ai_socktype = SOCK_DGRAM, .ai_protocol = IPPROTO_UDP};
    struct name_lookup *lookup = data;
    uv_getaddrinfo_t request = {};
    uv_loop_t own;
    lookup->status = uv_loop_init(&own);
    if (lookup->status != 0)
        return;
    lookup->status = uv_getaddrinfo(&own, &request, nullptr, lookup->host, lookup->port, &hints);
    lookup->count = gather(request.addrinfo, lookup->found);
    uv_freeaddrinfo(request.addrinfo);
    uv_loop_close(&own);
}

static void done(void *context, void *data)
{
    struct net_resolve *resolve = context;
    struct name_lookup *lookup = data;
    const char *reason = lookup->status != 0 ? uv_strerror(lookup->status) : "it has no address";
    resolve->resolved(resolve->context, lookup->found, lookup->count,
                      lookup->count > 0 ? "" : reason);
    free(lookup);
    net_resolve_cancel(resolve);
}

struct net_resolve *net_resolve_directly(struct net_loop *loop, const char *host, uint16_t port,
                                         net_resolved *resolved, void *context)
{
    struct net_resolve *resolve = memory_new(1, sizeof(*resolve));
    struct name_lookup *lookup = memory_new(1, sizeof(*lookup));
    resolve->lane = net_lane_new(&(struct net_lane_options){.loop = loop, .load_max = 1});
    resolve->resolved = resolved;
    resolve->context = context;
    snprintf(lookup->port, sizeof(lookup->port), "%u", (unsigned)port);
    const struct net_task task = {
        .run = run, .done = done, .free_data = free, .context = resolve, .data = lookup};
    if (snprintf(lookup->host, NAME_SIZE, "%s", host) < NAME_SIZE &&
        net_lane_submit(resolve->lane, &task))
        return resolve;
    free(lookup);
    net_resolve_cancel(resolve);
    return nullptr;
}

void net_resolve_cancel(struct net_resolve *resolve)
{
    if (resolve != nullptr)
        (void)net_lane_free(resolve->lane, 0);
    free(resolve);
}
