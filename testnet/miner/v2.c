// Handshake and requests of Stratum V2.
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/target.h"
#include "testnet/miner/client_internal.h"

#define PROTOCOL_MINING        0
#define VERSION                2
#define REQUIRES_STANDARD_JOBS 1 // flag: the miner cannot read extended jobs
// The least that the miner can use, as a Bitaxe.
#define EXTRANONCE_SIZE_MIN 2

static bool send_message(struct miner_client *client, const struct v2_message *message)
{
    uint8_t bytes[V2_FRAME_MINER_PAYLOAD_MAX];
    struct v2_frame frame;
    struct buffer payload = buffer_init_fixed(bytes, sizeof bytes);
    // A full output buffer ends the connection at the next tick.
    return v2_message_encode(message, &payload, &frame) &&
           (v2_frame_seal(&client->v2.cipher, &frame, &client->output) || client->output.failed);
}

static bool set_up(struct miner_client *client)
{
    const struct miner_settings *settings = client->settings;
    struct v2_message message = {
        .type = V2_SETUP_CONNECTION,
        .setup_connection = {.protocol = PROTOCOL_MINING,
                             .min_version = VERSION,
                             .max_version = VERSION,
                             .flags = settings->is_extended ? 0 : REQUIRES_STANDARD_JOBS,
                             .endpoint_host = v2_text(client->pool->host),
                             .endpoint_port = (uint16_t)strtoul(client->pool->port, nullptr, 10),
                             .vendor = v2_text(settings->agent)}};
    return send_message(client, &message) ||
           client_fail(client, "--agent: limited to 255 characters in Stratum V2");
}

// Requests the channel with this number.
static bool open_channel(struct miner_client *client, size_t channel)
{
    const struct miner_settings *settings = client->settings;
    char text[SETTINGS_USER_SIZE + SETTINGS_PASSWORD_SIZE + 1];
    size_t devices = settings->connections * settings->channels;
    struct u256 easiest = u256_max();
    if (settings->suggest_difficulty > 0)
        easiest =
            target_from_difficulty(settings->suggest_difficulty, pow_algorithm(settings->pow));
    struct buffer identity = buffer_init_fixed(text, sizeof text);
    // The user, with options that would be in the password of Stratum V1: "ADDRESS.WORKER+d=0.001".
    char user[SETTINGS_USER_SIZE], password[SETTINGS_PASSWORD_SIZE];
    settings_password(client->settings, password);
    write_text(&identity, client_user(client, channel, user));
    if (strchr(password, '=') != nullptr)
        write_format(&identity, "+%s", password);
    struct v2_message message = {
        .type = settings->is_extended ? V2_OPEN_EXTENDED_CHANNEL : V2_OPEN_STANDARD_CHANNEL,
        .open_channel = {.request_id = (uint32_t)channel,
                         .user_identity = {identity.data, identity.size},
                         .nominal_hash_rate = (double)settings->hashrate / (double)devices,
                         .max_target = easiest,
                         .min_extranonce_size = settings->extranonce_min > 0
                                                    ? settings->extranonce_min
                                                    : EXTRANONCE_SIZE_MIN}};
    return send_message(client, &message) ||
           client_fail(client, "user %.80s...: limited to 255 characters in Stratum V2", text);
}

bool v2_open_channels(struct miner_client *client)
{
    for (size_t i = 0; i < client->channels_count; i++) {
        if (!open_channel(client, i))
            return false;
    }
    return true;
}

void v2_prepare(struct miner_client *client)
{
    struct v2 *v2 = &client->v2;
    if (!v2->has_key)
        v2_key_init(&v2->key, client->config->env);
    v2->has_key = true;
}

static void begin(struct miner_client *client, struct wall_time wall, int64_t)
{
    struct v2 *v2 = &client->v2;
    v2->has_keys = false;
    v2->wall = wall;
    for (size_t i = 0; i < client->channels_count; i++)
        client->channels[i].version_mask = client->settings->version_mask;
    v2_prepare(client);
    write_bytes(&client->output, v2->key.encoded.bytes, sizeof v2->key.encoded.bytes);
}

static void end(struct miner_client *client)
{
    struct v2 *v2 = &client->v2;
    v2_key_clear(&v2->key);
    v2->has_key = false;
    v2_frame_cipher_clear(&v2->cipher);
    v2_frame_reader_clear(&v2->reader);
    for (size_t i = 0; i < client->channels_count; i++)
        v2_channel_clear(&v2->channels[i]);
}

// Handles the answer to our hello.
static bool finish_handshake(struct miner_client *client)
{
    struct v2 *v2 = &client->v2;
    const struct pool_address *pool = client->pool;
    struct v2_certificate certificate;
    struct v2_noise_keys keys;
    struct curve_x key;
    if (!v2_noise_finish(&v2->key, client->input.data, &certificate, &key, &keys))
        return client_fail(client, "handshake failed: not a pool with Stratum V2, or data damaged");
    enum v2_certificate_result result = v2_certificate_check(
        &certificate, &key, pool->has_authority ? &pool->authority : nullptr, v2->wall);
    if (result != V2_CERTIFICATE_OK)
        return client_fail(client, "pool not authenticated: %s",
                           v2_certificate_result_text(result));
    v2_frame_cipher_init(&v2->cipher, keys.to_server);
    v2_frame_reader_init(&v2->reader, keys.to_client, CLIENT_MESSAGE_MAX);
    sodium_memzero(&keys, sizeof keys);
    v2->has_keys = true;
    buffer_consume(&client->input, V2_NOISE_ANSWER_SIZE);
    return set_up(client);
}

static const char *failure_text(enum v2_frame_result result)
{
    switch (result) {
    case V2_FRAME_TOO_LONG:
        return "pool sent a message that is too long";
    case V2_FRAME_FORGED:
    case V2_FRAME_COMPLETE:
    case V2_FRAME_INCOMPLETE:
        break;
    }
    return "pool sent damaged data";
}

static bool receive(struct miner_client *client, int64_t)
{
    if (!client->v2.has_keys && client->input.size < V2_NOISE_ANSWER_SIZE)
        return true;
    if (!client->v2.has_keys && !finish_handshake(client))
        return false;
    struct reader input = reader_init(client->input.data, client->input.size);
    for (;;) {
        struct v2_frame frame;
        enum v2_frame_result result = v2_frame_read(&client->v2.reader, &input, &frame);
        if (result == V2_FRAME_INCOMPLETE)
            break;
        if (result != V2_FRAME_COMPLETE)
            return client_fail(client, "%s", failure_text(result));
        if (!v2_handle_frame(client, &frame))
            return false;
    }
    buffer_reset(&client->input);
    return true;
}

static void wait(struct miner_client *, int64_t, int64_t)
{
    // Each step of the login needs its answer.
}

static void submit(struct miner_client *client, const struct client_task *task, uint64_t number,
                   uint32_t nonce)
{
    bool is_extended = client->settings->is_extended;
    struct v2_message message = {
        .type = is_extended ? V2_SUBMIT_EXTENDED : V2_SUBMIT_STANDARD,
        .submit = {.channel_id = client->v2.channels[task->channel].id,
                   .sequence_number = (uint32_t)(number - 1),
                   .job_id = (uint32_t)strtoul(task->job_id, nullptr, 10),
                   .nonce = nonce,
                   .ntime = task->time,
                   .version = task->version,
                   .extranonce = {task->extranonce2, task->extranonce2_size}}};
    send_message(client, &message);
}

const struct client_protocol client_v2 = {
    .begin = begin, .end = end, .receive = receive, .wait = wait, .submit = submit};
