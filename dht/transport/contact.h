// Nodes of the DHT. A contact is a node that has proven its id to us. A hint is an unverified node
// from another node's answer. Hints contain only the first bits of the id, enough to order them by
// distance, so that 16 of them and a record fit into a datagram. Plain data; used mainly by
// dht/kademlia/.
#ifndef SHOAL_DHT_TRANSPORT_CONTACT_H
#define SHOAL_DHT_TRANSPORT_CONTACT_H

#include <stdint.h>
#include <string.h>
#include "dht/transport/endpoint.h"
#include "dht/transport/identity.h"
#include "node/base/encoding/hash.h"

struct contact {
    struct node_id id;
    struct dht_key key;
    struct endpoint endpoint;
};

// The first 64 bits of a node id or of a searched key, most significant first. Enough for look-ups:
// two ids of a pool will not agree in all of them.
struct id_start {
    uint64_t value;
};

struct hint {
    struct id_start id_start;
    struct dht_key key;
    struct endpoint endpoint;
};

static inline struct id_start id_start_of(const struct hash256 *id)
{
    const uint8_t *at = id->bytes;
    // In one expression, which compilers turn into a single load. This is a hot path.
    return (struct id_start){(uint64_t)at[0] << 56 | (uint64_t)at[1] << 48 | (uint64_t)at[2] << 40 |
                             (uint64_t)at[3] << 32 | (uint64_t)at[4] << 24 | (uint64_t)at[5] << 16 |
                             (uint64_t)at[6] << 8 | at[7]};
}
static inline struct hint hint_of(const struct contact *contact)
{
    return (struct hint){id_start_of(&contact->id.hash), contact->key, contact->endpoint};
}
static inline bool dht_key_equal(const struct dht_key *a, const struct dht_key *b)
{
    return memcmp(a->bytes, b->bytes, sizeof a->bytes) == 0;
}
// Part of a public key, for quick searches: different values mean different keys.
static inline uint64_t key_start(const uint8_t key[32])
{
    uint64_t start;
    memcpy(&start, key, sizeof start);
    return start;
}
// XOR distance: smaller is nearer.
static inline uint64_t id_distance(struct id_start a, struct id_start b)
{
    return a.value ^ b.value;
}

#endif
