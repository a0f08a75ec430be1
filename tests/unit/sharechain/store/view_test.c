// The LMDB store reads while it commits. LMDB reuses pages of older snapshots, and without its lock
// file it does not know which snapshot is being read. This file therefore replaces the C library
// function that syncs the new pages, and reads everything at that moment: all pages of the commit
// are written, and its root is not.
#include "sharechain/store/lmdb_committer.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "tests/support/seeded.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

#define KEYS           100
#define VALUE_SIZE_MAX 2400 // the largest have pages of their own; all together fit into one range
#define COMMITS        500
#define PUTS_MAX       30

struct table {
    uint64_t values[KEYS]; // 0: none; else the seed of the value's size and bytes
};

struct fixture {
    struct seeded seeded;
    struct lmdb_committer *file;
    struct table committed;
    size_t reads_during_commits;
};

static struct fixture *fixture(void)
{
    static struct fixture shared;
    return &shared;
}

static size_t make_value(uint64_t seed, uint8_t bytes[VALUE_SIZE_MAX])
{
    struct seeded seeded = {seed};
    size_t size = 1 + (size_t)seeded_below(&seeded, VALUE_SIZE_MAX);
    seeded_bytes(&seeded, bytes, size);
    return size;
}

// The file must contain exactly the last commit.
static void check(struct fixture *fixture)
{
    struct lmdb_range range = {.table = STORE_WORKERS};
    struct lmdb_item item;
    range.entries = buffer_init(SIZE_MAX);
    assert_true(lmdb_view_read(lmdb_committer_view(fixture->file), &range));
    assert_false(range.has_more);
    struct reader entries = reader_init(range.entries.data, range.entries.size);
    for (uint8_t key = 0; key < KEYS; key++) {
        uint8_t bytes[VALUE_SIZE_MAX];
        if (fixture->committed.values[key] == 0)
            continue;
        assert_true(lmdb_range_next(&entries, &item));
        assert_int_equal(item.key_size, 1);
        assert_int_equal(item.key[0], key);
        assert_int_equal(item.value_size, make_value(fixture->committed.values[key], bytes));
        assert_memory_equal(item.value, bytes, item.value_size);
    }
    assert_false(lmdb_range_next(&entries, &item));
    buffer_clear(&range.entries);
}

// Replaces that of the C library. Nothing here depends on what survives a power failure. The
// parameter's name in the system header is reserved.
// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
int fdatasync(int)
{
    if (fixture()->file != nullptr) {
        check(fixture());
        fixture()->reads_during_commits++;
    }
    return 0;
}

static struct store_entry *make_entry(struct fixture *fixture, struct table *table)
{
    uint8_t bytes[VALUE_SIZE_MAX];
    uint8_t key = (uint8_t)seeded_below(&fixture->seeded, KEYS);
    bool is_removal = seeded_below(&fixture->seeded, 4) == 0;
    table->values[key] = is_removal ? 0 : seeded_u64(&fixture->seeded) | 1;
    size_t size = is_removal ? 0 : make_value(table->values[key], bytes);
    struct store_entry *entry = store_entry_new(STORE_WORKERS, &key, 1, bytes, size);
    entry->is_removal = is_removal;
    return entry;
}

static void commit(struct fixture *fixture)
{
    struct table table = fixture->committed;
    struct store_entry *first = make_entry(fixture, &table), *last = first;
    for (uint64_t more = seeded_below(&fixture->seeded, PUTS_MAX); more > 0; more--) {
        last->next = make_entry(fixture, &table);
        last = last->next;
    }
    assert_int_equal(lmdb_committer_commit(fixture->file, first, last), 0);
    fixture->committed = table;
    while (first != nullptr) {
        struct store_entry *next = first->next;
        free(first);
        first = next;
    }
}

UNIT_TEST(reader_sees_the_last_commit_until_the_next_is_whole)
{
    struct test_folder folder = test_folder_new();
    struct error error = {};
    struct lmdb_committer *file = lmdb_committer_open(
        &(struct store_lmdb_options){.path = folder.path, .map_size_first = 128 << 10}, &error);
    assert_non_null(file);
    *fixture() = (struct fixture){.seeded = {7}, .file = file};
    for (size_t i = 0; i < COMMITS; i++) {
        commit(fixture());
        check(fixture());
    }
    assert_true(fixture()->reads_during_commits >= COMMITS * 9 / 10);
    fixture()->file = nullptr;
    lmdb_committer_close(file);
    test_folder_remove(&folder);
}
