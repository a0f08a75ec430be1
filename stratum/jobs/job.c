#include "stratum/jobs/job.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/memory.h"
#include "node/coin/coinbase_message.h"
#include "node/coin/pow/target.h"
#include "stratum/engine.h"

#define CHAINS_FIRST  16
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
    if (source->suffix == nullptr) {
        for (size_t early = 0; early < 2; early++)
            coinbase_prefix_init(&work->prefixes[early], prefix, source->prefix_size, early == 1);
        return;
    }
    *received = (struct received_coinbase){.before = prefix,
                                           .before_size = (uint32_t)source->prefix_size,
                                           .after = prefix + source->prefix_size,
                                           .after_size = (uint32_t)source->suffix_size,
                                           .extranonce_size = source->extranonce_size};
    received->hashed = sha256_init();
    sha256_update(&received->hashed, prefix, source->prefix_size);
    work->received = received;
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
    struct buffer out = buffer_init_fixed(tail, sizeof(tail));
    write_tail(source, &out);
    size_t bytes = source->prefix_size + source->suffix_size;
    // hex_encode also writes a terminating zero.
    size_t size = sizeof(struct whole_work) + bytes + 2 * source->prefix_size + 1 + out.size;
    struct whole_work *whole = memory_resize(nullptr, size, 1);
    struct workbase *work = &whole->work;
    *work = workbase_of(source);
    work->era = era;
    work->made = now;
    memcpy(whole->bytes, source->prefix, source->prefix_size);
    if (source->suffix != nullptr)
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
    free(work->jobs);
    free(work);
}

static struct own_prefix *own_prefix_new(const struct coinbase_prefix *shared,
                                         struct bytes_view bytes)
{
    struct own_prefix *own = memory_new(1, sizeof(*own) + bytes.size);
    own->size = bytes.size;
    memcpy(own->bytes, bytes.data, bytes.size);
    coinbase_prefix_init(&own->prefix, own->bytes, bytes.size, shared->is_early);
    if (own->prefix.remainder_size == 0)
        coinbase_prefix_join(&own->prefix, own->bytes, shared);
    return own;
}

const struct coinbase_prefix *job_prefix(const struct job *job)
{
    return job->own_prefix != nullptr ? &job->own_prefix->prefix
                                      : &job->work->prefixes[job->is_early];
}

void job_coinbase_message(const struct job *job, const uint8_t *extranonce,
                          struct roots_message *message)
{
    struct coinbase_end end = {&job->commitment.share_info_hash, extranonce, job->work->height};
    const struct received_coinbase *received = job->work->received;
    if (received != nullptr) {
        *message = (struct roots_message){.begun = received->hashed,
                                          .middle = received->after,
                                          .middle_size = received->after_size};
        sha256_update(&message->begun, extranonce, received->extranonce_size);
    } else {
        coinbase_message(job_prefix(job), &end, message);
    }
}

void workbase_roots(const struct workbase *work, const struct roots_message *coinbases,
                    size_t count, struct hash256 roots[ROOTS_MAX])
{
    const struct roots_engine *engine = roots_find_engine(count);
    memset(roots, 0, ROOTS_MAX * sizeof(*roots));
    roots_hash(engine, coinbases, count, roots);
    roots_compute(engine, roots, count, work->branch.hashes, work->branch.count);
}

// The miner of a complete job rolls no extranonce, so the job's id fills the rolled bytes.
void job_complete_extranonce(const struct sent_job *sent, const uint8_t *number,
                             uint8_t out[COINBASE_EXTRANONCE_SIZE])
{
    const uint8_t rolled[EXTRANONCE2_SIZE] = {(uint8_t)sent->id, (uint8_t)(sent->id >> 8),
                                              (uint8_t)(sent->id >> 16), (uint8_t)(sent->id >> 24)};
    extranonce_write(sent->extranonce, number, rolled, out);
}

struct mono_time job_made(const struct sent_job *sent, struct mono_time now)
{
    return (struct mono_time){now.ms - (int32_t)((uint32_t)now.ms - sent->made_ms)};
}

struct u256 job_target_min(const struct job *job)
{
    const struct workbase *work = job->work;
    struct u256 easiest =
        u256_shift_right(&job->commitment.grain_target, job->commitment.surge_shift);
    if (work->has_toy_blocks)
        return easiest;
    if (u256_compare(&work->network_target, &easiest) > 0)
        easiest = work->network_target;
    return u256_compare(&work->aux_target, &easiest) > 0 ? work->aux_target : easiest;
}

// A rounding error must not lose a share at the limit.
struct u256 job_target(const struct sent_job *sent, const struct pow_algorithm *algorithm)
{
    struct u256 target = target_from_difficulty(sent->difficulty, algorithm);
    struct u256 least = job_target_min(sent->job);
    return u256_compare(&target, &least) < 0 ? least : target;
}

uint64_t job_keyed_hash(const struct job_secret *secret, const void *data, size_t size)
{
    uint64_t hash;
    crypto_shorthash_siphash24((uint8_t *)&hash, data, size, secret->bytes);
    return hash;
}

// Solo jobs and those of other pools have no share_info, so the payee counts, too.
static uint32_t hash_of(const struct job *job, const struct job_secret *secret)
{
    uint8_t bytes[2 * sizeof(uint64_t) + 2 * SCRIPT_SIZE_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof(bytes));
    write_bytes(&out, job->commitment.share_info_hash.bytes, sizeof(uint64_t));
    write_u64(&out, job->commitment.tag);
    write_bytes(&out, job->payee.payout.bytes, job->payee.payout.size);
    write_bytes(&out, job->payee.aux.bytes, job->payee.aux.size);
    return (uint32_t)job_keyed_hash(secret, bytes, out.size);
}

static bool is_same_commitment(const struct stratum_commitment *a,
                               const struct stratum_commitment *b)
{
    return hash_equal(&a->share_info_hash, &b->share_info_hash) &&
           u256_compare(&a->grain_target, &b->grain_target) == 0 &&
           u256_compare(&a->link_target, &b->link_target) == 0 &&
           a->grain_shift == b->grain_shift && a->surge_shift == b->surge_shift &&
           a->is_solo == b->is_solo && a->is_fast == b->is_fast && a->time_max == b->time_max &&
           a->is_fee == b->is_fee && a->tag == b->tag;
}

static bool is_same(const struct job *job, const struct job *wanted, struct bytes_view own_prefix)
{
    const struct own_prefix *own = job->own_prefix;
    return job->is_early == wanted->is_early && job->is_complete == wanted->is_complete &&
           payee_equal(&job->payee, &wanted->payee) &&
           is_same_commitment(&job->commitment, &wanted->commitment) &&

           (own != nullptr ? own->size : 0) == own_prefix.size &&
           (own == nullptr || memcmp(own->bytes, own_prefix.data, own->size) == 0);
}

static struct job **chain_of(const struct workbase *work, uint32_t hash)
{
    return &work->jobs[hash & (work->chains_count - 1)];
}

static void add_to_chain(struct job *job)
{
    struct job **chain = chain_of(job->work, job->hash);
    job->next = *chain;
    *chain = job;
}

// The table grows fourfold, because each resize reads all jobs while miners wait for new work.
static void grow_table(struct workbase *work)
{
    struct job **chains = work->jobs;
    uint32_t count = work->chains_count;
    work->chains_count = count == 0 ? CHAINS_FIRST : 4 * count;
    work->jobs = memory_new(work->chains_count, sizeof(struct job *));
    for (size_t i = 0; i < count; i++) {
        for (struct job *job = chains[i], *next; job != nullptr; job = next) {
            next = job->next;
            add_to_chain(job);
        }
    }
    free(chains);
}

void workbase_replace(struct workbase *before, struct workbase *next)
{
    // The same miners will want jobs again, so the next table is spared its growth.
    if (next != nullptr && next->jobs == nullptr && before->jobs_count > CHAINS_FIRST) {
        next->chains_count = CHAINS_FIRST;
        while (next->chains_count <= before->jobs_count)
            next->chains_count *= 2;
        next->jobs = memory_new(next->chains_count, sizeof(struct job *));
    }
    free(before->jobs);
    before->jobs = nullptr;
    before->jobs_count = before->chains_count = 0;
}

struct job *job_hold(const struct job *wanted, struct bytes_view own_prefix,
                     const struct job_secret *secret)
{
    struct workbase *work = wanted->work;
    uint32_t hash = hash_of(wanted, secret);
    if (work->jobs_count == work->chains_count)
        grow_table(work);
    for (struct job *job = *chain_of(work, hash); job != nullptr; job = job->next) {
        if (job->hash == hash && is_same(job, wanted, own_prefix)) {
            job->refs++;
            return job;
        }
    }
    struct job *job = memory_copy(wanted, sizeof(*job));
    job->refs = 1;
    job->hash = hash;
    job->own_prefix =
        own_prefix.size > 0 ? own_prefix_new(&work->prefixes[job->is_early], own_prefix) : nullptr;
    add_to_chain(job);
    work->jobs_count++;
    work->refs++;
    return job;
}

// A job from before workbase_replace is in no chain, even if its work has a table again.
static void remove_from_chain(const struct job *job)
{
    for (struct job **link = chain_of(job->work, job->hash); *link != nullptr;
         link = &(*link)->next) {
        if (*link == job) {
            *link = job->next;
            job->work->jobs_count--;
            return;
        }
    }
}

struct workbase *job_free(struct job *job)
{
    struct workbase *work = job->work;
    if (work->jobs != nullptr)
        remove_from_chain(job);
    free(job->own_prefix);
    free(job);
    return work;
}

void engine_release_job(struct stratum *stratum, struct job *job)
{
    if (job != nullptr && --job->refs == 0)
        engine_release_work(stratum, job_free(job));
}

static size_t size_with(const struct coinbase_prefix *prefix)
{
    return coinbase_size(prefix->head_size + prefix->remainder_size) +
           (prefix->is_early ? COINBASE_EARLY_SIZE : 0);
}

size_t workbase_extranonce_size(const struct workbase *work)
{
    return work->received != nullptr ? work->received->extranonce_size : COINBASE_EXTRANONCE_SIZE;
}

static size_t received_size(const struct received_coinbase *coinbase)
{
    return coinbase->before_size + coinbase->extranonce_size + coinbase->after_size;
}

size_t workbase_coinbase_size(const struct workbase *work, bool is_early)
{
    return work->received != nullptr ? received_size(work->received)
                                     : size_with(&work->prefixes[is_early]);
}

size_t job_coinbase_size(const struct job *job)
{
    return job->work->received != nullptr ? received_size(job->work->received)
                                          : size_with(job_prefix(job));
}

static bool are_equal(const void *a, size_t a_size, const void *b, size_t b_size)
{
    return a_size == b_size && (a == b || a_size == 0 || memcmp(a, b, a_size) == 0);
}

static bool is_same_received(const struct received_coinbase *a, const struct received_coinbase *b)
{
    return a != nullptr && b != nullptr && a->extranonce_size == b->extranonce_size &&
           are_equal(a->before, a->before_size, b->before, b->before_size) &&
           are_equal(a->after, a->after_size, b->after, b->after_size);
}

static bool is_same_prefix(const struct coinbase_prefix *a, const struct coinbase_prefix *b)
{
    return a->is_early == b->is_early && are_equal(a->head, a->head_size, b->head, b->head_size) &&
           are_equal(a->remainder, a->remainder_size, b->remainder, b->remainder_size);
}

// The version does not count, because miners roll it.
static bool is_same_block(const struct workbase *a, const struct workbase *b)
{
    return hash_equal(&a->prev, &b->prev) && a->bits == b->bits &&
           are_equal(a->branch.hashes, a->branch.count * sizeof(struct hash256), b->branch.hashes,
                     b->branch.count * sizeof(struct hash256));
}

bool workbase_is_resent(const struct workbase *work, const struct workbase *before)
{
    return work->time == before->time && is_same_received(work->received, before->received) &&
           is_same_block(work, before);
}

bool job_is_alike(const struct job *a, const struct job *b)
{
    if (!is_same_block(a->work, b->work))
        return false;
    if (a->work->received != nullptr || b->work->received != nullptr)
        return is_same_received(a->work->received, b->work->received);
    return hash_equal(&a->commitment.share_info_hash, &b->commitment.share_info_hash) &&
           is_same_prefix(job_prefix(a), job_prefix(b));
}

// The coinbase of another pool may have room for only a part of a complete job's id.
bool job_has_same_roots(const struct sent_job *a, const struct sent_job *b)
{
    size_t bytes = a->extranonce.rolled;
    uint32_t id_mask = bytes < sizeof(a->id) ? (UINT32_C(1) << 8 * bytes) - 1 : UINT32_MAX;
    return (!a->job->is_complete || ((a->id ^ b->id) & id_mask) == 0) &&
           job_is_alike(a->job, b->job);
}

size_t job_notify_size_max(const struct workbase *work)
{
    size_t coinbase = workbase_coinbase_size(work, true);
    return 2 * (coinbase + STRATUM_OWN_PREFIX_MAX) + work->tail_size + 256;
}

// Writes the hex digits directly into the line.
static void write_hex(struct buffer *out, const void *bytes, size_t size)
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

typedef void byte_writer(struct buffer *out, const void *bytes, size_t size);

// Writes the prefix after its head, and then H(share_info). The hex form usually comes from the
// text that all miners share.
static void write_remainder(const struct job *job, byte_writer *put, struct buffer *out)
{
    const struct workbase *work = job->work;
    const struct coinbase_prefix *prefix = job_prefix(job);
    if (put == write_hex && prefix->remainder == work->prefixes[0].remainder)
        write_bytes(out, work->prefix_hex + 2 * work->prefixes[0].head_size,
                    2 * prefix->remainder_size);
    else
        put(out, prefix->remainder, prefix->remainder_size);
    put(out, job->commitment.share_info_hash.bytes, 32);
}

static void write_before(const struct job *job, byte_writer *put, struct buffer *out)
{
    const struct coinbase_prefix *prefix = job_prefix(job);
    const struct received_coinbase *received = job->work->received;
    uint8_t head[COINBASE_EARLY_HEAD_MAX];
    if (received != nullptr && put == write_hex) {
        write_bytes(out, job->work->prefix_hex, 2 * (size_t)received->before_size);
    } else if (received != nullptr) {
        put(out, received->before, received->before_size);
    } else if (job->is_early) {
        put(out, head, coinbase_early_head(prefix, head));
    } else {
        put(out, prefix->head, prefix->head_size);
        write_remainder(job, put, out);
    }
}

static void write_after(const struct sent_job *sent, const uint8_t *number, byte_writer *put,
                        struct buffer *out)
{
    static const uint8_t zeros[COINBASE_EXTRANONCE_SIZE];
    const size_t given = (size_t)sent->extranonce.fixed + sent->extranonce.rolled;
    uint8_t extranonce[COINBASE_EXTRANONCE_SIZE];
    const struct received_coinbase *received = sent->job->work->received;
    uint32_t locktime = (uint32_t)(sent->job->work->height - 1);
    extranonce_write(sent->extranonce, number, nullptr, extranonce);
    put(out, extranonce + given, workbase_extranonce_size(sent->job->work) - given);
    if (received != nullptr) {
        put(out, received->after, received->after_size);
        return;
    }
    if (sent->job->is_early) {
        write_remainder(sent->job, put, out);
        put(out, zeros, sizeof(zeros));
    }
    const uint8_t bytes[] = {(uint8_t)locktime, (uint8_t)(locktime >> 8), (uint8_t)(locktime >> 16),
                             (uint8_t)(locktime >> 24)};
    put(out, bytes, sizeof(bytes));
}

void job_write_coinbase(const struct sent_job *sent, const uint8_t *number, struct buffer *before,
                        struct buffer *after)
{
    write_before(sent->job, write_bytes, before);
    write_after(sent, number, write_bytes, after);
}

void job_write_notify(const struct sent_job *sent, const uint8_t *number, bool is_clean,
                      struct buffer *out)
{
    const struct workbase *work = sent->job->work;
    if (!buffer_reserve(out, job_notify_size_max(work)))
        return;
    write_text(out, "{\"id\":null,\"method\":\"mining.notify\",\"params\":[\"");
    write_hex_u32(out, sent->id);
    write_bytes(out, "\",\"", 3);
    write_bytes(out, work->prev_text, sizeof(work->prev_text));
    write_bytes(out, "\",\"", 3);
    write_before(sent->job, write_hex, out);
    write_bytes(out, "\",\"", 3);
    write_after(sent, number, write_hex, out);
    write_bytes(out, work->tail, work->tail_size);
    write_hex_u32(out, sent->time);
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
    if (solution->root != nullptr) {
        header.merkle_root = *solution->root;
    } else {
        struct hash256 txid;
        struct roots_message coinbase;
        job_coinbase_message(job, solution->extranonce, &coinbase);
        roots_hash(nullptr, &coinbase, 1, &txid);
        header.merkle_root = merkle_branch_root(&work->branch, &txid);
    }
    header_encode(&header, header_bytes);
}

void extranonce_write(struct extranonce_parts parts, const uint8_t number[EXTRANONCE_NUMBER_SIZE],
                      const uint8_t *rolled, uint8_t out[COINBASE_EXTRANONCE_SIZE])
{
    size_t remainder = EXTRANONCE_NUMBER_SIZE - (size_t)parts.fixed;
    memset(out, 0, COINBASE_EXTRANONCE_SIZE);
    memcpy(out, number + remainder, parts.fixed);
    if (rolled != nullptr)
        memcpy(out + parts.fixed, rolled, parts.rolled);
    memcpy(out + parts.fixed + parts.rolled, number, remainder);
}
