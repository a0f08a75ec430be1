// The sources of a borrower's templates: changes between lenders, daemons and fall-back pools.
#include <string.h>
#include "node/base/coin.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/scenes/loans/loans.h"

#define BORROWS   "borrowing templates from a peer"
#define OWN_AGAIN "no longer borrowing templates"
#define HANDED    "result of a block that was handed over"
#define NO_LENDER "no peer lends a template"

struct pair {
    struct scene scene; // its node lends
    struct shoal *node;
    struct rig *rig;
};

// The borrower is not started.
static struct pair prepare(struct scene scene)
{
    struct pair pair = {.scene = scene};
    shoal_configure(scene.node, "lend-templates = 1");
    scene_start(&pair.scene);
    pair.node = loans_add_borrower(&scene, "borrower", scene.node);
    return pair;
}

static void start(struct pair *pair)
{
    pair->rig = loans_start(&pair->scene, pair->node, "ben");
}

// Gives the borrower a daemon that has the blocks of the lender's.
static struct coin_daemon *add_daemon(const struct pair *pair, enum coin coin)
{
    bool is_aux = coin == COIN_AUX;
    struct coin_daemon *daemon =
        coin_daemon_new(pair->scene.world, is_aux ? "own-aux" : "own",
                        is_aux ? "devchain-aux" : pair->scene.pool.chain->name);
    coin_daemon_connect(daemon, is_aux ? pair->scene.aux_daemon : pair->scene.daemon);
    shoal_configure(pair->node, "%s = %s", is_aux ? "aux-daemon" : "daemon",
                    coin_daemon_url(daemon));
    return daemon;
}

// Finds a block of all coins, and returns how many of them were handed over.
static size_t find_block(const struct pair *pair)
{
    size_t before = shoal_logged(pair->node, HANDED);
    assert_true(loans_find_block(&pair->scene, pair->rig));
    return shoal_logged(pair->node, HANDED) - before;
}

static void assert_credited(const struct pair *pair, const struct rig_share *share)
{
    assert_string_equal(rig_send(pair->rig, share), "accepted");
    world_until(pair->scene.world, node_holds(pair->scene.node, share->id), 5 * SECOND);
}

static bool is_paused_for(struct shoal *node, const char *text)
{
    struct json_value status = shoal_ask(node, "status");
    return json_is_present(value_at(status, "stratum.pause_reason")) &&
           strstr(text_at(status, "stratum.pause_reason"), text) != nullptr;
}

WORLD_TEST(borrower_gets_the_headers_of_a_pool_without_links_and_follows_new_blocks)
{
    struct scene scene = scene_prepare(world);
    coin_daemon_mine(scene.daemon, 40);
    struct pair pair = prepare(scene);
    start(&pair);
    coin_daemon_mine(scene.daemon, 1);
    world_until(world, rig_works_on(pair.rig, coin_daemon_tip(scene.daemon).id), 2 * SECOND);
    assert_int_equal(find_block(&pair), 1);
    rig_submit(pair.scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * MINUTE);
    assert_int_equal(integer_at(shoal_ask(pair.node, "status"), "job.height"), HISTORY + 44);
    assert_int_equal(shoal_logged(pair.node, "submitting"), 0);
    assert_true(rig_is_connected(pair.rig));
    assert_int_equal(shoal_logged(pair.node, BORROWS), 1);
    assert_int_equal(shoal_logged(pair.node, "faulty lender"), 0);
    loans_assert_harmless(pair.scene.node);
}

WORLD_TEST(each_coin_changes_to_its_daemon_when_that_has_synced_and_no_share_is_lost)
{
    struct pair pair = prepare(scene_prepare_merged(world));
    struct coin_daemon *daemon = add_daemon(&pair, COIN_OWN);
    coin_daemon_set_headers(daemon, HISTORY + 5000);
    start(&pair);
    assert_int_equal(find_block(&pair), 2);

    uint64_t interruptions = rig_interruptions(pair.rig);
    struct rig_share share = rig_find(pair.rig, SHARE_GRAIN);
    coin_daemon_set_headers(daemon, 0);
    world_until(world, shoal_logged(pair.node, OWN_AGAIN) == 1, 20 * SECOND);
    world_advance(world, SECOND);
    assert_int_equal(rig_interruptions(pair.rig), interruptions);
    assert_credited(&pair, &share);
    assert_int_equal(find_block(&pair), 1); // only that of the auxiliary chain

    share = rig_find(pair.rig, SHARE_AUX_BLOCK);
    add_daemon(&pair, COIN_AUX);
    shoal_reload(pair.node);
    world_until(world, shoal_logged(pair.node, OWN_AGAIN) == 2, 5 * SECOND);
    assert_credited(&pair, &share);
    world_until(world, coin_daemon_height(pair.scene.aux_daemon) == 3, SECOND);
    world_advance(world, SECOND);
    assert_int_equal(find_block(&pair), 0);
    assert_int_equal(shoal_logged(pair.node, "refused a block"), 0);
    loans_assert_harmless(pair.node);
}

WORLD_TEST(daemon_that_lacks_the_newer_headers_does_not_replace_the_lender)
{
    struct pair pair = prepare(scene_prepare(world));
    coin_daemon_mine(pair.scene.daemon, 3);
    start(&pair);
    struct coin_daemon *fresh = coin_daemon_new(world, "own", "devchain");
    shoal_configure(pair.node, "daemon = %s", coin_daemon_url(fresh));
    shoal_reload(pair.node);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(find_block(&pair), 1);
    coin_daemon_connect(fresh, pair.scene.daemon);
    coin_daemon_mine(pair.scene.daemon, 1);
    world_until(world, shoal_logged(pair.node, OWN_AGAIN) == 1, 5 * SECOND);
}

WORLD_TEST(daemon_checks_no_block_of_a_borrowed_template)
{
    struct pair pair = prepare(scene_prepare(world));
    scene_wake_pool(&pair.scene);
    struct coin_daemon *daemon = add_daemon(&pair, COIN_OWN);
    start(&pair);
    world_advance(world, MINUTE); // until the first check has ended
    coin_daemon_fill(pair.scene.daemon, 3, 200);
    coin_daemon_break(daemon, FAULT_WARMUP, nullptr);
    world_until(world, shoal_logged(pair.node, BORROWS) == 1, 20 * SECOND);
    world_advance(world, 40 * SECOND);
    const struct rig_share share = rig_find(pair.rig, SHARE_GRAIN);
    coin_daemon_break(daemon, FAULT_OFF, nullptr);
    world_until(world, shoal_logged(pair.node, OWN_AGAIN) == 1, 20 * SECOND);
    uint64_t proposals = coin_daemon_proposals(daemon);
    assert_credited(&pair, &share);
    world_advance(world, 10 * SECOND);
    assert_int_equal(coin_daemon_proposals(daemon), proposals);
}

WORLD_TEST(node_whose_daemon_fails_borrows_before_it_uses_the_fall_back_pool)
{
    struct pair pair = prepare(scene_prepare(world));
    struct coin_daemon *daemon = add_daemon(&pair, COIN_OWN);
    struct foreign_pool *other = foreign_pool_new(world, "other");
    shoal_configure(pair.node, "upstream-url = %s\nupstream-after = 3\nupstream-back = 10",
                    foreign_pool_url(other));
    start(&pair);
    world_advance(world, MINUTE);
    assert_int_equal(shoal_logged(pair.node, BORROWS), 0);

    // Its template expires before a call times out.
    coin_daemon_break(daemon, FAULT_HANG, nullptr);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(foreign_pool_counts(other).connections, 0);
    assert_int_equal(find_block(&pair), 1);

    loans_set_lending(pair.scene.node, false);
    world_until(world, rig_works_on(pair.rig, foreign_pool_tip(other)), 10 * SECOND);
    loans_set_lending(pair.scene.node, true);
    world_until(world, rig_works_on(pair.rig, coin_daemon_tip(pair.scene.daemon).id), MINUTE);
}

WORLD_TEST(node_without_a_lender_says_so_and_one_without_the_key_does_not_borrow)
{
    struct pair pair = prepare(scene_prepare(world));
    scene_wake_pool(&pair.scene);
    shoal_configure(pair.node, "borrow-templates =");
    shoal_start(pair.node);
    world_advance(world, MINUTE);
    assert_int_equal(shoal_logged(pair.node, BORROWS), 0);

    loans_set_lending(pair.scene.node, false);
    shoal_configure(pair.node, "borrow-templates = 1");
    shoal_reload(pair.node);
    world_until(world, is_paused_for(pair.node, NO_LENDER), 5 * SECOND);
    loans_set_lending(pair.scene.node, true);
    world_until(world, loans_is_current(&pair.scene, pair.node), 30 * SECOND);
    pair.rig = rig_start(pair.node, "ben");

    // Shares still earn credit during a short absence of the lender.
    loans_set_lending(pair.scene.node, false);
    world_advance(world, 50 * SECOND);
    const struct rig_share share = rig_find(pair.rig, SHARE_GRAIN);
    assert_credited(&pair, &share);
    world_until(world, is_paused_for(pair.node, NO_LENDER), 15 * SECOND);
    world_until(world, !rig_is_connected(pair.rig), SECOND);

    loans_set_lending(pair.scene.node, true);
    world_until(world, loans_is_current(&pair.scene, pair.node), 30 * SECOND);
    shoal_configure(pair.node, "borrow-templates = 0");
    shoal_reload(pair.node);
    world_until(world, is_paused_for(pair.node, "no working full node"), SECOND);
}

WORLD_TEST(lender_of_the_auxiliary_chain_that_leaves_stops_no_miner)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "aux-daemon =");
    struct pair pair = prepare(scene);
    shoal_start(pair.node);
    world_until(world, json_is_present(value_at(shoal_ask(pair.node, "status"), "job")), MINUTE);
    pair.rig = rig_start(pair.node, "ben");

    shoal_configure(scene.node, "aux-daemon = %s", coin_daemon_url(scene.aux_daemon));
    shoal_reload(scene.node);
    world_until(world, loans_is_current(&scene, pair.node), 30 * SECOND);
    shoal_configure(scene.node, "aux-daemon =");
    shoal_reload(scene.node);
    world_advance(world, 12 * MINUTE);
    assert_false(json_is_present(value_at(shoal_ask(pair.node, "status"), "job.aux.height")));
    rig_submit(pair.rig, SHARE_LINK);
}

WORLD_TEST(upgrade_keeps_borrowed_jobs_and_their_blocks_reach_the_lender)
{
    struct pair pair = prepare(scene_prepare_merged(world));
    start(&pair);
    const struct rig_share block = rig_find(pair.rig, SHARE_BLOCK);
    assert_true(shoal_upgrade(pair.node));
    assert_string_equal(rig_send(pair.rig, &block), "accepted");
    world_until(world, coin_daemon_height(pair.scene.aux_daemon) == 1, 30 * SECOND);
    assert_string_equal(coin_daemon_tip(pair.scene.daemon).id, block.block_id);
    world_advance(world, 11 * MINUTE);
    assert_int_equal(find_block(&pair), 2);

    // No lender confirms the template that the next process continues with.
    loans_set_lending(pair.scene.node, false);
    assert_true(shoal_upgrade(pair.node));
    world_advance(world, 50 * SECOND);
    assert_true(rig_is_connected(pair.rig));
    world_until(world, is_paused_for(pair.node, NO_LENDER), 15 * SECOND);
}

WORLD_TEST(change_of_the_lender_interrupts_no_miner_and_the_former_one_gets_its_block)
{
    struct pair pair = prepare(scene_prepare(world));
    struct shoal *second = scene_add_node(&pair.scene, "second");
    shoal_configure(second, "lend-templates = 1");
    shoal_seed(second, pair.scene.node);
    shoal_start(second);
    scene_await_work(second);
    shoal_configure(pair.node, "log-level = debug\nlender = %s\nlender = %s", loans_key(second),
                    loans_key(pair.scene.node));
    start(&pair);
    uint64_t interruptions = rig_interruptions(pair.rig);
    struct rig_share block = rig_find(pair.rig, SHARE_BLOCK);
    for (int step = 0; shoal_logged(pair.node, BORROWS) == 1; step++) {
        assert_in_range(step, 0, 10);
        block = rig_find(pair.rig, SHARE_BLOCK);
        world_advance(world, MINUTE);
    }
    assert_int_equal(rig_interruptions(pair.rig), interruptions);
    assert_credited(&pair, &block);
    world_advance(world, SECOND);
    assert_int_equal(find_block(&pair), 1);
    assert_string_equal(coin_daemon_block(pair.scene.daemon, HISTORY + 1).id, block.block_id);
    assert_int_equal(shoal_logged(second, LOGGED_COMPLETED), 1);
    assert_int_equal(shoal_logged(pair.scene.node, LOGGED_COMPLETED), 1);
}

WORLD_TEST(node_borrows_only_while_the_daemon_that_refuses_its_blocks_is_gone)
{
    struct pair pair = prepare(scene_prepare(world));
    struct coin_daemon *daemon = add_daemon(&pair, COIN_OWN);
    coin_daemon_script_proposals(daemon,
                                 (struct proposal_script){.count = 100, .text = "bad-txns"});
    shoal_start(pair.node);
    world_until(world, is_paused_for(pair.node, "refuses the blocks"), 10 * MINUTE);
    world_advance(world, MINUTE);
    assert_int_equal(shoal_logged(pair.node, BORROWS), 0);
    coin_daemon_break(daemon, FAULT_WARMUP, nullptr);
    world_until(world, loans_is_current(&pair.scene, pair.node), MINUTE);
    coin_daemon_break(daemon, FAULT_OFF, nullptr);
    world_until(world, is_paused_for(pair.node, "refuses the blocks"), 20 * SECOND);
    shoal_configure(pair.node, "daemon =");
    shoal_reload(pair.node);
    world_until(world, loans_is_current(&pair.scene, pair.node), MINUTE);
}

WORLD_TEST(block_waits_for_a_network_that_starts_late_after_an_upgrade)
{
    struct pair pair = prepare(scene_prepare(world));
    start(&pair);
    const struct rig_share block = rig_find(pair.rig, SHARE_BLOCK);
    host_slow_resolver(shoal_host(pair.node), 2 * SECOND);
    assert_true(shoal_upgrade(pair.node));
    assert_string_equal(rig_send(pair.rig, &block), "accepted");
    world_until(world, coin_daemon_height(pair.scene.daemon) == HISTORY + 1, 30 * SECOND);
}

WORLD_TEST(upgrade_keeps_miners_until_a_lender_without_an_open_port_has_connected_again)
{
    struct pair pair = prepare(scene_prepare(world));
    struct foreign_pool *other = foreign_pool_new(world, "other");
    shoal_configure(pair.node, "upstream-url = %s", foreign_pool_url(other));
    shoal_stop(pair.scene.node);
    host_add_router(shoal_host(pair.scene.node), false);
    // A lender without a further peer would dial again at once.
    struct shoal *seed = scene_add_node(&pair.scene, "seed");
    shoal_configure(seed, "lend-templates = 0");
    shoal_start(seed);
    scene_await_work(seed);
    shoal_seed(pair.node, seed);
    shoal_start(pair.node);
    shoal_seed(pair.scene.node, seed);
    shoal_start(pair.scene.node);
    world_advance(world, 5 * MINUTE);
    pair.rig = rig_start(pair.node, "ben");
    assert_true(shoal_upgrade(pair.node));
    world_advance(world, 25 * SECOND);
    assert_string_equal(text_at(shoal_ask(pair.node, "status"), "borrowing.state"), "seeking");
    world_advance(world, MINUTE);
    assert_int_equal(foreign_pool_counts(other).connections, 0);
    assert_int_equal(find_block(&pair), 1);
}

WORLD_TEST(daemon_that_loses_its_peers_has_failed_and_is_not_syncing)
{
    struct pair pair = prepare(scene_prepare(world));
    struct coin_daemon *daemon = add_daemon(&pair, COIN_OWN);
    start(&pair);
    coin_daemon_break(daemon, FAULT_NO_PEERS, nullptr);
    world_advance(world, 2 * MINUTE);
    struct json_value status = shoal_ask(pair.node, "status");
    assert_string_equal(text_at(status, "borrowing.daemon"), "failing");
    assert_string_equal(text_at(status, "alerts.0.code"), "daemon");
    assert_contains(text_at(status, "alerts.0.advice"), "has no peers");
    assert_int_equal(find_block(&pair), 1);
    coin_daemon_break(daemon, FAULT_OFF, nullptr);
    world_until(world, shoal_logged(pair.node, OWN_AGAIN) == 1, 20 * SECOND);
}
