#include <stdlib.h>
#include <string.h>
#include "dht/gossip/peer_message.h"
#include "dht/gossip/serve.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

UNIT_TEST(stranger_gets_silence)
{
    struct network_toynet *toynet = network_toynet_new(1);
    struct net_node *node = net_add(toynet);
    node->membership.is_private = true;
    memset(node->membership.secret, 3, sizeof node->membership.secret);
    node->config.public_ipv4 = node->endpoint;
    net_start(node);
    net_run(toynet, 1000);

    struct membership other = node->membership;
    other.secret[5] ^= 1;
    struct net_attacker *wrong_secret = net_attack(node, &other, nullptr);
    struct net_attacker *no_secret = net_attack(node, &toynet->membership, nullptr);
    other = node->membership;
    other.pool_id.bytes[0] ^= 1;
    struct net_attacker *other_pool = net_attack(node, &other, nullptr);
    struct net_attacker *member = net_attack(node, &node->membership, nullptr);
    assert_true(wrong_secret->is_closed && no_secret->is_closed && other_pool->is_closed);
    assert_int_equal(node->strangers, 3);
    assert_int_equal(wrong_secret->bytes_to_us, 0);
    assert_int_equal(no_secret->bytes_to_us, 0);
    assert_int_equal(other_pool->bytes_to_us, 0);
    assert_true(member->is_open);
    assert_true(member->bytes_to_us > 48);
    assert_int_equal(stats_of(node).half_open, 0);
    assert_int_equal(stats_of(node).inbound, 1);
    // No slot was used and no penalty given.
    assert_int_equal(stats_of(node).bans, 0);
    network_toynet_free(toynet);
}

UNIT_TEST(malformed_message_bans)
{
    struct network_toynet *toynet = lonely_toynet(2);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *attacker = greeted(node);
    assert_int_equal(node->peers, 1);
    net_attacker_send(attacker, PEER_HAVE, "garbage", 7);
    assert_true(attacker->is_closed);
    assert_int_equal(attacker->messages[PEER_BYE], 1);
    assert_int_equal(node->banned, 1);
    assert_string_equal(node->reason, "sent a malformed message");
    assert_int_equal(node->peers, 0);
    assert_int_equal(stats_of(node).bans, 1);
    // Its address is refused at accept; another address is not.
    uint64_t refused = stats_of(node).refused;
    struct net_attacker *again = net_attack(node, nullptr, &attacker->endpoint);
    assert_int_equal(again->stream, 0);
    assert_int_equal(stats_of(node).refused, refused + 1);
    greeted(node);
    // The ban ends.
    net_run(toynet, PEERS_BAN_MIN_MS + 1000);
    again = net_attack(node, nullptr, &attacker->endpoint);
    assert_true(again->is_open);
    network_toynet_free(toynet);
}

UNIT_TEST(speaking_before_hello_bans)
{
    struct network_toynet *toynet = lonely_toynet(3);
    struct net_node *node = &toynet->nodes[0];
    static const struct peer_message choke = {.type = PEER_CHOKE};
    struct net_attacker *attacker = net_attack(node, nullptr, nullptr);
    assert_true(attacker->is_open);
    assert_int_equal(attacker->messages[PEER_HELLO], 1);
    assert_int_equal(attacker->messages[PEER_PEERS], 1);
    net_attacker_say(attacker, &choke);
    assert_true(attacker->is_closed);
    assert_int_equal(node->banned, 1);
    assert_int_equal(node->opened, 0);
    network_toynet_free(toynet);
}

UNIT_TEST(answer_that_nobody_asked_for_is_a_fault)
{
    struct network_toynet *toynet = lonely_toynet(4);
    struct net_node *node = &toynet->nodes[0];
    static const struct peer_message shares = {.type = PEER_SHARES, .request = 77};
    struct net_attacker *attacker = greeted(node);
    net_attacker_say(attacker, &shares);
    assert_false(attacker->is_closed);
    net_attacker_say(attacker, &shares);
    assert_true(attacker->is_closed);
    assert_int_equal(node->banned, 1);
    network_toynet_free(toynet);
}

UNIT_TEST(large_answer_that_nobody_asked_for_is_not_taken)
{
    struct network_toynet *toynet = lonely_toynet(5);
    struct net_node *node = &toynet->nodes[0];
    static uint8_t large[1 << 20];
    struct net_attacker *attacker = greeted(node);
    struct buffer start = buffer_init(1u << 16);
    size_t before = stats_of(node).memory;
    transport_send(attacker->transport, TRANSPORT_LANE_BULK, PEER_SHARES, large, sizeof large);
    transport_pull(attacker->transport, &start, 1, toynet->now);
    net_attacker_write(attacker, start.data, start.size);
    assert_true(start.size < 20000);
    assert_true(attacker->is_closed);
    assert_int_equal(node->banned, 1);
    assert_true(stats_of(node).memory <= before);
    // The same for a message of unknown type.
    attacker = greeted(node);
    buffer_reset(&start);
    transport_send(attacker->transport, TRANSPORT_LANE_BULK, UNKNOWN_TYPE, large, sizeof large);
    transport_pull(attacker->transport, &start, 1, toynet->now);
    net_attacker_write(attacker, start.data, start.size);
    assert_true(attacker->is_closed);
    buffer_clear(&start);
    network_toynet_free(toynet);
}

UNIT_TEST(small_messages_of_later_versions_are_skipped)
{
    struct network_toynet *toynet = lonely_toynet(6);
    struct net_attacker *attacker = greeted(&toynet->nodes[0]);
    net_attacker_send(attacker, UNKNOWN_TYPE, "news", 4);
    assert_false(attacker->is_closed);
    assert_int_equal(toynet->nodes[0].peers, 1);
    network_toynet_free(toynet);
}

UNIT_TEST(invalid_shares_ban)
{
    struct network_toynet *toynet = lonely_toynet(10);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *attacker = greeted(node);
    uint8_t bytes[PLAIN_SHARE_SIZE] = {0xee};
    const struct peer_message share = {.type = PEER_SHARE, .share = {bytes, sizeof bytes}};
    net_attacker_say(attacker, &share);
    assert_false(attacker->is_closed);
    bytes[9] = 1;
    net_attacker_say(attacker, &share);
    assert_true(attacker->is_closed);
    assert_string_equal(node->reason, "sent an invalid share");
    network_toynet_free(toynet);
}

UNIT_TEST(who_says_no_hello_leaves)
{
    struct network_toynet *toynet = lonely_toynet(12);
    struct net_attacker *attacker = net_attack(&toynet->nodes[0], nullptr, nullptr);
    assert_true(attacker->is_open);
    net_run(toynet, 9000);
    assert_false(attacker->is_closed);
    net_run(toynet, 2000);
    assert_true(attacker->is_closed);
    assert_int_equal(toynet->nodes[0].opened, 0);
    assert_int_equal(toynet->nodes[0].closed, 0);
    assert_int_equal(stats_of(&toynet->nodes[0]).inbound, 0);
    network_toynet_free(toynet);
}

UNIT_TEST(unread_answers_are_bounded)
{
    struct network_toynet *toynet = lonely_toynet(14);
    struct net_node *node = &toynet->nodes[0];
    struct hash256 ids[64];
    for (unsigned i = 0; i < 1200; i++) {
        struct hash256 id = net_mine(node, i % 2 == 1);
        ids[i % 64] = id;
    }
    net_run(toynet, 1000);
    struct net_attacker *attacker = greeted(node);
    size_t before = stats_of(node).memory;
    attacker->reads = false;
    struct peer_message request = {.type = PEER_GET_LINKS, .max = CHAIN_SKELETONS_MAX};
    size_t most = 0;
    for (unsigned i = 0; i < 200 && !attacker->is_closed; i++) {
        request.ids = (struct bytes_view){ids[0].bytes, i % 2 == 0 ? sizeof ids : 0};
        if (i < SERVE_QUEUE_MAX)
            net_attacker_say(attacker, &request);
        net_attacker_send(attacker, UNKNOWN_TYPE, "", 0); // until the connection is open
        // Links and grains continue meanwhile.
        net_mine(node, i % 3 == 0);
        net_run(toynet, 1000);
        size_t now = stats_of(node).memory;
        most = now > before + most ? now - before : most;
    }
    print_message("most memory: %u\n", (unsigned)most);
    assert_true(attacker->is_closed);
    assert_in_range(most, 40000, 512u << 10);
    assert_string_equal(node->reason, "does not read the data sent to it");
    network_toynet_free(toynet);
}

UNIT_TEST(who_does_not_read_leaves)
{
    struct network_toynet *toynet = lonely_toynet(15);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *attacker = greeted(node);
    attacker->reads = false;
    attacker->unread = NETWORK_WRITE_QUEUED;
    unsigned seconds = 0;
    for (; !attacker->is_closed && seconds < 300; seconds++) {
        net_mine(node, false);
        net_attacker_send(attacker, UNKNOWN_TYPE, "", 0); // until the connection is open
        net_run(toynet, 1000);
    }
    assert_in_range(seconds, 85, 130);
    network_toynet_free(toynet);
}

static unsigned score_of(const struct net_node *node)
{
    struct network_peer_view view;
    uint32_t cursor = 0;
    bool is_there = network_next_peer(node->network, &cursor, &view);
    assert_true(is_there);
    return view.peer.score;
}

// Sends requests to a node whose answers cannot leave, and returns the number of answers that come
// when they can.
static unsigned count_answers(struct net_node *node, const struct peer_message *request,
                              unsigned count)
{
    struct net_attacker *peer = greeted(node);
    peer->reads = false;
    peer->unread = NETWORK_WRITE_QUEUED;
    // One answer is being sent, so the next requests wait.
    for (unsigned i = 0; i < 1 + count; i++)
        net_attacker_say(peer, request);
    assert_int_equal(score_of(node), 0);
    unsigned type = peer_message_answer(request->type);
    size_t before = stats_of(node).traffic[type - PEER_HELLO].messages_sent;
    peer->reads = true;
    peer->unread = 0;
    network_drained(node->network, peer->stream, node->toynet->now);
    net_run(node->toynet, 1000);
    net_attacker_leave(peer);
    return (unsigned)(stats_of(node).traffic[type - PEER_HELLO].messages_sent - before);
}

// A peer repeats the requests that time out, so our own slow disk or line can fill the queue.
UNIT_TEST(requests_wait_in_a_short_queue)
{
    struct network_toynet *toynet = lonely_toynet(24);
    struct net_node *node = &toynet->nodes[0];
    static uint8_t ids[PEER_GET_IDS_MAX * 32];
    const struct peer_message small = {.type = PEER_GET_LINKS, .max = 1};
    const struct peer_message large = {.type = PEER_GET_SHARES, .ids = {ids, sizeof ids}};
    assert_int_equal(count_answers(node, &small, 2 * SERVE_QUEUE_MAX), SERVE_QUEUE_MAX);
    assert_int_equal(count_answers(node, &large, 24), 12); // as many as a syncing node has open
    network_toynet_free(toynet);
}

UNIT_TEST(unfinished_message_ends_the_connection)
{
    struct network_toynet *toynet = lonely_toynet(25);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *attacker = greeted(node);
    static uint8_t body[CHAIN_BODY_MAX];
    uint8_t share[PLAIN_SHARE_SIZE] = {1};
    const struct peer_message message = {
        .type = PEER_LINK, .share = {share, sizeof share}, .body = {body, sizeof body}};
    struct buffer out = buffer_init(1u << 18);
    struct buffer start = buffer_init(1u << 18);
    peer_message_encode(&message, &out);
    transport_send(attacker->transport, TRANSPORT_LANE_BULK, PEER_LINK, out.data, out.size);
    transport_pull(attacker->transport, &start, 1u << 16, toynet->now);
    net_attacker_write(attacker, start.data, start.size);
    unsigned seconds = 0;
    for (; !attacker->is_closed && seconds < 300; seconds++) {
        buffer_reset(&start);
        transport_send(attacker->transport, TRANSPORT_LANE_URGENT, UNKNOWN_TYPE, "",
                       0); // until the connection is open
        transport_pull(attacker->transport, &start, 1, toynet->now);
        net_attacker_write(attacker, start.data, start.size);
        net_run(toynet, 1000);
    }
    assert_in_range(seconds, 118, 122);
    assert_string_equal(node->reason, "did not complete a message in time");
    buffer_clear(&out);
    buffer_clear(&start);
    network_toynet_free(toynet);
}

UNIT_TEST(requests_are_answered)
{
    struct network_toynet *toynet = lonely_toynet(16);
    struct net_node *node = &toynet->nodes[0];
    struct hash256 id = net_mine(node, true);
    struct net_attacker *one = greeted(node);
    struct net_attacker *two = greeted(node);
    const struct peer_message get_links = {.type = PEER_GET_LINKS, .max = 10};
    const struct peer_message get_share = {.type = PEER_GET_SHARES, .ids = {id.bytes, 32}};
    for (unsigned i = 0; i < 12; i++) {
        net_attacker_say(one, &get_links);
        net_attacker_say(two, &get_share);
    }
    net_run(toynet, 100);
    assert_int_equal(one->messages[PEER_LINKS], 12);
    assert_int_equal(two->messages[PEER_SHARES], 12);
    network_toynet_free(toynet);
}

UNIT_TEST(blocks_reach_all)
{
    struct network_toynet *toynet = network_toynet_new(18);
    static uint8_t block[200000];
    toynet->is_crowded = true;
    net_fill(toynet, 4);
    net_run(toynet, 20000);
    struct net_node *finder = &toynet->nodes[2];
    struct hash256 id = net_mine(finder, true);
    const struct plain_share *share = &finder->chain.shares[finder->chain.count - 1];
    const struct new_share told = {
        .id = id, .bytes = share->bytes, .size = PLAIN_SHARE_SIZE, .is_own = true};
    memcpy(block, share->bytes + 1, CHAIN_HEADER_SIZE);
    const struct chain_block found = {COIN_OWN, block, sizeof block};
    const struct chain_block aux_found = {COIN_AUX, block, sizeof block};
    network_block_found(finder->network, &told, &found, toynet->now);
    network_block_found(finder->network, &told, &aux_found, toynet->now);
    net_run(toynet, 1000);
    for (size_t i = 0; i < 4; i++) {
        assert_int_equal(toynet->nodes[i].blocks, i != 2);
        assert_int_equal(toynet->nodes[i].aux_blocks, i != 2);
    }
    assert_int_equal(net_count_having(toynet, &id), 4);
    network_toynet_free(toynet);
}

UNIT_TEST(block_without_work_is_not_taken)
{
    struct network_toynet *toynet = lonely_toynet(19);
    struct net_node *node = &toynet->nodes[0];
    static uint8_t block[1 << 20];
    uint8_t bytes[PLAIN_SHARE_SIZE];
    plain_share_make(bytes, true, 1, &node->chain.pool_id, 5);
    memcpy(block, bytes + 1, CHAIN_HEADER_SIZE);
    const struct peer_message message = {
        .type = PEER_BLOCK, .share = {bytes, sizeof bytes}, .body = {block, sizeof block}};
    struct net_attacker *attacker = greeted(node);
    net_attacker_say(attacker, &message);
    assert_false(attacker->is_closed);
    assert_int_equal(node->chain.judged, 1);
    node->chain.is_strict = true;
    attacker = greeted(node);
    net_attacker_say(attacker, &message);
    assert_true(attacker->is_closed);
    assert_int_equal(node->banned, 1);
    assert_int_equal(node->chain.judged, 1);
    network_toynet_free(toynet);
}

// A new peer sends so many bytes of a block of 1 MB.
static void send_block(struct net_node *node, enum peer_message_type type, size_t size)
{
    static uint8_t block[PEER_AUX_SIZE_MAX];
    uint8_t bytes[PLAIN_SHARE_SIZE];
    plain_share_make(bytes, true, 1, &node->chain.pool_id, 5);
    memcpy(block, bytes + 1, CHAIN_HEADER_SIZE);
    const struct peer_message message = {
        .type = type, .share = {bytes, sizeof bytes}, .body = {block, sizeof block}};
    struct buffer whole = buffer_init(2u << 20);
    struct buffer part = buffer_init(2u << 20);
    peer_message_encode(&message, &whole);
    struct net_attacker *peer = greeted(node);
    transport_send(peer->transport, TRANSPORT_LANE_URGENT, (uint8_t)type, whole.data, whole.size);
    transport_pull(peer->transport, &part, size, node->toynet->now);
    for (size_t at = 0; at < part.size; at += 65536)
        net_attacker_write(peer, part.data + at, part.size - at < 65536 ? part.size - at : 65536);
    assert_false(peer->is_closed);
    buffer_clear(&whole);
    buffer_clear(&part);
}

// Each attacker begins to send the block of a known share and stops in the middle.
UNIT_TEST(slow_senders_hold_bounded_memory_and_keep_no_block_out)
{
    static const struct {
        uint8_t type;
        unsigned senders_count;
    } cases[] = {{PEER_AUX_BLOCK, 5}, {PEER_BLOCK, 20}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct network_toynet *toynet = lonely_toynet(33);
        struct net_node *node = &toynet->nodes[0];
        size_t allowed = 2 * peer_message_size_max(cases[i].type);
        size_t before = stats_of(node).memory;
        for (unsigned k = 0; k < cases[i].senders_count; k++)
            send_block(node, cases[i].type, 900000);
        assert_in_range(stats_of(node).memory - before, allowed - 1000000, allowed + 500000);
        net_run(toynet, 100);
        send_block(node, cases[i].type, 2000000);
        assert_int_equal(node->blocks + node->aux_blocks, 1);
        network_toynet_free(toynet);
    }
}

UNIT_TEST(goodbye_is_taken)
{
    struct network_toynet *toynet = lonely_toynet(20);
    struct net_node *node = &toynet->nodes[0];
    static const struct peer_message bye = {.type = PEER_BYE, .bye = PEER_BYE_STOPPING};
    struct net_attacker *attacker = greeted(node);
    net_attacker_say(attacker, &bye);
    assert_true(attacker->is_closed);
    assert_string_equal(node->reason, "peer is shutting down");
    assert_int_equal(node->banned, 0);
    // The peer is told that it is banned.
    attacker = greeted(node);
    network_stop(node->network, toynet->now);
    assert_true(attacker->is_closed);
    assert_int_equal(attacker->messages[PEER_BYE], 1);
    assert_int_equal(node->peers, 0);
    network_toynet_free(toynet);
}

UNIT_TEST(lost_connections_are_forgotten)
{
    struct network_toynet *toynet = lonely_toynet(21);
    struct net_node *node = &toynet->nodes[0];
    uint8_t bytes[PLAIN_SHARE_SIZE];
    struct hash256 nobody = seeded_hash(&toynet->seeded);
    struct net_attacker *attacker = greeted(node);
    // A link on an unknown link waits on the account of its sender.
    plain_share_make(bytes, true, 2, &nobody, 1);
    const struct peer_message share = {.type = PEER_SHARE, .share = {bytes, sizeof bytes}};
    net_attacker_say(attacker, &share);
    assert_int_equal(node->chain.count, 1);
    size_t before = stats_of(node).inbound;
    net_attacker_leave(attacker);
    assert_int_equal(node->chain.count, 0);
    assert_int_equal(before, 1);
    assert_int_equal(stats_of(node).inbound, 0);
    assert_int_equal(node->closed, 1);
    network_toynet_free(toynet);
}
