// The LMDB store on a disk that cannot read some of its sectors. fake_system.h makes the reads
// fail.
#include "sharechain/store/store.h"

#include <errno.h>
#include <sched.h>
#include <stdarg.h>
#include <setjmp.h>
#include <cmocka.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include "sharechain/store/copy.h"
#include "sharechain/store/lmdb_committer.h"
#include "tests/unit/sharechain/store/fake_system.h"
#include "tests/unit/sharechain/store/sample.h"

#define PAGE  ((size_t)sysconf(_SC_PAGESIZE))
#define END   ((uint32_t)(PAGE / 4)) // records of about 200 pages
#define SHARE (END / 2 + STORE_SHARES)
#define BLOCK (END / 2 + STORE_BLOCKS)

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

static void expect_rescue(struct sample *sample, enum store_table table, const char *kept,
                          uint64_t inode)
{
    struct store_notice notice = sample_await_notice(sample, STORE_REPAIRED);
    assert_int_equal(notice.lost_tables, 1 << table);
    assert_true((sample_marks(sample->store) & 1 << table) != 0);
    assert_string_equal(notice.kept, kept);
    assert_int_equal(inode_of(sample, kept), inode);
    assert_int_not_equal(inode_of(sample, "store.mdb"), inode);
    assert_in_range(sample_count(sample->store, 0, END), END - END / 16, END - 1);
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
    struct store_entry *entry = store_entry_new(STORE_SHARES, key, sizeof key, NULL, 0);
    entry->is_removal = true;
    int result = lmdb_committer_commit(committer, entry, entry);
    free(entry);
    return result;
}

static void start_survives_any_unreadable_page_but_a_meta_page(void **state)
{
    struct sample *sample = *state;
    struct buffer file = sample_read_file(sample);
    char kept[TEST_PATH_SIZE];
    for (size_t page = 0; page < file.size / PAGE; page++) {
        sample_write_file(sample, file.data, file.size);
        uint64_t inode = fail_bytes(sample, page * PAGE, page * PAGE + 1);
        assert_int_equal(sample_try_to_open(sample, 0), page >= LMDB_META_PAGES);
        if (sample->store == NULL)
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

static void commit_that_needs_an_unreadable_page_rescues_the_file(void **state)
{
    struct sample *sample = *state;
    sample_open(sample);
    uint64_t inode = fail_record(sample, SHARE);
    sample_remove(sample->store, SHARE, SHARE + 1);
    assert_true(store_settle(sample->store, SETTLE_MS));
    expect_rescue(sample, STORE_SHARES, STORE_KEPT_NAME, inode);
}

static void late_read_of_an_unreadable_page_leads_to_a_rescue(void **state)
{
    struct sample *sample = *state;
    sample_open(sample);
    store_end_start(sample->store);
    uint64_t inode = fail_record(sample, BLOCK);
    assert_int_equal(sample_get(sample->store, BLOCK), FOUND_LATER);
    while (store_reading(sample->store) == STORE_WAITING)
        sched_yield();
    assert_int_not_equal(sample_get(sample->store, BLOCK), FOUND_YES); // as after a wake-up
    expect_rescue(sample, STORE_BLOCKS, STORE_KEPT_NAME, inode);
}

static void first_and_latest_old_file_are_kept(void **state)
{
    struct sample *sample = *state;
    uint64_t first = 0;
    for (uint32_t i = 0; i < 3; i++) {
        uint64_t inode = fail_record(sample, SHARE + i);
        first = i == 0 ? inode : first;
        sample_open(sample);
        expect_rescue(sample, STORE_SHARES + i, i == 0 ? STORE_KEPT_NAME : STORE_KEPT_LATER_NAME,
                      inode);
        assert_int_equal(inode_of(sample, STORE_KEPT_NAME), first);
        sample_close(sample);
    }
}

static void file_is_replaced_only_when_it_is_kept_and_is_kept_only_once(void **state)
{
    struct sample *sample = *state;
    uint64_t inode = fail_record(sample, SHARE);
    fake_system()->link_error = EPERM;
    assert_false(sample_try_to_open(sample, 0));
    fake_system()->link_error = 0;
    fake_system()->rename_error = EIO;
    assert_false(sample_try_to_open(sample, 0));
    fake_system()->rename_error = 0;
    sample_open(sample);
    expect_rescue(sample, STORE_SHARES, STORE_KEPT_NAME, inode);
    assert_int_equal(inode_of(sample, STORE_KEPT_LATER_NAME), 0);
}

static void read_that_fails_once_is_no_damage(void **state)
{
    struct lmdb_committer *committer = open_committer(*state);
    fake_system()->read_error = EIO;
    assert_true(fake_system_read_shares(lmdb_committer_view(committer)));
    assert_int_equal(fake_system()->read_error, 0);
    assert_false(lmdb_committer_has_chore(committer));
    lmdb_committer_close(committer);
}

static void disk_that_is_gone_causes_no_rescue_although_its_meta_pages_are_cached(void **state)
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

static void file_with_many_unreadable_pages_stays_and_is_tried_every_ten_minutes(void **state)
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

// Without a rescue, as on a full disk; or with one before the copy reaches the page.
static void copy_has_all_other_records_and_a_mark(void **state)
{
    struct sample *sample = *state;
    struct lmdb_committer *committer = open_committer(sample);
    struct buffer parts;
    fail_record(sample, SHARE);
    for (int is_rescued = 0; is_rescued <= 1; is_rescued++) {
        struct store *target = store_memory_new();
        struct store_copy *copy = store_copy_of_view(lmdb_committer_view(committer), 0, NULL, NULL);
        enum store_copy_part part = STORE_COPY_MORE;
        if (is_rescued)
            assert_int_equal(commit_share(committer), 0);
        for (buffer_init(&parts, SIZE_MAX); part == STORE_COPY_MORE; buffer_reset(&parts)) {
            part = store_copy_next(copy, &parts);
            assert_true(store_copy_apply(target, parts.data, parts.size));
        }
        assert_int_equal(part, STORE_COPY_LAST);
        assert_int_equal(store_copy_loss(copy).pages, !is_rescued);
        assert_int_equal(sample_marks(target), 1 << STORE_SHARES);
        assert_in_range(sample_count(target, 0, END), END - END / 32, END - 1);
        buffer_clear(&parts);
        store_copy_end(copy);
        store_close(target);
    }
    lmdb_committer_close(committer);
}

#define WITH_SAMPLE(name) cmocka_unit_test_setup_teardown(name, set_up, sample_tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        WITH_SAMPLE(start_survives_any_unreadable_page_but_a_meta_page),
        WITH_SAMPLE(commit_that_needs_an_unreadable_page_rescues_the_file),
        WITH_SAMPLE(late_read_of_an_unreadable_page_leads_to_a_rescue),
        WITH_SAMPLE(first_and_latest_old_file_are_kept),
        WITH_SAMPLE(file_is_replaced_only_when_it_is_kept_and_is_kept_only_once),
        WITH_SAMPLE(read_that_fails_once_is_no_damage),
        WITH_SAMPLE(disk_that_is_gone_causes_no_rescue_although_its_meta_pages_are_cached),
        WITH_SAMPLE(file_with_many_unreadable_pages_stays_and_is_tried_every_ten_minutes),
        WITH_SAMPLE(copy_has_all_other_records_and_a_mark),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
