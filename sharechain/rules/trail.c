#include "sharechain/rules/trail.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/target.h"

uint32_t history_margin(const struct pool *pool)
{
    return (uint32_t)pool->horizon + SIDE_BRANCH_LINKS;
}

struct level history_cut(const struct pool *pool, struct level coin_level)
{
    return level_add(coin_level, -(int64_t)pool->window_blocks);
}

// Returns the height `links` below `height`, but at least 0 (L - k in protocol section 9). Returns
// -1 if the history lacks that link, or if `height` is already -1.
static int64_t links_back(const struct link_history *history, int64_t height, int64_t links)
{
    int64_t back = height > links ? height - links : 0;
    return height < 0 || back < history->lowest ? -1 : back;
}

// Goes back from link L at `height` to the last link whose tip is at least `levels` lower, or to
// link 0. Section 9 calls this below(L, level(tip(L)) - levels). Returns -1 like links_back.
static int64_t levels_back(const struct link_history *history, int64_t height, int64_t levels)
{
    if (height < 0)
        return -1;
    struct level wanted = level_add(history->tip_level(history->context, height), -levels);
    int64_t back = history->below(history->context, height, wanted);
    bool is_reached = !level_is_below(wanted, history->tip_level(history->context, back));
    return back == 0 || is_reached ? back : -1;
}

int64_t history_base(const struct pool *pool, const struct link_history *history, int64_t height)
{
    int64_t window = (int64_t)pool->window_blocks + 1;
    int64_t late = links_back(history, height, 2 * (int64_t)pool->horizon);
    int64_t epoch = levels_back(history, late, EPOCH_LEVELS);
    int64_t second = levels_back(history, levels_back(history, epoch, window), window);
    return links_back(history, second, history_margin(pool));
}

void trail_add(struct trail *trail, const struct skeleton_walk *walk)
{
    if (trail->count == 0)
        trail->first = walk->height;
    MEMORY_APPEND(trail->links, trail->count, trail->capacity,
                  (struct trail_link){
                      .id = walk->id,
                      .tip = walk->tip->id,
                      .work = walk->work,
                      .tip_height = walk->tip->height,
                      .tip_level = header_level(walk->tip),
                      .bits = walk->link_bits,
                      .time = walk->time,
                  });
}

void trail_clear(struct trail *trail)
{
    free(trail->links);
    *trail = (struct trail){};
}

void trail_trim(struct trail *trail, uint32_t height)
{
    const struct trail_link *kept = trail_find(trail, height);
    if (kept == nullptr)
        return;
    trail->count -= height - trail->first;
    trail->first = height;
    memmove(trail->links, kept, trail->count * sizeof(*kept));
}

const struct trail_link *trail_find(const struct trail *trail, int64_t height)
{
    int64_t index = height - trail->first;
    return index < 0 || (size_t)index >= trail->count ? nullptr : &trail->links[index];
}

static struct level tip_level_at(const void *context, int64_t height)
{
    const struct trail *trail = context;
    return trail->links[height - trail->first].tip_level;
}

int64_t trail_below(const struct trail *trail, int64_t height, struct level tip_level)
{
    while (height > trail->first && level_is_below(tip_level, tip_level_at(trail, height)))
        height--;
    return height;
}

static int64_t below(const void *context, int64_t height, struct level tip_level)
{
    return trail_below(context, height, tip_level);
}

static int64_t last_height(const struct trail *trail)
{
    return (int64_t)trail->first + (int64_t)trail->count - 1;
}

int64_t trail_base(const struct trail *trail, const struct pool *pool)
{
    const struct link_history history = {trail, trail->first, tip_level_at, below};
    return trail->count == 0 ? -1 : history_base(pool, &history, last_height(trail));
}

bool trail_recent_work(const struct trail *trail, struct level cut, struct u256 *work)
{
    *work = u256_from_u64(0);
    if (trail->count == 0)
        return false;
    int64_t height = trail_below(trail, last_height(trail), cut);
    const struct trail_link *old = &trail->links[height - trail->first];
    *work = u256_subtract(&trail->links[trail->count - 1].work, &old->work);
    if (height == 0 || !level_is_below(cut, old->tip_level))
        return true;
    struct u256 first = target_bits_work(old->bits);
    *work = u256_add(work, &first);
    return false;
}
