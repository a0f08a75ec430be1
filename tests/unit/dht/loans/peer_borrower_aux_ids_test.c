// Questions to the lender about auxiliary blocks.
#include "tests/unit/dht/loans/fixture.h"

static const struct hash256 ids[] = {{{LOAN_PLACE_REPLACED}}, {{LOAN_PLACE_MATURE}}, {{3}}};

static void ask(const struct loans *loans)
{
    network_ask_aux_ids(loans->borrower->node->network, ids, 3);
    net_run(loans->toynet, TRIP_MS);
}

static struct loans borrow_aux(void)
{
    struct loans loans = loans_open(1, 0);
    toy_lend(toy_party(loans.toynet, 0), COIN_AUX, (struct toy_template){});
    network_borrow(loans.borrower->node->network, COIN_AUX, true);
    net_run(loans.toynet, SOON_MS);
    return loans;
}

UNIT_TEST(lender_places_each_block_and_a_later_versions_place_is_open)
{
    struct loans loans = borrow_aux();
    ask(&loans);
    assert_int_equal(loans.borrower->aux_answers, 1);
    assert_int_equal(loans.borrower->places[0], LOAN_PLACE_REPLACED);
    assert_int_equal(loans.borrower->places[1], LOAN_PLACE_MATURE);
    assert_int_equal(loans.borrower->places[2], LOAN_PLACE_OPEN);
    loans_close(&loans);
}

UNIT_TEST(peer_that_is_no_longer_trusted_is_not_asked)
{
    struct loans loans = borrow_aux();
    network_trust(loans.borrower->node->network, &(struct loan_trust){.trusts_all = false});
    ask(&loans);
    assert_int_equal(sent_by(loans.borrower, PEER_GET_AUX_IDS), 0);
    loans_close(&loans);
}

UNIT_TEST(lender_without_the_capability_is_neither_asked_nor_heard)
{
    struct loans loans = loans_open(1, 0);
    struct net_attacker *earlier = greeted(loans.borrower->node);
    struct loan_trust trust = {.named = {earlier->identity.id}, .named_count = 1};
    const struct toy_template lent = {};
    network_trust(loans.borrower->node->network, &trust);
    network_borrow(loans.borrower->node->network, COIN_AUX, true);
    net_run(loans.toynet, SOON_MS);
    net_attacker_say(
        earlier, &(struct peer_message){.type = PEER_TEMPLATE,
                                        .coin = COIN_AUX,
                                        .block_template = {(const uint8_t *)&lent, sizeof lent}});
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(loans.borrower->borrowed[COIN_AUX].templates, 1);
    ask(&loans);
    assert_int_equal(sent_by(loans.borrower, PEER_GET_AUX_IDS), 0);
    net_attacker_say(earlier, &(struct peer_message){.type = PEER_AUX_IDS});
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(loans.borrower->aux_answers, 0);
    loans_close(&loans);
}

UNIT_TEST(answers_need_a_lent_template_and_are_limited)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    struct net_attacker *peer = greeted(lender->node);
    const struct peer_message question = {.type = PEER_GET_AUX_IDS};
    net_attacker_say(peer, &question);
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(peer->messages[PEER_AUX_IDS], 0);
    toy_lend(lender, COIN_AUX, (struct toy_template){});
    for (unsigned i = 0; i < 40; i++)
        net_attacker_say(peer, &question);
    net_run(loans.toynet, TRIP_MS);
    assert_in_range(peer->messages[PEER_AUX_IDS], 16, 20);
    loans_close(&loans);
}
