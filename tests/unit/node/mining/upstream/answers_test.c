// When rejected shares are the fault of a pool, and when they are not.
#include "node/mining/upstream/answers.h"
#include <stdlib.h>
#include "tests/support/unit.h"

#define SAMPLE_MS 5000
#define MINUTE_MS INT64_C(60000)
#define MINERS    100

struct rig {
    struct pool_answers answers;
    struct now now;
    size_t miners; // at the pool; their ids count from 0
};

static int set_up(void **state)
{
    struct rig *rig = calloc(1, sizeof(*rig));
    assert_non_null(rig);
    rig->miners = 1;
    *state = rig;
    return 0;
}

static int tear_down(void **state)
{
    struct rig *rig = *state;
    answers_clear(&rig->answers);
    free(rig);
    return 0;
}

static bool blames(const struct rig *rig, uint64_t first, uint64_t end)
{
    struct pool_votes votes = {0};
    for (uint64_t miner = first; miner < end; miner++)
        answers_vote(&rig->answers, miner, rig->now, &votes);
    return answers_blame_pool(&rig->answers, &votes);
}

// Returns true if the answer makes the pool fail.
static bool answer(struct rig *rig, uint64_t miner, bool is_rejected)
{
    return answers_count(&rig->answers, miner, is_rejected, rig->now) &&
           blames(rig, 0, rig->miners);
}

// The same for several answers, each a sample of its own.
static bool samples(struct rig *rig, uint64_t miner, bool is_rejected, unsigned count)
{
    bool has_failed = false;
    for (unsigned i = 0; i < count; i++) {
        rig->now.mono.ms += SAMPLE_MS;
        has_failed = answer(rig, miner, is_rejected) || has_failed;
    }
    return has_failed;
}

UNIT_TEST(only_miner_fails_the_pool_with_twelve_bad_samples_of_twenty, set_up, tear_down)
{
    struct rig *rig = *state;
    for (int i = 0; i < 50; i++)
        assert_false(samples(rig, 0, i % 2 == 0, 1));
    assert_false(samples(rig, 0, false, 20));
    assert_false(samples(rig, 0, true, 11));
    assert_true(samples(rig, 0, true, 1));
}

UNIT_TEST(burst_of_rejections_is_one_sample, set_up, tear_down)
{
    struct rig *rig = *state;
    for (int i = 0; i < 1000; i++, rig->now.mono.ms++)
        assert_false(answer(rig, 0, true));
}

UNIT_TEST(sample_follows_most_of_its_answers, set_up, tear_down)
{
    struct rig *rig = *state;
    for (int i = 0; i < 30; i++) {
        assert_false(samples(rig, 0, true, 1));
        for (int k = 0; k < 4; k++)
            assert_false(answer(rig, 0, k == 3));
    }
}

UNIT_TEST(verdict_is_due_once_in_a_sample_and_only_after_a_rejection, set_up, tear_down)
{
    struct rig *rig = *state;
    assert_true(samples(rig, 0, true, 12));
    assert_false(answer(rig, 0, true));
    assert_false(samples(rig, 0, false, 1));
}

UNIT_TEST(single_suspect_waits_five_minutes_for_the_other_miners, set_up, tear_down)
{
    struct rig *rig = *state;
    rig->miners = 2;
    assert_false(samples(rig, 1, true, 1)); // one rejection is no vote
    assert_false(samples(rig, 0, true, 12 + 59));
    assert_true(samples(rig, 0, true, 1));
}

UNIT_TEST(accepted_share_of_another_miner_protects_the_pool_for_half_an_hour, set_up, tear_down)
{
    struct rig *rig = *state;
    rig->miners = 2;
    samples(rig, 1, false, 1);
    samples(rig, 1, true, 1);
    assert_false(samples(rig, 0, true, 30 * MINUTE_MS / SAMPLE_MS - 1));
    assert_true(samples(rig, 0, true, 1));
}

UNIT_TEST(slow_miner_confirms_the_suspect_with_three_rejections, set_up, tear_down)
{
    struct rig *rig = *state;
    rig->miners = 2;
    samples(rig, 1, false, 20);
    samples(rig, 1, true, 2);
    assert_false(samples(rig, 0, true, 12));
    samples(rig, 1, true, 1);
    assert_true(samples(rig, 0, true, 1));
}

UNIT_TEST(miner_with_many_connections_cannot_outvote_a_recent_proof, set_up, tear_down)
{
    struct rig *rig = *state;
    rig->miners = 4;
    samples(rig, 3, false, 8);
    for (uint64_t miner = 0; miner < 3; miner++)
        assert_false(samples(rig, miner, true, 12));
    rig->now.mono.ms += 2 * MINUTE_MS;
    assert_true(samples(rig, 0, true, 1));
}

UNIT_TEST(miners_that_have_left_have_no_vote, set_up, tear_down)
{
    struct rig *rig = *state;
    rig->miners = 2;
    samples(rig, 0, false, 1);
    for (uint64_t miner = 5; miner > 0; miner--)
        assert_false(samples(rig, miner, true, 12));
}

UNIT_TEST(lucky_miners_of_a_farm_do_not_protect_the_pool, set_up, tear_down)
{
    struct rig *rig = *state;
    rig->miners = MINERS;
    for (uint64_t miner = MINERS; miner-- > 0;)
        samples(rig, miner, miner % 5 != 4, miner % 5 != 4 ? 3 : 1);
    assert_true(samples(rig, 0, true, 9));
}

UNIT_TEST(pool_that_turns_bad_for_slow_miners_fails_within_minutes, set_up, tear_down)
{
    struct rig *rig = *state;
    rig->miners = MINERS;
    for (uint64_t i = 0; i < 3 * MINERS; i++)
        assert_false(samples(rig, i % MINERS, false, 1));
    uint64_t miner = 0;
    while (miner < MINERS && !samples(rig, miner, true, 1))
        miner++;
    assert_in_range(miner * SAMPLE_MS, 2 * MINUTE_MS, 3 * MINUTE_MS);
}

UNIT_TEST(burst_of_rejections_for_many_miners_does_not_fail_the_pool, set_up, tear_down)
{
    struct rig *rig = *state;
    rig->miners = MINERS;
    for (uint64_t miner = 0; miner < MINERS; miner++)
        assert_false(answer(rig, miner, true));
}

UNIT_TEST(single_rejections_confirm_a_suspect_only_from_a_dozen_miners, set_up, tear_down)
{
    struct rig *rig = *state;
    rig->miners = MINERS;
    assert_false(samples(rig, 0, true, 20));
    for (uint64_t miner = 1; miner < 12; miner++)
        assert_int_equal(samples(rig, miner, true, 1), miner == 11);
}

UNIT_TEST(few_rejections_of_two_miners_make_no_suspect, set_up, tear_down)
{
    struct rig *rig = *state;
    rig->miners = 2;
    assert_false(samples(rig, 0, true, 11));
    assert_false(samples(rig, 1, true, 11));
}

UNIT_TEST(miners_without_recent_answers_are_forgotten, set_up, tear_down)
{
    struct rig *rig = *state;
    for (uint64_t miner = 0; miner < 1000; miner++, rig->now.mono.ms += MINUTE_MS)
        answer(rig, miner, false);
    assert_in_range(rig->answers.count, 30, 128);
}

UNIT_TEST(verdict_is_due_only_for_a_rejection_while_something_is_suspect, set_up, tear_down)
{
    struct rig *rig = *state;
    assert_false(answers_suspect_miner(&rig->answers, 0));
    // The two other miners keep the samples of the whole pool good.
    for (int i = 1; i <= 12; i++, rig->now.mono.ms += SAMPLE_MS) {
        assert_false(answers_count(&rig->answers, 1, false, rig->now));
        assert_false(answers_count(&rig->answers, 2, false, rig->now));
        assert_int_equal(answers_count(&rig->answers, 0, true, rig->now), i == 12);
    }
}

// A new block makes the shares of many miners stale at once.
UNIT_TEST(crowd_that_is_rejected_in_one_moment_does_not_fail_the_pool, set_up, tear_down)
{
    struct rig *rig = *state;
    rig->miners = 20;
    for (uint64_t miner = 1; miner < rig->miners; miner++)
        assert_false(answer(rig, miner, true));
    assert_false(blames(rig, 1, 20));
}

UNIT_TEST(large_site_is_forgotten_in_steps, set_up, tear_down)
{
    enum { SITE = 8192 };
    struct rig *rig = *state;
    for (uint64_t miner = SITE; miner > 0; miner--)
        answer(rig, miner << 24 | miner, false);
    rig->now.mono.ms += 60 * MINUTE_MS;
    answer(rig, 0, false);
    assert_in_range(rig->answers.count, SITE - SITE / 50, SITE);
    for (uint64_t miner = 0; miner < 300; miner++)
        answer(rig, miner, false);
    assert_int_equal(rig->answers.count, 300);
}
