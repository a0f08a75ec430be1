// Facts about earlier pools that documents need without waiting for the disk. They are loaded with
// the ledger. Only a repair changes them while the node runs: it adds gaps.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_EARLIER_BOOK_H
#define SHOAL_NODE_BOOKS_PAYMENTS_EARLIER_BOOK_H

#include "node/base/coin.h"
#include "node/books/payments/gaps.h"
#include "node/coin/script.h"
#include "sharechain/pool/pool.h"
#include "sharechain/store/record.h"

struct earlier_book {
    // Indexed by the coin numbers of node/io/pool/coins.h
    bool has_coin[COINS_RECORDED_MAX];    // the pool pays it, or it has payments or gaps
    bool has_vouched[COINS_RECORDED_MAX]; // of a coin that the pool does not pay: BLOCK_VOUCHED
    struct gaps gaps[COINS_RECORDED_MAX];
    struct gaps forgotten; // as in forgotten.h, for the stores that are to be imported again
    // The payout scripts that have mined at this node.
    struct script *miners;
    size_t miners_count, miners_capacity;
    // The subset of `miners` that are known not to be guests.
    struct script *owners;
    size_t owners_count, owners_capacity;
    // Those that have only logged in, unsorted.
    struct script *logins;
    size_t logins_count, logins_capacity;
    bool has_guests; // at least one of `miners` is known to be a guest
};

// Needs a struct that is zeroed except for its gaps (earlier_gaps_load). False if the store cannot
// be read. Clear it in any case.
bool earlier_book_load(struct earlier_book *book, struct store *store, const struct pool *pool);
void earlier_book_clear(struct earlier_book *book);
bool earlier_book_has_miner(const struct earlier_book *book, const struct script *payout);
bool earlier_book_has_owner(const struct earlier_book *book, const struct script *payout);
// Adds the gaps of a coin, up to now_s.
void earlier_book_add_gaps(const struct earlier_book *book, enum coin coin, int64_t now_s,
                           struct gaps *gaps);

#endif
