// Nodes without UDP, and behind a proxy: how they join, find further peers, and keep them.
#include "tests/sim/crypto_model.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

#define MINUTE_MS INT64_C(60000)
#define HOUR_MS   (60 * MINUTE_MS)

static const struct ip exit_address = {IP_V4, {40, 1, 1, 1}};

static struct net_node *add_reachable(struct network_toynet *toynet)
{
    struct net_node *node = net_add(toynet);
    node->config.public_ipv4 = node->endpoint;
    net_start(node);
    net_run(toynet, 1000);
    return node;
}

static struct network_toynet *pool_of(size_t count)
{
    struct network_toynet *toynet = network_toynet_new(1);
    while (toynet->nodes_count < count)
        add_reachable(toynet);
    net_run(toynet, 10000);
    return toynet;
}

static struct net_node *add_proxied(struct network_toynet *toynet)
{
    struct net_node *node = net_add(toynet);
    net_use_proxy(node, &exit_address);
    return node;
}

static void start_with_seed(struct net_node *node, const struct network_seed *seed)
{
    node->config.seeds = seed;
    node->config.seeds_count = 1;
    net_start(node);
}

static enum network_seed_state state_of(const struct net_node *node,
                                        const struct network_seed *seed)
{
    return network_seed_state(node->network, seed, net_now(node));
}

static void assert_no_bans(const struct network_toynet *toynet)
{
    for (size_t i = 0; i < toynet->nodes_count; i++)
        assert_int_equal(toynet->nodes[i].banned, 0);
}

UNIT_TEST(node_whose_udp_is_blocked_fills_its_slots_syncs_and_relays)
{
    struct network_toynet *toynet = pool_of(14);
    struct hash256 old = net_mine(&toynet->nodes[3], true);
    const struct network_seed keyless = {.endpoint = toynet->nodes[0].endpoint};
    struct net_node *with_key = net_add(toynet), *without_key = net_add(toynet);
    with_key->blocks_udp = without_key->blocks_udp = true;
    net_start(with_key);
    start_with_seed(without_key, &keyless);
    net_run(toynet, 20000);
    assert_int_equal(stats_of(with_key).outbound, PEERS_OUTBOUND);
    assert_int_equal(stats_of(without_key).outbound, PEERS_OUTBOUND);
    assert_true(network_is_synced(with_key->network));
    assert_in_range(network_population(with_key->network), 14, 16);
    struct hash256 own = net_mine(without_key, true);
    net_run(toynet, 2000);
    assert_int_equal(net_count_having(toynet, &old), 16);
    assert_int_equal(net_count_having(toynet, &own), 16);
    assert_no_bans(toynet);
    network_toynet_free(toynet);
}

UNIT_TEST(seed_that_answers_datagrams_gets_no_knock_over_tcp)
{
    struct network_toynet *toynet = pool_of(1);
    struct net_node *node = net_add(toynet);
    node->connect_ms = 4000; // it has no peer when a knock is due
    net_start(node);
    net_run(toynet, HOUR_MS);
    assert_int_equal(node->peers, 1);
    assert_int_equal(stats_of(node).dialled, 1);
    network_toynet_free(toynet);
}

UNIT_TEST(seed_without_udp_and_address_is_found_again_by_a_node_with_other_peers)
{
    struct network_toynet *toynet = pool_of(2);
    struct net_node *seed = net_add(toynet), *member = &toynet->nodes[1];
    const struct network_seed given = {seed->endpoint, seed->identity.dht_key};
    seed->blocks_udp = true;
    seed->config.saved = (const uint8_t *)""; // it gets no seed of its own
    member->is_closed_in = true;
    net_kill(member);
    net_kill(&toynet->nodes[0]);
    net_start(seed);
    start_with_seed(member, &given);
    net_run(toynet, 10000);
    assert_int_equal(net_connections_between(member, seed), 1);
    assert_int_equal(stats_of(seed).inbound, 1);

    net_kill(seed);
    net_start(&toynet->nodes[0]);
    network_add_seed(member->network, &(struct network_seed){toynet->nodes[0].endpoint, {}},
                     toynet->now);
    net_run(toynet, 10 * MINUTE_MS);
    assert_int_equal(member->peers, 1);
    net_start(seed);
    net_run(toynet, 4 * MINUTE_MS);
    assert_int_equal(net_connections_between(member, seed), 1);
    network_toynet_free(toynet);
}

UNIT_TEST(state_of_a_seed_tells_why_a_knock_fails)
{
    struct network_toynet *toynet = pool_of(2);
    struct net_node *stranger = net_add(toynet), *node = add_proxied(toynet);
    const struct network_seed seeds[] = {
        {toynet->nodes[0].endpoint, toynet->nodes[1].identity.dht_key},
        {.endpoint = stranger->endpoint},
        {.endpoint = {exit_address, 1}}};
    stranger->membership.pool_id.bytes[0] ^= 1;
    net_start(stranger);
    node->config.seeds = seeds;
    node->config.seeds_count = 3;
    net_start(node);
    net_run(toynet, NETWORK_PROXY_MS);
    assert_int_equal(state_of(node, &seeds[0]), NETWORK_SEED_OTHER_KEY);
    assert_int_equal(state_of(node, &seeds[1]), NETWORK_SEED_REFUSES);
    assert_int_equal(state_of(node, &seeds[2]), NETWORK_SEED_UNKNOWN);
    net_run(toynet, 10000);
    assert_int_equal(state_of(node, &seeds[2]), NETWORK_SEED_SILENT);
    assert_int_equal(node->opened + stats_of(node).book, 0);
    assert_in_range(stats_of(stranger).accepted, 4, 6); // one in 15 seconds
    assert_no_bans(toynet);
    network_toynet_free(toynet);
}

UNIT_TEST(wrong_clock_is_found_in_the_answer_and_the_node_joins_once_it_is_set)
{
    struct network_toynet *toynet = pool_of(1);
    struct net_node *node = add_proxied(toynet);
    node->clock_error_ms = 5 * HOUR_MS;
    net_start(node);
    net_run(toynet, 5000);
    assert_int_equal(node->opened, 0);
    assert_in_range(network_clock_ahead_ms(node->network, net_now(node)), 5 * HOUR_MS, 6 * HOUR_MS);
    node->clock_error_ms = 0;
    net_run(toynet, 20000);
    assert_int_equal(node->peers, 1);
    network_toynet_free(toynet);
}

UNIT_TEST(slow_proxy_has_time_to_connect_and_its_node_passes_on_no_record)
{
    struct network_toynet *toynet = pool_of(3);
    struct net_node *node = add_proxied(toynet);
    node->connect_ms = 50000;
    net_start(node);
    net_run(toynet, 2 * MINUTE_MS);
    assert_int_equal(node->peers, 3);
    assert_int_equal(stats_of(node).dial_failures, 0);
    assert_int_equal(stats_of(node).dht.requests_sent, 0);
    const struct network_traffic sent = stats_of(node).traffic[PEER_PEERS - PEER_HELLO];
    assert_in_range(sent.bytes_sent, 1, 3 * RECORD_SIZE_MAX);
    network_toynet_free(toynet);
}

UNIT_TEST(node_learns_of_later_nodes_from_its_peers)
{
    struct network_toynet *toynet = pool_of(1);
    struct net_node *node = add_proxied(toynet);
    net_start(node);
    net_run(toynet, HOUR_MS);
    add_reachable(toynet);
    add_reachable(toynet);
    net_run(toynet, 3 * MINUTE_MS);
    assert_int_equal(node->peers, 3);
    assert_in_range(stats_of(node).traffic[PEER_PEERS - PEER_HELLO].messages_sent, 25, 36);
    assert_no_bans(toynet);
    network_toynet_free(toynet);
}

// Its routing table keeps the nodes that no longer answer.
UNIT_TEST(node_that_loses_its_udp_later_asks_its_peers_too)
{
    struct network_toynet *toynet = pool_of(2);
    struct net_node *node = net_add(toynet);
    node->is_closed_in = true;
    net_start(node);
    net_run(toynet, MINUTE_MS);
    node->blocks_udp = true;
    net_run(toynet, 5 * MINUTE_MS);
    add_reachable(toynet);
    net_run(toynet, 3 * MINUTE_MS);
    assert_int_equal(node->peers, 3);
    network_toynet_free(toynet);
}

// A new invitation adds its seed to that of the old one.
UNIT_TEST(seed_that_is_also_listed_with_its_former_key_is_reached)
{
    struct network_toynet *toynet = pool_of(1);
    struct net_node *seed = &toynet->nodes[0], *node = add_proxied(toynet);
    const struct network_seed seeds[] = {{seed->endpoint, seed->identity.dht_key},
                                         {seed->endpoint, {{9}}}};
    node->connect_ms = 20000;
    start_with_seed(node, &seeds[0]);
    for (size_t i = 1; i < 6; i++) { // the node's caller repeats its list
        network_add_seed(node->network, &seeds[i % 2], toynet->now);
        net_run(toynet, 5000);
    }
    assert_int_equal(node->peers, 1);
    assert_int_equal(state_of(node, &seeds[0]), NETWORK_SEED_ANSWERS);
    assert_int_equal(state_of(node, &seeds[1]), NETWORK_SEED_OTHER_KEY);
    network_toynet_free(toynet);
}

UNIT_TEST(key_that_is_added_to_a_seed_keeps_other_nodes_at_its_address_out)
{
    struct network_toynet *toynet = pool_of(1);
    struct net_node *node = add_proxied(toynet);
    const struct network_seed keyless = {.endpoint = toynet->nodes[0].endpoint};
    node->connect_ms = 2000;
    start_with_seed(node, &keyless);
    net_run(toynet, 1000);
    network_add_seed(node->network, &(struct network_seed){keyless.endpoint, {{9}}}, toynet->now);
    net_run(toynet, MINUTE_MS);
    assert_int_equal(node->opened, 0);
    network_toynet_free(toynet);
}

// The seed is gone for good, and the outage lasts longer than any record.
static struct net_node *lose_proxy_and_seed(struct network_toynet *toynet, int64_t connected_ms)
{
    struct net_node *node = add_proxied(toynet);
    net_start(node);
    net_run(toynet, connected_ms);
    assert_int_equal(node->peers, toynet->nodes_count - 1);
    net_break_proxy(node);
    net_kill(&toynet->nodes[0]);
    return node;
}

UNIT_TEST(dead_proxy_costs_no_known_peer)
{
    struct network_toynet *toynet = pool_of(4);
    struct net_node *node = lose_proxy_and_seed(toynet, 10000);
    net_run(toynet, 1000);
    uint64_t dialled = stats_of(node).dialled;
    net_run(toynet, 3 * HOUR_MS);
    assert_int_equal(node->peers, 0);
    assert_int_equal(stats_of(node).book, 4);
    assert_in_range(stats_of(node).dialled - dialled, 1, 5 * 3 * HOUR_MS / PEERS_POSTPONE_MS);
    node->is_proxy_down = false;
    net_run(toynet, PEERS_POSTPONE_MS + 1000);
    assert_int_equal(node->peers, 3);
    network_toynet_free(toynet);
}

UNIT_TEST(peers_outlast_two_days_in_which_the_proxy_reaches_none)
{
    struct network_toynet *toynet = pool_of(2);
    struct net_node *node = add_proxied(toynet);
    net_start(node);
    net_run(toynet, 10000);
    net_kill(&toynet->nodes[0]);
    net_kill(&toynet->nodes[1]);
    net_run(toynet, 48 * HOUR_MS);
    net_start(&toynet->nodes[1]);
    net_run(toynet, 3 * PEERS_LOST_MS);
    assert_int_equal(node->peers, 1);
    assert_int_equal(stats_of(node).book, 1);
    network_toynet_free(toynet);
}

UNIT_TEST(connections_that_the_proxy_cut_short_are_no_failures)
{
    struct network_toynet *toynet = pool_of(4);
    struct net_node *node = lose_proxy_and_seed(toynet, 20000);
    net_run(toynet, 2000);
    node->is_proxy_down = false;
    net_run(toynet, PEERS_POSTPONE_MS + 1000);
    assert_int_equal(node->peers, 3);
    network_toynet_free(toynet);
}

UNIT_TEST(peers_are_remembered_over_a_restart_during_a_long_outage)
{
    struct network_toynet *toynet = pool_of(4);
    struct net_node *node = lose_proxy_and_seed(toynet, 10000);
    net_run(toynet, MINUTE_MS);
    net_stop(node);
    net_run(toynet, 3 * HOUR_MS);
    node->is_proxy_down = false;
    node->config.saved = node->saved;
    node->config.saved_size = node->saved_size;
    net_start(node);
    net_run(toynet, 5000);
    assert_int_equal(node->peers, 3);
    network_toynet_free(toynet);
}

UNIT_TEST(node_joins_through_a_seed_that_has_no_slot_for_its_exit)
{
    struct network_toynet *toynet = pool_of(3);
    const struct endpoint exit = {exit_address, 50000};
    for (unsigned i = 0; i < 6; i++) {
        net_attacker_hello(net_attack(&toynet->nodes[0], nullptr, &exit), nullptr);
        net_run(toynet, 2000);
    }
    struct net_node *node = add_proxied(toynet);
    net_start(node);
    net_run(toynet, 5000);
    assert_int_equal(net_connections_between(node, &toynet->nodes[0]), 0);
    assert_int_equal(node->peers, 2);
    network_toynet_free(toynet);
}

UNIT_TEST(ban_of_one_node_leaves_the_others_of_its_exit)
{
    struct network_toynet *toynet = pool_of(1);
    struct net_node *victim = &toynet->nodes[0], *honest = add_proxied(toynet);
    const struct endpoint exit = {exit_address, 50000};
    net_start(honest);
    net_run(toynet, 5000);
    net_attacker_send(net_attack(victim, nullptr, &exit), PEER_HELLO, "x", 1);
    assert_int_equal(victim->banned, 1);
    struct hash256 share = net_mine(honest, true);
    net_run(toynet, MINUTE_MS);
    assert_int_equal(honest->closed, 0);
    assert_int_equal(net_count_having(toynet, &share), 2);

    assert_true(net_attack(victim, nullptr, &exit)->is_closed);
    assert_int_equal(victim->opened, 1);
    net_stop(honest);
    net_start(honest);
    net_run(toynet, 5000);
    assert_int_equal(honest->peers, 1);
    network_toynet_free(toynet);
}

UNIT_TEST(seed_stays_connected_if_the_address_in_its_record_does_not_work)
{
    struct network_toynet *toynet = network_toynet_new(1);
    struct net_node *seed = net_add(toynet), *node = add_proxied(toynet);
    seed->config.public_ipv4 = (struct endpoint){exit_address, 1};
    net_start(seed);
    net_start(node);
    net_run(toynet, 2 * MINUTE_MS);
    net_kill(seed);
    net_run(toynet, 40000); // a dial to that address has begun
    net_start(seed);
    net_run(toynet, 20000);
    assert_int_equal(node->peers, 1);
    net_run(toynet, 5 * MINUTE_MS);
    assert_int_equal(node->opened, 2);
    network_toynet_free(toynet);
}

// Of two connections, the seed would keep the newer one and this node the older one.
UNIT_TEST(knock_that_overtakes_a_dial_to_its_seed_leaves_one_connection)
{
    struct network_toynet *toynet = pool_of(1);
    struct net_node *node = add_proxied(toynet);
    node->connect_ms = PEERS_RETRY_MIN_MS + 10000;
    net_start(node);
    net_run(toynet, 3 * MINUTE_MS);
    net_kill(&toynet->nodes[0]);
    net_start(&toynet->nodes[0]);
    net_run(toynet, 5 * MINUTE_MS);
    assert_int_equal(stats_of(node).dialled, 3);
    assert_int_equal(node->closed, 1);
    assert_int_equal(node->peers, 1);
    network_toynet_free(toynet);
}

int main(void)
{
    crypto_model_use(true);
    return unit_run("tests", nullptr);
}
