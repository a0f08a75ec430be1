#include "tests/bench/report_bench_farm.h"
#include <stdio.h>
#include <stdlib.h>
#include "node/coin/address.h"
#include "node/api/metrics/metrics.h"
#include "node/notify/detectors/workers.h"
#include "node/api/documents/table.h"
#include "node/view/miners/power.h"
#include "tests/support/idle_node.h"
#include "tests/bench/default_pool.h"
#include "tests/support/share_maker.h"
#include "tests/support/store_memory.h"

#define FEW         BENCH_SIZE(2000, 200)
#define MANY        BENCH_SIZE(20000, 2000)
#define SHARES      20000 // in one turn
#define TURN_MS     50.0
#define PROXY       (UINT64_C(1) << 40) // session of a proxy for all workers
#define HASHES_EACH 1e12
#define AWAY_EVERY  100
// The workers of the large farm do not fit into the caches of the processor. A search through all
// names would take ten times as long.
#define SAME 0.2

struct farm {
    struct config config;
    struct pool pool;
    struct maker_random random;
    struct idle_node node;
    struct script payout;
    char address[ADDRESS_SIZE_MAX];
    char (*names)[16];
    size_t count;
    struct buffer out;
    uint64_t salt;
};

static void fail(const char *what)
{
    fprintf(stderr, "report_bench: %s\n", what);
    exit(2);
}

// Visits the workers in an order that the processor cannot foresee.
static size_t next_worker(struct farm *farm)
{
    farm->salt = farm->salt * UINT64_C(6364136223846793005) + 1442695040888963407u;
    return (size_t)(farm->salt >> 33) % farm->count;
}

static void connect_worker(struct farm *farm, size_t i)
{
    char peer[32];
    snprintf(peer, sizeof(peer), "10.1.%zu.%zu:4000", i / 250, i % 250);
    struct stratum_session_view session = {.channel = {i + 1},
                                           .address = peer,
                                           .worker = farm->names[i],
                                           .kind = "antminer",
                                           .team = "",
                                           .payout = &farm->payout};
    miner_book_connected(farm->node.books.miner_book, &session, net_loop_now(farm->node.loop));
}

// As for each share of a miner (node/mining/miners/miners.c).
static void judge(struct farm *farm, uint64_t session, const char *worker)
{
    struct now now = net_loop_now(farm->node.loop);
    struct stratum_checked_share share = {.channel = {session},
                                          .worker = worker,
                                          .payout = &farm->payout,
                                          .difficulty = 1000,
                                          .hash_difficulty = 1000,
                                          .is_own = true};
    miner_book_checked(farm->node.books.miner_book, &share, now);
}

static struct farm *farm_new(size_t count)
{
    struct farm *farm = calloc(1, sizeof(*farm));
    if (farm == nullptr)
        fail("out of memory");
    struct idle_node *node = &farm->node;
    default_pool(&farm->pool);
    maker_env_init(&node->env, &farm->random, 5);
    node->config = &farm->config;
    node->pool = &farm->pool;
    node->store = store_memory_new();
    node->sharechain = sharechain_new(&node->env, node->pool, node->store, nullptr);
    idle_node_open(node);
    farm->out = buffer_init(METRICS_WORKERS_SIZE_MAX);
    farm->payout = maker_script(1);
    address_encode(farm->pool.chain, &farm->payout, farm->address);
    farm->count = count;
    farm->names = calloc(count, sizeof(*farm->names));
    if (farm->names == nullptr)
        fail("out of memory");
    for (size_t i = 0; i < count; i++) {
        snprintf(farm->names[i], sizeof(farm->names[i]), "hall%zu-%zu", i / 1000, i % 1000);
        connect_worker(farm, i);
        judge(farm, i + 1, farm->names[i]);
        if (i % AWAY_EVERY == 0)
            miner_book_gone(node->books.miner_book, (struct channel_id){i + 1},
                            net_loop_now(node->loop));
    }
    struct stratum_session_view proxy = {.channel = {PROXY},
                                         .worker = "proxy",
                                         .kind = "proxy",
                                         .team = "",
                                         .payout = &farm->payout};
    miner_book_connected(node->books.miner_book, &proxy, net_loop_now(node->loop));
    return farm;
}

static void farm_free(struct farm *farm)
{
    idle_node_close(&farm->node);
    buffer_clear(&farm->out);
    free(farm->names);
    free(farm);
}

static double share_ns(struct farm *farm)
{
    double begin = bench_cpu_ns();
    for (size_t i = 0; i < SHARES; i++) {
        size_t worker = next_worker(farm);
        judge(farm, worker + 1, farm->names[worker]);
    }
    return (bench_cpu_ns() - begin) / SHARES;
}

static double proxied_share_ns(struct farm *farm)
{
    double begin = bench_cpu_ns();
    for (size_t i = 0; i < SHARES; i++)
        judge(farm, PROXY, farm->names[next_worker(farm)]);
    return (bench_cpu_ns() - begin) / SHARES;
}

static double connection_ns(struct farm *farm)
{
    double begin = bench_cpu_ns();
    for (size_t i = 0; i < SHARES; i++) {
        size_t worker = next_worker(farm);
        miner_book_gone(farm->node.books.miner_book, (struct channel_id){worker + 1},
                        net_loop_now(farm->node.loop));
        connect_worker(farm, worker);
    }
    return (bench_cpu_ns() - begin) / SHARES;
}

static double document_ns(struct farm *farm, const char *name, const char *const parameters[][2])
{
    struct document_call call;
    buffer_reset(&farm->out);
    document_call_init(&call, document_find(name), API_ADMIN);
    for (size_t i = 0; parameters[i][0] != nullptr; i++)
        document_set(&call, parameters[i][0], parameters[i][1], strlen(parameters[i][1]));
    double begin = bench_cpu_ns();
    if (report_write(idle_node_sources(&farm->node), &call, &farm->out) != FOUND_YES)
        fail(call.detail.text);
    return bench_cpu_ns() - begin;
}

static double first_page_ns(struct farm *farm)
{
    return document_ns(farm, "workers",
                       (const char *const[][2]){{"address", farm->address}, {nullptr, nullptr}});
}

static double last_page_ns(struct farm *farm)
{
    char from[16];
    snprintf(from, sizeof(from), "%zu", farm->count - 50);
    return document_ns(
        farm, "workers",
        (const char *const[][2]){{"address", farm->address}, {"from", from}, {nullptr, nullptr}});
}

static double owner_page_ns(struct farm *farm)
{
    return document_ns(
        farm, "address",
        (const char *const[][2]){{"address", farm->address}, {"limit", "10"}, {nullptr, nullptr}});
}

static double activity_ns(struct farm *farm)
{
    return document_ns(farm, "activity", (const char *const[][2]){{nullptr, nullptr}});
}

static double statement_ns(struct farm *farm)
{
    return document_ns(farm, "statement_csv",
                       (const char *const[][2]){{"address", farm->address}, {nullptr, nullptr}});
}

static double metrics_ns(struct farm *farm)
{
    double begin = bench_cpu_ns();
    for (struct metrics_place place = {.metric = 0}; !place.is_done;) {
        buffer_reset(&farm->out);
        metrics_write_workers(idle_node_sources(&farm->node), &place, &farm->out);
    }
    return bench_cpu_ns() - begin;
}

static void read_device(void *view, const struct view_worker *worker)
{
    view_device(view, worker, view_now(view));
}

static double notify_ns(struct farm *farm)
{
    double begin = bench_cpu_ns();
    const struct view_step all = {&(struct worker_place){.name = ""}, SIZE_MAX,
                                  .now = view_now(farm->node.view)};
    view_next_workers(farm->node.view, &all, read_device, farm->node.view);
    return bench_cpu_ns() - begin;
}

static double save_ns(struct farm *farm)
{
    struct now now = net_loop_now(farm->node.loop);
    now.mono.ms += 1001;
    double begin = bench_cpu_ns();
    miner_book_tick(farm->node.books.miner_book, now);
    return bench_cpu_ns() - begin;
}

struct measure {
    const char *what;
    double (*run)(struct farm *farm); // in nanoseconds
    const char *unit;
    double unit_ns;
    double most;        // in this unit; 0: none
    double least_speed; // beside the small farm; 0: none
};

static void print(struct bench *bench, const struct measure *measure, struct farm *few,
                  struct farm *many)
{
    double ours[BENCH_ROUNDS_MAX], baseline[BENCH_ROUNDS_MAX];
    for (size_t i = 0; i < bench->rounds; i++) {
        baseline[i] = measure->run(few) / measure->unit_ns;
        ours[i] = measure->run(many) / measure->unit_ns;
    }
    struct bench_row row = {.what = measure->what,
                            .unit = measure->unit,
                            .ours = bench_median(ours, bench->rounds),
                            .baseline_name = "2 000 workers",
                            .baseline = bench_median(baseline, bench->rounds),
                            .most = measure->most,
                            .least_speed = measure->least_speed};
    bench_row_print(bench, &row);
}

void farm_measure(struct bench *bench)
{
    static const struct measure all[] = {
        {"farm of 20 000 workers: statistics of a share", share_ns, "ns", 1, 0, SAME},
        {"the same through a proxy", proxied_share_ns, "ns", 1, 0, SAME},
        {"the same, a worker that reconnects", connection_ns, "ns", 1, 0, SAME},
        {"the same, first page of its workers", first_page_ns, "ms", 1e6, TURN_MS, 0},
        {"the same, last page of its workers", last_page_ns, "ms", 1e6, TURN_MS, 0},
        {"the same, page of its owner", owner_page_ns, "ms", 1e6, TURN_MS, 0},
        {"the same, activity for the overview", activity_ns, "ms", 1e6, TURN_MS, 0},
        {"the same, statement of a month as CSV", statement_ns, "ms", 1e6, TURN_MS, 0},
        {"the same, metrics of all workers", metrics_ns, "ms", 1e6, TURN_MS, 0},
        {"the same, a look for notifications", notify_ns, "ms", 1e6, TURN_MS, 0},
        {"the same, a turn of saving", save_ns, "ms", 1e6, TURN_MS, 0},
    };
    struct farm *few = farm_new(FEW), *many = farm_new(MANY);
    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++)
        print(bench, &all[i], few, many);
    farm_free(few);
    farm_free(many);
}
