#include "tests/bench/site_watchers.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include "tests/bench/site_load.h"
#include "tests/bench/web_bench_load.h"

#define PAGE_MS   1000
#define SCRAPE_MS 15000
#define READ_SIZE 65536

// Reads an answer of any size to its end.
static void read_answer(int fd, const char *path)
{
    char bytes[READ_SIZE];
    ssize_t size = recv(fd, bytes, 12, MSG_WAITALL);
    if (size != 12 || memcmp(bytes, "HTTP/1.1 200", 12) != 0)
        process_fail("%s: the node answers %.12s", path, size == 12 ? bytes : "nothing");
    while ((size = recv(fd, bytes, sizeof bytes, 0)) > 0)
        continue;
    if (size < 0)
        process_fail("%s: the answer breaks off", path);
    close(fd);
}

static int ask_document(uint16_t port, const char *name, const char *address)
{
    char path[256];
    const char *place = strchr(name, '@');
    int before = (int)(place == nullptr ? strlen(name) : (size_t)(place - name));
    snprintf(path, sizeof path, "/api/v1/%.*s%s%s", before, name, place == nullptr ? "" : address,
             place == nullptr ? "" : place + 1);
    return web_load_ask(port, path);
}

[[noreturn]] void site_watch_dashboard(uint16_t port)
{
    // @ stands for a payout address.
    static const char *const always[] = {"status",           "activity",
                                         "miners?limit=25",  "addresses?limit=25",
                                         "workers?limit=50", "notified?limit=3"};
    static const char *const in_turns[] = {
        "workers?sort=hashrate", "workers?sort=share", "workers?search=w77", "workers?from=9000",
        "miners?from=9000",      "template",           "addresses/@",        "connect?address=@",
        "activity?address=@",    "hashrate",           "miners?address=@",   "payouts"};
    char address[ADDRESS_SIZE_MAX], events[READ_SIZE];
    int stream = web_load_ask(port, "/api/v1/events");
    site_address(0, address);
    for (size_t turn = 0;; turn++) {
        const char *other = in_turns[turn % (sizeof in_turns / sizeof in_turns[0])];
        int asked[sizeof always / sizeof always[0]],
            other_asked = ask_document(port, other, address);
        for (size_t i = 0; i < sizeof always / sizeof always[0]; i++)
            asked[i] = ask_document(port, always[i], address);
        for (size_t i = 0; i < sizeof always / sizeof always[0]; i++)
            read_answer(asked[i], always[i]);
        read_answer(other_asked, other);
        process_wait_ms(PAGE_MS);
        ssize_t size;
        while ((size = recv(stream, events, sizeof events, MSG_DONTWAIT)) > 0)
            continue;
        if (size == 0 || errno != EAGAIN)
            process_fail("the node has ended the stream of events");
    }
}

[[noreturn]] void site_watch_metrics(uint16_t port)
{
    for (;;) {
        read_answer(web_load_ask(port, "/metrics"), "/metrics");
        read_answer(web_load_ask(port, "/metrics/workers"), "/metrics/workers");
        process_wait_ms(SCRAPE_MS);
    }
}

// False at the end of the connection.
static bool answer_message(int fd, volatile uint64_t *absent_count)
{
    static const char answer[] = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}";
    char text[READ_SIZE], title[64];
    snprintf(title, sizeof title, "%d workers have stopped mining", SITE_MINERS_PER_ADDRESS);
    size_t size = 0, whole = SIZE_MAX;
    while (size < whole) {
        ssize_t count = recv(fd, text + size, sizeof text - 1 - size, 0);
        if (count <= 0)
            return false;
        size += (size_t)count;
        text[size] = '\0';
        const char *body = strstr(text, "\r\n\r\n"), *length = strcasestr(text, "content-length:");
        if (body != nullptr && length != nullptr)
            whole = (size_t)(body + 4 - text) + strtoul(length + 15, nullptr, 10);
    }
    *absent_count += strstr(text, title) != nullptr;
    return send(fd, answer, sizeof answer - 1, MSG_NOSIGNAL) > 0;
}

[[noreturn]] static void serve_ntfy(uint16_t port, volatile uint64_t *absent_count)
{
    struct sockaddr_in address = {AF_INET, htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int listener = socket(AF_INET, SOCK_STREAM, 0), fd;
    if (bind(listener, (const struct sockaddr *)&address, sizeof address) != 0 ||
        listen(listener, 16) != 0)
        process_fail("the ntfy server cannot listen: %s", strerror(errno));
    while ((fd = accept(listener, nullptr, nullptr)) >= 0) {
        while (answer_message(fd, absent_count))
            continue;
        close(fd);
    }
    process_fail("the ntfy server cannot accept: %s", strerror(errno));
}

const volatile uint64_t *site_start_ntfy(uint16_t port, int *pid)
{
    void *shared =
        mmap(nullptr, sizeof(uint64_t), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED)
        process_fail("mmap: %s", strerror(errno));
    *pid = process_fork_bound();
    if (*pid == 0)
        serve_ntfy(port, shared);
    return shared;
}
