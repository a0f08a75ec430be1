// The inside of the pair book. pair_book.c changes it, and pair_book_read.c answers queries.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_PAIR_BOOK_STATE_H
#define SHOAL_NODE_BOOKS_PAYMENTS_PAIR_BOOK_STATE_H

#include "node/base/collections/map.h"
#include "node/books/payments/pair_book.h"
#include "node/books/payments/pair_records.h"

// A foreign pair or, with an empty payout script, a login.
struct waiting_pair {
    struct hash256 key; // from aux_pair_key
    struct payee pair;
    uint64_t number; // of its arrival
    bool is_paid;    // but its auxiliary address has PAIRS_KEPT_MAX other pairs
};

struct pair_choice {
    struct payee pair;
    bool counts;
};

struct pair_book {
    struct store *store;
    struct pair_choice *choices;
    size_t choices_count, choices_capacity;
    // Some of the pairs that stay for good, so that not every share reads or writes.
    struct hash_set recent_own, recent_kept;

    struct waiting_pair **waiting; // the oldest first
    size_t waiting_count, waiting_capacity;
    struct map *waiting_by_key;
    size_t logins_count; // among the waiting
    uint64_t arrivals;
    bool has_grown; // since the bounds were applied
    // So many of the waiting were compared with the payments. That holds while the store's
    // payment_changes_count equals changes_count, which follows the book's own writes.
    size_t checked_count;
    uint64_t changes_count;

    struct script paired; // pair_book_check_mark continues after this address
    bool is_mark_checked;
};

// nullptr if the owner has made none.
struct pair_choice *pair_book_choice(const struct pair_book *book, const struct payee *pair);
// Finds whether a miner has named the pair, and it stays for good.
enum found pair_book_find_kept(const struct pair_book *book, const struct payee *pair);
// As above, but also a waiting one.
enum found pair_book_find_named(const struct pair_book *book, const struct payee *pair);

#endif
