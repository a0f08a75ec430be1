// Tests specific to the LMDB store: files, permissions, locks, schemas, batches, growth.
// store_test.c tests the common behaviour; fault_test.c and tests/e2e test failing disks.
#include "sharechain/store/store.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <lmdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "tests/support/count_entry.h"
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

static struct store *open_at(const char *path)
{
    struct error error = {};
    struct store *store = store_lmdb_open(&(struct store_lmdb_options){.path = path}, &error);
    if (store == nullptr)
        print_error("%s\n", error.text);
    assert_non_null(store);
    return store;
}

static struct store *open_in(const struct test_folder *folder)
{
    return open_at(folder->path);
}

// Opening must fail with a message that contains both texts.
static void assert_refused(const char *path, const char *reason, const char *advice)
{
    struct error error = {};
    struct store *store = store_lmdb_open(&(struct store_lmdb_options){.path = path}, &error);
    assert_null(store);
    if (strstr(error.text, path) == nullptr || strstr(error.text, reason) == nullptr ||
        strstr(error.text, advice) == nullptr)
        fail_msg("the sentence says: %s", error.text);
}

static void put_number(struct store *store, enum store_table table, unsigned n, size_t value_size)
{
    uint8_t value[8000];
    char key[16];
    int key_size = snprintf(key, sizeof key, "%08u", n);
    assert_true(value_size <= sizeof value);
    memset(value, (int)(n % 251), value_size);
    store_put(store, table, key, (size_t)key_size, value, value_size);
}

static bool has_number(struct store *store, enum store_table table, unsigned n, size_t value_size)
{
    char key[16];
    int key_size = snprintf(key, sizeof key, "%08u", n);
    struct buffer out = buffer_init(10000);
    bool is_right = raw_get(store, table, key, (size_t)key_size, &out) && out.size == value_size &&
                    out.data[0] == n % 251 && out.data[value_size - 1] == n % 251;
    buffer_clear(&out);
    return is_right;
}

UNIT_TEST(everything_is_there_after_opening_again, set_up, tear_down)
{
    struct store *store = open_in(*state);
    for (unsigned n = 0; n < 1000; n++)
        put_number(store, n % STORE_TABLES_COUNT, n, 1 + n % 5000);
    store_remove(store, STORE_META, "00000000", 8);
    store_close(store);
    store = open_in(*state);
    assert_false(has_number(store, STORE_META, 0, 1));
    for (unsigned n = 1; n < 1000; n++)
        assert_true(has_number(store, n % STORE_TABLES_COUNT, n, 1 + n % 5000));
    assert_int_equal(store_durable(store), 0);
    store_close(store);
}

static mode_t mode_of(const char *path)
{
    struct stat stat_of_it;
    assert_int_equal(stat(path, &stat_of_it), 0);
    return stat_of_it.st_mode & 0777;
}

UNIT_TEST(folder_and_files_are_for_their_owner_only, set_up, tear_down)
{
    const struct test_folder *parent = *state;
    struct test_folder folder;
    snprintf(folder.path, sizeof folder.path, "%.200s/new", parent->path);
    mode_t before = umask(0);
    store_close(open_in(&folder));
    umask(before);
    char path[TEST_PATH_SIZE];
    assert_int_equal(mode_of(folder.path), 0700);
    assert_int_equal(mode_of(test_folder_file(&folder, "store.mdb", path)), 0600);
    assert_int_equal(mode_of(test_folder_file(&folder, "store.lock", path)), 0600);
    test_folder_remove(&folder);
}

UNIT_TEST(second_opener_is_refused_until_the_first_closes, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    struct store *store = open_in(folder);
    char holder[80];
    snprintf(holder, sizeof holder, "in use by another program, process %ld:", (long)getpid());
    assert_refused(folder->path, holder, "stop that program");
    put_number(store, STORE_SHARES, 1, 100); // the first program is not disturbed
    assert_true(store_settle(store, SETTLE_MS));
    store_close(store);
    store = open_in(folder);
    assert_true(has_number(store, STORE_SHARES, 1, 100));
    store_close(store);
}

UNIT_TEST(folder_that_cannot_be_made_is_named, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    char path[TEST_PATH_SIZE];
    test_folder_file(folder, "missing/store", path);
    assert_refused(path, strerror(ENOENT), "create it manually");
}

UNIT_TEST(file_in_place_of_the_folder_is_named, set_up, tear_down)
{
    char path[TEST_PATH_SIZE];
    test_folder_file(*state, "store.new", path);
    int fd = open(path, O_WRONLY | O_CREAT, 0600);
    assert_true(fd >= 0);
    close(fd);
    assert_refused(path, strerror(ENOTDIR), "must be a directory");
}

static void write_file(const struct test_folder *folder, const char *name, int byte, size_t size)
{
    char path[TEST_PATH_SIZE];
    FILE *file = fopen(test_folder_file(folder, name, path), "w");
    assert_non_null(file);
    for (size_t i = 0; i < size; i++)
        fputc(byte, file);
    assert_int_equal(fclose(file), 0);
}

UNIT_TEST(file_of_something_else_is_refused_and_left_alone, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    char path[TEST_PATH_SIZE];
    static const size_t sizes[] = {1, 4096, 100000};
    for (size_t i = 0; i < sizeof sizes / sizeof sizes[0]; i++) {
        write_file(folder, "store.mdb", 'x', sizes[i]);
        assert_refused(folder->path, "damaged or not a shoal store", "move it away");
        struct stat after;
        assert_int_equal(stat(test_folder_file(folder, "store.mdb", path), &after), 0);
        assert_int_equal(after.st_size, sizes[i]);
    }
}

// A file may be shorter or longer than LMDB's last page. That is not damage.
UNIT_TEST(longer_file_is_no_damage, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    store_close(open_in(folder));
    char path[TEST_PATH_SIZE];
    struct stat file;
    assert_int_equal(stat(test_folder_file(folder, "store.mdb", path), &file), 0);
    assert_int_equal(truncate(path, file.st_size + 123456), 0);
    struct store *store = open_in(folder);
    put_number(store, STORE_SHARES, 1, 700);
    store_close(store);
}

// Changes the schema record directly in the file; size 0 removes it.
static void set_schema(const struct test_folder *folder, uint32_t schema, size_t size)
{
    char path[TEST_PATH_SIZE];
    MDB_env *env;
    MDB_txn *txn;
    MDB_dbi meta;
    uint8_t bytes[8] = {(uint8_t)schema};
    char name[] = STORE_SCHEMA_KEY;
    MDB_val key = {sizeof name - 1, name}, value = {size, bytes};
    assert_int_equal(mdb_env_create(&env), 0);
    assert_int_equal(mdb_env_set_maxdbs(env, 10), 0);
    assert_int_equal(
        mdb_env_open(env, test_folder_file(folder, "store.mdb", path), MDB_NOSUBDIR, 0600), 0);
    assert_int_equal(mdb_txn_begin(env, nullptr, 0, &txn), 0);
    assert_int_equal(mdb_dbi_open(txn, "meta", 0, &meta), 0);
    if (size > 0)
        assert_int_equal(mdb_put(txn, meta, &key, &value, 0), 0);
    else
        assert_int_equal(mdb_del(txn, meta, &key, nullptr), 0);
    assert_int_equal(mdb_txn_commit(txn), 0);
    mdb_env_close(env);
}

UNIT_TEST(newer_schema_is_refused_and_kept, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    struct store *store = open_in(folder);
    put_number(store, STORE_SHARES, 1, 700);
    store_close(store);
    set_schema(folder, STORE_SCHEMA + 1, 4);
    assert_refused(folder->path, "of a newer shoal", "install the newer version");
    assert_refused(folder->path, "of a newer shoal",
                   "install the newer version"); // refusing changed nothing
    set_schema(folder, STORE_SCHEMA, 4);
    store = open_in(folder);
    assert_true(has_number(store, STORE_SHARES, 1, 700));
    store_close(store);
}

// A backup only reads. The new process of a live upgrade puts records before it may fail.
UNIT_TEST(schema_2_is_intact_and_stays_until_the_first_commit, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    struct store_notice notice;
    struct error error;
    struct store *store = open_in(folder);
    put_number(store, STORE_SHARES, 1, 700);
    store_close(store);
    set_schema(folder, 2, 4);
    store = open_in(folder);
    assert_false(store_next_notice(store, &notice));
    const struct store_lmdb_options shared = {.path = folder->path,
                                              .lock = dup(store_lmdb_lock(store))};
    struct store *successor = store_lmdb_open(&shared, &error);
    assert_non_null(successor);
    put_number(successor, STORE_SHARES, 2, 700);
    store_close(successor);
    store_close(store);

    store = open_in(folder);
    assert_int_equal(store_read_schema(store), 2);
    put_number(store, STORE_SHARES, 2, 700);
    store_close(store);
    store = open_in(folder);
    assert_int_equal(store_read_schema(store), STORE_SCHEMA);
    assert_true(has_number(store, STORE_SHARES, 1, 700));
    store_close(store);
}

UNIT_TEST(missing_or_malformed_schema_is_repaired, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    static const struct {
        uint32_t schema;
        size_t size;
    } cases[] = {{0, 4}, {1, 4}, {STORE_SCHEMA, 3}, {STORE_SCHEMA, 5}, {0, 0}};
    struct store_notice notice;
    struct store *store = open_in(folder);
    put_number(store, STORE_SHARES, 1, 700);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        store_close(store);
        set_schema(folder, cases[i].schema, cases[i].size);
        store = open_in(folder);
        assert_true(store_next_notice(store, &notice));
        assert_int_equal(notice.kind, STORE_REPAIRED);
        assert_true(has_number(store, STORE_SHARES, 1, 700));
    }
    store_close(store);
}

UNIT_TEST(leftovers_of_an_interrupted_start_do_not_matter, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    write_file(folder, "store.new", 'x', 5000);
    write_file(folder, "store.lock", '7', 30);
    write_file(folder, "store.mdb-lock", 'x', 100);
    struct store *store = open_in(folder);
    put_number(store, STORE_SHARES, 1, 700);
    store_close(store);
    char path[TEST_PATH_SIZE];
    assert_int_not_equal(access(test_folder_file(folder, "store.new", path), F_OK), 0);
}

// The map grows from 128 KiB to 32 MiB while the loop reads continuously.
UNIT_TEST(map_grows_under_a_reader, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    struct error error;
    struct store *store = store_lmdb_open(
        &(struct store_lmdb_options){.path = folder->path, .map_size_first = 128 << 10}, &error);
    assert_non_null(store);
    enum { COUNT = 20000 };
    for (unsigned n = 0; n < COUNT; n++) {
        put_number(store, STORE_SHARES, n, 700);
        assert_true(has_number(store, STORE_SHARES, n / 2, 700));
        if (n % 1000 != 0)
            continue;
        size_t visited = 0;
        assert_true(raw_each(store, STORE_SHARES, nullptr, 0, count_entry, &visited));
        assert_int_equal(visited, n + 1);
    }
    assert_true(store_settle(store, SETTLE_MS));
    assert_int_equal(store_health(store), STORE_HEALTHY);
    for (unsigned n = 0; n < COUNT; n++)
        assert_true(has_number(store, STORE_SHARES, n, 700));
    store_close(store);
    store = open_in(folder);
    size_t visited = 0;
    assert_true(raw_each(store, STORE_SHARES, nullptr, 0, count_entry, &visited));
    assert_int_equal(visited, COUNT);
    store_close(store);
}

// Resident pages of mapped files, in kB.
static long mapped_file_kb(void)
{
    char line[128];
    long kb = -1;
    FILE *status = fopen("/proc/self/status", "r");
    assert_non_null(status);
    while (fgets(line, sizeof line, status) != nullptr) {
        if (strncmp(line, "RssFile:", 8) == 0)
            kb = strtol(line + 8, nullptr, 10);
    }
    fclose(status);
    assert_true(kb >= 0);
    return kb;
}

UNIT_TEST(what_was_looked_at_does_not_stay_in_memory, set_up, tear_down)
{
    enum { COUNT = 8000, VALUE = 8000, ROUNDS = 8 }; // 64 MB
    struct store *store = open_in(*state);
    for (unsigned n = 0; n < COUNT; n++)
        put_number(store, STORE_SHARES, n, VALUE);
    assert_true(store_settle(store, SETTLE_MS));
    long before_kb = mapped_file_kb();
    for (unsigned round = 0; round < ROUNDS; round++) {
        for (unsigned n = round; n < COUNT; n += ROUNDS)
            assert_true(has_number(store, STORE_SHARES, n, VALUE));
        // Few bytes, but each put maps the pages around its record.
        for (unsigned n = round * COUNT / ROUNDS; n < (round + 1) * COUNT / ROUNDS; n += 8)
            put_number(store, STORE_SHARES, n, VALUE);
        assert_true(store_settle(store, SETTLE_MS));
        assert_true(mapped_file_kb() - before_kb < 32000);
    }
    for (unsigned n = 0; n < COUNT; n += 97)
        assert_true(has_number(store, STORE_SHARES, n, VALUE));
    store_close(store);
}

UNIT_TEST(one_value_larger_than_the_map_makes_it_grow_more_than_once, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    struct error error;
    struct store *store = store_lmdb_open(
        &(struct store_lmdb_options){.path = folder->path, .map_size_first = 128 << 10}, &error);
    assert_non_null(store);
    size_t size = 3 << 20;
    uint8_t *value = test_malloc(size);
    for (size_t i = 0; i < size; i++)
        value[i] = (uint8_t)(i * 7 + i / 4096);
    store_put(store, STORE_BODIES, "large", 5, value, size);
    assert_true(store_settle(store, SETTLE_MS));
    store_close(store);
    store = open_in(folder);
    struct buffer out = buffer_init(size);
    assert_true(raw_get(store, STORE_BODIES, "large", 5, &out));
    assert_int_equal(out.size, size);
    assert_memory_equal(out.data, value, size);
    buffer_clear(&out);
    store_close(store);
    test_free(value);
}

struct alarm {
    pthread_mutex_t mutex;
    pthread_cond_t rung;
    unsigned count;
};

static void ring(void *context)
{
    struct alarm *alarm = context;
    pthread_mutex_lock(&alarm->mutex);
    alarm->count++;
    pthread_cond_signal(&alarm->rung);
    pthread_mutex_unlock(&alarm->mutex);
}

static struct store *open_with_alarm(const struct test_folder *folder, struct alarm *alarm,
                                     unsigned delay_ms)
{
    struct error error;
    *alarm = (struct alarm){.mutex = PTHREAD_MUTEX_INITIALIZER, .rung = PTHREAD_COND_INITIALIZER};
    const struct store_lmdb_options options = {
        .path = folder->path, .wake = ring, .context = alarm, .delay_ms = delay_ms};
    struct store *store = store_lmdb_open(&options, &error);
    assert_non_null(store);
    return store;
}

// Each wake-up follows the event that it announces, so waiting for wake-ups must be enough.
static void await_durable(struct store *store, struct alarm *alarm, uint64_t sequence)
{
    unsigned seen = 0;
    while (store_durable(store) < sequence) {
        pthread_mutex_lock(&alarm->mutex);
        while (alarm->count == seen)
            pthread_cond_wait(&alarm->rung, &alarm->mutex);
        seen = alarm->count;
        pthread_mutex_unlock(&alarm->mutex);
    }
}

UNIT_TEST(commit_after_the_delay_wakes_the_loop_without_being_asked, set_up, tear_down)
{
    struct alarm alarm;
    struct store *store = open_with_alarm(*state, &alarm, 1);
    for (unsigned n = 0; n < 3; n++) {
        put_number(store, STORE_SHARES, n, 100);
        await_durable(store, &alarm, store_remove(store, STORE_SHARES, "x", 1));
        assert_int_equal(store_pending_bytes(store), 0);
    }
    store_close(store);
}

UNIT_TEST(puts_wait_for_a_flush_and_share_its_commit, set_up, tear_down)
{
    struct alarm alarm;
    struct store_commit commit;
    struct store *store = open_with_alarm(*state, &alarm, UINT_MAX);
    for (unsigned round = 1; round <= 3; round++) {
        for (unsigned n = 0; n < 5000; n++)
            put_number(store, STORE_SHARES, n, 100);
        assert_int_equal(store_pending_bytes(store), 5000 * 108);
        assert_int_equal(store_health(store), STORE_HEALTHY);
        assert_int_equal(store_flush(store), round * 5000);
        await_durable(store, &alarm, round * 5000);
        assert_true(store_next_commit(store, &commit));
        assert_int_equal(commit.bytes, 5000 * 108);
    }
    store_close(store);
}

UNIT_TEST(many_bytes_or_many_removals_do_not_wait_for_the_delay, set_up, tear_down)
{
    struct alarm alarm;
    struct store *store = open_with_alarm(*state, &alarm, UINT_MAX);
    for (unsigned n = 0; n < 300; n++)
        put_number(store, STORE_SHARES, n, 8000);
    await_durable(store, &alarm, 250);
    for (unsigned n = 0; n < 9000; n++)
        store_remove(store, STORE_SHARES, &n, sizeof n);
    await_durable(store, &alarm, 8000);
    store_close(store);
}

UNIT_TEST(every_commit_is_told_once, set_up, tear_down)
{
    const struct test_folder *folder = *state;
    struct error error;
    struct store *store =
        store_lmdb_open(&(struct store_lmdb_options){.path = folder->path}, &error);
    struct store_commit commit;
    assert_non_null(store);
    assert_false(store_next_commit(store, &commit));
    for (unsigned n = 0; n < 3; n++) {
        put_number(store, STORE_SHARES, n, 100);
        assert_true(store_settle(store, SETTLE_MS));
        assert_true(store_next_commit(store, &commit));
        assert_int_equal(commit.bytes, 8 + 100);
        assert_in_range(commit.duration_us, 1, 60000000);
        assert_false(store_next_commit(store, &commit));
    }
    // Commits that are not read for a while: the oldest are dropped.
    for (unsigned n = 0; n < STORE_COMMITS_KEPT + 2; n++) {
        put_number(store, STORE_SHARES, n, n);
        assert_true(store_settle(store, SETTLE_MS));
    }
    for (unsigned n = 2; n < STORE_COMMITS_KEPT + 2; n++) {
        assert_true(store_next_commit(store, &commit));
        assert_int_equal(commit.bytes, 8 + n);
    }
    assert_false(store_next_commit(store, &commit));
    store_close(store);
}

UNIT_TEST(closing_writes_what_was_just_put, set_up, tear_down)
{
    struct store *store = open_in(*state);
    for (unsigned n = 0; n < 20000; n++)
        put_number(store, STORE_SHARES, n, 300);
    store_close(store);
    store = open_in(*state);
    for (unsigned n = 0; n < 20000; n++)
        assert_true(has_number(store, STORE_SHARES, n, 300));
    store_close(store);
}
