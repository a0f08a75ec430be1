// The shares of one miner by verdict. Rejects are rare, so their counts have 32 bits, and stop at
// that limit.
#ifndef SHOAL_STRATUM_SHARES_COUNTS_H
#define SHOAL_STRATUM_SHARES_COUNTS_H

#include "stratum/stratum.h"

static_assert(STRATUM_ACCEPTED == 0, "the rejects follow it");

struct share_counts {
    uint64_t accepted;
    uint32_t rejected[STRATUM_VERDICTS_COUNT - 1];
};

static inline uint64_t share_counts_get(const struct share_counts *counts, size_t verdict)
{
    return verdict == STRATUM_ACCEPTED ? counts->accepted : counts->rejected[verdict - 1];
}

static inline void share_counts_set(struct share_counts *counts, size_t verdict, uint64_t count)
{
    if (verdict == STRATUM_ACCEPTED)
        counts->accepted = count;
    else
        counts->rejected[verdict - 1] = count < UINT32_MAX ? (uint32_t)count : UINT32_MAX;
}

static inline void share_counts_add(struct share_counts *counts, size_t verdict)
{
    share_counts_set(counts, verdict, share_counts_get(counts, verdict) + 1);
}

#endif
