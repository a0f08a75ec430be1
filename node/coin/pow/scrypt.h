// scrypt(N=1024, r=1, p=1) with the header as password and salt: Litecoin's proof of work (protocol
// section 0). Hashes several headers at once in SIMD lanes, which is much faster than one after the
// other. The only state is the caller's memory; each thread needs its own.
#ifndef SHOAL_NODE_COIN_POW_SCRYPT_H
#define SHOAL_NODE_COIN_POW_SCRYPT_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/hash.h"

// Working memory for one thread: 128 KB for each lane.
struct scrypt_memory;
struct scrypt_memory *scrypt_memory_new(void);
void scrypt_memory_free(struct scrypt_memory *memory);

void scrypt_1024(struct scrypt_memory *memory, const uint8_t header[80], struct hash256 *out);
// Accepts any count.
void scrypt_1024_many(struct scrypt_memory *memory, const uint8_t (*headers)[80], size_t count,
                      struct hash256 *out);

// Name of the selected implementation ("avx512 x16", "avx2 x8", "sse2 x4", "portable") and its
// number of lanes.
const char *scrypt_implementation(void);
size_t scrypt_lanes(void);
// scrypt_1024_many with a given implementation, for tests and benchmarks; false if this machine
// does not support it.
bool scrypt_1024_many_with(const char *implementation, struct scrypt_memory *memory,
                           const uint8_t (*headers)[80], size_t count, struct hash256 *out);

#endif
