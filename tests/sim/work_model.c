#include "tests/sim/work_model.h"

#include <assert.h>
#include <string.h>
#include "node/coin/pow/target.h"

#define SHIFT_AT (HEADER_SIZE - 1)

// Only headers with this version are shifted; random bytes keep their hash.
static const uint8_t version[4] = {0x00, 0xe0, 0x51, 0x20};

// The linker sets these names. NOLINTBEGIN(bugprone-reserved-identifier)
void __real_sha256d_80(const uint8_t data[HEADER_SIZE], struct hash256 *out);
void __wrap_sha256d_80(const uint8_t data[HEADER_SIZE], struct hash256 *out);
void __wrap_sha256d_80_many(const uint8_t (*headers)[HEADER_SIZE], size_t count,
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
// NOLINTEND(bugprone-reserved-identifier)

void work_model_solve(uint8_t header[HEADER_SIZE], const struct u256 *target,
                      const struct u256 *missed)
{
    assert(missed == NULL || u256_compare(missed, target) < 0);
    struct header fields;
    struct hash256 pow;
    memcpy(header, version, sizeof version);
    header_decode(header, &fields);
    fields.nonce = (256 - u256_bit_length(target)) << 24;
    do {
        fields.nonce++;
        header_encode(&fields, header);
        header_id(header, &pow);
    } while (!target_is_met(&pow, target) || (missed != NULL && target_is_met(&pow, missed)));
}
