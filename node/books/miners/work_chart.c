#include "node/books/miners/work_chart.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/miners/released_rings.h"

#define VERSION       1
#define QUARTERS      4
#define QUARTER_STEPS (CHART_DAY_STEPS / QUARTERS)
#define DAYS_KEPT     7 // besides today
#define SWEPT_AT_ONCE 64
#define VALUE_SIZE    4096

struct chart_quarter {
    struct bucket steps[QUARTER_STEPS];
};

struct chart_key {
    uint8_t bytes[4 + WORKER_KEY_SIZE_MAX];
    size_t size;
};

struct stored_key stored_key_of(const struct script *payout, const char *name)
{
    size_t size = name == nullptr ? 1 : strnlen(name, LIMIT_WORKER_NAME);
    struct stored_key key = {{payout->size}, 1 + (size_t)payout->size + size};
    memcpy(key.bytes + 1, payout->bytes, payout->size);
    memcpy(key.bytes + 1 + payout->size, name == nullptr ? "" : name, size);
    return key;
}

static struct bytes_view key_of(const struct stored_key *owner, int64_t quarter,
                                struct chart_key *key)
{
    struct buffer out = buffer_init_fixed(key->bytes, sizeof(key->bytes));
    write_u32_be(&out, (uint32_t)quarter);
    write_bytes(&out, owner->bytes, owner->size);
    key->size = out.size;
    return (struct bytes_view){key->bytes, key->size};
}

void work_chart_add(struct steps **periods, const struct work_sum *sum)
{
    steps_add(periods, sum->period, (struct bucket){sum->work, sum->accepted, sum->rejected});
}

static size_t shares_of(const struct bucket *step)
{
    return step->accepted + step->rejected;
}

static void step_fields(struct codec *codec, size_t *index, struct bucket *step)
{
    codec_count(codec, "period", index, QUARTER_STEPS - 1);
    bucket_fields(codec, step);
}

// Decodes a record into `quarter`. A stored step replaces the one there only if it has more shares.
static void decode_quarter(struct bytes_view value, struct chart_quarter *quarter)
{
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    codec_version(&codec, VERSION);
    while (codec_has_more(&codec)) {
        struct bucket step = {};
        size_t index = 0;
        step_fields(&codec, &index, &step);
        if (codec_is_ok(&codec) && shares_of(&step) > shares_of(&quarter->steps[index]))
            quarter->steps[index] = step;
    }
}

static void put_quarter(struct store *store, struct bytes_view key, struct chart_quarter *quarter)
{
    struct buffer value = BUFFER_ON_STACK(VALUE_SIZE);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    codec_version(&codec, VERSION);
    for (size_t i = 0; i < QUARTER_STEPS; i++) {
        if (shares_of(&quarter->steps[i]) > 0)
            step_fields(&codec, &i, &quarter->steps[i]);
    }
    record_put(store, RECORD_WORKER_CHART, key, buffer_view(&value));
}

// The record of a quarter, merged with the periods of the log. False if the read is pending.
static bool read_quarter(struct store *store, struct bytes_view key, const struct steps *list,
                         int64_t number, struct chart_quarter *quarter)
{
    memset(quarter, 0, sizeof(*quarter));
    steps_read(list, number * QUARTER_STEPS, quarter->steps, QUARTER_STEPS);
    struct buffer value = BUFFER_ON_STACK(VALUE_SIZE);
    enum found found = record_get(store, RECORD_WORKER_CHART, key, &value);
    if (found == FOUND_YES)
        decode_quarter(buffer_view(&value), quarter);
    return found != FOUND_LATER;
}

bool work_chart_merge(struct store *store, const struct stored_key *owner,
                      const struct steps *periods)
{
    int64_t number = -1;
    for (struct steps_walk walk = steps_walk(periods); steps_next(&walk);) {
        struct chart_key bytes;
        struct chart_quarter quarter;
        if (walk.number / QUARTER_STEPS == number)
            continue;
        number = walk.number / QUARTER_STEPS;
        struct bytes_view key = key_of(owner, number, &bytes);
        if (!read_quarter(store, key, periods, number, &quarter))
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

static bool read_rings(struct store *store, const struct chart_query *query, struct bucket *steps)
{
    const struct bytes_view key = {query->owner.bytes, query->owner.size};
    struct buffer value = BUFFER_ON_STACK(VALUE_SIZE);
    enum found found = record_get(store, RECORD_WORKER_HISTORY, key, &value);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    if (found != FOUND_YES || !codec_version(&codec, RINGS_VERSION))
        return found != FOUND_LATER;
    struct released_rings rings = {};
    released_rings_fields(&codec, &rings, false);
    for (int64_t i = 0; i < query->count; i++) {
        steps[i] = released_rings_get(&rings, query->is_week, query->first + i);
        steps[i].work /= query->hashes_per_difficulty;
    }
    return true;
}

// Continues after a pending read, so that all records are requested and the next attempt finds
// them.
bool work_chart_read(struct store *store, const struct chart_query *query, struct bucket *steps)
{
    int64_t per_quarter = query->is_week ? QUARTER_STEPS / HOUR_PERIODS : QUARTER_STEPS;
    int64_t last = (query->first + query->count - 1) / per_quarter;
    bool is_read = read_rings(store, query, steps);
    for (int64_t number = query->first / per_quarter; number <= last; number++) {
        struct chart_key key;
        struct chart_quarter quarter;
        if (number < QUARTERS * query->first_day)
            continue;
        is_read &= read_quarter(store, key_of(&query->owner, number, &key), query->periods, number,
                                &quarter);
        for (int64_t i = 0; i < QUARTER_STEPS; i++) {
            int64_t at = number * per_quarter + i * per_quarter / QUARTER_STEPS - query->first;
            if (at >= 0 && at < query->count)
                bucket_add(&steps[at], quarter.steps[i]);
        }
    }
    return is_read;
}

// Moves the shares of each hour to its first period. False if nothing had to move.
static bool merge_hours(struct chart_quarter *quarter)
{
    bool is_changed = false;
    for (size_t i = 0; i < QUARTER_STEPS; i++) {
        if (i % HOUR_PERIODS == 0 || shares_of(&quarter->steps[i]) == 0)
            continue;
        bucket_add(&quarter->steps[i - i % HOUR_PERIODS], quarter->steps[i]);
        quarter->steps[i] = (struct bucket){};
        is_changed = true;
    }
    return is_changed;
}

// Collects the changes of one step of the sweep. They are applied afterwards, because a walk must
// not change the store.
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
