// A disk that does not respond delays only what needs it.
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"

WORLD_TEST(action_that_a_hanging_disk_cannot_save_is_refused_and_miners_are_served)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_with_role(scene.node, "admin");
    shoal_hold_disk(scene.node, true);
    shoal_hold_tasks(scene.node, true);
    struct answer answer = client_post(client, "drain", nullptr);
    assert_int_equal(answer.status, 503);
    assert_contains(answer.text, "overloaded, or");
    assert_int_equal(client_post(client, "config/reload", nullptr).status, 503);
    rig_submit(scene.rig, SHARE_PLAIN);
    shoal_hold_disk(scene.node, false);
    shoal_hold_tasks(scene.node, false);
    world_advance(world, 5 * SECOND);
    assert_false(truth_at(shoal_ask(scene.node, "status"), "stratum.is_drained"));
    assert_int_equal(client_post(client, "config/reload", nullptr).status, 200);
}

static int64_t height_of(struct shoal *node)
{
    return integer_at(shoal_ask(node, "status"), "tip.height");
}

WORLD_TEST(peer_that_joins_while_the_disk_hangs_gets_the_share_chain_afterwards)
{
    struct scene scene = scene_begin(world);
    struct shoal *peer = scene_add_node(&scene, "peer");
    for (int i = 0; i < 5; i++)
        rig_submit(scene.rig, SHARE_LINK);
    shoal_stop(scene.node); // afterwards the links are on the disk only
    scene_start(&scene);
    shoal_seed(peer, scene.node);
    shoal_hold_disk(scene.node, true);
    shoal_start(peer);
    world_advance(world, 12 * SECOND);
    assert_int_equal(height_of(peer), 0);
    shoal_hold_disk(scene.node, false);
    world_until(world, height_of(peer) == 5, 2 * MINUTE);
}
