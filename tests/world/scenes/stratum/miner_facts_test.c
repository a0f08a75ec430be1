// The node judges miners by their shares and jobs, not by their logins or its own plan.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/notifications/lasting.h"

#define SOLVED  "\"event\":\"solved\""
#define AWAY    "\"event\":\"worker_away\""
#define MINIMUM "md=0.001" // above FOREIGN_POOL_DIFFICULTY

struct home {
    struct world *world;
    struct shoal *node;
    struct coin_daemon *daemon;
    struct inbox *hook;
    struct foreign_pool *pool;
};

static struct home begin(struct world *world, const char *configuration)
{
    struct scene scene = scene_prepare(world);
    world_home_host(world, "rigs"); // all other hosts are public
    struct home home = {world, scene.node, scene.daemon, .hook = inbox_new(world, "hook")};
    home.pool = foreign_pool_new(world, "old");
    shoal_configure(home.node, "notify = http://hook/\n%s", configuration);
    shoal_start(home.node);
    scene_await_work(home.node);
    world_advance(world, MINUTE);
    return home;
}

// With `code` nullptr, any loss counts.
static bool has_loss(const struct home *home, const char *code)
{
    struct json_value alert = json_first(json_get(shoal_ask(home->node, "status"), "alerts"));
    for (; json_exists(alert); alert = json_next(alert)) {
        if (json_text_equals(json_get(alert, "severity"), "loss") &&
            (code == nullptr || json_text_equals(json_get(alert, "code"), code)))
            return true;
    }
    return false;
}

// The miner dials again and again. Returns the number of minutes that ended with a loss.
static int keep_dialing(const struct home *home, struct rig *rig, int minutes)
{
    int losses = 0;
    for (int i = 0; i < minutes; i++) {
        if (!rig_is_connected(rig))
            rig_dial(rig);
        world_advance(home->world, MINUTE);
        losses += has_loss(home, nullptr);
    }
    return losses;
}

static struct rig *start_miner(const struct home *home, const char *name, const char *password)
{
    struct rig *rig = rig_start_with(home->node, name, RIG_ANY, password);
    rig_submit(rig, SHARE_LINK);
    return rig;
}

WORLD_TEST(miner_that_only_logs_in_has_stopped)
{
    static const int periods[] = {1, 2, 9};
    struct home home = begin(world, "");
    for (size_t i = 0; i < 3; i++) {
        struct rig *rig = start_miner(&home, world_text(world, "owner%zu.rig", i), nullptr);
        for (int minute = 1; minute <= 30; minute++) {
            rig_disconnect(rig);
            if (minute % periods[i] == 0)
                assert_true(rig_connect(rig));
            if (periods[i] == 1)
                rig_disconnect(rig);
            world_advance(world, MINUTE);
            if (minute >= 16)
                assert_int_equal(inbox_count(home.hook, AWAY), i + 1);
        }
    }
    assert_int_equal(inbox_count(home.hook, "worker_back"), 0);
}

WORLD_TEST(idle_backup_connection_has_not_stopped)
{
    struct home home = begin(world, "");
    assert_int_equal(keep_dialing(&home, rig_start(home.node, "ana.backup"), 45), 0);
    assert_contains(shoal_run(home.node, "workers"), " waiting ");
    assert_string_equal(text_at(shoal_ask(home.node, "workers"), "workers.0.state"), "silent");
    assert_int_equal(inbox_count(home.hook, AWAY), 0);
}

static void assert_condition(const struct home *home, const char *condition)
{
    assert_contains(strchr(shoal_run(home->node, "workers"), '\n'), condition);
    struct json_value worker = value_at(shoal_ask(home->node, "workers"), "workers.0");
    assert_string_equal(text_at(worker, "condition"), condition);
    assert_string_equal(text_at(worker, "state"), "mining");
}

static void send_invalid_shares(struct rig *rig, int count)
{
    for (int i = 0; i < count; i++) {
        struct rig_share share = rig_find(rig, SHARE_TOO_EASY);
        assert_string_not_equal(rig_send(rig, &share), "accepted");
    }
}

WORLD_TEST(worker_without_valid_shares_does_not_look_healthy)
{
    struct home home = begin(world, "");
    struct rig *rig = rig_start(home.node, "ana.rig");
    send_invalid_shares(rig, 2);
    assert_condition(&home, "waiting");
    send_invalid_shares(rig, 5);
    assert_condition(&home, "rejected");
    assert_contains(shoal_run(home.node, "workers"), "  7  ");
    rig_submit(rig, SHARE_PLAIN);
    assert_condition(&home, "mining");
    for (int i = 0; i < 2; i++) { // it returns from its backup pool
        rig_disconnect(rig);
        world_advance(world, 9 * MINUTE);
        assert_true(rig_connect(rig));
        world_until(world, rig_has_job(rig), SECOND);
        send_invalid_shares(rig, 3);
    }
    assert_condition(&home, "silent");
}

WORLD_TEST(miner_that_no_fall_back_pool_suits_is_a_loss_until_it_has_work)
{
    struct home home = begin(world, "upstream-url = old:3333");
    struct rig *rig = start_miner(&home, "ana.rig", MINIMUM);
    coin_daemon_stop(home.daemon);
    keep_dialing(&home, rig, 3);
    assert_int_equal(keep_dialing(&home, rig, 20), 20);
    assert_true(has_loss(&home, "miner_unserved"));
    const struct lasting lasting = {home.node, home.hook, rig, .step_ms = 5 * MINUTE};
    lasting_keep("miner_unserved", &lasting);
    foreign_pool_settings(home.pool)->habits.suggestion = FOREIGN_ANNOUNCES;
    keep_dialing(&home, rig, 5);
    assert_true(rig_works_on(rig, foreign_pool_tip(home.pool)));
    assert_false(has_loss(&home, nullptr));
    lasting_end("miner_unserved", &lasting);
}

// After a restart, a device may stay at its backup pool for five minutes.
static struct lasting with_slow_miner(const struct home *home, const char *password)
{
    return (struct lasting){home->node, home->hook, start_miner(home, "ana.rig", password),
                            .step_ms = 5 * MINUTE, .span_ms = 20 * MINUTE};
}

WORLD_TEST(only_work_solves_a_pause)
{
    struct home home = begin(world, "");
    const struct lasting lasting = with_slow_miner(&home, nullptr);
    coin_daemon_stop(home.daemon);
    lasting_keep("paused", &lasting);
    coin_daemon_start(home.daemon);
    lasting_end("paused", &lasting);
}

WORLD_TEST(only_own_work_ends_the_fall_back)
{
    struct home home = begin(world, "upstream-url = old:3333");
    const struct lasting lasting = with_slow_miner(&home, nullptr);
    coin_daemon_stop(home.daemon);
    lasting_keep("upstream", &lasting);
    coin_daemon_start(home.daemon);
    lasting_end("upstream", &lasting);
}

WORLD_TEST(only_a_pool_that_serves_the_miner_solves_the_problems_of_a_split)
{
    struct home home = begin(world, "upstream-url = old:3333\nupstream-share = 50");
    const struct lasting lasting = with_slow_miner(&home, MINIMUM);
    lasting_keep("upstream_unsuited", &lasting);
    foreign_pool_settings(home.pool)->habits.suggestion = FOREIGN_ANNOUNCES;
    lasting_end("upstream_unsuited", &lasting);
    foreign_pool_stop(home.pool);
    lasting_keep("split", &lasting);
    foreign_pool_start(home.pool);
    lasting_end("split", &lasting);
}

WORLD_TEST(unsuited_pool_that_is_added_in_an_outage_solves_nothing)
{
    struct home home = begin(world, "");
    struct rig *rig = start_miner(&home, "ana.rig", MINIMUM);
    coin_daemon_stop(home.daemon);
    keep_dialing(&home, rig, 5);
    shoal_configure(home.node, "upstream-url = old:3333");
    shoal_reload(home.node);
    world_advance(world, 5 * MINUTE); // the miner is at its backup pool
    assert_int_equal(keep_dialing(&home, rig, 20), 20);
    assert_int_equal(inbox_count(home.hook, SOLVED), 0);
    coin_daemon_start(home.daemon);
    world_until(world, !has_loss(&home, nullptr), MINUTE);
    world_until(world, inbox_count(home.hook, SOLVED) == 1, 2 * MINUTE);
}

WORLD_TEST(refused_name_is_a_loss_while_other_miners_work)
{
    struct home home = begin(world, "upstream-url = old:3333");
    struct rig *rig = start_miner(&home, "ana.rig", nullptr);
    struct rig *other = start_miner(&home, "ben.rig", nullptr);
    foreign_pool_settings(home.pool)->refused_user = rig_user(rig);
    coin_daemon_stop(home.daemon);
    assert_true(keep_dialing(&home, other, 10) >= 7);
    assert_true(rig_works_on(other, foreign_pool_tip(home.pool)));
    assert_true(has_loss(&home, "miner_unserved"));
    rig_dial(rig);
    for (int i = 0; i < 12; i++) {
        world_advance(world, 10 * SECOND);
        assert_true(has_loss(&home, "miner_unserved"));
    }
    assert_int_equal(inbox_count(home.hook, SOLVED), 0);
}

WORLD_TEST(upgrade_does_not_solve_a_refused_name)
{
    struct home home = begin(world, "upstream-url = old:3333");
    struct rig *rig = start_miner(&home, "ana.rig", nullptr);
    start_miner(&home, "ben.rig", nullptr);
    foreign_pool_settings(home.pool)->refused_user = rig_user(rig);
    coin_daemon_stop(home.daemon);
    keep_dialing(&home, rig, 20);
    world_advance(world, 3 * MINUTE);
    assert_true(shoal_upgrade(home.node));
    world_advance(world, 5 * MINUTE);
    assert_int_equal(inbox_count(home.hook, SOLVED), 0);
}

WORLD_TEST(logins_of_a_stranger_at_the_open_port_are_no_loss)
{
    static const struct rig_options strangers[] = {
        {.name = "eve.rig", .host = "far"},
        {.name = "eve.typo", .host = "far", .address = "nonsense"},
        {.name = "ana.off", .host = "far", .password = MINIMUM},
        {.name = "ana.rig", .host = "far", .password = MINIMUM}};
    struct home home = begin(world, "upstream-url = old:3333");
    struct rig *own = start_miner(&home, "ana.rig", nullptr);
    rig_disconnect(start_miner(&home, "ana.off", nullptr));
    coin_daemon_stop(home.daemon);
    keep_dialing(&home, own, 3);
    for (size_t i = 0; i < 4; i++) {
        struct rig *rig = rig_new(home.node, &strangers[i]);
        foreign_pool_settings(home.pool)->refused_user = i == 0 ? rig_user(rig) : nullptr;
        rig_submit(own, SHARE_FOREIGN);
        assert_int_equal(keep_dialing(&home, rig, 3), 0);
        assert_false(rig_has_job(rig));
        rig_disconnect(rig);
    }
}

static struct rig *start_miner_at(const struct home *home, const char *host)
{
    const struct rig_options options = {.name = "ana.rig", .host = host, .password = MINIMUM};
    struct rig *rig = rig_new(home->node, &options);
    assert_true(rig_connect(rig));
    world_until(home->world, rig_has_job(rig), SECOND);
    rig_submit(rig, SHARE_LINK);
    return rig;
}

WORLD_TEST(name_of_an_absent_worker_does_not_make_a_stranger_a_loss)
{
    struct home home = begin(world, "upstream-url = old:3333");
    rig_disconnect(start_miner(&home, "ana.rig", nullptr));
    shoal_stop(home.node);
    coin_daemon_stop(home.daemon);
    shoal_start(home.node);
    world_advance(world, MINUTE);
    const struct rig_options options = {.name = "ana.rig", .host = "far", .password = MINIMUM};
    assert_int_equal(keep_dialing(&home, rig_new(home.node, &options), 5), 0);
}

WORLD_TEST(miner_from_the_internet_without_work_is_a_notified_warning)
{
    struct home home = begin(world, "upstream-url = old:3333");
    struct rig *other = start_miner(&home, "ben.rig", nullptr);
    struct rig *rig = start_miner_at(&home, "far");
    rig_disconnect(rig);
    coin_daemon_stop(home.daemon);
    keep_dialing(&home, other, 5);
    assert_int_equal(keep_dialing(&home, rig, 20), 0);
    assert_int_equal(inbox_count(home.hook, "miner_unserved"), 1);
    assert_int_equal(inbox_count(home.hook, SOLVED), 0);
}

WORLD_TEST(miner_beside_the_node_stays_known_after_an_upgrade)
{
    struct home home = begin(world, "upstream-url = old:3333");
    start_miner_at(&home, "node");
    assert_true(shoal_upgrade(home.node));
    coin_daemon_stop(home.daemon);
    world_until(world, has_loss(&home, "miner_unserved"), 5 * MINUTE);
}

WORLD_TEST(outage_is_a_loss_for_a_miner_at_home_but_not_for_a_stranger)
{
    struct home home = begin(world, "");
    struct rig *stranger = rig_new(home.node, &(struct rig_options){.name = "eve", .host = "far"});
    assert_true(rig_connect(stranger));
    coin_daemon_stop(home.daemon);
    assert_int_equal(keep_dialing(&home, stranger, 5), 0);
    world_home_host(world, "cellar");
    struct rig *own = rig_new(home.node, &(struct rig_options){.name = "ana", .host = "cellar"});
    assert_int_equal(keep_dialing(&home, own, 2), 2);
}

WORLD_TEST(miner_beside_the_node_stays_known_at_a_new_address)
{
    struct home home = begin(world, "upstream-url = old:3333");
    const struct rig_options options = {.name = "ana", .password = MINIMUM, .host = "node"};
    struct rig *rig = rig_new(home.node, &options);
    coin_daemon_stop(home.daemon);
    world_advance(world, 3 * MINUTE);
    assert_int_equal(keep_dialing(&home, rig, 2), 2);
    host_change_address(shoal_host(home.node));
    assert_int_equal(keep_dialing(&home, rig, 20), 20);
    assert_true(has_loss(&home, "miner_unserved"));
    assert_int_equal(inbox_count(home.hook, SOLVED), 0);
}

WORLD_TEST(hashrate_of_the_pool_falls_when_mining_stops)
{
    struct scene scene = scene_begin(world);
    for (int i = 0; i < 11; i++) {
        world_advance(world, 30 * SECOND);
        rig_submit(scene.rig, SHARE_LINK);
    }
    double tenth = number_at(shoal_ask(scene.node, "status"), "pool_hashrate") / 10;
    rig_disconnect(scene.rig);
    world_advance(world, HOUR);
    struct json_value status = shoal_ask(scene.node, "status");
    assert_true(number_at(status, "pool_hashrate") < tenth);
    assert_true(number_at(status, "income.pool_hashrate") < tenth);
    assert_true(client_metric(client_with_role(scene.node, "viewer"),
                              "shoal_pool_hashrate_hashes_per_second") < tenth);
}

static double payment_wait_s(const struct scene *scene)
{
    struct client *client = client_new(scene->node, "phone");
    return number_at(client_read(client, "addresses/%s", rig_address(scene->rig)),
                     "earnings.next_payment_s");
}

WORLD_TEST(only_a_long_pause_of_the_pool_postpones_the_next_payment)
{
    struct scene scene = scene_begin(world);
    scene_share_payouts(&scene);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    scene_await_work(scene.node);
    double wait_s = payment_wait_s(&scene);
    world_advance(world, 4 * MINUTE);
    assert_true(payment_wait_s(&scene) == wait_s);
    world_advance(world, HOUR);
    assert_true(payment_wait_s(&scene) > 10 * wait_s);
}
