#include "node/coin/pace.h"

#define TICKS_PER_FAST_BLOCK (TICKS_PER_LEVEL / FAST_BLOCKS_PER_LEVEL)

// Rounds up, also below zero.
static int64_t divide_up(int64_t number, int64_t by)
{
    return number / by + (number % by > 0);
}

bool pace_is_fast(struct pace pace, int64_t height)
{
    return pace.fast_above > 0 && height > pace.fast_above;
}

uint32_t pace_blocks_per_level(struct pace pace, int64_t height)
{
    return pace_is_fast(pace, height) ? FAST_BLOCKS_PER_LEVEL : 1;
}

int64_t pace_ticks(struct pace pace, int64_t height)
{
    if (!pace_is_fast(pace, height))
        return TICKS_PER_LEVEL * height;
    return TICKS_PER_LEVEL * pace.fast_above + TICKS_PER_FAST_BLOCK * (height - pace.fast_above);
}

struct level pace_level(struct pace pace, int64_t height)
{
    if (!pace_is_fast(pace, height))
        return (struct level){height};
    int64_t fast_levels = divide_up(height - pace.fast_above, FAST_BLOCKS_PER_LEVEL);
    return (struct level){pace.fast_above + fast_levels};
}

int64_t pace_first_height(struct pace pace, struct level level)
{
    return pace_last_height(pace, level_add(level, -1)) + 1;
}

int64_t pace_last_height(struct pace pace, struct level level)
{
    return pace_height_at(pace, TICKS_PER_LEVEL * level.number);
}

int64_t pace_height_at(struct pace pace, int64_t ticks)
{
    int64_t if_slow = divide_up(ticks, TICKS_PER_LEVEL);
    if (!pace_is_fast(pace, if_slow))
        return if_slow;
    int64_t fast_ticks = ticks - TICKS_PER_LEVEL * pace.fast_above;
    return pace.fast_above + divide_up(fast_ticks, TICKS_PER_FAST_BLOCK);
}
