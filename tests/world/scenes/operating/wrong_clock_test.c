// A node keeps its records while the clock of its machine is wrong, and deletes old ones when time
// has really passed.
#include <stdlib.h>
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

#define YEAR (365 * DAY)

struct site {
    struct scene scene;
    struct inbox *hook;
    struct client *client;
};

// One worker mines. A second one has left, which the hook was told.
static struct site begin(struct world *world)
{
    struct site site = {.scene = scene_prepare(world), .hook = inbox_new(world, "hook")};
    shoal_configure(site.scene.node, "notify-away = 1\nnotify = http://hook/");
    scene_start(&site.scene);
    site.client = client_with_role(site.scene.node, "viewer");
    struct rig *gone = rig_start(site.scene.node, "ana.gone");
    rig_submit(gone, SHARE_PLAIN);
    rig_submit(site.scene.rig, SHARE_PLAIN);
    world_advance(world, 10 * SECOND);
    rig_disconnect(gone);
    world_until(world, inbox_count(site.hook, "worker_away") == 1, 2 * MINUTE);
    return site;
}

static struct json_value read_page(const struct site *site, const char *part)
{
    return client_read(site->client, "addresses/%s%s", rig_address(site->scene.rig), part);
}

static int64_t shares_of_the_week(const struct site *site)
{
    struct json_value week = value_at(read_page(site, ""), "history.week");
    int64_t shares = 0;
    for (struct json_value hour = json_first(week); json_exists(hour); hour = json_next(hour))
        shares += integer_at(hour, "2");
    return shares;
}

static size_t workers_in_statement(const struct site *site, const char *days)
{
    return count_at(read_page(site, world_text(site->scene.world, "/statement?%s", days)),
                    "workers");
}

// A miner gets no work from a clock that is behind. Returns the number of its shares.
static int64_t mine_with_wrong_clock(const struct site *site, int64_t ahead_ms)
{
    world_advance(site->scene.world, 2 * MINUTE);
    if (ahead_ms < 0)
        return 0;
    // A miner of Stratum V2 would refuse the certificate, which has the wrong date.
    rig_submit(rig_start_with(site->scene.node, "ana.rig", RIG_V1, nullptr), SHARE_PLAIN);
    world_advance(site->scene.world, 2 * MINUTE);
    return 1;
}

static void assert_all_is_kept(const struct site *site, int64_t shares)
{
    struct world *world = site->scene.world;
    host_set_clock(shoal_host(site->scene.node), 0);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(integer_at(read_page(site, ""), "workers_count"), 2);
    assert_int_equal(shares_of_the_week(site), shares);
    assert_int_equal(workers_in_statement(site, "since=2027-01-01&until=2027-01-01"), 2);
    assert_int_equal(inbox_count(site->hook, "summary"), 0);
    rig_submit(rig_start(site->scene.node, "ana.gone"), SHARE_PLAIN);
    world_until(world, inbox_count(site->hook, "worker_back") > 0, 2 * MINUTE);
}

static void jump(struct world *world, int64_t ahead_ms)
{
    struct site site = begin(world);
    host_set_clock(shoal_host(site.scene.node), ahead_ms);
    assert_all_is_kept(&site, 2 + mine_with_wrong_clock(&site, ahead_ms));
}

WORLD_TEST(clock_that_jumps_ahead_deletes_nothing)
{
    jump(world, 4 * YEAR);
}

WORLD_TEST(clock_that_jumps_back_deletes_nothing)
{
    jump(world, -4 * YEAR);
}

// The second start finds what the first one has stored.
static void start_twice(struct world *world, int64_t ahead_ms)
{
    struct site site = begin(world);
    int64_t shares = 2;
    shoal_ask(site.scene.node,
              "{\"command\":\"miners/ban\",\"address\":\"192.0.2.1\",\"seconds\":3600}");
    for (int i = 0; i < 2; i++) {
        shoal_stop(site.scene.node);
        host_set_clock(shoal_host(site.scene.node), ahead_ms);
        shoal_start(site.scene.node);
        shares += mine_with_wrong_clock(&site, ahead_ms);
    }
    assert_all_is_kept(&site, shares);
    assert_true(integer_at(read_page(&site, ""), "last_share_at") < WORLD_START_S + 3600);
    shoal_stop(site.scene.node);
    shoal_start(site.scene.node);
    assert_true(truth_at(
        shoal_ask(site.scene.node, "{\"command\":\"miners/unban\",\"address\":\"192.0.2.1\"}"),
        "was_banned"));
}

WORLD_TEST(clock_that_is_ahead_at_the_start_deletes_nothing)
{
    start_twice(world, 4 * YEAR);
}

WORLD_TEST(clock_that_is_behind_at_the_start_deletes_nothing)
{
    start_twice(world, -4 * YEAR);
}

static void start_ahead_for_ten_blocks(const struct site *site)
{
    shoal_stop(site->scene.node);
    host_set_clock(shoal_host(site->scene.node), 3 * DAY);
    shoal_start(site->scene.node);
    for (int i = 0; i < 10; i++) {
        world_advance(site->scene.world, MINUTE);
        coin_daemon_mine(site->scene.daemon, 1);
    }
    world_advance(site->scene.world, MINUTE);
}

WORLD_TEST(statement_has_the_day_of_the_blocks_once_they_refute_a_clock_that_is_ahead)
{
    struct site site = begin(world);
    struct shoal *node = site.scene.node;
    // The second start finds the stored verdict on old blocks, but has measured none.
    for (size_t start = 0; start < 2; start++) {
        start_ahead_for_ten_blocks(&site);
        const char *name = world_text(world, "ana.new%zu", start);
        rig_submit(rig_start_with(node, name, RIG_V1, nullptr), SHARE_PLAIN);
    }
    site.client = client_with_role(node, "viewer");
    assert_int_equal(workers_in_statement(&site, "since=2027-01-01&until=2027-01-01"), 4);
    assert_int_equal(workers_in_statement(&site, "since=2027-01-02"), 0);
    assert_int_equal(inbox_count(site.hook, "summary"), 0);
}

WORLD_TEST(day_of_the_blocks_outlasts_a_live_upgrade_and_the_correction_of_the_clock)
{
    struct site site = begin(world);
    struct shoal *node = site.scene.node;
    start_ahead_for_ten_blocks(&site);
    assert_true(shoal_upgrade(node));
    world_advance(world, MINUTE);
    rig_submit(rig_start_with(node, "ana.upgraded", RIG_V1, nullptr), SHARE_PLAIN);
    host_set_clock(shoal_host(node), 0);
    coin_daemon_mine(site.scene.daemon, 1);
    world_advance(world, MINUTE);
    rig_submit(rig_start_with(node, "ana.corrected", RIG_V1, nullptr), SHARE_PLAIN);
    world_advance(world, 2 * MINUTE);
    site.client = client_with_role(node, "viewer");
    assert_int_equal(workers_in_statement(&site, "since=2027-01-01&until=2027-01-01"), 4);
    assert_int_equal(shares_of_the_week(&site), 4);
    assert_int_equal(inbox_count(site.hook, "summary"), 0);
}

static void mine_each_ten_minutes(const struct scene *scene, int count)
{
    for (int i = 0; i < count; i++) {
        coin_daemon_mine(scene->daemon, 1);
        world_advance(scene->world, 10 * MINUTE);
    }
}

WORLD_TEST(late_daemon_sets_no_books_back_while_a_peer_has_newer_headers)
{
    const struct scene scene = scene_begin(world);
    struct site site = {.scene = scene};
    site.scene.daemon = coin_daemon_new(world, "late", "devchain");
    coin_daemon_connect(site.scene.daemon, scene.daemon);
    struct shoal *member = scene_add_node(&site.scene, "member");
    shoal_seed(member, scene.node);
    shoal_start(member);
    scene_await_work(member);
    shoal_stop(member);
    shoal_stop(scene.node);
    coin_daemon_set_delay(site.scene.daemon, 3 * HOUR);
    world_advance(world, 21 * HOUR);
    mine_each_ten_minutes(&scene, 19);
    shoal_start(scene.node);
    shoal_start(member);
    mine_each_ten_minutes(&scene, 12);
    site.scene.rig = rig_start_with(member, "ben.rig", RIG_V1, nullptr);
    rig_submit(site.scene.rig, SHARE_PLAIN);
    coin_daemon_set_delay(site.scene.daemon, 0);
    mine_each_ten_minutes(&scene, 1);
    site.client = client_with_role(member, "viewer");
    assert_int_equal(workers_in_statement(&site, "since=2027-01-02&until=2027-01-02"), 1);
}

static void stay_off(struct site *site, int64_t ms)
{
    shoal_stop(site->scene.node);
    coin_daemon_stop(site->scene.daemon);
    world_advance(site->scene.world, ms);
    coin_daemon_start(site->scene.daemon);
    shoal_start(site->scene.node);
    world_advance(site->scene.world, 2 * MINUTE);
    site->client = client_with_role(site->scene.node, "viewer"); // the old token has expired
}

WORLD_TEST(node_that_was_off_for_years_deletes_old_records_once_a_block_confirms_that)
{
    struct site site = begin(world);
    stay_off(&site, YEAR);
    assert_int_equal(integer_at(read_page(&site, ""), "workers_count"), 2);
    coin_daemon_mine(site.scene.daemon, 1);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(integer_at(read_page(&site, ""), "workers_count"), 0);
    rig_submit(rig_start(site.scene.node, "ana.rig"), SHARE_PLAIN);
    world_advance(world, MINUTE);
    assert_int_equal(shares_of_the_week(&site), 1);
    assert_int_equal(workers_in_statement(&site, "since=2027-01-01&until=2027-01-01"), 2);
    assert_int_equal(workers_in_statement(&site, "since=2028-01-01&until=2028-01-01"), 1);

    stay_off(&site, 3 * YEAR);
    coin_daemon_mine(site.scene.daemon, 1);
    world_advance(world, 2 * MINUTE);
    host_set_clock(shoal_host(site.scene.node), -3 * YEAR); // statements end three years back
    assert_int_equal(workers_in_statement(&site, "since=2027-01-01&until=2027-01-01"), 0);
    assert_int_equal(workers_in_statement(&site, "since=2028-01-01&until=2028-01-01"), 1);
}

static void mine(void *daemon)
{
    coin_daemon_mine(daemon, 1);
}

WORLD_TEST(only_the_right_time_solves_a_wrong_clock)
{
    struct site site = begin(world);
    struct shoal *node = site.scene.node;
    struct lasting lasting = {node, site.hook, .span_ms = 7 * MINUTE};
    shoal_stop(node);
    world_advance(world, 4 * HOUR); // the pool's start must not be the evidence
    coin_daemon_mine(site.scene.daemon, 11);
    host_set_clock(shoal_host(node), -3 * HOUR);
    shoal_start(node);
    world_until(world, inbox_count(site.hook, "\"clock\"") > 0, 5 * MINUTE);
    coin_daemon_stop(site.scene.daemon);
    lasting_keep("clock", &lasting);
    host_set_clock(shoal_host(node), 0);
    coin_daemon_start(site.scene.daemon);
    lasting.step = mine;
    lasting.context = site.scene.daemon;
    lasting.step_ms = 5 * MINUTE;
    lasting_end("clock", &lasting);
}

WORLD_TEST(clock_that_three_peers_have_shown_wrong_stays_so_when_fewer_remain)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct cluster cluster = cluster_begin(world, 3);
    struct shoal *node = scene_add_node(&cluster.scene, "late");
    shoal_seed(node, cluster.nodes[0]);
    shoal_configure(node, "notify = http://hook/");
    host_set_clock(shoal_host(node), 30 * MINUTE);
    shoal_start(node);
    world_until(world, inbox_count(hook, "\"clock\"") > 0, 15 * MINUTE);
    const struct lasting lasting = {node, hook, .span_ms = 7 * MINUTE};
    shoal_stop(cluster.nodes[2]);
    lasting_keep("clock", &lasting);
    shoal_stop(cluster.nodes[1]);
    shoal_stop(cluster.nodes[0]);
    lasting_keep("clock", &lasting);
    host_set_clock(shoal_host(node), 0);
    shoal_start(cluster.nodes[0]);
    lasting_end("clock", &lasting);
}

static double number_of(struct json_value value, const char *path)
{
    double number = -1;
    assert_true(json_to_double(value_at(value, path), &number));
    return number;
}

struct day_figures {
    double worker, address, shares;
};

// The figures of the last day, after a power cut and a boot with a clock that is this far off. NTP
// sets it after 15 seconds, and then the full node has loaded.
static struct day_figures cut_power(struct world *world, int64_t off_ms, int64_t ahead_ms)
{
    struct site site = begin(world);
    struct shoal *node = site.scene.node;
    for (int i = 0; i < 65; i++) { // a part of the figures is only in the log of work
        rig_submit(site.scene.rig, SHARE_PLAIN);
        world_advance(world, 2 * MINUTE);
    }
    shoal_kill(node);
    coin_daemon_skip(site.scene.daemon, (unsigned)(off_ms / (10 * MINUTE)));
    coin_daemon_stop(site.scene.daemon);
    host_set_clock(shoal_host(node), ahead_ms);
    shoal_start(node);
    world_advance(world, 15 * SECOND);
    host_set_clock(shoal_host(node), 0);
    coin_daemon_start(site.scene.daemon);
    scene_await_work(node);
    struct json_value miner =
        client_read(client_with_role(node, "viewer"), "addresses/%s", rig_address(site.scene.rig));
    struct json_value worker = client_read(client_with_role(node, "viewer"), "workers/%s?name=rig",
                                           rig_address(site.scene.rig));
    return (struct day_figures){number_of(worker, "worker.hashrate_24h"),
                                number_of(miner, "hashrate_24h"),
                                number_of(shoal_ask(node, "status"), "efficiency.shares")};
}

WORLD_TEST(power_cut_shows_alike_with_and_without_a_real_time_clock)
{
    static const int64_t cuts_ms[] = {5 * HOUR, 3 * DAY};
    for (size_t i = 0; i < 2; i++) {
        const struct day_figures right = cut_power(world, cuts_ms[i], 0);
        // The time of the cut, that of an earlier save of the clock, and 1970.
        const int64_t clocks_ms[] = {-cuts_ms[i], -cuts_ms[i] - 50 * MINUTE, -57 * YEAR};
        for (size_t k = 0; k < 3; k++) {
            world = world_begin_again(world);
            const struct day_figures shown = cut_power(world, cuts_ms[i], clocks_ms[k]);
            assert_in_range((uint64_t)(100 * shown.worker / right.worker), 95, 105);
            assert_in_range((uint64_t)(100 * shown.address / right.address), 95, 105);
            assert_true(shown.shares == right.shares);
        }
        world = world_begin_again(world);
    }
}

static bool has_clock_alert(struct shoal *node)
{
    return strstr(json_as_text(shoal_world(node), value_at(shoal_ask(node, "status"), "alerts")),
                  "clock") != nullptr;
}

// Three peers prove an error, and a lone seed gives a hint.
WORLD_TEST(old_clocks_of_peers_accuse_no_member_whose_blocks_are_on_time)
{
    static const struct {
        size_t peers;
        int64_t peers_ms, member_ms;
    } cases[] = {{1, -3 * DAY, 0}, {1, 0, 3 * DAY}, {3, -40 * MINUTE, 0}, {3, 0, 40 * MINUTE}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct cluster cluster = cluster_begin(world, cases[i].peers);
        struct shoal *member = scene_add_node(&cluster.scene, "member");
        shoal_seed(member, cluster.nodes[0]);
        for (size_t k = 0; k < cluster.count; k++) {
            shoal_stop(cluster.nodes[k]);
            host_set_clock(shoal_host(cluster.nodes[k]), cases[i].peers_ms);
            shoal_start(cluster.nodes[k]);
        }
        host_set_clock(shoal_host(member), cases[i].member_ms);
        shoal_start(member);
        world_advance(world, 5 * MINUTE);
        assert_false(cases[i].member_ms == 0 && has_clock_alert(member));
        for (int blocks = 0; blocks < 3; blocks++) {
            world_advance(world, MINUTE);
            coin_daemon_mine(cluster.scene.daemon, 1);
            world_advance(world, 25 * MINUTE);
            assert_int_equal(has_clock_alert(member), cases[i].member_ms != 0);
        }
        assert_int_equal(shoal_logged(member, "network:  seconds_ahead"), 0);
        world = world_begin_again(world);
    }
}

static bool clocks_differ(struct shoal *node)
{
    return strstr(json_as_text(shoal_world(node), value_at(shoal_ask(node, "status"), "alerts")),
                  "\"clocks_differ\"") != nullptr;
}

static void restart_with_clock(struct cluster *cluster, size_t i, int64_t ahead_ms)
{
    shoal_stop(cluster->nodes[i]);
    host_set_clock(shoal_host(cluster->nodes[i]), ahead_ms);
    cluster_revive(cluster, i);
    cluster_await_mesh(cluster, MINUTE);
}

WORLD_TEST(both_members_of_a_club_are_warned_of_clocks_over_a_minute_apart)
{
    static const int64_t offsets_s[] = {50, -50, 70, -70, 540};
    for (size_t i = 0; i < sizeof(offsets_s) / sizeof(offsets_s[0]); i++) {
        struct cluster cluster = cluster_begin(world, 2);
        world_advance(world, 5 * MINUTE); // no clock is behind the start of the pool
        restart_with_clock(&cluster, 1, offsets_s[i] * SECOND);
        world_advance(world, 4 * MINUTE);
        for (size_t k = 0; k < 2; k++) {
            assert_int_equal(clocks_differ(cluster.nodes[k]), llabs(offsets_s[i]) > 60);
            struct json_value status = shoal_ask(cluster.nodes[k], "status");
            assert_string_equal(text_at(status, "choice.jobs"), "pool");
            assert_string_equal(text_at(status, "choice.supply"), "own");
            assert_true(rig_has_job(cluster.rigs[k]));
        }
        host_set_clock(shoal_host(cluster.nodes[1]), 0);
        world_until(world, !clocks_differ(cluster.nodes[0]) && !clocks_differ(cluster.nodes[1]),
                    70 * SECOND);
        world = world_begin_again(world);
    }
}

static int64_t true_time_s(struct world *world)
{
    return world_start(world) + world_elapsed(world) / SECOND;
}

// By its own clock, the other member would hold this link for eight minutes.
WORLD_TEST(member_with_a_fast_clock_dates_its_links_by_its_peer)
{
    struct cluster cluster = cluster_begin(world, 2);
    restart_with_clock(&cluster, 1, 9 * MINUTE);
    world_advance(world, MINUTE);
    const char *id = rig_submit(cluster.rigs[1], SHARE_LINK);
    world_until(world, node_credits(cluster.nodes[0], id), 5 * SECOND);
    assert_in_range(integer_at(shoal_ask(cluster.nodes[0], "status"), "tip.time"),
                    true_time_s(world) - 40, true_time_s(world));
}

WORLD_TEST(slowest_peer_dates_the_links_by_at_most_ten_minutes_and_no_block)
{
    struct cluster cluster = cluster_begin(world, 3);
    world_advance(world, HOUR);
    restart_with_clock(&cluster, 2, -15 * MINUTE);
    world_advance(world, MINUTE);
    assert_in_range(rig_job(cluster.rigs[0])->time, true_time_s(world) - 70, true_time_s(world));
    const char *id = rig_submit(cluster.rigs[0], SHARE_LINK);
    world_until(world, node_credits(cluster.nodes[1], id), 5 * SECOND);
    assert_in_range(integer_at(shoal_ask(cluster.nodes[1], "status"), "tip.time"),
                    true_time_s(world) - 640, true_time_s(world) - 600);

    shoal_stop(cluster.nodes[2]);
    world_advance(world, MINUTE);
    rig_submit(cluster.rigs[0], SHARE_LINK);
    assert_in_range(integer_at(shoal_ask(cluster.nodes[0], "status"), "tip.time"),
                    true_time_s(world) - 40, true_time_s(world));
}

// After its own link, the member with the wrong clock hears a HELLO before it sends its next one.
WORLD_TEST(warning_ends_at_both_members_if_the_right_one_greets_first)
{
    struct cluster cluster = cluster_begin(world, 2);
    restart_with_clock(&cluster, 1, 9 * MINUTE);
    world_advance(world, 4 * MINUTE + 25 * SECOND);
    assert_true(clocks_differ(cluster.nodes[0]) && clocks_differ(cluster.nodes[1]));
    rig_submit(cluster.rigs[1], SHARE_LINK);
    world_advance(world, 11 * SECOND);
    host_set_clock(shoal_host(cluster.nodes[1]), 0);
    world_until(world, !clocks_differ(cluster.nodes[0]) && !clocks_differ(cluster.nodes[1]),
                2 * MINUTE);
}

WORLD_TEST(only_the_odd_one_of_three_members_is_warned_until_its_clock_is_set)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct cluster cluster = cluster_begin(world, 3);
    shoal_configure(cluster.nodes[2], "notify = http://hook/");
    restart_with_clock(&cluster, 2, 5 * MINUTE);
    const struct lasting lasting = {cluster.nodes[2], hook, .span_ms = 7 * MINUTE};
    lasting_keep("clocks_differ", &lasting);
    assert_false(clocks_differ(cluster.nodes[0]) || clocks_differ(cluster.nodes[1]));
    host_set_clock(shoal_host(cluster.nodes[2]), 0);
    lasting_end("clocks_differ", &lasting);
}

static void assert_no_warning_for(const struct cluster *cluster, int64_t ms)
{
    for (; ms > 0; ms -= 5 * SECOND) {
        world_advance(cluster->scene.world, 5 * SECOND);
        assert_false(clocks_differ(cluster->nodes[0]) || clocks_differ(cluster->nodes[1]));
    }
}

WORLD_TEST(clock_that_is_set_soon_after_a_boot_warns_no_member)
{
    struct cluster cluster = cluster_begin(world, 2);
    world_advance(world, 10 * MINUTE);
    restart_with_clock(&cluster, 1, -5 * MINUTE);
    assert_no_warning_for(&cluster, 2 * MINUTE);
    host_set_clock(shoal_host(cluster.nodes[1]), 0);
    assert_no_warning_for(&cluster, 10 * MINUTE);
}
