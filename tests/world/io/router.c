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

void host_set_router(struct host *host, enum router_habit habit)
{
    struct host_router *router = &host->router;
    router->habit = habit;
    router->is_there = habit != HABIT_OPEN;
    router->keeps_ports = habit != HABIT_CARRIER;
    router->has_upnp = habit_traits(habit)->maps || habit == HABIT_CARRIER;
    router->reported = (struct ip){.family = habit == HABIT_CARRIER ? IP_V4 : IP_NONE};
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

void host_report_outside(struct host *host, const char *ip)
{
    assert_true(ip_parse(ip, &host->router.reported));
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

void host_change_lan_address(struct host *host)
{
    host->router.lan_address++;
    break_flows(host);
}

bool router_admits(const struct route *route, uint16_t *port)
{
    const struct host_router *router = &route->to->router;
    for (size_t i = 0; i < router->forwarded_count; i++) {
        if (router->forwarded[i] == *port)
            return true;
    }
    if (!router->is_there || route->to == route->from)
        return true;
    if (router->mapped_outside != *port || router->mapped_until_ms <= the_world->elapsed_ms ||
        router->mapped_address != router->lan_address || !habit_is_reachable(router->habit))
        return false;
    *port = router->mapped_inside;
    return true;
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

// Renews the flow, or replaces the oldest one by a new one without an outside port.
static struct router_flow *use_flow(struct host_router *router, uint16_t inside,
                                    const struct net_address *remote)
{
    struct router_flow *oldest = router->flows;
    int64_t until_ms = the_world->elapsed_ms + FLOW_MS;
    for (struct router_flow *flow = oldest; flow < router->flows + ROUTER_FLOWS_MAX; flow++) {
        if (is_with(flow, remote) && flow->inside == inside) {
            flow->until_ms = until_ms;
            return flow;
        }
        if (flow->until_ms < oldest->until_ms)
            oldest = flow;
    }
    *oldest = (struct router_flow){.remote = *remote, .inside = inside, .until_ms = until_ms};
    return oldest;
}

uint16_t router_send(const struct route *route, uint16_t port, const struct net_address *to)
{
    struct host_router *router = &route->from->router;
    if (!router->is_there)
        return port;
    struct router_flow *flow = use_flow(router, port, to);
    if (flow->uses_mapping)
        return router->mapped_outside;
    if (flow->outside == 0)
        flow->outside = router_source_port(route, port);
    return flow->outside;
}

bool router_receive(const struct route *route, uint16_t *port)
{
    struct host_router *router = &route->to->router;
    uint16_t outside = *port;
    if (route->from->router.blocks_udp || router->blocks_udp)
        return false;
    for (size_t i = 0; i < ROUTER_FLOWS_MAX && router->is_there; i++) {
        struct router_flow *flow = &router->flows[i];
        if (is_with(flow, &route->source) && flow->outside == outside) {
            flow->uses_mapping = false;
            *port = flow->inside;
            return true;
        }
    }
    if (!router_admits(route, port))
        return false;
    if (*port != outside)
        use_flow(router, *port, &route->source)->uses_mapping = true;
    return true;
}
