// node/io/net/router.h: the UPnP of the routers in router.c. The world never asks a real one.
#include "node/io/net/router.h"
#include "tests/world/io/internal.h"

static struct host *caller(void)
{
    return the_world->turning->host;
}

static bool is_answering(struct error *reason)
{
    return (caller()->router.has_upnp && !caller()->is_cut_from_all) ||
           error_set(reason, "no answer to UPnP from a router");
}

bool router_has_route(struct error *reason)
{
    (void)reason;
    return true;
}

bool router_find(struct router *router, const char *url, struct net_port_map_failure *failure)
{
    (void)url;
    if (!is_answering(&failure->reason))
        return false;
    *router = (struct router){.control_url = "router"};
    return true;
}

bool router_locate(struct router *router)
{
    struct error reason;
    (void)router;
    return is_answering(&reason);
}

bool router_map(const struct router *router, struct router_mapping *mapping,
                struct net_port_map_failure *failure)
{
    (void)router;
    if (!is_answering(&failure->reason))
        return false;
    caller()->router.mapped_port = mapping->port;
    caller()->router.mapped_until_ms = the_world->elapsed_ms + mapping->lease_s * SECOND;
    mapping->outside = (struct net_address){.ip = caller()->ip, .port = mapping->port};
    return true;
}

bool router_has_mapping(const struct router *router, const struct net_address *outside)
{
    struct error reason;
    (void)router;
    return is_answering(&reason) && ip_equal(&outside->ip, &caller()->ip) &&
           caller()->router.mapped_until_ms > the_world->elapsed_ms;
}

void router_unmap(const struct router *router, uint16_t outside_port)
{
    (void)router, (void)outside_port;
    caller()->router.mapped_until_ms = 0;
}
