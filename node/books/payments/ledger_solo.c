// Records the solo blocks of the daemon's chain. They have no share, so the chain is their only
// source if the find is lost, as after a restore, or was made at another node.
//
// Earlier releases skipped these blocks. The *backlog* is the part of the chain that they have
// scanned. It is read once more, the newest block first, and is a gap until then. A block that no
// daemon supplies stops that until the next ledger_retry.
#include "node/books/payments/ledger_state.h"
#include "node/coin/block_payouts.h"

void ledger_recognise_solo(struct ledger *ledger, enum coin coin, int64_t height,
                           struct bytes_view block)
{
    struct solo_payout solo;
    struct header header;
    if (!block_payouts_read_solo(block.data, block.size, coin == COIN_AUX, &solo))
        return;
    header_decode(block.data, &header);
    struct ledger_block facts = {.coin = coin,
                                 .txid = solo.txid,
                                 .height = height,
                                 .time = header.time,
                                 .is_solo = true,
                                 .outputs = &solo.output,
                                 .outputs_count = 1,
                                 .payout_script = solo.miner};
    header_id(block.data, &facts.id);
    const struct ledger_block *known = ledger_find(ledger, coin, &facts.id);
    if (known != NULL && block_is_found_here(known))
        return;
    if (coin == COIN_AUX)
        ledger_add_pair(ledger, &(struct payee){solo.miner, solo.output.script});
    ledger_adopt(ledger, &facts);
}

void ledger_plan_backlog(struct ledger *ledger, struct coin_book *book)
{
    struct solo_backlog *backlog = &book->backlog;
    if (backlog->is_planned || book->scan.height < 0)
        return;
    *backlog = (struct solo_backlog){.since_s = sharechain_pool(ledger->chain)->genesis_time,
                                     .until_s = book->scan.until_s};
    // The blocks before the first one that the release has read are a gap already.
    struct gaps gaps = book->gaps;
    unread_add_gaps(&book->unread, backlog->until_s, &gaps);
    for (size_t i = 0; i < gaps.count && gaps.items[i].since_s <= backlog->since_s; i++) {
        if (gaps.items[i].until_s > backlog->since_s)
            backlog->since_s = gaps.items[i].until_s;
    }
    bool has_read = !book->scan.has_skipped || book->scan.cause != GAP_JOINED_LATER;
    if (book->scan.height > ledger_lowest_height(ledger, book->coin) && has_read)
        backlog->height = book->scan.height;
    ledger_store_progress(ledger, book, PROGRESS_BACKLOG);
}

bool ledger_backlog_height(const struct ledger *ledger, enum coin coin, int64_t *height)
{
    const struct coin_book *book = &ledger->books[coin];
    // If the scan has stepped back, it reads the higher blocks itself.
    *height = book->backlog.height < book->scan.height ? book->backlog.height : book->scan.height;
    return book->has_tip && !book->backlog.is_refused && *height > 0 && *height <= book->tip.height;
}

void ledger_backlog_block(struct ledger *ledger, enum coin coin, const uint8_t *bytes, size_t size)
{
    struct coin_book *book = &ledger->books[coin];
    struct solo_backlog *backlog = &book->backlog;
    struct header header;
    int64_t height;
    backlog->is_refused = bytes == NULL;
    if (bytes == NULL || !ledger_backlog_height(ledger, coin, &height))
        return;
    ledger_recognise_solo(ledger, coin, height, (struct bytes_view){bytes, size});
    header_decode(bytes, &header);
    bool is_done = height - 1 <= ledger_lowest_height(ledger, coin) ||
                   header.time + DISORDER_S < backlog->since_s;
    backlog->height = is_done ? 0 : height - 1;
    backlog->until_s = header.time;
    ledger_store_progress(ledger, book, PROGRESS_BACKLOG);
}
