// A batch: what it accepts, how it is added to the share-chain, and who is blamed if that fails.
#include <errno.h>
#include "tests/support/unit.h"
#include "tests/unit/dht/sync/script.h"

#define PENDING_MS 30000

static bool add_bodies(struct batch *batch, struct peer_message message, size_t expected)
{
    size_t added;
    bool is_good = sync_batch_add_bodies(batch, &message, 1, &added);
    assert_int_equal(added, expected);
    return is_good;
}

static bool add_shares(struct batch *batch, struct peer_message message, size_t expected)
{
    size_t added;
    bool is_good = sync_batch_add_shares(batch, &message, 1, &added);
    assert_int_equal(added, expected);
    return is_good;
}

UNIT_TEST(bodies_must_be_requested_and_well_formed_and_count_once, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 3);
    assert_false(add_bodies(batch, script_bodies(script, 4, 1, 0), 0));
    struct peer_message message = script_bodies(script, 1, 2, 0);
    message.ids.size /= 2;
    assert_false(add_bodies(batch, message, 1));
    assert_true(add_bodies(batch, script_bodies(script, 1, 2, 0), 1));
    // The size of 2^59 ids overflows to 0.
    static const uint8_t overflowing[] = {9, 0, 0, 0, 0xff, 0, 0, 0, 0, 0, 0, 0, 8};
    message = script_bodies(script, 3, 1, 0);
    message.items = (struct bytes_view){overflowing, sizeof overflowing};
    assert_false(add_bodies(batch, message, 0));
}

UNIT_TEST(shares_must_have_a_header_and_count_once, script_set_up, script_tear_down)
{
    struct script *script = *state;
    size_t link;
    script_set_own(script, 0);
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 1);
    assert_true(add_bodies(batch, script_bodies(script, 1, 1, 2), 1));
    sync_batch_list_shares(batch, &script->sync->fetching);
    assert_false(add_shares(batch, script_items(script, PEER_SHARES, 1, CHAIN_HEADER_SIZE), 0));
    assert_true(add_shares(batch, script_shares(script, 200, 1), 1));
    assert_false(add_shares(batch, script_share_and_stub(script, 200), 0));
    assert_true(sync_batch_find_missing(batch, &link));
    assert_true(add_shares(batch, script_shares(script, 200, 2), 1));
    assert_false(sync_batch_find_missing(batch, &link));
    batch->bytes.size_max = batch->bytes.capacity = batch->bytes.size;
    assert_true(add_shares(batch, script_shares(script, 1, 1), 0));
    assert_int_equal(batch->missing_count, 1);
}

UNIT_TEST(old_links_need_no_grains_and_a_batch_takes_the_links_that_fit, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    size_t link;
    script->plan.bodies_only_to = 2;
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 3);
    assert_true(add_bodies(batch, script_bodies(script, 1, 3, BATCH_SHARES_MAX / 2 - 1), 3));
    sync_batch_list_shares(batch, &script->sync->fetching);
    assert_int_equal(batch->links_now, 2);
    assert_int_equal(batch->missing_count, 2);
    assert_false(sync_batch_find_missing(batch, &link));
}

static size_t side_bodies(struct script *script, uint32_t anchor)
{
    struct batch *batch = script_received(script, 10, 2, 1);
    script->side_anchor = anchor;
    sync_batch_list_side_bodies(batch, &script->sync->fetching);
    return batch->side_bodies_count;
}

UNIT_TEST(side_body_is_listed_once_if_it_is_missing_and_the_budget_allows, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_set_own(script, 5);
    script_fetch(script);
    assert_int_equal(side_bodies(script, 0), 0);
    assert_int_equal(side_bodies(script, 5), 0);
    assert_int_equal(side_bodies(script, 300), 1);
    script->sync->fetching.side_bytes_left = -10000;
    assert_int_equal(side_bodies(script, 300), 0);
}

UNIT_TEST(suspect_is_false_only_if_the_valid_link_shows_another_body, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    const struct suspect suspect = {.link = script->ids[1]};
    script->has_body = FOUND_YES;
    assert_false(sync_suspect_is_false(&suspect, &script->chain));
    script_set_own(script, 1);
    assert_true(sync_suspect_is_false(&suspect, &script->chain));
    script->has_body = FOUND_LATER;
    assert_false(sync_suspect_is_false(&suspect, &script->chain));
}

UNIT_TEST(false_body_of_a_peer_that_has_left_blames_no_other, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    sync_batch_suspect(script_received(script, 1, 1, 99), 0);
    script->has_body = FOUND_YES;
    script_set_own(script, 1);
    sync_add_step(script->sync, script->now);
    assert_int_equal(script->sync->fetching.fetched_height, 1);
    assert_int_equal(script->faults, 0);
    assert_false(sync_peer_has_checked(script->sync, 99, 1));
}

UNIT_TEST(only_a_share_that_is_invalid_without_its_body_is_a_fault, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_received(script, 1, 1, 1);
    script->verdict_with_body = VERDICT_INVALID;
    sync_add_step(script->sync, script->now);
    assert_int_equal(script->shares_added, 2);
    assert_int_equal(batch->stage, BATCH_ADDED);
    script_fetch(script);
    batch = script_received(script, 1, 1, 1);
    script->verdict_with_body = VERDICT_IGNORED;
    sync_add_step(script->sync, script->now);
    assert_int_equal(script->shares_added, 3);
    assert_int_equal(batch->failures, 1);
    assert_int_equal(script->faults, 0);
}

UNIT_TEST(large_batch_is_added_in_steps_and_its_side_bodies_once, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 1);
    assert_true(add_bodies(batch, script_bodies(script, 1, 1, 300), 1));
    sync_batch_list_shares(batch, &script->sync->fetching);
    assert_true(add_shares(batch, script_shares(script, 1, 1), 1));
    assert_true(add_shares(batch, script_shares(script, 200, 150), 150));
    assert_true(add_shares(batch, script_shares(script, 350, 100), 100));
    assert_true(add_shares(batch, script_shares(script, 450, 50), 50));
    script->side_anchor = 600;
    sync_batch_list_side_bodies(batch, &script->sync->fetching);
    assert_true(add_bodies(batch, script_bodies(script, 600, 1, 0), 1));
    batch->stage = BATCH_RECEIVED;
    script->queries = 0;
    sync_add_step(script->sync, script->now);
    assert_int_equal(script->shares_added, 256);
    sync_poke(script->sync, script->now);
    script->now.mono.ms += 1000;
    sync_lack_step(script->sync, script->now);
    assert_int_equal(script->queries, 0);
    sync_add_step(script->sync, script->now);
    sync_add_step(script->sync, script->now);
    assert_int_equal(script->shares_added, 301);
    assert_int_equal(script->bodies_added, 1);
}

UNIT_TEST(four_batches_are_hashed_ahead_and_the_wait_is_not_charged_to_the_supplier, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    for (uint32_t height = 1; height <= 5; height++)
        script_received(script, height, 1, 1);
    script->is_busy = true;
    sync_add_step(script->sync, script->now);
    assert_int_equal(script->hashed, 4);
    assert_int_equal(script->sync->supply.since.ms, READY_POLL_MS);
    script->is_busy = false;
    script->fetch = CHAIN_FETCH_WAITS;
    sync_add_step(script->sync, script->now);
    assert_int_equal(script->shares_added, 0);
    script->fetch = CHAIN_FETCH_LACKS_LINKS;
    sync_add_step(script->sync, script->now);
    assert_int_equal(script->sync->supply.since.ms, READY_POLL_MS);
}

UNIT_TEST(each_link_that_becomes_valid_restarts_the_time_of_the_batch, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_received(script, 1, 2, 1);
    sync_add_step(script->sync, script->now);
    script->now.mono.ms += PENDING_MS;
    script_set_own(script, 1);
    sync_add_step(script->sync, script->now);
    assert_int_equal(batch->failures, 0);
    script->now.mono.ms += PENDING_MS;
    sync_add_step(script->sync, script->now);
    assert_int_equal(batch->failures, 1);
    assert_int_equal(batch->links_count, 1);
    assert_int_equal(batch->heights[0], 2);
}

// The first link lacks two shares. This many peers have denied the second one.
static struct batch *lack_shares(struct script *script, unsigned refusals, int64_t ms)
{
    script_fetch(script);
    struct batch *batch = script_received(script, 1, 1, 1);
    script->lacking_kind = MISSING_SHARE;
    script->lacking_count = 2;
    script->lacking_source = 1;
    sync_add_step(script->sync, script->now);
    script->sync->batch_lacks.lists[MISSING_SHARE].lacks[1].refusals = refusals;
    script->now.mono.ms += ms;
    sync_add_step(script->sync, script->now);
    return batch;
}

UNIT_TEST(source_of_a_missing_share_fails_only_if_a_peer_has_denied_the_share, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    struct batch *batch = lack_shares(script, 0, PENDING_MS);
    assert_int_equal(batch->failures, 1);
    assert_true(peer_set_is_empty(&batch->failed));
    assert_true(sync_choice_is_avoided(script->a, script->now));
    assert_true(peer_set_has(&lack_shares(script, 1, PENDING_MS)->failed, 0));
    assert_int_equal(lack_shares(script, SCRIPT_PEERS - 1, 0)->failures, 0);
    assert_int_equal(lack_shares(script, SCRIPT_PEERS, 0)->failures, 1);
    script->sync->peers_count = 9;
    assert_int_equal(lack_shares(script, 7, 0)->failures, 0);
    assert_int_equal(lack_shares(script, 8, 0)->failures, 1);
    assert_int_equal(script->faults, 0);
}

UNIT_TEST(later_batches_start_again_only_if_the_failed_peer_sent_their_shares, script_set_up,
          script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *first = script_received(script, 1, 1, 1);
    struct batch *second = script_received(script, 2, 1, 2);
    struct batch *third = script_received(script, 3, 1, 1);
    sync_fetch_batch_failed(script->sync, first, 1, script->now);
    assert_int_equal(second->stage, BATCH_RECEIVED);
    assert_int_equal(third->stage, BATCH_WANTS_BODIES);
    assert_int_equal(script->forgotten, 1);
}

UNIT_TEST(body_that_ends_inside_its_count_is_refused, script_set_up, script_tear_down)
{
    struct script *script = *state;
    static const uint8_t cut[] = {2, 0, 0, 0, 0xfd, 0};
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 1);
    struct peer_message message = script_bodies(script, 1, 1, 0);
    message.items = (struct bytes_view){cut, sizeof cut};
    assert_false(add_bodies(batch, message, 0));
}

UNIT_TEST(shares_are_refused_before_the_batch_has_listed_any, script_set_up, script_tear_down)
{
    struct script *script = *state;
    script_fetch(script);
    struct batch *batch = script_batch(script, 1, 1);
    assert_false(add_shares(batch, script_shares(script, 1, 1), 0));
}

UNIT_TEST(freeing_no_batch_is_allowed)
{
    errno = EIO; // as in the clean-up after a failure
    sync_batch_free(nullptr);
    assert_int_equal(errno, EIO);
}
