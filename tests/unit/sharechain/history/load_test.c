// Records that are late, or exist but are wrong. Those of schema 1 have no checksum, so the store
// passes them on.
#include <string.h>
#include "node/mining/chain_port/state.h"
#include "sharechain/headers/state.h"
#include "sharechain/state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

// In the record of the root.
#define ROOT_TIP_AT      40
#define ROOT_SEGMENTS_AT 81

// A key of two 32-bit numbers, such as a serial number and a height. `bytes` holds it.
static struct bytes_view key_of(uint8_t bytes[RECORD_KEY_SIZE], uint64_t high, uint64_t low)
{
    persist_key(high << 32 | low, bytes);
    return (struct bytes_view){bytes, RECORD_KEY_SIZE};
}

// The caller clears it.
static struct buffer value_of(struct port_node *node, enum record_kind kind, struct bytes_view key)
{
    struct buffer value;
    buffer_init(&value, SIZE_MAX);
    assert_int_equal(record_get(node->store, kind, key, &value), FOUND_YES);
    return value;
}

static struct bytes_view first_bytes(const struct buffer *value, size_t size)
{
    return (struct bytes_view){value->data, size};
}

VERSION_TEST(share_that_is_cut_short_is_reported_and_fetched_again, 3)
{
    static const size_t sizes[] = {10, 100};
    struct pair pair;
    uint8_t bytes[RECORD_KEY_SIZE];
    pair_open(&pair, state, 1);
    pair_learn(&pair, &pair.a, &pair.b);
    for (size_t i = 0; i < 2; i++) {
        const struct bytes_view key = key_of(bytes, 0, pair.b.chain->best->entry->record);
        struct buffer value = value_of(&pair.b, RECORD_SHARE, key);
        record_put(pair.b.store, RECORD_SHARE, key, first_bytes(&value, sizes[i]));
        buffer_clear(&value);
        port_node_restart(&pair.b);
        assert_int_equal(pair.b.damage_reports, i + 1);
        assert_int_equal(port_node_height(&pair.b), port_node_height(&pair.a) - 1);
        pair_learn(&pair, &pair.a, &pair.b);
        port_assert_clean(&pair.b, pair.clock_s);
    }
    pair_close(&pair);
}

// The value has no memory, so a read beyond its end crashes even without a sanitizer.
static enum found visit_empty_share(struct store *store, const struct store_range *range)
{
    uint8_t key[RECORD_KEY_SIZE];
    (void)store;
    persist_key(1, key);
    if (range->table == STORE_SHARES)
        range->visitor(range->context, key, sizeof key, NULL, 0);
    return found_if(range->table == STORE_SHARES);
}

VERSION_TEST(empty_record_of_a_share_is_reported_and_not_read, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    struct store_kind kind = *pair.b.store->kind;
    kind.each = visit_empty_share;
    pair.b.store->kind = &kind;
    port_node_restart(&pair.b);
    assert_int_equal(pair.b.damage_reports, 1);
    pair_close(&pair);
}

// Loading skips the coinbase check of a share on its anchor's level only if the coin has fast
// blocks. This coin has none.
VERSION_TEST(stored_share_with_a_wrong_coinbase_is_not_loaded, 3)
{
    struct pair pair;
    struct share share;
    struct buffer altered;
    uint8_t bytes[RECORD_KEY_SIZE];
    pair_open(&pair, state, 1);
    port_node_grow(&pair.a, &(struct port_growth){.links = 1, .scripts = 1}, &pair.clock_s);
    struct made_share grain = pair_make(&pair, &pair.a, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.a, &grain), VERDICT_VALID);
    const struct entry *entry = map_find(pair.a.chain->entries, &grain.id);
    assert_ptr_equal(entry->prev, entry->anchor->tip);
    const struct bytes_view key = key_of(bytes, 0, entry->record);
    struct buffer value = value_of(&pair.a, RECORD_SHARE, key);
    assert_true(share_decode(&pair.pool, grain.bytes, grain.size, &share));
    share.coinbase_value++;
    buffer_init_fixed(&altered, value.data + value.size - grain.size, grain.size);
    share_encode(&share, &altered);
    record_put(pair.a.store, RECORD_SHARE, key, first_bytes(&value, value.size));
    port_node_restart(&pair.a);
    assert_false(sharechain_has_share(pair.a.chain, &grain.id));
    buffer_clear(&value);
    made_share_clear(&grain);
    pair_close(&pair);
}

// The body and the skeleton of a link have the number of its first record.
VERSION_TEST(second_record_of_a_share_is_removed, 3)
{
    struct pair pair;
    uint8_t bytes[RECORD_KEY_SIZE];
    pair_open(&pair, state, 1);
    uint64_t record = pair.a.chain->best->entry->record;
    size_t count = port_node_entries(&pair.a, STORE_SHARES);
    struct buffer value = value_of(&pair.a, RECORD_SHARE, key_of(bytes, 0, record));
    record_put(pair.a.store, RECORD_SHARE, key_of(bytes, 0, record + 1),
               first_bytes(&value, value.size));
    buffer_clear(&value);
    port_node_restart(&pair.a);
    port_node_tidy(&pair.a, pair.clock_s);
    assert_int_equal(pair.a.chain->best->entry->record, record);
    assert_int_equal(port_node_entries(&pair.a, STORE_SHARES), count);
    pair_close(&pair);
}

VERSION_TEST(share_whose_key_is_too_long_is_not_loaded, 3)
{
    struct pair pair;
    uint8_t bytes[RECORD_KEY_SIZE + 1] = {0};
    pair_open(&pair, state, 1);
    const struct hash256 tip = tip_of(&pair.a);
    const struct bytes_view key = key_of(bytes, 0, pair.a.chain->best->entry->record);
    struct buffer value = value_of(&pair.a, RECORD_SHARE, key);
    record_remove(pair.a.store, RECORD_SHARE, key);
    record_put(pair.a.store, RECORD_SHARE, (struct bytes_view){bytes, sizeof bytes},
               first_bytes(&value, value.size));
    buffer_clear(&value);
    port_node_restart(&pair.a);
    assert_false(sharechain_has_share(pair.a.chain, &tip));
    pair_close(&pair);
}

UNIT_TEST(invalid_share_with_the_right_subsidy_is_damage_on_slow_and_fast_blocks)
{
    for (int is_fast = 0; is_fast < 2; is_fast++) {
        struct pair pair;
        struct pool pool;
        uint8_t bytes[RECORD_KEY_SIZE];
        port_pool_version(&pool, 3);
        struct chain_params params = *pool.chain;
        params.fast_time = is_fast ? 1 : UINT32_MAX;
        pool.chain = &params;
        pair_open_with(&pair, &pool, 1);
        const struct entry *entry = pair.a.chain->best->entry;
        assert_int_equal(pace_is_fast(entry->prev->pace, entry->prev->height + 1), is_fast);
        const struct bytes_view key = key_of(bytes, 0, entry->record);
        struct buffer value = value_of(&pair.a, RECORD_SHARE, key);
        memset(value.data, 0xff, 32); // its proof of work
        record_put(pair.a.store, RECORD_SHARE, key, first_bytes(&value, value.size));
        buffer_clear(&value);
        port_node_restart(&pair.a);
        assert_int_equal(pair.a.damage_reports, 1);
        pair_close(&pair);
    }
}

VERSION_TEST(share_on_an_invalid_header_is_damage_if_the_coin_has_no_fast_blocks, 3)
{
    struct pair pair;
    struct header header;
    uint8_t bytes[RECORD_KEY_SIZE];
    pair_open(&pair, state, 1);
    const struct bytes_view key = key_of(bytes, 0, pair.a.chain->best->entry->record);
    struct buffer value = value_of(&pair.a, RECORD_SHARE, key);
    uint8_t *stored = value.data + 32 + share_header_at(&pair.pool);
    stored[4] ^= 1; // in prev
    header_decode(stored, &header);
    record_put(pair.a.store, RECORD_SHARE, key, first_bytes(&value, value.size));
    buffer_clear(&value);
    struct sharechain *chain = sharechain_new(&pair.a.env, &pair.pool, pair.a.store, NULL);
    hash_set_add(&chain->headers->invalid, &header.prev);
    assert_true(sharechain_load(chain, &(struct error){0}));
    assert_true(sharechain_load_found_damage(chain));
    sharechain_free(chain);
    pair_close(&pair);
}

VERSION_TEST(header_that_is_cut_short_is_reported_and_skipped, 3)
{
    struct pair pair;
    uint8_t key[STORE_KEY_SIZE_MAX];
    pair_open(&pair, state, 1);
    const struct hash256 tip = tip_of(&pair.a);
    header_store_key(&(struct header_ref){.height = pair.a.chain->best->tip->height}, key);
    record_put(pair.a.store, RECORD_HEADER, (struct bytes_view){key, HEADER_KEY_SIZE},
               (struct bytes_view){key, 1});
    port_node_restart(&pair.a);
    assert_int_equal(pair.a.damage_reports, 1);
    assert_tip(&pair.a, &tip);
    pair_close(&pair);
}

// The index of ids shares its table with the skeletons, whose keys begin with a serial number.
VERSION_TEST(unfinished_proof_is_removed_without_an_id_that_resembles_its_keys, 3)
{
    struct pair pair;
    struct buffer list;
    uint8_t id[32];
    pair_open(&pair, state, 1);
    buffer_init(&list, SIZE_MAX);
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

// `b` has a link of its own, and half of the chain of `a` beside it.
static void open_with_other_chain(struct pair *pair, void **state)
{
    pair_open(pair, state, 1);
    port_node_give_headers(&pair->b, &pair->a);
    port_node_grow(&pair->b, &(struct port_growth){.links = 1, .seconds = 1, .scripts = 1},
                   &pair->clock_s);
    pair->b.port->wants_whole_proof = true;
    pair->sync.links_max = 6;
    assert_true(port_sync_run(&pair->sync));
    assert_int_equal(sharechain_tip_height(sharechain_other(pair->b.chain)), 6);
}

TWO_VERSIONS_TEST(failed_read_of_either_chain_refuses_the_load, 1, 3)
{
    struct pair pair;
    struct hanging_store hanging = {.late_count = 1};
    open_with_other_chain(&pair, state);
    store_end_start(pair.b.store); // or the store would repeat the read
    for (unsigned good = 0; hanging.late_count > 0; good++) {
        struct error error = {0};
        struct sharechain *chain = sharechain_new(&pair.b.env, &pair.pool, pair.b.store, NULL);
        hanging_store_hang(&hanging, pair.b.store);
        hanging.period = 100000;
        hanging.reads = hanging.period - good;
        bool is_loaded = sharechain_load(chain, &error);
        hanging_store_respond(&hanging, pair.b.store);
        assert_int_equal(is_loaded, hanging.late_count == 0);
        sharechain_free(chain);
    }
    port_node_restart(&pair.b);
    assert_int_equal(sharechain_tip_height(sharechain_other(pair.b.chain)), 6);
    pair_close(&pair);
}

VERSION_TEST(other_chain_whose_record_names_another_root_is_removed, 3)
{
    struct pair pair;
    open_with_other_chain(&pair, state);
    const struct hash256 tip = tip_of(&pair.b);
    struct buffer value = value_of(&pair.b, RECORD_OTHER_CHAIN, RECORD_NO_KEY);
    value.data[0] ^= 1;
    record_put(pair.b.store, RECORD_OTHER_CHAIN, RECORD_NO_KEY, first_bytes(&value, value.size));
    buffer_clear(&value);
    port_node_restart(&pair.b);
    assert_null(sharechain_other(pair.b.chain));
    assert_tip(&pair.b, &tip);
    port_node_tidy(&pair.b, pair.clock_s);
    assert_int_equal(port_node_entries(&pair.b, STORE_SHARES), 1);
    pair_close(&pair);
}

VERSION_TEST(outdated_shares_of_the_other_chain_count_as_no_replacement, 3)
{
    struct pair pair;
    open_with_other_chain(&pair, state);
    pair.sync.links_max = 5;
    assert_true(port_sync_run(&pair.sync));
    persist_drop(pair.b.chain, pair.b.chain->best->entry); // it would be outdated, too
    struct chain_params params = *pair.pool.chain;
    params.fast_time = 1;
    pair.pool.chain = &params;
    port_node_restart(&pair.b);
    assert_true(sharechain_tip_height(sharechain_other(pair.b.chain)) < 11);
    assert_int_equal(stats_of(&pair.b).replacements, 0);
    pair_close(&pair);
}

// Version 1 must serve all skeletons for ever, so the root cannot pass one that is lost.
VERSION_TEST(pruning_stops_at_a_skeleton_that_cannot_be_rebuilt, 1)
{
    struct pair pair;
    uint8_t bytes[RECORD_KEY_SIZE];
    pair_open(&pair, state, 1);
    pair_grow(&pair, &pair.a, 700);
    assert_int_equal(sharechain_prune(pair.a.chain, 2), 2);
    const struct bytes_view key = key_of(bytes, 0, best_at(pair.a.chain, 5)->entry->record);
    record_remove(pair.a.store, RECORD_SHARE, key);
    record_remove(pair.a.store, RECORD_SKELETON, key);
    assert_int_equal(sharechain_prune(pair.a.chain, 8), 0);
    assert_int_equal(sharechain_root_height(pair.a.chain), 2);
    pair_close(&pair);
}

// The tests of a group share one pruned chain, and put back what they change.
static int open_pruned(void **state)
{
    struct pair *pair = test_malloc(sizeof *pair);
    pair_open_long(pair);
    port_node_tidy(&pair->a, pair->clock_s);
    *state = pair;
    return sharechain_root_height(pair->a.chain) == 0;
}

static int open_pruned_version_1(void **state)
{
    struct pair *pair = test_malloc(sizeof *pair);
    pair_open(pair, &(void *){&(uint8_t){1}}, 1);
    pair_grow_far(pair, &pair->a);
    *state = pair;
    return 0;
}

static int close_pruned(void **state)
{
    pair_close(*state);
    test_free(*state);
    return 0;
}

// Loads the store once more while one record has this value, and returns the height of the root.
static uint32_t root_with(struct port_node *node, enum record_kind kind, struct bytes_view key,
                          struct bytes_view value)
{
    struct error error = {0};
    struct buffer root = value_of(node, RECORD_ROOT, RECORD_NO_KEY);
    struct buffer old = value_of(node, kind, key);
    record_put(node->store, kind, key, value);
    struct sharechain *chain = sharechain_new(&node->env, node->pool, node->store, NULL);
    assert_true(sharechain_load(chain, &error));
    uint32_t height = sharechain_root_height(chain);
    sharechain_free(chain);
    record_put(node->store, kind, key, first_bytes(&old, old.size));
    record_put(node->store, RECORD_ROOT, RECORD_NO_KEY, first_bytes(&root, root.size));
    buffer_clear(&old);
    buffer_clear(&root);
    return height;
}

static void count_share(void *count, const struct credited_share *share)
{
    (void)share;
    ++*(size_t *)count;
}

// The books must not take a part of a link's shares for all of them.
VERSION_TEST(list_of_shares_fails_if_the_record_of_a_grain_is_cut_short, 3)
{
    struct pair pair;
    uint8_t bytes[RECORD_KEY_SIZE];
    struct share share;
    struct hash256 pow;
    size_t count = 0;
    pair_open(&pair, state, 1);
    struct made_share grain = pair_make(&pair, &pair.a, MAKER_GRAIN);
    assert_int_equal(pair_relay(&pair, &pair.a, &grain), VERDICT_VALID);
    port_node_grow(&pair.a, &(struct port_growth){.links = 1, .scripts = 1}, &pair.clock_s);
    struct sharechain *chain = pair.a.chain;
    const struct hash256 tip = tip_of(&pair.a);
    assert_int_equal(sharechain_link_shares(chain, &tip, count_share, &count), FOUND_YES);
    assert_int_equal(count, 2);

    const struct entry *entry = map_find(chain->entries, &grain.id);
    record_put(pair.a.store, RECORD_SHARE, key_of(bytes, 0, entry->record),
               (struct bytes_view){grain.bytes, 31});
    assert_int_equal(sharechain_share_stored(chain, &grain.id, &share, &pow), FOUND_NO);
    struct buffer out;
    buffer_init(&out, SIZE_MAX);
    assert_int_equal(sharechain_share_bytes(chain, &grain.id, &out), FOUND_NO);
    assert_int_equal(sharechain_link_shares(chain, &tip, count_share, &count), FOUND_NO);
    made_share_clear(&grain);
    pair_close(&pair);
}

VERSION_TEST(record_of_the_pool_that_is_cut_short_refuses_the_load, 3)
{
    struct pair pair;
    struct error error = {0};
    pair_open(&pair, state, 1);
    record_put(pair.a.store, RECORD_POOL, RECORD_NO_KEY,
               (struct bytes_view){pair.pool.id.bytes, 31});
    struct sharechain *chain = sharechain_new(&pair.a.env, &pair.pool, pair.a.store, NULL);
    assert_false(sharechain_load(chain, &error));
    assert_non_null(strstr(error.text, "another pool"));
    sharechain_free(chain);
    pair_close(&pair);
}

// The hash of an own share's bytes is computed from its record, when a copy arrives.
VERSION_TEST(copy_of_a_share_whose_record_is_late_is_not_added_twice, 3)
{
    struct pair pair;
    struct hanging_store hanging;
    pair_open(&pair, state, 1);
    struct made_share made = pair_make(&pair, &pair.a, MAKER_GRAIN);
    assert_int_equal(maker_add(pair.a.chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
    size_t told = pair.a.told_shares, stored = port_node_entries(&pair.a, STORE_SHARES);
    store_end_start(pair.a.store);
    hanging_store_hang(&hanging, pair.a.store);
    assert_int_equal(maker_add(pair.a.chain, &made, 5), VERDICT_VALID);
    hanging_store_respond(&hanging, pair.a.store);
    assert_true(hanging.late_count > 0);
    assert_int_equal(pair.a.told_shares, told);
    assert_int_equal(port_node_entries(&pair.a, STORE_SHARES), stored);
    made_share_clear(&made);
    pair_close(&pair);
}

VERSION_TEST(new_link_does_not_wait_for_a_read_of_its_share, 3)
{
    struct pair pair;
    struct hanging_store hanging;
    pair_open(&pair, state, 1);
    struct made_share made = pair_make(&pair, &pair.a, MAKER_LINK);
    store_end_start(pair.a.store);
    hanging_store_hang(&hanging, pair.a.store);
    assert_int_equal(maker_add(pair.a.chain, &made, 5), VERDICT_VALID);
    hanging_store_respond(&hanging, pair.a.store);
    assert_tip(&pair.a, &made.id);
    made_share_clear(&made);
    pair_close(&pair);
}

static bool *is_header_late(void)
{
    static bool is_late;
    return &is_late;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
__typeof__(header_chain_read) __real_header_chain_read, __wrap_header_chain_read;

enum found __wrap_header_chain_read(const struct header_chain *chain, const struct hash256 *id,
                                    const struct header_node **node)
{
    *node = NULL;
    return *is_header_late() ? FOUND_LATER : __real_header_chain_read(chain, id, node);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

// Lost records are removed, and these are intact.
VERSION_TEST(share_whose_header_is_late_refuses_the_load_and_is_not_lost, 3)
{
    struct pair pair;
    struct error error = {0};
    pair_open(&pair, state, 1);
    struct sharechain *chain = sharechain_new(&pair.a.env, &pair.pool, pair.a.store, NULL);
    *is_header_late() = true;
    bool is_loaded = sharechain_load(chain, &error);
    *is_header_late() = false;
    assert_false(is_loaded);
    assert_false(tidy_has_records(&chain->home->tidy));
    sharechain_free(chain);
    pair_close(&pair);
}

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
        beside_hand_over(chain);
        assert_int_equal(sharechain_other(chain) != NULL, i == INTACT);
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

VERSION_TEST(other_chain_whose_record_names_no_skeletons_is_removed, 3)
{
    struct pair pair;
    open_with_other_chain(&pair, state);
    pair.b.chain->home->other->old_segments_count = 0;
    root_save_other(pair.b.chain);
    port_node_restart(&pair.b);
    assert_null(sharechain_other(pair.b.chain));
    pair_close(&pair);
}

// `b` stores the first skeleton of `a` as a proven one, without its last `cut` bytes.
static struct skeleton put_proven(struct pair *pair, size_t cut)
{
    struct skeleton skeleton;
    struct buffer list;
    buffer_init(&list, SIZE_MAX);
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

UNIT_TEST(lost_skeleton_whose_window_is_pruned_is_not_rebuilt_and_is_logged_once)
{
    static struct test_log lines;
    struct pair pair;
    struct buffer out;
    uint8_t bytes[RECORD_KEY_SIZE];
    pair_open_long(&pair);
    struct sharechain *chain = pair.a.chain;
    assert_int_equal(sharechain_prune(chain, 60), 60);
    record_remove(pair.a.store, RECORD_SKELETON,
                  key_of(bytes, 0, best_at(chain, 62)->entry->record));
    log_free(pair.a.env.log);
    pair.a.env.log = test_log_new(&lines, LOG_WARN);
    buffer_init(&out, SKELETON_SIZE_MAX);
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(skeleton_at(chain, 62, &out), FOUND_NO);
    assert_true(sharechain_is_damaged(chain));
    assert_int_equal(test_log_count(&lines, "skeleton"), 1);
    buffer_clear(&out);
    pair_close(&pair);
}

UNIT_TEST(root_without_a_record_and_a_link_left_of_a_side_branch_are_no_damage)
{
    struct pair pair;
    uint8_t bytes[RECORD_KEY_SIZE];
    pair_open_long(&pair);
    pair_grow(&pair, &pair.b, 4);
    struct buffer value =
        value_of(&pair.b, RECORD_SHARE, key_of(bytes, 0, pair.b.chain->best->entry->record));
    // An interrupted removal may leave any number of shares below the root.
    struct buffer old = value_of(&pair.a, RECORD_SHARE, key_of(bytes, 0, 1));
    for (size_t i = 0; i <= pair.pool.body_grains_max; i++)
        record_put(pair.a.store, RECORD_SHARE, key_of(bytes, 0, ++pair.a.chain->last_record),
                   first_bytes(&old, old.size));
    buffer_clear(&old);
    assert_int_equal(sharechain_prune(pair.a.chain, 2), 2);
    sharechain_check_stored(pair.a.chain, &pair.a.chain->root->entry->id);
    assert_false(sharechain_is_damaged(pair.a.chain));
    record_put(pair.a.store, RECORD_SHARE, key_of(bytes, 0, pair.a.chain->last_record + 1),
               first_bytes(&value, value.size));
    buffer_clear(&value);
    port_node_restart(&pair.a);
    assert_int_equal(pair.a.damage_reports, 0);
    pair_close(&pair);
}

UNIT_TEST(window_of_the_link_below_the_root_is_not_whole)
{
    struct pair pair;
    pair_open_long(&pair);
    struct sharechain *chain = pair.a.chain;
    assert_int_equal(sharechain_prune(chain, 4), 4);
    chain->trust.whole_from = 1; // as if pruning had passed it since
    assert_false(link_window_is_whole(chain, chain->below));
    pair_close(&pair);
}

static void add_headers(struct sharechain *chain, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        uint8_t header[HEADER_SIZE];
        const struct header_node *best = header_chain_best(chain->headers);
        maker_header(chain, best, best->time + 1, 0, header);
        assert_int_equal(sharechain_add_header(chain, header), VERDICT_VALID);
    }
}

VERSION_TEST(header_of_the_first_link_stays_in_memory_until_that_is_pruned, 3)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    struct sharechain *chain = pair.b.chain;
    add_headers(chain, 3);
    port_node_grow(&pair.b, &(struct port_growth){.links = 1, .scripts = 1}, &pair.clock_s);
    const struct hash256 prev = chain->best->tip->id;
    add_headers(chain, (size_t)2 * HEADER_CHAIN_RECENT);
    prune_headers(chain, INT64_MAX);
    assert_non_null(header_chain_find(chain->headers, &prev));
    pair_close(&pair);
}

static void count_announced(void *count, const struct new_share *share)
{
    (void)share;
    ++*(unsigned *)count;
}

VERSION_TEST(link_whose_share_is_lost_or_cut_short_is_not_announced, 3)
{
    struct pair pair;
    unsigned count = 0;
    pair_open(&pair, state, 1);
    struct sharechain *chain = pair.a.chain;
    struct made_share made = pair_make(&pair, &pair.a, MAKER_LINK);
    const struct sharechain_events events = chain->events;
    chain->events =
        (struct sharechain_events){.context = &count, .share_became_valid = count_announced};
    struct candidate candidate = {.entry = chain->best->entry, .share_size = made.size};
    announce_candidate(chain, &candidate, NULL);
    candidate.share = made.bytes;
    candidate.share_size--;
    announce_candidate(chain, &candidate, NULL);
    assert_int_equal(count, 0);
    candidate.share_size++;
    announce_candidate(chain, &candidate, NULL);
    assert_int_equal(count, 1);
    chain->events = events;
    made_share_clear(&made);
    pair_close(&pair);
}

// Only versions 1 and 2 prune by work.
VERSION_TEST(chain_whose_newest_window_is_not_whole_is_not_pruned_by_work, 1)
{
    struct pair pair;
    pair_open(&pair, state, 1);
    pair_grow(&pair, &pair.a, 700);
    struct sharechain *chain = pair.a.chain;
    chain->trust.whole_from = chain->best->height;
    (void)sharechain_prune(chain, 700);
    const uint32_t base = sharechain_root_height(chain);
    chain->trust.whole_from = 0;
    (void)sharechain_prune(chain, 700);
    assert_true(sharechain_root_height(chain) > base);
    pair_close(&pair);
}

static void open_with_horizon(struct pair *pair, void **state, uint16_t horizon)
{
    struct pool pool;
    port_pool_version(&pool, *(const uint8_t *)*state);
    pool.horizon = horizon;
    assert_true(pool_finish(&pool, &(struct pool_error){0}));
    pair_open_with(pair, &pool, 1);
}

VERSION_TEST(chain_is_not_pruned_by_work_while_the_window_of_late_grains_is_not_whole, 1)
{
    struct pair pair;
    open_with_horizon(&pair, state, 100);
    pair_grow(&pair, &pair.a, 900);
    struct sharechain *chain = pair.a.chain;
    struct link *anchor = best_at(chain, chain->best->height - 2 * pair.pool.horizon);
    chain->trust.whole_from = link_epoch(anchor, anchor->tip)->height;
    assert_int_equal(sharechain_prune(chain, 1), 0);
    chain->trust.whole_from = 0;
    assert_int_equal(sharechain_prune(chain, 1), 1);
    pair_close(&pair);
}

VERSION_TEST(chain_that_is_shorter_than_two_horizons_is_not_pruned_by_work, 1)
{
    struct pair pair;
    open_with_horizon(&pair, state, 300);
    pair.pool.window_multiple = 100000;
    port_node_fill(&pair.a, 150, &pair.clock_s);
    assert_int_equal(sharechain_prune(pair.a.chain, 1), 0);
    pair_close(&pair);
}

VERSION_TEST(pruning_by_work_keeps_ten_windows_and_needs_two_whole_ones, 1)
{
    struct pair pair;
    open_with_horizon(&pair, state, 5);
    pair.pool.window_multiple = 2400000; // about 60 links
    struct sharechain *chain = pair.a.chain;
    pair_grow(&pair, &pair.a, 510);
    assert_int_equal(sharechain_prune(chain, 1), 0);
    pair_grow(&pair, &pair.a, 260);
    chain->trust.whole_from =
        link_window_low(chain, link_epoch(chain->best, chain->best->tip)) - 20;
    assert_int_equal(sharechain_prune(chain, 1), 0);
    chain->trust.whole_from = 0;
    assert_int_equal(sharechain_prune(chain, 1), 1);
    pair_close(&pair);
}

// An entry holds the distance to the link that credits it in one byte.
VERSION_TEST(grain_that_is_credited_far_above_its_anchor_becomes_loose_again, 3)
{
    struct pair pair;
    struct port_growth growth = {.links = UINT8_MAX + 5, .seconds = 30, .scripts = 1};
    open_with_horizon(&pair, state, 300);
    struct made_share grain = pair_make(&pair, &pair.a, MAKER_GRAIN);
    port_node_grow(&pair.a, &growth, &pair.clock_s);
    pair_learn(&pair, &pair.a, &pair.b);
    assert_int_equal(maker_add(pair.a.chain, &grain, SHARECHAIN_OWN), VERDICT_VALID);
    const struct entry *entry = map_find(pair.a.chain->entries, &grain.id);
    pair_grow(&pair, &pair.a, 1);
    assert_int_equal(entry->loose_index, LOOSE_NONE);
    pair_grow(&pair, &pair.b, 3);
    assert_true(port_sync_run(
        &(struct port_sync){.from = &pair.b, .to = &pair.a, .clock_s = pair.clock_s}));
    assert_int_not_equal(entry->loose_index, LOOSE_NONE);
    made_share_clear(&grain);
    pair_close(&pair);
}

UNIT_GROUP(open_pruned, close_pruned);

UNIT_TEST(root_with_a_wrong_record_is_not_used)
{
    struct port_node *node = &((struct pair *)*state)->a;
    struct buffer root = value_of(node, RECORD_ROOT, RECORD_NO_KEY);
    assert_int_equal(root_with(node, RECORD_ROOT, RECORD_NO_KEY, first_bytes(&root, root.size - 1)),
                     0);
    root.data[ROOT_TIP_AT] ^= 1;
    assert_int_equal(root_with(node, RECORD_ROOT, RECORD_NO_KEY, first_bytes(&root, root.size)), 0);
    root.data[ROOT_TIP_AT] ^= 1;
    memset(root.data + ROOT_SEGMENTS_AT, 0xff, 4);
    assert_int_equal(root_with(node, RECORD_ROOT, RECORD_NO_KEY, first_bytes(&root, root.size)), 0);
    buffer_clear(&root);
}

UNIT_TEST(root_with_a_wrong_skeleton_is_not_used)
{
    struct port_node *node = &((struct pair *)*state)->a;
    uint8_t bytes[RECORD_KEY_SIZE];
    uint32_t height = sharechain_root_height(node->chain);
    struct buffer later;
    buffer_init(&later, SKELETON_SIZE_MAX);
    assert_int_equal(skeleton_at(node->chain, height + 1, &later), FOUND_YES);
    const struct bytes_view key = key_of(bytes, 0, height);
    struct buffer own = value_of(node, RECORD_OLD_LINK, key);
    assert_int_equal(root_with(node, RECORD_OLD_LINK, key, first_bytes(&later, later.size)), 0);
    write_u8(&own, 0);
    assert_int_equal(root_with(node, RECORD_OLD_LINK, key, first_bytes(&own, own.size)), 0);
    buffer_clear(&later);
    buffer_clear(&own);
}

// A few shares without their anchor are normal after pruning. An invalid one is not.
UNIT_TEST(one_invalid_share_of_a_pruned_chain_is_reported)
{
    struct port_node *node = &((struct pair *)*state)->a;
    uint8_t bytes[RECORD_KEY_SIZE];
    const struct bytes_view key = key_of(bytes, 0, node->chain->best->entry->record);
    struct buffer value = value_of(node, RECORD_SHARE, key);
    size_t reports = node->damage_reports;
    assert_int_equal(root_with(node, RECORD_SHARE, key, first_bytes(&value, value.size - 1)),
                     sharechain_root_height(node->chain));
    assert_int_equal(node->damage_reports, reports + 1);
    buffer_clear(&value);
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
    struct buffer list;
    size_t count = port_node_entries(node, STORE_OLD_LINKS);
    buffer_init(&list, SIZE_MAX);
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
    beside_hand_over(node->chain);
    hanging_store_respond(&hanging, node->store);
    assert_true(beside_awaits_skeletons(home));
    sharechain_tidy(node->chain, 0);
    assert_true(home->other != NULL && !beside_awaits_skeletons(home));
    sharechain_other_discard(node->chain);
}
