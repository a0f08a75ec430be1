// Rows of network_bench: the time that a share takes from its miner to all five nodes, with and
// without a misbehaving peer.
#ifndef SHOAL_TESTS_BENCH_NETWORK_BENCH_SHARE_H
#define SHOAL_TESTS_BENCH_NETWORK_BENCH_SHARE_H

#include "tests/bench/bench.h"

// `folder` must be empty. The files written to it are not removed.
void network_bench_share(struct bench *bench, const char *folder);

#endif
