// Runs a bench that starts processes and writes files so that, whatever becomes of it, none of them
// is left behind: in a child with a temporary folder, for a bounded time.
#ifndef SHOAL_TESTS_BENCH_SUPERVISE_H
#define SHOAL_TESTS_BENCH_SUPERVISE_H

#include "tests/bench/bench.h"

struct supervised {
    size_t rounds; // unless the command line has another number
    size_t rounds_max;
    int seconds_max;
    // Gets an empty folder and returns the exit status.
    int (*run)(struct bench *bench, const char *folder);
    void *context; // becomes bench->context
};

// All that main does. Returns the exit status of `run`; 2 for a wrong command line, or if it was
// stopped by a signal or after seconds_max.
int supervise(const struct supervised *what, int argc, char **argv);

#endif
