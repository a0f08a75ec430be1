// When miners of a node without own work go to a fall-back pool, and when they return.
#include "stratum/stratum.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"

#define AFTER_MS   (20 * SECOND) // the defaults of upstream-after and upstream-back
#define BACK_MS    (5 * MINUTE)
#define LINKS_MANY 2000 // to fetch, from which on a node expects a long synchronisation

static struct foreign_pool *add_fall_back(const struct scene *scene)
{
    struct foreign_pool *other = foreign_pool_new(scene->world, "other");
    shoal_configure(scene->node, "upstream-url = %s\nupstream-user = {address}.{worker}",
                    foreign_pool_url(other));
    return other;
}

// Starts the node while its daemon is down, and connects the scene's miner.
static void start_without_work(struct scene *scene)
{
    coin_daemon_stop(scene->daemon);
    shoal_start(scene->node);
    scene->rig = rig_new(scene->node, &(struct rig_options){.name = "ana.rig"});
    assert_true(rig_connect(scene->rig));
}

static void assert_mines_for(struct world *world, struct rig *rig, struct foreign_pool *other)
{
    size_t before = foreign_pool_credited(other, rig_user(rig));
    world_until(world, rig_works_on(rig, foreign_pool_tip(other)), MINUTE);
    rig_submit(rig, SHARE_FOREIGN);
    assert_int_equal(foreign_pool_credited(other, rig_user(rig)), before + 1);
}

static void assert_mines_for_its_node(const struct scene *scene, struct rig *rig)
{
    int64_t before = integer_at(shoal_ask(scene->node, "status"), "found.links");
    assert_true(rig_works_on(rig, coin_daemon_tip(scene->daemon).id));
    rig_submit(rig, SHARE_LINK);
    assert_int_equal(integer_at(shoal_ask(scene->node, "status"), "found.links"), before + 1);
}

WORLD_TEST(miners_of_each_protocol_leave_and_return_on_their_connections)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    scene_start(&scene);
    struct rig *rigs[] = {scene.rig,
                          rig_start_with(scene.node, "ana.standard", RIG_V2_STANDARD, nullptr),
                          rig_start_with(scene.node, "ben.extended", RIG_V2_EXTENDED, nullptr)};

    coin_daemon_stop(scene.daemon);
    for (size_t i = 0; i < 3; i++)
        assert_mines_for(world, rigs[i], other);
    assert_int_equal(foreign_pool_counts(other).rejected, 0);

    coin_daemon_start(scene.daemon);
    world_until(world, foreign_pool_counts(other).open == 0, BACK_MS + MINUTE);
    for (size_t i = 0; i < 3; i++)
        assert_mines_for_its_node(&scene, rigs[i]);
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "stratum.connections"), 3);
    assert_int_equal(shoal_logged(scene.node, "miners return from the fall-back pool"), 1);
}

WORLD_TEST(other_cores_may_write_the_jobs_of_the_node_and_of_a_fall_back_pool)
{
    enum { FARM = 40 };
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    scene_start(&scene);
    for (size_t i = 1; i < FARM; i++)
        rig_start(scene.node, world_text(world, "ana.rig%zu", i));
    size_t before = world_deferred_writes(world);
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, SECOND);
    // The first jobs of the node's own work are written at once.
    assert_true(world_deferred_writes(world) - before >= FARM - STRATUM_JOBS_PER_TURN);

    coin_daemon_stop(scene.daemon);
    assert_mines_for(world, scene.rig, other);
    world_advance(world, 5 * SECOND);
    before = world_deferred_writes(world);
    foreign_pool_send_job(other, true);
    world_advance(world, SECOND);
    assert_true(world_deferred_writes(world) - before >= FARM);
}

WORLD_TEST(miners_leave_and_return_at_the_configured_times)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    scene_start(&scene);
    world_advance(world, 10 * MINUTE);

    // The time counts from the last poll that the daemon answered.
    coin_daemon_stop(scene.daemon);
    world_advance(world, AFTER_MS / 2);
    assert_int_equal(foreign_pool_counts(other).connections, 0);
    world_advance(world, AFTER_MS / 2 + SECOND);
    assert_true(rig_works_on(scene.rig, foreign_pool_tip(other)));

    coin_daemon_start(scene.daemon);
    scene_await_work(scene.node);
    world_advance(world, BACK_MS - 5 * SECOND);
    assert_in_range(integer_at(shoal_ask(scene.node, "status"), "upstream.back_s"), 0, 5);
    assert_mines_for(world, scene.rig, other);
    world_advance(world, 6 * SECOND);
    assert_mines_for_its_node(&scene, scene.rig);
}

WORLD_TEST(loading_the_share_chain_does_not_count_as_time_without_work)
{
    struct scene scene = scene_prepare(world);
    add_fall_back(&scene);
    host_take_long(shoal_host(scene.node), 2 * AFTER_MS);
    scene_start(&scene);
    assert_int_equal(shoal_logged(scene.node, "moving miners to a fall-back pool"), 0);
}

WORLD_TEST(miners_return_at_once_when_the_fall_back_pool_fails)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    start_without_work(&scene);
    assert_mines_for(world, scene.rig, other);
    coin_daemon_start(scene.daemon);
    scene_await_work(scene.node);

    foreign_pool_stop(other);
    world_advance(world, 10 * SECOND);
    assert_mines_for_its_node(&scene, scene.rig);
}

WORLD_TEST(only_the_miner_without_a_pool_returns_early)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    start_without_work(&scene);
    struct rig *refused = rig_new(scene.node, &(struct rig_options){.name = "ben.rig"});
    assert_true(rig_connect(refused));
    assert_mines_for(world, refused, other);
    coin_daemon_start(scene.daemon);
    scene_await_work(scene.node);
    foreign_pool_settings(other)->refused_user = rig_user(refused);
    foreign_pool_hang_up(other, rig_user(refused), 0);
    world_until(world, rig_works_on(refused, coin_daemon_tip(scene.daemon).id), 40 * SECOND);
    assert_mines_for(world, scene.rig, other);
}

WORLD_TEST(miners_are_disconnected_when_their_only_pool_is_removed)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    start_without_work(&scene);
    assert_mines_for(world, scene.rig, other);
    shoal_configure(scene.node, "upstream-url =");
    shoal_run(scene.node, "reload");
    world_until(world, !rig_is_connected(scene.rig), SECOND);

    // The fall-back has ended with the pool, so it does not go on when one is added again.
    coin_daemon_start(scene.daemon);
    scene_await_work(scene.node);
    shoal_configure(scene.node, "upstream-url = %s", foreign_pool_url(other));
    shoal_run(scene.node, "reload");
    assert_int_equal(shoal_logged(scene.node, "miners return from the fall-back pool"), 0);
}

WORLD_TEST(operator_sees_where_the_miners_work)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    scene_start(&scene);
    coin_daemon_stop(scene.daemon);
    assert_mines_for(world, scene.rig, other);

    struct json_value status = shoal_ask(scene.node, "status");
    assert_string_equal(text_at(status, "banner.text"),
                        "No full node is ready. Miners work for other:3333. The login at the "
                        "fall-back pool is each miner's own address.");
    assert_false(truth_at(status, "stratum.is_paused"));
    assert_string_equal(text_at(status, "upstream.pool"), foreign_pool_url(other));
    assert_string_equal(text_at(shoal_ask(scene.node, "miners"), "miners.0.upstream"),
                        foreign_pool_url(other));
    assert_int_equal(shoal_logged(scene.node, "do not pay the miner's address directly"), 1);
}

WORLD_TEST(node_that_starts_without_work_serves_early_and_late_miners)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    start_without_work(&scene);
    assert_mines_for(world, scene.rig, other);

    world_advance(world, 2 * MINUTE);
    assert_mines_for(world, rig_start(scene.node, "ben.late"), other);
    assert_mines_for(world, scene.rig, other);
}

WORLD_TEST(drained_node_has_no_fall_back)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    start_without_work(&scene);
    assert_mines_for(world, scene.rig, other);

    shoal_run(scene.node, "drain");
    world_advance(world, MINUTE);
    assert_int_equal(foreign_pool_counts(other).open, 0);
    assert_false(rig_is_connected(scene.rig));
    assert_false(rig_connect(scene.rig));

    shoal_run(scene.node, "undrain");
    assert_true(rig_connect(scene.rig));
    assert_mines_for(world, scene.rig, other);
}

// The daemon is ready long before the share-chain.
WORLD_TEST(miners_work_elsewhere_until_the_share_chain_is_synchronised)
{
    struct scene scene = scene_begin(world);
    struct shoal *peer = scene.node;
    for (int i = 0; i < 4; i++)
        rig_submit(scene.rig, SHARE_LINK);
    scene.node = scene_add_node(&scene, "new");
    struct foreign_pool *other = add_fall_back(&scene);
    shoal_seed(scene.node, peer);
    world_cut(world, shoal_host(scene.node), shoal_host(peer));
    shoal_start(scene.node);
    rig_move(scene.rig, scene.node);
    assert_true(rig_connect(scene.rig));
    assert_mines_for(world, scene.rig, other);
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "daemons.ready"), 1);

    world_heal(world);
    scene_await_work(scene.node);
    world_advance(world, BACK_MS + SECOND);
    assert_mines_for_its_node(&scene, scene.rig);
    assert_int_equal(integer_at(shoal_ask(peer, "status"), "tip.height"), 5);
}

WORLD_TEST(miners_leave_at_once_when_the_synchronisation_will_be_long)
{
    struct scene scene = scene_prepare(world);
    struct pool_error error;
    scene.pool.link_spacing = 1;
    assert_true(pool_finish(&scene.pool, &error));
    struct shoal *peer = scene.node = scene_add_node(&scene, "peer");
    scene_start(&scene);
    for (int i = 0; i <= LINKS_MANY; i++) {
        // The link target stays the easiest one, and rig_submit would ask the node for it.
        struct rig_share link = rig_find_difficulty(scene.rig, 260.0 / (1ull << 32));
        assert_string_equal(rig_send(scene.rig, &link), "accepted");
        world_advance(world, SECOND);
    }

    scene.node = scene_add_node(&scene, "new");
    struct foreign_pool *other = add_fall_back(&scene);
    shoal_configure(scene.node, "upstream-after = 3600");
    shoal_seed(scene.node, peer);
    shoal_start(scene.node);
    for (int i = 0; integer_at(shoal_ask(scene.node, "status"), "network.peers") == 0; i++) {
        assert_in_range(i, 0, MINUTE / WORLD_DELAY);
        world_advance(world, WORLD_DELAY); // world_until could miss the start of the sync
    }
    world_advance(world, 2 * WORLD_DELAY);
    world_cut(world, shoal_host(scene.node), shoal_host(peer));
    rig_move(scene.rig, scene.node);
    assert_true(rig_connect(scene.rig));
    assert_mines_for(world, scene.rig, other);
}

// Without work from anywhere, miners must fail over by themselves.
static void assert_miners_are_given_up(const struct scene *scene, struct foreign_pool *other)
{
    world_advance(scene->world, AFTER_MS + 30 * SECOND);
    assert_true(rig_is_connected(scene->rig));
    assert_contains(text_at(shoal_ask(scene->node, "status"), "stratum.pause_effect"),
                    "wait for work of a fall-back pool");

    world_advance(scene->world, 35 * SECOND);
    assert_false(rig_is_connected(scene->rig));
    assert_false(rig_connect(scene->rig));
    struct json_value status = shoal_ask(scene->node, "status");
    assert_true(truth_at(status, "stratum.is_paused"));
    assert_contains(text_at(status, "stratum.pause_effect"), "backup pool");
    assert_contains(text_at(status, "upstream.problem"), foreign_pool_url(other));
}

static void assert_miners_are_served_again(const struct scene *scene, struct foreign_pool *other)
{
    world_until(scene->world, !truth_at(shoal_ask(scene->node, "status"), "stratum.is_paused"),
                200 * SECOND);
    assert_true(rig_connect(scene->rig));
    assert_mines_for(scene->world, scene->rig, other);
}

WORLD_TEST(miners_are_refused_while_the_only_pool_is_down)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    foreign_pool_stop(other);
    start_without_work(&scene);
    assert_miners_are_given_up(&scene, other);
    foreign_pool_start(other);
    assert_miners_are_served_again(&scene, other);
}

// As ckpool does while its own daemon is down.
WORLD_TEST(refused_name_is_disconnected_and_keeps_no_other_miner_from_the_pool)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    foreign_pool_stop(other);
    start_without_work(&scene);
    foreign_pool_settings(other)->refused_user = rig_user(scene.rig);
    assert_miners_are_given_up(&scene, other);
    foreign_pool_start(other);
    world_until(world, !truth_at(shoal_ask(scene.node, "status"), "stratum.is_paused"),
                200 * SECOND);
    assert_contains(text_at(shoal_ask(scene.node, "status"), "upstream.problem"), "refuse");
    rig_connect(scene.rig);
    world_until(world, !rig_is_connected(scene.rig), SECOND); // so that it uses its backup pool
    assert_mines_for(world, rig_start(scene.node, "ben.rig"), other);

    foreign_pool_settings(other)->refused_user = nullptr;
    world_advance(world, 125 * SECOND);
    assert_miners_are_served_again(&scene, other);
}

// Otherwise miners would continue with the last work of the old process, which is soon worthless.
WORLD_TEST(upgrade_without_a_daemon_leads_to_the_fall_back_pool)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    scene_start(&scene);
    coin_daemon_stop(scene.daemon);
    assert_true(shoal_upgrade(scene.node));
    assert_mines_for(world, scene.rig, other);

    assert_true(shoal_upgrade(scene.node));
    foreign_pool_send_job(other, true);
    assert_mines_for(world, scene.rig, other);
}

// Seed 9530010 of the search.
WORLD_TEST(start_and_drain_do_not_lengthen_the_stay)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    start_without_work(&scene);
    for (int outage = 0; outage < 3; outage++) {
        assert_mines_for(world, scene.rig, other);
        if (outage == 2) {
            shoal_ask(scene.node, "drain");
            world_advance(world, 25 * SECOND);
            shoal_ask(scene.node, "undrain");
            assert_true(rig_connect(scene.rig));
            assert_mines_for(world, scene.rig, other);
        }
        coin_daemon_start(scene.daemon);
        world_advance(world, BACK_MS + 20 * SECOND);
        assert_mines_for_its_node(&scene, scene.rig);
        coin_daemon_stop(scene.daemon);
    }
}

WORLD_TEST(slow_live_upgrade_does_not_count_as_time_without_work)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = add_fall_back(&scene);
    shoal_configure(scene.node, "upstream-after = 1");
    scene_start(&scene);
    shoal_break_successor(SUCCESSOR_REREADS_SLOWLY);
    assert_true(shoal_upgrade(scene.node));
    world_advance(world, MINUTE);
    assert_int_equal(foreign_pool_counts(other).connections, 0);
    assert_int_equal(shoal_logged(scene.node, "upstream:"), 0);
}
