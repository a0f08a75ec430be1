// The LMDB store in rare trouble: a commit that hangs, a repair that fails, a backup of a bad disk,
// a system without resources. fake_system.h causes it.
#include "sharechain/store/store.h"

#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <pthread.h>
#include <sched.h>
#include <stdlib.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include "sharechain/store/copy.h"
#include "sharechain/store/lmdb_committer.h"
#include "sharechain/store/lmdb_lock.h"
#include "sharechain/store/lmdb_reader.h"
#include "sharechain/store/lmdb_writer.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/store/fake_system.h"
#include "tests/unit/sharechain/store/sample.h"

#define END       120
#define SHARE     66 // a record of STORE_SHARES, in neither the first nor the last leaf
#define PAGE      ((size_t)sysconf(_SC_PAGESIZE))
#define SECOND_US UINT64_C(1000000)

// The sample is closed, and has the records below END.
static int set_up(void **state)
{
    fake_system_reset();
    return sample_set_up_filled(state, END);
}

static void expect_health(const struct store *store, enum store_health health, const char *words)
{
    struct error error = {};
    while (store_health(store) != health)
        sched_yield();
    store_health_text(store, &error);
    if (strstr(error.text, words) == nullptr)
        fail_msg("%s", error.text);
}

static void begin_hanging_commit(struct sample *sample)
{
    fake_system()->hangs_in_sync = true;
    sample_put(sample->store, SHARE, SHARE + 1);
    store_flush(sample->store);
    sem_wait(&fake_system()->hanging);
}

// Damages the page number in the header of a leaf. The rescue then still finds all its records.
static void break_leaf(const struct sample *sample)
{
    struct buffer file = sample_read_file(sample);
    file.data[sample_find(&file, SHARE) / PAGE * PAGE + 3] ^= 1;
    sample_write_file(sample, file.data, file.size);
    buffer_clear(&file);
}

static bool has_new_file(const struct sample *sample)
{
    char path[TEST_PATH_SIZE];
    return access(test_folder_file(&sample->folder, "store.new", path), F_OK) == 0;
}

static struct lmdb_committer *open_committer(const struct sample *sample, int lock)
{
    struct error error = {};
    const struct store_lmdb_options options = {.path = sample->folder.path, .lock = lock};
    struct lmdb_committer *committer = lmdb_committer_open(&options, &error);
    assert_non_null(committer);
    return committer;
}

static int commit_one(struct lmdb_committer *committer)
{
    struct store_entry *entry = store_entry_new(STORE_META, "k", 1, nullptr, 0);
    int result = lmdb_committer_commit(committer, entry, entry);
    free(entry);
    return result;
}

UNIT_TEST(commit_that_hangs_is_reported_and_finishes_when_the_disk_responds, set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    begin_hanging_commit(sample);
    fake_system()->skipped_us += 90 * SECOND_US; // three slow syncs
    enum store_health early = store_health(sample->store);
    fake_system()->skipped_us += 31 * SECOND_US;
    enum store_health health = store_health(sample->store);
    struct error error = {};
    store_health_text(sample->store, &error);
    bool is_held = store_hold(sample->store, true);
    sem_post(&fake_system()->released);
    assert_int_equal(early, STORE_HEALTHY);
    assert_int_equal(health, STORE_DISK_ERROR);
    assert_non_null(strstr(error.text, "does not respond"));
    assert_false(is_held);
    assert_true(store_settle(sample->store, SETTLE_MS));
    assert_int_equal(store_durable(sample->store), 1);
    assert_int_equal(store_health(sample->store), STORE_HEALTHY);
}

// These stops leak the store on purpose, so they run in a process of their own.
static void expect_in_child(struct sample *sample, bool (*scene)(struct sample *))
{
    int status = 0;
    pid_t child = fork();
    if (child == 0)
        _exit(scene(sample) ? 0 : 1);
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_int_equal(status, 0);
}

// The lock must stay, because the thread may still write to the file.
static bool close_during_commit(struct sample *sample)
{
    sample_open(sample);
    begin_hanging_commit(sample);
    *fake_system_is_impatient() = true;
    return !store_close(sample->store) && !sample_try_to_open(sample, 0);
}

static void *read_part(void *copy)
{
    struct buffer part = buffer_init(SIZE_MAX);
    (void)store_copy_next(copy, &part);
    return nullptr;
}

static bool close_during_read_of_a_copy(struct sample *sample)
{
    pthread_t thread;
    struct lmdb_committer *committer = open_committer(sample, 0);
    fake_system()->hangs_in_read = true;
    pthread_create(&thread, nullptr, read_part,
                   store_copy_of_view(lmdb_committer_view(committer), 0, nullptr, nullptr));
    sem_wait(&fake_system()->hanging);
    *fake_system_is_impatient() = true;
    lmdb_committer_close(committer);
    return !sample_try_to_open(sample, 0);
}

// The writer ends. The stop must not go on to wait for the file, which the reader still uses.
static bool close_during_late_read(struct sample *sample)
{
    sample_open(sample);
    store_end_start(sample->store);
    fake_system()->has_no_cache = fake_system()->hangs_in_read = true;
    if (sample_get(sample->store, SHARE) != FOUND_LATER)
        return false;
    sem_wait(&fake_system()->hanging);
    fake_system()->timed_locks = 0;
    *fake_system_skips_one_wait() = true;
    return store_close(sample->store) && fake_system()->timed_locks == 0 &&
           !sample_try_to_open(sample, 0);
}

UNIT_TEST(stop_does_not_wait_for_a_hanging_disk_and_leaves_the_file_open, set_up, sample_tear_down)
{
    expect_in_child(*state, close_during_commit);
    expect_in_child(*state, close_during_read_of_a_copy);
    expect_in_child(*state, close_during_late_read);
}

UNIT_TEST(repair_says_that_it_needs_space_and_then_that_it_runs, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct error error = {};
    sample_open(sample);
    break_leaf(sample);
    fake_system()->is_small = true;
    sample_put(sample->store, SHARE, SHARE + 1);
    store_flush(sample->store);
    expect_health(sample->store, STORE_DISK_FULL, "its repair needs 1 MB");
    fake_system()->hangs_in_sync = true;
    fake_system()->is_small = false;
    sem_wait(&fake_system()->hanging);
    fake_system()->skipped_us += 121 * SECOND_US;
    store_health_text(sample->store, &error);
    sem_post(&fake_system()->released);
    assert_non_null(strstr(error.text, "is being repaired"));
    assert_true(store_settle(sample->store, SETTLE_MS));
    assert_int_equal(sample_count(sample->store, 0, END), END);
}

#define OLD_FILES                                                                                  \
    "0123456789abcdef.mdb, store.replaced.2, " STORE_KEPT_NAME ", " STORE_KEPT_NAME ".2"

static void add_old_files(const struct sample *sample)
{
    static const char *const names[] = {STORE_KEPT_NAME, "0123456789abcdef.mdb",
                                        (STORE_KEPT_NAME ".2"), "store.replaced.2"};
    char path[TEST_PATH_SIZE];
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        assert_int_equal(mknod(test_folder_file(&sample->folder, names[i], path), 0600, 0), 0);
}

UNIT_TEST(start_without_room_for_a_repair_names_the_old_files, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct error error;
    const struct store_lmdb_options options = {.path = sample->folder.path};
    break_leaf(sample);
    fake_system()->is_small = true;
    assert_null(store_lmdb_open(&options, &error));
    assert_null(strstr(error.text, STORE_KEPT_NAME));
    add_old_files(sample);
    assert_null(store_lmdb_open(&options, &error));
    assert_non_null(strstr(error.text, OLD_FILES));
}

UNIT_TEST(health_of_a_full_disk_names_the_old_files, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    add_old_files(sample);
    break_leaf(sample);
    fake_system()->is_small = true;
    sample_put(sample->store, SHARE, SHARE + 1);
    store_flush(sample->store);
    expect_health(sample->store, STORE_DISK_FULL, OLD_FILES);
    fake_system()->is_small = false;
}

UNIT_TEST(file_that_is_overwritten_while_running_is_beyond_repair, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    static const uint8_t zeros[65536];
    sample_open(sample);
    sample_write_file(sample, zeros, sizeof zeros);
    sample_put(sample->store, 0, 1);
    store_flush(sample->store);
    expect_health(sample->store, STORE_DISK_ERROR, "beyond repair");
    store_hold(sample->store, true); // so that the stop does not wait for the put
}

UNIT_TEST(failed_rename_keeps_the_damaged_file_for_the_next_attempt, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    break_leaf(sample);
    fake_system()->rename_error = EIO;
    assert_false(sample_try_to_open(sample, 0));
    assert_non_null(strstr(sample->error.text, "check the disk"));
    assert_false(has_new_file(sample));
    fake_system()->rename_error = 0;
    sample_open(sample);
    assert_int_equal(sample_count(sample->store, 0, END), END);
}

// A page that the disk fails to deliver once is not damaged. A rescue must not go on without it.
UNIT_TEST(failed_read_at_any_point_of_a_rescue_loses_no_record, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    break_leaf(sample);
    struct buffer file = sample_read_file(sample);
    long nth = 1;
    for (bool has_failed = true; has_failed; nth++) {
        sample_write_file(sample, file.data, file.size);
        fake_system()->reads_until_error = nth;
        fake_system()->read_error = EIO;
        bool is_open = sample_try_to_open(sample, 0);
        has_failed = atomic_exchange(&fake_system()->read_error, 0) == 0;
        if (is_open)
            sample_close(sample);
        sample_open(sample);
        assert_int_equal(sample_count(sample->store, 0, END), END);
        sample_close(sample);
    }
    assert_true(nth > 50);
    buffer_clear(&file);
}

UNIT_TEST(interrupted_read_is_repeated, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    fake_system()->read_error = EINTR;
    sample_open(sample);
    assert_int_equal(sample_count(sample->store, 0, END), END);
    assert_int_equal(fake_system()->read_error, 0);
}

UNIT_TEST(failed_chore_is_repeated_after_ten_minutes, set_up, sample_tear_down)
{
    struct lmdb_committer *committer = open_committer(*state, 0);
    break_leaf(*state);
    assert_false(fake_system_read_shares(lmdb_committer_view(committer)));
    assert_true(lmdb_committer_has_chore(committer));
    fake_system()->is_small = true;
    lmdb_committer_do_chore(committer);
    assert_false(lmdb_committer_has_chore(committer));
    fake_system()->skipped_us += 600 * SECOND_US;
    assert_true(lmdb_committer_has_chore(committer));
    lmdb_committer_close(committer);
}

UNIT_TEST(commit_rescues_first_although_its_own_pages_are_intact, set_up, sample_tear_down)
{
    struct lmdb_committer *committer = open_committer(*state, 0);
    break_leaf(*state);
    assert_false(fake_system_read_shares(lmdb_committer_view(committer)));
    assert_int_equal(commit_one(committer), 0);
    assert_true(fake_system_read_shares(lmdb_committer_view(committer)));
    lmdb_committer_close(committer);
}

UNIT_TEST(damage_that_is_read_during_its_rescue_causes_no_second_one, set_up, sample_tear_down)
{
    struct lmdb_committer *committer = open_committer(*state, 0);
    break_leaf(*state);
    assert_false(fake_system_read_shares(lmdb_committer_view(committer)));
    assert_true(lmdb_committer_has_chore(committer));
    fake_system()->read_in_sync = lmdb_committer_view(committer);
    lmdb_committer_do_chore(committer);
    fake_system()->read_in_sync = nullptr;
    assert_false(lmdb_committer_has_chore(committer));
    lmdb_committer_close(committer);
}

UNIT_TEST(file_system_that_reports_no_size_is_not_full, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    fake_system()->is_small = fake_system()->has_no_size = true;
    break_leaf(sample);
    sample_open(sample);
    assert_int_equal(sample_count(sample->store, 0, END), END);
}

UNIT_TEST(failed_commit_on_a_full_disk_counts_as_nearly_full, set_up, sample_tear_down)
{
    struct lmdb_committer *committer = open_committer(*state, 0);
    fake_system()->sync_error = EFBIG;
    assert_int_equal(commit_one(committer), EFBIG);
    assert_true(lmdb_committer_is_nearly_full(committer));
    lmdb_committer_close(committer);
}

// Before the takeover, the file may be that of a compaction in the running process.
UNIT_TEST(successor_removes_a_new_file_only_at_its_first_commit, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    char path[TEST_PATH_SIZE];
    struct lmdb_committer *old = open_committer(sample, 0);
    assert_int_equal(link(sample->path, test_folder_file(&sample->folder, "store.new", path)), 0);
    struct lmdb_committer *successor = open_committer(sample, dup(lmdb_committer_lock(old)));
    lmdb_committer_close(old);
    assert_true(has_new_file(sample));
    assert_int_equal(commit_one(successor), 0);
    assert_false(has_new_file(sample));
    lmdb_committer_close(successor);
}

UNIT_TEST(reread_of_a_file_that_is_gone_fails, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    assert_true(sample_try_to_open(sample, STORE_READ_ONLY));
    unlink(sample->path);
    assert_false(store_reread(sample->store));
}

UNIT_TEST(thread_that_cannot_start_refuses_the_store_and_frees_its_lock, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    for (unsigned nth = 1; nth <= 2; nth++) {
        fake_system()->threads_until_failure = nth;
        assert_false(sample_try_to_open(sample, 0));
        assert_non_null(strstr(sample->error.text, "cannot start the threads"));
    }
    sample_open(sample);
}

UNIT_TEST(lock_that_cannot_be_taken_is_named, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    char path[TEST_PATH_SIZE];
    fake_system()->lock_error = ENOLCK;
    assert_false(sample_try_to_open(sample, 0));
    assert_non_null(strstr(sample->error.text, "use a directory on a local disk"));
    unlink(test_folder_file(&sample->folder, "store.lock", path));
    assert_int_equal(mkdir(path, 0700), 0);
    assert_false(sample_try_to_open(sample, 0));
    assert_int_equal(rmdir(path), 0);
    assert_non_null(strstr(sample->error.text, "must be able to write to the directory"));
}

static void await_idle_waits(unsigned count)
{
    while (fake_system()->idle_waits < count)
        sched_yield();
}

// Reads parts until one has content or ends the copy. Counts the empty ones before it.
static enum store_copy_part next_part(struct store_copy *copy, unsigned *empty_parts)
{
    enum store_copy_part result;
    struct buffer part = buffer_init(SIZE_MAX);
    *empty_parts = 0;
    while ((result = store_copy_next(copy, &part)) == STORE_COPY_MORE && part.size == 0)
        ++*empty_parts;
    buffer_clear(&part);
    return result;
}

static unsigned count_empty_parts(struct store *store)
{
    unsigned count;
    struct store_copy *copy = store_copy_begin(store);
    *fake_system_is_impatient() = true;
    assert_int_not_equal(next_part(copy, &count), STORE_COPY_FAILED);
    *fake_system_is_impatient() = false;
    store_copy_end(copy);
    return count;
}

UNIT_TEST(copy_waits_a_limited_time_and_only_for_puts_that_can_be_committed, set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    sample_open(sample);
    begin_hanging_commit(sample);
    unsigned when_hanging = count_empty_parts(sample->store);
    fake_system()->sync_error = ENOSPC;
    sem_post(&fake_system()->released);
    expect_health(sample->store, STORE_DISK_FULL, "is full");
    unsigned when_full = count_empty_parts(sample->store);
    fake_system()->sync_error = 0;
    assert_true(store_settle(sample->store, SETTLE_MS));
    store_hold(sample->store, true);
    sample_put(sample->store, 0, 1);
    assert_in_range(when_hanging, 14, 15);
    assert_in_range(when_full, 0, 1);
    assert_in_range(count_empty_parts(sample->store), 0, 1);
}

UNIT_TEST(copy_fails_if_a_read_does_or_the_store_is_closed, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    unsigned empty_parts;
    sample_open(sample);
    struct store_copy *copy = store_copy_begin(sample->store);
    fake_system()->read_error = ENODEV;
    assert_int_equal(next_part(copy, &empty_parts), STORE_COPY_FAILED);
    store_copy_end(copy);
    copy = store_copy_begin(sample->store);
    sample_close(sample);
    sample_open(sample); // its file gets the same descriptor
    assert_int_equal(next_part(copy, &empty_parts), STORE_COPY_FAILED);
    store_copy_end(copy);
}

UNIT_TEST(copy_fails_if_its_waiting_puts_end_with_the_store, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    static const uint8_t value[1 << 20];
    sample_open(sample);
    store_hold(sample->store, true);
    for (uint8_t key = 1; key <= 3; key++)
        store_put(sample->store, STORE_META, &key, 1, value, sizeof value);
    struct store_copy *copy = store_copy_begin(sample->store);
    struct buffer part = buffer_init(SIZE_MAX);
    while (part.size < sizeof value)
        assert_int_equal(store_copy_next(copy, &part), STORE_COPY_MORE);
    sample_close(sample);
    assert_int_equal(store_copy_next(copy, &part), STORE_COPY_FAILED);
    store_copy_end(copy);
    buffer_clear(&part);
}

static void take_all(struct lmdb_view *view, struct store *target)
{
    struct buffer part = buffer_init(SIZE_MAX);
    assert_int_equal(lmdb_view_take_log(view, SIZE_MAX, &part), LMDB_LOG_ALL);
    assert_true(store_copy_apply(target, part.data, part.size));
    buffer_clear(&part);
}

// Each put is freed as soon as the store may do that.
UNIT_TEST(commit_of_some_waiting_puts_does_not_undo_later_ones_in_a_copy, set_up, sample_tear_down)
{
    struct lmdb_committer *committer = open_committer(*state, 0);
    struct lmdb_view *view = lmdb_committer_view(committer);
    struct store *target = store_memory_new();
    struct store_entry *puts[4] = {nullptr};
    for (uint8_t i = 3; i-- > 0;) {
        puts[i] = store_entry_new(STORE_META, "k", 1, &i, 1);
        puts[i]->sequence = i + 1u;
        puts[i]->next = puts[i + 1];
    }
    assert_int_equal(lmdb_committer_commit(committer, puts[0], puts[0]), 0);
    assert_true(lmdb_view_begin_log(view, SIZE_MAX, puts[0], puts[2]));
    free(puts[0]);
    take_all(view, target);
    assert_int_equal(lmdb_committer_commit(committer, puts[1], puts[1]), 0);
    free(puts[1]);
    take_all(view, target);
    struct buffer value = buffer_init(SIZE_MAX);
    assert_int_equal(store_get(target, STORE_META, "k", 1, &value), FOUND_YES);
    assert_int_equal(value.data[0], 2);
    buffer_clear(&value);
    lmdb_view_end_log(view);
    free(puts[2]);
    store_close(target);
    lmdb_committer_close(committer);
}

UNIT_TEST(copy_that_misses_commits_between_two_parts_is_given_up, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    static const uint8_t value[1 << 20];
    unsigned empty_parts;
    sample_open(sample);
    for (uint8_t key = 1; key <= 3; key++)
        store_put(sample->store, STORE_META, &key, 1, value, sizeof value);
    struct store_copy *copy = store_copy_begin(sample->store);
    assert_int_equal(next_part(copy, &empty_parts), STORE_COPY_MORE);
    for (unsigned i = 0; i < 65; i++)
        store_put(sample->store, STORE_BLOCKS, "k", 1, value, sizeof value);
    assert_true(store_settle(sample->store, SETTLE_MS));
    assert_int_equal(next_part(copy, &empty_parts), STORE_COPY_SLOW);
    store_copy_end(copy);
}

UNIT_TEST(directory_is_synced_once_for_each_file_that_gets_commits, set_up, sample_tear_down)
{
    struct lmdb_committer *committer = open_committer(*state, 0);
    fake_system()->directory_syncs = 0;
    assert_int_equal(commit_one(committer), 0);
    assert_int_equal(commit_one(committer), 0);
    assert_int_equal(fake_system()->directory_syncs, 1);
    break_leaf(*state);
    assert_false(fake_system_read_shares(lmdb_committer_view(committer)));
    assert_int_equal(commit_one(committer), 0);
    assert_int_equal(fake_system()->directory_syncs, 2);
    lmdb_committer_close(committer);
}

// Another process may be reading the file, or own it already.
UNIT_TEST(held_store_does_not_repair, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct store_notice notice;
    fake_system()->idle_waits = 0;
    sample_open(sample);
    await_idle_waits(2); // the writer and the reader
    assert_true(store_hold(sample->store, true));
    await_idle_waits(3);
    break_leaf(sample);
    assert_int_equal(sample_get(sample->store, SHARE), FOUND_LATER);
    await_idle_waits(4);
    assert_false(store_next_notice(sample->store, &notice));
    store_hold(sample->store, false);
    sample_await_notice(sample, STORE_REPAIRED);
}

static void fail_read(long number)
{
    fake_system()->reads_until_error = number;
    fake_system()->read_error = EIO;
}

// Whether that read was made. No later one fails.
static bool has_read_failed(void)
{
    return atomic_exchange(&fake_system()->read_error, 0) == 0;
}

UNIT_TEST(failed_read_at_any_point_of_a_check_is_no_damage_and_no_pass, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    int file = open(sample->path, O_RDONLY);
    bool has_failed = true;
    for (long number = 1; has_failed; number++) {
        fail_read(number);
        bool is_intact = store_lmdb_is_intact(file);
        has_failed = has_read_failed();
        assert_int_equal(is_intact, !has_failed);
        fail_read(number);
        const struct store_lmdb_options options = {.path = sample->folder.path,
                                                   .lock = STORE_READ_ONLY};
        struct lmdb_committer *committer = lmdb_committer_open(&options, &sample->error);
        (void)has_read_failed();
        assert_true(committer != nullptr || has_failed); // only meta pages get no second attempt
        if (committer == nullptr)
            assert_non_null(strstr(sample->error.text, strerror(EIO)));
        else
            lmdb_committer_close(committer);
    }
    close(file);
}

UNIT_TEST(failed_read_at_any_point_of_a_sweep_does_not_end_it, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    struct buffer file = sample_read_file(sample);
    struct store_notice notice;
    file.data[sample_find(&file, SHARE)] ^= 1;
    bool has_failed = true;
    for (long number = 1; has_failed; number += 3) {
        sample_write_file(sample, file.data, file.size);
        struct lmdb_committer *committer = open_committer(sample, STORE_READ_ONLY);
        fail_read(number);
        lmdb_committer_do_chore(committer);
        has_failed = has_read_failed();
        fake_system()->skipped_us += 601 * SECOND_US;
        if (lmdb_committer_has_chore(committer))
            lmdb_committer_do_chore(committer);
        assert_true(lmdb_committer_next_notice(committer, &notice));
        assert_string_equal(notice.lost, "shares: 1");
        assert_false(lmdb_committer_next_notice(committer, &notice));
        lmdb_committer_close(committer);
        int swept = open(sample->path, O_RDONLY);
        assert_true(store_lmdb_is_intact(swept));
        close(swept);
    }
    buffer_clear(&file);
}

UNIT_TEST(store_of_schema_1_is_migrated_only_after_a_commit_has_succeeded, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    assert_int_equal(unlink(sample->path), 0);
    sample_write_old(sample, 0, END, 1);
    struct lmdb_committer *committer = open_committer(sample, 0);
    assert_false(lmdb_committer_has_chore(committer));
    assert_int_equal(commit_one(committer), 0);
    fake_system()->sync_error = EIO;
    assert_int_not_equal(commit_one(committer), 0);
    fake_system()->sync_error = 0;
    assert_true(lmdb_committer_has_chore(committer));
    lmdb_committer_do_chore(committer);
    assert_false(lmdb_committer_has_chore(committer));
    lmdb_committer_close(committer);
}

static size_t count_descriptors(void)
{
    size_t count = 0;
    for (int fd = 0; fd < 256; fd++)
        count += fcntl(fd, F_GETFD) != -1;
    return count;
}

UNIT_TEST(no_descriptor_outlives_a_store_whose_file_was_replaced, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    size_t before = count_descriptors();
    break_leaf(sample);
    sample_open(sample);
    sample_close(sample);
    assert_int_equal(count_descriptors(), before);
}

UNIT_TEST(read_only_store_takes_no_lock_and_a_new_directory_is_made_durable, set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    char path[TEST_PATH_SIZE];
    struct lmdb_lock lock, second;
    test_folder_file(&sample->folder, "inner", path);
    fake_system()->directory_syncs = 0;
    assert_true(lmdb_lock_open(&lock, path, 0, &sample->error));
    assert_int_equal(fake_system()->directory_syncs, 1);
    assert_true(lmdb_lock_open(&second, path, STORE_READ_ONLY, &sample->error));
    lmdb_lock_close(&second);
    assert_int_equal(ftruncate(lock.fd, 0), 0); // as on a disk that had no room for the number
    assert_false(lmdb_lock_open(&second, path, 0, &sample->error));
    assert_non_null(strstr(sample->error.text, "another program: "));
    lmdb_lock_close(&lock);
}

static bool stop_hanging_threads(struct sample *sample)
{
    struct lmdb_committer *committer = open_committer(sample, 0);
    struct lmdb_writer *writer =
        lmdb_writer_start(&(struct lmdb_writer_options){.committer = committer});
    struct lmdb_view *view = lmdb_committer_view(committer);
    struct lmdb_reader *reader = lmdb_reader_start(&(struct lmdb_reader_options){.view = view});
    fake_system()->hangs_in_sync = true;
    lmdb_writer_add(writer, store_entry_new(STORE_META, "k", 1, nullptr, 0));
    sem_wait(&fake_system()->hanging);
    // A damaged page cannot be read at once, so the thread is asked for it.
    break_leaf(sample);
    lmdb_reader_end_start(reader);
    fake_system()->hangs_in_read = true;
    const uint8_t key[8] = {[7] = SHARE};
    struct buffer out = buffer_init(SIZE_MAX);
    bool is_late = lmdb_reader_get(reader, STORE_SHARES, key, sizeof key, &out) == FOUND_LATER;
    sem_wait(&fake_system()->hanging);
    *fake_system_is_impatient() = true;
    return is_late && !lmdb_writer_stop(writer, 1) && !lmdb_reader_stop(reader, 1);
}

UNIT_TEST(threads_that_hang_keep_their_memory, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    expect_in_child(sample, stop_hanging_threads);
}

UNIT_TEST(commit_is_limited_in_bytes_and_in_entries, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    static const uint8_t value[1 << 20];
    struct store_commit commit;
    sample_open(sample);
    for (uint32_t count = 5; count <= 16385; count += 16380) {
        (void)store_hold(sample->store, true);
        for (uint32_t i = 0; i < count; i++)
            store_put(sample->store, STORE_BLOCKS, "k", 1, value, count == 5 ? sizeof value : 0);
        (void)store_hold(sample->store, false);
        assert_true(store_settle(sample->store, SETTLE_MS));
        assert_true(store_next_commit(sample->store, &commit));
        assert_true(store_next_commit(sample->store, &commit));
        assert_int_equal(commit.bytes, count == 5 ? 1 + sizeof value : 1);
    }
}

// Lets the visited put reach the disk, and reads again.
static bool read_during_walk(void *context, const void *, size_t, const void *value,
                             size_t value_size)
{
    struct store *store = context;
    for (uint64_t sequence = store_flush(store); store_durable(store) < sequence;)
        sched_yield();
    assert_true(sample_has(store, SHARE));
    assert_int_equal(((const uint8_t *)value)[value_size / 2], 0);
    return false;
}

UNIT_TEST(put_that_reaches_the_disk_during_a_walk_stays_in_memory_until_its_end, set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    static const uint8_t value[100000]; // too large to stay as a recent put
    sample_open(sample);
    store_put(sample->store, STORE_BLOCKS, "k", 1, value, sizeof value);
    mallopt(M_PERTURB, 0xff); // freed memory is overwritten
    const struct store_range range = {.table = STORE_BLOCKS,
                                      .from = "k",
                                      .from_size = 1,
                                      .visitor = read_during_walk,
                                      .context = sample->store};
    assert_int_equal(store_each(sample->store, &range), FOUND_YES);
    mallopt(M_PERTURB, 0);
}

UNIT_TEST(copy_carries_removals_in_parts_of_limited_size_until_it_has_caught_up, set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    static const uint8_t value[1 << 20];
    struct store *target = store_memory_new();
    sample_open(sample);
    for (uint8_t key = 1; key <= 2; key++)
        store_put(sample->store, STORE_OLD_LINKS, &key, 1, value, sizeof value);
    struct store_copy *copy = store_copy_begin(sample->store);
    enum store_copy_part result = STORE_COPY_MORE;
    struct buffer part = buffer_init(3 * sizeof value);
    for (unsigned changes = 0; result == STORE_COPY_MORE;) {
        buffer_reset(&part);
        result = store_copy_next(copy, &part);
        assert_true(!part.failed && store_copy_apply(target, part.data, part.size));
        if (part.size < sizeof value || changes == 2)
            continue;
        // The second removal comes while the copy still has the puts of the first change to pass
        // on.
        for (uint8_t key = 1; changes == 0 && key <= 4; key++)
            store_put(sample->store, STORE_META, &key, 1, value, sizeof value);
        sample_remove(sample->store, changes, changes + 1);
        assert_true(store_settle(sample->store, SETTLE_MS));
        changes++;
    }
    assert_int_equal(result, STORE_COPY_LAST);
    assert_false(sample_has(target, 0) || sample_has(target, 1));
    assert_true(sample_has(target, 2));
    store_copy_end(copy);
    store_copy_end(nullptr);
    buffer_clear(&part);
    store_close(target);
}

static struct stat status_of(const struct sample *sample)
{
    struct stat status;
    assert_int_equal(stat(sample->path, &status), 0);
    return status;
}

UNIT_TEST(io_error_counts_as_a_full_disk_only_if_a_write_past_the_end_shows_it, set_up,
          sample_tear_down)
{
    static const struct {
        int sync, probe, truncate, result;
    } cases[] = {
        {EIO, 0, 0, EIO},     {EIO, EDQUOT, 0, EDQUOT}, {EIO, -1, 0, ENOSPC},
        {EIO, EROFS, 0, EIO}, {EIO, ENOSPC, EIO, EIO},  {EROFS, ENOSPC, 0, EROFS},
    };
    struct sample *sample = *state;
    off_t size = status_of(sample).st_size;
    struct lmdb_committer *committer = open_committer(sample, 0);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        fake_system()->sync_error = cases[i].sync;
        fake_system()->probe_error = cases[i].probe;
        fake_system()->truncate_error = cases[i].truncate;
        errno = 0;
        assert_int_equal(commit_one(committer), cases[i].result);
        assert_true(status_of(sample).st_size < size + (1 << 20));
    }
    fake_system()->sync_error = 0;
    assert_int_equal(commit_one(committer), 0);
    lmdb_committer_close(committer);
    sample_open(sample);
    assert_int_equal(sample_count(sample->store, 0, END), END);
}

UNIT_TEST(file_system_that_cannot_be_asked_does_not_prevent_a_rescue, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    break_leaf(sample);
    fake_system()->is_small = true;
    fake_system()->statvfs_error = ENOSYS;
    sample_open(sample);
    assert_int_equal(sample_count(sample->store, 0, END), END);
}

UNIT_TEST(new_file_that_the_readers_cannot_open_does_not_replace_the_old_one, set_up,
          sample_tear_down)
{
    struct sample *sample = *state;
    break_leaf(sample);
    ino_t old = status_of(sample).st_ino;
    fake_system()->adopt_error = EMFILE;
    assert_false(sample_try_to_open(sample, 0));
    assert_non_null(strstr(sample->error.text, strerror(EMFILE)));
    assert_int_equal(status_of(sample).st_ino, old);
    assert_false(has_new_file(sample));
    fake_system()->adopt_error = 0;
    sample_open(sample);
    assert_int_equal(sample_count(sample->store, 0, END), END);
}

UNIT_TEST(failed_reread_leaves_the_records_readable, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    assert_true(sample_try_to_open(sample, STORE_READ_ONLY));
    unlink(sample->path);
    assert_false(store_reread(sample->store));
    assert_int_equal(sample_count(sample->store, 0, END), END);
}

UNIT_TEST(rescue_of_several_commits_fails_if_any_one_of_them_does, set_up, sample_tear_down)
{
    struct sample *sample = *state;
    static const uint8_t value[600000];
    sample_open(sample);
    for (uint8_t key = 0; key < 8; key++)
        store_put(sample->store, STORE_HEADERS, &key, 1, value, sizeof value);
    sample_close(sample);
    break_leaf(sample);
    int nth = 0;
    do {
        fake_system()->syncs_until_error = ++nth;
    } while (!sample_try_to_open(sample, 0));
    assert_int_not_equal(atomic_exchange(&fake_system()->syncs_until_error, 0), 0);
    assert_true(nth > 3); // the new file, and two commits to it
}

UNIT_TEST(file_that_cannot_be_read_to_its_end_is_not_intact, set_up, sample_tear_down)
{
    const struct sample *sample = *state;
    int file = open(sample->path, O_RDONLY);
    bool has_failed = true;
    for (long number = 1; has_failed; number++) {
        fail_read(number);
        bool is_intact = store_lmdb_is_intact(file);
        has_failed = has_read_failed();
        assert_int_equal(is_intact, !has_failed);
    }
    close(file);
}

UNIT_TEST(file_that_cannot_be_read_is_not_compacted, set_up, sample_tear_down)
{
    const struct sample *sample = *state;
    struct lmdb_committer *committer = open_committer(sample, 0);
    assert_int_equal(truncate(sample->path, 64 << 20), 0); // nearly all of it is free
    assert_int_equal(commit_one(committer), 0);
    assert_true(lmdb_committer_has_chore(committer));
    fake_system()->read_error = EIO;
    assert_int_equal(commit_one(committer), EIO);
    assert_false(lmdb_committer_has_chore(committer));
    lmdb_committer_close(committer);
}

// The new directory takes the last descriptor that the process may have.
UNIT_TEST(parent_that_cannot_be_opened_is_not_synced, set_up, sample_tear_down)
{
    const struct sample *sample = *state;
    char path[TEST_PATH_SIZE];
    struct error error = {};
    struct rlimit limit;
    const struct store_lmdb_options options = {.path =
                                                   test_folder_file(&sample->folder, "new", path)};
    int lowest = open(sample->path, O_RDONLY);
    assert_int_equal(close(lowest), 0);
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
    fake_system()->directory_syncs = 0;
    (void)setrlimit(RLIMIT_NOFILE, &(struct rlimit){(rlim_t)lowest + 1, limit.rlim_max});
    struct lmdb_committer *committer = lmdb_committer_open(&options, &error);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
    assert_null(committer);
    assert_int_equal(fake_system()->directory_syncs, 0);
    assert_int_equal(rmdir(path), 0);
}
