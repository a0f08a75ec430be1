// Brings new work to the miners, a few in each turn. Writing to thousands takes a tenth of a
// second; meanwhile shares and the daemon's next template arrive, and the rest of the miners get
// the newer work instead.
#include <stdlib.h>
#include "node/base/memory.h"
#include "stratum/engine.h"

struct offered_work {
    const struct stratum_feed *feed; // NULL: there is no new work
    bool is_clean;
};

// A miner on an old block loses all of its work, any other only fees.
static enum rank_class offer(void *context, struct channel *channel)
{
    const struct offered_work *work = context;
    if (channel->feed == work->feed && channel->is_mining) {
        channel->is_offered = true;
        channel->is_job_clean |= work->is_clean;
    }
    if (!channel->is_offered)
        return RANK_NONE;
    return channel->is_job_clean ? RANK_FIRST : RANK_LATER;
}

static void make_queue(struct stratum *stratum, struct offered_work work)
{
    size_t count;
    struct channel **channels = rank_list_channels(stratum, &count);
    free(stratum->offers.queue.items);
    stratum->offers =
        (struct offers){.queue = rank_channels(stratum, channels, count, offer, &work)};
    free(channels);
}

// A miner that waits already needs another place only for a new block. Its old place is skipped.
static enum rank_class offer_if_new(void *context, struct channel *channel)
{
    bool was_offered = channel->is_offered, was_clean = channel->is_job_clean;
    enum rank_class class = offer(context, channel);
    return was_offered && was_clean == channel->is_job_clean ? RANK_NONE : class;
}

// A site can have hundreds of connections to another pool, so the work of one visits only its
// miners.
static void extend_queue(struct stratum *stratum, struct offered_work work)
{
    const struct channel_ranking old = stratum->offers.queue;
    const struct channel_ranking added =
        rank_channels(stratum, work.feed->miners, work.feed->miners_count, offer_if_new, &work);
    size_t next_old = stratum->offers.next, next_added = 0;
    struct channel_ranking both = {.count = old.count - next_old + added.count,
                                   .first_count = added.first_count};
    both.first_count += old.first_count > next_old ? old.first_count - next_old : 0;
    both.items = memory_resize(NULL, both.count + 1, sizeof(*both.items));
    for (size_t i = 0; i < both.count; i++) {
        bool is_old =
            next_added == added.count ||
            (next_old < old.count && old.items[next_old].key <= added.items[next_added].key);
        both.items[i] = is_old ? old.items[next_old++] : added.items[next_added++];
    }
    free(old.items);
    free(added.items);
    stratum->offers = (struct offers){.queue = both};
}

void offer_work(struct stratum *stratum, const struct stratum_feed *feed, bool is_clean)
{
    if (feed == stratum->own)
        make_queue(stratum, (struct offered_work){feed, is_clean});
    else
        extend_queue(stratum, (struct offered_work){feed, is_clean});
    offer_continue(stratum);
}

void offer_restore(struct stratum *stratum)
{
    make_queue(stratum, (struct offered_work){.feed = NULL});
}

static int compare_connections(const void *a, const void *b)
{
    uint64_t left = ((const struct ranked *)a)->channel.number << (64 - SESSION_SLOT_BITS);
    uint64_t right = ((const struct ranked *)b)->channel.number << (64 - SESSION_SLOT_BITS);
    return (left > right) - (left < right);
}

// Returns the number of jobs for this turn. The shares of a large site fill most of each turn, so
// its jobs get a larger part. They are ordered by connection, so that a proxy gets one write.
static size_t prepare_turn(struct offers *offers)
{
    const struct channel_ranking *queue = &offers->queue;
    size_t part = queue->count / STRATUM_OFFER_TURNS;
    if (part <= STRATUM_JOBS_PER_TURN)
        return STRATUM_JOBS_PER_TURN;
    size_t class_end = offers->next < queue->first_count ? queue->first_count : queue->count;
    size_t left = class_end - offers->next;
    qsort(queue->items + offers->next, part < left ? part : left, sizeof(*queue->items),
          compare_connections);
    return part;
}

// An event handler may set newer work, which replaces the queue.
void offer_continue(struct stratum *stratum)
{
    struct offers *offers = &stratum->offers;
    const struct channel_ranking *queue = &offers->queue;
    size_t sent_max = prepare_turn(offers), seen_max = sent_max + STRATUM_MINERS_PER_TURN;
    for (size_t sent = 0, seen = 0;
         sent < sent_max && seen < seen_max && offers->next < queue->count; seen++) {
        struct channel *channel = engine_channel(stratum, queue->items[offers->next++].channel);
        if (channel == NULL || !channel->is_offered)
            continue;
        if (offers->next < queue->count)
            engine_prefetch_channel(engine_channel(stratum, queue->items[offers->next].channel));
        channel->is_offered = false;
        assign_job(channel, false);
        sent++;
    }
    if (offers->next < queue->count)
        return;
    free(queue->items);
    *offers = (struct offers){.next = 0};
}

void stratum_defer_jobs(struct stratum *stratum, bool is_deferred)
{
    stratum->are_jobs_deferred = is_deferred;
}

bool stratum_owes_clean_jobs(const struct stratum *stratum)
{
    return stratum->offers.next < stratum->offers.queue.first_count;
}
