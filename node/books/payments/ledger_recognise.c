// Adds each block of the daemon's chain that has a tag of shoal.
//
// A coinbase shows that a shoal pool made it, but not which one, and any miner can copy that tag.
// Its payments are real in either case. They are recorded whichever addresses they pay, because the
// node may learn of a miner only when the daemon has pruned the block. Files and notifications
// select their miners. A stranger needs a block in the coin's chain for each record.
#include "node/books/payments/ledger_state.h"
#include "node/coin/block_payouts.h"

// The node keeps no headers of the auxiliary chain, so only the scan sees the time of a rival.
static void note_rival(struct coin_book *book, const struct ledger_block *rival)
{
    for (size_t i = coin_book_index(book, rival->height);
         i < book->blocks.count && book->blocks.items[i]->height == rival->height; i++) {
        struct ledger_block *block = book->blocks.items[i];
        block->loss.rival_time = hash_equal(&block->id, &rival->id) ? 0 : rival->time;
        book->losses.has_news = true;
    }
}

// A solo block has no share, so the chain is its only source if the find is lost, or was made at
// another node.
static void add_solo(struct ledger *ledger, struct ledger_block facts, struct solo_payout *solo)
{
    facts.is_solo = true;
    facts.outputs = &solo->output;
    facts.outputs_count = 1;
    facts.payout_script = solo->miner;
    const struct ledger_block *known = ledger_find(ledger, facts.coin, &facts.id);
    if (known != nullptr && block_is_found_here(known))
        return;
    if (facts.coin == COIN_AUX)
        pair_book_add_foreign(ledger->pairs, &(struct payee){solo->miner, solo->output.script});
    ledger_adopt(ledger, &facts);
}

bool ledger_recognise(struct ledger *ledger, struct coin_book *book, int64_t height,
                      struct bytes_view block)
{
    bool is_aux = book->coin == COIN_AUX;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    struct solo_payout solo;
    struct header header = header_decode(block.data);
    struct ledger_block facts = {.coin = book->coin,
                                 .height = height,
                                 .time = header.time,
                                 .outputs = outputs,
                                 .outputs_count =
                                     block_payouts_read(block.data, block.size, is_aux, outputs)};
    facts.id = header_id(block.data);
    block_payouts_txid(block.data, block.size, is_aux, &facts.txid);
    if (block_payouts_read_solo(block.data, block.size, is_aux, &solo))
        add_solo(ledger, facts, &solo);
    if (facts.outputs_count > 0)
        ledger_adopt(ledger, &facts);
    if (is_aux)
        note_rival(book, &facts);
    struct ledger_block *known = ledger_find(ledger, book->coin, &facts.id);
    // A settled orphan gets no more questions, but the daemon has just supplied it as part of its
    // chain.
    if (known != nullptr && !block_is_paying(known))
        coin_book_recheck(book, known);
    // A block is read again because its records may be incomplete.
    if (known != nullptr && height <= book->scan.height) {
        ledger_doubt_records(book, known);
        ledger_pay_out(ledger, known, false);
    }
    return known == nullptr || !block_waits_for_disk(known);
}
