#include "tests/bench/submit_wait.h"
#include <math.h>
#include <stdlib.h>
#include "tests/bench/bench.h"

#define MINERS       64
#define SUBMITS_EACH 16
#define SUBMITS      (MINERS * SUBMITS_EACH)
#define PAUSE_MS     2 // between submits
#define TURN_MS      20000

static int compare(const void *a, const void *b)
{
    const double *first = a, *second = b;
    return (*first > *second) - (*first < *second);
}

static double percentile(double *values, size_t count, double part)
{
    qsort(values, count, sizeof *values, compare);
    size_t i = (size_t)ceil(part * (double)count) - 1;
    return values[i];
}

static void prepare(struct scene *scene, struct work_lines lines[MINERS])
{
    load_open(&scene->node, MINERS, true, TURN_MS);
    for (size_t i = 0; i < MINERS; i++) {
        lines[i] = (struct work_lines){.count = 0};
        scene_search_many(scene, i, &scene->statistics_band, SUBMITS_EACH, &lines[i]);
    }
}

// The lines are for the node; the echo server does not look at them.
static void measure(struct scene *scene, struct load *load, struct submit_waits *out, size_t round)
{
    double values[SUBMITS];
    struct work_lines lines[MINERS];
    const size_t count = BENCH_SIZE(SUBMITS, 2 * MINERS);
    prepare(scene, lines);
    for (size_t i = 0; i < count; i++) {
        size_t miner = i % MINERS;
        struct load_turn turn = {miner, 1, &lines[miner], 1, TURN_MS};
        load_idle(load, PAUSE_MS);
        double begin = bench_now_ns();
        load_run(load, &turn);
        values[i] = (bench_now_ns() - begin) / 1e6;
    }
    out->p50[round] = percentile(values, count, 0.5);
    out->p99[round] = percentile(values, count, 0.99);
    for (size_t i = 0; i < MINERS; i++)
        work_lines_clear(&lines[i]);
}

void submit_wait_measure(struct scene *scene, struct submit_waits *out, size_t round)
{
    measure(scene, &scene->node, out, round);
}

void submit_wait_measure_echo(struct scene *scene, struct submit_waits *out, size_t round)
{
    load_open(&scene->echo, MINERS, false, TURN_MS);
    measure(scene, &scene->echo, out, round);
}
