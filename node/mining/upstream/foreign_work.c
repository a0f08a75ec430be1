#include "node/mining/upstream/foreign_work.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/target.h"

#define TIME_AHEAD_MAX 7000 // seconds; ckpool accepts no later ntime

// The engine keeps it as the owner of a work, for as long as shares of that work can arrive.
struct foreign_work {
    uint64_t job;
    struct u256 target;
    uint32_t time_max;
    uint32_t version, version_mask;
};

static bool on_job_commitment(void *, const struct stratum_job_request *request,
                              struct stratum_commitment *commitment, struct buffer *)
{
    const struct foreign_work *work = request->owner;
    // The engine reports grains, so the pool's target takes their place. No share is a link,
    // and the work has no network target: only the pool knows what a block is.
    *commitment =
        (struct stratum_commitment){.grain_target = work->target, .time_max = work->time_max};
    return true;
}

static void on_work_released(void *, void *owner)
{
    free(owner);
}

struct stratum_feed_events foreign_work_events(void)
{
    return (struct stratum_feed_events){.job_commitment = on_job_commitment,
                                        .work_released = on_work_released};
}

// The pool's extranonce1 belongs to the first part of the coinbase. Bytes of a long extranonce2
// that no miner needs are zeros in the second part.
void foreign_work_set(struct stratum *stratum, struct stratum_feed *feed,
                      const struct upstream_job *job, enum pow_kind pow, struct now now)
{
    size_t room = job->extranonce2_size < COINBASE_EXTRANONCE_SIZE ? job->extranonce2_size
                                                                   : COINBASE_EXTRANONCE_SIZE;
    const uint8_t zeros[UPSTREAM_EXTRANONCE_MAX] = {};
    struct buffer before = buffer_init(job->before_size + job->extranonce1_size);
    struct buffer after = buffer_init(job->extranonce2_size + job->after_size);
    write_bytes(&before, job->before, job->before_size);
    write_bytes(&before, job->extranonce1, job->extranonce1_size);
    write_bytes(&after, zeros, job->extranonce2_size - room);
    write_bytes(&after, job->after, job->after_size);
    struct foreign_work *owner = memory_new(1, sizeof(*owner));
    *owner =
        (struct foreign_work){.job = job->id,
                              .target = target_from_difficulty(job->difficulty, pow_algorithm(pow)),
                              .time_max = job->time + TIME_AHEAD_MAX,
                              .version = job->version,
                              .version_mask = job->version_mask};
    const struct stratum_work work = {.feed = feed,
                                      .prev = job->prev,
                                      .version = job->version,
                                      .version_fixed = ~job->version_mask,
                                      .bits = job->bits,
                                      .time = job->time,
                                      .min_time = job->time,
                                      .branch = job->branch,
                                      .is_clean = job->is_clean,
                                      .prefix = before.data,
                                      .prefix_size = before.size,
                                      .suffix = after.data,
                                      .suffix_size = after.size,
                                      .extranonce_size = room,
                                      .owner = owner};
    stratum_set_work(stratum, &work, now);
    buffer_clear(&before);
    buffer_clear(&after);
}

uint32_t foreign_work_forbidden_bits(const struct stratum_share *share)
{
    const struct foreign_work *work = share->owner;
    return (header_decode(share->header).version ^ work->version) & ~work->version_mask;
}

struct upstream_share foreign_work_share(const struct stratum_share *share,
                                         uint8_t extranonce2[UPSTREAM_EXTRANONCE_MAX])
{
    const struct foreign_work *work = share->owner;
    struct header header = header_decode(share->header);
    memset(extranonce2, 0, UPSTREAM_EXTRANONCE_MAX);
    memcpy(extranonce2, share->extranonce, sizeof(share->extranonce));
    return (struct upstream_share){.job = work->job,
                                   .extranonce2 = extranonce2,
                                   .time = header.time,
                                   .nonce = header.nonce,
                                   .version = header.version};
}
