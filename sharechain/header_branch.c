// Follows branches of coin headers, in memory or not: the best chain, ancestors, locators and
// answers to peers. The index marks the best chain, so only side branches are read header by
// header.
#include <string.h>
#include "sharechain/header_state.h"
#include "sharechain/locator.h"

#define READS_MAX 256 // of single headers in one call

struct descent {
    const struct header_chain *chain;
    struct header_ref at;
    size_t reads;
};

// Moves to the parent, and appends the header that was left to `passed` (may be NULL). Returns
// false if it cannot be read.
static bool step_down(struct descent *walk, struct buffer *passed)
{
    struct header_node stored;
    const struct header_node *node = map_find(walk->chain->cache->nodes, &walk->at.id);
    if (node == NULL) {
        if (walk->reads++ >= READS_MAX || !header_store_get(walk->chain, &walk->at, &stored))
            return false;
        node = &stored;
    }
    if (passed != NULL)
        write_bytes(passed, node->bytes, HEADER_SIZE);
    walk->at = (struct header_ref){node->height - 1, header_prev_of(node->bytes)};
    return true;
}

static bool is_best(const struct descent *walk)
{
    return walk->at.height <= walk->chain->anchor->height ||
           header_index_is_best(walk->chain->index, &walk->at);
}

// If it does not reach the fork, the rest is left in `unmarked`.
static void mark_down(struct header_chain *chain, struct header_ref from)
{
    struct descent walk = {chain, from, 0};
    bool is_moving = true;
    while (is_moving && !is_best(&walk)) {
        struct header_ref ref = walk.at;
        is_moving = step_down(&walk, NULL);
        if (is_moving)
            header_index_set_best(chain->index, &ref);
    }
    if (!is_moving)
        chain->unmarked = walk.at;
    else if (walk.at.height <= chain->unmarked.height)
        chain->unmarked.height = 0;
}

void header_branch_resume(struct header_chain *chain)
{
    if (chain->unmarked.height != 0)
        mark_down(chain, chain->unmarked);
}

void header_branch_switch(struct header_chain *chain, const struct header_node *old)
{
    for (int64_t height = old->height; height > chain->best->height; height--)
        header_index_clear_best(chain->index, height);
    mark_down(chain, header_ref_of(chain->best));
    header_store_save_index(chain);
}

// Walks from tip down to this height, or until the index knows the rest of the way.
static bool descend(const struct header_node *tip, int64_t height, struct descent *walk)
{
    if (height > tip->height || height < walk->chain->anchor->height)
        return false;
    const struct header_node *node = header_node_ancestor(tip, height);
    walk->at = header_ref_of(node != NULL ? node : tip);
    while (walk->at.height > height && !is_best(walk)) {
        if (!step_down(walk, NULL))
            return false;
    }
    return walk->at.height == height || height > walk->chain->unmarked.height ||
           walk->chain->unmarked.height == 0;
}

bool header_chain_is_on_branch(const struct header_chain *chain, const struct header_node *tip,
                               int64_t height, const struct hash256 *id)
{
    struct descent walk = {.chain = chain};
    if (!descend(tip, height, &walk))
        return false;
    return walk.at.height == height
               ? hash_equal(&walk.at.id, id)
               : header_index_is_best(chain->index, &(struct header_ref){height, *id});
}

bool header_chain_id_at(const struct header_chain *chain, const struct header_node *tip,
                        int64_t height, struct hash256 *id)
{
    struct descent walk = {.chain = chain};
    uint8_t bytes[HEADER_SIZE];
    struct buffer header;
    if (height == chain->anchor->height)
        tip = chain->anchor;
    if (!descend(tip, height, &walk))
        return false;
    *id = walk.at.id;
    if (walk.at.height == height)
        return true;
    buffer_init_fixed(&header, bytes, sizeof(bytes));
    if (header_store_read_best(chain, height, 1, &header) == 0)
        return false;
    header_id(bytes, id);
    return true;
}

size_t header_chain_locator(const struct header_chain *chain, struct hash256 *ids, size_t ids_max)
{
    int64_t heights[LOCATOR_HEIGHTS_MAX];
    size_t max = ids_max < LOCATOR_HEIGHTS_MAX ? ids_max : LOCATOR_HEIGHTS_MAX;
    size_t count = locator_heights(chain->best->height, chain->anchor->height, heights, max);
    size_t found = 0;
    for (size_t i = 0; i < count; i++)
        found += header_chain_id_at(chain, chain->best, heights[i], &ids[found]) ? 1 : 0;
    return found;
}

// A branch: the best chain up to `fork`, then the headers in `side`.
struct coin_branch {
    int64_t height, fork;
    struct buffer side; // newest first
};

static const uint8_t *side_header(const struct coin_branch *branch, int64_t height)
{
    return branch->side.data + (size_t)(branch->height - height) * HEADER_SIZE;
}

static bool trace_branch(const struct header_chain *chain, const struct hash256 *tip,
                         struct coin_branch *branch)
{
    struct descent walk = {.chain = chain, .at.id = *tip};
    if (chain->unmarked.height != 0 || !header_index_find(chain->index, 0, &walk.at))
        return false;
    branch->height = walk.at.height;
    while (!is_best(&walk)) {
        if (!step_down(&walk, &branch->side))
            return false;
    }
    branch->fork = walk.at.height;
    return !branch->side.failed;
}

// The height of the last header of the branch that the sender of the locator has.
static int64_t common_height(const struct header_chain *chain, const struct coin_branch *branch,
                             const struct locator *locator)
{
    for (size_t i = 0; i < locator->count; i++) {
        struct header_ref ref = {.id = locator->ids[i]};
        struct hash256 id;
        if (!header_index_find(chain->index, 0, &ref))
            continue;
        if (header_index_is_best(chain->index, &ref))
            return ref.height < branch->fork ? ref.height : branch->fork;
        if (ref.height <= branch->fork || ref.height > branch->height)
            continue;
        header_id(side_header(branch, ref.height), &id);
        if (hash_equal(&id, &ref.id))
            return ref.height;
    }
    return chain->anchor->height;
}

// Appends the best chain from height first to last. out has room. Returns the number of headers.
static size_t append_best(const struct header_chain *chain, int64_t first, int64_t last,
                          struct buffer *out)
{
    size_t count = (size_t)(last - first + 1);
    size_t left = count;
    const struct header_node *node = header_node_ancestor(chain->best, last);
    for (; left > 0 && node != NULL; node = node->parent)
        memcpy(out->data + out->size + --left * HEADER_SIZE, node->bytes, HEADER_SIZE);
    size_t read = header_store_read_best(chain, first, left, out);
    if (read < left)
        return read;
    out->size += (count - left) * HEADER_SIZE;
    return count;
}

static size_t append_branch(const struct header_chain *chain, const struct coin_branch *branch,
                            int64_t first, size_t count_max, struct buffer *out)
{
    size_t room = (out->size_max - out->size) / HEADER_SIZE;
    size_t count = (size_t)(branch->height - first + 1);
    count = count < count_max ? count : count_max;
    count = count < room ? count : room;
    if (count == 0 || !buffer_reserve(out, count * HEADER_SIZE))
        return 0;
    int64_t last = first + (int64_t)count - 1;
    int64_t next = first;
    if (first <= branch->fork)
        next += (int64_t)append_best(chain, first, last < branch->fork ? last : branch->fork, out);
    for (; next > branch->fork && next <= last; next++)
        write_bytes(out, side_header(branch, next), HEADER_SIZE);
    return (size_t)(next - first);
}

size_t header_chain_after(const struct header_chain *chain, const struct hash256 *wanted,
                          const struct locator *locator, size_t count_max, struct buffer *out)
{
    struct coin_branch branch;
    size_t count = 0;
    buffer_init(&branch.side, SIZE_MAX);
    if (trace_branch(chain, wanted != NULL ? wanted : &chain->best->id, &branch)) {
        int64_t first = common_height(chain, &branch, locator) + 1;
        // A peer that has descendants of the wanted header has lost it to damage.
        if (wanted != NULL && first > branch.height && branch.height > chain->anchor->height)
            first = branch.height;
        count = append_branch(chain, &branch, first, count_max, out);
    }
    buffer_clear(&branch.side);
    return count;
}
