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
    free(stratum->offers.queue.items);
    stratum->offers = (struct offers){.queue = rank_channels(stratum, offer, &work)};
}

void offer_work(struct stratum *stratum, const struct stratum_feed *feed, bool is_clean)
{
    make_queue(stratum, (struct offered_work){feed, is_clean});
    offer_continue(stratum);
}

void offer_restore(struct stratum *stratum)
{
    make_queue(stratum, (struct offered_work){.feed = NULL});
}

static int compare_indexes(const void *a, const void *b)
{
    const struct ranked *left = a, *right = b;
    return (left->index > right->index) - (left->index < right->index);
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
          compare_indexes);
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
        if (offers->next < queue->count)
            engine_prefetch(stratum, queue->items[offers->next].channel.number);
        if (channel == NULL || !channel->is_offered)
            continue;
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
