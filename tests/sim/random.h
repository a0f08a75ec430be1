// Random numbers from a seed: xoshiro256**, one sequence per host, so that hosts do not influence
// each other. Use doubles only for models of the network.
#ifndef SHOAL_TESTS_SIM_RANDOM_H
#define SHOAL_TESTS_SIM_RANDOM_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/hash.h"

struct random {
    uint64_t state[4];
};

void random_init(struct random *random, uint64_t seed, uint64_t stream);
uint64_t random_u64(struct random *random);
// 0..bound-1; bound must not be 0.
uint64_t random_below(struct random *random, uint64_t bound);
// True with a probability of `permille` / 1000.
bool random_chance(struct random *random, unsigned permille);
// 0 <= result < 1.
double random_unit(struct random *random);
// Normal distribution, mean 0, standard deviation 1.
double random_normal(struct random *random);
void random_bytes(struct random *random, void *out, size_t size);
struct hash256 random_hash(struct random *random);
// For `struct env`; the context is the struct random.
void random_fill(void *context, void *out, size_t size);

#endif
