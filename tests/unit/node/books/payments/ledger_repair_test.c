// How the ledger renews the payments that a repair of the store has lost.
// tests/world/scenes/operating/repair_test.c has whole nodes.
#include "node/books/repair.h"
#include "sharechain/history/stored_pool.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/ledger_scan_fixture.h"

static void lose_middle_payment(const struct test *test, int64_t height)
{
    const struct script script = maker_aux_script(MIDDLE);
    uint8_t bytes[PAYMENTS_KEY_SIZE_MAX];
    struct buffer key = buffer_init_fixed(bytes, sizeof(bytes));
    payments_write_key(&key, COIN_AUX, &script, (uint32_t)height);
    write_bytes(&key, "\0\1", 2);
    write_bytes(&key, test->ids[height].bytes, sizeof(test->ids[height].bytes));
    record_remove(test->node.store, RECORD_PAYMENT, (struct bytes_view){bytes, key.size});
}

// Both blocks of a pool lose the payment of their second output. Only the newer one has a record.
static void lose_payments(struct test *test, int64_t tip)
{
    restart(test, 1000);
    supply_all(test);
    set_tip(test, tip);
    supply_all(test);
    assert_int_equal(count_middle_payments(test), 2);
    ledger_unstore_block(test->ledger, ledger_find(test->ledger, COIN_AUX, &test->ids[100]));
    lose_middle_payment(test, 100);
    lose_middle_payment(test, 200);
    restart(test, tip);
    assert_int_equal(count_middle_payments(test), 0);
}

UNIT_TEST(renewal_takes_payments_from_memory_and_then_from_the_chain, set_up, tear_down)
{
    struct test *test = *state;
    lose_payments(test, 1000);
    test->pruned_below = 600;
    assert_true(ledger_renew(test->ledger, time_at(test, 1000)));
    assert_gap(test, GAP_DAMAGED, 0, 1000);
    assert_int_equal(count_middle_payments(test), 1);
    assert_false(ledger_has_late_payments(test->ledger));
    supply_all(test);
    restart(test, 1000);
    assert_gap(test, GAP_DAMAGED, 0, 600);
    test->pruned_below = 0;
    assert_int_equal(supply_all(test), 599);
    assert_int_equal(count_middle_payments(test), 2);
    assert_int_equal(count_gaps(test, GAP_DAMAGED, nullptr), 0);
}

UNIT_TEST(renewal_goes_back_more_than_a_week_also_if_the_scan_is_lost, set_up, tear_down)
{
    struct test *test = *state;
    lose_payments(test, BLOCKS);
    record_remove(test->node.store, RECORD_SCAN, (struct bytes_view){(const uint8_t *)"\1", 1});
    ledger_free(test->ledger);
    test->ledger = ledger_new(&test->node.env, test->node.chain, test->node.store, test->clock_s);
    assert_true(ledger_renew(test->ledger, test->clock_s));
    assert_gap(test, GAP_DAMAGED, 0, BLOCKS);
    set_tip(test, BLOCKS);
    supply_all(test);
    assert_int_equal(count_middle_payments(test), 2);
    for (enum gap_cause cause = 0; cause < GAP_CAUSES_COUNT; cause++)
        assert_int_equal(count_gaps(test, cause, nullptr), 0);
}

UNIT_TEST(renewal_leaves_out_the_time_before_the_first_start, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, BLOCKS);
    supply_all(test);
    assert_true(ledger_renew(test->ledger, test->clock_s));
    assert_in_range(supply_all(test), WEEK_BLOCKS, WEEK_BLOCKS + 200);
    assert_int_equal(count_gaps(test, GAP_DAMAGED, nullptr), 0);
    assert_int_equal(count_gaps(test, GAP_JOINED_LATER, nullptr), 1);
}

UNIT_TEST(mark_of_a_repair_stays_until_the_payments_in_memory_are_written, set_up, tear_down)
{
    struct test *test = *state;
    struct store *store = test->node.store;
    struct repair repair = {.store = store, .pool = &test->pool};
    const struct now now = {.wall = {1000 * test->clock_s}};
    const uint8_t key = 1 << STORE_META;
    lose_payments(test, 1000);
    record_put(store, RECORD_DAMAGE, (struct bytes_view){&key, 1}, RECORD_NO_KEY);
    assert_true(repair_open(&repair) && repair_is_due(&repair));
    repair_follow(&repair, test->ledger, now);
    assert_false(repair_is_due(&repair));
    assert_int_equal(record_any(store, RECORD_DAMAGE, RECORD_NO_KEY), FOUND_YES);
    assert_int_equal(count_middle_payments(test), 1);
    repair_follow(&repair, test->ledger, now);
    assert_int_equal(record_any(store, RECORD_DAMAGE, RECORD_NO_KEY), FOUND_NO);
}

// After a change of pool, the node can take in the payments of this store only by that id.
UNIT_TEST(repair_of_a_running_node_saves_the_id_of_its_pool_again, set_up, tear_down)
{
    struct test *test = *state;
    struct store *store = test->node.store;
    struct repair repair = {.store = store, .pool = &test->pool};
    struct hash256 id;
    restart(test, 1000);
    assert_true(repair_open(&repair));
    record_remove(store, RECORD_POOL, RECORD_NO_KEY);
    record_remove(store, RECORD_POOL_SPARE, RECORD_NO_KEY);
    repair_note(&repair, 1 << STORE_META | 1 << STORE_WORKERS);
    repair_follow(&repair, test->ledger, (struct now){.wall = {1000 * test->clock_s}});
    assert_int_equal(stored_pool_read(store, &id), FOUND_YES);
    assert_true(hash_equal(&id, &test->pool.id));
}

// More ranges than the list has room for, which overlap.
UNIT_TEST(repeated_renewals_leave_no_block_unread, set_up, tear_down)
{
    struct test *test = *state;
    lose_payments(test, 1000);
    for (int64_t tip = 1001; tip <= 1002 + UNREAD_MAX; tip++) {
        set_tip(test, tip);
        assert_true(ledger_renew(test->ledger, time_at(test, tip)));
        for (int i = 0; i < 5; i++)
            supply(test);
    }
    assert_in_range(supply_all(test), 1000, 1100);
    assert_int_equal(count_middle_payments(test), 2);
    assert_int_equal(count_gaps(test, GAP_DAMAGED, nullptr), 0);
}

UNIT_TEST(renewal_includes_the_time_before_a_gap_of_another_cause, set_up, tear_down)
{
    struct test *test = *state;
    restart(test, 1000);
    supply_all(test);
    ledger_add_gap(test->ledger, COIN_AUX,
                   &(struct gap){GAP_NO_SHARES, time_at(test, 700), time_at(test, 800)});
    assert_true(ledger_renew(test->ledger, time_at(test, 1000)));
    assert_gap(test, GAP_DAMAGED, 0, 1000);
}
