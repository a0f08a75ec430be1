#include "node/books/payments/earlier_book.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/books/miners/merge.h"
#include "node/books/payments/payments.h"
#include "node/io/pool/coins.h"

static bool load_miner(void *context, struct bytes_view key, struct bytes_view value)
{
    struct earlier_book *book = context;
    struct script payout;
    if (!script_from_bytes(&payout, key.data, key.size))
        return true;
    if (value.size > 0 && value.data[0] == MINED_NOTHING) {
        MEMORY_APPEND(book->logins, book->logins_count, book->logins_capacity, payout);
        return true;
    }
    MEMORY_APPEND(book->miners, book->miners_count, book->miners_capacity, payout);
    book->has_guests |= value.size > 0 && value.data[0] == MINED_AS_GUEST;
    if (value.size == 0 || value.data[0] == MINED_AS_GUEST)
        return true;
    MEMORY_APPEND(book->owners, book->owners_count, book->owners_capacity, payout);
    return true;
}

// ledger_merge.c has these records. Only the state of a block has a value of one byte.
static bool see_block(void *context, struct bytes_view key, struct bytes_view value)
{
    struct earlier_book *book = context;
    if (key.size > 0 && key.data[0] < COINS_RECORDED_MAX && value.size == 1)
        book->has_vouched[key.data[0]] |= value.data[0] == BLOCK_VOUCHED;
    return true;
}

bool earlier_book_load(struct earlier_book *book, struct store *store, const struct pool *pool)
{
    for (uint8_t coin = 0; coin < COINS_RECORDED_MAX; coin++) {
        if (pool_coins_chain(pool, coin) == nullptr)
            continue;
        enum found paid = coin < COINS_COUNT
                              ? FOUND_YES
                              : record_any(store, RECORD_PAYMENT, (struct bytes_view){&coin, 1});
        if (paid == FOUND_LATER)
            return false;
        book->has_coin[coin] = paid == FOUND_YES || book->gaps[coin].count > 0;
    }
    const struct record_walk miners = {
        .kind = RECORD_MINED_HERE, .visitor = load_miner, .context = book};
    const struct record_walk blocks = {
        .kind = RECORD_EARLIER_BLOCK, .visitor = see_block, .context = book};
    if (record_each(store, &miners) == FOUND_LATER || record_each(store, &blocks) == FOUND_LATER)
        return false;
    if (book->miners_count > 0)
        qsort(book->miners, book->miners_count, sizeof(*book->miners), payments_compare_scripts);
    if (book->owners_count > 0)
        qsort(book->owners, book->owners_count, sizeof(*book->owners), payments_compare_scripts);
    return true;
}

void earlier_book_clear(struct earlier_book *book)
{
    free(book->miners);
    free(book->owners);
    free(book->logins);
}

bool earlier_book_has_miner(const struct earlier_book *book, const struct script *payout)
{
    return book->miners_count > 0 && bsearch(payout, book->miners, book->miners_count,
                                             sizeof(*payout), payments_compare_scripts) != nullptr;
}

bool earlier_book_has_owner(const struct earlier_book *book, const struct script *payout)
{
    return book->owners_count > 0 && bsearch(payout, book->owners, book->owners_count,
                                             sizeof(*payout), payments_compare_scripts) != nullptr;
}

void earlier_book_add_gaps(const struct earlier_book *book, enum coin coin, int64_t now_s,
                           struct gaps *gaps)
{
    for (size_t i = 0; i < book->gaps[coin].count; i++) {
        struct gap gap = book->gaps[coin].items[i];
        // The gap of a pool that was left recently ends in the future. Report only its past part.
        if (gap.until_s > now_s)
            gap.until_s = now_s > gap.since_s ? now_s : gap.since_s;
        gaps_add(gaps, &gap);
    }
}
