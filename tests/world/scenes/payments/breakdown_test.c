// Each node explains the payouts of the pool's blocks by the work behind them.
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define CROWD 60

static int64_t decimal_at(struct json_value document, const char *path)
{
    return strtoll(text_at(document, path), nullptr, 10);
}

static struct json_value breakdown_of(struct shoal *node, const char *id, const char *payees)
{
    return shoal_ask(node, "{\"command\":\"breakdown\",\"id\":\"%s\",\"payees\":\"%s\"}", id,
                     payees);
}

static void assert_same(struct world *world, struct json_value a, struct json_value b,
                        const char *path)
{
    assert_string_equal(json_as_text(world, value_at(a, path)),
                        json_as_text(world, value_at(b, path)));
}

static void assert_explains_tip(struct json_value breakdown, const struct coin_daemon *daemon)
{
    struct coin_block block = coin_daemon_tip(daemon);
    int64_t all_work = decimal_at(breakdown, "window.work"), paid = 0;
    double chances = 0;
    for (struct json_value line = json_first(value_at(breakdown, "payees")); json_exists(line);
         line = json_next(line)) {
        int64_t amount = decimal_at(line, "amount_sats");
        assert_int_equal(amount, coin_daemon_paid(daemon, block.height, text_at(line, "address")));
        assert_int_equal(decimal_at(line, "due_sats"),
                         block.value_sats * decimal_at(line, "work") / all_work);
        assert_int_equal(amount == 0, strcmp(text_at(line, "outcome"), "not_drawn") == 0);
        chances += number_at(line, "chance");
        paid += amount;
    }
    assert_int_equal(integer_at(breakdown, "height"), block.height);
    assert_int_equal(paid, block.value_sats);
    assert_int_equal((size_t)(1000 * chances + 0.5), 1000 * block.payouts);
}

WORLD_TEST(member_sees_the_block_of_another_node_with_work_and_chances)
{
    struct cluster cluster = cluster_begin(world, 2);
    struct shoal *member = cluster.nodes[1];
    scene_wake_pool(&cluster.scene);
    for (int i = 0; i < CROWD; i++) {
        struct rig *rig = rig_start(member, world_text(world, "payee%d", i));
        rig_submit(rig, SHARE_GRAIN);
        rig_disconnect(rig);
    }
    world_advance(world, MINUTE);
    rig_submit(cluster.rigs[0], SHARE_LINK);
    scene_share_payouts(&cluster.scene);
    rig_submit(cluster.rigs[0], SHARE_BLOCK);
    world_advance(world, MINUTE);
    struct coin_block block = coin_daemon_tip(cluster.scene.daemon);
    struct json_value blocks = shoal_ask(member, "blocks");
    assert_int_equal(integer_at(blocks, "total"), 0);
    assert_string_equal(text_at(blocks, "others.0.id"), block.id);
    assert_contains(shoal_run(member, "blocks"), block.id);

    struct json_value breakdown = breakdown_of(member, block.id, "all");
    assert_explains_tip(breakdown, cluster.scene.daemon);
    assert_int_equal(integer_at(breakdown, "total"), CROWD + 1);
    assert_string_equal(text_at(breakdown, "finder.address"), rig_address(cluster.rigs[0]));
    assert_same(world, breakdown, breakdown_of(cluster.nodes[0], block.id, "all"), "payees");
    assert_int_equal(integer_at(breakdown_of(member, block.id, "own"), "total"), CROWD);
    const char *text = shoal_run(member, "block %" PRId64, block.height);
    for (int i = 0; i <= CROWD; i++)
        assert_contains(text, text_at(breakdown, world_text(world, "payees.%d.address", i)));
}

WORLD_TEST(figures_of_both_coins_are_saved_for_the_owner_and_not_for_guests)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "stratum-public = 1");
    shoal_delay_reads(scene.node, SHOAL_ALL_LATE);
    scene_start(&scene);
    scene_wake_pool(&scene);
    struct rig *guest =
        rig_new(scene.node, &(struct rig_options){.name = "ben", .port = SHOAL_PEER_PORT});
    assert_true(rig_connect(guest));
    world_until(world, rig_has_job(guest), SECOND);
    rig_submit(guest, SHARE_LINK);
    rig_submit(scene.rig, SHARE_LINK);
    scene_share_payouts(&scene);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
    const struct coin_daemon *daemons[] = {scene.daemon, scene.aux_daemon};
    const char *addresses[] = {rig_address(scene.rig), rig_aux_address(scene.rig)};
    for (size_t i = 0; i < 2; i++) {
        const char *id = coin_daemon_tip(daemons[i]).id;
        struct json_value own = breakdown_of(scene.node, id, "own");
        assert_explains_tip(breakdown_of(scene.node, id, "all"), daemons[i]);
        assert_int_equal(integer_at(own, "window.addresses"), 2);
        assert_int_equal(count_at(own, "payees"), 1);
        assert_string_equal(text_at(own, "payees.0.address"), addresses[i]);
    }
}

WORLD_TEST(address_that_moves_here_gets_the_figures_of_earlier_blocks)
{
    struct cluster cluster = cluster_begin(world, 2);
    scene_share_payouts(&cluster.scene);
    rig_submit(cluster.rigs[0], SHARE_BLOCK);
    const char *id = coin_daemon_tip(cluster.scene.daemon).id;
    world_advance(world, MINUTE);
    assert_true(json_is_text(value_at(breakdown_of(cluster.nodes[1], id, "own"), "error")));
    rig_submit(rig_start(cluster.nodes[1], "ana.moved"), SHARE_GRAIN);
    world_advance(world, 6 * HOUR);
    assert_explains_tip(breakdown_of(cluster.nodes[1], id, "own"), cluster.scene.daemon);
}

// A default pool prunes only after 40,000 links.
static struct scene begin_forgetful(struct world *world)
{
    struct scene scene = scene_prepare(world);
    struct pool_error error;
    scene.pool.horizon = 2;
    scene.pool.window_blocks = 8;
    assert_true(pool_finish(&scene.pool, &error));
    scene.node = scene_add_node(&scene, "forgetful");
    scene_start(&scene);
    return scene;
}

WORLD_TEST(own_figures_outlast_the_links_and_a_restart)
{
    struct scene scene = begin_forgetful(world);
    scene_share_payouts(&scene);
    rig_submit(scene.rig, SHARE_BLOCK);
    const char *id = coin_daemon_tip(scene.daemon).id;
    struct json_value before = breakdown_of(scene.node, id, "all");
    assert_explains_tip(before, scene.daemon);
    shoal_run(scene.node, "evidence %s", id);
    for (int links = 0; truth_at(breakdown_of(scene.node, id, "all"), "is_whole"); links++) {
        assert_in_range(links, 0, 1000);
        // Two windows of blocks, after the margin of links that a node keeps below them.
        coin_daemon_mine(scene.daemon, links >= 190 && links < 220 ? 1 : 0);
        world_advance(world, 30 * SECOND);
        rig_submit(scene.rig, SHARE_LINK);
    }
    shoal_stop(scene.node);
    shoal_start(scene.node);
    struct json_value after = breakdown_of(scene.node, id, "all");
    assert_same(world, before, after, "finder");
    assert_same(world, before, after, "window");
    assert_same(world, before, after, "payees");
    assert_contains(shoal_run(scene.node, "block %s", id), "exact");
    struct command_output evidence = shoal_try(scene.node, "evidence %s", id);
    assert_int_equal(evidence.status, 1);
    assert_string_equal(evidence.out, "");
    assert_contains(evidence.error, "pruned");
}

WORLD_TEST(first_block_and_solo_block_pay_no_window)
{
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_BLOCK);
    const char *first = coin_daemon_tip(scene.daemon).id;
    assert_true(json_is_null(value_at(breakdown_of(scene.node, first, "all"), "window")));
    assert_contains(shoal_run(scene.node, "block %s", first), "100 %");
    rig_submit(rig_start_with(scene.node, "ben", RIG_ANY, "solo"), SHARE_BLOCK);
    const char *solo = coin_daemon_tip(scene.daemon).id;
    assert_contains(shoal_run(scene.node, "block %s", solo), "100 %");
    assert_contains(shoal_try(scene.node, "evidence %s", solo).error, "solo");
    assert_null(strstr(shoal_run(scene.node, "block %s", solo), "error"));
}

WORLD_TEST(orphan_is_not_shown_as_paid)
{
    struct cluster cluster = cluster_begin(world, 2);
    scene_share_payouts(&cluster.scene);
    rig_submit(cluster.rigs[0], SHARE_BLOCK);
    const char *id = coin_daemon_tip(cluster.scene.daemon).id;
    world_advance(world, MINUTE);
    assert_null(strstr(shoal_run(cluster.nodes[1], "block %s", id), "nothing"));
    coin_daemon_reorganise(cluster.scene.daemon, 1);
    world_advance(world, MINUTE);
    for (size_t i = 0; i < cluster.count; i++)
        assert_contains(shoal_run(cluster.nodes[i], "block %s", id), "nothing");
}

WORLD_TEST(visitors_share_a_budget_that_does_not_bind_the_owner)
{
    enum { BLOCKS = 10 }; // more than the node remembers
    struct scene scene = scene_prepare(world);
    const char *ids[BLOCKS], *path = nullptr;
    shoal_configure(scene.node, "http-public = 1");
    scene_start(&scene);
    for (size_t i = 0; i < BLOCKS; i++) {
        rig_submit(scene.rig, SHARE_BLOCK);
        ids[i] = coin_daemon_tip(scene.daemon).id;
    }
    struct client *owner = client_with_role(scene.node, "viewer");
    struct client *visitors[] = {client_new(scene.node, "one"), client_new(scene.node, "two")};
    int status = 200, count = 0;
    for (; status == 200 && count < 100; count++) {
        path = world_text(world, "blocks/%s/breakdown?limit=%d", ids[count % BLOCKS], count + 1);
        status = client_get(visitors[count % 2], path).status;
    }
    assert_int_equal(status, 429);
    assert_int_equal(client_get(owner, path).status, 200);
    world_advance(world, SECOND);
    client_read(visitors[0], "blocks/%s/breakdown", ids[count % BLOCKS]);
    assert_int_equal(
        client_get(visitors[0], world_text(world, "blocks/%s/evidence", ids[0])).status, 401);
}
