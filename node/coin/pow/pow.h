// The proof-of-work algorithms of all coins.
#ifndef SHOAL_NODE_COIN_POW_POW_H
#define SHOAL_NODE_COIN_POW_POW_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/hash.h"
#include "node/base/encoding/u256.h"

enum pow_kind { POW_SHA256D, POW_SCRYPT };

struct pow_algorithm {
    enum pow_kind kind;
    const char *name; // "sha256d", "scrypt"
    // Run it on a worker thread: a hash takes tens of microseconds instead of hundreds of
    // nanoseconds.
    bool is_slow;
    // Difficulty 1 as miners define it, as a multiple of Bitcoin's 00000000FFFF0000...: 1 for
    // sha256d, 65536 for scrypt.
    uint32_t difficulty_scale;
};

const struct pow_algorithm *pow_algorithm(enum pow_kind kind);

// Working memory for one thread.
struct pow_memory;
struct pow_memory *pow_memory_new(enum pow_kind kind);
void pow_memory_free(struct pow_memory *memory);
// pow(header) of protocol section 0.
void pow_hash(struct pow_memory *memory, const uint8_t header[80], struct hash256 *out);
void pow_hash_many(struct pow_memory *memory, const uint8_t (*headers)[80], size_t count,
                   struct hash256 *out);

#endif
