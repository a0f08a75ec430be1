// Finds the nearest peers by a trial, and chooses which connections to close.
//
// The trial dials nodes without a measured round trip, a few at a time, until PEERS_TRIED are
// measured or none is left. The nearest peers have the role `near` from the beginning. Of the
// others, `tried`, the slowest is closed when its slot is needed: during the trial for the next
// candidate, afterwards if there are too many outbound connections. In a small pool, all stay.
#include "dht/peers/peers.h"

#include "dht/peers/state.h"

static uint32_t slowness(const struct connected_peer *connection)
{
    return connection->round_trip_ms == 0 ? UNMEASURED_MS : connection->round_trip_ms;
}

// Of two connections of the same kind: whether to close `a` rather than `b`.
static bool is_worse(const struct connected_peer *a, const struct connected_peer *b)
{
    uint64_t brought_a = a->delivered - a->delivered_before;
    uint64_t brought_b = b->delivered - b->delivered_before;
    if (a->role == PEER_ROLE_RANDOM && brought_a != brought_b)
        return brought_a < brought_b;
    if (slowness(a) != slowness(b))
        return slowness(a) > slowness(b);
    return a->connection.peer > b->connection.peer;
}

static struct connected_peer *find_worst(const struct peers *peers, enum peer_role role,
                                         struct now now)
{
    struct connected_peer *worst = nullptr;
    for (size_t i = 0; i < peers->connections_count; i++) {
        struct connected_peer *connection = &peers->connections[i];
        // A tried peer that is not measured yet may still be among the nearest.
        if (connection->role != role || (role == PEER_ROLE_TRIED && connection->round_trip_ms == 0))
            continue;
        if (mono_is_due(connection->held_until, now) &&
            (worst == nullptr || is_worse(connection, worst)))
            worst = connection;
    }
    return worst;
}

static void rank_near(struct peers *peers, size_t slots)
{
    for (size_t i = 0; i < peers->connections_count; i++) {
        if (peers->connections[i].role == PEER_ROLE_NEAR)
            peers->connections[i].role = PEER_ROLE_TRIED;
    }
    while (slots-- > 0) {
        struct connected_peer *best = nullptr;
        for (size_t i = 0; i < peers->connections_count; i++) {
            struct connected_peer *connection = &peers->connections[i];
            if (connection->role == PEER_ROLE_TRIED && slowness(connection) != UNMEASURED_MS &&
                (best == nullptr || is_worse(best, connection)))
                best = connection;
        }
        if (best == nullptr)
            return;
        best->role = PEER_ROLE_NEAR;
    }
}

static bool has_candidate(const struct peers *peers, enum wish wish,
                          const struct connected_peer *leaving, struct now now)
{
    struct dial_choice found;
    outbound_find(peers, wish, leaving, now, &found);
    return found.best != BOOK_NONE;
}

// The connection to close if there are too many outbound ones: a tried peer first, else a random or
// kept peer whose role has more connections than slots.
static struct connected_peer *find_surplus(const struct peers *peers,
                                           const struct outbound_counts *counts, struct now now)
{
    if (counts->connections <= peers->config.outbound_max + counts->more)
        return nullptr;
    struct connected_peer *worst = find_worst(peers, PEER_ROLE_TRIED, now);
    if (worst == nullptr && counts->random > outbound_random_slots(counts))
        worst = find_worst(peers, PEER_ROLE_RANDOM, now);
    if (worst == nullptr && counts->kept > outbound_kept_slots(counts))
        worst = find_worst(peers, PEER_ROLE_KEPT, now);
    return worst;
}

// Every ten minutes, the worst random peer is replaced if the book has another candidate.
static struct connected_peer *rotate(struct peers *peers, const struct outbound_counts *counts,
                                     struct now now)
{
    struct connected_peer *worst = find_worst(peers, PEER_ROLE_RANDOM, now);
    if (now.mono.ms < peers->rotate_at.ms)
        return nullptr;
    peers->rotate_at.ms = now.mono.ms + PEERS_ROTATE_MS;
    for (size_t i = 0; i < peers->connections_count; i++)
        peers->connections[i].delivered_before = peers->connections[i].delivered;
    if (worst == nullptr || counts->connections < peers->config.outbound_max ||
        !has_candidate(peers, WISH_RANDOM, worst, now))
        return nullptr;
    return worst;
}

// A running trial needs no timer of its own, as results of dials and pings advance it. Rotation
// waits until it has ended.
static struct mono_time drop_deadline(const struct peers *peers, bool is_running, struct now now)
{
    struct mono_time deadline = is_running ? MONO_NEVER : peers->rotate_at;
    if (peers->more_until.ms > now.mono.ms)
        deadline = mono_min(deadline, peers->more_until);
    for (size_t i = 0; i < peers->connections_count; i++) {
        const struct connected_peer *connection = &peers->connections[i];
        struct mono_time silent = {connection->since.ms + PEERS_MEASURE_MS};
        if (connection->role == PEER_ROLE_TRIED && connection->round_trip_ms == 0)
            deadline = mono_min(deadline, silent);
        if (!mono_is_due(connection->held_until, now))
            deadline = mono_min(deadline, connection->held_until);
    }
    return deadline;
}

void peers_hold(struct peers *peers, uint32_t peer, struct mono_time until)
{
    struct connected_peer *connection = peers_find_connection(peers, peer);
    if (connection != nullptr && connection->held_until.ms < until.ms)
        connection->held_until = until;
}

bool peers_next_drop(struct peers *peers, struct now now, uint32_t *peer)
{
    if (now.mono.ms < peers->drop_look.ms)
        return false;
    if (peers->rotate_at.ms == 0)
        peers->rotate_at.ms = now.mono.ms + PEERS_ROTATE_MS;
    for (size_t i = 0; i < peers->connections_count; i++) {
        struct connected_peer *silent = &peers->connections[i];
        // A peer that answers no ping counts as the slowest of the trial.
        if (silent->role == PEER_ROLE_TRIED && silent->round_trip_ms == 0 &&
            now.mono.ms - silent->since.ms >= PEERS_MEASURE_MS)
            outbound_measured(peers, silent, UNMEASURED_MS);
    }
    struct outbound_counts counts = outbound_count(peers, now);
    rank_near(peers, outbound_near_slots(&counts));
    bool is_running = peers->measured < PEERS_TRIED && counts.slots > 0 &&
                      (counts.unmeasured > 0 || has_candidate(peers, WISH_TRIED, nullptr, now));
    bool is_full = counts.chosen >= counts.slots + PEERS_EXTRA;
    struct connected_peer *connection = nullptr;
    int64_t pause_ms = PEERS_RETRY_MIN_MS;
    if (!is_running)
        connection = find_surplus(peers, &counts, now);
    else if (is_full)
        connection = find_worst(peers, PEER_ROLE_TRIED, now);
    if (connection == nullptr && !is_running) {
        connection = rotate(peers, &counts, now);
        pause_ms = PEERS_RETRY_MAX_MS; // the next draw could return the same node again
    }
    if (connection == nullptr) {
        peers->drop_look = drop_deadline(peers, is_running, now);
        return false;
    }
    *peer = connection->connection.peer;
    struct book_node *node = book_find(peers, &connection->connection.id);
    if (node != nullptr)
        node->next_dial.ms = now.mono.ms + pause_ms;
    peers_remove_connection(peers, connection, now);
    return true;
}
