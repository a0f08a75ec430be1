// The figures of a node that is alone, drained or pruned, or whose pool is new.
#include <string.h>
#include "node/view/work/chain.h"
#include "node/view/money/earnings.h"
#include "node/view/node/network.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"
#include "tests/unit/sharechain/history_fixture.h"

UNIT_TEST(node_that_is_alone_promises_no_more_payments_than_solo, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct miner_view miner = {
        .payout = maker_script(1), .connections = 1, .figures.hashrates[RATE_1H] = 1e-9};
    node_fixture_grow(fixture, 30, 3);
    node_fixture_mint(fixture);
    assert_true(view_earnings(fixture->node.view, &miner, 0).odds.times_solo > 1);
    fixture->node.mining.work.mint->is_alone = true;
    assert_true(view_earnings(fixture->node.view, &miner, 0).odds.times_solo == 1);
}

UNIT_TEST(outlook_names_the_reason_why_a_block_pays_only_its_finder, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct script payout = maker_script(1);
    node_fixture_add_link(fixture);
    node_fixture_mint(fixture);
    assert_non_null(strstr(view_outlook(fixture->node.view, &payout).explanation, "not started"));
    fixture->node.mining.work.mint->is_detached = true;
    assert_non_null(strstr(view_outlook(fixture->node.view, &payout).explanation, "no work"));
}

UNIT_TEST(part_of_the_window_does_not_count_while_blocks_pay_only_their_finder, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct miner_view miner = {.payout = maker_script(1)};
    node_fixture_grow(fixture, 30, 3);
    node_fixture_mint(fixture);
    miner.figures.hashrates[RATE_1H] = view_forecast_hashrate(fixture->node.view, COIN_OWN) / 1e6;
    assert_true(view_earnings(fixture->node.view, &miner, 0).odds.payment.work_part > 0.2);
    fixture->node.mining.work.mint->is_solo = true;
    assert_true(view_earnings(fixture->node.view, &miner, 0).odds.payment.work_part < 0.001);
}

UNIT_TEST(drained_node_names_that_as_the_reason_of_its_stop, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct view_sharechain chain;
    work_stay_drained(&fixture->node.mining.work);
    view_sharechain(fixture->node.view, &chain);
    assert_false(chain.may_mint);
    assert_non_null(strstr(chain.problem.text, "drained"));
}

UNIT_TEST(links_aside_are_counted_from_the_root_of_a_pruned_chain, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct idle_node *node = &((struct node_fixture *)*state)->node;
    struct view_sharechain chain;
    struct pair pair;
    pair_open_long(&pair);
    assert_true(sharechain_prune(pair.a.chain, SIZE_MAX) > 0);
    node->core.sharechain = pair.a.chain;
    view_sharechain(node->view, &chain);
    assert_int_equal(chain.links_aside, 0);
    struct made_share race[] = {pair_make(&pair, &pair.a, MAKER_LINK),
                                pair_make(&pair, &pair.a, MAKER_LINK)};
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(maker_add(pair.a.chain, &race[i], SHARECHAIN_OWN), VERDICT_VALID);
        made_share_clear(&race[i]);
    }
    view_sharechain(node->view, &chain);
    assert_int_equal(chain.links_aside, 1);
    node->core.sharechain = node->sharechain;
    pair_close(&pair);
}
