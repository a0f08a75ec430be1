// Sessions over time: accepted and refused connections, time limits, user names, resuming, pausing.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/limits.h"
#include "tests/support/unit.h"
#include "tests/unit/stratum/rig.h"

UNIT_TEST(nobody_is_let_in_before_there_is_work)
{
    struct rig *rig = rig_new("regtest");
    rig_start(rig);
    stratum_pause(rig->stratum, "daemon is gone", rig->now);
    uint64_t session;
    assert_int_equal(rig_try_connect(rig, "192.0.2.1", &session), STRATUM_REFUSED_PAUSED);
    assert_true(rig_totals(rig).is_paused);
    assert_string_equal(rig_totals(rig).pause_reason, "daemon is gone");
    rig_work(rig, 0x11, false);
    assert_int_equal(rig_try_connect(rig, "192.0.2.1", &session), STRATUM_CONNECTED);
    assert_false(rig_totals(rig).is_paused);
    assert_int_equal(rig_totals(rig).refused, 1);
    assert_int_equal(rig_totals(rig).refusals[STRATUM_REFUSED_PAUSED], 1);
    rig_free(rig);
}

UNIT_TEST(sessions_are_bounded_in_all_and_by_address)
{
    static const struct stratum_network lan = {{IP_V4, {10}}, 8};
    struct rig *rig = rig_new("regtest");
    rig->config.sessions_max = 6;
    rig->config.sessions_per_address_max = 2;
    rig->config.networks_trusted = &lan;
    rig->config.networks_trusted_count = 1;
    rig_start(rig);
    uint64_t session;
    uint64_t first = rig_connect(rig, "192.0.2.1");
    rig_connect(rig, "192.0.2.1");
    assert_int_equal(rig_try_connect(rig, "192.0.2.1", &session), STRATUM_REFUSED_ADDRESS);
    stratum_disconnected(rig->stratum, first, rig->now);
    rig_connect(rig, "192.0.2.1");
    for (size_t i = 0; i < 4; i++)
        rig_connect(rig, "10.0.0.1"); // the operator's own farm
    assert_int_equal(rig_try_connect(rig, "192.0.2.2", &session), STRATUM_REFUSED_FULL);
    assert_int_equal(rig_totals(rig).refusals[STRATUM_REFUSED_ADDRESS], 1);
    assert_int_equal(rig_totals(rig).refusals[STRATUM_REFUSED_FULL], 1);
    assert_int_equal(rig_totals(rig).refused, 2);
    rig_free(rig);
}

UNIT_TEST(connections_are_admitted_at_a_rate)
{
    struct rig *rig = rig_new("regtest");
    rig->config.connections_burst = 3;
    rig->config.connections_per_second = 10;
    rig_start(rig);
    uint64_t session;
    for (size_t i = 0; i < 3; i++)
        rig_connect(rig, "192.0.2.1");
    assert_int_equal(rig_try_connect(rig, "192.0.2.1", &session), STRATUM_REFUSED_RATE);
    rig_pass_ms(rig, 100);
    rig_connect(rig, "192.0.2.1");
    assert_int_equal(rig_try_connect(rig, "192.0.2.1", &session), STRATUM_REFUSED_RATE);
    rig_free(rig);
}

UNIT_TEST(address_that_flaps_leaves_room_for_others)
{
    struct rig *rig = rig_new("regtest");
    rig->config.sessions_per_address_max = 5;
    rig->config.connections_per_second_address = 2;
    rig->config.connections_burst = 40;
    rig->config.connections_per_second = 10;
    rig_start(rig);
    uint64_t session;
    size_t connected = 0;
    // A hundred attempts per second for ten seconds: ten succeed at once, then two per second.
    for (size_t i = 0; i < 1000; i++) {
        rig_pass_ms(rig, 10);
        if (rig_try_connect(rig, "192.0.2.1", &session) == STRATUM_CONNECTED) {
            connected++;
            stratum_disconnected(rig->stratum, session, rig->now);
        }
    }
    assert_int_equal(connected, 29);
    assert_int_equal(rig_try_connect(rig, "192.0.2.1", &session), STRATUM_REFUSED_RATE);
    for (size_t i = 0; i < 38; i++) {
        char address[32];
        snprintf(address, sizeof(address), "198.51.100.%zu", i);
        assert_int_equal(rig_try_connect(rig, address, &session), STRATUM_CONNECTED);
    }
    // Loopback has no limit of its own.
    for (size_t i = 0; i < 100; i++) {
        rig_pass_ms(rig, 100);
        rig_connect(rig, "127.0.0.1");
    }
    rig_free(rig);
}

UNIT_TEST(ids_are_never_used_again)
{
    struct rig *rig = rig_calm();
    uint64_t first = rig_connect(rig, "192.0.2.1");
    stratum_disconnected(rig->stratum, first, rig->now);
    uint64_t second = rig_connect(rig, "192.0.2.1");
    assert_true(first != second);
    // A late call for the first session does not affect the second.
    stratum_disconnected(rig->stratum, first, rig->now);
    stratum_drained(rig->stratum, first, rig->now);
    stratum_receive(rig->stratum, first, "x\n", 2, rig->now);
    assert_int_equal(rig_totals(rig).sessions, 1);
    rig_free(rig);
}

UNIT_TEST(clock_that_was_set_does_not_change_for_how_long_a_miner_is_there)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig_pass_ms(rig, 5000);
    rig->now.wall.ms += INT64_C(86400000);
    assert_int_equal(rig_view(rig, miner.session).connected_at.ms, rig->now.wall.ms - 5000);
    rig_free(rig);
}

UNIT_TEST(extranonces_of_living_sessions_differ)
{
    struct rig *rig = rig_calm();
    struct rig_miner miners[20];
    for (size_t i = 0; i < 20; i++) {
        miners[i] = rig_miner_open(rig, "test/1");
        for (size_t j = 0; j < i; j++)
            assert_memory_not_equal(miners[i].extranonce1, miners[j].extranonce1, 4);
    }
    rig_free(rig);
}

UNIT_TEST(silent_connection_is_closed_after_ten_seconds)
{
    struct rig *rig = rig_calm();
    uint64_t session = rig_connect(rig, "192.0.2.1");
    rig_run_ms(rig, 9999);
    rig_assert_open(rig, session);
    rig_run_ms(rig, 1);
    rig_assert_closed(rig, session, STRATUM_CLOSE_NO_FIRST_LINE);
    rig_free(rig);
}

UNIT_TEST(half_a_line_is_no_first_line)
{
    struct rig *rig = rig_calm();
    uint64_t session = rig_connect(rig, "192.0.2.1");
    for (size_t i = 0; i < 10; i++) {
        rig_send_bytes(rig, session, "{", 1);
        rig_run_ms(rig, 999);
    }
    rig_run_ms(rig, 10);
    rig_assert_closed(rig, session, STRATUM_CLOSE_NO_FIRST_LINE);
    rig_free(rig);
}

UNIT_TEST(session_without_authorize_is_closed_after_fifteen_seconds)
{
    struct rig *rig = rig_calm();
    uint64_t session = rig_connect(rig, "192.0.2.1");
    rig_run_ms(rig, 5000);
    rig_send(rig, session, "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[]}");
    rig_run_ms(rig, 9999);
    rig_assert_open(rig, session);
    rig_run_ms(rig, 1);
    rig_assert_closed(rig, session, STRATUM_CLOSE_NOT_AUTHORIZED);
    rig_free(rig);
}

UNIT_TEST(miner_that_says_nothing_for_two_hours_is_closed)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig_run_ms(rig, 7199000);
    rig_assert_open(rig, miner.session);
    rig_run_ms(rig, 1000);
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_IDLE);
    rig_free(rig);
}

UNIT_TEST(line_that_never_ends_is_closed)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig_send_bytes(rig, miner.session, "{\"id\":1,", 8);
    rig_run_ms(rig, 29999);
    rig_assert_open(rig, miner.session);
    rig_run_ms(rig, 1);
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_IDLE);
    rig_free(rig);
}

#define REFUSED_NAME(why)                                                                          \
    "{\"id\":1,\"result\":false,\"error\":[24,\"Invalid user name: " why                           \
    "; use a regtest address that begins with bcrt1q, bcrt1p, m, n or 2. Optional worker name: "   \
    "ADDRESS.rig1\",null]}\n"

static uint64_t authorize(struct rig *rig, const char *user)
{
    char line[400];
    uint64_t session = rig_connect(rig, "192.0.2.1");
    rig_send(rig, session, "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"test/1\"]}");
    rig_take(rig, session);
    snprintf(line, sizeof(line), "{\"id\":1,\"method\":\"mining.authorize\",\"params\":[%s]}",
             user);
    rig_send(rig, session, line);
    return session;
}

UNIT_TEST(user_name_that_is_no_address_is_refused_in_words)
{
    struct rig *rig = rig_calm();
    uint64_t session = authorize(rig, "\"bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4.w\",\"x\"");
    rig_expect(rig, session, REFUSED_NAME("this is a Bitcoin address"));
    session = authorize(rig, "\"\"");
    rig_expect(rig, session, REFUSED_NAME("the address is missing"));
    session = authorize(rig, "");
    rig_expect(rig, session, REFUSED_NAME("the address is missing"));
    session = authorize(rig, "7");
    rig_expect(rig, session, REFUSED_NAME("the address is missing"));
    rig_free(rig);
}

UNIT_TEST(refused_user_name_costs_a_wait_that_doubles)
{
    struct rig *rig = rig_calm();
    for (int64_t wait = 3000; wait <= 48000; wait *= 2) {
        uint64_t session = authorize(rig, "\"worker1\",\"x\"");
        rig_run_ms(rig, wait - 1);
        rig_assert_open(rig, session);
        rig_run_ms(rig, 1);
        rig_assert_closed(rig, session, STRATUM_CLOSE_NOT_AUTHORIZED);
    }
    rig_free(rig);
}

UNIT_TEST(user_name_may_be_corrected_on_the_same_connection)
{
    struct rig *rig = rig_calm();
    uint64_t session = authorize(rig, "\"worker1\",\"x\"");
    rig_take(rig, session);
    rig_send(rig, session,
             "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"" RIG_ADDRESS "\",\"x\"]}");
    assert_non_null(strstr(rig_take(rig, session), "{\"id\":2,\"result\":true"));
    rig_run_ms(rig, 60000);
    rig_assert_open(rig, session);
    rig_free(rig);
}

static void assert_worker(struct rig *rig, const char *user, const char *worker)
{
    uint64_t session = authorize(rig, user);
    assert_non_null(strstr(rig_take(rig, session), "\"result\":true"));
    assert_string_equal(rig_view(rig, session).worker, worker);
}

UNIT_TEST(user_name_is_address_and_worker)
{
    struct rig *rig = rig_calm();
    assert_worker(rig, "\"" RIG_ADDRESS "\"", "");
    assert_worker(rig, "\"" RIG_ADDRESS ".rig\"", "rig");
    assert_worker(rig, "\"" RIG_ADDRESS "_rig.x\"", "rig.x");
    assert_worker(rig, "\"" RIG_ADDRESS "_rig\"", "rig");
    assert_worker(rig, "\"" RIG_ADDRESS ".rig_1+0.5\"", "rig_1");
    assert_worker(rig, "\"" RIG_ADDRESS "/rig\"", "rig");
    assert_worker(rig, "\"  " RIG_ADDRESS " \"", "");
    assert_worker(rig, "\"BCRT1QW508D6QEJXTDG4Y5R3ZARVARY0C5XW7KYGT080.rig\"", "rig");
    assert_worker(rig, "\"" RIG_OTHER_ADDRESS "\"", "");
    rig_free(rig);
}

UNIT_TEST(lost_session_is_taken_up_with_its_jobs)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_miner old = miner;
    struct rig_solution solution = rig_miner_mine(&miner, 1.01e-6);
    stratum_disconnected(rig->stratum, miner.session, rig->now);
    assert_int_equal(rig_totals(rig).sessions_parked, 1);
    rig_run_ms(rig, 100000);
    miner.session = rig_connect(rig, "192.0.2.7");
    rig_miner_begin(&miner, "test/1", old.user, old.name);
    assert_memory_equal(miner.extranonce1, old.extranonce1, 4);
    assert_string_equal(miner.name, old.name);
    assert_true(rig_view(rig, miner.session).is_resumed);
    assert_int_equal(rig_totals(rig).sessions_parked, 0);
    miner.job = old.job;
    rig_miner_submit(&miner, &solution);
    assert_non_null(strstr(rig_take(rig, miner.session), "\"result\":true"));
    assert_int_equal(rig->shares_count, 1);
    // Again: the set of duplicates was kept too.
    rig_miner_submit(&miner, &solution);
    assert_non_null(strstr(rig_take(rig, miner.session), "[22,"));
    rig_free(rig);
}

UNIT_TEST(session_is_taken_up_while_we_think_it_alive)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_miner old = miner;
    miner.session = rig_connect(rig, "192.0.2.7");
    rig_miner_begin(&miner, "test/1", old.user, old.name);
    assert_memory_equal(miner.extranonce1, old.extranonce1, 4);
    rig_assert_closed(rig, old.session, STRATUM_CLOSE_RESUMED);
    rig_assert_open(rig, miner.session);
    rig_free(rig);
}

UNIT_TEST(session_is_not_taken_up_late_or_by_a_wrong_name)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_miner old = miner;
    stratum_disconnected(rig->stratum, miner.session, rig->now);
    const char *const names[] = {
        "", "0", "deadbeef", "00000000000000000000000", "zz", "000000000000000000000000"};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        miner.session = rig_connect(rig, "192.0.2.7");
        rig_miner_begin(&miner, "test/1", old.user, names[i]);
        assert_memory_not_equal(miner.extranonce1, old.extranonce1, 4);
        stratum_disconnected(rig->stratum, miner.session, rig->now);
    }
    rig_run_ms(rig, 130000);
    assert_int_equal(rig_totals(rig).sessions_parked, 0);
    miner.session = rig_connect(rig, "192.0.2.7");
    rig_miner_begin(&miner, "test/1", old.user, old.name);
    assert_memory_not_equal(miner.extranonce1, old.extranonce1, 4);
    rig_free(rig);
}

UNIT_TEST(session_taken_up_for_another_address_begins_anew_and_keeps_its_jobs)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    struct rig_miner old = miner;
    struct rig_solution solution = rig_miner_mine(&miner, 1.01e-6);
    stratum_disconnected(rig->stratum, miner.session, rig->now);
    miner.session = rig_connect(rig, "192.0.2.7");
    rig_miner_begin(&miner, "test/1", RIG_OTHER_ADDRESS ".x", old.name);
    assert_false(rig_view(rig, miner.session).is_resumed);
    // The old job keeps its commitment, whichever connection sends the share.
    miner.job = old.job;
    rig_miner_submit(&miner, &solution);
    assert_non_null(strstr(rig_take(rig, miner.session), "\"result\":true"));
    assert_int_equal(rig->shares_count, 1);
    assert_int_equal(rig->shares[0].payout.size, 22);
    assert_string_equal(rig->shares[0].user, RIG_OTHER_ADDRESS ".x");
    rig_free(rig);
}

UNIT_TEST(login_before_the_session_is_taken_up_decides_who_is_paid)
{
    static const char *const addresses[] = {RIG_ADDRESS, RIG_OTHER_ADDRESS};
    for (size_t i = 0; i < 2; i++) {
        struct rig *rig = rig_calm();
        struct rig_miner old = rig_miner_open(rig, "test/1");
        char line[256];
        stratum_disconnected(rig->stratum, old.session, rig->now);
        uint64_t session = rig_connect(rig, "192.0.2.7");
        snprintf(line, sizeof(line),
                 "{\"id\":1,\"method\":\"mining.authorize\",\"params\":[\"%s\"]}", addresses[i]);
        rig_send(rig, session, line);
        const struct script own = *rig_view(rig, session).payout;
        rig->asked_payee = (struct payee){};
        snprintf(line, sizeof(line),
                 "{\"id\":2,\"method\":\"mining.subscribe\",\"params\":[\"test/1\",\"%s\"]}",
                 old.name);
        rig_send(rig, session, line);
        assert_non_null(strstr(rig_take(rig, session), old.name));
        assert_true(script_equal(&rig->asked_payee.payout, &own));
        assert_int_equal(rig_view(rig, session).is_resumed, i == 0);
        rig_free(rig);
    }
}

UNIT_TEST(many_lost_sessions_are_bounded)
{
    struct rig *rig = rig_calm();
    rig_pass_ms(rig, 1);
    for (size_t i = 0; i < 1100; i++) {
        struct rig_miner miner = rig_miner_open(rig, "test/1");
        stratum_disconnected(rig->stratum, miner.session, rig->now);
    }
    assert_int_equal(rig_totals(rig).sessions_parked, 1024);
    rig_free(rig);
}

UNIT_TEST(pause_closes_everybody)
{
    struct rig *rig = rig_calm();
    struct rig_miner first = rig_miner_open(rig, "test/1");
    uint64_t second = rig_connect(rig, "192.0.2.3");
    stratum_pause(rig->stratum, "not synced", rig->now);
    rig_assert_closed(rig, first.session, STRATUM_CLOSE_PAUSED);
    rig_assert_closed(rig, second, STRATUM_CLOSE_PAUSED);
    assert_int_equal(rig->closed_count, 2);
    assert_int_equal(rig_totals(rig).sessions, 0);
    rig_free(rig);
}

UNIT_TEST(drain_asks_miners_to_reconnect_and_closes)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    stratum_drain(rig->stratum, rig->now);
    rig_expect(rig, miner.session, "{\"id\":null,\"method\":\"client.reconnect\",\"params\":[]}\n");
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_DRAINED);
    rig_work(rig, 0x22, true); // a late template does not end the pause
    uint64_t session;
    assert_int_equal(rig_try_connect(rig, "192.0.2.1", &session), STRATUM_REFUSED_PAUSED);
    rig_free(rig);
}

UNIT_TEST(work_is_released_when_no_job_refers_to_it)
{
    struct rig *rig = rig_calm();
    rig->config.resume_ms = 0;
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig_work(rig, 0x22, true);
    assert_int_equal(rig->released_count, 0);
    for (size_t i = 0; i < 7; i++)
        rig_work(rig, 0x22, false);
    // Eight jobs are kept: the first work's job has just been dropped.
    assert_int_equal(rig->released_count, 1);
    assert_ptr_equal(rig->released_owner, (void *)0x11);
    stratum_disconnected(rig->stratum, miner.session, rig->now);
    assert_int_equal(rig_totals(rig).works, 8);
    rig_run_ms(rig, 140000);
    assert_int_equal(rig_totals(rig).works, 1);
    rig_free(rig);
}

UNIT_TEST(fewer_jobs_are_kept_if_their_templates_are_large)
{
    struct rig *rig = rig_calm();
    rig_miner_open(rig, "test/1");
    struct rig_miner lost = rig_miner_open(rig, "test/1");
    rig->new_template_size = 4000000; // the most on Bitcoin
    for (size_t i = 0; i < LIMIT_SESSION_JOBS; i++)
        rig_work(rig, 0x11, false);
    assert_int_equal(rig_totals(rig).works, LIMIT_SESSION_JOBS);
    stratum_disconnected(rig->stratum, lost.session, rig->now); // it can resume with its jobs
    rig->new_template_size = LIMIT_NEWER_TEMPLATES_SIZE / 2;
    for (size_t i = 0; i < 3; i++)
        rig_work(rig, 0x11, false);
    assert_int_equal(rig_totals(rig).works, 3);
    rig->new_template_size = 0; // as after a link
    rig_work(rig, 0x11, false);
    assert_int_equal(rig_totals(rig).works, 4);
    rig_free(rig);
}

UNIT_TEST(jobs_of_an_earlier_block_are_kept_for_a_minute)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig_work(rig, 0x22, true);
    rig_run_ms(rig, 59000);
    assert_int_equal(rig->released_count, 0);
    rig_run_ms(rig, 31000);
    assert_int_equal(rig->released_count, 1);
    rig_assert_open(rig, miner.session);
    rig_free(rig);
}

UNIT_TEST(miner_for_whom_there_is_no_job_is_disconnected)
{
    struct rig *rig = rig_calm();
    struct rig_miner miner = rig_miner_open(rig, "test/1");
    rig->has_no_commitment = true;
    rig_work(rig, 0x22, true);
    rig_assert_closed(rig, miner.session, STRATUM_CLOSE_NO_JOB);
    rig_free(rig);
}

UNIT_TEST(largest_miner_gets_new_work_first)
{
    struct rig *rig = rig_new("regtest");
    rig->grain_target = rig_target(rig, 1e9);
    rig_start(rig);
    rig->worker_rate = 1e12;
    struct rig_miner small = rig_miner_open(rig, "test/1");
    rig->worker_rate = 1e15;
    struct rig_miner large = rig_miner_open(rig, "test/1");
    rig->worker_rate = 1e13;
    struct rig_miner medium = rig_miner_open(rig, "test/1");
    rig_work(rig, 0x22, true);
    // Job ids are assigned in the order of sending.
    rig_miner_read(&small);
    rig_miner_read(&large);
    rig_miner_read(&medium);
    assert_true(strcmp(large.job.id, medium.job.id) < 0);
    assert_true(strcmp(medium.job.id, small.job.id) < 0);
    rig_free(rig);
}

UNIT_TEST(node_wide_cap_asks_the_largest_first_for_fewer_shares)
{
    struct rig *rig = rig_new("regtest");
    rig->config.shares_per_second_max = 0.6; // three at 0.25 a second are more
    rig->grain_target = rig_target(rig, 1e12);
    rig_start(rig);
    struct rig_miner miners[3];
    double before[3];
    for (size_t i = 0; i < 3; i++) {
        rig->worker_rate = 100 * (double)(i + 1);
        miners[i] = rig_miner_open(rig, "test/1");
        before[i] = miners[i].difficulty;
    }
    // Each miner keeps its hashrate; the last is the largest.
    for (int64_t ms = 0; ms < 400000; ms += 1000) {
        rig_pass_ms(rig, 1000);
        for (size_t i = 0; i < 3; i++) {
            rig_miner_read(&miners[i]);
            if (ms % (int64_t)(4000 * miners[i].difficulty / before[i]) < 1000)
                rig_miner_share(&miners[i]);
        }
    }
    assert_true(miners[0].difficulty < before[0] * 1.5);
    assert_true(miners[1].difficulty < before[1] * 1.5);
    assert_true(miners[2].difficulty > before[2] * 4);
    rig_free(rig);
}

UNIT_TEST(deadline_is_never_behind_once_ticked)
{
    struct rig *rig = rig_started();
    for (size_t i = 0; i < 10; i++) {
        rig_miner_open(rig, "test/1");
        rig_connect(rig, "192.0.2.1");
    }
    size_t ticks = 0;
    for (;; ticks++) {
        struct mono_time next = stratum_next_deadline(rig->stratum);
        if (next.ms == MONO_NEVER.ms)
            break; // all have been silent for too long
        rig_pass_ms(rig, next.ms - rig->now.mono.ms);
        assert_true(stratum_next_deadline(rig->stratum).ms > rig->now.mono.ms);
    }
    assert_true(ticks > 500 && ticks < 20000);
    rig_free(rig);
}

UNIT_TEST(nothing_is_due_without_sessions)
{
    struct rig *rig = rig_calm();
    assert_true(stratum_next_deadline(rig->stratum).ms == MONO_NEVER.ms);
    rig_free(rig);
}
