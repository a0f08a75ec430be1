// The transaction id of each block's payments. It is kept once for a block, not for each payment:
//   RECORD_COINBASE          coin || be32 ~height || block id -> version || txid || time
//   RECORD_COINBASE_SEARCH   coin -> key of the last payment searched; a zero byte after the end
// The newest block comes first. Earlier releases saved payments without a RECORD_COINBASE. A search
// through all payments (coinbases_search) adds the missing records.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_COINBASES_H
#define SHOAL_NODE_BOOKS_PAYMENTS_COINBASES_H

#include "node/books/payments/payments.h"

struct block_coinbase {
    enum coin coin;
    int64_t height;
    struct hash256 id;   // of the block
    struct hash256 txid; // zero: still to be read from a daemon
    uint32_t time;       // in the block's header, or as saved with its payments; 0: unknown
};

// Saves the block's txid, if it has one.
void coinbases_save(struct store *store, const struct ledger_block *block);
void coinbases_put(struct store *store, const struct block_coinbase *coinbase);
// True for the value of a record whose txid is known.
bool coinbases_has_txid(struct bytes_view value);
// Completes a record of which coin, height and id are set.
enum found coinbases_get(struct store *store, struct block_coinbase *coinbase);
// Sets the txid of those payments for which it is known. They must be ordered by height, the lowest
// first. FOUND_NO: the store has no record from the highest one down.
enum found coinbases_complete(struct store *store, enum coin coin, struct payment *payments,
                              size_t count);

// FOUND_NO: no block with payments has a time from since_s to before end_s. It needs the search
// below to have ended; until then, and among too many blocks, the result is FOUND_YES.
enum found coinbases_may_have_time(struct store *store, enum coin coin, int64_t since_s,
                                   int64_t end_s);

// The position of the search. The caller sets it to zero, and the first step loads it.
struct coinbase_search {
    bool is_loaded;
    uint8_t last[STORE_KEY_SIZE_MAX]; // as in the record
    size_t last_size;
};
// Searches a few hundred payments. For each of their blocks that has no record, it adds a record
// without a txid. FOUND_NO: all payments of the coin have been searched.
enum found coinbases_search(struct store *store, enum coin coin, struct coinbase_search *search);
// Advances *last to the next older record without a txid; height 0: from the newest one on. Reads
// a few hundred records at most. After FOUND_LATER, the next call continues from *last.
enum found coinbases_next_unknown(struct store *store, struct block_coinbase *last);

#endif
