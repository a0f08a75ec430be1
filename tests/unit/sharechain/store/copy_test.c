// Copies of a store that stays in use.
#include "sharechain/store/copy.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "tests/support/raw_store.h"
#include "tests/support/seeded.h"
#include "tests/support/settle.h"
#include "tests/support/store_memory.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

#define KEYS           2000u
#define VALUE_SIZE_MAX 2000u
#define PUTS_BEFORE    6000u

struct test {
    struct test_folder folder;
    struct store *store;
    struct store *model; // in memory; gets the same puts
    struct seeded seeded;
};

static struct store *open_at(const char *path)
{
    struct error error = {};
    struct store *store = store_lmdb_open(&(struct store_lmdb_options){.path = path}, &error);
    if (store == nullptr)
        fail_msg("%s", error.text);
    return store;
}

static int set_up(void **state)
{
    struct test *test = calloc(1, sizeof *test);
    assert_non_null(test);
    test->folder = test_folder_new();
    test->store = open_at(test->folder.path);
    test->model = store_memory_new();
    test->seeded = (struct seeded){11};
    *state = test;
    return 0;
}

static int tear_down(void **state)
{
    struct test *test = *state;
    store_close(test->store);
    store_close(test->model);
    test_folder_remove(&test->folder);
    free(test);
    return 0;
}

// Puts and removes at random in all tables, and waits until it is on disk.
static void change(struct test *test, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        uint8_t value[VALUE_SIZE_MAX];
        enum store_table table = (enum store_table)seeded_below(&test->seeded, STORE_TABLES_COUNT);
        uint32_t key = (uint32_t)seeded_below(&test->seeded, KEYS);
        size_t size = (size_t)seeded_below(&test->seeded, VALUE_SIZE_MAX);
        seeded_bytes(&test->seeded, value, size);
        if (seeded_below(&test->seeded, 4) == 0) {
            store_remove(test->store, table, &key, sizeof key);
            store_remove(test->model, table, &key, sizeof key);
        } else {
            store_put(test->store, table, &key, sizeof key, value, size);
            store_put(test->model, table, &key, sizeof key, value, size);
        }
    }
    assert_true(store_settle(test->store, SETTLE_MS));
}

static bool write_entry(void *context, const void *key, size_t key_size, const void *value,
                        size_t value_size)
{
    write_u64(context, key_size);
    write_bytes(context, key, key_size);
    write_u64(context, value_size);
    write_bytes(context, value, value_size);
    return true;
}

static void assert_same_content(struct store *a, struct store *b)
{
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++) {
        struct buffer in_a = buffer_init(SIZE_MAX);
        struct buffer in_b = buffer_init(SIZE_MAX);
        raw_each(a, table, nullptr, 0, write_entry, &in_a);
        raw_each(b, table, nullptr, 0, write_entry, &in_b);
        assert_int_equal(in_a.size, in_b.size);
        assert_true(in_a.size > 0);
        assert_memory_equal(in_a.data, in_b.data, in_a.size);
        buffer_clear(&in_a);
        buffer_clear(&in_b);
    }
}

// Copies the store while it changes: by `changes` entries before each of the first parts.
static void copy_meanwhile(struct test *test, struct store *out, size_t changes)
{
    struct store_copy *copy = store_copy_begin(test->store);
    assert_non_null(copy);
    struct buffer part = buffer_init(SIZE_MAX);
    enum store_copy_part state = STORE_COPY_MORE;
    for (size_t i = 0; state == STORE_COPY_MORE; i++) {
        if (i < 40)
            change(test, changes);
        buffer_reset(&part);
        state = store_copy_next(copy, &part);
        assert_true(store_copy_apply(out, part.data, part.size));
    }
    assert_int_equal(state, STORE_COPY_LAST);
    buffer_clear(&part);
    store_copy_end(copy);
}

// A large node saves all its histories just before a backup.
UNIT_TEST(puts_before_a_copy_do_not_count_as_changes_during_it, set_up, tear_down)
{
    struct test *test = *state;
    static const uint8_t value[1 << 20];
    while (!store_hold(test->store, true))
        assert_true(store_settle(test->store, SETTLE_MS));
    for (uint32_t key = 0; key < 65; key++)
        store_put(test->store, STORE_WORKERS, &key, sizeof key, value, sizeof value);
    struct store_copy *copy = store_copy_begin(test->store);
    store_hold(test->store, false);
    assert_true(store_settle(test->store, SETTLE_MS));
    struct buffer part = buffer_init(SIZE_MAX);
    assert_int_equal(store_copy_next(copy, &part), STORE_COPY_MORE);
    buffer_clear(&part);
    store_copy_end(copy);
}

UNIT_TEST(copy_is_the_state_of_its_end, set_up, tear_down)
{
    struct test *test = *state;
    static const size_t changes[] = {0, 50, 2500}; // the last are several parts long
    change(test, PUTS_BEFORE);
    for (size_t i = 0; i < sizeof changes / sizeof changes[0]; i++) {
        struct store *copy = store_memory_new();
        copy_meanwhile(test, copy, changes[i]);
        assert_same_content(copy, test->model);
        store_close(copy);
    }
}

UNIT_TEST(copy_has_the_puts_that_waited_for_their_commit, set_up, tear_down)
{
    struct test *test = *state;
    struct store *copy = store_memory_new();
    struct store_copy *source;
    struct buffer part = buffer_init(SIZE_MAX);
    store_put(test->store, STORE_META, "late", 4, "", 0);
    source = store_copy_begin(test->store);
    assert_int_equal(store_copy_next(source, &part), STORE_COPY_LAST);
    assert_true(store_copy_apply(copy, part.data, part.size));
    assert_true(raw_get(copy, STORE_META, "late", 4, &part));
    buffer_clear(&part);
    store_copy_end(source);
    store_close(copy);
}

UNIT_TEST(copy_has_the_puts_and_removals_that_the_disk_does_not_take, set_up, tear_down)
{
    struct test *test = *state;
    struct store *copy = store_memory_new();
    change(test, PUTS_BEFORE);
    store_hold(test->store, true);
    change(test, PUTS_BEFORE);
    copy_meanwhile(test, copy, 0);
    assert_true(store_pending_bytes(test->store) > 3u << 20); // several parts
    assert_same_content(copy, test->model);
    store_close(copy);
}

UNIT_TEST(one_copy_at_a_time, set_up, tear_down)
{
    struct test *test = *state;
    assert_null(store_copy_begin(test->model));
    struct store_copy *copy = store_copy_begin(test->store);
    assert_non_null(copy);
    assert_null(store_copy_begin(test->store));
    store_copy_end(copy);
    copy = store_copy_begin(test->store);
    assert_non_null(copy);
    store_copy_end(copy);
}

UNIT_TEST(damaged_part_is_refused, set_up, tear_down)
{
    struct test *test = *state;
    static const uint8_t cut[] = {0, 0, 1, 9}, no_table[] = {200, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 7},
                         no_key[11] = {};
    assert_false(store_copy_apply(test->model, cut, sizeof cut));
    assert_false(store_copy_apply(test->model, no_table, sizeof no_table));
    assert_false(store_copy_apply(test->model, no_key, sizeof no_key));
    static const uint8_t long_key[11 + STORE_KEY_SIZE_MAX + 1] = {0, 0, STORE_KEY_SIZE_MAX + 1};
    assert_false(store_copy_apply(test->model, long_key, sizeof long_key));
    static const char schema[] = "\0\0\6\0\0\0\0\0\0\0\0schema";
    static const char no_seal[] = "\0\1\11\0\0\0\0\0\0\0\0checksums";
    assert_false(store_copy_apply(test->model, schema, sizeof schema - 1));
    assert_false(store_copy_apply(test->model, no_seal, sizeof no_seal - 1));
}

UNIT_TEST(file_that_is_cut_short_is_not_intact, set_up, tear_down)
{
    struct test *test = *state;
    char path[TEST_PATH_SIZE];
    change(test, PUTS_BEFORE);
    store_close(test->store);
    int file = open(test_folder_file(&test->folder, "store.mdb", path), O_RDWR | O_CLOEXEC);
    assert_true(store_lmdb_is_intact(file));
    assert_int_equal(ftruncate(file, lseek(file, 0, SEEK_END) / 2), 0);
    assert_false(store_lmdb_is_intact(file));
    assert_int_equal(ftruncate(file, 0), 0);
    assert_false(store_lmdb_is_intact(file));
    close(file);
    unlink(path);
    test->store = open_at(test->folder.path);
}
