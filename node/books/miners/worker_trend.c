// Shares are grouped into samples. A sample below WORKER_RECOVERED_PART is suspect. Five suspect
// samples in a row are judged together, so a short, deep dip does not make a worker slow. Over
// 1,500 shares, luck has a standard deviation of 2.6 %. WORKER_SLOW_PART is eight deviations away,
// or six while `usual` is itself based on only 1,500 shares.
#include "node/books/miners/worker_trend.h"

#define SAMPLE_SHARES 300
#define SAMPLE_S_MIN  (15 * 60) // many devices with one name send these shares within seconds
#define RUN_SAMPLES   5
#define RECENT_WEIGHT 3  // a fading average with this divisor is as precise as five samples
#define USUAL_SAMPLES 72 // a day, at 15 shares a minute
// The daily average seeds `usual` only if a sample takes at most this long. That average may cover
// just six hours, which would be too few shares for a slower worker.
#define SEED_SAMPLE_S_MAX (6 * 3600.0f / RUN_SAMPLES)
#define SLOW_S_MAX        86400 // then the lower hashrate is the usual one

static void learn(struct worker_trend *trend, float sum, unsigned count)
{
    unsigned samples = trend->usual_samples + count;
    trend->usual_samples = (uint8_t)(samples < USUAL_SAMPLES ? samples : USUAL_SAMPLES);
    trend->usual += (sum - (float)count * trend->usual) / (float)trend->usual_samples;
}

static void judge(struct worker_trend *trend, float hashrate)
{
    bool is_suspect = hashrate < WORKER_RECOVERED_PART * trend->usual;
    trend->suspect_sum += hashrate;
    if (++trend->suspect_count < RUN_SAMPLES && is_suspect)
        return;
    float mean = trend->suspect_sum / (float)trend->suspect_count;
    if (!is_suspect) {
        learn(trend, trend->suspect_sum, trend->suspect_count);
    } else if (mean < WORKER_SLOW_PART * trend->usual) {
        trend->is_slow = true;
        trend->slow_seconds = 0;
        trend->hashrate = mean;
    } else { // Luck may have hidden a loss, so `usual` is lowered only slightly for the next run.
        trend->usual += (mean - trend->usual) / USUAL_SAMPLES;
    }
    trend->suspect_sum = 0;
    trend->suspect_count = 0;
}

static void follow_slow(struct worker_trend *trend)
{
    trend->slow_seconds += trend->seconds;
    if (trend->slow_seconds >= SLOW_S_MAX) {
        trend->usual = trend->hashrate;
        trend->usual_samples = RUN_SAMPLES;
    }
    trend->is_slow = trend->hashrate < WORKER_RECOVERED_PART * trend->usual;
}

static void end_sample(struct worker_trend *trend, float day_hashrate)
{
    float hashrate = trend->hashes / trend->seconds;
    if (trend->usual <= 0 && day_hashrate > 0 && trend->seconds <= SEED_SAMPLE_S_MAX)
        learn(trend, RUN_SAMPLES * day_hashrate, RUN_SAMPLES);
    if (!worker_trend_is_known(trend))
        trend->recent_samples++;
    int weight = trend->recent_samples < RECENT_WEIGHT ? trend->recent_samples : RECENT_WEIGHT;
    trend->hashrate += (hashrate - trend->hashrate) / (float)weight;
    if (trend->is_slow)
        follow_slow(trend);
    else if (day_hashrate > 0 && trend->usual_samples >= RUN_SAMPLES)
        judge(trend, hashrate);
    else
        learn(trend, hashrate, 1);
    trend->hashes = trend->seconds = trend->share_hashes = 0;
}

void worker_trend_add(struct worker_trend *trend, float hashes, float seconds, float day_hashrate)
{
    if (!(hashes > 0))
        return;
    trend->hashes += hashes;
    trend->seconds += seconds;
    // Shares of mixed difficulties are as precise as hashes / share_hashes equal ones.
    trend->share_hashes += (hashes - trend->share_hashes) * (hashes / trend->hashes);
    if (trend->seconds >= SAMPLE_S_MIN && trend->hashes >= SAMPLE_SHARES * trend->share_hashes)
        end_sample(trend, day_hashrate);
}

void worker_trend_forget(struct worker_trend *trend)
{
    *trend = (struct worker_trend){.usual = trend->usual};
}

bool worker_trend_is_known(const struct worker_trend *trend)
{
    return trend->recent_samples >= RUN_SAMPLES;
}
