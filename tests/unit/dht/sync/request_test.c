// Single requests: their limits and time-outs, and those for missing objects and loose shares.
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/script.h"

static int64_t time_out_ms(struct script *script, uint32_t bytes_ms)
{
    const struct request_spec spec = {.purpose = FOR_LOOSE_IDS, .bytes_expected = 16000};
    script->a->bytes_ms = bytes_ms;
    assert_true(sync_request_send(script->sync, script->a, &spec, script->now));
    return script_take_requests(script).deadline.ms - script->now.mono.ms - SYNC_TIMEOUT_MS;
}

static uint32_t rate_after(struct script *script, size_t bytes, int64_t ms)
{
    struct sync_request request = script_request(script, script->a, FOR_BATCH_SHARES);
    const struct peer_message answer = {
        .type = PEER_SHARES, .request = request.number, .items.size = bytes};
    script->now.mono.ms += ms;
    assert_true(sync_request_answered(script->sync, script->a, &answer, script->now, &request));
    return script->a->bytes_ms;
}

UNIT_TEST(time_out_grows_for_a_slow_peer_up_to_a_bound, script_set_up, script_tear_down)
{
    struct script *script = *state;
    assert_int_equal(time_out_ms(script, 0), 160);
    assert_int_equal(time_out_ms(script, 1000), 32);
    assert_int_equal(time_out_ms(script, 1), 2000);
}

UNIT_TEST(only_large_answers_measure_the_rate, script_set_up, script_tear_down)
{
    struct script *script = *state;
    assert_int_equal(rate_after(script, 16383, 1), 0);
    assert_int_equal(rate_after(script, 19990, 10), 2000);
    assert_int_equal(rate_after(script, 19999, 0), 6500);
}

UNIT_TEST(peer_without_room_gets_no_request, script_set_up, script_tear_down)
{
    struct script *script = *state;
    const struct request_spec spec = {.purpose = FOR_LOOSE_IDS};
    for (size_t i = 0; i < REQUESTS_PEER_MAX - 1; i++)
        script_request(script, script->a, FOR_BATCH_SHARES);
    assert_int_equal(sync_request_count(script->a, FOR_PROOF_LINKS, FOR_BATCH_BODIES), 0);
    assert_int_equal(sync_request_count(script->a, FOR_LACKING_SHARES, FOR_LOOSE_SHARES), 0);
    script->a->late_queued = 1;
    assert_false(sync_request_send(script->sync, script->a, &spec, script->now));
    script->is_full = true;
    assert_false(sync_request_send(script->sync, script->b, &spec, script->now));
    script->is_full = false;
    assert_false(sync_request_send(script->sync, script->b, &spec, script->now));
    assert_false(sync_request_can(&script->sync->peers[SCRIPT_PEERS], script->now));
}

UNIT_TEST(answer_with_number_zero_matches_no_free_entry, script_set_up, script_tear_down)
{
    struct script *script = *state;
    struct sync_request request;
    assert_false(sync_request_answered(script->sync, script->a,
                                       &(struct peer_message){.type = PEER_LINKS}, script->now,
                                       &request));
    assert_int_equal(script->faults, 1);
}

UNIT_TEST(time_out_makes_a_peer_silent_only_if_it_has_answered_nothing_since, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    struct sync_request request = script_request(script, script->a, FOR_BATCH_BODIES);
    script_request(script, script->b, FOR_BATCH_BODIES);
    rate_after(script, 0, 1);
    script->now.mono = request.deadline;
    assert_true(sync_request_next_overdue(script->sync, script->a, script->now, &request));
    assert_true(sync_request_next_overdue(script->sync, script->b, script->now, &request));
    assert_false(sync_request_is_silent(script->a, script->now));
    assert_true(sync_request_is_silent(script->b, script->now));
}

static void lack(struct script *script, enum missing_kind kind, uint32_t count)
{
    script->lacking_kind = kind;
    script->lacking_count = count;
    script->lacking_source = 2;
    script->now.mono.ms += SYNC_LACK_RETRY_MS;
    sync_poke(script->sync, script->now);
    sync_lack_step(script->sync, script->now);
}

// The first batch lacks objects. Nothing waits for gossip.
static void lack_in_batch(struct script *script, enum missing_kind kind, uint32_t count)
{
    if (script->sync->fetching.proof == nullptr) {
        script_fetch(script);
        script_received(script, 1, 1, 2)->stage = BATCH_ADDED;
    }
    script->lacking_kind = kind;
    script->lacking_count = count;
    sync_lack_list_link(script->sync, (struct link_lack){.source = 2}, script->now);
    script->lacking_count = 0;
    script->sync->fetching.wants_check = false;
    sync_lack_step(script->sync, script->now);
}

// The peer that was asked last lets its request end. nullptr: by a time-out.
static void answer(struct script *script, const struct peer_message *message)
{
    const struct sync_request request = script_take_requests(script);
    sync_lack_answer(script->sync, sync_find_peer(script->sync, script->last_peer), &request,
                     message, script->now);
}

static uint32_t next_asked(struct script *script)
{
    answer(script, nullptr);
    lack_in_batch(script, MISSING_SHARE, 1);
    return script->last_peer;
}

UNIT_TEST(source_is_asked_first_then_outbound_peers_and_silent_ones_only_if_all_are, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script->lacking_source = 2;
    script->c->is_outbound = true;
    lack_in_batch(script, MISSING_SHARE, 1);
    assert_int_equal(script->last_peer, 2);
    assert_int_equal(next_asked(script), 3);
    assert_int_equal(next_asked(script), 1);
    script->b->silent_until = script->c->silent_until = script_in(script, 1);
    for (int i = 0; i < 50; i++) // more than gossip may request at once
        assert_int_equal(next_asked(script), 1);
    script->a->silent_until = script_in(script, 1);
    next_asked(script);
    assert_int_equal(script->sent, 54);
    assert_int_equal(sync_lack_worst(script->sync)->refusals, 0);
}

UNIT_TEST(single_supplier_is_asked_first_for_the_batch_but_not_for_gossip, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script->lacking_source = 2;
    lack_in_batch(script, MISSING_SHARE, 0);
    script->sync->supply = (struct supply){.peer = 3};
    lack_in_batch(script, MISSING_BODY, 1);
    assert_int_equal(script->last_peer, 2);
    script->sync->supply.is_single = true;
    lack_in_batch(script, MISSING_SHARE, 1);
    assert_int_equal(script->last_peer, 3);
    lack(script, MISSING_SHARE, 1);
    assert_int_equal(script->last_peer, 2);
}

UNIT_TEST(peer_has_one_open_request_for_each_kind_and_set, script_set_up, script_tear_down)
{
    struct script *script = *state;
    lack(script, MISSING_SHARE, 1);
    assert_int_equal(sync_lack_deadline(script->sync, script->now).ms, MONO_NEVER.ms);
    lack(script, MISSING_SHARE, 2);
    assert_int_equal(script->sent, 1);
    assert_int_equal(sync_lack_deadline(script->sync, script->now).ms,
                     script_in(script, FULL_RETRY_MS).ms);
    assert_int_equal(script->sync->lacks.lists[MISSING_SHARE].count, 2);
    lack(script, MISSING_BODY, 1);
    assert_int_equal(script->sent, 2);
    script->sync->lacks_refresh_at = MONO_NEVER;
    lack_in_batch(script, MISSING_SHARE, 0);
    script_request(script, script->b, FOR_LACKING_SHARES);
    lack_in_batch(script, MISSING_SHARE, 1);
    assert_int_equal(script->sent_to[2], 4);
}

UNIT_TEST(share_chain_is_queried_ten_times_a_second_at_most, script_set_up, script_tear_down)
{
    struct script *script = *state;
    lack(script, MISSING_SHARE, 0);
    script->queries = 0;
    sync_poke(script->sync, script->now);
    sync_lack_step(script->sync, script->now);
    assert_int_equal(script->queries, 0);
    assert_int_equal(sync_lack_deadline(script->sync, script->now).ms, script_in(script, 100).ms);
}

UNIT_TEST(object_is_requested_again_only_if_it_is_due_and_still_missing, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script->is_full = true;
    lack(script, MISSING_SHARE, 1);
    script->is_full = false;
    lack(script, MISSING_SHARE, 1);
    assert_int_equal(script->sent, 1);
    answer(script, nullptr);
    script->lacking_count = 2;
    script->now.mono.ms += 100;
    sync_lack_step(script->sync, script->now);
    assert_int_equal(script->sent, 2);
    assert_int_equal(script->last_ids_count, 1);
    script->lacking_count = 0;
    script->now.mono.ms += SYNC_LACK_RETRY_MS;
    sync_lack_step(script->sync, script->now);
    assert_int_equal(script->sent, 2);
}

UNIT_TEST(object_that_is_no_longer_missing_only_awaits_its_answer, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script->lacking_source = 2;
    lack_in_batch(script, MISSING_BODY, 1);
    assert_true(sync_lack_has(script->sync, MISSING_BODY, &script->ids[200]));
    lack_in_batch(script, MISSING_BODY, 0);
    assert_false(sync_lack_has(script->sync, MISSING_BODY, &script->ids[200]));
    assert_null(sync_lack_worst(script->sync));
    answer(script, nullptr);
    script->sync->fetching.wants_check = false;
    sync_lack_step(script->sync, script->now);
    assert_int_equal(script->sent, 1);
}

UNIT_TEST(request_for_the_batch_keeps_to_its_budget, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script->lacking_source = 2;
    lack_in_batch(script, MISSING_SHARE, 0);
    script->sync->fetching.side_bytes_left = 0;
    lack_in_batch(script, MISSING_SHARE, 3);
    assert_int_equal(script->sent, 0);
    script->sync->fetching.side_bytes_left = 2048;
    lack_in_batch(script, MISSING_SHARE, 3);
    assert_int_equal(script->last_ids_count, 2);
    const struct peer_message message = script_items(script, PEER_SHARES, 1, CHAIN_HEADER_SIZE);
    script->b->has_dropped_lacks = true; // excuses an unrequested share, but no malformed one
    answer(script, &message);
    assert_int_equal(script->last_fault, PEER_FAULT_BAD_ANSWER);
    assert_int_equal(script->sync->fetching.side_bytes_left, 2048 - (int64_t)message.items.size);
}

UNIT_TEST(share_that_another_peer_was_asked_for_is_a_fault, script_set_up, script_tear_down)
{
    struct script *script = *state;
    lack(script, MISSING_SHARE, 1);
    script->b->has_dropped_lacks = true;
    const struct peer_message message = script_shares(script, 200, 1);
    const struct sync_request request = script_take_requests(script);
    sync_lack_answer(script->sync, script->a, &request, &message, script->now);
    assert_int_equal(script->faults, 1);
    assert_int_equal(script->shares_added, 0);
    sync_lack_answer(script->sync, script->b, &request, &message, script->now);
    assert_int_equal(script->faults, 1);
    assert_int_equal(script->shares_added, 1);
    assert_false(script->b->has_dropped_lacks);
}

UNIT_TEST(invalid_share_for_a_batch_is_judged_by_the_height_of_the_batch, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_set_own(script, 50);
    script->lacking_source = 2;
    lack_in_batch(script, MISSING_SHARE, 1);
    script->chain.checked_links = 50;
    script->b->claim.oldest = 2;
    script->verdict = VERDICT_INVALID;
    const struct peer_message message = script_shares(script, 200, 1);
    answer(script, &message);
    assert_int_equal(script->shares_added, 1);
    assert_int_equal(script->faults, 0);
}

UNIT_TEST(answer_for_a_batch_goes_to_the_fetched_chain_unless_it_is_outdated, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    struct network_chain other = script->chain;
    script->plan.chain = &other;
    script->chain.add_share = nullptr;
    script->lacking_source = 2;
    for (unsigned i = 0; i < 3; i++) {
        lack_in_batch(script, MISSING_SHARE, 1);
        const struct peer_message message = script_shares(script, 200, 1);
        script->sync->batch_lacks.batch += i == 1;
        script->fetch = i == 2 ? CHAIN_FETCH_WAITS : CHAIN_FETCH_LACKS_LINKS;
        answer(script, &message);
        assert_int_equal(script->shares_added, 1);
        sync_fetch_clear(script->sync);
    }
}

UNIT_TEST(full_answer_is_no_denial_and_an_empty_one_adds_no_header, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script->lacking_source = 2;
    lack_in_batch(script, MISSING_BODY, 1);
    struct peer_message message = script_bodies(script, 200, 1, 4000);
    answer(script, &message);
    assert_int_equal(sync_lack_worst(script->sync)->refusals, 0);
    lack(script, MISSING_HEADER, 2);
    lack(script, MISSING_HEADER, 2);
    const struct lack *lacks = script->sync->lacks.lists[MISSING_HEADER].lacks;
    assert_int_equal(lacks[0].requested + lacks[1].requested, 2);
    message = script_items(script, PEER_HEADERS, 0, CHAIN_HEADER_SIZE);
    answer(script, &message);
    assert_int_equal(script->headers_added, 0);
}

static size_t no_loose(void *, struct hash256 *, size_t)
{
    return 0;
}

// The node is synced, and only peer `c` is on its chain.
static void become_idle(struct script *script)
{
    script->chain.loose = no_loose;
    script->sync->phase = SYNC_DONE;
    script_claim(script, script->c, 0);
    script->b->has_claim = script->b->claims_more = false;
}

static void answer_loose(struct script *script, const struct peer_message *message)
{
    const struct sync_request request = script_take_requests(script);
    sync_loose_answer(script->sync, &request, message, script->now);
    script->now.mono.ms += 1000;
}

static void list_loose(struct script *script)
{
    become_idle(script);
    sync_loose_step(script->sync, script->now);
    answer_loose(script, &(struct peer_message){
                             .ids = {script->ids[200].bytes, 400 * sizeof script->ids[0]}});
}

UNIT_TEST(loose_shares_are_requested_from_a_free_peer_on_the_own_chain_and_not_during_a_fetch,
          script_set_up, script_tear_down)
{
    struct script *script = *state;
    become_idle(script);
    script_fetch(script);
    sync_loose_step(script->sync, script->now);
    assert_int_equal(sync_loose_deadline(script->sync, script->now).ms, MONO_NEVER.ms);
    sync_fetch_clear(script->sync);
    assert_int_equal(sync_loose_deadline(script->sync, script->now).ms, script->now.mono.ms);
    script->c->full_until = script_in(script, 1);
    assert_int_equal(sync_loose_deadline(script->sync, script->now).ms,
                     script_in(script, FULL_RETRY_MS).ms);
    sync_loose_step(script->sync, script->now);
    assert_int_equal(script->sent, 0);
    script_claim(script, script->b, 0);
    script->b->full_until = script_in(script, 2);
    script->now.mono.ms++;
    sync_loose_step(script->sync, script->now);
    assert_int_equal(script->last_peer, 3);
    assert_int_equal(sync_loose_deadline(script->sync, script->now).ms, MONO_NEVER.ms);
}

UNIT_TEST(implausible_ids_are_not_requested, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script->is_implausible = true;
    list_loose(script);
    assert_int_equal(script->sync->loose.count, 0);
}

UNIT_TEST(time_out_or_a_share_without_a_header_ends_the_turn, script_set_up, script_tear_down)
{
    struct script *script = *state;
    const struct peer_message bodies = {.type = PEER_BODIES};
    list_loose(script);
    sync_loose_step(script->sync, script->now);
    answer_loose(script, nullptr);
    assert_int_equal(script->sync->loose.peer, 0);
    assert_int_equal(script->faults, 0);
    script->c->was_asked_for_loose = false;
    list_loose(script);
    sync_loose_step(script->sync, script->now);
    answer_loose(script, &bodies);
    sync_loose_step(script->sync, script->now);
    const struct peer_message message = script_share_and_stub(script, 200);
    answer_loose(script, &message);
    assert_int_equal(script->sync->loose.peer, 0);
    assert_int_equal(script->faults, 1);
}

UNIT_TEST(peer_is_asked_again_only_when_it_leaves_a_lighter_chain, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_set_own(script, 5);
    static const uint32_t heights[] = {SCRIPT_HEIGHT, 5, 4, 4, 5};
    script->a->was_asked_for_loose = true;
    for (size_t i = 0; i < 5; i++) {
        assert_true(script->a->was_asked_for_loose);
        script_claim(script, script->a, heights[i]);
        script->a->claim.id.bytes[0] ^= heights[i] == 4;
        sync_loose_claim(script->sync, script->a);
    }
    assert_false(script->a->was_asked_for_loose);
}

UNIT_TEST(peer_whose_queue_is_full_keeps_its_budget_of_requests, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script->b->full_until = MONO_NEVER;
    const struct token_bucket before = script->b->lack_requests;
    lack(script, MISSING_SHARE, 1);
    assert_int_equal(script->sent, 0);
    assert_memory_equal(&script->b->lack_requests, &before, sizeof before);
}
