// Outbound connections: how many of each kind there should be, which known nodes are candidates,
// and the results of dials. The *book* lists the known nodes. The kinds of peers are:
//
//   fixed   chosen by the operator (PEER_ROLE_SEED)
//   kept    the best peers of the last run
//   random  drawn from the book
//   tried   candidates for `near`; the *trial* measures their round trips (drop.c)
//   near    those with the shortest round trips
//
// A node is *reached* once a handshake has succeeded, and *lost* if its latest dial then failed.
#include "dht/peers/peers.h"

#include <assert.h>
#include "dht/peers/state.h"
#include "node/base/pacing/backoff.h"

#define TRIED_AT_ONCE      4
#define OTHER_FAMILY_MS    1000
#define ALONE_RETRY_MAX_MS 60000
#define FIXED_RETRY_MAX_MS 300000 // shorter for fixed peers, as the operator chose them

#define CONNECTIONS_OURS (PEERS_OUTBOUND_LIMIT + PEERS_EXTRA + PEERS_FIXED_MAX)

static void count_role(struct outbound_counts *counts, enum peer_role role)
{
    counts->fixed += role == PEER_ROLE_SEED;
    counts->kept += role == PEER_ROLE_KEPT;
    counts->random += role == PEER_ROLE_RANDOM;
    counts->near += role == PEER_ROLE_NEAR || role == PEER_ROLE_TRIED;
    counts->chosen += role != PEER_ROLE_SEED && role != PEER_ROLE_NONE;
}

struct outbound_counts outbound_count(const struct peers *peers, struct now now)
{
    struct outbound_counts counts = {};
    for (size_t i = 0; i < peers->connections_count; i++) {
        const struct connected_peer *connection = &peers->connections[i];
        count_role(&counts, connection->role);
        counts.connections += connection->role != PEER_ROLE_NONE;
        counts.unmeasured += connection->role == PEER_ROLE_TRIED && connection->round_trip_ms == 0;
    }
    size_t fixed_connections = counts.fixed;
    for (size_t i = 0; i < peers->dials_count; i++) {
        count_role(&counts, peers->dials[i].role);
        counts.unmeasured += peers->dials[i].role == PEER_ROLE_TRIED;
    }
    size_t slots = peers->config.outbound_max;
    counts.slots = slots > fixed_connections ? slots - fixed_connections : 0;
    counts.more = now.mono.ms < peers->more_until.ms ? PEERS_EXTRA : 0;
    return counts;
}

size_t outbound_near_slots(const struct outbound_counts *counts)
{
    return counts->slots * PEERS_NEAREST / PEERS_OUTBOUND;
}

size_t outbound_kept_slots(const struct outbound_counts *counts)
{
    return counts->slots * PEERS_KEPT / PEERS_OUTBOUND;
}

// Kept slots that no peer of the last run fills become random slots. So an attacker gains nothing
// by erasing the saved state, or by being known since the node's first run.
size_t outbound_random_slots(const struct outbound_counts *counts)
{
    size_t kept =
        counts->kept < outbound_kept_slots(counts) ? counts->kept : outbound_kept_slots(counts);
    return counts->slots - outbound_near_slots(counts) - kept + counts->more;
}

// Networks that already have an outbound connection.
struct taken {
    struct address_group groups[2 * CONNECTIONS_OURS];
    size_t count;
};

// Leaves out the connection that would be replaced, and a dial to `key`. Either may be nullptr.
static void find_taken(const struct peers *peers, const struct connected_peer *leaving,
                       const struct transport_key *key, struct taken *taken)
{
    taken->count = 0;
    if (peers->config.is_crowded)
        return;
    for (size_t i = 0; i < peers->connections_count; i++) {
        const struct connected_peer *connection = &peers->connections[i];
        if (connection->role != PEER_ROLE_NONE && connection != leaving &&
            taken->count < 2 * CONNECTIONS_OURS)
            taken->groups[taken->count++] = connection->wide;
    }
    for (size_t i = 0; i < peers->dials_count && taken->count < 2 * CONNECTIONS_OURS; i++) {
        if (key == nullptr || !key_equal(&peers->dials[i].key, key))
            taken->groups[taken->count++] = peers->dials[i].wide;
    }
}

static bool is_taken(const struct taken *taken, struct address_group wide)
{
    for (size_t i = 0; i < taken->count; i++) {
        if (taken->groups[i].value == wide.value)
            return true;
    }
    return false;
}

bool peers_is_network_taken(const struct peers *peers, const struct ip *address,
                            const struct transport_key *key)
{
    struct taken taken;
    find_taken(peers, nullptr, key, &taken);
    return is_taken(&taken, address_group_wide(address));
}

static bool is_dialled(const struct peers *peers, const struct transport_key *key)
{
    for (size_t i = 0; i < peers->dials_count; i++) {
        if (key_equal(&peers->dials[i].key, key))
            return true;
    }
    return false;
}

static struct fixed_peer *find_fixed(const struct peers *peers, const struct transport_key *key)
{
    for (size_t i = 0; i < peers->fixed_count; i++) {
        if (key_equal(&peers->fixed[i].key, key))
            return &peers->fixed[i];
    }
    return nullptr;
}

static bool is_meant(const struct book_node *node, enum wish wish)
{
    switch (wish) {
    case WISH_KEPT:
        return node->kept_rank != 0;
    case WISH_RANDOM:
        return true;
    case WISH_TRIED:
        return node->round_trip_ms == 0;
    case WISH_NEAR:
        return node->round_trip_ms != 0 && node->round_trip_ms != UNMEASURED_MS;
    case WISH_LOST:
        return node->is_lost;
    }
    return false;
}

// False if no connection, dial or fixed peer can belong to this node. Uses only `struct book_node`,
// as it runs for the whole book.
static bool may_be_ours(const struct peers *peers, const struct book_node *node)
{
    uint64_t id_start = peers->book_keys[node - peers->book].id.value;
    for (size_t i = 0; i < peers->connections_count; i++) {
        const struct peers_connection *connection = &peers->connections[i].connection;
        if (key_start(connection->key.bytes) == node->key_start ||
            id_start_of(&connection->id.hash).value == id_start)
            return true;
    }
    for (size_t i = 0; i < peers->dials_count; i++) {
        if (key_start(peers->dials[i].key.bytes) == node->key_start)
            return true;
    }
    for (size_t i = 0; i < peers->fixed_count; i++) {
        if (key_start(peers->fixed[i].key.bytes) == node->key_start)
            return true;
    }
    return false;
}

// Whether the node is already connected, being dialled, or fixed. A fixed peer that fails may have
// moved to the address in its record.
static bool is_ours(const struct peers *peers, const struct book_node *node)
{
    if (!may_be_ours(peers, node))
        return false;
    const struct book_record *record = node->record;
    const struct fixed_peer *fixed = find_fixed(peers, &record->key);
    return peers_find_node(peers, &record->id, &record->key) != nullptr ||
           is_dialled(peers, &record->key) || (fixed != nullptr && fixed->failures == 0);
}

// Cheap checks first, as it runs for the whole book.
static bool is_eligible(const struct peers *peers, const struct book_node *node,
                        const struct taken *taken, struct now now)
{
    if (book_end(peers, node) <= wall_seconds(now.wall) && node->kept_rank == 0)
        return false;
    return !is_taken(taken, book_wide(node)) && !is_ours(peers, node);
}

static bool is_better(const struct book_node *a, const struct book_node *b, enum wish wish)
{
    if (wish == WISH_KEPT)
        return a->kept_rank < b->kept_rank;
    if (wish == WISH_LOST)
        return a->called.ms < b->called.ms;
    return a->round_trip_ms < b->round_trip_ms;
}

void outbound_find(const struct peers *peers, enum wish wish, const struct connected_peer *leaving,
                   struct now now, struct dial_choice *found)
{
    struct taken taken;
    find_taken(peers, leaving, nullptr, &taken);
    found->unreached_count = 0;
    found->reached_count = 0;
    found->best = BOOK_NONE;
    found->later = MONO_NEVER;
    for (size_t i = 0; i < peers->book_count; i++) {
        const struct book_node *node = &peers->book[i];
        if (!is_meant(node, wish) || !is_eligible(peers, node, &taken, now))
            continue;
        if (node->next_dial.ms > now.mono.ms && wish != WISH_LOST) {
            found->later = mono_min(found->later, node->next_dial);
            continue;
        }
        if (found->best == BOOK_NONE || is_better(node, &peers->book[found->best], wish))
            found->best = i;
        if (node->is_reached)
            found->reached[found->reached_count++] = (uint16_t)i;
        else
            found->unreached[found->unreached_count++] = (uint16_t)i;
    }
}

// Half of the random peers are nodes that were reached before. So a book full of fake nodes cannot
// fill all our connections. BOOK_NONE: there is no candidate.
static size_t draw(const struct peers *peers, const struct dial_choice *found)
{
    size_t unreached = found->unreached_count;
    size_t reached = found->reached_count;
    if (unreached + reached == 0)
        return BOOK_NONE;
    bool is_reached = unreached == 0 || (reached > 0 && env_random_below(peers->env, 2) == 0);
    if (is_reached)
        return found->reached[env_random_below(peers->env, reached)];
    return found->unreached[env_random_below(peers->env, unreached)];
}

bool peers_add_fixed(struct peers *peers, const struct endpoint *endpoint,
                     const struct transport_key *key)
{
    if (endpoint->address.family == IP_NONE)
        return false;
    struct fixed_peer *known = find_fixed(peers, key);
    if (known != nullptr && endpoint_equal(&known->endpoint, endpoint))
        return true;
    if (known != nullptr)
        *known = peers->fixed[--peers->fixed_count];
    size_t index = 0;
    while (index < peers->fixed_count && !endpoint_equal(&peers->fixed[index].endpoint, endpoint))
        index++;
    if (index == PEERS_FIXED_MAX)
        return false;
    peers->fixed = peers_grow(peers->fixed, index, &peers->fixed_capacity, sizeof *peers->fixed);
    peers->fixed[index] =
        (struct fixed_peer){.endpoint = *endpoint, .key = *key, .has_moved = known != nullptr};
    peers->fixed_count += index == peers->fixed_count;
    peers_look_again(peers);
    return true;
}

static void begin_dial(struct peers *peers, const struct peers_dial *dial)
{
    peers->dials =
        peers_grow(peers->dials, peers->dials_count, &peers->dials_capacity, sizeof *peers->dials);
    peers->dials[peers->dials_count++] =
        (struct peer_dial){.key = dial->key,
                           .id = dial->id,
                           .role = dial->role,
                           .wide = address_group_wide(&dial->endpoint.address)};
    peers_look_again(peers);
}

void peers_adopt_dial(struct peers *peers, const struct peers_dial *dial)
{
    if (!is_dialled(peers, &dial->key))
        begin_dial(peers, dial);
}

struct peer_dial outbound_take_dial(struct peers *peers, const struct transport_key *key)
{
    for (size_t i = 0; i < peers->dials_count; i++) {
        struct peer_dial dial = peers->dials[i];
        if (!key_equal(&dial.key, key))
            continue;
        peers->dials[i] = peers->dials[--peers->dials_count];
        return dial;
    }
    return (struct peer_dial){.role = PEER_ROLE_NONE};
}

static void dial_seed(struct peers *peers, struct fixed_peer *fixed, struct peers_dial *dial)
{
    fixed->has_moved = false;
    *dial =
        (struct peers_dial){.endpoint = fixed->endpoint, .key = fixed->key, .role = PEER_ROLE_SEED};
    begin_dial(peers, dial);
}

static bool dial_fixed(struct peers *peers, struct now now, struct mono_time *later,
                       struct peers_dial *dial)
{
    for (size_t i = 0; i < peers->fixed_count; i++) {
        struct fixed_peer *fixed = &peers->fixed[i];
        if (peers_is_connected(peers, &fixed->key) || is_dialled(peers, &fixed->key))
            continue;
        bool is_banned = peers_is_banned(peers, &fixed->endpoint.address, now) ||
                         peers_is_banned_node(peers, nullptr, &fixed->key, now);
        if (is_banned && fixed->next_dial.ms <= now.mono.ms)
            fixed->next_dial.ms = now.mono.ms + PEERS_RETRY_MIN_MS;
        if (fixed->next_dial.ms > now.mono.ms) {
            *later = mono_min(*later, fixed->next_dial);
            continue;
        }
        dial_seed(peers, fixed, dial);
        return true;
    }
    return false;
}

static bool is_wanted(const struct peers *peers, const struct outbound_counts *counts,
                      enum wish wish)
{
    if (counts->slots == 0 || counts->chosen >= counts->slots + PEERS_EXTRA)
        return false;
    switch (wish) {
    case WISH_KEPT:
        return counts->kept < outbound_kept_slots(counts);
    case WISH_RANDOM:
        return counts->random < outbound_random_slots(counts);
    case WISH_TRIED:
        return peers->measured < PEERS_TRIED && counts->unmeasured < TRIED_AT_ONCE;
    case WISH_NEAR:
        return counts->near < outbound_near_slots(counts);
    case WISH_LOST:
        return counts->random < outbound_random_slots(counts);
    }
    return false;
}

static void dial_node(struct peers *peers, const struct book_node *node, enum wish wish,
                      struct peers_dial *dial)
{
    static const enum peer_role roles[] = {
        [WISH_KEPT] = PEER_ROLE_KEPT,   [WISH_RANDOM] = PEER_ROLE_RANDOM,
        [WISH_TRIED] = PEER_ROLE_TRIED, [WISH_NEAR] = PEER_ROLE_TRIED,
        [WISH_LOST] = PEER_ROLE_RANDOM,
    };
    const struct book_record *entry = node->record;
    struct node_record record;
    bool is_right = record_decode(entry->bytes, entry->size, &record);
    assert(is_right); // its key was checked when the record was added
    *dial = (struct peers_dial){
        .endpoint = *book_endpoint(node),
        .key = entry->key,
        .role = roles[wish],
        .has_id = true,
        .id = entry->id,
        .sign_key = record.sign_key,
    };
    begin_dial(peers, dial);
}

// After a network split, all nodes of the other side are lost at the same time and return at the
// same time. So lost nodes are dialled in turn, however long each has failed: one answer is enough.
static bool dial_lost(struct peers *peers, const struct outbound_counts *counts, struct now now,
                      struct mono_time *later, struct peers_dial *dial)
{
    struct dial_choice found;
    if (!is_wanted(peers, counts, WISH_LOST))
        return false;
    outbound_find(peers, WISH_LOST, nullptr, now, &found);
    if (found.best == BOOK_NONE)
        return false;
    if (peers->lost_at.ms > now.mono.ms) {
        *later = mono_min(*later, peers->lost_at);
        return false;
    }
    peers->lost_at.ms = now.mono.ms + PEERS_LOST_MS;
    dial_node(peers, &peers->book[found.best], WISH_LOST, dial);
    return true;
}

bool peers_dial_node(struct peers *peers, const struct node_id *id, struct now now,
                     struct peers_dial *dial)
{
    const struct book_node *node = book_find(peers, id);
    if (node == nullptr || peers_find_node(peers, id, &node->record->key) != nullptr ||
        is_dialled(peers, &node->record->key))
        return false;
    const struct outbound_counts counts = outbound_count(peers, now);
    struct fixed_peer *fixed = find_fixed(peers, &node->record->key);
    if (fixed != nullptr)
        dial_seed(peers, fixed, dial);
    else if (counts.chosen <= counts.slots + PEERS_EXTRA)
        dial_node(peers, node, WISH_RANDOM, dial);
    else
        return false;
    peers->dials[peers->dials_count - 1].held_until = mono_after(now.mono, STABLE_MS);
    return true;
}

void peers_retry_node(struct peers *peers, const struct node_id *id, struct now now)
{
    struct book_node *node = book_find(peers, id);
    if (node == nullptr || peers->connections_count > 0)
        return;
    node->next_dial = mono_min(node->next_dial, now.mono);
    peers_look_again(peers);
}

void peers_retry_fixed(struct peers *peers, struct now now)
{
    for (size_t i = 0; i < peers->fixed_count; i++)
        peers->fixed[i].next_dial = mono_min(peers->fixed[i].next_dial, now.mono);
    peers_look_again(peers);
}

void peers_add_more(struct peers *peers, struct now now)
{
    peers->more_until.ms = now.mono.ms + PEERS_ROTATE_MS;
    peers_look_again(peers);
}

bool peers_next_dial(struct peers *peers, struct now now, struct peers_dial *dial)
{
    static const enum wish wishes[] = {WISH_KEPT, WISH_RANDOM, WISH_TRIED, WISH_NEAR};
    struct mono_time later = MONO_NEVER;
    struct dial_choice found;
    if (now.mono.ms < peers->dial_look.ms)
        return false;
    if (!mono_is_due(peers->paused_until, now)) {
        peers->dial_look = peers->paused_until;
        return false;
    }
    book_expire(peers, now);
    if (dial_fixed(peers, now, &later, dial))
        return true;
    struct outbound_counts counts = outbound_count(peers, now);
    for (size_t i = 0; i < sizeof wishes / sizeof wishes[0]; i++) {
        if (!is_wanted(peers, &counts, wishes[i]))
            continue;
        outbound_find(peers, wishes[i], nullptr, now, &found);
        later = mono_min(later, found.later);
        bool is_drawn = wishes[i] == WISH_RANDOM || wishes[i] == WISH_TRIED;
        size_t chosen = is_drawn ? draw(peers, &found) : found.best;
        if (chosen != BOOK_NONE) {
            dial_node(peers, &peers->book[chosen], wishes[i], dial);
            return true;
        }
        // A near slot is free and no measured node can fill it, so a new trial begins.
        if (wishes[i] == WISH_NEAR && peers->measured >= PEERS_TRIED) {
            peers->measured = 0;
            later.ms = 0;
        }
    }
    if (dial_lost(peers, &counts, now, &later, dial))
        return true;
    peers->dial_look = later;
    return false;
}

static void node_failed(struct peers *peers, const struct node_id *id, struct now now)
{
    struct book_node *node = book_find(peers, id);
    if (node == nullptr)
        return;
    if (node->failures < UINT8_MAX)
        node->failures++;
    if (node->failures > peers->failures_max)
        peers->failures_max = node->failures;
    node->kept_rank = 0;
    peers->expiry_min = 0; // makes book_expire look again, as it may now remove this node
    int64_t wait_ms = backoff_after(node->failures, PEERS_RETRY_MIN_MS, PEERS_RETRY_MAX_MS);
    node->next_dial = mono_after(now.mono, wait_ms);
}

static void fixed_failed(struct peers *peers, const struct transport_key *key, struct now now)
{
    struct fixed_peer *fixed = find_fixed(peers, key);
    if (fixed == nullptr || fixed->has_moved)
        return;
    if (fixed->failures < UINT8_MAX)
        fixed->failures++;
    int64_t wait_ms = backoff_after(fixed->failures, PEERS_RETRY_MIN_MS, FIXED_RETRY_MAX_MS);
    fixed->next_dial = mono_after(now.mono, peers->connections_count > 0 ? wait_ms : PEERS_LOST_MS);
}

void peers_failed(struct peers *peers, const struct transport_key *key, struct now now)
{
    struct peer_dial dial = outbound_take_dial(peers, key);
    if (dial.role == PEER_ROLE_NONE)
        return;
    // The node that was dialled; other records may claim the same key.
    struct book_node *node = dial.has_moved ? nullptr : book_find(peers, &dial.id);
    if (node != nullptr) {
        node->is_lost = node->is_reached;
        node->called = now.mono;
    }
    // A dial that fails during the back-off, as those of dial_lost can, does not lengthen it.
    if (node != nullptr && node->next_dial.ms <= now.mono.ms) {
        node_failed(peers, &dial.id, now);
        // Soon try the node's other address family once, as this machine may lack one of them.
        if (node->has_both && node->failures == 1)
            node->next_dial.ms = now.mono.ms + OTHER_FAMILY_MS;
    }
    if (dial.role == PEER_ROLE_SEED)
        fixed_failed(peers, key, now);
    peers_look_again(peers);
}

// A failing proxy also ends all connections, which is no fault of the peers. So if no connection is
// left, the nodes that answered their last dial lose their back-off, even if their connection
// lasted less than STABLE_MS.
void peers_postpone(struct peers *peers, const struct transport_key *key, struct now now)
{
    if (key != nullptr)
        outbound_take_dial(peers, key);
    peers->paused_until = mono_after(now.mono, PEERS_POSTPONE_MS);
    for (size_t i = 0; i < peers->book_count && peers->connections_count == 0; i++) {
        struct book_node *node = &peers->book[i];
        if (!node->is_reached || node->is_lost)
            continue;
        node->failures = 0;
        node->next_dial = now.mono;
    }
    peers_look_again(peers);
}

void outbound_opened(struct peers *peers, const struct peers_connection *connection)
{
    struct book_node *node = book_find(peers, &connection->id);
    if (node == nullptr)
        return;
    node->is_reached = true;
    node->confirmed |= book_address_of(node->record, &connection->endpoint.address);
    node->is_lost = false;
}

void outbound_alone(struct peers *peers, struct now now)
{
    const struct mono_time latest = mono_after(now.mono, ALONE_RETRY_MAX_MS);
    for (size_t i = 0; i < peers->fixed_count; i++)
        peers->fixed[i].next_dial = mono_min(peers->fixed[i].next_dial, latest);
    for (size_t i = 0; i < peers->book_count; i++) {
        if (peers->book[i].is_reached && !peers->book[i].is_lost)
            peers->book[i].next_dial = mono_min(peers->book[i].next_dial, latest);
    }
}

void peers_redial_soon(struct peers *peers, uint32_t peer)
{
    struct connected_peer *connection = peers_find_connection(peers, peer);
    if (connection != nullptr)
        connection->is_redialled_soon = true;
}

// A peer that accepts us and disconnects at once counts as unreachable.
void outbound_lost(struct peers *peers, const struct connected_peer *connection, int64_t lasted_ms,
                   struct now now)
{
    struct book_node *node = book_find(peers, &connection->connection.id);
    struct fixed_peer *fixed = find_fixed(peers, &connection->connection.key);
    if (lasted_ms < STABLE_MS && !connection->is_redialled_soon) {
        node_failed(peers, &connection->connection.id, now);
        fixed_failed(peers, &connection->connection.key, now);
        return;
    }
    if (node != nullptr) {
        node->failures = 0;
        node->next_dial = mono_after(now.mono, connection->is_redialled_soon ? PEERS_SOON_MS
                                                                             : PEERS_RETRY_MIN_MS);
    }
    if (fixed != nullptr)
        fixed->failures = 0;
    if (fixed != nullptr && connection->is_redialled_soon)
        fixed->next_dial = mono_after(now.mono, PEERS_SOON_MS);
}

void outbound_measured(struct peers *peers, struct connected_peer *connection, uint32_t ms)
{
    struct book_node *node = book_find(peers, &connection->connection.id);
    if (connection->role == PEER_ROLE_TRIED && connection->round_trip_ms == 0)
        peers->measured++;
    connection->round_trip_ms = ms;
    if (node != nullptr)
        node->round_trip_ms = ms;
    peers_look_again(peers);
}

void peers_round_trip(struct peers *peers, uint32_t peer, uint32_t ms)
{
    struct connected_peer *connection = peers_find_connection(peers, peer);
    if (connection == nullptr)
        return;
    if (ms >= UNMEASURED_MS)
        ms = UNMEASURED_MS - 1;
    if (connection->round_trip_ms == 0 || connection->round_trip_ms == UNMEASURED_MS)
        outbound_measured(peers, connection, ms > 0 ? ms : 1);
    else
        connection->round_trip_ms =
            (uint32_t)(((uint64_t)connection->round_trip_ms * 7 + (ms > 0 ? ms : 1) + 7) / 8);
}

struct mono_time peers_next_deadline(const struct peers *peers)
{
    return mono_min(peers->dial_look, peers->drop_look);
}
