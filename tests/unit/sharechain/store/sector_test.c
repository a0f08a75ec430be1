// The LMDB store on a disk that cannot read some of its sectors. fake_system.h makes the reads
// fail.
#include "sharechain/store/store.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include "sharechain/store/copy.h"
#include "sharechain/store/lmdb_committer.h"
#include "sharechain/store/lmdb_library.h"
#include "sharechain/store/lmdb_snapshot.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/store/fake_system.h"
#include "tests/unit/sharechain/store/sample.h"

#define PAGE  ((size_t)sysconf(_SC_PAGESIZE))
#define END   ((uint32_t)(PAGE / 4)) // records of about 200 pages
#define SHARE (END / 2 + STORE_SHARES)
#define BLOCK (END / 2 + STORE_BLOCKS)

#define MINUTE_US  UINT64_C(60000000)
#define PART_BYTES (1u << 20) // as in lmdb_copy.c

static int set_up(void **state)
{
    fake_system_reset();
    return sample_set_up_filled(state, END);
}

// 0: there is no such file.
static uint64_t inode_of(const struct sample *sample, const char *name)
{
    char path[TEST_PATH_SIZE];
    struct stat file;
    return stat(test_folder_file(&sample->folder, name, path), &file) == 0 ? file.st_ino : 0;
}

// Returns the inode of the file.
static uint64_t fail_bytes(const struct sample *sample, uint64_t from, uint64_t end)
{
    fake_system()->bad_from = from;
    fake_system()->bad_end = end;
    fake_system()->bad_inode = inode_of(sample, "store.mdb");
    return fake_system()->bad_inode;
}

static uint64_t fail_record(const struct sample *sample, uint32_t record)
{
    struct buffer file = sample_read_file(sample);
    size_t offset = sample_find(&file, record);
    buffer_clear(&file);
    return fail_bytes(sample, offset, offset + 1);
}

static void expect_new_file(struct sample *sample, enum store_table table, const char *kept,
                            uint64_t inode)
{
    struct store_notice notice = sample_await_notice(sample, STORE_REPAIRED);
    assert_int_equal(notice.lost_tables, 1 << table);
    assert_string_equal(notice.kept, kept);
    assert_int_equal(inode_of(sample, kept), inode);
    assert_int_not_equal(inode_of(sample, "store.mdb"), inode);
}

static void expect_small_loss(struct sample *sample, enum store_table table)
{
    assert_true((sample_marks(sample->store) & 1 << table) != 0);
    assert_in_range(sample_count(sample->store, 0, END), END - END / 16, END - 1);
}

// After the start, every read is late on a system without RWF_NOWAIT, such as an emulator.
static enum found await_record(struct store *store, uint32_t record)
{
    enum found found;
    while ((found = sample_get(store, record)) == FOUND_LATER)
        sched_yield();
    return found;
}

static struct lmdb_committer *open_committer(struct sample *sample)
{
    struct lmdb_committer *committer = lmdb_committer_open(
        &(struct store_lmdb_options){.path = sample->folder.path}, &sample->error);
    assert_non_null(committer);
    return committer;
}

static int commit_share(struct lmdb_committer *committer)
{
    const uint8_t key[8] = {[6] = (uint8_t)(SHARE >> 8), [7] = (uint8_t)SHARE};
    struct store_entry *entry = store_entry_new(STORE_SHARES, key, sizeof key, nullptr, 0);
    entry->is_removal = true;
    int result = lmdb_committer_commit(committer, entry, entry);
    free(entry);
    return result;
}

UNIT_TEST(start_survives_any_unreadable_page_but_a_meta_page, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = sample_read_file(sample);
    char kept[TEST_PATH_SIZE];
    for (size_t page = 0; page < file.size / PAGE; page++) {
        sample_write_file(sample, file.data, file.size);
        uint64_t inode = fail_bytes(sample, page * PAGE, page * PAGE + 1);
        assert_int_equal(sample_try_to_open(sample, 0), page >= LMDB_META_PAGES);
        if (sample->store == nullptr)
            continue;
        uint32_t count = sample_count(sample->store, 0, END);
        assert_in_range(count, END - END / 32, END);
        if (count < END) {
            assert_in_range(sample_marks(sample->store), 1, UINT8_MAX);
            assert_int_equal(inode_of(sample, STORE_KEPT_NAME), inode);
        }
        sample_put(sample->store, 0, 1);
        sample_close(sample);
        unlink(test_folder_file(&sample->folder, STORE_KEPT_NAME, kept));
    }
    buffer_clear(&file);
}

UNIT_TEST(commit_that_needs_an_unreadable_page_rescues_the_file, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    uint64_t inode = fail_record(sample, SHARE);
    sample_remove(sample->store, SHARE, SHARE + 1);
    assert_true(store_settle(sample->store, SETTLE_MS));
    expect_new_file(sample, STORE_SHARES, STORE_KEPT_NAME, inode);
    expect_small_loss(sample, STORE_SHARES);
}

UNIT_TEST(late_read_of_an_unreadable_page_leads_to_a_rescue, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    store_end_start(sample->store);
    uint64_t inode = fail_record(sample, BLOCK);
    assert_int_equal(sample_get(sample->store, BLOCK), FOUND_LATER);
    while (store_reading(sample->store) == STORE_WAITING)
        sched_yield();
    assert_int_not_equal(sample_get(sample->store, BLOCK), FOUND_YES); // as after a wake-up
    expect_new_file(sample, STORE_BLOCKS, STORE_KEPT_NAME, inode);
    assert_int_equal(await_record(sample->store, BLOCK), FOUND_NO);
    assert_int_equal(await_record(sample->store, SHARE), FOUND_YES);
    sample_close(sample);
    sample_open(sample);
    expect_small_loss(sample, STORE_BLOCKS);
}

UNIT_TEST(every_old_file_is_kept, set_up, sample_tear_down)
{
    static const char *const names[] = {STORE_KEPT_NAME, STORE_KEPT_NAME ".2",
                                        STORE_KEPT_NAME ".3"};
    struct sample *sample = *state;
    uint64_t inodes[3];
    for (uint32_t i = 0; i < 3; i++) {
        inodes[i] = fail_record(sample, SHARE + i);
        sample_open(sample);
        expect_new_file(sample, STORE_SHARES + i, names[i], inodes[i]);
        expect_small_loss(sample, STORE_SHARES + i);
        sample_close(sample);
    }
    for (uint32_t i = 0; i < 3; i++)
        assert_int_equal(inode_of(sample, names[i]), inodes[i]);
}

UNIT_TEST(file_is_replaced_only_when_it_is_kept_and_is_kept_only_once, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    uint64_t inode = fail_record(sample, SHARE);
    fake_system()->link_error = EIO;
    assert_false(sample_try_to_open(sample, 0));
    fake_system()->link_error = 0;
    fake_system()->rename_error = EIO;
    assert_false(sample_try_to_open(sample, 0));
    fake_system()->rename_error = 0;
    sample_open(sample);
    expect_new_file(sample, STORE_SHARES, STORE_KEPT_NAME, inode);
    expect_small_loss(sample, STORE_SHARES);
    assert_int_equal(inode_of(sample, STORE_KEPT_NAME ".2"), 0);
}

UNIT_TEST(read_that_fails_once_is_no_damage, set_up, sample_tear_down)
{
    struct lmdb_committer *committer = open_committer(*state);
    fake_system()->read_error = EIO;
    assert_true(fake_system_read_shares(lmdb_committer_view(committer)));
    assert_int_equal(fake_system()->read_error, 0);
    assert_false(lmdb_committer_has_chore(committer));
    lmdb_committer_close(committer);
}

UNIT_TEST(disk_that_is_gone_causes_no_rescue_although_its_meta_pages_are_cached, set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    struct store_notice notice;
    struct lmdb_committer *committer = open_committer(sample);
    fake_system()->cached_end = LMDB_META_PAGES * PAGE;
    fail_bytes(sample, 0, UINT64_MAX);
    assert_false(fake_system_read_shares(lmdb_committer_view(committer)));
    assert_int_equal(commit_share(committer), EIO);
    fail_bytes(sample, 0, 0);
    assert_int_equal(commit_share(committer), 0);
    assert_false(lmdb_committer_has_chore(committer));
    assert_false(lmdb_committer_next_notice(committer, &notice));
    lmdb_committer_close(committer);
}

UNIT_TEST(file_with_many_unreadable_pages_stays_and_is_tried_every_ten_minutes, set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    struct store_notice notice;
    uint64_t inode = fail_bytes(sample, 20 * PAGE, (20 + 2 * LMDB_UNREADABLE_MAX) * PAGE);
    assert_false(sample_try_to_open(sample, 0));
    fake_system()->bad_inode = 0;
    struct lmdb_committer *committer = open_committer(sample);
    fake_system()->bad_inode = inode;
    assert_int_equal(commit_share(committer), EIO);
    fake_system()->bad_reads = 0;
    assert_int_equal(commit_share(committer), EIO);
    assert_int_equal(fake_system()->bad_reads, 0);
    assert_int_equal(inode_of(sample, "store.mdb"), inode);
    fake_system()->bad_inode = 0;
    fake_system()->skipped_us += UINT64_C(600000000);
    assert_int_equal(commit_share(committer), 0);
    assert_true(lmdb_committer_next_notice(committer, &notice));
    assert_int_equal(notice.lost_tables, 0);
    assert_int_equal(inode_of(sample, STORE_KEPT_NAME), 0);
    lmdb_committer_close(committer);
}

UNIT_TEST(error_that_has_passed_needs_no_room_and_is_checked_once_a_minute, set_up,
          sample_tear_down)
{
    struct store_notice notice;
    struct lmdb_committer *committer = open_committer(*state);
    fake_system()->is_small = true;
    fail_record(*state, SHARE);
    assert_false(fake_system_read_shares(lmdb_committer_view(committer)));
    assert_int_equal(commit_share(committer), ENOSPC);
    fake_system()->skipped_us += MINUTE_US;
    assert_int_equal(commit_share(committer), ENOSPC);
    fake_system()->bad_inode = 0;
    assert_int_equal(commit_share(committer), ENOSPC);
    fake_system()->skipped_us += MINUTE_US;
    assert_int_equal(commit_share(committer), 0);
    assert_false(lmdb_committer_has_damage(committer));
    assert_int_equal(lmdb_committer_rescue_bytes(committer), 0);
    assert_false(lmdb_committer_next_notice(committer, &notice));
    lmdb_committer_close(committer);
}

UNIT_TEST(rescue_that_fails_after_its_copy_is_repeated_after_a_minute, set_up, sample_tear_down)
{
    struct lmdb_committer *committer = open_committer(*state);
    fail_record(*state, SHARE);
    fake_system()->rename_error = EACCES;
    assert_int_equal(commit_share(committer), EACCES);
    fake_system()->rename_error = 0;
    assert_int_equal(commit_share(committer), EACCES);
    fake_system()->skipped_us += MINUTE_US;
    assert_int_equal(commit_share(committer), 0);
    lmdb_committer_close(committer);
}

// The renames fail from one on, which leaves the names as a crash at that point does.
UNIT_TEST(file_system_without_links_keeps_the_file_wherever_the_rescue_ends, set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = sample_read_file(sample);
    char kept[TEST_PATH_SIZE];
    fake_system()->link_error = EPERM;
    for (int renames = 0; renames <= 3; renames++) {
        sample_write_file(sample, file.data, file.size);
        uint64_t inode = fail_record(sample, SHARE);
        fake_system()->rename_error = EIO;
        fake_system()->good_renames = renames;
        if (sample_try_to_open(sample, 0))
            sample_close(sample);
        assert_int_equal(inode_of(sample, "store.mdb") == 0, renames == 1);
        fake_system()->rename_error = 0;
        sample_open(sample);
        expect_small_loss(sample, STORE_SHARES);
        assert_int_equal(inode_of(sample, STORE_KEPT_NAME), inode);
        sample_close(sample);
        assert_int_equal(unlink(test_folder_file(&sample->folder, STORE_KEPT_NAME, kept)), 0);
    }
    buffer_clear(&file);
}

UNIT_TEST(running_store_gets_its_name_back_after_a_failed_rescue_without_links, set_up,
          sample_tear_down)
{
    struct lmdb_committer *committer = open_committer(*state);
    uint64_t inode = fail_record(*state, SHARE);
    fake_system()->link_error = EPERM;
    fake_system()->rename_error = EACCES;
    fake_system()->good_renames = 1;
    assert_int_equal(commit_share(committer), EACCES);
    fake_system()->rename_error = 0;
    fake_system()->skipped_us += MINUTE_US;
    assert_int_equal(commit_share(committer), 0);
    assert_int_equal(inode_of(*state, STORE_KEPT_NAME), inode);
    lmdb_committer_close(committer);
}

// Replaces the file by its copy, if that succeeds.
static bool copy_file(const struct sample *sample)
{
    char path[TEST_PATH_SIZE];
    int from = open(sample->path, O_RDONLY | O_CLOEXEC);
    int to = open(test_folder_file(&sample->folder, "copy", path),
                  O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    bool is_copied = store_lmdb_copy_file(from, to);
    assert_true(is_copied ? rename(path, sample->path) == 0 : errno == EIO);
    close(from);
    close(to);
    return is_copied;
}

UNIT_TEST(copy_of_a_file_leaves_out_a_few_unreadable_pages, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    fail_bytes(sample, 20 * PAGE, (20 + 2 * LMDB_UNREADABLE_MAX) * PAGE);
    assert_false(copy_file(sample));
    fake_system()->bad_inode = 0;
    fail_record(sample, BLOCK);
    assert_true(copy_file(sample));
    fake_system()->bad_inode = 0;
    sample_open(sample);
    assert_int_equal(sample_marks(sample->store), 1 << STORE_BLOCKS);
    assert_in_range(sample_count(sample->store, 0, END), END - END / 32, END - 1);
}

// A part in a nearly full buffer has only one range.
static enum store_copy_part copy_range(struct store_copy *copy, struct store *target)
{
    struct buffer part = buffer_init(SIZE_MAX);
    assert_true(buffer_reserve(&part, PART_BYTES));
    part.size = PART_BYTES - 1;
    enum store_copy_part state = store_copy_next(copy, &part);
    assert_true(store_copy_apply(target, part.data + PART_BYTES - 1, part.size - (PART_BYTES - 1)));
    buffer_clear(&part);
    return state;
}

// Copies the store, with a commit once the copy has this record; END: none. It must lack shares.
static struct store_copy_loss copy_store(struct lmdb_committer *committer, uint32_t record,
                                         uint32_t *missing)
{
    struct store *target = store_memory_new();
    struct store_copy *copy =
        store_copy_of_view(lmdb_committer_view(committer), 0, nullptr, nullptr);
    enum store_copy_part part;
    while ((part = copy_range(copy, target)) == STORE_COPY_MORE) {
        if (record < END && sample_has(target, record)) {
            assert_int_equal(commit_share(committer), 0);
            record = END;
        }
    }
    assert_int_equal(part, STORE_COPY_LAST);
    assert_int_equal(sample_marks(target), 1 << STORE_SHARES);
    *missing = END - sample_count(target, 0, END);
    struct store_copy_loss loss = store_copy_loss(copy);
    store_copy_end(copy);
    store_close(target);
    return loss;
}

static void expect_counted_loss(struct lmdb_committer *committer, uint32_t min, uint32_t max)
{
    char text[STORE_LOST_SIZE];
    uint32_t missing;
    struct store_copy_loss loss = copy_store(committer, END, &missing);
    assert_int_equal(loss.pages, 1);
    assert_in_range(missing, min, max);
    snprintf(text, sizeof text, "shares: %u", missing);
    assert_string_equal(loss.text, text);
}

UNIT_TEST(copy_counts_the_records_of_a_leaf_and_those_behind_a_branch, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct lmdb_committer *committer = open_committer(sample);
    struct lmdb_snapshot snapshot = {.pages.fd = open(sample->path, O_RDONLY | O_CLOEXEC)};
    assert_int_equal(lmdb_snapshot_renew(&snapshot), 0);
    close(snapshot.pages.fd);
    fail_record(sample, SHARE);
    expect_counted_loss(committer, 1, END / 32);
    lmdb_committer_close(committer);
    fake_system()->bad_inode = 0;
    committer = open_committer(sample); // without cached pages
    uint64_t root = snapshot.trees[STORE_SHARES].root * PAGE;
    fail_bytes(sample, root, root + 1);
    expect_counted_loss(committer, END / STORE_TABLES_COUNT, END / STORE_TABLES_COUNT);
    lmdb_committer_close(committer);
}

UNIT_TEST(copy_claims_no_count_for_a_table_that_changes_meanwhile, set_up, sample_tear_down)
{
    uint32_t missing;
    struct lmdb_committer *committer = open_committer(*state);
    fail_record(*state, STORE_SHARES);
    struct store_copy_loss loss = copy_store(committer, STORE_SHARES + END / 8, &missing);
    assert_string_equal(loss.text, "shares: unknown");
    lmdb_committer_close(committer);
}

// The copy has passed the key of the mark, and has not reached the page.
UNIT_TEST(copy_has_the_mark_of_a_rescue_between_its_parts, set_up, sample_tear_down)
{
    uint32_t missing;
    struct lmdb_committer *committer = open_committer(*state);
    fail_record(*state, SHARE);
    assert_int_equal(copy_store(committer, STORE_HEADERS, &missing).pages, 0);
    assert_in_range(missing, 1, END / 32);
    lmdb_committer_close(committer);
}
