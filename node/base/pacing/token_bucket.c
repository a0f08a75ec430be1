#include "node/base/pacing/token_bucket.h"

static double spent_at(const struct token_bucket *bucket, const struct token_limit *limit,
                       struct mono_time now)
{
    double spent = bucket->spent - (double)(now.ms - bucket->at.ms) * limit->count;
    return spent > 0 ? spent : 0;
}

bool token_bucket_take(struct token_bucket *bucket, const struct token_limit *limit, double count,
                       struct mono_time now)
{
    double spent = spent_at(bucket, limit, now) + count * limit->per_ms;
    if (spent > limit->burst * limit->per_ms)
        return false;
    *bucket = (struct token_bucket){spent, now};
    return true;
}

double token_bucket_left(const struct token_bucket *bucket, const struct token_limit *limit,
                         struct mono_time now)
{
    return limit->burst - spent_at(bucket, limit, now) / limit->per_ms;
}

double token_bucket_fill(struct token_bucket *bucket, const struct token_limit *limit,
                         struct mono_time now)
{
    *bucket = (struct token_bucket){spent_at(bucket, limit, now), now};
    return token_bucket_left(bucket, limit, now);
}

bool token_bucket_is_ready(struct token_bucket *bucket, const struct token_limit *limit,
                           struct mono_time now, struct mono_time *when)
{
    (void)token_bucket_fill(bucket, limit, now);
    double overdraft = bucket->spent - limit->burst * limit->per_ms;
    if (overdraft >= 0)
        *when = mono_after(now, (int64_t)(overdraft / limit->count) + 1);
    return overdraft < 0;
}

void token_bucket_charge(struct token_bucket *bucket, const struct token_limit *limit, double count)
{
    bucket->spent += count * limit->per_ms;
}
