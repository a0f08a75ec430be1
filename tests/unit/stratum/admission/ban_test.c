#include <stdlib.h>
#include <string.h>
#include "node/base/telemetry/log.h"
#include "stratum/admission/ban.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

static const struct env test_env = {.random = seeded_constant};
static const struct stratum_network lan = {{IP_V4, {192, 168}}, 16};
static const struct stratum_config test_config = {
    .ban_ms = 600000, .networks_trusted = &lan, .networks_trusted_count = 1};
static const struct mono_time start = {1000000};

static struct ip ipv4(uint8_t a, uint8_t b, uint8_t c, uint8_t d)
{
    return (struct ip){.family = IP_V4, .bytes = {a, b, c, d}};
}

static struct ip ipv6(uint8_t subnet, uint8_t host)
{
    return (struct ip){.family = IP_V6,
                       .bytes = {0x20, 1, 0x0d, 0xb8, 0, 0, 0, subnet, 0, 0, 0, 0, 0, 0, 0, host}};
}

static bool offend(struct ban_table *table, struct ip peer, enum ban_offence offence, size_t times,
                   struct mono_time now)
{
    bool is_ban = false;
    for (size_t i = 0; i < times; i++)
        is_ban = ban_add_offence(table, &peer, offence, now) || is_ban;
    return is_ban;
}

UNIT_TEST(score_fills_up_to_a_ban_and_the_ban_ends)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    struct ip peer = ipv4(203, 0, 113, 1);
    assert_false(offend(table, peer, BAN_SHARE_INVALID, 99, start));
    assert_false(ban_is_banned(table, &peer, start));
    assert_true(offend(table, peer, BAN_SHARE_INVALID, 1, start));
    assert_true(ban_is_banned(table, &peer, start));
    assert_int_equal(ban_count(table, start), 1);
    struct mono_time later = {start.ms + test_config.ban_ms - 1};
    assert_true(ban_is_banned(table, &peer, later));
    later.ms++;
    assert_false(ban_is_banned(table, &peer, later));
    assert_int_equal(ban_count(table, later), 0);
    ban_table_free(table);
}

UNIT_TEST(score_fades_and_good_shares_take_it_away)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    struct ip peer = ipv4(203, 0, 113, 1);
    assert_false(offend(table, peer, BAN_SHARE_INVALID, 99, start));
    struct mono_time later = {start.ms + 60000};
    assert_false(offend(table, peer, BAN_SHARE_INVALID, 19, later));
    assert_true(offend(table, peer, BAN_SHARE_INVALID, 2, later));
    struct ip other = ipv4(203, 0, 113, 2);
    for (size_t i = 0; i < 1000; i++) {
        assert_false(offend(table, other, BAN_SHARE_INVALID, 1, start));
        assert_false(offend(table, other, BAN_SHARE_GOOD, 1, start));
    }
    ban_table_free(table);
}

UNIT_TEST(ipv6_is_banned_by_64_and_ipv4_by_address)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    struct ip same = ipv6(1, 99);
    struct ip other = ipv6(2, 1);
    assert_true(offend(table, ipv6(1, 1), BAN_FLOOD, 2, start));
    assert_true(ban_is_banned(table, &same, start));
    assert_false(ban_is_banned(table, &other, start));
    struct ip neighbour = ipv4(203, 0, 113, 2);
    assert_true(offend(table, ipv4(203, 0, 113, 1), BAN_FLOOD, 2, start));
    assert_false(ban_is_banned(table, &neighbour, start));
    // The same address, as an IPv6 socket reports it.
    struct ip mapped =
        ip_v6((const uint8_t[]){0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 203, 0, 113, 1});
    assert_true(ban_is_banned(table, &mapped, start));
    ban_table_free(table);
}

UNIT_TEST(loopback_and_trusted_networks_are_never_banned)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    struct ip loopback6 = {.family = IP_V6, .bytes = {[15] = 1}};
    const struct ip peers[] = {
        ipv4(127, 0, 0, 1),
        ipv4(127, 9, 9, 9),
        ipv4(192, 168, 0, 1),
        ipv4(192, 168, 255, 7),
        loopback6,
        ip_v6((const uint8_t[]){0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 192, 168, 3, 3}),
    };
    for (size_t i = 0; i < sizeof(peers) / sizeof(peers[0]); i++) {
        assert_true(ban_is_trusted(table, &peers[i]));
        assert_false(offend(table, peers[i], BAN_FLOOD, 100, start));
        assert_false(ban_is_banned(table, &peers[i], start));
    }
    const struct ip strangers[] = {ipv4(192, 169, 0, 1), ipv4(128, 0, 0, 1), ipv6(0, 1)};
    for (size_t i = 0; i < sizeof(strangers) / sizeof(strangers[0]); i++) {
        assert_false(ban_is_trusted(table, &strangers[i]));
        assert_true(offend(table, strangers[i], BAN_FLOOD, 2, start));
    }
    ban_table_free(table);
}

UNIT_TEST(ban_of_an_operator_counts_for_trusted_networks_until_it_is_lifted)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    const struct ip peers[] = {ipv4(127, 0, 0, 1), ipv4(192, 168, 0, 1), ipv6(1, 1)};
    struct mono_time until = {start.ms + 5000};
    for (size_t i = 0; i < sizeof(peers) / sizeof(peers[0]); i++) {
        assert_false(ban_lift(table, &peers[i], start));
        ban_set(table, &peers[i], until);
        assert_true(ban_is_banned(table, &peers[i], start));
        assert_false(ban_is_banned(table, &peers[i], until));
        assert_true(ban_lift(table, &peers[i], start));
        assert_false(ban_is_banned(table, &peers[i], start));
        assert_false(ban_lift(table, &peers[i], start));
    }
    ban_table_free(table);
}

UNIT_TEST(offences_do_not_shorten_the_ban_of_an_operator)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    struct ip peer = ipv4(203, 0, 113, 1);
    struct mono_time later = {start.ms + 2 * test_config.ban_ms};
    ban_set(table, &peer, (struct mono_time){later.ms + 1});
    assert_true(offend(table, peer, BAN_FLOOD, 2, start));
    assert_true(ban_is_banned(table, &peer, later));
    ban_table_free(table);
}

UNIT_TEST(bans_are_listed_whoever_made_them)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    struct ip earned = ipv4(203, 0, 113, 1), ordered = ipv6(1, 7), found;
    struct mono_time until;
    size_t cursor = 0, count = 0;
    assert_true(offend(table, earned, BAN_FLOOD, 2, start));
    offend(table, ipv4(203, 0, 113, 2), BAN_FLOOD, 1, start);
    ban_user_backoff_ms(table, "wrong", start);
    ban_set(table, &ordered, (struct mono_time){start.ms + 5000});
    while (ban_next(table, &cursor, start, &found, &until)) {
        bool is_earned = ip_is_same_host(&found, &earned);
        assert_true(is_earned || ip_is_same_host(&found, &ordered));
        assert_int_equal(until.ms - start.ms, is_earned ? test_config.ban_ms : 5000);
        count++;
    }
    assert_int_equal(count, 2);
    assert_int_equal(ban_count(table, start), 2);
    ban_table_free(table);
}

UNIT_TEST(sessions_of_an_address_are_counted)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    struct ip first = ipv6(1, 1);
    struct ip second = ipv6(1, 2);
    ban_session_joined(table, &first);
    ban_session_joined(table, &second);
    assert_int_equal(ban_sessions(table, &first), 2);
    ban_sweep(table, start);
    assert_int_equal(ban_sessions(table, &first), 2);
    ban_session_left(table, &first);
    ban_session_left(table, &second);
    assert_int_equal(ban_sessions(table, &first), 0);
    ban_session_left(table, &first);
    assert_int_equal(ban_sessions(table, &first), 0);
    ban_table_free(table);
}

UNIT_TEST(search_for_bans_passes_no_connected_address)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    struct ip peer, found;
    struct mono_time until;
    size_t cursor = 0;
    for (uint8_t i = 0; i < 100; i++) {
        peer = ipv4(10, 0, 0, i);
        ban_session_joined(table, &peer);
    }
    ban_sweep(table, start);
    assert_true(offend(table, peer, BAN_FLOOD, 2, start));
    ban_sweep(table, start);
    assert_true(ban_next(table, &cursor, start, &found, &until));
    assert_true(ip_is_same_host(&found, &peer));
    assert_false(ban_next(table, &cursor, start, &found, &until));
    assert_int_equal(cursor, 1);
    ban_table_free(table);
}

UNIT_TEST(refused_user_waits_longer_each_time)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    struct mono_time now = start;
    int64_t wanted = 3000;
    for (size_t i = 0; i < 12; i++) {
        assert_int_equal(ban_user_backoff_ms(table, "wrong", now), wanted);
        wanted = wanted * 2 < 600000 ? wanted * 2 : 600000;
        now.ms += 1000;
        ban_sweep(table, now);
    }
    assert_int_equal(ban_user_backoff_ms(table, "other", now), 3000);
    now.ms += 3700000;
    assert_int_equal(ban_user_backoff_ms(table, "wrong", now), 3000);
    ban_table_free(table);
}

static struct ban_table *table_full_of_bans(void)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    for (uint32_t i = 0; offend(table, ipv4(10, (uint8_t)(i >> 16), (uint8_t)(i >> 8), (uint8_t)i),
                                BAN_FLOOD, 2, start);
         i++)
        assert_true(i < 20000);
    return table;
}

// A walk would find the place of the ban that has ended.
UNIT_TEST(table_full_of_bans_is_walked_once_a_second)
{
    struct ban_table *table = table_full_of_bans();
    struct ip lifted = ipv4(10, 0, 0, 0), peer = ipv4(198, 51, 100, 1);
    assert_true(ban_lift(table, &lifted, start));
    assert_false(offend(table, peer, BAN_FLOOD, 2, mono_after(start, 999)));
    assert_true(offend(table, peer, BAN_FLOOD, 2, mono_after(start, 1000)));
    // A single free place was not worth that walk, so the next one has to wait, too.
    assert_true(ban_lift(table, &peer, mono_after(start, 1000)));
    assert_false(offend(table, lifted, BAN_FLOOD, 2, mono_after(start, 1999)));
    ban_table_free(table);
}

UNIT_TEST(table_full_of_bans_takes_one_of_an_operator)
{
    struct ban_table *table = table_full_of_bans();
    struct ip peer = ipv4(198, 51, 100, 1);
    assert_false(offend(table, peer, BAN_FLOOD, 2, start)); // no room
    ban_set(table, &peer, (struct mono_time){start.ms + 1});
    assert_true(ban_is_banned(table, &peer, start));
    ban_table_free(table);
}

UNIT_TEST(flood_of_addresses_does_not_displace_a_ban)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    struct ip banned = ipv4(198, 51, 100, 1);
    assert_true(offend(table, banned, BAN_FLOOD, 2, start));
    for (uint32_t i = 0; i < 100000; i++) {
        struct ip peer = ipv4(10, (uint8_t)(i >> 16), (uint8_t)(i >> 8), (uint8_t)i);
        ban_add_offence(table, &peer, BAN_SHARE_INVALID, start);
    }
    assert_true(ban_is_banned(table, &banned, start));
    assert_true(offend(table, ipv4(198, 51, 100, 2), BAN_FLOOD, 2, start)); // there is room again
    ban_table_free(table);
}

UNIT_TEST(connected_addresses_leave_the_table_free_for_others)
{
    struct ban_table *table = ban_table_new(&test_env, &test_config);
    for (uint32_t i = 0; i < 20000; i++) {
        struct ip peer = ipv4(10, 0, (uint8_t)(i >> 8), (uint8_t)i);
        ban_session_joined(table, &peer);
    }
    assert_int_equal(ban_user_backoff_ms(table, "typo", start), 3000);
    assert_true(offend(table, ipv4(198, 51, 100, 1), BAN_FLOOD, 2, start));
    ban_table_free(table);
}
