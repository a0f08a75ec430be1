// Queries that reach the root of a pruned chain, or below it.
#include "sharechain/state.h"
#include "tests/support/hanging_store.h"
#include "tests/support/unit.h"
#include "tests/unit/sharechain/history_fixture.h"

// The node `a` has pruned its chain.
struct scene {
    struct pair pair;
    struct sharechain *chain;
    struct link_view root;
};

static int set_up(void **state)
{
    struct scene *scene = test_malloc(sizeof *scene);
    pair_open_long(&scene->pair);
    scene->chain = scene->pair.a.chain;
    port_node_tidy(&scene->pair.a, scene->pair.clock_s);
    assert_true(sharechain_root_height(scene->chain) > 0);
    assert_true(
        sharechain_link_at(scene->chain, sharechain_root_height(scene->chain), &scene->root));
    store_end_start(scene->pair.a.store);
    *state = scene;
    return 0;
}

static int tear_down(void **state)
{
    pair_close(&((struct scene *)*state)->pair);
    test_free(*state);
    return 0;
}

UNIT_GROUP(set_up, tear_down);

UNIT_TEST(link_0_is_known_to_the_network_but_no_share_builds_on_it)
{
    struct scene *scene = *state;
    struct port_node *node = &scene->pair.a;
    struct made_share made = pair_make(&scene->pair, &scene->pair.b, MAKER_LINK);
    assert_true(node->table.has_link(node->port, &scene->pair.pool.id));
    assert_int_equal(sharechain_link_verdict(scene->chain, &scene->pair.pool.id, nullptr),
                     VERDICT_UNKNOWN);
    assert_int_not_equal(maker_add(scene->chain, &made, 1), VERDICT_VALID);
    made_share_clear(&made);
}

UNIT_TEST(root_has_no_weight_just_as_it_has_no_credits)
{
    const struct scene *scene = *state;
    struct link_view next;
    assert_true(sharechain_link_at(scene->chain, scene->root.height + 1, &next));
    const struct u256 of_root = sharechain_link_weight(scene->chain, &scene->root.id),
                      of_next = sharechain_link_weight(scene->chain, &next.id);
    assert_true(u256_is_zero(&scene->root.credits));
    assert_true(u256_is_zero(&of_root));
    assert_false(u256_is_zero(&of_next));
}

// Version 3 has no index of old links.
UNIT_TEST(share_of_the_root_and_old_links_are_known_to_be_absent_without_a_read)
{
    const struct scene *scene = *state;
    struct hanging_store hanging;
    struct share share;
    struct hash256 pow;
    hanging_store_hang(&hanging, scene->pair.a.store);
    enum found stored = sharechain_share_stored(scene->chain, &scene->root.id, &share, &pow);
    enum found old = sharechain_is_old_link(scene->chain, &(struct hash256){{1}});
    hanging_store_respond(&hanging, scene->pair.a.store);
    assert_int_equal(stored, FOUND_NO);
    assert_int_equal(old, FOUND_NO);
    assert_int_equal(hanging.reads, 0);
}

UNIT_TEST(window_of_the_root_is_empty)
{
    const struct scene *scene = *state;
    assert_int_equal(link_window_low(scene->chain, scene->chain->root), scene->root.height + 1);
}

// A root from a proof lacks the time of its anchor, and has the bits of its proven child.
UNIT_TEST(proven_bits_above_the_root_are_not_eased_again)
{
    const struct sharechain *chain = ((struct scene *)*state)->chain;
    const struct link *root = chain->root;
    const uint32_t time = chain->below->time;
    assert_int_not_equal(link_required_bits(chain, root, chain->best->tip), root->child_bits);
    chain->below->time = 0;
    assert_int_equal(link_required_bits(chain, root, chain->best->tip), root->child_bits);
    chain->below->time = time;
}

UNIT_TEST(no_link_is_checkable_without_a_whole_window)
{
    struct sharechain *chain = ((struct scene *)*state)->chain;
    const uint32_t whole_from = chain->trust.whole_from;
    assert_true(sharechain_checkable_from(chain) < chain->best->height);
    chain->trust.whole_from = chain->best->height - 1;
    assert_int_equal(sharechain_checkable_from(chain), chain->best->height + 1);
    chain->trust.whole_from = whole_from;
}

static void count_share(void *context, const struct share_view *)
{
    ++*(size_t *)context;
}

static void refuse_weight(void *, const struct script *, const struct u256 *)
{
    fail();
}

UNIT_TEST(pages_end_at_the_root_and_a_window_that_reaches_below_it_is_not_shown)
{
    struct scene *scene = *state;
    const struct share_browse all = {.count_max = SIZE_MAX};
    const struct script script = maker_script(1);
    struct script_weights weights;
    struct window_view window;
    struct link_view low;
    size_t count = 0;
    uint64_t next;
    assert_int_equal(sharechain_browse(scene->chain, &all, count_share, &count, &next), FOUND_YES);
    assert_int_equal(next, 0);
    assert_true(sharechain_link_at(scene->chain, scene->root.height + 1, &low));
    assert_false(
        sharechain_window_weights(scene->chain, &low.id, COIN_OWN, refuse_weight, nullptr));
    assert_false(sharechain_share_window(scene->chain, &low.id, &window));
    assert_true(sharechain_script_weights(scene->chain, &script, &low.id, &weights));
    assert_true(u256_is_zero(&weights.window));
}

UNIT_TEST(list_of_blocks_has_no_pruned_share)
{
    struct scene *scene = *state;
    struct hash256 id;
    size_t count = 0;
    for (uint64_t cursor = 0; sharechain_next_block_share(scene->chain, COIN_OWN, &cursor, &id);
         count++)
        assert_true(sharechain_has_share(scene->chain, &id));
    assert_true(count > 0);
}

UNIT_TEST(late_skeleton_delays_the_pruning)
{
    struct scene *scene = *state;
    struct hanging_store hanging;
    pair_grow(&scene->pair, &scene->pair.a, 100);
    hanging_store_hang(&hanging, scene->pair.a.store);
    assert_int_equal(sharechain_prune(scene->chain, 10), 0);
    hanging_store_respond(&hanging, scene->pair.a.store);
    assert_false(sharechain_is_tidy(scene->chain));
    assert_int_equal(sharechain_prune(scene->chain, 10), 10);
}

UNIT_TEST(no_work_is_minted_on_a_window_that_was_pruned)
{
    struct scene *scene = *state;
    struct link_view low;
    struct mint *mint;
    assert_true(sharechain_link_at(scene->chain, sharechain_root_height(scene->chain) + 20, &low));
    struct mint_spec spec = {.prev = low.tip,
                             .coinbase_value = 50 * UINT64_C(100000000),
                             .now = {scene->pair.clock_s * 1000}};
    assert_int_equal(sharechain_mint(scene->chain, &spec, &mint), MINT_WINDOW_INCOMPLETE);
    spec.is_alone = true;
    assert_int_equal(sharechain_mint(scene->chain, &spec, &mint), MINT_OK);
    mint_release(mint);
}

static void add_weight(void *context, const struct script *, const struct u256 *weight)
{
    *(struct u256 *)context = u256_add(context, weight);
}

UNIT_TEST(weights_of_a_window_that_is_pruned_do_not_enter_the_next_one)
{
    struct scene *scene = *state;
    struct link_view link;
    struct window_view window;
    struct u256 sum = {};
    pair_grow(&scene->pair, &scene->pair.a, 300);
    uint32_t height = sharechain_root_height(scene->chain);
    do
        assert_true(sharechain_link_at(scene->chain, ++height, &link));
    while (!sharechain_window_weights(scene->chain, &link.id, COIN_OWN, add_weight, &sum));
    assert_true(sharechain_prune(scene->chain, SIZE_MAX) > 0);
    height = sharechain_root_height(scene->chain);
    do
        assert_true(sharechain_link_at(scene->chain, ++height, &link));
    while (!sharechain_window(scene->chain, &link.id, &window));
    sum = u256_from_u64(0);
    assert_true(sharechain_window_weights(scene->chain, &link.id, COIN_OWN, add_weight, &sum));
    assert_memory_equal(&sum, &window.sum, sizeof sum);
}
