#include "node/mining/upstream/foreign_work.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/target.h"

#define TIME_AHEAD_MAX 7000 // seconds; ckpool accepts no later ntime
#define ROOM_MAX       8    // bytes of the extranonce that miners use

// The owner of a work in the engine.
struct foreign_work {
    uint64_t upstream;
    uint64_t job;
    struct u256 target;
    uint32_t time_max;
    uint32_t version, version_mask;
    size_t extranonce2_size;
};

static bool on_job_commitment(void *context, const struct stratum_job_request *request,
                              struct stratum_commitment *commitment, struct buffer *own_prefix)
{
    const struct foreign_work *work = request->owner;
    (void)context;
    (void)own_prefix;
    *commitment = (struct stratum_commitment){.grain_target = work->target, // no link_target
                                              .time_max = work->time_max};
    return true;
}

static uint64_t on_share_found(void *context, const struct stratum_share *share)
{
    const struct foreign_work *work = share->owner;
    uint8_t extranonce2[UPSTREAM_EXTRANONCE_MAX] = {0};
    struct header header;
    header_decode(share->header, &header);
    if (share->verdict == STRATUM_VERSION_INVALID && !share->is_block) {
        upstreams_report_rolled(context, work->upstream,
                                (header.version ^ work->version) & ~work->version_mask);
        return 0;
    }
    size_t used = work->extranonce2_size < ROOM_MAX ? work->extranonce2_size : ROOM_MAX;
    memcpy(extranonce2, share->extranonce, used);
    const struct upstream_share found = {.job = work->job,
                                         .extranonce2 = extranonce2,
                                         .time = header.time,
                                         .nonce = header.nonce,
                                         .version = header.version};
    upstreams_submit(context, work->upstream, &found);
    return 0;
}

static void on_work_released(void *context, void *owner)
{
    (void)context;
    free(owner);
}

struct stratum_feed *foreign_work_open(struct upstreams *upstreams)
{
    const struct stratum_feed_events events = {.context = upstreams,
                                               .job_commitment = on_job_commitment,
                                               .share_found = on_share_found,
                                               .work_released = on_work_released};
    return stratum_feed_open(&events);
}

// The pool's extranonce1 belongs to the first part of the coinbase. Bytes of a long extranonce2
// that no miner needs are zeros in the second part.
void foreign_work_set(struct stratum *stratum, const struct foreign_source *source,
                      const struct upstream_job *job, struct now now)
{
    struct buffer before, after;
    size_t room = job->extranonce2_size < ROOM_MAX ? job->extranonce2_size : ROOM_MAX;
    const uint8_t zeros[UPSTREAM_EXTRANONCE_MAX] = {0};
    buffer_init(&before, job->before_size + job->extranonce1_size);
    buffer_init(&after, job->extranonce2_size + job->after_size);
    write_bytes(&before, job->before, job->before_size);
    write_bytes(&before, job->extranonce1, job->extranonce1_size);
    write_bytes(&after, zeros, job->extranonce2_size - room);
    write_bytes(&after, job->after, job->after_size);
    struct foreign_work *owner = memory_new(1, sizeof(*owner));
    *owner = (struct foreign_work){
        .upstream = source->upstream,
        .job = job->id,
        .target = target_from_difficulty(job->difficulty, pow_algorithm(source->pow)),
        .time_max = job->time + TIME_AHEAD_MAX,
        .version = job->version,
        .version_mask = job->version_mask,
        .extranonce2_size = job->extranonce2_size};
    const struct stratum_work work = {.feed = source->feed,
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
