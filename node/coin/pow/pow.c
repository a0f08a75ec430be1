#include "node/coin/pow/pow.h"

#include <stdlib.h>
#include "node/base/memory.h"
#include "node/coin/pow/scrypt.h"
#include "node/coin/pow/sha256.h"

struct pow_memory {
    enum pow_kind kind;
    struct scrypt_memory *scrypt; // nullptr with SHA-256d
};

const struct pow_algorithm *pow_algorithm(enum pow_kind kind)
{
    static const struct pow_algorithm algorithms[] = {
        [POW_SHA256D] = {POW_SHA256D, "sha256d", .is_slow = false, .difficulty_scale = 1},
        [POW_SCRYPT] = {POW_SCRYPT, "scrypt", .is_slow = true, .difficulty_scale = 65536},
    };
    return &algorithms[kind];
}

struct pow_memory *pow_memory_new(enum pow_kind kind)
{
    struct pow_memory *memory = memory_new(1, sizeof *memory);
    memory->kind = kind;
    if (kind == POW_SCRYPT)
        memory->scrypt = scrypt_memory_new();
    return memory;
}

void pow_memory_free(struct pow_memory *memory)
{
    if (memory == nullptr)
        return;
    scrypt_memory_free(memory->scrypt);
    free(memory);
}

void pow_hash(struct pow_memory *memory, const uint8_t header[80], struct hash256 *out)
{
    if (memory->kind == POW_SCRYPT)
        scrypt_1024(memory->scrypt, header, out);
    else
        sha256d_80(header, out);
}

void pow_hash_many(struct pow_memory *memory, const uint8_t (*headers)[80], size_t count,
                   struct hash256 *out)
{
    if (memory->kind == POW_SCRYPT)
        scrypt_1024_many(memory->scrypt, headers, count, out);
    else
        sha256d_80_many(headers, count, out);
}
