// What pruning must keep: whole windows, the horizon, headers, and links whose skeleton is lost.
#include "sharechain/state.h"
#include "tests/support/test_log.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history/records.h"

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

UNIT_TEST(lost_skeleton_whose_window_is_pruned_is_not_rebuilt_and_is_logged_once)
{
    static struct test_log lines;
    struct pair pair;
    uint8_t bytes[RECORD_KEY_SIZE];
    pair_open_long(&pair);
    struct sharechain *chain = pair.a.chain;
    assert_int_equal(sharechain_prune(chain, 60), 60);
    record_remove(pair.a.store, RECORD_SKELETON,
                  key_of(bytes, 0, best_at(chain, 62)->entry->record));
    log_free(pair.a.env.log);
    pair.a.env.log = test_log_new(&lines, LOG_WARN);
    struct buffer out = buffer_init(SKELETON_SIZE_MAX);
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(skeleton_at(chain, 62, &out), FOUND_NO);
    assert_true(sharechain_is_damaged(chain));
    assert_int_equal(test_log_count(&lines, "skeleton"), 1);
    buffer_clear(&out);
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

UNIT_TEST(inclusions_of_trusted_links_are_freed_when_the_root_reaches_the_last_one)
{
    struct pair pair;
    pair_open_long(&pair);
    assert_int_equal(sharechain_prune(pair.a.chain, 2), 2);
    port_node_restart(&pair.a);
    struct sharechain *chain = pair.a.chain;
    chain->trust.whole_from = 4; // as if pruning had come close to it since
    assert_int_equal(sharechain_prune(chain, 1), 1);
    assert_non_null(chain->trust.early);
    assert_int_equal(sharechain_prune(chain, 1), 1);
    assert_null(chain->trust.early);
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
    assert_true(pool_finish(&pool, &(struct pool_error){}));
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
