// The test plays the network. The borrower has a loop of its own, so no other part runs.
#include <stdlib.h>
#include "node/mining/loans/borrower_handed.h"
#include "tests/support/simulated_time.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define DELIVERY_MS 45000

static const struct loan_lender lender = {.id = {{{7}}}};

struct loan {
    struct node_fixture fixture;
    struct node_core core;
    struct borrow_status status[COINS_COUNT];
    struct node_borrower *borrower;
    struct loan_borrower_events events;
    // What the work would see
    struct block_template *seen[COINS_COUNT];
    struct block_template newest;
    size_t new_blocks, expiries;
};

// A test fails if a lender is barred, unless it expects this call.
// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's name
void __wrap_swarm_leave_lender(struct swarm *swarm, enum coin coin, const struct node_id *id);
void __wrap_swarm_leave_lender(struct swarm *, enum coin, const struct node_id *id)
{
    assert_memory_equal(id, &lender.id, sizeof(*id));
    function_called();
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

static void advance(struct loan *loan, int64_t ms)
{
    test_loop_run_for(loan->core.loop, ms);
    borrower_turn_ended(loan->borrower, net_loop_now(loan->core.loop));
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct block_template *before = loan->seen[coin],
                              *lent = borrower_template(loan->borrower, coin);
        if (lent == before)
            continue;
        loan->expiries += lent == nullptr;
        loan->new_blocks +=
            lent != nullptr && (before == nullptr || !hash_equal(&before->prev, &lent->prev));
        loan->newest = lent != nullptr ? *lent : loan->newest;
        loan->seen[coin] = lent != nullptr ? block_template_hold(lent) : nullptr;
        block_template_release(before);
    }
}

static int set_up(void **state)
{
    struct loan *loan = calloc(1, sizeof(*loan));
    struct mining *mining = &loan->fixture.node.mining;
    struct borrower_coin coins[COINS_COUNT];
    node_fixture_open_merged(&loan->fixture);
    loan->fixture.config.borrow = CONFIG_ON;
    loan->core = loan->fixture.node.core;
    loan->core.loop = test_loop_new(3600000);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        coins[coin] = (struct borrower_coin){&mining->coins[coin].blocks, &loan->status[coin]};
    loan->borrower = borrower_new(&loan->core, coins);
    loan->events = borrower_events(loan->borrower);
    borrower_connect(loan->borrower, mining->swarm);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        borrower_want(loan->borrower, coin, true);
    *state = loan;
    return 0;
}

static int tear_down(void **state)
{
    struct loan *loan = *state;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        block_template_release(loan->seen[coin]);
    borrower_free(loan->borrower);
    test_loop_free(loan->core.loop);
    node_fixture_close(&loan->fixture);
    free(loan);
    return 0;
}

static uint32_t clock_of(const struct loan *loan)
{
    return (uint32_t)wall_seconds(net_loop_now(loan->core.loop).wall);
}

static void pass_template(struct loan *loan, enum coin coin, const struct block_template *lent)
{
    uint8_t bytes[TEMPLATE_ENCODED_SIZE_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    block_template_encode(lent, &out);
    loan->events.template_arrived(loan->events.context, coin, &lender,
                                  &(struct bytes_view){bytes, out.size});
}

static void lend(struct loan *loan, enum coin coin, uint8_t tip)
{
    pass_template(
        loan, coin,
        &(struct block_template){.height = tip, .prev = {{tip}}, .bits = NODE_FIXTURE_BITS});
    advance(loan, 0);
}

static void lose_lender(struct loan *loan, enum coin coin)
{
    loan->events.lender_left(loan->events.context, coin, &lender, LOAN_END_DISCONNECTED, true);
}

UNIT_TEST(malformed_template_is_invalid, set_up, tear_down)
{
    struct loan *loan = *state;
    const struct bytes_view bytes = {(const uint8_t *)"x", 1};
    assert_int_equal(loan->events.check(loan->events.context, COIN_OWN, &bytes).verdict,
                     LOAN_INVALID);
}

UNIT_TEST(minimum_time_of_a_lender_is_never_ahead_of_the_clock, set_up, tear_down)
{
    struct loan *loan = *state;
    const struct block_template lent = {
        .height = 1, .bits = NODE_FIXTURE_BITS, .time = UINT32_MAX, .min_time = UINT32_MAX};
    pass_template(loan, COIN_OWN, &lent);
    advance(loan, 0);
    assert_in_range(loan->newest.min_time, 1, clock_of(loan));
}

UNIT_TEST(free_changes_of_the_tip_are_limited_and_the_last_one_counts, set_up, tear_down)
{
    struct loan *loan = *state;
    for (uint8_t tip = 1; tip <= 100; tip++)
        lend(loan, COIN_OWN, tip);
    assert_int_equal(loan->new_blocks, 100);
    for (uint8_t tip = 99; tip > 0; tip--)
        lend(loan, COIN_OWN, tip);
    assert_int_equal(loan->new_blocks, 120);
    for (uint8_t tip = 1; tip <= 100; tip++)
        lend(loan, COIN_AUX, tip);
    assert_int_equal(loan->new_blocks, 141);
    advance(loan, 2000);
    assert_int_equal(loan->new_blocks, 143);
    assert_int_equal(loan->newest.height, 100);
}

UNIT_TEST(template_of_a_lost_lender_serves_as_long_as_that_of_a_daemon, set_up, tear_down)
{
    struct loan *loan = *state;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        lend(loan, coin, 1);
        lose_lender(loan, coin);
    }
    advance(loan, 59000);
    assert_int_equal(loan->expiries, 0);
    advance(loan, 2000);
    assert_int_equal(loan->expiries, 1);
    advance(loan, 538000);
    assert_int_equal(loan->expiries, 1);
    advance(loan, 2000);
    assert_int_equal(loan->expiries, 2);
    assert_int_equal(loan->status[COIN_OWN].lenders_left, 0);
}

// Hands over a block on the newest template, and the lender reports that it has submitted it.
static const struct block_find *find_block(struct loan *loan)
{
    const struct borrowed_block found = {
        COIN_AUX, &loan->newest, {{0xb1}}, {(const uint8_t *)"block", 5}};
    borrower_hand_over(loan->borrower, &found);
    const struct ledger_block *block =
        blocks_add(&loan->fixture.node.mining.coins[COIN_AUX].blocks,
                   &(struct ledger_block){.coin = COIN_AUX, .id = found.id, .is_solo = true});
    loan->events.handed_over(loan->events.context,
                             &(struct loan_block){.coin = COIN_AUX, .id = found.id},
                             LOAN_RECEIPT_SUBMITTED);
    assert_true(block_is_taken(block));
    return &block->find;
}

// A new template on the same tip shows that the lender's daemon works, and lacks the block.
static void renew_after(struct loan *loan, int64_t ms)
{
    struct block_template renewed = loan->newest;
    advance(loan, ms);
    renewed.time = clock_of(loan);
    pass_template(loan, COIN_AUX, &renewed);
}

UNIT_TEST(block_is_undelivered_if_the_lender_stays_on_its_prev, set_up, tear_down)
{
    expect_function_call(__wrap_swarm_leave_lender);
    struct loan *loan = *state;
    lend(loan, COIN_AUX, 1);
    const struct block_find *find = find_block(loan);
    renew_after(loan, 30000);
    advance(loan, DELIVERY_MS - 31000);
    assert_int_equal(find->fate, BLOCK_ACCEPTED);
    advance(loan, 1000);
    assert_int_equal(find->fate, BLOCK_UNREACHABLE);
}

// The fate of a block on tip 1, if the lender changes its tip after this time.
static enum block_fate fate_after_tip(struct loan *loan, int64_t ms, int64_t height, uint8_t prev)
{
    lend(loan, COIN_AUX, 1);
    const struct block_find *find = find_block(loan);
    advance(loan, ms);
    pass_template(
        loan, COIN_AUX,
        &(struct block_template){.height = height, .prev = {{prev}}, .bits = NODE_FIXTURE_BITS});
    advance(loan, DELIVERY_MS - ms);
    return find->fate;
}

UNIT_TEST(block_is_undelivered_if_a_rival_comes_too_late_for_a_race, set_up, tear_down)
{
    expect_function_call(__wrap_swarm_leave_lender);
    assert_int_equal(fate_after_tip(*state, 15000, 2, 2), BLOCK_UNREACHABLE);
}

UNIT_TEST(rival_within_a_race_excuses_a_lender, set_up, tear_down)
{
    assert_int_equal(fate_after_tip(*state, 14000, 2, 2), BLOCK_UNREACHABLE);
}

UNIT_TEST(block_that_is_delivered_late_excuses_a_lender, set_up, tear_down)
{
    assert_int_equal(fate_after_tip(*state, 30000, 2, 0xb1), BLOCK_ACCEPTED);
}

UNIT_TEST(late_tip_that_may_follow_the_block_excuses_a_lender, set_up, tear_down)
{
    assert_int_equal(fate_after_tip(*state, 30000, 3, 3), BLOCK_ACCEPTED);
}

UNIT_TEST(rival_after_a_break_of_the_loan_excuses_a_lender, set_up, tear_down)
{
    struct loan *loan = *state;
    lend(loan, COIN_AUX, 1);
    const struct block_find *find = find_block(loan);
    lose_lender(loan, COIN_AUX);
    advance(loan, 30000);
    lend(loan, COIN_AUX, 2);
    advance(loan, DELIVERY_MS);
    assert_int_equal(find->fate, BLOCK_UNREACHABLE);
}

// The node borrows again when the verdict is due, and the lender is still on the block's prev.
UNIT_TEST(new_tip_of_a_daemon_excuses_a_lender, set_up, tear_down)
{
    struct loan *loan = *state;
    lend(loan, COIN_AUX, 1);
    const struct block_find *find = find_block(loan);
    borrower_want(loan->borrower, COIN_AUX, false);
    borrower_want(loan->borrower, COIN_AUX, true);
    lend(loan, COIN_AUX, 1);
    advance(loan, DELIVERY_MS);
    assert_int_equal(loan->status[COIN_AUX].state, BORROW_ACTIVE);
    assert_int_equal(find->fate, BLOCK_ACCEPTED);
}

UNIT_TEST(node_without_a_lender_blames_none, set_up, tear_down)
{
    struct loan *loan = *state;
    lend(loan, COIN_AUX, 1);
    const struct block_find *find = find_block(loan);
    lose_lender(loan, COIN_AUX);
    advance(loan, DELIVERY_MS);
    assert_int_equal(find->fate, BLOCK_ACCEPTED);
}

UNIT_TEST(block_on_a_tip_that_is_being_replaced_blames_no_lender, set_up, tear_down)
{
    struct loan *loan = *state;
    lend(loan, COIN_AUX, 1);
    pass_template(loan, COIN_AUX,
                  &(struct block_template){.height = 2, .prev = {{2}}, .bits = NODE_FIXTURE_BITS});
    const struct block_find *find = find_block(loan);
    advance(loan, DELIVERY_MS);
    assert_int_equal(find->fate, BLOCK_UNREACHABLE);
}

UNIT_TEST(further_blocks_do_not_push_out_the_verdict_on_the_first, set_up, tear_down)
{
    expect_function_calls(__wrap_swarm_leave_lender, HANDED_MAX);
    struct loan *loan = *state;
    lend(loan, COIN_AUX, 1);
    const struct block_find *find = find_block(loan);
    for (uint8_t i = 0; i < 100; i++)
        borrower_hand_over(loan->borrower,
                           &(struct borrowed_block){
                               COIN_AUX, &loan->newest, {{i, 1}}, {(const uint8_t *)"block", 5}});
    renew_after(loan, 30000);
    advance(loan, DELIVERY_MS - 30000);
    assert_int_equal(find->fate, BLOCK_UNREACHABLE);
}

UNIT_TEST(late_template_of_a_lender_does_not_replace_that_of_a_daemon, set_up, tear_down)
{
    struct loan *loan = *state;
    borrower_want(loan->borrower, COIN_OWN, false);
    lend(loan, COIN_OWN, 1);
    assert_int_equal(loan->new_blocks, 0);
}

UNIT_TEST(auxiliary_template_ends_when_its_tip_is_twenty_minutes_old, set_up, tear_down)
{
    struct loan *loan = *state;
    const struct chain_params *toy = loan->fixture.pool.chain;
    loan->fixture.pool.chain = chain_params_by_name("litecoin");
    loan->fixture.config.lender.count = 1;
    memset(loan->fixture.config.lender.items[0], '7', 64);
    borrower_configure(loan->borrower);
    for (int minute = 0; minute < 20; minute++) {
        assert_int_equal(loan->expiries, 0);
        lend(loan, COIN_AUX, 1);
        advance(loan, 60000);
    }
    assert_null(loan->seen[COIN_AUX]);
    assert_int_equal(loan->status[COIN_AUX].lack, BORROW_LACKS_NEW_BLOCK);
    loan->fixture.pool.chain = toy;
}

int main(void)
{
    simulated_time_start();
    return unit_run("tests", nullptr);
}
