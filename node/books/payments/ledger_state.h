// The private state of the ledger, and the calls between its files. ledger.h describes the whole.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_STATE_H
#define SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_STATE_H

#include "node/base/encoding/codec.h"
#include "node/base/collections/map.h"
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
    // The last block that was read or skipped has this height. It is -1 before the scan begins.
    int64_t height;
    // The time of the last block read that is not in the ledger; at first, when the pool began.
    int64_t until_s;
    // Older blocks were left out, and their gap has no end yet.
    bool has_skipped;
    // The cause of that gap is GAP_JOINED_LATER, or GAP_NO_BLOCKS in stores of earlier releases.
    enum gap_cause cause;
    // The first bytes of the newest ids, by height, reveal a reorganisation. 0 means unknown.
    uint32_t marks[SCAN_MARKS];
    // The time at which the first block was added while the scan had not begun, or 0.
    int64_t waits_since_s;
};

// How far the transaction ids of earlier payments have been completed since the start.
struct txid_work {
    struct block_coinbase last; // the record that was read last
    // The ledger seeks a record without an id, then wants its block from the daemon, and so on
    // until none is left.
    enum { TXID_SEEKING, TXID_WANTED, TXID_DONE } step;
    // The daemon has failed to supply so many blocks in a row.
    unsigned refusals;
    // A block was not supplied, so the work begins again at the next ledger_retry.
    bool has_refusal;
};

// The blocks that an earlier release has scanned without looking for solo blocks.
struct solo_backlog {
    // The highest of them has this height, which is 0 if there are none.
    int64_t height;
    int64_t since_s, until_s;
    // The store has a record of the backlog; earlier releases wrote none. This flag is not saved.
    bool is_planned;
};

// The source from which the node learns of the coin's tips.
enum chain_witness { WITNESS_NONE, WITNESS_DAEMON, WITNESS_HEADERS, WITNESS_LENDER };

// The state of ledger_losses.c.
struct loss_tracker {
    enum chain_witness witness;
    struct tip_trail trail; // the recent tips of that witness
    bool is_daemon_behind, is_daemon_slow;
    bool has_news;             // a block has changed since the last pass
    struct mono_time began_at; // when the first pass over the blocks ran
    struct mono_time pass_at;  // when the next pass is due if no block changes
    // A daemon may report on a peer's block before the ledger has read its share.
    struct peer_block_report {
        struct hash256 id;
        bool is_rejected, is_handed;
        char reason[LOSS_REASON_SIZE];
    } reports[REPORTS_MAX];
    struct ring reports_ring;
    int64_t last_fault_s; // see ledger_last_fault_s
    // The counts of the last pass, by enum finds. They are valid while there is no news.
    struct ledger_finds finds[FINDS_ALL + 1];
};

// The state of ledger_disputes.c, as of its last pass.
struct dispute_tracker {
    bool is_current; // no tip, answer or verdict has come since
    // The daemon seems to get no blocks from the coin's network.
    bool is_cut_off;
    struct hash256 best; // the id of the best header
    int64_t lowest;      // the height of the lowest disputed block, or 0
    // From this time on, the daemon's chain may differ from the coin's. 0 means unknown.
    int64_t since_s;
};

// The state of ledger_vouch.c.
struct vouching {
    // Saved. Up to until_s, the node has seen and decided the pool's blocks, except in `open` and
    // from pending_s on.
    int64_t until_s;   // 0: it has never watched
    int64_t pending_s; // time of the oldest block that is still maturing; 0: there is none
    struct gaps open;
    // Not saved
    bool is_on, is_watching;
    bool has_news;             // a block or a tip has changed since the last pass
    bool is_unsaved;           // `open` or pending_s has changed
    int64_t saved_s, passed_s; // Unix times of the last write and of the last pass
    int64_t height;            // of the best header, or of the lender's tip
    size_t turn;               // index of the block that the next question to a lender begins with
};

// The blocks of one coin.
struct coin_book {
    enum coin coin;
    struct map *by_id;
    struct block_array blocks; // owns all blocks, and is sorted by height
    struct block_array found;  // the blocks found here, oldest find first
    int64_t floor;             // blocks of shares below this height are too old to add
    bool wants_trim;           // ledger_trim may have a block to remove
    bool waits_for_disk;       // some block's payments wait for a read of the store

    struct chain_query_tip tip; // the last tip that a daemon has reported
    bool has_tip;               // a daemon works
    // Each new tip gets the next number. The check of a block is valid for one number.
    uint64_t serial;
    bool has_questions; // false once all blocks are checked at this tip

    uint64_t next_share;  // the cursor of sharechain_next_block_share
    bool has_read_shares; // that cursor has passed all shares with blocks
    bool has_dropped;     // ledger_trim has dropped a block while no daemon worked
    // All pending blocks have been compared with this best header. Zero requests a new comparison.
    struct hash256 header;

    struct loss_tracker losses;
    struct dispute_tracker disputes;
    struct vouching vouching;
    struct scan scan;
    struct unread unread;
    struct solo_backlog backlog;
    struct coinbase_search search;
    struct txid_work txids;
    // The scan has been behind for so long that the unread blocks count as a gap.
    bool is_stalled;
    int64_t start_height; // the height of the daemon's first tip since the start
    struct gaps gaps;
};

struct ledger {
    const struct env *env;
    struct sharechain *chain;
    struct store *store;
    int64_t started_s;
    bool is_loaded;
    uint64_t arrivals; // counts the blocks that were added since the start
    // The share-chain had this number of replacements at the last ledger_follow.
    uint64_t replacements;
    struct pair_book *pairs;
    struct coin_book books[COINS_COUNT];
    struct earlier_book earlier;
    struct block_array earlier_blocks[COINS_RECORDED_MAX]; // see earlier_blocks.h
    struct known_txid *export_txids;
    // New shares with false auxiliary bits, whose hashes are still to be read.
    struct suspect_share {
        struct hash256 id;
        uint32_t bits; // the bits that the daemon requires
    } suspects[SUSPECTS_MAX];
    struct ring suspects_ring;
};

static inline bool block_waits_for_disk(const struct ledger_block *block)
{
    return block->upkeep.payments == PAYMENTS_LATE ||
           block->upkeep.payments == PAYMENTS_LATE_LOOKUP;
}

// ledger.c
// A time after everything that the node has seen so far, by the chains and not by its clock.
static inline int64_t ledger_last_time(const struct ledger *ledger)
{
    return ledger_newest_time(ledger) + DISORDER_S;
}
// The header at this height on the branch of `best`. nullptr if it is not in memory, or best is
// nullptr.
const struct header_node *ledger_find_header(const struct ledger *ledger,
                                             const struct header_node *best, int64_t height);

// ledger_add.c
// The index of the first block at this height or above.
size_t coin_book_index(const struct coin_book *book, int64_t height);
// These add a record from the store, and copy its outputs. Load blocks first, then finds, then
// losses.
void ledger_restore_block(struct ledger *ledger, const struct ledger_block *read);
void ledger_restore_find(struct ledger *ledger, const struct ledger_block *read);
void ledger_restore_loss(struct ledger *ledger, const struct ledger_block *read);
// Adds a block of the daemon's chain. It is stored before the daemon confirms it, because the scan
// does not read it again after a restart.
void ledger_adopt(struct ledger *ledger, const struct ledger_block *facts);

// ledger_checks.c
// Asks the daemon about the block again, also if it is settled or was checked at this tip.
void coin_book_recheck(struct coin_book *book, struct ledger_block *block);

// ledger_pay_out.c
// Saves or removes the block's payments, as its state requires. Set may_be_paid if the store has no
// record of the block, because it may have its payments anyway.
void ledger_pay_out(struct ledger *ledger, struct ledger_block *block, bool may_be_paid);
// Makes the next ledger_pay_out compare the block's payments with its state again.
void block_doubt_payments(struct ledger_block *block);
// Repeats the pay-out of one block that waits for the disk. True if there may be more.
bool ledger_retry_payments(struct ledger *ledger, struct coin_book *book);

// ledger_trim.c
// Frees the block at this index. If it was found here, book->found must not be used afterwards.
void coin_book_remove(struct coin_book *book, size_t i);
// Keeps the number of blocks within its limits, one block at a time. True if there is more to do.
bool ledger_trim(struct ledger *ledger, struct coin_book *book);

// ledger_depths.c
// True unless the header at this height is so far below the best one that it may be only on disk.
bool ledger_is_recent(const struct header_node *best, int64_t height);

// ledger_disputes.c
// Sets or clears SIGN_DISPUTED, which ledger_losses.c saves later. ledger_pay_out must follow.
void coin_book_mark_dispute(struct coin_book *book, struct ledger_block *block, bool is_disputed);
// True if the best headers have the block's header on another branch, and end below it.
bool ledger_is_outworked(const struct ledger *ledger, const struct ledger_block *block);
// As ledger_is_outworked, if the daemon is on those headers and the block's state does not say so.
bool ledger_is_left_by_daemon(const struct ledger *ledger, const struct ledger_block *block);
bool ledger_has_cause_to_dispute(const struct ledger *ledger, const struct ledger_block *block);

// ledger_losses.c
// Call when a block may have become a fault: after a new fate or verdict, and after loading one.
void coin_book_note_fault(struct coin_book *book, const struct ledger_block *block);

// ledger_store.c
// Set in the numbers of auxiliary blocks in keys, so that both lists fit into one table.
#define LEDGER_AUX_NUMBER ((uint64_t)1 << 63)
// The members of a coin_book that have a record each.
enum progress_part {
    PROGRESS_SCAN,
    PROGRESS_UNREAD,
    PROGRESS_GAPS,
    PROGRESS_BACKLOG,
    PROGRESS_VOUCHING
};
// These encode or decode the record of a block or a find. Decoding a block allocates its outputs.
void ledger_block_fields(struct codec *codec, struct ledger_block *block);
void ledger_find_fields(struct codec *codec, struct ledger_block *block);
// The only output of a solo block that was found here.
static inline struct coinbase_output block_solo_output(const struct ledger_block *block)
{
    return (struct coinbase_output){
        block->value_sats, block->coin == COIN_AUX ? block->find.aux_script : block->payout_script};
}
// Both return false if the disk has failed.
bool ledger_load(struct ledger *ledger);
bool ledger_load_progress(struct store *store, struct coin_book *book);
void ledger_store_block(struct ledger *ledger, struct ledger_block *block);
void ledger_unstore_block(struct ledger *ledger, struct ledger_block *block);
void ledger_store_loss(struct ledger *ledger, struct ledger_block *block);
void ledger_unstore_loss(struct ledger *ledger, struct ledger_block *block);
// Saves the state of a stored block. For a block found here, it also saves the whole find.
void ledger_store_state(struct ledger *ledger, struct ledger_block *block);
void ledger_store_progress(struct ledger *ledger, struct coin_book *book, enum progress_part part);

// ledger_shares.c
// Adds the block of the next share that has one. True if the next call should follow soon.
bool ledger_follow_shares(struct ledger *ledger, struct coin_book *book);
// Checks the shares that ledger_note_share has queued for false auxiliary bits, and adds a block if
// one meets the true bits. True if the next call should follow soon.
bool ledger_follow_suspects(struct ledger *ledger);
// Compares the pending and orphaned blocks of the pool's own coin with the best headers. This is
// needed with a daemon too, which may stay behind until the share of a block is pruned.
void ledger_follow_headers(struct ledger *ledger);

// ledger_scan.c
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

// ledger_vouch.c
// Call for a block with this time that the ledger cannot add or keep.
void coin_book_miss_block(struct coin_book *book, int64_t time_s);
// Adds the parts of a time without a daemon in which the node may have missed a payment.
void coin_book_add_unvouched(const struct coin_book *book, const struct gap *unread,
                             struct gaps *gaps);

// ledger_recognise.c
// Adds a block of the daemon's chain if it has a tag of shoal. False if a read is pending.
bool ledger_recognise(struct ledger *ledger, struct coin_book *book, int64_t height,
                      struct bytes_view block);

// ledger_repair.c
// Makes ledger_follow write all records of the block again, one block at a time.
void ledger_doubt_records(struct coin_book *book, struct ledger_block *block);

// ledger_txids.c
// If a paying block's transaction id is unknown, queues the block to be read from a daemon. False
// if a read is pending.
bool ledger_want_txid(struct ledger *ledger, const struct ledger_block *block);
void ledger_retry_txids(struct coin_book *book);

#endif
