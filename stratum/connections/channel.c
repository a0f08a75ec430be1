// The state of one miner, without the connection that it came on.
#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/sha256.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/jobs.h"
#include "stratum/shares/rolling.h"
#include "stratum/v2/session.h"

#define RATE_REPORT_MS   600000
#define TICK_STEP_MIN_MS 10

// Gives the channel the number for its extranonces. The number comes from a counter, so two open
// channels never search the same space. Shares publish it, and consecutive numbers would reveal
// which payout addresses mine at the same node. So each byte is masked by a secret hash of the
// bytes after it. If two counters differ in their last n bytes, the masked numbers do too.
static void set_number(struct channel *channel, struct stratum *stratum)
{
    uint32_t counter = stratum->next_extranonce++;
    channel->number[EXTRANONCE_NUMBER_SIZE - 1] = (uint8_t)counter;
    for (size_t after = 1; after < EXTRANONCE_NUMBER_SIZE; after++) {
        uint8_t *byte = &channel->number[EXTRANONCE_NUMBER_SIZE - 1 - after];
        struct sha256 sha = sha256_init();
        sha256_update(&sha, stratum->extranonce_key, sizeof(stratum->extranonce_key));
        sha256_update(&sha, byte + 1, after);
        struct hash256 mask = sha256_final(&sha);
        *byte = (uint8_t)(counter >> (8 * after)) ^ mask.bytes[0];
    }
}

void channel_open(struct channel *channel, struct session *session, struct channel_id id)
{
    struct stratum *stratum = session->engine;
    memset(channel, 0, sizeof(*channel));
    channel->session = session;
    feed_join(channel, stratum->own);
    channel->feed = stratum->own;
    channel->id = id;
    channel->opened = stratum->now.mono;
    channel->job_until = MONO_NEVER;
    channel->switch_at = MONO_NEVER;
    channel->rejects_since = MONO_NEVER;
    channel->rate_sent_at = stratum->now.mono;
    rate_init(&channel->rate, stratum->now.mono);
    set_number(channel, stratum);
    schedule_add(&stratum->channels_schedule, &channel->node, MONO_NEVER);
}

void channel_close(struct channel *channel, enum stratum_close reason)
{
    struct stratum *stratum = channel->session->engine;
    struct stratum_session_view view;
    if (reason == STRATUM_CLOSE_DISCONNECTED || reason == STRATUM_CLOSE_RESUMED ||
        reason == STRATUM_CLOSE_INVALID_SHARES)
        screening_note_hang_up(channel);
    rolling_remember(channel->session);
    channel->is_closed = true;
    channel_count(channel, -1);
    feed_leave(channel);
    views_report_rate(channel);
    views_fill_channel(channel, stratum->now, &view);
    schedule_remove(&stratum->channels_schedule, &channel->node);
    stratum->events.session_closed(stratum->events.context, &view, reason);
}

void channel_end(struct channel *channel, enum stratum_close reason)
{
    if (channel->is_closed)
        return;
    if (channel->v2 != nullptr && channel->session->channels_count > 1)
        v2_channel_end(channel, reason);
    else
        session_close(channel->session, reason);
}

void channel_clear(struct channel *channel)
{
    while (channel->jobs.count > 0)
        engine_release_job(channel->session->engine, sent_jobs_remove(&channel->jobs, 0));
    feed_unlist(channel);
    feed_release(channel->assigned);
    names_clear(&channel->users);
    free(channel->ignored_options);
    channel->ignored_options = nullptr;
}

void channel_count(const struct channel *channel, int step)
{
    struct stratum *stratum = channel->session->engine;
    struct stratum_aux_miners *miners = &stratum->aux_miners;
    if (!channel->is_authorized)
        return;
    stratum->channels_authorized += (uint32_t)step;
    miners->omitting += channel->aux_wish >= AUX_OMITTED ? (uint32_t)step : 0;
    miners->omitting_nearby += channel->aux_wish == AUX_OMITTED_NEARBY ? (uint32_t)step : 0;
    if (channel->payee.aux.size == 0)
        return;
    struct mono_time until = mono_after(stratum->now.mono, STRATUM_UNSERVED_MS);
    if (channel->session->peer.is_guest) {
        miners->guests_with_address += (uint32_t)step;
        stratum->guest_wants_aux_until = until;
    } else {
        miners->with_address += (uint32_t)step;
        stratum->aux_wanted_until = until;
    }
}

struct stratum_aux_miners stratum_aux_miners(const struct stratum *stratum, struct now now)
{
    struct stratum_aux_miners miners = stratum->aux_miners;
    miners.is_wanted = miners.with_address > 0 || !mono_is_due(stratum->aux_wanted_until, now);
    miners.is_wanted_by_guest =
        miners.guests_with_address > 0 || !mono_is_due(stratum->guest_wants_aux_until, now);
    return miners;
}

void channel_set_authorized(struct channel *channel, bool is_authorized)
{
    int step = channel->is_closed ? 0 : 1;
    channel_count(channel, -step);
    channel->is_authorized = is_authorized;
    channel_count(channel, step);
}

double channel_hashrate(const struct channel *channel)
{
    const struct stratum *stratum = channel->session->engine;
    if (!channel->is_mining)
        return 0;
    return vardiff_estimate(&channel->vardiff, stratum->now.mono) * stratum->hashes_per_difficulty;
}

uint8_t channel_solo_percent(const struct channel *channel)
{
    return channel->is_outgrown ? 100 : channel->solo_percent;
}

uint8_t channel_fee_percent(const struct channel *channel)
{
    bool pays = channel->session->peer.is_customer && channel_solo_percent(channel) < 100;
    return pays ? channel->session->engine->fee.percent : 0;
}

uint8_t channel_foreign_percent(const struct channel *channel)
{
    bool alternates = channel->switch_at.ms != MONO_NEVER.ms;
    if (alternates)
        return channel->split_percent;
    return channel->feed == channel->session->engine->own ? 0 : 100;
}

// Nothing can be sent without work, or before the transport's queue is empty.
static struct mono_time next_deadline(const struct channel *channel)
{
    if (!channel->is_mining || channel->session->queued > 0 || !split_has_work(channel))
        return channel->switch_at;
    return mono_min(mono_min(channel->job_until, channel->switch_at),
                    mono_min(vardiff_deadline(&channel->vardiff), screening_deadline(channel)));
}

void channel_reschedule(struct channel *channel)
{
    if (channel->is_closed)
        return;
    struct mono_time at = next_deadline(channel);
    if (at.ms < channel->node.at.ms)
        schedule_set(&channel->session->engine->channels_schedule, &channel->node, at);
}

void channel_tick(struct channel *channel)
{
    struct stratum *stratum = channel->session->engine;
    struct mono_time now = stratum->now.mono;
    assign_drop_stale(channel);
    if (now.ms >= channel->switch_at.ms)
        split_tick(channel);
    if (channel->is_closed)
        return;
    if (now.ms - channel->rate_sent_at.ms >= RATE_REPORT_MS)
        views_report_rate(channel);
    screening_tick(channel);
    assign_adjust(channel);
    if (now.ms >= channel->job_until.ms && !channel->is_job_due)
        assign_job(channel, false);
    if (channel->is_closed)
        return;
    struct mono_time next = next_deadline(channel);
    struct mono_time soonest = {now.ms + TICK_STEP_MIN_MS};
    schedule_set(&stratum->channels_schedule, &channel->node,
                 next.ms > soonest.ms ? next : soonest);
}
