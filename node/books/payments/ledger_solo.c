// Records the solo blocks of the daemon's chain. They have no share, so the chain is their only
// source if the find is lost, as after a restore, or was made at another node.
//
// Earlier releases skipped these blocks. The *backlog* is the part of the chain that they have
// scanned. It becomes a gap, whose blocks are read once more.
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

static struct solo_backlog find_backlog(const struct ledger *ledger, const struct coin_book *book)
{
    struct solo_backlog backlog = {.since_s = sharechain_pool(ledger->chain)->genesis_time,
                                   .until_s = book->scan.until_s};
    // The blocks before the first one that the release has read are a gap already.
    struct gaps gaps = book->gaps;
    unread_add_gaps(&book->unread, backlog.until_s, &gaps);
    for (size_t i = 0; i < gaps.count && gaps.items[i].since_s <= backlog.since_s; i++) {
        if (gaps.items[i].until_s > backlog.since_s)
            backlog.since_s = gaps.items[i].until_s;
    }
    bool has_read = !book->scan.has_skipped || book->scan.cause != GAP_JOINED_LATER;
    if (book->scan.height > ledger_lowest_height(ledger, book->coin) && has_read)
        backlog.height = book->scan.height;
    return backlog;
}

void ledger_plan_backlog(struct ledger *ledger, struct coin_book *book)
{
    struct solo_backlog *backlog = &book->backlog;
    if (book->scan.height < 0 || (backlog->is_planned && backlog->height == 0))
        return;
    if (!backlog->is_planned)
        *backlog = find_backlog(ledger, book);
    if (backlog->height > 0 && backlog->until_s >= backlog->since_s)
        ledger_add_gap(ledger, book->coin,
                       &(struct gap){GAP_NO_SOLO, backlog->since_s, backlog->until_s});
    backlog->height = 0;
    ledger_store_progress(ledger, book, PROGRESS_BACKLOG);
}
