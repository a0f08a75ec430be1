#include "node/base/addresses/ip.h"
#include "tests/support/unit.h"

static struct ip ip_of(const char *text)
{
    struct ip ip;
    assert_true(ip_parse(text, &ip));
    return ip;
}

UNIT_TEST(text_and_ipv6_form_convert_both_ways)
{
    static const char *const texts[] = {"192.0.2.1", "0.0.0.0", "2001:db8::1", "::"};
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        char text[IP_TEXT_SIZE];
        uint8_t bytes[16];
        struct ip ip = ip_of(texts[i]);
        ip_to_v6(&ip, bytes);
        ip = ip_v6(bytes);
        ip_to_text(&ip, text);
        assert_string_equal(text, texts[i]);
    }
}

UNIT_TEST(mapped_address_is_the_ipv4_address)
{
    struct ip mapped = ip_of("::ffff:192.0.2.1"), plain = ip_of("192.0.2.1");
    struct ip same_bytes = ip_of("c000:201::"), next = ip_of("192.0.2.2");
    assert_true(ip_equal(&mapped, &plain));
    assert_false(ip_equal(&same_bytes, &plain));
    assert_true(ip_compare(&mapped, &plain) == 0 && ip_compare(&plain, &next) < 0);
    assert_true(ip_compare(&same_bytes, &next) > 0);
}

UNIT_TEST(host_of_a_url_has_brackets_exactly_for_ipv6)
{
    static const char *const wrong[] = {"",
                                        "[]",
                                        "::1",
                                        "[::1",
                                        "[10.0.0.1]",
                                        "10.0.0",
                                        "10.0.0.1:80",
                                        "pool.example",
                                        "[1111:2222:3333:4444:5555:6666:7777:8888:9999:aaaa]"};
    struct ip ip;
    assert_true(ip_parse_host("[::1]:80", 5, &ip) && ip.family == IP_V6 && ip.bytes[15] == 1);
    assert_true(ip_parse_host("10.0.0.1:80", 8, &ip) && ip.family == IP_V4 && ip.bytes[3] == 1);
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
        assert_false(ip_parse_host(wrong[i], strlen(wrong[i]), &ip));
}

UNIT_TEST(host_is_an_ipv4_address_or_a_64_of_ipv6)
{
    struct ip four = ip_of("10.1.2.3"), next = ip_of("10.1.2.4"), none = {};
    struct ip a = ip_of("2001:db8:1:2:3::"), b = ip_of("2001:db8:1:2:4::");
    struct ip c = ip_of("2001:db8:1:3:3::"), host = ip_host(&a), prefix = ip_of("2001:db8:1:2::");
    assert_true(ip_is_same_host(&four, &four));
    assert_false(ip_is_same_host(&four, &next));
    assert_true(ip_is_same_host(&a, &b));
    assert_false(ip_is_same_host(&a, &c));
    assert_false(ip_is_same_host(&a, &four));
    assert_false(ip_is_same_host(&none, &none));
    assert_true(ip_equal(&host, &prefix));
    host = ip_host(&four);
    assert_true(ip_equal(&host, &four));
}

UNIT_TEST(network_has_the_addresses_with_its_first_bits)
{
    struct ip network = ip_of("10.1.2.0"), ip = ip_of("10.1.2.32"), six = ip_of("a01:200::");
    for (unsigned bits = 0; bits <= 32; bits++)
        assert_int_equal(ip_is_in(&ip, &network, bits), bits <= 26);
    assert_false(ip_is_in(&network, &network, 33));
    assert_false(ip_is_in(&six, &network, 0));
    assert_true(ip_is_in(&six, &six, 128));
}

UNIT_TEST(addresses_are_loopback_home_public_or_none_of_these)
{
    enum { LOOPBACK, HOME, PUBLIC, OTHER, KINDS_COUNT };
    static const char *const texts[KINDS_COUNT][13] = {
        [LOOPBACK] = {"127.0.0.1", "127.8.9.10", "::1"},
        [HOME] = {"10.21.21.8", "172.16.0.1", "172.31.255.255", "192.168.178.20", "169.254.10.200",
                  "fd00:1::2", "fe80::1", "febf::1"},
        [PUBLIC] = {"172.15.0.1", "172.32.0.1", "192.169.0.1", "100.128.0.1", "2001:db8::1",
                    "198.17.255.255", "198.20.0.1", "192.0.1.1"},
        [OTHER] = {"0.0.0.0", "100.64.0.1", "224.0.0.1", "fec0::1", "7f00::1", "::", "::2",
                   "100.127.255.255", "192.0.0.1", "192.88.99.1", "198.18.0.1", "198.19.255.255"},
    };
    for (int kind = 0; kind < KINDS_COUNT; kind++) {
        for (const char *const *text = texts[kind]; *text != nullptr; text++) {
            struct ip ip = ip_of(*text);
            assert_int_equal(ip_is_loopback(&ip), kind == LOOPBACK);
            assert_int_equal(ip_is_home(&ip), kind <= HOME);
            assert_int_equal(ip_is_public(&ip), kind == PUBLIC);
        }
    }
}
