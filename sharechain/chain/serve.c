// Answers peers from the best chain: locators, skeletons and uncredited shares.
#include <stdlib.h>
#include "node/base/memory.h"
#include "sharechain/rules/locator.h"
#include "sharechain/state.h"

size_t sharechain_link_locator(const struct sharechain *chain, uint32_t lowest, struct hash256 *ids,
                               size_t ids_max)
{
    int64_t heights[LOCATOR_HEIGHTS_MAX];
    size_t max = ids_max < LOCATOR_HEIGHTS_MAX ? ids_max : LOCATOR_HEIGHTS_MAX;
    size_t count = 0;
    lowest = lowest > chain->root->height ? lowest : chain->root->height;
    if (lowest <= chain->best->height)
        count = locator_heights(chain->best->height, lowest, heights, lowest > 0 ? max - 1 : max);
    for (size_t i = 0; i < count; i++)
        ids[i] = *link_id(chain, best_at(chain, (uint32_t)heights[i]));
    if (lowest > 0)
        ids[count++] = chain->pool->id;
    return count;
}

// The root's anchor.
static enum found below_root(struct sharechain *chain, struct hash256 *id, uint32_t *height)
{
    struct skeleton skeleton;
    struct buffer buffer = BUFFER_ON_STACK(SKELETON_SIZE_MAX);
    enum found found = skeleton_at(chain, chain->root->height, &buffer);
    if (found == FOUND_YES && skeleton_decode(chain->pool, buffer.data, buffer.size, &skeleton))
        *id = skeleton.info.anchor;
    *height = chain->root->height - 1;
    return found == FOUND_LATER ? FOUND_LATER : FOUND_YES;
}

enum found sharechain_common_height(struct sharechain *chain, const struct locator *locator,
                                    struct hash256 *id, uint32_t *height)
{
    bool is_late = false;
    for (size_t i = 0; i < locator->count; i++) {
        *id = locator->ids[i];
        const struct link *link = find_entry_link(chain, id);
        enum found found = link == nullptr ? old_height(chain, id, height) : FOUND_NO;
        if (link != nullptr && link->height <= chain->best->height &&
            best_at(chain, link->height) == link) {
            *height = link->height;
            found = FOUND_YES;
        }
        // The search continues after a pending read, so that one attempt asks the disk for all ids.
        is_late = is_late || found == FOUND_LATER;
        if (found == FOUND_YES)
            return is_late ? FOUND_LATER : FOUND_YES;
    }
    *id = chain->pool->id;
    *height = 0;
    if (chain->pool->version >= 3 && chain->root != chain->genesis)
        return below_root(chain, id, height);
    return is_late ? FOUND_LATER : FOUND_YES;
}

uint32_t sharechain_fork_height(const struct sharechain *chain, const struct hash256 *id)
{
    struct link *link = find_entry_link(chain, id);
    return link == nullptr ? 0 : link_common_ancestor(link, chain->best)->height;
}

enum found sharechain_skeletons_from(struct sharechain *chain, uint32_t height, size_t count_max,
                                     struct buffer *out)
{
    size_t count = 0;
    uint8_t bytes[SKELETON_SIZE_MAX];
    for (; count < count_max && height <= chain->best->height; height++) {
        struct buffer one = buffer_init_fixed(bytes, sizeof(bytes));
        enum found found = skeleton_at(chain, height, &one);
        if (found == FOUND_LATER)
            return found;
        if (found == FOUND_NO || out->size + 2 + one.size > out->size_max)
            break;
        write_u16(out, (uint16_t)one.size);
        write_bytes(out, bytes, one.size);
        count++;
    }
    return found_if(count > 0);
}

bool sharechain_walk_from(const struct sharechain *chain, const struct hash256 *id,
                          struct skeleton_walk *walk)
{
    skeleton_walk_init(walk, chain->pool, chain->headers);
    if (hash_equal(id, &chain->pool->id))
        return true;
    const struct link *link = find_entry_link(chain, id);
    if (link == nullptr)
        return false;
    walk->id = *id;
    walk->height = link->height;
    walk->link_bits = link->bits;
    walk->time = link->time;
    walk->anchor_time = link->entry->anchor->time;
    walk->tip = link->tip;
    walk->work = link->work;
    return true;
}

// Sorts by height. Within a height, grains come first, because a link of that height may credit
// them.
static int compare_loose(const void *a, const void *b)
{
    const struct entry *left = *(struct entry *const *)a;
    const struct entry *right = *(struct entry *const *)b;
    if (left->anchor->height != right->anchor->height)
        return left->anchor->height < right->anchor->height ? -1 : 1;
    if (left->misses_link != right->misses_link)
        return left->misses_link ? -1 : 1;
    return hash_compare(&left->id, &right->id);
}

size_t sharechain_loose_ids(const struct sharechain *chain, struct hash256 *ids, size_t count_max)
{
    struct entry **sorted = memory_resize(nullptr, chain->loose_count, sizeof(struct entry *));
    size_t count = 0;
    for (size_t i = 0; i < chain->loose_count; i++) {
        if ((uint64_t)chain->loose[i]->anchor->height + chain->pool->horizon >= chain->best->height)
            sorted[count++] = chain->loose[i];
    }
    qsort(sorted, count, sizeof(struct entry *), compare_loose);
    size_t skipped = count > count_max ? count - count_max : 0;
    for (size_t i = skipped; i < count; i++)
        ids[i - skipped] = sorted[i]->id;
    free(sorted);
    return count - skipped;
}
