// The set-up of stratum_bench, for both versions of Stratum: an engine whose miners need not search
// for valid nonces.
#ifndef SHOAL_TESTS_BENCH_STRATUM_BENCH_H
#define SHOAL_TESTS_BENCH_STRATUM_BENCH_H

#include "stratum/jobs/job.h"
#include "stratum/stratum.h"
#include "tests/bench/bench.h"

#define ENGINE_MINERS    1000
#define ENGINE_LINE_SIZE 256
#define ENGINE_ADDRESS   "bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080"

struct v2_miner;

struct bench_engine {
    struct env env;
    struct log *log;
    struct stratum *stratum;
    struct now now;
    uint64_t session; // of Stratum V1
    uint64_t sessions[ENGINE_MINERS];
    size_t answers;
    size_t accepted;
    bool is_listening;   // the bench reads the engine's messages
    struct v2_miner *v2; // the Stratum V2 miner that receives messages; nullptr: none

    struct stratum_work work;
    uint8_t prefix[4096];
    struct workbase *own_work;
    struct job *job;
    struct job *early_job; // with the extranonce in the scriptSig
    struct job_solution solution;
    uint8_t header[HEADER_SIZE];
    struct hash256 hash;
    uint32_t nonce;

    char line[ENGINE_LINE_SIZE];
    size_t line_size;
    char *line_job;
    char *line_nonce;
};

// Connects and logs in a miner of Stratum V1.
uint64_t engine_open_session(struct bench_engine *engine, const char *user_agent);
// Sets the work again, and returns when all miners have it.
void engine_send_work(struct bench_engine *engine);
// Puts the next nonce into the line that submits a share.
void engine_write_nonce(struct bench_engine *engine);

// stratum_bench_v2.c: what Stratum V2 costs next to V1.
void v2_contests_run(struct bench *bench, struct bench_engine *engine);
// Looks for the miner's channel and job in what the engine sends.
void v2_miner_receive(struct v2_miner *miner, uint64_t session, const void *bytes, size_t size);

#endif
