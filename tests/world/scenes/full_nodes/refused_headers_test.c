// A full node leaves the coin's rules, so the node refuses its headers.
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"

static void leave_rules(struct coin_daemon *daemon, unsigned blocks)
{
    coin_daemon_set_bits(daemon, 0x1f07ffffu);
    coin_daemon_mine(daemon, blocks);
}

static const char *state_of(const struct scene *scene, int daemon)
{
    return text_at(shoal_ask(scene->node, "daemons"),
                   world_text(scene->world, "daemons.%d.state", daemon));
}

WORLD_TEST(full_node_with_refused_headers_has_failed_until_it_has_another_chain)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "notify = http://hook/");
    scene_start(&scene);
    coin_daemon_mine(scene.daemon, 2);
    leave_rules(scene.daemon, 30);
    world_advance(world, 10 * SECOND);
    uint64_t requests = coin_daemon_header_requests(scene.daemon);
    for (int i = 0; i < 10; i++) {
        assert_string_equal(state_of(&scene, 0), "wrong chain");
        coin_daemon_mine(scene.daemon, 1);
        world_advance(world, MINUTE);
    }
    assert_int_equal(coin_daemon_header_requests(scene.daemon), requests);
    assert_int_equal(inbox_count(hook, "\"code\":\"daemon\""), 1);
    assert_contains(text_at(shoal_ask(scene.node, "status"), "alerts.0.advice"),
                    world_text(world, "%d", HISTORY + 3));

    struct coin_daemon *updated = coin_daemon_new(world, "updated", "devchain");
    coin_daemon_mine(updated, 5);
    coin_daemon_swap(scene.daemon, updated);
    world_advance(world, 15 * SECOND);
    assert_true(rig_works_on(rig_start(scene.node, "ben"), coin_daemon_tip(scene.daemon).id));
    coin_daemon_swap(scene.daemon, updated);
}

WORLD_TEST(healthy_full_node_with_less_work_takes_over_in_either_order)
{
    for (int bad = 0; bad < 2; bad++, world = world_begin_again(world)) {
        struct scene scene = scene_prepare(world);
        struct coin_daemon *both[] = {scene.daemon, coin_daemon_new(world, "second", "devchain")};
        shoal_configure(scene.node, "daemon = %s\ndaemon = %s", coin_daemon_url(both[0]),
                        coin_daemon_url(both[1]));
        scene_start(&scene);
        for (int i = 0; i < 12; i++) {
            leave_rules(both[bad], 3);
            coin_daemon_mine(both[!bad], i > 0); // at first, it has no block at the refused height
            world_advance(world, MINUTE);
            assert_true(rig_works_on(scene.rig, coin_daemon_tip(both[!bad]).id));
            assert_string_equal(state_of(&scene, bad), "wrong chain");
        }
    }
}
