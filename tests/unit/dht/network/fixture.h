// A single node without peers, for tests of attacks.
#ifndef SHOAL_TESTS_UNIT_DHT_NETWORK_FIXTURE_H
#define SHOAL_TESTS_UNIT_DHT_NETWORK_FIXTURE_H

#include "tests/support/network_toynet.h"

#define UNKNOWN_TYPE 200

static inline struct network_stats stats_of(const struct net_node *node)
{
    struct network_stats stats = network_stats(node->network);
    return stats;
}

// A toynet with node 0 only.
static inline struct network_toynet *lonely_toynet(uint64_t seed)
{
    struct network_toynet *toynet = network_toynet_new(seed);
    struct net_node *node = net_add(toynet);
    node->config.public_ipv4 = node->endpoint;
    net_start(node);
    net_run(toynet, 1000);
    return toynet;
}

static inline struct net_attacker *greeted(struct net_node *victim)
{
    struct net_attacker *attacker = net_attack(victim, nullptr, nullptr);
    net_attacker_hello(attacker, nullptr);
    assert_true(attacker->is_open);
    assert_false(attacker->is_closed);
    return attacker;
}

#endif
