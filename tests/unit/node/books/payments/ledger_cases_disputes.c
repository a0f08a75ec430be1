// When the dispute of a block begins and ends.
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/ledger_cases.h"

// Returns the number of payments afterwards.
static size_t review(struct test *test, bool is_cut_off)
{
    ledger_review_disputes(test->ledger, COIN_AUX, is_cut_off);
    return count_payments(test, COIN_AUX);
}

// The daemon starts at height 4, accepts a find at height 5, and then proves to be cut off.
static struct ledger_block *add_disputed(struct test *test)
{
    answer_at(test, 4);
    struct ledger_block *block = add_solo(test, COIN_AUX, 5);
    answer_at(test, 5);
    assert_int_equal(review(test, false), 1);
    assert_int_equal(review(test, true), 0);
    return block;
}

UNIT_TEST(dispute_ends_only_with_an_answer_at_a_current_tip_that_has_the_block, set_up, tear_down)
{
    struct test *test = *state;
    add_disputed(test);
    answer_some(test, 6, 0);
    assert_int_equal(review(test, false), 0);
    answer_at(test, 5);
    assert_int_equal(review(test, false), 1);
    add_solo(test, COIN_AUX, 6);
    answer_at(test, 6);
    assert_int_equal(review(test, true), 0);
    answer_at(test, 5);
    assert_int_equal(review(test, false), 1);
}

UNIT_TEST(disputed_block_stays_unpaid_while_it_counts_as_lost, set_up, tear_down)
{
    struct test *test = *state;
    add_disputed(test)->loss.verdict = LOSS_STALE;
    answer_at(test, 6);
    assert_int_equal(review(test, false), 0);
}

UNIT_TEST(block_that_was_pending_while_the_daemon_was_cut_off_is_paid, set_up, tear_down)
{
    struct test *test = *state;
    answer_at(test, 4);
    const struct ledger_block *block = add_solo(test, COIN_AUX, 5);
    review(test, true);
    assert_int_equal(block->loss.signs & SIGN_DISPUTED, 0);
    answer_at(test, 6);
    assert_int_equal(count_payments(test, COIN_AUX), 1);
}
