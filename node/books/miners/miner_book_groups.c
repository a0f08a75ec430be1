// The payout addresses in the book of miners; a *group* is an address with its workers. At the
// limit, a new address replaces an idle one, and those of guests go first.
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/books/miners/miner_book_parts.h"

struct payout_group *miner_book_group(const struct miner_book *book, const struct script *payout)
{
    const struct work_address *address = work_table_find_address(&book->days->table, payout);
    return address == nullptr ? nullptr : address->group;
}

size_t miner_book_find_aux_only(const struct miner_book *book, const struct script *payout)
{
    size_t i = 0;
    while (i < book->aux_only_count && !script_equal(&book->aux_only[i], payout))
        i++;
    return i;
}

struct payout_group *group_new(struct now now)
{
    struct payout_group *group = memory_new(1, sizeof(*group));
    group->seen_at = now.wall;
    rate_init(&group->tally.rate, now.mono);
    rate_init(&group->foreign_rate, now.mono);
    TAILQ_INIT(&group->idle);
    return group;
}

void group_free(struct payout_group *group)
{
    free(group->best);
    free(group->parts);
    free(group->hour.steps);
    free(group->tally.carried);
    worker_order_clear(&group->workers);
    free(group);
}

static struct group_list *idle_list_of(struct miner_book *book, const struct payout_group *group)
{
    return group->origin == ORIGIN_GUEST ? &book->idle_guest_groups : &book->idle_groups;
}

// The head of a list is dropped first, so a guest's address without work goes there.
static void add_idle_group(struct miner_book *book, struct payout_group *group)
{
    struct group_list *list = idle_list_of(book, group);
    if (group->origin == ORIGIN_GUEST && group->tally.work_accepted <= 0)
        TAILQ_INSERT_HEAD(list, group, entry);
    else
        TAILQ_INSERT_TAIL(list, group, entry);
}

void group_set_origin(struct miner_book *book, struct payout_group *group, enum miner_origin origin)
{
    if (group->connections == 0)
        TAILQ_REMOVE(idle_list_of(book, group), group, entry);
    book->guest_groups_count -= group->origin == ORIGIN_GUEST ? 1 : 0;
    book->guest_groups_count += origin == ORIGIN_GUEST ? 1 : 0;
    group->origin = origin;
    if (group->connections == 0)
        add_idle_group(book, group);
}

// Detaches all sessions from the guests' address with the least work, so that it can be dropped.
// Its miners go on mining, without statistics.
static void release_guest_group(struct miner_book *book, struct now now)
{
    const struct payout_group *least = nullptr;
    for (size_t i = 0; i < book->groups_count; i++) {
        const struct payout_group *group = book->groups[i];
        if (group->origin == ORIGIN_GUEST && !group->is_evicted &&
            (least == nullptr || group->tally.work_accepted < least->tally.work_accepted))
            least = group;
    }
    const struct session_owner *owner;
    for (size_t cursor = 0; (owner = map_next(book->sessions, &cursor)) != nullptr;) {
        if (owner->group == least)
            miner_book_gone(book, owner->channel, now);
    }
}

static void forget_group(struct miner_book *book, struct payout_group *group)
{
    book->evicted_count -= group->is_evicted ? 1 : 0;
    book->guest_groups_count -= group->origin == ORIGIN_GUEST ? 1 : 0;
    while (!TAILQ_EMPTY(&group->idle))
        worker_forget(book, TAILQ_FIRST(&group->idle));
    // The node's chart needs the last shares of the address. Addresses without accepted work are
    // skipped, because they could fill the log.
    if (group->tally.work_accepted > 0)
        work_days_log_address(book->days, group->address);
    work_days_release_address(book->days, group->address);
    miner_book_drop_group(book, group);
    if (!group->is_evicted)
        TAILQ_REMOVE(idle_list_of(book, group), group, entry);
    book->groups[group->index] = book->groups[--book->groups_count];
    book->groups[group->index]->index = group->index;
    group_free(group);
}

// An address with many workers takes many turns to forget. It stops counting towards the limit at
// once, and its record is removed from the store.
static void evict_in_steps(struct miner_book *book, struct payout_group *group, struct now now)
{
    TAILQ_REMOVE(idle_list_of(book, group), group, entry);
    group->is_evicted = true;
    group->is_changed = group->has_new_figures = false;
    book->evicted_count++;
    miner_book_drop_group(book, group);
    miner_book_remove(book, &group->payout, nullptr, now);
}

bool miner_book_forget_some(struct miner_book *book)
{
    if (miner_book_forget_removed(book))
        return true;
    for (size_t i = book->groups_count; i > 0 && book->evicted_count > 0; i--) {
        if (book->groups[i - 1]->is_evicted)
            forget_group(book, book->groups[i - 1]);
    }
    return false;
}

// Makes room for an address of this origin. Returns false if none can go.
static bool forget_idlest_group(struct miner_book *book, enum miner_origin origin, struct now now)
{
    if (origin != ORIGIN_GUEST && book->guest_groups_count > 0 &&
        TAILQ_EMPTY(&book->idle_guest_groups))
        release_guest_group(book, now);
    struct payout_group *group = TAILQ_FIRST(&book->idle_guest_groups);
    if (group == nullptr && origin != ORIGIN_GUEST) {
        group = TAILQ_FIRST(&book->idle_groups);
        miner_book_left_out(book, group == nullptr ? now.wall : group->seen_at, now);
    }
    if (group == nullptr)
        return false;
    if (group->workers.count > FORGOTTEN_AT_ONCE)
        evict_in_steps(book, group, now);
    else
        forget_group(book, group);
    return true;
}

struct payout_group *miner_book_add_group(struct miner_book *book, const struct script *payout,
                                          enum miner_origin origin, struct now now)
{
    size_t most = book->options.addresses_max;
    bool is_full = book->groups_count - book->evicted_count >= most ||
                   (origin == ORIGIN_GUEST && book->guest_groups_count >= most / 2);
    if (is_full && !forget_idlest_group(book, origin, now))
        return nullptr;
    struct payout_group *group = group_new(now);
    group->payout = *payout;
    size_t mark = miner_book_find_aux_only(book, payout);
    group->has_only_aux_work = mark < book->aux_only_count;
    if (group->has_only_aux_work)
        book->aux_only[mark] = book->aux_only[--book->aux_only_count];
    if (book->groups_count == 0) // the time before the first miner does not count as idle
        rate_init(&book->whole->tally.rate, now.mono);
    book->groups = memory_grow(book->groups, book->groups_count, &book->groups_capacity,
                               sizeof(struct payout_group *));
    group->index = book->groups_count++;
    book->groups[group->index] = group;
    add_idle_group(book, group);
    group_set_origin(book, group, origin);
    group->address = work_table_get_address(&book->days->table, payout);
    work_table_set_group(&book->days->table, group->address, group);
    return group;
}

struct payout_group *miner_book_claim_group(struct miner_book *book, const struct script *payout,
                                            enum miner_origin origin, struct now now)
{
    struct payout_group *group = miner_book_group(book, payout);
    bool takes_origin =
        group == nullptr || (group->origin != ORIGIN_OWNER && group->origin != origin);
    if (group == nullptr)
        group = miner_book_add_group(book, payout, origin, now);
    // An address that returns during its eviction needs a place again.
    if (group == nullptr || (group->is_evicted && !forget_idlest_group(book, origin, now)))
        return nullptr;
    group->is_changed |= group->is_evicted || takes_origin;
    if (group->is_evicted) {
        group->is_evicted = false;
        book->evicted_count--;
        add_idle_group(book, group);
    }
    if (takes_origin)
        group_set_origin(book, group, origin);
    return group;
}

void group_set_connections(struct miner_book *book, struct payout_group *group, uint32_t count,
                           struct now now)
{
    if (group->connections == 0)
        TAILQ_REMOVE(idle_list_of(book, group), group, entry);
    group->connections = count;
    if (count == 0)
        add_idle_group(book, group);
    miner_book_see(book, &group->seen_at, now);
    group->has_new_figures = true;
}

static int compare_seen(const void *a, const void *b)
{
    int64_t left = (*(struct payout_group *const *)a)->seen_at.ms;
    int64_t right = (*(struct payout_group *const *)b)->seen_at.ms;
    return (left > right) - (left < right);
}

void miner_book_order_groups(struct miner_book *book)
{
    if (book->groups_count > 0)
        qsort(book->groups, book->groups_count, sizeof(struct payout_group *), compare_seen);
    TAILQ_INIT(&book->idle_groups);
    TAILQ_INIT(&book->idle_guest_groups);
    for (size_t i = 0; i < book->groups_count; i++) {
        book->groups[i]->index = i;
        add_idle_group(book, book->groups[i]);
    }
}
