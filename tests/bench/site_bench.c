// Measures one node process with 100,000 miners, or as many as the variable SITE_MINERS says. The
// mix is always the same: the limit on open files decides how many of 100,000 have a connection
// of their own, and the others are channels of proxies (site_load.h). A dashboard is open,
// Prometheus scrapes, and each address has a topic for notifications (site_watchers.h).
//
// The life of the node, in which the node's own histogram times every turn of its loop:
//
//   1. All miners connect at once. They send nothing until the node has lowered each difficulty.
//   2. They mine for rounds of 30 s, each with a link, as in a default pool. After eight rounds,
//      each miner has all its jobs, and each job the usual number of shares. The CPU time of all
//      threads, less that of the same node without miners, is divided by the shares. It thus
//      includes jobs, saves of statistics, and the answers to the watchers.
//   3. Three blocks are found while they mine.
//   4. The statement of each address is compared with the shares of each of its workers.
//   5. All miners leave at once, and the node notifies the owners.
//   6. All return at once, while a worker behind a proxy is recorded.
//   7. `shoal report` includes that recording, and `shoal drain` sends all miners away.
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include "node/base/telemetry/prometheus.h"
#include "node/base/text/calendar.h"
#include "node/io/net/loop.h"
#include "tests/bench/site_load.h"
#include "tests/bench/site_watchers.h"
#include "tests/bench/supervise.h"
#include "tests/bench/web_bench_load.h"

#define ROUNDS_DEFAULT LIMIT_SESSION_JOBS
#define ROUNDS_MAX     24
#define SECONDS_MAX    1800

#define MINERS         100000
#define FILES_RESERVED 350 // by the node for other things, and for the proxies
#define ROUND_MS       BENCH_SIZE(30000, 5000)
#define IDLE_MS        BENCH_SIZE(5000, 500)
#define BLOCKS         3
#define BLOCK_MS       3000 // before and after each
#define COMMITTED      "shoal_store_committed_bytes_total"
#define HEIGHT         "shoal_chain_height"
#define WAIT_MS        120000

#define MEMORY_BAR_MB 400
#define REPORT_BAR_KB 200
#define TURN_BAR_MS   50

enum phase { CONNECTING, MINING, LEAVING, REPORTING, DRAINING, PHASES_COUNT };

struct site {
    struct scene *scene;
    struct site_load *load;
    const struct site_counts *counts;
    size_t miners, devices;
    char day[CALENDAR_TEXT_SIZE]; // on which the node has started
    pid_t watchers[3];
    const volatile uint64_t *notified;
    double turns[PROMETHEUS_BOUNDS_COUNT + 1]; // the histogram at the end of the last phase
    double finder_ns;                          // when the next share of the first connection is due
    // Results
    double turn_ms[PHASES_COUNT]; // the upper bound of the longest turn's bucket
    double long_turns;
    double connect_us, share_us; // for each miner or share
    double block_ms;
    double shares_per_minute, written_mb, memory_mb, wrong_workers, stale, report_kb;
};

static void send_share(const struct site *site, const struct work_band *band)
{
    struct work_lines lines = {.count = 0};
    scene_search(site->scene, 0, band, &lines);
    load_send(&site->scene->node, 0, lines.text, lines.ends[0]);
    work_lines_clear(&lines);
}

// A miner that is silent on a longer coinbase than any before gets solo jobs
// (stratum/devices/screening.h), whose shares are no links. So the first connection mines, too,
// until the last link.
static void step(struct site *site)
{
    if (bench_now_ns() >= site->finder_ns) {
        site->finder_ns = bench_now_ns() + SITE_SHARE_MS * 1e6;
        send_share(site, &site->scene->statistics_band);
    }
    site_load_step(site->load);
}

static void run_for(struct site *site, double ms)
{
    for (double end_ns = bench_now_ns() + ms * 1e6; bench_now_ns() < end_ns;)
        step(site);
}

// Runs until the count reaches the number of miners.
static void await_all(struct site *site, const size_t *count, const char *what)
{
    for (double end_ns = bench_now_ns() + WAIT_MS * 1e6; *count < site->miners;) {
        if (bench_now_ns() > end_ns)
            process_fail("only %zu of %zu miners %s", *count, site->miners, what);
        step(site);
    }
}

// Adds the turns since the last call to the phase.
static void end_phase(struct site *site, enum phase phase)
{
    char *text = web_load_get(site->scene->http_port, "/metrics");
    const char *at = text;
    double before = 0;
    for (size_t i = 0; i <= PROMETHEUS_BOUNDS_COUNT; i++) {
        at = strstr(at + 1, "\nshoal_loop_turn_seconds_bucket");
        if (at == nullptr)
            process_fail("/metrics lacks the turns of the loop");
        double total = strtod(strchr(at, ' '), nullptr), count = total - before - site->turns[i];
        double bound_ms = i < PROMETHEUS_BOUNDS_COUNT ? 1000 * prometheus_bounds[i] : INFINITY;
        site->turns[i] = total - before;
        before = total;
        site->turn_ms[phase] = fmax(site->turn_ms[phase], count > 0 ? bound_ms : 0);
        site->long_turns += bound_ms > TURN_BAR_MS ? count : 0;
    }
    free(text);
    for (size_t i = 0; i < sizeof site->watchers / sizeof site->watchers[0]; i++) {
        if (waitpid(site->watchers[i], nullptr, WNOHANG) != 0)
            process_fail("a process that watches the node has failed");
    }
}

static void start(struct site *site)
{
    struct scene *scene = site->scene;
    char receiver[64], connections[16];
    uint16_t ntfy_port = process_free_port();
    site->notified = site_start_ntfy(ntfy_port, &site->watchers[0]);
    snprintf(receiver, sizeof receiver, "owners ntfy+http://127.0.0.1:%u", ntfy_port);
    snprintf(connections, sizeof connections, "%d", MINERS + 1);
    calendar_write_day(calendar_day(wall_seconds(net_wall_clock(nullptr)), 0), CALENDAR_DAY,
                       site->day);
    scene->http_port = process_free_port();
    scene->connections = connections;
    scene->flags = (const char *const[]){
        "--notify", receiver, "--notify-away", "0.5", "--stratum-difficulty", "8e-9", nullptr};
    scene_start_node(scene);
    scene->connections = nullptr;
    scene->flags = nullptr;
    scene_fill_window(scene);
    load_close(&scene->node, 1); // the first connection finds links and blocks
    scene_fill_template(scene);
    site->watchers[1] = process_fork(site_watch_dashboard, scene->http_port);
    site->watchers[2] = process_fork(site_watch_metrics, scene->http_port);
    site->load = site_load_new(scene, site->miners, site->devices);
    site->counts = site_load_counts(site->load);
}

// Returns the microseconds for each miner.
static double connect_all(struct site *site)
{
    double begin = bench_now_ns();
    site_load_connect(site->load);
    await_all(site, &site->counts->working, "have a job");
    return (bench_now_ns() - begin) / 1e3 / (double)site->miners;
}

static uint64_t count_unanswered(const struct site *site)
{
    return site->counts->sent - site->counts->accepted - site->counts->stale;
}

// True if the shares of more than half a second await their answers.
static bool is_behind(const struct site *site)
{
    return count_unanswered(site) > site->miners * 500 / SITE_SHARE_MS;
}

// Returns the milliseconds from the share that is a block to the last one's job.
static double time_block(struct site *site)
{
    struct work_lines lines = {.count = 0};
    scene_search(site->scene, 0, &site->scene->block_band, &lines);
    run_for(site, BLOCK_MS); // the shares that the search has delayed
    // On a slow machine they take longer, and the block would make them stale.
    for (int ms = 0; ms < WAIT_MS && is_behind(site); ms += BLOCK_MS)
        run_for(site, BLOCK_MS);
    site_load_mark(site->load);
    double begin = bench_now_ns();
    load_send(&site->scene->node, 0, lines.text, lines.ends[0]);
    await_all(site, &site->counts->told, "were told of a new block");
    work_lines_clear(&lines);
    return (site->counts->told_last_ns - begin) / 1e6;
}

// idle_part: the node's CPU time in each second without miners.
static void mine(struct site *site, size_t rounds, double idle_part)
{
    pid_t node = site->scene->node_pid;
    uint16_t port = site->scene->http_port;
    double block_ms[BLOCKS];
    site_load_mine(site->load, true);
    double begin = bench_now_ns(), cpu_ns = process_cpu_ns(node),
           written = web_load_metric(port, COMMITTED);
    double height = web_load_metric(port, HEIGHT);
    uint64_t before = site->counts->accepted;
    for (size_t i = 0; i < rounds; i++) {
        send_share(site, &site->scene->link_band);
        run_for(site, (double)(i + 1) * ROUND_MS - (bench_now_ns() - begin) / 1e6);
    }
    double passed_ns = bench_now_ns() - begin, shares = (double)(site->counts->accepted - before);
    site->share_us = (process_cpu_ns(node) - cpu_ns - idle_part * passed_ns) / 1e3 / shares;
    site->shares_per_minute = shares / (double)site->miners / (passed_ns / 60e9);
    site->written_mb = (web_load_metric(port, COMMITTED) - written) / 1e6 / (passed_ns / 60e9);
    if (web_load_metric(port, HEIGHT) < height + (double)rounds)
        process_fail("a round has had no link");
    site->finder_ns = INFINITY;
    for (size_t i = 0; i < BLOCKS; i++) {
        block_ms[i] = time_block(site);
        run_for(site, BLOCK_MS);
    }
    site->block_ms = bench_median(block_ms, BLOCKS);
    site_load_mine(site->load, false);
    for (double end_ns = bench_now_ns() + WAIT_MS * 1e6; count_unanswered(site) > 0;) {
        if (bench_now_ns() > end_ns)
            process_fail("the node has not answered all shares");
        site_load_step(site->load);
    }
}

// The number of workers whose row differs from their shares by less than half of one.
static size_t check_statement(const struct site *site, size_t owner)
{
    char address[ADDRESS_SIZE_MAX], path[256];
    size_t right = 0;
    site_address(owner, address);
    snprintf(path, sizeof path, "/api/v1/addresses/%s/statement?since=%s", address, site->day);
    char *text = web_load_get(site->scene->http_port, path);
    for (size_t i = 0; i < SITE_MINERS_PER_ADDRESS; i++) {
        char start[64];
        size_t miner = owner * SITE_MINERS_PER_ADDRESS + i;
        int size = snprintf(start, sizeof start, "\"name\":\"w%zu\",\"shares\":", miner);
        const char *row = strstr(text, start);
        double work = site_load_work(site->load, miner);
        right += row != nullptr && fabs(strtod(row + size, nullptr) - work) < SITE_DIFFICULTY / 2;
    }
    free(text);
    return right;
}

static void check_statements(struct site *site)
{
    site->wrong_workers = (double)site->miners;
    for (size_t i = 0; i < site->miners / SITE_MINERS_PER_ADDRESS; i++) {
        site->wrong_workers -= (double)check_statement(site, i);
        site_load_step(site->load);
    }
}

static void leave(struct site *site)
{
    size_t owners = site->miners / SITE_MINERS_PER_ADDRESS;
    site_load_disconnect(site->load);
    for (double end_ns = bench_now_ns() + WAIT_MS * 1e6; *site->notified < owners;) {
        if (bench_now_ns() > end_ns)
            process_fail("only %llu of %zu owners were notified",
                         (unsigned long long)*site->notified, owners);
        site_load_step(site->load);
    }
}

// Returns the output. An earlier release, measured as a baseline, may lack the command.
static const char *run_command(const struct site *site, const char *name, const char *argument)
{
    static char text[1 << 20];
    char program[PROCESS_PATH_SIZE];
    process_path("shoal", program);
    const char *argv[] = {program, name, "--data", site->scene->data, argument, nullptr};
    if (!process_ask(argv, text, sizeof text) && getenv("SHOAL_MEASURED") == nullptr)
        process_fail("shoal %s has failed", name);
    return text;
}

static void report(struct site *site)
{
    const char *text = run_command(site, "report", nullptr);
    if (strstr(text, " #1 ") == nullptr && getenv("SHOAL_MEASURED") == nullptr)
        process_fail("the fault report lacks the recording");
    site->report_kb = (double)strlen(text) / 1e3;
}

static void drain(struct site *site)
{
    site_load_expect_close(site->load);
    run_command(site, "drain", nullptr);
    await_all(site, &site->counts->closed, "were sent away");
}

static void measure_site(struct site *site, size_t rounds)
{
    start(site);
    pid_t node = site->scene->node_pid;
    double cpu_ns = process_cpu_ns(node);
    run_for(site, IDLE_MS);
    double idle_part = (process_cpu_ns(node) - cpu_ns) / (IDLE_MS * 1e6);
    site->connect_us = connect_all(site);
    await_all(site, &site->counts->lowered, "have a lower difficulty");
    end_phase(site, CONNECTING);
    mine(site, rounds, idle_part);
    site->stale = (double)site->counts->stale;
    check_statements(site);
    end_phase(site, MINING);
    leave(site);
    end_phase(site, LEAVING);
    char worker[32];
    snprintf(worker, sizeof worker, "w%zu", site->devices % site->miners);
    run_command(site, "record", worker);
    connect_all(site);
    end_phase(site, CONNECTING);
    report(site);
    end_phase(site, REPORTING);
    drain(site);
    end_phase(site, DRAINING);
    site->memory_mb = process_memory_of(node, "VmHWM") / 1e6;
    for (size_t i = 0; i < sizeof site->watchers / sizeof site->watchers[0]; i++)
        process_stop(site->watchers[i]);
    site_load_free(site->load);
    scene_stop_node(site->scene);
}

static void print_results(struct bench *bench, const struct site *site)
{
    static const char *const turns[PHASES_COUNT] = {
        [CONNECTING] = "longest delay while all connect",
        [MINING] = "longest delay while all mine",
        [LEAVING] = "longest delay when all disconnect",
        [REPORTING] = "longest delay during a fault report",
        [DRAINING] = "longest delay during a drain"};
    const struct bench_row rows[] = {
        {"peak of resident memory", "MB", site->memory_mb, .most = MEMORY_BAR_MB},
        {"size of the fault report", "KB", site->report_kb, .most = REPORT_BAR_KB},
        {"CPU for each share", "us", .ours = site->share_us},
        {"last job for a new block", "ms", .ours = site->block_ms},
        {"time for each login, when all connect at once", "us", .ours = site->connect_us}};
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
        bench_row_print(bench, &rows[i]);
    for (size_t i = 0; i < PHASES_COUNT; i++)
        bench_row_print(bench,
                        &(struct bench_row){turns[i], "ms", site->turn_ms[i], .most = TURN_BAR_MS});
    printf("%zu miners, %zu with a connection of their own: %.2f shares a minute each, %.0f "
           "turns over %d ms, %.0f workers with a wrong statement, %.0f MB of records a minute\n",
           site->miners, site->devices, site->shares_per_minute, site->long_turns, TURN_BAR_MS,
           site->wrong_workers, site->written_mb);
    printf("%.0f stale shares\n", site->stale);
    // A baseline that falls behind after a block must still give its figures. A brief run may
    // share its cores with other tests.
    if (site->stale > 0 && !bench_is_brief() && getenv("SHOAL_MEASURED") == nullptr)
        process_fail("the node has refused shares as stale");
    if (site->wrong_workers > 0)
        process_fail("the statements lack shares");
}

static size_t read_miners(void)
{
    const char *text = getenv("SITE_MINERS");
    size_t miners = text == nullptr ? BENCH_SIZE(MINERS, 500) : strtoul(text, nullptr, 10);
    if (miners == 0 || miners > MINERS || miners % SITE_MINERS_PER_ADDRESS != 0)
        process_fail("SITE_MINERS must be a multiple of %d, up to %d", SITE_MINERS_PER_ADDRESS,
                     MINERS);
    return miners;
}

static int measure_all(struct bench *bench, const char *folder)
{
    struct scene scene;
    size_t miners = read_miners(), devices = net_open_files_max() - FILES_RESERVED;
    devices = devices < MINERS ? devices : MINERS;
    struct site site = {&scene, .miners = miners, .devices = devices * miners / MINERS};
    scene_open(&scene, folder);
    measure_site(&site, bench->rounds);
    scene_close(&scene);
    print_results(bench, &site);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    const struct supervised what = {ROUNDS_DEFAULT, ROUNDS_MAX, SECONDS_MAX, measure_all, nullptr};
    return supervise(&what, argc, argv);
}
