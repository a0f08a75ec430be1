// SHA-256 for shoal: double hashes of short messages, tagged hashes and midstates. Uses the
// processor's SHA instructions if available, otherwise OpenSSL's vector code. Thread-safe.
#ifndef SHOAL_NODE_COIN_POW_SHA256_H
#define SHOAL_NODE_COIN_POW_SHA256_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/hash.h"

// The state after a whole number of 64-byte blocks.
struct sha256_midstate {
    uint32_t words[8];
};

// A hash in progress. Copy it to continue from the same state several times; the prefix of a
// coinbase is hashed once this way.
struct sha256 {
    struct sha256_midstate state;
    uint64_t size; // bytes absorbed
    uint8_t block[64];
};

struct sha256 sha256_init(void);
// Continues from the state after `blocks` blocks of 64 bytes.
struct sha256 sha256_init_from_midstate(const struct sha256_midstate *state, uint64_t blocks);
void sha256_update(struct sha256 *sha, const void *data, size_t size);
struct hash256 sha256_final(struct sha256 *sha);
// Applies the second SHA-256 to the digest of the first.
struct hash256 sha256d_final(struct sha256 *sha);

struct hash256 sha256_once(const void *data, size_t size);
struct hash256 sha256d(const void *data, size_t size);
// SHA256d of exactly 64 bytes (a merkle node) and of exactly 80 bytes (a header): the two fast
// paths.
void sha256d_64(const uint8_t data[64], struct hash256 *out);
void sha256d_80(const uint8_t data[80], struct hash256 *out);
// The same for many headers, two in parallel where that is faster.
void sha256d_80_many(const uint8_t (*headers)[80], size_t count, struct hash256 *out);

// Starts H(tag, m) of protocol section 0: absorb m, then sha256_final.
struct sha256 sha256_init_tagged(const char *tag);
struct hash256 sha256_tagged(const char *tag, const void *data, size_t size);

// "sha-ni", "armv8" or "openssl".
const char *sha256_implementation(void);
// Selects an implementation for the whole process, for tests and benchmarks; false if this machine
// does not support it.
bool sha256_use(const char *implementation);

#endif
