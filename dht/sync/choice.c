// Chooses the peer for a batch: the least busy one of the best class (enum peer_class) among those
// that may have it. A batch waits for a busy peer of that class rather than go to a worse one.
//
// A node that starts from a base takes the oldest shares on trust. Any peer can alter such a share,
// and the later coinbase that contradicts it does not show which share it was. So after a
// contradiction, a single supplier sends that part. A second contradiction then identifies the
// peer, which is chosen last from then on. A supplier that is gone, avoided or slow is replaced.
#include "dht/sync/batch.h"

#define GRACE_MS 10000 // a new supplier has this much extra time before it counts as slow

// From best to worst.
enum peer_class {
    CLASS_SUPPLIER,
    CLASS_GOOD,
    CLASS_INBOUND_AFTER_FAILURE, // a faulty inbound peer could return with a new identity each time
    CLASS_AVOIDED,
    CLASS_LATE, // a request for this batch has timed out
    CLASS_NONE,
};

bool sync_choice_serves(const struct sync_peer *peer, uint32_t first, uint32_t last)
{
    return peer->has_claim && peer->claim.height >= last && peer->claim.oldest <= first;
}

static bool may_have(const struct sync *sync, const struct sync_peer *peer,
                     const struct batch *batch)
{
    unsigned slot = sync_slot(sync, peer);
    return sync_choice_serves(peer, batch->heights[0], batch->heights[batch->links_count - 1]) &&
           !peer_set_has(&batch->tried, slot) && !peer_set_has(&batch->failed, slot) &&
           !(batch->stage == BATCH_WANTS_BODIES && peer_set_has(&batch->suspected, slot));
}

void sync_choice_avoid(struct sync_peer *peer, int64_t ms, struct now now)
{
    if (peer->avoided_until.ms < now.mono.ms + ms)
        peer->avoided_until = mono_after(now.mono, ms);
}

bool sync_choice_is_avoided(const struct sync_peer *peer, struct now now)
{
    return sync_request_is_silent(peer, now) || !mono_is_due(peer->avoided_until, now);
}

static enum peer_class class_of(const struct sync *sync, const struct sync_peer *peer,
                                const struct batch *batch, struct now now)
{
    if (peer_set_has(&batch->late, sync_slot(sync, peer)))
        return CLASS_LATE;
    if (sync_supply_is_single(sync) && peer->number == sync->supply.peer)
        return CLASS_SUPPLIER;
    if (sync_choice_is_avoided(peer, now))
        return CLASS_AVOIDED;
    return sync->fetching.has_failed && !peer->is_outbound ? CLASS_INBOUND_AFTER_FAILURE
                                                           : CLASS_GOOD;
}

static size_t in_flight(const struct sync_peer *peer)
{
    return sync_request_count(peer, FOR_BATCH_BODIES, FOR_BATCH_SHARES);
}

static bool has_answered(const struct sync_peer *peer)
{
    return peer->answered_at.ms != INT64_MIN;
}

// Requests for bodies are counted apart from those for shares, because their answers are small. A
// peer that has never answered gets one request of a kind, so it can hold up little.
static bool is_free(const struct sync_peer *peer, enum batch_stage stage, struct now now)
{
    enum purpose purpose = stage == BATCH_WANTS_SHARES ? FOR_BATCH_SHARES : FOR_BATCH_BODIES;
    size_t most = has_answered(peer) ? SYNC_BATCHES_PEER_MAX : 1;
    return sync_request_can(peer, now) && sync_request_count(peer, purpose, purpose) < most;
}

// All other batches wait for the first one. So the first batch goes to a peer that has answered
// before, if possible: an attacker could take it, stay silent, and return with a new identity.
static bool is_better(const struct sync_peer *peer, const struct sync_peer *best, bool is_first)
{
    if (best == nullptr)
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
    struct sync_peer *best = nullptr;
    bool is_first = batch == sync->fetching.batches[0];
    enum peer_class best_class = CLASS_NONE;
    for (size_t i = 0; i < sync->slots_used; i++) {
        struct sync_peer *peer = &sync->peers[i];
        if (!may_have(sync, peer, batch) || peer_set_has(&batch->requested, (unsigned)i))
            continue;
        enum peer_class class = class_of(sync, peer, batch, now);
        if (class < best_class) {
            best_class = class;
            best = nullptr;
        }
        if (class == best_class && is_free(peer, batch->stage, now) &&
            is_better(peer, best, is_first))
            best = peer;
    }
    *is_known = best_class != CLASS_NONE;
    return best;
}

bool sync_choice_has_free_peer(struct sync *sync, struct now now)
{
    const struct batch next = {.heights = {sync->fetching.next_height}, .links_count = 1};
    bool is_known;
    const struct sync_peer *peer = sync_choice_peer(sync, &next, now, &is_known);
    return peer != nullptr && !sync_request_is_silent(peer, now);
}

bool sync_choice_has_source(const struct sync *sync, const struct batch *batch, uint32_t except)
{
    for (size_t i = 0; batch->links_count > 0 && i < sync->slots_used; i++) {
        const struct sync_peer *peer = &sync->peers[i];
        if (peer->number != except && may_have(sync, peer, batch) &&
            !peer_set_has(&batch->late, (unsigned)i))
            return true;
    }
    return false;
}

bool sync_supply_is_single(const struct sync *sync)
{
    return sync->supply.is_single && !sync->fetching.is_confirmed;
}

static bool is_better_supplier(const struct sync_peer *peer, const struct sync_peer *best,
                               struct now now)
{
    if (best == nullptr || sync_choice_is_avoided(peer, now) != sync_choice_is_avoided(best, now))
        return best == nullptr || !sync_choice_is_avoided(peer, now);
    if (sync_peer_rank(peer) != sync_peer_rank(best))
        return sync_peer_rank(peer) < sync_peer_rank(best);
    return peer->number < best->number; // the older connection
}

void sync_supply_step(struct sync *sync, struct now now)
{
    struct supply *supply = &sync->supply;
    const struct fetching *fetching = &sync->fetching;
    if (!sync_supply_is_single(sync))
        return;
    uint32_t height =
        fetching->count > 0 ? fetching->batches[0]->heights[0] : fetching->next_height;
    struct sync_peer *peer = sync_find_peer(sync, supply->peer);
    bool is_slow =
        peer != nullptr && supply->link_ms > 0 &&
        (double)(now.mono.ms - supply->since.ms) > GRACE_MS + supply->link_ms * supply->links;
    if (is_slow) {
        peer->failed_fetches++;
        supply->link_ms *= 2; // the limit may be too tight for all peers
    } else if (peer != nullptr && sync_choice_serves(peer, height, height) &&
               !sync_choice_is_avoided(peer, now)) {
        return;
    }
    struct sync_peer *best = nullptr;
    for (size_t i = 0; i < sync->slots_used; i++) {
        peer = &sync->peers[i];
        if (sync_choice_serves(peer, height, height) && is_better_supplier(peer, best, now))
            best = peer;
    }
    supply->peer = best == nullptr ? 0 : best->number;
    supply->since = now.mono;
    supply->links = 0;
}

void sync_supply_batch_done(struct sync *sync, const struct batch *batch)
{
    uint32_t last = 0;
    sync->supply.links += (uint32_t)batch->links_now;
    for (size_t i = 0; !sync->fetching.is_confirmed && i < batch->items_count; i++) {
        struct sync_peer *peer =
            batch->items[i].peer == last ? nullptr : sync_find_peer(sync, batch->items[i].peer);
        last = batch->items[i].peer;
        if (peer != nullptr)
            peer->is_supplier = true;
    }
}

void sync_supply_end(struct sync *sync, bool is_contradicted)
{
    const struct progress *progress = &sync->progress;
    struct supply *supply = &sync->supply;
    size_t suppliers = 0;
    for (size_t i = 0; i < sync->slots_used; i++) {
        struct sync_peer *peer = &sync->peers[i];
        suppliers += peer->is_supplier;
        peer->failed_fetches += is_contradicted && supply->is_single && peer->is_supplier;
        peer->is_supplier = false;
        // Peers were avoided because their shares did not fit the altered one. They were honest.
        if (is_contradicted)
            peer->avoided_until = (struct mono_time){INT64_MIN};
    }
    if (!is_contradicted)
        *supply = (struct supply){.is_single = false};
    // A single supplier may take twice as long for a link as each supplier of this fetch did on
    // average.
    if (is_contradicted && !supply->is_single && progress->done > 0)
        supply->link_ms = 2.0 * (double)suppliers *
                          (double)(progress->updated.ms - progress->started.ms) / progress->done;
    supply->is_single = is_contradicted;
}
