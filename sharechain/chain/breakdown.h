// The breakdown of a share's block: the work of each script in its window, and the payout that the
// split of protocol section 8 gives it. For reports; consensus does not depend on it.
//
// A tally sums the window in steps, and in a table of its own: moving the engine's table to an old
// block would delay the next job.
#ifndef SHOAL_SHARECHAIN_CHAIN_BREAKDOWN_H
#define SHOAL_SHARECHAIN_CHAIN_BREAKDOWN_H

#include "sharechain/sharechain.h"

struct breakdown {
    enum coin coin;
    struct hash256 share;
    struct script finder; // on the pool's own chain
    int64_t height;       // of the block
    uint64_t value_sats;
    // The window, which is empty for a detached share.
    uint32_t links_count, first_link, last_link, first_time, last_time;
    struct u256 work;       // credited for this coin
    uint32_t scripts_count; // 0: the block pays only its finder
    uint32_t exact_count, drawn_count;
    struct payout_line *lines; // the most work first
    size_t lines_count;
};
void breakdown_clear(struct breakdown *breakdown);

// True if the chain has the share and all credits of its window.
bool breakdown_is_possible(const struct sharechain *chain, const struct hash256 *share);

// The caller sets coin and share, and zeroes the other members.
struct breakdown_tally {
    enum coin coin;
    struct hash256 share;
    // Private
    uint32_t generation, links_done;
    struct u256 *weights; // by script index
    size_t weights_count;
};
void breakdown_tally_clear(struct breakdown_tally *tally);

enum tally_result {
    TALLY_DONE,       // the caller clears the breakdown
    TALLY_STEPPED,    // call again
    TALLY_LATE,       // call again when the disk has answered
    TALLY_IMPOSSIBLE, // see breakdown_is_possible
};
#define TALLY_STEP_CREDITS 65536 // a few milliseconds
// Adds whole links until credits_max credits are summed. The chain may change between two calls.
enum tally_result breakdown_tally_step(struct breakdown_tally *tally,
                                       const struct sharechain *chain, size_t credits_max,
                                       struct breakdown *result);

#endif
