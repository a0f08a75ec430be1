// Full nodes that expire: the owner is notified when that is announced, and three days before.
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"

#define DAY_S    INT64_C(86400)
#define EXPIRY_S INT64_C(1802692800) // 2027-02-15 12:00 UTC
#define NOTICE   "\"code\":\"daemon_version\""
#define SOLVED   "\"event\":\"solved\""

static const char cash_warning[] = "It is old. Upgrade, or add expire=0 to the file.";

struct home {
    struct scene scene;
    struct inbox *hook;
};

static struct home prepare(struct world *world, int64_t start_s, bool is_cash)
{
    world_set_start(world, start_s);
    struct home home = {is_cash ? scene_prepare_cash(world) : scene_prepare(world),
                        inbox_new(world, "hook")};
    shoal_configure(home.scene.node, "notify = http://hook/");
    return home;
}

static void announce(struct coin_daemon *daemon, int64_t expiry_s)
{
    coin_daemon_set_expiry(daemon, expiry_s);
    coin_daemon_set_warning(daemon, cash_warning);
}

// Lets ten minutes pass. The owner then has this many notices that name the day.
static void assert_told(const struct home *home, const char *day, size_t count)
{
    size_t dated = 0;
    world_advance(home->scene.world, 10 * MINUTE);
    for (struct json_value message = json_first(inbox_messages(home->hook, NOTICE));
         json_exists(message); message = json_next(message)) {
        if (json_text_equals(value_at(message, "body.event"), "problem") &&
            strstr(text_at(message, "body.title"), day) != nullptr)
            dated++;
    }
    assert_int_equal(dated, count);
}

// Only the restore on a new machine repeats a notice, because the backup may be older than its
// all-clear.
static void restart_upgrade_and_restore(struct shoal *node, const char *backup)
{
    shoal_run(node, "backup %s.%s", shoal_data(node), backup);
    shoal_stop(node);
    shoal_lose_data(node);
    shoal_run(node, "restore %s.%s --replace", shoal_data(node), backup);
    shoal_start(node);
    shoal_run(node, "first-node on");
    world_advance(shoal_world(node), 3 * MINUTE);
    assert_true(shoal_upgrade(node));
}

WORLD_TEST(expiry_is_notified_with_its_date_and_again_three_days_before)
{
    struct home home = prepare(world, EXPIRY_S - 3 * DAY_S - 1800, true);
    announce(home.scene.daemon, EXPIRY_S);
    scene_start(&home.scene);
    assert_told(&home, "2027-02-15", 1);
    restart_upgrade_and_restore(home.scene.node, "first");
    assert_told(&home, "2027-02-15", 2);
    assert_told(&home, "2027-02-15", 3);
    restart_upgrade_and_restore(home.scene.node, "second");
    assert_told(&home, "2027-02-15", 4);
    assert_int_equal(inbox_count(home.hook, SOLVED), 0);
}

WORLD_TEST(reminder_that_is_due_while_the_node_is_off_follows_its_start)
{
    struct home home = prepare(world, EXPIRY_S - 3 * DAY_S - 1800, true);
    announce(home.scene.daemon, EXPIRY_S);
    scene_start(&home.scene);
    assert_told(&home, "2027-02-15", 1);
    shoal_stop(home.scene.node);
    world_advance(world, HOUR);
    shoal_start(home.scene.node);
    assert_told(&home, "2027-02-15", 2);
}

WORLD_TEST(updated_full_node_gets_an_all_clear_and_no_reminder)
{
    struct home home = prepare(world, EXPIRY_S - 3 * DAY_S - 900, true);
    announce(home.scene.daemon, EXPIRY_S);
    scene_start(&home.scene);
    assert_told(&home, "2027-02-15", 1);
    coin_daemon_set_warning(home.scene.daemon, nullptr);
    coin_daemon_set_expiry(home.scene.daemon, EXPIRY_S + 365 * DAY_S);
    assert_told(&home, "", 1);
    assert_int_equal(inbox_count(home.hook, SOLVED), 1);
}

// Bitcoin Cash Node reports only one warning, and prefers that about a fork.
WORLD_TEST(other_warning_does_not_hide_the_expiry)
{
    struct home home = prepare(world, EXPIRY_S - 30 * DAY_S - 900, true);
    coin_daemon_set_expiry(home.scene.daemon, EXPIRY_S);
    coin_daemon_set_warning(home.scene.daemon, "A long fork exists.");
    scene_start(&home.scene);
    assert_told(&home, "", 0);
    assert_told(&home, "2027-02-15", 1);
}

WORLD_TEST(expiry_without_a_usable_date_is_notified_once)
{
    const int64_t dates[] = {0, 1, INT64_MIN, INT64_MAX, 1000 * EXPIRY_S, EXPIRY_S + 365 * DAY_S};
    struct home home = prepare(world, EXPIRY_S - 3 * DAY_S - 1800, true);
    scene_start(&home.scene);
    for (size_t i = 0; i < sizeof(dates) / sizeof(dates[0]); i++) {
        announce(home.scene.daemon, dates[i]);
        assert_told(&home, "", 1);
    }
    assert_told(&home, "-", 0);
}

WORLD_TEST(each_of_two_full_nodes_is_notified_with_its_own_date)
{
    struct home home = prepare(world, EXPIRY_S - 3 * DAY_S - 1500, true);
    struct coin_daemon *spare = coin_daemon_new(world, "spare", COIN_DAEMON_CASH);
    shoal_configure(home.scene.node, "daemon = %s\ndaemon = %s", coin_daemon_url(home.scene.daemon),
                    coin_daemon_url(spare));
    announce(spare, EXPIRY_S);
    scene_start(&home.scene);
    assert_told(&home, "2027-02-15", 1);
    announce(home.scene.daemon, EXPIRY_S + 26 * DAY_S);
    assert_told(&home, "2027-03-13", 1);
    assert_told(&home, "2027-02-15", 2);
    assert_told(&home, "", 3);
}

// Knots has a list of warnings, and gives only a day. It has another warning after the expiry.
WORLD_TEST(expiry_of_knots_is_notified_twice_and_does_not_end_by_itself)
{
    struct home home = prepare(world, EXPIRY_S - DAY_S / 2 - 3 * DAY_S - 900, false);
    coin_daemon_set_warning(home.scene.daemon,
                            "This software expires soon. Before 2027-02-15, act.");
    scene_start(&home.scene);
    assert_told(&home, "2027-02-15", 1);
    assert_told(&home, "2027-02-15", 2);
    coin_daemon_set_warning(home.scene.daemon, "This software is expired. Act.");
    assert_told(&home, "", 2);
    assert_int_equal(inbox_count(home.hook, SOLVED), 0);
}
