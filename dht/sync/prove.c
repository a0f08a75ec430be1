// Proves one claim at a time: requests its skeletons and the coin headers that they need, and hands
// a better chain to fetch.c. The states are those of enum proof_step:
//
//   NONE           -> WANTS_LINKS    claim.c has chosen a claim
//   PAUSED         -> RESUMES        claim.c has chosen a claim, and an earlier proof is kept
//   PAUSED         -> NONE           no peer claims more work any longer
//   RESUMES        -> WANTS_LINKS    the first answer either continues or replaces the kept proof
//   WANTS_LINKS    -> WANTS_HEADERS  a skeleton builds on an unknown header
//   WANTS_HEADERS  -> WANTS_LINKS    that header has arrived
//   WANTS_LINKS    -> HOLDS_LINKS    the answer waits for its hashes or for the disk
//   WANTS_HEADERS  -> HOLDS_HEADERS  the headers wait for their hashes or for the disk
//   WANTS_LINKS    -> HOLDS_RESULT   the proof is complete, but accepting it waits for the disk
//   HOLDS_*        -> back           the share-chain is ready; it is asked every READY_POLL_MS
//   WANTS_LINKS    -> NONE           the proof is complete; a fetch begins if it shows more work
//   any with peer  -> PAUSED         a time-out, a disconnection, a slow peer, or an empty budget.
//                                    Without a proven link there is nothing to keep: NONE
//   any with peer  -> NONE           the peer is penalised, or has changed its chain
//
// A peer is slow if it needs more than SYNC_TIMEOUT_MS plus ANSWER_MS for each answer while another
// claim is due. A pause delays the peer's next claim, and is no penalty.
//
// Invariants:
// - `peer` is 0 in NONE and PAUSED, and a connected peer in all other states.
// - At most one request is open, and none in HOLDS_*. Time in HOLDS_* is not charged to the peer.
// - Proven work is used even if the claim was higher and the peer is penalised for it.
#include "dht/sync/state.h"

#define CHAIN_CHANGES_MAX   3    // restarts of a proof before the peer's claim is delayed
#define ANSWERS_OF_PROGRESS 8    // a peer that sent more before a pause gets the shortest delay
#define SHORT_ANSWERS_MAX   3    // an honest peer sends a short answer only at the end of its chain
#define HEADER_ROUNDS_MAX   1000 // full answers with headers; then other claims go first
// With cumulative work, a chain is an attack if it has less work than the own one after LINKS_FREE
// links plus LINKS_FACTOR times the own height.
#define LINKS_FREE   100000
#define LINKS_FACTOR 4
#define ANSWER_MS    2000 // the average time for an answer while other claims wait
#define PROOF_COST   16   // charged for each proof, in skeletons, so that empty ones cost too

// The budget for skeletons and headers that show no better chain. Recent work shows only at the end
// of a proof, and a peer can send old skeletons again at no cost, so it could keep this node
// hashing forever. The burst fits two whole chains; the rate is a fiftieth of a core with scrypt.
static const struct token_limit proofs_allowed = {.count = 64, .per_ms = 1000, .burst = 100000};

static bool is_holding(const struct proving *proving)
{
    return proving->step == PROOF_HOLDS_LINKS || proving->step == PROOF_HOLDS_HEADERS ||
           proving->step == PROOF_HOLDS_RESULT;
}

bool sync_prove_is_promising(const struct sync *sync)
{
    const struct proving *proving = &sync->proving;
    bool lacks_header =
        proving->step == PROOF_WANTS_HEADERS || proving->step == PROOF_HOLDS_HEADERS;
    // Recent work shows only in the last part of a proof. Until then, the claims of most peers are
    // the only sign that it will.
    return proving->peer != 0 &&
           (lacks_header || proving->is_better || (proving->links > 0 && sync->lead.has_majority));
}

static int64_t allowed_ms(const struct proving *proving)
{
    return SYNC_TIMEOUT_MS + (int64_t)proving->answers * ANSWER_MS;
}

struct mono_time sync_prove_deadline(const struct sync *sync, struct now now)
{
    const struct proving *proving = &sync->proving;
    if (!sync->is_compared)
        return mono_is_due(sync->compare_until, now) ? MONO_NEVER : sync->compare_until;
    if (proving->peer != 0 && proving->request == 0)
        return mono_after(now.mono, is_holding(proving) ? READY_POLL_MS : FULL_RETRY_MS);
    if (proving->peer != 0) {
        struct mono_time slow_at = mono_after(proving->started, allowed_ms(proving) + 1);
        return mono_is_due(slow_at, now) ? mono_after(now.mono, FULL_RETRY_MS) : slow_at;
    }
    return sync->fetching.proof == nullptr ? sync_claim_deadline(sync) : MONO_NEVER;
}

void sync_prove_clear(struct sync *sync)
{
    struct proving *proving = &sync->proving;
    if (proving->proof != nullptr)
        sync->chain->proof_free(proving->proof);
    buffer_clear(&proving->remainder);
    buffer_clear(&proving->headers);
    *proving = (struct proving){};
}

// Drops the proof without a penalty, and lets other claims go first.
static void give_up(struct sync *sync, struct now now)
{
    sync_claim_delay(sync, sync->proving.peer, now);
    sync_prove_clear(sync);
}

void sync_prove_pause(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct sync_peer *peer = sync_find_peer(sync, proving->peer);
    if (proving->links == 0) {
        give_up(sync, now);
        return;
    }
    // Even an honest peer is late now and then during a long proof. Its delay grows only if it
    // makes little progress between pauses.
    if (proving->answers > ANSWERS_OF_PROGRESS)
        peer->retry_ms = 0;
    sync_claim_delay(sync, proving->peer, now);
    buffer_clear(&proving->remainder);
    buffer_clear(&proving->headers);
    *proving = (struct proving){
        .step = PROOF_PAUSED,
        .proof = proving->proof,
        .state = proving->state,
        .from = proving->from,
        .links = proving->links,
        .first_height = proving->first_height,
        .received = proving->received,
        .known = proving->known,
        .charged = proving->charged,
        .is_better = proving->is_better,
    };
}

static void penalise(struct sync *sync, enum peer_fault fault, struct now now)
{
    uint32_t number = sync->proving.peer;
    struct sync_peer *peer = sync_find_peer(sync, number);
    peer->is_checked = true;
    if (fault == PEER_FAULT_FALSE_CLAIM)
        sync_claim_mark_false(peer, &sync->proving.claim.work);
    give_up(sync, now);
    sync_blame(sync, number, fault, now);
}

// The peer's answer does not continue the proof, so it has changed to another chain. This happens
// to honest peers, but rarely. A peer that does it again and again must not keep the others
// waiting.
static void restart_after_chain_change(struct sync *sync, struct now now)
{
    struct sync_peer *peer = sync_find_peer(sync, sync->proving.peer);
    peer->chain_changes++;
    if (peer->chain_changes > CHAIN_CHANGES_MAX) {
        peer->chain_changes = 0;
        give_up(sync, now);
        return;
    }
    sync_prove_clear(sync);
}

static void hold(struct proving *proving, enum proof_step step, struct now now)
{
    proving->step = step;
    proving->held_since = now.mono;
}

// Charges the skeletons and headers of the proof to the budget of all inbound or all outbound
// peers. A proof that shows a better chain is refunded, except for the links that this node already
// has. Returns false if the proof must pause because the budget is overdrawn.
//
// No budget applies with cumulative work, where LINKS_FREE bounds a proof, or if the own chain has
// no recent work or is damaged, because the node then needs a whole chain.
static bool charge_proof(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct proof_budget *budget =
        &sync->proof_budgets[sync_find_peer(sync, proving->peer)->is_outbound];
    if (sync->chain->work_at == nullptr || u256_is_zero(&sync->own.work) || sync->own.is_damaged)
        return true;
    uint32_t due = proving->is_better ? proving->known : proving->received + PROOF_COST;
    token_bucket_fill(&budget->skeletons, &proofs_allowed, now.mono);
    token_bucket_charge(&budget->skeletons, &proofs_allowed, (double)due - proving->charged);
    proving->charged = due;
    return token_bucket_is_ready(&budget->skeletons, &proofs_allowed, now.mono, &budget->until) ||
           proving->is_better;
}

// Whether the proof shows the claimed work, counted at the coin level of the claim. *is_known is
// false if the proof does not reach back far enough to tell.
static bool shows_claim(const struct sync *sync, const struct chain_tip *claim, bool *is_known)
{
    struct u256 work;
    *is_known = sync_proven_work(sync, claim->level, &work);
    return u256_compare(&work, &claim->work) >= 0;
}

// The peer has sent all its skeletons. Starts the fetch if they show a better chain, and penalises
// a claim that they do not show.
static void finish(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct sync_peer *peer = sync_find_peer(sync, proving->peer);
    struct u256 own = sync_own_work(sync, proving->claim.level);
    bool is_known;
    // The peer may have changed to another chain, and sent a new HELLO since.
    bool is_shown =
        shows_claim(sync, &peer->claim, &is_known) || shows_claim(sync, &proving->claim, &is_known);
    // Claims that we have overtaken in the meantime need no proof.
    bool is_overtaken = u256_compare(&own, &proving->claim.work) >= 0;
    sync_lead_compare_proof(sync, now);
    charge_proof(sync, now);
    // The share-chain stores the skeletons of a long proof only after it has shown more work. The
    // claim is not delayed, so the next step requests the proof again.
    if (proving->is_better && proving->state.is_partial) {
        sync_prove_clear(sync);
        return;
    }
    // Proven work counts even if the claim was higher; otherwise a false claim would make us repeat
    // the whole proof.
    if (proving->is_better && !sync_fetch_begin(sync, now)) {
        hold(proving, PROOF_HOLDS_RESULT, now);
        return;
    }
    if (!is_overtaken && !is_shown && is_known) {
        penalise(sync, PEER_FAULT_FALSE_CLAIM, now);
        return;
    }
    peer->is_checked = true;
    peer->chain_changes = 0;
    // If no fetch has begun and the claim still counts as better, the next step would prove it
    // again. So it is delayed like a false one.
    if (sync->fetching.proof == nullptr && (!is_overtaken || sync->own.is_damaged))
        sync_claim_delay(sync, peer->number, now);
    else
        peer->retry_ms = 0;
    sync_prove_clear(sync);
}

static void request_links(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct sync_peer *peer = sync_find_peer(sync, proving->peer);
    size_t count = 0;
    // The last proven link comes first in the locator, so that the peer continues from there.
    if (proving->links > 0)
        sync->ids[count++] = proving->state.tip.id;
    count += sync->chain->link_locator(sync->chain->context, peer->claim.oldest, sync->ids + count);
    if (count > CHAIN_LOCATOR_MAX) {
        sync->ids[CHAIN_LOCATOR_MAX - 1] = sync->ids[count - 1]; // the pool id must stay last
        count = CHAIN_LOCATOR_MAX;
    }
    struct request_spec spec = {
        .purpose = FOR_PROOF_LINKS,
        .ids = sync->ids,
        .ids_count = count,
        .bytes_expected = PEER_ANSWER_BYTES_MAX,
    };
    bool is_sent = sync_request_send(sync, peer, &spec, now);
    proving->request = is_sent ? sync->last_request : 0;
}

static void request_headers(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct sync_peer *peer = sync_find_peer(sync, proving->peer);
    struct request_spec spec = {
        .purpose = FOR_PROOF_HEADERS,
        .ids = sync->ids,
        .ids_count = sync->chain->header_locator(sync->chain->context, sync->ids),
        .bytes_expected = (size_t)CHAIN_HEADERS_MAX * CHAIN_HEADER_SIZE,
    };
    // The peer's best chain is requested first, because it brings many headers at once. A header
    // that is still missing then belongs to a stale block, and is requested by its id.
    if (proving->has_best_headers)
        spec.wanted = proving->state.header;
    proving->best_header = sync->ids[0];
    bool is_sent = sync_request_send(sync, peer, &spec, now);
    proving->request = is_sent ? sync->last_request : 0;
}

static void begin(struct sync *sync, const struct sync_peer *peer, struct now now)
{
    struct proving *proving = &sync->proving;
    proving->step = proving->step == PROOF_PAUSED ? PROOF_RESUMES : PROOF_WANTS_LINKS;
    proving->peer = peer->number;
    proving->claim = peer->claim;
    proving->started = now.mono;
    proving->remainder = buffer_init(PEER_ANSWER_BYTES_MAX);
    proving->headers = buffer_init(PEER_ANSWER_BYTES_MAX);
    request_links(sync, now);
}

// Keeps the skeletons from `item` on, to check them later. They fit, because the decoder has
// limited the size of the whole answer.
static void keep_remainder(struct proving *proving, const struct peer_message *message,
                           size_t offset, struct bytes_view item)
{
    struct buffer remainder = buffer_init(PEER_ANSWER_BYTES_MAX);
    do
        peer_item_write(PEER_LINKS, item.data, item.size, &remainder);
    while (peer_item_next(message, &offset, &item));
    buffer_clear(&proving->remainder);
    proving->remainder = remainder;
}

enum following { FOLLOWED, WAITS_FOR_HEADER, WAITS_FOR_DISK, INVALID };

static enum following follow(struct sync *sync, const struct peer_message *message)
{
    struct proving *proving = &sync->proving;
    struct bytes_view item;
    size_t offset = 0;
    while (peer_item_next(message, &offset, &item)) {
        switch (sync->chain->proof_step(proving->proof, item.data, item.size, &proving->state)) {
        case CHAIN_PROOF_OK:
            if (proving->links == 0)
                proving->first_height = proving->state.tip.height;
            proving->links++;
            if (sync->chain->work_at != nullptr &&
                sync->chain->has_link(sync->chain->context, &proving->state.tip.id))
                proving->known = proving->links;
            break;
        case CHAIN_PROOF_BAD:
            return INVALID;
        case CHAIN_PROOF_LACKS_HEADER:
            keep_remainder(proving, message, offset, item);
            return WAITS_FOR_HEADER;
        case CHAIN_PROOF_AGAIN:
            keep_remainder(proving, message, offset, item);
            return WAITS_FOR_DISK;
        }
    }
    return FOLLOWED;
}

// All skeletons of an answer were valid. `is_short` means that there were fewer than requested, so
// the peer should have no more.
static void continue_or_finish(struct sync *sync, bool is_short, struct now now)
{
    struct proving *proving = &sync->proving;
    bool is_known;
    if (hash_equal(&proving->state.tip.id, &proving->claim.id) ||
        (is_short && shows_claim(sync, &proving->claim, &is_known))) {
        finish(sync, now);
        return;
    }
    proving->short_answers += is_short;
    sync_lead_compare_proof(sync, now);
    bool is_flood = sync->chain->work_at == nullptr && !proving->is_better &&
                    proving->links > LINKS_FREE + (uint64_t)LINKS_FACTOR * sync->own.height;
    if (is_flood || proving->short_answers > SHORT_ANSWERS_MAX)
        penalise(sync, is_flood ? PEER_FAULT_BAD_PROOF : PEER_FAULT_FALSE_CLAIM, now);
    else if (charge_proof(sync, now))
        request_links(sync, now);
    else
        sync_prove_pause(sync, now);
}

// Starts to hash the items of an answer. False if they must wait for that, or for the disk.
static bool is_ready_for(struct sync *sync, const struct peer_message *message)
{
    struct proving *proving = &sync->proving;
    struct bytes_view item;
    size_t offset = 0;
    while (peer_item_next(message, &offset, &item))
        proving->hashes = sync_hash_ahead(sync, message->type, &item, proving->hashes);
    return sync_is_ready(sync, proving->hashes);
}

static void follow_answer(struct sync *sync, const struct peer_message *message, bool is_short,
                          struct now now)
{
    switch (follow(sync, message)) {
    case FOLLOWED:
        continue_or_finish(sync, is_short, now);
        return;
    case WAITS_FOR_HEADER:
        sync->proving.step = PROOF_WANTS_HEADERS;
        sync->proving.is_remainder_short = is_short;
        request_headers(sync, now);
        return;
    case WAITS_FOR_DISK:
        sync->proving.is_remainder_short = is_short;
        hold(&sync->proving, PROOF_HOLDS_LINKS, now);
        return;
    case INVALID:
        penalise(sync, PEER_FAULT_BAD_PROOF, now);
        return;
    }
}

// Begins a proof after the link that the peer has chosen from the locator. If that is impossible,
// ends the attempt and returns false.
static bool start_proof(struct sync *sync, const struct hash256 *from, struct now now)
{
    struct proving *proving = &sync->proving;
    const struct network_chain *chain = sync->chain;
    proving->proof = chain->proof_new(chain->context, from);
    proving->from = *from;
    proving->state = (struct chain_proof_state){.tip.id = *from};
    if (proving->proof != nullptr)
        return true;
    // The link may have been pruned since the locator was sent. So the peer is penalised only if
    // this node is sure that it never had the link, which it cannot be while the read waits for the
    // disk.
    if (!chain->has_link(chain->context, from) &&
        (chain->is_old_link == nullptr || chain->is_old_link(chain->context, from) == FOUND_NO))
        penalise(sync, PEER_FAULT_BAD_PROOF, now);
    else
        give_up(sync, now);
    return false;
}

// The first answer after a pause has arrived. The kept proof is of use only if this answer
// continues it.
static void check_resumed(struct sync *sync, const struct hash256 *from)
{
    struct proving *proving = &sync->proving;
    if (proving->step == PROOF_RESUMES && !hash_equal(from, &proving->state.tip.id)) {
        sync->chain->proof_free(proving->proof);
        proving->proof = nullptr;
        proving->links = 0;
        proving->received = 0;
        proving->known = 0;
        proving->charged = 0;
        proving->is_better = false;
    }
    proving->step = PROOF_WANTS_LINKS;
}

void sync_prove_links(struct sync *sync, const struct peer_message *message, struct now now)
{
    struct proving *proving = &sync->proving;
    size_t count = peer_items_count(message);
    proving->request = 0;
    proving->answers++;
    check_resumed(sync, &message->from);
    proving->received += (uint32_t)count;
    charge_proof(sync, now);
    if (proving->proof == nullptr && !start_proof(sync, &message->from, now))
        return;
    const struct hash256 *from = proving->links > 0 ? &proving->state.tip.id : &proving->from;
    if (!hash_equal(&message->from, from)) {
        restart_after_chain_change(sync, now);
        return;
    }
    bool is_short = count < CHAIN_SKELETONS_MAX && !peer_answer_is_full(message);
    if (count == 0) {
        finish(sync, now);
    } else if (is_ready_for(sync, message)) {
        follow_answer(sync, message, is_short, now);
    } else {
        write_bytes(&proving->remainder, message->items.data, message->items.size);
        proving->is_remainder_short = is_short;
        hold(proving, PROOF_HOLDS_LINKS, now);
    }
}

static void follow_remainder(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct buffer remainder = proving->remainder;
    struct peer_message message = {.type = PEER_LINKS, .items = {remainder.data, remainder.size}};
    proving->step = PROOF_WANTS_LINKS;
    proving->remainder = buffer_init(PEER_ANSWER_BYTES_MAX);
    follow_answer(sync, &message, proving->is_remainder_short, now);
    buffer_clear(&remainder);
}

// Whether another request may bring the missing header. That is so if the peer's best chain goes on
// beyond a full answer, and once more at its end, to request a stale header by its id.
static bool may_still_come(struct sync *sync, size_t count)
{
    struct proving *proving = &sync->proving;
    struct hash256 ids[CHAIN_LOCATOR_MAX];
    sync->chain->header_locator(sync->chain->context, ids);
    bool has_new_best = !hash_equal(&ids[0], &proving->best_header);
    if (count == CHAIN_HEADERS_MAX && has_new_best) {
        proving->header_rounds++;
        return true;
    }
    bool is_first = !proving->has_best_headers;
    proving->has_best_headers = true;
    return is_first;
}

static void keep_headers(struct proving *proving, const struct bytes_view *headers, struct now now)
{
    write_bytes(&proving->headers, headers->data, headers->size);
    hold(proving, PROOF_HOLDS_HEADERS, now);
}

static void add_headers(struct sync *sync, const struct bytes_view *headers, struct now now)
{
    struct proving *proving = &sync->proving;
    const struct network_chain *chain = sync->chain;
    size_t count = headers->size / CHAIN_HEADER_SIZE;
    enum verdict verdict = VERDICT_IGNORED;
    if (count > 0)
        verdict = chain->add_headers(chain->context, proving->peer, headers->data, count, now);
    if (verdict == VERDICT_INVALID)
        penalise(sync, PEER_FAULT_BAD_HEADERS, now);
    else if (chain->has_header(chain->context, &proving->state.header))
        follow_remainder(sync, now);
    else if (verdict == VERDICT_LATER)
        keep_headers(proving, headers, now);
    // Ignored headers and too many rounds are limits of this node, so the peer is not penalised.
    // Three years of fast blocks need HEADER_ROUNDS_MAX rounds.
    else if ((verdict == VERDICT_IGNORED && count > 0) ||
             proving->header_rounds == HEADER_ROUNDS_MAX)
        sync_prove_pause(sync, now);
    else if (may_still_come(sync, count))
        request_headers(sync, now);
    else
        penalise(sync, PEER_FAULT_FALSE_CLAIM, now);
}

void sync_prove_headers(struct sync *sync, const struct peer_message *message, struct now now)
{
    struct proving *proving = &sync->proving;
    proving->request = 0;
    proving->answers++;
    proving->received += (uint32_t)(message->items.size / CHAIN_HEADER_SIZE);
    charge_proof(sync, now);
    if (message->items.size == 0 || is_ready_for(sync, message))
        add_headers(sync, &message->items, now);
    else
        keep_headers(proving, &message->items, now);
}

// Continues the held step, if the share-chain is ready for it.
static void release(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct buffer headers = proving->headers;
    // Do not retry in the millisecond in which the wait began: the disk cannot have answered yet.
    if (now.mono.ms == proving->held_since.ms || !sync_is_ready(sync, proving->hashes))
        return;
    // The wait was caused by this node, so it must not make the peer count as slow.
    proving->started.ms += now.mono.ms - proving->held_since.ms;
    proving->headers = buffer_init(PEER_ANSWER_BYTES_MAX);
    if (proving->step == PROOF_HOLDS_RESULT) {
        finish(sync, now);
    } else if (proving->step == PROOF_HOLDS_HEADERS) {
        proving->step = PROOF_WANTS_HEADERS;
        add_headers(sync, &(struct bytes_view){headers.data, headers.size}, now);
    } else {
        follow_remainder(sync, now);
    }
    buffer_clear(&headers);
}

void sync_prove_step(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    sync_claim_judge(sync, now);
    if (is_holding(proving))
        release(sync, now);
    if (is_holding(proving))
        return;
    // There is only one proof at a time, so a slow peer would delay all other claims.
    if (proving->peer != 0 && now.mono.ms - proving->started.ms > allowed_ms(proving) &&
        sync_claim_has_candidate(sync, 0, now))
        sync_prove_pause(sync, now);
    if (proving->peer != 0) {
        // A proof without an open request found the peer's queue full, and tries again.
        if (proving->request == 0 && proving->step == PROOF_WANTS_HEADERS)
            request_headers(sync, now);
        else if (proving->request == 0)
            request_links(sync, now);
        return;
    }
    if (sync->fetching.proof != nullptr || !sync->is_compared)
        return;
    const struct sync_peer *best = sync_claim_best(sync, now);
    bool has_claims = false;
    bool is_wanted = false;
    for (size_t i = 0; i < sync->slots_used; i++) {
        has_claims = has_claims || sync->peers[i].has_claim;
        is_wanted = is_wanted || sync->peers[i].claims_more;
    }
    if (best != nullptr)
        begin(sync, best, now);
    else if (has_claims && !is_wanted && proving->proof != nullptr)
        sync_prove_clear(sync);
}
