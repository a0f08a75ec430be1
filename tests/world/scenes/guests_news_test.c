// The owner's news about money leave out guests, and work for other pools.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"

WORLD_TEST(guest_is_in_no_payment_and_the_summary_names_the_work_done_here)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    foreign_pool_settings(foreign_pool_new(world, "old"))->difficulty = 1e-9;
    shoal_configure(scene.node, "stratum-public = 1\nnotify = http://hook/\n"
                                "upstream-url = old:3333\nupstream-share = 90");
    scene_start(&scene);
    struct rig *guest =
        rig_new(scene.node, &(struct rig_options){.name = "ben.rig", .port = SHOAL_PEER_PORT});
    assert_true(rig_connect(guest));
    world_advance(world, MINUTE);
    struct rig_share share = rig_find_difficulty(scene.rig, 1.001 * rig_difficulty(scene.rig));
    assert_string_equal(rig_send(scene.rig, &share), "accepted");
    rig_submit(guest, SHARE_BLOCK);
    coin_daemon_mine(scene.daemon, 6);
    world_advance(world, 9 * HOUR);
    assert_int_equal(inbox_count(hook, " of 1 worker"), 1);
    assert_int_equal(inbox_count(hook, "worked here, no payment"), 1);
    assert_int_equal(inbox_count(hook, "payment"), 1); // that summary
}
