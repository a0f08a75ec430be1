// Forwards a port of the home router to this machine by UPnP (miniupnpc), so that nodes outside can
// connect: TCP and UDP, the same port number, IPv4 only.
//
// The router is contacted on a separate thread, because it may never answer. The mapping is renewed
// at half its lease and removed at the end. It is checked or retried each minute, because a router
// does not report a restart or a new address.
#ifndef SHOAL_NODE_IO_NET_PORT_MAP_H
#define SHOAL_NODE_IO_NET_PORT_MAP_H

#include <stdint.h>
#include "node/base/error.h"
#include "node/io/net/loop.h"
#include "node/io/net/tcp.h"

#define NET_PORT_MAP_LEASE_S 3600

struct net_port_map;

enum net_port_map_cause {
    NET_PORT_MAP_NO_UPNP,       // no router answers
    NET_PORT_MAP_DISCONNECTED,  // the router has no internet connection
    NET_PORT_MAP_SECOND_ROUTER, // its outside address is not public
    NET_PORT_MAP_REFUSED,
};

struct net_port_map_failure {
    enum net_port_map_cause cause;
    struct error reason;
};

// Called from the loop, never from inside the functions below.
struct net_port_map_events {
    void *context;
    // The router now forwards `outside` to this machine. Called again only if the address changes.
    // It is the router's own outside address: behind a second router, a private one or 0.0.0.0.
    void (*mapped)(void *context, const struct net_address *outside);
    // There is no mapping, or it was lost; the next try follows. Called again only if the reason
    // changes.
    void (*failed)(void *context, const struct net_port_map_failure *failure);
};

struct net_port_map_options {
    // Local port. The same outside port is requested, or else the next free one.
    uint16_t port;
    uint32_t lease_s;       // 0: NET_PORT_MAP_LEASE_S
    int64_t check_ms;       // 0: a minute
    const char *router_url; // URL of its description, copied; nullptr: search the local network
    struct net_port_map_events events;
};

// Starts at once.
struct net_port_map *net_port_map_new(struct net_loop *loop,
                                      const struct net_port_map_options *options);
// Starts to remove the mapping. No event follows.
void net_port_map_stop(struct net_port_map *map);
// Does not wait for the router. An unanswered request ends by itself, a mapping with its lease.
void net_port_map_free(struct net_port_map *map); // accepts nullptr

#endif
