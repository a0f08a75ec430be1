// Completes the transaction ids of payments that earlier releases saved. A search through all
// payments lists the blocks that lack one. A daemon then supplies them, the newest first.
#include "node/books/payments/ledger_state.h"
#include "node/coin/block_payouts.h"

bool ledger_want_txid(struct ledger *ledger, const struct ledger_block *block)
{
    struct block_coinbase coinbase = {
        .coin = block->coin, .height = block->height, .id = block->id, .time = block->time};
    enum found found =
        hash_is_zero(&block->txid) ? coinbases_get(ledger->store, &coinbase) : FOUND_YES;
    if (found == FOUND_NO) {
        coinbases_put(ledger->store, &coinbase);
        // The new record may be above the position of the work, so that begins again at the top.
        ledger->books[block->coin].txids = (struct txid_work){.step = TXID_SEEKING};
    }
    return found != FOUND_LATER;
}

bool ledger_seek_txid(struct ledger *ledger, enum coin coin)
{
    struct txid_work *work = &ledger->books[coin].txids;
    // Blocks are requested only after the search has listed all, so that the newest come first.
    if (coinbases_search(ledger->store, coin, &ledger->books[coin].search) != FOUND_NO)
        return true;
    if (work->step != TXID_SEEKING)
        return false;
    work->last.coin = coin;
    enum found found = coinbases_next_unknown(ledger->store, &work->last);
    if (found != FOUND_LATER)
        work->step = found == FOUND_YES ? TXID_WANTED : TXID_DONE;
    return found == FOUND_LATER;
}

bool ledger_txid_height(const struct ledger *ledger, enum coin coin, int64_t *height)
{
    const struct coin_book *book = &ledger->books[coin];
    *height = book->txids.last.height;
    return book->txids.step == TXID_WANTED && book->has_tip && *height <= book->tip.height;
}

void ledger_txid_block(struct ledger *ledger, enum coin coin, const uint8_t *bytes, size_t size)
{
    struct txid_work *work = &ledger->books[coin].txids;
    struct block_coinbase coinbase = work->last;
    if (work->step == TXID_WANTED)
        work->step = TXID_SEEKING;
    if (bytes == nullptr || !block_payouts_txid(bytes, size, coin == COIN_AUX, &coinbase.txid)) {
        work->has_refusal = true;
        // Several refusals in a row point to a pruned daemon, which lacks all older blocks, too.
        work->step = ++work->refusals == REFUSALS_MAX ? TXID_DONE : TXID_SEEKING;
        return;
    }
    work->refusals = 0;
    struct hash256 id = header_id(bytes);
    // A daemon on another branch supplies another block, whose txid is not that of these payments.
    // The record then stays without one.
    if (hash_equal(&id, &coinbase.id))
        coinbases_put(ledger->store, &coinbase);
}

void ledger_retry_txids(struct coin_book *book)
{
    if (book->txids.has_refusal)
        book->txids = (struct txid_work){.step = TXID_SEEKING};
}
