#include "stratum/v2/session.h"

#include "node/base/memory.h"
#include "stratum/connections/connections.h"
#include "stratum/feeds/feeds.h"
#include "stratum/shares/submit.h"

void engine_enter(struct stratum *stratum, struct now now)
{
    stratum->depth++;
    if (stratum->totals.connections == 0 && stratum->totals.works == 0) {
        rate_init(&stratum->rate, now.mono);
        rate_init(&stratum->pool_rate, now.mono);
        rate_init(&stratum->foreign_rate, now.mono);
        stratum->housekeeping_at.ms = now.mono.ms + HOUSEKEEPING_MS;
    }
    // The clock must not go back within one call, whatever time an event handler passes.
    if (now.mono.ms >= stratum->now.mono.ms)
        stratum->now = now;
}

static void bury_closed(struct stratum *stratum)
{
    struct session *session = stratum->closed;
    struct channel *channel = stratum->channels_closed;
    stratum->closed = nullptr;
    stratum->channels_closed = nullptr;
    while (channel != nullptr) {
        struct channel *next = channel->v2->next_closed;
        v2_channel_free(channel);
        channel = next;
    }
    while (session != nullptr) {
        struct session *next = session->next_closed;
        if (resume_is_possible(session))
            resume_park(session);
        else
            session_free(session);
        session = next;
    }
}

void engine_leave(struct stratum *stratum)
{
    // Event handlers can cause new output and close others.
    while (stratum->depth == 1 && (stratum->batch.count > 0 || stratum->acknowledged != nullptr ||
                                   stratum->out_session != nullptr || stratum->closed != nullptr ||
                                   stratum->channels_closed != nullptr)) {
        if (stratum->closed != nullptr || stratum->channels_closed != nullptr)
            gather_check(stratum);
        v2_job_write_batch(stratum);
        v2_share_acknowledge(stratum);
        session_flush(stratum);
        if (stratum->acknowledged == nullptr && stratum->batch.count == 0)
            bury_closed(stratum);
    }
    stratum->depth--;
}

struct session *engine_session(const struct stratum *stratum, uint64_t id)
{
    size_t slot = (size_t)(id & ((1u << SESSION_SLOT_BITS) - 1));
    if (slot >= stratum->slots_count)
        return nullptr;
    struct session *session = stratum->slots[slot];
    return session != nullptr && session->id == id ? session : nullptr;
}

void engine_prefetch(const struct stratum *stratum, uint64_t id)
{
    size_t slot = (size_t)(id & ((1u << SESSION_SLOT_BITS) - 1));
    if (slot < stratum->slots_count && stratum->slots[slot] != nullptr)
        memory_prefetch(stratum->slots[slot], sizeof(struct session));
}

// The part for Stratum V2 stands behind the channel.
void engine_prefetch_channel(const struct channel *channel)
{
    if (channel != nullptr)
        memory_prefetch(channel, sizeof(*channel) + sizeof(*channel->v2));
}

struct channel *engine_channel(const struct stratum *stratum, struct channel_id id)
{
    size_t slot = (size_t)(id.number & ((1u << SESSION_SLOT_BITS) - 1));
    struct session *session = slot < stratum->slots_count ? stratum->slots[slot] : nullptr;
    if (session == nullptr || session->id == id.number)
        return session != nullptr ? &session->channel : nullptr;
    return v2_channel_find_id(session, id);
}

uint64_t stratum_session_of(const struct stratum *stratum, struct channel_id id)
{
    const struct channel *channel = stratum->judged;
    if (channel == nullptr || channel->id.number != id.number || channel->is_closed)
        channel = engine_channel(stratum, id);
    return channel != nullptr ? channel->session->id : 0;
}

struct channel_id stratum_v1_channel(uint64_t session)
{
    return (struct channel_id){session};
}

// A binary search without branches on the comparisons, half of which the processor would
// mispredict.
size_t engine_find_place(const uint64_t *numbers, size_t first, size_t end, uint64_t wanted)
{
    if (first == end)
        return end;
    for (size_t count = end - first; count > 1; count -= count / 2)
        first += count / 2 * (size_t)(numbers[first + count / 2] < wanted);
    return first + (size_t)(numbers[first] < wanted);
}

size_t engine_miners(const struct stratum *stratum)
{
    return stratum->slots_used + stratum->channels_further;
}

struct entrance *engine_entrance(struct stratum *stratum, bool is_guest)
{
    return is_guest ? &stratum->guests.entrance : &stratum->entrance;
}

void engine_release_work(struct stratum *stratum, struct workbase *work)
{
    if (work == nullptr || --work->refs > 0)
        return;
    stratum->totals.works--;
    work->feed->events.work_released(work->feed->events.context, work->owner);
    feed_release(work->feed);
    workbase_free(work);
}
