// The ledger with a daemon whose chain is a table: limits, deep reorganisations, gaps, and the
// records of earlier releases. tests/world/scenes/ledger_test.c has whole nodes.
#include "node/books/payments/ledger.h"
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "node/books/payments/ledger_state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/share_maker.h"
#include "tests/unit/node/books/payments/late_read.h"
#include "tests/unit/node/mining/chain_port/chain_port_fixture.h"

#define DAY_S         86400
#define NEWEST_BLOCKS 120 // of the auxiliary chain

struct test {
    struct pool pool;
    struct port_node node;
    struct ledger *ledger;
    int64_t fork; // blocks of the daemon above this height are those of `branch`
    uint8_t branch;
    size_t questions;
};

static void reopen(struct test *test)
{
    ledger_free(test->ledger);
    test->ledger =
        ledger_new(&test->node.env, test->node.chain, test->node.store, test->pool.genesis_time);
    assert_true(ledger_is_loaded(test->ledger));
}

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof(*test));
    port_pool_aux(&test->pool);
    port_node_open(&test->node, &test->pool, 1);
    reopen(test);
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    ledger_free(test->ledger);
    port_node_close(&test->node);
    free(test);
    return 0;
}

static struct hash256 id_at(const struct test *test, int64_t height)
{
    return (struct hash256){
        {(uint8_t)height, (uint8_t)(height >> 8), height > test->fork ? test->branch : 0, 1}};
}

static void add(struct test *test, int64_t height, struct hash256 id)
{
    struct coinbase_output output = {1000, maker_aux_script(1)};
    ledger_add(
        test->ledger,
        &(struct ledger_block){
            .coin = COIN_AUX, .id = id, .height = height, .outputs = &output, .outputs_count = 1});
}

// The daemon has this height, and answers until the ledger has no question.
static void ask(struct test *test, enum coin coin, int64_t height)
{
    struct watch_question questions[WATCH_QUESTIONS_MAX];
    test->questions = 0;
    ledger_set_tip(test->ledger, coin, &(struct watch_tip){id_at(test, height), height});
    for (size_t count = 1; count > 0; test->questions += count) {
        assert_in_range(test->questions, 0, 100000); // endless questions must not hang the test
        count = ledger_questions(test->ledger, coin, questions, WATCH_QUESTIONS_MAX);
        for (size_t i = 0; i < count; i++) {
            struct hash256 id = id_at(test, questions[i].height);
            bool has_it = !questions[i].is_by_id && questions[i].height <= height;
            ledger_receive(test->ledger, coin,
                           &(struct ledger_answer){&questions[i], has_it ? &id : NULL, NULL, NULL});
        }
    }
}

static void answer_about(struct test *test, enum coin coin, int64_t height)
{
    ask(test, coin, height);
    while (ledger_follow(test->ledger)) {
    }
}

static void answer_at(struct test *test, int64_t height)
{
    answer_about(test, COIN_AUX, height);
}

static size_t count_payments(const struct test *test, enum coin coin)
{
    struct payment_list list;
    const struct script script = maker_aux_script(1);
    assert_int_not_equal(payments_read(test->node.store, coin, &script, &list), FOUND_LATER);
    free(list.items);
    return list.count;
}

static void many_blocks_cost_no_more_memory_or_questions(void **state)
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
    assert_int_equal(test->questions, ledger_maturity(test->ledger, COIN_AUX));
    answer_at(test, 2 * count);
    answer_at(test, 2 * count + 1);
    assert_int_equal(test->questions, 1);
}

static void invented_blocks_displace_no_real_one(void **state)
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

static void mature_blocks_leave_with_a_reorganisation_during_an_outage(void **state)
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

static void answer_about_an_earlier_tip_is_asked_again(void **state)
{
    struct test *test = *state;
    struct watch_question question;
    const struct hash256 id = id_at(test, 5);
    add(test, 5, id);
    ledger_set_tip(test->ledger, COIN_AUX, &(struct watch_tip){id, 5});
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, &question, 1), 1);
    test->branch = 1;
    ledger_set_tip(test->ledger, COIN_AUX, &(struct watch_tip){id_at(test, 1000), 1000});
    ledger_receive(test->ledger, COIN_AUX, &(struct ledger_answer){&question, &id, NULL, NULL});
    assert_int_equal(ledger_find(test->ledger, COIN_AUX, &id)->state, BLOCK_IN_CHAIN);
    answer_at(test, 1000);
    assert_int_equal(count_payments(test, COIN_AUX), 0);
}

// Reads the next block, which has this time since the pool began. Updates *prev to its id.
static void scan(struct test *test, int64_t age_s, struct hash256 *prev)
{
    uint8_t bytes[HEADER_SIZE];
    header_encode(
        &(struct header){.prev = *prev, .time = test->pool.genesis_time + (uint32_t)age_s}, bytes);
    header_id(bytes, prev);
    assert_false(ledger_scan_block(test->ledger, COIN_AUX, bytes, sizeof(bytes)));
}

static void assert_gap(const struct test *test, const struct gap *gap, enum gap_cause cause,
                       int64_t since_days, int64_t until_days)
{
    assert_int_equal(gap->cause, cause);
    assert_int_equal(gap->since_s - test->pool.genesis_time, since_days * DAY_S);
    assert_int_equal(gap->until_s - test->pool.genesis_time, until_days * DAY_S);
}

static void times_of_unread_blocks_are_gaps(void **state)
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
    assert_true(ledger_scan_block(test->ledger, COIN_AUX, NULL, 0));
    assert_false(ledger_scan_block(test->ledger, COIN_AUX, NULL, 0));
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

static void many_gaps_are_joined_and_still_cover_all(void **state)
{
    (void)state;
    struct gaps gaps = {.count = 0};
    for (int64_t i = 1; i <= 200; i++)
        gaps_add(&gaps, &(struct gap){GAP_NO_SHARES, i * 77 % 201, i * 77 % 201, i});
    assert_int_equal(gaps.count, GAPS_MAX);
    for (int64_t time = 1, i = 0; time <= 200; time++) {
        i += time > gaps.items[i].until_s ? 1 : 0;
        assert_in_range(time, gaps.items[i].since_s, gaps.items[i].until_s);
    }
}

// The bytes that 7ad9790 and 7abf79fc write for a block of the pool.
static void put_released_block(const struct test *test, const struct ledger_block *block)
{
    uint8_t key[40] = {'p', 'a', 'i', 'd', 0, 0, 0, (uint8_t)block->height}, bytes[128];
    const struct script *script = &block->outputs[0].script;
    struct buffer value;
    memcpy(key + 8, block->id.bytes, 32);
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    write_bytes(&value, "\1\1\0\0\0\2\0\0\0", 9); // version, time, bits
    write_u8(&value, script->size);
    write_bytes(&value, script->bytes, script->size);
    write_bytes(&value, "\3\0\0\0\1", 5); // link_height, is_link
    write_u64(&value, 0);                 // work, expected and done
    write_u64(&value, 0);
    write_u8(&value, 1);
    write_u64(&value, block->outputs[0].amount);
    write_u8(&value, script->size);
    write_bytes(&value, script->bytes, script->size);
    store_put(test->node.store, STORE_META, key, sizeof(key), value.data, value.size);
}

static void released_blocks_get_their_state_from_their_payments(void **state)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(1)};
    struct ledger_block paid = {.id = {{1}}, .height = 7, .outputs = &output, .outputs_count = 1};
    struct ledger_block unpaid = paid;
    unpaid.id.bytes[0] = 2;
    put_released_block(test, &paid);
    put_released_block(test, &unpaid);
    payments_set(test->node.store, &paid, true);
    reopen(test);
    const struct ledger_block *block = ledger_find(test->ledger, COIN_OWN, &paid.id);
    assert_true(block->state == BLOCK_IN_CHAIN && ledger_is_pool_block(block));
    assert_true(block->value_sats == 1000 && block->link_height == 3 && block->is_link);
    assert_int_equal(ledger_find(test->ledger, COIN_OWN, &unpaid.id)->state, BLOCK_PENDING);
}

// 7abf79fc gave an auxiliary payment the time of a link. It may be in a tax file already.
static void slow_disk_neither_changes_nor_loses_a_payment(void **state)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(1)};
    struct ledger_block saved = {.coin = COIN_AUX,
                                 .id = id_at(test, 1),
                                 .height = 1,
                                 .time = 77,
                                 .outputs = &output,
                                 .outputs_count = 1};
    struct watch_question questions[WATCH_QUESTIONS_MAX];
    struct hanging_store hanging;
    struct payment_list list;
    assert_true(payments_set(test->node.store, &saved, true));
    hanging_store_hang(&hanging, test->node.store);
    add(test, 1, id_at(test, 1));
    add(test, 2, id_at(test, 2));
    ledger_set_tip(test->ledger, COIN_AUX, &(struct watch_tip){id_at(test, 1000), 1000});
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, questions, WATCH_QUESTIONS_MAX), 2);
    for (size_t i = 0; i < 2; i++) {
        struct hash256 id = id_at(test, questions[i].height);
        ledger_receive(test->ledger, COIN_AUX,
                       &(struct ledger_answer){&questions[i], &id, NULL, NULL});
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

static void late_read_leaves_mature_blocks_mature(void **state)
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

// 7ad9790 saved no payments, and the state only of the blocks that its miners found.
static void mature_finds_of_the_first_release_are_paid_out(void **state)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(1)};
    for (int64_t height = 1; height <= 3; height++) {
        struct ledger_block block = {
            .id = id_at(test, height), .height = height, .payout_script = output.script};
        struct ledger_block *found = ledger_add_found(test->ledger, &block);
        found->state = BLOCK_MATURE;
        ledger_save_fate(test->ledger, found);
        block.outputs = &output;
        put_released_block(test, &block);
    }
    reopen(test);
    answer_about(test, COIN_OWN, 1000);
    assert_int_equal(count_payments(test, COIN_OWN), 3);
    assert_int_equal(ledger_found(test->ledger, COIN_OWN).items[0]->state, BLOCK_MATURE);
}

static struct ledger_block *add_three_outputs(struct test *test, int64_t height)
{
    struct coinbase_output outputs[] = {
        {1000, maker_aux_script(2)}, {1000, maker_aux_script(3)}, {1000, maker_aux_script(4)}};
    return ledger_add(test->ledger, &(struct ledger_block){.coin = COIN_AUX,
                                                           .id = id_at(test, height),
                                                           .height = height,
                                                           .outputs = outputs,
                                                           .outputs_count = 3});
}

static size_t count_paid_outputs(const struct test *test)
{
    size_t count = 0;
    for (uint32_t i = 2; i <= 4; i++) {
        const struct script script = maker_aux_script(i);
        count += payments_find_any(test->node.store, COIN_AUX, &script) == FOUND_YES ? 1 : 0;
    }
    return count;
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

static void crash_while_a_mature_block_is_paid_loses_no_payment(void **state)
{
    (void)state;
    crash_at_each_put(false, 0, 0, 1000);
}

static void crash_while_an_orphan_loses_its_payments_leaves_none(void **state)
{
    (void)state;
    crash_at_each_put(true, 1, 1, 1000);
}

static void block_that_is_orphaned_after_a_crash_keeps_no_part_of_its_payments(void **state)
{
    (void)state;
    crash_at_each_put(false, 0, 1, 3);
}

static void orphan_that_returns_after_a_crash_gets_all_its_payments(void **state)
{
    (void)state;
    crash_at_each_put(true, 1, 0, 3);
}

static void late_removal_of_payments_is_repeated_without_a_daemon(void **state)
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
    ledger_set_tip(test->ledger, COIN_AUX, NULL);
    ledger_follow(test->ledger);
    assert_int_equal(count_paid_outputs(test), 0);
}

static void block_is_not_mature_before_its_late_payments_are_saved(void **state)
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

static void block_with_payments_is_in_the_chain_before_the_daemon_answers(void **state)
{
    struct test *test = *state;
    struct hanging_store hanging;
    hanging_store_hang(&hanging, test->node.store);
    const struct ledger_block *block = add_three_outputs(test, 1);
    hanging_store_respond(&hanging, test->node.store);
    assert_true(payments_set(test->node.store, block, true));
    assert_int_equal(block->state, BLOCK_PENDING);
    ledger_follow(test->ledger);
    assert_int_equal(block->state, BLOCK_IN_CHAIN);
}

static void answer_does_not_judge_a_block_that_came_after_the_question(void **state)
{
    struct test *test = *state;
    struct watch_question question;
    const struct hash256 id = id_at(test, 5);
    add(test, 5, id);
    ledger_set_tip(test->ledger, COIN_AUX, &(struct watch_tip){id, 5});
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, &question, 1), 1);
    test->branch = 1;
    const struct ledger_block *later = add_three_outputs(test, 5);
    ledger_receive(test->ledger, COIN_AUX, &(struct ledger_answer){&question, &id, NULL, NULL});
    assert_int_equal(later->state, BLOCK_PENDING);
}

static void answer_about_a_block_that_has_left_the_ledger_is_ignored(void **state)
{
    const struct test *test = *state;
    const struct watch_question question = {.is_by_id = true, .id = {{9}}};
    ledger_receive(test->ledger, COIN_AUX, &(struct ledger_answer){.question = &question});
    assert_null(ledger_find(test->ledger, COIN_AUX, &question.id));
}

static void one_request_has_few_blocks_to_pay_and_the_ledger_is_complete_after_all(void **state)
{
    struct test *test = *state;
    struct watch_question questions[WATCH_QUESTIONS_MAX];
    answer_at(test, 10);
    for (int64_t height = 1; height <= 10; height++)
        add(test, height, id_at(test, height));
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, questions, WATCH_QUESTIONS_MAX), 4);
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), -1);
    answer_at(test, 10);
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), 0); // none is scanned yet
    ledger_set_tip(test->ledger, COIN_AUX, NULL);
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), -1);
}

static void settled_orphan_costs_no_question_until_a_restart(void **state)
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

static void block_that_is_not_final_stays_beyond_the_limit(void **state)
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

static size_t count_stated_gaps(const struct test *test)
{
    struct gaps gaps;
    ledger_gaps(test->ledger, COIN_AUX, test->pool.genesis_time, &gaps);
    return gaps.count;
}

static struct ledger_block *add_share_without_outputs(struct test *test, int64_t height)
{
    return ledger_add(test->ledger, &(struct ledger_block){.coin = COIN_AUX,
                                                           .id = id_at(test, height),
                                                           .height = height,
                                                           .share = {{2}},
                                                           .payout_script = maker_script(2),
                                                           .link_height = 1});
}

static struct ledger_block *add_find(struct test *test, int64_t height)
{
    return ledger_add_found(test->ledger, &(struct ledger_block){.coin = COIN_AUX,
                                                                 .id = id_at(test, height),
                                                                 .height = height,
                                                                 .share = {{1}},
                                                                 .payout_script = maker_script(1)});
}

static void block_without_outputs_is_a_gap_once_the_scan_has_passed_it(void **state)
{
    struct test *test = *state;
    struct hash256 prev = {{1}};
    answer_at(test, 2);
    scan(test, 0, &prev);
    add_share_without_outputs(test, 2);
    answer_at(test, 2);
    assert_int_equal(count_stated_gaps(test), 0);
    add_share_without_outputs(test, 1);
    answer_at(test, 2);
    assert_int_equal(count_stated_gaps(test), 1);
    add_three_outputs(test, 1);
    assert_int_equal(count_paid_outputs(test), 3);
    reopen(test);
    assert_int_equal(count_stated_gaps(test), 0);
}

static void mature_find_whose_outputs_are_gone_is_no_gap_after_a_restart(void **state)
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

static void find_keeps_its_number_and_its_own_share(void **state)
{
    struct test *test = *state;
    const struct ledger_block *block = add_find(test, 1);
    const struct script finder = maker_script(1);
    add_find(test, 1);
    add_share_without_outputs(test, 1);
    assert_int_equal(ledger_found(test->ledger, COIN_AUX).count, 1);
    assert_true(block->find.number == 1 && block->share.bytes[0] == 1);
    assert_true(script_equal(&block->payout_script, &finder));
}

static void cut_records_are_skipped_whole(void **state)
{
    struct test *test = *state;
    const uint8_t coin = COIN_AUX, number[8] = {0x80, [7] = 1};
    const uint8_t one_gap[] = {1, 1, GAP_NO_SHARES}, find[] = {2, 7};
    add_find(test, 1);
    add_find(test, 2);
    record_put(test->node.store, RECORD_GAPS, (struct bytes_view){&coin, 1},
               (struct bytes_view){one_gap, sizeof(one_gap)});
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){number, sizeof(number)},
               (struct bytes_view){find, sizeof(find)});
    reopen(test);
    assert_int_equal(count_stated_gaps(test), 0);
    assert_int_equal(ledger_found(test->ledger, COIN_AUX).count, 1);
    assert_int_equal(add_find(test, 3)->find.number, 3);
}

// Mines a share that claims an auxiliary block at this height.
static struct hash256 mine_aux_block(struct test *test, uint32_t height)
{
    struct made_share made;
    const uint32_t time = test->pool.genesis_time + 100;
    const uint64_t value = test->pool.aux_chain->nominal_value;
    const struct aux_work work = {
        .time = time, .bits = 0x207fffff, .height = height, .value = value};
    const struct maker_spec spec = {.prev =
                                        header_chain_best(sharechain_headers(test->node.chain))->id,
                                    .now = {time * INT64_C(1000)},
                                    .script = maker_script(1),
                                    .aux_script = maker_aux_script(1),
                                    .aux_work = &work,
                                    .want = MAKER_LINK};
    assert_true(maker_share(test->node.chain, &spec, &made));
    assert_int_equal(maker_add(test->node.chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    made_share_clear(&made);
    return made.id;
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

static void block_that_was_dropped_without_a_daemon_returns_with_one(void **state)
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

static void share_below_the_oldest_block_of_a_full_ledger_adds_none(void **state)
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

static void mature_block_of_the_new_branch_hides_none_of_the_old_one(void **state)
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

// The scan supplies the outputs of a block that is mature already, while the disk hangs.
static void complete_mature_block_late(struct test *test)
{
    struct hanging_store hanging;
    struct ledger_block *block = add_share_without_outputs(test, 1);
    ledger_store_block(test->ledger, block);
    ask(test, COIN_AUX, 1000);
    assert_int_equal(block->state, BLOCK_MATURE);
    hanging_store_hang(&hanging, test->node.store);
    add_three_outputs(test, 1);
    ledger_follow(test->ledger);
    hanging_store_respond(&hanging, test->node.store);
}

static void late_payments_of_a_mature_block_are_saved_at_the_next_start(void **state)
{
    struct test *test = *state;
    add(test, 2, id_at(test, 2));
    complete_mature_block_late(test);
    reopen(test);
    answer_at(test, 1000);
    assert_int_equal(count_paid_outputs(test), 3);
}

static void mature_block_stays_beyond_the_limit_until_its_late_payments_are_saved(void **state)
{
    struct test *test = *state;
    for (int64_t height = 2; height < 2 + LEDGER_AUX_MAX; height++)
        add(test, height, id_at(test, height));
    complete_mature_block_late(test);
    answer_at(test, 1001);
    assert_int_equal(count_paid_outputs(test), 3);
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).count, LEDGER_AUX_MAX);
}

// The daemon has this tip, and answers the first `count` questions. Returns their number.
static size_t answer_some(struct test *test, int64_t tip, size_t count)
{
    struct watch_question questions[WATCH_QUESTIONS_MAX];
    ledger_set_tip(test->ledger, COIN_AUX, &(struct watch_tip){id_at(test, tip), tip});
    count = ledger_questions(test->ledger, COIN_AUX, questions, count);
    for (size_t i = 0; i < count; i++) {
        const struct hash256 id = id_at(test, questions[i].height);
        ledger_receive(test->ledger, COIN_AUX,
                       &(struct ledger_answer){.question = &questions[i], .id = &id});
    }
    return count;
}

static void stop_during_the_check_of_a_deep_reorganisation_hides_no_orphan(void **state)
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

static void mature_block_stays_mature_while_the_chain_is_shorter(void **state)
{
    struct test *test = *state;
    const struct ledger_block *block = add_three_outputs(test, 5);
    answer_at(test, 1000);
    answer_at(test, 4);
    assert_int_equal(test->questions, 0);
    answer_at(test, 5);
    assert_true(test->questions == 1 && block->state == BLOCK_MATURE);
}

static void only_a_new_tip_or_a_new_daemon_brings_new_questions(void **state)
{
    struct test *test = *state;
    struct watch_question question;
    add_three_outputs(test, 5);
    add(test, 4, id_at(test, 4));
    assert_int_equal(answer_some(test, 5, 1) + answer_some(test, 5, 9), 2);
    assert_int_equal(answer_some(test, 5, 9), 0);
    ledger_set_tip(test->ledger, COIN_AUX, NULL);
    assert_int_equal(answer_some(test, 5, 1), 1);
    ledger_set_tip(test->ledger, COIN_AUX, NULL);
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, &question, 1), 0);
}

static void blocks_that_are_paid_already_fit_into_one_request(void **state)
{
    struct test *test = *state;
    for (int64_t height = 1; height <= 10; height++)
        add(test, height, id_at(test, height));
    answer_at(test, 10);
    assert_int_equal(answer_some(test, 11, WATCH_QUESTIONS_MAX), 10);
    answer_at(test, 1000);
    reopen(test);
    assert_int_equal(answer_some(test, 1000, WATCH_QUESTIONS_MAX), 10);
}

// The daemon reports this tip, and then has no block at any height that it is asked for.
static void answer_without_a_block(struct test *test, int64_t tip)
{
    struct watch_question questions[WATCH_QUESTIONS_MAX];
    ledger_set_tip(test->ledger, COIN_AUX, &(struct watch_tip){id_at(test, tip), tip});
    size_t count = ledger_questions(test->ledger, COIN_AUX, questions, WATCH_QUESTIONS_MAX);
    assert_true(count > 0);
    for (size_t i = 0; i < count; i++)
        ledger_receive(test->ledger, COIN_AUX, &(struct ledger_answer){.question = &questions[i]});
}

static void missing_answer_settles_no_block(void **state)
{
    struct test *test = *state;
    const struct ledger_block *block = add_three_outputs(test, 1);
    answer_without_a_block(test, 1000);
    answer_at(test, 1001);
    assert_int_equal(block->state, BLOCK_MATURE);
}

// As during a reindex. The chain can also shrink between the report of its tip and the answer.
static void daemon_without_a_block_at_the_height_takes_no_payment_away(void **state)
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
static void mature_block_stays_in_doubt_until_the_daemon_names_a_block_at_its_height(void **state)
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

static void block_above_the_tip_is_asked_about_only_if_it_can_be_submitted_again(void **state)
{
    struct test *test = *state;
    add_find(test, 5);
    ledger_keep_bytes(test->ledger, add_find(test, 6), "block", 5);
    answer_at(test, 4);
    assert_int_equal(test->questions, 1);
}

static void refused_find_becomes_an_orphan_only_if_it_was_in_the_chain(void **state)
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

static void claim_is_unseen_after_the_daemon_has_lacked_it_at_three_tips(void **state)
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
    const struct watch_question question = {.is_by_id = true, .id = claim->id};
    ledger_receive(test->ledger, COIN_AUX,
                   &(struct ledger_answer){.question = &question, .id = &claim->id});
    assert_false(ledger_is_unseen(claim));
    ledger_add(test->ledger, &(struct ledger_block){.coin = COIN_OWN, .height = 100});
    answer_about(test, COIN_OWN, 1);
    assert_int_equal(test->questions, 0);
}

static void record_keeps_what_it_has_and_saves_each_fact_that_it_lacked(void **state)
{
    struct test *test = *state;
    struct coinbase_output output = {7, maker_aux_script(1)};
    const struct ledger_block none = {.coin = COIN_AUX, .id = id_at(test, 1), .height = 1};
    struct ledger_block facts = none;
    ledger_store_block(test->ledger, add_three_outputs(test, 1));
    uint64_t written = store_durable(test->node.store);
    ledger_add(test->ledger, &none);
    assert_int_equal(store_durable(test->node.store), written);
    for (uint8_t i = 1; i <= 3; i++) {
        facts.txid.bytes[0] = i;
        facts.link_height = i - 1u;
        facts.time = 99;
        facts.outputs = &output;
        facts.outputs_count = 1;
        assert_int_equal(ledger_add(test->ledger, &facts)->txid.bytes[0], 1);
        assert_int_equal(store_durable(test->node.store) > written, i < 3);
        written = store_durable(test->node.store);
    }
    const struct ledger_block *block = ledger_find(test->ledger, COIN_AUX, &none.id);
    assert_true(block->link_height == 1 && block->outputs_count == 3 && block->time == 0);
}

static void repeated_checks_and_facts_write_nothing(void **state)
{
    struct test *test = *state;
    const struct ledger_block *block = add_share_without_outputs(test, 1);
    add_three_outputs(test, 2);
    answer_at(test, 2);
    uint64_t written = store_durable(test->node.store);
    add_share_without_outputs(test, 1);
    struct hanging_store hanging;
    hanging_store_hang(&hanging, test->node.store);
    ask(test, COIN_AUX, 3);
    hanging_store_respond(&hanging, test->node.store);
    assert_true(hanging.reads == 0 && !ledger_is_pool_block(block));
    assert_int_equal(store_durable(test->node.store), written);
}

static void block_that_has_payments_keeps_their_time_and_its_own_state(void **state)
{
    struct test *test = *state;
    struct ledger_block *block = add_share_without_outputs(test, 1);
    struct coinbase_output output = {1000, maker_aux_script(2)};
    struct ledger_block paid = *block;
    struct hanging_store hanging;
    paid.time = 77;
    paid.outputs = &output;
    paid.outputs_count = 1;
    assert_true(payments_set(test->node.store, &paid, true));
    answer_at(test, 1000);
    hanging_store_hang(&hanging, test->node.store);
    add_three_outputs(test, 1);
    hanging_store_respond(&hanging, test->node.store);
    ledger_store_block(test->ledger, block); // as the scan does
    ledger_follow(test->ledger);
    assert_int_equal(block->state, BLOCK_MATURE);
    reopen(test);
    assert_int_equal(ledger_find(test->ledger, COIN_AUX, &paid.id)->time, 77);
}

static void block_is_not_paid_before_its_missing_txid_is_listed(void **state)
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

static struct ledger_block *add_solo(struct test *test, enum coin coin, int64_t height)
{
    const struct ledger_block facts = {
        .coin = coin,
        .id = id_at(test, height),
        .height = height,
        .is_solo = true,
        .value_sats = 1000,
        .share = {{3}},
        .payout_script = maker_aux_script(coin == COIN_OWN ? 1 : 9),
        .find = {.found_at = 99, .aux_script = maker_aux_script(coin == COIN_AUX ? 1 : 9)}};
    return ledger_add_found(test->ledger, &facts);
}

static void solo_block_pays_the_address_of_its_coin_and_is_no_block_of_the_pool(void **state)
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
        assert_int_equal(ledger_count_found(test->ledger, coin, true), 2);
        assert_int_equal(ledger_count_found(test->ledger, coin, false), 0);
    }
}

static void restart_keeps_the_state_and_the_share_of_each_block(void **state)
{
    struct test *test = *state;
    struct ledger_block facts = {.id = {{5}}, .height = 5};
    ledger_store_block(test->ledger, ledger_add(test->ledger, &facts));
    facts = (struct ledger_block){.id = {{6}}, .height = 6, .link_height = 1};
    ledger_store_block(test->ledger, ledger_add(test->ledger, &facts));
    ledger_store_block(test->ledger, add_share_without_outputs(test, 7));
    ledger_store_block(test->ledger, add_find(test, 1));
    add_find(test, 2)->state = BLOCK_ORPHANED;
    add_find(test, 3)->state = BLOCK_IN_CHAIN;
    struct ledger_block *const *found = ledger_found(test->ledger, COIN_AUX).items;
    for (size_t i = 0; i < 3; i++)
        ledger_save_fate(test->ledger, found[i]);
    // A crash can come between the state of a block and that of its find.
    struct ledger_block *ahead = add_find(test, 4);
    ahead->state = BLOCK_ORPHANED;
    ledger_store_block(test->ledger, ahead);
    add_solo(test, COIN_OWN, 9);
    reopen(test);
    assert_int_equal(ledger_found(test->ledger, COIN_OWN).items[0]->time, 99);
    struct ledger_block *const *own = ledger_blocks(test->ledger, COIN_OWN).items;
    struct ledger_block *const *aux = ledger_blocks(test->ledger, COIN_AUX).items;
    assert_true(hash_is_zero(&own[0]->share) && own[1]->share.bytes[0] == 6);
    assert_true(aux[0]->state == BLOCK_PENDING && aux[1]->state == BLOCK_ORPHANED);
    assert_true(aux[2]->state == BLOCK_IN_CHAIN && aux[3]->state == BLOCK_ORPHANED);
    assert_true(aux[4]->share.bytes[0] == 2 && aux[0]->outputs == NULL);
}

static void find_in_the_chain_without_outputs_is_a_gap_also_after_a_restart(void **state)
{
    struct test *test = *state;
    struct hash256 prev = {{1}};
    add_find(test, 1);
    answer_at(test, 2);
    scan(test, 0, &prev);
    reopen(test);
    answer_at(test, 2);
    assert_int_equal(count_stated_gaps(test), 0); // its share may still bring them
    reopen(test);
    add_share_without_outputs(test, 1);
    assert_int_equal(count_stated_gaps(test), 1);
}

static void find_that_is_mature_only_by_its_own_record_waits_for_the_daemon(void **state)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(1)};
    struct ledger_block block = {.id = {{1}}, .height = 1, .payout_script = output.script};
    struct ledger_block *found = ledger_add_found(test->ledger, &block);
    found->state = BLOCK_MATURE;
    ledger_save_fate(test->ledger, found);
    block.outputs = &output;
    put_released_block(test, &block);
    reopen(test);
    assert_int_equal(count_payments(test, COIN_OWN), 0);
}

static void bytes_belong_only_to_the_find_with_their_number(void **state)
{
    struct test *test = *state;
    uint8_t key[10] = {0x80, [7] = 1}, small[2];
    struct buffer out;
    struct ledger_block *block = add_find(test, 1);
    ledger_keep_bytes(test->ledger, block, "block", 5);
    buffer_init_fixed(&out, small, sizeof(small));
    assert_int_equal(ledger_read_bytes(test->ledger, block, &out), FOUND_NO);
    ledger_drop_bytes(test->ledger, block);
    uint64_t written = store_durable(test->node.store);
    ledger_drop_bytes(test->ledger, block);
    assert_int_equal(store_durable(test->node.store), written);
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){key, 10}, RECORD_NO_KEY);
    key[7] = 2;
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){key, 9}, RECORD_NO_KEY);
    key[0] = 0; // of the coin that has no find
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){key, 9}, RECORD_NO_KEY);
    reopen(test);
    assert_false(ledger_found(test->ledger, COIN_AUX).items[0]->find.is_kept);
}

static void old_find_stays_without_its_outputs_and_an_old_orphan_goes(void **state)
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
    assert_true(found->outputs == NULL && !ledger_is_pool_block(found));
}

static void own_coin_keeps_more_blocks_than_the_auxiliary_one(void **state)
{
    struct test *test = *state;
    for (int64_t height = 1; height <= LEDGER_OWN_MAX + 1; height++) {
        struct ledger_block *block = ledger_add(
            test->ledger, &(struct ledger_block){.id = id_at(test, height), .height = height});
        block->state = BLOCK_MATURE;
        ledger_store_block(test->ledger, block);
    }
    while (ledger_follow(test->ledger)) {
    }
    assert_int_equal(ledger_blocks(test->ledger, COIN_OWN).count, LEDGER_OWN_MAX);
}

static void claim_that_came_first_goes_first_and_finds_are_no_claims(void **state)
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
        assert_int_equal(ledger_find(test->ledger, COIN_AUX, &first) == NULL, height == 503);
    }
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).items[0]->height, 1);
}

static void pair_is_saved_once_and_ends_the_mark_of_missing_pairs(void **state)
{
    struct test *test = *state;
    struct store *store = test->node.store;
    const struct payee pair = {maker_script(1), maker_aux_script(1)};
    struct hanging_store hanging;
    int64_t until_s;
    add(test, 1, id_at(test, 1));
    ask(test, COIN_AUX, 1);
    reopen(test); // without a scan in the store, as after an earlier release
    answer_at(test, 1);
    assert_int_equal(payments_read_unpaired(store, &until_s), FOUND_YES);
    ledger_add_pair(test->ledger, &(struct payee){.payout = pair.payout});
    hanging_store_hang(&hanging, store);
    ledger_follow(test->ledger);
    hanging_store_respond(&hanging, store);
    assert_int_equal(hanging.reads, 0);
    ledger_add_pair(test->ledger, &pair);
    uint64_t written = store_durable(store);
    ledger_add_pair(test->ledger, &pair);
    assert_int_equal(store_durable(store), written);
    answer_at(test, 1);
    scan(test, 0, &(struct hash256){{1}});
    reopen(test);
    assert_int_equal(payments_read_unpaired(store, &until_s), FOUND_NO);
}

static void last_time_is_that_of_the_newer_chain(void **state)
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

static void ledger_is_complete_up_to_scan_and_tip_once_shares_and_outage_are_read(void **state)
{
    struct test *test = *state;
    struct hash256 prev = {{1}};
    int64_t height;
    ask(test, COIN_AUX, 50000);
    assert_false(ledger_scan_height(test->ledger, COIN_AUX, &height) ||
                 ledger_unread_height(test->ledger, COIN_AUX, &height));
    answer_at(test, 50000);
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), -1);
    scan(test, 0, &prev);
    reopen(test);
    ask(test, COIN_AUX, 49800);
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), -1);
    answer_at(test, 49800);
    assert_int_equal(ledger_complete_height(test->ledger, COIN_AUX), 49800);
    answer_at(test, 50000);
    ledger_set_tip(test->ledger, COIN_AUX, NULL);
    assert_false(ledger_scan_height(test->ledger, COIN_AUX, &height) ||
                 ledger_unread_height(test->ledger, COIN_AUX, &height));
}

static void start_completes_the_payments_of_mature_finds_and_then_writes_nothing(void **state)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(1)};
    struct ledger_block *finds[] = {
        add_solo(test, COIN_OWN, 1),
        ledger_add_found(test->ledger, &(struct ledger_block){.id = id_at(test, 2),
                                                              .height = 2,
                                                              .payout_script = output.script,
                                                              .outputs = &output,
                                                              .outputs_count = 1})};
    finds[0]->state = finds[1]->state = BLOCK_MATURE;
    ledger_store_block(test->ledger, finds[1]);
    assert_true(ledger_is_pool_block(finds[1]));
    for (size_t i = 0; i < 2; i++)
        ledger_save_fate(test->ledger, finds[i]);
    reopen(test);
    assert_int_equal(count_payments(test, COIN_OWN), 2);
    uint64_t written = store_durable(test->node.store);
    reopen(test);
    answer_about(test, COIN_OWN, 120);
    assert_int_equal(store_durable(test->node.store), written);
}

static void block_of_a_third_branch_hides_no_mature_orphan_below_it(void **state)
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

static void mature_block_stays_mature_while_its_payments_are_late(void **state)
{
    struct test *test = *state;
    struct hanging_store hanging;
    complete_mature_block_late(test);
    hanging_store_hang(&hanging, test->node.store);
    ask(test, COIN_AUX, 1001);
    hanging_store_respond(&hanging, test->node.store);
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).items[0]->state, BLOCK_MATURE);
}

static void count_check(void *count, struct ledger_block *block, enum block_state before,
                        bool is_above_chain)
{
    (void)block;
    (void)before;
    (void)is_above_chain;
    ++*(size_t *)count;
}

static void answer_judges_only_its_height_and_reports_only_finds(void **state)
{
    struct test *test = *state;
    struct watch_question questions[2];
    size_t checks = 0;
    const struct ledger_block *low = add_three_outputs(test, 1), *high = add_find(test, 2);
    ledger_set_tip(test->ledger, COIN_AUX, &(struct watch_tip){high->id, 2});
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, questions, 2), 2);
    ledger_receive(test->ledger, COIN_AUX,
                   &(struct ledger_answer){&questions[1], &low->id, count_check, &checks});
    assert_true(high->state == BLOCK_PENDING && checks == 0);
    answer_at(test, 0); // a block in the chain is asked about also above the tip
    assert_int_equal(test->questions, 1);
}

static void share_below_all_blocks_counts_unless_the_ledger_is_full_of_final_ones(void **state)
{
    struct test *test = *state;
    add(test, 9, id_at(test, 9));
    answer_at(test, 1000);
    struct hash256 share = mine_aux_block(test, 8);
    answer_at(test, 1000);
    assert_true(has_share(test, &share));
    ledger_set_tip(test->ledger, COIN_AUX, NULL);
    for (int64_t height = 7; height < 7 + LEDGER_AUX_MAX; height++)
        ledger_store_block(test->ledger, add_share_without_outputs(test, height));
    share = mine_aux_block(test, 6);
    ledger_follow(test->ledger);
    assert_true(has_share(test, &share));
}

static void each_coin_has_its_own_maturity(void **state)
{
    struct test *test = *state;
    static struct aux_chain slow;
    slow = *test->pool.aux_chain;
    slow.params.maturity = 240;
    port_node_close(&test->node);
    test->pool.aux_chain = &slow;
    port_node_open(&test->node, &test->pool, 1);
    reopen(test);
    assert_int_equal(ledger_maturity(test->ledger, COIN_AUX), 240);
    assert_int_equal(ledger_maturity(test->ledger, COIN_OWN), test->pool.chain->maturity);
}

// Returns the size of the record.
static size_t encode_find(enum coin coin, bool is_solo, enum block_state state, uint8_t bytes[200])
{
    struct ledger_block block = {
        .coin = coin, .is_solo = is_solo, .state = state, .payout_script = maker_script(1)};
    struct buffer value;
    buffer_init_fixed(&value, bytes, 200);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    ledger_find_fields(&codec, &block);
    return value.size;
}

// The record of the own coin ends with 8 bytes of confirmations and an empty reason.
static void find_has_the_bytes_that_earlier_releases_read(void **state)
{
    struct test *test = *state;
    uint8_t bytes[200];
    const size_t size = encode_find(COIN_OWN, true, BLOCK_ORPHANED, bytes);
    assert_true(bytes[0] == 1 && bytes[size - 9] == 0xff);
    assert_true(encode_find(COIN_AUX, false, BLOCK_MATURE, bytes) == size + 32 && bytes[0] == 2);
    assert_int_equal(encode_find(COIN_AUX, true, BLOCK_MATURE, bytes), size + 33);
    assert_true(encode_find(COIN_OWN, false, BLOCK_MATURE, bytes) == size && bytes[size - 9] == 1);
    bytes[size - 9] = 0; // only a block in the chain is pending without confirmations
    uint8_t key[10] = {[7] = 1};
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){key, 8},
               (struct bytes_view){bytes, size});
    record_put(test->node.store, RECORD_FIND, (struct bytes_view){key, 10},
               (struct bytes_view){bytes, size});
    reopen(test);
    struct ledger_list found = ledger_found(test->ledger, COIN_OWN);
    assert_true(found.count == 1 && found.items[0]->state == BLOCK_MATURE);
}

int main(void)
{
#define LEDGER_TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        LEDGER_TEST(many_blocks_cost_no_more_memory_or_questions),
        LEDGER_TEST(invented_blocks_displace_no_real_one),
        LEDGER_TEST(mature_blocks_leave_with_a_reorganisation_during_an_outage),
        LEDGER_TEST(answer_about_an_earlier_tip_is_asked_again),
        LEDGER_TEST(times_of_unread_blocks_are_gaps),
        cmocka_unit_test(many_gaps_are_joined_and_still_cover_all),
        LEDGER_TEST(released_blocks_get_their_state_from_their_payments),
        LEDGER_TEST(slow_disk_neither_changes_nor_loses_a_payment),
        LEDGER_TEST(late_read_leaves_mature_blocks_mature),
        LEDGER_TEST(mature_finds_of_the_first_release_are_paid_out),
        cmocka_unit_test(crash_while_a_mature_block_is_paid_loses_no_payment),
        cmocka_unit_test(crash_while_an_orphan_loses_its_payments_leaves_none),
        cmocka_unit_test(block_that_is_orphaned_after_a_crash_keeps_no_part_of_its_payments),
        cmocka_unit_test(orphan_that_returns_after_a_crash_gets_all_its_payments),
        LEDGER_TEST(late_removal_of_payments_is_repeated_without_a_daemon),
        LEDGER_TEST(block_is_not_mature_before_its_late_payments_are_saved),
        LEDGER_TEST(block_with_payments_is_in_the_chain_before_the_daemon_answers),
        LEDGER_TEST(answer_does_not_judge_a_block_that_came_after_the_question),
        LEDGER_TEST(answer_about_a_block_that_has_left_the_ledger_is_ignored),
        LEDGER_TEST(one_request_has_few_blocks_to_pay_and_the_ledger_is_complete_after_all),
        LEDGER_TEST(settled_orphan_costs_no_question_until_a_restart),
        LEDGER_TEST(block_that_is_not_final_stays_beyond_the_limit),
        LEDGER_TEST(block_without_outputs_is_a_gap_once_the_scan_has_passed_it),
        LEDGER_TEST(mature_find_whose_outputs_are_gone_is_no_gap_after_a_restart),
        LEDGER_TEST(find_keeps_its_number_and_its_own_share),
        LEDGER_TEST(cut_records_are_skipped_whole),
        LEDGER_TEST(block_that_was_dropped_without_a_daemon_returns_with_one),
        LEDGER_TEST(share_below_the_oldest_block_of_a_full_ledger_adds_none),
        LEDGER_TEST(mature_block_of_the_new_branch_hides_none_of_the_old_one),
        LEDGER_TEST(late_payments_of_a_mature_block_are_saved_at_the_next_start),
        LEDGER_TEST(mature_block_stays_beyond_the_limit_until_its_late_payments_are_saved),
        LEDGER_TEST(stop_during_the_check_of_a_deep_reorganisation_hides_no_orphan),
        LEDGER_TEST(mature_block_stays_mature_while_the_chain_is_shorter),
        LEDGER_TEST(only_a_new_tip_or_a_new_daemon_brings_new_questions),
        LEDGER_TEST(blocks_that_are_paid_already_fit_into_one_request),
        LEDGER_TEST(missing_answer_settles_no_block),
        LEDGER_TEST(daemon_without_a_block_at_the_height_takes_no_payment_away),
        LEDGER_TEST(mature_block_stays_in_doubt_until_the_daemon_names_a_block_at_its_height),
        LEDGER_TEST(block_above_the_tip_is_asked_about_only_if_it_can_be_submitted_again),
        LEDGER_TEST(refused_find_becomes_an_orphan_only_if_it_was_in_the_chain),
        LEDGER_TEST(claim_is_unseen_after_the_daemon_has_lacked_it_at_three_tips),
        LEDGER_TEST(record_keeps_what_it_has_and_saves_each_fact_that_it_lacked),
        LEDGER_TEST(repeated_checks_and_facts_write_nothing),
        LEDGER_TEST(block_that_has_payments_keeps_their_time_and_its_own_state),
        LEDGER_TEST(block_is_not_paid_before_its_missing_txid_is_listed),
        LEDGER_TEST(solo_block_pays_the_address_of_its_coin_and_is_no_block_of_the_pool),
        LEDGER_TEST(restart_keeps_the_state_and_the_share_of_each_block),
        LEDGER_TEST(find_in_the_chain_without_outputs_is_a_gap_also_after_a_restart),
        LEDGER_TEST(find_that_is_mature_only_by_its_own_record_waits_for_the_daemon),
        LEDGER_TEST(bytes_belong_only_to_the_find_with_their_number),
        LEDGER_TEST(old_find_stays_without_its_outputs_and_an_old_orphan_goes),
        LEDGER_TEST(own_coin_keeps_more_blocks_than_the_auxiliary_one),
        LEDGER_TEST(claim_that_came_first_goes_first_and_finds_are_no_claims),
        LEDGER_TEST(pair_is_saved_once_and_ends_the_mark_of_missing_pairs),
        LEDGER_TEST(last_time_is_that_of_the_newer_chain),
        LEDGER_TEST(ledger_is_complete_up_to_scan_and_tip_once_shares_and_outage_are_read),
        LEDGER_TEST(start_completes_the_payments_of_mature_finds_and_then_writes_nothing),
        LEDGER_TEST(block_of_a_third_branch_hides_no_mature_orphan_below_it),
        LEDGER_TEST(mature_block_stays_mature_while_its_payments_are_late),
        LEDGER_TEST(answer_judges_only_its_height_and_reports_only_finds),
        LEDGER_TEST(share_below_all_blocks_counts_unless_the_ledger_is_full_of_final_ones),
        LEDGER_TEST(each_coin_has_its_own_maturity),
        LEDGER_TEST(find_has_the_bytes_that_earlier_releases_read),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
