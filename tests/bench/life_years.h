// Makes a grown Litecoin pool (grown_pool.h) years old: its stores get the payments of these years
// (filled_ledger.h), and the disk space of their coin headers. Any failure ends the program.
//
// A devchain cannot mine a million scrypt blocks, so those headers are records of the real size
// that the node copies but never reads. header_bench has the memory and start time of real ones.
#ifndef SHOAL_TESTS_BENCH_LIFE_YEARS_H
#define SHOAL_TESTS_BENCH_LIFE_YEARS_H

#include <stdint.h>
#include "tests/bench/bench.h"

// A page of the header index is saved by this link. Without one, a starting node reads all headers.
// A brief run ends before that page, and therefore adds no headers.
#define YEARS_LINKS_MIN BENCH_SIZE(21000, 150)

// Changes the store with this name in the folder of the grown pool.
void life_years_add(const char *grown, const char *name, uint32_t years);

#endif
