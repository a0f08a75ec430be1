// Credits of links whose grains are not requested: after a pruned start, and when the store of a
// pruned chain is loaded.
#include <stdlib.h>
#include <string.h>
#include "sharechain/state.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

struct node {
    struct maker_random random;
    struct env env;
    struct sharechain *chain;
};

static void node_open(struct node *node, const struct pool *pool, uint64_t seed)
{
    maker_env_init(&node->env, &node->random, seed);
    node->chain = sharechain_new(&node->env, pool, nullptr, nullptr);
    assert_non_null(node->chain);
}

static void node_close(struct node *node)
{
    sharechain_free(node->chain);
    maker_env_clear(&node->env);
}

static struct maker_spec spec_of(const struct node *node, uint64_t salt)
{
    const struct pool *pool = sharechain_pool(node->chain);
    return (struct maker_spec){
        .prev = header_chain_anchor(sharechain_headers(node->chain))->id,
        .now = {((int64_t)pool->genesis_time + 100) * 1000},
        .script = maker_script(1),
        .want = MAKER_LINK,
        .salt = salt,
    };
}

static void find_link_of(struct node *node, uint64_t salt, struct made_share *made)
{
    struct maker_spec spec = spec_of(node, salt);
    assert_true(maker_share(node->chain, &spec, made));
    assert_int_equal(maker_add(node->chain, made, SHARECHAIN_OWN), VERDICT_VALID);
}

// Creates two links with the same anchor and body; the first becomes part of the best chain.
static void find_race(struct node *node, struct made_share race[2])
{
    struct maker_spec spec = spec_of(node, 1);
    struct mint *mint = maker_mint(node->chain, &spec);
    assert_non_null(mint);
    for (size_t i = 0; i < 2; i++) {
        spec.salt = i;
        assert_true(maker_share_of(mint, &spec, &race[i]));
        assert_int_equal(maker_add(node->chain, &race[i], SHARECHAIN_OWN), VERDICT_VALID);
    }
    mint_release(mint);
    struct link_view tip = sharechain_tip(node->chain);
    if (hash_equal(&tip.id, &race[0].id))
        return;
    struct made_share lost = race[0];
    race[0] = race[1];
    race[1] = lost;
}

UNIT_TEST(grain_that_came_late_is_credited_by_each_link_of_a_race)
{
    struct pool pool;
    struct node whole, loser, late;
    maker_pool(&pool, 10, 4);
    node_open(&whole, &pool, 1);
    node_open(&loser, &pool, 2);
    node_open(&late, &pool, 3);
    // 0 and 1 compete at height 1. 2 and 3, at height 2, both credit 1. The share on 1 is in the
    // last.
    struct made_share made[7];
    find_race(&whole, &made[0]);
    find_race(&whole, &made[2]);
    find_link_of(&whole, 4, &made[4]);
    maker_add(loser.chain, &made[1], SHARECHAIN_OWN);
    find_link_of(&loser, 5, &made[5]);
    maker_add(whole.chain, &made[5], SHARECHAIN_OWN);
    find_link_of(&whole, 6, &made[6]);

    late.chain->trust.whole_from = 3;
    late.chain->trust.trusted_to = 9;
    late.chain->trust.early = map_new(&late.env);
    static const size_t order[] = {0, 2, 3, 4, 1, 5, 6};
    for (size_t i = 0; i < 7; i++)
        maker_add(late.chain, &made[order[i]], SHARECHAIN_OWN);
    assert_int_equal(sharechain_link_verdict(whole.chain, &made[6].id, nullptr), VERDICT_VALID);
    assert_int_equal(sharechain_link_verdict(late.chain, &made[6].id, nullptr), VERDICT_VALID);
    for (size_t i = 0; i < 7; i++)
        made_share_clear(&made[i]);
    node_close(&whole);
    node_close(&loser);
    node_close(&late);
}

// Twenty siblings credit it at each of three heights, and arrive in mixed order.
UNIT_TEST(links_that_credit_a_grain_are_listed_by_height)
{
    struct pool pool;
    struct node nodes[3], all;
    struct made_share first[2], made;
    maker_pool(&pool, 10, 4);
    node_open(&all, &pool, 9);
    find_race(&all, first);
    for (size_t n = 0; n < 3; n++) {
        node_open(&nodes[n], &pool, n + 1);
        maker_add(nodes[n].chain, &first[0], SHARECHAIN_OWN);
        for (size_t i = 0; i < (n + 1) % 3; i++) {
            find_link_of(&nodes[n], 10 * n + i + 10, &made);
            assert_int_equal(maker_add(all.chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
            made_share_clear(&made);
        }
        maker_add(nodes[n].chain, &first[1], SHARECHAIN_OWN);
    }
    for (size_t i = 0; i < 60; i++) {
        struct maker_spec spec = spec_of(&nodes[i % 3], 100 + i);
        assert_true(maker_share(nodes[i % 3].chain, &spec, &made));
        maker_add(all.chain, &made, SHARECHAIN_OWN);
        assert_int_equal(sharechain_link_verdict(all.chain, &made.id, nullptr), VERDICT_VALID);
        made_share_clear(&made);
    }
    const struct entry *grain = map_find(all.chain->entries, &first[1].id);
    size_t count = 0;
    for (const struct inclusion *at = grain->inclusions; at != nullptr; at = at->next)
        assert_int_equal(at->link->height, 2 + count++ / 20);
    assert_int_equal(count, 60);
    struct maker_spec spec = spec_of(&all, 7);
    struct mint *mint = maker_mint(all.chain, &spec);
    struct body body;
    assert_true(body_decode(mint->body, mint->body_size, pool.body_grains_max, &body));
    assert_false(body_contains(&body, &first[1].id));
    mint_release(mint);
    for (size_t i = 0; i < 2; i++)
        made_share_clear(&first[i]);
    for (size_t n = 0; n < 3; n++)
        node_close(&nodes[n]);
    node_close(&all);
}
