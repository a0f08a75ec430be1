// A node that is behind: when it stops minting, what it reports, and how a long proof goes on.
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/toynet.h"

static const struct toy_growth plain = {.links = 50, .grains = 2, .work = 1000};
static const struct toy_growth more = {.links = 100, .grains = 2, .work = 1000, .salt = 9};

static struct sync_stats stats_of(const struct sync_toynet *toynet)
{
    struct sync_stats stats;
    sync_stats(toynet->nodes[0].sync, &stats);
    return stats;
}

static enum found withhold(void *, const struct hash256 *, struct buffer *)
{
    return FOUND_NO;
}

// Node 0 is synced with three peers. Then `ahead` of them have a far heavier chain without bodies.
static struct sync_toynet *toynet_with_lead(size_t ahead)
{
    struct sync_toynet *toynet = toynet_new(4);
    toynet_add_sync(toynet, 0);
    toy_grow(&toynet->nodes[0].toy, &plain);
    for (size_t i = 1; i < 4; i++) {
        toy_copy(&toynet->nodes[0].toy, &toynet->nodes[i].toy);
        toynet_connect(toynet, 0, i);
    }
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 10000));
    for (size_t i = 1; i <= ahead; i++) {
        toy_grow(&toynet->nodes[i].toy, &more);
        toynet->nodes[i].served.body_bytes = withhold;
        toynet_tell(toynet, i);
    }
    return toynet;
}

UNIT_TEST(heavy_chain_of_a_minority_stops_nothing)
{
    struct sync_toynet *toynet = toynet_with_lead(1);
    unsigned changes = toynet->nodes[0].phase_changes;
    toynet_run(toynet, 300000);
    assert_true(toynet->nodes[0].toy.proofs_begun > 0);
    assert_int_equal(toynet->nodes[0].phase_changes, changes);
    assert_false(stats_of(toynet).is_behind);
    toynet_free(toynet);
}

UNIT_TEST(stop_ends_after_ten_minutes_if_a_peer_has_the_own_link)
{
    struct sync_toynet *toynet = toynet_with_lead(2);
    // Also between the attempts to fetch it.
    for (int64_t ms = 0; ms + 10000 < SYNC_STALLED_MS; ms += 10000) {
        toynet_run(toynet, 10000);
        assert_true(sync_is_far_behind(toynet->nodes[0].sync));
    }
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 30000));
    assert_false(sync_is_far_behind(toynet->nodes[0].sync));
    assert_true(stats_of(toynet).is_behind);
    toynet_disconnect(toynet, 0, 3);
    assert_true(sync_is_far_behind(toynet->nodes[0].sync));
    toynet_free(toynet);
}

UNIT_TEST(stop_lasts_while_no_peer_has_the_own_link)
{
    struct sync_toynet *toynet = toynet_with_lead(3);
    assert_true(toynet_run_until(toynet, 0, SYNC_FETCHING, 10000));
    assert_false(toynet_run_until(toynet, 0, SYNC_DONE, 3 * (int64_t)SYNC_STALLED_MS));
    assert_true(stats_of(toynet).is_behind);
    toynet_free(toynet);
}

#define LONG_LINKS   10240
#define LONG_ANSWERS (LONG_LINKS / CHAIN_SKELETONS_MAX)

// Node 1 has answered half of a proof, and is silent now.
static struct sync_toynet *toynet_in_mid_proof(void)
{
    struct sync_toynet *toynet = toynet_new(3);
    toynet_add_sync(toynet, 0);
    toy_grow(&toynet->nodes[1].toy, &(struct toy_growth){.links = LONG_LINKS, .work = 5});
    toy_copy(&toynet->nodes[1].toy, &toynet->nodes[2].toy);
    toynet->nodes[1].answers_left = LONG_ANSWERS / 2;
    toynet_connect(toynet, 0, 1);
    toynet_run(toynet, SYNC_COMPARE_MS + 5000);
    assert_in_range(stats_of(toynet).proven_height, LONG_LINKS / 4, LONG_LINKS / 2);
    return toynet;
}

static void assert_proven_once(struct sync_toynet *toynet, size_t peer)
{
    const struct toynet_node *node = &toynet->nodes[0];
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 600000));
    assert_true(toynet_same_tip(toynet, 0, peer));
    assert_int_equal(node->toy.proofs_begun, 1);
    assert_in_range(node->requests[PEER_GET_LINKS - PEER_HELLO], LONG_ANSWERS, LONG_ANSWERS + 2);
    toynet_free(toynet);
}

UNIT_TEST(proof_goes_on_after_a_lost_answer)
{
    struct sync_toynet *toynet = toynet_in_mid_proof();
    toynet->nodes[1].answers_left = -1;
    assert_proven_once(toynet, 1);
}

UNIT_TEST(proof_goes_on_with_another_peer)
{
    struct sync_toynet *toynet = toynet_in_mid_proof();
    toynet_connect(toynet, 0, 2);
    toynet_disconnect(toynet, 0, 1);
    assert_proven_once(toynet, 2);
}

// While the toy refuses proofs, its disk has not answered.
static enum found accept_later(void *context, const struct chain_proof *proof,
                               struct chain_plan *plan, struct now now)
{
    enum found found = toy_table(context).proof_accept(context, proof, plan, now);
    return found == FOUND_NO ? FOUND_LATER : found;
}

UNIT_TEST(proof_waits_for_a_slow_disk)
{
    struct sync_toynet *toynet = toynet_in_mid_proof();
    toynet->nodes[0].served.proof_accept = accept_later;
    toynet->nodes[0].toy.refuses_proofs = true;
    toynet->nodes[1].answers_left = -1;
    assert_false(toynet_run_until(toynet, 0, SYNC_DONE, 120000));
    toynet->nodes[0].toy.refuses_proofs = false;
    assert_proven_once(toynet, 1);
}

static enum verdict add_headers_later(void *context, uint32_t source, const uint8_t *headers,
                                      size_t count, struct now now)
{
    if (((const struct toy_chain *)context)->refuses_proofs)
        return VERDICT_LATER;
    return toy_table(context).add_headers(context, source, headers, count, now);
}

UNIT_TEST(headers_that_wait_for_the_disk_are_no_fault)
{
    struct sync_toynet *toynet = toynet_new(2);
    toynet_add_sync(toynet, 0);
    toy_grow(&toynet->nodes[1].toy, &(struct toy_growth){.links = 100, .grains = 1, .work = 5});
    toynet->nodes[0].served.add_headers = add_headers_later;
    toynet->nodes[0].toy.refuses_proofs = true;
    toynet_connect(toynet, 0, 1);
    assert_false(toynet_run_until(toynet, 0, SYNC_DONE, 5000));
    toynet->nodes[0].toy.refuses_proofs = false;
    assert_true(toynet_run_until(toynet, 0, SYNC_DONE, 5000));
    assert_int_equal(toynet->nodes[0].faults_of[1], 0);
    toynet_free(toynet);
}

UNIT_TEST(progress_grows_and_the_estimate_holds)
{
    struct sync_toynet *toynet = toynet_new(2);
    toynet_add_sync(toynet, 0);
    toy_grow(&toynet->nodes[1].toy, &(struct toy_growth){.links = 2000, .grains = 8, .work = 5});
    toynet->nodes[1].bytes_ms = 100;
    toynet_connect(toynet, 0, 1);
    int64_t expected_ms = 0;
    for (uint32_t before = 0; toynet->nodes[0].phase != SYNC_DONE;) {
        struct sync_stats stats = stats_of(toynet);
        assert_true(stats.is_behind);
        assert_in_range(stats.done_permille, before, 1000);
        if (before < 500 && stats.done_permille >= 500)
            expected_ms = toynet->ms + stats.remaining_ms;
        before = stats.done_permille;
        toynet_run(toynet, 500);
    }
    assert_in_range(expected_ms, toynet->ms - toynet->ms / 5, toynet->ms + toynet->ms / 5);
    assert_false(stats_of(toynet).is_behind);
    toynet_free(toynet);
}

// Two of three peers have a chain that is far ahead.
static bool stops_with_voter(size_t voter)
{
    struct sync_toynet *toynet = toynet_with_lead(2);
    toynet->nodes[voter].has_vote = true;
    toynet_run(toynet, 10000);
    bool stops = sync_is_far_behind(toynet->nodes[0].sync);
    toynet_free(toynet);
    return stops;
}

UNIT_TEST(only_voters_stop_minting)
{
    assert_true(stops_with_voter(1));
    assert_false(stops_with_voter(3));
}
