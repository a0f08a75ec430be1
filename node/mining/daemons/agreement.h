// Judges whether a daemon has the pool's rules for fast blocks (docs/reference/choice-of-work.md).
// The pool changes at a fixed time or never, and the coin may change earlier, later, or in another
// way.
//
//   prev of the daemon's template    verdict
//   is a good header                 by the template's bits and value
//   is behind the other pace         DIFFERS
//   has headers that were refused    DIFFERS
//   is still being fetched           unchanged; likewise while no daemon works
//
// A daemon differs only if it or the pool has reached fast blocks. Before that, other bits show
// another chain, on which the node makes no jobs at all.
#ifndef SHOAL_NODE_MINING_DAEMONS_AGREEMENT_H
#define SHOAL_NODE_MINING_DAEMONS_AGREEMENT_H

#include "node/io/daemon/backend.h"
#include "node/mining/core.h"

enum agreement_state { AGREEMENT_UNKNOWN, AGREEMENT_SAME, AGREEMENT_DIFFERS };

// Starts zeroed.
struct agreement {
    enum agreement_state state;
    // The template is for a slow block where the pool expects the first fast one. The coin may stay
    // slow too, so this verdict is dropped when the daemon stops sending templates.
    bool is_slow_on_u;
    int64_t slow_height; // the best header's, once headers show that the coin stays slow; else 0
    struct hash256 refused_tip; // the last tip of a daemon with a header that the pool refuses
};

// Call it with the daemons' newest template of the pool's own coin, before each use of it.
void agreement_judge(struct agreement *agreement, const struct node_core *core,
                     struct backend *backend, const struct block_template *newest);

#endif
