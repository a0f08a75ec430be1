#include "dht/mainline/node.h"

#include <string.h>

#define CRC32C_POLYNOMIAL 0x82f63b78u // bits reversed

struct mainline_id mainline_id_distance(const struct mainline_id *a, const struct mainline_id *b)
{
    struct mainline_id distance;
    for (size_t i = 0; i < MAINLINE_ID_SIZE; i++)
        distance.bytes[i] = a->bytes[i] ^ b->bytes[i];
    return distance;
}

static uint32_t crc32c(const uint8_t *data, size_t size)
{
    uint32_t crc = UINT32_MAX;
    for (size_t i = 0; i < size; i++) {
        crc ^= data[i];
        for (unsigned bit = 0; bit < 8; bit++)
            crc = (crc >> 1) ^ ((crc & 1) * CRC32C_POLYNOMIAL);
    }
    return ~crc;
}

void mainline_id_bind(struct mainline_id *id, const struct ip *address)
{
    const uint8_t *at = address->bytes;
    unsigned salt = id->bytes[MAINLINE_ID_SIZE - 1] & 7;
    const uint8_t masked[4] = {(uint8_t)(salt << 5 | (at[0] & 0x03)), at[1] & 0x0f, at[2] & 0x3f,
                               at[3]};
    uint32_t crc = crc32c(masked, sizeof masked);
    id->bytes[0] = (uint8_t)(crc >> 24);
    id->bytes[1] = (uint8_t)(crc >> 16);
    id->bytes[2] = (uint8_t)(((crc >> 8) & 0xf8) | (id->bytes[2] & 7));
}

bool mainline_node_is_valid(const struct mainline_node *node, enum mainline_scope scope)
{
    // BEP 42 exempts local networks.
    if (scope == MAINLINE_TEST || ip_is_home(&node->endpoint.address))
        return true;
    struct mainline_id bound = node->id;
    mainline_id_bind(&bound, &node->endpoint.address);
    return memcmp(bound.bytes, node->id.bytes, MAINLINE_ID_SIZE) == 0;
}

// The networks of RFC 5737, which ip_is_public accepts.
static bool is_for_documentation(const struct ip *address)
{
    static const struct ip networks[] = {
        {IP_V4, {192, 0, 2}}, {IP_V4, {198, 51, 100}}, {IP_V4, {203, 0, 113}}};
    for (size_t i = 0; i < sizeof networks / sizeof networks[0]; i++) {
        if (ip_is_in(address, &networks[i], 24))
            return true;
    }
    return false;
}

bool mainline_endpoint_is_usable(const struct endpoint *endpoint, enum mainline_scope scope)
{
    const struct ip *address = &endpoint->address;
    if (address->family != IP_V4 || endpoint->port < MAINLINE_PORT_MIN)
        return false;
    if (scope == MAINLINE_TEST)
        return address->bytes[0] != 0 && address->bytes[0] < 224; // the address of one host
    return ip_is_public(address) && !is_for_documentation(address);
}

bool mainline_endpoint_is_same(const struct endpoint *a, const struct endpoint *b,
                               enum mainline_scope scope)
{
    if (scope == MAINLINE_TEST)
        return endpoint_equal(a, b);
    return memcmp(a->address.bytes, b->address.bytes, 3) == 0;
}

struct endpoint mainline_endpoint_read(struct reader *reader)
{
    uint8_t bytes[MAINLINE_ENDPOINT_SIZE];
    read_bytes(reader, bytes, sizeof bytes);
    return (struct endpoint){ip_v4(bytes), (uint16_t)(bytes[4] << 8 | bytes[5])};
}

void mainline_endpoint_write(struct buffer *out, const struct endpoint *endpoint)
{
    write_bytes(out, endpoint->address.bytes, 4);
    write_u8(out, (uint8_t)(endpoint->port >> 8));
    write_u8(out, (uint8_t)endpoint->port);
}

struct mainline_node mainline_node_read(struct reader *reader)
{
    struct mainline_node node;
    read_bytes(reader, node.id.bytes, MAINLINE_ID_SIZE);
    node.endpoint = mainline_endpoint_read(reader);
    return node;
}

void mainline_node_write(struct buffer *out, const struct mainline_node *node)
{
    write_bytes(out, node->id.bytes, MAINLINE_ID_SIZE);
    mainline_endpoint_write(out, &node->endpoint);
}
