// Options of miners as other pools teach them: what blocks pay, and what pages show.
#include "tests/world/actors/scene.h"

WORLD_TEST(block_of_a_miner_that_spells_solo_in_another_way_pays_it_alone)
{
    struct scene scene = scene_begin(world);
    scene_share_payouts(&scene);
    struct rig *rigs[] = {
        rig_start_with(scene.node, "ben", RIG_ANY, "c=BTC;m=SOLO"),
        rig_start_with(scene.node, "cleo.rig@solo", RIG_ANY, nullptr),
        rig_start_with(scene.node, "dan", RIG_V2_EXTENDED, "team=reef+solo.miner1")};
    for (size_t i = 0; i < sizeof(rigs) / sizeof(rigs[0]); i++) {
        rig_submit(rigs[i], SHARE_BLOCK);
        int64_t height = coin_daemon_height(scene.daemon);
        assert_int_equal(coin_daemon_paid(scene.daemon, height, rig_address(rigs[i])),
                         coin_daemon_block(scene.daemon, height).value_sats);
        world_advance(world, 10 * SECOND);
    }
}

static struct json_value page_of(const struct scene *scene, const struct rig *rig)
{
    return shoal_ask(scene->node, "{\"command\":\"address\",\"address\":\"%s\"}", rig_address(rig));
}

WORLD_TEST(ignored_options_are_on_the_page_of_the_miner_also_after_an_upgrade)
{
    struct scene scene = scene_begin(world);
    struct rig *rig = rig_start_with(scene.node, "ben.rig+turbo", RIG_ANY, "pin=4711");
    for (int round = 0; round < 2; round++) {
        assert_string_equal(text_at(page_of(&scene, rig), "workers.0.ignored_options"),
                            "turbo, pin=...");
        assert_true(
            json_is_null(value_at(page_of(&scene, scene.rig), "workers.0.ignored_options")));
        rig_submit(rig, SHARE_PLAIN);
        assert_true(shoal_upgrade(scene.node));
    }
    rig_disconnect(scene.rig);
    world_advance(world, SECOND);
    assert_string_equal(text_at(shoal_ask(scene.node, "miners"), "miners.0.ignored_options"),
                        "turbo, pin=...");
    rig_disconnect(rig);
    rig = rig_start(scene.node, "ben.rig");
    assert_true(json_is_null(value_at(page_of(&scene, rig), "workers.0.ignored_options")));
}
