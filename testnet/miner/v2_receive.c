// Handles messages of Stratum V2.
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "testnet/miner/client_internal.h"

#define FIXED_VERSION 1 // flags of SetupConnection.Success
#define EXTENDED_ONLY 2
#define CODE_SIZE     256
#define HASH_SIZE     32

// A text of the pool, with its terminating zero.
static const char *text(const struct v2_bytes *bytes, char out[CODE_SIZE])
{
    snprintf(out, CODE_SIZE, "%.*s", (int)bytes->size, (const char *)bytes->data);
    return out;
}

void v2_channel_clear(struct v2_device_channel *channel)
{
    for (size_t i = 0; i < channel->future_jobs_count; i++)
        device_job_clear(&channel->future_jobs[i]);
    *channel = (struct v2_device_channel){.is_open = false};
}

static bool on_set_up(struct miner_client *client, const struct v2_message *message)
{
    uint32_t flags = message->setup_connection_success.flags;
    if ((flags & EXTENDED_ONLY) != 0 && !client->settings->is_extended)
        return client_fail(client, "pool accepts only extended channels: use --extended");
    for (size_t i = 0; i < client->channels_count && (flags & FIXED_VERSION) != 0; i++)
        client->channels[i].version_mask = 0;
    return v2_open_channels(client);
}

static bool on_set_up_error(struct miner_client *client, const struct v2_message *message)
{
    char code[CODE_SIZE];
    return client_fail(client, "pool refused the connection: %s",
                       text(&message->setup_connection_error.error_code, code));
}

static bool on_reconnect(struct miner_client *client, const struct v2_message *message)
{
    char host[CODE_SIZE];
    return client_redirect(client, text(&message->reconnect.new_host, host), 0);
}

static bool on_open(struct miner_client *client, const struct v2_message *message)
{
    const struct v2_open_channel_success *success = &message->open_channel_success;
    size_t at = success->request_id;
    if (at >= client->channels_count || client->v2.channels[at].is_open)
        return client_fail(client, "pool opened a channel that was not requested");
    if (success->extranonce_size > JOB_EXTRANONCE2_MAX)
        return client_fail(client, "pool opened a channel with an invalid extranonce");
    struct extranonce *extranonce = &client->channels[at].extranonce_next;
    extranonce->first_size = success->extranonce_prefix.size;
    extranonce->second_size = success->extranonce_size;
    memcpy(extranonce->first, success->extranonce_prefix.data, extranonce->first_size);
    client->channels[at].target_next = success->target;
    client->v2.channels[at].is_open = true;
    client->v2.channels[at].id = success->channel_id;
    client->v2.channels[at].group_id = success->group_channel_id;
    client->state = CLIENT_MINING;
    return true;
}

static bool on_open_error(struct miner_client *client, const struct v2_message *message)
{
    const struct v2_open_channel_error *error = &message->open_channel_error;
    char code[CODE_SIZE], user[SETTINGS_USER_SIZE];
    return client_fail(client, "pool refused user %.80s: %s",
                       client_user(client, error->request_id % client->channels_count, user),
                       text(&error->error_code, code));
}

static bool on_group(struct miner_client *client, const struct v2_message *message)
{
    const struct v2_set_group_channel *group = &message->set_group_channel;
    struct reader ids = reader_init(group->channel_ids.data, group->channel_ids.size);
    while (ids.left > 0) {
        uint32_t id = read_u32(&ids);
        for (size_t i = 0; i < client->channels_count; i++) {
            if (client->v2.channels[i].id == id)
                client->v2.channels[i].group_id = group->group_channel_id;
        }
    }
    return true;
}

// Adds a job that waits for its block, or starts one for the current block.
static bool add_job(struct miner_client *client, size_t at, struct device_job *job,
                    const struct v2_optional_u32 *time)
{
    struct v2_device_channel *channel = &client->v2.channels[at];
    // The reference implementation discards the shares of such a job without a message.
    if (time->is_set && time->value < channel->min_time) {
        device_job_clear(job);
        return client_fail(client, "pool sent a job that begins %" PRIu32 " s before its block",
                           channel->min_time - time->value);
    }
    if (time->is_set) {
        job->prev = channel->prev;
        job->bits = channel->bits;
        job->time = time->value;
        client_set_job(client, at, job);
        return true;
    }
    if (channel->future_jobs_count == V2_FUTURE_JOBS_MAX) {
        device_job_clear(&channel->future_jobs[0]);
        channel->future_jobs_count--;
        memmove(channel->future_jobs, channel->future_jobs + 1,
                channel->future_jobs_count * sizeof *job);
    }
    channel->future_jobs[channel->future_jobs_count++] = *job;
    return true;
}

static bool on_job(struct miner_client *client, size_t at, const struct v2_message *message)
{
    const struct v2_new_job *from = &message->new_job;
    struct device_job job = {.version = from->version, .has_root = true, .root = from->merkle_root};
    snprintf(job.id, sizeof job.id, "%" PRIu32, from->job_id);
    return add_job(client, at, &job, &from->min_ntime);
}

static bool on_extended_job(struct miner_client *client, size_t at,
                            const struct v2_message *message)
{
    const struct v2_new_extended_job *from = &message->new_extended_job;
    struct device_job job = {.version = from->version,
                             .has_fixed_version = !from->version_rolling_allowed,
                             .branches_count = from->merkle_path.size / HASH_SIZE,
                             .coinbase1_size = from->coinbase_tx_prefix.size,
                             .coinbase2_size = from->coinbase_tx_suffix.size};
    if (job.branches_count > JOB_BRANCHES_MAX)
        return client_fail(client, "pool sent a job with %zu merkle branches", job.branches_count);
    memcpy(job.branches, from->merkle_path.data, from->merkle_path.size);
    job.coinbase1 = memory_copy(from->coinbase_tx_prefix.data, job.coinbase1_size);
    job.coinbase2 = memory_copy(from->coinbase_tx_suffix.data, job.coinbase2_size);
    snprintf(job.id, sizeof job.id, "%" PRIu32, from->job_id);
    return add_job(client, at, &job, &from->min_ntime);
}

// A new block: starts the job that was sent for it.
static bool on_prev(struct miner_client *client, size_t at, const struct v2_message *message)
{
    const struct v2_set_new_prev_hash *next = &message->set_new_prev_hash;
    struct v2_device_channel *channel = &client->v2.channels[at];
    struct device_job job = {.version = 0};
    for (size_t i = 0; i < channel->future_jobs_count; i++) {
        struct device_job *future = &channel->future_jobs[i];
        if (strtoul(future->id, nullptr, 10) == next->job_id)
            job = *future;
        else
            device_job_clear(future);
    }
    channel->future_jobs_count = 0;
    if (job.id[0] == '\0')
        return client_fail(client, "pool sent a block without its job");
    job.prev = channel->prev = next->prev_hash;
    job.bits = channel->bits = next->nbits;
    job.time = channel->min_time = next->min_ntime;
    job.is_clean = true;
    client_set_job(client, at, &job);
    return true;
}

static bool on_target(struct miner_client *client, size_t at, const struct v2_message *message)
{
    client->channels[at].target_next = message->set_target.maximum_target;
    return true;
}

static bool on_prefix(struct miner_client *client, size_t at, const struct v2_message *message)
{
    const struct v2_bytes *prefix = &message->set_extranonce_prefix.extranonce_prefix;
    struct extranonce *extranonce = &client->channels[at].extranonce_next;
    extranonce->first_size = prefix->size;
    memcpy(extranonce->first, prefix->data, prefix->size);
    return true;
}

// One answer may accept many submissions: the named one and the oldest others before it.
static bool on_accepted(struct miner_client *client, size_t at, const struct v2_message *message)
{
    const struct v2_submit_success *success = &message->submit_success;
    struct stats *stats = client->config->stats;
    struct device_channel *channel = &client->channels[at];
    uint64_t last = (uint64_t)success->last_sequence_number + 1;
    uint64_t number = last < CHANNEL_PENDING_MAX ? 1 : last - CHANNEL_PENDING_MAX + 1;
    uint32_t left = success->new_submits_accepted_count;
    left -= channel_answer(channel, last, nullptr, stats, client->received_us);
    for (; number < last && left > 0; number++)
        left -= channel_answer(channel, number, nullptr, stats, client->received_us);
    return true;
}

static bool on_rejected(struct miner_client *client, size_t at, const struct v2_message *message)
{
    const struct v2_submit_error *error = &message->submit_error;
    char code[CODE_SIZE];
    channel_answer(&client->channels[at], (uint64_t)error->sequence_number + 1,
                   text(&error->error_code, code), client->config->stats, client->received_us);
    return true;
}

static bool on_close(struct miner_client *client, size_t, const struct v2_message *message)
{
    char code[CODE_SIZE];
    return client_fail(client, "pool closed a channel: %s",
                       text(&message->channel_reason.reason_code, code));
}

// Passes a message to its channel, or to each channel of its group.
static bool handle_for_channels(struct miner_client *client, const struct v2_message *message)
{
    static const struct {
        enum v2_message_type type;
        bool (*handle)(struct miner_client *client, size_t at, const struct v2_message *message);
    } handlers[] = {
        {V2_NEW_JOB, on_job},
        {V2_NEW_EXTENDED_JOB, on_extended_job},
        {V2_SET_NEW_PREV_HASH, on_prev},
        {V2_SET_TARGET, on_target},
        {V2_SET_EXTRANONCE_PREFIX, on_prefix},
        {V2_SUBMIT_SUCCESS, on_accepted},
        {V2_SUBMIT_ERROR, on_rejected},
        {V2_CLOSE_CHANNEL, on_close},
    };
    uint32_t id = message->changed_channel_id; // all of them begin with it
    for (size_t i = 0; i < sizeof handlers / sizeof handlers[0]; i++) {
        if (handlers[i].type != message->type)
            continue;
        for (size_t at = 0; at < client->channels_count; at++) {
            const struct v2_device_channel *channel = &client->v2.channels[at];
            bool is_meant = channel->is_open && (channel->id == id || channel->group_id == id);
            if (is_meant && !handlers[i].handle(client, at, message))
                return false;
        }
    }
    return true;
}

bool v2_handle_frame(struct miner_client *client, const struct v2_frame *frame)
{
    static const struct {
        enum v2_message_type type;
        bool (*handle)(struct miner_client *client, const struct v2_message *message);
    } handlers[] = {
        {V2_SETUP_CONNECTION_SUCCESS, on_set_up},
        {V2_SETUP_CONNECTION_ERROR, on_set_up_error},
        {V2_RECONNECT, on_reconnect},
        {V2_OPEN_STANDARD_CHANNEL_SUCCESS, on_open},
        {V2_OPEN_EXTENDED_CHANNEL_SUCCESS, on_open},
        {V2_OPEN_CHANNEL_ERROR, on_open_error},
        {V2_SET_GROUP_CHANNEL, on_group},
    };
    struct v2_message message;
    switch (v2_message_decode(frame, &message)) {
    case V2_MESSAGE_UNKNOWN:
        return true;
    case V2_MESSAGE_MALFORMED:
        return client_fail(client, "pool sent a malformed message of type %02x", frame->type);
    case V2_MESSAGE_OK:
        break;
    }
    for (size_t i = 0; i < sizeof handlers / sizeof handlers[0]; i++) {
        if (handlers[i].type == message.type)
            return handlers[i].handle(client, &message);
    }
    return handle_for_channels(client, &message);
}
