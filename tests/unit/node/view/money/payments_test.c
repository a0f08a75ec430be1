// The payments of blocks to an address, from the store and from the blocks in memory.
#include "node/view/money/payments.h"
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

struct seen {
    struct view_payment items[4];
    size_t count;
};

static void see(void *context, const struct view_payment *payment)
{
    struct seen *seen = context;
    assert_true(seen->count < 4);
    seen->items[seen->count++] = *payment;
}

UNIT_TEST(recorded_payments_of_a_period_are_sorted_by_time_and_then_by_height,
          node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    static const uint32_t times[] = {300, 200, 200, 99, 400};
    struct coinbase_output output = {1000, maker_script(1)};
    for (uint8_t i = 0; i < 5; i++) {
        const struct ledger_block block = {.id = {{i, 1}},
                                           .height = i + 1,
                                           .time = times[i],
                                           .outputs = &output,
                                           .outputs_count = 1};
        assert_true(payments_set(fixture->node.store, &block, true));
    }
    struct view_payments paid = {
        .since_s = 100, .end_s = 400, .payees = {{.coin = COIN_OWN, .script = output.script}}};
    assert_int_equal(view_payments_begin(fixture->node.view, &paid), FOUND_YES);
    assert_int_equal(view_payments_next(fixture->node.view, &paid), FOUND_YES);
    const struct payment *items = paid.payees[0].list.items;
    assert_int_equal(paid.payees[0].list.count, 3);
    assert_true(items[0].height == 2 && items[1].height == 3 && items[2].height == 1);
    view_payments_clear(&paid);
}

// Returns the number of payments, and counts the batches and the payments that come too late.
static size_t read_batches(const struct view *view, struct view_payments *paid, size_t *batches,
                           size_t *late)
{
    size_t count = 0;
    uint32_t last = 0;
    assert_int_equal(view_payments_begin(view, paid), FOUND_YES);
    for (*batches = *late = 0; !paid->is_done; ++*batches) {
        const struct view_paid *payee = &paid->payees[0];
        assert_int_equal(view_payments_next(view, paid), FOUND_YES);
        assert_in_range(payee->list.count, 0, 1000);
        for (size_t i = 0; i < payee->ready; i++, count++) {
            *late += payee->list.items[i].time < last;
            last = payee->list.items[i].time;
        }
    }
    view_payments_clear(paid);
    return count;
}

UNIT_TEST(long_history_comes_in_small_batches_and_a_short_period_skips_the_rest,
          node_fixture_set_up, node_fixture_tear_down)
{
    enum { COUNT = 30000, BEGIN_S = 1000000000, HOUR_S = 3600 };
    struct node_fixture *fixture = *state;
    struct coinbase_output output = {1000, maker_script(1)};
    size_t batches, late;
    for (uint32_t i = 0; i < COUNT; i++) {
        // Two clocks were wrong by decades, at the end of a page.
        uint32_t time = i == 399 ? UINT32_MAX : i == 999 ? 1 : BEGIN_S + (i ^ 7) * HOUR_S;
        const struct ledger_block block = {
            .height = i + 1, .time = time, .outputs = &output, .outputs_count = 1};
        assert_true(payments_set(fixture->node.store, &block, true));
    }
    struct view_payments all = {.end_s = INT64_MAX, .payees = {{.script = output.script}}};
    struct view_payments day = all;
    assert_int_equal(read_batches(fixture->node.view, &all, &batches, &late), COUNT);
    assert_int_equal(late, 1);
    day.since_s = BEGIN_S + COUNT / 2 * HOUR_S;
    day.end_s = day.since_s + INT64_C(24) * HOUR_S;
    assert_int_equal(read_batches(fixture->node.view, &day, &batches, &late), 24);
    assert_int_equal(batches, 1);
}

UNIT_TEST(payments_after_some_with_a_late_time_stay_in_their_period, node_fixture_set_up,
          node_fixture_tear_down)
{
    enum { COUNT = 300, BEGIN_S = 1000000000, DAY_S = 86400 };
    struct node_fixture *fixture = *state;
    struct coinbase_output output = {1000, maker_script(1)};
    size_t batches, late;
    for (uint32_t i = 0; i < COUNT; i++) {
        uint32_t time = BEGIN_S + (i >= 20 && i < 30 ? i + 400 : i) * DAY_S;
        const struct ledger_block block = {
            .height = i + 1, .time = time, .outputs = &output, .outputs_count = 1};
        assert_true(payments_set(fixture->node.store, &block, true));
    }
    struct view_payments year = {
        .since_s = BEGIN_S, .end_s = BEGIN_S + 365 * DAY_S, .payees = {{.script = output.script}}};
    assert_int_equal(read_batches(fixture->node.view, &year, &batches, &late), COUNT - 10);
}

UNIT_TEST(auxiliary_output_belongs_to_each_miner_that_names_its_address, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct coinbase_output outputs[] = {{10, maker_aux_script(1)}, {20, maker_aux_script(2)}};
    const struct aux_pair pairs[] = {{.payout = maker_script(1), .aux = maker_aux_script(2)},
                                     {.payout = maker_script(2), .aux = maker_aux_script(2)}};
    const struct ledger_block block = {.coin = COIN_AUX, .outputs = outputs, .outputs_count = 2};
    const struct view_payment_filter filter = {COIN_AUX, nullptr, pairs, 2};
    struct seen seen = {.count = 0};
    assert_int_equal(view_each_block_payment(fixture->node.view, &block, &filter, see, &seen), 2);
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(seen.items[i].amount_sats, 20);
        assert_true(script_equal(seen.items[i].payout, &pairs[i].payout));
        assert_int_equal(seen.items[i].is_repeated, i == 1);
    }
    // A solo block belongs to its finder, which needs no pair, but must be a miner of this node.
    struct ledger_block solo = {
        .coin = COIN_AUX, .is_solo = true, .outputs = outputs, .outputs_count = 1};
    assert_int_equal(view_each_block_payment(fixture->node.view, &solo, &filter, see, &seen), 0);
    solo.find.number = 1;
    assert_int_equal(view_each_block_payment(fixture->node.view, &solo, &filter, see, &seen), 1);
}

static size_t count_recent(const struct node_fixture *fixture, uint32_t miner)
{
    const struct script payout = maker_script(miner);
    struct seen seen = {.count = 0};
    view_each_recent_payment(fixture->node.view, &(struct view_payment_filter){.payout = &payout},
                             see, &seen);
    return seen.count;
}

UNIT_TEST(solo_block_is_listed_only_for_its_finder_and_while_it_pays, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct ledger_block facts = {.id = {{1}},
                                       .height = 5,
                                       .value_sats = 5000,
                                       .payout_script = maker_script(1),
                                       .is_solo = true};
    struct ledger_block *block = ledger_add_found(fixture->node.books.ledger, &facts);
    node_fixture_place(fixture, block, 1);
    assert_int_equal(count_recent(fixture, 1), 1);
    assert_int_equal(count_recent(fixture, 2), 0);
    node_fixture_place(fixture, block, -1);
    assert_int_equal(count_recent(fixture, 1), 0);
}

UNIT_TEST(mature_block_stays_mature_while_the_daemon_catches_up, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct ledger_block block = {.height = 500, .state = BLOCK_MATURE};
    const struct script payout = maker_script(1);
    struct view_payment payment = view_block_payment(fixture->node.view, &block, &payout);
    assert_string_equal(payment.maturity.state, "mature");
    assert_int_equal(payment.maturity.spendable_in_s, 0);
}

static struct view_maturity maturity_of(const struct node_fixture *fixture,
                                        struct ledger_block block)
{
    return view_maturity(fixture->node.view, &block);
}

UNIT_TEST(maturity_follows_from_the_tip_of_the_daemon, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    ledger_set_tip(fixture->node.books.ledger, COIN_OWN, &(struct chain_query_tip){.height = 1000});
    assert_string_equal(view_paid_maturity(fixture->node.view, COIN_OWN, 1, 0).state, "mature");
    assert_int_equal(maturity_of(fixture, (struct ledger_block){.height = 1, .state = BLOCK_MATURE})
                         .confirmations,
                     1000);
    // No daemon has ever had this block, so it was no block of that chain.
    assert_null(maturity_of(fixture, (struct ledger_block){.coin = COIN_AUX,
                                                           .state = BLOCK_ORPHANED,
                                                           .upkeep.misses = 100})
                    .state);
}

static void assert_both_sources_have(const struct node_fixture *fixture,
                                     const struct ledger_block *block, const char *state)
{
    const struct view *view = fixture->node.view;
    struct view_payments paid = {.end_s = INT64_MAX,
                                 .payees = {{.coin = block->coin, .script = block->payout_script}}};
    const struct view_paid *payee = &paid.payees[0];
    struct seen seen = {.count = 0};
    view_each_recent_payment(view, &(struct view_payment_filter){.payout = &payee->script}, see,
                             &seen);
    assert_int_equal(view_payments_begin(view, &paid), FOUND_YES);
    assert_int_equal(view_payments_next(view, &paid), FOUND_YES);
    assert_true(seen.count == 1 && payee->list.count == 1);
    struct view_payment recorded =
        view_recorded_payment(view, payee->coin, &payee->script, &payee->list.items[0]);
    assert_string_equal(seen.items[0].maturity.state, state);
    assert_string_equal(recorded.maturity.state, state);
    assert_int_equal(recorded.maturity.confirmations, seen.items[0].maturity.confirmations);
    assert_int_equal(recorded.maturity.spendable_in_s, seen.items[0].maturity.spendable_in_s);
    assert_true(recorded.is_solo && seen.items[0].is_solo);
    view_payments_clear(&paid);
}

UNIT_TEST(payment_of_either_source_is_mature_from_when_the_daemon_names_its_block,
          node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger *ledger = fixture->node.books.ledger;
    const struct ledger_block facts = {.id = {{1}},
                                       .height = 5,
                                       .value_sats = 5000,
                                       .payout_script = maker_script(1),
                                       .is_solo = true};
    struct ledger_block *block = ledger_add_found(ledger, &facts);
    node_fixture_place(fixture, block, 1);
    assert_both_sources_have(fixture, block, "in_chain");
    ledger_set_tip(ledger, COIN_OWN, &(struct chain_query_tip){.id = {{2}}, .height = 1000});
    assert_true(view_is_mature(view_paid_maturity(fixture->node.view, COIN_OWN, facts.height, 0)));
    assert_both_sources_have(fixture, block, "in_chain");
    node_fixture_place(fixture, block, 1000);
    assert_both_sources_have(fixture, block, "mature");
    ledger_set_tip(ledger, COIN_OWN,
                   &(struct chain_query_tip){.id = {{3}}, .height = 6}); // it catches up
    assert_both_sources_have(fixture, block, "mature");
}

static bool is_mature_without_block(const struct node_fixture *fixture, int64_t height,
                                    int64_t age_days)
{
    const struct script payout = maker_script(1);
    const int64_t time_s = wall_seconds(view_now(fixture->node.view).wall) - age_days * 86400;
    const struct payment payment = {.id = {{9}}, .height = height, .time = (uint32_t)time_s};
    return view_is_mature(
        view_recorded_payment(fixture->node.view, COIN_OWN, &payout, &payment).maturity);
}

UNIT_TEST(payment_below_a_mature_block_is_mature_before_the_daemon_answers,
          node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct ledger_block facts = {.id = {{1}},
                                       .height = 5,
                                       .value_sats = 5000,
                                       .payout_script = maker_script(1),
                                       .is_solo = true};
    struct ledger_block *block = ledger_add_found(fixture->node.books.ledger, &facts);
    node_fixture_place(fixture, block, 1);
    assert_false(is_mature_without_block(fixture, 4, 0));
    node_fixture_place(fixture, block, 1000);
    node_fixture_reopen_ledger(fixture);
    assert_true(is_mature_without_block(fixture, 4, 0));
    assert_false(is_mature_without_block(fixture, 6, 0));
}

UNIT_TEST(old_payment_is_mature_while_the_daemon_catches_up, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    ledger_set_tip(fixture->node.books.ledger, COIN_OWN, &(struct chain_query_tip){.height = 5});
    assert_true(is_mature_without_block(fixture, 900, 30));
    assert_false(is_mature_without_block(fixture, 900, 29));
}

static void count_payment(void *count, const struct view_payment *)
{
    ++*(size_t *)count;
}

UNIT_TEST(a_hundred_payments_are_recent, node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct script payout = maker_script(1);
    size_t count = 0;
    for (uint8_t i = 1; i <= 101; i++) {
        const struct ledger_block facts = {
            .id = {{i}}, .height = i, .value_sats = 5000, .payout_script = payout, .is_solo = true};
        ledger_add_found(fixture->node.books.ledger, &facts)->state = BLOCK_IN_CHAIN;
    }
    view_each_recent_payment(fixture->node.view, &(struct view_payment_filter){.payout = &payout},
                             count_payment, &count);
    assert_int_equal(count, 100);
}
