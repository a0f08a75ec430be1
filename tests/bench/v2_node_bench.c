// What Stratum V2 costs the running node: the CPU time of a submit over each kind of channel, next
// to the same device over V1. Then how long the submits of other miners wait for their answers
// while 10,000 devices connect at once, or one floods the node, next to the same node without them.
// The miner of the test network is the load. It stands for other machines, so it gets only the
// processor time that no other process wants.
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "tests/bench/flooder.h"
#include "tests/bench/submit_wait.h"
#include "tests/bench/supervise.h"

#define ROUNDS_DEFAULT 3
#define SECONDS_MAX    240
#define DEVICES        BENCH_SIZE("10000", "100")
#define WAIT_MS        60000
#define POLL_MS        100
#define SETTLE_MS                                                                                  \
    BENCH_SIZE(6000, 500) // until the node's limit of new connections is at its highest again
#define ADDRESS "bcrt1qwjrgsg0ha6qrwqvxyaannl7ls7wwrlpvwdk7k7"

#define SUBMITTERS       "128"
#define SUBMITTERS_SPEED "40000" // hashes per second; a share takes 4
#define SHARES_FEW       "128"
#define SHARES_MANY      BENCH_SIZE("10000", "2000") // more of a miner would be a flood
#define ACCEPTED         "\"accepted\":"

#define SUBMIT_TIMES_MAX 1.2
#define SECONDS_BAR      10
#define SLOWER_MAX       2.0
#define FLOOD_BAR_MS     1

struct kind {
    const char *what;
    const char *options[2]; // of the miner
    double us[SUBMIT_WAIT_ROUNDS_MAX];
};

struct run {
    double cpu_us; // of the node's event loop; handshakes run on other threads
    double accepted;
};

// Miners log in, submit at least so many shares, and leave.
static struct run run_miners(const struct scene *scene, const struct kind *kind, const char *shares)
{
    char program[PROCESS_PATH_SIZE], url[64], report[4096];
    process_path("miner", program);
    snprintf(url, sizeof url, "127.0.0.1:%u", scene->node.port);
    const char *argv[] = {program,          "--agent=ESP-Miner",
                          "--url",          url,
                          "--user",         ADDRESS,
                          "--password",     "d=1e-9",
                          "--shares",       shares,
                          "--hashrate",     SUBMITTERS_SPEED,
                          "--connections",  SUBMITTERS,
                          "--report",       "0",
                          "--json",         kind->options[0],
                          kind->options[1], nullptr};
    double begin = process_loop_cpu_ns(scene->node_pid);
    process_output(argv, report, sizeof report);
    struct run run = {.cpu_us = (process_loop_cpu_ns(scene->node_pid) - begin) / 1e3};
    const char *accepted = strstr(report, ACCEPTED);
    if (accepted == nullptr)
        process_fail("no report of the miner: %s", report);
    run.accepted = strtod(accepted + strlen(ACCEPTED), nullptr);
    return run;
}

// CPU time of the node for a share, without the logins.
static double submit_us(const struct scene *scene, const struct kind *kind)
{
    struct run few = run_miners(scene, kind, SHARES_FEW);
    struct run many = run_miners(scene, kind, SHARES_MANY);
    return (many.cpu_us - few.cpu_us) / (many.accepted - few.accepted);
}

static void measure_submits(struct bench *bench, const struct scene *scene)
{
    struct kind v1 = {.what = "same device over V1"};
    struct kind kinds[] = {
        {.what = "node: CPU of a submit over V2, standard channel", .options = {"--v2"}},
        {.what = "node: CPU of a submit over V2, extended channel",
         .options = {"--v2", "--extended"}},
    };
    submit_us(scene, &v1); // not counted: the node has just started
    for (size_t i = 0; i < bench->rounds; i++) {
        v1.us[i] = submit_us(scene, &v1);
        for (size_t j = 0; j < sizeof kinds / sizeof kinds[0]; j++)
            kinds[j].us[i] = submit_us(scene, &kinds[j]);
    }
    for (size_t j = 0; j < sizeof kinds / sizeof kinds[0]; j++) {
        struct bench_row row = {.what = kinds[j].what,
                                .unit = "us",
                                .ours = bench_median(kinds[j].us, bench->rounds),
                                .baseline_name = v1.what,
                                .baseline = bench_median(v1.us, bench->rounds),
                                .least_speed = 1 / SUBMIT_TIMES_MAX};
        bench_row_print(bench, &row);
    }
}

struct others {
    const char *what;             // the wait of a submit meanwhile
    const char *option;           // of the miner that is 10,000 devices
    void (*flood)(uint16_t port); // or this instead
    struct submit_waits waits;
    struct submit_waits echo;               // of the bare server, while devices return to the node
    double seconds[SUBMIT_WAIT_ROUNDS_MAX]; // until all devices have work
};

typedef void waits_measure(struct scene *scene, struct submit_waits *out, size_t round);

static pid_t start_devices(const struct scene *scene, const char *option, const char *log)
{
    char program[PROCESS_PATH_SIZE], url[64];
    process_path("miner", program);
    snprintf(url, sizeof url, "127.0.0.1:%u", scene->node.port);
    const char *argv[] = {program,    "--url",        url,          "--connections", DEVICES,
                          "--user",   ADDRESS ".w%n", "--hashrate", "1000",          "--json",
                          "--report", "0.1",          option,       nullptr};
    pid_t pid = process_start(argv, log);
    const struct sched_param none = {.sched_priority = 0};
    // Beside other tests, a process of idle priority might never run.
    if (!bench_is_brief() && sched_setscheduler(pid, SCHED_IDLE, &none) != 0)
        process_fail("the devices cannot run at idle priority");
    return pid;
}

// The time of the first report with work for all devices; 0: none yet.
static double read_seconds(const char *log)
{
    char line[4096], all[32];
    snprintf(all, sizeof all, "\"connections\":%s,", DEVICES);
    double seconds = 0;
    FILE *file = fopen(log, "r");
    while (file != nullptr && seconds <= 0 && fgets(line, sizeof line, file) != nullptr) {
        const char *time = strstr(line, "\"seconds\":");
        if (time != nullptr && strstr(line, all) != nullptr)
            seconds = strtod(time + strlen("\"seconds\":"), nullptr);
    }
    if (file != nullptr)
        fclose(file);
    return seconds;
}

static double await_devices(struct scene *scene, const char *log)
{
    for (int waited_ms = 0; waited_ms < WAIT_MS; waited_ms += POLL_MS) {
        double seconds = read_seconds(log);
        if (seconds > 0)
            return seconds;
        load_idle(&scene->node, POLL_MS);
    }
    process_fail("not all of %s devices had work within %d s", DEVICES, WAIT_MS / 1000);
}

// Returns the seconds until all devices have work.
static double let_return(struct scene *scene, const char *option, waits_measure *measure,
                         struct submit_waits *out, size_t round)
{
    char log[PROCESS_PATH_SIZE];
    scene_path(scene, "devices.log", log);
    pid_t devices = start_devices(scene, option, log);
    measure(scene, out, round);
    double seconds = await_devices(scene, log);
    process_stop(devices);
    remove(log);
    load_idle(&scene->node, SETTLE_MS);
    return seconds;
}

static void measure_return(struct scene *scene, struct others *others, size_t round)
{
    others->seconds[round] =
        let_return(scene, others->option, submit_wait_measure, &others->waits, round);
    let_return(scene, others->option, submit_wait_measure_echo, &others->echo, round);
}

static void measure_flood(struct scene *scene, struct others *others, size_t round)
{
    pid_t flooder = process_fork(others->flood, scene->node.port);
    submit_wait_measure(scene, &others->waits, round);
    process_stop(flooder);
}

// The devices take processor time from both servers, as they run on the same machine.
static void print_others(struct bench *bench, struct others *others, struct submit_waits *quiet)
{
    struct bench_row row = {.what = others->what,
                            .unit = "ms",
                            .ours = bench_median(others->waits.p99, bench->rounds),
                            .baseline_name = "without",
                            .baseline = bench_median(quiet->p99, bench->rounds)};
    if (others->flood != nullptr)
        row.most = FLOOD_BAR_MS;
    bench_row_print(bench, &row);
    if (others->flood != nullptr)
        return;
    row.baseline_name = "bare server meanwhile";
    row.baseline = bench_median(others->echo.p99, bench->rounds);
    row.least_speed = 1 / SLOWER_MAX;
    bench_row_print(bench, &row);
}

static void measure_others(struct bench *bench, struct scene *scene)
{
    struct submit_waits quiet;
    struct others all[] = {
        {.what = "submit to answer, p99, 10 000 devices return, V2", .option = "--v2"},
        {.what = "submit to answer, p99, 10 000 devices return, V1"},
        {.what = "submit to answer, p99, one client floods, V2", .flood = flood_v2},
        {.what = "submit to answer, p99, one client floods, V1", .flood = flood_v1},
    };
    size_t count = sizeof all / sizeof all[0];
    for (size_t i = 0; i < bench->rounds; i++) {
        submit_wait_measure(scene, &quiet, i);
        for (size_t j = 0; j < count; j++)
            (all[j].flood != nullptr ? measure_flood : measure_return)(scene, &all[j], i);
    }
    struct bench_row row = {.what = "return: until 10 000 devices of Stratum V2 have work",
                            .unit = "s",
                            .ours = bench_median(all[0].seconds, bench->rounds),
                            .most = SECONDS_BAR};
    bench_row_print(bench, &row);
    for (size_t j = 0; j < count; j++)
        print_others(bench, &all[j], &quiet);
}

static int measure_all(struct bench *bench, const char *folder)
{
    struct scene scene;
    scene_open(&scene, folder);
    scene_start_node(&scene);
    measure_submits(bench, &scene);
    measure_others(bench, &scene);
    scene_close(&scene);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    const struct supervised what = {ROUNDS_DEFAULT, SUBMIT_WAIT_ROUNDS_MAX, SECONDS_MAX,
                                    measure_all, nullptr};
    return supervise(&what, argc, argv);
}
