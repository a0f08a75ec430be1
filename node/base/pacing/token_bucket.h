// A token bucket limits how often something may happen, or how many bytes may be sent: `burst` at
// once, and a rate on average. The caller passes the limit with each call, so it may change. A
// zeroed bucket is full.
#ifndef SHOAL_NODE_BASE_PACING_TOKEN_BUCKET_H
#define SHOAL_NODE_BASE_PACING_TOKEN_BUCKET_H

#include "node/base/time.h"

// `count` new tokens in each `per_ms`. With whole numbers, no result is rounded.
struct token_limit {
    double count;
    double per_ms; // the same in all calls for one bucket
    double burst;
};

struct token_bucket {
    double spent; // (burst - tokens left) * per_ms at the time `at`; scaled to avoid rounding
    struct mono_time at;
};

// Takes `count` tokens. False if there are fewer; then it takes none.
bool token_bucket_take(struct token_bucket *bucket, const struct token_limit *limit, double count,
                       struct mono_time now);
// The available tokens; negative after an overdraft.
double token_bucket_left(const struct token_bucket *bucket, const struct token_limit *limit,
                         struct mono_time now);

// For costs that are known only afterwards: call one of the next two, do the work, then charge.

// Adds the tokens up to now, and returns token_bucket_left.
double token_bucket_fill(struct token_bucket *bucket, const struct token_limit *limit,
                         struct mono_time now);
// Whether anything is left. If not, *when is the time at which the overdraft is paid.
bool token_bucket_is_ready(struct token_bucket *bucket, const struct token_limit *limit,
                           struct mono_time now, struct mono_time *when);
// Takes tokens without refilling the bucket first, and may overdraw it. A negative count gives
// tokens back.
void token_bucket_charge(struct token_bucket *bucket, const struct token_limit *limit,
                         double count);

#endif
