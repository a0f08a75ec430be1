// Turns a job of a fall-back pool into work for the Stratum engine, and a share of that work into a
// share for the pool. No I/O; pool_connection.c owns the feeds and connections.
#ifndef SHOAL_NODE_MINING_UPSTREAM_FOREIGN_WORK_H
#define SHOAL_NODE_MINING_UPSTREAM_FOREIGN_WORK_H

#include "node/coin/pow/pow.h"
#include "stratum/stratum.h"
#include "stratum/client/upstream.h"

// The events that a feed with such work needs. The caller adds the others.
struct stratum_feed_events foreign_work_events(void);
// Gives the job to all miners of the feed.
void foreign_work_set(struct stratum *stratum, struct stratum_feed *feed,
                      const struct upstream_job *job, enum pow_kind pow, struct now now);
// The version bits that the miner has changed although the job forbids it.
uint32_t foreign_work_forbidden_bits(const struct stratum_share *share);
// The result points to `extranonce2`, which this call fills.
struct upstream_share foreign_work_share(const struct stratum_share *share,
                                         uint8_t extranonce2[UPSTREAM_EXTRANONCE_MAX]);

#endif
