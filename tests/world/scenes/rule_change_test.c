// The warning before a change of the pool's rules, which peers of a newer release announce.
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/command.h"
#include "tests/world/scenes/cluster.h"

#define WARNING "update before block "

static struct shoal *join(const struct scene *scene, const char *name, uint32_t switch_height)
{
    size_t peers = node_peers(scene->node);
    struct shoal *node = scene_add_node(scene, name);
    shoal_set_switch(node, switch_height);
    shoal_seed(node, scene->node);
    shoal_start(node);
    world_until(scene->world, node_peers(scene->node) > peers, MINUTE);
    return node;
}

static bool warns(struct shoal *node, const char *height)
{
    const char *status = shoal_run(node, "status");
    return strstr(status, world_text(shoal_world(node), WARNING "%s", height)) != NULL;
}

WORLD_TEST(majority_of_newer_peers_causes_a_warning_until_the_restart)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    scene_start(&scene);
    struct shoal *old = join(&scene, "old", 0), *newer = join(&scene, "newer", 5000);
    world_advance(world, MINUTE);
    assert_false(warns(scene.node, "")); // half is no majority

    shoal_stop(old);
    world_until(world, warns(scene.node, "5000."), 6 * SECOND);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "banner.code"), "rule_change");
    world_until(world, inbox_count(hook, WARNING "5000") == 1, 2 * MINUTE);
    assert_false(warns(newer, ""));

    shoal_stop(newer);
    world_advance(world, 10 * MINUTE); // the loss of all peers takes the banner
    assert_true(warns(scene.node, "5000"));
    assert_int_equal(shoal_logged(scene.node, WARNING "5000"), 1);
    rig_submit(scene.rig, SHARE_LINK);
    assert_int_equal(node_height(scene.node), 1);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    assert_false(warns(scene.node, ""));
}

WORLD_TEST(warning_names_the_height_of_the_majority_and_only_above_the_own)
{
    struct scene scene = scene_prepare(world);
    shoal_set_switch(scene.node, 4000);
    scene_start(&scene);
    join(&scene, "same", 4000);
    join(&scene, "newer", 5000);
    world_advance(world, 10 * SECOND);
    assert_false(warns(scene.node, ""));
    join(&scene, "liar", UINT32_MAX);
    world_until(world, warns(scene.node, ""), 6 * SECOND);
    assert_true(warns(scene.node, "5000."));
}
