// The LMDB store with a damaged file: it keeps every intact record, returns no wrong one, reports
// the damage once, and can be written afterwards.
#include "sharechain/store/store.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "sharechain/store/lmdb_checksum.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/store/sample.h"

#define FIRST       80 // the records below were removed
#define END         400
#define COUNT       (END - FIRST)
#define PAGE        ((size_t)sysconf(_SC_PAGESIZE))
#define IN_LEAF_MAX (PAGE / 128) // records of the sample
#define SHARE       202          // a record of STORE_SHARES

// Nothing here depends on what survives a power failure, and there are thousands of commits. The
// parameters' names in the system header are reserved.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
int fdatasync(int fd)
{
    return fd < 0 ? -1 : 0;
}

int fsync(int fd)
{
    return fdatasync(fd);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)

// A file with branches, large values and free pages. The last commit changes no record.
static struct buffer make_file(struct sample *sample)
{
    sample_open(sample);
    sample_put(sample->store, 0, END);
    assert_true(store_settle(sample->store, SETTLE_MS));
    sample_remove(sample->store, 0, FIRST);
    assert_true(store_settle(sample->store, SETTLE_MS));
    sample_put(sample->store, END - 1, END);
    sample_close(sample);
    return sample_read_file(sample);
}

// Changes every table, and checks that this loses nothing and that no damage is left.
static void check_afterwards(struct sample *sample, uint32_t count)
{
    struct store_notice notice;
    sample_put(sample->store, END, END + 100);
    sample_close(sample);
    sample_open(sample);
    assert_false(store_next_notice(sample->store, &notice));
    assert_int_equal(sample_count(sample->store, FIRST, END + 100), count + 100);
    sample_close(sample);
}

// Opens the damaged file. Returns the number of lost records.
static uint32_t count_lost(struct sample *sample)
{
    struct store_notice notice = {.kind = STORE_NOTICE_KINDS};
    if (!sample_try_to_open(sample, 0)) { // the number of the schema has no checksum
        assert_non_null(strstr(sample->error.text, "of a newer shoal"));
        return 0;
    }
    (void)store_next_notice(sample->store, &notice);
    uint32_t count = sample_count(sample->store, FIRST, END);
    if (count < COUNT)
        assert_int_equal(notice.kind, STORE_REPAIRED);
    check_afterwards(sample, count);
    return COUNT - count;
}

static void write_flipped(const struct sample *sample, const struct buffer *file, size_t bit)
{
    file->data[bit / 8] ^= (uint8_t)(1u << bit % 8);
    sample_write_file(sample, file->data, file->size);
    file->data[bit / 8] ^= (uint8_t)(1u << bit % 8);
}

UNIT_TEST(checksum_is_fixed_and_covers_table_key_and_value)
{
    uint8_t bytes[80];
    for (size_t i = 0; i < sizeof bytes; i++)
        bytes[i] = (uint8_t)i;
    const struct lmdb_item item = {bytes, 9, bytes + 9, sizeof bytes - 9};
    uint64_t checksum = lmdb_checksum_compute(STORE_SHARES, &item);
    assert_int_equal(checksum, UINT64_C(0x944bef9a5622b875)); // files on disks depend on it
    assert_int_not_equal(lmdb_checksum_compute(STORE_BODIES, &item), checksum);
    const struct lmdb_item shifted = {bytes, 8, bytes + 8, sizeof bytes - 8};
    assert_int_not_equal(lmdb_checksum_compute(STORE_SHARES, &shifted), checksum);
    for (size_t bit = 0; bit < 8 * sizeof bytes; bit++) {
        bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
        assert_int_not_equal(lmdb_checksum_compute(STORE_SHARES, &item), checksum);
        bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
    }
}

// The checks must accept all that LMDB writes: splits, merges, emptied tables, large values that
// are replaced within one commit, and long lists of free pages.
UNIT_TEST(intact_file_is_never_reported, sample_set_up, sample_tear_down)
{
    static const uint8_t value[300000] = {};
    struct sample *sample = *state;
    struct seeded seeded = {3};
    struct store_notice notice;
    const char *wanted = getenv("STORE_ROUNDS");
    sample_open(sample);
    for (long round = wanted == nullptr ? 40 : strtol(wanted, nullptr, 10); round > 0; round--) {
        for (uint64_t changes = 1 + seeded_below(&seeded, 4); changes > 0; changes--) {
            uint32_t first = (uint32_t)seeded_below(&seeded, 3000);
            uint32_t count = (uint32_t)seeded_below(&seeded, 1500);
            uint8_t key[STORE_KEY_SIZE_MAX] = {(uint8_t)seeded_below(&seeded, 3)};
            if (seeded_below(&seeded, 2) == 0)
                sample_put(sample->store, first, first + count);
            else
                sample_remove(sample->store, first / 2, first + 2 * count);
            store_put(sample->store, STORE_META, key, sizeof key, value,
                      (size_t)seeded_below(&seeded, sizeof value));
        }
        assert_true(store_settle(sample->store, SETTLE_MS));
        assert_false(store_next_notice(sample->store, &notice));
        sample_close(sample);
        sample_open(sample);
        assert_false(store_next_notice(sample->store, &notice));
    }
}

UNIT_TEST(damaged_record_is_absent_and_reported_once, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = make_file(sample);
    static const struct {
        uint32_t record;
        const char *lost;
    } cases[] = {{SHARE, "shares: 1"},
                 {SHARE + 2, "found blocks: 1"},
                 {SHARE + 3, "miners' work and histories: 1"}};
    for (size_t i = 0; i < 3; i++) {
        write_flipped(sample, &file, 8 * sample_find(&file, cases[i].record));
        sample_open(sample);
        struct store_notice notice = sample_await_notice(sample, STORE_REPAIRED);
        assert_string_equal(notice.lost, cases[i].lost);
        assert_int_equal(notice.lost_tables, 1u << cases[i].record % STORE_TABLES_COUNT);
        assert_int_equal(sample_marks(sample->store), notice.lost_tables);
        assert_string_equal(notice.kept, "");
        assert_false(sample_has(sample->store, cases[i].record));
        check_afterwards(sample, COUNT - 1);
    }
    buffer_clear(&file);
}

// Most bytes of a file are values, so this aims at LMDB's own: meta pages, the headers and slots at
// the start of each page, and the nodes at its end. The environment can ask for more runs.
UNIT_TEST(flipped_bit_in_a_structure_loses_one_record_at_most, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = make_file(sample);
    struct seeded seeded = {24};
    const char *wanted = getenv("STORE_FLIPS");
    for (long run = wanted == nullptr ? 240 : strtol(wanted, nullptr, 10); run > 0; run--) {
        size_t page = (size_t)seeded_below(&seeded, run % 4 == 0 ? 2 : file.size / PAGE);
        size_t offset = (size_t)seeded_below(&seeded, run % 4 == 1 ? 32 : 152);
        if (run % 4 == 2)
            offset = PAGE - 1 - offset;
        if (run % 4 == 3) { // the header and key of the lowest node
            uint16_t nodes;
            memcpy(&nodes, file.data + page * PAGE + 14, sizeof nodes);
            offset = (nodes + offset % 32) % PAGE;
        }
        write_flipped(sample, &file, 8 * (page * PAGE + offset) + seeded_below(&seeded, 8));
        assert_in_range(count_lost(sample), 0, 1);
    }
    buffer_clear(&file);
}

// Redirects the branch entry of a record's leaf to the leaf of another record.
static void redirect(const struct sample *sample, struct buffer *file, uint32_t from, uint32_t to)
{
    uint32_t wrong = (uint32_t)(sample_find(file, to) / PAGE);
    uint32_t right = (uint32_t)(sample_find(file, from) / PAGE);
    for (uint8_t *page = file->data; page < file->data + file->size; page += PAGE) {
        uint16_t header[9]; // [5]: flags, 1 in a branch; [8]: offset of the first node
        memcpy(header, page, sizeof header);
        if (header[5] == 1 && header[8] < PAGE && memcmp(page + header[8], &right, 4) == 0)
            memcpy(page + header[8], &wrong, 4);
    }
    sample_write_file(sample, file->data, file->size);
}

// The store is held, or its rescue could end between two attempts of the read.
static void assert_read_fails(struct sample *sample, uint32_t record)
{
    assert_true(store_hold(sample->store, true));
    assert_int_equal(sample_get(sample->store, record), FOUND_LATER);
    store_hold(sample->store, false);
}

// Both tables have the same keys, so only the checksums and the use of a page by two tables show
// it.
UNIT_TEST(page_number_that_leads_into_another_table_loses_nothing, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    for (size_t is_running = 0; is_running < 2; is_running++) {
        unlink(sample->path);
        sample_open(sample);
        sample_put(sample->store, 4, 6);
        for (uint8_t i = 1; i <= 2; i++) { // too large for one leaf
            static const uint8_t value[16384] = {};
            for (enum store_table table = STORE_BLOCKS; table <= STORE_WORKERS; table++) {
                store_put(sample->store, table, (uint8_t[]){i, 0}, 2, value, PAGE * 7 / 16);
                store_put(sample->store, table, (uint8_t[]){i, 1}, 2, value, PAGE * 7 / 16);
            }
        }
        sample_close(sample);
        struct buffer file = sample_read_file(sample);
        if (is_running)
            sample_open(sample);
        redirect(sample, &file, 4, 5);
        if (is_running)
            assert_read_fails(sample, 4);
        else
            sample_open(sample);
        assert_string_equal(sample_await_notice(sample, STORE_REPAIRED).lost, "no known record");
        sample_close(sample);
        sample_open(sample);
        assert_int_equal(sample_count(sample->store, 4, 6), 2);
        sample_close(sample);
        buffer_clear(&file);
    }
}

UNIT_TEST(zeroed_page_loses_only_its_own_records, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = make_file(sample), damaged = sample_read_file(sample);
    uint32_t lost = 0;
    for (size_t offset = 0; offset < file.size; offset += PAGE) {
        memset(damaged.data + offset, 0, PAGE);
        sample_write_file(sample, damaged.data, damaged.size);
        memcpy(damaged.data + offset, file.data + offset, PAGE);
        uint32_t count = count_lost(sample);
        assert_in_range(count, 0, IN_LEAF_MAX);
        lost += count;
    }
    // Each record is in one leaf; a large one also has one or two pages of its own.
    assert_in_range(lost, COUNT, COUNT + 2 * (COUNT / 29 + 1));
    buffer_clear(&file);
    buffer_clear(&damaged);
}

UNIT_TEST(shortened_file_keeps_the_records_before_the_cut, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    sample_put(sample->store, FIRST, END);
    sample_close(sample);
    struct buffer file = sample_read_file(sample);
    for (size_t tenth = 2; tenth < 10; tenth++) {
        size_t cut = file.size * tenth / 10;
        sample_write_file(sample, file.data, cut);
        sample_open(sample);
        sample_await_notice(sample, STORE_REPAIRED);
        for (uint32_t n = FIRST; n < END; n += 7) {
            // The page splits of STORE_META leave copies in free space.
            if (n % 29 != 0 && n % STORE_TABLES_COUNT != STORE_META &&
                sample_find(&file, n) < cut / PAGE * PAGE)
                assert_true(sample_has(sample->store, n));
        }
        check_afterwards(sample, sample_count(sample->store, FIRST, END));
    }
    buffer_clear(&file);
}

UNIT_TEST(file_without_any_record_is_refused_and_left_alone, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = make_file(sample);
    struct seeded seeded = {5};
    seeded_bytes(&seeded, file.data + 2 * PAGE, file.size - 2 * PAGE);
    sample_write_file(sample, file.data, file.size);
    assert_false(sample_try_to_open(sample, 0));
    assert_non_null(strstr(sample->error.text, "move it away"));
    struct buffer after = sample_read_file(sample);
    assert_int_equal(after.size, file.size);
    assert_memory_equal(after.data, file.data, file.size);
    buffer_clear(&after);
    buffer_clear(&file);
}

UNIT_TEST(record_damaged_while_running_is_absent_and_reported_once, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = make_file(sample);
    sample_open(sample);
    write_flipped(sample, &file, 8 * sample_find(&file, SHARE));
    assert_false(sample_has(sample->store, SHARE));
    assert_string_equal(sample_await_notice(sample, STORE_REPAIRED).lost, "shares: 1");
    check_afterwards(sample, COUNT - 1);
    buffer_clear(&file);
}

// Flips a high bit in the first slot of the page of this record.
static void break_leaf(const struct sample *sample, const struct buffer *file, uint32_t record)
{
    write_flipped(sample, file, 8 * (sample_find(file, record) / PAGE * PAGE + 17) + 7);
}

UNIT_TEST(read_of_a_page_damaged_while_running_is_refused_until_the_rescue, sample_set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = make_file(sample);
    sample_open(sample);
    break_leaf(sample, &file, SHARE);
    assert_read_fails(sample, SHARE);
    assert_string_equal(sample_await_notice(sample, STORE_REPAIRED).lost, "shares: 1");
    check_afterwards(sample, COUNT - 1);
    buffer_clear(&file);
}

UNIT_TEST(commit_to_a_file_damaged_while_running_rescues_it_first, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = make_file(sample);
    for (size_t is_cut = 0; is_cut < 2; is_cut++) {
        sample_write_file(sample, file.data, file.size);
        sample_open(sample);
        if (is_cut)
            sample_write_file(sample, file.data, file.size / 2);
        else
            break_leaf(sample, &file, SHARE);
        sample_put(sample->store, FIRST, END);
        assert_true(store_settle(sample->store, SETTLE_MS));
        sample_await_notice(sample, STORE_REPAIRED);
        check_afterwards(sample, COUNT);
    }
    buffer_clear(&file);
}

UNIT_TEST(successor_repairs_records_after_the_takeover_and_refuses_broken_pages, sample_set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = make_file(sample);
    sample_open(sample);
    struct store *old = sample->store;
    assert_true(store_hold(old, true));
    break_leaf(sample, &file, SHARE);
    assert_false(sample_try_to_open(sample, dup(store_lmdb_lock(old))));
    assert_non_null(strstr(sample->error.text, "restart the node"));
    write_flipped(sample, &file, 8 * sample_find(&file, SHARE));
    assert_true(sample_try_to_open(sample, dup(store_lmdb_lock(old))));
    assert_true(store_reread(sample->store));
    assert_true(store_close(old));
    sample_put(sample->store, SHARE, SHARE + 1); // fetched again
    store_hold(sample->store, false);
    store_flush(sample->store);
    assert_string_equal(sample_await_notice(sample, STORE_REPAIRED).lost, "shares: 1");
    check_afterwards(sample, COUNT);
    buffer_clear(&file);
}

UNIT_TEST(damaged_page_of_schema_1_loses_only_its_own_records, sample_set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_write_old(sample, FIRST, END, 1);
    struct buffer file = sample_read_file(sample);
    break_leaf(sample, &file, SHARE);
    assert_in_range(count_lost(sample), 1, IN_LEAF_MAX);
    buffer_clear(&file);
}
