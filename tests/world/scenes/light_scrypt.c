// In a world, one SHA-256 of the header stands in for scrypt, which would take most of the time of
// scenes with merged mining. As with scrypt, the proof of work of a header differs from its id.
#include "node/coin/pow/scrypt.h"
#include "node/coin/pow/sha256.h"

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
void __wrap_scrypt_1024(struct scrypt_memory *memory, const uint8_t header[80],
                        struct hash256 *out);
void __wrap_scrypt_1024(struct scrypt_memory *, const uint8_t header[80], struct hash256 *out)
{
    struct sha256 sha = sha256_init();
    sha256_update(&sha, header, 80);
    *out = sha256_final(&sha);
}

void __wrap_scrypt_1024_many(struct scrypt_memory *memory, const uint8_t (*headers)[80],
                             size_t count, struct hash256 *out);
void __wrap_scrypt_1024_many(struct scrypt_memory *memory, const uint8_t (*headers)[80],
                             size_t count, struct hash256 *out)
{
    for (size_t i = 0; i < count; i++)
        __wrap_scrypt_1024(memory, headers[i], &out[i]);
}
// NOLINTEND(bugprone-reserved-identifier)
