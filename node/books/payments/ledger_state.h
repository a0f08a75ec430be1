// What the files of the ledger share.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_STATE_H
#define SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_STATE_H

#include "node/base/codec.h"
#include "node/base/map.h"
#include "node/books/payments/coinbases.h"
#include "node/books/payments/ledger.h"
#include "node/books/payments/unread.h"

#define SCAN_MARKS    256 // the deepest reorganisation after which blocks are read again
#define STRANGERS_MAX 32

struct block_array {
    struct ledger_block **items;
    size_t count, capacity;
};

// How far the daemon's chain has been read.
struct scan {
    int64_t height;       // of the last block read or skipped; -1: not begun
    int64_t until_s;      // time of the last block read, at least that of the pool's beginning
    bool has_skipped;     // the blocks before the first one to read
    enum gap_cause cause; // GAP_JOINED_LATER; earlier releases also skipped refused blocks
    uint32_t marks[SCAN_MARKS]; // beginnings of the newest ids, by height; 0: unknown
};

// How far the transaction ids of earlier payments have been completed since the start.
struct txid_work {
    struct block_coinbase last; // the record that was read last
    bool is_wanted;             // that block, from a daemon
    bool is_done;
    unsigned refusals; // in a row
    bool has_refusal;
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
    struct unread unread;
    struct coinbase_search search;
    struct txid_work txids;
    bool is_stalled;
    // Blocks up to either of these were found before this start. The node's clock may be wrong.
    int64_t start_height; // of the first tip
    uint32_t start_time;  // of the newest link when the first block was read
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
    struct earlier_book earlier;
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
// is_behind: the blocks above the last one read count as a gap until now_s.
void coin_book_gaps(const struct coin_book *book, bool is_behind, int64_t now_s, struct gaps *gaps);

// ledger_store.c
// Set in the numbers of auxiliary blocks in keys, so that both lists fit into one table.
#define LEDGER_AUX_NUMBER ((uint64_t)1 << 63)
// The values of the records of a block and of a find. Reading a block allocates its outputs.
void ledger_block_fields(struct codec *codec, struct ledger_block *block);
void ledger_find_fields(struct codec *codec, struct ledger_block *block);
bool ledger_load(struct ledger *ledger);
void ledger_store_block(struct ledger *ledger, struct ledger_block *block);
void ledger_unstore_block(struct ledger *ledger, struct ledger_block *block);
// Saves the state wherever the block has a record, and all of its find.
void ledger_store_state(struct ledger *ledger, struct ledger_block *block);
void ledger_store_scan(struct ledger *ledger, struct coin_book *book);

// ledger.c
// A time after everything that the node has seen so far, by the chains and not by its clock.
int64_t ledger_last_time(const struct ledger *ledger);
// Makes payments and gaps agree with the block's state.
void ledger_pay_out(struct ledger *ledger, struct ledger_block *block);
// Repeats that for one block that waits for the disk. True if there may be more.
bool ledger_pay_out_waiting(struct ledger *ledger, struct coin_book *book);
// Takes a step towards removing the mark of payments without pairs. True if there is more to do.
bool ledger_check_pairs(struct ledger *ledger);
// Keeps the number of blocks within its limits, one block at a time. True if there is more to do.
bool ledger_trim(struct ledger *ledger, struct coin_book *book);

// ledger_scan.c
// Chooses the next block to read, at each new tip.
void ledger_scan_plan(struct ledger *ledger, struct coin_book *book);
// Turns the gaps of refused blocks that earlier releases saved into unread ranges.
void ledger_scan_migrate(struct ledger *ledger, struct coin_book *book);
// Adds the next due stranger if its miners have become known. True if there are more.
bool ledger_scan_strangers(struct ledger *ledger, struct coin_book *book);

// ledger_txids.c
// Lists a paying block whose transaction id is unknown. False if a read is late.
bool ledger_want_txid(struct ledger *ledger, const struct ledger_block *block);
void ledger_retry_txids(struct coin_book *book);

#endif
