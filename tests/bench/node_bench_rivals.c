#include "tests/bench/node_bench_rivals.h"

#include <math.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include "tests/bench/node_bench_bitcoind.h"
#include "tests/bench/node_bench_submits.h"
#include "tests/bench/node_bench_tap.h"

#define BAR          0.5 // of the best rival's time
#define BLOCKS       15
#define RETURNS      5
#define SUBMIT_TURNS 15    // ckpool disconnects a miner after two minutes of rejected shares
#define LIMIT_MS     15000 // for a round
#define BATCH        8     // DATUM's queue of new connections holds ten
#define SPARE        24    // connections that a rival may have beyond those of the measure
#define LINK_BLOCKS  3     // see find_link, which adds two
#define SETTLE_TRIES 8
#define IDLE_SHARE   0.25 // of the processor

struct regtest {
    struct bitcoind bitcoind;
    struct tap *tap;
    size_t blocks_since_link;
};

bool rivals_are_named(void)
{
    if (rival_program(SERVER_CKPOOL) == nullptr && rival_program(SERVER_DATUM) == nullptr)
        return false;
    if (getenv("SHOAL_BITCOIND") == nullptr)
        process_fail("the rivals need a full node: set SHOAL_BITCOIND");
    return true;
}

// Until the server has finished what it was doing.
static void settle(struct scene *scene)
{
    for (size_t i = 0; i < SETTLE_TRIES; i++) {
        double cpu = process_cpu_ns(scene->node_pid);
        load_idle(&scene->node, SCENE_SETTLE_MS);
        if (process_cpu_ns(scene->node_pid) - cpu < IDLE_SHARE * SCENE_SETTLE_MS * 1e6)
            return;
    }
}

static void begin_turn(struct scene *scene)
{
    kill(scene->node_pid, SIGCONT);
    settle(scene);
}

static void end_turn(struct scene *scene)
{
    settle(scene);
    kill(scene->node_pid, SIGSTOP);
}

static bool await_full_jobs(struct load *load)
{
    double deadline = bench_now_ns() + LIMIT_MS * 1e6;
    while (load->full_count < load->count && bench_now_ns() < deadline)
        load_poll(load, 1);
    return load->full_count == load->count;
}

// After five blocks without a link, shoal's jobs would have only one payout. On regtest a link is a
// block, so it must be found on an empty job, or it would clear the mempool. A further block whose
// template is held back brings such a job.
static void find_link(struct scene *scene)
{
    load_mark(&scene->node);
    scene->regtest->tap->holds_templates = true;
    int order = bitcoind_order_block(&scene->regtest->bitcoind);
    load_await_told(&scene->node, scene->node.count, TURN_MS);
    scene->regtest->tap->holds_templates = false;
    close(order);
    await_full_jobs(&scene->node);
    scene_find_empty_block(scene);
    await_full_jobs(&scene->node);
    settle(scene);
    scene->regtest->blocks_since_link = 0;
}

// False if some miners have no job with transactions in time.
static bool announce_block(struct scene *scene)
{
    if (scene->server == SERVER_SHOAL && scene->regtest->blocks_since_link == LINK_BLOCKS)
        find_link(scene);
    scene->regtest->blocks_since_link++;
    load_mark(&scene->node);
    scene->regtest->tap->template_ns = 0;
    int order = bitcoind_order_block(&scene->regtest->bitcoind);
    bool is_finished = await_full_jobs(&scene->node);
    close(order);
    return is_finished;
}

static void start_daemon(struct scene *scene, const char *flag)
{
    scene->regtest = memory_new(1, sizeof *scene->regtest);
    bitcoind_start(&scene->regtest->bitcoind, scene->folder, flag);
    scene->daemon_pid = scene->regtest->bitcoind.pid;
    scene->regtest->tap = tap_start(scene->regtest->bitcoind.port);
    scene->daemon_port = scene->regtest->tap->port;
}

static void start_shoal(struct scene *scene)
{
    // Most miners here send no shares. At this rate, they get no control during a measure.
    static const char *const flags[] = {"--stratum-shares-per-minute",
                                        "1",
                                        "--daemon-user",
                                        BITCOIND_LOGIN,
                                        "--daemon-password",
                                        BITCOIND_LOGIN,
                                        nullptr};
    char url[64];
    start_daemon(scene, nullptr);
    snprintf(url, sizeof url, "http://127.0.0.1:%u", scene->regtest->bitcoind.port);
    // The window is measured in blocks, and a block takes only two hashes here.
    scene_make_pool(scene, (const char *[]){"--chain", "regtest", "--window-multiple", "100000000",
                                            "--daemon", url, "--daemon-user", BITCOIND_LOGIN,
                                            "--daemon-password", BITCOIND_LOGIN, nullptr});
    scene->flags = flags;
    scene_start_node(scene);
    scene_fill_window_with_blocks(scene);
    load_close(&scene->node, 1);
}

static void start_rival(struct scene *scene, size_t miners)
{
    char flag[SERVER_FLAG_SIZE];
    struct rival rival = {scene->server, scene->folder, .zmq_port = process_free_port(),
                          .connections = miners + SPARE};
    rival_daemon_flag(&rival, flag);
    start_daemon(scene, flag);
    rival.daemon_port = scene->daemon_port;
    rival.port = process_free_port();
    scene->node_pid = rival_start(&rival);
    load_init(&scene->node, rival.port, false);
    scene->node.expects_low_difficulty = true;
    load_open(&scene->node, 1, true, TURN_MS);
}

static void check_job(const struct scene *scene)
{
    if (scene->server == SERVER_SHOAL)
        scene_check_job(scene);
    else if (!scene_has_full_job(scene))
        process_fail("the job of %s has too few transactions", server_name(scene->server));
}

// Leaves one connection, which has a job with all transactions.
static void start_server(struct scene *scene, size_t miners)
{
    if (scene->server == SERVER_SHOAL)
        start_shoal(scene);
    else
        start_rival(scene, miners);
    bitcoind_fill_mempool(&scene->regtest->bitcoind);
    announce_block(scene);
    settle(scene);
    check_job(scene);
    process_pin(scene->node_pid, true);
    process_pin(0, false);
    scene->node.never_sleeps = true;
}

// Always the same miners.
static void open_farm(struct scene *scene)
{
    struct load *load = &scene->node;
    load->users_named = 1;
    while (load->count < FARM)
        load_return(load, load->count + BATCH < FARM ? load->count + BATCH : FARM, TURN_MS);
}

// Each job of a farm that has run for a while replaces an old one.
static void fill_jobs(struct scene *scene)
{
    for (size_t i = 1; i < LIMIT_SESSION_JOBS; i += 2) { // a block brings an empty and a full job
        if (!announce_block(scene))
            process_fail("%s sends no jobs for a new block", server_name(scene->server));
        settle(scene);
    }
}

static void prepare_blocks(struct scene *scene)
{
    start_server(scene, FARM);
    open_farm(scene);
    fill_jobs(scene);
    end_turn(scene);
}

static void time_block(struct scene *scene, struct sample *samples)
{
    const struct load *load = &scene->node;
    begin_turn(scene);
    bool is_finished = announce_block(scene);
    double block_ns = bitcoind_block_ns(&scene->regtest->bitcoind),
           template_ns = scene->regtest->tap->template_ns;
    double told_ns = load->told_count == load->count ? load->told_last_ns : HUGE_VAL;
    double full_ns = is_finished ? load->full_last_ns : HUGE_VAL;
    if (is_finished && template_ns < block_ns)
        process_fail("%s got no template after the block", server_name(scene->server));
    if (is_finished)
        check_job(scene);
    samples[0] = (struct sample){.node = (told_ns - block_ns) / 1e6};
    samples[1] = (struct sample){.node = (full_ns - block_ns) / 1e6};
    samples[2] = (struct sample){.node = (full_ns - template_ns) / 1e6};
    end_turn(scene);
}

static void prepare_returns(struct scene *scene)
{
    start_server(scene, 1 + FARM);
    open_farm(scene);
    load_close(&scene->node, 1);
    end_turn(scene);
}

static void time_return(struct scene *scene, struct sample *samples)
{
    begin_turn(scene);
    scene->node.users_named = 1;
    samples->node = 1e3 * load_try_return(&scene->node, 1 + FARM, LIMIT_MS);
    load_close(&scene->node, 1);
    end_turn(scene);
}

static void time_submits(struct scene *scene, struct sample *samples)
{
    begin_turn(scene);
    *samples = submits_time(scene, &scene->statistics_band, SUBMITS_EACH);
    end_turn(scene);
}

// The first turn of a connection is not counted.
static void prepare_submits(struct scene *scene)
{
    if (scene->server == SERVER_SHOAL) {
        scene_start_devchain(scene);
        scene_prepare_template(scene);
    } else {
        start_server(scene, 1 + SUBMITTERS);
    }
    load_open(&scene->node, 1 + SUBMITTERS, true, 3 * TURN_MS);
    time_submits(scene, &(struct sample){});
}

// Returns by how many bytes the server has grown.
static double grow(struct scene *scene, bool opens_farm)
{
    double before = process_memory(scene->node_pid);
    if (opens_farm)
        open_farm(scene);
    fill_jobs(scene);
    return process_memory(scene->node_pid) - before;
}

// The rivals keep old templates, so each block takes memory even without miners.
static void count_memory(struct scene *scene, struct sample *samples)
{
    start_server(scene, FARM);
    fill_jobs(scene);
    double of_templates = scene->server != SERVER_SHOAL ? grow(scene, false) : 0;
    samples->node = (grow(scene, true) - (of_templates > 0 ? of_templates : 0)) / 1e3 / (FARM - 1);
    end_turn(scene);
}

const struct measure rivals_measures[RIVALS_MEASURES] = {
    {"submit", SUBMIT_TURNS, prepare_submits, .round = time_submits,
     .figures = {{"CPU of a submit, 1000 miners", "us", BAR, 0}}},
    {"block", BLOCKS, prepare_blocks, .round = time_block,
     .figures = {{"last job for a new block", "ms", BAR, 0},
                 {"last job with transactions, from the block", "ms", 0, 0},
                 {"last job with transactions, from the template", "ms", BAR, 0}}},
    {"reconnect", RETURNS, prepare_returns, .rest_ms = REFILL_MS, .round = time_return,
     .figures = {{"9000 miners reconnect", "ms", BAR, 0}}},
    {"memory", 1, .round = count_memory, .figures = {{"memory for each idle miner", "KB", 0, 0}}},
};
