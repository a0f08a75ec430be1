// When a pool loses most of a login's work, and when it does not.
#include "node/mining/upstream/answers.h"
#include "tests/support/unit.h"

#define SAMPLE_MS 5000
#define HOUR_MS   INT64_C(3600000)

struct login {
    struct answers answers;
    struct now now;
};

static bool share(struct login *login, bool is_lost)
{
    answers_count(&login->answers, is_lost, login->now);
    return answers_fail(&login->answers);
}

// Each share is a sample of its own. Returns the verdict after the last one.
static bool samples(struct login *login, bool is_lost, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        login->now.mono.ms += SAMPLE_MS;
        share(login, is_lost);
    }
    return answers_fail(&login->answers);
}

static bool outage(struct login *login, int64_t ms)
{
    answers_count_outage(&login->answers, ms, login->now);
    return answers_fail(&login->answers);
}

UNIT_TEST(twelve_bad_samples_of_twenty_fail_the_pool)
{
    struct login login = {};
    for (int i = 0; i < 50; i++)
        assert_false(samples(&login, i % 2 == 0, 1));
    assert_false(samples(&login, false, 20));
    assert_false(samples(&login, true, 11));
    assert_true(samples(&login, true, 1));
}

UNIT_TEST(burst_of_losses_is_one_sample)
{
    struct login login = {};
    for (int i = 0; i < 1000; i++, login.now.mono.ms++)
        assert_false(share(&login, true));
    assert_false(answers_are_losing(&login.answers));
    samples(&login, true, 1);
    assert_true(answers_are_losing(&login.answers));
}

UNIT_TEST(sample_follows_most_of_its_shares)
{
    struct login login = {};
    for (int i = 0; i < 30; i++) {
        assert_false(samples(&login, true, 1));
        for (int k = 0; k < 4; k++)
            assert_false(share(&login, k == 3));
    }
}

UNIT_TEST(outages_and_lost_shares_add_up)
{
    struct login login = {};
    for (int i = 0; i < 3; i++) {
        assert_false(outage(&login, 3 * SAMPLE_MS));
        assert_int_equal(share(&login, true), i == 2);
    }
}

UNIT_TEST(accepted_share_does_not_undo_the_outage_before_it)
{
    struct login login = {};
    samples(&login, false, 1);
    outage(&login, 11 * SAMPLE_MS);
    assert_false(share(&login, false));
    assert_true(samples(&login, true, 1));
}

UNIT_TEST(rare_shares_add_up_and_rare_outages_do_not)
{
    struct login losing = {}, idle = {};
    for (int i = 1; i <= 12; i++) {
        idle.now.mono.ms = losing.now.mono.ms += HOUR_MS;
        assert_int_equal(share(&losing, true), i == 12);
        assert_false(outage(&idle, 3 * SAMPLE_MS));
    }
}
