// Brings new work to the miners, a few in each turn. Writing to thousands takes a tenth of a
// second; meanwhile shares and the daemon's next template arrive, and the remaining miners get the
// newer work instead.
#include <stdlib.h>
#include "node/base/memory.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/jobs.h"

bool offer_is_owed(const struct channel *channel)
{
    return channel->is_offered || (channel->is_mining && channel->feed->offer > channel->offer);
}

bool offer_is_clean(const struct channel *channel)
{
    return channel->is_job_clean ||
           (channel->is_mining && channel->feed->clean_offer > channel->offer);
}

// Miners on an old block come first, because they lose all their work. The others lose only fees.
static enum rank_class offer(struct stratum *stratum, struct channel *channel)
{
    channel->is_offered = offer_is_owed(channel);
    channel->is_job_clean = offer_is_clean(channel);
    channel->offer = stratum->offers.count;
    if (!channel->is_offered)
        return RANK_NONE;
    return channel->is_job_clean ? RANK_FIRST : RANK_LATER;
}

// A miner that is already queued is queued again only if it now needs a clean job. Its old entry is
// skipped later.
static enum rank_class offer_if_new(struct stratum *stratum, struct channel *channel)
{
    bool was_offered = channel->is_offered, was_clean = channel->is_job_clean;
    enum rank_class class = offer(stratum, channel);
    return was_offered && was_clean == channel->is_job_clean ? RANK_NONE : class;
}

// The shares of a large site fill most of each turn, so its jobs get a larger part.
static size_t jobs_per_turn(const struct stratum *stratum)
{
    size_t part = engine_miners(stratum) / STRATUM_OFFER_TURNS;
    return part > STRATUM_JOBS_PER_TURN ? part : STRATUM_JOBS_PER_TURN;
}

// At a large site, similar miners of a proxy stay together, so that they need few writes.
static void extend_queue(struct stratum *stratum, struct channel *const *channels, size_t count,
                         rank_choose *choose)
{
    const struct channel_ranking old = stratum->offers.queue;
    const struct channel_ranking added = rank_channels(
        stratum, channels, count, choose, jobs_per_turn(stratum) > STRATUM_JOBS_PER_TURN);
    if (added.count == 0) {
        free(added.items);
        return;
    }
    size_t next_old = stratum->offers.next, next_added = 0;
    struct channel_ranking both = {.count = old.count - next_old + added.count,
                                   .first_count = added.first_count};
    both.first_count += old.first_count > next_old ? old.first_count - next_old : 0;
    both.items = memory_resize(nullptr, both.count + 1, sizeof(*both.items));
    for (size_t i = 0; i < both.count; i++) {
        bool is_old =
            next_added == added.count ||
            (next_old < old.count && old.items[next_old].key <= added.items[next_added].key);
        both.items[i] = is_old ? old.items[next_old++] : added.items[next_added++];
    }
    free(old.items);
    free(added.items);
    stratum->offers.queue = both;
    stratum->offers.next = 0;
}

size_t offer_queue_some(struct stratum *stratum, struct channel *const *channels, size_t count)
{
    extend_queue(stratum, channels, count, offer_if_new);
    return count;
}

void offer_end_search(struct stratum *stratum)
{
    stratum->offers.seeks_clean = false;
}

void offer_work(struct stratum *stratum, struct stratum_feed *feed, bool is_clean)
{
    feed->offer = ++stratum->offers.count;
    if (is_clean)
        feed->clean_offer = feed->offer;
    if (feed == stratum->own)
        walk_begin(stratum, WALK_OFFER);
    else
        walk_feed(stratum, WALK_OFFER, feed->miners, WALK_LOOK);
    stratum->offers.seeks_clean |= is_clean && stratum->walks[WALK_OFFER].state != WALK_IDLE;
    // All connections to another pool can get a new block in the same turn.
    if (feed != stratum->own && !walk_has_time(stratum, jobs_per_turn(stratum), WALK_MOVE))
        return;
    stratum->effort_spent += jobs_per_turn(stratum) * WALK_MOVE;
    offer_continue(stratum);
}

void offer_restore(struct stratum *stratum)
{
    struct walk_step step;
    for (struct stratum_walk walk = {}; !walk.is_done;) {
        walk_list(stratum, &walk, &step);
        extend_queue(stratum, step.channels, step.count, offer);
    }
}

// Fetches the state of the next miners while the kernel sends a job. Each step reads what the one
// before has fetched for the same miner: the session, then the channel, then its earlier jobs.
static void prefetch_next(const struct stratum *stratum)
{
    const struct offers *offers = &stratum->offers;
    if (offers->queue.count - offers->next < 3)
        return;
    const struct ranked *next = offers->queue.items + offers->next;
    engine_prefetch(stratum, next[2].channel.number);
    engine_prefetch_channel(engine_channel(stratum, next[1].channel));
    const struct channel *channel = engine_channel(stratum, next[0].channel);
    if (channel != nullptr)
        sent_jobs_prefetch_roots(&channel->jobs);
}

// An event handler may set newer work, which replaces the queue. The job of one channel can serve
// its whole group, whose other members cost less.
void offer_continue(struct stratum *stratum)
{
    struct offers *offers = &stratum->offers;
    const struct channel_ranking *queue = &offers->queue;
    size_t sent_max = jobs_per_turn(stratum);
    uint64_t jobs_end = stratum->totals.jobs_sent + sent_max + STRATUM_LINES_AT_ONCE / 2;
    for (size_t sent = 0, seen = 0;
         sent < sent_max && seen < STRATUM_LINES_AT_ONCE && stratum->totals.jobs_sent < jobs_end &&
         offers->next < queue->count;
         seen++) {
        struct channel *channel = engine_channel(stratum, queue->items[offers->next++].channel);
        if (channel == nullptr || !channel->is_offered)
            continue;
        prefetch_next(stratum);
        channel->is_offered = false;
        assign_job(channel, false);
        sent++;
    }
    if (offers->next < queue->count)
        return;
    free(queue->items);
    offers->queue = (struct channel_ranking){.items = nullptr};
    offers->next = 0;
}

void stratum_defer_jobs(struct stratum *stratum, bool is_deferred)
{
    stratum->are_jobs_deferred = is_deferred;
}

bool stratum_owes_clean_jobs(const struct stratum *stratum)
{
    return stratum->offers.seeks_clean || stratum->offers.next < stratum->offers.queue.first_count;
}
