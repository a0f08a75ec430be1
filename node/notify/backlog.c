#include "node/notify/backlog.h"
#include <stdlib.h>
#include "node/base/memory.h"

struct backlog_event {
    struct backlog_event *next;
    struct notify_event rest;   // has the facts that are not taken yet
    struct notify_fact facts[]; // by address
};

static int compare_payouts(const void *a, const void *b)
{
    const struct notify_fact *left = a, *right = b;
    return script_compare(&left->payout, &right->payout);
}

void backlog_add(struct notify_backlog *backlog, const struct notify_event *event)
{
    struct backlog_event *added =
        memory_new(1, sizeof(*added) + event->count * sizeof(added->facts[0]));
    struct backlog_event **end = &backlog->first;
    added->rest =
        (struct notify_event){.kind = event->kind, .at = event->at, .facts = added->facts};
    for (size_t i = 0; i < event->count; i++) {
        if (event->facts[i].payout.size > 0)
            added->facts[added->rest.count++] = event->facts[i];
    }
    if (added->rest.count == 0) {
        free(added);
        return;
    }
    qsort(added->facts, added->rest.count, sizeof(added->facts[0]), compare_payouts);
    while (*end != NULL)
        end = &(*end)->next;
    *end = added;
}

// The number of facts about the first address.
static size_t count_first(const struct notify_event *event)
{
    size_t count = 1;
    while (count < event->count && compare_payouts(event->facts, &event->facts[count]) == 0)
        count++;
    return count;
}

void backlog_take(struct notify_backlog *backlog, size_t addresses_max, notify_happened *happened,
                  void *context)
{
    for (size_t i = 0; i < addresses_max && backlog->first != NULL; i++) {
        struct backlog_event *first = backlog->first;
        struct notify_event part = first->rest;
        part.count = count_first(&part);
        happened(context, &part);
        first->rest.facts += part.count;
        first->rest.count -= part.count;
        if (first->rest.count > 0)
            continue;
        backlog->first = first->next;
        free(first);
    }
}
