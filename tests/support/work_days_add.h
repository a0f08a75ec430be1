// Records work without a miner book around the days.
#ifndef SHOAL_TESTS_SUPPORT_WORK_DAYS_ADD_H
#define SHOAL_TESTS_SUPPORT_WORK_DAYS_ADD_H

#include "node/books/miners/work_days_parts.h"

// Adds an accepted share of an authorized miner.
static inline void work_days_add(struct work_days *days, const struct stratum_checked_share *share,
                                 struct now now)
{
    work_days_see_time(days, now);
    work_days_add_at(days, nullptr, share, now);
}

#endif
