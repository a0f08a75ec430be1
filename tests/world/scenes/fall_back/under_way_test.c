// A share that is under way while its miner changes the feed goes where its job came from.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

struct outage {
    struct scene scene;
    struct foreign_pool *first, *second;
};

static struct outage prepare(struct world *world)
{
    struct outage outage = {.scene = scene_prepare(world),
                            .first = foreign_pool_new(world, "first"),
                            .second = foreign_pool_new(world, "second")};
    shoal_configure(outage.scene.node,
                    "upstream-url = %s\nupstream-url = %s\nupstream-user = {address}.{worker}",
                    foreign_pool_url(outage.first), foreign_pool_url(outage.second));
    scene_start(&outage.scene);
    return outage;
}

// In small steps, so that the test continues within the time of a share under way.
static void await_tip(struct world *world, struct rig *rig, const char *tip)
{
    for (int64_t ms = 0; !rig_works_on(rig, tip); ms += SECOND / 2) {
        assert_in_range(ms, 0, 10 * MINUTE);
        world_advance(world, SECOND / 2);
    }
}

// The scene's miner works for the first pool.
static struct outage begin(struct world *world)
{
    struct outage outage = prepare(world);
    coin_daemon_stop(outage.scene.daemon);
    await_tip(world, outage.scene.rig, foreign_pool_tip(outage.first));
    return outage;
}

static int64_t shares(const struct outage *outage, const char *member)
{
    return integer_at(value_at(shoal_ask(outage->scene.node, "status"), "upstream"), member);
}

static void assert_reaches(const struct outage *outage, struct rig *rig,
                           const struct rig_share *share, struct foreign_pool *pool)
{
    size_t before = foreign_pool_counts(pool).accepted;
    assert_string_equal(rig_send(rig, share), "accepted");
    assert_int_equal(foreign_pool_counts(pool).accepted, before + 1);
    assert_int_equal(shares(outage, "shares_lost"), 0);
}

WORLD_TEST(own_shares_of_each_protocol_reach_the_share_chain_after_the_move)
{
    struct outage outage = prepare(world);
    struct shoal *node = outage.scene.node;
    struct rig *rigs[] = {outage.scene.rig,
                          rig_start_with(node, "ana.standard", RIG_V2_STANDARD, nullptr),
                          rig_start_with(node, "ben.extended", RIG_V2_EXTENDED, nullptr)};
    struct rig_share links[3];
    for (size_t i = 0; i < 3; i++)
        links[i] = rig_find(rigs[i], SHARE_LINK);
    coin_daemon_stop(outage.scene.daemon);
    for (size_t i = 0; i < 3; i++) {
        await_tip(world, rigs[i], foreign_pool_tip(outage.first));
        assert_string_equal(rig_send(rigs[i], &links[i]), "accepted");
    }
    struct json_value status = shoal_ask(node, "status");
    assert_int_equal(integer_at(status, "found.links"), 3);
    assert_int_equal(integer_at(status, "tip.height"), 1);
    assert_int_equal(shoal_logged(node, "failed local validation"), 0);
}

WORLD_TEST(shares_of_each_protocol_reach_their_pool_after_the_return)
{
    struct outage outage = begin(world);
    struct shoal *node = outage.scene.node;
    struct rig *rigs[] = {outage.scene.rig,
                          rig_start_with(node, "ana.standard", RIG_V2_STANDARD, nullptr),
                          rig_start_with(node, "ben.extended", RIG_V2_EXTENDED, nullptr)};
    coin_daemon_start(outage.scene.daemon);
    scene_await_work(node);
    world_advance(world, 4 * MINUTE + 30 * SECOND);
    struct rig_share found[3], late = rig_find(rigs[0], SHARE_FOREIGN);
    for (size_t i = 0; i < 3; i++)
        found[i] = rig_find(rigs[i], SHARE_FOREIGN);
    await_tip(world, rigs[0], coin_daemon_tip(outage.scene.daemon).id);
    for (size_t i = 0; i < 3; i++)
        assert_reaches(&outage, rigs[i], &found[i], outage.first);

    world_advance(world, 10 * SECOND);
    assert_int_equal(foreign_pool_counts(outage.first).open, 0);
    assert_contains(rig_send(rigs[0], &late), "21 ");
    assert_int_equal(shares(&outage, "shares_sent"), 3);
}

WORLD_TEST(share_reaches_its_pool_after_the_change_to_the_preferred_one)
{
    struct outage outage = begin(world);
    struct rig *rig = outage.scene.rig;
    foreign_pool_stop(outage.first);
    await_tip(world, rig, foreign_pool_tip(outage.second));
    foreign_pool_start(outage.first);
    world_advance(world, 5 * MINUTE);
    struct rig_share share = rig_find(rig, SHARE_FOREIGN);
    await_tip(world, rig, foreign_pool_tip(outage.first));
    assert_reaches(&outage, rig, &share, outage.second);
}

WORLD_TEST(share_reaches_its_pool_after_a_reload_has_removed_it)
{
    struct outage outage = begin(world);
    struct rig *rig = outage.scene.rig;
    struct rig_share share = rig_find(rig, SHARE_FOREIGN);
    shoal_configure(outage.scene.node, "upstream-url = %s", foreign_pool_url(outage.second));
    shoal_reload(outage.scene.node);
    await_tip(world, rig, foreign_pool_tip(outage.second));
    assert_reaches(&outage, rig, &share, outage.first);
    // The answer counts for no pool, although the second one has the number of the first now.
    assert_int_equal(shares(&outage, "pools.0.shares_accepted"), 0);
    assert_int_equal(shares(&outage, "shares_sent"), 1);
}

// The connection remembers 32 jobs of its pool, but a miner that has left keeps its last one.
WORLD_TEST(share_of_a_job_that_the_connection_has_forgotten_counts_as_lost)
{
    struct outage outage = begin(world);
    struct rig *rig = outage.scene.rig;
    coin_daemon_start(outage.scene.daemon);
    scene_await_work(outage.scene.node);
    world_advance(world, 4 * MINUTE + 30 * SECOND);
    struct rig_share share = rig_find(rig, SHARE_FOREIGN);
    await_tip(world, rig, coin_daemon_tip(outage.scene.daemon).id);
    for (int i = 0; i < 32; i++)
        foreign_pool_send_job(outage.first, false);
    world_advance(world, SECOND);
    assert_string_equal(rig_send(rig, &share), "accepted");
    assert_int_equal(shares(&outage, "shares_lost"), 1);
    assert_int_equal(shares(&outage, "shares_sent"), 0);
}

WORLD_TEST(share_reaches_its_pool_after_a_request_to_connect_again)
{
    struct outage outage = begin(world);
    struct rig_share share = rig_find(outage.scene.rig, SHARE_FOREIGN);
    foreign_pool_send_reconnect(outage.first, "[]");
    world_advance(world, 2 * SECOND);
    assert_int_equal(foreign_pool_counts(outage.first).connections, 2);
    assert_reaches(&outage, outage.scene.rig, &share, outage.first);
}

// The miner has sent a share, whose answer the pool still owes.
static struct outage begin_unanswered(struct world *world)
{
    struct outage outage = begin(world);
    foreign_pool_settings(outage.first)->fault = FOREIGN_MUTE;
    rig_submit(outage.scene.rig, SHARE_FOREIGN);
    return outage;
}

static void assert_answer_is_awaited(const struct outage *outage)
{
    world_advance(outage->scene.world, 10 * SECOND);
    assert_int_equal(foreign_pool_counts(outage->first).open, 1);
    assert_int_equal(shares(outage, "shares_lost"), 0);
    world_advance(outage->scene.world, 20 * SECOND);
    assert_int_equal(foreign_pool_counts(outage->first).open, 0);
    assert_int_equal(shares(outage, "shares_lost"), 1);
}

WORLD_TEST(connection_waits_for_its_answers_after_the_miner_has_gone)
{
    struct outage outage = begin_unanswered(world);
    rig_disconnect(outage.scene.rig);
    assert_answer_is_awaited(&outage);
}

WORLD_TEST(connection_waits_for_its_answers_after_a_drain)
{
    struct outage outage = begin_unanswered(world);
    shoal_run(outage.scene.node, "drain");
    assert_answer_is_awaited(&outage);
}

WORLD_TEST(upgrade_waits_for_a_share_that_is_slow_to_reach_its_pool)
{
    struct outage outage = begin(world);
    struct shoal *node = outage.scene.node;
    world_cut(world, shoal_host(node), world_host(world, "first"));
    rig_submit(outage.scene.rig, SHARE_FOREIGN);
    shoal_ask(node, "upgrade");
    world_advance(world, 3 * SECOND / 2); // the new process loads for one second
    assert_int_equal(shoal_logged(node, "took over from the running process"), 0);
    world_heal(world);
    world_until(world, shoal_logged(node, "took over from the running process") == 1, MINUTE);
    assert_int_equal(foreign_pool_counts(outage.first).accepted, 1);
    assert_int_equal(shares(&outage, "shares_lost"), 0);
}

WORLD_TEST(upgrade_counts_a_share_that_the_pool_does_not_answer)
{
    struct outage outage = begin_unanswered(world);
    assert_true(shoal_upgrade(outage.scene.node));
    assert_int_equal(shares(&outage, "shares_sent"), 1);
    assert_int_equal(shares(&outage, "shares_lost"), 1);
}

WORLD_TEST(share_of_a_failed_connection_is_counted_as_lost)
{
    struct outage outage = begin(world);
    struct rig *rig = outage.scene.rig;
    struct rig_share share = rig_find(rig, SHARE_FOREIGN), late = rig_find(rig, SHARE_FOREIGN);
    foreign_pool_stop(outage.first);
    await_tip(world, rig, foreign_pool_tip(outage.second));
    assert_string_equal(rig_send(rig, &share), "accepted");
    world_advance(world, 10 * SECOND);
    assert_contains(rig_send(rig, &late), "21 ");

    assert_int_equal(foreign_pool_counts(outage.second).rejected, 0);
    assert_int_equal(shares(&outage, "shares_sent"), 0);
    assert_int_equal(shares(&outage, "shares_lost"), 1);
    struct client *client = client_new(outage.scene.node, "prometheus");
    assert_true(client_metric(client, "shoal_upstream_shares_lost_total") == 1);
    assert_contains(shoal_run(outage.scene.node, "status"), "1 share lost");
    assert_int_equal(shoal_logged(outage.scene.node, "shares lost with a failed connection"), 1);
}
