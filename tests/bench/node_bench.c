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
// All grains of a run have the same height, thousands instead of about a hundred, so the cost of
// the store is the worst case. Of two blocks in a row the second is measured, because the daemon
// is slow with the thousands of transactions in the first.
#include <stdio.h>
#include <stdlib.h>
#include "tests/bench/bench.h"
#include "tests/bench/node_bench_scene.h"
#include "tests/bench/supervise.h"

#define ROUNDS_DEFAULT 7
#define ROUNDS_MAX     35 // a session may send so many lines at once and no more
#define SECONDS_MAX    240

#define STARTS       3
#define MEMORY_FEW   1000
#define MEMORY_MANY  4000
#define NOTIFIED     1000
#define FULL_BLOCKS  3
#define SUBMITTERS   64
#define SUBMITS_EACH 56 // in one turn
// As many in all, with more waiting for the same write to disk.
#define MANY_SUBMITTERS   512
#define MANY_SUBMITS_EACH 7
#define LONE_SUBMITS      100
// More than in any pool of some size: a miner's submits are far more than what its node may have of
// the pool's four grains a second.
#define GRAINS_EVERY 8
#define TURN_MS      20000

#define RETURNS   3
#define RETURNING 9000
#define REFILL_MS 9000 // after that the node takes as many new connections again

#define RETURN_BAR_S     1
#define START_BAR_MS     2000
#define MEMORY_BAR_BYTES 8192
#define SUBMIT_BAR_US    12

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
    struct bench_row row = {.what = "node: start to the first job",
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

// Per connection: of the first thousand, of those beyond, and with a full set of jobs.
struct memory_result {
    double few;
    double more;
    double jobs;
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

static void print_memory(struct bench *bench, const char *what, double ours, double baseline)
{
    struct bench_row row = {.what = what,
                            .unit = "bytes",
                            .ours = ours,
                            .baseline_name = "echo server",
                            .baseline = baseline,
                            .most = MEMORY_BAR_BYTES};
    bench_row_print(bench, &row);
}

// What the process has freed before (a parsed template) is used again by the first connections, so
// the first thousand look cheaper than they are; those beyond show what a connection costs.
static void take_memory(struct memory *memory, struct memory_result *result)
{
    load_open(memory->load, memory->connections_before + MEMORY_FEW, false, TURN_MS);
    double few = memory_grown(memory);
    load_open(memory->load, memory->connections_before + MEMORY_MANY, false, TURN_MS);
    double many = memory_grown(memory);
    result->few = few / MEMORY_FEW;
    result->more = (many - few) / (MEMORY_MANY - MEMORY_FEW);
}

static void measure_memory(struct bench *bench, struct scene *scene)
{
    struct memory node = memory_begin(scene->node_pid, &scene->node);
    struct memory echo = memory_begin(scene->echo_pid, &scene->echo);
    struct memory_result ours, baseline;
    take_memory(&echo, &baseline);
    load_close(&scene->echo, 0);
    take_memory(&node, &ours);
    // A session keeps its last eight jobs, so that no work of a slow miner is lost.
    double before = memory_grown(&node);
    for (size_t i = 1; i < LIMIT_SESSION_JOBS; i++)
        scene_find_link(scene);
    ours.jobs = ours.more + (memory_grown(&node) - before) / (double)scene->node.count;
    print_memory(bench, "node: memory of an idle connection, first 1000", ours.few, baseline.few);
    print_memory(bench, "node: memory of an idle connection, next 3000", ours.more, baseline.more);
    print_memory(bench, "node: the same after minutes, with eight jobs", ours.jobs, baseline.more);
}

// Times from a trigger until the first and the last connection were told, in milliseconds.
struct told {
    double first[BENCH_ROUNDS_MAX];
    double spread[BENCH_ROUNDS_MAX];
    double last[BENCH_ROUNDS_MAX];
};

static void await_told(struct load *load, struct told *told, size_t round, double begin)
{
    load_await_told(load, NOTIFIED, TURN_MS);
    told->first[round] = (load->told_first_ns - begin) / 1e6;
    told->last[round] = (load->told_last_ns - begin) / 1e6;
    told->spread[round] = told->last[round] - told->first[round];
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

static void measure_new_block(struct bench *bench, struct scene *scene)
{
    struct told node, echo;
    load_close(&scene->node, NOTIFIED);
    load_open(&scene->echo, NOTIFIED, false, TURN_MS);
    for (size_t i = 0; i < bench->rounds; i++) {
        // Not the time that our little daemon takes to check thousands of transactions is wanted:
        // the block before has left few of them.
        scene_find_block(scene, NOTIFIED);
        struct work_lines block = {.count = 0};
        scene_search(scene, 0, &scene->block_band, &block);
        load_mark(&scene->node);
        double begin = bench_now_ns();
        load_send(&scene->node, 0, block.text, block.ends[0]);
        await_told(&scene->node, &node, i, begin);
        work_lines_clear(&block);

        begin = broadcast_echo(scene);
        await_told(&scene->echo, &echo, i, begin);
    }
    struct bench_row row = {.what = "node: block found to last of 1000 told of the next",
                            .unit = "ms",
                            .ours = bench_median(node.last, bench->rounds),
                            .baseline_name = "echo server, same bytes",
                            .baseline = bench_median(echo.last, bench->rounds)};
    bench_row_print(bench, &row);
    row.what = "node: from the first told to the last of 1000";
    row.ours = bench_median(node.spread, bench->rounds);
    row.baseline = bench_median(echo.spread, bench->rounds);
    bench_row_print(bench, &row);
    printf("a new block's job is %zu bytes on the wire; the first miner has it %.1f ms after the "
           "share that was the block before\n",
           scene->node.job_line_size, bench_median(node.first, bench->rounds));
    load_close(&scene->echo, 0);
}

// From a share that is a block until the first miner has work on the next, and until a miner has
// all its 4,000 transactions.
static void measure_full_block(struct bench *bench, struct scene *scene)
{
    double first[FULL_BLOCKS], full[FULL_BLOCKS], echo[FULL_BLOCKS];
    load_open(&scene->echo, NOTIFIED, false, TURN_MS);
    for (size_t i = 0; i < FULL_BLOCKS; i++) {
        struct work_lines block = {.count = 0};
        scene_search_empty_block(scene, &block);
        load_mark(&scene->node);
        double begin = bench_now_ns();
        load_send(&scene->node, 0, block.text, block.ends[0]);
        do
            load_poll(&scene->node, 1);
        while (scene->node.told_count == 0 || !scene_has_full_job(scene));
        full[i] = (bench_now_ns() - begin) / 1e6;
        first[i] = (scene->node.told_first_ns - begin) / 1e6;
        work_lines_clear(&block);
        begin = broadcast_echo(scene);
        load_await_told(&scene->echo, NOTIFIED, TURN_MS);
        echo[i] = (scene->echo.told_first_ns - begin) / 1e6;
    }
    load_close(&scene->echo, 0);
    struct bench_row row = {.what = "node: block found to the first job of a full next block",
                            .unit = "ms",
                            .ours = bench_median(first, FULL_BLOCKS),
                            .baseline_name = "echo server, same bytes",
                            .baseline = bench_median(echo, FULL_BLOCKS)};
    bench_row_print(bench, &row);
    row.what = "node: the same, job with its 4000 transactions";
    row.ours = bench_median(full, FULL_BLOCKS);
    bench_row_print(bench, &row);
}

static void measure_return(struct bench *bench, struct scene *scene)
{
    double node[RETURNS], echo[RETURNS];
    for (size_t i = 0; i < RETURNS; i++) {
        load_close(&scene->node, 1); // the first connection finds links and blocks
        load_idle(&scene->node, REFILL_MS);
        node[i] = load_return(&scene->node, 1 + RETURNING, TURN_MS);
        echo[i] = load_return(&scene->echo, RETURNING, TURN_MS);
        load_close(&scene->echo, 0);
    }
    struct bench_row row = {.what = "node: until 9000 miners that return at once have a job",
                            .unit = "s",
                            .ours = bench_median(node, RETURNS),
                            .baseline_name = "echo server",
                            .baseline = bench_median(echo, RETURNS),
                            .most = RETURN_BAR_S};
    bench_row_print(bench, &row);
}

struct submits {
    const char *what;
    const struct work_band *band;
    size_t connections;
    size_t each; // in one turn
    double most_us;
    size_t grains_every; // a grain is every so many; 0: all or none, as the band says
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
    double node[BENCH_ROUNDS_MAX], echo[BENCH_ROUNDS_MAX], loop[BENCH_ROUNDS_MAX];
    struct load_turn turn = {
        .count = submits->connections, .lines = lines, .each = submits->each, .wait_ms = TURN_MS};
    struct load_turn node_turn = turn;
    node_turn.first = 1; // the first connection finds links and blocks
    for (size_t i = 0; i <= bench->rounds; i++) {
        size_t at = i == 0 ? 0 : i - 1;
        echo[at] = turn_us(&scene->echo, scene->echo_pid, &turn);
        rewind_lines(lines, &turn);
        double loop_before = process_loop_cpu_ns(scene->node_pid);
        node[at] = turn_us(&scene->node, scene->node_pid, &node_turn);
        loop[at] = (process_loop_cpu_ns(scene->node_pid) - loop_before) / 1e3 /
                   (double)(turn.count * turn.each);
    }
    struct bench_row row = {.what = submits->what,
                            .unit = "us",
                            .ours = bench_median(node, bench->rounds),
                            .baseline_name = "echo server",
                            .baseline = bench_median(echo, bench->rounds),
                            .most = submits->most_us};
    bench_row_print(bench, &row);
    if (submits->band == &scene->grain_band)
        printf("%s: %.1f us of it on the loop's thread, the rest on the disk's\n", submits->what,
               bench_median(loop, bench->rounds));
}

static void find_lines(struct scene *scene, const struct submits *submits, size_t connection,
                       size_t count, struct work_lines *lines)
{
    if (submits->grains_every == 0) {
        scene_search_many(scene, connection, submits->band, count, lines);
        return;
    }
    struct work_lines many = {.count = 0}, few = {.count = 0};
    size_t grains = count / submits->grains_every;
    scene_search_many(scene, connection, submits->band, count - grains, &many);
    scene_search_many(scene, connection, &scene->grain_band, grains, &few);
    work_lines_mix(&many, &few, submits->grains_every, lines);
}

static size_t grains_among(const struct scene *scene, const struct submits *submits, size_t count)
{
    if (submits->grains_every > 0)
        return count / submits->grains_every;
    return submits->band == &scene->grain_band ? count : 0;
}

static void measure_submits(struct bench *bench, struct scene *scene, const struct submits *submits)
{
    load_close(&scene->node, 1);
    load_open(&scene->node, 1 + submits->connections, true, TURN_MS);
    load_open(&scene->echo, submits->connections, false, TURN_MS);
    struct work_lines *lines = memory_new(submits->connections, sizeof *lines);
    size_t count = (bench->rounds + 1) * submits->each;
    for (size_t i = 0; i < submits->connections; i++)
        find_lines(scene, submits, 1 + i, count, &lines[i]);
    uint64_t found_before = scene_shares_found(scene);
    run_submits(bench, scene, submits, lines);
    uint64_t found = scene_shares_found(scene) - found_before;
    uint64_t wanted = grains_among(scene, submits, count) * submits->connections;
    if (found != wanted)
        process_fail("%s: %llu shares were for the share-chain, not %llu", submits->what,
                     (unsigned long long)found, (unsigned long long)wanted);
    for (size_t i = 0; i < submits->connections; i++)
        work_lines_clear(&lines[i]);
    free(lines);
    load_close(&scene->echo, 0);
}

static void measure_all_submits(struct bench *bench, struct scene *scene)
{
    const struct submits all[] = {
        {"node: CPU of a submit, every eighth a grain", &scene->statistics_band, SUBMITTERS,
         SUBMITS_EACH, SUBMIT_BAR_US, GRAINS_EVERY},
        {"node: CPU of a submit, no grain", &scene->statistics_band, SUBMITTERS, SUBMITS_EACH,
         SUBMIT_BAR_US, 0},
        {"node: CPU of a submit, a grain, on disk", &scene->grain_band, SUBMITTERS, SUBMITS_EACH, 0,
         0},
        {"node: CPU of a submit, a grain, 512 miners", &scene->grain_band, MANY_SUBMITTERS,
         MANY_SUBMITS_EACH, 0, 0},
        {"node: CPU of a submit, one at a time", &scene->statistics_band, 1, LONE_SUBMITS, 0, 0},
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
    measure_start(bench, &scene);
    scene_fill_window(&scene);
    measure_memory(bench, &scene);
    measure_new_block(bench, &scene);
    measure_full_block(bench, &scene);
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
