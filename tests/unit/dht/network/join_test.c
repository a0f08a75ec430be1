// What a node that cannot join learns from its seeds: that they belong to another pool, or that its
// clock is wrong by hours.
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

#define HOUR_MS (INT64_C(3600) * 1000)

// The second node has another pool id; the secrets are as given.
static uint64_t count_other_pools(bool is_seed_private, bool is_private)
{
    struct network_toynet *toynet = network_toynet_new(51);
    struct net_node *seed = net_add(toynet);
    seed->membership.is_private = is_seed_private;
    net_start(seed);
    struct net_node *node = net_add(toynet);
    node->membership.pool_id.bytes[7] ^= 1;
    node->membership.is_private = is_private;
    net_start(node);
    net_run(toynet, 5000);
    assert_int_equal(node->opened, 0);
    assert_int_equal(stats_of(seed).dht.other_pools, 0);
    uint64_t count = stats_of(node).dht.other_pools;
    network_toynet_free(toynet);
    return count;
}

UNIT_TEST(seed_of_another_pool_says_so)
{
    assert_true(count_other_pools(false, false) > 0);
    assert_true(count_other_pools(false, true) > 0);
}

UNIT_TEST(seed_of_a_private_pool_says_nothing)
{
    assert_int_equal(count_other_pools(true, false), 0);
    assert_int_equal(count_other_pools(true, true), 0);
}

static void node_learns_from_its_seed_that_its_clock_is_hours_off(int64_t error_ms)
{
    struct network_toynet *toynet = network_toynet_new(52);
    net_fill(toynet, 4);
    struct net_node *node = net_add(toynet);
    node->clock_error_ms = error_ms;
    net_start(node);
    net_run(toynet, 60000);
    assert_int_equal(node->opened, 0);
    int64_t offsets = network_clock_ahead_ms(node->network, net_now(node));
    // Records are signed again every half hour.
    assert_in_range(offsets - error_ms, 0, HOUR_MS / 2);
    node->clock_error_ms = 0;
    assert_int_equal(network_clock_ahead_ms(node->network, net_now(node)), 0);
    network_clock_was_set(node->network, net_now(node));
    net_run(toynet, 5000);
    assert_true(node->opened > 0);
    network_toynet_free(toynet);
}

UNIT_TEST(node_with_a_clock_behind_joins_as_soon_as_it_is_set)
{
    node_learns_from_its_seed_that_its_clock_is_hours_off(-3 * HOUR_MS);
}

UNIT_TEST(node_with_a_clock_ahead_joins_as_soon_as_it_is_set)
{
    node_learns_from_its_seed_that_its_clock_is_hours_off(5 * HOUR_MS);
}

UNIT_TEST(refused_record_is_forgotten)
{
    struct network_toynet *toynet = network_toynet_new(53);
    struct net_node *seed = net_add(toynet), *node = net_add(toynet);
    seed->clock_error_ms = -5 * HOUR_MS;
    net_start(seed);
    net_start(node);
    net_run(toynet, 10000);
    assert_true(network_clock_ahead_ms(node->network, net_now(node)) > 0);
    net_stop(seed);
    net_run(toynet, HOUR_MS / 4);
    assert_int_equal(network_clock_ahead_ms(node->network, net_now(node)), 0);
    network_toynet_free(toynet);
}

// The node returns with a wrong clock, without a seed, and finds `left` of its saved nodes.
static void return_to_saved_nodes(size_t left, int64_t *ahead_ms, int64_t *hint_ms)
{
    struct network_toynet *toynet = network_toynet_new(54);
    net_fill(toynet, 4);
    net_run(toynet, 120000);
    struct net_node *node = &toynet->nodes[0];
    net_stop(node);
    node->config.saved = node->saved;
    node->config.saved_size = node->saved_size;
    for (size_t i = 1 + left; i < 4; i++)
        net_stop(&toynet->nodes[i]);
    node->clock_error_ms = 5 * HOUR_MS;
    net_start(node);
    net_run(toynet, 60000);
    assert_int_equal(node->peers, 0);
    *ahead_ms = network_clock_ahead_ms(node->network, net_now(node));
    *hint_ms = network_clock_hint_ms(node->network, false, net_now(node));
    network_toynet_free(toynet);
}

UNIT_TEST(refused_records_of_strangers_count_from_three_networks_on)
{
    int64_t ahead_ms, hint_ms;
    return_to_saved_nodes(2, &ahead_ms, &hint_ms);
    assert_int_equal(ahead_ms, 0);
    assert_in_range(hint_ms, 5 * HOUR_MS, 6 * HOUR_MS);
    return_to_saved_nodes(3, &ahead_ms, &hint_ms);
    assert_in_range(ahead_ms, 5 * HOUR_MS, 6 * HOUR_MS);
}
