// Records that are late, or exist but are wrong. Those of schema 1 have no checksum, so the store
// passes them on.
#include <string.h>
#include "sharechain/headers/state.h"
#include "sharechain/state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history/records.h"

// In the record of the root.
#define ROOT_TIP_AT      40
#define ROOT_SEGMENTS_AT 81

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
static enum found visit_empty_share(struct store *, const struct store_range *range)
{
    uint8_t key[RECORD_KEY_SIZE];
    persist_key(1, key);
    if (range->table == STORE_SHARES)
        range->visitor(range->context, key, sizeof key, nullptr, 0);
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
    struct buffer altered = buffer_init_fixed(value.data + value.size - grain.size, grain.size);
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
    uint8_t bytes[RECORD_KEY_SIZE + 1] = {};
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

VERSION_TEST(key_that_is_too_long_does_not_remove_the_share_whose_number_it_begins_with, 3)
{
    struct pair pair;
    uint8_t bytes[RECORD_KEY_SIZE + 1] = {};
    const struct bytes_view longer = {bytes, sizeof bytes};
    pair_open(&pair, state, 1);
    const struct hash256 tip = tip_of(&pair.a);
    key_of(bytes, 0, pair.a.chain->best->entry->record);
    record_put(pair.a.store, RECORD_SHARE, longer, longer);
    record_put(pair.a.store, RECORD_BODY, longer, longer);
    for (size_t i = 0; i < 2; i++) {
        port_node_restart(&pair.a);
        assert_tip(&pair.a, &tip);
        port_node_tidy(&pair.a, pair.clock_s);
    }
    pair_close(&pair);
}

VERSION_TEST(key_that_is_too_short_names_no_generation, 3)
{
    static const enum record_kind kinds[] = {RECORD_SHARE, RECORD_BODY};
    const struct bytes_view key = {(const uint8_t[]){0xff, 0xff, 0xff, 0xff}, 4};
    struct pair pair;
    pair_open(&pair, state, 1);
    for (size_t i = 0; i < 2; i++) {
        record_put(pair.a.store, kinds[i], key, key);
        port_node_restart(&pair.a);
        assert_int_equal(pair.a.chain->home->generation_last, 0);
    }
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

// The damaged copy looks like a share of the rules from before fast blocks.
UNIT_TEST(valid_share_stays_stored_if_a_second_record_of_its_anchor_looks_outdated)
{
    struct pair pair;
    struct pool pool;
    struct share share;
    uint8_t bytes[RECORD_KEY_SIZE];
    port_pool_version(&pool, 3);
    struct chain_params params = *pool.chain;
    params.fast_time = 1;
    pool.chain = &params;
    pair_open_with(&pair, &pool, 1);
    struct buffer value =
        value_of(&pair.a, RECORD_SHARE, key_of(bytes, 0, pair.a.chain->best->entry->record));
    assert_true(share_decode(&pair.pool, value.data + 32, value.size - 32, &share));
    share.coinbase_value = UINT64_MAX;
    struct buffer altered = buffer_init_fixed(value.data + 32, value.size - 32);
    share_encode(&share, &altered);
    record_put(pair.a.store, RECORD_SHARE, key_of(bytes, 0, ++pair.a.chain->last_record),
               first_bytes(&value, value.size));
    buffer_clear(&value);
    port_node_grow(&pair.a, &(struct port_growth){.links = 1, .scripts = 1}, &pair.clock_s);
    const struct hash256 tip = tip_of(&pair.a);
    for (size_t i = 0; i < 2; i++) {
        port_node_restart(&pair.a);
        assert_tip(&pair.a, &tip);
        port_node_tidy(&pair.a, pair.clock_s);
    }
    pair_close(&pair);
}

VERSION_TEST(share_on_an_invalid_header_is_damage_if_the_coin_has_no_fast_blocks, 3)
{
    struct pair pair;
    uint8_t bytes[RECORD_KEY_SIZE];
    pair_open(&pair, state, 1);
    const struct bytes_view key = key_of(bytes, 0, pair.a.chain->best->entry->record);
    struct buffer value = value_of(&pair.a, RECORD_SHARE, key);
    uint8_t *stored = value.data + 32 + share_header_at(&pair.pool);
    stored[4] ^= 1; // in prev
    struct header header = header_decode(stored);
    record_put(pair.a.store, RECORD_SHARE, key, first_bytes(&value, value.size));
    buffer_clear(&value);
    struct sharechain *chain = sharechain_new(&pair.a.env, &pair.pool, pair.a.store, nullptr);
    hash_set_add(&chain->headers->invalid, &header.prev);
    assert_true(sharechain_load(chain, &(struct error){}));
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

TWO_VERSIONS_TEST(failed_read_of_either_chain_refuses_the_load, 1, 3)
{
    struct pair pair;
    struct hanging_store hanging = {.late_count = 1};
    open_with_other_chain(&pair, state);
    store_end_start(pair.b.store); // or the store would repeat the read
    for (unsigned good = 0; hanging.late_count > 0; good++) {
        struct error error = {};
        struct sharechain *chain = sharechain_new(&pair.b.env, &pair.pool, pair.b.store, nullptr);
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

VERSION_TEST(load_takes_no_record_of_one_chain_for_a_lost_one_of_the_other, 3)
{
    struct pair pair;
    open_with_other_chain(&pair, state);
    port_node_restart(&pair.b);
    assert_int_equal(port_node_height(&pair.b), 1);
    assert_int_equal(sharechain_tip_height(sharechain_other(pair.b.chain)), 6);
    assert_false(tidy_has_records(&pair.b.chain->home->tidy));
    pair_close(&pair);
}

VERSION_TEST(load_of_newer_records_keeps_the_other_chain_that_it_has, 3)
{
    struct pair pair;
    open_with_other_chain(&pair, state);
    const struct sharechain *other = sharechain_other(pair.b.chain);
    assert_true(sharechain_load_newer(pair.b.chain));
    assert_ptr_equal(sharechain_other(pair.b.chain), other);
    assert_false(tidy_has_records(&pair.b.chain->home->tidy));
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

// The tests of a group share one pruned chain, and put back what they change.
static int open_pruned(void **state)
{
    struct pair *pair = test_malloc(sizeof *pair);
    pair_open_long(pair);
    port_node_tidy(&pair->a, pair->clock_s);
    *state = pair;
    return sharechain_root_height(pair->a.chain) == 0;
}

// Loads the store once more while one record has this value, and returns the height of the root.
static uint32_t root_with(struct port_node *node, enum record_kind kind, struct bytes_view key,
                          struct bytes_view value)
{
    struct error error = {};
    struct buffer root = value_of(node, RECORD_ROOT, RECORD_NO_KEY);
    struct buffer old = value_of(node, kind, key);
    record_put(node->store, kind, key, value);
    struct sharechain *chain = sharechain_new(&node->env, node->pool, node->store, nullptr);
    assert_true(sharechain_load(chain, &error));
    uint32_t height = sharechain_root_height(chain);
    sharechain_free(chain);
    record_put(node->store, kind, key, first_bytes(&old, old.size));
    record_put(node->store, RECORD_ROOT, RECORD_NO_KEY, first_bytes(&root, root.size));
    buffer_clear(&old);
    buffer_clear(&root);
    return height;
}

static void count_share(void *count, const struct credited_share *)
{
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
    struct buffer out = buffer_init(SIZE_MAX);
    assert_int_equal(sharechain_share_bytes(chain, &grain.id, &out), FOUND_NO);
    assert_int_equal(sharechain_link_shares(chain, &tip, count_share, &count), FOUND_NO);
    made_share_clear(&grain);
    pair_close(&pair);
}

VERSION_TEST(record_of_the_pool_that_is_cut_short_refuses_the_load, 3)
{
    struct pair pair;
    struct error error = {};
    pair_open(&pair, state, 1);
    record_put(pair.a.store, RECORD_POOL, RECORD_NO_KEY,
               (struct bytes_view){pair.pool.id.bytes, 31});
    struct sharechain *chain = sharechain_new(&pair.a.env, &pair.pool, pair.a.store, nullptr);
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
typeof(header_chain_read) __real_header_chain_read, __wrap_header_chain_read;

enum found __wrap_header_chain_read(const struct header_chain *chain, const struct hash256 *id,
                                    const struct header_node **node)
{
    *node = nullptr;
    return *is_header_late() ? FOUND_LATER : __real_header_chain_read(chain, id, node);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

// Lost records are removed, and these are intact.
VERSION_TEST(share_whose_header_is_late_refuses_the_load_and_is_not_lost, 3)
{
    struct pair pair;
    struct error error = {};
    pair_open(&pair, state, 1);
    struct sharechain *chain = sharechain_new(&pair.a.env, &pair.pool, pair.a.store, nullptr);
    *is_header_late() = true;
    bool is_loaded = sharechain_load(chain, &error);
    *is_header_late() = false;
    assert_false(is_loaded);
    assert_false(tidy_has_records(&chain->home->tidy));
    sharechain_free(chain);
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

static void count_announced(void *count, const struct new_share *)
{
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
    announce_candidate(chain, &candidate, nullptr);
    candidate.share = made.bytes;
    candidate.share_size--;
    announce_candidate(chain, &candidate, nullptr);
    assert_int_equal(count, 0);
    candidate.share_size++;
    announce_candidate(chain, &candidate, nullptr);
    assert_int_equal(count, 1);
    chain->events = events;
    made_share_clear(&made);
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
    struct buffer later = buffer_init(SKELETON_SIZE_MAX);
    assert_int_equal(skeleton_at(node->chain, height + 1, &later), FOUND_YES);
    const struct bytes_view key = key_of(bytes, 0, height);
    struct buffer own = value_of(node, RECORD_OLD_LINK, key);
    assert_int_equal(root_with(node, RECORD_OLD_LINK, key, first_bytes(&later, later.size)), 0);
    write_u8(&own, 0);
    assert_int_equal(root_with(node, RECORD_OLD_LINK, key, first_bytes(&own, own.size)), 0);
    buffer_clear(&later);
    buffer_clear(&own);
}

UNIT_TEST(more_shares_without_their_anchor_than_a_body_holds_are_reported)
{
    struct pair *pair = *state;
    struct port_node *node = &pair->a;
    uint8_t bytes[RECORD_KEY_SIZE];
    struct share share;
    const uint64_t last = node->chain->last_record, most = pair->pool.body_grains_max;
    struct buffer value =
        value_of(node, RECORD_SHARE, key_of(bytes, 0, node->chain->best->entry->record));
    assert_true(share_decode(&pair->pool, value.data + 32, value.size - 32, &share));
    share.info.anchor.bytes[0] ^= 1;
    struct buffer altered = buffer_init_fixed(value.data + 32, value.size - 32);
    share_encode(&share, &altered);
    for (uint64_t i = 1; i <= most + 1; i++) {
        record_put(node->store, RECORD_SHARE, key_of(bytes, 0, last + i),
                   first_bytes(&value, value.size));
        if (i < most)
            continue;
        struct sharechain *chain = sharechain_new(&node->env, node->pool, node->store, nullptr);
        assert_true(sharechain_load(chain, &(struct error){}));
        assert_int_equal(sharechain_load_found_damage(chain), i > most);
        sharechain_free(chain);
    }
    for (uint64_t i = 1; i <= most + 1; i++)
        record_remove(node->store, RECORD_SHARE, key_of(bytes, 0, last + i));
    buffer_clear(&value);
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
