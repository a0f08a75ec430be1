// RECORD_CREDITED_DAY: day (4 bytes, big-endian) || script -> day_fields
//
// Each new day copies all finished days of the standings again. That covers reorganisations,
// outages and addresses that are new here, without any saved progress.
#include "node/books/credited_days.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/codec.h"
#include "node/base/memory.h"
#include "node/base/text/calendar.h"
#include "node/books/miners/work_days.h"
#include "node/books/miners/work_records.h"

#define STEP_MAX       64 // addresses copied, or records removed
#define VALUE_SIZE_MAX 64

struct credited_days {
    struct store *store;
    const struct standings *standings;
    const struct miner_book *miners;
    int64_t day;        // of the last link counted
    struct script *due; // addresses whose earlier days are still to be copied
    size_t due_count, due_capacity;
    bool may_have_old;
};

static void day_fields(struct codec *codec, struct standings_day *credited)
{
    codec_double(codec, "work", &credited->work);
    codec_u64(codec, "shares", &credited->shares);
}

struct credited_days *credited_days_new(struct store *store, const struct standings *standings,
                                        const struct miner_book *miners)
{
    struct credited_days *days = memory_new(1, sizeof(*days));
    *days = (struct credited_days){.store = store, .standings = standings, .miners = miners};
    return days;
}

void credited_days_free(struct credited_days *days)
{
    if (days != nullptr)
        free(days->due);
    free(days);
}

static void add_due(void *context, const struct miner_view *miner)
{
    struct credited_days *days = context;
    if (miner->is_guest)
        return;
    MEMORY_APPEND(days->due, days->due_count, days->due_capacity, miner->payout);
}

static void copy_address(const struct credited_days *days, const struct script *payout)
{
    for (int64_t day = days->day - STANDINGS_DAYS; day < days->day; day++) {
        struct standings_day credited = standings_day(days->standings, payout, day);
        if (credited.shares == 0)
            continue;
        const struct day_key key = work_key_encode(payout, day);
        struct buffer value = BUFFER_ON_STACK(VALUE_SIZE_MAX);
        struct codec codec = codec_writer(CODEC_PACKED, &value);
        day_fields(&codec, &credited);
        record_put(days->store, RECORD_CREDITED_DAY, day_key_view(&key), buffer_view(&value));
    }
}

struct expired_keys {
    int64_t first_kept_day;
    struct day_key items[STEP_MAX];
    size_t count;
};

static bool add_expired(void *context, struct bytes_view key, struct bytes_view)
{
    struct expired_keys *expired = context;
    struct day_key *item = &expired->items[expired->count];
    struct reader reader = reader_init(key.data, key.size);
    if (key.size > sizeof(item->bytes) || read_u32_be(&reader) >= expired->first_kept_day)
        return false;
    memcpy(item->bytes, key.data, key.size);
    item->size = key.size;
    return ++expired->count < STEP_MAX;
}

static void remove_old(struct credited_days *days)
{
    struct expired_keys expired = {.first_kept_day = days->day - WORK_DAYS_KEPT};
    const struct record_walk walk = {.kind = RECORD_CREDITED_DAY,
                                     .count_max = STEP_MAX,
                                     .visitor = add_expired,
                                     .context = &expired};
    days->may_have_old =
        record_each(days->store, &walk) == FOUND_LATER || expired.count == STEP_MAX;
    for (size_t i = 0; i < expired.count; i++)
        record_remove(days->store, RECORD_CREDITED_DAY, day_key_view(&expired.items[i]));
}

void credited_days_follow(struct credited_days *days, struct now now)
{
    struct standings_view counted = standings_view(days->standings);
    if (counted.is_known && calendar_day(counted.time, 0) != days->day) {
        days->may_have_old = days->day != 0; // a start has more urgent reads
        days->day = calendar_day(counted.time, 0);
        days->due_count = 0;
        miner_book_each(days->miners, now, add_due, days);
    }
    for (size_t i = 0; i < STEP_MAX && days->due_count > 0; i++)
        copy_address(days, &days->due[--days->due_count]);
    if (days->may_have_old)
        remove_old(days);
}

enum found credited_days_read(const struct credited_days *days, const struct script *payout,
                              int64_t day, struct standings_day *credited)
{
    *credited = standings_day(days->standings, payout, day);
    if (credited->shares > 0)
        return FOUND_YES;
    const struct day_key key = work_key_encode(payout, day);
    struct buffer value = buffer_init(VALUE_SIZE_MAX);
    enum found found = record_get(days->store, RECORD_CREDITED_DAY, day_key_view(&key), &value);
    if (found == FOUND_YES) {
        struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
        day_fields(&codec, credited);
    }
    buffer_clear(&value);
    return found;
}
