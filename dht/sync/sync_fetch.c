#include "dht/sync/sync_state.h"

#include <string.h>

#define HEDGE_MS           2000 // for the first batch, which all others wait for
#define ROUND_MS           5000 // no peer is left to ask: next round after this time
#define ROUNDS_MAX         3    // this many rounds
#define REFUSED_INVALID    600000
#define REFUSED_MISSING    60000
#define BODY_SIZE_GUESSED  4096
#define SHARE_SIZE_GUESSED 400

// The peer kept mining: its links now show more than its HELLO did.
static void raise_claim(struct sync *sync)
{
    const struct chain_tip *tip = &sync->proving.state.tip;
    struct sync_peer *peer = sync_find_peer(sync, sync->proving.peer);
    struct u256 work;
    sync_proven_work(sync, peer->claim.blocks, &work);
    if (u256_compare(&peer->claim.work, &work) >= 0)
        return;
    peer->claim.id = tip->id;
    peer->claim.height = tip->height;
    peer->claim.work = work;
}

bool sync_fetch_begin(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    const struct chain_tip *tip = &proving->state.tip;
    struct chain_plan plan = {.height = tip->height - proving->links + 1};
    uint64_t reads_refused = chain_reads_refused(sync->chain);
    raise_claim(sync);
    if (!sync->chain->proof_accept(sync->chain->context, proving->proof, &plan, now)) {
        if (chain_reads_refused(sync->chain) != reads_refused)
            return false;
        sync_prove_refuse_tip(sync, &tip->id, mono_after(now.mono, REFUSED_MISSING));
        return true;
    }
    sync->fetching = (struct fetching){
        .proof = proving->proof,
        .chain = plan.chain != NULL ? plan.chain : sync->chain,
        .tip = *tip,
        .peer = proving->peer,
        .is_far_ahead = proving->is_far_ahead,
        .first_height = plan.height,
        .next_height = plan.height,
        .bodies_only_to = plan.bodies_only_to,
        .share_size = SHARE_SIZE_GUESSED,
        .body_size = BODY_SIZE_GUESSED,
    };
    proving->proof = NULL;
    sync_progress_set(sync, 0, tip->height >= plan.height ? tip->height + 1 - plan.height : 0, now);
    return true;
}

// The share-chain drops waiting objects of a peer when it disconnects. This drops those that were
// added since.
static void forget_gone_sources(struct sync *sync, const struct batch *batch)
{
    uint32_t last = 0;
    for (size_t i = 0; i < batch->items_count + batch->links_count; i++) {
        const struct item *item =
            i < batch->items_count ? &batch->items[i] : &batch->bodies[i - batch->items_count];
        if (item->size == 0 || item->peer == last)
            continue;
        last = item->peer;
        if (sync_find_peer(sync, last) == NULL)
            sync->chain->forget_source(sync->chain->context, last);
    }
}

void sync_fetch_clear(struct sync *sync)
{
    struct fetching *fetching = &sync->fetching;
    for (size_t i = 0; i < fetching->count; i++) {
        if (i == 0)
            forget_gone_sources(sync, fetching->batches[i]);
        sync_batch_free(fetching->batches[i]);
    }
    if (fetching->proof != NULL)
        sync->chain->proof_free(fetching->proof);
    *fetching = (struct fetching){0};
    sync->lacks_are_stale = true;
}

// The chain is incomplete or invalid: look at other ones.
static void give_up(struct sync *sync, int64_t refused_ms, struct now now)
{
    struct hash256 id = sync->fetching.tip.id;
    sync_fetch_clear(sync);
    sync_prove_refuse_tip(sync, &id, mono_after(now.mono, refused_ms));
}

// Answers to earlier requests are of no use any more.
static void forget_requests(struct sync *sync, struct batch *batch)
{
    batch->serial = ++sync->last_batch;
    batch->requests = 0;
    batch->requested = (struct peer_set){{0}};
}

static void restart(struct sync *sync, struct batch *batch)
{
    forget_gone_sources(sync, batch);
    sync_batch_reset(batch, sync->fetching.chain);
    forget_requests(sync, batch);
    batch->tried = (struct peer_set){{0}};
}

// Links can also become valid in other ways. They leave their batch when it starts again.
static void drop_empty_batches(struct fetching *fetching)
{
    size_t kept = 0;
    for (size_t i = 0; i < fetching->count; i++) {
        if (fetching->batches[i]->links_count > 0)
            fetching->batches[kept++] = fetching->batches[i];
        else
            sync_batch_free(fetching->batches[i]);
    }
    fetching->count = kept;
}

void sync_fetch_batch_failed(struct sync *sync, struct batch *batch, uint32_t number,
                             struct now now)
{
    struct sync_peer *peer = sync_find_peer(sync, number);
    if (peer != NULL)
        peer_set_add(&batch->failed, sync_slot(sync, peer));
    batch->failures++;
    if (batch->failures >= FAILURES_MAX)
        give_up(sync, REFUSED_INVALID, now);
    else
        restart(sync, batch);
}

void sync_fetch_suspect_body(struct sync *sync, struct batch *batch, size_t link, struct now now)
{
    sync_batch_suspect(batch, link);
    sync_fetch_batch_failed(sync, batch, batch->bodies[link].peer, now);
}

void sync_fetch_batch_done(struct sync *sync, struct now now)
{
    struct fetching *fetching = &sync->fetching;
    struct batch *batch = fetching->batches[0];
    for (size_t i = 0; i < batch->suspects_count; i++) {
        if (sync_batch_is_guilty(batch, &batch->suspects[i]))
            sync_blame(sync, batch->suspects[i].peer, PEER_FAULT_BAD_ANSWER, now);
    }
    batch->suspects_count = 0;
    fetching->fetched_height = batch->heights[batch->links_now - 1];
    if (fetching->is_far_ahead)
        sync->lead.progress_at = now.mono;
    sync_progress_set(sync, fetching->fetched_height + 1 - fetching->first_height,
                      sync->progress.total, now);
    sync->stats.links_fetched += batch->links_now;
    bool has_more = batch->links_now < batch->links_count;
    restart(sync, batch);
    if (has_more && batch->links_count > 0)
        return;
    sync_batch_free(batch);
    fetching->count--;
    memmove(fetching->batches, fetching->batches + 1, fetching->count * sizeof(struct batch *));
}

static size_t expected_bytes(const struct fetching *fetching, const struct batch *batch)
{
    size_t shares_link = 1 + fetching->body_size / sizeof(struct hash256);
    switch (batch->stage) {
    case BATCH_WANTS_BODIES:
        return batch->links_count * (fetching->body_size + shares_link * fetching->share_size);
    case BATCH_WANTS_SHARES:
        return batch->missing_count * fetching->share_size;
    case BATCH_IS_HERE:
        return 0;
    }
    return 0;
}

static size_t held_bytes(const struct fetching *fetching, bool is_expected_too)
{
    size_t bytes = 0;
    for (size_t i = 0; i < fetching->count; i++) {
        bytes += sync_batch_memory(fetching->batches[i]);
        if (is_expected_too)
            bytes += expected_bytes(fetching, fetching->batches[i]);
    }
    return bytes;
}

// The first batch may always grow, because all others wait for it.
static bool has_room(const struct fetching *fetching, const struct batch *batch, size_t bytes)
{
    return batch == fetching->batches[0] ||
           held_bytes(fetching, false) + bytes <= SYNC_AHEAD_BYTES_MAX - BATCH_BYTES_MAX;
}

// Choice of a peer.
//
// Of all peers that may have a batch, the least busy one is asked for it. Peers with unanswered
// requests or without a result are asked last.

// Whether the peer may serve the links of these heights, by its HELLO.
static bool serves(const struct sync *sync, const struct sync_peer *peer, uint32_t first,
                   uint32_t last)
{
    return peer->number != 0 && peer->has_claim && peer->claim.height >= last &&
           peer->claim.oldest <= first && (!sync->is_single || peer->number == sync->fetching.peer);
}

static bool may_have(const struct sync *sync, const struct sync_peer *peer,
                     const struct batch *batch)
{
    unsigned slot = sync_slot(sync, peer);
    return serves(sync, peer, batch->heights[0], batch->heights[batch->links_count - 1]) &&
           !peer_set_has(&batch->tried, slot) && !peer_set_has(&batch->failed, slot) &&
           !peer_set_has(&batch->requested, slot);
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
    enum purpose purpose = stage == BATCH_WANTS_BODIES ? FOR_BATCH_BODIES : FOR_BATCH_SHARES;
    size_t most = has_answered(peer) ? SYNC_BATCHES_PEER_MAX : 1;
    return sync_request_can(peer, now) && sync_request_count(peer, purpose, purpose) < most;
}

// A peer with an unanswered request is asked only if no other peer may have the batch. All other
// batches wait for the first one, so that one is not requested from unproven peers, which may
// disconnect and return with a new identity.
static bool is_better(const struct sync_peer *peer, const struct sync_peer *best, bool is_first,
                      struct now now)
{
    bool is_silent = sync_request_is_silent(peer, now);
    if (best == NULL || is_silent != sync_request_is_silent(best, now))
        return best == NULL || !is_silent;
    if (is_first && has_answered(peer) != has_answered(best))
        return has_answered(peer);
    if (in_flight(peer) != in_flight(best))
        return in_flight(peer) < in_flight(best);
    return peer->bytes_ms > best->bytes_ms;
}

// NULL if none can be asked now. *is_known: some peer may still have the missing data.
static struct sync_peer *choose_peer(struct sync *sync, const struct batch *batch, struct now now,
                                     bool *is_known)
{
    struct sync_peer *best = NULL;
    bool is_first = batch == sync->fetching.batches[0];
    bool is_good_known = false;
    *is_known = false;
    for (size_t i = 0; i < sync->slots_used; i++) {
        struct sync_peer *peer = &sync->peers[i];
        if (!may_have(sync, peer, batch))
            continue;
        *is_known = true;
        is_good_known = is_good_known || !sync_request_is_silent(peer, now);
        if (is_free(peer, batch->stage, now) && is_better(peer, best, is_first, now))
            best = peer;
    }
    bool is_to_wait = best != NULL && is_good_known && sync_request_is_silent(best, now);
    return is_to_wait ? NULL : best;
}

// Whether a peer that may have the next links can be asked for their bodies.
static bool has_free_peer(const struct sync *sync, struct now now)
{
    for (size_t i = 0; i < sync->slots_used; i++) {
        const struct sync_peer *peer = &sync->peers[i];
        if (is_free(peer, BATCH_WANTS_BODIES, now) &&
            serves(sync, peer, sync->fetching.next_height, sync->fetching.next_height) &&
            !sync_request_is_silent(peer, now))
            return true;
    }
    return false;
}

static bool wants_request(const struct sync *sync, const struct batch *batch, struct now now)
{
    if (batch->stage == BATCH_IS_HERE || batch->links_count == 0 ||
        !mono_is_due(batch->round_at, now))
        return false;
    bool is_late = batch == sync->fetching.batches[0] && batch->requests == 1 &&
                   now.mono.ms - batch->requested_at.ms >= HEDGE_MS;
    return batch->requests == 0 || is_late;
}

static void request_batch(struct sync *sync, struct batch *batch, struct sync_peer *peer,
                          struct now now)
{
    bool wants_bodies = batch->stage == BATCH_WANTS_BODIES;
    struct request_spec spec = {
        .purpose = wants_bodies ? FOR_BATCH_BODIES : FOR_BATCH_SHARES,
        .ids = sync->ids,
        .ids_count = sync_batch_missing(batch, sync->ids),
        .batch = batch->serial,
        .bytes_expected = wants_bodies ? batch->links_count * (size_t)sync->fetching.body_size
                                       : expected_bytes(&sync->fetching, batch),
    };
    if (!sync_request_send(sync, peer, &spec, now))
        return;
    peer_set_add(&batch->requested, sync_slot(sync, peer));
    batch->requests++;
    batch->requested_at = now.mono;
}

// False if no peer had it in several rounds.
static bool request_from_any(struct sync *sync, struct batch *batch, struct now now)
{
    bool is_known;
    if (!wants_request(sync, batch, now))
        return true;
    struct sync_peer *peer = choose_peer(sync, batch, now, &is_known);
    if (peer != NULL)
        request_batch(sync, batch, peer, now);
    if (is_known || batch->requests > 0)
        return true;
    size_t link;
    // No peer has the share. Perhaps it does not exist, and a false body refers to it.
    if (batch->stage == BATCH_WANTS_SHARES && batch->failures + 1 < FAILURES_MAX &&
        sync_batch_find_missing(batch, &link)) {
        sync_fetch_suspect_body(sync, batch, link, now);
        return true;
    }
    batch->tried = (struct peer_set){{0}};
    batch->round_at = mono_after(now.mono, ROUND_MS);
    batch->rounds++;
    return batch->rounds <= ROUNDS_MAX;
}

// Limits the number of links, so that one request can return all their shares.
static size_t links_wanted(const struct fetching *fetching)
{
    size_t shares_link = 1 + fetching->body_size / sizeof(struct hash256);
    size_t links = PEER_GET_IDS_MAX / (shares_link + shares_link / 8);
    if (links > SYNC_BATCH_LINKS)
        return SYNC_BATCH_LINKS;
    return links > 0 ? links : 1;
}

// The next links of the proven chain that are not stored; NULL if there are none.
static struct batch *next_batch(struct sync *sync)
{
    struct fetching *fetching = &sync->fetching;
    struct batch *batch = sync_batch_new(++sync->last_batch);
    size_t links = links_wanted(fetching);
    struct hash256 id;
    while (batch->links_count < links && fetching->next_height <= fetching->tip.height &&
           sync->chain->proof_link(fetching->proof, fetching->next_height, &id)) {
        if (!fetching->chain->has_link(fetching->chain->context, &id)) {
            batch->bodies[batch->links_count].id = id;
            batch->heights[batch->links_count] = fetching->next_height;
            batch->links_count++;
        }
        fetching->next_height++;
    }
    if (batch->links_count > 0)
        return batch;
    sync_batch_free(batch);
    return NULL;
}

static bool may_begin_batch(const struct sync *sync, struct now now)
{
    const struct fetching *fetching = &sync->fetching;
    if (fetching->next_height > fetching->tip.height || fetching->count == BATCHES_MAX)
        return false;
    struct batch next = {.links_count = links_wanted(fetching)};
    size_t bytes = held_bytes(fetching, true) + expected_bytes(fetching, &next);
    return fetching->count == 0 ||
           (bytes <= SYNC_AHEAD_BYTES_MAX - BATCH_BYTES_MAX && has_free_peer(sync, now));
}

static enum chain_fetch fetch_state(struct sync *sync, struct now now)
{
    const struct network_chain *chain = sync->chain;
    if (chain->proof_fetched == NULL)
        return u256_compare(&sync->own.work, &sync->fetching.tip.work) >= 0
                   ? CHAIN_FETCH_DONE
                   : CHAIN_FETCH_LACKS_LINKS;
    return chain->proof_fetched(sync->fetching.proof, now);
}

bool sync_fetch_lacks_links(struct sync *sync, struct now now)
{
    if (sync->fetching.proof == NULL)
        return false;
    struct sync_peer *peer = sync_find_peer(sync, sync->fetching.peer);
    switch (fetch_state(sync, now)) {
    case CHAIN_FETCH_LACKS_LINKS:
        return true;
    case CHAIN_FETCH_WAITS:
        break;
    case CHAIN_FETCH_DONE:
        sync_fetch_clear(sync);
        sync->is_single = false;
        sync->chain->tip(sync->chain->context, &sync->own); // the chain may have been replaced
        break;
    case CHAIN_FETCH_REFUSED:
        give_up(sync, REFUSED_MISSING, now);
        break;
    case CHAIN_FETCH_CONTRADICTED:
        sync_fetch_clear(sync);
        if (peer != NULL && sync->is_single) {
            peer->contradictions++;
            peer->retry_at = mono_after(now.mono, (int64_t)ROUND_MS * peer->contradictions);
        }
        sync->is_single = true;
        break;
    }
    return false;
}

void sync_fetch_step(struct sync *sync, struct now now)
{
    struct fetching *fetching = &sync->fetching;
    if (!sync_fetch_lacks_links(sync, now))
        return;
    drop_empty_batches(fetching);
    for (size_t i = 0; i < fetching->count; i++) {
        if (!request_from_any(sync, fetching->batches[i], now)) {
            give_up(sync, REFUSED_MISSING, now);
            return;
        }
    }
    while (may_begin_batch(sync, now)) {
        struct batch *batch = next_batch(sync);
        if (batch == NULL)
            break;
        fetching->batches[fetching->count++] = batch;
        (void)request_from_any(sync, batch, now); // never its last round
        if (batch->requests == 0)
            break;
    }
    if (fetching->count == 0 && fetching->next_height > fetching->tip.height)
        give_up(sync, REFUSED_MISSING, now); // the chain is complete, but is not followed
}

static struct batch *find_batch(const struct sync *sync, uint64_t serial)
{
    for (size_t i = 0; i < sync->fetching.count; i++) {
        if (sync->fetching.batches[i]->serial == serial)
            return sync->fetching.batches[i];
    }
    return NULL;
}

static void count_average(uint32_t *average, size_t bytes, size_t count)
{
    if (count > 0)
        *average = (uint32_t)((3 * (size_t)*average + bytes / count) / 4);
}

static bool receive_batch(struct sync *sync, struct batch *batch,
                          const struct peer_message *message, uint32_t peer, size_t *added)
{
    if (message->type == PEER_BODIES) {
        bool is_good = sync_batch_add_bodies(batch, message, peer, added);
        count_average(&sync->fetching.body_size, message->items.size,
                      peer_ids_count(&message->ids));
        return is_good;
    }
    bool is_good = sync_batch_add_shares(batch, message, peer, added);
    count_average(&sync->fetching.share_size, message->items.size, *added);
    sync->stats.shares_fetched += *added;
    return is_good;
}

void sync_fetch_answer(struct sync *sync, struct sync_peer *peer,
                       const struct sync_request *request, const struct peer_message *message,
                       struct now now)
{
    struct batch *batch =
        sync_fetch_lacks_links(sync, now) ? find_batch(sync, request->batch) : NULL;
    bool is_bodies = request->purpose == FOR_BATCH_BODIES;
    if (batch == NULL)
        return;
    peer_set_remove(&batch->requested, sync_slot(sync, peer));
    batch->requests--;
    if (message == NULL) {
        peer_set_add(&batch->tried, sync_slot(sync, peer));
        return;
    }
    if (batch->stage != (is_bodies ? BATCH_WANTS_BODIES : BATCH_WANTS_SHARES))
        return;
    if (!has_room(&sync->fetching, batch, message->items.size)) {
        restart(sync, batch);
        return;
    }
    size_t added;
    if (!receive_batch(sync, batch, message, peer->number, &added)) {
        peer_set_add(&batch->failed, sync_slot(sync, peer));
        sync_blame(sync, peer->number, PEER_FAULT_BAD_ANSWER, now);
        return;
    }
    // Objects that did not fit into the answer are requested again. Objects that the peer does not
    // have are requested from others.
    if (added == 0 || (added < request->ids_count && !peer_answer_is_full(message)))
        peer_set_add(&batch->tried, sync_slot(sync, peer));
    size_t missing = sync_batch_missing(batch, sync->ids);
    if (is_bodies && missing == 0) {
        forget_requests(sync, batch);
        sync_batch_list_shares(batch, &sync->fetching);
    }
}

void sync_fetch_forget_peer(struct sync *sync, const struct sync_peer *peer)
{
    unsigned slot = sync_slot(sync, peer);
    for (size_t i = 0; i < sync->fetching.count; i++) {
        struct batch *batch = sync->fetching.batches[i];
        batch->requests -= peer_set_has(&batch->requested, slot);
        peer_set_remove(&batch->requested, slot);
        peer_set_remove(&batch->tried, slot);
        peer_set_remove(&batch->failed, slot);
    }
}

struct mono_time sync_fetch_deadline(const struct sync *sync, struct now now)
{
    if (sync->fetching.proof == NULL)
        return MONO_NEVER;
    return mono_after(now.mono, FULL_MS); // hedged requests, rounds, full queues
}
