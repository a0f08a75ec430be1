// The share-chain's views of its shares: pages, weights, and the shares that a link credits.
#include <string.h>
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

#define LOOSE      3
#define SHARES_MAX 400

// The node `a` has loose grains of script 1.
struct scene {
    struct pair pair;
    struct sharechain *chain;
    struct hash256 loose[LOOSE];
};

struct seen {
    struct share_view views[SHARES_MAX];
    size_t count;
};

static int set_up(void **state)
{
    struct scene *scene = test_malloc(sizeof *scene);
    struct pool pool;
    port_pool(&pool);
    pair_open_with(&scene->pair, &pool, 1);
    pair_grow(&scene->pair, &scene->pair.a, 20);
    scene->chain = scene->pair.a.chain;
    for (size_t i = 0; i < LOOSE; i++) {
        struct made_share made = pair_make(&scene->pair, &scene->pair.a, MAKER_GRAIN);
        assert_int_equal(maker_add(scene->chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
        scene->loose[i] = made.id;
        made_share_clear(&made);
    }
    *state = scene;
    return 0;
}

static int tear_down(void **state)
{
    pair_close(&((struct scene *)*state)->pair);
    test_free(*state);
    return 0;
}

static void see(void *context, const struct share_view *view)
{
    struct seen *seen = context;
    assert_true(seen->count < SHARES_MAX);
    seen->views[seen->count++] = *view;
}

static void browse_all(const struct scene *scene, const struct script *script, size_t page,
                       struct seen *seen)
{
    struct share_browse wanted = {.script = script, .count_max = page};
    seen->count = 0;
    do {
        size_t before = seen->count;
        uint64_t next;
        assert_int_equal(sharechain_browse(scene->chain, &wanted, see, seen, &next), FOUND_YES);
        wanted.from = next;
        assert_in_range(seen->count - before, next == 0 ? 1 : page, page);
    } while (wanted.from != 0);
}

UNIT_GROUP(set_up, tear_down);

UNIT_TEST(pages_of_any_size_show_each_share_once_and_the_newest_first)
{
    struct scene *scene = *state;
    struct seen all, paged;
    struct sharechain_counts counts = sharechain_counts(scene->chain);
    browse_all(scene, nullptr, SHARES_MAX, &all);
    assert_int_equal(all.count, counts.shares);
    for (size_t i = 0; i < LOOSE; i++) {
        assert_true(hash_equal(&all.views[i].id, &scene->loose[LOOSE - 1 - i]));
        assert_int_equal(all.views[i].credited_height, 0);
    }
    assert_int_equal(all.views[LOOSE].credited_height, sharechain_tip_height(scene->chain));
    for (size_t page = 1; page <= 3; page++) {
        browse_all(scene, nullptr, page, &paged);
        assert_int_equal(paged.count, all.count);
        for (size_t i = 0; i < all.count; i++)
            assert_true(hash_equal(&paged.views[i].id, &all.views[i].id));
    }
}

static void add_credit(void *context, const struct script *script, const struct u256 *weight)
{
    const struct script own = maker_script(1);
    if (script_equal(script, &own))
        *(struct u256 *)context = u256_add(context, weight);
}

UNIT_TEST(script_gets_its_own_shares_and_weights)
{
    struct scene *scene = *state;
    const struct script script = maker_script(1), other = maker_script(2),
                        unknown = maker_script(99);
    struct seen all, own;
    struct script_weights weights;
    struct link_view link;
    struct u256 window = {}, after = {};
    size_t count = 0;
    uint64_t next;
    browse_all(scene, nullptr, SHARES_MAX, &all);
    browse_all(scene, &script, 5, &own);
    for (size_t i = 0; i < all.count; i++)
        count += script_equal(&all.views[i].payout_script, &script);
    assert_int_equal(own.count, count);
    const struct share_browse none = {.script = &unknown, .count_max = 1};
    assert_int_equal(sharechain_browse(scene->chain, &none, see, &own, &next), FOUND_NO);

    for (uint32_t height = 21; sharechain_link_at(scene->chain, height, &link); height++)
        sharechain_link_credits(scene->chain, &link.id, COIN_OWN, add_credit, &after);
    sharechain_link_credits(scene->chain, &scene->loose[0], COIN_OWN, add_credit, &after);
    assert_true(sharechain_link_at(scene->chain, 20, &link));
    assert_true(sharechain_window_weights(scene->chain, &link.id, COIN_OWN, add_credit, &window));
    assert_true(sharechain_script_weights(scene->chain, &script, &link.id, &weights));
    assert_memory_equal(&weights.window, &window, sizeof window);
    assert_memory_equal(&weights.credited_after, &after, sizeof after);
    assert_int_equal(weights.loose_count, LOOSE);
    assert_true(sharechain_script_weights(scene->chain, &other, &scene->pair.pool.id, &weights));
    assert_true(u256_is_zero(&weights.window) && weights.loose_count == 0);
    assert_false(sharechain_script_weights(scene->chain, &unknown, &link.id, &weights));
    assert_false(sharechain_script_weights(scene->chain, &script, &scene->loose[0], &weights));
}

static void count_credited(void *context, const struct credited_share *)
{
    ++*(size_t *)context;
}

UNIT_TEST(only_a_valid_link_has_shares_and_only_a_known_share_a_payout)
{
    struct scene *scene = *state;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    const struct hash256 tip = tip_of(&scene->pair.a), unknown = {{1}};
    struct seen seen = {.count = 0};
    struct window_view window;
    size_t count = 0;
    assert_int_equal(sharechain_link_shares(scene->chain, &unknown, count_credited, &count),
                     FOUND_NO);
    assert_int_equal(sharechain_link_shares(scene->chain, &scene->loose[0], count_credited, &count),
                     FOUND_NO);
    assert_int_equal(sharechain_link_shares(scene->chain, &tip, count_credited, &count), FOUND_YES);
    assert_int_equal(sharechain_each_included(scene->chain, &tip, see, &seen), FOUND_YES);
    assert_int_equal(count, 1 + seen.count);
    assert_false(sharechain_share_window(scene->chain, &unknown, &window));
    assert_int_equal(sharechain_share_outputs(scene->chain, &unknown, COIN_OWN, outputs, &count),
                     FOUND_NO);
    assert_int_equal(sharechain_share_outputs(scene->chain, &tip, COIN_AUX, outputs, &count),
                     FOUND_NO);
    struct buffer block = buffer_init(SIZE_MAX);
    const struct aux_txs txs = {.count = 0};
    assert_int_equal(sharechain_aux_block(scene->chain, &unknown, &txs, &block), FOUND_NO);
    assert_int_equal(sharechain_aux_block(scene->chain, &tip, &txs, &block), FOUND_NO);
}

UNIT_TEST(any_late_read_makes_the_shares_of_a_link_late)
{
    struct scene *scene = *state;
    struct store *store = scene->pair.a.store;
    const struct hash256 tip = tip_of(&scene->pair.a);
    struct hanging_store hanging;
    struct seen seen = {.count = 0};
    uint64_t next;
    store_end_start(store);
    // The reads are those of the link, its body and its four grains.
    for (unsigned late = 0; late < 6; late++) {
        size_t count = 0;
        hanging_store_delay(&hanging, store, 100);
        hanging.reads = 100 - late;
        assert_int_equal(sharechain_link_shares(scene->chain, &tip, count_credited, &count),
                         FOUND_LATER);
        hanging_store_respond(&hanging, store);
        assert_int_equal(count, late < 2 ? 0 : late - 1);
    }
    hanging_store_delay(&hanging, store, 100);
    const struct share_browse wanted = {.count_max = SHARES_MAX};
    assert_int_equal(sharechain_browse(scene->chain, &wanted, see, &seen, &next), FOUND_LATER);
    hanging_store_respond(&hanging, store);
}

UNIT_TEST(blocks_are_listed_by_their_coin_and_loose_ids_are_cut_at_the_oldest)
{
    struct scene *scene = *state;
    struct hash256 ids[LOOSE], last[1];
    uint64_t cursor = 0;
    assert_true(sharechain_next_block_share(scene->chain, COIN_OWN, &cursor, &last[0]));
    assert_false(sharechain_next_block_share(scene->chain, COIN_AUX, &cursor, &last[0]));
    assert_int_equal(sharechain_loose_ids(scene->chain, ids, LOOSE), LOOSE);
    assert_int_equal(sharechain_loose_ids(scene->chain, last, 1), 1);
    assert_true(hash_equal(&last[0], &ids[LOOSE - 1]));
}

UNIT_TEST(daemon_that_is_far_behind_does_not_set_the_cut)
{
    struct scene *scene = *state;
    struct port_node *node = &scene->pair.b;
    for (uint32_t i = 0; i < 200; i++) {
        uint8_t header[HEADER_SIZE];
        const struct header_node *best = header_chain_best(sharechain_headers(node->chain));
        maker_header(node->chain, best, best->time + 600, i, header);
        assert_int_equal(sharechain_add_header(node->chain, header), VERDICT_VALID);
    }
    const struct header_node *best = header_chain_best(sharechain_headers(node->chain));
    sharechain_set_daemon_tip(node->chain, best->parent);
    assert_int_equal(sharechain_coin_height(node->chain), 199);
    sharechain_set_daemon_tip(node->chain, header_node_ancestor(best, 1));
    assert_int_equal(sharechain_coin_height(node->chain), 200);
}
