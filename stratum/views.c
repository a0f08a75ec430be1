// Texts and documents for users, API and metrics.
#include <math.h>
#include "node/base/memory.h"
#include "stratum/devices/devices.h"
#include "stratum/feeds/feeds.h"

#define SHARES_FOR_A_RATE 16

void views_fill_channel(const struct channel *channel, struct now now,
                        struct stratum_session_view *view)
{
    const struct session *session = channel->session;
    const struct user_name *user = &channel->user;
    bool has_aux = channel->is_authorized && channel->payee.aux.size > 0;
    *view = (struct stratum_session_view){
        .channel = channel->id,
        .feed = feed_shown(channel),
        .has_own_jobs = channel->feed == session->engine->own,
        .is_guest = session->peer.is_guest,
        .split_percent = channel->split_percent,
        .foreign_percent = channel_foreign_percent(channel),
        .split_obstacle = split_obstacle(channel),
        .needs = needs_of(channel),
        .is_diverted = feed_shows_diverted(channel),
        .address = session->peer.text,
        .user_agent = session->user_agent,
        .kind = session->kind->name,
        .protocol = session->v2 != nullptr ? "Stratum V2" : "Stratum V1",
        .user = user->text,
        .worker = user->text + user->worker_at,
        .team = channel->team.name,
        .solo_percent = channel_solo_percent(channel),
        .fee_percent = channel_fee_percent(channel),
        .payout = channel->is_authorized ? &channel->payee.payout : nullptr,
        .aux_payout = has_aux ? &channel->payee.aux : nullptr,
        .options = {.aux = channel->payee.aux,
                    .solo_percent = channel->solo_percent,
                    .team = channel->team,
                    .fixed = channel->wishes.fixed,
                    .start = channel->wishes.start,
                    .min = channel->wishes.min},
        .ignored_options = channel->ignored_options != nullptr ? channel->ignored_options : "",
        .users_count = channel->users.count,
        .is_subscribed = session->is_subscribed,
        .is_authorized = channel->is_authorized,
        .is_device_overridden = channel->is_device_overridden,
        .is_resumed = channel->is_resumed,
        .is_retry = channel->is_retry && channel->difficulty_sent <= 0,
        .coinbase_max = device_coinbase_max(channel),
        .coinbase_good = channel->screening.proven,
        .coinbase_bad = channel->screening.verdict.size,
        .version_mask = session->version_mask,
        .difficulty = channel->difficulty_sent,
        .difficulty_min = channel->difficulty_min,
        .hashrate_1m = rate_get(&channel->rate, RATE_1M, now.mono),
        .hashrate_10m = rate_get(&channel->rate, RATE_10M, now.mono),
        .hashrate_1h = rate_get(&channel->rate, RATE_1H, now.mono),
        .hashrate_estimate = channel_hashrate(channel),
        .grains = channel->grains,
        .blocks = channel->blocks,
        .aux_blocks = channel->aux_blocks,
        .work_accepted = channel->work_accepted,
        .connected_at = {now.wall.ms - (now.mono.ms - channel->opened.ms)},
        .share_at = channel->share_at,
        .bytes_queued = session->queued,
        .jobs_count = channel->jobs.count,
    };
    view->is_max_presumed = device_is_presumed(session->kind, view->coinbase_max);
    for (size_t i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        view->shares[i] = share_counts_get(&channel->shares, i);
}

void views_report_rate(struct channel *channel)
{
    struct stratum *stratum = channel->session->engine;
    channel->rate_sent_at = stratum->now.mono;
    if (channel->is_mining && channel->shares.accepted >= SHARES_FOR_A_RATE)
        stratum->events.worker_rate_changed(
            stratum->events.context, channel->id,
            fmax(channel_hashrate(channel), floor_hashrate(channel)));
}

bool stratum_find_session(const struct stratum *stratum, struct channel_id id, struct now now,
                          struct stratum_session_view *view)
{
    const struct channel *channel = engine_channel(stratum, id);
    // A connection with channels is no miner itself.
    if (channel == nullptr || (channel->v2 == nullptr && channel->session->channels_count > 0))
        return false;
    views_fill_channel(channel, now, view);
    return true;
}

static void prefetch_line(const struct channel *channel)
{
    memory_prefetch(&channel->rate,
                    offsetof(struct channel, user.text) - offsetof(struct channel, rate));
}

static void visit_line(const struct channel *channel, struct now now, stratum_line_visitor *visitor,
                       void *context)
{
    const struct stratum_session_line line = {
        .channel = channel->id,
        .feed = feed_shown(channel),
        .is_diverted = feed_shows_diverted(channel),
        .peer = &channel->session->peer,
        .user_agent = channel->session->user_agent,
        .worker = channel->user.text + channel->user.worker_at,
        .payee = channel->is_authorized ? &channel->payee : nullptr,
        .accepted = &channel->shares.accepted,
        .connected_at = {now.wall.ms - (now.mono.ms - channel->opened.ms)},
        .rate = &channel->rate,
        .state = channel};
    visitor(context, &line);
}

bool stratum_next_lines(const struct stratum *stratum, struct stratum_walk *walk, struct now now,
                        stratum_line_visitor *visitor, void *context)
{
    struct walk_step step;
    walk_list(stratum, walk, &step);
    for (size_t i = 0; i < step.count; i++) {
        if (i + CHANNELS_AHEAD < step.count)
            prefetch_line(step.channels[i + CHANNELS_AHEAD]);
        visit_line(step.channels[i], now, visitor, context);
    }
    return walk->is_done;
}

void stratum_each_line(const struct stratum *stratum, struct now now, stratum_line_visitor *visitor,
                       void *context)
{
    for (struct stratum_walk walk = {}; !walk.is_done;)
        stratum_next_lines(stratum, &walk, now, visitor, context);
}

struct stratum_device stratum_line_device(const struct stratum_session_line *line)
{
    return (struct stratum_device){line->state->session->kind->name,
                                   device_coinbase_max(line->state)};
}

void stratum_each_ban(const struct stratum *stratum, struct now now, stratum_ban_visitor *visitor,
                      void *context)
{
    const struct ban_table *tables[] = {stratum->entrance.bans, stratum->guests.entrance.bans};
    struct ip address;
    struct mono_time until;
    for (size_t i = 0; i < 2; i++) {
        for (size_t cursor = 0; ban_next(tables[i], &cursor, now.mono, &address, &until);)
            visitor(context, &address, (struct wall_time){now.wall.ms + until.ms - now.mono.ms});
    }
}

const char *stratum_verdict_text(enum stratum_verdict verdict)
{
    static const char *const texts[STRATUM_VERDICTS_COUNT] = {
        [STRATUM_ACCEPTED] = "accepted",
        [STRATUM_NOT_SUBSCRIBED] = "not_subscribed",
        [STRATUM_MALFORMED] = "malformed",
        [STRATUM_JOB_UNKNOWN] = "job_unknown",
        [STRATUM_STALE] = "stale",
        [STRATUM_TIME_INVALID] = "time_invalid",
        [STRATUM_VERSION_INVALID] = "version_invalid",
        [STRATUM_DUPLICATE] = "duplicate",
        [STRATUM_BUSY] = "busy",
        [STRATUM_LOW_DIFFICULTY] = "low_difficulty",
        [STRATUM_UNAUTHORIZED] = "unauthorized",
    };
    return texts[verdict];
}

const char *stratum_refusal_text(enum stratum_refusal refusal)
{
    static const char *const texts[STRATUM_REFUSALS_COUNT] = {
        [STRATUM_CONNECTED] = "connected",
        [STRATUM_REFUSED_PAUSED] = "no work to serve",
        [STRATUM_REFUSED_FULL] = "too many connections",
        [STRATUM_REFUSED_ADDRESS] = "too many connections from this address",
        [STRATUM_REFUSED_RATE] = "connections come too fast",
        [STRATUM_REFUSED_BANNED] = "address is banned",
        [STRATUM_REFUSED_MEMORY] = "out of memory",
        [STRATUM_REFUSED_FILES] = "too many open files",
    };
    return texts[refusal];
}

const char *stratum_refusal_limit(enum stratum_refusal refusal)
{
    return refusal == STRATUM_REFUSED_ADDRESS ? "stratum-connections-per-address"
           : refusal == STRATUM_REFUSED_FULL  ? "stratum-connections"
                                              : "";
}

const char *stratum_close_text(enum stratum_close reason)
{
    static const char *const texts[STRATUM_CLOSES_COUNT] = {
        [STRATUM_CLOSE_DISCONNECTED] = "disconnected",
        [STRATUM_CLOSE_PAUSED] = "no work to serve",
        [STRATUM_CLOSE_DRAINED] = "sent away: the node stops or was drained",
        [STRATUM_CLOSE_NO_FIRST_LINE] = "sent no first line in time",
        [STRATUM_CLOSE_NOT_AUTHORIZED] = "not authorized in time",
        [STRATUM_CLOSE_DEVICE_REFUSED] = "device cannot take the coinbase",
        [STRATUM_CLOSE_IDLE] = "idle",
        [STRATUM_CLOSE_SLOW_READER] = "reads too slowly",
        [STRATUM_CLOSE_LINE_TOO_LONG] = "line too long",
        [STRATUM_CLOSE_JUNK] = "does not speak Stratum",
        [STRATUM_CLOSE_NOT_STRATUM] = "speaks TLS or HTTP",
        [STRATUM_CLOSE_STRATUM_V2] = "speaks Stratum V2 without encryption",
        [STRATUM_CLOSE_FLOOD] = "sends too many lines",
        [STRATUM_CLOSE_INVALID_SHARES] = "nothing but invalid shares",
        [STRATUM_CLOSE_NO_JOB] = "no job for this miner",
        [STRATUM_CLOSE_MEMORY] = "message too large",
        [STRATUM_CLOSE_RESUMED] = "goes on over a new connection",
        [STRATUM_CLOSE_BUSY] = "the node was too busy for the handshake",
        [STRATUM_CLOSE_OPERATOR] = "disconnected by the operator",
        [STRATUM_CLOSE_EXTRANONCE] = "needs another extranonce for the work of another pool",
        [STRATUM_CLOSE_GAVE_WAY] = "guest whose place another miner needs",
    };
    return texts[reason];
}
