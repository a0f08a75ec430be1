// A node mines for the pool only while a peer shares its chain.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

#define SECRET        "secret = 5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a"
#define NO_SECRET     "upnp = 0"
#define WINDOW_BLOCKS 8

struct club {
    struct scene scene;
    struct shoal *nodes[2];
    struct rig *rigs[2];
};

static bool has_choice(struct shoal *node, const char *jobs, const char *code)
{
    struct json_value status = shoal_ask(node, "status");
    return json_text_equals(value_at(status, "choice.jobs"), jobs) &&
           (code == nullptr || json_text_equals(value_at(status, "choice.code"), code));
}

static bool both_have(const struct club *club, const char *jobs)
{
    return has_choice(club->nodes[0], jobs, nullptr) && has_choice(club->nodes[1], jobs, nullptr);
}

// On one LAN, no doubt about the internet line hides the rule.
static struct club begin(struct world *world, const char *both, const char *second)
{
    struct pool_error error;
    world_home_host(world, "founder");
    world_home_host(world, "friend");
    struct club club = {.scene = scene_prepare(world)};
    club.scene.pool.window_blocks = WINDOW_BLOCKS;
    assert_true(pool_finish(&club.scene.pool, &error));
    club.nodes[0] = club.scene.node = scene_add_node(&club.scene, "founder");
    club.nodes[1] = scene_add_node(&club.scene, "friend");
    shoal_configure(club.nodes[0], "%s", both);
    shoal_configure(club.nodes[1], "%s\n%s", both, second);
    scene_start(&club.scene);
    scene_wake_pool(&club.scene);
    shoal_seed(club.nodes[1], club.nodes[0]);
    shoal_start(club.nodes[1]);
    world_until(world, both_have(&club, "pool"), MINUTE);
    world_advance(world, MINUTE);
    club.rigs[0] = club.scene.rig;
    club.rigs[1] = rig_start(club.nodes[1], "ben");
    return club;
}

// After a short outage, the nodes connect again, but the friend cannot fetch the founder's links.
static void narrow_line(const struct club *club)
{
    struct world *world = club->scene.world;
    struct host *a = shoal_host(club->nodes[0]), *b = shoal_host(club->nodes[1]);
    world_cut(world, a, b);
    for (int i = 0; i < 8; i++) {
        rig_submit(club->rigs[0], SHARE_LINK);
        world_advance(world, 9 * SECOND);
    }
    world_heal(world);
    host_set_narrow(a, b, true);
}

static void repair_line(const struct club *club)
{
    host_set_narrow(shoal_host(club->nodes[0]), shoal_host(club->nodes[1]), false);
}

static void assert_narrow_line_costs_no_credit(struct world *world, const char *settings)
{
    struct club club = begin(world, settings, "");
    const char *link = rig_submit(club.rigs[1], SHARE_LINK);
    world_advance(world, 15 * SECOND);
    narrow_line(&club);
    world_advance(world, 30 * SECOND);
    assert_true(has_choice(club.nodes[0], "pool", nullptr));
    world_until(world, both_have(&club, "solo"), 3 * MINUTE);
    int64_t height = node_height(club.nodes[0]);
    for (size_t i = 0; i < 10; i++) {
        assert_true(has_choice(club.nodes[0], "solo", "apart") && both_have(&club, "solo"));
        rig_submit(club.rigs[i % 2], SHARE_LINK);
        world_advance(world, MINUTE);
    }
    assert_false(truth_at(shoal_ask(club.nodes[0], "chain"), "may_mint"));
    assert_true(shoal_upgrade(club.nodes[0]));
    for (int i = 0; i < 12; i++) {
        world_advance(world, 10 * SECOND);
        assert_true(has_choice(club.nodes[0], "solo", nullptr));
    }
    repair_line(&club);
    world_until(world, both_have(&club, "pool"), 5 * MINUTE);
    assert_int_equal(node_height(club.nodes[1]), height);
    assert_true(node_credits(club.nodes[0], link));
}

WORLD_TEST(members_whose_line_passes_no_shares_mine_solo_and_lose_no_credit)
{
    assert_narrow_line_costs_no_credit(world, SECRET);
}

WORLD_TEST(pool_without_a_secret_needs_a_peer_on_the_chain_too)
{
    assert_narrow_line_costs_no_credit(world, NO_SECRET);
}

WORLD_TEST(owner_is_told_until_a_peer_has_the_chain_again)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct club club = begin(world, NO_SECRET, "");
    shoal_configure(club.nodes[0], "notify = http://hook/");
    shoal_reload(club.nodes[0]);
    const struct lasting lasting = {.node = club.nodes[0], .hook = hook};
    narrow_line(&club);
    lasting_keep("apart", &lasting);
    repair_line(&club);
    lasting_end("apart", &lasting);
}

WORLD_TEST(member_that_is_apart_prefers_its_fall_back_pool)
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct club club =
        begin(world, SECRET "\nupstream-url = other:3333\nupstream-user = ana.{worker}", "");
    narrow_line(&club);
    world_until(world, rig_works_on(club.rigs[0], foreign_pool_tip(other)), 3 * MINUTE);
    assert_true(has_choice(club.nodes[0], "solo", "apart"));
}

WORLD_TEST(member_that_is_apart_and_loses_its_peer_learns_how_to_go_on_alone)
{
    struct club club = begin(world, NO_SECRET, "");
    narrow_line(&club);
    world_until(world, has_choice(club.nodes[0], "solo", "apart"), 3 * MINUTE);
    assert_null(strstr(shoal_try(club.nodes[0], "status").out, "first-node"));
    shoal_stop(club.nodes[1]);
    world_advance(world, MINUTE);
    assert_non_null(strstr(shoal_try(club.nodes[0], "status").out, "first-node"));
}

WORLD_TEST(site_needs_no_peer_on_its_chain)
{
    struct club club = begin(world, SECRET "\nsite = 1", "");
    narrow_line(&club);
    world_advance(world, 10 * MINUTE);
    assert_true(has_choice(club.nodes[0], "pool", nullptr));
}

// The founder's clock is so late that it ignores the friend's links, and still lends templates.
WORLD_TEST(borrower_that_is_apart_mines_solo_on_the_borrowed_template)
{
    struct club club = begin(world, SECRET, "daemon =");
    host_set_clock(shoal_host(club.nodes[0]), -30 * MINUTE);
    world_advance(world, 20 * MINUTE);
    rig_submit(club.rigs[1], SHARE_LINK);
    world_until(world, has_choice(club.nodes[1], "solo", "apart"), 2 * MINUTE + 10 * SECOND);
    assert_string_equal(text_at(shoal_ask(club.nodes[1], "status"), "choice.source"), "peers");
    assert_true(rig_works_on(club.rigs[1], coin_daemon_tip(club.scene.daemon).id));
}

WORLD_TEST(idle_club_gives_its_first_device_jobs_for_the_pool)
{
    struct club club = begin(world, SECRET, "");
    for (int i = 0; i < 3 * WINDOW_BLOCKS; i++) {
        coin_daemon_mine(club.scene.daemon, 1);
        world_advance(world, 10 * MINUTE);
        assert_true(both_have(&club, "pool"));
    }
}

// No node fetches links that have left the window, so the two keep different best links.
WORLD_TEST(idle_members_with_different_links_mine_for_the_pool)
{
    for (int restarts = 0; restarts < 2; restarts++, world = world_begin_again(world)) {
        struct club club = begin(world, SECRET, "");
        narrow_line(&club);
        if (restarts)
            shoal_stop(club.nodes[1]);
        for (int i = 0; i < 2 * WINDOW_BLOCKS; i++) {
            coin_daemon_mine(club.scene.daemon, 1);
            world_advance(world, MINUTE);
        }
        repair_line(&club);
        if (restarts)
            shoal_start(club.nodes[1]);
        world_until(world, both_have(&club, "pool"), 2 * MINUTE);
        world_advance(world, HOUR);
        assert_true(both_have(&club, "pool"));
        const char *link = rig_submit(rig_start(club.nodes[1], "cho"), SHARE_LINK);
        world_advance(world, 5 * MINUTE);
        assert_true(both_have(&club, "pool"));
        assert_string_equal(text_at(shoal_ask(club.nodes[0], "status"), "tip.id"), link);
    }
}

// The others have last told each other of their work when it was new.
WORLD_TEST(newcomer_of_an_idle_club_gets_jobs_for_the_pool)
{
    struct club club = begin(world, SECRET, "");
    for (int i = 0; i < 2 * WINDOW_BLOCKS; i++) {
        coin_daemon_mine(club.scene.daemon, 1);
        world_advance(world, MINUTE);
    }
    struct shoal *third = scene_add_node(&club.scene, "third");
    shoal_configure(third, SECRET);
    shoal_seed(third, club.nodes[0]);
    shoal_start(third);
    world_until(world, has_choice(third, "pool", nullptr), 6 * SECOND);
    world_advance(world, HOUR);
    assert_true(has_choice(third, "pool", nullptr) && both_have(&club, "pool"));
}

// The founder's full node has stalled, so the work in its HELLO never ages.
WORLD_TEST(claim_that_is_a_window_old_counts_as_no_work)
{
    struct club club = begin(world, SECRET, "");
    struct coin_daemon *healthy = coin_daemon_new(world, "healthy", "devchain");
    coin_daemon_connect(club.scene.daemon, healthy);
    shoal_stop(club.nodes[1]);
    world_advance(world, SECOND);
    shoal_run(club.nodes[0], "first-node on");
    world_advance(world, SECOND);
    rig_submit(club.rigs[0], SHARE_LINK);
    shoal_configure(club.nodes[0], "borrow-templates = 0");
    shoal_reload(club.nodes[0]);
    coin_daemon_isolate(club.scene.daemon, true);
    for (int i = 0; i < 2 * WINDOW_BLOCKS; i++) {
        coin_daemon_mine(healthy, 1);
        world_advance(world, MINUTE);
    }
    shoal_configure(club.nodes[1], "daemon = %s", coin_daemon_url(healthy));
    shoal_start(club.nodes[1]);
    world_advance(world, 5 * MINUTE);
    assert_true(node_height(club.nodes[1]) < node_height(club.nodes[0]));
    assert_true(has_choice(club.nodes[1], "pool", nullptr));
}

WORLD_TEST(reload_ends_the_rules_of_a_site)
{
    struct club club = begin(world, SECRET, "site = 1");
    shoal_stop(club.nodes[0]);
    world_advance(world, 5 * MINUTE);
    assert_true(has_choice(club.nodes[1], "pool", nullptr));
    shoal_configure(club.nodes[1], "site = 0");
    shoal_reload(club.nodes[1]);
    world_until(world, has_choice(club.nodes[1], "solo", nullptr), SECOND);
    world_until(world, has_choice(club.nodes[1], "solo", "alone"), 3 * MINUTE);
}
