// What the dashboard costs the miners: how long a submit waits for its answer while 200 readers
// follow the events over WebSocket and the documents of the overview are asked for 2 000 times a
// second, against the same node without them, in turns; and how fast and how large the overview is.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/bench/bench.h"
#include "tests/bench/node_bench_scene.h"
#include "tests/bench/submit_wait.h"
#include "tests/bench/supervise.h"
#include "tests/bench/web_bench_load.h"

#define ROUNDS_DEFAULT 3
#define SECONDS_MAX    150
#define SETTLE_MS      1000
#define OPEN_MS        20000
#define OVERVIEWS      15

#define SLOWER_MAX     2.0
#define OVERVIEW_MS    100
#define OVERVIEW_BYTES 300000

static void take_loaded(struct scene *scene, struct submit_waits *out, size_t round)
{
    pid_t load = process_fork(web_load_run, scene->http_port);
    load_idle(&scene->node, SETTLE_MS);
    double requests = web_load_metric(scene->http_port, "shoal_http_requests_total");
    double begin = bench_now_ns();
    submit_wait_measure(scene, out, round);
    double seconds = (bench_now_ns() - begin) / 1e9;
    double readers = web_load_metric(scene->http_port, "shoal_http_streams");
    requests = web_load_metric(scene->http_port, "shoal_http_requests_total") - requests;
    process_stop(load);
    load_idle(&scene->node, SETTLE_MS);
    printf("round %zu: %.0f readers and %.0f requests/s; a submit waits %.2f ms (median), %.2f ms "
           "(p99)\n",
           round + 1, readers, requests / seconds, out->p50[round], out->p99[round]);
    if (readers < BENCH_SIZE(WEB_READERS, 1) ||
        requests / seconds < BENCH_SIZE(0.95 * WEB_REQUESTS_PER_SECOND, 0))
        process_fail("that is not the load that was wanted");
}

static void measure_submits(struct bench *bench, struct scene *scene)
{
    struct submit_waits quiet, loaded;
    for (size_t i = 0; i < bench->rounds; i++) {
        submit_wait_measure(scene, &quiet, i);
        take_loaded(scene, &loaded, i);
    }
    struct bench_row row = {.what = "web: submit to answer, p99, 200 readers and 2000 requests/s",
                            .unit = "ms",
                            .ours = bench_median(loaded.p99, bench->rounds),
                            .baseline_name = "without them",
                            .baseline = bench_median(quiet.p99, bench->rounds),
                            .least_speed = 1 / SLOWER_MAX};
    bench_row_print(bench, &row);
    row = (struct bench_row){.what = "web: submit to answer, median, under the same load",
                             .unit = "ms",
                             .ours = bench_median(loaded.p50, bench->rounds),
                             .baseline_name = "without them",
                             .baseline = bench_median(quiet.p50, bench->rounds)};
    bench_row_print(bench, &row);
}

static void measure_overview(struct bench *bench, const struct scene *scene)
{
    double times[OVERVIEWS];
    struct web_overview overview;
    for (size_t i = 0; i < OVERVIEWS; i++) {
        web_load_overview(scene->http_port, &overview);
        times[i] = overview.ms;
    }
    struct bench_row row = {.what = "web: overview, every file and document, one connection",
                            .unit = "ms",
                            .ours = bench_median(times, OVERVIEWS),
                            .most = OVERVIEW_MS};
    bench_row_print(bench, &row);
    row = (struct bench_row){.what = "web: the same, sent in all",
                             .unit = "bytes",
                             .ours = (double)overview.bytes,
                             .most = OVERVIEW_BYTES};
    bench_row_print(bench, &row);
    printf("the overview is %zu answers\n", overview.answers);
}

static int measure_all(struct bench *bench, const char *folder)
{
    struct scene scene;
    scene_open(&scene, folder);
    scene.http_port = process_free_port();
    scene_start_node(&scene);
    load_open(&scene.node, 1, true, OPEN_MS);
    scene_fill_window(&scene);
    measure_submits(bench, &scene);
    measure_overview(bench, &scene);
    scene_close(&scene);
    return bench_finish(bench);
}
int main(int argc, char **argv)
{
    const struct supervised what = {ROUNDS_DEFAULT, SUBMIT_WAIT_ROUNDS_MAX, SECONDS_MAX,
                                    measure_all, nullptr};
    return supervise(&what, argc, argv);
}
