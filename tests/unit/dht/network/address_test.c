// Addresses that the router or the operator gives: what confirms them, and what replaces them.
#include "dht/network/state.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

#define MINUTE_MS 60000

static const struct endpoint elsewhere = {{IP_V4, {30, 1, 1, 1}}, 8400};

// A node that is not started, beside two reachable ones.
static struct net_node *newcomer(void)
{
    struct network_toynet *toynet = lonely_toynet(3);
    net_fill(toynet, 1);
    net_run(toynet, 3 * MINUTE_MS);
    return net_add(toynet);
}

static void map(struct net_node *node, struct endpoint endpoint)
{
    network_set_mapping(node->network, &endpoint, net_now(node));
}

static bool publishes(const struct net_node *node, const struct endpoint *endpoint)
{
    const struct endpoint published = stats_of(node).own_ipv4;
    return endpoint_equal(&published, endpoint);
}

UNIT_TEST(configured_address_stays_in_the_record_but_is_reachable_only_if_reached)
{
    struct net_node *node = newcomer();
    node->config.public_ipv4 = node->endpoint;
    node->is_closed_in = true;
    net_start(node);
    map(node, elsewhere);
    net_run(node->toynet, 10 * MINUTE_MS);
    assert_false(stats_of(node).is_reachable);
    assert_true(publishes(node, &node->endpoint));
    assert_int_not_equal(node->learned_ms, 0);
    node->is_closed_in = false;
    net_run(node->toynet, 10 * MINUTE_MS);
    assert_true(stats_of(node).is_reachable);
    uint64_t accepted = stats_of(node).accepted;
    net_run(node->toynet, MINUTE_MS);
    assert_int_equal(stats_of(node).accepted, accepted); // no further dial-back is due
    network_toynet_free(node->toynet);
}

UNIT_TEST(dial_back_to_the_true_address_does_not_confirm_a_wrong_configured_one)
{
    struct net_node *node = newcomer();
    node->config.public_ipv4 = elsewhere;
    net_start(node);
    net_run(node->toynet, 10 * MINUTE_MS);
    assert_int_equal(node->peers, 2);
    assert_int_equal(network_reach(node->network), NETWORK_UNCONFIRMED);
    network_toynet_free(node->toynet);
}

UNIT_TEST(mapping_with_a_wrong_address_or_a_dead_port_gives_way_to_what_works)
{
    for (unsigned is_port = 0; is_port < 2; is_port++) {
        struct net_node *node = newcomer();
        net_start(node);
        map(node, is_port ? (struct endpoint){node->endpoint.address, 8401} : elsewhere);
        net_run(node->toynet, 10 * MINUTE_MS);
        assert_true(publishes(node, &node->endpoint));
        assert_true(stats_of(node).is_reachable);
        network_toynet_free(node->toynet);
    }
}

static void call_from(struct net_node *node, const char *address)
{
    struct endpoint from = {.port = 50000};
    assert_true(ip_parse(address, &from.address));
    net_attacker_hello(net_attack(node, nullptr, &from), nullptr);
}

UNIT_TEST(peer_in_the_same_home_confirms_nothing)
{
    struct net_node *node = net_add(network_toynet_new(2));
    node->config.is_crowded = true; // makes no exception for a configured address
    node->config.public_ipv4 = node->config.public_ipv6 = elsewhere;
    assert_true(ip_parse("2a01:4f8:1:2::5", &node->config.public_ipv6.address));
    net_start(node);
    call_from(node, "192.168.1.7");
    call_from(node, "30.1.1.1");
    call_from(node, "2a01:4f8:1:2::6");
    assert_int_equal(node->peers, 3);
    assert_false(stats_of(node).is_reachable);
    call_from(node, "2a01:4f8:2:2::6");
    assert_true(stats_of(node).is_on_internet);
    network_toynet_free(node->toynet);
}

// No node can be asked to dial back, and the router answers only after the member has connected.
UNIT_TEST(unreachable_member_proves_the_open_port_while_it_stays)
{
    struct network_toynet *toynet = network_toynet_new(4);
    struct net_node *founder = net_add(toynet), *member = net_add(toynet);
    member->is_closed_in = true;
    net_start(founder);
    net_start(member);
    net_run(toynet, 2000);
    assert_true(stats_of(founder).is_on_internet);
    map(founder, founder->endpoint);
    net_run(toynet, 2 * MINUTE_MS);
    assert_true(stats_of(founder).is_on_internet);
    net_stop(member);
    net_run(toynet, 2 * MINUTE_MS);
    assert_int_equal(network_reach(founder->network), NETWORK_UNCONFIRMED);
    assert_true(publishes(founder, &founder->endpoint));
    network_toynet_free(toynet);
}

UNIT_TEST(seed_is_dialled_at_the_port_that_answers_although_its_mapping_has_another)
{
    struct network_toynet *toynet = network_toynet_new(5);
    struct net_node *founder = net_add(toynet), *member = net_add(toynet);
    member->is_closed_in = true;
    net_start(founder);
    map(founder, (struct endpoint){founder->endpoint.address, 8401});
    net_start(member);
    net_run(toynet, MINUTE_MS);
    assert_int_equal(member->peers, 1);
    network_toynet_free(toynet);
}

UNIT_TEST(caller_does_not_postpone_the_check_of_a_mapping)
{
    struct net_node *node = newcomer();
    net_start(node);
    map(node, elsewhere);
    call_from(node, "40.1.1.1");
    net_run(node->toynet, 10 * MINUTE_MS);
    assert_true(publishes(node, &node->endpoint));
    network_toynet_free(node->toynet);
}

UNIT_TEST(caller_restores_a_dropped_mapping_when_no_node_is_left_to_ask)
{
    struct net_node *node = newcomer();
    const struct endpoint mapped = {node->endpoint.address, 8401};
    node->is_closed_in = true;
    net_start(node);
    map(node, mapped);
    net_run(node->toynet, 3 * MINUTE_MS);
    assert_false(publishes(node, &mapped));
    net_stop(&node->toynet->nodes[0]);
    net_stop(&node->toynet->nodes[1]);
    net_run(node->toynet, 10 * MINUTE_MS);
    call_from(node, "40.1.1.1");
    assert_true(publishes(node, &mapped));
    network_toynet_free(node->toynet);
}

UNIT_TEST(one_wrong_vote_does_not_cost_a_good_address)
{
    struct network_toynet *toynet = newcomer()->toynet;
    struct net_node *node = &toynet->nodes[1];
    network_vote(node->network, &toynet->nodes[0].endpoint, &elsewhere);
    for (unsigned seconds = 0; seconds < 300; seconds++) {
        net_run(toynet, 1000);
        assert_true(stats_of(node).is_reachable && publishes(node, &node->endpoint));
    }
    network_toynet_free(toynet);
}

UNIT_TEST(only_a_greeted_caller_of_the_same_family_replaces_a_dial_back)
{
    struct network_toynet *toynet = lonely_toynet(6);
    struct net_node *node = &toynet->nodes[0];
    net_run(toynet, MINUTE_MS - 2000); // until shortly before the first check
    call_from(node, "2a01:4f8:2:2::6");
    net_attack(node, nullptr, nullptr);
    net_run(toynet, 2000);
    assert_int_equal(network_reach(node->network), NETWORK_UNCONFIRMED);
    network_toynet_free(toynet);
}

static void restart(struct net_node *node)
{
    net_stop(node);
    node->config.saved = node->saved;
    node->config.saved_size = node->saved_size;
    net_start(node);
}

UNIT_TEST(configured_or_mapped_address_is_not_restored)
{
    struct network_toynet *toynet = lonely_toynet(7);
    struct net_node *node = &toynet->nodes[0];
    node->config.public_ipv4 = (struct endpoint){};
    restart(node);
    assert_false(publishes(node, &node->endpoint));
    map(node, node->endpoint);
    restart(node);
    assert_false(publishes(node, &node->endpoint));
    network_toynet_free(toynet);
}

UNIT_TEST(restored_address_is_dropped_if_the_only_peer_cannot_confirm_it)
{
    struct net_node *node = net_add(network_toynet_new(8));
    net_start(node);
    network_restore_addresses(node->network, (struct ip[2]){elsewhere.address}, net_now(node));
    map(node, (struct endpoint){}); // the router has no UPnP
    assert_true(publishes(node, &elsewhere));
    for (unsigned i = 0; i < 2; i++) {
        net_run(node->toynet, MINUTE_MS - 1000);
        call_from(node, "30.1.1.1");
        net_run(node->toynet, 1000);
    }
    net_run(node->toynet, 1000);
    assert_false(publishes(node, &elsewhere));
    network_toynet_free(node->toynet);
}

UNIT_TEST(restored_address_is_kept_while_the_node_has_no_peer)
{
    struct net_node *node = net_add(network_toynet_new(8));
    net_start(node);
    network_restore_addresses(node->network, (struct ip[2]){elsewhere.address}, net_now(node));
    net_run(node->toynet, 10 * MINUTE_MS);
    assert_true(publishes(node, &elsewhere));
    assert_int_equal(network_reach(node->network), NETWORK_UNCONFIRMED);
    network_toynet_free(node->toynet);
}

// A caller or a new mapping ends a check while its request for a dial-back is open.
UNIT_TEST(answer_about_a_dial_back_is_ignored_without_a_check)
{
    struct network_toynet *toynet = lonely_toynet(11);
    struct net_node *node = &toynet->nodes[0];
    assert_null(node->network->check.own);
    network_dialled_back(node->network, &node->endpoint.address, false, net_now(node));
    assert_int_equal(node->network->check.refused, 0);
    network_toynet_free(toynet);
}

UNIT_TEST(port_of_a_mapping_is_not_tried_at_another_address)
{
    struct net_node *node = newcomer();
    node->is_closed_in = true;
    net_start(node);
    map(node, (struct endpoint){elsewhere.address, 8401});
    for (unsigned minutes = 0; minutes < 15; minutes++) {
        net_run(node->toynet, MINUTE_MS);
        assert_false(
            endpoint_equal(&node->learned, &(struct endpoint){node->endpoint.address, 8401}));
    }
    assert_true(endpoint_equal(&node->learned, &node->endpoint));
    network_toynet_free(node->toynet);
}

// Whether the node will check this address, after so many networks have reported it.
static bool wins(struct net_node *node, struct endpoint reported, uint8_t voters)
{
    for (uint8_t i = 0; i < voters; i++) {
        const struct endpoint voter = {{IP_V4, {50, i, reported.address.bytes[0], 1}}, 8400};
        network_vote(node->network, &voter, &reported);
    }
    return endpoint_equal(&node->network->addresses[0].candidate, &reported);
}

UNIT_TEST(single_vote_wins_only_without_a_rival_or_a_mapping)
{
    struct net_node *node = net_add(network_toynet_new(9));
    node->config.is_crowded = true;
    net_start(node);
    assert_true(wins(node, elsewhere, 1));
    assert_false(wins(node, node->endpoint, 1));
    map(node, node->endpoint);
    assert_false(wins(node, elsewhere, 1));
    assert_true(wins(node, elsewhere, VOTERS_MIN));
    call_from(node, "40.1.1.1"); // it cannot have dialled an address that was never published
    assert_true(publishes(node, &node->endpoint));
    network_toynet_free(node->toynet);
}

UNIT_TEST(private_address_wins_only_in_a_crowded_pool_without_a_mapping)
{
    const struct endpoint at_home = {{IP_V4, {192, 168, 1, 5}}, 8400};
    for (unsigned is_crowded = 0; is_crowded < 2; is_crowded++) {
        struct net_node *node = net_add(network_toynet_new(10));
        node->config.is_crowded = is_crowded;
        net_start(node);
        assert_int_equal(wins(node, at_home, VOTERS_MIN), is_crowded);
        map(node, node->endpoint);
        assert_false(wins(node, at_home, VOTERS_MIN));
        network_toynet_free(node->toynet);
    }
}
