// Clients that never read, for benchmarks and end-to-end tests on loopback. On each interface of a
// node it opens many connections that request more data than the buffers hold and then stop
// reading. A connection closed by the node is opened again. Runs until it is killed or its time is
// over, then writes one line of JSON: the number of connections opened and closed by the node.
// Peers that do not read are part of bad_peer.
#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include "node/base/bytes.h"
#include "testnet/common/clock.h"
#include "node/base/memory.h"
#include "testnet/common/options.h"

#define STATUS_USAGE  2
#define CHANNELS_MAX  4
#define RECEIVE_BYTES 4096 // the smallest size that the system allows
#define TURN_MS       100
#define TURN_NS       (INT64_C(1000000) * TURN_MS)
#define AGAIN_TURNS   50 // turns between two attempts, spread over the connections

struct typed {
    uint64_t stratum, http, clients;
    const char *control, *user;
    double seconds;
};

#define FIELD(name) offsetof(struct typed, name)

static const struct option options[] = {
    {"stratum", OPTION_COUNT, FIELD(stratum), 1, 65535, "3333", nullptr, "PORT", "Stratum port"},
    {"user", OPTION_TEXT, FIELD(user), 0, 0, "", nullptr, "ADDRESS", "user name of the miners"},
    {"http", OPTION_COUNT, FIELD(http), 1, 65535, "8080", nullptr, "PORT",
     "port of the dashboard, for documents and for event streams"},
    {"control", OPTION_TEXT, FIELD(control), 0, 0, "control.sock", nullptr, "PATH",
     "control socket"},
    {"clients", OPTION_COUNT, FIELD(clients), 1, 1000, "200", nullptr, "N",
     "clients on each interface"},
    {"seconds", OPTION_NUMBER, FIELD(seconds), 0, 300, "300", nullptr, "N", "run time"},
};

static const struct option_set option_set = {
    .program = "unread_clients",
    .purpose = "Clients that never read, for benchmarks and tests on this machine.",
    .options = options,
    .count = sizeof options / sizeof options[0],
};

struct channel {
    struct sockaddr_storage address;
    socklen_t address_size;
    struct buffer words; // the bytes that each client sends
};

struct client {
    const struct channel *channel;
    uint64_t open_at; // turn of the next attempt
};

struct crowd {
    struct channel channels[CHANNELS_MAX];
    size_t channels_count;
    struct client *clients;
    struct pollfd *sockets; // of the clients; -1: not connected
    size_t count;
    uint64_t turn, opened, ended;
};

// Adds connections that send `first`, then `request` `count` times.
static void add_channel(struct crowd *crowd, const char *first, const char *request, size_t count)
{
    struct channel *channel = &crowd->channels[crowd->channels_count++];
    channel->words = buffer_init(1 << 16);
    write_text(&channel->words, first);
    for (size_t i = 0; i < count; i++)
        write_text(&channel->words, request);
}

static void set_port(struct crowd *crowd, uint64_t port)
{
    struct channel *channel = &crowd->channels[crowd->channels_count - 1];
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons((uint16_t)port),
                                        .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    memcpy(&channel->address, &address, sizeof address);
    channel->address_size = sizeof address;
}

static void set_path(struct crowd *crowd, const char *path)
{
    struct channel *channel = &crowd->channels[crowd->channels_count - 1];
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    snprintf(address.sun_path, sizeof address.sun_path, "%s", path);
    memcpy(&channel->address, &address, sizeof address);
    channel->address_size = sizeof address;
}

static void add_channels(struct crowd *crowd, const struct typed *typed)
{
    char login[512];
    snprintf(login, sizeof login,
             "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"unread/1\"]}\n"
             "{\"id\":2,\"method\":\"mining.authorize\",\"params\":[\"%.200s.unread\",\"x\"]}\n",
             typed->user);
    add_channel(crowd, login, "{\"id\":3,\"method\":\"mining.ping\",\"params\":[]}\n", 1000);
    set_port(crowd, typed->stratum);
    add_channel(crowd, "", "GET /api/v1/openapi.json HTTP/1.1\r\nHost: localhost\r\n\r\n", 9);
    set_port(crowd, typed->http);
    add_channel(crowd,
                "GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n"
                "Accept: text/event-stream\r\n\r\n",
                "", 0);
    set_port(crowd, typed->http);
    add_channel(crowd, "", "{\"command\":\"status\"}\n", 150);
    set_path(crowd, typed->control);
}

static void open_client(struct crowd *crowd, size_t i)
{
    struct client *client = &crowd->clients[i];
    const struct channel *channel = client->channel;
    int size = RECEIVE_BYTES;
    int fd = socket(channel->address.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    client->open_at = crowd->turn + AGAIN_TURNS;
    if (fd < 0)
        return;
    setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &size, sizeof size);
    if (connect(fd, (const struct sockaddr *)&channel->address, channel->address_size) != 0 ||
        send(fd, channel->words.data, channel->words.size, MSG_NOSIGNAL | MSG_DONTWAIT) < 0) {
        close(fd);
        return;
    }
    crowd->sockets[i].fd = fd;
    crowd->opened++;
}

static void take_turn(struct crowd *crowd)
{
    poll(crowd->sockets, crowd->count, 0);
    for (size_t i = 0; i < crowd->count; i++) {
        struct pollfd *socket = &crowd->sockets[i];
        if (socket->fd >= 0 && socket->revents != 0) {
            close(socket->fd);
            socket->fd = -1;
            crowd->ended++;
        }
        if (socket->fd < 0 && crowd->clients[i].open_at <= crowd->turn)
            open_client(crowd, i);
    }
    crowd->turn++;
}

static void gather(struct crowd *crowd, size_t clients)
{
    crowd->count = clients * crowd->channels_count;
    crowd->clients = memory_new(crowd->count, sizeof *crowd->clients);
    crowd->sockets = memory_new(crowd->count, sizeof *crowd->sockets);
    for (size_t i = 0; i < crowd->count; i++) {
        crowd->clients[i] =
            (struct client){.channel = &crowd->channels[i / clients], .open_at = i % AGAIN_TURNS};
        // Poll only for the end of the connection.
        crowd->sockets[i] = (struct pollfd){.fd = -1, .events = POLLRDHUP};
    }
}

static void scatter(struct crowd *crowd)
{
    for (size_t i = 0; i < crowd->count; i++) {
        if (crowd->sockets[i].fd >= 0)
            close(crowd->sockets[i].fd);
    }
    for (size_t i = 0; i < crowd->channels_count; i++)
        buffer_clear(&crowd->channels[i].words);
    free(crowd->clients);
    free(crowd->sockets);
}

int main(int argc, char **argv)
{
    struct typed typed = {};
    struct error error;
    if (options_parse(&option_set, argc, argv, &typed, &error) != OPTIONS_OK) {
        fprintf(stderr, "unread_clients: %s\n", error.text);
        return STATUS_USAGE;
    }
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        limit.rlim_cur = limit.rlim_max;
        setrlimit(RLIMIT_NOFILE, &limit);
    }
    // These clients represent other machines, so they use only idle processor time.
    setpriority(PRIO_PROCESS, 0, 19);
    struct crowd crowd = {.turn = 0};
    add_channels(&crowd, &typed);
    gather(&crowd, typed.clients);
    int64_t end_ns = clock_mono_ns() + (int64_t)(typed.seconds * 1e9);
    for (int64_t now_ns = clock_mono_ns(); now_ns < end_ns; now_ns = clock_mono_ns()) {
        take_turn(&crowd);
        int64_t left_ms = (now_ns + TURN_NS - clock_mono_ns()) / 1000000;
        poll(nullptr, 0, left_ms > 0 ? (int)left_ms : 0);
    }
    printf("{\"opened\":%" PRIu64 ",\"ended\":%" PRIu64 "}\n", crowd.opened, crowd.ended);
    scatter(&crowd);
    return EXIT_SUCCESS;
}
