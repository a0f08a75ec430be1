// The header time of jobs, which keeps a miner from hashing a header twice.
//
// Most firmware restarts its extranonce2 with each job, and some also rolls the time. Vardiff,
// keep-alives, resumed sessions and other pools all send the same content again. So every job
// passes job_time_choose, which keeps this invariant:
//
//     A miner never gets the same merkle root again, unless the job's time lies beyond what its
//     device may have rolled.
//
// Block validity takes priority: near the latest safe time, two such jobs are only a second apart.
#ifndef SHOAL_STRATUM_JOBS_NTIME_H
#define SHOAL_STRATUM_JOBS_NTIME_H

#include "stratum/shares/sent_jobs.h"

// The earliest time from `sent->time` on that the job may have after the `earlier` ones of its
// miner. Any later time keeps the invariant too.
uint32_t job_time_choose(const struct sent_jobs *earlier, const struct sent_job *sent,
                         struct now now);
// Records the time of a sent job of another pool that has no fixed extranonce bytes. That time may
// also constrain the miner's next connection.
void job_time_note(const struct sent_job *sent);
// The latest time that a fast block may have now, or `allowed` if that is later.
int64_t job_time_fast_max(uint32_t allowed, struct wall_time now);

#endif
