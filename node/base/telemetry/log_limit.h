// Rate limits for the log: one line a minute for a repeating event, and a budget for lines that
// strangers can cause.
#ifndef SHOAL_NODE_BASE_TELEMETRY_LOG_LIMIT_H
#define SHOAL_NODE_BASE_TELEMETRY_LOG_LIMIT_H

#include "node/base/telemetry/log.h"
#include "node/base/time.h"
#include "node/base/pacing/token_bucket.h"

#define LOG_AGAIN_MS          60000
#define LOG_BUDGET_BURST      160 // lines; enough for all peers of a node to connect and to leave
#define LOG_BUDGET_PER_MINUTE 4

// True if a line may be logged now. Then sets *again_at, the earliest time of the next line.
static inline bool log_take_turn(struct mono_time *again_at, struct now now)
{
    if (!mono_is_due(*again_at, now))
        return false;
    *again_at = mono_after(now.mono, LOG_AGAIN_MS);
    return true;
}

// The budget of one kind of lines. A zeroed one is full.
struct log_budget {
    struct token_bucket lines;
    uint64_t left_out; // lines suppressed since the last written one
};

// True if the caller may write a line; always at level debug. If lines were left out before it,
// this call logs their number first, with `part` and `subject` ("bans").
bool log_budget_take(struct log_budget *budget, struct log *log, const char *part,
                     const char *subject, struct now now);

#endif
