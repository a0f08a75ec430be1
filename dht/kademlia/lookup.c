#include "dht/kademlia/lookup.h"

#include <assert.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"

#define MARKS_BITS 2048 // many times the queries of one look-up

enum lookup_state : uint8_t { NEW, ASKED, LATE, LOST, ANSWERED };

// The fields that are searched; the others are stored separately to save cache.
struct lookup_candidate {
    uint64_t distance;
    uint64_t key;              // first bits of its dht key
    struct address_group near; // network of the address
    enum lookup_state state;
    uint8_t node_index;
};

struct lookup_node {
    struct hint hint;
    struct node_id id;      // set once it has answered
    unsigned hops;          // queries in sequence that led to it, its own included
    uint32_t round_trip_ms; // for nodes known at the beginning; 0: not known
};

struct path {
    struct lookup_candidate candidates[LOOKUP_CANDIDATES_MAX]; // nearest first
    struct lookup_node nodes[LOOKUP_CANDIDATES_MAX];           // unordered
    size_t count;
    size_t queries;
    size_t quick;
    bool has_answer;
    bool has_loss;
    bool is_idle; // no query to send until an event on this path
};

// A bit set of hashes, for quick checks. It may report an element that was not added, but never
// misses one.
struct marks {
    uint64_t bits[MARKS_BITS / 64];
};

struct lookup {
    struct lookup_config config;
    unsigned next_path; // where to continue, so that all paths advance evenly
    struct marks taken; // keys and networks of all candidates that were queried
    struct path paths[];
};

struct lookup *lookup_new(const struct lookup_config *config)
{
    assert(config->paths > 0 && config->paths <= LOOKUP_PATHS_MAX);
    size_t size = sizeof(struct lookup) + config->paths * sizeof(struct path);
    struct lookup *lookup = memory_new(1, size);
    lookup->config = *config;
    return lookup;
}

void lookup_free(struct lookup *lookup)
{
    free(lookup);
}

static bool is_key_of(const struct path *path, const struct lookup_candidate *candidate,
                      uint64_t start, const struct dht_key *key)
{
    return candidate->key == start &&
           dht_key_equal(&path->nodes[candidate->node_index].hint.key, key);
}

static bool is_endpoint_of(const struct path *path, const struct lookup_candidate *candidate,
                           struct address_group near, const struct endpoint *endpoint)
{
    return candidate->near.value == near.value &&
           endpoint_equal(&path->nodes[candidate->node_index].hint.endpoint, endpoint);
}

static struct lookup_candidate *find(struct path *path, const struct dht_key *key)
{
    uint64_t start = key_start(key->bytes);
    for (size_t i = 0; i < path->count; i++) {
        if (is_key_of(path, &path->candidates[i], start, key))
            return &path->candidates[i];
    }
    return nullptr;
}

static void mark(struct marks *marks, uint64_t value)
{
    marks->bits[value % MARKS_BITS / 64] |= (uint64_t)1 << (value % 64);
}

static bool is_marked(const struct marks *marks, uint64_t value)
{
    return (marks->bits[value % MARKS_BITS / 64] >> (value % 64) & 1) != 0;
}

// Spreads the hash over all bits; the low bits of an IPv4 group are 0.
static uint64_t mark_of(struct address_group group)
{
    return (group.value * 0x9e3779b97f4a7c15u) >> 48;
}

// Marks the candidate as used, so that other paths avoid it.
static void take(struct lookup *lookup, struct lookup_candidate *candidate, enum lookup_state state)
{
    candidate->state = state;
    mark(&lookup->taken, candidate->key);
    mark(&lookup->taken, mark_of(candidate->near));
}

// Whether another path has queried this node, or this address under another key.
static bool is_taken(const struct lookup *lookup, const struct path *own,
                     const struct lookup_candidate *candidate)
{
    const struct hint *hint = &own->nodes[candidate->node_index].hint;
    if (!is_marked(&lookup->taken, candidate->key) &&
        !is_marked(&lookup->taken, mark_of(candidate->near)))
        return false;
    for (unsigned i = 0; i < lookup->config.paths; i++) {
        const struct path *path = &lookup->paths[i];
        for (size_t k = 0; path != own && k < path->count; k++) {
            const struct lookup_candidate *other = &path->candidates[k];
            if (other->state != NEW &&
                (is_key_of(path, other, candidate->key, &hint->key) ||
                 is_endpoint_of(path, other, candidate->near, &hint->endpoint)))
                return true;
        }
    }
    return false;
}

static bool is_nearer(const void *candidate, const void *distance)
{
    return ((const struct lookup_candidate *)candidate)->distance < *(const uint64_t *)distance;
}

// Index of a candidate with this distance, or where to insert it.
static size_t find_distance(const struct path *path, uint64_t distance)
{
    return sorted_index(&distance, path->candidates, path->count, sizeof *path->candidates,
                        is_nearer);
}

// Whether to ignore the candidate: known, our own id, or too many from the same network.
static bool is_refused(const struct lookup *lookup, const struct path *path,
                       const struct lookup_candidate *candidate, const struct hint *hint)
{
    size_t near = 0;
    size_t at = find_distance(path, candidate->distance);
    // Quick check for a known candidate: most nodes are returned many times.
    if (at < path->count && path->candidates[at].distance == candidate->distance &&
        is_key_of(path, &path->candidates[at], candidate->key, &hint->key))
        return true;
    for (size_t i = 0; i < path->count; i++) {
        const struct lookup_candidate *other = &path->candidates[i];
        if (is_key_of(path, other, candidate->key, &hint->key) ||
            is_endpoint_of(path, other, candidate->near, &hint->endpoint))
            return true;
        near += other->near.value == candidate->near.value;
    }
    return dht_key_equal(&hint->key, &lookup->config.own) ||
           (!lookup->config.is_crowded && near >= LOOKUP_NEAR_MAX);
}

// Returns the index for a new candidate. In a full path, it replaces the farthest candidate that
// was lost, or that is farther away and not queried yet. LOOKUP_CANDIDATES_MAX: no room.
static size_t find_position(const struct path *path, uint64_t distance)
{
    if (path->count < LOOKUP_CANDIDATES_MAX)
        return path->count;
    for (size_t i = path->count; i-- > 0;) {
        const struct lookup_candidate *candidate = &path->candidates[i];
        if (candidate->state == LOST || (candidate->state == NEW && candidate->distance > distance))
            return i;
    }
    return LOOKUP_CANDIDATES_MAX;
}

// Moves the candidate at `at` to its position in the order.
static void sort_in(struct path *path, size_t at)
{
    struct lookup_candidate moved = path->candidates[at];
    for (; at > 0 && path->candidates[at - 1].distance > moved.distance; at--)
        path->candidates[at] = path->candidates[at - 1];
    for (; at + 1 < path->count && path->candidates[at + 1].distance < moved.distance; at++)
        path->candidates[at] = path->candidates[at + 1];
    path->candidates[at] = moved;
}

static void offer(struct lookup *lookup, struct path *path, const struct hint *hint, unsigned hops,
                  uint32_t round_trip_ms)
{
    struct id_start target = id_start_of(&lookup->config.target);
    struct lookup_candidate candidate = {.distance = id_distance(hint->id_start, target),
                                         .key = key_start(hint->key.bytes),
                                         .near = address_group_near(&hint->endpoint.address),
                                         .state = NEW};
    size_t at = find_position(path, candidate.distance);
    if (at == LOOKUP_CANDIDATES_MAX || is_refused(lookup, path, &candidate, hint))
        return;
    bool is_more = at == path->count;
    candidate.node_index = is_more ? (uint8_t)at : path->candidates[at].node_index;
    path->candidates[at] = candidate;
    path->nodes[candidate.node_index] =
        (struct lookup_node){.hint = *hint, .hops = hops, .round_trip_ms = round_trip_ms};
    path->count += is_more;
    sort_in(path, at);
}

void lookup_begin(struct lookup *lookup, const struct lookup_start *starts, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct hint hint = hint_of(&starts[i].contact);
        offer(lookup, &lookup->paths[i % lookup->config.paths], &hint, 1, starts[i].round_trip_ms);
    }
}

// Until the first answer arrives, returns the candidate with the shortest round trip among the
// LOOKUP_QUICK_AMONG nearest. Its answer arrives a hop earlier. Not used by look-ups with several
// paths, which need not be fast.
static struct lookup_candidate *quickest_of(const struct lookup *lookup, struct path *path)
{
    struct lookup_candidate *quickest = nullptr;
    uint32_t below_ms = path->quick == 0 ? UINT32_MAX : LOOKUP_QUICK_MS;
    if (lookup->config.paths > 1 || path->has_answer || path->quick == LOOKUP_QUICK)
        return nullptr;
    for (size_t i = 0; i < path->count && i < LOOKUP_QUICK_AMONG; i++) {
        struct lookup_candidate *candidate = &path->candidates[i];
        uint32_t round_trip_ms = path->nodes[candidate->node_index].round_trip_ms;
        if (candidate->state == NEW && round_trip_ms != 0 && round_trip_ms < below_ms &&
            !is_taken(lookup, path, candidate)) {
            quickest = candidate;
            below_ms = round_trip_ms;
        }
    }
    path->quick += quickest != nullptr;
    return quickest;
}

// The nearest candidate of a path to query now, or nullptr.
static struct lookup_candidate *next_of(struct lookup *lookup, struct path *path)
{
    size_t asked = 0;
    size_t usable = 0;
    struct lookup_candidate *next = nullptr;
    bool has_arrived = false;
    for (size_t i = 0; i < path->count && usable < LOOKUP_RESULTS_MAX; i++) {
        struct lookup_candidate *candidate = &path->candidates[i];
        // The check is costly, so do it only for the next candidate.
        if (candidate->state == NEW && next == nullptr && is_taken(lookup, path, candidate))
            take(lookup, candidate, LOST);
        if (candidate->state == LOST)
            continue;
        has_arrived = has_arrived || (usable == 0 && candidate->state == ANSWERED);
        usable += candidate->state != LATE;
        asked +=
            candidate->state == ASKED && next == nullptr; // only those nearer than the next one
        if (candidate->state == NEW && next == nullptr)
            next = candidate;
    }
    size_t alpha = path->has_loss ? LOOKUP_ALPHA_LOSS : LOOKUP_ALPHA;
    // The nearest node has answered, so only its neighbours are left: query them all at once.
    if (has_arrived)
        alpha = LOOKUP_RESULTS_MAX;
    if (path->queries >= LOOKUP_QUERIES_MAX)
        return nullptr;
    return asked < alpha ? next : quickest_of(lookup, path);
}

bool lookup_next(struct lookup *lookup, struct hint *hint, unsigned *path)
{
    for (unsigned i = 0; i < lookup->config.paths; i++) {
        unsigned at = lookup->next_path;
        struct path *own = &lookup->paths[at];
        struct lookup_candidate *next = own->is_idle ? nullptr : next_of(lookup, own);
        lookup->next_path = (at + 1) % lookup->config.paths;
        own->is_idle = next == nullptr;
        if (next == nullptr)
            continue;
        take(lookup, next, ASKED);
        own->queries++;
        *hint = own->nodes[next->node_index].hint;
        *path = at;
        return true;
    }
    return false;
}

static void fail(struct lookup *lookup, unsigned path, const struct dht_key *key,
                 enum lookup_state state)
{
    assert(path < lookup->config.paths);
    struct lookup_candidate *candidate = find(&lookup->paths[path], key);
    if (candidate == nullptr || candidate->state == ANSWERED)
        return;
    lookup->paths[path].is_idle = false;
    candidate->state = state;
    lookup->paths[path].has_loss = true;
}

void lookup_late(struct lookup *lookup, unsigned path, const struct dht_key *key)
{
    fail(lookup, path, key, LATE);
}

void lookup_lost(struct lookup *lookup, unsigned path, const struct dht_key *key)
{
    fail(lookup, path, key, LOST);
}

void lookup_answered(struct lookup *lookup, unsigned path, const struct contact *contact,
                     const struct hint *hints, size_t hints_count)
{
    assert(path < lookup->config.paths);
    struct path *own = &lookup->paths[path];
    struct lookup_candidate *candidate = find(own, &contact->key);
    if (candidate == nullptr)
        return;
    candidate->state = ANSWERED;
    own->has_answer = true;
    own->is_idle = false;
    struct lookup_node *node = &own->nodes[candidate->node_index];
    node->id = contact->id;
    node->hint = hint_of(contact);
    unsigned hops = node->hops + 1;
    for (size_t i = 0; i < hints_count; i++)
        offer(lookup, own, &hints[i], hops, 0);
}

// Waits for a late answer only if there are too few others.
static bool path_is_done(const struct path *path)
{
    size_t answered = 0;
    bool is_waiting = false;
    bool can_ask = path->queries < LOOKUP_QUERIES_MAX;
    for (size_t i = 0; i < path->count && answered < LOOKUP_RESULTS_MAX; i++) {
        uint8_t state = path->candidates[i].state;
        if (state == ASKED || (state == NEW && can_ask))
            return false;
        is_waiting = is_waiting || state == LATE;
        answered += state == ANSWERED;
    }
    return answered == LOOKUP_RESULTS_MAX || !is_waiting;
}

bool lookup_is_done(const struct lookup *lookup)
{
    for (unsigned i = 0; i < lookup->config.paths; i++) {
        if (!path_is_done(&lookup->paths[i]))
            return false;
    }
    return true;
}

static void add_result(struct contact *out, size_t *count, const struct lookup_node *node,
                       struct id_start target)
{
    struct contact contact = {node->id, node->hint.key, node->hint.endpoint};
    uint64_t distance = id_distance(node->hint.id_start, target);
    size_t at = *count;
    for (size_t i = 0; i < *count; i++) {
        if (dht_key_equal(&out[i].key, &contact.key))
            return;
    }
    while (at > 0 && id_distance(id_start_of(&out[at - 1].id.hash), target) > distance) {
        if (at < LOOKUP_RESULTS_MAX)
            out[at] = out[at - 1];
        at--;
    }
    if (at == LOOKUP_RESULTS_MAX)
        return;
    out[at] = contact;
    *count += *count < LOOKUP_RESULTS_MAX;
}

size_t lookup_results(const struct lookup *lookup, struct contact out[LOOKUP_RESULTS_MAX])
{
    struct id_start target = id_start_of(&lookup->config.target);
    size_t count = 0;
    for (unsigned i = 0; i < lookup->config.paths; i++) {
        const struct path *path = &lookup->paths[i];
        for (size_t k = 0; k < path->count; k++) {
            if (path->candidates[k].state == ANSWERED)
                add_result(out, &count, &path->nodes[path->candidates[k].node_index], target);
        }
    }
    return count;
}

const struct hash256 *lookup_target(const struct lookup *lookup)
{
    return &lookup->config.target;
}

unsigned lookup_hops(const struct lookup *lookup)
{
    unsigned hops = 0;
    uint64_t nearest = UINT64_MAX;
    for (unsigned i = 0; i < lookup->config.paths; i++) {
        const struct path *path = &lookup->paths[i];
        for (size_t k = 0; k < path->count; k++) {
            const struct lookup_candidate *candidate = &path->candidates[k];
            if (candidate->state != ANSWERED || candidate->distance >= nearest)
                continue;
            nearest = candidate->distance;
            hops = path->nodes[candidate->node_index].hops;
        }
    }
    return hops;
}

size_t lookup_queries(const struct lookup *lookup)
{
    size_t queries = 0;
    for (unsigned i = 0; i < lookup->config.paths; i++)
        queries += lookup->paths[i].queries;
    return queries;
}
