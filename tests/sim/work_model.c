#include "tests/sim/work_model.h"

#include <assert.h>
#include <string.h>
#include "node/coin/pow/pow.h"
#include "node/coin/pow/target.h"

#define SHIFT_AT (HEADER_SIZE - 1)

// Only headers with this version are shifted; random bytes keep their hash.
static const uint8_t version[4] = {0x00, 0xe0, 0x51, 0x20};

static uint64_t *checked(void)
{
    static uint64_t count;
    return &count;
}

uint64_t work_model_checked(void)
{
    return *checked();
}

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
void __real_sha256d_80(const uint8_t data[HEADER_SIZE], struct hash256 *out);
void __wrap_sha256d_80(const uint8_t data[HEADER_SIZE], struct hash256 *out);
void __wrap_sha256d_80_many(const uint8_t (*headers)[HEADER_SIZE], size_t count,
                            struct hash256 *out);
void __wrap_pow_hash(struct pow_memory *memory, const uint8_t header[HEADER_SIZE],
                     struct hash256 *out);

void __wrap_sha256d_80(const uint8_t data[HEADER_SIZE], struct hash256 *out)
{
    __real_sha256d_80(data, out);
    if (memcmp(data, version, sizeof version) != 0)
        return;
    struct u256 value = u256_from_bytes_le(out->bytes);
    value = u256_shift_right(&value, data[SHIFT_AT]);
    u256_to_bytes_le(&value, out->bytes);
}

void __wrap_sha256d_80_many(const uint8_t (*headers)[HEADER_SIZE], size_t count,
                            struct hash256 *out)
{
    for (size_t i = 0; i < count; i++)
        __wrap_sha256d_80(headers[i], &out[i]);
}

void __wrap_pow_hash(struct pow_memory *, const uint8_t header[HEADER_SIZE], struct hash256 *out)
{
    ++*checked();
    __wrap_sha256d_80(header, out);
}
// NOLINTEND(bugprone-reserved-identifier)

void work_model_spoil(uint8_t *bytes, size_t size, size_t offset)
{
    size_t first = offset < HEADER_SIZE ? 0 : offset - HEADER_SIZE + 1;
    for (size_t at = first; at + sizeof version <= offset && at + HEADER_SIZE <= size; at++) {
        if (memcmp(bytes + at, version, sizeof version) == 0)
            bytes[at + 1] = 0;
    }
}

void work_model_solve(uint8_t header[HEADER_SIZE], const struct u256 *target,
                      const struct u256 *missed)
{
    assert(missed == nullptr || u256_compare(missed, target) < 0);
    struct hash256 pow;
    memcpy(header, version, sizeof version);
    struct header fields = header_decode(header);
    fields.nonce = (256 - u256_bit_length(target)) << 24;
    do {
        fields.nonce++;
        header_encode(&fields, header);
        pow = header_id(header);
    } while (!target_is_met(&pow, target) || (missed != nullptr && target_is_met(&pow, missed)));
}
