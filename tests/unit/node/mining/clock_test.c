// What the coin's blocks, the pool and peers say about this machine's clock.
#include "node/mining/clock.h"
#include <string.h>
#include "node/coin/block_template.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define HOUR  3600
#define RIGHT INT64_C(1800000000) // the time of day, in seconds

struct test {
    struct node_clock clock;
    struct clock_evidence evidence;
    struct clock_view view;
    int64_t mono_s; // since the start
};

// A Bitcoin pool of last year; blocks came every ten minutes.
static struct test begin(void)
{
    return (struct test){.evidence = {.chain = chain_params_by_name("bitcoin"),
                                      .median_time = RIGHT - HOUR,
                                      .block_time = RIGHT - 300,
                                      .pool_time = RIGHT - 365 * 24 * HOUR}};
}

// This machine's clock is so far off.
static const struct clock_view *judge(struct test *test, int64_t off_s)
{
    struct now now = {.mono = {(5 + test->mono_s) * 1000},
                      .wall = {(RIGHT + test->mono_s + off_s) * 1000}};
    clock_check(&test->clock, &test->evidence, now, &test->view);
    return &test->view;
}

UNIT_TEST(clock_that_is_right_is_left_alone)
{
    struct test test = begin();
    assert_int_equal(judge(&test, 0)->ahead_s, 0);
    assert_string_equal(test.view.text, "");
    assert_false(test.view.is_refused);
    assert_int_equal(judge(&test, -HOUR / 2)->ahead_s, 0); // work is credited all the same
}

UNIT_TEST(clock_behind_the_blocks_ends_work_until_it_is_set)
{
    struct test test = begin();
    assert_true(judge(&test, -3 * HOUR)->is_refused);
    assert_string_equal(test.view.text, "this machine's clock is at least 2 h 0 min behind");
    assert_non_null(strstr(clock_advice(&test.view), "timedatectl"));
    assert_false(judge(&test, 0)->is_refused);
    assert_true(judge(&test, -RIGHT)->is_refused); // a board without a clock
    assert_false(judge(&test, 0)->is_refused);
}

// Blocks that come late must not let miners in again, to send them away with the next block.
UNIT_TEST(what_a_block_has_proven_holds_while_no_other_comes)
{
    struct test test = begin();
    test.evidence.median_time = RIGHT - HOUR / 2; // many came in the last hour
    assert_true(judge(&test, -HOUR)->is_refused);
    test.mono_s = 2 * HOUR;
    assert_true(judge(&test, -HOUR)->is_refused);
    assert_int_equal(test.view.ahead_s, -HOUR / 2);
    assert_false(judge(&test, 0)->is_refused);
}

UNIT_TEST(peers_say_by_how_much_the_clock_is_behind)
{
    struct test test = begin();
    test.evidence.ahead_of_peers_s = -3 * HOUR;
    assert_true(judge(&test, -3 * HOUR)->is_refused);
    assert_string_equal(test.view.text, "this machine's clock is about 3 h 0 min behind");
}

UNIT_TEST(peers_alone_end_no_work)
{
    struct test test = begin();
    static const int64_t lies_s[] = {-9 * HOUR, -600, 600, 9 * HOUR};
    for (size_t i = 0; i < sizeof lies_s / sizeof *lies_s; i++) {
        test.evidence.ahead_of_peers_s = lies_s[i];
        assert_int_equal(judge(&test, 0)->ahead_s, lies_s[i]);
        assert_false(test.view.is_refused);
    }
}

UNIT_TEST(clock_hours_ahead_ends_work_where_blocks_agree_with_peers)
{
    struct test test = begin();
    test.evidence.ahead_of_peers_s = 3 * HOUR;
    assert_true(judge(&test, 3 * HOUR)->is_refused);
    assert_string_equal(test.view.text, "this machine's clock is about 3 h 0 min ahead");
    test.evidence.ahead_of_peers_s = 0; // they said it of the clock before it was set
    assert_false(judge(&test, 0)->is_refused);
}

UNIT_TEST(node_that_cannot_join_is_told_of_its_clock)
{
    struct test test = begin();
    test.evidence.is_held_back = true;
    assert_false(judge(&test, 0)->is_refused); // that is said elsewhere
    test.evidence.ahead_of_peers_s = -300;
    assert_false(judge(&test, -300)->is_refused); // it will catch up all the same
    test.evidence.ahead_of_peers_s = 5 * HOUR;
    assert_true(judge(&test, 5 * HOUR)->is_refused);
}

// On testnet4 most blocks of an hour may be dated ahead.
UNIT_TEST(blocks_that_cost_little_prove_little)
{
    struct test test = begin();
    test.evidence.chain = chain_params_by_name("testnet4");
    test.evidence.median_time = RIGHT + HOUR;
    assert_false(judge(&test, 0)->is_refused);
    assert_true(judge(&test, -2 * HOUR)->is_refused);
}

UNIT_TEST(blocks_with_asert_prove_as_much_as_those_of_bitcoin)
{
    struct test test = begin();
    test.evidence.chain = chain_params_by_name("bitcoincash");
    test.evidence.median_time = RIGHT + HOUR;
    assert_true(judge(&test, 0)->is_refused);
}

// The file may come from a machine whose clock was ahead: its time comes.
UNIT_TEST(pool_that_has_not_begun_is_waited_for)
{
    struct test test = begin();
    test.evidence.pool_time = RIGHT + 600;
    assert_true(judge(&test, 0)->is_refused);
    assert_string_equal(test.view.text, "this machine's clock is at least 10 min behind");
    test.mono_s = 600;
    assert_false(judge(&test, 0)->is_refused);
}

UNIT_TEST(verdict_ends_when_the_daemon_leaves_the_blocks_that_caused_it)
{
    struct test test = begin();
    test.evidence.median_time = RIGHT + HOUR;
    assert_true(judge(&test, 0)->is_refused);
    test.evidence.median_time = 0; // without a template
    assert_true(judge(&test, 0)->is_refused);
    test.evidence.median_time = RIGHT - HOUR;
    assert_false(judge(&test, 0)->is_refused);
}

UNIT_TEST(verdict_ends_three_hours_after_the_last_blocks_that_were_dated_ahead)
{
    struct test test = begin();
    test.evidence.median_time = RIGHT + 600;
    assert_true(judge(&test, 0)->is_refused);
    test.mono_s = 3 * HOUR;
    test.evidence.median_time = RIGHT + 2 * HOUR;
    assert_false(judge(&test, 0)->is_refused);
}

UNIT_TEST(headers_that_the_daemon_lacks_prove_nothing)
{
    struct node_fixture fixture;
    struct clock_view view;
    node_fixture_open(&fixture);
    node_fixture_grow(&fixture, 3, 3);
    struct node_clock *clock = &fixture.node.mining.clock;
    const struct header_chain *headers = sharechain_headers(fixture.node.sharechain);
    const struct header_node *tips[2] = {header_chain_best(headers)};
    fixture.clock_s = wall_seconds(net_loop_now(fixture.node.loop).wall) + 30 * 24 * HOUR;
    node_fixture_add_blocks(&fixture, 40);
    tips[1] = header_chain_best(headers);
    clock_view(clock, nullptr, &view);
    assert_string_equal(view.text, "");
    for (size_t i = 0; i < 2; i++) {
        struct block_template *newest = node_fixture_template(
            fixture.pool.chain, &tips[i]->id, tips[i]->height + 1, tips[i]->child_subsidy);
        clock_view(clock, newest, &view);
        assert_int_equal(view.is_refused, i == 1);
        block_template_release(newest);
    }
    node_fixture_close(&fixture);
}

UNIT_TEST(times_of_a_lender_prove_nothing)
{
    struct node_fixture fixture;
    node_fixture_open(&fixture);
    node_fixture_add_blocks(&fixture, 3);
    const struct header_node *best = header_chain_best(sharechain_headers(fixture.node.sharechain));
    const struct block_template lent = {
        .lender = {{7}}, .prev = best->parent->id, .time = UINT32_MAX, .min_time = UINT32_MAX};
    assert_int_not_equal(best->time, best->parent->time);
    assert_int_equal(clock_block_time(&fixture.node.mining.clock, &lent), best->time);
    node_fixture_close(&fixture);
}

UNIT_TEST(lender_cannot_hide_the_headers_that_show_a_wrong_clock)
{
    struct node_fixture fixture;
    struct clock_view view;
    node_fixture_open(&fixture);
    node_fixture_add_blocks(&fixture, 3);
    const struct header_node *old = header_chain_best(sharechain_headers(fixture.node.sharechain));
    const struct block_template lent = {.lender = {{7}}, .prev = old->id};
    clock_view(&fixture.node.mining.clock, &lent, &view);
    assert_false(view.is_refused);
    fixture.clock_s = wall_seconds(net_loop_now(fixture.node.loop).wall) + 30 * 24 * HOUR;
    node_fixture_add_blocks(&fixture, 40);
    clock_view(&fixture.node.mining.clock, &lent, &view);
    assert_true(view.is_refused);
    node_fixture_close(&fixture);
}

UNIT_TEST(peers_stop_no_solo_work)
{
    struct test test = begin();
    test.evidence.is_held_back = test.evidence.is_solo = true;
    test.evidence.ahead_of_peers_s = 5 * HOUR;
    assert_false(judge(&test, 5 * HOUR)->is_refused);
    assert_string_equal(test.view.text, "this machine's clock is about 5 h 0 min ahead");
    assert_true(judge(&test, -3 * HOUR)->is_refused); // the blocks still do
}

UNIT_TEST(few_peers_give_a_hint_only_to_a_node_that_cannot_join)
{
    struct test test = begin();
    test.evidence.ahead_of_few_s = -1200;
    assert_string_equal(judge(&test, 0)->hint, "");
    test.evidence.is_held_back = true;
    assert_non_null(strstr(judge(&test, 0)->hint, "about 20 min later"));
    test.evidence.ahead_of_few_s = -300;
    assert_non_null(strstr(judge(&test, 0)->hint, "5 min"));
    assert_int_equal(test.view.ahead_s, 0);
    assert_false(test.view.is_refused);
}

// Bitcoin Cash, a day after its blocks have become fast.
static struct test begin_fast(int64_t median_ahead_s)
{
    struct test test = begin();
    test.evidence.chain = chain_params_by_name("bitcoincash");
    test.mono_s = test.evidence.chain->fast_time + 24 * HOUR - RIGHT;
    test.evidence.block_time = RIGHT + test.mono_s;
    test.evidence.median_time = test.evidence.block_time + median_ahead_s;
    return test;
}

UNIT_TEST(fast_blocks_that_are_dated_ahead_do_not_stop_a_right_clock)
{
    struct test test = begin_fast(720);
    assert_false(judge(&test, 0)->is_refused);
    assert_true(judge(&test, -61)->is_refused);
    test.evidence.median_time = 0; // the daemon is away
    assert_false(judge(&test, 0)->is_refused);
}

UNIT_TEST(clock_that_would_spoil_fast_blocks_ends_work)
{
    struct test test = begin_fast(-300);
    test.evidence.ahead_of_peers_s = 721;
    assert_false(judge(&test, 0)->is_refused); // the blocks contradict the peers
    assert_true(judge(&test, 721)->is_refused);
}

UNIT_TEST(branch_that_stays_slow_keeps_the_limits_of_slow_blocks)
{
    struct test test = begin_fast(-3000);
    test.evidence.stays_slow = true;
    test.evidence.ahead_of_peers_s = 721;
    assert_false(judge(&test, 721)->is_refused);
    assert_true(judge(&test, -3061)->is_refused);
}

// Seconds from the median time to the estimated time of a block that the node lacks.
static int64_t estimate_after_median(const struct node_fixture *fixture, struct pace pace,
                                     int64_t height, uint32_t median_time)
{
    struct block_template *newest = block_template_new_empty(
        fixture->pool.chain, pace, &(struct header){.prev = {{7}}}, height, median_time + 1);
    int64_t time = clock_block_time(&fixture->node.mining.clock, newest);
    block_template_release(newest);
    return time - median_time;
}

UNIT_TEST(time_of_an_unknown_block_is_five_real_intervals_after_the_median)
{
    struct node_fixture fixture;
    node_fixture_open(&fixture);
    const struct chain_params *own = fixture.pool.chain;
    fixture.pool.chain = chain_params_by_name("bitcoincash");
    uint32_t fast_time = fixture.pool.chain->fast_time;
    const struct pace fast = {.fast_above = 1004000};
    assert_int_equal(estimate_after_median(&fixture, fast, 1004001, fast_time - 1), 3000);
    assert_int_equal(estimate_after_median(&fixture, fast, 1004001, fast_time), 300);
    assert_int_equal(estimate_after_median(&fixture, PACE_USUAL, 1004001, fast_time), 3000);
    // From this height on, a fast block has a larger subsidy than a slow one would have.
    assert_int_equal(estimate_after_median(&fixture, fast, 1890000, fast_time), 300);
    fixture.pool.chain = own;
    node_fixture_close(&fixture);
}
