// A minimal share-chain for the tests of sync. Shares have an anchor, a coin header, a height, work
// and a body. They are valid if what they refer to is present and their checksum is right.
// Implements the table of dht/gossip/chain.h.
//
//   share = u8 1, header (anchor 32, coin header id 32, u32 height, u32 work, u64 nonce),
//           body root 32, u64 checksum of all before, filler
//   coin header = prev 32, u64 nonce, 39 zeros, u8 0 (other values are invalid)
#ifndef SHOAL_TESTS_UNIT_DHT_SYNC_TOY_H
#define SHOAL_TESTS_UNIT_DHT_SYNC_TOY_H

#include "dht/gossip/chain.h"
#include "node/base/collections/map.h"
#include "tests/support/seeded.h"

#define TOY_SHARE_SIZE 160
#define TOY_BODY_MAX   (5 + 4000 * 32)

struct toy_share {
    struct toy_share *next;
    struct hash256 id;
    struct hash256 anchor_id;
    struct hash256 coin_id;
    struct hash256 root;
    uint32_t height;
    uint32_t work; // 0: a grain
    uint32_t source;
    bool is_sync;
    bool is_valid;
    bool is_link;
    struct toy_share *anchor; // only for valid shares; nullptr: the pool
    uint64_t total;
    size_t size; // 0: a skeleton
    uint8_t bytes[TOY_SHARE_SIZE];
    uint8_t *body;
    size_t body_size;
};

struct toy_header {
    struct toy_header *next;
    struct hash256 id;
    struct toy_header *prev; // nullptr: the anchor header
    uint32_t height;
    uint8_t bytes[CHAIN_HEADER_SIZE];
};

struct toy_chain {
    struct seeded seeded;
    struct env env;
    struct hash256 pool_id;
    struct map *shares; // all valid shares
    struct map *bodies; // by root: struct toy_body
    struct map *headers;
    struct toy_share *first;
    struct toy_share *waiting; // shares that lack something, and valid ones that lack their body
    struct toy_header *first_header;
    struct toy_header *best_header;
    struct toy_share **best; // links by height - 1
    size_t best_count;
    size_t best_capacity;
    uint32_t window;       // for proof_accept: number of links that need their grains; 0: all
    bool refuses_proofs;   // proof_accept returns false
    bool is_busy;          // is_ready returns false
    bool is_disk_late;     // proof_step returns CHAIN_PROOF_AGAIN
    size_t partial_proofs; // this many of the first proofs keep no skeletons
    bool starts_from_base; // the result of proof_stuck
    size_t proofs;         // not freed yet
    size_t proofs_begun;
    size_t shares_judged; // calls of add_share
    size_t stuck;         // calls of proof_stuck
};

void toy_init(struct toy_chain *toy, uint64_t seed);
void toy_clear(struct toy_chain *toy);
// The table of a chain. Tests replace functions to make it hostile.
struct network_chain toy_table(struct toy_chain *toy);

struct toy_spec {
    struct hash256 anchor;
    struct hash256 coin;
    uint32_t height;
    uint32_t work;
    uint64_t nonce;
    const uint8_t *body; // nullptr: an empty one
    size_t body_size;
};
// Writes TOY_SHARE_SIZE bytes; returns the id.
struct hash256 toy_make(const struct toy_spec *spec, uint8_t *bytes);
struct hash256 toy_make_header(const struct hash256 *prev, uint64_t nonce, uint8_t *bytes);
// The anchor header, which every toy chain contains.
struct hash256 toy_anchor_header(void);
// Sorts the ids and encodes them as a body; returns its size.
size_t toy_make_body(struct hash256 *ids, size_t count, uint8_t *out);

// Copies everything from one chain to the other.
void toy_copy(const struct toy_chain *from, struct toy_chain *to);
// Extends the best chain: links with this many grains, and a coin header every ten links. One in
// `lost_every` links (0: none) gets a competing link that becomes stale, and a later grain anchored
// on it.
struct toy_growth {
    uint32_t links;
    uint32_t grains;
    uint32_t work;
    uint32_t lost_every;
    bool has_stale_headers; // some grains build on stale blocks
    uint64_t salt;
};
void toy_grow(struct toy_chain *toy, const struct toy_growth *growth);
struct chain_tip toy_tip(const struct toy_chain *toy);
// A link of the best chain.
const struct toy_share *toy_link_at(const struct toy_chain *toy, uint32_t height);
// Whether all shares of the best chain from this height on are present, including grains.
bool toy_is_whole(const struct toy_chain *toy, uint32_t from_height);

struct toy_share *toy_find_share(const struct toy_chain *toy, const struct hash256 *id);
bool toy_is_link(const struct toy_chain *toy, const struct hash256 *id);
void toy_link_became_valid(struct toy_chain *toy, struct toy_share *share);
void toy_keep_share(struct toy_chain *toy, struct toy_share *share);
bool toy_is_in(const struct hash256 *ids, size_t count, const struct hash256 *id);
enum verdict toy_add_share(void *context, const struct share_arrival *arrival, struct now now);
void toy_add_body(void *context, uint32_t source, const uint8_t *bytes, size_t size, bool is_sync);
enum verdict toy_add_headers(void *context, uint32_t source, const uint8_t *headers, size_t count,
                             struct now now);
void toy_forget_source(void *context, uint32_t source);
void toy_forget_fetched(void *context);
size_t toy_link_lacking(void *context, const struct link_lack *wanted, struct hash256 *ids,
                        uint32_t *sources, size_t count_max);
size_t toy_lacking(void *context, enum missing_kind kind, struct hash256 *ids, uint32_t *sources,
                   size_t count_max);

#endif
