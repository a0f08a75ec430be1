// node/io/net/udp.h. A datagram is lost only if its route is cut, a router drops it, or nobody
// listens.
#include "node/io/net/udp.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "tests/world/io/internal.h"

struct flying_datagram {
    STAILQ_ENTRY(flying_datagram) link;
    int64_t arrival_ms;
    struct net_address from;
    size_t size;
    uint8_t data[];
};

struct net_udp {
    struct binding binding;
    struct net_timer *timer;
    net_udp_received *received;
    void *context;
    STAILQ_HEAD(, flying_datagram) incoming;
    struct net_udp_stats stats;
};

// One at a time, because `received` may close the socket.
static void on_arrival(void *context, struct now)
{
    struct net_udp *udp = context;
    struct flying_datagram *datagram = STAILQ_FIRST(&udp->incoming);
    STAILQ_REMOVE_HEAD(&udp->incoming, link);
    const struct flying_datagram *next = STAILQ_FIRST(&udp->incoming);
    if (next != nullptr)
        timer_start_in(udp->timer, next->arrival_ms - the_world->elapsed_ms);
    udp->stats.received++;
    udp->received(udp->context, &datagram->from, datagram->data, datagram->size);
    free(datagram);
}

struct net_udp *net_udp_open(struct net_loop *loop, const char *address, net_udp_received *received,
                             void *context, struct error *error)
{
    if (net_proxy_is_set(loop)) {
        error_set(error, "cannot receive datagrams on %s: they would go around the proxy", address);
        return nullptr;
    }
    struct net_udp *udp = memory_new(1, sizeof(*udp));
    udp->binding = (struct binding){
        .kind = BINDING_DATAGRAM, .loop = loop, .is_ipv6_only = true, .owner = udp};
    if (!binding_open(&udp->binding, address, error)) {
        free(udp);
        return nullptr;
    }
    udp->timer = net_timer_new(loop, on_arrival, udp);
    udp->received = received;
    udp->context = context;
    STAILQ_INIT(&udp->incoming);
    return udp;
}

void net_udp_close(struct net_udp *udp)
{
    if (udp == nullptr)
        return;
    struct flying_datagram *datagram;
    while ((datagram = STAILQ_FIRST(&udp->incoming)) != nullptr) {
        STAILQ_REMOVE_HEAD(&udp->incoming, link);
        free(datagram);
    }
    binding_close(&udp->binding);
    net_timer_free(udp->timer);
    free(udp);
}

void net_udp_send(struct net_udp *udp, const struct net_address *to, const void *data, size_t size)
{
    const struct net_loop *loop = udp->binding.loop;
    struct route route = route_to(loop->host, to);
    struct net_address inside = *to;
    udp->stats.sent++;
    route.source.port = router_send(&route, udp->binding.address.port, to);
    if (loop->is_dead || !route_is_open(&route) || !router_receive(&route, &inside.port))
        return;
    struct net_udp *receiver = binding_find(BINDING_DATAGRAM, route.to, &inside);
    if (receiver == nullptr)
        return;
    struct flying_datagram *datagram = memory_resize(nullptr, 1, sizeof(*datagram) + size);
    datagram->arrival_ms = the_world->elapsed_ms + route.delay_ms;
    datagram->from = route.source;
    datagram->size = size;
    memcpy(datagram->data, data, size);
    if (STAILQ_EMPTY(&receiver->incoming))
        timer_start_in(receiver->timer, route.delay_ms);
    STAILQ_INSERT_TAIL(&receiver->incoming, datagram, link);
}

struct net_udp_stats net_udp_stats(const struct net_udp *udp)
{
    return udp->stats;
}
