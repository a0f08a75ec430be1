#include "node/base/encoding/u256.h"

#include <assert.h>
#include <endian.h>
#include <string.h>
#include "node/base/encoding/hex.h"

// The largest power of ten in a limb. Decimal text is written in groups of 19 digits.
#define TEN_TO_19 UINT64_C(10000000000000000000)

struct u256 u256_from_u64(uint64_t value)
{
    return (struct u256){{value, 0, 0, 0}};
}

struct u256 u256_from_u128(u128 value)
{
    return (struct u256){{(uint64_t)value, (uint64_t)(value >> 64), 0, 0}};
}

static uint64_t limb_at(const uint8_t bytes[32], size_t index)
{
    uint64_t limb;
    memcpy(&limb, bytes + index * sizeof limb, sizeof limb);
    return le64toh(limb);
}

struct u256 u256_from_bytes_le(const uint8_t bytes[32])
{
    return (struct u256){
        {limb_at(bytes, 0), limb_at(bytes, 1), limb_at(bytes, 2), limb_at(bytes, 3)}};
}

void u256_to_bytes_le(const struct u256 *value, uint8_t bytes[32])
{
    for (unsigned i = 0; i < 32; i++)
        bytes[i] = (uint8_t)(value->limbs[i / 8] >> (i % 8 * 8));
}

struct u256 u256_max(void)
{
    return (struct u256){{UINT64_MAX, UINT64_MAX, UINT64_MAX, UINT64_MAX}};
}

int u256_compare(const struct u256 *a, const struct u256 *b)
{
    for (int i = 3; i >= 0; i--) {
        if (a->limbs[i] != b->limbs[i])
            return a->limbs[i] < b->limbs[i] ? -1 : 1;
    }
    return 0;
}

bool u256_is_zero(const struct u256 *value)
{
    return (value->limbs[0] | value->limbs[1] | value->limbs[2] | value->limbs[3]) == 0;
}

// Number of limbs in use: 0 to 4.
static unsigned limbs_used(const struct u256 *value)
{
    unsigned used = 4;
    while (used > 0 && value->limbs[used - 1] == 0)
        used--;
    return used;
}

unsigned u256_bit_length(const struct u256 *value)
{
    unsigned used = limbs_used(value);
    if (used == 0)
        return 0;
    return used * 64 - (unsigned)__builtin_clzll(value->limbs[used - 1]);
}

struct u256 u256_add(const struct u256 *a, const struct u256 *b)
{
    struct u256 sum;
    u128 carry = 0;
    for (int i = 0; i < 4; i++) {
        carry += (u128)a->limbs[i] + b->limbs[i];
        sum.limbs[i] = (uint64_t)carry;
        carry >>= 64;
    }
    return sum;
}

struct u256 u256_subtract(const struct u256 *a, const struct u256 *b)
{
    struct u256 difference;
    uint64_t borrow = 0;
    for (int i = 0; i < 4; i++) {
        u128 limb = (u128)a->limbs[i] - b->limbs[i] - borrow;
        difference.limbs[i] = (uint64_t)limb;
        borrow = (uint64_t)(limb >> 64) & 1;
    }
    return difference;
}

struct u256 u256_shift_left(const struct u256 *value, unsigned bits)
{
    struct u256 result = {{0}};
    if (bits >= 256)
        return result;
    unsigned limbs = bits / 64;
    unsigned left_over = bits % 64;
    for (unsigned i = limbs; i < 4; i++) {
        result.limbs[i] = value->limbs[i - limbs] << left_over;
        if (left_over > 0 && i > limbs)
            result.limbs[i] |= value->limbs[i - limbs - 1] >> (64 - left_over);
    }
    return result;
}

struct u256 u256_shift_right(const struct u256 *value, unsigned bits)
{
    struct u256 result = {{0}};
    if (bits >= 256)
        return result;
    unsigned limbs = bits / 64;
    unsigned left_over = bits % 64;
    for (unsigned i = 0; i + limbs < 4; i++) {
        result.limbs[i] = value->limbs[i + limbs] >> left_over;
        if (left_over > 0 && i + limbs < 3)
            result.limbs[i] |= value->limbs[i + limbs + 1] << (64 - left_over);
    }
    return result;
}

struct u256 u256_not(const struct u256 *value)
{
    struct u256 result;
    for (int i = 0; i < 4; i++)
        result.limbs[i] = ~value->limbs[i];
    return result;
}

struct u256 u256_multiply_u64(const struct u256 *a, uint64_t b, bool *overflowed)
{
    struct u256 product;
    uint64_t carry = 0;
    for (int i = 0; i < 4; i++) {
        u128 limb = (u128)a->limbs[i] * b + carry;
        product.limbs[i] = (uint64_t)limb;
        carry = (uint64_t)(limb >> 64);
    }
    if (overflowed != NULL)
        *overflowed = carry != 0;
    return product;
}

static struct u256 divide_by_limb(const struct u256 *a, uint64_t b, uint64_t *remainder)
{
    struct u256 quotient;
    uint64_t left_over = 0;
    for (int i = 3; i >= 0; i--) {
        u128 part = (u128)left_over << 64 | a->limbs[i];
        quotient.limbs[i] = (uint64_t)(part / b);
        left_over = (uint64_t)(part % b);
    }
    *remainder = left_over;
    return quotient;
}

// Estimates one digit of the quotient from the top limbs: the result is right or one too large
// (Knuth 4.3.1, D3). `top` points to the highest of the three limbs of the dividend that are used.
static uint64_t estimate_digit(const uint64_t *top, uint64_t divisor_high, uint64_t divisor_next)
{
    u128 part = (u128)top[0] << 64 | top[-1];
    // Limited to the largest digit; the remainder shows whether the next limb can still correct it.
    uint64_t digit = top[0] >= divisor_high ? UINT64_MAX : (uint64_t)(part / divisor_high);
    u128 left_over = part - (u128)digit * divisor_high;
    while (left_over >> 64 == 0 && (u128)digit * divisor_next > (left_over << 64 | top[-2])) {
        digit--;
        left_over += divisor_high;
    }
    return digit;
}

// dividend[0..used] -= digit * divisor; true if the result is negative (D4).
static bool subtract_multiple(uint64_t *dividend, const struct u256 *divisor, unsigned used,
                              uint64_t digit)
{
    uint64_t carry = 0;
    uint64_t borrow = 0;
    for (unsigned i = 0; i <= used; i++) {
        u128 product = (i < used ? (u128)digit * divisor->limbs[i] : 0) + carry;
        carry = (uint64_t)(product >> 64);
        u128 limb = (u128)dividend[i] - (uint64_t)product - borrow;
        dividend[i] = (uint64_t)limb;
        borrow = (uint64_t)(limb >> 64) & 1;
    }
    return borrow != 0;
}

// dividend[0..used] += divisor; the final carry cancels the borrow (D6).
static void add_back(uint64_t *dividend, const struct u256 *divisor, unsigned used)
{
    u128 carry = 0;
    for (unsigned i = 0; i <= used; i++) {
        carry += (u128)dividend[i] + (i < used ? divisor->limbs[i] : 0);
        dividend[i] = (uint64_t)carry;
        carry >>= 64;
    }
}

// Knuth's algorithm D with 64-bit digits, for divisors of two or more limbs.
static struct u256 divide_long(const struct u256 *a, const struct u256 *b, struct u256 *remainder)
{
    unsigned used = limbs_used(b);
    unsigned shift = (unsigned)__builtin_clzll(b->limbs[used - 1]);
    // Normalise the divisor: with its top bit set, an estimated digit is at most 2 too large.
    struct u256 divisor = u256_shift_left(b, shift);
    struct u256 low = u256_shift_left(a, shift);
    uint64_t dividend[5] = {low.limbs[0], low.limbs[1], low.limbs[2], low.limbs[3],
                            shift > 0 ? a->limbs[3] >> (64 - shift) : 0};
    struct u256 quotient = {{0}};
    for (unsigned i = 4 - used + 1; i-- > 0;) {
        uint64_t digit =
            estimate_digit(dividend + i + used, divisor.limbs[used - 1], divisor.limbs[used - 2]);
        if (subtract_multiple(dividend + i, &divisor, used, digit)) {
            digit--;
            add_back(dividend + i, &divisor, used);
        }
        quotient.limbs[i] = digit;
    }
    struct u256 left_over = {{dividend[0], dividend[1], dividend[2], dividend[3]}};
    *remainder = u256_shift_right(&left_over, shift);
    return quotient;
}

struct u256 u256_divide(const struct u256 *a, const struct u256 *b, struct u256 *remainder)
{
    assert(!u256_is_zero(b));
    struct u256 left_over = *a;
    struct u256 quotient = {{0}};
    if (limbs_used(b) == 1) {
        uint64_t small;
        quotient = divide_by_limb(a, b->limbs[0], &small);
        left_over = u256_from_u64(small);
    } else if (u256_compare(a, b) >= 0) {
        quotient = divide_long(a, b, &left_over);
    }
    if (remainder != NULL)
        *remainder = left_over;
    return quotient;
}

struct u256 u256_divide_u64(const struct u256 *a, uint64_t b)
{
    assert(b != 0);
    uint64_t remainder;
    return divide_by_limb(a, b, &remainder);
}

uint64_t u256_low_u64(const struct u256 *value)
{
    return value->limbs[0];
}

double u256_to_double(const struct u256 *value)
{
    static const double units[] = {0x1p1, 0x1p65, 0x1p129};
    unsigned used = limbs_used(value);
    if (used <= 1)
        return (double)value->limbs[0];
    // The top 64 bits round like the whole number if the lowest of them also represents all bits
    // below.
    unsigned zeros = (unsigned)__builtin_clzll(value->limbs[used - 1]);
    u128 top = ((u128)value->limbs[used - 1] << 64 | value->limbs[used - 2]) << zeros;
    uint64_t below = (uint64_t)top;
    for (unsigned i = 0; i + 2 < used; i++)
        below |= value->limbs[i];
    double scale = units[used - 2] * (double)(UINT64_C(1) << (63 - zeros));
    return (double)((uint64_t)(top >> 64) | (below != 0)) * scale;
}

void u256_to_decimal(const struct u256 *value, char out[80])
{
    char *end = out + 79, *at = end; // 2^256 has 78 digits
    struct u256 left_over = *value;
    for (bool is_last = false; !is_last;) {
        uint64_t group;
        left_over = divide_by_limb(&left_over, TEN_TO_19, &group);
        is_last = u256_is_zero(&left_over);
        // The most significant group has no leading zeros.
        for (int digits = is_last ? 1 : 19; digits > 0 || group > 0; digits--, group /= 10)
            *--at = (char)('0' + group % 10);
    }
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
    struct u256 value = {{0}};
    for (unsigned i = 0; i < 32; i++)
        value.limbs[i / 8] |= (uint64_t)bytes[31 - i] << (i % 8 * 8);
    *out = value;
    return true;
}
