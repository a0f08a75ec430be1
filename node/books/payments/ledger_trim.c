// Limits the number of blocks in memory and in the store. Payments and finds are never removed.
//
// Vouched blocks, and pending ones of the pool's own coin, stay until a daemon has decided them. A
// stranger can add one only with the work of a block. Each takes 0.6 kB, and 48 bytes for each
// output. A year without a daemon, at 100 blocks a day with 48 outputs, costs 110 MB. On one core,
// a pass over them takes 1 ms, and a search of all outputs 30 ms.
#include <stdlib.h>
#include <string.h>
#include "node/books/payments/ledger_state.h"

// The most blocks of a coin that are only in memory. A share can claim any auxiliary block at no
// cost, so such claims must neither fill the memory nor displace a real block.
#define CLAIMS_MAX 500
// The most lost blocks of other nodes that stay. Each has a block's work, so claims must not
// displace it.
#define LOSSES_MAX 500

void coin_book_remove(struct coin_book *book, size_t i)
{
    struct ledger_block **items = book->blocks.items;
    map_remove(book->by_id, &items[i]->id);
    free(items[i]->outputs);
    free(items[i]);
    memmove(&items[i], &items[i + 1], (--book->blocks.count - i) * sizeof(struct ledger_block *));
}

// A mature block can wait for the disk, too, if its outputs have become known only now.
static bool is_final(const struct ledger_block *block)
{
    return (block->state == BLOCK_MATURE || block->upkeep.is_settled) &&
           !block_waits_for_disk(block);
}

// Removes the record of a final block. Its payments stay in the store, and so does its find.
static void forget_outputs(struct ledger *ledger, struct coin_book *book, size_t i)
{
    struct ledger_block *block = book->blocks.items[i];
    ledger_unstore_block(ledger, block);
    if (!block_is_found_here(block)) {
        ledger_unstore_loss(ledger, block);
        coin_book_remove(book, i);
        return;
    }
    if (block->is_solo) // its output is part of its find
        return;
    free(block->outputs);
    block->outputs = nullptr;
    block->outputs_count = 0;
}

// Each kind of block has a limit of its own, so that no kind displaces another.
enum quota {
    QUOTA_POOL,    // The block is stored, and has a share of this pool.
    QUOTA_SOLO,    // It is a stored solo block.
    QUOTA_SCANNED, // It is stored, but only the scan has seen it.
    QUOTA_LOSS,    // Another node has found it, and only its loss is stored.
    QUOTA_CLAIM,   // It is only in memory.
    QUOTA_NONE,    // It was found here, and has no stored outputs to remove.
    QUOTAS_COUNT
};

static enum quota quota_of(const struct ledger_block *block)
{
    if (block->upkeep.is_stored)
        return block_has_share(block) ? QUOTA_POOL : block->is_solo ? QUOTA_SOLO : QUOTA_SCANNED;
    if (block_is_found_here(block))
        return QUOTA_NONE;
    return block->loss.is_stored ? QUOTA_LOSS : QUOTA_CLAIM;
}

// True if the block is to be removed before `lower`, which precedes it in the order of heights.
// Claims go in the order of their arrival. Lost blocks go oldest first, but blocks lost by a fault
// go last.
static bool goes_before(enum quota quota, const struct ledger_block *block,
                        const struct ledger_block *lower)
{
    if (quota != QUOTA_LOSS)
        return quota == QUOTA_CLAIM && block->upkeep.arrival < lower->upkeep.arrival;
    if (block_is_lost_by_fault(block) != block_is_lost_by_fault(lower))
        return block_is_lost_by_fault(lower);
    return block->time < lower->time;
}

// Removes one solo or scanned block that is final and beyond its limit. Returns false if there is
// none.
static bool trim_scanned(struct ledger *ledger, struct coin_book *book)
{
    size_t counts[QUOTAS_COUNT] = {};
    for (size_t i = book->blocks.count; i > 0; i--) {
        enum quota quota = quota_of(book->blocks.items[i - 1]);
        if ((quota == QUOTA_SOLO || quota == QUOTA_SCANNED) &&
            ++counts[quota] > LEDGER_SCANNED_MAX && is_final(book->blocks.items[i - 1])) {
            forget_outputs(ledger, book, i - 1);
            return true;
        }
    }
    return false;
}

bool ledger_trim(struct ledger *ledger, struct coin_book *book)
{
    struct ledger_block *const *items = book->blocks.items;
    size_t stored_max = book->coin == COIN_AUX ? LEDGER_AUX_MAX : LEDGER_OWN_MAX;
    // For each quota, `first` gets the index of the block that is to be removed first.
    size_t counts[QUOTAS_COUNT] = {}, first[QUOTAS_COUNT] = {};
    if (!book->wants_trim)
        return false;
    for (size_t i = 0; i < book->blocks.count; i++) {
        enum quota quota = quota_of(items[i]);
        if (counts[quota]++ == 0 || goes_before(quota, items[i], items[first[quota]]))
            first[quota] = i;
    }
    // Without the floor, the shares of removed blocks would add them again after each restart.
    if (counts[QUOTA_POOL] >= stored_max && is_final(items[first[QUOTA_POOL]]))
        book->floor = items[first[QUOTA_POOL]]->height;
    if (counts[QUOTA_POOL] > stored_max && is_final(items[first[QUOTA_POOL]])) {
        forget_outputs(ledger, book, first[QUOTA_POOL]);
    } else if (counts[QUOTA_CLAIM] > CLAIMS_MAX) {
        // Without a daemon, no answer has separated the real blocks from the claims yet.
        book->has_dropped |= !book->has_tip;
        coin_book_miss_block(book, items[first[QUOTA_CLAIM]]->time);
        coin_book_remove(book, first[QUOTA_CLAIM]);
    } else if (counts[QUOTA_LOSS] > LOSSES_MAX) {
        ledger_unstore_loss(ledger, items[first[QUOTA_LOSS]]);
        coin_book_remove(book, first[QUOTA_LOSS]);
    } else {
        book->wants_trim = trim_scanned(ledger, book);
    }
    return book->wants_trim;
}
