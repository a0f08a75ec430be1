// The self-check: a coin's daemon judges a block of the node before one is found.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"

#define VALID   "block checked by the coin daemon: valid"
#define REFUSED "coin daemon refused a block of this node"
#define STOPPED "the full node refuses the blocks of this node"
#define UNABLE  "coin daemon cannot check blocks"

#define QUIET_MS (5 * SECOND) // after a new block

static void start(struct scene *scene)
{
    scene_start(scene);
    world_advance(scene->world, QUIET_MS);
}

static struct scene begin(struct world *world)
{
    struct scene scene = scene_prepare(world);
    start(&scene);
    return scene;
}

// A share that is no grain, and the time for its check.
static void offer(struct world *world, struct rig *rig)
{
    rig_submit(rig, SHARE_PLAIN);
    world_advance(world, SECOND);
}

// A share of a solo job, which has no targets of the pool.
static void offer_solo(struct world *world, struct rig *rig)
{
    struct rig_share share = rig_find_difficulty(rig, rig_difficulty(rig));
    assert_string_equal(rig_send(rig, &share), "accepted");
    world_advance(world, SECOND);
}

// Miners must send something now and then, or the node ends their connections.
static void mine_for(struct world *world, struct rig *rig, int64_t ms)
{
    for (int64_t end = world_elapsed(world) + ms; world_elapsed(world) < end;) {
        world_advance(world, 2 * MINUTE);
        offer(world, rig);
    }
}

static void answer_next(struct coin_daemon *daemon, unsigned count, const char *text)
{
    coin_daemon_script_proposals(daemon, (struct proposal_script){.count = count, .text = text});
}

static bool has_work(struct shoal *node)
{
    return !json_is_present(value_at(shoal_ask(node, "status"), "stratum.pause_reason"));
}

static const char *state_of(struct shoal *node)
{
    return text_at(shoal_ask(node, "status"), "self_check.state");
}

// The scene's miner gets jobs with one satoshi too many, and sends a share.
static void overpay(struct scene *scene, struct coin_daemon *daemon)
{
    coin_daemon_break(daemon, FAULT_OVERPAY, nullptr);
    start(scene);
    offer(scene->world, scene->rig);
}

WORLD_TEST(first_share_is_checked_and_then_one_an_hour)
{
    struct scene scene = begin(world);
    world_advance(world, 20 * SECOND);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 0);
    offer(world, scene.rig);
    assert_int_equal(shoal_logged(scene.node, VALID), 1);
    assert_contains(shoal_log(scene.node), "height=2101 payouts=1 solo=false");
    mine_for(world, scene.rig, 56 * MINUTE);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 1);
    mine_for(world, scene.rig, 6 * MINUTE);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 2);
    assert_int_equal(shoal_logged(scene.node, VALID), 2);
}

WORLD_TEST(fresh_job_is_checked_if_no_share_comes_and_the_first_share_still_is)
{
    struct scene scene = scene_prepare_merged(world);
    start(&scene);
    world_until(world, shoal_logged(scene.node, VALID) == 2, 30 * SECOND);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(shoal_logged(scene.node, VALID), 2);
    offer(world, scene.rig);
    assert_int_equal(shoal_logged(scene.node, VALID), 4);
}

WORLD_TEST(node_that_has_never_had_work_checks_nothing)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "seed = %s:%d", host_ip(world_host(world, "absent")),
                    SHOAL_PEER_PORT);
    shoal_configure(scene.node, "first-node = 0\nsite = 1");
    shoal_start(scene.node);
    world_advance(world, 2 * MINUTE);
    assert_false(has_work(scene.node));
    assert_int_equal(coin_daemon_proposals(scene.daemon), 0);
}

WORLD_TEST(stop_returns_without_a_share_after_a_restart_and_after_an_upgrade)
{
    struct scene scene = scene_prepare(world);
    overpay(&scene, scene.daemon);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    world_until(world, strcmp(state_of(scene.node), "stopped") == 0, 40 * SECOND);
    assert_true(shoal_upgrade(scene.node));
    world_until(world, strcmp(state_of(scene.node), "stopped") == 0, 40 * SECOND);
    assert_false(has_work(scene.node));
}

WORLD_TEST(stop_of_dogecoin_returns_without_a_share_after_an_upgrade)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "aux-required = 0");
    overpay(&scene, scene.aux_daemon);
    assert_true(shoal_upgrade(scene.node));
    world_until(world, shoal_logged(scene.node, "no work of the auxiliary chain while") == 2,
                40 * SECOND);
    assert_true(rig_is_connected(scene.rig));
}

WORLD_TEST(daemon_with_a_new_login_is_checked_without_a_share)
{
    struct scene scene = begin(world);
    offer(world, scene.rig);
    shoal_configure(scene.node, "daemon-user = ana\ndaemon-password = new");
    shoal_reload(scene.node);
    world_until(world, shoal_logged(scene.node, VALID) == 2, 40 * SECOND);
}

// A sanitizer sees the faults that this test is for.
WORLD_TEST(reload_upgrade_and_stop_end_a_check_that_is_under_way)
{
    struct scene scene = scene_prepare_merged(world);
    start(&scene);
    coin_daemon_script_proposals(scene.daemon, (struct proposal_script){.is_held = true});
    coin_daemon_script_proposals(scene.aux_daemon, (struct proposal_script){.is_held = true});
    offer(world, scene.rig);
    shoal_configure(scene.node, "daemon-password = new\naux-daemon =");
    shoal_reload(scene.node);
    world_advance(world, 45 * SECOND); // the block of a fresh job is with the daemon
    assert_int_equal(shoal_logged(scene.node, "block check without a result"), 0);
    assert_true(shoal_upgrade(scene.node));
    world_advance(world, 10 * SECOND);
    shoal_hold_tasks(scene.node, true);
    world_advance(world, 25 * SECOND); // the next one waits for its thread
    shoal_stop(scene.node);
}

WORLD_TEST(check_survives_a_system_without_threads_or_http_clients)
{
    struct scene scene = begin(world);
    shoal_exhaust(scene.node, RESOURCE_THREADS);
    offer(world, scene.rig);
    world_advance(world, 5 * SECOND);
    shoal_exhaust(scene.node, RESOURCE_HTTP_CLIENTS);
    assert_int_equal(shoal_logged(scene.node, "block check without a result"), 0);
    world_until(world, shoal_logged(scene.node, "lacks resources") == 1, 2 * SECOND);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 0);
    shoal_exhaust(scene.node, RESOURCE_NONE);
    world_until(world, shoal_logged(scene.node, VALID) == 1, 40 * SECOND);
}

WORLD_TEST(first_shared_payouts_and_first_solo_share_are_checked)
{
    struct scene scene = begin(world);
    offer(world, scene.rig);
    struct rig *second = rig_start(scene.node, "ben");
    rig_submit(second, SHARE_LINK);
    rig_submit(second, SHARE_LINK);
    scene_share_payouts(&scene);
    world_advance(world, QUIET_MS);
    offer(world, scene.rig);
    assert_int_equal(shoal_logged(scene.node, VALID), 2);
    offer_solo(world, rig_start_with(scene.node, "cleo", RIG_ANY, "solo"));
    assert_int_equal(shoal_logged(scene.node, "payouts=1 solo=true"), 1);
    assert_int_equal(shoal_logged(scene.node, "payouts=1 solo=false"), 1);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 3);
}

WORLD_TEST(shares_of_each_protocol_make_valid_blocks_of_both_coins)
{
    struct scene scene = scene_prepare_merged(world);
    start(&scene);
    for (enum rig_protocol protocol = RIG_V1; protocol <= RIG_V2_EXTENDED; protocol++) {
        offer(world, rig_start_with(scene.node, "ben", protocol, nullptr));
        assert_int_equal(shoal_logged(scene.node, VALID), 2 * (protocol - RIG_V1 + 1));
        world_advance(world, HOUR);
    }
    assert_int_equal(coin_daemon_proposals(scene.aux_daemon), 3);
}

WORLD_TEST(solo_share_has_an_auxiliary_block_only_with_an_address_there)
{
    struct scene scene = scene_prepare_merged(world);
    start(&scene);
    struct rig *without = rig_new(
        scene.node,
        &(struct rig_options){.name = "ben", .password = "solo", .has_no_aux_address = true});
    assert_true(rig_connect(without));
    world_until(world, rig_has_job(without), SECOND);
    offer_solo(world, without);
    assert_int_equal(shoal_logged(scene.node, VALID), 1);
    offer_solo(world, rig_start_with(scene.node, "cleo", RIG_ANY, "solo"));
    assert_int_equal(shoal_logged(scene.node, "solo=true"), 2);
    assert_int_equal(shoal_logged(scene.node, REFUSED), 0);
}

WORLD_TEST(check_waits_after_a_new_block)
{
    struct scene scene = begin(world);
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, SECOND);
    offer(world, scene.rig);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 0);
    world_advance(world, QUIET_MS);
    assert_int_equal(shoal_logged(scene.node, VALID), 1);
}

WORLD_TEST(miner_is_answered_and_gets_jobs_while_the_block_is_built)
{
    struct scene scene = begin(world);
    shoal_hold_tasks(scene.node, true);
    offer(world, scene.rig);
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY + 1);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 0);
    shoal_hold_tasks(scene.node, false);
    world_advance(world, 10 * SECOND);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 0); // that block is outdated
    world_advance(world, 25 * SECOND);
    assert_int_equal(shoal_logged(scene.node, VALID), 1);
}

WORLD_TEST(check_gives_way_to_a_found_block)
{
    struct scene scene = begin(world);
    coin_daemon_script_proposals(scene.daemon, (struct proposal_script){.is_held = true});
    offer(world, scene.rig);
    coin_daemon_break(scene.daemon, FAULT_SLOW, "submitblock");
    rig_submit(scene.rig, SHARE_BLOCK);
    answer_next(scene.daemon, 0, nullptr);
    offer(world, scene.rig);
    world_advance(world, 10 * SECOND);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 1); // the one that the node has given up
    assert_int_equal(shoal_logged(scene.node, VALID), 0);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_until(world, shoal_logged(scene.node, VALID) == 1, MINUTE);
}

WORLD_TEST(one_satoshi_too_many_stops_the_work_until_a_check_passes)
{
    struct scene scene = scene_prepare(world);
    overpay(&scene, scene.daemon);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 2); // the share and the fresh job
    assert_int_equal(shoal_logged(scene.node, "reason=bad-cb-amount"), 1);
    assert_int_equal(shoal_logged(scene.node, "update the daemon and shoal"), 1);
    assert_false(rig_is_connected(scene.rig));
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "stratum.pause_reason"), STOPPED);

    coin_daemon_mine(scene.daemon, 3);
    world_advance(world, 5 * MINUTE + 10 * SECOND);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 7);
    assert_int_equal(shoal_logged(scene.node, REFUSED), 1);
    answer_next(scene.daemon, 1, "inconclusive");
    world_advance(world, MINUTE);
    assert_false(has_work(scene.node));

    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_until(world, has_work(scene.node), MINUTE + QUIET_MS);
    assert_string_equal(state_of(scene.node), "valid");
    assert_true(rig_connect(scene.rig));
    world_until(world, rig_has_job(scene.rig), SECOND);
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY + 4);
}

WORLD_TEST(miners_of_refused_work_move_to_the_fall_back_pool)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = foreign_pool_new(world, "other");
    shoal_configure(scene.node, "upstream-url = %s\nupstream-user = {address}.{worker}",
                    foreign_pool_url(other));
    overpay(&scene, scene.daemon);
    world_until(world, rig_works_on(scene.rig, foreign_pool_tip(other)), 5 * SECOND);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_until(world, shoal_logged(scene.node, VALID) == 1, 2 * MINUTE);
    uint64_t before = coin_daemon_proposals(scene.daemon);
    rig_submit(scene.rig, SHARE_FOREIGN); // a share is due, but this one is not the node's
    world_advance(world, MINUTE);
    assert_int_equal(coin_daemon_proposals(scene.daemon), before);
    world_until(world, rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id), 6 * MINUTE);
}

WORLD_TEST(refused_litecoin_block_stops_the_work_of_a_merged_pool)
{
    struct scene scene = scene_prepare_merged(world);
    overpay(&scene, scene.daemon);
    assert_false(has_work(scene.node));
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_until(world, has_work(scene.node), MINUTE + QUIET_MS);
}

WORLD_TEST(refused_dogecoin_block_stops_only_dogecoin)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "aux-required = 0");
    overpay(&scene, scene.aux_daemon);
    assert_int_equal(shoal_logged(scene.node, "reason=bad-cb-amount"), 1);
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY + 1);
    assert_int_equal(shoal_logged(scene.node, "block of the auxiliary chain found"), 0);

    coin_daemon_break(scene.aux_daemon, FAULT_OFF, nullptr);
    world_advance(world, MINUTE + QUIET_MS);
    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    assert_int_equal(coin_daemon_height(scene.aux_daemon), 1);
}

WORLD_TEST(miners_that_require_dogecoin_fail_over_until_its_daemon_is_removed)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "aux-required = 1");
    overpay(&scene, scene.aux_daemon);
    assert_false(rig_is_connected(scene.rig));
    assert_true(has_work(scene.node));
    shoal_configure(scene.node, "aux-daemon =");
    shoal_reload(scene.node);
    world_advance(world, SECOND);
    coin_daemon_break(scene.aux_daemon, FAULT_OFF, nullptr);
    shoal_configure(scene.node, "aux-daemon = %s", coin_daemon_url(scene.aux_daemon));
    shoal_reload(scene.node);
    world_advance(world, SECOND);
    assert_int_equal(coin_daemon_proposals(scene.aux_daemon), 2); // the stop needed no third
    rig_submit(rig_start(scene.node, "ben"), SHARE_AUX_BLOCK);
    assert_int_equal(coin_daemon_height(scene.aux_daemon), 1);
}

WORLD_TEST(refused_share_alone_stops_nothing_and_raises_one_alarm_a_day)
{
    struct scene scene = begin(world);
    struct rig *broken = rig_start(scene.node, "ben.broken");
    answer_next(scene.daemon, 1, "bad-version(0x00000001)");
    offer(world, broken);
    assert_int_equal(shoal_logged(scene.node, REFUSED), 1);
    assert_int_equal(shoal_logged(scene.node, VALID), 1); // the fresh job
    assert_int_equal(shoal_logged(scene.node, "check the firmware of this miner"), 1);
    assert_true(rig_is_connected(broken));

    // The next turn is that of another miner.
    world_advance(world, 10 * SECOND);
    offer(world, broken);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 2);
    offer(world, scene.rig);
    assert_int_equal(shoal_logged(scene.node, VALID), 2);

    for (unsigned alarms = 1; alarms <= 2; alarms++) {
        world_advance(world, 13 * HOUR);
        answer_next(scene.daemon, 1, "time-too-old");
        offer(world, rig_start(scene.node, "cleo"));
        assert_int_equal(shoal_logged(scene.node, REFUSED), alarms);
    }
    assert_int_equal(shoal_logged(scene.node, STOPPED), 0);
}

WORLD_TEST(refusal_of_a_share_ends_with_a_like_share_or_after_an_hour)
{
    struct scene scene = begin(world);
    answer_next(scene.daemon, 1, "bad-cb-length");
    offer_solo(world, rig_start_with(scene.node, "ben", RIG_ANY, "solo"));
    offer(world, scene.rig);
    assert_int_equal(shoal_logged(scene.node, VALID), 2);
    assert_string_equal(state_of(scene.node), "refused");
    world_advance(world, 10 * SECOND);
    offer_solo(world, rig_start_with(scene.node, "cleo", RIG_ANY, "solo"));
    assert_string_equal(state_of(scene.node), "valid");

    world_advance(world, DAY);
    answer_next(scene.daemon, 1, "bad-cb-length");
    offer(world, rig_start(scene.node, "dora"));
    assert_int_equal(shoal_logged(scene.node, REFUSED), 2);
    world_advance(world, HOUR - MINUTE);
    assert_string_equal(state_of(scene.node), "refused");
    world_advance(world, MINUTE);
    assert_string_equal(state_of(scene.node), "valid");
}

WORLD_TEST(share_of_a_miner_that_has_left_is_not_checked)
{
    struct scene scene = scene_prepare_merged(world);
    start(&scene);
    offer(world, scene.rig);
    world_advance(world, HOUR + MINUTE);
    struct rig *rig = rig_start(scene.node, "ben");
    struct client_task task = rig_take(rig, 8);
    struct scan_hits hits;
    shoal_hold_tasks(scene.node, true); // scrypt runs in the background
    rig_hash(rig, &task, &hits);
    assert_true(hits.count > 0);
    world_advance(world, SECOND);
    rig_disconnect(rig);
    world_advance(world, SECOND);
    shoal_hold_tasks(scene.node, false);
    world_advance(world, MINUTE);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 1);
}

WORLD_TEST(check_waits_for_a_template_and_skips_the_empty_block_before_it)
{
    struct scene scene = begin(world);
    offer_solo(world,
               rig_start_with(scene.node, "ben", RIG_ANY, "solo")); // in place of a fresh job
    world_advance(world, 19 * SECOND);
    coin_daemon_break(scene.daemon, FAULT_SLOW, "getblocktemplate");
    world_advance(world, 6 * SECOND); // the node has asked for its next template
    offer(world, scene.rig);
    coin_daemon_mine(scene.daemon, 1);
    world_until(world, rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id), 6 * SECOND);
    offer(world, scene.rig);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_advance(world, 10 * SECOND);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 1);
}

// Dogecoin Core would pass this proposal, and refuse the found block.
WORLD_TEST(node_finds_a_fault_that_a_miner_has_put_into_the_auxpow)
{
    struct scene scene = scene_prepare_merged(world);
    start(&scene);
    struct rig *hostile = rig_start_with(scene.node, "ben", RIG_V2_EXTENDED, nullptr);
    struct rig_share share = rig_find_extranonce(hostile, 0x6d6dbefa);
    assert_string_equal(rig_send(hostile, &share), "accepted");
    world_advance(world, 2 * SECOND);
    assert_int_equal(shoal_logged(scene.node, "the marker fabe6d6d stands twice"), 1);
    assert_int_equal(shoal_logged(scene.node, "chain=devchain-aux"), 2); // and the fresh job
    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    assert_int_equal(coin_daemon_height(scene.aux_daemon), 1);
}

WORLD_TEST(answer_that_is_no_refusal_leads_to_a_later_share)
{
    static const struct proposal_script answers[] = {
        {.count = 1, .text = "duplicate"},
        {.count = 1, .text = "duplicate-invalid"},
        {.count = 1, .text = "inconclusive-not-best-prevblk"},
        {.count = 1, .text = "stale-prevblk"},
        {.count = 1, .text = "bad-prevblk"},
        {.count = 1, .text = "time-too-new"},
        {.count = 1, .text = "Failed to write undo data", .code = -25},
    };
    struct scene scene = begin(world);
    for (size_t i = 0; i < sizeof answers / sizeof answers[0]; i++) {
        coin_daemon_script_proposals(scene.daemon, answers[i]);
        offer(world, rig_start(scene.node, world_text(world, "ben.%zu", i)));
        world_advance(world, 10 * SECOND);
        offer(world, rig_start(scene.node, "cleo"));
        assert_int_equal(coin_daemon_proposals(scene.daemon), 2 * (i + 1));
        assert_int_equal(shoal_logged(scene.node, VALID), i + 1);
        world_advance(world, HOUR);
    }
    assert_int_equal(shoal_logged(scene.node, REFUSED), 0);
}

WORLD_TEST(time_out_is_no_fault_of_the_daemon_and_a_fresh_job_follows)
{
    struct scene scene = begin(world);
    coin_daemon_script_proposals(scene.daemon, (struct proposal_script){.is_held = true});
    offer(world, scene.rig);
    world_advance(world, 3 * MINUTE);
    assert_int_equal(shoal_logged(scene.node, "block check without a result"), 1);
    assert_int_equal(shoal_logged(scene.node, "coin daemon not usable"), 0);
    assert_true(rig_is_connected(scene.rig));
    answer_next(scene.daemon, 0, nullptr);
    world_until(world, shoal_logged(scene.node, VALID) == 1, 9 * MINUTE);
}

WORLD_TEST(time_out_does_not_delay_the_end_of_a_stop)
{
    struct scene scene = scene_prepare(world);
    overpay(&scene, scene.daemon);
    coin_daemon_script_proposals(scene.daemon, (struct proposal_script){.is_held = true});
    world_until(world, shoal_logged(scene.node, "block check without a result") == 1, 3 * MINUTE);
    answer_next(scene.daemon, 0, nullptr);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_until(world, has_work(scene.node), MINUTE + QUIET_MS);
}

WORLD_TEST(daemon_that_needs_35_s_for_each_block_is_checked_once_and_keeps_its_miners)
{
    struct scene scene = begin(world);
    coin_daemon_set_slow(scene.daemon, 35 * SECOND, 35 * SECOND);
    offer(world, scene.rig);
    mine_for(world, scene.rig, 10 * MINUTE);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 1);
    assert_int_equal(shoal_logged(scene.node, VALID), 1);
    assert_int_equal(shoal_logged(scene.node, "no valid work"), 0);
}

WORLD_TEST(check_that_has_blocked_the_daemon_for_too_long_is_not_repeated_soon)
{
    struct scene scene = begin(world);
    coin_daemon_set_slow(scene.daemon, 0, 70 * SECOND);
    offer(world, scene.rig);
    world_advance(world, 9 * MINUTE);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 1);
}

WORLD_TEST(block_that_the_daemon_cannot_decode_is_refused)
{
    struct scene scene = begin(world);
    coin_daemon_script_proposals(
        scene.daemon,
        (struct proposal_script){.count = 2, .text = "Block decode failed \xc2\x9b!", .code = -22});
    offer(world, scene.rig);
    assert_contains(shoal_log(scene.node), "Block decode failed ?!");
    assert_false(has_work(scene.node));
}

WORLD_TEST(daemon_without_the_mode_does_not_check_and_ends_a_stop)
{
    static const struct proposal_script answers[] = {
        {.count = 1, .text = "Invalid mode", .code = -8},
        {.count = 1, .text = "high-hash"},
        {.ignores_mode = true},
    };
    struct scene scene = scene_prepare(world);
    overpay(&scene, scene.daemon);
    for (size_t i = 0; i < sizeof answers / sizeof answers[0]; i++) {
        assert_false(has_work(scene.node));
        coin_daemon_script_proposals(scene.daemon, answers[i]);
        world_until(world, has_work(scene.node), MINUTE + QUIET_MS);
        assert_string_equal(state_of(scene.node), "unsupported");
        answer_next(scene.daemon, 0, nullptr);
        world_advance(world, 11 * MINUTE);
        offer(world, rig_start(scene.node, "ben"));
    }
    assert_int_equal(shoal_logged(scene.node, UNABLE), 1);
}

static struct coin_daemon *add_second_daemon(const struct scene *scene)
{
    struct coin_daemon *second = coin_daemon_new(scene->world, "second", "devchain");
    coin_daemon_connect(scene->daemon, second);
    shoal_configure(scene->node, "daemon = %s\ndaemon = %s", coin_daemon_url(scene->daemon),
                    coin_daemon_url(second));
    return second;
}

WORLD_TEST(second_daemon_takes_over_from_one_that_refuses_its_own_template)
{
    struct scene scene = scene_prepare(world);
    struct coin_daemon *second = add_second_daemon(&scene);
    overpay(&scene, scene.daemon);
    assert_int_equal(coin_daemon_proposals(second), 1);
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(second), HISTORY + 1);

    // The preferred daemon gets new tries, and is checked without a share.
    world_advance(world, 6 * MINUTE);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 3);
    assert_int_equal(shoal_logged(scene.node, REFUSED), 1);
    assert_int_equal(shoal_logged(scene.node, STOPPED), 0);
}

WORLD_TEST(second_daemon_without_the_mode_keeps_the_work_and_the_problem_of_the_first)
{
    struct scene scene = scene_prepare(world);
    struct coin_daemon *second = add_second_daemon(&scene);
    coin_daemon_script_proposals(second, (struct proposal_script){.ignores_mode = true});
    overpay(&scene, scene.daemon);
    assert_int_equal(shoal_logged(scene.node, UNABLE), 1);
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(second), HISTORY + 1);
    assert_string_equal(state_of(scene.node), "refused");
    mine_for(world, scene.rig, 8 * MINUTE); // the preferred daemon gets a new try
    assert_int_equal(shoal_logged(scene.node, STOPPED), 0);
}

WORLD_TEST(second_daemon_that_gives_no_verdict_keeps_the_work)
{
    struct scene scene = scene_prepare(world);
    struct coin_daemon *second = add_second_daemon(&scene);
    answer_next(second, 100, "inconclusive");
    overpay(&scene, scene.daemon);
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(second), HISTORY + 1);
    mine_for(world, scene.rig, 8 * MINUTE);
    assert_int_equal(shoal_logged(scene.node, STOPPED), 0);
}

WORLD_TEST(second_daemon_is_checked_soon_after_a_time_out_of_the_first)
{
    struct scene scene = scene_prepare(world);
    add_second_daemon(&scene);
    start(&scene);
    coin_daemon_script_proposals(scene.daemon, (struct proposal_script){.is_held = true});
    offer(world, scene.rig);
    world_until(world, shoal_logged(scene.node, "block check without a result") == 1, 2 * MINUTE);
    coin_daemon_stop(scene.daemon);
    world_until(world, shoal_logged(scene.node, VALID) == 1, MINUTE);
}

WORLD_TEST(work_stops_if_both_daemons_refuse_and_returns_with_either)
{
    struct scene scene = scene_prepare(world);
    struct coin_daemon *second = add_second_daemon(&scene);
    coin_daemon_break(second, FAULT_OVERPAY, nullptr);
    overpay(&scene, scene.daemon);
    assert_false(has_work(scene.node));
    world_advance(world, 4 * MINUTE + 30 * SECOND);
    assert_int_equal(coin_daemon_proposals(scene.daemon) + coin_daemon_proposals(second), 7);
    coin_daemon_break(second, FAULT_OFF, nullptr);
    world_until(world, has_work(scene.node), 3 * MINUTE);
}

WORLD_TEST(share_goes_only_to_the_daemon_of_its_template)
{
    struct scene scene = scene_prepare(world);
    struct coin_daemon *second = add_second_daemon(&scene);
    start(&scene);
    struct rig_share share = rig_find(scene.rig, SHARE_PLAIN);
    coin_daemon_stop(scene.daemon);
    world_advance(world, 10 * SECOND);
    assert_string_equal(rig_send(scene.rig, &share), "accepted");
    world_advance(world, 10 * SECOND);
    assert_int_equal(coin_daemon_proposals(second), 0);
    world_advance(world, 30 * SECOND); // a fresh job is checked, and the miner gets a new job
    offer(world, scene.rig);
    assert_int_equal(coin_daemon_proposals(second), 2);
    assert_int_equal(shoal_logged(scene.node, VALID), 2);
}

WORLD_TEST(newly_configured_daemon_is_checked_at_once)
{
    struct scene scene = scene_prepare(world);
    overpay(&scene, scene.daemon);
    struct coin_daemon *other = coin_daemon_new(world, "other", "devchain");
    shoal_configure(scene.node, "daemon = %s", coin_daemon_url(other));
    shoal_reload(scene.node);
    world_until(world, has_work(scene.node), 5 * SECOND);
}

WORLD_TEST(second_refused_share_of_an_open_refusal_is_logged_if_its_reason_is_new)
{
    struct scene scene = begin(world);
    answer_next(scene.daemon, 1, "bad-cb-length");
    offer(world, scene.rig);
    world_advance(world, 10 * SECOND);
    answer_next(scene.daemon, 1, "time-too-old");
    offer(world, rig_start(scene.node, "ben"));
    assert_int_equal(shoal_logged(scene.node, REFUSED), 2);
}

WORLD_TEST(daemon_that_arrives_during_a_stop_gets_one_check_a_minute_too)
{
    struct scene scene = scene_prepare(world);
    struct coin_daemon *second = add_second_daemon(&scene);
    coin_daemon_stop(second);
    overpay(&scene, scene.daemon);
    coin_daemon_start(second);
    coin_daemon_break(second, FAULT_OVERPAY, nullptr);
    uint64_t before = coin_daemon_proposals(scene.daemon);
    world_advance(world, 3 * MINUTE + 30 * SECOND);
    assert_true(coin_daemon_proposals(second) > 0);
    assert_int_equal(coin_daemon_proposals(scene.daemon) + coin_daemon_proposals(second),
                     before + 3);
}

WORLD_TEST(share_of_the_pool_has_an_auxiliary_block_also_without_an_address_there)
{
    struct scene scene = scene_prepare_merged(world);
    start(&scene);
    struct rig *rig =
        rig_new(scene.node, &(struct rig_options){.name = "ben", .has_no_aux_address = true});
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), SECOND);
    offer(world, rig);
    assert_int_equal(shoal_logged(scene.node, VALID), 2);
}

WORLD_TEST(fresh_job_without_a_verdict_is_checked_again_after_ten_seconds)
{
    struct scene scene = begin(world);
    answer_next(scene.daemon, 1, "inconclusive");
    world_until(world, shoal_logged(scene.node, "block check without a result") == 1, MINUTE);
    world_advance(world, 8 * SECOND);
    assert_int_equal(coin_daemon_proposals(scene.daemon), 1);
    world_until(world, shoal_logged(scene.node, VALID) == 1, 4 * SECOND);
}
