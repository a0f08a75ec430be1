// Client side of Stratum V1: one connection to another pool with one user name, as an engine
// without I/O (node/mining/upstream owns sockets, chooses the pool and reconnects). It logs in,
// keeps the pool's current job, and submits shares.
//
// The caller closes the connection after `ended`. Events may submit shares and suggest a
// difficulty, but not call other functions that change the engine.
#ifndef SHOAL_STRATUM_CLIENT_UPSTREAM_H
#define SHOAL_STRATUM_CLIENT_UPSTREAM_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/error.h"
#include "node/base/encoding/hash.h"
#include "node/base/time.h"
#include "node/coin/header.h"

#define UPSTREAM_EXTRANONCE_MAX 32    // bytes of extranonce1, and of extranonce2
#define UPSTREAM_COINBASE_MAX   65536 // bytes of each of the two parts of a coinbase
#define UPSTREAM_WORDS_SIZE     160   // longer messages from the pool are truncated
// The first job waits this long for a difficulty and a version mask that the pool sends after it.
#define UPSTREAM_SETTLE_MS 2000

// A job of the pool. Its coinbase consists of before, extranonce1, extranonce2 and after; only
// extranonce2 is free. All pointers are borrowed.
struct upstream_job {
    // Never reused, not even by later connections if their upstream_options.number differs.
    uint64_t id;
    struct hash256 prev; // as in the header
    const uint8_t *before;
    size_t before_size;
    uint8_t extranonce1[UPSTREAM_EXTRANONCE_MAX];
    size_t extranonce1_size;
    size_t extranonce2_size; // 1 to UPSTREAM_EXTRANONCE_MAX; a share contains exactly as many bytes
    const uint8_t *after;
    size_t after_size;
    struct merkle_branch branch;
    uint32_t version;
    uint32_t version_mask; // bits that the pool grants and `version` does not set; 0: none
    uint32_t bits;
    uint32_t time;
    bool is_clean;     // earlier jobs are stale
    double difficulty; // minimum difficulty of a share
};

struct upstream_share {
    uint64_t job; // id of the job
    const uint8_t *extranonce2;
    uint32_t time;
    uint32_t nonce;
    uint32_t version; // of the header
};

// The pool's answer to a share.
struct upstream_answer {
    bool was_stale;        // the pool had replaced the share's job before the share was sent
    const char *rejection; // the pool's reason, in printable ASCII; nullptr: accepted
};

enum upstream_end {
    UPSTREAM_OPEN,    // not ended
    UPSTREAM_SILENT,  // a request had no answer in time
    UPSTREAM_NO_JOB,  // no job after the login, or no new one for a long time
    UPSTREAM_REFUSED, // the pool refuses this user name
    UPSTREAM_INVALID, // the pool sent something that is not Stratum, or an unusable job
    UPSTREAM_MEMORY,
    // The caller detects the following, not the engine.
    UPSTREAM_UNREACHABLE, // no connection, or a certificate that is not valid
    UPSTREAM_REJECTING,   // the pool rejects or loses most shares
    UPSTREAM_CLOSED,      // the pool closed the connection
    UPSTREAM_RECONNECT,   // the pool asks too often to connect again
    UPSTREAM_ENDS_COUNT
};
const char *upstream_end_text(enum upstream_end end); // a label such as "silent"

// The pool's request to connect again (client.reconnect).
struct upstream_reconnect {
    const char *host; // printable ASCII; "": the current host
    uint16_t port;    // 0: the current port
    int64_t wait_ms;  // before the new connection
};

struct upstream_events {
    void *context;
    void (*send)(void *context, const void *bytes, size_t size);
    void (*job)(void *context, const struct upstream_job *job);
    void (*answered)(void *context, const struct upstream_answer *answer);
    // The pool's message to its miners, or a request that the engine ignores. Printable ASCII.
    void (*message)(void *context, const char *text);
    // The connection stays usable until the caller or the pool closes it.
    void (*reconnect)(void *context, const struct upstream_reconnect *request);
    // The last event. The error's text contains the pool's own text, if there is one.
    void (*ended)(void *context, enum upstream_end end, const struct error *error);
};

struct upstream_options {
    const char *user;
    const char *password;
    const char *agent;     // "shoal/1.2"
    uint32_t version_mask; // bits that miners want to change
    uint32_t number;       // of the connection; part of the ids of its jobs
    double difficulty_min; // requested by BIP 310; 0: none
    // Difficulty to suggest if the pool starts lower; 0: none. If the first job is still lower, the
    // pool may have applied the suggestion silently, so the caller should close the connection.
    double difficulty_asked;
    int64_t answer_ms;    // longest wait for an answer
    int64_t first_job_ms; // longest wait for the first job after the login
    int64_t job_ms;       // longest wait for each further job
};

struct upstream;

// The connection is established: sends the first requests. Copies events and options.
struct upstream *upstream_new(const struct upstream_events *events,
                              const struct upstream_options *options, struct now now);
void upstream_free(struct upstream *upstream); // sends nothing; accepts nullptr
void upstream_receive(struct upstream *upstream, const void *bytes, size_t size, struct now now);
void upstream_tick(struct upstream *upstream, struct now now);
struct mono_time upstream_next_deadline(const struct upstream *upstream);

// Sends mining.suggest_difficulty if this lowers the pool's difficulty. Returns the value as it was
// sent, or 0. Call it only after the first job.
double upstream_suggest(struct upstream *upstream, double difficulty);
// Sends a share, even if a clean job has replaced its job: the pool decides if it is stale.
// False if the job is unknown or the connection has ended: nothing is sent. Else `answered`
// follows, unless the connection ends first.
bool upstream_submit(struct upstream *upstream, const struct upstream_share *share, struct now now);

#endif
