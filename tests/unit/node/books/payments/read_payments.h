// Reads all recorded payments to a script.
#ifndef SHOAL_TESTS_UNIT_NODE_BOOKS_PAYMENTS_READ_PAYMENTS_H
#define SHOAL_TESTS_UNIT_NODE_BOOKS_PAYMENTS_READ_PAYMENTS_H

#include "node/base/memory.h"
#include "node/books/payments/payment_walk.h"

// The lowest block comes first. The caller frees the items after any result. FOUND_NO: there are
// none.
static inline enum found payments_read(struct store *store, enum coin coin,
                                       const struct script *script, struct payment_list *list)
{
    struct script wanted = *script;
    struct payment_walk walk = {.coin = coin, .end_s = INT64_MAX};
    enum found found = FOUND_NO;
    *list = (struct payment_list){};
    payment_walk_resume_script(&walk, &wanted, nullptr);
    while (!walk.is_done && found != FOUND_LATER) {
        struct payment_page page;
        found = payment_walk_read(store, &walk, &page);
        for (size_t i = 0; i < page.payments.count; i++) {
            list->items =
                memory_grow(list->items, list->count, &list->capacity, sizeof(*list->items));
            list->items[list->count++] = page.payments.items[i];
        }
        payment_page_clear(&page);
    }
    return found == FOUND_LATER ? found : list->count > 0 ? FOUND_YES : FOUND_NO;
}

#endif
