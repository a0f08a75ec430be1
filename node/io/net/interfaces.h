// The addresses of this machine, or of its container. Sends nothing.
#ifndef SHOAL_NODE_IO_NET_INTERFACES_H
#define SHOAL_NODE_IO_NET_INTERFACES_H

#include <stddef.h>
#include "node/base/addresses/ip.h"
#include "node/io/net/loop.h"

// The address that other devices most likely reach: IPv4, of the home network if there is one.
// Family IP_NONE if the machine has none.
struct ip net_interfaces_own_ip(const struct net_loop *loop);

struct net_addresses {
    struct ip *items; // the caller frees them
    size_t count;
};

// The addresses that the interfaces have now; none, with `items` nullptr, if the reading fails.
struct net_addresses net_interfaces_addresses(const struct net_loop *loop);

#endif
