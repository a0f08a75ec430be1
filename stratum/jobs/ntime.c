// Limits:
// - An Avalon that rolls further than an Avalon 4 repeats a part of a job with the same content.
// - A fall-back pool that keeps one job for more than five minutes, and limits the time as btcpool
//   does, can reject some shares as too late.
#include "stratum/jobs/ntime.h"

// Seconds that a device may add to the time of its job. ROLLED_S is the only known range, that of
// an Avalon 4. ROLLED_MAX_S is the most that the chips of an Avalon Nano 3S can report.
#define ROLLED_S     40
#define ROLLED_MAX_S 255
// How far a job's time may be ahead of the present. With rolling, a new job stays within the 600 s
// that btcpool allows.
#define LEAD_MAX_S 300
// How far the time of a fast block may be ahead. The coin allows 720 s; the remainder is a margin
// for differences between clocks.
#define FAST_AHEAD_S 600

static int64_t earlier_of(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static int64_t later_of(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

int64_t job_time_fast_max(uint32_t allowed, struct wall_time now)
{
    return later_of(wall_seconds(now) + FAST_AHEAD_S, allowed);
}

// A refreshed job uses the present time, not the time at which the work was created.
static int64_t present_time(const struct workbase *work, struct mono_time now)
{
    return work->time + later_of(now.ms - work->made.ms, 0) / 1000;
}

// If the median time is far ahead, a fast block must have exactly the least time.
static int64_t last_valid_time(const struct job *job, struct wall_time now)
{
    if (!job->commitment.is_fast)
        return job->commitment.time_max;
    return earlier_of(job->commitment.time_max, job_time_fast_max(job->work->min_time, now));
}

static int64_t unused_after(uint32_t used, int64_t last_safe)
{
    int64_t next = (int64_t)used + 1;
    return next + ROLLED_S <= last_safe ? next + ROLLED_S : next;
}

// A miner that rolls the whole extranonce of another pool has the same roots on each connection.
static bool is_undivided(const struct sent_job *sent)
{
    return sent->extranonce.fixed == 0 && sent->job->work->received != nullptr &&
           !sent->job->is_complete;
}

void job_time_note(const struct sent_job *sent)
{
    if (is_undivided(sent))
        sent->job->work->undivided_time = sent->time;
}

uint32_t job_time_choose(const struct sent_jobs *earlier, const struct sent_job *sent,
                         struct now now)
{
    int64_t present = present_time(sent->job->work, now.mono);
    int64_t last_valid = last_valid_time(sent->job, now.wall);
    int64_t last_safe = earlier_of(present + LEAD_MAX_S, last_valid - ROLLED_MAX_S);
    int64_t time = later_of(present, sent->time);
    if (is_undivided(sent))
        time = later_of(time, unused_after(sent->job->work->undivided_time, last_safe));
    for (size_t i = 0; i < earlier->count; i++) {
        const struct sent_job *other = &earlier->items[i];
        int64_t unused = unused_after(other->time, last_safe);
        if (time < unused && job_has_same_roots(sent, other))
            time = unused;
    }
    return (uint32_t)earlier_of(time, last_valid);
}
