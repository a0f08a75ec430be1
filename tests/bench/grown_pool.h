// Mines a pool's history into a folder, for benchmarks of real nodes: real proof of work at easy
// targets, shares of real size, pruning and standings as in a node, and a devchain as its coin.
//
// The folder then has `pool` (the pool file), `coin` (for devchain --data) and `chain` (the store).
// Any failure ends the program.
#ifndef SHOAL_TESTS_BENCH_GROWN_POOL_H
#define SHOAL_TESTS_BENCH_GROWN_POOL_H

#include <stdint.h>
#include "sharechain/pool/pool.h"
#include "tests/bench/bench.h"
#include "tests/bench/node_bench_process.h"

// In a brief run, a day and the payout window are 60 times shorter.
#define GROWN_LINKS_A_DAY BENCH_SIZE(2880u, 48u)
#define GROWN_COPIES_MAX  4

// A zero is the default: what `shoal pool new` writes, and 1,000 addresses.
struct grown_spec {
    bool is_litecoin; // scrypt, blocks of 150 s and merged mining; else like Bitcoin
    uint32_t version;
    uint32_t grains; // grains_per_link
    uint32_t window; // window_blocks, which limits the payout window as in any small pool
    uint32_t addresses;
    uint32_t links; // the newest is two minutes old
    // Links per commit; 0: as many as fit. A real node uses 1, which scatters the file's pages.
    uint32_t commit_links;
    // For each N listed, also writes `chain-N`: the store as it was at link N.
    uint32_t copies[GROWN_COPIES_MAX];
};

void grown_pool_make(const struct grown_spec *spec, const char *folder);
// Writes the path of the folder `name` in `pools` to `path`. Creates the pool if it is missing.
void grown_pool_find(const struct grown_spec *spec, const char *pools, const char *name,
                     char path[PROCESS_PATH_SIZE]);
// Reads the pool file of such a folder.
void grown_pool_read(const char *folder, struct pool *pool);
// What the store wrote to disk on the last day, with a commit every 30 s. Only for pools of more
// than 17 days, which have reached their steady state.
double grown_pool_day_mb(const char *folder);

#endif
