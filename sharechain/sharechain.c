#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/limits.h"
#include "sharechain/state.h"

#define WAITING_IDS_REMEMBERED 16384
#define CHEAP_IDS_REMEMBERED   4096

static void wake_for_header(const struct chain_home *home, const struct hash256 *id, bool is_bad)
{
    waiting_wake(home->own, WAIT_HEADER, id, is_bad);
    if (home->other != nullptr)
        waiting_wake(home->other, WAIT_HEADER, id, is_bad);
}

static void on_header_good(void *context, const struct header_node *node)
{
    wake_for_header(context, &node->id, false);
}

static void on_header_invalid(void *context, const struct hash256 *id)
{
    wake_for_header(context, id, true);
}

// Link 0 is virtual (section 1).
static void genesis_init(struct sharechain *chain)
{
    struct link *genesis = memory_new(1, sizeof(*genesis));
    chain->genesis = genesis;
    chain->below = memory_new(1, sizeof(*chain->below));
    genesis->tip = header_chain_anchor(chain->headers);
    genesis->skip_tip_min = link_tip_level(genesis);
    genesis->time = chain->pool->genesis_time;
    genesis->bits = chain->pool->easiest_bits;
    genesis->child_bits = genesis->bits;
    chain->root = genesis;
    best_reset(chain);
}

// The caller must have set env, pool, store, home and headers.
static void chain_init(struct sharechain *chain)
{
    const struct env *env = chain->env;
    chain->queue_last = &chain->queue_first;
    chain->first_header = INT64_MAX;
    chain->fallen_header = INT64_MAX;
    chain->scratch = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    chain->pow_memory = pow_memory_new(chain->pool->chain->pow);
    chain->entries = map_new_of_keyed(env);
    chain->script_indices = map_new(env);
    chain->copies = map_new(env);
    chain->candidates = map_new(env);
    chain->bodies = map_new(env);
    for (size_t i = 0; i < WAIT_KINDS_COUNT; i++)
        chain->waits[i] = map_new(env);
    hash_set_init(&chain->refused, env, LIMIT_VERDICTS_REMEMBERED);
    hash_set_init(&chain->waiting_ids, env, WAITING_IDS_REMEMBERED);
    hash_set_init(&chain->refused_ids, env, LIMIT_VERDICTS_REMEMBERED);
    hash_set_init(&chain->bad_ids, env, LIMIT_VERDICTS_REMEMBERED);
    hash_set_init(&chain->cheap.dropped, env, CHEAP_IDS_REMEMBERED);
    genesis_init(chain);
}

struct sharechain *sharechain_new(const struct env *env, const struct pool *pool,
                                  struct store *store, const struct sharechain_events *events)
{
    struct sharechain *chain = memory_new(1, sizeof(*chain));
    struct chain_home *home = memory_new(1, sizeof(*home));
    struct header_chain_events header_events = {home, on_header_good, on_header_invalid};
    *home = (struct chain_home){.own = chain, .daemon_height = -1};
    tidy_init(&home->tidy);
    home->late_headers = buffer_init(SIZE_MAX);
    chain->env = env;
    chain->pool = pool;
    chain->store = store;
    chain->home = home;
    if (events != nullptr)
        chain->events = *events;
    chain->headers = header_chain_new(env, pool, &header_events);
    header_chain_use_store(chain->headers, store);
    chain_init(chain);
    return chain;
}

struct sharechain *chain_new_beside(const struct sharechain *own)
{
    struct sharechain *chain = memory_new(1, sizeof(*chain));
    chain->env = own->env;
    chain->pool = own->pool;
    chain->store = own->store;
    chain->home = own->home;
    chain->headers = own->headers;
    chain_init(chain);
    return chain;
}

void entry_free(struct sharechain *chain, struct entry *entry)
{
    if (entry->is_candidate)
        candidate_free(chain, map_find(chain->candidates, &entry->id));
    free(entry);
}

void sharechain_free_one(struct sharechain *chain)
{
    size_t cursor = 0;
    void *entry;
    while (chain->sources != nullptr)
        sharechain_forget_source(chain, chain->sources->number);
    while (chain->recent_oldest != nullptr)
        body_entry_free(chain, chain->recent_oldest);
    while ((entry = map_next(chain->entries, &cursor)) != nullptr)
        entry_free(chain, entry);
    map_free(chain->entries);
    for (size_t i = 0; i < WAIT_KINDS_COUNT; i++)
        map_free(chain->waits[i]);
    map_free(chain->copies);
    map_free(chain->candidates);
    map_free(chain->bodies);
    map_free(chain->script_indices);
    hash_set_clear(&chain->refused);
    hash_set_clear(&chain->refused_ids);
    hash_set_clear(&chain->bad_ids);
    hash_set_clear(&chain->waiting_ids);
    hash_set_clear(&chain->cheap.dropped);
    for (size_t i = 0; i < chain->links_count; i++) {
        free(chain->links[i]->credits);
        free(chain->links[i]);
    }
    free(chain->links);
    free(chain->best_chain);
    free(chain->loose);
    free(chain->block_shares.items);
    free(chain->block_shares.newest);
    free(chain->scripts);
    free(chain->free_scripts);
    trust_clear(chain);
    caches_forget(chain);
    buffer_clear(&chain->scratch);
    pow_memory_free(chain->pow_memory);
    free(chain->genesis);
    free(chain->below);
    free(chain);
}

static void entry_remove(struct sharechain *chain, struct entry *entry)
{
    map_remove(chain->entries, &entry->id);
    persist_drop(chain, entry);
    entry_free(chain, entry);
}

// Shares are removed link by link, which roughly follows the order of their records, so a commit
// frees whole pages. In another order, a commit would copy one page for each record, and a nearly
// full disk has no room for that.
bool chain_dismantle(struct sharechain *chain, size_t count_max)
{
    size_t left = count_max, cursor = 0;
    void *entry;
    for (; left > 0 && chain->links_count > 0; left--) {
        struct link *link = chain->links[chain->links_count - 1];
        struct entry *anchored = link->anchored;
        if (anchored != nullptr) {
            link->anchored = anchored->anchored_next;
            entry_remove(chain, anchored);
            continue;
        }
        chain->links_count--;
        free(link->credits);
        free(link);
    }
    // The shares on link 0 and the root's own share have no anchor among those links.
    for (; left > 0 && (entry = map_next(chain->entries, &cursor)) != nullptr; left--)
        entry_remove(chain, entry);
    return left > 0;
}

void sharechain_free(struct sharechain *chain)
{
    if (chain == nullptr)
        return;
    struct chain_home *home = chain->home;
    struct header_chain *headers = chain->headers;
    if (home->other != nullptr)
        sharechain_free_one(home->other);
    tidy_clear(&home->tidy);
    sharechain_free_one(chain);
    header_chain_free(headers);
    free(home->ended_serials);
    buffer_clear(&home->late_headers);
    free(home);
}

// Announcing new valid shares.
//
// A share that cannot be a link is announced at once. Others are announced after the search for
// their body: with the body if they are a link, else without it, and again if they become a link
// later.

static bool is_announcing(const struct sharechain *chain)
{
    return chain->events.share_became_valid != nullptr && !chain->is_loading;
}

static void announce_grain(const struct sharechain *chain, const struct copy *copy)
{
    const struct new_share grain = {
        .id = copy->id,
        .share = copy->share,
        .bytes = copy->bytes,
        .size = copy->size,
        .is_own = copy->source == SHARECHAIN_OWN,
        .is_fetched = copy->is_proven,
    };
    if (is_announcing(chain))
        chain->events.share_became_valid(chain->events.context, &grain);
}

void announce_candidate(const struct sharechain *chain, struct candidate *candidate,
                        const struct body_entry *body)
{
    struct share share;
    if (!is_announcing(chain) || (candidate->is_announced && body == nullptr) ||
        candidate->share == nullptr ||
        !share_decode(chain->pool, candidate->share, candidate->share_size, &share))
        return;
    const struct new_share link = {
        .id = candidate->entry->id,
        .share = &share,
        .bytes = candidate->share,
        .size = candidate->share_size,
        .body = body == nullptr ? nullptr : body->bytes,
        .body_size = body == nullptr ? 0 : body->size,
        .is_own = candidate->source == SHARECHAIN_OWN,
        .is_announced = candidate->is_announced,
        .is_fetched = candidate->is_fetched,
    };
    candidate->is_announced = true;
    chain->events.share_became_valid(chain->events.context, &link);
}

static void copy_hash(struct copy *copy)
{
    copy->object = sha256_once(copy->bytes, copy->size);
    copy->has_object = true;
}

static void share_is_invalid(struct sharechain *chain, struct copy *copy)
{
    if (copy->mint == nullptr) {
        copy_hash(copy);
        hash_set_add(&chain->refused, &copy->object);
        hash_set_add(&chain->refused_ids, &copy->id);
    }
    if (!hash_set_has(&chain->bad_ids, &copy->id))
        return;
    waiting_wake(chain, WAIT_SHARE, &copy->id, true);
    waiting_wake(chain, WAIT_LINK, &copy->id, true);
}

// Every hash commits to a body, so every valid share with enough work may be a link.
static void candidate_start(struct sharechain *chain, const struct copy *copy, struct entry *entry)
{
    struct candidate *candidate = memory_new(1, sizeof(*candidate));
    candidate->waiter.kind = WAITER_CANDIDATE;
    candidate->entry = entry;
    candidate->body_root = copy->share->info.body_root;
    candidate->time = copy->share->info.time;
    candidate->source = copy->source;
    candidate->is_fetched = copy->is_proven;
    if (!chain->is_loading)
        candidate_set_share(candidate, &(struct bytes_view){copy->bytes, copy->size});
    entry->is_candidate = true;
    map_set(chain->candidates, &entry->id, candidate);
    // The body may be large. It is kept only if an object waits for it.
    waiting_add(chain, &candidate->waiter, WAIT_BODY, &candidate->body_root);
    waiting_queue(chain, &candidate->waiter);
}

static void share_is_valid(struct sharechain *chain, const struct copy *copy, struct entry *entry)
{
    persist_share(chain, copy, entry);
    loose_add(chain, entry);
    waiting_wake(chain, WAIT_SHARE, &copy->id, false);
    if (!entry->misses_link) {
        candidate_start(chain, copy, entry);
        return;
    }
    announce_grain(chain, copy);
    waiting_wake(chain, WAIT_LINK, &copy->id, true);
}

static enum verdict copy_check(struct sharechain *chain, struct copy *copy)
{
    struct entry *made;
    enum verdict verdict = share_check(chain, copy, &made);
    if (verdict == VERDICT_INVALID)
        share_is_invalid(chain, copy);
    else if (made != nullptr)
        share_is_valid(chain, copy, made);
    return verdict;
}

static void settle(struct sharechain *chain)
{
    size_t first = chain->links_count;
    struct waiter *waiter;
    while ((waiter = waiting_next(chain)) != nullptr) {
        waiting_cancel(chain, waiter);
        if (waiter->kind == WAITER_CANDIDATE) {
            candidate_check(chain, (struct candidate *)(void *)waiter);
            continue;
        }
        struct waiting_copy *waiting = (struct waiting_copy *)(void *)waiter;
        enum verdict verdict = copy_check(chain, &waiting->copy);
        if (verdict == VERDICT_UNKNOWN || verdict == VERDICT_LATER)
            share_wait(chain, waiting, verdict);
        else
            waiting_copy_free(chain, waiting);
    }
    best_update(chain, first);
    holding_enforce(chain);
}

void sharechain_settle(struct sharechain *chain)
{
    settle(chain);
    // A new header wakes objects of both chains.
    struct sharechain *beside = chain == chain->home->own ? chain->home->other : chain->home->own;
    if (beside != nullptr && beside->queue_first != nullptr)
        settle(beside);
}

// Any peer can produce a large body. It is kept only if a share with a link's work commits to it.
static void add_body(struct sharechain *chain, const uint8_t *bytes, size_t size,
                     struct payer payer)
{
    bool is_kept =
        size <= LIMIT_EARLY_BODY_SIZE || payer.source == SHARECHAIN_OWN || payer.is_proven;
    if (!is_kept) {
        struct hash256 root = body_root(bytes, size);
        is_kept = map_find(chain->waits[WAIT_BODY], &root) != nullptr;
    }
    if (!is_kept)
        return;
    const struct hash256 *root = &body_entry_add(chain, bytes, size, payer)->root;
    const struct wait_list *list = map_find(chain->waits[WAIT_BODY], root);
    bool is_wanted = payer.source == SHARECHAIN_OWN || payer.is_proven;
    for (struct wait *wait = list != nullptr && is_wanted ? list->first : nullptr; wait != nullptr;
         wait = wait->list_next) {
        struct candidate *candidate = (struct candidate *)(void *)wait->waiter;
        candidate->is_wanted = true;
        // Gossip may have brought the share alone, before sync fetched its chain.
        candidate->is_fetched = candidate->is_fetched || payer.is_proven;
    }
    waiting_wake(chain, WAIT_BODY, root, false);
}

void sharechain_add_proven_body(struct sharechain *chain, const uint8_t *bytes, size_t size,
                                uint32_t source)
{
    add_body(chain, bytes, size, (struct payer){source, true});
    sharechain_settle(chain);
}

void sharechain_add_body(struct sharechain *chain, const uint8_t *bytes, size_t size,
                         uint32_t source)
{
    add_body(chain, bytes, size, (struct payer){source, false});
    sharechain_settle(chain);
}

// True if `object` is the hash of the entry's stored bytes. The stored bytes are hashed only when a
// second copy arrives. Comparing 64 bits suffices, because an altered copy that matches them is
// neither stored nor relayed.
static bool is_object_of(const struct sharechain *chain, struct entry *entry,
                         const struct hash256 *object)
{
    if (!entry->has_object) {
        struct buffer buffer = BUFFER_ON_STACK(SHARE_SIZE_MAX);
        if (sharechain_share_bytes(chain, &entry->id, &buffer) != FOUND_YES)
            return false; // the copy is then checked like a new one
        entry->has_object = true;
        struct hash256 hash = sha256_once(buffer.data, buffer.size);
        memcpy(&entry->object, hash.bytes, sizeof(entry->object));
    }
    return memcmp(&entry->object, object->bytes, sizeof(entry->object)) == 0;
}

static enum verdict verdict_of_object(const struct sharechain *chain, const struct hash256 *object,
                                      const struct hash256 *id)
{
    struct entry *entry = map_find(chain->entries, id);
    if (entry != nullptr && is_object_of(chain, entry, object))
        return VERDICT_VALID;
    return hash_set_has(&chain->refused, object) ? VERDICT_INVALID : VERDICT_UNKNOWN;
}

// Bytes can only be known under a known id, so most copies need not be hashed.
static bool is_id_known(const struct sharechain *chain, const struct hash256 *id)
{
    return map_find(chain->entries, id) != nullptr || hash_set_has(&chain->refused_ids, id) ||
           hash_set_has(&chain->waiting_ids, id);
}

// Checks a share from a peer or the disk. The copy is kept only if it has to wait.
static enum verdict copy_add(struct sharechain *chain, struct copy *copy, const struct hash256 *pow)
{
    if (is_id_known(chain, &copy->id)) {
        copy_hash(copy);
        enum verdict known = verdict_of_object(chain, &copy->object, &copy->id);
        struct waiting_copy *waiting = map_find(chain->copies, &copy->object);
        if (known != VERDICT_UNKNOWN)
            return known;
        if (waiting != nullptr && (waiting->copy.is_proven || !copy->is_proven))
            return known;
        // A proven chain needs this copy, so it must not be dropped with those of its first sender.
        if (waiting != nullptr)
            waiting_copy_free(chain, waiting);
    }
    if (pow != nullptr)
        copy->pow = *pow;
    else if (chain->pool->chain->pow == POW_SHA256D)
        copy->pow = copy->id; // the hash of the same header
    else
        pow_hash(chain->pow_memory, copy->share->header, &copy->pow);
    enum verdict verdict = copy_check(chain, copy);
    // A share from the store never waits for a missing object. It was stored after all shares that
    // it needs, so it would wait for ever.
    if (verdict != VERDICT_LATER && (verdict != VERDICT_UNKNOWN || chain->is_loading))
        return verdict;
    copy_hash(copy);
    if (map_find(chain->copies, &copy->object) == nullptr)
        share_wait(chain, waiting_copy_new(chain, copy), verdict);
    return VERDICT_UNKNOWN;
}

static enum verdict share_add(struct sharechain *chain, const struct share_arrival *arrival)
{
    struct share decoded;
    if (arrival->share == nullptr &&
        !share_decode(chain->pool, arrival->bytes, arrival->size, &decoded))
        return VERDICT_INVALID;
    struct copy copy = {
        .share = arrival->share != nullptr ? arrival->share : &decoded,
        .bytes = arrival->bytes,
        .size = arrival->size,
        .mint = arrival->mint,
        .source = arrival->source,
        .is_proven = arrival->is_sync,
    };
    if (arrival->id != nullptr)
        copy.id = *arrival->id;
    else
        copy.id = header_id(copy.share->header);
    if (arrival->mint == nullptr)
        return copy_add(chain, &copy, arrival->pow);
    // A share of this node's own mint never waits, because the mint's anchor and prev are present.
    assert(arrival->pow != nullptr);
    copy.pow = *arrival->pow;
    return copy_check(chain, &copy);
}

enum verdict sharechain_add_share(struct sharechain *chain, const struct share_arrival *arrival)
{
    enum verdict verdict = share_add(chain, arrival);
    // The body may belong to another copy, even if this one is invalid.
    if (arrival->body != nullptr)
        add_body(chain, arrival->body, arrival->body_size,
                 (struct payer){arrival->source, arrival->is_sync});
    sharechain_settle(chain);
    return verdict;
}

enum verdict sharechain_share_verdict(const struct sharechain *chain, const struct hash256 *id,
                                      const uint8_t *bytes, size_t size)
{
    if (!is_id_known(chain, id))
        return VERDICT_UNKNOWN;
    struct hash256 object = sha256_once(bytes, size);
    return verdict_of_object(chain, &object, id);
}

enum verdict sharechain_link_verdict(const struct sharechain *chain, const struct hash256 *id,
                                     bool *misses_link)
{
    const struct entry *entry = map_find(chain->entries, id);
    if (misses_link != nullptr)
        *misses_link = entry != nullptr && entry->misses_link;
    return link_verdict(chain, id);
}

bool sharechain_has_share(const struct sharechain *chain, const struct hash256 *id)
{
    return map_find(chain->entries, id) != nullptr;
}

uint64_t sharechain_pending_bytes(const struct sharechain *chain)
{
    return chain->store == nullptr ? 0 : store_pending_bytes(chain->store);
}

bool sharechain_disk_is_silent(const struct sharechain *chain)
{
    return chain->store != nullptr && store_is_silent(chain->store);
}

const struct pool *sharechain_pool(const struct sharechain *chain)
{
    return chain->pool;
}

struct header_chain *sharechain_headers(const struct sharechain *chain)
{
    return chain->headers;
}
