// Datagram sockets over IPv4 or IPv6. Delivers at most NET_UDP_TURN_DATAGRAMS in one turn of the
// loop, so that a flood does not block other events; the kernel drops datagrams above its queue
// limit. Datagrams that cannot be sent at once are dropped and counted, so callers must repeat
// important ones. Does not interpret them.
#ifndef SHOAL_NODE_IO_NET_UDP_H
#define SHOAL_NODE_IO_NET_UDP_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/error.h"
#include "node/io/net/loop.h"
#include "node/io/net/tcp.h"

#define NET_UDP_TURN_DATAGRAMS 32

struct net_udp;

// `data` is borrowed until return. Called from a later turn, never from inside the functions below;
// the callback may send and close.
typedef void net_udp_received(void *context, const struct net_address *from, const uint8_t *data,
                              size_t size);

// Binds an address such as "0.0.0.0:8400" or "[::]:8400"; an IPv6 socket receives IPv6 only. Port 0
// selects a free port. nullptr with a message in `error` that contains the address, the problem and
// what to do.
// Fails on a loop with a proxy.
struct net_udp *net_udp_open(struct net_loop *loop, const char *address, net_udp_received *received,
                             void *context, struct error *error);
void net_udp_close(struct net_udp *udp); // accepts nullptr; nothing is received after it

// The address must have the socket's family; another one is counted as a failure.
void net_udp_send(struct net_udp *udp, const struct net_address *to, const void *data, size_t size);

struct net_udp_stats {
    uint64_t received;
    uint64_t sent;
    uint64_t failures; // dropped: full kernel queue, no route, or wrong family
};
struct net_udp_stats net_udp_stats(const struct net_udp *udp);

#endif
