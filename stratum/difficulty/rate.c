#include "stratum/difficulty/rate.h"

#include <math.h>
#include <string.h>

// For younger sessions, the average depends more on luck than on the hashrate.
#define AGE_MIN_SECONDS 5.0

static const double span_seconds[RATE_SPANS] = {60, 600, 3600, 86400};

static double seconds_between(struct mono_time from, struct mono_time to)
{
    return to.ms > from.ms ? (double)(to.ms - from.ms) / 1000 : 0;
}

void rate_init(struct rate *rate, struct mono_time now)
{
    *rate = (struct rate){.started = now, .at = now};
}

void rate_add(struct rate *rate, double hashes, struct mono_time now)
{
    double passed = seconds_between(rate->at, now);
    for (int i = 0; i < RATE_SPANS; i++) {
        if (passed > 0)
            rate->sums[i] *= exp(-passed / span_seconds[i]);
        rate->sums[i] += hashes;
    }
    rate->at = now;
}

double rate_get(const struct rate *rate, enum rate_span span, struct mono_time now)
{
    double passed = seconds_between(rate->at, now);
    double age = fmax(seconds_between(rate->started, now), AGE_MIN_SECONDS);
    double sum = rate->sums[span] * exp(-passed / span_seconds[span]);
    // A constant rate r leads to a sum of r * T * (1 - e^(-age/T)).
    return sum / (span_seconds[span] * -expm1(-age / span_seconds[span]));
}

#define FADE_SECONDS     300.0 // decay time of the window after the fast phase
#define STEP_DOWN_MAX    8.0   // largest factor of one decrease; increases are not limited
#define CLEAN_FROM       8.0   // from this factor on, an increase also discards old work
#define CHANGE_MIN       1.15  // smaller corrections are not sent
#define CALM_FROM_SHARES 16.0
#define SHARES_TO_TRUST  4.0
#define CONFIDENCE_KEPT  8.0 // weight of an estimate in the next window, in shares
#define BURST_SHARES     16.0
#define BURST_FACTOR     4.0
#define SECONDS_MIN      0.05
#define IDLE_STEPS_MAX   8
// Length of a silence, in expected shares, after which the difficulty falls. One silence in a
// hundred is longer than the first value by chance, one in ten thousand longer than the second. The
// first applies to new miners. In a calm session with hundreds of shares per hour it would cause
// several false alarms per hour, so the second applies.
#define IDLE_EXPECTED_FAST 4.6
#define IDLE_EXPECTED_CALM 9.2
#define BACKLOG_GAP        0.25 // longest time between two shares of a backlog, in the same unit
// Half-widths of the credible interval in standard deviations: 90 % for the few checks of the fast
// phase, 3.5 where each share is a check. (Decay makes the count worth twice as much, so 3.5
// appears as 2.5.)
#define WIDTH_FAST 1.645
#define WIDTH_CALM 2.5

// Quantile of a Gamma distribution with this shape and scale 1, z standard deviations from the
// centre (Wilson and Hilferty).
static double gamma_quantile(double shape, double z)
{
    double root = 1 - 1 / (9 * shape) + z / (3 * sqrt(shape));
    return root > 0 ? shape * root * root * root : 0;
}

static void begin_window(struct vardiff *vardiff, double rate, double confidence,
                         struct mono_time now)
{
    vardiff->shares = confidence;
    vardiff->shares_first = confidence;
    vardiff->seconds = confidence / rate;
    vardiff->rate_expected = rate;
    vardiff->begun = now;
    vardiff->updated = now;
    vardiff->burst_begun = now;
    vardiff->burst_shares = 0;
    vardiff->share_check = 4;
    // Early checks are useful only for a miner that is alive. The idle timer handles one that has
    // stopped.
    vardiff->time_check = vardiff->is_fast && vardiff->idle_steps == 0 ? 2 : 0;
}

void vardiff_init(struct vardiff *vardiff, const struct vardiff_start *start, struct mono_time now)
{
    memset(vardiff, 0, sizeof(*vardiff));
    vardiff->difficulty = start->difficulty;
    vardiff->floor = start->floor;
    vardiff->ceiling = INFINITY;
    vardiff->rate_wanted = start->rate_wanted;
    vardiff->is_fixed = start->is_fixed;
    vardiff->wants_powers_of_two = start->wants_powers_of_two;
    vardiff->is_fast = start->confidence < VARDIFF_KNOWN;
    vardiff->silent_since = now;
    begin_window(vardiff, start->rate_wanted, start->confidence, now);
}

// Advances the window to the present time.
static void pass_time(struct vardiff *vardiff, struct mono_time now)
{
    double passed = seconds_between(vardiff->updated, now);
    if (passed <= 0)
        return;
    if (!vardiff->is_fast) {
        double kept = exp(-passed / FADE_SECONDS);
        vardiff->shares *= kept;
        vardiff->seconds *= kept;
    }
    vardiff->seconds += passed;
    vardiff->updated = now;
}

// True if this share belongs to a backlog. Shares that pile up during a stall of the node or the
// network arrive together, and say nothing about the miner's speed. The backlog is limited by the
// length of the silence, so a real burst soon exceeds it. If the silence has lowered the
// difficulty, shares of the backlog are recognised by their harder job.
static bool take_from_backlog(struct vardiff *vardiff, double job_difficulty, struct mono_time now)
{
    double gap = seconds_between(vardiff->silent_since, now) * vardiff->rate_wanted;
    if (gap >= BACKLOG_GAP) {
        bool is_stall = gap >= (vardiff->is_fast ? IDLE_EXPECTED_FAST : IDLE_EXPECTED_CALM);
        vardiff->backlog = (uint8_t)(is_stall ? fmin(2 * gap, UINT8_MAX) : 0);
        return false;
    }
    if (vardiff->backlog == 0)
        return job_difficulty > vardiff->difficulty;
    vardiff->backlog--;
    return true;
}

void vardiff_add_share(struct vardiff *vardiff, double job_difficulty, struct mono_time now)
{
    // A late share of an easier job proves less work. One of a harder job proves more, but counting
    // it as several shares would look like a burst in a young window.
    double weight = fmin(job_difficulty / vardiff->difficulty, 1);
    if (!vardiff->is_fixed && take_from_backlog(vardiff, job_difficulty, now))
        weight = 0;
    pass_time(vardiff, now);
    vardiff->shares += weight;
    vardiff->burst_shares += weight;
    vardiff->rate_expected = vardiff->shares / fmax(vardiff->seconds, SECONDS_MIN);
    vardiff->silent_since = now;
    vardiff->has_shares = true;
    vardiff->idle_steps = 0;
}

static double clamp(const struct vardiff *vardiff, double difficulty)
{
    double floored = fmax(difficulty, vardiff->floor);
    return vardiff_round(floored, vardiff->ceiling, vardiff->wants_powers_of_two);
}

// A rate in shares per second, and its weight in shares.
struct evidence {
    double rate;
    double confidence;
};

// Proposes the difficulty at which a miner with this rate sends shares at the wanted rate.
static enum vardiff_change propose(struct vardiff *vardiff, struct evidence evidence,
                                   double *wanted)
{
    double factor = fmax(evidence.rate / vardiff->rate_wanted, 1 / STEP_DOWN_MAX);
    double difficulty = clamp(vardiff, vardiff->difficulty * factor);
    double change = difficulty / vardiff->difficulty;
    if (change < CHANGE_MIN && change > 1 / CHANGE_MIN)
        return VARDIFF_KEEP;
    *wanted = difficulty;
    vardiff->proposed = vardiff->difficulty * factor * vardiff->rate_wanted;
    vardiff->proposed_confidence = evidence.confidence;
    // Drop old work: a silent miner finds nothing with it, and cpuminer would continue it for a
    // minute.
    bool is_in_vain = change < 1 && (!vardiff->has_shares || vardiff->idle_steps > 0);
    bool is_jump = vardiff->is_fast && change >= CLEAN_FROM;
    return is_in_vain || is_jump ? VARDIFF_CHANGE_CLEAN : VARDIFF_CHANGE;
}

static bool is_rate_plausible(const struct vardiff *vardiff, double width)
{
    double seconds = fmax(vardiff->seconds, SECONDS_MIN);
    double low = gamma_quantile(vardiff->shares, -width) / seconds;
    double high = gamma_quantile(vardiff->shares, width) / seconds;
    return low <= vardiff->rate_wanted && vardiff->rate_wanted <= high;
}

// Seconds without a share after which the miner counts as slower than estimated.
static double idle_seconds(const struct vardiff *vardiff)
{
    double expected = vardiff->is_fast ? IDLE_EXPECTED_FAST : IDLE_EXPECTED_CALM;
    double seconds = expected / fmin(vardiff->rate_expected, vardiff->rate_wanted);
    return seconds * (double)(1u << vardiff->idle_steps);
}

static bool can_go_down(const struct vardiff *vardiff)
{
    return !vardiff->is_fixed && vardiff->idle_steps < IDLE_STEPS_MAX &&
           clamp(vardiff, vardiff->difficulty / 2) * CHANGE_MIN < vardiff->difficulty;
}

// Lowers the difficulty of a silent miner. One that never sent a share is probably far too slow, so
// take large steps. One that did may have stopped: halve, and wait longer each time.
static enum vardiff_change check_idle(struct vardiff *vardiff, struct mono_time now, double *wanted)
{
    double silent = seconds_between(vardiff->silent_since, now);
    if (silent < idle_seconds(vardiff) || !can_go_down(vardiff))
        return VARDIFF_KEEP;
    vardiff->silent_since = now;
    vardiff->is_fast = true;
    if (vardiff->has_shares) {
        vardiff->idle_steps++;
        return propose(vardiff, (struct evidence){vardiff->rate_wanted / 2, VARDIFF_GUESS}, wanted);
    }
    return propose(vardiff, (struct evidence){vardiff->rate_wanted / STEP_DOWN_MAX, VARDIFF_GUESS},
                   wanted);
}

// The rate measured in a window that started with a guess. After a few shares the measurement
// replaces the guess. One share is subtracted, because the check always follows a share.
static struct evidence fast_evidence(const struct vardiff *vardiff, double counted,
                                     struct mono_time now)
{
    if (counted < SHARES_TO_TRUST) {
        double seconds = fmax(vardiff->seconds, SECONDS_MIN);
        return (struct evidence){vardiff->shares / seconds, VARDIFF_GUESS};
    }
    double seconds = fmax(seconds_between(vardiff->begun, now), SECONDS_MIN);
    return (struct evidence){(counted - 1) / seconds, counted / 2};
}

// Checks of the fast phase: after 4, 8 and 16 shares, and after 2, 4, 8 and 16 s.
static enum vardiff_change check_fast(struct vardiff *vardiff, struct mono_time now, double *wanted)
{
    double counted = vardiff->shares - vardiff->shares_first;
    bool is_share_look = counted >= vardiff->share_check;
    bool is_time_look =
        vardiff->time_check > 0 && seconds_between(vardiff->begun, now) >= vardiff->time_check;
    if (!is_share_look && !is_time_look)
        return VARDIFF_KEEP;
    if (is_share_look)
        vardiff->share_check = (uint8_t)(vardiff->share_check * 2);
    if (is_time_look)
        vardiff->time_check = (uint8_t)(vardiff->time_check < 16 ? vardiff->time_check * 2 : 0);
    enum vardiff_change change = VARDIFF_KEEP;
    if (!is_rate_plausible(vardiff, WIDTH_FAST))
        change = propose(vardiff, fast_evidence(vardiff, counted, now), wanted);
    if (change == VARDIFF_KEEP && counted >= CALM_FROM_SHARES)
        vardiff->is_fast = false;
    return change;
}

static enum vardiff_change check_calm(struct vardiff *vardiff, struct mono_time now, double *wanted)
{
    double rate = vardiff->shares / fmax(vardiff->seconds, SECONDS_MIN);
    struct evidence evidence = {rate, fmin(vardiff->shares, CONFIDENCE_KEPT)};
    bool is_change = !is_rate_plausible(vardiff, WIDTH_CALM);
    // The window would take minutes to show a sudden increase; the last few shares show it at once.
    if (vardiff->burst_shares >= BURST_SHARES) {
        double seconds = fmax(seconds_between(vardiff->burst_begun, now), SECONDS_MIN);
        double burst = vardiff->burst_shares / seconds;
        vardiff->burst_shares = 0;
        vardiff->burst_begun = now;
        if (burst > BURST_FACTOR * vardiff->rate_wanted) {
            evidence.rate = burst;
            is_change = true;
        }
    }
    if (!is_change)
        return VARDIFF_KEEP;
    // If the miner became faster, it may still be speeding up: check again after a few shares.
    vardiff->is_fast = evidence.rate > vardiff->rate_wanted;
    return propose(vardiff, evidence, wanted);
}

enum vardiff_change vardiff_check(struct vardiff *vardiff, struct mono_time now, double *wanted)
{
    pass_time(vardiff, now);
    if (vardiff->is_fixed)
        return VARDIFF_KEEP;
    // Check for silence first. Otherwise the estimate would lower the difficulty, and the idle
    // timer would lower it again.
    enum vardiff_change change = check_idle(vardiff, now, wanted);
    if (change != VARDIFF_KEEP)
        return change;
    return vardiff->is_fast ? check_fast(vardiff, now, wanted) : check_calm(vardiff, now, wanted);
}

void vardiff_sent(struct vardiff *vardiff, double difficulty, double ceiling, struct mono_time now)
{
    bool is_change = difficulty != vardiff->difficulty;
    vardiff->ceiling = ceiling;
    if (is_change && vardiff->proposed > 0) {
        vardiff->difficulty = difficulty;
        begin_window(vardiff, vardiff->proposed / difficulty, vardiff->proposed_confidence, now);
    } else if (is_change) {
        // The job limited the difficulty; the miner's speed is unchanged.
        double estimate = vardiff_estimate(vardiff, now);
        double confidence = fmax(fmin(vardiff->shares, CONFIDENCE_KEPT), VARDIFF_GUESS);
        vardiff->difficulty = difficulty;
        begin_window(vardiff, estimate / difficulty, confidence, now);
    }
    vardiff->proposed = 0;
}

bool vardiff_set_floor(struct vardiff *vardiff, double least, struct mono_time now)
{
    bool is_raised = least > vardiff->floor && least > vardiff->difficulty;
    vardiff->floor = least;
    if (!is_raised)
        return false;
    vardiff->difficulty = least;
    vardiff->is_fast = true;
    begin_window(vardiff, vardiff->rate_wanted, VARDIFF_GUESS, now);
    return true;
}

void vardiff_lift_ceiling(struct vardiff *vardiff, struct mono_time now)
{
    // Rounding can leave a limited difficulty at just over half of the ceiling.
    bool is_limited = !vardiff->is_fixed && 2 * vardiff->difficulty > vardiff->ceiling;
    double wanted = vardiff_estimate(vardiff, now) / vardiff->rate_wanted;
    if (is_limited && wanted > vardiff->difficulty)
        vardiff_sent(vardiff, wanted, INFINITY, now);
}

struct mono_time vardiff_deadline(const struct vardiff *vardiff)
{
    struct mono_time deadline = MONO_NEVER;
    if (vardiff->is_fixed)
        return deadline;
    if (vardiff->is_fast && vardiff->time_check > 0)
        deadline.ms = vardiff->begun.ms + vardiff->time_check * INT64_C(1000);
    if (can_go_down(vardiff)) {
        int64_t wait_ms = (int64_t)fmin(ceil(idle_seconds(vardiff) * 1000), 86400000.0);
        deadline = mono_min(deadline, mono_after(vardiff->silent_since, wait_ms));
    }
    return deadline;
}

double vardiff_estimate(const struct vardiff *vardiff, struct mono_time now)
{
    double seconds = vardiff->seconds + seconds_between(vardiff->updated, now);
    return vardiff->shares / fmax(seconds, SECONDS_MIN) * vardiff->difficulty;
}

// Rounds to three significant digits, with `round_with`.
static double round_digits(double value, double (*round_with)(double))
{
    double scale = pow(10, 2 - floor(log10(value)));
    return round_with(value * scale) / scale;
}

double vardiff_round(double difficulty, double ceiling, bool wants_powers_of_two)
{
    double rounded = wants_powers_of_two ? exp2(round(log2(difficulty)))
                     : difficulty >= 1   ? round(difficulty)
                                         : round_digits(difficulty, round);
    if (rounded <= ceiling)
        return rounded;
    if (wants_powers_of_two)
        return exp2(floor(log2(ceiling)));
    return ceiling >= 1 ? floor(ceiling) : round_digits(ceiling, floor);
}

double vardiff_round_up(double difficulty, bool wants_powers_of_two)
{
    if (wants_powers_of_two)
        return exp2(ceil(log2(difficulty)));
    return difficulty >= 1 ? ceil(difficulty) : round_digits(difficulty, round);
}
