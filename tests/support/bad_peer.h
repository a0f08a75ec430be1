// A hostile program for benchmarks and end-to-end tests. It connects to a node over loopback,
// misbehaves in one of the ways below for a limited time, and prints a line of JSON with what it
// did and how the node reacted. It completes the handshake with an identity of its own, and uses
// only addresses in 127.0.0.0/8.
#ifndef SHOAL_TESTS_SUPPORT_BAD_PEER_H
#define SHOAL_TESTS_SUPPORT_BAD_PEER_H

#include <netinet/in.h>
#include <stddef.h>
#include <stdint.h>
#include "dht/transport/identity.h"
#include "node/base/env.h"

enum bad_way {
    BAD_GREET, // completes the handshake, then does nothing
    BAD_JUNK,  // a member that announces impossible ids
    BAD_FORGE, // a member that alters the shares it receives and relays them
    BAD_DEAF,  // a member that requests much and reads nothing
    BAD_WAYS_COUNT
};

struct bad_tally {
    uint64_t connections;    // opened
    uint64_t refused;        // of these, closed before any data was received
    uint64_t handshakes;     // completed: a frame was received
    uint64_t bans;           // BYE messages with the reason "banned"
    uint64_t messages;       // sent
    uint64_t bytes_sent;     // accepted by the system
    uint64_t bytes_received; // of all kinds
};

struct bad_peer {
    enum bad_way way;
    struct sockaddr_in victim;
    struct transport_key key; // public key of the victim
    struct membership membership;
    const struct env *env;
    uint64_t rate;
    uint64_t members;   // parallel connections
    uint64_t addresses; // number of source addresses, used in turn
    uint64_t dials;
    int64_t end_ns;
    struct bad_tally tally;
};

// False when the time is over.
bool bad_peer_goes_on(const struct bad_peer *peer);
// Connects from the next source address; -1 if refused. Non-blocking.
int bad_peer_dial(struct bad_peer *peer);
// Sends as much as the system accepts; -1 if the connection is closed.
long bad_peer_send(struct bad_peer *peer, int fd, const void *data, size_t size);
// Receives into `data`; 0 if there is nothing, -1 if the connection is closed.
long bad_peer_receive(struct bad_peer *peer, int fd, void *data, size_t size);
// Waits until fd is readable, or writable if requested, for at most this time.
void bad_peer_wait(int fd, bool wants_to_write, int ms);

// bad_peer_member.c: misbehaves, with a new connection after each that ended.
void bad_peer_member(struct bad_peer *peer);

#endif
