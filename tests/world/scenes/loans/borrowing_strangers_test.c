// Nodes without a daemon among strangers: empty blocks, their headers and their delivery.
#include <string.h>
#include "node/base/coin.h"
#include "tests/world/actors/cheat.h"
#include "tests/world/scenes/loans/loans.h"

#define FAULTY    4
#define BORROWERS 3
#define BLOCKS    20
#define NOT_TAKEN "no peer's daemon has accepted it"

static void one_satoshi_more(struct block_template *lent)
{
    lent->coinbase_value++;
}

static void other_branch(struct block_template *lent)
{
    lent->branch.count = 1;
    lent->branch.hashes[0].bytes[0]++;
}

static void odd_version_and_time(struct block_template *lent)
{
    lent->version = 0x7fffffff;
    lent->min_time = lent->time = lent->time + 3 * 3600;
}

// The scene's node lends, and has no miner.
static struct scene begin(struct scene scene)
{
    shoal_configure(scene.node, "lend-templates = 1");
    shoal_start(scene.node);
    scene_await_work(scene.node);
    return scene;
}

struct stranger {
    struct shoal *node;
    struct cheat *cheat;
};

// It offers the templates of this daemon, and submits no block of a peer.
static struct stranger add_stranger(const struct scene *scene, const char *name,
                                    const struct coin_daemon *daemon)
{
    struct stranger stranger = {.node = scene_add_node(scene, name)};
    stranger.cheat = cheat_new(stranger.node);
    cheat_drop_relayed(stranger.cheat);
    shoal_configure(stranger.node, "lend-templates = 1\ndaemon = %s", coin_daemon_url(daemon));
    shoal_seed(stranger.node, scene->node);
    shoal_start(stranger.node);
    scene_await_work(stranger.node);
    return stranger;
}

static void await_tip(const struct scene *scene, const struct rig *rig,
                      const struct coin_daemon *daemon, int64_t limit_ms)
{
    world_until(scene->world, rig_works_on(rig, coin_daemon_tip(daemon).id), limit_ms);
}

static void assert_all_follow(const struct scene *scene, struct rig *const rigs[BORROWERS],
                              int64_t after_ms)
{
    world_advance(scene->world, after_ms);
    for (size_t i = 0; i < BORROWERS; i++)
        assert_true(rig_works_on(rigs[i], coin_daemon_tip(scene->daemon).id));
}

// The nodes without a daemon have a faulty seed each, and find three of four blocks. Their time
// covers several changes of the lender.
static void mine_among_faulty_strangers(struct scene scene)
{
    static cheat_edit *const edits[FAULTY] = {one_satoshi_more, other_branch, odd_version_and_time};
    struct world *world = scene.world;
    struct stranger strangers[FAULTY];
    struct shoal *nodes[BORROWERS];
    struct rig *rigs[BORROWERS + 1];
    bool names_lender = scene.aux_daemon != nullptr;
    for (size_t i = 0; i < FAULTY; i++) {
        strangers[i] = add_stranger(&scene, world_text(world, "faulty%zu", i), scene.daemon);
        cheat_lend_edited(strangers[i].cheat, names_lender && i == 1 ? COIN_AUX : COIN_OWN,
                          edits[i]);
    }
    cheat_stay_behind(strangers[FAULTY - 1].cheat, COIN_OWN);
    coin_daemon_mine(scene.daemon, 1);
    for (size_t i = 0; i < BORROWERS; i++) {
        const char *name = world_text(world, "home%zu", i);
        nodes[i] = loans_add_newcomer(&scene, name, strangers[i].node);
        if (names_lender)
            shoal_configure(nodes[i], "lender = %s", loans_key(scene.node));
        rigs[i] = loans_start(&scene, nodes[i], name);
    }
    world_advance(world, 20 * SECOND);
    coin_daemon_mine(scene.daemon, 1);
    assert_all_follow(&scene, rigs, 2 * SECOND);
    rigs[BORROWERS] = rig_start(scene.node, "ana");
    for (size_t i = 0; i < BLOCKS; i++) {
        size_t finder = i % (BORROWERS + 1);
        if (finder == 0)
            coin_daemon_fill(scene.daemon, 2, 200);
        world_advance(world, 20 * SECOND);
        assert_true(loans_find_block(&scene, rigs[finder]));
        if (!names_lender && finder < BORROWERS)
            assert_int_equal(coin_daemon_tip(scene.daemon).transactions, 1);
        assert_all_follow(&scene, rigs, SECOND / 2);
    }
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY + 2 + BLOCKS);
    world_advance(world, 70 * SECOND);
    for (size_t i = 0; i < BORROWERS; i++) {
        assert_int_equal(shoal_logged(nodes[i], LOGGED_LOST), 0);
        assert_false(loans_reports_loss(nodes[i]));
        loans_assert_harmless(nodes[i]);
    }
    loans_assert_harmless(scene.node);
}

WORLD_TEST(all_bitcoin_blocks_reach_the_chain_among_faulty_strangers)
{
    mine_among_faulty_strangers(begin(scene_prepare(world)));
}

WORLD_TEST(all_bitcoin_cash_blocks_reach_the_chain_among_faulty_strangers)
{
    mine_among_faulty_strangers(begin(scene_prepare_cash(world)));
}

WORLD_TEST(all_litecoin_and_dogecoin_blocks_reach_the_chain_through_the_named_lender)
{
    mine_among_faulty_strangers(begin(scene_prepare_merged(world)));
}

WORLD_TEST(jobs_follow_the_only_daemon_although_its_node_has_dialled_and_has_no_miners)
{
    struct scene scene = scene_prepare(world);
    struct shoal *home = scene_add_node(&scene, "home");
    shoal_configure(home, "daemon =\nborrow-templates = 1");
    shoal_start(home);
    world_advance(world, 10 * SECOND);
    host_add_router(shoal_host(scene.node), false);
    shoal_seed(scene.node, home);
    coin_daemon_mine(scene.daemon, 40);
    begin(scene);
    world_until(world, loans_is_current(&scene, home), 20 * SECOND);
    struct rig *rig = rig_start(home, "ben");
    for (int i = 0; i < 5; i++) {
        coin_daemon_mine(scene.daemon, 1);
        await_tip(&scene, rig, scene.daemon, 2 * SECOND);
    }
    // The time of the jobs goes on without a block.
    uint32_t before = coin_daemon_tip(scene.daemon).time;
    world_advance(world, 5 * MINUTE);
    assert_true(loans_find_block(&scene, rig));
    assert_true(coin_daemon_tip(scene.daemon).time > before + 3 * 60);
}

WORLD_TEST(withheld_header_is_left_when_no_template_follows_it_or_the_chain_overtakes_it)
{
    struct scene scene = begin(scene_prepare(world));
    struct coin_daemon *hidden = coin_daemon_new(world, "hidden", "devchain");
    struct shoal *stranger = add_stranger(&scene, "stranger", hidden).node;
    struct shoal *home = loans_add_newcomer(&scene, "home", stranger);
    struct rig *rig = loans_start(&scene, home, "ben"), *other = rig_start(stranger, "eve");
    loans_set_lending(stranger, false);
    rig_submit(other, SHARE_BLOCK); // the scene's daemon gets this one
    await_tip(&scene, rig, hidden, 20 * SECOND);

    // Only a share tells of the header.
    coin_daemon_mine(hidden, 1);
    await_tip(&scene, other, hidden, 2 * SECOND);
    rig_submit(other, SHARE_GRAIN);
    await_tip(&scene, rig, hidden, 5 * SECOND);
    await_tip(&scene, rig, scene.daemon, 62 * SECOND);

    loans_set_lending(stranger, true);
    await_tip(&scene, rig, hidden, 15 * SECOND);
    loans_set_lending(stranger, false);
    await_tip(&scene, rig, scene.daemon, 62 * SECOND);

    loans_set_lending(stranger, true);
    await_tip(&scene, rig, hidden, 15 * SECOND);
    coin_daemon_mine(scene.daemon, 2);
    await_tip(&scene, rig, scene.daemon, 2 * SECOND);
}

WORLD_TEST(empty_blocks_end_without_a_template_of_a_peer_and_on_a_header_of_two_hours)
{
    struct scene scene = begin(scene_prepare(world));
    struct shoal *home = loans_add_newcomer(&scene, "home", scene.node);
    coin_daemon_mine(scene.daemon, 1);
    struct rig *rig = loans_start(&scene, home, "ben");
    loans_set_lending(scene.node, false);
    world_advance(world, 55 * SECOND);
    assert_true(rig_is_connected(rig));
    world_until(world, !rig_is_connected(rig), 10 * SECOND);
    loans_set_lending(scene.node, true);
    world_advance(world, 117 * MINUTE);
    assert_true(loans_is_current(&scene, home));
    world_advance(world, 3 * MINUTE);
    assert_false(loans_is_current(&scene, home));
    coin_daemon_mine(scene.daemon, 1);
    world_until(world, loans_is_current(&scene, home), 2 * SECOND);
}

static void deliver_after_restart(struct world *world, const char *password)
{
    struct scene scene = begin(scene_prepare(world));
    struct shoal *stranger = add_stranger(&scene, "stranger", scene.daemon).node;
    struct shoal *home = loans_add_newcomer(&scene, "home", stranger);
    loans_start(&scene, home, "ben");
    struct rig *rig = rig_start_with(home, "cat", RIG_ANY, password);
    shoal_stop(scene.node);
    assert_false(loans_find_block(&scene, rig));
    world_until(world, shoal_logged(home, NOT_TAKEN) == 1, 62 * SECOND);
    world_until(world, loans_reports_loss(home), 5 * SECOND);
    shoal_kill(home);
    shoal_delay_reads(home, SHOAL_ALL_LATE);
    shoal_start(home);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY);
    shoal_start(scene.node);
    world_until(world, coin_daemon_height(scene.daemon) == HISTORY + 1, MINUTE);
    assert_true(coin_daemon_paid(scene.daemon, HISTORY + 1, rig_address(rig)) > 0);
    world_until(world, !loans_reports_loss(home), 5 * SECOND);
    assert_int_equal(shoal_logged(home, LOGGED_LOST), 1);
    loans_assert_harmless(scene.node);
}

WORLD_TEST(block_reaches_a_peer_that_connects_after_the_restart_of_its_finder)
{
    deliver_after_restart(world, nullptr);
}

WORLD_TEST(solo_block_reaches_a_peer_that_connects_after_the_restart_of_its_finder)
{
    deliver_after_restart(world, "solo");
}

WORLD_TEST(upgrade_keeps_the_jobs_of_empty_blocks)
{
    struct scene scene = begin(scene_prepare(world));
    struct shoal *home = loans_add_newcomer(&scene, "home", scene.node);
    struct rig *rig = loans_start(&scene, home, "ben");
    struct rig *solo = rig_start_with(home, "cat", RIG_ANY, "solo");
    const struct rig_share block = rig_find(solo, SHARE_BLOCK);
    host_slow_resolver(shoal_host(home), 2 * SECOND);
    assert_true(shoal_upgrade(home));
    assert_string_equal(rig_send(solo, &block), "accepted");
    world_until(world, rig_works_on(rig, block.block_id), 30 * SECOND);
    world_advance(world, 2 * MINUTE);
    assert_true(loans_find_block(&scene, solo));
    assert_true(loans_find_block(&scene, rig));
    assert_int_equal(shoal_logged(scene.node, "block received from peer"), 3);
}

WORLD_TEST(solo_jobs_end_a_minute_after_the_last_peer_that_could_submit_their_block)
{
    struct scene scene = begin(scene_prepare(world));
    struct shoal *home = loans_add_newcomer(&scene, "home", scene.node);
    loans_start(&scene, home, "ben");
    struct rig *rig = rig_start_with(home, "cat", RIG_ANY, "solo");
    int64_t links = node_height(scene.node);
    assert_true(loans_find_block(&scene, rig));
    assert_int_equal(node_height(scene.node), links); // the block has no share
    shoal_stop(scene.node);
    world_advance(world, 55 * SECOND);
    assert_true(rig_is_connected(rig));
    world_until(world, !rig_is_connected(rig), 10 * SECOND);
}

WORLD_TEST(empty_block_goes_at_once_to_an_own_daemon_that_has_returned)
{
    struct scene scene = begin(scene_prepare(world));
    struct shoal *home = loans_add_newcomer(&scene, "home", scene.node);
    struct rig *rig = loans_start(&scene, home, "ben");
    const struct rig_share block = rig_find(rig, SHARE_BLOCK);
    shoal_configure(home, "daemon = %s", coin_daemon_url(scene.daemon));
    shoal_reload(home);
    shoal_stop(scene.node);
    world_advance(world, 2 * SECOND);
    assert_string_equal(rig_send(rig, &block), "accepted");
    assert_string_equal(coin_daemon_tip(scene.daemon).id, block.block_id);
}
