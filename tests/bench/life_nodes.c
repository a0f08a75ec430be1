#include "tests/bench/life_nodes.h"

#include <dirent.h>
#include <fcntl.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/coin/pow/target.h"
#include "tests/bench/bench.h"
#include "tests/bench/grown_pool.h"

#define SAMPLE_MS   20
#define ASK_MS      1000
#define IDLE_CPU_NS 20e6              // in ASK_MS
#define STALL_S     300               // without progress and without work
#define REST_S      BENCH_SIZE(40, 1) // a store commits after 30 s
#define ADDRESS     "bcrt1qwjrgsg0ha6qrwqvxyaannl7ls7wwrlpvwdk7k7.w%n"

static void run(const char *const *argv)
{
    char nothing[2];
    process_output(argv, nothing, sizeof nothing);
}

static void copy(const struct life_scene *scene, const char *name, const char *to)
{
    char from[PROCESS_PATH_SIZE];
    snprintf(from, sizeof from, "%s/%s", scene->grown, name);
    run((const char *[]){"/bin/cp", "-a", from, to, nullptr});
}

static void start_coin(struct life_scene *scene)
{
    char data[PROCESS_PATH_SIZE], genesis[16], bits[16];
    struct pool pool;
    grown_pool_read(scene->grown, &pool);
    struct header anchor = header_decode(pool.anchor_header);
    snprintf(data, sizeof data, "%s/coin", scene->set.folder);
    snprintf(genesis, sizeof genesis, "%u", pool.genesis_time);
    snprintf(bits, sizeof bits, "%08x", anchor.bits);
    const char *scrypt = pool.chain->pow == POW_SCRYPT ? "--scrypt" : nullptr;
    nodes_start_daemon(&scene->set, (const char *[]){"--data", data, "--genesis-time", genesis,
                                                     "--bits", bits, scrypt, nullptr});
}

// store: the name of its store in the grown folder; nullptr: none.
static void start_node(struct life_scene *scene, const char *store, struct life_node *node)
{
    char path[PROCESS_PATH_SIZE], library[PROCESS_PATH_SIZE];
    size_t number = scene->set.count + 1;
    nodes_store_path(&scene->set, number, path);
    if (store != nullptr)
        copy(scene, store, path);
    snprintf(path, sizeof path, "%s/counts-%zu", scene->set.folder, number);
    int file = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (file < 0 || ftruncate(file, sizeof(struct life_counts)) != 0)
        process_fail("cannot create %s", path);
    *node = (struct life_node){.counts = mmap(nullptr, sizeof(struct life_counts),
                                              PROT_READ | PROT_WRITE, MAP_SHARED, file, 0)};
    close(file);
    if (node->counts == MAP_FAILED)
        process_fail("cannot map %s", path);
    process_path("../tests/liblife_probe.so", library);
    setenv(LIFE_PROBE_VARIABLE, path, 1);
    setenv("LD_PRELOAD", library, 1);
    node->process = nodes_add(&scene->set);
    unsetenv("LD_PRELOAD");
}

static void sample(struct life_node *node)
{
    if (node->process == nullptr || !node->counts->is_loaded)
        return;
    node->memory_mb = fmax(node->memory_mb, process_memory_of(node->process->pid, "RssAnon") / 1e6);
    node->disk_peak_mb = fmax(node->disk_peak_mb, life_disk_mb(node));
}

static void watch(struct life_scene *scene, int ms)
{
    for (double end = bench_now_ns() + ms * 1e6; bench_now_ns() < end;) {
        sample(&scene->server);
        sample(&scene->other);
        process_wait_ms(SAMPLE_MS);
    }
}

// The height of its tip; 0 if it does not answer.
static uint64_t ask_height(struct life_node *node)
{
    struct node_answer answer;
    if (!nodes_ask(node->process, "chain", &answer))
        return 0;
    uint64_t height = nodes_number(answer.json, "tip", "height");
    node->fetched_mb = (double)nodes_number(answer.json, "sync", "bytes_fetched") / 1e6;
    nodes_answer_clear(&answer);
    return height;
}

// Waits until the node is idle at a height of at least scene->links, and returns that height. A
// busy node is not asked, since the memory is not watched meanwhile.
static uint64_t await_tip(struct life_scene *scene, struct life_node *node)
{
    double begin = bench_now_ns(), busy_at = begin;
    for (;;) {
        double cpu_ns = process_cpu_ns(node->process->pid);
        watch(scene, ASK_MS);
        node->cpu_s = process_cpu_ns(node->process->pid) / 1e9;
        node->seconds = (bench_now_ns() - begin) / 1e9;
        if (node->cpu_s * 1e9 - cpu_ns > IDLE_CPU_NS) {
            busy_at = bench_now_ns();
            continue;
        }
        uint64_t height = ask_height(node);
        if (height > 0 && height >= scene->links)
            return height;
        if (bench_now_ns() - busy_at > STALL_S * 1e9)
            process_fail("a node stays at link %llu of %llu", (unsigned long long)height,
                         (unsigned long long)scene->links);
    }
}

void life_prepare(struct life_scene *scene, const char *grown, const char *folder)
{
    *scene = (struct life_scene){.grown = grown};
    snprintf(scene->folder, sizeof scene->folder, "%s/nodes", folder);
    scene->set.folder = scene->folder;
    mkdir(scene->folder, 0700);
    copy(scene, "pool", scene->folder);
    copy(scene, "coin", scene->folder);
    start_coin(scene);
}

void life_open(struct life_scene *scene, const char *grown, const char *folder)
{
    life_prepare(scene, grown, folder);
    start_node(scene, "chain", &scene->server);
    scene->links = await_tip(scene, &scene->server);
    nodes_await_seed(&scene->set, STALL_S * 1000);
}

void life_catch_up(struct life_scene *scene, uint32_t link)
{
    char store[32];
    if (scene->other.process != nullptr) {
        process_stop(scene->other.process->pid);
        run((const char *[]){"/bin/rm", "-r", scene->other.process->data, nullptr});
        scene->set.count--;
    }
    snprintf(store, sizeof store, "chain-%u", link);
    if (link == scene->links)
        snprintf(store, sizeof store, "chain");
    start_node(scene, link > 0 ? store : nullptr, &scene->other);
    await_tip(scene, &scene->other);
}

void life_await_rest(struct life_scene *scene)
{
    for (int rest_ms = 0; rest_ms < REST_S * 1000;) {
        double disk_mb = life_disk_mb(&scene->other);
        watch(scene, ASK_MS);
        rest_ms = life_disk_mb(&scene->other) == disk_mb ? rest_ms + ASK_MS : 0;
    }
}

uint64_t life_mine(struct life_scene *scene, int seconds)
{
    char program[PROCESS_PATH_SIZE], log[PROCESS_PATH_SIZE], url[32], hashrate[32];
    struct pool pool;
    struct u256 target;
    grown_pool_read(scene->grown, &pool);
    if (!target_expand(pool.easiest_bits, &target))
        process_fail("the pool has no target");
    struct u256 work = target_work(&target);
    process_path("miner", program);
    snprintf(log, sizeof log, "%s/miner.log", scene->set.folder);
    snprintf(url, sizeof url, "127.0.0.1:%u", scene->server.process->stratum_port);
    snprintf(hashrate, sizeof hashrate, "%.0f",
             u256_to_double(&work) / BENCH_SIZE(pool.link_spacing, 1));
    const char *argv[] = {program,
                          "--url",
                          url,
                          "--user",
                          ADDRESS,
                          "--password",
                          "d=0.000000001,doge=none",
                          "--hashrate",
                          hashrate,
                          "--connections",
                          "2",
                          nullptr};
    pid_t miner = process_start(argv, log);
    uint64_t before = ask_height(&scene->other);
    watch(scene, seconds * 1000);
    // A brief run is too short to be sure of a link.
    for (int i = 0; bench_is_brief() && i < STALL_S && ask_height(&scene->other) <= before; i++)
        watch(scene, ASK_MS);
    process_stop(miner);
    scene->links = ask_height(&scene->other);
    if (scene->links <= before)
        process_fail("no link reached the other node in %d s", seconds);
    return scene->links - before;
}

void life_close(struct life_scene *scene)
{
    nodes_stop(&scene->set);
    run((const char *[]){"/bin/rm", "-r", scene->folder, nullptr});
}

void life_forget_turns(struct life_node *node)
{
    node->counts->longest_turn_ns = 0;
}

double life_longest_turn_ms(const struct life_node *node)
{
    if (node->counts->longest_turn_ns == 0)
        process_fail("life_probe saw no turn: the node must be linked dynamically");
    return (double)node->counts->longest_turn_ns / 1e6;
}

double life_disk_mb(const struct life_node *node)
{
    char path[PROCESS_PATH_SIZE + 8];
    double bytes = 0;
    snprintf(path, sizeof path, "%s/chain", node->process->data);
    DIR *folder = opendir(path);
    if (folder == nullptr) // a new node has not created it yet
        return 0;
    for (const struct dirent *entry; (entry = readdir(folder)) != nullptr;) {
        struct stat status;
        if (fstatat(dirfd(folder), entry->d_name, &status, 0) == 0 && S_ISREG(status.st_mode))
            bytes += (double)status.st_size;
    }
    closedir(folder);
    return bytes / 1e6;
}
