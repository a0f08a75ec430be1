// The pool file: the text that defines a pool (protocol section 1). Read once at start; struct pool
// never changes afterwards.
#ifndef SHOAL_SHARECHAIN_POOL_POOL_H
#define SHOAL_SHARECHAIN_POOL_POOL_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/error.h"
#include "node/base/encoding/hash.h"
#include "node/coin/chain_params.h"
#include "node/coin/header.h"

#define POOL_NAME_MAX        32
#define POOL_VERSION_MAX     3
#define POOL_BODY_GRAINS_MAX 4000

// Fields, units and ranges are those of the table in section 1.
struct pool {
    uint8_t version;
    char name[POOL_NAME_MAX + 1];
    const struct chain_params *chain;
    uint32_t link_spacing;
    uint32_t half_life;
    uint32_t easiest_bits;
    uint16_t grains_per_link;
    uint16_t body_grains_max;
    uint16_t horizon;
    uint16_t inclusion_fee_bp;
    uint32_t window_multiple;
    uint32_t window_blocks;
    uint16_t outputs;
    uint64_t min_payout;
    uint32_t genesis_time;
    uint32_t anchor_height;
    uint32_t anchor_prev_time;
    uint8_t anchor_header[HEADER_SIZE];
    const struct aux_chain *aux_chain; // nullptr: none
    struct hash256 id;                 // pool_id, derived from the other fields
};

// An error in a pool file: the line (0: the file as a whole), the key and a message.
struct pool_error {
    unsigned line;
    char key[32];
    struct error cause; // the fault, the given value and the valid values
};

// Parses the text of a pool file, in UTF-8. Returns false and sets *error if it is not valid.
bool pool_parse(const char *text, size_t size, struct pool *pool, struct pool_error *error);
// Checks the ranges of a pool built in memory and computes its id. Used by `shoal pool new` and the
// test vectors.
bool pool_finish(struct pool *pool, struct pool_error *error);
// Sets the defaults of all keys that have one, and zero for the others.
void pool_defaults(struct pool *pool);
// Sets the defaults for a new pool on this chain: the newest version, and the grains, window and
// outputs that suit it. Sets no aux_chain.
void pool_defaults_new(struct pool *pool, const struct chain_params *chain);
// Sets one key from text and checks its range. Returns false and sets *error, except for its line.
bool pool_set(struct pool *pool, const char *key, const char *value, struct pool_error *error);
// Writes the canonical form, whose hash is the pool id.
void pool_write_canonical(const struct pool *pool, struct buffer *out);
// Writes a commented pool file. pool_parse reads it back with the same id.
void pool_write_text(const struct pool *pool, struct buffer *out);
// Row i of the key table, for `pool show` and help: name, default ("" if required), range and
// meaning. Returns false after the last row.
#define POOL_RANGE_SIZE 200
struct pool_key_info {
    const char *name;
    const char *default_text;
    char range[POOL_RANGE_SIZE];
    const char *meaning;
};
bool pool_key_row(size_t i, struct pool_key_info *info);
// The value of a key as text. Returns false if the key does not exist. 161 characters always
// suffice.
bool pool_get(const struct pool *pool, const char *key, char *out, size_t capacity);

#endif
