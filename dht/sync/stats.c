// Statistics of the sync engine, and the estimate of how long catching up will take. No decision
// depends on the estimate.
#include "dht/sync/batch.h"

#define PROOF_PERMILLE  100  // the proof's part of the progress; the fetch is the remainder
#define MEASURED_MS_MIN 2000 // a shorter measurement gives no estimate

void sync_progress_set(struct sync *sync, uint32_t done, uint32_t total, struct now now)
{
    struct progress *progress = &sync->progress;
    // A new proof or fetch starts the measurement again, and so does a long pause.
    if (done == 0 || done < progress->done || progress->total == 0 ||
        now.mono.ms - progress->updated.ms > SYNC_STALLED_MS)
        progress->started = now.mono;
    progress->updated = now.mono;
    progress->done = done < total ? done : total;
    progress->total = total;
}

static void estimate(const struct sync *sync, struct sync_stats *stats)
{
    const struct progress *progress = &sync->progress;
    bool is_fetching = sync->fetching.proof != nullptr;
    bool is_proving = sync->proving.peer != 0;
    stats->is_behind = (sync->phase != SYNC_ALONE && sync->phase != SYNC_DONE) ||
                       (sync->lead.has_majority && (sync->lead.is_proven || is_fetching));
    stats->done_permille = is_fetching ? PROOF_PERMILLE : 0;
    stats->remaining_ms = -1;
    if (progress->done == 0 || !(is_fetching || (is_proving && sync->proving.links > 0)))
        return;
    uint64_t part = is_fetching ? 1000 - PROOF_PERMILLE : PROOF_PERMILLE;
    stats->done_permille += (uint32_t)(part * progress->done / progress->total);
    int64_t passed_ms = progress->updated.ms - progress->started.ms;
    // During the proof, the fetch is assumed to take nine times as long as the proof
    // (PROOF_PERMILLE).
    int64_t all = is_fetching ? progress->total : (int64_t)progress->total * 1000 / PROOF_PERMILLE;
    if (passed_ms >= MEASURED_MS_MIN)
        stats->remaining_ms =
            (int64_t)((double)passed_ms * (double)(all - progress->done) / progress->done);
}

void sync_stats(const struct sync *sync, struct sync_stats *stats)
{
    const struct fetching *fetching = &sync->fetching;
    const struct proving *proving = &sync->proving;
    *stats = sync->stats;
    stats->phase = sync->phase;
    estimate(sync, stats);
    stats->target_height = fetching->proof != nullptr ? fetching->tip.height : 0;
    stats->proven_height = stats->target_height;
    stats->fetched_height = fetching->fetched_height;
    if (fetching->proof == nullptr && proving->peer != 0) {
        stats->target_height = proving->claim.height;
        stats->proven_height = proving->links > 0 ? proving->state.tip.height : 0;
    }
    stats->memory = sizeof *sync + proving->remainder.capacity + proving->headers.capacity;
    for (size_t kind = 0; kind < MISSING_KINDS; kind++)
        stats->lacking += sync->lacks.lists[kind].count + sync->batch_lacks.lists[kind].count;
    for (size_t i = 0; i < fetching->count; i++)
        stats->memory += sync_batch_memory(fetching->batches[i]);
}
