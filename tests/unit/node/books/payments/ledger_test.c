// The states of the ledger's blocks after a daemon's answers, deep reorganisations, and the gaps
// that remain. The files ledger_cases_*.c have the other subjects of this program, and
// tests/world/scenes/payments/ledger_test.c has whole nodes.
#include "node/books/payments/ledger.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/ledger_cases.h"

#define DAY_S         86400
#define NEWEST_BLOCKS 120 // of the auxiliary chain

UNIT_TEST(mature_blocks_leave_with_a_reorganisation_during_an_outage, set_up, tear_down)
{
    struct test *test = *state;
    for (int64_t height = 1; height <= 10; height++)
        add(test, height, id_at(test, height));
    answer_at(test, 1000);
    answer_at(test, 0); // the daemon has lost its chain, and fetches it again
    assert_int_equal(count_payments(test, COIN_AUX), 10);
    reopen(test);
    test->fork = 3;
    test->branch = 1;
    answer_at(test, 1001);
    assert_int_equal(count_payments(test, COIN_AUX), 3);
}

UNIT_TEST(answer_about_an_earlier_tip_is_asked_again, set_up, tear_down)
{
    struct test *test = *state;
    struct chain_query_question question;
    const struct hash256 id = id_at(test, 5);
    add(test, 5, id);
    ledger_set_tip(test->ledger, COIN_AUX, &(struct chain_query_tip){.id = id, .height = 5});
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, &question, 1), 1);
    test->branch = 1;
    ledger_set_tip(test->ledger, COIN_AUX,
                   &(struct chain_query_tip){.id = id_at(test, 1000), .height = 1000});
    ledger_receive(test->ledger, COIN_AUX,
                   &(struct ledger_answer){&question, &id, nullptr, nullptr});
    assert_int_equal(ledger_find(test->ledger, COIN_AUX, &id)->state, BLOCK_IN_CHAIN);
    answer_at(test, 1000);
    assert_int_equal(count_payments(test, COIN_AUX), 0);
}

static void assert_gap(const struct test *test, const struct gap *gap, enum gap_cause cause,
                       int64_t since_days, int64_t until_days)
{
    assert_int_equal(gap->cause, cause);
    assert_int_equal(gap->since_s - test->pool.genesis_time, since_days * DAY_S);
    assert_int_equal(gap->until_s - test->pool.genesis_time, until_days * DAY_S);
}

UNIT_TEST(times_of_unread_blocks_are_gaps, set_up, tear_down)
{
    struct test *test = *state;
    const int64_t now_s = test->pool.genesis_time + INT64_C(40) * DAY_S;
    struct hash256 prev = {{1}};
    struct gaps gaps;
    int64_t height;
    answer_at(test, 50000);
    assert_true(ledger_scan_height(test->ledger, COIN_AUX, &height));
    assert_int_equal(height, 50000 - NEWEST_BLOCKS + 1);
    scan(test, INT64_C(30) * DAY_S, &prev);
    scan(test, INT64_C(31) * DAY_S, &prev);
    assert_true(ledger_scan_block(test->ledger, COIN_AUX, nullptr, 0));
    assert_false(ledger_scan_block(test->ledger, COIN_AUX, nullptr, 0));
    reopen(test);
    ledger_gaps(test->ledger, COIN_AUX, now_s, &gaps);
    assert_gap(test, &gaps.items[1], GAP_NO_BLOCKS, 31, 40);
    scan(test, INT64_C(33) * DAY_S, &prev);
    scan(test, INT64_C(35) * DAY_S, &prev);
    ledger_set_stalled(test->ledger, COIN_AUX, true);
    ledger_gaps(test->ledger, COIN_AUX, now_s, &gaps);
    assert_int_equal(gaps.count, 3);
    assert_gap(test, &gaps.items[0], GAP_NO_DAEMON, 0, 30);
    assert_gap(test, &gaps.items[1], GAP_NO_BLOCKS, 31, 33);
    assert_gap(test, &gaps.items[2], GAP_NO_DAEMON, 35, 40);
    ledger_gaps(test->ledger, COIN_OWN, now_s, &gaps);
    assert_int_equal(gaps.count, 0);
}

UNIT_TEST(answer_does_not_judge_a_block_that_came_after_the_question, set_up, tear_down)
{
    struct test *test = *state;
    struct chain_query_question question;
    const struct hash256 id = id_at(test, 5);
    add(test, 5, id);
    ledger_set_tip(test->ledger, COIN_AUX, &(struct chain_query_tip){.id = id, .height = 5});
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, &question, 1), 1);
    test->branch = 1;
    const struct ledger_block *later = add_three_outputs(test, 5);
    ledger_receive(test->ledger, COIN_AUX,
                   &(struct ledger_answer){&question, &id, nullptr, nullptr});
    assert_int_equal(later->state, BLOCK_PENDING);
}

UNIT_TEST(answer_about_a_block_that_has_left_the_ledger_is_ignored, set_up, tear_down)
{
    const struct test *test = *state;
    const struct chain_query_question question = {.is_by_id = true, .id = {{9}}};
    ledger_receive(test->ledger, COIN_AUX, &(struct ledger_answer){.question = &question});
    assert_null(ledger_find(test->ledger, COIN_AUX, &question.id));
}

UNIT_TEST(mature_find_whose_outputs_are_gone_is_no_gap_after_a_restart, set_up, tear_down)
{
    struct test *test = *state;
    struct hash256 prev = {{1}};
    add_find(test, 1);
    answer_at(test, 1000);
    scan(test, 0, &prev);
    reopen(test);
    assert_int_equal(add_share_without_outputs(test, 1)->state, BLOCK_MATURE);
    assert_int_equal(count_stated_gaps(test), 0);
}

UNIT_TEST(mature_block_of_the_new_branch_hides_none_of_the_old_one, set_up, tear_down)
{
    struct test *test = *state;
    for (int64_t height = 10; height <= 50; height += 10)
        add(test, height, id_at(test, height));
    answer_at(test, 1000);
    test->fork = 10;
    test->branch = 1;
    add(test, 35, id_at(test, 35));
    add(test, 60, id_at(test, 60));
    answer_at(test, 1001);
    assert_int_equal(count_payments(test, COIN_AUX), 3); // at the heights 10, 35 and 60
    answer_at(test, 1002);
    assert_int_equal(test->questions, 1);
}

UNIT_TEST(mature_block_stays_mature_while_the_chain_is_shorter, set_up, tear_down)
{
    struct test *test = *state;
    const struct ledger_block *block = add_three_outputs(test, 5);
    answer_at(test, 1000);
    answer_at(test, 4);
    assert_int_equal(test->questions, 0);
    answer_at(test, 5);
    assert_true(test->questions == 1 && block->state == BLOCK_MATURE);
}

UNIT_TEST(only_a_new_tip_or_a_new_daemon_brings_new_questions, set_up, tear_down)
{
    struct test *test = *state;
    struct chain_query_question question;
    add_three_outputs(test, 5);
    add(test, 4, id_at(test, 4));
    assert_int_equal(answer_some(test, 5, 1) + answer_some(test, 5, 9), 2);
    assert_int_equal(answer_some(test, 5, 9), 0);
    ledger_set_tip(test->ledger, COIN_AUX, nullptr);
    assert_int_equal(answer_some(test, 5, 1), 1);
    ledger_set_tip(test->ledger, COIN_AUX, nullptr);
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, &question, 1), 0);
}

// The daemon reports this tip, and then has no block at any height that it is asked for.
static void answer_without_a_block(struct test *test, int64_t tip)
{
    struct chain_query_question questions[CHAIN_QUERY_QUESTIONS_MAX];
    ledger_set_tip(test->ledger, COIN_AUX,
                   &(struct chain_query_tip){.id = id_at(test, tip), .height = tip});
    size_t count = ledger_questions(test->ledger, COIN_AUX, questions, CHAIN_QUERY_QUESTIONS_MAX);
    assert_true(count > 0);
    for (size_t i = 0; i < count; i++)
        ledger_receive(test->ledger, COIN_AUX, &(struct ledger_answer){.question = &questions[i]});
}

UNIT_TEST(missing_answer_settles_no_block, set_up, tear_down)
{
    struct test *test = *state;
    const struct ledger_block *block = add_three_outputs(test, 1);
    answer_without_a_block(test, 1000);
    answer_at(test, 1001);
    assert_int_equal(block->state, BLOCK_MATURE);
}

// As during a reindex. The chain can also shrink between the report of its tip and the answer.
UNIT_TEST(daemon_without_a_block_at_the_height_takes_no_payment_away, set_up, tear_down)
{
    struct test *test = *state;
    const struct ledger_block *block = add_three_outputs(test, 5);
    answer_at(test, 5);
    answer_at(test, 4);
    assert_true(test->questions == 1 && block->state == BLOCK_IN_CHAIN);
    assert_int_equal(count_paid_outputs(test), 3);
    answer_at(test, 1000);
    answer_without_a_block(test, 1001);
    assert_int_equal(block->state, BLOCK_MATURE);
    assert_int_equal(count_paid_outputs(test), 3);
}

// After a start, all mature blocks are in doubt. Later only the highest one is checked.
UNIT_TEST(mature_block_stays_in_doubt_until_the_daemon_names_a_block_at_its_height, set_up,
          tear_down)
{
    struct test *test = *state;
    add(test, 1, id_at(test, 1));
    add(test, 2, id_at(test, 2));
    answer_at(test, 1000);
    reopen(test);
    answer_without_a_block(test, 1000);
    answer_at(test, 1001);
    assert_int_equal(test->questions, 2);
}

UNIT_TEST(block_above_the_tip_is_asked_about_only_if_it_can_be_submitted_again, set_up, tear_down)
{
    struct test *test = *state;
    add_find(test, 5);
    ledger_keep_bytes(test->ledger, add_find(test, 6), "block", 5);
    answer_at(test, 4);
    assert_int_equal(test->questions, 1);
}

UNIT_TEST(refused_find_becomes_an_orphan_only_if_it_was_in_the_chain, set_up, tear_down)
{
    struct test *test = *state;
    struct ledger_block *was_in = add_find(test, 1);
    answer_at(test, 1);
    struct ledger_block *never_in = add_find(test, 2);
    was_in->find.has_fate = never_in->find.has_fate = true;
    was_in->find.fate = never_in->find.fate = BLOCK_REJECTED;
    test->branch = 1;
    answer_at(test, 2);
    assert_true(was_in->state == BLOCK_ORPHANED && never_in->state == BLOCK_PENDING);
}

UNIT_TEST(claim_is_unseen_after_the_daemon_has_lacked_it_at_three_tips, set_up, tear_down)
{
    struct test *test = *state;
    const struct ledger_block *claim = add_three_outputs(test, 100);
    add_find(test, 101);
    ledger_store_block(test->ledger, add_three_outputs(test, 102));
    add_share_without_outputs(test, 103)->state = BLOCK_MATURE;
    for (int64_t tip = 1; tip <= 4; tip++) {
        answer_at(test, tip);
        assert_int_equal(test->questions, tip <= 3);
        assert_int_equal(ledger_is_unseen(claim), tip >= 3);
    }
    const struct chain_query_question question = {.is_by_id = true, .id = claim->id};
    ledger_receive(test->ledger, COIN_AUX,
                   &(struct ledger_answer){.question = &question, .id = &claim->id});
    assert_false(ledger_is_unseen(claim));
    ledger_add(test->ledger, &(struct ledger_block){.coin = COIN_OWN, .height = 100});
    answer_about(test, COIN_OWN, 1);
    assert_int_equal(test->questions, 0);
}

UNIT_TEST(block_is_not_paid_before_its_missing_txid_is_listed, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    const struct ledger_block *block = add_three_outputs(test, 2);
    add(test, 1, id_at(test, 1));
    answer_at(test, 1);
    late_read_after(&hanging, test->node.store, 0); // that of the coinbase
    ask(test, COIN_AUX, 2);
    hanging_store_respond(&hanging, test->node.store);
    assert_int_equal(count_paid_outputs(test), 0);
    answer_at(test, 2);
    assert_int_equal(count_paid_outputs(test), 3);
    assert_int_equal(
        coinbases_get(test->node.store, &(struct block_coinbase){COIN_AUX, 2, .id = block->id}),
        FOUND_YES);
}

UNIT_TEST(solo_block_pays_the_address_of_its_coin_and_is_no_block_of_the_pool, set_up, tear_down)
{
    struct test *test = *state;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        add_solo(test, coin, 1);
        add_solo(test, coin, 2)->is_link = true;
        answer_about(test, coin, 1000);
        reopen(test);
        struct ledger_block *const *found = ledger_found(test->ledger, coin).items;
        assert_int_equal(count_payments(test, coin), 2);
        assert_true(found[0]->state == BLOCK_MATURE && !ledger_is_pool_block(found[0]));
        assert_true(found[0]->time == 99 && !found[0]->is_link && found[1]->is_link);
        assert_int_equal(found[0]->share.bytes[0], coin == COIN_AUX ? 3 : 1);
        assert_int_equal(ledger_count_found(test->ledger, coin, true).all, 2);
        assert_int_equal(ledger_count_found(test->ledger, coin, false).all, 0);
    }
}

UNIT_TEST(last_time_is_that_of_the_newer_chain, set_up, tear_down)
{
    struct test *test = *state;
    struct sharechain *chain = test->node.chain;
    uint8_t header[HEADER_SIZE];
    int64_t until_s;
    assert_int_equal(payments_read_unpaired(test->node.store, &until_s), FOUND_NO);
    mine_aux_block(test, 5);
    assert_int_equal(ledger_last_time(test->ledger), test->pool.genesis_time + 100 + DISORDER_S);
    maker_header(chain, header_chain_best(sharechain_headers(chain)), test->pool.genesis_time + 200,
                 1, header);
    assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
    assert_int_equal(ledger_last_time(test->ledger), test->pool.genesis_time + 200 + DISORDER_S);
}

UNIT_TEST(ledger_is_complete_up_to_scan_and_tip_once_the_shares_are_read, set_up, tear_down)
{
    struct test *test = *state;
    struct hash256 prev = {{1}};
    int64_t height;
    ask(test, COIN_AUX, 50000);
    assert_true(ledger_scan_height(test->ledger, COIN_AUX, &height)); // it needs no shares
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), -1);
    scan(test, 0, &prev);
    reopen(test);
    ask(test, COIN_AUX, 49800);
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), -1);
    answer_at(test, 49800);
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), 49800);
    answer_at(test, 50000);
    ledger_set_tip(test->ledger, COIN_AUX, nullptr);
    assert_false(ledger_scan_height(test->ledger, COIN_AUX, &height) ||
                 ledger_unread_height(test->ledger, COIN_AUX, &height));
}

UNIT_TEST(block_of_a_third_branch_hides_no_mature_orphan_below_it, set_up, tear_down)
{
    struct test *test = *state;
    add(test, 20, id_at(test, 20));
    add(test, 30, (struct hash256){{7}});
    answer_at(test, 1000);
    test->branch = 1;
    add(test, 60, id_at(test, 60));
    answer_some(test, 1001, 1);
    answer_at(test, 1001);
    assert_int_equal(count_payments(test, COIN_AUX), 1);
}

static void count_check(void *count, struct ledger_block *, enum block_state, bool)
{
    ++*(size_t *)count;
}

UNIT_TEST(answer_judges_only_its_height_and_reports_only_finds, set_up, tear_down)
{
    struct test *test = *state;
    struct chain_query_question questions[2];
    size_t checks = 0;
    const struct ledger_block *low = add_three_outputs(test, 1), *high = add_find(test, 2);
    ledger_set_tip(test->ledger, COIN_AUX, &(struct chain_query_tip){.id = high->id, .height = 2});
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, questions, 2), 2);
    ledger_receive(test->ledger, COIN_AUX,
                   &(struct ledger_answer){&questions[1], &low->id, count_check, &checks});
    assert_true(high->state == BLOCK_PENDING && checks == 0);
    answer_at(test, 0); // a block in the chain is asked about also above the tip
    assert_int_equal(test->questions, 1);
}

UNIT_TEST(each_coin_has_its_own_maturity, set_up, tear_down)
{
    struct test *test = *state;
    static struct aux_chain slow;
    slow = *test->pool.aux_chain;
    slow.params.maturity = 240;
    port_node_close(&test->node);
    test->pool.aux_chain = &slow;
    port_node_open(&test->node, &test->pool, 1);
    reopen(test);
    assert_int_equal(ledger_maturity(test->ledger, COIN_AUX, 1), 240);
    assert_int_equal(ledger_maturity(test->ledger, COIN_OWN, 1), test->pool.chain->maturity);
}

UNIT_TEST(maturity_counts_fast_blocks_if_the_daemon_has_switched_early, set_up, tear_down)
{
    const struct test *test = *state;
    const int64_t levels = test->pool.chain->maturity;
    assert_int_equal(ledger_maturity(test->ledger, COIN_OWN, 1000), levels);
    ledger_set_tip(test->ledger, COIN_OWN, &(struct chain_query_tip){.other_pace.fast_above = 1});
    assert_int_equal(ledger_maturity(test->ledger, COIN_OWN, 1000), levels * 10);
}

// Each put and removal takes one sequence number, and so does this call.
static uint64_t next_sequence(const struct test *test)
{
    return record_put(test->node.store, RECORD_RESTORED, RECORD_NO_KEY, RECORD_NO_KEY);
}

// Each pass over the blocks makes this call for all that need no record.
UNIT_TEST(record_of_a_loss_is_removed_only_once, set_up, tear_down)
{
    struct test *test = *state;
    struct ledger_block *block = add_share_without_outputs(test, 1);
    ledger_store_loss(test->ledger, block);
    uint64_t before = next_sequence(test);
    ledger_unstore_loss(test->ledger, block);
    ledger_unstore_loss(test->ledger, block);
    assert_int_equal(next_sequence(test), before + 2);
}
