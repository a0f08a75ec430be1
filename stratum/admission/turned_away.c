#include "stratum/admission/turned_away.h"
#include <string.h>
#include "stratum/devices/devices.h"
#include "stratum/shares/advice.h"
#include "stratum/shares/submit.h"

// A sound miner can begin with a burst of invalid shares, and a slow one with a few.
#define INVALID_SHARES_MIN 10
#define INVALID_MS_MIN     120000
// A miner repeats a refused login, while a port scanner moves on.
#define REMOTE_LOGINS_MS_MIN 60000
// One host must not fill the list of refused logins by changing its user agent.
#define REMOTE_LOGINS_PER_HOST 4
// How long stratum_find_ban reports a ban. The notification about an absent worker can come long
// after the alert about its ban has ended. The expired entry still has the reason, unless another
// ban has reused it.
#define BAN_EXPLAINS_MS 86400000

bool turned_away_is_nearby(const struct stratum_peer *peer)
{
    return !peer->is_guest && (peer->is_neighbor || !ip_is_public(&peer->ip));
}

static struct rebuffed *list_of(const struct session *session, enum rebuff rebuff)
{
    struct turned_away *turned_away = &session->engine->turned_away;
    return turned_away_is_nearby(&session->peer) ? turned_away->nearby.of[rebuff]
                                                 : turned_away->remote.of[rebuff];
}

static uint64_t agent_key(const struct session *session)
{
    return map_number_of(session->engine->by_resume_key, session->user_agent,
                         strlen(session->user_agent));
}

// Matches an entry by IP address, user name and user agent, with two exceptions. The name is
// ignored for refused logins, because a corrected login has another name, and for probes, which
// have none. The user agent is ignored for bans, because their entries survive a live upgrade,
// which changes the result of agent_key.
static bool is_entry_of(const struct rebuffed *entry, const struct channel *channel,
                        enum rebuff rebuff)
{
    const struct session *session = channel->session;
    return !mono_is_due(entry->until, session->engine->now) && !session->peer.is_guest &&
           ip_equal(&entry->ip, &session->peer.ip) &&
           (rebuff == REBUFF_LOGIN || channel->user.size == 0 ||
            strcmp(entry->user.text, channel->user.text) == 0) &&
           (rebuff == REBUFF_BAN || entry->agent == agent_key(session));
}

static bool has_room_for_login(const struct session *session)
{
    const struct rebuffed *list = list_of(session, REBUFF_LOGIN);
    size_t count = 0;
    for (const struct rebuffed *entry = list; entry < list + TURNED_AWAY_MAX; entry++)
        count += !mono_is_due(entry->until, session->engine->now) &&
                 ip_equal(&entry->ip, &session->peer.ip);
    return count < REMOTE_LOGINS_PER_HOST || turned_away_is_nearby(&session->peer);
}

// Returns the miner's entry; nullptr if it gets none.
static struct rebuffed *note(const struct channel *channel, enum rebuff rebuff, int64_t lasts_ms)
{
    const struct session *session = channel->session;
    const struct stratum *stratum = session->engine;
    struct rebuffed *list = list_of(session, rebuff), *unused = nullptr;
    struct mono_time until = mono_after(stratum->now.mono, lasts_ms);
    for (struct rebuffed *entry = list; entry < list + TURNED_AWAY_MAX; entry++) {
        if (is_entry_of(entry, channel, rebuff)) {
            entry->until = until;
            entry->count++;
            return entry;
        }
        if (unused == nullptr && mono_is_due(entry->until, stratum->now))
            unused = entry;
    }
    if (unused == nullptr || session->peer.is_guest ||
        (rebuff == REBUFF_LOGIN ? !has_room_for_login(session) : channel->user.size == 0))
        return nullptr;
    *unused = (struct rebuffed){.until = until,
                                .since = stratum->now.mono,
                                .count = 1,
                                .agent = agent_key(session),
                                .ip = session->peer.ip,
                                .group = stratum_group_of(&channel->payee),
                                .user = channel->user,
                                .payout = channel->payee.payout};
    return unused;
}

void turned_away_add(const struct channel *channel, enum rebuff rebuff)
{
    note(channel, rebuff, STRATUM_UNSERVED_MS);
}

static void set_verdict(struct rebuffed *entry, const struct channel *channel,
                        enum stratum_verdict verdict)
{
    entry->verdict = verdict;
    entry->lacks_rolling = verdict == STRATUM_LOW_DIFFICULTY && device_lacks_rolling(channel);
}

void turned_away_note_invalid(const struct channel *channel, enum stratum_verdict verdict)
{
    struct rebuffed *entry = note(channel, REBUFF_INVALID_SHARE, STRATUM_UNSERVED_MS);
    if (entry == nullptr)
        return;
    share_counts_add(&entry->invalid, verdict);
    set_verdict(entry, channel, submit_main_offence(&entry->invalid));
}

void turned_away_note_ban(const struct channel *channel, enum stratum_close reason)
{
    struct rebuffed *entry = note(channel, REBUFF_BAN, STRATUM_BANNED_MS);
    if (entry == nullptr)
        return;
    entry->ban_reason = reason;
    entry->banned_at = channel->session->engine->now.wall;
    entry->has_mined = false;
    set_verdict(entry, channel,
                reason == STRATUM_CLOSE_FLOOD ? STRATUM_ACCEPTED
                                              : submit_main_offence(&channel->shares));
}

// The entry of a ban stays, because a faulty miner often mines between two bans.
void turned_away_note_first_share(const struct channel *channel)
{
    struct rebuffed *list = list_of(channel->session, REBUFF_BAN);
    for (struct rebuffed *entry = list; entry < list + TURNED_AWAY_MAX; entry++)
        entry->has_mined |= is_entry_of(entry, channel, REBUFF_BAN);
    turned_away_settle(channel, REBUFF_INVALID_SHARE);
}

bool turned_away_has(const struct channel *channel, enum rebuff rebuff)
{
    const struct rebuffed *list = list_of(channel->session, rebuff);
    for (const struct rebuffed *entry = list; entry < list + TURNED_AWAY_MAX; entry++) {
        if (is_entry_of(entry, channel, rebuff))
            return true;
    }
    return false;
}

void turned_away_settle(const struct channel *channel, enum rebuff rebuff)
{
    struct rebuffed *list = list_of(channel->session, rebuff);
    for (struct rebuffed *entry = list; entry < list + TURNED_AWAY_MAX; entry++) {
        if (is_entry_of(entry, channel, rebuff))
            entry->until.ms = 0;
    }
}

void stratum_turn_away(struct stratum *stratum, struct channel_id id, struct now now)
{
    engine_enter(stratum, now);
    const struct channel *channel = engine_channel(stratum, id);
    if (channel != nullptr)
        turned_away_add(channel, REBUFF_NO_WORK);
    stratum_disconnect(stratum, id, now);
    engine_leave(stratum);
}

static void forget_group(struct rebuffed *list, enum stratum_group group)
{
    for (struct rebuffed *entry = list; entry < list + TURNED_AWAY_MAX; entry++) {
        if (entry->group == group)
            entry->until.ms = 0;
    }
}

void stratum_forget_unserved(struct stratum *stratum, enum stratum_group group)
{
    forget_group(stratum->turned_away.nearby.of[REBUFF_NO_WORK], group);
    forget_group(stratum->turned_away.remote.of[REBUFF_NO_WORK], group);
}

static const char *advice_of(const struct rebuffed *entry)
{
    return entry->lacks_rolling ? ADVICE_ROLLING ". Otherwise check its mining algorithm, firmware "
                                                 "and overclocking."
                                : advice_for_reason(entry->verdict);
}

static void add_counts(struct stratum_rebuffs *counts, const struct rebuffed_lists *lists,
                       int64_t logins_ms_min, struct now now)
{
    for (size_t i = 0; i < TURNED_AWAY_MAX; i++) {
        const struct rebuffed *login = &lists->of[REBUFF_LOGIN][i];
        int64_t logins_ms = login->until.ms - STRATUM_UNSERVED_MS - login->since.ms;
        counts->refused += !mono_is_due(login->until, now) && logins_ms >= logins_ms_min;
        counts->unserved += !mono_is_due(lists->of[REBUFF_NO_WORK][i].until, now);
        const struct rebuffed *entry = &lists->of[REBUFF_INVALID_SHARE][i];
        if (!mono_is_due(entry->until, now) && entry->count >= INVALID_SHARES_MIN &&
            now.mono.ms - entry->since.ms >= INVALID_MS_MIN) {
            if (counts->invalid++ > 0)
                continue;
            counts->invalid_worker = entry->user.text + entry->user.worker_at;
            counts->invalid_advice = advice_of(entry);
        }
    }
}

static const char *ban_text(const struct rebuffed *entry)
{
    return entry->ban_reason == STRATUM_CLOSE_FLOOD
               ? "The node banned its IP address for too many messages."
               : "The node banned its IP address for too many invalid shares.";
}

// The ban table decides whether a miner is still banned, because the operator can lift a ban.
static void add_bans(struct stratum_rebuffs *counts, const struct stratum *stratum,
                     const struct rebuffed *list, struct now now)
{
    const struct rebuffed *standing = nullptr, *ended = nullptr;
    for (const struct rebuffed *entry = list; entry < list + TURNED_AWAY_MAX; entry++) {
        if (mono_is_due(entry->until, now))
            continue;
        bool stands = ban_is_banned(stratum->entrance.bans, &entry->ip, now.mono);
        counts->recent_bans++;
        counts->banned += stands;
        if (stands && (standing == nullptr || entry->until.ms > standing->until.ms))
            standing = entry;
        if (!stands && !entry->has_mined)
            ended = entry;
    }
    const struct rebuffed *named = standing != nullptr ? standing : ended;
    if (named != nullptr) {
        counts->banned_worker = named->user.text + named->user.worker_at;
        counts->ban_text = ban_text(named);
        counts->ban_advice = advice_of(named);
    }
}

// True if a miner is still listed that was turned away before, or soon after, the node began to
// admit miners. Later entries are ignored, or a stream of strangers could keep an alert open for
// ever.
static bool has_returned(const struct stratum *stratum, enum rebuff rebuff, struct now now)
{
    struct mono_time end = mono_after(stratum->service.admitting_since, STRATUM_UNSERVED_MS);
    for (size_t i = 0; i < TURNED_AWAY_MAX; i++) {
        const struct rebuffed *nearby = &stratum->turned_away.nearby.of[rebuff][i];
        const struct rebuffed *remote = &stratum->turned_away.remote.of[rebuff][i];
        if ((!mono_is_due(nearby->until, now) && nearby->since.ms < end.ms) ||
            (!mono_is_due(remote->until, now) && remote->since.ms < end.ms))
            return true;
    }
    return false;
}

struct stratum_turned_away stratum_turned_away(const struct stratum *stratum, struct now now)
{
    struct stratum_turned_away miners = {
        .has_refused_again = has_returned(stratum, REBUFF_LOGIN, now),
        .has_invalid_again = has_returned(stratum, REBUFF_INVALID_SHARE, now)};
    add_counts(&miners.nearby, &stratum->turned_away.nearby, 0, now);
    add_bans(&miners.nearby, stratum, stratum->turned_away.nearby.of[REBUFF_BAN], now);
    miners.all = miners.nearby;
    add_bans(&miners.all, stratum, stratum->turned_away.remote.of[REBUFF_BAN], now);
    add_counts(&miners.all, &stratum->turned_away.remote, REMOTE_LOGINS_MS_MIN, now);
    return miners;
}

const char *stratum_find_ban(const struct stratum *stratum, const struct script *payout,
                             const char *worker, struct wall_time since, struct now now)
{
    const struct rebuffed_lists *places[] = {&stratum->turned_away.nearby,
                                             &stratum->turned_away.remote};
    for (size_t i = 0; i < (size_t)2 * TURNED_AWAY_MAX; i++) {
        const struct rebuffed *entry =
            &places[i / TURNED_AWAY_MAX]->of[REBUFF_BAN][i % TURNED_AWAY_MAX];
        if (entry->banned_at.ms > now.wall.ms - BAN_EXPLAINS_MS &&
            entry->banned_at.ms >= since.ms && script_equal(&entry->payout, payout) &&
            strcmp(entry->user.text + entry->user.worker_at, worker) == 0)
            return ban_text(entry);
    }
    return nullptr;
}
