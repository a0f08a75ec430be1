// A worker loses a third of its hashrate. The node needs six hours to learn the usual one.
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"

// Returns the code of the verdict afterwards.
static const char *mine(const struct scene *scene, int shares, int64_t spacing_ms)
{
    for (int i = 0; i < shares; i++) {
        rig_submit(scene->rig, SHARE_PLAIN);
        if (i % 100 == 0)
            coin_daemon_mine(scene->daemon, 1);
        world_advance(scene->world, spacing_ms);
    }
    return text_at(shoal_ask(scene->node, "status"), "verdict.code");
}

WORLD_TEST_V1(slow_worker_is_in_the_verdict_and_in_one_notification, "one protocol is enough")
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "notify = http://hook/");
    scene_start(&scene);
    assert_string_equal(mine(&scene, 3300, 8 * SECOND), "working");
    assert_string_equal(mine(&scene, 2000, 12 * SECOND), "workers_slow");
    assert_int_equal(inbox_count(hook, "worker_slow"), 1);
    assert_contains(shoal_run(scene.node, "status --strict"), "1 slow");
    assert_true(truth_at(shoal_ask(scene.node, "workers"), "workers.0.is_slow"));
    assert_string_equal(text_at(shoal_ask(scene.node, "workers"), "workers.0.condition"), "slow");
    assert_contains(shoal_run(scene.node, "workers"), " slow ");
}
