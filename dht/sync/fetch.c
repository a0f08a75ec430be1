// Fetches a proven chain in batches of consecutive links, from all peers that may have it. Each
// batch goes through the stages of enum batch_stage (batch.h). Many are downloaded at once, but
// add.c adds only the first one to the share-chain. What can go wrong with a batch:
//
//   a request times out     another peer is asked, or the same one again. The first batch does not
//                           wait for that: after 2 s it is also requested from another peer
//   a peer lacks something  the next one is asked. If all lack a share, the body that names it may
//                           be false, and is fetched from another peer
//   a link stays invalid    the batch starts again without the peer that sent it
//
// The fetch ends when the own chain is as good as the proven one, or when a coinbase contradicts
// the shares taken on trust (choice.c). Otherwise it is given up, and its tip is ignored for a
// time:
//
//   10 min  a batch has started again FAILURES_MAX times
//   1 min   no peer had a batch in four rounds, ROUND_MS apart; the budget for objects beside the
//           chain is spent; or the chain is complete, but the share-chain does not follow it
//   5 s     peers that were late for a batch timed out on it three more times; only the prover has
//           the chain, and sends nothing for STALLED_MS while another claim is due; or after
//           OUTVOTED_MS most outbound peers lack the chain and claim a heavier one
//
// Giving up lowers the rank of the peer that proved the chain, and is no penalty. If a batch stays
// invalid with most peers, the fault is probably in this node's own data. The share-chain is then
// told to start the next fetch from the base, unless lead.c first waits for other suppliers.
//
// Invariants:
// - Batches are ordered by height, and only the first one has added anything to the share-chain.
// - A batch gets a new serial number with each stage and restart, so older answers are dropped.
// - Batches hold at most SYNC_AHEAD_BYTES_MAX, of which BATCH_BYTES_MAX are kept for the first.
#include "dht/sync/batch.h"

#include <string.h>

#define HEDGE_MS           2000
#define HEDGES_MAX         3 // open requests for the first batch
#define ROUND_MS           5000
#define ROUNDS_MAX         3 // after the first one
#define TIME_OUTS_MAX      3
#define STALLED_MS         5000
#define OUTVOTED_MS        30000 // each fetch has this long, so that false claims only slow it down
#define REFUSED_INVALID_MS 600000
#define REFUSED_MISSING_MS 60000
#define REFUSED_STALLED_MS 5000
#define AVOID_OVERTAKEN_MS 60000 // a peer that was asked later has answered sooner
#define BODY_SIZE_GUESSED  4096
#define SHARE_SIZE_GUESSED 400
// A grain can need a side link, whose body needs further grains, and so on without end. So a fetch
// has a budget for such objects: this many bytes for each link of the proven chain.
#define SIDE_BYTES_LINK 32768

static void update_confirmed(struct fetching *fetching)
{
    const struct network_chain *chain = fetching->chain;
    fetching->is_confirmed = fetching->is_confirmed || chain->is_confirmed == nullptr ||
                             chain->is_confirmed(chain->context);
}

bool sync_fetch_begin(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    const struct chain_tip *tip = &proving->state.tip;
    struct chain_plan plan = {.height = tip->height - proving->links + 1};
    sync_claim_raise(sync);
    enum found accepted =
        sync->chain->proof_accept(sync->chain->context, proving->proof, &plan, now);
    if (accepted == FOUND_LATER)
        return false;
    if (accepted == FOUND_NO) {
        if (plan.needs_other_proof)
            sync_find_peer(sync, proving->peer)->failed_fetches++;
        else
            sync_claim_refuse_tip(sync, &tip->id, mono_after(now.mono, REFUSED_MISSING_MS));
        return true;
    }
    uint32_t links = tip->height >= plan.height ? tip->height + 1 - plan.height : 0;
    sync->fetching = (struct fetching){
        .proof = proving->proof,
        .chain = plan.chain != nullptr ? plan.chain : sync->chain,
        .tip = *tip,
        .peer = proving->peer,
        .is_far_ahead = proving->is_far_ahead,
        .first_height = plan.height,
        .next_height = plan.height,
        .bodies_only_to = plan.bodies_only_to,
        .progress_at = now.mono,
        .side_bytes_left = (int64_t)links * SIDE_BYTES_LINK,
        .share_size = SHARE_SIZE_GUESSED,
        .body_size = BODY_SIZE_GUESSED,
    };
    proving->proof = nullptr;
    update_confirmed(&sync->fetching);
    sync_progress_set(sync, 0, links, now);
    return true;
}

// Drops the shares that the first batch has left waiting in the share-chain, and the list of what
// they lack.
static void forget_added(struct sync *sync)
{
    if (sync->chain->forget_fetched != nullptr)
        sync->chain->forget_fetched(sync->chain->context);
    sync->batch_lacks.batch = 0;
    for (size_t kind = 0; kind < MISSING_KINDS; kind++)
        sync->batch_lacks.lists[kind].count = 0;
}

void sync_fetch_clear(struct sync *sync)
{
    struct fetching *fetching = &sync->fetching;
    if (fetching->proof == nullptr)
        return;
    forget_added(sync);
    for (size_t i = 0; i < fetching->count; i++)
        sync_batch_free(fetching->batches[i]);
    sync->chain->proof_free(fetching->proof);
    *fetching = (struct fetching){};
    sync->supply.peer = 0;
    sync->lacks_are_stale = true;
}

// Ends the fetch, and ignores its tip for a time so that other chains get their turn.
static void give_up(struct sync *sync, int64_t refused_ms, struct now now)
{
    struct sync_peer *prover = sync_find_peer(sync, sync->fetching.peer);
    struct hash256 id = sync->fetching.tip.id;
    if (prover != nullptr)
        prover->failed_fetches++;
    sync_fetch_clear(sync);
    sync_claim_refuse_tip(sync, &id, mono_after(now.mono, refused_ms));
}

// Any peer that claims more work than this node counts, even if its chain ends below the batch.
// Otherwise the maker of a long branch of cheap links would be the only voter.
static bool can_vote(const struct sync_peer *peer, const struct batch *batch)
{
    return peer != nullptr && peer->claims_more && peer->claim.oldest <= batch->heights[0];
}

// Whether the data of most peers has left the batch invalid. Only the peers from events.voters
// count, one per network, because an attacker cannot easily multiply them. If none of them can vote
// here, all peers count.
static bool fails_with_most_peers(struct sync *sync, const struct batch *batch, struct now now)
{
    uint32_t voters[SYNC_PEERS_MAX];
    size_t voters_count =
        sync->events.voters == nullptr ? 0 : sync->events.voters(sync->events.context, voters, now);
    size_t count = 0;
    size_t failures = 0;
    for (size_t i = 0; i < voters_count; i++) {
        const struct sync_peer *peer = sync_find_peer(sync, voters[i]);
        count += can_vote(peer, batch);
        failures +=
            can_vote(peer, batch) && peer_set_has(&batch->ended_invalid, sync_slot(sync, peer));
    }
    if (count > 0)
        return 2 * failures > count;
    for (size_t i = 0; i < sync->slots_used; i++) {
        count += can_vote(&sync->peers[i], batch);
        failures +=
            can_vote(&sync->peers[i], batch) && peer_set_has(&batch->ended_invalid, (unsigned)i);
    }
    return 2 * failures > count;
}

static bool prefers_another_chain(const struct sync *sync, const struct sync_peer *peer,
                                  struct now now)
{
    const struct fetching *fetching = &sync->fetching;
    uint32_t height = fetching->batches[0]->heights[0];
    struct u256 work = fetching->tip.work;
    if (!sync_claim_is_candidate(sync, peer, now) ||
        (sync_choice_serves(peer, height, height) &&
         !peer_set_has(&fetching->without_chain, sync_slot(sync, peer))))
        return false;
    if (sync->chain->proof_work != nullptr)
        sync->chain->proof_work(fetching->proof, peer->claim.level, &work);
    return u256_compare(&peer->claim.work, &work) > 0;
}

// Whether most outbound peers lack the chain being fetched, and wait to prove a heavier one. No
// claim is proven during a fetch, so a peer could otherwise keep a new node busy with a long chain
// of cheap links that it delivers slowly.
static bool is_outvoted(const struct sync *sync, struct now now)
{
    size_t count = 0;
    size_t against = 0;
    if (sync->fetching.count == 0 || now.mono.ms - sync->progress.started.ms < OUTVOTED_MS)
        return false;
    for (size_t i = 0; i < sync->slots_used; i++) {
        const struct sync_peer *peer = &sync->peers[i];
        count += peer->is_outbound;
        against += peer->is_outbound && prefers_another_chain(sync, peer, now);
    }
    return 2 * against > count;
}

// Ends the fetch, and returns true, if the next one will start from the base. That is expensive, so
// a node that is only a few links behind never does it: one peer could mine such links and spoil
// them.
static bool starts_from_base(struct sync *sync, const struct batch *batch, struct now now)
{
    struct fetching *fetching = &sync->fetching;
    bool is_own = fetching->chain == sync->chain;
    if (batch->links_count == 0 || sync->chain->proof_stuck == nullptr ||
        (is_own && !fetching->is_far_ahead) || !fails_with_most_peers(sync, batch, now) ||
        (is_own && sync_lead_wait_for_suppliers(sync, now)) ||
        !sync->chain->proof_stuck(fetching->proof, batch->heights[0], now))
        return false;
    if (sync_fetch_lacks_links(sync, now))
        give_up(sync, 0, now);
    return true;
}

static void give_up_at(struct sync *sync, const struct batch *batch, int64_t refused_ms,
                       struct now now)
{
    if (!starts_from_base(sync, batch, now))
        give_up(sync, refused_ms, now);
}

// With a new serial number, answers to the open requests no longer find the batch.
static void forget_requests(struct sync *sync, struct batch *batch)
{
    batch->serial = ++sync->last_batch;
    batch->requests = 0;
    batch->requested = (struct peer_set){};
}

static void restart(struct sync *sync, struct batch *batch)
{
    if (batch == sync->fetching.batches[0])
        forget_added(sync);
    sync_batch_reset(batch, sync->fetching.chain);
    forget_requests(sync, batch);
    batch->tried = (struct peer_set){};
}

// Links can also become valid through gossip. A restart removes them from their batch, which may
// leave it empty.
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

static void start_again(struct sync *sync, struct batch *batch, struct now now)
{
    sync->fetching.has_failed = true;
    sync->fetching.progress_at = now.mono;
    restart(sync, batch);
    if (++batch->failures >= FAILURES_MAX)
        give_up_at(sync, batch, REFUSED_INVALID_MS, now);
}

void sync_fetch_batch_late(struct sync *sync, struct batch *batch, uint32_t number, struct now now)
{
    struct sync_peer *peer = sync_find_peer(sync, number);
    if (peer != nullptr)
        sync_choice_avoid(peer, AVOID_FAILED_MS, now);
    // The peer may have altered the later batches too. Finding that out would take as long again
    // for each of them, so they are fetched again now.
    for (size_t i = 1; i < sync->fetching.count; i++) {
        if (sync_batch_has_share_of(sync->fetching.batches[i], number))
            restart(sync, sync->fetching.batches[i]);
    }
    start_again(sync, batch, now);
}

void sync_fetch_batch_failed(struct sync *sync, struct batch *batch, uint32_t number,
                             struct now now)
{
    struct sync_peer *peer = sync_find_peer(sync, number);
    if (peer != nullptr) {
        peer_set_add(&batch->failed, sync_slot(sync, peer));
        peer_set_add(&batch->ended_invalid, sync_slot(sync, peer));
    }
    sync_fetch_batch_late(sync, batch, number, now);
}

static void suspect_body(struct sync *sync, struct batch *batch, size_t link, struct now now)
{
    const struct sync_peer *peer = sync_find_peer(sync, batch->bodies[link].peer);
    sync_batch_suspect(batch, link);
    if (peer != nullptr)
        peer_set_add(&batch->suspected, sync_slot(sync, peer));
    start_again(sync, batch, now);
}

void sync_fetch_batch_done(struct sync *sync, struct now now)
{
    struct fetching *fetching = &sync->fetching;
    struct batch *batch = fetching->batches[0];
    batch->ended_invalid = (struct peer_set){};
    sync_supply_batch_done(sync, batch);
    update_confirmed(fetching);
    fetching->progress_at = now.mono;
    fetching->fetched_height = batch->heights[batch->links_now - 1];
    if (fetching->is_far_ahead)
        sync->lead.progress_at = now.mono;
    sync_progress_set(sync, fetching->fetched_height + 1 - fetching->first_height,
                      sync->progress.total, now);
    sync->stats.links_fetched += batch->links_now;
    // If the shares of all links did not fit, the batch starts again with the remaining links.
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
    case BATCH_WANTS_SIDE_BODIES:
        return batch->side_bodies_count * fetching->body_size;
    case BATCH_RECEIVED:
    case BATCH_ADDING:
    case BATCH_ADDED:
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

static bool wants_request(const struct sync *sync, const struct batch *batch, struct now now)
{
    if (sync_batch_is_received(batch) || batch->links_count == 0 ||
        !mono_is_due(batch->round_at, now))
        return false;
    bool is_late = batch == sync->fetching.batches[0] && batch->requests < HEDGES_MAX &&
                   !sync_supply_is_single(sync) && now.mono.ms - batch->requested_at.ms >= HEDGE_MS;
    return batch->requests == 0 || is_late;
}

static void request_batch(struct sync *sync, struct batch *batch, struct sync_peer *peer,
                          struct now now)
{
    bool wants_bodies = batch->stage == BATCH_WANTS_BODIES;
    struct request_spec spec = {
        .purpose = batch->stage == BATCH_WANTS_SHARES ? FOR_BATCH_SHARES : FOR_BATCH_BODIES,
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

// No peer is left to ask for the batch. All may be asked again after a pause.
static void end_round(struct sync *sync, struct batch *batch, struct now now)
{
    batch->tried = (struct peer_set){};
    batch->suspected = (struct peer_set){};
    batch->round_at = mono_after(now.mono, ROUND_MS);
    // The first round decides nothing, so that further peers have time to connect.
    if (++batch->rounds > 1 && starts_from_base(sync, batch, now))
        return;
    if (batch->rounds > ROUNDS_MAX)
        give_up(sync, REFUSED_MISSING_MS, now);
}

// Requests what the batch lacks from the best peer. This may end the fetch.
static void request_from_any(struct sync *sync, struct batch *batch, struct now now)
{
    bool is_known;
    size_t link;
    if (!wants_request(sync, batch, now))
        return;
    // An object counts as missing once all peers that answer lack it. Waiting for peers that have
    // timed out could take forever.
    bool is_missing = batch->requests == 0 && !peer_set_is_empty(&batch->tried) &&
                      !sync_choice_has_source(sync, batch, 0);
    if (is_missing && batch->stage == BATCH_WANTS_SHARES && batch->rounds == 0 &&
        sync->peers_count > 1 && sync_batch_find_missing(batch, &link)) {
        // Perhaps the share does not exist, and a false body refers to it.
        suspect_body(sync, batch, link, now);
        return;
    }
    struct sync_peer *peer = sync_choice_peer(sync, batch, now, &is_known);
    // Side bodies are fetched only to save time. Those that are really needed are requested later
    // as missing objects.
    if (batch->stage == BATCH_WANTS_SIDE_BODIES && (is_missing || !is_known))
        batch->stage = BATCH_RECEIVED;
    else if (peer != nullptr)
        request_batch(sync, batch, peer, now);
    else if (!is_known && batch->requests == 0)
        end_round(sync, batch, now);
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

// The next links of the proven chain that are not stored; nullptr if there are none.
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
    return nullptr;
}

static bool may_begin_batch(struct sync *sync, struct now now)
{
    const struct fetching *fetching = &sync->fetching;
    if (fetching->next_height > fetching->tip.height || fetching->count == BATCHES_MAX)
        return false;
    struct batch next = {.links_count = links_wanted(fetching)};
    size_t bytes = held_bytes(fetching, true) + expected_bytes(fetching, &next);
    return fetching->count == 0 || (bytes <= SYNC_AHEAD_BYTES_MAX - BATCH_BYTES_MAX &&
                                    sync_choice_has_free_peer(sync, now));
}

static enum chain_fetch fetch_state(struct sync *sync, struct now now)
{
    const struct network_chain *chain = sync->chain;
    if (chain->proof_fetched == nullptr)
        return u256_compare(&sync->own.work, &sync->fetching.tip.work) >= 0
                   ? CHAIN_FETCH_DONE
                   : CHAIN_FETCH_LACKS_LINKS;
    return chain->proof_fetched(sync->fetching.proof, now);
}

bool sync_fetch_lacks_links(struct sync *sync, struct now now)
{
    if (sync->fetching.proof == nullptr)
        return false;
    struct sync_peer *prover = sync_find_peer(sync, sync->fetching.peer);
    switch (fetch_state(sync, now)) {
    case CHAIN_FETCH_LACKS_LINKS:
        return true;
    case CHAIN_FETCH_WAITS:
        break;
    case CHAIN_FETCH_DONE:
        if (prover != nullptr && sync->fetching.fetched_height > 0)
            prover->failed_fetches = 0;
        if (sync->fetching.chain != sync->chain)
            sync_supply_end(sync, false);
        sync_fetch_clear(sync);
        sync->chain->tip(sync->chain->context, &sync->own); // the chain may have been replaced
        break;
    case CHAIN_FETCH_REFUSED:
        give_up(sync, REFUSED_MISSING_MS, now);
        break;
    case CHAIN_FETCH_CONTRADICTED:
        // After a second contradiction, the chain itself may be invalid. The delay keeps the node
        // from fetching it again and again without a pause.
        if (prover != nullptr && sync->supply.is_single)
            prover->retry_at =
                mono_after(now.mono, (int64_t)ROUND_MS * (prover->failed_fetches + 1));
        sync_supply_end(sync, true);
        sync_fetch_clear(sync);
        break;
    }
    return false;
}

// A peer can prove a link and withhold its data. Its chain must not keep other claims waiting.
static bool is_stalled(const struct sync *sync, struct now now)
{
    const struct fetching *fetching = &sync->fetching;
    return fetching->count > 0 && !sync_batch_is_received(fetching->batches[0]) &&
           now.mono.ms - fetching->progress_at.ms >= STALLED_MS &&
           !sync_choice_has_source(sync, fetching->batches[0], fetching->peer) &&
           sync_claim_has_candidate(sync, fetching->peer, now);
}

// Whether the first batch still lacks objects beside the proven chain, and may request no more.
static bool is_out_of_side_bytes(const struct sync *sync)
{
    const struct fetching *fetching = &sync->fetching;
    return fetching->count > 0 && fetching->side_bytes_left <= 0 &&
           sync->batch_lacks.batch == fetching->batches[0]->serial && !fetching->wants_check;
}

static void begin_batches(struct sync *sync, struct now now)
{
    struct fetching *fetching = &sync->fetching;
    while (fetching->proof != nullptr && may_begin_batch(sync, now)) {
        struct batch *batch = next_batch(sync);
        if (batch == nullptr)
            return;
        fetching->batches[fetching->count++] = batch;
        request_from_any(sync, batch, now);
        if (fetching->proof == nullptr || batch->requests == 0)
            return;
    }
}

void sync_fetch_step(struct sync *sync, struct now now)
{
    struct fetching *fetching = &sync->fetching;
    if (!sync_fetch_lacks_links(sync, now))
        return;
    drop_empty_batches(fetching);
    sync_supply_step(sync, now);
    for (size_t i = 0; i < fetching->count; i++)
        request_from_any(sync, fetching->batches[i], now);
    begin_batches(sync, now);
    if (fetching->proof == nullptr)
        return;
    if (fetching->count == 0 && fetching->next_height > fetching->tip.height)
        give_up(sync, REFUSED_MISSING_MS, now); // the chain is complete, but is not followed
    else if (is_stalled(sync, now))
        give_up_at(sync, fetching->batches[0], REFUSED_STALLED_MS, now);
    else if (is_outvoted(sync, now))
        give_up(sync, REFUSED_STALLED_MS, now);
    else if (is_out_of_side_bytes(sync))
        give_up(sync, REFUSED_MISSING_MS, now);
}

static struct batch *find_batch(const struct sync *sync, uint64_t serial)
{
    for (size_t i = 0; i < sync->fetching.count; i++) {
        if (sync->fetching.batches[i]->serial == serial)
            return sync->fetching.batches[i];
    }
    return nullptr;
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
        if (batch->stage == BATCH_WANTS_SIDE_BODIES)
            sync->fetching.side_bytes_left -= (int64_t)message->items.size;
        else
            count_average(&sync->fetching.body_size, message->items.size,
                          peer_ids_count(&message->ids));
        return is_good;
    }
    bool is_good = sync_batch_add_shares(batch, message, peer, added);
    count_average(&sync->fetching.share_size, message->items.size, *added);
    sync->stats.shares_fetched += *added;
    return is_good;
}

static void time_out(struct sync *sync, struct batch *batch, unsigned slot, struct now now)
{
    batch->time_outs += peer_set_has(&batch->late, slot);
    peer_set_add(&batch->late, slot);
    if (batch->time_outs >= TIME_OUTS_MAX)
        give_up_at(sync, batch, REFUSED_STALLED_MS, now);
}

// The batch has all that this stage needs. If the latest request has completed it, peers that were
// asked earlier are slower and would delay the next batches too, so they are avoided.
static void end_stage(struct sync *sync, struct batch *batch, const struct sync_request *request,
                      struct now now)
{
    bool has_overtaken = request->sent.ms == batch->requested_at.ms;
    for (size_t i = 0; has_overtaken && i < sync->slots_used; i++) {
        if (peer_set_has(&batch->requested, (unsigned)i))
            sync_choice_avoid(&sync->peers[i], AVOID_OVERTAKEN_MS, now);
    }
    forget_requests(sync, batch);
    batch->tried = (struct peer_set){};
    if (batch->stage == BATCH_WANTS_BODIES)
        sync_batch_list_shares(batch, &sync->fetching);
    else if (batch->stage == BATCH_WANTS_SHARES)
        sync_batch_list_side_bodies(batch, &sync->fetching);
    else
        batch->stage = BATCH_RECEIVED;
}

void sync_fetch_answer(struct sync *sync, struct sync_peer *peer,
                       const struct sync_request *request, const struct peer_message *message,
                       struct now now)
{
    struct batch *batch =
        sync_fetch_lacks_links(sync, now) ? find_batch(sync, request->batch) : nullptr;
    unsigned slot = sync_slot(sync, peer);
    size_t added;
    if (batch == nullptr)
        return;
    peer_set_remove(&batch->requested, slot);
    batch->requests--;
    if (sync_batch_is_received(batch))
        return;
    if (message == nullptr) {
        time_out(sync, batch, slot, now);
        return;
    }
    // The answer is larger than expected, and memory is full. The batch is fetched again later.
    if (!has_room(&sync->fetching, batch, message->items.size)) {
        restart(sync, batch);
        return;
    }
    if (!receive_batch(sync, batch, message, peer->number, &added)) {
        peer_set_add(&batch->failed, slot);
        sync_choice_avoid(peer, AVOID_FAILED_MS, now);
        sync_blame(sync, peer->number, PEER_FAULT_BAD_ANSWER, now);
    }
    if (added > 0)
        sync->fetching.progress_at = now.mono;
    if (added == 0 && batch->stage == BATCH_WANTS_BODIES)
        peer_set_add(&sync->fetching.without_chain, slot);
    // Objects that did not fit into the answer are requested again. Objects that the peer does not
    // have are requested from others.
    if (added == 0 || (added < request->ids_count && !peer_answer_is_full(message)))
        peer_set_add(&batch->tried, slot);
    if (sync_batch_missing(batch, sync->ids) == 0)
        end_stage(sync, batch, request, now);
}

void sync_fetch_forget_peer(struct sync *sync, const struct sync_peer *peer)
{
    unsigned slot = sync_slot(sync, peer);
    peer_set_remove(&sync->fetching.without_chain, slot);
    for (size_t i = 0; i < sync->fetching.count; i++) {
        struct batch *batch = sync->fetching.batches[i];
        batch->requests -= peer_set_has(&batch->requested, slot);
        peer_set_remove(&batch->requested, slot);
        peer_set_remove(&batch->tried, slot);
        peer_set_remove(&batch->late, slot);
        peer_set_remove(&batch->failed, slot);
        peer_set_remove(&batch->suspected, slot);
        peer_set_remove(&batch->ended_invalid, slot);
    }
}

struct mono_time sync_fetch_deadline(const struct sync *sync, struct now now)
{
    if (sync->fetching.proof == nullptr)
        return MONO_NEVER;
    if (sync->fetching.wants_check)
        return now.mono;
    // Hedged requests, rounds and full queues have no deadlines of their own, so the fetch polls.
    return mono_after(now.mono, FULL_RETRY_MS);
}
