// The file of payments follows the coins' chains: it has the solo blocks whose find the node lacks,
// and no block on a tip that the coin has left.
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/coin.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/loans/loans.h"

#define GAP       "Gap in the records"
#define FORGOTTEN "has not logged in again"
#define EASY_BITS 0x207fffffu

// How often the text occurs in the file of the node's own miners.
static size_t count_in_file(struct shoal *node, const char *text)
{
    size_t count = 0;
    for (const char *at = shoal_run(node, "payouts --csv"); (at = strstr(at, text)) != nullptr;
         at++)
        count++;
    return count;
}

static struct json_value payments_of(struct shoal *node, const struct rig *rig)
{
    return shoal_ask(node, "{\"command\":\"payments\",\"address\":\"%s\"}", rig_address(rig));
}

static void restart(struct shoal *node)
{
    shoal_stop(node);
    shoal_start(node);
    world_advance(shoal_world(node), 10 * SECOND);
}

static struct rig *start_solo(struct shoal *node)
{
    return rig_start_with(node, "cho", RIG_ANY, "solo");
}

static struct rig *return_solo(struct shoal *node)
{
    struct rig *rig = start_solo(node);
    rig_submit(rig, SHARE_PLAIN);
    return rig;
}

// The first blocks of both chains are solo blocks of this miner.
static void assert_solo_is_paid(const struct scene *scene, struct shoal *node, struct rig *rig)
{
    world_advance(scene->world, 10 * SECOND);
    assert_int_equal(count_in_file(node, coin_daemon_block(scene->daemon, HISTORY + 1).txid), 1);
    assert_int_equal(count_in_file(node, coin_daemon_block(scene->aux_daemon, 1).txid), 1);
    assert_int_equal(count_in_file(node, "Note:"), 1); // its scope
    assert_true(truth_at(payments_of(node, rig), "payments.0.is_solo"));
    assert_int_equal(
        strtoll(text_at(payments_of(node, rig), "payments.0.amount_sats"), nullptr, 10),
        coin_daemon_paid(scene->daemon, HISTORY + 1, rig_address(rig)));
}

WORLD_TEST(solo_block_after_a_backup_is_paid_to_a_miner_that_returns_when_it_is_pruned)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    shoal_run(scene.node, "backup %s/saved", world_folder(world));
    struct rig *rig = start_solo(scene.node);
    rig_submit(rig, SHARE_BLOCK);
    assert_solo_is_paid(&scene, scene.node, rig);
    shoal_stop(scene.node);
    shoal_run(scene.node, "restore %s/saved --replace", world_folder(world));
    shoal_start(scene.node);
    world_advance(world, 10 * SECOND);
    assert_int_equal(integer_at(payments_of(scene.node, rig), "total"), 1);
    coin_daemon_prune(scene.daemon, HISTORY + 2);
    coin_daemon_prune(scene.aux_daemon, 2);
    restart(scene.node);
    assert_int_equal(count_in_file(scene.node, FORGOTTEN), 1);
    assert_null(strstr(shoal_run(scene.node, "payouts --csv --all"), FORGOTTEN));
    assert_null(strstr(shoal_run(scene.node, "payouts --csv --to 2001"), FORGOTTEN));
    assert_solo_is_paid(&scene, scene.node, return_solo(scene.node));
}

// No peer has the miner's share, and it finds no other grain.
WORLD_TEST(share_after_a_restore_brings_the_payments_of_both_coins)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    shoal_run(scene.node, "backup %s/saved", world_folder(world));
    rig_submit(rig_start(scene.node, "cho"), SHARE_BLOCK);
    const char *txid = coin_daemon_tip(scene.aux_daemon).txid;
    shoal_stop(scene.node);
    shoal_run(scene.node, "restore %s/saved --replace", world_folder(world));
    shoal_start(scene.node);
    world_advance(world, 10 * SECOND);
    assert_int_equal(count_in_file(scene.node, txid), 0);
    assert_int_equal(count_in_file(scene.node, FORGOTTEN), 1);
    rig_submit(rig_start(scene.node, "cho"), SHARE_PLAIN);
    world_advance(world, 10 * SECOND);
    assert_int_equal(count_in_file(scene.node, txid), 1);
    assert_int_equal(count_in_file(scene.node, coin_daemon_tip(scene.daemon).txid), 1);
    assert_int_equal(count_in_file(scene.node, "Note:"), 1); // its scope
}

WORLD_TEST(solo_block_on_a_full_disk_is_paid_after_a_crash)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    struct rig *rig = start_solo(scene.node);
    const struct rig_share block = rig_find(rig, SHARE_BLOCK);
    shoal_fill_disk(scene.node, true);
    rig_send(rig, &block);
    world_advance(world, 10 * SECOND);
    shoal_kill(scene.node);
    shoal_fill_disk(scene.node, false);
    shoal_start(scene.node);
    scene_await_work(scene.node);
    assert_int_equal(count_at(shoal_ask(scene.node, "blocks"), "blocks"), 0);
    assert_solo_is_paid(&scene, scene.node, return_solo(scene.node));
}

WORLD_TEST(address_that_a_full_disk_has_lost_is_a_stated_gap_until_it_returns)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    shoal_fill_disk(scene.node, true);
    rig_submit(start_solo(scene.node), SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    shoal_kill(scene.node);
    shoal_fill_disk(scene.node, false);
    shoal_start(scene.node);
    world_advance(world, 10 * SECOND);
    assert_int_equal(count_in_file(scene.node, coin_daemon_block(scene.daemon, HISTORY + 1).txid),
                     0);
    assert_int_equal(count_in_file(scene.node, FORGOTTEN), 1);
    assert_solo_is_paid(&scene, scene.node, return_solo(scene.node));
}

WORLD_TEST(stop_whose_last_commit_finds_the_disk_full_marks_the_loss)
{
    struct scene scene = scene_prepare(world);
    scene_start(&scene);
    world_advance(world, MINUTE);
    const char *mark = world_text(world, "%s/unsaved", shoal_data(scene.node));
    shoal_fill_disk(scene.node, true);
    start_solo(scene.node);
    assert_int_not_equal(access(mark, F_OK), 0);
    shoal_stop(scene.node);
    assert_int_equal(access(mark, F_OK), 0);
    shoal_fill_disk(scene.node, false);
    shoal_start(scene.node);
    assert_int_not_equal(access(mark, F_OK), 0);
}

WORLD_TEST(solo_block_at_another_node_is_a_gap_until_a_daemon_supplies_it)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "stratum-public = 1\nstratum-difficulty = 0.002");
    scene_start(&scene);
    struct shoal *home = scene_add_node(&scene, "home");
    shoal_configure(home, "daemon = http://127.0.0.1:1\nupstream-url = pool");
    shoal_seed(home, scene.node);
    shoal_start(home);
    struct rig *rig = rig_new(home, &(struct rig_options){.name = "cho", .password = "solo"});
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), 5 * MINUTE);
    const struct rig_share block = rig_find_bits(rig, COIN_DAEMON_SCRYPT_BITS, 0);
    rig_send(rig, &block);
    world_advance(world, 10 * SECOND);
    assert_int_equal(count_in_file(home, GAP), 1);
    shoal_configure(home, "daemon = %s", coin_daemon_url(scene.daemon));
    restart(home);
    assert_solo_is_paid(&scene, home, rig);
}

WORLD_TEST(solo_block_of_a_stranger_is_no_payment_and_no_loss_of_this_node)
{
    struct scene scene = scene_prepare_merged(world);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(scene.node, "notify = http://hook/");
    scene_start(&scene);
    struct shoal *other = scene_add_node(&scene, "other");
    shoal_start(other);
    scene_await_work(other);
    struct rig *rig = start_solo(other);
    world_advance(world, MINUTE);
    rig_submit(rig, SHARE_BLOCK);
    coin_daemon_mine(scene.daemon, 6);
    world_advance(world, MINUTE);
    assert_int_equal(integer_at(payments_of(scene.node, rig), "total"), 1);
    assert_int_equal(count_in_file(scene.node, rig_address(rig)), 0);
    assert_int_equal(count_in_file(scene.node, rig_aux_address(rig)), 0);
    assert_int_equal(inbox_count(hook, "\"event\":\"payment\""), 0);
    assert_int_equal(integer_at(shoal_ask(scene.node, "luck"), "spans.2.found"), 0);
    assert_true(truth_at(shoal_ask(scene.node, "{\"command\":\"block\",\"id\":\"%s\"}",
                                   coin_daemon_block(scene.daemon, HISTORY + 1).id),
                         "is_from_chain"));
    coin_daemon_reorganise(scene.daemon, 7);
    world_advance(world, 10 * SECOND);
    assert_int_equal(integer_at(payments_of(scene.node, rig), "total"), 0);
    assert_int_equal(count_at(shoal_ask(scene.node, "blocks"), "lost"), 0);
}

WORLD_TEST(solo_block_of_a_borrower_is_a_loss_of_its_lender)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "lend-templates = 1");
    scene_start(&scene);
    struct shoal *borrower = loans_add_borrower(&scene, "borrower", scene.node);
    loans_start(&scene, borrower, "ben");
    rig_submit(start_solo(borrower), SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    coin_daemon_reorganise(scene.daemon, 1);
    world_advance(world, 10 * SECOND);
    assert_int_equal(count_at(shoal_ask(scene.node, "blocks"), "lost"), 1);
}

// A second node of the pool, whose daemon of one coin gets no blocks.
struct stuck {
    struct scene scene;
    struct coin_daemon *coin, *daemon;
    struct shoal *node;
    struct rig *rig;
};

static struct stuck begin_stuck(struct world *world, enum coin coin)
{
    bool is_aux = coin == COIN_AUX;
    struct stuck stuck = {.scene = is_aux ? scene_prepare_merged(world) : scene_prepare(world)};
    scene_start(&stuck.scene);
    stuck.coin = is_aux ? stuck.scene.aux_daemon : stuck.scene.daemon;
    stuck.daemon = coin_daemon_new(world, "stuck", is_aux ? "devchain-aux" : "devchain");
    coin_daemon_connect(stuck.daemon, stuck.coin);
    stuck.node = scene_add_node(&stuck.scene, "finder");
    shoal_configure(stuck.node, "%s = %s", is_aux ? "aux-daemon" : "daemon",
                    coin_daemon_url(stuck.daemon));
    shoal_seed(stuck.node, stuck.scene.node);
    shoal_start(stuck.node);
    scene_await_work(stuck.node);
    stuck.rig = start_solo(stuck.node);
    coin_daemon_isolate(stuck.daemon, true);
    return stuck;
}

// The coin gets three blocks, and a share tells the node so.
static void leave_tip(const struct stuck *stuck)
{
    coin_daemon_mine(stuck->coin, 3);
    world_advance(stuck->scene.world, 10 * SECOND);
    rig_submit(stuck->scene.rig, SHARE_LINK);
    world_advance(stuck->scene.world, 70 * SECOND);
}

static const char *find_block(const struct stuck *stuck)
{
    rig_submit(stuck->rig, stuck->scene.aux_daemon != nullptr ? SHARE_AUX_BLOCK : SHARE_BLOCK);
    world_advance(stuck->scene.world, 3 * SECOND);
    return coin_daemon_tip(stuck->daemon).txid;
}

static void assert_unconfirmed(const struct stuck *stuck, const char *txid)
{
    assert_int_equal(count_in_file(stuck->node, txid), 0);
    assert_int_equal(count_in_file(stuck->node, GAP), 1);
    assert_int_equal(count_at(payments_of(stuck->node, stuck->rig), "unconfirmed"), 1);
}

static void assert_decided(const struct stuck *stuck, const char *txid, size_t rows)
{
    coin_daemon_isolate(stuck->daemon, false);
    world_advance(stuck->scene.world, 20 * SECOND);
    assert_int_equal(count_in_file(stuck->node, txid), rows);
    assert_int_equal(count_in_file(stuck->node, GAP), 0);
    assert_int_equal(count_at(payments_of(stuck->node, stuck->rig), "unconfirmed"), 0);
}

WORLD_TEST(payment_on_a_dead_tip_is_unconfirmed_and_then_disappears)
{
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        world = world_begin_again(world);
        struct stuck stuck = begin_stuck(world, coin);
        leave_tip(&stuck);
        assert_int_equal(count_in_file(stuck.node, GAP), 1);
        const char *txid = find_block(&stuck);
        assert_unconfirmed(&stuck, txid);
        // The gap includes the blocks that the daemon lacked before the find.
        assert_true(integer_at(payments_of(stuck.node, stuck.rig), "gaps.0.since") <=
                    coin_daemon_block(stuck.coin, coin == COIN_OWN ? HISTORY + 1 : 1).time);
        restart(stuck.node);
        assert_unconfirmed(&stuck, txid);
        assert_decided(&stuck, txid, 0);
    }
}

WORLD_TEST(recorded_payment_is_taken_back_and_returns_if_its_branch_wins)
{
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        world = world_begin_again(world);
        struct stuck stuck = begin_stuck(world, coin);
        const char *txid = find_block(&stuck);
        assert_int_equal(count_in_file(stuck.node, txid), 1);
        leave_tip(&stuck);
        assert_unconfirmed(&stuck, txid);
        coin_daemon_mine(stuck.daemon, 4);
        assert_decided(&stuck, txid, 1);
    }
}

WORLD_TEST(payment_is_taken_back_below_a_find_that_the_daemon_has_not_confirmed)
{
    struct stuck stuck = begin_stuck(world, COIN_OWN);
    const char *txid = find_block(&stuck);
    coin_daemon_break(stuck.daemon, FAULT_GARBAGE, "getblockhash");
    find_block(&stuck);
    assert_int_equal(count_in_file(stuck.node, txid), 1);
    leave_tip(&stuck);
    assert_int_equal(count_in_file(stuck.node, txid), 0);
}

WORLD_TEST(share_cannot_dispute_an_auxiliary_block_that_other_pools_build_on)
{
    struct stuck stuck = begin_stuck(world, COIN_AUX);
    const char *txid = find_block(&stuck);
    coin_daemon_mine(stuck.daemon, 1);
    coin_daemon_mine(stuck.coin, 2);
    leave_tip(&stuck);
    assert_int_equal(count_in_file(stuck.node, txid), 1);
    assert_int_equal(count_in_file(stuck.node, GAP), 1);
}

WORLD_TEST(block_of_another_shoal_pool_ends_the_doubt_like_any_other)
{
    struct stuck stuck = begin_stuck(world, COIN_AUX);
    struct shoal *stranger = scene_add_stranger(&stuck.scene);
    shoal_configure(stranger, "aux-daemon = %s", coin_daemon_url(stuck.daemon));
    shoal_start(stranger);
    scene_await_work(stranger);
    const char *txid = find_block(&stuck);
    rig_submit(rig_start(stranger, "zed"), SHARE_AUX_BLOCK);
    coin_daemon_mine(stuck.coin, 2);
    leave_tip(&stuck);
    assert_int_equal(count_in_file(stuck.node, txid), 1);
}

// The node gets the headers of a chain, and then a daemon that lacks its blocks.
static struct scene begin_fork(struct world *world, unsigned blocks)
{
    struct scene scene = {.world = world,
                          .daemon = coin_daemon_new_bits(world, "daemon", "litecoin", EASY_BITS)};
    coin_daemon_set_version(scene.daemon, 220000, nullptr);
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    shoal_give_identity(scene.node);
    coin_daemon_mine(scene.daemon, blocks);
    scene_start(&scene);
    world_advance(world, 10 * SECOND);
    coin_daemon_stop(scene.daemon);
    scene.daemon = coin_daemon_new_bits(world, "daemon", "litecoin", EASY_BITS);
    coin_daemon_set_version(scene.daemon, 220000, nullptr);
    world_advance(world, MINUTE);
    scene.rig = start_solo(scene.node);
    return scene;
}

WORLD_TEST(block_on_the_shorter_side_of_a_fork_of_a_main_chain_does_not_mature)
{
    struct scene scene = begin_fork(world, 105);
    const struct rig_share block = rig_find_bits(scene.rig, EASY_BITS, 0);
    rig_send(scene.rig, &block);
    coin_daemon_mine(scene.daemon, 101);
    world_advance(world, 20 * SECOND);
    assert_int_equal(count_in_file(scene.node, block.block_id), 0);
    struct client *admin = client_with_role(scene.node, "admin");
    assert_true(client_metric(admin, "shoal_blocks_placed{place=\"unconfirmed\"}") == 1);
    coin_daemon_mine(scene.daemon, 4);
    world_advance(world, 20 * SECOND);
    assert_string_equal(text_at(payments_of(scene.node, scene.rig), "payments.0.place"), "mature");
}
