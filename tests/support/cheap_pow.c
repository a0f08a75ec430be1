#include "tests/support/cheap_pow.h"

#include <stdlib.h>
#include "node/base/bytes.h"
#include "node/coin/pow/roots.h"
#include "node/coin/pow/target.h"

#define NONCE_SIZE 4
#define NONCE_AT   (HEADER_SIZE - NONCE_SIZE)

static uint32_t nonce_of(const uint8_t header[HEADER_SIZE])
{
    struct reader reader = reader_init(header + NONCE_AT, NONCE_SIZE);
    return read_u32(&reader);
}

static bool is_marked(const uint8_t header[HEADER_SIZE])
{
    uint32_t nonce = nonce_of(header);
    return nonce >= CHEAP_POW_NONCE(0) && nonce <= CHEAP_POW_NONCE(254) + UINT8_MAX;
}

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
void __real_sha256d_80(const uint8_t header[HEADER_SIZE], struct hash256 *out);
void __wrap_sha256d_80(const uint8_t header[HEADER_SIZE], struct hash256 *out);
void __wrap_sha256d_80(const uint8_t header[HEADER_SIZE], struct hash256 *out)
{
    __real_sha256d_80(header, out);
    if (!is_marked(header))
        return;
    unsigned zero_bits = (nonce_of(header) - CHEAP_POW_NONCE(0)) >> 8;
    size_t kept = sizeof(out->bytes) - zero_bits / 8;
    memset(out->bytes + kept, 0, zero_bits / 8);
    out->bytes[kept - 1] &= (uint8_t)(0xff >> zero_bits % 8);
}

void __real_pow_hash(struct pow_memory *memory, const uint8_t *header, struct hash256 *out);
void __wrap_pow_hash(struct pow_memory *memory, const uint8_t *header, struct hash256 *out);
void __wrap_pow_hash(struct pow_memory *memory, const uint8_t *header, struct hash256 *out)
{
    if (is_marked(header))
        __wrap_sha256d_80(header, out);
    else
        __real_pow_hash(memory, header, out);
}

void __real_pow_hash_many(struct pow_memory *memory, const uint8_t (*headers)[HEADER_SIZE],
                          size_t count, struct hash256 *out);
void __wrap_pow_hash_many(struct pow_memory *memory, const uint8_t (*headers)[HEADER_SIZE],
                          size_t count, struct hash256 *out);
void __wrap_pow_hash_many(struct pow_memory *memory, const uint8_t (*headers)[HEADER_SIZE],
                          size_t count, struct hash256 *out)
{
    bool has_mark = false;
    for (size_t i = 0; i < count; i++)
        has_mark |= is_marked(headers[i]);
    if (!has_mark)
        __real_pow_hash_many(memory, headers, count, out);
    for (size_t i = 0; i < count && has_mark; i++)
        __wrap_pow_hash(memory, headers[i], &out[i]);
}

// The Stratum engine hashes the headers of several shares together.
void __real_roots_hash(const struct roots_engine *engine, const struct roots_message *messages,
                       size_t count, struct hash256 *hashes);
void __wrap_roots_hash(const struct roots_engine *engine, const struct roots_message *messages,
                       size_t count, struct hash256 *hashes);
void __wrap_roots_hash(const struct roots_engine *engine, const struct roots_message *messages,
                       size_t count, struct hash256 *hashes)
{
    __real_roots_hash(engine, messages, count, hashes);
    for (size_t i = 0; i < count; i++) {
        if (messages[i].begun.size == 0 && messages[i].middle_size == HEADER_SIZE &&
            is_marked(messages[i].middle))
            __wrap_sha256d_80(messages[i].middle, &hashes[i]);
    }
}
// NOLINTEND(bugprone-reserved-identifier)

uint32_t cheap_pow_solve(uint8_t header[HEADER_SIZE], const struct u256 *target)
{
    const struct u256 half = u256_shift_right(target, 1);
    uint32_t first = CHEAP_POW_NONCE(256 - u256_bit_length(target));
    for (uint32_t nonce = first; nonce <= first + UINT8_MAX; nonce++) {
        struct hash256 hash;
        const uint32_t stored = htole32(nonce);
        memcpy(header + NONCE_AT, &stored, NONCE_SIZE);
        __wrap_sha256d_80(header, &hash);
        if (target_is_met(&hash, target) && !target_is_met(&hash, &half))
            return nonce;
    }
    abort(); // each try succeeds with a chance of at least a quarter
}
