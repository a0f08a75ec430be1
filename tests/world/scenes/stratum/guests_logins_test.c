// Guests and the owner at the limit of 1024 logins at a fall-back pool.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"

static void add_miners(const struct scene *scene, const char *prefix, int count, uint16_t port)
{
    for (int i = 0; i < count; i++) {
        const char *name = world_text(scene->world, "%s%d.rig", prefix, i);
        rig_connect(rig_new(scene->node, &(struct rig_options){.name = name, .port = port}));
    }
    world_advance(scene->world, 10 * SECOND);
}

static int64_t count_guests(const struct scene *scene)
{
    return integer_at(shoal_ask(scene->node, "status"), "stratum.sessions_of_guests");
}

WORLD_TEST(guests_get_half_of_the_logins_at_a_fall_back_pool_and_give_way)
{
    struct inbox *hook = inbox_new(world, "hook");
    foreign_pool_new(world, "old");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-public = 1\nnotify = http://hook/\nnotify-away = 1\n"
                                "upstream-url = old:3333\nstratum-connections-per-address = 2000\n"
                                "log-level = warn");
    scene_start(&scene);
    add_miners(&scene, "guest", 513, SHOAL_PEER_PORT);
    add_miners(&scene, "early", 500, 0);
    coin_daemon_stop(scene.daemon);
    world_advance(world, 3 * MINUTE);
    assert_int_equal(count_guests(&scene), 512);
    add_miners(&scene, "own", 523, 0);
    assert_int_equal(count_guests(&scene), 0);
    assert_int_equal(inbox_count(hook, "miners_refused"), 0);
    add_miners(&scene, "late", 1, 0);
    world_until(world, inbox_count(hook, "miners_refused") == 1, MINUTE);
}
