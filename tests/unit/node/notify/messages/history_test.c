// The latest notifications: whose they are, their limit, and damaged records.
#include "node/notify/messages/history.h"
#include "tests/support/hanging_store.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/notify/small_farm.h"

struct stored_history {
    struct store *store;
    struct notify_history *history;
};

static void reopen(struct stored_history *test)
{
    history_free(test->history);
    test->history = history_new(test->store);
}

static int set_up(void **state)
{
    struct stored_history *test = *state = calloc(1, sizeof(*test));
    test->store = store_memory_new();
    reopen(test);
    return 0;
}

static int tear_down(void **state)
{
    struct stored_history *test = *state;
    history_free(test->history);
    store_close(test->store);
    free(test);
    return 0;
}

static void add(struct stored_history *test, const struct script *payout, const char *kind)
{
    history_add(test->history, payout, &(struct notify_message){.kind = notify_kind_find(kind)});
}

// Collects the numbers as decimal digits, three at most.
static bool add_digit(void *digits, const struct history_entry *entry)
{
    *(uint64_t *)digits = 10 * *(uint64_t *)digits + entry->number;
    return *(uint64_t *)digits < 100;
}

static uint64_t list(const struct stored_history *test, const struct script *payout, uint64_t from)
{
    uint64_t digits = 0;
    history_each(test->history, payout, from, add_digit, &digits);
    return digits;
}

UNIT_TEST(address_sees_its_own_entries_without_summaries, set_up, tear_down)
{
    const struct script ana = maker_script(1), ben = maker_script(2);
    add(*state, &ana, "payment");
    add(*state, &ana, "summary");
    add(*state, &ben, "payment");
    for (int i = 0; i < 4; i++)
        add(*state, nullptr, "summary");
    reopen(*state);
    assert_int_equal(list(*state, &ana, UINT64_MAX), 1);
    assert_int_equal(list(*state, nullptr, UINT64_MAX), 654);
    assert_int_equal(list(*state, nullptr, 4), 43);
}

static enum found find_record(const struct stored_history *test, uint8_t number)
{
    const uint8_t key[8] = {[7] = number};
    return record_any(test->store, RECORD_NOTIFY_HISTORY, (struct bytes_view){key, 8});
}

UNIT_TEST(oldest_entry_of_the_node_leaves_the_store_at_the_limit, set_up, tear_down)
{
    struct stored_history *test = *state;
    const struct script ana = maker_script(1);
    add(test, &ana, "payment");
    for (int i = 0; i < HISTORY_NODE_MAX; i++)
        add(test, nullptr, "payment");
    assert_int_equal(store_durable(test->store), 1 + HISTORY_NODE_MAX);
    add(test, nullptr, "payment");
    assert_true(find_record(test, 1) == FOUND_YES && find_record(test, 2) == FOUND_NO);
    assert_int_equal(find_record(test, 3), FOUND_YES);
}

// The record of an entry of the node, without times and texts.
static void put(const struct stored_history *test, uint8_t number, size_t key_size,
                const char kind[4], size_t size)
{
    const uint8_t key[9] = {[7] = number};
    uint8_t value[33] = {0, 4};
    memcpy(value + 2, kind, 4);
    record_put(test->store, RECORD_NOTIFY_HISTORY, (struct bytes_view){key, key_size},
               (struct bytes_view){value, size});
}

UNIT_TEST(damaged_entries_are_hidden_and_an_unreadable_store_is_refused, set_up, tear_down)
{
    struct stored_history *test = *state;
    struct hanging_store hanging;
    put(test, 1, 8, "test", 33);
    put(test, 2, 8, "test", 20);
    put(test, 3, 8, "next", 33);
    put(test, 4, 9, "test", 33);
    reopen(test);
    assert_int_equal(list(test, nullptr, UINT64_MAX), 1);
    store_end_start(test->store);
    hanging_store_hang(&hanging, test->store);
    reopen(test);
    hanging_store_respond(&hanging, test->store);
    assert_null(test->history);
}

UNIT_TEST(guests_displace_only_each_other, set_up, tear_down)
{
    struct stored_history *test = *state;
    const struct script ana = maker_script(1), ben = maker_script(2);
    const struct notify_message of_guest = {.kind = notify_kind_find("worker_away"),
                                            .is_guest = true};
    add(test, &ana, "payment");
    history_add(test->history, &ana, &of_guest);
    add(test, &ana, "payment");
    reopen(test);
    assert_int_equal(list(test, &ana, UINT64_MAX), 321);
    assert_int_equal(list(test, nullptr, UINT64_MAX), 0);
    for (int i = 0; i < HISTORY_ADDRESSES_MAX; i++)
        history_add(test->history, &ben, &of_guest);
    assert_int_equal(list(test, &ana, UINT64_MAX), 31);
}
