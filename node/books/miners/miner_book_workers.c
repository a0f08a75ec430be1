// The workers in the book of miners. The table finds them by address and name. Lists keep them in
// the order of their names and in the order in which they are forgotten.
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/script.h"
#include "node/books/miners/miner_book_parts.h"
#include "node/books/miners/worker_group.h"

static void open_links(struct worker *worker)
{
    if (worker->links == nullptr)
        worker->links = memory_new(1, sizeof(*worker->links));
}

static void release_links(struct worker *worker)
{
    if (worker->connections == 0 || worker->is_proxied)
        return;
    free(worker->links);
    worker->links = nullptr;
}

static void idle_add(struct miner_book *book, struct worker *worker)
{
    open_links(worker);
    TAILQ_INSERT_TAIL(&worker->group->idle, worker, links->idle);
    if (worker->origin == ORIGIN_GUEST)
        TAILQ_INSERT_TAIL(&book->idle_guests, worker, links->idle_guest);
}

// Also cancels a pending removal of the worker.
static void idle_remove(struct miner_book *book, struct worker *worker)
{
    book->removed_count -= worker->is_removed ? 1 : 0;
    worker->is_removed = false;
    TAILQ_REMOVE(&worker->group->idle, worker, links->idle);
    if (worker->origin == ORIGIN_GUEST)
        TAILQ_REMOVE(&book->idle_guests, worker, links->idle_guest);
}

void worker_set_origin(struct miner_book *book, struct worker *worker, enum miner_origin origin)
{
    if (worker->origin == origin)
        return;
    if (worker->connections == 0)
        idle_remove(book, worker);
    book->guest_workers_count -= worker->origin == ORIGIN_GUEST ? 1 : 0;
    book->guest_workers_count += origin == ORIGIN_GUEST ? 1 : 0;
    worker->origin = origin & 3u;
    if (worker->connections == 0)
        idle_add(book, worker);
}

static void neighbor_add(struct worker *worker)
{
    if (worker->host == nullptr)
        return;
    struct worker_list *list =
        worker->connections > 0 ? &worker->host->present : &worker->host->absent;
    LIST_INSERT_HEAD(list, worker, neighbor);
}

static void neighbor_remove(const struct worker *worker)
{
    if (worker->host != nullptr)
        LIST_REMOVE(worker, neighbor);
}

// Finds or adds the host for a connection's IP address. Returns nullptr for loopback, because many
// miners can share that address.
static struct worker_host *get_host(struct miner_book *book, const struct worker *worker,
                                    const char *address)
{
    const char *port = address == nullptr ? nullptr : strrchr(address, ':');
    char text[MINER_NAME_SIZE];
    if (port == nullptr || strncmp(address, "127.", 4) == 0 || strncmp(address, "[::1]", 5) == 0)
        return nullptr;
    snprintf(text, sizeof(text), "%.*s", (int)(port - address), address);
    const struct stored_key bytes = stored_key_of(&worker->group->payout, text);
    uint64_t key = map_number_of(book->hosts, bytes.bytes, bytes.size);
    struct worker_host *host = map_find_number(book->hosts, key);
    if (host != nullptr)
        return host;
    host = memory_new(1, sizeof(*host));
    host->key = key;
    map_set_number(book->hosts, key, host);
    return host;
}

static void release_host(struct miner_book *book, struct worker_host *host)
{
    if (host == nullptr || !LIST_EMPTY(&host->present) || !LIST_EMPTY(&host->absent))
        return;
    map_remove_number(book->hosts, host->key);
    free(host);
}

struct worker *miner_book_worker(const struct miner_book *book, const struct script *payout,
                                 const char *name)
{
    const struct work_address *address = work_table_find_address(&book->days->table, payout);
    const struct work_entry *entry =
        address == nullptr ? nullptr : work_address_find(address, name);
    return entry == nullptr ? nullptr : entry->worker;
}

void worker_begin(struct worker *worker, struct now now)
{
    worker->mining_since = now.wall;
    worker_pace_restart(&worker->pace, now);
}

static void worker_free(struct miner_book *book, struct worker *worker)
{
    worker_facts_set(book->facts, &worker->facts, nullptr);
    free(worker->tally.carried);
    free(worker->links);
    free(worker);
}

void worker_forget(struct miner_book *book, struct worker *worker)
{
    miner_book_drop_worker(book, worker);
    worker_leave_proxy(worker);
    worker_leave_counts(book, worker);
    book->guest_workers_count -= worker->origin == ORIGIN_GUEST ? 1 : 0;
    worker_order_remove(&worker->group->workers, worker);
    worker_order_remove(&book->workers, worker);
    if (worker->connections == 0)
        idle_remove(book, worker);
    neighbor_remove(worker);
    release_host(book, worker->host);
    work_days_release(book->days, worker->entry, worker->is_saved);
    worker_free(book, worker);
}

bool miner_book_forget_removed(struct miner_book *book)
{
    struct worker *found[FORGOTTEN_AT_ONCE];
    struct worker_walk walk = worker_order_walk(&book->workers, 0);
    size_t count = 0;
    while (count < book->removed_count && count < FORGOTTEN_AT_ONCE) {
        found[count] = worker_order_next(&walk);
        count += found[count]->is_removed ? 1 : 0;
    }
    for (size_t i = 0; i < count; i++)
        worker_forget(book, found[i]);
    if (count > 0) // Without the flush, a crash brings them back.
        book->removal_sequence = store_flush(book->options.store);
    return book->removed_count > 0;
}

uint64_t miner_book_removal_sequence(const struct miner_book *book)
{
    return book->removed_count > 0 ? UINT64_MAX : book->removal_sequence;
}

size_t miner_book_remove(struct miner_book *book, const struct script *payout, const char *name,
                         struct now now)
{
    struct payout_group *group = miner_book_group(book, payout);
    const struct worker *named = name == nullptr ? nullptr : miner_book_worker(book, payout, name);
    size_t removed = 0;
    if (group == nullptr)
        return 0;
    struct worker_walk walk = worker_order_walk(&group->workers, 0);
    for (struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;) {
        if ((name != nullptr && worker != named) || worker_connections(worker, now) > 0)
            continue;
        book->removed_count += worker->is_removed ? 0 : 1;
        worker->is_removed = true;
        removed++;
    }
    if (removed > 0 && !group->is_evicted) {
        group_drop_best(book, group, nullptr);
        miner_book_keep_group(book, group, now);
    }
    miner_book_forget_removed(book);
    return removed;
}

static bool forget_idlest_guest(struct miner_book *book)
{
    if (TAILQ_EMPTY(&book->idle_guests))
        return false;
    worker_forget(book, TAILQ_FIRST(&book->idle_guests));
    return true;
}

// Takes one connected guest's worker from its sessions, which then count only for their address.
static void release_guest(struct miner_book *book, struct now now)
{
    struct worker *guest = nullptr;
    struct session_owner *owner;
    for (size_t cursor = 0; (owner = map_next(book->sessions, &cursor)) != nullptr;) {
        if (guest == nullptr && owner->worker != nullptr && owner->worker->origin == ORIGIN_GUEST)
            guest = owner->worker;
        if (guest == nullptr || owner->worker != guest)
            continue;
        bool is_last = guest->connections == 1;
        owner->worker = nullptr;
        worker_leave(book, guest, now); // may free the worker with its last connection
        if (is_last)
            return;
    }
}

// The worker that has been idle longest, weighted by the size of its address. Thus a farm's
// abandoned address makes room for its new one, and invented names displace mostly each other.
static struct worker *find_idlest(const struct miner_book *book, struct now now)
{
    struct worker *idlest = nullptr;
    double most = 0;
    for (size_t i = 0; i < book->groups_count; i++) {
        struct worker *worker = TAILQ_FIRST(&book->groups[i]->idle);
        if (worker == nullptr)
            continue;
        double idle_ms = fmax((double)now.wall.ms - (double)worker->seen_at.ms, 1);
        double weight = idle_ms * (double)book->groups[i]->workers.count;
        if (weight > most) {
            most = weight;
            idlest = worker;
        }
    }
    return idlest;
}

static bool make_room(struct miner_book *book, struct now now)
{
    if (book->guest_workers_count > 0 && TAILQ_EMPTY(&book->idle_guests))
        release_guest(book, now);
    if (book->workers.count < book->options.workers_max || forget_idlest_guest(book))
        return true;
    struct worker *idlest = find_idlest(book, now);
    miner_book_left_out(book, idlest == nullptr ? now.wall : idlest->seen_at, now);
    if (idlest != nullptr)
        worker_forget(book, idlest);
    return idlest != nullptr;
}

struct worker *group_load_worker(struct miner_book *book, struct payout_group *group,
                                 const char *name, struct now now)
{
    struct worker *worker = memory_new(1, sizeof(*worker));
    worker->entry = work_address_get(group->address, name);
    worker->entry->worker = worker;
    worker_facts_set(book->facts, &worker->facts, &(struct worker_facts){.device = ""});
    worker->has_separator = worker->entry->name[worker_group_size(worker->entry->name, 0)] != '\0';
    worker->group = group;
    worker->seen_at = now.wall;
    worker->silent_since = now.mono;
    worker_begin(worker, now);
    rate_init(&worker->tally.rate, now.mono);
    worker_enter_counts(book, worker);
    worker_order_add(&group->workers, worker);
    worker_order_add(&book->workers, worker);
    idle_add(book, worker);
    return worker;
}

static bool find_room(struct miner_book *book, enum miner_origin origin, struct now now)
{
    bool has_room = book->workers.count < book->options.workers_max;
    if (origin != ORIGIN_GUEST)
        return has_room || make_room(book, now);
    return (has_room && book->guest_workers_count < book->options.workers_max / 2) ||
           forget_idlest_guest(book);
}

// Names are public. A guest with the name of one of the owner's workers could hide its failure, or
// raise a false alarm.
static bool is_reserved(const struct worker *worker, struct now now)
{
    return worker->origin == ORIGIN_OWNER &&
           (worker->connections > 0 || now.wall.ms - worker->seen_at.ms < WORKER_INACTIVE_MS);
}

// A worker that leaves without a share is forgotten, but its address stays. The time since then
// would make the address seem slower than its only worker.
static void restart_unused_rates(struct payout_group *group, struct now now)
{
    if (group->workers.count > 0 || group->tally.work_accepted > 0)
        return;
    rate_init(&group->tally.rate, now.mono);
    rate_init(&group->foreign_rate, now.mono);
}

struct worker *group_claim_worker(struct miner_book *book, const struct session_owner *owner,
                                  const char *name, bool may_add, struct now now)
{
    struct worker *worker = miner_book_worker(book, &owner->group->payout, name);
    if (worker == nullptr && may_add && find_room(book, owner->origin, now)) {
        restart_unused_rates(owner->group, now);
        worker = group_load_worker(book, owner->group, name, now);
        work_days_see_time(book->days, now);
        worker->first_day = (uint16_t)(book->days->merge.period / CHART_DAY_STEPS);
    }
    if (worker == nullptr || (owner->origin == ORIGIN_GUEST && is_reserved(worker, now)))
        return nullptr;
    worker->is_changed |= worker->origin != owner->origin; // also true for a new worker
    worker_set_origin(book, worker, owner->origin);
    return worker;
}

// Returns the list's only worker that was seen after `since`; nullptr if there are none or several.
static struct worker *only_one(const struct worker_list *list, struct wall_time since)
{
    struct worker *first = LIST_FIRST(list);
    const struct worker *second = first == nullptr ? nullptr : LIST_NEXT(first, neighbor);
    bool is_alone = second == nullptr || second->seen_at.ms <= since.ms;
    return first != nullptr && first->seen_at.ms > since.ms && is_alone ? first : nullptr;
}

// The records are put at once, because the log of work has these shares under the old name.
static void inherit(const struct miner_book *book, struct worker *heir, const struct worker *old,
                    struct now now)
{
    struct best_shares *best = heir->group->best;
    for (size_t verdict = 0; verdict < STRATUM_VERDICTS_COUNT; verdict++)
        tally_count(&heir->tally, verdict, tally_shares(&old->tally, verdict));
    if (old->tally.best_difficulty > heir->tally.best_difficulty) {
        heir->tally.best_difficulty = old->tally.best_difficulty;
        heir->tally.best_at = old->tally.best_at;
    }
    for (size_t i = 0; best != nullptr && i < best->count; i++) {
        char *name = best->items[i].worker;
        if (strcmp(name, old->entry->name) == 0)
            snprintf(name, sizeof(best->items[i].worker), "%s", heir->entry->name);
    }
    miner_book_keep_worker(book, heir, now);
    if (!heir->group->is_evicted)
        miner_book_keep_group(book, heir->group, now);
}

// A renamed device comes back as a new worker from the same IP address. Its old name would count as
// away, so it is forgotten. Several devices behind one router cannot be told apart and keep their
// names.
static void forget_renamed(struct miner_book *book, const struct worker_host *host, struct now now)
{
    if (host == nullptr)
        return;
    struct worker *fresh = only_one(&host->present, (struct wall_time){INT64_MIN});
    struct worker *old = only_one(&host->absent, (struct wall_time){now.wall.ms - WORKER_AWAY_MS});
    if (fresh != nullptr && old != nullptr && old->origin == fresh->origin &&
        strcmp(old->facts->device, fresh->facts->device) == 0 &&
        fresh->tally.rate.started.ms >= old->silent_since.ms) {
        inherit(book, fresh, old, now);
        worker_forget(book, old);
    }
}

void miner_book_forget_inactive(struct miner_book *book, struct now now)
{
    int64_t limit_ms = book_clock_reached(book->options.clock, now).ms - WORKER_FORGOTTEN_MS;
    size_t left = FORGOTTEN_AT_ONCE;
    for (size_t i = 0; i < book->groups_count; i++) {
        struct worker *idlest = TAILQ_FIRST(&book->groups[i]->idle);
        for (; left > 0 && idlest != nullptr && idlest->seen_at.ms <= limit_ms; left--) {
            worker_forget(book, idlest);
            idlest = TAILQ_FIRST(&book->groups[i]->idle);
        }
    }
}

void worker_arrive(struct miner_book *book, struct worker *worker, const char *address,
                   struct now now)
{
    struct worker_host *before = worker->host;
    if (worker->connections == 0)
        idle_remove(book, worker);
    neighbor_remove(worker);
    worker->connections++;
    release_links(worker);
    miner_book_see(book, &worker->seen_at, now);
    worker->is_changed = true;
    worker->host = get_host(book, worker, address);
    neighbor_add(worker);
    worker_recount(book, worker, now);
    if (before != worker->host)
        release_host(book, before);
    forget_renamed(book, worker->host, now);
}

void worker_leave(struct miner_book *book, struct worker *worker, struct now now)
{
    neighbor_remove(worker);
    worker->connections--;
    miner_book_see(book, &worker->seen_at, now);
    worker->is_changed = true;
    neighbor_add(worker);
    worker_recount(book, worker, now);
    if (worker->connections == 0)
        idle_add(book, worker);
    // Connections are cheap to make, so names without accepted work are not saved.
    if (worker->connections == 0 && worker->speed <= 0 && worker->tally.work_accepted <= 0 &&
        worker->tally.best_difficulty <= 0)
        worker_forget(book, worker);
    else
        forget_renamed(book, worker->host, now);
}

void worker_leave_proxy(struct worker *worker)
{
    if (!worker->is_proxied)
        return;
    LIST_REMOVE(worker, links->proxied);
    worker->is_proxied = false;
    release_links(worker);
}

void worker_join_proxy(struct miner_book *book, struct worker *worker, struct session_owner *owner,
                       struct now now)
{
    if (!worker->is_proxied || worker->links->proxy.number != owner->channel.number) {
        worker_leave_proxy(worker);
        open_links(worker);
        worker->is_proxied = true;
        worker->links->proxy = owner->channel;
        LIST_INSERT_HEAD(&owner->proxied, worker, links->proxied);
    }
    miner_book_see(book, &worker->seen_at, now);
    if (worker->connections > 0)
        return;
    idle_remove(book, worker);
    idle_add(book, worker);
}

static int compare_seen(const void *a, const void *b)
{
    const struct worker *left = *(struct worker *const *)a, *right = *(struct worker *const *)b;
    return left->seen_at.ms < right->seen_at.ms ? -1 : left->seen_at.ms > right->seen_at.ms;
}

void miner_book_settle(struct miner_book *book, struct now now)
{
    size_t count = book->workers.count;
    struct worker **sorted = memory_new(count, sizeof(struct worker *));
    struct worker_walk walk = worker_order_walk(&book->workers, 0);
    for (size_t i = 0; i < count; i++)
        sorted[i] = worker_order_next(&walk);
    qsort(sorted, count, sizeof(struct worker *), compare_seen);
    for (size_t i = 0; i < count; i++) {
        idle_remove(book, sorted[i]);
        idle_add(book, sorted[i]);
        worker_recount(book, sorted[i], now);
    }
    free(sorted);
    while (book->workers.count > book->options.workers_max && make_room(book, now))
        continue;
}

void miner_book_clear_workers(struct miner_book *book)
{
    struct worker_walk walk = worker_order_walk(&book->workers, 0);
    for (struct worker *worker; (worker = worker_order_next(&walk)) != nullptr;)
        worker_free(book, worker);
    worker_order_clear(&book->workers);
}
