#include "node/base/encoding/u256.h"

#include <string.h>
#include "tests/support/seeded.h"
#include "tests/support/u256_decimal.h"
#include "tests/support/unit.h"
#include "tests/unit/node/base/encoding/u256_vectors.h"

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

static u128 low_u128(const struct u256 *value)
{
    return (u128)value->limbs[1] << 64 | value->limbs[0];
}

static struct u256 from_hex(const char *hex)
{
    struct u256 value;
    assert_true(u256_from_hex(&value, hex));
    return value;
}

static void assert_hex(const struct u256 *value, const char *hex)
{
    char text[65];
    u256_to_hex(value, text);
    assert_string_equal(text, hex);
}

static void assert_same(const struct u256 *a, const struct u256 *b)
{
    assert_memory_equal(a->limbs, b->limbs, sizeof a->limbs);
}

// Limbs of zeros, of ones and with single bits, which are likely to reveal errors in carries.
static struct u256 awkward(uint64_t *seed)
{
    struct u256 value;
    for (int i = 0; i < 4; i++) {
        uint64_t any = seeded_next(seed);
        uint64_t kinds[] = {
            0,  1, UINT64_MAX, UINT64_MAX - 1, UINT64_C(1) << 63, any & 0xff, any, any >> any % 64,
            any};
        value.limbs[i] = kinds[seeded_next(seed) % COUNT_OF(kinds)];
    }
    return value;
}

static u128 random_u128(uint64_t *seed)
{
    u128 value = (u128)seeded_next(seed) << 64 | seeded_next(seed);
    return value >> seeded_next(seed) % 128;
}

UNIT_TEST(sums_and_differences_agree_with_the_compilers_128_bits)
{
    uint64_t seed = 1;
    for (int i = 0; i < 20000; i++) {
        u128 x = random_u128(&seed);
        u128 y = random_u128(&seed);
        struct u256 a = u256_from_u128(x);
        struct u256 b = u256_from_u128(y);
        struct u256 sum = u256_add(&a, &b);
        assert_true(low_u128(&sum) == (u128)(x + y));
        assert_int_equal(sum.limbs[2], x + y < x); // the carry out of 128 bits
        assert_int_equal(sum.limbs[3], 0);
        struct u256 difference = u256_subtract(&a, &b);
        assert_true(low_u128(&difference) == (u128)(x - y));
        assert_true(difference.limbs[3] == (x < y ? UINT64_MAX : 0)); // borrows run to the top
        assert_int_equal(u256_compare(&a, &b), x < y ? -1 : x > y);
    }
}

UNIT_TEST(products_and_quotients_agree_with_the_compilers_128_bits)
{
    uint64_t seed = 2;
    for (int i = 0; i < 20000; i++) {
        u128 x = random_u128(&seed);
        u128 y = random_u128(&seed) | 1;
        struct u256 a = u256_from_u128(x);
        struct u256 b = u256_from_u128(y);
        struct u256 left_over;
        struct u256 quotient = u256_divide(&a, &b, &left_over);
        assert_true(low_u128(&quotient) == x / y && low_u128(&left_over) == x % y);
        assert_true(
            (quotient.limbs[2] | quotient.limbs[3] | left_over.limbs[2] | left_over.limbs[3]) == 0);
        uint64_t small = (uint64_t)y;
        quotient = u256_divide_u64(&a, small);
        assert_true(low_u128(&quotient) == x / small);
        bool overflowed;
        struct u256 product = u256_multiply_u64(&a, small, &overflowed);
        assert_true(low_u128(&product) == (u128)(x * small));
        assert_false(overflowed); // 128 by 64 bits always fit
    }
}

UNIT_TEST(divisions_agree_with_vectors)
{
    for (size_t i = 0; i < COUNT_OF(division_vectors); i++) {
        const struct division_vector *vector = &division_vectors[i];
        struct u256 a = from_hex(vector->a);
        struct u256 b = from_hex(vector->b);
        struct u256 remainder;
        struct u256 quotient = u256_divide(&a, &b, &remainder);
        assert_hex(&quotient, vector->quotient);
        assert_hex(&remainder, vector->remainder);
        quotient = u256_divide(&a, &b, nullptr);
        assert_hex(&quotient, vector->quotient);
        if (u256_bit_length(&b) <= 64) {
            quotient = u256_divide_u64(&a, u256_low_u64(&b));
            assert_hex(&quotient, vector->quotient);
        }
    }
}

// Division by definition, one bit at a time, independent of the tested code.
static struct u256 divide_by_bits(const struct u256 *a, const struct u256 *b,
                                  struct u256 *remainder)
{
    struct u256 quotient = {};
    struct u256 left_over = {};
    for (unsigned i = 256; i-- > 0;) {
        bool carry = left_over.limbs[3] >> 63;
        left_over = u256_shift_left(&left_over, 1);
        left_over.limbs[0] |= a->limbs[i / 64] >> (i % 64) & 1;
        if (carry || u256_compare(&left_over, b) >= 0) {
            left_over = u256_subtract(&left_over, b);
            quotient.limbs[i / 64] |= UINT64_C(1) << (i % 64);
        }
    }
    *remainder = left_over;
    return quotient;
}

UNIT_TEST(divisions_agree_with_division_bit_by_bit)
{
    uint64_t seed = 3;
    for (int i = 0; i < 20000; i++) {
        struct u256 a = awkward(&seed);
        struct u256 b = awkward(&seed);
        b = u256_shift_right(&b, (unsigned)(seeded_next(&seed) % 4 * 64));
        if (u256_is_zero(&b))
            continue;
        struct u256 left_over;
        struct u256 expected_rest;
        struct u256 quotient = u256_divide(&a, &b, &left_over);
        struct u256 expected = divide_by_bits(&a, &b, &expected_rest);
        assert_same(&quotient, &expected);
        assert_same(&left_over, &expected_rest);
    }
}

UNIT_TEST(products_and_their_overflow_agree_with_vectors)
{
    for (size_t i = 0; i < COUNT_OF(product_vectors); i++) {
        const struct product_vector *vector = &product_vectors[i];
        struct u256 a = from_hex(vector->a);
        struct u256 b = from_hex(vector->b);
        bool overflowed;
        struct u256 product = u256_multiply_u64(&a, u256_low_u64(&b), &overflowed);
        assert_hex(&product, vector->low);
        assert_int_equal(overflowed, vector->overflowed);
    }
}

UNIT_TEST(decimal_text_and_doubles_agree_with_vectors)
{
    for (size_t i = 0; i < COUNT_OF(decimal_vectors); i++) {
        const struct decimal_vector *vector = &decimal_vectors[i];
        struct u256 value = from_hex(vector->hex);
        char text[80];
        u256_to_decimal(&value, text);
        assert_string_equal(text, vector->decimal);
        struct u256 again;
        assert_true(u256_from_decimal(&again, vector->decimal));
        assert_same(&again, &value);
        double number = u256_to_double(&value);
        assert_memory_equal(&number, &vector->number, sizeof number);
    }
}

UNIT_TEST(decimal_text_out_of_range_or_shape_is_refused)
{
    static const char *const wrong[] = {
        "",
        "-1",
        "+1",
        " 1",
        "1 ",
        "00",
        "01",
        "1a",
        "0x1",
        "1.0",
        // 2^256, a much larger number, and one with one digit more than 2^256
        "115792089237316195423570985008687907853269984665640564039457584007913129639936",
        "999999999999999999999999999999999999999999999999999999999999999999999999999999",
        "1000000000000000000000000000000000000000000000000000000000000000000000000000000",
    };
    struct u256 value = u256_from_u64(7);
    for (size_t i = 0; i < COUNT_OF(wrong); i++)
        assert_false(u256_from_decimal(&value, wrong[i]));
    struct u256 seven = u256_from_u64(7);
    assert_same(&value, &seven);
}

UNIT_TEST(hex_text_has_exactly_64_digits)
{
    char text[67];
    memset(text, 'f', sizeof text);
    text[66] = '\0';
    struct u256 value;
    assert_false(u256_from_hex(&value, text));
    text[65] = '\0';
    assert_false(u256_from_hex(&value, text));
    text[63] = '\0';
    assert_false(u256_from_hex(&value, text));
    text[63] = 'g';
    text[64] = '\0';
    assert_false(u256_from_hex(&value, text));
    text[63] = 'E';
    assert_true(u256_from_hex(&value, text));
    assert_true(value.limbs[0] == UINT64_MAX - 1 && value.limbs[3] == UINT64_MAX);
}

UNIT_TEST(shifts_by_any_count_move_each_bit_to_its_place)
{
    uint64_t seed = 4;
    for (unsigned bits = 0; bits < 260; bits++) {
        struct u256 value = awkward(&seed);
        struct u256 left = u256_shift_left(&value, bits);
        struct u256 right = u256_shift_right(&value, bits);
        for (unsigned i = 0; i < 256; i++) {
            uint64_t below = i >= bits ? value.limbs[(i - bits) / 64] >> ((i - bits) % 64) & 1 : 0;
            uint64_t above =
                i + bits < 256 ? value.limbs[(i + bits) / 64] >> ((i + bits) % 64) & 1 : 0;
            assert_int_equal(left.limbs[i / 64] >> (i % 64) & 1, below);
            assert_int_equal(right.limbs[i / 64] >> (i % 64) & 1, above);
        }
    }
    struct u256 all = u256_max();
    all = u256_shift_left(&all, UINT32_MAX);
    assert_true(u256_is_zero(&all));
}

UNIT_TEST(bit_length_counts_up_to_the_highest_bit)
{
    struct u256 value = {};
    assert_int_equal(u256_bit_length(&value), 0);
    for (unsigned i = 0; i < 256; i++) {
        value = u256_from_u64(1);
        value = u256_shift_left(&value, i);
        assert_int_equal(u256_bit_length(&value), i + 1);
        struct u256 one = u256_from_u64(1);
        value = u256_subtract(&value, &one);
        assert_int_equal(u256_bit_length(&value), i);
    }
}

UNIT_TEST(bytes_are_little_endian)
{
    uint8_t bytes[32];
    for (unsigned i = 0; i < 32; i++)
        bytes[i] = (uint8_t)(i + 1);
    struct u256 value = u256_from_bytes_le(bytes);
    assert_hex(&value, "201f1e1d1c1b1a191817161514131211100f0e0d0c0b0a090807060504030201");
    uint8_t again[32];
    u256_to_bytes_le(&value, again);
    assert_memory_equal(again, bytes, 32);
}

UNIT_TEST(numbers_wrap_around_at_both_ends)
{
    struct u256 zero = {};
    struct u256 one = u256_from_u64(1);
    struct u256 max = u256_max();
    struct u256 result = u256_add(&max, &one);
    assert_same(&result, &zero);
    result = u256_subtract(&zero, &one);
    assert_same(&result, &max);
    result = u256_not(&zero);
    assert_same(&result, &max);
    uint64_t seed = 5;
    for (int i = 0; i < 1000; i++) {
        struct u256 a = awkward(&seed);
        struct u256 b = awkward(&seed);
        result = u256_add(&a, &b);
        result = u256_subtract(&result, &b);
        assert_same(&result, &a);
        result = u256_not(&a); // -a - 1
        result = u256_add(&result, &a);
        assert_same(&result, &max);
    }
}

UNIT_TEST(double_is_rounded_up_by_any_bit_below_a_tie)
{
    const struct u256 one = u256_from_u64(1), halfway = u256_from_u64((UINT64_C(1) << 53) + 1);
    double unit = 1;
    for (unsigned shift = 0; shift <= 256 - 54; shift++) {
        const struct u256 tie = u256_shift_left(&halfway, shift);
        assert_true(u256_to_double(&tie) == 0x1p53 * unit);
        for (unsigned place = 0; place < shift; place++) {
            const struct u256 bit = u256_shift_left(&one, place), above = u256_add(&tie, &bit);
            assert_true(u256_to_double(&above) == (0x1p53 + 2) * unit);
        }
        unit *= 2;
    }
}
