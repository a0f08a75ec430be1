// A new node with one hostile peer and some honest ones.
#ifndef SHOAL_TESTS_UNIT_DHT_SYNC_SYNC_HOSTILE_H
#define SHOAL_TESTS_UNIT_DHT_SYNC_SYNC_HOSTILE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include <string.h>
#include "tests/unit/dht/sync/sync_world.h"

#define REQUESTS(node, type) ((node)->requests[(type)-PEER_HELLO])

static const struct toy_growth plain = {.links = 200, .grains = 10, .work = 1000};

// As in sync_test: nodes 1.. have the same chain, node 0 has only an engine. Node 1 is hostile.
static inline struct world *world_of(size_t count)
{
    struct world *world = world_new(count);
    world_add_sync(world, 0);
    toy_grow(&world->nodes[1].toy, &plain);
    for (size_t i = 2; i < count; i++)
        toy_copy(&world->nodes[1].toy, &world->nodes[i].toy);
    return world;
}

static inline void connect_all(struct world *world)
{
    for (size_t i = 1; i < world->count; i++)
        world_connect(world, 0, i);
}

static inline enum found no_body(void *context, const struct hash256 *id, struct buffer *out)
{
    (void)context;
    (void)id;
    (void)out;
    return FOUND_NO;
}

// Node 0 reaches the chain of the last node, which is honest. This many faults are counted, all by
// node 1.
static inline void expect_synced(struct world *world, enum peer_fault fault, unsigned faults)
{
    struct world_node *node = &world->nodes[0];
    size_t honest = world->count - 1;
    assert_true(world_run_until(world, 0, SYNC_DONE, 120000));
    assert_true(world_same_tip(world, 0, honest));
    assert_true(toy_is_whole(&node->toy, 1));
    assert_int_equal(node->faults[fault], faults);
    for (size_t i = 2; i < world->count; i++)
        assert_int_equal(node->faults_of[i], 0);
}

#endif
