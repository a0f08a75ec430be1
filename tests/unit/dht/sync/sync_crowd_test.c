// Sync with peers that claim much work, stay silent, and reconnect with a new identity before this
// counts as a fault.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include "tests/unit/dht/sync/sync_world.h"

// Node 0 has only an engine. The first `liars` of the others are silent, the rest have the same
// chain.
static struct world *crowded_world(size_t count, size_t liars, const struct toy_growth *growth)
{
    struct world *world = world_new(count);
    world_add_sync(world, 0);
    toy_grow(&world->nodes[count - 1].toy, growth);
    for (size_t i = 1; i < count; i++) {
        struct world_node *node = &world->nodes[i];
        if (i < count - 1)
            toy_copy(&world->nodes[count - 1].toy, &node->toy);
        if (i > liars)
            continue;
        node->answers_left = 0;
        node->claim = toy_tip(&node->toy);
        node->claim.work = u256_from_u64(1000000000 + i);
        node->claim.id.bytes[0] ^= (uint8_t)i;
    }
    for (size_t i = 1; i < count; i++)
        world_connect(world, 0, i);
    return world;
}

static void sync_while_they_come_and_go(struct world *world, size_t liars)
{
    int64_t end_ms = world->ms + 120000;
    for (size_t i = 0; world->nodes[0].phase != SYNC_DONE && world->ms < end_ms; i++) {
        size_t liar = 1 + i % liars;
        world_run(world, 2000);
        world_disconnect(world, 0, liar);
        world_connect(world, 0, liar);
    }
    assert_int_equal(world->nodes[0].phase, SYNC_DONE);
    assert_true(world_same_tip(world, 0, world->count - 1));
}

static void claims_of_reconnecting_peers_do_not_delay_mining(void **state)
{
    (void)state;
    const struct toy_growth growth = {.links = 200, .grains = 10, .work = 1000};
    struct world *world = crowded_world(5, 2, &growth);
    sync_while_they_come_and_go(world, 2);
    world_free(world);
}

static void outbound_peer_is_asked_before_many_inbound_ones(void **state)
{
    (void)state;
    const struct toy_growth growth = {.links = 200, .grains = 10, .work = 1000};
    struct world *world = crowded_world(12, 10, &growth);
    sync_peer_set_outbound(world->nodes[0].sync, 12);
    // The first peer that sent HELLO has had its turn.
    assert_true(world_run_until(world, 0, SYNC_FETCHING, 15000));
    assert_true(world_run_until(world, 0, SYNC_DONE, 120000));
    assert_true(world_same_tip(world, 0, 11));
    world_free(world);
}

static void batches_do_not_wait_for_reconnecting_peers(void **state)
{
    (void)state;
    const struct toy_growth growth = {.links = 100, .grains = 1, .work = 1000};
    struct world *world = crowded_world(12, 5, &growth);
    sync_while_they_come_and_go(world, 5);
    world_free(world);
}

// A peer with the honest chain that claims more work. Following its chain can take an hour.
static void what_a_liar_proves_is_not_proven_again(void **state)
{
    (void)state;
    const struct toy_growth growth = {.links = 2000, .work = 1000};
    struct world *world = crowded_world(4, 1, &growth);
    world->nodes[1].answers_left = -1;
    assert_true(world_run_until(world, 0, SYNC_DONE, 60000));
    assert_true(world_same_tip(world, 0, 3));
    assert_int_equal(world->nodes[0].faults[PEER_FAULT_FALSE_CLAIM], 1);
    assert_int_equal(world->nodes[0].toy.proofs_begun, 1);
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(claims_of_reconnecting_peers_do_not_delay_mining),
        cmocka_unit_test(outbound_peer_is_asked_before_many_inbound_ones),
        cmocka_unit_test(batches_do_not_wait_for_reconnecting_peers),
        cmocka_unit_test(what_a_liar_proves_is_not_proven_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
