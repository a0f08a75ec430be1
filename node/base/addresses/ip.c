#include "node/base/addresses/ip.h"
#include <arpa/inet.h> // only to convert text
#include <stdio.h>

static const uint8_t mapped[12] = {[10] = 0xff, [11] = 0xff};

struct ip ip_v6(const uint8_t bytes[16])
{
    if (memcmp(bytes, mapped, sizeof mapped) == 0)
        return ip_v4(bytes + sizeof mapped);
    struct ip ip = {.family = IP_V6};
    memcpy(ip.bytes, bytes, 16);
    return ip;
}

void ip_to_v6(const struct ip *ip, uint8_t out[16])
{
    memcpy(out, ip->bytes, 16);
    if (ip->family != IP_V4)
        return;
    memcpy(out, mapped, sizeof mapped);
    memcpy(out + sizeof mapped, ip->bytes, 4);
}

bool ip_parse(const char *text, struct ip *ip)
{
    uint8_t bytes[16];
    if (inet_pton(AF_INET, text, bytes) == 1)
        *ip = ip_v4(bytes);
    else if (inet_pton(AF_INET6, text, bytes) == 1)
        *ip = ip_v6(bytes);
    else
        return false;
    return true;
}

bool ip_parse_host(const char *text, size_t size, struct ip *ip)
{
    char bare[IP_TEXT_SIZE];
    bool has_brackets = size > 2 && text[0] == '[' && text[size - 1] == ']';
    size_t bare_size = has_brackets ? size - 2 : size;
    if (bare_size >= sizeof bare)
        return false;
    memcpy(bare, has_brackets ? text + 1 : text, bare_size);
    bare[bare_size] = '\0';
    return has_brackets == (strchr(bare, ':') != nullptr) && ip_parse(bare, ip);
}

void ip_to_text(const struct ip *ip, char out[IP_TEXT_SIZE])
{
    out[0] = '\0';
    if (ip->family != IP_NONE)
        inet_ntop(ip->family == IP_V4 ? AF_INET : AF_INET6, ip->bytes, out, IP_TEXT_SIZE);
}

void ip_port_to_text(const struct ip *ip, uint16_t port, char out[IP_PORT_TEXT_SIZE])
{
    char text[IP_TEXT_SIZE];
    ip_to_text(ip, text);
    snprintf(out, IP_PORT_TEXT_SIZE, ip->family == IP_V6 ? "[%s]:%u" : "%s:%u", text, port);
}

int ip_compare(const struct ip *a, const struct ip *b)
{
    if (a->family != b->family)
        return a->family < b->family ? -1 : 1;
    return memcmp(a->bytes, b->bytes, sizeof a->bytes);
}

struct ip ip_host(const struct ip *ip)
{
    struct ip host = {.family = ip->family};
    memcpy(host.bytes, ip->bytes, ip->family == IP_V4 ? 4 : 8);
    return host;
}

bool ip_is_same_host(const struct ip *a, const struct ip *b)
{
    return ip_is_in(a, b, a->family == IP_V4 ? 32 : 64);
}

bool ip_is_in(const struct ip *ip, const struct ip *network, unsigned bits)
{
    if (ip->family != network->family || ip->family == IP_NONE ||
        bits > (ip->family == IP_V4 ? 32u : 128u))
        return false;
    unsigned whole = bits / 8, remainder = bits % 8;
    return memcmp(ip->bytes, network->bytes, whole) == 0 &&
           (remainder == 0 || (ip->bytes[whole] ^ network->bytes[whole]) >> (8 - remainder) == 0);
}

bool ip_is_loopback(const struct ip *ip)
{
    static const struct ip v6 = {IP_V6, {[15] = 1}};
    return ip->family == IP_V4 ? ip->bytes[0] == 127 : ip_equal(ip, &v6);
}

bool ip_is_home(const struct ip *ip)
{
    unsigned first = ip->bytes[0], second = ip->bytes[1];
    if (ip_is_loopback(ip))
        return true;
    if (ip->family == IP_V4)
        return first == 10 || (first == 172 && second >= 16 && second < 32) ||
               (first == 192 && second == 168) || (first == 169 && second == 254);
    return (first & 0xfe) == 0xfc || (first == 0xfe && (second & 0xc0) == 0x80);
}

// Networks of RFC 6890 whose addresses lead to a machine of the own site or provider.
static bool is_special(const struct ip *ip)
{
    static const struct {
        struct ip network;
        unsigned bits;
    } special[] = {
        {{IP_V4, {100, 64}}, 10},     // a carrier's NAT
        {{IP_V4, {192, 0, 0}}, 24},   // protocol assignments, such as the routers of DS-Lite
        {{IP_V4, {192, 88, 99}}, 24}, // 6to4 relays
        {{IP_V4, {198, 18}}, 15},     // benchmarks; some local proxies use it
    };
    for (size_t i = 0; i < sizeof(special) / sizeof(special[0]); i++) {
        if (ip->bytes[0] == special[i].network.bytes[0] &&
            ip_is_in(ip, &special[i].network, special[i].bits))
            return true;
    }
    return false;
}

bool ip_is_public(const struct ip *ip)
{
    unsigned first = ip->bytes[0];
    if (ip->family != IP_V4)
        return ip->family == IP_V6 && (first & 0xe0) == 0x20; // 2000::/3, global unicast
    return first != 0 && first < 224 && !is_special(ip) && !ip_is_home(ip);
}
