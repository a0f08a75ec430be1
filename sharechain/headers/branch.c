// Follows branches of coin headers, in memory or not: the best chain, ancestors, locators and
// answers to peers. The index marks the best chain, so only side branches are read header by
// header.
#include <string.h>
#include "sharechain/headers/state.h"
#include "sharechain/rules/locator.h"

#define READS_MAX 256 // of single headers in one call

struct descent {
    const struct header_chain *chain;
    struct header_ref at;
    size_t reads;
};

// Moves to the parent, and appends the header that was left to `passed` (may be nullptr). Returns
// FOUND_NO if that header's record is damaged, or the walk has used up its reads.
static enum found step_down(struct descent *walk, struct buffer *passed)
{
    struct header_node stored;
    const struct header_node *node = map_find(walk->chain->cache->nodes, &walk->at.id);
    if (node == nullptr) {
        enum found found = walk->reads++ < READS_MAX
                               ? header_store_get(walk->chain, &walk->at, &stored)
                               : FOUND_NO;
        if (found != FOUND_YES)
            return found;
        node = &stored;
    }
    if (passed != nullptr)
        write_bytes(passed, node->bytes, HEADER_SIZE);
    walk->at = (struct header_ref){node->height - 1, header_prev_of(node->bytes)};
    return FOUND_YES;
}

static bool is_best(const struct descent *walk)
{
    return walk->at.height <= walk->chain->anchor->height ||
           header_index_is_best(walk->chain->index, &walk->at);
}

// Returns true if the walk has reached a header that is marked as best together with all its
// ancestors. A mark that an interrupted walk has left does not guarantee that.
static bool is_at_fork(const struct descent *walk)
{
    const struct header_chain *chain = walk->chain;
    return is_best(walk) &&
           (walk->at.height > chain->unmarked.height || walk->at.height <= chain->marks_valid_to);
}

// Marks `from` and its ancestors as the best chain in the index, down to the fork. If the walk
// stops early, chain->unmarked records where it has to continue.
static void mark_down(struct header_chain *chain, struct header_ref from)
{
    struct descent walk = {chain, from, 0};
    enum found found = FOUND_YES;
    while (found == FOUND_YES && !is_at_fork(&walk)) {
        struct header_ref ref = walk.at;
        found = step_down(&walk, nullptr);
        if (found == FOUND_YES)
            header_index_set_best(chain->index, &ref);
    }
    if (found != FOUND_YES) {
        if (chain->unmarked.height == 0 || walk.at.height < chain->marks_valid_to)
            chain->marks_valid_to = walk.at.height;
        chain->unmarked = walk.at;
        chain->can_resume_marking = found == FOUND_LATER || walk.reads > READS_MAX;
    } else if (walk.at.height <= chain->unmarked.height) {
        chain->unmarked.height = 0;
    }
    header_store_save_index(chain);
}

void header_branch_resume(struct header_chain *chain)
{
    if (chain->unmarked.height != 0)
        mark_down(chain, chain->unmarked);
}

void header_branch_switch(struct header_chain *chain, int64_t old_height)
{
    for (int64_t height = old_height; height > chain->best->height; height--)
        header_index_clear_best(chain->index, height);
    mark_down(chain, header_ref_of(chain->best));
}

// Walks from tip down to this height, or until it joins the best chain, which the index covers.
static enum found descend(const struct header_node *tip, int64_t height, struct descent *walk)
{
    if (height > tip->height || height < walk->chain->anchor->height)
        return FOUND_NO;
    const struct header_node *node = header_node_ancestor(tip, height);
    walk->at = header_ref_of(node != nullptr ? node : tip);
    while (walk->at.height > height && !is_best(walk)) {
        enum found found = step_down(walk, nullptr);
        if (found != FOUND_YES)
            return found;
    }
    int64_t unmarked = walk->chain->unmarked.height;
    return walk->at.height == height || height > unmarked || unmarked == 0 ? FOUND_YES
                                                                           : FOUND_LATER;
}

enum found header_chain_is_on_branch(const struct header_chain *chain,
                                     const struct header_node *tip, int64_t height,
                                     const struct hash256 *id)
{
    struct descent walk = {.chain = chain};
    enum found found = descend(tip, height, &walk);
    if (found != FOUND_YES)
        return found;
    bool is_there = walk.at.height == height
                        ? hash_equal(&walk.at.id, id)
                        : header_index_is_best(chain->index, &(struct header_ref){height, *id});
    return found_if(is_there);
}

enum found header_chain_id_at(const struct header_chain *chain, const struct header_node *tip,
                              int64_t height, struct hash256 *id)
{
    struct descent walk = {.chain = chain};
    if (height == chain->anchor->height)
        tip = chain->anchor;
    enum found found = descend(tip, height, &walk);
    *id = walk.at.id;
    if (found != FOUND_YES || walk.at.height == height)
        return found;
    struct buffer header = BUFFER_ON_STACK(HEADER_SIZE);
    found = header_store_read_best(chain, height, 1, &header);
    if (found == FOUND_YES)
        *id = header_id(header.data);
    return found;
}

// Any ids of the best chain make a locator, so one that the disk has not returned yet is left out.
// The recent ones and the anchor header are in memory.
size_t header_chain_locator(const struct header_chain *chain, struct hash256 *ids, size_t ids_max)
{
    int64_t heights[LOCATOR_HEIGHTS_MAX];
    size_t max = ids_max < LOCATOR_HEIGHTS_MAX ? ids_max : LOCATOR_HEIGHTS_MAX;
    size_t count = locator_heights(chain->best->height, chain->anchor->height, heights, max);
    size_t found = 0;
    for (size_t i = 0; i < count; i++)
        found += header_chain_id_at(chain, chain->best, heights[i], &ids[found]) == FOUND_YES;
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

static enum found trace_branch(const struct header_chain *chain, const struct hash256 *tip,
                               struct coin_branch *branch)
{
    struct descent walk = {.chain = chain, .at.id = *tip};
    if (!header_index_find(chain->index, 0, &walk.at))
        return FOUND_NO;
    if (chain->unmarked.height != 0)
        return FOUND_LATER;
    branch->height = walk.at.height;
    while (!is_best(&walk)) {
        enum found found = step_down(&walk, &branch->side);
        if (found != FOUND_YES)
            return found;
    }
    branch->fork = walk.at.height;
    return found_if(!branch->side.failed);
}

// The height of the last header of the branch that the sender of the locator has.
static int64_t common_height(const struct header_chain *chain, const struct coin_branch *branch,
                             const struct locator *locator)
{
    for (size_t i = 0; i < locator->count; i++) {
        struct header_ref ref = {.id = locator->ids[i]};
        if (!header_index_find(chain->index, 0, &ref))
            continue;
        if (header_index_is_best(chain->index, &ref))
            return ref.height < branch->fork ? ref.height : branch->fork;
        if (ref.height <= branch->fork || ref.height > branch->height)
            continue;
        struct hash256 id = header_id(side_header(branch, ref.height));
        if (hash_equal(&id, &ref.id))
            return ref.height;
    }
    return chain->anchor->height;
}

// Appends the best chain from height first to last. out has room. False if it ends early.
static bool append_best(const struct header_chain *chain, int64_t first, int64_t last,
                        struct buffer *out)
{
    size_t count = (size_t)(last - first + 1);
    size_t left = count;
    const struct header_node *node = header_node_ancestor(chain->best, last);
    for (; left > 0 && node != nullptr; node = node->parent)
        memcpy(out->data + out->size + --left * HEADER_SIZE, node->bytes, HEADER_SIZE);
    if (header_store_read_best(chain, first, left, out) != FOUND_YES)
        return false;
    out->size += (count - left) * HEADER_SIZE;
    return true;
}

static enum found append_branch(const struct header_chain *chain, const struct coin_branch *branch,
                                int64_t first, size_t count_max, struct buffer *out)
{
    size_t room = (out->size_max - out->size) / HEADER_SIZE;
    size_t count = (size_t)(branch->height - first + 1);
    count = count < count_max ? count : count_max;
    count = count < room ? count : room;
    if (count == 0 || !buffer_reserve(out, count * HEADER_SIZE))
        return FOUND_NO;
    int64_t last = first + (int64_t)count - 1;
    // A peer would treat a short answer as misbehaviour. So the answer is postponed while a header
    // is being read, and also until a damaged one is repaired.
    if (first <= branch->fork &&
        !append_best(chain, first, last < branch->fork ? last : branch->fork, out))
        return FOUND_LATER;
    for (int64_t next = first > branch->fork ? first : branch->fork + 1; next <= last; next++)
        write_bytes(out, side_header(branch, next), HEADER_SIZE);
    return FOUND_YES;
}

enum found header_chain_after(const struct header_chain *chain, const struct hash256 *wanted,
                              const struct locator *locator, size_t count_max, struct buffer *out)
{
    struct coin_branch branch;
    branch.side = buffer_init(SIZE_MAX);
    enum found found = trace_branch(chain, wanted != nullptr ? wanted : &chain->best->id, &branch);
    if (found == FOUND_YES) {
        int64_t first = common_height(chain, &branch, locator) + 1;
        // A peer that has descendants of the wanted header has lost it to damage.
        if (wanted != nullptr && first > branch.height && branch.height > chain->anchor->height)
            first = branch.height;
        found = append_branch(chain, &branch, first, count_max, out);
    }
    buffer_clear(&branch.side);
    return found;
}
