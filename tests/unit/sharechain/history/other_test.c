// Single steps of the other chain: its beginning, its proven skeletons, and its removal.
#include <string.h>
#include "sharechain/state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history/records.h"

// Versions 1 and 2: a chain that continues the own one takes its skeletons below the common link.
VERSION_TEST(other_chain_is_discarded_if_the_own_one_cannot_supply_its_skeletons, 1)
{
    enum { INTACT, DAMAGED, OTHER_BRANCH, CASES };
    for (int i = 0; i < CASES; i++) {
        struct pair pair;
        pair_open(&pair, state, 1);
        struct sharechain *chain = pair.a.chain;
        struct made_share race[] = {pair_make(&pair, &pair.a, MAKER_LINK),
                                    pair_make(&pair, &pair.a, MAKER_LINK)};
        for (size_t k = 0; k < 2; k++) {
            assert_int_equal(maker_add(chain, &race[k], SHARECHAIN_OWN), VERDICT_VALID);
            made_share_clear(&race[k]);
        }
        bool is_first_best = hash_equal(&chain->best->entry->id, &race[0].id);
        const struct sharechain_start start = {.from =
                                                   race[is_first_best == (i == OTHER_BRANCH)].id};
        assert_int_equal(sharechain_other_begin(chain, &start), FOUND_YES);
        chain->is_damaged = i == DAMAGED;
        beside_copy_skeletons(chain);
        assert_int_equal(sharechain_other(chain) != nullptr, i == INTACT);
        assert_false(beside_awaits_skeletons(chain->home));
        if (i == INTACT)
            assert_int_equal(sharechain_other_depth(chain), 0);
        pair_close(&pair);
    }
}

// Only in versions 1 and 2 does it depend on the skeletons of the own chain.
VERSION_TEST(other_chain_needs_a_link_after_its_root_and_continues_no_damaged_one, 1)
{
    struct pair pair;
    struct trail trail = {.count = 0};
    struct skeleton_walk walk;
    pair_open(&pair, state, 1);
    struct sharechain *chain = pair.a.chain;
    const struct hash256 tip = tip_of(&pair.a);
    sharechain_walk_from(chain, &tip, &walk);
    trail_add(&trail, &walk);
    struct sharechain_start start = {.trail = &trail, .height = walk.height, .from = pair.pool.id};
    assert_int_equal(sharechain_other_begin(chain, &start), FOUND_NO);
    start = (struct sharechain_start){.from = tip};
    chain->is_damaged = true;
    assert_int_equal(sharechain_other_begin(chain, &start), FOUND_NO);
    trail_clear(&trail);
    pair_close(&pair);
}

VERSION_TEST(other_chain_continues_the_own_one_only_if_another_segment_fits, 1)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    struct sharechain *chain = pair.a.chain;
    const struct sharechain_start start = {.from = tip_of(&pair.a)};
    chain->old_segments_count = OLD_SEGMENTS_MAX;
    assert_false(sharechain_can_continue(chain));
    chain->old_segments_count--;
    assert_int_equal(sharechain_other_begin(chain, &start), FOUND_YES);
    assert_int_equal(sharechain_other(chain)->old_segments_count, OLD_SEGMENTS_MAX);
    pair_close(&pair);
}

static void assert_own_chain_stays(struct port_node *node)
{
    const struct hash256 tip = tip_of(node);
    assert_false(sharechain_replace(node->chain));
    assert_false(sharechain_drop_own(node->chain));
    assert_tip(node, &tip);
}

VERSION_TEST(own_chain_stays_until_its_skeletons_are_handed_over_and_while_its_root_is_kept, 1)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    struct sharechain *chain = pair.a.chain;
    const struct sharechain_start start = {.from = tip_of(&pair.a)};
    assert_int_equal(sharechain_other_begin(chain, &start), FOUND_YES);
    assert_own_chain_stays(&pair.a);
    beside_copy_skeletons(chain);
    sharechain_keep_root(chain, true);
    assert_own_chain_stays(&pair.a);
    sharechain_keep_root(chain, false);
    assert_true(sharechain_replace(chain));
    pair_close(&pair);
}

static bool is_always_full(const struct store *)
{
    return true;
}

VERSION_TEST(own_chain_makes_room_only_for_known_credits_that_begin_after_its_tip, 3)
{
    struct pair pair;
    open_with_other_chain(&pair, state);
    struct sharechain *chain = pair.b.chain;
    pair_grow(&pair, &pair.a, 4);
    pair.sync.links_max = 8;
    assert_true(port_sync_run(&pair.sync));
    struct sharechain *other = sharechain_other(chain);
    struct store_kind kind = *pair.b.store->kind;
    kind.is_nearly_full = is_always_full;
    pair.b.store->kind = &kind;
    other->trust.whole_from = 1;
    assert_false(sharechain_is_in_the_way(chain));
    other->trust.whole_from = other->best->height;
    assert_false(sharechain_is_in_the_way(chain));
    other->trust.whole_from--;
    assert_true(sharechain_is_in_the_way(chain));

    assert_true(sharechain_drop_own(chain));
    assert_false(sharechain_is_in_the_way(chain));
    assert_true(sharechain_frees_room(chain));
    port_node_tidy(&pair.b, pair.clock_s);
    assert_false(sharechain_frees_room(chain));
    pair_close(&pair);
}

// `b` stores the first skeleton of `a` as a proven one, without its last `cut` bytes.
static struct skeleton put_proven(struct pair *pair, size_t cut)
{
    struct skeleton skeleton;
    struct buffer list = buffer_init(SIZE_MAX);
    assert_int_equal(sharechain_skeletons_from(pair->a.chain, 1, 1, &list), FOUND_YES);
    assert_true(skeleton_decode(&pair->pool, list.data + 2, list.size - 2, &skeleton));
    sharechain_proof_put(pair->b.chain, old_serial(pair->b.chain, 1), 1,
                         &(struct bytes_view){list.data + 2, list.size - 2 - cut});
    buffer_clear(&list);
    return skeleton;
}

VERSION_TEST(only_a_whole_skeleton_of_the_proven_links_refutes_a_link, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    const struct skeleton proven = put_proven(&pair, 0);
    struct share altered = {.info = proven.info};
    const struct copy copy = {.share = &altered};
    memcpy(altered.header, proven.header, HEADER_SIZE);
    altered.info.time++;
    assert_int_equal(trust_check_link(pair.b.chain, &copy), VERDICT_VALID);
    pair.b.chain->trust.trusted_to = 1;
    assert_int_equal(trust_check_link(pair.b.chain, &copy), VERDICT_INVALID);
    altered.header[HEADER_SIZE - 1] ^= 1; // another link of this height, which lost its race
    assert_int_equal(trust_check_link(pair.b.chain, &copy), VERDICT_VALID);
    altered.header[HEADER_SIZE - 1] ^= 1;
    put_proven(&pair, 1);
    assert_int_equal(trust_check_link(pair.b.chain, &copy), VERDICT_VALID);
    pair_close(&pair);
}

VERSION_TEST(only_a_link_of_a_peer_waits_for_its_proven_skeleton, 3)
{
    struct pair pair;
    struct hanging_store hanging;
    pair_open(&pair, state, 1);
    struct sharechain *chain = pair.b.chain;
    const struct share share = {.info = put_proven(&pair, 0).info};
    const struct copy link = {.share = &share}, grain = {.share = &share, .pow.bytes[31] = 0xff};
    chain->trust.trusted_to = 1;
    store_end_start(pair.b.store);
    hanging_store_hang(&hanging, pair.b.store);
    assert_int_equal(trust_check_link(chain, &link), VERDICT_LATER);
    assert_int_equal(trust_check_link(chain, &grain), VERDICT_VALID);
    chain->is_loading = true;
    assert_int_equal(trust_check_link(chain, &link), VERDICT_VALID);
    chain->is_loading = false;
    hanging_store_respond(&hanging, pair.b.store);
    pair_close(&pair);
}

static bool has_first_skeleton(const struct sharechain *chain, uint32_t serial)
{
    uint8_t bytes[SKELETON_SIZE_MAX];
    struct buffer buffer = buffer_init_fixed(bytes, sizeof bytes);
    return sharechain_proof_get(chain, serial, 1, &buffer) == FOUND_YES;
}

// The skeletons of a node's first chain have the serial number 0.
VERSION_TEST(skeletons_of_the_first_chain_are_removed_after_its_replacement, 1)
{
    struct pair pair;
    open_with_other_chain(&pair, state);
    put_proven(&pair, 0);
    assert_true(has_first_skeleton(pair.b.chain, 0));
    assert_true(sharechain_replace(pair.b.chain));
    port_node_tidy(&pair.b, pair.clock_s);
    assert_false(has_first_skeleton(pair.b.chain, 0));
    pair_close(&pair);
}

VERSION_TEST(ended_proof_is_removed_while_the_other_chain_uses_another_one, 3)
{
    static const uint8_t skeleton[SKELETON_SIZE_MAX];
    struct pair pair;
    open_with_other_chain(&pair, state);
    struct sharechain *chain = pair.b.chain;
    uint32_t serial = sharechain_proof_begin(chain);
    sharechain_proof_put(chain, serial, 1, &(struct bytes_view){skeleton, sizeof skeleton});
    assert_true(has_first_skeleton(chain, serial));
    sharechain_proof_end(chain, serial);
    port_node_tidy(&pair.b, pair.clock_s);
    assert_non_null(sharechain_other(chain));
    assert_false(has_first_skeleton(chain, serial));
    pair_close(&pair);
}

static void assert_needs_tidying(struct pair *pair)
{
    assert_false(sharechain_is_tidy(pair->b.chain));
    port_node_tidy(&pair->b, pair->clock_s);
    assert_false(tidy_has_records(&pair->b.chain->home->tidy));
}

VERSION_TEST(each_kind_of_pending_work_keeps_a_chain_untidy, 3)
{
    struct pair pair;
    open_with_other_chain(&pair, state);
    struct tidy *tidy = &pair.b.chain->home->tidy;
    sharechain_other_discard(pair.b.chain);
    assert_false(sharechain_frees_room(pair.b.chain)); // the disk has room, so sync goes on
    assert_needs_tidying(&pair);
    tidy->level = level_add(tidy->level, -1);
    assert_needs_tidying(&pair);
    tidy->best_header--;
    assert_needs_tidying(&pair);
    for (uint64_t i = 1; i <= 3000; i++) // more than one step removes
        tidy_add_lost(tidy, pair.b.chain->last_record + i);
    assert_needs_tidying(&pair);
    pair_close(&pair);
}

// The choice compares all links, and only version 3 makes it depend on the level.
TWO_VERSIONS_TEST(new_level_asks_for_a_new_choice_of_the_best_link_only_in_version_3, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    struct sharechain *chain = pair.a.chain;
    port_node_tidy(&pair.a, pair.clock_s);
    chain->home->tidy.level = level_add(sharechain_coin_level(chain), -1);
    assert_int_equal(sharechain_is_tidy(chain), pair.pool.version < 3);
    pair_close(&pair);
}
