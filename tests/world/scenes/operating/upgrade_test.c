// A new process takes over from a running node, or fails to.
#include <string.h>
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

static const char *problem_of(struct shoal *node)
{
    return text_at(shoal_ask(node, "status"), "upgrade.problem");
}

static bool is_loading(struct shoal *node)
{
    return strcmp(text_at(shoal_ask(node, "status"), "upgrade.state"), "loading") == 0;
}

// The new process then needs a second to load.
static void begin_upgrade(struct shoal *node)
{
    shoal_ask(node, "upgrade");
    world_advance(shoal_world(node), 100);
    assert_true(is_loading(node));
}

static void assert_takes_over(struct shoal *node)
{
    world_until(shoal_world(node), !is_loading(node), MINUTE);
    assert_string_equal(text_at(shoal_ask(node, "status"), "upgrade.state"), "done");
}

// The miner is still served, and the store commits again.
static void assert_continues(struct scene *scene)
{
    assert_true(rig_is_connected(scene->rig));
    const char *link = rig_submit(scene->rig, SHARE_LINK);
    shoal_kill(scene->node);
    shoal_start(scene->node);
    assert_true(node_credits(scene->node, link));
}

WORLD_TEST(miners_keep_their_connections_jobs_and_counts_over_two_upgrades)
{
    struct rig *rigs[210]; // more than one message can pass on
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-connections-per-address = 1000");
    scene_start(&scene);
    for (size_t i = 0; i < 210; i++)
        rigs[i] = rig_start(scene.node, world_text(world, "ben.%zu", i));
    int64_t started_at = integer_at(shoal_ask(scene.node, "status"), "started_at");
    for (int64_t round = 1; round <= 2; round++) {
        const struct rig_share early = rig_find(rigs[0], SHARE_GRAIN);
        const struct rig_share sent = rig_find(rigs[209], SHARE_GRAIN);
        assert_string_equal(rig_send(rigs[209], &sent), "accepted");
        assert_true(shoal_upgrade(scene.node));
        assert_string_equal(rig_send(rigs[0], &early), "accepted");
        assert_contains(rig_send(rigs[209], &sent), "22 ");
        struct json_value status = shoal_ask(scene.node, "status");
        assert_int_equal(integer_at(status, "started_at"), started_at);
        assert_int_equal(integer_at(status, "stratum.sessions_authorized"), 211);
        assert_int_equal(integer_at(status, "stratum.shares.accepted"), 2 * round);
        assert_int_equal(integer_at(status, "stratum.workers_away"), 0);
    }
    for (size_t i = 0; i < 210; i++)
        assert_true(rig_is_connected(rigs[i]));
    assert_int_equal(shoal_logged(scene.node, "miner connected"), 211);
    assert_continues(&scene);
}

WORLD_TEST(job_of_the_old_process_finds_a_block_and_the_new_one_follows_the_daemon)
{
    struct scene scene = scene_begin(world);
    const struct rig_share block = rig_find(scene.rig, SHARE_BLOCK);
    assert_true(shoal_upgrade(scene.node));
    assert_string_equal(rig_send(scene.rig, &block), "accepted");
    assert_string_equal(coin_daemon_tip(scene.daemon).id, block.block_id);
    coin_daemon_mine(scene.daemon, 1);
    world_until(world, rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id), 10 * SECOND);
}

// The old process holds these in memory, and must commit them before it hands over.
WORLD_TEST(shares_that_arrive_while_the_new_process_loads_are_kept)
{
    struct scene scene = scene_begin(world);
    begin_upgrade(scene.node);
    const char *link = rig_submit(scene.rig, SHARE_LINK);
    const char *grain = rig_submit(scene.rig, SHARE_GRAIN);
    assert_true(is_loading(scene.node));
    assert_takes_over(scene.node);
    assert_true(node_credits(scene.node, link));
    assert_true(node_holds(scene.node, grain));
    assert_int_equal(integer_at(shoal_ask(scene.node, "workers"), "workers.0.shares.accepted"), 2);
}

static void release_tasks(void *node, struct now)
{
    shoal_hold_tasks(node, false);
}

// The caller frees the timer.
static struct net_timer *hold_tasks_for(struct shoal *node, int64_t ms)
{
    struct net_loop *loop = host_loop(shoal_host(node));
    struct net_timer *timer = net_timer_new(loop, release_tasks, node);
    shoal_hold_tasks(node, true);
    net_timer_start(timer, mono_after(net_loop_now(loop).mono, ms));
    return timer;
}

WORLD_TEST(switch_waits_for_the_hash_of_a_share_that_has_arrived)
{
    struct scene scene = scene_prepare_merged(world); // scrypt is computed beside the loop
    scene_start(&scene);
    const struct rig_share share = rig_find(scene.rig, SHARE_LINK);
    begin_upgrade(scene.node);
    struct net_timer *timer = hold_tasks_for(scene.node, 8 * SECOND); // a busy machine
    assert_string_equal(rig_send(scene.rig, &share), "accepted");
    net_timer_free(timer);
    assert_takes_over(scene.node);
    assert_true(node_credits(scene.node, share.id));
}

WORLD_TEST(switch_waits_for_an_action_that_is_being_saved)
{
    struct scene scene = scene_begin(world);
    begin_upgrade(scene.node);
    struct net_timer *timer = hold_tasks_for(scene.node, 5 * SECOND);
    shoal_run(scene.node, "drain");
    net_timer_free(timer);
    assert_takes_over(scene.node);
    assert_true(truth_at(shoal_ask(scene.node, "status"), "stratum.is_drained"));
}

WORLD_TEST(drained_node_stays_drained)
{
    struct scene scene = scene_begin(world);
    shoal_run(scene.node, "drain");
    assert_true(shoal_upgrade(scene.node));
    world_advance(world, MINUTE);
    assert_true(truth_at(shoal_ask(scene.node, "status"), "stratum.is_drained"));
    assert_false(rig_connect(scene.rig));
    shoal_run(scene.node, "undrain");
    assert_true(rig_connect(scene.rig));
}

WORLD_TEST(node_with_peers_serves_its_miners_while_they_connect_again)
{
    struct cluster cluster = cluster_begin(world, 2);
    world_cut(world, shoal_host(cluster.nodes[0]), shoal_host(cluster.nodes[1]));
    assert_true(shoal_upgrade(cluster.nodes[1]));
    coin_daemon_mine(cluster.scene.daemon, 1);
    world_advance(world, 10 * SECOND);
    assert_true(rig_works_on(cluster.rigs[1], coin_daemon_tip(cluster.scene.daemon).id));
    const char *link = rig_submit(cluster.rigs[1], SHARE_LINK);
    world_heal(world);
    cluster_await_agreement(&cluster, MINUTE);
    assert_true(node_credits(cluster.nodes[0], link));
}

WORLD_TEST(token_and_dashboard_work_in_the_new_process)
{
    struct scene scene = scene_begin(world);
    struct client *admin = client_with_role(scene.node, "admin");
    assert_true(shoal_upgrade(scene.node));
    assert_string_equal(text_at(client_read(admin, "status"), "upgrade.before"), SHOAL_VERSION);
    assert_int_equal(client_post(admin, "drain", nullptr).status, 200);
}

WORLD_TEST(new_process_that_refuses_its_configuration_changes_nothing)
{
    struct scene scene = scene_begin(world);
    shoal_configure(scene.node, "stratum-difficulty = none");
    assert_false(shoal_upgrade(scene.node));
    shoal_configure(scene.node, "stratum-difficulty =");
    assert_continues(&scene);
}

// The port for peers is opened after the miners have been passed on.
WORLD_TEST(new_process_that_fails_during_the_switch_changes_nothing)
{
    struct scene scene = scene_begin(world);
    shoal_configure(scene.node, "peer-listen = 192.0.2.1:8400");
    assert_false(shoal_upgrade(scene.node));
    assert_contains(problem_of(scene.node), "192.0.2.1");
    shoal_configure(scene.node, "peer-listen = 0.0.0.0:8400");
    assert_continues(&scene);
}

static void assert_fails(struct scene *scene, enum successor_fault fault, const char *reason)
{
    shoal_break_successor(fault);
    shoal_ask(scene->node, "upgrade");
    world_advance(shoal_world(scene->node),
                  fault == SUCCESSOR_NEVER_LOADS ? 31 * MINUTE : 2 * SECOND);
    assert_string_equal(text_at(shoal_ask(scene->node, "status"), "upgrade.state"), "failed");
    assert_contains(problem_of(scene->node), reason);
    assert_int_equal(shoal_logged(scene->node, "took over"), 0);
    assert_int_equal(shoal_logged(scene->node, "a warning"), 0);
}

WORLD_TEST(old_process_continues_after_a_failure_at_any_step)
{
    struct scene scene = scene_begin(world);
    assert_fails(&scene, SUCCESSOR_CANNOT_START, "cannot be started");
    assert_fails(&scene, SUCCESSOR_EXITS, "no library");
    assert_fails(&scene, SUCCESSOR_EXITS_SILENTLY, "ended without a message");
    assert_fails(&scene, SUCCESSOR_FAILS_TO_LOAD, "no store");
    assert_fails(&scene, SUCCESSOR_STATE_CANNOT_BE_SAVED, "did not become ready");
    assert_fails(&scene, SUCCESSOR_GETS_NO_STATE, "did not become ready");
    assert_contains(problem_of(scene.node), "memory"); // an OOM kill looks the same
    assert_fails(&scene, SUCCESSOR_GETS_UNREADABLE_STATE, "did not become ready");
    assert_fails(&scene, SUCCESSOR_SOCKETS_CANNOT_BE_SENT, "did not become ready");
    assert_fails(&scene, SUCCESSOR_GETS_UNKNOWN_SOCKETS, "open files");
    assert_fails(&scene, SUCCESSOR_GETS_NO_SOCKETS, "open files");
    assert_fails(&scene, SUCCESSOR_CANNOT_REREAD, "try again");
    assert_fails(&scene, SUCCESSOR_CANNOT_LOAD_NEWER, "try again");
    assert_fails(&scene, SUCCESSOR_ENDS_BEFORE_GO, "ended without a message");
    assert_contains(problem_of(scene.node), "memory");
    assert_continues(&scene);
}

WORLD_TEST(new_process_refuses_a_state_that_does_not_fit)
{
    struct scene scene = scene_begin(world);
    assert_fails(&scene, SUCCESSOR_GETS_OTHER_TIP, "share-chain changed");
    assert_fails(&scene, SUCCESSOR_GETS_OTHER_ROOT, "share-chain changed");
    assert_fails(&scene, SUCCESSOR_GETS_NO_ENGINE, "not usable");
    assert_continues(&scene);
}

WORLD_TEST(job_that_cannot_be_restored_is_replaced)
{
    struct scene scene = scene_begin(world);
    for (int i = 0; i < 2; i++) {
        const struct rig_share early = rig_find(scene.rig, SHARE_GRAIN);
        shoal_break_successor(i == 0 ? SUCCESSOR_GETS_NO_TEMPLATE : SUCCESSOR_GETS_NO_MINT);
        assert_true(shoal_upgrade(scene.node));
        world_advance(world, SECOND);
        assert_string_not_equal(rig_send(scene.rig, &early), "accepted");
    }
    assert_continues(&scene);
}

WORLD_TEST(release_without_fast_blocks_hands_over_its_miners_but_not_its_jobs)
{
    world_set_start(world, CASH_ACTIVATION_TIME + 3600);
    struct scene scene = scene_prepare_cash(world);
    coin_daemon_activate(scene.daemon);
    scene_start(&scene);
    const struct rig_share early = rig_find(scene.rig, SHARE_GRAIN);
    shoal_break_successor(SUCCESSOR_OF_SLOW_RELEASE);
    assert_true(shoal_upgrade(scene.node));
    world_advance(world, SECOND);
    assert_string_not_equal(rig_send(scene.rig, &early), "accepted");
    assert_true(rig_is_connected(scene.rig));
    assert_true(node_credits(scene.node, rig_submit(scene.rig, SHARE_BLOCK)));
}

WORLD_TEST(switch_waits_for_a_step_of_a_compaction)
{
    struct scene scene = scene_begin(world);
    begin_upgrade(scene.node);
    shoal_begin_chore(scene.node);
    assert_takes_over(scene.node);
    shoal_begin_chore(scene.node); // the new process must not read the file meanwhile
    begin_upgrade(scene.node);
    world_advance(world, MINUTE);
    assert_true(is_loading(scene.node));
}

WORLD_TEST(new_process_has_half_an_hour_to_load)
{
    struct scene scene = scene_begin(world);
    assert_fails(&scene, SUCCESSOR_NEVER_LOADS, "did not become ready in time");
    assert_true(shoal_upgrade(scene.node));
}

WORLD_TEST(hash_that_takes_too_long_ends_the_upgrade_and_keeps_its_share)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    const struct rig_share share = rig_find(scene.rig, SHARE_LINK);
    begin_upgrade(scene.node);
    struct net_timer *timer = hold_tasks_for(scene.node, 12 * SECOND);
    assert_string_equal(rig_send(scene.rig, &share), "accepted");
    net_timer_free(timer);
    assert_contains(problem_of(scene.node), "pending work");
    assert_continues(&scene);
}

WORLD_TEST(new_process_starts_only_after_the_disk_has_committed)
{
    struct scene scene = scene_begin(world);
    scene_wake_pool(&scene);
    shoal_hold_disk(scene.node, true);
    const char *grain = rig_submit(scene.rig, SHARE_GRAIN);
    begin_upgrade(scene.node);
    world_advance(world, MINUTE);
    assert_true(is_loading(scene.node));
    shoal_hold_disk(scene.node, false);
    assert_takes_over(scene.node);
    assert_true(node_holds(scene.node, grain));
}

WORLD_TEST(hanging_disk_prevents_the_switch)
{
    struct scene scene = scene_begin(world);
    scene_wake_pool(&scene);
    begin_upgrade(scene.node);
    const char *grain = rig_submit(scene.rig, SHARE_GRAIN);
    shoal_hold_disk(scene.node, true);
    world_until(world, !is_loading(scene.node), MINUTE);
    assert_contains(problem_of(scene.node), "the machine or its disk");
    shoal_hold_disk(scene.node, false);
    assert_true(shoal_upgrade(scene.node));
    assert_true(node_holds(scene.node, grain));
}

WORLD_TEST(full_disk_refuses_an_upgrade_with_the_cause)
{
    struct scene scene = scene_begin(world);
    shoal_fill_disk(scene.node, true);
    const char *link = rig_submit(scene.rig, SHARE_LINK);
    assert_contains(text_at(shoal_ask(scene.node, "upgrade"), "error"), "the disk is full");
    struct command_output output = shoal_try(scene.node, "upgrade");
    assert_int_equal(output.status, 1); // after 3, an installer would restart the node
    assert_contains(output.error, "the disk is full");
    shoal_fill_disk(scene.node, false);
    world_advance(world, 2 * SECOND);
    assert_true(shoal_upgrade(scene.node));
    assert_true(node_credits(scene.node, link));
}

WORLD_TEST(disk_that_fills_during_an_upgrade_ends_it_and_allows_a_backup)
{
    struct scene scene = scene_begin(world);
    for (int is_late = 0; is_late < 2; is_late++) {
        shoal_hold_disk(scene.node, !is_late); // keeps the attempt in its first step
        rig_submit(scene.rig, SHARE_GRAIN);
        begin_upgrade(scene.node);
        shoal_fill_disk(scene.node, true);
        shoal_hold_disk(scene.node, false);
        world_until(world, !is_loading(scene.node), 2 * SECOND);
        assert_contains(problem_of(scene.node), "the disk is full");
        shoal_run(scene.node, "backup %s/saved-%d", world_folder(world), is_late);
        shoal_fill_disk(scene.node, false);
        world_advance(world, 2 * SECOND);
    }
    assert_continues(&scene);
}

WORLD_TEST(disk_that_keeps_hanging_ends_an_upgrade_and_refuses_the_next)
{
    struct scene scene = scene_begin(world);
    shoal_hold_disk(scene.node, true);
    rig_submit(scene.rig, SHARE_GRAIN);
    begin_upgrade(scene.node);
    world_advance(world, 125 * SECOND);
    assert_contains(problem_of(scene.node), "does not respond");
    assert_contains(text_at(shoal_ask(scene.node, "upgrade"), "error"), "does not respond");
}

// The new process has read the configuration before it changed.
WORLD_TEST(reload_ends_an_upgrade)
{
    struct scene scene = scene_begin(world);
    begin_upgrade(scene.node);
    shoal_reload(scene.node);
    world_until(world, !is_loading(scene.node), MINUTE);
    assert_contains(problem_of(scene.node), "reloaded");
    assert_continues(&scene);
}

WORLD_TEST(second_request_is_refused_and_a_stop_ends_the_upgrade)
{
    struct scene scene = scene_begin(world);
    begin_upgrade(scene.node);
    assert_contains(text_at(shoal_ask(scene.node, "upgrade"), "error"), "in progress");
    const char *link = rig_submit(scene.rig, SHARE_LINK);
    shoal_stop(scene.node);
    assert_int_equal(shoal_logged(scene.node, "took over"), 0);
    shoal_start(scene.node);
    assert_true(node_credits(scene.node, link));
}

WORLD_TEST(stopping_node_refuses_an_upgrade)
{
    struct scene scene = scene_begin(world);
    shoal_terminate(scene.node);
    assert_contains(text_at(shoal_ask(scene.node, "upgrade"), "error"), "stopping");
}

WORLD_TEST(node_that_has_not_found_its_pool_mines_solo_after_an_upgrade)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "seed = %s:%d\nfirst-node = 0",
                    host_ip(world_host(world, "absent")), SHOAL_PEER_PORT);
    shoal_start(scene.node);
    assert_true(shoal_upgrade(scene.node));
    world_advance(world, 5 * SECOND);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "choice.jobs"), "solo");
}
