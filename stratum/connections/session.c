#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/telemetry/log.h"
#include "node/base/memory.h"
#include "stratum/admission/admission.h"
#include "stratum/connections/connections.h"
#include "stratum/devices/devices.h"
#include "stratum/jobs/jobs.h"
#include "stratum/shares/advice.h"
#include "stratum/shares/hashing.h"
#include "stratum/shares/submit.h"
#include "stratum/v1/v1.h"
#include "stratum/v2/session.h"

#define SLOTS_FIRST 64

static void grow_slots(struct stratum *stratum)
{
    size_t before = stratum->slots_count;
    size_t count = before == 0 ? SLOTS_FIRST : before * 2;
    assert(before >> SESSION_SLOT_BITS == 0); // the configuration allows fewer connections
    stratum->slots = memory_resize(stratum->slots, count, sizeof(struct session *));
    memset(stratum->slots + before, 0, (count - before) * sizeof(struct session *));
    stratum->slots_cursor = before;
    stratum->slots_count = count;
}

#define SLOT_MASK ((UINT64_C(1) << SESSION_SLOT_BITS) - 1)

static uint64_t next_number(const struct session *session)
{
    return session->engine->next_serial++ << SESSION_SLOT_BITS | (session->id & SLOT_MASK);
}

struct channel_id session_next_channel(const struct session *session)
{
    return (struct channel_id){next_number(session)};
}

static void take_slot(struct stratum *stratum, struct session *session)
{
    if (stratum->slots_used == stratum->slots_count)
        grow_slots(stratum);
    while (stratum->slots[stratum->slots_cursor] != nullptr)
        stratum->slots_cursor = (stratum->slots_cursor + 1) % stratum->slots_count;
    session->id = stratum->slots_cursor;
    session->id = next_number(session);
    stratum->slots[stratum->slots_cursor] = session;
    stratum->slots_used++;
}

struct entrance *session_entrance(const struct session *session)
{
    return engine_entrance(session->engine, session->peer.is_guest);
}

enum log_level session_log_level(const struct session *session, enum log_level level)
{
    return stratum_log_level(session->engine, session->peer.is_guest, level);
}

void session_count_further(struct session *session, bool is_added)
{
    struct stratum *stratum = session->engine;
    if (is_added)
        stratum->channels_further++;
    else
        stratum->channels_further--;
    guests_count_further(session, is_added);
    ban_count_further(session_entrance(session)->bans, &session->peer.ip, is_added);
}

struct session *session_open(struct stratum *stratum, const struct stratum_peer *peer)
{
    struct session *session = memory_new(1, sizeof(*session));
    session->engine = stratum;
    session->peer = *peer;
    session->peer.text[sizeof(session->peer.text) - 1] = '\0';
    session->kind = miner_kind_find("", false);
    session->dialect = &dialect_v1;
    session->protocol = peer->is_guest && !peer->is_customer ? SESSION_V1 : SESSION_UNKNOWN;
    session->line_awaited = stratum->now.mono;
    session->line_at = stratum->now.mono;
    session->authorize_by.ms = stratum->now.mono.ms + stratum->config.authorize_ms;
    session->blocked_since = MONO_NEVER;
    session->partial_since = MONO_NEVER;
    schedule_add(&stratum->schedule, &session->node, MONO_NEVER);
    take_slot(stratum, session);
    channel_open(&session->channel, session, stratum_v1_channel(session->id));
    env_random_bytes(stratum->env, session->resume_key, sizeof(session->resume_key));
    resume_add(session);
    guests_add(session);
    ban_session_joined(session_entrance(session)->bans, &session->peer.ip);
    stratum->totals.connections++;
    session_reschedule(session);
    return session;
}

void session_free(struct session *session)
{
    channel_clear(&session->channel);
    for (size_t i = 0; i < session->channels_count; i++)
        v2_channel_free(session->channels[i]);
    free(session->channels);
    v2_session_free(session->v2);
    withheld_free(session->withheld);
    free(session->partial);
    free(session->unread);
    free(session);
}

void session_close(struct session *session, enum stratum_close reason)
{
    struct stratum *stratum = session->engine;
    gather_check(stratum);
    if (session->state == SESSION_CLOSED)
        return;
    if (stratum->out_session == session && reason == STRATUM_CLOSE_DISCONNECTED) {
        buffer_reset(&stratum->out); // the session has closed
        stratum->out_session = nullptr;
    } else if (stratum->out_session == session) {
        session_flush(stratum);
        if (session->state == SESSION_CLOSED)
            return;
    }
    session->state = SESSION_CLOSED;
    session->close_reason = reason;
    recording_note_close(session);
    failover_note_close(session);
    stratum->totals.closes[reason]++;
    stratum->slots[session->id & SLOT_MASK] = nullptr;
    stratum->slots_used--;
    resume_remove(session);
    guests_remove(session);
    hashing_update_waiting(session);
    schedule_remove(&stratum->schedule, &session->node);
    ban_session_left(session_entrance(session)->bans, &session->peer.ip);
    for (size_t i = 1; i < session->channels_count; i++)
        session_count_further(session, false);
    stratum->channels_ended += session->channels_count > 0 ? session->channels_count : 1;
    session->next_closed = stratum->closed;
    stratum->closed = session;
    for (size_t i = 0; i < session->channels_count; i++)
        channel_close(session->channels[i], reason);
    if (session->channels_count == 0)
        channel_close(&session->channel, reason);
    else
        schedule_remove(&stratum->channels_schedule, &session->channel.node);
    if (reason != STRATUM_CLOSE_DISCONNECTED)
        stratum->events.close(stratum->events.context, session->id, reason);
}

static bool has_time_to_close(const struct session *session)
{
    size_t miners = session->channels_count > 0 ? session->channels_count : 1;
    return session->engine->channels_ended + miners <= STRATUM_MINERS_PER_TURN;
}

// The received lines of a lost connection are processed first. The transport reports only a few
// such losses in a turn, so a single miner need not wait.
void session_end(struct session *session, enum stratum_close reason)
{
    bool is_lost = reason == STRATUM_CLOSE_DISCONNECTED;
    if (session->state != SESSION_OPEN)
        return;
    bool has_time = has_time_to_close(session) || (is_lost && session->channels_count <= 1);
    if (has_time && !(is_lost && session->unread != nullptr)) {
        session_close(session, reason);
        return;
    }
    session->state = SESSION_ENDING;
    session->close_reason = reason;
    session_reschedule(session);
}

bool session_is_expelled(const struct session *session)
{
    return session->engine->walks[WALK_BAN].state != WALK_IDLE &&
           ban_is_expelled(session_entrance(session)->bans, &session->peer.ip, session->id);
}

size_t session_expel_some(struct stratum *, struct channel *const *channels, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (session_is_expelled(channels[i]->session))
            session_end(channels[i]->session, STRATUM_CLOSE_OPERATOR);
    }
    return count;
}

// Closes as many of the session's channels as this turn of the loop allows. A single proxy can have
// too many for one turn.
static void close_in_part(struct session *session)
{
    struct stratum *stratum = session->engine;
    if (has_time_to_close(session))
        session_close(session, session->close_reason);
    for (; session->state != SESSION_CLOSED && stratum->channels_ended < STRATUM_MINERS_PER_TURN;
         stratum->channels_ended++)
        channel_end(session->channels[0], session->close_reason);
}

static bool waits_to_close(const struct session *session)
{
    return session->state == SESSION_ENDING && session->unread == nullptr;
}

// Sends the written bytes. Sets the buffer aside first, because the transport can call back and
// cause new output.
static void send_out(struct stratum *stratum)
{
    struct session *session = stratum->out_session;
    struct buffer sending = stratum->out;
    stratum->out_session = nullptr;
    stratum->out = stratum->out_spare;
    stratum->out_spare = buffer_init(sending.size_max);
    if (session->state != SESSION_CLOSED && !sending.failed && sending.size > 0) {
        if (stratum->recording != nullptr)
            recording_note_output(session, &sending);
        size_t queued =
            stratum->events.send(stratum->events.context, session->id, sending.data, sending.size);
        if (queued > 0 && session->queued == 0)
            session->blocked_since = stratum->now.mono;
        session->queued = queued;
    }
    bool is_failed = sending.failed;
    buffer_reset(&sending);
    if (stratum->out_spare.data == nullptr)
        stratum->out_spare = sending;
    else
        buffer_clear(&sending);
    if (session->state == SESSION_CLOSED)
        return;
    if (is_failed)
        session_close(session, STRATUM_CLOSE_MEMORY);
    else if (session->queued > stratum->send_max)
        session_close(session, STRATUM_CLOSE_SLOW_READER);
    else if (session->queued > 0)
        session_reschedule(session);
}

void session_flush(struct stratum *stratum)
{
    while (stratum->out_session != nullptr)
        send_out(stratum);
}

struct buffer *session_out_ahead(struct session *session)
{
    struct stratum *stratum = session->engine;
    if (session->state != SESSION_OPEN)
        return &stratum->nowhere;
    if (stratum->out_session != session) {
        session_flush(stratum);
        if (session->state == SESSION_CLOSED)
            return &stratum->nowhere;
        stratum->out_session = session;
    }
    return &stratum->out;
}

struct buffer *session_out(struct session *session)
{
    bool is_withheld = session->withheld != nullptr && session->state == SESSION_OPEN;
    return is_withheld ? &session->withheld->answers : session_out_ahead(session);
}

// The queues of all proxies can drain in one turn, so most of their jobs are left to the ticks.
static void wake_channel(struct channel *channel, uint64_t jobs_end)
{
    const struct stratum *stratum = channel->session->engine;
    bool is_due = channel->is_job_due;
    channel->is_job_due = false;
    if (is_due && stratum->totals.jobs_sent < jobs_end)
        assign_job(channel, false);
    else if (is_due)
        channel->job_until = stratum->now.mono;
    channel_reschedule(channel);
}

void session_drained(struct session *session)
{
    session->queued = 0;
    session->blocked_since = MONO_NEVER;
    uint64_t jobs_end = session->engine->totals.jobs_sent + STRATUM_JOBS_PER_TURN;
    wake_channel(&session->channel, jobs_end);
    // Backwards, because a channel without a job is removed.
    for (size_t i = session->channels_count; i-- > 0 && session->state != SESSION_CLOSED;) {
        if (i < session->channels_count)
            wake_channel(session->channels[i], jobs_end);
    }
}

void session_set_device(struct session *session, const char *text, size_t size)
{
    if (session->user_agent[0] != '\0' || size == 0)
        return;
    if (size >= sizeof(session->user_agent))
        size = sizeof(session->user_agent) - 1;
    for (size_t i = 0; i < size; i++) {
        bool is_plain = text[i] >= 0x20 && text[i] <= 0x7e && text[i] != '"' && text[i] != '\\';
        session->user_agent[i] = is_plain ? text[i] : '?';
    }
    session->kind = miner_kind_find(session->user_agent, session->v2 != nullptr);
}

static struct token_limit lines_limit(const struct session *session)
{
    const struct stratum_config *config = &session->engine->config;
    double miners = (double)(session->channels_count > 0 ? session->channels_count : 1);
    return (struct token_limit){.count = miners * config->lines_per_second,
                                .per_ms = SESSION_LINES_PER_MS,
                                .burst = miners * config->lines_burst};
}

void session_return_token(struct session *session)
{
    struct token_limit limit = lines_limit(session);
    token_bucket_charge(&session->lines, &limit, -1);
}

static bool take_token(struct session *session)
{
    struct token_limit limit = lines_limit(session);
    return limit.count <= 0 ||
           token_bucket_take(&session->lines, &limit, 1, session->engine->now.mono);
}

bool session_take_token(struct session *session)
{
    if (take_token(session))
        return true;
    gather_check(session->engine); // Credited shares return their tokens.
    if (session->state == SESSION_CLOSED)
        return false;
    if (take_token(session))
        return true;
    session_offend(session->channels_count > 0 ? session->channels[0] : &session->channel,
                   BAN_FLOOD, STRATUM_CLOSE_FLOOD);
    session_close(session, STRATUM_CLOSE_FLOOD);
    return false;
}

bool session_has_miner(const struct session *session)
{
    return session->channel.is_mining || session->channels_count > 0;
}

void session_name(const struct session *session, char out[SESSION_NAME_SIZE])
{
    hex_encode(session->channel.number, EXTRANONCE_NUMBER_SIZE, out);
    hex_encode(session->resume_key, SESSION_RESUME_KEY_SIZE, out + 2 * EXTRANONCE_NUMBER_SIZE);
}

void session_offend(struct channel *channel, enum ban_offence offence, enum stratum_close reason)
{
    struct session *session = channel->session;
    struct stratum *stratum = session->engine;
    stratum->offended_at = stratum->now.mono;
    if (!ban_add_offence(session_entrance(session)->bans, &session->peer.ip, offence,
                         stratum->now.mono))
        return;
    enum log_level level = session_log_level(session, LOG_WARN);
    log_event(stratum->env->log, level, "stratum", "address banned",
              LOG_TEXT("address", session->peer.text), LOG_TEXT("why", stratum_close_text(reason)),
              LOG_I64("seconds", stratum->config.ban_ms / 1000));
    turned_away_note_ban(channel, reason);
    if (reason == STRATUM_CLOSE_INVALID_SHARES && device_lacks_rolling(channel) &&
        submit_main_offence(&channel->shares) == STRATUM_LOW_DIFFICULTY)
        session->dialect->message(session, "Miner banned for invalid shares. " ADVICE_ROLLING);
    session_close(session, reason);
}

static struct mono_time next_deadline(const struct session *session)
{
    const struct stratum_config *config = &session->engine->config;
    if (waits_to_close(session))
        return session->engine->now.mono;
    struct mono_time at = mono_after(session->line_at, config->idle_ms);
    at = mono_min(at, mono_after(session->blocked_since, config->blocked_ms));
    at = mono_min(at, mono_after(session->partial_since, config->blocked_ms));
    if (session->withheld != nullptr)
        at = mono_min(at, session->withheld->until);
    if (!session->has_line)
        at = mono_min(at, mono_after(session->line_awaited, config->first_line_ms));
    return session_has_miner(session) ? at : mono_min(at, session->authorize_by);
}

void session_reschedule(struct session *session)
{
    if (session->state == SESSION_CLOSED)
        return;
    struct mono_time at = next_deadline(session);
    if (at.ms < session->node.at.ms)
        schedule_set(&session->engine->schedule, &session->node, at);
}

// Closes the session if it has exceeded a time limit, and returns true.
static bool close_if_overdue(struct session *session)
{
    const struct stratum_config *config = &session->engine->config;
    int64_t now = session->engine->now.mono.ms;
    if (!session->has_line && now >= session->line_awaited.ms + config->first_line_ms) {
        session_close(session, session->protocol == SESSION_GREETED ? STRATUM_CLOSE_BUSY
                                                                    : STRATUM_CLOSE_NO_FIRST_LINE);
    } else if (!session_has_miner(session) && now >= session->authorize_by.ms) {
        session_close(session, session->close_reason != STRATUM_CLOSE_DISCONNECTED
                                   ? session->close_reason
                                   : STRATUM_CLOSE_NOT_AUTHORIZED);
    } else if (now >= mono_after(session->blocked_since, config->blocked_ms).ms) {
        session_close(session, STRATUM_CLOSE_SLOW_READER);
    } else if (now >= mono_after(session->partial_since, config->blocked_ms).ms ||
               now >= mono_after(session->line_at, config->idle_ms).ms) {
        session_close(session, STRATUM_CLOSE_IDLE);
    }
    return session->state == SESSION_CLOSED;
}

void session_tick(struct session *session)
{
    struct stratum *stratum = session->engine;
    if (waits_to_close(session)) {
        close_in_part(session); // It stays the first in the schedule.
        return;
    }
    if (session->withheld != nullptr && stratum->now.mono.ms >= session->withheld->until.ms)
        failover_release(session);
    if (session->state == SESSION_CLOSED || close_if_overdue(session))
        return;
    schedule_set(&stratum->schedule, &session->node, next_deadline(session));
}
