// What a node of a default pool costs at steady state, with 1,000 addresses: memory, disk, writes,
// restart, catching up, and the longest turn of its event loop. Times are CPU time.
// Writes and flushes of the running node are scaled from five minutes with one address; the
// simulated day has all addresses, pruning and standings. A devchain stands in for the daemons.
//
// life_bench [--pools FOLDER] [PART]...
// Parts: sync, mine, week, weeks, litecoin and years (life_years.h), which are the default, and
// version-2. A brief run has all parts. The pools are grown in FOLDER if they are not there, and
// stay for the next run.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "sharechain/store/store.h"
#include "tests/bench/grown_pool.h"
#include "tests/bench/life_nodes.h"
#include "tests/bench/life_years.h"
#include "tests/bench/supervise.h"
#include "tests/support/raw_store.h"

#define SECONDS_MAX 7200
#define MINE_S      BENCH_SIZE(300, 3)
#define DAY_S       86400
#define TEN_YEARS   3653.0 // days

// Pruning has begun at these heights.
#define STEADY_LINKS  (16 * GROWN_LINKS_A_DAY)
#define STEADY_LTC    BENCH_SIZE(15000, 100)
#define STEADY_V2     BENCH_SIZE(52000, 100)
#define WEEK_LINKS    (7 * GROWN_LINKS_A_DAY)
#define WEEK_AGO      (STEADY_LINKS + 2 * WEEK_LINKS)
#define NODE_OVERHEAD 18 // bytes beside a record's key and value: checksum, LMDB's node and pointer

#define MEMORY_BAR_MB  200
#define DISK_BAR_MB    600
#define WRITTEN_BAR_MB 1000
#define FLUSHES_BAR    10000
#define RESTART_BAR_S  3
#define SYNC_BAR_S     20
#define SYNC_LTC_BAR_S 40
#define TURN_BAR_MS    50

enum part { SYNC, MINE, WEEK, WEEKS, LITECOIN, YEARS, VERSION_2, PARTS_COUNT };
static const char *const part_names[PARTS_COUNT] = {"sync",     "mine",  "week",     "weeks",
                                                    "litecoin", "years", "version-2"};

struct life {
    struct bench *bench;
    const char *folder;
    const char *pools; // nullptr: in `folder`
    bool is_wanted[PARTS_COUNT];
    const char *subject; // of the next rows
    bool has_bars;
};

static void row(const struct life *life, const char *what, double value, const char *unit,
                double most)
{
    char text[128];
    snprintf(text, sizeof text, "%s: %s", life->subject, what);
    bench_row_print(life->bench, &(struct bench_row){.what = text,
                                                     .unit = unit,
                                                     .ours = value,
                                                     .most = life->has_bars ? most : 0});
    fflush(stdout);
}

static void node_rows(struct life *life, const char *subject, const struct life_node *node,
                      double cpu_bar_s)
{
    life->subject = subject;
    row(life, "CPU", node->cpu_s, "s", cpu_bar_s);
    row(life, "own memory", node->memory_mb, "MB", MEMORY_BAR_MB);
    row(life, "disk", life_disk_mb(node), "MB", DISK_BAR_MB);
    row(life, "longest turn", life_longest_turn_ms(node), "ms", TURN_BAR_MS);
    printf("%s: %.0f s, %.0f MB fetched, %.0f MB written\n", subject, node->seconds,
           node->fetched_mb, process_written(node->process->pid) / 1e6);
}

static void server_rows(struct life *life, const char *subject, const struct life_node *server)
{
    life->subject = subject;
    row(life, "own memory", server->memory_mb, "MB", MEMORY_BAR_MB);
    row(life, "longest turn", life_longest_turn_ms(server), "ms", TURN_BAR_MS);
}

// The old chain stays until the new one is whole, and a compaction then copies the store.
static void replacement_rows(const struct life *life, struct life_scene *scene)
{
    life_await_rest(scene);
    row(life, "peak of memory", scene->other.memory_mb, "MB", 0);
    row(life, "peak of disk", scene->other.disk_peak_mb, "MB", 0);
    row(life, "disk afterwards", life_disk_mb(&scene->other), "MB", 0);
}

static void find_pool(const struct life *life, const char *name, const struct grown_spec *spec,
                      char path[PROCESS_PATH_SIZE])
{
    grown_pool_find(spec, life->pools != nullptr ? life->pools : life->folder, name, path);
}

static bool count_record(void *context, const void *, size_t key_size, const void *,
                         size_t value_size)
{
    *(double *)context += (double)(key_size + value_size + NODE_OVERHEAD);
    return true;
}

// The size of the records. That of the file moves in steps larger than the growth of a week.
static double records_mb(const char *grown, const char *name)
{
    char path[2 * PROCESS_PATH_SIZE];
    struct error error;
    double bytes = 0;
    snprintf(path, sizeof path, "%s/%s", grown, name);
    struct store *store = store_lmdb_open(&(struct store_lmdb_options){.path = path}, &error);
    if (store == nullptr)
        process_fail("%s", error.text);
    for (enum store_table table = 0; table < STORE_TABLES_COUNT; table++) {
        if (!raw_each(store, table, nullptr, 0, count_record, &bytes))
            process_fail("cannot read %s", path);
    }
    store_close(store);
    return bytes / 1e6;
}

static void growth_rows(struct life *life, const struct life_scene *scene)
{
    char earlier[32];
    snprintf(earlier, sizeof earlier, "chain-%u", WEEK_AGO);
    double now_mb = records_mb(scene->grown, "chain");
    double daily_mb = (now_mb - records_mb(scene->grown, earlier)) / 7;
    double disk_mb = life_disk_mb(&scene->server);
    life->subject = "steady state";
    row(life, "disk after ten years, from a week's growth",
        disk_mb * (1 + daily_mb * TEN_YEARS / now_mb), "MB", DISK_BAR_MB);
    row(life, "written by the store in a simulated day", grown_pool_day_mb(scene->grown), "MB",
        WRITTEN_BAR_MB);
    printf("records: %.0f MB, and %.0f KB more a day\n", now_mb, daily_mb * 1e3);
}

static void measure_mining(struct life *life, struct life_scene *scene)
{
    const struct life_node *node = &scene->other;
    life_catch_up(scene, (uint32_t)scene->links);
    double written = process_written(node->process->pid);
    uint64_t flushes = node->counts->flushes;
    double server_written = process_written(scene->server.process->pid);
    uint64_t server_flushes = scene->server.counts->flushes;
    uint64_t links = life_mine(scene, MINE_S);
    double scale = (double)DAY_S / MINE_S;
    life->subject = "running, no own miners";
    row(life, "written a day", (process_written(node->process->pid) - written) / 1e6 * scale, "MB",
        WRITTEN_BAR_MB);
    row(life, "flushes a day", (double)(node->counts->flushes - flushes) * scale, "flushes",
        FLUSHES_BAR);
    life->subject = "running, with all miners";
    row(life, "written a day",
        (process_written(scene->server.process->pid) - server_written) / 1e6 * scale, "MB", 0);
    row(life, "flushes a day", (double)(scene->server.counts->flushes - server_flushes) * scale,
        "flushes", 0);
    printf("a day is scaled from %d s with %llu links\n", MINE_S, (unsigned long long)links);
}

static void measure_bitcoin(struct life *life)
{
    const struct grown_spec spec = {.links = WEEK_AGO + WEEK_LINKS,
                                    .copies = {STEADY_LINKS, WEEK_AGO}};
    char grown[PROCESS_PATH_SIZE];
    struct life_scene scene;
    find_pool(life, "bitcoin", &spec, grown);
    life_open(&scene, grown, life->folder);
    node_rows(life, "restart", &scene.server, RESTART_BAR_S);
    growth_rows(life, &scene);
    if (life->is_wanted[WEEK]) {
        life_catch_up(&scene, WEEK_AGO);
        node_rows(life, "a week behind", &scene.other, 0);
    }
    if (life->is_wanted[WEEKS]) {
        life_catch_up(&scene, STEADY_LINKS);
        node_rows(life, "three weeks behind", &scene.other, 0);
        replacement_rows(life, &scene);
    }
    if (life->is_wanted[SYNC]) {
        life_catch_up(&scene, 0);
        node_rows(life, "first sync", &scene.other, SYNC_BAR_S);
    }
    if (life->is_wanted[MINE])
        measure_mining(life, &scene);
    server_rows(life, "serving those nodes and miners", &scene.server);
    life_close(&scene);
}

static void measure_litecoin(struct life *life)
{
    char grown[PROCESS_PATH_SIZE];
    struct life_scene scene;
    find_pool(life, "litecoin", &(struct grown_spec){.is_litecoin = true, .links = STEADY_LTC},
              grown);
    life_open(&scene, grown, life->folder);
    life_catch_up(&scene, 0);
    node_rows(life, "first sync, Litecoin with Dogecoin", &scene.other, SYNC_LTC_BAR_S);
    life_close(&scene);
}

static void find_aged_pool(const struct life *life, uint32_t years, char path[PROCESS_PATH_SIZE])
{
    const struct grown_spec spec = {
        .is_litecoin = true, .links = YEARS_LINKS_MIN + WEEK_LINKS, .copies = {YEARS_LINKS_MIN}};
    char young[PROCESS_PATH_SIZE], aging[PROCESS_PATH_SIZE + 16], copy[32], nothing[2];
    find_pool(life, "litecoin-weeks", &spec, young);
    snprintf(path, PROCESS_PATH_SIZE, "%.480s-and-%u-years", young, years);
    if (access(path, F_OK) == 0)
        return;
    snprintf(aging, sizeof aging, "%s-%d", path, (int)getpid());
    snprintf(copy, sizeof copy, "chain-%d", YEARS_LINKS_MIN);
    process_output((const char *[]){"/bin/cp", "-a", young, aging, nullptr}, nothing,
                   sizeof nothing);
    life_years_add(aging, "chain", years);
    life_years_add(aging, copy, years);
    if (rename(aging, path) != 0)
        process_fail("cannot rename %s", aging);
}

// Litecoin's share-chain covers five days, so a week behind its node replaces the chain.
static void measure_years(struct life *life, uint32_t years)
{
    char grown[PROCESS_PATH_SIZE], subject[64];
    struct life_scene scene;
    find_aged_pool(life, years, grown);
    life_open(&scene, grown, life->folder);
    life->subject = subject;
    snprintf(subject, sizeof subject, "Litecoin, year %u", years);
    row(life, "CPU of a restart", scene.server.cpu_s, "s", 0);
    row(life, "own memory", scene.server.memory_mb, "MB", 0);
    row(life, "disk", life_disk_mb(&scene.server), "MB", 0);
    life_catch_up(&scene, YEARS_LINKS_MIN);
    snprintf(subject, sizeof subject, "Litecoin, year %u, a week behind", years);
    replacement_rows(life, &scene);
    life->subject = nullptr;
    life_close(&scene);
}

// Six million shares. This takes 20 GB of disk, 8 GB of memory and a quarter of an hour.
static void measure_version_2(struct life *life)
{
    const struct grown_spec spec = {
        .version = 2, .links = STEADY_V2 + BENCH_SIZE(3 * WEEK_LINKS, 50), .copies = {STEADY_V2}};
    char grown[PROCESS_PATH_SIZE];
    struct life_scene scene;
    life->has_bars = false;
    find_pool(life, "version-2", &spec, grown);
    life_open(&scene, grown, life->folder);
    node_rows(life, "version 2, start", &scene.server, 0);
    life_catch_up(&scene, STEADY_V2);
    node_rows(life, "version 2, three weeks behind", &scene.other, 0);
    life_close(&scene);
}

static int measure_all(struct bench *bench, const char *folder)
{
    struct life *life = bench->context;
    const bool *is_wanted = life->is_wanted;
    life->bench = bench;
    life->folder = folder;
    if (is_wanted[SYNC] || is_wanted[MINE] || is_wanted[WEEK] || is_wanted[WEEKS])
        measure_bitcoin(life);
    if (is_wanted[LITECOIN])
        measure_litecoin(life);
    if (is_wanted[YEARS]) {
        measure_years(life, 1);
        measure_years(life, 5);
    }
    if (is_wanted[VERSION_2])
        measure_version_2(life);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    struct life life = {.has_bars = true};
    int first = argc > 2 && strcmp(argv[1], "--pools") == 0 ? 3 : 1;
    life.pools = first == 3 ? argv[2] : nullptr;
    for (size_t part = 0; first == argc && part < BENCH_SIZE(VERSION_2, PARTS_COUNT); part++)
        life.is_wanted[part] = true;
    for (int i = first; i < argc; i++) {
        size_t part = 0;
        while (part < PARTS_COUNT && strcmp(argv[i], part_names[part]) != 0)
            part++;
        if (part == PARTS_COUNT)
            process_fail(
                "usage: [--pools FOLDER] [sync|mine|week|weeks|litecoin|years|version-2]...");
        life.is_wanted[part] = true;
    }
    const struct supervised what = {.rounds = 1,
                                    .rounds_max = 1,
                                    .seconds_max = SECONDS_MAX,
                                    .run = measure_all,
                                    .context = &life};
    return supervise(&what, 1, argv);
}
