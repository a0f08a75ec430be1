#include "node/coin/pow/scrypt.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/cpu.h"
#include "node/coin/pow/sha256.h"

enum { HEADER_SIZE = 80 };

// In order of preference; the last one runs on every processor.
static const struct scrypt_engine *const engines[] = {
#ifdef __x86_64__
    &scrypt_engine_avx512,
    &scrypt_engine_avx2,
    &scrypt_engine_sse2,
#elif defined __aarch64__
    &scrypt_engine_neon,
#endif
    &scrypt_engine_portable,
};

enum { ENGINE_COUNT = sizeof engines / sizeof engines[0] };

// The table and the blocks being mixed are one allocation.
struct scrypt_memory {
    uint8_t blocks[SCRYPT_LANES_MAX][SCRYPT_BLOCK_SIZE];
    uint8_t table[];
};

// HMAC-SHA256 (RFC 2104) for one key: both hash states after the key's block.
struct hmac {
    struct sha256 inner;
    struct sha256 outer;
};

static bool engine_is_supported(const struct scrypt_engine *engine)
{
    return (engine->cpu_needs & ~cpu_features()) == 0;
}

static const struct scrypt_engine *engine_in_use(void)
{
    size_t i = 0;
    while (i + 1 < ENGINE_COUNT && !engine_is_supported(engines[i]))
        i++;
    return engines[i];
}

struct scrypt_memory *scrypt_memory_new(void)
{
    // The selected engine has the most lanes of all that run on this processor.
    size_t table_size = scrypt_lanes() * SCRYPT_TABLE_ENTRIES * SCRYPT_BLOCK_SIZE;
    void *memory = aligned_alloc(SCRYPT_ALIGNMENT, sizeof(struct scrypt_memory) + table_size);
    // A lack of memory is fatal, as in node/base/memory.h, whose allocations are not aligned enough
    // for this use.
    assert(memory != nullptr);
    return memory;
}

void scrypt_memory_free(struct scrypt_memory *memory)
{
    free(memory);
}

// The key is SHA256(header), because a header is longer than a block.
static void hmac_init(struct hmac *hmac, const uint8_t header[HEADER_SIZE])
{
    struct hash256 key = sha256_once(header, HEADER_SIZE);
    uint8_t inner_pad[64], outer_pad[64];
    memset(inner_pad, 0x36, sizeof inner_pad);
    memset(outer_pad, 0x5c, sizeof outer_pad);
    for (size_t i = 0; i < sizeof key.bytes; i++) {
        inner_pad[i] ^= key.bytes[i];
        outer_pad[i] ^= key.bytes[i];
    }
    hmac->inner = sha256_init();
    sha256_update(&hmac->inner, inner_pad, sizeof inner_pad);
    hmac->outer = sha256_init();
    sha256_update(&hmac->outer, outer_pad, sizeof outer_pad);
}

// Block `index` (from 1) of PBKDF2 with one iteration (RFC 8018): the HMAC of salt and index.
// `salted` has absorbed the salt.
static void pbkdf2_block(const struct hmac *salted, uint8_t index, uint8_t out[32])
{
    struct sha256 inner = salted->inner, outer = salted->outer;
    sha256_update(&inner, (const uint8_t[4]){0, 0, 0, index}, 4);
    struct hash256 hash = sha256_final(&inner);
    sha256_update(&outer, hash.bytes, sizeof hash.bytes);
    hash = sha256_final(&outer);
    memcpy(out, hash.bytes, sizeof hash.bytes);
}

// Hashes up to engine->lanes consecutive headers. Unused lanes are computed and ignored.
static void hash_lanes(const struct scrypt_engine *engine, struct scrypt_memory *memory,
                       const uint8_t *headers, size_t count, struct hash256 *out)
{
    struct hmac keys[SCRYPT_LANES_MAX];
    memset(memory->blocks, 0, engine->lanes * SCRYPT_BLOCK_SIZE);
    for (size_t i = 0; i < count; i++) {
        const uint8_t *header = headers + i * HEADER_SIZE;
        hmac_init(&keys[i], header);
        struct hmac salted = keys[i];
        sha256_update(&salted.inner, header, HEADER_SIZE);
        for (size_t k = 0; k < SCRYPT_BLOCK_SIZE / 32; k++)
            pbkdf2_block(&salted, (uint8_t)(k + 1), memory->blocks[i] + 32 * k);
    }
    engine->mix(memory->blocks, memory->table);
    for (size_t i = 0; i < count; i++) {
        sha256_update(&keys[i].inner, memory->blocks[i], SCRYPT_BLOCK_SIZE);
        pbkdf2_block(&keys[i], 1, out[i].bytes);
    }
}

static void hash_all(const struct scrypt_engine *engine, struct scrypt_memory *memory,
                     const uint8_t *headers, size_t count, struct hash256 *out)
{
    for (size_t done = 0; done < count; done += engine->lanes) {
        size_t left = count - done;
        size_t taken = left < engine->lanes ? left : engine->lanes;
        hash_lanes(engine, memory, headers + done * HEADER_SIZE, taken, out + done);
    }
}

void scrypt_1024(struct scrypt_memory *memory, const uint8_t header[80], struct hash256 *out)
{
    hash_lanes(&scrypt_engine_portable, memory, header, 1, out);
}

void scrypt_1024_many(struct scrypt_memory *memory, const uint8_t (*headers)[80], size_t count,
                      struct hash256 *out)
{
    const struct scrypt_engine *engine = engine_in_use();
    // A single remaining header is faster with the portable engine than in one lane of a vector;
    // two are not.
    size_t alone = count % engine->lanes == 1;
    hash_all(engine, memory, headers[0], count - alone, out);
    if (alone)
        scrypt_1024(memory, headers[count - 1], &out[count - 1]);
}

const char *scrypt_implementation(void)
{
    return engine_in_use()->name;
}

size_t scrypt_lanes(void)
{
    return engine_in_use()->lanes;
}

bool scrypt_1024_many_with(const char *implementation, struct scrypt_memory *memory,
                           const uint8_t (*headers)[80], size_t count, struct hash256 *out)
{
    for (size_t i = 0; i < ENGINE_COUNT; i++) {
        if (strcmp(engines[i]->name, implementation) != 0 || !engine_is_supported(engines[i]))
            continue;
        hash_all(engines[i], memory, headers[0], count, out);
        return true;
    }
    return false;
}
