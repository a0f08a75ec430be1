#include "tests/world/actors/repeats.h"

#include <math.h>

void repeats_begin_job(struct repeats *repeats, const struct device_channel *channel)
{
    static const uint8_t zeros[JOB_EXTRANONCE2_MAX];
    uint8_t bytes[HEADER_SIZE];
    struct hashed_job *job = &repeats->jobs[repeats->jobs_count++ % REPEATS_JOBS];
    *job = (struct hashed_job){.restarts = !channel->keeps_counter || channel->job.has_root};
    job->lasts_ms =
        repeats->extranonces_per_s > 0 && !channel->job.has_root
            ? 1000 * pow(256, (double)channel->extranonce.second_size) / repeats->extranonces_per_s
            : INFINITY;
    device_job_header(&channel->job, &channel->extranonce, zeros, 0, bytes);
    job->first = header_decode(bytes);
}

static bool has_same_root(const struct hashed_job *a, const struct hashed_job *b)
{
    return hash_equal(&a->first.merkle_root, &b->first.merkle_root) &&
           hash_equal(&a->first.prev, &b->first.prev);
}

void repeats_add_time(struct repeats *repeats, int64_t ms)
{
    struct hashed_job *job = &repeats->jobs[(repeats->jobs_count - 1) % REPEATS_JOBS];
    const struct hashed_job *alike[REPEATS_JOBS];
    size_t count = 0;
    for (size_t i = 0; i < REPEATS_JOBS && job->restarts; i++) {
        if (repeats->jobs[i].hashed_ms > job->hashed_ms && has_same_root(&repeats->jobs[i], job))
            alike[count++] = &repeats->jobs[i];
    }
    for (uint32_t rolled = 0; rolled <= repeats->rolled_s; rolled++) {
        double ahead_ms = 0; // by which an earlier job got further with this time
        for (size_t i = 0; i < count; i++) {
            if (job->first.time + rolled - alike[i]->first.time <= repeats->rolled_s)
                ahead_ms = fmax(ahead_ms, (double)(alike[i]->hashed_ms - job->hashed_ms));
        }
        repeats->time.repeated_ms += fmin(ahead_ms, (double)ms) / (repeats->rolled_s + 1);
    }
    job->hashed_ms += ms;
    repeats->time.repeated_ms += fmin(fmax((double)job->hashed_ms - job->lasts_ms, 0), (double)ms);
    repeats->time.all_ms += (double)ms;
}
