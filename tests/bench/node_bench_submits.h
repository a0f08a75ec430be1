// The CPU time that a server takes for each submit of many connections.
#ifndef SHOAL_TESTS_BENCH_NODE_BENCH_SUBMITS_H
#define SHOAL_TESTS_BENCH_NODE_BENCH_SUBMITS_H

#include "tests/bench/node_bench_rounds.h"

#define SUBMITTERS   BENCH_SIZE(1000, 50)
#define SUBMITS_EACH 16 // in one turn

// The submitters follow the first connection. Each sends `each` shares of the band. The echo server
// gets the same lines, if it has connections. The result is in microseconds.
struct sample submits_time(struct scene *scene, const struct work_band *band, size_t each);

#endif
