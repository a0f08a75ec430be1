#include "tests/bench/flooder.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>
#include "testnet/common/clock.h"
#include "testnet/common/random.h"
#include "testnet/miner/client.h"
#include "testnet/miner/stats.h"
#include "tests/bench/node_bench_process.h"

#define SUBMITS  3900
#define PAUSE_MS 10 // between connections

static bool connect_to(int fd, uint16_t port)
{
    const struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    return connect(fd, (const struct sockaddr *)&address, sizeof address) == 0;
}

static void print_message(void *, const char *)
{
}

static int64_t now_us(void)
{
    return clock_mono_ns() / 1000;
}

static bool send_output(int fd, struct miner_client *client)
{
    struct buffer *output = miner_client_output(client);
    ssize_t sent = send(fd, output->data, output->size, MSG_NOSIGNAL);
    bool is_sent = sent == (ssize_t)output->size;
    buffer_reset(output);
    return is_sent;
}

static bool receive(int fd, struct miner_client *client)
{
    char bytes[65536];
    ssize_t size = recv(fd, bytes, sizeof bytes, 0);
    return size > 0 && miner_client_receive(client, bytes, (size_t)size, now_us());
}

static bool log_in(int fd, struct miner_client *client)
{
    while (!miner_client_has_work(client)) {
        if (!send_output(fd, client) || !receive(fd, client))
            return false;
    }
    return true;
}

static void flood_once(int fd, struct miner_client *client)
{
    struct client_task task;
    if (!log_in(fd, client) || !miner_client_take(client, SUBMITS, &task))
        return;
    for (uint32_t i = 0; i < SUBMITS; i++) {
        const struct scan_hit hit = {.nonce = i, .hash = {{0xff}}}; // of no difficulty
        miner_client_found(client, &task, &hit, now_us());
    }
    while (send_output(fd, client) && receive(fd, client))
        continue;
}

[[noreturn]] static void flood(uint16_t port, bool is_v2)
{
    const struct miner_settings settings = {
        .users = {{"bcrt1qwjrgsg0ha6qrwqvxyaannl7ls7wwrlpvwdk7k7.flood"}, 1},
        .pools = {.list = {{.is_v2 = is_v2}}, .count = 1},
        .password = "x",
        .agent = "flooder/1",
        .connections = 1,
        .channels = 1,
        .version_mask = 0x1fffe000};
    const struct env env = {.random = random_system};
    struct stats stats = {};
    const struct client_config config = {
        .settings = &settings, .env = &env, .stats = &stats, .print = print_message};
    struct miner_client *client = miner_client_new(&config, 0);
    setpriority(PRIO_PROCESS, 0, 19); // it stands for another machine
    for (;;) {
        int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
        if (connect_to(fd, port)) {
            miner_client_begin(client, &settings.pools.list[0], clock_now().wall, now_us());
            flood_once(fd, client);
        }
        close(fd);
        process_wait_ms(PAUSE_MS);
    }
}

void flood_v1(uint16_t port)
{
    flood(port, false);
}

void flood_v2(uint16_t port)
{
    flood(port, true);
}

// Reads answers and sends lines until the server resets the connection.
static void pour(int fd, const char *lines, size_t size)
{
    static char answers[65536];
    struct pollfd wait = {.fd = fd, .events = POLLIN | POLLOUT};
    size_t sent = 0;
    for (;;) {
        ssize_t received;
        while ((received = recv(fd, answers, sizeof answers, MSG_DONTWAIT)) > 0)
            continue;
        if (received == 0) // poll would report the end again and again
            wait.events = POLLOUT;
        ssize_t done = send(fd, lines + sent, size - sent, MSG_DONTWAIT | MSG_NOSIGNAL);
        if (done < 0 && errno != EAGAIN)
            return;
        sent = (sent + (done < 0 ? 0 : (size_t)done)) % size;
        poll(&wait, 1, PAUSE_MS);
    }
}

void flood_lines(uint16_t port)
{
    static const char line[] = "{\"id\":1,\"method\":\"mining.submit\",\"params\":[\"flood\",\"0\","
                               "\"00000000\",\"00000000\",\"00000000\"]}\n";
    static char lines[512 * (sizeof line - 1)];
    for (size_t i = 0; i < sizeof lines; i += sizeof line - 1)
        memcpy(lines + i, line, sizeof line - 1);
    setpriority(PRIO_PROCESS, 0, 19); // it stands for another machine
    for (;;) {
        int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
        if (connect_to(fd, port))
            pour(fd, lines, sizeof lines);
        close(fd);
        process_wait_ms(PAUSE_MS);
    }
}
