#include "node/coin/pace.h"

#include "tests/support/unit.h"
#include "tests/unit/node/coin/support.h"

UNIT_TEST(ten_fast_blocks_share_a_level)
{
    const struct pace pace = {.fast_above = 100};
    static const struct {
        int64_t height, ticks, level, blocks;
    } cases[] = {{99, 59400, 99, 1},    {100, 60000, 100, 1},  {101, 60060, 101, 10},
                 {110, 60600, 101, 10}, {111, 60660, 102, 10}, {1100, 120000, 200, 10}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_int_equal(pace_ticks(pace, cases[i].height), cases[i].ticks);
        assert_int_equal(pace_level(pace, cases[i].height).number, cases[i].level);
        assert_int_equal(pace_blocks_per_level(pace, cases[i].height), cases[i].blocks);
        assert_int_equal(pace_level(PACE_USUAL, cases[i].height).number, cases[i].height);
    }
}

// Callers subtract depths from young chains, so heights below zero must work, too.
UNIT_TEST(levels_and_ticks_lead_back_to_their_heights)
{
    for (struct pace pace = PACE_USUAL; pace.fast_above < 13; pace.fast_above++) {
        for (int64_t height = -5; height < 50; height++) {
            struct level level = pace_level(pace, height);
            int64_t first = pace_first_height(pace, level), last = pace_last_height(pace, level);
            assert_true(first <= height && height <= last);
            assert_int_equal(last - first + 1, pace_blocks_per_level(pace, height));
            assert_int_equal(pace_height_at(pace, pace_ticks(pace, height)), height);
            assert_int_equal(pace_height_at(pace, pace_ticks(pace, height) + 1), height + 1);
        }
    }
}
