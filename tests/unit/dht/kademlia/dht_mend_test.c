// Recovery of a partitioned DHT.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include <sodium.h>
#include "tests/sim/crypto_model.h"
#include "tests/support/dht_world.h"

#define HOUR_MS 3600000

static size_t count_known(const struct world_node *node)
{
    struct dht_stats stats;
    dht_stats(node->dht, &stats);
    return stats.nodes_ipv4;
}

static struct world_node *add_with_seed(struct dht_world *world, const struct world_node *seed)
{
    struct world_node *node = world_add_idle(world);
    dht_add_seed(node->dht, &seed->endpoint, &seed->identity.dht_key);
    dht_start(node->dht, world->now);
    node->deadline_ms = world->now.mono.ms;
    world_run(world, 1000);
    return node;
}

// Adds a seed that did not answer when the node joined, but does now.
static void add_late_seed(struct world_node *node, const struct world_node *seed)
{
    assert_true(dht_add_seed(node->dht, &seed->endpoint, &seed->identity.dht_key));
}

static void island_joins_the_others_through_a_seed(void **state)
{
    (void)state;
    struct dht_world *world = world_new(41);
    world_fill(world, 10);
    struct world_node *first = world_add_idle(world);
    dht_start(first->dht, world->now);
    for (size_t i = 0; i < 9; i++)
        add_with_seed(world, first);
    world_run(world, 60000);
    assert_int_equal(count_known(&world->nodes[0]), 9);
    assert_int_equal(count_known(&world->nodes[15]), 9);
    add_late_seed(&world->nodes[15], &world->nodes[0]);
    world_run(world, HOUR_MS);
    for (size_t i = 0; i < 20; i++)
        assert_int_equal(count_known(&world->nodes[i]), 19);
    world_free(world);
}

static void table_of_the_dead_is_left_through_a_seed(void **state)
{
    (void)state;
    struct dht_world *world = world_new(42);
    world_fill(world, 3);
    struct world_node *first = world_add_idle(world);
    dht_start(first->dht, world->now);
    struct world_node *node = add_with_seed(world, first);
    world_run(world, 30000);
    add_late_seed(node, &world->nodes[0]);
    world_kill(first);
    world_run(world, 360000);
    assert_true(count_known(node) >= 3);
    world_free(world);
}

// No node has a reachable seed. They were connected for two days, then partitioned for two more.
static void who_was_away_for_days_is_found_again(void **state)
{
    (void)state;
    struct dht_world *world = world_new(43);
    world_fill(world, 6);
    world_run(world, 48 * (int64_t)HOUR_MS);
    struct world_node *away = &world->nodes[5];
    world_kill(away);
    world_run(world, 48 * (int64_t)HOUR_MS);
    assert_int_equal(count_known(&world->nodes[1]), 4);
    world_restart(away);
    dht_start(away->dht, world->now);
    away->deadline_ms = world->now.mono.ms;
    world_run(world, 2 * (int64_t)HOUR_MS);
    assert_int_equal(count_known(away), 5);
    assert_int_equal(count_known(&world->nodes[1]), 5);
    world_free(world);
}

static void seed_that_moves_every_day_takes_no_place_of_others(void **state)
{
    (void)state;
    struct dht_world *world = world_new(45);
    struct world_node *node = world_add_idle(world);
    struct endpoint endpoint = node->endpoint;
    const struct dht_key mover = {{1}};
    const struct dht_key other = {{2}};
    for (unsigned i = 0; i < 3 * DHT_SEEDS_MAX; i++) {
        endpoint.port = (uint16_t)(1 + i);
        assert_true(dht_add_seed(node->dht, &endpoint, i == 0 ? &other : &mover));
    }
    assert_false(dht_add_seed(node->dht, &endpoint, &(struct dht_key){{3}}));
    endpoint.port = 1;
    assert_true(dht_add_seed(node->dht, &endpoint, &other)); // the first seed is still stored
    world_free(world);
}

// A machine that was suspended, or gets the right time only once it is online.
static void own_record_is_of_time_after_the_clock_jumped(void **state)
{
    (void)state;
    static const int64_t jumps_ms[] = {8 * (int64_t)HOUR_MS, -5 * (int64_t)HOUR_MS, HOUR_MS};
    struct dht_world *world = world_new(44);
    struct world_node *node = world_add(world);
    for (size_t i = 0; i < sizeof jumps_ms / sizeof jumps_ms[0]; i++) {
        uint8_t bytes[RECORD_SIZE_MAX];
        struct buffer out;
        struct node_record record;
        world_run(world, 1000);
        world->now.wall.ms += jumps_ms[i];
        buffer_init_fixed(&out, bytes, sizeof bytes);
        dht_own_record(node->dht, &out, world->now);
        assert_int_equal(
            record_verify(bytes, out.size, &world->membership, world->now.wall, &record),
            RECORD_VALID);
        assert_true(record.expiry > wall_seconds(world->now.wall) + RECORD_LIFETIME_SECONDS / 2);
    }
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(island_joins_the_others_through_a_seed),
        cmocka_unit_test(table_of_the_dead_is_left_through_a_seed),
        cmocka_unit_test(who_was_away_for_days_is_found_again),
        cmocka_unit_test(seed_that_moves_every_day_takes_no_place_of_others),
        cmocka_unit_test(own_record_is_of_time_after_the_clock_jumped),
    };
    crypto_model_use(true);
    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
