#include "tests/sim/mix.h"

#include <string.h>
#include "node/base/encoding/u256.h"

#define FACTOR 0x9fb21c651e98df25u
#define OFFSET 0xd6e8feb86659fd93u

// Combines both halves of the product: each depends on all bits of both factors.
static uint64_t multiply(uint64_t a, uint64_t b)
{
    u128 product = (u128)a * b;
    return (uint64_t)product ^ (uint64_t)(product >> 64);
}

uint64_t mix_number(uint64_t hash, uint64_t value)
{
    return multiply(hash ^ value, FACTOR) ^ OFFSET;
}

static uint64_t word_at(const uint8_t *bytes)
{
    uint64_t word;
    memcpy(&word, bytes, sizeof word);
    return word;
}

// Hashes up to 16 bytes: the first and the last eight, which may overlap.
static uint64_t mix_few(uint64_t hash, const uint8_t *bytes, size_t size)
{
    uint64_t first = 0;
    uint64_t last = 0;
    if (size >= 8) {
        first = word_at(bytes);
        last = word_at(bytes + size - 8);
    } else {
        for (size_t i = 0; i < size; i++)
            first = first << 8 | bytes[i];
    }
    return multiply(hash ^ first, OFFSET ^ last);
}

uint64_t mix_bytes(uint64_t hash, const void *data, size_t size)
{
    const uint8_t *bytes = data;
    size_t left = size;
    // Two independent chains, so that multiplications can overlap.
    uint64_t other = hash ^ FACTOR;
    for (; left > 32; left -= 32, bytes += 32) {
        hash = multiply(hash ^ word_at(bytes), OFFSET ^ word_at(bytes + 8));
        other = multiply(other ^ word_at(bytes + 16), OFFSET ^ word_at(bytes + 24));
    }
    if (left > 16) {
        hash = multiply(hash ^ word_at(bytes), OFFSET ^ word_at(bytes + 8));
        left -= 16;
        bytes += 16;
    }
    return mix_number(mix_few(hash, bytes, left) ^ other, size);
}
