// Pruning (protocol section 9, History). The root moves up the best chain. Links below it, their
// side branches and the shares anchored on them are removed from memory and store. In versions 1
// and 2, the skeletons of the best chain remain.
//
// Memory use therefore follows the payout windows, not the age of the pool. The new root is saved
// before anything is removed, so a crash leaves too much data, never too little.
#include <stdlib.h>
#include "sharechain/state.h"

#define PRUNE_LINKS_MIN 64 // fewer are not worth rebuilding the caches
// Extra links that are kept for new nodes. Such nodes estimate windows by work, which differs from
// credits; for a short window they may request up to this many links more.
#define LUCK_LINKS   96
#define KEPT_MARGINS 4  // time for a new node to fetch what it has proven
#define KEPT_WINDOWS 10 // versions 1 and 2

// The oldest epoch that a share may still need: a grain can be included for one horizon, by a link
// that lost and is itself included within another horizon. nullptr: the chain is too short.
static struct link *oldest_epoch(struct sharechain *chain)
{
    uint32_t late_links = 2 * (uint32_t)chain->pool->horizon;
    if (chain->best->height < chain->root->height + late_links)
        return nullptr;
    struct link *anchor = link_ancestor(chain->best, chain->best->height - late_links);
    return link_epoch(anchor, anchor->tip);
}

// The highest root that leaves what versions 1 and 2 need; 0: none yet. They need
//
//   - two whole windows, that of the tip's epoch and the one before it, and half of another for new
//     nodes, which estimate windows by work and need time to fetch them;
//   - the window that pays late grains, and one more. Without it neither a new node nor this one
//     after a restart could check them.
static uint32_t highest_root(struct sharechain *chain)
{
    struct link *epoch = link_epoch(chain->best, chain->best->tip);
    uint32_t low = link_window_low(chain, epoch);
    struct link *before = link_ancestor(epoch, low - 1);
    // If this window is whole, so is that of the epoch, which follows it.
    if (!link_window_is_whole(chain, before))
        return 0;
    struct link *oldest = oldest_epoch(chain);
    if (oldest == nullptr || !link_window_is_whole(chain, oldest))
        return 0;
    int64_t second = link_window_low(chain, before);
    int64_t window = low - second;
    int64_t wanted = second - window / 2;
    if (wanted > link_window_low(chain, oldest) - window)
        wanted = link_window_low(chain, oldest) - window;
    wanted -= history_margin(chain->pool) + LUCK_LINKS + 1;
    // Not positive if one of the windows reaches link 0.
    return wanted > 0 ? (uint32_t)wanted : 0;
}

// The highest link with the work of KEPT_WINDOWS windows after it; 0 if there is none.
static uint32_t windows_behind(const struct sharechain *chain)
{
    bool overflowed = false;
    struct u256 wanted = sharechain_window_wanted(chain, chain->best->tip);
    wanted = u256_multiply_u64(&wanted, KEPT_WINDOWS, &overflowed);
    if (overflowed || u256_compare(&chain->best->work, &wanted) < 0)
        return 0;
    struct u256 bound = u256_subtract(&chain->best->work, &wanted);
    const struct link *at = chain->best;
    while (at->parent != nullptr && u256_compare(&at->work, &bound) > 0)
        at = u256_compare(&at->skip->work, &bound) > 0 ? at->skip : at->parent;
    return at->height;
}

static struct level tip_level_at(const void *context, int64_t height)
{
    return link_tip_level(best_at(context, (uint32_t)height));
}

static int64_t below(const void *context, int64_t height, struct level tip_level)
{
    return link_last_with_tip_at_most(best_at(context, (uint32_t)height), tip_level)->height;
}

// The height up to which links can be pruned.
static int64_t wanted_root(struct sharechain *chain)
{
    const struct link_history history = {chain, chain->root->height, tip_level_at, below};
    int64_t behind = chain->best->height - (int64_t)KEPT_MARGINS * history_margin(chain->pool);
    int64_t base = history_base(chain->pool, &history, behind);
    if (chain->pool->version >= 3)
        return base;
    int64_t by_work = windows_behind(chain);
    int64_t highest = highest_root(chain);
    by_work = by_work < highest ? by_work : highest;
    return by_work > base ? by_work : base;
}

static void entry_drop(struct sharechain *chain, struct entry *entry)
{
    persist_drop(chain, entry);
    loose_remove(chain, entry);
    map_remove(chain->entries, &entry->id);
    script_release(chain, entry->script);
    if (entry->aux_script != SCRIPT_NONE)
        script_release(chain, entry->aux_script);
    entry_free(chain, entry);
}

static struct link *bury(struct link *link, struct link *others)
{
    link->is_dead = true;
    link->dead_next = others;
    return link;
}

// Removes the shares anchored on a dead link, except `spared`. Links among them are inserted into
// the dead list after `last`. Returns the new `last`.
static struct link *anchored_drop(struct sharechain *chain, struct link *dead, struct link *last,
                                  const struct entry *spared)
{
    struct link *end = last->dead_next;
    struct entry *entry = dead->anchored;
    dead->anchored = nullptr;
    while (entry != nullptr) {
        struct entry *following = entry->anchored_next;
        struct link *link = entry->link;
        if (entry != spared && link != nullptr) {
            last->dead_next = bury(link, end);
            last = link;
        }
        if (entry != spared)
            entry_drop(chain, entry);
        entry = following;
    }
    return last;
}

// Removes a link of the best chain and everything built on it except `next`. Adds the removed links
// to the list `dead`.
static struct link *link_drop(struct sharechain *chain, struct link *first, const struct link *next,
                              struct link *dead)
{
    struct link *last = bury(first, dead);
    for (struct link *at = first; at != dead; at = at->dead_next)
        last = anchored_drop(chain, at, last, next->entry);
    return first;
}

// Removes the dead links from chain->links, and repairs skip pointers that lead below the root.
// Parents come before their children.
static void links_compact(struct sharechain *chain)
{
    size_t kept = 0;
    for (size_t i = 0; i < chain->links_count; i++) {
        struct link *link = chain->links[i];
        if (link->is_dead)
            continue;
        chain->links[kept++] = link;
        if (link != chain->root && link->skip->is_dead)
            link_set_skip(chain, link);
    }
    chain->links_count = kept;
}

// A removed side branch may be higher than the new root, and may credit shares that stay.
static void inclusions_mend(struct sharechain *chain, const struct link *dead)
{
    uint32_t highest = 0;
    for (; dead != nullptr; dead = dead->dead_next)
        highest = dead->height > highest ? dead->height : highest;
    for (size_t i = 0; i < chain->links_count; i++) {
        struct link *link = chain->links[i];
        struct entry *entry = link->height < highest ? link->anchored : nullptr;
        for (; entry != nullptr; entry = entry->anchored_next)
            inclusions_forget_dead(&entry->inclusions);
    }
}

static void credits_free(struct sharechain *chain, struct link *link)
{
    for (uint32_t i = 0; i < link->credits_count; i++)
        script_release(chain, link->credits[i].script);
    free(link->credits);
    link->credits = nullptr;
    link->credits_count = 0;
}

void caches_forget(struct sharechain *chain)
{
    plans_clear(chain);
    prefixes_clear(chain);
    window_clear(&chain->window);
}

// Summing up a window again takes longer than pruning, so it stays if its links do.
static void caches_follow_root(struct sharechain *chain)
{
    const struct window *window = &chain->window;
    plans_clear(chain);
    prefixes_clear(chain);
    if (window->head != nullptr && (window->head->is_dead || window->low <= chain->root->height))
        window_clear(&chain->window);
}

// Stores the skeletons that stay, up to that of the new root. Must happen before anything is
// removed. Changes nothing if one is missing, or is still being read from the disk.
static enum found skeletons_put(struct sharechain *chain, uint32_t height)
{
    uint32_t first = chain->pool->version >= 3 ? height : chain->root->height + 1;
    size_t count = height + 1 - first;
    struct buffer all = buffer_init(count * (2 + SKELETON_SIZE_MAX));
    enum found found = sharechain_skeletons_from(chain, first, count, &all);
    if (found == FOUND_YES && skeletons_count(&all) < count)
        found = FOUND_NO;
    struct reader reader = reader_init(all.data, all.size);
    for (uint32_t h = first; found == FOUND_YES && h <= height; h++) {
        struct bytes_view skeleton = {.size = read_u16(&reader)};
        skeleton.data = read_view(&reader, skeleton.size);
        sharechain_proof_put(chain, old_serial(chain, h), h, &skeleton);
    }
    buffer_clear(&all);
    return found;
}

// Copies that wait for links below the root would wait for ever.
static void copies_forget(struct sharechain *chain)
{
    size_t cursor = 0;
    struct waiting_copy *waiting;
    while ((waiting = map_next(chain->copies, &cursor)) != nullptr) {
        if (waiting->share.info.link_height <= chain->root->height)
            waiting_copy_free(chain, waiting);
    }
}

// Makes the link at this height of the best chain the root.
static void root_move(struct sharechain *chain, uint32_t height)
{
    struct link *old = chain->root;
    struct link *root = best_at(chain, height);
    uint32_t anchor_time = root->parent->time;
    chain->root = root;
    root_set_below(chain, anchor_time);
    root_save(chain);
    for (uint32_t h = old->height; chain->pool->version >= 3 && h < height; h++)
        old_remove(chain, h);
    struct link *dead = nullptr;
    // The old root has an entry without a stored share. Link 0 has neither.
    if (old->entry != nullptr)
        entry_drop(chain, old->entry);
    for (struct link *link = old; link != root; link = best_at(chain, link->height + 1)) {
        struct link *next = best_at(chain, link->height + 1);
        dead = link_drop(chain, link, next, dead);
        if (next != root)
            entry_drop(chain, next->entry);
    }
    persist_drop(chain, root->entry);
    root->entry->record = 0;
    root->entry->anchor = chain->below;
    root->entry->inclusions = nullptr;
    root->parent = nullptr;
    root->skip = nullptr;
    credits_free(chain, root);
    caches_follow_root(chain);
    links_compact(chain);
    inclusions_mend(chain, dead);
    trust_follow_root(chain);
    copies_forget(chain);
    while (dead != nullptr) {
        struct link *next = dead->dead_next;
        credits_free(chain, dead);
        if (dead != chain->genesis)
            free(dead);
        dead = next;
    }
}

void sharechain_keep_root(struct sharechain *chain, bool is_kept)
{
    chain->home->is_root_kept = is_kept;
}

size_t sharechain_prune(struct sharechain *chain, size_t links_max)
{
    int64_t wanted = chain->store == nullptr || chain->home->is_root_kept ? 0 : wanted_root(chain);
    uint32_t height = chain->root->height;
    chain->home->wants_prune = false;
    if (wanted < (int64_t)height + PRUNE_LINKS_MIN)
        return 0;
    size_t count = (size_t)(wanted - height);
    if (count > links_max)
        count = links_max;
    enum found found = skeletons_put(chain, height + (uint32_t)count);
    chain->home->wants_prune = found != FOUND_NO;
    if (found != FOUND_YES)
        return 0;
    root_move(chain, height + (uint32_t)count);
    return count;
}

static int64_t lower(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

// The lowest header to which a link or a share points. The anchor header always stays.
static int64_t lowest_header(const struct sharechain *chain)
{
    const struct link *root = chain->root;
    return lower(chain->fallen_header, root == chain->genesis
                                           ? chain->first_header
                                           : lower(root->tip->height, root->entry->prev->height));
}

void prune_headers(struct sharechain *chain, int64_t height)
{
    if (chain->home->other != nullptr)
        height = lower(height, lowest_header(chain->home->other));
    header_chain_keep_from(chain->headers, lower(height, lowest_header(chain)));
}
