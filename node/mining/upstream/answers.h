// The measure of a fall-back pool: the part of one login's work that it accepts. No I/O.
//
// A share that is rejected, unanswered or never sent is *lost*. The node checks each share before
// it forwards it, so a good pool loses almost none. But a new block or a broken connection loses
// many at once. So the shares within five seconds form one *sample*, which is bad if most of them
// are lost. Five seconds in which a failed connection leaves the miners without work are a bad
// sample, too.
//
// The pool fails the login when 12 of the last 20 samples are bad, however long they take. A few
// chance losses of a small miner do not reach that number.
#ifndef SHOAL_NODE_MINING_UPSTREAM_ANSWERS_H
#define SHOAL_NODE_MINING_UPSTREAM_ANSWERS_H

#include <stdint.h>
#include "node/base/time.h"

// Starts zeroed. It outlasts connections, which pools close after rejecting their shares.
struct answers {
    uint32_t bad;             // a bit for each sample; the lowest is the newest
    int64_t surplus;          // lost minus accepted shares in the newest sample
    struct mono_time ends_at; // of the newest sample
};

void answers_count(struct answers *answers, bool is_lost, struct now now);
// The miners have no work for the next `ms` milliseconds.
void answers_count_outage(struct answers *answers, int64_t ms, struct now now);
// True if the last two samples are bad, which is seldom chance.
bool answers_are_losing(const struct answers *answers);
// The verdict: true if the pool loses most of the login's work.
bool answers_fail(const struct answers *answers);

#endif
