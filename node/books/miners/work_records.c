#include "node/books/miners/work_records.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/collections/map.h"
#include "node/base/memory.h"
#include "node/coin/pow/sha256.h"

#define VALUE_SIZE_MAX  (256u << 20)
#define SETTLED_AT_ONCE 65536 // bytes
#define RECORD_WEIGHT   1024  // a record takes as long as so many bytes
#define REMOVED_AT_ONCE 64

struct work_remainder {
    struct day_key key;
    struct work_list work;
    uint64_t mark;
    bool is_stored; // by an earlier release
};

struct work_records {
    struct store *store;
    struct map *remainders; // SHA-256 of the key -> struct work_remainder
    bool has_failed;        // a read has failed at the start
                     // The record of a day that is being read in parts; a key of size 0: none.
    struct day_key copied;
    struct buffer copy;
};

struct day_key work_key_encode(const struct script *payout, int64_t day)
{
    struct day_key key;
    struct buffer out = buffer_init_fixed(key.bytes, sizeof(key.bytes));
    write_u32_be(&out, (uint32_t)day);
    write_bytes(&out, payout->bytes, payout->size);
    key.size = out.size;
    return key;
}

static bool copy_key(struct bytes_view stored, struct day_key *key)
{
    if (stored.size <= 4 || stored.size > sizeof(key->bytes))
        return false;
    memcpy(key->bytes, stored.data, stored.size);
    key->size = stored.size;
    return true;
}

static struct hash256 hash_of(const struct day_key *key)
{
    struct hash256 hash = sha256_once(key->bytes, key->size);
    return hash;
}

static struct work_remainder *get_remainder(struct work_records *records, const struct day_key *key)
{
    struct hash256 hash = hash_of(key);
    struct work_remainder *remainder = map_find(records->remainders, &hash);
    if (remainder != nullptr)
        return remainder;
    remainder = memory_new(1, sizeof(*remainder));
    remainder->key = *key;
    map_set(records->remainders, &hash, remainder);
    return remainder;
}

static void remainder_free(struct work_remainder *remainder)
{
    work_list_clear(&remainder->work);
    free(remainder);
}

static bool read_mark(const struct work_records *records, struct bytes_view key, uint64_t *mark)
{
    struct buffer value = buffer_init(VALUE_SIZE_MAX);
    enum found found = record_get(records->store, RECORD_WORK_DAY, key, &value);
    *mark = found == FOUND_YES ? work_list_decode_mark(buffer_view(&value)) : 0;
    buffer_clear(&value);
    return found != FOUND_LATER;
}

bool work_records_read_mark(const struct work_records *records, const struct work_key *day,
                            uint64_t *mark)
{
    struct day_key key = work_key_encode(&day->payout, day->day);
    return read_mark(records, day_key_view(&key), mark);
}

static bool load_remainder(void *context, struct bytes_view stored, struct bytes_view value)
{
    struct work_records *records = context;
    struct day_key key;
    if (!copy_key(stored, &key))
        return true;
    struct work_remainder *remainder = get_remainder(records, &key);
    remainder->is_stored = true;
    records->has_failed |= !read_mark(records, stored, &remainder->mark);
    if (remainder->mark == 0) {
        work_list_decode(&remainder->work, value);
        remainder->mark = 1;
    }
    return true;
}

struct work_records *work_records_new(const struct env *env, struct store *store)
{
    struct work_records *records = memory_new(1, sizeof(*records));
    *records = (struct work_records){.store = store, .remainders = map_new(env)};
    const struct record_walk walk = {
        .kind = RECORD_WORK_REMAINDER, .visitor = load_remainder, .context = records};
    if (record_each(store, &walk) != FOUND_LATER && !records->has_failed)
        return records;
    work_records_free(records);
    return nullptr;
}

static void drop_copy(struct work_records *records)
{
    buffer_clear(&records->copy);
    records->copied.size = 0;
}

static bool is_copied(const struct work_records *records, const struct day_key *key)
{
    return records->copied.size == key->size &&
           memcmp(records->copied.bytes, key->bytes, key->size) == 0;
}

void work_records_free(struct work_records *records)
{
    size_t cursor = 0;
    void *remainder;
    if (records == nullptr)
        return;
    while ((remainder = map_next(records->remainders, &cursor)) != nullptr)
        remainder_free(remainder);
    map_free(records->remainders);
    drop_copy(records);
    free(records);
}

static enum found read_record(struct work_records *records, const struct day_key *key,
                              struct work_part part, struct work_list *list)
{
    enum found found = FOUND_YES;
    if (part.after == nullptr || !is_copied(records, key)) {
        drop_copy(records);
        records->copy = buffer_init(VALUE_SIZE_MAX);
        records->copied = *key;
        found = record_get(records->store, RECORD_WORK_DAY, day_key_view(key), &records->copy);
    }
    list->count = 0;
    if (found == FOUND_YES)
        work_list_decode_part(list, (struct bytes_view){records->copy.data, records->copy.size},
                              part);
    if (found != FOUND_YES || list->count < part.count_max)
        drop_copy(records);
    return found;
}

enum found work_records_read(struct work_records *records, const struct script *payout, int64_t day,
                             struct work_part part, struct work_list *list)
{
    struct day_key key = work_key_encode(payout, day);
    enum found found = read_record(records, &key, part, list);
    if (found == FOUND_LATER || map_count(records->remainders) == 0)
        return found;
    struct hash256 hash = hash_of(&key);
    const struct work_remainder *remainder = map_find(records->remainders, &hash);
    if (remainder == nullptr)
        return found;
    work_list_add(list, &remainder->work);
    work_list_cut(list, part);
    return FOUND_YES;
}

void work_records_add(struct work_records *records, const struct work_key *day,
                      struct work_list *work, uint64_t mark)
{
    struct day_key key = work_key_encode(&day->payout, day->day);
    struct work_remainder *remainder = get_remainder(records, &key);
    work_list_take(&remainder->work, work);
    remainder->mark = mark;
}

// Returns the size of the record.
static size_t put_day(struct work_records *records, const struct work_remainder *remainder,
                      struct bytes_view stored)
{
    struct buffer value = buffer_init(VALUE_SIZE_MAX);
    work_list_encode(&remainder->work, stored, remainder->mark, &value);
    size_t size = value.size;
    if (is_copied(records, &remainder->key))
        drop_copy(records);
    if (!value.failed)
        record_put(records->store, RECORD_WORK_DAY, day_key_view(&remainder->key),
                   buffer_view(&value));
    if (remainder->is_stored)
        record_remove(records->store, RECORD_WORK_REMAINDER, day_key_view(&remainder->key));
    buffer_clear(&value);
    return size;
}

bool work_records_settle(struct work_records *records)
{
    size_t cursor = 0;
    const struct work_remainder *remainder;
    bool is_read = true;
    for (size_t done = 0;
         done < SETTLED_AT_ONCE && (remainder = map_next(records->remainders, &cursor)) != nullptr;
         done += RECORD_WEIGHT) {
        struct buffer day = buffer_init(VALUE_SIZE_MAX);
        if (record_get(records->store, RECORD_WORK_DAY, day_key_view(&remainder->key), &day) ==
            FOUND_LATER) {
            is_read = false;
        } else {
            done += put_day(records, remainder, buffer_view(&day));
            remainder_free(map_remove_current(records->remainders, cursor));
        }
        buffer_clear(&day);
    }
    return is_read;
}

bool work_records_is_settled(const struct work_records *records)
{
    return map_count(records->remainders) == 0;
}

void work_records_each_remainder(const struct work_records *records, record_visitor *visitor,
                                 void *context)
{
    void *remainder;
    for (size_t cursor = 0; (remainder = map_next(records->remainders, &cursor)) != nullptr;)
        visitor(context, day_key_view(&((struct work_remainder *)remainder)->key), RECORD_NO_KEY);
}

struct old_keys {
    struct day_key keys[REMOVED_AT_ONCE];
    size_t count;
    int64_t first_kept;
};

static bool gather_old(void *context, struct bytes_view key, struct bytes_view)
{
    struct old_keys *old = context;
    struct reader reader = reader_init(key.data, key.size);
    if (read_u32_be(&reader) >= old->first_kept)
        return false;
    old->count += copy_key(key, &old->keys[old->count]) ? 1 : 0;
    return true;
}

void work_records_remove_before(struct work_records *records, int64_t day)
{
    struct old_keys old = {.first_kept = day};
    const struct record_walk walk = {.kind = RECORD_WORK_DAY,
                                     .count_max = REMOVED_AT_ONCE,
                                     .visitor = gather_old,
                                     .context = &old};
    drop_copy(records); // a reader that stopped halfway may have left a copy
    // If a pending read ends the walk, the keys seen so far are still removed. The next call finds
    // the others.
    if (record_each(records->store, &walk) == FOUND_NO)
        return;
    for (size_t i = 0; i < old.count; i++)
        record_remove(records->store, RECORD_WORK_DAY, day_key_view(&old.keys[i]));
}

static bool is_before(const struct work_key *a, const struct work_key *b)
{
    return a->day != b->day ? a->day < b->day : script_compare(&a->payout, &b->payout) < 0;
}

void work_key_narrow(const struct work_key *after, const struct work_key *key,
                     struct work_key *next)
{
    if (is_before(after, key) && is_before(key, next))
        *next = *key;
}

struct key_search {
    const struct work_key *after;
    struct work_key *next;
};

bool work_key_decode(struct bytes_view stored, struct work_key *key)
{
    struct reader reader = reader_init(stored.data, stored.size);
    *key = (struct work_key){.day = read_u32_be(&reader)};
    return stored.size > 4 && script_from_bytes(&key->payout, stored.data + 4, stored.size - 4);
}

static bool narrow_stored(void *context, struct bytes_view stored, struct bytes_view)
{
    const struct key_search *search = context;
    struct work_key key;
    if (work_key_decode(stored, &key))
        work_key_narrow(search->after, &key, search->next);
    return true;
}

bool work_key_narrow_stored(struct store *store, enum record_kind kind,
                            const struct work_key *after, struct work_key *next)
{
    struct key_search search = {after, next};
    struct day_key key = work_key_encode(&after->payout, after->day);
    uint8_t above[DAY_KEY_SIZE_MAX + 1] = {};
    memcpy(above, key.bytes, key.size);
    const struct record_walk walk = {.kind = kind,
                                     .from = {above, key.size + 1},
                                     .count_max = 1,
                                     .visitor = narrow_stored,
                                     .context = &search};
    return record_each(store, &walk) != FOUND_LATER;
}

bool work_records_narrow(const struct work_records *records, const struct work_key *after,
                         struct work_key *next)
{
    struct key_search search = {after, next};
    work_records_each_remainder(records, narrow_stored, &search);
    return work_key_narrow_stored(records->store, RECORD_WORK_DAY, after, next);
}
