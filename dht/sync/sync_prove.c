// Proves one claim at a time: requests its skeletons, and the headers that they need, and hands a
// better chain to sync_fetch.c. Only proven work counts.
#include <assert.h>
#include <string.h>
#include "dht/sync/sync_state.h"

#define MOVES_MAX           3
#define ANSWERS_OF_PROGRESS 8
#define SHORT_ANSWERS_MAX   3
#define HEADER_ROUNDS_MAX   1000
// With cumulative work, a chain of this length with less work than ours is an attack.
#define LINKS_FREE   100000
#define LINKS_FACTOR 4
#define ANSWER_MS    2000 // average, if other peers could be asked instead
#define PROOF_COST   16   // of a request, in skeletons

// Recent work shows only at the end of a proof, and old skeletons can be sent again at no cost. The
// burst fits two whole chains; the rate is a fiftieth of a core with scrypt.
static const struct token_limit futile_allowed = {.count = 64, .per_ms = 1000, .burst = 100000};

bool sync_prove_is_promising(const struct sync *sync)
{
    const struct proving *proving = &sync->proving;
    // Recent work shows only in the last part of a proof.
    return proving->peer != 0 && (proving->lacks_header || proving->is_better ||
                                  (proving->links > 0 && sync->lead.has_majority));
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
        return mono_after(now.mono, proving->is_waiting ? READY_MS : FULL_MS);
    if (proving->peer != 0) {
        struct mono_time slow_at = mono_after(proving->started, allowed_ms(proving) + 1);
        return mono_is_due(slow_at, now) ? mono_after(now.mono, FULL_MS) : slow_at;
    }
    return sync->fetching.proof == NULL ? sync_claim_deadline(sync) : MONO_NEVER;
}

void sync_prove_clear(struct sync *sync)
{
    struct proving *proving = &sync->proving;
    if (proving->proof != NULL)
        sync->chain->proof_free(proving->proof);
    buffer_clear(&proving->rest);
    buffer_clear(&proving->headers);
    *proving = (struct proving){0};
}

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
    // A long proof meets many late answers. Only silence without progress makes the delay grow.
    if (proving->answers > ANSWERS_OF_PROGRESS)
        peer->retry_ms = 0;
    sync_claim_delay(sync, proving->peer, now);
    buffer_clear(&proving->rest);
    buffer_clear(&proving->headers);
    *proving = (struct proving){
        .proof = proving->proof,
        .state = proving->state,
        .from = proving->from,
        .links = proving->links,
        .first_height = proving->first_height,
        .received = proving->received,
        .known = proving->known,
        .charged = proving->charged,
        .is_better = proving->is_better,
        .is_inherited = true,
    };
}

static void refute(struct sync *sync, enum peer_fault fault, struct now now)
{
    uint32_t number = sync->proving.peer;
    struct sync_peer *peer = sync_find_peer(sync, number);
    peer->is_checked = true;
    if (fault == PEER_FAULT_FALSE_CLAIM)
        sync_claim_mark_false(peer, &sync->proving.claim.work);
    give_up(sync, now);
    sync_blame(sync, number, fault, now);
}

// The peer has switched to another chain. This happens to honest peers, but rarely.
static void has_moved(struct sync *sync, struct now now)
{
    struct sync_peer *peer = sync_find_peer(sync, sync->proving.peer);
    peer->moves++;
    if (peer->moves > MOVES_MAX) {
        peer->moves = 0;
        give_up(sync, now);
        return;
    }
    sync_prove_clear(sync);
}

static void wait_until_ready(struct proving *proving, struct now now)
{
    proving->is_waiting = true;
    proving->waits_since = now.mono;
}

// Charges the skeletons and headers of a proof until it shows a better chain, and gives them back
// then, except those of links that this node has. Returns false while the budget is overdrawn. A
// node without recent work has nothing to compare with.
static bool charge_proof(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct futile *futile = &sync->futile[sync_find_peer(sync, proving->peer)->is_chosen];
    if (sync->chain->work_at == NULL || u256_is_zero(&sync->own.work) || sync->own.is_damaged)
        return true;
    uint32_t due = proving->is_better ? proving->known : proving->received + PROOF_COST;
    token_bucket_fill(&futile->skeletons, &futile_allowed, now.mono);
    token_bucket_charge(&futile->skeletons, &futile_allowed, (double)due - proving->charged);
    proving->charged = due;
    return token_bucket_is_ready(&futile->skeletons, &futile_allowed, now.mono, &futile->until) ||
           proving->is_better;
}

// Whether the proof shows the claimed work, counted as the peer does. *is_known: it can tell.
static bool shows_claim(const struct sync *sync, const struct chain_tip *claim, bool *is_known)
{
    struct u256 work;
    *is_known = sync_proven_work(sync, claim->blocks, &work);
    return u256_compare(&work, &claim->work) >= 0;
}

static void finish(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct sync_peer *peer = sync_find_peer(sync, proving->peer);
    struct u256 own = sync_own_work(sync, proving->claim.blocks);
    bool is_known;
    // The peer may have changed to another chain, and sent a new HELLO since.
    bool is_shown =
        shows_claim(sync, &peer->claim, &is_known) || shows_claim(sync, &proving->claim, &is_known);
    // Claims that we have overtaken in the meantime need no proof.
    bool is_overtaken = u256_compare(&own, &proving->claim.work) >= 0;
    sync_lead_proven(sync, now);
    charge_proof(sync, now);
    if (proving->is_better && proving->state.is_partial) {
        sync_prove_clear(sync);
        return;
    }
    // Proven work counts even if the claim was higher; otherwise a false claim would make us repeat
    // the whole proof.
    if (proving->is_better && !sync_fetch_begin(sync, now)) {
        proving->is_finished = true;
        wait_until_ready(proving, now);
        return;
    }
    if (!is_overtaken && !is_shown && is_known) {
        refute(sync, PEER_FAULT_FALSE_CLAIM, now);
        return;
    }
    peer->is_checked = true;
    peer->moves = 0;
    // Without a better chain, the next proof waits as after a false claim.
    if (sync->fetching.proof == NULL && (!is_overtaken || sync->own.is_damaged))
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
    if (proving->links > 0)
        sync->ids[count++] = proving->state.tip.id;
    count += sync->chain->link_locator(sync->chain->context, peer->claim.oldest, sync->ids + count);
    if (count > CHAIN_LOCATOR_MAX) {
        sync->ids[CHAIN_LOCATOR_MAX - 1] = sync->ids[count - 1]; // the pool id stays last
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
    // Headers of the best chain in one request, then those of stale blocks one by one.
    if (proving->has_best_headers)
        spec.wanted = proving->state.header;
    proving->best_header = sync->ids[0];
    bool is_sent = sync_request_send(sync, peer, &spec, now);
    proving->request = is_sent ? sync->last_request : 0;
}

static void begin(struct sync *sync, const struct sync_peer *peer, struct now now)
{
    struct proving *proving = &sync->proving;
    proving->peer = peer->number;
    proving->claim = peer->claim;
    proving->started = now.mono;
    buffer_init(&proving->rest, PEER_ANSWER_BYTES_MAX);
    buffer_init(&proving->headers, PEER_ANSWER_BYTES_MAX);
    request_links(sync, now);
}

static void resume(struct sync *sync, struct now now);

void sync_prove_step(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    sync_claim_judge(sync, now);
    if (proving->is_waiting)
        resume(sync, now);
    if (proving->is_waiting)
        return;
    // A slow peer delays all other claims.
    if (proving->peer != 0 && now.mono.ms - proving->started.ms > allowed_ms(proving) &&
        sync_claim_has_candidate(sync, 0, now))
        sync_prove_pause(sync, now);
    if (proving->peer != 0) {
        if (proving->request == 0 && proving->lacks_header)
            request_headers(sync, now);
        else if (proving->request == 0)
            request_links(sync, now);
        return;
    }
    if (sync->fetching.proof != NULL || !sync->is_compared)
        return;
    const struct sync_peer *best = sync_claim_best(sync, now);
    bool has_claims = false;
    bool is_wanted = false;
    for (size_t i = 0; i < sync->slots_used; i++) {
        has_claims = has_claims || sync->peers[i].has_claim;
        is_wanted = is_wanted || sync->peers[i].claims_more;
    }
    if (best != NULL)
        begin(sync, best, now);
    else if (has_claims && !is_wanted && proving->proof != NULL)
        sync_prove_clear(sync);
}

// Stores the skeletons from `item` on, to verify them later.
static bool keep_rest(struct proving *proving, const struct peer_message *message, size_t offset,
                      struct bytes_view item)
{
    struct buffer rest;
    buffer_init(&rest, PEER_ANSWER_BYTES_MAX);
    do
        peer_item_write(PEER_LINKS, item.data, item.size, &rest);
    while (peer_item_next(message, &offset, &item));
    buffer_clear(&proving->rest);
    proving->rest = rest;
    return !rest.failed;
}

enum following { FOLLOWED, WAITS_FOR_HEADER, WAITS_FOR_DISK, REFUTED, GIVEN_UP };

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
            if (sync->chain->work_at != NULL &&
                sync->chain->has_link(sync->chain->context, &proving->state.tip.id))
                proving->known = proving->links;
            break;
        case CHAIN_PROOF_BAD:
            return REFUTED;
        case CHAIN_PROOF_LACKS_HEADER:
            return keep_rest(proving, message, offset, item) ? WAITS_FOR_HEADER : GIVEN_UP;
        case CHAIN_PROOF_AGAIN:
            return keep_rest(proving, message, offset, item) ? WAITS_FOR_DISK : GIVEN_UP;
        }
    }
    return FOLLOWED;
}

// All skeletons of an answer were accepted. `is_short`: there were fewer than requested.
static void go_on(struct sync *sync, bool is_short, struct now now)
{
    struct proving *proving = &sync->proving;
    bool is_known;
    if (hash_equal(&proving->state.tip.id, &proving->claim.id) ||
        (is_short && shows_claim(sync, &proving->claim, &is_known))) {
        finish(sync, now);
        return;
    }
    proving->short_answers += is_short;
    sync_lead_proven(sync, now);
    bool is_flood = sync->chain->work_at == NULL && !proving->is_better &&
                    proving->links > LINKS_FREE + (uint64_t)LINKS_FACTOR * sync->own.height;
    if (is_flood || proving->short_answers > SHORT_ANSWERS_MAX)
        refute(sync, is_flood ? PEER_FAULT_BAD_PROOF : PEER_FAULT_FALSE_CLAIM, now);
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
        go_on(sync, is_short, now);
        return;
    case WAITS_FOR_HEADER:
        sync->proving.lacks_header = true;
        sync->proving.is_rest_short = is_short;
        request_headers(sync, now);
        return;
    case WAITS_FOR_DISK:
        sync->proving.is_rest_short = is_short;
        wait_until_ready(&sync->proving, now);
        return;
    case REFUTED:
        refute(sync, PEER_FAULT_BAD_PROOF, now);
        return;
    case GIVEN_UP:
        give_up(sync, now);
        return;
    }
}

// False if no proof can begin after this link; that case is then handled.
static bool start_proof(struct sync *sync, const struct hash256 *from, struct now now)
{
    struct proving *proving = &sync->proving;
    const struct network_chain *chain = sync->chain;
    proving->proof = chain->proof_new(chain->context, from);
    proving->from = *from;
    proving->state = (struct chain_proof_state){.tip.id = *from};
    if (proving->proof != NULL)
        return true;
    // The link of the locator may have been pruned since.
    if (!chain->has_link(chain->context, from) &&
        (chain->is_old_link == NULL || chain->is_old_link(chain->context, from) == FOUND_NO))
        refute(sync, PEER_FAULT_BAD_PROOF, now);
    else
        give_up(sync, now);
    return false;
}

// The proof of an earlier peer serves only if this one continues it.
static void settle_inheritance(struct sync *sync, const struct hash256 *from)
{
    struct proving *proving = &sync->proving;
    if (proving->is_inherited && !hash_equal(from, &proving->state.tip.id)) {
        sync->chain->proof_free(proving->proof);
        proving->proof = NULL;
        proving->links = 0;
        proving->received = 0;
        proving->known = 0;
        proving->charged = 0;
        proving->is_better = false;
    }
    proving->is_inherited = false;
}

void sync_prove_links(struct sync *sync, const struct peer_message *message, struct now now)
{
    struct proving *proving = &sync->proving;
    size_t count = peer_items_count(message);
    proving->request = 0;
    proving->answers++;
    if (count > CHAIN_SKELETONS_MAX) {
        refute(sync, PEER_FAULT_BAD_ANSWER, now);
        return;
    }
    settle_inheritance(sync, &message->from);
    proving->received += (uint32_t)count;
    charge_proof(sync, now);
    if (proving->proof == NULL && !start_proof(sync, &message->from, now))
        return;
    const struct hash256 *from = proving->links > 0 ? &proving->state.tip.id : &proving->from;
    if (!hash_equal(&message->from, from)) {
        has_moved(sync, now);
        return;
    }
    bool is_short = count < CHAIN_SKELETONS_MAX && !peer_answer_is_full(message);
    if (count == 0) {
        finish(sync, now);
    } else if (is_ready_for(sync, message)) {
        follow_answer(sync, message, is_short, now);
    } else {
        write_bytes(&proving->rest, message->items.data, message->items.size);
        proving->is_rest_short = is_short;
        wait_until_ready(proving, now);
    }
}

static void follow_rest(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct buffer rest = proving->rest;
    struct peer_message message = {.type = PEER_LINKS, .items = {rest.data, rest.size}};
    proving->lacks_header = false;
    buffer_init(&proving->rest, PEER_ANSWER_BYTES_MAX);
    follow_answer(sync, &message, proving->is_rest_short, now);
    buffer_clear(&rest);
}

// Whether another answer may contain the missing header: the peer's best chain continues, or has
// ended and the header is on a stale branch.
static bool may_still_come(struct sync *sync, size_t count)
{
    struct proving *proving = &sync->proving;
    struct hash256 ids[CHAIN_LOCATOR_MAX];
    sync->chain->header_locator(sync->chain->context, ids);
    bool has_moved_on = !hash_equal(&ids[0], &proving->best_header);
    if (count == CHAIN_HEADERS_MAX && has_moved_on)
        return ++proving->header_rounds <= HEADER_ROUNDS_MAX;
    bool is_first = !proving->has_best_headers;
    proving->has_best_headers = true;
    return is_first;
}

static void keep_headers(struct proving *proving, const struct bytes_view *headers, struct now now)
{
    write_bytes(&proving->headers, headers->data, headers->size);
    wait_until_ready(proving, now);
}

static void add_headers(struct sync *sync, const struct bytes_view *headers, struct now now)
{
    struct proving *proving = &sync->proving;
    const struct network_chain *chain = sync->chain;
    size_t count = headers->size / CHAIN_HEADER_SIZE;
    enum verdict verdict = VERDICT_IGNORED;
    if (count > 0 && count <= CHAIN_HEADERS_MAX)
        verdict = chain->add_headers(chain->context, proving->peer, headers->data, count, now);
    if (verdict == VERDICT_INVALID)
        refute(sync, PEER_FAULT_BAD_HEADERS, now);
    else if (chain->has_header(chain->context, &proving->state.header))
        follow_rest(sync, now);
    else if (verdict == VERDICT_LATER)
        keep_headers(proving, headers, now);
    else if (verdict == VERDICT_IGNORED && count > 0) // cheap headers, above their budget
        sync_prove_pause(sync, now);
    else if (may_still_come(sync, count))
        request_headers(sync, now);
    else
        refute(sync, PEER_FAULT_FALSE_CLAIM, now);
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

// Goes on with the answer that waits. The time of the wait is not the peer's.
static void resume(struct sync *sync, struct now now)
{
    struct proving *proving = &sync->proving;
    struct buffer headers = proving->headers;
    if (now.mono.ms == proving->waits_since.ms || !sync_is_ready(sync, proving->hashes))
        return;
    proving->is_waiting = false;
    proving->started.ms += now.mono.ms - proving->waits_since.ms;
    buffer_init(&proving->headers, PEER_ANSWER_BYTES_MAX);
    if (proving->is_finished)
        finish(sync, now);
    else if (headers.size > 0)
        add_headers(sync, &(struct bytes_view){headers.data, headers.size}, now);
    else
        follow_rest(sync, now);
    buffer_clear(&headers);
}
