#include "node/books/miners/worker_pace.h"
#include <string.h>
#include "stratum/shares/advice.h"

// How long a stretch must be. A worker at its usual hashrate finds a Poisson number of shares with
// the mean m. By Chernoff's bound it finds at most half of them with a probability below
// exp(-m * (1 - 1/2 + 1/2 * ln(1/2))) = exp(-0.153 * m), which is 5e-14 for m = 200. 500 workers
// have 1.8e7 stretches of 15 minutes in a year: one false alarm in about a million years. At 15
// shares a minute, 200 shares take 14 minutes. The bound also holds if the difficulty changes
// during the stretch, if m is computed with the largest share.
#define SHARES_MIN     200
#define STRETCH_MS_MIN (INT64_C(15) * 60 * 1000)
// The average of a day is usable from this age on; before, it follows the hashrate too quickly.
#define USUAL_MS_MIN (INT64_C(6) * 3600 * 1000)
// After this time the lower hashrate is the usual one.
#define LOW_MS_MAX (INT64_C(24) * 3600 * 1000)
// Up to 2 % of rejected shares are normal. Then 30 of 300 have a probability below 1e-11.
#define VERDICTS_MIN 300

void worker_pace_restart(struct worker_pace *pace, struct now now)
{
    pace->began = now.mono;
    pace->hashes = 0;
    pace->share_hashes_max = 0;
}

static void check_hashrate(struct worker_pace *pace, double seconds, struct now now)
{
    bool was_low = pace->is_low;
    float part = (float)(was_low ? WORKER_WELL_PART : WORKER_LOW_PART);
    if (!was_low)
        pace->low_since = pace->began;
    pace->hashrate = (float)(pace->hashes / seconds);
    bool has_lapsed = now.mono.ms - pace->low_since.ms >= LOW_MS_MAX;
    pace->is_low = pace->hashrate < part * pace->usual && !has_lapsed;
    if (was_low && has_lapsed)
        worker_trend_forget(&pace->trend);
    pace->is_checked = true;
    worker_pace_restart(pace, now);
}

static void check_rejects(struct worker_pace *pace)
{
    double reasons[STRATUM_VERDICTS_COUNT];
    for (size_t i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        reasons[i] = pace->reasons[i];
    pace->reason = advice_main_reason(reasons);
    pace->rejected_part = (float)pace->rejected / (float)(pace->accepted + pace->rejected);
    pace->has_rejects = pace->rejected_part >= (float)WORKER_REJECTED_PART;
    pace->accepted = pace->rejected = 0;
    memset(pace->reasons, 0, sizeof(pace->reasons));
}

void worker_pace_add(struct worker_pace *pace, const struct rate *rate,
                     enum stratum_verdict verdict, double hashes, struct now now)
{
    bool is_accepted = hashes > 0;
    bool is_usual_known = now.mono.ms - rate->started.ms >= USUAL_MS_MIN;
    if (pace->share_hashes_max <= 0 && !pace->is_low)
        pace->usual = is_usual_known ? (float)rate_get(rate, RATE_1D, now.mono) : 0;
    pace->hashes += hashes;
    if (is_accepted)
        pace->accepted++;
    else
        pace->rejected++;
    if (pace->reasons[verdict] < UINT8_MAX)
        pace->reasons[verdict]++;
    if ((float)hashes > pace->share_hashes_max)
        pace->share_hashes_max = (float)hashes;
    int64_t passed_ms = now.mono.ms - pace->began.ms;
    double seconds = (double)passed_ms / 1000;
    if (pace->accepted + pace->rejected >= VERDICTS_MIN)
        check_rejects(pace);
    if (pace->usual <= 0)
        worker_pace_restart(pace, now); // nothing to compare with yet
    else if (is_accepted && passed_ms >= STRETCH_MS_MIN &&
             pace->usual * (float)seconds >= SHARES_MIN * pace->share_hashes_max)
        check_hashrate(pace, seconds, now);
}
