// Runs a bench in a child process, with a temporary folder and a time limit. However the bench
// ends, it leaves no processes or files behind.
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

// Serves as the body of main. Returns the exit status of `run`, or 2 after a wrong command line, a
// signal or seconds_max.
int supervise(const struct supervised *what, int argc, char **argv);

#endif
