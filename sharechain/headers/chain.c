#include "sharechain/headers/chain.h"
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/collections/map.h"
#include "node/base/memory.h"
#include "node/coin/pow/target.h"
#include "sharechain/headers/state.h"
#include "sharechain/rules/retarget.h"

#define RETARGET_PERIOD   2016
#define TIME_WARP_BIP54_S 7200
#define TIME_WARP_BIP94_S 600

const struct hash256 header_pow_checked = {};

// A header whose parent is not checked yet. It is in three places: the map by id, the ring of
// headers with the same missing parent, and the queue of all waiting headers by age.
struct waiting_header {
    struct hash256 id;
    struct hash256 prev;
    struct hash256 pow;
    bool has_pow;
    uint8_t bytes[HEADER_SIZE];
    struct waiting_header *sibling_next;
    struct waiting_header *sibling_previous;
    struct waiting_header *newer; // next header in the queue
    struct waiting_header *older;
};

// Sorts the times of node and of up to ten ancestors. Returns their number.
static size_t last_times(const struct header_node *node, uint32_t times[MEDIAN_SPAN])
{
    size_t count = 0;
    for (; node != nullptr && count < MEDIAN_SPAN; node = node->parent) {
        size_t at = count++;
        for (; at > 0 && times[at - 1] > node->time; at--)
            times[at] = times[at - 1];
        times[at] = node->time;
    }
    return count;
}

// True if the coin's median at this header includes headers before the anchor, and the pool's
// version therefore sets it to 0.
static bool is_median_unknown(const struct pool *pool, const struct header_node *node)
{
    return pool->version >= 3 && pool->anchor_height > 0 &&
           node->height < (int64_t)pool->anchor_height + MEDIAN_SPAN - 1;
}

// The median time of the last 11 headers (section 6). A child's time must be above it.
static uint32_t median_time_of(const struct pool *pool, const struct header_node *node)
{
    uint32_t times[MEDIAN_SPAN];
    return is_median_unknown(pool, node) ? 0 : times[last_times(node, times) / 2];
}

// Returns an upper estimate of the median time if some of its 11 headers are before the anchor, and
// thus unknown. With six or more known headers, it is a strict bound. With fewer, it holds unless
// most of the unknown headers are later than all known ones.
static uint32_t median_time_bound(const struct header_node *node)
{
    uint32_t times[MEDIAN_SPAN];
    size_t count = last_times(node, times);
    return times[count > MEDIAN_SPAN / 2 ? MEDIAN_SPAN / 2 : count - 1];
}

// Sets the skip pointer as in a skew-binary list: if the parent's last two skips have equal length,
// one skip spans both, else it leads to the parent. Any ancestor is then reached in a logarithmic
// number of steps.
static const struct header_node *skip_of(const struct header_node *parent)
{
    const struct header_node *skip = parent->skip;
    if (skip == nullptr || skip->skip == nullptr)
        return parent;
    bool are_equal = parent->height - skip->height == skip->height - skip->skip->height;
    return are_equal ? skip->skip : parent;
}

const struct header_node *header_node_ancestor(const struct header_node *node, int64_t height)
{
    while (node != nullptr && node->height > height)
        node = node->skip != nullptr && node->skip->height >= height ? node->skip : node->parent;
    assert(node == nullptr || node->height == height);
    return node;
}

bool header_node_leads(const struct header_node *best, const struct header_node *node,
                       unsigned levels)
{
    struct u256 target;
    if (!target_expand(node->usual_bits, &target))
        return false;
    struct u256 block = target_work(&target);
    uint64_t blocks = (uint64_t)levels * pace_blocks_per_level(node->pace, node->height);
    struct u256 least = u256_multiply_u64(&block, blocks, nullptr);
    struct u256 lead = u256_subtract(&best->chainwork, &node->chainwork);
    return u256_compare(&lead, &least) >= 0;
}

static bool begins_period(const struct header_node *node)
{
    return node->parent == nullptr || node->height % RETARGET_PERIOD == 0;
}

// The bits that a header would have if it were no easy block. With ASERT they follow from its
// parent. The anchor's parent is unknown, so an easy anchor gets the bits of its child.
static uint32_t usual_bits_of(const struct chain_params *params, const struct header_node *node)
{
    if (!chain_bits_are_easy(params, node->bits))
        return node->bits;
    if (params->bits_rule != BITS_ASERT)
        return begins_period(node) ? node->bits : node->parent->usual_bits;
    const struct header_node *base = node->parent != nullptr ? node->parent : node;
    return retarget_asert_bits(params, node->pace, base->height, base->time);
}

// Sets what a node keeps of its retarget period, so that no rule needs ancestors.
static void set_period(const struct pool *pool, struct header_node *node)
{
    const struct header_node *parent = node->parent;
    node->usual_bits = usual_bits_of(pool->chain, node);
    if (!begins_period(node)) {
        node->period_bits = parent->period_bits;
        node->period_time = parent->period_time;
        return;
    }
    node->period_bits = node->usual_bits;
    node->period_time = node->time;
    // The very first period has no header before it and is one interval shorter.
    if (pool->chain->retarget_reaches_before && node->height > 0)
        node->period_time = parent != nullptr ? parent->time : pool->anchor_prev_time;
}

static struct header_node *node_new(const uint8_t bytes[HEADER_SIZE], const struct hash256 *id)
{
    struct header_node *node = memory_new(1, sizeof(*node));
    struct header header = header_decode(bytes);
    memcpy(node->bytes, bytes, HEADER_SIZE);
    node->id = *id;
    node->time = header.time;
    node->bits = header.bits;
    return node;
}

static struct header_node *anchor_new(const struct pool *pool)
{
    struct hash256 id = header_id(pool->anchor_header);
    struct header_node *anchor = node_new(pool->anchor_header, &id);
    anchor->height = pool->anchor_height;
    set_period(pool, anchor);
    anchor->median_time = median_time_of(pool, anchor);
    anchor->child_subsidy = chain_subsidy(pool->chain, anchor->pace, anchor->height + 1);
    return anchor;
}

struct header_chain *header_chain_new(const struct env *env, const struct pool *pool,
                                      const struct header_chain_events *events)
{
    struct header_chain *chain = memory_new(1, sizeof(*chain));
    chain->pow_memory = pow_memory_new(pool->chain->pow);
    chain->env = env;
    chain->pool = pool;
    if (events != nullptr)
        chain->events = *events;
    chain->cache = header_cache_new(env);
    chain->waiting = map_new(env);
    chain->children = map_new(env);
    hash_set_init(&chain->invalid, env, HEADER_CHAIN_INVALID_MAX);
    chain->anchor = anchor_new(pool);
    chain->best = chain->anchor;
    header_cache_add(chain, chain->anchor);
    struct header_ref anchor = header_ref_of(chain->anchor);
    chain->index = header_index_new(env, &anchor);
    return chain;
}

void header_chain_free(struct header_chain *chain)
{
    if (chain == nullptr)
        return;
    while (chain->oldest != nullptr) {
        struct waiting_header *waiting = chain->oldest;
        chain->oldest = waiting->newer;
        free(waiting);
    }
    header_cache_free(chain->cache);
    header_index_free(chain->index);
    map_free(chain->waiting);
    map_free(chain->children);
    hash_set_clear(&chain->invalid);
    pow_memory_free(chain->pow_memory);
    free(chain);
}

// parent must be the last header of a period.
static uint32_t retarget_after(const struct header_chain *chain, const struct header_node *parent)
{
    const struct chain_params *params = chain->pool->chain;
    // BIP 94: use the first header of the period. It is never a minimum-difficulty exception; the
    // last one may be.
    uint32_t scaled = params->bits_rule == BITS_RETARGET_BIP94 ? parent->period_bits : parent->bits;
    return chain_retarget_bits(params, scaled, parent->period_time, parent->time);
}

static uint32_t bits_at_pace(const struct header_chain *chain, const struct header_node *parent,
                             struct pace pace, uint32_t time)
{
    const struct chain_params *params = chain->pool->chain;
    bool is_retarget = (parent->height + 1) % RETARGET_PERIOD == 0;
    bool is_late = time > chain_easy_mark(params, pace, parent->height + 1, parent->time);
    switch (params->bits_rule) {
    case BITS_RETARGET:
    case BITS_RETARGET_BIP94:
        if (is_retarget)
            return retarget_after(chain, parent);
        return is_late ? params->bits_limit : parent->usual_bits;
    case BITS_ASERT:
        return is_late ? params->bits_limit
                       : retarget_asert_bits(params, pace, parent->height, parent->time);
    case BITS_CONSTANT:
        return params->bits_limit;
    case BITS_OF_ANCHOR:
        return chain->anchor->bits;
    }
    abort();
}

uint32_t header_chain_required_bits(const struct header_chain *chain,
                                    const struct header_node *parent, uint32_t time)
{
    return bits_at_pace(chain, parent, parent->pace, time);
}

uint32_t header_chain_usual_bits(const struct header_chain *chain, const struct header_node *parent)
{
    return header_chain_required_bits(chain, parent, parent->time);
}

int64_t header_chain_easy_mark(const struct header_chain *chain, const struct header_node *parent)
{
    int64_t mark =
        chain_easy_mark(chain->pool->chain, parent->pace, parent->height + 1, parent->time);
    bool bits_change =
        mark < UINT32_MAX && header_chain_required_bits(chain, parent, (uint32_t)mark + 1) !=
                                 header_chain_usual_bits(chain, parent);
    return bits_change ? mark : INT64_MAX;
}

// The earliest time of the first or last header of a period; 0 for other headers. BIP 54's limits
// apply before its activation, too: a later time is valid either way.
static int64_t period_time_min(const struct chain_params *params, const struct header_node *parent)
{
    int64_t period = params->bip54_period, height = parent->height + 1;
    if (period == 0)
        return 0;
    if (height % period == 0) {
        bool has_bip94 = params->bits_rule == BITS_RETARGET_BIP94;
        return (int64_t)parent->time - (has_bip94 ? TIME_WARP_BIP94_S : TIME_WARP_BIP54_S);
    }
    if (height % period != period - 1)
        return 0;
    if (period == RETARGET_PERIOD)
        return parent->period_time;
    const struct header_node *first = header_node_ancestor(parent, height - (period - 1));
    return first == nullptr ? 0 : first->time;
}

uint32_t header_chain_time_min(const struct header_chain *chain, const struct header_node *parent)
{
    uint32_t least = 1 + (is_median_unknown(chain->pool, parent) ? median_time_bound(parent)
                                                                 : parent->median_time);
    int64_t of_period = period_time_min(chain->pool->chain, parent);
    return of_period > least ? (uint32_t)of_period : least;
}

uint32_t header_chain_plain_bits(const struct header_chain *chain, const struct header_node *node)
{
    const struct chain_params *params = chain->pool->chain;
    switch (params->bits_rule) {
    case BITS_RETARGET:
    case BITS_RETARGET_BIP94:
    case BITS_ASERT:
        return node->period_bits;
    case BITS_CONSTANT:
        return params->bits_limit;
    case BITS_OF_ANCHOR:
        return chain->anchor->bits;
    }
    abort();
}

const struct header_node *header_chain_anchor(const struct header_chain *chain)
{
    return chain->anchor;
}

const struct header_node *header_chain_best(const struct header_chain *chain)
{
    return chain->best;
}

size_t header_chain_count(const struct header_chain *chain)
{
    return header_index_count(chain->index);
}

enum verdict header_chain_verdict(const struct header_chain *chain, const struct hash256 *id)
{
    struct header_ref ref = {.id = *id};
    if (header_chain_find(chain, id) != nullptr ||
        (header_index_find(chain->index, chain->cache->found_from, &ref) &&
         !header_index_is_lost(chain->index, &ref)))
        return VERDICT_VALID;
    return hash_set_has(&chain->invalid, id) ? VERDICT_INVALID : VERDICT_UNKNOWN;
}

// The pace of a header with these bits, before its own median time counts. A child of U keeps its
// branch slow unless it has the bits of a fast block. is_good refuses any third value.
static struct pace pace_after(const struct header_chain *chain, const struct header_node *parent,
                              uint32_t bits, uint32_t time)
{
    bool is_slow =
        header_is_last_slow(parent) && bits != header_chain_required_bits(chain, parent, time);
    return is_slow ? (struct pace){.stays_slow = true} : parent->pace;
}

enum found header_chain_pace_of(struct header_chain *chain, const struct header *header,
                                struct pace *pace)
{
    const struct chain_params *coin = chain->pool->chain;
    *pace = PACE_USUAL;
    // The median time of a good header is never above its own time, so this needs no ancestor.
    if (!has_reached_fast_time(coin, header->time))
        return FOUND_YES;
    enum found found = header_cache_fill(chain, &header->prev);
    if (found != FOUND_YES)
        return found;
    const struct header_node *parent = header_chain_find(chain, &header->prev);
    const struct header_node node = {
        .parent = parent, .height = parent->height + 1, .time = header->time};
    *pace = chain_pace_at(coin, pace_after(chain, parent, header->bits, header->time), node.height,
                          median_time_of(chain->pool, &node));
    return FOUND_YES;
}

// Checks a header whose parent is good (section 6). Proof of work comes last, because scrypt is
// expensive.
static bool is_good(struct header_chain *chain, const struct header_node *parent,
                    const struct header_node *node, const struct waiting_header *waiting)
{
    struct u256 target;
    if (node->time <= parent->median_time ||
        node->bits != bits_at_pace(chain, parent, node->pace, node->time) ||
        !target_expand(node->bits, &target))
        return false;
    if (waiting->has_pow)
        return target_is_met(&waiting->pow, &target);
    if (chain->pool->chain->pow == POW_SHA256D)
        return target_is_met(&node->id, &target);
    struct hash256 pow;
    pow_hash(chain->pow_memory, node->bytes, &pow);
    return target_is_met(&pow, &target);
}

static void attach(struct header_chain *chain, const struct header_node *parent,
                   struct header_node *node)
{
    struct u256 target;
    bool expands = target_expand(node->bits, &target);
    assert(expands);
    struct u256 work = target_work(&target);
    node->parent = parent;
    node->skip = skip_of(parent);
    node->height = parent->height + 1;
    node->chainwork = u256_add(&parent->chainwork, &work);
    node->median_time = median_time_of(chain->pool, node);
    node->pace = chain_pace_at(chain->pool->chain, node->pace, node->height, node->median_time);
    node->child_subsidy = chain_subsidy(chain->pool->chain, node->pace, node->height + 1);
    set_period(chain->pool, node);
    struct header_ref ref = header_ref_of(node);
    const struct header_node *best = chain->best;
    header_cache_add(chain, node);
    header_index_add(chain->index, &ref);
    header_store_put(chain, node);
    if (u256_compare(&node->chainwork, &best->chainwork) > 0) {
        chain->best = node;
        if (!chain->is_loading)
            header_branch_switch(chain, best->height);
    }
    if (chain->events.header_became_good != nullptr)
        chain->events.header_became_good(chain->events.context, node);
}

static void refuse(struct header_chain *chain, const struct hash256 *id)
{
    hash_set_add(&chain->invalid, id);
    if (chain->events.header_became_invalid != nullptr)
        chain->events.header_became_invalid(chain->events.context, id);
}

static void check(struct header_chain *chain, const struct waiting_header *waiting)
{
    const struct header_node *parent = map_find(chain->cache->nodes, &waiting->prev);
    if (parent == nullptr) {
        refuse(chain, &waiting->id); // its parent is not good
        return;
    }
    if (map_find(chain->cache->nodes, &waiting->id) != nullptr)
        return; // its record could be read after all
    struct header_node *node = node_new(waiting->bytes, &waiting->id);
    node->pace = pace_after(chain, parent, node->bits, node->time);
    if (is_good(chain, parent, node, waiting)) {
        attach(chain, parent, node);
        return;
    }
    free(node);
    refuse(chain, &waiting->id);
}

// Removes a header from map, ring and queue. The caller then owns it.
static void stop_waiting(struct header_chain *chain, struct waiting_header *waiting)
{
    map_remove(chain->waiting, &waiting->id);
    if (waiting->sibling_next == waiting) {
        map_remove(chain->children, &waiting->prev);
    } else {
        waiting->sibling_next->sibling_previous = waiting->sibling_previous;
        waiting->sibling_previous->sibling_next = waiting->sibling_next;
        if (map_find(chain->children, &waiting->prev) == waiting)
            map_set(chain->children, &waiting->prev, waiting->sibling_next);
    }
    *(waiting->older != nullptr ? &waiting->older->newer : &chain->oldest) = waiting->newer;
    *(waiting->newer != nullptr ? &waiting->newer->older : &chain->newest) = waiting->older;
    waiting->newer = nullptr;
    waiting->older = nullptr;
}

static void start_waiting(struct header_chain *chain, struct waiting_header *waiting)
{
    if (map_count(chain->waiting) == HEADER_CHAIN_WAITING_MAX) {
        struct waiting_header *dropped = chain->oldest;
        stop_waiting(chain, dropped);
        free(dropped);
    }
    map_set(chain->waiting, &waiting->id, waiting);
    struct waiting_header *first = map_find(chain->children, &waiting->prev);
    if (first == nullptr) {
        waiting->sibling_next = waiting;
        waiting->sibling_previous = waiting;
        map_set(chain->children, &waiting->prev, waiting);
    } else {
        waiting->sibling_next = first;
        waiting->sibling_previous = first->sibling_previous;
        first->sibling_previous->sibling_next = waiting;
        first->sibling_previous = waiting;
    }
    waiting->older = chain->newest;
    *(chain->newest != nullptr ? &chain->newest->newer : &chain->oldest) = waiting;
    chain->newest = waiting;
}

// Checks a header whose parent is checked, then all headers that waited for it. Uses a queue,
// because a chain of them may be thousands long.
static void settle(struct header_chain *chain, struct waiting_header *first)
{
    struct waiting_header *last = first;
    while (first != nullptr) {
        check(chain, first);
        struct waiting_header *child;
        while ((child = map_find(chain->children, &first->id)) != nullptr) {
            stop_waiting(chain, child);
            last->newer = child;
            last = child;
        }
        struct waiting_header *done = first;
        first = first->newer;
        free(done);
    }
}

// A new header usually has its parent in memory, which saves a search of the whole index.
static bool is_known(const struct header_chain *chain, const struct hash256 *id,
                     const struct hash256 *prev)
{
    const struct header_node *parent = map_find(chain->cache->nodes, prev);
    struct header_ref ref = {.id = *id};
    return header_index_find(chain->index, parent != nullptr ? parent->height + 1 : 0, &ref) &&
           (!header_index_is_lost(chain->index, &ref) ||
            map_find(chain->cache->nodes, id) != nullptr);
}

enum verdict header_chain_add(struct header_chain *chain, const uint8_t bytes[HEADER_SIZE],
                              const struct hash256 *pow)
{
    struct hash256 prev = header_prev_of(bytes);
    struct hash256 id = header_id(bytes);
    if (is_known(chain, &id, &prev))
        return VERDICT_VALID;
    if (hash_set_has(&chain->invalid, &id))
        return VERDICT_INVALID;
    enum found parent =
        hash_set_has(&chain->invalid, &prev) ? FOUND_YES : header_cache_fill(chain, &prev);
    if (parent == FOUND_LATER)
        return VERDICT_LATER;
    bool can_check = parent == FOUND_YES;
    struct waiting_header *waiting = map_find(chain->waiting, &id);
    if (!can_check && (waiting != nullptr || header_chain_has(chain, &prev)))
        return VERDICT_UNKNOWN;
    if (waiting != nullptr)
        stop_waiting(chain, waiting);
    else
        waiting = memory_new(1, sizeof(*waiting));
    *waiting = (struct waiting_header){.id = id, .prev = prev, .has_pow = pow != nullptr};
    memcpy(waiting->bytes, bytes, HEADER_SIZE);
    if (pow != nullptr)
        waiting->pow = *pow;
    if (!can_check) {
        start_waiting(chain, waiting);
        return VERDICT_UNKNOWN;
    }
    settle(chain, waiting);
    return header_chain_verdict(chain, &id);
}
