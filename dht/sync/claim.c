// Chooses the claim to prove next, and penalises false claims that are not retracted.
//
// A claim of more work is due unless one of these delays it:
//
//   SETTLE_MS         the node is synced, and gossip will probably bring the missing links
//   retry_at          the peer's last claim was not proven: 10 s, doubling up to an hour. A proof
//                     that was paused after more than eight answers begins at 10 s again
//   the proof budget  inbound peers have sent too many useless skeletons (prove.c)
//   a refused tip     this tip was given up, and is ignored for a while whichever peer claims it
//
// Among the due claims, the peer with the best rank comes first (outbound, few failed fetches),
// then a claim that has waited for WAITED_MS, then the highest one. So attackers that claim much,
// stay silent and reconnect cannot keep honest peers from their turn.
#include "dht/sync/state.h"
#include "node/base/pacing/backoff.h"

#define SETTLE_MS    2000  // gossip delivers one or two links sooner than a proof
#define RETRY_MIN_MS 10000 // after an unproven claim
#define RETRY_MAX_MS 3600000
#define RETRACT_MS   15000 // a new HELLO follows a change of chain within ten seconds
#define WAITED_MS    10000 // after this time, the older claim comes before the higher one

void sync_claim_refuse_tip(struct sync *sync, const struct hash256 *id, struct mono_time until)
{
    sync->refused[ring_push(&sync->refused_ring, REFUSED_MAX)] = (struct refused_tip){*id, until};
}

static bool is_refused(const struct sync *sync, const struct hash256 *id, struct now now)
{
    for (size_t i = 0; i < REFUSED_MAX; i++) {
        if (hash_equal(&sync->refused[i].id, id) && !mono_is_due(sync->refused[i].until, now))
            return true;
    }
    return false;
}

// Earliest time to check the peer's claim.
static struct mono_time claim_time(const struct sync *sync, const struct sync_peer *peer)
{
    struct mono_time time = peer->better_since;
    if (sync->was_done)
        time.ms += SETTLE_MS;
    if (!peer->is_outbound && time.ms < sync->proof_budgets[false].until.ms)
        time = sync->proof_budgets[false].until;
    return time.ms < peer->retry_at.ms ? peer->retry_at : time;
}

bool sync_claim_is_candidate(const struct sync *sync, const struct sync_peer *peer, struct now now)
{
    return peer->claims_more && mono_is_due(claim_time(sync, peer), now) &&
           peer->number != sync->proving.peer && !is_refused(sync, &peer->claim.id, now);
}

static bool is_before(const struct sync_peer *a, const struct sync_peer *b, struct now now)
{
    struct mono_time first = mono_min(a->better_since, b->better_since);
    if (sync_peer_rank(a) != sync_peer_rank(b))
        return sync_peer_rank(a) < sync_peer_rank(b);
    if (now.mono.ms - first.ms >= WAITED_MS && a->better_since.ms != b->better_since.ms)
        return a->better_since.ms == first.ms;
    return u256_compare(&a->claim.work, &b->claim.work) > 0;
}

bool sync_claim_has_candidate(const struct sync *sync, uint32_t except, struct now now)
{
    for (size_t i = 0; i < sync->slots_used; i++) {
        if (sync->peers[i].number != except && sync_claim_is_candidate(sync, &sync->peers[i], now))
            return true;
    }
    return false;
}

const struct sync_peer *sync_claim_best(const struct sync *sync, struct now now)
{
    const struct sync_peer *best = nullptr;
    for (size_t i = 0; i < sync->slots_used; i++) {
        const struct sync_peer *peer = &sync->peers[i];
        if (sync_claim_is_candidate(sync, peer, now) && sync_request_can(peer, now) &&
            (best == nullptr || is_before(peer, best, now)))
            best = peer;
    }
    return best;
}

static struct mono_time claim_deadline(const struct sync *sync, const struct sync_peer *peer)
{
    struct mono_time time = claim_time(sync, peer);
    if (time.ms < peer->full_until.ms)
        time = peer->full_until;
    for (size_t i = 0; i < REFUSED_MAX; i++) {
        const struct refused_tip *tip = &sync->refused[i];
        if (hash_equal(&tip->id, &peer->claim.id) && time.ms < tip->until.ms)
            time = tip->until;
    }
    return time;
}

struct mono_time sync_claim_deadline(const struct sync *sync)
{
    struct mono_time earliest = MONO_NEVER;
    for (size_t i = 0; i < sync->slots_used; i++) {
        // A peer without room has an open request, whose answer or time-out wakes the engine.
        if (sync->peers[i].claims_more && sync_request_has_room(&sync->peers[i]))
            earliest = mono_min(earliest, claim_deadline(sync, &sync->peers[i]));
    }
    return earliest;
}

void sync_claim_delay(struct sync *sync, uint32_t number, struct now now)
{
    struct sync_peer *peer = sync_find_peer(sync, number);
    if (peer == nullptr)
        return;
    peer->better_since = now.mono;
    peer->retry_ms = backoff_next(peer->retry_ms, RETRY_MIN_MS, RETRY_MAX_MS);
    peer->retry_at = mono_after(now.mono, peer->retry_ms);
}

void sync_claim_mark_false(struct sync_peer *peer, const struct u256 *work)
{
    peer->false_work = *work;
    // sync_claim_delay doubles this, which gives the peer at least RETRACT_MS for a new HELLO.
    if (peer->retry_ms < RETRACT_MS / 2)
        peer->retry_ms = RETRACT_MS / 2;
}

// One false claim stays below a ban, as an honest peer may have changed to a lighter chain since
// its HELLO. Such a peer retracts the claim. A peer that keeps it is penalised again.
void sync_claim_judge(struct sync *sync, struct now now)
{
    for (size_t i = 0; i < sync->slots_used; i++) {
        struct sync_peer *peer = &sync->peers[i];
        if (u256_is_zero(&peer->false_work) || !mono_is_due(peer->retry_at, now))
            continue;
        bool is_kept = u256_compare(&peer->claim.work, &peer->false_work) >= 0;
        peer->false_work = u256_from_u64(0);
        if (!is_kept)
            continue;
        sync_claim_delay(sync, peer->number, now);
        sync_blame(sync, peer->number, PEER_FAULT_FALSE_CLAIM, now);
    }
}

// The peer may have received more links since its HELLO. Batches are requested only from peers
// whose claim reaches their height, so the claim must include all that the peer has proven.
void sync_claim_raise(struct sync *sync)
{
    const struct chain_tip *tip = &sync->proving.state.tip;
    struct sync_peer *peer = sync_find_peer(sync, sync->proving.peer);
    struct u256 work;
    sync_proven_work(sync, peer->claim.level, &work);
    if (u256_compare(&peer->claim.work, &work) >= 0)
        return;
    peer->claim.id = tip->id;
    peer->claim.height = tip->height;
    peer->claim.work = work;
}
