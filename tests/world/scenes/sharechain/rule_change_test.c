// The warning before a change of the pool's rules, which peers of a newer release announce.
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

#define WARNING "update before block "

static struct shoal *join(const struct scene *scene, const char *name, uint32_t switch_level)
{
    size_t peers = node_peers(scene->node);
    struct shoal *node = scene_add_node(scene, name);
    shoal_set_switch(node, switch_level);
    shoal_seed(node, scene->node);
    shoal_start(node);
    world_until(scene->world, node_peers(scene->node) > peers, MINUTE);
    return node;
}

static bool warns(struct shoal *node, const char *height)
{
    const char *status = shoal_run(node, "status");
    return strstr(status, world_text(shoal_world(node), WARNING "%s", height)) != nullptr;
}

// Three nodes of another release.
struct voters {
    struct shoal *nodes[3];
};

static struct voters join_three(const struct scene *scene, uint32_t switch_level)
{
    struct voters voters;
    for (size_t i = 0; i < 3; i++)
        voters.nodes[i] = join(scene, world_text(scene->world, "voter%zu", i), switch_level);
    return voters;
}

static void change_release(const struct voters *voters, uint32_t switch_level)
{
    for (size_t i = 0; i < 3; i++) {
        shoal_stop(voters->nodes[i]);
        shoal_set_switch(voters->nodes[i], switch_level);
        shoal_start(voters->nodes[i]);
    }
}

static struct scene begin_with_notifications(struct world *world)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    scene_start(&scene);
    return scene;
}

WORLD_TEST(three_newer_peers_cause_a_warning_after_an_hour_that_outlasts_them)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_with_notifications(world);
    struct voters voters = join_three(&scene, 5000);
    world_advance(world, 59 * MINUTE);
    assert_false(warns(scene.node, ""));
    world_until(world, warns(scene.node, "5000."), 2 * MINUTE);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "banner.code"), "rule_change");
    world_until(world, inbox_count(hook, WARNING "5000") == 1, 2 * MINUTE);
    assert_false(warns(voters.nodes[0], ""));

    for (size_t i = 0; i < 3; i++)
        shoal_stop(voters.nodes[i]);
    world_advance(world, SECOND);
    shoal_run(scene.node, "first-node on");
    world_advance(world, 70 * MINUTE);
    assert_true(warns(scene.node, "5000"));
    assert_int_equal(shoal_logged(scene.node, WARNING "5000"), 1);
    rig_submit(rig_start(scene.node, "bo.rig"), SHARE_LINK);
    assert_int_equal(node_height(scene.node), 1);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    world_until(world, warns(scene.node, "5000"), SECOND);
    assert_true(shoal_upgrade(scene.node));
    world_until(world, warns(scene.node, "5000"), SECOND);
    world_advance(world, 10 * MINUTE);
    assert_int_equal(inbox_count(hook, WARNING "5000"), 1);
    shoal_stop(scene.node);
    shoal_set_switch(scene.node, 5000);
    shoal_start(scene.node);
    world_advance(world, SECOND);
    assert_false(warns(scene.node, ""));
}

WORLD_TEST(false_warning_does_not_hide_a_true_one_which_only_an_update_solves)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_with_notifications(world);
    struct voters voters = join_three(&scene, 5000);
    world_until(world, inbox_count(hook, WARNING "5000") == 1, 70 * MINUTE);
    change_release(&voters, 7000);
    world_until(world, inbox_count(hook, WARNING "7000") == 1, 70 * MINUTE);
    assert_false(warns(scene.node, "5000"));
    assert_int_equal(inbox_count(hook, "\"code\":\"rule_change\""), 2); // and no all-clear

    const struct lasting lasting = {
        .node = scene.node, .hook = hook, .limit_ms = 15 * MINUTE, .span_ms = 12 * MINUTE};
    lasting_keep("rule_change", &lasting);
    shoal_stop(scene.node);
    shoal_set_switch(scene.node, 7000);
    shoal_start(scene.node);
    lasting_end("rule_change", &lasting);
}

WORLD_TEST(outdated_peers_do_not_solve_a_change_that_has_passed_but_an_update_without_peers_does)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_with_notifications(world);
    uint32_t level = (uint32_t)coin_daemon_height(scene.daemon) + 3;
    struct voters voters = join_three(&scene, level);
    world_until(world, inbox_count(hook, WARNING) == 1, 70 * MINUTE);
    coin_daemon_mine(scene.daemon, 5);
    world_advance(world, MINUTE);
    change_release(&voters, 0);
    const struct lasting lasting = {
        .node = scene.node, .hook = hook, .limit_ms = 15 * MINUTE, .span_ms = 14 * MINUTE};
    lasting_keep("rule_change", &lasting);
    assert_false(warns(scene.node, "")); // the warning may have been false
    for (size_t i = 0; i < 3; i++)
        shoal_stop(voters.nodes[i]);
    shoal_stop(scene.node);
    shoal_set_switch(scene.node, level);
    shoal_start(scene.node);
    lasting_end("rule_change", &lasting);
}

WORLD_TEST(outdated_peers_need_an_hour_to_solve_a_coming_change_even_after_a_restart)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_with_notifications(world);
    struct voters voters = join_three(&scene, 5000);
    world_until(world, inbox_count(hook, WARNING) == 1, 70 * MINUTE);
    change_release(&voters, 0);
    struct lasting lasting = {
        .node = scene.node, .hook = hook, .limit_ms = 45 * MINUTE, .span_ms = 25 * MINUTE};
    lasting_keep("rule_change", &lasting);
    lasting.span_ms = MINUTE;
    lasting_end("rule_change", &lasting);
}
