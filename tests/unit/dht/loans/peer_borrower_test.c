// The choice of lenders, on whole network engines.
#include "tests/support/unit.h"
#include "tests/unit/dht/loans/fixture.h"

UNIT_TEST(borrower_gets_each_template_of_one_lender_once)
{
    struct loans loans = loans_open(3, 0);
    assert_int_equal(sent_by(loans.borrower, PEER_BORROW), 0);
    loans_borrow(&loans, TRIP_MS);
    struct toy_party *lender = loans_present(&loans);
    for (size_t i = 0; i < loans.lenders; i++)
        toy_lend(toy_party(loans.toynet, i), COIN_OWN, (struct toy_template){.serial = 7});
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(loans.own->newest.serial, 7);
    net_run(loans.toynet, 2 * LOAN_EXPIRY_MS);
    assert_int_equal(loans.own->templates, 2);
    assert_int_equal(loans.borrower->borrowed[COIN_AUX].templates, 0);
    for (size_t i = 0; i < loans.lenders; i++) {
        const struct toy_party *party = toy_party(loans.toynet, i);
        assert_int_equal(loan_stats_of(party).borrowers, party == lender);
        assert_int_equal(party->lent, party == lender ? 2 : 0);
    }
    network_borrow(loans.borrower->node->network, COIN_OWN, false);
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(loans.own->ends[lender->node->index][LOAN_END_NOT_NEEDED], 1);
    assert_int_equal(loan_stats_of(lender).borrowers, 0);
    loans_close(&loans);
}

UNIT_TEST(template_comes_again_after_the_shortest_pause)
{
    struct loans loans = loans_open(1, 0);
    loans_borrow(&loans, TRIP_MS);
    network_borrow(loans.borrower->node->network, COIN_OWN, false);
    loans_borrow(&loans, 1);
    assert_int_equal(loans.own->templates, 2);
    loans_close(&loans);
}

UNIT_TEST(each_coin_has_its_own_lender)
{
    struct loans loans = loans_open(4, 0);
    struct toy_party *lender = toy_party(loans.toynet, 2);
    network_lend(lender->node->network, COIN_OWN, nullptr);
    toy_lend(lender, COIN_AUX, (struct toy_template){});
    network_borrow(loans.borrower->node->network, COIN_AUX, true);
    loans_borrow(&loans, 2 * TRIP_MS); // a refusal costs one round trip
    assert_int_equal(loans.borrower->borrowed[COIN_AUX].lender, 2);
    assert_ptr_not_equal(loans_present(&loans), lender);
    assert_int_equal(loans.borrower->borrowed[COIN_AUX].faults, 0);
    loans_close(&loans);
}

UNIT_TEST(lenders_rotate_without_a_gap)
{
    const unsigned rotations = 20;
    struct loans loans = loans_open(4, 0);
    loans_borrow(&loans, LOAN_ROTATE_MS / 2);
    for (unsigned i = 0; i < rotations; i++) {
        size_t before = loans.own->lender;
        net_run(loans.toynet, LOAN_ROTATE_MS);
        assert_int_not_equal(loans.own->lender, before);
        assert_int_equal(loan_stats_of(toy_party(loans.toynet, before)).borrowers, 0);
    }
    assert_int_equal(loans.own->templates, rotations + 1);
    assert_int_equal(loans.own->losses + loans.own->faults, 0);
    for (size_t i = 0; i < loans.lenders; i++)
        assert_true(loans.own->loans[i] > 0);
    loans_close(&loans);
}

UNIT_TEST(only_lender_is_kept_and_found_again)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    loans_borrow(&loans, 3 * LOAN_ROTATE_MS);
    assert_int_equal(loans.own->templates, 1);
    network_lend(lender->node->network, COIN_OWN, nullptr);
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(loans.own->ends[0][LOAN_END_WITHDRAWN], 1);
    uint64_t requests = sent_by(loans.borrower, PEER_BORROW);
    net_run(loans.toynet, 10 * LOAN_PAUSE_MS);
    assert_in_range(sent_by(loans.borrower, PEER_BORROW) - requests, 8, 10);
    loans_move(lender, 0);
    net_run(loans.toynet, LOAN_PAUSE_MS + SOON_MS);
    assert_int_equal(loans.own->lender, 0);
    assert_int_equal(loans.own->faults, 0);
    loans_close(&loans);
}

UNIT_TEST(lost_lender_is_replaced_at_once)
{
    struct loans loans = loans_open(2, 0);
    loans_borrow(&loans, TRIP_MS);
    size_t first = loans.own->lender;
    net_kill(loans_present(&loans)->node);
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(loans.own->ends[first][LOAN_END_DISCONNECTED], 1);
    assert_int_equal(loans.own->lender, 1 - first);
    loans_close(&loans);
}

UNIT_TEST(silent_lender_is_replaced_without_a_gap)
{
    struct loans loans = loans_open(2, 0);
    loans_borrow(&loans, TRIP_MS);
    size_t first = loans.own->lender;
    loans_present(&loans)->node->side = 1;
    net_run(loans.toynet, LOAN_RENEW_MS + LOAN_SILENT_MS + SOON_MS);
    assert_int_equal(loans.own->ends[first][LOAN_END_SILENT], 1);
    assert_int_equal(loans.own->lender, 1 - first);
    assert_int_equal(loans.own->losses, 0);
    loans_close(&loans);
}

UNIT_TEST(silent_candidates_delay_the_search_by_a_second_each)
{
    for (size_t honest = 0; honest < 4; honest++) {
        struct loans loans = loans_open(4, 0);
        for (size_t i = 0; i < loans.lenders; i++)
            loans.toynet->nodes[i].side = i != honest;
        loans_borrow(&loans, 3000 + TRIP_MS);
        assert_int_equal(loans.own->lender, honest);
        loans_close(&loans);
    }
}

UNIT_TEST(own_outage_blames_no_lender)
{
    struct loans loans = loans_open(2, 0);
    loans_borrow(&loans, TRIP_MS);
    const struct node_id *lender = &loans_present(&loans)->node->identity.id;
    loans.borrower->node->side = 1;
    net_run(loans.toynet, LOAN_RENEW_MS + LOAN_SILENT_MS + SOON_MS);
    network_leave_lender(loans.borrower->node->network, COIN_OWN, lender); // a block is lost
    net_run(loans.toynet, LOAN_SILENT_MS + SOON_MS);
    assert_int_equal(loans.own->lender, TOY_NO_LENDER);
    loans.borrower->node->side = 0;
    net_run(loans.toynet, 60000);
    assert_int_equal(loans.own->faults, 0);
    assert_int_equal(loan_stats_of(loans.borrower).candidates, 2);
    loans_close(&loans);
}

// The outage may be that of the borrower's own line.
UNIT_TEST(only_lender_is_used_again_after_silence)
{
    struct loans loans = loans_open(1, 0);
    loans_borrow(&loans, TRIP_MS);
    loans.borrower->node->side = 1;
    net_run(loans.toynet, LOAN_RENEW_MS + 3 * LOAN_SILENT_MS + SOON_MS);
    assert_int_equal(loans.own->ends[0][LOAN_END_SILENT], 1);
    assert_int_equal(loans.own->lender, TOY_NO_LENDER);
    loans.borrower->node->side = 0;
    net_run(loans.toynet, 60000);
    assert_int_equal(loans.own->lender, 0);
    loans_close(&loans);
}

UNIT_TEST(lender_that_stays_behind_is_left_and_avoided)
{
    struct loans loans = loans_open(2, 0);
    loans_borrow(&loans, TRIP_MS);
    struct toy_party *slow = loans_present(&loans);
    size_t first = loans.own->lender;
    loans.borrower->height = 1;
    loans_move(toy_party(loans.toynet, 1 - first), 1);
    net_run(loans.toynet, LOAN_BEHIND_MS - SOON_MS);
    assert_int_equal(loans.own->lender, first);
    net_run(loans.toynet, 2 * SOON_MS);
    assert_int_equal(loans.own->ends[first][LOAN_END_BEHIND], 1);
    assert_int_equal(loan_stats_of(loans.borrower).avoided, 1);
    loans_move(slow, 1);
    net_run(loans.toynet, LOAN_AVOID_MS - 2 * SOON_MS);
    assert_int_equal(loans.own->loans[first], 1);
    net_run(loans.toynet, LOAN_PAUSE_MS + 3 * SOON_MS);
    assert_int_equal(loans.own->lender, first);
    assert_int_equal(loans.own->losses, 0);
    loans_close(&loans);
}

// No share brings the new header, so the stalled lender's template still looks current.
UNIT_TEST(avoided_lender_replaces_a_stalled_one)
{
    struct loans loans = loans_open(2, 0);
    loans_borrow(&loans, TRIP_MS);
    struct toy_party *avoided = loans_present(&loans);
    loans.borrower->height = 1;
    loans_move(toy_party(loans.toynet, 1 - avoided->node->index), 1);
    net_run(loans.toynet, LOAN_BEHIND_MS + SOON_MS);
    assert_int_equal(loan_stats_of(loans.borrower).avoided, 1);
    loans_move(avoided, 2);
    net_run(loans.toynet, LOAN_ROTATE_MS + SOON_MS);
    assert_ptr_equal(loans_present(&loans), avoided);
    loans_close(&loans);
}

UNIT_TEST(withheld_block_stops_no_work_and_blames_no_lender)
{
    struct loans loans = loans_open(3, 0);
    loans_borrow(&loans, TRIP_MS);
    loans.borrower->height = 1;
    net_run(loans.toynet, 2 * LOAN_ROTATE_MS + 2 * LOAN_BEHIND_MS);
    assert_int_equal(loans.own->templates, 3); // lenders still rotate, but no faster
    size_t next = (loans.own->lender + 1) % loans.lenders;
    loans_move(toy_party(loans.toynet, next), 1);
    net_run(loans.toynet, LOAN_PAUSE_MS + SOON_MS);
    assert_int_equal(loans.own->lender, next);
    assert_int_equal(loans.own->losses + loans.own->faults, 0);
    loans_close(&loans);
}

UNIT_TEST(best_of_lenders_that_are_all_behind_is_found_at_once)
{
    for (size_t best = 0; best < 3; best++) {
        struct loans loans = loans_open(3, 0);
        loans.borrower->height = 2;
        loans_move(toy_party(loans.toynet, best), 1);
        loans_borrow(&loans, 2 * SOON_MS);
        assert_int_equal(loans.own->lender, best);
        net_run(loans.toynet, 2 * LOAN_ROTATE_MS);
        assert_int_equal(loans.own->lender, best);
        assert_int_equal(loans.own->loans[best], 1);
        loans_close(&loans);
    }
}

UNIT_TEST(invalid_template_bars_even_the_only_lender_ever_longer)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    loans_borrow(&loans, TRIP_MS);
    for (unsigned faults = 1; faults <= 2; faults++) {
        toy_lend(lender, COIN_OWN, (struct toy_template){.verdict = LOAN_INVALID});
        net_run(loans.toynet, TRIP_MS);
        assert_int_equal(loans.own->ends[0][LOAN_END_INVALID], faults);
        loans_move(lender, 0);
        net_run(loans.toynet, faults * LOAN_AVOID_MS - SOON_MS);
        assert_int_equal(loans.own->lender, TOY_NO_LENDER);
        net_run(loans.toynet, 2 * SOON_MS);
        assert_int_equal(loans.own->lender, 0);
    }
    loans_close(&loans);
}

UNIT_TEST(unusable_template_ends_the_loan_without_blame)
{
    const struct toy_template unusable = {.verdict = LOAN_UNUSABLE};
    struct loans loans = loans_open(2, 0);
    loans_borrow(&loans, TRIP_MS);
    size_t first = loans.own->lender;
    toy_lend(loans_present(&loans), COIN_OWN, unusable);
    net_run(loans.toynet, LOAN_SILENT_MS + SOON_MS);
    assert_int_equal(loans.own->ends[first][LOAN_END_UNUSABLE], 1);
    toy_lend(loans_present(&loans), COIN_OWN, unusable);
    net_run(loans.toynet, LOAN_BEHIND_MS - SOON_MS);
    assert_int_equal(loans.own->lender, 1 - first);
    net_run(loans.toynet, 2 * SOON_MS);
    assert_int_equal(loans.own->lender, TOY_NO_LENDER);
    assert_int_equal(loans.own->faults, 0);
    loans_close(&loans);
}

UNIT_TEST(lenders_that_did_not_deliver_are_left_now_or_later)
{
    struct loans loans = loans_open(2, 0);
    struct network *network = loans.borrower->node->network;
    loans_borrow(&loans, TRIP_MS);
    const struct net_node *former = loans_present(&loans)->node;
    net_run(loans.toynet, LOAN_ROTATE_MS + SOON_MS);
    const struct net_node *present = loans_present(&loans)->node;
    network_leave_lender(network, COIN_OWN, &former->identity.id);
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(loans.own->ends[former->index][LOAN_END_UNDELIVERED], 1);
    assert_int_equal(loans.own->lender, present->index);
    network_leave_lender(network, COIN_OWN, &present->identity.id);
    net_run(loans.toynet, LOAN_AVOID_MS - SOON_MS);
    assert_int_equal(loans.own->ends[present->index][LOAN_END_UNDELIVERED], 1);
    assert_int_equal(loans.own->lender, TOY_NO_LENDER);
    loans_close(&loans);
}

UNIT_TEST(flood_of_templates_makes_few_jobs_and_ends_with_the_newest)
{
    struct loans loans = loans_open(1, 0);
    loans_borrow(&loans, TRIP_MS);
    for (uint32_t serial = 1; serial <= 2000; serial++) {
        toy_lend(loans_present(&loans), COIN_OWN, (struct toy_template){.serial = serial});
        net_run(loans.toynet, 5);
    }
    net_run(loans.toynet, SOON_MS);
    assert_int_equal(loans.own->newest.serial, 2000);
    assert_in_range(loans.own->templates, 20, 20 + 2 * 11);
    loans_close(&loans);
}

UNIT_TEST(stranger_is_not_asked_and_its_templates_are_ignored)
{
    static const struct toy_template bait;
    struct loans loans = loans_open(1, 0);
    network_trust(loans.borrower->node->network, &(struct loan_trust){.trusts_all = false});
    struct net_attacker *attacker = greeted(loans.borrower->node);
    loans_borrow(&loans, 3 * LOAN_PAUSE_MS);
    for (uint32_t coin = 0; coin <= COINS_COUNT; coin++)
        net_attacker_say(attacker, &(struct peer_message){
                                       .type = PEER_TEMPLATE,
                                       .coin = coin,
                                       .block_template = {(const uint8_t *)&bait, sizeof bait}});
    net_run(loans.toynet, SOON_MS);
    assert_int_equal(sent_by(loans.borrower, PEER_BORROW), 0);
    assert_int_equal(loans.own->checks, 0);
    loans_close(&loans);
}

UNIT_TEST(borrower_dials_more_peers_if_none_lends)
{
    struct loans loans = loans_open(4, 1);
    loans_run_with_shares(&loans, 2 * PEERS_ROTATE_MS);
    assert_int_equal(loans.borrower->node->peers, 1);
    for (size_t i = 0; i < loans.lenders; i++) {
        if (net_connections_between(loans.borrower->node, &loans.toynet->nodes[i]) > 0)
            network_lend(loans.toynet->nodes[i].network, COIN_OWN, nullptr);
    }
    loans_borrow(&loans, SOON_MS);
    assert_int_equal(loans.own->lender, TOY_NO_LENDER);
    loans_run_with_shares(&loans, 10000);
    assert_int_not_equal(loans.own->lender, TOY_NO_LENDER);
    // The additional peers leave after their time, but not the lender.
    loans_run_with_shares(&loans, 2 * PEERS_ROTATE_MS);
    assert_int_equal(loans.own->losses, 0);
    loans_close(&loans);
}
