// Objects that refer to missing ones. They arrive in any order, and verdicts must not depend on it.
//
// A waiting object is in one list per missing id. When that id is checked, the objects that wait
// for nothing else are checked again; if it is invalid, all of them are. Checks run from a queue,
// not by recursion, so a chain of a million orphans needs no stack.
//
// Waiting bytes are charged to their source. Above the limit, the source with most bytes loses its
// oldest object. Verdicts on copies are remembered by the hash of their bytes (struct hash_set): a
// forgotten one is checked again.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/limits.h"
#include "sharechain/state.h"

#define RECENT_BODIES_MAX 1024
#define WAITS_COST        384 // bytes charged for the ids that a copy waits for

static struct wait_list *wait_list_get(struct sharechain *chain, enum wait_kind kind,
                                       const struct hash256 *key)
{
    struct wait_list *list = map_find(chain->waits[kind], key);
    if (list != nullptr)
        return list;
    list = memory_new(1, sizeof(*list));
    list->key = *key;
    list->kind = kind;
    map_set(chain->waits[kind], key, list);
    return list;
}

void waiting_add(struct sharechain *chain, struct waiter *waiter, enum wait_kind kind,
                 const struct hash256 *key)
{
    struct wait *wait = memory_new(1, sizeof(*wait));
    struct wait_list *list = wait_list_get(chain, kind, key);
    wait->list = list;
    wait->waiter = waiter;
    wait->list_next = list->first;
    wait->list_back = &list->first;
    if (list->first != nullptr)
        list->first->list_back = &wait->list_next;
    list->first = wait;
    wait->waiter_next = waiter->waits;
    wait->waiter_back = &waiter->waits;
    if (waiter->waits != nullptr)
        waiter->waits->waiter_back = &wait->waiter_next;
    waiter->waits = wait;
}

// All objects that wait for the disk are in one list.
static const struct hash256 disk_key = {};

void waiting_add_disk(struct sharechain *chain, struct waiter *waiter)
{
    waiting_add(chain, waiter, WAIT_DISK, &disk_key);
}

bool sharechain_awaits_disk(const struct sharechain *chain)
{
    const struct chain_home *home = chain->home;
    return home->late_headers.size > 0 || map_count(home->own->waits[WAIT_DISK]) > 0 ||
           (home->other != nullptr && map_count(home->other->waits[WAIT_DISK]) > 0);
}

void sharechain_retry(struct sharechain *chain)
{
    struct chain_home *home = chain->home;
    struct buffer headers = home->late_headers;
    home->late_headers = buffer_init(SIZE_MAX);
    sharechain_add_daemon_headers(home->own, headers.data, headers.size / HEADER_SIZE);
    buffer_clear(&headers);
    waiting_wake(home->own, WAIT_DISK, &disk_key, false);
    if (home->other != nullptr)
        waiting_wake(home->other, WAIT_DISK, &disk_key, false);
    sharechain_settle(home->own);
}

static void wait_unlink(struct wait *wait)
{
    *wait->list_back = wait->list_next;
    if (wait->list_next != nullptr)
        wait->list_next->list_back = wait->list_back;
    *wait->waiter_back = wait->waiter_next;
    if (wait->waiter_next != nullptr)
        wait->waiter_next->waiter_back = wait->waiter_back;
    free(wait);
}

static void wait_list_free_if_empty(struct sharechain *chain, struct wait_list *list)
{
    if (list->first != nullptr)
        return;
    map_remove(chain->waits[list->kind], &list->key);
    free(list);
}

void waiting_cancel(struct sharechain *chain, struct waiter *waiter)
{
    while (waiter->waits != nullptr) {
        struct wait_list *list = waiter->waits->list;
        wait_unlink(waiter->waits);
        wait_list_free_if_empty(chain, list);
    }
}

void waiting_queue(struct sharechain *chain, struct waiter *waiter)
{
    if (waiter->is_queued)
        return;
    waiter->is_queued = true;
    waiter->queue_next = nullptr;
    *chain->queue_last = waiter;
    chain->queue_last = &waiter->queue_next;
}

struct waiter *waiting_next(struct sharechain *chain)
{
    struct waiter *waiter = chain->queue_first;
    if (waiter == nullptr)
        return nullptr;
    chain->queue_first = waiter->queue_next;
    if (chain->queue_first == nullptr)
        chain->queue_last = &chain->queue_first;
    waiter->is_queued = false;
    return waiter;
}

void waiting_wake(struct sharechain *chain, enum wait_kind kind, const struct hash256 *key,
                  bool is_bad)
{
    struct wait_list *list = map_find(chain->waits[kind], key);
    if (list == nullptr)
        return;
    while (list->first != nullptr) {
        struct waiter *waiter = list->first->waiter;
        wait_unlink(list->first);
        if (is_bad || waiter->waits == nullptr)
            waiting_queue(chain, waiter);
    }
    wait_list_free_if_empty(chain, list);
}

static struct source *source_get(struct sharechain *chain, struct payer payer)
{
    for (struct source *source = chain->sources; source != nullptr; source = source->next) {
        if (source->number == payer.source && source->is_proven == payer.is_proven)
            return source;
    }
    struct source *source = memory_new(1, sizeof(*source));
    source->number = payer.source;
    source->is_proven = payer.is_proven;
    source->next = chain->sources;
    chain->sources = source;
    return source;
}

static void source_free_if_empty(struct sharechain *chain, struct source *source)
{
    if (source->oldest != nullptr)
        return;
    for (struct source **at = &chain->sources; *at != nullptr; at = &(*at)->next) {
        if (*at != source)
            continue;
        *at = source->next;
        free(source);
        return;
    }
}

static void holding_add(struct sharechain *chain, struct holding *holding, struct payer payer,
                        size_t bytes)
{
    struct source *source = source_get(chain, payer);
    holding->bytes = bytes;
    holding->source = source;
    holding->older = source->newest;
    holding->newer = nullptr;
    if (source->newest != nullptr)
        source->newest->newer = holding;
    else
        source->oldest = holding;
    source->newest = holding;
    source->bytes += bytes;
    chain->held_bytes += bytes;
}

static void holding_remove(struct sharechain *chain, struct holding *holding)
{
    struct source *source = holding->source;
    if (holding->older != nullptr)
        holding->older->newer = holding->newer;
    else
        source->oldest = holding->newer;
    if (holding->newer != nullptr)
        holding->newer->older = holding->older;
    else
        source->newest = holding->older;
    source->bytes -= holding->bytes;
    chain->held_bytes -= holding->bytes;
    holding->source = nullptr;
    source_free_if_empty(chain, source);
}

static void holding_drop(struct sharechain *chain, struct holding *holding)
{
    if (holding->is_body)
        body_entry_free(chain, (struct body_entry *)(void *)holding);
    else
        waiting_copy_free(chain, holding_copy(holding));
}

// Own objects are limited by the node's own work. Only those of peers are dropped.
static struct source *most_expensive_source(struct sharechain *chain)
{
    struct source *worst = nullptr;
    for (struct source *source = chain->sources; source != nullptr; source = source->next) {
        if (source->number == SHARECHAIN_OWN)
            continue;
        if (worst == nullptr || source->bytes > worst->bytes)
            worst = source;
    }
    return worst;
}

void holding_enforce(struct sharechain *chain)
{
    for (const struct source *source = chain->sources; source != nullptr; source = source->next) {
        size_t most = source->is_proven ? LIMIT_PROVEN_SOURCE_BYTES : LIMIT_PENDING_SOURCE_BYTES;
        // Keep the newest object, so that a body larger than the whole limit can still complete
        // its link.
        while (source->number != SHARECHAIN_OWN && source->bytes > most &&
               source->oldest != source->newest)
            holding_drop(chain, source->oldest);
    }
    while (chain->held_bytes > LIMIT_PENDING_BYTES) {
        struct source *worst = most_expensive_source(chain);
        if (worst == nullptr)
            return;
        holding_drop(chain, worst->oldest);
    }
}

static void source_drop(struct sharechain *chain, const struct source *source)
{
    while (source->oldest->newer != nullptr)
        holding_drop(chain, source->oldest);
    holding_drop(chain, source->oldest); // the last one frees the source
}

void sharechain_forget_source(struct sharechain *chain, uint32_t number)
{
    struct source *next;
    for (struct source *source = chain->sources; source != nullptr; source = next) {
        next = source->next;
        if (source->number == number)
            source_drop(chain, source);
    }
}

void sharechain_forget_proven(struct sharechain *chain)
{
    struct source *next;
    for (struct source *source = chain->sources; source != nullptr; source = next) {
        next = source->next;
        if (source->is_proven)
            source_drop(chain, source);
    }
}

struct waiting_copy *waiting_copy_new(struct sharechain *chain, const struct copy *copy)
{
    assert(copy->mint == nullptr && copy->has_object);
    struct waiting_copy *waiting = memory_new(1, sizeof(*waiting) + copy->size);
    waiting->waiter.kind = WAITER_COPY;
    waiting->share = *copy->share;
    waiting->copy = *copy;
    waiting->copy.share = &waiting->share;
    waiting->copy.bytes = waiting->bytes;
    memcpy(waiting->bytes, copy->bytes, copy->size);
    map_set(chain->copies, &copy->object, waiting);
    struct payer payer = {copy->source, copy->is_proven};
    holding_add(chain, &waiting->holding, payer, sizeof(*waiting) + copy->size + WAITS_COST);
    return waiting;
}

void waiting_copy_free(struct sharechain *chain, struct waiting_copy *waiting)
{
    assert(!waiting->waiter.is_queued);
    waiting_cancel(chain, &waiting->waiter);
    holding_remove(chain, &waiting->holding);
    map_remove(chain->copies, &waiting->copy.object);
    free(waiting);
}

static void recent_remove(struct sharechain *chain, struct body_entry *body)
{
    if (body->recent_next != nullptr)
        body->recent_next->recent_previous = body->recent_previous;
    else
        chain->recent_newest = body->recent_previous;
    if (body->recent_previous != nullptr)
        body->recent_previous->recent_next = body->recent_next;
    else
        chain->recent_oldest = body->recent_next;
    chain->recent_count--;
}

struct body_entry *body_entry_add(struct sharechain *chain, const uint8_t *bytes, size_t size,
                                  struct payer payer)
{
    struct hash256 root = body_root(bytes, size);
    struct body_entry *body = map_find(chain->bodies, &root);
    if (body != nullptr)
        return body;
    struct body decoded;
    bool is_bad = !body_decode(bytes, size, chain->pool->body_grains_max, &decoded);
    size_t kept = is_bad ? 0 : size;
    body = memory_new(1, sizeof(*body) + kept);
    body->holding.is_body = true;
    body->root = root;
    body->size = kept;
    if (kept > 0)
        memcpy(body->bytes, bytes, kept);
    map_set(chain->bodies, &root, body);
    holding_add(chain, &body->holding, payer, sizeof(*body) + kept);
    return body;
}

void recent_bodies_enforce(struct sharechain *chain)
{
    while (chain->recent_count > RECENT_BODIES_MAX) {
        assert(chain->recent_oldest != nullptr);
        body_entry_free(chain, chain->recent_oldest);
    }
}

// Keeps bodies of recent links, because competing links often share one; no source is charged for
// them. During loading all are kept: the store returns each body once, for every link that uses it.
void body_entry_mark_used(struct sharechain *chain, struct body_entry *body)
{
    if (body->is_used)
        return;
    body->is_used = true;
    holding_remove(chain, &body->holding);
    body->recent_previous = chain->recent_newest;
    body->recent_next = nullptr;
    if (chain->recent_newest != nullptr)
        chain->recent_newest->recent_next = body;
    else
        chain->recent_oldest = body;
    chain->recent_newest = body;
    chain->recent_count++;
    if (!chain->is_loading)
        recent_bodies_enforce(chain);
}

void body_entry_free(struct sharechain *chain, struct body_entry *body)
{
    if (body->is_used)
        recent_remove(chain, body);
    else
        holding_remove(chain, &body->holding);
    map_remove(chain->bodies, &body->root);
    free(body);
}
