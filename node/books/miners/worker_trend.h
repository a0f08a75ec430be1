// Whether a worker has lost a part of its hashrate for long, as with a dead hashboard. It is *slow*
// after 1,500 shares below WORKER_SLOW_PART of its usual hashrate.
//
// The trend has a usual hashrate of its own. The daily average is unsuitable: it includes pauses,
// and for a worker with few shares it would fall before enough shares prove the loss. No I/O and no
// clock.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORKER_TREND_H
#define SHOAL_NODE_BOOKS_MINERS_WORKER_TREND_H

#include <stdint.h>

// Fractions of the usual hashrate. A worker is slow below the first, and recovers at the second.
#define WORKER_SLOW_PART      0.8f
#define WORKER_RECOVERED_PART 0.9f

// A zeroed struct has seen no share. Hashrates are in hashes per second.
struct worker_trend {
    // The sample being collected. It ends when it has at least 300 shares and 15 minutes.
    float hashes, seconds;
    float share_hashes; // typical hashes per share: sum(hashes^2) / sum(hashes)
    // Consecutive samples below WORKER_RECOVERED_PART: the sum of their hashrates, and their count
    float suspect_sum;
    uint8_t suspect_count;
    uint8_t usual_samples, recent_samples; // samples in `usual` and in `hashrate`; capped
    // Results
    bool is_slow;
    float slow_seconds;
    float hashrate; // of about the last 1,500 shares
    float usual;    // stays the same while the worker is suspect or slow
};

// Adds an accepted share and the time of mining since the one before. day_hashrate: the worker's
// average of a day, which outlasts a restart; 0 while the worker is too new to be judged.
void worker_trend_add(struct worker_trend *trend, float hashes, float seconds, float day_hashrate);
// Takes the hashrate of the next shares as the usual one.
void worker_trend_forget(struct worker_trend *trend);
// Whether `hashrate` is based on enough shares.
bool worker_trend_is_known(const struct worker_trend *trend);

#endif
