// Keeps extranonce and jobs of a lost session for a while. A miner that reconnects with the name of
// that session continues with them, so that shares found in between are accepted.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "stratum/connections/connections.h"

#define PARKED_MAX 1024

bool resume_is_possible(const struct session *session)
{
    static const bool is_loss[STRATUM_CLOSES_COUNT] = {
        [STRATUM_CLOSE_DISCONNECTED] = true, [STRATUM_CLOSE_PAUSED] = true,
        [STRATUM_CLOSE_DRAINED] = true,      [STRATUM_CLOSE_IDLE] = true,
        [STRATUM_CLOSE_SLOW_READER] = true,
    };
    // Jobs of Stratum V2 belong to channels, which clients open anew.
    return session->channel.jobs.count > 0 && session->engine->config.resume_ms > 0 &&
           is_loss[session->close_reason];
}

static void free_parked(struct stratum *stratum, size_t index)
{
    struct session *session = stratum->parked[index];
    stratum->parked_count--;
    stratum->guests.parked_count -= session->peer.is_guest ? 1 : 0;
    memmove(&stratum->parked[index], &stratum->parked[index + 1],
            (stratum->parked_count - index) * sizeof(struct session *));
    session_free(session);
}

void resume_expire(struct stratum *stratum, bool is_all)
{
    while (stratum->parked_count > 0) {
        if (!is_all && stratum->parked[0]->parked_until.ms > stratum->now.mono.ms)
            return;
        free_parked(stratum, 0);
    }
}

// Frees one parked session: that of the oldest guest or, if no guest is parked, the oldest of all.
// Returns false if a guest would have to displace one of the owner's miners.
static bool make_room(struct stratum *stratum, bool is_guest)
{
    size_t index = stratum->guests.parked_count > 0 ? 0 : PARKED_MAX;
    while (index < PARKED_MAX && !stratum->parked[index]->peer.is_guest)
        index++;
    if (index == PARKED_MAX && is_guest)
        return false;
    free_parked(stratum, index < PARKED_MAX ? index : 0);
    return true;
}

void resume_park(struct session *session)
{
    struct stratum *stratum = session->engine;
    if (stratum->parked == nullptr)
        stratum->parked = memory_new(PARKED_MAX, sizeof(struct session *));
    if (stratum->parked_count == PARKED_MAX && !make_room(stratum, session->peer.is_guest)) {
        session_free(session);
        return;
    }
    free(session->partial);
    session->partial = nullptr;
    free(session->unread);
    session->unread = nullptr;
    session->parked_until.ms = stratum->now.mono.ms + stratum->config.resume_ms;
    stratum->parked[stratum->parked_count++] = session;
    stratum->guests.parked_count += session->peer.is_guest ? 1 : 0;
}

static bool has_name(const struct session *session, const uint8_t *name)
{
    const uint8_t *number = session->channel.number;
    return memcmp(number, name, EXTRANONCE_NUMBER_SIZE) == 0 &&
           memcmp(session->resume_key, name + EXTRANONCE_NUMBER_SIZE, SESSION_RESUME_KEY_SIZE) == 0;
}

static uint64_t number_of(const uint8_t key[SESSION_RESUME_KEY_SIZE])
{
    uint64_t number;
    memcpy(&number, key, sizeof(number));
    return number;
}

void resume_add(struct session *session)
{
    map_set_number(session->engine->by_resume_key, number_of(session->resume_key), session);
}

// If the session was resumed, its key now maps to the new session, and must stay in the map.
void resume_remove(const struct session *session)
{
    struct map *map = session->engine->by_resume_key;
    if (map_find_number(map, number_of(session->resume_key)) == session)
        map_remove_number(map, number_of(session->resume_key));
}

// The name proves the miner's identity, because eight of its bytes are random. Its old connection
// may still seem alive here long after the miner lost it.
static struct session *find_connected(struct session *session, const uint8_t *name)
{
    struct session *other =
        map_find_number(session->engine->by_resume_key, number_of(name + EXTRANONCE_NUMBER_SIZE));
    return other != nullptr && other != session && has_name(other, name) ? other : nullptr;
}

static void adopt(struct session *session, struct session *lost)
{
    struct channel *channel = &session->channel;
    struct channel *old = &lost->channel;
    resume_remove(session);
    memcpy(session->resume_key, lost->resume_key, SESSION_RESUME_KEY_SIZE);
    resume_add(session);
    memcpy(channel->number, old->number, sizeof(channel->number));
    channel->extranonce = old->extranonce;
    channel->is_early = old->is_early;
    channel->jobs = old->jobs;
    // A miner that has logged in before it subscribes keeps the address of that login.
    if (!channel->is_authorized)
        channel->payee = old->payee;
    channel->vardiff = old->vardiff;
    channel->floor = old->floor;
    channel->rate = old->rate;
    channel->shares = old->shares;
    channel->grains = old->grains;
    channel->blocks = old->blocks;
    channel->aux_blocks = old->aux_blocks;
    channel->work_accepted = old->work_accepted;
    channel->share_at = old->share_at;
    channel->is_resumed = payee_equal(&channel->payee, &old->payee);
    // Clears the old channel, so that closing it does not affect the moved data.
    old->jobs = (struct sent_jobs){.count = 0};
}

bool resume_adopt(struct session *session, const struct line_value *text)
{
    struct stratum *stratum = session->engine;
    uint8_t name[EXTRANONCE_NUMBER_SIZE + SESSION_RESUME_KEY_SIZE];
    if (session->channel.jobs.count > 0 || session->channel.is_resumed ||
        !line_to_hex(text, name, sizeof(name)))
        return false;
    for (size_t i = 0; i < stratum->parked_count; i++) {
        if (has_name(stratum->parked[i], name)) {
            adopt(session, stratum->parked[i]);
            free_parked(stratum, i);
            return true;
        }
    }
    struct session *living = find_connected(session, name);
    // A session with unprocessed shares still needs its jobs.
    if (living == nullptr || living->channel.jobs.count == 0 || living->unread != nullptr)
        return false;
    adopt(session, living);
    session_close(living, STRATUM_CLOSE_RESUMED);
    return true;
}
