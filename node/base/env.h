// Environment of an engine: random numbers and the log. The node passes the system's random
// numbers, the simulator seeded ones. Borrowed by the engines; must outlive them.
#ifndef SHOAL_NODE_BASE_ENV_H
#define SHOAL_NODE_BASE_ENV_H

#include <stddef.h>
#include <stdint.h>

struct log;

struct env {
    void (*random)(void *context, void *out, size_t size);
    void *context;
    struct log *log; // never nullptr; log_new_silent() for tests
};

void env_random_bytes(const struct env *env, void *out, size_t size);
uint64_t env_random_u64(const struct env *env);
// Uniformly distributed in 0..bound-1; bound must not be 0.
uint64_t env_random_below(const struct env *env, uint64_t bound);

#endif
