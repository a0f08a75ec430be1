// The balance keeps the shares per second of all miners within the node's limit.
#ifndef SHOAL_STRATUM_DIFFICULTY_BALANCE_H
#define SHOAL_STRATUM_DIFFICULTY_BALANCE_H

#include "stratum/walk.h"

// Miners of nearly the same hashrate form a band. The bands of the fastest come first. Guests have
// the second half of the bands.
#define RANK_BANDS 2048

struct balance {
    uint64_t round;
    bool is_limited;          // Some miners get a lower rate than they want.
    double rates[RANK_BANDS]; // Each band wants this many shares per second.
    double part, guests_part; // `part` scales all rates. Those of guests are scaled by both.
    size_t band;              // The bands before this one are slowed by one more step.
    double excess;            // Miners in `band` are slowed until this rate is saved.
};

void balance_begin(struct stratum *stratum);
walk_visitor balance_count_some, balance_set_some;
// Call it after counting the rates, before setting them.
void balance_decide(struct stratum *stratum);

#endif
