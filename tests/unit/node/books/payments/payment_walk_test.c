// Pages of the payments to many addresses: complete for each period, and cheap for a short one.
#include "node/books/payments/payment_walk.h"
#include <stdlib.h>
#include <string.h>
#include "node/books/payments/coinbases.h"
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/read_payments.h"
#include "tests/unit/node/books/payments/late_read.h"

#define DAY_S     86400
#define DAYS      200
#define ADDRESSES 120
#define BEGIN_S   1700000000

static void pay(struct store *store, uint32_t height, uint32_t time)
{
    struct coinbase_output outputs[ADDRESSES + 1];
    struct ledger_block block = {.coin = COIN_AUX,
                                 .id.bytes = {(uint8_t)~height},
                                 .txid.bytes = {(uint8_t)height, 1},
                                 .height = height,
                                 .time = time,
                                 .outputs = outputs};
    for (uint32_t i = 0; i <= ADDRESSES; i++) { // the first address has two outputs
        if (i % ADDRESSES == 0 || (i + height) % 3 != 0)
            outputs[block.outputs_count++] =
                (struct coinbase_output){1000 + i, maker_script(i % ADDRESSES)};
    }
    assert_true(payments_set(store, &block, true));
}

// One block a day. That of day 10 has a time years ahead, and that of day 50 one years back.
static struct store *new_store(void)
{
    struct store *store = store_memory_new();
    for (uint32_t day = 1; day <= DAYS; day++)
        pay(store, day,
            BEGIN_S + (day == 10 ? 3000 : day) * DAY_S - (day == 50 ? 3000 * DAY_S : 0));
    return store;
}

struct totals {
    size_t count, pages;
    uint64_t sats;
};

// late: nullptr, or the store's delays, whose rhythm changes so that a repeated read can succeed.
static struct totals walk_all(struct store *store, struct payment_walk walk,
                              struct hanging_store *late)
{
    struct totals totals = {};
    char cursor[PAYMENT_WALK_CURSOR_SIZE] = "";
    for (bool is_done = false; !is_done; totals.pages++) {
        struct payment_page page;
        assert_true(totals.pages < 10000);
        if (late != nullptr)
            late->period = 2 + (unsigned)totals.pages % 7;
        assert_true(payment_walk_resume(&walk, cursor[0] == '\0' ? nullptr : cursor));
        if (payment_walk_read(store, &walk, &page) != FOUND_LATER) {
            assert_true(page.payments.count <= PAYMENT_WALK_PAGE_MAX);
            for (size_t i = 0; i < page.payments.count; i++) {
                assert_int_equal(page.payments.items[i].txid.bytes[0],
                                 page.payments.items[i].height);
                totals.sats += page.payments.items[i].amount_sats;
            }
            totals.count += page.payments.count;
            payment_walk_write_cursor(&walk, cursor);
            is_done = walk.is_done;
        }
        payment_page_clear(&page);
    }
    return totals;
}

static struct totals read_each(struct store *store, const struct payment_walk *walk, uint32_t step)
{
    struct totals totals = {};
    for (uint32_t address = 0; address < ADDRESSES; address += step) {
        struct script script = maker_script(address);
        struct payment_list list;
        assert_int_equal(payments_read(store, COIN_AUX, &script, &list), FOUND_YES);
        for (size_t i = 0; i < list.count; i++) {
            bool is_in = list.items[i].time >= walk->since_s && list.items[i].time < walk->end_s;
            totals.count += is_in;
            totals.sats += is_in ? list.items[i].amount_sats : 0;
        }
        free(list.items);
    }
    return totals;
}

static struct payment_walk walk_of(int64_t first_day, int64_t end_day)
{
    return (struct payment_walk){.coin = COIN_AUX,
                                 .since_s = BEGIN_S + first_day * DAY_S,
                                 .end_s = BEGIN_S + end_day * DAY_S};
}

static enum found every_seventh(void *, const struct script *script, struct script *next)
{
    uint32_t address = script->bytes[2];
    *next = maker_script(address - address % 7 + 7);
    return address % 7 == 0 ? FOUND_YES : FOUND_NO;
}

UNIT_TEST(pages_have_each_payment_of_the_period_once_also_with_late_reads)
{
    static const int64_t periods[][2] = {{-9999, 9999}, {20, 21}, {5, 45}, {198, 210}, {-20, 0}};
    struct store *store = new_store();
    struct hanging_store hanging;
    store_end_start(store);
    for (size_t i = 0; i < 2 * sizeof(periods) / sizeof(periods[0]); i++) {
        struct payment_walk walk = walk_of(periods[i / 2][0], periods[i / 2][1]);
        walk.filter = i % 2 == 0 ? nullptr : every_seventh;
        struct totals wanted = read_each(store, &walk, i % 2 == 0 ? 1 : 7);
        struct totals at_once = walk_all(store, walk, nullptr);
        hanging_store_delay(&hanging, store, 3);
        struct totals late = walk_all(store, walk, &hanging);
        hanging_store_respond(&hanging, store);
        assert_int_equal(at_once.count, wanted.count);
        assert_int_equal(at_once.sats, wanted.sats);
        assert_int_equal(late.count, wanted.count);
        assert_int_equal(late.sats, wanted.sats);
    }
    store_close(store);
}

// Reading all payments takes five pages.
UNIT_TEST(payments_of_other_days_are_skipped)
{
    struct store *store = new_store();
    assert_in_range(walk_all(store, walk_of(-20, -10), nullptr).pages, 1, 2);
    assert_in_range(walk_all(store, walk_of(300, 400), nullptr).pages, 1, 2);
    store_close(store);
}

UNIT_TEST(days_without_a_block_read_no_payment_once_all_blocks_are_listed)
{
    struct store *store = new_store();
    struct hanging_store hanging;
    struct coinbase_output output = {7, maker_script(5)};
    // An earlier release has saved this block, without a record of its coinbase.
    const struct ledger_block old = {
        .coin = COIN_AUX, .time = BEGIN_S - 100 * DAY_S, .outputs = &output, .outputs_count = 1};
    assert_true(payments_set(store, &old, true));
    assert_int_equal(walk_all(store, walk_of(-100, -99), nullptr).sats, 7);
    for (struct coinbase_search search = {};
         coinbases_search(store, COIN_AUX, &search) != FOUND_NO;)
        continue;
    assert_int_equal(walk_all(store, walk_of(-100, -99), nullptr).sats, 7);
    store_end_start(store);
    hanging_store_delay(&hanging, store, 1000);
    assert_int_equal(walk_all(store, walk_of(-50, -40), nullptr).count, 0);
    assert_in_range(hanging.reads, 1, 3);
    hanging_store_respond(&hanging, store);
    store_close(store);
}

UNIT_TEST(cursor_of_another_walk_is_refused)
{
    static const char *const texts[] = {"", "xy", "00000000ffffffff", "00000000ffffffff00", "000"};
    struct payment_walk walk = walk_of(0, 1);
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
        assert_false(payment_walk_resume(&walk, texts[i]));
}

static void pay_one(struct store *store, struct script script, uint32_t height, uint32_t time)
{
    struct coinbase_output output = {1, script};
    const struct ledger_block block = {.coin = COIN_AUX,
                                       .id.bytes = {(uint8_t)height},
                                       .txid.bytes = {(uint8_t)height, 1},
                                       .height = height,
                                       .time = time,
                                       .outputs = &output,
                                       .outputs_count = 1};
    assert_true(payments_set(store, &block, true));
}

// Each address has payments of distant blocks, which share no read of their txids.
UNIT_TEST(txid_of_a_block_is_read_once_for_all_pages)
{
    struct store *store = store_memory_new();
    struct known_txid *txids = nullptr;
    struct hanging_store hanging;
    for (uint32_t height = 1; height <= 250; height++) {
        for (uint32_t address = 0; address < (height % 10 == 0 ? 200 : 1); address++)
            pay_one(store, maker_script(height % 10 == 0 ? address : 255), height, BEGIN_S);
    }
    store_end_start(store);
    hanging_store_delay(&hanging, store, 100000);
    hanging.reads = 1;
    struct payment_walk walk = {.coin = COIN_AUX, .end_s = INT64_MAX};
    assert_int_equal(walk_all(store, walk, nullptr).count, 25 * 200 + 225);
    const size_t without = hanging.reads;
    hanging.reads = 1;
    walk.txids = &txids;
    assert_int_equal(walk_all(store, walk, nullptr).count, 25 * 200 + 225);
    assert_true(hanging.reads <= without - 8 * 25);
    assert_null(txids);
    hanging_store_respond(&hanging, store);
    store_close(store);
}

UNIT_TEST(period_has_its_first_second_and_not_its_end)
{
    struct store *store = store_memory_new();
    struct payment_walk walk = walk_of(0, 1);
    struct payment_page page;
    pay_one(store, maker_script(1), 1, BEGIN_S - 1);
    pay_one(store, maker_script(1), 2, BEGIN_S);
    pay_one(store, maker_script(2), 3, BEGIN_S + DAY_S - 1);
    pay_one(store, maker_script(2), 4, BEGIN_S + DAY_S);
    assert_true(payment_walk_resume(&walk, nullptr));
    assert_int_equal(payment_walk_read(store, &walk, &page), FOUND_YES);
    assert_true(walk.is_done && page.payments.count == 2 && page.runs_count == 2);
    payment_page_clear(&page);
    assert_int_equal(payment_walk_read(store, &walk, &page), FOUND_NO);
    payment_page_clear(&page);
    store_close(store);
}

static void put_raw(struct store *store, const uint8_t *key, size_t key_size, size_t value_size)
{
    const uint8_t value[13] = {1, 1, [5] = 1};
    record_put(store, RECORD_PAYMENT, (struct bytes_view){key, key_size},
               (struct bytes_view){value, value_size});
}

UNIT_TEST(damaged_records_and_scripts_without_an_address_are_passed)
{
    struct store *store = store_memory_new();
    uint8_t key[PAYMENTS_KEY_SIZE_MAX + 5] = {COIN_AUX};
    put_raw(store, key, 40, 13); // of an empty script
    put_raw(store, key, sizeof(key), 13);
    pay_one(store, (struct script){.size = 1, .bytes = {0x6a}}, 1, 1);
    const struct script script = maker_script(1);
    key[1] = script.size;
    memcpy(key + 2, script.bytes, script.size);
    put_raw(store, key, 40u + script.size, 12);
    pay_one(store, script, 1, 1);
    const struct payment_walk all = {.coin = COIN_AUX, .end_s = INT64_MAX};
    assert_int_equal(walk_all(store, all, nullptr).count, 1);
    store_close(store);
}

static enum found none_of_them(void *calls, const struct script *, struct script *)
{
    ++*(size_t *)calls;
    return FOUND_NO;
}

UNIT_TEST(page_ends_after_200_seeks_or_4000_records)
{
    struct store *store = store_memory_new();
    struct payment_walk walk = walk_of(0, 1);
    struct payment_page page;
    struct hanging_store hanging;
    size_t calls = 0;
    for (uint32_t i = 1; i <= 201; i++)
        pay_one(store, maker_script(i), 1, BEGIN_S);
    walk.filter = none_of_them;
    walk.context = &calls;
    assert_true(payment_walk_resume(&walk, nullptr));
    assert_int_equal(payment_walk_read(store, &walk, &page), FOUND_NO);
    assert_true(calls == 200 && !walk.is_done);
    for (uint32_t height = 1; height <= 4000; height++)
        pay_one(store, maker_script(0), height, BEGIN_S - 1);
    walk.filter = nullptr;
    assert_true(payment_walk_resume(&walk, nullptr));
    hanging_store_delay(&hanging, store, 1000);
    hanging.reads = 1;
    assert_int_equal(payment_walk_read(store, &walk, &page), FOUND_NO);
    hanging_store_respond(&hanging, store);
    assert_int_equal(hanging.reads, 1 + 1 + 3 + 8); // the search; 1, 8 and 64 records; then 512
    assert_int_equal(payment_walk_read(store, &walk, &page), FOUND_YES);
    assert_int_equal(page.payments.count, 201);
    payment_page_clear(&page);
    store_close(store);
}

// The first address has payments with this wrong time, and the second one in the period.
static size_t count_beside(size_t wrong, int64_t offset_s)
{
    struct store *store = store_memory_new();
    for (uint32_t i = 0; i < wrong; i++)
        pay_one(store, maker_script(1), 10 + i, (uint32_t)(BEGIN_S + offset_s));
    pay_one(store, maker_script(2), offset_s < 0 ? 9 : 20, BEGIN_S);
    size_t count = walk_all(store, walk_of(0, 1), nullptr).count;
    store_close(store);
    return count;
}

UNIT_TEST(heights_are_skipped_only_after_four_payments_that_are_two_days_outside)
{
    assert_true(count_beside(3, -9 * DAY_S) == 1 && count_beside(3, 9 * DAY_S) == 1);
    assert_true(count_beside(4, -2 * DAY_S) == 1 && count_beside(4, 3 * DAY_S - 1) == 1);
    assert_true(count_beside(4, -2 * DAY_S - 1) == 0 && count_beside(4, 3 * DAY_S) == 0);
}

UNIT_TEST(block_whose_time_is_near_the_period_may_have_payments_in_it)
{
    struct store *store = store_memory_new();
    pay_one(store, maker_script(1), 1, BEGIN_S);
    assert_int_equal(coinbases_search(store, COIN_AUX, &(struct coinbase_search){}), FOUND_NO);
    for (int day = -1; day <= 1; day += 2) {
        coinbases_put(store, &(struct block_coinbase){
                                 COIN_AUX, 1, {{1}}, {{1}}, (uint32_t)(BEGIN_S + day * DAY_S)});
        assert_int_equal(walk_all(store, walk_of(0, 1), nullptr).count, 1);
    }
    const struct payment_walk all = {.coin = COIN_AUX, .since_s = INT64_MIN, .end_s = INT64_MAX};
    assert_int_equal(walk_all(store, all, nullptr).count, 1);
    store_close(store);
}

UNIT_TEST(cursor_that_is_too_long_or_not_hex_is_refused)
{
    struct payment_walk walk = walk_of(0, 1);
    char text[PAYMENT_WALK_CURSOR_SIZE + 2] = {};
    memset(text, '0', sizeof(text) - 1);
    text[17] = '1';
    assert_false(payment_walk_resume(&walk, text));
    text[PAYMENT_WALK_CURSOR_SIZE - 1] = '\0';
    assert_true(payment_walk_resume(&walk, text));
    text[30] = 'x';
    assert_false(payment_walk_resume(&walk, text));
}

UNIT_TEST(late_read_ends_the_page_and_a_later_page_does_not_check_the_period)
{
    struct store *store = store_memory_new();
    struct payment_walk walk = walk_of(0, 1);
    struct payment_page page;
    struct hanging_store hanging;
    pay_one(store, maker_script(1), 1, BEGIN_S - 1);
    assert_true(payment_walk_resume(&walk, nullptr));
    late_read_after(&hanging, store, 2);
    assert_int_equal(payment_walk_read(store, &walk, &page), FOUND_NO);
    hanging_store_respond(&hanging, store);
    assert_false(walk.is_done);
    late_read_after(&hanging, store, 0);
    assert_int_equal(payment_walk_read(store, &walk, &page), FOUND_LATER);
    hanging_store_respond(&hanging, store);
    late_read_after(&hanging, store, 1);
    assert_true(payment_walk_read(store, &walk, &page) == FOUND_NO && walk.is_done);
    hanging_store_respond(&hanging, store);
    store_close(store);
}

// Answers late once for each script.
static enum found filter_late(void *context, const struct script *script, struct script *)
{
    struct script *asked = context;
    bool is_repeated = script_equal(asked, script);
    *asked = *script;
    return is_repeated ? FOUND_YES : FOUND_LATER;
}

UNIT_TEST(late_answer_of_the_filter_ends_the_page_and_skips_no_address)
{
    struct store *store = store_memory_new();
    struct script asked = {.size = 0};
    pay(store, 1, BEGIN_S);
    struct payment_walk walk = {.coin = COIN_AUX, .end_s = INT64_MAX};
    struct totals all = walk_all(store, walk, nullptr);
    walk.filter = filter_late;
    walk.context = &asked;
    struct totals late = walk_all(store, walk, nullptr);
    assert_true(all.count > 0 && late.count == all.count && late.sats == all.sats);
    assert_true(late.pages >= all.count);
    store_close(store);
}
