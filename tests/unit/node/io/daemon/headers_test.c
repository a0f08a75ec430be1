// Fetching headers: short and long gaps, with and without batches, during reorganisations and
// failures.
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

static bool is_finished(struct harness *harness)
{
    return harness->headers_finished_count > 0;
}

// Marks the first `known` + 1 headers of daemon 0's chain as known.
static void know_chain(struct harness *harness, int64_t known)
{
    for (int64_t height = 0; height <= known; height++) {
        struct hash256 id = fake_daemon_id(harness->daemons[0], height);
        harness_know_header(harness, &id);
    }
}

static void start_fetching(struct harness *harness)
{
    struct hash256 tip = fake_daemon_tip(harness->daemons[0]);
    harness_start(harness);
    harness_run_until(harness, has_work);
    harness->headers_finished_count = 0;
    backend_fetch_headers(harness->backend, &tip);
    assert_int_equal(harness->headers_count, 0); // events come later
}

static void assert_fetched(struct harness *harness, size_t count)
{
    struct hash256 tip = fake_daemon_tip(harness->daemons[0]);
    assert_int_equal(harness->headers_finished_count, 1);
    assert_int_equal(harness->headers_result, HEADERS_DONE);
    assert_int_equal(harness->headers_count, count);
    assert_false(harness->headers_broke_order);
    if (count > 0)
        assert_true(hash_equal(&harness->headers_last, &tip));
}

UNIT_TEST(known_tip_is_finished_at_once)
{
    struct harness harness;
    harness_init(&harness, 1);
    know_chain(&harness, 10);
    start_fetching(&harness);
    harness_run_until(&harness, is_finished);
    assert_fetched(&harness, 0);
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "getblockheader"), 0);
    harness_clear(&harness);
}

UNIT_TEST(short_gaps_cost_one_call_per_header)
{
    for (int64_t gap = 1; gap <= 8; gap++) {
        struct harness harness;
        harness_init(&harness, 1);
        know_chain(&harness, 10 - gap);
        start_fetching(&harness);
        harness_run_until(&harness, is_finished);
        assert_fetched(&harness, (size_t)gap);
        assert_int_equal(harness.headers_calls, 1);
        assert_int_equal(fake_daemon_calls(harness.daemons[0], "getblockheader"), gap);
        // That one is of the probe, for the daemon's first block.
        assert_int_equal(fake_daemon_calls(harness.daemons[0], "getblockhash"), 1);
        harness_clear(&harness);
    }
}

UNIT_TEST(gap_of_thousands_is_closed_in_batches)
{
    struct harness harness;
    harness_init(&harness, 1);
    fake_daemon_mine(harness.daemons[0], 4990, 1);
    know_chain(&harness, 777);
    start_fetching(&harness);
    size_t requests = fake_daemon_requests(harness.daemons[0]);
    harness_run_until(&harness, is_finished);
    requests = fake_daemon_requests(harness.daemons[0]) - requests;
    assert_fetched(&harness, 5000 - 777);
    // 9 requests to detect the long gap, 3 to find its start, 2 for each of 22 chunks, and some for
    // other purposes.
    assert_true(requests < 9 + 3 + 44 + 40);
    harness_clear(&harness);
}

UNIT_TEST(every_foot_of_a_long_gap_is_found)
{
    static const int64_t known[] = {0, 1, 2, 63, 64, 65, 299, 300, 301, 389, 390};
    for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
        struct harness harness;
        harness_init(&harness, 1);
        fake_daemon_mine(harness.daemons[0], 390, 1);
        know_chain(&harness, known[i]);
        start_fetching(&harness);
        harness_run_until(&harness, is_finished);
        assert_fetched(&harness, 400 - (size_t)known[i]);
        harness_clear(&harness);
    }
}

UNIT_TEST(daemons_without_batches_are_asked_singly)
{
    static const enum fake_batch kinds[] = {BATCH_REFUSED, BATCH_HTTP_400, BATCH_RESETS};
    for (size_t i = 0; i < 3; i++) {
        struct harness harness;
        harness_init(&harness, 1);
        fake_daemon_mine(harness.daemons[0], 290, 1);
        fake_daemon_settings(harness.daemons[0])->batch = kinds[i];
        know_chain(&harness, 20);
        start_fetching(&harness);
        harness_run_until(&harness, is_finished);
        assert_fetched(&harness, 280);
        assert_int_equal(test_log_count(&harness.lines, "cannot fetch headers"), 0);
        harness_clear(&harness);
    }
}

static bool is_slow(struct harness *harness)
{
    return harness_daemon_view(harness, 0).is_slow;
}

UNIT_TEST(batches_are_tried_again_once_a_daemon_turns_out_to_be_slow)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.config.template_timeout_ms = 60000;
    struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
    settings->batch = BATCH_HTTP_400;
    know_chain(&harness, 0);
    start_fetching(&harness);
    harness_run_until(&harness, is_finished);
    settings->batch = BATCH_TAKEN;
    settings->fault = FAULT_HANG;
    settings->fault_method = "getblocktemplate";
    harness_run_until(&harness, is_slow);

    fake_daemon_mine(harness.daemons[0], 200, 1);
    struct hash256 tip = fake_daemon_tip(harness.daemons[0]);
    size_t requests = fake_daemon_requests(harness.daemons[0]);
    harness.headers_finished_count = 0;
    backend_fetch_headers(harness.backend, &tip);
    harness_run_until(&harness, is_finished);
    assert_in_range(fake_daemon_requests(harness.daemons[0]) - requests, 1, 200);
    harness_clear(&harness);
}

UNIT_TEST(batch_that_lacks_a_reply_is_tried_again_later)
{
    struct harness harness;
    harness_init(&harness, 1);
    fake_daemon_mine(harness.daemons[0], 90, 1);
    fake_daemon_settings(harness.daemons[0])->batch = BATCH_SHORT;
    know_chain(&harness, 20);
    start_fetching(&harness);
    harness_run_for(&harness, 200);
    assert_int_equal(harness.headers_finished_count, 0);
    assert_int_equal(test_log_count(&harness.lines, "cannot fetch headers"), 1);
    assert_int_equal(test_log_count(&harness.lines, "is incomplete"), 1);
    fake_daemon_settings(harness.daemons[0])->batch = BATCH_TAKEN;
    harness_run_until(&harness, is_finished);
    assert_fetched(&harness, 80);
    harness_clear(&harness);
}

UNIT_TEST(fork_is_followed_down_to_where_it_left)
{
    static const size_t depths[] = {1, 5, 9, 70};
    for (size_t i = 0; i < 4; i++) {
        struct harness harness;
        harness_init(&harness, 1);
        fake_daemon_mine(harness.daemons[0], 90, 1);
        know_chain(&harness, 100);
        fake_daemon_reorganise(harness.daemons[0], depths[i], depths[i] + 1, 2);
        start_fetching(&harness);
        harness_run_until(&harness, is_finished);
        assert_fetched(&harness, depths[i] + 1);
        harness_clear(&harness);
    }
}

UNIT_TEST(headers_below_the_floor_are_never_asked_for)
{
    struct harness harness;
    harness_init(&harness, 1);
    fake_daemon_mine(harness.daemons[0], 290, 1);
    harness.config.header_floor = 200;
    struct hash256 anchor = fake_daemon_id(harness.daemons[0], 200);
    harness_know_header(&harness, &anchor);
    start_fetching(&harness);
    harness_run_until(&harness, is_finished);
    assert_fetched(&harness, 100);
    harness_clear(&harness);
}

UNIT_TEST(chain_without_the_anchor_is_told)
{
    static const int64_t floors[] = {5, 200, 400}; // reached step by step, by height, above the tip
    for (size_t i = 0; i < 3; i++) {
        struct harness harness;
        harness_init(&harness, 1);
        fake_daemon_mine(harness.daemons[0], 290, 1);
        harness.config.header_floor = floors[i];
        start_fetching(&harness); // no header of this chain is known
        harness_run_until(&harness, is_finished);
        assert_int_equal(harness.headers_result, HEADERS_NO_ANCHOR);
        assert_int_equal(harness.headers_count, 0);
        harness_clear(&harness);
    }
}

UNIT_TEST(tip_that_the_daemon_does_not_know_is_told)
{
    struct harness harness;
    harness_init(&harness, 1);
    know_chain(&harness, 10);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    const struct hash256 tip = {.bytes = {1, 2, 3}};
    backend_fetch_headers(harness.backend, &tip);
    harness_run_until(&harness, is_finished);
    assert_int_equal(harness.headers_result, HEADERS_NO_TIP);
    assert_int_equal(harness.headers_count, 0);
    harness_clear(&harness);
}

UNIT_TEST(tip_off_the_best_chain_with_a_long_gap_is_told)
{
    struct harness harness;
    harness_init(&harness, 1);
    fake_daemon_mine(harness.daemons[0], 90, 1);
    know_chain(&harness, 20);
    struct hash256 lost = fake_daemon_tip(harness.daemons[0]);
    fake_daemon_reorganise(harness.daemons[0], 50, 60, 2);
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    backend_fetch_headers(harness.backend, &lost);
    harness_run_until(&harness, is_finished);
    assert_int_equal(harness.headers_result, HEADERS_NO_TIP);
    assert_false(harness.headers_broke_order);
    harness_clear(&harness);
}

static bool has_some_headers(struct harness *harness)
{
    return harness->headers_count >= 200;
}

UNIT_TEST(daemon_that_dies_meanwhile_is_replaced)
{
    struct harness harness;
    harness_init(&harness, 2);
    fake_daemon_mine(harness.daemons[0], 1990, 1);
    fake_daemon_mine(harness.daemons[1], 1990, 1);
    struct hash256 tip = fake_daemon_tip(harness.daemons[1]);
    know_chain(&harness, 20);
    start_fetching(&harness);
    harness_run_until(&harness, has_some_headers);
    harness_kill(&harness, 0);
    harness_run_until(&harness, is_finished);
    assert_int_equal(harness.headers_result, HEADERS_DONE);
    assert_int_equal(harness.headers_count, 1980); // no duplicates
    assert_false(harness.headers_broke_order);
    assert_true(hash_equal(&harness.headers_last, &tip));
    harness_clear(&harness);
}

UNIT_TEST(reorganisation_meanwhile_is_followed_by_the_next_wish)
{
    struct harness harness;
    harness_init(&harness, 1);
    fake_daemon_mine(harness.daemons[0], 1990, 1);
    know_chain(&harness, 20);
    start_fetching(&harness);
    harness_run_until(&harness, has_some_headers);
    fake_daemon_reorganise(harness.daemons[0], 1800, 1801, 2);
    struct hash256 tip = fake_daemon_tip(harness.daemons[0]);
    harness_run_until(&harness, is_finished);
    assert_int_equal(harness.headers_result,
                     HEADERS_NO_TIP); // the old tip is not available by height
    assert_false(harness.headers_broke_order);
    harness.headers_finished_count = 0;
    backend_fetch_headers(harness.backend, &tip);
    harness_run_until(&harness, is_finished);
    assert_int_equal(harness.headers_result, HEADERS_DONE);
    assert_true(hash_equal(&harness.headers_last, &tip));
    harness_clear(&harness);
}

UNIT_TEST(later_wish_takes_the_place_of_an_earlier_one)
{
    struct harness harness;
    harness_init(&harness, 1);
    fake_daemon_mine(harness.daemons[0], 1990, 1);
    know_chain(&harness, 20);
    start_fetching(&harness);
    harness_run_until(&harness, has_some_headers);
    struct hash256 near = fake_daemon_id(harness.daemons[0], 400);
    backend_fetch_headers(harness.backend, &near);
    harness_run_until(&harness, is_finished);
    assert_int_equal(harness.headers_result, HEADERS_DONE);
    harness_run_for(&harness, 50);
    assert_int_equal(harness.headers_finished_count, 1);
    assert_true(harness.headers_count < 1980);
    assert_false(harness.headers_broke_order);
    harness_clear(&harness);
}

UNIT_TEST(backend_may_be_freed_in_the_middle)
{
    for (int64_t ms = 0; ms < 30; ms++) {
        struct harness harness;
        harness_init(&harness, 1);
        fake_daemon_mine(harness.daemons[0], 990, 1);
        know_chain(&harness, 20);
        start_fetching(&harness);
        harness_run_for(&harness, ms);
        harness_expect_silent_end(&harness);
        harness_clear(&harness);
    }
}
