// An order as docs/guides/renting.md describes it.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"

WORLD_TEST_V1(order_mines_on_both_ports_and_a_small_pool_logs_its_low_difficulty,
              "marketplaces use Stratum V1")
{
    static const uint16_t ports[] = {SHOAL_STRATUM_PORT, SHOAL_PEER_PORT};
    struct scene scene = scene_prepare(world);
    foreign_pool_new(world, "other");
    shoal_configure(scene.node, "stratum-public = 1\nupstream-url = other:3333");
    scene_start(&scene);
    for (size_t i = 0; i < 2; i++) {
        const struct rig_options order = {
            .name = "ben.rented+md=65536", .agent = "", .has_vardiff = true, .port = ports[i]};
        struct rig *rig = rig_new(scene.node, &order);
        assert_true(rig_connect(rig));
        world_until(world, rig_has_job(rig), SECOND);
        assert_int_equal(rig_take(rig, 1).extranonce2_size, 7);
        rig_submit(rig, SHARE_LINK);
        assert_int_equal(shoal_logged(scene.node, "minimum=65536"), i + 1);
    }
}
