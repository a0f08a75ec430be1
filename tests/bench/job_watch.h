// A miner that is connected to a real node. On a thread of its own, it lets the devchain mine a
// block twice a second, and waits for the job on that block. Any failure ends the program.
#ifndef SHOAL_TESTS_BENCH_JOB_WATCH_H
#define SHOAL_TESTS_BENCH_JOB_WATCH_H

#include <stddef.h>
#include <stdint.h>

struct job_watch;

struct job_waits {
    size_t jobs;
    double longest_ms; // from the request for a block until its job
};

// Returns once the miner has its first job.
struct job_watch *job_watch_start(uint16_t stratum_port, uint16_t daemon_port, const char *user);
// Stops and frees the watch.
struct job_waits job_watch_stop(struct job_watch *watch);

#endif
