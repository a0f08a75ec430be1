#include "dht/kademlia/record_store.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

struct stored {
    struct hash256 key;
    struct sign_key maker;
    uint64_t seq;
    uint32_t expiry;
    struct mono_time drop_at;
    struct address_group near; // network of the requester
    uint16_t size;
    uint8_t bytes[RECORD_SIZE_MAX];
};

struct record_store {
    struct record_store_config config;
    size_t count;
    size_t capacity;
    struct stored *records;
};

struct record_store *record_store_new(const struct record_store_config *config)
{
    struct record_store *store = memory_new(1, sizeof *store);
    assert(config->count_max > 0 && config->count_max <= RECORD_STORE_MAX);
    store->config = *config;
    return store;
}

void record_store_free(struct record_store *store)
{
    if (store == nullptr)
        return;
    free(store->records);
    free(store);
}

// How a new record fits into the store.
struct record_counts {
    struct stored *same; // from the same node under the same key
    struct stored *furthest;
    size_t near;
    size_t under_key;
};

static uint64_t distance_of(const struct record_store *store, const struct hash256 *key)
{
    return id_distance(id_start_of(&store->config.own.hash), id_start_of(key));
}

static struct record_counts count_records(struct record_store *store, const struct record_put *put)
{
    struct record_counts counts = {};
    uint64_t group = address_group_near(&put->requester).value;
    for (size_t i = 0; i < store->count; i++) {
        struct stored *stored = &store->records[i];
        bool is_under_key = hash_equal(&stored->key, &put->key);
        counts.under_key += is_under_key;
        counts.near += stored->near.value == group;
        if (is_under_key && memcmp(&stored->maker, &put->maker, sizeof put->maker) == 0)
            counts.same = stored;
        if (counts.furthest == nullptr ||
            distance_of(store, &stored->key) > distance_of(store, &counts.furthest->key))
            counts.furthest = stored;
    }
    return counts;
}

static void fill(struct stored *stored, const struct record_put *put, struct now now)
{
    stored->key = put->key;
    stored->maker = put->maker;
    stored->seq = put->seq;
    stored->expiry = put->expiry;
    stored->drop_at.ms = now.mono.ms + RECORD_STORE_LIFETIME_MS;
    stored->near = address_group_near(&put->requester);
    stored->size = (uint16_t)put->record.size;
    memcpy(stored->bytes, put->record.data, put->record.size);
}

enum dht_status record_store_put(struct record_store *store, const struct record_put *put,
                                 struct now now)
{
    assert(put->record.size <= RECORD_SIZE_MAX);
    record_store_expire(store, now);
    struct record_counts counts = count_records(store, put);
    if (counts.same != nullptr) {
        // The same record again extends its life. Two different records with the same seq are
        // invalid.
        bool is_equal = counts.same->seq == put->seq && counts.same->size == put->record.size &&
                        memcmp(counts.same->bytes, put->record.data, put->record.size) == 0;
        if (!is_equal && put->seq <= counts.same->seq)
            return DHT_OLD;
        struct address_group near = counts.same->near;
        fill(counts.same, put, now);
        counts.same->near = near; // the first requester stays charged
        return DHT_OK;
    }
    if (counts.under_key >= RECORD_STORE_KEY_MAX ||
        (!store->config.is_crowded && counts.near >= RECORD_STORE_NEAR_MAX))
        return DHT_FULL;
    if (store->count < store->config.count_max) {
        store->records =
            memory_grow(store->records, store->count, &store->capacity, sizeof *store->records);
        fill(&store->records[store->count++], put, now);
        return DHT_OK;
    }
    assert(counts.furthest != nullptr); // a full store has records
    if (distance_of(store, &put->key) >= distance_of(store, &counts.furthest->key))
        return DHT_FULL;
    fill(counts.furthest, put, now);
    return DHT_OK;
}

size_t record_store_get(struct record_store *store, const struct hash256 *key,
                        const struct env *env, struct bytes_view *out, size_t count_max)
{
    size_t seen = 0;
    // Reservoir sampling: every record has the same chance.
    for (size_t i = 0; i < store->count; i++) {
        const struct stored *stored = &store->records[i];
        if (!hash_equal(&stored->key, key))
            continue;
        seen++;
        size_t at = seen <= count_max ? seen - 1 : (size_t)env_random_below(env, seen);
        if (at < count_max)
            out[at] = (struct bytes_view){stored->bytes, stored->size};
    }
    return seen < count_max ? seen : count_max;
}

void record_store_expire(struct record_store *store, struct now now)
{
    for (size_t i = store->count; i-- > 0;) {
        const struct stored *stored = &store->records[i];
        if (stored->drop_at.ms > now.mono.ms && (int64_t)stored->expiry > wall_seconds(now.wall))
            continue;
        store->records[i] = store->records[--store->count];
    }
}

size_t record_store_count(const struct record_store *store)
{
    return store->count;
}
