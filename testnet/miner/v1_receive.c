// Handles messages of Stratum V1: answers and notifications.
#include <math.h>
#include <stdio.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/json/json.h"
#include "node/coin/pow/target.h"
#include "testnet/miner/client_internal.h"

#define TOKENS_MAX      4096
#define DIFFICULTY_MAX  1e18
#define METHOD_SIZE_MAX 64
#define POOL_TEXT_MAX   400

// Extracts the text of an error in any form that pools use: [code, "text", ...],
// {"code":..,"message":..}, "text".
static void error_text(struct json_value error, char *out, size_t capacity)
{
    char text[POOL_TEXT_MAX] = "";
    int64_t code = 0;
    struct json_value words = error;
    struct json_value number = {};
    if (json_is_array(error)) {
        number = json_first(error);
        words = json_next(number);
    } else if (json_is_object(error)) {
        number = json_get(error, "code");
        words = json_get(error, "message");
    }
    if (!json_to_text(words, text, sizeof text))
        snprintf(text, sizeof text, "%s", json_is_present(error) ? "no text" : "no reason");
    if (json_to_i64(number, &code))
        snprintf(out, capacity, "%lld %s", (long long)code, text);
    else
        snprintf(out, capacity, "%s", text);
}

static bool is_error(struct json_value message)
{
    bool is_true = true;
    struct json_value result = json_get(message, "result");
    if (json_is_present(json_get(message, "error")) || !json_is_present(result))
        return true;
    return json_to_bool(result, &is_true) && !is_true;
}

// Reads version bits that the pool allows, and keeps those that we allow.
static bool read_mask(const struct miner_client *client, struct json_value value, uint32_t *mask)
{
    uint8_t bytes[4];
    if (!json_to_hex(value, bytes, sizeof bytes))
        return false;
    *mask = client->settings->version_mask & ((uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 |
                                              (uint32_t)bytes[2] << 8 | bytes[3]);
    return true;
}

// Reads an extranonce from a hex text and a size.
static bool read_extranonce(struct json_value first, struct json_value size,
                            struct extranonce *extranonce)
{
    uint64_t second_size;
    if (!json_is_text(first) || !json_to_u64(size, &second_size))
        return false;
    struct text_span text = json_raw(first);
    if (second_size < 1 || second_size > JOB_EXTRANONCE2_MAX || text.size % 2 != 0 ||
        text.size / 2 > JOB_EXTRANONCE1_MAX)
        return false;
    extranonce->second_size = (size_t)second_size;
    extranonce->first_size = text.size / 2;
    return hex_decode(text.at, text.size, extranonce->first, extranonce->first_size);
}

static bool read_subscribe(struct miner_client *client, struct json_value message, int64_t now_us)
{
    char why[CLIENT_TEXT_MAX];
    if (is_error(message)) {
        client->v1.session[0] = '\0';
        error_text(json_get(message, "error"), why, sizeof why);
        return client_fail(client, "pool refused the subscription: %s", why);
    }
    struct json_value subscriptions = json_first(json_get(message, "result"));
    struct json_value first = json_next(subscriptions);
    if (!read_extranonce(first, json_next(first), &client->channels[0].extranonce_next))
        return client_fail(client, "pool answered the subscription with an invalid extranonce");
    // The id of the first subscription identifies the session. Invalid values are ignored.
    char session[V1_SESSION_MAX + 1];
    struct json_value pair = json_first(subscriptions);
    if (json_to_text(json_next(json_first(pair)), session, sizeof session))
        memcpy(client->v1.session, session, sizeof session);
    else
        client->v1.session[0] = '\0';
    v1_enter(client, V1_AUTHORIZING, now_us);
    return true;
}

static void read_submit(struct miner_client *client, uint64_t number, struct json_value message,
                        int64_t now_us)
{
    char why[CLIENT_TEXT_MAX];
    bool is_rejected = is_error(message);
    if (is_rejected)
        error_text(json_get(message, "error"), why, sizeof why);
    // False if it is already answered, or was never sent.
    channel_answer(&client->channels[0], number, is_rejected ? why : nullptr, client->config->stats,
                   now_us);
}

static bool handle_answer(struct miner_client *client, struct json_value message, int64_t now_us)
{
    uint64_t id;
    if (!json_to_u64(json_get(message, "id"), &id))
        return true;
    if (id == V1_REQUEST_CONFIGURE && client->v1.step == V1_CONFIGURING) {
        // Without a valid answer, version rolling stays off.
        bool is_on = false;
        uint32_t mask;
        struct json_value result = json_get(message, "result");
        json_to_bool(json_get(result, "version-rolling"), &is_on);
        if (is_on && read_mask(client, json_get(result, "version-rolling.mask"), &mask))
            client->channels[0].version_mask = mask;
        v1_enter(client, V1_SUBSCRIBING, now_us);
    }
    if (id == V1_REQUEST_SUBSCRIBE && client->v1.step == V1_SUBSCRIBING)
        return read_subscribe(client, message, now_us);
    if (id == V1_REQUEST_AUTHORIZE && client->v1.step == V1_AUTHORIZING) {
        char why[CLIENT_TEXT_MAX], user[SETTINGS_USER_SIZE];
        if (is_error(message)) {
            error_text(json_get(message, "error"), why, sizeof why);
            return client_fail(client, "pool refused user %.80s: %s", client_user(client, 0, user),
                               why);
        }
        v1_enter(client, V1_MINING, now_us);
        return true;
    }
    if (id > V1_REQUEST_SUBMIT)
        read_submit(client, id - V1_REQUEST_SUBMIT, message, now_us);
    return true;
}

static bool on_notify(struct miner_client *client, struct json_value params)
{
    const char *what;
    struct device_job job;
    if (client->channels[0].extranonce_next.second_size == 0)
        return client_fail(client, "pool sent a job before answering the subscription");
    if (!device_job_read(&job, params, &what))
        return client_fail(client, "pool sent a job with an invalid %s", what);
    client_set_job(client, 0, &job);
    return true;
}

static bool on_set_difficulty(struct miner_client *client, struct json_value params)
{
    double difficulty;
    if (!json_to_double(json_first(params), &difficulty) || !(difficulty > 0) ||
        difficulty > DIFFICULTY_MAX)
        return client_fail(client, "pool set an invalid difficulty");
    client->channels[0].target_next =
        target_from_difficulty(difficulty, pow_algorithm(client->settings->pow));
    return true;
}

static bool on_set_extranonce(struct miner_client *client, struct json_value params)
{
    struct json_value first = json_first(params);
    if (!read_extranonce(first, json_next(first), &client->channels[0].extranonce_next))
        return client_fail(client, "pool set an invalid extranonce");
    return true;
}

static bool on_set_version_mask(struct miner_client *client, struct json_value params)
{
    uint32_t mask;
    if (client->settings->version_mask == 0 || client->settings->ignores_version_mask)
        return true; // version rolling was not negotiated
    if (!read_mask(client, json_first(params), &mask))
        return client_fail(client, "pool set an invalid version mask");
    channel_set_version_mask(&client->channels[0], mask);
    return true;
}

static bool on_show_message(struct miner_client *client, struct json_value params)
{
    char text[POOL_TEXT_MAX] = "(too long)";
    json_to_text(json_first(params), text, sizeof text);
    client_print(client, "message from pool: %s", text);
    return true;
}

static bool on_reconnect(struct miner_client *client, struct json_value params)
{
    uint64_t pause_s = 0;
    char host[POOL_TEXT_MAX] = "";
    struct json_value first = json_first(params);
    json_to_text(first, host, sizeof host);
    json_to_u64(json_next(json_next(first)), &pause_s);
    return client_redirect(client, host, pause_s);
}

// Writes an answer with the id of the pool's request, up to the result.
static void begin_reply(struct miner_client *client, struct json_value message)
{
    struct json_value value = json_get(message, "id");
    struct text_span id = json_raw(value);
    const char *quote = json_is_text(value) ? "\"" : "";
    write_format(&client->output, "{\"id\":%s", quote);
    write_bytes(&client->output, id.at, id.size);
    write_format(&client->output, "%s,", quote);
}

static bool handle_request(struct miner_client *client, const char *method,
                           struct json_value message)
{
    if (!json_is_present(json_get(message, "id")))
        return true; // an unknown notification
    begin_reply(client, message);
    if (strcmp(method, "mining.ping") == 0) {
        write_text(&client->output, "\"result\":\"pong\",\"error\":null}\n");
    } else if (strcmp(method, "client.get_version") == 0) {
        write_text(&client->output, "\"result\":");
        struct json_writer json = json_writer_init(&client->output);
        json_write_text(&json, nullptr, client->settings->agent);
        write_text(&client->output, ",\"error\":null}\n");
    } else {
        write_text(&client->output, "\"result\":null,\"error\":[-3,\"Method not found\",null]}\n");
    }
    return true;
}

static bool handle_notification(struct miner_client *client, const char *method,
                                struct json_value message)
{
    static const struct {
        const char *method;
        bool (*handle)(struct miner_client *client, struct json_value params);
    } handlers[] = {
        {"mining.notify", on_notify},
        {"mining.set_difficulty", on_set_difficulty},
        {"mining.set_extranonce", on_set_extranonce},
        {"mining.set_version_mask", on_set_version_mask},
        {"client.show_message", on_show_message},
        {"client.reconnect", on_reconnect},
    };
    for (size_t i = 0; i < sizeof handlers / sizeof handlers[0]; i++) {
        if (strcmp(handlers[i].method, method) == 0)
            return handlers[i].handle(client, json_get(message, "params"));
    }
    return handle_request(client, method, message);
}

static bool handle_message(struct miner_client *client, struct json_value message, int64_t now_us)
{
    char method[METHOD_SIZE_MAX];
    if (!json_is_object(message))
        return client_fail(client, "pool sent a line that is not an object");
    struct json_value name = json_get(message, "method");
    if (!json_is_present(name))
        return handle_answer(client, message, now_us);
    if (!json_to_text(name, method, sizeof method))
        return client_fail(client, "pool sent a message with an invalid method");
    return handle_notification(client, method, message);
}

static bool is_blank(const char *line, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (line[i] != ' ' && line[i] != '\t' && line[i] != '\r')
            return false;
    }
    return true;
}

bool v1_handle_line(struct miner_client *client, const char *line, size_t size, int64_t now_us)
{
    if (is_blank(line, size))
        return true;
    struct json *json = json_parse(line, size, TOKENS_MAX);
    if (json == nullptr)
        return client_fail(client, "pool sent a line that is not JSON: %.*s",
                           size < 60 ? (int)size : 60, line);
    bool is_fine = handle_message(client, json_root(json), now_us);
    json_free(json);
    return is_fine;
}
