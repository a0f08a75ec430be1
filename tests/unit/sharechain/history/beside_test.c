// A chain that is fetched beside the own one, from the base of its proof: a node that accepts old
// links on trust must agree with a node that has the whole chain.
#include <string.h>
#include "sharechain/state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

EACH_VERSION_TEST(new_node_starts_late_and_goes_on_like_any_other)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    pair_grow_far(&pair, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    uint32_t root = sharechain_root_height(pair.b.chain);
    assert_true(root > sharechain_root_height(pair.a.chain));
    assert_int_equal(pair.b.told_links + pair.b.told_shares, 0);
    assert_int_equal(stats_of(&pair.b).replacements, 0); // it left no link
    port_assert_clean(&pair.b, pair.clock_s);
    pair_grow(&pair, &pair.a, 30);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(sharechain_root_height(pair.b.chain), root);
    port_node_restart(&pair.b);
    port_assert_equal(&pair.a, &pair.b);
    while (sharechain_root_height(pair.b.chain) <= root + 200) {
        assert_true(port_node_height(&pair.b) < root + 1600);
        pair_grow(&pair, &pair.a, 44);
        pair_learn(&pair, &pair.a, &pair.b);
    }
    port_node_restart(&pair.b);
    port_assert_equal(&pair.a, &pair.b);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_close(&pair);
}

// In versions 1 and 2 its old links are in three segments then, and are served as one chain.
TWO_VERSIONS_TEST(node_that_was_away_for_long_begins_anew, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 2);
    pair_grow(&pair, &pair.a, 100);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(sharechain_root_height(pair.b.chain), 0);
    for (size_t i = 0; i < 2; i++) {
        uint32_t height = port_node_height(&pair.b);
        pair_grow_far(&pair, &pair.a);
        port_node_give_daemon(&pair.b, &pair.a);
        pair_learn(&pair, &pair.a, &pair.b);
        assert_true(sharechain_root_height(pair.b.chain) > height);
        port_assert_clean(&pair.b, pair.clock_s);
    }
    port_node_restart(&pair.b);
    port_assert_equal(&pair.a, &pair.b);
    pair_assert_serves(&pair, &pair.b);
    pair_close(&pair);
}

// Moves the old links into as many segments as that many absences would leave.
static void fill_segments(struct sharechain *chain)
{
    uint32_t serial = chain->old_segments[0].serial;
    uint8_t bytes[SKELETON_SIZE_MAX];
    struct buffer skeleton = buffer_init_fixed(bytes, sizeof(bytes));
    for (uint32_t i = 1; i < OLD_SEGMENTS_MAX; i++) {
        chain->old_segments[i] = (struct old_segment){.above = 3 * i, .serial = 1000 + i};
        uint32_t end = i + 1 < OLD_SEGMENTS_MAX ? 3 * i + 3 : chain->best->height;
        for (uint32_t height = 3 * i + 1; height <= end; height++) {
            buffer_reset(&skeleton);
            assert_true(sharechain_proof_get(chain, serial, height, &skeleton) == FOUND_YES);
            struct bytes_view view = {bytes, skeleton.size};
            sharechain_proof_put(chain, 1000 + i, height, &view);
        }
    }
    chain->old_segments_count = OLD_SEGMENTS_MAX;
    chain->home->serial_last = 2000;
}

// Versions 1 and 2: with no room for another segment, the node fetches all skeletons again.
VERSION_TEST(node_that_was_away_very_often_begins_anew_all_the_same, 1)
{
    struct pair pair;
    pair_open(&pair, state, 10);
    pair_grow_far(&pair, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    fill_segments(pair.b.chain);
    pair_grow_far(&pair, &pair.a);
    port_node_give_daemon(&pair.b, &pair.a);
    assert_false(port_sync_run(&pair.sync));
    assert_int_equal(pair.sync.faults, 0);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(pair.b.chain->old_segments_count, 1);
    port_assert_clean(&pair.b, pair.clock_s);
    port_node_restart(&pair.b);
    pair_assert_serves(&pair, &pair.b);
    pair_close(&pair);
}

// Versions 1 and 2: the other chain needs the skeletons of the own links.
VERSION_TEST(replacement_waits_for_skeletons_that_cannot_be_read, 1)
{
    struct pair pair;
    struct hanging_store hanging;
    pair_open(&pair, state, 14);
    pair_grow(&pair, &pair.a, 100);
    pair_learn(&pair, &pair.a, &pair.b);
    struct hash256 own = tip_of(&pair.b);
    pair_grow_far(&pair, &pair.a);
    hanging_store_hang_from(&hanging, pair.b.store, 0); // the records of the own chain
    port_sync_begin(&pair.sync);
    for (size_t i = 0; i < 1000; i++)
        assert_true(port_sync_step(&pair.sync));
    assert_int_equal(sharechain_tip_height(sharechain_other(pair.b.chain)),
                     port_node_height(&pair.a));
    assert_tip(&pair.b, &own);
    hanging_store_respond(&hanging, pair.b.store);
    while (port_sync_step(&pair.sync)) {
    }
    port_sync_end(&pair.sync);
    port_assert_equal(&pair.a, &pair.b);
    pair_assert_serves(&pair, &pair.b);
    pair_close(&pair);
}

// If a window is shorter than the horizon, a late grain is paid by a window that ended long before.
static void check_late_grain(uint8_t version, const struct port_growth *before)
{
    struct pair pair;
    struct pool pool;
    struct pool_error error;
    port_pool_version(&pool, version);
    pool.window_multiple = 400000;
    assert_true(pool_finish(&pool, &error));
    pair_open_with(&pair, &pool, 12 + before->grains);
    pair_grow_far(&pair, &pair.a);
    port_node_grow(&pair.a, before, &pair.clock_s);
    struct made_share late = pair_make(&pair, &pair.a, MAKER_GRAIN);
    pair_grow(&pair, &pair.a, pair.pool.horizon - 2u);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_true(sharechain_root_height(pair.b.chain) > 0);
    assert_int_equal(maker_add(pair.a.chain, &late, 5), VERDICT_VALID);
    assert_int_equal(maker_add(pair.b.chain, &late, 5), VERDICT_VALID);
    pair_grow(&pair, &pair.a, 3);
    pair_learn(&pair, &pair.a, &pair.b);
    made_share_clear(&late);
    pair_close(&pair);
}

TWO_VERSIONS_TEST(late_grain_is_judged_after_a_late_start, 1, 3)
{
    struct port_growth growth = {
        .links = 100, .grains = 4, .seconds = 30, .block_links = 11, .scripts = 9};
    check_late_grain(*(const uint8_t *)*state, &growth);
    // Links without other grains: a window needs several times as many links as their work
    // suggests.
    growth.grains = 0;
    check_late_grain(*(const uint8_t *)*state, &growth);
}

TWO_VERSIONS_TEST(interrupted_fetch_goes_on_with_the_next_peer, 2, 3)
{
    struct pair pair;
    pair_open(&pair, state, 3);
    pair_grow_far(&pair, &pair.a);
    pair.sync.links_max = 70;
    assert_true(port_sync_run(&pair.sync));
    const struct sharechain *other = sharechain_other(pair.b.chain);
    uint32_t root = sharechain_root_height(other);
    for (uint32_t fetched = 140; fetched <= 280; fetched += 70) {
        pair_grow(&pair, &pair.a, 11);
        pair.sync.source++;
        assert_true(port_sync_run(&pair.sync));
        assert_int_equal(pair.b.chain->home->generation_last, 1);
        assert_int_equal(sharechain_tip_height(other), root + fetched);
        assert_int_equal(port_node_height(&pair.b), 0);
    }
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(sharechain_root_height(pair.b.chain), root);
    port_assert_clean(&pair.b, pair.clock_s);
    port_node_restart(&pair.b);
    pair_assert_serves(&pair, &pair.b);
    pair_close(&pair);
}

TWO_VERSIONS_TEST(restart_keeps_an_unfinished_chain_and_the_fetch_goes_on, 1, 3)
{
    struct pair pair;
    uint8_t bytes[SKELETON_SIZE_MAX];
    struct buffer skeleton;
    pair_open(&pair, state, 18);
    pair_grow(&pair, &pair.a, 100);
    pair_learn(&pair, &pair.a, &pair.b);
    struct hash256 own = tip_of(&pair.b);
    pair_grow_far(&pair, &pair.a);
    port_node_give_daemon(&pair.b, &pair.a);
    pair.sync.links_max = 90;
    for (uint32_t fetched = 90; fetched <= 270; fetched += 90) {
        assert_true(port_sync_run(&pair.sync));
        port_node_restart(&pair.b);
        port_node_tidy(&pair.b, pair.clock_s);
        const struct sharechain *other = sharechain_other(pair.b.chain);
        assert_non_null(other);
        assert_int_equal(sharechain_tip_height(other), sharechain_root_height(other) + fetched);
        skeleton = buffer_init_fixed(bytes, sizeof(bytes));
        assert_true(old_skeleton(other, sharechain_tip_height(other) + 1, &skeleton) == FOUND_YES);
        assert_tip(&pair.b, &own);
        pair_grow(&pair, &pair.a, 5);
    }
    port_node_give_daemon(&pair.b, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(pair.b.chain->home->generation_last, 1);
    assert_int_equal(pair.b.damage_reports, 0);
    port_node_restart(&pair.b);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_assert_serves(&pair, &pair.b);
    pair_close(&pair);
}

TWO_VERSIONS_TEST(unfinished_chain_is_removed_after_a_day_in_spite_of_restarts, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 15);
    pair_grow_far(&pair, &pair.a);
    pair.sync.links_max = 200;
    assert_true(port_sync_run(&pair.sync));
    for (int64_t hours = 0; hours < 24; hours += 8) {
        port_node_tidy(&pair.b, pair.clock_s + hours * 3600);
        port_node_tidy(&pair.b, pair.clock_s + (hours + 7) * 3600);
        port_node_restart(&pair.b);
    }
    // A node that was off for longer still has an hour to find a peer.
    pair.clock_s += PAIR_KEPT_S;
    port_node_tidy(&pair.b, pair.clock_s);
    port_node_tidy(&pair.b, pair.clock_s + 3500);
    assert_true(port_node_entries(&pair.b, STORE_SHARES) > 200);
    pair.clock_s += 3700;
    port_assert_clean(&pair.b, pair.clock_s);
    assert_int_equal(port_node_entries(&pair.b, STORE_SHARES), 0);
    port_node_restart(&pair.b);
    assert_null(sharechain_other(pair.b.chain));
    pair_learn(&pair, &pair.a, &pair.b);
    pair_close(&pair);
}

// Changes a share to pay another miner.
static void steal(const struct pool *pool, uint8_t *bytes, size_t size)
{
    struct share share;
    assert_true(share_decode(pool, bytes, size, &share));
    share.info.payout_script.bytes[21] ^= 0x55;
    struct buffer out = buffer_init_fixed(bytes, size);
    share_encode(&share, &out);
    assert_false(out.failed);
}

struct liar {
    struct pair *pair;
    uint32_t from, to; // link heights
    size_t lies;
    size_t sent[4][2]; // shares up to those heights, for each of the first other chains, by peer
};

// Alters grains only: a link would differ from its skeleton.
static void lie(void *context, uint8_t *bytes, size_t size)
{
    struct liar *liar = context;
    struct share share;
    assert_true(share_decode(&liar->pair->pool, bytes, size, &share));
    struct hash256 id = header_id(share.header);
    if (share.info.link_height < liar->from || share.info.link_height > liar->to ||
        sharechain_link_verdict(liar->pair->a.chain, &id, nullptr) == VERDICT_VALID)
        return;
    steal(&liar->pair->pool, bytes, size);
    liar->lies++;
}

// The peer lies about the first links with credits, whose coinbases a new node cannot check.
static void lie_about_trusted_links(struct pair *pair, struct liar *liar)
{
    struct port_node scout;
    port_node_open(&scout, &pair->pool, 78);
    pair_learn(pair, &pair->a, &scout);
    uint32_t height = sharechain_whole_from(scout.chain);
    port_node_close(&scout);
    *liar = (struct liar){.pair = pair, .from = height + 20, .to = height + 25};
    pair->sync.meddle = lie;
    pair->sync.context = liar;
}

TWO_VERSIONS_TEST(stolen_grains_are_found_out_and_fetched_again, 2, 3)
{
    struct pair pair;
    struct liar liar;
    pair_open(&pair, state, 4);
    pair_grow_far(&pair, &pair.a);
    lie_about_trusted_links(&pair, &liar);
    assert_true(port_sync_run(&pair.sync));
    assert_true(liar.lies > 10);
    assert_int_equal(pair.sync.faults, 0);
    assert_int_equal(port_node_height(&pair.b), 0);
    port_assert_clean(&pair.b, pair.clock_s);
    pair.clock_s += 60;
    pair_learn(&pair, &pair.a, &pair.b);
    port_node_restart(&pair.b);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

// The data of the first peer contradicts the correct shares of later ones. A pruned peer is never
// penalised for old shares, so in version 1 the peers have all links. In version 3 a node would
// then fetch them all, and take nothing on trust.
TWO_VERSIONS_TEST(honest_peer_is_not_penalised_for_the_lies_of_another, 1, 3)
{
    struct pair pair;
    struct liar liar;
    pair_open(&pair, state, 4);
    if (pair.pool.version >= 3)
        pair_grow_far(&pair, &pair.a);
    else
        pair_grow(&pair, &pair.a, 700);
    assert_int_equal(sharechain_root_height(pair.a.chain) > 0, pair.pool.version >= 3);
    lie_about_trusted_links(&pair, &liar);
    pair.sync.links_max = history_margin(&pair.pool) + 30;
    assert_true(port_sync_run(&pair.sync));
    assert_true(sharechain_tip_height(sharechain_other(pair.b.chain)) > liar.to);
    // The second honest peer sends bytes that the node has refused already.
    struct port_sync honest = {
        .from = &pair.a, .second = &pair.a, .to = &pair.b, .clock_s = pair.clock_s};
    assert_true(port_sync_run(&honest));
    assert_int_equal(honest.faults, 0);
    port_assert_equal(&pair.a, &pair.b);
    assert_int_equal(pair.b.chain->home->generation_last, 2);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_close(&pair);
}

VERSION_TEST(restart_does_not_confirm_what_was_accepted_on_trust, 3)
{
    struct pair pair;
    struct liar liar;
    pair_open(&pair, state, 4);
    pair_grow_far(&pair, &pair.a);
    lie_about_trusted_links(&pair, &liar);
    pair.sync.links_max = history_margin(&pair.pool) + 30;
    assert_true(port_sync_run(&pair.sync));
    port_node_restart(&pair.b);
    assert_true(sharechain_tip_height(sharechain_other(pair.b.chain)) > liar.to);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(pair.b.chain->home->generation_last, 2);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_close(&pair);
}

// Alters the first link that needs its grains, which no coinbase could reveal in time.
static void alter_body_root(void *context, uint8_t *bytes, size_t size)
{
    struct liar *liar = context;
    struct share share;
    assert_true(share_decode(&liar->pair->pool, bytes, size, &share));
    struct hash256 id = header_id(share.header);
    if (liar->lies > 0 || share.info.link_height != liar->from ||
        sharechain_link_verdict(liar->pair->a.chain, &id, nullptr) != VERDICT_VALID)
        return;
    share.info.body_root.bytes[0] ^= 1;
    struct buffer out = buffer_init_fixed(bytes, size);
    share_encode(&share, &out);
    liar->lies++;
}

// The first peer always lies. In the first attempt both do, because either may be asked.
static void lie_as_one_of_two(void *context, uint8_t *bytes, size_t size)
{
    struct liar *liar = context;
    const struct pair *pair = liar->pair;
    uint32_t attempt = pair->b.chain->home->generation_last;
    struct share share;
    assert_in_range(attempt, 1, 3);
    assert_true(share_decode(&pair->pool, bytes, size, &share));
    liar->sent[attempt][pair->sync.answering] += share.info.link_height <= liar->to;
    if (attempt == 1 || pair->sync.answering == 0)
        lie(liar, bytes, size);
}

TWO_VERSIONS_TEST(after_a_contradiction_one_peer_after_the_other_is_trusted, 1, 3)
{
    struct pair pair;
    struct liar liar;
    pair_open(&pair, state, 16);
    pair_grow_far(&pair, &pair.a);
    lie_about_trusted_links(&pair, &liar);
    pair.sync.meddle = lie_as_one_of_two;
    pair.sync.second = &pair.a;
    assert_true(port_sync_run(&pair.sync));
    assert_int_equal(pair.sync.faults, 0);
    port_assert_equal(&pair.a, &pair.b);
    assert_true(liar.sent[1][0] > 0 && liar.sent[1][1] > 0);
    assert_true(liar.sent[2][0] > 0 && liar.sent[2][1] == 0);
    assert_true(liar.sent[3][0] == 0 && liar.sent[3][1] > 0);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_close(&pair);
}

VERSION_TEST(altered_link_differs_from_its_skeleton_and_comes_from_another_peer, 3)
{
    struct pair pair;
    struct liar liar;
    pair_open(&pair, state, 16);
    pair_grow_far(&pair, &pair.a);
    lie_about_trusted_links(&pair, &liar);
    pair.sync.meddle = alter_body_root;
    pair.sync.second = &pair.a;
    assert_true(port_sync_run(&pair.sync));
    assert_int_equal(liar.lies, 1);
    assert_int_equal(pair.sync.faults, 0);
    assert_int_equal(pair.b.chain->home->generation_last, 1);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

TWO_VERSIONS_TEST(shares_after_the_trusted_ones_are_all_checked, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 5);
    pair_grow_far(&pair, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    uint32_t height = port_node_height(&pair.b);
    pair_grow(&pair, &pair.a, 3);
    struct liar liar = {.pair = &pair, .from = height + 1, .to = height + 1};
    pair.sync.meddle = lie;
    pair.sync.context = &liar;
    assert_true(port_sync_run(&pair.sync));
    // The link credits grains that were refused.
    assert_int_equal(port_node_height(&pair.b), height);
    assert_true(pair.sync.faults > 0);
    pair_learn(&pair, &pair.a, &pair.b);
    pair_close(&pair);
}

// Any peer can make them without work, from the shares of others.
TWO_VERSIONS_TEST(forged_coinbases_do_not_put_a_new_chain_in_doubt, 2, 3)
{
    struct pair pair;
    pair_open(&pair, state, 17);
    pair_grow_far(&pair, &pair.a);
    pair_learn(&pair, &pair.a, &pair.b);
    port_node_tidy(&pair.b, pair.clock_s);
    uint64_t sequence = sharechain_sequence(pair.b.chain);
    for (size_t i = 0; i < 50; i++) {
        struct made_share made = pair_make(&pair, &pair.a, i % 2 == 0 ? MAKER_LINK : MAKER_GRAIN);
        steal(&pair.pool, made.bytes, made.size);
        assert_int_equal(pair_relay(&pair, &pair.b, &made), VERDICT_INVALID);
        made_share_clear(&made);
        port_node_tidy(&pair.b, pair.clock_s);
    }
    assert_int_equal(sharechain_sequence(pair.b.chain), sequence);
    port_assert_equal(&pair.a, &pair.b);
    assert_false(port_sync_run(&pair.sync));
    pair_close(&pair);
}

// A share whose coinbase cannot be checked is accepted only as part of the proven chain.
TWO_VERSIONS_TEST(trust_ends_when_the_proven_chain_is_here, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 8);
    pair_grow_far(&pair, &pair.a);
    struct made_share made = pair_make(&pair, &pair.a, MAKER_GRAIN); // no link includes it
    steal(&pair.pool, made.bytes, made.size);
    struct hash256 anchor = tip_of(&pair.a);
    pair_grow(&pair, &pair.a, 300);
    pair_learn(&pair, &pair.a, &pair.b);
    struct link_view link;
    struct window_view window;
    assert_true(sharechain_link(pair.b.chain, &anchor, &link));
    assert_false(sharechain_window(pair.b.chain, &anchor, &window));
    assert_int_equal(maker_add(pair.b.chain, &made, 9), VERDICT_UNKNOWN);
    port_node_restart(&pair.b);
    assert_int_equal(maker_add(pair.b.chain, &made, 9), VERDICT_UNKNOWN);
    made_share_clear(&made);
    pair_close(&pair);
}

// An altered copy arrives before each correct one.
static void spoil(void *context, uint8_t *bytes, size_t size)
{
    struct liar *liar = context;
    struct sharechain *other = sharechain_other(liar->pair->b.chain);
    struct made_share altered = {.size = size};
    struct share share;
    assert_true(share_decode(&liar->pair->pool, bytes, size, &share));
    share.coinbase_value = 0;
    struct buffer out = buffer_init_fixed(altered.bytes, sizeof(altered.bytes));
    share_encode(&share, &out);
    assert_non_null(other);
    altered.id = header_id(share.header);
    const enum verdict before = sharechain_link_verdict(other, &altered.id, nullptr);
    assert_int_not_equal(maker_add(other, &altered, 9), VERDICT_VALID);
    assert_int_equal(sharechain_link_verdict(other, &altered.id, nullptr), before);
    liar->lies++;
}

TWO_VERSIONS_TEST(altered_copies_spoil_no_id_while_much_is_taken_on_trust, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 9);
    pair_grow_far(&pair, &pair.a);
    struct liar liar = {.pair = &pair};
    pair.sync.meddle = spoil;
    pair.sync.context = &liar;
    assert_true(port_sync_run(&pair.sync));
    assert_true(liar.lies > 100);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

static void prove_most(struct pair *pair)
{
    port_sync_begin(&pair->sync);
    while (port_node_entries(&pair->b, STORE_OLD_LINKS) < 2 * 2000) // of 2 * 2512
        assert_true(port_sync_step(&pair->sync));
}

// A proof of version 1 begins at link 1, so a short chain makes it too long for the memory.
VERSION_TEST(proof_that_is_not_followed_leaves_nothing, 1)
{
    struct pair pair;
    pair_open(&pair, state, 6);
    struct port_growth easy = {.links = 2500, .seconds = 30, .block_links = 100, .scripts = 3};
    port_node_grow(&pair.a, &easy, &pair.clock_s);
    pair.sync.clock_s = pair.clock_s;
    prove_most(&pair);
    assert_false(port_sync_end(&pair.sync));
    port_assert_clean(&pair.b, pair.clock_s);
    // The same, with a stop before it is tidy.
    prove_most(&pair);
    assert_false(port_sync_end(&pair.sync));
    port_node_restart(&pair.b);
    assert_true(port_node_entries(&pair.b, STORE_OLD_LINKS) > 0);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_close(&pair);
}

// Only versions 1 and 2 estimate their start by work.
UNIT_TEST(links_of_little_credit_are_fetched_from_further_back)
{
    struct pair pair;
    struct pool pool;
    port_pool_window(&pool, 4500000);
    pool.version = 1;
    pair_open_with(&pair, &pool, 7);
    // No grains: a link credits a quarter of its work, so a window needs four times as many links.
    struct port_growth bare = {.links = 1500, .seconds = 30, .block_links = 11, .scripts = 3};
    port_node_grow(&pair.a, &bare, &pair.clock_s);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_true(pair.b.chain->home->generation_last > 1);
    assert_true(sharechain_root_height(pair.b.chain) > 0);
    pair_grow(&pair, &pair.a, 1);
    pair_learn(&pair, &pair.a, &pair.b);
    port_assert_clean(&pair.b, pair.clock_s);
    pair_close(&pair);
}
