// Creates valid shares on an easy devchain pool, like a node with miners. For tests and benchmarks
// of the share-chain. All values follow from a seed; the test sets the clock.
#ifndef SHOAL_TESTS_SUPPORT_SHARE_MAKER_H
#define SHOAL_TESTS_SUPPORT_SHARE_MAKER_H

#include "node/base/env.h"
#include "node/base/telemetry/log.h"
#include "node/base/team.h"
#include "sharechain/sharechain.h"

struct maker_random {
    uint64_t state;
};

// An env with seeded random numbers and a silent log. maker_env_clear frees the log.
void maker_env_init(struct env *env, struct maker_random *random, uint64_t seed);
void maker_env_clear(struct env *env);

// A devchain pool with the given spacing and grains_per_link; finding a share takes a few hashes.
void maker_pool(struct pool *pool, uint32_t link_spacing, uint16_t grains_per_link);
// A pool with an auxiliary chain, which is devchain-aux with SHA256d: finding a share takes
// microseconds instead of seconds. aux_chain must outlive the pool.
void maker_merged_pool(struct pool *pool, struct aux_chain *aux_chain);
// Script number i: P2WPKH of an unknown key.
struct script maker_script(uint32_t i);
// The same for the auxiliary chain: P2PKH.
struct script maker_aux_script(uint32_t i);

enum maker_want { MAKER_GRAIN, MAKER_LINK };

struct maker_spec {
    struct hash256 prev;
    struct wall_time now;
    int64_t lead_s; // as in mint_spec
    struct script script;
    struct script aux_script; // size 0: none
    struct team team;
    enum maker_want want;            // MAKER_GRAIN: a share that does not meet the link target
    uint64_t salt;                   // a different salt makes a different share
    uint64_t coinbase_value;         // 0: the subsidy
    size_t branch_count;             // hashes in the merkle branch
    bool is_early;                   // the extranonce stands in the scriptSig
    const struct aux_work *aux_work; // nullptr: none is known
    bool is_no_block;                // its hash must not meet the target of a block
    uint8_t grain_shift;             // only for maker_fill
};

struct made_share {
    struct hash256 id;
    struct hash256 pow;
    uint8_t bytes[SHARE_SIZE_MAX];
    size_t size;
    uint8_t *body; // freed by made_share_clear
    size_t body_size;
};

// Mints on the current chain and hashes until it finds a share of the requested kind. False if
// there is no mint or no share was found.
bool maker_share(struct sharechain *chain, const struct maker_spec *spec, struct made_share *made);
// maker_share in two steps, for many shares of one mint. maker_mint returns nullptr if there is no
// mint; free its result with mint_release.
struct mint *maker_mint(struct sharechain *chain, const struct maker_spec *spec);
bool maker_share_of(const struct mint *mint, const struct maker_spec *spec,
                    struct made_share *made);
// The steps before and after the search for a nonce, for callers with a search of their own.
void maker_fill(const struct mint *mint, const struct maker_spec *spec, struct share *share);
void maker_encode(const struct mint *mint, const struct share *share, struct made_share *made);
void made_share_clear(struct made_share *made);
// Adds a share like the sync does, with the higher limit for pending data of a source with proven
// work.
enum verdict maker_add(struct sharechain *chain, const struct made_share *made, uint32_t source);
// Creates a block header on top of prev with the required bits and proof of work.
void maker_header(struct sharechain *chain, const struct header_node *prev, uint32_t time,
                  uint64_t salt, uint8_t out[HEADER_SIZE]);

#endif
