// Measures what one flooding client costs the other miners of a running node. The client ignores
// that the node closes its connection, and sends until that is reset.
//
// Waits of some milliseconds also come from the machine: a virtual processor that has to wake up,
// or the flooding client itself, which shares the processors. So the same node without a flood is
// measured in turns, and the processor time of its loop, which neither changes.
#include "tests/bench/bench.h"
#include "tests/bench/flooder.h"
#include "tests/bench/node_bench_scene.h"
#include "tests/bench/submit_wait.h"
#include "tests/bench/supervise.h"

#define ROUNDS_DEFAULT 3
#define ROUNDS_MAX     (SUBMIT_WAIT_ROUNDS_MAX / 2) // each measures the node twice
#define SECONDS_MAX    120
#define WAIT_BAR_MS    1

struct node_rounds {
    struct submit_waits waits;
    double busy[ROUNDS_MAX]; // of the loop, in percent
};

static void measure_node(struct scene *scene, struct node_rounds *out, size_t round)
{
    double cpu_before = process_loop_cpu_ns(scene->node_pid), begin = bench_now_ns();
    submit_wait_measure(scene, &out->waits, round);
    out->busy[round] =
        100 * (process_loop_cpu_ns(scene->node_pid) - cpu_before) / (bench_now_ns() - begin);
}

static int measure_all(struct bench *bench, const char *folder)
{
    struct scene scene;
    struct node_rounds quiet, flooded;
    struct submit_waits echo;
    scene_open(&scene, folder);
    scene_start_node(&scene);
    for (size_t i = 0; i < bench->rounds; i++) {
        measure_node(&scene, &quiet, i);
        pid_t flooder = process_fork(flood_lines, scene.node.port);
        measure_node(&scene, &flooded, i);
        process_stop(flooder);
        flooder = process_fork(flood_lines, scene.echo.port);
        submit_wait_measure_echo(&scene, &echo, i);
        process_stop(flooder);
    }
    scene_close(&scene);
    double wait_ms = bench_median(flooded.waits.p99, bench->rounds);
    const struct bench_row rows[] = {
        {"flood: submit to answer, p99, against no flood", "ms", wait_ms, "no flood",
         bench_median(quiet.waits.p99, bench->rounds), WAIT_BAR_MS, 0},
        {"flood: the same, against a flooded echo server", "ms", wait_ms, "echo server",
         bench_median(echo.p99, bench->rounds), 0, 0.5},
        {"flood: processor time of the loop, against no flood", "%",
         bench_median(flooded.busy, bench->rounds), "no flood",
         bench_median(quiet.busy, bench->rounds), 0, 0},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        bench_row_print(bench, &rows[i]);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    const struct supervised what = {ROUNDS_DEFAULT, ROUNDS_MAX, SECONDS_MAX, measure_all, nullptr};
    return supervise(&what, argc, argv);
}
