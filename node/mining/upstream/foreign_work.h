// Translates between a pool's jobs and shares (stratum/upstream.h) and those of the Stratum engine.
#ifndef SHOAL_NODE_MINING_UPSTREAM_FOREIGN_WORK_H
#define SHOAL_NODE_MINING_UPSTREAM_FOREIGN_WORK_H

#include "node/coin/pow/pow.h"
#include "node/mining/upstream/upstreams.h"
#include "stratum/stratum.h"

// Least bytes of extranonce2 that a pool must leave.
#define FOREIGN_ROOM_MIN 2

// A feed of the engine whose shares go to the pools.
struct stratum_feed *foreign_work_open(struct upstreams *upstreams);

struct foreign_source {
    struct stratum_feed *feed;
    uint64_t upstream; // the feed of `upstreams` that the job is from
    enum pow_kind pow;
};
// Gives this job to all miners of the feed.
void foreign_work_set(struct stratum *stratum, const struct foreign_source *source,
                      const struct upstream_job *job, struct now now);

#endif
