// Recovery of a partitioned DHT.
#include <stdlib.h>
#include <string.h>
#include "tests/sim/crypto_model.h"
#include "tests/support/dht_toynet.h"
#include "tests/support/unit.h"

#define HOUR_MS 3600000

static size_t count_known(const struct toynet_node *node)
{
    struct dht_stats stats;
    dht_stats(node->dht, &stats);
    return stats.nodes_ipv4;
}

static struct toynet_node *add_with_seed(struct dht_toynet *toynet, const struct toynet_node *seed)
{
    struct toynet_node *node = toynet_add_idle(toynet);
    dht_add_seed(node->dht, &seed->endpoint, &seed->identity.dht_key);
    dht_start(node->dht, toynet->now);
    node->deadline_ms = toynet->now.mono.ms;
    toynet_run(toynet, 1000);
    return node;
}

// Adds a seed that did not answer when the node joined, but does now.
static void add_late_seed(struct toynet_node *node, const struct toynet_node *seed)
{
    assert_true(dht_add_seed(node->dht, &seed->endpoint, &seed->identity.dht_key));
}

UNIT_TEST(island_joins_the_others_through_a_seed)
{
    struct dht_toynet *toynet = toynet_new(41);
    toynet_fill(toynet, 10);
    struct toynet_node *first = toynet_add_idle(toynet);
    dht_start(first->dht, toynet->now);
    for (size_t i = 0; i < 9; i++)
        add_with_seed(toynet, first);
    toynet_run(toynet, 60000);
    assert_int_equal(count_known(&toynet->nodes[0]), 9);
    assert_int_equal(count_known(&toynet->nodes[15]), 9);
    add_late_seed(&toynet->nodes[15], &toynet->nodes[0]);
    toynet_run(toynet, HOUR_MS);
    for (size_t i = 0; i < 20; i++)
        assert_int_equal(count_known(&toynet->nodes[i]), 19);
    toynet_free(toynet);
}

UNIT_TEST(table_of_the_dead_is_left_through_a_seed)
{
    struct dht_toynet *toynet = toynet_new(42);
    toynet_fill(toynet, 3);
    struct toynet_node *first = toynet_add_idle(toynet);
    dht_start(first->dht, toynet->now);
    struct toynet_node *node = add_with_seed(toynet, first);
    toynet_run(toynet, 30000);
    add_late_seed(node, &toynet->nodes[0]);
    toynet_kill(first);
    toynet_run(toynet, 360000);
    assert_true(count_known(node) >= 3);
    toynet_free(toynet);
}

// No node has a reachable seed. They were connected for two days, then partitioned for two more.
UNIT_TEST(who_was_away_for_days_is_found_again)
{
    struct dht_toynet *toynet = toynet_new(43);
    toynet_fill(toynet, 6);
    toynet_run(toynet, 48 * (int64_t)HOUR_MS);
    struct toynet_node *away = &toynet->nodes[5];
    toynet_kill(away);
    toynet_run(toynet, 48 * (int64_t)HOUR_MS);
    assert_int_equal(count_known(&toynet->nodes[1]), 4);
    toynet_restart(away);
    dht_start(away->dht, toynet->now);
    away->deadline_ms = toynet->now.mono.ms;
    toynet_run(toynet, 2 * (int64_t)HOUR_MS);
    assert_int_equal(count_known(away), 5);
    assert_int_equal(count_known(&toynet->nodes[1]), 5);
    toynet_free(toynet);
}

UNIT_TEST(seed_that_moves_every_day_takes_no_place_of_others)
{
    struct dht_toynet *toynet = toynet_new(45);
    struct toynet_node *node = toynet_add_idle(toynet);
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
    toynet_free(toynet);
}

// A machine that was suspended, or gets the right time only once it is online.
UNIT_TEST(own_record_is_of_time_after_the_clock_jumped)
{
    static const int64_t jumps_ms[] = {8 * (int64_t)HOUR_MS, -5 * (int64_t)HOUR_MS, HOUR_MS};
    struct dht_toynet *toynet = toynet_new(44);
    struct toynet_node *node = toynet_add(toynet);
    for (size_t i = 0; i < sizeof jumps_ms / sizeof jumps_ms[0]; i++) {
        uint8_t bytes[RECORD_SIZE_MAX];
        struct node_record record;
        toynet_run(toynet, 1000);
        toynet->now.wall.ms += jumps_ms[i];
        struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
        dht_own_record(node->dht, &out, toynet->now);
        assert_int_equal(
            record_verify(bytes, out.size, &toynet->membership, toynet->now.wall, &record),
            RECORD_VALID);
        assert_true(record.expiry > wall_seconds(toynet->now.wall) + RECORD_LIFETIME_SECONDS / 2);
    }
    toynet_free(toynet);
}

int main(void)
{
    crypto_model_use(true);
    return unit_run("tests", nullptr);
}
