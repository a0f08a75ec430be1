// What one device mines: a connection of Stratum V1, or a channel of Stratum V2. Applies difficulty
// and extranonce with the next job, distributes the nonces of its headers, and matches answers of
// the pool with submissions.
#ifndef SHOAL_TESTNET_MINER_CHANNEL_H
#define SHOAL_TESTNET_MINER_CHANNEL_H

#include "testnet/miner/job.h"
#include "testnet/miner/scan.h"
#include "testnet/miner/stats.h"

#define CHANNEL_PENDING_MAX 256 // unanswered submissions

// A range of nonces to search, with everything needed to submit a result.
struct client_task {
    struct scan_work work;
    uint32_t first;
    uint64_t count;
    size_t channel; // index of the channel within its connection
    // The channel's epoch. A clean job or a new connection changes it, which outdates the task.
    uint64_t epoch;
    char job_id[JOB_ID_MAX + 1];
    uint8_t extranonce2[JOB_EXTRANONCE2_MAX];
    size_t extranonce2_size;
    uint32_t time;
    uint32_t bits;
    uint32_t version;
};

struct channel_submission {
    uint64_t number; // 0: unused
    int64_t sent_us;
    double work; // hashes that the share represents
};

// Begins zeroed.
struct device_channel {
    struct extranonce extranonce;
    struct extranonce extranonce_next; // used from the next job on
    struct u256 target;
    struct u256 target_next;
    uint32_t version_mask; // bits to roll
    struct device_job job;
    uint64_t epoch;

    struct scan_work unit; // the current header, whose nonces are distributed
    uint8_t unit_extranonce2[JOB_EXTRANONCE2_MAX];
    uint32_t unit_version;
    uint64_t unit_next;
    uint64_t unit_end; // 0: there is no current header
    uint64_t units;    // headers of the current job
    // The miner's part of the next extranonce. As in most firmware, it restarts with each job, so a
    // pool that repeats a job gets the same shares again.
    uint64_t counter;
    bool keeps_counter;

    uint64_t submitted; // number of the last submission
    struct channel_submission pending[CHANNEL_PENDING_MAX];
    size_t pending_count;
};

// Ends all work; counts submissions that will get no answer.
void channel_reset(struct device_channel *channel, struct stats *stats);
// Takes ownership of the job, and applies the pending extranonce and target.
void channel_set_job(struct device_channel *channel, struct device_job *job);
void channel_set_version_mask(struct device_channel *channel, uint32_t mask);
bool channel_has_job(const struct device_channel *channel);
// Takes up to `count` new nonces; false if there is no job.
bool channel_take(struct device_channel *channel, uint64_t count, struct client_task *task);
// Counts a submission and returns its number, from 1 on.
uint64_t channel_submit(struct device_channel *channel, const struct client_task *task,
                        struct stats *stats, int64_t now_us);
// The pool has accepted the submission, or rejected it for a reason. False if there is no
// unanswered submission with this number.
bool channel_answer(struct device_channel *channel, uint64_t number, const char *reason,
                    struct stats *stats, int64_t now_us);

#endif
