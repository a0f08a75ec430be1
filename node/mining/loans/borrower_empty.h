// Chooses the header for empty blocks, and makes their template (docs/protocol/borrowing.md, Empty
// blocks). Only the prev of a peer's template is used; the template *follows* that header. All
// other fields come from the headers and the clock.
//
// A header proves work, but its block may be invalid or withheld. So the choice is:
//
//   1. none, if no peer's template has followed a header within the last minute;
//   2. the best header, for the first minute in which it leads the followed ones;
//   3. the followed header with the most work; of equal ones the first.
//
// An easy header proves no work, so rule 2 leaves it out. If two headers differ only by easy ones,
// rule 3 takes the one that more templates follow, and on a tie the one with less work.
//
// A header whose time is two hours ago does not count: the node may be cut off from the chain.
#ifndef SHOAL_NODE_MINING_LOANS_BORROWER_EMPTY_H
#define SHOAL_NODE_MINING_LOANS_BORROWER_EMPTY_H

#include "node/coin/block_template.h"
#include "sharechain/sharechain.h"

#define EMPTY_FOLLOWED_MS 60000
#define EMPTY_AGE_MAX_S   7200

// Starts zeroed.
struct empty_choice {
    struct hash256 followed;
    struct mono_time followed_until;
    bool is_led; // the best header has more work than the followed one
    struct mono_time led_since;
    bool has_old_tip;      // the last call skipped a tip because it was too old
    struct hash256 parent; // of the last template
    struct mono_time parent_since;
};

// Takes the present tips of the peers, and returns the header to build on, or nullptr.
const struct header_node *borrower_empty_choose(struct empty_choice *choice,
                                                const struct sharechain *chain,
                                                const struct hash256 *tips, size_t count,
                                                struct now now);
// The chain must allow empty blocks.
struct block_template *borrower_empty_template(struct empty_choice *choice,
                                               const struct sharechain *chain,
                                               const struct header_node *prev, struct now now);

#endif
