#include "sharechain/store/lmdb_reader.h"

#include <errno.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/base/token_bucket.h"
#include "sharechain/store/lmdb_thread.h"

// The event loop waits for the disk 200 ms at once, and for a tenth of its time in all. Reads
// that end sooner than WAIT_FREE_US are not counted.
static const struct token_limit wait_us_allowed = {.count = 100, .per_ms = 1, .burst = 200000};
#define WAIT_FREE_US 1000

#define KEPT_MAX   256u
#define KEPT_BYTES (128u << 10) // larger ranges are dropped once they have been used

struct lmdb_reader {
    struct lmdb_file *file;
    struct lmdb_thread thread;
    bool is_reading; // protected by the thread's mutex
    // Used by the event loop's thread only, except that the thread fills `requested` while
    // is_reading.
    struct lmdb_range *requested; // the range last given to the thread; NULL: its result was taken
    bool has_failed;              // written by the thread: `requested` could not be read
    struct lmdb_range *kept[KEPT_MAX];
    bool is_limited;
    struct token_bucket wait_us; // for which the event loop may wait
    uint64_t refused;
};

void lmdb_range_free(struct lmdb_range *range)
{
    if (range != NULL)
        buffer_clear(&range->entries);
    free(range);
}

// The keys that are read together with one key: records of numbered tables have neighbours that are
// wanted next. The number is a power of two.
static unsigned neighbours(enum store_table table, size_t key_size)
{
    static const uint8_t counts[STORE_TABLES_COUNT] = {
        [STORE_SHARES] = 64, [STORE_SKELETONS] = 64, [STORE_OLD_LINKS] = 64, [STORE_BODIES] = 8};
    return key_size == sizeof(uint64_t) && counts[table] > 0 ? counts[table] : 1;
}

// Each key belongs to one range.
static void range_around(struct lmdb_range *range, enum store_table table, const void *key,
                         size_t key_size)
{
    uint8_t mask = (uint8_t)(neighbours(table, key_size) - 1);
    range->table = table;
    range->first_size = range->last_size = key_size;
    memcpy(range->first, key, key_size);
    memcpy(range->last, key, key_size);
    range->first[key_size - 1] &= (uint8_t)~mask;
    range->last[key_size - 1] |= mask;
}

static bool is_same(const struct lmdb_range *a, const struct lmdb_range *b)
{
    return a->table == b->table && a->first_size == b->first_size &&
           memcmp(a->first, b->first, a->first_size) == 0;
}

static struct lmdb_range **slot_of(struct lmdb_reader *reader, const struct lmdb_range *range)
{
    size_t last = range->first_size - 1;
    uint32_t number = (uint32_t)range->table * 37;
    for (size_t i = 0; i < last; i++)
        number = number * 31 + range->first[i];
    number = number * 31 + range->first[last] / neighbours(range->table, range->first_size);
    return &reader->kept[number % KEPT_MAX];
}

static void keep(struct lmdb_reader *reader, struct lmdb_range *range)
{
    struct lmdb_range **slot = slot_of(reader, range);
    lmdb_range_free(*slot);
    *slot = range;
}

void lmdb_reader_forget(struct lmdb_reader *reader, enum store_table table, const void *key,
                        size_t key_size)
{
    struct lmdb_range range;
    range_around(&range, table, key, key_size);
    struct lmdb_range **slot = slot_of(reader, &range);
    if (*slot == NULL || !is_same(*slot, &range))
        return;
    lmdb_range_free(*slot);
    *slot = NULL;
}

static void *run(void *context)
{
    struct lmdb_reader *reader = context;
    pthread_mutex_lock(&reader->thread.mutex);
    while (!reader->thread.is_stopping) {
        if (!reader->is_reading) {
            pthread_cond_wait(&reader->thread.changed, &reader->thread.mutex);
            continue;
        }
        pthread_mutex_unlock(&reader->thread.mutex);
        bool is_read = lmdb_file_read(reader->file, reader->requested);
        pthread_mutex_lock(&reader->thread.mutex);
        reader->has_failed = !is_read;
        reader->is_reading = false;
        pthread_cond_signal(&reader->thread.done);
    }
    lmdb_thread_end(&reader->thread);
    return NULL;
}

bool lmdb_reader_is_busy(struct lmdb_reader *reader)
{
    struct lmdb_range *range = reader->requested;
    if (range == NULL)
        return false;
    pthread_mutex_lock(&reader->thread.mutex);
    bool is_reading = reader->is_reading;
    pthread_mutex_unlock(&reader->thread.mutex);
    if (is_reading)
        return true;
    reader->requested = NULL;
    if (reader->has_failed || range->last_size == 0)
        lmdb_range_free(range);
    else
        keep(reader, range);
    return false;
}

void lmdb_reader_limit(struct lmdb_reader *reader)
{
    reader->is_limited = true;
    reader->wait_us = (struct token_bucket){0};
}

uint64_t lmdb_reader_refused(const struct lmdb_reader *reader)
{
    return reader->refused;
}

// Gives `requested` to the thread and waits for it. False if it is not read in time.
static bool await(struct lmdb_reader *reader)
{
    if (!reader->is_limited) { // no other work waits
        reader->has_failed = !lmdb_file_read(reader->file, reader->requested);
        return true;
    }
    uint64_t begun_us = thread_clock_us();
    struct mono_time begun = {(int64_t)(begun_us / 1000)};
    double left_us = token_bucket_fill(&reader->wait_us, &wait_us_allowed, begun);
    struct timespec until = thread_after_us(left_us > 0 ? (uint64_t)left_us : 0);
    pthread_mutex_lock(&reader->thread.mutex);
    reader->is_reading = true;
    pthread_cond_signal(&reader->thread.changed);
    while (reader->is_reading &&
           pthread_cond_timedwait(&reader->thread.done, &reader->thread.mutex, &until) != ETIMEDOUT)
        continue;
    bool is_done = !reader->is_reading;
    pthread_mutex_unlock(&reader->thread.mutex);
    uint64_t waited_us = thread_clock_us() - begun_us;
    if (waited_us > WAIT_FREE_US)
        token_bucket_charge(&reader->wait_us, &wait_us_allowed, (double)waited_us);
    return is_done;
}

// Reads a copy of this range, which has no entries yet. Returns NULL if it cannot be read in time.
static struct lmdb_range *read_range(struct lmdb_reader *reader, const struct lmdb_range *wanted)
{
    if (lmdb_reader_is_busy(reader)) {
        reader->refused++;
        return NULL;
    }
    struct lmdb_range *range = memory_copy(wanted, sizeof *wanted);
    buffer_init(&range->entries, SIZE_MAX);
    reader->requested = range;
    if (!await(reader)) {
        reader->refused++;
        return NULL;
    }
    reader->requested = NULL;
    if (!reader->has_failed)
        return range;
    reader->refused++;
    lmdb_range_free(range);
    return NULL;
}

static bool find(const struct lmdb_range *range, const void *key, size_t key_size,
                 struct buffer *out)
{
    struct reader entries = reader_init(range->entries.data, range->entries.size);
    struct lmdb_item item;
    while (lmdb_range_next(&entries, &item)) {
        if (item.key_size != key_size || memcmp(item.key, key, key_size) != 0)
            continue;
        write_bytes(out, item.value, item.value_size);
        return true;
    }
    return false;
}

bool lmdb_reader_get(struct lmdb_reader *reader, enum store_table table, const void *key,
                     size_t key_size, struct buffer *out)
{
    struct lmdb_range wanted = {.has_more = false};
    range_around(&wanted, table, key, key_size);
    struct lmdb_range **slot = slot_of(reader, &wanted);
    (void)lmdb_reader_is_busy(reader); // takes what has arrived late
    struct lmdb_range *range = *slot;
    if (range == NULL || !is_same(range, &wanted)) {
        range = read_range(reader, &wanted);
        if (range == NULL)
            return false;
        keep(reader, range);
    }
    bool is_found = find(range, key, key_size, out);
    if (range->entries.size > KEPT_BYTES)
        lmdb_reader_forget(reader, table, key, key_size);
    return is_found;
}

struct lmdb_range *lmdb_reader_walk(struct lmdb_reader *reader, enum store_table table,
                                    const void *from, size_t from_size)
{
    struct lmdb_range wanted = {.table = table, .first_size = from_size};
    if (from_size > 0)
        memcpy(wanted.first, from, from_size);
    return read_range(reader, &wanted);
}

static void free_reader(struct lmdb_reader *reader)
{
    for (size_t i = 0; i < KEPT_MAX; i++)
        lmdb_range_free(reader->kept[i]);
    lmdb_range_free(reader->requested);
    free(reader);
}

struct lmdb_reader *lmdb_reader_start(struct lmdb_file *file)
{
    struct lmdb_reader *reader = memory_new(1, sizeof *reader);
    reader->file = file;
    if (lmdb_thread_start(&reader->thread, run, reader))
        return reader;
    free_reader(reader);
    return NULL;
}

bool lmdb_reader_stop(struct lmdb_reader *reader, unsigned timeout_ms)
{
    if (reader == NULL)
        return true;
    if (!lmdb_thread_stop(&reader->thread, timeout_ms))
        return false;
    free_reader(reader);
    return true;
}
