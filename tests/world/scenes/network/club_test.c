// A club of two, made as in a browser, whose members restart at any time.
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "sharechain/store/record.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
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
    shoal_configure(club.friend, "upstream-url = other:3333\nupstream-user = {address}.{worker}");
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
    struct club club = begin(world, "site = 1");
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "pool");
    shoal_configure(club.founder, "first-node = 0");
    assert_starts_with(club.founder, "none");
    world_advance(world, MINUTE);
    assert_contains(text_at(shoal_ask(club.founder, "status"), "alerts.0.text"), "site = 1");
}

WORLD_TEST(name_changes_nothing_for_a_member_that_is_alone)
{
    struct club club = begin(world, "node-name = one");
    shoal_stop(club.friend);
    coin_daemon_mine(club.scene.daemon, 1); // ends the doubt
    world_advance(world, 3 * MINUTE);
    assert_true(has_jobs(club.founder, "solo"));
    assert_starts_with(club.founder, "solo");
}

WORLD_TEST(first_node_ends_at_a_public_node_too)
{
    struct club club = begin(world, "stratum-public = 1");
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "solo");
}

WORLD_TEST(first_node_that_stays_in_the_owners_file_ends_and_counts_only_if_it_is_set_anew)
{
    struct club club = begin(world, "first-node = 1");
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "solo");
    assert_int_equal(shoal_logged(club.founder, "first-node is set, but has ended"), 1);
    assert_true(shoal_upgrade(club.founder));
    assert_starts_with(club.founder, "solo");
    shoal_configure(club.founder, "first-node ="); // uncovers the saved one
    assert_starts_with(club.founder, "solo");
    shoal_configure(club.founder, "first-node = 1");
    assert_starts_with(club.founder, "pool");
    join(&club);
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "solo");
}

// Whether they are apart on the internet or on one LAN, both members mine solo, and lose nothing.
WORLD_TEST(members_that_are_apart_mine_solo_after_two_minutes)
{
    for (int is_lan = 0; is_lan < 2; is_lan++, world = world_begin_again(world)) {
        if (is_lan)
            cluster_use_one_lan(world);
        struct cluster club = cluster_begin(world, 2);
        scene_wake_pool(&club.scene);
        const char *link = rig_submit(club.rigs[1], SHARE_LINK);
        cluster_await_agreement(&club, MINUTE);
        world_cut(world, shoal_host(club.nodes[0]), shoal_host(club.nodes[1]));
        world_until(world, node_peers(club.nodes[0]) + node_peers(club.nodes[1]) == 0, 2 * MINUTE);
        coin_daemon_mine(club.scene.daemon, 1);
        world_advance(world, 2 * MINUTE + SECOND);
        int64_t height = node_height(club.nodes[0]);
        for (size_t i = 0; i < 16; i++) {
            assert_true(has_jobs(club.nodes[i % 2], "solo"));
            rig_submit(club.rigs[i % 2], SHARE_LINK);
            coin_daemon_mine(club.scene.daemon, 1);
            world_advance(world, MINUTE);
        }
        world_heal(world);
        for (size_t i = 0; i < 2; i++) {
            world_until(world, has_jobs(club.nodes[i], "pool"), 6 * MINUTE);
            assert_int_equal(node_height(club.nodes[i]), height);
            assert_true(node_credits(club.nodes[i], link));
        }
    }
}

WORLD_TEST(node_of_a_site_stays_synced_without_peers)
{
    struct club club = begin(world, "site = 1");
    shoal_configure(club.founder, "first-node = 0");
    shoal_stop(club.founder);
    shoal_start(club.founder);
    await_meeting(&club, 5 * MINUTE);
    shoal_stop(club.friend);
    coin_daemon_mine(club.scene.daemon, 1); // ends the doubt
    world_advance(world, 10 * MINUTE);
    assert_true(has_jobs(club.founder, "pool"));
    assert_string_equal(text_at(shoal_ask(club.founder, "status"), "alerts.0.code"), "network");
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

static void turn_on_first_node(struct shoal *node, bool is_in_settings)
{
    struct client *admin = client_with_role(node, "admin");
    if (is_in_settings) {
        struct answer answer =
            client_post(admin, "settings/seeds", "{'mode':'save','first_node':'1'}");
        assert_true(truth_at(answer.json, "is_saved") && !truth_at(answer.json, "restarts"));
    } else {
        shoal_run(node, "first-node on");
    }
    assert_true(truth_at(client_read(admin, "settings"), "is_first_node"));
}

static void assert_works_alone(struct shoal *node)
{
    world_advance(shoal_world(node), 20 * MINUTE);
    struct json_value status = shoal_ask(node, "status");
    assert_string_equal(text_at(status, "choice.jobs"), "pool");
    assert_true(truth_at(status, "network.is_first"));
    assert_int_equal(count_at(status, "alerts"), 0);
}

// The friend has a seed that stays silent. The owner's file of the founder turns the setting off.
WORLD_TEST(last_member_turns_first_node_on_again_until_the_next_sync)
{
    for (int way = 0; way < 4; way++, world = world_begin_again(world)) {
        struct club club = begin(world, "upnp = 0");
        struct shoal *last = way & 1 ? club.friend : club.founder;
        struct shoal *other = way & 1 ? club.founder : club.friend;
        shoal_configure(club.founder, "first-node = 0");
        assert_int_equal(shoal_try(last, "first-node on").status, 1); // it has a member
        shoal_stop(other);
        world_advance(world, 4 * MINUTE);
        assert_true(has_jobs(last, "solo"));
        assert_contains(text_at(shoal_ask(last, "status"), "alerts.0.advice"),
                        "shoal first-node on");
        turn_on_first_node(last, way & 2);
        world_advance(world, SECOND);
        assert_true(has_jobs(last, "pool"));
        assert_works_alone(last);
        assert_true(shoal_upgrade(last));
        assert_starts_with(last, "pool");
        assert_works_alone(last);
        shoal_start(other);
        await_meeting(&club, 10 * MINUTE);
        world_until(world, !is_first_node(last), MINUTE);
        shoal_stop(other);
        assert_starts_with(last, "solo");
    }
}

WORLD_TEST(kill_just_after_the_first_sync_does_not_undo_the_end_of_first_node)
{
    struct club club = found(scene_prepare(world), "first-node = 1");
    shoal_start(club.friend);
    world_until(world, !is_first_node(club.founder), MINUTE);
    world_advance(world, SECOND);
    shoal_kill(club.founder);
    shoal_stop(club.friend);
    assert_starts_with(club.founder, "solo");
}

WORLD_TEST(restore_does_not_undo_the_end_of_first_node)
{
    struct club club = found(scene_prepare(world), "");
    shoal_run(club.founder, "backup %s.saved", shoal_data(club.founder));
    join(&club);
    shoal_stop(club.friend);
    shoal_stop(club.founder);
    shoal_run(club.founder, "restore %s.saved --replace", shoal_data(club.founder));
    assert_starts_with(club.founder, "solo");
    assert_false(is_first_node(club.founder));
}

static struct answer save(struct shoal *node, const char *card, const char *members)
{
    struct world *world = shoal_world(node);
    struct answer answer =
        client_post(client_with_role(node, "admin"), world_text(world, "settings/%s", card),
                    world_text(world, "{'mode':'save',%s}", members));
    assert_int_equal(answer.status, 200);
    world_advance(world, 15 * SECOND);
    return answer;
}

WORLD_TEST(last_member_keeps_or_removes_its_silent_seed)
{
    struct club club = found(scene_prepare(world), "upnp = 0");
    struct scene own = club.scene;
    own.node = scene_add_node(&own, "last");
    scene_use_setup(&own);
    shoal_start(own.node);
    save(own.node, "seeds", "'seeds':'node'");
    world_until(world, !is_first_node(own.node), MINUTE);
    save(own.node, "seeds", "'seeds':'node','first_node':'1'");
    assert_false(is_first_node(own.node)); // it has a member
    shoal_stop(club.founder);
    world_advance(world, 3 * MINUTE);
    shoal_run(own.node, "first-node on");
    save(own.node, "seeds", "'seeds':'node','first_node':'1'");
    shoal_run(own.node, "first-node off");
    save(own.node, "seeds", "'seeds':'','first_node':'1'");
    assert_starts_with(own.node, "pool");
}

WORLD_TEST(renewed_first_node_ends_with_a_change_of_pool)
{
    struct club club = begin(world, "upnp = 0");
    const char *id = text_at(shoal_ask(club.founder, "status"), "pool.id");
    shoal_stop(club.friend);
    world_advance(world, SECOND);
    shoal_run(club.founder, "first-node on");
    save(club.founder, "pool", "'pool':'new','pool_name':'next','hashrate':'1k','rendezvous':'0'");
    assert_true(is_first_node(club.founder));
    save(club.founder, "pool", world_text(world, "'pool':'%.16s'", id));
    assert_string_equal(text_at(shoal_ask(club.founder, "status"), "pool.id"), id);
    assert_true(has_jobs(club.founder, "solo"));
}

WORLD_TEST(site_turns_first_node_off_in_settings_also_after_the_command)
{
    struct club club = found(scene_prepare(world), "site = 1");
    shoal_run(club.founder, "first-node on");
    save(club.founder, "seeds", "'first_node':'0','rendezvous':'0','seeds':'friend'");
    assert_false(is_first_node(club.founder));
}

WORLD_TEST(owner_turns_first_node_off_before_any_sync)
{
    struct club club = found(scene_prepare(world), "first-node = 1");
    shoal_run(club.founder, "first-node off");
    world_advance(world, SECOND);
    assert_true(has_jobs(club.founder, "solo"));
    assert_starts_with(club.founder, "solo");
    join(&club);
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
    assert_int_equal(rmdir(obstacle), 0);
    world_until(world, shoal_logged(club.founder, "first-node turned off") == 1, 11 * MINUTE);
}

// Up to format 7, the record was empty while a saved setting held, and missing after a sync.
static void stop_as_earlier_release(struct shoal *node, bool has_record)
{
    struct error error;
    shoal_stop(node);
    const char *path = world_text(shoal_world(node), "%s/chain", shoal_data(node));
    struct store *store = store_lmdb_open(&(struct store_lmdb_options){.path = path}, &error);
    record_remove(store, RECORD_FIRST_NODE, RECORD_NO_KEY);
    if (has_record)
        record_put(store, RECORD_FIRST_NODE, RECORD_NO_KEY, RECORD_NO_KEY);
    store_close(store);
}

WORLD_TEST(first_node_of_an_earlier_release_holds_until_the_next_sync)
{
    for (int has_record = 0; has_record < 2; has_record++, world = world_begin_again(world)) {
        struct club club = begin(world, "first-node = 1");
        shoal_stop(club.friend);
        stop_as_earlier_release(club.founder, has_record);
        assert_starts_with(club.founder, "pool");
        assert_works_alone(club.founder);
        join(&club);
        shoal_stop(club.friend);
        assert_starts_with(club.founder, "solo");
    }
}

WORLD_TEST(ordinary_restart_causes_no_notification_and_no_move)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct club club = begin(
        world,
        "notify = http://hook/\nupstream-url = other:3333\nupstream-user = {address}.{worker}");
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
    world_advance(world, SECOND);
    shoal_run(club.founder, "first-node on");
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

// Its clock is so late that it holds back the founder's newest links, although they are dated
// early.
// The founder is a site, and so goes on finding links although no peer accepts them.
WORLD_TEST(first_sync_that_does_not_end_becomes_a_problem)
{
    struct club club = found(scene_prepare(world), "upnp = 0");
    shoal_configure(club.scene.node, "site = 1");
    shoal_reload(club.scene.node);
    world_advance(world, HOUR);
    rig_submit(club.scene.rig, SHARE_LINK);
    host_set_clock(shoal_host(club.friend), -30 * MINUTE);
    shoal_start(club.friend);
    for (int i = 0; i < 42; i++) {
        world_advance(world, 30 * SECOND);
        rig_submit(club.scene.rig, SHARE_LINK);
    }
    assert_true(has_jobs(club.friend, "solo"));
    assert_string_equal(text_at(shoal_ask(club.friend, "status"), "alerts.0.code"), "network");
}
