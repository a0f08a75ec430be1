// The limits of the ledger: which blocks it keeps, and how many questions it asks of a daemon.
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/ledger_cases.h"

UNIT_TEST(many_blocks_cost_no_more_memory_or_questions, set_up, tear_down)
{
    struct test *test = *state;
    const int64_t count = 3 * (int64_t)LEDGER_AUX_MAX;
    for (int64_t height = 1; height <= count; height++) {
        add(test, height, id_at(test, height));
        add(test, height, id_at(test, height));
        if (height % 100 == 0)
            answer_at(test, height);
    }
    reopen(test);
    answer_at(test, count);
    assert_int_equal(count_payments(test, COIN_AUX), count);
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).count, LEDGER_AUX_MAX);
    assert_int_equal(test->questions, LEDGER_AUX_MAX); // each block once after a start
    answer_at(test, count + 1);
    assert_int_equal(test->questions, ledger_maturity(test->ledger, COIN_AUX, 1));
    answer_at(test, 2 * count);
    answer_at(test, 2 * count + 1);
    assert_int_equal(test->questions, 1);
}

UNIT_TEST(invented_blocks_displace_no_real_one, set_up, tear_down)
{
    struct test *test = *state;
    const struct hash256 real = id_at(test, 5);
    add(test, 5, real);
    answer_at(test, 5);
    uint64_t written = store_durable(test->node.store);
    for (int i = 0; i < 3 * LEDGER_AUX_MAX; i++)
        add(test, i % 2 == 0 ? 4 : UINT32_MAX, (struct hash256){{(uint8_t)i, (uint8_t)(i >> 8)}});
    for (int64_t height = 6; height < 10; height++)
        answer_at(test, height);
    assert_in_range(ledger_blocks(test->ledger, COIN_AUX).count, 1, LEDGER_AUX_MAX + 1);
    assert_int_equal(ledger_find(test->ledger, COIN_AUX, &real)->state, BLOCK_IN_CHAIN);
    assert_int_equal(store_durable(test->node.store), written);
}

UNIT_TEST(one_request_has_few_blocks_to_pay_and_the_ledger_is_complete_after_all, set_up, tear_down)
{
    struct test *test = *state;
    struct chain_query_question questions[CHAIN_QUERY_QUESTIONS_MAX];
    answer_at(test, 10);
    for (int64_t height = 1; height <= 10; height++)
        add(test, height, id_at(test, height));
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, questions, CHAIN_QUERY_QUESTIONS_MAX),
                     4);
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), -1);
    answer_at(test, 10);
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), 0); // none is scanned yet
    ledger_set_tip(test->ledger, COIN_AUX, nullptr);
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), -1);
}

UNIT_TEST(settled_orphan_costs_no_question_until_a_restart, set_up, tear_down)
{
    struct test *test = *state;
    add_three_outputs(test, 1);
    answer_at(test, 1);
    test->branch = 1;
    answer_at(test, 1000);
    answer_at(test, 1001);
    assert_int_equal(test->questions, 0);
    reopen(test);
    test->branch = 0;
    answer_at(test, 1002);
    assert_int_equal(count_paid_outputs(test), 3);
}

UNIT_TEST(block_that_is_not_final_stays_beyond_the_limit, set_up, tear_down)
{
    struct test *test = *state;
    const struct hash256 lowest = id_at(test, 1);
    add(test, 1, lowest);
    answer_at(test, 1);
    // The daemon changes between many branches, so that no block gets deep.
    test->fork = 1;
    for (int64_t i = 0; i < LEDGER_AUX_MAX; i++) {
        test->branch = (uint8_t)(i / 2);
        add(test, 2 + i % 2, id_at(test, 2 + i % 2));
        answer_at(test, 2 + i % 2);
    }
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).count, LEDGER_AUX_MAX + 1);
    answer_at(test, 1000);
    assert_null(ledger_find(test->ledger, COIN_AUX, &lowest));
}

static bool has_share(const struct test *test, const struct hash256 *share)
{
    struct ledger_list blocks = ledger_blocks(test->ledger, COIN_AUX);
    for (size_t i = 0; i < blocks.count; i++) {
        if (hash_equal(&blocks.items[i]->share, share))
            return true;
    }
    return false;
}

UNIT_TEST(block_that_was_dropped_without_a_daemon_returns_with_one, set_up, tear_down)
{
    struct test *test = *state;
    const struct hash256 share = mine_aux_block(test, 5);
    while (ledger_follow(test->ledger)) {
    }
    assert_true(has_share(test, &share));
    for (int i = 0; i < 500; i++) // as many claims as the ledger keeps
        add(test, 4, (struct hash256){{(uint8_t)i, (uint8_t)(i >> 8)}});
    ledger_follow(test->ledger);
    assert_false(has_share(test, &share));
    answer_at(test, 5);
    assert_true(has_share(test, &share));
}

UNIT_TEST(share_below_the_oldest_block_of_a_full_ledger_adds_none, set_up, tear_down)
{
    struct test *test = *state;
    for (int64_t height = 2; height < 2 + LEDGER_AUX_MAX; height++)
        add(test, height, id_at(test, height));
    answer_at(test, 1000);
    const struct hash256 below = mine_aux_block(test, 1), at = mine_aux_block(test, 2);
    answer_at(test, 1000);
    answer_at(test, 1000);
    assert_false(has_share(test, &below));
    assert_true(has_share(test, &at));
}

UNIT_TEST(mature_block_stays_beyond_the_limit_until_its_late_payments_are_saved, set_up, tear_down)
{
    struct test *test = *state;
    for (int64_t height = 2; height < 2 + LEDGER_AUX_MAX; height++)
        add(test, height, id_at(test, height));
    complete_mature_block_late(test);
    answer_at(test, 1001);
    assert_int_equal(count_paid_outputs(test), 3);
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).count, LEDGER_AUX_MAX);
}

UNIT_TEST(blocks_that_are_paid_already_fit_into_one_request, set_up, tear_down)
{
    struct test *test = *state;
    for (int64_t height = 1; height <= 10; height++)
        add(test, height, id_at(test, height));
    answer_at(test, 10);
    assert_int_equal(answer_some(test, 11, CHAIN_QUERY_QUESTIONS_MAX), 10);
    answer_at(test, 1000);
    reopen(test);
    assert_int_equal(answer_some(test, 1000, CHAIN_QUERY_QUESTIONS_MAX), 10);
}

UNIT_TEST(old_find_stays_without_its_outputs_and_an_old_orphan_goes, set_up, tear_down)
{
    struct test *test = *state;
    const struct hash256 orphan = {{7}};
    const struct ledger_block *found = add_find(test, 1);
    add(test, 2, orphan);
    ledger_store_block(test->ledger, ledger_find(test->ledger, COIN_AUX, &orphan));
    for (int64_t height = 1; height <= LEDGER_AUX_MAX + 2; height++) {
        if (height != 2)
            add(test, height, id_at(test, height));
    }
    answer_at(test, 1000);
    assert_null(ledger_find(test->ledger, COIN_AUX, &orphan));
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).count, LEDGER_AUX_MAX + 1);
    assert_true(found->outputs == nullptr && !ledger_is_pool_block(found));
}

UNIT_TEST(own_coin_keeps_more_blocks_than_the_auxiliary_one, set_up, tear_down)
{
    struct test *test = *state;
    for (int64_t height = 1; height <= LEDGER_OWN_MAX + 1; height++) {
        struct ledger_block *block =
            ledger_add(test->ledger, &(struct ledger_block){.id = id_at(test, height),
                                                            .height = height,
                                                            .payout_script = maker_script(1),
                                                            .link_height = 1});
        block->state = BLOCK_MATURE;
        ledger_store_block(test->ledger, block);
    }
    while (ledger_follow(test->ledger)) {
    }
    assert_int_equal(ledger_blocks(test->ledger, COIN_OWN).count, LEDGER_OWN_MAX);
}

UNIT_TEST(claim_that_came_first_goes_first_and_finds_are_no_claims, set_up, tear_down)
{
    struct test *test = *state;
    const struct hash256 first = id_at(test, 300);
    add_find(test, 1);
    ledger_store_block(test->ledger, add_three_outputs(test, 2));
    add(test, 300, first);
    for (int64_t height = 3; height <= 503; height++) {
        add(test, height, id_at(test, height));
        if (height < 502)
            continue;
        ledger_follow(test->ledger);
        assert_int_equal(ledger_find(test->ledger, COIN_AUX, &first) == nullptr, height == 503);
    }
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).items[0]->height, 1);
}

UNIT_TEST(share_below_all_blocks_counts_unless_the_ledger_is_full_of_final_ones, set_up, tear_down)
{
    struct test *test = *state;
    add(test, 9, id_at(test, 9));
    answer_at(test, 1000);
    struct hash256 share = mine_aux_block(test, 8);
    answer_at(test, 1000);
    assert_true(has_share(test, &share));
    ledger_set_tip(test->ledger, COIN_AUX, nullptr);
    for (int64_t height = 7; height < 7 + LEDGER_AUX_MAX; height++)
        ledger_store_block(test->ledger, add_share_without_outputs(test, height));
    share = mine_aux_block(test, 6);
    ledger_follow(test->ledger);
    assert_true(has_share(test, &share));
}

// Only its output leads to the payment that a reorganisation has to remove.
UNIT_TEST(solo_find_that_is_stored_too_keeps_its_output_beyond_the_limit, set_up, tear_down)
{
    struct test *test = *state;
    add(test, 1, id_at(test, 1));
    const struct ledger_block *oldest = ledger_blocks(test->ledger, COIN_AUX).items[0];
    const struct coinbase_output *output = oldest->outputs;
    for (int64_t height = 1; height <= LEDGER_SCANNED_MAX + 1; height++)
        ledger_store_block(test->ledger, add_solo(test, COIN_AUX, height));
    answer_at(test, 1000);
    assert_true(!oldest->upkeep.is_stored && oldest->outputs == output);
    test->branch = 1;
    answer_at(test, 1001);
    assert_int_equal(count_payments(test, COIN_AUX), 0);
}
