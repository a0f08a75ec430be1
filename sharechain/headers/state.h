// The state of a header chain, shared by its files. No other file includes this one.
//
// chain.c checks headers. memory.c decides which are in memory. store.c writes and reads records,
// and load.c restores the chain from them. branch.c follows branches through memory and store.
#ifndef SHOAL_SHARECHAIN_HEADERS_STATE_H
#define SHOAL_SHARECHAIN_HEADERS_STATE_H

#include "node/base/telemetry/log.h"
#include "node/base/collections/map.h"
#include "sharechain/headers/chain.h"
#include "sharechain/headers/index.h"

// The state that look-ups change, even through a const chain.
struct header_cache {
    struct map *nodes;   // id -> struct header_node
    int64_t lowest;      // no node but the anchor is below this height
    int64_t kept;        // height set by the last header_chain_keep_from
    int64_t found_from;  // header_chain_read reads headers from this height on
    size_t reads;        // headers read since the last header_chain_keep_from
    size_t recalled;     // nodes that were read below `kept`
    struct hash256 lost; // the damaged header that was needed last; zero: none
    bool has_lost;       // a damaged header was found since the start
    bool has_skipped;    // the first load could not add a stored header
};

struct header_chain {
    const struct env *env;
    const struct pool *pool;
    struct store *store; // nullptr: none
    bool is_restoring;   // the header being added is already in the store
    bool is_loading;     // a batch of records is being added; the index marks the best one after it
    bool has_rechecked;  // see header_chain_has_rechecked
    struct header_chain_events events;
    struct pow_memory *pow_memory;
    struct header_cache *cache;
    struct header_index *index;
    // The index marks the best chain from the tip down, and that walk can stop early (branch.c).
    struct header_ref unmarked; // where it has stopped; height 0: all marks are right
    bool can_resume_marking;    // false if it has stopped at a damaged header
    int64_t marks_valid_to;     // marks above this height, up to `unmarked`, may be of any branch
    struct map *waiting;        // id -> struct waiting_header
    struct map *children;       // parent's id -> first struct waiting_header in its ring
    struct hash_set invalid;
    struct waiting_header *oldest;
    struct waiting_header *newest;
    struct header_node *anchor;
    const struct header_node *best;
};

#define MEDIAN_SPAN 11

static inline struct header_ref header_ref_of(const struct header_node *node)
{
    return (struct header_ref){node->height, node->id};
}

static inline struct hash256 header_prev_of(const uint8_t bytes[HEADER_SIZE])
{
    return header_decode(bytes).prev;
}

static inline bool has_reached_fast_time(const struct chain_params *coin, uint32_t time)
{
    return coin->fast_time != 0 && time >= coin->fast_time;
}

// memory.c
// The height of the lowest recent header.
int64_t header_recent_height(const struct header_chain *chain);
struct header_cache *header_cache_new(const struct env *env);
void header_cache_free(struct header_cache *cache);
// Takes ownership of the node.
void header_cache_add(const struct header_chain *chain, struct header_node *node);
// Brings the ancestors of a node that a child's median time needs into memory.
enum found header_cache_fill(struct header_chain *chain, const struct hash256 *id);
// Frees the nodes below this height.
void header_cache_sweep(struct header_chain *chain, int64_t height);

// store.c
#define HEADER_KEY_SIZE (4 + 32)
void header_store_key(const struct header_ref *ref, uint8_t key[HEADER_KEY_SIZE]);
void header_store_put(const struct header_chain *chain, const struct header_node *node);
enum header_form {
    HEADER_FORM_NONE,     // too short for a header
    HEADER_FORM_BARE,     // only the header is usable, not the values derived from it
    HEADER_FORM_OUTDATED, // fast blocks apply, but a release without them checked it
    HEADER_FORM_WHOLE,
};
// Sets the members of node that the record contains.
enum header_form header_store_parse(const struct header_chain *chain, struct bytes_view record,
                                    struct header_node *node);
// Fills a node, without its pointers. FOUND_NO: the record is damaged.
enum found header_store_get(const struct header_chain *chain, const struct header_ref *ref,
                            struct header_node *node);
// Appends `count` headers of the best chain from this height on. FOUND_NO: one is damaged. If one
// is damaged or waits for the disk, the headers before it are still appended.
enum found header_store_read_best(const struct header_chain *chain, int64_t height, size_t count,
                                  struct buffer *out);
// Saves the changed pages of the index that are below the recent headers.
void header_store_save_index(struct header_chain *chain);
// Restores the saved pages of the index, up to the first missing one. Returns false if the store
// cannot be read.
[[nodiscard]] bool header_store_load_index(struct header_chain *chain, uint32_t *pages_count);

// branch.c
// Marks the best header's branch in the index. old_height is that of the previously marked tip.
void header_branch_switch(struct header_chain *chain, int64_t old_height);
// Continues marking the best branch, after a call that stopped at its limit of reads.
void header_branch_resume(struct header_chain *chain);

#endif
