// The LMDB store after the start, on a disk that is slow, hangs or fails. This file replaces the
// two functions of the C library that read the file. No read may hold its caller, every repeated
// read must get further, and nothing may be outdated afterwards.
#include "sharechain/store/store.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>
#include "sharechain/store/copy.h"
#include "tests/support/count_entry.h"
#include "tests/support/store_memory.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

#define SETTLE_MS  30000
#define VALUE_SIZE 600
#define COUNT      4000 // records, in a tree of three levels
#define PAGE       ((size_t)sysconf(_SC_PAGESIZE))

struct disk {
    struct test_folder folder;
    struct store *store;
    sem_t wakes;
};

struct kernel {
    pthread_mutex_t gate; // locked while the disk hangs
    atomic_int error;
    unsigned cached_of_8; // this many reads of eight succeed without waiting
    unsigned attempts;
    atomic_size_t bytes, waiting;
    atomic_bool takes_next_thread; // the next thread that reads becomes the slow one
    atomic_bool is_slow;
    sem_t asked, answered; // by a read of the slow thread
    _Atomic uint64_t skipped_us;
};

static struct kernel *kernel(void)
{
    static struct kernel state = {.gate = PTHREAD_MUTEX_INITIALIZER};
    return &state;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
uint64_t __real_thread_clock_us(void);
uint64_t __wrap_thread_clock_us(void);
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

uint64_t __wrap_thread_clock_us(void)
{
    return __real_thread_clock_us() + kernel()->skipped_us;
}

// The parameters' names in the system headers are reserved.
// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
ssize_t pread(int fd, void *data, size_t size, off_t offset)
{
    static thread_local bool is_slow_thread;
    is_slow_thread = is_slow_thread || atomic_exchange(&kernel()->takes_next_thread, false);
    if (is_slow_thread && kernel()->is_slow) {
        sem_post(&kernel()->asked);
        sem_wait(&kernel()->answered);
    } else if (kernel()->is_slow) { // the writer, which must not get a mutex by preempting others
        (void)sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){.sched_priority = 0});
    }
    kernel()->waiting++;
    pthread_mutex_lock(&kernel()->gate);
    pthread_mutex_unlock(&kernel()->gate);
    kernel()->waiting--;
    kernel()->bytes += size;
    errno = kernel()->error;
    return errno != 0 ? -1 : syscall(SYS_pread64, fd, data, size, offset);
}

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
ssize_t preadv2(int fd, const struct iovec *parts, int count, off_t offset, int flags)
{
    assert_true(count == 1 && flags == RWF_NOWAIT);
    unsigned attempt = kernel()->attempts++;
    errno = EOPNOTSUPP;
    if (attempt % 8 >= kernel()->cached_of_8)
        return attempt % 3 == 0 ? 0 : -1; // see BUGS in readv(2)
    kernel()->bytes += parts->iov_len;
    return syscall(SYS_pread64, fd, parts->iov_base, parts->iov_len, offset);
}

static void hang(void)
{
    pthread_mutex_lock(&kernel()->gate);
}

static void respond(void)
{
    pthread_mutex_unlock(&kernel()->gate);
}

// Each page that the reader thread asks for then waits for answer_one_page.
static void slow_down(void)
{
    sem_init(&kernel()->asked, 0, 0);
    sem_init(&kernel()->answered, 0, 0);
    kernel()->takes_next_thread = kernel()->is_slow = true;
}

static void await_question(void)
{
    assert_int_equal(sem_wait(&kernel()->asked), 0);
}

static void answer_one_page(void)
{
    sem_post(&kernel()->answered);
    await_question();
}

static void speed_up(void)
{
    kernel()->is_slow = false;
    sem_post(&kernel()->answered);
}

static void note_wake(void *context)
{
    sem_post(context);
}

static void await_wake(struct disk *disk)
{
    assert_int_equal(sem_wait(&disk->wakes), 0);
}

// A test that has seen FOUND_LATER hangs here if the store does not wake it.
static void await_answers(struct disk *disk)
{
    do
        await_wake(disk);
    while (store_reading(disk->store) == STORE_WAITING);
    while (sem_trywait(&disk->wakes) == 0)
        continue;
}

static void open_store(struct disk *disk, unsigned silent_ms)
{
    struct error error = {};
    const struct store_lmdb_options options = {.path = disk->folder.path,
                                               .wake = note_wake,
                                               .context = &disk->wakes,
                                               .silent_ms = silent_ms};
    assert_true(store_close(disk->store));
    while (sem_trywait(&disk->wakes) == 0)
        continue;
    disk->store = store_lmdb_open(&options, &error);
    assert_string_equal(error.text, "");
    assert_true(store_hold(disk->store, true)); // only the reader wakes the test
    store_end_start(disk->store);
}

static void commit(struct disk *disk)
{
    store_hold(disk->store, false);
    assert_true(store_settle(disk->store, SETTLE_MS));
}

struct key {
    uint8_t bytes[8];
};

static struct key key_of(unsigned number)
{
    return (struct key){{0, 0, 0, 0, 0, 0, (uint8_t)(number >> 8), (uint8_t)number}};
}

static void put(struct store *store, unsigned number, uint8_t value, size_t size)
{
    static uint8_t bytes[70000];
    memset(bytes, value, size);
    store_put(store, STORE_SHARES, key_of(number).bytes, sizeof(struct key), bytes, size);
}

#define LATE   (-1)
#define ABSENT (-2)

// The last byte of this record.
static int get(struct store *store, unsigned number)
{
    struct buffer out = buffer_init(SIZE_MAX);
    enum found found =
        store_get(store, STORE_SHARES, key_of(number).bytes, sizeof(struct key), &out);
    int value = found == FOUND_YES ? out.data[out.size - 1] : ABSENT;
    buffer_clear(&out);
    return found == FOUND_LATER ? LATE : value;
}

static bool add_to_digest(void *context, const void *key, size_t key_size, const void *value,
                          size_t value_size)
{
    int64_t *digest = context;
    const uint8_t *number = (const uint8_t *)key + key_size - 2;
    *digest = (*digest * 31 + (number[0] << 8) + number[1] + ((const uint8_t *)value)[0] +
               (int64_t)value_size) %
              1000000007;
    return true;
}

// A digest of the visited records, or LATE.
static int64_t walk(struct store *store, unsigned from, size_t prefix_size, size_t count_max)
{
    int64_t digest = 0;
    const struct key key = key_of(from);
    const struct store_range range = {.table = STORE_SHARES,
                                      .from = key.bytes,
                                      .from_size = sizeof key,
                                      .prefix_size = prefix_size,
                                      .count_max = count_max,
                                      .visitor = add_to_digest,
                                      .context = &digest};
    return store_each(store, &range) == FOUND_LATER ? LATE : digest;
}

static void fill(struct store *store)
{
    for (unsigned i = 1; i <= COUNT; i++)
        put(store, i, (uint8_t)i, VALUE_SIZE);
}

// The records were written before the last start. The file system never answers without waiting.
static int set_up(void **state)
{
    struct disk *disk = test_calloc(1, sizeof *disk);
    kernel()->cached_of_8 = 0;
    kernel()->skipped_us = 0;
    disk->folder = test_folder_new();
    sem_init(&disk->wakes, 0, 0);
    open_store(disk, 0);
    fill(disk->store);
    commit(disk);
    open_store(disk, 10 * SETTLE_MS);
    *state = disk;
    return 0;
}

static int tear_down(void **state)
{
    struct disk *disk = *state;
    assert_true(store_close(disk->store));
    test_folder_remove(&disk->folder);
    sem_destroy(&disk->wakes);
    test_free(disk);
    return 0;
}

UNIT_TEST(latest_puts_are_read_while_the_disk_hangs, set_up, tear_down)
{
    struct disk *disk = *state;
    put(disk->store, 5001, 1, VALUE_SIZE);
    commit(disk);
    hang();
    put(disk->store, 5002, 2, VALUE_SIZE);
    assert_int_equal(get(disk->store, 5001), 1);
    assert_int_equal(get(disk->store, 5002), 2);
    assert_int_equal(store_reading(disk->store), STORE_IDLE);
    respond();
}

UNIT_TEST(other_reads_are_late_and_all_arrive_when_the_disk_responds, set_up, tear_down)
{
    struct disk *disk = *state;
    hang();
    assert_int_equal(get(disk->store, 100), LATE);
    assert_int_equal(get(disk->store, 1), LATE);
    assert_int_equal(get(disk->store, 5000), LATE);
    assert_int_equal(walk(disk->store, 300, 0, 10), LATE);
    assert_int_equal(store_reading(disk->store), STORE_WAITING);
    respond();
    await_answers(disk);
    hang();
    assert_int_equal(get(disk->store, 1), 1);
    assert_int_equal(get(disk->store, 5000), ABSENT);
    assert_true(walk(disk->store, 300, 0, 10) > 0);
    for (unsigned i = 64; i < 128; i++) // the neighbours too
        assert_int_equal(get(disk->store, i), i);
    assert_int_equal(store_reading(disk->store), STORE_IDLE);
    respond();
}

UNIT_TEST(cached_pages_are_read_at_once_while_another_read_hangs, set_up, tear_down)
{
    struct disk *disk = *state;
    hang();
    assert_int_equal(get(disk->store, 100), LATE);
    while (kernel()->waiting == 0)
        sched_yield();
    kernel()->cached_of_8 = 8;
    for (unsigned i = 1; i <= COUNT; i++)
        assert_int_equal(get(disk->store, i), (uint8_t)i);
    assert_true(walk(disk->store, 0, 0, 0) > 0);
    respond();
}

UNIT_TEST(store_is_silent_while_a_read_has_no_answer, set_up, tear_down)
{
    struct disk *disk = *state;
    open_store(disk, 1);
    hang();
    assert_false(store_is_silent(disk->store));
    assert_int_equal(get(disk->store, 100), LATE);
    while (!store_is_silent(disk->store))
        sched_yield();
    respond();
    await_wake(disk);
    assert_false(store_is_silent(disk->store));
    assert_int_equal(get(disk->store, 100), 100);
}

UNIT_TEST(store_is_not_silent_while_a_slow_disk_answers_page_by_page, set_up, tear_down)
{
    struct disk *disk = *state;
    unsigned silent_pages = 0;
    open_store(disk, 10 * SETTLE_MS);
    slow_down();
    assert_int_equal(walk(disk->store, 1, 0, 300), LATE);
    await_question();
    for (unsigned i = 0; i < 30; i++) {
        kernel()->skipped_us += SETTLE_MS * UINT64_C(1000);
        silent_pages += store_is_silent(disk->store) ? 1 : 0;
        answer_one_page();
    }
    kernel()->skipped_us += 10 * SETTLE_MS * UINT64_C(1000);
    bool is_silent_at_last = store_is_silent(disk->store);
    speed_up();
    await_answers(disk);
    assert_int_equal(silent_pages, 0);
    assert_true(is_silent_at_last);
}

// The loop's pages leave its cache when a commit needs nothing but the reader's turn.
static void await_commit_on_disk(struct disk *disk)
{
    kernel()->cached_of_8 = 8;
    assert_int_equal(get(disk->store, 1), 1);
    unsigned attempts = kernel()->attempts;
    store_hold(disk->store, false);
    store_flush(disk->store);
    while (get(disk->store, 1) == 1 && kernel()->attempts == attempts)
        sched_yield();
}

// Miners wait for the commit. Each seek has a leaf of its own.
UNIT_TEST(commit_does_not_wait_for_the_queue_of_late_reads, set_up, tear_down)
{
    struct disk *disk = *state;
    unsigned pages = 0;
    slow_down();
    for (unsigned i = 1; i <= 250; i++)
        assert_int_equal(walk(disk->store, 15 * i, 0, 1), LATE);
    await_question();
    put(disk->store, 5001, 1, VALUE_SIZE);
    await_commit_on_disk(disk);
    for (; pages < 200 && !store_settle(disk->store, 10); pages++)
        answer_one_page();
    speed_up();
    assert_in_range(pages, 0, 199);
}

// A new time of access is a write, for which even a read with RWF_NOWAIT waits.
UNIT_TEST(read_leaves_the_time_of_access, set_up, tear_down)
{
    struct disk *disk = *state;
    const struct timespec times[2] = {{.tv_sec = 1}, {.tv_nsec = UTIME_OMIT}};
    char path[TEST_PATH_SIZE];
    struct stat file;
    test_folder_file(&disk->folder, "store.mdb", path);
    assert_int_equal(utimensat(AT_FDCWD, path, times, 0), 0);
    kernel()->cached_of_8 = 8;
    assert_int_equal(get(disk->store, 100), 100);
    assert_int_equal(stat(path, &file), 0);
    assert_int_equal(file.st_atime, 1);
}

static unsigned draw(uint64_t *random, unsigned count)
{
    *random = *random * UINT64_C(6364136223846793005) + 1;
    return (unsigned)(*random >> 33) % count;
}

static void change_both(struct store *stores[2], uint64_t *random)
{
    unsigned number = draw(random, 1000), kind = draw(random, 4);
    uint8_t value = (uint8_t)draw(random, 256);
    for (size_t i = 0; i < 2; i++) {
        if (kind > 1)
            put(stores[i], number, value, kind == 2 ? 70000 : 50000);
        for (unsigned k = number; kind <= 1 && k <= number + kind * 20; k++)
            store_remove(stores[i], STORE_SHARES, key_of(k).bytes, sizeof(struct key));
    }
}

// Some late reads are not repeated, so their answers arrive among later changes.
static void compare_with_memory_store(struct disk *disk, bool awaits_commits)
{
    struct store *stores[2] = {disk->store, store_memory_new()};
    uint64_t random = 1;
    fill(stores[1]);
    for (unsigned step = 0; step < 1500; step++) {
        unsigned number = draw(&random, 1000), count = draw(&random, 4) * draw(&random, 20);
        size_t prefix_size = count == 0 ? 7 : 0;
        kernel()->cached_of_8 = step / 100 % 3 * 3;
        if (step % 4 == 0)
            change_both(stores, &random);
        if (step % 100 == 0)
            commit(disk);
        if (!awaits_commits)
            store_flush(disk->store);
        (void)walk(stores[0], draw(&random, 1000), 0, 1 + draw(&random, 30));
        int64_t result;
        while ((result = get(stores[0], number)) == LATE)
            sched_yield();
        assert_int_equal(result, get(stores[1], number));
        while (step % 3 == 0 && (result = walk(stores[0], number, prefix_size, count)) == LATE)
            sched_yield();
        if (step % 3 == 0)
            assert_int_equal(result, walk(stores[1], number, prefix_size, count));
    }
    store_close(stores[1]);
}

UNIT_TEST(reads_during_commits_give_the_results_of_the_memory_store, set_up, tear_down)
{
    compare_with_memory_store(*state, false);
}

// The caller is the event loop. This test hangs if it waits.
UNIT_TEST(backup_begins_and_ends_while_a_read_hangs, set_up, tear_down)
{
    struct disk *disk = *state;
    slow_down();
    assert_int_equal(get(disk->store, 100), LATE);
    await_question();
    struct store_copy *copy = store_copy_begin(disk->store);
    assert_non_null(copy);
    store_copy_end(copy);
    speed_up();
}

UNIT_TEST(failing_reads_make_the_store_silent_and_wake_only_once, set_up, tear_down)
{
    struct disk *disk = *state;
    kernel()->error = EIO;
    assert_int_equal(get(disk->store, 100), LATE);
    await_wake(disk);
    assert_true(store_is_silent(disk->store));
    for (size_t until = kernel()->bytes + 3 * PAGE; kernel()->bytes < until;)
        assert_int_equal(get(disk->store, 100), LATE);
    assert_int_equal(sem_trywait(&disk->wakes), -1);
    kernel()->error = 0;
    while (get(disk->store, 100) == LATE)
        sched_yield();
    assert_int_equal(get(disk->store, 100), 100);
}

// Each caller begins anew after a late read, as a document does.
UNIT_TEST(callers_with_many_seeks_and_long_walks_all_get_further, set_up, tear_down)
{
    struct disk *disk = *state;
    for (unsigned attempts = 0;; attempts++) {
        unsigned seeks = 0, late_gets = 0;
        while (seeks < 300 && walk(disk->store, COUNT - 13 * seeks, 0, 1) != LATE)
            seeks++;
        for (unsigned i = 0; i < 1000; i++) // more than the queue holds
            late_gets += get(disk->store, 5000 + 60 * i) == LATE ? 1 : 0;
        if (walk(disk->store, 0, 0, 0) != LATE && seeks == 300 && late_gets == 0)
            return;
        assert_in_range(attempts, 0, 300);
        await_answers(disk);
    }
}

UNIT_TEST(seek_reads_only_its_leaf, set_up, tear_down)
{
    struct disk *disk = *state;
    for (unsigned cached = 0; cached <= 8; cached += 8) {
        open_store(disk, 0);
        kernel()->cached_of_8 = cached;
        kernel()->bytes = 0;
        for (unsigned i = 1; i < COUNT; i += 40) {
            while (walk(disk->store, i, i % 80 == 1 ? 0 : 8, i % 80 == 1 ? 1 : 0) == LATE)
                await_answers(disk);
        }
        assert_in_range(kernel()->bytes, 1, 115 * PAGE);
    }
}

// A read that began before a put must not hide it, even when memory has dropped the put.
UNIT_TEST(late_read_does_not_hide_a_newer_value, set_up, tear_down)
{
    struct disk *disk = *state;
    assert_int_equal(get(disk->store, 100), LATE);
    await_answers(disk);
    put(disk->store, 100, 77, 70000); // too large to stay in memory
    commit(disk);
    while (get(disk->store, 100) == LATE)
        sched_yield();
    assert_int_equal(get(disk->store, 100), 77);
}

UNIT_TEST(any_mix_of_late_reads_and_commits_gives_the_results_of_the_memory_store, set_up,
          tear_down)
{
    compare_with_memory_store(*state, true);
}

// The end of such a range needs a carry. The prefix here is that of the record 0x01ff alone.
UNIT_TEST(walk_with_a_prefix_that_ends_in_255_finds_its_records, set_up, tear_down)
{
    struct disk *disk = *state;
    kernel()->cached_of_8 = 8;
    assert_true(walk(disk->store, 0x01ff, sizeof(struct key), 0) > 0);
}

UNIT_TEST(late_reads_of_one_key_in_two_tables_are_both_fetched, set_up, tear_down)
{
    struct disk *disk = *state;
    size_t visits = 0;
    const struct key key = key_of(100);
    const struct store_range other = {.table = STORE_HEADERS,
                                      .from = key.bytes,
                                      .from_size = sizeof key,
                                      .visitor = count_entry,
                                      .context = &visits};
    store_put(disk->store, STORE_HEADERS, key.bytes, sizeof key, "v", 1);
    commit(disk);
    open_store(disk, 10 * SETTLE_MS);
    hang();
    assert_int_equal(walk(disk->store, 100, 0, 1), LATE);
    assert_int_equal(store_each(disk->store, &other), FOUND_LATER);
    respond();
    await_answers(disk);
    assert_int_equal(store_each(disk->store, &other), FOUND_YES);
    assert_int_equal(visits, 1);
}

UNIT_TEST(result_of_a_late_read_is_dropped_after_a_minute_without_use, set_up, tear_down)
{
    struct disk *disk = *state;
    assert_int_equal(get(disk->store, 100), LATE);
    await_answers(disk);
    assert_int_equal(get(disk->store, 100), 100);
    kernel()->skipped_us += 61 * UINT64_C(1000000);
    assert_int_equal(get(disk->store, 100), LATE);
}

UNIT_TEST(cached_read_does_not_end_the_silence_of_a_hanging_disk, set_up, tear_down)
{
    struct disk *disk = *state;
    hang();
    assert_int_equal(get(disk->store, 100), LATE);
    kernel()->skipped_us += 10 * SETTLE_MS * UINT64_C(1000);
    kernel()->cached_of_8 = 8;
    int cached = get(disk->store, 1);
    bool is_silent = store_is_silent(disk->store);
    respond();
    await_answers(disk);
    assert_int_equal(cached, 1);
    assert_true(is_silent);
}

UNIT_TEST(repeated_late_read_leaves_room_for_others, set_up, tear_down)
{
    struct disk *disk = *state;
    open_store(disk, 10 * SETTLE_MS);
    hang();
    for (unsigned i = 0; i < 300; i++)
        assert_int_equal(get(disk->store, 100), LATE);
    assert_int_equal(get(disk->store, 3000), LATE);
    respond();
    await_answers(disk);
    assert_int_not_equal(get(disk->store, 3000), LATE);
}

UNIT_TEST(large_put_leaves_memory_once_it_is_on_disk, set_up, tear_down)
{
    struct disk *disk = *state;
    static const uint8_t value[65 << 10];
    open_store(disk, 10 * SETTLE_MS);
    store_put(disk->store, STORE_BLOCKS, "k", 1, value, sizeof value);
    commit(disk);
    struct buffer out = buffer_init(SIZE_MAX);
    hang();
    enum found found = store_get(disk->store, STORE_BLOCKS, "k", 1, &out);
    respond();
    buffer_clear(&out);
    assert_int_equal(found, FOUND_LATER);
}

// The key has the size of a number, but its table is not numbered.
UNIT_TEST(late_read_in_another_table_fetches_no_neighbours, set_up, tear_down)
{
    struct disk *disk = *state;
    for (unsigned i = 1; i <= 2; i++)
        store_put(disk->store, STORE_BLOCKS, key_of(i).bytes, sizeof(struct key), "v", 1);
    commit(disk);
    open_store(disk, 10 * SETTLE_MS);
    struct buffer out = buffer_init(SIZE_MAX);
    for (unsigned i = 1; i <= 2; i++) {
        hang();
        assert_int_equal(
            store_get(disk->store, STORE_BLOCKS, key_of(i).bytes, sizeof(struct key), &out),
            FOUND_LATER);
        respond();
        await_answers(disk);
    }
    buffer_clear(&out);
}
