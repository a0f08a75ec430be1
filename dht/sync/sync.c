#include "dht/sync/sync_state.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"

_Static_assert(SYNC_PEERS_MAX <= PEER_SET_SLOTS, "each peer has a slot");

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

struct sync *sync_new(const struct env *env, const struct sync_config *config)
{
    struct sync *sync = memory_new(1, sizeof *sync);
    sync->env = env;
    sync->chain = config->chain;
    sync->events = config->events;
    sync->deadline = MONO_NEVER;
    sync->doubt_until = MONO_NEVER;
    return sync;
}

void sync_free(struct sync *sync)
{
    if (sync == NULL)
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
    return NULL;
}

unsigned sync_slot(const struct sync *sync, const struct sync_peer *peer)
{
    return (unsigned)(peer - sync->peers);
}

void sync_blame(struct sync *sync, uint32_t peer, enum peer_fault fault, struct now now)
{
    if (sync_find_peer(sync, peer) != NULL)
        sync->events.fault(sync->events.context, peer, fault, now);
}

// Attackers are rare among outbound peers, and can renew an inbound connection to shed its doubts.
unsigned sync_peer_rank(const struct sync_peer *peer)
{
    return peer->doubts + (peer->is_chosen ? 0 : 2);
}

static void look_at_claims(struct sync *sync, struct now now)
{
    size_t claims = 0;
    for (size_t i = 0; i < sync->slots_used; i++) {
        struct sync_peer *peer = &sync->peers[i];
        if (peer->number == 0 || !peer->has_claim)
            continue;
        claims++;
        sync_lead_weigh(sync, peer);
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
        if (sync->peers[i].number != 0 && sync->peers[i].is_checked)
            return true;
    }
    return false;
}

// Whether no peer has more work than we do. There may always be one that claims so: attackers can
// reconnect as fast as they are banned. A claim alone expires, but not one of the only peers whose
// proof has already passed the own height.
static bool has_caught_up(struct sync *sync, struct now now)
{
    if (!sync->is_compared || sync->fetching.proof != NULL) {
        sync->doubt_until = MONO_NEVER;
        return false;
    }
    if (sync->doubt_until.ms == MONO_NEVER.ms)
        sync->doubt_until = mono_after(now.mono, SYNC_DOUBT_MS);
    if (mono_is_due(sync->doubt_until, now))
        return !sync_prove_is_promising(sync) &&
               (is_any_checked(sync) || sync->proving.state.tip.height <= sync->own.height);
    return is_any_checked(sync) && sync->proving.peer == 0 &&
           !sync_claim_has_candidate(sync, 0, now);
}

// Claims alone do not end the synced state (docs/protocol.md, section 9), only a proven chain does.
static enum sync_phase phase_now(struct sync *sync, struct now now)
{
    if (sync->peers_count == 0)
        return SYNC_ALONE;
    sync->was_done = sync->was_done || has_caught_up(sync, now);
    if (sync->was_done && !sync->lead.stops_minting)
        return SYNC_DONE;
    if (sync->fetching.proof != NULL)
        return SYNC_FETCHING;
    return sync->proving.peer != 0 ? SYNC_PROVING : SYNC_COMPARING;
}

static struct mono_time deadline(const struct sync *sync, struct now now)
{
    if (sync->peers_count == 0)
        return MONO_NEVER;
    if (sync_feed_is_busy(sync))
        return mono_after(now.mono, sync->fetching.is_waiting ? READY_MS : 0);
    struct mono_time earliest = sync_request_deadline(sync);
    if (!sync->was_done && !mono_is_due(sync->doubt_until, now))
        earliest = mono_min(earliest, sync->doubt_until);
    earliest = mono_min(earliest, sync_prove_deadline(sync, now));
    earliest = mono_min(earliest, sync_fetch_deadline(sync, now));
    earliest = mono_min(earliest, sync_lead_deadline(sync, now));
    earliest = mono_min(earliest, sync_lack_deadline(sync, now));
    earliest = mono_min(earliest, sync_loose_deadline(sync, now));
    // What could not be done now is not retried within the same millisecond.
    return earliest.ms <= now.mono.ms ? mono_after(now.mono, 1) : earliest;
}

// `message` is the answer, or NULL if there was none in time.
static void end_request(struct sync *sync, struct sync_peer *peer,
                        const struct sync_request *request, const struct peer_message *message,
                        struct now now)
{
    switch (request->purpose) {
    case FOR_PROOF_LINKS:
    case FOR_PROOF_HEADERS:
        if (request->number != sync->proving.request)
            return;
        if (message == NULL)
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
        while (peer->number != 0 && sync_request_next_overdue(sync, peer, now, &request))
            end_request(sync, peer, &request, NULL, now);
    }
    if (sync->peers_count > 0) {
        sync_fetch_step(sync, now);
        look_at_claims(sync, now);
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
            .shunned_until = {INT64_MIN},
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

void sync_peer_is_chosen(struct sync *sync, uint32_t number)
{
    struct sync_peer *peer = sync_find_peer(sync, number);
    if (peer != NULL)
        peer->is_chosen = true;
}

void sync_peer_closed(struct sync *sync, uint32_t number, struct now now)
{
    struct sync_peer *peer = sync_find_peer(sync, number);
    if (peer == NULL)
        return;
    if (sync->proving.peer == number)
        sync_prove_pause(sync, now);
    sync_fetch_forget_peer(sync, peer);
    sync_lack_forget_peer(sync, number, now);
    sync_loose_give_up(sync, number);
    *peer = (struct sync_peer){0};
    sync->peers_count--;
    if (sync->peers_count == 0) {
        sync_fetch_clear(sync);
        sync->is_compared = false;
        sync->was_done = false;
        sync->doubt_until = MONO_NEVER;
    }
    step(sync, now);
}

// A new share makes the node request its ancestors, beside the proven chain. Peers have these too.
static bool fetches_far_ahead(const struct sync *sync)
{
    return sync->fetching.proof != NULL && sync->fetching.is_far_ahead;
}

void sync_receive(struct sync *sync, uint32_t number, const struct peer_message *message,
                  struct now now)
{
    struct sync_peer *peer = sync_find_peer(sync, number);
    if (peer == NULL)
        return;
    sync->chain->tip(sync->chain->context, &sync->own);
    if (message->type == PEER_HELLO) {
        peer->has_claim = true;
        peer->claim = message->tip;
        sync_lead_weigh(sync, peer);
        sync_loose_claim(sync, peer);
    } else if (message->type == PEER_LINKS || message->type == PEER_HEADERS ||
               message->type == PEER_BODIES || message->type == PEER_SHARES ||
               message->type == PEER_LOOSE) {
        struct sync_request request;
        sync->is_catching_up = fetches_far_ahead(sync);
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
    // Only here, because one turn of the caller's loop may bring many answers.
    sync->is_catching_up = fetches_far_ahead(sync);
    sync_feed_step(sync, now);
    sync->is_catching_up = false;
    step(sync, now);
}

struct mono_time sync_next_deadline(const struct sync *sync)
{
    return sync->deadline;
}

enum sync_phase sync_phase(const struct sync *sync)
{
    return sync->phase;
}

bool sync_is_catching_up(const struct sync *sync)
{
    return sync->is_catching_up;
}

bool sync_is_far_behind(const struct sync *sync)
{
    return sync->lead.stops_minting;
}

void sync_stats(const struct sync *sync, struct sync_stats *stats)
{
    const struct fetching *fetching = &sync->fetching;
    const struct proving *proving = &sync->proving;
    *stats = sync->stats;
    stats->phase = sync->phase;
    sync_progress_stats(sync, stats);
    stats->target_height = fetching->proof != NULL ? fetching->tip.height : 0;
    stats->proven_height = stats->target_height;
    stats->fetched_height = fetching->fetched_height;
    if (fetching->proof == NULL && proving->peer != 0) {
        stats->target_height = proving->claim.height;
        stats->proven_height = proving->links > 0 ? proving->state.tip.height : 0;
    }
    stats->memory = sizeof *sync + proving->rest.capacity + proving->headers.capacity;
    for (size_t kind = 0; kind < MISSING_KINDS; kind++)
        stats->lacking += sync->lacks.lists[kind].count + sync->batch_lacks.lists[kind].count;
    for (size_t i = 0; i < fetching->count; i++)
        stats->memory += sync_batch_memory(fetching->batches[i]);
}
