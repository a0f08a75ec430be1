// The steps of a proof, and when the node counts as synced, as far behind, or as making progress.
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/script.h"

// Makes the engine take a whole step after this time, and returns its phase.
static enum sync_phase phase_after(struct script *script, int64_t ms)
{
    script->now.mono.ms += ms;
    script->sync->deadline = script->now.mono;
    sync_tick(script->sync, script->now);
    return script->sync->phase;
}

// Begins a proof with peer `a`. The others claim the own chain.
static void begin(struct script *script, uint32_t claimed)
{
    sync_fetch_clear(script->sync);
    sync_prove_clear(script->sync);
    script_take_requests(script);
    script->sync->is_compared = true;
    script->a->retry_at = script->now.mono;
    script->a->retry_ms = 0;
    script->a->false_work = u256_from_u64(0);
    script_claim(script, script->a, claimed);
    script_claim(script, script->b, script->own.height);
    script_claim(script, script->c, script->own.height);
    sync_prove_step(script->sync, script->now);
    assert_int_equal(script->sync->proving.peer, 1);
}

static void send_links(struct script *script, uint32_t after, size_t count)
{
    struct peer_message message = script_items(script, PEER_LINKS, count, CHAIN_HEADER_SIZE);
    message.from = script->ids[after];
    script_take_requests(script);
    sync_prove_links(script->sync, &message, script->now);
}

static void send_headers(struct script *script, size_t count)
{
    const struct peer_message message =
        script_items(script, PEER_HEADERS, count, CHAIN_HEADER_SIZE);
    script_take_requests(script);
    sync_prove_headers(script->sync, &message, script->now);
}

static bool is_delayed(const struct script *script)
{
    return !mono_is_due(script->a->retry_at, script->now);
}

static struct sync_stats stats_of(const struct script *script)
{
    struct sync_stats stats;
    sync_stats(script->sync, &stats);
    return stats;
}

UNIT_TEST(fewer_than_three_claims_are_compared_after_three_seconds_and_none_never, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script->a->has_claim = script->b->has_claim = script->c->has_claim = false;
    script->a->claims_more = script->b->claims_more = script->c->claims_more = false;
    assert_int_equal(sync_prove_deadline(script->sync, script->now).ms,
                     script_in(script, SYNC_COMPARE_MS).ms);
    assert_int_equal(phase_after(script, SYNC_COMPARE_MS), SYNC_COMPARING);
    assert_int_equal(sync_prove_deadline(script->sync, script->now).ms, MONO_NEVER.ms);
    assert_int_equal(phase_after(script, SYNC_UNPROVEN_MS), SYNC_COMPARING);
    script_claim(script, script->a, 0);
    assert_int_equal(phase_after(script, 0), SYNC_DONE);
}

UNIT_TEST(claim_that_is_due_keeps_the_node_waiting_for_a_minute_at_most, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_claim(script, script->b, 0);
    script->a->full_until = script->c->full_until = script_in(script, 2 * SYNC_UNPROVEN_MS);
    assert_int_equal(phase_after(script, 0), SYNC_COMPARING);
    assert_int_equal(sync_next_deadline(script->sync).ms, script_in(script, SYNC_UNPROVEN_MS).ms);
    assert_int_equal(phase_after(script, SYNC_UNPROVEN_MS), SYNC_DONE);
}

UNIT_TEST(node_is_not_synced_during_its_first_fetch, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    script->fetch = CHAIN_FETCH_WAITS;
    assert_int_equal(phase_after(script, 0), SYNC_FETCHING);
    assert_int_equal(phase_after(script, SYNC_UNPROVEN_MS), SYNC_FETCHING);
}

UNIT_TEST(after_the_minute_the_node_waits_for_a_promising_or_a_higher_proof, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    begin(script, SCRIPT_HEIGHT);
    script->sync->claims_until = script->now.mono;
    send_links(script, 0, 1);
    assert_int_equal(phase_after(script, 0), SYNC_PROVING);
    assert_true(sync_next_deadline(script->sync).ms > script_in(script, 1).ms);
    script->sync->proving.is_better = false;
    script->b->is_checked = script->c->is_checked = script->b->has_claim = script->c->has_claim =
        false;
    script_claim(script, script->a, 2);
    assert_int_equal(phase_after(script, 0), SYNC_PROVING);
    script->b->is_checked = true;
    assert_int_equal(phase_after(script, 0), SYNC_DONE);
}

UNIT_TEST(proof_is_promising_if_it_lacks_a_header_or_most_peers_claim_much_more, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    struct proving *proving = &script->sync->proving;
    begin(script, SCRIPT_HEIGHT);
    script->sync->lead.has_majority = true;
    assert_false(sync_prove_is_promising(script->sync));
    proving->links = 1;
    assert_true(sync_prove_is_promising(script->sync));
    script->sync->lead.has_majority = false;
    assert_false(sync_prove_is_promising(script->sync));
    proving->step = PROOF_WANTS_HEADERS;
    assert_true(sync_prove_is_promising(script->sync));
    proving->step = PROOF_HOLDS_HEADERS;
    assert_true(sync_prove_is_promising(script->sync));
    proving->is_better = true;
    sync_prove_pause(script->sync, script->now);
    assert_false(sync_prove_is_promising(script->sync));
}

UNIT_TEST(answer_for_a_proof_that_has_ended_is_dropped, script_set_up, script_tear_down)
{
    struct script *script = *state;
    begin(script, SCRIPT_HEIGHT);
    struct peer_message message = script_items(script, PEER_LINKS, 1, CHAIN_HEADER_SIZE);
    message.request = script->sync->proving.request;
    message.from = script->ids[0];
    sync_prove_pause(script->sync, script->now);
    sync_receive(script->sync, 1, &message, script->now);
    assert_null(script->sync->proving.proof);
    assert_int_equal(script->proof.height, 0);
    assert_int_equal(script->faults, 0);
}

UNIT_TEST(slow_peer_is_paused_only_while_another_claim_is_due, script_set_up, script_tear_down)
{
    struct script *script = *state;
    begin(script, SCRIPT_HEIGHT);
    assert_int_equal(sync_prove_deadline(script->sync, script->now).ms,
                     script_in(script, SYNC_TIMEOUT_MS + 1).ms);
    script->now.mono.ms += SYNC_TIMEOUT_MS + 1;
    sync_prove_step(script->sync, script->now);
    assert_int_equal(script->sync->proving.peer, 1);
    assert_int_equal(sync_prove_deadline(script->sync, script->now).ms,
                     script_in(script, FULL_RETRY_MS).ms);
    script_claim(script, script->b, SCRIPT_HEIGHT);
    sync_prove_step(script->sync, script->now);
    assert_int_equal(script->sync->proving.peer, 2);
}

UNIT_TEST(pause_after_much_progress_has_the_shortest_delay_and_keeps_the_proof, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    for (unsigned answers = 8; answers <= 9; answers++) {
        begin(script, SCRIPT_HEIGHT);
        send_links(script, 0, 1);
        script->a->retry_ms = 40000;
        script->sync->proving.answers = answers;
        sync_prove_pause(script->sync, script->now);
        assert_int_equal(script->a->retry_ms, answers == 8 ? 80000 : 10000);
        sync_prove_step(script->sync, script->now);
        assert_int_equal(script->sync->proving.links, 1);
    }
}

UNIT_TEST(request_for_links_is_repeated_after_a_full_queue, script_set_up, script_tear_down)
{
    struct script *script = *state;
    begin(script, SCRIPT_HEIGHT);
    script->is_full = true;
    send_links(script, 0, 1);
    assert_int_equal(sync_prove_deadline(script->sync, script->now).ms,
                     script_in(script, FULL_RETRY_MS).ms);
    script->is_full = false;
    script->now.mono.ms += FULL_RETRY_MS;
    sync_prove_step(script->sync, script->now);
    assert_int_equal(script->sent, 2);
}

UNIT_TEST(proof_ends_at_the_claimed_link_or_with_a_short_answer_that_shows_the_work, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    begin(script, CHAIN_SKELETONS_MAX);
    send_links(script, 0, CHAIN_SKELETONS_MAX);
    assert_non_null(script->sync->fetching.proof);
    begin(script, 5);
    send_links(script, 0, 6);
    assert_non_null(script->sync->fetching.proof);
    begin(script, 5);
    send_links(script, 0, CHAIN_SKELETONS_MAX);
    assert_null(script->sync->fetching.proof);
    begin(script, SCRIPT_IDS - 1);
    struct peer_message message = script_items(script, PEER_LINKS, 129, CHAIN_SKELETON_MAX);
    message.from = script->ids[0];
    sync_prove_links(script->sync, &message, script->now);
    assert_int_equal(script->sync->proving.links, 129);
    assert_int_equal(script->sync->proving.short_answers, 0);
}

UNIT_TEST(peer_that_raises_its_claim_during_the_proof_is_not_at_fault, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    begin(script, 5);
    script_claim(script, script->a, 6);
    send_links(script, 0, 5);
    assert_int_equal(script->faults, 0);
    assert_false(is_delayed(script));
}

UNIT_TEST(complete_proof_waits_for_the_disk_until_a_later_step, script_set_up, script_tear_down)
{
    struct script *script = *state;
    begin(script, 5);
    send_links(script, 0, 3);
    script->accepted = FOUND_LATER;
    send_links(script, 3, 0);
    assert_int_equal(sync_prove_deadline(script->sync, script->now).ms,
                     script_in(script, READY_POLL_MS).ms);
    script->accepted = FOUND_YES;
    sync_prove_step(script->sync, script->now);
    assert_null(script->sync->fetching.proof);
    script->now.mono.ms++;
    sync_prove_step(script->sync, script->now);
    assert_non_null(script->sync->fetching.proof);
    assert_int_equal(sync_prove_deadline(script->sync, script->now).ms, MONO_NEVER.ms);
}

UNIT_TEST(claim_without_a_fetch_is_delayed_unless_an_intact_own_chain_has_overtaken_it,
          script_set_up, script_tear_down)
{
    struct script *script = *state;
    script->accepted = FOUND_NO;
    script->plan.needs_other_proof = true;
    for (unsigned i = 0; i < 3; i++) {
        script_set_own(script, 0);
        begin(script, 5);
        script_set_own(script, i == 0 ? 0 : 6);
        script->sync->own.is_damaged = i == 2;
        script->is_partial = i > 0;
        send_links(script, 0, 5);
        assert_int_equal(is_delayed(script), i != 1);
    }
    script_set_own(script, 0);
    begin(script, 5);
    script_set_own(script, 6);
    script->accepted = FOUND_YES;
    script->is_partial = false;
    send_links(script, 0, 5);
    assert_null(script->sync->fetching.proof);
}

// Whether the proof goes on after `count` skeletons, although its budget is overdrawn.
static bool goes_on_in_debt(struct script *script, uint32_t count)
{
    script->sync->proof_budgets[true] = (struct proof_budget){.until = {}};
    script->a->is_outbound = true;
    begin(script, SCRIPT_IDS - 1);
    script->sync->proving.received = 200000;
    send_links(script, 0, count);
    return script->sync->proving.peer != 0;
}

UNIT_TEST(budget_for_proofs_applies_only_beside_intact_recent_work, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_set_own(script, 10);
    assert_true(goes_on_in_debt(script, 1));
    script_count_recent_work(script);
    assert_false(goes_on_in_debt(script, 1));
    assert_true(goes_on_in_debt(script, 11));
    assert_int_equal(script->sync->proving.charged, 10);
    script->sync->own.is_damaged = true;
    assert_true(goes_on_in_debt(script, 1));
    script->sync->own.is_damaged = false;
    script->sync->own.work = u256_from_u64(0);
    assert_true(goes_on_in_debt(script, 1));
    assert_int_equal(script->sync->proving.charged, 0);
    script_set_own(script, 1);
    assert_false(goes_on_in_debt(script, 1));
    // A better chain is followed whatever the debt.
    begin(script, SCRIPT_IDS - 1);
    send_links(script, 0, 2);
    assert_int_equal(script->sync->proving.peer, 1);
}

// The faults after a very long proof that has come to this height.
static unsigned faults_of_a_long_proof(struct script *script, uint32_t height)
{
    begin(script, SCRIPT_IDS - 1);
    send_links(script, 0, 1);
    script->sync->proving.links = 200000;
    send_links(script, 1, height - 1);
    return script->faults;
}

UNIT_TEST(very_long_proof_is_a_fault_only_with_less_cumulative_work, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_set_own(script, 10);
    assert_int_equal(faults_of_a_long_proof(script, 11), 0);
    assert_int_equal(faults_of_a_long_proof(script, 9), 1);
    assert_int_equal(script->last_fault, PEER_FAULT_BAD_PROOF);
    script_count_recent_work(script);
    assert_int_equal(faults_of_a_long_proof(script, 9), 1);
}

UNIT_TEST(only_full_answers_that_raise_the_best_header_prolong_the_wait_for_a_header, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script->step = CHAIN_PROOF_LACKS_HEADER;
    for (unsigned i = 0; i < 3; i++) {
        begin(script, SCRIPT_HEIGHT);
        send_links(script, 0, 1);
        for (unsigned round = 0; round < 2; round++) {
            script->best_header += i != 1;
            send_headers(script, i == 2 ? CHAIN_HEADERS_MAX - 1 : CHAIN_HEADERS_MAX);
        }
        assert_int_equal(script->faults, i);
    }
}

UNIT_TEST(headers_wait_for_the_chain_but_an_empty_answer_does_not, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script->step = CHAIN_PROOF_LACKS_HEADER;
    begin(script, SCRIPT_HEIGHT);
    send_links(script, 0, 1);
    script->is_busy = true;
    send_headers(script, 0);
    assert_int_equal(script->sync->proving.step, PROOF_WANTS_HEADERS);
    send_headers(script, 1);
    assert_int_equal(script->sync->proving.step, PROOF_HOLDS_HEADERS);
}

UNIT_TEST(claims_are_compared_at_their_coin_height_and_a_damaged_chain_proves_its_own_link,
          script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_set_own(script, 10);
    script_count_recent_work(script);
    script_claim(script, script->a, 11);
    assert_true(script->a->claims_more);
    assert_false(script->a->claims_far_more);
    script->a->claim.level = SCRIPT_LINK_WORK;
    sync_lead_compare_claim(script->sync, script->a);
    assert_false(script->a->claims_more);
    script->sync->own.is_damaged = true;
    script_claim(script, script->a, 10);
    assert_true(script->a->claims_more);
    assert_false(script->a->claims_far_more);
}

static bool stops_minting(struct script *script)
{
    sync_lead_step(script->sync, script->now);
    return sync_is_far_behind(script->sync);
}

static void prove_height(struct script *script, uint32_t height)
{
    script->sync->proving.state.tip = script_tip(script, height);
    sync_lead_compare_proof(script->sync, script->now);
}

UNIT_TEST(minting_stops_only_while_a_proven_chain_is_far_ahead, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_set_own(script, 5);
    assert_false(stops_minting(script));
    prove_height(script, SCRIPT_HEIGHT);
    prove_height(script, 4);
    script->voters[0] = 1;
    script->voters[1] = 2;
    script->voters[2] = 99;
    script->voters_count = 3;
    assert_true(stops_minting(script));
    script_set_own(script, SCRIPT_HEIGHT - SYNC_BEHIND_LINKS);
    assert_false(stops_minting(script));
    assert_int_equal(sync_lead_deadline(script->sync, script->now).ms, MONO_NEVER.ms);
}

UNIT_TEST(stalled_chain_is_ignored_only_for_a_peer_on_one_of_the_last_own_links, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_set_own(script, 30);
    prove_height(script, SCRIPT_HEIGHT);
    assert_true(stops_minting(script));
    assert_int_equal(sync_lead_deadline(script->sync, script->now).ms,
                     script_in(script, SYNC_STALLED_MS).ms);
    script->now.mono.ms += SYNC_STALLED_MS;
    prove_height(script, SCRIPT_HEIGHT);
    assert_int_equal(sync_lead_deadline(script->sync, script->now).ms, MONO_NEVER.ms);
    script_claim(script, script->c, 9);
    assert_true(stops_minting(script));
    script_claim(script, script->c, 10);
    assert_false(stops_minting(script));
    script->c->claims_more = true;
    assert_true(stops_minting(script));
    script_claim(script, script->c, 10);
    script->c->has_claim = false;
    assert_true(stops_minting(script));
    script_claim(script, script->c, 10);
    script->c->claim.id = script->ids[200];
    assert_true(stops_minting(script));
}

static bool count_if_catching_up(void *context, const struct hash256 *)
{
    struct script *script = context;
    script->queries += sync_is_catching_up(script->sync);
    return false;
}

UNIT_TEST(only_shares_of_a_chain_that_is_far_ahead_are_not_relayed, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script->chain.has_link = count_if_catching_up;
    script->chain.link_lacking = nullptr;
    script->sync->lacks_refresh_at = MONO_NEVER;
    for (int i = 0; i < 2; i++) {
        script_fetch(script);
        script->sync->fetching.is_far_ahead = i == 1;
        script_received(script, 1, 1, 1);
        script->queries = 0;
        phase_after(script, 0);
        assert_int_equal(script->queries > 0, i == 1);
    }
}

UNIT_TEST(proof_is_a_tenth_of_catching_up, script_set_up, script_tear_down)
{
    struct script *script = *state;
    begin(script, SCRIPT_HEIGHT);
    sync_progress_set(script->sync, 5, 10, script->now); // of an earlier fetch
    assert_int_equal(stats_of(script).done_permille, 0);
    assert_true(stats_of(script).is_behind);
    send_links(script, 0, 1);
    script->now.mono.ms += 1999;
    send_links(script, 1, 9);
    assert_int_equal(stats_of(script).remaining_ms, -1);
    script->now.mono.ms++;
    send_links(script, 10, 10);
    assert_int_equal(stats_of(script).done_permille, 20);
    assert_int_equal(stats_of(script).remaining_ms, 98000);
    assert_int_equal(stats_of(script).proven_height, 20);
    sync_prove_pause(script->sync, script->now);
    assert_int_equal(stats_of(script).done_permille, 0);
    assert_int_equal(stats_of(script).target_height, 0);
}

UNIT_TEST(fetch_is_the_rest_and_its_estimate_starts_again_after_a_long_pause, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    assert_int_equal(stats_of(script).done_permille, 100);
    assert_int_equal(stats_of(script).target_height, SCRIPT_HEIGHT);
    script->now.mono.ms += 2000;
    sync_progress_set(script->sync, 0, 100, script->now);
    script->now.mono.ms += 2000;
    sync_progress_set(script->sync, 50, 100, script->now);
    assert_int_equal(stats_of(script).done_permille, 550);
    assert_int_equal(stats_of(script).remaining_ms, 2000);
    script->now.mono.ms += SYNC_STALLED_MS + 1;
    sync_progress_set(script->sync, 101, 100, script->now);
    assert_int_equal(stats_of(script).done_permille, 1000);
    assert_int_equal(stats_of(script).remaining_ms, -1);
    script->sync->phase = SYNC_ALONE;
    assert_false(stats_of(script).is_behind);
    script->sync->phase = SYNC_DONE;
    script->sync->lead.has_majority = true;
    assert_true(stats_of(script).is_behind);
}

UNIT_TEST(years_of_headers_pause_a_proof_without_a_fault, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script->step = CHAIN_PROOF_LACKS_HEADER;
    begin(script, SCRIPT_HEIGHT);
    send_links(script, 0, 1);
    for (unsigned round = 0; round <= 1000; round++) {
        assert_false(is_delayed(script));
        script->best_header ^= 1;
        send_headers(script, CHAIN_HEADERS_MAX);
    }
    assert_true(is_delayed(script));
    assert_int_equal(script->faults, 0);
}

// The network compares all connections with each other to list the voters.
UNIT_TEST(voters_are_listed_only_if_a_peer_claims_far_more, script_set_up, script_tear_down)
{
    struct script *script = *state;
    for (size_t i = 0; i < SCRIPT_PEERS; i++)
        script_claim(script, &script->sync->peers[i], 1);
    script->voters_listed = 0;
    sync_lead_step(script->sync, script->now);
    assert_int_equal(script->voters_listed, 0);
    script_claim(script, script->a, SCRIPT_HEIGHT);
    sync_lead_step(script->sync, script->now);
    assert_int_equal(script->voters_listed, 1);
}

UNIT_TEST(tick_adds_no_share_before_its_deadline, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    script_received(script, 1, 1, 1);
    script->sync->deadline = script_in(script, 1);
    sync_tick(script->sync, script->now);
    assert_int_equal(script->shares_added, 0);
    script->now.mono.ms++;
    sync_tick(script->sync, script->now);
    assert_int_not_equal(script->shares_added, 0);
}

static bool no_recent_work(const struct chain_proof *proof, uint32_t, struct u256 *work)
{
    *work = u256_from_u64(0);
    return !proof->script->is_partial;
}

UNIT_TEST(lead_ends_only_if_a_whole_proof_of_its_tip_shows_less, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_set_own(script, 5);
    prove_height(script, SCRIPT_HEIGHT);
    script->chain.proof_work = no_recent_work;
    script->sync->proving.proof = &script->proof;
    prove_height(script, SCRIPT_HEIGHT - 1);
    assert_true(stops_minting(script));
    script->is_partial = true;
    prove_height(script, SCRIPT_HEIGHT);
    assert_true(stops_minting(script));
    script->is_partial = false;
    prove_height(script, SCRIPT_HEIGHT);
    assert_false(stops_minting(script));
}
