#include "tests/world/scenes/network/cluster.h"
#include <string.h>

struct cluster cluster_begin(struct world *world, size_t count)
{
    struct cluster cluster = {.scene = scene_begin(world), .count = 1};
    cluster.nodes[0] = cluster.scene.node;
    cluster.rigs[0] = cluster.scene.rig;
    while (cluster.count < count)
        cluster_grow(&cluster);
    cluster_await_mesh(&cluster, 2 * MINUTE);
    return cluster;
}

void cluster_use_one_lan(struct world *world)
{
    world_home_host(world, "node");
    for (size_t i = 1; i < CLUSTER_NODES_MAX; i++)
        world_home_host(world, world_text(world, "node%zu", i));
}

void cluster_grow(struct cluster *cluster)
{
    static const char *const miners[CLUSTER_NODES_MAX] = {"ana", "ben", "cho", "dan", "eva"};
    size_t i = cluster->count++;
    assert_in_range(i, 1, CLUSTER_NODES_MAX - 1);
    struct shoal *node =
        scene_add_node(&cluster->scene, world_text(cluster->scene.world, "node%zu", i));
    shoal_seed(node, cluster->nodes[0]);
    shoal_start(node);
    scene_await_work(node);
    cluster->nodes[i] = node;
    cluster->rigs[i] = rig_start(node, miners[i]);
}

void cluster_revive(struct cluster *cluster, size_t i)
{
    shoal_start(cluster->nodes[i]);
    scene_await_work(cluster->nodes[i]);
    assert_true(rig_connect(cluster->rigs[i]));
    world_until(cluster->scene.world, rig_has_job(cluster->rigs[i]), SECOND);
}

static bool is_mesh(const struct cluster *cluster)
{
    for (size_t i = 0; i < cluster->count; i++) {
        if (node_peers(cluster->nodes[i]) != cluster->count - 1)
            return false;
    }
    return true;
}

void cluster_await_mesh(struct cluster *cluster, int64_t limit_ms)
{
    world_until(cluster->scene.world, is_mesh(cluster), limit_ms);
}

static const char *member_of(struct shoal *node, const char *document, const char *path)
{
    return json_as_text(shoal_world(node), value_at(shoal_ask(node, "%s", document), path));
}

static bool all_have_the_same(const struct cluster *cluster, const char *document, const char *path)
{
    const char *first = member_of(cluster->nodes[0], document, path);
    for (size_t i = 1; i < cluster->count; i++) {
        if (strcmp(member_of(cluster->nodes[i], document, path), first) != 0)
            return false;
    }
    return true;
}

// The credits within a link have no order.
static void assert_same_links(struct shoal *a, struct shoal *b)
{
    struct world *world = shoal_world(a);
    struct json_value link = value_at(shoal_ask(a, "credits"), "links.0");
    struct json_value other = value_at(shoal_ask(b, "credits"), "links.0");
    for (; json_exists(link); link = json_next(link), other = json_next(other)) {
        assert_string_equal(text_at(link, "id"), text_at(other, "id"));
        assert_string_equal(json_as_text(world, value_at(link, "included")),
                            json_as_text(world, value_at(other, "included")));
        assert_int_equal(count_at(link, "credits"), count_at(other, "credits"));
        for (struct json_value credit = value_at(link, "credits.0"); json_exists(credit);
             credit = json_next(credit))
            assert_contains(json_as_text(world, value_at(other, "credits")),
                            json_as_text(world, credit));
    }
}

void cluster_await_agreement(struct cluster *cluster, int64_t limit_ms)
{
    world_until(cluster->scene.world, all_have_the_same(cluster, "status", "tip.id"), limit_ms);
    for (size_t i = 1; i < cluster->count; i++)
        assert_same_links(cluster->nodes[0], cluster->nodes[i]);
    assert_true(all_have_the_same(cluster, "payouts", "next_block.window.sum"));
    for (size_t i = 0; i < cluster->count; i++)
        assert_int_equal(shoal_logged(cluster->nodes[i], "peer banned"), 0);
}

int64_t node_height(struct shoal *node)
{
    return integer_at(shoal_ask(node, "status"), "tip.height");
}

size_t node_peers(struct shoal *node)
{
    size_t count = 0;
    for (struct json_value peer = json_first(value_at(shoal_ask(node, "peers"), "peers"));
         json_exists(peer); peer = json_next(peer))
        count += truth_at(peer, "is_open") ? 1 : 0;
    return count;
}

bool node_credits(struct shoal *node, const char *id)
{
    struct json_value credits = shoal_ask(node, "credits");
    assert_false(json_is_present(value_at(credits, "next")));
    for (struct json_value link = json_first(value_at(credits, "links")); json_exists(link);
         link = json_next(link)) {
        if (json_text_equals(value_at(link, "id"), id) ||
            strstr(json_as_text(shoal_world(node), value_at(link, "included")), id) != nullptr)
            return true;
    }
    return false;
}

bool node_holds(struct shoal *node, const char *id)
{
    return strstr(member_of(node, "loose", "shares"), id) != nullptr || node_credits(node, id);
}

const char *json_as_text(struct world *world, struct json_value value)
{
    assert_true(json_exists(value));
    struct text_span text = json_raw(value);
    return world_text(world, "%.*s", (int)text.size, text.at);
}
