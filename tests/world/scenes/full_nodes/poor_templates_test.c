// The owner is told if the node's templates give blocks of little worth.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/scenes/notifications/lasting.h"
#include "tests/world/scenes/loans/loans.h"

// "" without this alert.
static const char *severity_of(struct shoal *node, const char *code)
{
    struct json_value alert = json_first(value_at(shoal_ask(node, "status"), "alerts"));
    while (json_exists(alert) && !json_text_equals(value_at(alert, "code"), code))
        alert = json_next(alert);
    return json_exists(alert) ? text_at(alert, "severity") : "";
}

static void mine_each_minute(const struct scene *scene, int blocks)
{
    for (int i = 0; i < blocks; i++) {
        coin_daemon_mine(scene->daemon, 1);
        world_advance(scene->world, MINUTE);
    }
}

static struct scene begin_fast(struct world *world)
{
    world_set_start(world, CASH_ACTIVATION_TIME + 3600);
    coin_daemon_set_history(world, HISTORY_SHORT);
    struct scene scene = scene_prepare_cash(world);
    coin_daemon_activate(scene.daemon);
    scene_start(&scene);
    return scene;
}

WORLD_TEST(old_fast_blocks_are_no_loss_while_a_fall_back_pool_serves_the_miners)
{
    struct scene scene = begin_fast(world);
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct shoal *node = loans_add_newcomer(&scene, "ahead", scene.node);
    shoal_configure(node, "upstream-url = %s", foreign_pool_url(other));
    struct rig *rig = loans_start(&scene, node, "ben");
    host_set_clock(shoal_host(node), 20 * MINUTE);
    mine_each_minute(&scene, 10);
    world_until(world, rig_works_on(rig, foreign_pool_tip(other)), MINUTE);
    assert_string_equal(severity_of(node, "old_tips"), "warning");
}

WORLD_TEST(old_fast_blocks_are_a_loss_until_the_clock_is_set)
{
    struct scene scene = begin_fast(world);
    struct inbox *hook = inbox_new(world, "hook");
    struct shoal *node = loans_add_newcomer(&scene, "ahead", scene.node);
    shoal_configure(node, "notify = http://hook/");
    loans_start(&scene, node, "ben");
    host_set_clock(shoal_host(node), 20 * MINUTE);
    mine_each_minute(&scene, 9);
    assert_string_equal(severity_of(node, "old_tips"), "");
    mine_each_minute(&scene, 1);
    assert_string_equal(severity_of(node, "old_tips"), "loss");
    assert_string_equal(severity_of(scene.node, "old_tips"), "");
    world_until(world, inbox_count(hook, "old_tips") == 1, 5 * MINUTE);

    const struct lasting lasting = {.node = node, .hook = hook, .span_ms = 3 * MINUTE};
    lasting_keep("old_tips", &lasting);
    mine_each_minute(&scene, 11);
    assert_string_equal(severity_of(node, "old_tips"), "loss");
    assert_int_equal(inbox_count(hook, "old_tips"), 1);
    host_set_clock(shoal_host(node), 0);
    world_advance(world, 2 * SECOND);
    assert_string_equal(severity_of(node, "old_tips"), "");
    lasting_end("old_tips", &lasting);
}

// The nodes' clocks agree, and by them each block is 20 minutes old.
WORLD_TEST(late_fast_blocks_are_a_loss_with_empty_and_provisional_jobs)
{
    struct scene scene = begin_fast(world);
    struct shoal *node = loans_add_newcomer(&scene, "empty", scene.node);
    host_set_clock(shoal_host(scene.node), 20 * MINUTE);
    host_set_clock(shoal_host(node), 20 * MINUTE);
    loans_start(&scene, node, "ben");
    mine_each_minute(&scene, 10);
    assert_string_equal(severity_of(node, "old_tips"), "loss");

    coin_daemon_break(scene.daemon, FAULT_HANG, "getblocktemplate");
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, 2 * SECOND);
    assert_string_equal(severity_of(scene.node, "old_tips"), "loss");
}

WORLD_TEST(clock_that_is_ahead_is_a_warning_while_jobs_have_the_time_of_the_daemon)
{
    struct scene scene = begin_fast(world);
    host_set_clock(shoal_host(scene.node), 20 * MINUTE);
    mine_each_minute(&scene, 10);
    assert_string_equal(severity_of(scene.node, "old_tips"), "warning");
    assert_true(loans_find_block(&scene, scene.rig));
}

WORLD_TEST(clock_that_is_ahead_of_a_peer_risks_no_credit_with_merged_mining)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    struct shoal *peer = scene_add_node(&scene, "peer");
    shoal_seed(peer, scene.node);
    shoal_start(peer);
    scene_await_work(peer);
    host_set_clock(shoal_host(scene.node), 20 * MINUTE);
    mine_each_minute(&scene, 10);
    assert_string_equal(severity_of(scene.node, "old_tips"), "warning");
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "choice.jobs"), "solo");
}

WORLD_TEST(daemon_that_relays_no_transactions_is_a_warning_once_it_has_synced)
{
    struct scene scene = scene_prepare_merged(world);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(scene.node, "notify = http://hook/");
    coin_daemon_set_blocks_only(scene.daemon, true);
    coin_daemon_set_headers(scene.daemon, HISTORY + 5000);
    shoal_start(scene.node);
    world_advance(world, 20 * SECOND);
    assert_string_equal(severity_of(scene.node, "blocks_only"), "");
    coin_daemon_set_headers(scene.daemon, 0);
    world_until(world, inbox_count(hook, "blocks_only") == 1, 5 * MINUTE);
    assert_string_equal(severity_of(scene.node, "blocks_only"), "warning");
    assert_string_equal(severity_of(scene.node, "aux_blocks_only"), "");
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "banner.code"), "blocks_only");
    assert_int_equal(shoal_logged(scene.node, "blocksonly"), 1);

    const struct lasting lasting = {.node = scene.node, .hook = hook, .span_ms = 3 * MINUTE};
    coin_daemon_stop(scene.daemon);
    lasting_keep("blocks_only", &lasting);
    coin_daemon_set_blocks_only(scene.daemon, false);
    coin_daemon_start(scene.daemon);
    lasting_end("blocks_only", &lasting);
    assert_string_equal(severity_of(scene.node, "blocks_only"), "");

    coin_daemon_set_blocks_only(scene.aux_daemon, true);
    world_advance(world, 20 * SECOND);
    assert_string_equal(severity_of(scene.node, "aux_blocks_only"), "warning");
    coin_daemon_break(scene.aux_daemon, FAULT_WARMUP, "getnetworkinfo");
    world_advance(world, MINUTE);
    assert_string_equal(severity_of(scene.node, "aux_blocks_only"), "warning");
}

WORLD_TEST(own_block_does_not_vouch_for_the_clock_that_has_dated_it)
{
    struct scene scene = scene_prepare(world);
    struct scene network = {.world = world, .daemon = coin_daemon_new(world, "other", "devchain")};
    coin_daemon_connect(network.daemon, scene.daemon);
    scene_start(&scene);
    host_set_clock(shoal_host(scene.node), 20 * MINUTE);
    host_set_clock(world_host(world, "daemon"), 20 * MINUTE);
    mine_each_minute(&network, 10);
    assert_string_equal(severity_of(scene.node, "old_tips"), "warning");
    assert_true(loans_find_block(&scene, scene.rig));
    assert_string_equal(severity_of(scene.node, "old_tips"), "warning");
    host_set_clock(shoal_host(scene.node), 0);
    world_advance(world, 2 * SECOND);
    assert_string_equal(severity_of(scene.node, "old_tips"), "");
}
