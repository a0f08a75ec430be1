// A new node beside a full node in its first sync, on a small machine with one slow disk.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/long_sync.h"
#include "tests/world/actors/scene.h"
#include "tests/world/scenes/network/cluster.h"

#define SYNC_MS_MAX   (30 * SECOND) // of the node's disk
#define SHORT_LOAD_MS (20 * SECOND) // the full node is back before an alarm is due
#define LONG_LOAD_MS  (120 * SECOND)
#define LOOK_MS       (67 * SECOND)
#define PROBE_MS      (50 * MINUTE) // at least this long between two probes of a silent daemon
#define STALL_MS      (3 * HOUR)

enum owner {
    WAITS,      // the miner stays at its old pool
    FALLS_BACK, // and borrows, and has not named the full node
    AWAITS_DOGECOIN,
    OWNERS_COUNT
};

struct home {
    struct scene scene;
    enum owner owner;
    struct coin_daemon *daemon; // that syncs
    struct long_sync *sync;
    struct inbox *hook;
};

static struct json_value status_of(const struct home *home)
{
    return shoal_ask(home->scene.node, "status");
}

static struct json_value daemon_of(const struct home *home)
{
    return value_at(shoal_ask(home->scene.node, "daemons"),
                    home->owner == AWAITS_DOGECOIN ? "aux_daemons.0" : "daemons.0");
}

static bool is_syncing(const struct home *home)
{
    return json_text_equals(json_get(daemon_of(home), "state"), "syncing");
}

// "problem:daemon solved:daemon ", without the daily summaries.
static const char *told(const struct home *home)
{
    const char *all = "";
    for (struct json_value message = json_first(inbox_messages(home->hook, ""));
         json_exists(message); message = json_next(message)) {
        struct json_value body = json_get(message, "body");
        if (!json_text_equals(json_get(body, "event"), "summary"))
            all = world_text(home->scene.world, "%s%s:%s ", all, text_at(body, "event"),
                             text_at(body, "code"));
    }
    return all;
}

static void assert_told(const struct home *home, bool is_solved)
{
    const char *code = home->owner == AWAITS_DOGECOIN ? "aux_daemon" : "daemon";
    assert_string_equal(told(home), world_text(home->scene.world,
                                               is_solved ? "problem:%s solved:%s " : "problem:%s ",
                                               code, code));
}

static void assert_alarm_names(const struct home *home, const char *cause)
{
    assert_told(home, false);
    assert_contains(text_at(inbox_messages(home->hook, "\"event\":\"problem\""), "0.body.message"),
                    cause);
}

static bool has_warning(const struct home *home)
{
    for (struct json_value alert = json_first(json_get(status_of(home), "alerts"));
         json_exists(alert); alert = json_next(alert)) {
        if (!json_text_equals(json_get(alert, "severity"), "info"))
            return true;
    }
    return false;
}

static void pass(const struct home *home, int64_t ms)
{
    for (; ms > 0; ms -= LOOK_MS) {
        if (home->scene.rig != nullptr && !rig_is_connected(home->scene.rig))
            rig_dial(home->scene.rig);
        world_advance(home->scene.world, LOOK_MS);
    }
}

static void stay_quiet(const struct home *home, int64_t ms)
{
    for (int64_t passed_ms = 0; passed_ms < ms; passed_ms += LOOK_MS) {
        pass(home, LOOK_MS);
        if (has_warning(home))
            fail_msg("%s", json_as_text(home->scene.world, json_get(status_of(home), "alerts")));
        assert_true(is_syncing(home));
        assert_in_range(coin_daemon_queued(home->daemon), 0, 1 + passed_ms / PROBE_MS);
    }
    assert_string_equal(told(home), "");
}

static struct home begin(struct world *world, enum owner owner, int64_t load_ms)
{
    bool is_aux = owner == AWAITS_DOGECOIN;
    struct home home = {.scene = is_aux ? scene_prepare_merged(world) : scene_prepare(world),
                        .owner = owner,
                        .hook = inbox_new(world, "hook")};
    struct shoal *node = home.scene.node;
    home.daemon = is_aux ? home.scene.aux_daemon : home.scene.daemon;
    shoal_configure(node, "notify = http://hook/\naux-required = 0");
    if (owner == FALLS_BACK) {
        home.daemon = coin_daemon_new(world, "node", "devchain");
        coin_daemon_use_usual_port(home.daemon);
        shoal_configure(node, "daemon =\nborrow-templates = 1\nupstream-url = %s",
                        foreign_pool_url(foreign_pool_new(world, "old")));
    }
    home.sync = long_sync_begin(world, home.daemon, 1 + owner, load_ms);
    shoal_start(node);
    shoal_slow_disk(node, SYNC_MS_MAX);
    world_home_host(world, "rigs");
    if (owner != WAITS)
        home.scene.rig = rig_new(node, &(struct rig_options){.name = "ana.rig"});
    stay_quiet(&home, 30 * MINUTE);
    return home;
}

static void for_each_owner(struct world *world, int64_t load_ms, void (*story)(struct home *home))
{
    for (enum owner owner = 0; owner < OWNERS_COUNT; owner++) {
        struct home home = begin(world, owner, load_ms);
        story(&home);
        world = world_begin_again(world);
    }
}

static void assert_all_clear_follows(const struct home *home, int64_t within_ms)
{
    assert_told(home, false);
    long_sync_set_trouble(home->sync, SYNC_IS_HEALTHY);
    pass(home, within_ms);
    assert_told(home, true);
    assert_false(has_warning(home));
}

WORLD_TEST(three_days_of_flushes_on_a_slow_disk_are_quiet)
{
    struct home home = begin(world, FALLS_BACK, SHORT_LOAD_MS);
    stay_quiet(&home, 3 * DAY);
    assert_int_equal(shoal_logged(home.scene.node, "disk write failed"), 0);
    long_sync_end(home.sync);
    scene_await_work(home.scene.node);
}

WORLD_TEST(progress_stays_on_the_page_during_a_flush)
{
    struct home home = begin(world, WAITS, SHORT_LOAD_MS);
    world_until(world, !long_sync_is_silent(home.sync), 10 * MINUTE);
    long_sync_set_trouble(home.sync, SYNC_HANGS);
    stay_quiet(&home, 8 * MINUTE);
    struct json_value step = value_at(status_of(&home), "checklist.2");
    assert_string_equal(text_at(step, "state"), "active");
    assert_true(json_is_present(json_get(step, "percent")));
}

static void restart_during_a_flush(struct home *home)
{
    world_until(home->scene.world, !long_sync_is_silent(home->sync), 10 * MINUTE);
    long_sync_set_trouble(home->sync, SYNC_HANGS);
    pass(home, MINUTE);
    shoal_kill(home->scene.node);
    shoal_start(home->scene.node);
    pass(home, 7 * MINUTE);
    assert_true(is_syncing(home));
    assert_false(has_warning(home));
    assert_string_equal(told(home), "");
}

WORLD_TEST(node_that_restarts_during_a_flush_remembers_the_sync)
{
    for_each_owner(world, SHORT_LOAD_MS, restart_during_a_flush);
}

WORLD_TEST(queue_that_other_programs_fill_during_a_flush_is_no_alarm)
{
    struct home home = begin(world, WAITS, SHORT_LOAD_MS);
    world_until(world, !long_sync_is_silent(home.sync), 10 * MINUTE);
    struct shoal *other = scene_add_stranger(&home.scene);
    long_sync_set_trouble(home.sync, SYNC_HANGS);
    coin_daemon_limit_queue(home.daemon, 1);
    world_cut(world, shoal_host(home.scene.node), nullptr);
    world_advance(world, 6 * SECOND);
    shoal_start(other);
    world_advance(world, SECOND);
    world_heal(world);
    stay_quiet(&home, 8 * MINUTE);
    assert_contains(text_at(daemon_of(&home), "error"), "no answer");
}

WORLD_TEST(machine_that_vanishes_during_a_flush_is_noticed)
{
    struct home home = begin(world, WAITS, SHORT_LOAD_MS);
    long_sync_set_trouble(home.sync, SYNC_HANGS);
    pass(&home, MINUTE);
    world_cut(world, shoal_host(home.scene.node), world_host(world, "daemon"));
    pass(&home, 4 * MINUTE);
    assert_string_equal(text_at(daemon_of(&home), "state"), "down");
    assert_told(&home, false);
}

WORLD_TEST(synced_full_node_that_hangs_keeps_room_in_its_queue)
{
    struct scene scene = scene_begin(world);
    coin_daemon_break(scene.daemon, FAULT_SLOW, nullptr);
    world_advance(world, HOUR);
    assert_in_range(coin_daemon_queued(scene.daemon), 1, 19);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_until(world, json_is_present(value_at(shoal_ask(scene.node, "status"), "job")),
                6 * SECOND);
}

// As behind a tunnel, which keeps the connection of a lost call open.
WORLD_TEST(call_that_is_never_answered_delays_a_recovery_by_ten_minutes_at_most)
{
    struct scene scene = scene_begin(world);
    coin_daemon_break(scene.daemon, FAULT_HANG, nullptr);
    world_advance(world, 3 * HOUR);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_until(world, json_is_present(value_at(shoal_ask(scene.node, "status"), "job")),
                10 * MINUTE + 10 * SECOND);
}

WORLD_TEST(call_that_is_never_answered_hides_the_end_of_a_sync_for_an_hour_at_most)
{
    struct scene scene = scene_prepare(world);
    coin_daemon_set_syncing(scene.daemon, 100);
    shoal_start(scene.node);
    world_advance(world, MINUTE);
    coin_daemon_break(scene.daemon, FAULT_HANG, nullptr);
    world_advance(world, 6 * SECOND);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    coin_daemon_set_syncing(scene.daemon, 0);
    world_advance(world, HOUR - 6 * SECOND);
    assert_true(json_is_present(value_at(shoal_ask(scene.node, "status"), "job")));
}

WORLD_TEST(full_node_that_has_worked_and_hangs_a_few_blocks_behind_is_down)
{
    struct home home = {.scene = scene_begin(world)};
    coin_daemon_set_headers(home.scene.daemon, HISTORY + 3);
    world_until(world, is_syncing(&home), 2 * MINUTE);
    coin_daemon_break(home.scene.daemon, FAULT_SLOW, nullptr);
    world_advance(world, 16 * SECOND);
    assert_string_equal(text_at(daemon_of(&home), "state"), "down");
}

static void crash_in_a_loop(struct home *home)
{
    long_sync_set_trouble(home->sync, SYNC_CRASHES);
    pass(home, 9 * HOUR);
    assert_alarm_names(home, "memory");
    assert_all_clear_follows(home, 2 * HOUR);
}

WORLD_TEST(crash_loop_with_quick_starts_is_one_alarm)
{
    for_each_owner(world, SHORT_LOAD_MS, crash_in_a_loop);
}

WORLD_TEST(crash_loop_with_slow_starts_is_one_alarm)
{
    for_each_owner(world, LONG_LOAD_MS, crash_in_a_loop);
}

// That miner is a loss, and an alarm of its own.
WORLD_TEST(crash_loop_is_one_alarm_also_while_a_miner_is_refused)
{
    struct home home = begin(world, WAITS, LONG_LOAD_MS);
    home.scene.rig = rig_new(home.scene.node, &(struct rig_options){.name = "ana.rig"});
    long_sync_set_trouble(home.sync, SYNC_CRASHES);
    pass(&home, HOUR);
    const char *first = told(&home);
    assert_contains(first, "problem:daemon ");
    const char *text = text_at(inbox_messages(home.hook, "memory"), "0.body.message");
    assert_int_equal(text[strlen(text) - 1], '.');
    pass(&home, 5 * HOUR);
    assert_string_equal(told(&home), first);
}

static void hang(struct home *home)
{
    long_sync_set_trouble(home->sync, SYNC_HANGS);
    stay_quiet(home, STALL_MS - 15 * MINUTE);
    pass(home, 2 * HOUR);
    assert_alarm_names(home, "hangs");
    assert_true(has_warning(home));
    assert_in_range(coin_daemon_queued(home->daemon), 1, 6);
    assert_all_clear_follows(home, 20 * MINUTE);
}

WORLD_TEST(hang_that_does_not_end_is_one_alarm)
{
    for_each_owner(world, SHORT_LOAD_MS, hang);
}

static void fill_disk(struct home *home)
{
    long_sync_set_trouble(home->sync, SYNC_FILLS_DISK);
    pass(home, 12 * MINUTE);
    assert_alarm_names(home, "disk space");
    pass(home, 4 * HOUR);
    assert_all_clear_follows(home, 40 * MINUTE);
}

WORLD_TEST(full_disk_is_one_alarm)
{
    for_each_owner(world, SHORT_LOAD_MS, fill_disk);
}

WORLD_TEST(reindex_begins_anew_also_after_a_crash)
{
    struct home home = begin(world, WAITS, SHORT_LOAD_MS);
    stay_quiet(&home, 5 * HOUR);
    int64_t height = long_sync_height(home.sync);
    long_sync_set_trouble(home.sync, SYNC_CRASHES);
    pass(&home, 55 * MINUTE);
    long_sync_set_trouble(home.sync, SYNC_IS_HEALTHY);
    long_sync_reindex(home.sync);
    pass(&home, MINUTE);
    stay_quiet(&home, 4 * HOUR);
    assert_true(long_sync_height(home.sync) < height);
}

WORLD_TEST(slow_disk_is_no_alarm_but_one_that_hangs_is)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct home home = {.scene = scene_prepare(world), .hook = hook};
    shoal_configure(home.scene.node, "notify = http://hook/");
    scene_start(&home.scene);
    shoal_slow_disk(home.scene.node, SYNC_MS_MAX);
    for (int i = 0; i < 60; i++) {
        rig_submit(home.scene.rig, SHARE_GRAIN);
        world_advance(world, 10 * SECOND);
        assert_false(has_warning(&home));
        assert_string_equal(text_at(status_of(&home), "store.health"), "healthy");
    }
    assert_int_equal(shoal_logged(home.scene.node, "disk write failed"), 0);
    shoal_hold_disk(home.scene.node, true);
    rig_submit(home.scene.rig, SHARE_GRAIN);
    world_advance(world, 4 * MINUTE);
    assert_string_equal(told(&home), "problem:disk ");
}
