#include "testnet/miner/pools.h"

#include <string.h>
#include "tests/support/unit.h"

static struct pools three(void)
{
    struct pools pools = {};
    assert_null(pools_add(&pools, "a:1", false));
    assert_null(pools_add(&pools, "b:2", false));
    assert_null(pools_add(&pools, "c:3", false));
    return pools;
}

UNIT_TEST(urls_are_host_and_port)
{
    static const struct {
        const char *url;
        const char *host;
        const char *port;
    } good[] = {{"127.0.0.1:3333", "127.0.0.1", "3333"},
                {"stratum+tcp://pool.example:65535", "pool.example", "65535"},
                {"[::1]:1", "::1", "1"},
                {"stratum+tcp://[fe80::1%lo]:3333", "fe80::1%lo", "3333"}};
    static const char *const bad[] = {"",         "host",       "host:",        ":3333",
                                      "host:0",   "host:65536", "host:3333x",   "host:-1",
                                      "::1:3333", "[::1]",      "http://h:80/", "ho st:1",
                                      "u@h:1",    "[]:1",       "host: 1",      "host:999999"};
    struct pools pools = {};
    for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
        assert_null(pools_add(&pools, good[i].url, false));
        assert_string_equal(pools.list[i].host, good[i].host);
        assert_string_equal(pools.list[i].port, good[i].port);
    }
    for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++)
        assert_non_null(pools_add(&pools, bad[i], false));
    char longest[POOL_HOST_MAX + 10];
    memset(longest, 'a', sizeof longest);
    memcpy(longest + POOL_HOST_MAX, ":1", 3);
    assert_null(pools_add(&pools, longest, false));
    memset(longest, 'a', sizeof longest);
    memcpy(longest + POOL_HOST_MAX + 1, ":1", 3);
    assert_non_null(pools_add(&pools, longest, false));
    while (pools.count < POOLS_MAX)
        assert_null(pools_add(&pools, "a:1", false));
    assert_non_null(pools_add(&pools, "a:1", false));
}

UNIT_TEST(scheme_selects_the_version)
{
    static const char with_key[] = "stratum2+tcp://pool.example:3333/"
                                   "9axyEG5bASfivgHzqZTvGPnforoki8Z1qXvSAe6CbAK3wFAVETn";
    static const char with_typing_error[] = "stratum2+tcp://pool.example:3333/"
                                            "9axyEG5bASfivgHzqZTvGPnforoki8Z1qXvSAe6CbAK3wFAVETm";
    struct pools pools = {};
    assert_null(pools_add(&pools, with_key, false));
    assert_true(pools.list[0].is_v2 && pools.list[0].has_authority);
    assert_string_equal(pools.list[0].host, "pool.example");
    assert_string_equal(pools.list[0].port, "3333");
    assert_int_equal(pools.list[0].authority.bytes[0], 0x2c);
    assert_null(pools_add(&pools, "stratum2+tcp://[::1]:1", false));
    assert_true(pools.list[1].is_v2 && !pools.list[1].has_authority);
    assert_null(pools_add(&pools, "a:1", true));
    assert_true(pools.list[2].is_v2);
    assert_null(pools_add(&pools, "stratum+tcp://a:1", true));
    assert_false(pools.list[3].is_v2);
    assert_string_equal(pools_add(&pools, with_typing_error, false),
                        "key at the end of the URL is incomplete or has a typing error");
    assert_non_null(pools_add(&pools, "stratum2+tcp://a", false));
    assert_int_equal(pools.count, 4);
}

UNIT_TEST(first_pool_that_works_is_taken)
{
    struct pools pools = three();
    assert_int_equal(pools_pick(&pools, 0), 0);
    pools_fail(&pools, 0, 0, 0);
    assert_int_equal(pools_pick(&pools, 1), 1);
    pools_fail(&pools, 1, 1, 0);
    pools_fail(&pools, 2, 2, 0);
    assert_int_equal(pools_pick(&pools, 3), POOLS_NONE);
    assert_int_equal(pools_pick(&pools, POOL_BACKOFF_MIN_MS), 0);
    assert_int_equal(pools_pick(&pools, POOL_BACKOFF_MIN_MS - 1), POOLS_NONE);
}

UNIT_TEST(waits_double_up_to_their_limit)
{
    struct pools pools = three();
    int64_t now = 0, last = 0;
    for (int i = 0; i < 12; i++) {
        pools_fail(&pools, 0, now, 0);
        int64_t wait = pools.list[0].retry_at_ms - now;
        assert_true(wait >= last && wait <= POOL_BACKOFF_MAX_MS);
        assert_true(i == 0 || i > 4 || wait == 2 * last);
        last = wait;
        now += wait;
    }
    assert_int_equal(last, POOL_BACKOFF_MAX_MS);
    pools_succeed(&pools, 0);
    pools_fail(&pools, 0, now, 0);
    assert_int_equal(pools.list[0].retry_at_ms - now, POOL_BACKOFF_MIN_MS);
}

UNIT_TEST(many_connections_lost_at_once_are_one_failure)
{
    struct pools pools = three();
    for (int i = 0; i < 1000; i++)
        pools_fail(&pools, 0, i / 10, 7);
    assert_int_equal(pools.list[0].failures, 1);
}

UNIT_TEST(one_connection_looks_and_the_others_follow)
{
    struct pools pools = three();
    pools_succeed(&pools, 0);
    pools_fail(&pools, 0, 0, 0);
    pools_succeed(&pools, 1);
    assert_int_equal(pools_return(&pools, 1, 10, 1), POOLS_NONE); // too early
    assert_int_equal(pools_return(&pools, 1, 1000, 1), 0);        // this one looks
    assert_int_equal(pools_return(&pools, 1, 1001, 0), POOLS_NONE);
    pools_fail(&pools, 0, 1002, 0); // it is still down
    assert_int_equal(pools_return(&pools, 1, 1003, 0), POOLS_NONE);
    assert_int_equal(pools_return(&pools, 1, 5000, 1), 0);
    pools_succeed(&pools, 0);
    size_t followed = 0;
    for (uint32_t lot = 0; lot < 80; lot++)
        followed += pools_return(&pools, 1, 5001, lot) == 0;
    assert_int_equal(followed, 10);
    assert_int_equal(pools_return(&pools, 0, 5001, 0), POOLS_NONE); // there is nothing better
}
