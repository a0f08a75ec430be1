#include "dht/sync/sync_state.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/backoff.h"
#include "node/base/memory.h"

// Requests objects that others in the share-chain wait for. The peer that sent the waiting object
// is asked first, then all others in turn, at growing intervals. So objects that no peer has soon
// cost almost nothing.

#define REFRESH_MS     100 // between two queries to the share-chain
#define SHARE_EXPECTED 1024
#define BODY_EXPECTED  8192

static int compare_lacks(const void *a, const void *b)
{
    const struct lack *left = a;
    const struct lack *right = b;
    return hash_compare(&left->id, &right->id);
}

static const struct lack *find_lack(const struct sync *sync, enum missing_kind kind,
                                    const struct hash256 *id)
{
    const struct lack_list *list = &sync->lacks[kind];
    struct lack key = {.id = *id};
    return bsearch(&key, list->lacks, list->count, sizeof key, compare_lacks);
}

bool sync_lack_has(const struct sync *sync, enum missing_kind kind, const struct hash256 *id)
{
    const struct lack *lack = find_lack(sync, kind, id);
    return lack != NULL && lack->is_listed;
}

// The chain that lacks the object; NULL if it is not fetched any more.
static const struct network_chain *chain_of(const struct sync *sync, const struct lack *lack)
{
    const struct network_chain *fetched = sync->fetching.chain;
    return !lack->is_beside ? sync->chain : fetched != sync->chain ? fetched : NULL;
}

// A chain beside the own one gets the lists while its first batch waits for something.
static bool lists_beside(const struct sync *sync)
{
    const struct fetching *fetching = &sync->fetching;
    return fetching->count > 0 && fetching->chain != sync->chain && fetching->batches[0]->is_fed;
}

static bool has_come(const struct sync *sync, enum missing_kind kind, const struct lack *lack)
{
    const struct network_chain *chain = chain_of(sync, lack);
    const struct hash256 *id = &lack->id;
    if (chain == NULL)
        return true;
    switch (kind) {
    case MISSING_SHARE:
        return chain->has_share(chain->context, id);
    case MISSING_BODY:
        return chain->has_link(chain->context, id);
    case MISSING_HEADER:
    case MISSING_KINDS:
        break;
    }
    return chain->has_header(chain->context, id);
}

// Objects already requested keep their retry time and stay until answered. A full list may contain
// other objects next time, so a missing entry does not mean that the object has arrived.
static void carry_over(const struct sync *sync, enum missing_kind kind, struct lack_list *fresh,
                       bool is_full)
{
    const struct lack_list *old = &sync->lacks[kind];
    size_t listed = fresh->count;
    struct lack_list merged = {.count = 0};
    for (size_t i = 0; i < old->count; i++) {
        const struct lack *lack = &old->lacks[i];
        struct lack *same = bsearch(lack, fresh->lacks, listed, sizeof *lack, compare_lacks);
        if (same == NULL) {
            bool is_kept = lack->requested != 0 || (is_full && !has_come(sync, kind, lack));
            if (is_kept) {
                merged.lacks[merged.count] = *lack;
                merged.lacks[merged.count++].is_listed = false;
            }
            continue;
        }
        struct lack listed_now = *same;
        *same = *lack;
        same->source = listed_now.source;
        same->is_beside = listed_now.is_beside;
        same->is_listed = true;
    }
    for (size_t i = 0; i < fresh->count && merged.count < LACKS_MAX; i++)
        merged.lacks[merged.count++] = fresh->lacks[i];
    *fresh = merged;
}

static void update_kind(struct sync *sync, enum missing_kind kind, struct now now)
{
    struct hash256 ids[LACKS_MAX];
    uint32_t sources[LACKS_MAX];
    struct lack_list fresh = {.count = 0};
    bool is_beside = lists_beside(sync);
    const struct network_chain *chain = is_beside ? sync->fetching.chain : sync->chain;
    size_t count = chain->lacking(chain->context, kind, ids, sources, LACKS_MAX);
    for (size_t i = 0; i < count; i++) {
        struct lack *lack = &fresh.lacks[fresh.count++];
        *lack = (struct lack){.id = ids[i],
                              .source = sources[i],
                              .is_beside = is_beside,
                              .is_listed = true,
                              .retry_at = now.mono};
        // Headers usually come from our own daemon, so give it time.
        if (kind == MISSING_HEADER)
            lack->retry_at = mono_after(now.mono, SYNC_LACK_RETRY_MS);
    }
    qsort(fresh.lacks, fresh.count, sizeof *fresh.lacks, compare_lacks);
    fresh.count = 0;
    for (size_t i = 0; i < count; i++) { // without duplicates
        if (fresh.count == 0 || !hash_equal(&fresh.lacks[fresh.count - 1].id, &fresh.lacks[i].id))
            fresh.lacks[fresh.count++] = fresh.lacks[i];
    }
    carry_over(sync, kind, &fresh, count == LACKS_MAX);
    qsort(fresh.lacks, fresh.count, sizeof *fresh.lacks, compare_lacks);
    sync->lacks[kind] = fresh;
}

void sync_lack_update(struct sync *sync, struct now now)
{
    for (unsigned kind = 0; kind < MISSING_KINDS; kind++)
        update_kind(sync, (enum missing_kind)kind, now);
    sync->lacks_are_stale = false;
    sync->lacks_refresh_at = mono_after(now.mono, REFRESH_MS);
}

// First the source of the waiting object, then the others in turn. Peers with unanswered requests
// are asked only if there are no others.
static struct sync_peer *choose(struct sync *sync, const struct lack *lack, struct now now)
{
    struct sync_peer *source = sync_find_peer(sync, lack->source);
    if (lack->is_beside && sync->is_single)
        return sync_find_peer(sync, sync->fetching.peer);
    size_t start = source == NULL ? 0 : sync_slot(sync, source);
    struct sync_peer *peers[SYNC_PEERS_MAX];
    struct sync_peer *silent = NULL;
    size_t count = 0;
    for (size_t i = 0; i < SYNC_PEERS_MAX; i++) {
        struct sync_peer *peer = &sync->peers[(start + i) % SYNC_PEERS_MAX];
        if (peer->number != 0 && !sync_request_is_silent(peer, now))
            peers[count++] = peer;
        else if (peer->number != 0 && silent == NULL)
            silent = peer;
    }
    return count > 0 ? peers[lack->attempts % count] : silent;
}

static bool is_due(const struct lack *lack, struct now now)
{
    return lack->requested == 0 && mono_is_due(lack->retry_at, now);
}

static bool send_request(struct sync *sync, struct sync_peer *peer, enum missing_kind kind,
                         size_t count, struct now now)
{
    struct request_spec spec = {
        .purpose = (enum purpose)(FOR_LACKING_SHARES + kind),
        .ids = sync->ids,
        .ids_count = count,
        .bytes_expected = count * (kind == MISSING_BODY ? BODY_EXPECTED : SHARE_EXPECTED),
    };
    if (kind == MISSING_HEADER) {
        spec.wanted = sync->ids[0];
        spec.ids_count = sync->chain->header_locator(sync->chain->context, sync->ids);
    }
    return sync_request_send(sync, peer, &spec, now);
}

// Requests everything that `peer` should be asked for; only one header at a time.
static void request(struct sync *sync, struct sync_peer *peer, enum missing_kind kind,
                    struct now now)
{
    struct lack_list *list = &sync->lacks[kind];
    size_t chosen[LACKS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < list->count; i++) {
        if (!is_due(&list->lacks[i], now) || choose(sync, &list->lacks[i], now) != peer)
            continue;
        sync->ids[count] = list->lacks[i].id;
        chosen[count++] = i;
        if (kind == MISSING_HEADER)
            break;
    }
    if (count == 0 || !send_request(sync, peer, kind, count, now))
        return;
    for (size_t i = 0; i < count; i++)
        list->lacks[chosen[i]].requested = peer->number;
}

static void request_kind(struct sync *sync, enum missing_kind kind, struct now now)
{
    const struct lack_list *list = &sync->lacks[kind];
    enum purpose purpose = (enum purpose)(FOR_LACKING_SHARES + kind);
    for (size_t i = 0; i < list->count; i++) {
        if (!is_due(&list->lacks[i], now))
            continue;
        struct sync_peer *peer = choose(sync, &list->lacks[i], now);
        if (peer != NULL && sync_request_can(peer, now) &&
            sync_request_count(peer, purpose, purpose) == 0)
            request(sync, peer, kind, now);
    }
}

static bool is_any_due(const struct sync *sync, struct now now)
{
    for (size_t kind = 0; kind < MISSING_KINDS; kind++) {
        for (size_t i = 0; i < sync->lacks[kind].count; i++) {
            if (is_due(&sync->lacks[kind].lacks[i], now))
                return true;
        }
    }
    return false;
}

void sync_lack_step(struct sync *sync, struct now now)
{
    // In the middle of a batch, most missing objects are in the rest of it.
    if (sync_feed_is_busy(sync))
        return;
    if ((sync->lacks_are_stale || is_any_due(sync, now)) &&
        mono_is_due(sync->lacks_refresh_at, now))
        sync_lack_update(sync, now);
    for (unsigned kind = 0; kind < MISSING_KINDS; kind++)
        request_kind(sync, (enum missing_kind)kind, now);
}

struct mono_time sync_lack_deadline(const struct sync *sync, struct now now)
{
    struct mono_time earliest = sync->lacks_are_stale ? sync->lacks_refresh_at : MONO_NEVER;
    for (size_t kind = 0; kind < MISSING_KINDS; kind++) {
        for (size_t i = 0; i < sync->lacks[kind].count; i++) {
            const struct lack *lack = &sync->lacks[kind].lacks[i];
            // due, but the peer is busy or its queue is full
            if (is_due(lack, now))
                earliest = mono_min(earliest, mono_after(now.mono, FULL_MS));
            else if (lack->requested == 0)
                earliest = mono_min(earliest, lack->retry_at);
        }
    }
    return earliest;
}

void sync_lack_give_up(struct sync *sync, uint32_t peer, enum missing_kind kind, struct now now)
{
    struct lack_list *list = &sync->lacks[kind];
    for (size_t i = 0; i < list->count; i++) {
        struct lack *lack = &list->lacks[i];
        if (lack->requested != peer)
            continue;
        lack->requested = 0;
        lack->attempts++;
        lack->retry_ms = backoff_next(lack->retry_ms, SYNC_LACK_RETRY_MS, SYNC_LACK_RETRY_MAX_MS);
        lack->retry_at = mono_after(now.mono, lack->retry_ms);
    }
}

// NULL if the object was not requested from this peer.
static const struct lack *find_requested(const struct sync *sync, enum missing_kind kind,
                                         const struct hash256 *id, uint32_t peer)
{
    const struct lack *lack = find_lack(sync, kind, id);
    return lack != NULL && lack->requested == peer ? lack : NULL;
}

static int compare_ids(const void *a, const void *b)
{
    return hash_compare(a, b);
}

static bool was_loose_asked(const struct loose *loose, const struct hash256 *id)
{
    return bsearch(id, loose->ids + loose->next, loose->requested, sizeof *id, compare_ids) != NULL;
}

// False if the peer sent something unrequested or invalid.
static bool add_shares(struct sync *sync, uint32_t peer, const struct sync_request *request,
                       const struct peer_message *message, struct now now)
{
    bool is_loose = request->purpose == FOR_LOOSE_SHARES;
    struct bytes_view bytes;
    size_t offset = 0;
    while (peer_item_next(message, &offset, &bytes)) {
        struct hash256 id;
        if (bytes.size > CHAIN_SHARE_MAX || !peer_share_id(&bytes, &id))
            return false;
        const struct lack *lack = is_loose ? NULL : find_requested(sync, MISSING_SHARE, &id, peer);
        if (is_loose ? !was_loose_asked(&sync->loose, &id) : lack == NULL)
            return false;
        const struct network_chain *chain = is_loose ? sync->chain : chain_of(sync, lack);
        const struct share_arrival arrival = {
            .source = peer,
            .bytes = bytes.data,
            .size = bytes.size,
            .is_sync = !is_loose && chain == sync->fetching.chain,
            .id = &id,
        };
        if (chain != NULL && chain->add_share(chain->context, &arrival, now) == VERDICT_INVALID)
            return false;
        sync->stats.shares_fetched++;
    }
    return true;
}

static void add_bodies(struct sync *sync, uint32_t peer, const struct peer_message *message,
                       struct now now)
{
    struct bytes_view bytes;
    size_t offset = 0;
    for (size_t i = 0; peer_item_next(message, &offset, &bytes); i++) {
        struct hash256 id;
        bool is_named = i < peer_ids_count(&message->ids);
        if (is_named)
            peer_id_at(&message->ids, i, &id);
        const struct lack *lack = is_named ? find_requested(sync, MISSING_BODY, &id, peer) : NULL;
        if (lack == NULL || bytes.size > CHAIN_BODY_MAX) {
            sync_blame(sync, peer, PEER_FAULT_BAD_ANSWER, now);
            return;
        }
        const struct network_chain *chain = chain_of(sync, lack);
        if (chain != NULL)
            chain->add_body(chain->context, peer, bytes.data, bytes.size);
    }
}

static void add_headers(struct sync *sync, uint32_t peer, const struct peer_message *message,
                        struct now now)
{
    size_t count = message->items.size / CHAIN_HEADER_SIZE;
    if (count > 0 && count <= CHAIN_HEADERS_MAX &&
        sync->chain->add_headers(sync->chain->context, peer, message->items.data, count, now) ==
            VERDICT_INVALID)
        sync_blame(sync, peer, PEER_FAULT_BAD_HEADERS, now);
}

void sync_lack_answer(struct sync *sync, const struct sync_peer *peer,
                      const struct sync_request *request, const struct peer_message *message,
                      struct now now)
{
    uint32_t number = peer->number;
    enum missing_kind kind = (enum missing_kind)(request->purpose - FOR_LACKING_SHARES);
    if (message == NULL) {
        sync_lack_give_up(sync, number, kind, now);
        return;
    }
    (void)sync_fetch_lacks_links(sync, now); // the chain beside the own one may be gone
    switch (kind) {
    case MISSING_SHARE:
        if (!add_shares(sync, number, request, message, now))
            sync_blame(sync, number, PEER_FAULT_BAD_ANSWER, now);
        break;
    case MISSING_BODY:
        add_bodies(sync, number, message, now);
        break;
    case MISSING_HEADER:
    case MISSING_KINDS:
        add_headers(sync, number, message, now);
        break;
    }
    sync_lack_give_up(sync, number, kind, now); // for missing objects
    sync->lacks_are_stale = true;
}

// Uncredited shares.
//
// Fetches shares that no link has credited yet. New shares reach only the nodes connected at that
// time. After an interruption, a node therefore asks its peers, one after the other, for the ids of
// their uncredited shares, and fetches those it lacks. So work done by a disconnected node is
// credited without a link of its own.
//
// Nodes ask instead of announcing all these ids to each new peer: a syncing node accepts no
// announcements, and thousands at once would count as a flood.

#define LOOSE_EXPECTED 512 // bytes of a grain
// A node that has just joined fetches everything at once and does not relay it, as the others have
// it. A node that was online relays what it gets from a new peer, so it fetches no faster than its
// own peers accept announcements (GOSSIP_HAVE_RATE).
#define CATCHING_UP_MS  60000
#define CATCHING_UP_IDS PEER_GET_IDS_MAX
#define PASSING_ON_IDS  100
#define PASSING_ON_MS   1000

static bool is_catching_up(const struct sync *sync, struct now now)
{
    return now.mono.ms < sync->done_since.ms + CATCHING_UP_MS;
}

static void end_turn(struct sync *sync)
{
    free(sync->loose.ids);
    sync->loose = (struct loose){0};
}

static bool may_begin(const struct sync_peer *peer)
{
    return peer->number != 0 && !peer->was_asked_for_loose && peer->has_claim && !peer->claims_more;
}

static bool is_idle(const struct sync *sync)
{
    return sync->chain->loose != NULL && sync->phase == SYNC_DONE && sync->fetching.proof == NULL;
}

// By slot, after the last one. A peer that reconnects gets its old slot, not the next turn.
static void begin_turn(struct sync *sync, struct now now)
{
    for (size_t i = 0; i < sync->slots_used; i++) {
        struct sync_peer *peer = &sync->peers[(sync->loose_slot + i) % sync->slots_used];
        struct request_spec spec = {.purpose = FOR_LOOSE_IDS,
                                    .bytes_expected = PEER_LOOSE_IDS_MAX * sizeof(struct hash256)};
        if (!may_begin(peer) || !sync_request_can(peer, now))
            continue;
        peer->was_asked_for_loose = sync_request_send(sync, peer, &spec, now);
        if (peer->was_asked_for_loose)
            sync->loose = (struct loose){.peer = peer->number, .request = sync->last_request};
        sync->loose_slot = sync_slot(sync, peer) + 1;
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
        peer_id_at(ids, i, id);
        loose->count +=
            chain->is_plausible(chain->context, id) && !chain->has_share(chain->context, id);
    }
}

static void request_shares(struct sync *sync, struct now now)
{
    struct loose *loose = &sync->loose;
    struct sync_peer *peer = sync_find_peer(sync, loose->peer);
    size_t most = is_catching_up(sync, now) ? CATCHING_UP_IDS : PASSING_ON_IDS;
    size_t left = loose->count - loose->next;
    loose->requested = left < most ? left : most;
    struct hash256 *ids = loose->ids + loose->next;
    qsort(ids, loose->requested, sizeof *ids, compare_ids);
    struct request_spec spec = {
        .purpose = FOR_LOOSE_SHARES,
        .ids = ids,
        .ids_count = loose->requested,
        .bytes_expected = loose->requested * LOOSE_EXPECTED,
    };
    if (peer != NULL && sync_request_send(sync, peer, &spec, now))
        loose->request = sync->last_request;
    else
        loose->next_at = mono_after(now.mono, FULL_MS);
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
        request_shares(sync, now);
}

struct mono_time sync_loose_deadline(const struct sync *sync, struct now now)
{
    const struct loose *loose = &sync->loose;
    struct mono_time earliest = MONO_NEVER;
    if (!is_idle(sync) || loose->request != 0)
        return earliest;
    if (loose->peer != 0)
        return loose->next == loose->count ? now.mono : loose->next_at;
    for (size_t i = 0; i < sync->slots_used; i++) {
        const struct sync_peer *peer = &sync->peers[i];
        if (may_begin(peer))
            earliest =
                mono_min(earliest, sync_request_can(peer, now) ? now.mono : peer->full_until);
    }
    return earliest;
}

static void receive_shares(struct sync *sync, const struct sync_request *request,
                           const struct peer_message *message, struct now now)
{
    struct loose *loose = &sync->loose;
    sync->is_catching_up = is_catching_up(sync, now);
    bool is_good = add_shares(sync, loose->peer, request, message, now);
    sync->is_catching_up = false;
    loose->next += loose->requested;
    loose->next_at = mono_after(now.mono, is_catching_up(sync, now) ? 0 : PASSING_ON_MS);
    uint32_t peer = loose->peer;
    // A peer that has none of the shares it listed may have invented the others, too.
    if (!is_good || message->items.size == 0)
        end_turn(sync);
    if (!is_good)
        sync_blame(sync, peer, PEER_FAULT_BAD_ANSWER, now);
}

void sync_loose_answer(struct sync *sync, const struct sync_request *request,
                       const struct peer_message *message, struct now now)
{
    sync->loose.request = 0;
    if (message == NULL)
        end_turn(sync);
    else if (request->purpose == FOR_LOOSE_IDS)
        receive_ids(sync, &message->ids);
    else
        receive_shares(sync, request, message, now);
}

void sync_loose_give_up(struct sync *sync, uint32_t peer)
{
    if (sync->loose.peer == peer)
        end_turn(sync);
}

// A peer that comes over from a lighter chain has new uncredited shares: those that its own links
// credited when it was asked.
void sync_loose_claim(struct sync *sync, struct sync_peer *peer, const struct hash256 *tip)
{
    const struct network_chain *chain = sync->chain;
    if (peer->has_claim && !chain->has_link(chain->context, &peer->claim.id) &&
        chain->has_link(chain->context, tip))
        peer->was_asked_for_loose = false;
}

void sync_loose_begin(struct sync *sync, struct now now)
{
    sync->done_since = now.mono;
    for (size_t i = 0; i < sync->slots_used; i++)
        sync->peers[i].was_asked_for_loose = false;
}
