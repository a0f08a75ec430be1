// The rounds of node_bench: the program of this build and, if the variable SHOAL_BESIDE names one,
// another release take turns, or this build and its rivals. Each has its own scene in its own
// process, because the connections of two exceed the usual limit of open files.
//
// The speed of a shared machine drifts, so only values of the same round are divided. A row has the
// median of these ratios, and in brackets its 95 % confidence interval. A change is real if that
// interval excludes 1.
#ifndef SHOAL_TESTS_BENCH_NODE_BENCH_ROUNDS_H
#define SHOAL_TESTS_BENCH_NODE_BENCH_ROUNDS_H

#include "tests/bench/bench.h"
#include "tests/bench/node_bench_scene.h"

#define ROUNDS_MAX         101
#define ROUNDS_FIGURES_MAX 4

#define FARM      BENCH_SIZE(9000, 200)
#define TURN_MS   20000
#define REFILL_MS 9000 // after that the node takes as many new connections again

// One figure in one round.
struct sample {
    double node; // infinity: the server did not finish the round
    double echo; // 0: none
};

// The goal is `factor` times the value of the echo server or the best rival, plus `allowance`.
// There is none if both are 0.
struct figure {
    const char *what;
    const char *unit;
    double factor;
    double allowance;
};

// Must be static, because other processes get its address.
struct measure {
    const char *name;
    size_t rounds_max;                                          // at most; 0: no limit
    void (*prepare)(struct scene *scene);                       // may be nullptr
    int rest_ms;                                                // before each round
    void (*round)(struct scene *scene, struct sample *samples); // one for each figure
    struct figure figures[ROUNDS_FIGURES_MAX];
    bool is_optional; // runs only if it is named, or in a brief run
    bool is_busy;     // another process keeps the load's processor busy during each round
};

struct rounds;

// Each scene gets a folder within `folder`.
struct rounds *rounds_open(struct bench *bench, const char *folder);
// For one measure beside the rivals. Its scenes start no process by themselves. Its rows are
// `| measure | shoal | ckpool | DATUM | shoal / best rival | goal reached |`.
struct rounds *rounds_open_rivals(struct bench *bench, const char *folder);
void rounds_close(struct rounds *rounds);
// Prints a row for each figure, and another one beside the release.
void rounds_run(struct rounds *rounds, const struct measure *measure);

#endif
