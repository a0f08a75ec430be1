// Limits a repeating log line to one a minute.
#ifndef SHOAL_NODE_BASE_LOG_LIMIT_H
#define SHOAL_NODE_BASE_LOG_LIMIT_H

#include "node/base/time.h"

#define LOG_AGAIN_MS 60000

// True if a line is due, which uses up the minute. `again_at` is the earliest time of the next one.
static inline bool log_take_turn(struct mono_time *again_at, struct now now)
{
    if (!mono_is_due(*again_at, now))
        return false;
    *again_at = mono_after(now.mono, LOG_AGAIN_MS);
    return true;
}

#endif
