// Internal state of the share-chain engine, for its own files and their tests only.
// sharechain/README.md lists those files.
#ifndef SHOAL_SHARECHAIN_STATE_H
#define SHOAL_SHARECHAIN_STATE_H

#include "node/base/telemetry/log.h"
#include "node/base/collections/map.h"
#include "node/base/collections/ring.h"
#include "node/coin/pow/pow.h"
#include "node/coin/pow/target.h"
#include "sharechain/chain/block_shares.h"
#include "sharechain/validation/cheap.h"
#include "sharechain/sharechain.h"
#include "sharechain/history/tidy.h"

// A payout script in use. Scripts of the auxiliary chain have entries of their own, so that windows
// hold both sums (section 7).
struct known_script {
    struct script script;
    bool is_aux;
    uint32_t uses; // references by entries and credits; 0: the slot is free
};

struct credit {
    uint32_t script; // index into scripts
    struct u256 weight;
};

// An element of the list of links that credit a share. The list is sorted by ascending height.
struct inclusion {
    struct inclusion *next;
    struct link *link;
};

// A valid link, or link 0.
struct link {
    struct entry *entry;    // nullptr for link 0
    struct link *parent;    // its anchor; nullptr for link 0
    struct link *skip;      // an ancestor, for logarithmic walks
    struct entry *anchored; // shares anchored on this link
    struct link *dead_next; // list used while links are removed (prune.c)
    bool is_dead;
    bool is_own;               // as in struct new_share
    float spare_bytes;         // unused byte budget of the side branch that begins here (cheap.c)
    struct level skip_tip_min; // lowest tip level from this link down to skip, without skip
    const struct header_node *tip;
    struct u256 work; // cumulative
    struct u256
        credits_to; // credits of link 1 up to this one, without those of the auxiliary chain
    struct credit *credits; // of both chains
    uint32_t credits_count;
    uint32_t grains_count;
    uint32_t height;
    uint32_t time;
    uint32_t bits;
    uint32_t child_bits; // of a share anchored here, before easing: see link_required_bits
    struct inclusion inclusions[] __attribute__((counted_by(grains_count))); // one for each grain
};

// A valid share. The struct has 104 bytes, or 112 with the allocator's overhead.
struct entry {
    struct hash256 id;           // must be first: see map_new_of_keyed
    uint64_t object;             // beginning of the hash of its bytes, once has_object
    struct link *anchor;         // chain->below for the root's own entry
    struct entry *anchored_next; // next share with the same anchor
    const struct header_node *prev;
    struct link *link;            // set when it is valid as a link
    struct inclusion *inclusions; // links that credit it
    uint64_t record;              // record number in the store; 0: not stored
    uint32_t script;
    uint32_t aux_script; // or SCRIPT_NONE
    uint8_t grain_shift;
    bool is_detached;
    bool has_object : 1;
    bool is_candidate : 1;    // it waits to become a link
    bool misses_link : 1;     // its work does not reach the link target
    bool is_invalid_link : 1; // its body breaks a rule
    uint8_t credited_within;  // greatest distance from anchor to crediting link; UINT8_MAX: any
    uint32_t loose_index;     // index in the list of loose grains, or LOOSE_NONE
};
#define LOOSE_NONE  UINT32_MAX
#define SCRIPT_NONE UINT32_MAX

enum wait_kind { WAIT_LINK, WAIT_SHARE, WAIT_HEADER, WAIT_BODY, WAIT_DISK, WAIT_KINDS_COUNT };
enum waiter_kind { WAITER_COPY, WAITER_CANDIDATE };

// An object that cannot be checked yet.
struct waiter {
    enum waiter_kind kind;
    struct wait *waits;
    struct waiter *queue_next; // next object to check again
    bool is_queued;
};

struct wait {
    struct wait *list_next, **list_back;     // other objects that wait for the same id
    struct wait *waiter_next, **waiter_back; // other ids that this object waits for
    struct wait_list *list;
    struct waiter *waiter;
};

struct wait_list {
    struct hash256 key;
    enum wait_kind kind;
    struct wait *first;
    uint64_t search; // number of the last search that listed it (lacking.c)
};

// Bytes held for a source: unknown copies and unused bodies.
struct holding {
    struct source *source;
    struct holding *older, *newer;
    size_t bytes;
    bool is_body;
};

// The source that is charged for a waiting object.
struct payer {
    uint32_t source;
    bool is_proven;
};

struct source {
    uint32_t number;
    bool is_proven; // objects of a proven chain have an account of their own
    size_t bytes;
    struct holding *oldest, *newest;
    struct source *next;
};

// One copy of a share, identified by its exact bytes.
struct copy {
    struct hash256 object; // hash of the bytes, if has_object
    struct hash256 id;
    struct hash256 pow;
    const struct share *share; // the decoded bytes
    struct mint *mint;         // as in share_arrival
    bool has_object;
    uint32_t source;
    bool is_proven;
    size_t size;
    const uint8_t *bytes;
};

// A copy that refers to a missing object.
struct waiting_copy {
    struct waiter waiter; // must be first
    struct holding holding;
    struct copy copy; // points to `share` and `bytes` below; mint is nullptr
    struct share share;
    uint8_t bytes[];
};

static inline struct waiting_copy *holding_copy(struct holding *holding)
{
    return (struct waiting_copy *)(void *)((char *)holding -
                                           offsetof(struct waiting_copy, holding));
}

struct body_entry {
    struct holding holding;
    struct hash256 root;
    bool is_used; // a link uses it, so it is among the recent bodies and no source is charged
    struct body_entry *recent_next, *recent_previous;
    size_t size; // 0: malformed, so no share that commits to it can be a link
    uint8_t bytes[] __attribute__((counted_by(size)));
};

// A valid share with a link's work whose body or grains are missing.
struct candidate {
    struct waiter waiter; // must be first
    struct entry *entry;
    struct hash256 body_root;
    uint32_t time;   // of the share; becomes the link's
    uint32_t source; // of the share
    bool is_fetched; // as in struct new_share
    bool is_announced;
    bool is_wanted; // its body is from this node, or a proven chain needs it
    bool is_young;  // it is in the ring `young`
    // The bytes of its share, so that a new link needs no read. nullptr after a load, and once it
    // is old.
    uint8_t *share;
    size_t share_size;
};
#define YOUNG_CANDIDATES_MAX 256

struct plan_slot {
    const struct link *epoch;
    struct hash256 prev;
    struct payout_plan *plan;
    struct payout_plan *aux_plan; // nullptr without an auxiliary chain
    bool is_solo, is_aux_solo;    // the plan has no payee: the share's own script receives all
};
#define PLAN_SLOTS 128 // two hours of fast blocks: the usual horizon

// A coinbase prefix. Valid for shares with the same plans, values and commitment, and with the same
// scripts if these receive everything.
struct prefix_slot {
    const struct link *epoch; // nullptr for detached shares
    struct hash256 prev;      // zeros: the slot is free
    struct share share;       // a share with this prefix
    struct coinbase_prefix prefix;
    struct buffer bytes;
};
#define PREFIX_SLOTS 64

// Weights per script of one branch's links from height `low` to `head`.
struct window {
    struct link *head;
    uint32_t low;         // height of its oldest link; head->height + 1 if it is empty
    struct u256 *weights; // by script index
    size_t capacity;
};

// Skeletons above height `above`, up to the start of the next segment, are stored under this serial
// number. Every chain fetched beside the own one has a serial number of its own (old.c).
struct old_segment {
    uint32_t above;
    uint32_t serial;
};
#define OLD_SEGMENTS_MAX 64

// Data accepted on trust (trust.c).
struct trust {
    uint32_t whole_from; // the credits of links above this height are known; 0: of all links
    uint32_t trusted_to; // coinbases up to this height may be unchecked; 0: none
    struct map *early;   // missing grain's id -> inclusions by links up to whole_from
};

// The records of each chain have a generation in the upper bits of their numbers.
#define GENERATION_SHIFT 40

// What the chains of one node have in common. It stays when a chain is replaced.
struct chain_home {
    struct sharechain *own;
    struct sharechain *other; // fetched beside the own chain, or nullptr
    struct tidy tidy;
    bool has_loaded_damage; // see sharechain_load_found_damage
    bool is_root_kept;      // see sharechain_keep_root
    bool drops_cheap;       // see sharechain_drop_cheap_shares
    bool wants_prune;       // the best link has changed since the last complete pruning
    int64_t daemon_height;  // -1: not known
    struct level daemon_level;
    uint32_t generation_last;
    uint32_t serial_last;
    // Versions 1 and 2: the other chain branches off the own chain at the link `common`, and
    // inherits the skeletons up to that link. The skeletons above the height `handed_to` have not
    // been moved to the old links yet.
    struct hash256 common;
    uint32_t common_height, handed_to;
    struct wall_time other_used; // see sharechain_other_used
    uint32_t *ended_serials;     // ended proofs, whose skeletons may no longer be needed
    size_t ended_count, ended_capacity;
    uint32_t swept_to; // skeletons of ended_serials[0] are removed below this height
    struct sharechain_changes changes;
    struct buffer late_headers; // headers from the daemon that still wait for the disk
};

struct sharechain {
    const struct env *env;
    const struct pool *pool;
    struct store *store;
    struct sharechain_events events;
    struct pow_memory *pow_memory;
    struct header_chain *headers;
    bool is_loading;
    bool is_damaged; // see sharechain_is_damaged
    struct chain_home *home;
    uint64_t sequence;
    uint64_t last_record; // number of the newest share in the store

    struct map *entries;         // share id -> struct entry
    struct hash_set refused;     // hashes of copies that were invalid
    struct hash_set refused_ids; // their ids
    struct hash_set bad_ids;     // ids that are invalid in their unaltered form
    struct hash_set waiting_ids; // ids of copies that waited recently: a hint for lacking.c
    struct cheap_state cheap;
    uint64_t searches_count; // searches for missing objects so far
    // The candidates that last had to wait. Others are requested only if a share needs them.
    struct hash256 young[YOUNG_CANDIDATES_MAX];
    struct ring young_ring;
    struct link *genesis;
    // The oldest complete link: link 0, or the root left by pruning or by a start at a base. Of
    // older links, versions 1 and 2 have the skeletons in the store.
    struct link *root;
    struct link *below; // stands in for the root's anchor; its time is 0 if that is not known
    // Two coin heights. first_header is the lowest prev of the shares on link 0. fallen_header is
    // the lowest prev of the shares whose prev is lower than their anchor's tip.
    int64_t first_header, fallen_header;
    struct trust trust;
    struct old_segment old_segments[OLD_SEGMENTS_MAX];
    size_t old_segments_count;
    struct link **links; // all valid links except link 0, in the order in which they became valid
    size_t links_count, links_capacity;
    struct link *best;
    struct link **best_chain; // a ring: see best_at
    size_t best_capacity;     // a power of two

    struct known_script *scripts;
    size_t scripts_count, scripts_capacity;
    uint32_t *free_scripts; // slots
    size_t free_scripts_count;
    struct map *script_indices; // SHA-256 of a script -> index + 1

    struct map *waits[WAIT_KINDS_COUNT]; // key -> struct wait_list
    struct map *copies;                  // object hash -> struct waiting_copy
    struct map *candidates;              // share id -> struct candidate
    struct map *bodies;                  // body root -> struct body_entry
    struct body_entry *recent_newest, *recent_oldest;
    size_t recent_count;
    struct source *sources;
    size_t held_bytes;
    struct waiter *queue_first, **queue_last;

    struct entry **loose;
    size_t loose_count, loose_capacity;
    struct block_shares block_shares;

    struct window window;
    struct plan_slot plans[PLAN_SLOTS];
    struct ring plans_ring;
    struct prefix_slot prefixes[PREFIX_SLOTS];
    struct ring prefixes_ring;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX]; // scratch
    struct buffer scratch;
};

static inline uint32_t chain_generation(const struct sharechain *chain)
{
    return (uint32_t)(chain->last_record >> GENERATION_SHIFT);
}

// sharechain.c
// A chain with link 0 only, for the same home.
struct sharechain *chain_new_beside(const struct sharechain *own);
// Frees a chain without its home and the headers.
void sharechain_free_one(struct sharechain *chain);
// Frees up to count_max shares and links of a chain that is not in use, and removes their records.
// Returns true once none is left.
bool chain_dismantle(struct sharechain *chain, size_t count_max);
// Announces a share with the work of a link. body is nullptr if it is no link, or not yet.
void announce_candidate(const struct sharechain *chain, struct candidate *candidate,
                        const struct body_entry *body);
// Checks queued objects until the queue is empty.
void sharechain_settle(struct sharechain *chain);
// Frees an entry that is not in the map any more, without regard to links and scripts.
void entry_free(struct sharechain *chain, struct entry *entry);

// best.c
// The link of the best chain at a height from that of the root to that of the best link.
static inline struct link *best_at(const struct sharechain *chain, uint32_t height)
{
    return chain->best_chain[height & (chain->best_capacity - 1)];
}
// Makes the root the best link.
void best_reset(struct sharechain *chain);
// Looks at chain->links from index `first` on, and switches to the best of them if it beats the
// current best link.
void best_update(struct sharechain *chain, size_t first);
bool link_is_better(const struct sharechain *chain, struct link *a, struct link *b);
// True if a link with this anchor, these link_bits and this id would become the best link.
bool link_would_be_best(const struct sharechain *chain, struct link *anchor, uint32_t bits,
                        const struct hash256 *id);
// Counts a change to another branch or chain.
void changes_count(struct sharechain *chain, uint32_t depth, bool is_replaced);

// waiting.c
void waiting_add(struct sharechain *chain, struct waiter *waiter, enum wait_kind kind,
                 const struct hash256 *key);
// Makes the object wait for the disk, until sharechain_retry.
void waiting_add_disk(struct sharechain *chain, struct waiter *waiter);
void waiting_cancel(struct sharechain *chain, struct waiter *waiter);
// An awaited object was checked: queues the waiters that have nothing else to wait for, or all of
// them if it is invalid.
void waiting_wake(struct sharechain *chain, enum wait_kind kind, const struct hash256 *key,
                  bool is_bad);
void waiting_queue(struct sharechain *chain, struct waiter *waiter);
struct waiter *waiting_next(struct sharechain *chain);
// Drops the oldest holdings of the most expensive sources until the limits hold.
void holding_enforce(struct sharechain *chain);
struct waiting_copy *waiting_copy_new(struct sharechain *chain, const struct copy *copy);
void waiting_copy_free(struct sharechain *chain, struct waiting_copy *waiting);
struct body_entry *body_entry_add(struct sharechain *chain, const uint8_t *bytes, size_t size,
                                  struct payer payer);
void body_entry_mark_used(struct sharechain *chain, struct body_entry *body);
// Drops the oldest bodies of links above a fixed number.
void recent_bodies_enforce(struct sharechain *chain);
void body_entry_free(struct sharechain *chain, struct body_entry *body);

// links.c
static inline struct level link_tip_level(const struct link *link)
{
    return header_level(link->tip);
}
struct link *link_ancestor(struct link *link, uint32_t height);
bool link_is_ancestor(const struct link *ancestor, struct link *link); // or the same link
struct link *link_common_ancestor(struct link *a, struct link *b);
// The last link among `link` and its ancestors with level(tip) <= level; link 0 if there is none.
struct link *link_last_with_tip_at_most(struct link *link, struct level level);
// The epoch (section 8) of a share with this anchor and this prev.
struct link *link_epoch(struct link *anchor, const struct header_node *prev);
// Height of the oldest link in the window of this epoch; epoch height + 1 if the window is empty
// (link 0). If the window reaches below the root, that of the oldest link present.
uint32_t link_window_low(const struct sharechain *chain, struct link *epoch);
// True if all links of the window are present with their credits.
bool link_window_is_whole(const struct sharechain *chain, struct link *epoch);
void link_window_sum(struct link *epoch, uint32_t low, struct u256 *sum);
// Section 4: the link_bits that a share with this anchor and this prev must have.
uint32_t link_required_bits(const struct sharechain *chain, const struct link *anchor,
                            const struct header_node *prev);
// Expands link_bits that are known to be valid.
struct u256 link_target_of(uint32_t bits);
const struct hash256 *link_id(const struct sharechain *chain, const struct link *link);
// Adds a link to the tree and sets work, credits_to, skip and tip minima.
void link_join(const struct sharechain *chain, struct link *link, struct link *parent);
// Sets skip and skip_tip_min. Those of the ancestors must be set.
void link_set_skip(const struct sharechain *chain, struct link *link);

void window_clear(struct window *window);
void window_move(struct sharechain *chain, struct link *epoch);
void plans_clear(struct sharechain *chain);
// The payout plans for shares on prev with this epoch, borrowed from the cache. nullptr if the
// window is incomplete here.
const struct plan_slot *window_plans(struct sharechain *chain, struct link *epoch,
                                     const struct header_node *prev);
// The script's index, added if new. Each entry and credit that uses the index must hold it.
uint32_t script_index(struct sharechain *chain, const struct script *script, bool is_aux);
// Returns false if no entry or credit uses the script.
bool script_find(const struct sharechain *chain, const struct script *script, bool is_aux,
                 uint32_t *index);
void script_hold(struct sharechain *chain, uint32_t index);
void script_release(struct sharechain *chain, uint32_t index);

// share_check.c
// *made is the entry of a share that became valid in this call; nullptr if its id was already
// present. VERDICT_LATER: the check waits for a disk read.
enum verdict share_check(struct sharechain *chain, const struct copy *copy, struct entry **made);
// Registers what a copy waits for, after share_check gave VERDICT_UNKNOWN or VERDICT_LATER.
void share_wait(struct sharechain *chain, struct waiting_copy *waiting, enum verdict verdict);
// Sets and holds the scripts that a new entry pays.
void entry_set_scripts(struct sharechain *chain, struct entry *entry,
                       const struct share_info *info);
struct u256 entry_weight(const struct sharechain *chain, const struct entry *entry);
// The valid link with this id, except link 0. nullptr if there is none.
struct link *find_entry_link(const struct sharechain *chain, const struct hash256 *id);
struct link *find_link(struct sharechain *chain, const struct hash256 *id); // also link 0
enum verdict link_verdict(const struct sharechain *chain, const struct hash256 *id);
enum verdict share_id_verdict(const struct sharechain *chain, const struct hash256 *id);
bool is_detached(const struct link *anchor, const struct header_node *prev);
// Appends the whole coinbase of a valid share, without witness data. Returns false if its payout
// list cannot be rebuilt any more.
bool coinbase_rebuild(struct sharechain *chain, const struct entry *entry,
                      const struct share *share, struct buffer *out);
void prefixes_clear(struct sharechain *chain);

// link_check.c
// Removes the inclusions of dead links from the list.
void inclusions_forget_dead(struct inclusion **inclusions);
void links_append(struct sharechain *chain, struct link *link);
// True if a link with this anchor may include the grain, provided that the grain's anchor is
// credited.
bool grain_is_wanted(const struct sharechain *chain, const struct entry *grain,
                     struct link *anchor);
// The link of the chain of `tip` that credits the share; nullptr if there is none.
const struct link *entry_crediting_link(const struct entry *entry, struct link *tip);
// True if a link with this tip gives the grain no auxiliary credit.
bool grain_is_late_for_aux(const struct entry *grain, const struct header_node *tip);
// The part of a grain's weight that goes to the including link.
struct u256 inclusion_fee(const struct pool *pool, const struct u256 *weight);
void candidate_free(struct sharechain *chain, struct candidate *candidate);
void candidate_check(struct sharechain *chain, struct candidate *candidate);

void loose_add(struct sharechain *chain, struct entry *entry);
void loose_remove(struct sharechain *chain, struct entry *entry);
void loose_move(struct sharechain *chain, struct link *from, struct link *to);
// Adds the loose shares that were credited or expired while `former` was the best link; with
// nullptr, all loose shares. Reads no bodies of links, because a read may have to wait for the
// disk.
void loose_restore(struct sharechain *chain, struct link *former);
// The grains that a link with this anchor should include, by ascending id; their number in *count.
// With is_side, it searches all shares of a horizon instead of the loose ones. Free the result.
struct hash256 *loose_choose(struct sharechain *chain, struct link *anchor, bool is_side,
                             size_t *count);

// persist.c
void persist_share(struct sharechain *chain, const struct copy *copy, struct entry *entry);
// Gives a candidate the bytes of a new share, or those from the store.
void candidate_set_share(struct candidate *candidate, const struct bytes_view *share);
enum found candidate_read_share(const struct sharechain *chain, struct candidate *candidate);
// Builds the skeleton of a candidate that has become a link, and writes it.
void persist_skeleton(struct sharechain *chain, const struct candidate *candidate);
// Appends the skeleton of a link. FOUND_NO: it can neither be read nor built.
enum found skeleton_get(struct sharechain *chain, const struct entry *entry, struct buffer *out);
// Write and read what the store keeps of a valid share, under its record number: proof-of-work hash
// || share, and the body and skeleton of a link. persist_get appends it; entry may be nullptr.
#define STORED_SHARE_SIZE_MAX (32 + SHARE_SIZE_MAX)
void persist_put(struct sharechain *chain, enum record_kind kind, const struct entry *entry,
                 const void *bytes, size_t size);
enum found persist_get(const struct sharechain *chain, enum record_kind kind,
                       const struct entry *entry, struct buffer *out);
// Removes the stored share, body and skeleton of an entry.
void persist_drop(struct sharechain *chain, const struct entry *entry);
#define RECORD_KEY_SIZE 8
void persist_key(uint64_t record, uint8_t key[RECORD_KEY_SIZE]);
void persist_drop_record(struct sharechain *chain, uint64_t record, bool is_link);
// As skeleton_get, for a link of the best chain or an old one. Marks the chain as damaged if the
// store has lost it.
enum found skeleton_at(struct sharechain *chain, uint32_t height, struct buffer *out);

// old.c
// The serial number under which the skeleton at this height is stored.
uint32_t old_serial(const struct sharechain *chain, uint32_t height);
// Appends a skeleton up to the root. The other chain also has those of its proof, up to trusted_to.
enum found old_skeleton(const struct sharechain *chain, uint32_t height, struct buffer *out);
// The skeleton of a present link, from the proof that it came with.
enum found old_skeleton_of(const struct sharechain *chain, const struct link *link,
                           struct buffer *out);
enum found old_id(const struct sharechain *chain, uint32_t height, struct hash256 *id);
enum found old_is_at(const struct sharechain *chain, uint32_t height, const struct hash256 *id);
// The height of a link of the best chain below the root.
enum found old_height(const struct sharechain *chain, const struct hash256 *id, uint32_t *height);
void old_remove(struct sharechain *chain, uint32_t height);
// Ends the proofs that were interrupted by a stop of the program. False: the store cannot be read.
[[nodiscard]] bool old_end_proofs(struct sharechain *chain);
// The chain will not need its skeletons any more.
void old_release(struct sharechain *chain);
// Removes some skeletons of ended proofs that no chain needs.
void old_sweep(struct sharechain *chain);
bool old_has_ended_proofs(const struct chain_home *home); // old_sweep has work left

// beside.c
// Moves some own skeletons to the old links, for the other chain.
void beside_copy_skeletons(struct sharechain *chain);
bool beside_awaits_skeletons(const struct chain_home *home);

// root.c
// Saves the present root.
void root_save(struct sharechain *chain);
// Restores the saved root. FOUND_NO if there is one and it is damaged: the chain then begins at
// link 0.
enum found root_load(struct sharechain *chain);
// Saves where the other chain begins, or that there is none.
void root_save_other(struct sharechain *own);
// The saved other chain, with its root only; *result is nullptr unless it is found and intact.
enum found root_load_other(struct sharechain *own, struct sharechain **result);
struct root_spec {
    uint32_t height;
    struct u256 work;
    uint32_t anchor_time; // 0: not known; all shares on the root then have child_bits
    uint32_t child_bits;
    struct hash256 tip;
    uint32_t serial; // of its skeleton
};
// Creates a root from a link's stored skeleton, on an empty chain. FOUND_NO: it or a header is
// missing.
enum found root_make(struct sharechain *chain, const struct root_spec *spec);
void root_set_below(struct sharechain *chain, uint32_t anchor_time);

// trust.c
void trust_clear(struct sharechain *chain);
// Whether the body, or the coinbase, of a share with this anchor is accepted on trust.
bool trusts_body(const struct sharechain *chain, const struct link *anchor);
bool trusts_coinbase(const struct sharechain *chain, const struct link *anchor);
// VERDICT_INVALID if the share is a link of the proven chain and differs from its skeleton;
// VERDICT_LATER if the disk has not returned the skeleton yet.
enum verdict trust_check_link(const struct sharechain *chain, const struct copy *copy);
// Call after the root moved up and links below it were marked dead.
void trust_follow_root(struct sharechain *chain);

// prune.c
// Clears cached plans, prefixes and the window.
void caches_forget(struct sharechain *chain);
// Frees the coin headers below this height, except those that either chain still needs.
void prune_headers(struct sharechain *chain, int64_t height);

#endif
