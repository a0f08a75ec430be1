// Each payment and each found block is news once, and only when it is certain.
#include "node/view/money/news.h"
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define MINER 1

static int64_t now_s(const struct node_fixture *fixture)
{
    return wall_seconds(net_loop_now(fixture->node.loop).wall);
}

static void count_news(void *count, const struct view_news *)
{
    ++*(size_t *)count;
}

// A further block of the coin's chain, of which the ledger knows nothing yet.
static struct ledger_block next_block(struct node_fixture *fixture)
{
    node_fixture_add_blocks(fixture, 1);
    const struct header_node *best =
        header_chain_best(sharechain_headers(fixture->node.sharechain));
    return (struct ledger_block){.id = best->id, .height = best->height, .time = best->time};
}

static struct ledger_block *find_solo(struct node_fixture *fixture, struct block_find find)
{
    struct ledger_block block = next_block(fixture);
    block.is_solo = true;
    block.value_sats = 5000;
    block.payout_script = maker_script(MINER);
    block.find = find;
    block.find.found_at = now_s(fixture);
    return ledger_add_found(fixture->node.books.ledger, &block);
}

static void bury(struct node_fixture *fixture)
{
    node_fixture_add_blocks(fixture, 6);
    node_fixture_follow(fixture);
}

static const struct block_find accepted = {.has_fate = true, .fate = BLOCK_ACCEPTED};

UNIT_TEST(block_without_an_answer_holds_back_the_next_for_an_hour, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct view *view = fixture->node.view;
    size_t count = 0;
    struct ledger_block *open = find_solo(fixture, (struct block_find){.has_fate = false});
    find_solo(fixture, accepted);
    assert_int_equal(view_each_new_block(view, COIN_OWN, 0, count_news, &count), 0);
    open->find.found_at -= 3600;
    assert_int_equal(view_each_new_block(view, COIN_OWN, 0, count_news, &count), 2);
    assert_int_equal(view_each_new_block(view, COIN_OWN, 2, count_news, &count), 2);
    assert_int_equal(view_each_new_block(view, COIN_OWN, UINT64_MAX, count_news, &count), 2);
    assert_int_equal(count, 1);
}

UNIT_TEST(rejected_blocks_and_mature_ones_of_an_earlier_pool_are_no_news, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    size_t count = 0;
    find_solo(fixture, (struct block_find){.has_fate = true, .fate = BLOCK_REJECTED});
    struct ledger_block *carried = find_solo(fixture, accepted);
    carried->find.is_carried = true;
    view_each_new_block(fixture->node.view, COIN_OWN, 0, count_news, &count);
    assert_int_equal(count--, 1);
    carried->state = BLOCK_MATURE;
    assert_int_equal(view_each_new_block(fixture->node.view, COIN_OWN, 0, count_news, &count), 2);
    assert_int_equal(count, 0);
}

UNIT_TEST(coins_that_the_finder_has_declined_are_no_payment, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    size_t count = 0;
    struct ledger_block *declined = find_solo(fixture, accepted);
    find_solo(fixture, accepted);
    bury(fixture);
    declined->outputs[0].script = (struct script){.size = 0};
    const struct view_news_reader reader = {.visit = count_news, .context = &count};
    view_each_new_payment(fixture->node.view, COIN_OWN, 0, &reader);
    assert_int_equal(count, 1);
}

UNIT_TEST(backlog_of_payments_comes_in_parts_and_whole, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    const struct script payout = maker_script(MINER);
    const struct stratum_session_view session = {
        .channel = {1}, .worker = "rig", .kind = "bitaxe", .team = "", .payout = &payout};
    struct coinbase_output outputs[129] = {{1000, maker_script(MINER + 1)}}; // mines elsewhere
    size_t count = 0;
    miner_book_connected(node->books.miner_book, &session, net_loop_now(node->loop));
    for (size_t i = 1; i <= 128; i++)
        outputs[i] = (struct coinbase_output){1000, payout};
    for (int i = 0; i < 34; i++) {
        struct ledger_block block = next_block(fixture);
        block.outputs = outputs;
        block.outputs_count = 129;
        ledger_add(node->books.ledger, &block);
    }
    bury(fixture);
    struct view_news_reader reader = {.visit = count_news, .context = &count};
    int64_t deep = view_each_new_payment(node->view, COIN_OWN, 0, &reader);
    assert_int_equal(count, 32 * 128);
    view_each_new_payment(node->view, COIN_OWN, deep - 3, &reader); // the 32nd block
    assert_int_equal(count, 34 * 128);
    reader.needs_all = true;
    view_each_new_payment(node->view, COIN_OWN, 0, &reader);
    assert_int_equal(count, 2 * 34 * 128);
}

UNIT_TEST(mark_needs_a_tip_and_stays_unless_it_is_of_another_chain, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct view *view = fixture->node.view;
    const struct view_news_reader reader = {.visit = nullptr};
    assert_int_equal(view_each_new_payment(view, COIN_OWN, 3, &reader), -1);
    bury(fixture);
    int64_t deep = view_each_new_payment(view, COIN_OWN, INT64_MAX, &reader);
    assert_int_equal(view_each_new_payment(view, COIN_OWN, deep + 10, &reader), deep + 10);
    assert_int_equal(view_each_new_payment(view, COIN_OWN, deep + 1000000, &reader), deep);
}
