// Searches: each runs a look-up and processes its result.
#include <stdlib.h>
#include <string.h>
#include "dht/kademlia/dht_state.h"
#include "node/base/memory.h"

#define RECORD_PATHS 2

bool dht_has_search(const struct dht *dht, enum search_use use, size_t count)
{
    for (const struct dht_search *search = dht->searches; search != nullptr;
         search = search->next) {
        if (search->use == use && count-- <= 1)
            return true;
    }
    return false;
}

static void begin(struct dht *dht, struct dht_search *search)
{
    for (unsigned i = 0; i < TABLES_COUNT; i++) {
        struct contact contacts[ROUTING_BUCKET_0_MAX];
        struct lookup_start starts[ROUTING_BUCKET_0_MAX];
        if (dht->tables[i] == nullptr)
            continue;
        size_t count = routing_table_closest(dht->tables[i], lookup_target(search->lookup),
                                             contacts, ROUTING_BUCKET_0_MAX);
        for (size_t k = 0; k < count; k++) {
            const struct routing_node *node = routing_table_find(dht->tables[i], &contacts[k].id);
            starts[k] = (struct lookup_start){contacts[k], rtt_ms(&node->rtt)};
        }
        lookup_begin(search->lookup, starts, count);
    }
}

uint64_t dht_search(struct dht *dht, const struct search_start *start, struct now now)
{
    struct lookup_config config = {start->key, dht->config.identity->dht_key, start->paths,
                                   dht->config.is_crowded};
    if (dht->searches_count >= DHT_SEARCHES_MAX)
        return 0;
    struct dht_search *search = memory_new(1, sizeof *search);
    search->lookup = lookup_new(&config);
    search->number = ++dht->next_number;
    search->kind = start->kind;
    search->use = start->use;
    search->paths = start->paths;
    search->is_due = true;
    search->started = now.mono;
    search->nearest_at = now.mono;
    search->nearest = UINT64_MAX;
    search->next = dht->searches;
    dht->searches = search;
    dht->searches_count++;
    begin(dht, search);
    // The first queries leave at the next tick, which is due at once.
    dht->upkeep.wake_at = now.mono;
    return search->number;
}

void dht_search_late(const struct query *query)
{
    query->search->is_due = true;
    if (query->purpose == QUERY_SEARCH)
        lookup_late(query->search->lookup, query->path, &query->to.key);
}

void dht_search_lost(const struct query *query)
{
    query->search->is_due = true;
    query->search->waiting--;
    if (query->purpose == QUERY_SEARCH)
        lookup_lost(query->search->lookup, query->path, &query->to.key);
}

// Keeps the newest record of each node. Returns the kept one, or nullptr if there is no slot.
static const struct node_record *keep_record(struct dht_search *search,
                                             const struct node_record *record)
{
    for (size_t i = 0; i < search->records_count; i++) {
        struct node_record *known = &search->records[i];
        if (memcmp(&known->sign_key, &record->sign_key, sizeof record->sign_key) != 0)
            continue;
        if (record->seq > known->seq) {
            *known = *record;
            search->newest_paths = 0;
        }
        return known;
    }
    if (search->records_count == DHT_RECORDS_MAX)
        return nullptr;
    search->records[search->records_count] = *record;
    return &search->records[search->records_count++];
}

static void receive_records(struct dht *dht, const struct query *query,
                            const struct dht_answer *answer, struct now now)
{
    struct dht_search *search = query->search;
    const struct hash256 *key = lookup_target(search->lookup);
    for (size_t i = 0; i < answer->values_count; i++) {
        struct node_record record;
        const struct bytes_view *value = &answer->values[i];
        if (record_verify(value->data, value->size, dht->config.membership, now.wall, &record) !=
                RECORD_VALID ||
            !dht_belongs(dht, &record, key))
            continue;
        const struct node_record *newest = keep_record(search, &record);
        struct node_id id = record_node_id(&record);
        if (newest != nullptr && newest->seq == record.seq && hash_equal(&id.hash, key))
            search->newest_paths |= 1u << query->path;
    }
}

// A node has only one record. If two disjoint paths return the same newest one, more queries would
// only repeat it.
static bool has_record(const struct dht_search *search)
{
    int wanted = search->paths < RECORD_PATHS ? 1 : RECORD_PATHS;
    return search->kind == DHT_SEARCH_RECORDS && __builtin_popcount(search->newest_paths) >= wanted;
}

void dht_search_answered(struct dht *dht, const struct query *query, const struct contact *contact,
                         const struct dht_answer *answer, struct now now)
{
    struct dht_search *search = query->search;
    search->is_due = true;
    search->waiting--;
    if (query->purpose == QUERY_PUT) {
        search->kept += answer->status == DHT_OK;
        return;
    }
    receive_records(dht, query, answer, now);
    uint64_t distance =
        id_distance(id_start_of(&contact->id.hash), id_start_of(lookup_target(search->lookup)));
    if (distance < search->nearest) {
        search->nearest = distance;
        search->nearest_at = now.mono;
    }
    lookup_answered(search->lookup, query->path, contact, answer->nodes, answer->nodes_count);
}

static void query_next(struct dht *dht, struct dht_search *search, struct now now)
{
    struct query query = {
        .purpose = QUERY_SEARCH,
        .has_id_start = true,
        .method = search->kind == DHT_SEARCH_RECORDS ? DHT_GET : DHT_FIND,
        .key = *lookup_target(search->lookup),
        .search = search,
    };
    while (dht->queries_count < QUERIES_UPKEEP) {
        search->is_due = lookup_next(search->lookup, &query.to, &query.path);
        if (!search->is_due)
            return;
        if (dht_query(dht, &query, now))
            search->waiting++;
        else
            lookup_lost(search->lookup, query.path, &query.to.key);
    }
}

static void put_all(struct dht *dht, struct dht_search *search, struct now now)
{
    struct contact contacts[LOOKUP_RESULTS_MAX];
    size_t count = lookup_results(search->lookup, contacts);
    search->is_putting = true;
    for (size_t i = 0; i < count; i++) {
        struct query query = {
            .purpose = QUERY_PUT,
            .to = hint_of(&contacts[i]),
            .has_id_start = true,
            .method = DHT_PUT,
            .key = *lookup_target(search->lookup),
            .search = search,
        };
        search->waiting += dht_query(dht, &query, now);
    }
}

static void report(struct dht *dht, const struct dht_search *search, struct now now)
{
    struct contact contacts[LOOKUP_RESULTS_MAX];
    struct dht_found found = {.search = search->number,
                              .kind = search->kind,
                              .contacts = contacts,
                              .contacts_count = lookup_results(search->lookup, contacts),
                              .records = search->records,
                              .records_count = search->records_count,
                              .kept = search->kept,
                              .hops = lookup_hops(search->lookup),
                              .nearest_ms = (uint32_t)(search->nearest_at.ms - search->started.ms),
                              .queries = lookup_queries(search->lookup)};
    if (search->use == SEARCH_OWNER || search->kind == DHT_SEARCH_PUBLISH)
        dht->events.searched(dht->config.context, &found, now);
}

static bool is_done(struct dht *dht, struct dht_search *search, struct now now)
{
    if (search->is_putting)
        return search->waiting == 0;
    if (!search->is_due)
        return false;
    if (!has_record(search)) {
        query_next(dht, search, now);
        if (!lookup_is_done(search->lookup))
            return false;
    }
    // Late queries are detached from an ended search. Their answers still update the tables.
    for (size_t i = 0; i < dht->queries_count; i++) {
        if (dht->queries[i].search == search)
            dht->queries[i].search = nullptr;
    }
    search->waiting = 0;
    if (search->kind == DHT_SEARCH_PUBLISH)
        put_all(dht, search, now);
    return !search->is_putting || search->waiting == 0;
}

void dht_searches_pump(struct dht *dht, struct now now)
{
    struct dht_search **at = &dht->searches;
    struct dht_search *done = nullptr;
    while (*at != nullptr) {
        struct dht_search *search = *at;
        if (!is_done(dht, search, now)) {
            at = &search->next;
            continue;
        }
        *at = search->next;
        dht->searches_count--;
        search->next = done;
        done = search;
    }
    // Report after the list is consistent again: the callback may start another search.
    while (done != nullptr) {
        struct dht_search *next = done->next;
        dht->upkeep.wake_at = now.mono;
        report(dht, done, now);
        lookup_free(done->lookup);
        free(done);
        done = next;
    }
}
