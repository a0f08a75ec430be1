#include "tests/world/actors/scene.h"
#include <string.h>
#include <sys/stat.h>
#include "node/io/private_file.h"
#include "sharechain/pool/built_in.h"

struct shoal *scene_add_node(const struct scene *scene, const char *name)
{
    struct shoal *node = shoal_new(scene->world, name, &scene->pool);
    // Without this minimum, no job would be easier than a grain.
    shoal_configure(node, "daemon = %s\nstratum-difficulty-min = 1e-9",
                    coin_daemon_url(scene->daemon));
    if (scene->aux_daemon != nullptr)
        shoal_configure(node, "aux-daemon = %s", coin_daemon_url(scene->aux_daemon));
    return node;
}

struct scene scene_prepare(struct world *world)
{
    struct scene scene = {.world = world, .daemon = coin_daemon_new(world, "daemon", "devchain")};
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    return scene;
}

struct scene scene_prepare_merged(struct world *world)
{
    struct pool_error error;
    struct scene scene = {.world = world};
    scene.daemon = coin_daemon_new(world, "daemon", "devchain-scrypt");
    scene.aux_daemon = coin_daemon_new(world, "aux-daemon", "devchain-aux");
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.pool.aux_chain = aux_chain_by_name("devchain-aux");
    assert_true(pool_finish(&scene.pool, &error));
    scene.node = scene_add_node(&scene, "node");
    return scene;
}

// The window is a multiple of a block's work, which is two hashes here.
struct scene scene_prepare_cash(struct world *world)
{
    struct pool_error error;
    struct scene scene = {.world = world,
                          .daemon = coin_daemon_new(world, "daemon", COIN_DAEMON_CASH)};
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.pool.window_multiple = 1000000000;
    assert_true(pool_finish(&scene.pool, &error));
    scene.node = scene_add_node(&scene, "node");
    return scene;
}

void scene_use_setup(const struct scene *scene)
{
    struct error error;
    const char *data = shoal_data(scene->node);
    const char *text = world_text(
        scene->world, "pool = %s.pool\nfirst-node = 1\ndaemon = %s\n[aux]\ndaemon = %s\n", data,
        coin_daemon_url(scene->daemon),
        scene->aux_daemon == nullptr ? "" : coin_daemon_url(scene->aux_daemon));
    shoal_configure(scene->node, "pool =\nfirst-node =\ndaemon =\naux-daemon =");
    assert_int_equal(mkdir(data, 0700), 0);
    assert_true(private_file_write(world_text(scene->world, "%s/setup.conf", data), text,
                                   strlen(text), &error));
}

static bool has_work(struct shoal *node)
{
    struct json_value status = shoal_ask(node, "status");
    struct pool pool;
    bool awaits_club = !pool_built_in_find(text_at(status, "pool.name"), &pool) &&
                       json_text_equals(value_at(status, "choice.code"), "alone");
    return json_is_present(value_at(status, "job")) && !awaits_club &&
           !json_is_present(value_at(status, "stratum.pause_reason"));
}

struct shoal *scene_add_stranger(const struct scene *scene)
{
    struct scene other = *scene;
    struct pool_error error;
    assert_true(pool_set(&other.pool, "name", "other", &error) && pool_finish(&other.pool, &error));
    return scene_add_node(&other, "stranger");
}

void scene_await_work(struct shoal *node)
{
    world_until(shoal_world(node), has_work(node), 10 * MINUTE);
}

void scene_resume_alone(struct shoal *node)
{
    shoal_ask(node, "{\"command\":\"first-node\",\"state\":\"on\"}");
    scene_await_work(node);
}

void scene_start(struct scene *scene)
{
    shoal_start(scene->node);
    scene_await_work(scene->node);
    scene->rig = rig_start(scene->node, "ana.rig");
}

struct scene scene_begin(struct world *world)
{
    struct scene scene = scene_prepare(world);
    scene_start(&scene);
    return scene;
}

void scene_wake_pool(const struct scene *scene)
{
    rig_submit(scene->rig, SHARE_LINK);
    world_advance(scene->world, SECOND);
}

// Credits count from the sixth block after their link (protocol section 8).
void scene_share_payouts(const struct scene *scene)
{
    for (int blocks = 0; truth_at(shoal_ask(scene->node, "status"), "job.is_solo"); blocks++) {
        assert_in_range(blocks, 0, 12);
        rig_submit(scene->rig, SHARE_LINK);
        coin_daemon_mine(scene->daemon, 1);
        world_advance(scene->world, SECOND);
    }
}
