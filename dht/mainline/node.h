// Nodes of the mainline DHT: their ids, their compact form (BEP 5), and which of their ids and
// addresses are acceptable. Plain data, IPv4 only.
#ifndef SHOAL_DHT_MAINLINE_NODE_H
#define SHOAL_DHT_MAINLINE_NODE_H

#include <stdint.h>
#include "dht/transport/endpoint.h"
#include "node/base/bytes.h"

#define MAINLINE_ID_SIZE       20
#define MAINLINE_ENDPOINT_SIZE 6
#define MAINLINE_NODE_SIZE     (MAINLINE_ID_SIZE + MAINLINE_ENDPOINT_SIZE)
#define MAINLINE_PORT_MIN      1024 // other services listen below it

// A node id, an info hash, or the XOR distance of two of them. Big-endian.
struct mainline_id {
    uint8_t bytes[MAINLINE_ID_SIZE];
};

struct mainline_node {
    struct mainline_id id;
    struct endpoint endpoint;
};

// Which addresses are acceptable.
enum mainline_scope {
    MAINLINE_PUBLIC,
    MAINLINE_TEST, // regtest and devchain: also private addresses, and many nodes in one network
};

struct mainline_id mainline_id_distance(const struct mainline_id *a, const struct mainline_id *b);
// Sets the first 21 bits of an id to those that BEP 42 derives from its last byte and the address.
void mainline_id_bind(struct mainline_id *id, const struct ip *address);
// Whether the id is valid for the node's address by BEP 42, so that the node cannot have chosen its
// position in the DHT. Always true with MAINLINE_TEST.
bool mainline_node_is_valid(const struct mainline_node *node, enum mainline_scope scope);
// Whether a datagram may go to an endpoint that an answer named.
bool mainline_endpoint_is_usable(const struct endpoint *endpoint, enum mainline_scope scope);
// Whether two endpoints count as one node: they are in one /24, or equal in MAINLINE_TEST.
bool mainline_endpoint_is_same(const struct endpoint *a, const struct endpoint *b,
                               enum mainline_scope scope);

struct endpoint mainline_endpoint_read(struct reader *reader);
void mainline_endpoint_write(struct buffer *out, const struct endpoint *endpoint);
struct mainline_node mainline_node_read(struct reader *reader);
void mainline_node_write(struct buffer *out, const struct mainline_node *node);

#endif
