// Identities and records for the tests of dht/. They are the same in every run, and the same as in
// the other implementation, which produced the literals in these tests.
#ifndef SHOAL_TESTS_UNIT_DHT_NODE_FIXTURE_H
#define SHOAL_TESTS_UNIT_DHT_NODE_FIXTURE_H

#include <sodium.h>
#include <string.h>
#include "dht/transport/identity.h"
#include "dht/transport/record.h"
#include "node/base/encoding/hex.h"
#include "tests/support/seeded.h"

#define NODE_START_SECONDS 1700000000

// A test pool with easy proof of work; pool id 00 01 02 .. 1f.
static inline struct membership node_membership(void)
{
    struct membership membership = {.puzzle_bits = IDENTITY_PUZZLE_BITS_TEST};
    for (unsigned i = 0; i < 32; i++)
        membership.pool_id.bytes[i] = (uint8_t)i;
    return membership;
}

static inline void node_identity(struct identity *identity, uint64_t seed)
{
    struct seeded seeded = {seed};
    struct env env = seeded_env(&seeded);
    identity_begin(identity, &env);
    if (!identity_search(identity, IDENTITY_PUZZLE_BITS_TEST, 1u << 16))
        abort();
    seeded_env_clear(&env);
}

static inline struct wall_time node_wall(int64_t seconds)
{
    return (struct wall_time){(NODE_START_SECONDS + seconds) * 1000};
}

// Encodes the smallest record; returns its size.
static inline size_t node_record_bytes(const struct identity *identity,
                                       const struct membership *membership, uint64_t seq,
                                       uint8_t out[RECORD_SIZE_MAX])
{
    struct node_record record;
    record_init(&record, identity, membership, seq, node_wall(0));
    record_sign(&record, identity);
    struct buffer buffer = buffer_init_fixed(out, RECORD_SIZE_MAX);
    record_encode(&record, &buffer);
    return buffer.size;
}

#endif
