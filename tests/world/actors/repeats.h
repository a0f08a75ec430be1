// Measures how long a device hashes headers that it has hashed before. A world computes too few
// hashes to show that, so it is derived from the jobs that the device has received. The model
// increments extranonce2 at a steady rate, and tries all rolled times with each value.
#ifndef SHOAL_TESTS_WORLD_ACTORS_REPEATS_H
#define SHOAL_TESTS_WORLD_ACTORS_REPEATS_H

#include "testnet/miner/channel.h"

#define REPEATS_JOBS 64 // many more than the node keeps

struct hashing_time {
    double all_ms, repeated_ms;
};

// Begins zeroed, except for the first two members.
struct repeats {
    uint32_t rolled_s;        // the most seconds that the device adds to the time of a job
    double extranonces_per_s; // as in struct device_model
    struct hashing_time time;
    size_t jobs_count;
    struct hashed_job {
        struct header first;
        bool restarts;
        int64_t hashed_ms;
        double lasts_ms;  // until the device has used up its extranonce2
    } jobs[REPEATS_JOBS]; // a ring
};

// The device changes to the channel's job.
void repeats_begin_job(struct repeats *repeats, const struct device_channel *channel);
// Adds `ms` to the time spent hashing the current job.
void repeats_add_time(struct repeats *repeats, int64_t ms);

#endif
