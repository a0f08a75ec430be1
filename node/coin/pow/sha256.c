#include "node/coin/pow/sha256.h"

#include <stdatomic.h>
#include <string.h>
#include "node/coin/pow/cpu.h"

const uint32_t sha256_initial[8] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                                    0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};

const uint32_t sha256_constants[64] = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};

static inline uint32_t rotate_right(uint32_t x, unsigned bits)
{
    return x >> bits | x << (32 - bits);
}

static inline uint32_t big_sigma0(uint32_t x)
{
    return rotate_right(x, 2) ^ rotate_right(x, 13) ^ rotate_right(x, 22);
}

static inline uint32_t big_sigma1(uint32_t x)
{
    return rotate_right(x, 6) ^ rotate_right(x, 11) ^ rotate_right(x, 25);
}

static inline uint32_t small_sigma0(uint32_t x)
{
    return rotate_right(x, 7) ^ rotate_right(x, 18) ^ x >> 3;
}

static inline uint32_t small_sigma1(uint32_t x)
{
    return rotate_right(x, 17) ^ rotate_right(x, 19) ^ x >> 10;
}

static inline uint32_t choose(uint32_t x, uint32_t y, uint32_t z)
{
    return z ^ (x & (y ^ z));
}

static inline uint32_t majority(uint32_t x, uint32_t y, uint32_t z)
{
    return (x & y) | (z & (x | y));
}

static uint32_t load_be(const uint8_t *bytes)
{
    return (uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 | (uint32_t)bytes[2] << 8 | bytes[3];
}

static void store_be(uint8_t *bytes, uint32_t value)
{
    bytes[0] = (uint8_t)(value >> 24);
    bytes[1] = (uint8_t)(value >> 16);
    bytes[2] = (uint8_t)(value >> 8);
    bytes[3] = (uint8_t)value;
}

// One round. The caller renames the eight working variables from round to round instead of moving
// them.
#define ROUND(a, b, c, d, e, f, g, h, t)                                                           \
    (h) += big_sigma1(e) + choose(e, f, g) + sha256_constants[t] + schedule[t];                    \
    (d) += (h);                                                                                    \
    (h) += big_sigma0(a) + majority(a, b, c)

static void compress(uint32_t state[8], uint32_t schedule[64])
{
    for (size_t t = 16; t < 64; t++)
        schedule[t] = small_sigma1(schedule[t - 2]) + schedule[t - 7] +
                      small_sigma0(schedule[t - 15]) + schedule[t - 16];
    uint32_t a = state[0], b = state[1], c = state[2], d = state[3];
    uint32_t e = state[4], f = state[5], g = state[6], h = state[7];
    for (size_t t = 0; t < 64; t += 8) {
        ROUND(a, b, c, d, e, f, g, h, t);
        ROUND(h, a, b, c, d, e, f, g, t + 1);
        ROUND(g, h, a, b, c, d, e, f, t + 2);
        ROUND(f, g, h, a, b, c, d, e, t + 3);
        ROUND(e, f, g, h, a, b, c, d, t + 4);
        ROUND(d, e, f, g, h, a, b, c, t + 5);
        ROUND(c, d, e, f, g, h, a, b, t + 6);
        ROUND(b, c, d, e, f, g, h, a, t + 7);
    }
    state[0] += a;
    state[1] += b;
    state[2] += c;
    state[3] += d;
    state[4] += e;
    state[5] += f;
    state[6] += g;
    state[7] += h;
}

static void portable_blocks(uint32_t state[8], const uint8_t *data, size_t count)
{
    uint32_t schedule[64];
    for (; count > 0; count--, data += 64) {
        for (size_t t = 0; t < 16; t++)
            schedule[t] = load_be(data + 4 * t);
        compress(state, schedule);
    }
}

static void portable_hash_digest(const uint32_t digest[8], struct hash256 *out)
{
    uint32_t schedule[64] = {[8] = 0x80000000, [15] = 256};
    memcpy(schedule, digest, 32);
    uint32_t state[8];
    memcpy(state, sha256_initial, sizeof state);
    compress(state, schedule);
    for (size_t i = 0; i < 8; i++)
        store_be(out->bytes + 4 * i, state[i]);
}

const struct sha256_engine sha256_engine_portable = {
    .name = "portable",
    .blocks = portable_blocks,
    .hash_digest = portable_hash_digest,
};

// In order of preference; the last one runs on every processor.
static const struct sha256_engine *const engines[] = {
#ifdef __x86_64__
    &sha256_engine_sha_ni,
#elif defined __aarch64__
    &sha256_engine_armv8,
#endif
    &sha256_engine_portable,
};

enum { ENGINE_COUNT = sizeof engines / sizeof engines[0] };

static bool engine_is_supported(const struct sha256_engine *engine)
{
    return (engine->cpu_needs & ~cpu_features()) == 0;
}

static const struct sha256_engine *engine_in_use(void)
{
    // All threads choose the same engine, so a race is harmless.
    static _Atomic(const struct sha256_engine *) chosen;
    const struct sha256_engine *engine = atomic_load_explicit(&chosen, memory_order_relaxed);
    if (engine != NULL)
        return engine;
    size_t i = 0;
    while (i < ENGINE_COUNT - 1 && !engine_is_supported(engines[i]))
        i++;
    atomic_store_explicit(&chosen, engines[i], memory_order_relaxed);
    return engines[i];
}

void sha256_init(struct sha256 *sha)
{
    memcpy(sha->state.words, sha256_initial, sizeof sha->state.words);
    sha->size = 0;
}

void sha256_init_from_midstate(struct sha256 *sha, const struct sha256_midstate *state,
                               uint64_t blocks)
{
    sha->state = *state;
    sha->size = blocks * 64;
}

void sha256_update(struct sha256 *sha, const void *data, size_t size)
{
    if (size == 0)
        return; // `data` may be NULL
    const struct sha256_engine *engine = engine_in_use();
    const uint8_t *bytes = data;
    size_t held = sha->size % 64;
    sha->size += size;
    if (held > 0) {
        size_t taken = size < 64 - held ? size : 64 - held;
        memcpy(sha->block + held, bytes, taken);
        if (held + taken < 64)
            return;
        engine->blocks(sha->state.words, sha->block, 1);
        bytes += taken;
        size -= taken;
    }
    engine->blocks(sha->state.words, bytes, size / 64);
    if (size % 64 > 0)
        memcpy(sha->block, bytes + size / 64 * 64, size % 64);
}

// Absorbs the padding: a one bit, zeros, and the size in bits as eight bytes that end a block.
static void absorb_padding(struct sha256 *sha, const struct sha256_engine *engine)
{
    size_t held = sha->size % 64;
    sha->block[held++] = 0x80;
    if (held > 56) {
        memset(sha->block + held, 0, 64 - held);
        engine->blocks(sha->state.words, sha->block, 1);
        held = 0;
    }
    memset(sha->block + held, 0, 56 - held);
    uint64_t bits = sha->size * 8;
    for (size_t i = 0; i < 8; i++)
        sha->block[56 + i] = (uint8_t)(bits >> (56 - 8 * i));
    engine->blocks(sha->state.words, sha->block, 1);
}

void sha256_final(struct sha256 *sha, struct hash256 *out)
{
    absorb_padding(sha, engine_in_use());
    for (size_t i = 0; i < 8; i++)
        store_be(out->bytes + 4 * i, sha->state.words[i]);
}

void sha256d_final(struct sha256 *sha, struct hash256 *out)
{
    const struct sha256_engine *engine = engine_in_use();
    absorb_padding(sha, engine);
    engine->hash_digest(sha->state.words, out);
}

void sha256_once(const void *data, size_t size, struct hash256 *out)
{
    struct sha256 sha;
    sha256_init(&sha);
    sha256_update(&sha, data, size);
    sha256_final(&sha, out);
}

void sha256d(const void *data, size_t size, struct hash256 *out)
{
    struct sha256 sha;
    sha256_init(&sha);
    sha256_update(&sha, data, size);
    sha256d_final(&sha, out);
}

void sha256d_64(const uint8_t data[64], struct hash256 *out)
{
    static const uint8_t padding[64] = {[0] = 0x80, [62] = 0x02}; // 512 bits
    const struct sha256_engine *engine = engine_in_use();
    uint32_t state[8];
    memcpy(state, sha256_initial, sizeof state);
    engine->blocks(state, data, 1);
    engine->blocks(state, padding, 1);
    engine->hash_digest(state, out);
}

void sha256d_80(const uint8_t data[80], struct hash256 *out)
{
    const struct sha256_engine *engine = engine_in_use();
    uint8_t tail[64] = {[16] = 0x80, [62] = 0x02, [63] = 0x80}; // 640 bits
    memcpy(tail, data + 64, 16);
    uint32_t state[8];
    memcpy(state, sha256_initial, sizeof state);
    engine->blocks(state, data, 1);
    engine->blocks(state, tail, 1);
    engine->hash_digest(state, out);
}

void sha256d_80_many(const uint8_t (*headers)[80], size_t count, struct hash256 *out)
{
    const struct sha256_engine *engine = engine_in_use();
    size_t done = 0;
    if (engine->hash_two_headers) {
        for (; count - done >= 2; done += 2)
            engine->hash_two_headers(headers + done, out + done);
    }
    for (; done < count; done++)
        sha256d_80(headers[done], &out[done]);
}

void sha256_init_tagged(struct sha256 *sha, const char *tag)
{
    struct hash256 tag_hashes[2];
    sha256_once(tag, strlen(tag), &tag_hashes[0]);
    tag_hashes[1] = tag_hashes[0];
    sha256_init(sha);
    sha256_update(sha, tag_hashes, sizeof tag_hashes);
}

void sha256_tagged(const char *tag, const void *data, size_t size, struct hash256 *out)
{
    struct sha256 sha;
    sha256_init_tagged(&sha, tag);
    sha256_update(&sha, data, size);
    sha256_final(&sha, out);
}

const char *sha256_implementation(void)
{
    return engine_in_use()->name;
}

bool sha256_blocks_with(const char *implementation, struct sha256_midstate *state,
                        const uint8_t *data, size_t blocks)
{
    for (size_t i = 0; i < ENGINE_COUNT; i++) {
        if (strcmp(engines[i]->name, implementation) != 0 || !engine_is_supported(engines[i]))
            continue;
        engines[i]->blocks(state->words, data, blocks);
        return true;
    }
    return false;
}
