#include "node/books/miners/released_rings.h"

static void ring_bucket_fields(struct codec *codec, struct bucket *bucket, bool is_wide)
{
    float narrow = (float)bucket->work;
    uint32_t accepted = (uint32_t)bucket->accepted, rejected = (uint32_t)bucket->rejected;
    if (is_wide)
        codec_double(codec, "hashes", &bucket->work);
    else
        codec_float(codec, "hashes", &narrow);
    codec_u32(codec, "accepted", &accepted);
    codec_u32(codec, "rejected", &rejected);
    double hashes = is_wide ? bucket->work : (double)narrow;
    *bucket = (struct bucket){hashes < 0 ? 0 : hashes, accepted, rejected};
}

void released_rings_fields(struct codec *codec, struct released_rings *rings, bool is_wide)
{
    for (int week = 0; week < 2; week++) {
        struct released_ring *ring = &rings->of[week];
        codec_i64(codec, "number", &ring->newest);
        codec_require(codec, ring->newest >= 0 && ring->newest <= INT64_MAX / 2);
        if (!codec_is_ok(codec))
            ring->newest = 0;
        for (int64_t i = 0; i < CHART_STEPS(week); i++)
            ring_bucket_fields(codec, &ring->buckets[i], is_wide);
    }
}

struct bucket released_rings_get(const struct released_rings *rings, bool is_week, int64_t number)
{
    const struct released_ring *ring = &rings->of[is_week];
    if (number < 0 || number > ring->newest || ring->newest - number >= CHART_STEPS(is_week))
        return (struct bucket){};
    return ring->buckets[number % CHART_STEPS(is_week)];
}

void released_rings_add(struct released_rings *sum, const struct released_rings *more)
{
    for (int week = 0; week < 2; week++) {
        struct released_ring *ring = &sum->of[week];
        int64_t newest =
            more->of[week].newest > ring->newest ? more->of[week].newest : ring->newest;
        for (int64_t number = newest; number >= 0 && newest - number < CHART_STEPS(week);
             number--) {
            struct bucket bucket = released_rings_get(sum, week, number);
            bucket_add(&bucket, released_rings_get(more, week, number));
            ring->buckets[number % CHART_STEPS(week)] = bucket;
        }
        ring->newest = newest;
    }
}
