// The coin's block headers on all branches, from the pool's anchor header up (protocol section 6).
//
// Headers prove themselves and may arrive in any order. At most HEADER_CHAIN_WAITING_MAX wait for
// their parent; above that, the oldest is dropped and must arrive again. Ids of invalid headers are
// remembered within a limit; a forgotten one is checked again.
//
// Good headers stay in the store permanently. Old ones leave memory, except for 8 bytes of an
// index, and are read again on demand.
#ifndef SHOAL_SHARECHAIN_HEADERS_CHAIN_H
#define SHOAL_SHARECHAIN_HEADERS_CHAIN_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "node/base/encoding/hash.h"
#include "node/base/encoding/u256.h"
#include "node/coin/header.h"
#include "node/coin/share_types.h"
#include "sharechain/pool/pool.h"
#include "sharechain/store/record.h"

#define HEADER_CHAIN_WAITING_MAX  4096
#define HEADER_CHAIN_INVALID_MAX  8192
#define HEADER_CHAIN_RECENT       2016  // levels below the best header that stay in memory
#define HEADER_CHAIN_RECALLED_MAX 65536 // nodes in memory below the kept height

// A proof-of-work hash that meets every target, for headers that were checked before.
extern const struct hash256 header_pow_checked;

struct header_chain;

// A good header. The chain owns it; it exists until header_chain_keep_from frees it and is
// read-only for callers.
struct header_node {
    struct hash256 id;
    const struct header_node *parent; // nullptr for the anchor header; may be nullptr if not recent
    const struct header_node *skip;   // an ancestor, for logarithmic walks; may be nullptr
    struct u256 chainwork;            // cumulative work; 0 for the anchor header
    int64_t height;                   // block height
    struct pace pace;                 // of its branch
    uint32_t time;
    uint32_t median_time; // a child's time must be above it (section 6)
    uint32_t bits;
    uint32_t period_bits;   // usual_bits of the first header of its retarget period
    uint32_t period_time;   // start time for the retarget at the end of this period
    uint32_t usual_bits;    // its bits, or those that it would have if it were no easy block
    uint64_t child_subsidy; // of the next block
    uint8_t bytes[HEADER_SIZE];
};

static inline struct level header_level(const struct header_node *node)
{
    return pace_level(node->pace, node->height);
}

// True for the header at U. Shares on it are fast, but the next header may be slow.
static inline bool header_is_last_slow(const struct header_node *node)
{
    return node->height > 0 && node->height == node->pace.fast_above;
}

// Called within header_chain_add, once for each header that became good (parents first) or invalid.
// Must not add headers.
struct header_chain_events {
    void *context;
    void (*header_became_good)(void *context, const struct header_node *node);
    void (*header_became_invalid)(void *context, const struct hash256 *id);
};

// `env` and `pool` are borrowed and must outlive the chain. events is copied; nullptr: none.
struct header_chain *header_chain_new(const struct env *env, const struct pool *pool,
                                      const struct header_chain_events *events);
void header_chain_free(struct header_chain *chain);
// Writes good headers to this store from now on. It is borrowed; nullptr: all stay in memory.
void header_chain_use_store(struct header_chain *chain, struct store *store);
// header_chain_load restores all stored headers; call it once, before anything else.
// header_chain_load_newer adds those that another process has stored since. False if the store
// cannot be read.
bool header_chain_load(struct header_chain *chain);
bool header_chain_load_newer(struct header_chain *chain);
// True once a stored header was missing or wrong, even if it has arrived again since.
bool header_chain_has_found_damage(const struct header_chain *chain);
// True if a load has found a header that a release without fast blocks had stored at or above U,
// the height where fast blocks begin.
bool header_chain_has_rechecked(const struct header_chain *chain);
// Frees the nodes below this height, except the anchor and recent ones. No other call frees nodes.
void header_chain_keep_from(struct header_chain *chain, int64_t height);
// True if header_chain_keep_from is due again: many old headers were read since, or a deep
// reorganisation is not in the index yet.
bool header_chain_has_upkeep(const struct header_chain *chain);
// Adds a header and returns its verdict. Headers that waited for it are checked in the same call.
// pow: the header's proof-of-work hash, or nullptr to compute it here.
enum verdict header_chain_add(struct header_chain *chain, const uint8_t bytes[HEADER_SIZE],
                              const struct hash256 *pow);
// The pace that this header has if it is good. Its parent must be good. FOUND_NO: the record of an
// ancestor is damaged.
enum found header_chain_pace_of(struct header_chain *chain, const struct header *header,
                                struct pace *pace);
// Does not read the disk. A header below the kept height may count as unknown.
enum verdict header_chain_verdict(const struct header_chain *chain, const struct hash256 *id);
// Returns the good header with this id if it is in memory, else nullptr. Recent headers, and those
// that links and shares point to, are always in memory.
const struct header_node *header_chain_find(const struct header_chain *chain,
                                            const struct hash256 *id);
// Like header_chain_find, but reads the header from the store if it is not below the kept height.
// *node is nullptr unless it is found.
enum found header_chain_read(const struct header_chain *chain, const struct hash256 *id,
                             const struct header_node **node);
// Like header_chain_read, but also below the kept height. Until the next header_chain_keep_from,
// the node stays in memory, and header_chain_read finds headers down to its height.
enum found header_chain_recall(struct header_chain *chain, const struct hash256 *id,
                               const struct header_node **node);
// True if the header is good, in memory or in the store. Does not read the disk.
bool header_chain_has(const struct header_chain *chain, const struct hash256 *id);
// The height of a good header; -1 for any other id.
int64_t header_chain_height_of(const struct header_chain *chain, const struct hash256 *id);
// The id of the ancestor of tip, or of tip itself, at this height.
enum found header_chain_id_at(const struct header_chain *chain, const struct header_node *tip,
                              int64_t height, struct hash256 *id);
// Whether tip or one of its ancestors has this height and id.
enum found header_chain_is_on_branch(const struct header_chain *chain,
                                     const struct header_node *tip, int64_t height,
                                     const struct hash256 *id);
// The id of a header that was needed and whose record is damaged. It counts as unknown until it is
// added again. Returns false if there is none.
bool header_chain_lost(const struct header_chain *chain, struct hash256 *id);
// See sharechain_header_locator and sharechain_headers_after.
size_t header_chain_locator(const struct header_chain *chain, struct hash256 *ids, size_t ids_max);
enum found header_chain_after(const struct header_chain *chain, const struct hash256 *wanted,
                              const struct locator *locator, size_t count_max, struct buffer *out);
const struct header_node *header_chain_anchor(const struct header_chain *chain);
// The good header with most work; on a tie, the one received first.
const struct header_node *header_chain_best(const struct header_chain *chain);
size_t header_chain_count(const struct header_chain *chain); // good headers

// The ancestor of node, or node itself, at this height. It must be between the heights of anchor
// and node. nullptr if a header on the way is not in memory; the recent ones always are.
const struct header_node *header_node_ancestor(const struct header_node *node, int64_t height);
// True if the best header leads node by the work of this many levels. Heights prove less: on a
// chain with easy blocks, any peer can add headers.
bool header_node_leads(const struct header_node *best, const struct header_node *node,
                       unsigned levels);
// The bits required of a child of parent with this time (rules of the coin, section 1).
uint32_t header_chain_required_bits(const struct header_chain *chain,
                                    const struct header_node *parent, uint32_t time);
// The bits required of a child of parent that is no easy block.
uint32_t header_chain_usual_bits(const struct header_chain *chain,
                                 const struct header_node *parent);
// The last time at which a child of parent has its usual bits. INT64_MAX if a later one has them
// too: at a retarget, at the lowest difficulty, and on a chain without easy blocks.
int64_t header_chain_easy_mark(const struct header_chain *chain, const struct header_node *parent);
// The earliest time of a child that coin daemons accept: after the median time of 11 headers. On
// Bitcoin's chains, the first header of a period is at most two hours before its parent (BIP 54;
// testnet4: ten minutes, BIP 94), and the last one is not before the first (BIP 54).
uint32_t header_chain_time_min(const struct header_chain *chain, const struct header_node *parent);
// The bits that determine the window of an epoch with this tip (b in section 8): the usual ones
// at its height rounded down to a multiple of 2016, or at the anchor if that is higher.
uint32_t header_chain_plain_bits(const struct header_chain *chain, const struct header_node *node);

#endif
