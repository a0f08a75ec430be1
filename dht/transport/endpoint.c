#include "dht/transport/endpoint.h"

#include <assert.h>
#include <stdio.h>

struct address_group address_group(const struct ip *address, unsigned bits_ipv4, unsigned bits_ipv6)
{
    assert(bits_ipv4 <= 32 && bits_ipv6 <= 56);
    if (address->family == IP_NONE)
        return (struct address_group){};
    unsigned bits = address->family == IP_V4 ? bits_ipv4 : bits_ipv6;
    const uint8_t *at = address->bytes;
    uint64_t prefix = (uint64_t)at[0] << 48 | (uint64_t)at[1] << 40 | (uint64_t)at[2] << 32 |
                      (uint64_t)at[3] << 24 | (uint64_t)at[4] << 16 | (uint64_t)at[5] << 8 | at[6];
    prefix = bits == 0 ? 0 : prefix >> (56 - bits) << (56 - bits);
    // The family in the highest byte keeps 1.2.3.0/24 and 102:300::/24 apart, and makes no group 0.
    return (struct address_group){(uint64_t)address->family << 56 | prefix};
}

struct address_group address_group_host(const struct ip *address)
{
    return address_group(address, 32, 56);
}

struct address_group address_group_near(const struct ip *address)
{
    return address_group(address, 24, 48);
}

struct address_group address_group_wide(const struct ip *address)
{
    return address_group(address, 16, 32);
}

struct address_group address_group_voter(const struct endpoint *endpoint, bool is_crowded)
{
    if (!is_crowded)
        return address_group_wide(&endpoint->address);
    uint64_t address = address_group_host(&endpoint->address).value;
    return (struct address_group){address * 65537 + endpoint->port};
}

void endpoint_to_text(const struct endpoint *endpoint, char out[ENDPOINT_TEXT_SIZE])
{
    if (endpoint->address.family == IP_NONE)
        snprintf(out, ENDPOINT_TEXT_SIZE, "-");
    else
        ip_port_to_text(&endpoint->address, endpoint->port, out);
}

void endpoint_write(const struct endpoint *endpoint, struct buffer *out)
{
    if (endpoint->address.family == IP_NONE)
        return;
    write_bytes(out, endpoint->address.bytes, endpoint->address.family == IP_V4 ? 4 : 16);
    write_u16(out, endpoint->port);
}

struct endpoint endpoint_read(struct reader *reader, enum ip_family family)
{
    uint8_t bytes[16] = {};
    read_bytes(reader, bytes, family == IP_V4 ? 4 : 16);
    return (struct endpoint){family == IP_V4 ? ip_v4(bytes) : ip_v6(bytes), read_u16(reader)};
}
