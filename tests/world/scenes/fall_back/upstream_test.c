// Which fall-back pool gets the miners of a node without a daemon, and what it receives.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"

// A started node whose daemon is down, and its miner, which has no job yet.
static struct scene begin_without_work(struct world *world, const char *first, const char *second)
{
    struct scene scene = scene_prepare(world);
    coin_daemon_stop(scene.daemon);
    shoal_configure(scene.node, "upstream-url = %s\nupstream-url = %s", first, second);
    shoal_start(scene.node);
    scene.rig = rig_new(scene.node, &(struct rig_options){.name = "ana.rig"});
    assert_true(rig_connect(scene.rig));
    return scene;
}

struct two_pools {
    struct scene scene;
    struct foreign_pool *first, *second;
};

static struct two_pools begin_with_two_pools(struct world *world)
{
    struct two_pools pools = {.first = foreign_pool_new(world, "first"),
                              .second = foreign_pool_new(world, "second")};
    pools.scene =
        begin_without_work(world, foreign_pool_url(pools.first), foreign_pool_url(pools.second));
    return pools;
}

static void await_job(const struct scene *scene, struct foreign_pool *pool, int64_t limit_ms)
{
    world_until(scene->world, rig_works_on(scene->rig, foreign_pool_tip(pool)), limit_ms);
}

static void assert_share_is_credited(struct rig *rig, struct foreign_pool *pool)
{
    size_t before = foreign_pool_credited(pool, rig_user(rig));
    rig_submit(rig, SHARE_FOREIGN);
    assert_int_equal(foreign_pool_credited(pool, rig_user(rig)), before + 1);
    assert_int_equal(foreign_pool_counts(pool).rejected, 0);
}

static void assert_passed_over(struct world *world, enum foreign_fault fault, int64_t limit_ms)
{
    struct two_pools pools = begin_with_two_pools(world);
    foreign_pool_settings(pools.first)->fault = fault;
    await_job(&pools.scene, pools.second, limit_ms);
    assert_true(foreign_pool_counts(pools.first).connections > 0);
    assert_share_is_credited(pools.scene.rig, pools.second);
}

WORLD_TEST(pool_that_hangs_is_passed_over)
{
    assert_passed_over(world, FOREIGN_HANGS, MINUTE);
}

WORLD_TEST(pool_that_refuses_the_user_is_passed_over)
{
    assert_passed_over(world, FOREIGN_REFUSES, 25 * SECOND);
}

WORLD_TEST(pool_without_jobs_is_passed_over)
{
    assert_passed_over(world, FOREIGN_SILENT, MINUTE);
}

WORLD_TEST(pool_that_closes_each_connection_is_passed_over)
{
    assert_passed_over(world, FOREIGN_CLOSES, 25 * SECOND);
}

WORLD_TEST(pool_without_new_jobs_is_left)
{
    assert_passed_over(world, FOREIGN_STALE, 11 * MINUTE);
}

static void assert_left_for_its_answers(struct world *world, enum foreign_fault fault)
{
    struct two_pools pools = begin_with_two_pools(world);
    await_job(&pools.scene, pools.first, MINUTE);
    foreign_pool_settings(pools.first)->fault = fault;
    for (int i = 0; !rig_works_on(pools.scene.rig, foreign_pool_tip(pools.second)); i++) {
        assert_in_range(i, 0, 12);
        rig_submit(pools.scene.rig, SHARE_FOREIGN);
        world_advance(world, 10 * SECOND);
    }
    assert_share_is_credited(pools.scene.rig, pools.second);
}

WORLD_TEST(pool_that_rejects_every_share_is_left)
{
    assert_left_for_its_answers(world, FOREIGN_REJECTS);
}

WORLD_TEST(pool_that_answers_no_share_is_left)
{
    assert_left_for_its_answers(world, FOREIGN_MUTE);
}

WORLD_TEST(next_pool_serves_all_workers_until_the_preferred_one_is_back)
{
    struct two_pools pools = begin_with_two_pools(world);
    struct rig *ana = pools.scene.rig, *ben = rig_start(pools.scene.node, "ben.rig");
    await_job(&pools.scene, pools.first, MINUTE);

    foreign_pool_stop(pools.first);
    world_advance(world, 20 * SECOND);
    assert_share_is_credited(ana, pools.second);
    assert_share_is_credited(ben, pools.second);

    foreign_pool_start(pools.first);
    world_advance(world, 4 * MINUTE);
    assert_share_is_credited(ana, pools.second);
    world_advance(world, 4 * MINUTE);
    assert_share_is_credited(ana, pools.first);
    assert_share_is_credited(ben, pools.first);
    assert_int_equal(foreign_pool_counts(pools.second).open, 0);
}

// As public-pool: four bytes of extranonce2. This one also has no version rolling.
WORLD_TEST(pool_with_a_short_extranonce_and_a_fixed_version_accepts_the_shares)
{
    struct two_pools pools = begin_with_two_pools(world);
    foreign_pool_settings(pools.first)->extranonce2_size = 4;
    foreign_pool_settings(pools.first)->version_mask = 0;
    foreign_pool_stop(pools.second);
    rig_disconnect(pools.scene.rig);
    pools.scene.rig = rig_new(
        pools.scene.node,
        &(struct rig_options){.name = "ana.cpu", .protocol = RIG_V1, .has_fixed_version = true});
    assert_true(rig_connect(pools.scene.rig));
    await_job(&pools.scene, pools.first, MINUTE);
    assert_share_is_credited(pools.scene.rig, pools.first);
}

WORLD_TEST(pool_with_a_long_extranonce_accepts_the_shares)
{
    struct two_pools pools = begin_with_two_pools(world);
    foreign_pool_settings(pools.first)->extranonce2_size = 12;
    await_job(&pools.scene, pools.first, MINUTE);
    assert_share_is_credited(pools.scene.rig, pools.first);
}

WORLD_TEST(pool_receives_only_shares_of_its_current_difficulty)
{
    struct two_pools pools = begin_with_two_pools(world);
    struct rig *rig = pools.scene.rig;
    await_job(&pools.scene, pools.first, MINUTE);
    foreign_pool_settings(pools.first)->difficulty = 2 * FOREIGN_POOL_DIFFICULTY;
    foreign_pool_send_job(pools.first, false);
    world_advance(world, SECOND);

    rig_submit(rig, SHARE_FOREIGN);
    struct rig_share harder = rig_find_difficulty(rig, 2 * FOREIGN_POOL_DIFFICULTY);
    assert_string_equal(rig_send(rig, &harder), "accepted");
    assert_int_equal(foreign_pool_counts(pools.first).accepted, 1);
    assert_int_equal(foreign_pool_counts(pools.first).rejected, 0);
}

WORLD_TEST(share_of_an_earlier_job_counts_until_the_pool_has_a_new_block)
{
    struct two_pools pools = begin_with_two_pools(world);
    struct rig *rig = pools.scene.rig;
    await_job(&pools.scene, pools.first, MINUTE);
    struct rig_share valid = rig_find(rig, SHARE_FOREIGN), stale = rig_find(rig, SHARE_FOREIGN);
    uint64_t interruptions = rig_interruptions(rig);

    foreign_pool_send_job(pools.first, false);
    world_advance(world, SECOND);
    assert_string_equal(rig_send(rig, &valid), "accepted");
    assert_int_equal(rig_interruptions(rig), interruptions);

    foreign_pool_send_job(pools.first, true);
    world_advance(world, 10 * SECOND);
    assert_int_equal(rig_interruptions(rig), interruptions + 1);
    assert_contains(rig_send(rig, &stale), "21 ");
    assert_int_equal(foreign_pool_counts(pools.first).accepted, 1);
    assert_int_equal(foreign_pool_counts(pools.first).rejected, 0);
}

static void assert_credited_by(const struct scene *scene, struct shoal *server)
{
    struct json_value status = shoal_ask(server, "status");
    world_until(scene->world, rig_works_on(scene->rig, text_at(status, "job.prev")), 5 * MINUTE);
    // Harder than any job of that node can be, and no block.
    struct rig_share share = rig_find_difficulty(scene->rig, 1024.0 / (1ull << 32));
    assert_string_equal(rig_send(scene->rig, &share), "accepted");

    struct json_value worker = value_at(shoal_ask(server, "workers"), "workers.0");
    assert_string_equal(text_at(worker, "address"), rig_address(scene->rig));
    assert_string_equal(text_at(worker, "name"), "rig");
    assert_string_equal(text_at(shoal_ask(server, "status"), "tip.id"), share.id);
}

WORLD_TEST(node_of_another_shoal_pool_can_be_the_fall_back_pool)
{
    struct scene scene = begin_without_work(world, "stratum+tcp://server:3333", "down:3333");
    struct scene other = {.world = world, .daemon = coin_daemon_new(world, "own", "devchain")};
    struct pool_error error;
    other.pool = coin_daemon_pool(other.daemon);
    assert_true(pool_set(&other.pool, "name", "other", &error) && pool_finish(&other.pool, &error));
    struct shoal *server = scene_add_node(&other, "server");
    shoal_start(server);
    scene_await_work(server);
    assert_credited_by(&scene, server);
}

WORLD_TEST(other_node_of_the_pool_serves_the_miners_only_with_work_of_its_own)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *third = foreign_pool_new(world, "third");
    struct shoal *server = scene.node, *guest = scene_add_node(&scene, "guest");
    shoal_configure(server, "stratum-public = 1\nupstream-url = %s", foreign_pool_url(third));
    shoal_start(server);
    scene_await_work(server);
    shoal_configure(guest, "daemon = http://127.0.0.1:1\nupstream-url = pool");
    shoal_seed(guest, server);
    shoal_start(guest);
    scene.rig = rig_new(guest, &(struct rig_options){.name = "ana.rig"});
    assert_true(rig_connect(scene.rig));
    assert_credited_by(&scene, server);

    // Otherwise two nodes could send each other the same work in a circle.
    coin_daemon_stop(scene.daemon);
    world_advance(world, MINUTE);
    assert_int_equal(shoal_logged(server, "moving miners to a fall-back pool"), 1);
    assert_int_equal(integer_at(shoal_ask(server, "status"), "stratum.sessions_authorized"), 0);
    assert_int_equal(foreign_pool_counts(third).connections, 0);
}
