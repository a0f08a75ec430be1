// The lender's bounds, against bare connections.
#include "tests/support/unit.h"
#include "tests/unit/dht/loans/fixture.h"

static void request(struct net_attacker *attacker, uint32_t coin)
{
    net_attacker_say(attacker,
                     &(struct peer_message){.type = PEER_BORROW, .coin = coin, .is_wanted = 1});
}

static void hand_over(struct net_attacker *attacker, uint32_t coin, size_t size)
{
    static const uint8_t bytes[LOAN_BLOCK_MAX + 1];
    net_attacker_say(attacker, &(struct peer_message){
                                   .type = PEER_HAND_OVER, .coin = coin, .body = {bytes, size}});
}

UNIT_TEST(loan_expires_unless_it_is_renewed)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    struct net_attacker *attacker = greeted(lender->node);
    request(attacker, COIN_OWN);
    request(attacker, COIN_OWN);
    assert_int_equal(loan_stats_of(lender).borrowers, 1);
    loans_move(lender, 0); // the same bytes
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(attacker->messages[PEER_TEMPLATE], 2);
    loans_move(lender, 1);
    net_run(loans.toynet, LOAN_EXPIRY_MS - TRIP_MS);
    assert_int_equal(attacker->messages[PEER_TEMPLATE], 3);
    loans_move(lender, 2);
    net_run(loans.toynet, TRIP_MS);
    assert_false(attacker->is_closed);
    assert_int_equal(attacker->messages[PEER_TEMPLATE], 3);
    assert_int_equal(lender->lent, 2);
    loans_close(&loans);
}

UNIT_TEST(other_peers_cannot_take_all_loans)
{
    struct loans loans = {.toynet = toy_loans_new(1)};
    struct toy_party *lender = toy_party_add(loans.toynet);
    lender->node->config.inbound_max = PEERS_INBOUND + 1;
    lender->node->config.is_crowded = true;
    net_start(lender->node);
    loans_move(lender, 0);
    for (size_t i = 0; i < PEERS_INBOUND; i++)
        request(greeted(lender->node), COIN_OWN);
    loans.borrower = toy_party_add(loans.toynet);
    loans.own = &loans.borrower->borrowed[COIN_OWN];
    net_start(loans.borrower->node);
    loans_trust_all(&loans);
    loans_borrow(&loans, 3 * LOAN_PAUSE_MS);
    assert_int_equal(loan_stats_of(lender).borrowers, PEERS_INBOUND + 1);
    assert_int_equal(loans.own->lender, 0);
    loans_close(&loans);
}

UNIT_TEST(floods_cost_little_and_keep_no_other_block_out)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    struct net_attacker *attacker = greeted(lender->node);
    lender->receipt = LOAN_RECEIPT_INVALID;
    for (unsigned i = 0; i < 1000; i++) {
        request(attacker, COIN_OWN);
        hand_over(attacker, i % 2, i % 100 == 0 ? LOAN_BLOCK_MAX : 100);
        net_run(loans.toynet, 10);
    }
    assert_in_range(attacker->messages[PEER_TEMPLATE], 16, 16 + 10);
    assert_in_range(lender->blocks, 8, 8 + 10);
    lender->receipt = LOAN_RECEIPT_SUBMITTED;
    toy_hand_over(loans.borrower, &lender->node->identity.id, 100);
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(loans.own->receipts[LOAN_RECEIPT_SUBMITTED], 1);
    loans_close(&loans);
}

UNIT_TEST(blocks_with_work_are_not_limited)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    struct net_attacker *attacker = greeted(lender->node);
    for (unsigned i = 0; i < 100; i++)
        hand_over(attacker, COIN_OWN, 100);
    assert_int_equal(attacker->messages[PEER_RECEIPT], 100);
    loans_close(&loans);
}

UNIT_TEST(unknown_coin_is_ignored_and_oversized_block_is_a_fault)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    struct net_attacker *attacker = greeted(lender->node);
    request(attacker, COINS_COUNT);
    hand_over(attacker, COINS_COUNT, 100);
    assert_false(attacker->is_closed);
    assert_int_equal(attacker->messages[PEER_TEMPLATE], 0);
    hand_over(attacker, COIN_OWN, LOAN_BLOCK_MAX + 1);
    assert_int_equal(lender->node->banned, 1);
    assert_int_equal(lender->blocks, 0);
    toy_loans_free(loans.toynet);
}

// Sends the first half of a large message on its own lane. The rest waits in the transport.
static void send_half(struct net_attacker *attacker, enum transport_lane lane,
                      enum peer_message_type type)
{
    static const uint8_t bytes[CHAIN_BODY_MAX];
    const struct peer_message message = {
        .type = type, .share = {bytes, PLAIN_SHARE_SIZE}, .body = {bytes, sizeof bytes}};
    struct shared_bytes *whole = peer_message_pack(&message);
    struct buffer part = buffer_init(2 * sizeof bytes);
    assert_true(transport_send_shared(attacker->transport, lane, (uint8_t)type, whole));
    transport_pull(attacker->transport, &part, sizeof bytes / 2, attacker->toynet->now);
    net_attacker_write(attacker, part.data, part.size);
    buffer_clear(&part);
    shared_bytes_release(whole);
}

UNIT_TEST(arriving_block_takes_the_memory_of_an_arriving_link)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    struct net_attacker *attacker = greeted(lender->node);
    send_half(attacker, TRANSPORT_LANE_SHARE, PEER_LINK);
    size_t memory = stats_of(lender->node).memory;
    send_half(attacker, TRANSPORT_LANE_URGENT, PEER_HAND_OVER);
    assert_true(stats_of(lender->node).memory <= memory + 1024);
    request(attacker, COIN_OWN); // sends the rest of both
    assert_int_equal(lender->block_size, CHAIN_BODY_MAX);
    assert_int_equal(lender->node->chain.judged, 0);
    loans_close(&loans);
}

UNIT_TEST(node_without_handlers_refuses)
{
    struct network_toynet *toynet = lonely_toynet(1);
    struct net_attacker *attacker = greeted(&toynet->nodes[0]);
    request(attacker, COIN_AUX);
    hand_over(attacker, COIN_AUX, 100);
    assert_int_equal(attacker->messages[PEER_TEMPLATE], 1);
    assert_int_equal(attacker->messages[PEER_RECEIPT], 1);
    assert_int_equal(network_loans(toynet->nodes[0].network, COIN_AUX, toynet->now).borrowers, 0);
    network_toynet_free(toynet);
}
