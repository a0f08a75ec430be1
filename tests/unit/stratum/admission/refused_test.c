// Refused miners. A wrong setting of one miner is named in the log and in the list. It affects
// neither that miner, once corrected, nor others at the same address.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig_v2.h"

#define SITE          "198.51.100.7" // one public address for all machines of a site
#define WRONG_ADDRESS "bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt08q"
#define SUBSCRIBE     "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"cgminer/4.11.1\"]}"

static struct rig *rig_with_log(struct test_log *logged)
{
    struct rig *rig = rig_new("regtest");
    log_free(rig->env.log);
    rig->env.log = test_log_new(logged, LOG_INFO);
    assert_non_null(rig->env.log);
    rig->config.difficulty_fixed = 1e-7;
    rig_start(rig);
    test_log_reset(logged);
    return rig;
}

struct list {
    size_t count;
    struct stratum_refused_device newest;
};

static void add_device(void *context, const struct stratum_refused_device *device)
{
    struct list *list = context;
    if (list->count == 0)
        list->newest = *device;
    list->count++;
}

static struct list list_of(const struct rig *rig)
{
    struct list list = {.count = 0};
    stratum_each_refused(rig->stratum, add_device, &list);
    return list;
}

static bool is_let_in(struct rig *rig, const char *address, size_t worker)
{
    char line[200];
    uint64_t session = rig_connect(rig, SITE);
    rig_send(rig, session, SUBSCRIBE);
    rig_take(rig, session);
    snprintf(line, sizeof(line),
             "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"%s.rig%02zu\",\"x\"]}",
             address, worker);
    rig_send(rig, session, line);
    return strstr(rig_take(rig, session), "{\"id\":2,\"result\":true") != nullptr;
}

UNIT_TEST(site_with_a_mistyped_address_is_served_as_soon_as_it_is_corrected)
{
    struct test_log logged;
    struct rig *rig = rig_with_log(&logged);
    for (size_t i = 0; i < 300; i++)
        assert_false(is_let_in(rig, WRONG_ADDRESS, i % 60));
    assert_int_equal(list_of(rig).count, 1);
    for (size_t i = 0; i < 60; i++)
        assert_true(is_let_in(rig, RIG_ADDRESS, i));
    assert_int_equal(list_of(rig).count, 0);
    assert_int_equal(rig_totals(rig).bans, 0);
    rig_free(rig);
}

UNIT_TEST(site_with_a_mistyped_address_is_one_line_in_the_log_and_one_in_the_list)
{
    struct test_log logged;
    struct rig *rig = rig_with_log(&logged);
    assert_false(is_let_in(rig, WRONG_ADDRESS, 7));
    assert_string_equal(list_of(rig).newest.user, WRONG_ADDRESS ".rig07");
    assert_non_null(strstr(logged.text, "user name refused address=" SITE ":40000 "
                                        "user=" WRONG_ADDRESS ".rig07 why="));
    assert_non_null(strstr(logged.text, "typing error"));
    for (size_t i = 0; i < 300; i++)
        is_let_in(rig, WRONG_ADDRESS, i % 60);
    assert_int_equal(test_log_count(&logged, ""), 1);
    assert_int_equal(list_of(rig).count, 1);
    assert_string_equal(list_of(rig).newest.user, WRONG_ADDRESS); // of several workers
    rig_pass_ms(rig, 600000);
    is_let_in(rig, WRONG_ADDRESS, 7);
    assert_int_equal(test_log_count(&logged, ""), 2);
    rig_free(rig);
}

UNIT_TEST(log_of_refused_names_is_bounded_however_many_there_are)
{
    struct test_log logged;
    struct rig *rig = rig_with_log(&logged);
    char name[40];
    for (size_t i = 0; i < 1000; i++) {
        snprintf(name, sizeof(name), "invented%zu", i);
        is_let_in(rig, name, 0);
    }
    assert_int_equal(test_log_count(&logged, ""), 20);
    assert_int_equal(list_of(rig).count, 32);
    rig_free(rig);
}

// A proxy with machines of two owners: the work would be accepted, but the coinbase pays only one.
UNIT_TEST(shares_for_a_second_address_are_refused_and_ban_nobody)
{
    struct test_log logged;
    struct rig *rig = rig_with_log(&logged);
    struct rig_miner miner = rig_miner_open(rig, "cgminer/4.11.1");
    snprintf(miner.user, sizeof(miner.user), "%s", RIG_OTHER_ADDRESS ".rig");
    for (size_t i = 0; i < 150; i++) {
        struct rig_solution solution = rig_miner_mine(&miner, miner.difficulty);
        rig_miner_expect(&miner, &solution, RIG_NO_USER);
    }
    rig_assert_open(rig, miner.session);
    assert_int_equal(rig_totals(rig).bans, 0);
    rig_free(rig);
}

struct hello {
    const char *bytes;
    size_t size;
    const char *advice; // text that the log must contain
};

UNIT_TEST(other_protocols_are_named_and_ban_nobody)
{
    struct test_log logged;
    struct rig *rig = rig_with_log(&logged);
    const struct hello hellos[] = {
        {"\0\0\0\x25\0\0\0\2\0\2\0", 11, "switch encryption on"},
        {"\x16\3\1\2\0\1\0", 7, "begins with stratum+tcp://"},
        {"GET /health HTTP/1.0\r\n\r\n", 24, "http-listen"},
        {"PROXY TCP4 192.0.2.1 192.0.2.2 5 6\r\n", 36, "stratum-listen-proxied"},
        {"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c", 16, "stratum-listen-proxied"},
        {"{\"id\":1,\"method\":\"login\",\"params\":{}}\n", 38, "another coin"},
    };
    for (size_t i = 0; i < sizeof(hellos) / sizeof(hellos[0]); i++) {
        rig_pass_ms(rig, 600000); // after this time the log repeats a message
        test_log_reset(&logged);
        for (size_t j = 0; j < 100; j++)
            rig_send_bytes(rig, rig_connect(rig, SITE), hellos[i].bytes, hellos[i].size);
        assert_non_null(strstr(logged.text, hellos[i].advice));
        assert_int_equal(test_log_count(&logged, ""), 1);
        // Wrong settings of miners are listed until they are corrected; browsers and scanners are
        // never listed.
        bool is_setting = i != 1 && i != 2;
        assert_int_equal(list_of(rig).count, is_setting);
        assert_true(!is_setting || strstr(list_of(rig).newest.reason, hellos[i].advice) != nullptr);
        assert_true(is_let_in(rig, RIG_ADDRESS, 1));
        assert_int_equal(list_of(rig).count, 0);
    }
    assert_int_equal(rig_totals(rig).bans, 0);
    rig_free(rig);
}

UNIT_TEST(proxy_with_a_private_protocol_is_refused_with_the_reason)
{
    static const char *const openings[] = {
        "{\"method\":\"mining.passthrough\",\"params\":[\"ckpool/1.1.1\"]}",
        "{\"method\":\"mining.node\",\"params\":[\"ckpool/1.1.1\"]}",
        "{\"id\":\"caps\",\"method\":\"agent.get_capabilities\",\"params\":[[\"verrol\"]]}",
        ("{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"btccom-agent/1.0.0-su\"]}\n"
         "{\"id\":2,\"method\":\"agent.get_capabilities\",\"params\":[[\"verrol\"]]}")};
    for (size_t i = 0; i < sizeof(openings) / sizeof(openings[0]); i++) {
        struct test_log logged;
        struct rig *rig = rig_with_log(&logged);
        uint64_t proxy = rig_connect(rig, "192.168.1.7");
        rig_send(rig, proxy, openings[i]);
        rig_assert_closed(rig, proxy, STRATUM_CLOSE_DEVICE_REFUSED);
        struct list list = list_of(rig);
        assert_int_equal(list.count, 1);
        assert_true(list.newest.is_nearby);
        assert_non_null(strstr(rig_take(rig, proxy), list.newest.reason));
        assert_non_null(strstr(logged.text, list.newest.reason));
        assert_int_equal(stratum_turned_away(rig->stratum, rig->now).nearby.refused, 1);
        assert_int_equal(rig_totals(rig).bans, 0);
        rig_free(rig);
    }
}

UNIT_TEST(silence_and_junk_ban_nobody)
{
    static char line[5000];
    memset(line, 'a', sizeof(line));
    struct test_log logged;
    struct rig *rig = rig_with_log(&logged);
    for (size_t i = 0; i < 200; i++) {
        rig_connect(rig, SITE); // a health check that only connects
        uint64_t session = rig_connect(rig, SITE);
        rig_send_bytes(rig, session, "a\nb\nc\n", 6);
        rig_assert_closed(rig, session, STRATUM_CLOSE_JUNK);
        session = rig_connect(rig, SITE);
        rig_send_bytes(rig, session, line, sizeof(line));
        rig_assert_closed(rig, session, STRATUM_CLOSE_LINE_TOO_LONG);
    }
    rig_run_ms(rig, 10000);
    assert_int_equal(rig_totals(rig).sessions, 0);
    assert_int_equal(rig_totals(rig).bans, 0);
    assert_string_equal(logged.text, "");
    assert_true(is_let_in(rig, RIG_ADDRESS, 1));
    rig_free(rig);
}

UNIT_TEST(log_names_the_key_for_a_channel_above_the_limit)
{
    static struct test_log logged;
    struct rig *rig = rig_with_log(&logged);
    struct rig_v2 *v2 = rig_v2_open(rig, "proxy", 0);
    rig_v2_channel(v2, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS);
    stratum_set_limits(rig->stratum,
                       &(struct stratum_limits){.sessions_max = 9, .sessions_per_address_max = 1});
    rig_v2_expect_refused(v2, V2_OPEN_STANDARD_CHANNEL, RIG_ADDRESS, "too-many-channels");
    assert_int_equal(test_log_count(&logged, "limit=stratum-connections-per-address"), 1);
    rig_v2_free(v2);
    rig_free(rig);
}
