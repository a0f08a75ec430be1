// The best link: fork choice by cumulative work (protocol section 7), and in version 3 by recent
// work (section 9).
#include "node/base/memory.h"
#include "sharechain/state.h"

#define BEST_CAPACITY_FIRST 1024
// A daemon that is more levels than this behind the best header is down or still syncing.
#define DAEMON_BEHIND_MAX 144

void sharechain_set_daemon_tip(struct sharechain *chain, const struct header_node *tip)
{
    chain->home->daemon_height = tip != nullptr ? tip->height : -1;
    if (tip != nullptr)
        chain->home->daemon_level = header_level(tip);
}

static bool is_daemon_current(const struct sharechain *chain)
{
    struct level best = header_level(header_chain_best(chain->headers));
    return chain->home->daemon_height >= 0 &&
           levels_above(best, chain->home->daemon_level) <= DAEMON_BEHIND_MAX;
}

struct level sharechain_coin_level(const struct sharechain *chain)
{
    return is_daemon_current(chain) ? chain->home->daemon_level
                                    : header_level(header_chain_best(chain->headers));
}

int64_t sharechain_coin_height(const struct sharechain *chain)
{
    return is_daemon_current(chain) ? chain->home->daemon_height
                                    : header_chain_best(chain->headers)->height;
}

static struct u256 work_of(uint32_t bits)
{
    struct u256 target = link_target_of(bits);
    return target_work(&target);
}

// Sets *work to the recent work of the chain that ends in `link`, as of this level. Returns false
// if the recent links reach back to the root, so that *work may be too low.
static bool recent_work(const struct sharechain *chain, struct link *link, struct level level,
                        struct u256 *work)
{
    struct level cut = history_cut(chain->pool, level);
    const struct link *old = link_last_with_tip_at_most(link, cut);
    *work = u256_subtract(&link->work, &old->work);
    if (old == chain->genesis || !level_is_below(cut, link_tip_level(old)))
        return true;
    struct u256 root = work_of(old->bits);
    *work = u256_add(work, &root);
    return false;
}

bool sharechain_work_at(const struct sharechain *chain, const struct hash256 *id,
                        struct level level, struct u256 *work)
{
    struct link *link = find_entry_link(chain, id);
    *work = link == nullptr ? u256_from_u64(0) : link->work;
    if (link == nullptr)
        return hash_equal(id, &chain->pool->id);
    return chain->pool->version < 3 || recent_work(chain, link, level, work);
}

// Positive if the chain of `a`, with `more` added, has more work than that of `b`.
static int compare_work(const struct sharechain *chain, struct link *a, const struct u256 *more,
                        struct link *b)
{
    struct u256 work_a, work_b;
    if (chain->pool->version >= 3) {
        struct level level = sharechain_coin_level(chain);
        recent_work(chain, a, level, &work_a);
        recent_work(chain, b, level, &work_b);
        work_a = u256_add(&work_a, more);
        int order = u256_compare(&work_a, &work_b);
        if (order != 0)
            return order;
    }
    work_a = u256_add(&a->work, more);
    return u256_compare(&work_a, &b->work);
}

bool link_is_better(const struct sharechain *chain, struct link *a, struct link *b)
{
    const struct u256 none = u256_from_u64(0);
    int order = compare_work(chain, a, &none, b);
    if (order != 0 || a->entry == nullptr || b->entry == nullptr)
        return order > 0;
    return target_hash_is_lower(&a->entry->id, &b->entry->id);
}

bool link_would_be_best(const struct sharechain *chain, struct link *anchor, uint32_t bits,
                        const struct hash256 *id)
{
    struct u256 work = work_of(bits);
    int order = compare_work(chain, anchor, &work, chain->best);
    return order > 0 || (order == 0 && target_hash_is_lower(id, link_id(chain, chain->best)));
}

// Makes `best` the tip, and writes it and its ancestors into the ring buffer best_chain. It stops
// before `kept`, an ancestor that the ring has already; nullptr writes all of them.
static void best_set(struct sharechain *chain, struct link *best, const struct link *kept)
{
    size_t count = (size_t)(best->height - chain->root->height) + 1;
    if (count > chain->best_capacity) {
        chain->best_capacity = BEST_CAPACITY_FIRST;
        while (chain->best_capacity < count)
            chain->best_capacity *= 2;
        chain->best_chain =
            memory_resize(chain->best_chain, chain->best_capacity, sizeof(struct link *));
        kept = nullptr;
    }
    for (struct link *link = best; link != kept; link = link->parent)
        chain->best_chain[link->height & (chain->best_capacity - 1)] = link;
    chain->best = best;
}

void best_reset(struct sharechain *chain)
{
    best_set(chain, chain->root, nullptr);
}

void changes_count(struct sharechain *chain, uint32_t depth, bool is_replaced)
{
    struct sharechain_changes *changes = &chain->home->changes;
    chain->home->wants_prune = true;
    if (chain->is_loading || depth <= (is_replaced ? 0 : SHARECHAIN_DEEP_FORK))
        return;
    changes->replacements += is_replaced;
    changes->deep_forks += !is_replaced;
    changes->links_left = depth;
}

struct sharechain_changes sharechain_changes(const struct sharechain *chain)
{
    return chain->home->changes;
}

void best_update(struct sharechain *chain, size_t first)
{
    struct link *old = chain->best;
    struct link *best = old;
    for (size_t i = first; i < chain->links_count; i++) {
        struct link *link = chain->links[i];
        bool is_on_best = link->height <= old->height && best_at(chain, link->height) == link;
        if (!is_on_best && link_is_better(chain, link, best))
            best = link;
    }
    if (best == old)
        return;
    struct link *common = link_common_ancestor(old, best);
    best_set(chain, best, common);
    loose_move(chain, old, best);
    const struct new_tip tip = {.id = *link_id(chain, best),
                                .depth = old->height - common->height,
                                .before = *link_id(chain, old),
                                .is_own = best->is_own};
    if (chain == chain->home->own)
        changes_count(chain, tip.depth, false);
    if (!chain->is_loading && chain->events.tip_changed != nullptr)
        chain->events.tip_changed(chain->events.context, &tip);
}
