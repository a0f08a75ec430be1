// The good headers that are in memory: frees old ones, and reads them from the store again.
#include <stdlib.h>
#include "node/base/memory.h"
#include "sharechain/header_state.h"

#define SWEEP_HEIGHTS 256 // a sweep visits all nodes, so it waits until it can free so many

struct header_cache *header_cache_new(const struct env *env)
{
    struct header_cache *cache = memory_new(1, sizeof(*cache));
    cache->nodes = map_new(env);
    cache->lowest = INT64_MAX;
    return cache;
}

void header_cache_free(struct header_cache *cache)
{
    size_t cursor = 0;
    struct hash256 id;
    void *node;
    while (map_next(cache->nodes, &cursor, &id, &node))
        free(node);
    map_free(cache->nodes);
    free(cache);
}

void header_cache_add(const struct header_chain *chain, struct header_node *node)
{
    struct header_cache *cache = chain->cache;
    map_set(cache->nodes, &node->id, node);
    if (node != chain->anchor && node->height < cache->lowest)
        cache->lowest = node->height;
    if (hash_equal(&node->id, &cache->lost))
        cache->lost = (struct hash256){{0}};
}

static struct header_node *find_from(const struct header_chain *chain, int64_t lowest,
                                     const struct hash256 *id)
{
    struct header_cache *cache = chain->cache;
    struct header_node *node = map_find(cache->nodes, id);
    struct header_ref ref = {.id = *id};
    struct header_node stored;
    if (node != NULL || !header_index_find(chain->index, lowest, &ref))
        return node;
    bool is_below = ref.height < cache->kept;
    if ((is_below && cache->recalled >= HEADER_CHAIN_RECALLED_MAX) ||
        !header_store_get(chain, &ref, &stored))
        return NULL;
    cache->reads++;
    cache->recalled += is_below ? 1 : 0;
    node = memory_copy(&stored, sizeof(stored));
    header_cache_add(chain, node);
    return node;
}

const struct header_node *header_chain_find(const struct header_chain *chain,
                                            const struct hash256 *id)
{
    return find_from(chain, chain->cache->found_from, id);
}

const struct header_node *header_chain_recall(struct header_chain *chain, const struct hash256 *id)
{
    const struct header_node *node = find_from(chain, 0, id);
    if (node != NULL && node != chain->anchor && node->height < chain->cache->found_from)
        chain->cache->found_from = node->height;
    return node;
}

bool header_cache_fill(struct header_chain *chain, const struct hash256 *id)
{
    struct header_node *node = find_from(chain, 0, id);
    for (size_t i = 2; i < MEDIAN_SPAN && node != NULL && node != chain->anchor; i++) {
        struct hash256 prev = header_prev_of(node->bytes);
        struct header_node *parent = find_from(chain, node->height - 1, &prev);
        node->parent = parent;
        node = parent;
    }
    return node != NULL;
}

bool header_chain_has(const struct header_chain *chain, const struct hash256 *id)
{
    struct header_ref ref = {.id = *id};
    return map_find(chain->cache->nodes, id) != NULL ||
           (header_index_find(chain->index, 0, &ref) && !header_index_is_lost(chain->index, &ref));
}

bool header_chain_lost(const struct header_chain *chain, struct hash256 *id)
{
    *id = chain->cache->lost;
    return !hash_is_zero(id);
}

uint64_t header_chain_gaps_met(const struct header_chain *chain)
{
    return chain->cache->gaps_met;
}

size_t header_chain_memory_count(const struct header_chain *chain)
{
    return map_count(chain->cache->nodes);
}

static bool is_swept(const struct header_chain *chain, const struct header_node *node,
                     int64_t height)
{
    return node != NULL && node != chain->anchor && node->height < height;
}

void header_cache_sweep(struct header_chain *chain, int64_t height)
{
    struct header_cache *cache = chain->cache;
    struct hash256 id;
    void *value;
    for (size_t cursor = 0; map_next(cache->nodes, &cursor, &id, &value);) {
        struct header_node *node = value;
        if (is_swept(chain, node->parent, height))
            node->parent = NULL;
        if (is_swept(chain, node->skip, height))
            node->skip = NULL;
    }
    for (size_t cursor = 0; map_next(cache->nodes, &cursor, &id, &value);) {
        if (is_swept(chain, value, height))
            free(map_remove(cache->nodes, &id));
    }
    if (height > cache->lowest)
        cache->lowest = height;
    cache->recalled = 0;
}

bool header_chain_has_grown(const struct header_chain *chain)
{
    return chain->cache->reads >= HEADER_CHAIN_RECENT;
}

void header_chain_keep_from(struct header_chain *chain, int64_t height)
{
    struct header_cache *cache = chain->cache;
    int64_t recent = chain->best->height - HEADER_CHAIN_RECENT;
    if (chain->store == NULL)
        return;
    header_branch_resume(chain);
    cache->reads = 0;
    cache->kept = height < recent ? height : recent;
    cache->found_from = cache->kept;
    if (cache->kept > cache->lowest && cache->kept - cache->lowest >= SWEEP_HEIGHTS)
        header_cache_sweep(chain, cache->kept);
}
