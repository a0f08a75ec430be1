// The newest PAYOUT_BLOCKS_MAX blocks found by any node of the pool, with their payouts and the
// work that they took. The documents read it.
//
// The book follows the coin's headers, takes the payouts from the share-chain and saves them in
// STORE_META, because the share-chain drops old shares. Orphaned blocks stay in the book; the
// reader checks whether a block is still in the chain. What blocks in the chain paid is recorded
// for good (payments.h).
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_PAYOUT_BOOK_H
#define SHOAL_NODE_BOOKS_PAYMENTS_PAYOUT_BOOK_H

#include "sharechain/sharechain.h"

#define PAYOUT_BLOCKS_MAX 2000

struct payout_book;

struct paid_block {
    struct hash256 id;
    int64_t height;
    uint32_t time, bits;
    struct script payout_script; // of the miner that found it
    uint32_t link_height;
    bool is_link;
    double work_expected; // hashes needed on average for such a block
    double work_done;     // credited by the pool since its previous block; below 0: unknown
    uint64_t value_sats;  // 0: the outputs are unknown
    struct coinbase_output *outputs;
    size_t outputs_count;
    bool is_checked, is_recorded; // by payout_book_record
};

// Loads the saved book. Both arguments are borrowed; store may be NULL.
struct payout_book *payout_book_new(struct sharechain *chain, struct store *store);
void payout_book_free(struct payout_book *book); // NULL is allowed
// Adds new blocks, a limited number per call. Call it at every turn of the event loop; it is cheap
// if there is nothing new. Returns true if it stopped at that limit.
bool payout_book_follow(struct payout_book *book);
// The height up to which the book has all blocks of the pool; below 0 if that is unknown. After an
// outage it follows the share-chain, not the headers.
int64_t payout_book_height(const struct payout_book *book);
// Records the payments of the blocks on the chain that ends with `tip`, the newest block of the
// coin daemon, and removes those of all others. A limited number per call, as above.
void payout_book_record(struct payout_book *book, const struct hash256 *tip);

// The average number of hashes for a block with these bits; 0 if they are invalid.
double payout_block_work(uint32_t bits);

size_t payout_book_count(const struct payout_book *book);
// The i-th block, the lowest first; i < count.
const struct paid_block *payout_book_get(const struct payout_book *book, size_t i);
// NULL if unknown.
const struct paid_block *payout_book_find(const struct payout_book *book, const struct hash256 *id);

#endif
