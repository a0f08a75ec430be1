#include "tests/support/flights.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "tests/support/seeded.h"

static bool is_before(const struct flight *a, const struct flight *b)
{
    return a->arrives_ms < b->arrives_ms ||
           (a->arrives_ms == b->arrives_ms && a->number < b->number);
}

static void swap(struct flight *a, struct flight *b)
{
    struct flight other = *a;
    *a = *b;
    *b = other;
}

void flights_add(struct flights *flights, int64_t arrives_ms, void *load)
{
    if (flights->count == flights->capacity) {
        flights->capacity = flights->capacity == 0 ? 64 : 2 * flights->capacity;
        flights->heap = realloc(flights->heap, flights->capacity * sizeof flights->heap[0]);
        assert(flights->heap != nullptr);
    }
    struct flight *heap = flights->heap;
    size_t at = flights->count++;
    heap[at] = (struct flight){arrives_ms, flights->added++, load};
    for (; at > 0 && is_before(&heap[at], &heap[(at - 1) / 2]); at = (at - 1) / 2)
        swap(&heap[at], &heap[(at - 1) / 2]);
}

int64_t flights_next_ms(const struct flights *flights)
{
    return flights->count == 0 ? INT64_MAX : flights->heap[0].arrives_ms;
}

void *flights_take(struct flights *flights)
{
    assert(flights->count > 0);
    struct flight *heap = flights->heap;
    void *load = heap[0].load;
    size_t count = --flights->count;
    size_t at = 0;
    heap[0] = heap[count];
    for (;;) {
        size_t least = at;
        for (size_t child = 2 * at + 1; child <= 2 * at + 2 && child < count; child++)
            least = is_before(&heap[child], &heap[least]) ? child : least;
        if (least == at)
            return load;
        swap(&heap[at], &heap[least]);
        at = least;
    }
}

void flights_clear(struct flights *flights)
{
    for (size_t i = 0; i < flights->count; i++)
        free(flights->heap[i].load);
    free(flights->heap);
    *flights = (struct flights){};
}

bool flights_advance(struct flights *flights, struct now *now, int64_t tick_ms, int64_t end_ms,
                     void **load)
{
    int64_t flight_ms = flights_next_ms(flights);
    if (tick_ms > end_ms && flight_ms > end_ms)
        return false;
    *load = flight_ms <= tick_ms ? flights_take(flights) : nullptr;
    simulated_now_advance(now, *load != nullptr ? flight_ms : tick_ms);
    return true;
}

void simulated_now_advance(struct now *now, int64_t ms)
{
    if (ms <= now->mono.ms)
        return;
    now->wall.ms += ms - now->mono.ms;
    now->mono.ms = ms;
}

void simulated_identity(struct identity *identity, const struct env *env)
{
    identity_begin(identity, env);
    bool is_found = identity_search(identity, IDENTITY_PUZZLE_BITS_TEST, 1u << 16);
    assert(is_found);
}

int64_t simulated_latency_ms(size_t a, size_t b, int64_t least_ms, int64_t end_ms)
{
    struct seeded seeded = {a < b ? a * 1000 + b : b * 1000 + a};
    return least_ms + (int64_t)seeded_below(&seeded, (uint64_t)(end_ms - least_ms));
}

// Takes eight bytes at a time.
void simulated_trace(uint64_t *trace, const void *data, size_t size)
{
    const uint8_t *bytes = data;
    uint64_t hash = *trace;
    for (uint64_t word; size >= sizeof word; bytes += sizeof word, size -= sizeof word) {
        memcpy(&word, bytes, sizeof word);
        hash = (hash ^ hash >> 32 ^ word) * UINT64_C(0x100000001b3);
    }
    for (size_t i = 0; i < size; i++)
        hash = (hash ^ bytes[i]) * UINT64_C(0x100000001b3);
    *trace = hash;
}
