#include "node/coin/curve.h"

#include "tests/support/seeded.h"
#include "tests/support/unit.h"
#include "tests/unit/node/coin/ellswift_vectors.h"
#include "tests/unit/node/coin/support.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static struct ellswift unhex_key(const char *const halves[2])
{
    struct ellswift key;
    unhex(halves[0], key.bytes, 32);
    unhex(halves[1], key.bytes + 32, 32);
    return key;
}

static void assert_x_is(const struct curve_x *x, const char *hex)
{
    char text[65];
    hex_encode(x->bytes, sizeof x->bytes, text);
    assert_string_equal(text, hex);
}

UNIT_TEST(bip324_keys_decode_to_their_x)
{
    for (size_t i = 0; i < COUNT(decode_vectors); i++) {
        struct ellswift key = unhex_key(decode_vectors[i]);
        struct curve_x x;
        ellswift_decode(&key, &x);
        assert_x_is(&x, decode_vectors[i][2]);
    }
}

// Random numbers for ellswift_encode: u and the case of a vector, then seeded ones.
struct chosen {
    uint8_t u[32];
    uint8_t choice;
    unsigned calls;
    uint64_t seed;
};

static void fill_chosen(void *context, void *out, size_t size)
{
    struct chosen *chosen = context;
    chosen->calls++;
    if (chosen->calls > 2)
        seeded_random(&chosen->seed, out, size);
    else
        memcpy(out, chosen->calls == 1 ? chosen->u : &chosen->choice, size);
}

UNIT_TEST(bip324_inverses_encode_x)
{
    for (size_t i = 0; i < COUNT(encode_vectors) * 8; i++) {
        const char *const *vector = encode_vectors[i / 8];
        struct chosen chosen = {.choice = (uint8_t)(i % 8), .seed = i};
        struct env env = {.random = fill_chosen, .context = &chosen};
        struct curve_x x;
        struct ellswift key;
        char t[65];
        unhex(vector[0], chosen.u, 32);
        unhex(vector[1], x.bytes, 32);
        ellswift_encode(&x, &env, &key);
        const char *expected = vector[2 + i % 8];
        assert_int_equal(chosen.calls == 2, expected[0] != '\0');
        hex_encode(key.bytes + 32, 32, t);
        if (expected[0] != '\0')
            assert_string_equal(t, expected);
        ellswift_decode(&key, &x);
        assert_x_is(&x, vector[1]);
    }
}

UNIT_TEST(bip324_shared_secrets_are_equal)
{
    for (size_t i = 0; i < COUNT(shared_vectors); i++) {
        const struct shared_vector *vector = &shared_vectors[i];
        struct ellswift ours = unhex_key(vector->ours);
        struct ellswift theirs = unhex_key(vector->theirs);
        struct ellswift_sides sides = {&ours, &theirs};
        uint8_t secret[CURVE_SECRET_SIZE];
        struct curve_x x;
        struct hash256 shared;
        if (!vector->is_initiator)
            sides = (struct ellswift_sides){&theirs, &ours};
        unhex(vector->secret, secret, sizeof secret);
        assert_true(curve_public(secret, &x));
        assert_x_is(&x, vector->x[0]);
        ellswift_decode(&theirs, &x);
        assert_x_is(&x, vector->x[1]);
        assert_true(ellswift_shared(secret, &x, &sides, &shared));
        assert_hash_equal(&shared, &(struct hash256[]){wire_hash(vector->shared)}[0]);
        assert_true(curve_shared(secret, &x, &x));
        assert_x_is(&x, vector->x[2]);
    }
}

UNIT_TEST(random_keys_return_from_their_encoding)
{
    uint64_t seed = 324;
    struct env env = {.random = seeded_random, .context = &seed};
    for (size_t i = 0; i < 200; i++) {
        uint8_t secret[CURVE_SECRET_SIZE];
        struct curve_x x;
        struct curve_x decoded;
        struct ellswift keys[2];
        env_random_bytes(&env, secret, sizeof secret);
        assert_true(curve_public(secret, &x));
        for (size_t j = 0; j < 2; j++) {
            ellswift_encode(&x, &env, &keys[j]);
            ellswift_decode(&keys[j], &decoded);
            assert_memory_equal(&decoded, &x, sizeof x);
        }
        assert_memory_not_equal(&keys[0], &keys[1], sizeof keys[0]);
    }
}

UNIT_TEST(invalid_secrets_and_points_fail)
{
    uint8_t secret[CURVE_SECRET_SIZE] = {};
    struct curve_x x;
    assert_false(curve_public(secret, &x));
    memset(secret, 0xff, sizeof secret);
    assert_false(curve_public(secret, &x));
    memset(secret, 1, sizeof secret);
    assert_true(curve_public(secret, &x));
    // No point has x = 0.
    assert_false(curve_shared(secret, &(struct curve_x){}, &x));
}

// Vector 0 of BIP 340.
UNIT_TEST(bip340_signature_is_made_and_verified)
{
    uint8_t secret[CURVE_SECRET_SIZE] = {[31] = 3};
    uint8_t signature[CURVE_SIGNATURE_SIZE];
    uint8_t expected[CURVE_SIGNATURE_SIZE];
    struct hash256 message = {};
    struct curve_x key;
    unhex("e907831f80848d1069a5371b402410364bdf1c5f8307b0084c55f1ce2dca8215"
          "25f66a4a85ea8b71e482a74f382d2ce5ebeee8fdb2172f477df4900d310536c0",
          expected, sizeof expected);
    assert_true(curve_public(secret, &key));
    assert_true(curve_sign(secret, &message, (uint8_t[32]){}, signature));
    assert_memory_equal(signature, expected, sizeof signature);
    assert_true(curve_verify(&key, &message, signature));
    message.bytes[0] ^= 1;
    assert_false(curve_verify(&key, &message, signature));
    message.bytes[0] ^= 1;
    signature[63] ^= 1;
    assert_false(curve_verify(&key, &message, signature));
    memset(secret, 0, sizeof secret);
    assert_false(curve_sign(secret, &message, (uint8_t[32]){}, signature));
}
