// Stored skeletons of pruned links and of proofs, and their index.
#include <string.h>
#include "sharechain/state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history/records.h"

// The index of ids shares its table with the skeletons, whose keys begin with a serial number.
VERSION_TEST(unfinished_proof_is_removed_without_an_id_that_resembles_its_keys, 3)
{
    struct pair pair;
    uint8_t id[32];
    pair_open(&pair, state, 1);
    struct buffer list = buffer_init(SIZE_MAX);
    assert_int_equal(sharechain_skeletons_from(pair.a.chain, 1, 1, &list), FOUND_YES);
    uint32_t serial = sharechain_proof_begin(pair.b.chain);
    sharechain_proof_put(pair.b.chain, serial, 1,
                         &(struct bytes_view){list.data + 2, list.size - 2});
    memset(id, 0xff, sizeof id);
    key_of(id, serial, 0);
    record_put(pair.b.store, RECORD_OLD_LINK, (struct bytes_view){id, sizeof id},
               (struct bytes_view){id, 4});
    // Malformed records are skipped: a short skeleton, and the mark of a proof with a long key.
    record_put(pair.b.store, RECORD_OLD_LINK, key_of(id, serial, 2),
               first_bytes(&list, HEADER_SIZE));
    record_put(pair.b.store, RECORD_PROOF, key_of(id, serial + 9, 0), first_bytes(&list, 1));
    port_node_restart(&pair.b);
    assert_int_equal(sharechain_proof_begin(pair.b.chain), serial + 1);
    port_node_tidy(&pair.b, pair.clock_s);
    assert_int_equal(port_node_entries(&pair.b, STORE_OLD_LINKS), 2);
    buffer_clear(&list);
    pair_close(&pair);
}

VERSION_TEST(chain_that_begins_at_link_0_finds_no_old_link_without_a_read, 1)
{
    struct pair pair;
    struct hanging_store hanging;
    struct hash256 id = {{1}};
    pair_open(&pair, state, 1);
    hanging_store_hang(&hanging, pair.a.store);
    assert_int_equal(sharechain_is_old_link(pair.a.chain, &id), FOUND_NO);
    assert_int_equal(old_id(pair.a.chain, 0, &id), FOUND_NO);
    hanging_store_respond(&hanging, pair.a.store);
    assert_int_equal(hanging.reads, 0);
    pair_close(&pair);
}

static int open_pruned_version_1(void **state)
{
    struct pair *pair = test_malloc(sizeof *pair);
    pair_open(pair, &(void *){&(uint8_t){1}}, 1);
    pair_grow_far(pair, &pair->a);
    *state = pair;
    return 0;
}

// Only versions 1 and 2 keep the skeletons of all pruned links, with an index of their ids.
UNIT_GROUP(open_pruned_version_1, close_pruned);

UNIT_TEST(index_entry_that_leads_to_no_such_link_is_not_believed)
{
    struct port_node *node = &((struct pair *)*state)->a;
    struct hash256 id;
    const struct bytes_view key = {id.bytes, sizeof id.bytes};
    static const uint8_t heights[][4] = {{0, 0, 0, 0}, {0, 0, 0, 2}, {1, 0, 0, 0}, {0, 0, 0, 1}};
    assert_int_equal(old_id(node->chain, 1, &id), FOUND_YES);
    for (size_t i = 0; i < 4; i++) {
        record_put(node->store, RECORD_OLD_LINK, key, (struct bytes_view){heights[i], 4});
        assert_int_equal(sharechain_is_old_link(node->chain, &id), found_if(i == 3));
    }
    uint32_t height = UINT32_MAX;
    record_put(node->store, RECORD_OLD_LINK, key, (struct bytes_view){heights[3], 3});
    assert_int_equal(old_height(node->chain, &id, &height), FOUND_NO);
    assert_int_equal(height, UINT32_MAX);
}

UNIT_TEST(skeleton_that_is_cut_short_has_no_id)
{
    struct port_node *node = &((struct pair *)*state)->a;
    struct hash256 id;
    uint8_t bytes[RECORD_KEY_SIZE];
    const struct bytes_view key = key_of(bytes, 0, 1);
    struct buffer value = value_of(node, RECORD_OLD_LINK, key);
    record_put(node->store, RECORD_OLD_LINK, key, first_bytes(&value, HEADER_SIZE));
    assert_int_equal(old_id(node->chain, 1, &id), FOUND_NO);
    record_put(node->store, RECORD_OLD_LINK, key, first_bytes(&value, value.size));
    buffer_clear(&value);
}

// The own skeleton of the same height decides whether an entry of the index stays.
UNIT_TEST(removal_of_a_proof_waits_for_a_late_skeleton)
{
    struct pair *pair = *state;
    struct port_node *node = &pair->a;
    struct hanging_store hanging;
    size_t count = port_node_entries(node, STORE_OLD_LINKS);
    struct buffer list = buffer_init(SIZE_MAX);
    assert_int_equal(sharechain_skeletons_from(node->chain, port_node_height(node), 1, &list),
                     FOUND_YES);
    uint32_t serial = sharechain_proof_begin(node->chain);
    sharechain_proof_put(node->chain, serial, 1,
                         &(struct bytes_view){list.data + 2, list.size - 2});
    sharechain_proof_end(node->chain, serial);
    hanging_store_hang_from(&hanging, node->store, 0);
    sharechain_tidy(node->chain, 0);
    hanging_store_respond(&hanging, node->store);
    assert_true(hanging.late_count > 0);
    port_node_tidy(node, pair->clock_s);
    assert_int_equal(port_node_entries(node, STORE_OLD_LINKS), count);
    buffer_clear(&list);
}

UNIT_TEST(hand_over_of_skeletons_waits_while_the_pruned_common_link_is_late)
{
    struct port_node *node = &((struct pair *)*state)->a;
    struct chain_home *home = node->chain->home;
    struct hanging_store hanging;
    const struct sharechain_start start = {.from = tip_of(node)};
    assert_int_equal(sharechain_other_begin(node->chain, &start), FOUND_YES);
    home->common_height = 2; // as if pruning had passed it since
    assert_int_equal(old_id(node->chain, 2, &home->common), FOUND_YES);
    store_end_start(node->store);
    hanging_store_hang(&hanging, node->store);
    beside_copy_skeletons(node->chain);
    hanging_store_respond(&hanging, node->store);
    assert_true(beside_awaits_skeletons(home));
    sharechain_tidy(node->chain, 0);
    assert_true(home->other != nullptr && !beside_awaits_skeletons(home));
    sharechain_other_discard(node->chain);
}
