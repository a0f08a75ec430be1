// Requests after a new block, and their order.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>
#include "tests/unit/node/io/daemon/harness.h"

static bool has_longpoll_waiting(struct world *world)
{
    return fake_daemon_longpolls(world->daemons[0]) == 1;
}

static bool has_height_12(struct world *world)
{
    return world->template_height == 12;
}

// The daemon's long-poll is the only source of news about a block.
static void begin(struct world *world)
{
    world_init(world, 1);
    world->config.poll_ms = 60000;
    world->config.probe_ms = 60000;
    world->config.refresh_ms = 60000;
    world->config.unsafe_after_ms = 60000;
    world_start(world);
    world_run_until(world, has_longpoll_waiting);
}

static bool has_two_templates(struct world *world)
{
    return world->templates_count == 2;
}

// While the daemon creates a template it answers nothing else, such as the request for the new
// block's header.
static void new_block_costs_the_daemon_one_template(void **state)
{
    (void)state;
    struct world world;
    begin(&world);
    backend_refresh(world.backend);
    world_run_until(&world, has_two_templates);
    size_t calls = fake_daemon_calls(world.daemons[0], "getblocktemplate");
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_until(&world, has_height_12);
    world_run_until(&world, has_longpoll_waiting);
    world_run_for(&world, 50);
    // The answered long-poll was already counted; this is the next one, which waits.
    assert_int_equal(fake_daemon_calls(world.daemons[0], "getblocktemplate"), calls + 1);
    assert_int_equal(world.templates_count, 3);
    world_clear(&world);
}

static bool was_asked_for_three_templates(struct world *world)
{
    return fake_daemon_calls(world->daemons[0], "getblocktemplate") == 3;
}

// On a slow connection a full template takes seconds, one with an empty mempool does not.
static void template_that_a_new_block_has_overtaken_is_not_taken(void **state)
{
    (void)state;
    struct world world;
    begin(&world);
    fake_daemon_settings(world.daemons[0])->template_delay_ms = 150;
    backend_refresh(world.backend);
    world_run_until(&world, was_asked_for_three_templates);
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_until(&world, has_height_12);
    world_run_for(&world, 400);
    assert_int_equal(world.template_height, 12);
    assert_int_equal(world.new_blocks_count, 2);
    world_clear(&world);
}

static bool is_away(struct world *world)
{
    return strstr(world_daemon_view(world, 0).error.text, "connection refused") != NULL;
}

static bool is_refused(struct world *world)
{
    return world_daemon_view(world, 0).failures_count > 0;
}

static bool has_paused_longpolls(struct world *world)
{
    return !world_daemon_view(world, 0).has_longpoll;
}

// The long-poll is answered by a block, after the daemon has refused another call.
static void take_the_last_thread(struct world *world)
{
    world_run_until(world, has_longpoll_waiting);
    fake_daemon_settings(world->daemons[0])->status = 503;
    world_run_until(world, has_paused_longpolls);
    fake_daemon_settings(world->daemons[0])->status = 0;
    fake_daemon_mine(world->daemons[0], 1, 1);
}

// Like bitcoind with rpcthreads=1, where found blocks would have to wait for the long-poll.
static void longpolls_that_take_the_last_thread_pause_longer_each_time(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    world.config.longpoll_left_ms = 50;
    world_start(&world);
    take_the_last_thread(&world);
    assert_int_equal(test_log_count(&world.lines, "raise rpcthreads of the daemon"), 0);
    take_the_last_thread(&world);
    assert_int_equal(test_log_count(&world.lines, "raise rpcthreads of the daemon"), 1);
    size_t begun = fake_daemon_longpolls_begun(world.daemons[0]);
    world_run_for(&world, world.config.return_after_ms * 3 / 2);
    assert_int_equal(world.template_height, 13);
    assert_int_equal(fake_daemon_longpolls_begun(world.daemons[0]), begun);
    // After a restart it may have more threads.
    world_kill(&world, 0);
    world_run_until(&world, is_away);
    world_revive(&world, 0, 12, 1);
    world_run_until(&world, has_longpoll_waiting);
    world_clear(&world);
}

// For instance because of a slow disk: it had answered other calls during the long-poll.
static void longpoll_is_not_to_blame_for_a_daemon_that_hangs(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    world.config.longpoll_left_ms = 50;
    world.config.poll_ms = 20;
    world_start(&world);
    world_run_until(&world, has_longpoll_waiting);
    world_run_for(&world, 200);
    fake_daemon_settings(world.daemons[0])->status = 503;
    world_run_until(&world, is_refused);
    fake_daemon_settings(world.daemons[0])->status = 0;
    size_t begun = fake_daemon_longpolls_begun(world.daemons[0]);
    world_run_until(&world, is_first_active);
    fake_daemon_mine(world.daemons[0], 2, 1); // the abandoned one
    world_run_until(&world, has_longpoll_waiting);
    assert_true(fake_daemon_longpolls_begun(world.daemons[0]) > begun);
    assert_true(world_daemon_view(&world, 0).has_longpoll);
    assert_int_equal(test_log_count(&world.lines, "raise rpcthreads of the daemon"), 0);
    world_clear(&world);
}

static bool has_given_up_longpolls(struct world *world)
{
    return world->templates_count > 0 && !world_daemon_view(world, 0).has_longpoll;
}

// As bitcoind 28 after a restart.
static void long_poll_that_waits_from_the_next_block_on_is_used(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    fake_daemon_settings(world.daemons[0])->longpoll_never_waits = true;
    world_start(&world);
    world_run_until(&world, has_given_up_longpolls);
    fake_daemon_settings(world.daemons[0])->longpoll_never_waits = false;
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_until(&world, has_longpoll_waiting);
    assert_int_equal(world.template_height, 12);
    assert_true(world_daemon_view(&world, 0).has_longpoll);
    world_clear(&world);
}

static bool has_wait(struct world *world)
{
    return fake_daemon_has_wait(world->daemons[0]);
}

static void begin_with_tips(struct world *world)
{
    world_init(world, 1);
    world->has_tips = true;
    world->config.poll_ms = 60000;
    world->config.probe_ms = 60000;
    world->config.refresh_ms = 60000;
    world->config.unsafe_after_ms = 60000;
    world->config.template_timeout_ms = 60000;
    struct hash256 tip = fake_daemon_tip(world->daemons[0]);
    world_know_header(world, &tip);
}

static bool has_provisional(struct world *world)
{
    return world->provisional_count == 1;
}

// While the daemon creates a template it answers nothing else, so the header is requested first.
static void new_tip_and_its_header_arrive_before_the_template(void **state)
{
    (void)state;
    struct world world;
    begin_with_tips(&world);
    world_start(&world);
    world_run_until(&world, has_wait);
    size_t templates = fake_daemon_calls(world.daemons[0], "getblocktemplate");
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_until(&world, has_provisional);
    assert_int_equal(world.provisional_after, templates);
    world_run_until(&world, has_height_12);
    world_run_until(&world, has_wait);
    assert_int_equal(fake_daemon_calls(world.daemons[0], "getblocktemplate"), templates + 1);
    assert_int_equal(world.new_blocks_count, 2);
    assert_int_equal(world.tips_count, 1);
    assert_int_equal(fake_daemon_longpolls_begun(world.daemons[0]), 0);
    world_clear(&world);
}

// As after a block of this node: the answer to submitblock comes before the new tip.
static void template_under_way_is_not_requested_again_for_its_tip(void **state)
{
    (void)state;
    struct world world;
    begin_with_tips(&world);
    world_start(&world);
    world_run_until(&world, has_wait);
    fake_daemon_settings(world.daemons[0])->template_delay_ms = 100;
    fake_daemon_mine(world.daemons[0], 1, 1);
    backend_refresh(world.backend);
    world_run_until(&world, has_height_12);
    world_run_for(&world, 50);
    assert_int_equal(fake_daemon_calls(world.daemons[0], "getblocktemplate"), 2);
    world_clear(&world);
}

static bool was_asked_for_two_templates(struct world *world)
{
    return fake_daemon_calls(world->daemons[0], "getblocktemplate") == 2;
}

static void template_of_an_older_tip_does_not_replace_a_provisional_one(void **state)
{
    (void)state;
    struct world world;
    begin_with_tips(&world);
    world_start(&world);
    world_run_until(&world, has_wait);
    fake_daemon_settings(world.daemons[0])->template_delay_ms = 300;
    backend_refresh(world.backend);
    world_run_until(&world, was_asked_for_two_templates);
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_until(&world, has_provisional);
    world_run_until(&world, has_height_12);
    assert_int_equal(world.templates_count, 2);
    world_clear(&world);
}

static bool was_asked_for_four_templates(struct world *world)
{
    return fake_daemon_calls(world->daemons[0], "getblocktemplate") == 4;
}

// Two daemons behind one address, for instance. The miners would return to the old block.
static void template_behind_the_daemons_tip_does_not_replace_a_provisional_one(void **state)
{
    (void)state;
    struct world world;
    begin_with_tips(&world);
    world.config.poll_ms = 20;
    world.config.behind_after_ms = 60000;
    fake_daemon_settings(world.daemons[0])->template_is_stuck = true;
    world_start(&world);
    world_run_until(&world, has_wait);
    fake_daemon_mine(world.daemons[0], 1, 1);
    world_run_until(&world, has_provisional);
    world_run_until(&world, was_asked_for_four_templates);
    assert_int_equal(world.templates_count, 1);
    fake_daemon_settings(world.daemons[0])->template_is_stuck = false;
    world_run_until(&world, has_height_12);
    assert_int_equal(world.templates_count, 2);
    world_clear(&world);
}

static void assert_gets_longpolls(struct world *world)
{
    world_start(world);
    world_run_until(world, has_longpoll_waiting);
    size_t requests = fake_daemon_requests(world->daemons[0]);
    fake_daemon_mine(world->daemons[0], 1, 1);
    world_run_until(world, has_height_12);
    world_run_until(world, has_longpoll_waiting);
    assert_int_equal(fake_daemon_requests(world->daemons[0]), requests + 1);
    assert_int_equal(world->tips_count, 0);
    world_clear(world);
}

static void daemon_that_cannot_wait_for_a_height_gets_long_polls(void **state)
{
    (void)state;
    struct world world;
    begin_with_tips(&world);
    fake_daemon_settings(world.daemons[0])->has_no_wait = true;
    assert_gets_longpolls(&world);
}

// Like bitcoind whose rpcwhitelist lacks the method: an HTTP answer without a body.
static void daemon_that_must_not_wait_for_a_height_gets_long_polls(void **state)
{
    (void)state;
    struct world world;
    begin_with_tips(&world);
    fake_daemon_settings(world.daemons[0])->fault = FAULT_EMPTY;
    fake_daemon_settings(world.daemons[0])->fault_method = "waitforblockheight";
    assert_gets_longpolls(&world);
}

// There a block can replace one of the same height, because their work differs.
static void testnet4_daemon_gets_long_polls(void **state)
{
    (void)state;
    struct world world;
    begin_with_tips(&world);
    world.config.params = chain_params_by_name("testnet4");
    fake_daemon_settings(world.daemons[0])->chain = "testnet4";
    assert_gets_longpolls(&world);
}

// While its long-poll hangs, as behind a proxy.
static struct hash256 mine_silently(struct world *world)
{
    struct fake_daemon *daemon = world->daemons[0];
    fake_daemon_settings(daemon)->template_is_stuck = true;
    fake_daemon_mine(daemon, 1, 1);
    fake_daemon_settings(daemon)->template_is_stuck = false;
    return fake_daemon_tip(daemon);
}

static void reported_block_has_work_at_once(void **state)
{
    (void)state;
    struct world world;
    begin(&world);
    struct hash256 tip = mine_silently(&world);
    backend_check_tip(world.backend, &tip);
    world_run_until(&world, has_height_12);
    size_t requests = fake_daemon_requests(world.daemons[0]);
    backend_check_tip(world.backend, &tip);
    world_run_for(&world, 50);
    assert_int_equal(fake_daemon_requests(world.daemons[0]), requests);
    world_clear(&world);
}

static bool was_polled(struct world *world)
{
    return fake_daemon_calls(world->daemons[0], "getbestblockhash") == 1;
}

static void unknown_block_costs_one_small_request(void **state)
{
    (void)state;
    struct world world;
    const struct hash256 unknown = {.bytes = {1}};
    begin(&world);
    size_t requests = fake_daemon_requests(world.daemons[0]);
    for (int i = 0; i < 5; i++)
        backend_check_tip(world.backend, &unknown);
    world_run_until(&world, was_polled);
    world_run_for(&world, 50);
    assert_int_equal(fake_daemon_requests(world.daemons[0]), requests + 1);
    assert_int_equal(world.templates_count, 1);
    world_clear(&world);
}

static void block_reported_during_a_poll_is_polled_for_again(void **state)
{
    (void)state;
    struct world world;
    const struct hash256 unknown = {.bytes = {1}};
    begin(&world);
    backend_check_tip(world.backend, &unknown);
    world_run_until(&world, was_polled);
    struct hash256 tip = mine_silently(&world);
    backend_check_tip(world.backend, &tip);
    world_run_until(&world, has_height_12);
    world_clear(&world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(new_block_costs_the_daemon_one_template),
        cmocka_unit_test(template_that_a_new_block_has_overtaken_is_not_taken),
        cmocka_unit_test(longpolls_that_take_the_last_thread_pause_longer_each_time),
        cmocka_unit_test(longpoll_is_not_to_blame_for_a_daemon_that_hangs),
        cmocka_unit_test(long_poll_that_waits_from_the_next_block_on_is_used),
        cmocka_unit_test(new_tip_and_its_header_arrive_before_the_template),
        cmocka_unit_test(template_under_way_is_not_requested_again_for_its_tip),
        cmocka_unit_test(template_of_an_older_tip_does_not_replace_a_provisional_one),
        cmocka_unit_test(template_behind_the_daemons_tip_does_not_replace_a_provisional_one),
        cmocka_unit_test(daemon_that_cannot_wait_for_a_height_gets_long_polls),
        cmocka_unit_test(daemon_that_must_not_wait_for_a_height_gets_long_polls),
        cmocka_unit_test(testnet4_daemon_gets_long_polls),
        cmocka_unit_test(reported_block_has_work_at_once),
        cmocka_unit_test(unknown_block_costs_one_small_request),
        cmocka_unit_test(block_reported_during_a_poll_is_polled_for_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
