// Seeds that a node cannot use, and copies of a node: whether the status names the cause.
#include <stdio.h>
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

static bool banner_says(struct shoal *node, const char *text)
{
    struct json_value banner = value_at(shoal_ask(node, "status"), "banner");
    return json_is_present(banner) && strstr(text_at(banner, "text"), text) != nullptr;
}

static const char *advice_of(struct shoal *node)
{
    return text_at(shoal_ask(node, "status"), "banner.advice");
}

static const char *identity_path(struct shoal *node)
{
    return world_text(shoal_world(node), "%s/identity.key", shoal_data(node));
}

static void start_with_new_identity(struct shoal *node)
{
    shoal_stop(node);
    assert_int_equal(remove(identity_path(node)), 0);
    shoal_start(node);
}

static void seed_by_name(struct shoal *member, struct shoal *seed)
{
    const char *key = strchr(text_at(shoal_ask(seed, "dht"), "own.seed"), '/');
    shoal_configure(member, "first-node =\nseed = node:%d%s", SHOAL_PEER_PORT, key);
}

// The member is behind a router, so that only its seed leads it to the pool.
static struct shoal *add_member(const struct scene *scene, const char *name)
{
    struct shoal *member = scene_add_node(scene, name);
    host_add_router(shoal_host(member), false);
    seed_by_name(member, scene->node);
    return member;
}

WORLD_TEST(seed_that_does_not_answer_is_named_to_operators_only)
{
    struct scene scene = scene_begin(world);
    struct shoal *member = add_member(&scene, "member");
    host_add_router(shoal_host(scene.node), true);
    shoal_start(member);
    world_until(world, banner_says(member, "The seed does not answer: node:8400."), 30 * SECOND);
    assert_contains(advice_of(member), "for UDP as well as TCP");
    assert_contains(shoal_try(member, "status").out, "node:8400");
    assert_string_equal(text_at(shoal_ask(member, "status"), "choice.jobs"), "solo");
    shoal_configure(member, "site = 1");
    shoal_reload(member);
    world_until(world, truth_at(shoal_ask(member, "status"), "stratum.is_paused"), MINUTE);
    assert_null(strstr(shoal_try(member, "status").out, "not served:")); // the banner says why
    world_advance(world, MINUTE);
    assert_int_equal(shoal_logged(member, "seed=node:8400"), 1);
    struct answer public = client_get(client_new(member, "visitor"), "status");
    assert_contains(public.text, "The seed does not answer.");
    assert_null(strstr(public.text, "node:8400"));

    host_forward_port(shoal_host(scene.node), SHOAL_PEER_PORT);
    world_until(world, !banner_says(member, ""), 30 * SECOND);
}

WORLD_TEST(seed_with_another_key_is_named_and_not_trusted)
{
    struct scene scene = scene_begin(world);
    struct shoal *member = add_member(&scene, "member");
    shoal_start(member);
    scene_await_work(member);
    start_with_new_identity(scene.node);
    world_until(world, banner_says(member, "The seed has another key: node:8400."), 3 * MINUTE);
    assert_string_equal(text_at(shoal_ask(member, "status"), "choice.jobs"), "solo");
    assert_null(strstr(advice_of(member), "may be off"));

    shoal_stop(member);
    shoal_start(member);
    world_until(world, banner_says(member, "The seed has another key: node:8400."), 30 * SECOND);
    assert_contains(advice_of(member), "new invitation");
    world_advance(world, 5 * MINUTE);
    assert_true(banner_says(member, "another key"));
    assert_int_equal(node_peers(member), 0);

    seed_by_name(member, scene.node);
    shoal_reload(member);
    world_until(world, !banner_says(member, ""), 10 * SECOND);
}

WORLD_TEST(pool_that_must_stay_hidden_sends_no_knock_to_a_silent_seed)
{
    struct scene scene = scene_prepare(world);
    const char *secret = shoal_run(scene.node, "pool secret");
    shoal_configure(scene.node, "secret = %s", secret);
    scene_start(&scene);
    struct shoal *member = add_member(&scene, "member");
    shoal_configure(member, "secret = %s", secret);
    start_with_new_identity(scene.node);
    shoal_start(member);
    world_advance(world, 5 * MINUTE);
    assert_true(banner_says(member, "The seed does not answer: node:8400."));
    assert_true(truth_at(shoal_ask(member, "status"), "banner.is_about_seeds"));
    assert_contains(advice_of(member), "another key");
    assert_int_equal(integer_at(shoal_ask(member, "dht"), "rendezvous.knocks_sent"), 0);
}

// Both nodes have run before.
static void copy_identity(struct shoal *from, struct shoal *to)
{
    char bytes[1024];
    FILE *file = fopen(identity_path(from), "rb");
    assert_non_null(file);
    size_t size = fread(bytes, 1, sizeof(bytes), file);
    fclose(file);
    file = fopen(identity_path(to), "wb");
    assert_non_null(file);
    assert_int_equal(fwrite(bytes, 1, size, file), size);
    fclose(file);
}

static void start_as_copy_of(struct shoal *copy, struct shoal *original)
{
    shoal_start(copy);
    scene_await_work(copy);
    shoal_stop(copy);
    copy_identity(original, copy);
    shoal_start(copy);
}

WORLD_TEST(two_nodes_with_one_identity_report_it_until_one_gets_a_new_one)
{
    static const char problem[] = "Another node has the identity of this one";
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_begin(world);
    struct shoal *original = add_member(&scene, "original"), *copy = add_member(&scene, "copy");
    shoal_configure(original, "notify = http://hook/");
    shoal_start(original);
    world_advance(world, MINUTE);
    start_as_copy_of(copy, original);
    world_until(world, banner_says(original, problem) && banner_says(copy, problem), 15 * SECOND);
    assert_contains(advice_of(copy), "delete identity.key");
    world_advance(world, 2 * HOUR);
    assert_int_equal(inbox_count(hook, "\"code\":\"identity\""), 1);
    assert_int_equal(inbox_count(hook, "\"code\":\"network\""), 0);
    assert_int_equal(inbox_count(hook, "delete identity.key"), 1);
    assert_int_equal(shoal_logged(original, "another node has the identity"), 1);

    const struct lasting lasting = {
        .node = original, .hook = hook, .limit_ms = 70 * MINUTE, .span_ms = 5 * MINUTE};
    lasting_keep("identity", &lasting);
    start_with_new_identity(copy);
    lasting_end("identity", &lasting);
    assert_false(banner_says(original, "") || banner_says(copy, ""));
    assert_int_equal(node_peers(scene.node), 2);
}

WORLD_TEST(outage_of_the_seed_does_not_solve_a_shared_identity_but_a_new_one_does_at_once)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_begin(world);
    struct shoal *original = add_member(&scene, "original"), *copy = add_member(&scene, "copy");
    const struct lasting lasting = {
        .node = original, .hook = hook, .limit_ms = 5 * MINUTE, .span_ms = 2 * MINUTE};
    shoal_configure(original, "notify = http://hook/");
    shoal_start(original);
    world_advance(world, MINUTE);
    start_as_copy_of(copy, original);
    world_advance(world, 2 * MINUTE);
    shoal_stop(scene.node);
    world_advance(world, 65 * MINUTE);
    assert_int_equal(inbox_count(hook, "\"event\":\"solved\""), 0);
    shoal_start(scene.node);
    lasting_keep("identity", &lasting);
    start_with_new_identity(original);
    lasting_end("identity", &lasting);
}

// A first node mines at once after a start, and misses its peers only two minutes later.
WORLD_TEST(only_a_peer_solves_the_loss_of_all_peers)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    struct shoal *member = scene_add_node(&scene, "member");
    const struct lasting lasting = {.node = scene.node, .hook = hook, .span_ms = 5 * MINUTE};
    shoal_configure(scene.node, "notify = http://hook/");
    scene_start(&scene);
    shoal_seed(member, scene.node);
    shoal_start(member);
    world_advance(world, MINUTE);
    shoal_stop(member);
    lasting_keep("network", &lasting);
    shoal_start(member);
    lasting_end("network", &lasting);
}

WORLD_TEST(copy_of_its_own_seed_is_told_so)
{
    struct scene scene = scene_begin(world);
    struct shoal *copy = add_member(&scene, "copy");
    start_as_copy_of(copy, scene.node);
    world_until(world, banner_says(copy, "The seed has the identity of this node: node:8400."),
                30 * SECOND);
    assert_contains(advice_of(copy), "delete identity.key");
}

WORLD_TEST(restarts_and_upgrades_are_no_second_node)
{
    struct cluster cluster = cluster_begin(world, 3);
    struct shoal *node = cluster.nodes[1];
    for (int i = 0; i < 3; i++) {
        // Its peers keep the old connections, so the new ones are duplicates.
        world_cut(world, shoal_host(node), nullptr);
        shoal_kill(node);
        world_heal(world);
        shoal_start(node);
        world_advance(world, i * SECOND);
        assert_true(shoal_upgrade(node));
        cluster_await_mesh(&cluster, 2 * MINUTE);
    }
    for (size_t i = 0; i < cluster.count; i++)
        assert_int_equal(shoal_logged(cluster.nodes[i], "another node has the identity"), 0);
}

WORLD_TEST(seed_with_a_closed_tcp_port_is_named_but_not_one_that_has_stopped)
{
    static const char problem[] = "not over TCP: node:8400.";
    struct scene scene = scene_begin(world);
    struct shoal *member = add_member(&scene, "member");
    host_block_tcp(shoal_host(scene.node), true);
    shoal_start(member);
    world_until(world, banner_says(member, problem), MINUTE);
    for (int i = 0; i < 60; i++) {
        world_advance(world, 7 * SECOND);
        assert_true(banner_says(member, problem));
    }
    host_block_tcp(shoal_host(scene.node), false);
    world_until(world, node_peers(member) == 1, MINUTE);
    shoal_stop(scene.node);
    for (int i = 0; i < 60; i++) {
        world_advance(world, 5 * SECOND);
        assert_false(banner_says(member, problem));
    }
}

WORLD_TEST(new_members_meet_without_their_seed_after_a_power_cut)
{
    struct cluster cluster = cluster_begin(world, 3);
    world_advance(world, 2 * MINUTE);
    assert_true(world_elapsed(world) < 5 * MINUTE); // the interval of the regular saves
    for (size_t i = 0; i < cluster.count; i++)
        shoal_kill(cluster.nodes[i]);
    shoal_start(cluster.nodes[1]);
    shoal_start(cluster.nodes[2]);
    world_until(world, node_peers(cluster.nodes[1]) == 1, MINUTE);
}
