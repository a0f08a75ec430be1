// Compares claims and proofs with the own chain, and decides whether minting stops
// (docs/protocol/protocol.md, section 9, Synced).
//
// Minting stops while a proven chain leads by more than SYNC_BEHIND_LINKS links of work, and most
// voters claim such a chain. The proof is remembered between attempts to fetch it. If no link of it
// has arrived for SYNC_STALLED_MS, minting resumes while some peer is on the own chain. Otherwise
// one heavy chain whose bodies are withheld would stop the pool.
//
// Recent work depends on the coin level at which it is counted, so both sides of a comparison are
// always counted at the same level.
#include "dht/sync/state.h"

#define SUPPLIERS_WAIT_MS  120000
#define SUPPLIERS_AGAIN_MS 3600000 // from the start of one such wait to the next

struct u256 sync_own_work(const struct sync *sync, uint32_t level)
{
    struct u256 work = sync->own.work;
    if (sync->chain->work_at != nullptr && level != sync->own.level)
        sync->chain->work_at(sync->chain->context, &sync->own, level, &work);
    return work;
}

bool sync_proven_work(const struct sync *sync, uint32_t level, struct u256 *work)
{
    *work = sync->proving.state.tip.work;
    return sync->chain->proof_work == nullptr ||
           sync->chain->proof_work(sync->proving.proof, level, work);
}

static bool is_far_ahead(const struct sync *sync, const struct u256 *work, const struct u256 *own)
{
    if (u256_compare(work, own) <= 0)
        return false;
    struct u256 lead = u256_subtract(work, own);
    struct u256 margin = u256_multiply_u64(&sync->own.link_work, SYNC_BEHIND_LINKS, nullptr);
    return u256_compare(&lead, &margin) > 0;
}

void sync_lead_compare_claim(const struct sync *sync, struct sync_peer *peer)
{
    const struct network_chain *chain = sync->chain;
    const struct chain_tip *claim = &peer->claim;
    struct u256 own = sync_own_work(sync, claim->level);
    peer->claims_more = chain_is_outdone(&sync->own, &claim->work, &own);
    // A claim of a link that this node has needs no proof. Its recent work can still be higher: if
    // the peer counts from a low coin level, it includes old links that this node has pruned.
    if (peer->claims_more && chain->work_at != nullptr && !sync->own.is_damaged &&
        chain->has_link(chain->context, &claim->id))
        peer->claims_more = false;
    peer->claims_far_more = peer->claims_more && is_far_ahead(sync, &claim->work, &own);
}

void sync_lead_compare_proof(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct lead *lead = &sync->lead;
    struct u256 work;
    bool is_known = sync_proven_work(sync, sync->own.level, &work);
    proving->is_better = chain_is_outdone(&sync->own, &work, &sync->own.work);
    if (proving->links > 0 && proving->claim.height >= proving->state.tip.height)
        sync_progress_set(sync, proving->links, proving->claim.height + 1 - proving->first_height,
                          now);
    proving->is_far_ahead = is_far_ahead(sync, &work, &sync->own.work);
    // The lead was counted at an earlier level. Since then, the same links may have become too old.
    // Any peer can send a proof of that tip which is too short to show its work.
    if (is_known && !proving->is_far_ahead && hash_equal(&proving->state.tip.id, &lead->tip))
        lead->is_proven = false;
    if (!proving->is_far_ahead)
        return;
    if (!lead->is_proven)
        lead->progress_at = now.mono;
    lead->is_proven = true;
    lead->tip = proving->state.tip.id;
    lead->work = work;
    lead->level = sync->own.level;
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
    if (ahead == 0 || sync->events.voters == nullptr)
        return 2 * ahead > count;
    size_t voters_count = sync->events.voters(sync->events.context, voters, now);
    // After the clock was set, no peer has a vote until its next HELLO. All peers count meanwhile.
    if (voters_count == 0)
        return 2 * ahead > count;
    ahead = 0;
    for (size_t i = 0; i < voters_count; i++) {
        const struct sync_peer *peer = sync_find_peer(sync, voters[i]);
        ahead += peer != nullptr && peer->claims_far_more;
    }
    return 2 * ahead > voters_count;
}

// A HELLO follows a new link only after some seconds, so a claim of one of the last own links
// counts, too.
static bool has_peer_on_own_chain(const struct sync *sync)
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

// When a partition ends, the first peer from its other side may be a faulty one. No proof or claim
// extends the wait, because the peers on the own chain may have the same false data as this node.
bool sync_lead_wait_for_suppliers(struct sync *sync, struct now now)
{
    struct lead *lead = &sync->lead;
    if (!has_peer_on_own_chain(sync) || has_majority(sync, now))
        return false;
    if (mono_is_due(lead->next_wait_at, now)) {
        lead->wait_until = mono_after(now.mono, SUPPLIERS_WAIT_MS);
        lead->next_wait_at = mono_after(now.mono, SUPPLIERS_AGAIN_MS);
    }
    return !mono_is_due(lead->wait_until, now);
}

void sync_lead_step(struct sync *sync, struct now now)
{
    struct lead *lead = &sync->lead;
    lead->has_majority = has_majority(sync, now);
    if (lead->is_proven) {
        struct u256 own = sync_own_work(sync, lead->level);
        lead->is_proven = is_far_ahead(sync, &lead->work, &own);
    }
    bool is_stalled = now.mono.ms - lead->progress_at.ms >= SYNC_STALLED_MS;
    lead->stops_minting =
        lead->is_proven && lead->has_majority && !(is_stalled && has_peer_on_own_chain(sync));
}

struct mono_time sync_lead_deadline(const struct sync *sync, struct now now)
{
    struct mono_time stalled_at = mono_after(sync->lead.progress_at, SYNC_STALLED_MS);
    return sync->lead.stops_minting && !mono_is_due(stalled_at, now) ? stalled_at : MONO_NEVER;
}
