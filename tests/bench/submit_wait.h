// How long a submit waits for its answer while a node has other things to do: miners of a scene
// send one line each in turn, at the pace of a node of some size.
#ifndef SHOAL_TESTS_BENCH_SUBMIT_WAIT_H
#define SHOAL_TESTS_BENCH_SUBMIT_WAIT_H

#include "tests/bench/bench.h"
#include "tests/bench/node_bench_scene.h"

#define SUBMIT_WAIT_ROUNDS_MAX 6 // the most lines that a session may send in a burst

// Percentiles of each round, in ms.
struct submit_waits {
    double p50[SUBMIT_WAIT_ROUNDS_MAX];
    double p99[SUBMIT_WAIT_ROUNDS_MAX];
};

// Opens the miners' connections that are missing, finds shares on their newest jobs, and measures.
void submit_wait_measure(struct scene *scene, struct submit_waits *out, size_t round);
// The same at the echo server.
void submit_wait_measure_echo(struct scene *scene, struct submit_waits *out, size_t round);

#endif
