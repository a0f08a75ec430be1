#include "stratum/upstream.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "stratum/upstream_state.h"

#define OUTPUT_SIZE_MAX 65536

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

void upstream_fail(struct upstream *upstream, enum upstream_end end, const char *format, ...)
{
    char reason[UPSTREAM_REASON_SIZE];
    if (upstream->end != UPSTREAM_OPEN)
        return;
    upstream->end = end;
    va_list args;
    va_start(args, format);
    vsnprintf(reason, sizeof(reason), format, args);
    va_end(args);
    upstream->events.ended(upstream->events.context, end, reason);
}

void upstream_begin(struct upstream *upstream, struct json_writer *json, uint64_t id,
                    const char *method)
{
    json_writer_init(json, &upstream->out);
    json_begin_object(json, NULL);
    json_write_u64(json, "id", id);
    json_write_text(json, "method", method);
    json_begin_array(json, "params");
}

void upstream_finish(struct upstream *upstream, struct json_writer *json)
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

// Pools without mining.configure answer with an error, or not at all. Version rolling then stays
// off.
static void send_configure(struct upstream *upstream)
{
    struct json_writer json;
    upstream_begin(upstream, &json, UPSTREAM_CONFIGURE, "mining.configure");
    json_begin_array(&json, NULL);
    json_write_text(&json, NULL, "version-rolling");
    json_end_array(&json);
    json_begin_object(&json, NULL);
    write_hex32(&json, "version-rolling.mask", upstream->options.version_mask);
    json_write_u64(&json, "version-rolling.min-bit-count", 2);
    json_end_object(&json);
    upstream_finish(upstream, &json);
}

void upstream_authorize(struct upstream *upstream)
{
    struct json_writer json;
    upstream_begin(upstream, &json, UPSTREAM_AUTHORIZE, "mining.authorize");
    json_write_text(&json, NULL, upstream->user);
    json_write_text(&json, NULL, upstream->password);
    upstream_finish(upstream, &json);
    expect_answer(upstream);
}

static void flush(struct upstream *upstream)
{
    if (upstream->out.failed)
        upstream_fail(upstream, UPSTREAM_MEMORY, "too many requests of the pool");
    if (upstream->end == UPSTREAM_OPEN && upstream->out.size > 0)
        upstream->events.send(upstream->events.context, upstream->out.data, upstream->out.size);
    buffer_reset(&upstream->out);
}

void upstream_authorized(struct upstream *upstream)
{
    upstream->is_authorized = true;
    upstream->answer_by = MONO_NEVER;
    upstream->job_by = mono_after(upstream->now.mono, upstream->options.first_job_ms);
    // ckpool disconnects clients that send other requests before the login.
    struct json_writer json;
    upstream_begin(upstream, &json, UPSTREAM_WISH, "mining.extranonce.subscribe");
    upstream_finish(upstream, &json);
    upstream_revise(upstream);
}

static void report_job(struct upstream *upstream)
{
    // Those of an earlier connection are worthless. public-pool repeats its last job as it was.
    upstream->job.is_clean = upstream->job.is_clean || !upstream->has_started;
    upstream->has_started = true;
    upstream->settle_by = MONO_NEVER;
    upstream->events.job(upstream->events.context, &upstream->job);
}

void upstream_announce(struct upstream *upstream, const char *name)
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
    if (!upstream->is_authorized)
        return;
    upstream->job_by = mono_after(upstream->now.mono, upstream->options.job_ms);
    bool is_settled = upstream->difficulty > 0 && upstream->rolling != UPSTREAM_ROLLING_ASKED;
    if (upstream->has_started || is_settled)
        report_job(upstream);
    else
        upstream->settle_by =
            mono_min(upstream->settle_by, mono_after(upstream->now.mono, UPSTREAM_SETTLE_MS));
}

void upstream_revise(struct upstream *upstream)
{
    if (upstream->job.id == 0)
        return;
    upstream->job.is_clean = false; // shares under way stay valid
    upstream_announce(upstream, upstream->jobs[upstream->job.id % UPSTREAM_JOBS].name);
}

const struct upstream_job *upstream_job(const struct upstream *upstream)
{
    return upstream->end == UPSTREAM_OPEN && upstream->has_started ? &upstream->job : NULL;
}

static void write_submit(struct upstream *upstream, const struct upstream_old_job *job,
                         const struct upstream_share *share)
{
    struct json_writer json;
    upstream_begin(upstream, &json, UPSTREAM_SUBMIT + upstream->submits_count, "mining.submit");
    json_write_text(&json, NULL, upstream->user);
    json_write_text(&json, NULL, job->name);
    json_write_hex(&json, NULL, share->extranonce2, job->extranonce2_size);
    write_hex32(&json, NULL, share->time);
    write_hex32(&json, NULL, share->nonce);
    // BIP 310: only after the pool has granted version rolling. A block is worth the attempt also
    // with other bits.
    uint32_t rolled = job->version_mask | (share->version ^ job->version);
    if (rolled != 0)
        write_hex32(&json, NULL, share->version & rolled);
    upstream_finish(upstream, &json);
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
        upstream_fail(upstream, UPSTREAM_SILENT, "pool does not answer shares");
    if (upstream_job(upstream) == NULL || share->job == 0 || job->id != share->job)
        return false;
    upstream->now = now;
    if (order->count == upstream->pending_capacity)
        upstream->pending = ring_grow(order, upstream->pending, &upstream->pending_capacity,
                                      sizeof(*upstream->pending));
    upstream->pending[ring_push(order, upstream->pending_capacity)] = (struct upstream_pending){
        .is_open = true, .was_stale = job->is_stale, .miner = share->miner, .sent = now.mono};
    write_submit(upstream, job, share);
    upstream->submits_count++;
    flush(upstream);
    return true;
}

void upstream_report_answer(struct upstream *upstream, uint64_t number, const char *rejection)
{
    struct ring *order = &upstream->pending_order;
    uint64_t oldest = upstream->submits_count - order->count;
    if (number < oldest || number >= upstream->submits_count)
        return;
    struct upstream_pending *pending = pending_at(upstream, (size_t)(number - oldest));
    if (!pending->is_open)
        return;
    const struct upstream_answer answer = {pending->miner, pending->was_stale, rejection};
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
    if (upstream->end != UPSTREAM_OPEN)
        return MONO_NEVER;
    return mono_min(mono_min(upstream->answer_by, upstream->job_by),
                    mono_min(upstream->settle_by, share_answer_by(upstream)));
}

void upstream_tick(struct upstream *upstream, struct now now)
{
    upstream->now = now;
    if (mono_is_due(upstream->answer_by, now))
        upstream_fail(upstream, UPSTREAM_SILENT, "pool does not answer the login");
    if (mono_is_due(share_answer_by(upstream), now))
        upstream_fail(upstream, UPSTREAM_SILENT, "pool does not answer shares");
    if (mono_is_due(upstream->job_by, now))
        upstream_fail(upstream, UPSTREAM_NO_JOB, "pool sends no %s",
                      upstream->job.id == 0 ? "job" : "new job");
    if (upstream->end == UPSTREAM_OPEN && mono_is_due(upstream->settle_by, now))
        report_job(upstream);
}

void upstream_receive(struct upstream *upstream, const void *bytes, size_t size, struct now now)
{
    upstream->now = now;
    write_bytes(&upstream->in, bytes, size);
    if (upstream->in.failed)
        upstream_fail(upstream, UPSTREAM_INVALID, "pool sent a line that is too long");
    size_t done = 0;
    while (upstream->end == UPSTREAM_OPEN) {
        const char *line = (const char *)upstream->in.data + done;
        const char *end = memchr(line, '\n', upstream->in.size - done);
        if (end == NULL)
            break;
        upstream_read_line(upstream, line, (size_t)(end - line));
        done += (size_t)(end - line) + 1;
    }
    if (upstream->end == UPSTREAM_OPEN)
        buffer_consume(&upstream->in, done);
    flush(upstream);
}

struct upstream *upstream_new(const struct upstream_events *events,
                              const struct upstream_options *options, struct now now)
{
    struct upstream *upstream = memory_new(1, sizeof(*upstream));
    upstream->events = *events;
    upstream->options = *options;
    upstream->now = now;
    upstream->job_by = upstream->settle_by = MONO_NEVER;
    upstream->rolling = options->version_mask != 0 ? UPSTREAM_ROLLING_ASKED : UPSTREAM_ROLLING_OFF;
    snprintf(upstream->user, sizeof(upstream->user), "%s", options->user);
    snprintf(upstream->password, sizeof(upstream->password), "%s", options->password);
    snprintf(upstream->agent, sizeof(upstream->agent), "%s", options->agent);
    buffer_init(&upstream->in, UPSTREAM_LINE_MAX);
    buffer_init(&upstream->out, OUTPUT_SIZE_MAX);
    if (options->version_mask != 0)
        send_configure(upstream);
    struct json_writer json;
    upstream_begin(upstream, &json, UPSTREAM_SUBSCRIBE, "mining.subscribe");
    json_write_text(&json, NULL, upstream->agent);
    upstream_finish(upstream, &json);
    expect_answer(upstream);
    flush(upstream);
    return upstream;
}

void upstream_free(struct upstream *upstream)
{
    if (upstream == NULL)
        return;
    buffer_clear(&upstream->in);
    buffer_clear(&upstream->out);
    free(upstream->coinbase);
    free(upstream->pending);
    free(upstream);
}
