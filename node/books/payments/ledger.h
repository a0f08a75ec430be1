// The ledger: the blocks that shoal has made on both chains, and their payments.
//
// A block comes from a miner of this node (a *find*), from a share (ledger_shares.c) or from the
// scan of the daemon's chain (ledger_scan.c), in any order and any number of times. At each new
// tip, the ledger asks the node's own daemon for the id at the height of each block that can still
// change. It does no network I/O: node/mining/daemons/chain_reader.c carries questions and answers.
//
// The state of a block:
//
//   (new) -> PENDING               it has no payments yet
//   PENDING, ORPHANED -> IN_CHAIN  the daemon names this block; its outputs are saved as payments
//   PENDING -> IN_CHAIN            also if the store turns out to have its payments already
//   IN_CHAIN -> MATURE             the daemon names it, and it has the confirmations to be spent
//   any -> ORPHANED                the daemon names another block, or its chain is shorter but has
//                                  more work than the block's branch; the payments are removed. A
//                                  pending find that the daemons have refused stays pending
//   no change                      the daemon has not reached the block, or no answer arrives
//   PENDING, IN_CHAIN -> VOUCHED   without a daemon, the best headers bury it to maturity, or a
//                                  trusted lender calls it mature; its outputs are saved as
//                                  payments
//   VOUCHED -> PENDING             they take that back; the payments are removed
//   VOUCHED -> any                 a daemon answers, as for a block IN_CHAIN
//
// A block IN_CHAIN is *disputed* while the coin may have left its branch (ledger_disputes.c).
// A block is *final* if it is mature, or *settled*: outside the chain and as deep as a mature one.
// The state of its payments (enum payments_state):
//
//   UNCHECKED -> CURRENT   they were compared with the block's state, and saved or removed
//   CURRENT -> UNCHECKED   the block enters or leaves the chain or a dispute, or gets its outputs
//   any -> LATE(_LOOKUP)   a read returned FOUND_LATER (a *late* read); no payment has changed
//   LATE -> CURRENT        a later attempt has succeeded; UNCHECKED if the block is still pending
//
// Invariants:
//
//   - Except while LATE, a block has payments exactly if it is IN_CHAIN, MATURE or VOUCHED, is
//     not disputed, and its outputs are known. Disputes and unread blocks are gaps (gaps.h).
//     LATE payments are not a gap, because they are written as soon as the disk answers.
//   - Saved payments keep their time and amount.
//   - A block becomes final only after its payments agree with its state.
//   - The newest 2000 stored blocks (auxiliary: 500) and all finds stay. An older block loses its
//     outputs once it is final. Its payments then stay for good, whatever the chain does.
//     Solo blocks and blocks without a share have limits of their own, and displace no others.
//   - Of the lost blocks of other nodes that never were in the chain, 500 stay. Faults have
//     priority over races.
//
// What happens after:
//
//   a reorganisation  At the new tip, each replaced block becomes ORPHANED and loses its payments.
//                     That includes mature ones: the highest is always checked, and so is the next
//                     one below any block that becomes mature or ceases to be. An orphan that
//                     returns gets its payments again. A settled one is checked again when the
//                     scan meets it or returns from a far too high tip, and after a new fate, a
//                     late read or a restart.
//                     A reorganisation of the share-chain removes no block and no payment.
//   a slow disk       Writes never wait. After a late read, the state still follows the daemon, but
//                     the block does not become final, and its payments stay as they were. Each
//                     ledger_follow tries again, also without a daemon. After it has succeeded, the
//                     block is checked once more. The scan and the walk over shares repeat the
//                     block whose read was late. While the store is silent, the scan requests no
//                     block. If it stays two or more blocks behind for 5 s, the time since its last
//                     block is stated as a gap, until it has caught up.
//   a time-out        Nothing changes without an answer, and the question is repeated, at most once
//                     a second. No answer depends on an earlier one. While no daemon works, the
//                     time since the last block read is stated as a gap, which closes when the scan
//                     has caught up. A daemon that names a block but fails five times to supply it
//                     counts as refusing it; if all do, the block is left unread (ledger_scan.c).
//   a stuck daemon    It accepts blocks on a tip that the coin has left. They are disputed, and the
//                     view lists them as unconfirmed or lost. The time since the daemon's last
//                     block from the coin's network is a gap, until the daemon has caught up.
//   no daemon         A new block stays PENDING, and the view lists its outputs as *unconfirmed*,
//                     until it is VOUCHED (ledger_vouch.c). Headers prove work but not validity,
//                     and a lender proves nothing, so neither state is final: stored blocks stay
//                     beyond the limits above. Of the pending blocks of the auxiliary chain, the
//                     newest 500 stay in memory. The first daemon decides all of them as usual, and
//                     its scan goes back to a week before the first of them.
//   a restart         The store has all finds, the blocks that were seen in the chain, their states
//                     and payments, the lost blocks, and the scan's position. Other blocks return
//                     with their shares.
//                     At the first tip, every block is checked, so a reorganisation during the
//                     outage, or one whose check the stop has cut short, is handled as above.
//   a repair          The payments of the blocks in memory are written again. All older blocks are
//                     read again, and are a gap until then (ledger_repair.c).
//   a crash           Finds and their fates are committed at once, all else within 30 s. Lost work
//                     is repeated: the scan resumes at its saved position, and the check at the
//                     first tip completes payments that were saved or removed in part. Those of
//                     mature blocks are completed when the ledger is loaded.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_H
#define SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_H

#include "node/books/payments/earlier_book.h"
#include "node/books/payments/gaps.h"
#include "node/books/payments/ledger_block.h"
#include "node/books/payments/payments.h"
#include "node/io/daemon/chain_query.h"
#include "node/books/payments/pair_book.h"
#include "sharechain/sharechain.h"

#define LEDGER_OWN_MAX     2000 // blocks of the pool whose outputs stay in memory
#define LEDGER_AUX_MAX     500
#define LEDGER_SCANNED_MAX 500 // solo blocks of each coin, and as many others without a share

struct ledger;

// Loads the saved ledger. The pointers are borrowed. now_s: Unix time.
struct ledger *ledger_new(const struct env *env, struct sharechain *chain, struct store *store,
                          int64_t now_s);
void ledger_free(struct ledger *ledger); // nullptr is allowed
// False if the store could not be read at the start.
bool ledger_is_loaded(const struct ledger *ledger);
// Tells whose the auxiliary payments are.
struct pair_book *ledger_pairs(const struct ledger *ledger);

// Adding blocks

// Adds a block, or completes its existing record. `facts` has no state; its outputs are copied.
// Records stay at their address until the next ledger_follow; those of finds never move.
struct ledger_block *ledger_add(struct ledger *ledger, const struct ledger_block *facts);
// As ledger_add, for a block that a miner of this node has found. It gets its number and is
// committed at once. A solo block needs no outputs.
struct ledger_block *ledger_add_found(struct ledger *ledger, const struct ledger_block *facts);
// Commits a change of the block's fate, and checks its state again.
void ledger_save_fate(struct ledger *ledger, struct ledger_block *block);
// Store, remove and read the whole block of a find, so that it can be submitted again. Storing
// commits at once; reading appends to `out`.
void ledger_keep_bytes(struct ledger *ledger, struct ledger_block *block, const void *bytes,
                       size_t size);
void ledger_drop_bytes(struct ledger *ledger, struct ledger_block *block);
enum found ledger_read_bytes(struct ledger *ledger, const struct ledger_block *block,
                             struct buffer *out);
void ledger_add_gap(struct ledger *ledger, enum coin coin, const struct gap *gap);
// Takes one step of the work that needs no daemon: it adds the block of a new share, follows the
// headers, retries payments that wait for the disk, and removes an old block. Call it at every turn
// of the event loop; it is cheap if there is nothing new. True if the next call should follow soon.
bool ledger_follow(struct ledger *ledger);
// Call when a repair has lost records of STORE_META (ledger_repair.c). False if a read is pending.
bool ledger_renew(struct ledger *ledger, int64_t now_s);
// True until ledger_follow has written the payments of all blocks in memory.
bool ledger_has_late_payments(const struct ledger *ledger);

// The state of blocks

// tip: that of the coin's daemon; nullptr while none works. With a new tip, all states that can
// change are checked again.
void ledger_set_tip(struct ledger *ledger, enum coin coin, const struct chain_query_tip *tip);
// Writes up to `max` questions for the daemon and returns their number. They are repeated until
// they are answered.
size_t ledger_questions(struct ledger *ledger, enum coin coin,
                        struct chain_query_question *questions, size_t max);

// Called for each block found here that an answer is about. is_above_chain: the daemon's chain ends
// below it.
typedef void ledger_checked(void *context, struct ledger_block *block, enum block_state before,
                            bool is_above_chain);

struct ledger_answer {
    const struct chain_query_question *question;
    const struct hash256 *id; // nullptr: the daemon has no such block
    ledger_checked *checked;  // may be nullptr
    void *context;
};
void ledger_receive(struct ledger *ledger, enum coin coin, const struct ledger_answer *answer);
// Begins and ends disputes. Call it at every turn of the event loop. is_cut_off: the daemon seems
// to get no blocks from the coin's network.
void ledger_review_disputes(struct ledger *ledger, enum coin coin, bool is_cut_off);

// Without a daemon (ledger_vouch.c)

struct ledger_lookout {
    bool lacks_daemon;   // none is set, or the node borrows templates
    bool sees_blocks;    // the pool's new blocks reach the node, and could be vouched for
    int64_t lent_height; // of the tip that the borrowed template builds on; 0: there is none
};
// Vouches for blocks by the headers, and records the time that the node has watched. Call it about
// once a second. It vouches for nothing while a daemon of the coin works.
void ledger_vouch(struct ledger *ledger, enum coin coin, const struct ledger_lookout *lookout,
                  int64_t now_s);
// True while headers or a lender stand in for a daemon.
bool ledger_is_vouching(const struct ledger *ledger, enum coin coin);
// The height of their tip, also after a daemon has taken over; 0 if unknown.
int64_t ledger_vouched_height(const struct ledger *ledger, enum coin coin);
// Writes the ids of up to `max` auxiliary blocks to ask a trusted lender about, and returns their
// number. If there are more, they take turns.
size_t ledger_lender_questions(struct ledger *ledger, struct hash256 *ids, size_t max);
// The lender's daemon has this auxiliary block as a mature one, or else has replaced it.
void ledger_take_lender_word(struct ledger *ledger, const struct hash256 *id, bool is_mature);
// True if the time from since_s to before end_s has a vouched block, or was watched but scanned by
// no daemon. The coin may be that of an earlier pool, for which only vouched blocks count.
bool ledger_has_vouched(const struct ledger *ledger, enum coin coin, int64_t since_s,
                        int64_t end_s);

// Lost blocks (ledger_losses.c)

// Evidence about a coin's chain, other than its headers.
struct ledger_sight {
    // The template of an up-to-date daemon, else a borrowed one; nullptr: none.
    const struct block_template *block_template;
    bool is_daemon_behind;
    bool is_daemon_slow; // its template may be older than its tip
    bool is_borrowing;   // miners work on a borrowed template
};
// Renews the verdicts. Call it at every turn of the event loop, and at the time that it returns.
struct mono_time ledger_find_losses(struct ledger *ledger, enum coin coin,
                                    const struct ledger_sight *sight, struct now now);
// Call for each new share: one with false auxiliary bits may be an unnoticed block.
void ledger_note_share(struct ledger *ledger, const struct new_share *news);
// Takes a daemon's result for a block that another node has found.
// is_handed: a borrower has found the block on a template of this node.
void ledger_note_report(struct ledger *ledger, enum coin coin, const struct block_report *report,
                        bool is_handed);
// True if the block is lost, and neither a late delivery nor the next block is likely to save it.
bool ledger_loss_is_settled(const struct ledger *ledger, const struct ledger_block *block);

// The daemon's chain, block by block

// The height of the next block to read. False if there is none.
bool ledger_scan_height(const struct ledger *ledger, enum coin coin, int64_t *height);
// Processes the first bytes of that block; nullptr: the daemon does not supply it. Returns true if
// this begins a gap. If a read of the store is still pending, the same block is requested again.
bool ledger_scan_block(struct ledger *ledger, enum coin coin, const uint8_t *bytes, size_t size);
// As the two functions above, for blocks that the scan has skipped, after a long outage or because
// no daemon supplied them. They come newest first.
bool ledger_unread_height(struct ledger *ledger, enum coin coin, int64_t *height);
bool ledger_unread_block(struct ledger *ledger, enum coin coin, const uint8_t *bytes, size_t size);
// Likewise for the blocks of payments that lack their transaction id. ledger_seek_txid looks for
// the next one, reads a few hundred records per call, and returns true if it should be called
// again.
bool ledger_seek_txid(struct ledger *ledger, enum coin coin);
bool ledger_txid_height(const struct ledger *ledger, enum coin coin, int64_t *height);
void ledger_txid_block(struct ledger *ledger, enum coin coin, const uint8_t *bytes, size_t size);
// Makes the ledger request the blocks again that no daemon has supplied.
void ledger_retry(struct ledger *ledger, enum coin coin);
// True if no daemon works, or if more than its newest block is unread.
bool ledger_scan_is_behind(const struct ledger *ledger, enum coin coin);
// Sets whether the scan has been behind for so long that the unread blocks count as a gap.
void ledger_set_stalled(struct ledger *ledger, enum coin coin, bool is_stalled);

// Reading. The functions that take a ledger read only its memory.

// nullptr if unknown.
struct ledger_block *ledger_find(const struct ledger *ledger, enum coin coin,
                                 const struct hash256 *id);

// Records in ascending order. Valid until the ledger changes.
struct ledger_list {
    struct ledger_block *const *items;
    size_t count;
};
// All blocks, by height.
struct ledger_list ledger_blocks(const struct ledger *ledger, enum coin coin);
// The blocks found here, by number.
struct ledger_list ledger_found(const struct ledger *ledger, enum coin coin);
// Finds are never removed, so whatever runs regularly reads only the ends of these two lists.
struct ledger_list ledger_blocks_above(const struct ledger *ledger, enum coin coin, int64_t height);
struct ledger_list ledger_found_after(const struct ledger *ledger, enum coin coin, uint64_t number);
// No rejected block was found after this Unix time, and no fault has become known after it.
int64_t ledger_last_fault_s(const struct ledger *ledger, enum coin coin);
enum finds { FINDS_POOL, FINDS_SOLO, FINDS_ALL };
// The number of blocks of that kind found here.
struct ledger_finds {
    size_t all, rejected, lost; // `lost` leaves out the rejected ones
};
struct ledger_finds ledger_count_found(const struct ledger *ledger, enum coin coin, enum finds of);
// True if the block has a share of this pool, whatever its state.
bool ledger_has_pool_share(const struct ledger_block *block);
// True if the block has a share of this pool, is or was in the coin's chain, and is new enough to
// have its outputs.
bool ledger_is_pool_block(const struct ledger_block *block);
// True if a share proves this auxiliary block, but the daemon never received it.
bool ledger_is_unseen(const struct ledger_block *block);
// For a pending block while no daemon of its coin works; HEADERS_UNKNOWN for any other.
enum header_evidence ledger_header_evidence(const struct ledger *ledger,
                                            const struct ledger_block *block);

// The pace of the daemon's branch, or else of the best headers.
struct pace ledger_pace(const struct ledger *ledger, enum coin coin);
// As ledger_pace, except if the daemon disagrees with the pool about the upgrade: the daemon's
// rules decide when coins can be spent.
struct pace ledger_depth_pace(const struct ledger *ledger, enum coin coin);
// The nearest height that is at least `levels` levels of time above or below `height`.
int64_t ledger_height_above(const struct ledger *ledger, enum coin coin, int64_t height,
                            int64_t levels);
int64_t ledger_height_below(const struct ledger *ledger, enum coin coin, int64_t height,
                            int64_t levels);
// Confirmations after which the coins of the block at this height can be spent. The number grows
// if blocks become fast before that.
int64_t ledger_maturity(const struct ledger *ledger, enum coin coin, int64_t height);
// True if a block at this height or above is mature.
bool ledger_has_mature_from(const struct ledger *ledger, enum coin coin, int64_t height);
// True while a daemon of the coin works.
bool ledger_has_tip(const struct ledger *ledger, enum coin coin);
// The height of the daemon's newest block, also while it does not respond.
int64_t ledger_tip_height(const struct ledger *ledger, enum coin coin);
// The height up to which the ledger's blocks have a state that is not disputed; -1 while that is
// unknown.
int64_t ledger_checked_height(const struct ledger *ledger, enum coin coin);
// As ledger_checked_height, but only as far as the ledger has all blocks that it can find.
int64_t ledger_complete_height(const struct ledger *ledger, enum coin coin);
// The time of the best header or of the newest link, whichever is later.
int64_t ledger_newest_time(const struct ledger *ledger);
// Blocks of both coins are numbered as they arrive in this process. The last number is -1 while
// shares with blocks of this coin are unread.
int64_t ledger_arrival(const struct ledger_block *block);
int64_t ledger_last_arrival(const struct ledger *ledger, enum coin coin);
// The times in which payments of this coin may be missing, as of `now_s`. It may be a coin of an
// earlier pool.
void ledger_gaps(const struct ledger *ledger, enum coin coin, int64_t now_s, struct gaps *gaps);
// As ledger_gaps, from a store that no ledger has loaded, such as that of an earlier pool.
// genesis_s: when that pool began. FOUND_NO: there is none.
enum found ledger_read_gaps(struct store *store, enum coin coin, int64_t genesis_s, int64_t now_s,
                            struct gaps *gaps);
// Raises *until_s to the time of the last block that such a store has read, or up to which it has
// watched without a daemon. False if the store cannot be read.
bool ledger_read_scanned(struct store *store, enum coin coin, int64_t *until_s);
const struct earlier_book *ledger_earlier(const struct ledger *ledger);
struct known_txid **ledger_export_txids(struct ledger *ledger); // for payment_walk.h

// The average number of hashes for a block with these bits; 0 if they are invalid.
double ledger_block_work(uint32_t bits);
// The work that the best share-chain has credited for fast blocks, from its root up to this link.
double ledger_fast_work(const struct ledger *ledger, const struct link_view *until);

#endif
