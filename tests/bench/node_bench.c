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
// Both servers run on one processor, and the load on another. The daemon may use any.
//
// Thousands of grains in a second are a surge, so the node drops most of them; sharechain_bench
// measures those that are stored. Blocks are found without transactions, so that the daemon accepts
// them at once and has 4,000 for the next.
#include <stdio.h>
#include <stdlib.h>
#include "tests/bench/bench.h"
#include "tests/bench/node_bench_scene.h"
#include "tests/bench/supervise.h"

#define ROUNDS_DEFAULT 5
#define ROUNDS_MAX     35 // a session may send so many lines at once and no more
#define SECONDS_MAX    420

#define STARTS       3
#define MEMORY_FEW   1000
#define MEMORY_MANY  4000
#define SUBMITTERS   1000
#define SUBMITS_EACH 16 // in one turn
#define GRAINS_EACH  4
#define TURN_MS      20000
#define FARM         9000
#define REFILL_MS    9000 // after that the node takes as many new connections again

#define START_BAR_MS     2000
#define MEMORY_BAR_BYTES 8192
#define TEMPLATE_BAR_MS  20
#define BLOCK_BAR_MS     15
// Multiples of the echo server's time.
#define BLOCK_BAR  1.3
#define RETURN_BAR 1.4
#define SUBMIT_BAR 1.4

static void measure_start(struct bench *bench, struct scene *scene)
{
    double times[STARTS];
    for (size_t i = 0; i < STARTS; i++) {
        scene_stop_node(scene);
        double begin = bench_now_ns();
        scene_start_node(scene);
        load_open(&scene->node, 1, false, TURN_MS);
        times[i] = (bench_now_ns() - begin) / 1e6;
    }
    struct bench_row row = {.what = "start to the first job",
                            .unit = "ms",
                            .ours = bench_median(times, STARTS),
                            .most = START_BAR_MS};
    bench_row_print(bench, &row);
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

static void measure_memory(struct bench *bench, struct scene *scene)
{
    struct memory node = memory_begin(scene->node_pid, &scene->node);
    struct memory echo = memory_begin(scene->echo_pid, &scene->echo);
    double baseline = take_memory(&echo);
    load_close(&scene->echo, 0);
    double ours = take_memory(&node);
    // A session keeps its last eight jobs, so that no work of a slow miner is lost.
    double before = memory_grown(&node);
    for (size_t i = 1; i < LIMIT_SESSION_JOBS; i++)
        scene_find_link(scene);
    double jobs = (memory_grown(&node) - before) / (double)scene->node.count;
    struct bench_row row = {.what = "memory of a miner with eight jobs",
                            .unit = "bytes",
                            .ours = ours + jobs,
                            .baseline_name = "echo server",
                            .baseline = baseline,
                            .most = MEMORY_BAR_BYTES};
    bench_row_print(bench, &row);
}

// The echo server sends a line as long as a job to all. Returns the time of the trigger.
static double broadcast_echo(struct scene *scene)
{
    char line[32];
    int size = snprintf(line, sizeof line, "%c%zu\n", ECHO_BROADCAST, scene->node.job_line_size);
    load_mark(&scene->echo);
    double begin = bench_now_ns();
    load_send(&scene->echo, 0, line, (size_t)size);
    return begin;
}

static void print_ms(struct bench *bench, const char *what, double ours, double echo, double most)
{
    struct bench_row row = {.what = what,
                            .unit = "ms",
                            .ours = ours,
                            .baseline_name = echo > 0 ? "echo server" : NULL,
                            .baseline = echo,
                            .most = most};
    bench_row_print(bench, &row);
}

// Milliseconds of each round.
struct block_times {
    double any_last[ROUNDS_MAX];   // from the share that is a block
    double full_first[ROUNDS_MAX]; // from the daemon's answer
    double full_last[ROUNDS_MAX];  // from the first
    double echo[ROUNDS_MAX];
};

static void time_block(struct scene *scene, struct block_times *times, size_t round)
{
    struct load *node = &scene->node;
    struct work_lines block = {.count = 0};
    scene_search_empty_block(scene, &block);
    load_mark(node);
    double begin = bench_now_ns();
    load_send(node, 0, block.text, block.ends[0]);
    while (node->full_count < node->count && bench_now_ns() < begin + TURN_MS * 1e6)
        load_poll(node, 1);
    if (node->full_count < node->count || !scene_has_full_job(scene))
        process_fail("%zu of %zu miners have a job with transactions, or it has too few",
                     node->full_count, node->count);
    times->any_last[round] = (node->told_last_ns - begin) / 1e6;
    times->full_first[round] = (node->full_first_ns - scene_template_sent_ns(scene)) / 1e6;
    times->full_last[round] = (node->full_last_ns - node->full_first_ns) / 1e6;
    work_lines_clear(&block);
}

static void measure_new_block(struct bench *bench, struct scene *scene)
{
    struct block_times times;
    scene_find_block(scene, scene->node.count); // renews the empty job of the first connection
    load_open(&scene->node, FARM, false, TURN_MS);
    load_open(&scene->echo, FARM, false, TURN_MS);
    for (size_t i = 0; i < bench->rounds; i++) {
        time_block(scene, &times, i);
        double begin = broadcast_echo(scene);
        load_await_told(&scene->echo, FARM, TURN_MS);
        times.echo[i] = (scene->echo.told_last_ns - begin) / 1e6;
    }
    load_close(&scene->echo, 0);
    double echo = bench_median(times.echo, bench->rounds);
    print_ms(bench, "new block: any job, last of 9000 miners",
             bench_median(times.any_last, bench->rounds), echo, BLOCK_BAR * echo + BLOCK_BAR_MS);
    print_ms(bench, "job with transactions: first miner, after the daemon's answer",
             bench_median(times.full_first, bench->rounds), 0, TEMPLATE_BAR_MS);
    print_ms(bench, "job with transactions: last of 9000, after the first",
             bench_median(times.full_last, bench->rounds), echo, BLOCK_BAR * echo);
}

static void measure_return(struct bench *bench, struct scene *scene)
{
    double node[ROUNDS_MAX], echo[ROUNDS_MAX];
    for (size_t i = 0; i < bench->rounds; i++) {
        load_close(&scene->node, 1); // the first connection finds links and blocks
        load_idle(&scene->node, REFILL_MS);
        node[i] = load_return(&scene->node, 1 + FARM, TURN_MS);
        echo[i] = load_return(&scene->echo, FARM, TURN_MS);
        load_close(&scene->echo, 0);
    }
    struct bench_row row = {.what = "9000 miners reconnect",
                            .unit = "s",
                            .ours = bench_median(node, bench->rounds),
                            .baseline_name = "echo server",
                            .baseline = bench_median(echo, bench->rounds)};
    row.most = RETURN_BAR * row.baseline;
    bench_row_print(bench, &row);
}

struct submits {
    const char *what;
    const struct work_band *band;
    size_t each; // in one turn
    double bar;  // 0: none
};

static double turn_us(struct load *load, pid_t pid, const struct load_turn *turn)
{
    double begin = process_cpu_ns(pid);
    load_run(load, turn);
    double passed = process_cpu_ns(pid) - begin;
    return passed / 1e3 / (double)(turn->count * turn->each);
}

static void rewind_lines(struct work_lines *lines, const struct load_turn *turn)
{
    for (size_t i = 0; i < turn->count; i++)
        lines[i].next -= turn->each;
}

// The same lines go to both, in turns; the first turn is not counted.
static void run_submits(struct bench *bench, struct scene *scene, const struct submits *submits,
                        struct work_lines *lines)
{
    double node[ROUNDS_MAX], echo[ROUNDS_MAX];
    struct load_turn turn = {
        .count = SUBMITTERS, .lines = lines, .each = submits->each, .wait_ms = TURN_MS};
    struct load_turn node_turn = turn;
    node_turn.first = 1; // the first connection finds links and blocks
    for (size_t i = 0; i <= bench->rounds; i++) {
        size_t at = i == 0 ? 0 : i - 1;
        echo[at] = turn_us(&scene->echo, scene->echo_pid, &turn);
        rewind_lines(lines, &turn);
        node[at] = turn_us(&scene->node, scene->node_pid, &node_turn);
    }
    struct bench_row row = {.what = submits->what,
                            .unit = "us",
                            .ours = bench_median(node, bench->rounds),
                            .baseline_name = "echo server",
                            .baseline = bench_median(echo, bench->rounds)};
    row.most = submits->bar * row.baseline;
    bench_row_print(bench, &row);
}

static void measure_submits(struct bench *bench, struct scene *scene, const struct submits *submits)
{
    load_close(&scene->node, 1);
    load_open(&scene->node, 1 + SUBMITTERS, true, TURN_MS);
    load_open(&scene->echo, SUBMITTERS, false, TURN_MS);
    struct work_lines *lines = memory_new(SUBMITTERS, sizeof *lines);
    size_t count = (bench->rounds + 1) * submits->each;
    for (size_t i = 0; i < SUBMITTERS; i++)
        scene_search_many(scene, 1 + i, submits->band, count, &lines[i]);
    uint64_t found_before = scene_shares_found(scene);
    run_submits(bench, scene, submits, lines);
    uint64_t found = scene_shares_found(scene) - found_before;
    if ((found > 0) != (submits->band == &scene->grain_band))
        process_fail("%s: %llu shares were for the share-chain", submits->what,
                     (unsigned long long)found);
    for (size_t i = 0; i < SUBMITTERS; i++)
        work_lines_clear(&lines[i]);
    free(lines);
    load_close(&scene->echo, 0);
}

static void measure_all_submits(struct bench *bench, struct scene *scene)
{
    const struct submits all[] = {
        {"CPU of a submit, 1000 connections", &scene->statistics_band, SUBMITS_EACH, SUBMIT_BAR},
        {"CPU of a submit that is a grain, in a surge", &scene->grain_band, GRAINS_EACH, 0},
    };
    load_close(&scene->node, 1);
    scene_fill_template(scene);
    scene_say_job(scene);
    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++)
        measure_submits(bench, scene, &all[i]);
}

static int measure_all(struct bench *bench, const char *folder)
{
    struct scene scene;
    scene_open(&scene, folder);
    // Most miners here send no shares. At this rate, they get no control within SECONDS_MAX.
    scene.flags = (const char *const[]){"--stratum-shares-per-minute", "1", NULL};
    measure_start(bench, &scene);
    process_pin(scene.node_pid, true);
    process_pin(scene.echo_pid, true);
    process_pin(0, false);
    scene.node.never_sleeps = scene.echo.never_sleeps = true;
    scene_fill_window(&scene);
    measure_memory(bench, &scene);
    measure_new_block(bench, &scene);
    measure_return(bench, &scene);
    measure_all_submits(bench, &scene);
    scene_close(&scene);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    const struct supervised what = {ROUNDS_DEFAULT, ROUNDS_MAX, SECONDS_MAX, measure_all, NULL};
    return supervise(&what, argc, argv);
}
