// Chooses the peer for a batch: the least busy one among the best that may have it. A batch rather
// waits for a good peer than goes to one that was late or has failed.
#include <limits.h>
#include "dht/sync/sync_state.h"

#define OUTVOTED_MS 30000 // a fetch has this long, so that false claims only slow it down

bool sync_choice_serves(const struct sync_peer *peer, uint32_t first, uint32_t last)
{
    return peer->number != 0 && peer->has_claim && peer->claim.height >= last &&
           peer->claim.oldest <= first;
}

static bool may_have(const struct sync *sync, const struct sync_peer *peer,
                     const struct batch *batch)
{
    unsigned slot = sync_slot(sync, peer);
    return sync_choice_serves(peer, batch->heights[0], batch->heights[batch->links_count - 1]) &&
           !peer_set_has(&batch->tried, slot) && !peer_set_has(&batch->failed, slot) &&
           !(batch->stage == BATCH_WANTS_BODIES && peer_set_has(&batch->doubted, slot));
}

void sync_choice_shun(struct sync_peer *peer, int64_t ms, struct now now)
{
    if (peer->shunned_until.ms < now.mono.ms + ms)
        peer->shunned_until = mono_after(now.mono, ms);
}

bool sync_choice_is_avoided(const struct sync_peer *peer, struct now now)
{
    return sync_request_is_silent(peer, now) || !mono_is_due(peer->shunned_until, now);
}

// 0 for the best peers. After a failure, outbound peers come first: a faulty inbound one could
// return under a new identity each time.
static unsigned class_of(const struct sync *sync, const struct sync_peer *peer,
                         const struct batch *batch, struct now now)
{
    if (peer_set_has(&batch->late, sync_slot(sync, peer)))
        return 4;
    if (sync_supply_is_single(sync) && peer->number == sync->supply.peer)
        return 0;
    if (sync_choice_is_avoided(peer, now))
        return 3;
    return sync->fetching.has_failed && !peer->is_chosen ? 2 : 1;
}

static size_t in_flight(const struct sync_peer *peer)
{
    return sync_request_count(peer, FOR_BATCH_BODIES, FOR_BATCH_SHARES);
}

static bool has_answered(const struct sync_peer *peer)
{
    return peer->answered_at.ms != INT64_MIN;
}

// Requests for bodies have small answers and do not delay shares. A peer that has sent nothing yet
// gets a single request.
static bool is_free(const struct sync_peer *peer, enum batch_stage stage, struct now now)
{
    enum purpose purpose = stage == BATCH_WANTS_SHARES ? FOR_BATCH_SHARES : FOR_BATCH_BODIES;
    size_t most = has_answered(peer) ? SYNC_BATCHES_PEER_MAX : 1;
    return sync_request_can(peer, now) && sync_request_count(peer, purpose, purpose) < most;
}

// All other batches wait for the first one, so that one is not requested from unproven peers, which
// may disconnect and return with a new identity.
static bool is_better(const struct sync_peer *peer, const struct sync_peer *best, bool is_first)
{
    if (best == NULL)
        return true;
    if (is_first && has_answered(peer) != has_answered(best))
        return has_answered(peer);
    if (in_flight(peer) != in_flight(best))
        return in_flight(peer) < in_flight(best);
    return peer->bytes_ms > best->bytes_ms;
}

struct sync_peer *sync_choice_peer(struct sync *sync, const struct batch *batch, struct now now,
                                   bool *is_known)
{
    struct sync_peer *best = NULL;
    bool is_first = batch == sync->fetching.batches[0];
    unsigned best_class = UINT_MAX;
    for (size_t i = 0; i < sync->slots_used; i++) {
        struct sync_peer *peer = &sync->peers[i];
        if (!may_have(sync, peer, batch) || peer_set_has(&batch->requested, (unsigned)i))
            continue;
        unsigned class = class_of(sync, peer, batch, now);
        if (class < best_class) {
            best_class = class;
            best = NULL;
        }
        if (class == best_class && is_free(peer, batch->stage, now) &&
            is_better(peer, best, is_first))
            best = peer;
    }
    *is_known = best_class != UINT_MAX;
    return best;
}

bool sync_choice_has_free_peer(struct sync *sync, struct now now)
{
    const struct batch next = {.heights = {sync->fetching.next_height}, .links_count = 1};
    bool is_known;
    const struct sync_peer *peer = sync_choice_peer(sync, &next, now, &is_known);
    return peer != NULL && !sync_request_is_silent(peer, now);
}

bool sync_choice_has_prospect(const struct sync *sync, const struct batch *batch, uint32_t except)
{
    for (size_t i = 0; batch->links_count > 0 && i < sync->slots_used; i++) {
        const struct sync_peer *peer = &sync->peers[i];
        if (peer->number != except && may_have(sync, peer, batch) &&
            !peer_set_has(&batch->late, (unsigned)i))
            return true;
    }
    return false;
}

// A peer whose chain is shorter still counts, so that a long branch of cheap links does not leave
// its maker as the only voter.
static bool has_say(const struct sync_peer *peer, const struct batch *batch)
{
    return peer != NULL && peer->claims_more && peer->claim.oldest <= batch->heights[0];
}

bool sync_choice_is_witnessed(struct sync *sync, const struct batch *batch, struct now now)
{
    uint32_t voters[SYNC_PEERS_MAX];
    size_t voters_count =
        sync->events.voters == NULL ? 0 : sync->events.voters(sync->events.context, voters, now);
    size_t count = 0;
    size_t witnesses = 0;
    for (size_t i = 0; i < voters_count; i++) {
        const struct sync_peer *peer = sync_find_peer(sync, voters[i]);
        count += has_say(peer, batch);
        witnesses += has_say(peer, batch) && peer_set_has(&batch->witnesses, sync_slot(sync, peer));
    }
    if (count > 0)
        return 2 * witnesses > count;
    for (size_t i = 0; i < sync->slots_used; i++) {
        count += has_say(&sync->peers[i], batch);
        witnesses +=
            has_say(&sync->peers[i], batch) && peer_set_has(&batch->witnesses, (unsigned)i);
    }
    return 2 * witnesses > count;
}

static bool prefers_another_chain(const struct sync *sync, const struct sync_peer *peer,
                                  struct now now)
{
    const struct fetching *fetching = &sync->fetching;
    uint32_t height = fetching->batches[0]->heights[0];
    struct u256 work = fetching->tip.work;
    if (!sync_claim_is_candidate(sync, peer, now) ||
        (sync_choice_serves(peer, height, height) &&
         !peer_set_has(&fetching->strangers, sync_slot(sync, peer))))
        return false;
    if (sync->chain->proof_work != NULL)
        sync->chain->proof_work(fetching->proof, peer->claim.blocks, &work);
    return u256_compare(&peer->claim.work, &work) > 0;
}

// No claim is proven during a fetch. A peer could otherwise keep a new node busy with a long chain
// of cheap links, which it delivers slowly.
bool sync_choice_is_outvoted(const struct sync *sync, struct now now)
{
    size_t count = 0;
    size_t against = 0;
    if (sync->fetching.count == 0 || now.mono.ms - sync->progress.started.ms < OUTVOTED_MS)
        return false;
    for (size_t i = 0; i < sync->slots_used; i++) {
        const struct sync_peer *peer = &sync->peers[i];
        count += peer->is_chosen;
        against += peer->is_chosen && prefers_another_chain(sync, peer, now);
    }
    return 2 * against > count;
}
