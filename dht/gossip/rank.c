// Chooses the peers that may push to us: the fastest deliverers and a random one.
//
// A peer's delay is measured for each share against the first copy. A copy counts when it arrives.
// An announcement counts one round trip later, as the copy would have to be fetched. Silence counts
// as GOSSIP_SILENT_MS, whatever its reason: a peer that we are always ahead of is no use as a
// deliverer, and a black hole looks the same. Announcements of unchoked peers do not count: these
// must deliver copies.
#include <assert.h>
#include "dht/gossip/state.h"

#define UNCHOKED_COUNT (GOSSIP_UNCHOKED_FASTEST + GOSSIP_UNCHOKED_RANDOM)
#define DELAY_UNIT     16 // delays are stored in 1/16 ms
#define DELAY_SAMPLES  7  // moving average over about this many shares

uint32_t gossip_rank_delay_ms(const struct gossip_peer *peer)
{
    return (uint32_t)(peer->delay / DELAY_UNIT);
}

static void add_sample(struct gossip_peer *peer, int64_t ms)
{
    int32_t sample = (int32_t)(ms < GOSSIP_SILENT_MS ? ms : GOSSIP_SILENT_MS) * DELAY_UNIT;
    peer->samples_count += peer->samples_count < DELAY_SAMPLES;
    peer->delay += (sample - peer->delay) / (int32_t)peer->samples_count;
}

// Peers that have sent nothing about the share by now count as silent.
static void settle(const struct gossip *gossip, struct recent *recent)
{
    for (unsigned i = 0; i < gossip->slots_used && recent->sequence != 0; i++) {
        struct gossip_peer *peer = gossip->slots[i];
        if (peer != nullptr && (int32_t)(recent->sequence - peer->opened_sequence) > 0 &&
            !peer_set_has(&recent->senders, i))
            add_sample(peer, GOSSIP_SILENT_MS);
    }
    recent->sequence = 0;
}

static void set_choke(struct gossip *gossip, struct gossip_peer *peer, bool is_choked)
{
    struct peer_message message = {.type = is_choked ? PEER_CHOKE : PEER_UNCHOKE};
    if (peer->we_choke == is_choked)
        return;
    if (gossip_send(gossip, peer, TRANSPORT_LANE_SHARE, &message))
        peer->we_choke = is_choked; // if not sent, the next ranking tries again
}

static bool is_faster(const struct gossip_peer *a, const struct gossip_peer *b)
{
    if (a->is_last != b->is_last)
        return b->is_last;
    return a->delay != b->delay ? a->delay < b->delay : a->number < b->number;
}

// Sorts the peers, fastest first.
static size_t sort_peers(const struct gossip *gossip, struct gossip_peer **sorted)
{
    size_t count = 0;
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        struct gossip_peer *peer = gossip->slots[i];
        if (peer == nullptr)
            continue;
        size_t at = count++;
        for (; at > 0 && is_faster(peer, sorted[at - 1]); at--)
            sorted[at] = sorted[at - 1];
        sorted[at] = peer;
    }
    assert(count == gossip->peers_count);
    return count;
}

static void rank(struct gossip *gossip)
{
    struct gossip_peer *sorted[PEER_SET_SLOTS];
    size_t count = sort_peers(gossip, sorted);
    size_t chosen = GOSSIP_UNCHOKED_FASTEST;
    gossip->ranked_sequence = gossip->sequence;
    if (count > UNCHOKED_COUNT)
        chosen += env_random_below(gossip->env, count - GOSSIP_UNCHOKED_FASTEST);
    for (size_t i = 0; i < count; i++)
        set_choke(gossip, sorted[i],
                  count > UNCHOKED_COUNT && i >= GOSSIP_UNCHOKED_FASTEST && i != chosen);
}

void gossip_rank_opened(struct gossip *gossip, struct gossip_peer *peer)
{
    size_t unchoked = 0;
    for (unsigned i = 0; i < gossip->slots_used; i++)
        unchoked += gossip->slots[i] != nullptr && !gossip->slots[i]->we_choke;
    peer->opened_sequence = gossip->sequence;
    peer->delay = GOSSIP_SILENT_MS * DELAY_UNIT;
    if (unchoked > UNCHOKED_COUNT)
        set_choke(gossip, peer, true);
}

void gossip_rank_closed(struct gossip *gossip, const struct gossip_peer *peer)
{
    for (size_t i = 0; i < GOSSIP_RANK_SHARES; i++)
        peer_set_remove(&gossip->recents[i].senders, peer->slot);
    if (!peer->we_choke)
        rank(gossip);
}

void gossip_rank_sent(struct gossip *gossip, struct gossip_peer *peer,
                      const struct seen_entry *entry, bool is_copy, struct now now)
{
    struct recent *recent = &gossip->recents[entry->sequence % GOSSIP_RANK_SHARES];
    if (entry->sequence == 0 || recent->sequence != entry->sequence ||
        peer_set_has(&recent->senders, peer->slot) || (!is_copy && !peer->we_choke))
        return;
    int64_t late_ms = now.mono.ms - recent->first.ms;
    if (!is_copy)
        late_ms += peer->round_trip_ms == 0 ? GOSSIP_ROUND_TRIP_MS : peer->round_trip_ms;
    peer_set_add(&recent->senders, peer->slot);
    add_sample(peer, late_ms);
}

void gossip_rank_first(struct gossip *gossip, struct gossip_peer *deliverer,
                       struct seen_entry *entry, const struct peer_set *senders, struct now now)
{
    gossip->sequence += gossip->sequence == UINT32_MAX ? 2 : 1; // never 0
    struct recent *recent = &gossip->recents[gossip->sequence % GOSSIP_RANK_SHARES];
    settle(gossip, recent);
    *recent = (struct recent){.sequence = gossip->sequence, .first = now.mono};
    entry->sequence = gossip->sequence;
    if (deliverer != nullptr)
        gossip_rank_sent(gossip, deliverer, entry, true, now);
    for (unsigned i = 0; i < gossip->slots_used; i++) {
        if (peer_set_has(senders, i) && gossip->slots[i] != nullptr)
            gossip_rank_sent(gossip, gossip->slots[i], entry, false, now);
    }
    if (gossip->sequence - gossip->ranked_sequence < GOSSIP_RANK_SHARES)
        return;
    // Settle the recent shares whose time is over; the others wait for the next ranking.
    for (size_t i = 0; i < GOSSIP_RANK_SHARES; i++) {
        if (gossip->recents[i].first.ms + GOSSIP_SILENT_MS <= now.mono.ms)
            settle(gossip, &gossip->recents[i]);
    }
    rank(gossip);
}
