// A trail lists the links of a chain whose skeletons were checked. That is enough to compute base
// and recent work (protocol section 9, History). Plain data: it refers to no other object.
#ifndef SHOAL_SHARECHAIN_RULES_TRAIL_H
#define SHOAL_SHARECHAIN_RULES_TRAIL_H

#include <stddef.h>
#include <stdint.h>
#include "sharechain/rules/skeleton.h"

// Section 7, rule 6: a side branch may begin this many links before the horizon.
#define SIDE_BRANCH_LINKS 120
// Section 8: the tip of a share's epoch is at least this far below its prev.
#define EPOCH_LEVELS 6

// M of section 9: a link credits no grain whose branch forked off more than this many links ago.
uint32_t history_margin(const struct pool *pool);
// c - N of section 9. Recent work begins after the last link whose tip is at or below this level.
struct level history_cut(const struct pool *pool, struct level coin_level);

// One chain of links, by height.
struct link_history {
    const void *context;
    int64_t lowest; // the oldest link present
    struct level (*tip_level)(const void *context, int64_t height);
    // Returns the height of the last link, up to `height`, whose tip is at or below `tip_level`;
    // `lowest` if no link is that low. This is below(L, h) of section 9.
    int64_t (*below)(const void *context, int64_t height, struct level tip_level);
};
// Returns the height of the base of the link at `height`, which is base(T) in section 9. Returns -1
// if the history does not reach back that far.
int64_t history_base(const struct pool *pool, const struct link_history *history, int64_t height);

struct trail_link {
    struct hash256 id;
    struct hash256 tip;
    struct u256 work; // cumulative
    int64_t tip_height;
    struct level tip_level;
    uint32_t bits;
    uint32_t time;
};

struct trail {
    struct trail_link *links;
    size_t count, capacity;
    uint32_t first; // height of links[0]
};

// Appends the current link of a walk. Call it after each step, and also before the first step if
// the walk starts from a known link.
void trail_add(struct trail *trail, const struct skeleton_walk *walk);
void trail_clear(struct trail *trail);
// Removes the links below this height.
void trail_trim(struct trail *trail, uint32_t height);
// nullptr if the trail has no link of this height.
const struct trail_link *trail_find(const struct trail *trail, int64_t height);
// Works like `below` in struct link_history.
int64_t trail_below(const struct trail *trail, int64_t height, struct level tip_level);
// The height of the base of the last link; -1 if the trail does not reach it.
int64_t trail_base(const struct trail *trail, const struct pool *pool);
// The recent work of the last link. Returns false if the cut lies below the trail: then all its
// links count, the first one included.
bool trail_recent_work(const struct trail *trail, struct level cut, struct u256 *work);

#endif
