// Which blocks the ledger wants from a daemon whose chain is a table, and the gaps that it states
// meanwhile. tests/world/scenes/payments/gaps_test.c has whole nodes.
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/late_read.h"
#include "tests/unit/node/books/payments/ledger_scan_fixture.h"

#define NEWEST_BLOCKS 120

static void assert_all_read(const struct test *test, int64_t low, int64_t high)
{
    for (int64_t height = low; height <= high; height++)
        assert_true(test->is_read[height]);
    assert_int_equal(count_gaps(test, GAP_NO_BLOCKS, nullptr), 0);
    assert_int_equal(count_gaps(test, GAP_NO_DAEMON, nullptr), 0);
}

UNIT_TEST(newest_blocks_come_first_and_restarts_lose_no_range, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, 50);
    supply_all(test);
    restart(test, 2050);
    assert_int_equal(supply(test), 2050 - NEWEST_BLOCKS + 1);
    while (supply(test) != 2050) {
    }
    assert_int_equal(supply(test), 2050 - NEWEST_BLOCKS);
    while (supply(test) != 1501) {
    }
    assert_gap(test, GAP_NO_DAEMON, 50, 1501);
    restart(test, 4050);
    assert_int_equal(count_gaps(test, GAP_NO_DAEMON, nullptr), 2);
    restart(test, 4050);
    assert_int_equal(supply_all(test), 2000 + 1450);
    assert_all_read(test, 1, 4050);
}

UNIT_TEST(reorganisation_below_an_unread_range_is_read_again, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, 50);
    supply_all(test);
    test->fork = 47;
    make_chain(test);
    memset(&test->is_read[48], 0, 3);
    restart(test, 2050);
    supply_all(test);
    assert_all_read(test, 1, 2050);
}

UNIT_TEST(scan_steps_back_over_blocks_that_a_reorganisation_has_replaced, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, 50);
    supply_all(test);
    test->fork = 47;
    make_chain(test);
    memset(&test->is_read[48], 0, 3);
    set_tip(test, 51);
    supply_all(test);
    assert_all_read(test, 1, 51);
}

// The daemon has the blocks of another chain, of which the scan reads some.
static void report_high_tip(struct test *test)
{
    test->fork = 1;
    make_chain(test);
    restart(test, BLOCKS);
    for (int i = 0; i < 2 * NEWEST_BLOCKS; i++)
        supply(test);
    test->fork = 0;
    make_chain(test);
    memset(test->is_read, 0, sizeof(test->is_read));
}

UNIT_TEST(scan_returns_from_a_tip_that_was_far_too_high, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, 1000);
    supply_all(test);
    report_high_tip(test);
    set_tip(test, 1010);
    assert_int_equal(supply_all(test), SCAN_MARKS);
    restart(test, 1020);
    supply_all(test);
    assert_all_read(test, 1001, 1020);
}

UNIT_TEST(blocks_found_while_the_tip_was_far_too_high_are_read, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, 1000);
    supply_all(test);
    report_high_tip(test);
    set_tip(test, 2000);
    supply_all(test);
    assert_all_read(test, 1001, 2000);
}

UNIT_TEST(first_start_with_a_tip_that_was_far_too_high_is_repeated, set_up, tear_down)
{
    struct test *test = *state;
    report_high_tip(test);
    set_tip(test, 1000);
    supply_all(test);
    assert_all_read(test, 1, 1000);
    assert_int_equal(count_gaps(test, GAP_JOINED_LATER, nullptr), 0);
}

UNIT_TEST(orphan_of_a_tip_that_was_far_too_high_is_checked_again, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, 1000);
    const struct ledger_block *block = ledger_add(
        test->ledger, &(struct ledger_block){.coin = COIN_AUX, .id = test->ids[50], .height = 50});
    test->ids[50].bytes[0] ^= 1;
    set_tip(test, BLOCKS);
    answer_questions(test);
    assert_int_equal(block->state, BLOCK_ORPHANED);
    test->ids[50].bytes[0] ^= 1;
    set_tip(test, 1000);
    answer_questions(test);
    assert_int_equal(block->state, BLOCK_MATURE);
}

UNIT_TEST(daemon_that_lacks_some_blocks_does_not_move_the_scan, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, 1000);
    supply_all(test);
    set_tip(test, 900);
    set_tip(test, 1001);
    assert_int_equal(supply_all(test), 1);
}

UNIT_TEST(gap_of_a_pruned_daemon_closes_and_a_first_start_reads_a_week, set_up, tear_down)
{
    struct test *test = *state;
    test->pruned_below = BLOCKS - 300;
    restart(test, BLOCKS);
    assert_int_equal(supply_all(test), 301 + 3);
    assert_gap(test, GAP_NO_BLOCKS, 0, BLOCKS - 300);
    ledger_retry(test->ledger, COIN_AUX);
    assert_int_equal(supply_all(test), 3);
    test->pruned_below = 0;
    restart(test, BLOCKS);
    supply_all(test);
    assert_all_read(test, BLOCKS - WEEK_BLOCKS + 1, BLOCKS);
    assert_gap(test, GAP_JOINED_LATER, 0, BLOCKS - WEEK_BLOCKS + 1);
}

UNIT_TEST(first_daemon_of_a_borrower_is_read_from_a_week_before_its_first_block, set_up, tear_down)
{
    struct test *test = *state;
    const int64_t first = BLOCKS - 1440;
    test->clock_s = time_at(test, first);
    test->ledger = ledger_new(&test->node.env, test->node.chain, test->node.store, test->clock_s);
    ledger_add(test->ledger,
               &(struct ledger_block){
                   .coin = COIN_AUX, .id = test->ids[first], .height = first, .link_height = 1});
    test->clock_s = time_at(test, BLOCKS);
    restart(test, BLOCKS);
    supply_all(test);
    assert_all_read(test, first - WEEK_BLOCKS + 1, BLOCKS);
    assert_gap(test, GAP_JOINED_LATER, 0, first - WEEK_BLOCKS + 1);
}

UNIT_TEST(damaged_block_does_not_hide_older_ones, set_up, tear_down)
{
    struct test *test = *state;
    test->damaged = 950;
    restart(test, 2000);
    supply_all(test);
    assert_true(test->is_read[1]);
    assert_gap(test, GAP_NO_BLOCKS, 949, 951);
    test->damaged = 0;
    ledger_retry(test->ledger, COIN_AUX);
    assert_int_equal(supply_all(test), 1);
    assert_all_read(test, 1, 2000);
}

UNIT_TEST(many_refused_blocks_are_all_read_later, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, 1);
    for (int64_t height = 2; height < 200; height += 2) {
        test->damaged = height;
        set_tip(test, height + 1);
        supply_all(test);
    }
    test->damaged = 0;
    restart(test, 199);
    supply_all(test);
    assert_all_read(test, 1, 199);
}

// The bytes that 5206a2ce writes for its backlog of solo blocks. Height 0: it has none.
static void put_released_backlog(const struct test *test, int64_t height)
{
    uint8_t bytes[1 + 3 * 8];
    struct buffer value = buffer_init_fixed(bytes, sizeof(bytes));
    write_u8(&value, 1);
    write_u64(&value, (uint64_t)height);
    write_u64(&value, time_at(test, 0));
    write_u64(&value, time_at(test, height + 1));
    record_put(test->node.store, RECORD_SCAN, (struct bytes_view){(const uint8_t *)"\1", 2},
               (struct bytes_view){bytes, sizeof(bytes)});
}

// The bytes that b0f5d6d9 writes for its scan. The backlog has tests of its own.
static void put_released_scan(const struct test *test, int64_t height, int64_t last_read)
{
    uint8_t bytes[19 + 4 * 256] = {};
    struct buffer value = buffer_init_fixed(bytes, sizeof(bytes));
    write_u8(&value, 1);
    write_u64(&value, (uint64_t)height);
    write_u64(&value, time_at(test, last_read));
    write_u8(&value, last_read < height); // has_skipped
    write_u8(&value, GAP_NO_BLOCKS);
    put_released_backlog(test, 0);
    record_put(test->node.store, RECORD_SCAN, (struct bytes_view){(const uint8_t *)"\1", 1},
               (struct bytes_view){bytes, sizeof(bytes)});
}

static void put_released_gap(const struct test *test, enum gap_cause cause, int64_t since,
                             int64_t until)
{
    struct gaps gaps = {{{cause, time_at(test, since), time_at(test, until)}}, 1};
    uint8_t bytes[64];
    struct buffer value = buffer_init_fixed(bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    gaps_fields(&codec, &gaps);
    record_put(test->node.store, RECORD_GAPS, (struct bytes_view){(const uint8_t *)"\1", 1},
               (struct bytes_view){value.data, value.size});
}

UNIT_TEST(released_gaps_are_found_by_their_times, set_up, tear_down)
{
    struct test *test = *state;
    struct gaps gaps;
    put_released_gap(test, GAP_NO_BLOCKS, 1000, 1101);
    put_released_scan(test, BLOCKS - 1, BLOCKS - 11);
    assert_int_equal(ledger_read_gaps(test->node.store, COIN_AUX, 0, test->clock_s, &gaps),
                     FOUND_YES);
    assert_int_equal(gaps.count, 2);
    test->pruned_below = 9000;
    restart(test, BLOCKS);
    supply_all(test);
    assert_gap(test, GAP_NO_BLOCKS, 1000, 1101);
    ledger_retry(test->ledger, COIN_AUX);
    assert_int_equal(supply_all(test), 3);
    test->pruned_below = 0;
    restart(test, BLOCKS);
    assert_in_range(supply_all(test), 100, 500);
    assert_all_read(test, 1001, 1100);
    assert_all_read(test, BLOCKS - 10, BLOCKS);
}

UNIT_TEST(released_gap_of_a_first_start_closes_for_a_week, set_up, tear_down)
{
    struct test *test = *state;
    put_released_gap(test, GAP_NO_BLOCKS, 0, BLOCKS - 300);
    put_released_scan(test, BLOCKS, BLOCKS);
    restart(test, BLOCKS);
    supply_all(test);
    assert_all_read(test, BLOCKS - WEEK_BLOCKS, BLOCKS - 301);
    assert_false(test->is_read[4000]);
    assert_int_equal(count_gaps(test, GAP_JOINED_LATER, nullptr), 1);
}

// Earlier releases saved no transaction id.
static void put_released_payments(const struct test *test, int64_t count)
{
    struct coinbase_output outputs[] = {{1000, maker_aux_script(3)}, {5, maker_aux_script(2)}};
    for (int64_t height = 1; height <= count; height++)
        assert_true(payments_set(test->node.store,
                                 &(struct ledger_block){.coin = COIN_AUX,
                                                        .id = test->ids[height],
                                                        .height = height,
                                                        .time = 77,
                                                        .outputs = outputs,
                                                        .outputs_count = 2},
                                 true));
    put_released_scan(test, BLOCKS, BLOCKS);
}

static void assert_txids_from(const struct test *test, int64_t lowest)
{
    const struct script script = maker_aux_script(2);
    struct payment_list list;
    assert_int_equal(payments_read(test->node.store, COIN_AUX, &script, &list), FOUND_YES);
    for (size_t i = 0; i < list.count; i++) {
        const struct payment *payment = &list.items[i];
        struct hash256 txid =
            payment->height < lowest ? (struct hash256){} : block_at(test, payment->height).txid;
        assert_memory_equal(&payment->txid, &txid, sizeof(txid));
        assert_int_equal(payment->time, 77);
    }
    free(list.items);
}

UNIT_TEST(released_payments_get_their_transaction_ids_newest_first, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    put_released_payments(test, 1200);
    test->pruned_below = 600;
    restart(test, BLOCKS);
    store_end_start(test->node.store);
    hanging_store_delay(&hanging, test->node.store, 3);
    assert_int_equal(supply(test), 1200);
    assert_int_equal(supply_all(test), 600 + 3);
    hanging_store_respond(&hanging, test->node.store);
    assert_txids_from(test, 600);
    test->pruned_below = 0;
    ledger_retry(test->ledger, COIN_AUX);
    assert_int_equal(supply_all(test), 599);
    assert_txids_from(test, 1);
    restart(test, BLOCKS);
    assert_int_equal(supply_all(test), 0);
}

// A tax file reads no payments for days on which no block is listed.
UNIT_TEST(daemon_on_another_branch_hides_no_payment, set_up, tear_down)
{
    struct test *test = *state;
    put_released_payments(test, 5);
    test->fork = -1;
    make_chain(test);
    restart(test, BLOCKS);
    supply_all(test);
    assert_int_equal(coinbases_may_have_time(test->node.store, COIN_AUX, 77, 78), FOUND_YES);
    test->fork = 0;
    make_chain(test);
    restart(test, BLOCKS);
    supply_all(test);
    assert_txids_from(test, 1);
}

// An earlier release has run on the store after this one, and has saved two mature blocks.
UNIT_TEST(blocks_saved_after_the_search_are_listed_too, set_up, tear_down)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(2)};
    put_released_scan(test, BLOCKS, BLOCKS);
    restart(test, BLOCKS);
    supply_all(test);
    for (int64_t height = 1; height <= 2; height++) {
        struct ledger_block *block =
            ledger_add(test->ledger, &(struct ledger_block){.coin = COIN_AUX,
                                                            .id = test->ids[height],
                                                            .height = height,
                                                            .time = 77,
                                                            .outputs = &output,
                                                            .outputs_count = 1});
        block->state = BLOCK_MATURE;
        ledger_store_block(test->ledger, block);
        assert_true(payments_set(test->node.store, block, true));
    }
    restart(test, BLOCKS);
    assert_int_equal(coinbases_may_have_time(test->node.store, COIN_AUX, 77, 78), FOUND_YES);
    supply_all(test);
    assert_txids_from(test, 1);
}

UNIT_TEST(rare_payments_have_their_transaction_ids, set_up, tear_down)
{
    struct test *test = *state;
    for (int64_t height = 1; height <= 1200; height++) {
        struct coinbase_output output = {1000, maker_aux_script(height % 400 == 1 ? 2 : 1)};
        const struct ledger_block block = {.coin = COIN_AUX,
                                           .id = test->ids[height],
                                           .txid = block_at(test, height).txid,
                                           .height = height,
                                           .time = 77,
                                           .outputs = &output,
                                           .outputs_count = 1};
        assert_true(payments_set(test->node.store, &block, true));
    }
    assert_txids_from(test, 1);
}

UNIT_TEST(solo_payment_has_the_time_of_its_header_also_after_a_restart, set_up, tear_down)
{
    struct test *test = *state;
    const struct script script = maker_aux_script(2);
    struct chain_query_question question;
    restart(test, 4);
    ledger_add_found(test->ledger,
                     &(struct ledger_block){.coin = COIN_AUX,
                                            .id = test->ids[5],
                                            .txid = block_at(test, 5).txid,
                                            .height = 5,
                                            .time = 77,
                                            .is_solo = true,
                                            .value_sats = 1000,
                                            .payout_script = maker_script(1),
                                            .find = {.found_at = 99, .aux_script = script}});
    assert_int_equal(ledger_find(test->ledger, COIN_AUX, &test->ids[5])->time, 77);
    restart(test, 5);
    assert_int_equal(ledger_questions(test->ledger, COIN_AUX, &question, 1), 1);
    ledger_receive(test->ledger, COIN_AUX,
                   &(struct ledger_answer){&question, &test->ids[5], nullptr, nullptr});
    assert_txids_from(test, 1);
}

UNIT_TEST(late_read_does_not_hide_a_block_that_has_payments, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    put_released_payments(test, 100);
    put_released_scan(test, 99, 99);
    restart(test, 100);
    const struct made_block made = block_at(test, 100);
    hanging_store_hang(&hanging, test->node.store);
    ledger_scan_block(test->ledger, COIN_AUX, made.bytes, made.size);
    hanging_store_respond(&hanging, test->node.store);
    ledger_follow(test->ledger);
    assert_int_equal(supply(test), 100);
    assert_int_equal(ledger_find(test->ledger, COIN_AUX, &test->ids[100])->time, 77);
}

static struct coin_book *book_of(const struct test *test)
{
    return &test->ledger->books[COIN_AUX];
}

// The node has read the chain up to this tip, except for one block; 0: none.
static void read_except(struct test *test, int64_t tip, int64_t damaged)
{
    test->damaged = damaged;
    restart(test, tip);
    assert_int_equal(supply_all(test), tip);
    test->damaged = 0;
}

UNIT_TEST(scan_skips_after_a_day_and_returns_after_256_blocks, set_up, tear_down)
{
    struct test *test = *state;
    read_except(test, 300, 0);
    set_tip(test, 300 - SCAN_MARKS);
    set_tip(test, 300 + 1440);
    assert_int_equal(supply(test), 301);
    set_tip(test, 300 - SCAN_MARKS);
    assert_int_equal(supply(test), 1);
}

UNIT_TEST(daemon_below_the_beginning_of_the_pool_is_not_scanned, set_up, tear_down)
{
    struct test *test = *state;
    int64_t height;
    port_node_close(&test->node);
    test->pool.anchor_height = 20160;
    port_node_open(&test->node, &test->pool, 1);
    restart(test, 1);
    assert_int_equal(supply(test), 1);
    uint64_t written = store_durable(test->node.store);
    ledger_set_tip(test->ledger, COIN_OWN, &(struct chain_query_tip){.id = {{1}}, .height = 1});
    ledger_set_tip(test->ledger, COIN_OWN, &(struct chain_query_tip){.id = {{2}}, .height = 2});
    assert_false(ledger_scan_height(test->ledger, COIN_OWN, &height));
    assert_true(height == 20161 && store_durable(test->node.store) == written);
    test->ledger->books[COIN_OWN].scan.height = 21000;
    ledger_set_tip(test->ledger, COIN_OWN, &(struct chain_query_tip){.id = {{3}}, .height = 1000});
    assert_false(ledger_scan_height(test->ledger, COIN_OWN, &height));
    assert_int_equal(height, 20161);
}

UNIT_TEST(refused_block_costs_only_its_own_mark, set_up, tear_down)
{
    struct test *test = *state;
    read_except(test, 302, 301);
    assert_true(book_of(test)->scan.marks[300 % SCAN_MARKS] != 0);
}

UNIT_TEST(block_that_was_read_late_lets_the_scan_step_back_over_it, set_up, tear_down)
{
    struct test *test = *state;
    read_except(test, 50, 50);
    ledger_retry(test->ledger, COIN_AUX);
    supply_all(test);
    test->fork = 47;
    make_chain(test);
    memset(&test->is_read[48], 0, 3);
    restart(test, 51);
    supply_all(test);
    assert_all_read(test, 1, 51);
}

// The mark in the place of block 50, after that block was read for an unread range.
static uint32_t mark_after_reading(struct test *test, int64_t scan_height, uint32_t mark)
{
    struct coin_book *book = book_of(test);
    const struct made_block made = block_at(test, 50);
    book->unread = (struct unread){{{.low = 40, .high = 50}}, 1};
    book->scan.height = scan_height;
    book->scan.marks[50] = mark;
    ledger_unread_block(test->ledger, COIN_AUX, made.bytes, made.size);
    return book->scan.marks[50];
}

UNIT_TEST(unread_block_takes_no_place_of_another_mark, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, 400);
    assert_int_equal(mark_after_reading(test, 60, 7), 7);
    assert_int_equal(mark_after_reading(test, 49, 0), 0);
    assert_int_equal(mark_after_reading(test, 50 + SCAN_MARKS, 0), 0);
    assert_int_not_equal(mark_after_reading(test, 49 + SCAN_MARKS, 0), 0);
}

UNIT_TEST(reorganisation_below_a_range_costs_256_blocks_more_once, set_up, tear_down)
{
    struct test *test = *state;
    read_except(test, 500, 0);
    test->fork = 497;
    make_chain(test);
    restart(test, 2000);
    assert_int_equal(supply_all(test), 1500 + SCAN_MARKS);
}

UNIT_TEST(range_ends_at_the_first_block_whatever_its_mark_and_needs_no_gap_there, set_up, tear_down)
{
    struct test *test = *state;
    read_except(test, 2, 1);
    book_of(test)->unread.items[0] = (struct unread_range){
        .low = 1, .high = 1, .mark = 3, .is_first = true, .since_s = time_at(test, 1)};
    supply_all(test);
    assert_int_equal(book_of(test)->unread.count + count_gaps(test, GAP_JOINED_LATER, nullptr), 0);
}

UNIT_TEST(range_that_cannot_be_split_stays_whole, set_up, tear_down)
{
    struct test *test = *state;
    read_except(test, 10, 0);
    book_of(test)->unread = (struct unread){
        {{.low = 1, .high = 5, .refusals = 1, .stop_s = time_at(test, 1000)}}, UNREAD_MAX};
    for (size_t i = 1; i < UNREAD_MAX; i++)
        book_of(test)->unread.items[i].refusals = REFUSALS_MAX;
    assert_int_equal(supply_all(test), 1);
    assert_int_equal(book_of(test)->unread.count, UNREAD_MAX);
}

UNIT_TEST(end_and_cause_of_a_range_survive_a_restart, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, 2000);
    supply(test);
    restart(test, 2000 - NEWEST_BLOCKS + 1);
    assert_gap(test, GAP_NO_DAEMON, 0, 2000 - NEWEST_BLOCKS + 1);
    assert_true(ledger_unread_block(test->ledger, COIN_AUX, nullptr, 0));
    assert_false(ledger_unread_block(test->ledger, COIN_AUX, nullptr, 0));
    restart(test, 2000);
    assert_int_equal(count_gaps(test, GAP_NO_BLOCKS, nullptr), 1);
}

UNIT_TEST(late_read_leaves_an_unread_block_unread, set_up, tear_down)
{
    struct test *test = *state;
    struct hanging_store hanging;
    read_except(test, 101, 100);
    ledger_retry(test->ledger, COIN_AUX);
    const struct made_block made = block_at(test, 100);
    hanging_store_hang(&hanging, test->node.store);
    ledger_unread_block(test->ledger, COIN_AUX, made.bytes, made.size);
    hanging_store_respond(&hanging, test->node.store);
    ledger_follow(test->ledger);
    assert_int_equal(supply(test), 100);
}

UNIT_TEST(released_gap_is_read_to_three_hours_before_it_and_no_other_block, set_up, tear_down)
{
    struct test *test = *state;
    put_released_gap(test, GAP_NO_BLOCKS, 1000, BLOCKS - 3000);
    put_released_scan(test, BLOCKS, BLOCKS);
    restart(test, BLOCKS);
    supply_all(test);
    assert_all_read(test, 1000 - 181, BLOCKS - 3000);
    assert_false(test->is_read[1000 - 182] || test->is_read[BLOCKS - 1]);
    put_released_gap(test, GAP_NO_BLOCKS, 0,
                     10); // of a first start that had less than a week to read
    restart(test, BLOCKS);
    supply_all(test);
    assert_int_equal(count_gaps(test, GAP_JOINED_LATER, nullptr), 0);
}

UNIT_TEST(released_gap_without_an_end_closes_for_the_week_before_the_newest_header, set_up,
          tear_down)
{
    struct test *test = *state;
    struct sharechain *chain = test->node.chain;
    uint8_t header[HEADER_SIZE];
    maker_header(chain, header_chain_best(sharechain_headers(chain)), time_at(test, BLOCKS), 1,
                 header);
    assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
    put_released_scan(test, BLOCKS, 0);
    restart(test, BLOCKS);
    supply_all(test);
    assert_all_read(test, BLOCKS - WEEK_BLOCKS, BLOCKS);
    assert_false(test->is_read[4000]);
}

// An earlier release stopped after it had chosen its first block, and before it had read that.
UNIT_TEST(skipped_beginning_is_a_gap_up_to_the_first_block_if_that_is_newer, set_up, tear_down)
{
    struct test *test = *state;
    for (int64_t until = 12; until >= 0; until -= 12) {
        restart(test, 20);
        book_of(test)->scan =
            (struct scan){10, time_at(test, until), true, .cause = GAP_JOINED_LATER};
        ledger_store_progress(test->ledger, book_of(test), PROGRESS_SCAN);
        test->clock_s = time_at(test, 5);
        restart(test, 20);
        assert_gap(test, GAP_JOINED_LATER, until, until > 5 ? until : 5);
        assert_int_equal(supply(test), 11);
        assert_int_equal(count_gaps(test, GAP_JOINED_LATER, nullptr), until == 0);
        assert_int_equal(book_of(test)->scan.until_s, time_at(test, until == 0 ? 11 : 12));
    }
    assert_gap(test, GAP_JOINED_LATER, 0, 11);
}

UNIT_TEST(time_away_is_a_gap_from_the_start_if_it_exceeds_two_hours, set_up, tear_down)
{
    struct test *test = *state;
    struct gaps gaps;
    struct hanging_store hanging;
    restart(test, 10); // the scan is at height 0, and has read nothing
    assert_gap(test, GAP_NO_DAEMON, 0, BLOCKS);
    ledger_gaps(test->ledger, COIN_OWN, test->clock_s, &gaps); // it has not begun
    assert_int_equal(gaps.count, 0);
    supply_all(test);
    for (int64_t minutes = 120; minutes <= 121; minutes++) {
        test->clock_s = time_at(test, 10 + minutes);
        restart(test, 12);
        assert_int_equal(count_gaps(test, GAP_NO_DAEMON, nullptr), minutes == 121);
    }
    assert_int_equal(ledger_read_gaps(test->node.store, COIN_AUX, 0, 0, &gaps), FOUND_NO);
    late_read_after(&hanging, test->node.store, 0);
    assert_int_equal(ledger_read_gaps(test->node.store, COIN_AUX, 0, 0, &gaps), FOUND_LATER);
    hanging_store_respond(&hanging, test->node.store);
}

// The height of the block that is wanted for its txid; 0: none.
static int64_t seek(const struct test *test)
{
    int64_t height;
    while (ledger_seek_txid(test->ledger, COIN_AUX)) {
    }
    return ledger_txid_height(test->ledger, COIN_AUX, &height) ? height : 0;
}

UNIT_TEST(txid_is_requested_from_a_daemon_that_has_the_height_until_it_refuses, set_up, tear_down)
{
    struct test *test = *state;
    put_released_payments(test, 5);
    restart(test, 4);
    assert_int_equal(seek(test), 0);
    set_tip(test, 5);
    assert_int_equal(seek(test), 5);
    ledger_set_tip(test->ledger, COIN_AUX, nullptr);
    assert_int_equal(seek(test), 0);
    set_tip(test, 5);
    const struct made_block other = block_at(test, 6); // as from a daemon on another branch
    ledger_txid_block(test->ledger, COIN_AUX, other.bytes, other.size);
    ledger_retry(test->ledger, COIN_AUX);
    for (int64_t height = 4; height >= 2; height--) {
        assert_int_equal(seek(test), height);
        ledger_txid_block(test->ledger, COIN_AUX, other.bytes, HEADER_SIZE);
    }
    assert_int_equal(seek(test), 0);
    assert_txids_from(test, 6);
}

UNIT_TEST(block_whose_txid_is_known_is_not_requested, set_up, tear_down)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(2)};
    struct ledger_block facts = {COIN_AUX, test->ids[5],       {{9}},
                                 5,        .outputs = &output, .outputs_count = 1};
    restart(test, 5);
    ledger_add(test->ledger, &facts);
    answer_questions(test);
    restart(test, 5);
    answer_questions(test);
    assert_int_equal(seek(test), 0);
}

UNIT_TEST(range_ends_with_a_block_that_is_hours_older_than_the_pool, set_up, tear_down)
{
    struct test *test = *state;
    uint8_t bytes[HEADER_SIZE];
    restart(test, 2000);
    header_encode(&(struct header){.time = test->pool.genesis_time - DISORDER_S - 1}, bytes);
    ledger_unread_block(test->ledger, COIN_AUX, bytes, sizeof(bytes));
    assert_int_equal(book_of(test)->unread.count, 0);
}

UNIT_TEST(start_migrates_nothing_without_a_released_gap, set_up, tear_down)
{
    struct test *test = *state;
    put_released_scan(test, 30, 30);
    uint64_t written = store_durable(test->node.store);
    restart(test, 30);
    restart(test, 30);
    assert_int_equal(store_durable(test->node.store), written);
}

// Confirms all blocks, and returns the number of payments to the solo miner.
static size_t count_solo_payments(struct test *test)
{
    const struct script aux = maker_aux_script(1);
    struct chain_query_question asked;
    struct payment_list list;
    while (ledger_questions(test->ledger, COIN_AUX, &asked, 1) == 1)
        ledger_receive(test->ledger, COIN_AUX,
                       &(struct ledger_answer){.question = &asked, .id = &test->ids[asked.height]});
    assert_int_not_equal(payments_read(test->node.store, COIN_AUX, &aux, &list), FOUND_LATER);
    free(list.items);
    return list.count;
}

// Returns the number of requests.
UNIT_TEST(blocks_that_a_release_has_scanned_are_searched_once_for_solo_blocks, set_up, tear_down)
{
    struct test *test = *state;
    const uint8_t key[] = {COIN_AUX, 0};
    struct gap gap;
    restart(test, 50);
    supply_all(test);
    restart(test, 50);
    assert_int_equal(supply_all(test), 0);
    // The scan has now passed two solo blocks, and its store has no backlog.
    record_remove(test->node.store, RECORD_SCAN, (struct bytes_view){key, sizeof(key)});
    test->solo_from = 19;
    test->solo_until = test->pruned_below = 20;
    make_chain(test);
    restart(test, 50);
    assert_int_equal(supply_all(test), 31 + REFUSALS_MAX);
    assert_int_equal(count_solo_payments(test), 1);
    restart(test, 50);
    assert_int_equal(supply_all(test), REFUSALS_MAX);
    assert_int_equal(count_gaps(test, GAP_NO_SOLO, &gap), 1);
    assert_true(gap.since_s == time_at(test, 0) && gap.until_s == time_at(test, 20));
    test->pruned_below = 0;
    ledger_retry(test->ledger, COIN_AUX);
    assert_int_equal(supply_all(test), 19);
    assert_int_equal(count_solo_payments(test), 2);
    restart(test, 50);
    assert_int_equal(supply_all(test) + count_gaps(test, GAP_NO_SOLO, nullptr), 0);
}

UNIT_TEST(backlog_that_a_release_has_begun_is_finished, set_up, tear_down)
{
    struct test *test = *state;
    put_released_scan(test, 1000, 1000);
    put_released_backlog(test, 300);
    restart(test, 1000);
    restart(test, 1000);
    assert_gap(test, GAP_NO_SOLO, 0, 301);
    assert_in_range(supply_all(test), 300, 500);
    assert_all_read(test, 1, 300);
    restart(test, 1000);
    assert_int_equal(supply_all(test) + count_gaps(test, GAP_NO_SOLO, nullptr), 0);
}

UNIT_TEST(solo_blocks_have_their_own_limit_and_keep_their_payments, set_up, tear_down)
{
    struct test *test = *state;
    struct coinbase_output output = {1000, maker_aux_script(2)};
    test->solo_from = 2;
    test->solo_until = LEDGER_SCANNED_MAX + 11;
    make_chain(test);
    restart(test, 1000);
    ledger_adopt(test->ledger, &(struct ledger_block){.coin = COIN_AUX,
                                                      .id = test->ids[1],
                                                      .height = 1,
                                                      .outputs = &output,
                                                      .outputs_count = 1});
    supply_all(test);
    count_solo_payments(test);
    restart(test, 1000);
    assert_int_equal(count_solo_payments(test), LEDGER_SCANNED_MAX + 10);
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).count, LEDGER_SCANNED_MAX + 1);
    assert_non_null(ledger_find(test->ledger, COIN_AUX, &test->ids[1]));
}

UNIT_TEST(gap_of_a_block_that_a_release_has_left_out_is_read_again, set_up, tear_down)
{
    struct test *test = *state;
    put_released_scan(test, BLOCKS, BLOCKS);
    put_released_gap(test, GAP_NO_SHARES, 200, 200);
    test->pruned_below = 1000;
    restart(test, BLOCKS);
    supply_all(test);
    assert_gap(test, GAP_NO_SHARES, 200, 200);
    test->pruned_below = 0;
    restart(test, BLOCKS);
    assert_in_range(supply_all(test), 1, 500);
    assert_int_equal(count_middle_payments(test), 2);
    assert_int_equal(count_gaps(test, GAP_NO_SHARES, nullptr), 0);
}

UNIT_TEST(new_tip_and_short_reorganisation_after_a_jump_cost_no_older_blocks, set_up, tear_down)
{
    struct test *test = *state;
    const int64_t first = 2050 - NEWEST_BLOCKS + 1;
    restart(test, 2050);
    set_tip(test, 2051);
    assert_int_equal(supply(test), first);
    test->fork = first - 1;
    make_chain(test);
    supply(test); // this uses up the only mark
    int64_t until_s = 0;
    assert_true(ledger_read_scanned(test->node.store, COIN_AUX, &until_s));
    assert_int_equal(until_s, time_at(test, first));
    assert_int_equal(supply(test), first);
}

UNIT_TEST(scan_stores_no_second_record_of_a_solo_find, set_up, tear_down)
{
    struct test *test = *state;
    test->solo_from = test->solo_until = 5;
    make_chain(test);
    restart(test, 5);
    ledger_add_found(
        test->ledger,
        &(struct ledger_block){.coin = COIN_AUX, .id = test->ids[5], .height = 5, .is_solo = true});
    supply_all(test);
    assert_int_equal(record_any(test->node.store, RECORD_AUX_BLOCK, RECORD_NO_KEY), FOUND_NO);
}

UNIT_TEST(gap_of_an_earlier_pool_waits_until_the_scan_has_caught_up, set_up, tear_down)
{
    struct test *test = *state;
    const struct gap gap = {GAP_DAMAGED, time_at(test, 0) - 600, time_at(test, 1005)};
    restart(test, 1000);
    supply_all(test);
    set_tip(test, 1010);
    struct coin_book *book = &test->ledger->books[COIN_AUX];
    ledger_add_gap(test->ledger, COIN_AUX, &gap);
    ledger_scan_reopen(test->ledger, book);
    assert_int_equal(book->unread.count, 0);
    for (int64_t height = 1001; height <= 1010; height++)
        assert_int_equal(supply(test), height);
    ledger_scan_reopen(test->ledger, book);
    assert_int_equal(book->gaps.count, 0);
    assert_int_equal(book->unread.count, 1);
}
