// Fills the routing tables while the node joins.
//
// Answers name other nodes. Named nodes that fit a free slot are queried directly, and asked for
// more nodes of the same bucket. This takes one message per slot. Look-ups bucket by bucket would
// need three times as many, one after the other.
#include <stdlib.h>
#include "dht/kademlia/dht_state.h"
#include "node/base/memory.h"

#define HINTS_MAX     192
#define AT_ONCE       32  // parallel queries, late ones not counted
#define QUERIES_SUM   280 // of one join; tables hold about 250 nodes
#define TAKEN_MAX     8   // for one bucket from one answer, so that one node cannot fill a bucket
#define EXPLORED      3   // unsuccessful queries after which a bucket counts as complete
#define SEARCHED      48  // the nearest nodes, which our own look-up queries anyway
#define BUCKETS       64  // buckets that the id prefixes in answers can distinguish
#define REQUESTED_MAX 448 // nodes queried during a join, by all parts

#define QUERIED_SLOTS 1024 // a power of two, more than twice REQUESTED_MAX

// The slot that a named node would fill.
struct bucket_gap {
    uint8_t family;
    uint8_t bucket;
    bool is_asked; // another search has queried it since
};

struct fill {
    // Nodes named in answers. The arrays share their indexes; the searched fields are in arrays of
    // their own.
    struct hint hints[HINTS_MAX];
    struct bucket_gap gaps[HINTS_MAX];
    uint64_t keys[HINTS_MAX]; // key_of
    size_t count;
    uint8_t counts[TABLES_COUNT][BUCKETS]; // hints per table and bucket
    // Hash set of the nodes queried during this join, by key_of. 0: free slot.
    uint64_t asked[QUERIED_SLOTS];
    size_t asked_count;
    size_t queries; // total
    // Queries in flight that are not late: all of them, and those to new nodes by bucket.
    size_t waiting_count;
    uint8_t waiting[TABLES_COUNT][BUCKETS];
    // Slots that are neither taken nor reserved for a queried node, as computed by
    // count_free_slots.
    uint8_t free[TABLES_COUNT][BUCKETS];
    bool has_spare;    // enough queries are left for more than the usual slots
    unsigned searched; // computed by first_searched
    // Per bucket: unsuccessful queries in a row for more nodes.
    uint8_t explored[TABLES_COUNT][BUCKETS];
};

void dht_fill_begin(struct dht *dht)
{
    if (dht->fill != nullptr)
        return;
    dht->fill = memory_new(1, sizeof *dht->fill);
    for (unsigned i = 0; i < TABLES_COUNT * BUCKETS; i++)
        dht->fill->free[i / BUCKETS][i % BUCKETS] = (uint8_t)routing_bucket_capacity(i % BUCKETS);
}

void dht_fill_end(struct dht *dht)
{
    free(dht->fill);
    dht->fill = nullptr;
}

static unsigned family_of(const struct hint *hint)
{
    return hint->endpoint.address.family == IP_V6;
}

// BUCKETS for our own id.
static unsigned bucket_of(const struct dht *dht, const struct hint *hint)
{
    uint64_t distance = id_distance(hint->id_start, id_start_of(&dht->config.identity->id.hash));
    return distance == 0 ? BUCKETS : (unsigned)__builtin_clzll(distance);
}

// Buckets of a table that are in use; all deeper ones are empty.
static unsigned buckets_used(const struct routing_table *table)
{
    unsigned depth = table == nullptr ? 0 : routing_table_depth(table);
    return depth < BUCKETS ? depth : BUCKETS;
}

static void count_free(struct dht *dht, unsigned family, unsigned bucket)
{
    struct fill *fill = dht->fill;
    size_t capacity = routing_bucket_capacity(bucket);
    size_t taken =
        fill->waiting[family][bucket] + routing_table_bucket_count(dht->tables[family], bucket);
    fill->free[family][bucket] = (uint8_t)(taken < capacity ? capacity - taken : 0);
}

// Call after the tables may have changed.
static void count_free_slots(struct dht *dht)
{
    for (unsigned family = 0; family < TABLES_COUNT; family++) {
        for (unsigned bucket = buckets_used(dht->tables[family]); bucket-- > 0;)
            count_free(dht, family, bucket);
    }
}

static void count_waiting(struct dht *dht, const struct query *query, int change)
{
    struct fill *fill = dht->fill;
    unsigned family = family_of(&query->to);
    unsigned bucket = bucket_of(dht, &query->to);
    fill->waiting_count += (size_t)change;
    if (query->is_known)
        return;
    fill->waiting[family][bucket] = (uint8_t)(fill->waiting[family][bucket] + change);
    count_free(dht, family, bucket);
}

void dht_fill_waits_no_more(struct dht *dht, const struct query *query)
{
    if (dht->fill != nullptr && query->purpose == QUERY_FILL && !query->is_late)
        count_waiting(dht, query, -1);
}

static void remove_named(struct fill *fill, size_t i)
{
    fill->counts[fill->gaps[i].family][fill->gaps[i].bucket]--;
    fill->count--;
    fill->hints[i] = fill->hints[fill->count];
    fill->gaps[i] = fill->gaps[fill->count];
    fill->keys[i] = fill->keys[fill->count];
}

// Shortens a key to 64 bits, never 0. An attacker gains nothing by a collision: naming a key with a
// wrong address has the same effect.
static uint64_t key_of(const struct dht_key *key)
{
    uint64_t start = key_start(key->bytes);
    return start == 0 ? 1 : start;
}

// The slot of a queried key, or the free slot for it.
static uint64_t *find_queried(struct fill *fill, uint64_t key)
{
    size_t slot = key % QUERIED_SLOTS;
    while (fill->asked[slot] != 0 && fill->asked[slot] != key)
        slot = (slot + 1) % QUERIED_SLOTS;
    return &fill->asked[slot];
}

// Index of the node with this key, or fill->count.
static size_t find_named(const struct fill *fill, uint64_t key)
{
    size_t i = 0;
    while (i < fill->count && fill->keys[i] != key)
        i++;
    return i;
}

void dht_fill_queried(struct dht *dht, const struct dht_key *asked)
{
    struct fill *fill = dht->fill;
    uint64_t key = key_of(asked);
    if (fill == nullptr || fill->asked_count == REQUESTED_MAX)
        return;
    uint64_t *slot = find_queried(fill, key);
    fill->asked_count += *slot == 0;
    *slot = key;
    size_t named = find_named(fill, key);
    if (named < fill->count)
        fill->gaps[named].is_asked = true;
}

// Whether the node is already listed, or was queried during this join. In the latter case it is in
// a table, found no slot, or is dead, although others still return it.
static bool is_known(struct fill *fill, uint64_t key)
{
    return *find_queried(fill, key) != 0 || find_named(fill, key) < fill->count;
}

void dht_fill_add(struct dht *dht, const struct hint *hints, size_t count)
{
    struct fill *fill = dht->fill;
    uint8_t taken[BUCKETS] = {};
    if (fill != nullptr)
        count_free_slots(dht);
    for (size_t i = 0; fill != nullptr && i < count && fill->count < HINTS_MAX; i++) {
        const struct hint *hint = &hints[i];
        unsigned family = family_of(hint);
        unsigned bucket = bucket_of(dht, hint);
        uint64_t key = key_of(&hint->key);
        if (bucket == BUCKETS || taken[bucket] == TAKEN_MAX || fill->free[family][bucket] == 0 ||
            is_known(fill, key))
            continue;
        taken[bucket]++;
        fill->explored[family][bucket] = 0;
        fill->counts[family][bucket]++;
        fill->hints[fill->count] = *hint;
        fill->gaps[fill->count] = (struct bucket_gap){(uint8_t)family, (uint8_t)bucket, false};
        fill->keys[fill->count++] = key;
    }
}

// How urgently a bucket needs another node. Slots of the usual size come first. The extra slots
// of the first two buckets are filled only while enough queries are left. 0: full.
static size_t urgency_of(const struct fill *fill, unsigned family, unsigned bucket)
{
    size_t free = fill->free[family][bucket];
    size_t beyond = routing_bucket_capacity(bucket) - ROUTING_BUCKET_MAX;
    if (free > beyond)
        return ROUTING_BUCKET_0_MAX + free - beyond;
    return fill->has_spare ? free : 0;
}

// Whether more queries are left than the usual slots of all buckets may need, with a loss of one
// in five.
static bool has_spare(const struct dht *dht)
{
    const struct fill *fill = dht->fill;
    size_t lacking = 0;
    for (unsigned family = 0; family < TABLES_COUNT; family++) {
        for (unsigned bucket = buckets_used(dht->tables[family]); bucket-- > 0;) {
            size_t free = fill->free[family][bucket];
            size_t beyond = routing_bucket_capacity(bucket) - ROUTING_BUCKET_MAX;
            if (free > beyond && fill->explored[family][bucket] < EXPLORED)
                lacking += free - beyond;
        }
    }
    return fill->queries + lacking + lacking / 4 < QUERIES_SUM;
}

// The first of the nearest buckets, which our own look-up is querying; nodes in them need no second
// query. BUCKETS: none.
static unsigned first_searched(const struct dht *dht)
{
    const struct fill *fill = dht->fill;
    size_t nearer = fill->count;
    unsigned bucket = 0;
    if (!dht_has_search(dht, SEARCH_JOIN, 1))
        return BUCKETS;
    for (unsigned i = 0; i < TABLES_COUNT; i++)
        nearer += dht->tables[i] == nullptr ? 0 : routing_table_count(dht->tables[i]);
    do {
        nearer -= dht_bucket_count(dht, bucket);
        for (unsigned i = 0; i < TABLES_COUNT; i++)
            nearer -= fill->counts[i][bucket];
    } while (++bucket < BUCKETS && nearer > SEARCHED);
    return bucket;
}

// The node whose bucket is most urgent. Drops nodes that have become useless: queried by another
// search, or with a full bucket. fill->count: none.
static size_t choose(struct fill *fill)
{
    size_t best = SIZE_MAX;
    size_t best_urgency = 0;
    for (size_t i = fill->count; i-- > 0;) {
        const struct bucket_gap *gap = &fill->gaps[i];
        size_t urgency = urgency_of(fill, gap->family, gap->bucket);
        if (gap->is_asked || fill->free[gap->family][gap->bucket] == 0) {
            remove_named(fill, i);
            best = best == fill->count ? i : best;
        } else if (urgency > best_urgency && gap->bucket < fill->searched) {
            best = i;
            best_urgency = urgency;
        }
    }
    return best_urgency == 0 ? fill->count : best;
}

static void query_hint(struct dht *dht, const struct hint *hint, const struct hash256 *key,
                       struct now now)
{
    struct query query = {
        .purpose = QUERY_FILL, .to = *hint, .has_id_start = true, .method = DHT_FIND, .key = *key};
    if (!dht_query(dht, &query, now))
        return;
    dht->fill->queries++;
    count_waiting(dht, &dht->queries[dht->queries_count - 1], 1);
}

// For a bucket with free slots but no candidates: asks a known node for more.
static void explore(struct dht *dht, unsigned family, unsigned bucket, struct now now)
{
    struct fill *fill = dht->fill;
    struct contact contacts[LOOKUP_ALPHA];
    struct hash256 key;
    if (fill->explored[family][bucket] == EXPLORED || fill->free[family][bucket] == 0 ||
        fill->counts[family][bucket] > 0)
        return;
    routing_table_random_id(dht->tables[family], &dht->env, bucket, &key);
    size_t count = routing_table_closest(dht->tables[family], &key, contacts, LOOKUP_ALPHA);
    if (count == 0)
        return;
    struct hint hint = hint_of(&contacts[env_random_below(&dht->env, count)]);
    fill->explored[family][bucket]++;
    query_hint(dht, &hint, &key, now);
}

bool dht_fill_pump(struct dht *dht, struct now now)
{
    struct fill *fill = dht->fill;
    struct hash256 key;
    if (fill == nullptr)
        return false;
    count_free_slots(dht);
    fill->searched = first_searched(dht);
    while (fill->waiting_count < AT_ONCE && fill->queries < QUERIES_SUM &&
           dht->queries_count < QUERIES_UPKEEP) {
        fill->has_spare = has_spare(dht);
        size_t chosen = choose(fill);
        if (chosen == fill->count)
            break;
        struct hint hint = fill->hints[chosen];
        struct bucket_gap gap = fill->gaps[chosen];
        remove_named(fill, chosen);
        routing_table_random_id(dht->tables[gap.family], &dht->env, gap.bucket, &key);
        query_hint(dht, &hint, &key, now);
    }
    // From the nearest bucket to the farthest.
    for (unsigned family = 0; family < TABLES_COUNT && fill->queries < QUERIES_SUM; family++) {
        for (unsigned bucket = buckets_used(dht->tables[family]); bucket-- > 0;) {
            if (fill->waiting_count < AT_ONCE)
                explore(dht, family, bucket, now);
        }
    }
    return fill->waiting_count > 0;
}
