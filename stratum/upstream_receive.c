// Messages of the pool. Sizes are checked before anything is stored, because it is not trusted.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/hex.h"
#include "node/base/memory.h"
#include "stratum/upstream_state.h"

#define TOKENS_MAX     1024
#define METHOD_SIZE    64
#define DIFFICULTY_MAX 1e18
#define NOTIFY_PARAMS  9
#define WAIT_MAX_S     86400

// Copies a text of the pool for the log: printable ASCII, cut to the capacity.
static void copy_text(struct json_value value, char out[UPSTREAM_REASON_SIZE])
{
    const char *text = "";
    size_t size = 0;
    if (json_is_text(value))
        json_raw(value, &text, &size);
    if (size > UPSTREAM_REASON_SIZE - 1)
        size = UPSTREAM_REASON_SIZE - 1;
    for (size_t i = 0; i < size; i++)
        out[i] = (char)(text[i] >= ' ' && text[i] <= '~' ? text[i] : '?');
    out[size] = '\0';
}

// Pools send errors as [code, "text", ...], {"code": ..., "message": ...} or "text".
static void read_error(struct json_value message, char out[UPSTREAM_REASON_SIZE])
{
    struct json_value error = json_get(message, "error"), text = error;
    if (!json_is_present(error)) // ckpool, for a share: "reject-reason" beside the result
        text = json_get(message, "reject-reason");
    if (json_is_array(error))
        text = json_next(json_first(error));
    else if (json_is_object(error))
        text = json_get(error, "message");
    copy_text(text, out);
    if (out[0] == '\0')
        snprintf(out, UPSTREAM_REASON_SIZE, "no reason given");
}

static bool is_refused(struct json_value message)
{
    bool is_true = true;
    struct json_value result = json_get(message, "result");
    if (json_is_present(json_get(message, "error")) || !json_is_present(result))
        return true;
    return json_to_bool(result, &is_true) && !is_true;
}

static bool read_number(struct json_value value, uint32_t *number)
{
    uint8_t bytes[4];
    if (!json_to_hex(value, bytes, sizeof(bytes)))
        return false;
    struct reader reader = reader_init(bytes, sizeof(bytes));
    *number = read_u32_be(&reader);
    return true;
}

// Reads the bits that the pool grants, of those that miners want. Some pools omit leading zeros.
static bool read_mask(const struct upstream *upstream, struct json_value value, uint32_t *mask)
{
    char text[sizeof("1fffe000")];
    if (!json_to_text(value, text, sizeof(text)) || text[0] == '\0' ||
        text[strspn(text, "0123456789abcdefABCDEF")] != '\0')
        return false;
    *mask = (uint32_t)strtoul(text, NULL, 16) & upstream->options.version_mask;
    return true;
}

// BIP 310: a mask is valid at once, also for the current job.
static void set_rolling(struct upstream *upstream, enum upstream_rolling rolling, uint32_t mask)
{
    bool is_news = mask != upstream->version_mask || !upstream->has_started;
    upstream->rolling = rolling;
    upstream->version_mask = mask;
    if (is_news)
        upstream_revise(upstream);
}

static void on_configured(struct upstream *upstream, struct json_value message)
{
    struct json_value result = json_get(message, "result");
    bool is_granted = false;
    uint32_t mask = 0;
    if (!json_to_bool(json_get(result, "version-rolling"), &is_granted) || !is_granted)
        set_rolling(upstream, UPSTREAM_ROLLING_OFF, 0);
    // A mining.set_version_mask that has overtaken this answer is the newer message.
    else if (upstream->rolling == UPSTREAM_ROLLING_ASKED &&
             read_mask(upstream, json_get(result, "version-rolling.mask"), &mask))
        set_rolling(upstream, UPSTREAM_ROLLING_GRANTED, mask);
}

static bool read_extranonce(struct json_value first, struct upstream_extranonce *extranonce)
{
    const char *text;
    size_t size;
    uint64_t second_size;
    if (!json_is_text(first) || !json_to_u64(json_next(first), &second_size))
        return false;
    json_raw(first, &text, &size);
    if (second_size < 1 || second_size > UPSTREAM_EXTRANONCE_MAX || size % 2 != 0 ||
        size / 2 > UPSTREAM_EXTRANONCE_MAX)
        return false;
    extranonce->first_size = size / 2;
    extranonce->second_size = (size_t)second_size;
    return hex_decode(text, size, extranonce->first, extranonce->first_size);
}

static void put_extranonce(struct upstream_job *job, const struct upstream_extranonce *extranonce)
{
    memcpy(job->extranonce1, extranonce->first, sizeof(job->extranonce1));
    job->extranonce1_size = extranonce->first_size;
    job->extranonce2_size = extranonce->second_size;
}

static void on_subscribed(struct upstream *upstream, struct json_value message)
{
    char reason[UPSTREAM_REASON_SIZE];
    struct upstream_extranonce extranonce = {.second_size = 0};
    struct json_value subscriptions = json_first(json_get(message, "result"));
    if (upstream->is_subscribed)
        return; // answered twice
    if (is_refused(message)) {
        read_error(message, reason);
        upstream_fail(upstream, UPSTREAM_INVALID, "pool refuses the connection: %s", reason);
        return;
    }
    if (!read_extranonce(json_next(subscriptions), &extranonce)) {
        upstream_fail(upstream, UPSTREAM_INVALID, "pool provides no usable extranonce");
        return;
    }
    upstream->is_subscribed = true;
    // A job or a newer extranonce may have overtaken this answer.
    if (upstream->job.extranonce2_size == 0)
        put_extranonce(&upstream->job, &extranonce);
    if (upstream->extranonce.second_size == 0)
        upstream->extranonce = extranonce;
    upstream_authorize(upstream);
}

static void on_authorized(struct upstream *upstream, struct json_value message)
{
    char reason[UPSTREAM_REASON_SIZE];
    if (upstream->is_authorized || !upstream->is_subscribed)
        return;
    if (!is_refused(message)) {
        upstream_authorized(upstream);
        return;
    }
    read_error(message, reason);
    upstream_fail(upstream, UPSTREAM_REFUSED, "pool refuses the user name: %s", reason);
}

static void on_share_answered(struct upstream *upstream, uint64_t number, struct json_value message)
{
    char reason[UPSTREAM_REASON_SIZE];
    if (!is_refused(message)) {
        upstream_report_answer(upstream, number, NULL);
        return;
    }
    read_error(message, reason);
    upstream_report_answer(upstream, number, reason);
}

static void read_answer(struct upstream *upstream, struct json_value message)
{
    uint64_t id;
    if (!json_to_u64(json_get(message, "id"), &id))
        return;
    if (id == UPSTREAM_CONFIGURE)
        on_configured(upstream, message);
    else if (id == UPSTREAM_SUBSCRIBE)
        on_subscribed(upstream, message);
    else if (id == UPSTREAM_AUTHORIZE)
        on_authorized(upstream, message);
    else if (id >= UPSTREAM_SUBMIT)
        on_share_answered(upstream, id - UPSTREAM_SUBMIT, message);
}

// Stratum sends the hash with the bytes of each of its eight words reversed.
static bool read_prev(struct json_value value, struct hash256 *prev)
{
    uint8_t bytes[32];
    if (!json_to_hex(value, bytes, sizeof(bytes)))
        return false;
    for (size_t i = 0; i < sizeof(bytes); i++)
        prev->bytes[i] = bytes[i ^ 3];
    return true;
}

static bool read_branch(struct json_value value, struct merkle_branch *branch)
{
    if (!json_is_array(value) || json_size(value) > MERKLE_BRANCH_MAX)
        return false;
    branch->count = 0;
    for (struct json_value each = json_first(value); json_exists(each); each = json_next(each)) {
        if (!json_to_hex(each, branch->hashes[branch->count++].bytes, sizeof(struct hash256)))
            return false;
    }
    return true;
}

// Stores both parts of the coinbase in new memory, which replaces the previous one.
static bool read_coinbase(struct upstream *upstream, struct json_value first,
                          struct json_value second, struct upstream_job *job)
{
    const char *before, *after;
    size_t before_size, after_size;
    if (!json_is_text(first) || !json_is_text(second))
        return false;
    json_raw(first, &before, &before_size);
    json_raw(second, &after, &after_size);
    if (before_size % 2 != 0 || before_size / 2 > UPSTREAM_COINBASE_MAX || after_size % 2 != 0 ||
        after_size / 2 > UPSTREAM_COINBASE_MAX)
        return false;
    uint8_t *bytes = memory_resize(NULL, before_size / 2 + after_size / 2 + 1, 1);
    job->before = bytes;
    job->before_size = before_size / 2;
    job->after = bytes + job->before_size;
    job->after_size = after_size / 2;
    if (!hex_decode(before, before_size, bytes, job->before_size) ||
        !hex_decode(after, after_size, bytes + job->before_size, job->after_size)) {
        free(bytes);
        return false;
    }
    free(upstream->coinbase);
    upstream->coinbase = bytes;
    return true;
}

// Returns the name of the first invalid parameter; NULL if all are valid.
static const char *read_job(struct upstream *upstream, const struct json_value *params,
                            struct upstream_job *job, char name[UPSTREAM_JOB_ID_MAX + 1])
{
    if (!json_to_text(params[0], name, UPSTREAM_JOB_ID_MAX + 1) || name[0] == '\0')
        return "id";
    if (!read_prev(params[1], &job->prev))
        return "previous hash";
    if (!read_branch(params[4], &job->branch))
        return "merkle branch";
    if (!read_number(params[5], &job->version))
        return "version";
    if (!read_number(params[6], &job->bits))
        return "target";
    if (!read_number(params[7], &job->time))
        return "time";
    if (!json_to_bool(params[8], &job->is_clean))
        return "flag for new blocks";
    return read_coinbase(upstream, params[2], params[3], job) ? NULL : "coinbase";
}

static void on_notify(struct upstream *upstream, struct json_value params)
{
    char name[UPSTREAM_JOB_ID_MAX + 1];
    struct upstream_job job = {.id = 0};
    struct json_value values[NOTIFY_PARAMS] = {{NULL, 0}};
    size_t count = 0;
    for (struct json_value each = json_first(params); json_exists(each) && count < NOTIFY_PARAMS;
         each = json_next(each))
        values[count++] = each;
    const char *wrong = read_job(upstream, values, &job, name);
    if (wrong != NULL) {
        upstream_fail(upstream, UPSTREAM_INVALID, "pool sent a job with an invalid %s", wrong);
        return;
    }
    put_extranonce(&job, &upstream->extranonce);
    job.difficulty = upstream->difficulty > 0 ? upstream->difficulty : 1;
    for (size_t i = 0; i < UPSTREAM_JOBS && job.is_clean; i++)
        upstream->jobs[i].is_stale = true;
    upstream->job = job;
    upstream_announce(upstream, name);
}

// Valid from the next job on. The first one is also for a job that came just before it: some pools
// send them in this order.
static void on_set_difficulty(struct upstream *upstream, struct json_value params)
{
    double difficulty;
    if (!json_to_double(json_first(params), &difficulty) || !(difficulty > 0) ||
        difficulty > DIFFICULTY_MAX) {
        upstream_fail(upstream, UPSTREAM_INVALID, "pool set an invalid difficulty");
        return;
    }
    bool is_late = upstream->difficulty == 0 && upstream->job.id != 0;
    upstream->difficulty = difficulty;
    if (!is_late)
        return;
    upstream->job.difficulty = difficulty;
    upstream_revise(upstream);
}

static void on_set_extranonce(struct upstream *upstream, struct json_value params)
{
    if (!read_extranonce(json_first(params), &upstream->extranonce))
        upstream_fail(upstream, UPSTREAM_INVALID, "pool set an invalid extranonce");
}

static void on_set_version_mask(struct upstream *upstream, struct json_value params)
{
    uint32_t mask;
    if (upstream->rolling == UPSTREAM_ROLLING_OFF)
        return;
    if (read_mask(upstream, json_first(params), &mask))
        set_rolling(upstream, UPSTREAM_ROLLING_GRANTED, mask);
    else
        upstream_fail(upstream, UPSTREAM_INVALID, "pool set an invalid version mask");
}

static void on_show_message(struct upstream *upstream, struct json_value params)
{
    char text[UPSTREAM_REASON_SIZE];
    copy_text(json_first(params), text);
    upstream->events.message(upstream->events.context, text);
}

// Pools send a number as such or as text. One that is missing, null or "" is 0.
static bool read_amount(struct json_value value, double max, double *amount)
{
    char text[24], *end = text;
    *amount = 0;
    if (json_to_text(value, text, sizeof(text))) {
        *amount = strtod(text, &end);
        if (*end != '\0')
            return false;
    } else if (json_is_present(value) && !json_to_double(value, amount)) {
        return false;
    }
    return *amount >= 0 && *amount <= max;
}

// Host, port and seconds to wait; each is optional.
static void on_reconnect(struct upstream *upstream, struct json_value params)
{
    char host[UPSTREAM_REASON_SIZE];
    double port, wait_s;
    struct json_value second = json_next(json_first(params));
    copy_text(json_first(params), host);
    if (!read_amount(second, UINT16_MAX, &port)) {
        upstream->events.message(upstream->events.context,
                                 "ignored a request to connect to an invalid port");
        return;
    }
    if (!read_amount(json_next(second), WAIT_MAX_S, &wait_s))
        wait_s = 0;
    const struct upstream_reconnect request = {host, (uint16_t)port, (int64_t)(wait_s * 1000)};
    upstream->events.reconnect(upstream->events.context, &request);
}

// Answers a request of the pool, with its id as it is.
static void answer_request(struct upstream *upstream, const char *method, struct json_value id)
{
    const char *text;
    size_t size;
    struct json_writer json;
    if (!json_is_present(id))
        return; // an unknown notification
    json_raw(id, &text, &size);
    const char *quote = json_is_text(id) ? "\"" : "";
    write_format(&upstream->out, "{\"id\":%s", quote);
    write_bytes(&upstream->out, text, size);
    write_format(&upstream->out, "%s,\"result\":", quote);
    json_writer_init(&json, &upstream->out);
    if (strcmp(method, "mining.ping") == 0)
        json_write_text(&json, NULL, "pong");
    else if (strcmp(method, "client.get_version") == 0)
        json_write_text(&json, NULL, upstream->agent);
    else
        json_write_null(&json, NULL);
    write_text(&upstream->out, ",\"error\":null}\n");
}

static void read_method(struct upstream *upstream, const char *method, struct json_value message)
{
    static const struct {
        const char *method;
        void (*handle)(struct upstream *upstream, struct json_value params);
    } handlers[] = {
        {"mining.notify", on_notify},
        {"mining.set_difficulty", on_set_difficulty},
        {"mining.set_extranonce", on_set_extranonce},
        {"mining.set_version_mask", on_set_version_mask},
        {"client.show_message", on_show_message},
        {"client.reconnect", on_reconnect},
    };
    for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++) {
        if (strcmp(handlers[i].method, method) == 0) {
            handlers[i].handle(upstream, json_get(message, "params"));
            return;
        }
    }
    answer_request(upstream, method, json_get(message, "id"));
}

void upstream_read_line(struct upstream *upstream, const char *line, size_t size)
{
    char method[METHOD_SIZE] = "";
    if (size == 0 || (size == 1 && line[0] == '\r'))
        return;
    struct json *json = json_parse(line, size, TOKENS_MAX);
    if (json == NULL || !json_is_object(json_root(json))) {
        upstream_fail(upstream, UPSTREAM_INVALID, "server does not use Stratum");
        json_free(json);
        return;
    }
    struct json_value message = json_root(json), name = json_get(message, "method");
    if (!json_is_present(name))
        read_answer(upstream, message);
    else if (json_to_text(name, method, sizeof(method)))
        read_method(upstream, method, message);
    json_free(json);
}
