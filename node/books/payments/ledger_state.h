// The private state of the ledger, and the calls between its files. ledger.h describes the whole.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_STATE_H
#define SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_STATE_H

#include "node/base/codec.h"
#include "node/base/map.h"
#include "node/books/payments/coinbases.h"
#include "node/books/payments/ledger.h"
#include "node/books/payments/tip_trail.h"
#include "node/books/payments/unread.h"

#define SCAN_LEVELS  256 // the deepest reorganisation after which blocks are read again
#define SCAN_MARKS   256
#define SUSPECTS_MAX 256
#define REPORTS_MAX  32

struct block_array {
    struct ledger_block **items;
    size_t count, capacity;
};

// How far the daemon's chain has been read.
struct scan {
    int64_t height;       // of the last block read or skipped; -1: not begun
    int64_t until_s;      // time of the last foreign block read, at least the pool's beginning
    bool has_skipped;     // older blocks were left out, and their gap has no end yet
    enum gap_cause cause; // of that gap: GAP_JOINED_LATER, or GAP_NO_BLOCKS of earlier releases
    uint32_t marks[SCAN_MARKS]; // beginnings of the newest ids, by height; 0: unknown
    int64_t waits_since_s; // until it begins: when the first block came without a daemon; 0: none
};

// How far the transaction ids of earlier payments have been completed since the start.
struct txid_work {
    struct block_coinbase last; // the record that was read last
    bool is_wanted;             // the block of that record has to be requested
    bool is_done;
    unsigned refusals; // in a row
    bool has_refusal;  // the work begins again at the next ledger_retry
};

// The blocks that an earlier release has scanned, but has yet to search for solo blocks.
struct solo_backlog {
    int64_t height; // of the highest one; 0: there is none
    int64_t since_s, until_s;
    // Not stored
    bool is_planned; // the store has this record, which those of earlier releases lack
};

enum chain_witness { WITNESS_NONE, WITNESS_DAEMON, WITNESS_HEADERS, WITNESS_LENDER };

// The state of ledger_losses.c.
struct loss_watch {
    enum chain_witness witness;
    struct tip_trail trail; // of that witness
    bool is_daemon_behind;
    bool has_news;             // a block has changed since the last pass
    struct mono_time began_at; // of the first pass
    struct mono_time pass_at;  // of the next pass without news
    // A daemon may report on a peer's block before the ledger has read its share.
    struct peer_block_report {
        struct hash256 id;
        bool is_rejected, is_handed;
        char reason[LOSS_REASON_SIZE];
    } reports[REPORTS_MAX];
    struct ring reports_ring;
};

// The state of ledger_disputes.c, as of its last pass.
struct dispute_watch {
    bool is_current; // no tip, answer or verdict has come since
    bool is_cut_off;
    struct hash256 best; // header
    int64_t lowest;      // height of a disputed block; 0: there is none
    int64_t since_s;     // the daemon's chain may differ from the coin's from then on; 0: unknown
};

// The blocks of one coin.
struct coin_book {
    enum coin coin;
    struct map *by_id;
    struct block_array blocks; // by height; owns them
    struct block_array found;  // by number
    int64_t floor;             // blocks of shares below this height are too old to add
    bool wants_trim;           // false saves ledger_trim a pass over all blocks
    bool waits_for_disk;       // at least one block has late payments

    struct watch_tip tip; // the last one known
    bool has_tip;         // a daemon works
    uint64_t serial;      // counts the tips; a check holds for one of them
    bool has_questions;   // false once all blocks are checked at this tip

    uint64_t next_share;   // for sharechain_next_block_share
    bool has_read_shares;  // that walk is at its end
    bool has_dropped;      // ledger_trim has dropped a block while no daemon worked
    struct hash256 header; // the best one, with which all pending blocks are compared; zero: none

    struct loss_watch losses;
    struct dispute_watch disputes;
    struct scan scan;
    struct unread unread;
    struct solo_backlog backlog;
    struct coinbase_search search;
    struct txid_work txids;
    bool is_stalled;
    int64_t start_height; // of the first tip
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
    struct hash256 link;   // the tip of the share-chain at the last look
    struct hash_set pairs; // of addresses that were saved lately
    struct script paired;  // for payments_check_pair
    bool are_pairs_checked;
    struct coin_book books[COINS_COUNT];
    struct earlier_book earlier;
    // New shares with false auxiliary bits, whose hashes are still to be read.
    struct suspect_share {
        struct hash256 id;
        uint32_t bits; // of the daemon
    } suspects[SUSPECTS_MAX];
    struct ring suspects_ring;
};

static inline bool block_waits_for_disk(const struct ledger_block *block)
{
    return block->upkeep.payments == PAYMENTS_LATE ||
           block->upkeep.payments == PAYMENTS_LATE_LOOKUP;
}

// ledger.c
// The index of the first block at this height or above.
size_t coin_book_index(const struct coin_book *book, int64_t height);
// Asks the daemon about the block again, also if it is settled or was checked at this tip.
void coin_book_recheck(struct coin_book *book, struct ledger_block *block);
// Add a record from the store; blocks come first, then finds, then losses. The outputs are copied.
void ledger_restore_block(struct ledger *ledger, const struct ledger_block *read);
void ledger_restore_find(struct ledger *ledger, const struct ledger_block *read);
void ledger_restore_loss(struct ledger *ledger, const struct ledger_block *read);
// A time after everything that the node has seen so far, by the chains and not by its clock.
static inline int64_t ledger_last_time(const struct ledger *ledger)
{
    return ledger_newest_time(ledger) + DISORDER_S;
}
// Adds a block of the daemon's chain. It is stored before the daemon confirms it, because the scan
// does not read it again after a restart.
void ledger_adopt(struct ledger *ledger, const struct ledger_block *facts);
// Makes payments and gaps agree with the block's state. may_be_paid: the block has no record in the
// store, which may have its payments all the same.
void ledger_pay_out(struct ledger *ledger, struct ledger_block *block, bool may_be_paid);
// Begins or ends the dispute of a block in the chain, and removes or saves its payments.
void ledger_set_disputed(struct ledger *ledger, struct ledger_block *block, bool is_disputed);
// The header at this height on the branch of `best`. NULL if it is not in memory, or best is NULL.
const struct header_node *ledger_find_header(const struct ledger *ledger,
                                             const struct header_node *best, int64_t height);
// Keeps the number of blocks within its limits, one block at a time. True if there is more to do.
bool ledger_trim(struct ledger *ledger, struct coin_book *book);

// ledger_depths.c
// True unless the header at this height is so far below the best one that it may be only on disk.
bool ledger_is_recent(const struct header_node *best, int64_t height);

// ledger_disputes.c
bool ledger_has_cause_to_dispute(const struct ledger *ledger, const struct ledger_block *block);

// ledger_store.c
// Set in the numbers of auxiliary blocks in keys, so that both lists fit into one table.
#define LEDGER_AUX_NUMBER ((uint64_t)1 << 63)
// The members of a coin_book that have a record each.
enum progress_part { PROGRESS_SCAN, PROGRESS_UNREAD, PROGRESS_GAPS, PROGRESS_BACKLOG };
// The values of the records of a block and of a find. Reading a block allocates its outputs.
void ledger_block_fields(struct codec *codec, struct ledger_block *block);
void ledger_find_fields(struct codec *codec, struct ledger_block *block);
// Both return false if the disk has failed.
bool ledger_load(struct ledger *ledger);
bool ledger_load_progress(struct store *store, struct coin_book *book);
void ledger_store_block(struct ledger *ledger, struct ledger_block *block);
void ledger_unstore_block(struct ledger *ledger, struct ledger_block *block);
void ledger_store_loss(struct ledger *ledger, struct ledger_block *block);
void ledger_unstore_loss(struct ledger *ledger, struct ledger_block *block);
// Saves the state wherever the block has a record, and all of its find.
void ledger_store_state(struct ledger *ledger, struct ledger_block *block);
void ledger_store_progress(struct ledger *ledger, struct coin_book *book, enum progress_part part);

// ledger_shares.c
// Adds the block of the next share that has one. True if the next call should follow soon.
bool ledger_follow_shares(struct ledger *ledger, struct coin_book *book);
// The same for the shares of ledger_note_share.
bool ledger_follow_suspects(struct ledger *ledger);
// Compares the pending blocks of the pool's own coin with the best headers, while no daemon works.
void ledger_follow_headers(struct ledger *ledger);

// ledger_scan.c
// No block of the pool is at this height or below.
int64_t ledger_lowest_height(const struct ledger *ledger, enum coin coin);
// Called for each new block, so that a scan that begins later goes back far enough.
void ledger_scan_expect(struct ledger *ledger, struct coin_book *book);
// Chooses the next block to read, at each new tip.
void ledger_scan_plan(struct ledger *ledger, struct coin_book *book);
// The time of the first block that the scan has read, or of the pool's beginning.
int64_t ledger_first_read_s(const struct ledger *ledger, const struct coin_book *book);
// Turns the backlog into a gap, if the store is that of an earlier release.
void ledger_plan_backlog(struct ledger *ledger, struct coin_book *book);
// Turns the saved gaps that the daemon's blocks can close into unread ranges, once the scan has
// begun. Those from before the pool wait until the scan has reached the tip.
void ledger_scan_reopen(struct ledger *ledger, struct coin_book *book);

// ledger_recognise.c
// Adds a block of the daemon's chain if it has a tag of shoal. False if a read is late.
bool ledger_recognise(struct ledger *ledger, struct coin_book *book, int64_t height,
                      struct bytes_view block);

// ledger_repair.c
// Makes ledger_follow write all records of the block again, one block at a time.
void ledger_doubt_records(struct coin_book *book, struct ledger_block *block);

// ledger_txids.c
// Lists a paying block whose transaction id is unknown. False if a read is late.
bool ledger_want_txid(struct ledger *ledger, const struct ledger_block *block);
void ledger_retry_txids(struct coin_book *book);

#endif
