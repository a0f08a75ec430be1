#include "node/base/encoding/u256.h"

#include <assert.h>
#include <string.h>
#include "node/base/encoding/hex.h"

// The largest power of ten in a limb. Decimal text is written in groups of 19 digits.
#define TEN_TO_19 UINT64_C(10000000000000000000)

// The header has limbs instead, because this type is aligned to 16 bytes on ARM.
typedef unsigned _BitInt(256) wide;

union forms {
    struct u256 value;
    wide number;
    uint8_t bytes[32];
};
static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "each form has the lowest byte first");

static wide number_of(const struct u256 *value)
{
    return (union forms){.value = *value}.number;
}

static struct u256 value_of(wide number)
{
    return (union forms){.number = number}.value;
}

struct u256 u256_from_u64(uint64_t value)
{
    return value_of(value);
}

struct u256 u256_from_u128(u128 value)
{
    return value_of(value);
}

struct u256 u256_from_bytes_le(const uint8_t bytes[32])
{
    struct u256 value;
    memcpy(&value, bytes, sizeof value);
    return value;
}

void u256_to_bytes_le(const struct u256 *value, uint8_t bytes[32])
{
    memcpy(bytes, value, sizeof *value);
}

struct u256 u256_max(void)
{
    return value_of(~(wide)0);
}

int u256_compare(const struct u256 *a, const struct u256 *b)
{
    return number_of(a) < number_of(b) ? -1 : number_of(a) != number_of(b);
}

bool u256_is_zero(const struct u256 *value)
{
    return number_of(value) == 0;
}

unsigned u256_bit_length(const struct u256 *value)
{
    return 256 - (unsigned)__builtin_clzg(number_of(value), 256);
}

struct u256 u256_add(const struct u256 *a, const struct u256 *b)
{
    return value_of(number_of(a) + number_of(b));
}

struct u256 u256_subtract(const struct u256 *a, const struct u256 *b)
{
    return value_of(number_of(a) - number_of(b));
}

struct u256 u256_shift_left(const struct u256 *value, unsigned bits)
{
    return value_of(bits < 256 ? number_of(value) << bits : 0);
}

struct u256 u256_shift_right(const struct u256 *value, unsigned bits)
{
    return value_of(bits < 256 ? number_of(value) >> bits : 0);
}

struct u256 u256_not(const struct u256 *value)
{
    return value_of(~number_of(value));
}

struct u256 u256_multiply_u64(const struct u256 *a, uint64_t b, bool *overflowed)
{
    unsigned _BitInt(320) product = (unsigned _BitInt(320))number_of(a) * b;
    if (overflowed != nullptr)
        *overflowed = product >> 256 != 0;
    return value_of((wide)product);
}

struct u256 u256_divide(const struct u256 *a, const struct u256 *b, struct u256 *remainder)
{
    wide dividend = number_of(a), divisor = number_of(b);
    assert(divisor != 0);
    wide quotient = dividend / divisor;
    if (remainder != nullptr)
        *remainder = value_of(dividend - quotient * divisor);
    return value_of(quotient);
}

struct u256 u256_divide_u64(const struct u256 *a, uint64_t b)
{
    assert(b != 0);
    return value_of(number_of(a) / b);
}

uint64_t u256_low_u64(const struct u256 *value)
{
    return value->limbs[0];
}

double u256_to_double(const struct u256 *value)
{
    return (double)number_of(value);
}

void u256_to_decimal(const struct u256 *value, char out[80])
{
    char *end = out + 79, *at = end; // 2^256 has 78 digits
    wide left_over = number_of(value);
    do {
        uint64_t group = (uint64_t)(left_over % TEN_TO_19);
        left_over /= TEN_TO_19;
        // The most significant group has no leading zeros.
        for (int digits = left_over == 0 ? 1 : 19; digits > 0 || group > 0; digits--, group /= 10)
            *--at = (char)('0' + group % 10);
    } while (left_over != 0);
    *end = '\0';
    memmove(out, at, (size_t)(end - at) + 1);
}

void u256_to_hex(const struct u256 *value, char out[65])
{
    uint8_t bytes[32];
    for (unsigned i = 0; i < 32; i++)
        bytes[31 - i] = (uint8_t)(value->limbs[i / 8] >> (i % 8 * 8));
    hex_encode(bytes, 32, out);
}

bool u256_from_hex(struct u256 *out, const char *hex)
{
    uint8_t bytes[32];
    if (!hex_decode(hex, strlen(hex), bytes, 32))
        return false;
    struct u256 value = {};
    for (unsigned i = 0; i < 32; i++)
        value.limbs[i / 8] |= (uint64_t)bytes[31 - i] << (i % 8 * 8);
    *out = value;
    return true;
}
