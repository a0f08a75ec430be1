#include "node/api/routing/rate.h"
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/routing/customer.h"
#include "node/base/memory.h"
#include "node/base/pacing/token_bucket.h"

#define SETS 1024
#define WAYS 4 // entries of a set

static const struct token_limit allowed = {
    .count = API_RATE_PER_SECOND, .per_ms = 1000, .burst = API_RATE_BURST};

struct rate_entry {
    uint64_t address; // keyed hash of the address; 0: free
    struct token_bucket bucket;
};

struct api_rate {
    uint8_t key[crypto_shorthash_KEYBYTES]; // secret, so that an attacker cannot cause collisions
    struct rate_entry entries[SETS][WAYS];
};

struct api_rate *api_rate_new(const struct env *env)
{
    struct api_rate *rate = memory_new(1, sizeof(*rate));
    env_random_bytes(env, rate->key, sizeof(rate->key));
    return rate;
}

struct api_rate *api_rate_new_like(const struct api_rate *other)
{
    struct api_rate *rate = memory_new(1, sizeof(*rate));
    memcpy(rate->key, other->key, sizeof(rate->key));
    return rate;
}

void api_rate_free(struct api_rate *rate)
{
    free(rate);
}

// A new address replaces the entry with the fullest bucket.
static struct rate_entry *get_entry(struct api_rate *rate, uint64_t address, struct mono_time now)
{
    struct rate_entry *set = rate->entries[(address >> 32) % SETS];
    struct rate_entry *fullest = set;
    for (size_t i = 0; i < WAYS; i++) {
        if (set[i].address == address)
            return &set[i];
        if (token_bucket_left(&set[i].bucket, &allowed, now) >
            token_bucket_left(&fullest->bucket, &allowed, now))
            fullest = &set[i];
    }
    *fullest = (struct rate_entry){.address = address};
    return fullest;
}

bool api_rate_take(struct api_rate *rate, const char *address, struct mono_time now)
{
    uint64_t number;
    uint8_t key[CUSTOMER_KEY_SIZE];
    customer_key(rate->key, address, key);
    memcpy(&number, key, sizeof(number));
    return token_bucket_take(&get_entry(rate, number | 1, now)->bucket, &allowed, 1, now);
}
