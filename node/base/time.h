// Two clock types that cannot be confused. Engines receive both as parameters, read once per turn
// of the loop; only node/io/net reads the clocks.
#ifndef SHOAL_NODE_BASE_TIME_H
#define SHOAL_NODE_BASE_TIME_H

#include <stdint.h>

// Milliseconds since an arbitrary start; never decreases. For time-outs and rates.
struct mono_time {
    int64_t ms;
};

// Milliseconds since 1970-01-01 UTC; may jump. For consensus times and display.
struct wall_time {
    int64_t ms;
};

struct now {
    struct mono_time mono;
    struct wall_time wall;
};

// Unix time as used by consensus rules.
static inline int64_t wall_seconds(struct wall_time time)
{
    return time.ms / 1000;
}

// A deadline that is never reached.
#define MONO_NEVER ((struct mono_time){.ms = INT64_MAX})

static inline bool mono_is_due(struct mono_time deadline, struct now now)
{
    return deadline.ms <= now.mono.ms;
}

static inline struct mono_time mono_min(struct mono_time a, struct mono_time b)
{
    return a.ms < b.ms ? a : b;
}

// Adds ms to a time; MONO_NEVER stays MONO_NEVER.
static inline struct mono_time mono_after(struct mono_time time, int64_t ms)
{
    return time.ms == INT64_MAX ? time : (struct mono_time){time.ms + ms};
}

#endif
