// The headers that borrowed templates build on.
#include "tests/support/unit.h"
#include "tests/unit/dht/loans/fixture.h"

UNIT_TEST(new_block_costs_one_more_round_trip)
{
    struct loans loans = loans_open(1, 0);
    loans_borrow(&loans, TRIP_MS);
    for (uint32_t height = 1; height <= 3; height++) {
        loans_move(loans_present(&loans), height);
        net_run(loans.toynet, TRIP_MS);
        assert_int_equal(loans.own->newest.height, height);
    }
    assert_int_equal(sent_by(loans.borrower, PEER_GET_HEADERS), 3);
    assert_int_equal(loans.borrower->hashed_ahead, 0);
    loans_close(&loans);
}

UNIT_TEST(long_chain_is_fetched_once_and_hashed_beside_the_loop)
{
    const uint32_t tip = TOY_HEADERS_MAX - 1;
    struct loans loans = loans_open(3, 0);
    for (size_t i = 0; i < loans.lenders; i++)
        loans_move(toy_party(loans.toynet, i), tip);
    loans.borrower->ready_at = mono_after(loans.toynet->now.mono, 3 * LOAN_SILENT_MS);
    loans_borrow(&loans, 3 * LOAN_SILENT_MS - 1);
    assert_in_range(loans.borrower->height, 1, 100);
    assert_true(loan_stats_of(loans.borrower).lacks_header);
    net_run(loans.toynet, SOON_MS);
    assert_int_equal(loans.own->newest.height, tip);
    assert_in_range(loans.borrower->hashed_ahead, tip - 100, tip);
    assert_int_equal(sent_by(loans.borrower, PEER_GET_HEADERS), 4);
    assert_false(loan_stats_of(loans.borrower).lacks_header);
    loans_close(&loans);
}

UNIT_TEST(lender_is_kept_while_its_headers_arrive)
{
    struct loans loans = loans_open(1, 0);
    struct toy_party *lender = toy_party(loans.toynet, 0);
    loans_move(lender, TOY_HEADERS_MAX - 1);
    network_borrow(loans.borrower->node->network, COIN_OWN, true);
    for (unsigned answers = 0; answers < 4; answers++) {
        lender->answers_at = mono_after(loans.toynet->now.mono, LOAN_SILENT_MS / 2);
        for (unsigned i = 0; i < 1000 && loans.borrower->header_answers == answers; i++)
            net_run(loans.toynet, 10);
    }
    assert_int_equal(loans.own->lender, 0);
    assert_int_equal(sent_by(loans.borrower, PEER_GET_HEADERS), 4);
    loans_close(&loans);
}

UNIT_TEST(long_branch_beside_the_best_one_is_fetched_to_its_end)
{
    struct loans loans = loans_open(1, 0);
    loans.borrower->has_heavier_branch = true;
    loans_move(toy_party(loans.toynet, 0), TOY_HEADERS_MAX - 1);
    loans_borrow(&loans, SOON_MS);
    assert_int_equal(loans.borrower->height, TOY_HEADERS_MAX - 1);
    loans_close(&loans);
}

UNIT_TEST(fetch_of_a_long_branch_goes_on_when_the_best_one_grows)
{
    struct loans loans = loans_open(1, 0);
    loans.borrower->has_heavier_branch = true;
    loans_move(toy_party(loans.toynet, 0), TOY_HEADERS_MAX - 1);
    network_borrow(loans.borrower->node->network, COIN_OWN, true);
    for (unsigned i = 0; i < SOON_MS && loans.borrower->height < CHAIN_HEADERS_MAX; i++)
        net_run(loans.toynet, 1);
    assert_in_range(loans.borrower->height, CHAIN_HEADERS_MAX, TOY_HEADERS_MAX - 2);
    loans.borrower->heavier_mark = 1;
    net_run(loans.toynet, SOON_MS);
    assert_int_equal(loans.borrower->height, TOY_HEADERS_MAX - 1);
    loans_close(&loans);
}

// A sync brings the headers up to `height` while the loan's first request is under way.
static void borrow_during_sync(struct loans *loans, uint32_t height)
{
    network_borrow(loans->borrower->node->network, COIN_OWN, true);
    for (unsigned i = 0; i < 1000 && sent_by(loans->borrower, PEER_GET_HEADERS) == 0; i++)
        net_run(loans->toynet, 1);
    loans->borrower->height = height;
    net_run(loans->toynet, SOON_MS);
}

UNIT_TEST(new_block_is_not_delayed_after_a_sync_has_overtaken_the_loan)
{
    const uint32_t tip = TOY_HEADERS_MAX - 2;
    struct loans loans = loans_open(1, 0);
    loans_move(toy_party(loans.toynet, 0), tip);
    borrow_during_sync(&loans, tip);
    assert_int_equal(loans.own->newest.height, tip);
    loans_move(loans_present(&loans), tip + 1);
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(loans.own->newest.height, tip + 1);
    loans_close(&loans);
}

UNIT_TEST(loan_fetches_only_the_header_that_a_sync_has_left_out)
{
    const uint32_t tip = TOY_HEADERS_MAX - 1;
    struct loans loans = loans_open(1, 0);
    loans_move(toy_party(loans.toynet, 0), tip);
    borrow_during_sync(&loans, tip - 1);
    assert_int_equal(loans.own->newest.height, tip);
    assert_int_equal(sent_by(loans.borrower, PEER_GET_HEADERS), 2);
    loans_close(&loans);
}

UNIT_TEST(lender_may_leave_while_its_headers_are_hashed)
{
    struct loans loans = loans_open(2, 0);
    for (size_t i = 0; i < loans.lenders; i++)
        loans_move(toy_party(loans.toynet, i), 500);
    loans.borrower->ready_at = mono_after(loans.toynet->now.mono, SOON_MS);
    loans_borrow(&loans, 2 * TRIP_MS);
    size_t first = toy_party(loans.toynet, 0)->lent > 0 ? 0 : 1;
    assert_true(loans.borrower->hashed_ahead > 0);
    net_kill(&loans.toynet->nodes[first]);
    net_run(loans.toynet, 2 * SOON_MS);
    assert_int_equal(loans.own->lender, 1 - first);
    loans_close(&loans);
}

UNIT_TEST(lender_that_hides_its_header_is_asked_slowly_and_replaced)
{
    struct loans loans = loans_open(2, 0);
    loans_borrow(&loans, TRIP_MS);
    size_t first = loans.own->lender;
    loans_present(&loans)->hides_headers = true;
    loans_move(loans_present(&loans), 1);
    net_run(loans.toynet, LOAN_SILENT_MS + SOON_MS);
    assert_int_equal(loans.own->lender, 1 - first);
    assert_in_range(sent_by(loans.borrower, PEER_GET_HEADERS), 2, 12);
    loans_close(&loans);
}

UNIT_TEST(invalid_headers_ban_the_lender)
{
    struct loans loans = loans_open(1, 0);
    loans_borrow(&loans, TRIP_MS);
    loans_present(&loans)->spoils_headers = true;
    loans_move(loans_present(&loans), 1);
    net_run(loans.toynet, TRIP_MS);
    assert_int_equal(loans.borrower->node->banned, 1);
    assert_int_equal(loans.own->lender, TOY_NO_LENDER);
    toy_loans_free(loans.toynet);
}

UNIT_TEST(unrequested_headers_are_a_fault_under_the_borrowers_number_too)
{
    static const uint8_t header[CHAIN_HEADER_SIZE] = {1};
    struct loans loans = loans_open(1, 0);
    loans_borrow(&loans, TRIP_MS);
    struct net_attacker *attacker = greeted(loans.borrower->node);
    for (unsigned i = 0; i < 2; i++)
        net_attacker_say(attacker, &(struct peer_message){.type = PEER_HEADERS,
                                                          .items = {header, sizeof header}});
    assert_int_equal(loans.borrower->node->banned, 1);
    assert_int_equal(loans.borrower->header_answers, 0);
    toy_loans_free(loans.toynet);
}
