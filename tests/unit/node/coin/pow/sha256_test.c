// SHA-256 compared with libsodium and the NIST examples, for every implementation that this machine
// supports.
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/coin/pow/cpu.h"
#include "node/coin/pow/sha256.h"
#include "tests/support/unit.h"

enum { SIZE_MAX_TESTED = 300 };

// Repeatable bytes (splitmix64).
static void fill(uint8_t *out, size_t size, uint64_t seed)
{
    for (size_t i = 0; i < size; i++) {
        seed += UINT64_C(0x9e3779b97f4a7c15);
        uint64_t mixed = (seed ^ seed >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
        out[i] = (uint8_t)((mixed ^ mixed >> 27) * UINT64_C(0x94d049bb133111eb) >> 56);
    }
}

static struct hash256 sodium_once(const void *data, size_t size)
{
    struct hash256 hash;
    assert_int_equal(crypto_hash_sha256(hash.bytes, data, size), 0);
    return hash;
}

static struct hash256 sodium_double(const void *data, size_t size)
{
    struct hash256 hash = sodium_once(data, size);
    return sodium_once(hash.bytes, sizeof hash.bytes);
}

static void assert_hash_equal(const struct hash256 *hash, const struct hash256 *expected)
{
    assert_memory_equal(hash->bytes, expected->bytes, sizeof hash->bytes);
}

static void assert_hash_hex(const struct hash256 *hash, const char *expected)
{
    char hex[65];
    hash_to_hex(hash, hex);
    assert_string_equal(hex, expected);
}

static void nist_examples_hash_to_their_digests(void **)
{
    static const struct {
        const char *text, *digest;
    } examples[] = {
        {"", "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"},
        {"abc", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"},
        {"abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq",
         "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1"},
        {"abcdefghbcdefghicdefghijdefghijkefghijklfghijklmghijklmnhijklmnoijklmnopjklmnopqklmnopqrl"
         "mnopqrsmnopqrstnopqrstu",
         "cf5b16a778af8380036ce59e7b0492370b249b11e8f07a51afac45037afee9d1"},
    };
    for (size_t i = 0; i < sizeof examples / sizeof examples[0]; i++) {
        struct hash256 hash = sha256_once(examples[i].text, strlen(examples[i].text));
        assert_hash_hex(&hash, examples[i].digest);
    }
}

static void a_million_bytes_in_uneven_pieces_hash_as_libsodium_does(void **)
{
    enum { SIZE = 1000003, PIECE = 997 };
    uint8_t *data = malloc(SIZE);
    assert_non_null(data);
    fill(data, SIZE, 5);
    struct hash256 expected = sodium_once(data, SIZE);
    struct sha256 sha = sha256_init();
    for (size_t i = 0; i < SIZE; i += PIECE)
        sha256_update(&sha, data + i, SIZE - i < PIECE ? SIZE - i : PIECE);
    struct hash256 hash = sha256_final(&sha);
    assert_hash_equal(&hash, &expected);
    free(data);
}

static void every_size_hashes_as_libsodium_does(void **)
{
    uint8_t data[SIZE_MAX_TESTED];
    for (size_t size = 0; size <= SIZE_MAX_TESTED; size++) {
        fill(data, size, size);
        struct hash256 expected = sodium_once(data, size);
        struct hash256 hash = sha256_once(data, size);
        assert_hash_equal(&hash, &expected);
        expected = sodium_double(data, size);
        hash = sha256d(data, size);
        assert_hash_equal(&hash, &expected);
    }
}

static void sha_instructions_are_used_if_the_processor_has_them(void **)
{
    assert_false(sha256_use("sha-nix"));
    assert_false(sha256_use(""));
    const char *expected = cpu_features() & CPU_SHA_NI     ? "sha-ni"
                           : cpu_features() & CPU_ARM_SHA2 ? "armv8"
                                                           : "openssl";
    assert_string_equal(sha256_implementation(), expected);
}

static void openssl_can_be_selected_on_every_processor(void **)
{
    assert_true(sha256_use("openssl"));
    assert_string_equal(sha256_implementation(), "openssl");
}

static void a_message_cut_anywhere_has_the_same_hash(void **)
{
    uint8_t data[200];
    fill(data, sizeof data, 7);
    struct hash256 expected = sodium_once(data, sizeof data);
    for (size_t first = 0; first <= sizeof data; first++) {
        for (size_t second = first; second <= sizeof data; second += 13) {
            struct sha256 sha = sha256_init();
            sha256_update(&sha, data, first);
            sha256_update(&sha, data + first, second - first);
            sha256_update(&sha, data + second, sizeof data - second);
            struct hash256 hash = sha256_final(&sha);
            assert_hash_equal(&hash, &expected);
        }
    }
}

static void nothing_may_be_absorbed_from_nowhere(void **)
{
    struct hash256 expected = sodium_once("", 0);
    struct hash256 hash = sha256_once(nullptr, 0);
    assert_hash_equal(&hash, &expected);
}

static void a_midstate_continues_where_it_was_taken(void **)
{
    uint8_t data[SIZE_MAX_TESTED];
    fill(data, sizeof data, 8);
    for (size_t blocks = 0; blocks <= SIZE_MAX_TESTED / 64; blocks++) {
        for (size_t size = blocks * 64; size <= SIZE_MAX_TESTED; size++) {
            struct hash256 expected = sodium_double(data, size);
            struct sha256 prefix = sha256_init();
            sha256_update(&prefix, data, blocks * 64);
            struct sha256 remainder = sha256_init_from_midstate(&prefix.state, blocks);
            sha256_update(&remainder, data + blocks * 64, size - blocks * 64);
            struct hash256 hash = sha256d_final(&remainder);
            assert_hash_equal(&hash, &expected);
        }
    }
}

static void a_copied_computation_goes_its_own_way(void **)
{
    struct sha256 copy;
    struct hash256 expected;
    struct sha256 sha = sha256_init();
    sha256_update(&sha, "prefix ", 7);
    copy = sha;
    sha256_update(&sha, "one", 3);
    sha256_update(&copy, "two", 3);
    struct hash256 hash = sha256_final(&sha);
    expected = sodium_once("prefix one", 10);
    assert_hash_equal(&hash, &expected);
    hash = sha256_final(&copy);
    expected = sodium_once("prefix two", 10);
    assert_hash_equal(&hash, &expected);
}

static void the_fast_paths_hash_as_libsodium_does(void **)
{
    for (uint64_t seed = 0; seed < 500; seed++) {
        uint8_t data[80];
        fill(data, sizeof data, seed);
        struct hash256 hash, expected = sodium_double(data, 64);
        sha256d_64(data, &hash);
        assert_hash_equal(&hash, &expected);
        expected = sodium_double(data, 80);
        sha256d_80(data, &hash);
        assert_hash_equal(&hash, &expected);
    }
}

static void the_fast_path_may_write_over_its_input(void **)
{
    struct hash256 nodes[2];
    uint8_t *both = (uint8_t *)nodes;
    fill(both, sizeof nodes, 9);
    struct hash256 expected = sodium_double(both, sizeof nodes);
    sha256d_64(both, &nodes[0]);
    assert_hash_equal(&nodes[0], &expected);
}

static void many_headers_hash_as_each_one_does(void **)
{
    uint8_t headers[9][80];
    fill(headers[0], sizeof headers, 10);
    for (size_t count = 0; count <= 9; count++) {
        struct hash256 hashes[10];
        memset(hashes, 0xee, sizeof hashes);
        sha256d_80_many((const uint8_t (*)[80])headers, count, hashes);
        for (size_t i = 0; i < count; i++) {
            struct hash256 expected = sodium_double(headers[i], 80);
            assert_hash_equal(&hashes[i], &expected);
        }
        assert_int_equal(hashes[count].bytes[0], 0xee);
    }
}

static void bitcoins_first_header_has_its_known_id(void **)
{
    uint8_t header[80];
    assert_true(hex_decode("0100000000000000000000000000000000000000000000000000000000000000000000"
                           "003ba3edfd7a7b12b27ac72c3e67768f617fc81bc3888a51323a9fb8aa4b1e5e4a29"
                           "ab5f49ffff001d1dac2b7c",
                           160, header, sizeof header));
    struct hash256 hash;
    char id[65];
    sha256d_80(header, &hash);
    hash_to_display(&hash, id);
    assert_string_equal(id, "000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f");
}

static void a_tagged_hash_is_prefixed_with_its_tag_hashed_twice_over(void **)
{
    uint8_t message[64 + 150];
    struct hash256 tag = sodium_once("shoal/pool", 10);
    memcpy(message, tag.bytes, 32);
    memcpy(message + 32, tag.bytes, 32);
    fill(message + 64, 150, 11);
    for (size_t size = 0; size <= 150; size++) {
        struct hash256 expected = sodium_once(message, 64 + size);
        struct hash256 hash = sha256_tagged("shoal/pool", message + 64, size);
        assert_hash_equal(&hash, &expected);
        hash = sha256_tagged("shoal/pooL", message + 64, size);
        assert_false(hash_equal(&hash, &expected));
    }
}

// These tests are listed by hand, because most of them run again with the other implementation.
int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(nist_examples_hash_to_their_digests),
        cmocka_unit_test(a_million_bytes_in_uneven_pieces_hash_as_libsodium_does),
        cmocka_unit_test(every_size_hashes_as_libsodium_does),
        cmocka_unit_test(a_message_cut_anywhere_has_the_same_hash),
        cmocka_unit_test(nothing_may_be_absorbed_from_nowhere),
        cmocka_unit_test(a_midstate_continues_where_it_was_taken),
        cmocka_unit_test(a_copied_computation_goes_its_own_way),
        cmocka_unit_test(the_fast_paths_hash_as_libsodium_does),
        cmocka_unit_test(the_fast_path_may_write_over_its_input),
        cmocka_unit_test(many_headers_hash_as_each_one_does),
        cmocka_unit_test(bitcoins_first_header_has_its_known_id),
        cmocka_unit_test(a_tagged_hash_is_prefixed_with_its_tag_hashed_twice_over),
    };
    const struct CMUnitTest usual[] = {
        cmocka_unit_test(sha_instructions_are_used_if_the_processor_has_them)};
    const struct CMUnitTest other[] = {
        cmocka_unit_test(openssl_can_be_selected_on_every_processor)};
    int failed = cmocka_run_group_tests(usual, nullptr, nullptr);
    failed += cmocka_run_group_tests(tests, nullptr, nullptr);
    failed += cmocka_run_group_tests(other, nullptr, nullptr);
    return failed + cmocka_run_group_tests(tests, nullptr, nullptr);
}
