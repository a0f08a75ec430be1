#include <stdlib.h>
#include <string.h>
#include "dht/gossip/peer_message.h"
#include "dht/transport/half_open.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

UNIT_TEST(flood_of_messages_is_bounded)
{
    struct network_toynet *toynet = lonely_toynet(7);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *attacker = greeted(node);
    unsigned sent = 0;
    while (!attacker->is_closed && sent < 100000) {
        net_attacker_send(attacker, UNKNOWN_TYPE, "", 0);
        if (++sent % 100 == 0)
            net_run(toynet, 1); // 100,000 per second
    }
    print_message("banned after %u messages\n", sent);
    assert_in_range(sent, 400, 5000);
    assert_int_equal(node->banned, 1);
    assert_string_equal(node->reason, "sent too many messages");
    network_toynet_free(toynet);
}

UNIT_TEST(busy_peer_is_no_flood)
{
    struct network_toynet *toynet = lonely_toynet(8);
    struct net_attacker *attacker = greeted(&toynet->nodes[0]);
    for (unsigned i = 0; i < 10000; i++) {
        net_attacker_send(attacker, UNKNOWN_TYPE, "", 0);
        net_run(toynet, 5); // 200 per second
    }
    assert_false(attacker->is_closed);
    network_toynet_free(toynet);
}

UNIT_TEST(flood_of_shares_is_judged_in_part)
{
    struct network_toynet *toynet = lonely_toynet(9);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *attacker = greeted(node);
    const struct hash256 nowhere = {{7}};
    uint8_t bytes[PLAIN_SHARE_SIZE];
    const struct peer_message share = {.type = PEER_SHARE, .share = {bytes, sizeof bytes}};
    for (uint32_t i = 0; i < 3000 && !attacker->is_closed; i++) {
        plain_share_make(bytes, true, 9, &nowhere, i); // it waits for an unknown link
        net_attacker_say(attacker, &share);
    }
    print_message("%u shares judged\n", (unsigned)node->chain.judged);
    assert_in_range(node->chain.judged, 900, 1100);
    assert_false(attacker->is_closed); // an honest peer may relay shares that wait here
    network_toynet_free(toynet);
}

UNIT_TEST(flood_of_records_is_bounded)
{
    struct network_toynet *toynet = lonely_toynet(17);
    struct net_node *node = &toynet->nodes[0];
    static const struct peer_message peers = {.type = PEER_PEERS};
    struct net_attacker *attacker = greeted(node);
    unsigned sent = 0;
    for (; !attacker->is_closed && sent < 10000; sent++)
        net_attacker_say(attacker, &peers);
    assert_in_range(sent, 3000, 5000);
    network_toynet_free(toynet);
}

UNIT_TEST(silent_connections_cost_little_and_end)
{
    struct network_toynet *toynet = lonely_toynet(11);
    struct net_node *node = &toynet->nodes[0];
    unsigned accepted = 0;
    size_t before = stats_of(node).memory;
    for (unsigned i = 0; i < 600; i++) {
        uint8_t ipv4[4] = {40, (uint8_t)(i / 100), (uint8_t)(i % 20), (uint8_t)(i % 100)};
        struct endpoint from = {ip_v4(ipv4), (uint16_t)(1000 + i)};
        accepted += network_accepted(node->network, &from, toynet->now) != 0;
        net_run(toynet, 5);
    }
    // Connections older than a second were replaced by new ones.
    assert_true(accepted >= HALF_OPEN_MAX);
    accepted = (unsigned)stats_of(node).half_open;
    assert_in_range(accepted, HALF_OPEN_MAX - 10, HALF_OPEN_MAX);
    print_message("%u silent connections: %u bytes each\n", accepted,
                  (unsigned)((stats_of(node).memory - before) / accepted));
    assert_true(stats_of(node).memory - before < accepted * (size_t)4096);
    net_run(toynet, 7000);
    assert_int_equal(stats_of(node).half_open, 0);
    assert_true(stats_of(node).memory <= before);
    network_toynet_free(toynet);
}

UNIT_TEST(strangers_at_one_address_are_few_but_in_crowded_pools)
{
    for (unsigned is_crowded = 0; is_crowded < 2; is_crowded++) {
        struct network_toynet *toynet = network_toynet_new(23);
        unsigned accepted = 0;
        toynet->is_crowded = is_crowded;
        struct net_node *node = net_add(toynet);
        net_start(node);
        for (unsigned i = 0; i < 30; i++) {
            struct endpoint from = {node->endpoint.address, (uint16_t)(2000 + i)};
            accepted += network_accepted(node->network, &from, toynet->now) != 0;
        }
        assert_int_equal(accepted, is_crowded ? 30 : HALF_OPEN_GROUP_MAX);
        net_run(toynet, 7000);
        assert_int_equal(stats_of(node).half_open, 0);
        network_toynet_free(toynet);
    }
}

UNIT_TEST(byte_a_second_ends_in_silence)
{
    struct network_toynet *toynet = lonely_toynet(13);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *attacker = greeted(node);
    static uint8_t large[FRAME_PAYLOAD_MAX];
    struct buffer frame = buffer_init(1u << 16);
    transport_send(attacker->transport, TRANSPORT_LANE_URGENT, UNKNOWN_TYPE, large, sizeof large);
    transport_pull(attacker->transport, &frame, 1, toynet->now);
    size_t before = stats_of(node).memory;
    unsigned seconds = 0;
    for (; !attacker->is_closed && seconds < 200; seconds++) {
        net_attacker_write(attacker, frame.data + seconds, 1);
        net_run(toynet, 1000);
        assert_true(stats_of(node).memory < before + (40u << 10));
    }
    buffer_clear(&frame);
    assert_in_range(seconds, 60, 125);
    assert_string_equal(node->reason, transport_close_text(TRANSPORT_CLOSE_SILENT));
    network_toynet_free(toynet);
}

// During each attack, shares of other peers arrive without extra delay.
UNIT_TEST(attack_does_not_delay_others)
{
    struct network_toynet *toynet = network_toynet_new(22);
    toynet->is_crowded = true;
    net_fill(toynet, 4);
    net_run(toynet, 20000);
    struct net_node *victim = &toynet->nodes[1];
    struct net_attacker *attacker = greeted(victim);
    static uint8_t garbage[3000];
    for (unsigned i = 0; i < 20; i++) {
        for (unsigned k = 0; k < 100 && !attacker->is_closed; k++)
            net_attacker_send(attacker, UNKNOWN_TYPE, garbage, sizeof garbage);
        if (attacker->is_closed)
            attacker = net_attack(victim, nullptr, nullptr);
        struct hash256 id = net_mine(&toynet->nodes[i % 4], false);
        net_run(toynet, 200);
        assert_int_equal(net_count_having(toynet, &id), 4);
    }
    assert_true(victim->peers >= 3);
    network_toynet_free(toynet);
}
