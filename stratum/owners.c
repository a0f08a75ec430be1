#include "stratum/owners.h"
#include <string.h>
#include "stratum/engine.h"

// A sound miner can begin with a burst of invalid shares, and a slow one with a few.
#define INVALID_SHARES_MIN 10
#define INVALID_MS_MIN     120000
// A miner repeats a refused login, while a port scanner moves on.
#define REMOTE_LOGINS_MS_MIN 60000
// One host must not fill the list of refused logins by changing its user agent.
#define REMOTE_LOGINS_PER_HOST 4

bool owners_is_nearby(const struct stratum_peer *peer)
{
    return !peer->is_guest && (peer->is_neighbor || !ip_is_public(&peer->ip));
}

static struct rebuffed *list_of(const struct session *session, enum rebuff rebuff)
{
    struct owners *owners = &session->engine->owners;
    return owners_is_nearby(&session->peer) ? owners->nearby.of[rebuff] : owners->remote.of[rebuff];
}

static uint64_t agent_key(const struct session *session)
{
    return map_number_of(session->engine->by_resume_key, session->user_agent,
                         strlen(session->user_agent));
}

// A corrected login has another name, and the probe of a refused device has none.
static bool is_entry_of(const struct rebuffed *entry, const struct channel *channel,
                        enum rebuff rebuff)
{
    const struct session *session = channel->session;
    return !mono_is_due(entry->until, session->engine->now) && !session->peer.is_guest &&
           ip_equal(&entry->ip, &session->peer.ip) &&
           (rebuff == REBUFF_LOGIN || channel->user.size == 0 ||
            strcmp(entry->user.text, channel->user.text) == 0) &&
           entry->agent == agent_key(session);
}

static bool has_room_for_login(const struct session *session)
{
    const struct rebuffed *list = list_of(session, REBUFF_LOGIN);
    size_t count = 0;
    for (const struct rebuffed *entry = list; entry < list + OWNERS_REBUFFED_MAX; entry++)
        count += !mono_is_due(entry->until, session->engine->now) &&
                 ip_equal(&entry->ip, &session->peer.ip);
    return count < REMOTE_LOGINS_PER_HOST || owners_is_nearby(&session->peer);
}

void owners_note_rebuff(const struct channel *channel, enum rebuff rebuff)
{
    const struct session *session = channel->session;
    const struct stratum *stratum = session->engine;
    struct rebuffed *list = list_of(session, rebuff), *unused = NULL;
    struct mono_time until = mono_after(stratum->now.mono, STRATUM_UNSERVED_MS);
    for (struct rebuffed *entry = list; entry < list + OWNERS_REBUFFED_MAX; entry++) {
        if (is_entry_of(entry, channel, rebuff)) {
            entry->until = until;
            entry->count++;
            return;
        }
        if (unused == NULL && mono_is_due(entry->until, stratum->now))
            unused = entry;
    }
    if (unused != NULL && !session->peer.is_guest &&
        (rebuff == REBUFF_LOGIN ? has_room_for_login(session) : channel->user.size > 0))
        *unused = (struct rebuffed){.until = until,
                                    .since = stratum->now.mono,
                                    .count = 1,
                                    .agent = agent_key(session),
                                    .ip = session->peer.ip,
                                    .group = stratum_group_of(&channel->payee),
                                    .user = channel->user};
}

void owners_settle(const struct channel *channel, enum rebuff rebuff)
{
    struct rebuffed *list = list_of(channel->session, rebuff);
    for (struct rebuffed *entry = list; entry < list + OWNERS_REBUFFED_MAX; entry++) {
        if (is_entry_of(entry, channel, rebuff))
            entry->until.ms = 0;
    }
}

void stratum_turn_away(struct stratum *stratum, struct channel_id id, struct now now)
{
    engine_enter(stratum, now);
    const struct channel *channel = engine_channel(stratum, id);
    if (channel != NULL)
        owners_note_rebuff(channel, REBUFF_NO_WORK);
    stratum_disconnect(stratum, id, now);
    engine_leave(stratum);
}

static void forget_group(struct rebuffed *list, enum stratum_group group)
{
    for (struct rebuffed *entry = list; entry < list + OWNERS_REBUFFED_MAX; entry++) {
        if (entry->group == group)
            entry->until.ms = 0;
    }
}

void stratum_forget_unserved(struct stratum *stratum, enum stratum_group group)
{
    forget_group(stratum->owners.nearby.of[REBUFF_NO_WORK], group);
    forget_group(stratum->owners.remote.of[REBUFF_NO_WORK], group);
}

static void add_counts(struct stratum_rebuffs *counts, const struct rebuffed_lists *lists,
                       int64_t logins_ms_min, struct now now)
{
    for (size_t i = 0; i < OWNERS_REBUFFED_MAX; i++) {
        const struct rebuffed *login = &lists->of[REBUFF_LOGIN][i];
        int64_t logins_ms = login->until.ms - STRATUM_UNSERVED_MS - login->since.ms;
        counts->refused += !mono_is_due(login->until, now) && logins_ms >= logins_ms_min;
        counts->unserved += !mono_is_due(lists->of[REBUFF_NO_WORK][i].until, now);
        const struct rebuffed *entry = &lists->of[REBUFF_INVALID_SHARE][i];
        if (!mono_is_due(entry->until, now) && entry->count >= INVALID_SHARES_MIN &&
            now.mono.ms - entry->since.ms >= INVALID_MS_MIN) {
            if (counts->invalid++ == 0)
                counts->invalid_worker = entry->user.text + entry->user.worker_at;
        }
    }
}

struct stratum_turned_away stratum_turned_away(const struct stratum *stratum, struct now now)
{
    struct stratum_turned_away miners = {.nearby.refused = 0};
    add_counts(&miners.nearby, &stratum->owners.nearby, 0, now);
    miners.all = miners.nearby;
    add_counts(&miners.all, &stratum->owners.remote, REMOTE_LOGINS_MS_MIN, now);
    return miners;
}
