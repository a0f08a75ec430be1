// Divides the extranonce of a feed's work between the engine and each miner (see struct
// extranonce_parts), so that the miner gets a size that it can use and a search space of its own.
#include <stdio.h>
#include <string.h>
#include "node/base/error.h"
#include "stratum/engine.h"
#include "stratum/v2/v2_session.h"

static size_t min_size(size_t a, size_t b)
{
    return a < b ? a : b;
}

static bool rolls_powers_of_two(const struct channel *channel)
{
    return channel->v2 == NULL && channel->session->kind->rolls_powers_of_two;
}

// Miners of Stratum V1 need a fixed byte: some firmware disconnects if extranonce1 is empty.
size_t extranonce_min(const struct channel *channel)
{
    size_t asked = channel->v2 != NULL ? channel->v2->rolled_min : 0;
    if (rolls_powers_of_two(channel))
        return 1 + 2;
    return asked > STRATUM_EXTRANONCE_MIN ? asked : STRATUM_EXTRANONCE_MIN;
}

// Four rolled bytes suffice for any device, and three for all that roll the version. Returns false
// if the miner can use no part of this room.
static bool divide(const struct channel *channel, size_t room, struct extranonce_parts *parts)
{
    size_t used = min_size(room, channel->session->engine->config.extranonce_max);
    if (used < extranonce_min(channel))
        return false;
    size_t rolled = used - (used >= 2 * EXTRANONCE_NUMBER_SIZE ? EXTRANONCE_NUMBER_SIZE : 1);
    if (channel->v2 != NULL && channel->v2->rolled_min > rolled)
        rolled = channel->v2->rolled_min;
    if (rolls_powers_of_two(channel))
        rolled = rolled >= 8 ? 8 : rolled >= 4 ? 4 : 2;
    parts->fixed = (uint8_t)min_size(used - rolled, EXTRANONCE_NUMBER_SIZE);
    parts->rolled = (uint8_t)rolled;
    return true;
}

// The present parts if they fit, because many miners accept no change. `room` is 0 for the node's
// own work.
static bool plan(const struct channel *channel, size_t room, struct extranonce_parts *parts)
{
    size_t size = room > 0 ? room : COINBASE_EXTRANONCE_SIZE;
    *parts = channel->extranonce;
    if (room == 0 && channel->rolls_seven) {
        *parts = (struct extranonce_parts){.fixed = EXTRANONCE_NUMBER_SIZE, .rolled = 7};
        return true;
    }
    bool fits = parts->rolled > 0 && (size_t)parts->fixed + parts->rolled <= size;
    return fits || divide(channel, size, parts);
}

void stratum_expect_room(struct stratum *stratum, size_t room)
{
    stratum->expected_room = room;
}

// The room of the work that a new miner will probably get; 0 for the node's own. Its group is not
// known before its login.
static size_t guess_room(const struct channel *channel)
{
    const struct stratum *stratum = channel->session->engine;
    bool is_holding = stratum->service.state == SERVICE_HOLDING;
    bool may_leave = stratum->routes[STRATUM_ONE_COIN] == STRATUM_ROUTE_HELD ||
                     stratum->routes[STRATUM_BOTH_COINS] == STRATUM_ROUTE_HELD;
    // Parts that fit another pool also fit the node's own work, unless that needs seven rolled
    // bytes. Such a miner reconnects after a wrong guess, and then gets the other one.
    if (channel->rolls_seven && !is_holding)
        return may_leave ? stratum->reconnect_room : 0;
    if (stratum->split_percent > 0 && !channel->rolls_seven)
        return stratum->foreign_room > 0 ? stratum->foreign_room : stratum->expected_room;
    return is_holding || may_leave ? stratum->foreign_room : 0;
}

void extranonce_begin(struct channel *channel)
{
    if (!plan(channel, guess_room(channel), &channel->extranonce))
        plan(channel, 0, &channel->extranonce); // the next pool may have more room
}

void extranonce_refuse(struct channel *channel, size_t room)
{
    struct error error;
    error_set(
        &error,
        "Extranonce too short: the fall-back pool leaves %zu bytes, this miner needs %zu. Use "
        "its backup pool, or configure a fall-back pool that leaves 8 bytes",
        room, extranonce_min(channel));
    device_report(channel, error.text);
    device_refuse(channel, NULL, error.text, V2_EXTRANONCE_TOO_LARGE);
}

static bool has_parts(const struct channel *channel, struct extranonce_parts parts)
{
    return parts.fixed == channel->extranonce.fixed && parts.rolled == channel->extranonce.rolled;
}

bool extranonce_can_alternate(const struct channel *channel, size_t room)
{
    struct extranonce_parts there, here;
    bool takes_change = channel->is_standard || channel->session->takes_extranonce;
    return plan(channel, room, &there) && plan(channel, 0, &here) &&
           (takes_change || (has_parts(channel, there) && has_parts(channel, here)));
}

bool extranonce_adapt(struct channel *channel, size_t room)
{
    struct extranonce_parts parts;
    if (!plan(channel, room, &parts)) {
        extranonce_refuse(channel, room);
        return false;
    }
    if (has_parts(channel, parts))
        return true;
    channel->extranonce = parts;
    if (channel->session->dialect->extranonce(channel))
        return true;
    channel->session->engine->reconnect_room = room;
    if (room > 0)
        channel->session->engine->foreign_room = room; // for its next connection
    channel_end(channel, STRATUM_CLOSE_EXTRANONCE);
    return false;
}

struct extranonce_space extranonce_space(const struct channel *channel, size_t room)
{
    struct extranonce_parts parts;
    struct extranonce_space space = {.is_used = false};
    // A miner that has not subscribed has no extranonce yet.
    if (channel->extranonce.rolled == 0 || !plan(channel, room, &parts))
        return space;
    space.is_used = true;
    space.size = parts.fixed;
    memcpy(space.fixed, channel->number + EXTRANONCE_NUMBER_SIZE - parts.fixed, parts.fixed);
    return space;
}

bool extranonce_spaces_overlap(const struct extranonce_space *a, const struct extranonce_space *b)
{
    return a->is_used && b->is_used && memcmp(a->fixed, b->fixed, min_size(a->size, b->size)) == 0;
}
