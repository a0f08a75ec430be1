// The payout window of the next block: the link that ends it, and its payees.
#include <stdlib.h>
#include "node/api/documents/report_parts.h"
#include "node/base/memory.h"

// The last link with height(tip) <= height(prev) - 6 (docs/protocol.md, section 8).
struct hash256 report_epoch(const struct report_sources *sources, const struct mint *mint)
{
    struct link_view link;
    bool is_found = sharechain_link(sources->sharechain, &mint->info.anchor, &link);
    while (is_found && link.height > 0 &&
           link.tip_height > mint->height - 1 - REPORT_EPOCH_BLOCKS) {
        struct hash256 anchor = link.anchor;
        is_found = sharechain_link(sources->sharechain, &anchor, &link);
    }
    return is_found ? link.id : sources->pool->id;
}

static void add_payee(void *context, const struct script *script, const struct u256 *weight)
{
    struct report_payees *payees = context;
    payees->items =
        memory_grow(payees->items, payees->count, &payees->capacity, sizeof(*payees->items));
    payees->items[payees->count++] = (struct payout_weight){*script, *weight};
}

// Most work first, then by script: the order in which payouts are computed.
static int compare_payees(const void *a, const void *b)
{
    const struct payout_weight *left = a, *right = b;
    int order = u256_compare(&right->weight, &left->weight);
    return order != 0 ? order : script_compare(&left->script, &right->script);
}

void report_payees_read(const struct report_sources *sources, const struct hash256 *epoch,
                        enum coin coin, struct report_payees *payees)
{
    *payees = (struct report_payees){0};
    sharechain_window_weights(sources->sharechain, epoch, coin, add_payee, payees);
    if (payees->count > 0)
        qsort(payees->items, payees->count, sizeof(payees->items[0]), compare_payees);
}
