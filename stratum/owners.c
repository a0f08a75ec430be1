// The owner's miners that the node has turned away. They are a reason for an alarm, which a
// stranger must not be able to raise, although anyone can log in at an open port. So a miner counts
// here only if it is no guest, and is *known*:
// - its host is in the node's own network, or has sent a valid share since the start, or
// - the node misses a worker of its name (stratum_recognizer).
//
// A list holds a few miners, which is enough for an alarm. Others enter it with their next attempt.
#include <string.h>
#include "stratum/engine.h"

// A sound miner can begin with a burst of invalid shares, and a slow one with a few.
#define INVALID_SHARES_MIN 10
#define INVALID_MS_MIN     120000

void stratum_set_recognizer(struct stratum *stratum, stratum_recognizer *recognizer)
{
    stratum->owners.recognizer = recognizer;
}

static uint64_t key_of(const struct stratum *stratum, const void *bytes, size_t size)
{
    return map_number_of(stratum->by_resume_key, bytes, size);
}

static uint64_t host_key(const struct stratum *stratum, const struct ip *ip)
{
    const struct ip host = ip_host(ip);
    return key_of(stratum, host.bytes, host.family == IP_V4 ? 4 : sizeof(host.bytes));
}

bool owners_is_nearby(const struct stratum_peer *peer)
{
    return peer->is_neighbor || !ip_is_public(&peer->ip);
}

bool owners_has_host(const struct stratum *stratum, const struct stratum_peer *peer)
{
    uint64_t key = host_key(stratum, &peer->ip);
    return !peer->is_guest &&
           (owners_is_nearby(peer) || stratum->owners.hosts[key % OWNERS_HOSTS_MAX] == key);
}

bool owners_has_miner(const struct channel *channel)
{
    const struct stratum *stratum = channel->session->engine;
    if (channel->session->peer.is_guest)
        return false;
    return channel->work_accepted > 0 || owners_has_host(stratum, &channel->session->peer) ||
           (stratum->owners.recognizer != NULL && channel->user.size > 0 &&
            stratum->owners.recognizer(stratum->events.context, &channel->payee.payout,
                                       channel->user.text + channel->user.worker_at));
}

void owners_note_share(struct channel *channel)
{
    struct session *session = channel->session;
    if (channel->has_vouched || session->peer.is_guest)
        return;
    channel->has_vouched = true;
    owners_settle(channel, REBUFF_INVALID_SHARE);
    session->engine->totals.has_seen_known_host = true;
    uint64_t key = host_key(session->engine, &session->peer.ip);
    if (ip_is_public(&session->peer.ip))
        session->engine->owners.hosts[key % OWNERS_HOSTS_MAX] = key;
}

static uint64_t agent_key(const struct session *session)
{
    return key_of(session->engine, session->user_agent, strlen(session->user_agent));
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

static bool is_known(const struct channel *channel, enum rebuff rebuff)
{
    const struct session *session = channel->session;
    if (rebuff == REBUFF_LOGIN)
        return owners_has_host(session->engine, &session->peer);
    // A stranger can send one valid share, and then invalid ones.
    if (rebuff == REBUFF_INVALID_SHARE && !owners_is_nearby(&session->peer))
        return false;
    return channel->user.size > 0 && owners_has_miner(channel);
}

void owners_note_rebuff(const struct channel *channel, enum rebuff rebuff)
{
    const struct session *session = channel->session;
    struct stratum *stratum = session->engine;
    struct rebuffed *list = stratum->owners.rebuffed[rebuff], *unused = NULL;
    struct mono_time until = mono_after(stratum->now.mono, STRATUM_UNSERVED_MS);
    for (struct rebuffed *entry = list; entry < list + STRATUM_REFUSED_MAX; entry++) {
        if (is_entry_of(entry, channel, rebuff)) {
            entry->until = until;
            entry->count++;
            return;
        }
        if (unused == NULL && mono_is_due(entry->until, stratum->now))
            unused = entry;
    }
    if (unused != NULL && is_known(channel, rebuff))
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
    struct stratum *stratum = channel->session->engine;
    struct rebuffed *list = stratum->owners.rebuffed[rebuff];
    for (struct rebuffed *entry = list; entry < list + STRATUM_REFUSED_MAX; entry++) {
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

void stratum_forget_unserved(struct stratum *stratum, enum stratum_group group)
{
    struct rebuffed *list = stratum->owners.rebuffed[REBUFF_NO_WORK];
    for (struct rebuffed *entry = list; entry < list + STRATUM_REFUSED_MAX; entry++) {
        if (entry->group == group)
            entry->until.ms = 0;
    }
}

struct stratum_turned_away stratum_turned_away(const struct stratum *stratum, struct now now)
{
    struct stratum_turned_away counts = {.refused = 0};
    for (size_t i = 0; i < STRATUM_REFUSED_MAX; i++) {
        counts.refused += !mono_is_due(stratum->owners.rebuffed[REBUFF_LOGIN][i].until, now);
        counts.unserved += !mono_is_due(stratum->owners.rebuffed[REBUFF_NO_WORK][i].until, now);
        const struct rebuffed *entry = &stratum->owners.rebuffed[REBUFF_INVALID_SHARE][i];
        if (!mono_is_due(entry->until, now) && entry->count >= INVALID_SHARES_MIN &&
            now.mono.ms - entry->since.ms >= INVALID_MS_MIN) {
            counts.invalid++;
            counts.invalid_worker = entry->user.text + entry->user.worker_at;
        }
    }
    return counts;
}
