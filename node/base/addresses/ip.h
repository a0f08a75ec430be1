// An IP address of either family. Each host has one form: an IPv4-mapped IPv6 address
// (::ffff:a.b.c.d) is converted to IPv4 where it enters. Plain data; does not resolve names.
#ifndef SHOAL_NODE_BASE_ADDRESSES_IP_H
#define SHOAL_NODE_BASE_ADDRESSES_IP_H

#include <stdint.h>
#include <string.h>

#define IP_TEXT_SIZE      46
#define IP_PORT_TEXT_SIZE 56

enum ip_family { IP_NONE, IP_V4, IP_V6 };

// Network byte order. IPv4 uses the first 4 bytes, the others are 0.
struct ip {
    enum ip_family family;
    uint8_t bytes[16];
};

static inline struct ip ip_v4(const uint8_t bytes[4])
{
    struct ip ip = {.family = IP_V4};
    memcpy(ip.bytes, bytes, 4);
    return ip;
}
// A mapped address becomes IPv4.
struct ip ip_v6(const uint8_t bytes[16]);
// The inverse of ip_v6: IPv4 is mapped. Zeros for IP_NONE.
void ip_to_v6(const struct ip *ip, uint8_t out[16]);
// Reads "192.0.2.1" or "2001:db8::1", without port and brackets.
bool ip_parse(const char *text, struct ip *ip);
// Reads the first `size` characters as the host of a URL: IPv6 is in brackets, which separate it
// from a port.
bool ip_parse_host(const char *text, size_t size, struct ip *ip);
// The form that ip_parse reads, as in RFC 5952; "" for IP_NONE.
void ip_to_text(const struct ip *ip, char out[IP_TEXT_SIZE]);
// "192.0.2.1:8400" or "[2001:db8::1]:8400".
void ip_port_to_text(const struct ip *ip, uint16_t port, char out[IP_PORT_TEXT_SIZE]);

static inline bool ip_equal(const struct ip *a, const struct ip *b)
{
    return a->family == b->family && memcmp(a->bytes, b->bytes, sizeof a->bytes) == 0;
}
// An order for sorting: by family, then by bytes.
int ip_compare(const struct ip *a, const struct ip *b);
// What limits and bans count as one host: an IPv4 address, or an IPv6 /64, the usual prefix of a
// household. The other bytes are 0.
struct ip ip_host(const struct ip *ip);
// False for IP_NONE.
bool ip_is_same_host(const struct ip *a, const struct ip *b);
// Whether the first `bits` bits are those of the network. False if the family has fewer bits.
bool ip_is_in(const struct ip *ip, const struct ip *network, unsigned bits);

// This machine itself: 127.0.0.0/8 and ::1.
bool ip_is_loopback(const struct ip *ip);
// Exists only inside a home or office network: loopback, private (RFC 1918, RFC 4193) or
// link-local.
bool ip_is_home(const struct ip *ip);
// Valid on the whole internet: not of a home network, a carrier's NAT, a local proxy or multicast.
bool ip_is_public(const struct ip *ip);

#endif
