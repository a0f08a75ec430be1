// The good headers that are in memory: frees old ones, and reads them from the store again.
#include <stdlib.h>
#include "node/base/memory.h"
#include "sharechain/headers/state.h"

#define SWEEP_LEVELS 256 // a sweep visits all nodes, so it waits until it can free so many

int64_t header_recent_height(const struct header_chain *chain)
{
    const struct header_node *best = chain->best;
    return pace_first_height(best->pace, level_add(header_level(best), -HEADER_CHAIN_RECENT));
}

struct header_cache *header_cache_new(const struct env *env)
{
    struct header_cache *cache = memory_new(1, sizeof(*cache));
    cache->nodes = map_new(env);
    cache->lowest = INT64_MAX;
    return cache;
}

void header_cache_free(struct header_cache *cache)
{
    map_free_with_values(cache->nodes);
    free(cache);
}

void header_cache_add(const struct header_chain *chain, struct header_node *node)
{
    struct header_cache *cache = chain->cache;
    map_set(cache->nodes, &node->id, node);
    if (node != chain->anchor && node->height < cache->lowest)
        cache->lowest = node->height;
    if (hash_equal(&node->id, &cache->lost))
        cache->lost = (struct hash256){};
}

static enum found read_from(const struct header_chain *chain, int64_t lowest,
                            const struct hash256 *id, const struct header_node **node)
{
    struct header_cache *cache = chain->cache;
    struct header_ref ref = {.id = *id};
    struct header_node stored;
    *node = header_chain_find(chain, id);
    if (*node != nullptr)
        return FOUND_YES;
    if (!header_index_find(chain->index, lowest, &ref))
        return FOUND_NO;
    bool is_below = ref.height < cache->kept;
    if (is_below && cache->recalled >= HEADER_CHAIN_RECALLED_MAX)
        return FOUND_LATER; // the next sweep makes room
    enum found found = header_store_get(chain, &ref, &stored);
    if (found != FOUND_YES)
        return found;
    cache->reads++;
    cache->recalled += is_below ? 1 : 0;
    struct header_node *copy = memory_copy(&stored, sizeof(stored));
    header_cache_add(chain, copy);
    *node = copy;
    return FOUND_YES;
}

const struct header_node *header_chain_find(const struct header_chain *chain,
                                            const struct hash256 *id)
{
    return map_find(chain->cache->nodes, id);
}

enum found header_chain_read(const struct header_chain *chain, const struct hash256 *id,
                             const struct header_node **node)
{
    return read_from(chain, chain->cache->found_from, id, node);
}

enum found header_chain_recall(struct header_chain *chain, const struct hash256 *id,
                               const struct header_node **node)
{
    enum found found = read_from(chain, 0, id, node);
    if (found == FOUND_YES && *node != chain->anchor && (*node)->height < chain->cache->found_from)
        chain->cache->found_from = (*node)->height;
    return found;
}

enum found header_cache_fill(struct header_chain *chain, const struct hash256 *id)
{
    const struct header_node *node;
    enum found found = read_from(chain, 0, id, &node);
    for (size_t i = 2; i < MEDIAN_SPAN && found == FOUND_YES && node != chain->anchor; i++) {
        struct header_node *child = map_find(chain->cache->nodes, &node->id);
        struct hash256 prev = header_prev_of(child->bytes);
        found = read_from(chain, child->height - 1, &prev, &node);
        child->parent = node;
    }
    return found;
}

int64_t header_chain_height_of(const struct header_chain *chain, const struct hash256 *id)
{
    const struct header_node *node = map_find(chain->cache->nodes, id);
    struct header_ref ref = {.id = *id};
    if (node != nullptr)
        return node->height;
    bool is_stored =
        header_index_find(chain->index, 0, &ref) && !header_index_is_lost(chain->index, &ref);
    return is_stored ? ref.height : -1;
}

bool header_chain_has(const struct header_chain *chain, const struct hash256 *id)
{
    return header_chain_height_of(chain, id) >= 0;
}

bool header_chain_lost(const struct header_chain *chain, struct hash256 *id)
{
    *id = chain->cache->lost;
    return !hash_is_zero(id);
}

static bool is_swept(const struct header_chain *chain, const struct header_node *node,
                     int64_t height)
{
    return node != nullptr && node != chain->anchor && node->height < height;
}

void header_cache_sweep(struct header_chain *chain, int64_t height)
{
    struct header_cache *cache = chain->cache;
    void *value;
    for (size_t cursor = 0; (value = map_next(cache->nodes, &cursor)) != nullptr;) {
        struct header_node *node = value;
        if (is_swept(chain, node->parent, height))
            node->parent = nullptr;
        if (is_swept(chain, node->skip, height))
            node->skip = nullptr;
    }
    for (size_t cursor = 0; (value = map_next(cache->nodes, &cursor)) != nullptr;) {
        if (is_swept(chain, value, height))
            free(map_remove_current(cache->nodes, cursor));
    }
    if (height > cache->lowest)
        cache->lowest = height;
    cache->recalled = 0;
}

bool header_chain_has_upkeep(const struct header_chain *chain)
{
    return chain->cache->reads >= HEADER_CHAIN_RECENT ||
           (chain->unmarked.height != 0 && chain->can_resume_marking);
}

void header_chain_keep_from(struct header_chain *chain, int64_t height)
{
    struct header_cache *cache = chain->cache;
    int64_t recent = header_recent_height(chain);
    if (chain->store == nullptr)
        return;
    header_branch_resume(chain);
    cache->reads = 0;
    cache->kept = height < recent ? height : recent;
    cache->found_from = cache->kept;
    int64_t least = SWEEP_LEVELS * (int64_t)pace_blocks_per_level(chain->best->pace, cache->kept);
    if (cache->kept > cache->lowest && cache->kept - cache->lowest >= least)
        header_cache_sweep(chain, cache->kept);
}
