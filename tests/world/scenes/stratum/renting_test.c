// An order as docs/guides/renting.md describes it.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/scenes/network/cluster.h"

WORLD_TEST_V1(order_mines_on_both_ports_and_a_small_pool_logs_its_low_difficulty,
              "marketplaces use Stratum V1")
{
    static const uint16_t ports[] = {SHOAL_STRATUM_PORT, SHOAL_PEER_PORT};
    struct scene scene = scene_prepare(world);
    foreign_pool_new(world, "other");
    shoal_configure(scene.node, "stratum-public = 1\nupstream-url = other:3333");
    scene_start(&scene);
    for (size_t i = 0; i < 2; i++) {
        const struct rig_options order = {
            .name = "ben.rented+md=65536", .agent = "", .has_vardiff = true, .port = ports[i]};
        struct rig *rig = rig_new(scene.node, &order);
        assert_true(rig_connect(rig));
        world_until(world, rig_has_job(rig), SECOND);
        assert_int_equal(rig_take(rig, 1).extranonce2_size, 7);
        rig_submit(rig, SHARE_LINK);
        assert_int_equal(shoal_logged(scene.node, "minimum=65536"), i + 1);
    }
}

#define NO_CONFIGURE "Stratum V2 has no mining.configure"

// An Antminer behind a service that drops its mining.configure.
static struct rig *rent(struct shoal *node)
{
    const struct rig_options order = {.name = "ben.rented",
                                      .agent = "Antminer S21/Mon Jan 5 10:00:00 CST 2026",
                                      .loses_configure = true};
    struct rig *rig = rig_new(node, &order);
    assert_true(rig_connect(rig));
    return rig;
}

static struct rig_share find_rolled(struct rig *rig, enum rig_share_kind kind)
{
    struct rig_share share = rig_find(rig, kind);
    for (int i = 0; share.task.version == rig_job(rig)->version; i++) {
        assert_in_range(i, 0, 100);
        share = rig_find(rig, kind);
    }
    return share;
}

static void assert_mines_for(struct world *world, struct rig *rig, struct foreign_pool *pool)
{
    world_until(world, rig_works_on(rig, foreign_pool_tip(pool)), 10 * SECOND);
    struct rig_share share = rig_find(rig, SHARE_FOREIGN);
    assert_string_equal(rig_send(rig, &share), "accepted");
    assert_non_null(foreign_pool_password_of(pool, &share.hit.hash));
}

// The node's daemon is down, and its first fall-back pool has no version rolling.
struct outage {
    struct shoal *node;
    struct foreign_pool *plain, *rolling;
    struct rig *fixed; // it rolls no version, and has the same login as the rented one
};

static struct outage begin_outage(struct world *world)
{
    struct scene scene = scene_prepare(world);
    struct outage outage = {scene.node, foreign_pool_new(world, "plain"),
                            .rolling = foreign_pool_new(world, "rolling")};
    foreign_pool_settings(outage.plain)->version_mask = 0;
    coin_daemon_stop(scene.daemon);
    shoal_configure(scene.node,
                    "upstream-url = plain:3333, rolling:3333\nupstream-user = {address}");
    shoal_start(scene.node);
    outage.fixed = rig_new(scene.node, &(struct rig_options){.name = "ben.fixed",
                                                             .agent = "Antminer T21",
                                                             .has_fixed_version = true});
    assert_true(rig_connect(outage.fixed));
    world_until(world, rig_has_job(outage.fixed), MINUTE);
    assert_mines_for(world, outage.fixed, outage.plain);
    return outage;
}

// The second share was already under way.
static void roll_at_the_plain_pool(struct world *world, const struct outage *outage,
                                   struct rig *rig)
{
    world_until(world, rig_works_on(rig, foreign_pool_tip(outage->plain)), 10 * SECOND);
    assert_int_equal(foreign_pool_counts(outage->plain).connections, 1);
    struct rig_share shares[] = {find_rolled(rig, SHARE_FOREIGN), find_rolled(rig, SHARE_FOREIGN)};
    for (size_t i = 0; i < 2 && rig_is_connected(rig); i++)
        assert_string_not_equal(rig_send(rig, &shares[i]), "accepted");
}

WORLD_TEST_V1(work_with_version_bits_counts_without_mining_configure, NO_CONFIGURE)
{
    struct scene scene = scene_begin(world);
    struct rig *rig = rent(scene.node);
    world_until(world, rig_has_job(rig), SECOND);
    struct rig_share share = find_rolled(rig, SHARE_LINK);
    assert_string_equal(rig_send(rig, &share), "accepted");
    assert_true(node_credits(scene.node, share.id));
}

WORLD_TEST_V1(miner_alone_leaves_a_pool_without_version_rolling_once_it_has_rolled, NO_CONFIGURE)
{
    struct outage outage = begin_outage(world);
    struct rig *rig = rent(outage.node);
    roll_at_the_plain_pool(world, &outage, rig);
    assert_mines_for(world, rig, outage.rolling);
    world_advance(world, MINUTE);
    assert_mines_for(world, outage.fixed, outage.plain);
}

WORLD_TEST_V1(miner_that_has_rolled_stays_at_its_backup_pool, NO_CONFIGURE)
{
    struct outage outage = begin_outage(world);
    foreign_pool_stop(outage.rolling);
    struct rig *rig = rent(outage.node);
    roll_at_the_plain_pool(world, &outage, rig);
    world_until(world, !rig_is_connected(rig), MINUTE);
    world_advance(world, 10 * SECOND);
    assert_false(rig_connect(rig));
    assert_mines_for(world, outage.fixed, outage.plain);
}
