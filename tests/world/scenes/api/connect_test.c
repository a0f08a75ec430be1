// The document behind "Connect your miner": addresses, the way to the node, and refusals.
#include <string.h>
#include "node/coin/address.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

WORLD_TEST(addresses_are_checked_as_a_login_checks_them)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    struct client *client = client_new(scene.node, "laptop");
    const char *own = rig_address(scene.rig), *aux = rig_aux_address(scene.rig);
    struct json_value answer =
        client_read(client, "connect?address=%%20%%22%s.rig%%22&aux_address=%s", own, aux);
    assert_string_equal(text_at(answer, "address"), own);
    assert_string_equal(text_at(answer, "aux_address"), aux);
    assert_string_equal(text_at(answer, "aux_key"), "doge");

    answer = client_read(client, "connect?address=%s&aux_address=%s",
                         owner_address(world, "bitcoin", "ana"), own);
    assert_true(json_is_null(value_at(answer, "address")));
    assert_contains(text_at(answer, "address_problem"), "this is a Bitcoin address");
    assert_true(json_is_null(value_at(answer, "aux_address")));
    assert_contains(text_at(answer, "aux_problem"), "use a devchain-aux address");

    struct script p2sh = {.size = 23, .bytes = {0xa9, 20, [22] = 0x87}};
    char wrapped[ADDRESS_SIZE_MAX], converted[ADDRESS_SIZE_MAX];
    assert_true(address_encode(scene.pool.chain, &p2sh, wrapped));
    assert_true(address_encode(&scene.pool.aux_chain->params, &p2sh, converted));
    answer = client_read(client, "connect?address=%s&aux_address=%s", wrapped, converted);
    assert_true(json_is_null(value_at(answer, "aux_address")));
    assert_contains(text_at(answer, "aux_problem"), "converted from the payout address");
}

// The form numbers the next device by this count, and must not propose a name that is taken.
WORLD_TEST(known_workers_include_one_that_has_left)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    const struct rig_share share = rig_find_bits(scene.rig, scene.pool.easiest_bits, 0);
    assert_string_equal(rig_send(scene.rig, &share), "accepted");
    rig_start(scene.node, "max.miner2");
    rig_disconnect(scene.rig);
    world_advance(world, HOUR);
    assert_int_equal(integer_at(shoal_ask(scene.node, "connect"), "known_workers"), 2);
}

WORLD_TEST(miners_learn_that_the_auxiliary_daemon_has_no_work)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    assert_true(truth_at(shoal_ask(scene.node, "connect"), "has_aux_daemon"));
    assert_false(truth_at(shoal_ask(scene.node, "connect"), "is_aux_refused"));
    coin_daemon_stop(scene.aux_daemon);
    world_until(world, !rig_is_connected(scene.rig), 15 * MINUTE);
    assert_true(truth_at(shoal_ask(scene.node, "connect"), "is_aux_refused"));
}

WORLD_TEST(connection_and_first_share_count_for_their_worker_only)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "laptop");
    const char *path = world_text(world, "connect?address=%s&worker=new", rig_address(scene.rig));
    rig_submit(scene.rig, SHARE_PLAIN);
    assert_int_equal(integer_at(client_read(client, "%s", path), "connections"), 0);
    rig_start(scene.node, "ben.new");
    struct rig *rig = rig_start(scene.node, "ana.new");
    assert_int_equal(integer_at(client_read(client, "%s", path), "connections"), 1);
    assert_int_equal(integer_at(client_read(client, "%s", path), "shares"), 0);
    rig_submit(rig, SHARE_PLAIN);
    assert_int_equal(integer_at(client_read(client, "%s", path), "shares"), 1);
}

static const char *refuse(const struct scene *scene, const char *name, const char *host)
{
    struct rig *rig = rig_new(
        scene->node, &(struct rig_options){.name = name, .host = host, .password = "solo=0"});
    assert_false(rig_connect(rig));
    return rig_address(rig);
}

static size_t count_refusals(struct client *client)
{
    return count_at(client_read(client, "connect"), "refused");
}

WORLD_TEST(visitor_sees_only_refusals_that_may_be_its_own)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "http-plain = 1");
    scene_start(&scene);
    struct client *laptop = client_new(scene.node, "laptop");
    struct client *viewer = client_with_role(scene.node, "viewer");
    const char *address = refuse(&scene, "ben", "far-away");
    assert_int_equal(count_refusals(client_new(scene.node, "far-away")), 1);
    assert_int_equal(count_refusals(laptop), 0);
    struct json_value answer = client_read(laptop, "connect?address=%s", address);
    assert_contains(text_at(answer, "refused.0.reason"), "Invalid option solo");
    assert_true(truth_at(answer, "refused.0.has_address"));
    assert_true(json_is_null(value_at(answer, "refused.0.peer")));
    assert_contains(text_at(client_read(viewer, "connect"), "refused.0.peer"),
                    host_ip(world_host(world, "far-away")));

    world_home_host(world, "garage");
    refuse(&scene, "cleo", "garage");
    assert_int_equal(count_refusals(laptop), 1);
    assert_int_equal(count_refusals(client_new(scene.node, "daemon")), 0);

    assert_true(rig_connect(rig_new(
        scene.node,
        &(struct rig_options){.name = "dan", .host = "garage", .agent = "another device"})));
    assert_int_equal(count_refusals(laptop), 1);
    assert_true(
        rig_connect(rig_new(scene.node, &(struct rig_options){.name = "cleo", .host = "garage"})));
    assert_int_equal(count_refusals(laptop), 0);
    assert_int_equal(count_refusals(viewer), 1);
    world_advance(world, 15 * MINUTE);
    assert_int_equal(count_refusals(viewer), 0);
}

WORLD_TEST(refusal_of_the_asked_address_is_shown_among_newer_ones)
{
    struct scene scene = scene_begin(world);
    refuse(&scene, "ben.old", "first");
    const char *address = refuse(&scene, "ben.new", "second");
    for (int i = 0; i < 4; i++)
        refuse(&scene, "cleo", world_text(world, "stranger%d", i));
    struct json_value answer = shoal_ask(scene.node, "connect");
    assert_int_equal(count_at(answer, "refused"), 3);
    assert_contains(text_at(answer, "refused.2.peer"), host_ip(world_host(world, "stranger1")));
    answer = shoal_ask(scene.node, "{\"command\":\"connect\",\"address\":\"%s\"}", address);
    assert_int_equal(count_at(answer, "refused"), 3);
    assert_contains(text_at(answer, "refused.2.peer"), host_ip(world_host(world, "second")));
}

WORLD_TEST(miners_are_told_the_configured_address)
{
    struct scene scene = scene_begin(world);
    struct json_value status = shoal_ask(scene.node, "status");
    assert_true(json_is_null(value_at(status, "stratum.host")));
    assert_int_equal(integer_at(status, "stratum.port"), SHOAL_STRATUM_PORT);
    shoal_configure(scene.node, "stratum-address = :3358");
    shoal_reload(scene.node);
    const char *ip = text_at(shoal_ask(scene.node, "connect"), "own_ip");
    const char *shown = shoal_run(scene.node, "status");
    assert_contains(shown, world_text(world, "stratum+tcp://%s:3358\n", ip));
    assert_contains(shown, world_text(world, "dashboard    http://%s:8080/\n", ip));
    status = client_read(client_new(scene.node, "visitor"), "status");
    assert_true(json_is_null(value_at(status, "own_ip")));
    assert_true(json_is_null(value_at(status, "dashboard_url")));
    shoal_configure(scene.node, "stratum-address = pool.example.org");
    shoal_reload(scene.node);
    assert_contains(shoal_run(scene.node, "status"), "stratum+tcp://pool.example.org:3333\n");
}

WORLD_TEST(visitors_of_a_public_node_get_the_certificate_but_not_its_key)
{
    struct scene scene = scene_begin(world);
    struct client *laptop = client_new(scene.node, "laptop");
    assert_string_equal(text_at(client_read(laptop, "connect"), "certificate"), "");
    shoal_configure(scene.node, "stratum-public = 1");
    assert_true(shoal_upgrade(scene.node));
    struct answer answer = client_get(laptop, "connect");
    assert_contains(text_at(answer.json, "certificate"), "-----END CERTIFICATE-----");
    assert_null(strstr(answer.text, "KEY-----"));
    assert_true(json_is_null(value_at(answer.json, "own_ip")));
    assert_string_equal(text_at(shoal_ask(scene.node, "connect"), "own_ip"),
                        host_ip(shoal_host(scene.node)));
    assert_false(truth_at(answer.json, "is_local_only"));

    shoal_configure(scene.node, "stratum-listen = 127.0.0.1:3334");
    shoal_reload(scene.node);
    assert_true(truth_at(shoal_ask(scene.node, "connect"), "is_local_only"));
}

WORLD_TEST(connections_are_listed_by_address_worker_and_device)
{
    struct scene scene = scene_begin(world);
    assert_true(rig_connect(
        rig_new(scene.node, &(struct rig_options){.name = "ben.other", .agent = "cgminer/4.12"})));
    struct json_value answer = shoal_ask(scene.node, "{\"command\":\"miners\",\"address\":\"%s\"}",
                                         rig_address(scene.rig));
    assert_int_equal(count_at(answer, "miners"), 1);
    answer = shoal_ask(scene.node, "{\"command\":\"miners\",\"worker\":\"other\"}");
    assert_int_equal(count_at(answer, "miners"), 1);
    assert_int_equal(count_at(shoal_ask(scene.node, "template"), "template.coinbase.devices"), 2);
}

static struct json_value aux_advice(const struct scene *scene, const struct rig *rig)
{
    return value_at(
        shoal_ask(scene->node, "{\"command\":\"address\",\"address\":\"%s\"}", rig_address(rig)),
        "aux.advice");
}

WORLD_TEST(miner_learns_why_it_earns_no_auxiliary_coins)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "aux-required = 0");
    scene_start(&scene);
    struct rig *ben =
        rig_new(scene.node, &(struct rig_options){.name = "ben.rig", .has_no_aux_address = true});
    assert_true(rig_connect(ben));
    assert_true(json_is_null(aux_advice(&scene, scene.rig)));
    assert_contains(text_at(aux_advice(&scene, ben), ""), "into the password of your miner");
    coin_daemon_stop(scene.aux_daemon);
    world_advance(world, 11 * MINUTE);
    assert_contains(text_at(aux_advice(&scene, scene.rig), ""), "does not respond");
}

WORLD_TEST(refusal_is_not_solved_by_a_miner_that_has_connected_before)
{
    struct scene scene = scene_begin(world);
    refuse(&scene, "ben", "rigs");
    assert_int_equal(count_at(shoal_ask(scene.node, "connect"), "refused"), 1);
}
