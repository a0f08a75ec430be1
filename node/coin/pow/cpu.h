// Processor features beyond the instruction set that the program is compiled for, and the engines
// of SHA-256 and scrypt that need them. Each engine has a file of its own because it is compiled
// for its own instruction set. Only sha256.c and scrypt.c call them, after checking cpu_needs.
#ifndef SHOAL_NODE_COIN_POW_CPU_H
#define SHOAL_NODE_COIN_POW_CPU_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/hash.h"

enum cpu_feature {
    CPU_SHA_NI = 1, // implies SSE4.1
    CPU_AVX2 = 2,
    CPU_AVX512F = 4,
    CPU_ARM_SHA2 = 8,
    CPU_AVX512VL = 16,
};

// The features that the operating system supports, too, as a bit set. Later calls return the cached
// result.
unsigned cpu_features(void);

// The compression function of SHA-256.
struct sha256_engine {
    const char *name;
    unsigned cpu_needs; // bit set of enum cpu_feature
    // Absorbs `count` blocks of 64 bytes.
    void (*blocks)(uint32_t state[8], const uint8_t *data, size_t count);
    // SHA-256 of the 32-byte digest in `state`: the second half of SHA256d.
    void (*hash_digest)(const uint32_t state[8], struct hash256 *out);
    // SHA256d of a message that has two blocks with its padding.
    void (*hash_two_blocks)(const uint8_t blocks[128], struct hash256 *out);
    // SHA256d of two adjacent messages of 64 or 80 bytes each, in parallel. `out` may overlap them.
    // nullptr if that is not faster than one after the other.
    void (*hash_two_messages)(const uint8_t *messages, size_t size, struct hash256 out[2]);
};

extern const struct sha256_engine sha256_engine_openssl; // for every processor
extern const struct sha256_engine sha256_engine_sha_ni;  // x86-64 only
extern const struct sha256_engine sha256_engine_armv8;   // 64-bit ARM only

// sha256d_64 of `count` pairs, two in parallel where that is faster. `out` may overlap `pairs` if
// it does not begin behind them.
void sha256d_64_many(const struct hash256 *pairs, size_t count, struct hash256 *out);

// Initial state and round constants: fractional parts of the square and cube roots of the first
// primes.
extern const uint32_t sha256_initial[8];
extern const uint32_t sha256_constants[64];

// scryptROMix (RFC 7914, section 5) for N=1024, r=1: the expensive part of scrypt.
enum {
    SCRYPT_BLOCK_SIZE = 128,
    SCRYPT_TABLE_ENTRIES = 1024,
    SCRYPT_LANES_MAX = 16,
    SCRYPT_ALIGNMENT = 64,
};

struct scrypt_engine {
    const char *name;
    unsigned cpu_needs; // bit set of enum cpu_feature
    size_t lanes;       // blocks mixed in parallel, at most SCRYPT_LANES_MAX
    // Mixes `lanes` blocks in place. `table` is working memory of SCRYPT_TABLE_ENTRIES blocks per
    // lane. Both are aligned to SCRYPT_ALIGNMENT.
    void (*mix)(uint8_t (*blocks)[SCRYPT_BLOCK_SIZE], uint8_t *table);
};

extern const struct scrypt_engine scrypt_engine_portable; // one lane
// x86-64 only:
extern const struct scrypt_engine scrypt_engine_sse2;
extern const struct scrypt_engine scrypt_engine_avx2;
extern const struct scrypt_engine scrypt_engine_avx512;
// 64-bit ARM only:
extern const struct scrypt_engine scrypt_engine_neon;

#endif
