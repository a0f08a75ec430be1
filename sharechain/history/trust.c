// Data accepted on trust in a chain that starts at the base of a proven one (beside.c). Skeletons
// prove the work of old links but not their credits, and the coinbases above the root depend on
// those credits. From the root up:
//
//   links up to whole_from   bodies are read, so that later links cannot credit the same grains
//                            again. Grains are not requested, so the credits are unknown
//   links up to trusted_to   fully checked, except coinbases whose window reaches below whole_from.
//                            Those are accepted only while the chain is fetched beside the own one
//   all later links          fully checked
//
// A window is whole if all its credits are known. The coinbases with a whole window confirm the
// trusted data, before the chain replaces the own one. Data from the own disk was checked before it
// was written; after a restart the first links after the root are treated as above. The other chain
// keeps its trusted_to, and is still confirmed before it replaces the own one.
#include <string.h>
#include "sharechain/state.h"

uint32_t sharechain_whole_from(const struct sharechain *chain)
{
    return chain->trust.whole_from;
}

uint32_t sharechain_trusted_to(const struct sharechain *chain)
{
    return chain->trust.trusted_to;
}

bool trusts_body(const struct sharechain *chain, const struct link *anchor)
{
    return anchor->height < chain->trust.whole_from;
}

bool trusts_coinbase(const struct sharechain *chain, const struct link *anchor)
{
    return chain->is_loading || anchor->height < chain->trust.trusted_to;
}

// The skeleton proves the share_info of a link, with its body_root, where the coinbase cannot.
enum verdict trust_check_link(const struct sharechain *chain, const struct copy *copy)
{
    const struct share_info *info = &copy->share->info;
    struct skeleton skeleton;
    if (chain->is_loading || !target_bits_are_met(&copy->pow, info->link_bits))
        return VERDICT_VALID;
    struct buffer buffer = BUFFER_ON_STACK(SKELETON_SIZE_MAX);
    enum found found = old_skeleton(chain, info->link_height, &buffer);
    if (found != FOUND_YES)
        return found == FOUND_LATER ? VERDICT_LATER : VERDICT_VALID;
    if (!skeleton_decode(chain->pool, buffer.data, buffer.size, &skeleton) ||
        memcmp(skeleton.header, copy->share->header, HEADER_SIZE) != 0)
        return VERDICT_VALID; // a link that lost its race
    struct hash256 hash = share_info_hash(info);
    struct hash256 proven = share_info_hash(&skeleton.info);
    return hash_equal(&hash, &proven) ? VERDICT_VALID : VERDICT_INVALID;
}

// True if the grains that a child of the link at this height may credit have whole windows.
static bool is_checkable(const struct sharechain *chain, uint32_t height)
{
    if (height < (uint64_t)chain->trust.whole_from + chain->pool->horizon)
        return false;
    struct link *late = best_at(chain, height - chain->pool->horizon);
    return link_window_is_whole(chain, link_epoch(late, late->tip));
}

uint32_t sharechain_checkable_from(const struct sharechain *chain)
{
    uint32_t low = chain->root->height;
    uint32_t high = chain->best->height;
    if (chain->root == chain->genesis)
        return 0;
    if (!is_checkable(chain, high))
        return high + 1;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (is_checkable(chain, middle))
            high = middle;
        else
            low = middle + 1;
    }
    return high;
}

static void early_clear(struct sharechain *chain)
{
    map_free(chain->trust.early);
    chain->trust.early = nullptr;
}

void trust_clear(struct sharechain *chain)
{
    early_clear(chain);
    chain->trust = (struct trust){};
}

// Drops inclusions by removed links. Above whole_from none are left to keep.
static void early_forget(struct sharechain *chain)
{
    struct map *early = chain->trust.early;
    size_t cursor = 0;
    struct inclusion *inclusions;
    if (chain->root->height >= chain->trust.whole_from) {
        early_clear(chain);
        return;
    }
    while (early != nullptr && (inclusions = map_next(early, &cursor)) != nullptr) {
        const struct hash256 id = map_current_key(early, cursor);
        inclusions_forget_dead(&inclusions);
        if (inclusions != nullptr)
            map_set(early, &id, inclusions);
        else
            map_remove(early, &id);
    }
}

void trust_follow_root(struct sharechain *chain)
{
    uint32_t height = chain->root->height;
    if (chain->trust.whole_from < height)
        chain->trust.whole_from = height;
    early_forget(chain);
}
