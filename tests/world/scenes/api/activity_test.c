// The figures of the overview: recent hashrate, workers, best shares, and the place in the pool.
#include <math.h>
#include "tests/world/client.h"
#include "tests/world/scenes/network/cluster.h"

WORLD_TEST(hashrate_has_steps_within_the_first_minute)
{
    struct scene scene = scene_begin(world);
    for (int i = 0; i < 12; i++) {
        rig_submit(scene.rig, SHARE_PLAIN);
        world_advance(world, 4 * SECOND);
    }
    struct json_value activity = client_read(client_new(scene.node, "visitor"), "activity");
    size_t steps = count_at(activity, "history.hour");
    assert_in_range(steps, 5, 7);
    // The steps join up, and together have all the work.
    double work = 0;
    int64_t end = integer_at(activity, "now");
    for (size_t i = steps; i > 0; i--) {
        struct json_value step = value_at(activity, world_text(world, "history.hour.%zu", i - 1));
        work += number_at(step, "1") * (double)(end - integer_at(step, "0"));
        end = integer_at(step, "0");
    }
    assert_true(fabs(work / number_at(activity, "work_accepted") - 1) < 0.01);
}

WORLD_TEST(activity_is_that_of_the_node_or_of_one_address_and_lists_problems_first)
{
    struct scene scene = scene_begin(world);
    struct rig *rig = nullptr;
    for (int i = 0; i < 11; i++) {
        rig = rig_start(scene.node, world_text(world, "ben.rig%d", i));
        rig_submit(rig, SHARE_PLAIN);
    }
    rig_disconnect(rig);
    rig_submit(scene.rig, SHARE_LINK);
    world_advance(world, SECOND);
    struct client *visitor = client_new(scene.node, "visitor");
    struct json_value all = client_read(visitor, "activity");
    assert_int_equal(integer_at(all, "workers_mining"), 11);
    assert_int_equal(integer_at(all, "workers_away"), 1);
    assert_int_equal(integer_at(all, "shares.accepted"), 12);
    assert_int_equal(count_at(all, "workers"), 8);
    assert_string_equal(text_at(all, "workers.0.worker.name"), "rig10");
    assert_int_equal(count_at(all, "best_shares"), 10);
    struct json_value own = client_read(visitor, "activity?address=%s", rig_address(scene.rig));
    assert_int_equal(count_at(own, "workers"), 1);
    assert_int_equal(count_at(own, "best_shares"), 1);
    assert_true(number_at(own, "best_difficulty") == number_at(all, "best_shares.0.difficulty"));
    assert_true(number_at(own, "best_difficulty") == number_at(all, "best_difficulty"));
    assert_int_equal(client_get(visitor, "activity?address=none").status, 400);
}

WORLD_TEST(miner_learns_its_place_and_how_much_more_often_the_pool_pays)
{
    struct cluster cluster = cluster_begin(world, 2);
    struct rig *small = rig_start(cluster.nodes[1], "small.one");
    struct client *visitor = client_new(cluster.nodes[1], "visitor");
    const char *address = rig_address(small);
    assert_true(json_is_null(
        value_at(client_read(visitor, "addresses/%s", address), "earnings.times_solo")));
    for (int i = 0; i < 8; i++) {
        rig_submit(i == 3 ? small : cluster.rigs[0], SHARE_LINK);
        world_advance(world, 30 * SECOND);
    }
    cluster_await_agreement(&cluster, 0);
    struct json_value standings = client_read(visitor, "standings?limit=1&address=%s", address);
    assert_int_equal(count_at(standings, "standings"), 1);
    assert_int_equal(integer_at(standings, "own.place"), 2);
    assert_int_equal(client_get(visitor, "standings?address=none").status, 400);
    struct json_value status = client_read(visitor, "status");
    assert_int_equal(integer_at(status, "network.nodes"), 2);
    struct json_value earnings =
        value_at(client_read(visitor, "addresses/%s", address), "earnings");
    double times = number_at(earnings, "times_solo");
    double pool_s =
        number_at(status, "job.expected_s") / number_at(earnings, "payment.blocks_part");
    assert_true(times > 1);
    assert_true(fabs(number_at(earnings, "solo_wait_s") / pool_s / times - 1) < 0.02);
}

static double effort(struct shoal *node)
{
    world_advance(shoal_world(node), 5 * SECOND);
    struct json_value luck = shoal_ask(node, "luck");
    assert_true(truth_at(luck, "round.is_complete"));
    return number_at(luck, "round.expected");
}

static void add_links(const struct scene *scene, int count)
{
    for (int i = 0; i < count; i++) {
        rig_submit(scene->rig, SHARE_LINK);
        coin_daemon_mine(scene->daemon, 1);
        world_advance(scene->world, MINUTE);
    }
}

static bool has_pruned_its_last_block(struct shoal *node)
{
    struct json_value luck = shoal_ask(node, "luck");
    return integer_at(luck, "spans.2.since") > integer_at(luck, "round.last_block_at") + 600;
}

// A small pool prunes the links of its last block long before it finds the next one.
WORLD_TEST(current_effort_outlasts_pruning_and_a_restart)
{
    struct scene scene = scene_prepare(world);
    struct pool_error error;
    scene.pool.horizon = 2;
    scene.pool.window_blocks = 8;
    assert_true(pool_finish(&scene.pool, &error));
    scene.node = scene_add_node(&scene, "forgetful");
    scene_start(&scene);
    add_links(&scene, 20);
    double before = effort(scene.node);
    add_links(&scene, 1);
    double per_link = effort(scene.node) - before;
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_true(effort(scene.node) < 2 * per_link);
    int links = 0;
    for (; !has_pruned_its_last_block(scene.node); links += 10) {
        assert_in_range(links, 0, 1000);
        add_links(&scene, 10);
    }
    shoal_stop(scene.node);
    shoal_start(scene.node);
    assert_true(fabs(effort(scene.node) / per_link - links) < 2);
    // A node that joins now lacks the pruned work.
    struct shoal *late = scene_add_node(&scene, "late");
    shoal_seed(late, scene.node);
    shoal_start(late);
    scene_await_work(late);
    assert_false(truth_at(shoal_ask(late, "luck"), "round.is_complete"));
}
