// Stratum V1: its methods and answers, and the messages to miners.
#include <math.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/telemetry/log.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"
#include "stratum/admission/admission.h"
#include "stratum/connections/connections.h"
#include "stratum/devices/devices.h"
#include "stratum/feeds/feeds.h"
#include "stratum/jobs/jobs.h"
#include "stratum/login/login.h"
#include "stratum/shares/rolling.h"
#include "stratum/shares/submit.h"
#include "stratum/v1/v1.h"

// Answers.
//
// An answer returns the id exactly as the miner wrote it. A message without an id, or with a null
// id, is not answered.

// Stratum error codes.
enum reply_code {
    REPLY_METHOD_NOT_FOUND = -3,
    REPLY_OTHER = 20,
    REPLY_JOB_UNKNOWN = 21,
    REPLY_DUPLICATE = 22,
    REPLY_LOW_DIFFICULTY = 23,
    REPLY_UNAUTHORIZED = 24,
    REPLY_NOT_SUBSCRIBED = 25,
};

// Begins an answer: write the result's JSON, then call reply_end.
static void reply_begin(struct buffer *out, const struct request_id *id)
{
    write_bytes(out, "{\"id\":", 6);
    write_bytes(out, id->text, id->size);
    write_bytes(out, ",\"result\":", 10);
}

static void reply_end(struct buffer *out)
{
    static const char end[] = ",\"error\":null}\n";
    write_bytes(out, end, sizeof(end) - 1);
}

// `result` is JSON text.
static void reply_result(struct buffer *out, const struct request_id *id, const char *result)
{
    if (id->size == 0)
        return;
    reply_begin(out, id);
    write_text(out, result);
    reply_end(out);
}

// `result` is "false" or "null". The message must be plain ASCII without quotes or backslashes.
// Miners show it on a small display, so the first words must name the problem.
static void reply_error(struct buffer *out, const struct request_id *id, const char *result,
                        enum reply_code code, const char *message)
{
    if (id->size == 0)
        return;
    reply_begin(out, id);
    write_format(out, "%s,\"error\":[%d,\"%s\",null]}\n", result, (int)code, message);
}

// The values of extranonce1 and the size of extranonce2, as in the answer to mining.subscribe.
static void reply_extranonce(struct buffer *out, struct extranonce_parts parts,
                             const uint8_t *number)
{
    uint8_t bytes[COINBASE_EXTRANONCE_SIZE];
    char hex[2 * EXTRANONCE_NUMBER_SIZE + 1];
    extranonce_write(parts, number, nullptr, bytes);
    write_format(out, "\"%s\",%d", hex_encode(bytes, parts.fixed, hex), parts.rolled);
}

static const struct sent_job *find_job(struct channel *channel, const struct line_value *text)
{
    uint32_t id;
    return line_to_hex_u32(text, &id) ? sent_jobs_find(&channel->jobs, id) : nullptr;
}

static bool meets_target(const struct submit *submit, uint32_t version)
{
    struct job_solution solution = submit->solution;
    uint8_t header[HEADER_SIZE];
    struct hash256 hash;
    solution.version = version;
    job_header(submit->sent.job, &solution, header);
    sha256d_80(header, &hash);
    struct u256 target = job_target(&submit->sent, pow_algorithm(POW_SHA256D));
    return target_is_met(&hash, &target);
}

// The job of another pool can set a bit within the mask that the miner may roll. Firmware that
// ignores the smaller mask may then clear that bit, which its submit does not show. Only the hash
// tells such a share from an invalid one, for which the miner would be banned. Devices for slow
// algorithms roll no version.
static void detect_cleared_bits(const struct session *session, uint32_t bits, struct submit *submit)
{
    uint32_t version = submit->sent.job->work->version, mask = rolling_allowed(session);
    if ((version & mask) == 0 || session->engine->algorithm->is_slow)
        return;
    // Most firmware sends all bits of its mask; ESP-Miner sends those that differ from the job.
    const uint32_t readings[] = {submit->solution.version, (version & ~mask) | bits,
                                 version ^ bits};
    for (size_t i = 0; i < sizeof(readings) / sizeof(readings[0]); i++) {
        if (meets_target(submit, readings[i])) {
            submit->solution.version = readings[i];
            return;
        }
    }
}

// The sixth parameter replaces those bits of the job's version that the miner may roll. Without it,
// the job's version applies. Returns the bits of that parameter, too.
static bool parse_version(const struct channel *channel, const struct line *line,
                          struct submit *submit, uint32_t *bits)
{
    const struct workbase *work = submit->sent.job->work;
    submit->solution.version = work->version;
    *bits = 0;
    if (line->params_count < 6 || line->params[5].kind == LINE_NULL)
        return true;
    if (!line_to_hex_u32(&line->params[5], bits))
        return false;
    // Also use bits outside the mask. The hash shows whether the miner used them, and a block is
    // valid with them.
    uint32_t rollable = rolling_allowed(channel->session) & ~work->version_fixed;
    submit->solution.version = (work->version & ~rollable) | *bits;
    return true;
}

// Reads as many bytes as the session was given to roll. NerdMiner 1.7.0 pads with spaces and hashes
// zeros instead.
static bool parse_extranonce2(const struct line_value *value, uint8_t *extranonce2, size_t size)
{
    char digits[2 * EXTRANONCE2_SIZE];
    if (value->kind != LINE_TEXT || value->size != 2 * size)
        return false;
    memcpy(digits, value->text, value->size);
    for (size_t i = 0; i < value->size && digits[i] == ' '; i++)
        digits[i] = '0';
    return hex_decode(digits, value->size, extranonce2, size);
}

// Parameters: user, job, extranonce2, ntime, nonce[, version bits].
static enum stratum_verdict submit_parse(struct channel *channel, const struct line *line,
                                         struct submit *submit, struct user_name *other)
{
    const struct line_value *params = line->params;
    struct job_solution *solution = &submit->solution;
    if (!channel->session->is_subscribed)
        return STRATUM_NOT_SUBSCRIBED;
    if (line->params_count < 5 || params[0].kind != LINE_TEXT || params[1].kind != LINE_TEXT)
        return STRATUM_MALFORMED;
    const struct user_name *user = &channel->user;
    // The name is usually written exactly as at the login.
    bool is_first_name = channel->is_authorized && params[0].size == user->size &&
                         memcmp(params[0].text, user->text, user->size) == 0;
    submit->user = is_first_name ? user : login_find_user(channel, &params[0], other);
    const struct sent_job *sent = find_job(channel, &params[1]);
    if (sent == nullptr)
        return channel->is_authorized ? STRATUM_JOB_UNKNOWN : STRATUM_UNAUTHORIZED;
    submit->sent = *sent;
    uint8_t rolled[EXTRANONCE2_SIZE];
    uint32_t bits;
    const struct extranonce_parts parts = submit->sent.extranonce;
    if (!parse_extranonce2(&params[2], rolled, parts.rolled) ||
        !line_to_hex_u32(&params[3], &solution->time) ||
        !line_to_hex_u32(&params[4], &solution->nonce) ||
        !parse_version(channel, line, submit, &bits))
        return STRATUM_MALFORMED;
    extranonce_write(parts, channel->number, rolled, solution->extranonce);
    detect_cleared_bits(channel->session, bits, submit);
    return STRATUM_ACCEPTED;
}

static void method_submit(struct session *session, const struct line *line)
{
    const struct stratum_events *events = &session->engine->events;
    struct submit submit = {
        .line = session->engine->totals.lines,
        .answer = {.id = line->id, .mark = events->submit_arrived(events->context)}};
    if (session->is_failing_over)
        submit.answer.id.size = 0; // See v1_receive.
    struct user_name other;
    enum stratum_verdict verdict = submit_parse(&session->channel, line, &submit, &other);
    if (verdict == STRATUM_ACCEPTED)
        submit_share(&session->channel, &submit);
    else
        submit_reject(&session->channel, &submit, verdict);
}

static void write_difficulty(const struct session *session, struct buffer *out, double difficulty)
{
    if (session->kind->misreads_low_scrypt && session->engine->algorithm->kind == POW_SCRYPT &&
        difficulty < 16)
        difficulty /= 65536;
    write_text(out, "{\"id\":null,\"method\":\"mining.set_difficulty\",\"params\":[");
    // From 1 on, write an integer, because some firmware stops reading at the decimal point.
    write_format(out, difficulty >= 1 ? "%.0f" : "%.12g", difficulty);
    write_text(out, "]}\n");
}

static void write_job(struct channel *channel, struct sent_job *sent, bool is_clean)
{
    struct session *session = channel->session;
    if (!session->kind->reads_late)
        failover_release(session);
    struct buffer *out = session_out_ahead(session);
    uint32_t rollable = session->version_mask & ~sent->job->work->version_fixed;
    if (rollable != session->version_sent) // BIP 310: valid at once, so send it with the job
        write_format(out,
                     "{\"id\":null,\"method\":\"mining.set_version_mask\",\"params\":[\"%08x\"]}\n",
                     rollable);
    session->version_sent = rollable;
    // Miners apply one difficulty to the next notify, so send exactly one before it.
    if (sent->difficulty != channel->difficulty_sent)
        write_difficulty(session, out, sent->difficulty);
    job_write_notify(sent, channel->number, is_clean, out);
    failover_release(session);
}

static bool write_extranonce(struct channel *channel)
{
    if (!channel->session->takes_extranonce)
        return false;
    struct buffer *out = session_out(channel->session);
    write_text(out, "{\"id\":null,\"method\":\"mining.set_extranonce\",\"params\":[");
    reply_extranonce(out, channel->extranonce, channel->number);
    write_text(out, "]}\n");
    return true;
}

static void write_accepted(struct channel *channel, const struct request_id *id, double)
{
    reply_result(session_out(channel->session), id, "true");
}

static const struct {
    enum reply_code code;
    const char *message;
} rejections[STRATUM_VERDICTS_COUNT] = {
    [STRATUM_NOT_SUBSCRIBED] = {REPLY_NOT_SUBSCRIBED, "Not subscribed"},
    [STRATUM_MALFORMED] = {REPLY_OTHER, "Malformed share"},
    [STRATUM_JOB_UNKNOWN] = {REPLY_JOB_UNKNOWN, "Job not found"},
    [STRATUM_STALE] = {REPLY_JOB_UNKNOWN, "Stale share: job of an earlier block"},
    [STRATUM_TIME_INVALID] = {REPLY_OTHER, "ntime out of range"},
    [STRATUM_VERSION_INVALID] = {REPLY_OTHER, "Version bits outside the negotiated mask"},
    [STRATUM_DUPLICATE] = {REPLY_DUPLICATE, "Duplicate share"},
    [STRATUM_BUSY] = {REPLY_OTHER, "Too many shares for this job: use the next one"},
    [STRATUM_LOW_DIFFICULTY] = {REPLY_LOW_DIFFICULTY, "Low difficulty share"},
    [STRATUM_UNAUTHORIZED] = {REPLY_UNAUTHORIZED, "Unauthorized worker"},
};

static void write_rejected(struct channel *channel, const struct request_id *id,
                           enum stratum_verdict verdict)
{
    reply_error(session_out(channel->session), id, "false", rejections[verdict].code,
                rejections[verdict].message);
}

// The miner shows it on its display or in its log.
static void write_message(struct session *session, const char *text)
{
    write_format(session_out(session),
                 "{\"id\":null,\"method\":\"client.show_message\",\"params\":[\"%s\"]}\n", text);
}

// The miner receives the reason in a form that its firmware counts as a failure of the pool.
static void write_refused(struct channel *channel, const struct request_id *id, const char *reason,
                          const char *)
{
    struct session *session = channel->session;
    enum miner_failover failover = session->kind->failover;
    if (id == nullptr && session->withheld != nullptr)
        id = &session->withheld->login;
    if (failover == MINER_FAILS_WITHOUT_JSON && session->withheld != nullptr) {
        write_format(session_out(session), "%s\n", reason);
    } else {
        if (id != nullptr && failover != MINER_FAILS_ON_CLOSE)
            reply_error(session_out(session), id, "false", REPLY_UNAUTHORIZED, reason);
        write_message(session, reason);
    }
    failover_release(session);
}

static void write_reconnect(struct session *session)
{
    write_text(session_out(session),
               "{\"id\":null,\"method\":\"client.reconnect\",\"params\":[]}\n");
}

const struct dialect dialect_v1 = {
    .extranonce = write_extranonce,
    .job = write_job,
    .accepted = write_accepted,
    .rejected = write_rejected,
    .refused = write_refused,
    .message = write_message,
    .reconnect = write_reconnect,
};

// The argument can also be in brackets after the method name, as in
// "mining.suggest_difficulty(16)". ABSENT if there is none.
static struct line_value first_argument(const struct line *line)
{
    if (line->params_count > 0)
        return line->params[0];
    const char *open = memchr(line->method.text, '(', line->method.size);
    const char *end = line->method.text + line->method.size;
    if (open == nullptr || end[-1] != ')')
        return (struct line_value){.kind = LINE_ABSENT};
    return (struct line_value){
        .kind = LINE_TEXT, .text = open + 1, .size = (uint32_t)(end - 1 - (open + 1))};
}

static void reply_subscribe(struct session *session, const struct request_id *id)
{
    char name[SESSION_NAME_SIZE];
    session_name(session, name);
    if (id->size == 0)
        return;
    struct buffer *out = session_out(session);
    reply_begin(out, id);
    // mining.notify must come first: some firmware reads the session name only there.
    write_format(out, "[[[\"mining.notify\",\"%s\"],[\"mining.set_difficulty\",\"%s\"]],", name,
                 name);
    reply_extranonce(out, session->channel.extranonce, session->channel.number);
    write_text(out, "]");
    reply_end(out);
}

// A repeated subscribe gets the same answer. A miner that sent it again would otherwise wait for
// ever.
static void method_subscribe(struct session *session, const struct line *line)
{
    struct channel *channel = &session->channel;
    const struct line_value *device = line->params;
    char text[SESSION_USER_AGENT_MAX];
    size_t size;
    if (line->params_count > 0 && line_to_text(device, text, sizeof(text), &size))
        session_set_device(session, text, size);
    // After one unanswered subscription, as in a drain, ckproxy omits its user agent for good.
    if (line->params_count == 0 && line->id.size == 1 && line->id.text[0] == '0')
        session_set_device(session, "ckpool", strlen("ckpool"));
    if (!session->is_subscribed) {
        // The place of the extranonce in this pool's coinbase stays the same for the whole session.
        const struct miner_kind *kind = session->kind;
        channel->is_early = session->engine->config.pool_version >= 2 && kind->wants_early;
        channel->rolls_seven = !channel->is_early && kind->extranonce2_size < EXTRANONCE2_SIZE;
        extranonce_begin(channel);
        rolling_recall(session);
        if (kind->failover != MINER_FAILS_ON_ERROR && failover_is_likely(session))
            failover_await_login(session);
        if (line->params_count > 1 && resume_adopt(session, &line->params[1]))
            log_event(session->engine->env->log, session_log_level(session, LOG_INFO), "stratum",
                      "session resumed", LOG_TEXT("address", session->peer.text));
        session->is_subscribed = true;
    }
    reply_subscribe(session, &line->id);
    if (session->kind->awaits_difficulty && !channel->is_authorized)
        write_difficulty(session, session_out(session),
                         fmax(session->engine->config.difficulty_start, assign_minimum(channel)));
    if (channel->is_authorized && !channel->is_mining && device_check(channel, nullptr))
        assign_begin(channel);
}

static void method_authorize(struct session *session, const struct line *line)
{
    static const struct line_value absent = {.kind = LINE_ABSENT};
    struct channel *channel = &session->channel;
    struct login login;
    struct error message;
    const struct line_value *name = line->params_count > 0 ? &line->params[0] : &absent;
    const struct line_value *password = line->params_count > 1 ? &line->params[1] : &absent;
    if (!login_read(channel, name, password, &login, &message)) {
        if (session->is_failing_over)
            write_refused(channel, &line->id, message.text, nullptr);
        else
            reply_error(session_out(session), &line->id, "false", REPLY_UNAUTHORIZED, message.text);
        if (!channel->is_mining) // Otherwise its first worker may still wait for a job.
            failover_release(session);
    } else if (!channel->is_authorized) {
        if (!login_accept(channel, &login, &line->id))
            return;
        if (session->is_subscribed) // Otherwise it may wait for this answer before it subscribes.
            failover_await_job(session, &line->id);
        reply_result(session_out(session), &line->id, "true");
        login_begin(channel);
    } else {
        const char *refusal = login_add_worker(channel, &login);
        if (refusal == nullptr)
            reply_result(session_out(session), &line->id, "true");
        else
            reply_error(session_out(session), &line->id, "false", REPLY_UNAUTHORIZED, refusal);
    }
    // The logins of a large proxy must not overflow the buffer.
    if (session->withheld != nullptr &&
        session->withheld->answers.size > session->engine->send_max / 2)
        failover_release(session);
}

static void method_suggest_difficulty(struct session *session, const struct line *line)
{
    double difficulty;
    struct line_value argument = first_argument(line);
    reply_result(session_out(session), &line->id, "true");
    if (line_to_double(&argument, &difficulty))
        assign_suggested(&session->channel, difficulty);
    needs_report_wish(&session->channel);
}

// Reads a target of up to 64 hex digits, most significant first.
static void method_suggest_target(struct session *session, const struct line *line)
{
    struct line_value argument = first_argument(line);
    char hex[65];
    struct u256 target;
    reply_result(session_out(session), &line->id, "true");
    if (argument.kind != LINE_TEXT || argument.size == 0 || argument.size > 64)
        return;
    memset(hex, '0', 64);
    memcpy(hex + 64 - argument.size, argument.text, argument.size);
    hex[64] = '\0';
    if (u256_from_hex(&target, hex) && !u256_is_zero(&target))
        assign_suggested(&session->channel,
                         target_to_difficulty(&target, session->engine->algorithm));
    needs_report_wish(&session->channel);
}

static void method_extranonce(struct session *session, const struct line *line)
{
    session->takes_extranonce = true;
    if (session->kind->ignores_ids)
        failover_await_login(session);
    reply_result(session_out(session), &line->id, "true");
    split_choose(&session->channel); // Many miners subscribe only after their login.
}

static void method_agree(struct session *session, const struct line *line)
{
    reply_result(session_out(session), &line->id, "true");
}

static void method_ping(struct session *session, const struct line *line)
{
    reply_result(session_out(session), &line->id, "\"pong\"");
}

static void method_ignore(struct session *, const struct line *)
{
}

// mining.configure (BIP 310): each requested extension is answered, and no others.

#define EXTENSIONS_MAX     16
#define EXTENSION_SIZE_MAX 32
#define ROLLING            "version-rolling"
#define MINIMUM_DIFFICULTY "minimum-difficulty"

// A member of the parameter object; ABSENT if it does not exist.
static struct line_value parameter(const struct line *line, const char *name)
{
    struct line_value key;
    struct line_value value;
    if (line->params_count >= 2 && line->params[1].kind == LINE_OBJECT) {
        struct line_cursor cursor = line_enter(&line->params[1]);
        while (line_next(&cursor, &key, &value)) {
            if (key.kind == LINE_TEXT && line_text_is(&key, name))
                return value;
        }
    }
    return (struct line_value){.kind = LINE_ABSENT};
}

// Real firmware sends min-bit-count as a number, as text or not at all, and masks without it.
static void configure_rolling(struct session *session, const struct line *line, struct buffer *out)
{
    struct line_value value = parameter(line, ROLLING ".mask");
    uint32_t wanted;
    if (!line_to_hex_u32(&value, &wanted))
        wanted = UINT32_MAX;
    session->version_mask = wanted & session->engine->config.version_mask;
    session->version_sent = session->version_mask;
    write_format(out, "\"" ROLLING "\":%s,\"" ROLLING ".mask\":\"%08x\"",
                 session->version_mask != 0 ? "true" : "false", session->version_mask);
}

static void configure_minimum(struct session *session, const struct line *line, struct buffer *out)
{
    struct line_value value = parameter(line, MINIMUM_DIFFICULTY ".value");
    double minimum;
    bool is_good = line_to_double(&value, &minimum) && difficulty_is_sane(minimum);
    if (is_good) {
        struct channel *channel = &session->channel;
        channel->wishes.min = minimum;
        if (channel->is_mining && !channel->vardiff.is_fixed)
            channel->vardiff.floor = assign_minimum(channel);
    }
    write_format(out, "\"" MINIMUM_DIFFICULTY "\":%s", is_good ? "true" : "false");
}

// The answer repeats the name, so it must not contain characters that break JSON.
static bool is_plain_name(const struct line_value *name)
{
    if (name->kind != LINE_TEXT || name->size == 0 || name->size > EXTENSION_SIZE_MAX)
        return false;
    for (size_t i = 0; i < name->size; i++) {
        char c = name->text[i];
        bool is_plain = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.';
        if (!is_plain)
            return false;
    }
    return true;
}

static void configure_extension(struct session *session, const struct line *line,
                                const struct line_value *name, struct buffer *out)
{
    if (line_text_is(name, ROLLING)) {
        configure_rolling(session, line, out);
    } else if (line_text_is(name, MINIMUM_DIFFICULTY)) {
        configure_minimum(session, line, out);
    } else {
        if (line_text_is(name, "subscribe-extranonce"))
            session->takes_extranonce = true;
        bool is_known = line_text_is(name, "subscribe-extranonce") || line_text_is(name, "info");
        write_format(out, "\"%.*s\":%s", (int)name->size, name->text, is_known ? "true" : "false");
    }
}

static void method_configure(struct session *session, const struct line *line)
{
    char text[EXTENSIONS_MAX * (EXTENSION_SIZE_MAX + 64)];
    struct buffer results = buffer_init_fixed(text, sizeof(text));
    struct line_value ignored;
    struct line_value name;
    if (line->params_count == 0 || line->params[0].kind != LINE_ARRAY) {
        reply_error(session_out(session), &line->id, "null", REPLY_OTHER,
                    "List of extensions missing in mining.configure");
        return;
    }
    struct line_cursor cursor = line_enter(&line->params[0]);
    for (size_t i = 0; i < EXTENSIONS_MAX && line_next(&cursor, &ignored, &name); i++) {
        if (is_plain_name(&name)) {
            write_text(&results, results.size > 0 ? "," : "");
            configure_extension(session, line, &name, &results);
        }
    }
    if (line->id.size > 0) {
        struct buffer *out = session_out(session);
        reply_begin(out, &line->id);
        write_bytes(out, "{", 1);
        write_bytes(out, results.data, results.size);
        write_bytes(out, "}", 1);
        reply_end(out);
    }
}

typedef void method_handler(struct session *session, const struct line *line);

static const struct {
    const char *name;
    method_handler *handler;
} methods[] = {
    {"mining.submit", method_submit}, // the most frequent one
    {"mining.configure", method_configure},
    {"mining.subscribe", method_subscribe},
    {"mining.authorize", method_authorize},
    {"mining.suggest_difficulty", method_suggest_difficulty},
    {"mining.suggest_target", method_suggest_target},
    {"mining.extranonce.subscribe", method_extranonce},
    {"mining.multi_version", method_agree},
    {"mining.ping", method_ping},
    {"mining.pong", method_ignore},
    {"pong", method_ignore},
};

static method_handler *method_find(const struct line_value *name)
{
    const char *open = memchr(name->text, '(', name->size);
    size_t size = open != nullptr ? (size_t)(open - name->text) : name->size;
    for (size_t i = 0; i < sizeof(methods) / sizeof(methods[0]); i++) {
        if (strlen(methods[i].name) == size && memcmp(methods[i].name, name->text, size) == 0)
            return methods[i].handler;
    }
    return nullptr;
}

bool v1_is_submit(const struct line_value *method)
{
    return method_find(method) == method_submit;
}

bool v1_may_have_password(const struct line_value *method)
{
    return method_find(method) == nullptr || method_find(method) == method_authorize;
}

void v1_receive(struct session *session, const struct line *line)
{
    if (line->is_answer)
        return; // an answer to a ping or a message of this node; not used
    method_handler *handler = method_find(&line->method);
    if (handler != method_submit)
        gather_check(session->engine);
    if (session->state == SESSION_CLOSED)
        return;
    // A refused miner would take any further answer as proof that the pool works. Its shares are
    // still checked, because one can be a block.
    if (session->is_failing_over && handler != method_submit)
        return;
    if (handler != nullptr) {
        handler(session, line);
        return;
    }
    protocol_report_method(session, &line->method);
    reply_error(session_out(session), &line->id, "null", REPLY_METHOD_NOT_FOUND,
                "Method not found");
}
