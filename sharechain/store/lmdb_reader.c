#include "sharechain/store/lmdb_reader.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "sharechain/store/lmdb_fetched.h"
#include "sharechain/store/lmdb_thread.h"
#include "sharechain/store/sorted_map.h"

// A read that finds the queue full returns FOUND_LATER without queueing a request. Its caller
// repeats the read after the next wake-up.
#define REQUESTS_MAX 256u
// Each wake-up makes the callers repeat their reads, so answers in quick succession share one.
#define WAKE_GAP_US 10000
// The parts of a walk of unknown length grow from the first size to the last.
#define PART_BYTES_FIRST 1024u
#define PART_BYTES_MAX   (256u << 10)
#define PART_GROWTH      4

struct request {
    struct lmdb_range range; // the thread writes only its result
    bool is_read;
};

struct lmdb_reader {
    struct lmdb_reader_options options;
    struct lmdb_fetched *fetched;
    bool has_started;
    // A ring. The three counts only grow: collected <= answered <= requested.
    struct request *requests[REQUESTS_MAX];
    uint64_t collected;
    struct lmdb_thread thread; // its mutex protects the members below; never held during a read
    uint64_t answered, requested;
    uint64_t waiting_since_us; // when the thread could begin the oldest open request
    uint64_t failing_until_us; // the reader is silent until then, because a read has failed
};

static void wake(const struct lmdb_reader *reader)
{
    if (reader->options.wake != nullptr && reader->thread.state == LMDB_THREAD_RUNNING)
        reader->options.wake(reader->options.context);
}

// Only the first of several failures wakes the loop. Its callers would otherwise repeat a failing
// read without a pause.
static void *run(void *context)
{
    struct lmdb_reader *reader = context;
    uint64_t woken_us = 0;
    bool has_news = false;
    pthread_mutex_lock(&reader->thread.mutex);
    while (reader->thread.state == LMDB_THREAD_RUNNING) {
        if (reader->answered == reader->requested) {
            pthread_cond_wait(&reader->thread.changed, &reader->thread.mutex);
            continue;
        }
        struct request *request = reader->requests[reader->answered % REQUESTS_MAX];
        pthread_mutex_unlock(&reader->thread.mutex);
        request->is_read = lmdb_view_read(reader->options.view, &request->range);
        pthread_mutex_lock(&reader->thread.mutex);
        uint64_t now_us = thread_clock_us();
        has_news = has_news || request->is_read || now_us >= reader->failing_until_us;
        if (!request->is_read)
            reader->failing_until_us = now_us + reader->options.silent_ms * UINT64_C(1000);
        reader->waiting_since_us = now_us;
        reader->answered++;
        if (has_news &&
            (reader->answered == reader->requested || now_us - woken_us >= WAKE_GAP_US)) {
            wake(reader);
            woken_us = now_us;
            has_news = false;
        }
    }
    lmdb_thread_end(&reader->thread);
    return nullptr;
}

static bool is_requested(const struct lmdb_reader *reader, const struct lmdb_range *wanted)
{
    for (uint64_t i = reader->collected; i < reader->requested; i++) {
        const struct lmdb_range *range = &reader->requests[i % REQUESTS_MAX]->range;
        if (range->table == wanted->table && range->first_size == wanted->first_size &&
            memcmp(range->first, wanted->first, range->first_size) == 0)
            return true;
    }
    return false;
}

static void request_range(struct lmdb_reader *reader, const struct lmdb_range *wanted)
{
    if (reader->requested - reader->collected == REQUESTS_MAX || is_requested(reader, wanted))
        return;
    struct request *request = memory_new(1, sizeof *request);
    request->range = *wanted;
    request->range.entries = buffer_init(SIZE_MAX);
    pthread_mutex_lock(&reader->thread.mutex);
    if (reader->answered == reader->requested)
        reader->waiting_since_us = thread_clock_us();
    reader->requests[reader->requested++ % REQUESTS_MAX] = request;
    pthread_cond_signal(&reader->thread.changed);
    pthread_mutex_unlock(&reader->thread.mutex);
}

// Writes the lowest key above this one, and returns its size.
static size_t write_following(const void *key, size_t key_size, uint8_t *out)
{
    memcpy(out, key, key_size);
    out[key_size] = 0;
    return key_size + 1;
}

// A range that stopped at a maximum says nothing about the keys behind its last entry, so its end
// moves there. Otherwise those keys would count as absent.
static void keep(struct lmdb_reader *reader, struct lmdb_range *range)
{
    struct reader entries = reader_init(range->entries.data, range->entries.size);
    struct lmdb_item item;
    while (range->has_more && lmdb_range_next(&entries, &item)) {
        if (entries.left == 0)
            range->end_size = write_following(item.key, item.key_size, range->end);
    }
    lmdb_fetched_add(reader->fetched, range);
}

static void collect_until(struct lmdb_reader *reader, uint64_t count)
{
    for (; reader->collected < count; reader->collected++) {
        struct request *request = reader->requests[reader->collected % REQUESTS_MAX];
        if (request->is_read)
            keep(reader, &request->range);
        else
            buffer_clear(&request->range.entries);
        free(request);
    }
}

void lmdb_reader_collect(struct lmdb_reader *reader)
{
    if (reader->collected < reader->requested) {
        pthread_mutex_lock(&reader->thread.mutex);
        uint64_t answered = reader->answered;
        pthread_mutex_unlock(&reader->thread.mutex);
        collect_until(reader, answered);
    }
    lmdb_fetched_trim(reader->fetched);
}

void lmdb_reader_forget(struct lmdb_reader *reader, const struct store_entry *entry)
{
    lmdb_fetched_forget(reader->fetched, entry);
}

void lmdb_reader_end_start(struct lmdb_reader *reader)
{
    reader->has_started = true;
}

// A range may have a hundred pages. A disk that delivers them one by one is slow, not silent.
enum store_reading lmdb_reader_state(struct lmdb_reader *reader)
{
    if (reader->requested == 0)
        return STORE_IDLE;
    uint64_t since_us = lmdb_view_progress_us(reader->options.view);
    pthread_mutex_lock(&reader->thread.mutex);
    uint64_t now_us = thread_clock_us();
    bool is_waiting = reader->answered < reader->requested;
    if (since_us < reader->waiting_since_us)
        since_us = reader->waiting_since_us;
    bool is_silent =
        now_us < reader->failing_until_us ||
        (is_waiting && now_us - since_us >= reader->options.silent_ms * UINT64_C(1000));
    pthread_mutex_unlock(&reader->thread.mutex);
    if (is_silent)
        return STORE_SILENT;
    return is_waiting ? STORE_WAITING : STORE_IDLE;
}

// In tables whose keys are numbers, callers tend to read the neighbouring records next. The thread
// fetches these too, or each of them would cost a turn of the loop. The counts are powers of two.
static void add_neighbours(struct lmdb_range *range)
{
    static const uint8_t counts[STORE_TABLES_COUNT] = {
        [STORE_SHARES] = 64, [STORE_SKELETONS] = 64, [STORE_OLD_LINKS] = 64, [STORE_BODIES] = 8};
    if (range->first_size != sizeof(uint64_t) || counts[range->table] == 0)
        return;
    uint8_t mask = (uint8_t)(counts[range->table] - 1);
    range->first[range->first_size - 1] &= (uint8_t)~mask;
    range->end[range->first_size - 1] |= mask;
    range->count_max = 0;
    range->bytes_max = 0;
}

// Returns false if the part cannot be read now. After the start, it is then requested from the
// reader thread.
static bool read_part(struct lmdb_cursor *cursor)
{
    struct lmdb_reader *reader = cursor->reader;
    struct lmdb_range *remainder = &cursor->remainder;
    // Removals that are not on disk yet hide entries, so a walk may need more than its count.
    if (cursor->count_max > 0)
        remainder->count_max =
            cursor->count < cursor->count_max ? cursor->count_max - cursor->count : cursor->count;
    buffer_reset(&remainder->entries);
    if (!reader->has_started) // during the start, waiting delays no miner
        return lmdb_view_read(reader->options.view, remainder);
    if (lmdb_view_read_at_once(reader->options.view, remainder))
        return true;
    if (cursor->is_get)
        add_neighbours(remainder);
    request_range(reader, remainder);
    return false;
}

static bool begin_part(struct lmdb_cursor *cursor)
{
    struct lmdb_range *remainder = &cursor->remainder;
    cursor->fetched = lmdb_fetched_find(cursor->reader->fetched, remainder->table, remainder->first,
                                        remainder->first_size);
    if (cursor->fetched == nullptr && !read_part(cursor))
        return false;
    const struct buffer *entries =
        cursor->fetched != nullptr ? &cursor->fetched->entries : &remainder->entries;
    cursor->entries = reader_init(entries->data, entries->size);
    if (remainder->bytes_max < PART_BYTES_MAX)
        remainder->bytes_max *= PART_GROWTH;
    return true;
}

// Advances cursor->remainder past the current part. Returns false if nothing follows.
static bool end_part(struct lmdb_cursor *cursor)
{
    struct lmdb_range *remainder = &cursor->remainder;
    if (cursor->fetched != nullptr) {
        remainder->first_size = cursor->fetched->end_size;
        memcpy(remainder->first, cursor->fetched->end, remainder->first_size);
    } else if (!remainder->has_more) {
        return false;
    } else if (cursor->count > 0) {
        remainder->first_size =
            write_following(cursor->item.key, cursor->item.key_size, remainder->first);
    }
    return !lmdb_cursor_ends_before(cursor, remainder->first, remainder->first_size);
}

// A fetched range was read for some other cursor or attempt, so it may have entries before this
// part, behind its own end, or behind the end of the walk.
static bool next_in_part(struct lmdb_cursor *cursor)
{
    const struct lmdb_range *remainder = &cursor->remainder, *fetched = cursor->fetched;
    struct lmdb_item *item = &cursor->item;
    while (lmdb_range_next(&cursor->entries, item)) {
        if (fetched == nullptr)
            return true;
        if (sorted_map_compare(item->key, item->key_size, remainder->first,
                               remainder->first_size) >= 0)
            return sorted_map_compare(item->key, item->key_size, fetched->end, fetched->end_size) <
                       0 &&
                   !lmdb_cursor_ends_before(cursor, item->key, item->key_size);
    }
    return false;
}

enum found lmdb_cursor_next(struct lmdb_cursor *cursor)
{
    while (!next_in_part(cursor)) {
        if (!end_part(cursor))
            return FOUND_NO;
        if (!begin_part(cursor))
            return FOUND_LATER;
    }
    cursor->count++;
    return FOUND_YES;
}

bool lmdb_cursor_ends_before(const struct lmdb_cursor *cursor, const void *key, size_t key_size)
{
    return sorted_map_compare(cursor->remainder.end, cursor->remainder.end_size, key, key_size) <=
           0;
}

// Sets the end to the lowest key above all that begin with the prefix.
static void end_behind_prefix(struct lmdb_range *range, size_t prefix_size)
{
    while (prefix_size > 0 && range->first[prefix_size - 1] == UINT8_MAX)
        prefix_size--;
    if (prefix_size == 0) { // this end is longer than any key, and so above all of them
        range->end_size = sizeof range->end;
        memset(range->end, UINT8_MAX, range->end_size);
        return;
    }
    range->end_size = prefix_size;
    memcpy(range->end, range->first, prefix_size);
    range->end[prefix_size - 1]++;
}

// The cursor begins with an empty part that has more behind it, so that the first lmdb_cursor_next
// reads like every later one.
void lmdb_cursor_init(struct lmdb_cursor *cursor, struct lmdb_reader *reader,
                      const struct store_range *range)
{
    *cursor = (struct lmdb_cursor){
        .reader = reader,
        .remainder = {.table = range->table,
                      .first_size = range->from_size,
                      .bytes_max = range->count_max > 0 ? PART_BYTES_MAX : PART_BYTES_FIRST,
                      .has_more = true},
        .count_max = range->count_max};
    if (range->from_size > 0)
        memcpy(cursor->remainder.first, range->from, range->from_size);
    end_behind_prefix(&cursor->remainder, range->prefix_size);
    cursor->remainder.entries = buffer_init(SIZE_MAX);
}

void lmdb_cursor_clear(struct lmdb_cursor *cursor)
{
    buffer_clear(&cursor->remainder.entries);
}

enum found lmdb_reader_get(struct lmdb_reader *reader, enum store_table table, const void *key,
                           size_t key_size, struct buffer *out)
{
    const struct store_range range = {
        .table = table, .from = key, .from_size = key_size, .count_max = 1};
    struct lmdb_cursor cursor;
    lmdb_cursor_init(&cursor, reader, &range);
    cursor.is_get = true;
    cursor.remainder.end_size = write_following(key, key_size, cursor.remainder.end);
    enum found found = lmdb_cursor_next(&cursor);
    if (found == FOUND_YES)
        write_bytes(out, cursor.item.value, cursor.item.value_size);
    lmdb_cursor_clear(&cursor);
    return found;
}

static void free_reader(struct lmdb_reader *reader)
{
    collect_until(reader, reader->requested);
    lmdb_fetched_free(reader->fetched);
    free(reader);
}

struct lmdb_reader *lmdb_reader_start(const struct lmdb_reader_options *options)
{
    struct lmdb_reader *reader = memory_new(1, sizeof *reader);
    reader->options = *options;
    reader->fetched = lmdb_fetched_new();
    if (lmdb_thread_start(&reader->thread, run, reader))
        return reader;
    free_reader(reader);
    return nullptr;
}

bool lmdb_reader_stop(struct lmdb_reader *reader, unsigned timeout_ms)
{
    if (reader == nullptr)
        return true;
    if (!lmdb_thread_stop(&reader->thread, timeout_ms))
        return false;
    free_reader(reader);
    return true;
}
