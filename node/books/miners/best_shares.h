// The ten shares with the highest difficulty, as the book of miners keeps them for each address.
#ifndef SHOAL_NODE_BOOKS_MINERS_BEST_SHARES_H
#define SHOAL_NODE_BOOKS_MINERS_BEST_SHARES_H

#include "node/base/encoding/codec.h"
#include "node/base/limits.h"
#include "node/base/time.h"

#define BEST_SHARES_MAX 10

struct best_share {
    double difficulty; // the difficulty that its hash reached
    struct wall_time at;
    char worker[LIMIT_WORKER_NAME + 1]; // "" for none
    const struct script *payout;        // only in the list of all addresses
};

struct best_shares {
    double bar; // difficulty that a new share must exceed; 0 while there is room
    size_t count;
    struct best_share items[BEST_SHARES_MAX]; // best first; in a tie, the earlier one first
};

// Adds the share if it exceeds the bar.
void best_shares_add(struct best_shares *list, const struct best_share *share);
// Writes the list, or adds the readable shares to it.
void best_shares_fields(struct codec *codec, struct best_shares *list);

#endif
