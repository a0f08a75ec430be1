// The messages of a read-only client of the mainline DHT (KRPC: BEP 5, BEP 43). It encodes the
// queries get_peers and announce_peer, and decodes their answers. The caller sends.
#ifndef SHOAL_DHT_MAINLINE_KRPC_H
#define SHOAL_DHT_MAINLINE_KRPC_H

#include <stddef.h>
#include <stdint.h>
#include "dht/mainline/node.h"

#define KRPC_SIZE_MAX       1500
#define KRPC_QUERY_SIZE_MAX 256
#define KRPC_TOKEN_SIZE_MAX 64  // a longer token counts as none
#define KRPC_NODES_MAX      8   // per answer; further nodes, like further values, are ignored
#define KRPC_VALUES_MAX     100 // as many as libtorrent sends

struct krpc_transaction {
    uint8_t bytes[4];
};

// Permits an announcement at the node that issued it.
struct krpc_token {
    uint8_t size; // 0: none
    uint8_t bytes[KRPC_TOKEN_SIZE_MAX];
};

struct krpc_query {
    struct krpc_transaction transaction;
    struct mainline_id id; // of the sender
    struct mainline_id info_hash;
    const struct krpc_token *token; // announce_peer; nullptr: get_peers
    uint16_t port;                  // announce_peer
};

struct krpc_answer {
    struct krpc_transaction transaction;
    bool is_error; // if set, the members below are empty
    struct mainline_id id;
    struct ip seen_as; // our address as the node reports it (BEP 42); no family: not reported
    struct krpc_token token;
    struct mainline_node nodes[KRPC_NODES_MAX];
    size_t nodes_count;
    struct endpoint values[KRPC_VALUES_MAX]; // announced under the info hash
    size_t values_count;
};

// Appends at most KRPC_QUERY_SIZE_MAX bytes.
void krpc_query_encode(const struct krpc_query *query, struct buffer *out);
// False for queries, and for whatever cannot be an answer to one of ours. Optional members of a
// wrong form, such as IPv6 addresses, are skipped.
bool krpc_answer_decode(const void *data, size_t size, struct krpc_answer *answer);

#endif
