// Problems that keep a node from joining its pool, and whether the node names their cause.
#include <regex.h>
#include <string.h>
#include "node/base/encoding/hash.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

static bool matches(const char *text, const char *pattern)
{
    regex_t compiled;
    assert_int_equal(regcomp(&compiled, pattern, REG_EXTENDED | REG_ICASE | REG_NOSUB), 0);
    bool is_found = regexec(&compiled, text, 0, nullptr, 0) == 0;
    regfree(&compiled);
    return is_found;
}

static bool banner_says(struct shoal *node, const char *pattern)
{
    struct json_value banner = value_at(shoal_ask(node, "status"), "banner");
    return json_is_present(banner) && matches(text_at(banner, "text"), pattern);
}

static const char *advice_of(struct shoal *node)
{
    return text_at(shoal_ask(node, "status"), "banner.advice");
}

static bool is_serving(struct shoal *node)
{
    struct json_value status = shoal_ask(node, "status");
    return !truth_at(status, "stratum.is_paused") && truth_at(status, "network.may_mint");
}

// A coin with a block every ten minutes up to now.
static struct scene prepare_old_coin(struct world *world)
{
    struct scene scene = scene_prepare(world);
    for (int i = 0; i < 20; i++) {
        world_advance(world, 10 * MINUTE);
        coin_daemon_mine(scene.daemon, 1);
    }
    return scene;
}

// Banner, Stratum, /readyz, log and terminal show the same cause.
static void assert_names_the_clock(struct shoal *node, const char *pattern)
{
    world_until(shoal_world(node), banner_says(node, pattern), 20 * SECOND);
    assert_contains(advice_of(node), "timedatectl set-ntp true");
    world_advance(shoal_world(node), 2 * SECOND);
    assert_true(matches(text_at(shoal_ask(node, "status"), "stratum.pause_reason"), pattern));
    struct answer ready = client_get(client_new(node, "monitor"), "/readyz");
    assert_int_equal(ready.status, 503);
    assert_true(matches(ready.text, pattern));
    assert_true(matches(shoal_log(node), pattern));
    const char *shown = shoal_try(node, "status").out;
    assert_true(matches(shown, pattern));
    assert_false(matches(shown, "secret|--first-node|Compare"));
}

static void assert_serves_once_the_clock_is_set(struct shoal *node)
{
    host_set_clock(shoal_host(node), 0);
    world_until(shoal_world(node), is_serving(node), 15 * SECOND);
    world_until(shoal_world(node), !banner_says(node, "."), 5 * SECOND);
}

static struct shoal *join(const struct scene *scene, int64_t clock_ahead_ms)
{
    struct shoal *node = scene_add_node(scene, "joining");
    shoal_seed(node, scene->node);
    host_set_clock(shoal_host(node), clock_ahead_ms);
    shoal_start(node);
    return node;
}

WORLD_TEST(first_node_of_a_new_pool_shows_no_problem)
{
    struct scene scene = prepare_old_coin(world);
    scene_start(&scene);
    struct json_value status = shoal_ask(scene.node, "status");
    assert_true(json_is_null(value_at(status, "banner")));
    assert_true(truth_at(status, "network.is_first"));
    assert_true(json_is_null(value_at(status, "network.problem")));
    assert_contains(text_at(status, "job.explanation"), "This pool is new");
}

WORLD_TEST(clock_that_is_hours_behind_the_coin_is_named)
{
    struct scene scene = prepare_old_coin(world);
    host_set_clock(shoal_host(scene.node), -5 * HOUR);
    shoal_start(scene.node);
    assert_names_the_clock(scene.node, "clock is at least [1-5] h [0-9]+ min behind");
    assert_true(client_metric(client_with_role(scene.node, "viewer"), "shoal_clock_ahead_seconds") <
                -7200);
    assert_serves_once_the_clock_is_set(scene.node);

    host_set_clock(shoal_host(scene.node), -5 * HOUR);
    world_until(world, !is_serving(scene.node), 10 * SECOND);
    assert_serves_once_the_clock_is_set(scene.node);
}

WORLD_TEST(board_without_a_clock_names_it)
{
    struct scene scene = prepare_old_coin(world);
    host_set_clock(shoal_host(scene.node), (30 - WORLD_START_S) * SECOND - world_elapsed(world));
    shoal_start(scene.node);
    assert_names_the_clock(scene.node, "clock is at least 2[0-9]{4} d [0-9]+ h behind");
    assert_serves_once_the_clock_is_set(scene.node);
}

WORLD_TEST(joining_node_names_its_clock_that_is_behind)
{
    struct scene scene = prepare_old_coin(world);
    scene_start(&scene);
    struct shoal *node = join(&scene, -3 * HOUR);
    assert_names_the_clock(node, "clock is (about|at least) [23] h [0-9]+ min behind");
    assert_serves_once_the_clock_is_set(node);
}

WORLD_TEST(joining_node_names_its_clock_that_is_ahead)
{
    struct scene scene = prepare_old_coin(world);
    scene_start(&scene);
    struct shoal *node = join(&scene, 5 * HOUR);
    world_until(world, banner_says(node, "clock is about [45] h [0-9]+ min ahead"), 20 * SECOND);
    assert_serves_once_the_clock_is_set(node);
}

WORLD_TEST(one_peer_with_a_later_time_is_a_hint_to_a_node_that_cannot_sync)
{
    struct scene scene = prepare_old_coin(world);
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_LINK);
    struct shoal *node = join(&scene, -20 * MINUTE);
    world_advance(world, 10 * SECOND);
    assert_true(json_is_null(value_at(shoal_ask(scene.node, "status"), "banner")));
    assert_string_equal(text_at(shoal_ask(node, "status"), "banner.code"), "network");
    assert_true(matches(advice_of(node), "(19|20) min.* later: check this machine's clock"));
}

static const char *digits_of(struct world *world, const struct pool *pool)
{
    char id[65];
    hash_to_hex(&pool->id, id);
    return world_text(world, "%.8s", id);
}

WORLD_TEST(pool_file_that_was_made_anew_is_named)
{
    struct pool_error error;
    struct scene scene = scene_begin(world);
    const char *true_digits = digits_of(world, &scene.pool);
    scene.pool.genesis_time++;
    assert_true(pool_finish(&scene.pool, &error));
    struct shoal *node = join(&scene, 0);
    world_until(world, banner_says(node, "another pool"), 20 * SECOND);
    assert_contains(advice_of(node), "shoal pool check");
    assert_contains(advice_of(node), digits_of(world, &scene.pool));
    assert_false(matches(advice_of(node), "--first-node|secret"));
    assert_null(strstr(json_as_text(world, shoal_ask(node, "dht")), true_digits));
}

WORLD_TEST(node_with_the_file_from_before_a_pool_upgrade_is_told_of_the_successor)
{
    struct pool_error error;
    struct scene scene = scene_prepare(world);
    scene.pool.version = 2;
    assert_true(pool_finish(&scene.pool, &error));
    struct shoal *late = scene_add_node(&scene, "late");
    const char *successor = world_text(world, "%s/successor", world_folder(world));
    struct command_output made =
        shoal_try(late, "pool upgrade %s.pool %s --daemon %s", shoal_data(late), successor,
                  coin_daemon_url(scene.daemon));
    assert_int_equal(made.status, 0);
    assert_true(matches(made.out, "pool_id [0-9a-f]{64}"));
    assert_contains(made.error, "time at which");
    shoal_configure(scene.node, "pool = %s", successor);
    shoal_start(scene.node);
    shoal_seed(late, scene.node);
    shoal_start(late);
    world_until(world, banner_says(late, "another pool"), 20 * SECOND);
    assert_contains(advice_of(late), "successor");
}

// Its pool's chain may have grown while it was stopped.
WORLD_TEST(first_node_that_returns_looks_for_its_peers_before_it_mines)
{
    cluster_use_one_lan(world);
    struct cluster cluster = cluster_begin(world, 2);
    struct shoal *first = cluster.nodes[0];
    world_advance(world, MINUTE);
    assert_int_equal(shoal_logged(first, "peers that it knows"), 0);
    shoal_stop(first);
    rig_submit(cluster.rigs[1], SHARE_LINK);
    cluster_revive(&cluster, 0);
    assert_int_equal(node_height(first), 1);

    shoal_stop(cluster.nodes[1]);
    world_advance(world, SECOND);
    shoal_run(first, "first-node on");
    world_advance(world, SECOND); // within ten seconds of its start
    assert_string_equal(text_at(shoal_ask(first, "status"), "choice.jobs"), "pool");
    shoal_stop(first);
    shoal_start(first);
    world_advance(world, SECOND);
    assert_string_equal(text_at(shoal_ask(first, "status"), "choice.jobs"), "solo");
    assert_contains(text_at(shoal_ask(first, "status"), "network.problem"), "peers that it knows");
    const size_t syncs = shoal_logged(first, "synced with a peer, ");
    world_until(world, is_serving(first), MINUTE);
    world_advance(world, 2 * SECOND);
    assert_int_equal(shoal_logged(first, "synced with a peer, "), syncs);
    assert_int_equal(node_peers(first), 0);
}
