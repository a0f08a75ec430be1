// A listener and a client on one loop, with a record of the events on each side.
#ifndef SHOAL_TESTS_UNIT_NODE_IO_NET_TCP_PAIR_H
#define SHOAL_TESTS_UNIT_NODE_IO_NET_TCP_PAIR_H

#include <stddef.h>
#include <stdint.h>
#include "node/io/net/tcp.h"

// One end of a connection, or both ends of several.
struct side {
    struct tcp_pair *pair;
    struct net_connection *connection;
    uint8_t *in;
    size_t in_size;
    size_t sent;       // of a large transfer
    size_t send_total; // 0 = none
    int connected_count;
    int drained_count;
    int closed_count;
    char reason[128];
};

struct tcp_pair {
    struct net_loop *loop;
    struct log *log;
    struct net_listener *listener;
    struct side client;
    struct side server;
    const struct net_connection_events *server_events;
    struct side *stop_when_closed; // the run ends when this side closes
    size_t stop_when_received;     // the run ends when the client has this many bytes; 0: never
    size_t accepted_count;
    bool is_echo;
    bool resets_accepted;
    char socket_path[64];
};

// Listens on the address with a limit of 1 MiB of unsent bytes. The test fails if it runs for more
// than some seconds.
void tcp_pair_init(struct tcp_pair *pair, const char *address, size_t connections_max);
void tcp_pair_clear(struct tcp_pair *pair);
void tcp_pair_run_for(struct tcp_pair *pair, int64_t ms);
void tcp_pair_connect(struct tcp_pair *pair, const char *host, uint16_t port);
// For listeners that a test creates itself.
void tcp_pair_accept(void *context, struct net_connection *connection);
// Connects and exchanges five bytes.
void tcp_pair_echo(struct tcp_pair *pair, const char *host, uint16_t port);
// Records all events.
extern const struct net_connection_events side_events;
// A plain blocking socket, to see the bytes on the wire.
int plain_client(uint16_t port);
// Closes it with a reset.
void plain_reset(int client);

#endif
