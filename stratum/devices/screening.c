// Errors. A healthy miner with a steady rate finds two of three shares on the long jobs. All 19
// shares of the first four rounds fall on controls with a probability of 3^-19, less than once in a
// billion tests. A miner that pauses or restarts is blamed only if it stops right after each of
// four controls, and never during one. That is likeliest for a miner that stops after every fifth
// share on average: once in 15,000 tests. With a stop every ten minutes, it is once in 500 million.
//
// Cost. A miner that is idle on an unproven size has a control for 30 of every 150 seconds. If it
// wakes then, one share is solo work instead of pool work. A slow miner at a fixed or least
// difficulty has controls until its first share on a long job.
//
// Limit. A proxy with one channel for all its devices is one miner, so a share of any of them
// proves the size.
#include "stratum/devices/screening.h"

#include <math.h>
#include "node/base/pacing/backoff.h"
#include "stratum/devices/devices.h"
#include "stratum/feeds/feeds.h"

#define COINBASE_SURE  500  // only devices in the table fail on a coinbase as small as this
#define USUAL_RATE     0.25 // shares per second; at a lower wanted rate, turns are longer
#define SILENCE_MS     30000
#define IDLE_MAX_MS    120000 // between the controls of a miner that answers none
#define SLOW_MAX_MS    960000 // longest wait for one share
#define PROBE_MS       5000   // firmware that only checks its login hangs up within this time
#define BRISK_RATE     2      // shares per second that need no hurry
#define HURRY_FACTOR   4
#define LONG_FACTOR    2 // a long turn lasts so many times the control before it
#define INVALID_SHARES 4 // this many invalid shares end a long turn
#define SPOILED_SHARES 8 // this many spoiled shares give a verdict if no control is possible
#define EXCUSED_SHARES 32
// A verdict also covers coinbases that are shorter by this part, because sizes vary between jobs.
#define SIMILAR_PART 8

// For each round: the least duration of the long turn, and the valid shares that pass the control.
// The first control needs one share, so a miner that has merely paused loses only that share. The
// last control only shows that the miner is still hashing. Some miners take a minute to change
// jobs, so the last long turn is longer than that.
static const struct screening_round {
    uint32_t long_min_ms;
    uint8_t control_shares;
} rounds[SCREENING_ROUNDS] = {{SILENCE_MS, 1}, {20000, 3}, {20000, 6}, {20000, 9}, {65000, 1}};

static struct mono_time now_of(const struct channel *channel)
{
    return channel->session->engine->now.mono;
}

static void count_up(uint8_t *count)
{
    if (*count < UINT8_MAX)
        ++*count;
}

static bool is_own(const struct channel *channel, const struct job *job)
{
    return job->work->feed == channel->session->engine->own;
}

// A size that is sure for the device is not long: its shares would end the test of a longer one.
static bool is_long(const struct channel *channel, const struct job *job)
{
    size_t size = job_coinbase_size(job);
    return size > channel->screening.proven && !channel->is_standard && !job->commitment.is_solo &&
           (size > COINBASE_SURE ||
            (channel->is_device_overridden && size > device_coinbase_max(channel)));
}

static bool is_of_turn(const struct channel *channel, const struct sent_job *sent)
{
    return job_made(sent, now_of(channel)).ms >= channel->screening.turn_begun.ms;
}

static bool is_control(const struct channel *channel, const struct sent_job *sent)
{
    const struct screening *screening = &channel->screening;
    return screening->test.is_control && sent->job->commitment.is_solo &&
           is_of_turn(channel, sent) && job_coinbase_size(sent->job) < screening->test.size;
}

static void set_clock(struct screening *screening, bool is_running, struct mono_time now)
{
    int64_t spent_ms =
        screening->spent_ms + (screening->is_running ? now.ms - screening->counted_at.ms : 0);
    screening->spent_ms = spent_ms < UINT32_MAX ? (uint32_t)spent_ms : UINT32_MAX;
    screening->counted_at = now;
    screening->is_running = is_running;
}

// The clock starts with the next job.
static void begin_turn(struct channel *channel, bool is_for_control)
{
    struct screening *screening = &channel->screening;
    screening->test.is_control = is_for_control;
    screening->turn_begun = now_of(channel);
    screening->is_running = false;
    screening->spent_ms = 0;
    screening->shares = 0;
}

static void want_job(struct channel *channel)
{
    channel->is_job_clean = true;
    channel->job_until = now_of(channel);
    channel_reschedule(channel);
}

static void end_test(struct channel *channel)
{
    struct screening *screening = &channel->screening;
    if (screening->is_inherited)
        suspects_drop_test(channel);
    screening->is_inherited = false;
    screening->test.round = 0;
    screening->test.symptom = STRATUM_SYMPTOM_NONE;
    begin_turn(channel, false);
}

// If the turn had invalid shares, they are recorded as the symptom: firmware may go silent or hang
// up merely because its shares are rejected.
static void fail_long_turn(struct channel *channel, enum stratum_symptom symptom)
{
    struct screening *screening = &channel->screening;
    screening->test.symptom = screening->shares > 0 ? STRATUM_SYMPTOM_SPOILS : symptom;
    begin_turn(channel, true);
}

static void give_verdict(struct channel *channel, struct screening_verdict verdict)
{
    struct screening *screening = &channel->screening;
    if (screening->is_inherited && suspects_is_ambiguous(channel, verdict.size)) {
        device_report_namesake(channel, &verdict);
    } else {
        verdict.until = suspects_keep_verdict(channel, &verdict);
        screening->verdict = verdict;
    }
    screening->spoiled = 0;
    end_test(channel);
    split_choose(channel);
    want_job(channel);
}

void screening_begin(struct channel *channel)
{
    channel->screening =
        (struct screening){.device = suspects_key(channel), .turn_begun = channel->opened};
    if (!channel->is_standard)
        suspects_recall(channel);
}

// True if the miner may be silent because its difficulty cannot fall any further. Silence alone
// takes any ASIC down to its floor, so that floor counts only if the miner has sent shares.
static bool may_have_too_hard_job(const struct channel *channel)
{
    const struct vardiff *vardiff = &channel->vardiff;
    if (vardiff->floor == channel->floor.difficulty && !vardiff->has_shares)
        return false;
    return vardiff->is_fixed || vardiff->difficulty <= vardiff->floor;
}

// True if the device is more likely slow than failing on the coinbase. A slow device may send no
// share during a whole connection, and each such connection would begin a test.
static bool is_probably_slow(const struct channel *channel)
{
    return may_have_too_hard_job(channel) &&
           suspects_is_ambiguous(channel, channel->screening.test.size);
}

// True if the job is below the device's minimum difficulty, which can make it hang up. The grain
// target does not cap the difficulty of a control, so the device would pass the control, and the
// coinbase would be blamed wrongly.
static bool has_too_easy_job(const struct channel *channel)
{
    double least = fmin(channel->difficulty_min, channel->session->kind->difficulty_min);
    return channel->difficulty_sent < least;
}

// True if the connection has had only one turn, and for longer than a probe stays.
static bool has_stayed_in_first_turn(const struct channel *channel)
{
    return channel->screening.turn_begun.ms == channel->opened.ms &&
           now_of(channel).ms - channel->opened.ms > PROBE_MS;
}

// The hang-up of a device that has crashed may show only when the control is written to it. So a
// hang-up before the control's first share is blamed on the long turn, if this connection has had a
// long turn.
void screening_note_hang_up(struct channel *channel)
{
    struct screening *screening = &channel->screening;
    if (!channel->is_mining || !(screening->is_running || screening->test.is_control))
        return;
    if (screening->test.is_control &&
        (screening->shares > 0 || has_stayed_in_first_turn(channel))) {
        end_test(channel);
        return;
    }
    if (is_probably_slow(channel) || has_too_easy_job(channel))
        return;
    // The node sends a miner away that keeps hashing a stale job.
    bool is_sent_away = channel->rejects_since.ms != MONO_NEVER.ms && channel->reject_tier > 0;
    // A single hang-up is too common to be worth a control, or to outweigh whole rounds.
    bool is_first_after_rounds = screening->test.round > 0 && !screening->is_inherited;
    enum stratum_symptom symptom =
        is_first_after_rounds ? screening->test.symptom : STRATUM_SYMPTOM_DISCONNECTS;
    if (!screening->test.is_control && (screening->is_inherited || screening->test.round > 0))
        fail_long_turn(channel, is_sent_away ? STRATUM_SYMPTOM_SILENT : symptom);
    else if (screening->test.symptom == STRATUM_SYMPTOM_SILENT)
        screening->test.symptom = symptom;
    suspects_keep_test(channel, &screening->test);
}

void screening_note_job(struct channel *channel, const struct sent_job *sent)
{
    struct screening *screening = &channel->screening;
    if (screening->test.is_control && is_own(channel, sent->job)) {
        screening->lacks_control = !is_control(channel, sent);
        if (screening->lacks_control)
            end_test(channel);
    }
    bool is_tested = is_own(channel, sent->job) && is_long(channel, sent->job);
    if (is_tested)
        screening->test.size = (uint32_t)job_coinbase_size(sent->job);
    set_clock(screening, is_tested || is_control(channel, sent), now_of(channel));
}

// Ends the test after a valid share on a long job. The miner's newest job can have an even longer
// coinbase, which then starts the next test.
static void acquit(struct channel *channel)
{
    struct screening *screening = &channel->screening;
    bool had_control = screening->test.is_control;
    screening->spoiled = 0;
    screening->unanswered = 0;
    screening->test.lapses = 0;
    if (screening->proven >= screening->verdict.size)
        screening->verdict.size = 0;
    end_test(channel);
    if (had_control)
        want_job(channel);
    else if (channel->jobs.count > 0)
        screening_note_job(channel, &channel->jobs.items[0]);
    channel_reschedule(channel);
}

static void pass_control(struct channel *channel)
{
    struct screening *screening = &channel->screening;
    if (screening->test.round == SCREENING_ROUNDS - 1) {
        give_verdict(channel, (struct screening_verdict){.size = screening->test.size,
                                                         .symptom = screening->test.symptom});
        return;
    }
    set_clock(screening, false, now_of(channel));
    screening->control_ms = screening->spent_ms;
    screening->unanswered = 0;
    screening->test.round++;
    // After a crash, the device is back before its old connection ends. It then finds the next
    // control waiting.
    if (screening->is_inherited && !suspects_is_ambiguous(channel, screening->test.size))
        suspects_keep_test(channel, &screening->test);
    begin_turn(channel, false);
    want_job(channel);
}

static void note_valid(struct channel *channel, const struct sent_job *sent)
{
    struct screening *screening = &channel->screening;
    uint32_t size = (uint32_t)job_coinbase_size(sent->job);
    bool was_long = is_long(channel, sent->job);
    screening->proven = size > screening->proven ? size : screening->proven;
    suspects_note_valid(channel, size);
    if (!screening->has_worked && !channel->is_diverted && is_own(channel, sent->job) &&
        !sent->job->commitment.is_solo) {
        screening->has_worked = true;
        device_note_working(channel);
    }
    if (was_long)
        acquit(channel);
    else if (is_control(channel, sent) &&
             ++screening->shares >= rounds[screening->test.round].control_shares)
        pass_control(channel);
}

static void note_invalid_long(struct channel *channel, const struct sent_job *sent, bool is_spoiled)
{
    struct screening *screening = &channel->screening;
    if (is_spoiled)
        count_up(&screening->spoiled);
    if (screening->spoiled >= SPOILED_SHARES &&
        (screening->lacks_control || !is_own(channel, sent->job))) {
        give_verdict(channel,
                     (struct screening_verdict){.size = (uint32_t)job_coinbase_size(sent->job),
                                                .symptom = STRATUM_SYMPTOM_SPOILS,
                                                .lacks_control = true});
    } else if (screening->is_running && !screening->test.is_control && is_of_turn(channel, sent) &&
               ++screening->shares >= INVALID_SHARES) {
        fail_long_turn(channel, STRATUM_SYMPTOM_SPOILS);
        want_job(channel);
    }
}

void screening_note_share(struct channel *channel, const struct sent_job *sent,
                          enum screening_share share)
{
    const struct screening *screening = &channel->screening;
    if (!channel->is_mining || channel->is_closed || channel->is_standard)
        return;
    if (share == SCREENING_VALID) {
        note_valid(channel, sent);
    } else if (is_long(channel, sent->job)) {
        note_invalid_long(channel, sent, share == SCREENING_SPOILED);
    } else if (is_control(channel, sent)) {
        end_test(channel);
        if (screening->proven == 0 && screening->spoiled >= SPOILED_SHARES)
            device_refuse_broken(channel, sent->job);
        else
            want_job(channel);
    }
}

bool screening_excuses(const struct channel *channel, const struct job *job)
{
    return channel->is_mining && !channel->session->peer.is_guest && is_long(channel, job) &&
           channel->screening.spoiled < EXCUSED_SHARES;
}

static bool is_maybe_idle(const struct screening *screening)
{
    return screening->test.round == 0 && screening->test.symptom == STRATUM_SYMPTOM_SILENT;
}

// The silence that is normal for a miner whose difficulty cannot fall.
static double slow_silence_ms(const struct channel *channel)
{
    const struct vardiff *vardiff = &channel->vardiff;
    if (!may_have_too_hard_job(channel))
        return 0;
    if (is_probably_slow(channel))
        return SLOW_MAX_MS;
    return fmin(SILENCE_MS * USUAL_RATE / vardiff->rate_expected, SLOW_MAX_MS);
}

static double turn_ms(const struct channel *channel)
{
    const struct screening *screening = &channel->screening;
    const struct screening_test *test = &screening->test;
    double scale = fmax(1, USUAL_RATE / channel->vardiff.rate_wanted);
    uint32_t long_ms = rounds[test->round].long_min_ms;
    if (test->is_control) {
        unsigned tries = is_maybe_idle(screening) ? 1 : test->lapses + 1u;
        return scale * (screening->shares + 1) *
               (double)backoff_after(tries, SILENCE_MS, SLOW_MAX_MS);
    }
    if (test->round == 0)
        return fmax(scale * (double)backoff_after(screening->unanswered + 1u, long_ms, IDLE_MAX_MS),
                    slow_silence_ms(channel));
    return fmax(scale * long_ms, LONG_FACTOR * (double)screening->control_ms);
}

struct mono_time screening_deadline(const struct channel *channel)
{
    const struct screening *screening = &channel->screening;
    if (!screening->is_running)
        return MONO_NEVER;
    double left_ms = fmin(turn_ms(channel), UINT32_MAX) - screening->spent_ms;
    return mono_after(screening->counted_at, (int64_t)fmax(left_ms, 0));
}

// Easier shares shorten the remainder of the test. Vardiff undoes this afterwards.
static void hurry(struct channel *channel)
{
    const struct screening *screening = &channel->screening;
    struct vardiff *vardiff = &channel->vardiff;
    if (!vardiff->is_fixed && screening->test.round > 0 && vardiff->rate_expected < BRISK_RATE)
        vardiff_sent(vardiff, vardiff->difficulty / HURRY_FACTOR, vardiff->ceiling,
                     now_of(channel));
}

// A test stands still while the coinbase is short, and must not keep the difficulty low then.
bool screening_allows_difficulty(const struct channel *channel, double *wanted)
{
    if (channel->screening.test.round == 0 ||
        now_of(channel).ms - channel->screening.turn_begun.ms > IDLE_MAX_MS ||
        *wanted < channel->vardiff.difficulty)
        return true;
    *wanted /= HURRY_FACTOR;
    return *wanted >= 2 * channel->vardiff.difficulty;
}

void screening_tick(struct channel *channel)
{
    struct screening *screening = &channel->screening;
    if (now_of(channel).ms < screening_deadline(channel).ms)
        return;
    if (screening->test.is_control) {
        count_up(is_maybe_idle(screening) ? &screening->unanswered : &screening->test.lapses);
        end_test(channel);
    } else {
        fail_long_turn(channel, STRATUM_SYMPTOM_SILENT);
        hurry(channel);
    }
    want_job(channel);
}

bool screening_wants_control(const struct channel *channel)
{
    return channel->screening.test.is_control && channel->feed == channel->session->engine->own;
}

uint32_t screening_coinbase_max(const struct channel *channel)
{
    const struct screening *screening = &channel->screening;
    if (screening->verdict.size == 0 || now_of(channel).ms >= screening->verdict.until.ms)
        return 0;
    uint32_t shorter = screening->verdict.size - screening->verdict.size / SIMILAR_PART;
    return shorter > screening->proven ? shorter : screening->proven;
}
