#include "node/books/miners/work_restored.h"

// The newest days with work are copied, regardless of the clock, which may be wrong at a start.
// More than one is copied, because a wrong clock may have dated some work ahead.
#define COPIED_DAYS 3

enum found work_restored_find(struct store *store, struct work_restore *restore)
{
    struct buffer value = BUFFER_ON_STACK(sizeof(uint64_t) + sizeof(uint32_t));
    enum found found = record_get(store, RECORD_WORK_RESTORED, RECORD_NO_KEY, &value);
    struct reader reader = reader_init(value.data, value.size);
    restore->at_ms = (int64_t)read_u64(&reader);
    restore->first_day = read_u32(&reader);
    return found;
}

enum found work_restored_read(struct store *store, const struct work_key *key,
                              struct work_part part, struct work_list *list)
{
    const struct day_key stored = work_key_encode(&key->payout, key->day);
    struct buffer value = buffer_init(SIZE_MAX);
    enum found found = record_get(store, RECORD_WORK_RESTORED, day_key_view(&stored), &value);
    work_list_decode_part(list, buffer_view(&value), part);
    buffer_clear(&value);
    return found;
}

enum found work_restored_next(struct store *store, struct work_key *key)
{
    struct work_key next = {.day = INT64_MAX};
    if (!work_key_narrow_stored(store, RECORD_WORK_RESTORED, key, &next))
        return FOUND_LATER;
    if (next.day == INT64_MAX)
        return FOUND_NO;
    *key = next;
    return FOUND_YES;
}

// The next three functions return false if a read fails.
static bool remove_copy(struct store *store)
{
    struct work_key key = {.day = 0};
    enum found found;
    while ((found = work_restored_next(store, &key)) == FOUND_YES) {
        const struct day_key stored = work_key_encode(&key.payout, key.day);
        record_remove(store, RECORD_WORK_RESTORED, day_key_view(&stored));
    }
    return found == FOUND_NO;
}

static bool find_first_day(const struct work_days *days, int64_t *first_day)
{
    int64_t newest[COPIED_DAYS] = {};
    struct work_key key = {.day = 0};
    size_t count = 0;
    enum found found;
    while ((found = work_days_next(days, &key)) == FOUND_YES && key.day < UINT32_MAX) {
        newest[count++ % COPIED_DAYS] = key.day;
        key = (struct work_key){.day = key.day + 1};
    }
    *first_day = newest[count % COPIED_DAYS];
    return found != FOUND_LATER;
}

static bool copy_days(struct store *store, struct work_days *days, int64_t first_day)
{
    struct work_key key = {.day = first_day};
    struct work_list list = {};
    enum found found;
    struct buffer value = buffer_init(SIZE_MAX);
    while ((found = work_days_next(days, &key)) == FOUND_YES &&
           work_days_read(days, &key.payout, key.day, &list) != FOUND_LATER) {
        const struct day_key stored = work_key_encode(&key.payout, key.day);
        buffer_reset(&value);
        work_list_encode(&list, (struct bytes_view){nullptr, 0}, 0, &value);
        record_put(store, RECORD_WORK_RESTORED, day_key_view(&stored), buffer_view(&value));
    }
    buffer_clear(&value);
    work_list_clear(&list);
    return found == FOUND_NO;
}

bool work_restored_renew(struct store *store, struct work_days *days, struct now now)
{
    int64_t first_day;
    enum found restored = record_any(store, RECORD_RESTORED, RECORD_NO_KEY);
    if (restored != FOUND_YES)
        return restored == FOUND_NO;
    if (!remove_copy(store) || !find_first_day(days, &first_day) ||
        !copy_days(store, days, first_day))
        return false;
    struct buffer value = BUFFER_ON_STACK(sizeof(uint64_t) + sizeof(uint32_t));
    write_u64(&value, (uint64_t)now.wall.ms);
    write_u32(&value, (uint32_t)first_day);
    record_put(store, RECORD_WORK_RESTORED, RECORD_NO_KEY, buffer_view(&value));
    return true;
}
