// The part of report_bench about one payout address with thousands of workers: what a share, a
// connection and a page cost with 20 000 workers compared with 2 000.
#ifndef SHOAL_TESTS_BENCH_REPORT_BENCH_FARM_H
#define SHOAL_TESTS_BENCH_REPORT_BENCH_FARM_H

#include "tests/bench/bench.h"

void farm_measure(struct bench *bench);

#endif
