// Merged mining: blocks of the auxiliary chain on their way to its daemons.
#include <string.h>
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/loans/loans.h"

static struct scene begin_merged(struct world *world)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    return scene;
}

static void assert_pays_only(const struct coin_daemon *daemon, int64_t height, const char *address)
{
    struct coin_block block = coin_daemon_block(daemon, height);
    assert_int_equal(block.payouts, 1);
    assert_int_equal(coin_daemon_paid(daemon, height, address), block.value_sats);
}

WORLD_TEST(share_becomes_a_block_of_each_chain_whose_target_it_meets)
{
    struct scene scene = begin_merged(world);
    rig_submit(scene.rig, SHARE_LINK);
    assert_int_equal(coin_daemon_height(scene.aux_daemon), 0);
    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY);
    assert_pays_only(scene.aux_daemon, 1, rig_aux_address(scene.rig));
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_pays_only(scene.daemon, HISTORY + 1, rig_address(scene.rig));
    assert_pays_only(scene.aux_daemon, 2, rig_aux_address(scene.rig));
}

WORLD_TEST(auxiliary_block_of_a_solo_miner_pays_it_alone)
{
    struct scene scene = begin_merged(world);
    scene_share_payouts(&scene);
    struct rig *solo = rig_start_with(scene.node, "ben", RIG_ANY, "solo");
    struct rig *member = rig_start(scene.node, "cleo");
    rig_submit(solo, SHARE_AUX_BLOCK);
    assert_pays_only(scene.aux_daemon, 1, rig_aux_address(solo));
    rig_submit(member, SHARE_AUX_BLOCK);
    assert_pays_only(scene.aux_daemon, 2, rig_aux_address(scene.rig));
}

WORLD_TEST(summaries_count_auxiliary_blocks_or_name_their_coin)
{
    struct scene scene = begin_merged(world);
    struct rig *solo = rig_start_with(scene.node, "ben", RIG_ANY, "solo");
    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    rig_submit(solo, SHARE_AUX_BLOCK);
    world_advance(world, 5 * SECOND);
    coin_daemon_break(scene.aux_daemon, FAULT_REJECT, nullptr);
    rig_submit(solo, SHARE_AUX_BLOCK);
    world_advance(world, 5 * SECOND);
    struct json_value found = value_at(shoal_ask(scene.node, "status"), "found");
    assert_int_equal(integer_at(found, "blocks") + integer_at(found, "solo_blocks"), 0);
    assert_int_equal(integer_at(found, "aux_blocks"), 3);
    assert_int_equal(integer_at(found, "rejected_aux_blocks"), 1);
    assert_false(json_exists(json_get(found, "lost_aux_blocks")));
    struct client *client = client_with_role(scene.node, "viewer");
    assert_int_equal(client_metric(client, "shoal_aux_blocks_found_total"), 1);
    assert_int_equal(client_metric(client, "shoal_aux_solo_blocks_found_total"), 2);
    assert_contains(shoal_run(scene.node, "status"), "3 blocks of devchain-aux");
    const char *list = shoal_run(scene.node, "blocks");
    assert_ptr_equal(strstr(list, "coins"), list); // the unit of this test chain
}

// The last template stays in use.
WORLD_TEST(auxiliary_block_waits_for_its_daemon)
{
    struct scene scene = begin_merged(world);
    coin_daemon_stop(scene.aux_daemon);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(shoal_logged(scene.node, "coin daemon not usable"), 1);
    rig_submit(scene.rig, SHARE_AUX_BLOCK);

    coin_daemon_start(scene.aux_daemon);
    world_advance(world, 45 * SECOND);
    assert_pays_only(scene.aux_daemon, 1, rig_aux_address(scene.rig));
}

WORLD_TEST(other_node_brings_an_auxiliary_block_to_its_own_daemon)
{
    struct scene scene = begin_merged(world);
    struct coin_daemon *isolated = coin_daemon_new(world, "isolated", "devchain-aux");
    struct shoal *peer = scene_add_node(&scene, "peer");
    shoal_configure(peer, "aux-daemon = %s", coin_daemon_url(isolated));
    shoal_seed(peer, scene.node);
    shoal_start(peer);
    scene_await_work(peer);

    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    world_advance(world, 5 * SECOND);
    assert_string_equal(coin_daemon_block(isolated, 1).id,
                        coin_daemon_block(scene.aux_daemon, 1).id);
}

WORLD_TEST(auxiliary_daemon_on_another_chain_is_named_as_such)
{
    struct scene scene = begin_merged(world);
    coin_daemon_break(scene.aux_daemon, FAULT_OTHER_CHAIN, nullptr);
    world_advance(world, MINUTE);
    assert_contains(shoal_log(scene.node), "but the auxiliary chain of this pool is devchain-aux");
}

static void mine_minutes(const struct scene *scene, int minutes)
{
    for (int i = 0; i < minutes; i++) {
        coin_daemon_mine(scene->aux_daemon, 1);
        world_advance(scene->world, MINUTE);
        rig_submit(scene->rig, SHARE_LINK);
    }
}

static double part_on(struct shoal *node, const char *tips)
{
    return number_at(value_at(shoal_ask(node, "status"), "aux_tips"), tips);
}

static void assert_accuses_no_node(const struct scene *scene, struct shoal *node)
{
    for (int i = 0; i < 12; i++) {
        mine_minutes(scene, 1);
        assert_true(part_on(node, "unknown") == 0);
    }
    assert_true(part_on(node, "known") == 1);
}

static struct shoal *start_peer(const struct scene *scene, const struct coin_daemon *aux_daemon)
{
    struct shoal *peer = scene_add_node(scene, "peer");
    shoal_configure(peer, "aux-daemon = %s\nborrow-templates = 0", coin_daemon_url(aux_daemon));
    shoal_seed(peer, scene->node);
    shoal_start(peer);
    scene_await_work(peer);
    return peer;
}

WORLD_TEST(tips_missed_before_a_join_or_restart_accuse_no_node)
{
    struct scene scene = begin_merged(world);
    mine_minutes(&scene, 8);
    struct shoal *peer = start_peer(&scene, scene.aux_daemon);
    assert_accuses_no_node(&scene, peer);
    shoal_stop(peer);
    mine_minutes(&scene, 8);
    shoal_start(peer);
    assert_accuses_no_node(&scene, peer);
}

WORLD_TEST(tips_missed_by_a_borrower_accuse_no_node)
{
    struct scene scene = begin_merged(world);
    mine_minutes(&scene, 8);
    struct shoal *borrower = loans_add_borrower(&scene, "borrower", scene.node);
    loans_start(&scene, borrower, "ben");
    assert_accuses_no_node(&scene, borrower);
    host_set_line_down(shoal_host(borrower), true);
    mine_minutes(&scene, 4);
    host_set_line_down(shoal_host(borrower), false);
    world_until(world, loans_is_current(&scene, borrower), 10 * MINUTE);
    assert_accuses_no_node(&scene, borrower);
}

WORLD_TEST(tips_missed_by_the_own_daemon_accuse_no_node)
{
    struct scene scene = begin_merged(world);
    struct coin_daemon *own = coin_daemon_new(world, "own", "devchain-aux");
    coin_daemon_connect(own, scene.aux_daemon);
    struct shoal *peer = start_peer(&scene, own);
    assert_accuses_no_node(&scene, peer);
    coin_daemon_isolate(own, true);
    assert_accuses_no_node(&scene, peer);
    coin_daemon_isolate(own, false);
    assert_accuses_no_node(&scene, peer);
    coin_daemon_stop(own);
    mine_minutes(&scene, 4);
    coin_daemon_start(own);
    assert_accuses_no_node(&scene, peer);
}

WORLD_TEST(tips_of_another_branch_are_reported)
{
    struct scene scene = begin_merged(world);
    struct coin_daemon *own = coin_daemon_new(world, "own", "devchain-aux");
    coin_daemon_mine(scene.aux_daemon, 50);
    struct shoal *peer = start_peer(&scene, own);
    for (int i = 0; i < 12; i++) {
        mine_minutes(&scene, 1);
        coin_daemon_mine(own, 1);
    }
    assert_true(part_on(peer, "unknown") == 1);
}
