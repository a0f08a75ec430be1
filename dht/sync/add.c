// Adds the first batch to the share-chain, SHARES_STEP shares in a tick, each link after its
// grains. In this order nearly all referenced objects are present. The exceptions, such as a grain
// that only a side link credits, are requested by lack.c. The batch is kept until its links are
// valid, so that nothing has to be fetched twice.
//
// Nothing is added or judged while the share-chain waits for hashes or for the disk, and that time
// is charged to no peer. Otherwise the batch starts again (fetch.c) if:
//
// - a share is invalid. Its sender is penalised only if it must have checked the share.
// - a link does not accept its body. Either may be false, so the body's sender is penalised only
//   after the link has become valid with another body.
// - a link lacks an object that the peers do not have, or stays invalid for PENDING_MS. Each
//   further attempt has PENDING_MS more. No peer is penalised.
#include <string.h>
#include "dht/sync/batch.h"

#define SHARES_STEP    256   // added at once, before the event loop continues
#define HASHED_BATCHES 4     // this many batches are hashed on other threads before their turn
#define PENDING_MS     30000 // for a link that is held or lacks something

bool sync_add_is_busy(const struct sync *sync)
{
    const struct fetching *fetching = &sync->fetching;
    return fetching->count > 0 && sync_batch_is_received(fetching->batches[0]) &&
           fetching->batches[0]->stage != BATCH_ADDED;
}

static enum verdict add_share(struct sync *sync, const struct batch *batch,
                              const struct item *share, const struct item *body, struct now now)
{
    struct share_arrival arrival = {
        .source = share->peer,
        .bytes = batch->bytes.data + share->offset,
        .size = share->size,
        .body = body == nullptr ? nullptr : batch->bytes.data + body->offset,
        .body_size = body == nullptr ? 0 : body->size,
        .is_sync = true,
    };
    return sync->fetching.chain->add_share(sync->fetching.chain->context, &arrival, now);
}

static void add_body(struct sync *sync, const struct batch *batch, const struct item *body)
{
    const struct network_chain *chain = sync->fetching.chain;
    if (body->size > 0)
        chain->add_body(chain->context, body->peer, batch->bytes.data + body->offset, body->size,
                        true);
}

// Adds a grain, or a link with its body. The two may come from different peers: if they do not
// match, the share is added alone, and check_batch learns whether the body was false. Returns
// false if the batch was dropped or starts again.
static bool add_item(struct sync *sync, struct batch *batch, const struct item *share,
                     const struct item *body, struct now now)
{
    enum verdict verdict = add_share(sync, batch, share, body, now);
    if (verdict == VERDICT_INVALID && body != nullptr)
        verdict = add_share(sync, batch, share, nullptr, now);
    if (verdict == VERDICT_VALID || verdict == VERDICT_UNKNOWN)
        return true;
    if (verdict == VERDICT_INVALID &&
        sync_peer_has_checked(sync, share->peer, batch->heights[batch->link]))
        sync_blame(sync, share->peer, PEER_FAULT_BAD_ANSWER, now);
    sync_fetch_batch_failed(sync, batch, share->peer, now);
    return false;
}

static bool add_next(struct sync *sync, struct batch *batch, struct now now)
{
    const struct item *body = &batch->bodies[batch->link];
    const uint8_t *ids;
    struct hash256 id = body->id;
    bool is_grain = batch->grain < sync_batch_grains(batch, batch->link, &ids);
    if (is_grain)
        memcpy(id.bytes, ids + batch->grain * sizeof id, sizeof id);
    const struct item *share = sync_batch_find_share(batch, &id);
    if (share != nullptr && !add_item(sync, batch, share, is_grain ? nullptr : body, now))
        return false;
    batch->grain = is_grain ? batch->grain + 1 : 0;
    batch->link += !is_grain;
    return true;
}

// The first link of the batch that is not valid yet; links_now if all are.
static size_t first_pending(const struct sync *sync, const struct batch *batch)
{
    size_t i = 0;
    while (i < batch->links_now &&
           sync->fetching.chain->has_link(sync->fetching.chain->context, &batch->bodies[i].id))
        i++;
    return i;
}

// Lists what the link lacks, and returns whether that is its body.
static bool lacks_body(struct sync *sync, const struct batch *batch, size_t link, struct now now)
{
    const struct hash256 *id = &batch->bodies[link].id;
    const struct link_lack wanted = {.link = *id, .source = sync_batch_find_share(batch, id)->peer};
    sync_lack_list_link(sync, wanted, now);
    return sync_lack_has(sync, MISSING_BODY, id);
}

// The link does not become valid. The likely cause is the sender of the waiting share, which may
// have altered the share's references. If that peer has failed already, the failure is charged to
// the sender of the link.
static void give_up_link(struct sync *sync, struct batch *batch, size_t link,
                         const struct lack *lack, struct now now)
{
    uint32_t number = sync_batch_find_share(batch, &batch->bodies[link].id)->peer;
    const struct sync_peer *sender = lack != nullptr ? sync_find_peer(sync, lack->source) : nullptr;
    if (sender != nullptr && !peer_set_has(&batch->failed, sync_slot(sync, sender)))
        number = sender->number;
    sync_batch_suspect(batch, link);
    sync_fetch_batch_failed(sync, batch, number, now);
}

static void judge_suspects(struct sync *sync, struct batch *batch, struct now now)
{
    for (size_t i = 0; i < batch->suspects_count; i++) {
        struct sync_peer *peer = sync_find_peer(sync, batch->suspects[i].peer);
        if (peer == nullptr || !sync_suspect_is_false(&batch->suspects[i], sync->fetching.chain))
            continue;
        sync_choice_avoid(peer, AVOID_FAILED_MS, now);
        sync_blame(sync, peer->number, PEER_FAULT_BAD_ANSWER, now);
    }
    batch->suspects_count = 0;
}

// Starts the batch again if its link has waited too long. The timer restarts only when a link
// becomes valid. Arriving objects do not restart it, because a peer can invent an endless series of
// objects that each need another. If no peer has denied having the object, its source may be only
// slow, so that does not count as a failure of its data.
static void check_time(struct sync *sync, struct batch *batch, size_t link, struct now now)
{
    const struct lack *lack = sync_lack_worst(sync);
    if (link != batch->pending)
        batch->pending_since = now.mono;
    batch->pending = link;
    bool is_overdue =
        now.mono.ms - batch->pending_since.ms >= (int64_t)PENDING_MS * (1 + batch->failures);
    if (is_overdue && lack != nullptr && lack->refusals == 0)
        sync_fetch_batch_late(sync, batch, lack->source, now);
    else if (is_overdue || (lack != nullptr && sync_lack_is_hopeless(sync, lack)))
        give_up_link(sync, batch, link, lack, now);
}

static void check_batch(struct sync *sync, struct batch *batch, struct now now)
{
    size_t link = first_pending(sync, batch);
    if (link == batch->links_now) {
        judge_suspects(sync, batch, now);
        sync_fetch_batch_done(sync, now);
        return;
    }
    if (!lacks_body(sync, batch, link, now)) {
        check_time(sync, batch, link, now);
        return;
    }
    // The share-chain holds a link whose time is ahead of the clock, but drops its body if that is
    // large. So the body is added once more. If it is still missing then, it or the share is false.
    const struct item *body = &batch->bodies[link];
    add_body(sync, batch, body);
    sync->fetching.wants_check = true;
    if (!lacks_body(sync, batch, link, now))
        return;
    sync_batch_suspect(batch, link);
    sync_fetch_batch_failed(sync, batch, body->peer, now);
}

static void hash_ahead(struct sync *sync, struct batch *batch)
{
    if (batch->stage != BATCH_RECEIVED)
        return;
    batch->stage = BATCH_ADDING;
    for (size_t i = 0; i < batch->items_count; i++) {
        const struct item *item = &batch->items[i];
        const struct bytes_view share = {batch->bytes.data + item->offset, item->size};
        batch->hashes = sync_hash_ahead(sync, PEER_SHARES, &share, batch->hashes);
    }
}

void sync_add_step(struct sync *sync, struct now now)
{
    struct fetching *fetching = &sync->fetching;
    fetching->wants_check = false;
    if (!sync_fetch_lacks_links(sync, now) || fetching->count == 0) {
        // If batches are left, the chain is complete without them and waits for the daemon.
        fetching->is_waiting = fetching->count > 0;
        return;
    }
    for (size_t i = 0; i < fetching->count && i < HASHED_BATCHES; i++)
        hash_ahead(sync, fetching->batches[i]);
    struct batch *batch = fetching->batches[0];
    fetching->is_waiting = sync_batch_is_received(batch) && !sync_is_ready(sync, batch->hashes);
    // This node's own delays do not count against the peers.
    if (fetching->is_waiting || batch->stage == BATCH_ADDING) {
        sync->supply.since.ms += fetching->is_waiting ? READY_POLL_MS : 0;
        batch->pending_since = now.mono;
    }
    if (!sync_batch_is_received(batch) || fetching->is_waiting)
        return;
    for (size_t i = 0; batch->link == 0 && batch->grain == 0 && i < batch->side_bodies_count; i++)
        add_body(sync, batch, &batch->side_bodies[i]);
    for (size_t i = 0; i < SHARES_STEP && batch->link < batch->links_now; i++) {
        if (!add_next(sync, batch, now))
            return;
    }
    if (batch->link == batch->links_now)
        batch->stage = BATCH_ADDED;
    // The shares just added may wait for the disk, and must not be taken for missing meanwhile.
    fetching->is_waiting = !sync_is_ready(sync, batch->hashes);
    if (batch->stage == BATCH_ADDED && !fetching->is_waiting)
        check_batch(sync, batch, now);
}
