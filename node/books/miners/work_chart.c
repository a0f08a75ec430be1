#include "node/books/miners/work_chart.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/codec.h"
#include "node/base/memory.h"

#define VERSION       1
#define RINGS_VERSION 1
#define HOUR_PERIODS  (3600 / WORK_PERIOD_S)
#define QUARTERS      4
#define QUARTER_STEPS (CHART_DAY_STEPS / QUARTERS)
#define DAYS_KEPT     7 // besides today
#define SWEPT_AT_ONCE 64
#define VALUE_SIZE    4096

// A period with more shares than fit has several items.
struct chart_periods {
    uint32_t count;
    struct chart_period {
        uint32_t number; // seconds since 1970 / WORK_PERIOD_S
        float work;
        uint16_t accepted, rejected;
    } items[];
};

struct chart_quarter {
    struct chart_step {
        float work;
        size_t accepted, rejected;
    } steps[QUARTER_STEPS];
};

struct chart_key {
    uint8_t bytes[4 + WORKER_KEY_SIZE_MAX];
    size_t size;
};

struct stored_key stored_key_of(const struct script *payout, const char *name)
{
    size_t size = strnlen(name, LIMIT_WORKER_NAME);
    struct stored_key key = {{payout->size}, 1 + (size_t)payout->size + size};
    memcpy(key.bytes + 1, payout->bytes, payout->size);
    memcpy(key.bytes + 1 + payout->size, name, size);
    return key;
}

static struct bytes_view key_of(const struct stored_key *worker, int64_t quarter,
                                struct chart_key *key)
{
    struct buffer out;
    buffer_init_fixed(&out, key->bytes, sizeof(key->bytes));
    write_u32_be(&out, (uint32_t)quarter);
    write_bytes(&out, worker->bytes, worker->size);
    key->size = out.size;
    return (struct bytes_view){key->bytes, key->size};
}

static uint32_t count_of(const struct chart_periods *list)
{
    return list == NULL ? 0 : list->count;
}

void chart_periods_add(struct chart_periods **list, const struct work_sum *sum)
{
    uint32_t count = count_of(*list), number = sum->at_s / WORK_PERIOD_S;
    struct chart_period *last = count == 0 ? NULL : &(*list)->items[count - 1];
    if (last == NULL || last->number != number || last->accepted + sum->accepted > UINT16_MAX ||
        last->rejected + sum->rejected > UINT16_MAX) {
        // Room for an hour and the period of its merge: growing in steps would fragment the heap.
        size_t room = count > HOUR_PERIODS ? count + 1 : HOUR_PERIODS + 1;
        *list = memory_resize(*list, 1, sizeof(**list) + room * sizeof(*last));
        (*list)->count = count + 1;
        last = &(*list)->items[count];
        *last = (struct chart_period){.number = number};
    }
    last->work += (float)sum->work;
    last->accepted += sum->accepted;
    last->rejected += sum->rejected;
}

void chart_periods_keep(struct chart_periods **list, uint32_t first, uint32_t last)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count_of(*list); i++) {
        if ((*list)->items[i].number >= first && (*list)->items[i].number <= last)
            (*list)->items[kept++] = (*list)->items[i];
    }
    if (kept > 0) {
        (*list)->count = kept;
        return;
    }
    free(*list);
    *list = NULL;
}

static size_t shares_of(const struct chart_step *step)
{
    return step->accepted + step->rejected;
}

static void step_add(struct chart_step *step, struct chart_step more)
{
    step->work += more.work;
    step->accepted += more.accepted;
    step->rejected += more.rejected;
}

static void step_fields(struct codec *codec, size_t *index, struct chart_step *step)
{
    codec_count(codec, "period", index, QUARTER_STEPS - 1);
    codec_float(codec, "work", &step->work);
    codec_count(codec, "accepted", &step->accepted, UINT32_MAX);
    codec_count(codec, "rejected", &step->rejected, UINT32_MAX);
    codec_require(codec, step->work >= 0);
}

// Keeps the steps that have more shares than those of the record.
static void decode_quarter(struct bytes_view value, struct chart_quarter *quarter)
{
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    codec_version(&codec, VERSION);
    while (codec_has_more(&codec)) {
        struct chart_step step = {0};
        size_t index = 0;
        step_fields(&codec, &index, &step);
        if (codec_is_ok(&codec) && shares_of(&step) > shares_of(&quarter->steps[index]))
            quarter->steps[index] = step;
    }
}

static void put_quarter(struct store *store, struct bytes_view key, struct chart_quarter *quarter)
{
    uint8_t bytes[VALUE_SIZE];
    struct buffer value;
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    codec_version(&codec, VERSION);
    for (size_t i = 0; i < QUARTER_STEPS; i++) {
        if (shares_of(&quarter->steps[i]) > 0)
            step_fields(&codec, &i, &quarter->steps[i]);
    }
    record_put(store, RECORD_WORKER_CHART, key, (struct bytes_view){bytes, value.size});
}

// The record of a quarter, merged with the periods of the log. False if the read is late.
static bool read_quarter(struct store *store, struct bytes_view key,
                         const struct chart_periods *list, int64_t number,
                         struct chart_quarter *quarter)
{
    uint8_t bytes[VALUE_SIZE];
    struct buffer value;
    memset(quarter, 0, sizeof(*quarter));
    for (uint32_t i = 0; i < count_of(list); i++) {
        const struct chart_period *period = &list->items[i];
        if (period->number / QUARTER_STEPS == number)
            step_add(&quarter->steps[period->number % QUARTER_STEPS],
                     (struct chart_step){period->work, period->accepted, period->rejected});
    }
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    enum found found = record_get(store, RECORD_WORKER_CHART, key, &value);
    if (found == FOUND_YES)
        decode_quarter((struct bytes_view){bytes, value.size}, quarter);
    return found != FOUND_LATER;
}

bool work_chart_merge(struct store *store, const struct stored_key *worker,
                      const struct chart_periods *list)
{
    for (uint32_t i = 0; i < count_of(list); i++) {
        uint32_t number = list->items[i].number / QUARTER_STEPS;
        struct chart_key bytes;
        struct chart_quarter quarter;
        if (i > 0 && list->items[i - 1].number / QUARTER_STEPS == number)
            continue;
        struct bytes_view key = key_of(worker, number, &bytes);
        if (!read_quarter(store, key, list, number, &quarter))
            return false;
        put_quarter(store, key, &quarter);
    }
    return true;
}

void work_chart_remove(struct store *store, const struct stored_key *worker, int64_t day)
{
    struct chart_key key;
    for (int64_t i = 0; i < QUARTERS; i++)
        record_remove(store, RECORD_WORKER_CHART, key_of(worker, QUARTERS * day + i, &key));
    record_remove(store, RECORD_WORKER_HISTORY, (struct bytes_view){worker->bytes, worker->size});
}

static int64_t steps_count(bool is_week)
{
    return is_week ? CHART_WEEK_STEPS : CHART_DAY_STEPS;
}

static void add_bucket(const struct chart_query *query, struct bucket *steps, int64_t number,
                       struct bucket more)
{
    if (number < query->first || number - query->first >= steps_count(query->is_week))
        return;
    steps[number - query->first].hashes += more.hashes;
    steps[number - query->first].accepted += more.accepted;
    steps[number - query->first].rejected += more.rejected;
}

// A ring is the number of its newest bucket, then each bucket at its number % count.
static void add_ring(struct codec *codec, bool is_week, const struct chart_query *query,
                     struct bucket *steps)
{
    int64_t newest = 0, count = steps_count(is_week);
    codec_i64(codec, "number", &newest);
    codec_require(codec, newest >= 0);
    for (int64_t i = 0; i < count && codec_is_ok(codec); i++) {
        struct bucket bucket = {0};
        codec_float(codec, "hashes", &bucket.hashes);
        codec_u32(codec, "accepted", &bucket.accepted);
        codec_u32(codec, "rejected", &bucket.rejected);
        if (is_week == query->is_week && bucket.hashes >= 0)
            add_bucket(query, steps, newest - (newest - i) % count, bucket);
    }
}

static bool read_rings(struct store *store, const struct chart_query *query, struct bucket *steps)
{
    const struct bytes_view key = {query->worker.bytes, query->worker.size};
    uint8_t bytes[VALUE_SIZE];
    struct buffer value;
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    enum found found = record_get(store, RECORD_WORKER_HISTORY, key, &value);
    struct codec codec = codec_reader(CODEC_PACKED, bytes, value.size);
    if (found == FOUND_YES && codec_version(&codec, RINGS_VERSION)) {
        add_ring(&codec, false, query, steps);
        add_ring(&codec, true, query, steps);
    }
    return found != FOUND_LATER;
}

static void add_period(const struct chart_query *query, struct bucket *steps, int64_t period,
                       struct chart_step step)
{
    add_bucket(query, steps, query->is_week ? period / HOUR_PERIODS : period,
               (struct bucket){(float)((double)step.work * query->hashes_per_difficulty),
                               (uint32_t)step.accepted, (uint32_t)step.rejected});
}

// It goes on after a late read, so that the next attempt finds all records.
bool work_chart_read(struct store *store, const struct chart_query *query, struct bucket *steps)
{
    const struct work_sum *sum = query->unlogged;
    int64_t per_quarter = query->is_week ? QUARTER_STEPS / HOUR_PERIODS : QUARTER_STEPS;
    int64_t last = (query->first + steps_count(query->is_week) - 1) / per_quarter;
    bool is_read = read_rings(store, query, steps);
    for (int64_t number = query->first / per_quarter; number <= last; number++) {
        struct chart_key key;
        struct chart_quarter quarter;
        if (number < QUARTERS * query->first_day)
            continue;
        is_read &= read_quarter(store, key_of(&query->worker, number, &key), query->logged, number,
                                &quarter);
        for (int64_t i = 0; i < QUARTER_STEPS; i++)
            add_period(query, steps, number * QUARTER_STEPS + i, quarter.steps[i]);
    }
    add_period(query, steps, sum->at_s / WORK_PERIOD_S,
               (struct chart_step){(float)sum->work, sum->accepted, sum->rejected});
    return is_read;
}

// Moves the shares of each hour to its first period. False if they are there.
static bool merge_hours(struct chart_quarter *quarter)
{
    bool is_changed = false;
    for (size_t i = 0; i < QUARTER_STEPS; i++) {
        if (i % HOUR_PERIODS == 0 || shares_of(&quarter->steps[i]) == 0)
            continue;
        step_add(&quarter->steps[i - i % HOUR_PERIODS], quarter->steps[i]);
        quarter->steps[i] = (struct chart_step){0};
        is_changed = true;
    }
    return is_changed;
}

// The changes of one step, because a walk must not change the store.
struct sweep_step {
    struct chart_sweep *sweep;
    int64_t today;
    size_t visited, count;
    struct swept_record {
        struct chart_key key;
        bool is_expired;
        struct chart_quarter quarter;
    } records[SWEPT_AT_ONCE];
};

static int64_t newest_day_of_rings(struct bytes_view value)
{
    struct reader reader = reader_init(value.data, value.size);
    (void)read_u8(&reader);
    return (int64_t)(read_u64(&reader) / CHART_DAY_STEPS);
}

static bool gather_old(void *context, struct bytes_view key, struct bytes_view value)
{
    struct sweep_step *step = context;
    struct chart_sweep *sweep = step->sweep;
    struct swept_record *record = &step->records[step->count];
    struct reader reader = reader_init(key.data, key.size);
    int64_t day = sweep->is_at_rings ? newest_day_of_rings(value) : read_u32_be(&reader) / QUARTERS;
    if (key.size > sizeof(record->key.bytes) || (!sweep->is_at_rings && day >= step->today - 1))
        return false;
    memcpy(sweep->from, key.data, key.size);
    sweep->from[key.size] = 0;
    sweep->from_size = key.size + 1;
    *record =
        (struct swept_record){.key.size = key.size, .is_expired = day < step->today - DAYS_KEPT};
    memcpy(record->key.bytes, key.data, key.size);
    if (!sweep->is_at_rings)
        decode_quarter(value, &record->quarter);
    step->count += record->is_expired || merge_hours(&record->quarter) ? 1 : 0;
    return ++step->visited < SWEPT_AT_ONCE;
}

bool work_chart_sweep(struct store *store, struct chart_sweep *sweep, int64_t today)
{
    const struct chart_sweep begin = *sweep;
    struct sweep_step *step = memory_new(1, sizeof(*step));
    step->sweep = sweep;
    step->today = today;
    const struct record_walk walk = {
        .kind = sweep->is_at_rings ? RECORD_WORKER_HISTORY : RECORD_WORKER_CHART,
        .from = {begin.from, begin.from_size},
        .count_max = SWEPT_AT_ONCE,
        .visitor = gather_old,
        .context = step,
    };
    bool is_at_end = record_each(store, &walk) != FOUND_LATER && step->visited < SWEPT_AT_ONCE;
    for (size_t i = 0; i < step->count; i++) {
        struct swept_record *record = &step->records[i];
        const struct bytes_view key = {record->key.bytes, record->key.size};
        if (record->is_expired)
            record_remove(store, walk.kind, key);
        else
            put_quarter(store, key, &record->quarter);
    }
    free(step);
    if (is_at_end)
        *sweep = (struct chart_sweep){.is_at_rings = !begin.is_at_rings};
    return is_at_end && begin.is_at_rings;
}
