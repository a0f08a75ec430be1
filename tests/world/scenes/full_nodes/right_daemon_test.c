// A running node and daemons of the coins that share Bitcoin's first block, chain name and port.
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"

#define SYNCED 980000

// No DHT node answers, so the node is alone, and its miners mine solo.
static struct scene begin(struct world *world, const char *pool, enum main_coin coin,
                          int64_t height)
{
    struct scene scene = {.world = world};
    assert_true(pool_built_in_find(pool, &scene.pool));
    scene.daemon = coin_daemon_new_main(world, "daemon", coin, height);
    scene.node = scene_add_node(&scene, "node");
    shoal_configure(scene.node, "first-node =\nrendezvous-node = 127.0.0.1:6881");
    shoal_give_identity(scene.node);
    shoal_start(scene.node);
    world_advance(world, SECOND);
    return scene;
}

static bool is_in_state(const struct scene *scene, const char *state)
{
    return strcmp(text_at(shoal_ask(scene->node, "daemons"), "daemons.0.state"), state) == 0;
}

static void await(const struct scene *scene, const char *state, const char *error)
{
    world_advance(scene->world, 11 * SECOND);
    assert_true(is_in_state(scene, state));
    if (error != nullptr)
        assert_contains(text_at(shoal_ask(scene->node, "status"), "banner.advice"), error);
}

static bool has_job(const struct scene *scene)
{
    return json_is_present(value_at(shoal_ask(scene->node, "status"), "job"));
}

WORLD_TEST(syncing_daemon_gives_no_work_and_is_refused_at_its_fork)
{
    struct scene scene = begin(world, "bitcoincash", MAIN_ECASH, 400000);
    await(&scene, "syncing", "has not reached the pool's anchor (block 400000 of at least 969696)");
    coin_daemon_set_main(scene.daemon, MAIN_ECASH, 661647);
    await(&scene, "syncing", "block 661647 of");
    assert_int_equal(shoal_logged(scene.node, "coin daemon not usable"), 1);
    coin_daemon_set_main(scene.daemon, MAIN_ECASH, 661648);
    await(&scene, "wrong chain", "is a full node of eCash, not of Bitcoin Cash");
    assert_false(has_job(&scene));
    assert_int_equal(shoal_logged(scene.node, "using this coin daemon"), 0);
}

WORLD_TEST(daemon_that_is_swapped_behind_the_port_is_named_and_the_right_one_used_again)
{
    struct scene scene = begin(world, "bitcoincash", MAIN_CASH, 0);
    await(&scene, "ready", nullptr);
    coin_daemon_set_main(scene.daemon, MAIN_SV, SYNCED);
    await(&scene, "wrong chain", "is a full node of Bitcoin SV, not of Bitcoin Cash");
    coin_daemon_set_main(scene.daemon, MAIN_BITCOIN, SYNCED);
    await(&scene, "wrong chain", "is a full node of Bitcoin, not of Bitcoin Cash");
    coin_daemon_set_main(scene.daemon, MAIN_CASH, 0);
    await(&scene, "ready", nullptr);
}

WORLD_TEST(pool_on_bitcoin_names_a_daemon_of_bitcoin_cash)
{
    struct scene scene = begin(world, "bitcoin", MAIN_BITCOIN, 0);
    coin_daemon_prune(scene.daemon, SYNCED);
    await(&scene, "ready", nullptr);
    coin_daemon_set_main(scene.daemon, MAIN_CASH, SYNCED);
    await(&scene, "wrong chain", "is a full node of Bitcoin Cash, not of Bitcoin");
}

WORLD_TEST(payments_outlast_a_daemon_of_another_chain_behind_the_port)
{
    struct scene scene = scene_begin(world);
    struct coin_daemon *other = coin_daemon_new_bip54(world, "other", BIP54_OFF); // its own block 0
    const char *address = rig_address(scene.rig);
    rig_submit(scene.rig, SHARE_BLOCK);
    coin_daemon_mine(other, 150); // an orphan of this depth would be final
    world_advance(world, MINUTE);
    const char *paid = shoal_run(scene.node, "payouts --csv %s", address);
    assert_contains(paid, coin_daemon_tip(scene.daemon).txid);
    for (int i = 0; i < 2; i++) {
        coin_daemon_swap(scene.daemon, other);
        world_advance(world, 20 * SECOND);
        assert_contains(shoal_run(scene.node, "payouts --csv %s", address),
                        coin_daemon_block(i == 0 ? other : scene.daemon, HISTORY + 1).txid);
    }
    world_advance(world, MINUTE);
    assert_string_equal(shoal_run(scene.node, "payouts --csv %s", address), paid);
    assert_int_equal(shoal_logged(scene.node, "not on the best chain"), 0);
}
