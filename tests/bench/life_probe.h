// Counters kept by life_probe, a library that is preloaded into a node. They are in the
// file that the variable LIFE_PROBE_FILE names, which life_bench maps too.
#ifndef SHOAL_TESTS_BENCH_LIFE_PROBE_H
#define SHOAL_TESTS_BENCH_LIFE_PROBE_H

#include <stdatomic.h>
#include <stdint.h>

#define LIFE_PROBE_VARIABLE "LIFE_PROBE_FILE"

struct life_counts {
    // False until the node's program is loaded. Before that, the process has its parent's memory.
    _Atomic bool is_loaded;
    // CPU time of the first thread between two waits for events; 0 before the first turn.
    _Atomic uint64_t longest_turn_ns;
    _Atomic uint64_t flushes; // fsync, fdatasync, and writes to a file opened with O_DSYNC
};

#endif
