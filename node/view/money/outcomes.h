// What the pool's newest blocks of a coin have paid to an address, and why.
#ifndef SHOAL_NODE_VIEW_MONEY_OUTCOMES_H
#define SHOAL_NODE_VIEW_MONEY_OUTCOMES_H

#include "node/view/money/payments.h"

#define VIEW_OUTCOMES_MAX  10
#define VIEW_OUTCOME_WORDS "exact drawn not_drawn no_work finder_only lost unknown"

struct view_outcome {
    struct hash256 id;
    int64_t height, time_s;
    const char *outcome; // one of VIEW_OUTCOME_WORDS
    const char *text;
    uint64_t amount_sats;
    bool has_due; // the node knows the work that the block pays
    uint64_t due_sats;
    double chance; // in the draw; NaN without one
};

struct view_outcomes {
    struct view_outcome blocks[VIEW_OUTCOMES_MAX]; // the newest first
    size_t count;
    uint64_t due_sats, amount_sats; // the sums of those with has_due
};
// It does not wait for the disk: a block is "unknown" until its record has been read.
// With COIN_AUX, it adds up the auxiliary addresses that count for `payout` (pair_book.h), and
// lists no block while it knows none of them.
void view_outcomes(const struct view *view, enum coin coin, const struct script *payout,
                   struct view_outcomes *outcomes);

#endif
