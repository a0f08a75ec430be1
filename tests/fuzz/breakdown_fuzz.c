// Any bytes as the saved figures of a block, which a backup brings from another machine.
#include <assert.h>
#include "node/books/payments/breakdowns.h"
#include "tests/support/store_memory.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct hash256 block = {};
    const uint8_t key[1 + sizeof(block)] = {COIN_OWN};
    struct store *store = store_memory_new();
    struct breakdown read;
    record_put(store, RECORD_BREAKDOWN, (struct bytes_view){key, sizeof(key)},
               (struct bytes_view){data, size});
    enum found found = breakdowns_read(store, COIN_OWN, &block, &read);
    assert(read.lines_count == 0 || (found == FOUND_YES && !u256_is_zero(&read.work)));
    for (size_t i = 0; i < read.lines_count; i++)
        assert(read.lines[i].outcome < PAYOUT_OUTCOMES_COUNT && read.lines[i].script.size > 0);
    breakdown_clear(&read);
    store_close(store);
    return 0;
}
