// Feeds: the sources of jobs. The node's own work is one, and so is each connection to another
// pool. A miner takes its jobs from one feed and can change to another on the same connection. Each
// share goes to the feed of its job, wherever the miner is by then. The *owner* of a feed is the
// code that opened it.
//
// A feed of another pool is WAITING from stratum_feed_open on, WORKING from its first work on, and
// CLOSED after stratum_feed_close. Its era counts the clean works; jobs of earlier eras go stale.
//
// Invariants:
// - Each miner is assigned to exactly one feed, and a closed feed has no miners. It may
//   also take jobs from the node's own feed (split.c).
// - `assigned` lags behind the feed of a miner's list only until WALK_CHOOSE or its next job.
// - No two miners of a feed can build the same coinbase, or they would repeat each other's hashes.
// - Jobs keep their feed in memory, but a closed feed reports no share to its former owner.
#include <stdlib.h>
#include "node/base/memory.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/jobs.h"

#define NOT_DIVERTED_MS 600000

static void begin_list(struct stratum_feed *feed)
{
    feed->miners = memory_new(1, sizeof(*feed->miners));
    feed->miners->feed = feed;
}

static void free_list(struct feed_miners *list)
{
    spaces_free(list->spaces);
    free(list->items);
    free(list);
}

struct stratum_feed *stratum_feed_open(const struct stratum_feed_events *events)
{
    struct stratum_feed *feed = memory_new(1, sizeof(*feed));
    feed->refs = 1;
    feed->events = *events;
    begin_list(feed);
    return feed;
}

struct stratum_feed *feed_hold(struct stratum_feed *feed)
{
    feed->refs++;
    return feed;
}

void feed_release(struct stratum_feed *feed)
{
    if (feed == nullptr || --feed->refs > 0)
        return;
    free_list(feed->miners);
    free(feed);
}

// Bytes of the extranonce in the work of another pool; 0 for the node's own work, and without work.
static size_t room_of(const struct stratum_feed *feed)
{
    const struct workbase *work = feed->work;
    return work != nullptr && work->received != nullptr ? workbase_extranonce_size(work) : 0;
}

// Returns the feed's room. A feed without work is assumed to get the room that another pool left
// most recently.
static size_t likely_room(const struct stratum *stratum, const struct stratum_feed *feed)
{
    size_t room = feed->work != nullptr ? room_of(feed) : stratum->foreign_room;
    return room > 0 ? room : COINBASE_EXTRANONCE_SIZE;
}

void feed_join(struct channel *channel, struct stratum_feed *feed)
{
    channel->assigned = feed_hold(feed);
    if (feed == channel->session->engine->own)
        return;
    struct feed_miners *list = feed->miners;
    list->items = memory_grow(list->items, list->count, &list->capacity, sizeof(struct channel *));
    channel->list = list;
    channel->feed_index = (uint32_t)list->count++;
    list->items[channel->feed_index] = channel;
    needs_count(channel);
    spaces_add(channel, likely_room(channel->session->engine, feed));
}

void feed_unlist(struct channel *channel)
{
    struct feed_miners *list = channel->list;
    if (list == nullptr)
        return;
    spaces_remove(channel);
    struct channel *last = list->items[--list->count];
    last->feed_index = channel->feed_index;
    list->items[last->feed_index] = last;
    channel->list = nullptr;
    if (list->count == 0 && list->dismissal != DISMISSAL_NONE)
        free_list(list);
}

static void report_leaving(const struct stratum *stratum, struct stratum_feed *feed)
{
    feed->used_until = mono_after(stratum->now.mono, FEED_UNDER_WAY_MS);
    if (feed->events.miner_left != nullptr)
        feed->events.miner_left(feed->events.context);
}

void feed_leave(struct channel *channel)
{
    if (channel->list == nullptr)
        return;
    feed_unlist(channel);
    report_leaving(channel->session->engine, channel->assigned);
}

void feed_move(struct channel *channel, struct stratum_feed *feed)
{
    struct stratum_feed *before = channel->assigned;
    if (before == feed && (channel->list == nullptr || channel->list->feed == feed))
        return;
    bool was_held = !split_has_work(channel);
    channel->is_diverted = channel->is_diverted && feed != channel->session->engine->own;
    feed_leave(channel);
    feed_join(channel, feed);
    bool has_changed = split_choose(channel) || was_held;
    feed_release(before);
    if (has_changed)
        assign_job(channel, true);
}

// The reason is copied first, because feed_move can free the list that holds it.
static void return_or_refuse(struct channel *channel)
{
    const struct error reason = channel->list->reason;
    struct stratum_mismatch mismatch = channel->list->mismatch;
    mismatch.reason = reason.text;
    feed_move(channel, channel->list->feed);
    if (!split_has_work(channel) && !channel->is_diverted)
        needs_refuse(channel, &mismatch);
}

static void disconnect_unserved(struct channel *channel)
{
    turned_away_add(channel, REBUFF_NO_WORK);
    channel_end(channel, STRATUM_CLOSE_PAUSED);
}

bool feed_settle(struct channel *channel)
{
    const struct feed_miners *list = channel->list;
    if (list == nullptr || list->feed == channel->assigned)
        return false;
    if (list->dismissal == DISMISSAL_END_DIVERSION)
        notes_set(channel->session, NOTE_NOT_DIVERTED, 1, NOT_DIVERTED_MS);
    if (list->dismissal == DISMISSAL_DISCONNECT)
        disconnect_unserved(channel);
    else if (list->dismissal == DISMISSAL_REFUSE)
        return_or_refuse(channel);
    else
        feed_move(channel, list->feed);
    return true;
}

// A miner that may be refused still shows its old feed, so that the owner gives it no new one.
const struct stratum_feed *feed_shown(const struct channel *channel)
{
    const struct feed_miners *list = channel->list;
    if (list == nullptr || list->dismissal == DISMISSAL_RETURN)
        return nullptr;
    return list->dismissal == DISMISSAL_NONE ? list->feed : channel->assigned;
}

bool feed_shows_diverted(const struct channel *channel)
{
    return channel->is_diverted &&
           (channel->list == nullptr || channel->list->dismissal != DISMISSAL_RETURN);
}

// Moves all miners of `from` at once. With DISMISSAL_NONE, `to` must be a feed without miners. With
// any other dismissal, `to` is the node's own feed.
static void move_all(struct stratum *stratum, struct stratum_feed *from, struct stratum_feed *to,
                     enum dismissal dismissal)
{
    struct feed_miners *list = from->miners;
    if (list->count == 0)
        return;
    begin_list(from);
    list->feed = to;
    list->dismissal = dismissal;
    if (dismissal == DISMISSAL_NONE) {
        free_list(to->miners);
        to->miners = list;
    }
    report_leaving(stratum, from);
    walk_feed(stratum, WALK_CHOOSE, list, WALK_MOVE);
}

static bool has_space_for(const struct stratum_feed *feed, const struct channel *channel)
{
    return spaces_check(feed->miners, channel, likely_room(channel->session->engine, feed));
}

bool feed_prepare(struct channel *channel)
{
    struct stratum_feed *feed = channel->feed;
    size_t room = room_of(feed);
    if (feed == channel->session->engine->own) // The node's own work has space for all.
        return extranonce_adapt(channel, room);
    if (!has_space_for(feed, channel)) {
        feed_move(channel, channel->session->engine->own); // The owner chooses another feed for it.
        return false;
    }
    return extranonce_adapt(channel, room);
}

static void set_work(struct stratum *stratum, struct stratum_feed *feed, struct workbase *work)
{
    struct workbase *before = feed->work;
    feed->work = work;
    if (before != nullptr)
        workbase_replace(before, work);
    if (feed != stratum->own && before == nullptr && work != nullptr)
        stratum->feeds_working++;
    if (feed != stratum->own && before != nullptr && work == nullptr)
        stratum->feeds_working--;
    if (room_of(feed) > 0)
        stratum->foreign_room = room_of(feed);
    // Diverted miners have feeds of their own, and may be mining solo until its first work.
    bool is_awaited =
        before == nullptr && feed->miners->count > 0 && feed->miners->items[0]->is_diverted;
    if (stratum->split_percent > 0 || is_awaited)
        walk_feed(stratum, WALK_CHOOSE, feed->miners, WALK_LOOK);
    if (feed == stratum->own && (before == nullptr) != (work == nullptr) &&
        stratum->split_percent > 0)
        walk_begin(stratum, WALK_CHOOSE);
    engine_release_work(stratum, before);
}

void stratum_set_work(struct stratum *stratum, const struct stratum_work *source, struct now now)
{
    engine_enter(stratum, now);
    struct stratum_feed *feed = source->feed != nullptr ? source->feed : stratum->own;
    bool is_clean = source->is_clean || !hash_equal(&feed->prev, &source->prev);
    if (is_clean) {
        feed->prev = source->prev;
        feed->era++;
        feed->era_begun = stratum->now.mono;
    }
    // Miners send either the rolled version bits or the bits that differ from the job's version
    // (ESP-Miner). Both are the same if the job sets none of the bits that they may roll.
    struct stratum_work rollable = *source;
    rollable.version &= ~stratum->config.version_mask | source->version_fixed;
    struct workbase *work = workbase_new(&rollable, feed->era, stratum->now.mono);
    if (feed->work != nullptr && workbase_is_resent(work, feed->work)) {
        work->made = feed->work->made; // Otherwise the time of its jobs would step back.
        work->undivided_time = feed->work->undivided_time;
    }
    work->feed = feed_hold(feed);
    work->templates_size = feed->templates_size += source->new_template_size;
    stratum->totals.works++;
    if (feed == stratum->own)
        service_resume(&stratum->service, stratum->now.mono);
    size_t two_jobs = 2 * job_notify_size_max(work);
    size_t least = feed == stratum->own ? LIMIT_SESSION_SEND_BYTES : stratum->send_max;
    stratum->send_max = two_jobs > least ? two_jobs : least;
    set_work(stratum, feed, work);
    offer_work(stratum, feed, is_clean || source->is_urgent);
    for (size_t i = 0; source->new_template_size > 0 && i < stratum->parked_count; i++)
        assign_limit_templates(&stratum->parked[i]->channel);
    engine_leave(stratum);
}

void stratum_hold(struct stratum *stratum, const char *reason, struct now now)
{
    engine_enter(stratum, now);
    service_hold(&stratum->service, reason, stratum->now.mono);
    set_work(stratum, stratum->own, nullptr);
    engine_leave(stratum);
}

bool stratum_feed_has_space(const struct stratum *stratum, const struct stratum_feed *feed,
                            struct channel_id id)
{
    const struct channel *channel = engine_channel(stratum, id);
    return channel != nullptr && has_space_for(feed, channel);
}

void stratum_feed_assign(struct stratum *stratum, struct channel_id id, struct stratum_feed *feed,
                         struct now now)
{
    engine_enter(stratum, now);
    struct channel *channel = engine_channel(stratum, id);
    if (channel != nullptr)
        feed_settle(channel);
    if (channel != nullptr && !channel->is_closed)
        feed_move(channel, feed != nullptr ? feed : stratum->own);
    engine_leave(stratum);
}

size_t stratum_feed_move(struct stratum *stratum, struct stratum_feed *from,
                         struct stratum_feed *to, size_t most, struct now now)
{
    size_t count = 0;
    engine_enter(stratum, now);
    struct stratum_feed *target = to != nullptr ? to : stratum->own;
    if (most >= from->miners->count && target->miners->count == 0) {
        count = from->miners->count;
        move_all(stratum, from, target, to != nullptr ? DISMISSAL_NONE : DISMISSAL_RETURN);
    }
    for (; count < most && from->miners->count > 0; count++)
        feed_move(from->miners->items[from->miners->count - 1], target);
    engine_leave(stratum);
    return count;
}

void stratum_feed_disconnect(struct stratum *stratum, struct stratum_feed *feed, struct now now)
{
    engine_enter(stratum, now);
    move_all(stratum, feed, stratum->own, DISMISSAL_DISCONNECT);
    engine_leave(stratum);
}

void stratum_feed_end_diversion(struct stratum *stratum, struct stratum_feed *feed, struct now now)
{
    engine_enter(stratum, now);
    move_all(stratum, feed, stratum->own, DISMISSAL_END_DIVERSION);
    engine_leave(stratum);
}

void stratum_feed_refuse(struct stratum *stratum, struct stratum_feed *feed,
                         const struct stratum_mismatch *mismatch, struct now now)
{
    engine_enter(stratum, now);
    feed->miners->mismatch =
        (struct stratum_mismatch){mismatch->lack, mismatch->coinbase_size, nullptr};
    error_set(&feed->miners->reason, "%s", mismatch->reason);
    move_all(stratum, feed, stratum->own, DISMISSAL_REFUSE);
    engine_leave(stratum);
}

struct stratum_feed_view stratum_feed_view(const struct stratum_feed *feed, struct now now)
{
    return (struct stratum_feed_view){.context = feed->events.context,
                                      .miners = feed->miners->count,
                                      .has_work = feed->work != nullptr,
                                      .expects_shares = feed->miners->count > 0 ||
                                                        feed->hashes_pending > 0 ||
                                                        !mono_is_due(feed->used_until, now)};
}

static uint64_t ignore_share(void *, const struct stratum_share *)
{
    return 0;
}

void stratum_feed_close(struct stratum *stratum, struct stratum_feed *feed, struct now now)
{
    engine_enter(stratum, now);
    feed->events.miner_left = nullptr;
    feed->events.miner_wished = nullptr;
    feed->events.share_found = ignore_share; // The engine reports stale blocks, too.
    stratum_feed_move(stratum, feed, nullptr, SIZE_MAX, now);
    set_work(stratum, feed, nullptr);
    feed->era += FEED_ERAS_STALE;
    feed_release(feed);
    engine_leave(stratum);
}
