// ckproxy moves its devices from its backup pool to the node as soon as its subscription has an
// answer, and back only when its login fails. So a node that cannot serve it must hang up at once.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"

#define PATIENCE_MS (10 * SECOND) // for the answer to the login
#define PAUSE_MS    (20 * SECOND) // between two attempts; it has up to a minute
#define STEP_MS     (SECOND / 4)

// Returns the time for which the proxy has waited for a job.
static int64_t attempt(struct world *world, struct rig *proxy)
{
    int64_t ms = 0;
    rig_dial(proxy);
    do {
        world_advance(world, STEP_MS);
        ms += STEP_MS;
    } while (rig_is_connected(proxy) && !rig_has_job(proxy) && ms < PATIENCE_MS);
    if (!rig_has_job(proxy)) {
        rig_disconnect(proxy);
        world_advance(world, PAUSE_MS);
    }
    return ms;
}

static void play(struct world *world, enum foreign_fault fault, bool serves_other)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *pool = foreign_pool_new(world, "other");
    coin_daemon_set_syncing(scene.daemon, 1);
    shoal_configure(scene.node, "upstream-url = %s", foreign_pool_url(pool));
    shoal_start(scene.node);
    world_advance(world, MINUTE);
    if (serves_other)
        rig_start(scene.node, "ben.rig");
    foreign_pool_settings(pool)->fault = fault;
    struct rig *proxy =
        rig_new(scene.node, &(struct rig_options){.name = "ana.hall", .agent = "ckpool/1.1.1"});
    // A pool without an answer gets a minute.
    for (int i = 0; i < 3 && fault != FOREIGN_REFUSES; i++)
        attempt(world, proxy);
    for (int i = 0; i < 20; i++)
        assert_int_equal(attempt(world, proxy), STEP_MS);
    assert_false(rig_has_job(proxy));
    foreign_pool_settings(pool)->fault = FOREIGN_WORKS;
    for (int i = 0; !rig_has_job(proxy); i++) {
        assert_in_range(i, 0, 8);
        attempt(world, proxy);
    }
}

WORLD_TEST_V1(proxy_without_a_job_is_turned_away_at_once, "ckproxy has only V1")
{
    static const enum foreign_fault faults[] = {FOREIGN_REFUSES, FOREIGN_HANGS, FOREIGN_SILENT};
    for (size_t i = 0; i < 2 * sizeof(faults) / sizeof(faults[0]); i++)
        play(world = world_begin_again(world), faults[i / 2], i % 2 == 1);
}
