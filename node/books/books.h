// The books of a node: what it records about miners and payments. They are fed by mining events and
// by the share-chain. Documents read them; consensus does not depend on them.
#ifndef SHOAL_NODE_BOOKS_BOOKS_H
#define SHOAL_NODE_BOOKS_BOOKS_H

#include "node/base/error.h"
#include "node/books/book_clock.h"
#include "node/books/efficiency.h"
#include "node/event.h"
#include "node/books/miners/miner_book.h"
#include "node/books/miners/work_days.h"
#include "node/books/payments/aux_book.h"
#include "node/books/payments/ledger.h"
#include "node/books/repair.h"
#include "node/books/standings/standings.h"
#include "node/io/net/loop.h"

struct books {
    // Borrowed
    const struct env *env;
    const struct pool *pool;
    struct net_loop *loop;
    struct store *store;
    struct sharechain *sharechain;
    // The books
    struct standings *standings;
    struct miner_book *miner_book;
    struct work_days *work_days; // part of the book of miners
    struct credited_days *credited_days;
    struct ledger *ledger;
    struct aux_book *aux_book;
    struct breakdowns *breakdowns;
    struct own_breakdowns *own_breakdowns;
    struct efficiency_book efficiency;
    struct repair repair;
    // State
    double hashes_per_difficulty; // work of a share of difficulty 1
    struct book_clock clock;
    struct now opened;       // its wall time moves with early jumps of the clock
    struct net_timer *timer; // causes a turn of the loop while a book has more to read
};

// Opens the standings, which may take long and need only the share-chain.
bool books_open_standings(struct books *books, struct error *error);
// Opens the other books, which need the store's latest records. Both open functions fail if the
// store cannot be read.
bool books_open(struct books *books, struct error *error);
// Saves and frees the books that are open.
void books_close(struct books *books);
// Puts into the store the records that the books otherwise save only at intervals. With a counter,
// each call saves a part, as miner_book_save_some does, and the last one returns true. With
// nullptr, one call saves everything.
bool books_save(struct books *books, size_t *done);

void books_apply(struct books *books, const struct event *event);

// The state of mining, as input for books_follow.
struct books_tips {
    bool is_behind;                   // the node catches up with its pool
    const struct block_template *aux; // auxiliary template of the jobs; nullptr: none
    int64_t block_s;                  // Unix time of the daemon's newest block; 0: unknown
};
// At the end of a turn of the loop: each book takes one short step.
void books_follow(struct books *books, const struct books_tips *tips, struct now now);

#endif
