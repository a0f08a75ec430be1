#include "node/base/pacing/token_bucket.h"
#include "tests/support/unit.h"

static const struct token_limit limit = {.count = 3, .per_ms = 1000, .burst = 5};

static struct mono_time at(int64_t ms)
{
    return (struct mono_time){ms};
}

UNIT_TEST(burst_is_available_at_once_and_never_more)
{
    struct token_bucket bucket = {};
    for (int64_t ms = 0; ms <= 60000; ms += 60000) {
        assert_false(token_bucket_take(&bucket, &limit, 6, at(ms)));
        assert_true(token_bucket_take(&bucket, &limit, 5, at(ms)));
        assert_false(token_bucket_take(&bucket, &limit, 1, at(ms)));
    }
}

UNIT_TEST(rate_is_exact_however_often_the_caller_asks)
{
    struct token_bucket bucket = {};
    unsigned taken = 0;
    for (int64_t ms = 0; ms <= 100000; ms++)
        taken += token_bucket_take(&bucket, &limit, 1, at(ms));
    assert_int_equal(taken, 5 + 300);
}

UNIT_TEST(overdraft_is_paid_before_the_next_work)
{
    struct token_bucket bucket = {};
    struct mono_time when;
    assert_true(token_bucket_is_ready(&bucket, &limit, at(7000), &when));
    token_bucket_charge(&bucket, &limit, 11);
    assert_true(token_bucket_left(&bucket, &limit, at(8000)) == -3);
    assert_false(token_bucket_is_ready(&bucket, &limit, at(8000), &when));
    assert_int_equal(when.ms, 9001);
    assert_false(token_bucket_is_ready(&bucket, &limit, at(9000), &when));
    assert_true(token_bucket_is_ready(&bucket, &limit, when, &when));
}

UNIT_TEST(token_that_is_given_back_can_be_taken_again)
{
    struct token_bucket bucket = {};
    assert_true(token_bucket_take(&bucket, &limit, 5, at(0)));
    token_bucket_charge(&bucket, &limit, -1);
    assert_false(token_bucket_take(&bucket, &limit, 2, at(0)));
    assert_true(token_bucket_take(&bucket, &limit, 1, at(0)));
}
