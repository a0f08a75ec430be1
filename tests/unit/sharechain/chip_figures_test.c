// Figures from the test vectors of CHIP-2025-03 "Faster Blocks": tests/asert and tests/subsidy of
// gitlab.com/0353F40E/fablous, licensed MIT No Attribution. They were read in the copy that bchd
// has in blockchain/testdata/chip202503, at its commits 0a6f6ed0 and 6404a0da.
#include "sharechain/rules/retarget.h"
#include "tests/support/unit.h"

// The CHIP's schedule "activation_1M".
static const struct pace fast_above_a_million = {.fast_above = 1000000};

static uint64_t subsidy(struct pace pace, int64_t height)
{
    return chain_subsidy(chain_params_by_name("bitcoincash"), pace, height);
}

// The CHIP's anchor is block 1 here. Its targets have 256 bits, but a schedule takes the compact
// form; the lost digits change none of these results.
UNIT_TEST(targets_are_those_of_the_chip)
{
    static const struct {
        uint32_t anchor_bits;
        uint32_t seconds; // since the anchor's parent
        uint32_t ticks;   // since the anchor
        bool is_fast;
        uint32_t bits;
    } cases[] = {
        {0x1c3fffff, 600, 172800, true, 0x1d00ffff},    // calc_args[03]_60s
        {0x1c1fffff, 600, 172800, true, 0x1d009fff},    // calc_args[04]_60s
        {0x1d00ffff, 600, 38361600, true, 0x011e0000},  // calc_args[05]_60s
        {0x1d00ffff, 600, 38433000, true, 0x011e0000},  // calc_args[06]_60s
        {0x1d00ffff, 600, 38433600, true, 0x01140000},  // calc_args[07]_60s
        {0x1d00ffff, 600, 38533800, true, 0x01140000},  // calc_args[08]_60s
        {0x1d00ffff, 600, 38534400, true, 0x010a0000},  // calc_args[09]_60s
        {0x1d00ffff, 600, 38707200, false, 0x01010000}, // calc_args[10]
        {0x1d00ffff, 600, 38707200, true, 0x01010000},  // the same, by the file's description
        {0x01010000, 44237400, 0, true, 0x1d00ffff},    // calc_args[16]_60s
        {0x1a010000, 660, 60, true, 0x1a0a0000},        // activation_600_to_60
        {0x1a010000, 2400, 600, false, 0x1a01013d},     // equiv_1M_600s
        {0x1a010000, 2400, 600, true, 0x1a0a0c62},      // equiv_1M_60s
    };
    struct chain_params params = *chain_params_by_name("bitcoincash");
    params.asert.height = 0;
    params.asert.time = 0;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct pace pace = {.fast_above = cases[i].is_fast ? 1 : 0};
        int64_t height = 1 + cases[i].ticks / (cases[i].is_fast ? 60 : 600);
        params.asert.bits = cases[i].anchor_bits;
        assert_int_equal(retarget_asert_bits(&params, pace, height, cases[i].seconds),
                         cases[i].bits);
    }
}

UNIT_TEST(subsidy_halves_at_the_first_block_of_a_level)
{
    static const struct {
        int64_t height;
        uint64_t before, at;
    } halvings[] = {{5699991, 7812500, 3906250},
                    {9899991, 1953125, 976562},
                    {14099991, 488281, 244140},
                    {49799991, 3, 1},
                    {51899991, 1, 0}};
    for (size_t i = 0; i < sizeof halvings / sizeof halvings[0]; i++) {
        assert_int_equal(subsidy(fast_above_a_million, halvings[i].height - 1), halvings[i].before);
        assert_int_equal(subsidy(fast_above_a_million, halvings[i].height), halvings[i].at);
    }
}

// The subsidy never rises, so it is constant between two heights that have the same.
static uint64_t total_supply(struct pace pace)
{
    uint64_t total = 0;
    for (int64_t height = 0; subsidy(pace, height) > 0;) {
        int64_t count = 1 << 20;
        while (subsidy(pace, height + count - 1) != subsidy(pace, height))
            count /= 2;
        total += (uint64_t)count * subsidy(pace, height);
        height += count;
    }
    return total;
}

UNIT_TEST(total_supply_is_that_of_the_chip)
{
    assert_int_equal(total_supply(PACE_USUAL), 2099999997690000);
    assert_int_equal(total_supply(fast_above_a_million), 2099999972700000);
}
