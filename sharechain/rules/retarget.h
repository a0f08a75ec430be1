// Computes link bits and grain targets (protocol section 4). A coin's ASERT difficulty rule
// (section 1) is here too, because it uses the same arithmetic.
#ifndef SHOAL_SHARECHAIN_RULES_RETARGET_H
#define SHOAL_SHARECHAIN_RULES_RETARGET_H

#include <stdint.h>
#include "node/base/encoding/u256.h"
#include "sharechain/pool/pool.h"

// A share whose prev is further than this above its anchor's tip is detached (section 5).
#define DETACHED_LEVELS 5

// Returns the link_bits of a share, before retarget_ease is applied. `bits` and `time` belong to
// the share's anchor, and `anchor_time` to the link before that anchor.
uint32_t retarget_link_bits(const struct pool *pool, uint32_t bits, uint32_t time,
                            uint32_t anchor_time);
// The bits of the child of a header with this pace, height and time, on a chain with BITS_ASERT.
uint32_t retarget_asert_bits(const struct chain_params *params, struct pace pace, int64_t height,
                             uint32_t time);
// Returns the eased bits for a share, given the levels of its prev and of its anchor's tip. Only
// the bits of a detached share in version 3 change.
uint32_t retarget_ease(const struct pool *pool, uint32_t bits, struct level prev, struct level tip);
// The intermediate value x of section 4, for the test vectors.
int64_t retarget_x(const struct pool *pool, uint32_t time, uint32_t anchor_time);
// Returns false if the shift makes the grain target smaller than the link target.
bool retarget_grain_target(const struct pool *pool, const struct u256 *link_target,
                           uint8_t grain_shift, struct u256 *grain_target);

#endif
