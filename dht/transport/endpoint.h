// An endpoint is an IP address and a port, for TCP (connections) and UDP (DHT). An address group is
// the network of an address, by which connections and table entries are limited. Plain data; does
// not decide which addresses to dial.
#ifndef SHOAL_DHT_TRANSPORT_ENDPOINT_H
#define SHOAL_DHT_TRANSPORT_ENDPOINT_H

#include <stdint.h>
#include "node/base/addresses/ip.h"
#include "node/base/bytes.h"

struct endpoint {
    struct ip address;
    uint16_t port;
};

// Addresses with a common prefix. Two groups are equal if their values are.
struct address_group {
    uint64_t value; // 0 only for IP_NONE
};

static inline bool endpoint_equal(const struct endpoint *a, const struct endpoint *b)
{
    return a->port == b->port && ip_equal(&a->address, &b->address);
}

// The prefix of bits_ipv4 (0..32) or bits_ipv6 (0..56) bits, by the family of the address.
struct address_group address_group(const struct ip *address, unsigned bits_ipv4,
                                   unsigned bits_ipv6);
// The groups of docs/protocol/p2p.md: near is what a household or server rents (/24, /48), wide
// what a provider announces (/16, /32).
struct address_group address_group_near(const struct ip *address);
struct address_group address_group_wide(const struct ip *address);
// The addresses of one customer (/32, /56).
struct address_group address_group_host(const struct ip *address);
// The group that a vote counts for: the wide one, as an attacker has many addresses but few
// networks. In a crowded pool, whose nodes may share an address, each endpoint has a vote.
struct address_group address_group_voter(const struct endpoint *endpoint, bool is_crowded);

// The address (4 or 16 bytes), then the port as u16. Writes nothing for IP_NONE.
void endpoint_write(const struct endpoint *endpoint, struct buffer *out);
// An IPv4-mapped address becomes IP_V4.
struct endpoint endpoint_read(struct reader *reader, enum ip_family family);

#define ENDPOINT_TEXT_SIZE IP_PORT_TEXT_SIZE
// "192.0.2.1:8400", "[2001:db8::1]:8400" as in RFC 5952, or "-" for no address.
void endpoint_to_text(const struct endpoint *endpoint, char out[ENDPOINT_TEXT_SIZE]);

#endif
