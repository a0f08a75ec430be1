// Whole blocks: which copies are submitted, and how they are relayed.
//
// One copy of a block is enough if the chain can check all of it. Otherwise the first one may be
// altered, so different copies are submitted too, until the daemon has the block. Only one copy
// from each peer is relayed, so that a single peer cannot use up the RELAYED_MAX copies that other
// nodes accept from this node.
#include <stdlib.h>
#include "dht/gossip/state.h"
#include "node/base/memory.h"
#include "node/coin/pow/sha256.h"

#define BLOCK_WAIT_MS 2000 // time for one connection to take a whole block, before the next gets it
#define BLOCK_LOOK_MS 10   // interval of checks whether the next copy can be sent
#define BLOCK_SMALL   65536 // total size of the copies sent at once; larger blocks go one at a time

#define THIN_BYTES_PER_MS 100  // a little less than an up-link of 1 Mbit/s carries
#define FULL_WAIT_MAX_MS  8000 // longest wait for the up-link, which other traffic may keep full
#define PAUSE_FACTOR      3    // spare copies (is_spare) use a third of a slow up-link
#define PAUSE_MAX_MS      30000
#define LOCAL_MS          5 // a peer with a shorter round trip may be on our side of the router

#define RELAYED_MAX 3 // copies of one block that a node relays, and so accepts from one peer
// Different copies of one block that the daemon gets. Choked peers may supply only the first half,
// so that they cannot crowd out the valid copy of an unchoked peer.
#define SUBMITTED_MAX 16

struct relayed_copy {
    struct peer_set has;
    struct shared_bytes *unsent; // nullptr: sent to all peers
    struct mono_time patience;   // deadline of the connection that got it last
    size_t slow_count;           // connections that were too slow to wait for
    unsigned first_slot;         // slot of the first receiver
    struct peer_set present;     // peers that were connected before the copy came
    struct mono_time sent_at;    // to the last receiver; MONO_NEVER before the first
    bool has_pinged;             // the peers were pinged after sent_at
    // The up-link is slow: it still seemed full BLOCK_WAIT_MS or more after sent_at.
    bool is_thin;
};

struct gossip_block {
    struct hash256 id;
    bool is_final;    // no other copy is needed
    bool is_accepted; // it is the tip of our daemon
    enum coin coin;
    size_t submitted_count;
    struct hash256 submitted[SUBMITTED_MAX]; // hashes of the copies, unless is_final
    size_t relayed_count;
    struct relayed_copy relayed[RELAYED_MAX];
    size_t relayed_as[SUBMITTED_MAX]; // index in `relayed` plus one; 0: not relayed
    struct peer_set sources;          // peers that sent one of the relayed copies
    uint8_t received[PEER_SET_SLOTS]; // number of copies by slot
};

// A share can be a block of both chains, so each has its own list.
static struct gossip_block *find_block(const struct gossip *gossip, const struct hash256 *id,
                                       enum coin coin)
{
    for (size_t i = 0; i < GOSSIP_BLOCKS_MAX; i++) {
        struct gossip_block *entry = gossip->blocks[coin].entries[i];
        if (entry != nullptr && hash_equal(&entry->id, id))
            return entry;
    }
    return nullptr;
}

static void free_block(struct gossip_block *entry)
{
    for (size_t i = 0; entry != nullptr && i < entry->relayed_count; i++)
        shared_bytes_release(entry->relayed[i].unsent);
    free(entry);
}

static struct gossip_block *add_block(struct gossip *gossip, const struct hash256 *id,
                                      enum coin coin)
{
    struct block_list *blocks = &gossip->blocks[coin];
    struct gossip_block **place = &blocks->entries[ring_push(&blocks->ring, GOSSIP_BLOCKS_MAX)];
    free_block(*place); // three newer blocks are being sent
    *place = memory_new(1, sizeof **place);
    (*place)->id = *id;
    (*place)->coin = coin;
    return *place;
}

// The best relay: the peer with most first deliveries.
static unsigned best_relay(const struct gossip *gossip)
{
    unsigned best = 0;
    uint64_t most = 0;
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        const struct gossip_peer *peer = gossip->slots[i];
        if (peer != nullptr && peer->first_deliveries > most) {
            most = peer->first_deliveries;
            best = i;
        }
    }
    return best;
}

// The copy is sent at the next tick, after its share.
static void relay(struct gossip *gossip, struct gossip_block *entry,
                  const struct peer_message *message, unsigned first_slot, struct now now)
{
    struct relayed_copy *copy = &entry->relayed[entry->relayed_count++];
    *copy = (struct relayed_copy){.unsent = peer_message_pack(message),
                                  .patience = MONO_NEVER,
                                  .first_slot = first_slot,
                                  .sent_at = MONO_NEVER};
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        if (gossip->slots[i] != nullptr)
            peer_set_add(&copy->present, i);
    }
    gossip_due(gossip, now.mono);
}

enum found gossip_block_is_awaited(struct gossip *gossip, const struct gossip_peer *peer,
                                   const struct hash256 *id, enum coin coin)
{
    struct gossip_block *entry = find_block(gossip, id, coin);
    if (entry != nullptr && entry->is_final) {
        // With several copies it is not known which one the peer has.
        if (entry->relayed_count == 1)
            peer_set_add(&entry->relayed[0].has, peer->slot);
        return FOUND_NO;
    }
    if (entry != nullptr && (entry->received[peer->slot] == RELAYED_MAX ||
                             entry->submitted_count >= SUBMITTED_MAX / (peer->we_choke ? 2 : 1)))
        return FOUND_NO;
    // An old block, or one on another tip of the auxiliary chain, is no fault: daemons differ.
    return gossip->chain->awaits_block(gossip->chain->context, id, coin);
}

// The index of a copy among the submitted ones. A new one is added and submitted.
static size_t submit(struct gossip *gossip, struct gossip_block *entry,
                     const struct chain_block *block)
{
    struct hash256 hash = {};
    if (!entry->is_final)
        hash = sha256_once(block->data, block->size);
    for (size_t i = 0; i < entry->submitted_count; i++) {
        if (hash_equal(&entry->submitted[i], &hash))
            return i;
    }
    gossip->events.block_arrived(gossip->events.context, &entry->id, block);
    entry->submitted[entry->submitted_count] = hash;
    return entry->submitted_count++;
}

static void take_copy(struct gossip *gossip, const struct gossip_peer *peer,
                      struct gossip_block *entry, const struct peer_message *message,
                      struct now now)
{
    const struct chain_block block = {peer_block_coin(message->type), message->body.data,
                                      message->body.size};
    size_t *relayed_as = &entry->relayed_as[submit(gossip, entry, &block)];
    if (*relayed_as == 0 && entry->relayed_count < RELAYED_MAX &&
        !peer_set_has(&entry->sources, peer->slot)) {
        // Relays begin with a random peer, so that they do not all serve the same ones.
        relay(gossip, entry, message, (unsigned)env_random_below(gossip->env, PEER_SET_SLOTS), now);
        peer_set_add(&entry->sources, peer->slot);
        *relayed_as = entry->relayed_count;
    }
    if (*relayed_as != 0)
        peer_set_add(&entry->relayed[*relayed_as - 1].has, peer->slot);
}

bool gossip_block_receive(struct gossip *gossip, const struct gossip_peer *peer,
                          const struct peer_message *message, const struct hash256 *id,
                          struct now now)
{
    const struct network_chain *chain = gossip->chain;
    const struct chain_block block = {peer_block_coin(message->type), message->body.data,
                                      message->body.size};
    // The shares of the newest blocks are in memory. An older block is not worth a wait for the
    // disk.
    if (gossip_block_is_awaited(gossip, peer, id, block.coin) != FOUND_YES)
        return true;
    enum chain_copy copy = chain->check_block(chain->context, id, &block);
    if (copy == CHAIN_COPY_WRONG || copy == CHAIN_COPY_LATER)
        return copy == CHAIN_COPY_LATER;
    struct gossip_block *entry = find_block(gossip, id, block.coin);
    if (entry == nullptr)
        entry = add_block(gossip, id, block.coin);
    entry->received[peer->slot]++; // also limits altered copies, which bring no penalty
    if (copy == CHAIN_COPY_ALTERED)
        return true;
    entry->is_final = copy == CHAIN_COPY_FINAL;
    if (!entry->is_final || entry->submitted_count == 0)
        take_copy(gossip, peer, entry, message, now);
    return true;
}

void gossip_announce_block(struct gossip *gossip, const struct new_share *share,
                           const struct chain_block *block, struct now now)
{
    struct peer_message message = {
        .type = block->coin == COIN_AUX ? PEER_AUX_BLOCK : PEER_BLOCK,
        .share = {share->bytes, share->size},
        .body = {block->data, block->size},
    };
    // The share goes first, so that peers can validate it before the megabytes arrive.
    gossip_announce(gossip, share, now);
    if (find_block(gossip, &share->id, block->coin) != nullptr)
        return;
    struct gossip_block *entry = add_block(gossip, &share->id, block->coin);
    entry->is_final = true;
    relay(gossip, entry, &message, best_relay(gossip), now);
}

// Pings the peers until one answers at its usual speed. A single answer is enough, so peers that
// delay their pongs cannot make an honest one wait.
static bool probe_uplink(struct gossip *gossip, struct relayed_copy *copy, struct now now)
{
    const struct gossip_events *events = &gossip->events;
    bool are_all_late = true;
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        const struct gossip_peer *peer = gossip->slots[i];
        if (peer == nullptr || (peer->round_trip_ms < LOCAL_MS && peer_set_has(&copy->has, i)))
            continue;
        enum gossip_pong pong = events->ping(events->context, peer->number, now);
        if (pong == GOSSIP_PONG_QUICK && copy->has_pinged)
            return true;
        are_all_late &= pong == GOSSIP_PONG_LATE;
    }
    copy->is_thin |= are_all_late && copy->has_pinged &&
                     mono_is_due(mono_after(copy->sent_at, BLOCK_WAIT_MS), now);
    copy->has_pinged = true;
    return false;
}

// Whether the remaining copies are sent with pauses. Once our daemon has the block, it spreads the
// block itself, and a slow up-link must be left free for it. Our copies then matter only if the
// daemon is cut off from its network, which no peer can be trusted to rule out.
static bool is_spare(const struct gossip_block *entry, const struct relayed_copy *copy)
{
    return entry->is_accepted && copy->is_thin;
}

// Sends a large block to one peer after the other. All copies share one up-link, so the first peer
// has the block soonest if it is sent alone, and forwards it while the others wait. This also keeps
// the other connections free for shares.
static bool may_send_block(struct gossip *gossip, const struct gossip_block *entry,
                           struct relayed_copy *copy, struct now now)
{
    if (copy->sent_at.ms == MONO_NEVER.ms)
        return true;
    // Each connection holds a reference to `unsent` until it has sent the block, so
    // references_count is one more than the number of unfinished copies.
    size_t small_count = BLOCK_SMALL / copy->unsent->size;
    if (mono_is_due(copy->patience, now)) {
        copy->slow_count++;
        copy->patience = MONO_NEVER;
        // A router with a short queue does not delay pings, so two unfinished copies also count as
        // a sign of a slow up-link. Two stalled peers have the same effect.
        copy->is_thin |= small_count == 0 && copy->unsent->references_count > 2;
    }
    if (copy->unsent->references_count > 1 + copy->slow_count + small_count)
        return false;
    if (small_count > 0 || gossip->events.ping == nullptr)
        return true;
    // The last copy may still be in the socket or the router, or be slow because of our own line.
    int64_t waited_ms = now.mono.ms - copy->sent_at.ms;
    int64_t thin_ms = (int64_t)copy->unsent->size / THIN_BYTES_PER_MS;
    if (is_spare(entry, copy))
        return waited_ms >= PAUSE_FACTOR * thin_ms || waited_ms >= PAUSE_MAX_MS;
    return waited_ms >= thin_ms || waited_ms >= FULL_WAIT_MAX_MS || probe_uplink(gossip, copy, now);
}

static void send_copy(struct gossip *gossip, const struct gossip_peer *peer,
                      struct relayed_copy *copy, enum coin coin, struct now now)
{
    size_t busy_count = copy->unsent->references_count - 1;
    if (!gossip->events.send(gossip->events.context, peer->number, TRANSPORT_LANE_URGENT,
                             coin == COIN_AUX ? PEER_AUX_BLOCK : PEER_BLOCK, copy->unsent))
        return;
    peer_set_add(&copy->has, peer->slot);
    if (busy_count < copy->slow_count)
        copy->slow_count = busy_count;
    copy->patience = mono_after(now.mono, BLOCK_WAIT_MS);
    copy->sent_at = now.mono;
    copy->has_pinged = copy->is_thin = false;
}

// Returns whether peers still wait. New connections come in a second round: otherwise a peer that
// keeps reconnecting would take every turn.
static bool send_copies(struct gossip *gossip, const struct gossip_block *entry,
                        struct relayed_copy *copy, struct now now)
{
    const unsigned slots = gossip->slots_used;
    for (unsigned n = 0; slots > 0 && n < 2 * slots; n++) {
        unsigned i = (copy->first_slot + n) % slots;
        const struct gossip_peer *peer = gossip->slots[i];
        bool is_first_round = n < slots;
        if (peer == nullptr || peer_set_has(&copy->has, i) ||
            peer_set_has(&copy->present, i) != is_first_round)
            continue;
        if (!may_send_block(gossip, entry, copy, now))
            return true;
        send_copy(gossip, peer, copy, entry->coin, now);
    }
    return false;
}

static void send_block(struct gossip *gossip, struct gossip_block *entry, struct relayed_copy *copy,
                       struct now now)
{
    const struct network_chain *chain = gossip->chain;
    // When the daemon's tip moves on, the pauses end, but the remaining copies are still sent. The
    // new tip may be our own block, on a daemon that is cut off from its network.
    entry->is_accepted = entry->coin == COIN_OWN && chain->is_daemon_tip != nullptr &&
                         chain->is_daemon_tip(chain->context, &entry->id);
    if (send_copies(gossip, entry, copy, now)) {
        gossip_due(gossip, mono_after(now.mono, BLOCK_LOOK_MS));
        return;
    }
    shared_bytes_release(copy->unsent);
    copy->unsent = nullptr;
}

static void send_blocks(struct gossip *gossip, enum coin coin, struct now now)
{
    for (size_t i = 0; i < GOSSIP_BLOCKS_MAX; i++) {
        struct gossip_block *entry = gossip->blocks[coin].entries[i];
        for (size_t k = 0; entry != nullptr && k < entry->relayed_count; k++) {
            if (entry->relayed[k].unsent != nullptr)
                send_block(gossip, entry, &entry->relayed[k], now);
        }
    }
}

void gossip_block_flush(struct gossip *gossip, struct now now)
{
    send_blocks(gossip, COIN_OWN, now);
    send_blocks(gossip, COIN_AUX, now);
}

static void forget_slot(struct gossip_block *entry, unsigned slot)
{
    if (entry == nullptr)
        return;
    entry->received[slot] = 0;
    peer_set_remove(&entry->sources, slot);
    for (size_t i = 0; i < entry->relayed_count; i++) {
        peer_set_remove(&entry->relayed[i].has, slot);
        peer_set_remove(&entry->relayed[i].present, slot);
    }
}

void gossip_block_peer_closed(struct gossip *gossip, const struct gossip_peer *peer)
{
    for (size_t coin = 0; coin < COINS_COUNT; coin++) {
        for (size_t i = 0; i < GOSSIP_BLOCKS_MAX; i++)
            forget_slot(gossip->blocks[coin].entries[i], peer->slot);
    }
}

void gossip_block_free_all(struct gossip *gossip)
{
    for (size_t coin = 0; coin < COINS_COUNT; coin++) {
        for (size_t i = 0; i < GOSSIP_BLOCKS_MAX; i++)
            free_block(gossip->blocks[coin].entries[i]);
    }
}

static size_t memory_of(const struct gossip_block *entry)
{
    if (entry == nullptr)
        return 0;
    size_t memory = sizeof *entry;
    for (size_t i = 0; i < entry->relayed_count; i++)
        memory += entry->relayed[i].unsent != nullptr ? entry->relayed[i].unsent->size : 0;
    return memory;
}

size_t gossip_block_memory(const struct gossip *gossip)
{
    size_t memory = 0;
    for (size_t coin = 0; coin < COINS_COUNT; coin++) {
        for (size_t i = 0; i < GOSSIP_BLOCKS_MAX; i++)
            memory += memory_of(gossip->blocks[coin].entries[i]);
    }
    return memory;
}
