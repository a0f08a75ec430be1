// What links a payout address to a node or to its IP address (docs/guides/tor.md, What becomes
// public).
#include <string.h>
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

static const char *tag_of(struct shoal *node, const char *id)
{
    return text_at(client_read(client_new(node, "visitor"), "shares/%s", id),
                   "share_info.node_tag");
}

// Whether the other node finds a proof of work in the record of the second one, which has mined.
static bool proves_work(struct cluster *cluster)
{
    struct world *world = cluster->scene.world;
    rig_submit(cluster->rigs[1], SHARE_LINK);
    cluster_await_agreement(cluster, MINUTE);
    world_cut(world, shoal_host(cluster->nodes[1]), nullptr);
    world_until(world, node_peers(cluster->nodes[0]) + node_peers(cluster->nodes[1]) == 0,
                5 * MINUTE);
    world_heal(world);
    cluster_await_mesh(cluster, 5 * MINUTE);
    world_advance(world, SECOND);
    return truth_at(shoal_ask(cluster->nodes[0], "peers"), "peers.0.has_work");
}

WORLD_TEST(record_names_a_share_only_if_the_owner_asks)
{
    struct cluster cluster = cluster_begin(world, 2);
    assert_false(proves_work(&cluster));
    shoal_stop(cluster.nodes[1]);
    shoal_configure(cluster.nodes[1], "peer-proof = 1");
    cluster_revive(&cluster, 1);
    assert_true(proves_work(&cluster));
}

WORLD_TEST(shares_of_all_nodes_have_the_same_tag_also_after_an_upgrade)
{
    static const char zeros[] = "00000000000000000000000000000000";
    struct cluster cluster = cluster_begin(world, 2);
    struct shoal *node = cluster.nodes[1];
    for (size_t i = 0; i < cluster.count; i++)
        assert_string_equal(tag_of(cluster.nodes[i], rig_submit(cluster.rigs[i], SHARE_GRAIN)),
                            zeros);

    // A job of the old process keeps its tag, or its shares would be invalid.
    shoal_configure(node, "peer-proof = 1");
    assert_true(shoal_upgrade(node));
    world_advance(world, MINUTE);
    struct rig_share tagged = rig_find(cluster.rigs[1], SHARE_GRAIN);
    shoal_configure(node, "peer-proof = 0");
    assert_true(shoal_upgrade(node));
    assert_string_equal(rig_send(cluster.rigs[1], &tagged), "accepted");
    assert_string_not_equal(tag_of(node, tagged.id), zeros);
    world_advance(world, MINUTE);
    assert_string_equal(tag_of(node, rig_submit(cluster.rigs[1], SHARE_GRAIN)), zeros);
}

WORLD_TEST(extranonces_of_one_node_have_no_common_beginning)
{
    struct scene scene = scene_begin(world);
    struct client *visitor = client_new(scene.node, "visitor");
    struct rig *const rigs[] = {scene.rig, rig_start(scene.node, "ben")};
    const char *extranonces[2];
    for (size_t i = 0; i < 2; i++)
        extranonces[i] = text_at(
            client_read(visitor, "shares/%s", rig_submit(rigs[i], SHARE_GRAIN)), "extranonce");
    assert_int_not_equal(strncmp(extranonces[0], extranonces[1], 6), 0);
}

// A node behind a proxy shows its miners to visitors. Its id and key lead to its record in the DHT.
WORLD_TEST(visitors_get_address_and_identity_only_from_a_public_node_without_a_host_name)
{
    struct cluster cluster = cluster_begin(world, 3);
    struct shoal *node = cluster.nodes[0];
    rig_submit(cluster.rigs[0], SHARE_LINK);
    world_until(world, truth_at(shoal_ask(node, "dht"), "own.is_reachable"), 5 * MINUTE);
    struct json_value dht = client_read(client_with_role(node, "viewer"), "dht");
    assert_contains(text_at(dht, "own.ipv4"), host_ip(shoal_host(node)));
    const char *const secrets[] = {host_ip(shoal_host(node)), text_at(dht, "own.node_id"),
                                   text_at(dht, "own.dht_key")};
    struct client *visitor = client_new(node, "visitor");
    assert_null(strstr(client_get(visitor, "dht").text, secrets[0]));
    shoal_configure(node, "stratum-public = 1\nstratum-address = %s:3333", secrets[0]);
    assert_true(shoal_upgrade(node));
    world_until(world, truth_at(shoal_ask(node, "dht"), "own.is_reachable"), 5 * MINUTE);
    for (size_t j = 0; j < sizeof(secrets) / sizeof(secrets[0]); j++)
        assert_contains(client_get(visitor, "dht").text, secrets[j]);

    shoal_configure(node, "http-host = pool.example.org");
    shoal_run(node, "reload");
    world_advance(world, SECOND);
    static const char *const paths[] = {"dht",     "peers",    "status", "chain",
                                        "connect", "miners",   "shares", "links",
                                        "blocks",  "template", "workers"};
    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        struct answer answer = client_get(visitor, paths[i]);
        assert_int_equal(answer.status, 200);
        for (size_t j = 0; j < sizeof(secrets) / sizeof(secrets[0]); j++)
            assert_null(strstr(answer.text, secrets[j]));
    }
    assert_contains(json_as_text(world, shoal_ask(node, "dht")), secrets[0]);
}
