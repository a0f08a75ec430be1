// Steps of a connection. It only moves forward, and ends from any step:
//
//   SUBSCRIBING -> AUTHORIZING  the pool has answered mining.subscribe with an extranonce
//   AUTHORIZING -> SETTLING     the pool has accepted the user name
//   SETTLING    -> WORKING      a job, at least the difficulty asked for and the answer to
//                               mining.configure are there, or a job has waited UPSTREAM_SETTLE_MS
//   any         -> ENDED        a deadline has passed, or the pool refuses or sends nonsense
//
// Pools send jobs, difficulties, extranonces and masks in any order, also before their answers. So
// each is stored when it arrives, and the caller gets jobs only in WORKING.
//
// Deadlines; each is MONO_NEVER while it does not apply:
//
//   answer_by        the answer to mining.subscribe or mining.authorize; else UPSTREAM_SILENT
//   share_answer_by  the answer to the oldest open share; else UPSTREAM_SILENT
//   job_by           the first or the next job; else UPSTREAM_NO_JOB
//   settle_by        the first job is reported with the terms that are known by then
//
// Invariants:
// - No event follows `ended`, and a submitted share is answered at most once.
// - The terms of a job id never change: with a new mask or difficulty, the job gets a new id.
// - No suggestion makes the pool reject a share. Some pools apply one at once, even without saying
//   so, and judge the shares of earlier jobs by it. So a difficulty above the pool's is suggested
//   only before the first job, and the caller uses the connection only if the pool confirms it.
// - The pool is not trusted: sizes are checked before anything is stored, and its texts reach the
//   caller as printable ASCII of a limited length.
//
// Miningcore's maintained fork and public-pool apply a suggestion at once and send no job with it;
// yiimp applies one silently. Harder jobs for the miners would not replace a suggestion, because a
// pool credits only its own difficulty.
#include "stratum/client/upstream.h"

#include <ctype.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hex.h"
#include "node/base/json/json.h"
#include "node/base/memory.h"
#include "node/base/collections/ring.h"
#include "node/coin/pow/sha256.h"

#define UPSTREAM_LINE_MAX   (4 * UPSTREAM_COINBASE_MAX + 8192) // a job with both parts as hex
#define UPSTREAM_JOB_ID_MAX 128
#define UPSTREAM_JOBS       32    // the newest jobs, whose shares can be submitted
#define UPSTREAM_PENDING    65536 // shares without an answer
#define OUTPUT_SIZE_MAX     65536
#define TOKENS_MAX          1024
#define METHOD_SIZE         64
#define DIFFICULTY_MAX      1e18
#define NOTIFY_PARAMS       9
#define WAIT_MAX_S          86400

enum upstream_step { STEP_SUBSCRIBING, STEP_AUTHORIZING, STEP_SETTLING, STEP_WORKING, STEP_ENDED };

// Ids of requests. Shares use those from UPSTREAM_SUBMIT on.
enum upstream_request {
    UPSTREAM_CONFIGURE = 1,
    UPSTREAM_SUBSCRIBE,
    UPSTREAM_AUTHORIZE,
    UPSTREAM_WISH,    // a request whose answer does not matter
    UPSTREAM_SUGGEST, // its answer does not matter either
    UPSTREAM_SUBMIT = 100,
};

enum upstream_rolling {
    UPSTREAM_ROLLING_ASKED,
    UPSTREAM_ROLLING_GRANTED,
    UPSTREAM_ROLLING_OFF, // the pool has refused it
};

struct upstream_extranonce {
    uint8_t first[UPSTREAM_EXTRANONCE_MAX];
    size_t first_size;
    size_t second_size; // 0: the pool has sent none
};

// The fields of an earlier job that are needed to submit its shares.
struct upstream_old_job {
    uint64_t id;                        // 0: none
    char name[UPSTREAM_JOB_ID_MAX + 1]; // at the pool
    size_t extranonce2_size;
    uint32_t version;
    uint32_t version_mask; // as granted, including bits that `version` sets
    bool is_stale;         // a clean job has replaced it
};

struct upstream_pending {
    bool is_open; // it has no answer yet; pools may answer in any order
    bool was_stale;
    struct mono_time sent;
};

struct upstream {
    struct upstream_events events;
    struct upstream_options options; // its string pointers are stale; use the copies below
    char user[512], password[512], agent[64];
    struct now now; // of the call in progress

    struct buffer in; // an incomplete line
    struct buffer out;
    enum upstream_step step;
    struct mono_time answer_by; // to the last request of the login; MONO_NEVER: none is open
    struct mono_time job_by;    // the next job
    struct mono_time settle_by; // the first job is reported, whatever is missing

    enum upstream_rolling rolling;
    uint32_t version_mask; // granted by the pool
    struct upstream_extranonce extranonce;
    double difficulty; // 0: the pool has set none, which means 1
    bool has_asked;    // options.difficulty_asked was suggested to the pool
    double fixed;      // d= of the password, until the pool sets it; 0: none

    struct upstream_job job; // id 0: none. Its coinbase is in `coinbase`
    uint8_t *coinbase;
    struct hash256 notice; // see hash_notice
    uint64_t jobs_count;
    struct upstream_old_job jobs[UPSTREAM_JOBS]; // by id, modulo their number

    struct upstream_pending *pending; // from the oldest share without an answer to the newest
    struct ring pending_order;
    size_t pending_capacity;
    uint64_t submits_count;
};

const char *upstream_end_text(enum upstream_end end)
{
    static const char *const texts[UPSTREAM_ENDS_COUNT] = {
        [UPSTREAM_OPEN] = "open",
        [UPSTREAM_SILENT] = "silent",
        [UPSTREAM_NO_JOB] = "no_job",
        [UPSTREAM_REFUSED] = "user_refused",
        [UPSTREAM_REJECTING] = "rejecting",
        [UPSTREAM_INVALID] = "invalid",
        [UPSTREAM_RECONNECT] = "reconnect",
        [UPSTREAM_MEMORY] = "out_of_memory",
        [UPSTREAM_UNREACHABLE] = "unreachable",
        [UPSTREAM_CLOSED] = "closed",
    };
    return texts[end];
}

__attribute__((format(printf, 3, 4))) static void fail(struct upstream *upstream,
                                                       enum upstream_end end, const char *format,
                                                       ...)
{
    struct error error;
    if (upstream->step == STEP_ENDED)
        return;
    upstream->step = STEP_ENDED;
    va_list args;
    va_start(args, format);
    error_set_list(&error, format, args);
    va_end(args);
    upstream->events.ended(upstream->events.context, end, &error);
}

static struct json_writer begin_request(struct upstream *upstream, uint64_t id, const char *method)
{
    struct json_writer json = json_begin_document(&upstream->out);
    json_write_u64(&json, "id", id);
    json_write_text(&json, "method", method);
    json_begin_array(&json, "params");
    return json;
}

static void end_request(struct upstream *upstream, struct json_writer *json)
{
    json_end_array(json);
    json_end_object(json);
    write_text(&upstream->out, "\n");
}

static void write_hex32(struct json_writer *json, const char *name, uint32_t value)
{
    char text[9];
    snprintf(text, sizeof(text), "%08x", (unsigned)value);
    json_write_text(json, name, text);
}

static void expect_answer(struct upstream *upstream)
{
    upstream->answer_by = mono_after(upstream->now.mono, upstream->options.answer_ms);
}

// ckpool reads only integers.
static double as_sent(double difficulty)
{
    return difficulty >= 1 ? ceil(difficulty) : difficulty;
}

static void send_suggestion(struct upstream *upstream, double difficulty)
{
    struct json_writer json =
        begin_request(upstream, UPSTREAM_SUGGEST, "mining.suggest_difficulty");
    json_write_double(&json, nullptr, as_sent(difficulty));
    end_request(upstream, &json);
}

// Pools without mining.configure answer with an error, or not at all. Version rolling then stays
// off.
static void send_configure(struct upstream *upstream)
{
    struct json_writer json = begin_request(upstream, UPSTREAM_CONFIGURE, "mining.configure");
    json_begin_array(&json, nullptr);
    json_write_text(&json, nullptr, "version-rolling");
    if (upstream->options.difficulty_min > 0)
        json_write_text(&json, nullptr, "minimum-difficulty");
    json_end_array(&json);
    json_begin_object(&json, nullptr);
    write_hex32(&json, "version-rolling.mask", upstream->options.version_mask);
    json_write_u64(&json, "version-rolling.min-bit-count", 2);
    if (upstream->options.difficulty_min > 0)
        json_write_double(&json, "minimum-difficulty.value",
                          as_sent(upstream->options.difficulty_min));
    json_end_object(&json);
    end_request(upstream, &json);
}

static void send_authorize(struct upstream *upstream)
{
    struct json_writer json = begin_request(upstream, UPSTREAM_AUTHORIZE, "mining.authorize");
    json_write_text(&json, nullptr, upstream->user);
    json_write_text(&json, nullptr, upstream->password);
    end_request(upstream, &json);
    expect_answer(upstream);
}

static void flush(struct upstream *upstream)
{
    if (upstream->out.failed)
        fail(upstream, UPSTREAM_MEMORY, "too many requests of the pool");
    if (upstream->step != STEP_ENDED && upstream->out.size > 0)
        upstream->events.send(upstream->events.context, upstream->out.data, upstream->out.size);
    buffer_reset(&upstream->out);
}

static void report_job(struct upstream *upstream)
{
    // Miners must abandon the jobs of an earlier connection, but public-pool begins with a job that
    // is not marked as clean.
    upstream->job.is_clean = upstream->job.is_clean || upstream->step != STEP_WORKING;
    upstream->step = STEP_WORKING;
    upstream->settle_by = MONO_NEVER;
    upstream->events.job(upstream->events.context, &upstream->job);
}

// Gives the current job a new id and reports it, unless the first job has to wait. `name` is its id
// at the pool.
static void announce(struct upstream *upstream, const char *name)
{
    struct upstream_job *job = &upstream->job;
    // Pools disagree on a bit that the job sets within the mask: BIP 310 takes it from the share,
    // while ckpool and DATUM keep it. If no miner clears it, both build the same header.
    job->version_mask = upstream->version_mask & ~job->version;
    struct upstream_old_job old = {.extranonce2_size = job->extranonce2_size,
                                   .version = job->version,
                                   .version_mask = upstream->version_mask};
    memcpy(old.name, name, strlen(name) + 1);
    upstream->jobs_count++;
    old.id = job->id = (uint64_t)upstream->options.number << 32 | (uint32_t)upstream->jobs_count;
    upstream->jobs[old.id % UPSTREAM_JOBS] = old;
    if (upstream->step < STEP_SETTLING)
        return;
    upstream->job_by = mono_after(upstream->now.mono, upstream->options.job_ms);
    bool is_settled = upstream->difficulty > 0 &&
                      job->difficulty >= upstream->options.difficulty_asked &&
                      upstream->rolling != UPSTREAM_ROLLING_ASKED;
    if (upstream->step == STEP_WORKING || is_settled) {
        report_job(upstream);
        return;
    }
    upstream->settle_by =
        mono_min(upstream->settle_by, mono_after(upstream->now.mono, UPSTREAM_SETTLE_MS));
    if (upstream->difficulty > 0 && job->difficulty < upstream->options.difficulty_asked &&
        !upstream->has_asked) {
        upstream->has_asked = true;
        // The answer to d= may be under way, and a lower suggestion would undo it.
        send_suggestion(upstream, fmax(upstream->options.difficulty_asked, upstream->fixed));
    }
}

// The pool's terms have changed, so miners need the current job again, if there is one.
static void revise(struct upstream *upstream)
{
    if (upstream->job.id == 0)
        return;
    upstream->job.is_clean = false; // Shares under way stay valid.
    announce(upstream, upstream->jobs[upstream->job.id % UPSTREAM_JOBS].name);
}

static void begin_settling(struct upstream *upstream)
{
    upstream->step = STEP_SETTLING;
    upstream->answer_by = MONO_NEVER;
    upstream->job_by = mono_after(upstream->now.mono, upstream->options.first_job_ms);
    // ckpool disconnects clients that send other requests before the login.
    struct json_writer json = begin_request(upstream, UPSTREAM_WISH, "mining.extranonce.subscribe");
    end_request(upstream, &json);
    revise(upstream);
}

double upstream_suggest(struct upstream *upstream, double difficulty)
{
    if (as_sent(difficulty) >= fmin(upstream->job.difficulty, upstream->difficulty))
        return 0;
    send_suggestion(upstream, difficulty);
    flush(upstream);
    return as_sent(difficulty);
}

static void write_submit(struct upstream *upstream, const struct upstream_old_job *job,
                         const struct upstream_share *share)
{
    struct json_writer json =
        begin_request(upstream, UPSTREAM_SUBMIT + upstream->submits_count, "mining.submit");
    json_write_text(&json, nullptr, upstream->user);
    json_write_text(&json, nullptr, job->name);
    json_write_hex(&json, nullptr, share->extranonce2, job->extranonce2_size);
    write_hex32(&json, nullptr, share->time);
    write_hex32(&json, nullptr, share->nonce);
    // BIP 310 allows this parameter only if the pool has granted version rolling. It has all bits
    // of the pool's mask, also those that the job sets, because the pool may replace them. Other
    // bits of a share are passed on, for the pool to judge.
    uint32_t rolled = job->version_mask | (share->version ^ job->version);
    if (rolled != 0)
        write_hex32(&json, nullptr, share->version & rolled);
    end_request(upstream, &json);
}

static struct upstream_pending *pending_at(const struct upstream *upstream, size_t older)
{
    return &upstream->pending[ring_at(&upstream->pending_order, older, upstream->pending_capacity)];
}

bool upstream_submit(struct upstream *upstream, const struct upstream_share *share, struct now now)
{
    const struct upstream_old_job *job = &upstream->jobs[share->job % UPSTREAM_JOBS];
    struct ring *order = &upstream->pending_order;
    if (order->count == UPSTREAM_PENDING)
        fail(upstream, UPSTREAM_SILENT, "pool does not answer shares");
    if (upstream->step != STEP_WORKING || share->job == 0 || job->id != share->job)
        return false;
    upstream->now = now;
    if (order->count == upstream->pending_capacity)
        upstream->pending = ring_grow(order, upstream->pending, &upstream->pending_capacity,
                                      sizeof(*upstream->pending));
    upstream->pending[ring_push(order, upstream->pending_capacity)] =
        (struct upstream_pending){.is_open = true, .was_stale = job->is_stale, .sent = now.mono};
    write_submit(upstream, job, share);
    upstream->submits_count++;
    flush(upstream);
    return true;
}

static void report_answer(struct upstream *upstream, uint64_t number, const char *rejection)
{
    struct ring *order = &upstream->pending_order;
    uint64_t oldest = upstream->submits_count - order->count;
    if (number < oldest || number >= upstream->submits_count)
        return;
    struct upstream_pending *pending = pending_at(upstream, (size_t)(number - oldest));
    if (!pending->is_open)
        return;
    const struct upstream_answer answer = {pending->was_stale, rejection};
    pending->is_open = false;
    while (order->count > 0 && !pending_at(upstream, 0)->is_open)
        ring_pop(order, upstream->pending_capacity);
    upstream->events.answered(upstream->events.context, &answer);
}

static struct mono_time share_answer_by(const struct upstream *upstream)
{
    return upstream->pending_order.count == 0
               ? MONO_NEVER
               : mono_after(pending_at(upstream, 0)->sent, upstream->options.answer_ms);
}

struct mono_time upstream_next_deadline(const struct upstream *upstream)
{
    if (upstream->step == STEP_ENDED)
        return MONO_NEVER;
    return mono_min(mono_min(upstream->answer_by, upstream->job_by),
                    mono_min(upstream->settle_by, share_answer_by(upstream)));
}

void upstream_tick(struct upstream *upstream, struct now now)
{
    upstream->now = now;
    if (mono_is_due(upstream->answer_by, now))
        fail(upstream, UPSTREAM_SILENT, "pool does not answer the login");
    if (mono_is_due(share_answer_by(upstream), now))
        fail(upstream, UPSTREAM_SILENT, "pool does not answer shares");
    if (mono_is_due(upstream->job_by, now))
        fail(upstream, UPSTREAM_NO_JOB, "pool sends no %s",
             upstream->job.id == 0 ? "job" : "new job");
    if (upstream->step != STEP_ENDED && mono_is_due(upstream->settle_by, now))
        report_job(upstream);
}

// Words of the pool that are fit for the log: printable ASCII, and short.
struct pool_words {
    char text[UPSTREAM_WORDS_SIZE];
};

static struct pool_words read_words(struct json_value value)
{
    struct pool_words words = {""};
    struct text_span text = {"", 0};
    if (json_is_text(value))
        text = json_raw(value);
    for (size_t i = 0; i < text.size && i < sizeof(words.text) - 1; i++)
        words.text[i] = (char)(text.at[i] >= ' ' && text.at[i] <= '~' ? text.at[i] : '?');
    return words;
}

// Pools send errors as [code, "text", ...], {"code": ..., "message": ...} or "text".
static struct pool_words read_error(struct json_value message)
{
    struct json_value error = json_get(message, "error"), text = error;
    if (!json_is_present(error)) // ckpool has a member of its own for shares.
        text = json_get(message, "reject-reason");
    if (json_is_array(error))
        text = json_next(json_first(error));
    else if (json_is_object(error))
        text = json_get(error, "message");
    struct pool_words words = read_words(text);
    return words.text[0] != '\0' ? words : (struct pool_words){"no reason given"};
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
    *mask = (uint32_t)strtoul(text, nullptr, 16) & upstream->options.version_mask;
    return true;
}

// BIP 310 makes a mask valid at once, also for the current job.
static void set_rolling(struct upstream *upstream, enum upstream_rolling rolling, uint32_t mask)
{
    bool is_news = mask != upstream->version_mask || upstream->step != STEP_WORKING;
    upstream->rolling = rolling;
    upstream->version_mask = mask;
    if (is_news)
        revise(upstream);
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
    uint64_t second_size;
    if (!json_is_text(first) || !json_to_u64(json_next(first), &second_size))
        return false;
    struct text_span text = json_raw(first);
    if (second_size < 1 || second_size > UPSTREAM_EXTRANONCE_MAX || text.size % 2 != 0 ||
        text.size / 2 > UPSTREAM_EXTRANONCE_MAX)
        return false;
    extranonce->first_size = text.size / 2;
    extranonce->second_size = (size_t)second_size;
    return hex_decode(text.at, text.size, extranonce->first, extranonce->first_size);
}

static void put_extranonce(struct upstream_job *job, const struct upstream_extranonce *extranonce)
{
    memcpy(job->extranonce1, extranonce->first, sizeof(job->extranonce1));
    job->extranonce1_size = extranonce->first_size;
    job->extranonce2_size = extranonce->second_size;
}

static void on_subscribed(struct upstream *upstream, struct json_value message)
{
    struct upstream_extranonce extranonce = {.second_size = 0};
    struct json_value subscriptions = json_first(json_get(message, "result"));
    if (upstream->step != STEP_SUBSCRIBING)
        return; // The pool has answered twice.
    if (is_refused(message)) {
        fail(upstream, UPSTREAM_INVALID, "pool refuses the connection: %s",
             read_error(message).text);
        return;
    }
    if (!read_extranonce(json_next(subscriptions), &extranonce)) {
        fail(upstream, UPSTREAM_INVALID, "pool provides no usable extranonce");
        return;
    }
    upstream->step = STEP_AUTHORIZING;
    // A job or a newer extranonce may have overtaken this answer.
    if (upstream->job.extranonce2_size == 0)
        put_extranonce(&upstream->job, &extranonce);
    if (upstream->extranonce.second_size == 0)
        upstream->extranonce = extranonce;
    send_authorize(upstream);
}

static void on_authorized(struct upstream *upstream, struct json_value message)
{
    if (upstream->step != STEP_AUTHORIZING)
        return;
    if (is_refused(message))
        fail(upstream, UPSTREAM_REFUSED, "pool refuses the user name: %s",
             read_error(message).text);
    else
        begin_settling(upstream);
}

static void on_share_answered(struct upstream *upstream, uint64_t number, struct json_value message)
{
    struct pool_words reason = read_error(message);
    report_answer(upstream, number, is_refused(message) ? reason.text : nullptr);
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
    if (!json_is_text(first) || !json_is_text(second))
        return false;
    struct text_span before = json_raw(first);
    struct text_span after = json_raw(second);
    if (before.size % 2 != 0 || before.size / 2 > UPSTREAM_COINBASE_MAX || after.size % 2 != 0 ||
        after.size / 2 > UPSTREAM_COINBASE_MAX)
        return false;
    uint8_t *bytes = memory_resize(nullptr, before.size / 2 + after.size / 2 + 1, 1);
    job->before = bytes;
    job->before_size = before.size / 2;
    job->after = bytes + job->before_size;
    job->after_size = after.size / 2;
    if (!hex_decode(before.at, before.size, bytes, job->before_size) ||
        !hex_decode(after.at, after.size, bytes + job->before_size, job->after_size)) {
        free(bytes);
        return false;
    }
    free(upstream->coinbase);
    upstream->coinbase = bytes;
    return true;
}

// Returns the name of the first invalid parameter; nullptr if all are valid.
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
    return read_coinbase(upstream, params[2], params[3], job) ? nullptr : "coinbase";
}

// Returns a hash by which a repeated job is recognised. It covers the parameters of mining.notify
// except clean_jobs, and the current difficulty and extranonce.
static struct hash256 hash_notice(const struct upstream *upstream, const struct json_value *params)
{
    const struct upstream_extranonce *extranonce = &upstream->extranonce;
    struct sha256 sha = sha256_init();
    for (size_t i = 0; i < NOTIFY_PARAMS - 1; i++) {
        struct text_span text = json_raw(params[i]);
        sha256_update(&sha, &text.size, sizeof(text.size));
        sha256_update(&sha, text.at, text.size);
    }
    sha256_update(&sha, &upstream->difficulty, sizeof(upstream->difficulty));
    sha256_update(&sha, &extranonce->second_size, sizeof(extranonce->second_size));
    sha256_update(&sha, extranonce->first, extranonce->first_size);
    struct hash256 hash = sha256_final(&sha);
    return hash;
}

static void on_notify(struct upstream *upstream, struct json_value params)
{
    char name[UPSTREAM_JOB_ID_MAX + 1];
    struct upstream_job job = {.id = 0};
    struct json_value values[NOTIFY_PARAMS] = {{nullptr, 0}};
    size_t count = 0;
    for (struct json_value each = json_first(params); json_exists(each) && count < NOTIFY_PARAMS;
         each = json_next(each))
        values[count++] = each;
    const char *wrong = read_job(upstream, values, &job, name);
    if (wrong != nullptr) {
        fail(upstream, UPSTREAM_INVALID, "pool sent a job with an invalid %s", wrong);
        return;
    }
    put_extranonce(&job, &upstream->extranonce);
    job.difficulty = upstream->difficulty > 0 ? upstream->difficulty : 1;
    for (size_t i = 0; i < UPSTREAM_JOBS && job.is_clean; i++)
        upstream->jobs[i].is_stale = true;
    // An unchanged job would only make the miners begin again, with a time further ahead.
    const struct hash256 notice = hash_notice(upstream, values);
    bool is_unchanged =
        upstream->step == STEP_WORKING && !job.is_clean && hash_equal(&notice, &upstream->notice);
    job.id = upstream->job.id;
    upstream->job = job;
    upstream->notice = notice;
    if (is_unchanged)
        upstream->job_by = mono_after(upstream->now.mono, upstream->options.job_ms);
    else
        announce(upstream, name);
}

// A difficulty normally applies from the next job on. In three cases it also applies to the current
// job:
// - It is the pool's first difficulty, which some pools send after the first job.
// - It is an increase while the first job waits for difficulty_asked. Pools answer a suggestion
//   without a new job, and accept harder shares.
// - It is an increase to the password's d=. Miningcore also sends that without a new job, but after
//   the login and the first job.
static void on_set_difficulty(struct upstream *upstream, struct json_value params)
{
    double difficulty;
    if (!json_to_double(json_first(params), &difficulty) || !(difficulty > 0) ||
        difficulty > DIFFICULTY_MAX) {
        fail(upstream, UPSTREAM_INVALID, "pool set an invalid difficulty");
        return;
    }
    bool is_awaited =
        upstream->step != STEP_WORKING &&
        upstream->job.difficulty < fmin(difficulty, upstream->options.difficulty_asked);
    if (difficulty == upstream->fixed) {
        is_awaited = upstream->job.difficulty < difficulty;
        upstream->fixed = 0;
    }
    bool is_late = (upstream->difficulty == 0 || is_awaited) && upstream->job.id != 0;
    upstream->difficulty = difficulty;
    if (!is_late)
        return;
    upstream->job.difficulty = difficulty;
    revise(upstream);
}

static void on_set_extranonce(struct upstream *upstream, struct json_value params)
{
    if (!read_extranonce(json_first(params), &upstream->extranonce))
        fail(upstream, UPSTREAM_INVALID, "pool set an invalid extranonce");
}

static void on_set_version_mask(struct upstream *upstream, struct json_value params)
{
    uint32_t mask;
    if (upstream->rolling == UPSTREAM_ROLLING_OFF)
        return;
    if (read_mask(upstream, json_first(params), &mask))
        set_rolling(upstream, UPSTREAM_ROLLING_GRANTED, mask);
    else
        fail(upstream, UPSTREAM_INVALID, "pool set an invalid version mask");
}

static void on_show_message(struct upstream *upstream, struct json_value params)
{
    upstream->events.message(upstream->events.context, read_words(json_first(params)).text);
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

// The parameters are host, port and seconds to wait, and each is optional.
static void on_reconnect(struct upstream *upstream, struct json_value params)
{
    struct pool_words host = read_words(json_first(params));
    double port, wait_s;
    struct json_value second = json_next(json_first(params));
    if (!read_amount(second, UINT16_MAX, &port)) {
        upstream->events.message(upstream->events.context,
                                 "ignored a request to connect to an invalid port");
        return;
    }
    if (!read_amount(json_next(second), WAIT_MAX_S, &wait_s))
        wait_s = 0;
    const struct upstream_reconnect request = {host.text, (uint16_t)port, (int64_t)(wait_s * 1000)};
    upstream->events.reconnect(upstream->events.context, &request);
}

// Answers a request of the pool, with its id as it is.
static void answer_request(struct upstream *upstream, const char *method, struct json_value id)
{
    if (!json_is_present(id))
        return; // A notification expects no answer.
    struct text_span text = json_raw(id);
    const char *quote = json_is_text(id) ? "\"" : "";
    write_format(&upstream->out, "{\"id\":%s", quote);
    write_bytes(&upstream->out, text.at, text.size);
    write_format(&upstream->out, "%s,\"result\":", quote);
    struct json_writer json = json_writer_init(&upstream->out);
    if (strcmp(method, "mining.ping") == 0)
        json_write_text(&json, nullptr, "pong");
    else if (strcmp(method, "client.get_version") == 0)
        json_write_text(&json, nullptr, upstream->agent);
    else
        json_write_null(&json, nullptr);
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

static void read_line(struct upstream *upstream, const char *line, size_t size)
{
    char method[METHOD_SIZE] = "";
    if (size == 0 || (size == 1 && line[0] == '\r'))
        return;
    struct json *json = json_parse(line, size, TOKENS_MAX);
    if (json == nullptr || !json_is_object(json_root(json))) {
        fail(upstream, UPSTREAM_INVALID, "server does not use Stratum");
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

void upstream_receive(struct upstream *upstream, const void *bytes, size_t size, struct now now)
{
    upstream->now = now;
    write_bytes(&upstream->in, bytes, size);
    if (upstream->in.failed)
        fail(upstream, UPSTREAM_INVALID, "pool sent a line that is too long");
    size_t done = 0;
    while (upstream->step != STEP_ENDED) {
        const char *line = (const char *)upstream->in.data + done;
        const char *end = memchr(line, '\n', upstream->in.size - done);
        if (end == nullptr)
            break;
        read_line(upstream, line, (size_t)(end - line));
        done += (size_t)(end - line) + 1;
    }
    if (upstream->step != STEP_ENDED)
        buffer_consume(&upstream->in, done);
    flush(upstream);
}

// The value of the option d=; 0 if there is no valid one.
static double read_fixed(const char *password)
{
    const char *at = strstr(password, "d=");
    while (at != nullptr && at != password && isalnum((unsigned char)at[-1]))
        at = strstr(at + 1, "d=");
    double fixed = at != nullptr ? strtod(at + strlen("d="), nullptr) : 0;
    return fixed > 0 && fixed <= DIFFICULTY_MAX ? fixed : 0;
}

struct upstream *upstream_new(const struct upstream_events *events,
                              const struct upstream_options *options, struct now now)
{
    struct upstream *upstream = memory_new(1, sizeof(*upstream));
    upstream->events = *events;
    upstream->options = *options;
    upstream->now = now;
    upstream->job_by = upstream->settle_by = MONO_NEVER;
    upstream->rolling = UPSTREAM_ROLLING_ASKED;
    upstream->fixed = read_fixed(options->password);
    snprintf(upstream->user, sizeof(upstream->user), "%s", options->user);
    snprintf(upstream->password, sizeof(upstream->password), "%s", options->password);
    snprintf(upstream->agent, sizeof(upstream->agent), "%s", options->agent);
    upstream->in = buffer_init(UPSTREAM_LINE_MAX);
    upstream->out = buffer_init(OUTPUT_SIZE_MAX);
    send_configure(upstream);
    struct json_writer json = begin_request(upstream, UPSTREAM_SUBSCRIBE, "mining.subscribe");
    json_write_text(&json, nullptr, upstream->agent);
    end_request(upstream, &json);
    expect_answer(upstream);
    flush(upstream);
    return upstream;
}

void upstream_free(struct upstream *upstream)
{
    if (upstream == nullptr)
        return;
    buffer_clear(&upstream->in);
    buffer_clear(&upstream->out);
    free(upstream->coinbase);
    free(upstream->pending);
    free(upstream);
}
