#include "dht/gossip/gossip.h"

#include <assert.h>
#include <stdlib.h>
#include "dht/gossip/state.h"
#include "node/base/memory.h"

#define SEEN_MAX    65536 // default
#define IGNORED_MAX 4096
#define RESERVE     500 // tokens beyond GOSSIP_BURST, for links and blocks
#define PEERS_USUAL 16  // typical number of connections of a node
#define YOUNG_BURST 4   // shares of peers in a row that may be pushed to all peers
#define LATE_MS     60  // a ping is late if it takes this much longer than the connection's best

static_assert(GOSSIP_PEERS_MAX <= PEER_SET_SLOTS, "each peer has a slot");

struct gossip *gossip_new(const struct env *env, const struct gossip_config *config)
{
    struct gossip *gossip = memory_new(1, sizeof *gossip);
    gossip->env = env;
    gossip->chain = config->chain;
    gossip->events = config->events;
    gossip->deadline = MONO_NEVER;
    gossip->announced = map_new(env);
    gossip->seen = gossip_seen_new(env, config->seen_max == 0 ? SEEN_MAX : config->seen_max);
    gossip->ignored = gossip_seen_new_like(gossip->seen, IGNORED_MAX);
    return gossip;
}

static void free_peer(struct gossip_peer *peer)
{
    free(peer->wants);
    free(peer);
}

void gossip_free(struct gossip *gossip)
{
    if (gossip == nullptr)
        return;
    gossip_want_forget_all(gossip);
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        if (gossip->slots[i] != nullptr)
            free_peer(gossip->slots[i]);
    }
    gossip_block_free_all(gossip);
    map_free(gossip->announced);
    gossip_seen_free(gossip->seen);
    gossip_seen_free(gossip->ignored);
    free(gossip);
}

void gossip_due(struct gossip *gossip, struct mono_time when)
{
    gossip->deadline = mono_min(gossip->deadline, when);
}

void gossip_fault(struct gossip *gossip, struct gossip_peer *peer, enum peer_fault fault,
                  struct now now)
{
    gossip->events.fault(gossip->events.context, peer->number, fault, now);
}

bool gossip_charge(struct gossip_peer *peer, enum peer_message_type type, size_t size,
                   struct now now)
{
    bool has_reserve = type != PEER_SHARE && type != PEER_HAVE;
    const struct token_limit allowed = {.count = GOSSIP_HAVE_RATE,
                                        .per_ms = 1000,
                                        .burst = GOSSIP_BURST + (has_reserve ? RESERVE : 0)};
    return token_bucket_take(&peer->charged, &allowed, (double)peer_message_tokens(type, size),
                             now.mono);
}

bool gossip_send(struct gossip *gossip, const struct gossip_peer *peer, enum transport_lane lane,
                 const struct peer_message *message)
{
    struct shared_bytes *bytes = peer_message_pack(message);
    bool is_sent = bytes != nullptr && gossip->events.send(gossip->events.context, peer->number,
                                                           lane, message->type, bytes);
    shared_bytes_release(bytes);
    return is_sent;
}

static struct gossip_peer *find_peer(const struct gossip *gossip, uint32_t number)
{
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        if (gossip->numbers[i] == number)
            return gossip->slots[i];
    }
    return nullptr;
}

// Returns a free slot for a new peer. The slot of a closed peer stays `dirty` until the entries of
// seen ids no longer refer to it. Clearing it visits all those entries, so that is done only when
// no clean slot is left, and then for all dirty slots at once.
static unsigned take_slot(struct gossip *gossip)
{
    for (;;) {
        for (unsigned i = 0; i < PEER_SET_SLOTS; i++) {
            if (gossip->slots[i] == nullptr && !peer_set_has(&gossip->dirty, i))
                return i;
        }
        assert(!peer_set_is_empty(&gossip->dirty));
        gossip_seen_remove_peers(gossip->seen, &gossip->dirty);
        gossip_seen_remove_peers(gossip->ignored, &gossip->dirty);
        gossip->dirty = (struct peer_set){};
    }
}

bool gossip_peer_opened(struct gossip *gossip, uint32_t number)
{
    assert(number != 0 && find_peer(gossip, number) == nullptr);
    if (gossip->peers_count == GOSSIP_PEERS_MAX)
        return false;
    struct gossip_peer *peer = memory_new(1, sizeof *peer);
    peer->number = number;
    peer->slot = (uint8_t)take_slot(gossip);
    peer->broken_last.ms = INT64_MIN;
    gossip->slots[peer->slot] = peer;
    gossip->numbers[peer->slot] = number;
    if (peer->slot >= gossip->slots_used)
        gossip->slots_used = peer->slot + 1u;
    gossip->peers_count++;
    gossip_rank_opened(gossip, peer);
    return true;
}

void gossip_peer_closed(struct gossip *gossip, uint32_t number, struct now now)
{
    struct gossip_peer *peer = find_peer(gossip, number);
    if (peer == nullptr)
        return;
    gossip->slots[peer->slot] = nullptr;
    gossip->numbers[peer->slot] = 0;
    gossip->peers_count--;
    peer_set_add(&gossip->dirty, peer->slot);
    for (size_t i = 0; i < gossip->fresh_count; i++)
        peer_set_remove(&gossip->fresh[i].to, peer->slot);
    gossip_block_peer_closed(gossip, peer);
    gossip_want_peer_closed(gossip, peer, now);
    gossip_rank_closed(gossip, peer);
    gossip_want_flush(gossip, now);
    free_peer(peer);
}

void gossip_peer_round_trip(struct gossip *gossip, uint32_t number, uint32_t ms)
{
    struct gossip_peer *peer = find_peer(gossip, number);
    if (peer == nullptr || ms == 0)
        return;
    peer->round_trip_ms = ms;
    peer->has_round_trip = true;
}

enum gossip_pong gossip_pong_of(const struct transport *transport, struct now now)
{
    if (transport_delay_ms(transport, now) > LATE_MS)
        return GOSSIP_PONG_LATE;
    return transport_awaits_pong(transport) ? GOSSIP_PONG_AWAITED : GOSSIP_PONG_QUICK;
}

// Shares, links and blocks of peers.
//
// Every copy is validated until a valid one is stored. An invalid copy must not make the node
// ignore later copies with the same id, or a peer could suppress a valid share.

static void invalid(struct gossip *gossip, struct gossip_peer *peer, struct now now)
{
    gossip->stats.invalid++;
    gossip_fault(gossip, peer, PEER_FAULT_INVALID_SHARE, now);
}

// A copy of an object that is already stored.
static void duplicate(struct gossip *gossip, struct gossip_peer *peer, struct seen_entry *entry,
                      struct now now)
{
    peer->duplicates++;
    peer->is_last = false;
    if (entry == nullptr)
        return;
    seen_entry_has(entry, peer->slot);
    gossip_rank_sent(gossip, peer, entry, true, now);
}

// A share is young while few nodes have it, and is then pushed to all peers. Its sender says in
// `steps` for how many more hops that should go on. A peer could claim this for every share to
// waste bandwidth, so two limits apply: no more hops than this node gives its own shares, and on
// average only one share in GOSSIP_YOUNG_EVERY. Returns the number of hops that this node accepts.
static uint8_t believed_steps(struct gossip *gossip, uint32_t steps)
{
    const unsigned most = YOUNG_BURST * GOSSIP_YOUNG_EVERY;
    gossip->young_credit += gossip->young_credit < most;
    if (steps == 0 || gossip->steps == 0 || gossip->young_credit < GOSSIP_YOUNG_EVERY)
        return 0;
    gossip->young_credit -= GOSSIP_YOUNG_EVERY;
    return (uint8_t)(steps < gossip->steps ? steps : gossip->steps);
}

static void first(struct gossip *gossip, struct gossip_peer *peer, const struct hash256 *id,
                  uint32_t steps, struct now now)
{
    struct peer_set senders = {};
    gossip_want_arrived(gossip, id, &senders);
    struct seen_entry *entry = gossip_seen_add(gossip->seen, id);
    entry->has = senders;
    entry->steps = believed_steps(gossip, steps);
    peer_set_add(&entry->has, peer->slot);
    peer->is_last = false;
    peer->first_deliveries++;
    gossip->stats.shares_first++;
    peer_set_remove(&senders, peer->slot);
    gossip_rank_first(gossip, peer, entry, &senders, now);
    gossip->events.delivered(gossip->events.context, peer->number, id, now);
}

// Processes the share of a SHARE, LINK or BLOCK.
static enum verdict take_share(struct gossip *gossip, struct gossip_peer *peer,
                               const struct peer_message *message, const struct hash256 *id,
                               struct now now)
{
    const struct network_chain *chain = gossip->chain;
    bool is_link = message->type == PEER_LINK;
    struct seen_entry *seen = gossip_seen_find(gossip->seen, id);
    bool is_here = seen != nullptr || chain->has_share(chain->context, id);
    if (is_here && !(is_link && !chain->has_link(chain->context, id))) {
        duplicate(gossip, peer, seen, now);
        return VERDICT_VALID;
    }
    struct share_arrival arrival = {
        .source = peer->number,
        .bytes = message->share.data,
        .size = message->share.size,
        .body = is_link ? message->body.data : nullptr,
        .body_size = is_link ? message->body.size : 0,
        .id = id,
    };
    enum verdict verdict = chain->add_share(chain->context, &arrival, now);
    switch (verdict) {
    case VERDICT_VALID:
        if (is_here) // only the body of the link was missing
            duplicate(gossip, peer, seen, now);
        else
            first(gossip, peer, id, message->steps, now);
        return is_link && !chain->has_link(chain->context, id) ? VERDICT_UNKNOWN : VERDICT_VALID;
    case VERDICT_UNKNOWN:
        gossip_want_unchecked(gossip, peer, id, now);
        break;
    case VERDICT_INVALID:
        gossip_want_refused(gossip, peer, id, now);
        invalid(gossip, peer, now);
        break;
    case VERDICT_IGNORED:
    case VERDICT_LATER:
        gossip->stats.ignored++;
        gossip_want_ignored(gossip, peer, id, now);
        break;
    }
    return verdict;
}

// A SHARE, LINK, BLOCK or AUX_BLOCK.
static enum verdict receive_share(struct gossip *gossip, struct gossip_peer *peer,
                                  const struct peer_message *message, struct now now)
{
    bool is_block = message->type == PEER_BLOCK || message->type == PEER_AUX_BLOCK;
    struct hash256 id;
    bool has_id = peer_share_id(&message->share, &id);
    // Requested copies are not counted against the rate limit.
    bool was_asked = !is_block && has_id && gossip_want_answered(peer, &id, now);
    if (!was_asked &&
        !gossip_charge(peer, message->type, message->share.size + message->body.size, now))
        return VERDICT_IGNORED;
    gossip->stats.shares_received++;
    if (!has_id) {
        invalid(gossip, peer, now);
        return VERDICT_INVALID;
    }
    enum verdict verdict = take_share(gossip, peer, message, &id, now);
    if (is_block && verdict == VERDICT_VALID &&
        !gossip_block_receive(gossip, peer, message, &id, now))
        invalid(gossip, peer, now);
    return verdict;
}

enum verdict gossip_receive(struct gossip *gossip, uint32_t number,
                            const struct peer_message *message, struct now now)
{
    struct gossip_peer *peer = find_peer(gossip, number);
    enum verdict verdict = VERDICT_IGNORED;
    if (peer == nullptr)
        return verdict;
    if (message->type == PEER_CHOKE || message->type == PEER_UNCHOKE)
        peer->is_choking_us = message->type == PEER_CHOKE;
    else if (gossip->is_quiet)
        return verdict;
    else if (message->type == PEER_HAVE)
        gossip_want_announced(gossip, peer, &message->ids, now);
    else if (message->type == PEER_WANT)
        gossip_announce_requested(gossip, peer, &message->ids);
    else
        verdict = receive_share(gossip, peer, message, now);
    gossip_want_flush(gossip, now);
    return verdict;
}

bool gossip_awaits_block(struct gossip *gossip, uint32_t number, const struct hash256 *id,
                         enum coin coin)
{
    const struct gossip_peer *peer = find_peer(gossip, number);
    // If the share is still being read from the disk (FOUND_LATER), the block counts as awaited.
    // The read may finish while the block arrives.
    return peer != nullptr && !gossip->is_quiet &&
           gossip_block_is_awaited(gossip, peer, id, coin) != FOUND_NO;
}

void gossip_set_quiet(struct gossip *gossip, bool is_quiet)
{
    if (is_quiet && !gossip->is_quiet) {
        gossip_want_forget_all(gossip);
        gossip->fresh_count = 0;
    }
    gossip->is_quiet = is_quiet;
}

// Chooses for how many hops a new share is pushed to all peers. The pushing stops when about one
// node in GOSSIP_YOUNG_PART has the share. Until then, few peers get a copy that they already have.
void gossip_set_population(struct gossip *gossip, size_t nodes)
{
    size_t reached = PEERS_USUAL;
    gossip->steps = 0;
    while (gossip->steps < GOSSIP_STEPS_MAX && reached <= nodes / GOSSIP_YOUNG_PART) {
        gossip->steps++;
        reached *= PEERS_USUAL;
    }
}

void gossip_tick(struct gossip *gossip, struct now now)
{
    if (now.mono.ms < gossip->deadline.ms)
        return;
    gossip->deadline = MONO_NEVER;
    gossip_announce_flush(gossip, now);
    gossip_want_tick(gossip, now);
    gossip_want_flush(gossip, now);
}

struct mono_time gossip_next_deadline(const struct gossip *gossip)
{
    return gossip->deadline;
}

bool gossip_peer(const struct gossip *gossip, uint32_t number, struct gossip_peer_view *view)
{
    const struct gossip_peer *peer = find_peer(gossip, number);
    if (peer == nullptr)
        return false;
    *view = (struct gossip_peer_view){
        .we_choke = peer->we_choke,
        .is_choking_us = peer->is_choking_us,
        .is_ignored = peer->is_ignored,
        .first_deliveries = peer->first_deliveries,
        .duplicates = peer->duplicates,
        .wants_broken = peer->wants_broken,
        .delay_ms = gossip_rank_delay_ms(peer),
    };
    return true;
}

void gossip_stats(const struct gossip *gossip, struct gossip_stats *stats)
{
    *stats = gossip->stats;
    stats->wants_in_flight = 0;
    stats->memory = sizeof *gossip + gossip_seen_memory(gossip->seen) + gossip_want_memory(gossip);
    stats->memory += gossip_seen_memory(gossip->ignored);
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        const struct gossip_peer *peer = gossip->slots[i];
        if (peer == nullptr)
            continue;
        stats->wants_in_flight += peer->wants_count;
        stats->memory += sizeof *peer + peer->wants_capacity * sizeof *peer->wants;
    }
    stats->memory += gossip_block_memory(gossip);
}
