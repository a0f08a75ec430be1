// Sources of work. The node's own is one of them; others are connections to other pools. Each miner
// takes its jobs from one feed, and can change to another one on the same connection.
#include <stdlib.h>
#include "node/base/log.h"
#include "node/base/memory.h"
#include "stratum/engine.h"

struct stratum_feed *stratum_feed_open(const struct stratum_feed_events *events)
{
    struct stratum_feed *feed = memory_new(1, sizeof(*feed));
    feed->refs = 1;
    feed->events = *events;
    return feed;
}

struct stratum_feed *feed_hold(struct stratum_feed *feed)
{
    feed->refs++;
    return feed;
}

void feed_release(struct stratum_feed *feed)
{
    if (feed != NULL && --feed->refs == 0)
        free(feed);
}

static void set_work(struct stratum *stratum, struct stratum_feed *feed, struct workbase *work)
{
    struct workbase *before = feed->work;
    if (feed != stratum->own && before == NULL && work != NULL)
        stratum->feeds_working++;
    if (feed != stratum->own && before != NULL && work == NULL)
        stratum->feeds_working--;
    feed->work = work;
    engine_release_work(stratum, before);
}

static void offer_to_all(struct stratum *stratum, struct stratum_feed *feed, bool is_clean)
{
    const struct workbase *work = feed->work;
    size_t count;
    struct channel **channels = engine_channels_by_rate(stratum, feed, &count);
    // An event handler may have set newer work, which all channels have then received.
    for (size_t i = 0; i < count && feed->work == work; i++) {
        struct channel *channel = channels[i];
        bool has_it = channel->jobs_count > 0 && channel->jobs[0]->work == work; // by its group
        if (!channel->is_closed && channel->feed == feed && !has_it)
            assign_job(channel, is_clean);
    }
    free(channels);
}

static size_t room_of(const struct stratum *stratum, const struct workbase *work)
{
    size_t room = workbase_extranonce_size(work);
    size_t most = stratum->config.extranonce_max;
    return room < most ? room : most;
}

static void divide(struct channel *channel, size_t room, bool is_own)
{
    channel->extranonce = extranonce_divide(room);
    if (is_own && channel->rolls_seven)
        channel->extranonce.rolled = 7;
}

void feed_place_extranonce(struct channel *channel)
{
    const struct stratum *stratum = channel->session->engine;
    // A feed ends with its last miner, also when that connects again because it needs another
    // extranonce.
    bool is_away = stratum->feeds_working > 0 || stratum->is_holding;
    bool is_own = !is_away || stratum->feeds_room == 0;
    divide(channel, is_own ? stratum->config.extranonce_max : stratum->feeds_room, is_own);
}

static void count_number(const struct channel *channel, uint32_t change)
{
    if (channel->feed != channel->session->engine->own)
        channel->feed->numbers[channel->number[EXTRANONCE_NUMBER_SIZE - 1]] += change;
}

void feed_forget(const struct channel *channel)
{
    count_number(channel, UINT32_MAX);
}

// Without room for the whole number, only its last byte keeps miners from repeating the work of
// each other. Complete jobs differ anyway.
static bool has_twin(const struct channel *channel)
{
    size_t whole = EXTRANONCE_NUMBER_SIZE + (size_t)channel->extranonce.rolled;
    return workbase_extranonce_size(channel->feed->work) < whole && !channel->is_standard &&
           channel->feed->numbers[channel->number[EXTRANONCE_NUMBER_SIZE - 1]] > 1;
}

static bool divide_again(struct channel *channel)
{
    const struct stratum *stratum = channel->session->engine;
    const struct workbase *work = channel->feed->work;
    bool is_own = channel->feed == stratum->own;
    bool is_wrong = is_own && channel->rolls_seven && channel->extranonce.rolled != 7;
    size_t used = (size_t)channel->extranonce.fixed + channel->extranonce.rolled;
    if (!is_wrong && used <= workbase_extranonce_size(work))
        return true;
    divide(channel, room_of(stratum, work), is_own);
    return channel->session->dialect->extranonce(channel);
}

bool feed_adapt_extranonce(struct channel *channel)
{
    if (divide_again(channel) && !has_twin(channel))
        return true;
    channel_end(channel, STRATUM_CLOSE_EXTRANONCE);
    return false;
}

void stratum_set_work(struct stratum *stratum, const struct stratum_work *source, struct now now)
{
    engine_enter(stratum, now);
    struct stratum_feed *feed = source->feed != NULL ? source->feed : stratum->own;
    bool is_clean = source->is_clean || !hash_equal(&feed->prev, &source->prev);
    if (is_clean) {
        feed->prev = source->prev;
        feed->era++;
        feed->era_begun = stratum->now.mono;
    }
    // Miners send either the rolled version bits or the bits that differ from the job's version
    // (ESP-Miner). Both are the same if the job has none of these bits set.
    struct stratum_work rollable = *source;
    rollable.version &= ~stratum->config.version_mask | source->version_fixed;
    struct workbase *work = workbase_new(&rollable, feed->era, stratum->now.mono);
    work->feed = feed_hold(feed);
    if (feed != stratum->own)
        stratum->feeds_room = room_of(stratum, work);
    stratum->totals.works++;
    if (feed == stratum->own && !stratum->is_draining) {
        stratum->pause_reason = NULL;
        stratum->is_holding = false;
    }
    size_t two_jobs = 2 * job_notify_size_max(work);
    size_t least = feed == stratum->own ? LIMIT_SESSION_SEND_BYTES : stratum->send_max;
    stratum->send_max = two_jobs > least ? two_jobs : least;
    set_work(stratum, feed, work);
    offer_to_all(stratum, feed, is_clean || source->is_new_aux_block);
    engine_leave(stratum);
}

void stratum_hold(struct stratum *stratum, const char *reason, struct now now)
{
    engine_enter(stratum, now);
    stratum->pause_reason = reason;
    stratum->is_holding = !stratum->is_draining;
    set_work(stratum, stratum->own, NULL);
    engine_leave(stratum);
}

void stratum_feed_stop(struct stratum *stratum, struct stratum_feed *feed, struct now now)
{
    engine_enter(stratum, now);
    set_work(stratum, feed, NULL);
    engine_leave(stratum);
}

// The miner's old jobs stay known: their shares still count for the feed they came from.
static void move(struct channel *channel, struct stratum_feed *feed)
{
    if (channel->feed == feed)
        return;
    count_number(channel, UINT32_MAX);
    feed_release(channel->feed);
    channel->feed = feed_hold(feed);
    count_number(channel, 1);
    if (channel->v2 != NULL)
        channel->v2->era = 0;
    assign_job(channel, true);
    channel_reschedule(channel);
}

void stratum_feed_close(struct stratum *stratum, struct stratum_feed *feed, struct now now)
{
    stratum_feed_stop(stratum, feed, now);
    feed_release(feed);
}

void stratum_feed_assign(struct stratum *stratum, uint64_t session, struct stratum_feed *feed,
                         struct now now)
{
    engine_enter(stratum, now);
    struct channel *channel = engine_channel(stratum, session);
    if (channel != NULL && !channel->is_closed)
        move(channel, feed != NULL ? feed : stratum->own);
    engine_leave(stratum);
}
