// Nodes without seeds find each other in a mainline DHT, and the status says why they do not.
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/mainline_dht.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

#define NOT_RESOLVED "bootstrap host of the mainline DHT not resolved"

static const struct {
    const char *name;
    uint16_t port;
} public_hosts[] = {{"dht.libtorrent.org", 25401},
                    {"dht.transmissionbt.com", 6881},
                    {"router.bt.ouinet.work", 6881},
                    {"relay.pkarr.org", 6881}};

static struct shoal *stranger(const struct scene *scene, const char *name)
{
    struct shoal *node = scene_add_node(scene, name);
    shoal_configure(node, "first-node =\nrendezvous = 1\nrendezvous-node = " MAINLINE_DHT_NODE);
    return node;
}

// A node of the public pool of Litecoin. Its daemon does not run.
static struct shoal *public_node(struct world *world)
{
    struct pool pool;
    assert_true(pool_built_in_find("litecoin", &pool));
    struct shoal *node = shoal_new(world, "public", &pool);
    shoal_configure(node, "first-node =\npool = litecoin\ndaemon = http://127.0.0.1:9332");
    shoal_give_identity(node);
    return node;
}

static bool has_problem(struct shoal *node, const char *text)
{
    return json_text_equals(value_at(shoal_ask(node, "status"), "network.problem"), text);
}

static void await_problem(struct shoal *node, const char *text, const char *advice)
{
    struct world *world = shoal_world(node);
    world_until(world, has_problem(node, text), 2 * MINUTE);
    assert_contains(text_at(shoal_ask(node, "status"), "banner.advice"), advice);
}

static int64_t figure(struct shoal *node, const char *name)
{
    return integer_at(shoal_ask(node, "dht"), world_text(shoal_world(node), "rendezvous.%s", name));
}

WORLD_TEST(first_node_of_a_public_pool_logs_no_error_of_the_network)
{
    mainline_dht_new(world);
    struct shoal *node = public_node(world);
    shoal_configure(node, "rendezvous-node = " MAINLINE_DHT_NODE);
    shoal_start(node);
    world_advance(world, 7 * MINUTE);
    assert_true(shoal_logged(node, "network: no other node found") > 0);
    assert_int_equal(shoal_logged(node, "error network"), 0);
}

WORLD_TEST(strangers_meet_and_share_a_chain)
{
    struct scene scene = scene_prepare(world);
    mainline_dht_new(world);
    struct shoal *ann = stranger(&scene, "ann"), *ben = stranger(&scene, "ben");
    shoal_start(ann);
    world_until(world, has_problem(ann, "the node searches for other nodes"), SECOND);
    await_problem(ann, "no other node found", "(rendezvous = 1), and have the same pool file");
    assert_contains(shoal_run(ann, "status"), "(0 inbound); no other node found\n");
    world_advance(world, 3 * MINUTE); // its own announcement is no other node
    assert_true(has_problem(ann, "no other node found"));

    shoal_start(ben);
    world_until(world, node_peers(ben) == 1, 5 * SECOND);
    int64_t answered = figure(ben, "nodes_answered");
    assert_in_range(answered, 8, MAINLINE_DHT_NODES);
    assert_contains(
        shoal_run(ben, "dht"),
        world_text(world, "DHT nodes that answered: %d; addresses found: 1; knocks answered: 1",
                   (int)answered));
    struct client *client = client_with_role(ben, "viewer");
    assert_true(client_metric(client, "shoal_rendezvous_nodes_answered") == (double)answered);
    assert_true(client_metric(client, "shoal_rendezvous_addresses_found") == 1);
    assert_true(client_metric(client, "shoal_knocks_total{result=\"answered\"}") == 1);

    scene_await_work(ann);
    const char *link = rig_submit(rig_start(ann, "ana"), SHARE_LINK);
    world_until(world, node_credits(ben, link), MINUTE);
    assert_false(json_is_present(value_at(shoal_ask(ann, "status"), "network.problem")));
    assert_string_equal(text_at(shoal_ask(ann, "dht"), "rendezvous.state"), "connected");
}

WORLD_TEST(status_names_the_port_if_no_found_node_is_reachable)
{
    struct scene scene = scene_prepare(world);
    mainline_dht_new(world);
    struct shoal *ann = stranger(&scene, "ann"), *ben = stranger(&scene, "ben");
    struct shoal *cho = stranger(&scene, "cho");
    struct shoal *dan = stranger(&scene, "dan"), *all[] = {ann, ben, cho, dan};
    shoal_configure(dan, "upnp =");
    host_offer_upnp(shoal_host(dan));
    shoal_configure(ben, "peer-listen = 0.0.0.0:8401");
    shoal_configure(cho, "peer-public = %s:9000", host_ip(shoal_host(cho)));
    for (size_t i = 0; i < 4; i++) {
        host_block_tcp(shoal_host(all[i]), true);
        shoal_start(all[i]);
    }
    await_problem(ann, "nodes found, none reachable: forward port 8400", "TCP and UDP");
    await_problem(ben, "nodes found, none reachable: forward port 8401", "to port 8401");
    await_problem(cho, "nodes found, none reachable: forward port 9000", "to port 8400");
    await_problem(dan, "nodes found, none reachable", "firewall");
    assert_int_equal(figure(ann, "addresses_found"), 3);
    host_block_tcp(shoal_host(ann), false);
    world_until(world, node_peers(ann) > 0, 30 * SECOND);
}

WORLD_TEST(node_without_a_peer_port_is_advised_to_open_one)
{
    struct scene scene = scene_prepare(world);
    mainline_dht_new(world);
    struct shoal *ann = stranger(&scene, "ann"), *ben = stranger(&scene, "ben");
    shoal_configure(ben, "peer-listen = \"\"");
    host_block_tcp(shoal_host(ann), true);
    shoal_start(ann);
    shoal_start(ben);
    await_problem(ben, "nodes found, none reachable: open a port", "peer-listen");
}

WORLD_TEST(restart_of_a_first_node_does_not_solve_a_search_that_fails)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    const struct lasting lasting = {
        .node = scene.node, .hook = hook, .step_ms = 2 * SECOND, .span_ms = 3 * MINUTE};
    shoal_configure(scene.node, "notify = http://hook/\nnotify-away = 1\nrendezvous = 1\n"
                                "rendezvous-node = " MAINLINE_DHT_NODE);
    scene_start(&scene);
    lasting_keep("network", &lasting);
    mainline_dht_new(world);
    lasting_end("network", &lasting);
}

WORLD_TEST(invented_addresses_raise_no_alert_and_blame_no_mapped_port)
{
    for (int has_upnp = 0; has_upnp < 2; has_upnp++) {
        struct scene scene = {.world = world,
                              .daemon = coin_daemon_new_main(world, "daemon", MAIN_BITCOIN, 0)};
        assert_true(pool_built_in_find("bitcoin", &scene.pool));
        mainline_dht_invent_peers(mainline_dht_new(world), 3);
        struct shoal *ann = stranger(&scene, "ann");
        shoal_give_identity(ann);
        shoal_configure(ann, "upnp =");
        host_add_router(shoal_host(ann), true);
        if (has_upnp)
            host_offer_upnp(shoal_host(ann));
        shoal_start(ann);
        for (int minutes = 0; minutes < 25; minutes++) {
            world_advance(world, MINUTE);
            assert_true(has_problem(ann, "no other node found"));
            assert_null(strstr(json_as_text(world, value_at(shoal_ask(ann, "status"), "alerts")),
                               "\"network\""));
        }
        assert_true(figure(ann, "addresses_found") > 0);
        assert_int_equal(strstr(text_at(shoal_ask(ann, "chain"), "problem"), "8400") == nullptr,
                         has_upnp);
        const char *checklist =
            json_as_text(world, value_at(shoal_ask(ann, "status"), "checklist"));
        assert_int_equal(strstr(checklist, "peer port") == nullptr, has_upnp);
        world = world_begin_again(world);
    }
}

WORLD_TEST(first_node_reports_a_blocked_dht_but_not_an_empty_pool)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "rendezvous = 1\nrendezvous-node = " MAINLINE_DHT_NODE);
    world_host(world, "dht0");
    scene_start(&scene);
    await_problem(scene.node, "DHT not reachable", "firewall");
    assert_contains(text_at(shoal_ask(scene.node, "status"), "banner.text"),
                    "The search for other nodes does not work");
    assert_true(truth_at(shoal_ask(scene.node, "status"), "network.may_mint"));
    mainline_dht_new(world);
    world_until(world, figure(scene.node, "announcements") > 0, 2 * MINUTE);
    assert_false(json_is_present(value_at(shoal_ask(scene.node, "status"), "network.problem")));
}

// A name that does not resolve shows in the log whenever the node uses its bootstrap hosts.
WORLD_TEST(saved_nodes_replace_the_bootstrap_hosts_after_upgrade_and_restart)
{
    struct scene scene = scene_prepare(world);
    mainline_dht_new(world);
    struct shoal *ann = stranger(&scene, "ann");
    shoal_start(ann);
    await_problem(ann, "no other node found", "keeps searching");
    shoal_configure(ann, "rendezvous-node = gone.example:6881");
    assert_contains(shoal_run(ann, "reload"), "rendezvous-node");
    assert_true(shoal_upgrade(ann));
    await_problem(ann, "no other node found", "keeps searching");
    shoal_stop(ann);
    shoal_start(ann);
    await_problem(ann, "no other node found", "keeps searching");
    world_advance(world, HOUR);
    assert_int_equal(shoal_logged(ann, NOT_RESOLVED), 0);

    world_cut(world, shoal_host(ann), nullptr);
    world_until(world, has_problem(ann, "DHT not reachable"), 20 * MINUTE);
    assert_int_equal(shoal_logged(ann, "host=gone.example"), 1);
}

WORLD_TEST(public_pool_uses_exactly_the_four_bootstrap_hosts)
{
    struct mainline_dht *dht = mainline_dht_new(world);
    struct shoal *node = public_node(world);
    shoal_start(node);
    world_advance(world, 3 * MINUTE);
    assert_true(has_problem(node, "DHT not reachable"));
    assert_contains(shoal_log(node), "and the DNS of this machine");
    assert_int_equal(shoal_logged(node, NOT_RESOLVED), 4);
    for (size_t i = 0; i < 4; i++) {
        assert_int_equal(shoal_logged(node, world_text(world, "host=%s ", public_hosts[i].name)),
                         1);
        // One at a time, as a look-up may end before it has queried all of them.
        mainline_dht_add(dht, public_hosts[i].name, public_hosts[i].port);
        for (size_t j = 0; j < MAINLINE_DHT_NODES; j++)
            world_cut(world, shoal_host(node), world_host(world, world_text(world, "dht%zu", j)));
        world_until(world, mainline_dht_received(dht, public_hosts[i].name) > 0, HOUR);
        world_cut(world, shoal_host(node), world_host(world, public_hosts[i].name));
    }
    world_heal(world);
    world_until(world, has_problem(node, "no other node found"), HOUR);
}

WORLD_TEST(bootstrap_host_with_a_private_address_is_used_only_if_the_operator_names_it)
{
    struct mainline_dht *dht = mainline_dht_new(world);
    struct shoal *node = public_node(world);
    const char *name = public_hosts[0].name;
    world_home_host(world, name);
    mainline_dht_add(dht, name, public_hosts[0].port);
    shoal_start(node);
    world_advance(world, 3 * MINUTE);
    assert_int_equal(mainline_dht_received(dht, nullptr), 0);
    assert_int_equal(shoal_logged(node, "the name has no public IPv4 address"), 1);
    assert_contains(shoal_log(node), "and the DNS of this machine");
    shoal_stop(node);
    shoal_configure(node, "rendezvous-node = %s:%d", name, public_hosts[0].port);
    shoal_start(node);
    world_until(world, mainline_dht_received(dht, name) > 0, MINUTE);
}

WORLD_TEST(rendezvous_node_replaces_the_bootstrap_hosts)
{
    mainline_dht_new(world);
    struct shoal *node = public_node(world);
    shoal_configure(node, "rendezvous-node = gone.example:1\nrendezvous-node = " MAINLINE_DHT_NODE);
    shoal_start(node);
    world_advance(world, 3 * MINUTE);
    assert_true(has_problem(node, "no other node found"));
    assert_contains(shoal_log(node), "nodes that start later find it");
    assert_int_equal(shoal_logged(node, NOT_RESOLVED), 1);
}

WORLD_TEST(without_rendezvous_nothing_is_resolved_or_sent)
{
    struct mainline_dht *dht = mainline_dht_new(world);
    struct shoal *node = public_node(world);
    mainline_dht_add(dht, public_hosts[0].name, public_hosts[0].port);
    shoal_configure(node, "rendezvous = 0");
    assert_false(shoal_try_start(node));
    assert_contains(shoal_log(node), "seed: missing");
    assert_int_equal(shoal_logged(node, "--first-node"), 0);
    shoal_configure(node, "seed = %s:8400", host_ip(world_host(world, "seed")));
    shoal_start(node);

    struct scene scene = scene_prepare(world); // a pool file: off by default
    shoal_configure(scene.node, "rendezvous-node = " MAINLINE_DHT_NODE);
    shoal_start(scene.node);
    world_advance(world, 20 * MINUTE);
    assert_int_equal(mainline_dht_received(dht, nullptr), 0);
    assert_int_equal(shoal_logged(node, NOT_RESOLVED), 0);
    assert_string_equal(text_at(shoal_ask(node, "dht"), "rendezvous.state"), "off");
    assert_int_equal(shoal_logged(scene.node, "rendezvous-node is not used"), 1);
}

WORLD_TEST(test_chains_have_no_bootstrap_hosts)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "first-node =\nrendezvous = 1");
    shoal_start(scene.node);
    await_problem(scene.node, "DHT not reachable", "set rendezvous-node");
    assert_int_equal(shoal_logged(scene.node, NOT_RESOLVED), 0);
    assert_int_equal(integer_at(shoal_ask(scene.node, "dht"), "datagrams.sent"), 0);
}
