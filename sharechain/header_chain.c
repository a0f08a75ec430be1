#include "sharechain/header_chain.h"
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/map.h"
#include "node/base/memory.h"
#include "node/pow/target.h"
#include "sharechain/header_state.h"

#define RETARGET_PERIOD 2016
#define MEDIAN_SPAN     11
#define TIME_WARP_MAX_S 600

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
    for (; node != NULL && count < MEDIAN_SPAN; node = node->parent) {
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

// An estimate from above of a median that includes unknown headers. With six known ones it is a
// bound. With fewer, it holds unless most of the unknown ones are later than all known ones.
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
    if (skip == NULL || skip->skip == NULL)
        return parent;
    bool are_equal = parent->height - skip->height == skip->height - skip->skip->height;
    return are_equal ? skip->skip : parent;
}

const struct header_node *header_node_ancestor(const struct header_node *node, int64_t height)
{
    while (node->height > height) {
        assert(node->parent != NULL);
        node = node->skip->height >= height ? node->skip : node->parent;
    }
    assert(node->height == height);
    return node;
}

static struct header_node *node_new(const uint8_t bytes[HEADER_SIZE], const struct hash256 *id)
{
    struct header_node *node = memory_new(1, sizeof(*node));
    struct header header;
    header_decode(bytes, &header);
    memcpy(node->bytes, bytes, HEADER_SIZE);
    node->id = *id;
    node->time = header.time;
    node->bits = header.bits;
    return node;
}

static struct header_node *anchor_new(const struct pool *pool)
{
    struct hash256 id;
    header_id(pool->anchor_header, &id);
    struct header_node *anchor = node_new(pool->anchor_header, &id);
    anchor->height = pool->anchor_height;
    anchor->median_time = median_time_of(pool, anchor);
    anchor->child_subsidy = chain_subsidy(pool->chain, anchor->height + 1);
    return anchor;
}

struct header_chain *header_chain_new(const struct env *env, const struct pool *pool,
                                      const struct header_chain_events *events)
{
    struct header_chain *chain = memory_new(1, sizeof(*chain));
    chain->pow_memory = pow_memory_new(pool->chain->pow);
    chain->env = env;
    chain->pool = pool;
    if (events != NULL)
        chain->events = *events;
    chain->good = map_new(env);
    chain->waiting = map_new(env);
    chain->children = map_new(env);
    hash_set_init(&chain->invalid, env, HEADER_CHAIN_INVALID_MAX);
    chain->anchor = anchor_new(pool);
    chain->best = chain->anchor;
    map_set(chain->good, &chain->anchor->id, chain->anchor);
    return chain;
}

void header_chain_free(struct header_chain *chain)
{
    if (chain == NULL)
        return;
    size_t cursor = 0;
    struct hash256 id;
    void *node;
    while (map_next(chain->good, &cursor, &id, &node))
        free(node);
    while (chain->oldest != NULL) {
        struct waiting_header *waiting = chain->oldest;
        chain->oldest = waiting->newer;
        free(waiting);
    }
    map_free(chain->good);
    map_free(chain->waiting);
    map_free(chain->children);
    hash_set_clear(&chain->invalid);
    pow_memory_free(chain->pow_memory);
    free(chain);
}

// The time from which a retarget measures: that of the period's first header, or of the header
// before it on coins whose retarget reaches there. The very first period has no header before it
// and is one interval shorter.
static int64_t retarget_first_time(const struct header_chain *chain,
                                   const struct header_node *first)
{
    if (!chain->pool->chain->retarget_reaches_before || first->height == 0)
        return first->time;
    return first->parent != NULL ? first->parent->time : chain->pool->anchor_prev_time;
}

// parent must be the last header of a period. Its first header is present, because the anchor
// begins a period.
static uint32_t retarget_after(const struct header_chain *chain, const struct header_node *parent)
{
    const struct chain_params *params = chain->pool->chain;
    const struct header_node *first =
        header_node_ancestor(parent, parent->height - (RETARGET_PERIOD - 1));
    // BIP 94: use the first header of the period. It is never a minimum-difficulty exception; the
    // last one may be.
    uint32_t scaled = params->bits_rule == BITS_RETARGET_TESTNET4 ? first->bits : parent->bits;
    return chain_retarget_bits(params, scaled, retarget_first_time(chain, first), parent->time);
}

// Bits within a period on testnet4: the limit if the header is more than 20 minutes after its
// parent, else those of the last header that was not such an exception.
static uint32_t testnet4_bits(const struct chain_params *params, const struct header_node *parent,
                              uint32_t time)
{
    if ((int64_t)time > (int64_t)parent->time + 2 * (int64_t)params->spacing)
        return params->bits_limit;
    while (parent->parent != NULL && parent->height % RETARGET_PERIOD != 0 &&
           parent->bits == params->bits_limit)
        parent = parent->parent;
    return parent->bits;
}

uint32_t header_chain_required_bits(const struct header_chain *chain,
                                    const struct header_node *parent, uint32_t time)
{
    const struct chain_params *params = chain->pool->chain;
    bool is_retarget = (parent->height + 1) % RETARGET_PERIOD == 0;
    switch (params->bits_rule) {
    case BITS_RETARGET:
        return is_retarget ? retarget_after(chain, parent) : parent->bits;
    case BITS_RETARGET_TESTNET4:
        return is_retarget ? retarget_after(chain, parent) : testnet4_bits(params, parent, time);
    case BITS_CONSTANT:
        return params->bits_limit;
    case BITS_OF_ANCHOR:
        return chain->anchor->bits;
    }
    abort();
}

uint32_t header_chain_time_min(const struct header_chain *chain, const struct header_node *parent)
{
    uint32_t least = 1 + (is_median_unknown(chain->pool, parent) ? median_time_bound(parent)
                                                                 : parent->median_time);
    bool has_limit = chain->pool->chain->bits_rule == BITS_RETARGET_TESTNET4 &&
                     (parent->height + 1) % RETARGET_PERIOD == 0;
    return has_limit && parent->time > least + TIME_WARP_MAX_S ? parent->time - TIME_WARP_MAX_S
                                                               : least;
}

uint32_t header_chain_plain_bits(const struct header_chain *chain, const struct header_node *node)
{
    const struct chain_params *params = chain->pool->chain;
    switch (params->bits_rule) {
    case BITS_RETARGET:
    case BITS_RETARGET_TESTNET4:
        return header_node_ancestor(node, node->height - node->height % RETARGET_PERIOD)->bits;
    case BITS_CONSTANT:
        return params->bits_limit;
    case BITS_OF_ANCHOR:
        return chain->anchor->bits;
    }
    abort();
}

const struct header_node *header_chain_find(const struct header_chain *chain,
                                            const struct hash256 *id)
{
    return map_find(chain->good, id);
}

const struct header_node *header_chain_recall(struct header_chain *chain, const struct hash256 *id)
{
    return header_chain_find(chain, id);
}

bool header_chain_has(const struct header_chain *chain, const struct hash256 *id)
{
    return header_chain_find(chain, id) != NULL;
}

bool header_chain_id_at(const struct header_chain *chain, const struct header_node *tip,
                        int64_t height, struct hash256 *id)
{
    if (height > tip->height || height < chain->anchor->height)
        return false;
    *id = header_node_ancestor(tip, height)->id;
    return true;
}

bool header_chain_is_on_branch(const struct header_chain *chain, const struct header_node *tip,
                               int64_t height, const struct hash256 *id)
{
    struct hash256 there;
    return header_chain_id_at(chain, tip, height, &there) && hash_equal(&there, id);
}

void header_chain_keep_from(struct header_chain *chain, int64_t height)
{
    (void)chain;
    (void)height;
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
    return map_count(chain->good);
}

size_t header_chain_waiting_count(const struct header_chain *chain)
{
    return map_count(chain->waiting);
}

enum verdict header_chain_verdict(const struct header_chain *chain, const struct hash256 *id)
{
    if (map_find(chain->good, id) != NULL)
        return VERDICT_VALID;
    return hash_set_has(&chain->invalid, id) ? VERDICT_INVALID : VERDICT_UNKNOWN;
}

// Checks a header whose parent is good (section 6). Proof of work comes last, because scrypt is
// expensive.
static bool is_good(struct header_chain *chain, const struct header_node *parent,
                    const struct header_node *node, const struct waiting_header *waiting)
{
    struct u256 target;
    if (node->time <= parent->median_time ||
        node->bits != header_chain_required_bits(chain, parent, node->time) ||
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
    node->child_subsidy = chain_subsidy(chain->pool->chain, node->height + 1);
    map_set(chain->good, &node->id, node);
    if (u256_compare(&node->chainwork, &chain->best->chainwork) > 0)
        chain->best = node;
    header_store_put(chain, node);
    if (chain->events.header_became_good != NULL)
        chain->events.header_became_good(chain->events.context, node);
}

static void refuse(struct header_chain *chain, const struct hash256 *id)
{
    hash_set_add(&chain->invalid, id);
    if (chain->events.header_became_invalid != NULL)
        chain->events.header_became_invalid(chain->events.context, id);
}

static void check(struct header_chain *chain, const struct waiting_header *waiting)
{
    const struct header_node *parent = header_chain_find(chain, &waiting->prev);
    if (parent == NULL) {
        refuse(chain, &waiting->id); // its parent is not good
        return;
    }
    struct header_node *node = node_new(waiting->bytes, &waiting->id);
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
    *(waiting->older != NULL ? &waiting->older->newer : &chain->oldest) = waiting->newer;
    *(waiting->newer != NULL ? &waiting->newer->older : &chain->newest) = waiting->older;
    waiting->newer = NULL;
    waiting->older = NULL;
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
    if (first == NULL) {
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
    *(chain->newest != NULL ? &chain->newest->newer : &chain->oldest) = waiting;
    chain->newest = waiting;
}

// Checks a header whose parent is checked, then all headers that waited for it. Uses a queue,
// because a chain of them may be thousands long.
static void settle(struct header_chain *chain, struct waiting_header *first)
{
    struct waiting_header *last = first;
    while (first != NULL) {
        check(chain, first);
        struct waiting_header *child;
        while ((child = map_find(chain->children, &first->id)) != NULL) {
            stop_waiting(chain, child);
            last->newer = child;
            last = child;
        }
        struct waiting_header *done = first;
        first = first->newer;
        free(done);
    }
}

enum verdict header_chain_add(struct header_chain *chain, const uint8_t bytes[HEADER_SIZE],
                              const struct hash256 *pow)
{
    struct hash256 id;
    header_id(bytes, &id);
    enum verdict known = header_chain_verdict(chain, &id);
    if (known != VERDICT_UNKNOWN || map_find(chain->waiting, &id) != NULL)
        return known;
    struct header header;
    header_decode(bytes, &header);
    struct waiting_header *waiting = memory_new(1, sizeof(*waiting));
    waiting->id = id;
    waiting->prev = header.prev;
    memcpy(waiting->bytes, bytes, HEADER_SIZE);
    waiting->has_pow = pow != NULL;
    if (pow != NULL)
        waiting->pow = *pow;
    if (header_chain_verdict(chain, &header.prev) == VERDICT_UNKNOWN) {
        start_waiting(chain, waiting);
        return VERDICT_UNKNOWN;
    }
    settle(chain, waiting);
    return header_chain_verdict(chain, &id);
}
