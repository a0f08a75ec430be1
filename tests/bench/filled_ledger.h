// Adds years of payments to the store of a grown Litecoin pool (grown_pool.h), through the ledger.
// The pool finds one block a day with 48 payouts, and 2.5 auxiliary blocks with 400 each. The first
// address is in every block. Any failure ends the program.
#ifndef SHOAL_TESTS_BENCH_FILLED_LEDGER_H
#define SHOAL_TESTS_BENCH_FILLED_LEDGER_H

#include <stdint.h>

// The node checks the pool's blocks against the daemon, so each day of payments needs one block of
// the coin. A grown pool has one such block for every five links.
#define FILLED_LINKS_A_DAY 5

struct filled_spec {
    uint32_t days;      // the last one is yesterday
    uint32_t addresses; // maker_script and maker_aux_script of 0 and above; at least 400
    const char *store;  // name of the store in the folder of the grown pool
};

void filled_ledger_make(const struct filled_spec *spec, const char *grown);

#endif
