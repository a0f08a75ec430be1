#include "dht/mainline/found.h"

#include <stdlib.h>
#include "node/base/memory.h"

#define ENTRIES_MAX 1024
// A *namer* is a DHT node whose answer may name endpoints.
#define NAMERS_MAX 512 // more than a round has queries
#define DRAWN_MAX  (MAINLINE_RESULTS_MAX / 2)

enum entry_choice { ENTRY_OPEN, ENTRY_CHOSEN, ENTRY_PASSED_OVER };

struct found_entry {
    struct mainline_result result;
    enum entry_choice choice;
    bool has_valid_namer;
    uint64_t lot;                       // random number that breaks ties
    uint64_t named_by[NAMERS_MAX / 64]; // bit set of indexes into `namers`
};

struct mainline_found {
    const struct env *env;
    enum mainline_scope scope;
    size_t namers_count;
    size_t count;
    struct endpoint namers[NAMERS_MAX];
    struct ip seen_as[NAMERS_MAX]; // our address as each of them reports it, if it does
    bool is_valid[NAMERS_MAX];     // the namer's id is valid by BEP 42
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

// Whether a new endpoint may replace this entry. Any number of DHT nodes can choose invalid ids
// next to a key, so one namer with a valid id outweighs them all.
static bool gives_way(const struct found_entry *entry, bool is_valid_namer)
{
    return entry->has_valid_namer == is_valid_namer ? entry->result.namers <= 1 : is_valid_namer;
}

// nullptr if there is no room.
static struct found_entry *entry_of(struct mainline_found *found, const struct endpoint *endpoint,
                                    bool is_valid_namer)
{
    for (size_t i = 0; i < found->count; i++) {
        if (endpoint_equal(&found->entries[i].result.endpoint, endpoint))
            return &found->entries[i];
    }
    size_t slot = found->count < ENTRIES_MAX ? found->count++
                                             : (size_t)env_random_below(found->env, ENTRIES_MAX);
    struct found_entry *entry = &found->entries[slot];
    if (!gives_way(entry, is_valid_namer))
        return nullptr;
    *entry = (struct found_entry){.result.endpoint = *endpoint, .lot = env_random_u64(found->env)};
    return entry;
}

static bool is_named_by(const struct found_entry *entry, size_t namer)
{
    return (entry->named_by[namer / 64] >> (namer % 64) & 1) != 0;
}

void mainline_found_add(struct mainline_found *found, const struct endpoint *from,
                        const struct krpc_answer *answer)
{
    size_t namer = namer_of(found, from);
    if (namer == NAMERS_MAX)
        return;
    found->seen_as[namer] = answer->seen_as;
    bool is_valid =
        mainline_node_is_valid(&(struct mainline_node){answer->id, *from}, found->scope);
    found->is_valid[namer] = found->is_valid[namer] || is_valid;
    for (size_t i = 0; i < answer->values_count; i++) {
        if (!mainline_endpoint_is_usable(&answer->values[i], found->scope))
            continue;
        struct found_entry *entry = entry_of(found, &answer->values[i], is_valid);
        if (entry == nullptr || is_named_by(entry, namer))
            continue;
        entry->named_by[namer / 64] |= (uint64_t)1 << (namer % 64);
        entry->has_valid_namer = entry->has_valid_namer || is_valid;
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

// Whether most DHT nodes that report our address name this one. A single node does not count: it
// could hide any node that uses our port.
static bool is_reported(const struct mainline_found *found, const struct ip *address)
{
    size_t reports = 0;
    size_t agreeing = 0;
    for (size_t i = 0; i < found->namers_count; i++) {
        reports += found->seen_as[i].family != IP_NONE;
        agreeing += ip_equal(&found->seen_as[i], address);
    }
    return agreeing > 1 && 2 * agreeing > reports;
}

struct ip mainline_found_seen_as(const struct mainline_found *found)
{
    for (size_t i = 0; i < found->namers_count; i++) {
        if (found->seen_as[i].family != IP_NONE && is_reported(found, &found->seen_as[i]))
            return found->seen_as[i];
    }
    return (struct ip){.family = IP_NONE};
}

static bool is_own(const struct mainline_found *found, const struct endpoint *own,
                   const struct endpoint *endpoint)
{
    return endpoint->port == own->port &&
           (ip_equal(&endpoint->address, &own->address) || is_reported(found, &endpoint->address));
}

// Adds the entry to `count` results if the limits allow it. Returns their new number.
static size_t consider(const struct mainline_found *found, struct found_entry *entry,
                       const struct endpoint *own, struct mainline_result *results, size_t count)
{
    const struct endpoint *endpoint = &entry->result.endpoint;
    entry->choice = ENTRY_PASSED_OVER;
    if (is_own(found, own, endpoint) || !has_room(results, count, &endpoint->address))
        return count;
    entry->choice = ENTRY_CHOSEN;
    results[count] = entry->result;
    return count + 1;
}

// A random one of the open entries that this DHT node named, or nullptr.
static struct found_entry *find_open(struct mainline_found *found, size_t namer)
{
    struct found_entry *drawn = nullptr;
    for (size_t i = 0; i < found->count; i++) {
        struct found_entry *entry = &found->entries[i];
        if (entry->choice == ENTRY_OPEN && is_named_by(entry, namer) &&
            (drawn == nullptr || entry->lot < drawn->lot))
            drawn = entry;
    }
    return drawn;
}

// Draws the DHT node first and then one of its endpoints, so that naming many gains it nothing.
static size_t draw(struct mainline_found *found, const struct endpoint *own,
                   struct mainline_result *results)
{
    size_t namers[NAMERS_MAX];
    size_t left = 0;
    size_t count = 0;
    for (size_t i = 0; i < found->namers_count; i++) {
        if (found->is_valid[i])
            namers[left++] = i;
    }
    while (left > 0 && count < DRAWN_MAX) {
        size_t i = (size_t)env_random_below(found->env, left);
        struct found_entry *entry = find_open(found, namers[i]);
        if (entry == nullptr)
            namers[i] = namers[--left];
        else
            count = consider(found, entry, own, results, count);
    }
    return count;
}

size_t mainline_found_rank(struct mainline_found *found, const struct endpoint *own,
                           struct mainline_result results[MAINLINE_RESULTS_MAX])
{
    qsort(found->entries, found->count, sizeof found->entries[0], compare_entries);
    // The draw comes first: otherwise false endpoints could use up the limit for the /24 of a true
    // one.
    size_t count = draw(found, own, results);
    for (size_t i = 0; i < found->count && count < MAINLINE_RESULTS_MAX; i++) {
        if (found->entries[i].choice == ENTRY_OPEN)
            count = consider(found, &found->entries[i], own, results, count);
    }
    count = 0; // write the chosen ones again, in sorted order
    for (size_t i = 0; i < found->count; i++) {
        if (found->entries[i].choice == ENTRY_CHOSEN)
            results[count++] = found->entries[i].result;
    }
    return count;
}
