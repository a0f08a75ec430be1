#include "tests/unit/sharechain/store/sample.h"

#include <fcntl.h>
#include <limits.h>
#include <lmdb.h>
#include <string.h>
#include <unistd.h>
#include "sharechain/store/record.h"
#include "tests/support/raw_store.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

#define VALUE_SIZE_MAX 6000
#define UNIQUE_SIZE    16 // the first bytes of a value

struct record {
    enum store_table table;
    uint8_t key[8];
    uint8_t value[VALUE_SIZE_MAX];
    size_t value_size;
};

static void make_key(uint32_t n, struct record *record)
{
    record->table = (enum store_table)(n % STORE_TABLES_COUNT);
    struct buffer key = buffer_init_fixed(record->key, sizeof record->key);
    write_u64_be(&key, n);
}

static void make_record(uint32_t n, struct record *record)
{
    struct seeded seeded = {n + 1};
    make_key(n, record);
    record->value_size =
        n % 29 == 0 ? VALUE_SIZE_MAX : UNIQUE_SIZE + (size_t)seeded_below(&seeded, 900);
    memset(record->value, (int)(n % 251), record->value_size);
    seeded_bytes(&seeded, record->value, UNIQUE_SIZE);
}

int sample_set_up(void **state)
{
    struct sample *sample = test_malloc(sizeof *sample);
    *sample = (struct sample){.folder = test_folder_new(),
                              .mutex = PTHREAD_MUTEX_INITIALIZER,
                              .woken = PTHREAD_COND_INITIALIZER};
    test_folder_file(&sample->folder, "store.mdb", sample->path);
    *state = sample;
    return 0;
}

int sample_set_up_filled(void **state, uint32_t end)
{
    sample_set_up(state);
    struct sample *sample = *state;
    sample_open(sample);
    sample_put(sample->store, 0, end);
    sample_close(sample);
    return 0;
}

int sample_tear_down(void **state)
{
    struct sample *sample = *state;
    store_close(sample->store);
    test_folder_remove(&sample->folder);
    test_free(sample);
    return 0;
}

static void wake(void *context)
{
    struct sample *sample = context;
    pthread_mutex_lock(&sample->mutex);
    sample->wakes++;
    pthread_cond_signal(&sample->woken);
    pthread_mutex_unlock(&sample->mutex);
}

bool sample_try_to_open(struct sample *sample, int lock)
{
    const struct store_lmdb_options options = {.path = sample->folder.path,
                                               .wake = wake,
                                               .context = sample,
                                               .delay_ms = UINT_MAX,
                                               .retry_ms = 1,
                                               .lock = lock};
    sample->store = store_lmdb_open(&options, &sample->error);
    return sample->store != nullptr;
}

void sample_open(struct sample *sample)
{
    if (!sample_try_to_open(sample, 0))
        fail_msg("%s", sample->error.text);
}

void sample_close(struct sample *sample)
{
    (void)store_settle(sample->store, SETTLE_MS); // store_close waits only seconds
    bool is_settled = store_close(sample->store);
    sample->store = nullptr; // also if the test fails here: its tear-down closes what is left
    assert_true(is_settled);
}

struct store_notice sample_await_notice(struct sample *sample, enum store_notice_kind kind)
{
    struct store_notice notice;
    unsigned seen = 0;
    while (!store_next_notice(sample->store, &notice)) {
        pthread_mutex_lock(&sample->mutex);
        while (sample->wakes == seen)
            pthread_cond_wait(&sample->woken, &sample->mutex);
        seen = sample->wakes;
        pthread_mutex_unlock(&sample->mutex);
    }
    assert_int_equal(notice.kind, kind);
    return notice;
}

void sample_put(struct store *store, uint32_t first, uint32_t end)
{
    struct record record;
    for (uint32_t n = first; n < end; n++) {
        make_record(n, &record);
        store_put(store, record.table, record.key, sizeof record.key, record.value,
                  record.value_size);
    }
}

void sample_remove(struct store *store, uint32_t first, uint32_t end)
{
    struct record record;
    for (uint32_t n = first; n < end; n++) {
        make_key(n, &record);
        store_remove(store, record.table, record.key, sizeof record.key);
    }
}

void sample_write_old(const struct sample *sample, uint32_t first, uint32_t end, uint8_t schema)
{
    static const char *const names[] = {"meta",   "headers", "shares",    "bodies",
                                        "blocks", "workers", "skeletons", "old_links"};
    MDB_env *env;
    MDB_txn *txn;
    MDB_dbi tables[STORE_TABLES_COUNT];
    struct record record;
    char name[] = "schema";
    uint8_t number[4] = {schema};
    assert_int_equal(mdb_env_create(&env), 0);
    assert_int_equal(mdb_env_set_maxdbs(env, STORE_TABLES_COUNT), 0);
    assert_int_equal(mdb_env_set_mapsize(env, 1 << 28), 0);
    assert_int_equal(mdb_env_open(env, sample->path, MDB_NOSUBDIR | MDB_NOLOCK, 0600), 0);
    assert_int_equal(mdb_txn_begin(env, nullptr, 0, &txn), 0);
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++)
        assert_int_equal(mdb_dbi_open(txn, names[i], MDB_CREATE, &tables[i]), 0);
    MDB_val key = {strlen(name), name}, value = {sizeof number, number};
    assert_int_equal(mdb_put(txn, tables[STORE_META], &key, &value, 0), 0);
    for (uint32_t n = first; n < end; n++) {
        make_record(n, &record);
        key = (MDB_val){sizeof record.key, record.key};
        value = (MDB_val){record.value_size, record.value};
        assert_int_equal(mdb_put(txn, tables[record.table], &key, &value, 0), 0);
    }
    assert_int_equal(mdb_txn_commit(txn), 0);
    mdb_env_close(env);
}

struct count {
    enum store_table table;
    uint32_t first, end, count;
};

static bool count_record(void *context, const void *key, size_t key_size, const void *value,
                         size_t value_size)
{
    struct count *count = context;
    struct record record;
    struct reader reader = reader_init(key, key_size);
    if (key_size != sizeof record.key) // the schema, or a mark
        return true;
    uint64_t n = read_u64_be(&reader);
    make_record((uint32_t)n, &record);
    assert_int_equal(record.table, count->table);
    assert_int_equal(value_size, record.value_size);
    assert_true(memcmp(value, record.value, value_size) == 0);
    count->count += n >= count->first && n < count->end;
    return true;
}

uint32_t sample_count(struct store *store, uint32_t first, uint32_t end)
{
    struct count count = {.first = first, .end = end};
    for (; count.table < STORE_TABLES_COUNT; count.table++)
        assert_true(raw_each(store, count.table, nullptr, 0, count_record, &count));
    return count.count;
}

enum found sample_get(struct store *store, uint32_t n)
{
    struct record record;
    uint8_t bytes[VALUE_SIZE_MAX];
    make_record(n, &record);
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    enum found found = store_get(store, record.table, record.key, sizeof record.key, &out);
    if (found != FOUND_YES)
        return found;
    assert_int_equal(out.size, record.value_size);
    assert_memory_equal(bytes, record.value, out.size);
    return FOUND_YES;
}

bool sample_has(struct store *store, uint32_t n)
{
    enum found found = sample_get(store, n);
    assert_int_not_equal(found, FOUND_LATER);
    return found == FOUND_YES;
}

static bool add_mark(void *context, struct bytes_view key, struct bytes_view value)
{
    int *tables = context;
    assert_int_equal(key.size, 1);
    assert_int_equal(value.size, 0);
    *tables = (*tables < 0 ? 0 : *tables) | key.data[0];
    return true;
}

int sample_marks(struct store *store)
{
    int tables = -1;
    const struct record_walk walk = {
        .kind = RECORD_DAMAGE, .visitor = add_mark, .context = &tables};
    assert_int_not_equal(record_each(store, &walk), FOUND_LATER);
    return tables;
}

struct buffer sample_read_file(const struct sample *sample)
{
    int fd = open(sample->path, O_RDONLY);
    size_t size = (size_t)lseek(fd, 0, SEEK_END);
    struct buffer file = buffer_init(SIZE_MAX);
    assert_true(buffer_reserve(&file, size));
    assert_int_equal(pread(fd, file.data, size, 0), size);
    file.size = size;
    close(fd);
    return file;
}

void sample_write_file(const struct sample *sample, const uint8_t *bytes, size_t size)
{
    int fd = open(sample->path, O_WRONLY | O_CREAT, 0600);
    assert_int_equal(write(fd, bytes, size), size);
    assert_int_equal(ftruncate(fd, (off_t)size), 0);
    close(fd);
}

size_t sample_find(const struct buffer *file, uint32_t n)
{
    struct record record;
    make_record(n, &record);
    const uint8_t *found = memmem(file->data, file->size, record.value, UNIQUE_SIZE);
    assert_non_null(found);
    return (size_t)(found - file->data);
}
