// Workbases and jobs. A workbase is a block template as all miners of a feed share it, with its
// texts and the hash state of its coinbase prefix prepared once. A job is that work as sent to one
// miner: commitment, target, header time, and the shares received for it. Both are reference
// counted.
//
// Only job.c distinguishes the two kinds of coinbase: that of this pool, and one of another pool,
// whose bytes are taken as received.
#ifndef SHOAL_STRATUM_JOB_H
#define SHOAL_STRATUM_JOB_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/time.h"
#include "node/coin/header.h"
#include "node/coin/pow/sha256.h"
#include "stratum/duplicates.h"
#include "stratum/stratum.h"

// The extranonce of a miner: a number that no other miner of this node has, and the bytes that the
// miner rolls. Coinbases of this pool have twelve bytes for both, those of other pools often fewer.
// They contain, in this order:
//   the last `fixed` bytes of the number (extranonce1 in Stratum V1)
//   the rolled bytes (extranonce2)
//   the first bytes of the number, then zeros, as far as there is room
#define EXTRANONCE_NUMBER_SIZE 4
#define EXTRANONCE2_SIZE       8 // most rolled bytes

struct extranonce_parts {
    uint8_t fixed;
    uint8_t rolled;
};

// Writes the whole extranonce. `rolled` may be NULL for zeros.
void extranonce_write(struct extranonce_parts parts, const uint8_t number[EXTRANONCE_NUMBER_SIZE],
                      const uint8_t *rolled, uint8_t out[COINBASE_EXTRANONCE_SIZE]);

// The coinbase of another pool. The bytes belong to the work.
struct received_coinbase {
    const uint8_t *before; // the extranonce
    uint32_t before_size;
    uint32_t after_size;
    const uint8_t *after;
    size_t extranonce_size;
    struct sha256 hashed; // `before`
};

struct workbase {
    uint32_t refs;
    struct stratum_feed *feed; // holds a reference
    uint64_t era;              // of the feed
    uint64_t templates_size;   // of the feed, with this work
    struct mono_time made;
    struct hash256 prev;
    int64_t height;
    uint32_t version;
    uint32_t version_fixed; // bits that miners must not roll
    uint32_t bits;
    uint32_t time;
    uint32_t min_time;
    struct merkle_branch branch;
    struct u256 network_target; // zero: blocks are not reported
    struct u256 aux_target;     // zero: none
    bool has_toy_blocks;
    void *owner;
    struct coinbase_prefix prefixes[2];       // with the extranonce late and early
    const struct received_coinbase *received; // replaces the prefixes; NULL for this pool's work
    size_t tail_size;
    char *prefix_hex;   // of the whole prefix, without a terminating zero
    char *tail;         // of the notify line: from the branches to before ntime
    char prev_text[64]; // as in mining.notify
};

// Copies everything and returns one reference. The caller sets the feed.
struct workbase *workbase_new(const struct stratum_work *source, uint64_t era,
                              struct mono_time now);
// The engine must have called work_released for its owner before.
void workbase_free(struct workbase *work);
// Size in bytes of the coinbase with the work's own prefix, without witness data.
size_t workbase_coinbase_size(const struct workbase *work, bool is_early);
// Bytes that the coinbase has for the extranonce.
size_t workbase_extranonce_size(const struct workbase *work);

// A coinbase prefix for one miner. The bytes are the whole prefix, or its head before the work's
// rest.
struct own_prefix {
    uint32_t refs;
    struct coinbase_prefix prefix;
    uint8_t bytes[];
};

// A channel and its jobs share their payee, which never changes. A miner that resumes with another
// address gets a new one, and its earlier jobs keep theirs.
struct job_payee {
    uint32_t refs;
    struct payee payee;
};

// A reference to `known` if that has this payee, else to a new one. `known` may be NULL.
struct job_payee *job_payee_hold(struct job_payee *known, const struct payee *payee);
void job_payee_release(struct job_payee *paid); // accepts NULL

// A job whose extranonce the miner cannot change.
struct complete_job {
    uint8_t extranonce[COINBASE_EXTRANONCE_SIZE];
    struct hash256 root;
};

struct job {
    uint32_t refs;
    uint32_t id;
    struct workbase *work; // holds a reference
    struct u256 target;
    double difficulty; // as sent to the miner
    struct mono_time made;
    uint32_t time; // first header time
    struct extranonce_parts extranonce;
    bool is_early;    // the extranonce stands in the scriptSig
    bool is_complete; // the miner receives the merkle root, not the coinbase
    struct stratum_commitment commitment;
    struct job_payee *paid;
    struct own_prefix *own_prefix; // NULL: the work's prefix
    struct duplicates seen;
    struct complete_job complete[]; // one element if is_complete
};

struct job_options {
    uint32_t id;
    const struct stratum_commitment *commitment;
    const struct buffer *own_prefix; // size 0: the work's prefix
    const struct payee *payee;
    struct job_payee *known; // as in job_payee_hold
    const uint8_t *number;   // of the miner, for a complete job
    struct extranonce_parts extranonce;
    bool is_early;
    bool is_complete;
    double difficulty;
    struct u256 target;
};

// Holds a reference to the work.
struct job *job_new(struct workbase *work, const struct job_options *options, struct mono_time now);
// The same job for another miner, with its extranonce, difficulty and target.
struct job *job_copy(const struct job *job, const struct job_options *options);
// Frees a job without references and returns its work, whose reference then belongs to the caller.
struct workbase *job_free(struct job *job);
const struct coinbase_prefix *job_prefix(const struct job *job);
size_t job_coinbase_size(const struct job *job); // without witness data
// True if both jobs lead to the same headers, so that a share of one is also a share of the other.
bool job_is_alike(const struct job *a, const struct job *b);
void job_write_notify(const struct job *job, const uint8_t *number, bool is_clean,
                      struct buffer *out);
// Appends the bytes before and behind the fixed and the rolled bytes of the extranonce.
void job_write_coinbase(const struct job *job, const uint8_t *number, struct buffer *before,
                        struct buffer *after);
// Upper bound for the length of the line that job_write_notify writes.
size_t job_notify_size_max(const struct workbase *work);

// Values found by a miner.
struct job_solution {
    uint8_t extranonce[COINBASE_EXTRANONCE_SIZE];
    uint32_t time;
    uint32_t nonce;
    uint32_t version;
};
void job_header(const struct job *job, const struct job_solution *solution,
                uint8_t header[HEADER_SIZE]);

// The latest time of a fast block at this clock. `allowed` is valid however far ahead it is.
int64_t job_fast_time_max(uint32_t allowed, struct wall_time now);

#endif
