// A new node with one hostile peer and some honest ones.
#ifndef SHOAL_TESTS_UNIT_DHT_SYNC_HOSTILE_H
#define SHOAL_TESTS_UNIT_DHT_SYNC_HOSTILE_H

#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/toynet.h"

#define REQUESTS(node, type) ((node)->requests[(type) - PEER_HELLO])

static const struct toy_growth plain = {.links = 200, .grains = 10, .work = 1000};

// As in sync_test: nodes 1.. have the same chain, node 0 has only an engine. Node 1 is hostile.
static inline struct sync_toynet *toynet_of(size_t count)
{
    struct sync_toynet *toynet = toynet_new(count);
    toynet_add_sync(toynet, 0);
    toy_grow(&toynet->nodes[1].toy, &plain);
    for (size_t i = 2; i < count; i++)
        toy_copy(&toynet->nodes[1].toy, &toynet->nodes[i].toy);
    return toynet;
}

static inline void connect_all(struct sync_toynet *toynet)
{
    for (size_t i = 1; i < toynet->count; i++)
        toynet_connect(toynet, 0, i);
}

// The node claims this work, with a tip that it does not have.
static inline void claim(struct sync_toynet *toynet, size_t number, uint64_t work)
{
    struct toynet_node *node = &toynet->nodes[number];
    node->claim = toy_tip(&node->toy);
    node->claim.work = u256_from_u64(work);
    node->claim.id.bytes[0] ^= 1;
    node->claim.height += 1000;
}

// With this function, a toy chain counts recent work.
static inline void same_work_at(void *, const struct chain_tip *tip, uint32_t, struct u256 *work)
{
    *work = tip->work;
}

// Runs until node 0 has sent this many requests of a type.
static inline void run_until_requests(struct sync_toynet *toynet, enum peer_message_type type,
                                      unsigned count)
{
    for (unsigned ms = 0; REQUESTS(&toynet->nodes[0], type) < count; ms++) {
        assert_true(ms < 60000);
        toynet_run(toynet, 1);
    }
}

static inline enum found no_body(void *, const struct hash256 *, struct buffer *)
{
    return FOUND_NO;
}

// Asserts that node 0 syncs to the last node, which is honest, and counts this many faults, all by
// node 1.
static inline void expect_synced(struct sync_toynet *toynet, enum peer_fault fault, unsigned faults)
{
    struct toynet_node *node = &toynet->nodes[0];
    size_t honest = toynet->count - 1;
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 120000));
    assert_true(toynet_same_tip(toynet, 0, honest));
    assert_true(toy_is_whole(&node->toy, 1));
    assert_int_equal(node->faults[fault], faults);
    for (size_t i = 2; i < toynet->count; i++)
        assert_int_equal(node->faults_of[i], 0);
}

#endif
