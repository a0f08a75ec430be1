#include "tests/bench/node_bench_tap.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "tests/bench/bench.h"
#include "tests/bench/node_bench_process.h"

#define READ_SIZE    262144
#define TEMPLATE_MIN 1000000 // bytes; no other answer is so long

enum end { SERVER, DAEMON, ENDS };

struct pair {
    struct pollfd ends[ENDS];
    struct tap *tap;
    size_t answer_size; // since the last request
    double answer_ns;
};

static void note_answer(struct pair *pair, size_t size)
{
    double none = 0;
    if (pair->answer_size == 0)
        pair->answer_ns = bench_now_ns();
    if (pair->answer_size < TEMPLATE_MIN && pair->answer_size + size >= TEMPLATE_MIN)
        atomic_compare_exchange_strong(&pair->tap->template_ns, &none, pair->answer_ns);
    pair->answer_size += size;
    while (pair->answer_size >= TEMPLATE_MIN && pair->tap->holds_templates)
        process_wait_ms(1);
}

// False if either end has closed.
static bool forward(struct pair *pair, enum end from)
{
    char data[READ_SIZE];
    ssize_t size = recv(pair->ends[from].fd, data, sizeof data, 0);
    if (size <= 0)
        return false;
    if (from == DAEMON)
        note_answer(pair, (size_t)size);
    else
        pair->answer_size = 0;
    int to = pair->ends[from == DAEMON ? SERVER : DAEMON].fd;
    return send(to, data, (size_t)size, MSG_NOSIGNAL) == size;
}

static void *serve_pair(void *context)
{
    struct pair *pair = context;
    int yes = 1;
    for (size_t i = 0; i < ENDS; i++)
        setsockopt(pair->ends[i].fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    while (poll(pair->ends, ENDS, -1) > 0 &&
           forward(pair, pair->ends[DAEMON].revents != 0 ? DAEMON : SERVER))
        continue;
    for (size_t i = 0; i < ENDS; i++)
        close(pair->ends[i].fd);
    free(pair);
    return nullptr;
}

[[noreturn]] static void serve(int listener, uint16_t daemon_port, struct tap *tap)
{
    for (;;) {
        pthread_t thread;
        struct pair *pair = memory_new(1, sizeof *pair);
        pair->tap = tap;
        pair->ends[SERVER] = (struct pollfd){accept(listener, nullptr, nullptr), POLLIN, 0};
        pair->ends[DAEMON] = (struct pollfd){process_connect(daemon_port), POLLIN, 0};
        if (pair->ends[SERVER].fd < 0 || pair->ends[DAEMON].fd < 0 ||
            pthread_create(&thread, nullptr, serve_pair, pair) != 0)
            process_fail("a connection to the full node cannot be forwarded");
        pthread_detach(thread);
    }
}

struct tap *tap_start(uint16_t daemon_port)
{
    struct tap *tap =
        mmap(nullptr, sizeof *tap, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    int listener = tap != MAP_FAILED ? process_bind(&tap->port) : -1;
    if (listener < 0 || listen(listener, SOMAXCONN) != 0)
        process_fail("the tap cannot start");
    if (process_fork_bound() == 0)
        serve(listener, daemon_port, tap);
    close(listener);
    return tap;
}
