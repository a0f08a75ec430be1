#include "node/notify/messages/backlog.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"
#include "node/notify/messages/digest.h"

// The facts about one address, as a chain of their indexes.
struct owner_facts {
    struct script payout;
    size_t first, last, count;
};

struct backlog_event {
    struct backlog_event *next;
    const char *kind;
    struct wall_time at;
    struct notify_fact *facts; // nullptr: `all` has them
    struct fact_source all;
    size_t *successors; // of each fact in its chain
    size_t count, chained_count;
    struct owner_facts *owners; // by address
    size_t owners_count, owners_capacity, owners_taken;
    struct notify_digest taken; // of the next owner
};

static bool has_payout(const struct notify_event *event)
{
    for (size_t i = 0; i < event->count; i++) {
        if (event->facts[i].payout.size > 0)
            return true;
    }
    return false;
}

void backlog_add(struct notify_backlog *backlog, const struct notify_event *event)
{
    if (!has_payout(event))
        return;
    struct backlog_event *added = memory_new(1, sizeof(*added));
    struct backlog_event **end = &backlog->first;
    size_t count = event->count + event->folded_count;
    *added = (struct backlog_event){.kind = event->kind,
                                    .at = event->at,
                                    .all = event->all,
                                    .successors = memory_new(count, sizeof(size_t)),
                                    .count = count};
    if (event->folded_count == 0)
        added->facts = memory_copy(event->facts, count * sizeof(*event->facts));
    while (*end != nullptr)
        end = &(*end)->next;
    *end = added;
}

static bool is_before(const void *item, const void *payout)
{
    const struct owner_facts *owner = item;
    return script_compare(&owner->payout, payout) < 0;
}

static struct notify_fact read_fact(const struct backlog_event *event, size_t i)
{
    return event->facts != nullptr ? event->facts[i] : event->all.read(event->all.context, i);
}

static void chain_next(struct backlog_event *event, const struct backlog_readers *readers)
{
    size_t fact = event->chained_count++;
    const struct notify_fact read = read_fact(event, fact);
    const struct script *payout = &read.payout;
    if (payout->size == 0)
        return;
    const struct notify_event alone = {
        .kind = event->kind, .at = event->at, .facts = &read, .count = 1};
    readers->fact(readers->context, &alone);
    size_t at =
        sorted_index(payout, event->owners, event->owners_count, sizeof(*event->owners), is_before);
    if (at < event->owners_count && script_equal(&event->owners[at].payout, payout)) {
        struct owner_facts *owner = &event->owners[at];
        event->successors[owner->last] = fact;
        owner->last = fact;
        owner->count++;
        return;
    }
    event->owners = memory_grow(event->owners, event->owners_count, &event->owners_capacity,
                                sizeof(*event->owners));
    memmove(&event->owners[at + 1], &event->owners[at],
            (event->owners_count++ - at) * sizeof(*event->owners));
    event->owners[at] = (struct owner_facts){*payout, fact, fact, 1};
}

// Returns true after the last fact of an owner.
static bool take_next(struct backlog_event *event, const struct backlog_readers *readers)
{
    struct owner_facts *owner = &event->owners[event->owners_taken];
    const struct notify_fact fact = read_fact(event, owner->first);
    if (event->facts != nullptr)
        digest_keep(&event->taken, &fact);
    else
        digest_add(&event->taken, &fact);
    owner->first = event->successors[owner->first];
    if (--owner->count > 0)
        return false;
    const struct notify_event part = digest_event(&event->taken, event->kind, event->at);
    readers->address(readers->context, &part);
    digest_clear(&event->taken);
    event->owners_taken++;
    return true;
}

void backlog_take(struct notify_backlog *backlog, size_t addresses_max,
                  const struct backlog_readers *readers)
{
    for (size_t addresses = 0, facts = 0;
         addresses < addresses_max && facts < BACKLOG_FACTS_AT_ONCE && backlog->first != nullptr;
         facts++) {
        struct backlog_event *first = backlog->first;
        if (first->chained_count < first->count) {
            chain_next(first, readers);
            continue;
        }
        addresses += take_next(first, readers) ? 1 : 0;
        if (first->owners_taken < first->owners_count)
            continue;
        backlog->first = first->next;
        free(first->facts);
        free(first->successors);
        free(first->owners);
        free(first);
    }
}
