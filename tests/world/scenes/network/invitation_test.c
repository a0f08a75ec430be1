// A node invites another one, which joins with that value alone.
#include <string.h>
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define SECRET "5ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2"

// The first node of a private pool, which does not know its address yet.
static struct scene begin_private(struct world *world)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "secret = " SECRET);
    scene_start(&scene);
    return scene;
}

static const char *invite(struct shoal *node, const char *options)
{
    const char *out = shoal_run(node, "invite%s", options);
    assert_int_equal(strcspn(out, " \n") + 1, strlen(out));
    return world_text(shoal_world(node), "%.*s", (int)strlen(out) - 1, out);
}

static struct shoal *add_guest(const struct scene *scene, const char *name, const char *invitation)
{
    struct shoal *guest = scene_add_node(scene, name);
    shoal_configure(guest, "pool = %s\nfirst-node =\nlog-level = debug", invitation);
    return guest;
}

static void await_peer(struct shoal *node)
{
    world_until(shoal_world(node), node_peers(node) > 0, 2 * MINUTE);
    scene_await_work(node);
}

static void assert_keeps_the_secret(const char *text)
{
    assert_null(strstr(text, "shoal1"));
    assert_null(strstr(text, SECRET));
}

WORLD_TEST(guest_joins_a_private_pool_and_stays_through_reload_upgrade_and_restart)
{
    struct scene scene = begin_private(world);
    struct shoal *guest = add_guest(&scene, "guest", invite(scene.node, " --address node"));
    shoal_start(guest);
    await_peer(guest);
    const char *link = rig_submit(rig_start(guest, "ben"), SHARE_LINK);
    world_until(world, node_credits(scene.node, link), MINUTE);
    assert_int_equal(count_at(shoal_ask(guest, "config/reload"), "changed"), 0);
    assert_true(shoal_upgrade(guest));
    await_peer(guest);
    shoal_stop(guest);
    shoal_start(guest);
    await_peer(guest);
    assert_keeps_the_secret(shoal_log(guest));
    assert_keeps_the_secret(shoal_log(scene.node));
}

static bool trusts(struct shoal *guest, struct shoal *maker)
{
    return strstr(json_as_text(shoal_world(guest), shoal_ask(guest, "config")),
                  text_at(shoal_ask(maker, "dht"), "own.node_id")) != nullptr;
}

WORLD_TEST(maker_of_an_invitation_is_trusted_only_if_the_owner_says_so)
{
    struct scene scene = scene_prepare(world);
    scene_start(&scene);
    const char *invitation = invite(scene.node, " --address node");
    struct shoal *guest = scene_add_node(&scene, "guest");
    shoal_start(guest);
    struct client *admin = client_with_role(guest, "admin");
    static const char *const answers[] = {"", ",'trust':'0'", ",'trust':'1'"};
    for (size_t i = 0; i < 3; i++) {
        assert_false(trusts(guest, scene.node));
        world_advance(world, 2 * SECOND);
        const char *body =
            world_text(world, "{'mode':'save','seeds':'%s'%s}", invitation, answers[i]);
        assert_contains(client_post(admin, "settings/seeds", body).text, "\"is_saved\":true");
    }
    assert_true(trusts(guest, scene.node));
    assert_contains(shoal_run(scene.node, "dht"),
                    text_at(shoal_ask(scene.node, "dht"), "own.node_id"));
}

WORLD_TEST(backup_of_a_guest_keeps_seed_secret_and_lender)
{
    struct scene scene = begin_private(world);
    struct shoal *guest = add_guest(&scene, "guest", invite(scene.node, " --address node:8400"));
    const char *saved = world_text(world, "%s/saved", world_folder(world));
    shoal_configure(guest, "lender = %s", invite(scene.node, " --address node"));
    shoal_start(guest);
    shoal_run(guest, "backup %s", saved);
    shoal_kill(guest);
    struct shoal *restored = shoal_new(world, "restored", &scene.pool);
    shoal_configure(restored, "pool =\nfirst-node =");
    shoal_run(restored, "restore %s", saved);
    shoal_start(restored);
    await_peer(restored);
    assert_int_equal(integer_at(shoal_ask(restored, "dht"), "seeds"), 1);
    assert_true(trusts(restored, scene.node));
}

WORLD_TEST(only_admins_see_an_invitation)
{
    struct scene scene = begin_private(world);
    const char *invitation = invite(scene.node, " --address node");
    struct shoal *guest = add_guest(&scene, "guest", invitation);
    shoal_start(guest);
    struct client *admin = client_with_role(scene.node, "admin");
    struct json_value document = client_read(admin, "invitation?address=node");
    assert_string_equal(text_at(document, "invitation"), invitation);
    assert_true(truth_at(document, "has_secret"));
    assert_int_equal(client_get(client_with_role(scene.node, "operator"), "invitation").status,
                     403);
    assert_int_equal(client_get(client_new(scene.node, "visitor"), "invitation").status, 401);
    assert_keeps_the_secret(client_get(admin, "audit").text);
    struct answer config = client_get(client_with_role(guest, "viewer"), "config");
    assert_contains(config.text, "\"name\":\"pool\",\"value\":\"***\"");
    assert_keeps_the_secret(config.text);
}

WORLD_TEST(invitation_needs_a_reachable_node_or_rendezvous)
{
    struct scene scene = begin_private(world);
    struct command_output output = shoal_try(scene.node, "invite");
    assert_int_equal(output.status, 1);
    assert_string_equal(output.out, "");
    assert_contains(output.error, "peer-public");
    assert_contains(output.error, "rendezvous = 1");
    assert_contains(shoal_try(scene.node, "invite --address a,b").error, "must be a host name");

    shoal_stop(scene.node);
    shoal_configure(scene.node, "rendezvous = 1\nrendezvous-node = 127.0.0.1:6881");
    shoal_start(scene.node);
    scene_await_work(scene.node);
    assert_true(json_is_null(value_at(shoal_ask(scene.node, "invitation"), "seed")));
    struct shoal *guest = add_guest(&scene, "guest", invite(scene.node, ""));
    shoal_configure(guest, "rendezvous-node = 127.0.0.1:6881");
    shoal_start(guest); // without a seed
    world_until(world, truth_at(shoal_ask(guest, "dht"), "has_begun"), MINUTE);
    assert_true(truth_at(shoal_ask(guest, "invitation"), "has_rendezvous"));
}

WORLD_TEST(reachable_node_is_the_seed_of_its_invitation)
{
    struct cluster cluster = cluster_begin(world, 4);
    struct shoal *host = cluster.nodes[1];
    world_until(world, truth_at(shoal_ask(host, "dht"), "own.is_reachable"), 30 * MINUTE);
    struct json_value document = shoal_ask(host, "invitation");
    assert_string_equal(text_at(document, "seed"), text_at(shoal_ask(host, "dht"), "own.ipv4"));
    assert_false(truth_at(document, "has_secret") || truth_at(document, "has_rendezvous"));
    struct shoal *guest = add_guest(&cluster.scene, "guest", invite(host, ""));
    shoal_start(guest);
    await_peer(guest);
    assert_string_equal(
        text_at(shoal_ask(host, "{\"command\":\"invitation\",\"address\":\"fd00::1\"}"), "seed"),
        "[fd00::1]:8400");
}

WORLD_TEST(invitation_for_another_coin_than_the_daemons_gets_no_work)
{
    struct scene scene = begin_private(world);
    struct pool pool = scene.pool;
    struct pool_error error;
    assert_true(pool_set(&pool, "chain", "regtest", &error) && pool_finish(&pool, &error));
    struct scene other = scene;
    other.pool = pool;
    struct shoal *host = scene_add_node(&other, "host");
    shoal_start(host);
    world_until(world, truth_at(shoal_ask(host, "dht"), "has_begun"), MINUTE);
    struct shoal *guest = add_guest(&scene, "guest", invite(host, " --address host"));
    shoal_start(guest);
    world_advance(world, 10 * SECOND);
    assert_contains(shoal_log(guest), "is on the chain");
    assert_true(truth_at(shoal_ask(guest, "status"), "stratum.is_paused"));
}
