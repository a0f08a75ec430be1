// A live upgrade under load: how long miners that submit 2,000 shares a second get no answer, while
// a node of this build takes over from another one. Every submit must be answered, and accepted.
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include "node/base/json/json.h"
#include "tests/bench/node_bench_scene.h"
#include "tests/bench/supervise.h"

#define ROUNDS_DEFAULT 3
#define ROUNDS_MAX     9
#define SECONDS_MAX    240

#define MINERS       200
#define SUBMITS_EACH 56
#define WITH_GRAINS  12 // miners of whose submits an eighth are grains; more would make a surge
#define SUBMITS      (MINERS * SUBMITS_EACH)
#define PER_SECOND   2000
#define BEFORE       (SUBMITS / 4) // submits before the upgrade begins
#define TURN_MS      20000
#define TEXT_SIZE    65536
#define TOKENS       4096

#define SILENCE_MS 500

static void prepare(struct scene *scene, struct work_lines lines[MINERS])
{
    load_open(&scene->node, MINERS, true, TURN_MS);
    for (size_t i = 0; i < MINERS; i++) {
        struct work_lines many = {.count = 0}, grains = {.count = 0};
        lines[i] = (struct work_lines){.count = 0};
        if (i >= WITH_GRAINS) {
            scene_search_many(scene, i, &scene->statistics_band, SUBMITS_EACH, &lines[i]);
            continue;
        }
        scene_search_many(scene, i, &scene->statistics_band, SUBMITS_EACH / 8 * 7, &many);
        scene_search_many(scene, i, &scene->grain_band, SUBMITS_EACH / 8, &grains);
        work_lines_mix(&many, &grains, 8, &lines[i]);
    }
}

static pid_t ask_upgrade(const struct scene *scene)
{
    char program[PROCESS_PATH_SIZE], log[PROCESS_PATH_SIZE];
    process_path("shoal", program);
    scene_path(scene, "upgrade.log", log);
    const char *argv[] = {program, "upgrade", "--data", scene->data, nullptr};
    return process_start(argv, log);
}

static void send_line(struct load *load, size_t miner, struct work_lines *lines)
{
    size_t begin = lines->next == 0 ? 0 : lines->ends[lines->next - 1];
    load_send(load, miner, lines->text + begin, lines->ends[lines->next] - begin);
    lines->next++;
}

struct silence {
    double since_ns; // of the last answer
    double longest_ns;
    uint64_t answers;
};

static void listen_for(struct load *load, int ms, struct silence *silence)
{
    double now = load_poll(load, ms) ? bench_now_ns() : 0;
    if (load->answers == silence->answers)
        return;
    if (now - silence->since_ns > silence->longest_ns)
        silence->longest_ns = now - silence->since_ns;
    silence->since_ns = now;
    silence->answers = load->answers;
}

// In ms.
static double longest_silence(struct scene *scene, struct work_lines lines[MINERS])
{
    struct load *load = &scene->node;
    size_t count = lines[0].count * MINERS;
    double begun = bench_now_ns();
    struct silence silence = {.since_ns = begun};
    pid_t command = 0;
    load_mark(load);
    for (size_t i = 0; i < count; i++) {
        if (i == BEFORE)
            command = ask_upgrade(scene);
        while (bench_now_ns() < begun + (double)i * 1e9 / PER_SECOND)
            listen_for(load, 0, &silence);
        send_line(load, i % MINERS, &lines[i % MINERS]);
    }
    double deadline = bench_now_ns() + TURN_MS * 1e6;
    while (load->answers < count && bench_now_ns() < deadline)
        listen_for(load, 10, &silence);
    if (load->answers != count)
        process_fail("%zu submits, %llu answers", count, (unsigned long long)load->answers);
    // Beside other tests, the upgrade can outlast the submits.
    if (bench_is_brief())
        waitpid(command, nullptr, 0);
    return silence.longest_ns / 1e6;
}

// The process that serves now; ends the program if it is the one before.
static pid_t successor_of(const struct scene *scene)
{
    char program[PROCESS_PATH_SIZE];
    char *text = memory_new(TEXT_SIZE, 1);
    int64_t pid = 0;
    process_path("shoal", program);
    const char *argv[] = {program, "status", "--json", "--data", scene->data, nullptr};
    process_output(argv, text, TEXT_SIZE);
    struct json *json = json_parse(text, strlen(text), TOKENS);
    if (json != nullptr)
        json_to_i64(json_get(json_get(json_root(json), "upgrade"), "process"), &pid);
    json_free(json);
    free(text);
    if (pid <= 0 || pid == scene->node_pid)
        process_fail("the node was not upgraded");
    return (pid_t)pid;
}

static double measure(struct scene *scene)
{
    struct work_lines lines[MINERS];
    scene_start_node(scene);
    prepare(scene, lines);
    double silence_ms = longest_silence(scene, lines);
    kill(successor_of(scene), SIGKILL);
    scene_stop_node(scene);
    for (size_t i = 0; i < MINERS; i++)
        work_lines_clear(&lines[i]);
    return silence_ms;
}

static int measure_all(struct bench *bench, const char *folder)
{
    struct scene scene;
    double silences[ROUNDS_MAX];
    scene_open(&scene, folder);
    for (size_t i = 0; i < bench->rounds; i++) {
        silences[i] = measure(&scene);
        printf("round %zu: longest silence %.0f ms\n", i + 1, silences[i]);
    }
    const struct bench_row row = {.what = "upgrade under 2000 submits/s: longest silence",
                                  .unit = "ms",
                                  .ours = bench_median(silences, bench->rounds),
                                  .most = SILENCE_MS};
    bench_row_print(bench, &row);
    scene_close(&scene);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    const struct supervised what = {ROUNDS_DEFAULT, ROUNDS_MAX, SECONDS_MAX, measure_all, nullptr};
    return supervise(&what, argc, argv);
}
