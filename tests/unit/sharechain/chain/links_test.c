// Walks along skip pointers must find the same links as walks from link to link. The trees include
// tips that go down, because the heavier of two branches of the coin's chain can be the shorter
// one.
#include <stdlib.h>
#include <string.h>
#include "sharechain/state.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

#define LINKS 600

struct tree {
    struct maker_random random;
    struct env env;
    struct pool pool;
    struct sharechain *chain;
    struct link *links[LINKS]; // the first is link 0
    struct header_node tips[LINKS];
};

static uint64_t below(struct tree *tree, uint64_t limit)
{
    return env_random_below(&tree->env, limit);
}

// Half of the links extend the previous one, the others any of the last 40.
static void tree_grow(struct tree *tree, size_t i)
{
    size_t back = below(tree, 2) == 0 ? 1 : 1 + below(tree, i < 40 ? i : 40);
    struct link *parent = tree->links[i - back];
    struct link *link = calloc(1, sizeof(*link));
    assert_non_null(link);
    tree->tips[i].height = parent->tip->height + (int64_t)below(tree, 6) - 2;
    link->tip = &tree->tips[i];
    struct u256 credits = u256_from_u64(below(tree, 4));
    link->credits_to = u256_add(&parent->credits_to, &credits);
    link_join(tree->chain, link, parent);
    tree->links[i] = link;
}

static void tree_open(struct tree *tree, uint64_t seed)
{
    memset(tree, 0, sizeof(*tree));
    maker_env_init(&tree->env, &tree->random, seed);
    maker_pool(&tree->pool, 30, 4);
    tree->pool.window_blocks = 12;
    tree->pool.window_multiple = 20000; // 40 of credit, where a block is work of 2
    tree->chain = sharechain_new(&tree->env, &tree->pool, nullptr, nullptr);
    assert_non_null(tree->chain);
    tree->links[0] = tree->chain->genesis;
    for (size_t i = 1; i < LINKS; i++)
        tree_grow(tree, i);
}

static void tree_close(struct tree *tree)
{
    for (size_t i = 1; i < LINKS; i++)
        free(tree->links[i]);
    sharechain_free(tree->chain);
    maker_env_clear(&tree->env);
}

static struct link *walk_to_tip(struct link *link, int64_t height)
{
    while (link->tip->height > height && link->parent != nullptr)
        link = link->parent;
    return link;
}

static bool walk_meets(const struct link *ancestor, const struct link *link)
{
    while (link != nullptr && link != ancestor)
        link = link->parent;
    return link != nullptr;
}

// Section 8, window of E, implemented literally as a walk.
static uint32_t walk_window(const struct tree *tree, const struct link *epoch)
{
    struct u256 wanted = sharechain_window_wanted(tree->chain, epoch->tip);
    const struct link *next = epoch;
    while (next->parent != nullptr &&
           next->tip->height + (int64_t)tree->pool.window_blocks >= epoch->tip->height) {
        struct u256 sum = u256_subtract(&epoch->credits_to, &next->credits_to);
        if (u256_compare(&sum, &wanted) >= 0)
            break;
        next = next->parent;
    }
    return next->height + 1;
}

UNIT_TEST(skips_find_what_steps_find)
{
    for (uint64_t seed = 1; seed <= 10; seed++) {
        struct tree tree;
        tree_open(&tree, seed);
        for (size_t i = 0; i < 20000; i++) {
            struct link *a = tree.links[below(&tree, LINKS)];
            struct link *b = tree.links[below(&tree, LINKS)];
            int64_t height = b->tip->height - (int64_t)below(&tree, 4);
            assert_ptr_equal(link_last_with_tip_at_most(a, (struct level){height}),
                             walk_to_tip(a, height));
            assert_int_equal(link_is_ancestor(b, a), walk_meets(b, a));
            struct link *common = link_common_ancestor(a, b);
            assert_true(walk_meets(common, a) && walk_meets(common, b));
            assert_true(common == a || common == b ||
                        link_ancestor(a, common->height + 1) !=
                            link_ancestor(b, common->height + 1));
        }
        tree_close(&tree);
    }
}

UNIT_TEST(window_ends_where_the_protocol_ends_it)
{
    size_t ended_by_blocks = 0;
    for (uint64_t seed = 1; seed <= 10; seed++) {
        struct tree tree;
        tree_open(&tree, seed);
        for (size_t i = 0; i < LINKS; i++) {
            struct link *epoch = tree.links[i];
            uint32_t low = link_window_low(tree.chain, epoch);
            assert_int_equal(low, walk_window(&tree, epoch));
            struct u256 sum, wanted = sharechain_window_wanted(tree.chain, epoch->tip);
            link_window_sum(epoch, low, &sum);
            ended_by_blocks += low > 1 && u256_compare(&sum, &wanted) < 0;
        }
        tree_close(&tree);
    }
    assert_in_range(ended_by_blocks, 500, 5500); // both ends occur
}

// A draw costs far more than the rest of a share's check.
UNIT_TEST(plan_is_drawn_once_for_each_epoch_and_prev)
{
    struct tree tree;
    tree_open(&tree, 1);
    struct header_node prev = *header_chain_anchor(sharechain_headers(tree.chain));
    const struct plan_slot *first = window_plans(tree.chain, tree.links[1], &prev);
    assert_ptr_not_equal(window_plans(tree.chain, tree.links[2], &prev), first);
    assert_ptr_equal(window_plans(tree.chain, tree.links[1], &prev), first);
    prev.id.bytes[0] ^= 1;
    assert_ptr_not_equal(window_plans(tree.chain, tree.links[1], &prev), first);
    tree_close(&tree);
}

struct calls {
    size_t plain_bits;    // one for each search for the low end of a window
    size_t weights_count; // of the last plan
};

static struct calls *calls(void)
{
    static struct calls counted;
    return &counted;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(header_chain_plain_bits) __real_header_chain_plain_bits, __wrap_header_chain_plain_bits;
typeof(payout_plan_new) __real_payout_plan_new, __wrap_payout_plan_new;

uint32_t __wrap_header_chain_plain_bits(const struct header_chain *chain,
                                        const struct header_node *tip)
{
    calls()->plain_bits++;
    return __real_header_chain_plain_bits(chain, tip);
}

struct payout_plan *__wrap_payout_plan_new(const struct payout_spec *spec,
                                           const struct payout_weight *weights, size_t count)
{
    calls()->weights_count = count;
    return __real_payout_plan_new(spec, weights, count);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

static uint32_t add_script(struct tree *tree, uint32_t number)
{
    const struct script script = maker_script(number);
    return script_index(tree->chain, &script, false);
}

// A query for the weight of each miner moves the window to the same epoch.
UNIT_TEST(window_that_stays_at_its_epoch_is_neither_searched_nor_resized)
{
    struct tree tree;
    tree_open(&tree, 1);
    add_script(&tree, 1);
    window_move(tree.chain, tree.links[1]);
    const size_t capacity = tree.chain->window.capacity, searches = calls()->plain_bits;
    assert_true(searches > 0);
    add_script(&tree, 2);
    window_move(tree.chain, tree.links[1]);
    assert_int_equal(calls()->plain_bits, searches);
    assert_int_equal(tree.chain->window.capacity, capacity);
    tree_close(&tree);
}

// The chain has the scripts of several windows.
UNIT_TEST(plan_is_drawn_only_from_the_scripts_of_its_window)
{
    struct tree tree;
    tree_open(&tree, 1);
    add_script(&tree, 1);
    struct credit credit = {.script = add_script(&tree, 2), .weight = u256_from_u64(1)};
    tree.links[1]->credits = &credit;
    tree.links[1]->credits_count = 1;
    assert_non_null(window_plans(tree.chain, tree.links[1],
                                 header_chain_anchor(sharechain_headers(tree.chain))));
    assert_int_equal(calls()->weights_count, 1);
    tree_close(&tree);
}
