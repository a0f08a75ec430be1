// The books of miners on a real store, with a virtual clock: 10,000 workers with 400 addresses send
// 15 shares a minute for a day, 1 % of them stale. The store commits every 30 s, as for a credited
// share, and whenever it wants to. The bytes are those that the process passes to the kernel.
// Nine days with few shares precede that day, so that it also merges and removes old charts.
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/books/miners/miner_book.h"
#include "node/books/miners/work_days.h"
#include "tests/bench/supervise.h"
#include "tests/support/share_maker.h"

#define WORKERS     10000
#define ADDRESSES   400
#define DAY_S       86400
#define DAYS_BEFORE 9
#define SETTLE_MS   60000

struct farm {
    struct miner_book_options options;
    struct miner_book *book;
    struct work_days *days;
    struct now now;
    uint64_t luck;
    struct script payouts[ADDRESSES];
    char names[WORKERS][16];
};

static void ignore_wake(void *)
{
}

static double written_mb(void)
{
    char text[512] = "";
    FILE *file = fopen("/proc/self/io", "r");
    if (file == nullptr || fread(text, 1, sizeof(text) - 1, file) == 0)
        abort();
    fclose(file);
    return strtod(strstr(text, "wchar:") + strlen("wchar:"), nullptr) / 1e6;
}

static double heap_bytes(void)
{
    const struct mallinfo2 heap = mallinfo2();
    return (double)(heap.uordblks + heap.hblkhd);
}

static void open_farm(struct farm *farm)
{
    farm->book = miner_book_new(&farm->options, farm->now);
    farm->days = miner_book_days(farm->book);
    for (unsigned i = 0; i < WORKERS; i++) {
        snprintf(farm->names[i], sizeof(farm->names[i]), "r%03u-s%06u", i / 100, i);
        const struct stratum_session_view session = {.channel = {i + 1},
                                                     .worker = farm->names[i],
                                                     .kind = "antminer",
                                                     .team = "",
                                                     .payout = &farm->payouts[i % ADDRESSES]};
        miner_book_connected(farm->book, &session, farm->now);
    }
}

static void submit(struct farm *farm, unsigned i)
{
    farm->luck = farm->luck * 6364136223846793005u + 1442695040888963407u;
    const struct stratum_checked_share share = {
        .channel = {i + 1},
        .worker = farm->names[i],
        .payout = &farm->payouts[i % ADDRESSES],
        .verdict = (farm->luck >> 32) % 100 == 0 ? STRATUM_STALE : STRATUM_ACCEPTED,
        .difficulty = 180000 + i,
        .hash_difficulty = (180000 + i) * 0x1p64 / (double)farm->luck,
        .is_own = true,
    };
    miner_book_checked(farm->book, &share, farm->now);
}

static void mine(struct farm *farm, unsigned seconds, unsigned share_s, unsigned commit_s)
{
    for (unsigned second = 1; second <= seconds; second++) {
        farm->now.mono.ms += 1000;
        farm->now.wall.ms += 1000;
        for (unsigned i = second % share_s; i < WORKERS; i += share_s)
            submit(farm, i);
        miner_book_tick(farm->book, farm->now);
        if (second % commit_s == 0)
            work_days_join_commit(farm->days, farm->now);
        // The virtual clock must not outrun the disk.
        if ((second % commit_s == 0 || store_pending_bytes(farm->options.store) > (2u << 20)) &&
            !store_settle(farm->options.store, SETTLE_MS))
            abort();
    }
}

// A share in every ten minutes. To save time, the log merges only four times a day.
static void fill_charts(struct farm *farm)
{
    for (unsigned period = 1; period <= BENCH_SIZE(DAYS_BEFORE * DAY_S / 600, 36); period++) {
        if (period % 36 == 0) {
            mine(farm, 600, 600, 600);
            continue;
        }
        farm->now.mono.ms += 600000;
        farm->now.wall.ms += 600000;
        for (unsigned i = 0; i < WORKERS; i++)
            submit(farm, i);
    }
    mine(farm, BENCH_SIZE(DAY_S / 4, 600), 600, 3600);
}

// The log is longest just before a merge.
static void measure_start(struct bench *bench, struct farm *farm)
{
    mine(farm, 3590, 60, 600);
    miner_book_free(farm->book, farm->now);
    double began_ns = bench_cpu_ns();
    open_farm(farm);
    bench_row_print(bench, &(struct bench_row){"opening these books with an hour in the log", "ms",
                                               .ours = (bench_cpu_ns() - began_ns) / 1e6});
    miner_book_save(farm->book, farm->now);
    double heap = heap_bytes();
    miner_book_free(farm->book, farm->now);
    bench_row_print(bench, &(struct bench_row){"their memory for each worker, with the addresses",
                                               "bytes", .ours = (heap - heap_bytes()) / WORKERS});
}

static int run(struct bench *bench, const char *folder)
{
    static struct farm farm = {.now = {{1000}, {INT64_C(20800) * DAY_S * 1000}}};
    struct maker_random random;
    struct env env;
    struct error error;
    struct store *store =
        store_lmdb_open(&(struct store_lmdb_options){.path = folder, .wake = ignore_wake}, &error);
    if (store == nullptr) {
        fprintf(stderr, "%s\n", error.text);
        return 2;
    }
    maker_env_init(&env, &random, 1);
    farm.options =
        (struct miner_book_options){&env, store, nullptr, 0x1p32, ADDRESSES, WORKERS, false};
    for (uint32_t i = 0; i < ADDRESSES; i++)
        farm.payouts[i] = maker_script(i * 2654435761u);
    open_farm(&farm);
    fill_charts(&farm);
    double before_mb = written_mb();
    mine(&farm, BENCH_SIZE(DAY_S, 60), 4, 30);
    double day_mb = written_mb() - before_mb;
    bench_row_print(bench, &(struct bench_row){"a day's writes, 10,000 workers with 400 addresses",
                                               "MB", day_mb, .most = 1000});
    measure_start(bench, &farm);
    store_close(store);
    maker_env_clear(&env);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    return supervise(
        &(struct supervised){.rounds = 1, .rounds_max = 1, .seconds_max = 3600, .run = run}, argc,
        argv);
}
