#include "testnet/miner/client.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include "node/coin/pow/target.h"
#include "node/base/memory.h"
#include "testnet/miner/client_internal.h"

#define SECOND_US     INT64_C(1000000)
#define LOGIN_WAIT_S  30
#define SILENCE_MAX_S 180 // pools send a job about every 30 s
#define PAUSE_MAX_S   300

struct miner_client *miner_client_new(const struct client_config *config, size_t number)
{
    struct miner_client *client = memory_new(1, sizeof *client);
    client->config = config;
    client->settings = config->settings;
    client->protocol = &client_v1;
    client->number = number;
    client->channels_count = config->settings->channels;
    client->channels = memory_new(client->channels_count, sizeof *client->channels);
    client->v2.channels = memory_new(client->channels_count, sizeof *client->v2.channels);
    for (size_t i = 0; i < client->channels_count; i++)
        client->channels[i].keeps_counter = config->settings->keeps_counter;
    client->input = buffer_init(CLIENT_MESSAGE_MAX);
    client->output = buffer_init(CLIENT_OUTPUT_MAX);
    if (config->settings->pools.list[0].is_v2)
        v2_prepare(client);
    return client;
}

void miner_client_free(struct miner_client *client)
{
    if (client == nullptr)
        return;
    miner_client_end(client);
    free(client->channels);
    free(client->v2.channels);
    buffer_clear(&client->input);
    buffer_clear(&client->output);
    free(client);
}

// Replaces everything but printable ASCII, because the text comes from the pool and goes to a
// terminal.
static void clean(char *text)
{
    for (char *at = text; *at != '\0'; at++) {
        if (*at < ' ' || *at > '~')
            *at = '?';
    }
}

bool client_fail(struct miner_client *client, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(client->error, sizeof client->error, format, arguments);
    va_end(arguments);
    clean(client->error);
    client->state = CLIENT_FAILED;
    return false;
}

void client_print(struct miner_client *client, const char *format, ...)
{
    char text[CLIENT_TEXT_MAX];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    clean(text);
    client->config->print(client->config->context, text);
}

bool client_redirect(struct miner_client *client, const char *host, uint64_t pause_s)
{
    // An attacker on a plain connection could redirect the miner, so it reconnects only to the
    // configured pools.
    if (host[0] != '\0')
        client_print(client, "pool redirects to %s: ignored, using the configured pools", host);
    client->wants_reconnect = true;
    client->pause_s = pause_s < PAUSE_MAX_S ? (uint32_t)pause_s : PAUSE_MAX_S;
    return client_fail(client, "pool asked to reconnect");
}

const char *client_user(const struct miner_client *client, size_t channel,
                        char out[SETTINGS_USER_SIZE])
{
    settings_user(client->settings, client->number * client->channels_count + channel, out);
    return out;
}

void client_set_job(struct miner_client *client, size_t channel, struct device_job *job)
{
    size_t most = client->settings->coinbase1_max;
    if (most != 0 && job->coinbase1_size > most) {
        client_print(client, "job ignored: %zu bytes before the extranonce, limit %zu",
                     job->coinbase1_size, most);
        device_job_clear(job);
        return;
    }
    channel_set_job(&client->channels[channel], job);
    client->config->stats->difficulty = target_to_difficulty(&client->channels[channel].target,
                                                             pow_algorithm(client->settings->pow));
}

void miner_client_begin(struct miner_client *client, const struct pool_address *pool,
                        struct wall_time wall, int64_t now_us)
{
    miner_client_end(client);
    client->state = CLIENT_LOGGING_IN;
    client->protocol = pool->is_v2 ? &client_v2 : &client_v1;
    client->pool = pool;
    client->error[0] = '\0';
    client->wants_reconnect = false;
    client->pause_s = 0;
    client->received_us = now_us;
    client->step_us = now_us;
    client->protocol->begin(client, wall, now_us);
}

void miner_client_end(struct miner_client *client)
{
    client->state = CLIENT_IDLE;
    client->protocol->end(client);
    for (size_t i = 0; i < client->channels_count; i++)
        channel_reset(&client->channels[i], client->config->stats);
    buffer_reset(&client->input);
    buffer_reset(&client->output);
}

bool miner_client_receive(struct miner_client *client, const void *data, size_t size,
                          int64_t now_us)
{
    client->received_us = now_us;
    write_bytes(&client->input, data, size);
    return client->protocol->receive(client, now_us);
}

bool miner_client_tick(struct miner_client *client, int64_t now_us)
{
    int64_t waited_s = (now_us - client->step_us) / SECOND_US;
    if (client->state == CLIENT_FAILED)
        return false;
    if (client->state == CLIENT_LOGGING_IN && waited_s >= LOGIN_WAIT_S)
        return client_fail(client, "no answer to the login for %d s", LOGIN_WAIT_S);
    if (client->state == CLIENT_LOGGING_IN)
        client->protocol->wait(client, waited_s, now_us);
    if (client->state == CLIENT_MINING &&
        (now_us - client->received_us) / SECOND_US >= SILENCE_MAX_S)
        return client_fail(client, "pool has sent nothing for %d s", SILENCE_MAX_S);
    if (client->output.failed)
        return client_fail(client, "pool does not read, send buffer full");
    return true;
}

struct buffer *miner_client_output(struct miner_client *client)
{
    return &client->output;
}

enum client_state miner_client_state(const struct miner_client *client)
{
    return client->state;
}

const char *miner_client_error(const struct miner_client *client)
{
    return client->error;
}

bool miner_client_wants_reconnect(const struct miner_client *client)
{
    return client->wants_reconnect;
}

uint32_t miner_client_pause_s(const struct miner_client *client)
{
    return client->pause_s;
}

size_t miner_client_pending(const struct miner_client *client)
{
    size_t count = 0;
    for (size_t i = 0; i < client->channels_count; i++)
        count += client->channels[i].pending_count;
    return count;
}

bool miner_client_has_work(const struct miner_client *client)
{
    for (size_t i = 0; i < client->channels_count && client->state == CLIENT_MINING; i++) {
        if (channel_has_job(&client->channels[i]))
            return true;
    }
    return false;
}

const struct device_channel *miner_client_channel(const struct miner_client *client, size_t channel)
{
    return &client->channels[channel];
}

bool miner_client_take(struct miner_client *client, uint64_t count, struct client_task *task)
{
    for (size_t i = 0; i < client->channels_count && client->state == CLIENT_MINING; i++) {
        task->channel = client->next_channel;
        client->next_channel = (client->next_channel + 1) % client->channels_count;
        if (channel_take(&client->channels[task->channel], count, task))
            return true;
    }
    return false;
}

static bool is_block(const struct client_task *task, const struct hash256 *hash)
{
    struct u256 target;
    return target_expand(task->bits, &target) && target_is_met(hash, &target);
}

void miner_client_found(struct miner_client *client, const struct client_task *task,
                        const struct scan_hit *hit, int64_t now_us)
{
    struct stats *stats = client->config->stats;
    struct device_channel *channel = &client->channels[task->channel];
    if (task->epoch != channel->epoch || client->state != CLIENT_MINING ||
        !channel_has_job(channel)) {
        stats->discarded++;
        return;
    }
    uint64_t number = channel_submit(channel, task, stats, now_us);
    client->protocol->submit(client, task, number, hit->nonce);
    stats->blocks += is_block(task, &hit->hash);
}
