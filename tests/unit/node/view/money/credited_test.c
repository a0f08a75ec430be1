// The period over which the share-chain measures the hashrate of an address.
#include "node/view/money/credited.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

#define HOUR_S 3600

// Adds links of miner 1, each after this time, and returns its pace afterwards.
static struct standings_pace mine(struct node_fixture *fixture, uint32_t links, int64_t every_s)
{
    const struct miner_view miner = {.payout = maker_script(1)};
    for (uint32_t i = 0; i < links; i++) {
        fixture->clock_s += every_s;
        node_fixture_add_link(fixture);
    }
    while (standings_follow(fixture->node.books.standings, false)) {
    }
    return view_credited(fixture->node.view, &miner, 1).pace;
}

static double seconds_per_share(const struct standings_pace *pace)
{
    return pace->work / (double)pace->shares / pace->hashrate;
}

UNIT_TEST(new_address_is_measured_from_its_first_share_and_over_ten_minutes, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct standings_pace pace = mine(*state, 1, 60);
    assert_true(pace.shares == 1 && pace.hashrate == 0);
    pace = mine(*state, 1, 60);
    assert_float_equal(seconds_per_share(&pace), 600, 1);
    pace = mine(*state, 19, 60);
    assert_float_equal(seconds_per_share(&pace), 60, 1);
}

UNIT_TEST(period_has_an_hour_and_a_hundred_shares_but_at_most_a_week, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct standings_pace pace = mine(*state, 60, 6 * HOUR_S);
    assert_in_range(pace.last_at - pace.since, 6 * 24 * HOUR_S, 7 * 24 * HOUR_S);
    assert_in_range(seconds_per_share(&pace), 5.7 * HOUR_S, 6.3 * HOUR_S);
    pace = mine(*state, 150, 1800);
    assert_in_range(pace.shares, 100, 148);
    assert_in_range(seconds_per_share(&pace), 1750, 1850);
    pace = mine(*state, 300, 30);
    assert_in_range(pace.last_at - pace.since, HOUR_S, 2 * HOUR_S);
    assert_in_range(seconds_per_share(&pace), 29, 31);
}
