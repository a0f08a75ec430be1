#include <stdlib.h>
#include <string.h>
#include "tests/support/network_toynet.h"
#include "tests/support/unit.h"

static struct network_stats stats_of(const struct net_node *node)
{
    struct network_stats stats = network_stats(node->network);
    return stats;
}

static bool is_found_at_home(const struct net_node *node)
{
    struct network_stats stats = stats_of(node);
    return endpoint_equal(&stats.own_ipv4, &node->endpoint);
}

UNIT_TEST(two_nodes_meet_through_a_seed)
{
    struct network_toynet *toynet = network_toynet_new(1);
    net_fill(toynet, 2);
    int64_t start_ms = toynet->now.mono.ms;
    net_run(toynet, 30000);
    struct net_node *a = &toynet->nodes[0];
    struct net_node *b = &toynet->nodes[1];
    // With fewer than three voters, agreement on the public address takes longer. The connection
    // does not wait for it.
    assert_int_equal(stats_of(a).own_ipv4.port, 0);
    assert_int_equal(a->peers, 1);
    net_run(toynet, 90000);
    assert_int_equal(a->peers, 1);
    assert_int_equal(b->peers, 1);
    assert_int_equal(net_connections_between(a, b), 1);
    assert_int_equal(net_connections_between(b, a), 1);
    print_message("first peer after %u ms\n", (unsigned)(b->opened_ms - start_ms));
    network_toynet_free(toynet);
}

UNIT_TEST(nodes_of_one_machine_need_no_more_than_a_seed)
{
    struct network_toynet *toynet = network_toynet_new(2);
    toynet->is_crowded = true;
    int64_t start_ms = toynet->now.mono.ms;
    net_fill(toynet, 5);
    net_run(toynet, 30000);
    for (size_t i = 0; i < 5; i++) {
        struct net_node *node = &toynet->nodes[i];
        print_message("node %u: first peer after %u ms, address after %u ms, %u peers\n",
                      (unsigned)i, (unsigned)(node->opened_ms - start_ms),
                      (unsigned)(node->learned_ms - start_ms), node->peers);
        assert_true(is_found_at_home(node));
        assert_true(stats_of(node).is_reachable);
        assert_in_range(node->opened_ms - start_ms, 1, 10000);
        assert_int_equal(node->peers, 4);
    }
    network_toynet_free(toynet);
}

UNIT_TEST(all_see_a_share)
{
    struct network_toynet *toynet = network_toynet_new(3);
    toynet->is_crowded = true;
    net_fill(toynet, 5);
    net_run(toynet, 20000);
    for (size_t i = 0; i < 20; i++) {
        struct hash256 id = net_mine(&toynet->nodes[i % 5], i % 4 == 3);
        net_run(toynet, 400);
        assert_int_equal(net_count_having(toynet, &id), 5);
        net_run(toynet, 600);
    }
    for (size_t i = 1; i < 5; i++)
        assert_true(hash_equal(&toynet->nodes[i].chain.tip.id, &toynet->nodes[0].chain.tip.id));
    assert_int_equal(toynet->nodes[0].chain.tip.height, 5);
    network_toynet_free(toynet);
}

// Adds up the messages of all nodes by type.
static void add_traffic(const struct network_toynet *toynet, size_t nodes,
                        struct network_traffic sums[NETWORK_TYPES_COUNT])
{
    for (size_t i = 0; i < nodes; i++) {
        struct network_stats stats = stats_of(&toynet->nodes[i]);
        for (size_t type = 0; type < NETWORK_TYPES_COUNT; type++) {
            sums[type].messages_received += stats.traffic[type].messages_received;
            sums[type].messages_sent += stats.traffic[type].messages_sent;
            sums[type].bytes_received += stats.traffic[type].bytes_received;
            sums[type].bytes_sent += stats.traffic[type].bytes_sent;
        }
    }
}

UNIT_TEST(what_one_sends_another_receives_by_type)
{
    struct network_traffic before[NETWORK_TYPES_COUNT] = {};
    struct network_traffic after[NETWORK_TYPES_COUNT] = {};
    struct network_toynet *toynet = network_toynet_new(3);
    toynet->is_crowded = true;
    net_fill(toynet, 4);
    net_run(toynet, 20000);
    add_traffic(toynet, 4, before);
    for (size_t i = 0; i < 8; i++) {
        net_mine(&toynet->nodes[i % 4], i % 4 == 3);
        net_run(toynet, 1000);
    }
    add_traffic(toynet, 4, after);
    for (size_t i = 0; i < NETWORK_TYPES_COUNT; i++) {
        assert_int_equal(after[i].messages_sent - before[i].messages_sent,
                         after[i].messages_received - before[i].messages_received);
        assert_int_equal(after[i].bytes_sent - before[i].bytes_sent,
                         after[i].bytes_received - before[i].bytes_received);
    }
    // Own shares go to all three other nodes; some are relayed before the sender knows that the
    // receiver has them.
    const size_t share = PEER_SHARE - PEER_HELLO;
    assert_in_range(after[share].messages_sent - before[share].messages_sent, 6 * 3, 6 * 3 * 3);
    assert_true(after[share].bytes_sent - before[share].bytes_sent >= 6 * 3 * CHAIN_HEADER_SIZE);
    network_toynet_free(toynet);
}

UNIT_TEST(peers_are_told_the_tip_but_not_too_often)
{
    struct network_toynet *toynet = network_toynet_new(4);
    toynet->is_crowded = true;
    net_fill(toynet, 2);
    net_run(toynet, 20000);
    struct net_attacker *peer = net_attack(&toynet->nodes[0], nullptr, nullptr);
    net_attacker_hello(peer, nullptr);
    net_run(toynet, 11000);
    unsigned before = peer->messages[PEER_HELLO];
    assert_int_equal(before, 1);
    for (size_t i = 0; i < 40; i++) {
        net_mine(&toynet->nodes[0], true);
        net_run(toynet, 1000);
    }
    assert_in_range(peer->messages[PEER_HELLO] - before, 4, 5);
    network_toynet_free(toynet);
}

// Forty nodes in as many networks.
static struct network_toynet *large_toynet(uint64_t seed, size_t count)
{
    struct network_toynet *toynet = network_toynet_new(seed);
    struct net_node *first = net_add(toynet);
    first->config.public_ipv4 = first->endpoint;
    net_start(first);
    net_run(toynet, 100);
    net_fill(toynet, count - 1);
    return toynet;
}

UNIT_TEST(address_is_learned_by_votes_and_a_call_back)
{
    struct network_toynet *toynet = large_toynet(5, 12);
    struct net_node *hidden = net_add(toynet);
    hidden->is_closed_in = true;
    net_start(hidden);
    net_run(toynet, 120000);
    for (size_t i = 1; i < 12; i++) {
        struct net_node *node = &toynet->nodes[i];
        assert_true(node->was_reachable);
        assert_true(endpoint_equal(&node->learned, &node->endpoint));
        assert_true(is_found_at_home(node));
    }
    // An unreachable address is not in the record, although all nodes agree on it.
    assert_true(endpoint_equal(&hidden->learned, &hidden->endpoint));
    assert_false(hidden->was_reachable);
    assert_false(stats_of(hidden).is_reachable);
    assert_true(hidden->peers >= 3);
    assert_int_equal(stats_of(hidden).inbound, 0);
    network_toynet_free(toynet);
}

UNIT_TEST(word_of_who_calls_back_is_not_enough)
{
    struct network_toynet *toynet = large_toynet(22, 10);
    struct net_node *hidden = net_add(toynet);
    hidden->is_closed_in = true;
    hidden->is_said_open = true;
    net_start(hidden);
    net_run(toynet, 600000);
    assert_true(hidden->peers >= 3);
    assert_false(stats_of(hidden).is_reachable);
    network_toynet_free(toynet);
}

UNIT_TEST(address_that_is_lost_leaves_the_record)
{
    struct network_toynet *toynet = large_toynet(6, 10);
    net_run(toynet, 150000);
    struct net_node *node = &toynet->nodes[5];
    assert_true(stats_of(node).is_reachable);
    node->is_closed_in = true;
    net_run(toynet, 5400000);
    assert_false(stats_of(node).is_reachable);
    assert_false(node->was_reachable);
    node->is_closed_in = false;
    net_run(toynet, 7200000);
    assert_true(stats_of(node).is_reachable);
    assert_true(node->was_reachable);
    network_toynet_free(toynet);
}

UNIT_TEST(node_without_a_port_announces_nothing)
{
    struct network_toynet *toynet = large_toynet(7, 8);
    struct net_node *node = net_add(toynet);
    node->config.port = 0;
    net_start(node);
    net_run(toynet, 150000);
    assert_false(stats_of(node).is_reachable);
    assert_int_equal(node->learned_ms, 0);
    assert_true(node->peers >= 3);
    assert_int_equal(network_accepted(node->network, &toynet->nodes[1].endpoint, toynet->now), 0);
    network_toynet_free(toynet);
}

UNIT_TEST(many_nodes_are_one_network)
{
    struct network_toynet *toynet = large_toynet(8, 40);
    net_run(toynet, 180000);
    size_t peers = 0;
    for (size_t i = 0; i < 40; i++) {
        assert_in_range(toynet->nodes[i].peers, 4, 72);
        peers += toynet->nodes[i].peers;
    }
    print_message("%u.%u peers on average\n", (unsigned)(peers / 40), (unsigned)(peers % 40 / 4));
    struct hash256 id = net_mine(&toynet->nodes[17], true);
    net_run(toynet, 600);
    assert_int_equal(net_count_having(toynet, &id), 40);
    network_toynet_free(toynet);
}

UNIT_TEST(duplicate_connections_become_one)
{
    struct network_toynet *toynet = network_toynet_new(9);
    toynet->is_crowded = true;
    for (size_t i = 0; i < 2; i++) {
        struct net_node *node = net_add(toynet);
        node->config.public_ipv4 = node->endpoint;
    }
    net_start(&toynet->nodes[0]);
    net_start(&toynet->nodes[1]);
    net_run(toynet, 30000);
    assert_int_equal(net_connections_between(&toynet->nodes[0], &toynet->nodes[1]), 1);
    assert_int_equal(net_connections_between(&toynet->nodes[1], &toynet->nodes[0]), 1);
    assert_int_equal(toynet->nodes[0].peers, 1);
    // Both nodes had dialled.
    assert_true(stats_of(&toynet->nodes[0]).dialled >= 1);
    assert_true(stats_of(&toynet->nodes[1]).dialled >= 1);
    network_toynet_free(toynet);
}

UNIT_TEST(restart_needs_no_seed)
{
    struct network_toynet *toynet = large_toynet(10, 12);
    net_run(toynet, 120000);
    struct net_node *node = &toynet->nodes[7];
    size_t saves = node->saves;
    net_stop(node);
    assert_int_equal(node->saves, saves + 1);
    net_kill(&toynet->nodes[0]); // the seed
    net_run(toynet, 300000);
    node->config.saved = node->saved;
    node->config.saved_size = node->saved_size;
    int64_t start_ms = toynet->now.mono.ms;
    node->opened = 0;
    net_start(node);
    net_run(toynet, 5000);
    assert_true(node->peers >= 1);
    print_message("first peer %u ms after a restart\n", (unsigned)(node->opened_ms - start_ms));
    network_toynet_free(toynet);
}

UNIT_TEST(who_is_stopped_calls_nobody)
{
    struct network_toynet *toynet = network_toynet_new(23);
    toynet->is_crowded = true;
    net_fill(toynet, 4);
    net_run(toynet, 120000);
    for (size_t i = 0; i < 4; i++) {
        struct net_node *node = &toynet->nodes[i];
        uint64_t dialled = stats_of(node).dialled;
        assert_int_equal(node->peers, 3);
        network_stop(node->network, toynet->now);
        assert_int_equal(stats_of(node).dialled, dialled);
        assert_int_equal(node->peers, 0);
        net_kill(node);
    }
    network_toynet_free(toynet);
}

UNIT_TEST(damaged_save_is_left_out)
{
    struct network_toynet *toynet = large_toynet(11, 6);
    net_run(toynet, 150000);
    struct net_node *node = &toynet->nodes[3];
    net_stop(node);
    assert_true(node->saved_size > 1000);
    for (size_t at = 0; at < node->saved_size; at += node->saved_size / 7) {
        node->saved[at] ^= 1;
        node->config.saved = node->saved;
        node->config.saved_size = node->saved_size;
        net_start(node);
        assert_int_equal(stats_of(node).book, 0);
        node->saved[at] ^= 1;
        net_kill(node);
    }
    node->config.saved = node->saved;
    node->config.saved_size = node->saved_size;
    net_start(node);
    assert_true(stats_of(node).book >= 3);
    network_toynet_free(toynet);
}

UNIT_TEST(saves_each_first_node_and_then_every_five_minutes)
{
    struct network_toynet *toynet = large_toynet(12, 3);
    net_run(toynet, 100000);
    assert_int_equal(toynet->nodes[1].saves, 2);
    net_run(toynet, 900000);
    assert_int_equal(toynet->nodes[1].saves, 2 + 3);
    network_toynet_free(toynet);
}

UNIT_TEST(lonely_node_says_so_again_and_again)
{
    struct network_toynet *toynet = network_toynet_new(13);
    struct net_node *node = net_add(toynet);
    net_start(node);
    net_run(toynet, 119000);
    assert_int_equal(node->alone, 0);
    net_run(toynet, 2000);
    assert_int_equal(node->alone, 1);
    net_run(toynet, 240000);
    assert_int_equal(node->alone, 3);
    network_toynet_free(toynet);
}

UNIT_TEST(partition_heals)
{
    struct network_toynet *toynet = network_toynet_new(14);
    toynet->is_crowded = true;
    net_fill(toynet, 5);
    net_run(toynet, 20000);
    for (size_t i = 0; i < 5; i++)
        toynet->nodes[i].side = i < 2;
    net_run(toynet, 120000);
    struct hash256 small = net_mine(&toynet->nodes[0], true);
    struct hash256 large = net_mine(&toynet->nodes[4], true);
    net_run(toynet, 200);
    net_mine(&toynet->nodes[3], true);
    net_run(toynet, 2000);
    assert_int_equal(net_count_having(toynet, &small), 2);
    assert_int_equal(net_count_having(toynet, &large), 3);
    for (size_t i = 0; i < 5; i++)
        toynet->nodes[i].side = 0;
    net_run(toynet, 60000);
    struct hash256 late = net_mine(&toynet->nodes[1], false);
    net_run(toynet, 2000);
    assert_int_equal(net_count_having(toynet, &late), 5);
    for (size_t i = 0; i < 5; i++) {
        assert_true(hash_equal(&toynet->nodes[i].chain.tip.id, &toynet->nodes[4].chain.tip.id));
        assert_int_equal(toynet->nodes[i].peers, 4);
        // The DHT is whole again, too: connections repair it.
        assert_int_equal(stats_of(&toynet->nodes[i]).dht.nodes_ipv4, 4);
    }
    network_toynet_free(toynet);
}

UNIT_TEST(who_is_synced)
{
    struct network_toynet *toynet = network_toynet_new(15);
    toynet->is_crowded = true;
    struct net_node *found = net_add(toynet);
    struct net_node *other = net_add(toynet);
    found->config.is_first_node = true;
    net_start(found);
    net_run(toynet, 1000);
    assert_true(network_is_synced(found->network));
    for (size_t i = 0; i < 100; i++)
        net_mine(found, true);
    // Without peers, it cannot be synced.
    other->side = 1;
    net_start(other);
    net_run(toynet, 300000);
    assert_int_equal(other->alone, 2);
    assert_false(network_is_synced(other->network));
    other->side = 0;
    net_run(toynet, 60000);
    assert_int_equal(other->chain.tip.height, 100);
    assert_int_equal(other->phase, SYNC_DONE);
    assert_true(network_is_synced(other->network));
    // Losing all peers later does not stop it.
    net_stop(found);
    net_run(toynet, 300000);
    assert_int_equal(other->peers, 0);
    assert_true(other->alone >= 3);
    assert_true(network_is_synced(other->network));
    network_toynet_free(toynet);
}

UNIT_TEST(far_behind_is_not_synced)
{
    struct network_toynet *toynet = network_toynet_new(16);
    toynet->is_crowded = true;
    net_fill(toynet, 2);
    net_run(toynet, 20000);
    struct net_node *node = &toynet->nodes[1];
    assert_true(network_is_synced(node->network));
    // While it is disconnected, the other node advances by far more than 20 links.
    node->side = 1;
    net_run(toynet, 120000);
    for (size_t i = 0; i < 3000; i++)
        net_mine(&toynet->nodes[0], true);
    bool was_behind = false;
    node->side = 0;
    for (unsigned i = 0; i < 6000 && node->chain.tip.height < 3000; i++) {
        net_run(toynet, 10);
        was_behind = was_behind || !network_is_synced(node->network);
    }
    assert_true(was_behind);
    assert_int_equal(node->chain.tip.height, 3000);
    net_run(toynet, 1000);
    assert_true(network_is_synced(node->network));
    network_toynet_free(toynet);
}

UNIT_TEST(idle_peer_is_cheap)
{
    struct network_toynet *toynet = large_toynet(17, 2);
    struct net_node *node = &toynet->nodes[0];
    net_run(toynet, 20000);
    size_t before = stats_of(node).memory;
    for (size_t i = 0; i < 40; i++) {
        struct net_attacker *peer = net_attack(node, nullptr, nullptr);
        net_attacker_hello(peer, nullptr);
        assert_true(peer->is_open);
        net_run(toynet, 1000);
    }
    assert_int_equal(stats_of(node).inbound, 41);
    size_t each = (stats_of(node).memory - before) / 40;
    print_message("idle peer: %u bytes\n", (unsigned)each);
    assert_in_range(each, 500, 24 << 10);
    network_toynet_free(toynet);
}

// Number of records that the nodes store for each other.
static size_t records_kept(bool are_entry_points)
{
    struct network_toynet *toynet = network_toynet_new(19);
    struct hash256 block = seeded_hash(&toynet->seeded);
    size_t kept = 0;
    for (size_t i = 0; i < 8; i++) {
        struct net_node *node = net_add(toynet);
        node->config.public_ipv4 = node->endpoint;
        node->config.is_entry_point = are_entry_points;
        net_start(node);
        network_set_topic_block(node->network, &block, nullptr);
        net_run(toynet, 100);
    }
    net_run(toynet, 60000);
    for (size_t i = 0; i < 8; i++)
        kept += stats_of(&toynet->nodes[i]).dht.records;
    network_toynet_free(toynet);
    return kept;
}

UNIT_TEST(entry_points_publish_under_topic_keys)
{
    size_t own = records_kept(false);
    size_t all = records_kept(true);
    print_message("%u records, %u of entry points\n", (unsigned)own, (unsigned)all);
    assert_in_range(own, 8, 8 * 8);
    assert_in_range(all, 4 * own, 5 * 8 * 8);
}

static uint64_t trace_of(uint64_t seed)
{
    struct network_toynet *toynet = network_toynet_new(seed);
    toynet->is_crowded = true;
    net_fill(toynet, 4);
    net_run(toynet, 20000);
    net_mine(&toynet->nodes[1], true);
    net_run(toynet, 5000);
    net_kill(&toynet->nodes[2]);
    net_run(toynet, 60000);
    uint64_t trace = toynet->trace;
    network_toynet_free(toynet);
    return trace;
}

UNIT_TEST(ban_by_the_operator_lasts_until_it_is_lifted)
{
    struct network_toynet *toynet = network_toynet_new(2);
    net_fill(toynet, 2);
    net_run(toynet, 120000);
    struct net_node *a = &toynet->nodes[0];
    struct net_node *b = &toynet->nodes[1];
    assert_int_equal(a->peers, 1);
    assert_int_equal(network_ban(a->network, &b->endpoint.address, 3600000, toynet->now), 1);
    assert_int_equal(network_ban(a->network, &b->endpoint.address, 3600000, toynet->now), 0);
    net_run(toynet, 60000);
    assert_int_equal(a->peers + b->peers, 0);
    assert_true(peers_unban(network_peers(a->network), &b->endpoint.address));
    assert_false(peers_is_banned(network_peers(a->network), &b->endpoint.address, toynet->now));
    network_toynet_free(toynet);
}

UNIT_TEST(same_seed_gives_the_same_trace)
{
    assert_true(trace_of(20) == trace_of(20));
    assert_true(trace_of(20) != trace_of(21));
}
