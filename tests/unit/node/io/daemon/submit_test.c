// Submitting found blocks: to all daemons at once, their results, and daemons that are not
// reachable.
#include <string.h>
#include "node/base/encoding/hex.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

static bool has_report_of_each(struct harness *harness)
{
    return harness->reports_count >= harness->daemons_count;
}

UNIT_TEST(words_of_the_daemons_become_fates)
{
    static const struct {
        const char *result;
        enum block_fate fate;
        const char *reason;
    } cases[] = {
        {nullptr, BLOCK_ACCEPTED, ""},
        {"duplicate", BLOCK_KNOWN, "duplicate"},
        {"duplicate-inconclusive", BLOCK_KNOWN, "duplicate-inconclusive"},
        {"duplicate-invalid", BLOCK_REJECTED, "duplicate-invalid"},
        {"inconclusive", BLOCK_INCONCLUSIVE, "inconclusive"},
        {"inconclusive-not-best-prevblk", BLOCK_STALE, "inconclusive-not-best-prevblk"},
        {"stale-prevblk", BLOCK_STALE, "stale-prevblk"},
        {"bad-fork-prior-finalized", BLOCK_STALE, "bad-fork-prior-finalized"},
        {"high-hash", BLOCK_REJECTED, "high-hash"},
        {"bad-cb-amount", BLOCK_REJECTED, "bad-cb-amount"},
        {"bad-prevblk", BLOCK_REJECTED, "bad-prevblk"},
        {"rejected: bad-witness-merkle-match", BLOCK_REJECTED, "bad-witness-merkle-match"},
        {"rejected: duplicate", BLOCK_KNOWN, "duplicate"},
        {"rejected: already have block 00000000000000000001", BLOCK_KNOWN,
         "already have block 00000000000000000001"},
        {"rejected", BLOCK_REJECTED, "rejected"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct harness harness;
        harness_init(&harness, 1);
        fake_daemon_settings(harness.daemons[0])->submit_result = cases[i].result;
        harness_start(&harness);
        harness_run_until(&harness, has_work);
        struct hash256 id = harness_submit(&harness);
        assert_int_equal(harness.reports_count, 0); // events come later
        harness_run_until(&harness, has_report);
        assert_int_equal(harness.reports[0].fate, cases[i].fate);
        assert_string_equal(harness.reasons[0], cases[i].reason);
        assert_true(hash_equal(&harness.reports[0].hash, &id));
        assert_int_equal(harness.reports[0].daemon, 0);
        harness_clear(&harness);
    }
}

UNIT_TEST(block_that_does_not_decode_is_rejected_but_a_busy_daemon_is_asked_again)
{
    struct harness harness;
    harness_init(&harness, 1);
    struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
    settings->error_method = "submitblock";
    settings->error_message = "Block decode failed";
    settings->error_code = -22;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_submit(&harness);
    harness_run_until(&harness, has_report);
    assert_int_equal(harness.reports[0].fate, BLOCK_REJECTED);
    assert_string_equal(harness.reasons[0], "Block decode failed");

    // The daemon is starting, or cannot write the block: the block may still be valid.
    static const int64_t codes[] = {-28, -25};
    settings->error_message = "not now";
    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        settings->error_code = codes[i];
        harness.reports_count = 0;
        harness_submit(&harness);
        harness_run_for(&harness, 100);
        assert_int_equal(harness.reports_count, 0);
        settings->error_code = 0;
        harness_run_until(&harness, has_report);
        assert_int_equal(harness.reports[0].fate, BLOCK_ACCEPTED);
    }
    harness_clear(&harness);
}

// Temporary reasons: the parent is still on its way, or the daemon's clock is behind.
UNIT_TEST(passing_words_are_asked_about_again)
{
    static const struct {
        const char *result;
        enum block_fate fate; // if the reason persists
        const char *reason;
    } cases[] = {
        {"prev-blk-not-found", BLOCK_UNREACHABLE, "prev-blk-not-found"},
        {"rejected: bad-prevblk", BLOCK_UNREACHABLE, "prev-blk-not-found"},
        {"time-too-new", BLOCK_UNREACHABLE, "time-too-new"},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct harness harness;
        harness_init(&harness, 1);
        struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
        harness_start(&harness);
        harness_run_until(&harness, has_work);
        settings->submit_result = cases[i].result;
        harness_submit(&harness);
        harness_run_for(&harness, 100);
        assert_int_equal(harness.reports_count, 0);
        settings->submit_result = nullptr;
        harness_run_until(&harness, has_report);
        assert_int_equal(harness.reports[0].fate, BLOCK_ACCEPTED);
        harness.reports_count = 0;
        settings->submit_result = cases[i].result;
        harness_submit(&harness);
        harness_run_until(&harness, has_report);
        assert_int_equal(harness.reports[0].fate, cases[i].fate);
        assert_string_equal(harness.reasons[0], cases[i].reason);
        assert_int_equal(test_log_count(&harness.lines, "found block not accepted yet"), 2);
        harness_clear(&harness);
    }
}

UNIT_TEST(last_daemon_that_judges_is_told_as_such)
{
    struct harness harness;
    harness_init(&harness, 2);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    fake_daemon_settings(harness.daemons[1])->submit_result = "high-hash";
    harness_kill(&harness, 0);
    harness_submit(&harness);
    harness_run_until(&harness, has_report);
    assert_int_equal(harness.reports[0].fate, BLOCK_REJECTED);
    assert_false(harness.reports[0].is_final_for_all);
    harness_revive(&harness, 0, 10, 1);
    harness_run_until(&harness, has_report_of_each);
    assert_int_equal(harness.reports[1].fate, BLOCK_ACCEPTED);
    assert_true(harness.reports[1].is_final_for_all);

    harness.reports_count = 0;
    harness_kill(&harness, 0);
    harness_submit(&harness);
    harness_run_until(&harness, has_report_of_each);
    assert_int_equal(harness.reports[1].fate, BLOCK_UNREACHABLE);
    assert_false(harness.reports[1].is_final_for_all);
    harness_clear(&harness);
}

UNIT_TEST(block_goes_to_every_daemon_at_once_and_whole)
{
    struct harness harness;
    harness_init(&harness, 3);
    harness_hurry(&harness);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    fake_daemon_settings(harness.daemons[0])->fault_method = "submitblock";
    fake_daemon_settings(harness.daemons[0])->fault = FAULT_HANG; // does not delay the others
    uint8_t block[100];
    char hex[201];
    harness_make_block(&harness, block);
    hex_encode(block, sizeof(block), hex);
    harness_submit(&harness);
    harness_run_until(&harness, has_two_reports);
    for (size_t i = 1; i < 3; i++) {
        assert_string_equal(fake_daemon_submitted(harness.daemons[i]), hex);
        assert_int_equal(fake_daemon_calls(harness.daemons[i], "submitblock"), 1);
    }
    struct backend_view view;
    backend_get_view(harness.backend, &view);
    assert_int_equal(view.submissions_count, 1);
    fake_daemon_settings(harness.daemons[0])->fault = FAULT_NONE;
    harness_run_until(&harness, has_report_of_each);
    assert_int_equal(harness.reports[2].daemon, 0);
    assert_int_equal(harness.reports[2].fate, BLOCK_ACCEPTED);
    harness_run_for(&harness, 20);
    backend_get_view(harness.backend, &view);
    assert_int_equal(view.submissions_count, 0);
    harness_clear(&harness);
}

UNIT_TEST(faults_delay_a_block_but_do_not_lose_it)
{
    static const enum fake_fault faults[] = {FAULT_HANG,  FAULT_GARBAGE,       FAULT_HTTP_500,
                                             FAULT_EMPTY, FAULT_CLOSE_AT_ONCE, FAULT_CLOSE_MID_BODY,
                                             FAULT_RESET};
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        struct harness harness;
        harness_init(&harness, 1);
        harness_hurry(&harness);
        harness_start(&harness);
        harness_run_until(&harness, has_work);
        fake_daemon_settings(harness.daemons[0])->fault = faults[i];
        struct hash256 id = harness_submit(&harness);
        harness_run_for(&harness, 50);
        assert_int_equal(harness.reports_count, 0);
        fake_daemon_settings(harness.daemons[0])->fault = FAULT_NONE;
        harness_run_until(&harness, has_report);
        assert_int_equal(harness.reports[0].fate, BLOCK_ACCEPTED);
        assert_true(hash_equal(&harness.reports[0].hash, &id));
        assert_int_equal(test_log_count(&harness.lines, "found block not accepted yet"), 1);
        harness_clear(&harness);
    }
}

// Tries follow after 250, 750 and 1750 ms; the last one would be too late.
#define SUBMIT_FOR_MS 1700
#define AFTER_TRY_MS  800

UNIT_TEST(block_is_sent_again_as_soon_as_the_daemon_is_back)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.submit_for_ms = SUBMIT_FOR_MS;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_submit_unheard(&harness);
    harness_run_for(&harness, AFTER_TRY_MS);
    assert_int_equal(harness.reports_count, 0);
    harness_revive(&harness, 0, 10, 1);
    harness_run_until(&harness, has_report);
    assert_int_equal(harness.reports[0].fate, BLOCK_ACCEPTED);
    harness_clear(&harness);
}

UNIT_TEST(block_is_sent_again_as_soon_as_the_daemon_has_another_tip)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.submit_for_ms = SUBMIT_FOR_MS;
    fake_daemon_settings(harness.daemons[0])->submit_result = "prev-blk-not-found";
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_submit(&harness);
    harness_run_for(&harness, AFTER_TRY_MS);
    assert_int_equal(harness.reports_count, 0);
    fake_daemon_settings(harness.daemons[0])->submit_result = nullptr;
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, has_report);
    assert_int_equal(harness.reports[0].fate, BLOCK_ACCEPTED);
    harness_clear(&harness);
}

// After a crash a daemon may lack several found blocks.
UNIT_TEST(block_is_sent_again_as_soon_as_the_daemon_has_the_one_below)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.submit_for_ms = SUBMIT_FOR_MS;
    fake_daemon_settings(harness.daemons[0])->submit_result = "prev-blk-not-found";
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    uint8_t below[100];
    uint8_t above[100];
    struct hash256 below_id = harness_make_block(&harness, below);
    struct hash256 above_id = harness_make_block_on(below_id, above);
    backend_submit_block(harness.backend, &above_id, above, sizeof(above));
    harness_run_for(&harness, AFTER_TRY_MS);
    assert_int_equal(harness.reports_count, 0);
    fake_daemon_settings(harness.daemons[0])->submit_result = nullptr;
    backend_submit_block(harness.backend, &below_id, below, sizeof(below));
    harness_run_until(&harness, has_two_reports);
    assert_int_equal(harness.reports[1].fate, BLOCK_ACCEPTED);
    harness_clear(&harness);
}

static size_t submits(const struct harness *harness)
{
    return fake_daemon_calls(harness->daemons[0], "submitblock");
}

static bool has_submit(struct harness *harness)
{
    return submits(harness) > 0;
}

UNIT_TEST(repeated_blocks_go_one_at_a_time_but_delay_no_new_block)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.submit_for_ms = harness.config.template_timeout_ms = 60000;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    fake_daemon_settings(harness.daemons[0])->submit_delay_ms = 60000;
    uint8_t block[100];
    for (uint8_t i = 0; i < 3; i++) {
        struct hash256 id = harness_make_block_on((struct hash256){{i}}, block);
        backend_submit_again(harness.backend, &id, block, sizeof(block));
    }
    harness_run_until(&harness, has_submit);
    harness_run_for(&harness, 50);
    assert_int_equal(submits(&harness), 1);
    fake_daemon_settings(harness.daemons[0])->submit_delay_ms = 0;
    struct hash256 found = harness_submit(&harness);
    harness_run_until(&harness, has_report_of_each);
    assert_true(hash_equal(&harness.reports[0].hash, &found));
    assert_int_equal(submits(&harness), 2);
    harness_clear(&harness);
}

static bool has_two_submits(struct harness *harness)
{
    return submits(harness) >= 2;
}

UNIT_TEST(repeated_block_delays_no_second_attempt_of_a_new_one)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.submit_for_ms = harness.config.template_timeout_ms = 60000;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
    settings->submit_delay_ms = 60000;
    uint8_t block[100];
    struct hash256 id = harness_make_block_on((struct hash256){{1}}, block);
    backend_submit_again(harness.backend, &id, block, sizeof(block));
    harness_run_until(&harness, has_submit);
    settings->submit_delay_ms = 0;
    settings->submit_result = "time-too-new";
    struct hash256 found = harness_submit(&harness);
    harness_run_until(&harness, has_two_submits);
    settings->submit_result = nullptr;
    harness_run_until(&harness, has_report);
    assert_true(hash_equal(&harness.reports[0].hash, &found));
    assert_int_equal(harness.reports[0].fate, BLOCK_ACCEPTED);
    assert_int_equal(submits(&harness), 3);
    harness_clear(&harness);
}

UNIT_TEST(repeated_block_waits_for_the_result_of_its_parent)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.submit_for_ms = 60000;
    fake_daemon_settings(harness.daemons[0])->submit_result = "time-too-new";
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    uint8_t below[100], above[100];
    struct hash256 below_id = harness_make_block(&harness, below);
    struct hash256 above_id = harness_make_block_on(below_id, above);
    backend_submit_again(harness.backend, &above_id, above, sizeof(above));
    backend_submit_again(harness.backend, &below_id, below, sizeof(below));
    harness_run_until(&harness, has_submit);
    harness_run_for(&harness, 50);
    size_t refused = submits(&harness);
    char hex[2 * sizeof(below) + 1];
    hex_encode(below, sizeof(below), hex);
    assert_string_equal(fake_daemon_submitted(harness.daemons[0]), hex);
    fake_daemon_settings(harness.daemons[0])->submit_result = nullptr;
    harness_run_until(&harness, has_two_reports);
    assert_true(hash_equal(&harness.reports[1].hash, &above_id));
    assert_int_equal(submits(&harness), refused + 2);
    harness_clear(&harness);
}

static bool is_second_known(struct harness *harness)
{
    return harness_daemon_view(harness, 1).state == DAEMON_READY;
}

// bitcoind would lose blocks if it got one while reindexing.
UNIT_TEST(daemon_that_reads_its_chain_gets_no_block_before_it_is_done)
{
    struct harness harness;
    harness_init(&harness, 2);
    harness.config.probe_ms = 50;
    fake_daemon_settings(harness.daemons[1])->says_syncing = true;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_run_until(&harness, is_second_known);
    harness_submit(&harness);
    harness_run_until(&harness, has_report);
    harness_run_for(&harness, AFTER_TRY_MS);
    assert_int_equal(harness.reports[0].daemon, 0);
    assert_int_equal(fake_daemon_calls(harness.daemons[1], "submitblock"), 0);
    fake_daemon_settings(harness.daemons[1])->says_syncing = false;
    harness_run_until(&harness, has_two_reports);
    assert_int_equal(harness.reports[1].fate, BLOCK_ACCEPTED);
    harness_clear(&harness);
}

static void say_reading(struct fake_daemon_settings *settings, bool is_reading)
{
    settings->says_syncing = is_reading;
    settings->error_method = "getblocktemplate";
    settings->error_message = "Bitcoin Core is in initial sync and waiting for blocks...";
    settings->error_code = is_reading ? -10 : 0;
}

static bool is_first_syncing(struct harness *harness)
{
    return harness_daemon_view(harness, 0).state == DAEMON_SYNCING;
}

// After a crash the daemon is probed less often than the pending block is retried.
UNIT_TEST(daemon_that_starts_anew_says_first_whether_it_reads_its_chain)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.backoff_min_ms = 1500;
    harness.config.submit_for_ms = 20000;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_submit_unheard(&harness);
    harness_run_for(&harness, AFTER_TRY_MS);
    harness_revive(&harness, 0, 10, 1);
    say_reading(fake_daemon_settings(harness.daemons[0]), true);
    harness_run_until(&harness, is_first_syncing);
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "submitblock"), 0);
    say_reading(fake_daemon_settings(harness.daemons[0]), false);
    harness_run_until(&harness, has_report);
    assert_int_equal(harness.reports[0].fate, BLOCK_ACCEPTED);
    harness_clear(&harness);
}

// A stored block is submitted before the state of the daemon is known.
UNIT_TEST(block_of_an_earlier_life_waits_for_the_first_word_of_the_daemon)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.submit_for_ms = 20000;
    say_reading(fake_daemon_settings(harness.daemons[0]), true);
    harness_start(&harness);
    harness_submit(&harness);
    harness_run_until(&harness, is_first_syncing);
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "submitblock"), 0);
    say_reading(fake_daemon_settings(harness.daemons[0]), false);
    harness_run_until(&harness, has_report);
    assert_int_equal(harness.reports[0].fate, BLOCK_ACCEPTED);
    harness_clear(&harness);
}

// Sending megabytes over a slow connection takes longer than any other call.
UNIT_TEST(block_that_takes_long_has_more_time_with_each_try)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.template_timeout_ms = 100;
    harness.config.submit_for_ms = 5000;
    fake_daemon_settings(harness.daemons[0])->submit_delay_ms = 350;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_submit(&harness);
    harness_run_until(&harness, has_report);
    assert_int_equal(harness.reports[0].fate, BLOCK_ACCEPTED);
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "submitblock"), 3); // 100, 200, 400 ms
    harness_clear(&harness);
}

UNIT_TEST(block_that_reaches_nobody_is_given_up_after_its_time)
{
    struct harness harness;
    harness_init(&harness, 2);
    harness.config.submit_for_ms = 300;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_kill(&harness, 0);
    int64_t began_ms = net_loop_now(harness.loop).mono.ms;
    harness_submit(&harness);
    harness_run_until(&harness, has_report_of_each);
    int64_t took_ms = net_loop_now(harness.loop).mono.ms - began_ms;
    assert_int_equal(harness.reports[0].daemon, 1);
    assert_int_equal(harness.reports[0].fate, BLOCK_ACCEPTED);
    assert_int_equal(harness.reports[1].daemon, 0);
    assert_int_equal(harness.reports[1].fate, BLOCK_UNREACHABLE);
    assert_true(took_ms >= 300);
    harness_clear(&harness);
}

static bool has_height_12(struct harness *harness)
{
    return harness->template_height == 12;
}

UNIT_TEST(accepted_block_brings_a_fresh_template_at_once)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.poll_ms = 60000;
    harness.config.refresh_ms = 60000;
    harness.config.unsafe_after_ms = 60000;
    struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
    settings->has_no_longpoll = true;
    settings->has_no_wait = true;
    settings->submit_extends = true;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_run_for(&harness, 50);
    struct hash256 id = harness_submit(&harness);
    harness_run_until(&harness, has_height_12);
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "getbestblockhash"), 1);
    assert_true(hash_equal(&harness.template_prev, &id));
    harness_clear(&harness);
}

UNIT_TEST(backend_may_be_freed_with_blocks_on_their_way)
{
    for (int64_t ms = 0; ms < 20; ms++) {
        struct harness harness;
        harness_init(&harness, 2);
        harness_start(&harness);
        harness_run_for(&harness, ms);
        harness_submit(&harness);
        harness_submit(&harness);
        harness_run_for(&harness, ms % 3);
        harness_expect_silent_end(&harness);
        harness_clear(&harness);
    }
}
