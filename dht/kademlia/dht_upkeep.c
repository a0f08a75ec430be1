// Periodic work: joining, maintaining the routing tables, publishing the record.
#include "dht/kademlia/dht_state.h"
#include "node/base/pacing/backoff.h"

#define BOOT_WAIT_MS      250 // for further answers after the first one
#define BOOT_AGAIN_MAX_MS 60000
#define PING_MS           10000  // longest time between two checks of known nodes
#define PING_ROUND_MS     300000 // all nodes of a table are checked in about this time
#define REFRESH_MS        900000
#define OWN_SEARCH_MS     300000
#define PUBLISH_MS        2700000
#define FILLED_BUCKETS    64
#define SEEDS_MS          300000 // between two queries to a seed or a saved node
#define SEEDS_LOST_MS     10000  // replaces SEEDS_MS if no node has answered for a minute
#define SILENCE_MS        60000
#define REMEMBER_MS       3600000 // keeps half of the saved nodes older than two days

static size_t nodes_count(const struct dht *dht)
{
    size_t count = 0;
    for (unsigned i = 0; i < TABLES_COUNT; i++)
        count += dht->tables[i] == nullptr ? 0 : routing_table_count(dht->tables[i]);
    return count;
}

static bool is_booting(const struct dht *dht)
{
    for (size_t i = 0; i < dht->queries_count; i++) {
        if (dht->queries[i].purpose == QUERY_BOOT)
            return true;
    }
    return false;
}

void dht_boot_from(struct dht *dht, const struct hint *node, bool has_id_start, struct now now)
{
    struct query query = {.purpose = QUERY_BOOT,
                          .to = *node,
                          .has_id_start = has_id_start,
                          .method = DHT_FIND,
                          .key = dht->config.identity->id.hash};
    dht_query(dht, &query, now);
}

static bool is_being_queried(const struct dht *dht, const struct hint *seed)
{
    for (size_t i = 0; i < dht->queries_count; i++) {
        const struct query *query = &dht->queries[i];
        if (query->purpose == QUERY_BOOT && !query->has_id_start && !query->is_late &&
            endpoint_equal(&query->to.endpoint, &seed->endpoint) &&
            dht_key_equal(&query->to.key, &seed->key))
            return true;
    }
    return false;
}

// Skips a seed that is being queried already. This is common, because each newly resolved seed
// address makes the node query all seeds.
static void query_seed(struct dht *dht, const struct hint *seed, struct now now)
{
    static const struct dht_key unknown;
    if (dht_key_equal(&seed->key, &unknown))
        dht_knock_at_seed(dht, &seed->endpoint, now);
    else if (!is_being_queried(dht, seed))
        dht_boot_from(dht, seed, false, now);
}

static void query_saved(struct dht *dht, const struct contact *saved, struct now now)
{
    const struct hint hint = hint_of(saved);
    dht_boot_from(dht, &hint, true, now);
}

void dht_query_seeds(struct dht *dht, struct now now)
{
    for (size_t i = 0; i < dht->seeds_count; i++)
        query_seed(dht, &dht->seeds[i], now);
    dht_plan(dht);
}

static void query_all(struct dht *dht, struct now now)
{
    dht_query_seeds(dht, now);
    for (size_t i = 0; i < dht->saved_count; i++)
        query_saved(dht, &dht->saved[i], now);
    dht->join.state = JOIN_ASKING;
    dht_fill_begin(dht);
    dht->join.since = now.mono;
    dht->join.wait_ms = backoff_next(dht->join.wait_ms, BOOT_AGAIN_MS, BOOT_AGAIN_MAX_MS);
    dht->join.again_at = mono_after(now.mono, dht->join.wait_ms);
}

static void search_own(struct dht *dht, enum search_use use, unsigned paths, struct now now)
{
    struct search_start start = {DHT_SEARCH_NODES, use, dht->config.identity->id.hash, paths};
    dht->upkeep.own_search_at.ms = now.mono.ms + OWN_SEARCH_MS;
    dht_search(dht, &start, now);
}

// Starts look-ups in buckets that had no recent look-up. False if none was started.
static bool refresh(struct dht *dht, struct now now)
{
    bool is_due = false;
    for (unsigned i = 0; i < TABLES_COUNT; i++) {
        struct search_start start = {.use = SEARCH_REFRESH, .paths = DHT_PATHS_ROUTINE};
        if (dht->tables[i] == nullptr || dht->searches_count >= DHT_SEARCHES_MAX / 2 ||
            !routing_table_refresh(dht->tables[i], &dht->env, REFRESH_MS, now.mono, &start.key))
            continue;
        dht_search(dht, &start, now);
        is_due = true;
    }
    return is_due;
}

static void join_filling(struct dht *dht, struct now now)
{
    if (dht_fill_pump(dht, now) || dht_has_search(dht, SEARCH_JOIN, 1))
        return;
    // Well-filled buckets count as looked up; the others are due soon.
    for (unsigned i = 0; i < TABLES_COUNT; i++) {
        for (unsigned bucket = 0; dht->tables[i] != nullptr && bucket < FILLED_BUCKETS; bucket++) {
            if (2 * routing_table_bucket_count(dht->tables[i], bucket) >=
                routing_bucket_capacity(bucket))
                routing_table_looked_up(dht->tables[i], bucket, now.mono);
        }
    }
    dht_fill_end(dht);
    dht->join.state = JOIN_DONE;
    dht->join.wait_ms = 0;
    dht->upkeep.ping_at = now.mono;
    dht->upkeep.seeds_at.ms = now.mono.ms + SEEDS_MS;
    dht->upkeep.remember_at.ms = now.mono.ms + REMEMBER_MS;
    dht->events.joined(dht->config.context, now);
}

static void join_tick(struct dht *dht, struct now now)
{
    bool has_waited = now.mono.ms >= dht->join.since.ms + BOOT_WAIT_MS;
    bool is_waiting = dht->join.state == JOIN_ASKING && is_booting(dht);
    switch (dht->join.state) {
    case JOIN_IDLE:
        return;
    case JOIN_ASKING:
        if (nodes_count(dht) > 0 && (has_waited || !is_waiting)) {
            dht->join.state = JOIN_FILLING;
            search_own(dht, SEARCH_JOIN, DHT_PATHS_CAREFUL, now);
        } else if (!is_waiting && now.mono.ms >= dht->join.again_at.ms) {
            query_all(dht, now);
        }
        return;
    case JOIN_FILLING:
        join_filling(dht, now);
        return;
    case JOIN_DONE:
        if (nodes_count(dht) == 0)
            query_all(dht, now);
        return;
    }
}

// Queries one seed or saved node.
//
// All nodes of a table may be dead or on the smaller side of a network split. So the node keeps
// querying seeds and nodes it knew days ago, one at a time, to find the others again.

static void query_earlier_node(struct dht *dht, struct now now)
{
    struct upkeep *upkeep = &dht->upkeep;
    bool is_silent = now.mono.ms - dht->answered.ms > SILENCE_MS;
    upkeep->seeds_at.ms = now.mono.ms + (is_silent ? SEEDS_LOST_MS : SEEDS_MS);
    upkeep->is_seeds_turn = !upkeep->is_seeds_turn;
    bool is_seed = dht->saved_count == 0 || (upkeep->is_seeds_turn && dht->seeds_count > 0);
    size_t count = is_seed ? dht->seeds_count : dht->saved_count;
    if (count == 0)
        return;
    size_t chosen = (size_t)env_random_below(&dht->env, count);
    if (is_seed)
        query_seed(dht, &dht->seeds[chosen], now);
    else
        query_saved(dht, &dht->saved[chosen], now);
}

// A random saved node is replaced by one from the table.
static void remember(struct dht *dht, struct now now)
{
    size_t count = nodes_count(dht);
    size_t cursor = count == 0 ? 0 : (size_t)env_random_below(&dht->env, count);
    size_t index = dht->saved_count < DHT_SAVED_ASKED
                       ? dht->saved_count
                       : (size_t)env_random_below(&dht->env, DHT_SAVED_ASKED);
    struct contact contact;
    dht->upkeep.remember_at.ms = now.mono.ms + REMEMBER_MS;
    if (!dht_next_contact(dht, &cursor, &contact))
        return;
    for (size_t i = 0; i < dht->saved_count; i++) {
        if (dht_key_equal(&dht->saved[i].key, &contact.key))
            return;
    }
    dht->saved[index] = contact;
    dht->saved_count += index == dht->saved_count;
}

void dht_upkeep_answered(struct dht *dht, const struct dht_answer *answer, struct now now)
{
    struct query query = {.purpose = QUERY_PING, .has_id_start = true, .method = DHT_PING};
    for (size_t i = 0; i < answer->nodes_count; i++) {
        const struct hint *hint = &answer->nodes[i];
        query.to = *hint;
        if (dht_key_equal(&hint->key, &dht->config.identity->dht_key) ||
            routing_table_find_hint(dht_table_of(dht, &hint->endpoint), hint) != nullptr)
            continue;
        dht_query(dht, &query, now);
        // The nearest nodes have been found by then.
        dht->upkeep.own_search_at.ms = now.mono.ms + RTT_GIVE_UP_MS;
    }
}

static void ping(struct dht *dht, const struct contact *contact, struct now now)
{
    struct query query = {
        .purpose = QUERY_PING, .to = hint_of(contact), .has_id_start = true, .method = DHT_PING};
    dht_query(dht, &query, now);
}

static void check_old(struct dht *dht, struct now now)
{
    // Each node is pinged about every five minutes. If nodes stay for an hour, only one in twelve
    // leaves in that time, so the tables contain few dead nodes.
    uint64_t mean_ms = PING_ROUND_MS / (nodes_count(dht) + 1);
    uint64_t most_ms = 2 * mean_ms < PING_MS ? 2 * mean_ms : PING_MS;
    dht->upkeep.ping_at.ms = now.mono.ms + 1 + (int64_t)env_random_below(&dht->env, most_ms + 1);
    if (dht->join.state != JOIN_DONE)
        return;
    for (unsigned i = 0; i < TABLES_COUNT; i++) {
        const struct routing_node *oldest =
            dht->tables[i] == nullptr ? nullptr : routing_table_oldest(dht->tables[i]);
        if (oldest != nullptr && now.mono.ms - oldest->answered.ms > PING_MS)
            ping(dht, &oldest->contact, now);
    }
    if (!dht_has_search(dht, SEARCH_REFRESH, 1))
        refresh(dht, now);
    record_store_expire(dht->store, now);
}

void dht_publish_soon(struct dht *dht, struct now now)
{
    dht->upkeep.publish_at = now.mono;
}

// One key at a time: our own id, then the topics.
static void publish_tick(struct dht *dht, struct now now)
{
    struct search_start start = {.kind = DHT_SEARCH_PUBLISH,
                                 .use = SEARCH_UPKEEP,
                                 .key = dht->config.identity->id.hash,
                                 .paths = DHT_PATHS_CAREFUL};
    bool is_entry = (dht->own.flags & RECORD_ENTRY_POINT) && dht->has_block[0];
    unsigned steps = is_entry ? 1 + DHT_TOPIC_KEYS : 1;
    if (dht->join.state != JOIN_DONE || !dht_is_reachable(dht))
        return;
    if (now.mono.ms >= dht->upkeep.publish_at.ms) {
        // Every 45 minutes, with a random variation of a fifth, so that the time cannot be
        // predicted.
        int64_t fifth = PUBLISH_MS / 5;
        int64_t spread = (int64_t)env_random_below(&dht->env, (uint64_t)(2 * fifth));
        dht->upkeep.publish_at.ms = now.mono.ms + PUBLISH_MS - fifth + spread;
        dht->upkeep.publish_step = 0;
    }
    if (dht->upkeep.publish_step >= steps || dht_has_search(dht, SEARCH_UPKEEP, 1))
        return;
    if (dht->upkeep.publish_step > 0)
        dht_topic_key(dht, dht->upkeep.publish_step - 1, &start.key);
    dht->upkeep.publish_step += dht_search(dht, &start, now) != 0;
}

void dht_upkeep_tick(struct dht *dht, struct now now)
{
    struct contact contact;
    dht->upkeep.wake_at = MONO_NEVER;
    for (unsigned i = 0; i < TABLES_COUNT; i++) {
        if (dht->tables[i] == nullptr)
            continue;
        while (routing_table_next_ping(dht->tables[i], now.mono, &contact))
            ping(dht, &contact, now);
        routing_table_tick(dht->tables[i], now.mono);
    }
    join_tick(dht, now);
    if (now.mono.ms >= dht->upkeep.ping_at.ms)
        check_old(dht, now);
    if (dht->join.state == JOIN_DONE) {
        if (now.mono.ms >= dht->upkeep.own_search_at.ms)
            search_own(dht, SEARCH_REFRESH, DHT_PATHS_ROUTINE, now);
        if (now.mono.ms >= dht->upkeep.seeds_at.ms)
            query_earlier_node(dht, now);
        if (now.mono.ms >= dht->upkeep.remember_at.ms)
            remember(dht, now);
    }
    publish_tick(dht, now);
}

struct mono_time dht_upkeep_deadline(const struct dht *dht)
{
    struct mono_time deadline = mono_min(dht->upkeep.ping_at, dht->upkeep.wake_at);
    if (dht->join.state == JOIN_IDLE)
        return MONO_NEVER;
    for (unsigned i = 0; i < TABLES_COUNT; i++) {
        if (dht->tables[i] != nullptr)
            deadline = mono_min(deadline, routing_table_next_deadline(dht->tables[i]));
    }
    if (dht->join.state == JOIN_ASKING) {
        struct mono_time answers = {dht->join.since.ms + BOOT_WAIT_MS};
        struct mono_time again = is_booting(dht) ? MONO_NEVER : dht->join.again_at;
        deadline = mono_min(deadline, nodes_count(dht) > 0 ? answers : again);
    }
    if (dht->join.state == JOIN_DONE) {
        deadline = mono_min(deadline, dht->upkeep.own_search_at);
        deadline = mono_min(deadline, dht->upkeep.seeds_at);
        deadline = mono_min(deadline, dht->upkeep.remember_at);
        if (dht_is_reachable(dht))
            deadline = mono_min(deadline, dht->upkeep.publish_at);
    }
    return deadline;
}
