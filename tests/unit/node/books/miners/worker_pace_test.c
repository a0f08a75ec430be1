// When a worker counts as low or as having many rejects. Shares arrive at seeded random times.
#include <math.h>
#include <string.h>
#include "node/books/miners/worker_pace.h"
#include "tests/support/unit.h"

#define HOUR_MS  (INT64_C(3600) * 1000)
#define DAY_MS   (24 * HOUR_MS)
#define YEAR_S   (365.25 * 86400)
#define SHARE_MS 4000.0 // 15 shares a minute
#define HASHES   1e12   // of a share

struct worker {
    uint64_t random;
    struct now now;
    double next_ms; // time of the next share
    struct rate rate;
    struct worker_pace pace;
};

static double random_part(struct worker *worker)
{
    worker->random = worker->random * 6364136223846793005u + 1442695040888963407u;
    return ((double)(worker->random >> 11) + 0.5) / 9007199254740992.0;
}

static void begin(struct worker *worker, uint64_t seed)
{
    memset(worker, 0, sizeof(*worker));
    worker->random = seed * 7919 + 1;
    worker->now.mono.ms = 1000;
    worker->next_ms = 1000;
    rate_init(&worker->rate, worker->now.mono);
    worker_pace_restart(&worker->pace, worker->now);
}

// Mines at this part of the full hashrate. Returns whether the worker was low at any time.
static bool mine(struct worker *worker, int64_t duration_ms, double part)
{
    double end_ms = (double)worker->now.mono.ms + (double)duration_ms;
    bool was_low = false;
    for (;;) {
        double wait_ms = -log(random_part(worker)) * SHARE_MS / part;
        if (worker->next_ms + wait_ms > end_ms)
            break;
        worker->next_ms += wait_ms;
        worker->now.mono.ms = (int64_t)worker->next_ms;
        rate_add(&worker->rate, HASHES, worker->now.mono);
        worker_pace_add(&worker->pace, &worker->rate, STRATUM_ACCEPTED, HASHES, worker->now);
        was_low = was_low || worker->pace.is_low;
    }
    worker->next_ms = end_ms;
    worker->now.mono.ms = (int64_t)end_ms;
    return was_low;
}

UNIT_TEST(worker_at_half_of_its_usual_hashrate_is_low_within_half_an_hour)
{
    for (uint64_t seed = 1; seed <= 50; seed++) {
        struct worker worker;
        begin(&worker, seed);
        assert_false(mine(&worker, DAY_MS, 1));
        mine(&worker, HOUR_MS / 2, 0.4);
        assert_true(worker.pace.is_low);
        assert_true(fabs(worker.pace.usual / (HASHES * 1000 / SHARE_MS) - 1) < 0.1);
        mine(&worker, HOUR_MS, 0.55); // not well again
        assert_true(worker.pace.is_low);
        mine(&worker, HOUR_MS, 1);
        assert_false(worker.pace.is_low);
    }
}

UNIT_TEST(lower_hashrate_becomes_usual_after_a_day)
{
    struct worker worker;
    begin(&worker, 1);
    mine(&worker, DAY_MS, 1);
    mine(&worker, HOUR_MS, 0.4);
    assert_true(worker.pace.is_low);
    mine(&worker, DAY_MS, 0.4);
    assert_false(worker.pace.is_low);
    assert_false(mine(&worker, DAY_MS, 0.4));
}

UNIT_TEST(new_worker_has_no_usual_hashrate_for_six_hours)
{
    struct worker worker;
    begin(&worker, 1);
    mine(&worker, HOUR_MS, 1);
    assert_false(mine(&worker, 4 * HOUR_MS, 0.2));
    assert_false(worker.pace.is_checked);
}

// Probability that a Poisson variable is at most `most`.
static double poisson_tail(double mean, double most)
{
    double sum = 0;
    for (int k = 0; k <= most; k++)
        sum += exp(k * log(mean) - mean - lgamma(k + 1));
    return sum;
}

// Simulated for ten days of 100 workers; then computed for a year of 500, with an average of a day
// that is a tenth too high: 15 shares a minute vary it by half a percent.
UNIT_TEST(luck_does_not_make_a_worker_low)
{
    for (uint64_t seed = 1; seed <= 100; seed++) {
        struct worker worker;
        begin(&worker, seed);
        assert_false(mine(&worker, 10 * DAY_MS, 1));
        assert_true(worker.pace.is_checked);
    }
    double shares = 15 * 60 * 1000 / SHARE_MS;
    double stretches = 500 * YEAR_S / (15 * 60);
    assert_true(poisson_tail(shares, shares * WORKER_LOW_PART * 1.1) * stretches < 1e-3);
    // Slow workers have longer stretches of 200 shares.
    assert_true(poisson_tail(200, 200 * WORKER_LOW_PART * 1.1) * stretches < 1e-3);
}

static void judge(struct worker *worker, enum stratum_verdict verdict)
{
    worker_pace_add(&worker->pace, &worker->rate, verdict, verdict == STRATUM_ACCEPTED ? HASHES : 0,
                    worker->now);
}

UNIT_TEST(tenth_of_rejected_shares_is_many)
{
    struct worker worker;
    begin(&worker, 1);
    for (int i = 0; i < 3000; i++)
        judge(&worker, i % 50 == 0 ? STRATUM_STALE : STRATUM_ACCEPTED);
    assert_false(worker.pace.has_rejects);
    for (int i = 0; i < 300; i++)
        judge(&worker, i % 8 == 0 ? STRATUM_DUPLICATE : STRATUM_ACCEPTED);
    assert_true(worker.pace.has_rejects);
    assert_true(fabs(worker.pace.rejected_part - 0.125) < 0.01);
    assert_int_equal(worker.pace.reason, STRATUM_DUPLICATE); // although more were stale in all
    assert_false(worker.pace.is_low);
}
