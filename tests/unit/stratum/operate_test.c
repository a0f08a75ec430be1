// Actions of operators on the running engine.
#include <stdio.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig.h"

static struct rig *working_rig(void)
{
    struct rig *rig = rig_started();
    rig_work(rig, 0x11, true);
    return rig;
}

UNIT_TEST(disconnect_closes_one_miner_and_leaves_the_others)
{
    struct rig *rig = working_rig();
    struct rig_miner first = rig_miner_open(rig, "test/1");
    struct rig_miner second = rig_miner_open(rig, "test/1");
    assert_true(stratum_disconnect(rig->stratum, stratum_v1_channel(first.session), rig->now));
    rig_assert_closed(rig, first.session, STRATUM_CLOSE_OPERATOR);
    rig_assert_open(rig, second.session);
    assert_false(stratum_disconnect(rig->stratum, stratum_v1_channel(first.session), rig->now));
    assert_false(stratum_disconnect(rig->stratum, stratum_v1_channel(12345678), rig->now));
    rig_miner_open(rig, "test/1"); // it is no ban
    rig_free(rig);
}

UNIT_TEST(ban_ends_the_sessions_of_an_address_and_takes_no_new_ones)
{
    struct rig *rig = working_rig();
    const struct stratum_peer peer = {.ip = {IP_V4, {192, 0, 2, 7}}};
    struct rig_miner first = rig_miner_open(rig, "test/1"); // of 192.0.2.7
    struct rig_miner second = rig_miner_open(rig, "test/1");
    uint64_t other = rig_connect(rig, "192.0.2.8"), session;
    assert_int_equal(stratum_ban(rig->stratum, &peer.ip, 60000, rig->now), 2);
    rig_assert_closed(rig, first.session, STRATUM_CLOSE_OPERATOR);
    rig_assert_closed(rig, second.session, STRATUM_CLOSE_OPERATOR);
    rig_assert_open(rig, other);
    assert_int_equal(rig_try_connect(rig, "192.0.2.7", &session), STRATUM_REFUSED_BANNED);
    assert_true(stratum_unban(rig->stratum, &peer.ip, rig->now));
    assert_false(stratum_unban(rig->stratum, &peer.ip, rig->now));
    rig_miner_open(rig, "test/1");
    assert_int_equal(stratum_ban(rig->stratum, &peer.ip, 60000, rig->now), 1);
    rig_pass_ms(rig, 60000);
    rig_miner_open(rig, "test/1");
    rig_free(rig);
}

UNIT_TEST(miners_that_are_sent_away_may_come_back_when_there_is_work_again)
{
    struct rig *rig = working_rig();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    uint64_t silent = rig_connect(rig, "192.0.2.3"), session;
    stratum_send_away(rig->stratum, "drained", rig->now);
    rig_expect(rig, miner.session, "{\"id\":null,\"method\":\"client.reconnect\",\"params\":[]}\n");
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_DRAINED);
    rig_assert_closed(rig, silent, STRATUM_CLOSE_DRAINED);
    assert_string_equal(rig_totals(rig).pause_reason, "drained");
    assert_int_equal(rig_try_connect(rig, "192.0.2.1", &session), STRATUM_REFUSED_PAUSED);
    rig_work(rig, 0x22, true);
    miner = rig_miner_open(rig, "test/1");
    rig_assert_open(rig, miner.session);
    rig_free(rig);
}

UNIT_TEST(nothing_ends_a_permanent_stop)
{
    struct rig *rig = working_rig();
    uint64_t session;
    stratum_drain(rig->stratum, rig->now);
    stratum_pause(rig->stratum, "daemon is gone", rig->now);
    stratum_hold(rig->stratum, "still syncing", rig->now);
    assert_int_equal(rig_try_connect(rig, "192.0.2.1", &session), STRATUM_REFUSED_PAUSED);
    stratum_send_away(rig->stratum, "drained", rig->now);
    rig_work(rig, 0x22, true);
    assert_int_equal(rig_try_connect(rig, "192.0.2.1", &session), STRATUM_REFUSED_PAUSED);
    assert_string_equal(rig_totals(rig).pause_reason, "stopping");
    rig_free(rig);
}

UNIT_TEST(limits_count_for_whoever_comes_next)
{
    struct rig *rig = working_rig();
    struct rig_miner before = rig_miner_open(rig, "test/1");
    struct stratum_limits limits = {
        .sessions_max = 2,
        .sessions_per_address_max = 10,
        .difficulty_start = 5e-7,
        .difficulty_min = 4e-7,
        .shares_per_minute = 30,
        .version_mask = 0x1fffe000,
        .extranonce_max = 12,
    };
    double difficulty = rig_view(rig, before.session).difficulty;
    stratum_set_limits(rig->stratum, &limits);
    struct rig_miner after = rig_miner_open(rig, "test/1");
    assert_true(rig_view(rig, after.session).difficulty >= 4e-7);
    assert_true(difficulty < 4e-7 && rig_view(rig, before.session).difficulty == difficulty);
    uint64_t session;
    assert_int_equal(rig_try_connect(rig, "192.0.2.9", &session), STRATUM_REFUSED_FULL);
    rig_free(rig);
}

UNIT_TEST(all_miners_may_return_at_once)
{
    struct rig *rig = rig_new("regtest");
    rig->config.connections_burst = 3;
    rig->config.connections_per_second = 1;
    rig_start(rig);
    struct stratum_limits limits = {
        .sessions_max = 50, .sessions_per_address_max = 50, .extranonce_max = 12};
    stratum_set_limits(rig->stratum, &limits);
    for (size_t i = 0; i < 50; i++)
        rig_connect(rig, "192.0.2.1");
    assert_int_equal(rig_totals(rig).sessions, 50);
    rig_free(rig);
}
