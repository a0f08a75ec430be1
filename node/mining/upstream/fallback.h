// Decides when miners work for another pool: some time after the node's own work has ended, until
// the node has had work again for a while. Returns that soon fail make the next wait longer, so
// that an unstable daemon does not move the miners every few minutes. No I/O; feeds.c moves them.
//
//   has_work  is_away  miners              next
//   true      false    have own work       fallback_set_work
//   false     false    keep their last job away after `after_ms`, unless the work returns
//   false     true     are at a pool       fallback_set_work
//   true      true     are still there     back after `back_ms`, or at once if no pool serves them
#ifndef SHOAL_NODE_MINING_UPSTREAM_FALLBACK_H
#define SHOAL_NODE_MINING_UPSTREAM_FALLBACK_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/time.h"

struct fallback {
    int64_t after_ms;       // time without own work before miners leave
    int64_t back_ms;        // time with own work before they return; doubles per relapse
    bool has_work;          // the node has work of its own
    bool is_away;           // miners work for another pool
    bool has_lost_work;     // the wait for the first work after a start is no failure
    unsigned relapses;      // returns in a row that did not last
    struct mono_time since; // when has_work changed
    struct mono_time returned_at;
};

void fallback_init(struct fallback *fallback, struct mono_time now);
void fallback_set_work(struct fallback *fallback, bool has_work, struct mono_time now);
// The node's work will not return soon: miners need not wait for it.
void fallback_expect_none(struct fallback *fallback, struct mono_time now);
// Backdates the loss of the node's own work by `ms`.
void fallback_count_lost_time(struct fallback *fallback, int64_t ms);
// Ends the time away at once. The next absence is no relapse.
void fallback_call_back(struct fallback *fallback);
// Updates is_away. Without work from another pool, there is no reason to stay there.
void fallback_decide(struct fallback *fallback, bool is_served_there, struct mono_time now);
// When the next decision is due; MONO_NEVER if only fallback_set_work can lead to one.
struct mono_time fallback_deadline(const struct fallback *fallback);
// The number of miners that are moved at once, every FALLBACK_BATCH_MS.
#define FALLBACK_BATCH_MS 250
size_t fallback_batch(size_t miners);

#endif
