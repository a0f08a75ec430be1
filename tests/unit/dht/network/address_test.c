// Addresses that the router or the operator gives: what confirms them, and what replaces them.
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
    net_run(node->toynet, 10 * MINUTE_MS);
    assert_false(stats_of(node).is_reachable);
    assert_true(publishes(node, &node->endpoint));
    assert_int_not_equal(node->learned_ms, 0);
    node->is_closed_in = false;
    net_run(node->toynet, 10 * MINUTE_MS);
    assert_true(stats_of(node).is_reachable);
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
    net_attacker_hello(net_attack(node, NULL, &from), NULL);
}

UNIT_TEST(peer_in_the_same_home_confirms_nothing)
{
    struct net_node *node = net_add(network_toynet_new(2));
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
