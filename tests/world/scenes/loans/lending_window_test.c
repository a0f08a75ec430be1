// A borrower mines for hours beside two lenders: its credit, and its pages.
#include <math.h>
#include "tests/world/scenes/loans/loans.h"

#define STEP_MS     (5 * SECOND)
#define WINDOW_MS   (3 * HOUR)
#define BORROWER    2 // of three nodes
#define STEP_HASHES 50

static const unsigned step_hashes[] = {25, 10, 15};

// Other pools find a block every ten minutes.
static void mine(const struct cluster *cluster, int64_t duration_ms)
{
    struct world *world = cluster->scene.world;
    for (int64_t at_ms = 0; at_ms < duration_ms; at_ms += STEP_MS) {
        if (at_ms % (10 * MINUTE) == 0)
            coin_daemon_mine(cluster->scene.daemon, 1);
        for (size_t i = 0; i < cluster->count; i++) {
            struct scan_hits hits;
            world_advance(world, STEP_MS / (int64_t)cluster->count);
            const struct client_task task = rig_take(cluster->rigs[i], step_hashes[i]);
            rig_hash(cluster->rigs[i], &task, &hits);
        }
    }
    world_advance(world, SECOND);
}

static struct cluster begin_pool(struct world *world)
{
    struct pool_error error;
    struct cluster cluster = {.scene = {.world = world}, .count = 3};
    struct scene *scene = &cluster.scene;
    scene->daemon = coin_daemon_new(world, "daemon", "devchain");
    scene->pool = coin_daemon_pool(scene->daemon);
    scene->pool.window_multiple = 1000000;
    assert_true(pool_finish(&scene->pool, &error));
    for (size_t i = 0; i < cluster.count; i++) {
        const char *name = world_text(world, "node%zu", i);
        struct shoal *node = i == BORROWER ? loans_add_borrower(scene, name, cluster.nodes[0])
                                           : scene_add_node(scene, name);
        shoal_configure(node, "lend-templates = 1");
        if (i == 1)
            shoal_seed(node, cluster.nodes[0]);
        shoal_start(node);
        scene_await_work(node);
        cluster.nodes[i] = node;
        cluster.rigs[i] = rig_new(node, &(struct rig_options){.name = name, .has_vardiff = true});
        assert_true(rig_connect(cluster.rigs[i]));
    }
    return cluster;
}

static struct json_value ask_about(struct shoal *node, const char *command, const struct rig *rig)
{
    return shoal_ask(node, "{\"command\":\"%s\",\"address\":\"%s\"}", command, rig_address(rig));
}

// These members of each row, as one text.
static const char *columns_of(struct world *world, struct json_value rows, const char *first,
                              const char *second)
{
    const char *text = "";
    assert_true(json_size(rows) > 0);
    for (struct json_value row = json_first(rows); json_exists(row); row = json_next(row))
        text = world_text(world, "%s%s %s\n", text, json_as_text(world, value_at(row, first)),
                          json_as_text(world, value_at(row, second)));
    return text;
}

// A node without a daemon cannot confirm a payment.
static struct json_value payments_of(struct shoal *node, const struct rig *rig)
{
    struct json_value document = ask_about(node, "payments", rig);
    return value_at(document, count_at(document, "payments") > 0 ? "payments" : "unconfirmed");
}

// The figures of the pages about the pool and about this miner.
static const char *pages_of(struct shoal *node, const struct rig *rig)
{
    struct world *world = shoal_world(node);
    struct json_value payouts = shoal_ask(node, "payouts");
    struct json_value address = ask_about(node, "address", rig);
    struct json_value blocks = value_at(shoal_ask(node, "payouts_history"), "blocks");
    return world_text(
        world, "%s\n%s\n%s %s\n%s%s%s%s", json_as_text(world, value_at(payouts, "next_block")),
        json_as_text(world, value_at(payouts, "upcoming")),
        json_as_text(world, value_at(address, "window")),
        json_as_text(world, value_at(address, "expected_sats")),
        columns_of(world, value_at(shoal_ask(node, "standings"), "standings"), "address", "part"),
        columns_of(world, payments_of(node, rig), "id", "amount_sats"),
        columns_of(world, blocks, "id", "outputs"), columns_of(world, blocks, "address", "luck"));
}

static int64_t credited_shares(struct shoal *node, const struct rig *rig)
{
    struct json_value row =
        value_at(shoal_ask(node, "{\"command\":\"standings\",\"period\":\"all\"}"), "standings.0");
    while (json_exists(row) && !json_text_equals(value_at(row, "address"), rig_address(rig)))
        row = json_next(row);
    return integer_at(row, "shares");
}

WORLD_TEST(borrower_has_its_part_of_a_large_window_and_the_same_pages)
{
    struct cluster cluster = begin_pool(world);
    struct shoal *borrower = cluster.nodes[BORROWER];
    struct rig *rig = cluster.rigs[BORROWER];
    cluster.scene.rig = cluster.rigs[0];
    scene_wake_pool(&cluster.scene);
    mine(&cluster, WINDOW_MS);
    assert_true(rig_is_connected(rig));
    assert_int_equal(rig_stats(rig)->accepted, rig_stats(rig)->submitted);
    // One block is certain, and the next ones bring all credits into the window. The job of that
    // block may be older than the last grains, so a link on the next job credits those.
    assert_true(loans_find_block(&cluster.scene, rig));
    rig_submit(rig, SHARE_LINK);
    world_advance(world, SECOND);
    coin_daemon_mine(cluster.scene.daemon, 7);
    world_advance(world, 70 * SECOND);
    cluster_await_agreement(&cluster, SECOND);

    // Chance only decides how many shares the miner finds: each of them has its credit.
    int64_t found = integer_at(shoal_ask(borrower, "status"), "found.shares");
    assert_int_equal(credited_shares(cluster.nodes[0], rig), found);
    double part = (double)step_hashes[BORROWER] / STEP_HASHES;
    double deviation = part * sqrt((1 - part) / (double)found);
    double window = number_at(ask_about(cluster.nodes[0], "address", rig), "window.part");
    assert_true(deviation < 0.015);
    assert_true(fabs(window - part) < 4 * deviation);

    for (size_t i = 0; i < BORROWER; i++) {
        assert_string_equal(pages_of(borrower, rig), pages_of(cluster.nodes[i], rig));
        loans_assert_harmless(cluster.nodes[i]);
    }
    loans_assert_harmless(borrower);
}
