// A device that the node cannot serve mines at its backup pool, and returns when the node can.
// Models of real firmware meet each cause, with the node's default settings.
#include <stdio.h>
#include <stdlib.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"
#include "tests/world/scale.h"
#include "tests/world/scenes/fall_back/alerts.h"

#define OWN_PROTOCOL "each model has its own protocol"
#define LINK_BITS    0x1f5dd332u // the easiest link of the pool `bitcoin`, scaled
#define BLOCK_BITS   0x1f00ffffu
#define HASHRATE     1.2e12
#define DIFFICULTY   4096 // of the fall-back pool: a share in 15 s
#define PAYEES       250  // their coinbase is too long for each model
#define CONNECTED    "connected to fall-back pool"

#define LEAVE_MS          (4 * MINUTE)
#define STAY_MS           (7 * MINUTE) // It ends before a suspended pool is tried again.
#define KEPT_PERCENT      94
#define RETURN_MS         (3 * MINUTE)
#define CGMINER_RETURN_MS (6 * MINUTE)
// Until the node asks a pool again: after a failure, and after a suspension or unsuitable terms.
#define RETRY_MS      (150 * SECOND)
#define LATE_RETRY_MS (10 * MINUTE)

static const char *const models[] = {"Bitaxe 2.15", "Bitaxe 2.10", "NerdQAxe 1.0.37", "L3+",
                                     "L3+#xnsub",   "S9",          "Avalon"};
#define MODELS_COUNT (sizeof(models) / sizeof(models[0]))

struct home {
    struct scene scene;
    struct foreign_pool *pool; // nullptr: the node has no fall-back pool
    struct rig *other;
    struct device_model model;
    struct rig *device;
    double hashes; // since its last share for the fall-back pool
};

struct cause {
    void (*set)(struct home *home, bool is_on);
    bool has_pool;            // The node has no work of its own, and relies on a fall-back pool.
    enum foreign_fault fault; // of that pool
    int64_t retry_ms;
    bool is_only_at_start;
    const char *address; // nullptr: a right one
    const char *alert;   // the code of an alert that the owner must see; nullptr: any
};

static struct home prepare(struct world *world, const char *model, const char *address)
{
    struct pool_error error;
    struct home home = {.scene.world = world, .model = *device_model_get(model)};
    home.model.habits.warm_up_s = 0; // No pool is to blame for that time.
    world_scale_difficulty(world);
    home.scene.daemon = coin_daemon_new_bits(world, "daemon", "devchain", BLOCK_BITS);
    home.scene.pool = coin_daemon_pool(home.scene.daemon);
    home.scene.pool.easiest_bits = LINK_BITS;
    home.scene.pool.outputs = PAYEES;
    assert_true(pool_finish(&home.scene.pool, &error));
    home.scene.node = scene_add_node(&home.scene, "node");
    shoal_configure(home.scene.node, "stratum-difficulty-min =");
    world_home_host(world, "attic");
    home.device = rig_new(home.scene.node, &(struct rig_options){.name = "ana.device",
                                                                 .address = address,
                                                                 .host = "attic",
                                                                 .protocol = RIG_V1,
                                                                 .has_vardiff = true,
                                                                 .model = &home.model});
    return home;
}

static void add_pool(struct home *home)
{
    home->pool = foreign_pool_new(home->scene.world, "other");
    foreign_pool_settings(home->pool)->difficulty = DIFFICULTY;
    shoal_configure(home->scene.node, "upstream-url = %s", foreign_pool_url(home->pool));
}

// Shares for a fall-back pool come at even times, because the node judges that pool by them.
static void mine_a_second(struct home *home)
{
    double hashes = HASHRATE / SCALE_HASHES;
    if (!rig_is_silent(home->device) && rig_job(home->device)->bits == FOREIGN_POOL_BITS) {
        home->hashes += hashes;
        while (home->hashes >= DIFFICULTY && !rig_is_silent(home->device)) {
            const struct rig_share share = rig_find_difficulty(home->device, DIFFICULTY);
            (void)rig_send(home->device, &share);
            home->hashes -= DIFFICULTY;
        }
    } else {
        rig_mine(home->device, hashes);
    }
    world_advance(home->scene.world, SECOND);
}

// Returns the seconds that it took.
static int64_t mine_until(struct home *home, bool (*is_done)(const struct home *), int64_t limit_ms,
                          const char *what)
{
    int64_t begun_ms = world_elapsed(home->scene.world);
    while (!is_done(home)) {
        if (world_elapsed(home->scene.world) - begun_ms > limit_ms)
            fail_msg("%s: not %s in time. Its error: \"%s\"", home->model.name, what,
                     rig_error(home->device));
        mine_a_second(home);
    }
    return (world_elapsed(home->scene.world) - begun_ms) / SECOND;
}

static bool is_at_backup(const struct home *home)
{
    return rig_is_at_backup(home->device);
}

static bool is_at_node(const struct home *home)
{
    return !rig_is_silent(home->device);
}

static bool is_back(const struct home *home)
{
    return rig_has_job(home->device) && !rig_is_at_backup(home->device);
}

static int64_t percent_at_backup(struct home *home, int64_t duration_ms)
{
    int64_t seconds = 0;
    for (int64_t ms = 0; ms < duration_ms; ms += SECOND) {
        mine_a_second(home);
        seconds += rig_is_at_backup(home->device);
    }
    return 100 * seconds * SECOND / duration_ms;
}

static void restart_pool(const struct home *home)
{
    foreign_pool_stop(home->pool);
    foreign_pool_start(home->pool);
}

static void set_cause(struct home *home, const struct cause *cause, bool is_on)
{
    if (cause->has_pool)
        foreign_pool_settings(home->pool)->fault = is_on ? cause->fault : FOREIGN_WORKS;
    if (cause->set != nullptr)
        cause->set(home, is_on);
    else if (cause->has_pool)
        restart_pool(home);
}

// The node offers jobs again when it has a connection to the pool, which a probe may have to cause.
static void await_pool(struct home *home, int64_t retry_ms)
{
    size_t before = shoal_logged(home->scene.node, CONNECTED);
    for (int64_t ms = 0; shoal_logged(home->scene.node, CONNECTED) == before; ms += SECOND) {
        assert_true(ms < retry_ms + 70 * SECOND);
        mine_a_second(home);
    }
}

// With WORLD_LOG, it prints the cell: seconds to leave, percent kept, and seconds to return.
static void play_cell(struct world *world, const struct cause *cause, const char *model,
                      bool has_mined)
{
    struct home home = prepare(world, model, cause->address);
    if (cause->has_pool) {
        add_pool(&home);
        coin_daemon_set_syncing(home.scene.daemon, 1);
    }
    shoal_start(home.scene.node);
    if (!cause->has_pool)
        scene_await_work(home.scene.node);
    if (has_mined) {
        rig_switch_on(home.device, true);
        mine_until(&home, is_at_node, LEAVE_MS, "mining");
        assert_int_equal(percent_at_backup(&home, 2 * MINUTE), 0);
    }
    set_cause(&home, cause, true);
    if (!has_mined)
        rig_switch_on(home.device, true);
    int64_t left_s = mine_until(&home, is_at_backup, LEAVE_MS, "at its backup pool");
    int64_t percent = percent_at_backup(&home, STAY_MS), back_s = -1;
    if (percent < KEPT_PERCENT)
        fail_msg("%s keeps %lld %% of its work", model, (long long)percent);
    assert_true(cause->alert == nullptr ||
                alert_severity(home.scene.node, cause->alert)[0] != '\0');
    if (cause->address == nullptr) {
        set_cause(&home, cause, false);
        if (cause->has_pool)
            await_pool(&home, cause->retry_ms);
        bool is_cgminer = home.model.switching.failover == FAILOVER_CGMINER;
        back_s = mine_until(&home, is_back, is_cgminer ? CGMINER_RETURN_MS : RETURN_MS, "back");
        assert_int_equal(percent_at_backup(&home, 2 * MINUTE), 0);
        assert_true(rig_has_job(home.device));
    }
    if (getenv("WORLD_LOG") != nullptr)
        printf("%s%s: %lld/%lld/%lld\n", model, has_mined ? ", after mining" : "",
               (long long)left_s, (long long)percent, (long long)back_s);
}

static void play_row(struct world *world, struct cause cause)
{
    for (size_t i = 0; i < MODELS_COUNT; i++) {
        play_cell(world = world_begin_again(world), &cause, models[i], false);
        if (!cause.is_only_at_start)
            play_cell(world = world_begin_again(world), &cause, models[i], true);
    }
}

static void stop_daemon(struct home *home, bool is_on)
{
    (is_on ? coin_daemon_stop : coin_daemon_start)(home->scene.daemon);
}

WORLD_TEST_V1(full_node_stops, OWN_PROTOCOL)
{
    play_row(world, (struct cause){stop_daemon, .alert = "daemon"});
}

static void sync_daemon(struct home *home, bool is_on)
{
    coin_daemon_set_syncing(home->scene.daemon, is_on);
    if (!is_on)
        return;
    shoal_stop(home->scene.node);
    shoal_start(home->scene.node);
}

WORLD_TEST_V1(full_node_syncs, OWN_PROTOCOL)
{
    play_row(world, (struct cause){.set = sync_daemon});
}

// As during an unfinished setup, nothing listens on the port.
static void stop_node(struct home *home, bool is_on)
{
    (is_on ? shoal_stop : shoal_start)(home->scene.node);
}

WORLD_TEST_V1(port_is_closed, OWN_PROTOCOL)
{
    play_row(world, (struct cause){.set = stop_node});
}

static void borrow_alone(struct home *home, bool is_on)
{
    shoal_stop(home->scene.node);
    shoal_configure(home->scene.node, "borrow-templates = 1\ndaemon = %s",
                    is_on ? "" : coin_daemon_url(home->scene.daemon));
    shoal_start(home->scene.node);
}

WORLD_TEST_V1(borrower_has_no_peers, OWN_PROTOCOL)
{
    play_row(world, (struct cause){.set = borrow_alone});
}

static void set_clock_back(struct home *home, bool is_on)
{
    host_set_clock(shoal_host(home->scene.node), is_on ? -365 * DAY : 0);
}

WORLD_TEST_V1(clock_is_wrong, OWN_PROTOCOL)
{
    play_row(world, (struct cause){set_clock_back, .alert = "clock"});
}

static void drain(struct home *home, bool is_on)
{
    shoal_run(home->scene.node, is_on ? "drain" : "undrain");
}

WORLD_TEST_V1(node_is_drained, OWN_PROTOCOL)
{
    play_row(world, (struct cause){drain, .alert = "drained"});
}

static void ban(struct home *home, bool is_on)
{
    shoal_run(home->scene.node, "%s %s --miners", is_on ? "ban" : "unban",
              host_ip(world_host(home->scene.world, "attic")));
}

WORLD_TEST_V1(device_is_banned, OWN_PROTOCOL)
{
    play_row(world, (struct cause){.set = ban});
}

static void take_last_place(struct home *home, bool is_on)
{
    shoal_configure(home->scene.node, "stratum-connections = 1");
    shoal_reload(home->scene.node);
    if (is_on)
        home->other = rig_start(home->scene.node, "ben.rig");
    else
        rig_disconnect(home->other);
}

WORLD_TEST_V1(node_is_full, OWN_PROTOCOL)
{
    play_row(world, (struct cause){take_last_place, .is_only_at_start = true});
}

WORLD_TEST_V1(address_is_missing, OWN_PROTOCOL)
{
    play_row(world, (struct cause){.address = "attic", .is_only_at_start = true});
}

static void crowd_coinbase(struct home *home)
{
    struct scene *scene = &home->scene;
    scene->rig = rig_start(scene->node, "ben.rig");
    scene_wake_pool(scene);
    for (int i = 0; i < PAYEES; i++) {
        struct rig *payee = rig_start(scene->node, world_text(scene->world, "payee%d", i));
        rig_submit(payee, SHARE_GRAIN);
        rig_disconnect(payee);
        if (i % 25 == 24)
            rig_submit(scene->rig, SHARE_LINK);
    }
    scene_share_payouts(scene);
}

// Without a fall-back pool, and with one that refuses every login.
WORLD_TEST_V1(too_long_coinbase_keeps_each_model_at_the_node_on_solo_jobs, OWN_PROTOCOL)
{
    for (size_t i = 0; i < 2 * MODELS_COUNT; i++) {
        struct home home = prepare(world = world_begin_again(world), models[i / 2], nullptr);
        if (i % 2 == 1) {
            add_pool(&home);
            foreign_pool_settings(home.pool)->fault = FOREIGN_REFUSES;
        }
        shoal_start(home.scene.node);
        scene_await_work(home.scene.node);
        crowd_coinbase(&home);
        rig_switch_on(home.device, true);
        mine_until(&home, is_at_node, 30 * SECOND, "mining");
        assert_int_equal(percent_at_backup(&home, 12 * MINUTE), 0);
        assert_null(rig_unusable(home.device));
        assert_string_not_equal(alert_severity(home.scene.node, "device_limit"), "");
    }
}

static void stop_pool(struct home *home, bool is_on)
{
    (is_on ? foreign_pool_stop : foreign_pool_start)(home->pool);
}

WORLD_TEST_V1(fall_back_pool_is_unreachable_or_dies, OWN_PROTOCOL)
{
    play_row(world, (struct cause){stop_pool, true, .retry_ms = RETRY_MS});
}

static void keep_connections(struct home *, bool)
{
}

WORLD_TEST_V1(fall_back_pool_is_silent_or_freezes, OWN_PROTOCOL)
{
    play_row(world, (struct cause){keep_connections, true, FOREIGN_HANGS, .retry_ms = RETRY_MS});
}

WORLD_TEST_V1(fall_back_pool_has_no_jobs, OWN_PROTOCOL)
{
    play_row(world, (struct cause){nullptr, true, FOREIGN_SILENT, .retry_ms = RETRY_MS});
}

WORLD_TEST_V1(fall_back_pool_refuses_the_user_name, OWN_PROTOCOL)
{
    play_row(world, (struct cause){nullptr, true, FOREIGN_REFUSES, .retry_ms = RETRY_MS});
}

static void bar_address(struct home *home, bool is_on)
{
    shoal_configure(home->scene.node, "upstream-user = %s",
                    owner_address(home->scene.world, "devchain", is_on ? "ben" : "ana"));
    shoal_reload(home->scene.node);
}

WORLD_TEST_V1(fall_back_user_is_another_persons, OWN_PROTOCOL)
{
    play_row(world, (struct cause){bar_address, true, .retry_ms = LATE_RETRY_MS,
                                   .is_only_at_start = true, .alert = "upstream_barred"});
}

static void play_suspension(struct world *world, enum foreign_fault fault)
{
    play_row(world, (struct cause){fault == FOREIGN_CLOSES ? nullptr : keep_connections, true,
                                   fault, .retry_ms = LATE_RETRY_MS, .alert = "upstream_rejects"});
}

WORLD_TEST_V1(fall_back_pool_rejects_shares, OWN_PROTOCOL)
{
    play_suspension(world, FOREIGN_REJECTS);
}

WORLD_TEST_V1(fall_back_pool_answers_no_shares, OWN_PROTOCOL)
{
    play_suspension(world, FOREIGN_MUTE);
}

WORLD_TEST_V1(fall_back_pool_hangs_up, OWN_PROTOCOL)
{
    play_suspension(world, FOREIGN_CLOSES);
}

static void forbid_rolling(struct home *home, bool is_on)
{
    foreign_pool_settings(home->pool)->version_mask = is_on ? 0 : 0x1fffe000;
    restart_pool(home);
}

WORLD_TEST_V1(fall_back_pool_is_unsuitable, OWN_PROTOCOL)
{
    play_row(world, (struct cause){forbid_rolling, true, .retry_ms = LATE_RETRY_MS});
}

// Called each second. The pool sends no job until its newest connection is seven seconds old.
static bool is_at_node_of_slow_pool(const struct home *home)
{
    bool is_due = foreign_pool_login_age_ms(home->pool) >= 7 * SECOND;
    struct foreign_settings *settings = foreign_pool_settings(home->pool);
    settings->fault = FOREIGN_WORKS;
    if (is_due)
        foreign_pool_send_job(home->pool, false);
    settings->fault = FOREIGN_SILENT;
    return is_at_node(home);
}

// A probe waits for five seconds, and the pool's first job takes longer.
WORLD_TEST_V1(bitaxe_returns_for_the_jobs_of_a_slow_fall_back_pool, OWN_PROTOCOL)
{
    struct home home = prepare(world, "Bitaxe 2.15", nullptr);
    add_pool(&home);
    coin_daemon_set_syncing(home.scene.daemon, 1);
    rig_switch_on(home.device, true);
    mine_until(&home, is_at_backup, MINUTE, "at its backup pool");
    shoal_start(home.scene.node);
    // The node keeps its first login anyway.
    rig_dial(rig_new(home.scene.node, &(struct rig_options){.name = "ben.rig"}));
    mine_until(&home, is_at_node_of_slow_pool, RETURN_MS, "back");
}

// From 2.14 on, such a Bitaxe stops its chip until a probe passes.
WORLD_TEST_V1(device_without_a_backup_pool_resumes_after_an_outage, OWN_PROTOCOL)
{
    for (size_t i = 0; i < MODELS_COUNT; i++) {
        struct home home = prepare(world = world_begin_again(world), models[i], nullptr);
        add_pool(&home);
        foreign_pool_settings(home.pool)->fault = FOREIGN_REFUSES;
        coin_daemon_stop(home.scene.daemon);
        shoal_start(home.scene.node);
        rig_switch_on(home.device, false);
        world_advance(world, 10 * MINUTE);
        coin_daemon_start(home.scene.daemon);
        scene_await_work(home.scene.node);
        mine_until(&home, is_back, 70 * SECOND, "back");
    }
}

WORLD_TEST_V1(restart_costs_no_device_more_than_one_pause, OWN_PROTOCOL)
{
    for (size_t i = 0; i < MODELS_COUNT; i++) {
        struct home home = prepare(world = world_begin_again(world), models[i], nullptr);
        shoal_start(home.scene.node);
        scene_await_work(home.scene.node);
        rig_switch_on(home.device, false);
        mine_until(&home, is_at_node, LEAVE_MS, "mining");
        shoal_stop(home.scene.node);
        world_advance(world, 4 * SECOND);
        shoal_start(home.scene.node);
        mine_until(&home, is_back, 30 * SECOND, "back");
        // Its old shares are rejected, and cause no ban.
        world_advance(world, 10 * SECOND);
        assert_true(is_back(&home));
        assert_int_equal(shoal_logged(home.scene.node, "miner connected"), 2);
    }
}

static size_t count_lines_in_an_hour(struct home *home)
{
    rig_switch_on(home->device, true);
    world_advance(home->scene.world, 10 * MINUTE);
    size_t before = shoal_logged(home->scene.node, "stratum: ");
    world_advance(home->scene.world, HOUR);
    assert_true(rig_is_at_backup(home->device));
    return shoal_logged(home->scene.node, "stratum: ") - before;
}

// An L3+ that has never logged in tries again every five seconds.
WORLD_TEST_V1(refused_antminer_does_not_flood_the_log, OWN_PROTOCOL)
{
    struct home home = prepare(world, "L3+", "attic");
    shoal_start(home.scene.node);
    scene_await_work(home.scene.node);
    assert_in_range(count_lines_in_an_hour(&home), 1, 6);
    for (int is_unsuitable = 0; is_unsuitable < 2; is_unsuitable++) {
        home = prepare(world = world_begin_again(world), "L3+", nullptr);
        add_pool(&home);
        if (is_unsuitable)
            foreign_pool_settings(home.pool)->version_mask = 0;
        else
            foreign_pool_settings(home.pool)->fault = FOREIGN_REFUSES;
        coin_daemon_stop(home.scene.daemon);
        shoal_start(home.scene.node);
        assert_in_range(count_lines_in_an_hour(&home), 0, 6);
    }
}

// Its probe is a bare connection, which the node accepts before it refuses. The manual says so.
WORLD_TEST_V1(bitaxe_with_stratum_v2_loses_some_of_its_backup_work, OWN_PROTOCOL)
{
    struct home home = prepare(world, "Bitaxe 2.15", nullptr);
    home.device = rig_new(home.scene.node, &(struct rig_options){.name = "ana.device",
                                                                 .protocol = RIG_V2_STANDARD,
                                                                 .has_vardiff = true,
                                                                 .model = &home.model});
    coin_daemon_stop(home.scene.daemon);
    shoal_start(home.scene.node);
    rig_switch_on(home.device, true);
    mine_until(&home, is_at_backup, MINUTE, "at its backup pool");
    assert_in_range(percent_at_backup(&home, STAY_MS), 90, 96);
    coin_daemon_start(home.scene.daemon);
    mine_until(&home, is_at_node, RETURN_MS, "back");
}
