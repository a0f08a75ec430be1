//   RECORD_FORGOTTEN   since || until -> nothing; both are Unix times, as in a header
// data_store.c notices a loss of records but cannot date it, so it leaves a record with an empty
// key.
#include "node/books/payments/forgotten.h"

void forgotten_add(struct store *store, int64_t since_s, int64_t until_s)
{
    struct buffer key = BUFFER_ON_STACK(2 * sizeof(uint32_t));
    write_u32_be(&key, (uint32_t)since_s);
    write_u32_be(&key, (uint32_t)until_s);
    record_put(store, RECORD_FORGOTTEN, buffer_view(&key), RECORD_NO_KEY);
}

enum found forgotten_date(struct store *store, int64_t since_s, int64_t until_s)
{
    struct buffer value = buffer_init(SIZE_MAX);
    enum found undated = record_get(store, RECORD_FORGOTTEN, RECORD_NO_KEY, &value);
    buffer_clear(&value);
    if (undated != FOUND_YES)
        return undated;
    forgotten_add(store, since_s, until_s);
    record_remove(store, RECORD_FORGOTTEN, RECORD_NO_KEY);
    return FOUND_YES;
}

static bool add_time(void *times, struct bytes_view key, struct bytes_view)
{
    struct reader reader = reader_init(key.data, key.size);
    struct gap gap = {.since_s = read_u32_be(&reader)};
    gap.until_s = read_u32_be(&reader);
    if (reader_is_done(&reader))
        gaps_add(times, &gap);
    return true;
}

enum found forgotten_read(struct store *store, struct gaps *times)
{
    const struct record_walk walk = {
        .kind = RECORD_FORGOTTEN, .visitor = add_time, .context = times};
    return record_each(store, &walk);
}
