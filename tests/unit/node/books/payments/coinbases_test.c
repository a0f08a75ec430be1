// The records of transaction ids, with damage, late reads and more records than one step takes.
#include "node/books/payments/coinbases.h"
#include <stdlib.h>
#include <string.h>
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/late_read.h"

#define STEP_RECORDS 512
#define STEP_BLOCKS  64

static int set_up(void **state)
{
    *state = store_memory_new();
    return 0;
}

static int tear_down(void **state)
{
    store_close(*state);
    return 0;
}

// txid 0: unknown.
static void put(struct store *store, int64_t height, uint8_t id, uint8_t txid, uint32_t time)
{
    coinbases_put(store, &(struct block_coinbase){COIN_OWN, height, {{id}}, {{txid}}, time});
}

// The record of block 1 at this height gets a byte too many, in its value or as a second key.
static void damage(struct store *store, uint8_t height, bool is_in_key)
{
    const uint8_t key[38] = {COIN_OWN, 0xff, 0xff, 0xff, (uint8_t)~height, 1};
    const uint8_t value[38] = {1, 9, [33] = 9};
    record_put(store, RECORD_COINBASE, (struct bytes_view){key, is_in_key ? 38 : 37},
               (struct bytes_view){value, is_in_key ? 37 : 38});
}

static enum found get(struct store *store, int64_t height)
{
    return coinbases_get(store, &(struct block_coinbase){.height = height, .id = {{1}}});
}

// Saves payments as an earlier release did, without a record of the coinbase.
static void pay(struct store *store, int64_t height, size_t count)
{
    struct coinbase_output outputs[2 * STEP_RECORDS];
    for (size_t i = 0; i < count; i++)
        outputs[i] = (struct coinbase_output){1, maker_script(1)};
    const struct ledger_block block = {
        .id = {{1}}, .height = height, .time = 77, .outputs = outputs, .outputs_count = count};
    assert_true(payments_set(store, &block, true));
}

UNIT_TEST(payment_gets_only_the_txid_of_its_own_block, set_up, tear_down)
{
    struct store *store = *state;
    struct payment payments[] = {{.id = {{1}}, .height = 3}, {.id = {{1}}, .height = 5},
                                 {.id = {{2}}, .height = 5}, {.id = {{3}}, .height = 5},
                                 {.id = {{1}}, .height = 6}, {.id = {{1}}, .height = 7}};
    const uint8_t txids[] = {0, 51, 52, 0, 0, 71};
    assert_int_equal(coinbases_complete(store, COIN_OWN, payments, 6), FOUND_NO);
    put(store, 7, 1, 71, 1);
    damage(store, 6, false);
    put(store, 5, 1, 51, 1);
    damage(store, 5, true);
    put(store, 5, 2, 52, 1);
    put(store, 4, 1, 41, 1);
    assert_int_equal(coinbases_complete(store, COIN_OWN, payments, 6), FOUND_YES);
    for (size_t i = 0; i < 6; i++)
        assert_int_equal(payments[i].txid.bytes[0], txids[i]);
}

UNIT_TEST(many_other_blocks_between_two_payments_cost_a_seek, set_up, tear_down)
{
    struct store *store = *state;
    struct hanging_store hanging;
    struct payment payments[] = {{.id = {{1}}, .height = 1}, {.id = {{1}}, .height = 400}};
    for (int64_t height = 2; height <= 400; height++)
        put(store, height, 1, 9, 1);
    assert_int_equal(coinbases_complete(store, COIN_OWN, payments, 2), FOUND_YES);
    late_read_after(&hanging, store, 1);
    assert_int_equal(coinbases_complete(store, COIN_OWN, payments, 2), FOUND_LATER);
    hanging_store_respond(&hanging, store);
}

UNIT_TEST(damaged_record_counts_as_absent_and_a_late_one_does_not, set_up, tear_down)
{
    struct store *store = *state;
    struct hanging_store hanging;
    damage(store, 5, false);
    assert_int_equal(get(store, 5), FOUND_NO);
    late_read_after(&hanging, store, 0);
    assert_int_equal(get(store, 5), FOUND_LATER);
    hanging_store_respond(&hanging, store);
}

UNIT_TEST(block_without_a_txid_does_not_replace_the_saved_one, set_up, tear_down)
{
    struct block_coinbase coinbase = {.height = 5, .id = {{1}}};
    put(*state, 5, 1, 51, 1);
    coinbases_save(*state, &(struct ledger_block){.height = 5, .id = {{1}}});
    assert_int_equal(coinbases_get(*state, &coinbase), FOUND_YES);
    assert_int_equal(coinbase.txid.bytes[0], 51);
}

// Each step is that of a node that has just started.
static enum found search_step(struct store *store)
{
    return coinbases_search(store, COIN_OWN, &(struct coinbase_search){.is_loaded = false});
}

UNIT_TEST(search_takes_bounded_steps_and_continues_after_a_restart, set_up, tear_down)
{
    struct store *store = *state;
    for (int64_t height = 1; height <= STEP_BLOCKS + 1; height++)
        pay(store, height, 1);
    pay(store, 100, STEP_RECORDS - 1);
    pay(store, 101, 1);
    assert_int_equal(search_step(store), FOUND_YES);
    assert_true(get(store, STEP_BLOCKS) == FOUND_YES && get(store, STEP_BLOCKS + 1) == FOUND_NO);
    assert_int_equal(search_step(store), FOUND_YES);
    assert_true(get(store, 100) == FOUND_YES && get(store, 101) == FOUND_NO);
    assert_int_equal(search_step(store), FOUND_NO);
    assert_int_equal(get(store, 101), FOUND_YES);
    pay(store, 102, 1);
    assert_int_equal(search_step(store), FOUND_NO);
    assert_int_equal(get(store, 102), FOUND_NO);
}

UNIT_TEST(late_read_of_the_search_skips_no_block, set_up, tear_down)
{
    for (unsigned before = 0; before < 4; before++) {
        struct store *store = store_memory_new();
        struct coinbase_search search = {.is_loaded = false};
        struct hanging_store hanging;
        pay(store, 1, 1);
        pay(store, 2, 1);
        late_read_after(&hanging, store, before);
        assert_int_not_equal(coinbases_search(store, COIN_OWN, &search), FOUND_NO);
        assert_int_equal(coinbases_search(store, COIN_OWN, &search), FOUND_NO);
        hanging_store_respond(&hanging, store);
        assert_true(get(store, 1) == FOUND_YES && get(store, 2) == FOUND_YES);
        late_read_after(&hanging, store, 0); // an ended search reads nothing
        assert_int_equal(coinbases_search(store, COIN_OWN, &search), FOUND_NO);
        hanging_store_respond(&hanging, store);
        store_close(store);
    }
}

static enum found may_have(struct store *store, int64_t since_s, int64_t end_s)
{
    return coinbases_may_have_time(store, COIN_OWN, since_s, end_s);
}

UNIT_TEST(period_is_empty_only_if_every_block_is_known_to_be_outside, set_up, tear_down)
{
    struct store *store = *state;
    struct hanging_store hanging;
    put(store, 5, 1, 51, 100);
    assert_int_equal(may_have(store, 1, 100), FOUND_YES); // the search has not ended
    assert_int_equal(search_step(store), FOUND_NO);
    assert_int_equal(may_have(store, 1, 100), FOUND_NO);
    assert_int_equal(may_have(store, 100, 101), FOUND_YES);
    assert_int_equal(may_have(store, 101, 200), FOUND_NO);
    for (unsigned before = 0; before < 2; before++) {
        late_read_after(&hanging, store, before);
        assert_int_equal(may_have(store, 101, 200), FOUND_LATER);
        hanging_store_respond(&hanging, store);
    }
    put(store, 6, 1, 61, 0);
    assert_int_equal(may_have(store, 101, 200), FOUND_YES);
    put(store, 6, 1, 61, 100);
    damage(store, 6, true);
    assert_int_equal(may_have(store, 101, 200), FOUND_YES);
}

UNIT_TEST(period_is_not_compared_with_more_than_10000_blocks, set_up, tear_down)
{
    struct store *store = *state;
    assert_int_equal(search_step(store), FOUND_NO);
    for (int64_t height = 10000; height > 1; height--)
        put(store, height, 1, 9, 100);
    assert_int_equal(may_have(store, 101, 200), FOUND_NO);
    put(store, 1, 1, 9, 100);
    assert_int_equal(may_have(store, 101, 200), FOUND_YES);
}

UNIT_TEST(unknown_txids_are_found_newest_first_in_bounded_steps, set_up, tear_down)
{
    struct store *store = *state;
    struct hanging_store hanging;
    struct block_coinbase last = {.coin = COIN_OWN};
    const uint8_t cut_key[] = {COIN_OWN, 0xff, 0xff, 0xff, (uint8_t)~3};
    for (int64_t height = 5; height <= 600; height++)
        put(store, height, 1, height == 600 || height == 5 ? 0 : 9, 1);
    record_put(store, RECORD_COINBASE, (struct bytes_view){cut_key, 5}, RECORD_NO_KEY);
    late_read_after(&hanging, store, 0);
    assert_int_equal(coinbases_next_unknown(store, &last), FOUND_LATER);
    hanging_store_respond(&hanging, store);
    assert_true(coinbases_next_unknown(store, &last) == FOUND_YES && last.height == 600);
    assert_int_equal(coinbases_next_unknown(store, &last), FOUND_LATER);
    assert_true(coinbases_next_unknown(store, &last) == FOUND_YES && last.height == 5);
    assert_int_equal(coinbases_next_unknown(store, &last), FOUND_NO);
}

// Counts the records that the walks of a store deliver.
struct counting_store {
    struct store_kind kind; // must be first
    const struct store_kind *real;
    const struct store_range *range;
    size_t records;
};

static bool count_record(void *context, const void *key, size_t key_size, const void *value,
                         size_t value_size)
{
    struct counting_store *counting = context;
    counting->records++;
    return counting->range->visitor(counting->range->context, key, key_size, value, value_size);
}

static enum found count_walk(struct store *store, const struct store_range *range)
{
    struct counting_store *counting = (struct counting_store *)(uintptr_t)store->kind;
    struct store_range counted = *range;
    counted.visitor = count_record;
    counted.context = counting;
    counting->range = range;
    return counting->real->each(store, &counted);
}

UNIT_TEST(walk_ends_with_the_first_record_below_the_oldest_payment, set_up, tear_down)
{
    struct store *store = *state;
    struct counting_store counting = {.kind = *store->kind, .real = store->kind};
    struct payment payment = {.id = {{1}}, .height = 10};
    for (int64_t height = 1; height <= 10; height++)
        put(store, height, 1, 9, 1);
    counting.kind.each = count_walk;
    store->kind = &counting.kind;
    enum found found = coinbases_complete(store, COIN_OWN, &payment, 1);
    store->kind = counting.real;
    assert_int_equal(found, FOUND_YES);
    assert_int_equal(counting.records, 2);
}
