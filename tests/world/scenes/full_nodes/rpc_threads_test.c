// A daemon with four RPC threads, each of which an abandoned wait keeps. However often the node is
// replaced, a thread is free for a found block, and new blocks reach the miner at once.
#include "tests/world/actors/scene.h"

#define THREADS    4
#define AT_ONCE_MS (SECOND / 5) // sooner than polls would notice each block
#define TIMES      7            // the node allows eight reloads of its daemons in ten minutes

enum mined { BITCOIN, BITCOIN_CASH, LITECOIN, DOGECOIN };

struct site {
    struct scene scene;
    enum mined mined;
    struct coin_daemon *daemon; // of the mined coin
    unsigned reloads_count;
};

static struct scene prepare_litecoin(struct world *world)
{
    struct scene scene = {.world = world, .daemon = coin_daemon_new(world, "daemon", "litecoin")};
    coin_daemon_set_version(scene.daemon, 220000, nullptr);
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    shoal_give_identity(scene.node);
    return scene;
}

static struct site prepare(struct world *world, enum mined mined)
{
    static struct scene (*const scenes[])(struct world *) = {
        scene_prepare, scene_prepare_cash, prepare_litecoin, scene_prepare_merged};
    struct site site = {.scene = scenes[mined](world), .mined = mined};
    site.daemon = mined == DOGECOIN ? site.scene.aux_daemon : site.scene.daemon;
    coin_daemon_set_threads(site.daemon, THREADS);
    return site;
}

static bool works_on_tip(const struct site *site)
{
    if (site->mined != DOGECOIN)
        return rig_works_on(site->scene.rig, coin_daemon_tip(site->daemon).id);
    return integer_at(shoal_ask(site->scene.node, "status"), "job.aux.height") ==
           coin_daemon_height(site->daemon) + 1;
}

static void assert_follows_a_block(const struct site *site, int64_t within_ms)
{
    coin_daemon_mine(site->daemon, 1);
    world_advance(site->scene.world, within_ms);
    assert_true(works_on_tip(site));
}

static void assert_delivers_a_block(const struct site *site)
{
    struct rig *rig = site->scene.rig;
    int64_t height = coin_daemon_height(site->daemon);
    if (!rig_is_connected(rig))
        assert_true(rig_connect(rig));
    rig_submit(rig, site->mined == DOGECOIN ? SHARE_AUX_BLOCK : SHARE_BLOCK);
    world_until(site->scene.world, coin_daemon_height(site->daemon) > height, AT_ONCE_MS);
}

static void assert_keeps_a_thread_free(const struct site *site, int64_t for_ms)
{
    for (int64_t passed_ms = 0; passed_ms < for_ms; passed_ms += 50) {
        world_advance(site->scene.world, 50);
        assert_in_range(coin_daemon_queued(site->daemon), 0, THREADS - 1);
    }
}

static void restart(struct site *site)
{
    shoal_stop(site->scene.node);
    shoal_start(site->scene.node);
}

static void crash(struct site *site)
{
    shoal_kill(site->scene.node);
    shoal_start(site->scene.node);
}

static void reload(struct site *site)
{
    shoal_configure(site->scene.node, "%sdaemon-poll = %u", site->mined == DOGECOIN ? "aux-" : "",
                    6 + site->reloads_count++);
    shoal_reload(site->scene.node);
}

static void upgrade(struct site *site)
{
    assert_true(shoal_upgrade(site->scene.node));
}

// The first process has seen a block and is old, so it leaves the longest call. Each of the others
// lives shorter than the one before it, so that their calls can overlap.
static void replace_often(struct site *site, void (*replace)(struct site *site))
{
    static const int64_t lives_ms[TIMES] = {40 * SECOND, 5 * SECOND, SECOND, SECOND, 500, 500, 500};
    assert_follows_a_block(site, 2 * SECOND);
    world_advance(site->scene.world, 3 * MINUTE);
    for (size_t i = 0; i < TIMES; i++) {
        replace(site);
        assert_keeps_a_thread_free(site, lives_ms[i]);
    }
    assert_delivers_a_block(site);
}

static void for_each_coin(struct world *world, void (*replace)(struct site *site))
{
    for (enum mined mined = BITCOIN; mined <= DOGECOIN; mined++) {
        struct site site = prepare(world, mined);
        scene_start(&site.scene);
        replace_often(&site, replace);
        world = world_begin_again(world);
    }
}

WORLD_TEST(restarts_leave_a_thread_for_a_found_block)
{
    for_each_coin(world, restart);
}

WORLD_TEST(crash_loop_leaves_a_thread_for_a_found_block)
{
    for_each_coin(world, crash);
}

WORLD_TEST(reloads_leave_a_thread_for_a_found_block)
{
    for_each_coin(world, reload);
}

WORLD_TEST(live_upgrades_leave_a_thread_for_a_found_block)
{
    for_each_coin(world, upgrade);
}

// As with an rpcwhitelist: the node has only long-polls, which have no time limit.
WORLD_TEST(daemon_that_denies_the_wait_keeps_a_thread_for_a_found_block)
{
    struct site site = prepare(world, LITECOIN);
    coin_daemon_break(site.daemon, FAULT_DENIED, "waitforblockheight");
    scene_start(&site.scene);
    replace_often(&site, crash);
    for (int i = 0; i < 3; i++) {
        world_advance(world, 1300);
        assert_follows_a_block(&site, AT_ONCE_MS);
    }
}

static void assert_follows_blocks_after_starts(struct site *site)
{
    scene_start(&site->scene);
    for (int64_t age_ms = 0; age_ms < MINUTE; age_ms = 7 * age_ms + 130) {
        reload(site);
        world_advance(site->scene.world, AT_ONCE_MS + age_ms);
        for (int i = 0; i < 3; i++)
            assert_follows_a_block(site, AT_ONCE_MS);
    }
}

WORLD_TEST(first_blocks_of_a_session_reach_the_miner_at_once)
{
    for (enum mined mined = BITCOIN; mined <= DOGECOIN; mined++) {
        struct site site = prepare(world, mined);
        assert_follows_blocks_after_starts(&site);
        world = world_begin_again(world);
    }
    struct site bchd = prepare(world, BITCOIN_CASH);
    coin_daemon_remove_wait(bchd.daemon);
    assert_follows_blocks_after_starts(&bchd);
}

// The node gives up a long-poll after ten minutes, but the daemon does not. Its mempool is full, so
// no transaction ends the call either.
WORLD_TEST(hour_without_a_block_leaves_a_thread_for_a_found_block)
{
    struct site site = prepare(world, DOGECOIN);
    scene_start(&site.scene);
    assert_follows_a_block(&site, AT_ONCE_MS);
    for (int i = 0; i < 80; i++) {
        world_advance(world, MINUTE);
        assert_in_range(coin_daemon_queued(site.daemon), 0, 2);
    }
}

// With rpcthreads=1, the node's own wait holds the only thread. The node notices that, and polls.
WORLD_TEST(only_thread_of_a_daemon_is_left_to_found_blocks)
{
    struct site site = prepare(world, BITCOIN);
    coin_daemon_set_threads(site.daemon, 1);
    scene_start(&site.scene);
    world_until(world, !truth_at(shoal_ask(site.scene.node, "daemons"), "daemons.0.has_longpoll"),
                6 * MINUTE);
    world_advance(world, MINUTE);
    assert_delivers_a_block(&site);
}
