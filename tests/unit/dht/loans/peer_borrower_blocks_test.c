// The hand-over of found blocks.
#include "tests/support/unit.h"
#include "tests/unit/dht/loans/fixture.h"

UNIT_TEST(largest_block_is_handed_over_once)
{
    struct loans loans = loans_open(2, 0);
    loans_borrow(&loans, TRIP_MS);
    struct toy_party *lender = loans_present(&loans);
    for (enum loan_receipt receipt = 0; receipt < LOAN_RECEIPT_NONE; receipt++) {
        lender->receipt = receipt;
        toy_hand_over(loans.borrower, &lender->node->identity.id, LOAN_BLOCK_MAX);
        net_run(loans.toynet, TRIP_MS);
        assert_int_equal(loans.own->receipts[receipt], 1);
    }
    net_run(loans.toynet, 2 * LOAN_HAND_OVER_MS);
    assert_int_equal(lender->blocks, LOAN_RECEIPT_NONE);
    assert_int_equal(lender->block_size, LOAN_BLOCK_MAX);
    assert_int_equal(loans.own->receipts[LOAN_RECEIPT_NONE], 0);
    loans_close(&loans);
}

UNIT_TEST(block_is_repeated_until_it_is_answered_or_given_up)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    lender->receipt = LOAN_RECEIPT_NONE;
    toy_hand_over(loans.borrower, &lender->node->identity.id, 100);
    net_run(loans.toynet, LOAN_HAND_OVER_MS - 1);
    assert_in_range(lender->blocks, 10, 20);
    assert_int_equal(loans.own->receipts[LOAN_RECEIPT_NONE], 0);
    net_run(loans.toynet, 2);
    assert_int_equal(loans.own->receipts[LOAN_RECEIPT_NONE], 1);
    toy_hand_over(loans.borrower, &lender->node->identity.id, 100);
    net_run(loans.toynet, TRIP_MS);
    lender->receipt = LOAN_RECEIPT_SUBMITTED;
    net_run(loans.toynet, SOON_MS);
    assert_int_equal(loans.own->receipts[LOAN_RECEIPT_SUBMITTED], 1);
    loans_close(&loans);
}

// Each lender in turn: the seed, and nodes whose slot another one has taken meanwhile.
UNIT_TEST(lost_lender_is_dialled_for_a_block)
{
    struct loans loans = loans_open(4, 2);
    loans_run_with_shares(&loans, 2 * PEERS_ROTATE_MS);
    for (size_t i = 0; i < loans.lenders; i++) {
        struct toy_party *lender = toy_party(loans.toynet, i);
        net_kill(lender->node);
        net_run(loans.toynet, 1000);
        toy_hand_over(loans.borrower, &lender->node->identity.id, 100);
        net_run(loans.toynet, 1000);
        net_start(lender->node);
        loans_run_with_shares(&loans, SOON_MS);
        assert_int_equal(lender->blocks, 1);
        assert_int_equal(loans.own->receipts[LOAN_RECEIPT_SUBMITTED], i + 1);
    }
    loans_close(&loans);
}

UNIT_TEST(former_lender_stays_connected_for_its_jobs)
{
    struct loans loans = loans_open(6, 2);
    int64_t used_ms[6] = {};
    loans_borrow(&loans, TRIP_MS);
    for (unsigned i = 0; i < 4 * PEERS_ROTATE_MS / 10000; i++) {
        used_ms[loans_present(&loans)->node->index] = loans.toynet->now.mono.ms;
        loans_run_with_shares(&loans, 10000);
        for (size_t j = 0; j < loans.lenders; j++) {
            bool has_jobs =
                used_ms[j] != 0 && loans.toynet->now.mono.ms - used_ms[j] < LOAN_KEPT_MS - SOON_MS;
            if (has_jobs)
                assert_int_equal(
                    net_connections_between(loans.borrower->node, &loans.toynet->nodes[j]), 1);
        }
    }
    assert_true(loans.borrower->node->closed > 0);
    loans_close(&loans);
}

UNIT_TEST(receipt_of_a_later_version_ends_a_hand_over)
{
    struct loans loans = loans_open(1, 0);
    struct net_attacker *later = greeted(loans.borrower->node);
    toy_hand_over(loans.borrower, &later->identity.id, 100);
    net_run(loans.toynet, 10000);
    assert_true(later->messages[PEER_HAND_OVER] > 0);
    net_attacker_say(later,
                     &(struct peer_message){.type = PEER_RECEIPT, .request = 1, .receipt = 99});
    assert_int_equal(loans.own->receipts[LOAN_RECEIPT_NONE], 1);
    loans_close(&loans);
}

UNIT_TEST(receipt_of_another_peer_does_not_end_a_hand_over)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    struct net_attacker *attacker = greeted(loans.borrower->node);
    lender->receipt = LOAN_RECEIPT_NONE;
    toy_hand_over(loans.borrower, &lender->node->identity.id, 100);
    net_run(loans.toynet, TRIP_MS);
    net_attacker_say(attacker, &(struct peer_message){.type = PEER_RECEIPT, .request = 1});
    net_run(loans.toynet, SOON_MS);
    assert_int_equal(loans.own->receipts[LOAN_RECEIPT_SUBMITTED], 0);
    assert_int_equal(lender->blocks, 2);
    loans_close(&loans);
}

UNIT_TEST(unanswered_blocks_are_bounded)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    lender->receipt = LOAN_RECEIPT_NONE;
    for (unsigned i = 0; i < 100; i++) {
        toy_hand_over(loans.borrower, &lender->node->identity.id, 100);
        net_run(loans.toynet, 1);
    }
    assert_int_equal(sent_by(loans.borrower, PEER_HAND_OVER), 100);
    assert_int_equal(loans.own->receipts[LOAN_RECEIPT_NONE], 100 - 16);
    loans_close(&loans);
}
