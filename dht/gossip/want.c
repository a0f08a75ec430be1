// Requests for announced shares: one WANT in flight per id. If the answer is late, another peer is
// asked as well.
//
// An announced id has one of three states:
//
//   state       event                                        next step
//   IDLE        a peer announces it, or sends a copy that    PLANNED
//               is unchecked or ignored
//   PLANNED     its time has come                            request
//   either      a reliable peer announces it, and no         request
//               unchecked copy has arrived
//   REQUESTED   that peer's copy is unchecked or ignored     PLANNED
//               its copy is invalid, it is late or gone,     request
//               or the WANT cannot be sent
//
// A *request* leads to REQUESTED. It leads to IDLE if each peer with the id has been asked, and to
// PLANNED if the remaining ones are busy or ignored. An *unchecked* copy waits in the chain for a
// missing object; an *ignored* one was not worth keeping.
//
// The id is removed when a valid copy is stored, after GOSSIP_ANNOUNCED_MS, when no peer can be
// charged for it, and when all its peers have sent ignored copies. A peer's struct want outlives
// it, so that the peer is still judged by its answer.
#include <stdlib.h>
#include <string.h>
#include "dht/gossip/state.h"
#include "node/base/memory.h"

enum announced_state { ANNOUNCED_IDLE, ANNOUNCED_PLANNED, ANNOUNCED_REQUESTED };

// An id without a valid copy.
struct announced {
    struct hash256 id;
    struct peer_set has;        // announced it or sent a copy
    struct peer_set to_request; // of these, peers without a request so far
    struct peer_set sent;       // of these, peers with an unchecked copy
    struct mono_time until;
    struct mono_time request_at; // while PLANNED
    enum announced_state state;
    uint8_t requested; // while REQUESTED: slot of the peer
    uint8_t owner;     // slot of the peer it is charged to
    uint8_t copies;    // peers that have sent an unchecked copy, up to GOSSIP_COPIES_MAX
};

static bool is_requested_from(const struct announced *announced, const struct gossip_peer *peer)
{
    return announced->state == ANNOUNCED_REQUESTED && announced->requested == peer->slot;
}

static struct want *find_want(const struct gossip_peer *peer, const struct hash256 *id)
{
    for (uint32_t i = 0; i < peer->wants_count; i++) {
        if (hash_equal(&peer->wants[i].id, id))
            return &peer->wants[i];
    }
    return nullptr;
}

// Keeps the order, so that unsent requests remain the last ones.
static void remove_want(struct gossip_peer *peer, struct want *want)
{
    size_t after = (size_t)(peer->wants + peer->wants_count - want) - 1;
    peer->unsent_count -= !want->is_sent;
    memmove(want, want + 1, after * sizeof *want);
    peer->wants_count--;
}

// How long to wait for this peer's answer before another peer is asked. The time is limited, so
// that a peer with slow pongs cannot block an id until it is forgotten.
static int64_t hedge_ms(const struct gossip_peer *peer)
{
    int64_t ms =
        3 * (int64_t)(peer->round_trip_ms == 0 ? GOSSIP_ROUND_TRIP_MS : peer->round_trip_ms);
    if (ms > GOSSIP_HEDGE_MAX_MS)
        return GOSSIP_HEDGE_MAX_MS;
    return ms > GOSSIP_HEDGE_MS ? ms : GOSSIP_HEDGE_MS;
}

static void remove_announced(struct gossip *gossip, struct announced *announced)
{
    gossip->slots[announced->owner]->announced_count--;
    map_remove(gossip->announced, &announced->id);
    free(announced);
}

// nullptr if too many ids are charged to the peer.
static struct announced *add_announced(struct gossip *gossip, struct gossip_peer *peer,
                                       const struct hash256 *id, struct now now)
{
    if (peer->announced_count >= GOSSIP_WANTS_PEER_MAX)
        return nullptr;
    struct announced *announced = memory_new(1, sizeof *announced);
    *announced = (struct announced){
        .id = *id,
        .until = {now.mono.ms + GOSSIP_ANNOUNCED_MS},
        .state = ANNOUNCED_IDLE,
        .owner = peer->slot,
    };
    map_set(gossip->announced, id, announced);
    peer->announced_count++;
    gossip_due(gossip, announced->until);
    return announced;
}

// Prefers reliable peers, then the nearest.
static bool is_better(const struct gossip_peer *peer, const struct gossip_peer *than)
{
    if (than == nullptr || peer->is_last != than->is_last)
        return than == nullptr || than->is_last;
    return hedge_ms(peer) < hedge_ms(than);
}

static struct gossip_peer *choose(const struct gossip *gossip, const struct announced *announced)
{
    struct gossip_peer *best = nullptr;
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        struct gossip_peer *peer = gossip->slots[i];
        if (peer == nullptr || !peer_set_has(&announced->to_request, i) || peer->is_ignored ||
            peer->wants_count == GOSSIP_WANTS_PEER_MAX)
            continue;
        if (is_better(peer, best))
            best = peer;
    }
    return best;
}

static void request_later(struct gossip *gossip, struct announced *announced, int64_t ms,
                          struct now now)
{
    announced->state = ANNOUNCED_PLANNED;
    announced->request_at.ms = now.mono.ms + ms;
    gossip_due(gossip, announced->request_at);
}

// Time until another copy is fetched. If several copies cannot be validated, either a referenced
// object is missing, or many senders have altered the share; then the right copy is elsewhere.
static int64_t patience_ms(const struct announced *announced, const struct gossip_peer *peer)
{
    return announced->copies < GOSSIP_COPIES_MAX ? hedge_ms(peer) : GOSSIP_DOUBT_MS;
}

// Chooses the peer to request the id from; gossip_want_flush sends the request. False if there is
// none.
static bool request(struct gossip *gossip, struct announced *announced, struct now now)
{
    if (peer_set_is_empty(&announced->to_request)) {
        announced->state = ANNOUNCED_IDLE;
        return false;
    }
    struct gossip_peer *peer = choose(gossip, announced);
    if (peer == nullptr) {
        request_later(gossip, announced, GOSSIP_HEDGE_MS, now);
        return false;
    }
    peer_set_remove(&announced->to_request, peer->slot);
    announced->state = ANNOUNCED_REQUESTED;
    announced->requested = peer->slot;
    MEMORY_APPEND(peer->wants, peer->wants_count, peer->wants_capacity,
                  (struct want){.id = announced->id});
    peer->unsent_count++;
    gossip->has_unsent_wants = true;
    return true;
}

// Whether another copy from this peer would most likely be ignored, too.
static bool is_useless(const struct gossip *gossip, const struct gossip_peer *peer,
                       const struct hash256 *id)
{
    const struct seen_entry *ignored = gossip_seen_find(gossip->ignored, id);
    return ignored != nullptr &&
           (ignored->copies == GOSSIP_COPIES_MAX || peer_set_has(&ignored->has, peer->slot));
}

static void receive_id(struct gossip *gossip, struct gossip_peer *peer, const struct hash256 *id,
                       struct now now)
{
    struct seen_entry *seen = gossip_seen_find(gossip->seen, id);
    if (seen != nullptr) {
        seen_entry_has(seen, peer->slot);
        gossip_rank_sent(gossip, peer, seen, false, now);
        return;
    }
    if (is_useless(gossip, peer, id) || gossip->chain->has_share(gossip->chain->context, id))
        return;
    struct announced *announced = map_find(gossip->announced, id);
    if (announced == nullptr)
        announced = add_announced(gossip, peer, id, now);
    if (announced == nullptr || peer_set_has(&announced->has, peer->slot))
        return;
    peer_set_add(&announced->has, peer->slot);
    peer_set_add(&announced->to_request, peer->slot);
    if (announced->state == ANNOUNCED_REQUESTED)
        return;
    if (announced->copies == 0 && !peer->is_last)
        request(gossip, announced, now);
    else if (announced->state == ANNOUNCED_IDLE) // a copy may become valid
        request_later(gossip, announced,
                      announced->copies == 0 ? GOSSIP_LAST_WAIT_MS : patience_ms(announced, peer),
                      now);
}

void gossip_want_announced(struct gossip *gossip, struct gossip_peer *peer,
                           const struct bytes_view *ids, struct now now)
{
    size_t count = peer_ids_count(ids);
    if (!gossip_charge(peer, PEER_HAVE, ids->size, now) || peer->is_ignored)
        return;
    gossip->stats.ids_announced += count;
    for (size_t i = 0; i < count; i++) {
        struct hash256 id = peer_id_at(ids, i);
        if (!gossip->chain->is_plausible(gossip->chain->context, &id)) {
            gossip_fault(gossip, peer, PEER_FAULT_JUNK_ID, now);
            return;
        }
        receive_id(gossip, peer, &id, now);
    }
}

bool gossip_want_answered(struct gossip_peer *peer, const struct hash256 *id, struct now now)
{
    struct want *want = find_want(peer, id);
    if (want == nullptr || !want->is_sent)
        return false;
    if (!peer->has_round_trip) {
        uint32_t ms = (uint32_t)(now.mono.ms - want->sent.ms) + 1;
        peer->round_trip_ms = peer->round_trip_ms == 0 ? ms : (7 * peer->round_trip_ms + ms) / 8;
    }
    peer->is_last = false;
    remove_want(peer, want);
    return true;
}

bool gossip_want_arrived(struct gossip *gossip, const struct hash256 *id, struct peer_set *has)
{
    struct announced *announced = map_find(gossip->announced, id);
    if (announced == nullptr)
        return false;
    for (unsigned i = 0; i < PEER_SET_SLOTS / 64; i++)
        has->bits[i] |= announced->has.bits[i];
    remove_announced(gossip, announced);
    return true;
}

void gossip_want_refused(struct gossip *gossip, const struct gossip_peer *peer,
                         const struct hash256 *id, struct now now)
{
    struct announced *announced = map_find(gossip->announced, id);
    if (announced == nullptr)
        return;
    peer_set_remove(&announced->has, peer->slot);
    peer_set_remove(&announced->to_request, peer->slot);
    if (is_requested_from(announced, peer))
        request(gossip, announced, now);
}

void gossip_want_unchecked(struct gossip *gossip, struct gossip_peer *peer,
                           const struct hash256 *id, struct now now)
{
    struct announced *announced = map_find(gossip->announced, id);
    if (announced == nullptr)
        announced = add_announced(gossip, peer, id, now);
    if (announced == nullptr)
        return;
    peer_set_add(&announced->has, peer->slot);
    peer_set_remove(&announced->to_request, peer->slot);
    bool was_sent = peer_set_has(&announced->sent, peer->slot);
    peer_set_add(&announced->sent, peer->slot);
    if (announced->copies < GOSSIP_COPIES_MAX && !was_sent)
        announced->copies++;
    // The copy may be a false one with this id. If it does not become valid soon, another one is
    // fetched. Further copies do not extend this time.
    if (announced->state == ANNOUNCED_IDLE || is_requested_from(announced, peer))
        request_later(gossip, announced, patience_ms(announced, peer), now);
}

void gossip_want_ignored(struct gossip *gossip, const struct gossip_peer *peer,
                         const struct hash256 *id, struct now now)
{
    struct seen_entry *ignored = gossip_seen_find(gossip->ignored, id);
    if (ignored == nullptr)
        ignored = gossip_seen_add(gossip->ignored, id);
    if (!is_useless(gossip, peer, id))
        ignored->copies++;
    peer_set_add(&ignored->has, peer->slot);
    struct announced *announced = map_find(gossip->announced, id);
    if (announced == nullptr)
        return;
    peer_set_remove(&announced->to_request, peer->slot);
    if (ignored->copies == GOSSIP_COPIES_MAX)
        announced->to_request = (struct peer_set){};
    if (announced->state == ANNOUNCED_REQUESTED && !is_requested_from(announced, peer))
        return;
    // Remove an id that no peer is left to send, so that its peer has room for other announcements.
    if (announced->copies == 0 && peer_set_is_empty(&announced->to_request))
        remove_announced(gossip, announced);
    else if (announced->state != ANNOUNCED_PLANNED)
        request_later(gossip, announced, patience_ms(announced, peer), now);
}

// The unsent requests did not fit into our own queue, which is not the peer's fault.
static void take_back(struct gossip *gossip, struct gossip_peer *peer, struct now now)
{
    while (peer->unsent_count > 0) {
        struct hash256 id = peer->wants[peer->wants_count - 1].id;
        struct announced *announced = map_find(gossip->announced, &id);
        peer->wants_count--;
        peer->unsent_count--;
        if (announced != nullptr && is_requested_from(announced, peer))
            request(gossip, announced, now);
    }
}

static void send_wants(struct gossip *gossip, struct gossip_peer *peer, struct now now)
{
    uint8_t ids[PEER_IDS_MAX * sizeof(struct hash256)];
    while (peer->unsent_count > 0) {
        struct want *wants = peer->wants + peer->wants_count - peer->unsent_count;
        uint32_t count = peer->unsent_count < PEER_IDS_MAX ? peer->unsent_count : PEER_IDS_MAX;
        for (uint32_t i = 0; i < count; i++)
            memcpy(ids + i * sizeof(struct hash256), wants[i].id.bytes, sizeof(struct hash256));
        struct peer_message message = {.type = PEER_WANT,
                                       .ids = {ids, count * sizeof(struct hash256)}};
        if (!gossip_send(gossip, peer, TRANSPORT_LANE_SHARE, &message)) {
            take_back(gossip, peer, now);
            return;
        }
        for (uint32_t i = 0; i < count; i++) {
            wants[i].is_sent = true;
            wants[i].sent = now.mono;
            wants[i].deadline.ms = now.mono.ms + hedge_ms(peer);
            gossip_due(gossip, wants[i].deadline);
        }
        peer->unsent_count -= count;
        gossip->stats.wants_sent += count;
    }
}

void gossip_want_flush(struct gossip *gossip, struct now now)
{
    // Repeat, because requests that could not be sent may go to another peer. Each peer is asked
    // once per id.
    while (gossip->has_unsent_wants) {
        gossip->has_unsent_wants = false;
        for (unsigned i = 0; i < gossip->slots_used; i++) {
            if (gossip->slots[i] != nullptr && gossip->slots[i]->unsent_count > 0)
                send_wants(gossip, gossip->slots[i], now);
        }
    }
}

// Requests that time out together count as one failure: the connection may only have stalled.
static void count_broken(struct gossip *gossip, struct gossip_peer *peer, const struct want *want,
                         struct now now)
{
    gossip->stats.wants_unanswered++;
    peer->wants_broken++;
    peer->is_last = true;
    if (want->sent.ms < peer->broken_last.ms)
        return;
    peer->broken_last = now.mono;
    if (peer->broken_count == GOSSIP_BROKEN_MAX) {
        memmove(peer->broken_at, peer->broken_at + 1,
                (GOSSIP_BROKEN_MAX - 1) * sizeof *peer->broken_at);
        peer->broken_count--;
    }
    peer->broken_at[peer->broken_count++] = gossip->sequence;
    if (peer->broken_count < GOSSIP_BROKEN_MAX ||
        gossip->sequence - peer->broken_at[0] > GOSSIP_RANK_SHARES)
        return;
    peer->is_ignored = true;
    peer->ignored_until.ms = now.mono.ms + GOSSIP_IGNORE_MS;
    peer->broken_count = 0;
}

static void tick_wants(struct gossip *gossip, struct gossip_peer *peer, struct now now)
{
    for (uint32_t i = 0; i < peer->wants_count;) {
        struct want want = peer->wants[i];
        if (want.is_sent && want.deadline.ms > now.mono.ms)
            gossip_due(gossip, want.deadline);
        if (!want.is_sent || want.deadline.ms > now.mono.ms) {
            i++;
            continue;
        }
        remove_want(peer, &peer->wants[i]);
        count_broken(gossip, peer, &want, now);
        struct announced *announced = map_find(gossip->announced, &want.id);
        if (announced != nullptr && is_requested_from(announced, peer) &&
            request(gossip, announced, now))
            gossip->stats.wants_hedged++;
    }
}

static void tick_announced(struct gossip *gossip, struct now now)
{
    size_t cursor = 0;
    struct announced *announced;
    while ((announced = map_next(gossip->announced, &cursor)) != nullptr) {
        if (announced->until.ms <= now.mono.ms) {
            remove_announced(gossip, announced);
            continue;
        }
        if (announced->state == ANNOUNCED_PLANNED && announced->request_at.ms <= now.mono.ms)
            request(gossip, announced, now);
        if (announced->state == ANNOUNCED_PLANNED)
            gossip_due(gossip, announced->request_at);
        gossip_due(gossip, announced->until);
    }
}

void gossip_want_tick(struct gossip *gossip, struct now now)
{
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        struct gossip_peer *peer = gossip->slots[i];
        if (peer == nullptr)
            continue;
        tick_wants(gossip, peer, now);
        if (peer->is_ignored && peer->ignored_until.ms <= now.mono.ms)
            peer->is_ignored = false;
        if (peer->is_ignored)
            gossip_due(gossip, peer->ignored_until);
    }
    tick_announced(gossip, now);
}

// Charges the id to another peer that has it. False if there is none.
static bool change_owner(struct gossip *gossip, struct announced *announced)
{
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        struct gossip_peer *peer = gossip->slots[i];
        if (!peer_set_has(&announced->has, i) || peer->announced_count >= GOSSIP_WANTS_PEER_MAX)
            continue;
        announced->owner = (uint8_t)i;
        peer->announced_count++;
        return true;
    }
    return false;
}

void gossip_want_peer_closed(struct gossip *gossip, struct gossip_peer *peer, struct now now)
{
    size_t cursor = 0;
    struct announced *announced;
    peer->wants_count = 0;
    peer->unsent_count = 0;
    while ((announced = map_next(gossip->announced, &cursor)) != nullptr) {
        peer_set_remove(&announced->has, peer->slot);
        peer_set_remove(&announced->to_request, peer->slot);
        peer_set_remove(&announced->sent, peer->slot);
        if (announced->owner == peer->slot && !change_owner(gossip, announced)) {
            map_remove_current(gossip->announced, cursor);
            free(announced);
            continue;
        }
        if (is_requested_from(announced, peer))
            request(gossip, announced, now);
    }
}

void gossip_want_forget_all(struct gossip *gossip)
{
    size_t cursor = 0;
    void *value;
    while ((value = map_next(gossip->announced, &cursor)) != nullptr)
        remove_announced(gossip, value);
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        if (gossip->slots[i] == nullptr)
            continue;
        gossip->slots[i]->wants_count = 0;
        gossip->slots[i]->unsent_count = 0;
    }
}

size_t gossip_want_memory(const struct gossip *gossip)
{
    // Map entry and slots take about 64 bytes.
    return map_count(gossip->announced) * (sizeof(struct announced) + 64);
}
