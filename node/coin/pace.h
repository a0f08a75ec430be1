// Heights as a measure of time (protocol section 1). Bitcoin Cash changes to ten times as many
// blocks (CHIP-2025-03), so rules that stand for a time count levels instead of blocks.
#ifndef SHOAL_NODE_COIN_PACE_H
#define SHOAL_NODE_COIN_PACE_H

#include <stdint.h>

#define TICKS_PER_LEVEL       600
#define FAST_BLOCKS_PER_LEVEL 10

// A level lasts one `spacing` of its chain. It equals the height until blocks become fast. It is a
// struct so that it cannot be mixed up with a height.
struct level {
    int64_t number;
};

// Where the blocks of one branch become fast. A header's pace also holds for its ancestors and its
// children, but not for another branch. The exception is U, whose child can keep the branch slow.
struct pace {
    int64_t fast_above; // U, the height of the last slow block; 0: the branch has none
    bool stays_slow;    // the branch has passed the day with slow blocks, and never gets a U
};

#define PACE_USUAL ((struct pace){})

// True from U on, and on a branch that stays slow.
static inline bool pace_is_set(struct pace pace)
{
    return pace.fast_above != 0 || pace.stays_slow;
}

bool pace_is_fast(struct pace pace, int64_t height);
// k: the number of blocks that share a level with the block at this height, itself included.
uint32_t pace_blocks_per_level(struct pace pace, int64_t height);
// The chain's nominal time at this height, in ticks. A level has TICKS_PER_LEVEL ticks.
int64_t pace_ticks(struct pace pace, int64_t height);
struct level pace_level(struct pace pace, int64_t height);
// The lowest and the highest height of a level.
int64_t pace_first_height(struct pace pace, struct level level);
int64_t pace_last_height(struct pace pace, struct level level);
// The lowest height that has at least these ticks.
int64_t pace_height_at(struct pace pace, int64_t ticks);

static inline struct level level_add(struct level level, int64_t count)
{
    return (struct level){level.number + count};
}

// By how many levels a is above b; negative if it is below.
static inline int64_t levels_above(struct level a, struct level b)
{
    return a.number - b.number;
}

static inline bool level_is_below(struct level a, struct level b)
{
    return a.number < b.number;
}

static inline struct level level_min(struct level a, struct level b)
{
    return level_is_below(a, b) ? a : b;
}

static inline struct level level_max(struct level a, struct level b)
{
    return level_is_below(a, b) ? b : a;
}

#endif
