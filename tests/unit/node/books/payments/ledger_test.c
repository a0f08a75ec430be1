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
        add(test, 2, id_at(test, 2)); // the highest mature block is checked in any case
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
    add(test, 2, id_at(test, 2)); // the highest mature block is checked in any case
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
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
