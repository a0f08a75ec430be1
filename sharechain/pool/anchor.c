#include "sharechain/pool/anchor.h"
#include <time.h>

// The anchor must be this much older than the activation of fast blocks. The activation depends on
// the median time, which the pool cannot compute for the first headers after its anchor.
#define MARGIN_S 86400

bool pool_anchor_is_late(const struct pool *pool)
{
    return pool->chain->fast_time != 0 && pool->anchor_height > 0 &&
           (int64_t)header_decode(pool->anchor_header).time + MARGIN_S >= pool->chain->fast_time;
}

bool pool_anchor_check(const struct pool *pool, struct error *error)
{
    if (!pool_anchor_is_late(pool))
        return true;
    const time_t limit = (time_t)pool->chain->fast_time - MARGIN_S;
    struct tm parts;
    char date[32];
    strftime(date, sizeof(date), "%Y-%m-%d %H:%M", gmtime_r(&limit, &parts));
    return error_set(error,
                     "the pool's anchor is too late: block %u is not from before %s UTC, so nodes "
                     "cannot find where one-minute blocks begin; create a new pool with this "
                     "release, which reads an earlier anchor from the full node",
                     pool->anchor_height, date);
}
