#include "dht/peers/state.h"
#include "node/base/pacing/backoff.h"

// Longer than any node runs, and small enough to avoid overflows.
#define BAN_LONGEST_MS (INT64_C(100) * 365 * 86400 * 1000)
#define SPARED_MAX     1024

// A private address tells nothing about a peer: all peers of an onion service, a proxy or a
// container's port forwarding come from one such address.
static bool is_address_liable(const struct peers *peers, const struct ip *address)
{
    return !peers->config.is_crowded && ip_is_public(address);
}

static bool names_address(const struct ban *ban, const struct ip *address)
{
    return ban->by_address && ip_is_same_host(&ban->address, address);
}

static bool names_node(const struct ban *ban, const struct node_id *id,
                       const struct transport_key *key)
{
    return ban->has_node && ((id != nullptr && id_equal(&ban->id, id)) ||
                             (key != nullptr && key_equal(&ban->key, key)));
}

bool peers_is_banned(const struct peers *peers, const struct ip *address, struct now now)
{
    for (size_t i = 0; i < peers->bans_count; i++) {
        const struct ban *ban = &peers->bans[i];
        if (ban->until.ms > now.mono.ms && names_address(ban, address))
            return true;
    }
    return false;
}

bool peers_is_banned_node(const struct peers *peers, const struct node_id *id,
                          const struct transport_key *key, struct now now)
{
    for (size_t i = 0; i < peers->bans_count; i++) {
        const struct ban *ban = &peers->bans[i];
        if (ban->until.ms > now.mono.ms && names_node(ban, id, key))
            return true;
    }
    return false;
}

// Whether the node is exempt from the ban of its address. `key` nullptr: any node of this address.
// A ban of the operator spares no node.
static bool is_spared(const struct peers *peers, const struct ip *address,
                      const struct transport_key *key, struct now now)
{
    for (size_t i = 0; i < peers->bans_count; i++) {
        const struct ban *ban = &peers->bans[i];
        if (!ban->has_node && !mono_is_due(ban->until, now) && names_address(ban, address))
            return false;
    }
    for (size_t i = 0; i < peers->spared_count; i++) {
        const struct spared_node *spared = &peers->spared[i];
        if (!mono_is_due(spared->until, now) && ip_is_same_host(&spared->address, address) &&
            (key == nullptr || key_equal(&spared->key, key)))
            return true;
    }
    return false;
}

bool peers_may_accept(const struct peers *peers, const struct ip *address, struct now now)
{
    return !peers_is_banned(peers, address, now) || is_spared(peers, address, nullptr, now);
}

bool bans_hit_connection(const struct peers *peers, const struct peers_connection *connection,
                         struct now now)
{
    const struct ip *address = &connection->endpoint.address;
    return peers_is_banned_node(peers, &connection->id, &connection->key, now) ||
           (peers_is_banned(peers, address, now) &&
            !is_spared(peers, address, &connection->key, now));
}

static void forget_old(struct peers *peers, struct now now)
{
    for (size_t i = peers->bans_count; i-- > 0;) {
        if (peers->bans[i].until.ms + PEERS_BAN_FORGET_MS <= now.mono.ms)
            peers->bans[i] = peers->bans[--peers->bans_count];
    }
}

// Slot for a new ban: that of the previous ban of the same node and address, else a new one, else
// that of the ban which ends first.
static struct ban *find_slot(struct peers *peers, const struct ban *new)
{
    struct ban *first = nullptr;
    for (size_t i = 0; i < peers->bans_count; i++) {
        struct ban *ban = &peers->bans[i];
        if (ban->has_node == new->has_node && ip_is_same_host(&ban->address, &new->address) &&
            (!ban->has_node || names_node(ban, &new->id, &new->key)))
            return ban;
        if (first == nullptr || ban->until.ms < first->until.ms)
            first = ban;
    }
    if (peers->bans_count == PEERS_BANS_MAX)
        return first;
    peers->bans =
        peers_grow(peers->bans, peers->bans_count, &peers->bans_capacity, sizeof *peers->bans);
    return &peers->bans[peers->bans_count++];
}

static void set_ban(struct peers *peers, const struct ban *ban, struct now now)
{
    forget_old(peers, now);
    *find_slot(peers, ban) = *ban;
    book_remove_banned(peers, ban);
}

// Twice the length of the previous ban of the node or address, unless that was long ago.
static int64_t next_length_ms(const struct peers *peers, const struct ban *new, struct now now)
{
    int64_t longest_ms = 0;
    for (size_t i = 0; i < peers->bans_count; i++) {
        const struct ban *ban = &peers->bans[i];
        bool is_same = names_node(ban, &new->id, &new->key) ||
                       (new->by_address && names_address(ban, &new->address));
        if (is_same && ban->until.ms + PEERS_BAN_FORGET_MS > now.mono.ms &&
            ban->length_ms > longest_ms)
            longest_ms = ban->length_ms;
    }
    int64_t length_ms = backoff_next(longest_ms, PEERS_BAN_MIN_MS, PEERS_BAN_MAX_MS);
    return length_ms > PEERS_BAN_MIN_MS ? length_ms : PEERS_BAN_MIN_MS; // never below the minimum
}

void peers_ban(struct peers *peers, const struct ip *address, int64_t ms, struct now now)
{
    if (ms <= 0 || address->family == IP_NONE)
        return;
    struct ban ban = {.address = *address, .by_address = true};
    ban.until.ms = now.mono.ms + (ms < BAN_LONGEST_MS ? ms : BAN_LONGEST_MS);
    set_ban(peers, &ban, now);
}

bool peers_unban(struct peers *peers, const struct ip *address)
{
    size_t before = peers->bans_count;
    for (size_t i = before; i-- > 0;) {
        if (ip_is_same_host(&peers->bans[i].address, address))
            peers->bans[i] = peers->bans[--peers->bans_count];
    }
    return peers->bans_count < before;
}

bool peers_next_ban(const struct peers *peers, size_t *cursor, struct ip *address,
                    struct mono_time *until)
{
    if (*cursor >= peers->bans_count)
        return false;
    *address = peers->bans[*cursor].address;
    *until = peers->bans[*cursor].until;
    (*cursor)++;
    return true;
}

// Points halve every ten minutes. The halving is computed when they are read.
static void fade(unsigned *score, struct mono_time *scored_at, struct now now)
{
    int64_t halvings = (now.mono.ms - scored_at->ms) / PEERS_SCORE_HALF_MS;
    if (*score == 0 || halvings > 31) {
        *score = 0;
        *scored_at = now.mono;
        return;
    }
    *score >>= halvings;
    scored_at->ms += halvings * PEERS_SCORE_HALF_MS;
}

void scores_keep(struct peers *peers, const struct connected_peer *connection, struct now now)
{
    struct past_score past = {connection->connection.endpoint.address, connection->connection.id,
                              connection->connection.key, connection->score, connection->scored_at};
    fade(&past.score, &past.scored_at, now);
    if (past.score == 0 || connection->is_banned)
        return;
    struct past_score *least = nullptr;
    for (size_t i = 0; i < peers->scores_count; i++) {
        fade(&peers->scores[i].score, &peers->scores[i].scored_at, now);
        if (least == nullptr || peers->scores[i].score < least->score)
            least = &peers->scores[i];
    }
    if (least != nullptr && (least->score == 0 || peers->scores_count == SCORES_MAX)) {
        *least = past;
        return;
    }
    peers->scores = peers_grow(peers->scores, peers->scores_count, &peers->scores_capacity,
                               sizeof *peers->scores);
    peers->scores[peers->scores_count++] = past;
}

void scores_restore(struct peers *peers, struct connected_peer *connection, struct now now)
{
    const struct peers_connection *is = &connection->connection;
    connection->scored_at = now.mono;
    for (size_t i = peers->scores_count; i-- > 0;) {
        struct past_score *past = &peers->scores[i];
        bool is_there = is_address_liable(peers, &past->address) &&
                        ip_is_same_host(&past->address, &is->endpoint.address);
        if (!is_there && !key_equal(&past->key, &is->key) && !id_equal(&past->id, &is->id))
            continue;
        fade(&past->score, &past->scored_at, now);
        if (past->score > connection->score) {
            connection->score = past->score;
            connection->scored_at = past->scored_at;
        }
        *past = peers->scores[--peers->scores_count];
    }
}

// Removes the entry of this node, and those that have ended.
static void forget_spared(struct peers *peers, const struct transport_key *key, struct now now)
{
    for (size_t i = peers->spared_count; i-- > 0;) {
        if (key_equal(&peers->spared[i].key, key) || mono_is_due(peers->spared[i].until, now))
            peers->spared[i] = peers->spared[--peers->spared_count];
    }
}

// Many honest nodes share the address of a Tor exit or of a carrier's NAT. Only connected ones are
// spared, so the limit of connections per address also limits the further tries of an attacker.
static void spare_others(struct peers *peers, const struct ban *ban, struct now now)
{
    forget_spared(peers, &ban->key, now);
    for (size_t i = 0; i < peers->connections_count; i++) {
        const struct peers_connection *other = &peers->connections[i].connection;
        if (peers->connections[i].is_banned || other->way != PEER_INBOUND ||
            !names_address(ban, &other->endpoint.address))
            continue;
        forget_spared(peers, &other->key, now);
        if (peers->spared_count == SPARED_MAX)
            return;
        peers->spared = peers_grow(peers->spared, peers->spared_count, &peers->spared_capacity,
                                   sizeof *peers->spared);
        peers->spared[peers->spared_count++] =
            (struct spared_node){ban->address, other->key, ban->until};
    }
}

static void ban_connection(struct peers *peers, const struct connected_peer *connection,
                           struct now now)
{
    struct ban ban = {
        .address = connection->connection.endpoint.address,
        .id = connection->connection.id,
        .key = connection->connection.key,
        .has_node = true,
        .by_address = is_address_liable(peers, &connection->connection.endpoint.address),
    };
    ban.length_ms = next_length_ms(peers, &ban, now);
    ban.until.ms = now.mono.ms + ban.length_ms;
    set_ban(peers, &ban, now);
    spare_others(peers, &ban, now);
}

bool peers_fault(struct peers *peers, uint32_t peer, unsigned points, struct now now)
{
    struct connected_peer *connection = peers_find_connection(peers, peer);
    if (connection == nullptr)
        return false;
    if (connection->is_banned)
        return true;
    fade(&connection->score, &connection->scored_at, now);
    connection->score =
        points < PEERS_SCORE_BAN ? connection->score + points : connection->score + PEERS_SCORE_BAN;
    if (connection->score < PEERS_SCORE_BAN)
        return false;
    connection->is_banned = true;
    ban_connection(peers, connection, now);
    return true;
}
