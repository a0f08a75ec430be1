// Measures the running node from outside: `shoal node` with a coin daemon of the test network
// (testnet/devchain), loaded over loopback. Results: CPU time of a submit from socket to answer,
// memory of an idle connection, time from start to the first job, time until all miners have a new
// block, and time until thousands that return at once have a job.
//
// The limits apply to the whole process including the kernel, so a benchmark of the engine alone is
// not enough. Microseconds of two machines cannot be compared; therefore a server on the same
// node/io/net that only answers lines (node_bench_echo.h) runs under the same load, in turns. Each
// connection waits for its answer, as miners do: pipelined submits would share one read.
//
// Both servers run on one processor, and the load on another. The daemon may use any. From the
// measure "cores" on, the node may use any too, so that it parses the template while it sends empty
// jobs, and other threads write them. The node then competes with the load, while real miners are
// on other machines. So the load decrypts the jobs of TLS and Stratum V2 only after the round. The
// fall-back pool is a second node of the same program, and its time is part of the result. In
// the measures "busy", a spinning process shares the core of the load, which then reads later.
//
// Thousands of grains in a second are a surge, so the node drops most of them. Blocks are found
// without transactions, so that the daemon accepts them at once and has 4,000 for the next.
//
// The variable NODE_BENCH_ONLY selects measures by their names, for example "own,submit".
// The measures after "cores" run only if they are named, or in a brief run. Other variables select
// the measures beside ckpool and DATUM instead (node_bench_rivals.h).
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/bench/node_bench_rivals.h"
#include "tests/bench/node_bench_submits.h"
#include "tests/bench/supervise.h"

#define ROUNDS_DEFAULT 61   // for a change of 10 % to show, if single rounds differ by a fifth
#define SECONDS_MAX    3540 // below the limit of tests/bench/run

#define STARTS       3
#define RETURNS      21
#define SUBMIT_TURNS 35 // a session may send so many lines at once and no more
#define MEMORY_FEW   BENCH_SIZE(1000, 100)
#define MEMORY_MANY  BENCH_SIZE(4000, 400)
#define GRAINS_EACH  4
#define SHARERS      25 // of one address

#define ACCOUNT "bcrt1qwjrgsg0ha6qrwqvxyaannl7ls7wwrlpvwdk7k7" // at the fall-back pool

#define START_BAR_MS     2000
#define MEMORY_BAR_BYTES 8192
#define TEMPLATE_BAR_MS  20
#define BLOCK_BAR_MS     15
// Multiples of the echo server's time.
#define BLOCK_BAR  1.3
#define RETURN_BAR 1.2
#define SUBMIT_BAR 1.4

static void time_start(struct scene *scene, struct sample *samples)
{
    scene_stop_node(scene);
    double begin = bench_now_ns();
    scene_restart_node(scene);
    samples->node = (bench_now_ns() - begin) / 1e6;
}

struct memory {
    pid_t pid;
    struct load *load;
    double before;
    size_t connections_before;
};

// Since `memory_begin`, in bytes.
static double memory_grown(const struct memory *memory)
{
    load_idle(memory->load, 500);
    return process_memory(memory->pid) - memory->before;
}

static struct memory memory_begin(pid_t pid, struct load *load)
{
    return (struct memory){pid, load, process_memory(pid), load->count};
}

// What the process has freed before (a parsed template) is used again by the first connections, so
// the first thousand look cheaper than they are; those beyond show what a connection costs.
static double take_memory(const struct memory *memory)
{
    load_open(memory->load, memory->connections_before + MEMORY_FEW, false, TURN_MS);
    double few = memory_grown(memory);
    load_open(memory->load, memory->connections_before + MEMORY_MANY, false, TURN_MS);
    return (memory_grown(memory) - few) / (MEMORY_MANY - MEMORY_FEW);
}

static void count_memory(struct scene *scene, struct sample *samples)
{
    struct memory node = memory_begin(scene->node_pid, &scene->node);
    struct memory echo = memory_begin(scene->echo_pid, &scene->echo);
    samples->echo = take_memory(&echo);
    samples->node = take_memory(&node);
    double before = memory_grown(&node);
    // A session keeps its last eight jobs, so that no work of a slow miner is lost.
    for (size_t i = 1; i < LIMIT_SESSION_JOBS; i++)
        scene_find_link(scene);
    samples->node += (memory_grown(&node) - before) / (double)scene->node.count;
}

enum block_figure { ANY_JOB, FULL_JOB, BLOCK_CPU, FIRST_FULL_JOB };

// The echo server sends a line as long as a job to all.
static void time_broadcast(struct scene *scene, struct sample *samples)
{
    char line[32];
    int size = snprintf(line, sizeof line, "%c%zu\n", ECHO_BROADCAST, scene->node.job_line_size);
    load_mark(&scene->echo);
    double cpu = process_cpu_ns(scene->echo_pid), begin = bench_now_ns();
    load_send(&scene->echo, 0, line, (size_t)size);
    load_await_told(&scene->echo, FARM, TURN_MS);
    samples[ANY_JOB].echo = samples[FULL_JOB].echo = (scene->echo.told_last_ns - begin) / 1e6;
    samples[BLOCK_CPU].echo = (process_cpu_ns(scene->echo_pid) - cpu) / 1e6;
}

static void time_block(struct scene *scene, struct sample *samples)
{
    struct scene *farm = scene->relay != nullptr ? scene->relay : scene;
    struct load *node = &farm->node;
    struct work_lines block = {.count = 0};
    load_idle(node, SCENE_SETTLE_MS);
    scene_search_empty_block(scene, &block);
    load_mark(node);
    double cpu = process_cpu_ns(farm->node_pid), begin = bench_now_ns();
    load_send(&scene->node, 0, block.text, block.ends[0]);
    while (node->full_count < node->count && bench_now_ns() < begin + TURN_MS * 1e6)
        load_poll(node, 1);
    if (node->kind == LOAD_V2_STANDARD) // its jobs do not show which one is the last
        load_idle(node, SCENE_SETTLE_MS);
    if (farm != scene)
        load_idle(&scene->node, SCENE_SETTLE_MS);
    if (node->full_count < node->count || !scene_has_full_job(scene))
        process_fail("%zu of %zu miners have a job with transactions, or it has too few",
                     node->full_count, node->count);
    samples[BLOCK_CPU].node = (process_cpu_ns(farm->node_pid) - cpu) / 1e6;
    const struct daemon_times daemon = scene_daemon_times(scene);
    samples[ANY_JOB].node = (node->told_last_ns - daemon.block_ns) / 1e6;
    samples[FULL_JOB].node = (node->full_last_ns - daemon.template_ns) / 1e6;
    samples[FIRST_FULL_JOB].node = (node->full_first_ns - daemon.template_ns) / 1e6;
    work_lines_clear(&block);
    scene_check_job(scene);
    load_idle(node, SCENE_SETTLE_MS);
    if (scene->echo.count > 0)
        time_broadcast(scene, samples);
}

// Each job of a farm that has run for a while replaces an old one.
static void fill_jobs(struct scene *scene, struct load *farm)
{
    for (size_t i = 1; i < LIMIT_SESSION_JOBS; i++) {
        load_idle(farm, SCENE_SETTLE_MS);
        scene_find_empty_block(scene);
    }
}

static void prepare_farm(struct scene *scene, size_t users_per_address)
{
    scene_prepare_template(scene);
    scene->node.users_per_address = users_per_address;
    load_open(&scene->node, FARM, false, TURN_MS);
    load_open(&scene->echo, FARM, false, TURN_MS);
    fill_jobs(scene, &scene->node);
}

static void prepare_own_addresses(struct scene *scene)
{
    prepare_farm(scene, 1);
}

static void prepare_shared_addresses(struct scene *scene)
{
    prepare_farm(scene, SHARERS);
}

static void prepare_all_cores(struct scene *scene)
{
    prepare_own_addresses(scene);
    process_unpin(scene->node_pid);
}

static void prepare_unpinned(struct scene *scene)
{
    scene_prepare_template(scene);
    process_unpin(scene->node_pid);
}

// The echo server takes no part, because it has no encryption.
static void prepare_kind(struct scene *scene, enum load_kind kind)
{
    prepare_unpinned(scene);
    scene->node.kind = kind;
    load_open(&scene->node, FARM, false, TURN_MS);
    fill_jobs(scene, &scene->node);
}

static void prepare_tls(struct scene *scene)
{
    prepare_kind(scene, LOAD_TLS);
}

static void prepare_v2(struct scene *scene)
{
    prepare_kind(scene, LOAD_V2_STANDARD);
}

static void prepare_v2_extended(struct scene *scene)
{
    prepare_kind(scene, LOAD_V2_EXTENDED);
}

static void prepare_relay(struct scene *scene, const char *user)
{
    prepare_unpinned(scene);
    scene_start_relay(scene, user);
    scene->relay->node.users_per_address = SHARERS;
    load_open(&scene->relay->node, 1, false, TURN_MS);
    // All at once, because the node moves new miners to the pool in timed batches.
    load_return(&scene->relay->node, FARM, 3 * TURN_MS);
    fill_jobs(scene, &scene->relay->node);
}

static void prepare_fallback(struct scene *scene)
{
    prepare_relay(scene, ACCOUNT);
}

// The default user name needs hundreds of connections to the pool, each with few miners.
static void prepare_fallback_shared(struct scene *scene)
{
    prepare_relay(scene, "{address}.{worker}");
}

static void time_return(struct scene *scene, struct sample *samples)
{
    double cpu = process_cpu_ns(scene->node_pid);
    samples[0].node = load_return(&scene->node, 1 + FARM, TURN_MS);
    samples[1].node = (process_cpu_ns(scene->node_pid) - cpu) / 1e3 / FARM;
    load_idle(&scene->node, SCENE_SETTLE_MS);
    cpu = process_cpu_ns(scene->echo_pid);
    samples[0].echo = load_return(&scene->echo, FARM, TURN_MS);
    samples[1].echo = (process_cpu_ns(scene->echo_pid) - cpu) / 1e3 / FARM;
    scene_prepare_pool(scene);
}

static void time_submits(struct scene *scene, struct sample *samples)
{
    *samples = submits_time(scene, &scene->statistics_band, SUBMITS_EACH);
}

static void time_grains(struct scene *scene, struct sample *samples)
{
    *samples = submits_time(scene, &scene->grain_band, GRAINS_EACH);
}

static void open_submitters(struct scene *scene)
{
    scene_prepare_template(scene);
    load_open(&scene->node, 1 + SUBMITTERS, true, TURN_MS);
    load_open(&scene->echo, SUBMITTERS, false, TURN_MS);
}

// The first turn of a connection is not counted.
static void prepare_submits(struct scene *scene)
{
    open_submitters(scene);
    scene_say_job(scene);
    submits_time(scene, &scene->statistics_band, SUBMITS_EACH);
}

static void prepare_unpinned_submits(struct scene *scene)
{
    prepare_submits(scene);
    process_unpin(scene->node_pid);
}

static void prepare_grains(struct scene *scene)
{
    open_submitters(scene);
    uint64_t found_before = scene_shares_found(scene);
    submits_time(scene, &scene->grain_band, GRAINS_EACH);
    if (scene_shares_found(scene) == found_before)
        process_fail("no grain has reached the share-chain");
}

static const struct measure measures[] = {
    {"start", STARTS, .round = time_start,
     .figures = {{"start to the first job", "ms", 0, START_BAR_MS}}},
    {"memory", 1, scene_prepare_pool, .round = count_memory,
     .figures = {{"memory for each miner", "bytes", 0, MEMORY_BAR_BYTES}}},
    {"own", .prepare = prepare_own_addresses, .round = time_block,
     .figures = {{"9000 addresses: last job for a new block", "ms", BLOCK_BAR, BLOCK_BAR_MS},
                 {"9000 addresses: last job with transactions", "ms", BLOCK_BAR, BLOCK_BAR_MS},
                 {"9000 addresses: CPU of a block", "ms", 0, 0},
                 {"first job with transactions", "ms", 0, TEMPLATE_BAR_MS}}},
    {"shared", .prepare = prepare_shared_addresses, .round = time_block,
     .figures = {{"360 addresses: last job for a new block", "ms", BLOCK_BAR, BLOCK_BAR_MS},
                 {"360 addresses: last job with transactions", "ms", BLOCK_BAR, BLOCK_BAR_MS},
                 {"360 addresses: CPU of a block", "ms", 0, 0}}},
    {"reconnect", RETURNS, scene_prepare_template, .rest_ms = REFILL_MS, .round = time_return,
     .figures = {{"9000 miners reconnect", "s", RETURN_BAR, 0}, {"CPU of a login", "us", 0, 0}}},
    {"submit", SUBMIT_TURNS, prepare_submits, .round = time_submits,
     .figures = {{"CPU of a submit, 1000 connections", "us", SUBMIT_BAR, 0}}},
    {"grain", SUBMIT_TURNS, prepare_grains, .round = time_grains,
     .figures = {{"CPU of a submit that is a grain, in a surge", "us", 0, 0}}},
    {"cores", .prepare = prepare_all_cores, .round = time_block,
     .figures = {{"node on all cores: last job for a new block", "ms", 0, 0},
                 {"node on all cores: last job with transactions", "ms", 0, 0},
                 {"node on all cores: CPU of a block", "ms", 0, 0},
                 {"node on all cores: first job with transactions", "ms", 0, 0}}},
    {"cores-reconnect", RETURNS, prepare_unpinned, .rest_ms = REFILL_MS, .round = time_return,
     .is_optional = true,
     .figures = {{"node on all cores: 9000 miners reconnect", "s", 0, 0},
                 {"node on all cores: CPU of a login", "us", 0, 0}}},
    {"cores-submit", SUBMIT_TURNS, prepare_unpinned_submits, .round = time_submits,
     .is_optional = true, .figures = {{"node on all cores: CPU of a submit", "us", 0, 0}}},
    {"busy", .prepare = prepare_all_cores, .round = time_block, .is_optional = true,
     .is_busy = true,
     .figures = {{"one core busy: last job for a new block", "ms", 0, 0},
                 {"one core busy: last job with transactions", "ms", 0, 0},
                 {"one core busy: CPU of a block", "ms", 0, 0},
                 {"one core busy: first job with transactions", "ms", 0, 0}}},
    {"busy-reconnect", RETURNS, prepare_unpinned, .rest_ms = REFILL_MS, .round = time_return,
     .is_optional = true, .is_busy = true,
     .figures = {{"one core busy: 9000 miners reconnect", "s", 0, 0},
                 {"one core busy: CPU of a login", "us", 0, 0}}},
    {"busy-submit", SUBMIT_TURNS, prepare_unpinned_submits, .round = time_submits,
     .is_optional = true, .is_busy = true,
     .figures = {{"one core busy: CPU of a submit", "us", 0, 0}}},
    {"tls", .prepare = prepare_tls, .round = time_block, .is_optional = true,
     .figures = {{"TLS: last job for a new block", "ms", 0, 0},
                 {"TLS: last job with transactions", "ms", 0, 0}}},
    {"v2", .prepare = prepare_v2, .round = time_block, .is_optional = true,
     .figures = {{"V2, standard: last job for a new block", "ms", 0, 0},
                 {"V2, standard: last job with transactions", "ms", 0, 0}}},
    {"v2-extended", .prepare = prepare_v2_extended, .round = time_block, .is_optional = true,
     .figures = {{"V2, extended: last job for a new block", "ms", 0, 0},
                 {"V2, extended: last job with transactions", "ms", 0, 0}}},
    {"fallback", .prepare = prepare_fallback, .round = time_block, .is_optional = true,
     .figures = {{"fall-back, one account: last job for a new block", "ms", 0, 0},
                 {"fall-back, one account: last job with transactions", "ms", 0, 0}}},
    {"fallback-shared", .prepare = prepare_fallback_shared, .round = time_block,
     .is_optional = true,
     .figures = {{"fall-back, 360 addresses: last job for a new block", "ms", 0, 0},
                 {"fall-back, 360 addresses: last job with transactions", "ms", 0, 0}}},
};

// `only` is a list of names with commas, or nullptr.
static bool is_selected(const struct measure *measure, const char *only)
{
    char list[256], name[32];
    if (only == nullptr)
        return !measure->is_optional || bench_is_brief();
    snprintf(list, sizeof list, ",%s,", only);
    snprintf(name, sizeof name, ",%s,", measure->name);
    return strstr(list, name) != nullptr;
}

// Both return how many measures have run.
static size_t run_usual(struct bench *bench, const char *folder, const char *only)
{
    struct rounds *rounds = rounds_open(bench, folder);
    size_t count = 0;
    for (size_t i = 0; i < sizeof measures / sizeof measures[0]; i++) {
        if (!is_selected(&measures[i], only))
            continue;
        rounds_run(rounds, &measures[i]);
        count++;
    }
    rounds_close(rounds);
    return count;
}

static size_t run_rivals(struct bench *bench, const char *folder, const char *only)
{
    size_t count = 0;
    if (getenv("SHOAL_BESIDE") != nullptr)
        process_fail("a run is either beside a release or beside the rivals");
    servers_print_versions(folder);
    for (size_t i = 0; i < RIVALS_MEASURES; i++) {
        if (!is_selected(&rivals_measures[i], only))
            continue;
        struct rounds *rounds = rounds_open_rivals(bench, folder);
        rounds_run(rounds, &rivals_measures[i]);
        rounds_close(rounds);
        count++;
    }
    return count;
}

static int measure_all(struct bench *bench, const char *folder)
{
    const char *only = getenv("NODE_BENCH_ONLY");
    size_t count = (rivals_are_named() ? run_rivals : run_usual)(bench, folder, only);
    if (count == 0)
        process_fail("NODE_BENCH_ONLY names no measure: %s", only);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    const struct supervised what = {ROUNDS_DEFAULT, ROUNDS_MAX, SECONDS_MAX, measure_all, nullptr};
    return supervise(&what, argc, argv);
}
