#include "tests/bench/life_busy.h"

#include <stdio.h>
#include <stdlib.h>
#include "tests/bench/life_nodes.h"

#define BUSY_COUNT 4
#define ROUNDS     3

static void spin(uint16_t port)
{
    (void)port;
    for (;;)
        bench_now_ns();
}

// program: of the serving node; NULL: that of this build.
static double sync_seconds(const char *grown, const char *folder, const char *program)
{
    struct life_scene scene;
    const size_t busy_count = BENCH_SIZE(BUSY_COUNT, 1);
    pid_t busy[BUSY_COUNT];
    life_open_with(&scene, grown, folder, program);
    pid_t server = scene.server.process->pid;
    process_pin(server, true);
    for (size_t i = 0; i < busy_count; i++) {
        busy[i] = process_fork(spin, 0);
        process_pin(busy[i], true);
    }
    double cpu_ns = process_cpu_ns(server);
    life_catch_up(&scene, 0);
    double seconds = scene.other.seconds;
    printf("%s served %.0f MB in %.1f s, with %.1f s of CPU\n",
           program != NULL ? program : "this build", scene.other.fetched_mb, seconds,
           (process_cpu_ns(server) - cpu_ns) / 1e9);
    fflush(stdout);
    for (size_t i = 0; i < busy_count; i++)
        process_stop(busy[i]);
    life_close(&scene);
    return seconds;
}

void life_busy_measure(struct bench *bench, const char *grown, const char *folder)
{
    const char *baseline = getenv("SHOAL_BASELINE");
    const size_t rounds = BENCH_SIZE(ROUNDS, 1);
    double ours[ROUNDS], theirs[ROUNDS] = {0};
    for (size_t i = 0; i < rounds; i++) {
        ours[i] = sync_seconds(grown, folder, NULL);
        if (baseline != NULL)
            theirs[i] = sync_seconds(grown, folder, baseline);
    }
    bench_row_print(bench,
                    &(struct bench_row){.what = "first sync from a node beside four busy processes",
                                        .unit = "s",
                                        .ours = bench_median(ours, rounds),
                                        .baseline_name = baseline != NULL ? "SHOAL_BASELINE" : NULL,
                                        .baseline = bench_median(theirs, rounds),
                                        .least_speed = baseline != NULL ? 1 : 0});
}
