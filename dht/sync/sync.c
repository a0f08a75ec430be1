// The sync engine's peers, phase and main step. The other files do one job each:
//
//   lead.c     compares claims and proofs with the own chain; decides whether minting stops
//   claim.c    chooses the claim to prove next
//   prove.c    fetches and checks the skeletons of that claim
//   fetch.c    fetches the proven chain in batches, and handles their failures
//   choice.c   chooses the peer for a batch
//   batch.c    holds the data of one batch
//   add.c      adds the first batch to the share-chain
//   lack.c     requests what waiting objects refer to
//   loose.c    fetches shares that no link has credited yet
//   request.c  sends requests, and times them out
//   stats.c    estimates the progress
//
// A claim is the tip that a peer states in its HELLO. A claim of more work is first proven, then
// fetched. The phase is derived from this after each event:
//
//   ALONE      there is no peer. Losing the last one ends the fetch and the synced state
//   COMPARING  waits for three claims (after 3 s, for one), or for a claim to become due
//   PROVING    a peer is sending skeletons
//   FETCHING   a proven chain is being fetched
//   DONE       synced: no claim of more work is due, or unproven claims have had their 60 s
//
// Once DONE, the engine proves and fetches better chains without leaving that phase. Only a proven
// chain that is far ahead, and that most peers claim, ends it (lead.c).
//
// A reorganisation. Sync never chooses the best chain: it adds shares, and the share-chain follows
// the most work. Each step reads the own tip again and compares all claims with it, and a fetch
// ends as soon as the own chain is as good. A change of the own chain does not disturb a proof. If
// a peer's answer no longer continues its proof, the proof starts again without a penalty; the
// fourth time, that peer's claim has to wait. If its new chain ends below its claim, that is a
// FALSE_CLAIM, unless its newer HELLO says so or the own chain has overtaken the claim. During a
// fetch, such a peer only lacks the data, and others are asked.
//
// A slow disk. The share-chain is not ready while an object waits for a disk read, or more than 8
// MB wait to be written. The proof then keeps its last answer and requests nothing more. The first
// batch waits, while later ones are downloaded up to 32 MB in all. Both ask the share-chain again
// every 4 ms. Missing objects and loose shares are added without that wait. Waiting for the disk
// never leads to a penalty, but it counts towards OUTVOTED_MS (fetch.c). If the link at which a
// proof starts must first be read from disk, that proof ends, and its claim is delayed.
//
// A time-out (after 10 s or more, request.c) is never penalised. A proof is paused for the next
// peer, and the claim of the peer that timed out waits for 10 s or more. A batch, a missing object
// and the search for loose shares go to the next peer. If no other peer may have a batch, a peer
// that timed out is asked again, until fetch.c gives up.
//
// Penalties. A peer is penalised only for what an honest one cannot have sent:
//
//   BAD_PROOF    a ban: an invalid skeleton, a proof that starts at a link that this node never
//                had, or a very long chain with less cumulative work than the own one
//   BAD_HEADERS  a ban: headers that break the coin's rules
//   BAD_ANSWER   half a ban: an answer or item that was not requested or is malformed; an invalid
//                share that the peer must have checked; a body other than that of the valid link
//   FALSE_CLAIM  less than a ban: the proof ends below the claim, comes in many short answers, or
//                needs a header that the peer does not send. The peer may have just changed to a
//                lighter chain, so it gets a second penalty only if it still claims that work later
//
// A peer that times out, lacks something, or sends an invalid share that it could not check itself,
// is only asked after the others.
//
// Invariants:
// - Only proven work counts: no batch is requested, and minting never stops, because of a claim.
// - There is at most one proof or one fetch, never both.
// - All loops run by slot, height or id, so the same events give the same actions.
#include "dht/sync/state.h"

#include <assert.h>
#include <stdlib.h>
#include "node/base/memory.h"

static_assert(SYNC_PEERS_MAX <= PEER_SET_SLOTS, "each peer has a slot");

const char *sync_phase_text(enum sync_phase phase)
{
    switch (phase) {
    case SYNC_ALONE:
        return "alone";
    case SYNC_COMPARING:
        return "comparing";
    case SYNC_PROVING:
        return "proving";
    case SYNC_FETCHING:
        return "fetching";
    case SYNC_DONE:
        return "done";
    }
    return "unknown";
}

struct sync *sync_new(const struct sync_config *config)
{
    struct sync *sync = memory_new(1, sizeof *sync);
    sync->chain = config->chain;
    sync->events = config->events;
    sync->deadline = MONO_NEVER;
    sync->claims_until = MONO_NEVER;
    return sync;
}

void sync_free(struct sync *sync)
{
    if (sync == nullptr)
        return;
    sync_prove_clear(sync);
    sync_fetch_clear(sync);
    free(sync->loose.ids);
    free(sync);
}

struct sync_peer *sync_find_peer(struct sync *sync, uint32_t number)
{
    for (size_t i = 0; number != 0 && i < sync->slots_used; i++) {
        if (sync->peers[i].number == number)
            return &sync->peers[i];
    }
    return nullptr;
}

unsigned sync_slot(const struct sync *sync, const struct sync_peer *peer)
{
    return (unsigned)(peer - sync->peers);
}

void sync_blame(struct sync *sync, uint32_t peer, enum peer_fault fault, struct now now)
{
    if (sync_find_peer(sync, peer) != nullptr)
        sync->events.fault(sync->events.context, peer, fault, now);
}

// An inbound peer starts two failures behind: attackers are rare among outbound peers, and an
// inbound one can reset its count by reconnecting.
unsigned sync_peer_rank(const struct sync_peer *peer)
{
    return peer->failed_fetches + (peer->is_outbound ? 0 : 2);
}

// A peer that has started from a base took its oldest shares on trust, so it may serve an altered
// one in good faith. It has checked all shares if it has the first link, and otherwise those near
// its tip.
bool sync_peer_has_checked(struct sync *sync, uint32_t number, uint32_t height)
{
    const struct sync_peer *peer = sync_find_peer(sync, number);
    return peer != nullptr && (peer->claim.oldest == 1 ||
                               (uint64_t)height + sync->chain->checked_links >= peer->claim.height);
}

static void compare_claims(struct sync *sync, struct now now)
{
    size_t claims = 0;
    for (size_t i = 0; i < sync->slots_used; i++) {
        struct sync_peer *peer = &sync->peers[i];
        if (!peer->has_claim)
            continue;
        claims++;
        sync_lead_compare_claim(sync, peer);
        bool is_better = peer->claims_more;
        peer->is_checked = peer->is_checked || !is_better;
        if (!is_better)
            peer->better_since = MONO_NEVER;
        else if (peer->better_since.ms == MONO_NEVER.ms)
            peer->better_since = now.mono;
    }
    if (claims >= SYNC_TIPS_COMPARED || (claims > 0 && mono_is_due(sync->compare_until, now)))
        sync->is_compared = true;
}

static bool is_any_checked(const struct sync *sync)
{
    for (size_t i = 0; i < sync->slots_used; i++) {
        if (sync->peers[i].is_checked)
            return true;
    }
    return false;
}

// Whether the node may consider itself synced. It cannot wait until no peer claims more work,
// because attackers can reconnect as fast as they are banned. So unproven claims count for
// SYNC_UNPROVEN_MS only. After that, the node still waits for a promising proof, and for one that
// has passed the own height while no other claim could be checked.
static bool has_caught_up(struct sync *sync, struct now now)
{
    if (!sync->is_compared || sync->fetching.proof != nullptr) {
        sync->claims_until = MONO_NEVER;
        return false;
    }
    if (sync->claims_until.ms == MONO_NEVER.ms)
        sync->claims_until = mono_after(now.mono, SYNC_UNPROVEN_MS);
    if (mono_is_due(sync->claims_until, now))
        return !sync_prove_is_promising(sync) &&
               (is_any_checked(sync) || sync->proving.state.tip.height <= sync->own.height);
    return is_any_checked(sync) && sync->proving.peer == 0 &&
           !sync_claim_has_candidate(sync, 0, now);
}

// Claims alone do not end the synced state (docs/protocol/protocol.md, section 9), only a proven
// chain does.
static enum sync_phase phase_now(struct sync *sync, struct now now)
{
    if (sync->peers_count == 0)
        return SYNC_ALONE;
    sync->was_done = sync->was_done || has_caught_up(sync, now);
    if (sync->was_done && !sync->lead.stops_minting)
        return SYNC_DONE;
    if (sync->fetching.proof != nullptr)
        return SYNC_FETCHING;
    return sync->proving.peer != 0 ? SYNC_PROVING : SYNC_COMPARING;
}

static struct mono_time deadline(const struct sync *sync, struct now now)
{
    if (sync->peers_count == 0)
        return MONO_NEVER;
    if (sync_add_is_busy(sync))
        return mono_after(now.mono, sync->fetching.is_waiting ? READY_POLL_MS : 0);
    struct mono_time earliest = sync_request_deadline(sync);
    if (!sync->was_done && !mono_is_due(sync->claims_until, now))
        earliest = mono_min(earliest, sync->claims_until);
    earliest = mono_min(earliest, sync_prove_deadline(sync, now));
    earliest = mono_min(earliest, sync_fetch_deadline(sync, now));
    earliest = mono_min(earliest, sync_lead_deadline(sync, now));
    earliest = mono_min(earliest, sync_lack_deadline(sync, now));
    earliest = mono_min(earliest, sync_loose_deadline(sync, now));
    // A deadline in the past belongs to work that this step could not do. Retrying it in the same
    // millisecond would spin the event loop.
    return earliest.ms <= now.mono.ms ? mono_after(now.mono, 1) : earliest;
}

// Passes the answer to the part that sent the request. `message` is nullptr after a time-out.
// Proofs and turns for loose shares can end while their request is open; its answer is then
// dropped.
static void end_request(struct sync *sync, struct sync_peer *peer,
                        const struct sync_request *request, const struct peer_message *message,
                        struct now now)
{
    switch (request->purpose) {
    case FOR_PROOF_LINKS:
    case FOR_PROOF_HEADERS:
        if (request->number != sync->proving.request)
            return;
        if (message == nullptr)
            sync_prove_pause(sync, now);
        else if (request->purpose == FOR_PROOF_LINKS)
            sync_prove_links(sync, message, now);
        else
            sync_prove_headers(sync, message, now);
        return;
    case FOR_BATCH_BODIES:
    case FOR_BATCH_SHARES:
        sync_fetch_answer(sync, peer, request, message, now);
        return;
    case FOR_LACKING_SHARES:
    case FOR_LACKING_BODIES:
    case FOR_LACKING_HEADERS:
        sync_lack_answer(sync, peer, request, message, now);
        return;
    case FOR_LOOSE_IDS:
    case FOR_LOOSE_BODIES:
    case FOR_LOOSE_SHARES:
        if (request->number == sync->loose.request)
            sync_loose_answer(sync, request, message, now);
        return;
    }
}

static void step(struct sync *sync, struct now now)
{
    sync->chain->tip(sync->chain->context, &sync->own);
    for (size_t i = 0; i < sync->slots_used; i++) {
        struct sync_peer *peer = &sync->peers[i];
        struct sync_request request;
        while (sync_request_next_overdue(sync, peer, now, &request))
            end_request(sync, peer, &request, nullptr, now);
    }
    if (sync->peers_count > 0) {
        sync_fetch_step(sync, now);
        compare_claims(sync, now);
        sync_prove_step(sync, now);
        sync_lack_step(sync, now);
    }
    sync_lead_step(sync, now);
    enum sync_phase phase = phase_now(sync, now);
    if (phase != sync->phase) {
        sync->phase = phase;
        if (phase == SYNC_DONE)
            sync_loose_begin(sync, now);
        sync->events.phase_changed(sync->events.context, phase, now);
    }
    sync_loose_step(sync, now);
    sync->deadline = deadline(sync, now);
}

bool sync_peer_opened(struct sync *sync, uint32_t number, struct now now)
{
    assert(number != 0);
    for (size_t i = 0; i < SYNC_PEERS_MAX; i++) {
        struct sync_peer *peer = &sync->peers[i];
        if (peer->number != 0)
            continue;
        *peer = (struct sync_peer){
            .number = number,
            .better_since = MONO_NEVER,
            .answered_at = {INT64_MIN},
            .silent_until = {INT64_MIN},
            .avoided_until = {INT64_MIN},
        };
        if (sync->peers_count == 0)
            sync->compare_until = mono_after(now.mono, SYNC_COMPARE_MS);
        sync->peers_count++;
        sync->slots_used = i < sync->slots_used ? sync->slots_used : i + 1;
        step(sync, now);
        return true;
    }
    return false;
}

void sync_peer_set_outbound(struct sync *sync, uint32_t number)
{
    struct sync_peer *peer = sync_find_peer(sync, number);
    if (peer != nullptr)
        peer->is_outbound = true;
}

void sync_peer_closed(struct sync *sync, uint32_t number, struct now now)
{
    struct sync_peer *peer = sync_find_peer(sync, number);
    if (peer == nullptr)
        return;
    if (sync->proving.peer == number)
        sync_prove_pause(sync, now);
    sync_fetch_forget_peer(sync, peer);
    sync_lack_forget_peer(sync, number, now);
    sync_loose_forget_peer(sync, number);
    *peer = (struct sync_peer){};
    sync->peers_count--;
    if (sync->peers_count == 0) {
        sync_fetch_clear(sync);
        sync->is_compared = false;
        sync->was_done = false;
        sync->claims_until = MONO_NEVER;
    }
    step(sync, now);
}

void sync_receive(struct sync *sync, uint32_t number, const struct peer_message *message,
                  struct now now)
{
    struct sync_peer *peer = sync_find_peer(sync, number);
    if (peer == nullptr)
        return;
    sync->chain->tip(sync->chain->context, &sync->own);
    if (message->type == PEER_HELLO) {
        peer->has_claim = true;
        peer->claim = message->tip;
        sync_lead_compare_claim(sync, peer);
        sync_loose_claim(sync, peer);
    } else if (message->type == PEER_LINKS || message->type == PEER_HEADERS ||
               message->type == PEER_BODIES || message->type == PEER_SHARES ||
               message->type == PEER_LOOSE) {
        struct sync_request request;
        sync->is_catching_up = sync->fetching.is_far_ahead;
        if (sync_request_answered(sync, peer, message, now, &request))
            end_request(sync, peer, &request, message, now);
        sync->is_catching_up = false;
    }
    step(sync, now);
}

void sync_poke(struct sync *sync, struct now now)
{
    sync->lacks_are_stale = true;
    struct mono_time when = sync->lacks_refresh_at;
    if (when.ms < now.mono.ms)
        when = now.mono;
    if (sync->peers_count > 0)
        sync->deadline = mono_min(sync->deadline, when);
}

void sync_tick(struct sync *sync, struct now now)
{
    if (!mono_is_due(sync->deadline, now))
        return;
    // Shares are added only on a tick, not with each answer. One turn of the event loop may bring
    // many answers, and adding after each of them would keep miners waiting.
    sync->is_catching_up = sync->fetching.is_far_ahead;
    sync_add_step(sync, now);
    sync->is_catching_up = false;
    step(sync, now);
}

struct mono_time sync_next_deadline(const struct sync *sync)
{
    return sync->deadline;
}

// Shares that become valid during the fetch of a chain that is far ahead are not relayed, because
// the peers have them. This includes the ancestors that a new share from gossip makes the node
// request.
bool sync_is_catching_up(const struct sync *sync)
{
    return sync->is_catching_up;
}

bool sync_is_far_behind(const struct sync *sync)
{
    return sync->lead.stops_minting;
}
