// The tree of links: ancestors, epochs and payout windows. Skip pointers and the sum of credits in
// each link make searches logarithmic.
//
// Tip levels can fall along a chain of links, because a branch of the coin can have more work and
// fewer levels. Searches by tip level therefore use the lowest one between a link and its skip.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/pow/sha256.h"
#include "sharechain/rules/retarget.h"
#include "sharechain/state.h"

#define WINDOW_BITS_PERIOD 2016 // heights with the same b (section 8)

// Skip pointers: each link points back by a distance derived from its height, so that a walk to any
// ancestor takes a logarithmic number of steps. Like a skip list, without randomness.
static uint32_t clear_lowest_bit(uint32_t n)
{
    return n & (n - 1);
}

static uint32_t skip_height(uint32_t height)
{
    if (height < 2)
        return 0;
    // Odd heights jump less far, so that near and far ancestors are both reached quickly.
    return (height & 1) != 0 ? clear_lowest_bit(clear_lowest_bit(height - 1)) + 1
                             : clear_lowest_bit(height);
}

struct link *link_ancestor(struct link *link, uint32_t height)
{
    assert(height <= link->height);
    while (link->height > height) {
        if (link->skip != nullptr && link->skip->height >= height)
            link = link->skip;
        else
            link = link->parent;
    }
    return link;
}

bool link_is_ancestor(const struct link *ancestor, struct link *link)
{
    return ancestor->height <= link->height && link_ancestor(link, ancestor->height) == ancestor;
}

struct link *link_common_ancestor(struct link *a, struct link *b)
{
    if (a->height > b->height)
        a = link_ancestor(a, b->height);
    else
        b = link_ancestor(b, a->height);
    while (a != b) {
        if (a->skip != nullptr && a->skip != b->skip) { // equal heights: equal skip heights
            a = a->skip;
            b = b->skip;
        } else {
            a = a->parent;
            b = b->parent;
        }
    }
    return a;
}

struct link *link_last_with_tip_at_most(struct link *link, struct level level)
{
    while (level_is_below(level, link_tip_level(link)) && link->parent != nullptr) {
        if (link->skip != nullptr && level_is_below(level, link->skip_tip_min))
            link = link->skip;
        else
            link = link->parent;
    }
    return link;
}

// Section 8, epoch: the last link among A and its ancestors with level(tip) <= level(prev) - 6.
struct link *link_epoch(struct link *anchor, const struct header_node *prev)
{
    return link_last_with_tip_at_most(anchor, level_add(header_level(prev), -EPOCH_LEVELS));
}

void link_join(const struct sharechain *chain, struct link *link, struct link *parent)
{
    link->parent = parent;
    link->height = parent->height + 1;
    link_set_skip(chain, link);
}

void link_set_skip(const struct sharechain *chain, struct link *link)
{
    uint32_t height = skip_height(link->height);
    if (height < chain->root->height)
        height = chain->root->height;
    link->skip = link_ancestor(link->parent, height);
    // Find the lowest tip level from this link down to its skip target, excluding the target. The
    // ancestors' skip_tip_min values cover whole ranges of that path.
    struct level lowest = link_tip_level(link);
    struct link *at = link->parent;
    while (at != link->skip) {
        if (at->skip != nullptr && at->skip->height >= link->skip->height) {
            lowest = level_min(lowest, at->skip_tip_min);
            at = at->skip;
        } else {
            lowest = level_min(lowest, link_tip_level(at));
            at = at->parent;
        }
    }
    link->skip_tip_min = lowest;
}

// Section 8, window of E: the total credits that end it.
struct u256 sharechain_window_wanted(const struct sharechain *chain, const struct header_node *tip)
{
    struct u256 target = link_target_of(header_chain_plain_bits(chain->headers, tip));
    struct u256 work = target_work(&target);
    // The window counts the work of levels. k, the blocks per level, is taken at the header that
    // supplies the bits. That header can still be slow when the tip is fast.
    uint64_t k = pace_blocks_per_level(tip->pace, tip->height - tip->height % WINDOW_BITS_PERIOD);
    bool overflowed = false;
    struct u256 wanted = u256_multiply_u64(&work, k * chain->pool->window_multiple, &overflowed);
    if (overflowed)
        wanted = u256_max(); // more than all existing work: the window extends to link 1
    else
        wanted = u256_divide_u64(&wanted, 1000);
    return u256_is_zero(&wanted) ? u256_from_u64(1) : wanted;
}

// The highest ancestor of epoch such that the credits after it, up to epoch, reach `wanted`. The
// root if the chain has less.
static struct link *ancestor_with_credits_after(const struct sharechain *chain, struct link *epoch,
                                                const struct u256 *wanted)
{
    struct link *at = epoch->parent;
    if (u256_compare(&epoch->credits_to, wanted) < 0)
        return link_ancestor(epoch, chain->root->height);
    struct u256 bound = u256_subtract(&epoch->credits_to, wanted);
    while (u256_compare(&at->credits_to, &bound) > 0 && at->parent != nullptr) {
        if (at->skip != nullptr && u256_compare(&at->skip->credits_to, &bound) > 0)
            at = at->skip;
        else
            at = at->parent;
    }
    return at;
}

// Section 8, window of E: the newest link that window_blocks leaves out. nullptr if none is
// present.
static const struct link *link_beyond_window(const struct sharechain *chain, struct link *epoch)
{
    struct level too_old =
        level_add(link_tip_level(epoch), -(int64_t)chain->pool->window_blocks - 1);
    const struct link *beyond = link_last_with_tip_at_most(epoch, too_old);
    return level_is_below(too_old, link_tip_level(beyond)) ? nullptr : beyond;
}

bool link_window_is_whole(const struct sharechain *chain, struct link *epoch)
{
    if (chain->trust.whole_from == 0)
        return true;
    if (epoch->height <= chain->trust.whole_from || epoch == chain->below)
        return false;
    struct u256 wanted = sharechain_window_wanted(chain, epoch->tip);
    const struct link *floor = link_ancestor(epoch, chain->trust.whole_from);
    struct u256 known = u256_subtract(&epoch->credits_to, &floor->credits_to);
    if (u256_compare(&known, &wanted) >= 0)
        return true;
    const struct link *beyond = link_beyond_window(chain, epoch);
    return beyond != nullptr && beyond->height >= chain->trust.whole_from;
}

uint32_t link_window_low(const struct sharechain *chain, struct link *epoch)
{
    if (epoch->parent == nullptr)
        return epoch->height + 1;
    struct u256 wanted = sharechain_window_wanted(chain, epoch->tip);
    uint32_t low = ancestor_with_credits_after(chain, epoch, &wanted)->height + 1;
    const struct link *beyond = link_beyond_window(chain, epoch);
    if (beyond != nullptr && beyond->height + 1 > low)
        low = beyond->height + 1;
    return low;
}

void link_window_sum(struct link *epoch, uint32_t low, struct u256 *sum)
{
    *sum = u256_subtract(&epoch->credits_to, &link_ancestor(epoch, low - 1)->credits_to);
}

uint32_t link_required_bits(const struct sharechain *chain, const struct link *anchor,
                            const struct header_node *prev)
{
    if (anchor == chain->root && anchor != chain->genesis && chain->below->time == 0)
        return anchor->child_bits; // those of the proven link, whose easing is not known
    return retarget_ease(chain->pool, anchor->child_bits, header_level(prev),
                         link_tip_level(anchor));
}

struct u256 link_target_of(uint32_t bits)
{
    struct u256 target;
    bool is_valid = target_expand(bits, &target);
    assert(is_valid);
    return target;
}

const struct hash256 *link_id(const struct sharechain *chain, const struct link *link)
{
    return link->entry == nullptr ? &chain->pool->id : &link->entry->id;
}

// Payout windows.
//
// The table of weights per script belongs to one epoch at a time. Moving it to another one, on any
// branch, adds and removes only the links between them. Payout plans are made from it, and cached
// by epoch and prev.

static uint32_t script_slot(struct sharechain *chain)
{
    if (chain->free_scripts_count > 0)
        return chain->free_scripts[--chain->free_scripts_count];
    if (chain->scripts_count == chain->scripts_capacity) {
        size_t capacity = chain->scripts_capacity == 0 ? 256 : chain->scripts_capacity * 2;
        chain->scripts = memory_resize(chain->scripts, capacity, sizeof(*chain->scripts));
        chain->free_scripts =
            memory_resize(chain->free_scripts, capacity, sizeof(*chain->free_scripts));
        chain->scripts_capacity = capacity;
    }
    return (uint32_t)chain->scripts_count++;
}

static void script_key(const struct script *script, bool is_aux, struct hash256 *key)
{
    // Most scripts fit and need no hash. The last byte tells the chains and sizes apart.
    if (script->size < sizeof(key->bytes)) {
        *key = (struct hash256){};
        memcpy(key->bytes, script->bytes, script->size);
        key->bytes[sizeof(key->bytes) - 1] = (uint8_t)(script->size | (is_aux ? 0x80 : 0));
        return;
    }
    *key = sha256_once(script->bytes, script->size);
}

void script_hold(struct sharechain *chain, uint32_t index)
{
    chain->scripts[index].uses++;
}

void script_release(struct sharechain *chain, uint32_t index)
{
    struct known_script *known = &chain->scripts[index];
    known->uses--;
    if (known->uses > 0)
        return;
    struct hash256 key;
    script_key(&known->script, known->is_aux, &key);
    map_remove(chain->script_indices, &key);
    chain->free_scripts[chain->free_scripts_count] = index;
    chain->free_scripts_count++;
}

bool script_find(const struct sharechain *chain, const struct script *script, bool is_aux,
                 uint32_t *index)
{
    struct hash256 key;
    script_key(script, is_aux, &key);
    uintptr_t found = (uintptr_t)map_find(chain->script_indices, &key);
    *index = (uint32_t)(found - 1);
    return found != 0;
}

uint32_t script_index(struct sharechain *chain, const struct script *script, bool is_aux)
{
    struct hash256 key;
    uint32_t index;
    if (script_find(chain, script, is_aux, &index))
        return index;
    script_key(script, is_aux, &key);
    index = script_slot(chain);
    chain->scripts[index] = (struct known_script){.script = *script, .is_aux = is_aux};
    map_set(chain->script_indices, &key, (void *)(uintptr_t)(index + 1u));
    return index;
}

void window_clear(struct window *window)
{
    free(window->weights);
    *window = (struct window){};
}

static void window_fit_scripts(struct window *window, size_t scripts_count)
{
    if (scripts_count <= window->capacity)
        return;
    size_t capacity = scripts_count * 2;
    window->weights = memory_resize(window->weights, capacity, sizeof(*window->weights));
    memset(window->weights + window->capacity, 0,
           (capacity - window->capacity) * sizeof(*window->weights));
    window->capacity = capacity;
}

// Adds or removes the weights of links with heights low..high on the branch of `head`.
static void window_apply_range(struct window *window, struct link *head, uint32_t low,
                               uint32_t high, bool is_added)
{
    if (low > high)
        return;
    struct link *link = link_ancestor(head, high);
    for (uint32_t height = high;; height--) {
        for (uint32_t i = 0; i < link->credits_count; i++) {
            struct u256 *weight = &window->weights[link->credits[i].script];
            *weight = is_added ? u256_add(weight, &link->credits[i].weight)
                               : u256_subtract(weight, &link->credits[i].weight);
        }
        if (height == low)
            return;
        link = link->parent;
    }
}

// Moves the window to another epoch. The cost is the difference: links of an abandoned branch are
// removed, new ones added, and the low end follows.
void window_move(struct sharechain *chain, struct link *epoch)
{
    struct window *window = &chain->window;
    window_fit_scripts(window, chain->scripts_count);
    if (window->head == epoch)
        return;
    uint32_t low = link_window_low(chain, epoch);
    struct link *head = window->head;
    struct link *common = head == nullptr ? nullptr : link_common_ancestor(head, epoch);
    bool overlaps = common != nullptr && window->low <= common->height && low <= common->height;
    window->head = epoch;
    if (!overlaps) {
        if (window->capacity > 0)
            memset(window->weights, 0, window->capacity * sizeof(*window->weights));
        window_apply_range(window, epoch, low, epoch->height, true);
        window->low = low;
        return;
    }
    window_apply_range(window, head, common->height + 1, head->height, false);
    // Both low ends are on the common branch.
    if (low > window->low)
        window_apply_range(window, common, window->low, low - 1, false);
    else if (low < window->low)
        window_apply_range(window, common, low, window->low - 1, true);
    window->low = low;
    window_apply_range(window, epoch, common->height + 1, epoch->height, true);
}

static struct payout_plan *window_make_plan(const struct sharechain *chain,
                                            const struct link *epoch,
                                            const struct header_node *prev, enum coin coin)
{
    struct payout_spec spec = payout_spec_of(chain->pool, prev, coin);
    struct payout_weight *weights =
        memory_resize(nullptr, chain->scripts_count, sizeof(struct payout_weight));
    size_t count = 0;
    for (size_t i = 0; i < chain->scripts_count && epoch->parent != nullptr; i++) {
        if (chain->scripts[i].is_aux != (coin == COIN_AUX) ||
            u256_is_zero(&chain->window.weights[i]))
            continue;
        weights[count].script = chain->scripts[i].script;
        weights[count].weight = chain->window.weights[i];
        count++;
    }
    struct payout_plan *plan = payout_plan_new(&spec, weights, count);
    free(weights);
    return plan;
}

static void plan_slot_clear(struct plan_slot *slot)
{
    payout_plan_release(slot->plan);
    payout_plan_release(slot->aux_plan);
    *slot = (struct plan_slot){};
}

const struct plan_slot *window_plans(struct sharechain *chain, struct link *epoch,
                                     const struct header_node *prev)
{
    for (size_t i = 0; i < PLAN_SLOTS; i++) {
        if (chain->plans[i].epoch == epoch && hash_equal(&chain->plans[i].prev, &prev->id))
            return &chain->plans[i];
    }
    if (!link_window_is_whole(chain, epoch))
        return nullptr;
    window_move(chain, epoch);
    struct plan_slot made = {
        .epoch = epoch, .prev = prev->id, .plan = window_make_plan(chain, epoch, prev, COIN_OWN)};
    made.is_solo = payout_plan_branch(made.plan) == PAYOUT_EMPTY;
    if (chain->pool->aux_chain != nullptr) {
        made.aux_plan = window_make_plan(chain, epoch, prev, COIN_AUX);
        made.is_aux_solo = payout_plan_branch(made.aux_plan) == PAYOUT_EMPTY;
    }
    struct plan_slot *slot = &chain->plans[ring_push(&chain->plans_ring, PLAN_SLOTS)];
    plan_slot_clear(slot);
    *slot = made;
    return slot;
}

void plans_clear(struct sharechain *chain)
{
    for (size_t i = 0; i < PLAN_SLOTS; i++)
        plan_slot_clear(&chain->plans[i]);
}
