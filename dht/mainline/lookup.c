#include "dht/mainline/lookup.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"

#define CANDIDATES_MAX   (128 + MAINLINE_QUERIES_MAX * KRPC_NODES_MAX)
#define INVALID_QUERIES  32 // to nodes with invalid ids, unless no other node is left
#define BOOTSTRAP_TRIES  3
#define MISSES_TOLERATED 2 // honest nodes name dead ones, too

enum candidate_state { WAITING, ASKED, ANSWERED, FAILED };

struct sent_query {
    struct endpoint to;
    struct krpc_transaction transaction;
    struct mono_time deadline; // MONO_NEVER: closed
    struct krpc_token token;   // of its answer
    unsigned misses;           // nodes of its answer that failed
};

struct mainline_candidate {
    struct mainline_id distance; // the largest for a bootstrap node, until it answers
    struct endpoint endpoint;
    enum candidate_state state;
    bool is_valid; // its id is valid by BEP 42
    uint8_t retries;
    struct sent_query *source; // whose answer named it; nullptr: a saved or bootstrap node
    struct sent_query *query;  // the latest one to it
};

struct mainline_lookup {
    struct mainline_id info_hash;
    enum mainline_scope scope;
    bool has_answer;
    bool is_closing; // the nearest valid nodes have answered; no further node is added
    size_t open_count;
    size_t invalid_count; // queries to nodes with invalid ids
    size_t queries_count;
    size_t count;
    struct sent_query queries[MAINLINE_QUERIES_MAX];
    struct mainline_candidate candidates[CANDIDATES_MAX]; // nearest first
};

struct mainline_lookup *mainline_lookup_new(const struct mainline_id *info_hash,
                                            enum mainline_scope scope)
{
    struct mainline_lookup *lookup = memory_new(1, sizeof *lookup);
    lookup->info_hash = *info_hash;
    lookup->scope = scope;
    return lookup;
}

void mainline_lookup_free(struct mainline_lookup *lookup)
{
    free(lookup);
}

static bool is_not_farther(const void *item, const void *distance)
{
    const struct mainline_candidate *candidate = item;
    return memcmp(candidate->distance.bytes, distance, MAINLINE_ID_SIZE) <= 0;
}

static void insert(struct mainline_lookup *lookup, const struct mainline_candidate *candidate)
{
    if (lookup->count == CANDIDATES_MAX)
        return;
    size_t i = sorted_index(candidate->distance.bytes, lookup->candidates, lookup->count,
                            sizeof *candidate, is_not_farther);
    memmove(&lookup->candidates[i + 1], &lookup->candidates[i],
            (lookup->count++ - i) * sizeof *candidate);
    lookup->candidates[i] = *candidate;
}

static struct mainline_candidate take(struct mainline_lookup *lookup,
                                      struct mainline_candidate *candidate)
{
    struct mainline_candidate taken = *candidate;
    size_t after = (size_t)(&lookup->candidates[--lookup->count] - candidate);
    memmove(candidate, candidate + 1, after * sizeof *candidate);
    return taken;
}

static struct mainline_candidate *find(struct mainline_lookup *lookup,
                                       const struct endpoint *endpoint)
{
    for (size_t i = 0; i < lookup->count; i++) {
        if (endpoint_equal(&lookup->candidates[i].endpoint, endpoint))
            return &lookup->candidates[i];
    }
    return nullptr;
}

static void set_id(const struct mainline_lookup *lookup, struct mainline_candidate *candidate,
                   const struct mainline_id *id)
{
    const struct mainline_node node = {*id, candidate->endpoint};
    candidate->distance = mainline_id_distance(id, &lookup->info_hash);
    candidate->is_valid = mainline_node_is_valid(&node, lookup->scope);
}

static void add(struct mainline_lookup *lookup, const struct mainline_node *node,
                struct sent_query *source)
{
    struct mainline_candidate candidate = {.endpoint = node->endpoint, .source = source};
    if (!mainline_endpoint_is_usable(&node->endpoint, lookup->scope))
        return;
    for (size_t i = 0; i < lookup->count; i++) {
        const struct endpoint *known = &lookup->candidates[i].endpoint;
        if (mainline_endpoint_is_same(known, &node->endpoint, lookup->scope))
            return;
    }
    set_id(lookup, &candidate, &node->id);
    insert(lookup, &candidate);
}

void mainline_lookup_add(struct mainline_lookup *lookup, const struct mainline_node *node)
{
    add(lookup, node, nullptr);
}

void mainline_lookup_add_bootstrap(struct mainline_lookup *lookup, const struct endpoint *endpoint)
{
    struct mainline_candidate candidate = {
        .endpoint = *endpoint, .is_valid = true, .retries = BOOTSTRAP_TRIES - 1};
    memset(candidate.distance.bytes, 0xff, MAINLINE_ID_SIZE);
    if (find(lookup, endpoint) == nullptr)
        insert(lookup, &candidate);
}

void mainline_lookup_skip(struct mainline_lookup *lookup, const struct endpoint *endpoint)
{
    struct mainline_candidate *candidate = find(lookup, endpoint);
    if (candidate != nullptr && candidate->state == WAITING && candidate->query == nullptr &&
        candidate->retries == 0)
        candidate->state = FAILED;
}

// The state of a walk over the candidates, from the nearest on.
struct lookup_walk {
    size_t answered;
    size_t answered_valid;
    bool expects_valid; // one of the valid nodes that were passed may still answer
    bool expects_any;   // one of the 8 nearest nodes, valid or not, may still answer
    // The next node to query:
    struct mainline_candidate *valid;
    struct mainline_candidate *nearest; // among the 8 nearest, with an invalid id
    struct mainline_candidate *other;
};

// A malicious node names near nodes that do not exist. So the more nodes of an answer have failed,
// the later its remaining nodes are queried.
static unsigned distrust(const struct mainline_candidate *candidate)
{
    return candidate->source == nullptr ? 0 : candidate->source->misses / MISSES_TOLERATED;
}

// The one to query first; either may be nullptr.
static struct mainline_candidate *better(struct mainline_candidate *a, struct mainline_candidate *b)
{
    if (a == nullptr || b == nullptr)
        return a == nullptr ? b : a;
    if (distrust(a) != distrust(b))
        return distrust(a) < distrust(b) ? a : b;
    return a < b ? a : b;
}

// Walks over the candidates up to the 8th valid node that has answered.
static struct lookup_walk walk_nearest(struct mainline_lookup *lookup)
{
    struct lookup_walk walk = {};
    for (size_t i = 0; i < lookup->count && walk.answered_valid < MAINLINE_NEAREST; i++) {
        struct mainline_candidate *at = &lookup->candidates[i];
        bool is_nearest = walk.answered < MAINLINE_NEAREST;
        struct mainline_candidate **next = at->is_valid ? &walk.valid
                                           : is_nearest ? &walk.nearest
                                                        : &walk.other;
        walk.answered += at->state == ANSWERED;
        walk.answered_valid += at->state == ANSWERED && at->is_valid;
        walk.expects_valid |= at->state <= ASKED && at->is_valid;
        walk.expects_any |= at->state == ASKED && is_nearest;
        if (at->state == WAITING)
            *next = better(*next, at);
    }
    return walk;
}

// Only the 8 nearest of any id are still queried: announcements need their tokens.
static void begin_closing(struct mainline_lookup *lookup)
{
    size_t nearer = 0;
    lookup->is_closing = true;
    for (size_t i = 0; i < lookup->count; i++) {
        struct mainline_candidate *at = &lookup->candidates[i];
        if (at->state == WAITING && nearer >= MAINLINE_NEAREST)
            at->state = FAILED;
        nearer += at->state != FAILED;
    }
}

// The node to query next, or nullptr. Closes the open queries once none of them matters.
static struct mainline_candidate *choose(struct mainline_lookup *lookup)
{
    struct lookup_walk walk = walk_nearest(lookup);
    if (walk.expects_valid)
        return better(walk.valid, lookup->invalid_count < INVALID_QUERIES ? walk.nearest : nullptr);
    if (walk.answered_valid < MAINLINE_NEAREST)
        return walk.nearest != nullptr ? walk.nearest : walk.other;
    if (!lookup->is_closing) {
        begin_closing(lookup);
        walk = walk_nearest(lookup);
    }
    if (walk.nearest != nullptr || walk.expects_any)
        return walk.nearest;
    for (size_t i = 0; i < lookup->queries_count; i++)
        lookup->queries[i].deadline = MONO_NEVER;
    lookup->open_count = 0;
    return nullptr;
}

bool mainline_lookup_next(struct mainline_lookup *lookup,
                          const struct krpc_transaction *transaction, struct now now,
                          struct endpoint *to)
{
    struct mainline_candidate *candidate =
        lookup->open_count < MAINLINE_PARALLEL ? choose(lookup) : nullptr;
    if (candidate == nullptr || lookup->queries_count == MAINLINE_QUERIES_MAX)
        return false;
    candidate->state = ASKED;
    candidate->query = &lookup->queries[lookup->queries_count++];
    *candidate->query = (struct sent_query){.to = candidate->endpoint,
                                            .transaction = *transaction,
                                            .deadline = mono_after(now.mono, MAINLINE_QUERY_MS)};
    lookup->open_count++;
    lookup->invalid_count += !candidate->is_valid;
    *to = candidate->endpoint;
    return true;
}

// Returns the node that was queried.
static struct mainline_candidate *close_query(struct mainline_lookup *lookup,
                                              struct sent_query *query)
{
    struct mainline_candidate *candidate = find(lookup, &query->to);
    assert(candidate != nullptr);
    query->deadline = MONO_NEVER;
    lookup->open_count--;
    return candidate;
}

static void fail(const struct mainline_lookup *lookup, struct mainline_candidate *candidate)
{
    candidate->state = FAILED;
    if (candidate->source != nullptr)
        candidate->source->misses++;
    if (candidate->retries > 0 && !lookup->has_answer) {
        candidate->retries--;
        candidate->state = WAITING;
    }
}

static void accept_answer(struct mainline_lookup *lookup, struct mainline_candidate *asked,
                          const struct krpc_answer *answer)
{
    // The node's own id counts, not the one by which it was named.
    struct mainline_candidate candidate = take(lookup, asked);
    set_id(lookup, &candidate, &answer->id);
    candidate.state = ANSWERED;
    candidate.query->token = answer->token;
    insert(lookup, &candidate);
    lookup->has_answer = true;
    for (size_t i = 0; i < answer->nodes_count && !lookup->is_closing; i++)
        add(lookup, &answer->nodes[i], candidate.query);
}

bool mainline_lookup_receive(struct mainline_lookup *lookup, const struct endpoint *from,
                             const struct krpc_answer *answer)
{
    for (size_t i = 0; i < lookup->queries_count; i++) {
        struct sent_query *query = &lookup->queries[i];
        if (query->deadline.ms == MONO_NEVER.ms || !endpoint_equal(&query->to, from) ||
            memcmp(&query->transaction, &answer->transaction, sizeof query->transaction) != 0)
            continue;
        if (answer->is_error)
            fail(lookup, close_query(lookup, query));
        else
            accept_answer(lookup, close_query(lookup, query), answer);
        return true;
    }
    return false;
}

bool mainline_lookup_expire(struct mainline_lookup *lookup, struct now now, struct endpoint *silent)
{
    for (size_t i = 0; i < lookup->queries_count; i++) {
        struct sent_query *query = &lookup->queries[i];
        if (!mono_is_due(query->deadline, now))
            continue;
        fail(lookup, close_query(lookup, query));
        *silent = query->to;
        return true;
    }
    return false;
}

struct mono_time mainline_lookup_deadline(const struct mainline_lookup *lookup)
{
    struct mono_time deadline = MONO_NEVER;
    for (size_t i = 0; i < lookup->queries_count; i++)
        deadline = mono_min(deadline, lookup->queries[i].deadline);
    return deadline;
}

bool mainline_lookup_is_done(const struct mainline_lookup *lookup)
{
    return lookup->open_count == 0;
}

size_t mainline_lookup_holders(const struct mainline_lookup *lookup,
                               struct mainline_holder holders[MAINLINE_HOLDERS_MAX])
{
    size_t count = 0;
    size_t valid_count = 0;
    for (size_t i = 0; i < lookup->count && valid_count < MAINLINE_NEAREST; i++) {
        const struct mainline_candidate *at = &lookup->candidates[i];
        if (at->state != ANSWERED || at->query->token.size == 0 ||
            (!at->is_valid && count >= MAINLINE_NEAREST))
            continue;
        valid_count += at->is_valid;
        holders[count++] = (struct mainline_holder){at->endpoint, at->query->token};
    }
    return count;
}
