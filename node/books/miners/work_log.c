#include "node/books/miners/work_log.h"
#include <float.h>
#include <string.h>
#include "node/base/encoding/codec.h"

#define VERSION 1
// With one more row, a record still fits a page of the store. Larger ones need adjacent free pages.
#define PAGE_FULL       3900
#define REMOVED_AT_ONCE 256
// No log has this many records at a time.
#define LENGTH_MAX (UINT64_C(1) << 24)
// A start skips this many record numbers. If a repair has dropped all rows of a saved sum, the
// replay does not see that sum's mark, and new records should not be numbered below it.
#define SKIPPED 16

// The first byte of a row: its kind, and a bit set of the fields that follow.
enum {
    KIND_BITS = 3,
    OTHER_PERIOD = 3, // not a kind: a prefix with the row's period, if at_s is outside it
    HAS_PAYOUT = 4,
    HAS_DOUBLE = 8, // a float would round the work
    HAS_OWN_WORK = 16,
    HAS_REJECTED = 32,
    HAS_BEST = 64,
    HAS_TIME = 128, // otherwise one byte has its distance from that of the last row
};

bool work_sum_is_empty(const struct work_sum *sum)
{
    return sum->accepted == 0 && sum->rejected == 0 && sum->own_work <= 0;
}

static uint8_t flags_of(const struct logged_row *row, const struct work_log_context *last)
{
    const struct work_sum *sum = &row->sum;
    bool is_float = sum->work <= (double)FLT_MAX && (double)(float)sum->work == sum->work;
    return (uint8_t)((int)row->kind | (script_equal(row->payout, &last->payout) ? 0 : HAS_PAYOUT) |
                     (is_float ? 0 : HAS_DOUBLE) | (sum->own_work == sum->work ? 0 : HAS_OWN_WORK) |
                     (sum->rejected > 0 ? HAS_REJECTED : 0) |
                     (row->best_difficulty > 0 ? HAS_BEST : 0) |
                     (sum->at_s - last->at_s + INT8_MAX > UINT8_MAX ? HAS_TIME : 0));
}

static void owner_fields(struct codec *codec, uint8_t flags, const struct logged_row *row,
                         struct work_log_context *last)
{
    size_t common = 0, size = row->payout->size, last_size = strlen(last->name);
    if (!codec_is_reading(codec)) {
        size_t name_size = strnlen(row->name, LIMIT_WORKER_NAME);
        while (common < last_size && row->name[common] == last->name[common])
            common++;
        memcpy(last->name, row->name, name_size);
        last->name[name_size] = '\0';
        last->payout = *row->payout;
    }
    if (flags & HAS_PAYOUT)
        codec_data(codec, "payout", last->payout.bytes, &size, SCRIPT_SIZE_MAX);
    last->payout.size = (uint8_t)size;
    codec_require(codec, size > 0);
    codec_count(codec, "common", &common, last_size);
    codec_text(codec, "name", last->name + common, sizeof(last->name) - common);
}

static void sum_fields(struct codec *codec, uint8_t flags, struct work_sum *sum, uint32_t last_s)
{
    uint8_t step = (uint8_t)(sum->at_s - last_s + INT8_MAX);
    size_t accepted = sum->accepted;
    if (flags & HAS_TIME) {
        codec_u32(codec, "at", &sum->at_s);
    } else {
        codec_u8(codec, "step", &step);
        sum->at_s = last_s + step - INT8_MAX;
    }
    if (flags & HAS_DOUBLE) {
        codec_double(codec, "work", &sum->work);
    } else {
        float work = (float)sum->work;
        codec_float(codec, "work", &work);
        sum->work = (double)work;
    }
    if (flags & HAS_OWN_WORK)
        codec_double(codec, "own_work", &sum->own_work);
    else
        sum->own_work = sum->work;
    codec_count(codec, "accepted", &accepted, UINT16_MAX);
    sum->accepted = (uint16_t)accepted;
    if (flags & HAS_REJECTED) {
        codec_u8(codec, "rejected", &sum->rejected);
        codec_u8(codec, "verdict", &sum->verdict);
    }
    codec_require(codec, sum->work >= 0 && sum->own_work >= 0);
}

// Reading puts script and name into `last`.
static void row_fields(struct codec *codec, struct logged_row *row, struct work_log_context *last)
{
    uint8_t flags = codec_is_reading(codec) ? 0 : flags_of(row, last);
    uint8_t first = row->sum.period == row->sum.at_s / WORK_PERIOD_S ? flags : OTHER_PERIOD;
    codec_u8(codec, "first", &first);
    if (first == OTHER_PERIOD) {
        codec_u32(codec, "period", &row->sum.period);
        codec_require(codec, row->sum.period <= UINT32_MAX / WORK_PERIOD_S);
        codec_u8(codec, "flags", &flags);
    } else {
        flags = first;
    }
    codec_require(codec, (flags & KIND_BITS) <= WORK_FORGOTTEN);
    row->kind = (enum logged_row_kind)(flags & KIND_BITS);
    owner_fields(codec, flags, row, last);
    sum_fields(codec, flags, &row->sum, last->at_s);
    last->at_s = row->sum.at_s;
    if (first != OTHER_PERIOD)
        row->sum.period = row->sum.at_s / WORK_PERIOD_S;
    if (flags & HAS_BEST)
        codec_double(codec, "best", &row->best_difficulty);
}

void work_log_init(struct work_log *log, const struct env *env, struct store *store)
{
    uint64_t random;
    env_random_bytes(env, &random, sizeof(random));
    *log = (struct work_log){.store = store};
    log->first = log->next = LENGTH_MAX + random / 2;
    log->page = buffer_init(SIZE_MAX);
}

void work_log_clear(struct work_log *log)
{
    buffer_clear(&log->page);
}

struct log_replay {
    struct work_log *log;
    void (*visit)(void *context, const struct logged_row *row);
    void *context;
    bool has_begun;
};

static bool replay_record(void *context, struct bytes_view key, struct bytes_view value)
{
    struct log_replay *replay = context;
    struct reader reader = reader_init(key.data, key.size);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    struct work_log_context last = {.at_s = 0};
    uint64_t number = read_u64_be(&reader);
    if (key.size == 0)
        codec_u32(&codec, "open_period", &replay->log->open_period);
    if (!reader_is_done(&reader))
        return true;
    if (!replay->has_begun || number - replay->log->first > LENGTH_MAX)
        replay->log->first = number;
    replay->has_begun = true;
    replay->log->next = number;
    codec_version(&codec, VERSION);
    while (codec_has_more(&codec)) {
        struct logged_row row = {.payout = &last.payout, .name = last.name};
        row_fields(&codec, &row, &last);
        if (codec_is_ok(&codec))
            replay->visit(replay->context, &row);
    }
    replay->log->next = number + SKIPPED;
    if (replay->log->next < replay->log->highest_mark)
        replay->log->next = replay->log->highest_mark;
    return true;
}

bool work_log_replay(struct work_log *log,
                     void (*visit)(void *context, const struct logged_row *row), void *context)
{
    struct log_replay replay = {log, visit, context, false};
    const struct record_walk walk = {
        .kind = RECORD_WORK_LOG, .visitor = replay_record, .context = &replay};
    return record_each(log->store, &walk) != FOUND_LATER;
}

void work_log_append(struct work_log *log, const struct logged_row *row)
{
    struct logged_row copy = *row;
    struct codec codec = codec_writer(CODEC_PACKED, &log->page);
    if (log->page.size == 0)
        codec_version(&codec, VERSION);
    row_fields(&codec, &copy, &log->last);
    if (log->page.size >= PAGE_FULL)
        work_log_mark(log);
}

static struct bytes_view key_of(uint64_t number, uint8_t bytes[sizeof(uint64_t)])
{
    struct buffer key = buffer_init_fixed(bytes, sizeof(uint64_t));
    write_u64_be(&key, number);
    return buffer_view(&key);
}

uint64_t work_log_mark(struct work_log *log)
{
    uint8_t key[sizeof(uint64_t)];
    if (log->page.size == 0)
        return log->next;
    record_put(log->store, RECORD_WORK_LOG, key_of(log->next, key),
               (struct bytes_view){log->page.data, log->page.size});
    buffer_reset(&log->page);
    log->last = (struct work_log_context){.at_s = 0};
    return ++log->next;
}

bool work_log_is_included(struct work_log *log, uint64_t mark)
{
    bool is_included = mark > log->next && mark - log->next < LENGTH_MAX;
    if (is_included && mark > log->highest_mark)
        log->highest_mark = mark;
    return is_included;
}

void work_log_put_open_period(struct work_log *log, uint32_t period)
{
    if (period == log->open_period)
        return;
    log->open_period = period;
    struct buffer value = BUFFER_ON_STACK(sizeof(period));
    write_u32(&value, period);
    record_put(log->store, RECORD_WORK_LOG, RECORD_NO_KEY, buffer_view(&value));
}

bool work_log_remove_before(struct work_log *log, uint64_t mark)
{
    uint8_t key[sizeof(uint64_t)];
    for (int i = 0; i < REMOVED_AT_ONCE && log->first < mark; i++)
        record_remove(log->store, RECORD_WORK_LOG, key_of(log->first++, key));
    return log->first >= mark;
}
