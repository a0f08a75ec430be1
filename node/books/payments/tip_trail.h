// The last tips of a coin's chain, and when this node saw them. ledger_losses.c compares them with
// the time at which the node first saw a block. Heights ascend, and may have gaps.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_TIP_TRAIL_H
#define SHOAL_NODE_BOOKS_PAYMENTS_TIP_TRAIL_H

#include "node/base/encoding/hash.h"
#include "node/base/time.h"

#define TIP_TRAIL_MAX 256

struct trail_tip {
    struct hash256 id;
    int64_t height;
    uint32_t bits, time; // from the first template on this tip; 0: unknown
    struct mono_time seen_at;
};

// A zeroed struct is empty.
struct tip_trail {
    struct trail_tip tips[TIP_TRAIL_MAX];
    size_t count;
    uint32_t easiest_bits; // of all tips; 0: unknown
};

// Adds the present tip, which replaces those of its height and above. False if it is not new.
bool tip_trail_add(struct tip_trail *trail, const struct trail_tip *tip);
// The first tip at this height or above; nullptr if the chain ends below it.
const struct trail_tip *tip_trail_find(const struct tip_trail *trail, int64_t height);
// True if this proof-of-work hash meets the bits of any of the templates.
bool tip_trail_is_met(const struct tip_trail *trail, const struct hash256 *pow);

#endif
