// Messages in transit in a simulated network, ordered by arrival, then by the order in which they
// were added, so that a run depends on its seed alone. For unit tests; the simulator has a faster
// implementation.
//
// The end of this file has helpers that all simulated nodes share.
#ifndef SHOAL_TESTS_SUPPORT_FLIGHTS_H
#define SHOAL_TESTS_SUPPORT_FLIGHTS_H

#include <stddef.h>
#include <stdint.h>
#include "dht/transport/identity.h"
#include "node/base/env.h"
#include "node/base/time.h"

struct flight {
    int64_t arrives_ms;
    uint64_t number;
    void *load;
};

// Zeroed: empty.
struct flights {
    struct flight *heap;
    size_t count;
    size_t capacity;
    uint64_t added;
};

// `load` is allocated by malloc and owned by the queue until it is taken.
void flights_add(struct flights *flights, int64_t arrives_ms, void *load);
// Time of the next arrival; INT64_MAX if the queue is empty.
int64_t flights_next_ms(const struct flights *flights);
// Removes the next load, which the caller frees. The queue must not be empty.
void *flights_take(struct flights *flights);
void flights_clear(struct flights *flights);
// Moves the clocks to the next arrival, or to `tick_ms` if that is earlier. Then `*load` is the one
// that has arrived, or nullptr for the tick. False if neither is due by `end_ms`.
bool flights_advance(struct flights *flights, struct now *now, int64_t tick_ms, int64_t end_ms,
                     void **load);

// The clocks at the beginning of a test.
#define SIMULATED_START ((struct now){{1000}, {INT64_C(1700000000000)}})
// Moves both clocks to this monotonic time, never back.
void simulated_now_advance(struct now *now, int64_t ms);
// Makes an identity that solves the puzzle of tests.
void simulated_identity(struct identity *identity, const struct env *env);
// Delay between two nodes, from `least_ms` to below `end_ms`; the same in both directions.
int64_t simulated_latency_ms(size_t a, size_t b, int64_t least_ms, int64_t end_ms);
// Mixes bytes into the hash by which a test compares two runs.
void simulated_trace(uint64_t *trace, const void *data, size_t size);

#endif
