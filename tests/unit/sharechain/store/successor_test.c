// A store that another process continues to use (node/mining/upgrade). Here, both are in one
// process.
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "sharechain/store/store.h"
#include "tests/support/raw_store.h"
#include "tests/support/settle.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

static int set_up(void **state)
{
    struct test_folder *folder = test_malloc(sizeof *folder);
    *folder = test_folder_new();
    *state = folder;
    return 0;
}

static int tear_down(void **state)
{
    test_folder_remove(*state);
    test_free(*state);
    return 0;
}

static struct store *try_to_open(const struct test_folder *folder, int lock)
{
    struct error error = {};
    const struct store_lmdb_options options = {.path = folder->path, .lock = lock};
    return store_lmdb_open(&options, &error);
}

static struct store *open_in(const struct test_folder *folder, int lock)
{
    struct store *store = try_to_open(folder, lock);
    assert_non_null(store);
    return store;
}

static void put_number(struct store *store, uint32_t n, size_t size)
{
    const uint8_t value[300] = {(uint8_t)n};
    store_put(store, STORE_SHARES, &n, sizeof n, value, size);
}

static bool has_number(struct store *store, uint32_t n, size_t size)
{
    uint8_t value[300];
    struct buffer out = buffer_init_fixed(value, sizeof value);
    return raw_get(store, STORE_SHARES, &n, sizeof n, &out) && out.size == size &&
           value[0] == (uint8_t)n;
}

// The process that messages name.
static long holder_of(const struct store *store)
{
    char text[24] = "";
    assert_true(pread(store_lmdb_lock(store), text, sizeof text - 1, 0) > 0);
    return strtol(text, nullptr, 10);
}

UNIT_TEST(store_passes_to_a_successor, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    struct store *old = open_in(folder, 0);
    for (unsigned n = 0; n < 1000; n++)
        put_number(old, n, 300);
    assert_true(store_settle(old, SETTLE_MS));
    while (!store_hold(old, true))
        continue;
    for (unsigned n = 1000; n < 9000; n++)
        put_number(old, n, 300);
    uint64_t held = store_durable(old);

    struct store *successor = open_in(folder, dup(store_lmdb_lock(old)));
    assert_true(has_number(successor, 999, 300));
    assert_false(has_number(successor, 1000, 300));
    put_number(successor, 7777777, 20);
    assert_int_equal(store_durable(old), held);
    assert_int_equal(store_durable(successor), 0);
    assert_false(store_will_commit(old, held + 1));
    assert_false(store_will_commit(successor, 1));

    store_hold(old, false);
    assert_true(store_settle(old, SETTLE_MS));
    assert_false(store_will_commit(old, store_durable(old)));
    assert_true(store_will_commit(old, store_durable(old) + 1));
    assert_true(store_reread(successor));
    assert_true(has_number(successor, 8999, 300));
    assert_true(has_number(successor, 7777777, 20));
    assert_true(store_close(old));
    assert_null(try_to_open(folder, 0));
    assert_int_equal(pwrite(store_lmdb_lock(successor), "1\n", 2, 0), 2);
    store_hold(successor, false);
    assert_true(store_settle(successor, SETTLE_MS));
    assert_int_equal(holder_of(successor), getpid());
    assert_true(store_close(successor));

    struct store *again = open_in(folder, 0);
    assert_true(has_number(again, 8999, 300));
    assert_true(has_number(again, 7777777, 20));
    assert_true(store_close(again));
}

UNIT_TEST(successor_that_fails_changes_nothing, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    struct store *old = open_in(folder, 0);
    store_hold(old, true);
    put_number(old, 1, 300);
    struct store *successor = open_in(folder, dup(store_lmdb_lock(old)));
    put_number(successor, 2, 300);
    assert_true(store_close(successor));
    store_hold(old, false);
    assert_true(store_close(old));
    old = open_in(folder, 0);
    assert_true(has_number(old, 1, 300));
    assert_false(has_number(old, 2, 300));
    assert_true(store_close(old));
}

UNIT_TEST(lock_of_another_folder_is_refused, set_up, tear_down)
{
    struct store *running = open_in(*state, 0);
    struct test_folder other = test_folder_new();
    struct store *user = open_in(&other, 0);
    assert_null(try_to_open(&other, dup(store_lmdb_lock(running))));
    assert_true(store_close(user));
    assert_true(store_close(running));
    test_folder_remove(&other);
}

UNIT_TEST(lock_is_refused_in_a_folder_that_no_node_has_used, set_up, tear_down)
{
    struct store *running = open_in(*state, 0);
    struct test_folder other = test_folder_new();
    assert_null(try_to_open(&other, dup(store_lmdb_lock(running))));
    assert_true(store_close(running));
    test_folder_remove(&other);
}

UNIT_TEST(lock_that_is_a_pipe_or_is_not_open_is_refused, set_up, tear_down)
{
    int ends[2];
    assert_true(store_close(open_in(*state, 0)));
    assert_int_equal(pipe(ends), 0);
    assert_null(try_to_open(*state, ends[0]));
    close(ends[1]);
    assert_null(try_to_open(*state, INT_MAX));
}
