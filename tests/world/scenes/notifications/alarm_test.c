// How the owner learns that a daemon has rejected a found block, or refused a test block.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

// With the usual `notify-away`, other problems are reported after a minute.
static void start_with_hook(struct scene *scene)
{
    shoal_configure(scene->node, "notify = http://hook/");
    scene_start(scene);
    world_advance(scene->world, 6 * SECOND); // the self-check waits after a new block
}

static struct json_value only_message(const struct inbox *inbox, const char *event)
{
    assert_int_equal(inbox_count(inbox, event), 1);
    return value_at(inbox_messages(inbox, event), "0.body");
}

#define PROBLEM "\"event\":\"problem\""
#define SOLVED  "\"event\":\"solved\""

WORLD_TEST(rejected_block_is_a_problem_for_a_day_also_over_a_restart)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    start_with_hook(&scene);
    coin_daemon_break(scene.daemon, FAULT_REJECT, nullptr);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 5 * SECOND);
    struct json_value message = only_message(hook, PROBLEM);
    assert_string_equal(text_at(message, "code"), "block_rejected");
    assert_string_equal(text_at(message, "title"), "devchain rejected block 2101 of this node");
    assert_contains(text_at(message, "text"), "Reason: bad-cb-amount.");
    struct command_output status = shoal_try(scene.node, "status --check");
    assert_int_equal(status.status, 1);
    assert_contains(status.out, "Reason: bad-cb-amount.");
    assert_contains(status.out, "1 block of devchain in pool mining (1 rejected)");

    const struct lasting lasting = {.node = scene.node, .hook = hook, .span_ms = 3 * MINUTE};
    lasting_keep("block_rejected", &lasting);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "banner.code"), "block_rejected");
    assert_int_equal(inbox_count(hook, "block_rejected"), 1);
    assert_int_equal(inbox_count(hook, "\"event\":\"block\""), 0);

    shoal_stop(scene.node);
    world_advance(world, 24 * HOUR);
    coin_daemon_mine(scene.daemon, 1);
    shoal_start(scene.node);
    lasting_end("block_rejected", &lasting);
    shoal_run(scene.node, "status --check");
    message = only_message(hook, SOLVED);
    assert_string_equal(text_at(message, "title"),
                        "Solved: A day has passed without a rejected block");
    assert_contains(text_at(message, "text"), "A rejected block pays nothing.");
}

WORLD_TEST(second_rejected_block_of_a_day_has_its_own_message)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    start_with_hook(&scene);
    coin_daemon_break(scene.daemon, FAULT_REJECT, nullptr);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(inbox_count(hook, "block_rejected"), 1);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 5 * SECOND);
    assert_int_equal(inbox_count(hook, "It has rejected 2 blocks within a day."), 1);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(inbox_count(hook, "block_rejected"), 2);
}

WORLD_TEST(rejected_solo_blocks_of_both_coins_have_a_message_each)
{
    coin_daemon_set_history(world, 0); // both chains have the same height
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_merged(world);
    start_with_hook(&scene);
    coin_daemon_break(scene.daemon, FAULT_REJECT, nullptr);
    coin_daemon_break(scene.aux_daemon, FAULT_REJECT, nullptr);
    rig_submit(rig_start_with(scene.node, "ben", RIG_ANY, "solo"), SHARE_BLOCK);
    world_advance(world, 5 * SECOND);
    assert_contains(text_at(only_message(hook, "\"aux_block_rejected\""), "title"),
                    "devchain rejected solo block 1");
    assert_contains(text_at(only_message(hook, "\"block_rejected\""), "title"), "solo block 1");
    struct command_output status = shoal_try(scene.node, "status --check");
    assert_int_equal(status.status, 1);
    // Both full nodes have the same name, so the lines of the two coins are equal.
    static const char line[] = "error        devchain rejected solo block 1";
    assert_contains(status.out, line);
    assert_contains(strstr(status.out, line) + 1, line);
    assert_contains(status.out, "1 block by solo miners (1 rejected)");
}

WORLD_TEST(rejected_block_of_a_peer_raises_no_alarm)
{
    struct cluster cluster = cluster_begin(world, 2);
    coin_daemon_break(cluster.scene.daemon, FAULT_REJECT, nullptr);
    rig_submit(cluster.rigs[0], SHARE_BLOCK);
    world_until(world, shoal_logged(cluster.nodes[1], "bad-cb-amount") > 0, 5 * SECOND);
    assert_int_equal(shoal_try(cluster.nodes[0], "status --check").status, 1);
    assert_null(strstr(shoal_run(cluster.nodes[1], "status --check"), "rejected"));
}

// Sends a share, and waits for its check and for a notification.
static void offer(struct world *world, struct rig *rig)
{
    rig_submit(rig, SHARE_PLAIN);
    world_advance(world, 5 * SECOND);
}

WORLD_TEST(status_and_metrics_show_the_self_check_of_each_coin)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_merged(world);
    struct client *client = client_new(scene.node, "visitor");
    coin_daemon_script_proposals(
        scene.aux_daemon, (struct proposal_script){.count = 9, .text = "Invalid mode", .code = -8});
    start_with_hook(&scene);
    assert_true(client_metric(client, "shoal_self_check{state=\"not_yet\"}") == 1);
    offer(world, scene.rig);
    world_advance(world, 2 * MINUTE);
    const char *status = shoal_run(scene.node, "status --check");
    assert_contains(status, "devchain checked a block of this node 2 min ago: valid, 1 payout\n");
    assert_contains(status, "not checked: this devchain has no proposal mode (Invalid mode)");
    assert_true(client_metric(client, "shoal_self_check{state=\"valid\"}") == 1);
    assert_true(client_metric(client, "shoal_self_check_answers_total{answer=\"valid\"}") == 1);
    assert_in_range(client_metric(client, "shoal_self_check_age_seconds"), 120, 130);
    assert_true(client_metric(client, "shoal_aux_self_check{state=\"unsupported\"}") == 1);
    assert_int_equal(inbox_attempts(hook), 0);
}

WORLD_TEST(status_says_why_the_first_check_has_no_result)
{
    struct scene scene = scene_prepare(world);
    coin_daemon_script_proposals(
        scene.daemon, (struct proposal_script){.count = 1, .text = "disk failed", .code = -25});
    start_with_hook(&scene);
    offer(world, scene.rig);
    const char *status = shoal_run(scene.node, "status --check");
    assert_contains(status, "not yet: the last try had no result");
    assert_contains(text_at(shoal_ask(scene.node, "status"), "self_check.reason"), "disk failed");
}

WORLD_TEST(stopped_work_is_one_message_and_only_a_valid_block_solves_it)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    coin_daemon_break(scene.daemon, FAULT_OVERPAY, nullptr);
    start_with_hook(&scene);
    offer(world, scene.rig);
    struct json_value message = only_message(hook, PROBLEM);
    assert_string_equal(text_at(message, "code"), "work_refused");
    assert_contains(text_at(message, "text"), "has stopped. Miners switch to their backup pool");
    assert_contains(text_at(message, "text"), "Reason: bad-cb-amount.");
    assert_contains(shoal_try(scene.node, "status").out, "s ago: refused, bad-cb-amount");
    world_advance(world, 3 * MINUTE);

    shoal_stop(scene.node);
    coin_daemon_script_proposals(scene.daemon, // no verdict for three minutes
                                 (struct proposal_script){.count = 4, .text = "inconclusive"});
    shoal_start(scene.node);
    world_advance(world, 4 * MINUTE);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "self_check.state"), "stopped");
    assert_int_equal(inbox_attempts(hook), 1);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_until(world, inbox_count(hook, SOLVED) > 0, 4 * MINUTE);
    assert_string_equal(text_at(only_message(hook, SOLVED), "title"),
                        "Solved: The full node accepts the blocks of this node again");
}

WORLD_TEST(stopped_work_names_the_fall_back_pool_and_fails_the_check)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = foreign_pool_new(world, "other");
    shoal_configure(scene.node, "upstream-url = %s", foreign_pool_url(other));
    coin_daemon_break(scene.daemon, FAULT_OVERPAY, nullptr);
    start_with_hook(&scene);
    offer(world, scene.rig);
    assert_contains(text_at(only_message(hook, PROBLEM), "text"), "Miners work for ");
    struct json_value banner = value_at(shoal_ask(scene.node, "status"), "banner");
    assert_string_equal(text_at(banner, "level"), "error");
    assert_null(strstr(strstr(text_at(banner, "text"), "Miners work for ") + 1, "Miners"));
    assert_int_equal(shoal_try(scene.node, "status --check").status, 1);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(inbox_count(hook, PROBLEM), 1);
}

WORLD_TEST(stopped_auxiliary_work_says_what_miners_still_earn)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "aux-required = 0");
    coin_daemon_break(scene.aux_daemon, FAULT_OVERPAY, nullptr);
    start_with_hook(&scene);
    offer(world, scene.rig);
    struct json_value message = only_message(hook, PROBLEM);
    assert_string_equal(text_at(message, "code"), "aux_work_refused");
    assert_contains(text_at(message, "text"), "Miners earn the pool's own coin only.");
    struct command_output status = shoal_try(scene.node, "status --check");
    assert_int_equal(status.status, 1);
    assert_contains(status.out, "not mined: its full node refuses");
}

WORLD_TEST(refusal_of_one_of_two_daemons_names_it_and_blames_no_miner)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    struct coin_daemon *second = coin_daemon_new(world, "second", "devchain");
    shoal_configure(scene.node, "daemon = %s\ndaemon = %s", coin_daemon_url(scene.daemon),
                    coin_daemon_url(second));
    coin_daemon_break(scene.daemon, FAULT_OVERPAY, nullptr);
    start_with_hook(&scene);
    offer(world, scene.rig);
    struct json_value message = only_message(hook, PROBLEM);
    assert_string_equal(text_at(message, "code"), "daemon_refuses");
    assert_contains(text_at(message, "text"), coin_daemon_url(scene.daemon));
    assert_null(strstr(shoal_run(scene.node, "status --check"), "of a miner"));
}

WORLD_TEST(faulty_miner_is_named_once_however_often_it_returns)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    const struct proposal_script refusal = {.count = 1, .text = "time-too-old"};
    start_with_hook(&scene);
    coin_daemon_script_proposals(scene.daemon, refusal);
    offer(world, rig_start(scene.node, "ben.broken"));
    struct json_value message = only_message(hook, PROBLEM);
    assert_string_equal(text_at(message, "code"), "share_refused");
    assert_contains(text_at(message, "text"), "The worker is \"broken\". Reason: time-too-old.");
    assert_contains(shoal_run(scene.node, "status --check"), "the miner is the likely cause");

    // A valid share ends the problem each time, and the next check is due an hour later.
    for (int i = 0; i < 2; i++) {
        world_advance(world, MINUTE);
        offer(world, rig_start(scene.node, "ana.good"));
        world_advance(world, HOUR);
        coin_daemon_script_proposals(scene.daemon, refusal);
        offer(world, rig_start(scene.node, world_text(world, "ben.other%d", i)));
    }
    assert_true(client_metric(client_new(scene.node, "visitor"),
                              "shoal_self_check_answers_total{answer=\"refused\"}") == 3);
    only_message(hook, PROBLEM);
    only_message(hook, SOLVED);
}
