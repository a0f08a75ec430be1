#include "node/books/book_clock.h"
#include <stdlib.h>

// Coin daemons accept blocks that are dated this far ahead, and longer gaps between blocks are
// rare.
#define BLOCK_OFF_MS (INT64_C(2) * 3600 * 1000)
// A jump of the clock up to this size is accepted unchecked. It does no harm, and block times are
// too inexact to judge it.
#define STEP_MS INT64_C(60000)

static bool is_believed(const struct book_clock *clock, int64_t block_s, struct now now)
{
    int64_t kept_ms = now.mono.ms + clock->offset_ms, block_ms = 1000 * block_s;
    if (clock->is_confirmed && llabs(now.wall.ms - kept_ms) <= STEP_MS)
        return true;
    if (block_s == 0 || llabs(now.wall.ms - block_ms) > BLOCK_OFF_MS)
        return false;
    // An old block is nearer to any clock that was set back, so only a new one decides.
    return !clock->is_confirmed || (block_ms != clock->block_at.ms &&
                                    llabs(now.wall.ms - block_ms) < llabs(kept_ms - block_ms));
}

void book_clock_follow(struct book_clock *clock, int64_t block_s, struct now now)
{
    if (is_believed(clock, block_s, now)) {
        clock->is_confirmed = true;
        clock->offset_ms = now.wall.ms - now.mono.ms;
    }
    if (block_s != 0)
        clock->block_at.ms = 1000 * block_s;
}

void book_clock_see_old_blocks(struct book_clock *clock, int64_t age_s, struct now now)
{
    if (clock->is_confirmed || 1000 * age_s <= BLOCK_OFF_MS)
        return;
    clock->is_confirmed = true;
    clock->offset_ms = now.wall.ms - now.mono.ms - 1000 * age_s;
}

struct now book_clock_now(const struct book_clock *clock, struct now now)
{
    if (clock != nullptr && clock->is_confirmed &&
        llabs(now.wall.ms - now.mono.ms - clock->offset_ms) > STEP_MS)
        now.wall.ms = now.mono.ms + clock->offset_ms;
    return now;
}

bool book_clock_is_confirmed(const struct book_clock *clock)
{
    return clock == nullptr || clock->is_confirmed;
}

struct wall_time book_clock_reached(const struct book_clock *clock, struct now now)
{
    struct wall_time time = book_clock_now(clock, now).wall;
    if (clock == nullptr)
        return time;
    int64_t limit_ms = clock->block_at.ms + (clock->is_confirmed ? BLOCK_OFF_MS : 0);
    return time.ms < limit_ms ? time : (struct wall_time){limit_ms};
}
