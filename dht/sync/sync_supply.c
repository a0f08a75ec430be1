// Chooses the single supplier of the shares that are taken on trust.
//
// Any peer can alter such a share, and the coinbase that reveals this does not identify the share.
// So after a contradiction one peer supplies that part, and a peer that has supplied a contradicted
// part is chosen last.
#include "dht/sync/sync_state.h"

#define GRACE_MS 10000 // before a supplier can be too slow

bool sync_supply_is_single(const struct sync *sync)
{
    return sync->supply.is_single && !sync->fetching.is_confirmed;
}

static bool is_better_supplier(const struct sync_peer *peer, const struct sync_peer *best,
                               struct now now)
{
    if (best == NULL || sync_choice_is_avoided(peer, now) != sync_choice_is_avoided(best, now))
        return best == NULL || !sync_choice_is_avoided(peer, now);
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
        peer != NULL && supply->link_ms > 0 &&
        (double)(now.mono.ms - supply->since.ms) > GRACE_MS + supply->link_ms * supply->links;
    if (is_slow) {
        peer->doubts++;
        supply->link_ms *= 2; // all peers may be as slow
    } else if (peer != NULL && sync_choice_serves(peer, height, height) &&
               !sync_choice_is_avoided(peer, now)) {
        return;
    }
    struct sync_peer *best = NULL;
    for (size_t i = 0; i < sync->slots_used; i++) {
        peer = &sync->peers[i];
        if (sync_choice_serves(peer, height, height) && is_better_supplier(peer, best, now))
            best = peer;
    }
    supply->peer = best == NULL ? 0 : best->number;
    supply->since = now.mono;
    supply->links = 0;
}

void sync_supply_batch_done(struct sync *sync, const struct batch *batch)
{
    uint32_t last = 0;
    sync->supply.links += (uint32_t)batch->links_now;
    for (size_t i = 0; !sync->fetching.is_confirmed && i < batch->items_count; i++) {
        struct sync_peer *peer =
            batch->items[i].peer == last ? NULL : sync_find_peer(sync, batch->items[i].peer);
        last = batch->items[i].peer;
        if (peer != NULL)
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
        peer->doubts += is_contradicted && supply->is_single && peer->is_supplier;
        peer->is_supplier = false;
        // The peers that failed at the contradiction were right.
        if (is_contradicted)
            peer->shunned_until = (struct mono_time){INT64_MIN};
    }
    if (!is_contradicted)
        *supply = (struct supply){.is_single = false};
    // Twice as long as the suppliers have taken on average.
    if (is_contradicted && !supply->is_single && progress->done > 0)
        supply->link_ms = 2.0 * (double)suppliers *
                          (double)(progress->updated.ms - progress->started.ms) / progress->done;
    supply->is_single = is_contradicted;
}
