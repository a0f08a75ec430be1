// What four years of Bitcoin Cash's fast headers cost a node: receiving them, a restart, and
// serving them. Litecoin has as many in ten years, and keeps fewer in memory. Times are CPU time;
// proof of work is left out.
#include <malloc.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>
#include "tests/bench/default_pool.h"
#include "tests/bench/node_bench_process.h"
#include "tests/bench/supervise.h"

#define HEADERS     BENCH_SIZE(2104000, 40000)
#define BATCH       2000 // of a peer's answer
#define SPACING_S   60
#define LOCATOR_IDS 64
#define PENDING_MAX (8u << 20)
#define SETTLE_MS   60000
#define SECONDS_MAX 600
#define TURN_BAR_MS 50

struct scene {
    char path[PROCESS_PATH_SIZE];
    struct chain_params coin;
    struct pool pool;
    struct maker_random random;
    struct env env;
    struct store *store;
    struct header_chain *chain;
    struct hash256 old_id; // of the last header of the first batch
};

static void scene_open(struct scene *scene)
{
    struct error error;
    scene->store = store_lmdb_open(&(struct store_lmdb_options){.path = scene->path}, &error);
    if (scene->store == nullptr)
        process_fail("%s", error.text);
    scene->chain = header_chain_new(&scene->env, &scene->pool, nullptr);
    header_chain_use_store(scene->chain, scene->store);
    if (!header_chain_load(scene->chain))
        process_fail("cannot read the headers");
    header_chain_keep_from(scene->chain, INT64_MAX);
}

static void scene_close(struct scene *scene)
{
    header_chain_free(scene->chain);
    if (!store_settle(scene->store, SETTLE_MS) || !store_close(scene->store))
        process_fail("cannot write the headers");
}

static void add_batch(struct scene *scene)
{
    for (size_t i = 0; i < BATCH; i++) {
        const struct header_node *best = header_chain_best(scene->chain);
        struct header header = {.prev = best->id, .time = best->time + SPACING_S};
        uint8_t bytes[HEADER_SIZE];
        header.bits = header_chain_required_bits(scene->chain, best, header.time);
        header_encode(&header, bytes);
        if (header_chain_add(scene->chain, bytes, &header_pow_checked) != VERDICT_VALID)
            process_fail("a header is invalid");
    }
    header_chain_keep_from(scene->chain, INT64_MAX);
}

// Returns the longest time for a batch.
static double receive_ms(struct scene *scene)
{
    double longest_ns = 0;
    for (size_t i = 0; i < HEADERS / BATCH; i++) {
        double begin = bench_cpu_ns();
        add_batch(scene);
        double batch_ns = bench_cpu_ns() - begin;
        longest_ns = batch_ns > longest_ns ? batch_ns : longest_ns;
        if (i == 0)
            scene->old_id = header_chain_best(scene->chain)->id;
        if (store_pending_bytes(scene->store) > PENDING_MAX)
            store_settle(scene->store, SETTLE_MS);
    }
    return longest_ns / 1e6;
}

// The worst locator: only its last id is known, and that header is old.
static double serve_ms(struct scene *scene)
{
    struct hash256 ids[LOCATOR_IDS];
    scene->env.random(scene->env.context, ids, sizeof ids);
    ids[LOCATOR_IDS - 1] = scene->old_id;
    struct buffer out = buffer_init(SIZE_MAX);
    double begin = process_cpu_ns(getpid());
    if (header_chain_after(scene->chain, nullptr, &(struct locator){ids, LOCATOR_IDS}, BATCH,
                           &out) != FOUND_YES ||
        out.size != (size_t)BATCH * HEADER_SIZE)
        process_fail("old headers are not served");
    double passed_ns = process_cpu_ns(getpid()) - begin;
    buffer_clear(&out);
    return passed_ns / 1e6;
}

static double heap_mb(void)
{
    struct mallinfo2 heap = mallinfo2();
    return (double)(heap.uordblks + heap.hblkhd) / 1e6;
}

static double file_mb(const struct scene *scene)
{
    char path[2 * PROCESS_PATH_SIZE];
    struct stat status;
    snprintf(path, sizeof path, "%s/store.mdb", scene->path);
    if (stat(path, &status) != 0)
        process_fail("%s is missing", path);
    return (double)status.st_size / 1e6;
}

static void row(struct bench *bench, const char *what, double value, const char *unit, double most)
{
    bench_row_print(bench,
                    &(struct bench_row){.what = what, .unit = unit, .ours = value, .most = most});
}

static int measure_all(struct bench *bench, const char *folder)
{
    struct scene scene = {.store = nullptr};
    struct header anchor = {.version = 1, .time = 1700000000, .bits = 0x192f487c};
    snprintf(scene.path, sizeof scene.path, "%s/chain", folder);
    default_pool(&scene.pool);
    scene.coin = *chain_params_by_name("bitcoincash");
    scene.coin.asert.height = 0;
    scene.coin.asert.time = anchor.time;
    scene.coin.fast_time = anchor.time + 1;
    scene.pool.chain = &scene.coin;
    header_encode(&anchor, scene.pool.anchor_header);
    maker_env_init(&scene.env, &scene.random, 1);
    scene_open(&scene);
    double begin = process_cpu_ns(getpid());
    row(bench, "receiving 2000 headers, longest", receive_ms(&scene), "ms", TURN_BAR_MS);
    scene_close(&scene);
    row(bench, "receiving and storing all", (process_cpu_ns(getpid()) - begin) / 1e9, "s", 0);
    begin = process_cpu_ns(getpid());
    scene_open(&scene);
    row(bench, "restart", (process_cpu_ns(getpid()) - begin) / 1e9, "s", 3);
    if (header_chain_best(scene.chain)->height != HEADERS)
        process_fail("headers are missing after the restart");
    row(bench, "memory", heap_mb(), "MB", 0);
    row(bench, "disk", file_mb(&scene), "MB", 0);
    row(bench, "serving 2000 old headers", serve_ms(&scene), "ms", TURN_BAR_MS);
    scene_close(&scene);
    maker_env_clear(&scene.env);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    const struct supervised what = {1, 1, SECONDS_MAX, measure_all, nullptr};
    return supervise(&what, argc, argv);
}
