// Replacing the daemons while the node runs: no found block is lost, and no work is served without
// a confirmed tip.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>
#include "node/io/daemon/internal.h"
#include "tests/unit/node/io/daemon/harness.h"

// Configures this fake daemon as the only one.
static void use_daemon(struct world *world, size_t i)
{
    world->config.daemons[0].url = world->urls[i];
    world->config.daemons_count = 1;
    world_start(world);
}

// Returns the replaced backend.
static struct backend *change_to(struct world *world, size_t i)
{
    struct backend *old = world->backend;
    use_daemon(world, i);
    backend_take_over(world->backend, old);
    return old;
}

static void submit(struct backend *backend, uint8_t number)
{
    const struct hash256 id = {.bytes = {number}};
    const uint8_t block[100] = {number};
    backend_submit_block(backend, &id, block, sizeof(block));
}

static void block_on_its_way_arrives_after_the_change(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 2);
    use_daemon(&world, 0);
    world_run_until(&world, has_work);
    fake_daemon_settings(world.daemons[0])->fault = FAULT_HTTP_500;
    submit(world.backend, 1);
    world_run_for(&world, 50);
    struct backend *old = change_to(&world, 1);
    world_run_for(&world, 50);
    assert_int_equal(world.reports_count, 0);
    fake_daemon_settings(world.daemons[0])->fault = FAULT_NONE;
    world_run_until(&world, has_report);
    assert_int_equal(world.reports[0].fate, BLOCK_ACCEPTED);
    assert_int_equal(world.reports[0].hash.bytes[0], 1);
    backend_free(old);
    world_clear(&world);
}

static void those_left_take_blocks_and_are_asked_for_nothing(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 2);
    use_daemon(&world, 0);
    world_run_until(&world, has_work);
    struct backend *old = change_to(&world, 1);
    world_run_for(&world, 50);
    size_t probes = fake_daemon_calls(world.daemons[0], "getblockchaininfo");
    size_t templates = fake_daemon_calls(world.daemons[0], "getblocktemplate");
    submit(old, 2);
    submit(world.backend, 2);
    world_run_until(&world, has_two_reports);
    world_run_for(&world, 200);
    assert_int_equal(fake_daemon_calls(world.daemons[0], "submitblock"), 1);
    assert_int_equal(fake_daemon_calls(world.daemons[1], "submitblock"), 1);
    assert_int_equal(fake_daemon_calls(world.daemons[0], "getblockchaininfo"), probes);
    assert_int_equal(fake_daemon_calls(world.daemons[0], "getblocktemplate"), templates);
    assert_true(fake_daemon_calls(world.daemons[1], "getblocktemplate") > 0);
    backend_free(old);
    world_clear(&world);
}

static void work_goes_on_without_a_break(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 2);
    use_daemon(&world, 0);
    world_run_until(&world, has_work);
    size_t new_blocks = world.new_blocks_count, templates = world.templates_count;
    struct backend *old = change_to(&world, 1);
    struct backend_view view;
    backend_get_view(world.backend, &view);
    assert_true(view.has_work);
    backend_free(old); // the template stays valid
    world_run_for(&world, 400);
    assert_true(world.templates_count > templates);
    assert_int_equal(world.new_blocks_count, new_blocks); // both have the same tip
    assert_int_equal(world.unsafe_count, 0);
    world_clear(&world);
}

static bool has_height_14(struct world *world)
{
    return world->template_height == 14;
}

static void older_tip_of_the_new_ones_is_not_gone_back_to(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 2);
    fake_daemon_mine(world.daemons[0], 2, 1);
    use_daemon(&world, 0);
    world_run_until(&world, has_work);
    struct backend *old = change_to(&world, 1);
    world_run_for(&world, 200);
    assert_int_equal(world.template_height, 13); // its tip is at 10
    fake_daemon_mine(world.daemons[1], 3, 1);
    world_run_until(&world, has_height_14);
    assert_int_equal(world.unsafe_count, 0);
    backend_free(old);
    world_clear(&world);
}

static void work_of_those_left_ends_when_the_new_ones_are_silent(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 2);
    world_hurry(&world);
    use_daemon(&world, 0);
    world_run_until(&world, has_work);
    world_kill(&world, 1);
    struct backend *old = change_to(&world, 1);
    world_run_until(&world, is_unsafe);
    assert_int_equal(world.unsafe_count, 1);
    backend_free(old);
    world_clear(&world);
}

// A fall-back pool can be configured while the node runs.
static void shorter_limit_holds_for_the_daemons_in_use(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    world_hurry(&world);
    world.config.poll_ms = world.config.refresh_ms = world.config.unsafe_after_ms = 600000;
    world_start(&world);
    world_run_until(&world, has_work);
    world_run_for(&world, 2 * WORLD_UNSAFE_MS);
    backend_set_watch(world.backend, 40, WORLD_UNSAFE_MS);
    world_run_for(&world, 2 * WORLD_UNSAFE_MS);
    assert_int_equal(world.unsafe_count, 0);
    world_kill(&world, 0);
    world_run_until(&world, is_unsafe);
    world_clear(&world);
}

static void work_of_a_replaced_process_ends_without_a_daemon(void **state)
{
    (void)state;
    struct world world;
    world_init(&world, 1);
    world_hurry(&world);
    use_daemon(&world, 0);
    world_run_until(&world, has_work);
    struct block_template *block_template = block_template_hold(world.backend->templates.current);
    backend_free(world.backend);
    world_kill(&world, 0);
    world_start(&world);
    backend_continue(world.backend, block_template);
    block_template_release(block_template);
    world_run_until(&world, is_unsafe);
    world_clear(&world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(block_on_its_way_arrives_after_the_change),
        cmocka_unit_test(those_left_take_blocks_and_are_asked_for_nothing),
        cmocka_unit_test(work_goes_on_without_a_break),
        cmocka_unit_test(older_tip_of_the_new_ones_is_not_gone_back_to),
        cmocka_unit_test(work_of_those_left_ends_when_the_new_ones_are_silent),
        cmocka_unit_test(shorter_limit_holds_for_the_daemons_in_use),
        cmocka_unit_test(work_of_a_replaced_process_ends_without_a_daemon),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
