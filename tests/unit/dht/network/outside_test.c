// Which peers show that the node's internet line works.
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

static struct ip ip_of(const char *text)
{
    struct ip ip;
    assert_true(ip_parse(text, &ip));
    return ip;
}

static bool is_outside(struct net_node *node, struct ip address)
{
    const struct ip local[] = {ip_of("192.168.1.5"), ip_of("80.1.1.1"), ip_of("2a02:1:2:300::5")};
    struct net_attacker *peer = net_attack(node, nullptr, &(struct endpoint){address, 8400});
    assert_false(network_has_outside_peer(node->network, local, 3)); // before its HELLO
    net_attacker_hello(peer, nullptr);
    assert_int_equal(node->peers, 1);
    bool result = network_has_outside_peer(node->network, local, 3);
    net_attacker_leave(peer);
    assert_false(network_has_outside_peer(node->network, local, 3));
    return result;
}

UNIT_TEST(outside_peer_has_a_public_address_of_another_customer)
{
    static const char *const inside[] = {"192.168.1.6", "100.64.0.9", "127.0.0.1",
                                         "fd00::7",     "80.1.1.1",   "2a02:1:2:3ff::9"};
    struct network_toynet *toynet = lonely_toynet(1);
    struct net_node *node = &toynet->nodes[0];
    for (size_t i = 0; i < sizeof(inside) / sizeof(inside[0]); i++)
        assert_false(is_outside(node, ip_of(inside[i])));
    assert_true(ip_is_public(&node->endpoint.address));
    assert_false(is_outside(node, node->endpoint.address));
    assert_true(is_outside(node, ip_of("80.1.1.2")));
    assert_true(is_outside(node, ip_of("2a02:1:2:400::5")));
    network_toynet_free(toynet);
}

UNIT_TEST(address_of_the_own_router_is_inside_even_if_it_is_not_reachable)
{
    struct network_toynet *toynet = lonely_toynet(2);
    struct net_node *node = net_add(toynet);
    node->is_closed_in = true;
    net_start(node);
    net_run(toynet, 10000);
    assert_true(network_has_outside_peer(node->network, nullptr, 0));
    net_stop(&toynet->nodes[0]);
    net_run(toynet, 3600000);
    assert_false(is_outside(node, node->endpoint.address));
    network_toynet_free(toynet);
}
