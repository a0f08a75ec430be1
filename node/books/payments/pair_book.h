// Which auxiliary addresses belong to which payout address. A *pair* is two addresses that a miner
// has named together. Any miner of the pool can name any two, so the book keeps them by origin:
//
//   own       from an accepted share of the owner's miners, or stored by a release that knew no
//             origins. It stays for good. A miner without an auxiliary address makes one, too.
//   foreign   from any other share or block. It waits until a block pays its auxiliary address, and
//             then stays for good, with at most PAIRS_KEPT_MAX for that address. Of the waiting
//             ones, the book keeps the newest PAIRS_WAITING_MAX and those of the payout window.
//   login     an auxiliary address that has only logged in. It waits as well, among the newest
//             PAIRS_LOGINS_MAX.
//
// So a stranger adds lasting records only in proportion to the payments, which no bound removes.
//
// A pair *counts* if the payments to its auxiliary address belong in the file of its payout
// address. An own pair counts. A foreign one counts only while its payout address has no own pair,
// whichever came first. The owner's *choice* overrides both rules for one pair.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_PAIR_BOOK_H
#define SHOAL_NODE_BOOKS_PAYMENTS_PAIR_BOOK_H

#include "node/books/payments/aux_book.h"
#include "node/books/payments/payments.h"

#define PAIRS_KEPT_MAX    16
#define PAIRS_WAITING_MAX 4096
#define PAIRS_LOGINS_MAX  256

struct pair_book;

// The store is borrowed.
struct pair_book *pair_book_new(const struct env *env, struct store *store);
void pair_book_free(struct pair_book *book);
// Call it once, before store_end_start. False if the store cannot be read.
bool pair_book_load(struct pair_book *book);

// These three are cheap for what was added lately.
void pair_book_add_own(struct pair_book *book, const struct payee *pair);
void pair_book_add_foreign(struct pair_book *book, const struct payee *pair);
void pair_book_add_login(struct pair_book *book, const struct script *aux);
// Saves the owner's choice. It holds even if miners name the pair again.
void pair_book_choose(struct pair_book *book, const struct payee *pair, bool counts);

// Takes one step in keeping the waiting pairs that were paid, and in applying the bounds. Call it
// at every turn of the event loop. True if the next call should follow soon.
bool pair_book_follow(struct pair_book *book, const struct aux_book *window);
// Takes one step in checking that each paid auxiliary address has a pair, and then removes the mark
// of payments_mark_unpaired. Call it only while all payments are known. True as above.
bool pair_book_check_mark(struct pair_book *book);
// Call it when a repair has lost records: writes again those that the book has in memory.
void pair_book_renew(struct pair_book *book);

// Finds whether the book has the pair, whether it counts or not.
enum found pair_book_find(const struct pair_book *book, const struct payee *pair);
enum found pair_book_find_login(const struct pair_book *book, const struct script *aux);
// For a pair that a miner has named. FOUND_YES: it counts.
enum found pair_book_counts(const struct pair_book *book, const struct payee *pair);

// Gets the other script of a pair, and may read the store. Returns false to end the walk.
typedef bool pair_visitor(void *context, const struct script *other);
// Visits the pairs that count and in which `script` is that of `coin`. Those that the owner has
// added come first and the own ones next, so foreign ones push neither out of a list. False if a
// read is pending; the visitor may then have seen some.
bool pair_book_each(const struct pair_book *book, enum coin coin, const struct script *script,
                    pair_visitor *visitor, void *context);
// Reads the first of them, and sorts these. False as above.
bool pair_book_read(const struct pair_book *book, enum coin coin, const struct script *script,
                    struct payments_scripts *page);
// Like pair_book_each, for the pairs of a payout script that do not count. It may leave out those
// whose auxiliary address was never paid.
bool pair_book_each_left_out(const struct pair_book *book, const struct script *payout,
                             pair_visitor *visitor, void *context);

#endif
