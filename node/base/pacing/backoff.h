// Exponential back-off: a wait that doubles with each failure, up to a maximum. The caller keeps
// either the number of failures or the last wait, and adds jitter if it needs some. Any unit of
// time will do.
#ifndef SHOAL_NODE_BASE_PACING_BACKOFF_H
#define SHOAL_NODE_BASE_PACING_BACKOFF_H

#include <stdint.h>

// The wait that follows `last`; `first` if that is 0.
static inline int64_t backoff_next(int64_t last, int64_t first, int64_t max)
{
    int64_t wait = last == 0 ? first : 2 * last;
    return wait < max ? wait : max;
}

// The wait after this many failures in a row: `first` after one, 0 after none.
static inline int64_t backoff_after(unsigned failures, int64_t first, int64_t max)
{
    int64_t wait = 0;
    for (unsigned i = 0; i < failures && wait < max; i++)
        wait = backoff_next(wait, first, max);
    return wait;
}

#endif
