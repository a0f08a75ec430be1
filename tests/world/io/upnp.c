// node/io/net/router.h: the UPnP of the routers in router.c. The world never asks a real one.
#include "node/io/net/router.h"
#include <stdio.h>
#include <stdlib.h>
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

static const struct ip *outside_ip(void)
{
    return caller()->router.reported.family != IP_NONE ? &caller()->router.reported : &caller()->ip;
}

static void write_own_address(struct router *router)
{
    snprintf(router->own_address, sizeof(router->own_address), "%u", caller()->router.lan_address);
}

static unsigned read_own_address(const struct router *router)
{
    return (unsigned)strtoul(router->own_address, nullptr, 10);
}

bool router_has_route(struct error *)
{
    return true;
}

bool router_find(struct router *router, const char *, struct net_port_map_failure *failure)
{
    if (!is_answering(&failure->reason))
        return false;
    *router = (struct router){.control_url = "router"};
    write_own_address(router);
    return true;
}

bool router_locate(struct router *router)
{
    struct error reason;
    if (!is_answering(&reason))
        return false;
    write_own_address(router);
    return true;
}

bool router_map(const struct router *router, struct router_mapping *mapping,
                struct net_port_map_failure *failure)
{
    struct host_router *own = &caller()->router;
    if (!is_answering(&failure->reason))
        return false;
    own->mapped_address = read_own_address(router);
    own->mapped_inside = mapping->port;
    own->mapped_outside = mapping->port + habit_traits(own->habit)->port_offset;
    own->mapped_until_ms = the_world->elapsed_ms + mapping->lease_s * SECOND;
    mapping->outside = (struct net_address){.ip = *outside_ip(), .port = own->mapped_outside};
    return true;
}

bool router_has_mapping(const struct router *router, const struct net_address *outside)
{
    struct error reason;
    return is_answering(&reason) && ip_equal(&outside->ip, outside_ip()) &&
           caller()->router.mapped_address == read_own_address(router) &&
           caller()->router.mapped_until_ms > the_world->elapsed_ms;
}

void router_unmap(const struct router *, uint16_t)
{
    caller()->router.mapped_until_ms = 0;
}
