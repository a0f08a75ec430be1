// The latest jobs of one miner, and the shares that it has sent for them.
//
// A share is kept as a *print*: eight bytes of a keyed hash of its values, so a share repeated with
// other capitals or padding is a duplicate. Two different shares have the same print once in 2^64
// pairs; submit.c still reports a block that is certain to be new.
#ifndef SHOAL_STRATUM_SHARES_SENT_JOBS_H
#define SHOAL_STRATUM_SHARES_SENT_JOBS_H

#include "node/base/limits.h"
#include "stratum/jobs/job.h"

#define DUPLICATES_MAX 6144 // shares per job

// A zeroed struct is empty. Each change moves the items, and any event of the engine can cause one:
// copy an item to use it across an event.
struct sent_jobs {
    uint64_t *prints; // a sorted run for each job, the newest job last
    uint16_t prints_count, prints_capacity;
    uint32_t count;
    struct sent_job items[LIMIT_SESSION_JOBS]; // newest first; each holds a reference to its job
};

// Adds the newest job, without prints, and takes over its reference. There must be room.
struct sent_job *sent_jobs_add(struct sent_jobs *jobs, const struct sent_job *sent);
// Like sent_jobs_add, but adds the job as the oldest.
struct sent_job *sent_jobs_add_oldest(struct sent_jobs *jobs, const struct sent_job *sent);
// Removes an item. Its prints pass to a newer one with the same content, if there is one. The
// reference to the returned job belongs to the caller.
struct job *sent_jobs_remove(struct sent_jobs *jobs, size_t index);
struct sent_job *sent_jobs_find(struct sent_jobs *jobs, uint32_t id);
// Prefetches the prints and the job of this item, if it exists, into the CPU cache.
void sent_jobs_prefetch(const struct sent_jobs *jobs, size_t index);
// Prefetches the members of each job that job_has_same_roots reads first.
void sent_jobs_prefetch_roots(const struct sent_jobs *jobs);

// All values that a miner can vary within a job. extranonce1 belongs to the connection.
struct duplicates_key {
    uint64_t extranonce2;
    uint32_t time;
    uint32_t nonce;
    uint32_t version;
};
// Prints are part of the hand-over of an upgrade, so this function must not change.
uint64_t sent_jobs_print(const struct duplicates_key *key, const struct job_secret *secret);

// True if the print is in this item or in one with an alike job: each proof of work counts once.
bool sent_jobs_has_print(const struct sent_jobs *jobs, const struct sent_job *item, uint64_t print);
// Returns false if the item has DUPLICATES_MAX prints.
bool sent_jobs_add_print(struct sent_jobs *jobs, struct sent_job *item, uint64_t print);
// The index in `prints` of the item's first print.
size_t sent_jobs_first_print(const struct sent_jobs *jobs, const struct sent_job *item);

#endif
