// What clients that never read cost the miners: how long a submit waits for its answer while 200 of
// them stand on each channel that the node writes to (Stratum, peers, documents and events of the
// dashboard, control socket) and its log is not read either, against the same node without them, in
// turns; and how much memory they take.
#include <stdio.h>
#include <unistd.h>
#include "tests/bench/submit_wait.h"
#include "tests/bench/supervise.h"

#define ROUNDS_DEFAULT 3
#define SECONDS_MAX    240
#define SETTLE_MS      BENCH_SIZE(5000, 1000) // until buffers are full, or empty again
#define CLIENTS        BENCH_SIZE("200", "10")
#define ADDRESS        "bcrt1qwjrgsg0ha6qrwqvxyaannl7ls7wwrlpvwdk7k7"

#define SLOWER_MAX 2.0
#define MEMORY_MB  200

struct crowd {
    pid_t clients;
    pid_t peers;
};

static void start_clients(const struct scene *scene, struct crowd *crowd)
{
    char program[PROCESS_PATH_SIZE], log[PROCESS_PATH_SIZE], control[PROCESS_PATH_SIZE + 16];
    char stratum[16], http[16];
    process_path("../tests/unread_clients", program);
    scene_path(scene, "clients.log", log);
    snprintf(control, sizeof control, "%s/control.sock", scene->data);
    snprintf(stratum, sizeof stratum, "%u", scene->node.port);
    snprintf(http, sizeof http, "%u", scene->http_port);
    const char *argv[] = {program, "--stratum", stratum, "--user",    ADDRESS, "--http",
                          http,    "--control", control, "--clients", CLIENTS, nullptr};
    crowd->clients = process_start(argv, log);
}

static void start_peers(const struct scene *scene, struct crowd *crowd)
{
    char program[PROCESS_PATH_SIZE], log[PROCESS_PATH_SIZE], key[PROCESS_PATH_SIZE + 16];
    char pool[PROCESS_PATH_SIZE], id[128], port[16];
    process_path("shoal", program);
    scene_path(scene, "pool", pool);
    const char *id_argv[] = {program, "pool", "check", pool, nullptr};
    process_output(id_argv, id, sizeof id);
    id[strcspn(id, "\n")] = '\0';
    process_path("../tests/bad_peer", program);
    scene_path(scene, "peers.log", log);
    snprintf(key, sizeof key, "%s/identity.key", scene->data);
    snprintf(port, sizeof port, "%u", scene->peer_port);
    const char *argv[] = {program, "--way",     "deaf", "--port",    port,    "--victim",
                          key,     "--pool-id", id,     "--members", CLIENTS, "--addresses",
                          CLIENTS, "--seconds", "120",  nullptr};
    crowd->peers = process_start(argv, log);
}

[[noreturn]] static void read_log(uint16_t file)
{
    char text[65536];
    while (read(file, text, sizeof text) > 0) {
    }
    _exit(0);
}

static void measure_quiet(struct scene *scene, struct submit_waits *out, size_t round)
{
    pid_t reader = process_fork(read_log, (uint16_t)*scene->log);
    load_idle(&scene->node, SETTLE_MS);
    submit_wait_measure(scene, out, round);
    process_stop(reader);
}

static void measure_crowded(struct scene *scene, struct submit_waits *out, size_t round)
{
    struct crowd crowd;
    start_clients(scene, &crowd);
    start_peers(scene, &crowd);
    load_idle(&scene->node, SETTLE_MS);
    submit_wait_measure(scene, out, round);
    process_stop(crowd.clients);
    process_stop(crowd.peers);
}

static int measure_all(struct bench *bench, const char *folder)
{
    struct scene scene;
    struct submit_waits quiet, crowded;
    int log;
    scene_open(&scene, folder);
    scene.http_port = process_free_port();
    scene.peer_port = process_free_port();
    scene.log = &log;
    scene_start_node(&scene);
    double memory = process_memory(scene.node_pid);
    for (size_t i = 0; i < bench->rounds; i++) {
        measure_quiet(&scene, &quiet, i);
        measure_crowded(&scene, &crowded, i);
        printf("round %zu: a submit waits %.2f ms (median), %.2f ms (p99); without them %.2f and "
               "%.2f ms\n",
               i + 1, crowded.p50[i], crowded.p99[i], quiet.p50[i], quiet.p99[i]);
    }
    struct bench_row row = {.what = "unread: submit to answer, p99, 200 clients on each channel",
                            .unit = "ms",
                            .ours = bench_median(crowded.p99, bench->rounds),
                            .baseline_name = "without them",
                            .baseline = bench_median(quiet.p99, bench->rounds),
                            .least_speed = 1 / SLOWER_MAX};
    bench_row_print(bench, &row);
    row = (struct bench_row){.what = "unread: memory that they take at most",
                             .unit = "MB",
                             .ours = (process_memory_of(scene.node_pid, "VmHWM") - memory) / 1e6,
                             .most = MEMORY_MB};
    bench_row_print(bench, &row);
    scene_close(&scene);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    const struct supervised what = {ROUNDS_DEFAULT, SUBMIT_WAIT_ROUNDS_MAX, SECONDS_MAX,
                                    measure_all, nullptr};
    return supervise(&what, argc, argv);
}
