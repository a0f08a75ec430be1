// When a fetch asks again, when it ends, and what that means for the peer that proved the chain.
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/script.h"

#define HEDGE_MS    2000
#define ROUND_MS    5000
#define STALLED_MS  5000
#define OUTVOTED_MS 30000
#define WAIT_MS     120000
#define HOUR_MS     3600000

static bool goes_on_after(struct script *script, int64_t ms)
{
    script->now.mono.ms += ms;
    sync_fetch_step(script->sync, script->now);
    return script->sync->fetching.proof != nullptr;
}

static bool is_refused(const struct script *script)
{
    return !sync_claim_is_candidate(script->sync, script->b, script->now);
}

// Peer `a` answers a request for two objects of the batch.
static void answer(struct script *script, struct batch *batch, struct peer_message message)
{
    const struct sync_request request = {
        .batch = batch->serial, .ids_count = 2, .sent = script->now.mono};
    batch->requests++;
    sync_fetch_answer(script->sync, script->a, &request, &message, script->now);
}

UNIT_TEST(useless_proof_counts_against_its_peer_and_not_against_the_tip, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script->accepted = FOUND_NO;
    script->plan.needs_other_proof = true;
    script_fetch(script);
    assert_int_equal(script->a->failed_fetches, 1);
    assert_false(is_refused(script));
}

UNIT_TEST(only_a_fetch_that_brought_links_clears_the_failures_of_its_prover, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    script->fetch = CHAIN_FETCH_REFUSED;
    assert_false(goes_on_after(script, 0));
    assert_true(is_refused(script));
    for (uint32_t height = 0; height < 2; height++) {
        assert_int_equal(script->a->failed_fetches, 1);
        script_fetch(script);
        script->sync->fetching.fetched_height = height;
        script->fetch = CHAIN_FETCH_DONE;
        assert_false(goes_on_after(script, 0));
    }
    assert_int_equal(script->a->failed_fetches, 0);
}

UNIT_TEST(second_contradiction_delays_the_prover_and_a_valid_chain_ends_the_single_supply,
          script_set_up, script_tear_down)
{
    struct script *script = *state;
    const struct network_chain other = script->chain;
    script->plan.chain = &other;
    for (unsigned i = 0; i < 3; i++) {
        script_fetch(script);
        script->sync->fetching.peer = i < 2 ? 1 : 99; // the last prover has left
        script->fetch = CHAIN_FETCH_CONTRADICTED;
        assert_false(goes_on_after(script, 0));
        assert_int_equal(mono_is_due(script->a->retry_at, script->now), i == 0);
    }
    script_fetch(script);
    script->fetch = CHAIN_FETCH_DONE;
    assert_false(goes_on_after(script, 0));
    assert_false(script->sync->supply.is_single);
}

// Whether the share-chain is told that it is stuck when the data of the peers in the mask fails.
static bool is_stuck_with(struct script *script, unsigned mask, bool is_far_ahead)
{
    script_fetch(script);
    script->sync->fetching.is_far_ahead = is_far_ahead;
    struct batch *batch = script_batch(script, 10, 1);
    for (unsigned slot = 0; slot < SCRIPT_PEERS; slot++) {
        if ((mask >> slot & 1) != 0)
            peer_set_add(&batch->ended_invalid, slot);
    }
    batch->failures = FAILURES_MAX - 1;
    script->stuck = 0;
    sync_fetch_batch_late(script->sync, batch, 1, script->now);
    return script->stuck > 0;
}

UNIT_TEST(only_peers_that_claim_more_and_serve_the_batch_vote_on_a_start_from_the_base,
          script_set_up, script_tear_down)
{
    struct script *script = *state;
    script->sync->lead.next_wait_at = MONO_NEVER; // the next test has the wait for suppliers
    for (size_t voters = 0; voters <= 4; voters += 4) {
        script_claim(script, script->b, SCRIPT_HEIGHT);
        script_claim(script, script->c, SCRIPT_HEIGHT);
        for (uint32_t i = 0; i < 4; i++)
            script->voters[i] = i + 1; // the fourth has left
        script->voters_count = voters;
        assert_false(is_stuck_with(script, 1, true));
        assert_true(is_stuck_with(script, 3, true));
        script_claim(script, script->b, 0);
        script->c->claim.oldest = 11;
        assert_true(is_stuck_with(script, 1, true));
        assert_false(is_stuck_with(script, 6, true));
    }
    script_claim(script, script->b, SCRIPT_HEIGHT);
    script_claim(script, script->c, SCRIPT_HEIGHT);
    script->voters_count = 1;
    assert_true(is_stuck_with(script, 1, true));
    assert_false(is_stuck_with(script, 6, true));
    script->sync->events.voters = nullptr;
    assert_true(is_stuck_with(script, 6, true));
}

UNIT_TEST(start_from_the_base_waits_while_most_peers_are_on_the_own_chain, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_set_own(script, 9);
    script_claim(script, script->b, 9);
    assert_true(is_stuck_with(script, 5, true));
    script_claim(script, script->c, 9);
    script->b->claim.id = script->c->claim.id = script->ids[200]; // on a third chain
    assert_true(is_stuck_with(script, 1, true));
    script->b->claim.id = script->c->claim.id = script->own.id;
    for (unsigned hour = 0; hour < 2; hour++) {
        assert_false(is_stuck_with(script, 1, true));
        script->now.mono.ms += WAIT_MS - 1;
        script->sync->lead.progress_at = script->now.mono; // as after a new proof
        assert_false(is_stuck_with(script, 1, true));
        script->now.mono.ms++;
        assert_true(is_stuck_with(script, 1, true));
        script->now.mono.ms += HOUR_MS - WAIT_MS - 1;
        assert_true(is_stuck_with(script, 1, true));
        script->now.mono.ms++;
    }
}

UNIT_TEST(chain_beside_the_own_one_may_be_stuck_whatever_its_lead, script_set_up, script_tear_down)
{
    struct script *script = *state;
    const struct network_chain other = script->chain;
    assert_false(is_stuck_with(script, 7, false));
    script->plan.chain = &other;
    assert_true(is_stuck_with(script, 7, false));
    script_set_own(script, 10); // the link has become valid after all
    assert_false(is_stuck_with(script, 7, false));
    script_set_own(script, 0);
    script->chain.proof_stuck = nullptr;
    assert_false(is_stuck_with(script, 7, false));
}

UNIT_TEST(second_round_without_a_peer_starts_from_the_base, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 1);
    for (unsigned slot = 0; slot < SCRIPT_PEERS; slot++) {
        peer_set_add(&batch->failed, slot);
        peer_set_add(&batch->ended_invalid, slot);
    }
    script->starts_from_base = true;
    batch->requests = 1;
    assert_true(goes_on_after(script, 0));
    assert_int_equal(batch->rounds, 0);
    batch->requests = 0;
    assert_true(goes_on_after(script, 0));
    script->sync->fetching.progress_at = script_in(script, ROUND_MS);
    assert_false(goes_on_after(script, ROUND_MS));
    assert_false(is_refused(script));
}

static bool wait_when_stuck(struct chain_proof *proof, uint32_t, struct now)
{
    proof->script->fetch = CHAIN_FETCH_WAITS;
    return true;
}

UNIT_TEST(fetch_is_not_given_up_while_the_share_chain_waits, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    script->fetch = CHAIN_FETCH_WAITS; // with all links
    assert_true(goes_on_after(script, 0));
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 1);
    for (unsigned slot = 0; slot < SCRIPT_PEERS; slot++)
        peer_set_add(&batch->failed, slot);
    batch->ended_invalid = batch->failed;
    batch->rounds = 3; // the next one is the last
    script->chain.proof_stuck = wait_when_stuck;
    assert_true(goes_on_after(script, 0));
}

// Peer `c` is the only outbound one. It claims a chain of this height.
static bool outvotes(struct script *script, uint32_t height, bool lacks_bodies, int64_t ms)
{
    script_fetch(script);
    script_received(script, 1, 1, 1);
    script_claim(script, script->c, height);
    if (lacks_bodies)
        peer_set_add(&script->sync->fetching.without_chain, 2);
    return !goes_on_after(script, ms);
}

UNIT_TEST(only_outbound_peers_without_the_chain_and_with_a_heavier_one_outvote_it, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    assert_false(outvotes(script, SCRIPT_HEIGHT + 1, true, OUTVOTED_MS));
    script->c->is_outbound = true;
    assert_true(outvotes(script, SCRIPT_HEIGHT + 1, true, OUTVOTED_MS));
    assert_false(outvotes(script, SCRIPT_HEIGHT + 1, true, OUTVOTED_MS - 1));
    assert_false(outvotes(script, SCRIPT_HEIGHT + 1, false, OUTVOTED_MS));
    assert_false(outvotes(script, SCRIPT_HEIGHT, true, OUTVOTED_MS));
    script->c->retry_at = script_in(script, 2 * OUTVOTED_MS);
    assert_false(outvotes(script, SCRIPT_HEIGHT + 1, true, OUTVOTED_MS));
    script_fetch(script);
    script_received(script, 1, 1, 1);
    script->c->claim.oldest = 2;
    assert_false(goes_on_after(script, OUTVOTED_MS));
}

UNIT_TEST(chain_that_only_its_silent_prover_has_makes_way_for_another_claim, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script->b->claim.oldest = script->c->claim.oldest = 2;
    script_fetch(script);
    script_received(script, 1, 1, 1);
    assert_true(goes_on_after(script, STALLED_MS));
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 2);
    assert_true(goes_on_after(script, STALLED_MS - 1));
    answer(script, batch, script_bodies(script, 1, 1, 0));
    batch->tried = (struct peer_set){};
    assert_true(goes_on_after(script, STALLED_MS - 1));
    assert_false(goes_on_after(script, 1));
}

UNIT_TEST(first_batch_is_requested_from_three_peers_unless_one_supplies_all, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *first = script_batch(script, 1, 1);
    struct batch *second = script_batch(script, 2, 1);
    script->a->answered_at = script->b->answered_at = script->c->answered_at = script->now.mono;
    assert_true(goes_on_after(script, 0));
    script->sync->supply.is_single = true;
    assert_true(goes_on_after(script, HEDGE_MS));
    assert_int_equal(first->requests, 1);
    script->sync->supply.is_single = false;
    assert_true(goes_on_after(script, 0));
    assert_int_equal(first->requests, 2);
    assert_int_equal(second->requests, 1);
    first->requests = 3;
    assert_true(goes_on_after(script, HEDGE_MS));
    assert_int_equal(first->requests, 3);
}

UNIT_TEST(peer_that_a_later_request_overtakes_is_avoided, script_set_up, script_tear_down)
{
    struct script *script = *state;
    for (int64_t later_ms = 1; later_ms >= 0; later_ms--) {
        script_fetch(script);
        struct batch *batch = script_batch(script, 1, 2);
        peer_set_add(&batch->requested, 1);
        batch->requested_at = script_in(script, later_ms);
        answer(script, batch, script_bodies(script, 1, 2, 0));
        assert_int_equal(sync_choice_is_avoided(script->b, script->now), later_ms == 0);
        assert_false(sync_choice_is_avoided(script->c, script->now));
    }
}

UNIT_TEST(only_an_answer_without_any_body_shows_that_a_peer_lacks_the_chain, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 2);
    answer(script, batch, script_bodies(script, 1, 1, 4000)); // it has no room for the second body
    assert_true(peer_set_is_empty(&batch->tried));
    answer(script, batch, script_bodies(script, 1, 1, 4000));
    assert_true(peer_set_has(&batch->tried, 0));
    assert_true(peer_set_has(&script->sync->fetching.without_chain, 0));
    script_fetch(script);
    batch = script_batch(script, 1, 2);
    answer(script, batch, script_bodies(script, 1, 2, 0));
    answer(script, batch, script_shares(script, 1, 0));
    assert_true(peer_set_is_empty(&script->sync->fetching.without_chain));
    script->fetch = CHAIN_FETCH_WAITS;
    answer(script, batch, script_shares(script, 1, 2));
    assert_int_equal(batch->missing_count, 2);
}

// No peer has the shares of a link with this many grains.
static struct batch *deny_shares(struct script *script, uint32_t grains)
{
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 1);
    answer(script, batch, script_bodies(script, 1, 1, grains));
    for (unsigned slot = 0; slot < SCRIPT_PEERS; slot++)
        peer_set_add(&batch->tried, slot);
    return batch;
}

UNIT_TEST(body_is_suspected_if_all_peers_deny_its_grain_in_the_first_round, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    for (unsigned i = 0; i < 4; i++) {
        struct batch *batch = deny_shares(script, i == 1 ? 0 : 1);
        batch->rounds = i == 2;
        batch->requests = i == 3;
        assert_true(goes_on_after(script, 0));
        assert_int_equal(batch->suspects_count, i == 0);
    }
    // A time-out is no denial.
    struct batch *batch = deny_shares(script, 1);
    batch->late = batch->tried;
    batch->tried = (struct peer_set){};
    assert_true(goes_on_after(script, 0));
    assert_int_equal(batch->suspects_count, 0);
}

UNIT_TEST(side_bodies_are_charged_and_not_awaited_from_late_peers, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_received(script, 1, 1, 1);
    int64_t budget = script->sync->fetching.side_bytes_left;
    script->side_anchor = 600;
    sync_batch_list_side_bodies(batch, &script->sync->fetching);
    peer_set_add(&batch->tried, 0);
    peer_set_add(&batch->late, 1);
    peer_set_add(&batch->late, 2);
    assert_true(goes_on_after(script, 0));
    assert_int_equal(batch->stage, BATCH_RECEIVED);
    batch->stage = BATCH_WANTS_SIDE_BODIES;
    answer(script, batch, script_bodies(script, 600, 1, 0));
    assert_int_equal(script->sync->fetching.side_bytes_left, budget - (int64_t)script->items.size);
}

UNIT_TEST(fetch_ends_if_its_first_batch_lacks_objects_and_the_budget_is_spent, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_received(script, 1, 1, 1);
    script->sync->fetching.side_bytes_left = 0;
    assert_true(goes_on_after(script, 0));
    script->sync->batch_lacks.batch = batch->serial;
    script->sync->fetching.wants_check = true;
    assert_true(goes_on_after(script, 0));
    assert_int_equal(sync_fetch_deadline(script->sync, script->now).ms, script->now.mono.ms);
    script->sync->fetching.wants_check = false;
    assert_false(goes_on_after(script, 0));
    assert_int_equal(sync_fetch_deadline(script->sync, script->now).ms, MONO_NEVER.ms);
}

UNIT_TEST(batches_begin_only_while_a_peer_is_free_and_their_expected_size_fits, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    script->sync->fetching.next_height = 1;
    script->sync->fetching.body_size = CHAIN_BODY_MAX; // one link in a batch, of about 1.7 MB
    assert_true(goes_on_after(script, 0));
    assert_int_equal(script->sync->fetching.count, SCRIPT_PEERS);
    script->a->answered_at = script->b->answered_at = script->c->answered_at = script->now.mono;
    assert_true(goes_on_after(script, 0));
    assert_in_range(script->sync->fetching.count, 12, 14);
    script_fetch(script);
    script->sync->fetching.next_height = 1;
    script->is_full = true;
    assert_true(goes_on_after(script, 0));
    assert_int_equal(script->sync->fetching.count, 1);
}

UNIT_TEST(fetch_without_a_batch_survives_a_proof_that_ends_early, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    script->sync->fetching.next_height = 1;
    script->sync->fetching.side_bytes_left = 0;
    script->c->is_outbound = true;
    script->proof.height = 0;
    assert_true(goes_on_after(script, OUTVOTED_MS));
    assert_int_equal(script->sent, 0);
}

UNIT_TEST(only_links_of_a_chain_that_is_far_ahead_prolong_a_stop_of_minting, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    for (int i = 0; i < 2; i++) {
        script_fetch(script);
        script->sync->fetching.is_far_ahead = i == 1;
        script_received(script, 1, 2, 1)->links_now = 1;
        script_set_own(script, 2);
        sync_fetch_batch_done(script->sync, script->now);
        assert_int_equal(script->sync->fetching.count, 0);
        assert_int_equal(script->sync->lead.progress_at.ms == script->now.mono.ms, i == 1);
    }
}

UNIT_TEST(no_batch_is_made_beyond_the_proven_tip, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    script_batch(script, SCRIPT_HEIGHT, 1);
    script_claim(script, script->b, 2 * SCRIPT_HEIGHT);
    script_claim(script, script->c, 2 * SCRIPT_HEIGHT);
    uint64_t batches = script->sync->last_batch;
    assert_true(goes_on_after(script, 0));
    assert_int_equal(script->sync->last_batch, batches);
}
