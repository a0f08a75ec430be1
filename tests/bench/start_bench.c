// The start of a whole node after a reboot, on a full-sized store that is 90 days old. Each request
// to the disk costs a hard disk a seek, so this counts requests: those of the start until the node
// answers and has stopped reading, and as the baseline those of reading the file once.
//
// The store is on a loop device with ext4, which nothing else uses; this needs root. The node runs
// in a cgroup of version 1 that limits its memory, page cache included. Where the system refuses
// that, only the sum of its peak memory and the file tells whether both fit.
//
// start_bench [--pools FOLDER] [--memory MB]
// The pool is grown in FOLDER if it is not there, and stays for the next run. That takes 259,200
// commits, so a tmpfs is best.
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "tests/bench/grown_pool.h"
#include "tests/bench/life_nodes.h"
#include "tests/bench/supervise.h"

#define SECONDS_MAX  3600
#define DAYS         BENCH_SIZE(90, 5)
#define ROUNDS       9
#define MEMORY_MB    1000
#define REQUESTS_BAR 2 // times the baseline
#define START_S      600
#define REST_MS      BENCH_SIZE(3000, 500)
#define PIECE_BYTES  (1 << 20)
#define CGROUPS      "/sys/fs/cgroup/memory"

struct start {
    const char *pools; // nullptr: in the temporary folder
    double memory_mb;
    char cgroup[PROCESS_PATH_SIZE]; // "": the system refuses one, or the run is brief
};

// The first number in a file of the kernel.
static double read_number(const char *folder, const char *name)
{
    char path[2 * PROCESS_PATH_SIZE], text[256];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *file = fopen(path, "r");
    if (file == nullptr || fgets(text, sizeof text, file) == nullptr)
        process_fail("cannot read %s", path);
    fclose(file);
    return strtod(text, nullptr);
}

// Runs a script of the shell with two arguments.
static void run_script(const char *script, const char *first, const char *second)
{
    char said[256];
    process_output((const char *[]){"/bin/sh", "-ec", script, "sh", first, second, nullptr}, said,
                   sizeof said);
}

// The new cgroup is below that of this process, whose limits therefore still hold.
static void make_cgroup(struct start *start)
{
    char line[PROCESS_PATH_SIZE];
    FILE *file = fopen("/proc/self/cgroup", "r");
    while (file != nullptr && fgets(line, sizeof line, file) != nullptr) {
        const char *own = strstr(line, ":memory:");
        line[strcspn(line, "\n")] = '\0';
        if (own != nullptr)
            snprintf(start->cgroup, sizeof start->cgroup, CGROUPS "%.400s/start-bench-%d",
                     own + strlen(":memory:"), (int)getpid());
    }
    if (file != nullptr)
        fclose(file);
    if (mkdir(start->cgroup, 0700) != 0)
        start->cgroup[0] = '\0';
}

// Writes a program that enters the cgroup and then becomes the node.
static void write_limited(const struct start *start, const char *path)
{
    char shoal[PROCESS_PATH_SIZE];
    process_path("shoal", shoal);
    FILE *file = fopen(path, "w");
    if (file == nullptr)
        process_fail("cannot create %s", path);
    fprintf(file,
            "#!/bin/sh -e\ngroup='%s'\necho %.0f >\"$group/memory.limit_in_bytes\"\n"
            "echo 0 >\"$group/memory.swappiness\"\necho $$ >\"$group/cgroup.procs\"\n"
            "exec '%s' \"$@\"\n",
            start->cgroup, start->memory_mb * 1e6, shoal);
    if (fclose(file) != 0 || chmod(path, 0700) != 0)
        process_fail("cannot write %s", path);
}

// The mount and its loop device end with the last process of this namespace.
static void mount_disk(const char *folder, const char *disk)
{
    if (unshare(CLONE_NEWNS) != 0 ||
        mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
        process_fail("no mount namespace (%s): run it as root", strerror(errno));
    run_script("truncate -s 2G \"$1/image\"; mkfs.ext4 -q -E lazy_itable_init=0 \"$1/image\"\n"
               "mkdir \"$2\"; mount -o loop \"$1/image\" \"$2\"",
               folder, disk);
}

// The completed reads of the device that has this file.
static double count_requests(const char *path)
{
    struct stat file;
    char device[64];
    if (stat(path, &file) != 0)
        process_fail("%s: %s", path, strerror(errno));
    snprintf(device, sizeof device, "/sys/dev/block/%u:%u", major(file.st_dev), minor(file.st_dev));
    return read_number(device, "stat");
}

// Removes the file from the page cache, and returns its descriptor.
static int open_cold(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0 || fsync(fd) != 0 || posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED) != 0)
        process_fail("cannot evict %s", path);
    return fd;
}

static double measure_read(const char *path, double *file_mb)
{
    int fd = open_cold(path);
    void *piece = memory_new(PIECE_BYTES, 1);
    double before = count_requests(path);
    *file_mb = 0;
    for (ssize_t size; (size = read(fd, piece, PIECE_BYTES)) > 0;)
        *file_mb += (double)size / 1e6;
    free(piece);
    close(fd);
    return count_requests(path) - before;
}

static double measure_start(const char *path, struct node_set *set)
{
    struct node_answer answer;
    close(open_cold(path));
    double before = count_requests(path), end_ns = bench_now_ns() + START_S * 1e9;
    const struct node_process *node = nodes_add(set);
    for (; !nodes_ask(node, "chain", &answer); process_wait_ms(REST_MS)) {
        if (bench_now_ns() > end_ns)
            process_fail("the node has not started within %d s", START_S);
    }
    if (nodes_number(answer.json, "tip", "height") != (uint64_t)DAYS * GROWN_LINKS_A_DAY)
        process_fail("the node has not loaded the whole share-chain");
    nodes_answer_clear(&answer);
    for (double last = -1; last != count_requests(path); process_wait_ms(REST_MS))
        last = count_requests(path);
    return count_requests(path) - before;
}

// Some virtual machines evict cached pages although they have free memory, which adds requests to
// single rounds. The node of the last round stays. Returns the size of the file in MB.
static double measure_requests(struct bench *bench, const char *path, struct node_set *set)
{
    double reads[ROUNDS], starts[ROUNDS], file_mb = 0;
    printf("requests of each start:");
    for (size_t i = 0; i < bench->rounds; i++) {
        if (set->count > 0)
            process_stop(set->nodes[--set->count].pid);
        reads[i] = measure_read(path, &file_mb);
        starts[i] = measure_start(path, set);
        printf(" %.0f", starts[i]);
    }
    printf("\n");
    bench_row_print(bench, &(struct bench_row){.what = "cold start: reads of the disk",
                                               .unit = "requests",
                                               .ours = bench_median(starts, bench->rounds),
                                               .baseline_name = "reading the file once",
                                               .baseline = bench_median(reads, bench->rounds),
                                               .least_speed = 1.0 / REQUESTS_BAR});
    return file_mb;
}

static void print_memory(struct bench *bench, pid_t node, double file_mb)
{
    const struct start *start = bench->context;
    struct bench_row row = {.what = "peak of resident memory, plus the file",
                            .unit = "MB",
                            .ours = process_memory_of(node, "VmHWM") / 1e6 + file_mb,
                            .most = start->memory_mb};
    bench_row_print(bench, &row);
    if (start->cgroup[0] == '\0') {
        printf("the node had no cgroup, so the memory was not limited\n");
        return;
    }
    row.what = "peak of memory, including the page cache";
    row.ours = read_number(start->cgroup, "memory.max_usage_in_bytes") / 1e6;
    bench_row_print(bench, &row);
    printf("the node started with a limit of %.0f MB\n", start->memory_mb);
}

static int measure(struct bench *bench, const char *folder)
{
    const struct start *start = bench->context;
    const struct grown_spec spec = {.links = DAYS * GROWN_LINKS_A_DAY, .commit_links = 1};
    char grown[PROCESS_PATH_SIZE], disk[PROCESS_PATH_SIZE], limited[PROCESS_PATH_SIZE];
    char chain[PROCESS_PATH_SIZE], path[2 * PROCESS_PATH_SIZE];
    struct life_scene scene;
    grown_pool_find(&spec, start->pools != nullptr ? start->pools : folder, "bitcoin-90-days",
                    grown);
    snprintf(disk, sizeof disk, "%s/disk", folder);
    snprintf(limited, sizeof limited, "%s/limited", folder);
    mount_disk(folder, disk);
    life_prepare(&scene, grown, disk);
    if (start->cgroup[0] != '\0') {
        write_limited(start, limited);
        scene.set.first_program = limited;
    }
    nodes_store_path(&scene.set, 1, chain);
    run_script("cp -a \"$1/chain\" \"$2\"", grown, chain);
    snprintf(path, sizeof path, "%s/store.mdb", chain);
    double file_mb = measure_requests(bench, path, &scene.set);
    bench_row_print(bench, &(struct bench_row){
                               .what = "size of the store's file", .unit = "MB", .ours = file_mb});
    print_memory(bench, scene.set.nodes[0].pid, file_mb);
    life_close(&scene);
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    struct start start = {.memory_mb = MEMORY_MB};
    for (int i = 1; i < argc; i += 2) {
        if (i + 1 < argc && strcmp(argv[i], "--pools") == 0)
            start.pools = argv[i + 1];
        else if (i + 1 < argc && strcmp(argv[i], "--memory") == 0)
            start.memory_mb = strtod(argv[i + 1], nullptr);
        else
            process_fail("usage: [--pools FOLDER] [--memory MB]");
    }
    if (!bench_is_brief())
        make_cgroup(&start);
    const struct supervised what = {.rounds = ROUNDS,
                                    .rounds_max = ROUNDS,
                                    .seconds_max = SECONDS_MAX,
                                    .run = measure,
                                    .context = &start};
    int status = supervise(&what, 1, argv);
    if (start.cgroup[0] != '\0' && rmdir(start.cgroup) != 0)
        process_fail("cannot remove %s: %s", start.cgroup, strerror(errno));
    return status;
}
