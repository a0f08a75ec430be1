// Rates: the hashrate of miners, and the difficulty that follows from it.
#ifndef SHOAL_STRATUM_DIFFICULTY_RATE_H
#define SHOAL_STRATUM_DIFFICULTY_RATE_H

#include <stdint.h>
#include "node/base/time.h"

enum rate_span { RATE_1M, RATE_10M, RATE_1H, RATE_1D, RATE_SPANS };
static_assert(RATE_1D == 3, "saved state has sums by these numbers: add a span at the end");

// Hashrate as exponential averages over a minute, ten minutes, an hour and a day. The averages are
// corrected for the age of the session, so a session of ten seconds already shows a correct rate.
// They fall while no shares arrive.
struct rate {
    double sums[RATE_SPANS]; // hashes, decayed up to `at`
    struct mono_time started;
    struct mono_time at;
};

void rate_init(struct rate *rate, struct mono_time now);
void rate_add(struct rate *rate, double hashes, struct mono_time now);
double rate_get(const struct rate *rate, enum rate_span span, struct mono_time now);

// Variable difficulty.
//
// Vardiff estimates the hashrate of a session and chooses the difficulty that gives the wanted rate
// of shares.
//
// The estimate uses a Gamma-Poisson model: shares, weighted by their difficulty, over time. The
// difficulty changes only if the wanted rate is outside the credible interval, so it adapts quickly
// at first and stays stable afterwards. If no shares arrive, a timer lowers it. Pure arithmetic:
// the caller sends the difficulty.

// The weight of a starting value, as a number of shares already seen.
#define VARDIFF_GUESS 0.5 // guessed from the device, or the default
#define VARDIFF_HINT  1.0 // suggested by the miner
#define VARDIFF_KNOWN 8.0 // this worker's rate in an earlier session

struct vardiff {
    double difficulty;  // current difficulty of the miner
    double floor;       // minimum difficulty, rounded to a value that can be sent
    double ceiling;     // maximum difficulty; wins over floor
    double rate_wanted; // shares per second
    bool is_fixed;      // measures the rate, but never changes the difficulty
    bool wants_powers_of_two;

    // Internal from here on.
    uint8_t share_check; // next check after 4, 8 or 16 shares
    uint8_t time_check;  // next check after 2, 4, 8 or 16 s; 0: none
    uint8_t idle_steps;
    uint8_t backlog; // shares that may have piled up during the last silence
    // In the *fast phase* the estimate is still uncertain and changes readily. The *calm phase*
    // follows it.
    bool is_fast;
    bool has_shares; // received at least one share
    // The window: shares, in units of the current difficulty, and seconds. Both decay after the
    // fast phase.
    double shares;
    double seconds;
    double shares_first; // initial value of the window
    struct mono_time begun;
    struct mono_time updated;
    struct mono_time silent_since;
    struct mono_time burst_begun;
    double burst_shares;
    double rate_expected; // shares per second, at the last share
    // Proposed by the last vardiff_check that wanted a change: difficulty per second, and its
    // weight in shares. Else 0.
    double proposed;
    double proposed_confidence;
};

struct vardiff_start {
    double difficulty; // > 0
    double floor;
    double rate_wanted;
    double confidence; // VARDIFF_GUESS, _HINT or _KNOWN
    bool is_fixed;
    bool wants_powers_of_two;
};

void vardiff_init(struct vardiff *vardiff, const struct vardiff_start *start, struct mono_time now);
// A share arrived for a job of this difficulty.
void vardiff_add_share(struct vardiff *vardiff, double job_difficulty, struct mono_time now);

enum vardiff_change {
    VARDIFF_KEEP,
    VARDIFF_CHANGE,      // send a new job
    VARDIFF_CHANGE_CLEAN // so far off that the miner should drop its old work
};
// Checks if the difficulty should change and sets *wanted if so. Cheap: call it after each share
// and at vardiff_deadline.
enum vardiff_change vardiff_check(struct vardiff *vardiff, struct mono_time now, double *wanted);
// Records a new job's difficulty, already limited to `ceiling`, the highest that the job allows.
void vardiff_sent(struct vardiff *vardiff, double difficulty, double ceiling, struct mono_time now);
// Returns true if the new floor raises the difficulty. The estimate then begins anew, because
// shares below a ticket mask count too little.
bool vardiff_set_floor(struct vardiff *vardiff, double least, struct mono_time now);
// Call when jobs come from a new source. Raises a difficulty that the old ceiling held down.
void vardiff_lift_ceiling(struct vardiff *vardiff, struct mono_time now);
struct mono_time vardiff_deadline(const struct vardiff *vardiff);
// Difficulty per second, never 0. Multiplied by the hashes of difficulty 1, it is the hashrate.
double vardiff_estimate(const struct vardiff *vardiff, struct mono_time now);

// The nearest difficulty that can be sent: an integer from 1 on, three significant digits below, a
// power of two if wanted. Never above the ceiling.
double vardiff_round(double difficulty, double ceiling, bool wants_powers_of_two);
// The smallest difficulty that can be sent and, from 1 on, is not below this one.
double vardiff_round_up(double difficulty, bool wants_powers_of_two);

#endif
