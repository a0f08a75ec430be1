// What strangers' shares can make the ledger list and store as lost.
// tests/world/scenes/payments/lost_blocks_test.c has the verdicts of whole nodes.
#include "tests/support/unit.h"
#include "tests/unit/node/books/payments/ledger_cases.h"

#define BITS      0x2000ffffu
#define EASY_BITS 0x2003ffffu

static const struct hash256 enough = {{1}}, too_little = {.bytes[31] = 2};

// The daemon has this tip, so many seconds after the pool's beginning.
static void see_coin(struct test *test, enum coin coin, int64_t height, uint32_t at_s,
                     uint32_t bits)
{
    const struct block_template next = {.prev = id_at(test, height),
                                        .height = height + 1,
                                        .bits = bits,
                                        .time = test->pool.genesis_time + at_s};
    const struct now now = {.mono = {INT64_C(1000) * (1 + at_s)},
                            .wall = {INT64_C(1000) * next.time}};
    ask(test, coin, height);
    ledger_find_losses(test->ledger, coin, &(struct ledger_sight){.block_template = &next}, now);
    answer_about(test, coin, height);
}

static void see(struct test *test, int64_t height, uint32_t at_s, uint32_t bits)
{
    see_coin(test, COIN_AUX, height, at_s, bits);
}

static struct hash256 claim(struct test *test, int64_t height, uint32_t at_s, struct hash256 pow)
{
    const struct ledger_block facts = {.coin = COIN_AUX,
                                       .id = {{(uint8_t)at_s, (uint8_t)(at_s >> 8), 0, 2}},
                                       .height = height,
                                       .time = test->pool.genesis_time + at_s,
                                       .pow = pow};
    return ledger_add(test->ledger, &facts)->id;
}

static enum block_loss loss_of(const struct test *test, struct hash256 id)
{
    return ledger_find(test->ledger, COIN_AUX, &id)->loss.verdict;
}

UNIT_TEST(delayed_share_is_no_stale_block, set_up, tear_down)
{
    struct test *test = *state;
    see(test, 9, 0, BITS);
    see(test, 10, 60, BITS);
    struct hash256 delayed = claim(test, 10, 59, enough), stale = claim(test, 10, 600, enough);
    see(test, 11, 600, BITS);
    assert_int_equal(loss_of(test, delayed), LOSS_UNKNOWN);
    assert_int_equal(loss_of(test, stale), LOSS_STALE);
}

UNIT_TEST(bits_of_an_old_tip_do_not_count, set_up, tear_down)
{
    struct test *test = *state;
    for (uint32_t i = 0; i < TIP_TRAIL_MAX; i++)
        see(test, 1 + i, i, i == 0 ? EASY_BITS : BITS);
    struct hash256 first = claim(test, 2, 1000, too_little);
    see(test, TIP_TRAIL_MAX, 1000, BITS);
    struct hash256 second = claim(test, 2, 1001, too_little);
    see(test, TIP_TRAIL_MAX + 1, 1001, BITS);
    assert_int_equal(loss_of(test, first), LOSS_STALE);
    assert_int_equal(loss_of(test, second), LOSS_FALSE_CLAIM);
    reopen(test);
    assert_null(ledger_find(test->ledger, COIN_AUX, &second));
}

UNIT_TEST(block_with_a_false_height_is_lost_after_an_hour, set_up, tear_down)
{
    struct test *test = *state;
    struct hash256 id = claim(test, 1000000, 0, enough);
    for (uint32_t minute = 0; minute <= 60; minute++) {
        assert_int_equal(loss_of(test, id), LOSS_NONE);
        see(test, minute, 60 * minute, BITS);
    }
    assert_int_equal(loss_of(test, id), LOSS_UNDELIVERED);
}

UNIT_TEST(one_daemon_that_takes_a_block_outweighs_a_rejection, set_up, tear_down)
{
    struct test *test = *state;
    struct block_report report = {
        .hash = claim(test, 10, 0, enough), .fate = BLOCK_REJECTED, .reason = "bad"};
    ledger_note_report(test->ledger, COIN_AUX, &report, false);
    see(test, 9, 0, BITS);
    assert_int_equal(loss_of(test, report.hash), LOSS_NONE);
    report.fate = BLOCK_INCONCLUSIVE;
    ledger_note_report(test->ledger, COIN_AUX, &report, false);
    see(test, 9, 40, BITS);
    see(test, 10, 60, BITS);
    assert_int_equal(loss_of(test, report.hash), LOSS_RACE);
}

// Earlier releases stored fates, but no verdicts.
UNIT_TEST(old_find_without_a_verdict_is_history, set_up, tear_down)
{
    struct test *test = *state;
    const uint32_t month_s = 30 * 86400;
    const struct ledger_block facts = {
        .coin = COIN_AUX,
        .id = {{7}},
        .height = 5,
        .payout_script = maker_script(1),
        .find = {.found_at = test->pool.genesis_time, .has_fate = true, .fate = BLOCK_UNREACHABLE}};
    ledger_add_found(test->ledger, &facts);
    reopen(test);
    see(test, 1000, month_s, BITS);
    see(test, 1001, month_s + 60, BITS);
    assert_int_equal(loss_of(test, facts.id), LOSS_UNDELIVERED);
    assert_int_equal(ledger_find(test->ledger, COIN_AUX, &facts.id)->loss.fault_at,
                     facts.find.found_at);
}

// The node may have stopped before the daemon's answer.
UNIT_TEST(restart_makes_no_fault_of_a_find_without_a_fate, set_up, tear_down)
{
    struct test *test = *state;
    const struct ledger_block facts = {.coin = COIN_AUX,
                                       .id = {{7}},
                                       .height = 5,
                                       .payout_script = maker_script(1),
                                       .find.found_at = test->pool.genesis_time};
    ledger_add_found(test->ledger, &facts);
    reopen(test);
    see(test, 10, 300, BITS);
    see(test, 11, 310, BITS);
    assert_int_equal(loss_of(test, facts.id), LOSS_UNKNOWN);
}

UNIT_TEST(neither_claims_nor_races_displace_a_fault, set_up, tear_down)
{
    struct test *test = *state;
    see(test, 10, 0, BITS);
    struct hash256 fault = claim(test, 10, 600, enough);
    see(test, 11, 600, BITS);
    for (uint32_t i = 0; i < 1200; i++)
        claim(test, 12, 601 + i, i % 2 == 0 ? enough : too_little);
    see(test, 12, 601, BITS);
    reopen(test);
    assert_int_equal(ledger_blocks(test->ledger, COIN_AUX).count, 500);
    assert_int_equal(loss_of(test, fault), LOSS_STALE);
}

// The verdict on a borrower's block that comes ten minutes after its rival.
static enum block_loss hand_over_late(struct test *test, uint8_t height, uint32_t bits)
{
    const uint32_t at_s = 1000u * height;
    const struct ledger_block facts = {.coin = COIN_OWN,
                                       .id = {{height}},
                                       .height = height,
                                       .time = test->pool.genesis_time + at_s + 600,
                                       .pow = enough};
    const struct block_report report = {.hash = facts.id, .fate = BLOCK_INCONCLUSIVE, .reason = ""};
    reopen(test);
    see_coin(test, COIN_OWN, height, at_s, bits);
    const struct ledger_block *block = ledger_add(test->ledger, &facts);
    ledger_note_report(test->ledger, COIN_OWN, &report, true);
    see_coin(test, COIN_OWN, height + 1, at_s + 600, bits);
    return block->loss.verdict;
}

UNIT_TEST(lowest_difficulty_of_testnet4_proves_no_fault, set_up, tear_down)
{
    struct test *test = *state;
    static struct chain_params chain;
    chain = *test->pool.chain;
    chain.bits_limit = BITS;
    test->pool.chain = &chain;
    assert_int_equal(hand_over_late(test, 10, chain.bits_limit), LOSS_STALE);
    chain.has_easy_blocks = true;
    assert_int_equal(hand_over_late(test, 20, chain.bits_limit), LOSS_RACE);
    assert_int_equal(hand_over_late(test, 30, 0x1c00ffff), LOSS_STALE);
}

UNIT_TEST(old_header_of_a_rival_makes_no_fault_of_a_watched_race, set_up, tear_down)
{
    struct test *test = *state;
    const struct ledger_block facts = {.coin = COIN_AUX,
                                       .id = {{7}},
                                       .height = 10,
                                       .payout_script = maker_script(1),
                                       .find.found_at = test->pool.genesis_time + 600};
    see(test, 9, 0, BITS);
    struct ledger_block *block = ledger_add_found(test->ledger, &facts);
    see(test, 10, 601, BITS);
    block->loss.rival_time = test->pool.genesis_time;
    see(test, 11, 660, BITS);
    assert_int_equal(loss_of(test, facts.id), LOSS_RACE);
}

UNIT_TEST(find_is_doubted_while_the_lent_tip_stays_on_it, set_up, tear_down)
{
    struct test *test = *state;
    const struct chain_params *toy = test->pool.chain;
    const struct ledger_block facts = {
        .coin = COIN_AUX,
        .id = {{9}},
        .height = 10,
        .find = {.found_at = test->pool.genesis_time, .has_fate = true, .fate = BLOCK_ACCEPTED}};
    const struct ledger_block *block = ledger_add_found(test->ledger, &facts);
    test->pool.chain = chain_params_by_name("litecoin");
    for (int64_t minute = 0; minute <= 9; minute++) {
        const struct block_template lent = {.prev = minute < 9 ? facts.id : enough,
                                            .height = minute < 9 ? 11 : 12,
                                            .lender = {{7}}};
        const struct now now = {.mono = {1 + 60000 * minute},
                                .wall = {1000 * (facts.find.found_at + 60 * minute)}};
        ledger_find_losses(test->ledger, COIN_AUX, &(struct ledger_sight){.block_template = &lent},
                           now);
        assert_int_equal(block->loss.verdict, minute == 8 ? LOSS_UNDELIVERED : LOSS_NONE);
        assert_false(ledger_loss_is_settled(test->ledger, block));
    }
    test->pool.chain = toy;
}
