// Pruned starts: a node that accepts old links on proof alone must agree with a node that has the
// whole chain.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include "sharechain/state.h"
#include "tests/support/hanging_store.h"
#include "tests/unit/node/chain_port/chain_port_fixture.h"
#include "tests/unit/sharechain/killed_store.h"

struct pair {
    struct pool pool;
    struct port_node a, b;
    int64_t clock_s;
    struct port_sync sync; // from a to b
};

static void pair_open_with(struct pair *pair, uint64_t seed, const struct pool *pool)
{
    memset(pair, 0, sizeof(*pair));
    pair->pool = *pool;
    port_node_open(&pair->a, &pair->pool, seed);
    port_node_open(&pair->b, &pair->pool, seed + 1);
    pair->clock_s = pair->pool.genesis_time + 100;
    struct port_growth fast = {.links = 12, .seconds = 1, .block_links = 6, .scripts = 3};
    port_node_grow(&pair->a, &fast, &pair->clock_s);
    pair->sync = (struct port_sync){.from = &pair->a, .to = &pair->b, .source = 7};
}

static void pair_open(struct pair *pair, uint64_t seed)
{
    struct pool pool;
    port_pool(&pool);
    pair_open_with(pair, seed, &pool);
}

static void pair_close(struct pair *pair)
{
    port_node_close(&pair->a);
    port_node_close(&pair->b);
}

static void grow(struct pair *pair, uint32_t links)
{
    struct port_growth growth = {
        .links = links,
        .grains = 4,
        .seconds = 30,
        .block_links = 11,
        .scripts = 9,
    };
    port_node_grow(&pair->a, &growth, &pair->clock_s);
    pair->sync.clock_s = pair->clock_s;
}

static void take_two_windows(const struct pool *pool)
{
    struct pair pair;
    pair_open_with(&pair, 1, pool);
    grow(&pair, 700);
    assert_true(port_sync_run(&pair.sync));
    uint32_t root = sharechain_root_height(pair.b.chain);
    assert_true(root > 100);
    port_assert_equal(&pair.a, &pair.b);
    // It continues like any other node, and can restart.
    grow(&pair, 30);
    assert_true(port_sync_run(&pair.sync));
    port_assert_equal(&pair.a, &pair.b);
    assert_int_equal(sharechain_root_height(pair.b.chain), root);
    port_node_restart(&pair.b);
    port_assert_equal(&pair.a, &pair.b);
    for (size_t i = 0; i < 20; i++) {
        grow(&pair, 20);
        assert_true(port_sync_run(&pair.sync));
        while (sharechain_prune(pair.b.chain, 10) > 0) {
        }
        port_assert_equal(&pair.a, &pair.b);
    }
    assert_true(sharechain_root_height(pair.b.chain) > root + 200);
    port_node_restart(&pair.b);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

static void new_node_takes_two_windows_and_agrees(void **state)
{
    (void)state;
    struct pool pool;
    port_pool(&pool);
    take_two_windows(&pool);
    port_pool_aux(&pool);
    take_two_windows(&pool);
}

static void node_that_was_away_for_long_begins_anew(void **state)
{
    (void)state;
    struct pair pair;
    pair_open(&pair, 2);
    grow(&pair, 100);
    assert_true(port_sync_run(&pair.sync));
    assert_int_equal(sharechain_root_height(pair.b.chain), 0);
    grow(&pair, 700);
    while (sharechain_prune(pair.a.chain, 100) > 0) {
    }
    assert_true(port_sync_run(&pair.sync));
    port_assert_equal(&pair.a, &pair.b);
    uint32_t root = sharechain_root_height(pair.b.chain);
    assert_true(root > 200);
    // Disconnected once more: old links in three segments, served as one chain.
    grow(&pair, 600);
    while (sharechain_prune(pair.a.chain, 100) > 0) {
    }
    assert_true(port_sync_run(&pair.sync));
    assert_true(sharechain_root_height(pair.b.chain) > root + 200);
    port_node_restart(&pair.b);
    port_assert_equal(&pair.a, &pair.b);
    struct port_node c;
    port_node_open(&c, &pair.pool, 5);
    struct port_sync sync = {.from = &pair.b, .to = &c, .source = 1, .clock_s = pair.clock_s};
    assert_true(port_sync_run(&sync));
    port_assert_equal(&pair.a, &c);
    port_node_close(&c);
    pair_close(&pair);
}

// Each absence creates a segment of old links. Their number is limited.
static void node_that_was_away_very_often_begins_anew_all_the_same(void **state)
{
    (void)state;
    struct pair pair;
    pair_open(&pair, 10);
    grow(&pair, 700);
    assert_true(port_sync_run(&pair.sync));
    struct sharechain *chain = pair.b.chain;
    uint32_t root = sharechain_root_height(chain);
    uint32_t serial = chain->old_segments[0].serial;
    uint8_t bytes[SKELETON_SIZE_MAX];
    struct buffer skeleton;
    buffer_init_fixed(&skeleton, bytes, sizeof(bytes));
    for (uint32_t i = 1; i < OLD_SEGMENTS_MAX; i++) {
        chain->old_segments[i] = (struct old_segment){.above = 3 * i, .serial = 1000 + i};
        uint32_t end = i + 1 < OLD_SEGMENTS_MAX ? 3 * i + 3 : 712;
        for (uint32_t height = 3 * i + 1; height <= end; height++) {
            buffer_reset(&skeleton);
            assert_true(sharechain_proof_get(chain, serial, height, &skeleton));
            struct bytes_view view = {bytes, skeleton.size};
            sharechain_proof_put(chain, 1000 + i, height, &view);
        }
    }
    chain->old_segments_count = OLD_SEGMENTS_MAX;
    chain->home->serial_last = 2000;
    grow(&pair, 600);
    while (sharechain_prune(pair.a.chain, 100) > 0) {
    }
    // If the segment to merge cannot be read, the node waits instead of losing its links.
    struct hanging_store hanging;
    hanging_store_hang_from(&hanging, pair.b.store, 1001);
    assert_false(port_sync_run(&pair.sync));
    hanging_store_respond(&hanging, pair.b.store);
    assert_int_equal(chain->old_segments_count, OLD_SEGMENTS_MAX);
    assert_true(port_sync_run(&pair.sync));
    assert_true(sharechain_root_height(chain) > root + 200);
    port_assert_equal(&pair.a, &pair.b);
    // The first short segment was merged into the one before it, and all are served as one chain.
    buffer_reset(&skeleton);
    assert_false(sharechain_proof_get(chain, 1001, 4, &skeleton));
    port_node_restart(&pair.b);
    struct port_node c;
    port_node_open(&c, &pair.pool, 11);
    struct port_sync sync = {.from = &pair.b, .to = &c, .source = 1, .clock_s = pair.clock_s};
    assert_true(port_sync_run(&sync));
    port_assert_equal(&pair.a, &c);
    port_node_close(&c);
    pair_close(&pair);
}

// If a window is shorter than the horizon, a late grain is paid by a window that ended long before.
static void check_late_grain(uint64_t seed, const struct port_growth *before)
{
    struct pair pair;
    struct pool pool;
    port_pool_window(&pool, 400000);
    pair_open_with(&pair, seed, &pool);
    grow(&pair, 600);
    port_node_grow(&pair.a, before, &pair.clock_s);
    struct made_share late;
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(pair.a.chain))->id,
        .now = {pair.clock_s * 1000},
        .script = maker_script(1),
        .want = MAKER_GRAIN,
    };
    assert_true(maker_share(pair.a.chain, &spec, &late));
    grow(&pair, pair.pool.horizon - 2u);
    assert_true(port_sync_run(&pair.sync));
    assert_true(sharechain_root_height(pair.b.chain) > 0);
    assert_int_equal(maker_add(pair.a.chain, &late, 5), VERDICT_VALID);
    assert_int_equal(maker_add(pair.b.chain, &late, 5), VERDICT_VALID);
    grow(&pair, 3);
    assert_true(port_sync_run(&pair.sync));
    port_assert_equal(&pair.a, &pair.b);
    made_share_clear(&late);
    pair_close(&pair);
}

static void late_grain_is_judged_after_a_pruned_start(void **state)
{
    (void)state;
    struct port_growth even = {
        .links = 100, .grains = 4, .seconds = 30, .block_links = 11, .scripts = 9};
    check_late_grain(12, &even);
    // Links without other grains: a window needs several times as many links as their work
    // suggests.
    struct port_growth bare = {.links = 100, .seconds = 30, .block_links = 11, .scripts = 9};
    check_late_grain(13, &bare);
}

static void start_that_was_interrupted_goes_on(void **state)
{
    (void)state;
    struct pair pair;
    pair_open(&pair, 3);
    grow(&pair, 700);
    for (uint32_t after = 1; after < 93; after += 23) {
        pair.sync.links_max = after;
        assert_true(port_sync_run(&pair.sync));
        port_node_restart(&pair.b);
    }
    pair.sync.links_max = 0;
    assert_true(port_sync_run(&pair.sync));
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

// ---- Dishonest peers

static const struct pool version_1 = {.version = 1};

struct liar {
    uint32_t from, to;     // link heights
    struct hash256 spared; // the only share at these heights that it leaves as it is
    size_t lies;
};

// Changes a share to pay another miner.
static void steal(void *context, uint8_t *bytes, size_t size)
{
    struct liar *liar = context;
    struct hash256 id;
    struct share share;
    struct buffer out;
    assert_true(share_decode(&version_1, bytes, size, &share));
    header_id(share.header, &id);
    if (share.info.link_height < liar->from || share.info.link_height > liar->to ||
        hash_equal(&id, &liar->spared))
        return;
    share.info.payout_script.bytes[21] ^= 0x55;
    buffer_init_fixed(&out, bytes, size);
    share_encode(&share, &out);
    assert_false(out.failed);
    liar->lies++;
}

// Claims about links that cannot be checked yet, although much depends on them.
static struct liar liar_about_trusted_links(const struct pair *pair)
{
    uint32_t height = port_node_height(&pair->a);
    return (struct liar){.from = height - 150, .to = height - 145};
}

static void stolen_grains_are_found_out_and_fetched_again(void **state)
{
    (void)state;
    struct pair pair;
    pair_open(&pair, 4);
    grow(&pair, 700);
    struct liar liar = liar_about_trusted_links(&pair);
    pair.sync.meddle = steal;
    pair.sync.context = &liar;
    assert_true(port_sync_run(&pair.sync));
    assert_true(liar.lies > 10);
    assert_int_equal(port_node_height(&pair.b), 0);
    assert_int_equal(sharechain_root_height(pair.b.chain), 0);
    assert_int_equal(port_node_entries(&pair.b, STORE_SHARES), 0);
    assert_int_equal(port_node_entries(&pair.b, STORE_OLD_LINKS), 0);
    pair.sync.meddle = NULL;
    assert_true(port_sync_run(&pair.sync));
    port_assert_equal(&pair.a, &pair.b);
    port_node_restart(&pair.b);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

// What the first peer sent contradicts the correct shares of the second one.
static void honest_peer_is_not_penalised_for_the_lies_of_another(void **state)
{
    (void)state;
    struct pair pair;
    pair_open(&pair, 4);
    grow(&pair, 700);
    struct liar liar = liar_about_trusted_links(&pair);
    pair.sync.meddle = steal;
    pair.sync.context = &liar;
    pair.sync.links_max = 280;
    assert_true(port_sync_run(&pair.sync));
    assert_true(port_node_height(&pair.b) > liar.to);
    pair.sync.source++;
    pair.sync.meddle = NULL;
    pair.sync.links_max = 0;
    assert_true(port_sync_run(&pair.sync));
    assert_int_equal(port_node_height(&pair.b), 0);
    assert_int_equal(pair.sync.faults, 0);
    assert_true(port_sync_run(&pair.sync));
    assert_int_equal(pair.sync.faults, 0);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

// Uses a store whose last puts can be lost.
static void pair_open_killed(struct pair *pair, uint64_t seed)
{
    pair_open(pair, seed);
    struct store *first = pair->b.store;
    pair->b.store = killed_store_new(NULL);
    port_node_restart(&pair->b);
    store_close(first);
}

// Kills the program while this many eighths of the puts since `before` are not on disk.
static void kill_and_restart(struct port_node *node, uint64_t before, uint64_t eighths_lost)
{
    struct sharechain_counts counts;
    sharechain_counts(node->chain, &counts);
    killed_store_kill(node->store, (size_t)((counts.sequence - before) * eighths_lost / 8));
    port_node_restart(node);
    sharechain_counts(node->chain, &counts);
    assert_int_equal(counts.waiting, 0);
}

static void interrupted_beginning_leaves_nothing_that_waits(void **state)
{
    (void)state;
    for (uint64_t eighths_lost = 1; eighths_lost < 8; eighths_lost++) {
        struct pair pair;
        struct sharechain_counts before;
        pair_open_killed(&pair, 20 + eighths_lost);
        grow(&pair, 150);
        assert_true(port_sync_run(&pair.sync));
        grow(&pair, 700);
        sharechain_counts(pair.b.chain, &before);
        pair.sync.links_max = 1;
        assert_true(port_sync_run(&pair.sync));
        assert_true(sharechain_root_height(pair.b.chain) > 0);
        kill_and_restart(&pair.b, before.sequence, eighths_lost);
        pair.sync.links_max = 0;
        assert_true(port_sync_run(&pair.sync));
        port_assert_equal(&pair.a, &pair.b);
        pair_close(&pair);
    }
}

// Discards the share-chain as above, and kills the program before all of it is on disk.
static void check_interrupted_end(uint64_t seed, uint64_t eighths_lost)
{
    struct pair pair;
    struct sharechain_counts before, after = {0};
    pair_open_killed(&pair, seed);
    grow(&pair, 700);
    struct liar liar = liar_about_trusted_links(&pair);
    pair.sync.meddle = steal;
    pair.sync.context = &liar;
    port_sync_begin(&pair.sync);
    do {
        before = after;
        assert_true(port_sync_step(&pair.sync));
        sharechain_counts(pair.b.chain, &after);
    } while (before.links == 0 || after.links > 0);
    port_sync_end(&pair.sync);
    kill_and_restart(&pair.b, before.sequence, eighths_lost);
    pair.sync.meddle = NULL;
    for (size_t i = 0; i < 3; i++)
        port_sync_run(&pair.sync);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

static void interrupted_end_of_a_wrong_chain_leaves_nothing_that_waits(void **state)
{
    (void)state;
    for (uint64_t eighths_lost = 1; eighths_lost < 8; eighths_lost += 2)
        check_interrupted_end(13 + eighths_lost, eighths_lost);
}

static void shares_after_the_trusted_ones_are_all_checked(void **state)
{
    (void)state;
    struct pair pair;
    pair_open(&pair, 5);
    grow(&pair, 700);
    assert_true(port_sync_run(&pair.sync));
    uint32_t height = port_node_height(&pair.b);
    grow(&pair, 3);
    struct link_view next;
    assert_true(sharechain_link_at(pair.a.chain, height + 1, &next));
    struct liar liar = {.from = height + 1, .to = height + 1, .spared = next.id};
    pair.sync.meddle = steal;
    pair.sync.context = &liar;
    assert_true(port_sync_run(&pair.sync));
    // The link credits grains that were refused.
    assert_int_equal(port_node_height(&pair.b), height);
    pair.sync.meddle = NULL;
    assert_true(port_sync_run(&pair.sync));
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

// While data is accepted on trust, a share with a false payout list must still be refused.
static void trust_ends_when_the_proven_chain_is_here(void **state)
{
    (void)state;
    struct pair pair;
    pair_open(&pair, 8);
    grow(&pair, 700);
    // An altered old share that b does not have: a grain that no link included.
    struct made_share made;
    struct maker_spec spec = {
        .prev = header_chain_best(sharechain_headers(pair.a.chain))->id,
        .now = {pair.clock_s * 1000},
        .script = maker_script(1),
        .want = MAKER_GRAIN,
    };
    assert_true(maker_share(pair.a.chain, &spec, &made));
    grow(&pair, 300);
    struct liar liar = {.from = 1, .to = UINT32_MAX};
    steal(&liar, made.bytes, made.size);
    struct share_arrival arrival = {
        .source = 9,
        .bytes = made.bytes,
        .size = made.size,
        .is_sync = true,
    };
    struct network_chain *table = &pair.b.table;
    pair.sync.links_max = 200;
    assert_true(port_sync_run(&pair.sync));
    assert_true(sharechain_root_height(pair.b.chain) < 712);
    port_node_restart(&pair.b);
    pair.sync.links_max = 0;
    assert_true(port_sync_run(&pair.sync));
    port_assert_equal(&pair.a, &pair.b);
    struct share share;
    struct window_view window;
    assert_true(share_decode(&pair.pool, made.bytes, made.size, &share));
    assert_false(sharechain_window(pair.b.chain, &share.info.anchor, &window));
    assert_int_equal(table->add_share(table->context, &arrival, port_now(pair.clock_s)),
                     VERDICT_UNKNOWN);
    port_node_restart(&pair.b);
    assert_int_equal(table->add_share(pair.b.table.context, &arrival, port_now(pair.clock_s)),
                     VERDICT_UNKNOWN);
    made_share_clear(&made);
    pair_close(&pair);
}

// An altered copy arrives before each correct one.
struct spoiler {
    struct pair *pair;
    size_t copies;
};

static void spoil(void *context, uint8_t *bytes, size_t size)
{
    struct spoiler *spoiler = context;
    uint8_t altered[SHARE_SIZE_MAX];
    struct share share;
    struct buffer out;
    assert_true(share_decode(&spoiler->pair->pool, bytes, size, &share));
    share.coinbase_value = 0;
    buffer_init_fixed(&out, altered, sizeof(altered));
    share_encode(&share, &out);
    struct share_arrival arrival = {
        .source = 9, .bytes = altered, .size = out.size, .is_sync = true};
    struct network_chain *table = &spoiler->pair->b.table;
    enum verdict verdict =
        table->add_share(table->context, &arrival, port_now(spoiler->pair->clock_s));
    assert_int_not_equal(verdict, VERDICT_VALID);
    spoiler->copies++;
}

static void altered_copies_spoil_no_id_while_much_is_taken_on_trust(void **state)
{
    (void)state;
    struct pair pair;
    pair_open(&pair, 9);
    grow(&pair, 700);
    struct spoiler spoiler = {.pair = &pair};
    pair.sync.meddle = spoil;
    pair.sync.context = &spoiler;
    assert_true(port_sync_run(&pair.sync));
    assert_true(spoiler.copies > 100);
    port_assert_equal(&pair.a, &pair.b);
    pair_close(&pair);
}

// ---- Proofs and the store

static void prove_most(struct pair *pair)
{
    port_sync_begin(&pair->sync);
    while (port_node_entries(&pair->b, STORE_OLD_LINKS) < 2 * 2000) // of 2 * 2512
        assert_true(port_sync_step(&pair->sync));
}

static void proof_that_is_not_followed_leaves_nothing(void **state)
{
    (void)state;
    struct pair pair;
    pair_open(&pair, 6);
    struct port_growth easy = {.links = 2500, .seconds = 30, .block_links = 100, .scripts = 3};
    port_node_grow(&pair.a, &easy, &pair.clock_s);
    pair.sync.clock_s = pair.clock_s;
    port_node_give_headers(&pair.b, &pair.a);
    size_t meta = port_node_entries(&pair.b, STORE_META);
    prove_most(&pair);
    assert_false(port_sync_end(&pair.sync));
    assert_int_equal(port_node_entries(&pair.b, STORE_OLD_LINKS), 0);
    assert_int_equal(port_node_entries(&pair.b, STORE_META), meta);
    // The same, with a kill in between.
    prove_most(&pair);
    struct sharechain *again = sharechain_new(&pair.b.env, &pair.pool, pair.b.store, NULL);
    char error[256] = "";
    assert_true(sharechain_load(again, error, sizeof(error)));
    sharechain_free(again);
    assert_int_equal(port_node_entries(&pair.b, STORE_OLD_LINKS), 0);
    assert_int_equal(port_node_entries(&pair.b, STORE_META), meta);
    assert_false(port_sync_end(&pair.sync));
    pair_close(&pair);
}

static void links_of_little_credit_are_fetched_from_further_back(void **state)
{
    (void)state;
    struct pair pair;
    struct pool pool;
    port_pool_window(&pool, 4500000);
    pair_open_with(&pair, 7, &pool);
    // No grains: a link credits a quarter of its work, so a window needs four times as many links.
    struct port_growth bare = {.links = 1500, .seconds = 30, .block_links = 11, .scripts = 3};
    port_node_grow(&pair.a, &bare, &pair.clock_s);
    pair.sync.clock_s = pair.clock_s;
    assert_true(port_sync_run(&pair.sync));
    uint32_t root = sharechain_root_height(pair.b.chain);
    // It cannot judge the next link, and starts again.
    grow(&pair, 1);
    for (size_t i = 0; i < 4; i++)
        port_sync_run(&pair.sync);
    port_assert_equal(&pair.a, &pair.b);
    assert_in_range(sharechain_root_height(pair.b.chain), 1, root - 200);
    pair_close(&pair);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(new_node_takes_two_windows_and_agrees),
        cmocka_unit_test(node_that_was_away_for_long_begins_anew),
        cmocka_unit_test(node_that_was_away_very_often_begins_anew_all_the_same),
        cmocka_unit_test(late_grain_is_judged_after_a_pruned_start),
        cmocka_unit_test(start_that_was_interrupted_goes_on),
        cmocka_unit_test(stolen_grains_are_found_out_and_fetched_again),
        cmocka_unit_test(honest_peer_is_not_penalised_for_the_lies_of_another),
        cmocka_unit_test(interrupted_beginning_leaves_nothing_that_waits),
        cmocka_unit_test(interrupted_end_of_a_wrong_chain_leaves_nothing_that_waits),
        cmocka_unit_test(shares_after_the_trusted_ones_are_all_checked),
        cmocka_unit_test(trust_ends_when_the_proven_chain_is_here),
        cmocka_unit_test(altered_copies_spoil_no_id_while_much_is_taken_on_trust),
        cmocka_unit_test(proof_that_is_not_followed_leaves_nothing),
        cmocka_unit_test(links_of_little_credit_are_fetched_from_further_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
