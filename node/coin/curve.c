#include "node/coin/curve.h"

#include <secp256k1_ecdh.h>
#include <secp256k1_schnorrsig.h>
#include <sodium.h>
#include <string.h>
#include "node/base/encoding/u256.h"
#include "node/coin/pow/sha256.h"

static int copy_x(unsigned char *output, const unsigned char *x, const unsigned char *, void *)
{
    memcpy(output, x, 32);
    return 1;
}

bool curve_shared(const uint8_t secret[CURVE_SECRET_SIZE], const struct curve_x *peer,
                  struct curve_x *shared)
{
    // Either of the two points with this x gives the same result.
    uint8_t compressed[33] = {2};
    secp256k1_pubkey point;
    memcpy(compressed + 1, peer->bytes, sizeof peer->bytes);
    return secp256k1_ec_pubkey_parse(secp256k1_context_static, &point, compressed, 33) == 1 &&
           secp256k1_ecdh(secp256k1_context_static, shared->bytes, &point, secret, copy_x,
                          nullptr) == 1;
}

bool curve_public(const uint8_t secret[CURVE_SECRET_SIZE], struct curve_x *x)
{
    // The generator. secp256k1_ec_pubkey_create is no faster: it needs a context with tables.
    static const struct curve_x generator = {{0x79, 0xbe, 0x66, 0x7e, 0xf9, 0xdc, 0xbb, 0xac,
                                              0x55, 0xa0, 0x62, 0x95, 0xce, 0x87, 0x0b, 0x07,
                                              0x02, 0x9b, 0xfc, 0xdb, 0x2d, 0xce, 0x28, 0xd9,
                                              0x59, 0xf2, 0x81, 0x5b, 0x16, 0xf8, 0x17, 0x98}};
    return curve_shared(secret, &generator, x);
}

bool curve_sign(const uint8_t secret[CURVE_SECRET_SIZE], const struct hash256 *message,
                const uint8_t random[32], uint8_t signature[CURVE_SIGNATURE_SIZE])
{
    secp256k1_keypair pair;
    secp256k1_context *context = secp256k1_context_create(SECP256K1_CONTEXT_NONE);
    bool is_signed =
        secp256k1_context_randomize(context, random) == 1 &&
        secp256k1_keypair_create(context, &pair, secret) == 1 &&
        secp256k1_schnorrsig_sign32(context, signature, message->bytes, &pair, random) == 1;
    sodium_memzero(&pair, sizeof pair);
    secp256k1_context_destroy(context);
    return is_signed;
}

bool curve_verify(const struct curve_x *key, const struct hash256 *message,
                  const uint8_t signature[CURVE_SIGNATURE_SIZE])
{
    secp256k1_xonly_pubkey parsed;
    return secp256k1_xonly_pubkey_parse(secp256k1_context_static, &parsed, key->bytes) == 1 &&
           secp256k1_schnorrsig_verify(secp256k1_context_static, signature, message->bytes, 32,
                                       &parsed) == 1;
}

// Arithmetic modulo p = 2^256 - 2^32 - 977, the field of the curve.
//
// Its time depends on the values: use it for public keys, never for secrets. Arguments and results
// are below p. They are passed by value, so that calls can be nested.

#define FOLD UINT64_C(0x1000003d1) // 2^256 mod p

static const struct u256 prime = {
    {UINT64_C(0xfffffffefffffc2f), UINT64_MAX, UINT64_MAX, UINT64_MAX}};

static struct u256 reduce_once(struct u256 value)
{
    bool is_below = (value.limbs[3] & value.limbs[2] & value.limbs[1]) != UINT64_MAX ||
                    value.limbs[0] < prime.limbs[0];
    return is_below ? value : (struct u256){{value.limbs[0] - prime.limbs[0]}};
}

// Big-endian, as in public keys. Values from p on are reduced.
static struct u256 field_from_bytes(const uint8_t bytes[32])
{
    uint8_t reversed[32];
    for (size_t i = 0; i < 32; i++)
        reversed[i] = bytes[31 - i];
    return reduce_once(u256_from_bytes_le(reversed));
}

static void field_to_bytes(struct u256 value, uint8_t bytes[32])
{
    uint8_t reversed[32];
    u256_to_bytes_le(&value, reversed);
    for (size_t i = 0; i < 32; i++)
        bytes[i] = reversed[31 - i];
}

static struct u256 field_negate(struct u256 a)
{
    return u256_is_zero(&a) ? a : u256_subtract(&prime, &a);
}

static struct u256 field_subtract(struct u256 a, struct u256 b)
{
    struct u256 difference = u256_subtract(&a, &b);
    return u256_compare(&a, &b) >= 0 ? difference : u256_add(&difference, &prime);
}

static struct u256 field_add(struct u256 a, struct u256 b)
{
    return field_subtract(a, field_negate(b));
}

// A number of five limbs. Products are passed by value and have no arrays, so that they stay in
// registers also in a build with sanitizers.
struct wide {
    uint64_t l0, l1, l2, l3, l4;
};

// a * factor, plus the four high limbs of `carried`.
static inline struct wide multiply_add(struct u256 a, uint64_t factor, struct wide carried)
{
    u128 s0 = (u128)a.limbs[0] * factor + carried.l1;
    u128 s1 = (u128)a.limbs[1] * factor + carried.l2 + (uint64_t)(s0 >> 64);
    u128 s2 = (u128)a.limbs[2] * factor + carried.l3 + (uint64_t)(s1 >> 64);
    u128 s3 = (u128)a.limbs[3] * factor + carried.l4 + (uint64_t)(s2 >> 64);
    return (struct wide){(uint64_t)s0, (uint64_t)s1, (uint64_t)s2, (uint64_t)s3,
                         (uint64_t)(s3 >> 64)};
}

// The same number modulo p, with a fifth limb of at most 1: each unit of that limb counts FOLD.
static inline struct wide fold(struct wide x)
{
    return multiply_add((struct u256){{x.l4}}, FOLD, (struct wide){0, x.l0, x.l1, x.l2, x.l3});
}

static struct u256 field_multiply(struct u256 a, struct u256 b)
{
    struct wide row0 = multiply_add(a, b.limbs[0], (struct wide){});
    struct wide row1 = multiply_add(a, b.limbs[1], row0);
    struct wide row2 = multiply_add(a, b.limbs[2], row1);
    struct wide row3 = multiply_add(a, b.limbs[3], row2);
    // Each unit of the product's high half counts FOLD.
    struct wide x = fold(multiply_add((struct u256){{row3.l1, row3.l2, row3.l3, row3.l4}}, FOLD,
                                      (struct wide){0, row0.l0, row1.l0, row2.l0, row3.l0}));
    if (x.l4 != 0)
        x = fold(x);
    return reduce_once((struct u256){{x.l0, x.l1, x.l2, x.l3}});
}

// Takes four bits of the exponent at a time.
static struct u256 power(struct u256 a, struct u256 exponent)
{
    struct u256 powers[16] = {{{1}}, a};
    for (size_t i = 2; i < 16; i++)
        powers[i] = field_multiply(powers[i - 1], a);
    struct u256 result = {{1}};
    for (size_t bit = 256; bit > 0; bit -= 4) {
        for (size_t i = 0; i < 4 && bit < 256; i++)
            result = field_multiply(result, result);
        size_t digit = exponent.limbs[(bit - 4) / 64] >> ((bit - 4) % 64) & 15;
        result = field_multiply(result, powers[digit]);
    }
    return result;
}

static struct u256 field_half(struct u256 a)
{
    static const struct u256 half = {
        {UINT64_C(0xffffffff7ffffe18), UINT64_MAX, UINT64_MAX, UINT64_MAX >> 1}}; // (p + 1) / 2
    struct u256 shifted = u256_shift_right(&a, 1);
    return a.limbs[0] % 2 == 0 ? shifted : u256_add(&shifted, &half);
}

// The inverse of 0 is 0.
static struct u256 field_invert(struct u256 a)
{
    return power(a, u256_subtract(&prime, &(struct u256){{2}}));
}

// Returns false if `a` is not a square. Otherwise *root is a^((p+1)/4), one of the two roots.
static bool field_root(struct u256 a, struct u256 *root)
{
    struct u256 exponent = u256_shift_right(&prime, 2); // (p + 1) / 4 - 1, as p mod 4 is 3
    exponent = u256_add(&exponent, &(struct u256){{1}});
    *root = power(a, exponent);
    struct u256 square = field_multiply(*root, *root);
    return u256_compare(&square, &a) == 0;
}

static const struct u256 one = {{1}};
static const struct u256 root_of_minus_3 = {
    {UINT64_C(0x7d8d27ae1cd5f852), UINT64_C(0xc61f6d15da14ecd4), UINT64_C(0x233770c2a797962c),
     UINT64_C(0x0a2d2ba93507f1df)}};

static struct u256 square(struct u256 a)
{
    return field_multiply(a, a);
}

// x^3 + 7, the square of y for a point on the curve.
static struct u256 curve_at(struct u256 x)
{
    return field_add(field_multiply(square(x), x), (struct u256){{7}});
}

static bool is_on_curve(struct u256 x)
{
    struct u256 y;
    return field_root(curve_at(x), &y);
}

// XSwiftEC of BIP 324. With c = root_of_minus_3, g = u^3 + 7, s = g + t^2 and d = 2tcu, its
// fractions are Y = s / d and X / Y = cu(g - t^2) / s, which need a single inversion: 1 / ds.
static struct u256 decode(struct u256 u, struct u256 t)
{
    struct u256 g = curve_at(u);
    struct u256 t_squared = square(t);
    struct u256 s = field_add(g, t_squared);
    struct u256 cu = field_multiply(root_of_minus_3, u);
    struct u256 d = field_multiply(field_add(t, t), cu);
    struct u256 inverse = field_invert(field_multiply(d, s));

    struct u256 y = field_multiply(square(s), inverse);
    struct u256 x = field_add(u, square(field_add(y, y)));
    if (is_on_curve(x))
        return x;
    struct u256 ratio = field_multiply(cu, field_subtract(g, t_squared));
    ratio = field_multiply(ratio, field_multiply(d, inverse));
    x = field_half(field_subtract(ratio, u));
    // If the first x is not on the curve, exactly one of the other two is.
    return is_on_curve(x) ? x : field_half(field_negate(field_add(ratio, u)));
}

void ellswift_decode(const struct ellswift *encoded, struct curve_x *x)
{
    struct u256 u = field_from_bytes(encoded->bytes);
    struct u256 t = field_from_bytes(encoded->bytes + 32);
    u = u256_is_zero(&u) ? one : u;
    t = u256_is_zero(&t) ? one : t;
    struct u256 s = field_add(curve_at(u), square(t));
    if (u256_is_zero(&s))
        t = field_add(t, t);
    field_to_bytes(decode(u, t), x->bytes);
}

// The values v and s of XSwiftEC_inv for cases 2, 3, 6 and 7. Cases 3 and 7 (is_odd) fail if the
// root r is 0.
static bool find_by_root(struct u256 x, struct u256 u, bool is_odd, struct u256 *v, struct u256 *s)
{
    struct u256 r;
    *s = field_subtract(x, u);
    struct u256 g = curve_at(u);
    g = field_add(g, g);
    struct u256 sum = field_multiply(field_add(field_add(*s, *s), *s), square(u));
    sum = field_add(field_add(g, g), sum);
    if (u256_is_zero(s) || !field_root(field_negate(field_multiply(*s, sum)), &r) ||
        (is_odd && u256_is_zero(&r)))
        return false;
    *v = field_half(field_subtract(field_multiply(r, field_invert(*s)), u));
    return true;
}

// Computes v and s for cases 0, 1, 4 and 5.
static bool find_directly(struct u256 x, struct u256 u, struct u256 *v, struct u256 *s)
{
    struct u256 sum = field_add(u, x);
    if (is_on_curve(field_negate(sum)))
        return false;
    *v = x;
    sum = field_subtract(square(sum), field_multiply(u, x));
    *s = field_negate(field_multiply(curve_at(u), field_invert(sum)));
    return true;
}

// XSwiftEC_inv of BIP 324: one of up to eight t that decode to x together with u. `choice` has the
// bits of its `case`. About every fourth attempt succeeds.
static bool invert(struct u256 x, struct u256 u, unsigned choice, struct u256 *t)
{
    struct u256 v;
    struct u256 s;
    struct u256 w;
    bool is_odd = (choice & 1) != 0;
    bool is_found =
        (choice & 2) != 0 ? find_by_root(x, u, is_odd, &v, &s) : find_directly(x, u, &v, &s);
    if (!is_found || !field_root(s, &w))
        return false;
    struct u256 c = is_odd ? root_of_minus_3 : field_negate(root_of_minus_3);
    struct u256 factor = field_half(field_multiply(u, field_add(one, c)));
    *t = field_multiply(w, field_add(factor, v));
    if (is_odd == ((choice & 4) != 0))
        *t = field_negate(*t);
    return true;
}

void ellswift_encode(const struct curve_x *x, const struct env *env, struct ellswift *out)
{
    struct u256 t;
    uint8_t choice;
    do {
        env_random_bytes(env, out->bytes, 32);
        env_random_bytes(env, &choice, 1);
    } while (!invert(field_from_bytes(x->bytes), field_from_bytes(out->bytes), choice & 7, &t));
    field_to_bytes(t, out->bytes + 32);
}

bool ellswift_shared(const uint8_t secret[CURVE_SECRET_SIZE], const struct curve_x *peer,
                     const struct ellswift_sides *sides, struct hash256 *shared)
{
    struct curve_x x = {};
    bool is_valid = curve_shared(secret, peer, &x);
    struct sha256 sha = sha256_init_tagged("bip324_ellswift_xonly_ecdh");
    sha256_update(&sha, sides->initiator->bytes, sizeof sides->initiator->bytes);
    sha256_update(&sha, sides->responder->bytes, sizeof sides->responder->bytes);
    sha256_update(&sha, x.bytes, sizeof x.bytes);
    struct hash256 hash = sha256_final(&sha);
    *shared = hash;
    sodium_memzero(&hash, sizeof(hash));
    sodium_memzero(&x, sizeof x);
    sodium_memzero(&sha, sizeof sha);
    return is_valid;
}
