// Simulated miners. Shares arrive as a Poisson process of the miner's hashrate. A new difficulty
// reaches the miner after a delay, while shares of the old job still arrive. Results are scored by
// rate error, changes per hour and time off target.
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "stratum/difficulty/rate.h"
#include "tests/support/unit.h"

#define HASHES_PER_DIFFICULTY 4295032833.0
#define RATE_WANTED           0.25
#define STEP_MS               5
#define REACTION_MS           200 // until the miner uses a new difficulty

struct model_miner {
    struct vardiff vardiff;
    uint64_t seed;
    struct mono_time now;
    double hashrate;
    double job_difficulty; // difficulty of the miner's current job
    double next_difficulty;
    struct mono_time switch_at;
    int64_t finishes_ms; // end of its current work, if it need not drop it
    double hashes_left;  // until the next share, at difficulty 1
    // Scores.
    size_t changes;
    size_t cleans;
    size_t shares;
    double off_seconds; // time with an expected rate more than four times too high or too low
    size_t shares_per_second_most;
    size_t shares_this_second;
};

static double uniform(struct model_miner *miner)
{
    miner->seed = miner->seed * 6364136223846793005u + 1442695040888963407u;
    return ((double)(miner->seed >> 11) + 0.5) / 9007199254740992.0;
}

static void miner_init(struct model_miner *miner, const struct vardiff_start *start,
                       double hashrate, uint64_t seed)
{
    memset(miner, 0, sizeof(*miner));
    miner->seed = seed * 2654435761u + 1;
    miner->now.ms = 5000;
    miner->hashrate = hashrate;
    vardiff_init(&miner->vardiff, start, miner->now);
    double difficulty = vardiff_round(start->difficulty, INFINITY, start->wants_powers_of_two);
    vardiff_sent(&miner->vardiff, difficulty, INFINITY, miner->now);
    miner->job_difficulty = difficulty;
    miner->switch_at = MONO_NEVER;
    miner->hashes_left = -log(uniform(miner));
}

static void check(struct model_miner *miner)
{
    double wanted;
    enum vardiff_change change = vardiff_check(&miner->vardiff, miner->now, &wanted);
    if (change == VARDIFF_KEEP)
        return;
    miner->changes++;
    miner->cleans += change == VARDIFF_CHANGE_CLEAN ? 1 : 0;
    vardiff_sent(&miner->vardiff, wanted, INFINITY, miner->now);
    miner->next_difficulty = wanted;
    int64_t switch_ms = miner->now.ms + REACTION_MS;
    if (change != VARDIFF_CHANGE_CLEAN)
        switch_ms += miner->finishes_ms;
    if (switch_ms < miner->switch_at.ms)
        miner->switch_at.ms = switch_ms;
}

static void mine(struct model_miner *miner)
{
    double done = miner->hashrate * STEP_MS / 1000 / HASHES_PER_DIFFICULTY / miner->job_difficulty;
    while (miner->hashes_left <= done) {
        done -= miner->hashes_left;
        miner->hashes_left = -log(uniform(miner));
        miner->shares++;
        miner->shares_this_second++;
        vardiff_add_share(&miner->vardiff, miner->job_difficulty, miner->now);
        check(miner);
    }
    miner->hashes_left -= done;
}

static void count_second(struct model_miner *miner)
{
    if (miner->shares_this_second > miner->shares_per_second_most)
        miner->shares_per_second_most = miner->shares_this_second;
    miner->shares_this_second = 0;
    double rate = miner->hashrate / HASHES_PER_DIFFICULTY / miner->job_difficulty;
    miner->off_seconds += rate > 4 * RATE_WANTED || rate < RATE_WANTED / 4 ? 1 : 0;
}

static void run(struct model_miner *miner, double seconds)
{
    int64_t end = miner->now.ms + (int64_t)(seconds * 1000);
    struct mono_time deadline = vardiff_deadline(&miner->vardiff);
    while (miner->now.ms < end) {
        size_t shares_before = miner->shares;
        miner->now.ms += STEP_MS;
        if (miner->switch_at.ms <= miner->now.ms) {
            miner->job_difficulty = miner->next_difficulty;
            miner->switch_at = MONO_NEVER;
        }
        mine(miner);
        if (miner->shares != shares_before)
            deadline = vardiff_deadline(&miner->vardiff);
        if (deadline.ms <= miner->now.ms) {
            check(miner);
            deadline = vardiff_deadline(&miner->vardiff);
        }
        if (miner->now.ms % 1000 < STEP_MS)
            count_second(miner);
    }
}

static void reset_scores(struct model_miner *miner)
{
    miner->changes = 0;
    miner->cleans = 0;
    miner->shares = 0;
    miner->off_seconds = 0;
    miner->shares_per_second_most = 0;
}

// Shares per second at the miner's present difficulty, relative to the wanted rate.
static double rate_error(const struct model_miner *miner)
{
    return miner->hashrate / HASHES_PER_DIFFICULTY / miner->job_difficulty / RATE_WANTED;
}

static void assert_between(double value, double low, double high)
{
    if (!(value >= low && value <= high))
        fail_msg("%g is not between %g and %g", value, low, high);
}

static struct vardiff_start start_at(double difficulty, double confidence)
{
    return (struct vardiff_start){.difficulty = difficulty,
                                  .floor = 1e-9,
                                  .rate_wanted = RATE_WANTED,
                                  .confidence = confidence};
}

#define RUNS 20

UNIT_TEST(constant_miner_is_left_alone)
{
    size_t changes = 0;
    double shares = 0;
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        struct model_miner miner;
        struct vardiff_start start = start_at(1000, VARDIFF_GUESS);
        miner_init(&miner, &start, 1e12, seed);
        run(&miner, 600);
        reset_scores(&miner);
        run(&miner, 3600);
        changes += miner.changes;
        shares += (double)miner.shares;
        assert_between(rate_error(&miner), 0.6, 1.67);
        assert_between(miner.off_seconds, 0, 60);
    }
    assert_between((double)changes / RUNS, 0, 1.5); // per hour
    assert_between(shares / RUNS / 900, 0.85, 1.15);
}

// Starts with a difficulty that is far too high or too low, without a hint.
static void assert_settles(double hashrate, double difficulty, double seconds, double off_max)
{
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        struct model_miner miner;
        struct vardiff_start start = start_at(difficulty, VARDIFF_GUESS);
        miner_init(&miner, &start, hashrate, seed);
        run(&miner, seconds);
        assert_between(rate_error(&miner), 0.35, 2.9);
        assert_between(miner.off_seconds, 0, off_max);
        run(&miner, 600);
        assert_between(rate_error(&miner), 0.5, 2);
    }
}

UNIT_TEST(esp32_of_10_kilohash_settles_from_the_default)
{
    assert_settles(10e3, 1024, 240, 180);
}

// cpuminer checks for a new job after a minute if it has found nothing, or at once if told to drop
// the old one.
UNIT_TEST(miner_that_finishes_its_work_first_is_not_taken_for_dead)
{
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        struct model_miner miner;
        struct vardiff_start start = start_at(0.0186, VARDIFF_GUESS);
        miner_init(&miner, &start, 1e6, seed);
        miner.finishes_ms = 60000;
        run(&miner, 60);
        assert_between(rate_error(&miner), 0.1, 20);
        assert_between((double)miner.shares_per_second_most, 1, 40);
    }
}

UNIT_TEST(rig_of_500_terahash_settles_from_the_default)
{
    assert_settles(500e12, 1024, 60, 20);
}

UNIT_TEST(large_miner_on_tiny_difficulty_is_stopped_before_it_floods)
{
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        struct model_miner miner;
        struct vardiff_start start = start_at(1, VARDIFF_GUESS);
        miner_init(&miner, &start, 1e12, seed); // 233 shares a second at first
        run(&miner, 30);
        assert_between((double)miner.shares_per_second_most, 0, 150);
        assert_between(miner.off_seconds, 0, 4);
        assert_true(miner.cleans >= 1);
    }
}

UNIT_TEST(hundredfold_step_up_is_followed_within_seconds)
{
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        struct model_miner miner;
        struct vardiff_start start = start_at(1000, VARDIFF_GUESS);
        miner_init(&miner, &start, 1e12, seed);
        run(&miner, 900);
        reset_scores(&miner);
        miner.hashrate *= 100;
        run(&miner, 60);
        assert_between(miner.off_seconds, 0, 10);
        assert_between(rate_error(&miner), 0.4, 2.5);
    }
}

UNIT_TEST(hundredfold_step_down_is_followed_within_minutes)
{
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        struct model_miner miner;
        struct vardiff_start start = start_at(1000, VARDIFF_GUESS);
        miner_init(&miner, &start, 1e12, seed);
        run(&miner, 900);
        reset_scores(&miner);
        miner.hashrate /= 100;
        run(&miner, 1200);
        assert_between(miner.off_seconds, 0, 700);
        assert_between(rate_error(&miner), 0.35, 2.9);
    }
}

UNIT_TEST(throttling_to_half_is_followed_calmly)
{
    size_t changes = 0;
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        struct model_miner miner;
        struct vardiff_start start = start_at(1000, VARDIFF_GUESS);
        miner_init(&miner, &start, 1e12, seed);
        run(&miner, 900);
        reset_scores(&miner);
        miner.hashrate /= 2;
        run(&miner, 900);
        changes += miner.changes;
        assert_between(rate_error(&miner), 0.55, 1.8);
    }
    assert_between((double)changes / RUNS, 1, 4);
}

UNIT_TEST(dead_miner_is_not_hammered_with_jobs_and_welcomed_back)
{
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        struct model_miner miner;
        struct vardiff_start start = start_at(1000, VARDIFF_GUESS);
        miner_init(&miner, &start, 1e12, seed);
        run(&miner, 900);
        reset_scores(&miner);
        miner.hashrate = 0;
        run(&miner, 3600);
        assert_between((double)miner.changes, 1, 9);
        miner.hashrate = 1e12;
        run(&miner, 120);
        assert_between(rate_error(&miner), 0.35, 2.9);
    }
}

// Observed with a CPU: 37 s without a share caused one change by the estimate and, a moment later,
// another by the idle timer.
UNIT_TEST(silence_is_counted_once)
{
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        struct model_miner miner;
        struct vardiff_start start = start_at(1000, VARDIFF_GUESS);
        miner_init(&miner, &start, 1e12, seed);
        run(&miner, 150);
        miner.hashrate = 0;
        int64_t changed_at = miner.now.ms - 10000;
        for (size_t changes = miner.changes; miner.now.ms < 500000; changes = miner.changes) {
            run(&miner, 0.1);
            if (miner.changes == changes)
                continue;
            assert_true(miner.changes == changes + 1 && miner.now.ms - changed_at > 10000);
            changed_at = miner.now.ms;
        }
    }
}

UNIT_TEST(known_worker_begins_where_it_left_off)
{
    size_t changes = 0;
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        struct model_miner miner;
        struct vardiff_start start =
            start_at(1e12 / HASHES_PER_DIFFICULTY / RATE_WANTED, VARDIFF_KNOWN);
        miner_init(&miner, &start, 1e12, seed);
        run(&miner, 300);
        changes += miner.changes;
        assert_between(miner.off_seconds, 0, 0);
    }
    assert_between((double)changes / RUNS, 0, 0.5);
}

UNIT_TEST(estimate_is_the_hashrate)
{
    for (uint64_t seed = 1; seed <= RUNS; seed++) {
        struct model_miner miner;
        struct vardiff_start start = start_at(50, VARDIFF_GUESS);
        miner_init(&miner, &start, 3e12, seed);
        run(&miner, 1200);
        double estimate = vardiff_estimate(&miner.vardiff, miner.now) * HASHES_PER_DIFFICULTY;
        assert_between(estimate / 3e12, 0.65, 1.5);
    }
}

UNIT_TEST(fixed_difficulty_never_moves)
{
    struct model_miner miner;
    struct vardiff_start start = start_at(1, VARDIFF_GUESS);
    start.is_fixed = true;
    miner_init(&miner, &start, 1e11, 1);
    run(&miner, 120);
    assert_int_equal(miner.changes, 0);
    assert_true(vardiff_deadline(&miner.vardiff).ms == MONO_NEVER.ms);
    assert_between(vardiff_estimate(&miner.vardiff, miner.now) * HASHES_PER_DIFFICULTY / 1e11, 0.9,
                   1.1);
}

UNIT_TEST(floor_is_kept_and_silence_at_it_costs_nothing)
{
    struct model_miner miner;
    struct vardiff_start start = start_at(524288, VARDIFF_GUESS);
    start.floor = 524288;
    miner_init(&miner, &start, 1e9, 1);
    run(&miner, 600);
    assert_int_equal(miner.changes, 0);
    assert_true(vardiff_deadline(&miner.vardiff).ms == MONO_NEVER.ms ||
                vardiff_deadline(&miner.vardiff).ms > miner.now.ms);
}

UNIT_TEST(ceiling_wins_over_floor_and_wish)
{
    assert_true(vardiff_round(1000, 70.5, false) == 70);
    assert_true(vardiff_round(1000, 70.5, true) == 64);
    assert_true(vardiff_round(1000, 0.1239, false) <= 0.1239);
    assert_true(vardiff_round(1000, 0.1239, false) > 0.12);
    assert_true(vardiff_round(4.656612e-10, 4.656612e-10, false) <= 4.656612e-10);
}

UNIT_TEST(ceiling_of_a_job_stops_the_climb)
{
    struct vardiff vardiff;
    struct vardiff_start start = start_at(8, VARDIFF_GUESS);
    struct mono_time now = {};
    double wanted;
    vardiff_init(&vardiff, &start, now);
    vardiff_sent(&vardiff, 8, 8, now);
    for (size_t i = 0; i < 1000; i++) {
        now.ms += 20;
        vardiff_add_share(&vardiff, 8, now);
        assert_int_equal(vardiff_check(&vardiff, now, &wanted), VARDIFF_KEEP);
    }
    // The estimate is still correct.
    assert_between(vardiff_estimate(&vardiff, now), 8 * 40, 8 * 60);
}

UNIT_TEST(shares_of_an_easier_job_do_not_overshoot)
{
    struct vardiff vardiff;
    struct vardiff_start start = start_at(1, VARDIFF_GUESS);
    struct mono_time now = {};
    double wanted = 0;
    vardiff_init(&vardiff, &start, now);
    for (size_t i = 0; i < 4; i++) {
        now.ms += 10;
        vardiff_add_share(&vardiff, 1, now);
    }
    assert_int_equal(vardiff_check(&vardiff, now, &wanted), VARDIFF_CHANGE_CLEAN);
    vardiff_sent(&vardiff, wanted, INFINITY, now);
    double first = wanted;
    // Thirty shares of the old job were under way.
    for (size_t i = 0; i < 30; i++) {
        now.ms += 10;
        vardiff_add_share(&vardiff, 1, now);
        assert_int_equal(vardiff_check(&vardiff, now, &wanted), VARDIFF_KEEP);
    }
    assert_true(vardiff.difficulty == first);
}

UNIT_TEST(late_share_of_a_harder_job_is_no_burst)
{
    struct vardiff vardiff;
    struct vardiff_start start = start_at(1024, VARDIFF_GUESS);
    struct mono_time now = {};
    double wanted = 0;
    vardiff_init(&vardiff, &start, now);
    now.ms = 8000;
    assert_int_equal(vardiff_check(&vardiff, now, &wanted), VARDIFF_CHANGE_CLEAN);
    assert_true(wanted < 300);
    vardiff_sent(&vardiff, wanted, INFINITY, now);
    now.ms += 100;
    vardiff_add_share(&vardiff, 1024, now);
    assert_int_equal(vardiff_check(&vardiff, now, &wanted), VARDIFF_KEEP);
}

UNIT_TEST(difficulties_are_integers_from_one_on_and_powers_of_two_if_wanted)
{
    assert_true(vardiff_round(1234.56, INFINITY, false) == 1235);
    assert_true(vardiff_round(1.2, INFINITY, false) == 1);
    assert_true(vardiff_round(0.000151234, INFINITY, false) == 0.000151);
    assert_true(vardiff_round(1000, INFINITY, true) == 1024);
    assert_true(vardiff_round(0.3, INFINITY, true) == 0.25);
}

static void assert_stall_is_no_burst(int64_t age_s, int64_t stall_s, bool is_timer_first)
{
    struct model_miner miner;
    struct vardiff_start start = start_at(1000, VARDIFF_GUESS);
    miner_init(&miner, &start, 0, 1);
    for (int64_t s = 0; s < age_s + stall_s; s += 4) {
        miner.now.ms += s < age_s ? 4000 : s == age_s ? stall_s * 1000 : 0;
        if (is_timer_first && s == age_s)
            check(&miner);
        vardiff_add_share(&miner.vardiff, 1000, miner.now);
        check(&miner);
    }
    assert_between(miner.vardiff.difficulty, 1000.0 / 8, 1000);
}

UNIT_TEST(shares_that_piled_up_in_a_stall_are_no_burst)
{
    for (int64_t age_s = 0; age_s < 800; age_s += 28) {
        for (int64_t stall_s = 8; stall_s < 600; stall_s += 12) {
            assert_stall_is_no_burst(age_s, stall_s, false);
            assert_stall_is_no_burst(age_s, stall_s, true);
        }
    }
}
