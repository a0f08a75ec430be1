// The miners that have mined at this node in any pool.
#include "node/books/payments/earlier_book.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"
#include "tests/unit/node/mining/chain_port/fixture.h"

UNIT_TEST(owners_are_only_the_miners_that_are_known_not_to_be_guests)
{
    enum { GUEST, OWNER, UNKNOWN, STRANGER };
    struct store *store = store_memory_new();
    struct earlier_book book = {.has_guests = false};
    struct pool pool;
    port_pool(&pool);
    for (uint8_t i = GUEST; i != STRANGER; i++) {
        const struct script payout = maker_script(i);
        record_put(store, RECORD_MINED_HERE, (struct bytes_view){payout.bytes, payout.size},
                   (struct bytes_view){&i, i == UNKNOWN ? 0 : 1});
    }
    assert_true(earlier_book_load(&book, store, &pool));
    assert_true(book.has_guests);
    for (uint32_t i = GUEST; i <= STRANGER; i++) {
        const struct script payout = maker_script(i);
        assert_int_equal(earlier_book_has_miner(&book, &payout), i != STRANGER);
        assert_int_equal(earlier_book_has_owner(&book, &payout), i == OWNER);
    }
    earlier_book_clear(&book);
    store_close(store);
}
