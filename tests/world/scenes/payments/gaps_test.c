// Gaps in the records close when a daemon has the blocks, and new payments do not wait for that.
#include "tests/world/actors/inbox.h"
#include "tests/world/scenes/network/cluster.h"

static struct json_value payments_of(struct shoal *node)
{
    return shoal_ask(node, "{\"command\":\"payments\",\"address\":\"%s\"}",
                     owner_address(shoal_world(node), "devchain", "ana"));
}

static bool is_complete(struct shoal *node, int64_t payments)
{
    struct json_value answer = payments_of(node);
    return integer_at(answer, "total") == payments && count_at(answer, "gaps") == 0;
}

static void mine_slowly(const struct scene *scene, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        coin_daemon_mine(scene->daemon, 1);
        world_advance(scene->world, 10 * SECOND);
    }
}

// A node that the pool's miner is known to, and that has missed a block whose share no link
// credits. It is stopped.
static struct shoal *miss_a_block(const struct scene *scene)
{
    struct shoal *away = scene_add_node(scene, "away");
    shoal_seed(away, scene->node);
    shoal_start(away);
    scene_await_work(away);
    const char *link = rig_submit(scene->rig, SHARE_LINK);
    world_until(scene->world, node_credits(away, link), MINUTE);
    world_advance(scene->world, MINUTE); // it reads the blocks from before its start
    shoal_stop(away);
    mine_slowly(scene, 7);
    struct rig_share block = rig_find(scene->rig, SHARE_BLOCK);
    for (int i = 0; i < 2; i++)
        rig_submit(scene->rig, SHARE_LINK);
    assert_string_equal(rig_send(scene->rig, &block), "accepted");
    mine_slowly(scene, 2);
    rig_submit(scene->rig, SHARE_LINK);
    return away;
}

static void start_with_gap(struct shoal *away)
{
    shoal_start(away);
    world_advance(shoal_world(away), 2 * MINUTE);
    assert_string_equal(text_at(payments_of(away), "gaps.0.cause"), "no_blocks");
    assert_int_equal(integer_at(payments_of(away), "total"), 0);
}

WORLD_TEST(pruned_daemon_is_rarely_asked_and_its_replacement_closes_the_gap)
{
    struct scene scene = scene_begin(world);
    struct shoal *away = miss_a_block(&scene);
    coin_daemon_prune(scene.daemon, coin_daemon_height(scene.daemon));
    start_with_gap(away);
    uint64_t requests = coin_daemon_block_requests(scene.daemon);
    world_advance(world, 40 * MINUTE);
    assert_in_range(coin_daemon_block_requests(scene.daemon) - requests, 1, 15);
    coin_daemon_stop(scene.daemon);
    world_advance(world, 15 * SECOND);
    coin_daemon_prune(scene.daemon, 0);
    coin_daemon_start(scene.daemon);
    world_until(world, is_complete(away, 1), MINUTE);
}

static bool is_statement_incomplete(struct shoal *node, const char *sum)
{
    // This address has mined nowhere, so missing work cannot be the cause.
    struct json_value statement =
        shoal_ask(node, "{\"command\":\"statement\",\"address\":\"%s\",\"sum\":\"%s\"}",
                  owner_address(shoal_world(node), "devchain", "zed"), sum);
    return truth_at(statement, "is_incomplete");
}

WORLD_TEST(statement_of_the_paid_sum_is_incomplete_during_a_gap)
{
    struct scene scene = scene_begin(world);
    struct shoal *away = miss_a_block(&scene);
    coin_daemon_prune(scene.daemon, coin_daemon_height(scene.daemon));
    start_with_gap(away);
    assert_true(is_statement_incomplete(away, "paid"));
    assert_false(is_statement_incomplete(away, "1"));
    assert_false(is_statement_incomplete(scene.node, "paid"));
}

WORLD_TEST(gap_closes_when_unusable_answers_pass)
{
    struct scene scene = scene_begin(world);
    struct shoal *away = miss_a_block(&scene);
    coin_daemon_break(scene.daemon, FAULT_GARBAGE, "getblock");
    start_with_gap(away);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_advance(world, 3 * MINUTE);
    assert_true(is_complete(away, 1));
}

WORLD_TEST(second_daemon_supplies_what_the_first_has_pruned)
{
    struct scene scene = scene_begin(world);
    struct coin_daemon *archive = coin_daemon_new(world, "archive", "devchain");
    coin_daemon_connect(archive, scene.daemon);
    struct shoal *away = miss_a_block(&scene);
    coin_daemon_prune(scene.daemon, coin_daemon_height(scene.daemon));
    start_with_gap(away);
    uint64_t requests = coin_daemon_block_requests(scene.daemon);
    shoal_configure(away, "daemon = %s\ndaemon = %s", coin_daemon_url(scene.daemon),
                    coin_daemon_url(archive));
    shoal_reload(away);
    world_until(world, is_complete(away, 1), 30 * SECOND);
    assert_in_range(coin_daemon_block_requests(scene.daemon) - requests, 0, 4);
}

// Each block takes five seconds of unusable answers, and all of them would take twelve minutes.
WORLD_TEST(new_payment_is_notified_before_the_blocks_of_a_long_outage_are_read)
{
    struct scene scene = scene_prepare(world);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(scene.node, "notify = http://hook/");
    scene_start(&scene);
    mine_slowly(&scene, 7);
    world_advance(world, MINUTE);
    shoal_stop(scene.node);
    for (int i = 0; i < 150; i++) {
        coin_daemon_mine(scene.daemon, 1);
        world_advance(world, MINUTE);
    }
    coin_daemon_break(scene.daemon, FAULT_GARBAGE, "getblock");
    shoal_start(scene.node);
    scene_await_work(scene.node);
    rig_submit(rig_start(scene.node, "ana"), SHARE_BLOCK);
    mine_slowly(&scene, 5);
    world_until(world, inbox_count(hook, "\"event\":\"payment\"") == 1, 2 * MINUTE);
    assert_true(count_at(payments_of(scene.node), "gaps") > 0);
}

// The daemon answers at once, but the peer and its shares come later.
WORLD_TEST(payment_of_a_long_outage_is_notified_when_its_share_arrives)
{
    struct scene scene = scene_begin(world);
    struct inbox *hook = inbox_new(world, "hook");
    struct shoal *away = scene_add_node(&scene, "away");
    shoal_configure(away, "notify = http://hook/");
    shoal_seed(away, scene.node);
    shoal_start(away);
    scene_await_work(away);
    rig_submit(rig_start(away, "ana"), SHARE_LINK);
    mine_slowly(&scene, 7);
    shoal_stop(away);
    rig_submit(scene.rig, SHARE_BLOCK);
    rig_submit(scene.rig, SHARE_LINK);
    shoal_stop(scene.node);
    for (int i = 0; i < 150; i++) {
        coin_daemon_mine(scene.daemon, 1);
        world_advance(world, MINUTE);
    }
    shoal_start(away);
    world_advance(world, 40 * SECOND);
    shoal_start(scene.node);
    world_until(world, is_complete(away, 1), 10 * MINUTE);
    world_until(world, inbox_count(hook, "\"event\":\"payment\"") == 1, 2 * MINUTE);
}
