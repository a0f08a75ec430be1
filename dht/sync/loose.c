// Fetches shares that no link has credited yet. New shares reach only the nodes connected at that
// time. After an interruption, a node therefore asks its peers, one after the other, for the ids of
// their uncredited shares, and fetches those it lacks. So work done by a disconnected node is
// credited without a link of its own. One peer a minute is asked again, for what gossip has lost.
//
// One peer has its turn at a time, and only while the node is synced and fetches no chain. A turn
// requests the ids, then bodies and shares for a part of them at a time. It ends after the last
// part, a time-out or USELESS_ANSWERS_MAX answers without a valid share. An unrequested or invalid
// share ends it with a penalty.
//
// Nodes ask instead of announcing all these ids to each new peer: a syncing node accepts no
// announcements, and thousands at once would exceed its rate limit.
//
// Shares mined in a partition build on each other, and the share-chain lets only a few shares wait.
// So they are fetched in the peer's order, which has parents first, and after their bodies.
#include <stdlib.h>
#include "dht/sync/state.h"
#include "node/base/memory.h"

#define LOOSE_EXPECTED      512 // bytes of a grain
#define AGAIN_MS            60000
#define USELESS_ANSWERS_MAX 4 // the shares that a peer lists may be invented or cheap
// A node that has just joined fetches everything at once and does not relay it, as the others have
// it. A node that was online relays what it gets from a new peer, so it fetches no faster than it
// relays.
#define CATCHING_UP_MS  60000
#define CATCHING_UP_IDS PEER_GET_IDS_MAX
#define RELAYING_IDS    64
#define RELAYING_MS     1000

static bool is_catching_up(const struct sync *sync, struct now now)
{
    return now.mono.ms < sync->done_since.ms + CATCHING_UP_MS;
}

static void end_turn(struct sync *sync)
{
    free(sync->loose.ids);
    sync->loose = (struct loose){};
}

static bool may_begin(const struct sync *sync, const struct sync_peer *peer, struct now now)
{
    return peer->has_claim && !peer->claims_more &&
           (!peer->was_asked_for_loose || mono_is_due(sync->loose_again_at, now));
}

static bool is_idle(const struct sync *sync)
{
    return sync->chain->loose != nullptr && sync->phase == SYNC_DONE &&
           sync->fetching.proof == nullptr;
}

// Peers take turns in the order of their slots. A peer that reconnects gets a free slot, usually
// its old one, so it cannot take the turns of others.
static void begin_turn(struct sync *sync, struct now now)
{
    for (size_t i = 0; i < sync->slots_used; i++) {
        struct sync_peer *peer = &sync->peers[(sync->loose_slot + i) % sync->slots_used];
        struct request_spec spec = {.purpose = FOR_LOOSE_IDS,
                                    .bytes_expected = PEER_LOOSE_IDS_MAX * sizeof(struct hash256)};
        if (!may_begin(sync, peer, now) || !sync_request_can(peer, now))
            continue;
        peer->was_asked_for_loose = sync_request_send(sync, peer, &spec, now);
        if (peer->was_asked_for_loose)
            sync->loose = (struct loose){.peer = peer->number, .request = sync->last_request};
        sync->loose_slot = sync_slot(sync, peer) + 1;
        sync->loose_again_at = mono_after(now.mono, AGAIN_MS);
        return;
    }
}

static void receive_ids(struct sync *sync, const struct bytes_view *ids)
{
    const struct network_chain *chain = sync->chain;
    struct loose *loose = &sync->loose;
    size_t count = peer_ids_count(ids);
    loose->ids = memory_new(count, sizeof *loose->ids);
    for (size_t i = 0; i < count; i++) {
        struct hash256 *id = &loose->ids[loose->count];
        *id = peer_id_at(ids, i);
        loose->count +=
            chain->is_plausible(chain->context, id) && !chain->has_share(chain->context, id);
    }
}

// Requests the bodies of the next shares, and then the shares.
static void request_next(struct sync *sync, struct now now)
{
    struct loose *loose = &sync->loose;
    struct sync_peer *peer = sync_find_peer(sync, loose->peer);
    size_t most = is_catching_up(sync, now) ? CATCHING_UP_IDS : RELAYING_IDS;
    size_t left = loose->count - loose->next;
    if (!loose->has_bodies)
        loose->requested = left < most ? left : most;
    struct request_spec spec = {
        .purpose = loose->has_bodies ? FOR_LOOSE_SHARES : FOR_LOOSE_BODIES,
        .ids = loose->ids + loose->next,
        .ids_count = loose->requested,
        .bytes_expected = loose->requested * LOOSE_EXPECTED,
    };
    if (sync_request_send(sync, peer, &spec, now))
        loose->request = sync->last_request;
    else
        loose->next_at = mono_after(now.mono, FULL_RETRY_MS);
}

void sync_loose_step(struct sync *sync, struct now now)
{
    struct loose *loose = &sync->loose;
    if (!is_idle(sync) || loose->request != 0)
        return;
    if (loose->peer == 0)
        begin_turn(sync, now);
    else if (loose->next == loose->count)
        end_turn(sync);
    else if (mono_is_due(loose->next_at, now))
        request_next(sync, now);
}

struct mono_time sync_loose_deadline(const struct sync *sync, struct now now)
{
    const struct loose *loose = &sync->loose;
    if (!is_idle(sync) || loose->request != 0)
        return MONO_NEVER;
    if (loose->peer != 0)
        return loose->next == loose->count ? now.mono : loose->next_at;
    struct mono_time earliest =
        mono_is_due(sync->loose_again_at, now) ? MONO_NEVER : sync->loose_again_at;
    for (size_t i = 0; i < sync->slots_used; i++) {
        const struct sync_peer *peer = &sync->peers[i];
        if (may_begin(sync, peer, now))
            earliest = mono_min(
                earliest, mono_after(now.mono, sync_request_can(peer, now) ? 0 : FULL_RETRY_MS));
    }
    return earliest;
}

static bool was_requested(const struct loose *loose, const struct hash256 *id)
{
    for (size_t i = 0; i < loose->requested; i++) {
        if (hash_equal(&loose->ids[loose->next + i], id))
            return true;
    }
    return false;
}

// False if the peer sent something unrequested. A false body matches no share, and does no harm.
static bool add_bodies(struct sync *sync, const struct peer_message *message)
{
    struct loose *loose = &sync->loose;
    struct bytes_view bytes;
    if (peer_ids_count(&message->ids) > loose->requested)
        return false;
    for (size_t offset = 0; peer_item_next(message, &offset, &bytes);)
        sync->chain->add_body(sync->chain->context, loose->peer, bytes.data, bytes.size, false);
    loose->has_bodies = true;
    return true;
}

// False if the peer sent something unrequested or invalid.
static bool add_shares(struct sync *sync, const struct peer_message *message, struct now now)
{
    struct loose *loose = &sync->loose;
    struct bytes_view bytes;
    bool is_useless = true;
    for (size_t offset = 0; peer_item_next(message, &offset, &bytes);) {
        struct hash256 id;
        if (!peer_share_id(&bytes, &id) || !was_requested(loose, &id))
            return false;
        const struct share_arrival arrival = {
            .source = loose->peer, .bytes = bytes.data, .size = bytes.size, .id = &id};
        enum verdict verdict = sync->chain->add_share(sync->chain->context, &arrival, now);
        if (verdict == VERDICT_INVALID)
            return false;
        is_useless = is_useless && verdict != VERDICT_VALID;
        sync->stats.shares_fetched++;
    }
    // A peer that has none of the shares it listed may have invented the others, too.
    loose->useless_answers += message->items.size == 0 ? USELESS_ANSWERS_MAX : is_useless;
    loose->next += loose->requested;
    loose->has_bodies = false;
    loose->next_at = mono_after(now.mono, is_catching_up(sync, now) ? 0 : RELAYING_MS);
    return true;
}

void sync_loose_answer(struct sync *sync, const struct sync_request *request,
                       const struct peer_message *message, struct now now)
{
    uint32_t peer = sync->loose.peer;
    bool is_good = true;
    sync->loose.request = 0;
    sync->is_catching_up = is_catching_up(sync, now);
    if (message != nullptr && request->purpose == FOR_LOOSE_IDS)
        receive_ids(sync, &message->ids);
    else if (message != nullptr && request->purpose == FOR_LOOSE_BODIES)
        is_good = add_bodies(sync, message);
    else if (message != nullptr)
        is_good = add_shares(sync, message, now);
    sync->is_catching_up = false;
    if (message == nullptr || !is_good || sync->loose.useless_answers >= USELESS_ANSWERS_MAX)
        end_turn(sync);
    if (!is_good)
        sync_blame(sync, peer, PEER_FAULT_BAD_ANSWER, now);
}

void sync_loose_forget_peer(struct sync *sync, uint32_t peer)
{
    if (sync->loose.peer == peer)
        end_turn(sync);
}

// A peer that changes from a lighter chain to ours is asked again. The shares that its former links
// credited are loose now, and were not in its last list.
void sync_loose_claim(struct sync *sync, struct sync_peer *peer)
{
    bool is_on_lighter_chain =
        !peer->claims_more && !sync->chain->has_link(sync->chain->context, &peer->claim.id);
    if (peer->is_on_lighter_chain && !is_on_lighter_chain)
        peer->was_asked_for_loose = false;
    peer->is_on_lighter_chain = is_on_lighter_chain;
}

void sync_loose_begin(struct sync *sync, struct now now)
{
    sync->done_since = now.mono;
    for (size_t i = 0; i < sync->slots_used; i++)
        sync->peers[i].was_asked_for_loose = false;
}
