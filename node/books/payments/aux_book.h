// The auxiliary addresses named with each payout address, from the shares of the payout window and
// all newer links. A node could write its operator's own auxiliary address into the shares of its
// miners; with this book, every other node would show that.
//
// The book follows the best chain link by link. It is empty in a pool without an auxiliary chain.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_AUX_BOOK_H
#define SHOAL_NODE_BOOKS_PAYMENTS_AUX_BOOK_H

#include "sharechain/sharechain.h"

struct aux_book;
struct block_template;

// Shares with the same two addresses.
struct aux_pair {
    struct script payout;
    struct script aux; // size 0: none
    struct u256 work;
    uint64_t shares;
};
// For qsort: by the auxiliary script, then by the payout script.
int aux_pair_compare_by_aux(const void *a, const void *b);
struct hash256 aux_pair_key(const struct script *payout, const struct script *aux);

typedef void aux_pair_seen(void *context, const struct payee *pair);
// The arguments are borrowed. `seen` gets each pair that enters the book, and may be nullptr.
struct aux_book *aux_book_new(const struct env *env, struct sharechain *chain, aux_pair_seen *seen,
                              void *context);
void aux_book_free(struct aux_book *book); // nullptr is allowed
// Reads a limited number of links per call. Call it at every turn of the event loop; it is cheap if
// there is nothing new. aux: the auxiliary template in use, own or borrowed; nullptr: none.
void aux_book_follow(struct aux_book *book, const struct block_template *aux);
// True if the last call stopped at its limit, so that the next one should follow soon.
bool aux_book_has_more(const struct aux_book *book);
// True if all links up to the tip have been read, so that the pairs are complete.
bool aux_book_is_current(const struct aux_book *book);

// True if the book has the pair with this aux_pair_key.
bool aux_book_has(const struct aux_book *book, const struct hash256 *key);
// All pairs, in arbitrary order; start with cursor 0. nullptr after the last one.
const struct aux_pair *aux_book_next(const struct aux_book *book, size_t *cursor);
// The part of the work of a payout address that names an auxiliary address; NaN without any work.
double aux_book_paid_part(const struct aux_book *book, const struct script *payout);
// The bits of the auxiliary chain, for estimates at a node without work for it; 0 if unknown. No
// rule checks the bits in a share, so this is the median of the newest links.
uint32_t aux_book_bits(const struct aux_book *book);

// Fractions of the work in recent links, by the auxiliary tip that the work builds on. Links count
// only if the node followed the auxiliary chain at their time. All 0 without such links.
struct aux_tips {
    double known;   // the node's own auxiliary daemon has the tip
    double unknown; // blocks found on such a tip may be worthless
    double none;    // of nodes without an auxiliary daemon
};
struct aux_tips aux_book_tips(const struct aux_book *book);
// The part of the work in the newest links that can find auxiliary blocks; 1 without any work.
double aux_book_merged_part(const struct aux_book *book);

#endif
