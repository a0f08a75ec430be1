// Miners without a server: public nodes, and the page of their address at any node.
#include <math.h>
#include <string.h>
#include "node/io/net/tcp.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define RIGS        3
#define STEP_HASHES 6 // of one rig
#define STEP_MS     (15 * SECOND)
#define TWO_HASHES  "d=0.0000305" // for a share of scrypt
#define SECRET      "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"

static struct shoal *add_node(const struct scene *scene, const char *name, const char *settings)
{
    struct shoal *node = scene_add_node(scene, name);
    shoal_configure(node, "%s", settings);
    shoal_seed(node, scene->node);
    shoal_start(node);
    world_until(scene->world, node_peers(node) > 0, MINUTE);
    return node;
}

static const char *url_of(struct shoal *node)
{
    return world_text(shoal_world(node), "stratum+tcp://%s:%u", host_ip(shoal_host(node)),
                      SHOAL_PEER_PORT);
}

static size_t count_listed(struct shoal *node)
{
    return count_at(shoal_ask(node, "public_nodes"), "nodes");
}

static struct json_value list_of(struct shoal *node)
{
    return client_read(client_new(node, "visitor"), "public-nodes");
}

static struct answer set_public(struct shoal *node, const char *mode, const char *value)
{
    struct world *world = shoal_world(node);
    struct answer answer =
        client_post(client_with_role(node, "admin"), "settings/public",
                    world_text(world, "{'mode':'%s','public':'%s'}", mode, value));
    world_advance(world, 2 * SECOND);
    return answer;
}

static struct rig *guest_of(struct shoal *node, const char *name)
{
    return rig_new(node, &(struct rig_options){.name = name, .port = SHOAL_PEER_PORT});
}

WORLD_TEST(switch_in_settings_lists_the_node_at_others_and_lets_a_guest_mine)
{
    struct scene scene = scene_begin(world);
    struct shoal *server = add_node(&scene, "server", "upnp = 0");
    struct rig *guest = guest_of(server, "ben.rig");
    assert_contains(set_public(server, "test", "1").text, "TCP port 8400");
    assert_false(rig_connect(guest));
    assert_int_equal(count_listed(scene.node) + count_listed(server), 0);

    assert_true(truth_at(set_public(server, "save", "1").json, "restarts"));
    world_until(world, count_listed(scene.node) == 1 && count_listed(server) == 1, 5 * MINUTE);
    assert_string_equal(text_at(list_of(scene.node), "nodes.0.url"), url_of(server));
    assert_true(truth_at(list_of(scene.node), "nodes.0.is_confirmed"));
    assert_true(truth_at(list_of(server), "nodes.0.is_own"));
    scene_await_work(server);
    assert_true(rig_connect(guest));
    const char *link = rig_submit(guest, SHARE_LINK);
    world_until(world, node_credits(scene.node, link), SECOND);

    assert_true(truth_at(set_public(server, "save", "0").json, "restarts"));
    world_until(world, count_listed(scene.node) == 0, 5 * MINUTE);
    assert_false(rig_connect(guest));
}

WORLD_TEST(switch_is_refused_without_a_port_for_peers_or_if_the_file_sets_it)
{
    struct scene scene = scene_begin(world);
    struct answer answer =
        set_public(add_node(&scene, "closed", "peer-listen = \"\""), "save", "1");
    assert_int_equal(answer.status, 409);
    assert_contains(answer.text, "no peer port");
    answer = set_public(add_node(&scene, "locked", "stratum-public = 0"), "save", "1");
    assert_int_equal(answer.status, 409);
    assert_contains(answer.text, "sets stratum-public");
}

WORLD_TEST(visitors_get_no_list_of_a_private_pool_and_no_address_that_a_proxy_hides)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-public = 1\nhttp-host = pool.example.org");
    scene_start(&scene);
    struct shoal *other = add_node(&scene, "other", "upnp = 0");
    world_until(world, count_listed(scene.node) == 1 && count_listed(other) == 1, 5 * MINUTE);
    assert_int_equal(count_at(list_of(scene.node), "nodes"), 0);

    struct shoal *const nodes[] = {scene.node, other};
    for (size_t i = 0; i < 2; i++) {
        shoal_stop(nodes[i]);
        shoal_configure(nodes[i], "secret = " SECRET);
        shoal_start(nodes[i]);
    }
    world_until(world, count_listed(other) == 1, 5 * MINUTE);
    assert_true(truth_at(list_of(other), "is_hidden"));
    assert_int_equal(count_at(list_of(other), "nodes"), 0);
    assert_int_equal(
        count_at(client_read(client_with_role(other, "viewer"), "public-nodes"), "nodes"), 1);
}

static void on_received(void *is_answered, struct net_connection *, const uint8_t *data,
                        size_t size)
{
    *(bool *)is_answered |= memmem(data, size, "mining.notify", 13) != nullptr;
}

static void on_closed(void *, struct net_connection *, const char *)
{
}

WORLD_TEST(device_that_begins_its_request_with_another_member_is_served)
{
    static const char request[] = "{\"method\": \"mining.subscribe\", \"params\": [], \"id\": 1}\n";
    static const struct net_connection_events events = {.received = on_received,
                                                        .closed = on_closed};
    struct scene scene = scene_prepare(world);
    bool is_answered = false;
    shoal_configure(scene.node, "stratum-public = 1");
    scene_start(&scene);
    struct net_loop *loop = host_loop(world_host(world, "device"));
    const struct net_connect_options options = {.host = host_ip(shoal_host(scene.node)),
                                                .port = SHOAL_PEER_PORT};
    struct net_connection *connection = net_connect(loop, &options, &events, &is_answered);
    world_advance(world, 2 * WORLD_DELAY);
    net_connection_write(connection, request, strlen(request));
    world_advance(world, SECOND);
    net_loop_free(loop);
    assert_true(is_answered);
}

static void mine(struct world *world, struct rig *const rigs[RIGS], int64_t ms)
{
    struct scan_hits hits;
    for (int64_t passed_ms = 0; passed_ms < ms; passed_ms += STEP_MS) {
        for (size_t i = 0; i < RIGS; i++) {
            struct client_task task = rig_take(rigs[i], STEP_HASHES);
            rig_hash(rigs[i], &task, &hits);
            world_advance(world, STEP_MS / RIGS);
        }
    }
}

static struct json_value page_of(struct shoal *node, struct rig *rig)
{
    return shoal_ask(node, "{\"command\":\"address\",\"address\":\"%s\"}", rig_address(rig));
}

static void assert_near(double value, double wanted, double part)
{
    if (!(fabs(value / wanted - 1) <= part))
        fail_msg("%g is not within %g of %g", value, part, wanted);
}

// The estimate may be off by four standard deviations of its shares.
static void assert_credited_rate(struct json_value page, unsigned rigs_count)
{
    assert_true(truth_at(page, "credited.is_elsewhere"));
    assert_true(integer_at(page, "credited.shares") > 100);
    assert_near(number_at(page, "earnings.hashrate"),
                (double)rigs_count * STEP_HASHES * SECOND / STEP_MS,
                4 / sqrt(number_at(page, "credited.shares")));
}

// Ana mines at one node, and Ben at two. The third node has no daemon of either coin.
WORLD_TEST(each_node_shows_the_hashrate_and_both_incomes_of_an_address_wherever_it_mines)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_start(scene.node);
    scene_await_work(scene.node);
    struct shoal *const nodes[] = {
        scene.node, add_node(&scene, "second", "upnp = 0"),
        add_node(&scene, "bare", "daemon = http://127.0.0.1:1\naux-daemon =")};
    scene_await_work(nodes[1]);
    struct rig *ana = rig_start_with(nodes[0], "ana.a", RIG_ANY, TWO_HASHES);
    struct rig *ben = rig_start_with(nodes[0], "ben.a", RIG_ANY, TWO_HASHES);
    struct rig *const rigs[RIGS] = {ana, ben,
                                    rig_start_with(nodes[1], "ben.b", RIG_ANY, TWO_HASHES)};
    for (int i = 0; i < 10; i++) { // so that shared payouts start
        coin_daemon_mine(scene.daemon, 1);
        mine(world, rigs, 3 * MINUTE);
    }

    struct json_value own = page_of(nodes[0], ana);
    assert_false(truth_at(own, "credited.is_elsewhere"));
    assert_near(number_at(own, "earnings.hashrate"), number_at(own, "hashrate_1h"), 1e-6);
    for (size_t i = 1; i < 3; i++) {
        struct json_value page = page_of(nodes[i], ana);
        double part = number_at(page, "earnings.hashrate") / number_at(own, "earnings.hashrate");
        assert_credited_rate(page, 1);
        assert_near(number_at(page, "credited.hashrate"), number_at(own, "credited.hashrate"), 0);
        assert_near(number_at(page, "earnings.sats_per_day"),
                    part * number_at(own, "earnings.sats_per_day"), 0.02);
        assert_near(number_at(page, "earnings.aux_sats_per_day"),
                    part * number_at(own, "earnings.aux_sats_per_day"), 0.02);
        assert_near(number_at(page, "earnings.payment.interval_s"),
                    number_at(own, "earnings.payment.interval_s"), 0.1);
        assert_near(number_at(page, "aux.payment.interval_s"),
                    number_at(own, "aux.payment.interval_s"), 0.1);
    }
    for (size_t i = 0; i < 3; i++)
        assert_credited_rate(page_of(nodes[i], ben), 2);
    const char *text = shoal_run(nodes[1], "address %s", rig_address(ana));
    assert_contains(text, "in the share-chain");
    assert_contains(text, "aux coins a day");

    world_advance(world, 15 * MINUTE);
    assert_false(truth_at(page_of(nodes[1], ana), "credited.is_mining"));
    assert_true(number_at(page_of(nodes[1], ana), "earnings.hashrate") == 0);
}

// Its few shares are no evidence, but they are newer than any at this node.
WORLD_TEST(small_miner_that_has_moved_mines_elsewhere_also_an_hour_after_a_share)
{
    struct cluster cluster = cluster_begin(world, 2);
    struct rig *rig = cluster.rigs[0];
    rig_submit(rig, SHARE_LINK);
    assert_false(truth_at(page_of(cluster.nodes[0], rig), "credited.is_elsewhere"));
    world_advance(world, 20 * MINUTE);
    rig_move(rig, cluster.nodes[1]);
    assert_true(rig_connect(rig));
    rig_submit(rig, SHARE_LINK);
    world_advance(world, HOUR);
    assert_true(truth_at(page_of(cluster.nodes[0], rig), "credited.is_elsewhere"));
    assert_false(truth_at(page_of(cluster.nodes[1], rig), "credited.is_elsewhere"));
}
