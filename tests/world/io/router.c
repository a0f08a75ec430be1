// Routers before hosts: which datagrams they let in, and from which ports packets leave. tcp.c lets
// two dials meet. A host's one address stands for that of its router.
#include <assert.h>
#include <string.h>
#include "tests/world/io/internal.h"

#define FLOW_MS 30000 // Linux forgets an unanswered datagram after this time

void host_add_router(struct host *host, bool keeps_ports)
{
    host->router = (struct host_router){.is_there = true, .keeps_ports = keeps_ports};
}

void host_block_udp(struct host *host)
{
    host->router.blocks_udp = true;
}

void host_block_tcp(struct host *host, bool is_blocked)
{
    host->router.blocks_tcp = is_blocked;
}

void host_forward_port(struct host *host, uint16_t port)
{
    assert(host->router.forwarded_count < ROUTER_FORWARDED_MAX);
    host->router.forwarded[host->router.forwarded_count++] = port;
}

void host_offer_upnp(struct host *host)
{
    host->router.has_upnp = true;
}

static void break_flows(struct host *host)
{
    memset(host->router.flows, 0, sizeof(host->router.flows));
    host->breaks++;
    connections_check_routes();
}

void host_reset_router(struct host *host)
{
    host->router.mapped_until_ms = 0;
    break_flows(host);
}

void host_change_address(struct host *host)
{
    host->ip.bytes[1]++;
    host->ip_text = world_text(the_world, "%u.%u.1.1", host->ip.bytes[0], host->ip.bytes[1]);
    break_flows(host);
}

bool router_admits(const struct route *route, uint16_t port)
{
    const struct host_router *router = &route->to->router;
    for (size_t i = 0; i < router->forwarded_count; i++) {
        if (router->forwarded[i] == port)
            return true;
    }
    return !router->is_there || route->to == route->from ||
           (router->mapped_port == port && router->mapped_until_ms > the_world->elapsed_ms);
}

uint16_t router_source_port(const struct route *route, uint16_t port)
{
    const struct host_router *router = &route->from->router;
    bool is_kept = !router->is_there || router->keeps_ports || route->to == route->from;
    return is_kept ? port : host_select_port(route->from);
}

static bool is_with(const struct router_flow *flow, const struct net_address *remote)
{
    return flow->until_ms > the_world->elapsed_ms && net_address_equal(&flow->remote, remote);
}

uint16_t router_send(const struct route *route, uint16_t port, const struct net_address *to)
{
    struct router_flow *flows = route->from->router.flows, *flow = flows;
    if (!route->from->router.is_there)
        return port;
    for (size_t i = 0; i < ROUTER_FLOWS_MAX; i++) {
        if (is_with(&flows[i], to) && flows[i].inside == port) {
            flows[i].until_ms = the_world->elapsed_ms + FLOW_MS;
            return flows[i].outside;
        }
        if (flows[i].until_ms < flow->until_ms)
            flow = &flows[i];
    }
    *flow = (struct router_flow){.remote = *to,
                                 .inside = port,
                                 .outside = router_source_port(route, port),
                                 .until_ms = the_world->elapsed_ms + FLOW_MS};
    return flow->outside;
}

bool router_receive(const struct route *route, uint16_t *port)
{
    if (route->from->router.blocks_udp || route->to->router.blocks_udp)
        return false;
    for (size_t i = 0; i < ROUTER_FLOWS_MAX && route->to->router.is_there; i++) {
        const struct router_flow *flow = &route->to->router.flows[i];
        if (is_with(flow, &route->source) && flow->outside == *port) {
            *port = flow->inside;
            return true;
        }
    }
    return router_admits(route, *port);
}
