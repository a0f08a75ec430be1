#include "stratum/v2/noise.h"

#include <sodium.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/v2/support.h"

// One handshake of the reference implementation of Stratum V2 with fixed keys.
static const char authority_x[] =
    "2c0b7cf95324a07d05398b240174dc0c2be444d96b159aa6c7f7b1e668680991";
static const char client_key[] = "259eff9ee4af6dcde63f55bf0736c4ff3f065665cddd37839b0fd2a43a771bee"
                                 "6b53aa7cf6526cd15ff551a67cd05c3ea2f4cc81bca42af158fd3daea1f528a8";
static const char fresh_key[] = "a35af1ea1dd30c1defe8e6349ee7d5b8bcaf292f9e834e077d043d5f781d1a1d"
                                "90486b1ff7845917843489a5a19444865db2b5f3cfdfc2e561cef4f52c59c5fe";
static const char static_key[] = "ed412fd076b3d84901884715e81590ed5a18d7ff4d3544768b44ed41012e06a7"
                                 "4c323da5fab6d0181c12cc9b7b4148e2b0b87ca8f6e11a477dce0a75e7f5a6a2";
static const char static_x[] = "3c72addb4fdf09af94f0c94d7fe92a386a7e70cf8a1d85916386bb2535c7b1b1";
static const char certificate_hex[] =
    "000000d2496b80234b6b1af499525f8bf1bb203c11a0ce1c7c8ca52d94bd7e922353f029f8c8258db64a1894b2d9f8"
    "fa2d7e8553ca5d3a0559b14187e5bcd3dd71bcb7737629c66eb201";
static const char answer_hex[] =
    "a35af1ea1dd30c1defe8e6349ee7d5b8bcaf292f9e834e077d043d5f781d1a1d"
    "90486b1ff7845917843489a5a19444865db2b5f3cfdfc2e561cef4f52c59c5fe"
    "0a2ad8f77bdc9e2df7c08e6250eeae1e150ad939a00443d7400dbf242afe5c8177a9aabed798785b76ce81ad3d460c"
    "7dee2ebdb2a9ad608b9b605fb84cba6a74795f43aeecc997e6647f61549bb8dee9"
    "674a53f2239ad2676317774abf75599fbe5d6cfe90598a2b0c52882ef1582cea5db37d47e254fbe2797366a70a0b20"
    "bf7325d737cb101b3d3a8c84bab9063a502087a4cdbf4f43d35f54532fc946d90f4300fa3a26043b0dfc4f";

#define SIGNED_AT 1800000000 // seconds; the certificate of the example is valid for a day

static struct v2_key known_key(uint8_t secret, const char *encoded)
{
    struct v2_key key;
    memset(key.secret, secret, sizeof key.secret);
    unhex(encoded, key.encoded.bytes, sizeof key.encoded.bytes);
    return key;
}

static struct curve_x known_x(const char *hex)
{
    struct curve_x x;
    unhex(hex, x.bytes, sizeof x.bytes);
    return x;
}

static struct wall_time seconds(int64_t value)
{
    return (struct wall_time){value * 1000};
}

static struct v2_noise_server known_server(void)
{
    uint8_t certificate[V2_CERTIFICATE_SIZE];
    struct v2_noise_server server = {.key = known_key(0x33, static_key)};
    unhex(certificate_hex, certificate, sizeof certificate);
    v2_certificate_decode(&server.certificate, certificate);
    return server;
}

UNIT_TEST(server_gives_the_known_answer)
{
    struct v2_noise_server server = known_server();
    struct v2_key fresh = known_key(0x22, fresh_key);
    struct v2_key client = known_key(0x11, client_key);
    struct v2_noise_keys keys;
    uint8_t answer[V2_NOISE_ANSWER_SIZE];
    v2_noise_answer(&server, &fresh, client.encoded.bytes, answer, &keys);
    assert_hex_equal(answer, sizeof answer, answer_hex);
    assert_hex_equal(keys.to_server, sizeof keys.to_server, KEY_TO_SERVER);
    assert_hex_equal(keys.to_client, sizeof keys.to_client, KEY_TO_CLIENT);
    assert_true(sodium_is_zero((const uint8_t *)&fresh, sizeof fresh));
}

UNIT_TEST(client_accepts_the_known_answer)
{
    struct v2_key client = known_key(0x11, client_key);
    struct v2_noise_keys keys;
    struct v2_certificate certificate;
    struct curve_x key;
    struct curve_x authority = known_x(authority_x);
    uint8_t answer[V2_NOISE_ANSWER_SIZE];
    unhex(answer_hex, answer, sizeof answer);
    assert_true(v2_noise_finish(&client, answer, &certificate, &key, &keys));
    assert_hex_equal(keys.to_server, sizeof keys.to_server, KEY_TO_SERVER);
    assert_hex_equal(keys.to_client, sizeof keys.to_client, KEY_TO_CLIENT);
    assert_hex_equal(key.bytes, sizeof key.bytes, static_x);
    assert_true(sodium_is_zero((const uint8_t *)&client, sizeof client));
    assert_int_equal(v2_certificate_check(&certificate, &key, &authority, seconds(SIGNED_AT)),
                     V2_CERTIFICATE_OK);
}

// Whether a client with this secret accepts the known answer after one bit of a byte changed.
static bool accepts(uint8_t secret, size_t byte, uint8_t bit)
{
    struct v2_key client = known_key(secret, client_key);
    struct v2_noise_keys keys;
    struct v2_certificate certificate;
    struct curve_x key;
    uint8_t answer[V2_NOISE_ANSWER_SIZE];
    unhex(answer_hex, answer, sizeof answer);
    answer[byte] ^= bit;
    bool is_accepted = v2_noise_finish(&client, answer, &certificate, &key, &keys);
    assert_true(sodium_is_zero((const uint8_t *)&client, sizeof client));
    return is_accepted;
}

UNIT_TEST(client_refuses_a_damaged_answer)
{
    for (size_t i = 0; i < V2_NOISE_ANSWER_SIZE; i += 13)
        assert_false(accepts(0x11, i, (uint8_t)(1 << i % 8)));
}

UNIT_TEST(client_with_another_secret_refuses_the_answer)
{
    assert_true(accepts(0x11, 0, 0));
    assert_false(accepts(0x12, 0, 0));
}

UNIT_TEST(both_sides_agree_with_random_keys)
{
    uint64_t seed = 2;
    struct env env = {.random = seeded_random, .context = &seed};
    struct v2_key_stock stock = {.count = 0};
    struct v2_noise_server server;
    struct v2_key authority;
    struct curve_x authority_public;
    struct curve_x server_x;
    v2_key_init(&authority, &env);
    v2_key_init(&server.key, &env);
    assert_true(curve_public(authority.secret, &authority_public));
    assert_true(curve_public(server.key.secret, &server_x));
    assert_true(v2_certificate_sign(&server.certificate, authority.secret, &server_x,
                                    seconds(SIGNED_AT), &env));
    for (size_t i = 0; i < 50; i++) {
        struct v2_key client;
        struct v2_key fresh;
        struct v2_noise_keys keys[2];
        struct v2_certificate certificate;
        struct curve_x key;
        uint8_t answer[V2_NOISE_ANSWER_SIZE];
        v2_key_init(&client, &env);
        v2_key_stock_take(&stock, &env, &fresh);
        v2_noise_answer(&server, &fresh, client.encoded.bytes, answer, &keys[0]);
        assert_true(v2_noise_finish(&client, answer, &certificate, &key, &keys[1]));
        assert_memory_equal(&keys[0], &keys[1], sizeof keys[0]);
        assert_int_equal(
            v2_certificate_check(&certificate, &key, &authority_public, seconds(SIGNED_AT)),
            V2_CERTIFICATE_OK);
    }
}

UNIT_TEST(stock_gives_each_key_once)
{
    uint64_t seed = 3;
    struct env env = {.random = seeded_random, .context = &seed};
    struct v2_key_stock stock = {.count = 0};
    struct v2_key keys[V2_KEY_STOCK_MAX + 1];
    while (v2_key_stock_add(&stock, &env))
        ;
    assert_int_equal(stock.count, V2_KEY_STOCK_MAX);
    for (size_t i = 0; i <= V2_KEY_STOCK_MAX; i++) {
        v2_key_stock_take(&stock, &env, &keys[i]);
        for (size_t j = 0; j < i; j++)
            assert_memory_not_equal(&keys[j].secret, &keys[i].secret, CURVE_SECRET_SIZE);
    }
    assert_true(sodium_is_zero((const uint8_t *)&stock, sizeof stock));
}

UNIT_TEST(invalid_secret_gives_no_key)
{
    uint64_t seed = 4;
    struct env env = {.random = seeded_random, .context = &seed};
    struct v2_key key;
    assert_false(v2_key_from_secret(&key, (uint8_t[CURVE_SECRET_SIZE]){}, &env));
    assert_true(v2_key_from_secret(&key, (uint8_t[CURVE_SECRET_SIZE]){1}, &env));
}

UNIT_TEST(certificate_is_checked)
{
    struct v2_noise_server server = known_server();
    struct v2_certificate *certificate = &server.certificate;
    struct curve_x authority = known_x(authority_x);
    struct curve_x key = known_x(static_x);
    assert_int_equal(v2_certificate_check(certificate, &key, &authority, seconds(SIGNED_AT - 10)),
                     V2_CERTIFICATE_OK);
    assert_int_equal(v2_certificate_check(certificate, &key, &authority, seconds(SIGNED_AT - 11)),
                     V2_CERTIFICATE_WRONG_TIME);
    assert_int_equal(
        v2_certificate_check(certificate, &key, &authority, seconds(SIGNED_AT + 86400 + 10)),
        V2_CERTIFICATE_OK);
    assert_int_equal(
        v2_certificate_check(certificate, &key, &authority, seconds(SIGNED_AT + 86400 + 11)),
        V2_CERTIFICATE_WRONG_TIME);
    assert_int_equal(v2_certificate_check(certificate, &authority, &authority, seconds(SIGNED_AT)),
                     V2_CERTIFICATE_WRONG_SIGNATURE);
    assert_int_equal(v2_certificate_check(certificate, &key, &key, seconds(SIGNED_AT)),
                     V2_CERTIFICATE_WRONG_SIGNATURE);
    assert_int_equal(v2_certificate_check(certificate, &authority, nullptr, seconds(SIGNED_AT)),
                     V2_CERTIFICATE_OK);
    certificate->version = 1;
    assert_int_equal(v2_certificate_check(certificate, &key, &authority, seconds(SIGNED_AT)),
                     V2_CERTIFICATE_UNKNOWN_VERSION);
}

UNIT_TEST(certificate_is_valid_for_a_month_and_renewed_daily)
{
    uint64_t seed = 5;
    struct env env = {.random = seeded_random, .context = &seed};
    struct curve_x key = known_x(static_x);
    struct v2_certificate certificate;
    assert_true(v2_certificate_sign(&certificate, (uint8_t[CURVE_SECRET_SIZE]){1}, &key,
                                    seconds(SIGNED_AT), &env));
    assert_int_equal(certificate.valid_from, SIGNED_AT - 86400);
    assert_int_equal(certificate.valid_until, SIGNED_AT + 29 * 86400);
    assert_false(v2_certificate_is_due(&certificate, seconds(SIGNED_AT)));
    assert_false(v2_certificate_is_due(&certificate, seconds(SIGNED_AT + 86399)));
    assert_true(v2_certificate_is_due(&certificate, seconds(SIGNED_AT + 86400)));
    assert_false(v2_certificate_is_due(&certificate, seconds(SIGNED_AT - 86400)));
    assert_true(v2_certificate_is_due(&certificate, seconds(SIGNED_AT - 86401)));
    assert_false(v2_certificate_sign(&certificate, (uint8_t[CURVE_SECRET_SIZE]){}, &key,
                                     seconds(SIGNED_AT), &env));
}

static void assert_age(const struct v2_certificate *certificate, int64_t left_s, int stage,
                       int64_t alerted_left_s)
{
    int64_t until = certificate->valid_until;
    struct v2_certificate_age age = v2_certificate_age(certificate, seconds(until - left_s));
    assert_int_equal(age.stage, stage);
    assert_int_equal(age.alerted_at.ms, alerted_left_s < 0 ? 0 : 1000 * (until - alerted_left_s));
}

UNIT_TEST(offline_certificate_alerts_a_month_and_three_days_before_its_end)
{
    const int64_t day = 86400;
    struct v2_certificate certificate;
    assert_false(v2_certificate_set_period(&certificate, seconds(day - 1), day));
    assert_false(v2_certificate_set_period(&certificate, seconds(UINT32_MAX), 1));
    assert_true(v2_certificate_set_period(&certificate, seconds(SIGNED_AT), 180 * day));
    assert_age(&certificate, 181 * day + 1, V2_CERTIFICATE_EARLY, -1);
    assert_age(&certificate, 181 * day, V2_CERTIFICATE_CURRENT, -1);
    assert_age(&certificate, 30 * day + 1, V2_CERTIFICATE_CURRENT, -1);
    assert_age(&certificate, 30 * day, V2_CERTIFICATE_EXPIRING, 30 * day);
    assert_age(&certificate, 3 * day + 1, V2_CERTIFICATE_EXPIRING, 30 * day);
    assert_age(&certificate, 0, V2_CERTIFICATE_EXPIRING, 3 * day);
    assert_age(&certificate, -1, V2_CERTIFICATE_EXPIRED, 0);
}
