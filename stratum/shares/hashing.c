#include "stratum/shares/hashing.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "stratum/admission/admission.h"
#include "stratum/connections/connections.h"
#include "stratum/feeds/feeds.h"

#define SESSION_PENDING_MAX 32

struct pending {
    bool is_used;
    uint32_t serial; // a late result must not match another submit in the same slot
    uint32_t next_free;
    uint64_t session;
    struct channel_id channel;
    struct submit submit;
    struct user_name user; // a copy, because the session can close
    bool is_user_known;
};

bool hashing_has_header(const struct hashing *hashing, const uint8_t header[HEADER_SIZE])
{
    for (uint32_t i = 0; i < hashing->capacity; i++) {
        const struct pending *pending = &hashing->pending[i];
        if (pending->is_used && memcmp(pending->submit.header, header, HEADER_SIZE) == 0)
            return true;
    }
    return false;
}

void hashing_free(struct stratum *stratum)
{
    const struct hashing *hashing = &stratum->hashing;
    for (uint32_t i = 0; i < hashing->capacity; i++) {
        if (hashing->pending[i].is_used)
            engine_release_job(stratum, hashing->pending[i].submit.sent.job);
    }
    free(hashing->pending);
}

static bool grow_pending(struct hashing *hashing, uint32_t capacity_max)
{
    uint32_t capacity = hashing->capacity == 0 ? 16 : hashing->capacity * 2;
    capacity = capacity < capacity_max ? capacity : capacity_max;
    if (capacity <= hashing->capacity)
        return false;
    struct pending *pending = memory_resize(hashing->pending, capacity, sizeof(*pending));
    memset(pending + hashing->capacity, 0, (capacity - hashing->capacity) * sizeof(*pending));
    for (uint32_t i = hashing->capacity; i < capacity; i++) {
        pending[i].next_free = hashing->first_free;
        hashing->first_free = i + 1;
    }
    hashing->pending = pending;
    hashing->capacity = capacity;
    return true;
}

// The limit per session falls as the queue fills, so that heavy users leave room for others. It is
// at least one while the queue has room.
bool hashing_has_room(const struct session *session)
{
    const struct stratum *stratum = session->engine;
    uint64_t most = guests_part(&session->peer, stratum->config.hashes_pending_max);
    uint64_t count = stratum->hashing.count;
    // Submits without a job need no hash.
    if (!stratum->algorithm->is_slow || !session_has_miner(session))
        return true;
    return count < most &&
           session->hashes_pending < (SESSION_PENDING_MAX * (most - count) + most - 1) / most;
}

bool hashing_request(struct channel *channel, const struct submit *submit)
{
    struct stratum *stratum = channel->session->engine;
    struct hashing *hashing = &stratum->hashing;
    if (hashing->first_free == 0 && !grow_pending(hashing, stratum->config.hashes_pending_max))
        return false;
    uint32_t index = hashing->first_free - 1;
    struct pending *pending = &hashing->pending[index];
    hashing->first_free = pending->next_free;
    hashing->count++;
    channel->session->hashes_pending++;
    submit->sent.job->work->feed->hashes_pending++;
    pending->is_used = true;
    pending->serial++;
    pending->session = channel->session->id;
    pending->channel = channel->id;
    pending->submit = *submit;
    pending->is_user_known = submit->user != nullptr;
    if (submit->user != nullptr)
        pending->user = *submit->user;
    uint64_t token = (uint64_t)pending->serial << 32 | (index + 1);
    stratum->events.hash_wanted(stratum->events.context, token, submit->header);
    return true;
}

void hashing_update_waiting(struct session *session)
{
    struct waiting_list *list = &session->engine->hashing.waiting[session->peer.is_guest];
    struct unread_bytes *unread = session->unread;
    if (unread == nullptr)
        return;
    if (unread->is_waiting)
        TAILQ_REMOVE(list, unread, waiting);
    unread->is_waiting = session->state != SESSION_CLOSED && unread->at < unread->size &&
                         session->hashes_pending == 0;
    if (unread->is_waiting)
        TAILQ_INSERT_TAIL(list, unread, waiting);
}

// The next session that waits because the queue was full. nullptr if none has room.
static struct session *next_waiting(const struct stratum *stratum)
{
    const struct unread_bytes *first = TAILQ_FIRST(&stratum->hashing.waiting[false]);
    if (first == nullptr)
        first = TAILQ_FIRST(&stratum->hashing.waiting[true]);
    return first != nullptr && hashing_has_room(first->session) ? first->session : nullptr;
}

// The queue has room again. Sessions without a pending hash come first, in turn, then the session
// whose hash has arrived.
static void let_in(struct stratum *stratum, struct session *session, uint32_t count_before)
{
    const struct hashing *hashing = &stratum->hashing;
    uint32_t most = stratum->config.hashes_pending_max;
    uint32_t guests_most = guests_part(&(struct stratum_peer){.is_guest = true}, most);
    bool was_full =
        count_before == most || (count_before == guests_most && stratum->guests.count > 0);
    while (was_full && hashing->count < count_before) {
        struct session *next = next_waiting(stratum);
        if (next == nullptr)
            break;
        receive_unread(next);
    }
    if (session != nullptr && session->unread != nullptr && session->state != SESSION_CLOSED)
        receive_unread(session);
}

void hashing_answer(struct stratum *stratum, uint64_t token, const struct hash256 *hash)
{
    struct hashing *hashing = &stratum->hashing;
    uint32_t count_before = hashing->count;
    uint32_t index = (uint32_t)token - 1;
    if (index >= hashing->capacity || !hashing->pending[index].is_used ||
        hashing->pending[index].serial != token >> 32)
        return;
    struct pending pending = hashing->pending[index];
    hashing->pending[index].is_used = false;
    hashing->pending[index].next_free = hashing->first_free;
    hashing->first_free = index + 1;
    hashing->count--;
    struct channel *channel = engine_channel(stratum, pending.channel);
    struct session *session = engine_session(stratum, pending.session);
    if (session != nullptr)
        session->hashes_pending--;
    pending.submit.sent.job->work->feed->hashes_pending--;
    pending.submit.user = pending.is_user_known ? &pending.user : nullptr;
    submit_finish(stratum, channel, &pending.submit, hash);
    engine_release_job(stratum, pending.submit.sent.job);
    let_in(stratum, session, count_before);
}
