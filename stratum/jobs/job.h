// Workbases and jobs. A workbase is a block template as all miners of a feed share it, with its
// texts and the hash state of its coinbase prefix prepared once. A job is that work with the
// commitment of one payee. It never changes, so all miners with that commitment share it. Both are
// reference counted. A *sent job* adds what differs between miners: id, time and difficulty.
//
// Only job.c distinguishes the two kinds of coinbase: that of this pool, and one of another pool,
// whose bytes are taken as received.
#ifndef SHOAL_STRATUM_JOBS_JOB_H
#define SHOAL_STRATUM_JOBS_JOB_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/time.h"
#include "node/coin/header.h"
#include "node/coin/pow/pow.h"
#include "node/coin/pow/roots.h"
#include "stratum/stratum.h"

// The extranonce of a miner: a number that no other miner of this node has, and the bytes that the
// miner rolls. Coinbases of this pool have twelve bytes for both, those of other pools often fewer.
// They contain, in this order:
//   the last `fixed` bytes of the number (extranonce1 in Stratum V1)
//   the rolled bytes (extranonce2)
//   the first bytes of the number, then zeros, as far as there is room
#define EXTRANONCE_NUMBER_SIZE 4
#define EXTRANONCE2_SIZE       8 // maximum number of rolled bytes

struct extranonce_parts {
    uint8_t fixed;
    uint8_t rolled;
};

// Writes the whole extranonce. `rolled` may be nullptr for zeros.
void extranonce_write(struct extranonce_parts parts, const uint8_t number[EXTRANONCE_NUMBER_SIZE],
                      const uint8_t *rolled, uint8_t out[COINBASE_EXTRANONCE_SIZE]);

// The coinbase of another pool. The bytes belong to the work.
struct received_coinbase {
    const uint8_t *before; // the bytes before the extranonce
    uint32_t before_size;
    uint32_t after_size;
    const uint8_t *after;
    size_t extranonce_size;
    struct sha256 hashed; // hash state after `before`
};

struct workbase {
    uint32_t refs;
    struct stratum_feed *feed; // holds a reference
    uint64_t era;              // the feed's era (its count of clean works) at this work
    uint64_t templates_size;   // the feed's total size of templates, up to this work
    struct mono_time made;
    struct hash256 prev;
    int64_t height;
    uint32_t version;
    uint32_t version_fixed; // bits that miners must not roll
    uint32_t bits;
    uint32_t time;
    uint32_t min_time;
    uint32_t undivided_time; // see job_time_note; 0: none; not saved
    struct merkle_branch branch;
    struct u256 network_target; // zero: blocks are not reported
    struct u256 aux_target;     // zero: none
    bool has_toy_blocks;
    void *owner;
    struct coinbase_prefix prefixes[2];       // indexed by job.is_early
    const struct received_coinbase *received; // replaces the prefixes; nullptr for this pool's work
    size_t tail_size;
    char *prefix_hex;   // of the whole prefix, without a terminating zero
    char *tail;         // the notify line from the branches to before ntime
    char prev_text[64]; // as in mining.notify
    struct job **jobs;  // a hash table with chains; it holds no references
    uint32_t jobs_count, chains_count;
};

// Copies everything and returns one reference. The caller sets the feed.
struct workbase *workbase_new(const struct stratum_work *source, uint64_t era,
                              struct mono_time now);
// Frees the table of jobs of a work that its feed no longer serves. Its jobs stay valid, but
// job_hold does not find them any more. `next` may be nullptr.
void workbase_replace(struct workbase *before, struct workbase *next);
// The engine must have called work_released for its owner before.
void workbase_free(struct workbase *work);
// Size in bytes of the coinbase with the work's own prefix, without witness data.
size_t workbase_coinbase_size(const struct workbase *work, bool is_early);
// Bytes that the coinbase has for the extranonce.
size_t workbase_extranonce_size(const struct workbase *work);
// True if both are the same job of another pool, with the same time.
bool workbase_is_resent(const struct workbase *work, const struct workbase *before);

// A coinbase prefix for one miner. `bytes` holds either the whole prefix, or only its head; the
// remainder then comes from the work's prefix.
struct own_prefix {
    struct coinbase_prefix prefix;
    size_t size;
    uint8_t bytes[] __attribute__((counted_by(size)));
};

// The key of hashes over values that miners choose, so that they cannot construct collisions.
struct job_secret {
    uint8_t bytes[16];
};
uint64_t job_keyed_hash(const struct job_secret *secret, const void *data, size_t size);

struct job {
    uint32_t refs;
    uint32_t hash;                 // hash for the table work->jobs
    struct job *next;              // next job in the same chain of that table
    struct workbase *work;         // holds a reference
    struct own_prefix *own_prefix; // nullptr: the work's prefix
    bool is_early;                 // the extranonce is in the scriptSig
    bool is_complete;              // miners receive a merkle root, and cannot change the extranonce
    struct payee payee;
    struct stratum_commitment commitment;
};

struct sent_job {
    struct job *job;
    double difficulty;
    uint32_t made_ms; // the low bits of the monotonic clock; see job_made
    uint32_t id;
    uint32_t time; // first header time
    struct extranonce_parts extranonce;
    uint16_t prints_count; // see struct sent_jobs
};

// Finds or creates the job whose members from `work` on equal those of `wanted`, and returns a
// reference. `own_prefix` replaces wanted->own_prefix; if it is empty, the work's prefix applies.
struct job *job_hold(const struct job *wanted, struct bytes_view own_prefix,
                     const struct job_secret *secret);
// Frees a job without references and returns its work, whose reference then belongs to the caller.
struct workbase *job_free(struct job *job);
const struct coinbase_prefix *job_prefix(const struct job *job);
size_t job_coinbase_size(const struct job *job); // without witness data
// True if both jobs have the same content, whatever their works are. The same values of a miner
// then lead to the same header, so that a share of one is also a share of the other.
bool job_is_alike(const struct job *a, const struct job *b);
// True if the miner that got both jobs can build the same merkle root from them.
bool job_has_same_roots(const struct sent_job *a, const struct sent_job *b);
// When the job was sent. Correct for jobs up to 24 days old; a miner gets a new job each minute.
struct mono_time job_made(const struct sent_job *sent, struct mono_time now);
// The easiest target that earns credit or finds a block. A miner must not hold back shares that
// meet it, so no miner gets a harder target.
struct u256 job_target_min(const struct job *job);
struct u256 job_target(const struct sent_job *sent, const struct pow_algorithm *algorithm);
// The only extranonce of a complete job for the miner with this number.
void job_complete_extranonce(const struct sent_job *sent, const uint8_t *number,
                             uint8_t out[COINBASE_EXTRANONCE_SIZE]);
void job_coinbase_message(const struct job *job, const uint8_t *extranonce,
                          struct roots_message *message);
// The merkle roots of up to ROOTS_MAX coinbases from job_coinbase_message, for jobs of this work.
void workbase_roots(const struct workbase *work, const struct roots_message *coinbases,
                    size_t count, struct hash256 roots[ROOTS_MAX]);
void job_write_notify(const struct sent_job *sent, const uint8_t *number, bool is_clean,
                      struct buffer *out);
// Appends the bytes before and after the fixed and the rolled bytes of the extranonce.
void job_write_coinbase(const struct sent_job *sent, const uint8_t *number, struct buffer *before,
                        struct buffer *after);
// Upper bound for the length of the line that job_write_notify writes.
size_t job_notify_size_max(const struct workbase *work);

// Values found by a miner.
struct job_solution {
    uint8_t extranonce[COINBASE_EXTRANONCE_SIZE];
    uint32_t time;
    uint32_t nonce;
    uint32_t version;
    const struct hash256 *root; // merkle root for this extranonce; nullptr if not known yet
};
void job_header(const struct job *job, const struct job_solution *solution,
                uint8_t header[HEADER_SIZE]);

#endif
