// `shoal payouts --csv` on a real node with the payments of five years and 1,000 addresses
// (filled_ledger.h), beside four busy processes on its core. The node's miner is the largest of the
// pool, and gets a new block twice a second. Reads are all bytes that the node's threads read.
//
// tax_bench [FOLDER]
// The pool is grown in FOLDER if it is not there, and stays for the next run.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/base/text/calendar.h"
#include "node/coin/address.h"
#include "testnet/common/clock.h"
#include "tests/bench/filled_ledger.h"
#include "tests/bench/grown_pool.h"
#include "tests/bench/job_watch.h"
#include "tests/bench/life_nodes.h"
#include "tests/bench/supervise.h"
#include "tests/support/share_maker.h"

#define SECONDS_MAX   1800
#define DAYS          BENCH_SIZE(1826, 40)
#define DAYS_AGO      BENCH_SIZE(366, 20) // a day of the exported year and month
#define ADDRESSES     1000
#define DEEP_BLOCKS   120 // above the last one that pays, so that it is mature
#define BUSY_COUNT    4
#define RUNS          BENCH_SIZE(20, 1)
#define FILE_SIZE_MAX (256u << 20)

#define READ_FACTOR  20
#define READ_MORE_MB 10
#define TURN_BAR_MS  50
#define JOB_BAR_MS   1000

struct tax {
    struct bench *bench;
    const char *grown; // nullptr: in the temporary folder
    struct life_scene scene;
    char *file;
    size_t failed;
};

struct tax_case {
    const char *what;
    const char *whose; // an address, --all or nullptr
    const char *from, *to;
    size_t runs;
    bool is_empty;
};

static void row(struct tax *tax, const char *what, double value, const char *unit, double most)
{
    bench_row_print(tax->bench,
                    &(struct bench_row){.what = what, .unit = unit, .ours = value, .most = most});
}

static void measure(struct tax *tax, const struct tax_case *asked)
{
    const struct node_process *node = tax->scene.server.process;
    char program[PROCESS_PATH_SIZE], what[200];
    process_path("shoal", program);
    const char *argv[] = {program,     "payouts", "--csv",   "--data",     node->data, "--from",
                          asked->from, "--to",    asked->to, asked->whose, nullptr};
    size_t made = 0;
    double read_mb = 0, begin_ns = bench_now_ns();
    for (size_t i = 0; i < asked->runs; i++) {
        double before = process_read(node->pid);
        // Rows of payments begin with their year.
        made += process_ask(argv, tax->file, FILE_SIZE_MAX) &&
                (strstr(tax->file, "\n2") == nullptr) == asked->is_empty;
        double run_mb = (process_read(node->pid) - before) / 1e6;
        read_mb = run_mb > read_mb ? run_mb : read_mb;
    }
    double file_mb = (double)strlen(tax->file) / 1e6;
    printf("%s: %zu of %zu runs succeeded, %.2f MB in %.1f s each\n", asked->what, made,
           asked->runs, file_mb, (bench_now_ns() - begin_ns) / 1e9 / (double)asked->runs);
    tax->failed += asked->runs - made;
    snprintf(what, sizeof what, "tax file, %s: read", asked->what);
    row(tax, what, read_mb, "MB", READ_FACTOR * file_mb + READ_MORE_MB);
}

// The node's own file has only the addresses that have sent a share.
static void mine_one_share(const struct tax *tax, const char *user)
{
    char program[PROCESS_PATH_SIZE], url[32], report[1024];
    process_path("miner", program);
    snprintf(url, sizeof url, "127.0.0.1:%u", tax->scene.server.process->stratum_port);
    const char *argv[] = {program,      "--url",         url,        "--user", user,
                          "--password", "d=0.000000001", "--shares", "1",      "--seconds",
                          "60",         "--scrypt",      "--report", "0",      nullptr};
    if (!process_ask(argv, report, sizeof report))
        process_fail("the node has accepted no share of the miner");
}

static void measure_with_miner(struct tax *tax, int64_t today)
{
    char address[ADDRESS_SIZE_MAX], aux[ADDRESS_SIZE_MAX], user[2 * ADDRESS_SIZE_MAX];
    char year[CALENDAR_TEXT_SIZE], month[CALENDAR_TEXT_SIZE];
    const struct payee payee = {maker_script(0), maker_aux_script(0)};
    struct pool pool;
    grown_pool_read(tax->grown, &pool);
    address_encode(pool.chain, &payee.payout, address);
    address_encode(&pool.aux_chain->params, &payee.aux, aux);
    snprintf(user, sizeof user, "%s,%s", address, aux);
    calendar_write_day(today - DAYS_AGO, CALENDAR_YEAR, year);
    calendar_write_day(today - DAYS_AGO, CALENDAR_MONTH, month);
    const struct tax_case cases[] = {
        {"a year", nullptr, year, year, RUNS, false},
        {"five years", nullptr, "1970", "9999", 1, false},
        {"a year without payments", nullptr, "2010", "2010", 1, true},
        {"a year of one address", address, year, year, 1, false},
        {"a month of the whole pool", "--all", month, month, 1, false},
        {"a year of the whole pool", "--all", year, year, 1, false},
        {"the whole pool before its first payment", "--all", "2010", "2010", 1, true},
        {"the whole pool after its last payment", "--all", "2100", "2100", 1, true},
    };
    mine_one_share(tax, user);
    struct job_watch *watch =
        job_watch_start(tax->scene.server.process->stratum_port, tax->scene.set.daemon_port, user);
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        measure(tax, &cases[i]);
    struct job_waits waits = job_watch_stop(watch);
    printf("the miner got a job for each of %zu blocks\n", waits.jobs);
    row(tax, "tax file: longest wait for a job", waits.longest_ms, "ms", JOB_BAR_MS);
}

static void spin(uint16_t)
{
    for (;;)
        continue;
}

static void grow(const char *folder)
{
    if (access(folder, F_OK) == 0)
        return;
    grown_pool_make(&(struct grown_spec){.is_litecoin = true,
                                         .grains = 2,
                                         .links = (DAYS + DEEP_BLOCKS) * FILLED_LINKS_A_DAY},
                    folder);
    filled_ledger_make(&(struct filled_spec){DAYS, ADDRESSES, "chain"}, folder);
}

static int measure_all(struct bench *bench, const char *folder)
{
    struct tax *tax = bench->context;
    char grown[PROCESS_PATH_SIZE];
    const size_t busy_count = BENCH_SIZE(BUSY_COUNT, 1);
    pid_t busy[BUSY_COUNT];
    snprintf(grown, sizeof grown, "%s/grown", folder);
    tax->bench = bench;
    tax->grown = tax->grown != nullptr ? tax->grown : grown;
    tax->file = memory_new(FILE_SIZE_MAX, 1);
    grow(tax->grown);
    life_open(&tax->scene, tax->grown, folder);
    for (size_t i = 0; i < busy_count; i++) {
        busy[i] = process_fork(spin, 0);
        process_pin(busy[i], true);
    }
    process_pin(tax->scene.server.process->pid, true);
    process_pin(tax->scene.set.daemon_pid, false);
    process_pin(0, false);
    life_forget_turns(&tax->scene.server);
    measure(tax, &(struct tax_case){"a node without miners", nullptr, "1970", "9999", 1, true});
    measure_with_miner(tax, calendar_day(wall_seconds(clock_now().wall), 0));
    row(tax, "tax file: longest turn", life_longest_turn_ms(&tax->scene.server), "ms", TURN_BAR_MS);
    if (tax->failed > 0)
        process_fail("%zu exports have failed", tax->failed);
    for (size_t i = 0; i < busy_count; i++)
        process_stop(busy[i]);
    life_close(&tax->scene);
    free(tax->file);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    struct tax tax = {.grown = argc > 1 ? argv[1] : nullptr};
    if (argc > 2)
        process_fail("usage: [FOLDER]");
    const struct supervised what = {.rounds = 1,
                                    .rounds_max = 1,
                                    .seconds_max = SECONDS_MAX,
                                    .run = measure_all,
                                    .context = &tax};
    return supervise(&what, 1, argv);
}
