// Chooses the feed that a miner takes its jobs from. The engine's caller assigns a feed to each
// miner. Without a split, the miner gets that feed's jobs, or the node's own while that feed
// yields.
//
// A split applies to the miners with STRATUM_ROUTE_HERE. They stay assigned to the feed of another
// pool, so that the connection to that pool stays open, and the first row that applies decides:
//
//   the assigned feed has no work        the node's own feed
//   the miner cannot use that work       the node's own feed; split_obstacle tells why
//   it can after a new connection        the node's own feed, until its turn to reconnect
//   the node has no work of its own      the assigned feed
//   both have work                       each in turn, by the miner's slices (slice.c)
//
// A diverted miner has STRATUM_ROUTE_HELD, whatever the route of its group is. If it has been
// mining solo as an outgrown device, it goes on with that until its assigned feed has work.
//
// Invariants:
// - A miner's `feed` is its assigned one or the node's own.
// - split_choose runs whenever one of these conditions may have changed, at the latest before the
//   next job. So no job of the other pool ends a miner's connection during a split.
#include "stratum/devices/devices.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/jobs.h"

// A miner may still subscribe to changes of its extranonce in this time.
#define RECONNECT_WAIT_MS 3000
// The time between the reconnects of two miners. The default limit of connections from one address
// allows this rate.
#define RECONNECT_STEP_MS 50

enum obstacle {
    OBSTACLE_NONE,
    OBSTACLE_GUEST,
    OBSTACLE_COINBASE,
    OBSTACLE_ROOM,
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
    if (channel->is_diverted)
        return STRATUM_ROUTE_HELD;
    if (routes[STRATUM_ONE_COIN] == routes[STRATUM_BOTH_COINS])
        return routes[STRATUM_ONE_COIN];
    return routes[stratum_group_of(&channel->payee)];
}

static bool is_split(const struct channel *channel)
{
    return channel->session->engine->split_percent > 0 && route_of(channel) == STRATUM_ROUTE_HERE;
}

static bool awaits_pool_solo(const struct channel *channel)
{
    return channel->is_diverted && channel->is_outgrown;
}

bool split_has_work(const struct channel *channel)
{
    return channel->feed->work != nullptr &&
           (route_of(channel) != STRATUM_ROUTE_HELD || awaits_pool_solo(channel) ||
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
    if (channel->assigned == stratum->own || work == nullptr)
        return OBSTACLE_NONE;
    if (!device_fits_work(channel, work))
        return OBSTACLE_COINBASE;
    if (extranonce_can_alternate(channel, workbase_extranonce_size(work)))
        return OBSTACLE_NONE;
    if (workbase_extranonce_size(work) < extranonce_min(channel))
        return OBSTACLE_ROOM;
    if (!channel->rolls_seven)
        return OBSTACLE_EXTRANONCE;
    return channel->v2 != nullptr ? OBSTACLE_SEVEN_V2 : OBSTACLE_SEVEN_V1;
}

const char *split_obstacle(const struct channel *channel)
{
    static const char *const texts[OBSTACLES_COUNT] = {
        [OBSTACLE_GUEST] = STRATUM_STAYS "the split does not apply to guests.",
        [OBSTACLE_COINBASE] =
            STRATUM_STAYS "the coinbase of the fall-back pool is too large for its firmware.",
        [OBSTACLE_ROOM] = STRATUM_STAYS "the fall-back pool leaves too short an extranonce for it.",
        [OBSTACLE_EXTRANONCE] =
            STRATUM_STAYS "its extranonce is too long for the fall-back pool. The node is about to "
                          "reconnect it once, which includes it.",
        [OBSTACLE_SEVEN_V1] =
            STRATUM_STAYS "it would have to reconnect for another extranonce at each switch. Turn "
                          "on extranonce subscription in its settings.",
        [OBSTACLE_SEVEN_V2] =
            STRATUM_STAYS "it would have to reconnect for another extranonce at each switch. "
                          "Choose a standard channel in its settings."};
    return texts[find_obstacle(channel)];
}

// Miners reconnect one after the other. Turns that were cancelled never make the queue longer than
// all miners need.
static struct mono_time take_reconnect_turn(struct stratum *stratum)
{
    struct mono_time first = mono_after(stratum->now.mono, RECONNECT_WAIT_MS);
    struct mono_time next = mono_after(stratum->reconnect_at, RECONNECT_STEP_MS);
    int64_t longest_ms = RECONNECT_STEP_MS * (int64_t)engine_miners(stratum);
    stratum->reconnect_at = next.ms < first.ms || next.ms > first.ms + longest_ms ? first : next;
    return stratum->reconnect_at;
}

// Applies the table at the top of this file. Also sets split_percent, switch_at and must_reconnect.
static struct stratum_feed *find_feed(struct channel *channel)
{
    struct stratum *stratum = channel->session->engine;
    struct stratum_feed *assigned = channel->assigned;
    enum obstacle obstacle = find_obstacle(channel);
    channel->split_percent = 0;
    if (obstacle != OBSTACLE_EXTRANONCE)
        channel->switch_at = MONO_NEVER;
    else if (!channel->must_reconnect)
        channel->switch_at = take_reconnect_turn(stratum);
    channel->must_reconnect = obstacle == OBSTACLE_EXTRANONCE;
    if (awaits_pool_solo(channel) && assigned->work == nullptr)
        return stratum->own;
    if (!is_split(channel) || assigned == stratum->own)
        return assigned->yields ? stratum->own : assigned;
    if (assigned->work == nullptr || obstacle != OBSTACLE_NONE)
        return stratum->own;
    channel->split_percent = stratum->split_percent;
    if (stratum->own->work == nullptr)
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
    if (channel->feed != before && channel->v2 != nullptr)
        channel->v2->era = 0;
    if (channel->feed != before && channel->is_mining) {
        channel->is_job_clean = true;
        channel->job_until = now;
        vardiff_lift_ceiling(&channel->vardiff, now);
    }
    channel_reschedule(channel);
    return channel->feed != before;
}

void split_tick(struct channel *channel)
{
    feed_settle(channel);
    split_choose(channel);
    if (channel->must_reconnect && mono_is_due(channel->switch_at, channel->session->engine->now))
        extranonce_reconnect(channel, workbase_extranonce_size(channel->assigned->work));
}

// Returns the cost of the visit, WALK_LOOK or WALK_MOVE.
static size_t choose_again(struct channel *channel)
{
    if (feed_settle(channel))
        return WALK_MOVE;
    if (!channel->is_closed)
        split_choose(channel);
    return WALK_LOOK;
}

size_t split_choose_some(struct stratum *, struct channel *const *channels, size_t count)
{
    size_t visited = 0;
    for (size_t effort = 0; effort < STRATUM_LINES_AT_ONCE && visited < count;)
        effort += choose_again(channels[visited++]);
    return visited;
}

void split_catch_up(struct channel *channel)
{
    if (channel->session->engine->walks[WALK_CHOOSE].state != WALK_IDLE)
        choose_again(channel);
}

void stratum_set_split(struct stratum *stratum, unsigned percent, struct now now)
{
    assert(percent <= 100);
    engine_enter(stratum, now);
    stratum->split_percent = (uint8_t)percent;
    walk_begin(stratum, WALK_CHOOSE);
    engine_leave(stratum);
}

void stratum_set_route(struct stratum *stratum, enum stratum_group group, enum stratum_route route,
                       struct now now)
{
    if (stratum->routes[group] == route)
        return;
    engine_enter(stratum, now);
    stratum->routes[group] = route;
    walk_begin(stratum, WALK_CHOOSE);
    engine_leave(stratum);
}

void stratum_feed_yield(struct stratum *stratum, struct stratum_feed *feed, bool yields,
                        struct now now)
{
    if (feed->yields == yields)
        return;
    engine_enter(stratum, now);
    feed->yields = yields;
    walk_feed(stratum, WALK_CHOOSE, feed->miners, WALK_LOOK);
    engine_leave(stratum);
}

void stratum_set_diverter(struct stratum *stratum, stratum_diverter *diverter, void *context)
{
    stratum->diverter = diverter;
    stratum->diverter_context = context;
}

bool split_divert(struct channel *channel)
{
    const struct session *session = channel->session;
    struct stratum *stratum = session->engine;
    struct stratum_feed *before = channel->assigned;
    if (channel->is_diverted)
        return true;
    if (stratum->diverter == nullptr || session->peer.is_guest ||
        stratum_is_node(session->user_agent) || notes_get(session, NOTE_NOT_DIVERTED) != 0 ||
        !stratum->diverter(stratum->diverter_context))
        return false;
    // It leaves the feed of a split, whose other miners have other needs.
    channel->is_diverted = true;
    feed_leave(channel);
    feed_join(channel, stratum->own);
    split_choose(channel);
    feed_release(before);
    return true;
}

void split_recall(struct channel *channel)
{
    struct stratum_feed *own = channel->session->engine->own;
    channel->is_outgrown = false;
    split_choose(channel);
    if (channel->is_diverted && channel->assigned != own) {
        feed_move(channel, own);
        return;
    }
    channel->is_diverted = false;
    assign_job(channel, true);
}
