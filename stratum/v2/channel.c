// Channels of Stratum V2: opening, changes, closing.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/target.h"
#include "stratum/devices/devices.h"
#include "stratum/jobs/jobs.h"
#include "stratum/login/login.h"
#include "stratum/v2/session.h"

#define CHANNELS_MAX     1024 // of a connection
#define LATE_EXTRANONCE2 7    // see extranonce2_size in miner_kind.h

static struct channel *find(const struct session *session, const uint64_t *keys, uint64_t key)
{
    size_t place = engine_find_place(keys, 0, session->channels_count, key);
    return place < session->channels_count && keys[place] == key ? session->channels[place]
                                                                 : nullptr;
}

// Channels are numbered from 1. Until one of them closes, the index is simply number - 1.
struct channel *v2_channel_find(const struct session *session, uint32_t number)
{
    if (session->v2->next_number == session->channels_count + 1 &&
        number - 1 < session->channels_count)
        return session->channels[number - 1];
    return find(session, session->v2->numbers, number);
}

struct channel *v2_channel_find_id(const struct session *session, struct channel_id id)
{
    return session->v2 != nullptr ? find(session, session->v2->ids, id.number) : nullptr;
}

// The first channel was admitted with the connection.
static enum stratum_refusal admit(const struct session *session)
{
    struct stratum *stratum = session->engine;
    if (session->channels_count > 0)
        return engine_admit(stratum, &session->peer, false);
    return session->v2->next_number == 1 ||
                   ban_take_connection(session_entrance(session)->bans, &session->peer.ip,
                                       stratum->now.mono)
               ? STRATUM_CONNECTED
               : STRATUM_REFUSED_RATE;
}

static bool may_add(const struct session *session)
{
    if (session->channels_count == CHANNELS_MAX) {
        device_report(&session->channel,
                      "more than 1024 miners on one connection: use a second proxy");
        return false;
    }
    enum stratum_refusal refusal = admit(session);
    if (refusal == STRATUM_CONNECTED)
        return true;
    engine_count_refusal(session->engine, &session->peer, refusal);
    device_report_refusal(&session->channel, refusal);
    return false;
}

void v2_channel_attach(struct channel *channel)
{
    struct session *session = channel->session;
    size_t count = session->channels_count++;
    if (count > 0)
        session_count_further(session, true);
    session->channels = memory_resize(session->channels, count + 1, sizeof(struct channel *));
    session->channels[count] = channel;
    struct v2_session *v2 = session->v2;
    v2->ids = memory_resize(v2->ids, count + 1, sizeof(*v2->ids));
    v2->ids[count] = channel->id.number;
    v2->numbers = memory_resize(v2->numbers, count + 1, sizeof(*v2->numbers));
    v2->numbers[count] = channel->v2->number;
}

static void detach(struct session *session, const struct channel *channel)
{
    size_t i = 0;
    while (session->channels[i] != channel)
        i++;
    session->channels_count--;
    if (session->channels_count > 0)
        session_count_further(session, false);
    size_t later = session->channels_count - i;
    memmove(&session->channels[i], &session->channels[i + 1], later * sizeof(struct channel *));
    memmove(&session->v2->ids[i], &session->v2->ids[i + 1], later * sizeof(uint64_t));
    memmove(&session->v2->numbers[i], &session->v2->numbers[i + 1], later * sizeof(uint64_t));
}

void v2_channel_write_error(struct session *session, uint32_t request, const char *code)
{
    struct v2_message error = {
        .type = V2_OPEN_CHANNEL_ERROR,
        .open_channel_error = {.request_id = request, .error_code = v2_text(code)}};
    v2_session_write(session, &error);
}

// Returns the code of an error, or nullptr. Limits are reported, because a proxy can leave the pool
// with all its miners when one channel is refused.
static const char *check_request(const struct session *session, const struct v2_message *message)
{
    const struct v2_open_channel *open = &message->open_channel;
    bool is_standard = message->type == V2_OPEN_STANDARD_CHANNEL;
    if (!is_standard && session->v2->wants_standard_jobs)
        return "extended-channels-not-supported-for-standard-jobs";
    if (open->nominal_hash_rate < 0)
        return "invalid-nominal-hashrate";
    if (!difficulty_is_sane(target_to_difficulty(&open->max_target, session->engine->algorithm)))
        return "max-target-out-of-range";
    if (open->min_extranonce_size > EXTRANONCE2_SIZE) {
        device_report(&session->channel, "Extranonce too long: ask for at most 8 bytes");
        return V2_EXTRANONCE_TOO_LARGE;
    }
    return may_add(session) ? nullptr : "too-many-channels";
}

// Allocated together.
struct whole {
    struct channel channel;
    struct v2_channel v2;
};

struct channel *v2_channel_new(struct session *session)
{
    struct whole *whole = memory_new(1, sizeof(*whole));
    struct channel *channel = &whole->channel;
    channel_open(channel, session, session_next_channel(session));
    channel->v2 = &whole->v2;
    return channel;
}

static void set_max_target(struct channel *channel, const struct u256 *target)
{
    const struct stratum *stratum = channel->session->engine;
    double difficulty = target_to_difficulty(target, stratum->algorithm);
    bool is_any = difficulty * stratum->hashes_per_difficulty < 2;
    channel->v2->max_target = *target;
    channel->wishes.easiest = is_any ? 0 : difficulty;
}

static struct channel *read_request(struct session *session, const struct v2_message *message)
{
    const struct v2_open_channel *open = &message->open_channel;
    struct channel *channel = v2_channel_new(session);
    channel->is_standard = message->type == V2_OPEN_STANDARD_CHANNEL;
    // Devices limit the bytes before the extranonce.
    channel->is_early = !channel->is_standard && session->engine->config.pool_version >= 2;
    channel->rolls_seven = !channel->is_early && open->min_extranonce_size <= LATE_EXTRANONCE2;
    *channel->v2 = (struct v2_channel){.number = session->v2->next_number++,
                                       .is_opening = true,
                                       .request = open->request_id,
                                       .rolled_min = (uint8_t)open->min_extranonce_size};
    extranonce_begin(channel);
    set_max_target(channel, &open->max_target);
    return channel;
}

// The code of a refusal is free text, and the only way to tell the miner about a bad option or a
// mix-up with a coin that has CashAddr. For any other name, programs expect the standard code.
static bool shows_reason(const struct chain_params *chain, const struct login *login)
{
    const struct user_name *user = &login->fields.name;
    const struct chain_params *coin = address_find_coin(user->text, user->address_size);
    return login->payee.payout.size > 0 || (coin != nullptr && (coin->cashaddr_prefix != nullptr ||
                                                                chain->cashaddr_prefix != nullptr));
}

// There is no password: its options can follow the name, as in "ADDRESS.rig1+md=5000,team=red".
static bool log_in(struct channel *channel, const struct v2_open_channel *open)
{
    const struct stratum *stratum = channel->session->engine;
    const struct v2_bytes *identity = &open->user_identity;
    struct line_value name = {.kind = LINE_TEXT,
                              .text = identity->size > 0 ? identity->data : "",
                              .size = (uint32_t)identity->size};
    struct login login;
    struct error reason;
    if (!login_read(channel, &name, nullptr, &login, &reason)) {
        bool is_shown = shows_reason(stratum->config.chain, &login);
        reason.text[UINT8_MAX] = '\0';
        v2_channel_write_error(channel->session, open->request_id,
                               is_shown ? reason.text : "unknown-user");
        return false;
    }
    double shares = stratum->config.shares_per_minute / 60;
    channel->wishes.suggested = open->nominal_hash_rate / stratum->hashes_per_difficulty / shares;
    struct request_id id = v2_request_id(open->request_id);
    return login_accept(channel, &login, &id);
}

void v2_channel_open(struct session *session, const struct v2_message *message)
{
    const char *error = check_request(session, message);
    if (error != nullptr) {
        v2_channel_write_error(session, message->open_channel.request_id, error);
        return;
    }
    if (message->type == V2_OPEN_EXTENDED_CHANNEL)
        session->kind = miner_kind_find_extended(session->user_agent,
                                                 message->open_channel.min_extranonce_size);
    struct channel *channel = read_request(session, message);
    if (log_in(channel, &message->open_channel)) {
        v2_channel_attach(channel);
        login_begin(channel); // the first job completes the answer
    } else {
        schedule_remove(&session->engine->channels_schedule, &channel->node);
        v2_channel_free(channel);
    }
}

void v2_channel_update(struct session *session, const struct v2_message *message)
{
    const struct v2_update_channel *update = &message->update_channel;
    const struct stratum *stratum = session->engine;
    struct channel *channel = v2_channel_find(session, update->channel_id);
    double difficulty = target_to_difficulty(&update->maximum_target, stratum->algorithm);
    const char *error = channel == nullptr                ? "invalid-channel-id"
                        : update->nominal_hash_rate < 0   ? "invalid-nominal-hashrate"
                        : !difficulty_is_sane(difficulty) ? "max-target-out-of-range"
                                                          : nullptr;
    if (error != nullptr) {
        struct v2_message answer = {
            .type = V2_UPDATE_CHANNEL_ERROR,
            .channel_reason = {.channel_id = update->channel_id, .reason_code = v2_text(error)}};
        v2_session_write(session, &answer);
        return;
    }
    set_max_target(channel, &update->maximum_target);
    channel->vardiff.floor = assign_minimum(channel);
    assign_suggested(channel, update->nominal_hash_rate / stratum->hashes_per_difficulty * 60 /
                                  stratum->config.shares_per_minute);
    if (u256_compare(&channel->v2->target, &update->maximum_target) > 0)
        assign_job(channel, false);
}

static void remove_channel(struct channel *channel, enum stratum_close reason)
{
    struct session *session = channel->session;
    struct stratum *stratum = session->engine;
    detach(session, channel);
    v2_group_leave(channel);
    channel->v2->next_closed = stratum->channels_closed;
    stratum->channels_closed = channel;
    if (session->channels_count == 0)
        session->authorize_by = MONO_NEVER;
    channel_close(channel, reason);
}

static struct channel *find_member(const struct session *session, uint32_t group)
{
    for (size_t i = 0; i < session->channels_count; i++) {
        if (session->channels[i]->v2->group_id == group && !session->channels[i]->v2->is_opening)
            return session->channels[i];
    }
    return nullptr;
}

// The message can name a group.
void v2_channel_close(struct session *session, const struct v2_message *message)
{
    uint32_t number = message->channel_reason.channel_id;
    v2_share_acknowledge(session->engine);
    struct channel *channel = v2_channel_find(session, number);
    if (channel != nullptr && !channel->is_closed)
        remove_channel(channel, STRATUM_CLOSE_DISCONNECTED);
    while (session->state != SESSION_CLOSED && (channel = find_member(session, number)) != nullptr)
        remove_channel(channel, STRATUM_CLOSE_DISCONNECTED);
}

static void write_end(struct channel *channel, const char *code)
{
    struct v2_message close = {
        .type = V2_CLOSE_CHANNEL,
        .channel_reason = {.channel_id = channel->v2->number, .reason_code = v2_text(code)}};
    v2_share_acknowledge(channel->session->engine);
    if (channel->v2->is_opening)
        v2_channel_write_error(channel->session, channel->v2->request, code);
    else
        v2_session_write(channel->session, &close);
}

void v2_channel_end(struct channel *channel, enum stratum_close reason)
{
    write_end(channel, stratum_close_text(reason));
    if (!channel->is_closed)
        remove_channel(channel, reason);
}

// Devices ignore CloseChannel, so the last channel takes its connection with it.
void v2_channel_refuse(struct channel *channel, const char *code)
{
    write_end(channel, code);
    if (channel->session->channels_count == 1)
        session_close(channel->session, STRATUM_CLOSE_DEVICE_REFUSED);
    else if (!channel->is_closed)
        remove_channel(channel, STRATUM_CLOSE_DEVICE_REFUSED);
}

void v2_channel_free(struct channel *channel)
{
    v2_group_leave(channel);
    channel_clear(channel);
    free(channel);
}
