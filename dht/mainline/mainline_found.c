#include "dht/mainline/mainline_found.h"

#include <stdlib.h>
#include "node/base/memory.h"

#define ENTRIES_MAX 1024
#define NAMERS_MAX  448 // more than a round has queries

struct found_entry {
    struct mainline_result result;
    uint64_t lot;                       // decides between equals
    uint64_t named_by[NAMERS_MAX / 64]; // bit set of indexes into `namers`
};

struct mainline_found {
    const struct env *env;
    enum mainline_scope scope;
    struct ip seen_as;   // our address, if a majority of the answers agrees on one
    size_t seen_as_lead; // of Boyer and Moore's majority vote
    size_t namers_count;
    size_t count;
    struct endpoint namers[NAMERS_MAX];
    struct found_entry entries[ENTRIES_MAX];
};

struct mainline_found *mainline_found_new(const struct env *env, enum mainline_scope scope)
{
    struct mainline_found *found = memory_new(1, sizeof *found);
    found->env = env;
    found->scope = scope;
    return found;
}

void mainline_found_free(struct mainline_found *found)
{
    free(found);
}

static void vote(struct mainline_found *found, const struct ip *seen_as)
{
    if (found->seen_as_lead == 0)
        found->seen_as = *seen_as;
    if (ip_equal(&found->seen_as, seen_as))
        found->seen_as_lead++;
    else
        found->seen_as_lead--;
}

// NAMERS_MAX if there is no room.
static size_t namer_of(struct mainline_found *found, const struct endpoint *from)
{
    size_t i = 0;
    while (i < found->namers_count &&
           !mainline_endpoint_is_same(&found->namers[i], from, found->scope))
        i++;
    if (i == found->namers_count && i < NAMERS_MAX)
        found->namers[found->namers_count++] = *from;
    return i;
}

// NULL if there is no room.
static struct found_entry *entry_of(struct mainline_found *found, const struct endpoint *endpoint)
{
    for (size_t i = 0; i < found->count; i++) {
        if (endpoint_equal(&found->entries[i].result.endpoint, endpoint))
            return &found->entries[i];
    }
    size_t slot = found->count < ENTRIES_MAX ? found->count++
                                             : (size_t)env_random_below(found->env, ENTRIES_MAX);
    struct found_entry *entry = &found->entries[slot];
    if (entry->result.namers > 1)
        return NULL;
    *entry = (struct found_entry){.result.endpoint = *endpoint, .lot = env_random_u64(found->env)};
    return entry;
}

void mainline_found_add(struct mainline_found *found, const struct endpoint *from,
                        const struct krpc_answer *answer)
{
    if (answer->seen_as.family != IP_NONE)
        vote(found, &answer->seen_as);
    size_t namer = namer_of(found, from);
    uint64_t bit = (uint64_t)1 << (namer % 64);
    for (size_t i = 0; i < answer->values_count && namer < NAMERS_MAX; i++) {
        if (!mainline_endpoint_is_usable(&answer->values[i], found->scope))
            continue;
        struct found_entry *entry = entry_of(found, &answer->values[i]);
        if (entry == NULL || (entry->named_by[namer / 64] & bit) != 0)
            continue;
        entry->named_by[namer / 64] |= bit;
        entry->result.namers++;
    }
}

size_t mainline_found_nodes(const struct mainline_found *found)
{
    return found->namers_count;
}

static int compare_entries(const void *left, const void *right)
{
    const struct found_entry *a = left;
    const struct found_entry *b = right;
    if (a->result.namers != b->result.namers)
        return a->result.namers > b->result.namers ? -1 : 1;
    return (a->lot > b->lot) - (a->lot < b->lot);
}

static size_t count_ports(const struct mainline_result *results, size_t count,
                          const struct ip *address)
{
    size_t ports = 0;
    for (size_t i = 0; i < count; i++)
        ports += ip_equal(&results[i].endpoint.address, address);
    return ports;
}

static bool has_room(const struct mainline_result *results, size_t count, const struct ip *address)
{
    size_t ports = count_ports(results, count, address);
    size_t neighbours = 0;
    if (ports > 0)
        return ports < MAINLINE_PORTS_MAX;
    for (size_t i = 0; i < count; i++) {
        const struct ip *other = &results[i].endpoint.address;
        neighbours += ip_is_in(other, address, 24) && count_ports(results, i, other) == 0;
    }
    return neighbours < MAINLINE_ADDRESSES_MAX;
}

size_t mainline_found_rank(struct mainline_found *found, const struct endpoint *own,
                           struct mainline_result results[MAINLINE_RESULTS_MAX])
{
    const struct endpoint seen_as = {found->seen_as, own->port};
    size_t count = 0;
    qsort(found->entries, found->count, sizeof found->entries[0], compare_entries);
    for (size_t i = 0; i < found->count && count < MAINLINE_RESULTS_MAX; i++) {
        const struct endpoint *endpoint = &found->entries[i].result.endpoint;
        if (!endpoint_equal(endpoint, own) && !endpoint_equal(endpoint, &seen_as) &&
            has_room(results, count, &endpoint->address))
            results[count++] = found->entries[i].result;
    }
    return count;
}
