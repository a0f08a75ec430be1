// Requests of Stratum V1.
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "node/base/json/json.h"
#include "node/coin/pow/target.h"
#include "testnet/miner/client_internal.h"

#define CONFIGURE_WAIT_S 5 // pools without mining.configure may not answer it

static struct json_writer begin_request(struct miner_client *client, uint64_t id,
                                        const char *method)
{
    struct json_writer json = json_begin_document(&client->output);
    json_write_u64(&json, "id", id);
    json_write_text(&json, "method", method);
    json_begin_array(&json, "params");
    return json;
}

static void end_request(struct miner_client *client, struct json_writer *json)
{
    json_end_array(json);
    json_end_object(json);
    write_text(&client->output, "\n");
}

static void write_hex32(struct json_writer *json, const char *name, uint32_t value)
{
    char text[9];
    snprintf(text, sizeof text, "%08" PRIx32, value);
    json_write_text(json, name, text);
}

static void send_configure(struct miner_client *client)
{
    struct json_writer json = begin_request(client, V1_REQUEST_CONFIGURE, "mining.configure");
    json_begin_array(&json, nullptr);
    json_write_text(&json, nullptr, "version-rolling");
    json_end_array(&json);
    json_begin_object(&json, nullptr);
    write_hex32(&json, "version-rolling.mask", client->settings->version_mask);
    json_write_u64(&json, "version-rolling.min-bit-count", 1);
    json_end_object(&json);
    end_request(client, &json);
}

static void send_subscribe(struct miner_client *client)
{
    struct json_writer json = begin_request(client, V1_REQUEST_SUBSCRIBE, "mining.subscribe");
    json_write_text(&json, nullptr, client->settings->agent);
    if (client->v1.session[0] != '\0')
        json_write_text(&json, nullptr, client->v1.session);
    end_request(client, &json);
}

static void send_authorize(struct miner_client *client)
{
    char user[SETTINGS_USER_SIZE], password[SETTINGS_PASSWORD_SIZE];
    struct json_writer json = begin_request(client, V1_REQUEST_AUTHORIZE, "mining.authorize");
    json_write_text(&json, nullptr, client_user(client, 0, user));
    json_write_text(&json, nullptr, settings_password(client->settings, password));
    end_request(client, &json);
}

static void send_wishes(struct miner_client *client)
{
    struct json_writer json;
    if (client->settings->wants_extranonce) {
        json = begin_request(client, V1_REQUEST_EXTRANONCE, "mining.extranonce.subscribe");
        end_request(client, &json);
    }
    if (client->settings->suggest_difficulty > 0) {
        json = begin_request(client, V1_REQUEST_SUGGEST, "mining.suggest_difficulty");
        json_write_double(&json, nullptr, client->settings->suggest_difficulty);
        end_request(client, &json);
    }
}

void v1_enter(struct miner_client *client, enum v1_step step, int64_t now_us)
{
    client->v1.step = step;
    client->step_us = now_us;
    switch (step) {
    case V1_CONFIGURING:
        send_configure(client);
        break;
    case V1_SUBSCRIBING:
        send_subscribe(client);
        break;
    case V1_AUTHORIZING:
        send_authorize(client);
        break;
    case V1_MINING:
        client->state = CLIENT_MINING;
        send_wishes(client);
        break;
    }
}

static void begin(struct miner_client *client, struct wall_time, int64_t now_us)
{
    bool has_wish = client->settings->version_mask != 0;
    client->channels[0].version_mask = 0;
    client->channels[0].extranonce_next = (struct extranonce){};
    client->channels[0].target_next =
        target_from_difficulty(1, pow_algorithm(client->settings->pow));
    v1_enter(client, has_wish ? V1_CONFIGURING : V1_SUBSCRIBING, now_us);
}

static void end(struct miner_client *)
{
    // Stratum V1 has no secrets to wipe.
}

static bool receive(struct miner_client *client, int64_t now_us)
{
    size_t done = 0;
    if (client->input.failed)
        return client_fail(client, "pool sent a line of more than %u bytes", CLIENT_MESSAGE_MAX);
    while (done < client->input.size) {
        const char *line = (const char *)client->input.data + done;
        const char *end = memchr(line, '\n', client->input.size - done);
        if (end == nullptr)
            break;
        size_t line_size = (size_t)(end - line);
        done += line_size + 1;
        if (!v1_handle_line(client, line, line_size, now_us))
            return false;
    }
    buffer_consume(&client->input, done);
    return true;
}

static void wait(struct miner_client *client, int64_t waited_s, int64_t now_us)
{
    if (client->v1.step == V1_CONFIGURING && waited_s >= CONFIGURE_WAIT_S)
        v1_enter(client, V1_SUBSCRIBING, now_us);
}

static void submit(struct miner_client *client, const struct client_task *task, uint64_t number,
                   uint32_t nonce)
{
    uint32_t mask = client->channels[0].version_mask;
    char user[SETTINGS_USER_SIZE];
    struct json_writer json = begin_request(client, V1_REQUEST_SUBMIT + number, "mining.submit");
    json_write_text(&json, nullptr, client_user(client, 0, user));
    json_write_text(&json, nullptr, task->job_id);
    json_write_hex(&json, nullptr, task->extranonce2, task->extranonce2_size);
    write_hex32(&json, nullptr, task->time);
    write_hex32(&json, nullptr, nonce);
    if (mask != 0)
        write_hex32(&json, nullptr, task->version & mask);
    end_request(client, &json);
}

const struct client_protocol client_v1 = {
    .begin = begin, .end = end, .receive = receive, .wait = wait, .submit = submit};
