#include "tests/bench/job_watch.h"

#include <arpa/inet.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/base/json/json.h"
#include "node/base/memory.h"
#include "tests/bench/bench.h"
#include "tests/bench/node_bench_process.h"

#define PAUSE_MS   500
#define WAIT_S     60
#define TOKENS_MAX 200
#define PREV_SIZE  65

struct job_watch {
    uint16_t daemon_port;
    FILE *stratum;
    char prev[PREV_SIZE]; // the block of the last job
    pthread_t thread;
    atomic_bool is_stopping;
    struct job_waits waits;
};

static int connect_to(uint16_t port)
{
    const struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const struct timeval limit = {.tv_sec = WAIT_S};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) != 0 ||
        connect(fd, (const struct sockaddr *)&address, sizeof address) != 0)
        process_fail("cannot connect to port %u", port);
    return fd;
}

static void await_new_block(struct job_watch *watch)
{
    char *line = nullptr, prev[PREV_SIZE];
    size_t capacity = 0;
    for (bool is_new = false; !is_new;) {
        ssize_t size = getline(&line, &capacity, watch->stratum);
        if (size <= 0)
            process_fail("the miner got no job within %d s", WAIT_S);
        struct json *json = json_parse(line, (size_t)size, TOKENS_MAX);
        is_new = json != nullptr && strstr(line, "mining.notify") != nullptr &&
                 json_to_text(json_next(json_first(json_get(json_root(json), "params"))), prev,
                              sizeof prev) &&
                 strcmp(prev, watch->prev) != 0;
        json_free(json);
    }
    memcpy(watch->prev, prev, sizeof prev);
    free(line);
}

static void *run(void *context)
{
    static const char body[] = "{\"id\":1,\"method\":\"generate\",\"params\":[1]}";
    struct job_watch *watch = context;
    while (!watch->is_stopping) {
        int daemon = connect_to(watch->daemon_port);
        double begin_ns = bench_now_ns();
        dprintf(daemon, "POST / HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %zu\r\n\r\n%s",
                strlen(body), body);
        await_new_block(watch);
        double wait_ms = (bench_now_ns() - begin_ns) / 1e6;
        close(daemon);
        watch->waits.jobs++;
        if (wait_ms > watch->waits.longest_ms)
            watch->waits.longest_ms = wait_ms;
        process_wait_ms(PAUSE_MS);
    }
    return nullptr;
}

struct job_watch *job_watch_start(uint16_t stratum_port, uint16_t daemon_port, const char *user)
{
    struct job_watch *watch = memory_new(1, sizeof(*watch));
    int fd = connect_to(stratum_port);
    dprintf(fd,
            "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[]}\n"
            "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"%s\",\"x\"]}\n",
            user);
    watch->daemon_port = daemon_port;
    watch->stratum = fdopen(fd, "r");
    if (watch->stratum == nullptr)
        process_fail("cannot read from port %u", stratum_port);
    await_new_block(watch);
    if (pthread_create(&watch->thread, nullptr, run, watch) != 0)
        process_fail("cannot start a thread");
    return watch;
}

struct job_waits job_watch_stop(struct job_watch *watch)
{
    watch->is_stopping = true;
    pthread_join(watch->thread, nullptr);
    struct job_waits waits = watch->waits;
    fclose(watch->stratum);
    free(watch);
    return waits;
}
