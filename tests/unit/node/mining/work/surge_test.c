// The limit on own shares, with miners that report every grain.
#include <math.h>
#include "node/mining/work/surge.h"
#include "tests/support/unit.h"

#define USUAL_MS 30000

struct site {
    struct pool pool;
    struct mint mint;
    struct surge surge;
    struct now now;
    uint64_t shares;
};

static struct site site_new(uint32_t link_spacing, uint16_t body_grains_max)
{
    const struct u256 one = u256_from_u64(1);
    return (struct site){.pool = {.link_spacing = link_spacing, .body_grains_max = body_grains_max},
                         .mint = {.grain_target = u256_shift_left(&one, 220)},
                         .now = {.mono = {5000}, .wall = {1800000000250}}};
}

// Returns the number of shares that are kept. Multiples of the golden ratio spread the hashes
// evenly.
static unsigned mine(struct site *site, unsigned per_second, unsigned seconds)
{
    double target = u256_to_double(&site->mint.grain_target);
    int64_t from_ms = site->now.mono.ms;
    unsigned kept = 0;
    for (int64_t i = 1; i <= (int64_t)per_second * seconds; i++) {
        double part = fmod((double)++site->shares * 0.6180339887498949, 1);
        site->now.mono.ms = from_ms + i * 1000 / per_second;
        kept += surge_keeps(&site->surge, &site->pool, (struct surge_share){target, part * target},
                            site->now.mono);
    }
    return kept;
}

static uint8_t job_shift(const struct site *site)
{
    return surge_job_shift(&site->surge, &site->mint.grain_target, site->now.mono);
}

static int64_t job_ms(const struct site *site)
{
    return surge_job_ms(&site->surge, &site->mint, site->now, USUAL_MS);
}

UNIT_TEST(shares_within_the_budget_are_all_kept)
{
    struct site site = site_new(30, 64);
    assert_int_equal(mine(&site, 24, 600), 24 * 600);
    assert_int_equal(job_shift(&site), 0);
    assert_int_equal(job_ms(&site), USUAL_MS);
}

UNIT_TEST(pool_with_fast_links_has_a_larger_budget)
{
    struct site site = site_new(1, 480);
    assert_int_equal(mine(&site, 480, 60), 480 * 60);
}

UNIT_TEST(shares_of_four_seconds_may_arrive_at_once)
{
    struct site site = site_new(1, 64);
    assert_int_equal(mine(&site, 4 * 64, 1), 4 * 64);
}

UNIT_TEST(no_rate_brings_more_than_thirty_shares_a_second)
{
    for (unsigned rate = 25; rate < 100000; rate *= 2) {
        struct site site = site_new(30, 64);
        assert_in_range(mine(&site, rate, 1), 25, 160);
        assert_in_range(mine(&site, rate, 20), 3 * 20, 30 * 20);
    }
}

UNIT_TEST(jobs_are_hard_and_brief_until_the_site_leaves)
{
    struct site site = site_new(30, 64);
    mine(&site, 16384, 5);
    assert_in_range(mine(&site, 16384, 10), 35, 45);
    assert_in_range(job_shift(&site), 8, 10);
    assert_int_equal(job_ms(&site), 750);
    mine(&site, 1, 20);
    assert_int_equal(mine(&site, 10, 10), 100);
    assert_int_equal(job_shift(&site), 0);
    assert_int_equal(job_ms(&site), USUAL_MS);
}

UNIT_TEST(competing_link_brings_no_job_in_a_surge)
{
    struct site site = site_new(30, 64);
    site.mint.info.link_height = 8;
    assert_true(surge_wants_job(&site.surge, &site.mint, 7, site.now.mono));
    mine(&site, 1000, 1);
    assert_false(surge_wants_job(&site.surge, &site.mint, 7, site.now.mono));
    assert_true(surge_wants_job(&site.surge, &site.mint, 8, site.now.mono));
}

UNIT_TEST(job_at_the_limit_of_the_clock_ends_with_its_second)
{
    struct site site = site_new(30, 64);
    site.mint.is_best_ahead = true;
    assert_int_equal(job_ms(&site), 750);
}
