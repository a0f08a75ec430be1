// Sends requests to peers, matches their answers, and times them out.
//
// A request times out after SYNC_TIMEOUT_MS plus twice the time that its answer should take at the
// peer's measured rate. That is no fault, and one late answer is then dropped without a penalty. A
// peer that has answered nothing since the request was sent is "silent": others are asked first for
// a minute, or until it answers. Any other answer without a request is penalised.
#include "dht/sync/state.h"

#define BYTES_MS_GUESSED   200   // for a peer that has sent nothing yet
#define BYTES_MS_MIN       16    // bounds the time-out that a slow peer can earn
#define MEASURED_BYTES_MIN 16384 // a smaller answer shows the latency, not the rate
#define SILENT_MS          60000

// The message for each purpose, and the number of items that it asks for if it names no ids.
static const struct {
    enum peer_message_type type;
    uint32_t max;
} requested[] = {
    [FOR_PROOF_LINKS] = {PEER_GET_LINKS, CHAIN_SKELETONS_MAX},
    [FOR_PROOF_HEADERS] = {PEER_GET_HEADERS, CHAIN_HEADERS_MAX},
    [FOR_BATCH_BODIES] = {PEER_GET_BODIES, 0},
    [FOR_BATCH_SHARES] = {PEER_GET_SHARES, 0},
    [FOR_LACKING_SHARES] = {PEER_GET_SHARES, 0},
    [FOR_LACKING_BODIES] = {PEER_GET_BODIES, 0},
    [FOR_LACKING_HEADERS] = {PEER_GET_HEADERS, CHAIN_HEADERS_MAX},
    [FOR_LOOSE_IDS] = {PEER_GET_LOOSE, 0},
    [FOR_LOOSE_BODIES] = {PEER_GET_BODIES, 0},
    [FOR_LOOSE_SHARES] = {PEER_GET_SHARES, 0},
};

static void remove_request(struct sync_peer *peer, struct sync_request *request)
{
    request->number = 0;
    peer->requests_count--;
}

size_t sync_request_count(const struct sync_peer *peer, enum purpose first, enum purpose last)
{
    size_t count = 0;
    for (size_t i = 0; peer->requests_count > 0 && i < REQUESTS_PEER_MAX; i++) {
        const struct sync_request *request = &peer->requests[i];
        count += request->number != 0 && request->purpose >= first && request->purpose <= last;
    }
    return count;
}

// Requests that timed out here may still be in the peer's queue. If that overflows, the peer drops
// the oldest request. One request is always allowed, because only its answer shows that the queue
// is empty.
bool sync_request_has_room(const struct sync_peer *peer)
{
    return peer->requests_count == 0 ||
           peer->requests_count + peer->late_queued < REQUESTS_PEER_MAX;
}

bool sync_request_can(const struct sync_peer *peer, struct now now)
{
    return peer->number != 0 && mono_is_due(peer->full_until, now) && sync_request_has_room(peer);
}

bool sync_request_is_silent(const struct sync_peer *peer, struct now now)
{
    return !mono_is_due(peer->silent_until, now);
}

bool sync_request_send(struct sync *sync, struct sync_peer *peer, const struct request_spec *spec,
                       struct now now)
{
    struct sync_request *request = peer->requests;
    if (!sync_request_can(peer, now))
        return false;
    while (request->number != 0)
        request++;
    uint32_t number = sync->last_request + 1;
    if (number == 0) // 0 marks a free entry
        number = 1;
    struct peer_message message = {
        .type = requested[spec->purpose].type,
        .request = number,
        .max = requested[spec->purpose].max,
        .wanted = spec->wanted,
        .ids = {(const uint8_t *)spec->ids, spec->ids_count * sizeof *spec->ids},
    };
    struct shared_bytes *bytes = peer_message_pack(&message);
    bool is_sent = bytes != nullptr && sync->events.send(sync->events.context, peer->number,
                                                         TRANSPORT_LANE_SHARE, message.type, bytes);
    shared_bytes_release(bytes);
    if (!is_sent) {
        peer->full_until = mono_after(now.mono, FULL_RETRY_MS);
        return false;
    }
    uint32_t rate = peer->bytes_ms == 0 ? BYTES_MS_GUESSED : peer->bytes_ms;
    rate = rate < BYTES_MS_MIN ? BYTES_MS_MIN : rate;
    int64_t timeout_ms = SYNC_TIMEOUT_MS + (int64_t)(2 * spec->bytes_expected / rate);
    sync->last_request = number;
    peer->requests_count++;
    sync->stats.requests++;
    *request = (struct sync_request){
        .number = number,
        .purpose = spec->purpose,
        .batch = spec->batch,
        .ids_count = spec->ids_count,
        .sent = now.mono,
        .deadline = mono_after(now.mono, timeout_ms),
    };
    return true;
}

bool sync_request_answered(struct sync *sync, struct sync_peer *peer,
                           const struct peer_message *message, struct now now,
                           struct sync_request *taken)
{
    size_t bytes = message->items.size + message->ids.size;
    sync->stats.bytes_fetched += bytes;
    for (size_t i = 0; i < REQUESTS_PEER_MAX; i++) {
        struct sync_request *request = &peer->requests[i];
        if (request->number == 0 || request->number != message->request)
            continue;
        if (peer_message_answer(requested[request->purpose].type) != message->type)
            break;
        *taken = *request;
        remove_request(peer, request);
        peer->late_queued = 0; // a peer answers in order, so older requests have left its queue
        peer->answered_at = now.mono;
        peer->silent_until = now.mono;
        if (bytes < MEASURED_BYTES_MIN)
            return true;
        int64_t ms = now.mono.ms - taken->sent.ms;
        size_t rate = bytes / (size_t)(ms > 0 ? ms : 1) + 1;
        peer->bytes_ms =
            (uint32_t)(peer->bytes_ms == 0 ? rate : (3 * (size_t)peer->bytes_ms + rate) / 4);
        return true;
    }
    // The answer to a request that timed out may still arrive.
    if (peer->late == 0) {
        sync_blame(sync, peer->number, PEER_FAULT_BAD_ANSWER, now);
        return false;
    }
    peer->late--;
    peer->late_queued -= peer->late_queued > 0;
    peer->answered_at = now.mono;
    peer->silent_until = now.mono;
    return false;
}

bool sync_request_next_overdue(struct sync *sync, struct sync_peer *peer, struct now now,
                               struct sync_request *taken)
{
    for (size_t i = 0; peer->requests_count > 0 && i < REQUESTS_PEER_MAX; i++) {
        struct sync_request *request = &peer->requests[i];
        if (request->number == 0 || !mono_is_due(request->deadline, now))
            continue;
        *taken = *request;
        remove_request(peer, request);
        peer->late++;
        peer->late_queued++;
        sync->stats.time_outs++;
        // A peer that answers other requests is only slow.
        if (peer->answered_at.ms <= taken->sent.ms)
            peer->silent_until = mono_after(now.mono, SILENT_MS);
        return true;
    }
    return false;
}

struct mono_time sync_request_deadline(const struct sync *sync)
{
    struct mono_time earliest = MONO_NEVER;
    for (size_t i = 0; i < sync->slots_used; i++) {
        const struct sync_peer *peer = &sync->peers[i];
        for (size_t k = 0; peer->requests_count > 0 && k < REQUESTS_PEER_MAX; k++) {
            const struct sync_request *request = &peer->requests[k];
            if (request->number != 0)
                earliest = mono_min(earliest, request->deadline);
        }
    }
    return earliest;
}

uint64_t sync_hash_ahead(const struct sync *sync, enum peer_message_type type,
                         const struct bytes_view *item, uint64_t before)
{
    const uint8_t *header = peer_item_header(type, item);
    if (header == nullptr || sync->chain->hash_ahead == nullptr)
        return before;
    return sync->chain->hash_ahead(sync->chain->context, header);
}

bool sync_is_ready(const struct sync *sync, uint64_t hashes)
{
    return sync->chain->is_ready == nullptr || sync->chain->is_ready(sync->chain->context, hashes);
}
