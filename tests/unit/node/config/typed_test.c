// URLs of daemons and seeds, as people type and paste them into a page.
#include "node/config/typed.h"
#include <stdio.h>
#include "tests/support/unit.h"

#define KEY   "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
#define SEED1 "pool.example:8400/" KEY
#define SEED2 "[2001:db8::1]:8400/" KEY

UNIT_TEST(pool_is_read_as_a_device_shows_it)
{
    static const struct {
        const char *text, *port, *pool;
    } cases[] = {
        {" old.example ", "3333", "old.example:3333"},
        {"old.example:3333", "3333", "old.example:3333"},
        {"old.example:", ":3333", "old.example:3333"},
        {"old.example\r\n3333", "", "old.example:3333"},
        {"\"old.example\", Port: 3333", "", "old.example:3333"},
        {"stratum+tcp:// old.example : 3333", "", "stratum+tcp://old.example:3333"},
        {"stratum+ssl: //old.example/#xnsub", "443", "stratum+ssl://old.example:443/#xnsub"},
        {"[::1]", "3333", "[::1]:3333"},
    };
    struct config_list pools;
    struct error problem;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_true(typed_pools(cases[i].text, cases[i].port, &pools, &problem));
        assert_int_equal(pools.count, 1);
        assert_string_equal(pools.items[0], cases[i].pool);
    }
    assert_true(typed_pools("a 1, pool\n10.0.0.2 2", "", &pools, &problem));
    assert_int_equal(pools.count, 3);
    assert_string_equal(pools.items[2], "10.0.0.2:2");
    assert_true(typed_pools("tcp://", "1", &pools, &problem));
    assert_false(typed_pools("old.example:3333", "333", &pools, &problem));
    assert_non_null(strstr(problem.text, "another port than 333."));
    assert_false(typed_pools("old.example", "x", &pools, &problem));
    assert_false(typed_pools("a b c d e f g h i", "", &pools, &problem));
}

UNIT_TEST(url_gets_its_scheme_and_the_credentials)
{
    static const struct {
        const char *typed, *user, *password, *url; // url: nullptr if it is refused
    } cases[] = {
        {"192.168.1.20:8332", "", "", "http://192.168.1.20:8332"},
        {"HTTP://Node.lan", "", "", "http://Node.lan"},
        {"https://a", "u", "p@:/", "https://u:p%40%3A%2F@a"},
        {"http://x:y@a", "u", "", "http://x:y@a"},
        {"", "", "", ""},
        {"http://a:99999", "", "", nullptr},
        {"a\nupnp = 1", "", "", nullptr},
        {"rpcconnect=10.0.0.2", "", "", nullptr},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        char url[CONFIG_TEXT_SIZE];
        struct error problem;
        snprintf(url, sizeof(url), "%s", cases[i].typed);
        bool is_read = typed_daemon_url(url, cases[i].user, cases[i].password, &problem);
        assert_int_equal(is_read, cases[i].url != nullptr);
        if (is_read)
            assert_string_equal(url, cases[i].url);
    }
}

UNIT_TEST(seeds_are_found_in_pasted_text)
{
    struct config_list seeds;
    struct error problem;
    assert_true(typed_seeds("--seed=\"" SEED1 "\"\r\nseed = " SEED2, &seeds, &problem));
    assert_string_equal(seeds.items[0], SEED1);
    assert_string_equal(seeds.items[1], SEED2);
    assert_true(typed_seeds("--seed pool.example:8400 [2001:db8::1]:84", &seeds, &problem));
    assert_string_equal(seeds.items[0], "pool.example:8400");
    assert_string_equal(seeds.items[1], "[2001:db8::1]:84");
    assert_true(typed_seeds("address 192.0.2.1:8400, line " SEED1, &seeds, &problem));
    assert_int_equal(seeds.count, 1);
    assert_string_equal(seeds.items[0], SEED1);
    assert_false(typed_seeds("pool.example:8400/abc", &seeds, &problem));
}
