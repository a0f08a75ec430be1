// The node counts wasted work, and strangers cannot add to it.
#include <math.h>
#include "stratum/shares/advice.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/full_nodes/two_homes.h"

#define OWN_PROTOCOL "each model has its own protocol"

static double figure(struct shoal *node, const char *path)
{
    return number_at(shoal_ask(node, "status"), path);
}

static void send_bad_shares(struct rig *rig, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        const struct rig_share share = rig_find(rig, SHARE_TOO_EASY);
        assert_string_not_equal(rig_send(rig, &share), "accepted");
    }
}

static struct rig *connect_rig(const struct scene *scene, struct rig_options options)
{
    struct rig *rig = rig_new(scene->node, &options);
    assert_true(rig_connect(rig));
    world_until(scene->world, rig_has_job(rig), MINUTE);
    return rig;
}

WORLD_TEST(status_terminal_and_metrics_have_the_same_figures_after_an_upgrade)
{
    struct scene scene = scene_begin(world);
    assert_false(
        json_is_present(value_at(shoal_ask(scene.node, "status"), "efficiency.useful_part")));
    rig_submit(scene.rig, SHARE_PLAIN);
    rig_submit(scene.rig, SHARE_PLAIN);
    send_bad_shares(scene.rig, 2);
    const struct rig_share under_way = rig_find(scene.rig, SHARE_PLAIN);
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, SECOND);
    assert_string_equal(rig_send(scene.rig, &under_way), "accepted");
    assert_true(shoal_upgrade(scene.node));
    struct client *client = client_with_role(scene.node, "viewer");
    assert_float_equal(figure(scene.node, "efficiency.useful_part"), 0.4, 1e-6);
    assert_float_equal(client_metric(client, "shoal_work_useful_ratio"), 0.4, 1e-6);
    assert_float_equal(client_metric(client, "shoal_work_wasted_ratio{cause=\"rejected\"}"), 0.4,
                       1e-6);
    assert_float_equal(client_metric(client, "shoal_work_wasted_ratio{cause=\"late\"}"), 0.2, 1e-6);
    assert_contains(shoal_run(scene.node, "status"), " 20.0 % ");
    // The node has no peer.
    assert_float_equal(figure(scene.node, "efficiency.unchecked_part"), 1, 1e-6);
    assert_true(json_is_text(value_at(shoal_ask(scene.node, "status"), "efficiency.note")));
}

WORLD_TEST(bad_shares_count_in_full_only_from_the_home_network)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-public = 1");
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_PLAIN);
    struct rig *guest = connect_rig(
        &scene, (struct rig_options){.name = "ben", .host = "guest", .port = SHOAL_PEER_PORT});
    rig_submit(guest, SHARE_PLAIN);
    send_bad_shares(guest, 3);
    send_bad_shares(
        connect_rig(&scene, (struct rig_options){.name = "ana.rig", .host = "stranger"}), 3);
    assert_float_equal(figure(scene.node, "efficiency.useful_part"), 1, 1e-6);
    assert_float_equal(figure(scene.node, "efficiency.shares"), 1, 0);
    world_home_host(world, "cellar");
    send_bad_shares(connect_rig(&scene, (struct rig_options){.name = "ana.new", .host = "cellar"}),
                    3);
    assert_float_equal(figure(scene.node, "efficiency.useful_part"), 0.25, 1e-6);
}

WORLD_TEST(shares_that_a_fall_back_pool_rejects_or_leaves_unanswered_are_lost)
{
    static const enum foreign_fault faults[] = {FOREIGN_WORKS, FOREIGN_REJECTS, FOREIGN_WORKS,
                                                FOREIGN_MUTE};
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "upstream-url = %s", foreign_pool_url(other));
    scene_start(&scene);
    coin_daemon_stop(scene.daemon);
    world_until(world, rig_works_on(scene.rig, foreign_pool_tip(other)), 5 * MINUTE);
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        foreign_pool_settings(other)->fault = faults[i];
        rig_submit(scene.rig, SHARE_FOREIGN);
    }
    assert_float_equal(figure(scene.node, "efficiency.upstream_part"), 1.0 / 3, 1e-6);
    world_advance(world, 2 * MINUTE);
    assert_float_equal(figure(scene.node, "efficiency.upstream_part"), 0.5, 1e-6);
    assert_float_equal(figure(scene.node, "efficiency.useful_part"), 0.5, 1e-6);
}

WORLD_TEST_V1(headers_that_the_daemon_refuses_count_for_nothing, OWN_PROTOCOL)
{
    struct two_homes homes = homes_prepare(world, HOMES_FAST_CASH);
    homes_start(&homes);
    coin_daemon_isolate(homes.own.daemon, true);
    coin_daemon_mine(homes.peer.daemon, 6);
    for (int i = 0; i < 6; i++) {
        homes_run(&homes, MINUTE);
        assert_true(homes_figure(&homes, "counts.headers") >
                    (double)coin_daemon_height(homes.own.daemon) + 1);
        coin_daemon_mine(homes.own.daemon, 1);
        world_advance(world, SECOND);
    }
    coin_daemon_mine(homes.own.daemon, 30);
    world_advance(world, MINUTE);
    assert_float_equal(homes_figure(&homes, "efficiency.useful_part"), 1, 1e-6);
}

static void add_faulty_miner(struct two_homes *homes, const char *host)
{
    const struct rig_options options = {
        .name = "ana.hot", .host = host, .has_vardiff = true, .model = device_model_get("Bitaxe")};
    homes_add_miner(homes, &options, HOMES_HASHRATE)->duplicates = 0.4;
}

WORLD_TEST_V1(rejects_of_a_miner_that_may_be_a_stranger_are_only_a_warning, OWN_PROTOCOL)
{
    struct two_homes homes = homes_prepare(world, HOMES_FAST_CASH);
    shoal_stop(homes.peer.node);
    homes.miners[0].hashrate = 0;
    shoal_configure(homes.own.node, "seed =\nfirst-node = 1");
    homes_start(&homes)->hashrate = 0;
    add_faulty_miner(&homes, "stranger");
    homes_run(&homes, HOUR);
    assert_string_equal(homes_alert(&homes, "work_wasted"), "warning");
    assert_string_equal(text_at(shoal_ask(homes.own.node, "status"), "verdict.severity"),
                        "warning");

    // The counts age while the node is off.
    const struct lasting lasting = homes_lasting(&homes);
    shoal_stop(homes.own.node);
    world_advance(world, 3 * HOUR);
    coin_daemon_mine(homes.peer.daemon, 1);
    shoal_start(homes.own.node);
    lasting_keep("work_wasted", &lasting);
    homes.miners[2].hashrate = 0;
    rig_disconnect(homes.miners[2].rig);
    lasting_end("work_wasted", &lasting);
}

WORLD_TEST_V1(rejects_are_one_alert_for_both_coins_that_outlasts_a_crash, OWN_PROTOCOL)
{
    struct two_homes homes = homes_prepare(world, HOMES_LITECOIN);
    homes.miners[0].hashrate = 0;
    homes_start(&homes)->hashrate = 0;
    world_home_host(world, "cellar");
    add_faulty_miner(&homes, "cellar");
    homes_run(&homes, 20 * MINUTE);
    assert_string_equal(homes_alert(&homes, "work_wasted"), "");
    homes_run(&homes, 50 * MINUTE);
    assert_true(fabs(homes_figure(&homes, "aux_efficiency.rejected_part") - 0.4 / 1.4) < 0.06);
    shoal_kill(homes.own.node);
    shoal_start(homes.own.node);
    homes_run(&homes, 5 * MINUTE);
    assert_string_equal(homes_alert(&homes, "work_wasted"), "loss");
    assert_string_equal(homes_alert(&homes, "aux_work_wasted"), "");
    assert_int_equal(homes_told(&homes, "work_wasted"), 1);
    assert_contains(text_at(shoal_ask(homes.own.node, "status"), "alerts.0.advice"),
                    advice_for_reason(STRATUM_DUPLICATE));
    assert_int_equal(shoal_try(homes.own.node, "status --check").status, 0);
    assert_int_not_equal(shoal_try(homes.own.node, "status --check --strict").status, 0);
}
