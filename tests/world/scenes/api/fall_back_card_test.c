// The card of the fall-back pools in Settings.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"

static int post(struct client *admin, const char *body)
{
    return client_post(admin, "settings/fall-back", body).status;
}

WORLD_TEST(listed_pool_that_is_down_holds_up_no_other_change)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *first = foreign_pool_new(world, "first");
    foreign_pool_new(world, "second");
    foreign_pool_stop(foreign_pool_new(world, "third"));
    scene_use_setup(&scene);
    scene_start(&scene);
    struct client *admin = client_with_role(scene.node, "admin");
    assert_int_equal(post(admin, "{'urls':'first:3333','share':'50'}"), 200);
    foreign_pool_stop(first);
    assert_int_equal(post(admin, "{'urls':'first:3333','share':'0'}"), 200);
    assert_int_equal(post(admin, "{'urls':'first:3333 second:3333'}"), 200);
    assert_int_equal(post(admin, "{'urls':'second:3333 third:3333'}"), 400);
    assert_int_equal(post(admin, "{'mode':'test'}"), 400);
}
