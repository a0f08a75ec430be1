#include "node/books/payments/ledger.h"
#include <stdlib.h>
#include "node/base/memory.h"

struct ledger {
    struct store *store;
    struct gaps gaps[COINS_COUNT];
};

struct ledger *ledger_new(struct store *store)
{
    struct ledger *ledger = memory_new(1, sizeof(*ledger));
    ledger->store = store;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        gaps_load(&ledger->gaps[coin], store, coin);
    return ledger;
}

void ledger_free(struct ledger *ledger)
{
    free(ledger);
}

void ledger_gaps(const struct ledger *ledger, enum coin coin, int64_t now_s, struct gaps *gaps)
{
    (void)now_s;
    *gaps = ledger->gaps[coin];
}

void ledger_add_gap(struct ledger *ledger, enum coin coin, const struct gap *gap)
{
    gaps_add(&ledger->gaps[coin], gap);
    gaps_save(&ledger->gaps[coin], ledger->store, coin);
}
