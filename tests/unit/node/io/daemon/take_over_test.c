// Replacing the daemons while the node runs: no found block is lost, and no work is served without
// a confirmed tip.
#include <string.h>
#include "node/io/daemon/internal.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/daemon/harness.h"

// Configures this fake daemon as the only one.
static void use_daemon(struct harness *harness, size_t i)
{
    harness->config.daemons[0].url = harness->urls[i];
    harness->config.daemons_count = 1;
    harness_start(harness);
}

// Returns the replaced backend.
static struct backend *change_to(struct harness *harness, size_t i)
{
    struct backend *old = harness->backend;
    use_daemon(harness, i);
    backend_take_over(harness->backend, old);
    return old;
}

static void submit(struct backend *backend, uint8_t number)
{
    const struct hash256 id = {.bytes = {number}};
    const uint8_t block[100] = {number};
    backend_submit_block(backend, &id, block, sizeof(block));
}

UNIT_TEST(block_on_its_way_arrives_after_the_change)
{
    struct harness harness;
    harness_init(&harness, 2);
    use_daemon(&harness, 0);
    harness_run_until(&harness, has_work);
    fake_daemon_settings(harness.daemons[0])->fault = FAULT_HTTP_500;
    submit(harness.backend, 1);
    harness_run_for(&harness, 50);
    struct backend *old = change_to(&harness, 1);
    harness_run_for(&harness, 50);
    assert_int_equal(harness.reports_count, 0);
    fake_daemon_settings(harness.daemons[0])->fault = FAULT_NONE;
    harness_run_until(&harness, has_report);
    assert_int_equal(harness.reports[0].fate, BLOCK_ACCEPTED);
    assert_int_equal(harness.reports[0].hash.bytes[0], 1);
    backend_free(old);
    harness_clear(&harness);
}

UNIT_TEST(those_left_take_blocks_and_are_asked_for_nothing)
{
    struct harness harness;
    harness_init(&harness, 2);
    use_daemon(&harness, 0);
    harness_run_until(&harness, has_work);
    struct backend *old = change_to(&harness, 1);
    harness_run_for(&harness, 50);
    size_t probes = fake_daemon_calls(harness.daemons[0], "getblockchaininfo");
    size_t templates = fake_daemon_calls(harness.daemons[0], "getblocktemplate");
    submit(old, 2);
    submit(harness.backend, 2);
    harness_run_until(&harness, has_two_reports);
    harness_run_for(&harness, 200);
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "submitblock"), 1);
    assert_int_equal(fake_daemon_calls(harness.daemons[1], "submitblock"), 1);
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "getblockchaininfo"), probes);
    assert_int_equal(fake_daemon_calls(harness.daemons[0], "getblocktemplate"), templates);
    assert_true(fake_daemon_calls(harness.daemons[1], "getblocktemplate") > 0);
    backend_free(old);
    harness_clear(&harness);
}

UNIT_TEST(work_goes_on_without_a_break)
{
    struct harness harness;
    harness_init(&harness, 2);
    use_daemon(&harness, 0);
    harness_run_until(&harness, has_work);
    size_t new_blocks = harness.new_blocks_count, templates = harness.templates_count;
    struct backend *old = change_to(&harness, 1);
    struct backend_view view;
    backend_get_view(harness.backend, &view);
    assert_true(view.has_work);
    backend_free(old); // the template stays valid
    harness_run_for(&harness, 400);
    assert_true(harness.templates_count > templates);
    assert_int_equal(harness.new_blocks_count, new_blocks); // both have the same tip
    assert_int_equal(harness.unsafe_count, 0);
    harness_clear(&harness);
}

static bool has_height_14(struct harness *harness)
{
    return harness->template_height == 14;
}

UNIT_TEST(older_tip_of_the_new_ones_is_not_gone_back_to)
{
    struct harness harness;
    harness_init(&harness, 2);
    fake_daemon_mine(harness.daemons[0], 2, 1);
    use_daemon(&harness, 0);
    harness_run_until(&harness, has_work);
    struct backend *old = change_to(&harness, 1);
    harness_run_for(&harness, 200);
    assert_int_equal(harness.template_height, 13); // its tip is at 10
    fake_daemon_mine(harness.daemons[1], 3, 1);
    harness_run_until(&harness, has_height_14);
    assert_int_equal(harness.unsafe_count, 0);
    backend_free(old);
    harness_clear(&harness);
}

UNIT_TEST(work_of_those_left_ends_when_the_new_ones_are_silent)
{
    struct harness harness;
    harness_init(&harness, 2);
    harness_hurry(&harness);
    use_daemon(&harness, 0);
    harness_run_until(&harness, has_work);
    harness_kill(&harness, 1);
    struct backend *old = change_to(&harness, 1);
    harness_run_until(&harness, is_unsafe);
    assert_int_equal(harness.unsafe_count, 1);
    backend_free(old);
    harness_clear(&harness);
}

// A fall-back pool can be configured while the node runs.
UNIT_TEST(shorter_limit_holds_for_the_daemons_in_use)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness_hurry(&harness);
    harness.config.poll_ms = harness.config.refresh_ms = harness.config.unsafe_after_ms = 600000;
    harness_start(&harness);
    harness_run_until(&harness, has_work);
    harness_run_for(&harness, 2 * HARNESS_UNSAFE_MS);
    backend_set_polling(harness.backend, 40, HARNESS_UNSAFE_MS);
    harness_run_for(&harness, 2 * HARNESS_UNSAFE_MS);
    assert_int_equal(harness.unsafe_count, 0);
    harness_kill(&harness, 0);
    harness_run_until(&harness, is_unsafe);
    harness_clear(&harness);
}

UNIT_TEST(work_of_a_replaced_process_ends_without_a_daemon)
{
    struct harness harness;
    harness_init(&harness, 1);
    harness_hurry(&harness);
    use_daemon(&harness, 0);
    harness_run_until(&harness, has_work);
    struct block_template *block_template = block_template_hold(harness.backend->templates.current);
    backend_free(harness.backend);
    harness_kill(&harness, 0);
    harness_start(&harness);
    backend_continue(harness.backend, block_template);
    block_template_release(block_template);
    harness_run_until(&harness, is_unsafe);
    harness_clear(&harness);
}
