// Trusted lenders: how a node gains trust, and the effects of absence, restart and a spoiled block.
#include "node/base/coin.h"
#include "tests/world/actors/cheat.h"
#include "tests/world/scenes/loans/loans.h"

#define BLAMED "leaving a faulty lender"
#define SECRET "secret = 000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f"

static void start_lender(struct shoal *node)
{
    shoal_configure(node, "lend-templates = 1");
    shoal_start(node);
    scene_await_work(node);
}

static void make_private(struct shoal *a, struct shoal *b)
{
    shoal_configure(a, SECRET);
    shoal_configure(b, SECRET);
}

// Finds a block, which must reach the chain. True if it has transactions of the lender.
static bool earns_fees(const struct scene *scene, struct rig *rig)
{
    coin_daemon_fill(scene->daemon, 1, 200);
    world_advance(scene->world, 70 * SECOND);
    assert_true(loans_find_block(scene, rig));
    return coin_daemon_tip(scene->daemon).transactions > 1;
}

WORLD_TEST(seed_is_trusted_only_while_it_is_named)
{
    struct scene scene = scene_prepare(world);
    start_lender(scene.node);
    struct shoal *home = loans_add_newcomer(&scene, "home", scene.node);
    struct rig *rig = loans_start(&scene, home, "ben");
    assert_false(earns_fees(&scene, rig));
    shoal_configure(home, "lender = %s", loans_key(scene.node));
    shoal_reload(home);
    assert_true(earns_fees(&scene, rig));
    shoal_configure(home, "lender =");
    shoal_reload(home);
    assert_false(earns_fees(&scene, rig));
}

WORLD_TEST(lender_behind_a_router_lends_if_it_is_named_or_knows_the_secret)
{
    for (int is_named = 0; is_named < 2; is_named++) {
        struct scene scene = scene_prepare_merged(world);
        struct shoal *home = scene_add_node(&scene, "home");
        shoal_configure(home, "daemon =\naux-daemon =\nborrow-templates = 1");
        if (!is_named)
            make_private(home, scene.node);
        shoal_start(home);
        world_advance(world, 10 * SECOND);
        host_add_router(shoal_host(scene.node), false);
        shoal_seed(scene.node, home);
        start_lender(scene.node);
        if (is_named) {
            world_advance(world, MINUTE);
            assert_false(loans_is_current(&scene, home));
            shoal_configure(home, "lender = %s", loans_key(scene.node));
            shoal_reload(home);
        }
        world_until(world, loans_is_current(&scene, home), 15 * SECOND);
        assert_true(loans_find_block(&scene, rig_start(home, "ben")));
        world = world_begin_again(world);
    }
}

// A third node keeps the borrower from being alone, which would make it search by itself.
static void await_return(struct world *world, bool is_named, bool has_router)
{
    struct scene scene = scene_prepare_merged(world);
    struct shoal *member = scene_add_node(&scene, "member");
    shoal_configure(member, "lend-templates = %d", is_named);
    if (!is_named)
        make_private(member, scene.node);
    shoal_start(member);
    scene_await_work(member);
    shoal_seed(scene.node, member);
    start_lender(scene.node);
    struct shoal *home = loans_add_newcomer(&scene, "home", member);
    if (is_named)
        shoal_configure(home, "lender = %s", loans_key(scene.node));
    else
        shoal_configure(home, SECRET);
    if (has_router)
        host_add_router(shoal_host(home), false);
    shoal_start(home);
    world_until(world, loans_is_current(&scene, home), MINUTE);
    shoal_stop(scene.node);
    shoal_stop(home);
    shoal_start(home);
    world_advance(world, 70 * MINUTE);
    assert_false(loans_is_current(&scene, home));
    shoal_start(scene.node);
    world_until(world, loans_is_current(&scene, home), MINUTE);
}

WORLD_TEST(lender_is_used_within_a_minute_of_its_return)
{
    for (int i = 0; i < 4; i++) {
        print_message("named %d, router %d\n", i / 2, i % 2);
        await_return(world, i / 2 != 0, i % 2 != 0);
        world = world_begin_again(world);
    }
}

// The lender is neither named nor a seed, and cannot dial the borrower.
WORLD_TEST(upgrade_of_an_unnamed_lender_does_not_interrupt_the_work)
{
    struct scene scene = scene_prepare_merged(world);
    struct shoal *member = scene_add_node(&scene, "member");
    shoal_configure(member, "lend-templates = 0");
    make_private(member, scene.node);
    shoal_start(member);
    scene_await_work(member);
    shoal_seed(scene.node, member);
    start_lender(scene.node);
    struct shoal *home = loans_add_newcomer(&scene, "home", member);
    shoal_configure(home, SECRET);
    host_add_router(shoal_host(home), false);
    shoal_start(home);
    world_advance(world, 5 * MINUTE);
    assert_true(shoal_upgrade(scene.node));
    coin_daemon_mine(scene.daemon, 1);
    world_until(world, loans_is_current(&scene, home), 15 * SECOND);
}

// The borrower has a peer, and neither has ever met the lender.
WORLD_TEST(seed_that_was_away_from_the_start_is_used_within_a_minute_of_its_return)
{
    struct scene scene = scene_prepare(world);
    struct shoal *member = scene_add_node(&scene, "member");
    shoal_start(member);
    scene_await_work(member);
    start_lender(scene.node);
    struct shoal *home = loans_add_borrower(&scene, "home", scene.node);
    shoal_configure(home, "seed = %s:%d\nseed = %s:%d", host_ip(shoal_host(member)),
                    SHOAL_PEER_PORT, host_ip(shoal_host(scene.node)), SHOAL_PEER_PORT);
    shoal_stop(scene.node);
    shoal_start(home);
    world_advance(world, 11 * MINUTE);
    shoal_start(scene.node);
    world_until(world, loans_is_current(&scene, home), MINUTE);
}

WORLD_TEST_V1(restart_of_a_lender_gives_a_clean_job_and_does_not_bar_it,
              "only V1 marks a job of the same block as clean")
{
    struct scene scene = scene_prepare_merged(world);
    coin_daemon_fill(scene.daemon, 2, 200);
    start_lender(scene.node);
    struct shoal *home = loans_add_borrower(&scene, "home", scene.node);
    struct rig *rig = loans_start(&scene, home, "ben");
    uint64_t interruptions = rig_interruptions(rig);
    for (int finds_block = 0; finds_block < 2; finds_block++) {
        shoal_kill(scene.node);
        coin_daemon_fill(scene.daemon, 2, 200);
        if (finds_block)
            rig_submit(rig, SHARE_BLOCK);
        shoal_start(scene.node);
        world_until(world, rig_interruptions(rig) > interruptions, 30 * SECOND);
        world_advance(world, 2 * MINUTE);
    }
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY);
    assert_true(loans_reports_loss(home));
    assert_int_equal(shoal_logged(home, BLAMED), 0);
    assert_true(loans_find_block(&scene, rig));
}

static void one_satoshi_more(struct block_template *lent)
{
    lent->coinbase_value++;
}

// Returns the borrower, whose miner scene->rig has just found a block that the lender has spoiled.
static struct shoal *spoil_block(struct scene *scene)
{
    cheat_lend_edited(cheat_new(scene->node), COIN_OWN, one_satoshi_more);
    start_lender(scene->node);
    struct shoal *home = loans_add_borrower(scene, "home", scene->node);
    scene->rig = loans_start(scene, home, "ben");
    assert_false(loans_find_block(scene, scene->rig));
    return home;
}

WORLD_TEST(spoiled_block_is_reported_and_empty_blocks_replace_the_loan)
{
    struct scene scene = scene_prepare(world);
    struct shoal *home = spoil_block(&scene);
    world_until(world, shoal_logged(home, BLAMED) == 1, 46 * SECOND);
    world_until(world, loans_reports_loss(home), 5 * SECOND);
    assert_false(earns_fees(&scene, scene.rig));
}

WORLD_TEST(spoiled_litecoin_block_ends_the_work)
{
    struct scene scene = scene_prepare_merged(world);
    spoil_block(&scene);
    world_until(world, !rig_is_connected(scene.rig), 55 * SECOND);
}

WORLD_TEST(spoiled_block_is_reported_after_a_restart_of_its_finder)
{
    struct scene scene = scene_prepare(world);
    struct shoal *home = spoil_block(&scene);
    shoal_kill(home);
    shoal_start(home);
    world_until(world, loans_reports_loss(home), 90 * SECOND);
}

WORLD_TEST(rotation_never_goes_to_a_stuck_dogecoin_tip)
{
    struct scene scene = scene_prepare_merged(world);
    coin_daemon_mine(scene.aux_daemon, 1);
    struct shoal *stalled = scene_add_node(&scene, "stalled");
    make_private(stalled, scene.node);
    start_lender(scene.node);
    struct shoal *home = loans_add_newcomer(&scene, "home", scene.node);
    shoal_configure(home, SECRET);
    loans_start(&scene, home, "ben");
    shoal_configure(stalled, "aux-daemon = %s",
                    coin_daemon_url(coin_daemon_new(world, "stuck", "devchain-aux")));
    shoal_seed(stalled, scene.node);
    start_lender(stalled);
    for (int minute = 0; minute < 10; minute++) {
        world_advance(world, MINUTE);
        assert_true(loans_is_current(&scene, home));
    }
}

WORLD_TEST(templates_of_strangers_expose_a_named_lender_whose_daemon_is_stuck)
{
    struct scene scene = scene_prepare(world);
    start_lender(scene.node);
    struct shoal *stuck = scene_add_node(&scene, "stuck");
    shoal_configure(stuck, "daemon = %s",
                    coin_daemon_url(coin_daemon_new(world, "cut", "devchain")));
    shoal_seed(stuck, scene.node);
    start_lender(stuck);
    struct shoal *home = loans_add_newcomer(&scene, "home", stuck);
    shoal_configure(home, "lender = %s", loans_key(stuck));
    struct rig *rig = loans_start(&scene, home, "ben");
    world_advance(world, MINUTE);
    coin_daemon_mine(scene.daemon, 3);
    world_advance(world, 11 * MINUTE);
    assert_true(loans_find_block(&scene, rig));
}
