// Chains and records that wait for sharechain_tidy to remove them. tidy.c lists all its work.
#ifndef SHOAL_SHARECHAIN_HISTORY_TIDY_H
#define SHOAL_SHARECHAIN_HISTORY_TIDY_H

#include "sharechain/sharechain.h"

// Shared by all chains of a node. Only tidy.c uses the members.
struct tidy {
    struct sharechain **retired; // replaced or discarded chains; the last one is removed first
    size_t retired_count, retired_capacity;
    uint64_t *lost; // numbers of stored shares and bodies that belong to no chain
    size_t lost_count, lost_capacity;
    struct level level;  // sharechain_coin_level when the best link was last chosen among all
    int64_t best_header; // height of the best header when old headers were last freed
};

void tidy_init(struct tidy *tidy);
// Frees the retired chains at once. Their records stay, and the next load adds them to `lost`.
void tidy_clear(struct tidy *tidy);
// Takes ownership of a chain, to free it and remove its records.
void tidy_add_retired(struct tidy *tidy, struct sharechain *chain);
// The records with this number will be removed.
void tidy_add_lost(struct tidy *tidy, uint64_t record);
// True while a retired chain or a lost record is left.
bool tidy_has_records(const struct tidy *tidy);

#endif
