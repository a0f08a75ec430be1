// A first sync from a node that shares its processor with busy processes, as on a small board
// beside a syncing daemon. The new node runs on any processor.
#ifndef SHOAL_TESTS_BENCH_LIFE_BUSY_H
#define SHOAL_TESTS_BENCH_LIFE_BUSY_H

#include "tests/bench/bench.h"

// Prints the median wall time. If the variable SHOAL_BASELINE names a program, it alternates with
// this build as the serving node, and this build must be at least as fast.
void life_busy_measure(struct bench *bench, const char *grown, const char *folder);

#endif
