// A fall-back pool that ends connections loses only the logins whose work it loses.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/scenes/fall_back/alerts.h"

#define SUSPENDED  "kind=rejecting"
#define ALERT      "upstream_rejects"
#define DIFFICULTY (256 / 4294967296.0)

struct stage {
    struct world *world;
    struct shoal *node;
    struct foreign_pool *pool;
};

// A started node whose daemon is down.
static struct stage begin(struct world *world)
{
    struct scene scene = scene_prepare(world);
    struct stage stage = {world, scene.node, foreign_pool_new(world, "other")};
    coin_daemon_stop(scene.daemon);
    shoal_configure(stage.node, "stratum-public = 1\nupstream-url = %s",
                    foreign_pool_url(stage.pool));
    shoal_start(stage.node);
    return stage;
}

static struct stage begin_with_many_shares(struct world *world)
{
    const struct stage stage = begin(world);
    foreign_pool_settings(stage.pool)->difficulty = DIFFICULTY;
    return stage;
}

static struct rig *add_rig(const struct stage *stage, struct rig_options options)
{
    struct rig *rig = rig_new(stage->node, &options);
    rig_dial(rig);
    world_until(stage->world, rig_works_on(rig, foreign_pool_tip(stage->pool)), MINUTE);
    return rig;
}

static void send_share(struct rig *rig)
{
    const struct rig_share share = rig_find(rig, SHARE_FOREIGN);
    assert_string_equal(rig_send(rig, &share), "accepted");
}

// Returns the connections that the pool has had meanwhile.
static size_t hang_up_for_minutes(const struct stage *stage, const char *user)
{
    size_t before = foreign_pool_counts(stage->pool).connections;
    for (int i = 0; i < 180; i++) {
        foreign_pool_hang_up(stage->pool, user, 4 * SECOND);
        world_advance(stage->world, SECOND);
    }
    return foreign_pool_counts(stage->pool).connections - before;
}

WORLD_TEST(pool_that_hangs_up_on_one_login_keeps_the_others)
{
    const struct stage stage = begin(world);
    struct rig *ana = add_rig(&stage, (struct rig_options){.name = "ana.rig"});
    struct rig *ben = add_rig(&stage, (struct rig_options){.name = "ben.rig"});
    assert_int_equal(hang_up_for_minutes(&stage, rig_user(ben)), 3);
    assert_false(rig_is_connected(ben));
    assert_int_equal(shoal_logged(stage.node, SUSPENDED), 0);
    send_share(ana);
}

// Some login has a connection at any time.
WORLD_TEST(pool_that_hangs_up_on_each_login_in_turn_is_suspended)
{
    const struct stage stage = begin(world);
    for (int i = 0; i < 8; i++) {
        struct rig_options options = {.name = world_text(world, "owner%d.rig", i)};
        add_rig(&stage, options);
        foreign_pool_hang_up(stage.pool, nullptr, 4 * SECOND);
        world_advance(world, 2400);
    }
    hang_up_for_minutes(&stage, nullptr);
    assert_int_equal(shoal_logged(stage.node, SUSPENDED), 1);
}

WORLD_TEST(guest_cannot_have_the_pool_suspended)
{
    const struct stage stage = begin(world);
    struct rig *guest =
        add_rig(&stage, (struct rig_options){.name = "cat.rig", .port = SHOAL_PEER_PORT});
    assert_int_equal(hang_up_for_minutes(&stage, rig_user(guest)), 3);
    assert_false(rig_is_connected(guest));
    assert_string_equal(alert_severity(stage.node, ALERT), "");
    assert_int_equal(shoal_logged(stage.node, SUSPENDED), 0);
}

WORLD_TEST(useful_connection_between_brief_ones_prevents_a_suspension)
{
    const struct stage stage = begin(world);
    struct rig *rig = add_rig(&stage, (struct rig_options){.name = "ana.rig"});
    for (int i = 0; i < 7; i++) {
        send_share(rig);
        world_advance(world, (i % 2 == 0 ? 5 : 25) * SECOND);
        size_t jobs = shoal_logged(stage.node, "connected to fall-back pool");
        foreign_pool_hang_up(stage.pool, nullptr, 0);
        world_until(world, shoal_logged(stage.node, "connected to fall-back pool") > jobs,
                    3 * MINUTE);
        world_advance(world, SECOND);
        if (!rig_is_connected(rig))
            rig = add_rig(&stage, (struct rig_options){.name = "ana.rig"});
    }
    assert_int_equal(shoal_logged(stage.node, SUSPENDED), 0);
}

// Each miner with a job sends a share at these intervals, and the others dial again.
static void mine(const struct stage *stage, struct rig *const rigs[2], int64_t step_ms,
                 int64_t span_ms)
{
    for (int64_t ms = 0; ms < span_ms; ms += step_ms) {
        for (size_t i = 0; i < 2 && rigs[i] != nullptr; i++) {
            if (rig_has_job(rigs[i])) {
                const struct rig_share share = rig_find_difficulty(rigs[i], DIFFICULTY);
                (void)rig_send(rigs[i], &share);
            } else if (!rig_is_connected(rigs[i])) {
                rig_dial(rigs[i]);
            }
        }
        world_advance(stage->world, step_ms);
    }
}

WORLD_TEST(login_whose_shares_the_pool_drops_moves_to_the_next_pool)
{
    const struct stage stage = begin_with_many_shares(world);
    struct foreign_pool *next = foreign_pool_new(world, "next");
    foreign_pool_settings(next)->difficulty = DIFFICULTY;
    shoal_configure(stage.node, "upstream-url = other:3333, next:3333");
    shoal_reload(stage.node);
    struct rig *rigs[] = {add_rig(&stage, (struct rig_options){.name = "ana.rig"}),
                          add_rig(&stage, (struct rig_options){.name = "ben.rig"})};
    foreign_pool_settings(stage.pool)->dropped_user = rig_user(rigs[1]);
    mine(&stage, rigs, 2 * SECOND, MINUTE);
    assert_true(rig_works_on(rigs[1], foreign_pool_tip(next)));
    assert_string_equal(alert_severity(stage.node, ALERT), "warning");

    size_t before = foreign_pool_counts(next).accepted;
    mine(&stage, rigs, 10 * SECOND, 30 * MINUTE);
    assert_int_equal(foreign_pool_counts(next).accepted - before, 180);
    assert_int_equal(foreign_pool_credited(stage.pool, rig_user(rigs[0])), 30 + 180);
    assert_string_equal(alert_severity(stage.node, ALERT), "");
}

WORLD_TEST(miner_whose_shares_the_only_pool_drops_is_released_for_longer_each_time)
{
    const struct stage stage = begin_with_many_shares(world);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(stage.node, "notify = http://hook/");
    shoal_reload(stage.node);
    struct rig *rigs[] = {add_rig(&stage, (struct rig_options){.name = "ana.rig"}),
                          add_rig(&stage, (struct rig_options){.name = "ben.rig"})};
    foreign_pool_settings(stage.pool)->dropped_user = rig_user(rigs[1]);
    for (int64_t away_ms = 10 * MINUTE; away_ms <= 20 * MINUTE; away_ms *= 2) {
        mine(&stage, rigs, 2 * SECOND, 2 * MINUTE);
        assert_false(rig_has_job(rigs[1]));
        assert_string_equal(alert_severity(stage.node, ALERT), "loss");
        size_t before = foreign_pool_counts(stage.pool).connections;
        mine(&stage, rigs, 10 * SECOND, away_ms - 2 * MINUTE);
        assert_int_equal(foreign_pool_counts(stage.pool).connections, before);
    }
    assert_int_equal(inbox_count(hook, "\"solved\""), 0);
    foreign_pool_settings(stage.pool)->dropped_user = nullptr;
    mine(&stage, rigs, 10 * SECOND, 4 * MINUTE);
    assert_true(foreign_pool_credited(stage.pool, rig_user(rigs[1])) > 0);
    assert_int_equal(shoal_logged(stage.node, SUSPENDED), 0);
}

// The slow miner sends no share on most connections.
WORLD_TEST(pool_that_hangs_up_every_few_seconds_gets_the_work)
{
    static const struct {
        int64_t lifetime_ms, share_ms;
    } cases[] = {{12 * SECOND, 1700}, {12 * SECOND, 31 * SECOND}, {4 * SECOND, 1700}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct stage stage = begin_with_many_shares(world = world_begin_again(world));
        foreign_pool_settings(stage.pool)->lifetime_ms = cases[i].lifetime_ms;
        struct rig *rigs[] = {add_rig(&stage, (struct rig_options){.name = "ana.rig"}), nullptr};
        mine(&stage, rigs, cases[i].share_ms, 100 * cases[i].share_ms);
        assert_in_range(foreign_pool_counts(stage.pool).accepted, 95, 100);
        assert_true(foreign_pool_counts(stage.pool).connections > 10);
        assert_string_equal(alert_severity(stage.node, ALERT), "");
    }
}

WORLD_TEST(pool_that_hangs_up_after_each_share_gets_one_connection_a_second)
{
    const struct stage stage = begin_with_many_shares(world);
    struct rig *rigs[] = {add_rig(&stage, (struct rig_options){.name = "ana.rig"}), nullptr};
    int64_t began_ms = world_elapsed(world);
    while (world_elapsed(world) - began_ms < 20 * SECOND) {
        size_t before = foreign_pool_counts(stage.pool).accepted;
        mine(&stage, rigs, 100, 100);
        if (foreign_pool_counts(stage.pool).accepted > before)
            foreign_pool_hang_up(stage.pool, nullptr, 0);
    }
    assert_in_range(foreign_pool_counts(stage.pool).connections, 15, 22);
}

// Its connections are replaced before they fail.
WORLD_TEST(pool_that_redirects_in_place_of_an_answer_is_suspended)
{
    const struct stage stage = begin_with_many_shares(world);
    struct rig *rigs[] = {add_rig(&stage, (struct rig_options){.name = "ana.rig"}), nullptr};
    foreign_pool_settings(stage.pool)->fault = FOREIGN_MUTE;
    for (int i = 0; i < 14; i++) {
        mine(&stage, rigs, 12 * SECOND, 12 * SECOND);
        foreign_pool_send_reconnect(stage.pool, "[]");
        world_advance(world, SECOND);
    }
    assert_int_equal(shoal_logged(stage.node, SUSPENDED), 1);
}
