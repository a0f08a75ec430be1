// Which series of old tips show a wrong clock or a late daemon.
#include "node/mining/tip_ages.h"
#include "tests/support/unit.h"

#define START_S INT64_C(1800000000)

struct followed_chain {
    struct tip_ages ages;
    int64_t height, elapsed_s;
};

static enum tips_state look(struct followed_chain *chain, int64_t age_s)
{
    int64_t clock_s = START_S + chain->elapsed_s;
    tip_ages_follow(&chain->ages, chain->height, clock_s - age_s,
                    (struct now){.mono = {chain->elapsed_s * 1000}, .wall = {clock_s * 1000}});
    return chain->ages.state;
}

static enum tips_state arrive(struct followed_chain *chain, int count, int64_t every_s,
                              int64_t age_s)
{
    for (int i = 0; i < count; i++) {
        chain->height++;
        chain->elapsed_s += every_s;
        look(chain, age_s);
    }
    return chain->ages.state;
}

UNIT_TEST(ten_old_tips_in_a_row_count_until_a_current_one_arrives)
{
    struct followed_chain chain = {};
    assert_int_equal(look(&chain, 3000), TIPS_UNDECIDED);
    assert_int_equal(arrive(&chain, 9, 60, 601), TIPS_UNDECIDED);
    assert_int_equal(arrive(&chain, 1, 60, 600), TIPS_UNDECIDED);
    assert_int_equal(arrive(&chain, 9, 60, 601), TIPS_UNDECIDED);
    assert_int_equal(arrive(&chain, 1, 60, 601), TIPS_OLD);
    assert_int_equal(arrive(&chain, 3, 60, 550), TIPS_OLD);
    assert_int_equal(arrive(&chain, 1, 60, 120), TIPS_CURRENT);
}

UNIT_TEST(rare_blocks_of_old_jobs_are_current)
{
    struct followed_chain chain = {};
    assert_int_equal(arrive(&chain, 30, 3600, 180), TIPS_CURRENT);
}

UNIT_TEST(daemon_that_catches_up_is_not_late)
{
    for (int64_t every_s = 0; every_s < 300; every_s += 20) {
        struct followed_chain chain = {};
        for (int64_t age_s = 86400; age_s > 0; age_s -= 600 - every_s)
            assert_int_not_equal(arrive(&chain, 1, every_s, age_s), TIPS_OLD);
    }
}

UNIT_TEST(changes_between_known_tips_are_no_arrivals)
{
    struct followed_chain chain = {};
    arrive(&chain, 5, 60, 0);
    for (int i = 0; i < 20; i++) {
        chain.height -= 2;
        assert_int_equal(arrive(&chain, 2, 60, 1000), TIPS_CURRENT);
    }
}
