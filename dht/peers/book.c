#include "dht/peers/peers.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "dht/transport/contact.h"
#include "dht/peers/state.h"
#include "node/base/memory.h"

bool peers_may_dial(const struct peers *peers, const struct endpoint *endpoint)
{
    if (endpoint->address.family == IP_NONE)
        return false;
    return peers->config.is_crowded || ip_is_public(&endpoint->address);
}

const struct endpoint *book_first_endpoint(const struct book_record *record)
{
    return record->ipv4.address.family != IP_NONE ? &record->ipv4 : &record->ipv6;
}

uint8_t book_address_of(const struct book_record *record, const struct ip *host)
{
    if (ip_is_same_host(host, &record->ipv4.address))
        return BOOK_IPV4;
    return ip_is_same_host(host, &record->ipv6.address) ? BOOK_IPV6 : 0;
}

static bool is_second_due(const struct book_node *node)
{
    return node->has_both && node->failures % 2 == 1;
}

const struct endpoint *book_endpoint(const struct book_node *node)
{
    return is_second_due(node) ? &node->record->ipv6 : book_first_endpoint(node->record);
}

struct address_group book_wide(const struct book_node *node)
{
    return is_second_due(node) ? address_group_wide(&node->record->ipv6.address) : node->wide;
}

// The result may have no endpoint.
bool book_make_node(const struct peers *peers, const struct node_record *record,
                    const uint8_t *bytes, size_t size, struct book_node *node)
{
    assert(size <= RECORD_SIZE_MAX);
    struct node_id id = record_node_id(record);
    if (id_equal(&id, &peers->config.own))
        return false;
    struct book_record *entry = memory_resize(nullptr, 1, sizeof *entry + size);
    *entry = (struct book_record){
        .id = id, .key = record->transport_key, .seq = record->seq, .size = size};
    memcpy(entry->bytes, bytes, size);
    if (peers_may_dial(peers, &record->ipv4))
        entry->ipv4 = record->ipv4;
    if (peers_may_dial(peers, &record->ipv6))
        entry->ipv6 = record->ipv6;
    *node = (struct book_node){
        .record = entry,
        .near = address_group_near(&book_first_endpoint(entry)->address),
        .wide = address_group_wide(&book_first_endpoint(entry)->address),
        .expiry = record->expiry,
        .is_public = entry->ipv4.address.family == record->ipv4.address.family &&
                     entry->ipv6.address.family == record->ipv6.address.family,
        .has_both = entry->ipv4.address.family != IP_NONE && entry->ipv6.address.family != IP_NONE,
        .key_start = key_start(entry->key.bytes),
    };
    return true;
}

static bool has_endpoint(const struct book_node *node)
{
    return book_first_endpoint(node->record)->address.family != IP_NONE;
}

static bool is_terrible(const struct book_node *node)
{
    return node->failures >= (node->is_reached ? FAILURES_REACHED : FAILURES_UNKNOWN);
}

// Whether we have an outbound connection to this node.
static bool is_connected(const struct peers *peers, const struct book_node *node)
{
    const struct connected_peer *connection =
        peers_find_node(peers, &node->record->id, &node->record->key);
    return connection != nullptr && connection->role != PEER_ROLE_NONE;
}

struct book_node *book_find(const struct peers *peers, const struct node_id *id)
{
    uint64_t start = id_start_of(&id->hash).value;
    for (size_t i = 0; i < peers->book_count; i++) {
        if (peers->book_keys[i].id.value == start && id_equal(&peers->book[i].record->id, id))
            return &peers->book[i];
    }
    return nullptr;
}

// Stores a node at index `i`.
static void put_at(struct peers *peers, size_t i, const struct book_node *node)
{
    peers->book[i] = *node;
    peers->book_keys[i] = (struct book_key){id_start_of(&node->record->id.hash), node->wide};
    peers->crowd.count = 0;
}

void book_remove(struct peers *peers, struct book_node *node)
{
    const struct book_node *last = &peers->book[--peers->book_count];
    free(node->record);
    if (node != last)
        put_at(peers, (size_t)(node - peers->book), last);
    peers->crowd.count = 0;
}

void peers_keep_reached(struct peers *peers, bool is_set)
{
    if (peers->keeps_reached && !is_set)
        peers->expiry_min = 0;
    peers->keeps_reached = is_set;
}

// Without any connection, the failures may be caused by our own internet connection, or by Tor
// behind the proxy.
bool book_keeps(const struct peers *peers, const struct book_node *node)
{
    return peers->keeps_reached && node->is_reached &&
           (!is_terrible(node) || peers->connections_count == 0);
}

// Records of lost nodes are kept for one more day. After a network split of some hours, no node
// could renew them; a connection proves the key again.
int64_t book_end(const struct peers *peers, const struct book_node *node)
{
    if (book_keeps(peers, node))
        return INT64_MAX;
    return (int64_t)node->expiry + (node->is_lost ? LOST_KEPT_S : 0);
}

void book_expire(struct peers *peers, struct now now)
{
    int64_t seconds = wall_seconds(now.wall);
    if (seconds < (int64_t)peers->expiry_min)
        return;
    peers->expiry_min = UINT32_MAX;
    for (size_t i = peers->book_count; i-- > 0;) {
        struct book_node *node = &peers->book[i];
        int64_t end = book_end(peers, node);
        bool is_over = end <= seconds;
        if (is_over && node->kept_rank == 0 && !is_connected(peers, node)) {
            book_remove(peers, node);
            continue;
        }
        // Kept records are checked again when their reason to stay ends.
        if (!is_over && end < (int64_t)peers->expiry_min)
            peers->expiry_min = (uint32_t)end;
    }
}

static bool is_banned(const struct peers *peers, const struct book_record *record, struct now now)
{
    return peers_is_banned_node(peers, &record->id, &record->key, now) ||
           peers_is_banned(peers, &record->ipv4.address, now) ||
           peers_is_banned(peers, &record->ipv6.address, now);
}

void book_remove_banned(struct peers *peers, const struct ban *ban)
{
    for (size_t i = peers->book_count; i-- > 0;) {
        const struct book_record *record = peers->book[i].record;
        bool is_node = ban->has_node &&
                       (id_equal(&record->id, &ban->id) || key_equal(&record->key, &ban->key));
        bool is_host = ban->by_address && (ip_is_same_host(&record->ipv4.address, &ban->address) ||
                                           ip_is_same_host(&record->ipv6.address, &ban->address));
        if (is_node || is_host)
            book_remove(peers, &peers->book[i]);
    }
}

static struct book_node *more_terrible(struct book_node *a, struct book_node *b)
{
    if (!is_terrible(b))
        return a;
    return a == nullptr || b->failures > a->failures ? b : a;
}

// Nodes in the same network as a new one, and which of them it may replace.
struct neighbours {
    size_t near;
    size_t wide;
    struct book_node *near_loser;
    struct book_node *wide_loser;
};

static struct neighbours find_neighbours(const struct peers *peers, const struct book_node *node)
{
    struct neighbours found = {};
    for (size_t i = 0; i < peers->book_count; i++) {
        struct book_node *other = &peers->book[i];
        if (peers->book_keys[i].wide.value != node->wide.value ||
            id_equal(&other->record->id, &node->record->id))
            continue;
        found.wide++;
        found.wide_loser = more_terrible(found.wide_loser, other);
        if (other->near.value != node->near.value)
            continue;
        found.near++;
        found.near_loser = more_terrible(found.near_loser, other);
    }
    return found;
}

static int compare_u64(const void *a, const void *b)
{
    uint64_t first;
    uint64_t second;
    memcpy(&first, a, sizeof first);
    memcpy(&second, b, sizeof second);
    return (first > second) - (first < second);
}

static struct book_crowd count_crowd(const struct peers *peers)
{
    uint64_t groups[PEERS_BOOK_MAX];
    struct book_crowd crowd = {};
    size_t run = 0;
    for (size_t i = 0; i < peers->book_count; i++)
        groups[i] = peers->book_keys[i].wide.value;
    qsort(groups, peers->book_count, sizeof groups[0], compare_u64);
    for (size_t i = 0; i < peers->book_count; i++) {
        run = i > 0 && groups[i] == groups[i - 1] ? run + 1 : 1;
        if (run > crowd.count)
            crowd = (struct book_crowd){groups[i], run};
    }
    return crowd;
}

// In the most frequent /16, the unreached node whose record expires first. None if the new node's
// network is equally frequent.
static struct book_node *find_unreached(struct peers *peers, size_t newcomers)
{
    struct book_node *found = nullptr;
    if (peers->crowd.count == 0)
        peers->crowd = count_crowd(peers);
    if (peers->crowd.count <= newcomers + 1)
        return nullptr;
    for (size_t i = 0; i < peers->book_count; i++) {
        struct book_node *node = &peers->book[i];
        if (peers->book_keys[i].wide.value != peers->crowd.group || node->is_reached ||
            node->kept_rank != 0)
            continue;
        if (found == nullptr || node->expiry < found->expiry)
            found = node;
    }
    return found;
}

// The node to replace when the book is full.
static struct book_node *find_loser(struct peers *peers, size_t newcomers)
{
    struct book_node *found = nullptr;
    for (size_t i = 0; i < peers->book_count && peers->failures_max >= FAILURES_UNKNOWN; i++)
        found = more_terrible(found, &peers->book[i]);
    return found != nullptr ? found : find_unreached(peers, newcomers);
}

// This and the next function take ownership of the node's record and free the one it replaces.
static bool add(struct peers *peers, struct book_node *node)
{
    struct neighbours found = find_neighbours(peers, node);
    struct book_node *loser = nullptr;
    bool is_narrow = !peers->config.is_crowded;
    if (is_narrow && found.near >= PEERS_BOOK_NEAR_MAX)
        loser = found.near_loser;
    else if (is_narrow && found.wide >= PEERS_BOOK_WIDE_MAX)
        loser = found.wide_loser;
    else if (peers->book_count == PEERS_BOOK_MAX)
        loser = find_loser(peers, found.wide);
    else {
        size_t count = peers->book_count++;
        peers->book_keys = peers_grow(peers->book_keys, count, &peers->book_keys_capacity,
                                      sizeof *peers->book_keys);
        peers->book = peers_grow(peers->book, count, &peers->book_capacity, sizeof *peers->book);
        put_at(peers, count, node);
        node->record = nullptr;
        return true;
    }
    if (loser == nullptr)
        return false;
    struct book_record *replaced = loser->record;
    put_at(peers, (size_t)(loser - peers->book), node);
    node->record = replaced;
    return true;
}

// Updates a known node. If its endpoint is unchanged, our measurements stay valid. A new address
// resets the failures only if the old one was reached. Otherwise a node that keeps changing its
// address could make us dial again and again.
static bool renew(struct peers *peers, struct book_node *known, struct book_node *node)
{
    struct book_node new = *node;
    struct book_record *old = known->record;
    bool has_moved = !endpoint_equal(&old->ipv4, &node->record->ipv4) ||
                     !endpoint_equal(&old->ipv6, &node->record->ipv6);
    if (node->near.value != known->near.value && !peers->config.is_crowded) {
        struct neighbours found = find_neighbours(peers, node);
        if (found.near >= PEERS_BOOK_NEAR_MAX || found.wide >= PEERS_BOOK_WIDE_MAX)
            return false;
    }
    new.failures = has_moved && known->is_reached ? 0 : known->failures;
    new.kept_rank = known->kept_rank;
    if (!has_moved) {
        new.next_dial = known->next_dial;
        new.round_trip_ms = known->round_trip_ms;
        new.is_reached = known->is_reached;
        new.confirmed = known->confirmed;
        new.is_lost = known->is_lost;
        new.called = known->called;
    }
    for (size_t i = 0; has_moved && i < peers->dials_count; i++)
        peers->dials[i].has_moved |= id_equal(&peers->dials[i].id, &old->id);
    if (has_moved)
        peers_look_again(peers);
    put_at(peers, (size_t)(known - peers->book), &new);
    node->record = old;
    return true;
}

static bool put(struct peers *peers, struct book_node *node, struct now now)
{
    const struct book_record *record = node->record;
    struct book_node *known = book_find(peers, &record->id);
    if (known != nullptr && record->seq <= known->record->seq)
        return record->seq == known->record->seq && record->size == known->record->size &&
               memcmp(record->bytes, known->record->bytes, record->size) == 0;
    if (known != nullptr && !has_endpoint(node))
        book_remove(peers, known); // its new record has no endpoint
    if (!has_endpoint(node) || is_banned(peers, record, now))
        return false;
    if (node->expiry < peers->expiry_min)
        peers->expiry_min = node->expiry;
    if (known != nullptr)
        return renew(peers, known, node);
    book_expire(peers, now);
    if (!add(peers, node))
        return false;
    peers_look_again(peers);
    return true;
}

bool book_put(struct peers *peers, const struct book_node *node, struct now now)
{
    struct book_node given = *node;
    bool is_there = put(peers, &given, now);
    free(given.record);
    return is_there;
}

bool peers_add_record(struct peers *peers, const struct node_record *record, const uint8_t *bytes,
                      size_t size, struct now now)
{
    struct book_node node;
    if (record_has_expired(record, now.wall) || !book_make_node(peers, record, bytes, size, &node))
        return false;
    const struct node_id id = node.record->id;
    if (!book_put(peers, &node, now))
        return false;
    // A node learns its address from its peers, so we may reach it there before its record says so.
    const struct connected_peer *open = peers_find_node(peers, &id, &record->transport_key);
    if (open != nullptr && (open->role != PEER_ROLE_NONE || open->connection.is_punched) &&
        book_address_of(book_find(peers, &id)->record, &open->connection.endpoint.address) != 0)
        outbound_opened(peers, &open->connection);
    return true;
}

size_t peers_book_count(const struct peers *peers)
{
    return peers->book_count;
}

// The count of failures is reset only when a stable connection ends, and two nodes that dial each
// other at once can raise it. So it is ignored for a node that has answered our last dial and is
// still connected.
static bool is_failing(const struct peers *peers, const struct book_node *node)
{
    if (node->failures == 0)
        return false;
    return !node->is_reached || node->is_lost ||
           peers_find_node(peers, &node->record->id, &node->record->key) == nullptr;
}

size_t peers_sample(struct peers *peers, size_t count_max, struct now now, struct buffer *out)
{
    uint16_t left[PEERS_BOOK_MAX];
    size_t left_count = 0;
    size_t count = 0;
    book_expire(peers, now);
    for (size_t i = 0; i < peers->book_count; i++) {
        const struct book_node *node = &peers->book[i];
        // Never pass on private addresses or nodes that fail.
        if (!is_failing(peers, node) && (node->is_public || peers->config.is_crowded) &&
            (int64_t)node->expiry > wall_seconds(now.wall))
            left[left_count++] = (uint16_t)i;
    }
    while (count < count_max && left_count > 0) {
        size_t at = (size_t)env_random_below(peers->env, left_count);
        const struct book_record *record = peers->book[left[at]].record;
        left[at] = left[--left_count];
        if (record->size + 2 > (out->is_fixed ? out->capacity : out->size_max) - out->size)
            break;
        write_u16(out, (uint16_t)record->size);
        write_bytes(out, record->bytes, record->size);
        count++;
    }
    return count;
}
