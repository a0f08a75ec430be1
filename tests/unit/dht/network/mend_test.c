// Recovery of honest nodes: after lifted bans, a crowd of slow strangers, a stall, a restart.
#include <stdlib.h>
#include <string.h>
#include <sodium.h>
#include "dht/gossip/peer_message.h"
#include "dht/transport/half_open.h"
#include "tests/sim/crypto_model.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

#define STALL_SHARES  1500 // of a minute, in a pool with 25 shares per second
#define CALLING_NODES 60
#define CALLED_MAX    3

// Of the saved state.
#define CHECKSUM_SIZE      16
#define OWN_ADDRESSES_SIZE (2 * (1 + 16))

UNIT_TEST(two_nodes_meet_again_after_a_ban_was_taken_away)
{
    for (unsigned banned = 0; banned < 2; banned++) {
        struct network_toynet *toynet = network_toynet_new(2 + banned);
        net_fill(toynet, 2);
        net_run(toynet, 120000);
        struct net_node *a = &toynet->nodes[1 - banned];
        struct net_node *b = &toynet->nodes[banned];
        assert_int_equal(network_ban(a->network, &b->endpoint.address, 3600000, toynet->now), 1);
        net_run(toynet, 900000);
        assert_int_equal(a->peers + b->peers, 0);
        assert_true(peers_unban(network_peers(a->network), &b->endpoint.address));
        unsigned seconds = 0;
        for (; a->peers == 0 && seconds < 600; seconds++)
            net_run(toynet, 1000);
        print_message("together again after %u s\n", seconds);
        assert_in_range(seconds, 0, 90);
        network_toynet_free(toynet);
    }
}

// The first node of a pool is reachable, but does not know its public address, as no peer has
// reported it yet. All joining nodes are behind routers.
UNIT_TEST(homes_behind_routers_meet_the_first_node_of_their_pool)
{
    struct network_toynet *toynet = network_toynet_new(6);
    net_start(net_add(toynet));
    for (unsigned i = 1; i < 4; i++) {
        struct net_node *node = net_add(toynet);
        node->is_closed_in = true;
        net_start(node);
    }
    net_run(toynet, 10000);
    for (unsigned i = 1; i < 4; i++)
        assert_int_equal(toynet->nodes[i].peers, 1);
    assert_int_equal(toynet->nodes[0].peers, 3);
    network_toynet_free(toynet);
}

// A seed was offline when the node joined, and is back. All other known nodes are gone.
UNIT_TEST(lonely_node_turns_to_its_seeds)
{
    struct network_toynet *toynet = network_toynet_new(7);
    struct net_node *seed = net_add(toynet);
    struct net_node *gone = net_add(toynet);
    struct net_node *node = net_add(toynet);
    const struct network_seed seeds[] = {{seed->endpoint, seed->identity.dht_key},
                                         {gone->endpoint, gone->identity.dht_key}};
    net_start(gone);
    node->config.seeds = seeds;
    node->config.seeds_count = 2;
    net_start(node);
    net_run(toynet, 60000);
    assert_int_equal(node->peers, 1);
    net_kill(gone);
    net_run(toynet, 60000);
    net_start(seed);
    net_run(toynet, 30000);
    assert_int_equal(node->peers, 1);
    network_toynet_free(toynet);
}

UNIT_TEST(seed_that_moved_is_asked_where_it_is_now)
{
    struct network_toynet *toynet = network_toynet_new(8);
    struct net_node *seed = net_add(toynet);
    struct net_node *node = net_add(toynet);
    struct network_seed given = {seed->endpoint, seed->identity.dht_key};
    given.endpoint.port++;
    net_start(seed);
    node->config.seeds = &given;
    node->config.seeds_count = 1;
    net_start(node);
    net_run(toynet, 300000);
    assert_int_equal(node->peers, 0);
    given.endpoint = seed->endpoint;
    network_add_seed(node->network, &given, toynet->now);
    net_run(toynet, 2000);
    assert_int_equal(node->peers, 1);
    network_toynet_free(toynet);
}

// Number of outbound connections in a pool after three minutes with or without shares. Few per
// node, so that there are other nodes to dial.
static size_t outbound_connections(bool has_shares)
{
    struct network_toynet *toynet = network_toynet_new(5);
    size_t count = 0;
    for (unsigned i = 0; i < CALLING_NODES; i++) {
        struct net_node *node = net_add(toynet);
        node->config.outbound_max = CALLED_MAX;
        net_start(node);
        net_run(toynet, 100);
    }
    for (unsigned i = 0; i < 18; i++) {
        if (has_shares)
            net_mine(&toynet->nodes[i], false);
        net_run(toynet, 10000);
    }
    for (size_t i = 0; i < toynet->nodes_count; i++)
        count += peers_count(network_peers(toynet->nodes[i].network), PEER_OUTBOUND);
    network_toynet_free(toynet);
    return count;
}

UNIT_TEST(silence_calls_for_more_connections)
{
    size_t in_silence = outbound_connections(false);
    size_t with_shares = outbound_connections(true);
    print_message("%zu connections with shares, %zu in silence\n", with_shares, in_silence);
    assert_true(with_shares <= (size_t)CALLING_NODES * CALLED_MAX);
    assert_true(in_silence > with_shares + CALLING_NODES);
}

// 300 connections from different networks that never send anything.
UNIT_TEST(newcomer_gets_in_among_slow_strangers)
{
    struct network_toynet *toynet = lonely_toynet(31);
    struct net_node *node = &toynet->nodes[0];
    for (unsigned i = 0; i < 300; i++) {
        uint8_t ipv4[4] = {41, (uint8_t)(i / 256), (uint8_t)i, 1};
        struct endpoint from = {ip_v4(ipv4), 1000};
        network_accepted(node->network, &from, toynet->now);
        net_run(toynet, 15);
    }
    assert_in_range(stats_of(node).half_open, HALF_OPEN_MAX - 10, HALF_OPEN_MAX);
    struct net_attacker *newcomer = net_attack(node, nullptr, nullptr);
    assert_true(newcomer->is_open);
    assert_true(stats_of(node).half_open <= HALF_OPEN_MAX);
    network_toynet_free(toynet);
}

// Ten peers connect when the node starts, claim more work than exists, and stay silent.
UNIT_TEST(node_that_starts_in_a_crowd_of_liars_follows_whom_it_called)
{
    struct network_toynet *toynet = lonely_toynet(34);
    struct net_node *node = net_add(toynet);
    for (unsigned i = 0; i < 100; i++)
        net_mine(&toynet->nodes[0], true);
    net_start(node);
    for (unsigned i = 0; i < 10; i++) {
        struct chain_tip tip = {.id = {{(uint8_t)(i + 1)}}, .height = 1000};
        tip.work = u256_from_u64(1000000 + i);
        net_attacker_hello(net_attack(node, nullptr, nullptr), &tip);
    }
    net_run(toynet, 30000);
    assert_int_equal(node->chain.tip.height, 100);
    network_toynet_free(toynet);
}

UNIT_TEST(backlog_after_a_stall_is_no_flood)
{
    struct network_toynet *toynet = lonely_toynet(32);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *stalled = greeted(node);
    uint8_t bytes[PLAIN_SHARE_SIZE];
    const struct peer_message share = {.type = PEER_SHARE, .share = {bytes, sizeof bytes}};
    for (uint32_t i = 0; i < STALL_SHARES; i++) {
        plain_share_make(bytes, false, 1, &node->chain.pool_id, i);
        net_attacker_say(stalled, &share);
    }
    struct network_peer_view view;
    uint32_t cursor = 0;
    assert_false(stalled->is_closed);
    assert_true(network_next_peer(node->network, &cursor, &view));
    assert_int_equal(view.peer.score, 0);
    assert_int_equal(node->chain.judged, STALL_SHARES);
    network_toynet_free(toynet);
}

static void restart(struct net_node *node)
{
    net_stop(node);
    node->config.saved = node->saved;
    node->config.saved_size = node->saved_size;
    net_start(node);
}

UNIT_TEST(own_address_is_kept_over_a_restart_and_given_up_if_it_is_wrong)
{
    struct network_toynet *toynet = network_toynet_new(33);
    net_fill(toynet, 10);
    net_run(toynet, 150000);
    struct net_node *node = &toynet->nodes[7];
    assert_true(stats_of(node).is_reachable);
    restart(node);
    assert_int_equal(stats_of(node).own_ipv4.port, node->endpoint.port);
    net_run(toynet, 65000);
    assert_true(stats_of(node).is_reachable);
    node->is_closed_in = true; // now behind a router
    restart(node);
    assert_int_equal(stats_of(node).own_ipv4.port, node->endpoint.port);
    assert_false(stats_of(node).is_reachable);
    net_run(toynet, 600000);
    assert_int_equal(stats_of(node).own_ipv4.port, 0);
    network_toynet_free(toynet);
}

// All nodes of a pool are updated at the same time, and their seed is gone. Version 1 of the saved
// state had no own addresses before the checksum.
UNIT_TEST(nodes_that_an_older_version_saved_meet_again)
{
    struct network_toynet *toynet = network_toynet_new(34);
    net_fill(toynet, 6);
    net_run(toynet, 150000);
    for (size_t i = 0; i < 6; i++)
        net_stop(&toynet->nodes[i]);
    for (size_t i = 1; i < 6; i++) {
        struct net_node *node = &toynet->nodes[i];
        size_t size = node->saved_size - CHECKSUM_SIZE - OWN_ADDRESSES_SIZE;
        node->saved[0] = 1;
        crypto_generichash(node->saved + size, CHECKSUM_SIZE, node->saved, size, nullptr, 0);
        node->config.saved = node->saved;
        node->config.saved_size = size + CHECKSUM_SIZE;
        net_start(node);
    }
    net_run(toynet, 60000);
    for (size_t i = 1; i < 6; i++)
        assert_true(toynet->nodes[i].peers >= 1);
    network_toynet_free(toynet);
}

int main(void)
{
    crypto_model_use(true);
    return unit_run("tests", nullptr);
}
