#include <string.h>
#include "tests/sim/crypto_model.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"

#define NODES       8
#define LATE        30 // strangers; more than three quarters of all peers
#define IN_FLIGHT   16
#define TURN_MS     20
#define FETCHING_MS 15000 // less than the time-out of a ping
#define HELD_TURNS  6
#define CROWD       20 // nodes that sync at the same time
// Time for one answer at the lowest rate.
#define ONE_ANSWER_MS (1000 * PEER_GET_IDS_MAX * (2 + PLAIN_SHARE_SIZE) / (64 << 10) + 2)

struct fetcher {
    struct net_attacker *attacker;
    unsigned asked;
};

static struct net_node *node_that_called(struct network_toynet *toynet, size_t count)
{
    for (size_t i = 0; i < toynet->nodes_count; i++) {
        if (stats_of(&toynet->nodes[i]).outbound >= count)
            return &toynet->nodes[i];
    }
    return nullptr;
}

static void mine(struct net_node *node, struct hash256 ids[PEER_GET_IDS_MAX])
{
    for (size_t i = 0; i < PEER_GET_IDS_MAX; i++)
        ids[i] = net_mine(node, false);
}

// Keeps this many requests open.
static void ask(struct fetcher *fetcher, const struct hash256 ids[PEER_GET_IDS_MAX])
{
    const struct peer_message request = {.type = PEER_GET_SHARES,
                                         .ids = {ids[0].bytes, PEER_GET_IDS_MAX * sizeof ids[0]}};
    for (; fetcher->asked < fetcher->attacker->messages[PEER_SHARES] + IN_FLIGHT; fetcher->asked++)
        net_attacker_say(fetcher->attacker, &request);
    assert_false(fetcher->attacker->is_closed);
}

// They answer only the first ping.
UNIT_TEST(strangers_who_are_late_do_not_slow_answers)
{
    struct network_toynet *toynet = network_toynet_new(41);
    net_fill(toynet, NODES);
    net_run(toynet, 120000);
    struct net_node *node = node_that_called(toynet, 3);
    assert_non_null(node);
    for (unsigned i = 0; i < LATE; i++)
        greeted(node);
    struct hash256 ids[PEER_GET_IDS_MAX];
    struct fetcher fetcher = {.attacker = greeted(node)};
    mine(node, ids);
    for (int64_t passed = 0; passed < FETCHING_MS; passed += TURN_MS) {
        ask(&fetcher, ids);
        net_run(toynet, TURN_MS);
    }
    assert_true(fetcher.attacker->bytes_to_us > FETCHING_MS / 1000 << 20);
    assert_true(stats_of(node).inbound > LATE);
    network_toynet_free(toynet);
}

// Answers each ping; after HELD_TURNS only every second one.
struct radio_peer {
    struct net_attacker *attacker;
    unsigned bytes; // received when it last answered
    unsigned pings;
    unsigned turns;
};

static void answer_ping(struct radio_peer *peer)
{
    static const struct peer_message choke = {.type = PEER_CHOKE}; // carries the PONG with it
    if (peer->attacker->bytes_to_us == peer->bytes ||
        (peer->pings % 2 == 1 && ++peer->turns < HELD_TURNS))
        return;
    peer->bytes = peer->attacker->bytes_to_us;
    peer->pings++;
    peer->turns = 0;
    net_attacker_say(peer->attacker, &choke);
}

UNIT_TEST(peer_who_is_late_now_and_then_does_not_slow_answers)
{
    struct network_toynet *toynet = lonely_toynet(43);
    struct net_node *node = &toynet->nodes[0];
    struct hash256 ids[PEER_GET_IDS_MAX];
    struct radio_peer peer = {.attacker = greeted(node)}; // there is no other witness
    struct fetcher fetcher = {.attacker = greeted(node)};
    mine(node, ids);
    for (int64_t passed = 0; passed < FETCHING_MS; passed += TURN_MS) {
        ask(&fetcher, ids);
        answer_ping(&peer);
        net_run(toynet, TURN_MS);
    }
    assert_true(peer.pings > FETCHING_MS / 500);
    assert_true(fetcher.attacker->bytes_to_us > FETCHING_MS / 1000 << 20);
    network_toynet_free(toynet);
}

// A peer that follows the tip and lacks a share is served before the nodes that sync.
UNIT_TEST(who_asks_rarely_is_answered_first)
{
    struct network_toynet *toynet = lonely_toynet(42);
    struct net_node *node = &toynet->nodes[0];
    struct hash256 ids[PEER_GET_IDS_MAX];
    struct fetcher crowd[CROWD] = {};
    struct net_attacker *rare = nullptr;
    mine(node, ids);
    for (size_t i = 0; i < CROWD; i++) {
        crowd[i].attacker = greeted(node);
        if (i == CROWD / 2)
            rare = greeted(node);
    }
    while (crowd[CROWD - 1].attacker->messages[PEER_SHARES] == 0) {
        for (size_t i = 0; i < CROWD; i++)
            ask(&crowd[i], ids);
        net_run(toynet, 1);
    }
    const struct peer_message request = {.type = PEER_GET_SHARES, .ids = {ids[0].bytes, 32}};
    net_attacker_say(rare, &request);
    net_run(toynet, ONE_ANSWER_MS);
    assert_int_equal(rare->messages[PEER_SHARES], 1);
    network_toynet_free(toynet);
}

UNIT_TEST(answer_leaves_as_soon_as_the_disk_answers)
{
    struct network_toynet *toynet = network_toynet_new(45);
    net_fill(toynet, 1);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *peer = greeted(node);
    const struct hash256 id = net_mine(node, false);
    const struct peer_message request = {.type = PEER_GET_SHARES, .ids = {id.bytes, sizeof id}};
    for (unsigned i = 0; i < 2; i++) {
        node->chain.is_late = true;
        net_attacker_say(peer, &request);
        net_run(toynet, 200);
        assert_int_equal(peer->messages[PEER_SHARES], i);
        node->chain.is_late = false;
        if (i == 0) // without this call, a timer repeats the read
            network_disk_answered(node->network, toynet->now);
        net_run(toynet, i == 0 ? 60 : 1000);
        assert_int_equal(peer->messages[PEER_SHARES], i + 1);
    }
    network_toynet_free(toynet);
}

// The sockets take each copy at once, so only a pong shows that the up-link is free.
UNIT_TEST(next_copy_of_a_large_block_waits_for_a_quick_pong)
{
    static const uint8_t block[545000];
    struct network_toynet *toynet = lonely_toynet(46);
    struct net_node *node = &toynet->nodes[0];
    struct net_attacker *first = greeted(node);
    struct net_attacker *second = greeted(node);
    struct new_share share = {.id = net_mine(node, false), .size = PLAIN_SHARE_SIZE};
    share.bytes = node->chain.shares[node->chain.count - 1].bytes;
    network_block_found(node->network, &share, &(struct chain_block){COIN_OWN, block, sizeof block},
                        toynet->now);
    net_run(toynet, 3000);
    assert_true(first->bytes_to_us > sizeof block);
    assert_true(second->bytes_to_us < FRAME_PAYLOAD_MAX);
    for (unsigned i = 0; i < 10; i++) {
        net_attacker_say(second, &(struct peer_message){.type = PEER_CHOKE}); // and its PONG
        net_run(toynet, TURN_MS);
    }
    assert_true(second->bytes_to_us > sizeof block);
    network_toynet_free(toynet);
}

// A process that is about to be replaced gets no further tick.
UNIT_TEST(shares_wait_for_a_flush_or_the_next_tick)
{
    struct network_toynet *toynet = network_toynet_new(3);
    struct net_node *node = &toynet->nodes[0];
    toynet->is_crowded = true;
    net_fill(toynet, 2);
    net_run(toynet, 20000);
    uint64_t sent = stats_of(node).bytes_sent;
    net_mine(node, false);
    net_mine(node, false);
    assert_int_equal(stats_of(node).bytes_sent, sent);
    assert_true(network_next_deadline(node->network).ms <= toynet->now.mono.ms);
    network_flush(node->network, toynet->now);
    assert_true(stats_of(node).bytes_sent > sent);
    assert_true(network_next_deadline(node->network).ms > toynet->now.mono.ms);
    network_toynet_free(toynet);
}

UNIT_TEST(proven_work_is_seen_when_the_disk_answers)
{
    struct network_toynet *toynet = network_toynet_new(18);
    struct net_node *a = net_add(toynet);
    a->config.public_ipv4 = a->endpoint;
    net_start(a);
    net_run(toynet, 100);
    net_fill(toynet, 1);
    struct net_node *b = &toynet->nodes[1];
    struct network_peer_view view;
    uint32_t cursor = 0;
    uint8_t salt[RECORD_SALT_SIZE] = {1};
    net_run(toynet, 20000);
    assert_true(network_next_peer(a->network, &cursor, &view));
    assert_false(view.peer.has_work);
    net_stop(b);
    memset(a->chain.working.bytes, 7, sizeof a->chain.working.bytes);
    b->config.saved = b->saved;
    b->config.saved_size = b->saved_size;
    net_start(b);
    network_set_work(b->network, &a->chain.working, salt, toynet->now);
    a->chain.is_late = true;
    net_run(toynet, 60000);
    cursor = 0;
    assert_true(network_next_peer(a->network, &cursor, &view));
    assert_false(view.peer.has_work);
    a->chain.is_late = false;
    network_disk_answered(a->network, toynet->now);
    cursor = 0;
    assert_true(network_next_peer(a->network, &cursor, &view));
    assert_true(view.is_open);
    assert_true(view.peer.has_work);
    network_toynet_free(toynet);
}

int main(void)
{
    crypto_model_use(true);
    return unit_run("tests", nullptr);
}
