// A login moves between two fall-back pools by the part of its work that each accepts.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"

#define DIFFICULTY (256 / 4294967296.0)

struct stage {
    struct world *world;
    struct shoal *node;
    struct foreign_pool *first, *second;
    struct rig *ana;
};

static struct stage begin(struct world *world)
{
    struct scene scene = scene_prepare(world);
    struct stage stage = {world, scene.node, foreign_pool_new(world, "first"),
                          .second = foreign_pool_new(world, "second")};
    foreign_pool_settings(stage.first)->difficulty = DIFFICULTY;
    foreign_pool_settings(stage.second)->difficulty = DIFFICULTY;
    coin_daemon_stop(scene.daemon);
    shoal_configure(scene.node, "upstream-url = first:3333, second:3333");
    shoal_start(scene.node);
    world_advance(world, MINUTE);
    stage.ana = rig_start(scene.node, "ana.rig");
    return stage;
}

static void send_or_dial(struct rig *rig)
{
    if (rig_has_job(rig)) {
        const struct rig_share share = rig_find_difficulty(rig, DIFFICULTY);
        rig_send(rig, &share);
    } else if (!rig_is_connected(rig)) {
        rig_dial(rig);
    }
}

static void mine_both(const struct stage *stage, struct rig *ben, int64_t ms)
{
    for (; ms > 0; ms -= 10 * SECOND) {
        send_or_dial(stage->ana);
        send_or_dial(ben);
        world_advance(stage->world, 10 * SECOND);
    }
}

// The pool sends its first job 15 seconds after a login, and hangs up 11 seconds later.
WORLD_TEST(wait_for_a_job_after_each_hang_up_counts_as_lost_work)
{
    const struct stage stage = begin(world);
    struct foreign_settings *settings = foreign_pool_settings(stage.first);
    for (int s = 0; s < 600 && !rig_works_on(stage.ana, foreign_pool_tip(stage.second)); s++) {
        int64_t age_ms = foreign_pool_login_age_ms(stage.first);
        if (settings->fault == FOREIGN_WORKS && age_ms >= 26 * SECOND) {
            settings->fault = FOREIGN_SILENT;
            foreign_pool_hang_up(stage.first, nullptr, 0);
        } else if (settings->fault == FOREIGN_SILENT && age_ms >= 15 * SECOND) {
            settings->fault = FOREIGN_WORKS;
            foreign_pool_send_job(stage.first, false);
        }
        if (s % 3 == 0)
            send_or_dial(stage.ana);
        world_advance(world, SECOND);
    }
    assert_true(rig_works_on(stage.ana, foreign_pool_tip(stage.second)));
}

WORLD_TEST(slow_miner_with_pauses_leaves_a_pool_that_rejects_it)
{
    const struct stage stage = begin(world);
    foreign_pool_settings(stage.first)->fault = FOREIGN_REJECTS;
    for (int minute = 0; minute < 20; minute++) {
        if (minute % 10 < 8)
            send_or_dial(stage.ana);
        else if (rig_is_connected(stage.ana))
            rig_disconnect(stage.ana);
        world_advance(world, MINUTE);
    }
    assert_true(foreign_pool_counts(stage.second).accepted > 0);
}

WORLD_TEST(short_refusal_does_not_last_as_long_as_a_suspension_elsewhere)
{
    const struct stage stage = begin(world);
    struct rig *ben = rig_start(stage.node, "ben.rig");
    foreign_pool_settings(stage.first)->dropped_user = rig_user(ben);
    mine_both(&stage, ben, 2 * MINUTE);
    assert_true(rig_works_on(ben, foreign_pool_tip(stage.second)));
    foreign_pool_settings(stage.first)->dropped_user = nullptr;
    foreign_pool_settings(stage.second)->fault = FOREIGN_REFUSES;
    foreign_pool_hang_up(stage.second, nullptr, 0);
    mine_both(&stage, ben, 10 * SECOND);
    foreign_pool_settings(stage.second)->fault = FOREIGN_WORKS;
    mine_both(&stage, ben, 3 * MINUTE);
    assert_true(rig_works_on(ben, foreign_pool_tip(stage.second)));
    mine_both(&stage, ben, 7 * MINUTE);
    foreign_pool_stop(stage.second);
    mine_both(&stage, ben, MINUTE);
    assert_true(rig_works_on(ben, foreign_pool_tip(stage.first)));
}
