// Relaying: pushes to peers that have unchoked us, announces to the others, and answers their
// requests once.
#include <string.h>
#include "dht/gossip/state.h"

static void announce(struct gossip *gossip, const struct gossip_peer *peer)
{
    uint8_t ids[GOSSIP_FRESH_MAX * sizeof(struct hash256)];
    struct seen_entry *entries[GOSSIP_FRESH_MAX];
    size_t count = 0;
    for (size_t i = 0; i < gossip->fresh_count; i++) {
        const struct fresh *fresh = &gossip->fresh[i];
        struct seen_entry *entry = gossip_seen_find(gossip->seen, &fresh->id);
        // The peer may have announced it itself in the meantime.
        if (!peer_set_has(&fresh->to, peer->slot) || entry == nullptr ||
            peer_set_has(&entry->has, peer->slot))
            continue;
        memcpy(ids + count * sizeof fresh->id, fresh->id.bytes, sizeof fresh->id);
        entries[count++] = entry;
    }
    struct peer_message message = {.type = PEER_HAVE, .ids = {ids, count * sizeof(struct hash256)}};
    if (count == 0 || !gossip_send(gossip, peer, TRANSPORT_LANE_SHARE, &message))
        return;
    for (size_t i = 0; i < count; i++)
        peer_set_add(&entries[i]->offered, peer->slot);
}

static void announce_fresh(struct gossip *gossip)
{
    for (unsigned i = 0; i < gossip->slots_used && gossip->fresh_count > 0; i++) {
        if (gossip->slots[i] != nullptr)
            announce(gossip, gossip->slots[i]);
    }
    gossip->fresh_count = 0;
}

// Sends the share to the peers that have unchoked us, or to all peers while it is young, which
// means that few nodes have it. Then hardly any copy is wasted, and each delay would delay the
// whole network. Adds the peers that still lack the share to *others.
static void push(struct gossip *gossip, const struct new_share *share, struct seen_entry *entry,
                 struct peer_set *others)
{
    struct peer_message message = {.type = share->body == nullptr ? PEER_SHARE : PEER_LINK,
                                   .share = {share->bytes, share->size},
                                   .body = {share->body, share->body_size}};
    bool is_for_all = share->is_own || entry->steps > 0;
    if (is_for_all)
        message.steps = share->is_own ? gossip->steps : entry->steps - 1u;
    struct shared_bytes *bytes = peer_message_pack(&message);
    enum transport_lane lane = share->is_own ? TRANSPORT_LANE_URGENT : TRANSPORT_LANE_SHARE;
    for (unsigned i = 0; i < gossip->slots_used && bytes != nullptr; i++) {
        const struct gossip_peer *peer = gossip->slots[i];
        if (peer == nullptr || peer_set_has(&entry->has, i))
            continue;
        if ((is_for_all || !peer->is_choking_us) &&
            gossip->events.send(gossip->events.context, peer->number, lane, message.type, bytes))
            peer_set_add(&entry->has, i);
        else
            peer_set_add(others, i);
    }
    shared_bytes_release(bytes);
}

// Marks the share as announced and returns its entry. nullptr if it was announced before.
static struct seen_entry *begin_to_announce(struct gossip *gossip, const struct new_share *share,
                                            struct now now)
{
    const struct hash256 *id = &share->id;
    struct seen_entry *entry = gossip_seen_find(gossip->seen, id);
    if (entry == nullptr) {
        struct peer_set senders = {};
        // No peer can have announced a share that our miners have just found.
        bool was_announced = !share->is_own && gossip_want_arrived(gossip, id, &senders);
        entry = gossip_seen_add(gossip->seen, id);
        entry->has = senders;
        if (was_announced) // a copy had waited for a missing object
            gossip_rank_first(gossip, nullptr, entry, &senders, now);
    }
    if (entry->is_announced)
        return nullptr;
    entry->is_announced = true;
    return entry;
}

void gossip_announce(struct gossip *gossip, const struct new_share *share, struct now now)
{
    struct peer_set others = {};
    if (gossip->is_quiet && !share->is_own)
        return;
    struct seen_entry *entry = begin_to_announce(gossip, share, now);
    if (entry == nullptr)
        return;
    gossip->stats.shares_sent++;
    push(gossip, share, entry, &others);
    if (peer_set_is_empty(&others))
        return;
    if (gossip->fresh_count == GOSSIP_FRESH_MAX)
        announce_fresh(gossip);
    gossip->fresh[gossip->fresh_count++] = (struct fresh){share->id, others};
    gossip_due(gossip, now.mono);
}

static void answer(struct gossip *gossip, const struct gossip_peer *peer, const struct hash256 *id,
                   struct seen_entry *entry)
{
    const struct network_chain *chain = gossip->chain;
    struct buffer share = buffer_init(CHAIN_SHARE_MAX);
    struct buffer body = buffer_init(CHAIN_BODY_MAX);
    peer_set_remove(&entry->offered, peer->slot);
    enum found found = chain->share_bytes(chain->context, id, &share);
    enum found of_body =
        found == FOUND_NO ? FOUND_NO : chain->body_bytes(chain->context, id, &body);
    if (found == FOUND_LATER || of_body == FOUND_LATER) {
        if (gossip->late_count < GOSSIP_LATE_MAX)
            gossip->late[gossip->late_count++] = (struct late_want){*id, peer->number, peer->slot};
    } else if (found == FOUND_YES && !share.failed) {
        bool has_body = of_body == FOUND_YES && !body.failed;
        struct peer_message message = {
            .type = has_body ? PEER_LINK : PEER_SHARE,
            .share = {share.data, share.size},
            .body = {body.data, has_body ? body.size : 0},
        };
        if (gossip_send(gossip, peer, TRANSPORT_LANE_ANSWER, &message))
            peer_set_add(&entry->has, peer->slot);
    }
    buffer_clear(&share);
    buffer_clear(&body);
}

// Each offer is answered once, so our own rate of announcements limits the work. A request for
// another id is no fault: we may have forgotten the offer.
void gossip_announce_requested(struct gossip *gossip, const struct gossip_peer *peer,
                               const struct bytes_view *ids)
{
    for (size_t i = 0; i < peer_ids_count(ids); i++) {
        struct hash256 id = peer_id_at(ids, i);
        struct seen_entry *entry = gossip_seen_find(gossip->seen, &id);
        if (entry != nullptr && peer_set_has(&entry->offered, peer->slot))
            answer(gossip, peer, &id, entry);
    }
}

void gossip_disk_answered(struct gossip *gossip)
{
    // The list is refilled in place: a request that must wait for the disk again is stored at an
    // index that this loop has already passed.
    size_t count = gossip->late_count;
    gossip->late_count = 0;
    for (size_t i = 0; i < count; i++) {
        const struct late_want want = gossip->late[i];
        struct seen_entry *entry = gossip_seen_find(gossip->seen, &want.id);
        if (entry != nullptr && gossip->numbers[want.slot] == want.peer)
            answer(gossip, gossip->slots[want.slot], &want.id, entry);
    }
}

void gossip_announce_flush(struct gossip *gossip, struct now now)
{
    announce_fresh(gossip);
    gossip_block_flush(gossip, now);
}
