#include <string.h>
#include "node/base/encoding/hex.h"
#include "tests/support/unit.h"
#include "tests/unit/dht/mainline/fixture.h"

UNIT_TEST(ids_of_bep_42_are_valid_for_their_addresses_only)
{
    static const char *const vectors[][2] = {
        {"124.31.75.21", "5fbfbff10c5d6a4ec8a88e4c6ab4c28b95eee401"},
        {"21.75.31.124", "5a3ce9c14e7a08645677bbd1cfe7d8f956d53256"},
        {"65.23.51.170", "a5d43220bc8f112a3d426c84764f8c2a1150e616"},
        {"84.124.73.14", "1b0321dd1bb1fe518101ceef99462b947a01ff41"},
        {"43.213.53.83", "e56f6cbf5b7c4be0237986d5243b87aa6d51305a"}};
    for (size_t i = 0; i < sizeof vectors / sizeof vectors[0]; i++) {
        struct mainline_node node = {.endpoint = endpoint_at(vectors[i][0], 6881)};
        assert_true(hex_decode(vectors[i][1], 40, node.id.bytes, MAINLINE_ID_SIZE));
        assert_true(mainline_node_is_valid(&node, MAINLINE_PUBLIC));
        node.id.bytes[2] ^= 4; // bit 22
        assert_true(mainline_node_is_valid(&node, MAINLINE_PUBLIC));
        node.id.bytes[2] ^= 8;
        assert_false(mainline_node_is_valid(&node, MAINLINE_PUBLIC));
        assert_true(mainline_node_is_valid(&node, MAINLINE_TEST));
        node.endpoint = endpoint_at("127.0.0.1", 6881);
        assert_true(mainline_node_is_valid(&node, MAINLINE_PUBLIC));
    }
}

static bool is_usable(const char *address, uint16_t port, enum mainline_scope scope)
{
    const struct endpoint endpoint = endpoint_at(address, port);
    return mainline_endpoint_is_usable(&endpoint, scope);
}

UNIT_TEST(special_addresses_are_usable_on_test_chains_only)
{
    static const char *const special[] = {"10.1.2.3",        "127.0.0.1",   "172.31.0.1",
                                          "192.168.1.1",     "100.64.0.1",  "192.0.0.1",
                                          "169.254.200.200", "198.19.0.1",  "192.88.99.1",
                                          "192.0.2.1",       "203.0.113.1", "198.51.100.1"};
    static const char *const never[] = {"0.0.0.0", "224.0.0.1", "255.255.255.255", "2001:db8::1"};
    for (size_t i = 0; i < sizeof special / sizeof special[0]; i++) {
        assert_false(is_usable(special[i], 8400, MAINLINE_PUBLIC));
        assert_true(is_usable(special[i], 8400, MAINLINE_TEST));
    }
    for (size_t i = 0; i < sizeof never / sizeof never[0]; i++) {
        assert_false(is_usable(never[i], 8400, MAINLINE_PUBLIC));
        assert_false(is_usable(never[i], 8400, MAINLINE_TEST));
    }
    assert_true(is_usable("20.1.2.3", 1024, MAINLINE_PUBLIC));
    assert_false(is_usable("20.1.2.3", 1023, MAINLINE_PUBLIC));
    assert_false(is_usable("20.1.2.3", 1023, MAINLINE_TEST));
}
