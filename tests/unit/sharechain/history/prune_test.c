// Pruning: a node that removes old links must agree with one that keeps everything.
#include <stdlib.h>
#include <string.h>
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

struct pair {
    struct pool pool;
    struct port_node keeper, pruner;
    int64_t clock_s;
};

static void pair_open_with(struct pair *pair, uint64_t seed, const struct pool *pool)
{
    memset(pair, 0, sizeof(*pair));
    pair->pool = *pool;
    port_node_open(&pair->keeper, &pair->pool, seed);
    port_node_open(&pair->pruner, &pair->pool, seed + 1);
    pair->keeper.is_pruned_by_test = true;
    pair->pruner.is_pruned_by_test = true;
    pair->clock_s = pair->pool.genesis_time + 100;
    struct port_growth fast = {.links = 12, .seconds = 1, .block_links = 6, .scripts = 3};
    port_node_grow(&pair->keeper, &fast, &pair->clock_s);
}

static void pair_open(struct pair *pair, void **state, uint64_t seed)
{
    struct pool pool;
    port_pool(&pool);
    port_pool_for_pruning(&pool, state);
    pair_open_with(pair, seed, &pool);
}

static void pair_close(struct pair *pair)
{
    port_node_close(&pair->keeper);
    port_node_close(&pair->pruner);
}

static void learn(struct pair *pair, struct port_node *from, struct port_node *to)
{
    struct port_sync sync = {.from = from, .to = to, .source = 5, .clock_s = pair->clock_s};
    assert_true(port_sync_run(&sync));
}

static void grow(struct pair *pair, struct port_node *node, uint32_t links)
{
    struct port_growth growth = {
        .links = links,
        .grains = 3,
        .seconds = 30,
        .block_links = 9,
        .scripts = 9,
    };
    port_node_grow(node, &growth, &pair->clock_s);
}

// Both nodes mine at once. One loses and includes its losing links and their grains later.
static void race(struct pair *pair)
{
    int64_t clock_s = pair->clock_s;
    grow(pair, &pair->pruner, 2);
    pair->clock_s = clock_s;
    grow(pair, &pair->keeper, 3);
    learn(pair, &pair->keeper, &pair->pruner);
    grow(pair, &pair->pruner, 3);
    learn(pair, &pair->pruner, &pair->keeper);
}

// The next links make the pruner remove those of these races.
static void race_long_ago(struct pair *pair, size_t races)
{
    for (size_t i = 0; i < races; i++)
        race(pair);
    port_node_fill(&pair->keeper, PORT_KEPT_LINKS, &pair->clock_s);
    learn(pair, &pair->keeper, &pair->pruner);
}

static void prune_all(struct port_node *node)
{
    while (sharechain_prune(node->chain, 16) > 0) {
    }
}

static void prune_and_agree(const struct pool *pool)
{
    struct pair pair;
    pair_open_with(&pair, 1, pool);
    uint32_t root_before = 0;
    const bool is_by_work = pool->version < 3;
    if (!is_by_work)
        race_long_ago(&pair, 25);
    for (size_t i = 0; i < (is_by_work ? 120 : 25); i++) {
        race(&pair);
        prune_all(&pair.pruner);
        port_assert_equal(&pair.keeper, &pair.pruner);
        assert_true(sharechain_root_height(pair.pruner.chain) >= root_before);
        root_before = sharechain_root_height(pair.pruner.chain);
    }
    assert_true(root_before > (is_by_work ? 200 : 64));
    struct sharechain_counts kept = sharechain_counts(pair.keeper.chain);
    struct sharechain_counts pruned = sharechain_counts(pair.pruner.chain);
    assert_true(pruned.shares < kept.shares - 4 * root_before);
    assert_true(pruned.links < kept.links - root_before);
    // Memory and store have the same contents. Old versions keep the skeletons of removed links.
    assert_int_equal(port_node_entries(&pair.pruner, STORE_SHARES), pruned.shares - 1);
    assert_int_equal(port_node_entries(&pair.pruner, STORE_BODIES), pruned.links - 1);
    assert_int_equal(port_node_entries(&pair.pruner, STORE_SKELETONS), pruned.links - 1);
    assert_int_equal(port_node_entries(&pair.pruner, STORE_OLD_LINKS),
                     is_by_work ? 2 * root_before : 1);
    pair_close(&pair);
}

UNIT_TEST(chain_of_version_2_that_is_pruned_by_work_agrees_with_one_that_keeps_all)
{
    struct pool pool;
    port_pool_version(&pool, 2);
    prune_and_agree(&pool);
}

UNIT_TEST(pruned_chain_agrees_on_both_coins)
{
    struct pool pool;
    port_pool_aux(&pool);
    port_pool_shorten(&pool);
    prune_and_agree(&pool);
}

TWO_VERSIONS_TEST(disk_that_hangs_only_delays_pruning, 1, 3)
{
    struct pair pair;
    size_t delayed = 0;
    pair_open(&pair, state, 6);
    const bool is_by_work = pair.pool.version < 3;
    if (!is_by_work)
        race_long_ago(&pair, 15);
    for (size_t i = 0; i < (is_by_work ? 120 : 20); i++) {
        struct hanging_store hanging;
        uint32_t root = sharechain_root_height(pair.pruner.chain);
        race(&pair);
        hanging_store_hang(&hanging, pair.pruner.store);
        assert_int_equal(sharechain_prune(pair.pruner.chain, 16), 0);
        hanging_store_respond(&hanging, pair.pruner.store);
        assert_int_equal(sharechain_root_height(pair.pruner.chain), root);
        prune_all(&pair.pruner);
        delayed += sharechain_root_height(pair.pruner.chain) > root;
        port_assert_equal(&pair.keeper, &pair.pruner);
    }
    assert_true(delayed > 0);
    pair_close(&pair);
}

// Grains of an abandoned link can be credited again, even if its body cannot be read meanwhile. A
// restart finds them all.
TWO_VERSIONS_TEST(disk_that_hangs_during_a_reorganisation_costs_no_credit, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 7);
    // Otherwise the first race would fork at link 0, 15 links below the winner. With a horizon of
    // 10, no link may include the loser's shares (protocol section 7, rule 2), whatever the disk
    // does. They would stay loose for another horizon and be counted in the next round.
    learn(&pair, &pair.keeper, &pair.pruner);
    for (size_t i = 0; i < 20; i++) {
        struct hanging_store hanging;
        int64_t clock_s = pair.clock_s;
        grow(&pair, &pair.pruner, 2);
        pair.clock_s = clock_s;
        grow(&pair, &pair.keeper, 3);
        size_t tip_changes = pair.pruner.tip_changes;
        hanging_store_hang(&hanging, pair.pruner.store);
        learn(&pair, &pair.keeper, &pair.pruner);
        hanging_store_respond(&hanging, pair.pruner.store);
        assert_true(pair.pruner.tip_changes > tip_changes);
        struct sharechain_counts before = sharechain_counts(pair.pruner.chain);
        port_node_restart(&pair.pruner);
        struct sharechain_counts after = sharechain_counts(pair.pruner.chain);
        assert_int_equal(before.loose, after.loose);
        assert_int_equal(before.loose, 2 + 2 * 3);
        grow(&pair, &pair.pruner, 3);
        learn(&pair, &pair.pruner, &pair.keeper);
    }
    pair_close(&pair);
}

TWO_VERSIONS_TEST(pruned_store_gives_the_same_state_again, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 2);
    const bool is_by_work = pair.pool.version < 3;
    if (!is_by_work)
        race_long_ago(&pair, 25);
    for (size_t i = 0; i < (is_by_work ? 100 : 30); i++) {
        race(&pair);
        prune_all(&pair.pruner);
        if (i % 10 != 9)
            continue;
        struct sharechain_counts before = sharechain_counts(pair.pruner.chain);
        uint32_t root = sharechain_root_height(pair.pruner.chain);
        port_node_restart(&pair.pruner);
        struct sharechain_counts after = sharechain_counts(pair.pruner.chain);
        assert_int_equal(sharechain_root_height(pair.pruner.chain), root);
        assert_int_equal(before.shares, after.shares);
        assert_int_equal(before.links, after.links);
        assert_int_equal(before.scripts, after.scripts);
        assert_int_equal(before.loose, after.loose);
        port_assert_equal(&pair.keeper, &pair.pruner);
    }
    assert_true(sharechain_root_height(pair.pruner.chain) > 100);
    pair_close(&pair);
}

// If a window is shorter than the horizon, a late grain is paid by a window that ended long before.
// Only the old versions prune by the length of such a window.
UNIT_TEST(late_grain_is_judged_after_a_restart)
{
    struct pair pair;
    struct pool pool;
    port_pool_window(&pool, 100000);
    pool.version = 1;
    pair_open_with(&pair, 9, &pool);
    struct port_node *node = &pair.keeper;
    grow(&pair, node, 600);
    prune_all(node);
    struct made_share late[200];
    size_t count = 0;
    // Runs until links have just been pruned and only the necessary ones remain.
    for (bool is_pruned = false; !is_pruned || count < pair.pool.horizon; count++) {
        struct maker_spec spec = {
            .prev = header_chain_best(sharechain_headers(node->chain))->id,
            .now = {pair.clock_s * 1000},
            .script = maker_script(1),
            .want = MAKER_GRAIN,
        };
        assert_true(count < 200 && maker_share(node->chain, &spec, &late[count]));
        uint32_t root = sharechain_root_height(node->chain);
        grow(&pair, node, 1);
        prune_all(node);
        is_pruned = sharechain_root_height(node->chain) > root;
    }
    port_node_restart(node);
    assert_int_equal(maker_add(node->chain, &late[count - pair.pool.horizon], 5), VERDICT_VALID);
    while (count > 0)
        made_share_clear(&late[--count]);
    pair_close(&pair);
}

TWO_VERSIONS_TEST(work_of_one_call_is_bounded, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 3);
    assert_int_equal(sharechain_prune(pair.keeper.chain, 100), 0);
    port_node_fill(&pair.keeper, PORT_KEPT_LINKS + 290, &pair.clock_s);
    uint32_t root = 0;
    size_t count;
    while ((count = sharechain_prune(pair.keeper.chain, 7)) > 0) {
        assert_true(count <= 7);
        root += (uint32_t)count;
        assert_int_equal(sharechain_root_height(pair.keeper.chain), root);
    }
    assert_true(root > 200);
    // The node prunes by itself, a few links at a time.
    grow(&pair, &pair.keeper, 200);
    chain_port_tick(pair.keeper.port, port_now(pair.clock_s));
    assert_in_range(sharechain_root_height(pair.keeper.chain), root + 1, root + 64);
    port_node_tidy(&pair.keeper, pair.clock_s);
    assert_true(sharechain_root_height(pair.keeper.chain) > root + 100);
    pair_close(&pair);
}

// kill -9 during a removal: the new root is written first, obsolete data is removed after it.
TWO_VERSIONS_TEST(interrupted_removal_is_finished_at_the_next_start, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 4);
    grow(&pair, &pair.keeper, 100);
    port_node_fill(&pair.keeper, PORT_KEPT_LINKS + 100, &pair.clock_s);
    struct port_node *node = &pair.keeper;
    // A stored share that will be below the root.
    struct link_view view;
    assert_true(sharechain_link_at(node->chain, 20, &view));
    struct buffer share = buffer_init(CHAIN_SHARE_MAX + 32);
    write_bytes(&share, view.id.bytes, 32);
    assert_true(sharechain_share_bytes(node->chain, &view.id, &share) == FOUND_YES);
    prune_all(node);
    assert_true(sharechain_root_height(node->chain) > 20);
    size_t count = port_node_entries(node, STORE_SHARES);
    uint8_t key[8] = {0, 0, 0, 0, 0, 0, 0, 1};
    store_put(node->store, STORE_SHARES, key, sizeof(key), share.data, share.size);
    port_node_restart(node);
    port_assert_clean(node, pair.clock_s);
    assert_int_equal(port_node_entries(node, STORE_SHARES), count);
    buffer_clear(&share);
    pair_close(&pair);
}

TWO_VERSIONS_TEST(store_that_cannot_be_read_is_left_as_it_is, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 10);
    grow(&pair, &pair.keeper, 100);
    port_node_fill(&pair.keeper, PORT_KEPT_LINKS + 100, &pair.clock_s);
    struct port_node *node = &pair.keeper;
    prune_all(node);
    uint32_t root = sharechain_root_height(node->chain);
    assert_true(root > 20);
    // The root's skeleton, whose key begins with serial number 0, cannot be read for a while.
    struct hanging_store hanging;
    struct error error;
    size_t shares = port_node_entries(node, STORE_SHARES);
    hanging_store_hang_from(&hanging, node->store, 0);
    struct sharechain *chain = sharechain_new(&node->env, &pair.pool, node->store, nullptr);
    assert_false(sharechain_load(chain, &error));
    sharechain_free(chain);
    hanging_store_respond(&hanging, node->store);
    assert_int_equal(port_node_entries(node, STORE_SHARES), shares);
    port_node_restart(node);
    assert_int_equal(sharechain_root_height(node->chain), root);
    pair_close(&pair);
}

UNIT_TEST(version_1_serves_links_below_the_root_as_skeletons_and_does_not_take_them)
{
    struct pair pair;
    struct pool pool;
    port_pool_version(&pool, 1);
    pair_open_with(&pair, 5, &pool);
    grow(&pair, &pair.keeper, 20);
    learn(&pair, &pair.keeper, &pair.pruner);
    struct port_node *node = &pair.pruner;
    grow(&pair, node, 550);
    prune_all(node);
    uint32_t root = sharechain_root_height(node->chain);
    assert_true(root > 30);
    struct link_view old, none;
    assert_true(sharechain_link_at(pair.keeper.chain, 20, &old));
    assert_false(sharechain_link_at(node->chain, 20, &none));
    assert_int_equal(node->table.is_old_link(node->table.context, &old.id), FOUND_YES);
    assert_false(node->table.has_share(node->table.context, &old.id));
    struct buffer bytes = buffer_init(CHAIN_SHARE_MAX);
    assert_int_equal(node->table.share_bytes(node->table.context, &old.id, &bytes), FOUND_NO);
    assert_int_equal(pair.keeper.table.share_bytes(pair.keeper.table.context, &old.id, &bytes),
                     FOUND_YES);
    struct share_arrival arrival = {
        .source = 1,
        .bytes = bytes.data,
        .size = bytes.size,
        .is_sync = true,
    };
    assert_int_equal(node->table.add_share(node->table.context, &arrival, port_now(pair.clock_s)),
                     VERDICT_IGNORED);
    buffer_clear(&bytes);
    // An id of a locator that is read late is not passed over.
    struct link_view tip = sharechain_tip(node->chain);
    store_end_start(node->store);
    for (size_t count = 2; count <= 3; count++) {
        const struct locator locator = {(struct hash256[]){old.id, {{1}}, tip.id}, count};
        struct hanging_store hanging;
        hanging_store_delay(&hanging, node->store, 100);
        enum found found = sharechain_common_height(node->chain, &locator, &none.id, &none.height);
        hanging_store_respond(&hanging, node->store);
        assert_int_equal(found, FOUND_LATER);
    }
    // From an old link and from link 1: one chain of skeletons up to the tip.
    pair.keeper.is_pruned_by_test = false;
    learn(&pair, node, &pair.keeper);
    port_assert_equal(node, &pair.keeper);
    struct port_node fresh;
    port_node_open(&fresh, &pair.pool, 77);
    learn(&pair, node, &fresh);
    port_assert_equal(node, &fresh);
    port_node_close(&fresh);
    pair_close(&pair);
}

TWO_VERSIONS_TEST(copies_that_wait_for_what_is_gone_are_dropped, 1, 3)
{
    struct pair pair;
    pair_open(&pair, state, 8);
    grow(&pair, &pair.keeper, 20);
    struct port_node *node = &pair.keeper;
    struct link_view link;
    struct share share;
    uint8_t bytes[CHAIN_SHARE_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    assert_true(sharechain_link_at(node->chain, 30, &link));
    assert_true(sharechain_share_bytes(node->chain, &link.id, &out) == FOUND_YES);
    assert_true(share_decode(&pair.pool, bytes, out.size, &share));
    memset(share.info.anchor.bytes, 0x11, 32); // an unknown link on a losing branch
    buffer_reset(&out);
    share_encode(&share, &out);
    struct share_arrival arrival = {.source = 3, .bytes = bytes, .size = out.size};
    assert_int_equal(node->table.add_share(node->table.context, &arrival, port_now(pair.clock_s)),
                     VERDICT_UNKNOWN);
    port_node_fill(node, PORT_KEPT_LINKS + 100, &pair.clock_s);
    struct sharechain_counts counts = sharechain_counts(node->chain);
    assert_int_equal(counts.waiting, 1);
    prune_all(node);
    assert_true(sharechain_root_height(node->chain) > 30);
    counts = sharechain_counts(node->chain);
    assert_int_equal(counts.waiting, 0);
    pair_close(&pair);
}
