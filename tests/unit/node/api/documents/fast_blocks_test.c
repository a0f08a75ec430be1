// The ledger, and what the node tells from it, on a chain whose blocks become fast above U.
#include <math.h>
#include <string.h>
#include "node/books/payments/ledger_state.h"
#include "node/books/standings/standings.h"
#include "node/io/pool/coins.h"
#include "node/view/work/chain.h"
#include "node/view/money/earnings.h"
#include "node/view/money/news.h"
#include "node/view/work/work.h"
#include "tests/support/unit.h"
#include "tests/unit/node/api/documents/ask.h"
#include "tests/unit/node/node_fixture.h"

#define U NODE_FIXTURE_LAST_SLOW

static const struct header_node *best_of(const struct node_fixture *fixture)
{
    return header_chain_best(sharechain_headers(fixture->node.sharechain));
}

static void reach(struct node_fixture *fixture, int64_t height)
{
    node_fixture_add_blocks(fixture, (uint32_t)(height - best_of(fixture)->height));
    assert_int_equal(best_of(fixture)->pace.fast_above, height < U ? 0 : U);
}

static struct ledger *set_tip(struct node_fixture *fixture, int64_t height)
{
    node_fixture_read_shares(fixture);
    ledger_set_tip(fixture->node.books.ledger, COIN_OWN,
                   &(struct chain_query_tip){.height = height});
    return fixture->node.books.ledger;
}

static struct ledger_block *add_solo(struct node_fixture *fixture, int64_t height)
{
    const struct ledger_block facts = {.id = header_node_ancestor(best_of(fixture), height)->id,
                                       .height = height,
                                       .value_sats = 5000,
                                       .payout_script = maker_script(1),
                                       .is_solo = true};
    return ledger_add_found(fixture->node.books.ledger, &facts);
}

UNIT_TEST(coinbase_matures_after_60000_ticks, node_fixture_set_up_fast, node_fixture_tear_down)
{
    static const struct {
        int64_t height, spent_in;
    } cases[] = {
        {U - 100, U}, {U - 99, U + 10}, {U - 1, U + 990}, {U, U + 1000}, {U + 7, U + 1007}};
    struct node_fixture *fixture = *state;
    reach(fixture, U + 7);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct ledger_block *block = add_solo(fixture, cases[i].height);
        int64_t needed = cases[i].spent_in - cases[i].height;
        ledger_keep_bytes(fixture->node.books.ledger, block, "block", 5);
        node_fixture_place(fixture, block, needed - 1);
        struct view_maturity maturity = view_maturity(fixture->node.view, block);
        assert_true(block->state == BLOCK_IN_CHAIN && block->find.is_kept);
        assert_int_equal(maturity.confirmations, needed - 1);
        assert_int_equal(maturity.spendable_in_s, i == 0 ? 600 : 60);
        node_fixture_place(fixture, block, needed);
        assert_true(block->state == BLOCK_MATURE && !block->find.is_kept);
    }
}

UNIT_TEST(tip_that_comes_before_its_headers_matures_nothing_early, node_fixture_set_up_fast,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger *ledger = fixture->node.books.ledger;
    reach(fixture, U - 20);
    for (uint8_t is_fast = 0; is_fast < 2; is_fast++) {
        const struct chain_query_tip tip = {
            {{is_fast}}, U + 200, fixture->chain.fast_time - 1 + is_fast, PACE_USUAL};
        ledger_set_tip(ledger, COIN_OWN, &tip);
        assert_int_equal(ledger_maturity(ledger, COIN_OWN, U - 20), is_fast ? 991 : 100);
    }
    reach(fixture, U);
    assert_int_equal(ledger_maturity(ledger, COIN_OWN, U - 20), 820);
}

UNIT_TEST(payment_of_an_earlier_coin_has_the_depth_of_its_time, node_fixture_set_up_fast,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct view *view = fixture->node.view;
    const struct chain_params *cash = chain_params_by_name("bitcoincash");
    enum coin coin = pool_coins_number(&fixture->pool, cash);
    assert_int_equal(view_paid_maturity(view, coin, 9, cash->fast_time - 1).confirmations, 100);
    assert_int_equal(view_paid_maturity(view, coin, 9, cash->fast_time).confirmations, 1000);
}

static int64_t reported_up_to(struct node_fixture *fixture, int64_t tip, int64_t mark)
{
    set_tip(fixture, tip);
    return view_each_new_payment(fixture->node.view, COIN_OWN, mark, &(struct view_news_reader){});
}

UNIT_TEST(payment_is_reported_after_an_hour, node_fixture_set_up_fast, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    reach(fixture, U);
    assert_int_equal(reported_up_to(fixture, U - 1, 0), U - 6);
    assert_int_equal(reported_up_to(fixture, U + 9, 0), U - 5);
    assert_int_equal(reported_up_to(fixture, U + 100, 0), U + 41);
    // A daemon that is a day behind is not one of another chain.
    assert_int_equal(reported_up_to(fixture, U + 100, U + 1540), U + 1540);
}

static int64_t next_scanned(struct node_fixture *fixture, int64_t tip)
{
    int64_t height;
    ledger_scan_height(set_tip(fixture, tip), COIN_OWN, &height);
    return height;
}

UNIT_TEST(first_scan_covers_a_week_and_begins_with_two_hours, node_fixture_set_up_fast,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    reach(fixture, U);
    assert_int_equal(next_scanned(fixture, U + 10000), U + 10000 - 119);
    assert_int_equal(fixture->node.books.ledger->books[COIN_OWN].unread.items[0].low, U - 7);
}

UNIT_TEST(scan_skips_after_a_day_and_returns_after_256_levels, node_fixture_set_up_fast,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    reach(fixture, U);
    fixture->node.books.ledger->books[COIN_OWN].scan.height = 9000;
    assert_int_equal(next_scanned(fixture, 9000 + 1440), 9001);
    assert_int_equal(next_scanned(fixture, 9000 - 2560), 9001);
    assert_int_equal(next_scanned(fixture, 6439), 6439 - 119);
    assert_int_equal(fixture->node.books.ledger->books[COIN_OWN].unread.items[0].low, 6440 - 2560);
}

// Supplies all wanted blocks of a chain that has other blocks above `fork`. Returns the lowest.
static int64_t supply_branch(struct node_fixture *fixture, int64_t fork, int64_t tip)
{
    static uint8_t blocks[4000][HEADER_SIZE];
    struct ledger *ledger = set_tip(fixture, tip);
    struct header header = {.time = fixture->chain.fast_time};
    int64_t height, lowest = tip;
    for (height = 1; height <= tip; height++) {
        header.time += 60;
        header.nonce = height > fork;
        header_encode(&header, blocks[height]);
        header.prev = header_id(blocks[height]);
    }
    for (;; lowest = height < lowest ? height : lowest) {
        if (ledger_scan_height(ledger, COIN_OWN, &height))
            ledger_scan_block(ledger, COIN_OWN, blocks[height], HEADER_SIZE);
        else if (ledger_unread_height(ledger, COIN_OWN, &height))
            ledger_unread_block(ledger, COIN_OWN, blocks[height], HEADER_SIZE);
        else
            return lowest;
    }
}

UNIT_TEST(scan_reads_the_blocks_of_a_fork_of_up_to_256_levels, node_fixture_set_up_fast,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct gaps gaps;
    reach(fixture, U);
    assert_int_equal(supply_branch(fixture, 3000, 3000), 1);
    assert_int_equal(supply_branch(fixture, 2900, 3001), 2901);
    assert_int_equal(supply_branch(fixture, 1000, 3002), 3002 - 2560);
    ledger_gaps(fixture->node.books.ledger, COIN_OWN, fixture->clock_s, &gaps);
    assert_int_equal(gaps.count, 0);
}

UNIT_TEST(headers_overrule_an_absent_daemon_after_two_levels, node_fixture_set_up_fast,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct ledger *ledger = fixture->node.books.ledger;
    reach(fixture, U);
    struct ledger_block *block =
        ledger_add(ledger, &(struct ledger_block){.id = {{1}}, .height = U + 1});
    node_fixture_place(fixture, block, 1);
    ledger_set_tip(ledger, COIN_OWN, nullptr);
    for (int64_t lead = 19; lead <= 20; lead++) {
        reach(fixture, block->height + lead);
        ledger_find_losses(ledger, COIN_OWN, &(struct ledger_sight){},
                           view_now(fixture->node.view));
        assert_int_equal(block_is_lost(block), lead == 20);
    }
    assert_true(
        ledger_is_recent(&(struct header_node){.height = 20000, .pace = {.fast_above = U}}, U));
}

UNIT_TEST(new_work_counts_after_six_levels, node_fixture_set_up_fast, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct view *view = fixture->node.view;
    const struct script miner = maker_script(2);
    struct view_job job;
    struct answer answer;
    reach(fixture, U + 1);
    node_fixture_add_link(fixture); // it is detached, and credits nothing
    node_fixture_add_link(fixture);
    for (int64_t left = 60; left >= 0; left--) {
        reach(fixture, U + 61 - left);
        if (left == 30)
            node_fixture_add_link(fixture);
        node_fixture_mint(fixture);
        const struct hash256 epoch = view_epoch(view);
        assert_true(view_job(view, &job));
        assert_int_equal(job.solo_blocks_left, left);
        assert_int_equal(job.is_solo, left > 0);
        assert_int_equal(hash_equal(&epoch, &fixture->pool.id), left > 0);
    }
    assert_int_equal((int)view_income(view).counts_after_s, 3600);
    node_fixture_grow(fixture, 1, 2); // the first shares of this miner, and no block
    assert_non_null(strstr(view_outlook(view, &miner).explanation, "sixty blocks"));
    ask(&fixture->node, &answer, "{\"command\":\"status\"}");
    assert_int_equal(get_u64(json_get(answer.root, "pool"), "blocks_per_level"), 10);
    answer_clear(&answer);
}

// Returns the pool's credits up to the last one.
static double add_links(struct node_fixture *fixture, unsigned count)
{
    for (unsigned i = 0; i < count; i++)
        node_fixture_add_link(fixture);
    struct link_view tip = sharechain_tip(fixture->node.sharechain);
    return u256_to_double(&tip.credits_to);
}

// The link is a block, because this chain has the easiest bits.
static const struct ledger_block *read_last_link(struct node_fixture *fixture)
{
    struct link_view tip = sharechain_tip(fixture->node.sharechain);
    node_fixture_read_shares(fixture);
    return ledger_find(fixture->node.books.ledger, COIN_OWN, &tip.id);
}

UNIT_TEST(txid_is_that_of_the_mined_coinbase, node_fixture_set_up_fast, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct sharechain *chain = fixture->node.sharechain;
    for (int64_t prev = U - 1; prev <= U; prev++) {
        reach(fixture, prev);
        const struct maker_spec spec = {.prev = best_of(fixture)->id,
                                        .now = {fixture->clock_s * 1000},
                                        .script = maker_script(1),
                                        .want = MAKER_LINK};
        struct made_share made;
        assert_true(maker_share(chain, &spec, &made));
        assert_int_equal(maker_add(chain, &made, SHARECHAIN_OWN), VERDICT_VALID);
        struct header header = header_decode(made.bytes + share_header_at(&fixture->pool));
        made_share_clear(&made);
        assert_true(hash_equal(&read_last_link(fixture)->txid, &header.merkle_root));
    }
}

UNIT_TEST(work_on_slow_blocks_counts_a_tenth_for_the_luck_of_a_fast_one, node_fixture_set_up_fast,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    reach(fixture, U - 1);
    double slow = add_links(fixture, 9);
    reach(fixture, U);
    double fast = add_links(fixture, 4) - slow;
    add_links(fixture, 1);
    assert_true(slow > 0 && fast > 0);
    assert_true(fabs(read_last_link(fixture)->work_done - (fast + slow / 10)) < 1e-6);
}

static double expected_in_round(struct node_fixture *fixture)
{
    struct answer answer;
    double expected;
    while (standings_follow(fixture->node.books.standings, false)) {
    }
    ask(&fixture->node, &answer, "{\"command\":\"luck\"}");
    assert_true(json_to_double(json_get(json_get(answer.root, "round"), "expected"), &expected));
    answer_clear(&answer);
    return expected;
}

// A slow block then needs 256 hashes, and a fast one a tenth of that.
static void use_asert(struct node_fixture *fixture)
{
    fixture->chain.bits_rule = BITS_ASERT;
    fixture->chain.bits_limit = NODE_FIXTURE_BITS;
    fixture->chain.asert = chain_params_by_name("bitcoincash")->asert;
    fixture->chain.asert.bits = 0x2000ffff;
    fixture->chain.asert.height = 0;
    fixture->chain.asert.time = (uint32_t)fixture->clock_s;
}

UNIT_TEST(income_of_a_node_without_work_uses_the_bits_of_fast_blocks, node_fixture_set_up_fast,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    const struct miner_view miner = {.payout = maker_script(1), .figures.hashrates[RATE_1H] = 1};
    use_asert(fixture);
    reach(fixture, U);
    double sats = view_earnings(fixture->node.view, &miner, 0).odds.sats_per_day;
    assert_int_equal(lround(sats / (double)best_of(fixture)->child_subsidy), 86400 / 25);
}

UNIT_TEST(effort_of_a_pool_without_a_block_does_not_jump, node_fixture_set_up_fast,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    use_asert(fixture);
    reach(fixture, U - 1);
    double slow = add_links(fixture, 20), before = expected_in_round(fixture);
    reach(fixture, U);
    double fast = add_links(fixture, 2) - slow;
    assert_true(fabs(expected_in_round(fixture) / before - (slow + 10 * fast) / slow) < 0.1);
}

UNIT_TEST(effort_keeps_its_size_when_the_slow_links_are_pruned, node_fixture_set_up_fast,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct sharechain *chain = fixture->node.sharechain;
    struct link_view root = {.tip_height = 0};
    double slow = 0, all = 0;
    use_asert(fixture);
    for (int64_t level = 1; root.tip_height <= U; level++) {
        assert_true(level < 5000);
        for (int i = 0; i < (level > U ? 10 : 1); i++) {
            fixture->clock_s -= level > U ? 540 : 0;
            node_fixture_add_blocks(fixture, 1);
        }
        all = add_links(fixture, 1);
        slow = level < U ? all : slow;
        standings_follow(fixture->node.books.standings, false);
        sharechain_prune(chain, 1000);
        assert_true(sharechain_link_at(chain, sharechain_root_height(chain), &root));
    }
    assert_true(fabs(expected_in_round(fixture) - (slow / 256 + (all - slow) / 25)) < 0.5);
}

UNIT_TEST(credits_tell_where_blocks_become_fast, node_fixture_set_up_fast, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct answer answer;
    reach(fixture, U + 1);
    add_links(fixture, 1);
    ask(&fixture->node, &answer, "{\"command\":\"credits\"}");
    assert_int_equal(get_u64(json_first(json_get(answer.root, "links")), "fast_above"), U);
    answer_clear(&answer);
}
