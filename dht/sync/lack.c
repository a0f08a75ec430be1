// Requests the shares, bodies and headers that objects in the share-chain wait for. The peer that
// sent the waiting object is asked first, then all others in turn. A time-out or an answer without
// the object moves on to the next peer, and is no fault. An unrequested item is penalised, and so
// is an invalid share that the peer must have checked.
//
// There are two sets of lists, because gossip can leave invented objects waiting:
//
//   for gossip     each peer gets two requests a second. The delay after a failed attempt doubles
//                  from SYNC_LACK_RETRY_MS to SYNC_LACK_RETRY_MAX_MS
//   for the fetch  has only what the first batch lacks, so gossip cannot fill it. Peers are asked
//                  without a delay, and add.c decides when to give up
#include <assert.h>
#include <stdlib.h>
#include "dht/sync/batch.h"
#include "node/base/collections/sorted.h"
#include "node/base/pacing/backoff.h"

#define REFRESH_MS     100 // between two queries to the share-chain
#define SHARE_EXPECTED 1024
#define BODY_EXPECTED  8192
#define ATTEMPTS_MAX   8 // for the first batch; as many as there are outbound peers

static const struct token_limit requests_allowed = {.count = 2, .per_ms = 1000, .burst = 40};

static const struct lack *find_lack(const struct lack_list *list, const struct hash256 *id)
{
    const struct lack key = {.id = *id};
    return bsearch(&key, list->lacks, list->count, sizeof key, sorted_compare_hashes);
}

bool sync_lack_has(const struct sync *sync, enum missing_kind kind, const struct hash256 *id)
{
    const struct lack *lack = find_lack(&sync->batch_lacks.lists[kind], id);
    return lack != nullptr && lack->is_listed;
}

// An object that is no longer missing stays in the list until its request is answered, so that the
// answer does not look unrequested. If the list is full, the entry is dropped, and
// has_dropped_lacks prevents the penalty.
static void keep_requested(struct sync *sync, const struct lack_list *old, struct lack_list *fresh)
{
    size_t count = fresh->count;
    for (size_t i = 0; i < old->count; i++) {
        struct sync_peer *peer = sync_find_peer(sync, old->lacks[i].requested);
        if (peer == nullptr || find_lack(fresh, &old->lacks[i].id) != nullptr)
            continue;
        if (count == LACKS_MAX) {
            peer->has_dropped_lacks = true;
            continue;
        }
        fresh->lacks[count] = old->lacks[i];
        fresh->lacks[count++].is_listed = false;
    }
    fresh->count = count;
    qsort(fresh->lacks, fresh->count, sizeof *fresh->lacks, sorted_compare_hashes);
}

// The missing objects of one kind, as the share-chain reports them.
struct listing {
    enum missing_kind kind;
    size_t count;
    struct hash256 ids[LACKS_MAX];
    uint32_t sources[LACKS_MAX];
};

// Objects that were listed before keep their request and retry time.
static void update(struct sync *sync, struct lack_set *set, const struct listing *listing,
                   struct now now)
{
    struct lack_list *list = &set->lists[listing->kind];
    struct lack_list fresh;
    // Headers usually come from our own daemon, so give it time.
    struct mono_time first_at =
        mono_after(now.mono, listing->kind == MISSING_HEADER ? SYNC_LACK_RETRY_MS : 0);
    for (size_t i = 0; i < listing->count; i++) {
        const struct lack *old = find_lack(list, &listing->ids[i]);
        fresh.lacks[i] =
            old != nullptr ? *old : (struct lack){.id = listing->ids[i], .retry_at = first_at};
        fresh.lacks[i].source = listing->sources[i];
        fresh.lacks[i].is_listed = true;
    }
    qsort(fresh.lacks, listing->count, sizeof *fresh.lacks, sorted_compare_hashes);
    fresh.count = 0;
    for (size_t i = 0; i < listing->count; i++) { // without duplicates
        if (fresh.count == 0 || !hash_equal(&fresh.lacks[fresh.count - 1].id, &fresh.lacks[i].id))
            fresh.lacks[fresh.count++] = fresh.lacks[i];
    }
    keep_requested(sync, list, &fresh);
    for (list->count = 0; list->count < fresh.count; list->count++)
        list->lacks[list->count] = fresh.lacks[list->count];
}

static void list_for_gossip(struct sync *sync, struct now now)
{
    struct listing listing;
    for (listing.kind = 0; listing.kind < MISSING_KINDS; listing.kind++) {
        listing.count = sync->chain->lacking(sync->chain->context, listing.kind, listing.ids,
                                             listing.sources, LACKS_MAX);
        update(sync, &sync->lacks, &listing, now);
    }
    sync->lacks_are_stale = false;
    sync->lacks_refresh_at = mono_after(now.mono, REFRESH_MS);
}

void sync_lack_list_link(struct sync *sync, struct link_lack wanted, struct now now)
{
    const struct network_chain *chain = sync->fetching.chain;
    struct listing listing;
    sync->batch_lacks.batch = sync->fetching.batches[0]->serial;
    for (wanted.kind = 0; chain->link_lacking != nullptr && wanted.kind < MISSING_KINDS;
         wanted.kind++) {
        listing.kind = wanted.kind;
        listing.count =
            chain->link_lacking(chain->context, &wanted, listing.ids, listing.sources, LACKS_MAX);
        update(sync, &sync->batch_lacks, &listing, now);
    }
}

const struct lack *sync_lack_worst(const struct sync *sync)
{
    const struct lack *worst = nullptr;
    for (size_t kind = 0; kind < MISSING_KINDS; kind++) {
        const struct lack_list *list = &sync->batch_lacks.lists[kind];
        for (size_t i = 0; i < list->count; i++) {
            const struct lack *lack = &list->lacks[i];
            if (lack->is_listed && (worst == nullptr || lack->refusals > worst->refusals))
                worst = lack;
        }
    }
    return worst;
}

bool sync_lack_is_hopeless(const struct sync *sync, const struct lack *lack)
{
    return lack->refusals >= ATTEMPTS_MAX || lack->refusals >= sync->peers_count;
}

// The peers in the order in which they are asked after the source: outbound ones first. Silent
// peers are included only if there are no others.
struct order {
    struct sync_peer *peers[SYNC_PEERS_MAX];
    size_t count;
};

static void order_make(struct sync *sync, struct order *order, struct now now)
{
    order->count = 0;
    for (unsigned pass = 0; pass < 3 && (pass < 2 || order->count == 0); pass++) {
        for (size_t i = 0; i < sync->slots_used; i++) {
            struct sync_peer *peer = &sync->peers[i];
            unsigned class = sync_request_is_silent(peer, now) ? 2 : peer->is_outbound ? 0 : 1;
            if (peer->number != 0 && class == pass)
                order->peers[order->count++] = peer;
        }
    }
}

// The first attempt goes to the source, or to the single supplier. Later ones go through the other
// peers in order.
static struct sync_peer *choose(const struct sync *sync, const struct lack_set *set,
                                const struct lack *lack, const struct order *order)
{
    uint32_t first =
        set->batch != 0 && sync_supply_is_single(sync) ? sync->supply.peer : lack->source;
    size_t turn = lack->attempts % order->count;
    size_t place = 0;
    while (place < order->count && order->peers[place]->number != first)
        place++;
    if (place == order->count)
        return order->peers[turn];
    return order->peers[turn == 0 ? place : turn <= place ? turn - 1 : turn];
}

static bool is_due(const struct lack *lack, struct now now)
{
    return lack->requested == 0 && lack->is_listed && mono_is_due(lack->retry_at, now);
}

static bool is_asked(const struct sync_peer *peer, const struct lack_set *set, enum purpose purpose)
{
    for (size_t i = 0; peer->requests_count > 0 && i < REQUESTS_PEER_MAX; i++) {
        const struct sync_request *request = &peer->requests[i];
        if (request->number != 0 && request->purpose == purpose && request->batch == set->batch)
            return true;
    }
    return false;
}

// peers[i] is the peer to ask for the i-th lack, or nullptr. Each peer gets one request for all its
// lacks, except that a request can name only one header.
static void request(struct sync *sync, struct lack_set *set, enum missing_kind kind,
                    struct sync_peer *const *peers, struct now now)
{
    struct lack_list *list = &set->lists[kind];
    size_t most = kind == MISSING_HEADER ? 1
                  : set->batch != 0      ? sync_side_count(&sync->fetching, kind)
                                         : LACKS_MAX;
    for (size_t first = 0; first < list->count && most > 0; first++) {
        struct sync_peer *peer = peers[first];
        struct request_spec spec = {.purpose = (enum purpose)(FOR_LACKING_SHARES + (int)kind),
                                    .ids = sync->ids,
                                    .batch = set->batch};
        if (peer == nullptr || !sync_request_can(peer, now) || is_asked(peer, set, spec.purpose) ||
            (set->batch == 0 &&
             !token_bucket_take(&peer->lack_requests, &requests_allowed, 1, now.mono)))
            continue;
        size_t end = first;
        for (; end < list->count && spec.ids_count < most; end++) {
            if (peers[end] == peer)
                sync->ids[spec.ids_count++] = list->lacks[end].id;
        }
        spec.bytes_expected =
            spec.ids_count * (kind == MISSING_BODY ? BODY_EXPECTED : SHARE_EXPECTED);
        if (kind == MISSING_HEADER) {
            spec.wanted = sync->ids[0];
            spec.ids_count = sync->chain->header_locator(sync->chain->context, sync->ids);
        }
        bool is_sent = sync_request_send(sync, peer, &spec, now);
        for (size_t i = first; is_sent && i < end; i++)
            list->lacks[i].requested = peers[i] == peer ? peer->number : list->lacks[i].requested;
    }
}

static bool is_any_due(const struct lack_set *set, struct now now)
{
    for (size_t kind = 0; kind < MISSING_KINDS; kind++) {
        for (size_t i = 0; i < set->lists[kind].count; i++) {
            if (is_due(&set->lists[kind].lacks[i], now))
                return true;
        }
    }
    return false;
}

static void request_set(struct sync *sync, struct lack_set *set, struct now now)
{
    struct order order;
    struct sync_peer *peers[LACKS_MAX] = {nullptr};
    order_make(sync, &order, now);
    assert(order.count > 0); // this step runs only while there are peers
    for (enum missing_kind kind = 0; kind < MISSING_KINDS; kind++) {
        const struct lack_list *list = &set->lists[kind];
        for (size_t i = 0; i < list->count; i++) {
            const struct lack *lack = &list->lacks[i];
            peers[i] = is_due(lack, now) ? choose(sync, set, lack, &order) : nullptr;
        }
        request(sync, set, kind, peers, now);
    }
}

void sync_lack_step(struct sync *sync, struct now now)
{
    // While a batch is being added, most of what the share-chain lacks is in the remainder of that
    // batch.
    if (sync_add_is_busy(sync))
        return;
    if (!sync->fetching.wants_check)
        request_set(sync, &sync->batch_lacks, now);
    if (!mono_is_due(sync->lacks_refresh_at, now))
        return;
    if (sync->lacks_are_stale || is_any_due(&sync->lacks, now))
        list_for_gossip(sync, now);
    request_set(sync, &sync->lacks, now);
}

// The lacks of the first batch need no deadline, because the fetch polls while it lasts.
struct mono_time sync_lack_deadline(const struct sync *sync, struct now now)
{
    struct mono_time earliest = sync->lacks_are_stale ? sync->lacks_refresh_at : MONO_NEVER;
    for (size_t kind = 0; kind < MISSING_KINDS; kind++) {
        for (size_t i = 0; i < sync->lacks.lists[kind].count; i++) {
            const struct lack *lack = &sync->lacks.lists[kind].lacks[i];
            // A lack that is due here could not be requested: its peer is busy, or the queue is
            // full.
            if (is_due(lack, now))
                earliest = mono_min(earliest, mono_after(now.mono, FULL_RETRY_MS));
            else if (lack->requested == 0 && lack->is_listed)
                earliest = mono_min(earliest, lack->retry_at);
        }
    }
    return earliest;
}

// The peer's request has ended. The next peer is asked for the missing objects.
static void end_attempts(struct lack_set *set, enum missing_kind kind, uint32_t peer,
                         bool is_refusal, struct now now)
{
    struct lack_list *list = &set->lists[kind];
    for (size_t i = 0; i < list->count; i++) {
        struct lack *lack = &list->lacks[i];
        if (lack->requested != peer)
            continue;
        lack->requested = 0;
        lack->attempts++;
        lack->refusals += is_refusal;
        if (set->batch == 0)
            lack->retry_ms =
                backoff_next(lack->retry_ms, SYNC_LACK_RETRY_MS, SYNC_LACK_RETRY_MAX_MS);
        lack->retry_at = mono_after(now.mono, lack->retry_ms);
    }
}

void sync_lack_forget_peer(struct sync *sync, uint32_t peer, struct now now)
{
    for (enum missing_kind kind = 0; kind < MISSING_KINDS; kind++) {
        end_attempts(&sync->lacks, kind, peer, false, now);
        end_attempts(&sync->batch_lacks, kind, peer, false, now);
    }
}

// An answer, and the chain that takes its objects.
struct lack_answer {
    struct sync_peer *peer;
    const struct lack_list *list;
    const struct network_chain *chain;
    bool is_sync;
    bool was_checked; // the peer must have checked these shares, so an invalid share is its fault
};

static bool was_requested(const struct lack_answer *answer, const struct hash256 *id)
{
    const struct lack *lack = find_lack(answer->list, id);
    return lack != nullptr && lack->requested == answer->peer->number;
}

// False if the peer sent something unrequested or invalid.
static bool add_shares(struct sync *sync, const struct lack_answer *answer,
                       const struct peer_message *message, struct now now)
{
    const struct network_chain *chain = answer->chain;
    struct bytes_view bytes;
    for (size_t offset = 0; peer_item_next(message, &offset, &bytes);) {
        struct hash256 id;
        if (!peer_share_id(&bytes, &id))
            return false;
        if (!was_requested(answer, &id))
            return answer->peer->has_dropped_lacks;
        const struct share_arrival arrival = {.source = answer->peer->number,
                                              .bytes = bytes.data,
                                              .size = bytes.size,
                                              .is_sync = answer->is_sync,
                                              .id = &id};
        enum verdict verdict = chain->add_share(chain->context, &arrival, now);
        if (verdict == VERDICT_INVALID)
            return !answer->was_checked;
        sync->stats.shares_fetched++;
    }
    return true;
}

static bool add_bodies(const struct lack_answer *answer, const struct peer_message *message)
{
    const struct network_chain *chain = answer->chain;
    struct bytes_view bytes;
    size_t offset = 0;
    for (size_t i = 0; peer_item_next(message, &offset, &bytes); i++) {
        if (i >= peer_ids_count(&message->ids))
            return false;
        struct hash256 id = peer_id_at(&message->ids, i);
        if (!was_requested(answer, &id))
            return answer->peer->has_dropped_lacks;
        chain->add_body(chain->context, answer->peer->number, bytes.data, bytes.size,
                        answer->is_sync);
    }
    return true;
}

static void add_headers(struct sync *sync, uint32_t peer, const struct peer_message *message,
                        struct now now)
{
    size_t count = message->items.size / CHAIN_HEADER_SIZE;
    if (count > 0 && sync->chain->add_headers(sync->chain->context, peer, message->items.data,
                                              count, now) == VERDICT_INVALID)
        sync_blame(sync, peer, PEER_FAULT_BAD_HEADERS, now);
}

static void deliver(struct sync *sync, struct lack_answer *answer, enum missing_kind kind,
                    const struct peer_message *message, struct now now)
{
    uint32_t number = answer->peer->number;
    uint32_t height = answer->is_sync ? sync->fetching.batches[0]->heights[0] : sync->own.height;
    answer->was_checked = sync_peer_has_checked(sync, number, height);
    if (kind == MISSING_HEADER) {
        add_headers(sync, number, message, now);
        return;
    }
    if (answer->is_sync)
        sync->fetching.side_bytes_left -= (int64_t)message->items.size;
    if (!(kind == MISSING_SHARE ? add_shares(sync, answer, message, now)
                                : add_bodies(answer, message)))
        sync_blame(sync, number, PEER_FAULT_BAD_ANSWER, now);
}

void sync_lack_answer(struct sync *sync, struct sync_peer *peer, const struct sync_request *request,
                      const struct peer_message *message, struct now now)
{
    enum missing_kind kind = (enum missing_kind)(request->purpose - FOR_LACKING_SHARES);
    bool is_sync = request->batch != 0;
    struct lack_set *set = is_sync ? &sync->batch_lacks : &sync->lacks;
    // The answer is dropped if the batch has started again or the fetch has ended. The chain that
    // would take it may be freed by now.
    if (is_sync && (!sync_fetch_lacks_links(sync, now) || set->batch != request->batch))
        return;
    struct lack_answer answer = {.peer = peer,
                                 .list = &set->lists[kind],
                                 .chain = is_sync ? sync->fetching.chain : sync->chain,
                                 .is_sync = is_sync};
    if (message != nullptr)
        deliver(sync, &answer, kind, message, now);
    // A full answer may have had no room for the object, so only a shorter one shows that the peer
    // lacks it.
    bool is_refusal =
        message != nullptr && (kind == MISSING_HEADER || !peer_answer_is_full(message));
    end_attempts(set, kind, peer->number, is_refusal, now);
    if (sync_request_count(peer, FOR_LACKING_SHARES, FOR_LACKING_HEADERS) == 0)
        peer->has_dropped_lacks = false;
    sync->fetching.wants_check = sync->fetching.wants_check || is_sync;
    sync->lacks_are_stale = true;
}
