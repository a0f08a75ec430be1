// The coin changes to a branch with more work and fewer blocks. Here the fast blocks are the harder
// ones, because no target is easier than that of regtest.
#include "tests/world/actors/coin_retarget.h"
#include "tests/world/scenes/loans/loans.h"

#define HARD_BITS 0x1f7fffffu

static struct json_value payments_at(struct shoal *node, const struct rig *rig)
{
    return shoal_ask(node, "{\"command\":\"payments\",\"address\":\"%s\"}", rig_address(rig));
}

WORLD_TEST(payments_above_the_tip_of_a_better_branch_are_orphaned_also_at_a_borrower)
{
    world_set_start(world, CASH_ACTIVATION_TIME - 3600);
    coin_retarget_set_fast(world, HARD_BITS);
    struct scene scene = scene_prepare_cash(world);
    struct coin_daemon *better = coin_daemon_new(world, "better", COIN_DAEMON_CASH);
    shoal_configure(scene.node, "lend-templates = 1");
    coin_daemon_mine(scene.daemon, 20);
    scene_start(&scene);
    struct shoal *borrower = loans_add_borrower(&scene, "borrower", scene.node);
    loans_start(&scene, borrower, "bo.rig");
    for (int i = 0; i < 3; i++) {
        rig_submit(scene.rig, SHARE_BLOCK);
        world_advance(world, 30 * SECOND);
    }
    assert_int_equal(integer_at(payments_at(scene.node, scene.rig), "total"), 3);
    assert_int_equal(count_at(payments_at(borrower, scene.rig), "unconfirmed"), 3);

    coin_daemon_activate(better);
    coin_daemon_set_bits(better, HARD_BITS);
    coin_daemon_mine(better, 2);
    assert_true(coin_daemon_height(better) < HISTORY + 20);
    shoal_configure(scene.node, "daemon = %s", coin_daemon_url(better));
    shoal_reload(scene.node);
    world_advance(world, 2 * MINUTE); // a lower tip is taken only after a minute
    struct shoal *const nodes[] = {scene.node, borrower};
    for (size_t i = 0; i < 2; i++) {
        const struct json_value payments = payments_at(nodes[i], scene.rig);
        assert_int_equal(integer_at(payments, "total"), 0);
        assert_int_equal(count_at(payments, "unconfirmed"), 0);
        assert_int_equal(count_at(payments, "orphaned"), 3);
    }
}
