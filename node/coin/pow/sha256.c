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

static void store_be(uint8_t *bytes, uint32_t value)
{
    bytes[0] = (uint8_t)(value >> 24);
    bytes[1] = (uint8_t)(value >> 16);
    bytes[2] = (uint8_t)(value >> 8);
    bytes[3] = (uint8_t)value;
}

// In order of preference; the last one runs on every processor.
static const struct sha256_engine *const engines[] = {
#ifdef __x86_64__
    &sha256_engine_sha_ni,
#elif defined __aarch64__
    &sha256_engine_armv8,
#endif
    &sha256_engine_openssl,
};

enum { ENGINE_COUNT = sizeof engines / sizeof engines[0] };

static bool engine_is_supported(const struct sha256_engine *engine)
{
    return (engine->cpu_needs & ~cpu_features()) == 0;
}

// Index of the engine in use, plus one; 0: not chosen yet.
static atomic_size_t *choice(void)
{
    static atomic_size_t chosen;
    return &chosen;
}

static const struct sha256_engine *engine_in_use(void)
{
    size_t chosen = atomic_load_explicit(choice(), memory_order_relaxed);
    if (chosen > 0)
        return engines[chosen - 1];
    size_t i = 0;
    while (i < ENGINE_COUNT - 1 && !engine_is_supported(engines[i]))
        i++;
    // All threads choose the same engine, so a race is harmless.
    atomic_store_explicit(choice(), i + 1, memory_order_relaxed);
    return engines[i];
}

struct sha256 sha256_init(void)
{
    struct sha256 sha = {.size = 0};
    memcpy(sha.state.words, sha256_initial, sizeof sha.state.words);
    return sha;
}

struct sha256 sha256_init_from_midstate(const struct sha256_midstate *state, uint64_t blocks)
{
    return (struct sha256){.state = *state, .size = blocks * 64};
}

void sha256_update(struct sha256 *sha, const void *data, size_t size)
{
    if (size == 0)
        return; // `data` may be nullptr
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
    if (size >= 64)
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

struct hash256 sha256_final(struct sha256 *sha)
{
    struct hash256 out;
    absorb_padding(sha, engine_in_use());
    for (size_t i = 0; i < 8; i++)
        store_be(out.bytes + 4 * i, sha->state.words[i]);
    return out;
}

struct hash256 sha256d_final(struct sha256 *sha)
{
    const struct sha256_engine *engine = engine_in_use();
    struct hash256 out;
    absorb_padding(sha, engine);
    engine->hash_digest(sha->state.words, &out);
    return out;
}

struct hash256 sha256_once(const void *data, size_t size)
{
    struct sha256 sha = sha256_init();
    sha256_update(&sha, data, size);
    return sha256_final(&sha);
}

struct hash256 sha256d(const void *data, size_t size)
{
    struct sha256 sha = sha256_init();
    sha256_update(&sha, data, size);
    return sha256d_final(&sha);
}

void sha256d_64(const uint8_t data[64], struct hash256 *out)
{
    uint8_t blocks[128] = {[64] = 0x80, [126] = 0x02}; // 512 bits
    memcpy(blocks, data, 64);
    engine_in_use()->hash_two_blocks(blocks, out);
}

void sha256d_80(const uint8_t data[80], struct hash256 *out)
{
    uint8_t blocks[128] = {[80] = 0x80, [126] = 0x02, [127] = 0x80}; // 640 bits
    memcpy(blocks, data, 80);
    engine_in_use()->hash_two_blocks(blocks, out);
}

static void hash_many(const uint8_t *messages, size_t size, size_t count, struct hash256 *out)
{
    const struct sha256_engine *engine = engine_in_use();
    size_t done = 0;
    if (engine->hash_two_messages != nullptr) {
        for (; count - done >= 2; done += 2)
            engine->hash_two_messages(messages + size * done, size, out + done);
    }
    for (; done < count; done++)
        (size == 64 ? sha256d_64 : sha256d_80)(messages + size * done, &out[done]);
}

void sha256d_64_many(const struct hash256 *pairs, size_t count, struct hash256 *out)
{
    hash_many((const uint8_t *)pairs, 64, count, out);
}

void sha256d_80_many(const uint8_t (*headers)[80], size_t count, struct hash256 *out)
{
    hash_many((const uint8_t *)headers, 80, count, out);
}

struct sha256 sha256_init_tagged(const char *tag)
{
    const struct hash256 tag_hash = sha256_once(tag, strlen(tag));
    const struct hash256 tag_hashes[2] = {tag_hash, tag_hash};
    struct sha256 sha = sha256_init();
    sha256_update(&sha, tag_hashes, sizeof tag_hashes);
    return sha;
}

struct hash256 sha256_tagged(const char *tag, const void *data, size_t size)
{
    struct sha256 sha = sha256_init_tagged(tag);
    sha256_update(&sha, data, size);
    return sha256_final(&sha);
}

const char *sha256_implementation(void)
{
    return engine_in_use()->name;
}

bool sha256_use(const char *implementation)
{
    for (size_t i = 0; i < ENGINE_COUNT; i++) {
        if (strcmp(engines[i]->name, implementation) != 0 || !engine_is_supported(engines[i]))
            continue;
        atomic_store_explicit(choice(), i + 1, memory_order_relaxed);
        return true;
    }
    return false;
}
