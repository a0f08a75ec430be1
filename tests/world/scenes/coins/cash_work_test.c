// The work of miners when Bitcoin Cash changes to fast blocks, with the pool or otherwise.
#include <string.h>
#include "node/coin/pow/target.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/notifications/lasting.h"
#include "tests/world/scenes/loans/loans.h"

#define T            CASH_ACTIVATION_TIME
#define SLOW_SUBSIDY INT64_C(5000000000)
#define FAST_SUBSIDY (SLOW_SUBSIDY / 10)
#define FEES_MAX     1000000
#define OTHER_BITS   0x2000ffffu
#define DISAGREE     "full node and this release disagree about the upgrade: update both"
#define PROVISIONAL  "empty block until the daemon's template"
#define OTHER_CHAIN  "violates the pool's rules"
#define REMINDER     "\"code\":\"update_reminder\""
#define VALID        "block checked by the coin daemon: valid"

// The chain is young, so that single blocks move its median time. With a start after T, block 1 is
// the last slow one.
static struct scene prepare(struct world *world, int64_t start)
{
    world_set_start(world, start);
    coin_daemon_set_history(world, 0);
    struct scene scene = scene_prepare_cash(world);
    shoal_configure(scene.node, "lend-templates = 1\nlog-level = debug");
    return scene;
}

static struct scene begin_fast(struct world *world)
{
    struct scene scene = prepare(world, T + 3600);
    coin_daemon_activate(scene.daemon);
    scene_start(&scene);
    return scene;
}

static bool has_reason(struct shoal *node, const char *code)
{
    return strcmp(text_at(shoal_ask(node, "status"), "choice.code"), code) == 0;
}

static bool has_problem(struct shoal *node, const char *code)
{
    return strstr(client_get(client_new(node, "browser"), "/healthz").text, code) != nullptr;
}

static void mine(const struct scene *scene, unsigned blocks)
{
    coin_daemon_mine(scene->daemon, blocks);
    world_advance(scene->world, 2 * SECOND);
}

// The daemon must accept the block. Returns its value, rounded down to remove the fees.
static int64_t find_block(struct world *world, const struct coin_daemon *daemon, struct rig *rig)
{
    struct rig_share share = rig_find_bits(rig, rig_job(rig)->bits, 0);
    assert_string_equal(rig_send(rig, &share), "accepted");
    world_advance(world, 2 * SECOND);
    assert_string_equal(coin_daemon_tip(daemon).id, share.block_id);
    return coin_daemon_tip(daemon).value_sats / FEES_MAX * FEES_MAX;
}

// The bits of regtest never change. On the real chain, those of a daemon without the upgrade
// differ.
static void postpone(struct coin_daemon *daemon)
{
    coin_daemon_set_activation(daemon, 0);
    coin_daemon_mine(daemon, 1);
    coin_daemon_set_bits(daemon, OTHER_BITS);
}

WORLD_TEST(shared_solo_and_provisional_jobs_give_valid_fast_blocks)
{
    struct scene scene = prepare(world, T + 3600);
    scene_start(&scene);
    struct rig *solo = rig_start_with(scene.node, "ben", RIG_V2_STANDARD, "solo");
    mine(&scene, 1);
    assert_int_equal(shoal_logged(scene.node, PROVISIONAL), 0);
    for (int i = 0; i < 4; i++)
        assert_int_equal(find_block(world, scene.daemon, i % 2 ? solo : scene.rig), FAST_SUBSIDY);
    world_until(world, shoal_logged(scene.node, VALID) > 0, MINUTE);
    assert_false(has_problem(scene.node, "coin_upgrade"));

    coin_daemon_break(scene.daemon, FAULT_HANG, "getblocktemplate");
    mine(&scene, 1);
    assert_true(shoal_logged(scene.node, PROVISIONAL) > 0);
    assert_int_equal(find_block(world, scene.daemon, scene.rig), FAST_SUBSIDY);
}

WORLD_TEST(daemon_that_announces_nothing_gets_no_provisional_job_before_the_upgrade)
{
    struct scene scene = prepare(world, T - 86400);
    coin_daemon_set_activation(scene.daemon, 0);
    scene_start(&scene);
    mine(&scene, 1);
    assert_int_equal(shoal_logged(scene.node, PROVISIONAL), 0);
    assert_int_equal(find_block(world, scene.daemon, scene.rig), SLOW_SUBSIDY);
    coin_daemon_set_activation(scene.daemon, T);
    world_advance(world, MINUTE);
    mine(&scene, 1);
    assert_int_equal(shoal_logged(scene.node, PROVISIONAL), 1);
}

// The daemon has the pool's bits. Its fourth halving takes its subsidy below that of the pool.
WORLD_TEST(daemon_with_another_subsidy_gets_no_provisional_job_and_accepts_all_blocks)
{
    struct scene scene = prepare(world, T + 3600);
    coin_daemon_set_activation(scene.daemon, 0);
    coin_daemon_mine(scene.daemon, 597);
    scene_start(&scene);
    assert_true(has_reason(scene.node, "daemon"));
    for (int i = 0; i < 2; i++)
        assert_int_equal(find_block(world, scene.daemon, scene.rig), SLOW_SUBSIDY / 8);
    assert_true(has_reason(scene.node, "daemon_disagrees"));
    assert_true(find_block(world, scene.daemon, scene.rig) < FAST_SUBSIDY);
    assert_int_equal(shoal_logged(scene.node, PROVISIONAL), 0);
}

WORLD_TEST(trimmed_template_pays_the_subsidy_of_its_level_and_the_remaining_fees)
{
    struct scene scene = prepare(world, T + 3600);
    scene.daemon = coin_daemon_new_cash(world, "small", 200000);
    coin_daemon_mine(scene.daemon, 160); // beyond the height of the first halving
    coin_daemon_fill(scene.daemon, 18, 1000);
    shoal_configure(scene.node, "daemon = %s", coin_daemon_url(scene.daemon));
    scene_start(&scene);
    assert_true(integer_at(shoal_ask(scene.node, "template"), "template.transactions_dropped") > 0);
    assert_int_equal(find_block(world, scene.daemon, scene.rig), FAST_SUBSIDY);
    assert_true(coin_daemon_tip(scene.daemon).value_sats > FAST_SUBSIDY);
}

WORLD_TEST(borrowed_and_empty_fast_blocks_are_valid)
{
    struct scene scene = begin_fast(world);
    mine(&scene, 3);
    struct rig *lent = loans_start(&scene, loans_add_borrower(&scene, "b", scene.node), "ben");
    struct rig *empty = loans_start(&scene, loans_add_newcomer(&scene, "c", scene.node), "cho");
    assert_int_equal(find_block(world, scene.daemon, lent), FAST_SUBSIDY);
    assert_int_equal(find_block(world, scene.daemon, empty), FAST_SUBSIDY);
}

WORLD_TEST(empty_fast_blocks_are_valid_with_a_clock_that_is_far_ahead)
{
    struct scene scene = begin_fast(world);
    struct shoal *borrower = loans_add_newcomer(&scene, "b", scene.node);
    struct rig *empty = loans_start(&scene, borrower, "ben");
    host_set_clock(shoal_host(borrower), 20 * MINUTE);
    mine(&scene, 1);
    assert_int_equal(find_block(world, scene.daemon, empty), FAST_SUBSIDY);

    host_set_clock(shoal_host(scene.node), 20 * MINUTE);
    coin_daemon_break(scene.daemon, FAULT_HANG, "getblocktemplate");
    mine(&scene, 1);
    assert_int_equal(find_block(world, scene.daemon, scene.rig), FAST_SUBSIDY);
}

WORLD_TEST(empty_fast_blocks_are_valid_on_misdated_parents)
{
    struct scene scene = begin_fast(world);
    struct shoal *borrower = loans_add_newcomer(&scene, "b", scene.node);
    struct rig *empty = loans_start(&scene, borrower, "ben");
    mine(&scene, 11);
    host_set_clock(shoal_host(borrower), 20 * MINUTE);
    world_advance(world, 30 * MINUTE);
    for (int minutes = -25; minutes <= 9; minutes += 17) {
        coin_daemon_set_clock(scene.daemon, minutes * MINUTE);
        coin_daemon_mine(scene.daemon, 1);
        coin_daemon_set_clock(scene.daemon, 0);
        world_advance(world, 2 * SECOND);
        assert_int_equal(find_block(world, scene.daemon, empty), FAST_SUBSIDY);
    }
}

WORLD_TEST(empty_fast_blocks_of_a_wrong_clock_survive_an_upgrade_a_crash_and_a_full_disk)
{
    struct scene scene = begin_fast(world);
    struct shoal *borrower = loans_add_newcomer(&scene, "b", scene.node);
    struct rig *empty = loans_start(&scene, borrower, "ben");
    host_set_clock(shoal_host(borrower), 20 * MINUTE);
    world_advance(world, 5 * MINUTE);
    assert_true(shoal_upgrade(borrower));
    world_advance(world, MINUTE);
    assert_int_equal(find_block(world, scene.daemon, empty), FAST_SUBSIDY);
    shoal_kill(borrower);
    empty = loans_start(&scene, borrower, "cho");
    shoal_fill_disk(borrower, true);
    assert_int_equal(find_block(world, scene.daemon, empty), FAST_SUBSIDY);
    shoal_fill_disk(borrower, false);
}

WORLD_TEST(empty_fast_block_has_the_time_of_a_right_clock_after_a_long_gap)
{
    struct scene scene = begin_fast(world);
    struct rig *empty = loans_start(&scene, loans_add_newcomer(&scene, "b", scene.node), "ben");
    world_advance(world, 20 * MINUTE);
    assert_in_range(rig_job(empty)->time - world_start(world), 19 * 60, 22 * 60);
}

WORLD_TEST(empty_slow_block_has_the_time_of_the_clock_on_an_old_parent)
{
    struct scene scene = prepare(world, T - 86400);
    scene_start(&scene);
    mine(&scene, 1);
    world_advance(world, 30 * MINUTE);
    struct rig *empty = loans_start(&scene, loans_add_newcomer(&scene, "b", scene.node), "ben");
    assert_in_range(rig_job(empty)->time - world_start(world), 29 * 60, 33 * 60);
}

// The lender changes to a daemon that lacks the borrower's block and the eight after it.
static void assert_submitted_again(const struct scene *scene, struct shoal *borrower)
{
    struct coin_daemon *shorter = coin_daemon_new(scene->world, "shorter", COIN_DAEMON_CASH);
    coin_daemon_connect(shorter, scene->daemon);
    coin_daemon_isolate(shorter, true);
    assert_true(loans_find_block(scene, loans_start(scene, borrower, "ben")));
    mine(scene, 8);
    world_advance(scene->world, 10 * SECOND);
    shoal_stop(scene->node);
    shoal_configure(scene->node, "daemon = %s", coin_daemon_url(shorter));
    shoal_start(scene->node);
    world_until(scene->world, coin_daemon_height(shorter) == 2, 3 * MINUTE);
}

WORLD_TEST(lender_keeps_a_handed_block_for_three_levels)
{
    struct scene scene = begin_fast(world);
    assert_submitted_again(&scene, loans_add_borrower(&scene, "borrower", scene.node));
}

WORLD_TEST(empty_block_is_offered_for_six_levels)
{
    struct scene scene = begin_fast(world);
    assert_submitted_again(&scene, loans_add_newcomer(&scene, "newcomer", scene.node));
}

// The miner rolls the time of its job.
static const char *send_block_ahead(const struct scene *scene, struct rig *rig, int64_t ahead_s)
{
    struct rig_share share = {.task = rig_take(rig, 1)};
    struct header header = header_decode(share.task.work.header);
    header.time = share.task.time += (uint32_t)ahead_s;
    do {
        share.hit.nonce = ++header.nonce;
        header_encode(&header, share.task.work.header);
        share.hit.hash = header_id(share.task.work.header);
    } while (!target_is_met(&share.hit.hash, &share.task.work.target) ||
             !target_bits_are_met(&share.hit.hash, header.bits));
    const char *answer = rig_send(rig, &share);
    world_advance(scene->world, SECOND);
    assert_int_equal(coin_daemon_tip(scene->daemon).time, header.time);
    return answer;
}

WORLD_TEST(fast_share_ten_minutes_ahead_is_refused_and_its_block_submitted)
{
    struct scene scene = begin_fast(world);
    assert_true(shoal_upgrade(scene.node));
    assert_contains(send_block_ahead(&scene, scene.rig, 650),
                    rig_protocol_of_run() == RIG_V1 ? "ntime out of range" : "invalid-share");
    mine(&scene, 11);
    for (enum rig_protocol protocol = RIG_V1; protocol <= RIG_V2_EXTENDED; protocol++) {
        struct rig *rig =
            rig_start_with(scene.node, "ben", protocol, protocol == RIG_V1 ? "solo" : nullptr);
        assert_string_equal(send_block_ahead(&scene, rig, 590), "accepted");
        assert_contains(send_block_ahead(&scene, rig, 650),
                        protocol == RIG_V1 ? "ntime" : "invalid-share");
        mine(&scene, 11);
    }
}

WORLD_TEST(job_keeps_the_least_time_while_the_median_is_far_ahead)
{
    struct scene scene = prepare(world, T - 1500);
    scene_start(&scene);
    assert_string_equal(send_block_ahead(&scene, scene.rig, 3000), "accepted");
    assert_int_equal(coin_daemon_last_slow(scene.daemon), 1);
    world_advance(world, 10 * SECOND);
    struct rig *rig = rig_start(scene.node, "ben");
    assert_int_equal(rig_job(rig)->time, coin_daemon_tip(scene.daemon).time + 1);
    find_block(world, scene.daemon, rig);
}

WORLD_TEST(daemon_is_behind_from_two_levels_on)
{
    struct scene scene = begin_fast(world);
    struct coin_daemon *own = coin_daemon_new(world, "own", COIN_DAEMON_CASH);
    struct shoal *site = scene_add_node(&scene, "site");
    coin_daemon_connect(own, scene.daemon);
    shoal_configure(site, "daemon = %s", coin_daemon_url(own));
    shoal_seed(site, scene.node);
    loans_start(&scene, site, "ben");
    coin_daemon_isolate(own, true);
    mine(&scene, 8);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 11 * MINUTE);
    assert_true(has_reason(site, "daemon"));
    mine(&scene, 12);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 11 * MINUTE);
    assert_true(has_reason(site, "daemon_behind"));
}

static bool is_reminded(struct shoal *node)
{
    return json_text_equals(
        json_get(json_first(json_get(shoal_ask(node, "status"), "alerts")), "code"),
        "update_reminder");
}

WORLD_TEST(owner_is_reminded_once_30_days_before_the_upgrade_and_no_check_fails)
{
    struct scene scene = prepare(world, T - 30 * 86400 - 120);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    scene_start(&scene);
    world_advance(world, MINUTE);
    assert_false(is_reminded(scene.node));
    world_until(world, inbox_count(hook, REMINDER) == 1, 2 * MINUTE);
    assert_true(is_reminded(scene.node));
    assert_false(has_problem(scene.node, "update_reminder"));
    assert_string_not_equal(text_at(shoal_ask(scene.node, "status"), "verdict.code"),
                            "update_reminder");
    assert_contains(shoal_run(scene.node, "status --check --strict"), "2027-05-15");
}

WORLD_TEST(node_without_a_daemon_is_reminded_until_the_upgrade)
{
    struct scene scene = prepare(world, T - 200);
    scene_start(&scene);
    struct shoal *borrower = loans_add_borrower(&scene, "borrower", scene.node);
    loans_start(&scene, borrower, "ben");
    assert_true(is_reminded(borrower));
    world_advance(world, 200 * SECOND);
    assert_false(is_reminded(borrower));
}

// It comes about an hour before the rules change, and must not read as if the node were updated.
WORLD_TEST(end_of_the_reminder_repeats_its_advice)
{
    struct scene scene = prepare(world, T - 600);
    struct inbox *hook = inbox_new(world, "hook");
    const struct lasting lasting = {.node = scene.node, .hook = hook, .span_ms = 3 * MINUTE};
    shoal_configure(scene.node, "notify = http://hook/");
    scene_start(&scene);
    lasting_keep("update_reminder", &lasting);
    lasting_end("update_reminder", &lasting);
    assert_int_equal(inbox_count(hook, REMINDER), 2);
    assert_int_equal(inbox_count(hook, "for a newer shoal"), 2);
}

WORLD_TEST(daemon_with_a_later_time_causes_a_warning_before_and_after_that_of_the_pool)
{
    struct scene scene = prepare(world, T - 200);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    coin_daemon_set_activation(scene.daemon, 0);
    coin_daemon_mine(scene.daemon, 1);
    scene_start(&scene);
    assert_false(has_problem(scene.node, "coin_upgrade"));
    coin_daemon_set_activation(scene.daemon, T + 86400);
    world_until(world, inbox_count(hook, "\"code\":\"coin_upgrade\"") == 1, 2 * MINUTE);
    assert_contains(shoal_run(scene.node, "status --check"), "2027-05-16 12:00:00");
    assert_true(has_reason(scene.node, "daemon"));

    world_advance(world, 200 * SECOND);
    mine(&scene, 3);
    world_advance(world, 10 * SECOND);
    assert_contains(shoal_run(scene.node, "status --check"), "every 600 s");
    coin_daemon_set_activation(scene.daemon, T);
    world_until(world, inbox_count(hook, "upgrade has ended") == 1, 3 * MINUTE);
}

WORLD_TEST(warning_about_a_spare_daemon_lasts_while_that_is_down)
{
    struct scene scene = prepare(world, T - 40 * 86400);
    struct coin_daemon *spare = coin_daemon_new(world, "spare", COIN_DAEMON_CASH);
    const struct lasting lasting = {
        .node = scene.node, .hook = inbox_new(world, "hook"), .span_ms = 3 * MINUTE};
    coin_daemon_set_activation(spare, T + 86400);
    coin_daemon_connect(spare, scene.daemon);
    coin_daemon_mine(scene.daemon, 1);
    shoal_configure(scene.node, "notify = http://hook/\ndaemon = %s\ndaemon = %s",
                    coin_daemon_url(scene.daemon), coin_daemon_url(spare));
    scene_start(&scene);
    world_advance(world, 2 * MINUTE);
    coin_daemon_stop(spare);
    lasting_keep("coin_upgrade", &lasting);
    shoal_configure(scene.node, "daemon = %s", coin_daemon_url(scene.daemon));
    shoal_reload(scene.node);
    lasting_end("coin_upgrade", &lasting);
}

WORLD_TEST(loan_does_not_solve_the_disagreement_of_a_daemon_that_is_down)
{
    struct scene scene = begin_fast(world);
    struct coin_daemon *old = coin_daemon_new(world, "old", COIN_DAEMON_CASH);
    struct shoal *home = loans_add_borrower(&scene, "home", scene.node);
    const struct lasting lasting = {
        .node = home, .hook = inbox_new(world, "hook"), .span_ms = 3 * MINUTE};
    postpone(old);
    shoal_configure(home, "notify = http://hook/\ndaemon = %s", coin_daemon_url(old));
    shoal_start(home);
    world_advance(world, 2 * MINUTE);
    coin_daemon_stop(old);
    lasting_keep("daemon_disagrees", &lasting);
    shoal_configure(home, "daemon =");
    shoal_reload(home);
    lasting_end("daemon_disagrees", &lasting);
    lasting_keep("daemon", &lasting);
}

// Starts a borrower that finds this daemon on its machine, "home".
static struct lasting begin_beside(const struct scene *scene, struct coin_daemon *local)
{
    struct inbox *hook = inbox_new(scene->world, "hook");
    struct shoal *home = loans_add_borrower(scene, "home", scene->node);
    coin_daemon_use_usual_port(local);
    shoal_configure(home, "notify = http://hook/");
    shoal_start(home);
    world_advance(scene->world, 2 * MINUTE);
    return (struct lasting){.node = home, .hook = hook, .span_ms = 3 * MINUTE};
}

WORLD_TEST(warning_about_a_daemon_without_a_url_lasts_while_that_is_down)
{
    struct scene scene = prepare(world, T - 40 * 86400);
    struct coin_daemon *local = coin_daemon_new(world, "home", COIN_DAEMON_CASH);
    coin_daemon_set_activation(local, T + 86400);
    coin_daemon_connect(local, scene.daemon);
    coin_daemon_mine(scene.daemon, 1);
    scene_start(&scene);
    const struct lasting lasting = begin_beside(&scene, local);
    coin_daemon_stop(local);
    lasting_keep("coin_upgrade", &lasting);
    coin_daemon_set_activation(local, T);
    coin_daemon_start(local);
    lasting_end("coin_upgrade", &lasting);
}

WORLD_TEST(disagreement_of_a_daemon_without_a_url_lasts_while_that_is_down)
{
    struct scene scene = begin_fast(world);
    struct coin_daemon *old = coin_daemon_new(world, "home", COIN_DAEMON_CASH);
    postpone(old);
    const struct lasting lasting = begin_beside(&scene, old);
    coin_daemon_stop(old);
    lasting_keep("daemon_disagrees", &lasting);
    shoal_configure(lasting.node, "daemon-user = ana\ndaemon-password = guess");
    shoal_reload(lasting.node);
    world_advance(world, 3 * MINUTE);
    lasting_keep("daemon_disagrees", &lasting);
    shoal_configure(lasting.node, "daemon = %s", coin_daemon_url(scene.daemon));
    shoal_reload(lasting.node);
    lasting_end("daemon_disagrees", &lasting);
}

WORLD_TEST(postponed_upgrade_gives_solo_blocks_until_the_daemon_is_updated)
{
    struct scene scene = prepare(world, T + 3600);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    coin_daemon_set_activation(scene.daemon, 0);
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_until(world, shoal_logged(scene.node, VALID) > 0, MINUTE);
    uint64_t interruptions = rig_interruptions(scene.rig);
    coin_daemon_set_bits(scene.daemon, OTHER_BITS);
    world_until(world, inbox_count(hook, DISAGREE) == 1, 3 * MINUTE);
    assert_int_equal(rig_interruptions(scene.rig), interruptions + 1);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "banner.code"),
                        "daemon_disagrees");
    assert_int_equal(shoal_try(scene.node, "status --check").status, 1);
    assert_int_equal(client_get(client_new(scene.node, "browser"), "/healthz").status, 503);
    assert_int_equal(client_get(client_new(scene.node, "browser"), "/readyz").status, 200);
    assert_int_equal(find_block(world, scene.daemon, scene.rig), SLOW_SUBSIDY);
    assert_contains(text_at(shoal_ask(scene.node, "status"), "job.explanation"), "release agree");

    // From here on, the pool refuses the daemon's headers.
    mine(&scene, 20);
    assert_true(shoal_upgrade(scene.node));
    find_block(world, scene.daemon, scene.rig);
    shoal_stop(scene.node);
    size_t checks = shoal_logged(scene.node, VALID);
    scene_start(&scene);
    world_until(world, shoal_logged(scene.node, VALID) > checks, MINUTE);
    assert_int_equal(find_block(world, scene.daemon, scene.rig), SLOW_SUBSIDY);
    const char *id = coin_daemon_tip(scene.daemon).id;
    mine(&scene, 7);
    world_advance(world, 3 * MINUTE);
    assert_contains(shoal_run(scene.node, "payouts --csv %s", rig_address(scene.rig)), id);
    assert_false(loans_reports_loss(scene.node));
    assert_int_equal(inbox_count(hook, "daemon_disagrees"), 1);
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "tip.height"), 1);

    coin_daemon_set_activation(scene.daemon, T);
    mine(&scene, 3);
    world_until(world, inbox_count(hook, "no longer uses a full node") == 1, 3 * MINUTE);
    assert_true(loans_find_block(&scene, scene.rig));
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "tip.height"), 2);
}

WORLD_TEST(early_daemon_gives_the_fall_back_pool_or_solo_jobs_and_no_loan)
{
    struct scene scene = prepare(world, T - 86400);
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct coin_daemon *early = coin_daemon_new(world, "early", COIN_DAEMON_CASH);
    coin_daemon_set_activation(early, T - 86400 + 60);
    coin_daemon_connect(early, scene.daemon);
    mine(&scene, 1);
    scene_start(&scene);
    struct shoal *site = loans_add_borrower(&scene, "site", scene.node);
    shoal_configure(site,
                    "daemon = %s\nupstream-url = other:3333\nlog-level = debug\nupstream-user = "
                    "{address}.{worker}",
                    coin_daemon_url(early));
    struct rig *rig = loans_start(&scene, site, "ben");
    coin_daemon_activate(early);
    world_until(world, rig_works_on(rig, foreign_pool_tip(other)), 2 * MINUTE);
    assert_int_equal(shoal_logged(site, PROVISIONAL), 0);
    assert_contains(shoal_run(site, "status --check"), DISAGREE);

    foreign_pool_stop(other);
    world_until(world, rig_works_on(rig, coin_daemon_tip(early).id), MINUTE);
    for (int i = 0; i < 3; i++)
        assert_int_equal(find_block(world, early, rig), FAST_SUBSIDY);
    coin_daemon_stop(early);
    world_advance(world, 2 * MINUTE);
    assert_true(has_reason(site, "no_daemon"));
}

static const char *payment_state(const struct scene *scene)
{
    world_advance(scene->world, MINUTE);
    struct client *browser = client_new(scene->node, "browser");
    return text_at(client_read(browser, "addresses/%s/payments", rig_address(scene->rig)),
                   "payments.0.place");
}

WORLD_TEST(payment_matures_after_100_blocks_if_the_upgrade_is_postponed)
{
    struct scene scene = prepare(world, T + 3600);
    postpone(scene.daemon);
    scene_start(&scene);
    find_block(world, scene.daemon, scene.rig);
    mine(&scene, 98);
    assert_string_equal(payment_state(&scene), "in_chain");
    mine(&scene, 1);
    assert_string_equal(payment_state(&scene), "mature");
}

WORLD_TEST(payment_needs_more_than_100_blocks_if_the_upgrade_comes_early)
{
    struct scene scene = prepare(world, T - 86400);
    coin_daemon_set_activation(scene.daemon, T - 86400);
    coin_daemon_activate(scene.daemon);
    scene_start(&scene);
    assert_int_equal(find_block(world, scene.daemon, scene.rig), FAST_SUBSIDY);
    mine(&scene, 110);
    assert_string_equal(payment_state(&scene), "in_chain");
}

// At this height, a slow chain would pay less than the fast one.
WORLD_TEST(payment_needs_more_than_100_blocks_if_a_fast_daemon_has_other_bits)
{
    struct scene scene = prepare(world, T + 3600);
    coin_daemon_mine(scene.daemon, 600);
    coin_daemon_set_bits(scene.daemon, OTHER_BITS);
    scene_start(&scene);
    assert_int_equal(find_block(world, scene.daemon, scene.rig), FAST_SUBSIDY);
    mine(&scene, 110);
    assert_string_equal(payment_state(&scene), "in_chain");
}

WORLD_TEST(daemon_with_the_rules_of_the_pool_replaces_one_without)
{
    struct scene scene = prepare(world, T + 3600);
    struct coin_daemon *old = coin_daemon_new(world, "old", COIN_DAEMON_CASH);
    postpone(old);
    coin_daemon_connect(old, scene.daemon);
    shoal_configure(scene.node, "daemon = %s\ndaemon = %s", coin_daemon_url(old),
                    coin_daemon_url(scene.daemon));
    scene_start(&scene);
    world_advance(world, SECOND);
    assert_true(has_reason(scene.node, "daemon"));
    assert_contains(shoal_run(scene.node, "status --check"), "has other rules for block 2");
    assert_int_equal(find_block(world, scene.daemon, scene.rig), FAST_SUBSIDY);
    coin_daemon_set_activation(old, T);
    world_advance(world, 20 * SECOND);
    assert_false(has_problem(scene.node, "coin_upgrade"));
}

WORLD_TEST(node_that_starts_unsynced_after_a_postponement_mines_solo)
{
    struct scene scene = prepare(world, T + 3600);
    postpone(scene.daemon);
    coin_daemon_mine(scene.daemon, 30);
    struct shoal *late = scene_add_node(&scene, "late");
    scene_start(&scene);
    shoal_seed(late, scene.node);
    shoal_stop(scene.node);
    shoal_start(late);
    world_until(world, has_reason(late, "daemon_disagrees"), 10 * SECOND);
    assert_int_equal(find_block(world, scene.daemon, rig_start(late, "ben")), SLOW_SUBSIDY);
    assert_int_equal(shoal_logged(scene.node, OTHER_CHAIN) + shoal_logged(late, OTHER_CHAIN), 0);
}

WORLD_TEST(other_bits_before_the_upgrade_are_logged_as_another_chain)
{
    struct scene scene = prepare(world, T - 86400);
    postpone(scene.daemon);
    coin_daemon_mine(scene.daemon, 3);
    shoal_start(scene.node);
    world_until(world, shoal_logged(scene.node, OTHER_CHAIN) == 1, 10 * SECOND);
}

WORLD_TEST(node_without_a_daemon_stops_and_says_why_if_the_upgrade_is_postponed)
{
    struct scene scene = prepare(world, T + 3600);
    scene_start(&scene);
    struct shoal *borrower = loans_add_borrower(&scene, "borrower", scene.node);
    const struct lasting lasting = {
        .node = borrower, .hook = inbox_new(world, "hook"), .span_ms = 3 * MINUTE};
    shoal_configure(borrower, "notify = http://hook/");
    loans_start(&scene, borrower, "ben");
    postpone(scene.daemon);
    world_advance(world, 4 * MINUTE);
    assert_true(has_reason(scene.node, "daemon_disagrees"));
    assert_true(has_reason(borrower, "no_lender"));
    assert_true(has_problem(borrower, "coin_upgrade"));
    loans_assert_harmless(borrower);
    lasting_keep("coin_upgrade", &lasting);
    coin_daemon_set_activation(scene.daemon, T);
    world_until(world, loans_is_current(&scene, borrower), 2 * MINUTE);
    lasting_end("coin_upgrade", &lasting);
}
