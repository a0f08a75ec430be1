#include "node/notify/messages/digest.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"
#include "node/notify/messages/message.h"

int digest_compare(const void *a, const void *b)
{
    const struct notify_fact *left = a, *right = b;
    if (left->height != right->height)
        return left->height < right->height ? -1 : 1;
    int order = strverscmp(left->name, right->name);
    return order != 0 ? order : script_compare(&left->payout, &right->payout);
}

// Keeps the first MESSAGE_WORKERS_MAX facts, which a message can name, and sums all others into the
// next one. Further facts can only push that sum further down the order, so it is never named.
static void fold(struct notify_digest *digest)
{
    const struct sorted_range place = {MESSAGE_WORKERS_MAX, MESSAGE_WORKERS_MAX + 1};
    sorted_part(digest->facts, digest->count, sizeof(*digest->facts), digest_compare, place);
    struct notify_fact *sum = &digest->facts[place.begin];
    for (; digest->count > place.end; digest->folded_count++) {
        const struct notify_fact *fact = &digest->facts[--digest->count];
        sum->since = fact->since.ms < sum->since.ms ? fact->since : sum->since;
        sum->until = fact->until.ms > sum->until.ms ? fact->until : sum->until;
        sum->value += fact->value;
        sum->usual += fact->usual;
    }
}

void digest_keep(struct notify_digest *digest, const struct notify_fact *fact)
{
    MEMORY_APPEND(digest->facts, digest->count, digest->capacity, *fact);
}

void digest_add(struct notify_digest *digest, const struct notify_fact *fact)
{
    if (digest->count == DIGEST_FACTS_MAX)
        fold(digest);
    digest_keep(digest, fact);
}

struct notify_event digest_event(const struct notify_digest *digest, const char *kind,
                                 struct wall_time at)
{
    return (struct notify_event){.kind = kind,
                                 .at = at,
                                 .facts = digest->facts,
                                 .count = digest->count,
                                 .folded_count = digest->folded_count};
}

void digest_clear(struct notify_digest *digest)
{
    free(digest->facts);
    *digest = (struct notify_digest){.facts = nullptr};
}
