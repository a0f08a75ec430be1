// Reproducible random numbers for tests (SplitMix64), and an env that uses them.
#ifndef SHOAL_TESTS_SUPPORT_SEEDED_H
#define SHOAL_TESTS_SUPPORT_SEEDED_H

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/env.h"
#include "node/base/encoding/hash.h"
#include "node/base/telemetry/log.h"

struct seeded {
    uint64_t state;
};

static inline uint64_t seeded_next(uint64_t *state)
{
    *state += 0x9e3779b97f4a7c15u;
    uint64_t z = *state;
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9u;
    z = (z ^ (z >> 27)) * 0x94d049bb133111ebu;
    return z ^ (z >> 31);
}

static inline uint64_t seeded_u64(struct seeded *seeded)
{
    return seeded_next(&seeded->state);
}

static inline uint64_t seeded_below(struct seeded *seeded, uint64_t bound)
{
    return seeded_u64(seeded) % bound;
}

// For env.random. The context is a struct seeded, or a bare state.
static inline void seeded_random(void *context, void *out, size_t size)
{
    uint8_t *bytes = out;
    for (size_t i = 0; i < size; i++)
        bytes[i] = (uint8_t)seeded_next(context);
}

// For env.random where the numbers do not matter, such as the key of a hash table.
static inline void seeded_constant(void *, void *out, size_t size)
{
    memset(out, 7, size);
}

static inline void seeded_bytes(struct seeded *seeded, void *out, size_t size)
{
    seeded_random(seeded, out, size);
}

static inline struct hash256 seeded_hash(struct seeded *seeded)
{
    struct hash256 hash;
    seeded_bytes(seeded, hash.bytes, sizeof(hash.bytes));
    return hash;
}

// Logs nothing. Free it with seeded_env_clear.
static inline struct env seeded_env(struct seeded *seeded)
{
    return (struct env){.random = seeded_random, .context = seeded, .log = log_new_silent()};
}

static inline void seeded_env_clear(struct env *env)
{
    log_free(env->log);
}

#endif
