#include "dht/transport/half_open.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/base/pacing/token_bucket.h"

#define RATE_SETS 256
#define RATE_WAYS 4

static const struct token_limit all_allowed = {
    .count = HALF_OPEN_ACCEPTS_SECOND, .per_ms = 1000, .burst = 2 * HALF_OPEN_ACCEPTS_SECOND};
static const struct token_limit address_allowed = {
    .count = 1, .per_ms = HALF_OPEN_ADDRESS_MS, .burst = HALF_OPEN_ADDRESS_BURST};

struct neighbourhood {
    struct address_group group;
    unsigned count;
};

struct handshake_rate {
    struct address_group group;
    struct token_bucket bucket;
};

struct half_open {
    size_t count;
    size_t neighbourhoods_count;
    struct neighbourhood neighbourhoods[HALF_OPEN_MAX]; // only those in use, unordered
    struct handshake_rate rates[RATE_SETS][RATE_WAYS];
    struct token_bucket all;
    uint8_t hash_key[crypto_shorthash_KEYBYTES];
};

const char *half_open_verdict_text(enum half_open_verdict verdict)
{
    switch (verdict) {
    case HALF_OPEN_ADMITTED:
        return "admitted";
    case HALF_OPEN_FULL:
        return "too many handshakes in progress";
    case HALF_OPEN_GROUP_FULL:
        return "too many handshakes in progress from the same network";
    case HALF_OPEN_ADDRESS_RATE:
        return "address connects too often";
    case HALF_OPEN_RATE:
        return "too many new connections";
    }
    return "?";
}

struct half_open *half_open_new(const struct env *env)
{
    struct half_open *table = memory_new(1, sizeof *table);
    env_random_bytes(env, table->hash_key, sizeof table->hash_key);
    return table;
}

void half_open_free(struct half_open *table)
{
    free(table);
}

static struct neighbourhood *find_neighbourhood(struct half_open *table, struct address_group group)
{
    for (size_t i = 0; i < table->neighbourhoods_count; i++) {
        if (table->neighbourhoods[i].group.value == group.value)
            return &table->neighbourhoods[i];
    }
    return nullptr;
}

static void enter_neighbourhood(struct half_open *table, struct neighbourhood *neighbourhood,
                                struct address_group group)
{
    if (neighbourhood == nullptr) {
        assert(table->neighbourhoods_count < HALF_OPEN_MAX); // each has at least one handshake
        neighbourhood = &table->neighbourhoods[table->neighbourhoods_count++];
        *neighbourhood = (struct neighbourhood){.group = group};
    }
    neighbourhood->count++;
}

// The rate of this group, or the entry of its set to replace: the one with the most tokens left.
static struct handshake_rate *find_rate(struct half_open *table, struct address_group group,
                                        struct mono_time now)
{
    uint8_t hash[crypto_shorthash_BYTES];
    crypto_shorthash(hash, (const uint8_t *)&group.value, sizeof group.value, table->hash_key);
    struct handshake_rate *set = table->rates[hash[0] % RATE_SETS];
    struct handshake_rate *oldest = &set[0];
    for (size_t i = 0; i < RATE_WAYS; i++) {
        if (set[i].group.value == group.value)
            return &set[i];
        if (token_bucket_left(&set[i].bucket, &address_allowed, now) >
            token_bucket_left(&oldest->bucket, &address_allowed, now))
            oldest = &set[i];
    }
    return oldest;
}

enum half_open_verdict half_open_enter(struct half_open *table, const struct ip *address,
                                       struct mono_time now)
{
    struct address_group near = address_group_near(address);
    struct neighbourhood *neighbourhood = find_neighbourhood(table, near);
    if (table->count >= HALF_OPEN_MAX)
        return HALF_OPEN_FULL;
    if (neighbourhood != nullptr && neighbourhood->count >= HALF_OPEN_GROUP_MAX)
        return HALF_OPEN_GROUP_FULL;

    struct address_group group = address_group_host(address);
    struct handshake_rate *rate = find_rate(table, group, now);
    struct handshake_rate next = {.group = group};
    if (rate->group.value == group.value)
        next.bucket = rate->bucket;
    if (!token_bucket_take(&next.bucket, &address_allowed, 1, now))
        return HALF_OPEN_ADDRESS_RATE;
    if (!token_bucket_take(&table->all, &all_allowed, 1, now))
        return HALF_OPEN_RATE;

    *rate = next;
    enter_neighbourhood(table, neighbourhood, near);
    table->count++;
    return HALF_OPEN_ADMITTED;
}

void half_open_leave(struct half_open *table, const struct ip *address)
{
    struct neighbourhood *neighbourhood = find_neighbourhood(table, address_group_near(address));
    assert(neighbourhood != nullptr);
    if (--neighbourhood->count == 0)
        *neighbourhood = table->neighbourhoods[--table->neighbourhoods_count];
    table->count--;
}

size_t half_open_count(const struct half_open *table)
{
    return table->count;
}
