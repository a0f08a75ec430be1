// How fast a node relays, and that traffic which an honest peer can cause costs no points.
#include <stdlib.h>
#include <string.h>
#include "dht/gossip/peer_message.h"
#include "node/base/pacing/token_bucket.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

// The limits above which a node of the release b0f5d6d9 gives points.
static const struct token_limit released_shares = {.count = 200, .per_ms = 1000, .burst = 1000};
#define RELEASED_BLOCKS 30

static unsigned points_at(const struct net_node *node)
{
    struct network_peer_view view;
    unsigned points = 100 * node->banned;
    for (uint32_t cursor = 0; network_next_peer(node->network, &cursor, &view);)
        points += view.peer.score;
    return points;
}

static void send_grains(struct net_attacker *sender, uint32_t first, uint32_t count)
{
    uint8_t bytes[PLAIN_SHARE_SIZE];
    const struct peer_message share = {.type = PEER_SHARE, .share = {bytes, sizeof bytes}};
    for (uint32_t i = first; i < first + count; i++) {
        plain_share_make(bytes, false, 1, &sender->victim->chain.pool_id, i);
        net_attacker_say(sender, &share);
    }
}

static void send_link(struct net_attacker *sender, uint32_t height, const struct hash256 *previous)
{
    uint8_t bytes[PLAIN_SHARE_SIZE];
    const struct peer_message link = {
        .type = PEER_LINK, .share = {bytes, sizeof bytes}, .body = {(const uint8_t *)"", 1}};
    plain_share_make(bytes, true, height, previous, 1);
    net_attacker_say(sender, &link);
}

// The peer sends what it owes, which includes the answer to a ping.
static void answer_pings(struct net_attacker *peer)
{
    net_attacker_send(peer, UNKNOWN_TYPE, "", 0);
}

UNIT_TEST(valid_shares_of_several_peers_cause_no_points)
{
    struct network_toynet *toynet = network_toynet_new(1);
    toynet->is_crowded = true;
    net_fill(toynet, 3);
    net_run(toynet, 20000);
    for (uint32_t i = 0; i < 3; i++)
        send_grains(greeted(&toynet->nodes[0]), 1300 * i, 1300);
    net_run(toynet, 50000);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(points_at(&toynet->nodes[i]), 0);
        assert_int_equal(toynet->nodes[i].chain.count, 3900);
    }
    network_toynet_free(toynet);
}

UNIT_TEST(relay_stays_below_the_limit_of_the_release)
{
    struct network_toynet *toynet = lonely_toynet(2);
    struct net_attacker *receiver = greeted(&toynet->nodes[0]);
    struct token_bucket bucket = {};
    unsigned counted = 0;
    for (uint32_t i = 0; i < 2; i++)
        send_grains(greeted(&toynet->nodes[0]), 1500 * i, 1500);
    for (unsigned i = 0; i < 400; i++) {
        unsigned count = receiver->messages[PEER_SHARE] - counted;
        assert_true(token_bucket_take(&bucket, &released_shares, count, toynet->now.mono));
        counted += count;
        answer_pings(receiver);
        net_run(toynet, 100);
    }
    assert_int_equal(counted, 3000);
    network_toynet_free(toynet);
}

// Everything that is sent during a stall can arrive in the same instant.
UNIT_TEST(stalled_connection_gets_one_burst)
{
    struct network_toynet *toynet = lonely_toynet(3);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *receiver = greeted(node);
    struct net_attacker *sender = greeted(node);
    for (uint32_t i = 0; i < 25; i++) {
        send_grains(sender, 60 * i, 60);
        net_run(toynet, 1000);
    }
    unsigned count = receiver->messages[PEER_SHARE];
    assert_in_range(count, 500, released_shares.burst);
    net_mine(node, false); // own shares have a reserve
    net_run(toynet, 1);
    assert_int_equal(receiver->messages[PEER_SHARE], count + 1);
    answer_pings(receiver);
    net_run(toynet, 1000);
    send_grains(sender, 2000, 1);
    assert_int_equal(receiver->messages[PEER_SHARE], count + 2);
    network_toynet_free(toynet);
}

UNIT_TEST(links_and_own_shares_overtake_waiting_grains)
{
    struct network_toynet *toynet = lonely_toynet(4);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *receiver = greeted(node);
    struct net_attacker *sender = greeted(node);
    send_grains(sender, 0, 2500); // more than the node takes from one peer
    unsigned count = receiver->messages[PEER_SHARE];
    assert_in_range(count, 100, 1000);
    send_link(sender, 1, &node->chain.pool_id);
    assert_int_equal(receiver->messages[PEER_LINK], 1);
    net_mine(node, false);
    network_flush(node->network, toynet->now);
    assert_int_equal(receiver->messages[PEER_SHARE], count + 1);
    assert_int_equal(points_at(node), 0);
    network_toynet_free(toynet);
}

UNIT_TEST(many_large_blocks_are_neither_sent_nor_a_fault)
{
    static uint8_t block[20000];
    struct network_toynet *toynet = lonely_toynet(5);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *receiver = greeted(node);
    struct net_attacker *sender = greeted(node);
    uint8_t bytes[PLAIN_SHARE_SIZE];
    const struct peer_message message = {
        .type = PEER_BLOCK, .share = {bytes, sizeof bytes}, .body = {block, sizeof block}};
    for (uint32_t i = 0; i < 2 * RELEASED_BLOCKS; i++) {
        plain_share_make(bytes, false, 1, &node->chain.pool_id, i);
        memcpy(block, bytes + 1, CHAIN_HEADER_SIZE);
        net_attacker_say(sender, &message);
        net_run(toynet, 20);
    }
    assert_int_equal(points_at(node), 0);
    assert_in_range(receiver->messages[PEER_BLOCK], 10, RELEASED_BLOCKS / 2);
    network_toynet_free(toynet);
}

// What a node of the release sends in a busy minute, delivered at once.
UNIT_TEST(announcements_after_a_stall_cost_no_points)
{
    struct network_toynet *toynet = lonely_toynet(6);
    struct net_attacker *peer = greeted(&toynet->nodes[0]);
    for (unsigned i = 0; i < 9000; i++) {
        const struct hash256 id = seeded_hash(&toynet->seeded);
        const struct peer_message message = {.type = i % 2 == 0 ? PEER_HAVE : PEER_WANT,
                                             .ids = {id.bytes, sizeof id.bytes}};
        net_attacker_say(peer, &message);
    }
    assert_int_equal(points_at(&toynet->nodes[0]), 0);
    network_toynet_free(toynet);
}

UNIT_TEST(more_gossip_than_any_node_relays_is_a_flood)
{
    static const uint8_t ids[PEER_IDS_MAX * 32];
    struct network_toynet *toynet = lonely_toynet(7);
    struct net_attacker *attacker = greeted(&toynet->nodes[0]);
    const struct peer_message have = {.type = PEER_HAVE, .ids = {ids, sizeof ids}};
    unsigned sent = 0;
    for (; !attacker->is_closed && sent < 200000; sent += PEER_IDS_MAX)
        net_attacker_say(attacker, &have);
    assert_in_range(sent, 100000, 101000);
    assert_string_equal(toynet->nodes[0].reason, "sent too many messages");
    network_toynet_free(toynet);
}

UNIT_TEST(parent_of_a_waiting_link_is_requested_at_once)
{
    struct network_toynet *toynet = lonely_toynet(8);
    struct net_attacker *peer = greeted(&toynet->nodes[0]);
    const struct hash256 parent = seeded_hash(&toynet->seeded);
    net_run(toynet, 5000);
    send_link(peer, 2, &parent);
    net_run(toynet, 200);
    assert_int_equal(peer->messages[PEER_GET_SHARES], 1);
    network_toynet_free(toynet);
}
