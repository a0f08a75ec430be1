// Chooses the pool that miners use, from a list in order of preference. A state machine without
// I/O: the caller reports which pools work, and connects to the chosen one.
//
// A pool that fails is left at once for the best one that has not failed lately. The way back is
// slow: a better pool must work for five minutes, and twice as long after each return that did not
// last. That keeps miners from changing all the time between two pools.
//
// States of a pool, which follow from the times in struct choice_pool:
//
//   any       -> HEALTHY    choice_worked
//   any       -> FAILED     choice_failed; it is not used before retry_at, but may be tested
//   any       -> SUSPENDED  choice_suspend; it is neither used nor tested before suspended_until
//   FAILED, SUSPENDED -> UNKNOWN  that time has passed; as at the start, it may be used
//   HEALTHY   -> UNKNOWN    it is better than the current one, and has had no test for two minutes
//
// Invariant: the current pool is failed or suspended only if all were when it was chosen. It is
// then the one that can be tried first.
#ifndef SHOAL_NODE_MINING_UPSTREAM_CHOICE_H
#define SHOAL_NODE_MINING_UPSTREAM_CHOICE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/time.h"

#define CHOICE_POOLS_MAX 8
#define CHOICE_NONE      SIZE_MAX

#define CHOICE_RETRY_MS       15000 // until a failed pool is tried again; doubles up to the maximum
#define CHOICE_RETRY_MAX_MS   120000
#define CHOICE_PROBE_MS       30000   // between two tests of a better pool
#define CHOICE_HEALTHY_MS     300000  // healthy time needed for a return; doubles after a relapse
#define CHOICE_DOUBLINGS      6       // most doublings of CHOICE_HEALTHY_MS
#define CHOICE_KNOWN_MS       120000  // how long the result of a test stays valid
#define CHOICE_LASTING_MS     3600000 // a return that lasts so long counts as a success
#define CHOICE_SWITCH_MS      60000   // between a change and the next return
#define CHOICE_SUSPEND_MS     600000  // doubles, up to the maximum, if it soon recurs
#define CHOICE_SUSPEND_MAX_MS 4800000

struct choice_pool {
    struct mono_time retry_at;      // not used before; 0: it has not failed lately
    struct mono_time healthy_since; // MONO_NEVER: it does not work, or is unknown
    struct mono_time worked_at;     // when it last worked
    struct mono_time failed_at;     // when it last failed
    struct mono_time probe_at;
    struct mono_time suspended_until;
    unsigned suspensions; // in a row, each within an hour of the previous one
    unsigned failures;    // in a row
    unsigned relapses;    // returns that did not last
};

struct pool_choice {
    size_t count; // 1 to CHOICE_POOLS_MAX
    size_t current;
    struct mono_time since; // when the current pool was chosen
    bool has_returned;      // the previous pool was a less preferred one
    struct choice_pool pools[CHOICE_POOLS_MAX];
};

void choice_init(struct pool_choice *choice, size_t count, struct now now);
// The pool provides work, to a miner or to a test.
void choice_worked(struct pool_choice *choice, size_t pool, struct now now);
// An attempt to use the pool, begun at `began`, has failed. May change the current pool. Attempts
// that were under way at the pool's last failure belong to that failure, and do not count again.
void choice_failed(struct pool_choice *choice, size_t pool, struct mono_time began, struct now now);
// The pool has failed in a way that a test does not show, so it is neither used nor tested for a
// long time. May change the current pool. The caller ends all attempts to use it.
void choice_suspend(struct pool_choice *choice, size_t pool, struct now now);
bool choice_is_suspended(const struct pool_choice *choice, size_t pool, struct now now);
// Returns to a better pool if it is time. True if the current pool has changed.
bool choice_tick(struct pool_choice *choice, struct now now);
struct mono_time choice_next_deadline(const struct pool_choice *choice);

// The pool for a miner whose name the pools in this bit mask refuse. CHOICE_NONE: all that do not
// refuse it have failed; try again at choice_retry_at.
size_t choice_pool_for(const struct pool_choice *choice, uint32_t refusing, struct now now);
struct mono_time choice_retry_at(const struct pool_choice *choice, uint32_t refusing);
// A better pool than the current one that is to be tested now; CHOICE_NONE if there is none. Each
// call returns another one.
size_t choice_probe(struct pool_choice *choice, struct now now);

#endif
