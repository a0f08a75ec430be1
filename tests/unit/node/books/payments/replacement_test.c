// The books of blocks, payments and auxiliary addresses when the node changes to a chain without a
// common link.
#include "node/books/payments/ledger.h"
#include <stdlib.h>
#include "node/books/payments/aux_book.h"
#include "node/coin/block_template.h"
#include "tests/support/unit.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

static void grow(struct port_node *node, uint32_t links, uint32_t block_links, int64_t *clock_s)
{
    const struct port_growth growth = {
        .links = links, .seconds = 30, .block_links = block_links, .scripts = 2};
    port_node_grow(node, &growth, clock_s);
}

// Mines links until the header of one is also a block.
static struct hash256 find_block(struct port_node *node, int64_t *clock_s)
{
    struct link_view tip;
    struct share share;
    struct hash256 pow;
    do {
        grow(node, 1, 0, clock_s);
        tip = sharechain_tip(node->chain);
        assert_true(sharechain_share_stored(node->chain, &tip.id, &share, &pow) == FOUND_YES);
    } while (sharechain_add_header(node->chain, share.header) != VERDICT_VALID);
    return tip.id;
}

static void follow(struct ledger *ledger)
{
    while (ledger_follow(ledger)) {
    }
}

static bool is_recorded(const struct ledger *ledger, const struct hash256 *id)
{
    const struct ledger_block *block = ledger_find(ledger, COIN_OWN, id);
    return block != nullptr && ledger_is_pool_block(block) && block->outputs_count > 0;
}

TWO_VERSIONS_TEST(blocks_of_both_chains_are_known_after_a_replacement, 1, 3)
{
    struct pool pool;
    struct port_node large, small;
    port_pool(&pool);
    port_pool_for_pruning(&pool, state);
    port_node_open(&large, &pool, 1);
    port_node_open(&small, &pool, 2);
    int64_t clock_s = pool.genesis_time + 100;
    const struct port_growth fast = {.links = 12, .seconds = 1, .block_links = 6, .scripts = 2};
    port_node_grow(&large, &fast, &clock_s);
    grow(&large, 1000, 9, &clock_s);
    if (pool.version >= 3) // older versions replace the chain even if the peer has all links
        assert_true(sharechain_prune(large.chain, SIZE_MAX) > 0); // no common link remains
    const struct hash256 theirs = find_block(&large, &clock_s);
    grow(&large, 1, 0, &clock_s);

    port_node_give_headers(&small, &large);
    grow(&small, 40, 1, &clock_s);
    struct ledger *ledger = ledger_new(&small.env, small.chain, small.store, clock_s);
    const struct hash256 ours = find_block(&small, &clock_s);
    follow(ledger);
    assert_true(is_recorded(ledger, &ours));
    assert_false(is_recorded(ledger, &theirs));

    if (pool.version >= 3)
        port_node_give_daemon(&small, &large);
    struct port_sync sync = {.from = &large, .to = &small, .clock_s = clock_s};
    struct link_view link;
    assert_true(port_sync_run(&sync));
    assert_false(sharechain_link(small.chain, &ours, &link));
    follow(ledger);
    assert_true(is_recorded(ledger, &ours));
    assert_true(is_recorded(ledger, &theirs));
    struct ledger *anew = ledger_new(&small.env, small.chain, small.store, clock_s);
    follow(anew);
    struct ledger_list blocks = ledger_blocks(anew, COIN_OWN);
    for (size_t i = 0; i < blocks.count; i++)
        assert_non_null(ledger_find(ledger, COIN_OWN, &blocks.items[i]->id));
    ledger_free(anew);
    ledger_free(ledger);
    port_node_close(&large);
    port_node_close(&small);
}

// Follows the chain to its end. Returns the number of shares in the book.
static uint64_t follow_aux(struct aux_book *book, size_t *steps)
{
    uint64_t shares = 0;
    size_t cursor = 0;
    *steps = 0;
    do {
        aux_book_follow(book, nullptr);
        ++*steps;
    } while (aux_book_has_more(book));
    for (const struct aux_pair *pair; (pair = aux_book_next(book, &cursor)) != nullptr;)
        shares += pair->shares;
    return shares;
}

UNIT_TEST(auxiliary_addresses_are_those_of_the_new_chain)
{
    struct pool pool;
    struct port_node large, small;
    size_t steps;
    port_pool_aux(&pool);
    port_pool_shorten(&pool);
    port_node_open(&large, &pool, 3);
    port_node_open(&small, &pool, 4);
    int64_t clock_s = pool.genesis_time + 100;
    const struct port_growth fast = {.links = 12, .seconds = 1, .block_links = 6, .scripts = 2};
    port_node_grow(&large, &fast, &clock_s);
    grow(&large, 1000, 9, &clock_s);
    assert_true(sharechain_prune(large.chain, SIZE_MAX) > 0); // no common link remains
    port_node_give_headers(&small, &large);
    grow(&small, 5, 0, &clock_s);
    struct aux_book *theirs = aux_book_new(&large.env, large.chain, nullptr, nullptr);
    struct aux_book *ours = aux_book_new(&small.env, small.chain, nullptr, nullptr);
    uint64_t expected = follow_aux(theirs, &steps);
    assert_int_equal(follow_aux(ours, &steps), 5);
    aux_book_follow(
        ours, &(struct block_template){.time = (uint32_t)clock_s, .min_time = (uint32_t)clock_s});

    port_node_give_daemon(&small, &large);
    struct port_sync sync = {.from = &large, .to = &small, .clock_s = clock_s};
    assert_true(port_sync_run(&sync));
    assert_int_equal(follow_aux(ours, &steps), expected);
    assert_true(steps > 10);
    assert_true(aux_book_tips(ours).none == 0); // these links are older than the daemon's tip
    aux_book_free(theirs);
    aux_book_free(ours);
    port_node_close(&large);
    port_node_close(&small);
}
