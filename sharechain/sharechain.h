// The share-chain engine: checks headers, shares and bodies in any order of arrival, follows the
// heaviest chain of links, and computes what new shares must contain (protocol sections 2 to 8).
//
// node/ calls it directly; objects from peers arrive through node/mining/chain_port. The engine has
// no access to peers, files or clocks. An object that refers to a missing one waits; waiting bytes
// are limited per source. Valid objects are written to the store, from which sharechain_load
// rebuilds the state.
//
// A function that reads the store returns enum found. An object whose check needs a pending disk
// read waits like one that refers to a missing object, until sharechain_retry.
#ifndef SHOAL_SHARECHAIN_SHARECHAIN_H
#define SHOAL_SHARECHAIN_SHARECHAIN_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/coin.h"
#include "node/base/env.h"
#include "node/base/error.h"
#include "node/base/encoding/hash.h"
#include "node/base/time.h"
#include "node/base/encoding/u256.h"
#include "node/coin/coinbase.h"
#include "node/coin/share_types.h"
#include "sharechain/headers/chain.h"
#include "sharechain/rules/payout.h"
#include "sharechain/pool/pool.h"
#include "sharechain/rules/share.h"
#include "sharechain/rules/skeleton.h"
#include "sharechain/rules/trail.h"

struct sharechain;

// A *source* is the number of an object's sender. This one stands for the node itself and its disk,
// whose objects are never evicted or charged. The caller numbers the peers.
#define SHARECHAIN_OWN 0

struct new_tip {
    struct hash256 id;
    uint32_t depth;        // links of the old chain that were abandoned; 0 if it only grew
    struct hash256 before; // the previous best link, unless is_replaced
    bool is_own;           // as in struct new_share
    // Another chain took the place of the old one. All its links are new, and their shares were not
    // reported by share_became_valid.
    bool is_replaced;
};

// Callbacks. They run inside the functions that add objects and must not add any themselves.
struct sharechain_events {
    void *context;
    void (*share_became_valid)(void *context, const struct new_share *share);
    void (*tip_changed)(void *context, const struct new_tip *tip); // the best link changed
};

// pool, store and env are borrowed and must outlive the engine. store may be nullptr: nothing is
// saved, and a share that is added again is checked again.
struct sharechain *sharechain_new(const struct env *env, const struct pool *pool,
                                  struct store *store, const struct sharechain_events *events);
void sharechain_free(struct sharechain *chain);
// Restores the state from the store. Call it once, before anything else. Returns false with an
// error message if the store belongs to another pool or cannot be read. Shares that depend on a
// lost record are dropped.
bool sharechain_load(struct sharechain *chain, struct error *error);
// True if sharechain_load has found a header, share or skeleton to be missing or wrong. Records
// that an interrupted removal has left do not count as damage.
bool sharechain_load_found_damage(const struct sharechain *chain);
// Adds what another process has stored since the load. That process must keep its root
// (sharechain_keep_root). Returns false if the store cannot be read.
bool sharechain_load_newer(struct sharechain *chain);

enum verdict sharechain_add_header(struct sharechain *chain, const uint8_t bytes[HEADER_SIZE]);
// Like sharechain_add_header, for a header whose proof-of-work hash the caller has computed.
enum verdict sharechain_add_hashed_header(struct sharechain *chain,
                                          const uint8_t bytes[HEADER_SIZE],
                                          const struct hash256 *pow);
// Adds consecutive headers from the node's own daemon, and returns the last verdict. Stops at a
// header that is invalid or waits for the disk; in the second case, sharechain_retry continues. Of
// more than a few scrypt headers, only the last is hashed.
enum verdict sharechain_add_daemon_headers(struct sharechain *chain, const uint8_t *headers,
                                           size_t count);
// True if a share that is worth the effort waits for this header. Such a share belongs to a proven
// chain, or misses the grain target of the best link by at most a factor of 2^slack.
bool sharechain_has_work_on(const struct sharechain *chain, const struct hash256 *header,
                            unsigned slack);

enum verdict sharechain_add_share(struct sharechain *chain, const struct share_arrival *arrival);
// A body without its share. It serves every share whose body_root it matches. A large body is kept
// only if a valid link waits for it.
void sharechain_add_body(struct sharechain *chain, const uint8_t *bytes, size_t size,
                         uint32_t source);
// Like sharechain_add_body, for a body that a proven chain needs.
void sharechain_add_proven_body(struct sharechain *chain, const uint8_t *bytes, size_t size,
                                uint32_t source);
// Drops the waiting objects of a proven chain, from all sources.
void sharechain_forget_proven(struct sharechain *chain);
// Drops everything that waits on behalf of a disconnected source.
void sharechain_forget_source(struct sharechain *chain, uint32_t number);

// True while headers of the daemon, or objects of the own or the other chain, wait for the disk.
bool sharechain_awaits_disk(const struct sharechain *chain);
// Checks the objects that wait for the disk again. Must not be called from a callback.
void sharechain_retry(struct sharechain *chain);

// The expected result for a peer's share, before its proof of work is computed.
enum share_outlook {
    SHARE_DECIDABLE, // it will be kept, or is invalid
    SHARE_DOUBTFUL,  // it may have to wait, or be dropped as cheap
    SHARE_DROPPED,   // it was dropped as cheap, and is still not worth keeping
};
// The arrival must have `share` and `id`.
enum share_outlook sharechain_share_outlook(struct sharechain *chain,
                                            const struct share_arrival *arrival);

// The verdict on exactly these bytes, which are a share with this id. There is no verdict on an id
// alone, because a peer can alter a copy without changing the id. While the disk has not returned
// the stored copy, it is VERDICT_UNKNOWN: adding the bytes checks them again.
enum verdict sharechain_share_verdict(const struct sharechain *chain, const struct hash256 *id,
                                      const uint8_t *bytes, size_t size);
// The verdict on an id as a link. *misses_link (may be nullptr) is set if it is a valid share whose
// work does not reach the link target.
enum verdict sharechain_link_verdict(const struct sharechain *chain, const struct hash256 *id,
                                     bool *misses_link);
// True if a valid share with this id is present.
bool sharechain_has_share(const struct sharechain *chain, const struct hash256 *id);
// Append the bytes of a valid share, or of a valid link's body.
enum found sharechain_share_bytes(const struct sharechain *chain, const struct hash256 *id,
                                  struct buffer *out);
enum found sharechain_body_bytes(const struct sharechain *chain, const struct hash256 *id,
                                 struct buffer *out);

// As store_pending_bytes; 0 without a store.
uint64_t sharechain_pending_bytes(const struct sharechain *chain);
// As store_is_silent; false without a store.
bool sharechain_disk_is_silent(const struct sharechain *chain);

const struct pool *sharechain_pool(const struct sharechain *chain);
struct header_chain *sharechain_headers(const struct sharechain *chain);

struct link_view {
    struct hash256 id;
    struct hash256 anchor;
    uint32_t height;
    uint32_t time;
    uint32_t link_bits;
    struct u256 work;       // cumulative
    struct u256 credits;    // sum of the credits that it assigns
    struct u256 credits_to; // sum over all links up to this one; only differences are meaningful
    bool is_detached;
    struct hash256 tip;
    int64_t tip_height;
    struct level tip_level;
    struct script payout_script; // empty for link 0
    uint32_t grains_count;       // grains in its body
};

struct link_view sharechain_tip(const struct sharechain *chain);
// Returns false if the id is not a valid link. pool_id names link 0.
bool sharechain_link(const struct sharechain *chain, const struct hash256 *id,
                     struct link_view *view);
// The link of the best chain at a height 0..tip height.
bool sharechain_link_at(const struct sharechain *chain, uint32_t height, struct link_view *view);
// The weight of the link's own share; 0 for the root and for an id that is not a valid link. It
// needs a long division, so the view, which each turn of the loop reads, does not contain it.
struct u256 sharechain_link_weight(const struct sharechain *chain, const struct hash256 *id);
// The credits that a link assigns, per script, without zeros (protocol section 7).
void sharechain_link_credits(const struct sharechain *chain, const struct hash256 *id,
                             enum coin coin,
                             void (*visit)(void *context, const struct script *script,
                                           const struct u256 *weight),
                             void *context);

struct share_view {
    struct hash256 id;
    struct hash256 anchor;
    uint32_t link_height;
    struct pace pace; // of its prev
    struct u256 weight;
    bool is_detached;
    bool is_link;
    uint32_t credited_height; // height of the link on the best chain that credits it (its own
                              // height if it is one); 0: not credited
    struct script payout_script;
    struct script aux_script; // on the auxiliary chain; size 0: none
};
typedef void share_visitor(void *context, const struct share_view *view);
// Returns false if no valid share with this id is present.
bool sharechain_share(const struct sharechain *chain, const struct hash256 *id,
                      struct share_view *view);

// How the best chain has credited a share. These values are stored on disk.
enum share_credit {
    SHARE_CREDIT_PENDING, // the next link can still credit it
    SHARE_CREDIT_FULL,    // also if its inclusion was delayed only because a tiny pool lacked links
    SHARE_CREDIT_NO_AUX,  // it has an aux_script, and was included too late for auxiliary credit
    SHARE_CREDIT_LOST,    // also for a share that is detached or not present
    SHARE_CREDITS_COUNT
};
enum share_credit sharechain_share_credit(const struct sharechain *chain, const struct hash256 *id);

// What the change from another branch to the best chain has cost some payout scripts.
struct branch_loss {
    uint32_t links_left;
    uint32_t time;   // of the first link that was left
    double all;      // weight of their shares since the fork
    double lost;     // the part that has lost all credit
    double lost_aux; // the part that has lost only its auxiliary credit
    bool is_open;    // the next link can still credit a share that the other branch credited
};
typedef bool script_filter(void *context, const struct script *script);
// Compares the branch that ends at the link `left` with the best chain. False if that link is
// unknown or on the best chain. The cost is one look at each share of the branch.
bool sharechain_branch_loss(const struct sharechain *chain, const struct hash256 *left,
                            script_filter *is_wanted, void *context, struct branch_loss *loss);

// Visits every valid share that the best chain has not credited and can still include, in no
// particular order.
void sharechain_each_loose(const struct sharechain *chain,
                           void (*visit)(void *context, const struct share_view *view),
                           void *context);

// Writes the ids of the loose shares within the horizon, each after the shares that it can refer
// to. If there are more than count_max, only the newest. Returns their number.
size_t sharechain_loose_ids(const struct sharechain *chain, struct hash256 *ids, size_t count_max);

// A share that a link credits, with the public data about its miner.
struct credited_share {
    struct hash256 id;
    struct hash256 pow;
    struct script payout_script;
    struct script aux_script; // on the auxiliary chain; size 0: none
    struct hash256 aux_prev;  // tip of the auxiliary chain; zero: its node had no template
    uint32_t aux_bits; // bits that the share claims for the block on that tip; 0: no template
    uint8_t node_tag[SHARE_NODE_TAG_SIZE];
    uint32_t link_height;
    uint32_t time; // its own, which can be later than that of the including link
    struct u256 weight;
    struct u256 fee; // the part of the weight that goes to the including link's script
    bool is_link;    // the including link itself
    bool is_credited;
    bool is_block; // its hash meets the target of the block header
};
typedef void sharechain_credited_visitor(void *context, const struct credited_share *share);
// Visits the link's own share first (not credited if it is detached), then its grains in body
// order. FOUND_NO if the id is not a valid link or if a share is not present: there is no
// store, or only the link's work is known (height <= sharechain_whole_from). Some shares may have
// been visited before that, or before FOUND_LATER.
enum found sharechain_link_shares(const struct sharechain *chain, const struct hash256 *id,
                                  sharechain_credited_visitor *visit, void *context);
// The credits of links on the best chain are known above this height; 0 if all are.
uint32_t sharechain_whole_from(const struct sharechain *chain);
// The last link of the proof by which the other chain's root was chosen; 0 for the own chain.
uint32_t sharechain_trusted_to(const struct sharechain *chain);

struct window_view {
    struct hash256 epoch; // E: the newest link of the window
    uint32_t epoch_height;
    uint32_t links_count;
    struct u256 sum;
};
// The window whose epoch is this link.
bool sharechain_window(const struct sharechain *chain, const struct hash256 *id,
                       struct window_view *view);
// The weights of that window per script, without zeros. The cost grows with the difference from the
// window that was last read or minted on.
bool sharechain_window_weights(struct sharechain *chain, const struct hash256 *id, enum coin coin,
                               void (*visit)(void *context, const struct script *script,
                                             const struct u256 *weight),
                               void *context);
// The window that pays a share. Returns false if the share is not present.
bool sharechain_share_window(const struct sharechain *chain, const struct hash256 *id,
                             struct window_view *view);
// The payout list of a share. outputs must hold COINBASE_OUTPUTS_MAX entries. FOUND_NO if the
// share is not present, or the pool has no such coin.
enum found sharechain_share_outputs(struct sharechain *chain, const struct hash256 *id,
                                    enum coin coin, struct coinbase_output *outputs,
                                    size_t *outputs_count);

// Appends the whole auxiliary block that a share proves, for its daemon. `txs` are the transactions
// after the coinbase; the share's aux_work must commit to them. FOUND_NO if the share is not
// present, its window is out of reach, or the pool has no auxiliary chain.
struct aux_txs {
    const uint8_t *bytes;
    size_t size, count;
};
enum found sharechain_aux_block(struct sharechain *chain, const struct hash256 *id,
                                const struct aux_txs *txs, struct buffer *out);

// Browsing the chain (views.c).

struct share_browse {
    const struct script *script; // nullptr: all scripts
    uint64_t from;               // position of the first share to return; 0: the newest
    size_t count_max;
};
// Visits shares, newest first: loose ones, then those that the best chain credits, each link before
// its grains. *next is the position of the first share that did not fit, or 0 at the end. Positions
// are below 2^49. The position of a loose share changes when the chain grows.
// FOUND_NO: the page is empty.
enum found sharechain_browse(const struct sharechain *chain, const struct share_browse *wanted,
                             share_visitor *visit, void *context, uint64_t *next);

// Visits the present shares that a valid link's body lists. FOUND_NO if the body is missing.
enum found sharechain_each_included(const struct sharechain *chain, const struct hash256 *link,
                                    share_visitor *visit, void *context);

// Weights of one script: in the window of a link, in links of the best chain after it, and loose.
struct script_weights {
    struct u256 window, credited_after, loose;
    size_t loose_count;
};
// Returns false and all zeros if the script has no weight or `epoch` is not a link. The id of link
// 0 is pool_id.
bool sharechain_script_weights(struct sharechain *chain, const struct script *script,
                               const struct hash256 *epoch, struct script_weights *weights);

// Reads a share and its proof-of-work hash from the store.
enum found sharechain_share_stored(const struct sharechain *chain, const struct hash256 *id,
                                   struct share *share, struct hash256 *pow);
// Like sharechain_share_stored, but the newest shares that are blocks come from memory: relaying
// and submitting a block cannot wait for the disk.
enum found sharechain_block_share(const struct sharechain *chain, const struct hash256 *id,
                                  struct share *share, struct hash256 *pow);
// Reads only the node_tag of a share, with one read of the store.
enum found sharechain_share_tag(const struct sharechain *chain, const struct hash256 *id,
                                uint8_t tag[SHARE_NODE_TAG_SIZE]);

// Returns the valid shares that meet the target of this coin's block, credited or not, one by one
// in the order in which they became valid. False if there is no further one yet. Start with cursor
// 0, and again after the chain was replaced. The auxiliary target is taken from the share itself.
bool sharechain_next_block_share(const struct sharechain *chain, enum coin coin, uint64_t *cursor,
                                 struct hash256 *id);

struct sharechain_counts {
    size_t headers, shares, links, scripts;
    size_t loose;   // valid shares that the best chain has not credited but can still include
    size_t waiting; // unknown objects
    size_t waiting_bytes;
    uint64_t sequence; // of the newest store entry; compare with store_durable
};
struct sharechain_counts sharechain_counts(const struct sharechain *chain);
uint64_t sharechain_sequence(const struct sharechain *chain); // sharechain_counts.sequence
uint32_t sharechain_tip_height(const struct sharechain *chain);

// Locators for links and headers: ids of the best chain, the newest ten in a row, then at growing
// distances. The last is that of link 0 or the anchor header. At most ids_max ids (at least 3).
// Apart from link 0, a locator names no link below the height `lowest` or below the root.
size_t sharechain_link_locator(const struct sharechain *chain, uint32_t lowest, struct hash256 *ids,
                               size_t ids_max);
size_t sharechain_header_locator(const struct sharechain *chain, struct hash256 *ids,
                                 size_t ids_max);
// Appends up to count_max headers, oldest first, of the branch that ends in `wanted` (nullptr: the
// best chain). They start after the last header that the locator shows to be common, or after the
// anchor header, but not after `wanted`. Headers that do not fit into out are left out.
// FOUND_NO: there is none. After FOUND_LATER, out has the headers read so far; a damaged header
// gives that result too, until it is repaired.
enum found sharechain_headers_after(const struct sharechain *chain, const struct hash256 *wanted,
                                    const struct locator *locator, size_t count_max,
                                    struct buffer *out);
// The height of the first locator id on the best chain of links, which is stored in *id. If there
// is none, the anchor of the oldest skeleton: link 0, except in a pruned chain of version 3.
// Never FOUND_NO.
enum found sharechain_common_height(struct sharechain *chain, const struct locator *locator,
                                    struct hash256 *id, uint32_t *height);
// The height of the last link that the branch of a valid link shares with the best chain; 0 if the
// id is not a valid link.
uint32_t sharechain_fork_height(const struct sharechain *chain, const struct hash256 *id);
// Appends up to count_max skeletons of the best chain from this height on, each as u16 size ||
// bytes. Those that do not fit into out are left out. FOUND_NO: there is none. After FOUND_LATER,
// out has the skeletons read so far.
enum found sharechain_skeletons_from(struct sharechain *chain, uint32_t height, size_t count_max,
                                     struct buffer *out);
// Starts a skeleton walk at a valid link or link 0. Returns false if the id is neither.
bool sharechain_walk_from(const struct sharechain *chain, const struct hash256 *id,
                          struct skeleton_walk *walk);
// True if the best chain credits this share, or has it as a link, within its last links_max links.
bool sharechain_is_credited(const struct sharechain *chain, const struct hash256 *id,
                            uint32_t links_max);

// History (protocol section 9).

#define SHARECHAIN_DEEP_FORK 360 // links; deeper forks are reported

// Sets the header of the daemon's best block; nullptr: there is no daemon. The pointer is not kept.
void sharechain_set_daemon_tip(struct sharechain *chain, const struct header_node *tip);
// c in section 9: the level of the daemon's best block, or of the best header if the daemon is
// missing or far behind.
struct level sharechain_coin_level(const struct sharechain *chain);
int64_t sharechain_coin_height(const struct sharechain *chain); // of the same block
// The work of a valid link or link 0 by which chains are compared: recent work at this coin level
// in version 3, else cumulative work. Returns false if the cut lies below the links present.
bool sharechain_work_at(const struct sharechain *chain, const struct hash256 *id,
                        struct level level, struct u256 *work);
// The lowest height of the best chain from which other branches can be checked; above the best link
// if there is none.
uint32_t sharechain_checkable_from(const struct sharechain *chain);
// From now on, drops peers' shares with too little work for their size (section 9, Cheap shares).
void sharechain_drop_cheap_shares(struct sharechain *chain);

struct sharechain_changes {
    uint64_t replacements; // times that a chain replaced the own chain without continuing it
    uint64_t deep_forks;   // changes to a branch that forks off more than SHARECHAIN_DEEP_FORK ago
    uint32_t links_left;   // links abandoned at the last replacement or deep fork
};
struct sharechain_changes sharechain_changes(const struct sharechain *chain);

// True if the store has lost a record of the best chain. The chain works, but cannot be served
// whole, and should be fetched again.
bool sharechain_is_damaged(const struct sharechain *chain);
// Call after a read gave FOUND_NO. Records the damage if the store has lost this share or its body.
void sharechain_check_stored(struct sharechain *chain, const struct hash256 *id);

// Does a few milliseconds of pending work: pruning, freeing replaced chains and old headers,
// choosing the best link after a new block. Headers from `header_height` on stay. Must not be
// called from a callback.
void sharechain_tidy(struct sharechain *chain, int64_t header_height);
bool sharechain_is_tidy(const struct sharechain *chain);

// Removes the oldest links that section 9 no longer needs, at most links_max per call, and returns
// their number. sharechain_tidy continues, even if a read had to wait. Needs a store. Must not be
// called from a callback.
size_t sharechain_prune(struct sharechain *chain, size_t links_max);
// While the root is kept, nothing is pruned or replaced: another process reads the store.
void sharechain_keep_root(struct sharechain *chain, bool is_kept);
// The oldest complete link; 0 if all are present. Versions 1 and 2 keep the skeletons of links
// below it. Shares anchored on them are removed and not accepted again.
uint32_t sharechain_root_height(const struct sharechain *chain);
// Whether this is a link of the best chain below the root.
enum found sharechain_is_old_link(const struct sharechain *chain, const struct hash256 *id);

// Skeletons of a chain that is being proven. They are stored under a serial number of their own (0:
// there is no store). After sharechain_proof_end, those that no chain needs are removed.
uint32_t sharechain_proof_begin(struct sharechain *chain);
void sharechain_proof_put(struct sharechain *chain, uint32_t serial, uint32_t height,
                          const struct bytes_view *skeleton);
enum found sharechain_proof_get(const struct sharechain *chain, uint32_t serial, uint32_t height,
                                struct buffer *out);
void sharechain_proof_end(struct sharechain *chain, uint32_t serial);

// The start of the *other chain*: a proven chain that is fetched beside the own chain.
struct sharechain_start {
    const struct trail *trail; // the links of its proof
    uint32_t height;           // of its root; 0: link 0
    uint32_t serial;           // of the proof's skeletons
    // Versions 1 and 2: the own link, or link 0, after which these skeletons begin.
    struct hash256 from;
};
// Creates the other chain, in place of an earlier one. It takes shares and bodies like the own one,
// shares its headers and store, reports no events, and is restored by sharechain_load. FOUND_NO
// if the store lacks its root, or has no room for another part of old links
// (sharechain_can_continue).
enum found sharechain_other_begin(struct sharechain *chain, const struct sharechain_start *start);
// False if the skeletons of another chain must begin at link 1.
bool sharechain_can_continue(const struct sharechain *chain);
// nullptr if there is none. The pointer is valid until the chain is discarded or replaces the own
// one.
struct sharechain *sharechain_other(const struct sharechain *chain);
void sharechain_other_discard(struct sharechain *chain);
// A time that the caller stores with the other chain, to find its age after a restart; at first 0.
void sharechain_other_set_used(struct sharechain *chain, struct wall_time time);
struct wall_time sharechain_other_used(const struct sharechain *chain);
// The number of own links that the other chain lacks, as far as that is known.
uint32_t sharechain_other_depth(const struct sharechain *chain);
// Puts the other chain in the place of the own one. Returns false if that has to wait.
bool sharechain_replace(struct sharechain *chain);
// True if the own chain should make room: the disk is nearly full, and the own chain ends before
// the other chain's first link with known credits. Links are compared by the levels of their tips.
bool sharechain_is_in_the_way(const struct sharechain *chain);
// Replaces the own chain by an empty one, and keeps the other chain. Returns false if that has to
// wait.
bool sharechain_drop_own(struct sharechain *chain);
// True while records of former chains are removed from a nearly full disk. Sync must wait for that.
bool sharechain_frees_room(const struct sharechain *chain);

// The minimum total credits of a window whose epoch has this tip, unless window_blocks ends it
// earlier.
struct u256 sharechain_window_wanted(const struct sharechain *chain, const struct header_node *tip);

// Returns up to count_max missing objects of one kind, each with the source of an object that waits
// for it. If there are more, each source gets an equal part. Proven chains are left out.
size_t sharechain_lacking(struct sharechain *chain, enum missing_kind kind, struct hash256 *ids,
                          uint32_t *sources, size_t count_max);

// Like sharechain_lacking, for a link of a proven chain and all waiting objects of that chain.
size_t sharechain_link_lacking(struct sharechain *chain, const struct link_lack *wanted,
                               struct hash256 *ids, uint32_t *sources, size_t count_max);

struct mint_spec {
    struct hash256 prev;     // the daemon's tip; must be a valid header here
    uint64_t coinbase_value; // of the template
    uint32_t template_time;  // it decides whether the block is an easy one; 0: the clock does
    bool has_witness;
    struct hash256 witness_commitment;
    // From the auxiliary daemon's template, or nullptr. Not used without an auxiliary chain.
    const struct aux_work *aux_work;
    struct wall_time now;
    int64_t lead_s; // how far `now` is ahead of the clock that should date the shares; at least 0
    uint8_t node_tag[SHARE_NODE_TAG_SIZE];
    bool is_alone; // only for solo jobs, which need no links: the chain may be incomplete
};

enum mint_result {
    MINT_OK,
    MINT_PREV_UNKNOWN, // prev is no valid header in memory: fetch or recall it first
    // The pool's genesis_time is more than 60 s ahead of the clock, or the median time of prev more
    // than two hours. No header could have a valid time.
    MINT_CLOCK_BEHIND,
    MINT_VALUE_BAD,         // coinbase_value or aux_work's value below the subsidy or above 2^53
    MINT_WINDOW_INCOMPLETE, // the chain is still being fetched after a pruned start
};
const char *mint_result_text(enum mint_result result);

// What all shares of one template have in common. Immutable except for is_proven; reference
// counted.
struct mint {
    struct share_info info; // without grain_shift and scripts
    struct u256 link_target;
    struct u256 grain_target; // with shift 0
    uint8_t grain_shift_max;
    int64_t height;   // of the block
    struct pace pace; // of prev
    uint64_t coinbase_value;
    // Range and bits for ntime: the time rules and, with easy blocks, one side of their mark.
    uint32_t header_time_min;
    uint32_t header_time_max;
    uint32_t header_bits;
    uint32_t early_s; // how far lead_s has put info.time before the clock
    struct hash256 prev;
    bool has_witness;
    struct hash256 witness_commitment;
    bool is_solo; // each miner's own script receives the whole value: the window is empty, or the
                  // share detached
    bool is_detached;         // its weight will not be credited (section 5)
    bool is_alone;            // as in mint_spec; implies is_detached, and makes no shares
    bool is_best_ahead;       // the best link can become the anchor in the next second
    bool is_proven;           // a share that arrived with this mint passed the full coinbase check
    struct payout_plan *plan; // nullptr with is_detached
    bool has_aux_work;        // the pool has an auxiliary chain
    struct aux_work aux_work;
    bool is_aux_solo; // as is_solo, for the auxiliary chain
    struct payout_plan *aux_plan;
    uint8_t *body;
    size_t body_size;
    uint32_t grains_count;
    uint32_t references;
};

// Builds on the heaviest link whose tip has no more work than prev (protocol section 9) and
// includes every includable grain.
enum mint_result sharechain_mint(struct sharechain *chain, const struct mint_spec *spec,
                                 struct mint **result);
struct mint *mint_hold(struct mint *mint);
// mint_save writes a mint as a named record. sharechain_mint_restore rebuilds it on a share-chain
// with the same links. It returns nullptr if that chain lacks the anchor, or if the mint follows
// other rules than its prev requires.
void mint_save(const struct mint *mint, struct codec *codec);
struct mint *sharechain_mint_restore(struct sharechain *chain, struct codec *codec);
void mint_release(struct mint *mint);
struct level mint_prev_level(const struct mint *mint);
// True if every miner has a coinbase of its own.
bool mint_is_own(const struct mint *mint);
// The outputs of a share of this mint. outputs must hold COINBASE_OUTPUTS_MAX entries. payee is
// used only if is_solo or is_aux_solo, else it may be nullptr.
size_t mint_outputs(const struct mint *mint, enum coin coin, const struct payee *payee,
                    struct coinbase_output *outputs);
// Appends the coinbase of the auxiliary block and makes its header.
void mint_aux_block(const struct mint *mint, const struct payee *payee, struct buffer *coinbase,
                    uint8_t header[HEADER_SIZE]);
// Appends the part of the prefix that differs between miners while is_solo is not set: up to the
// end of the scriptSig.
void mint_write_head(const struct mint *mint, const struct payee *payee, struct buffer *out);
// Appends the coinbase prefix of a share of this mint.
void mint_write_prefix(const struct mint *mint, const struct payee *payee, struct buffer *out);
// The share_info of a miner's shares. shift <= grain_shift_max.
void mint_share_info(const struct mint *mint, const struct payee *payee, uint8_t grain_shift,
                     struct share_info *info);
// A share of this mint without extranonce, header and the offset of the extranonce.
void mint_share(const struct mint *mint, const struct share_info *info, struct share *share);
// The grain target for a shift.
struct u256 mint_grain_target(const struct mint *mint, uint8_t grain_shift);

#endif
