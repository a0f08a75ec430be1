// Compares claims and proofs with the own chain, and decides whether the node is behind
// (docs/protocol.md, section 9, Synced).
#include "dht/sync/sync_state.h"

#define PROOF_PERMILLE  100  // the part of the proof in catching up
#define MEASURED_MS_MIN 2000 // before an estimate

struct u256 sync_own_work(const struct sync *sync, uint32_t blocks)
{
    struct u256 work = sync->own.work;
    if (sync->chain->work_at != NULL && blocks != sync->own.blocks)
        sync->chain->work_at(sync->chain->context, &sync->own, blocks, &work);
    return work;
}

bool sync_proven_work(const struct sync *sync, uint32_t blocks, struct u256 *work)
{
    *work = sync->proving.state.tip.work;
    return sync->chain->proof_work == NULL ||
           sync->chain->proof_work(sync->proving.proof, blocks, work);
}

static bool is_far_ahead(const struct sync *sync, const struct u256 *work, const struct u256 *own)
{
    if (u256_compare(work, own) <= 0)
        return false;
    struct u256 lead = u256_subtract(work, own);
    struct u256 margin = u256_multiply_u64(&sync->own.link_work, SYNC_BEHIND_LINKS, NULL);
    return u256_compare(&lead, &margin) > 0;
}

void sync_lead_weigh(const struct sync *sync, struct sync_peer *peer)
{
    const struct network_chain *chain = sync->chain;
    const struct chain_tip *claim = &peer->claim;
    struct u256 own = sync_own_work(sync, claim->blocks);
    peer->claims_more = chain_is_outdone(&sync->own, &claim->work, &own);
    // On the same chain, a peer with older links counts more of them if its cut is very low.
    if (peer->claims_more && chain->work_at != NULL && !sync->own.is_damaged &&
        chain->has_link(chain->context, &claim->id))
        peer->claims_more = false;
    peer->claims_far_more = peer->claims_more && is_far_ahead(sync, &claim->work, &own);
}

void sync_lead_proven(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct lead *lead = &sync->lead;
    struct u256 work;
    sync_proven_work(sync, sync->own.blocks, &work);
    proving->is_better = chain_is_outdone(&sync->own, &work, &sync->own.work);
    if (proving->links > 0 && proving->claim.height >= proving->state.tip.height)
        sync_progress_set(sync, proving->links, proving->claim.height + 1 - proving->first_height,
                          now);
    proving->is_far_ahead = is_far_ahead(sync, &work, &sync->own.work);
    if (!proving->is_far_ahead)
        return;
    if (!lead->is_proven)
        lead->progress_at = now.mono;
    lead->is_proven = true;
    lead->work = work;
    lead->blocks = sync->own.blocks;
}

static bool has_majority(struct sync *sync, struct now now)
{
    uint32_t voters[SYNC_PEERS_MAX];
    size_t count = 0;
    size_t ahead = 0;
    for (size_t i = 0; i < sync->slots_used; i++) {
        count += sync->peers[i].has_claim;
        ahead += sync->peers[i].claims_far_more;
    }
    if (ahead == 0 || sync->events.voters == NULL)
        return 2 * ahead > count;
    size_t voters_count = sync->events.voters(sync->events.context, voters, now);
    if (voters_count == 0) // the clock was set, and no new HELLO has arrived yet
        return 2 * ahead > count;
    ahead = 0;
    for (size_t i = 0; i < voters_count; i++) {
        const struct sync_peer *peer = sync_find_peer(sync, voters[i]);
        ahead += peer != NULL && peer->claims_far_more;
    }
    return 2 * ahead > voters_count;
}

// A HELLO follows a new link after some seconds, so one of the last links counts as the best one.
static bool has_company(const struct sync *sync)
{
    for (size_t i = 0; i < sync->slots_used; i++) {
        const struct sync_peer *peer = &sync->peers[i];
        if (peer->has_claim &&
            (uint64_t)peer->claim.height + SYNC_BEHIND_LINKS >= sync->own.height &&
            !peer->claims_more && sync->chain->has_link(sync->chain->context, &peer->claim.id))
            return true;
    }
    return false;
}

void sync_lead_step(struct sync *sync, struct now now)
{
    struct lead *lead = &sync->lead;
    lead->has_majority = has_majority(sync, now);
    if (lead->is_proven) {
        struct u256 own = sync_own_work(sync, lead->blocks);
        lead->is_proven = is_far_ahead(sync, &lead->work, &own);
    }
    bool is_stalled = now.mono.ms - lead->progress_at.ms >= SYNC_STALLED_MS;
    lead->stops_minting =
        lead->is_proven && lead->has_majority && !(is_stalled && has_company(sync));
}

struct mono_time sync_lead_deadline(const struct sync *sync, struct now now)
{
    struct mono_time stalled_at = mono_after(sync->lead.progress_at, SYNC_STALLED_MS);
    return sync->lead.stops_minting && !mono_is_due(stalled_at, now) ? stalled_at : MONO_NEVER;
}

void sync_progress_set(struct sync *sync, uint32_t done, uint32_t total, struct now now)
{
    struct progress *progress = &sync->progress;
    if (done == 0 || done < progress->done || progress->total == 0 ||
        now.mono.ms - progress->updated.ms > SYNC_STALLED_MS)
        progress->started = now.mono;
    progress->updated = now.mono;
    progress->done = done < total ? done : total;
    progress->total = total;
}

void sync_progress_stats(const struct sync *sync, struct sync_stats *stats)
{
    const struct progress *progress = &sync->progress;
    bool is_fetching = sync->fetching.proof != NULL;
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
    // The fetch takes as much longer than the proof as its part is larger.
    int64_t all = is_fetching ? progress->total : (int64_t)progress->total * 1000 / PROOF_PERMILLE;
    if (passed_ms >= MEASURED_MS_MIN)
        stats->remaining_ms =
            (int64_t)((double)passed_ms * (double)(all - progress->done) / progress->done);
}
