// A node that is behind: when it stops minting, what it reports, and how a long proof goes on.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include "tests/unit/dht/sync/sync_world.h"

static const struct toy_growth plain = {.links = 50, .grains = 2, .work = 1000};
static const struct toy_growth more = {.links = 100, .grains = 2, .work = 1000, .salt = 9};

static struct sync_stats stats_of(const struct world *world)
{
    struct sync_stats stats;
    sync_stats(world->nodes[0].sync, &stats);
    return stats;
}

static enum found withhold(void *context, const struct hash256 *id, struct buffer *out)
{
    (void)context;
    (void)id;
    (void)out;
    return FOUND_NO;
}

// Node 0 is synced with three peers. Then `ahead` of them have a far heavier chain without bodies.
static struct world *world_with_lead(size_t ahead)
{
    struct world *world = world_new(4);
    world_add_sync(world, 0);
    toy_grow(&world->nodes[0].toy, &plain);
    for (size_t i = 1; i < 4; i++) {
        toy_copy(&world->nodes[0].toy, &world->nodes[i].toy);
        world_connect(world, 0, i);
    }
    assert_true(world_run_until(world, 0, SYNC_DONE, 10000));
    for (size_t i = 1; i <= ahead; i++) {
        toy_grow(&world->nodes[i].toy, &more);
        world->nodes[i].served.body_bytes = withhold;
        world_tell(world, i);
    }
    return world;
}

static void heavy_chain_of_a_minority_stops_nothing(void **state)
{
    (void)state;
    struct world *world = world_with_lead(1);
    unsigned changes = world->nodes[0].phase_changes;
    world_run(world, 300000);
    assert_true(world->nodes[0].toy.proofs_begun > 0);
    assert_int_equal(world->nodes[0].phase_changes, changes);
    assert_false(stats_of(world).is_behind);
    world_free(world);
}

static void stop_ends_after_ten_minutes_if_a_peer_has_the_own_link(void **state)
{
    (void)state;
    struct world *world = world_with_lead(2);
    // Also between the attempts to fetch it.
    for (int64_t ms = 0; ms + 10000 < SYNC_STALLED_MS; ms += 10000) {
        world_run(world, 10000);
        assert_true(sync_is_far_behind(world->nodes[0].sync));
    }
    assert_true(world_run_until(world, 0, SYNC_DONE, 30000));
    assert_false(sync_is_far_behind(world->nodes[0].sync));
    assert_true(stats_of(world).is_behind);
    world_disconnect(world, 0, 3);
    assert_true(sync_is_far_behind(world->nodes[0].sync));
    world_free(world);
}

static void stop_lasts_while_no_peer_has_the_own_link(void **state)
{
    (void)state;
    struct world *world = world_with_lead(3);
    assert_true(world_run_until(world, 0, SYNC_FETCHING, 10000));
    assert_false(world_run_until(world, 0, SYNC_DONE, 3 * (int64_t)SYNC_STALLED_MS));
    assert_true(stats_of(world).is_behind);
    world_free(world);
}

#define LONG_LINKS   10240
#define LONG_ANSWERS (LONG_LINKS / CHAIN_SKELETONS_MAX)

// Node 1 has answered half of a proof, and is silent now.
static struct world *world_in_mid_proof(void)
{
    struct world *world = world_new(3);
    world_add_sync(world, 0);
    toy_grow(&world->nodes[1].toy, &(struct toy_growth){.links = LONG_LINKS, .work = 5});
    toy_copy(&world->nodes[1].toy, &world->nodes[2].toy);
    world->nodes[1].answers_left = LONG_ANSWERS / 2;
    world_connect(world, 0, 1);
    world_run(world, SYNC_COMPARE_MS + 5000);
    assert_in_range(stats_of(world).proven_height, LONG_LINKS / 4, LONG_LINKS / 2);
    return world;
}

static void assert_proven_once(struct world *world, size_t peer)
{
    const struct world_node *node = &world->nodes[0];
    assert_true(world_run_until(world, 0, SYNC_DONE, 600000));
    assert_true(world_same_tip(world, 0, peer));
    assert_int_equal(node->toy.proofs_begun, 1);
    assert_in_range(node->requests[PEER_GET_LINKS - PEER_HELLO], LONG_ANSWERS, LONG_ANSWERS + 2);
    world_free(world);
}

static void proof_goes_on_after_a_lost_answer(void **state)
{
    (void)state;
    struct world *world = world_in_mid_proof();
    world->nodes[1].answers_left = -1;
    assert_proven_once(world, 1);
}

static void proof_goes_on_with_another_peer(void **state)
{
    (void)state;
    struct world *world = world_in_mid_proof();
    world_connect(world, 0, 2);
    world_disconnect(world, 0, 1);
    assert_proven_once(world, 2);
}

// While the toy refuses proofs, its disk has not answered.
static enum found accept_later(void *context, const struct chain_proof *proof,
                               struct chain_plan *plan, struct now now)
{
    enum found found = toy_table(context).proof_accept(context, proof, plan, now);
    return found == FOUND_NO ? FOUND_LATER : found;
}

static void proof_waits_for_a_slow_disk(void **state)
{
    (void)state;
    struct world *world = world_in_mid_proof();
    world->nodes[0].served.proof_accept = accept_later;
    world->nodes[0].toy.refuses_proofs = true;
    world->nodes[1].answers_left = -1;
    assert_false(world_run_until(world, 0, SYNC_DONE, 120000));
    world->nodes[0].toy.refuses_proofs = false;
    assert_proven_once(world, 1);
}

static enum verdict add_headers_later(void *context, uint32_t source, const uint8_t *headers,
                                      size_t count, struct now now)
{
    if (((const struct toy_chain *)context)->refuses_proofs)
        return VERDICT_LATER;
    return toy_table(context).add_headers(context, source, headers, count, now);
}

static void headers_that_wait_for_the_disk_are_no_fault(void **state)
{
    (void)state;
    struct world *world = world_new(2);
    world_add_sync(world, 0);
    toy_grow(&world->nodes[1].toy, &(struct toy_growth){.links = 100, .grains = 1, .work = 5});
    world->nodes[0].served.add_headers = add_headers_later;
    world->nodes[0].toy.refuses_proofs = true;
    world_connect(world, 0, 1);
    assert_false(world_run_until(world, 0, SYNC_DONE, 5000));
    world->nodes[0].toy.refuses_proofs = false;
    assert_true(world_run_until(world, 0, SYNC_DONE, 5000));
    assert_int_equal(world->nodes[0].faults_of[1], 0);
    world_free(world);
}

static void progress_grows_and_the_estimate_holds(void **state)
{
    (void)state;
    struct world *world = world_new(2);
    world_add_sync(world, 0);
    toy_grow(&world->nodes[1].toy, &(struct toy_growth){.links = 2000, .grains = 8, .work = 5});
    world->nodes[1].bytes_ms = 100;
    world_connect(world, 0, 1);
    int64_t expected_ms = 0;
    for (uint32_t before = 0; world->nodes[0].phase != SYNC_DONE;) {
        struct sync_stats stats = stats_of(world);
        assert_true(stats.is_behind);
        assert_in_range(stats.done_permille, before, 1000);
        if (before < 500 && stats.done_permille >= 500)
            expected_ms = world->ms + stats.remaining_ms;
        before = stats.done_permille;
        world_run(world, 500);
    }
    assert_in_range(expected_ms, world->ms - world->ms / 5, world->ms + world->ms / 5);
    assert_false(stats_of(world).is_behind);
    world_free(world);
}

// Two of three peers have a chain that is far ahead.
static bool stops_with_voter(size_t voter)
{
    struct world *world = world_with_lead(2);
    world->nodes[voter].has_vote = true;
    world_run(world, 10000);
    bool stops = sync_is_far_behind(world->nodes[0].sync);
    world_free(world);
    return stops;
}

static void only_voters_stop_minting(void **state)
{
    (void)state;
    assert_true(stops_with_voter(1));
    assert_false(stops_with_voter(3));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(heavy_chain_of_a_minority_stops_nothing),
        cmocka_unit_test(stop_ends_after_ten_minutes_if_a_peer_has_the_own_link),
        cmocka_unit_test(stop_lasts_while_no_peer_has_the_own_link),
        cmocka_unit_test(proof_goes_on_after_a_lost_answer),
        cmocka_unit_test(proof_goes_on_with_another_peer),
        cmocka_unit_test(proof_waits_for_a_slow_disk),
        cmocka_unit_test(headers_that_wait_for_the_disk_are_no_fault),
        cmocka_unit_test(progress_grows_and_the_estimate_holds),
        cmocka_unit_test(only_voters_stop_minting),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
