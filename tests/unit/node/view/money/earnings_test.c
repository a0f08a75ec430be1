// The payout of the next block to an address, and its reason.
#include "node/view/money/earnings.h"
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/view/work/chain.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

static bool explains(const struct node_fixture *fixture, uint32_t miner, const char *words)
{
    const struct script payout = maker_script(miner);
    return strstr(view_outlook(fixture->node.view, &payout).explanation, words) != nullptr;
}

// Each of the three miners has a third of the work, and the smallest payout is more.
UNIT_TEST(parts_below_the_smallest_payout_are_drawn_by_lot, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    size_t paid = 0, unpaid = 0;
    fixture->pool.min_payout = chain_subsidy(fixture->pool.chain, PACE_USUAL, 1) / 100 * 45;
    node_fixture_grow(fixture, 30, 3);
    node_fixture_mint(fixture);
    for (uint32_t miner = 1; miner <= 3; miner++) {
        paid += explains(fixture, miner, "The next block pays this address");
        unpaid += explains(fixture, miner, "does not pay this address");
    }
    assert_true(paid == 2 && unpaid == 1);
    const struct miner_view miner = {.payout = maker_script(1), .figures.hashrates[RATE_1H] = 1e-9};
    struct odds_payment payment = view_earnings(fixture->node.view, &miner, 0).odds.payment;
    double part = view_outlook(fixture->node.view, &miner.payout).part;
    assert_true(fabs(payment.blocks_part - 2 * part) < 1e-6);
}

UNIT_TEST(address_without_work_in_the_window_learns_the_cause, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    const struct script payout = maker_script(9);
    const struct stratum_session_view session = {.channel = {1},
                                                 .worker = "rig",
                                                 .kind = "bitaxe",
                                                 .team = "",
                                                 .payout = &payout,
                                                 .solo_percent = 100};
    node_fixture_grow(fixture, 30, 3);
    assert_true(explains(fixture, 9, "No work yet"));
    node_fixture_mint(fixture);
    assert_true(explains(fixture, 9, "no recent recorded share"));
    assert_false(explains(fixture, 9, "counts after"));
    struct now now = net_loop_now(node->loop);
    const struct stratum_checked_share share = {
        .channel = {1}, .worker = "rig", .difficulty = 1, .solo_percent = 100};
    now.mono.ms -= 600000;
    now.wall.ms -= 600000;
    miner_book_connected(node->books.miner_book, &session, now);
    for (int i = 0; i < 10; i++, now.mono.ms += 60000, now.wall.ms += 60000)
        miner_book_checked(node->books.miner_book, &share, now);
    assert_true(explains(fixture, 9, "All miners of this address mine solo"));
    node->mining.work.mint->is_alone = true;
    assert_true(explains(fixture, 9, "mine solo for now"));
}

UNIT_TEST(payments_at_their_interval_give_the_daily_income, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 30, 3);
    node_fixture_mint(fixture);
    const struct miner_view miner = {
        .payout = maker_script(9), .connections = 1, .figures.hashrates[RATE_1H] = 1e-9};
    struct view_odds earnings = view_earnings(fixture->node.view, &miner, 0).odds;
    double per_day = earnings.payment.sats * 86400 / earnings.payment.interval_s;
    assert_true(fabs(per_day / earnings.sats_per_day - 1) < 1e-6);
    assert_true(earnings.payment.wait_s > earnings.payment.interval_s);
}

// The address has a third of the window, from a time in which the pool was smaller.
UNIT_TEST(rare_payment_follows_the_hashrate_while_the_address_mines, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    node_fixture_grow(fixture, 30, 3);
    node_fixture_mint(fixture);
    fixture->node.mining.work.mint->header_bits = 0x1b00ffff;
    struct miner_view miner = {.payout = maker_script(1), .figures.hashrates[RATE_1H] = 1e-9};
    double part = view_outlook(fixture->node.view, &miner.payout).part;
    assert_true(view_earnings(fixture->node.view, &miner, 0).odds.payment.work_part == part);
    miner.connections = 1;
    struct view_odds earnings = view_earnings(fixture->node.view, &miner, 0).odds;
    double per_day = earnings.payment.sats * 86400 / earnings.payment.interval_s;
    assert_true(fabs(per_day / earnings.sats_per_day - 1) < 1e-6);
    // After a pause, only the shorter average has recovered.
    miner.figures.hashrates[RATE_10M] = view_forecast_hashrate(fixture->node.view, COIN_OWN);
    assert_true(view_earnings(fixture->node.view, &miner, 0).odds.payment.work_part == part);
}

UNIT_TEST(large_parts_are_paid_exactly_and_listed_by_their_work, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct view_payees payees;
    node_fixture_grow(fixture, 32, 3);
    node_fixture_mint(fixture);
    assert_true(explains(fixture, 1, "pays exactly this part"));
    const struct hash256 epoch = view_epoch(fixture->node.view);
    view_payees_read(fixture->node.view, &epoch, COIN_OWN, &payees);
    assert_int_equal(payees.count, 3);
    for (size_t i = 1; i < 3; i++)
        assert_true(u256_compare(&payees.items[i - 1].weight, &payees.items[i].weight) >= 0);
    free(payees.items);
}

UNIT_TEST(income_counts_only_connected_addresses_with_shares, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct idle_node *node = &fixture->node;
    const struct script payout = maker_script(9), unknown = maker_script(10);
    const struct stratum_session_view session = {
        .channel = {1}, .worker = "rig", .kind = "bitaxe", .team = "", .payout = &payout};
    const struct stratum_checked_share share = {
        .channel = {1}, .worker = "rig", .difficulty = 1, .solo_percent = 100};
    node_fixture_grow(fixture, 3, 3);
    node_fixture_mint(fixture);
    struct now now = net_loop_now(node->loop);
    now.mono.ms -= 600000;
    now.wall.ms -= 600000;
    miner_book_connected(node->books.miner_book, &session, now);
    assert_int_equal(view_income(node->view).addresses, 0);
    for (int i = 0; i < 10; i++, now.mono.ms += 60000, now.wall.ms += 60000)
        miner_book_checked(node->books.miner_book, &share, now);
    assert_int_equal(view_income(node->view).addresses, 1);
    assert_true(view_payment_interval(node->view, &payout) > 0 &&
                view_payment_interval(node->view, &unknown) == 0);
    miner_book_gone(node->books.miner_book, session.channel, now);
    assert_int_equal(view_income(node->view).addresses, 0);
}
