// Blocking calls to a home router (UPnP Internet Gateway Device, by miniupnpc). Used only by
// port_map.c, on a separate thread, because a router may take minutes to answer.
#ifndef SHOAL_NODE_IO_NET_ROUTER_H
#define SHOAL_NODE_IO_NET_ROUTER_H

#include <stdint.h>
#include "node/io/net/port_map.h"

#define ROUTER_TEXT_SIZE    256
#define ROUTER_ADDRESS_SIZE 64

// Address of the router; empty texts: not found yet.
struct router {
    char description_url[ROUTER_TEXT_SIZE];
    char control_url[ROUTER_TEXT_SIZE];
    char service[ROUTER_TEXT_SIZE];
    char own_address[ROUTER_ADDRESS_SIZE]; // this machine's address in the router's network
};

// False with the reason if this machine has no route on which a router could be searched. miniupnpc
// would then print errors of its sockets to standard error.
bool router_has_route(struct error *reason);
// Searches the local network for two seconds, or uses the router with this description.
bool router_find(struct router *router, const char *url, struct net_port_map_failure *failure);
// Renews `own_address`, which DHCP may change at any time. False if the router does not answer.
bool router_locate(struct router *router);
// A forwarded port, TCP and UDP.
struct router_mapping {
    uint16_t port;              // local
    uint16_t wanted;            // requested outside port
    uint32_t lease_s;           // set to 0 if the router supports only mappings without expiry
    struct net_address outside; // result
    char holder[ROUTER_ADDRESS_SIZE]; // the own address that `wanted` was mapped to; "": none
};
bool router_map(const struct router *router, struct router_mapping *mapping,
                struct net_port_map_failure *failure);
// True if the router still has this outside address, and forwards its TCP port to this machine.
bool router_has_mapping(const struct router *router, const struct net_address *outside);
void router_unmap(const struct router *router, uint16_t outside_port);

#endif
