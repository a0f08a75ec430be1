#include "node/books/payments/pair_records.h"
#include <string.h>

#define VERSION         1
#define KEY_SIZE_MAX    (2 * (1 + SCRIPT_SIZE_MAX))
#define VALUE_SIZE      (1 + 8)
#define RECORDS_AT_ONCE 128 // so that a late read does not fetch all pairs of an address

// The kind itself if it has no reverse.
static enum record_kind reverse_of(enum record_kind kind)
{
    return kind == RECORD_PAIR           ? RECORD_REVERSE_PAIR
           : kind == RECORD_FOREIGN_PAIR ? RECORD_REVERSE_FOREIGN
                                         : kind;
}

static void write_script(struct buffer *key, const struct script *script)
{
    write_u8(key, script->size);
    write_bytes(key, script->bytes, script->size);
}

static bool read_script(struct reader *key, struct script *script)
{
    *script = (struct script){.size = read_u8(key)};
    if (script->size > SCRIPT_SIZE_MAX)
        return false;
    read_bytes(key, script->bytes, script->size);
    return true;
}

static struct bytes_view write_key(struct buffer *key, enum record_kind kind,
                                   const struct script *first, const struct script *second)
{
    if (kind == RECORD_AUX_LOGIN)
        return (struct bytes_view){second->bytes, second->size};
    buffer_reset(key);
    write_script(key, first);
    write_script(key, second);
    return buffer_view(key);
}

static void value_fields(struct codec *codec, enum record_kind kind, uint64_t *number)
{
    if (kind != RECORD_AUX_LOGIN)
        codec_version(codec, VERSION);
    if (kind == RECORD_WAITING_PAIR || kind == RECORD_PAIR_CHOICE)
        codec_u64(codec, "number", number);
}

// The reverse record comes first, so that a pair which is found has both, even after a crash.
void pair_records_put(struct store *store, enum record_kind kind, const struct payee *pair,
                      uint64_t number)
{
    struct buffer key = BUFFER_ON_STACK(KEY_SIZE_MAX), value = BUFFER_ON_STACK(VALUE_SIZE);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    value_fields(&codec, kind, &number);
    if (reverse_of(kind) != kind && pair->aux.size > 0)
        record_put(store, reverse_of(kind), write_key(&key, kind, &pair->aux, &pair->payout),
                   buffer_view(&value));
    record_put(store, kind, write_key(&key, kind, &pair->payout, &pair->aux), buffer_view(&value));
}

void pair_records_remove(struct store *store, enum record_kind kind, const struct payee *pair)
{
    struct buffer key = BUFFER_ON_STACK(KEY_SIZE_MAX);
    record_remove(store, kind, write_key(&key, kind, &pair->payout, &pair->aux));
}

enum found pair_records_find(struct store *store, enum record_kind kind, const struct payee *pair)
{
    struct buffer key = BUFFER_ON_STACK(KEY_SIZE_MAX);
    return record_any(store, kind, write_key(&key, kind, &pair->payout, &pair->aux));
}

enum found pair_records_find_payout(struct store *store, enum record_kind kind,
                                    const struct script *payout)
{
    struct buffer prefix = BUFFER_ON_STACK(KEY_SIZE_MAX);
    write_script(&prefix, payout);
    return record_any(store, kind, buffer_view(&prefix));
}

struct pair_walk {
    enum record_kind kind;
    bool is_reverse;
    pair_record_visitor *visitor;
    void *context;
    size_t count;                     // of this batch
    uint8_t next[STORE_KEY_SIZE_MAX]; // the first key of the next batch
    size_t next_size;                 // 0: there is none
};

static bool visit(void *context, struct bytes_view key, struct bytes_view value)
{
    struct pair_walk *walk = context;
    if (walk->count++ == RECORDS_AT_ONCE) {
        memcpy(walk->next, key.data, key.size);
        walk->next_size = key.size;
        return false;
    }
    struct reader name = reader_init(key.data, key.size);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    struct payee pair;
    uint64_t number = 0;
    value_fields(&codec, walk->kind, &number);
    bool is_valid = read_script(&name, walk->is_reverse ? &pair.aux : &pair.payout) &&
                    read_script(&name, walk->is_reverse ? &pair.payout : &pair.aux) &&
                    reader_is_done(&name) && codec_is_ok(&codec) &&
                    script_kind(pair.aux.bytes, pair.aux.size) != SCRIPT_OTHER;
    return !is_valid || walk->visitor(walk->context, &pair, number);
}

bool pair_records_each(struct store *store, struct pair_range range, pair_record_visitor *visitor,
                       void *context)
{
    struct pair_walk walk = {range.kind, range.coin == COIN_AUX, visitor, .context = context};
    struct buffer prefix = BUFFER_ON_STACK(KEY_SIZE_MAX);
    if (range.script != nullptr)
        write_script(&prefix, range.script);
    do {
        const struct pair_walk last = walk;
        const struct record_walk batch = {.kind =
                                              walk.is_reverse ? reverse_of(walk.kind) : walk.kind,
                                          .prefix = buffer_view(&prefix),
                                          .from = {last.next, last.next_size},
                                          .count_max = RECORDS_AT_ONCE + 1,
                                          .visitor = visit,
                                          .context = &walk};
        walk.count = walk.next_size = 0;
        if (record_each(store, &batch) == FOUND_LATER)
            return false;
    } while (walk.next_size > 0);
    return true;
}
