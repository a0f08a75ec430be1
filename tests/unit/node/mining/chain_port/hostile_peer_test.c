// Memory that a single hostile peer can occupy by using all limits at once (docs/protocol/p2p.md,
// Limits), measured at the allocator, with a real share-chain and network engine.
#include <stdlib.h>
#include <string.h>
#include "dht/gossip/peer_message.h"
#include "dht/gossip/serve.h"
#include "tests/support/heap.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/network/fixture.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

#define HELD_MAX   (512 << 10) // the limit of docs/protocol/p2p.md
#define HELD_LEAST (300 << 10) // with less, the peer below is not hostile enough for a useful test
#define LINKS      450         // their skeletons fill an answer
#define OWN_SHARES 400

struct siege {
    struct pool pool;
    struct port_node node; // the node's share-chain
    struct network_toynet *toynet;
    struct net_node *victim;
    struct net_attacker *attacker;
    int64_t clock_s;
    int64_t before; // allocated bytes
};

static void siege_begin(struct siege *siege)
{
    const struct port_growth growth = {
        .links = LINKS, .seconds = 30, .block_links = 20, .scripts = 3};
    port_pool(&siege->pool);
    port_node_open(&siege->node, &siege->pool, 5);
    siege->toynet = network_toynet_new(7);
    siege->clock_s = siege->pool.genesis_time + 100;
    port_node_grow(&siege->node, &growth, &siege->clock_s);
    siege->toynet->now.wall.ms = siege->clock_s * 1000;
    siege->victim = net_add(siege->toynet);
    siege->victim->config.public_ipv4 = siege->victim->endpoint;
    siege->victim->config.chain = &siege->node.table;
    net_start(siege->victim);
    net_run(siege->toynet, 1000);
    siege->before = heap()->bytes;
    siege->attacker = net_attack(siege->victim, nullptr, nullptr);
}

static void siege_end(struct siege *siege)
{
    network_toynet_free(siege->toynet);
    port_node_close(&siege->node);
}

// Without the attacker's own connection; includes the buffer for unread data of a connection.
static int64_t held_by(const struct siege *siege)
{
    struct transport_stats own = transport_stats(siege->attacker->transport);
    return heap()->bytes - siege->before - (int64_t)own.memory + (int64_t)siege->attacker->unread;
}

static void note(const struct siege *siege, const char *what)
{
    print_message("%-40s %4lld KiB\n", what, (long long)held_by(siege) >> 10);
}

// Claims more work, so that the node requests skeletons.
static void be_asked(struct siege *siege)
{
    struct chain_tip tip;
    siege->node.table.tip(siege->node.table.context, &tip);
    tip.id.bytes[0] ^= 1;
    tip.height += 1000;
    tip.work = u256_add(&tip.work, &tip.work);
    net_attacker_hello(siege->attacker, &tip);
    net_run(siege->toynet, 5000);
    assert_int_equal(siege->attacker->messages[PEER_GET_LINKS], 1);
    siege->attacker->reads = false;
}

static void ask_and_not_read(struct siege *siege)
{
    static uint8_t ids[PEER_GET_IDS_MAX * 32];
    const struct peer_message links = {.type = PEER_GET_LINKS, .max = CHAIN_SKELETONS_MAX};
    const struct peer_message shares = {.type = PEER_GET_SHARES, .ids = {ids, sizeof ids}};
    for (unsigned i = 0; i < 2; i++)
        net_attacker_say(siege->attacker, &links);
    for (unsigned i = 0; i < 11; i++)
        net_attacker_say(siege->attacker, &shares);
}

// The node sends its own shares to all peers.
static void let_shares_pile_up(struct siege *siege)
{
    for (uint32_t i = 0; i < OWN_SHARES; i++) {
        uint8_t bytes[700] = {1};
        memcpy(bytes + 5, &i, sizeof i);
        struct new_share share = {.bytes = bytes, .size = sizeof bytes, .is_own = true};
        memcpy(share.id.bytes, &i, sizeof i);
        network_share_became_valid(siege->victim->network, &share);
        net_run(siege->toynet, 1);
    }
}

static void announce_what_is_not(struct siege *siege)
{
    for (uint32_t i = 0; i < 20; i++) {
        uint8_t ids[PEER_IDS_MAX * 32] = {};
        for (uint32_t k = 0; k < PEER_IDS_MAX; k++)
            ids[32 * k] = (uint8_t)(k + 1), ids[32 * k + 1] = (uint8_t)(i + 1);
        const struct peer_message have = {.type = PEER_HAVE, .ids = {ids, sizeof ids}};
        net_attacker_say(siege->attacker, &have);
    }
}

// Altered copies of one mined share, which wait for an unknown anchor or for their time.
static void send_what_waits(struct siege *siege)
{
    struct header_chain *headers = sharechain_headers(siege->node.chain);
    const struct maker_spec spec = {
        .prev = header_chain_best(headers)->id,
        .now = {(siege->clock_s + 300) * 1000},
        .script = maker_script(1),
        .want = MAKER_LINK,
    };
    struct made_share made;
    assert_true(maker_share(siege->node.chain, &spec, &made));
    for (uint32_t i = 0; i < 400; i++) {
        struct share share;
        uint8_t bytes[SHARE_SIZE_MAX];
        assert_true(
            share_decode(sharechain_pool(siege->node.chain), made.bytes, made.size, &share));
        if (i % 2 == 0) {
            memcpy(share.info.anchor.bytes, &i, sizeof i);
            share.info.time -= 300;
        }
        memcpy(share.extranonce, &i, sizeof i);
        struct buffer buffer = buffer_init_fixed(bytes, sizeof bytes);
        share_encode(&share, &buffer);
        struct peer_message message = {.type = PEER_SHARE, .share = {bytes, buffer.size}};
        net_attacker_say(siege->attacker, &message);
    }
    made_share_clear(&made);
}

// Sends all frames of a message except the last one.
static void begin_message(struct siege *siege, enum transport_lane lane, uint8_t type,
                          const struct buffer *message)
{
    struct buffer frame = buffer_init(1u << 16);
    assert_true(
        transport_send(siege->attacker->transport, lane, type, message->data, message->size));
    for (size_t left = message->size; left > FRAME_PAYLOAD_MAX; left -= FRAME_PAYLOAD_MAX) {
        buffer_reset(&frame);
        transport_pull(siege->attacker->transport, &frame, 1, siege->toynet->now);
        net_attacker_write(siege->attacker, frame.data, frame.size);
    }
    buffer_clear(&frame);
}

static void begin_what_never_ends(struct siege *siege)
{
    static uint8_t bytes[PEER_ANSWER_BYTES_MAX];
    uint8_t share[500] = {1};
    struct buffer message = {.data = bytes, .size = sizeof bytes};
    const struct peer_message whole = {
        .type = PEER_BLOCK, .share = {share, sizeof share}, .body = {bytes, sizeof bytes}};
    begin_message(siege, TRANSPORT_LANE_BULK, PEER_LINKS, &message);
    note(siege, "an answer that is not finished");
    message.size = CHAIN_BODY_MAX;
    begin_message(siege, TRANSPORT_LANE_ANSWER, PEER_LINK, &message);
    note(siege, "a link that is not finished");
    struct buffer block = buffer_init(1u << 20);
    peer_message_encode(&whole, &block);
    begin_message(siege, TRANSPORT_LANE_SHARE, PEER_BLOCK, &block);
    buffer_clear(&block);
    note(siege, "a block without work");
}

static void write_half_a_frame(struct siege *siege)
{
    static const uint8_t bytes[FRAME_PAYLOAD_MAX];
    struct buffer frame = buffer_init(1u << 16);
    transport_send(siege->attacker->transport, TRANSPORT_LANE_URGENT, UNKNOWN_TYPE, bytes,
                   sizeof bytes);
    transport_pull(siege->attacker->transport, &frame, 1, siege->toynet->now);
    net_attacker_write(siege->attacker, frame.data, frame.size - 1);
    buffer_clear(&frame);
}

UNIT_TEST(peer_that_does_its_worst_holds_half_a_megabyte)
{
    struct siege siege;
    siege_begin(&siege);
    be_asked(&siege);
    note(&siege, "a link, and a claim");
    announce_what_is_not(&siege);
    note(&siege, "announced ids that nobody has");
    send_what_waits(&siege);
    note(&siege, "shares that wait");
    ask_and_not_read(&siege);
    note(&siege, "requests, and an answer that is not read");
    let_shares_pile_up(&siege);
    note(&siege, "shares that are not read");
    begin_what_never_ends(&siege);
    write_half_a_frame(&siege);
    note(&siege, "half a frame");
    assert_false(siege.attacker->is_closed);
    assert_in_range(held_by(&siege), HELD_LEAST, HELD_MAX);
    siege_end(&siege);
}
