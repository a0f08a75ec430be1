// What a new node costs that fetches a long chain from another over loopback, in a pool with the
// default grains and in one with 120 a link: time, and memory.
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/coin/pow/sha256.h"
#include "tests/bench/bench.h"
#include "tests/bench/grown_pool.h"
#include "tests/bench/life_nodes.h"
#include "tests/bench/supervise.h"

#define SECONDS_MAX 600
#define LINKS       20000
#define MANY_GRAINS 120
#define MANY_LINKS  5000

#define PIECE      65536
#define SHARE_SIZE 700 // about what a share has

#define SYNC_BAR_S    60
#define MEMORY_BAR_MB 250

// The baseline: the same bytes through a connection, and a double hash over each share's worth.

_Noreturn static void send_bytes(int fd, uint64_t bytes)
{
    static uint8_t piece[PIECE];
    while (bytes > 0) {
        ssize_t sent = send(fd, piece, bytes < PIECE ? (size_t)bytes : PIECE, MSG_NOSIGNAL);
        if (sent <= 0)
            _exit(1);
        bytes -= (uint64_t)sent;
    }
    _exit(0);
}

// Both ends of a TCP connection over loopback.
static void connect_pair(int ends[2])
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    ends[0] = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (listener < 0 || ends[0] < 0 ||
        bind(listener, (const struct sockaddr *)&address, size) != 0 || listen(listener, 1) != 0 ||
        getsockname(listener, (struct sockaddr *)&address, &size) != 0 ||
        connect(ends[0], (const struct sockaddr *)&address, size) != 0 ||
        (ends[1] = accept(listener, NULL, NULL)) < 0)
        process_fail("no connection over loopback: %s", strerror(errno));
    close(listener);
}

static double copy_s(uint64_t bytes)
{
    static uint8_t piece[PIECE];
    int ends[2];
    struct hash256 hash;
    connect_pair(ends);
    double begin = bench_now_ns();
    fflush(NULL);
    pid_t pid = fork();
    if (pid < 0)
        process_fail("fork: %s", strerror(errno));
    if (pid == 0)
        send_bytes(ends[0], bytes);
    close(ends[0]);
    uint64_t got_all = 0;
    ssize_t got;
    while ((got = recv(ends[1], piece, sizeof piece, MSG_WAITALL)) > 0) {
        got_all += (uint64_t)got;
        for (size_t at = 0; at < (size_t)got; at += SHARE_SIZE)
            sha256d(piece + at, (size_t)got - at < SHARE_SIZE ? (size_t)got - at : SHARE_SIZE,
                    &hash);
    }
    double passed = (bench_now_ns() - begin) / 1e9;
    close(ends[1]);
    process_stop(pid);
    if (got_all != bytes)
        process_fail("only %llu of %llu bytes came through", (unsigned long long)got_all,
                     (unsigned long long)bytes);
    return passed;
}

static void measure(struct bench *bench, const char *folder, const struct grown_spec *spec)
{
    char grown[PROCESS_PATH_SIZE], what[64];
    struct life_scene scene;
    struct pool pool;
    snprintf(grown, sizeof grown, "%s/pool-%u", folder, spec->links);
    grown_pool_make(spec, grown);
    grown_pool_read(grown, &pool);
    life_open(&scene, grown, folder);
    life_catch_up(&scene, 0);
    const struct life_node *node = &scene.other;
    snprintf(what, sizeof what, "a new node syncs %u links of %u grains", spec->links,
             pool.grains_per_link);
    bench_row_print(bench,
                    &(struct bench_row){.what = what,
                                        .unit = "s",
                                        .ours = node->seconds,
                                        .baseline_name = "the same bytes, hashed",
                                        .baseline = copy_s((uint64_t)(node->fetched_mb * 1e6)),
                                        .most = SYNC_BAR_S});
    bench_row_print(bench, &(struct bench_row){.what = "own memory of that node at its highest",
                                               .unit = "MB",
                                               .ours = node->memory_mb,
                                               .most = MEMORY_BAR_MB});
    printf("sync: %.0f MB fetched, %.1f s of CPU of the new node\n", node->fetched_mb, node->cpu_s);
    life_close(&scene);
}

static int measure_all(struct bench *bench, const char *folder)
{
    measure(bench, folder, &(struct grown_spec){.links = LINKS});
    measure(bench, folder, &(struct grown_spec){.links = MANY_LINKS, .grains = MANY_GRAINS});
    return bench_finish(bench);
}

int main(int argc, char **argv)
{
    const struct supervised what = {1, BENCH_ROUNDS_MAX, SECONDS_MAX, measure_all, NULL};
    return supervise(&what, argc, argv);
}
