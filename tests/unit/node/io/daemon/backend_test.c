// Templates, long-polls, fail-over and the watchdog, with fake daemons and all their faults.
#include <stdio.h>
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

UNIT_TEST(template_of_a_working_daemon_arrives)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness_start(&harness);
    assert_int_equal(harness.templates_count, 0); // events come later
    harness_run_until(&harness, has_work);
    struct hash256 tip = fake_daemon_tip(harness.daemons[0]);
    assert_int_equal(harness.template_height, 11);
    assert_true(hash_equal(&harness.template_prev, &tip));
    assert_int_equal(harness.new_blocks_count, 1);

    struct backend_view view;
    backend_get_view(harness.backend, &view);
    assert_true(view.has_work);
    assert_int_equal(view.template_height, 11);
    assert_int_equal(view.daemons[0].state, DAEMON_READY);
    assert_true(view.daemons[0].is_active);
    assert_int_equal(view.daemons[0].height, 10);
    assert_true(hash_equal(&view.daemons[0].tip, &tip));
    assert_true(view.daemons[0].latency_ms >= 0);
    assert_string_equal(view.daemons[0].error.text, "");
    harness_clear(&harness);
}

static bool has_height_12(struct harness *harness)
{
    return harness->template_height == 12;
}

static bool has_template_of_tip(struct harness *harness)
{
    return harness->template_height == fake_daemon_height(harness->daemons[0]) + 1;
}

static bool has_longpoll_waiting(struct harness *harness)
{
    return fake_daemon_longpolls(harness->daemons[0]) == 1;
}

static bool has_wait(struct harness *harness)
{
    return fake_daemon_has_wait(harness->daemons[0]);
}

UNIT_TEST(new_block_comes_by_long_poll_not_by_poll)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.poll_ms = 60000;
    harness.config.probe_ms = 60000;
    harness.config.refresh_ms = 60000;
    harness.config.unsafe_after_ms = 60000;
    fake_daemon_settings(harness.daemons[0])->has_no_wait = true;
    harness_start(&harness);
    harness_run_until(&harness, has_longpoll_waiting);
    for (int i = 0; i < 5; i++) {
        fake_daemon_mine(harness.daemons[0], 1, 1);
        harness_run_until(&harness, has_template_of_tip);
        harness_run_until(&harness, has_longpoll_waiting);
    }
    assert_int_equal(harness.new_blocks_count, 6);
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "getbestblockhash"), 0);
    harness_clear(&harness);
}

UNIT_TEST(poll_finds_a_new_block_where_there_is_no_long_poll)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.refresh_ms = 60000;
    fake_daemon_settings(harness.daemons[0])->has_no_longpoll = true;
    fake_daemon_settings(harness.daemons[0])->has_no_wait = true;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, has_height_12);
    assert_false(harness_daemon_view(&harness, 0).has_longpoll);
    assert_int_equal(test_log_count(&harness.lines, "long-poll not available"), 1);
    assert_int_equal(harness.unsafe_count, 0);
    harness_clear(&harness);
}

static bool has_failed_ten_times(struct harness *harness)
{
    return harness_daemon_view(harness, 0).failures_count >= 10;
}

static bool has_no_longpoll(struct harness *harness)
{
    return has_work(harness) && !harness_daemon_view(harness, 0).has_longpoll;
}

UNIT_TEST(long_poll_that_never_waits_is_given_up)
{
    struct harness harness;
    harness_init(&harness, 1);
    fake_daemon_settings(harness.daemons[0])->longpoll_never_waits = true;
    fake_daemon_settings(harness.daemons[0])->has_no_wait = true;
    harness_start(&harness);
    harness_run_until(&harness, has_no_longpoll);
    size_t calls = fake_daemon_calls(harness.daemons[0], "getblocktemplate");
    assert_true(calls >= 4 && calls < 40);
    assert_int_equal(test_log_count(&harness.lines, "it answers at once"), 1);
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, has_height_12);
    harness_clear(&harness);
}

// Each abandoned long-poll occupies one of bitcoind's few threads until the next block.
UNIT_TEST(daemon_that_fails_again_and_again_is_not_filled_with_longpolls)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.poll_ms = 20;
    struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
    settings->error_method = "getbestblockhash";
    settings->error_message = "busy";
    settings->error_code = -1;
    harness_start(&harness);
    harness_run_until(&harness, has_failed_ten_times);
    assert_int_equal(fake_daemon_longpolls_begun(harness.daemons[0]), 0);

    harness_kill(&harness, 0); // none of the two works now
    harness_run_until(&harness, is_unsafe);
    harness_revive(&harness, 0, 10, 1);
    harness_run_until(&harness, has_wait);
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, has_longpoll_waiting);
    harness_clear(&harness);
}

static bool has_three_templates(struct harness *harness)
{
    return harness->templates_count >= 3;
}

UNIT_TEST(template_is_refreshed_without_a_new_block)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness_start(&harness);
    harness_run_until(&harness, has_three_templates);
    assert_int_equal(harness.new_blocks_count, 1);
    assert_int_equal(harness.unsafe_count, 0);
    harness_clear(&harness);
}

UNIT_TEST(work_stays_safe_while_the_tip_is_confirmed)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness_hurry(&harness);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_run_for(&harness, 2 * HARNESS_UNSAFE_MS);
    assert_int_equal(harness.unsafe_count, 0);
    assert_int_equal(harness.new_blocks_count, 1);
    harness_clear(&harness);
}

struct fault_case {
    enum fake_fault fault;
    const char *error; // part of the message
};

static const struct fault_case faults[] = {
    {FAULT_HANG, "no answer from"},
    {FAULT_GARBAGE, "is not JSON-RPC"},
    {FAULT_NOT_HTTP, "incomplete or invalid HTTP answer"},
    {FAULT_HTTP_500, "is not JSON-RPC (HTTP 500)"},
    {FAULT_EMPTY, "empty answer from"},
    {FAULT_CLOSE_AT_ONCE, "its rpcallowip includes this machine, start Bitcoin Core if it has"},
    {FAULT_RESET, "https://"},
    {FAULT_CLOSE_MID_BODY, ": start Bitcoin Core if it has stopped"},
    {FAULT_HUGE, "is larger than 64 MiB"},
    {FAULT_DRIP, "no answer from"},
    {FAULT_REDIRECT, "redirect (HTTP 302)"},
    {FAULT_ENDLESS_HEADER, "is larger than"},
};
#define FAULTS_COUNT (sizeof(faults) / sizeof(faults[0]))

static void assert_error(struct harness *harness, size_t i, const char *part)
{
    struct daemon_view view = harness_daemon_view(harness, i);
    if (strstr(view.error.text, part) == nullptr)
        fail_msg("daemon %zu: '%s' lacks '%s'", i, view.error.text, part);
}

static bool first_is_down_second_works(struct harness *harness)
{
    return has_work(harness) && is_second_active(harness) &&
           harness_daemon_view(harness, 0).error.text[0] != '\0';
}

UNIT_TEST(daemon_that_is_broken_from_the_start_is_passed_over)
{
    for (size_t i = 0; i < FAULTS_COUNT; i++) {
        struct harness harness;
        harness_init(&harness, 2);
        bool is_large = faults[i].fault == FAULT_HUGE || faults[i].fault == FAULT_ENDLESS_HEADER;
        harness_hurry(&harness);
        harness.config.unsafe_after_ms = 5000;
        harness.config.request_timeout_ms = is_large ? 5000 : 100;
        fake_daemon_settings(harness.daemons[0])->fault = faults[i].fault;
        harness_start(&harness);
        harness_run_until(&harness, first_is_down_second_works);
        assert_error(&harness, 0, faults[i].error);
        assert_int_equal(harness_daemon_view(&harness, 0).state, DAEMON_DOWN);
        assert_int_equal(harness.unsafe_count, 0);
        harness_clear(&harness);
    }
}

// The only daemon fails while it is in use: work stops within the limit and resumes when the daemon
// recovers.
UNIT_TEST(work_ends_and_comes_back)
{
    for (size_t i = 0; i < FAULTS_COUNT; i++) {
        struct harness harness;
        harness_init(&harness, 1);
        harness_hurry(&harness);
        harness_start(&harness);
        harness_run_until(&harness, has_work);
        fake_daemon_settings(harness.daemons[0])->fault = faults[i].fault;
        harness_run_until(&harness, is_unsafe);
        assert_non_null(strstr(harness.unsafe_reason, "tip not confirmed by a full node"));
        assert_int_equal(harness.new_blocks_count, 1);
        fake_daemon_settings(harness.daemons[0])->fault = FAULT_NONE;
        harness_run_until(&harness, has_work);
        assert_int_equal(harness.new_blocks_count,
                         2); // reported as new, because miners were disconnected
        assert_int_equal(harness.unsafe_count, 1);
        assert_string_equal(harness_daemon_view(&harness, 0).error.text, "");
        harness_clear(&harness);
    }
}

UNIT_TEST(fault_of_a_single_method_is_a_fault_too)
{
    static const char *const methods[] = {"getblocktemplate", "getblockchaininfo"};
    for (size_t i = 0; i < 2; i++) {
        struct harness harness;
        harness_init(&harness, 2);
        harness_hurry(&harness);
        harness.config.unsafe_after_ms =
            500; // time-out, one or two tries, and the other daemon's answer
        harness_start(&harness);
        harness_run_until(&harness, is_first_active);
        harness_run_until(&harness, has_work);
        fake_daemon_settings(harness.daemons[0])->fault_method = methods[i];
        fake_daemon_settings(harness.daemons[0])->fault = FAULT_HANG;
        harness_run_until(&harness, is_second_active);
        harness_run_for(&harness, 550);
        assert_int_equal(harness.unsafe_count, 0);
        harness_clear(&harness);
    }
}

UNIT_TEST(killed_daemon_is_failed_over_and_returned_to_after_good_minutes)
{
    struct harness harness;
    harness_init(&harness, 2);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    assert_int_equal(harness_active(&harness), 0);
    harness_kill(&harness, 0);
    harness_run_until(&harness, is_second_active);
    fake_daemon_mine(harness.daemons[1], 1, 1);
    harness_run_until(&harness, has_height_12);
    assert_error(&harness, 0, "connection refused by");
    harness_revive(&harness, 0, 11, 1);
    int64_t revived_ms = net_loop_now(harness.loop).mono.ms;
    harness_run_until(&harness, is_first_active);
    int64_t took_ms = net_loop_now(harness.loop).mono.ms - revived_ms;
    assert_true(took_ms >= harness.config.return_after_ms);
    harness_run_for(&harness, 300);
    assert_int_equal(harness.unsafe_count, 0);
    assert_int_equal(harness.new_blocks_count, 2); // one per block, none for changing daemons
    assert_int_equal(test_log_count(&harness.lines, "coin daemon works again"), 1);
    harness_clear(&harness);
}

UNIT_TEST(preferred_daemon_is_waited_for_at_the_start)
{
    struct harness harness;
    harness_init(&harness, 3);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    assert_int_equal(harness_active(&harness), 0);
    assert_int_equal(test_log_count(&harness.lines, "using this coin daemon for"), 1);
    harness_clear(&harness);
}

UNIT_TEST(daemon_of_another_chain_is_refused_with_what_to_do)
{
    struct harness harness;
    harness_init(&harness, 2);
    fake_daemon_settings(harness.daemons[0])->chain = "test";
    harness_start(&harness);
    harness_run_until(&harness, first_is_down_second_works);
    assert_int_equal(harness_daemon_view(&harness, 0).state, DAEMON_WRONG_CHAIN);
    assert_error(&harness, 0,
                 "is on the chain \"test\", but this pool is on regtest (\"regtest\")");
    assert_error(&harness, 0, "start Bitcoin Core on that chain");
    harness_clear(&harness);
}

UNIT_TEST(daemon_that_changes_its_chain_is_left)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness_hurry(&harness);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    fake_daemon_settings(harness.daemons[0])->chain = "main";
    harness_run_until(&harness, is_unsafe);
    assert_int_equal(harness_daemon_view(&harness, 0).state, DAEMON_WRONG_CHAIN);
    assert_non_null(strstr(harness.unsafe_reason, "is on the chain \"main\""));
    harness_clear(&harness);
}

static bool first_has_error(struct harness *harness)
{
    return harness_daemon_view(harness, 0).error.text[0] != '\0';
}

UNIT_TEST(words_of_the_daemon_are_translated)
{
    static const struct {
        int64_t code;
        const char *message;
        const char *part;
        enum daemon_state state;
        bool says_syncing;
    } cases[] = {
        {-10, "is in initial sync", "still downloading the chain (is in initial sync)",
         DAEMON_SYNCING, false},
        {-9, "is not connected!", "has no peers (is not connected!)", DAEMON_SYNCING, true},
        {-9, "is not connected!", "has no peers (is not connected!)", DAEMON_DOWN, false},
        {-28, "Verifying blocks", "is starting: Verifying blocks", DAEMON_DOWN, false},
        {-32601, "Method not found", "does not support getblocktemplate", DAEMON_DOWN, false},
        {-8, "odd\nwords", "rejected getblocktemplate: odd words (code -8)", DAEMON_DOWN, false},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct harness harness;
        harness_init(&harness, 1);
        struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
        settings->says_syncing = cases[i].says_syncing;
        settings->error_code = cases[i].code;
        settings->error_message = cases[i].message;
        settings->error_method = "getblocktemplate";
        harness_start(&harness);
        harness_run_until(&harness, first_has_error);
        assert_error(&harness, 0, cases[i].part);
        harness_run_for(&harness, 100); // successful probes do not clear the error
        assert_error(&harness, 0, cases[i].part);
        assert_int_equal(harness_daemon_view(&harness, 0).state, cases[i].state);
        settings->error_code = 0;
        harness_run_until(&harness, has_work);
        assert_string_equal(harness_daemon_view(&harness, 0).error.text, "");
        harness_clear(&harness);
    }
}

UNIT_TEST(daemon_that_still_downloads_is_used_only_for_want_of_another)
{
    struct harness harness;
    harness_init(&harness, 2);
    fake_daemon_settings(harness.daemons[0])->says_syncing = true;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    assert_int_equal(harness_active(&harness), 1);
    assert_int_equal(test_log_count(&harness.lines, "still downloading the chain"), 1);
    harness_kill(&harness, 1);
    harness_run_until(&harness, is_first_active);
    harness_clear(&harness);
}

static bool has_failed_often(struct harness *harness)
{
    return harness_daemon_view(harness, 0).failures_count >= 10;
}

UNIT_TEST(trouble_is_logged_once_not_at_every_try)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness_hurry(&harness);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_kill(&harness, 0);
    harness_run_until(&harness, is_unsafe);
    harness_run_until(&harness, has_failed_often);
    size_t logged = test_log_count(&harness.lines, "coin daemon not usable");
    assert_true(logged >= 1 && logged <= 2); // the interrupted call, then "connection refused"
    harness_revive(&harness, 0, 10, 1);
    harness_run_until(&harness, has_work);
    assert_int_equal(test_log_count(&harness.lines, "coin daemon works again"), 1);
    harness_clear(&harness);
}

UNIT_TEST(daemon_that_gives_no_template_is_chosen_without_a_word)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness_hurry(&harness);
    struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
    settings->error_code = -10;
    settings->error_message = "is in initial sync";
    settings->error_method = "getblocktemplate";
    harness_start(&harness);
    harness_run_until(&harness, has_failed_often);
    assert_int_equal(test_log_count(&harness.lines, "using this coin daemon for templates"), 1);
    harness_clear(&harness);
}

UNIT_TEST(tries_become_rarer)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.backoff_min_ms = 20;
    harness.config.backoff_max_ms = 160;
    harness_kill(&harness, 0);
    harness_start(&harness);
    harness_run_for(&harness, 800);
    uint64_t failures = harness_daemon_view(&harness, 0).failures_count;
    // 20 + 40 + 80 + 160 + 160 + ..., each at most halved: 6 to 14 tries in 800 ms, fewer on a busy
    // machine.
    assert_true(failures >= 3 && failures <= 15);
    harness_clear(&harness);
}

UNIT_TEST(templates_that_stay_behind_their_own_tip_lead_to_another_daemon)
{
    struct harness harness;
    harness_init(&harness, 2);
    fake_daemon_settings(harness.daemons[0])->template_is_stuck = true;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    assert_int_equal(harness_active(&harness), 0);
    fake_daemon_mine(harness.daemons[0], 1, 1);
    fake_daemon_mine(harness.daemons[1], 1, 1);
    harness_run_until(&harness, has_height_12);
    assert_int_equal(harness_active(&harness), 1);
    assert_error(&harness, 0, "do not build on its own tip");
    assert_int_equal(harness.unsafe_count, 0);
    harness_clear(&harness);
}

UNIT_TEST(templates_that_stay_behind_end_the_work_where_there_is_no_other)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.behind_after_ms = 60000; // the watchdog alone
    fake_daemon_settings(harness.daemons[0])->template_is_stuck = true;
    harness_hurry(&harness);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, is_unsafe);
    harness_clear(&harness);
}

UNIT_TEST(daemon_behind_the_others_is_left)
{
    for (int tells_no_work = 0; tells_no_work < 2; tells_no_work++) {
        struct harness harness;
        harness_init(&harness, 2);
        fake_daemon_settings(harness.daemons[1])->tells_no_chainwork = tells_no_work != 0;
        harness_start(&harness);
        harness_run_until(&harness, has_work);
        assert_int_equal(harness_active(&harness), 0);
        fake_daemon_mine(harness.daemons[1], 1, 1); // the first one has lost its network
        harness_run_until(&harness, has_height_12);
        assert_int_equal(harness_active(&harness), 1);
        assert_error(&harness, 0, "its tip (height 10) is behind the tip of");
        fake_daemon_mine(harness.daemons[0], 1, 1);
        harness_run_until(&harness, is_first_active); // after good minutes
        assert_string_equal(harness_daemon_view(&harness, 0).error.text, "");
        assert_int_equal(harness.unsafe_count, 0);
        harness_clear(&harness);
    }
}

static bool has_height_14(struct harness *harness)
{
    return harness->template_height == 14;
}

UNIT_TEST(daemon_that_lags_does_not_lead_back_to_an_older_tip)
{
    struct harness harness;
    harness_init(&harness, 2);
    fake_daemon_mine(harness.daemons[0], 2, 1);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    assert_int_equal(harness.template_height, 13);
    harness_kill(&harness, 0);
    harness_run_until(&harness, is_second_active);
    harness_run_for(&harness, 150);
    assert_int_equal(harness.template_height, 13); // its tip is at 10
    fake_daemon_mine(harness.daemons[1], 3, 1);
    harness_run_until(&harness, has_height_14);
    assert_int_equal(harness.unsafe_count, 0);
    harness_clear(&harness);
}

static bool is_back_at_11(struct harness *harness)
{
    return harness->template_height == 11;
}

UNIT_TEST(older_tip_is_taken_when_nobody_confirms_the_newer_one)
{
    struct harness harness;
    harness_init(&harness, 2);
    fake_daemon_mine(harness.daemons[0], 2, 1);
    harness_hurry(&harness);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_kill(&harness, 0);
    harness_run_until(&harness, is_back_at_11);
    assert_int_equal(harness.unsafe_count, 1); // miners were disconnected meanwhile
    harness_clear(&harness);
}

UNIT_TEST(reorganisation_of_the_active_daemon_is_followed)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness_start(&harness);
    harness_run_until(&harness, has_wait);
    struct hash256 old = harness.template_prev;
    fake_daemon_reorganise(harness.daemons[0], 2, 3, 9);
    harness_run_until(&harness, has_height_12);
    assert_false(hash_equal(&old, &harness.template_prev));
    harness_clear(&harness);
}
