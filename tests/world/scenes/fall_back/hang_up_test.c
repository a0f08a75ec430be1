// When a fall-back pool that ends connections is suspended, and when it is not.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"

#define SUSPENDED "kind=rejecting"

struct stage {
    struct world *world;
    struct shoal *node;
    struct foreign_pool *pool;
};

// A started node whose daemon is down.
static struct stage begin(struct world *world)
{
    struct scene scene = scene_prepare(world);
    struct stage stage = {world, scene.node, foreign_pool_new(world, "other")};
    coin_daemon_stop(scene.daemon);
    shoal_configure(stage.node, "stratum-public = 1\nupstream-url = %s",
                    foreign_pool_url(stage.pool));
    shoal_start(stage.node);
    return stage;
}

static struct rig *add_rig(const struct stage *stage, struct rig_options options)
{
    struct rig *rig = rig_new(stage->node, &options);
    rig_dial(rig);
    world_until(stage->world, rig_works_on(rig, foreign_pool_tip(stage->pool)), MINUTE);
    return rig;
}

static void send_share(struct rig *rig)
{
    const struct rig_share share = rig_find(rig, SHARE_FOREIGN);
    assert_string_equal(rig_send(rig, &share), "accepted");
}

// Returns the connections that the pool has had meanwhile.
static size_t hang_up_for_minutes(const struct stage *stage, const char *user)
{
    size_t before = foreign_pool_counts(stage->pool).connections;
    for (int i = 0; i < 180; i++) {
        foreign_pool_hang_up(stage->pool, user, 4 * SECOND);
        world_advance(stage->world, SECOND);
    }
    return foreign_pool_counts(stage->pool).connections - before;
}

WORLD_TEST(pool_that_hangs_up_on_one_login_keeps_the_others)
{
    const struct stage stage = begin(world);
    struct rig *ana = add_rig(&stage, (struct rig_options){.name = "ana.rig"});
    struct rig *ben = add_rig(&stage, (struct rig_options){.name = "ben.rig"});
    assert_true(hang_up_for_minutes(&stage, rig_user(ben)) > 5);
    assert_int_equal(shoal_logged(stage.node, SUSPENDED), 0);
    send_share(ana);
}

// Some login has a connection at any time.
WORLD_TEST(pool_that_hangs_up_on_each_login_in_turn_is_suspended)
{
    const struct stage stage = begin(world);
    for (int i = 0; i < 8; i++) {
        struct rig_options options = {.name = world_text(world, "owner%d.rig", i)};
        add_rig(&stage, options);
        foreign_pool_hang_up(stage.pool, NULL, 4 * SECOND);
        world_advance(world, 2400);
    }
    hang_up_for_minutes(&stage, NULL);
    assert_int_equal(shoal_logged(stage.node, SUSPENDED), 1);
}

WORLD_TEST(guest_cannot_have_the_pool_suspended)
{
    const struct stage stage = begin(world);
    struct rig *guest =
        add_rig(&stage, (struct rig_options){.name = "cat.rig", .port = SHOAL_PEER_PORT});
    assert_true(hang_up_for_minutes(&stage, rig_user(guest)) > 3);
    assert_int_equal(shoal_logged(stage.node, SUSPENDED), 0);
}

WORLD_TEST(useful_connection_between_brief_ones_prevents_a_suspension)
{
    const struct stage stage = begin(world);
    struct rig *rig = add_rig(&stage, (struct rig_options){.name = "ana.rig"});
    for (int i = 0; i < 7; i++) {
        send_share(rig);
        world_advance(world, (i % 2 == 0 ? 5 : 25) * SECOND);
        size_t jobs = shoal_logged(stage.node, "connected to fall-back pool");
        foreign_pool_hang_up(stage.pool, NULL, 0);
        world_until(world, shoal_logged(stage.node, "connected to fall-back pool") > jobs,
                    3 * MINUTE);
        world_advance(world, SECOND);
        if (!rig_is_connected(rig))
            rig = add_rig(&stage, (struct rig_options){.name = "ana.rig"});
    }
    assert_int_equal(shoal_logged(stage.node, SUSPENDED), 0);
}
