// Requests after a new block, and their order.
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

static bool has_longpoll_waiting(struct harness *harness)
{
    return fake_daemon_longpolls(harness->daemons[0]) == 1;
}

static bool has_height_12(struct harness *harness)
{
    return harness->template_height == 12;
}

// The daemon's long-poll is the only source of news about a block.
static void begin(struct harness *harness)
{
    harness_init(harness, 1);
    harness->config.poll_ms = 60000;
    harness->config.probe_ms = 60000;
    harness->config.refresh_ms = 60000;
    harness->config.unsafe_after_ms = 60000;
    fake_daemon_settings(harness->daemons[0])->has_no_wait = true;
    harness_start(harness);
    harness_run_until(harness, has_longpoll_waiting);
}

static bool has_two_templates(struct harness *harness)
{
    return harness->templates_count == 2;
}

// While the daemon creates a template it answers nothing else, such as the request for the new
// block's header.
UNIT_TEST(new_block_costs_the_daemon_one_template)
{
    struct harness harness;
    begin(&harness);
    backend_refresh(harness.backend);
    harness_run_until(&harness, has_two_templates);
    size_t calls = fake_daemon_calls(harness.daemons[0], "getblocktemplate");
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, has_height_12);
    harness_run_until(&harness, has_longpoll_waiting);
    harness_run_for(&harness, 50);
    // The answered long-poll was already counted; this is the next one, which waits.
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "getblocktemplate"), calls + 1);
    assert_int_equal(harness.templates_count, 3);
    harness_clear(&harness);
}

static bool was_asked_for_three_templates(struct harness *harness)
{
    return fake_daemon_calls(harness->daemons[0], "getblocktemplate") == 3;
}

// On a slow connection a full template takes seconds, one with an empty mempool does not.
UNIT_TEST(template_that_a_new_block_has_overtaken_is_not_taken)
{
    struct harness harness;
    begin(&harness);
    fake_daemon_settings(harness.daemons[0])->template_delay_ms = 150;
    backend_refresh(harness.backend);
    harness_run_until(&harness, was_asked_for_three_templates);
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, has_height_12);
    harness_run_for(&harness, 400);
    assert_int_equal(harness.template_height, 12);
    assert_int_equal(harness.new_blocks_count, 2);
    harness_clear(&harness);
}

static bool is_away(struct harness *harness)
{
    return strstr(harness_daemon_view(harness, 0).error.text, "connection refused") != nullptr;
}

static bool is_refused(struct harness *harness)
{
    return harness_daemon_view(harness, 0).failures_count > 0;
}

static bool has_paused_longpolls(struct harness *harness)
{
    return !harness_daemon_view(harness, 0).has_longpoll;
}

// The long-poll is answered by a block, after the daemon has refused another call.
static void take_the_last_thread(struct harness *harness)
{
    harness_run_until(harness, has_longpoll_waiting);
    fake_daemon_settings(harness->daemons[0])->status = 503;
    harness_run_until(harness, has_paused_longpolls);
    fake_daemon_settings(harness->daemons[0])->status = 0;
    fake_daemon_mine(harness->daemons[0], 1, 1);
}

// Like bitcoind with rpcthreads=1, where found blocks would have to wait for the long-poll.
UNIT_TEST(longpolls_that_take_the_last_thread_pause_longer_each_time)
{
    struct harness harness;
    harness_init(&harness, 1);
    fake_daemon_settings(harness.daemons[0])->has_no_wait = true;
    harness_start(&harness);
    take_the_last_thread(&harness);
    assert_int_equal(test_log_count(&harness.lines, "blocks all other calls"), 0);
    take_the_last_thread(&harness);
    assert_int_equal(test_log_count(&harness.lines, "blocks all other calls"), 1);
    size_t begun = fake_daemon_longpolls_begun(harness.daemons[0]);
    harness_run_for(&harness, harness.config.return_after_ms * 3 / 2);
    assert_int_equal(harness.template_height, 13);
    assert_int_equal(fake_daemon_longpolls_begun(harness.daemons[0]), begun);
    // After a restart it may have more threads.
    harness_kill(&harness, 0);
    harness_run_until(&harness, is_away);
    harness_revive(&harness, 0, 12, 1);
    fake_daemon_settings(harness.daemons[0])->has_no_wait = true;
    harness_run_until(&harness, has_longpoll_waiting);
    harness_clear(&harness);
}

// For instance because of a slow disk: it had answered other calls during the long-poll.
UNIT_TEST(longpoll_is_not_to_blame_for_a_daemon_that_hangs)
{
    struct harness harness;
    harness_init(&harness, 1);
    fake_daemon_settings(harness.daemons[0])->has_no_wait = true;
    harness.config.poll_ms = 20;
    harness_start(&harness);
    harness_run_until(&harness, has_longpoll_waiting);
    harness_run_for(&harness, 200);
    fake_daemon_settings(harness.daemons[0])->status = 503;
    harness_run_until(&harness, is_refused);
    fake_daemon_settings(harness.daemons[0])->status = 0;
    size_t begun = fake_daemon_longpolls_begun(harness.daemons[0]);
    harness_run_until(&harness, is_first_active);
    fake_daemon_mine(harness.daemons[0], 2, 1); // the abandoned one
    harness_run_until(&harness, has_longpoll_waiting);
    assert_true(fake_daemon_longpolls_begun(harness.daemons[0]) > begun);
    assert_true(harness_daemon_view(&harness, 0).has_longpoll);
    assert_int_equal(test_log_count(&harness.lines, "blocks all other calls"), 0);
    harness_clear(&harness);
}

static bool has_wait(struct harness *harness)
{
    return fake_daemon_has_wait(harness->daemons[0]);
}

static void begin_with_tips(struct harness *harness)
{
    harness_init(harness, 1);
    harness->has_tips = true;
    harness->config.poll_ms = 60000;
    harness->config.probe_ms = 60000;
    harness->config.refresh_ms = 60000;
    harness->config.unsafe_after_ms = 60000;
    harness->config.template_timeout_ms = 60000;
    struct hash256 tip = fake_daemon_tip(harness->daemons[0]);
    harness_know_header(harness, &tip);
}

static bool has_provisional(struct harness *harness)
{
    return harness->provisional_count == 1;
}

// While the daemon creates a template it answers nothing else, so the header is requested first.
UNIT_TEST(new_tip_and_its_header_arrive_before_the_template)
{
    struct harness harness;
    begin_with_tips(&harness);
    harness_start(&harness);
    harness_run_until(&harness, has_wait);
    size_t templates = fake_daemon_calls(harness.daemons[0], "getblocktemplate");
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, has_provisional);
    assert_int_equal(harness.provisional_after, templates);
    harness_run_until(&harness, has_height_12);
    harness_run_until(&harness, has_wait);
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "getblocktemplate"), templates + 1);
    assert_int_equal(harness.new_blocks_count, 2);
    assert_int_equal(harness.tips_count, 1);
    assert_int_equal(fake_daemon_longpolls_begun(harness.daemons[0]), 0);
    harness_clear(&harness);
}

// As after a block of this node: the answer to submitblock comes before the new tip.
UNIT_TEST(template_under_way_is_not_requested_again_for_its_tip)
{
    struct harness harness;
    begin_with_tips(&harness);
    harness_start(&harness);
    harness_run_until(&harness, has_wait);
    fake_daemon_settings(harness.daemons[0])->template_delay_ms = 100;
    fake_daemon_mine(harness.daemons[0], 1, 1);
    backend_refresh(harness.backend);
    harness_run_until(&harness, has_height_12);
    harness_run_for(&harness, 50);
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "getblocktemplate"), 2);
    harness_clear(&harness);
}

static bool was_asked_for_two_templates(struct harness *harness)
{
    return fake_daemon_calls(harness->daemons[0], "getblocktemplate") == 2;
}

UNIT_TEST(template_of_an_older_tip_does_not_replace_a_provisional_one)
{
    struct harness harness;
    begin_with_tips(&harness);
    harness_start(&harness);
    harness_run_until(&harness, has_wait);
    fake_daemon_settings(harness.daemons[0])->template_delay_ms = 300;
    backend_refresh(harness.backend);
    harness_run_until(&harness, was_asked_for_two_templates);
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, has_provisional);
    harness_run_until(&harness, has_height_12);
    assert_int_equal(harness.templates_count, 2);
    harness_clear(&harness);
}

static bool was_asked_for_four_templates(struct harness *harness)
{
    return fake_daemon_calls(harness->daemons[0], "getblocktemplate") == 4;
}

// Two daemons behind one address, for instance. The miners would return to the old block.
UNIT_TEST(template_behind_the_daemons_tip_does_not_replace_a_provisional_one)
{
    struct harness harness;
    begin_with_tips(&harness);
    harness.config.poll_ms = 20;
    harness.config.behind_after_ms = 60000;
    fake_daemon_settings(harness.daemons[0])->template_is_stuck = true;
    harness_start(&harness);
    harness_run_until(&harness, has_wait);
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, has_provisional);
    harness_run_until(&harness, was_asked_for_four_templates);
    assert_int_equal(harness.templates_count, 1);
    fake_daemon_settings(harness.daemons[0])->template_is_stuck = false;
    harness_run_until(&harness, has_height_12);
    assert_int_equal(harness.templates_count, 2);
    harness_clear(&harness);
}

UNIT_TEST(daemon_that_cannot_wait_for_a_height_gets_long_polls)
{
    struct harness harness;
    begin_with_tips(&harness);
    fake_daemon_settings(harness.daemons[0])->has_no_wait = true;
    harness_start(&harness);
    harness_run_until(&harness, has_longpoll_waiting);
    size_t requests = fake_daemon_requests(harness.daemons[0]);
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, has_height_12);
    harness_run_until(&harness, has_longpoll_waiting);
    assert_int_equal(fake_daemon_requests(harness.daemons[0]), requests + 1);
    assert_int_equal(harness.tips_count, 0);
    harness_clear(&harness);
}

// An earlier process may have left a long-poll, which only a new block is sure to end.
static void assert_gets_longpolls_after_a_block(struct harness *harness)
{
    harness_start(harness);
    harness_run_until(harness, has_work);
    harness_run_for(harness, 3000);
    assert_int_equal(fake_daemon_longpolls_begun(harness->daemons[0]), 0);
    fake_daemon_mine(harness->daemons[0], 1, 1);
    harness_run_until(harness, has_height_12);
    harness_run_until(harness, has_longpoll_waiting);
    harness_clear(harness);
}

// Like bitcoind whose rpcwhitelist lacks the method: an HTTP answer without a body.
UNIT_TEST(daemon_that_must_not_wait_for_a_height_gets_long_polls_after_a_block)
{
    struct harness harness;
    begin_with_tips(&harness);
    fake_daemon_settings(harness.daemons[0])->fault = FAULT_EMPTY;
    fake_daemon_settings(harness.daemons[0])->fault_method = "waitforblockheight";
    assert_gets_longpolls_after_a_block(&harness);
}

// As on Litecoin and Dogecoin.
UNIT_TEST(owner_that_needs_templates_gets_long_polls_after_a_block)
{
    struct harness harness;
    begin_with_tips(&harness);
    harness.has_tips = false;
    assert_gets_longpolls_after_a_block(&harness);
}

static bool has_begun_a_longpoll(struct harness *harness)
{
    return fake_daemon_longpolls_begun(harness->daemons[0]) > 0;
}

// The daemon keeps a long-poll that has timed out.
UNIT_TEST(long_poll_that_times_out_is_followed_by_waits)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness_start(&harness);
    harness_run_until(&harness, has_wait);
    fake_daemon_mine(harness.daemons[0], 1, 1);
    harness_run_until(&harness, has_begun_a_longpoll);
    harness_run_for(&harness, 3 * harness.config.longpoll_timeout_ms);
    assert_int_equal(fake_daemon_longpolls_begun(harness.daemons[0]), 1);
    assert_true(harness_daemon_view(&harness, 0).has_longpoll);
    harness_clear(&harness);
}

static bool has_refused_a_wait(struct harness *harness)
{
    return fake_daemon_settings(harness->daemons[0])->recorded_calls > 0;
}

UNIT_TEST(wait_for_a_height_is_repeated_after_a_full_queue)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness.has_tips = true;
    struct fake_daemon_settings *settings = fake_daemon_settings(harness.daemons[0]);
    settings->recorded_method = "waitforblockheight";
    settings->recorded_status = 503;
    settings->recorded_body = "Work queue depth exceeded";
    harness_start(&harness);
    harness_run_until(&harness, has_refused_a_wait);
    settings->recorded_method = nullptr;
    harness_run_until(&harness, has_wait);
    assert_int_equal(fake_daemon_longpolls_begun(harness.daemons[0]), 0);
    harness_clear(&harness);
}

// There a block can replace one of the same height, because their work differs.
UNIT_TEST(testnet4_daemon_gets_long_polls_after_a_block)
{
    struct harness harness;
    begin_with_tips(&harness);
    harness.config.params = chain_params_by_name("testnet4");
    fake_daemon_settings(harness.daemons[0])->chain = "testnet4";
    assert_gets_longpolls_after_a_block(&harness);
}

// While its long-poll hangs, as behind a proxy.
static struct hash256 mine_silently(struct harness *harness)
{
    struct fake_daemon *daemon = harness->daemons[0];
    fake_daemon_settings(daemon)->template_is_stuck = true;
    fake_daemon_mine(daemon, 1, 1);
    fake_daemon_settings(daemon)->template_is_stuck = false;
    return fake_daemon_tip(daemon);
}

UNIT_TEST(reported_block_has_work_at_once)
{
    struct harness harness;
    begin(&harness);
    struct hash256 tip = mine_silently(&harness);
    backend_check_tip(harness.backend, &tip);
    harness_run_until(&harness, has_height_12);
    size_t requests = fake_daemon_requests(harness.daemons[0]);
    backend_check_tip(harness.backend, &tip);
    harness_run_for(&harness, 50);
    assert_int_equal(fake_daemon_requests(harness.daemons[0]), requests);
    harness_clear(&harness);
}

static bool was_polled(struct harness *harness)
{
    return fake_daemon_calls(harness->daemons[0], "getbestblockhash") == 1;
}

UNIT_TEST(unknown_block_costs_one_small_request)
{
    struct harness harness;
    const struct hash256 unknown = {.bytes = {1}};
    begin(&harness);
    size_t requests = fake_daemon_requests(harness.daemons[0]);
    for (int i = 0; i < 5; i++)
        backend_check_tip(harness.backend, &unknown);
    harness_run_until(&harness, was_polled);
    harness_run_for(&harness, 50);
    assert_int_equal(fake_daemon_requests(harness.daemons[0]), requests + 1);
    assert_int_equal(harness.templates_count, 1);
    harness_clear(&harness);
}

UNIT_TEST(block_reported_during_a_poll_is_polled_for_again)
{
    struct harness harness;
    const struct hash256 unknown = {.bytes = {1}};
    begin(&harness);
    backend_check_tip(harness.backend, &unknown);
    harness_run_until(&harness, was_polled);
    struct hash256 tip = mine_silently(&harness);
    backend_check_tip(harness.backend, &tip);
    harness_run_until(&harness, has_height_12);
    harness_clear(&harness);
}
