#include "node/io/pool/merge.h"
#include <string.h>
#include "node/io/net/service.h"

#define RECORDS_AT_ONCE 1024
#define STEP_BYTES      (2u << 20) // about 25,000 payments
#define WAIT_MS         1000
// A slow disk may need seconds for a commit, a broken one never finishes it.
#define WAITS_MAX 60

const char *pool_merge_result_text(enum pool_merge_result result)
{
    switch (result) {
    case POOL_MERGE_OK:
        break;
    case POOL_MERGE_READ_FAILED:
        return "a read has failed: check the disk, then restart the node";
    case POOL_MERGE_WRITE_FAILED:
        return "the disk is full or fails: free some space, then restart the node";
    case POOL_MERGE_TOO_LARGE:
        return "they are too many for a live upgrade: restart the node";
    }
    return "";
}

bool pool_merge_coin(const struct pool_merge *merge, unsigned number, struct merge_coin *coin)
{
    coin->from = (enum coin)number;
    coin->chain = pool_coins_chain(merge->from_pool, coin->from);
    if (coin->chain != nullptr)
        coin->to = pool_coins_number(merge->to_pool, coin->chain);
    return coin->chain != nullptr;
}

struct place_key {
    uint8_t bytes[STORE_KEY_SIZE_MAX];
    size_t size;
};

static struct bytes_view key_at(struct merge_place place, struct bytes_view key,
                                struct place_key *out)
{
    struct buffer whole = buffer_init_fixed(out->bytes, sizeof(out->bytes));
    if (place.has_coin)
        write_u8(&whole, (uint8_t)place.coin);
    write_bytes(&whole, key.data, key.size);
    out->size = whole.size;
    return (struct bytes_view){out->bytes, out->size};
}

// Waits for the commit. Also fails if the disk is nearly full, because the remaining space is
// reserved for shares and found blocks.
static bool write_pending(struct store *store)
{
    for (unsigned waits = 0; !store_settle(store, WAIT_MS); waits++) {
        if (waits == WAITS_MAX || store_health(store) == STORE_DISK_FULL)
            return false;
    }
    return !store_is_nearly_full(store);
}

// Each step ends with a commit, which keeps memory small. A live upgrade cannot commit yet.
static void count_read(struct pool_merge *merge, size_t bytes)
{
    merge->step_bytes += bytes;
    if (merge->result != POOL_MERGE_OK || merge->step_bytes <= STEP_BYTES)
        return;
    if (merge->is_live) {
        merge->result = POOL_MERGE_TOO_LARGE;
        return;
    }
    merge->step_bytes = 0;
    net_service_extend_start();
    if (!write_pending(merge->to))
        merge->result = POOL_MERGE_WRITE_FAILED;
}

struct merge_walk {
    struct pool_merge *merge;
    struct store *store;
    struct merge_place place;
    record_visitor *visitor;
    void *context;
    struct place_key next; // the first key of the next batch
    size_t count;          // of this batch
    bool has_more;
};

static bool visit(void *context, struct bytes_view key, struct bytes_view value)
{
    struct merge_walk *walk = context;
    struct pool_merge *merge = walk->merge;
    size_t skipped = walk->place.has_coin ? 1 : 0;
    walk->has_more = walk->count++ == RECORDS_AT_ONCE;
    if (walk->has_more) {
        memcpy(walk->next.bytes, key.data, key.size);
        walk->next.size = key.size;
        return false;
    }
    const struct bytes_view remainder = {key.data + skipped, key.size - skipped};
    bool goes_on = walk->visitor(walk->context, remainder, value);
    if (walk->store == merge->from)
        count_read(merge, key.size + value.size);
    return goes_on && merge->result == POOL_MERGE_OK;
}

static void walk_in_batches(struct merge_walk *walk)
{
    struct place_key prefix;
    for (walk->has_more = true; walk->has_more && walk->merge->result == POOL_MERGE_OK;) {
        const struct place_key from = walk->next;
        const struct record_walk batch = {.kind = walk->place.kind,
                                          .prefix = key_at(walk->place, RECORD_NO_KEY, &prefix),
                                          .from = {from.bytes, from.size},
                                          .count_max = RECORDS_AT_ONCE + 1,
                                          .visitor = visit,
                                          .context = walk};
        walk->count = 0;
        walk->has_more = false;
        if (record_each(walk->store, &batch) == FOUND_LATER)
            walk->merge->result = POOL_MERGE_READ_FAILED;
    }
}

void pool_merge_each(struct pool_merge *merge, struct merge_place place, record_visitor *visitor,
                     void *context)
{
    walk_in_batches(&(struct merge_walk){merge, merge->from, place, visitor, .context = context});
}

void pool_merge_each_own(struct pool_merge *merge, struct merge_place place,
                         record_visitor *visitor, void *context)
{
    walk_in_batches(&(struct merge_walk){merge, merge->to, place, visitor, .context = context});
}

static enum found get(struct pool_merge *merge, struct store *store, struct merge_place place,
                      struct bytes_view key, struct buffer *out)
{
    struct place_key whole;
    if (merge->result != POOL_MERGE_OK)
        return FOUND_LATER;
    buffer_reset(out);
    enum found found = record_get(store, place.kind, key_at(place, key, &whole), out);
    if (found == FOUND_LATER)
        merge->result = POOL_MERGE_READ_FAILED;
    return found;
}

enum found pool_merge_get_earlier(struct pool_merge *merge, struct merge_place place,
                                  struct bytes_view key, struct buffer *out)
{
    return get(merge, merge->from, place, key, out);
}

enum found pool_merge_get(struct pool_merge *merge, struct merge_place place, struct bytes_view key,
                          struct buffer *out)
{
    return get(merge, merge->to, place, key, out);
}

void pool_merge_put(struct pool_merge *merge, struct merge_place place, struct bytes_view key,
                    struct bytes_view value)
{
    struct place_key whole;
    if (merge->result == POOL_MERGE_OK)
        record_put(merge->to, place.kind, key_at(place, key, &whole), value);
}

void pool_merge_add(struct pool_merge *merge, struct merge_place place, struct bytes_view key,
                    struct bytes_view value)
{
    struct buffer known = buffer_init(SIZE_MAX);
    if (pool_merge_get(merge, place, key, &known) == FOUND_NO)
        pool_merge_put(merge, place, key, value);
    buffer_clear(&known);
}

struct adding {
    struct pool_merge *merge;
    struct merge_place place;
};

static bool add_record(void *context, struct bytes_view key, struct bytes_view value)
{
    const struct adding *adding = context;
    pool_merge_add(adding->merge, adding->place, key, value);
    return true;
}

void pool_merge_kind(struct pool_merge *merge, enum record_kind kind)
{
    struct adding adding = {merge, {.kind = kind}};
    struct merge_coin coin;
    if (record_carry(kind) != CARRY_BY_COIN) {
        pool_merge_each(merge, adding.place, add_record, &adding);
        return;
    }
    for (unsigned i = 0; i < COINS_RECORDED_MAX; i++) {
        if (!pool_merge_coin(merge, i, &coin))
            continue;
        adding.place = (struct merge_place){kind, true, coin.to};
        pool_merge_each(merge, (struct merge_place){kind, true, coin.from}, add_record, &adding);
    }
}

void pool_merge_plain_kinds(struct pool_merge *merge)
{
    for (enum record_kind kind = 0; kind < RECORD_KINDS_COUNT; kind++) {
        if (record_carry(kind) == CARRY_ADD || record_carry(kind) == CARRY_BY_COIN)
            pool_merge_kind(merge, kind);
    }
}
