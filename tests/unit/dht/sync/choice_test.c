// Which peer is asked for a batch, for the shares that are taken on trust, and for a proof.
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/script.h"

// The number of the peer that is chosen for the batch; 0 for none.
static uint32_t chosen(struct script *script, const struct batch *batch)
{
    bool is_known;
    const struct sync_peer *peer = sync_choice_peer(script->sync, batch, script->now, &is_known);
    return peer == nullptr ? 0 : peer->number;
}

static uint32_t supplier(struct script *script)
{
    sync_supply_step(script->sync, script->now);
    return script->sync->supply.peer;
}

UNIT_TEST(peer_serves_only_the_heights_of_its_hello, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script->a->claim.oldest = 10;
    assert_true(sync_choice_serves(script->a, 10, SCRIPT_HEIGHT));
    assert_false(sync_choice_serves(script->a, 9, SCRIPT_HEIGHT));
    assert_false(sync_choice_serves(script->a, 10, SCRIPT_HEIGHT + 1));
    script_fetch(script);
    assert_int_equal(chosen(script, script_batch(script, 9, 2)), 2);
    script->b->has_claim = false;
    assert_false(sync_choice_serves(script->b, 10, 10));
}

UNIT_TEST(late_and_avoided_peers_are_asked_last, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 2);
    peer_set_add(&batch->late, 0);
    assert_int_equal(chosen(script, batch), 2);
    sync_choice_avoid(script->b, 2000, script->now);
    sync_choice_avoid(script->b, 1000, script->now);
    assert_int_equal(script->b->avoided_until.ms, script_in(script, 2000).ms);
    assert_int_equal(chosen(script, batch), 3);
    script->c->silent_until = script_in(script, 1);
    assert_int_equal(chosen(script, batch), 2);
    assert_true(sync_choice_has_source(script->sync, batch, 2));
    peer_set_add(&batch->tried, 2);
    assert_false(sync_choice_has_source(script->sync, batch, 2));
    script->a->silent_until = script->b->silent_until = script_in(script, 1);
    script->sync->fetching.next_height = 3;
    assert_false(sync_choice_has_free_peer(script->sync, script->now));
}

UNIT_TEST(outbound_peer_is_preferred_after_a_failure_even_while_it_is_busy, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 2);
    script->b->is_outbound = true;
    assert_int_equal(chosen(script, batch), 1);
    script->sync->fetching.has_failed = true;
    assert_int_equal(chosen(script, batch), 2);
    script->b->full_until = script_in(script, 1);
    assert_int_equal(chosen(script, batch), 0);
}

UNIT_TEST(peer_with_a_suspect_body_still_sends_shares_but_no_peer_is_asked_twice, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 2);
    peer_set_add(&batch->suspected, 0);
    assert_int_equal(chosen(script, batch), 2);
    batch->stage = BATCH_WANTS_SHARES;
    assert_int_equal(chosen(script, batch), 1);
    peer_set_add(&batch->requested, 0);
    assert_int_equal(chosen(script, batch), 2);
}

UNIT_TEST(peer_gets_one_request_of_a_kind_until_it_has_answered, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 2);
    script->b->has_claim = script->c->has_claim = false;
    script_request(script, script->a, FOR_BATCH_BODIES);
    assert_int_equal(chosen(script, batch), 0);
    batch->stage = BATCH_WANTS_SHARES;
    assert_int_equal(chosen(script, batch), 1);
    script->a->answered_at = script->now.mono;
    for (size_t i = 0; i < SYNC_BATCHES_PEER_MAX; i++) {
        assert_int_equal(chosen(script, batch), 1);
        script_request(script, script->a, FOR_BATCH_SHARES);
    }
    assert_int_equal(chosen(script, batch), 0);
    batch->stage = BATCH_WANTS_BODIES;
    assert_int_equal(chosen(script, batch), 1);
}

UNIT_TEST(first_batch_goes_to_a_peer_that_has_answered_and_others_to_the_least_busy, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *first = script_batch(script, 1, 2);
    struct batch *second = script_batch(script, 3, 2);
    script->a->answered_at = script->now.mono;
    script_request(script, script->a, FOR_BATCH_SHARES);
    assert_int_equal(chosen(script, first), 1);
    assert_int_equal(chosen(script, second), 2);
    script->c->bytes_ms = 1;
    assert_int_equal(chosen(script, second), 3);
}

UNIT_TEST(single_supplier_gets_the_batches_until_the_shares_are_confirmed, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 2);
    assert_int_equal(supplier(script), 0);
    script->sync->supply.is_single = true;
    script->b->is_outbound = true;
    assert_int_equal(supplier(script), 2);
    assert_int_equal(chosen(script, batch), 2);
    script->is_confirmed = true;
    script_fetch(script);
    script->sync->supply.peer = 2;
    assert_int_equal(chosen(script, script_batch(script, 1, 2)), 1);
}

UNIT_TEST(supplier_stays_until_it_is_avoided_or_lacks_the_links, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    script_batch(script, 1, 2);
    script->sync->supply.is_single = true;
    assert_int_equal(supplier(script), 1);
    script->c->is_outbound = true;
    script->now.mono.ms += 60000;
    assert_int_equal(supplier(script), 1);
    sync_choice_avoid(script->a, 1000, script->now);
    assert_int_equal(supplier(script), 3);
    script->c->claim.oldest = 2;
    script->b->failed_fetches = 5;
    assert_int_equal(supplier(script), 2);
    sync_choice_avoid(script->b, 1000, script->now);
    assert_int_equal(supplier(script), 1);
    script->a->has_claim = script->b->has_claim = false;
    assert_int_equal(supplier(script), 0);
}

UNIT_TEST(slow_supplier_is_replaced_and_the_next_one_has_twice_the_time, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    script->sync->fetching.next_height = 1;
    script->sync->supply = (struct supply){.is_single = true, .link_ms = 100};
    assert_int_equal(supplier(script), 1);
    script->sync->supply.links = 10;
    script->now.mono.ms += 11000;
    assert_int_equal(supplier(script), 1);
    script->now.mono.ms++;
    assert_int_equal(supplier(script), 2);
    assert_int_equal(script->sync->supply.link_ms, 200);
}

static void supply_and_end(struct script *script, bool is_contradicted)
{
    script_fetch(script);
    sync_supply_batch_done(script->sync, script_received(script, 1, 2, 2));
    sync_supply_batch_done(script->sync,
                           script_received(script, 3, 2, 99)); // from a peer that has left
    script->now.mono.ms += 400;
    sync_progress_set(script->sync, 4, SCRIPT_HEIGHT, script->now);
    sync_choice_avoid(script->c, 60000, script->now);
    sync_supply_end(script->sync, is_contradicted);
    assert_int_equal(sync_choice_is_avoided(script->c, script->now), !is_contradicted);
    assert_int_equal(script->sync->supply.is_single, is_contradicted);
    assert_int_equal(script->a->failed_fetches, 0);
}

UNIT_TEST(only_the_second_contradiction_counts_against_the_supplier, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    supply_and_end(script, true);
    assert_int_equal(script->b->failed_fetches, 0);
    assert_int_equal(script->sync->supply.link_ms, 200);
    script->sync->supply.link_ms = 800;
    supply_and_end(script, true);
    assert_int_equal(script->b->failed_fetches, 1);
    assert_int_equal(script->sync->supply.link_ms, 800);
    script->is_confirmed = true;
    supply_and_end(script, true);
    script->is_confirmed = false;
    supply_and_end(script, false);
    supply_and_end(script, false);
    assert_int_equal(script->b->failed_fetches, 1);
    assert_int_equal(script->sync->supply.link_ms, 0);
    script_fetch(script);
    sync_supply_end(script->sync, true);
    assert_true(script->sync->supply.link_ms <= 0);
}

UNIT_TEST(highest_claim_is_proven_first_until_another_has_waited_ten_seconds, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script->now.mono.ms++;
    script_claim(script, script->b, SCRIPT_HEIGHT + 1);
    script->now.mono.ms += 9998;
    assert_ptr_equal(sync_claim_best(script->sync, script->now), script->b);
    script->now.mono.ms++;
    assert_ptr_equal(sync_claim_best(script->sync, script->now), script->a);
    script->a->full_until = script_in(script, 1);
    assert_ptr_equal(sync_claim_best(script->sync, script->now), script->c);
}

UNIT_TEST(claim_waits_for_gossip_the_budget_and_its_refused_tip, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_claim(script, script->b, 0);
    script_claim(script, script->c, 0);
    script->sync->was_done = true;
    assert_int_equal(sync_claim_deadline(script->sync).ms, script_in(script, 2000).ms);
    script->sync->proof_budgets[false].until = script_in(script, 3000);
    assert_int_equal(sync_claim_deadline(script->sync).ms, script_in(script, 3000).ms);
    script->a->is_outbound = true;
    sync_claim_refuse_tip(script->sync, &script->ids[1], script_in(script, 9000));
    sync_claim_refuse_tip(script->sync, &script->a->claim.id, script_in(script, 1000));
    assert_int_equal(sync_claim_deadline(script->sync).ms, script_in(script, 2000).ms);
    script->now.mono.ms += 2000;
    assert_true(sync_claim_has_candidate(script->sync, 2, script->now));
    assert_false(sync_claim_has_candidate(script->sync, 1, script->now));
    script->sync->proving.peer = 1;
    assert_false(sync_claim_has_candidate(script->sync, 2, script->now));
    sync_claim_refuse_tip(script->sync, &script->a->claim.id, script_in(script, 5000));
    assert_int_equal(sync_claim_deadline(script->sync).ms, script_in(script, 5000).ms);
}

UNIT_TEST(false_claim_has_fifteen_seconds_to_be_retracted, script_set_up, script_tear_down)
{
    struct script *script = *state;
    sync_claim_mark_false(script->a, &script->a->claim.work);
    sync_claim_delay(script->sync, 1, script->now);
    sync_claim_delay(script->sync, 99, script->now);
    script->now.mono.ms += 14999;
    sync_claim_judge(script->sync, script->now);
    assert_int_equal(script->faults, 0);
    script->now.mono.ms++;
    sync_claim_judge(script->sync, script->now);
    assert_int_equal(script->faults, 1);
}

UNIT_TEST(proof_does_not_lower_the_claim_of_its_peer, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_claim(script, script->a, SCRIPT_HEIGHT + 1);
    script_fetch(script);
    assert_int_equal(script->a->claim.height, SCRIPT_HEIGHT + 1);
}
