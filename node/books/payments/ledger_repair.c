// Renews the ledger's records after a repair of the store has lost some. The store cannot tell
// which.
//
// The blocks in memory are written again from memory, even without a daemon. All others are read
// again from the daemon's chain, and are a gap until then.
#include "node/books/payments/earlier_gaps.h"
#include "node/books/payments/ledger_state.h"

void ledger_doubt_records(struct coin_book *book, struct ledger_block *block)
{
    block->upkeep.may_lack_records = true;
    if (!block_waits_for_disk(block))
        block->upkeep.payments = PAYMENTS_LATE;
    book->waits_for_disk = true;
}

static void renew_book(struct ledger *ledger, struct coin_book *book, int64_t now_s)
{
    const struct gap gap = {GAP_DAMAGED, ledger_first_read_s(ledger, book),
                            now_s > book->scan.until_s ? now_s : book->scan.until_s};
    // A scan that has lost its position must not take its next start for the node's first one.
    if (book->scan.height < 0)
        book->scan.waits_since_s = sharechain_pool(ledger->chain)->genesis_time;
    book->backlog.is_planned = false; // so that its record is written again
    ledger_add_gap(ledger, book->coin, &gap);
    ledger_store_progress(ledger, book, PROGRESS_SCAN);
    ledger_scan_reopen(ledger, book);
    // An export of payments skips the days on which no coinbase is listed, so lost ones must be
    // listed again.
    record_remove(ledger->store, RECORD_COINBASE_SEARCH,
                  (struct bytes_view){&(uint8_t){(uint8_t)book->coin}, 1});
    book->search = (struct coinbase_search){.is_loaded = false};
    book->txids = (struct txid_work){.step = TXID_SEEKING};
    for (size_t i = 0; i < book->blocks.count; i++)
        ledger_doubt_records(book, book->blocks.items[i]);
}

bool ledger_renew(struct ledger *ledger, int64_t now_s)
{
    const struct pool *pool = sharechain_pool(ledger->chain);
    if (!earlier_gaps_load(ledger))
        return false;
    renew_book(ledger, &ledger->books[COIN_OWN], now_s);
    pair_book_renew(ledger->pairs);
    if (pool->aux_chain == nullptr)
        return true;
    renew_book(ledger, &ledger->books[COIN_AUX], now_s);
    payments_mark_unpaired(ledger->store, now_s);
    return true;
}

bool ledger_has_late_payments(const struct ledger *ledger)
{
    return ledger->books[COIN_OWN].waits_for_disk || ledger->books[COIN_AUX].waits_for_disk;
}
