// Addresses of fall-back pools as pools publish them and operators type them.
#include "node/config/values/pool_url.h"
#include <string.h>
#include "tests/support/unit.h"

static const struct {
    const char *text, *host;
    uint16_t port;
    bool is_encrypted;
} valid[] = {
    {"stratum+tcp://solo.example.org:3333", "solo.example.org", 3333, false},
    {"STRATUM+TCP://Solo.Example.ORG:3333/", "Solo.Example.ORG", 3333, false},
    {"solo.example.org:3333", "solo.example.org", 3333, false},
    {"stratum+tcp://eu.example.org:3334#xnsub", "eu.example.org", 3334, false},
    {"http://solo.example.org:3333", "solo.example.org", 3333, false},
    {"tcp://192.168.1.7:3333", "192.168.1.7", 3333, false},
    {"stratum+ssl://[2001:db8::5]:443", "2001:db8::5", 443, true},
    {"ssl://solo.example.org:4333", "solo.example.org", 4333, true},
    {"stratum+tls://solo.example.org:4333", "solo.example.org", 4333, true},
};

UNIT_TEST(published_addresses_are_accepted)
{
    for (size_t i = 0; i < sizeof(valid) / sizeof(valid[0]); i++) {
        struct pool_url pool;
        struct error wrong;
        if (!pool_url_parse(valid[i].text, &pool, &wrong))
            fail_msg("%s: %s", valid[i].text, wrong.text);
        assert_string_equal(pool.host, valid[i].host);
        assert_int_equal(pool.port, valid[i].port);
        assert_int_equal(pool.is_encrypted, valid[i].is_encrypted);
    }
}

UNIT_TEST(word_stands_for_the_own_pool)
{
    struct pool_url pool;
    struct error wrong;
    assert_true(pool_url_parse("Pool", &pool, &wrong));
    assert_true(pool.is_own_pool);
    assert_true(pool_url_parse("pool:3333", &pool, &wrong)); // a host name
    assert_false(pool.is_own_pool);
}

static const struct {
    const char *text, *wrong;
} invalid[] = {
    {"solo.example.org", "no valid port"},
    {"stratum+tcp://solo.example.org", "no valid port"},
    {"stratum+tcp://solo.example.org:0", "no valid port"},
    {"stratum+tcp://solo.example.org:99999", "no valid port"},
    {"stratum+tcp://:3333", "no valid host"},
    {"stratum+tcp://2001:db8::5:3333", "no valid host"},
    {"stratum+tcp://bc1qxyz.rig:x@solo.example.org:3333", "upstream-user"},
    {"solo.example.org:3333/stats", "has a path"},
    {"a.example:3333 b.example:3333", "commas"},
    {"https://solo.example.org", "a website"},
    {"stratum2+tcp://solo.example.org:3336/9bXiEd", "Stratum V2"},
    {"statum+tcp://solo.example.org:3333", "unknown scheme"},
    {"", "no valid port"},
};

UNIT_TEST(other_addresses_are_explained)
{
    for (size_t i = 0; i < sizeof(invalid) / sizeof(invalid[0]); i++) {
        struct pool_url pool;
        struct error wrong;
        if (pool_url_parse(invalid[i].text, &pool, &wrong))
            fail_msg("\"%s\" was accepted", invalid[i].text);
        if (strstr(wrong.text, invalid[i].wrong) == nullptr)
            fail_msg("\"%s\": %s", invalid[i].text, wrong.text);
    }
}

UNIT_TEST(name_has_host_and_port)
{
    static const char *const names[][2] = {
        {"stratum+ssl://solo.example.org:4333#xnsub", "solo.example.org:4333"},
        {"stratum+tcp://[2001:db8::1]:3333", "[2001:db8::1]:3333"},
        {"pool", "another node of this pool"}};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        char name[POOL_URL_NAME_SIZE];
        pool_url_name(names[i][0], name);
        assert_string_equal(name, names[i][1]);
    }
}
