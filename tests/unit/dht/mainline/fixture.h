// Endpoints and ids for the tests of dht/mainline.
#ifndef SHOAL_TESTS_UNIT_DHT_MAINLINE_FIXTURE_H
#define SHOAL_TESTS_UNIT_DHT_MAINLINE_FIXTURE_H

#include "dht/mainline/node.h"

static inline struct endpoint endpoint_at(const char *address, uint16_t port)
{
    struct endpoint endpoint = {.port = port};
    assert_true(ip_parse(address, &endpoint.address));
    return endpoint;
}

// A public endpoint in a /24 of its own.
static inline struct endpoint public_endpoint(size_t number)
{
    const uint8_t bytes[4] = {20, (uint8_t)(number >> 8), (uint8_t)number, (uint8_t)(7 * number)};
    return (struct endpoint){ip_v4(bytes), 6881};
}

// A node with an id that is valid by BEP 42.
static inline struct mainline_node valid_node(size_t number)
{
    struct mainline_node node = {.endpoint = public_endpoint(number)};
    mainline_id_bind(&node.id, &node.endpoint.address);
    return node;
}

// A node that has chosen an id next to the key zero; a higher number is nearer.
static inline struct mainline_node spy_node(size_t number)
{
    struct mainline_node node = {.endpoint = public_endpoint(number)};
    node.id.bytes[18] = (uint8_t)~(number >> 8);
    node.id.bytes[19] = (uint8_t)~number;
    return node;
}

#endif
