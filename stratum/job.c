#include "stratum/job.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/hex.h"
#include "node/base/memory.h"
#include "stratum/engine.h"

// The coin allows 720 s. The rest is for the differences between clocks.
#define FAST_TIME_AHEAD_S 600

#define TAIL_SIZE_MAX (64 + MERKLE_BRANCH_MAX * 67 + 32)

// `",[branches],"version","nbits","`
static void write_tail(const struct stratum_work *source, struct buffer *out)
{
    char hex[65];
    write_text(out, "\",[");
    for (size_t i = 0; i < source->branch.count; i++) {
        hash_to_hex(&source->branch.hashes[i], hex);
        write_format(out, "%s\"%s\"", i == 0 ? "" : ",", hex);
    }
    write_format(out, "],\"%08x\",\"%08x\",\"", source->version, source->bits);
}

// Everything that a work points to stands behind it in one allocation.
struct whole_work {
    struct workbase work;
    struct received_coinbase received;
    uint8_t bytes[]; // prefix, suffix, then the texts
};

static void fill_coinbase(struct whole_work *whole, const struct stratum_work *source)
{
    struct workbase *work = &whole->work;
    struct received_coinbase *received = &whole->received;
    const uint8_t *prefix = whole->bytes;
    if (source->suffix == NULL) {
        for (size_t early = 0; early < 2; early++)
            coinbase_prefix_init(&work->prefixes[early], prefix, source->prefix_size, early == 1);
        return;
    }
    *received = (struct received_coinbase){.before = prefix,
                                           .before_size = (uint32_t)source->prefix_size,
                                           .after = prefix + source->prefix_size,
                                           .after_size = (uint32_t)source->suffix_size,
                                           .extranonce_size = source->extranonce_size};
    sha256_init(&received->hashed);
    sha256_update(&received->hashed, prefix, source->prefix_size);
    work->received = received;
}

int64_t job_fast_time_max(uint32_t allowed, struct wall_time now)
{
    int64_t by_clock = wall_seconds(now) + FAST_TIME_AHEAD_S;
    return by_clock > allowed ? by_clock : allowed;
}

static struct workbase workbase_of(const struct stratum_work *source)
{
    return (struct workbase){.refs = 1,
                             .prev = source->prev,
                             .height = source->height,
                             .version = source->version,
                             .version_fixed = source->version_fixed,
                             .bits = source->bits,
                             .time = source->time,
                             .min_time = source->min_time,
                             .branch = source->branch,
                             .network_target = source->network_target,
                             .aux_target = source->aux_target,
                             .has_toy_blocks = source->has_toy_blocks,
                             .owner = source->owner};
}

struct workbase *workbase_new(const struct stratum_work *source, uint64_t era, struct mono_time now)
{
    char tail[TAIL_SIZE_MAX];
    struct buffer out;
    buffer_init_fixed(&out, tail, sizeof(tail));
    write_tail(source, &out);
    size_t bytes = source->prefix_size + source->suffix_size;
    // hex_encode also writes a terminating zero.
    size_t size = sizeof(struct whole_work) + bytes + 2 * source->prefix_size + 1 + out.size;
    struct whole_work *whole = memory_resize(NULL, size, 1);
    struct workbase *work = &whole->work;
    *work = workbase_of(source);
    work->era = era;
    work->made = now;
    memcpy(whole->bytes, source->prefix, source->prefix_size);
    if (source->suffix != NULL)
        memcpy(whole->bytes + source->prefix_size, source->suffix, source->suffix_size);
    fill_coinbase(whole, source);
    work->prefix_hex = (char *)whole->bytes + bytes;
    hex_encode(source->prefix, source->prefix_size, work->prefix_hex);
    work->tail = work->prefix_hex + 2 * source->prefix_size + 1;
    work->tail_size = out.size;
    memcpy(work->tail, tail, out.size);
    // mining.notify has prevhash with the bytes of each 4-byte word reversed.
    uint8_t swapped[32];
    char prev[65];
    for (size_t i = 0; i < sizeof(swapped); i++)
        swapped[i] = source->prev.bytes[i ^ 3];
    hex_encode(swapped, sizeof(swapped), prev);
    memcpy(work->prev_text, prev, sizeof(work->prev_text));
    return work;
}

void workbase_free(struct workbase *work)
{
    free(work);
}

static struct own_prefix *own_prefix_new(const struct coinbase_prefix *shared,
                                         const struct buffer *bytes)
{
    struct own_prefix *own = memory_new(1, sizeof(*own) + bytes->size);
    own->refs = 1;
    memcpy(own->bytes, bytes->data, bytes->size);
    coinbase_prefix_init(&own->prefix, own->bytes, bytes->size, shared->is_early);
    if (own->prefix.rest_size == 0)
        coinbase_prefix_join(&own->prefix, own->bytes, shared);
    return own;
}

const struct coinbase_prefix *job_prefix(const struct job *job)
{
    return job->own_prefix != NULL ? &job->own_prefix->prefix : &job->work->prefixes[job->is_early];
}

static void compute_root(const struct job *job, const uint8_t *extranonce, struct hash256 *root)
{
    struct coinbase_end end = {&job->commitment.share_info_hash, extranonce, job->work->height};
    struct hash256 txid;
    const struct received_coinbase *received = job->work->received;
    if (received != NULL) {
        struct sha256 sha = received->hashed;
        sha256_update(&sha, extranonce, received->extranonce_size);
        sha256_update(&sha, received->after, received->after_size);
        sha256d_final(&sha, &txid);
    } else {
        coinbase_txid(job_prefix(job), &end, &txid);
    }
    merkle_branch_root(&job->work->branch, &txid, root);
}

// Each complete job has an extranonce of its own: its id stands for the rolled bytes.
static void complete(struct job *job, const uint8_t *number)
{
    const uint8_t rolled[EXTRANONCE2_SIZE] = {(uint8_t)job->id, (uint8_t)(job->id >> 8),
                                              (uint8_t)(job->id >> 16), (uint8_t)(job->id >> 24)};
    extranonce_write(job->extranonce, number, rolled, job->complete->extranonce);
    compute_root(job, job->complete->extranonce, &job->complete->root);
}

struct job_payee *job_payee_hold(struct job_payee *known, const struct payee *payee)
{
    if (known == NULL || !payee_equal(&known->payee, payee))
        return memory_copy(&(struct job_payee){.refs = 1, .payee = *payee}, sizeof(*known));
    known->refs++;
    return known;
}

void job_payee_release(struct job_payee *paid)
{
    if (paid != NULL && --paid->refs == 0)
        free(paid);
}

struct job *job_new(struct workbase *work, const struct job_options *options, struct mono_time now)
{
    struct job *job =
        memory_new(1, sizeof(*job) + (options->is_complete ? sizeof(job->complete[0]) : 0));
    if (options->own_prefix->size > 0)
        job->own_prefix = own_prefix_new(&work->prefixes[options->is_early], options->own_prefix);
    job->refs = 1;
    job->id = options->id;
    job->work = work;
    job->target = options->target;
    job->difficulty = options->difficulty;
    job->made = now;
    // A refreshed job uses the present time, not the time at which the work was created.
    job->time =
        work->time + (uint32_t)(now.ms > work->made.ms ? (now.ms - work->made.ms) / 1000 : 0);
    job->commitment = *options->commitment;
    job->paid = job_payee_hold(options->known, options->payee);
    job->extranonce = options->extranonce;
    job->is_early = options->is_early;
    if (job->time > job->commitment.time_max)
        job->time = job->commitment.time_max;
    work->refs++;
    job->is_complete = options->is_complete;
    if (job->is_complete)
        complete(job, options->number);
    return job;
}

struct job *job_copy(const struct job *job, const struct job_options *options)
{
    assert(!job->is_complete);
    struct job *copy = memory_copy(job, sizeof(*job));
    copy->refs = 1;
    copy->extranonce = options->extranonce;
    copy->difficulty = options->difficulty;
    copy->target = options->target;
    copy->seen = (struct duplicates){.count = 0};
    copy->work->refs++;
    copy->paid->refs++;
    if (copy->own_prefix != NULL)
        copy->own_prefix->refs++;
    return copy;
}

struct workbase *job_free(struct job *job)
{
    struct workbase *work = job->work;
    duplicates_clear(&job->seen);
    if (job->own_prefix != NULL && --job->own_prefix->refs == 0)
        free(job->own_prefix);
    job_payee_release(job->paid);
    free(job);
    return work;
}

void engine_release_job(struct stratum *stratum, struct job *job)
{
    if (job != NULL && --job->refs == 0)
        engine_release_work(stratum, job_free(job));
}

static size_t size_with(const struct coinbase_prefix *prefix)
{
    return coinbase_size(prefix->head_size + prefix->rest_size) +
           (prefix->is_early ? COINBASE_EARLY_SIZE : 0);
}

size_t workbase_extranonce_size(const struct workbase *work)
{
    return work->received != NULL ? work->received->extranonce_size : COINBASE_EXTRANONCE_SIZE;
}

static size_t received_size(const struct received_coinbase *coinbase)
{
    return coinbase->before_size + coinbase->extranonce_size + coinbase->after_size;
}

size_t workbase_coinbase_size(const struct workbase *work, bool is_early)
{
    return work->received != NULL ? received_size(work->received)
                                  : size_with(&work->prefixes[is_early]);
}

size_t job_coinbase_size(const struct job *job)
{
    return job->work->received != NULL ? received_size(job->work->received)
                                       : size_with(job_prefix(job));
}

bool job_is_alike(const struct job *a, const struct job *b)
{
    return a->work == b->work && !a->is_complete && !b->is_complete &&
           hash_equal(&a->commitment.share_info_hash, &b->commitment.share_info_hash) &&
           payee_equal(&a->paid->payee, &b->paid->payee) && a->is_early == b->is_early;
}

size_t job_notify_size_max(const struct workbase *work)
{
    size_t coinbase = workbase_coinbase_size(work, true);
    return 2 * (coinbase + STRATUM_OWN_PREFIX_MAX) + work->tail_size + 256;
}

// Writes the hex digits directly into the line.
static void write_hex(struct buffer *out, const uint8_t *bytes, size_t size)
{
    if (buffer_reserve(out, 2 * size + 1)) {
        hex_encode(bytes, size, (char *)out->data + out->size);
        out->size += 2 * size;
    }
}

static void write_hex_u32(struct buffer *out, uint32_t value)
{
    const uint8_t bytes[] = {(uint8_t)(value >> 24), (uint8_t)(value >> 16), (uint8_t)(value >> 8),
                             (uint8_t)value};
    write_hex(out, bytes, sizeof(bytes));
}

typedef void byte_writer(struct buffer *out, const uint8_t *bytes, size_t size);

static void write_raw(struct buffer *out, const uint8_t *bytes, size_t size)
{
    write_bytes(out, bytes, size);
}

// The rest of the prefix, usually from the text that all miners share, and H(share_info).
static void write_rest(const struct job *job, byte_writer *put, struct buffer *out)
{
    const struct workbase *work = job->work;
    const struct coinbase_prefix *prefix = job_prefix(job);
    if (put == write_hex && prefix->rest == work->prefixes[0].rest)
        write_bytes(out, work->prefix_hex + 2 * work->prefixes[0].head_size, 2 * prefix->rest_size);
    else
        put(out, prefix->rest, prefix->rest_size);
    put(out, job->commitment.share_info_hash.bytes, 32);
}

static void write_before(const struct job *job, byte_writer *put, struct buffer *out)
{
    const struct coinbase_prefix *prefix = job_prefix(job);
    const struct received_coinbase *received = job->work->received;
    uint8_t head[COINBASE_EARLY_HEAD_MAX];
    if (received != NULL && put == write_hex) {
        write_bytes(out, job->work->prefix_hex, 2 * (size_t)received->before_size);
    } else if (received != NULL) {
        put(out, received->before, received->before_size);
    } else if (job->is_early) {
        put(out, head, coinbase_early_head(prefix, head));
    } else {
        put(out, prefix->head, prefix->head_size);
        write_rest(job, put, out);
    }
}

static void write_after(const struct job *job, const uint8_t *number, byte_writer *put,
                        struct buffer *out)
{
    static const uint8_t zeros[COINBASE_EXTRANONCE_SIZE];
    const size_t given = (size_t)job->extranonce.fixed + job->extranonce.rolled;
    uint8_t extranonce[COINBASE_EXTRANONCE_SIZE];
    const struct received_coinbase *received = job->work->received;
    uint32_t locktime = (uint32_t)(job->work->height - 1);
    extranonce_write(job->extranonce, number, NULL, extranonce);
    put(out, extranonce + given, workbase_extranonce_size(job->work) - given);
    if (received != NULL) {
        put(out, received->after, received->after_size);
        return;
    }
    if (job->is_early) {
        write_rest(job, put, out);
        put(out, zeros, sizeof(zeros));
    }
    const uint8_t bytes[] = {(uint8_t)locktime, (uint8_t)(locktime >> 8), (uint8_t)(locktime >> 16),
                             (uint8_t)(locktime >> 24)};
    put(out, bytes, sizeof(bytes));
}

void job_write_coinbase(const struct job *job, const uint8_t *number, struct buffer *before,
                        struct buffer *after)
{
    write_before(job, write_raw, before);
    write_after(job, number, write_raw, after);
}

void job_write_notify(const struct job *job, const uint8_t *number, bool is_clean,
                      struct buffer *out)
{
    const struct workbase *work = job->work;
    if (!buffer_reserve(out, job_notify_size_max(work)))
        return;
    write_text(out, "{\"id\":null,\"method\":\"mining.notify\",\"params\":[\"");
    write_hex_u32(out, job->id);
    write_bytes(out, "\",\"", 3);
    write_bytes(out, work->prev_text, sizeof(work->prev_text));
    write_bytes(out, "\",\"", 3);
    write_before(job, write_hex, out);
    write_bytes(out, "\",\"", 3);
    write_after(job, number, write_hex, out);
    write_bytes(out, work->tail, work->tail_size);
    write_hex_u32(out, job->time);
    write_text(out, is_clean ? "\",true]}\n" : "\",false]}\n");
}

void job_header(const struct job *job, const struct job_solution *solution,
                uint8_t header_bytes[HEADER_SIZE])
{
    const struct workbase *work = job->work;
    struct header header = {.version = solution->version,
                            .prev = work->prev,
                            .time = solution->time,
                            .bits = work->bits,
                            .nonce = solution->nonce};
    if (job->is_complete)
        header.merkle_root = job->complete->root;
    else
        compute_root(job, solution->extranonce, &header.merkle_root);
    header_encode(&header, header_bytes);
}

void extranonce_write(struct extranonce_parts parts, const uint8_t number[EXTRANONCE_NUMBER_SIZE],
                      const uint8_t *rolled, uint8_t out[COINBASE_EXTRANONCE_SIZE])
{
    size_t rest = EXTRANONCE_NUMBER_SIZE - (size_t)parts.fixed;
    memset(out, 0, COINBASE_EXTRANONCE_SIZE);
    memcpy(out, number + rest, parts.fixed);
    if (rolled != NULL)
        memcpy(out + parts.fixed, rolled, parts.rolled);
    memcpy(out + parts.fixed + parts.rolled, number, rest);
}
