#include "dht/peers/state.h"

// How many connections each quality protects from eviction. As in Bitcoin Core, there are several
// qualities, because an attacker cannot be best in all: network, round trip, deliveries, work and
// age.
#define PROTECTED_NETWORKS   4
#define PROTECTED_NEAR       4
#define PROTECTED_DELIVERING 4

// Each connection has budgets of its own, so these limit what one host can make a node do. They
// leave room for some honest nodes behind one router; further ones connect to other peers.
#define PER_ADDRESS_MAX 6  // IPv6: per /56, which is what one customer gets
#define PER_NETWORK_MAX 12 // per /24 or /48

struct eviction_candidates {
    struct connected_peer *connections[PEERS_INBOUND_LIMIT];
    size_t count;
};

#define UNPROTECTED UINT64_MAX

// The rank of a peer by one quality: 0 is the best; UNPROTECTED: it does not have it.
typedef uint64_t rank_of(const struct connected_peer *connection);

static uint64_t rank_network(const struct connected_peer *connection)
{
    return ~connection->wide_hash;
}

static uint64_t rank_near(const struct connected_peer *connection)
{
    return connection->round_trip_ms == 0 ? UNPROTECTED : connection->round_trip_ms;
}

static uint64_t rank_delivery(const struct connected_peer *connection)
{
    return connection->delivered == 0 ? UNPROTECTED
                                      : (uint64_t)(INT64_MAX - connection->delivered_at.ms);
}

static uint64_t rank_work(const struct connected_peer *connection)
{
    return connection->connection.has_work ? 0 : UNPROTECTED;
}

static uint64_t rank_equal(const struct connected_peer *)
{
    return 0;
}

static bool is_younger(const struct connected_peer *a, const struct connected_peer *b)
{
    return a->since.ms != b->since.ms ? a->since.ms > b->since.ms
                                      : a->connection.peer > b->connection.peer;
}

// Removes the `count` best candidates, of equal ones the older.
static void protect(struct eviction_candidates *candidates, size_t count, rank_of *rank)
{
    while (count-- > 0) {
        size_t best = candidates->count;
        uint64_t best_rank = UNPROTECTED;
        for (size_t i = 0; i < candidates->count; i++) {
            uint64_t own_rank = rank(candidates->connections[i]);
            if (own_rank < best_rank ||
                (own_rank == best_rank && best < candidates->count &&
                 is_younger(candidates->connections[best], candidates->connections[i]))) {
                best = i;
                best_rank = own_rank;
            }
        }
        if (best == candidates->count)
            return;
        candidates->connections[best] = candidates->connections[--candidates->count];
    }
}

static size_t count_of_network(const struct eviction_candidates *candidates,
                               const struct connected_peer *connection)
{
    size_t count = 0;
    for (size_t i = 0; i < candidates->count; i++)
        count += candidates->connections[i]->wide.value == connection->wide.value;
    return count;
}

// The youngest peer of the most frequent network. If several networks are equally frequent, the
// youngest of them all.
static struct connected_peer *find_loser(const struct eviction_candidates *candidates)
{
    struct connected_peer *loser = nullptr;
    size_t loser_count = 0;
    for (size_t i = 0; i < candidates->count; i++) {
        struct connected_peer *connection = candidates->connections[i];
        size_t count = count_of_network(candidates, connection);
        if (loser == nullptr || count > loser_count ||
            (count == loser_count && is_younger(connection, loser))) {
            loser = connection;
            loser_count = count;
        }
    }
    return loser;
}

static size_t work_slots(const struct peers *peers)
{
    return peers->config.inbound_max * PEERS_INBOUND_WORK / PEERS_INBOUND;
}

static bool may_evict(const struct connected_peer *connection, struct now now)
{
    return connection->role == PEER_ROLE_NONE && mono_is_due(connection->held_until, now);
}

static struct connected_peer *choose_evicted(const struct peers *peers, struct now now)
{
    struct eviction_candidates candidates = {.count = 0};
    for (size_t i = 0; i < peers->connections_count; i++) {
        struct connected_peer *connection = &peers->connections[i];
        if (may_evict(connection, now) && candidates.count < PEERS_INBOUND_LIMIT)
            candidates.connections[candidates.count++] = connection;
    }
    protect(&candidates, PROTECTED_NETWORKS, rank_network);
    protect(&candidates, PROTECTED_NEAR, rank_near);
    protect(&candidates, PROTECTED_DELIVERING, rank_delivery);
    protect(&candidates, work_slots(peers), rank_work);
    protect(&candidates, candidates.count / 2, rank_equal);
    return find_loser(&candidates);
}

// Private addresses have no limit: behind a proxy or a container's port forwarding, all peers seem
// to come from one such address.
bool inbound_is_source_full(const struct peers *peers, const struct ip *address,
                            const struct connected_peer *replaced)
{
    size_t of_address = 0;
    size_t of_network = 0;
    if (peers->config.is_crowded || !ip_is_public(address))
        return false;
    for (size_t i = 0; i < peers->connections_count; i++) {
        const struct peers_connection *other = &peers->connections[i].connection;
        const struct ip *from = &other->endpoint.address;
        if (other->way != PEER_INBOUND || &peers->connections[i] == replaced)
            continue;
        of_address += address_group_host(from).value == address_group_host(address).value;
        of_network += address_group_near(from).value == address_group_near(address).value;
    }
    return of_address >= PER_ADDRESS_MAX || of_network >= PER_NETWORK_MAX;
}

// Chooses a peer without proven work to evict. With few slots, choose_evicted protects all peers,
// even one that occupies a slot reserved for nodes with proven work.
static struct connected_peer *choose_without_work(const struct peers *peers, struct now now)
{
    struct eviction_candidates candidates = {.count = 0};
    for (size_t i = 0; i < peers->connections_count; i++) {
        struct connected_peer *connection = &peers->connections[i];
        if (may_evict(connection, now) && !connection->connection.has_work &&
            candidates.count < PEERS_INBOUND_LIMIT)
            candidates.connections[candidates.count++] = connection;
    }
    return find_loser(&candidates);
}

enum peers_admission inbound_admit(const struct peers *peers,
                                   const struct peers_connection *connection, struct now now,
                                   struct connected_peer **evicted)
{
    size_t inbound = 0;
    size_t with_work = 0;
    if (inbound_is_source_full(peers, &connection->endpoint.address, nullptr))
        return PEERS_FULL;
    for (size_t i = 0; i < peers->connections_count; i++) {
        if (peers->connections[i].role != PEER_ROLE_NONE)
            continue;
        inbound++;
        with_work += peers->connections[i].connection.has_work;
    }
    // Few nodes prove work, so other peers may use the reserved slots until they are needed.
    if (inbound < peers->config.inbound_max)
        return PEERS_ADMITTED;
    *evicted = choose_evicted(peers, now);
    if (*evicted == nullptr && connection->has_work && with_work < work_slots(peers))
        *evicted = choose_without_work(peers, now);
    return *evicted != nullptr ? PEERS_ADMITTED_EVICTS : PEERS_FULL;
}
