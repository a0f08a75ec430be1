// Internal state of the client of other pools: upstream.c sends, upstream_receive.c reads.
#ifndef SHOAL_STRATUM_UPSTREAM_STATE_H
#define SHOAL_STRATUM_UPSTREAM_STATE_H

#include "node/base/bytes.h"
#include "node/base/json.h"
#include "node/base/ring.h"
#include "stratum/upstream.h"

#define UPSTREAM_LINE_MAX   (4 * UPSTREAM_COINBASE_MAX + 8192) // a job with both parts as hex
#define UPSTREAM_JOB_ID_MAX 128
#define UPSTREAM_JOBS       32    // whose shares are still submitted
#define UPSTREAM_PENDING    65536 // shares without an answer

// Ids of requests. Shares use those from UPSTREAM_SUBMIT on.
enum upstream_request {
    UPSTREAM_CONFIGURE = 1,
    UPSTREAM_SUBSCRIBE,
    UPSTREAM_AUTHORIZE,
    UPSTREAM_WISH, // its answer does not matter
    UPSTREAM_SUBMIT = 100,
};

enum upstream_rolling {
    UPSTREAM_ROLLING_ASKED,
    UPSTREAM_ROLLING_GRANTED,
    UPSTREAM_ROLLING_OFF, // refused, or not asked for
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
    uint32_t version, version_mask;
    bool is_stale;
};

struct upstream_pending {
    bool is_open;
    bool was_stale;
    uint64_t miner;
    struct mono_time sent;
};

struct upstream {
    struct upstream_events events;
    struct upstream_options options; // its texts follow
    char user[512], password[512], agent[64];
    struct now now; // of the call in progress

    struct buffer in; // an incomplete line
    struct buffer out;
    enum upstream_end end;
    bool is_subscribed, is_authorized;
    bool has_started;           // a job has been reported
    struct mono_time answer_by; // to the last request of the login; MONO_NEVER: none is open
    struct mono_time job_by;    // the next job
    struct mono_time settle_by; // the first job is reported, whatever is missing

    enum upstream_rolling rolling;
    uint32_t version_mask; // granted by the pool
    struct upstream_extranonce extranonce;
    double difficulty; // 0: the pool has set none, which means 1

    struct upstream_job job; // id 0: none. Its coinbase is in `coinbase`
    uint8_t *coinbase;
    uint64_t jobs_count;
    struct upstream_old_job jobs[UPSTREAM_JOBS]; // by id, modulo their number

    struct upstream_pending *pending; // from the oldest share without an answer to the newest
    struct ring pending_order;
    size_t pending_capacity;
    uint64_t submits_count;
};

// upstream.c
void upstream_begin(struct upstream *upstream, struct json_writer *json, uint64_t id,
                    const char *method);
void upstream_finish(struct upstream *upstream, struct json_writer *json);
void upstream_authorize(struct upstream *upstream);
// The user name is accepted: reports the job that may have come before.
void upstream_authorized(struct upstream *upstream);
// Gives the current job a new id and reports it. `name` is its id at the pool.
void upstream_announce(struct upstream *upstream, const char *name);
// The pool's terms have changed for the current job, if there is one: announces it again.
void upstream_revise(struct upstream *upstream);
void upstream_fail(struct upstream *upstream, enum upstream_end end, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
// Handles the answer to a share. Ignores one that is not expected.
void upstream_report_answer(struct upstream *upstream, uint64_t number, const char *rejection);

// upstream_receive.c: handles one line.
void upstream_read_line(struct upstream *upstream, const char *line, size_t size);

#endif
