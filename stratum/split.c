// Chooses the feed that a miner takes its jobs from. Without a split, that is the feed to which the
// owner has assigned it, unless that feed yields to the node's own. A split applies to the miners
// with STRATUM_ROUTE_HERE. They stay assigned to the feed of another pool, so that the connection
// to that pool stays open, and the first row that applies decides:
//
//   the assigned feed has no work        the node's own feed
//   a change would disconnect the miner  the node's own feed; split_obstacle tells why
//   the node has no work of its own      the assigned feed
//   both have work                       each in turn, by the miner's slices (slice.c)
//
// Invariants:
// - A miner's `feed` is its assigned one or the node's own.
// - split_choose runs whenever one of these conditions may have changed, so that no job of the
//   other pool ends a miner's connection during a split.
#include <stdlib.h>
#include "stratum/engine.h"

enum obstacle {
    OBSTACLE_NONE,
    OBSTACLE_GUEST,
    OBSTACLE_COINBASE,
    OBSTACLE_EXTRANONCE, // a new connection would get one that fits both sides
    OBSTACLE_SEVEN_V1,   // no extranonce fits both sides
    OBSTACLE_SEVEN_V2,
    OBSTACLES_COUNT
};

enum stratum_group stratum_group_of(const struct payee *payee)
{
    return payee->aux.size > 0 ? STRATUM_BOTH_COINS : STRATUM_ONE_COIN;
}

// The routes are nearly always equal, and the payee is rarely in the processor's cache.
static enum stratum_route route_of(const struct channel *channel)
{
    const enum stratum_route *routes = channel->session->engine->routes;
    if (routes[STRATUM_ONE_COIN] == routes[STRATUM_BOTH_COINS] || channel->paid == NULL)
        return routes[STRATUM_ONE_COIN];
    return routes[stratum_group_of(&channel->paid->payee)];
}

static bool is_split(const struct channel *channel)
{
    return channel->session->engine->split_percent > 0 && route_of(channel) == STRATUM_ROUTE_HERE;
}

bool split_has_work(const struct channel *channel)
{
    return channel->feed->work != NULL && (route_of(channel) != STRATUM_ROUTE_HELD ||
                                           channel->assigned != channel->session->engine->own);
}

static enum obstacle find_obstacle(const struct channel *channel)
{
    const struct stratum *stratum = channel->session->engine;
    const struct workbase *work = channel->assigned->work;
    if (!is_split(channel))
        return OBSTACLE_NONE;
    if (channel->session->peer.is_guest)
        return OBSTACLE_GUEST;
    if (channel->assigned == stratum->own || work == NULL)
        return OBSTACLE_NONE;
    if (!device_fits_work(channel, work) && !channel->is_device_overridden)
        return OBSTACLE_COINBASE;
    if (extranonce_can_alternate(channel, workbase_extranonce_size(work)))
        return OBSTACLE_NONE;
    if (!channel->rolls_seven)
        return OBSTACLE_EXTRANONCE;
    return channel->v2 != NULL ? OBSTACLE_SEVEN_V2 : OBSTACLE_SEVEN_V1;
}

const char *split_obstacle(const struct channel *channel)
{
    static const char *const texts[OBSTACLES_COUNT] = {
        [OBSTACLE_GUEST] = STRATUM_STAYS "the split does not apply to the guests of a public node.",
        [OBSTACLE_COINBASE] =
            STRATUM_STAYS "the coinbase of the fall-back pool is too large for its firmware.",
        [OBSTACLE_EXTRANONCE] = STRATUM_STAYS
        "its extranonce is too long for the fall-back pool, and changes only with "
        "a new connection. Disconnect or restart it once to include it in the split.",
        [OBSTACLE_SEVEN_V1] =
            STRATUM_STAYS "it would have to reconnect for another extranonce at each switch. Turn "
                          "on extranonce subscription in its settings.",
        [OBSTACLE_SEVEN_V2] =
            STRATUM_STAYS "it would have to reconnect for another extranonce at each switch. "
                          "Choose a standard channel in its settings."};
    return texts[find_obstacle(channel)];
}

size_t stratum_count_to_reconnect(const struct stratum *stratum)
{
    size_t count = 0;
    for (size_t i = 0; i < stratum->slots_count && stratum->split_percent > 0; i++) {
        const struct session *session = stratum->slots[i];
        if (session != NULL && session->channels_count == 0)
            count += find_obstacle(&session->channel) == OBSTACLE_EXTRANONCE ? 1 : 0;
        for (size_t j = 0; session != NULL && j < session->channels_count; j++)
            count += find_obstacle(session->channels[j]) == OBSTACLE_EXTRANONCE ? 1 : 0;
    }
    return count;
}

// Also sets the miner's part and the time of its next change.
static struct stratum_feed *find_feed(struct channel *channel)
{
    const struct stratum *stratum = channel->session->engine;
    struct stratum_feed *assigned = channel->assigned;
    channel->split_percent = 0;
    channel->switch_at = MONO_NEVER;
    if (!is_split(channel) || assigned == stratum->own)
        return assigned->yields ? stratum->own : assigned;
    if (assigned->work == NULL || find_obstacle(channel) != OBSTACLE_NONE)
        return stratum->own;
    channel->split_percent = stratum->split_percent;
    if (stratum->own->work == NULL)
        return assigned;
    struct slice slice = slice_split_of(channel);
    channel->switch_at = slice.until;
    return slice.is_apart ? assigned : stratum->own;
}

bool split_choose(struct channel *channel)
{
    struct mono_time now = channel->session->engine->now.mono;
    struct stratum_feed *before = channel->feed;
    channel->feed = find_feed(channel);
    if (channel->feed != before && channel->v2 != NULL)
        channel->v2->era = 0;
    if (channel->feed != before && channel->is_mining) {
        channel->is_job_clean = true;
        channel->job_until = now;
        vardiff_lift_ceiling(&channel->vardiff, now);
    }
    channel_reschedule(channel);
    return channel->feed != before;
}

void split_choose_all(struct stratum *stratum)
{
    size_t count;
    struct channel **channels = rank_list_channels(stratum, &count);
    for (size_t i = 0; i < count; i++)
        split_choose(channels[i]);
    free(channels);
}

void stratum_set_split(struct stratum *stratum, unsigned percent, struct now now)
{
    assert(percent <= 100);
    engine_enter(stratum, now);
    stratum->split_percent = (uint8_t)percent;
    split_choose_all(stratum);
    engine_leave(stratum);
}

void stratum_set_route(struct stratum *stratum, enum stratum_group group, enum stratum_route route,
                       struct now now)
{
    if (stratum->routes[group] == route)
        return;
    engine_enter(stratum, now);
    stratum->routes[group] = route;
    split_choose_all(stratum);
    engine_leave(stratum);
}

void stratum_feed_yield(struct stratum *stratum, struct stratum_feed *feed, bool yields,
                        struct now now)
{
    if (feed->yields == yields)
        return;
    engine_enter(stratum, now);
    feed->yields = yields;
    for (size_t i = 0; i < feed->miners_count; i++)
        split_choose(feed->miners[i]);
    engine_leave(stratum);
}
