// What the files of the ledger share.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_STATE_H
#define SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_STATE_H

#include "node/base/map.h"
#include "node/books/payments/ledger.h"

#define SCAN_MARKS    256 // the deepest reorganisation after which blocks are read again
#define STRANGERS_MAX 32

struct block_array {
    struct ledger_block **items;
    size_t count, capacity;
};

// How far the daemon's chain has been read.
struct scan {
    int64_t height;  // of the last block read or skipped; -1: not begun
    int64_t until_s; // time of the last block read, at least that of the pool's beginning
    bool has_skipped;
    enum gap_cause cause;       // of that
    uint32_t marks[SCAN_MARKS]; // beginnings of the newest ids, by height; 0: unknown
};

// The blocks of one coin.
struct coin_book {
    enum coin coin;
    struct map *by_id;
    struct block_array blocks; // by height; owns them
    struct block_array found;  // by number
    int64_t floor;             // blocks of shares below this height are too old to add
    bool wants_trim;
    bool waits_for_disk; // one of its blocks does

    struct watch_tip tip; // the last one known
    bool has_tip;         // a daemon works
    uint64_t serial;      // of the tip
    bool has_questions;

    uint64_t next_share; // for sharechain_next_block_share
    bool has_read_shares;
    bool has_dropped; // a block that the daemon was never asked about

    struct scan scan;
    bool is_stalled;
    // The newest blocks with the tag of shoal that pay unknown miners; outputs NULL: a free slot.
    struct ledger_block strangers[STRANGERS_MAX];
    struct ring strangers_ring;
    size_t strangers_due; // those below this index are compared with the pool's miners again
    struct gaps gaps;
};

struct ledger {
    const struct env *env;
    struct sharechain *chain;
    struct store *store;
    int64_t started_s;
    bool is_loaded;
    uint64_t arrivals;
    uint64_t replacements; // of the share-chain, at the last look
    struct hash256 link;   // its tip then
    struct hash_set pairs;
    struct script paired; // for payments_check_pair
    bool are_pairs_checked;
    struct coin_book books[COINS_COUNT];
};

// coin_book.c
// The record with this id. A new one is pending, and has only coin, id and height.
struct ledger_block *coin_book_get(struct ledger *ledger, enum coin coin, const struct hash256 *id,
                                   int64_t height);
// The index of the first block at this height or above.
size_t coin_book_index(const struct coin_book *book, int64_t height);
void coin_book_set_outputs(struct ledger_block *block, const struct coinbase_output *outputs,
                           size_t count);
// Lists a block whose find has a number, and gives a solo block its output.
void coin_book_add_found(struct coin_book *book, struct ledger_block *block);
// Frees the record at this index, which was not found here.
void coin_book_remove(struct coin_book *book, size_t i);
// The daemon is asked about the block again.
void coin_book_recheck(struct coin_book *book, struct ledger_block *block);

// ledger_store.c
bool ledger_load(struct ledger *ledger);
void ledger_store_block(struct ledger *ledger, struct ledger_block *block);
void ledger_unstore_block(struct ledger *ledger, struct ledger_block *block);
// Saves the state wherever the block has a record, and all of its find.
void ledger_store_state(struct ledger *ledger, struct ledger_block *block);
void ledger_store_scan(struct ledger *ledger, struct coin_book *book);

// ledger.c
// Makes payments and gaps agree with the block's state.
void ledger_pay_out(struct ledger *ledger, struct ledger_block *block);
// Repeats that for one block that waits for the disk. True if there may be more.
bool ledger_pay_out_waiting(struct ledger *ledger, struct coin_book *book);
// Takes a step towards removing the mark of payments without pairs. True if there is more to do.
bool ledger_check_pairs(struct ledger *ledger);
// Keeps the number of blocks within its limits, one block at a time. True if there is more to do.
bool ledger_trim(struct ledger *ledger, struct coin_book *book);

// ledger_scan.c
// Chooses the first block to read, at the first tip.
void ledger_scan_begin(struct ledger *ledger, struct coin_book *book);
// Adds the next due stranger if its miners have become known. True if there are more.
bool ledger_scan_strangers(struct ledger *ledger, struct coin_book *book);

#endif
