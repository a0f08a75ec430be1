// A club of two, made as in a browser, whose members restart at any time.
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "sharechain/store/record.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/scenes/network/cluster.h"

struct club {
    struct scene scene;
    struct shoal *founder, *friend;
};

static bool has_jobs(struct shoal *node, const char *kind)
{
    return json_text_equals(value_at(shoal_ask(node, "status"), "choice.jobs"), kind);
}

static bool is_first_node(struct shoal *node)
{
    return truth_at(shoal_ask(node, "dht"), "is_found");
}

// The friend is behind a router, and has not started.
static struct club found(struct scene scene, const char *settings)
{
    struct club club = {scene, scene.node, scene_add_node(&scene, "friend")};
    scene_use_setup(&club.scene);
    shoal_configure(club.founder, "%s", settings);
    scene_start(&club.scene);
    scene_wake_pool(&club.scene);
    host_add_router(shoal_host(club.friend), false);
    host_forward_port(shoal_host(club.friend), SHOAL_STRATUM_PORT);
    host_forward_port(shoal_host(club.friend), SHOAL_HTTP_PORT);
    shoal_seed(club.friend, club.founder);
    return club;
}

static void await_meeting(const struct club *club, int64_t limit_ms)
{
    world_until(club->scene.world,
                node_peers(club->founder) == 1 && has_jobs(club->founder, "pool") &&
                    has_jobs(club->friend, "pool"),
                limit_ms);
}

static void join(const struct club *club)
{
    shoal_start(club->friend);
    await_meeting(club, MINUTE);
    world_advance(club->scene.world, 2 * MINUTE);
}

static struct club begin(struct world *world, const char *settings)
{
    struct club club = found(scene_prepare(world), settings);
    join(&club);
    return club;
}

static void assert_starts_with(struct shoal *node, const char *jobs)
{
    if (shoal_is_running(node))
        shoal_stop(node);
    shoal_start(node);
    world_advance(shoal_world(node), 15 * SECOND);
    assert_string_equal(text_at(shoal_ask(node, "status"), "choice.jobs"), jobs);
    assert_int_equal(client_get(client_new(node, "monitor"), "/readyz").status,
                     strcmp(jobs, "none") == 0 ? 503 : 200);
}

WORLD_TEST(founder_that_restarts_alone_mines_solo_and_erases_no_credit)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct club club = begin(world, "notify = http://hook/");
    shoal_stop(club.founder);
    coin_daemon_mine(club.scene.daemon, 1); // ends the friend's doubt
    world_advance(world, SECOND);
    const char *link = rig_submit(rig_start(club.friend, "ben"), SHARE_LINK);
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "solo");
    struct rig *rig = rig_start(club.founder, "ana.rig");
    for (int i = 0; i < 8; i++) {
        rig_submit(rig, SHARE_BLOCK);
        const struct coin_block block = coin_daemon_tip(club.scene.daemon);
        assert_int_equal(coin_daemon_paid(club.scene.daemon, block.height, rig_address(rig)),
                         block.value_sats);
        world_advance(world, 30 * SECOND);
    }
    assert_int_equal(inbox_count(hook, "\"code\":\"network\""), 1);
    assert_int_equal(inbox_count(hook, "First node"), 1); // for an owner whose friends have left
    join(&club);
    assert_true(node_credits(club.founder, link));
}

WORLD_TEST(member_that_restarts_alone_prefers_its_fall_back_pool)
{
    struct club club = begin(world, "upnp = 0");
    struct foreign_pool *other = foreign_pool_new(world, "other");
    shoal_stop(club.founder);
    shoal_configure(club.friend, "upstream-url = other:3333");
    assert_starts_with(club.friend, "solo");
    struct rig *rig = rig_start(club.friend, "ben");
    assert_int_equal(foreign_pool_counts(other).connections, 0);
    world_until(world, rig_works_on(rig, foreign_pool_tip(other)), 10 * SECOND);
    foreign_pool_stop(other);
    world_until(world, rig_works_on(rig, coin_daemon_tip(club.scene.daemon).id), MINUTE);
}

WORLD_TEST(member_without_a_full_node_waits_for_the_others)
{
    struct club club = begin(world, "upnp = 0");
    shoal_stop(club.founder);
    shoal_configure(club.friend, "daemon =\nborrow-templates = 1");
    assert_starts_with(club.friend, "none");
    assert_string_equal(text_at(shoal_ask(club.friend, "status"), "choice.code"), "not_synced");
}

WORLD_TEST(node_of_a_site_keeps_first_node_and_otherwise_sends_its_miners_away)
{
    struct club club = begin(world, "node-name = one");
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "pool");
    shoal_configure(club.founder, "first-node = 0");
    assert_starts_with(club.founder, "none");
    world_advance(world, MINUTE);
    assert_contains(text_at(shoal_ask(club.founder, "status"), "alerts.0.text"), "node-name");
}

WORLD_TEST(public_node_keeps_first_node_and_otherwise_gives_solo_jobs)
{
    struct club club = begin(world, "stratum-public = 1");
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "pool");
    shoal_configure(club.founder, "first-node = 0");
    assert_starts_with(club.founder, "solo");
}

WORLD_TEST(first_node_of_the_owners_file_does_not_end_but_a_saved_one_below_it_does)
{
    struct club club = begin(world, "first-node = 1");
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "pool");
    shoal_configure(club.founder, "first-node =");
    assert_starts_with(club.founder, "solo");
}

WORLD_TEST(saved_first_node_ends_at_a_sync_while_the_owners_file_turns_it_off)
{
    struct club club = found(scene_prepare(world), "upnp = 0");
    shoal_configure(club.founder, "first-node = 0");
    assert_starts_with(club.founder, "solo");
    join(&club);
    shoal_stop(club.friend);
    shoal_configure(club.founder, "first-node =");
    assert_starts_with(club.founder, "solo");
}

WORLD_TEST(first_node_that_is_turned_on_again_holds_until_the_next_sync)
{
    struct club club = begin(world, "upnp = 0");
    assert_false(is_first_node(club.founder));
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "solo");
    struct client *admin = client_with_role(club.founder, "admin");
    assert_int_equal(client_post(admin, "settings/seeds", "{'mode':'test','seeds':''}").status,
                     200);
    struct answer answer = client_post(admin, "settings/seeds", "{'mode':'save','first_node':'1'}");
    assert_true(truth_at(answer.json, "restarts"));
    world_advance(world, 3 * SECOND);
    assert_starts_with(club.founder, "pool");
    assert_true(shoal_upgrade(club.founder));
    assert_starts_with(club.founder, "pool");
    join(&club);
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "solo");
}

WORLD_TEST(founder_that_is_killed_before_it_has_saved_a_peer_starts)
{
    struct club club = found(scene_prepare(world), "upnp = 0");
    shoal_fill_disk(club.founder, true);
    join(&club);
    shoal_kill(club.founder);
    shoal_kill(club.friend);
    shoal_fill_disk(club.founder, false);
    assert_starts_with(club.founder, "solo");
    join(&club);
}

WORLD_TEST(first_node_ends_even_if_the_settings_cannot_be_written)
{
    struct club club = found(scene_prepare(world), "upnp = 0");
    const char *obstacle = world_text(world, "%s/setup.conf.new", shoal_data(club.founder));
    assert_int_equal(mkdir(obstacle, 0700), 0);
    join(&club);
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "solo");
    assert_true(is_first_node(club.founder));
    assert_int_equal(rmdir(obstacle), 0);
    world_until(world, !is_first_node(club.founder), 11 * MINUTE);
}

static void stop_as_earlier_release(struct shoal *node, bool records_contact)
{
    struct error error;
    shoal_stop(node);
    const char *path = world_text(shoal_world(node), "%s/chain", shoal_data(node));
    struct store *store = store_lmdb_open(&(struct store_lmdb_options){.path = path}, &error);
    record_remove(store, RECORD_FIRST_NODE, RECORD_NO_KEY);
    if (!records_contact)
        record_remove(store, RECORD_CONTACT, RECORD_NO_KEY);
    store_close(store);
}

WORLD_TEST(first_node_of_an_earlier_release_ends_only_if_it_has_had_a_peer)
{
    for (int is_recent = 0; is_recent < 2; is_recent++, world = world_begin_again(world)) {
        struct club club = found(scene_prepare(world), "upnp = 0");
        stop_as_earlier_release(club.founder, is_recent);
        assert_starts_with(club.founder, "pool");
        shoal_configure(club.founder, "first-node = 1"); // so that the sync leaves the saved one
        assert_starts_with(club.founder, "pool");
        if (!is_recent) {
            host_forward_port(shoal_host(club.friend), SHOAL_PEER_PORT);
            shoal_configure(club.friend, "peer-public = %s", host_ip(shoal_host(club.friend)));
        }
        join(&club);
        shoal_stop(club.friend);
        stop_as_earlier_release(club.founder, is_recent);
        shoal_configure(club.founder, "first-node =");
        assert_starts_with(club.founder, "solo");
        assert_false(is_first_node(club.founder));
    }
}

WORLD_TEST(ordinary_restart_causes_no_notification_and_no_move)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct club club = begin(world, "notify = http://hook/\nupstream-url = other:3333");
    for (int64_t off_s = 1; off_s <= 256; off_s *= 2) {
        shoal_stop(club.founder);
        world_advance(world, off_s * SECOND);
        shoal_start(club.founder);
        assert_true(rig_connect(club.scene.rig));
        world_advance(world, 3 * MINUTE);
        rig_submit(club.scene.rig, SHARE_LINK);
        assert_int_equal(foreign_pool_counts(other).connections, 0);
    }
    assert_int_equal(inbox_count(hook, "\"event\":\"problem\""), 0);
}

// Seed 9530254 of the search.
WORLD_TEST(member_that_restarts_again_and_again_after_an_outage_is_found_each_time)
{
    struct club club =
        begin(world, world_text(world, "peer-public = %s", host_ip(world_host(world, "node"))));
    shoal_kill(club.founder);
    world_advance(world, 15 * MINUTE);
    for (int i = 0; i < 6; i++) {
        shoal_start(club.founder);
        await_meeting(&club, MINUTE);
        world_advance(world, 20 * SECOND);
        shoal_stop(club.founder);
        world_advance(world, 10 * SECOND);
    }
}

// Seed 9530096.
WORLD_TEST(seed_without_an_address_in_its_record_is_found_soon_after_an_outage)
{
    struct club club = begin(world, "upnp = 0");
    for (int minutes = 20; minutes < 25; minutes += 2) {
        host_set_line_down(shoal_host(club.friend), true);
        world_advance(world, minutes * MINUTE);
        host_set_line_down(shoal_host(club.friend), false);
        await_meeting(&club, MINUTE);
    }
}

// Seed 600009. The member may not replace its chain by one whose tip its full node lacks.
WORLD_TEST(member_that_returns_after_pruning_mines_solo_while_its_only_peer_is_on_a_fork)
{
    struct pool_error error;
    struct scene scene = scene_prepare(world);
    struct coin_daemon *healthy = coin_daemon_new(world, "healthy", "devchain");
    scene.pool.horizon = 8;
    scene.pool.window_blocks = 8;
    scene.pool.link_spacing = 1;
    assert_true(pool_finish(&scene.pool, &error));
    scene.node = scene_add_node(&scene, "founder");
    struct club club = found(scene, "upnp = 0");
    coin_daemon_connect(scene.daemon, healthy);
    shoal_configure(club.friend, "daemon = %s", coin_daemon_url(healthy));
    join(&club);
    shoal_stop(club.friend);
    for (int i = 0; i <= 1000; i++) {
        coin_daemon_isolate(scene.daemon, i == 1000);
        coin_daemon_mine(scene.daemon, i % 8 == 0);
        world_advance(world, 2 * SECOND);
        rig_submit(club.scene.rig, SHARE_LINK);
    }
    coin_daemon_mine(healthy, 2);
    shoal_start(club.friend);
    world_advance(world, 2 * SECOND);
    struct rig *rig = rig_start(club.friend, "ben");
    world_advance(world, 5 * MINUTE);
    assert_true(has_jobs(club.friend, "solo") && node_peers(club.friend) == 1);
    assert_true(rig_works_on(rig, coin_daemon_tip(healthy).id));
    assert_string_equal(text_at(shoal_ask(club.friend, "status"), "alerts.0.code"), "network");
}

// Its clock is so late that it holds back the founder's newest links.
WORLD_TEST(first_sync_that_does_not_end_becomes_a_problem)
{
    struct club club = found(scene_prepare(world), "upnp = 0");
    world_advance(world, HOUR);
    rig_submit(club.scene.rig, SHARE_LINK);
    host_set_clock(shoal_host(club.friend), -5 * MINUTE);
    shoal_start(club.friend);
    for (int i = 0; i < 42; i++) {
        world_advance(world, 30 * SECOND);
        rig_submit(club.scene.rig, SHARE_LINK);
    }
    assert_true(has_jobs(club.friend, "solo"));
    assert_string_equal(text_at(shoal_ask(club.friend, "status"), "alerts.0.code"), "network");
}
