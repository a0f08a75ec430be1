// Migration and compaction of the LMDB store: between commits, with a crash at any sync, and on a
// small disk. This file replaces the C library functions that sync and report free space.
#include "sharechain/store/store.h"

#include <stdatomic.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/wait.h>
#include <unistd.h>
#include "sharechain/store/copy.h"
#include "sharechain/store/lmdb_committer.h"
#include "tests/support/raw_store.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/store/sample.h"

#define OLD_END    5000  // records of 3 MB: several steps
#define LARGE_END  60000 // records of 40 MB
#define LARGE_KEPT 55000 // the records below it are removed
#define CRASHED    42

struct disk {
    atomic_long syncs_until_crash; // 0: never
    atomic_long syncs_until_error; // 0: never
    atomic_bool is_small;
    atomic_bool is_full;
};

static struct disk *disk(void)
{
    static struct disk shared;
    return &shared;
}

// The parameters' names in the system header are reserved.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
int fdatasync(int)
{
    if (disk()->syncs_until_crash > 0 && --disk()->syncs_until_crash == 0)
        _exit(CRASHED);
    errno = ENOSPC;
    if (disk()->syncs_until_error > 0 && --disk()->syncs_until_error == 0)
        return -1;
    return disk()->is_full ? -1 : 0;
}

int fsync(int fd)
{
    return fdatasync(fd);
}

int fstatvfs(int, struct statvfs *system)
{
    *system = (struct statvfs){
        .f_frsize = 4096, .f_blocks = 1 << 20, .f_bavail = disk()->is_small ? 100 : 1 << 20};
    return 0;
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)

static int set_up(void **state)
{
    disk()->is_small = disk()->is_full = false;
    return sample_set_up(state);
}

static uint64_t size_of(const struct sample *sample, const char *name)
{
    char path[TEST_PATH_SIZE];
    struct stat file;
    bool exists = stat(test_folder_file(&sample->folder, name, path), &file) == 0;
    return exists ? (uint64_t)file.st_size : 0;
}

// The store must have exactly these records, and no damage.
static void check_closed(struct sample *sample, uint32_t first, uint32_t end)
{
    struct store_notice notice;
    sample_open(sample);
    assert_false(store_next_notice(sample->store, &notice));
    assert_int_equal(sample_count(sample->store, first, end), end - first);
    assert_int_equal(sample_count(sample->store, 0, first), 0);
    assert_int_equal(size_of(sample, "store.new"), 0);
    sample_close(sample);
}

// Without threads, the test decides when the steps happen.
static struct lmdb_committer *open_file(const struct sample *sample)
{
    struct error error;
    const struct store_lmdb_options options = {.path = sample->folder.path,
                                               .map_size_first = 1 << 20};
    return lmdb_committer_open(&options, &error);
}

static int commit_one(struct lmdb_committer *file, enum store_table table, uint8_t key,
                      bool is_removal)
{
    struct store_entry *entry = store_entry_new(table, &key, 1, nullptr, 0);
    entry->is_removal = is_removal;
    int result = lmdb_committer_commit(file, entry, entry);
    free(entry);
    return result;
}

UNIT_TEST(store_of_schema_1_that_is_only_read_stays_as_it_is, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_write_old(sample, 0, OLD_END, 1);
    struct buffer before = sample_read_file(sample);
    check_closed(sample, 0, OLD_END);
    struct buffer after = sample_read_file(sample);
    assert_int_equal(after.size, before.size);
    assert_true(memcmp(after.data, before.data, before.size) == 0);
    buffer_clear(&before);
    buffer_clear(&after);
}

UNIT_TEST(schema_0_is_refused, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_write_old(sample, 0, 10, 0);
    assert_false(sample_try_to_open(sample, 0));
    assert_non_null(strstr(sample->error.text, "format that this version does not support"));
}

UNIT_TEST(migration_needs_no_second_file_and_adds_all_checksums, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    disk()->is_small = true;
    sample_write_old(sample, 0, 4 * OLD_END, 1);
    uint64_t before = size_of(sample, "store.mdb");
    sample_open(sample);
    sample_remove(sample->store, 0, 100);
    store_flush(sample->store);
    assert_int_equal(sample_count(sample->store, 0, 4 * OLD_END), 4 * OLD_END - 100);
    assert_in_range(sample_await_notice(sample, STORE_MIGRATED).file_bytes, 1, before * 3 / 2);
    sample_close(sample);
    check_closed(sample, 100, 4 * OLD_END);
    struct buffer file = sample_read_file(sample);
    for (size_t i = 0; i < 2; i++) { // a free page may have the record too
        size_t offset = sample_find(&file, 202);
        file.data[offset] ^= 1;
        sample_write_file(sample, file.data, file.size);
        sample_open(sample);
        bool has_record = sample_has(sample->store, 202);
        assert_int_equal(store_read_schema(sample->store), STORE_SCHEMA);
        sample_close(sample);
        if (!has_record)
            break;
        assert_int_equal(i, 0);
    }
    buffer_clear(&file);
}

// Does all chores in a process that ends at its nth sync. Returns false if there were fewer.
static bool crashes_at(const struct sample *sample, long nth)
{
    int status = 0;
    pid_t child = fork();
    if (child == 0) {
        disk()->syncs_until_crash = nth;
        struct lmdb_committer *file = open_file(sample);
        if (file == nullptr || commit_one(file, STORE_META, 1, true) != 0)
            _exit(1);
        while (lmdb_committer_has_chore(file))
            lmdb_committer_do_chore(file);
        _exit(0);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFEXITED(status) && (WEXITSTATUS(status) == 0 || WEXITSTATUS(status) == CRASHED));
    return WEXITSTATUS(status) == CRASHED;
}

UNIT_TEST(migration_survives_a_crash_at_every_sync, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    long nth = 1;
    for (bool has_crashed = true; has_crashed; nth++) {
        unlink(sample->path);
        sample_write_old(sample, 0, OLD_END, 1);
        has_crashed = crashes_at(sample, nth);
        check_closed(sample, 0, OLD_END);
        assert_false(crashes_at(sample, 0));
        check_closed(sample, 0, OLD_END);
    }
    assert_true(nth > 5);
}

UNIT_TEST(first_commit_raises_the_schema_for_older_programs, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_write_old(sample, 0, OLD_END, 1);
    struct lmdb_committer *file = open_file(sample);
    assert_int_equal(commit_one(file, STORE_META, 1, false), 0);
    lmdb_committer_close(file);
    sample_open(sample);
    assert_int_equal(store_read_schema(sample->store), STORE_SCHEMA);
}

UNIT_TEST(commit_notes_that_the_disk_is_nearly_full, set_up, sample_tear_down)
{
    struct lmdb_committer *file = open_file(*state);
    for (uint8_t i = 0; i < 3; i++) {
        disk()->is_small = i == 1;
        assert_int_equal(commit_one(file, STORE_META, i, false), 0);
        assert_int_equal(lmdb_committer_is_nearly_full(file), i == 1);
    }
    lmdb_committer_close(file);
}

static void make_mostly_free(struct sample *sample)
{
    disk()->is_small = true;
    sample_open(sample);
    sample_put(sample->store, 0, LARGE_END);
    sample_remove(sample->store, 0, LARGE_KEPT);
    sample_close(sample);
    disk()->is_small = false;
}

UNIT_TEST(running_store_is_compacted_once_the_disk_has_room, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    make_mostly_free(sample);
    uint64_t before = size_of(sample, "store.mdb");
    disk()->is_small = true;
    struct lmdb_committer *file = open_file(sample);
    assert_int_equal(commit_one(file, STORE_META, 1, true), 0);
    assert_false(lmdb_committer_has_chore(file));
    lmdb_committer_close(file);
    disk()->is_small = false;
    sample_open(sample);
    sample_put(sample->store, LARGE_END, LARGE_END + 1);
    store_flush(sample->store);
    assert_in_range(sample_await_notice(sample, STORE_COMPACTED).file_bytes, 1, before / 8);
    assert_in_range(size_of(sample, "store.mdb"), 1, before / 8);
    assert_int_equal(sample_count(sample->store, 0, LARGE_END), LARGE_END - LARGE_KEPT);
    sample_put(sample->store, LARGE_END, LARGE_END + 100);
    sample_close(sample);
    check_closed(sample, LARGE_KEPT, LARGE_END + 100);
}

UNIT_TEST(commits_between_the_steps_of_a_compaction_are_kept, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct store_notice notice;
    uint8_t steps = 0;
    make_mostly_free(sample);
    struct lmdb_committer *file = open_file(sample);
    while (!lmdb_committer_next_notice(file, &notice)) {
        steps++;
        for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++) {
            assert_int_equal(commit_one(file, table, 0, steps % 2 == 0), 0); // the lowest key
            assert_int_equal(commit_one(file, table, steps, false), 0);
        }
        assert_true(lmdb_committer_has_chore(file));
        lmdb_committer_do_chore(file);
    }
    assert_true(steps >= 3);
    assert_false(lmdb_committer_has_chore(file));
    lmdb_committer_close(file);
    check_closed(sample, LARGE_KEPT, LARGE_END);
    sample_open(sample);
    struct buffer out = buffer_init(0);
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++) {
        for (uint8_t key = 0; key <= steps; key++)
            assert_int_equal(raw_get(sample->store, table, &key, 1, &out),
                             key > 0 || steps % 2 == 1);
    }
}

UNIT_TEST(compaction_gives_way_when_the_disk_fills_up, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    make_mostly_free(sample);
    struct lmdb_committer *file = open_file(sample);
    assert_int_equal(commit_one(file, STORE_META, 1, true), 0);
    lmdb_committer_do_chore(file);
    assert_true(size_of(sample, "store.new") > 0);
    disk()->is_full = true;
    assert_int_equal(commit_one(file, STORE_META, 1, false), ENOSPC);
    assert_int_equal(size_of(sample, "store.new"), 0);
    disk()->is_full = false;
    assert_int_equal(commit_one(file, STORE_META, 1, false), 0);
    assert_false(lmdb_committer_has_chore(file));
    lmdb_committer_close(file);
    check_closed(sample, LARGE_KEPT, LARGE_END);
}

UNIT_TEST(compaction_survives_a_crash_at_every_sync, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    make_mostly_free(sample);
    uint64_t before = size_of(sample, "store.mdb");
    long nth = 1;
    for (; crashes_at(sample, nth); nth++)
        check_closed(sample, LARGE_KEPT, LARGE_END);
    check_closed(sample, LARGE_KEPT, LARGE_END);
    assert_in_range(size_of(sample, "store.mdb"), 1, before / 8);
    assert_true(nth > 5);
}

UNIT_TEST(rescue_survives_a_crash_and_names_the_space_that_it_needs, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_write_old(sample, 0, OLD_END, 1);
    struct buffer file = sample_read_file(sample);
    file.data[16] ^= 1; // LMDB's magic number
    sample_write_file(sample, file.data, file.size);
    buffer_clear(&file);
    disk()->is_small = true;
    assert_false(sample_try_to_open(sample, 0));
    assert_non_null(strstr(sample->error.text, "MB of free space: free some space"));
    disk()->is_small = false;
    long nth = 1;
    while (crashes_at(sample, nth))
        nth++;
    assert_true(nth > 3);
    check_closed(sample, 0, OLD_END);
}

static struct lmdb_committer *begin_compaction(const struct sample *sample)
{
    struct lmdb_committer *file = open_file(sample);
    assert_int_equal(commit_one(file, STORE_META, 1, true), 0);
    lmdb_committer_do_chore(file);
    assert_true(size_of(sample, "store.new") > 0);
    return file;
}

UNIT_TEST(compaction_ends_at_a_stop_and_when_its_file_misses_a_commit, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    make_mostly_free(sample);
    lmdb_committer_close(begin_compaction(sample));
    assert_int_equal(size_of(sample, "store.new"), 0);
    struct lmdb_committer *file = begin_compaction(sample);
    // Only the second entry has a key that the compaction has passed.
    struct store_entry *first = store_entry_new(STORE_OLD_LINKS, "k", 1, nullptr, 0);
    first->next = store_entry_new(STORE_META, "k", 1, nullptr, 0);
    disk()->syncs_until_error = 2;
    assert_int_equal(lmdb_committer_commit(file, first, first->next), 0);
    assert_int_equal(size_of(sample, "store.new"), 0);
    assert_false(lmdb_committer_has_chore(file));
    free(first->next);
    free(first);
    lmdb_committer_close(file);
}

static void flip_record(const struct sample *sample, uint32_t record)
{
    struct buffer file = sample_read_file(sample);
    file.data[sample_find(&file, record)] ^= 1;
    sample_write_file(sample, file.data, file.size);
    buffer_clear(&file);
}

// Makes a read find the damaged records of a table.
static void read_table(struct lmdb_committer *file, enum store_table table)
{
    struct lmdb_range range = {.table = table};
    range.entries = buffer_init(SIZE_MAX);
    assert_true(lmdb_view_read(lmdb_committer_view(file), &range));
    buffer_clear(&range.entries);
}

UNIT_TEST(record_that_is_damaged_behind_a_sweep_gets_another_one, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    sample_put(sample->store, 0, OLD_END);
    sample_close(sample);
    struct lmdb_committer *file = open_file(sample);
    flip_record(sample, 800 + STORE_OLD_LINKS);
    read_table(file, STORE_OLD_LINKS);
    assert_true(lmdb_committer_has_chore(file));
    lmdb_committer_do_chore(file);
    flip_record(sample, 800 + STORE_HEADERS);
    assert_true(lmdb_committer_reread(file)); // empties the cache of pages
    read_table(file, STORE_HEADERS);
    while (lmdb_committer_has_chore(file))
        lmdb_committer_do_chore(file);
    lmdb_committer_close(file);
    int fd = open(sample->path, O_RDONLY);
    assert_true(store_lmdb_is_intact(fd));
    close(fd);
}

UNIT_TEST(small_file_is_not_compacted_although_it_is_mostly_free, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    sample_put(sample->store, 0, OLD_END);
    assert_true(store_settle(sample->store, SETTLE_MS));
    sample_remove(sample->store, 0, OLD_END);
    sample_close(sample);
    struct lmdb_committer *file = open_file(sample);
    assert_int_equal(commit_one(file, STORE_META, 1, false), 0);
    assert_false(lmdb_committer_has_chore(file));
    assert_true(size_of(sample, "store.mdb") > 1 << 20);
    lmdb_committer_close(file);
}

UNIT_TEST(compaction_is_no_lack_of_room_and_does_not_hide_a_lost_commit, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    static const uint8_t zeros[256];
    struct store_notice notice;
    make_mostly_free(sample);
    struct lmdb_committer *file = begin_compaction(sample);
    disk()->is_small = true;
    assert_int_equal(commit_one(file, STORE_META, 1, true), 0);
    assert_false(lmdb_committer_is_nearly_full(file));
    disk()->is_small = false;
    int fd = open(sample->path, O_WRONLY);
    assert_int_equal(write(fd, zeros, sizeof zeros), sizeof zeros); // the first meta page
    close(fd);
    lmdb_committer_do_chore(file);
    assert_true(lmdb_committer_next_notice(file, &notice));
    assert_int_equal(notice.kind, STORE_REPAIRED);
    lmdb_committer_close(file);
}

// Space behind the last page counts as free, and costs the test nothing.
UNIT_TEST(large_file_is_compacted_only_if_a_third_is_free, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    const size_t used = 70u << 20;
    uint8_t *value = calloc(1, used);
    struct store_entry *entry = store_entry_new(STORE_BLOCKS, "k", 1, value, used);
    struct lmdb_committer *file = open_file(sample);
    assert_int_equal(lmdb_committer_commit(file, entry, entry), 0);
    free(entry);
    free(value);
    for (size_t free_mb = 33; free_mb <= 37; free_mb += 4) {
        assert_int_equal(truncate(sample->path, (off_t)(used + (free_mb << 20))), 0);
        assert_int_equal(commit_one(file, STORE_META, 1, false), 0);
        assert_int_equal(lmdb_committer_has_chore(file), free_mb > 35);
    }
    lmdb_committer_close(file);
}

static unsigned steps_of_a_migration(struct sample *sample, bool has_failed_commit)
{
    unsigned steps = 0;
    unlink(sample->path);
    sample_write_old(sample, 0, OLD_END, 1);
    struct lmdb_committer *file = open_file(sample);
    assert_int_equal(commit_one(file, STORE_META, 1, true), 0);
    for (; lmdb_committer_has_chore(file); steps++) {
        disk()->is_full = has_failed_commit && steps == 2;
        assert_int_equal(commit_one(file, STORE_META, 1, false), disk()->is_full ? ENOSPC : 0);
        disk()->is_full = false;
        assert_int_equal(commit_one(file, STORE_META, 1, true), 0);
        lmdb_committer_do_chore(file);
    }
    lmdb_committer_close(file);
    return steps;
}

UNIT_TEST(sweep_continues_where_it_was_after_a_failed_commit, set_up, sample_tear_down)
{
    unsigned steps = steps_of_a_migration(*state, false);
    assert_true(steps > 2);
    assert_int_equal(steps_of_a_migration(*state, true), steps);
}

UNIT_TEST(compaction_leaves_out_a_damaged_record_and_reports_it, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct store_notice notice;
    sample_open(sample);
    sample_put(sample->store, 0, 100);
    sample_close(sample);
    struct lmdb_committer *file = open_file(sample);
    assert_int_equal(commit_one(file, STORE_OLD_LINKS, 1, true), 0);
    flip_record(sample, 48 + STORE_SHARES);
    assert_int_equal(truncate(sample->path, 40 << 20), 0); // the added space counts as free
    assert_int_equal(commit_one(file, STORE_OLD_LINKS, 1, true), 0);
    lmdb_committer_do_chore(file);
    assert_true(lmdb_committer_next_notice(file, &notice));
    assert_string_equal(notice.lost, "shares: 1");
    assert_in_range(size_of(sample, "store.mdb"), 1, 4 << 20);
    lmdb_committer_close(file);
    sample_open(sample);
    assert_int_equal(sample_count(sample->store, 0, 100), 99);
    assert_int_equal(sample_marks(sample->store), 1 << STORE_SHARES);
}

UNIT_TEST(repair_keeps_an_older_schema_until_the_first_put, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    const struct store_lmdb_options older = {.path = sample->folder.path, .schema = 3};
    sample->store = store_lmdb_open(&older, &sample->error);
    sample_put(sample->store, 0, 100);
    sample_close(sample);
    for (uint32_t is_rescue = 0; is_rescue <= 1; is_rescue++) {
        flip_record(sample, 48 + STORE_SHARES + is_rescue);
        struct buffer file = sample_read_file(sample);
        file.data[16] ^= (uint8_t)is_rescue; // LMDB's magic number
        sample_write_file(sample, file.data, file.size);
        buffer_clear(&file);
        sample_open(sample);
        sample_await_notice(sample, STORE_REPAIRED);
        assert_int_equal(store_read_schema(sample->store), 3);
        sample_close(sample);
    }
    sample_open(sample);
    sample_put(sample->store, 0, 1);
    assert_true(store_settle(sample->store, SETTLE_MS));
    assert_int_equal(store_read_schema(sample->store), STORE_SCHEMA);
}

UNIT_TEST(copy_of_schema_1_has_the_first_schema_with_checksums, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    const struct store_lmdb_options older = {.path = sample->folder.path, .schema = 1};
    sample->store = store_lmdb_open(&older, &sample->error);
    assert_int_equal(store_read_schema(sample->store), 2);
}

UNIT_TEST(crash_at_any_sync_of_a_repair_leaves_the_damage_or_its_mark, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    sample_put(sample->store, 0, OLD_END);
    sample_close(sample);
    flip_record(sample, 48 + STORE_BLOCKS);
    struct buffer file = sample_read_file(sample);
    for (int is_rescue = 0; is_rescue <= 1; is_rescue++) {
        file.data[16] ^= (uint8_t)is_rescue; // LMDB's magic number
        bool has_crashed = true;
        for (long nth = 1; has_crashed; nth++) {
            sample_write_file(sample, file.data, file.size);
            has_crashed = crashes_at(sample, nth);
            sample_open(sample);
            assert_in_range(sample_marks(sample->store), 1, UINT8_MAX);
            assert_true((sample_marks(sample->store) & 1 << STORE_BLOCKS) != 0);
            sample_close(sample);
        }
    }
    buffer_clear(&file);
}

UNIT_TEST(rescue_without_a_loss_leaves_a_mark_that_survives_the_next_repair, set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer value = {.size = 0};
    sample_open(sample);
    sample_put(sample->store, 0, 100);
    sample_close(sample);
    for (int tables = 0; tables <= 1 << STORE_SHARES; tables += 1 << STORE_SHARES) {
        if (tables != 0)
            flip_record(sample, 48 + STORE_SHARES);
        struct buffer file = sample_read_file(sample);
        size_t page = (size_t)sysconf(_SC_PAGESIZE);
        file.data[sample_find(&file, 48 + STORE_BODIES) / page * page + 3] ^= 1; // its number
        sample_write_file(sample, file.data, file.size);
        buffer_clear(&file);
        sample_open(sample);
        assert_int_equal(sample_marks(sample->store), tables);
        assert_true(
            raw_get(sample->store, STORE_META, STORE_DAMAGE_KEY, sizeof STORE_DAMAGE_KEY, &value));
        sample_close(sample);
    }
}

// Applies the next part, and returns whether more follow.
static bool copy_part(struct store_copy *copy, struct store *target)
{
    struct buffer part = buffer_init(SIZE_MAX);
    enum store_copy_part state = store_copy_next(copy, &part);
    assert_true(state == STORE_COPY_MORE || state == STORE_COPY_LAST);
    assert_true(store_copy_apply(target, part.data, part.size));
    buffer_clear(&part);
    return state == STORE_COPY_MORE;
}

UNIT_TEST(copy_has_a_mark_whether_it_or_a_sweep_meets_the_damage_first, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    for (int is_swept = 0; is_swept <= 1; is_swept++) {
        unlink(sample->path);
        sample_open(sample);
        sample_put(sample->store, 0, OLD_END);
        sample_close(sample);
        struct lmdb_committer *file = open_file(sample);
        struct store *target = store_memory_new();
        flip_record(sample, 800 + STORE_OLD_LINKS);
        struct store_copy *copy =
            store_copy_of_view(lmdb_committer_view(file), 0, nullptr, nullptr);
        assert_true(copy_part(copy, target));
        if (is_swept)
            read_table(file, STORE_OLD_LINKS);
        while (lmdb_committer_has_chore(file))
            lmdb_committer_do_chore(file);
        while (copy_part(copy, target))
            continue;
        assert_int_equal(store_copy_loss(copy).records, !is_swept);
        assert_int_equal(sample_marks(target), 1 << STORE_OLD_LINKS);
        store_copy_end(copy);
        store_close(target);
        lmdb_committer_close(file);
    }
}

UNIT_TEST(compaction_whose_file_is_gone_leaves_the_old_one_in_use, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    char path[TEST_PATH_SIZE];
    struct store_notice notice;
    make_mostly_free(sample);
    struct lmdb_committer *file = begin_compaction(sample);
    assert_int_equal(unlink(test_folder_file(&sample->folder, "store.new", path)), 0);
    while (lmdb_committer_has_chore(file))
        lmdb_committer_do_chore(file);
    assert_false(lmdb_committer_next_notice(file, &notice));
    lmdb_committer_close(file);
    sample_open(sample);
    assert_true(sample_has(sample->store, LARGE_END - 1));
}
