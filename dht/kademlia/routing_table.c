#include "dht/kademlia/routing_table.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "dht/kademlia/routing_list.h"
#include "node/base/memory.h"

#define BUCKETS_COUNT 256
#define SAVED_VERSION 1
#define GROUPS_BITS   9 // usually twice as many slots as nodes in a table
#define GROUPS_SLOTS  (1u << GROUPS_BITS)

// Times of the pings to a suspect, counted from its lost query. It is removed only if all fail.
static const int64_t ping_ms[ROUTING_PINGS] = {250, 1000, 4000};

static_assert(ROUTING_BUCKET_0_MAX <= ROUTING_LIST_MAX, "a list holds the largest bucket");

struct routing_table {
    struct routing_config config;
    unsigned depth; // no deeper bucket has ever held a node
    size_t count;
    struct mono_time answered;   // last answer of any node
    struct mono_time next_check; // no suspect is due before
    // Per bucket:
    struct routing_list nodes[BUCKETS_COUNT];
    struct routing_list replacements[BUCKETS_COUNT];
    struct mono_time looked_up[BUCKETS_COUNT];
    // Number of nodes by the hash of their network. Collisions make a count too high, never too
    // low.
    uint16_t near[GROUPS_SLOTS];
    uint16_t wide[GROUPS_SLOTS];
};

struct routing_table *routing_table_new(const struct routing_config *config)
{
    struct routing_table *table = memory_new(1, sizeof *table);
    table->config = *config;
    table->answered.ms = INT64_MIN;
    table->next_check = MONO_NEVER;
    for (unsigned i = 0; i < BUCKETS_COUNT; i++)
        table->looked_up[i].ms = INT64_MIN;
    return table;
}

void routing_table_free(struct routing_table *table)
{
    if (table == nullptr)
        return;
    for (unsigned i = 0; i < BUCKETS_COUNT; i++) {
        routing_list_clear(&table->nodes[i]);
        routing_list_clear(&table->replacements[i]);
    }
    free(table);
}

// Number of leading bits in common; BUCKETS_COUNT for our own id.
static unsigned bucket_of(const struct routing_table *table, const struct hash256 *id)
{
    for (unsigned i = 0; i < sizeof id->bytes; i++) {
        unsigned difference = id->bytes[i] ^ table->config.own.hash.bytes[i];
        if (difference != 0)
            return 8 * i + (unsigned)__builtin_clz(difference) - 24;
    }
    return BUCKETS_COUNT;
}

static size_t slot_of(struct address_group group)
{
    return (size_t)((group.value * 0x9e3779b97f4a7c15u) >> (64 - GROUPS_BITS));
}

static void count_address(struct routing_table *table, const struct ip *address, int change)
{
    uint16_t *near = &table->near[slot_of(address_group_near(address))];
    uint16_t *wide = &table->wide[slot_of(address_group_wide(address))];
    *near = (uint16_t)(*near + change);
    *wide = (uint16_t)(*wide + change);
}

// Number of other nodes in the same network.
struct crowd {
    struct address_group near_group;
    struct address_group wide_group;
    size_t near;
    size_t wide;
};

static void count_crowd(const struct routing_list *list, const struct node_id *id,
                        struct crowd *crowd)
{
    for (size_t i = 0; i < list->count; i++) {
        const struct ip *other = &list->nodes[i].contact.endpoint.address;
        if (address_group_wide(other).value != crowd->wide_group.value ||
            hash_equal(&list->nodes[i].contact.id.hash, &id->hash))
            continue;
        crowd->wide++;
        crowd->near += address_group_near(other).value == crowd->near_group.value;
    }
}

// Limits: 2 nodes per /24 and 4 per /16 in a bucket (IPv6: /48, /32), 10 per /24 in a table.
static bool is_crowded(const struct routing_table *table, unsigned bucket,
                       const struct contact *contact)
{
    const struct ip *address = &contact->endpoint.address;
    struct crowd crowd = {address_group_near(address), address_group_wide(address), 0, 0};
    size_t near_max = table->near[slot_of(crowd.near_group)];
    size_t wide_max = table->wide[slot_of(crowd.wide_group)];
    // Usually no node shares the network, so counting is unnecessary.
    if (table->config.is_crowded ||
        (near_max < ROUTING_BUCKET_NEAR_MAX && wide_max < ROUTING_BUCKET_WIDE_MAX))
        return false;
    count_crowd(&table->nodes[bucket], &contact->id, &crowd);
    if (crowd.near >= ROUTING_BUCKET_NEAR_MAX || crowd.wide >= ROUTING_BUCKET_WIDE_MAX)
        return true;
    if (near_max < ROUTING_TABLE_NEAR_MAX)
        return false;
    crowd.near = 0;
    for (unsigned i = 0; i < table->depth; i++)
        count_crowd(&table->nodes[i], &contact->id, &crowd);
    return crowd.near >= ROUTING_TABLE_NEAR_MAX;
}

// Whether a new node may enter the bucket. ROUTING_REPLACEMENT: once a slot is free.
static enum routing_result check(const struct routing_table *table, unsigned i,
                                 const struct contact *contact, bool is_inbound)
{
    const struct routing_list *list = &table->nodes[i];
    if (is_crowded(table, i, contact))
        return ROUTING_NEIGHBOURS;
    size_t inbound_count = 0;
    for (size_t k = 0; is_inbound && k < list->count; k++)
        inbound_count += list->nodes[k].is_inbound;
    // At most half of a bucket may be nodes that contacted us first.
    if (is_inbound && inbound_count >= routing_bucket_capacity(i) / 2)
        return ROUTING_INBOUND_ENOUGH;
    return list->count < routing_bucket_capacity(i) ? ROUTING_ADDED : ROUTING_REPLACEMENT;
}

// After an answer, the node's data is current and it is not suspect.
static void renew(struct routing_node *node, const struct routing_answer *answer,
                  struct mono_time now)
{
    node->contact = answer->contact;
    node->answered = now;
    node->token = answer->token;
    node->pings_sent = 0;
    rtt_add(&node->rtt, answer->round_trip_ms);
}

// Keeps fast nodes: in a full list, a faster node replaces the slowest.
static enum routing_result keep_replacement(struct routing_list *list,
                                            const struct routing_node *node)
{
    if (list->count == ROUTING_REPLACEMENTS_MAX) {
        size_t slowest = 0;
        for (size_t i = 1; i < list->count; i++) {
            if (rtt_ms(&list->nodes[i].rtt) > rtt_ms(&list->nodes[slowest].rtt))
                slowest = i;
        }
        if (rtt_ms(&node->rtt) >= rtt_ms(&list->nodes[slowest].rtt))
            return ROUTING_NO_ROOM;
        routing_list_remove(list, slowest);
    }
    routing_list_add(list, node);
    return ROUTING_REPLACEMENT;
}

static enum routing_result add(struct routing_table *table, unsigned i,
                               const struct routing_node *node)
{
    enum routing_result result = check(table, i, &node->contact, node->is_inbound);
    if (result == ROUTING_REPLACEMENT)
        return keep_replacement(&table->replacements[i], node);
    if (result != ROUTING_ADDED)
        return result;
    routing_list_add(&table->nodes[i], node);
    count_address(table, &node->contact.endpoint.address, 1);
    table->count++;
    if (table->depth <= i)
        table->depth = i + 1;
    return ROUTING_ADDED;
}

enum routing_result routing_table_answered(struct routing_table *table,
                                           const struct routing_answer *answer,
                                           struct mono_time now)
{
    unsigned i = bucket_of(table, &answer->contact.id.hash);
    if (i == BUCKETS_COUNT)
        return ROUTING_SELF;
    struct routing_list *list = &table->nodes[i];
    size_t at = routing_list_find(list, &answer->contact.id);
    table->answered = now;
    if (at < list->count) {
        struct routing_node *known = &list->nodes[at];
        // If the new network of a node that moved is full, the node keeps its old address.
        bool has_moved = !endpoint_equal(&known->contact.endpoint, &answer->contact.endpoint);
        if (has_moved && is_crowded(table, i, &answer->contact))
            return ROUTING_NEIGHBOURS;
        if (has_moved) {
            count_address(table, &known->contact.endpoint.address, -1);
            count_address(table, &answer->contact.endpoint.address, 1);
        }
        renew(known, answer, now);
        routing_list_renew(list, at);
        return ROUTING_KNOWN;
    }
    struct routing_node node = {.is_inbound = answer->is_inbound};
    struct routing_list *replacements = &table->replacements[i];
    at = routing_list_find(replacements, &answer->contact.id);
    if (at < replacements->count) {
        node = replacements->nodes[at];
        routing_list_remove(replacements, at);
    }
    renew(&node, answer, now);
    return add(table, i, &node);
}

bool routing_table_wants(const struct routing_table *table, const struct contact *contact,
                         bool is_inbound)
{
    unsigned i = bucket_of(table, &contact->id.hash);
    if (i == BUCKETS_COUNT || table->nodes[i].count >= routing_bucket_capacity(i) ||
        routing_table_find(table, &contact->id) != nullptr)
        return false;
    return check(table, i, contact, is_inbound) == ROUTING_ADDED;
}

void routing_table_lost(struct routing_table *table, const struct node_id *id, struct mono_time now)
{
    unsigned bucket = bucket_of(table, &id->hash);
    if (bucket == BUCKETS_COUNT)
        return;
    struct routing_list *list = &table->nodes[bucket];
    size_t i = routing_list_find(list, id);
    if (i == list->count || routing_list_is_suspect(list, i))
        return;
    list->nodes[i].pings_sent = 0;
    list->nodes[i].suspect_since = now;
    routing_list_suspect(list, i, mono_after(now, ping_ms[0]));
    table->next_check = mono_min(table->next_check, list->next_checks[i]);
}

// Time of the next ping, or of removal after the last one.
static struct mono_time next_check(const struct routing_node *node, struct mono_time now)
{
    int64_t at_ms = now.ms + RTT_GIVE_UP_MS;
    if (node->pings_sent < ROUTING_PINGS)
        at_ms = node->suspect_since.ms + ping_ms[node->pings_sent];
    // Do not send pings in a burst after the event loop was late.
    int64_t soonest_ms = now.ms + ping_ms[0];
    return (struct mono_time){at_ms < soonest_ms ? soonest_ms : at_ms};
}

bool routing_table_next_ping(struct routing_table *table, struct mono_time now,
                             struct contact *contact)
{
    if (now.ms < table->next_check.ms)
        return false;
    for (unsigned i = 0; i < table->depth; i++) {
        struct routing_list *list = &table->nodes[i];
        for (size_t k = 0; list->suspects != 0 && k < list->count; k++) {
            struct routing_node *node = &list->nodes[k];
            if (list->next_checks[k].ms > now.ms || node->pings_sent >= ROUTING_PINGS)
                continue;
            node->pings_sent++;
            list->next_checks[k] = next_check(node, now);
            *contact = node->contact;
            return true;
        }
    }
    return false;
}

// Moves the replacement with the latest answer into the bucket.
static void promote(struct routing_table *table, unsigned i)
{
    struct routing_list *list = &table->replacements[i];
    size_t best = list->count;
    for (size_t k = 0; k < list->count; k++) {
        const struct routing_node *node = &list->nodes[k];
        bool is_later = best == list->count || node->answered.ms > list->nodes[best].answered.ms;
        if (is_later && check(table, i, &node->contact, node->is_inbound) == ROUTING_ADDED)
            best = k;
    }
    if (best == list->count)
        return;
    struct routing_node node = list->nodes[best];
    routing_list_remove(list, best);
    add(table, i, &node);
}

static void check_suspect(struct routing_table *table, unsigned i, size_t k, struct mono_time now)
{
    struct routing_list *list = &table->nodes[i];
    struct routing_node *node = &list->nodes[k];
    // No other node has answered either, so our own connection may be down. Keep pinging.
    if (table->answered.ms < node->suspect_since.ms) {
        node->pings_sent = ROUTING_PINGS - 1;
        list->next_checks[k].ms = now.ms + ping_ms[ROUTING_PINGS - 1];
        return;
    }
    count_address(table, &node->contact.endpoint.address, -1);
    routing_list_remove(list, k);
    table->count--;
    promote(table, i);
}

void routing_table_tick(struct routing_table *table, struct mono_time now)
{
    if (now.ms < table->next_check.ms)
        return;
    table->next_check = MONO_NEVER;
    for (unsigned i = 0; i < table->depth; i++) {
        struct routing_list *list = &table->nodes[i];
        if (list->suspects == 0)
            continue;
        for (size_t k = list->count; k-- > 0;) {
            if (list->next_checks[k].ms <= now.ms && list->nodes[k].pings_sent >= ROUTING_PINGS)
                check_suspect(table, i, k, now);
        }
        for (size_t k = 0; k < list->count; k++)
            table->next_check = mono_min(table->next_check, list->next_checks[k]);
    }
}

struct mono_time routing_table_next_deadline(const struct routing_table *table)
{
    return table->next_check;
}

const struct routing_node *routing_table_find(const struct routing_table *table,
                                              const struct node_id *id)
{
    unsigned bucket = bucket_of(table, &id->hash);
    if (bucket == BUCKETS_COUNT)
        return nullptr;
    const struct routing_list *list = &table->nodes[bucket];
    size_t i = routing_list_find(list, id);
    return i == list->count ? nullptr : &list->nodes[i];
}

const struct routing_node *routing_table_find_hint(const struct routing_table *table,
                                                   const struct hint *hint)
{
    uint64_t distance = id_distance(hint->id_start, id_start_of(&table->config.own.hash));
    if (distance == 0)
        return nullptr;
    const struct routing_list *list = &table->nodes[__builtin_clzll(distance)];
    for (size_t i = 0; i < list->count; i++) {
        if (list->starts[i].value == hint->id_start.value &&
            dht_key_equal(&list->nodes[i].contact.key, &hint->key))
            return &list->nodes[i];
    }
    return nullptr;
}

// The nearest nodes so far. Distances are stored separately, so that sorting moves only numbers.
struct nearest {
    struct id_start key;
    size_t count;
    size_t count_max;
    uint64_t distances[ROUTING_BUCKET_0_MAX];
    const struct routing_node *nodes[ROUTING_BUCKET_0_MAX];
};

static void nearest_add(struct nearest *nearest, uint64_t distance, const struct routing_node *node)
{
    size_t at = nearest->count;
    at -= at == nearest->count_max;
    for (; at > 0 && nearest->distances[at - 1] > distance; at--) {
        nearest->distances[at] = nearest->distances[at - 1];
        nearest->nodes[at] = nearest->nodes[at - 1];
    }
    nearest->distances[at] = distance;
    nearest->nodes[at] = node;
    nearest->count += nearest->count < nearest->count_max;
}

static void nearest_add_all(struct nearest *nearest, const struct routing_list *list)
{
    for (size_t i = 0; i < list->count; i++) {
        uint64_t distance = id_distance(list->starts[i], nearest->key);
        bool is_full = nearest->count == nearest->count_max;
        if ((is_full && distance >= nearest->distances[nearest->count - 1]) ||
            routing_list_is_suspect(list, i))
            continue;
        // The nodes are copied at the end, all at once.
        __builtin_prefetch(&list->nodes[i].contact.id);
        __builtin_prefetch(&list->nodes[i].contact.endpoint);
        nearest_add(nearest, distance, &list->nodes[i]);
    }
}

size_t routing_table_closest(const struct routing_table *table, const struct hash256 *key,
                             struct contact *out, size_t count_max)
{
    struct nearest nearest = {.key = id_start_of(key), .count_max = count_max};
    unsigned home = bucket_of(table, key);
    assert(count_max > 0 && count_max <= ROUTING_BUCKET_0_MAX);
    // Nodes in the key's own bucket share the bit in which our id differs from the key, so they are
    // nearer than all in deeper buckets. Those are nearer than nodes in lower buckets, which are
    // farther the lower they are.
    if (home < table->depth)
        nearest_add_all(&nearest, &table->nodes[home]);
    if (nearest.count < count_max) {
        for (unsigned i = home + 1; i < table->depth; i++)
            nearest_add_all(&nearest, &table->nodes[i]);
    }
    for (unsigned i = home; i > 0 && nearest.count < count_max; i--)
        nearest_add_all(&nearest, &table->nodes[i - 1]);
    for (size_t i = 0; i < nearest.count; i++)
        out[i] = nearest.nodes[i]->contact;
    return nearest.count;
}

const struct routing_node *routing_table_next(const struct routing_table *table, size_t *cursor)
{
    size_t left = *cursor;
    for (unsigned i = 0; i < table->depth; i++) {
        const struct routing_list *list = &table->nodes[i];
        if (left < list->count) {
            (*cursor)++;
            return &list->nodes[left];
        }
        left -= list->count;
    }
    return nullptr;
}

const struct routing_node *routing_table_oldest(const struct routing_table *table)
{
    const struct routing_node *oldest = nullptr;
    for (unsigned i = 0; i < table->depth; i++) {
        const struct routing_list *list = &table->nodes[i];
        for (size_t k = 0; k < list->count; k++) {
            const struct routing_node *node = &list->nodes[k];
            if (!routing_list_is_suspect(list, k) &&
                (oldest == nullptr || node->answered.ms < oldest->answered.ms))
                oldest = node;
        }
    }
    return oldest;
}

void routing_table_random_id(const struct routing_table *table, const struct env *env,
                             unsigned bucket, struct hash256 *out)
{
    const struct hash256 *own = &table->config.own.hash;
    assert(bucket < BUCKETS_COUNT);
    unsigned whole = bucket / 8;
    unsigned bit = 0x80u >> (bucket % 8);
    unsigned below = bit - 1;
    env_random_bytes(env, out->bytes, sizeof out->bytes);
    memcpy(out->bytes, own->bytes, whole);
    unsigned mixed = (own->bytes[whole] & ~below) | (out->bytes[whole] & below);
    out->bytes[whole] = (uint8_t)(mixed ^ bit);
}

bool routing_table_refresh(struct routing_table *table, const struct env *env, int64_t age_ms,
                           struct mono_time now, struct hash256 *target)
{
    unsigned oldest = table->depth;
    for (unsigned i = 0; i < table->depth; i++) {
        bool is_due = table->looked_up[i].ms <= now.ms - age_ms;
        bool is_older =
            oldest == table->depth || table->looked_up[i].ms < table->looked_up[oldest].ms;
        if (is_due && is_older)
            oldest = i;
    }
    if (oldest == table->depth)
        return false;
    table->looked_up[oldest] = now;
    routing_table_random_id(table, env, oldest, target);
    return true;
}

void routing_table_looked_up(struct routing_table *table, unsigned bucket, struct mono_time now)
{
    assert(bucket < BUCKETS_COUNT);
    table->looked_up[bucket] = now;
}

size_t routing_table_count(const struct routing_table *table)
{
    return table->count;
}

unsigned routing_table_depth(const struct routing_table *table)
{
    return table->depth;
}

size_t routing_table_bucket_count(const struct routing_table *table, unsigned bucket)
{
    assert(bucket < BUCKETS_COUNT);
    return table->nodes[bucket].count;
}

static void encode_contact(const struct contact *contact, struct buffer *out)
{
    bool is_ipv4 = contact->endpoint.address.family == IP_V4;
    write_bytes(out, contact->id.hash.bytes, sizeof contact->id.hash.bytes);
    write_bytes(out, contact->key.bytes, sizeof contact->key.bytes);
    write_u8(out, is_ipv4 ? 4 : 6);
    endpoint_write(&contact->endpoint, out);
}

// Writes the k-th node of every bucket. Returns the number written.
static size_t encode_round(const struct routing_table *table, size_t k, size_t count_max,
                           struct buffer *out)
{
    size_t count = 0;
    for (unsigned i = 0; i < table->depth && count < count_max; i++) {
        const struct routing_list *list = &table->nodes[i];
        if (k >= list->count || routing_list_is_suspect(list, k))
            continue;
        encode_contact(&list->nodes[k].contact, out);
        count++;
    }
    return count;
}

void routing_table_encode(const struct routing_table *table, struct buffer *out)
{
    uint8_t bytes[ROUTING_SAVED_SIZE_MAX];
    size_t count = 0;
    struct buffer nodes = buffer_init_fixed(bytes, sizeof bytes);
    for (size_t k = 0; k < ROUTING_BUCKET_0_MAX; k++)
        count += encode_round(table, k, ROUTING_SAVED_MAX - count, &nodes);
    assert(!nodes.failed);
    write_u8(out, SAVED_VERSION);
    write_u16(out, (uint16_t)count);
    write_bytes(out, nodes.data, nodes.size);
}

static bool decode_contact(struct reader *reader, struct contact *contact)
{
    read_bytes(reader, contact->id.hash.bytes, sizeof contact->id.hash.bytes);
    read_bytes(reader, contact->key.bytes, sizeof contact->key.bytes);
    uint8_t family = read_u8(reader);
    if (family != 4 && family != 6)
        return false;
    contact->endpoint = endpoint_read(reader, family == 4 ? IP_V4 : IP_V6);
    return !reader->failed && contact->endpoint.port != 0;
}

bool routing_contacts_decode(const void *data, size_t size, struct contact *out, size_t count_max,
                             size_t *count)
{
    struct reader reader = reader_init(data, size);
    struct contact contact;
    uint8_t version = read_u8(&reader);
    size_t announced = read_u16(&reader);
    *count = 0;
    if (version != SAVED_VERSION || announced > ROUTING_SAVED_MAX)
        return false;
    for (size_t i = 0; i < announced; i++) {
        if (!decode_contact(&reader, &contact))
            return false;
        if (*count < count_max)
            out[(*count)++] = contact;
    }
    return reader_is_done(&reader);
}
