// What follows when a trusted lender costs a block or the fees: the lasting bar, and the news.
#include <string.h>
#include "tests/world/actors/cheat.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/command.h"
#include "tests/world/scenes/notifications/lasting.h"
#include "tests/world/scenes/loans/loans.h"

struct deal {
    struct scene scene; // its node lends, and its rig mines at `home`
    struct cheat *cheat;
    struct shoal *home;
    struct inbox *hook;
};

static struct deal begin(struct scene scene)
{
    struct deal deal = {
        .scene = scene, .cheat = cheat_new(scene.node), .hook = inbox_new(scene.world, "hook")};
    shoal_configure(scene.node, "lend-templates = 1");
    shoal_start(scene.node);
    scene_await_work(scene.node);
    deal.home = loans_add_borrower(&scene, "home", scene.node);
    shoal_configure(deal.home, "notify = http://hook/");
    deal.scene.rig = loans_start(&scene, deal.home, "ben");
    return deal;
}

static const char *shown(const struct deal *deal, const char *path)
{
    return text_at(shoal_ask(deal->home, "status"), path);
}

static bool has_loan(const struct deal *deal, enum coin coin)
{
    return strcmp(shown(deal, coin == COIN_AUX ? "aux_borrowing.source" : "borrowing.source"),
                  "trusted") == 0;
}

// This ends a short bar.
static void restart(const struct deal *deal)
{
    shoal_kill(deal->home);
    shoal_start(deal->home);
    world_advance(deal->scene.world, MINUTE);
}

static void spoil(const struct deal *deal, enum coin coin)
{
    cheat_keep_blocks(deal->cheat, coin);
    rig_submit(deal->scene.rig, coin == COIN_AUX ? SHARE_AUX_BLOCK : SHARE_BLOCK);
    world_advance(deal->scene.world, MINUTE);
    assert_false(has_loan(deal, coin));
}

WORLD_TEST(bar_outlasts_time_upgrade_and_restart_until_the_owner_lifts_it)
{
    struct deal deal = begin(scene_prepare(world));
    spoil(&deal, COIN_OWN);
    coin_daemon_mine(deal.scene.daemon, 2);
    world_advance(world, LOAN_AVOID_MS + MINUTE);
    assert_false(has_loan(&deal, COIN_OWN));
    shoal_upgrade(deal.home);
    world_advance(world, MINUTE);
    assert_false(has_loan(&deal, COIN_OWN));
    restart(&deal);
    assert_contains(shown(&deal, "borrowing.text"), "has spoiled a block, and is barred.");
    assert_contains(shown(&deal, "borrowing.advice"), "turn borrowing off and on");
    assert_string_equal(shown(&deal, "borrowing.source"), "empty");
    loans_lift_bars(deal.home);
    world_until(world, has_loan(&deal, COIN_OWN), 5 * SECOND);
    restart(&deal);
    assert_true(has_loan(&deal, COIN_OWN));
}

WORLD_TEST(bar_ends_when_its_lender_is_removed_but_not_when_another_is_added)
{
    struct deal deal = begin(scene_prepare(world));
    spoil(&deal, COIN_OWN);
    for (int was_removed = 0; was_removed < 2; was_removed++) {
        shoal_configure(deal.home, "lender = %s\nlender = %064d", loans_key(deal.scene.node), 1);
        shoal_reload(deal.home);
        world_advance(world, 20 * SECOND);
        assert_int_equal(has_loan(&deal, COIN_OWN), was_removed);
        shoal_configure(deal.home, "lender =");
        shoal_reload(deal.home);
    }
}

WORLD_TEST(block_that_is_lost_in_an_outage_of_the_borrower_bars_no_lender)
{
    for (int64_t outage_ms = 20 * SECOND; outage_ms <= 50 * SECOND; outage_ms += 30 * SECOND) {
        struct deal deal = begin(scene_prepare_merged(world));
        world_advance(world, 10 * SECOND);
        world_cut(world, shoal_host(deal.home), shoal_host(deal.scene.node));
        rig_submit(deal.scene.rig, SHARE_BLOCK);
        world_advance(world, 16 * SECOND); // too late for a lost race
        coin_daemon_mine(deal.scene.daemon, 1);
        world_advance(world, outage_ms - 16 * SECOND);
        world_heal(world);
        world_advance(world, 2 * MINUTE);
        assert_true(has_loan(&deal, COIN_OWN));
        assert_int_equal(integer_at(shoal_ask(deal.home, "status"), "borrowing.lenders_left"), 0);
        world = world_begin_again(world);
    }
}

WORLD_TEST(dogecoin_bar_ends_after_a_week)
{
    struct deal deal = begin(scene_prepare_merged(world));
    spoil(&deal, COIN_AUX);
    for (int days = 6; days <= 7; days++) {
        shoal_stop(deal.home);
        shoal_stop(deal.scene.node);
        world_advance(world, days == 6 ? 6 * DAY : DAY);
        shoal_start(deal.scene.node);
        shoal_start(deal.home);
        world_advance(world, MINUTE);
        assert_true(has_loan(&deal, COIN_OWN));
        assert_int_equal(has_loan(&deal, COIN_AUX), days == 7);
    }
}

// The lender submits the block, but its templates do not show that.
WORLD_TEST(block_that_turns_up_in_the_chain_lifts_the_bar)
{
    struct deal deal = begin(scene_prepare_merged(world));
    cheat_stay_behind(deal.cheat, COIN_OWN);
    assert_true(loans_find_block(&deal.scene, deal.scene.rig));
    world_advance(world, MINUTE);
    cheat_lend_edited(deal.cheat, COIN_OWN, nullptr);
    restart(&deal);
    assert_false(has_loan(&deal, COIN_OWN));
    coin_daemon_mine(deal.scene.daemon, 1);
    world_until(world, has_loan(&deal, COIN_OWN), 90 * SECOND);
}

WORLD_TEST(lender_whose_daemon_fails_gets_no_lasting_bar)
{
    static const enum fault_kind faults[] = {FAULT_HANG, FAULT_SLOW, FAULT_WARMUP};
    for (size_t i = 0; i < 2 * sizeof(faults) / sizeof(faults[0]); i++) {
        struct deal deal = begin(scene_prepare(world));
        coin_daemon_break(deal.scene.daemon, faults[i / 2], nullptr);
        rig_submit(deal.scene.rig, SHARE_BLOCK);
        world_advance(world, i % 2 == 0 ? 20 * SECOND : MINUTE);
        coin_daemon_mine(deal.scene.daemon, 1);
        coin_daemon_break(deal.scene.daemon, FAULT_OFF, nullptr);
        world_advance(world, 2 * MINUTE);
        restart(&deal);
        assert_true(has_loan(&deal, COIN_OWN));
        world = world_begin_again(world);
    }
}

WORLD_TEST(lender_that_cannot_submit_stops_lending_and_gets_no_bar)
{
    for (int i = 0; i < 4; i++) {
        struct deal deal = begin(scene_prepare_merged(world));
        enum coin coin = i % 2 == 0 ? COIN_OWN : COIN_AUX;
        struct coin_daemon *daemon = coin == COIN_AUX ? deal.scene.aux_daemon : deal.scene.daemon;
        coin_daemon_break(daemon, i < 2 ? FAULT_SLOW : FAULT_ERROR500, "submitblock");
        rig_submit(deal.scene.rig, SHARE_BLOCK);
        world_advance(world, 50 * SECOND);
        assert_false(has_loan(&deal, coin));
        coin_daemon_mine(daemon, 1);
        coin_daemon_break(daemon, FAULT_OFF, nullptr);
        world_advance(world, 3 * MINUTE);
        assert_true(has_loan(&deal, coin));
        world = world_begin_again(world);
    }
}

WORLD_TEST(lender_that_is_upgraded_gets_no_lasting_bar)
{
    struct deal deal = begin(scene_prepare(world));
    const struct rig_share share = rig_find(deal.scene.rig, SHARE_BLOCK);
    coin_daemon_fill(deal.scene.daemon, 2, 200);
    shoal_upgrade(deal.scene.node);
    rig_send(deal.scene.rig, &share);
    world_advance(world, 2 * MINUTE);
    assert_true(has_loan(&deal, COIN_OWN));
}

WORLD_TEST(lasting_change_to_empty_blocks_is_notified_once)
{
    struct deal deal = begin(scene_prepare(world));
    struct shoal *stranger = scene_add_node(&deal.scene, "stranger");
    shoal_configure(stranger, "lend-templates = 1");
    shoal_seed(stranger, deal.home);
    shoal_start(stranger);
    world_advance(world, 3 * MINUTE);
    for (size_t is_lasting = 0; is_lasting < 2; is_lasting++) {
        shoal_stop(deal.scene.node);
        world_advance(world, is_lasting ? 7 * MINUTE : 4 * MINUTE);
        assert_string_equal(shown(&deal, "borrowing.source"), "empty");
        assert_int_equal(inbox_count(deal.hook, "\"lender_lost\""), is_lasting);
        shoal_start(deal.scene.node);
        world_advance(world, 3 * MINUTE);
        assert_int_equal(inbox_count(deal.hook, "\"lender_lost\""), 2 * is_lasting);
    }
    shoal_configure(deal.home, "lender = %064d", 1);
    shoal_reload(deal.home);
    world_until(world, inbox_count(deal.hook, "\"lender_lost\"") == 3, 7 * MINUTE);
    assert_contains(shown(&deal, "banner.advice"), "compare the node id");
    const struct lasting lasting = {.node = deal.home, .hook = deal.hook, .span_ms = 4 * MINUTE};
    lasting_keep("lender_lost", &lasting);
    shoal_configure(deal.home, "lender =");
    shoal_reload(deal.home);
    lasting_end("lender_lost", &lasting);
}

static void await_doubt(const struct deal *deal)
{
    world_until(deal->scene.world, inbox_count(deal->hook, "aux_block_lost") == 1, 3 * MINUTE);
    restart(deal);
    assert_contains(shown(deal, "block_problems.0.text"), "may be lost. The templates");
    assert_string_equal(shown(deal, "block_problems.0.level"), "warning");
    assert_int_equal(shoal_try(deal->home, "status --check").status, 0);
    assert_true(has_loan(deal, COIN_AUX));
}

WORLD_TEST(dogecoin_block_in_an_outage_of_the_lender_may_be_lost)
{
    struct deal deal = begin(scene_prepare_merged(world));
    struct coin_daemon *others = coin_daemon_new(world, "others", "devchain-aux");
    coin_daemon_connect(others, deal.scene.aux_daemon);
    coin_daemon_stop(deal.scene.aux_daemon);
    world_advance(world, 20 * SECOND);
    rig_submit(deal.scene.rig, SHARE_AUX_BLOCK);
    coin_daemon_mine(others, 2);
    world_advance(world, MINUTE);
    coin_daemon_start(deal.scene.aux_daemon);
    await_doubt(&deal);
}

WORLD_TEST(dogecoin_block_from_which_the_lender_leaps_may_be_lost)
{
    struct deal deal = begin(scene_prepare_merged(world));
    struct coin_daemon *others = coin_daemon_new(world, "others", "devchain-aux");
    coin_daemon_connect(others, deal.scene.aux_daemon);
    coin_daemon_isolate(deal.scene.aux_daemon, true);
    coin_daemon_mine(others, 5);
    rig_submit(deal.scene.rig, SHARE_AUX_BLOCK);
    world_advance(world, 2 * MINUTE);
    coin_daemon_isolate(deal.scene.aux_daemon, false);
    await_doubt(&deal);
}

WORLD_TEST(dogecoin_block_that_a_stalled_daemon_accepts_is_not_lost)
{
    struct deal deal = begin(scene_prepare_merged(world));
    world_advance(world, MINUTE);
    coin_daemon_break(deal.scene.aux_daemon, FAULT_SLOW, nullptr);
    rig_submit(deal.scene.rig, SHARE_AUX_BLOCK);
    world_advance(world, 50 * SECOND);
    coin_daemon_break(deal.scene.aux_daemon, FAULT_OFF, nullptr);
    for (int i = 0; i < 13; i++) {
        world_advance(world, MINUTE);
        coin_daemon_mine(deal.scene.aux_daemon, 1);
    }
    assert_int_equal(inbox_count(deal.hook, "\"lost_"), 0);
    assert_false(loans_reports_loss(deal.home));
}

WORLD_TEST(acknowledged_dogecoin_block_without_a_rival_is_only_doubted)
{
    struct deal deal = begin(scene_prepare_merged(world));
    cheat_keep_blocks(deal.cheat, COIN_AUX);
    rig_submit(deal.scene.rig, SHARE_AUX_BLOCK);
    loans_set_lending(deal.scene.node, false); // after a break, nothing proves a fault
    world_advance(world, 5 * SECOND);
    loans_set_lending(deal.scene.node, true);
    await_doubt(&deal);
    world_advance(world, 13 * MINUTE);
    assert_int_equal(inbox_count(deal.hook, "\"lost_"), 0);
}

WORLD_TEST(dogecoin_block_that_was_followed_is_not_doubted_after_a_restart)
{
    struct deal deal = begin(scene_prepare_merged(world));
    rig_submit(deal.scene.rig, SHARE_AUX_BLOCK);
    world_advance(world, MINUTE);
    coin_daemon_mine(deal.scene.aux_daemon, 2);
    restart(&deal);
    world_advance(world, 3 * MINUTE);
    assert_false(loans_reports_loss(deal.home));
}
