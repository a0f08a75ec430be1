#include "dht/peers/peers.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "dht/peers/state.h"
#include "node/base/memory.h"

const char *peer_role_text(enum peer_role role)
{
    switch (role) {
    case PEER_ROLE_NONE:
        return "inbound";
    case PEER_ROLE_TRIED:
        return "tried";
    case PEER_ROLE_NEAR:
        return "near";
    case PEER_ROLE_RANDOM:
        return "random";
    case PEER_ROLE_KEPT:
        return "kept";
    case PEER_ROLE_SEED:
        return "fixed";
    }
    return "?";
}

struct peers *peers_new(const struct env *env, const struct peers_config *config)
{
    struct peers *peers = memory_new(1, sizeof *peers);
    assert(config->inbound_max <= PEERS_INBOUND_LIMIT);
    assert(config->outbound_max <= PEERS_OUTBOUND_LIMIT);
    peers->env = env;
    peers->config = *config;
    if (config->inbound_max == 0)
        peers->config.inbound_max = PEERS_INBOUND;
    if (config->outbound_max == 0)
        peers->config.outbound_max = PEERS_OUTBOUND;
    peers->expiry_min = UINT32_MAX;
    env_random_bytes(env, peers->hash_key, sizeof peers->hash_key);
    return peers;
}

void peers_free(struct peers *peers)
{
    if (peers == nullptr)
        return;
    for (size_t i = 0; i < peers->book_count; i++)
        free(peers->book[i].record);
    free(peers->book);
    free(peers->book_keys);
    free(peers->connections);
    free(peers->dials);
    free(peers->fixed);
    free(peers->bans);
    free(peers->spared);
    free(peers->scores);
    free(peers);
}

// Grows by a quarter: the simulator holds thousands of nodes, most with small books.
void *peers_grow(void *items, size_t count, size_t *capacity, size_t item_size)
{
    if (count < *capacity)
        return items;
    size_t wanted = *capacity + *capacity / 4 + 4;
    *capacity = wanted;
    return memory_resize(items, wanted, item_size);
}

void peers_look_again(struct peers *peers)
{
    peers->dial_look.ms = 0;
    peers->drop_look.ms = 0;
}

bool key_equal(const struct transport_key *a, const struct transport_key *b)
{
    return memcmp(a->bytes, b->bytes, sizeof a->bytes) == 0;
}

bool id_equal(const struct node_id *a, const struct node_id *b)
{
    return hash_equal(&a->hash, &b->hash) && !hash_is_zero(&a->hash);
}

struct connected_peer *peers_find_connection(const struct peers *peers, uint32_t peer)
{
    for (size_t i = 0; i < peers->connections_count; i++) {
        if (peers->connections[i].connection.peer == peer)
            return &peers->connections[i];
    }
    return nullptr;
}

struct connected_peer *peers_find_node(const struct peers *peers, const struct node_id *id,
                                       const struct transport_key *key)
{
    for (size_t i = 0; i < peers->connections_count; i++) {
        const struct peers_connection *connection = &peers->connections[i].connection;
        if (key_equal(&connection->key, key) || id_equal(&connection->id, id))
            return &peers->connections[i];
    }
    return nullptr;
}

void peers_remove_connection(struct peers *peers, struct connected_peer *connection, struct now now)
{
    scores_keep(peers, connection, now);
    peers->expiry_min = 0; // this connection may have kept an expired record in the book
    *connection = peers->connections[--peers->connections_count];
    peers_look_again(peers);
}

static_assert(crypto_shorthash_KEYBYTES == HASH_KEY_SIZE, "the key of the keyed hash");

uint64_t peers_keyed_hash(const struct peers *peers, uint64_t value)
{
    uint8_t hash[crypto_shorthash_BYTES];
    crypto_shorthash(hash, (const uint8_t *)&value, sizeof value, peers->hash_key);
    memcpy(&value, hash, sizeof value);
    return value;
}

static void set_address(const struct peers *peers, struct connected_peer *connection)
{
    connection->wide = address_group_wide(&connection->connection.endpoint.address);
    connection->wide_hash = peers_keyed_hash(peers, connection->wide.value);
}

static void add_connection(struct peers *peers, const struct peers_connection *from,
                           enum peer_role role, struct now now)
{
    peers->connections = peers_grow(peers->connections, peers->connections_count,
                                    &peers->connections_capacity, sizeof *peers->connections);
    struct connected_peer *connection = &peers->connections[peers->connections_count++];
    *connection = (struct connected_peer){.connection = *from, .role = role, .since = now.mono};
    set_address(peers, connection);
    scores_restore(peers, connection, now);
    if (peers->connections_count == 1)
        peers->expiry_min = 0; // see book_keeps
}

// Both sides must keep the same one of two connections: the one dialled by the node with the
// smaller id. An inbound peer has proven its id; of a peer that we dialled only the key is certain.
static bool new_one_stays(const struct peers *peers, const struct peers_connection *old,
                          const struct peers_connection *new)
{
    if (old->way == new->way)
        return new->way == PEER_INBOUND;
    const struct peers_connection *inbound = old->way == PEER_INBOUND ? old : new;
    bool we_are_smaller = hash_compare(&peers->config.own.hash, &inbound->id.hash) < 0;
    return (new->way == PEER_OUTBOUND) == we_are_smaller;
}

// The remaining connection inherits the role of the dialled one, so the order of arrival does not
// matter. It also inherits the statistics of the other one.
static enum peers_admission check_duplicate(struct peers *peers, struct connected_peer *old,
                                            const struct peers_connection *new, enum peer_role role,
                                            uint32_t *evicted)
{
    // Check the limit per address here too. Otherwise a host could connect from a second address,
    // and then replace those connections from its first one.
    if (old->role == PEER_ROLE_NONE && new->way == PEER_INBOUND &&
        inbound_is_source_full(peers, &new->endpoint.address, old))
        return PEERS_FULL;
    bool has_work = old->connection.has_work || new->has_work;
    struct peers_connection first = old->connection;
    if (old->role == PEER_ROLE_NONE)
        old->role = role;
    if (new_one_stays(peers, &first, new)) {
        *evicted = first.peer;
        old->connection = *new;
        old->round_trip_ms = 0;
        set_address(peers, old);
    }
    if (hash_is_zero(&old->connection.id.hash)) {
        const struct peers_connection *named = hash_is_zero(&first.id.hash) ? new : &first;
        old->connection.id = named->id;
        old->connection.sign_key = named->sign_key;
    }
    old->connection.has_work = has_work;
    if (old->role != PEER_ROLE_NONE)
        outbound_opened(peers, &old->connection);
    return old->connection.peer == new->peer ? PEERS_DUPLICATE_EVICTS : PEERS_DUPLICATE;
}

static enum peers_admission admit(struct peers *peers, const struct peers_connection *connection,
                                  enum peer_role role, struct now now, uint32_t *evicted)
{
    struct connected_peer *loser = nullptr;
    enum peers_admission admission = PEERS_ADMITTED;
    if (connection->way == PEER_INBOUND)
        admission = inbound_admit(peers, connection, now, &loser);
    if (admission == PEERS_FULL)
        return PEERS_FULL;
    if (loser != nullptr) {
        *evicted = loser->connection.peer;
        peers_remove_connection(peers, loser, now);
    }
    add_connection(peers, connection, role, now);
    if (role != PEER_ROLE_NONE)
        outbound_opened(peers, connection);
    return admission;
}

// Connections that were not requested by peers_next_dial have no reserved slot.
static struct peer_dial dial_of(struct peers *peers, const struct peers_connection *connection,
                                bool *has_slot)
{
    size_t ours = 0;
    *has_slot = true;
    if (connection->way == PEER_INBOUND)
        return (struct peer_dial){.role = PEER_ROLE_NONE};
    struct peer_dial dial = outbound_take_dial(peers, &connection->key);
    if (dial.role != PEER_ROLE_NONE)
        return dial;
    for (size_t i = 0; i < peers->connections_count; i++)
        ours += peers->connections[i].role != PEER_ROLE_NONE;
    *has_slot = ours + peers->dials_count < peers->config.outbound_max + PEERS_EXTRA;
    return (struct peer_dial){.role = PEER_ROLE_TRIED};
}

enum peers_admission peers_opened(struct peers *peers, const struct peers_connection *connection,
                                  struct now now, uint32_t *evicted)
{
    bool has_slot;
    enum peers_admission admission;
    const struct peer_dial dial = dial_of(peers, connection, &has_slot);
    enum peer_role role = dial.role;
    peers_look_again(peers);
    struct connected_peer *other = peers_find_node(peers, &connection->id, &connection->key);
    if (id_equal(&connection->id, &peers->config.own))
        admission = PEERS_IS_SELF;
    else if (bans_hit_connection(peers, connection, now))
        admission = PEERS_BANNED;
    else if (other != nullptr)
        return check_duplicate(peers, other, connection, role, evicted);
    else
        admission = has_slot ? admit(peers, connection, role, now, evicted) : PEERS_FULL;
    bool is_in = admission == PEERS_ADMITTED || admission == PEERS_ADMITTED_EVICTS;
    if (is_in)
        peers_hold(peers, connection->peer, dial.held_until);
    if (!is_in && role != PEER_ROLE_NONE)
        outbound_lost(peers, &(struct connected_peer){.connection = *connection, .role = role}, 0,
                      now);
    return admission;
}

void peers_closed(struct peers *peers, uint32_t peer, struct now now)
{
    struct connected_peer *connection = peers_find_connection(peers, peer);
    if (connection == nullptr)
        return;
    if (connection->role != PEER_ROLE_NONE)
        outbound_lost(peers, connection, now.mono.ms - connection->since.ms, now);
    peers_remove_connection(peers, connection, now);
    if (peers->connections_count == 0)
        outbound_alone(peers, now);
}

bool peers_identify(struct peers *peers, uint32_t peer, const struct node_record *record)
{
    struct connected_peer *connection = peers_find_connection(peers, peer);
    if (connection == nullptr || !key_equal(&connection->connection.key, &record->transport_key))
        return false;
    struct node_id id = record_node_id(record);
    if (id_equal(&connection->connection.id, &id))
        return true;
    if (connection->connection.way == PEER_INBOUND)
        return false;
    // A record from a third party may name a wrong transport key. This one came from the key's
    // owner.
    struct book_node *liar = book_find(peers, &connection->connection.id);
    if (liar != nullptr)
        book_remove(peers, liar);
    connection->connection.id = id;
    connection->connection.sign_key = record->sign_key;
    return true;
}

void peers_delivered(struct peers *peers, uint32_t peer, struct now now)
{
    struct connected_peer *connection = peers_find_connection(peers, peer);
    if (connection == nullptr)
        return;
    connection->delivered++;
    connection->delivered_at = now.mono;
}

void peers_proved_work(struct peers *peers, uint32_t peer)
{
    struct connected_peer *connection = peers_find_connection(peers, peer);
    if (connection != nullptr)
        connection->connection.has_work = true;
}

bool peers_view(const struct peers *peers, uint32_t peer, struct peers_view *view)
{
    const struct connected_peer *connection = peers_find_connection(peers, peer);
    if (connection == nullptr)
        return false;
    *view = (struct peers_view){
        .connection = connection->connection,
        .role = connection->role,
        .since = connection->since,
        .round_trip_ms = connection->round_trip_ms == UNMEASURED_MS ? 0 : connection->round_trip_ms,
        .score = connection->score,
        .delivered = connection->delivered,
        .has_work = connection->connection.has_work,
    };
    return true;
}

bool peers_is_connected(const struct peers *peers, const struct transport_key *key)
{
    static const struct node_id unknown;
    return peers_find_node(peers, &unknown, key) != nullptr;
}

size_t peers_count(const struct peers *peers, enum peer_way way)
{
    size_t count = 0;
    for (size_t i = 0; i < peers->connections_count; i++)
        count += peers->connections[i].connection.way == way;
    return count;
}
