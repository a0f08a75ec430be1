// Another chain, fetched beside the own one (protocol section 9). It is a second struct sharechain
// whose root is the base of a proven chain; trust.c describes what it accepts unchecked. The own
// chain stays whole until the other one replaces it, unless it is dead and the disk is full.
//
// The records of each chain have a generation of their own, which its saved root names. After a
// stop at any time, the next start restores both chains and removes the records of all others.
#include "sharechain/state.h"

#define HANDED_AT_ONCE 256 // skeletons

struct sharechain *sharechain_other(const struct sharechain *chain)
{
    return chain->home->other;
}

void sharechain_other_discard(struct sharechain *chain)
{
    struct sharechain *other = chain->home->other;
    if (other == nullptr)
        return;
    chain->home->other = nullptr;
    root_save_other(chain);
    old_release(other);
    tidy_add_retired(&chain->home->tidy, other);
}

void sharechain_other_set_used(struct sharechain *chain, struct wall_time time)
{
    chain->home->other_used = time;
    root_save_other(chain);
}

struct wall_time sharechain_other_used(const struct sharechain *chain)
{
    return chain->home->other_used;
}

bool sharechain_can_continue(const struct sharechain *chain)
{
    return !chain->is_damaged && chain->old_segments_count < OLD_SEGMENTS_MAX;
}

static enum found root_from_proof(struct sharechain *other, const struct sharechain_start *start)
{
    const struct trail_link *root = trail_find(start->trail, start->height);
    const struct trail_link *anchor = trail_find(start->trail, (int64_t)start->height - 1);
    const struct trail_link *child = trail_find(start->trail, (int64_t)start->height + 1);
    if (root == nullptr || child == nullptr)
        return FOUND_NO;
    struct root_spec spec = {
        .height = start->height,
        .work = root->work,
        .anchor_time = anchor == nullptr ? 0 : anchor->time,
        .child_bits = child->bits,
        .tip = root->tip,
        .serial = start->serial,
    };
    other->trust.trusted_to = start->trail->first + (uint32_t)start->trail->count - 1;
    return root_make(other, &spec);
}

// The old links of the other chain are the own ones up to `above`, then those of its proof.
static void segments_make(struct sharechain *other, const struct sharechain *own, uint32_t above,
                          uint32_t serial)
{
    size_t count = 0;
    for (; count < own->old_segments_count && own->old_segments[count].above < above; count++)
        other->old_segments[count] = own->old_segments[count];
    other->old_segments[count] = (struct old_segment){.above = above, .serial = serial};
    other->old_segments_count = count + 1;
}

enum found sharechain_other_begin(struct sharechain *chain, const struct sharechain_start *start)
{
    struct chain_home *home = chain->home;
    const struct link *common = find_entry_link(chain, &start->from);
    bool is_continued = chain->pool->version < 3 && !hash_equal(&start->from, &chain->pool->id);
    sharechain_other_discard(chain);
    if (chain->store == nullptr ||
        (is_continued && (common == nullptr || !sharechain_can_continue(chain))))
        return FOUND_NO;
    struct sharechain *other = chain_new_beside(chain);
    enum found found = start->height > 0 ? root_from_proof(other, start) : FOUND_YES;
    if (found != FOUND_YES) {
        sharechain_free_one(other);
        return found;
    }
    home->other = other;
    home->common = start->from;
    home->common_height = is_continued ? common->height : 0;
    home->handed_to = 0;
    other->last_record = (uint64_t)++home->generation_last << GENERATION_SHIFT;
    segments_make(other, chain, home->common_height, start->serial);
    sharechain_other_set_used(chain, (struct wall_time){});
    return FOUND_YES;
}

bool beside_awaits_skeletons(const struct chain_home *home)
{
    return home->other != nullptr && home->handed_to < home->common_height;
}

// If the other chain continues the own one, it needs the skeletons of their common links. Each call
// stores the next batch of them by height (old.c).
void beside_copy_skeletons(struct sharechain *chain)
{
    struct chain_home *home = chain->home;
    const struct link *common = find_entry_link(chain, &home->common);
    enum found on_best = common != nullptr ? found_if(link_is_ancestor(common, chain->best))
                                           : old_is_at(chain, home->common_height, &home->common);
    if (chain->is_damaged || on_best == FOUND_NO)
        sharechain_other_discard(chain);
    if (on_best != FOUND_YES)
        return;
    if (home->handed_to < chain->root->height)
        home->handed_to = chain->root->height;
    for (size_t i = 0; i < HANDED_AT_ONCE && beside_awaits_skeletons(home); i++) {
        uint32_t height = home->handed_to + 1;
        struct buffer buffer = BUFFER_ON_STACK(SKELETON_SIZE_MAX);
        if (skeleton_at(chain, height, &buffer) != FOUND_YES)
            return;
        sharechain_proof_put(chain, old_serial(chain, height), height,
                             &(struct bytes_view){buffer.data, buffer.size});
        home->handed_to = height;
    }
}

uint32_t sharechain_other_depth(const struct sharechain *chain)
{
    const struct sharechain *other = chain->home->other;
    uint32_t common = chain->home->common_height;
    // Usually the chains have nothing in common, or all but the newest own links.
    for (uint32_t height = chain->best->height; height > chain->root->height; height--) {
        if (height <= common ||
            (height >= other->root->height && height <= other->best->height &&
             hash_equal(&best_at(chain, height)->entry->id, &best_at(other, height)->entry->id)))
            return chain->best->height - height;
    }
    return chain->best->height - chain->root->height;
}

// Swaps the contents of the two structs, so that the callers' pointer to the own chain stays valid.
static void exchange(struct sharechain *own, struct sharechain *other)
{
    struct sharechain before = *own;
    *own = *other;
    *other = before;
    own->events = before.events;
    other->events = (struct sharechain_events){.context = nullptr};
    own->queue_last = &own->queue_first;
    other->queue_last = &other->queue_first;
}

static bool may_exchange(const struct chain_home *home)
{
    return !home->is_root_kept && !beside_awaits_skeletons(home);
}

static void announce_replacement(struct sharechain *chain, uint32_t depth)
{
    changes_count(chain, depth, true);
    const struct new_tip tip = {
        .id = *link_id(chain, chain->best), .depth = depth, .is_replaced = true};
    if (chain->events.tip_changed != nullptr)
        chain->events.tip_changed(chain->events.context, &tip);
}

bool sharechain_replace(struct sharechain *chain)
{
    struct chain_home *home = chain->home;
    struct sharechain *former = home->other;
    if (!may_exchange(home))
        return false;
    uint32_t depth = sharechain_other_depth(chain);
    // Queue the skeletons of both chains for old_sweep, which keeps those of the new own chain.
    old_release(chain);
    old_release(former);
    exchange(chain, former);
    home->other = nullptr;
    tidy_add_retired(&chain->home->tidy, former);
    chain->trust.trusted_to = 0;
    root_save(chain);
    root_save_other(chain);
    store_flush(chain->store);
    announce_replacement(chain, depth);
    return true;
}

bool sharechain_is_in_the_way(const struct sharechain *chain)
{
    const struct sharechain *other = chain->home->other;
    return other != nullptr && chain->best != chain->genesis &&
           store_is_nearly_full(chain->store) && other->best->height > other->trust.whole_from &&
           !level_is_below(link_tip_level(best_at(other, other->trust.whole_from)),
                           link_tip_level(chain->best));
}

bool sharechain_drop_own(struct sharechain *chain)
{
    struct chain_home *home = chain->home;
    if (!may_exchange(home))
        return false;
    uint32_t depth = sharechain_other_depth(chain);
    struct sharechain *former = chain_new_beside(chain);
    old_release(chain);
    exchange(chain, former);
    tidy_add_retired(&chain->home->tidy, former);
    // In versions 1 and 2, the other chain has taken over the skeletons of the former serials.
    segments_make(chain, former, 0, ++home->serial_last);
    chain->last_record = (uint64_t)++home->generation_last << GENERATION_SHIFT;
    home->common_height = 0;
    root_save_other(chain);
    root_save(chain);
    announce_replacement(chain, depth);
    return true;
}

bool sharechain_frees_room(const struct sharechain *chain)
{
    return tidy_has_records(&chain->home->tidy) && store_is_nearly_full(chain->store);
}
