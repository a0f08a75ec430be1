// A site of 50 devices with 200 TH/s each joins an idle pool. The pool has the rules of `bitcoin`,
// but its first links take 2 hashes and not 3 * 10^12. The devices are slower by the same factor.
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/coin/pow/target.h"
#include "tests/world/scenes/network/cluster.h"

#define DEVICES     50
#define STEP_MS     500 // also the time until a device begins a new job
#define STEP_HASHES 64  // of one device
#define LINK_HASHES (30.0 * SECOND / STEP_MS * STEP_HASHES * DEVICES)
// Shares with this much work are grains even if the target is twice as hard as it should be.
#define GRAIN_HASHES (2 * LINK_HASHES / 8)
#define GRAINS_MAX   256
#define WARNING      "hashrate far above the pool's target"

struct site {
    struct scene scene;
    struct shoal *peer;
    struct rig *rigs[DEVICES];
    uint64_t step_hashes;
    struct hash256 grains[GRAINS_MAX]; // the first ones since grains_count was cleared
    size_t grains_count;
};

static void start_site(struct world *world, struct site *site, const char *chain)
{
    struct pool_error error;
    struct scene *scene = &site->scene;
    *site = (struct site){.scene = {.world = world}, .step_hashes = STEP_HASHES};
    scene->daemon = coin_daemon_new_hard(world, "daemon", chain);
    scene->pool = coin_daemon_pool(scene->daemon);
    scene->pool.easiest_bits = 0x207fffff;
    assert_true(pool_finish(&scene->pool, &error));
    scene->node = scene_add_node(scene, "node");
    shoal_start(scene->node);
    scene_await_work(scene->node);
    site->peer = scene_add_node(scene, "peer");
    shoal_seed(site->peer, scene->node);
    shoal_start(site->peer);
    scene_await_work(site->peer);
    for (size_t i = 0; i < DEVICES; i++) {
        const struct rig_options options = {.name = world_text(world, "owner%zu", i),
                                            .protocol = i % 5 == 0 ? RIG_V2_EXTENDED : RIG_V1,
                                            .has_vardiff = true};
        site->rigs[i] = rig_new(scene->node, &options);
        assert_true(rig_connect(site->rigs[i]));
        world_until(world, rig_has_job(site->rigs[i]), MINUTE);
    }
}

static void note_grains(struct site *site, const struct scan_hits *hits)
{
    for (size_t i = 0; i < hits->count && site->grains_count < GRAINS_MAX; i++) {
        const struct u256 hash = target_of_hash(&hits->hits[i].hash);
        if (u256_to_double(&hash) * GRAIN_HASHES < 0x1p256)
            site->grains[site->grains_count++] = hits->hits[i].hash;
    }
}

// The shares of a step arrive at its end, all at once.
static void mine(struct site *site, int64_t duration_ms)
{
    struct client_task tasks[DEVICES];
    struct scan_hits hits;
    for (int64_t passed_ms = 0; passed_ms < duration_ms; passed_ms += STEP_MS) {
        for (size_t i = 0; i < DEVICES; i++)
            tasks[i] = rig_take(site->rigs[i], site->step_hashes);
        world_advance(site->scene.world, STEP_MS - 4 * WORLD_DELAY);
        for (size_t i = 0; i < DEVICES; i++) {
            rig_hash(site->rigs[i], &tasks[i], &hits);
            note_grains(site, &hits);
        }
        world_advance(site->scene.world, 4 * WORLD_DELAY);
    }
}

static uint64_t count_accepted(const struct site *site)
{
    uint64_t count = 0;
    for (size_t i = 0; i < DEVICES; i++) {
        const struct stats *stats = rig_stats(site->rigs[i]);
        assert_int_equal(stats->accepted, stats->submitted);
        count += stats->accepted;
    }
    return count;
}

static void assert_credited(const struct site *site, size_t count, int64_t from)
{
    struct json_value credits =
        shoal_ask(site->peer, "{\"command\":\"credits\",\"from\":%lld}", (long long)from);
    const char *text = json_as_text(site->scene.world, credits);
    for (size_t i = 0; i < count; i++) {
        char id[65];
        hash_to_hex(&site->grains[i], id);
        if (strstr(text, id) == nullptr)
            fail_msg("the share %s has no credit", id);
    }
}

WORLD_TEST(a_large_site_in_an_idle_pool_has_full_credit_from_the_fifteenth_minute_on)
{
    struct site site;
    start_site(world, &site, "devchain");
    struct shoal *node = site.scene.node;
    mine(&site, 10 * SECOND);
    assert_in_range(integer_at(shoal_ask(node, "status"), "stratum.grains"), 20, 30 * 10);
    assert_int_equal(shoal_logged(node, WARNING), 1);
    mine(&site, 50 * SECOND);
    world_advance(world, SECOND);
    // With jobs no harder than links, the devices would send 100,000.
    assert_in_range(count_accepted(&site), 1, 20000);
    mine(&site, 3 * MINUTE);
    assert_true(node_height(site.peer) >= 240);
    mine(&site, 10 * MINUTE - SECOND);

    int64_t from = node_height(site.peer);
    site.grains_count = 0;
    mine(&site, 5 * MINUTE);
    size_t count = site.grains_count;
    assert_in_range(count, 15, GRAINS_MAX - 1);
    for (int64_t last = node_height(node) + 2; node_height(site.peer) < last;)
        mine(&site, 10 * SECOND);
    world_advance(world, SECOND);
    assert_credited(&site, count, from);
    count_accepted(&site);
    assert_int_equal(node_peers(node), 1);
    assert_int_equal(shoal_logged(node, "peer disconnected"), 0);
}

// Shares of scrypt are hashed on the worker threads, and reach the limit in batches.
WORLD_TEST(a_surge_of_scrypt_devices_is_answered_and_reaches_the_peer_in_part)
{
    struct site site;
    start_site(world, &site, "devchain-scrypt");
    struct shoal *node = site.scene.node;
    site.step_hashes = 4;
    mine(&site, 3 * SECOND);
    world_advance(world, SECOND);
    assert_int_equal(shoal_logged(node, WARNING), 1);
    assert_true(count_accepted(&site) > 400);
    assert_in_range(integer_at(shoal_ask(node, "status"), "stratum.grains"), 128, 250);
    assert_true(node_height(node) >= 3);
    assert_int_equal(node_height(site.peer), node_height(node));
    assert_int_equal(shoal_logged(node, "peer disconnected"), 0);
}

// Each link is a second later than its anchor, so 60 quick ones reach the limit of the clock.
WORLD_TEST(a_job_at_the_limit_of_the_clock_is_renewed_in_the_next_second)
{
    struct scene scene = scene_begin(world);
    for (int64_t height = -1; height < node_height(scene.node);) {
        height = node_height(scene.node);
        rig_submit(scene.rig, SHARE_LINK);
    }
    int64_t height = node_height(scene.node);
    world_advance(world, SECOND);
    rig_submit(scene.rig, SHARE_LINK);
    assert_int_equal(node_height(scene.node), height + 1);
}
