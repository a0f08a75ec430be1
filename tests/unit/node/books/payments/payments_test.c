// The records of payments, with damage and late reads.
#include "node/books/payments/payments.h"
#include <stdlib.h>
#include <string.h>
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/read_payments.h"
#include "tests/unit/node/books/payments/late_read.h"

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

// The block at height 5 pays the first `count` auxiliary scripts.
static bool set(struct store *store, size_t count, uint32_t time, bool is_in_chain)
{
    struct coinbase_output outputs[PAYMENTS_SCRIPTS_MAX + 1];
    for (uint32_t i = 0; i < count; i++)
        outputs[i] = (struct coinbase_output){1000, maker_aux_script(i)};
    const struct ledger_block block = {.coin = COIN_AUX,
                                       .height = 5,
                                       .time = time,
                                       .outputs = count == 0 ? nullptr : outputs,
                                       .outputs_count = count};
    return payments_set(store, &block, is_in_chain);
}

// Of the only payment to a script; 0 if there is none.
static uint32_t time_paid(struct store *store, uint32_t i)
{
    const struct script script = maker_aux_script(i);
    struct payment_list list;
    enum found found = payments_read(store, COIN_AUX, &script, &list);
    assert_int_equal(found, list.count == 1 ? FOUND_YES : FOUND_NO);
    uint32_t time = list.count == 0 ? 0 : list.items[0].time;
    free(list.items);
    return time;
}

// The key of that block's first payment, and zeros.
static struct bytes_view first_key(uint8_t bytes[100], size_t extra)
{
    const struct script script = maker_aux_script(0);
    memset(bytes, 0, 100);
    struct buffer key = buffer_init_fixed(bytes, 100);
    payments_write_key(&key, COIN_AUX, &script, 5);
    return (struct bytes_view){bytes, key.size + 2 + 32 + extra};
}

UNIT_TEST(late_read_changes_no_payment, set_up, tear_down)
{
    struct store *store = *state;
    struct hanging_store hanging;
    assert_true(set(store, 2, 77, true));
    for (unsigned before = 0; before < 2; before++) {
        late_read_after(&hanging, store, before);
        assert_false(set(store, 2, 99, false));
        hanging_store_respond(&hanging, store);
    }
    assert_true(time_paid(store, 0) == 77 && time_paid(store, 1) == 77);
}

UNIT_TEST(interrupted_change_of_two_payments_is_completed_with_their_time, set_up, tear_down)
{
    struct store *store = *state;
    assert_true(set(store, 1, 77, true));
    assert_true(set(store, 2, 99, true));
    assert_true(time_paid(store, 0) == 77 && time_paid(store, 1) == 77);
    assert_true(set(store, 1, 99, false));
    assert_true(set(store, 2, 99, false));
    assert_int_equal(time_paid(store, 1), 0);
}

UNIT_TEST(payments_that_agree_are_not_written_again, set_up, tear_down)
{
    struct store *store = *state;
    assert_true(set(store, 2, 77, false) && set(store, 0, 77, true));
    assert_int_equal(store_durable(store), 0);
    assert_true(set(store, 2, 77, true));
    uint64_t written = store_durable(store);
    assert_true(set(store, 2, 99, true));
    assert_int_equal(store_durable(store), written);
}

UNIT_TEST(damaged_records_are_no_payments, set_up, tear_down)
{
    struct store *store = *state;
    const uint8_t value[13] = {1, 66};
    uint8_t key[100];
    struct script script;
    struct payment payment;
    struct hash256 id;
    int64_t height;
    assert_true(payments_is_first(first_key(key, 0), &height, &id));
    assert_false(payments_is_first(first_key(key, 1), &height, &id));
    record_put(store, RECORD_PAYMENT, first_key(key, 0), (struct bytes_view){value, 12});
    record_put(store, RECORD_PAYMENT, first_key(key, 1), (struct bytes_view){value, 13});
    assert_int_equal(time_paid(store, 0), 0);
    assert_true(set(store, 2, 77, true));
    assert_int_equal(time_paid(store, 1), 77);
    for (uint8_t size = SCRIPT_SIZE_MAX; size <= SCRIPT_SIZE_MAX + 1; size++) {
        key[1] = size;
        assert_int_equal(payments_decode((struct bytes_view){key, 40u + size},
                                         (struct bytes_view){value, 13}, &script, &payment),
                         size == SCRIPT_SIZE_MAX);
    }
}

UNIT_TEST(payees_come_in_pages_without_the_scripts_that_have_no_address, set_up, tear_down)
{
    struct store *store = *state;
    struct coinbase_output output = {1, {.size = 1, .bytes = {0x6a}}};
    struct payments_scripts page;
    struct hanging_store hanging;
    const struct ledger_block block = {.coin = COIN_AUX, .outputs = &output, .outputs_count = 1};
    assert_true(payments_set(store, &block, true));
    assert_int_equal(payments_read_payees(store, COIN_AUX, nullptr, &page), FOUND_NO);
    set(store, PAYMENTS_SCRIPTS_MAX + 1, 77, true);
    late_read_after(&hanging, store, 3);
    assert_int_equal(payments_read_payees(store, COIN_AUX, nullptr, &page), FOUND_LATER);
    hanging_store_respond(&hanging, store);
    assert_int_equal(payments_read_payees(store, COIN_AUX, nullptr, &page), FOUND_YES);
    assert_true(page.count == PAYMENTS_SCRIPTS_MAX && page.has_more);
    const struct script last = page.items[page.count - 1];
    assert_int_equal(payments_read_payees(store, COIN_AUX, &last, &page), FOUND_YES);
    assert_true(page.count == 1 && !page.has_more);
    output.script = (struct script){.size = SCRIPT_SIZE_MAX, .bytes = {0x51, 0x20}}; // an address
    assert_true(payments_set(store, &block, true));
    assert_true(payments_read_payees(store, COIN_AUX, &last, &page) == FOUND_YES &&
                page.count == 2);
}

// Each of these keys would make the walk return to an earlier script, or overflow one.
UNIT_TEST(damaged_key_ends_the_list_of_payees, set_up, tear_down)
{
    for (int kind = 0; kind < 3; kind++) {
        struct store *store = store_memory_new();
        struct payments_scripts page;
        uint8_t key[100];
        struct bytes_view name = first_key(key, 20);
        if (kind == 0)
            memset(key + 2 + key[1], 0xff, 8);
        else
            key[1] = kind == 1 ? SCRIPT_SIZE_MAX + 1 : SCRIPT_SIZE_MAX;
        name.size = kind == 2 ? 10 : name.size;
        set(store, 1, 77, true);
        record_put(store, RECORD_PAYMENT, name, RECORD_NO_KEY);
        assert_int_equal(payments_read_payees(store, COIN_AUX, nullptr, &page), FOUND_YES);
        assert_int_equal(page.count, 1);
        store_close(store);
    }
}

UNIT_TEST(only_the_key_of_output_0_is_the_first_of_its_block)
{
    uint8_t bytes[100];
    const struct bytes_view key = first_key(bytes, 0);
    struct hash256 id;
    int64_t height;
    assert_true(payments_is_first(key, &height, &id));
    bytes[key.size - sizeof(id.bytes) - 1] = 1;
    assert_false(payments_is_first(key, &height, &id));
}
