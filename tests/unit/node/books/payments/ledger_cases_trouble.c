// The ledger neither loses nor invents a payment after a crash, a stop or a late read of the store.
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/ledger_cases.h"

// 7abf79fc gave an auxiliary payment the time of a link. It may be in a tax file already.
UNIT_TEST(slow_disk_neither_changes_nor_loses_a_payment, set_up, tear_down)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(1)};
    struct ledger_block saved = {.coin = COIN_AUX,
                                 .id = id_at(test, 1),
                                 .height = 1,
                                 .time = 77,
                                 .outputs = &output,
                                 .outputs_count = 1};
    struct chain_query_question questions[CHAIN_QUERY_QUESTIONS_MAX];
    struct hanging_store hanging;
    struct payment_list list;
    assert_true(payments_set(test->node.store, &saved, true));
    hanging_store_hang(&hanging, test->node.store);
    add(test, 1, id_at(test, 1));
    add(test, 2, id_at(test, 2));
    ledger_set_tip(test->ledger, COIN_AUX,
                   &(struct chain_query_tip){.id = id_at(test, 1000), .height = 1000});
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, questions, CHAIN_QUERY_QUESTIONS_MAX),
                     2);
    for (size_t i = 0; i < 2; i++) {
        struct hash256 id = id_at(test, questions[i].height);
        ledger_receive(test->ledger, COIN_AUX,
                       &(struct ledger_answer){&questions[i], &id, nullptr, nullptr});
    }
    assert_true(ledger_follow(test->ledger));
    hanging_store_respond(&hanging, test->node.store);
    answer_at(test, 1000);
    answer_at(test, 1000);
    assert_int_not_equal(payments_read(test->node.store, COIN_AUX, &output.script, &list),
                         FOUND_LATER);
    assert_int_equal(list.count, 2);
    assert_int_equal(list.items[0].time, 77);
    assert_int_equal(ledger_find(test->ledger, COIN_AUX, &saved.id)->time, 77);
    assert_int_equal(ledger_find(test->ledger, COIN_AUX, &saved.id)->state, BLOCK_MATURE);
    free(list.items);
}

UNIT_TEST(late_read_leaves_mature_blocks_mature, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    for (int64_t height = 1; height <= 3; height++)
        add(test, height, id_at(test, height));
    answer_at(test, 1000);
    reopen(test);
    hanging_store_hang(&hanging, test->node.store);
    ask(test, COIN_AUX, 1001);
    hanging_store_respond(&hanging, test->node.store);
    struct ledger_list blocks = ledger_blocks(test->ledger, COIN_AUX);
    for (size_t i = 0; i < 3; i++)
        assert_int_equal(blocks.items[i]->state, BLOCK_MATURE);
}

// After a crash, the disk has the puts up to some number.
struct crash {
    struct store_kind kind; // must be first
    const struct store_kind *working;
    size_t puts_left;
};

static uint64_t add_until_crash(struct store *store, struct store_entry *entry)
{
    struct crash *crash = (struct crash *)(uintptr_t)store->kind;
    if (crash->puts_left == 0) {
        free(entry);
        return 0;
    }
    crash->puts_left--;
    return crash->working->add(store, entry);
}

// The daemon is on a branch from height 1 on. The node crashes after any number of puts while it
// follows the daemon to `during`, and finds it on `after` when it has started again. The block at
// height 1 is that of branch 0.
static void crash_at_each_put(bool is_paid_before, uint8_t during, uint8_t after, int64_t tip)
{
    struct crash crash = {.puts_left = 0};
    for (size_t puts = 0; crash.puts_left == 0; puts++) {
        void *state;
        set_up(&state);
        struct test *test = state;
        add(test, 2, id_at(test, 2));
        if (is_paid_before)
            add_three_outputs(test, 1);
        answer_at(test, tip);
        crash = (struct crash){*test->node.store->kind, test->node.store->kind, puts};
        crash.kind.add = add_until_crash;
        test->node.store->kind = &crash.kind;
        add_three_outputs(test, 1);
        test->branch = during;
        answer_at(test, tip);
        test->node.store->kind = crash.working;
        reopen(test);
        test->branch = 0;
        add_three_outputs(test, 1); // its share is read again
        test->branch = after;
        answer_at(test, tip);
        assert_int_equal(count_paid_outputs(test), after == 0 ? 3 : 0);
        tear_down(&state);
    }
}

UNIT_TEST(crash_while_a_mature_block_is_paid_loses_no_payment)
{
    crash_at_each_put(false, 0, 0, 1000);
}

UNIT_TEST(crash_while_an_orphan_loses_its_payments_leaves_none)
{
    crash_at_each_put(true, 1, 1, 1000);
}

UNIT_TEST(block_that_is_orphaned_after_a_crash_keeps_no_part_of_its_payments)
{
    crash_at_each_put(false, 0, 1, 3);
}

UNIT_TEST(orphan_that_returns_after_a_crash_gets_all_its_payments)
{
    crash_at_each_put(true, 1, 0, 3);
}

UNIT_TEST(late_removal_of_payments_is_repeated_without_a_daemon, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    const struct ledger_block *block = add_three_outputs(test, 1);
    answer_at(test, 1);
    test->branch = 1;
    hanging_store_hang(&hanging, test->node.store);
    ask(test, COIN_AUX, 1000);
    hanging_store_respond(&hanging, test->node.store);
    assert_true(block->state == BLOCK_ORPHANED && !block->upkeep.is_settled);
    assert_int_equal(count_paid_outputs(test), 3);
    ledger_set_tip(test->ledger, COIN_AUX, nullptr);
    ledger_follow(test->ledger);
    assert_int_equal(count_paid_outputs(test), 0);
}

UNIT_TEST(block_is_not_mature_before_its_late_payments_are_saved, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    const struct ledger_block *block = add_three_outputs(test, 1);
    hanging_store_hang(&hanging, test->node.store);
    ask(test, COIN_AUX, 1000);
    hanging_store_respond(&hanging, test->node.store);
    assert_int_equal(block->state, BLOCK_IN_CHAIN);
    ledger_follow(test->ledger);
    assert_int_equal(count_paid_outputs(test), 3);
    ask(test, COIN_AUX, 1000);
    assert_int_equal(block->state, BLOCK_MATURE);
}

UNIT_TEST(late_payments_of_a_mature_block_are_saved_at_the_next_start, set_up, tear_down)
{
    struct test *test = *state;
    add(test, 2, id_at(test, 2));
    complete_mature_block_late(test);
    reopen(test);
    answer_at(test, 1000);
    assert_int_equal(count_paid_outputs(test), 3);
}

UNIT_TEST(stop_during_the_check_of_a_deep_reorganisation_hides_no_orphan, set_up, tear_down)
{
    struct test *test = *state;
    for (int64_t height = 10; height <= 50; height += 10)
        add(test, height, id_at(test, height));
    answer_at(test, 1000);
    test->fork = 10;
    test->branch = 1;
    add(test, 60, id_at(test, 60));
    answer_some(test, 1001, 1);
    reopen(test);
    answer_at(test, 1001);
    assert_int_equal(count_payments(test, COIN_AUX), 2); // at the heights 10 and 60
}

UNIT_TEST(mature_block_stays_mature_while_its_payments_are_late, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    complete_mature_block_late(test);
    hanging_store_hang(&hanging, test->node.store);
    ask(test, COIN_AUX, 1001);
    hanging_store_respond(&hanging, test->node.store);
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).items[0]->state, BLOCK_MATURE);
}
