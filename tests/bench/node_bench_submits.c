#include "tests/bench/node_bench_submits.h"

#include <stdlib.h>

static double turn_us(struct load *load, pid_t pid, const struct load_turn *turn)
{
    double begin = process_cpu_ns(pid);
    load_run(load, turn);
    double passed = process_cpu_ns(pid) - begin;
    return passed / 1e3 / (double)(turn->count * turn->each);
}

struct sample submits_time(struct scene *scene, const struct work_band *band, size_t each)
{
    struct work_lines *lines = memory_new(SUBMITTERS, sizeof *lines);
    struct load_turn turn = {.count = SUBMITTERS, .lines = lines, .each = each, .wait_ms = TURN_MS};
    bool is_shoal = scene->server == SERVER_SHOAL;
    uint64_t found_before = is_shoal ? scene_shares_found(scene) : 0;
    while (load_poll(&scene->node, 0))
        continue;
    for (size_t i = 0; i < SUBMITTERS; i++)
        scene_search_many(scene, 1 + i, band, each, &lines[i]);
    struct sample sample = {};
    if (scene->echo.count > 0)
        sample.echo = turn_us(&scene->echo, scene->echo_pid, &turn);
    for (size_t i = 0; i < SUBMITTERS; i++)
        lines[i].next = 0;
    turn.first = 1;
    sample.node = turn_us(&scene->node, scene->node_pid, &turn);
    uint64_t found = is_shoal ? scene_shares_found(scene) - found_before : 0;
    if (band != &scene->grain_band && found > 0)
        process_fail("%llu shares were for the share-chain", (unsigned long long)found);
    for (size_t i = 0; i < SUBMITTERS; i++)
        work_lines_clear(&lines[i]);
    free(lines);
    return sample;
}
