#include "node/mining/work/surge.h"
#include <math.h>

// Together with the shares of a surge, this stays below 30 a second.
#define BUDGET_PER_SECOND 24.0
// The shares of some seconds can arrive at once, after a stall of the network or an upgrade.
#define BURST_S 4.0
// Each kept share raises work_min, and time lowers it. Both balance at four shares a second: enough
// for a link in each second, and so few that links can credit the shares of 16 such nodes.
#define SHARES_PER_DOUBLING 4.0
#define HALF_LIFE_MS        1000.0
// Jobs are this much easier than work_min, which varies by chance while miners work on them.
#define JOB_MARGIN 4.0

static double work_of(double target)
{
    return 0x1p256 / (target + 1);
}

static double work_min_at(const struct surge *surge, struct mono_time now)
{
    if (surge->work_min <= 0)
        return 0;
    return surge->work_min * exp2(-(double)(now.ms - surge->at.ms) / HALF_LIFE_MS);
}

// The budget allows at least all that the pool's links can credit at their normal pace.
static bool take_from_budget(struct surge *surge, const struct pool *pool, struct mono_time now)
{
    double body = pool->body_grains_max;
    double per_second = fmax(BUDGET_PER_SECOND, body / pool->link_spacing);
    const struct token_limit limit = {
        .count = per_second, .per_ms = 1000, .burst = fmax(body, BURST_S * per_second)};
    return token_bucket_take(&surge->budget, &limit, 1, now);
}

bool surge_keeps(struct surge *surge, const struct pool *pool, struct surge_share share,
                 struct mono_time now)
{
    double work_min = work_min_at(surge, now);
    double weight = work_of(share.grain_target);
    if (work_min <= weight && take_from_budget(surge, pool, now))
        return true;
    // The hash decides and not the order of arrival, so each miner keeps its part of the credit.
    if (work_min > weight && work_of(share.hash) < work_min)
        return false;
    surge->work_min = fmax(work_min, weight) * exp2(1 / SHARES_PER_DOUBLING);
    surge->at = now;
    return true;
}

bool surge_is_on(const struct surge *surge, const struct mint *mint, struct mono_time now)
{
    return work_min_at(surge, now) > work_of(u256_to_double(&mint->grain_target));
}

uint8_t surge_job_shift(const struct surge *surge, const struct u256 *grain_target,
                        struct mono_time now)
{
    double work = work_min_at(surge, now) / JOB_MARGIN;
    if (work <= 0)
        return 0;
    double excess = work / work_of(u256_to_double(grain_target));
    return excess < 2 ? 0 : (uint8_t)fmin(log2(excess), UINT8_MAX);
}

bool surge_wants_job(const struct surge *surge, const struct mint *mint, uint32_t tip_height,
                     struct mono_time now)
{
    return mint == nullptr || tip_height + 1 != mint->info.link_height ||
           !surge_is_on(surge, mint, now);
}

int64_t surge_job_ms(const struct surge *surge, const struct mint *mint, struct now now,
                     int64_t usual_ms)
{
    bool is_brief = mint->is_best_ahead || surge_is_on(surge, mint, now.mono);
    return is_brief ? 1000 - now.wall.ms % 1000 : usual_ms;
}
