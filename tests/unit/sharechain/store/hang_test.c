// The LMDB store on a disk that hangs: every read of the file waits until the disk responds
// again. This file replaces the C library function for that. What the event loop needs for miners
// must be there meanwhile, and nothing may be outdated afterwards.
#include "sharechain/store/store.h"

#include <pthread.h>
#include <stdarg.h>
#include <setjmp.h>
#include <cmocka.h>
#include <string.h>
#include <sys/syscall.h>
#include "tests/support/count_entry.h"
#include "tests/unit/sharechain/store/folder.h"

#define SETTLE_MS  30000
#define VALUE_SIZE 600

struct disk {
    struct store_folder folder;
    struct store *store;
};

// Locked while the disk hangs.
static pthread_mutex_t *gate(void)
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    return &mutex;
}

// The parameters' names in the system header are reserved.
// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
ssize_t pread(int fd, void *data, size_t size, off_t offset)
{
    pthread_mutex_lock(gate());
    pthread_mutex_unlock(gate());
    return syscall(SYS_pread64, fd, data, size, offset);
}

static void hang(void)
{
    pthread_mutex_lock(gate());
}

static void respond(void)
{
    pthread_mutex_unlock(gate());
}

static void open_store(struct disk *disk)
{
    char error[400] = "";
    disk->store = store_lmdb_open(&(struct store_lmdb_options){.path = disk->folder.path}, error,
                                  sizeof error);
    if (disk->store == NULL)
        print_error("%s\n", error);
    assert_non_null(disk->store);
}

static void put(struct disk *disk, uint8_t number, uint8_t value)
{
    uint8_t key[8] = {0}, bytes[VALUE_SIZE];
    key[7] = number;
    memset(bytes, value, sizeof bytes);
    store_put(disk->store, STORE_SHARES, key, sizeof key, bytes, sizeof bytes);
}

// The value of this record; 0 if it was not found.
static uint8_t get(struct disk *disk, uint8_t number)
{
    uint8_t key[8] = {0}, bytes[VALUE_SIZE];
    struct buffer out;
    key[7] = number;
    buffer_init_fixed(&out, bytes, sizeof bytes);
    if (!store_get(disk->store, STORE_SHARES, key, sizeof key, &out))
        return 0;
    assert_int_equal(out.size, VALUE_SIZE);
    return bytes[VALUE_SIZE - 1];
}

// The first reads after the disk responds may still be refused.
static uint8_t get_again(struct disk *disk, uint8_t number)
{
    uint8_t value;
    do
        value = get(disk, number);
    while (value == 0);
    return value;
}

// Records 1 to 200 were written before the last start.
static int set_up(void **state)
{
    struct disk *disk = test_calloc(1, sizeof *disk);
    disk->folder = store_folder_new();
    open_store(disk);
    for (uint8_t i = 1; i <= 200; i++)
        put(disk, i, i);
    store_close(disk->store);
    open_store(disk);
    store_limit_reads(disk->store);
    *state = disk;
    return 0;
}

static int tear_down(void **state)
{
    struct disk *disk = *state;
    assert_true(store_close(disk->store));
    store_folder_remove(&disk->folder);
    test_free(disk);
    return 0;
}

static void latest_puts_are_read_while_the_disk_hangs(void **state)
{
    struct disk *disk = *state;
    put(disk, 201, 201);
    assert_true(store_settle(disk->store, SETTLE_MS));
    hang();
    put(disk, 202, 202);
    assert_int_equal(get(disk, 201), 201);
    assert_int_equal(get(disk, 202), 202);
    assert_int_equal(store_reads_refused(disk->store), 0);
    respond();
}

static void other_reads_are_refused_until_the_disk_responds(void **state)
{
    struct disk *disk = *state;
    size_t visited = 0;
    hang();
    assert_int_equal(get(disk, 100), 0);
    assert_int_equal(store_reads_refused(disk->store), 1);
    assert_int_equal(get(disk, 1), 0);
    assert_false(store_each(disk->store, STORE_SHARES, NULL, 0, count_entry, &visited));
    assert_int_equal(store_reads_refused(disk->store), 3);
    respond();
    assert_int_equal(get_again(disk, 100), 100);
    assert_int_equal(get_again(disk, 1), 1);
    while (!store_each(disk->store, STORE_SHARES, NULL, 0, count_entry, &visited))
        visited = 0;
    assert_int_equal(visited, 200);
    assert_int_equal(get(disk, 250), 0); // does not exist
}

static void neighbours_of_a_record_are_read_with_it(void **state)
{
    struct disk *disk = *state;
    assert_int_equal(get(disk, 130), 130);
    hang();
    for (uint8_t i = 128; i < 192; i++)
        assert_int_equal(get(disk, i), i);
    assert_int_equal(store_reads_refused(disk->store), 0);
    respond();
}

// A read that began before a put must not hide it, even when memory has dropped the put.
static void late_read_does_not_hide_a_newer_value(void **state)
{
    struct disk *disk = *state;
    static const uint8_t other[60000] = {0};
    hang();
    assert_int_equal(get(disk, 100), 0);
    put(disk, 100, 77);
    assert_int_equal(get(disk, 100), 77);
    respond();
    assert_true(store_settle(disk->store, SETTLE_MS));
    assert_int_equal(get_again(disk, 101), 101);
    for (uint8_t i = 0; i < 200; i++) { // 12 MB, more than memory keeps
        store_put(disk->store, STORE_META, &i, 1, other, sizeof other);
        assert_true(store_settle(disk->store, SETTLE_MS));
        assert_int_equal(get_again(disk, 100), 77);
    }
}

#define WITH_DISK(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        WITH_DISK(latest_puts_are_read_while_the_disk_hangs),
        WITH_DISK(other_reads_are_refused_until_the_disk_responds),
        WITH_DISK(neighbours_of_a_record_are_read_with_it),
        WITH_DISK(late_read_does_not_hide_a_newer_value),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
