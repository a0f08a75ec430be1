// Byte streams over TCP and unix sockets: listeners and connections, with TCP_NODELAY and a bounded
// queue of unsent bytes. All connections share one read buffer, so an idle one costs less than 1
// KB. Does not interpret the bytes. Addresses are IP literals: "0.0.0.0:3333", "[::1]:3333" or
// "unix:/run/shoal.sock".
#ifndef SHOAL_NODE_IO_NET_TCP_H
#define SHOAL_NODE_IO_NET_TCP_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/error.h"
#include "node/base/addresses/ip.h"
#include "node/base/telemetry/log.h"
#include "node/io/net/loop.h"

struct net_address {
    struct ip ip;
    uint16_t port;
    bool is_unix; // ip and port are zero
};

#define NET_ADDRESS_TEXT_SIZE IP_PORT_TEXT_SIZE
// "1.2.3.4:5", "[::1]:5" or "unix".
void net_address_to_text(const struct net_address *address, char out[NET_ADDRESS_TEXT_SIZE]);
// True if IP address and port are the same.
bool net_address_equal(const struct net_address *a, const struct net_address *b);

struct net_connection;

// Events of a connection. They never come from inside a call of the functions below.
struct net_connection_events {
    // Only for net_connect: the connection is established. May be nullptr for accepted connections.
    void (*connected)(void *context, struct net_connection *connection);
    // Bytes arrived; `data` is borrowed until return.
    void (*received)(void *context, struct net_connection *connection, const uint8_t *data,
                     size_t size);
    // All queued bytes have been passed to the kernel; not called if nothing was queued. May be
    // nullptr.
    void (*drained)(void *context, struct net_connection *connection);
    // The last event, exactly once for every connection, whichever side closed it and also if
    // connecting failed. `reason` is a short text for the log. The connection is freed after
    // return.
    void (*closed)(void *context, struct net_connection *connection, const char *reason);
};

struct net_listener;

struct net_listen_options {
    const char *address;
    bool is_ipv6_only; // "[::]" leaves the IPv4 addresses of this port free for another listener
    // Accept only load balancers that send a PROXY header. `accepted` is called after the header,
    // and the peer's address is the one in the header.
    bool is_proxied;
    // 0 = no limit; further connections are reset at once and counted.
    size_t connections_max;
    // A connection with more unsent bytes is reset; 0 = 64 KiB.
    size_t send_bytes_max;
    // For thousands of clients that connect at once: a turn of the loop serves only some of the new
    // connections, so that they do not delay the preferred ones. If open files run out, such a
    // listener refuses connections before the others do.
    bool is_patient;
    // Must call net_connection_begin or net_connection_reset.
    void (*accepted)(void *context, struct net_connection *connection);
    // Reports a connection that the listener resets for lack of descriptors. May be nullptr.
    void (*starved)(void *context, const struct net_connection *connection);
    void *context;
    struct log *log; // not nullptr; a lack of file descriptors is logged once each time it begins
};

// nullptr with a message in `error` that contains the address, the problem and what to do. A unix
// socket gets mode 0600; a socket left by a crashed process is replaced, any other file is not.
// Port 0 selects a free port.
struct net_listener *net_listener_open(struct net_loop *loop,
                                       const struct net_listen_options *options,
                                       struct error *error);
// Stops accepting; existing connections stay open. Removes the file of a unix socket.
void net_listener_close(struct net_listener *listener);
// Connections that the system keeps for a listener until they are accepted (net.core.somaxconn).
size_t net_backlog_max(void);
// True if so many further files fit below the limit of a patient listener, or with `is_demoted`
// below that of a demoted connection.
bool net_has_spare_files(const struct net_loop *loop, size_t count, bool is_demoted);
enum ip_family net_listener_family(const struct net_listener *listener);
uint16_t net_listener_port(const struct net_listener *listener);
uint64_t net_listener_refused_count(const struct net_listener *listener); // above a limit

// Continues a connection that another process has accepted on this listener (node/mining/upgrade),
// as if `accepted` had been called for it. Takes the socket. nullptr on failure.
struct net_connection *net_listener_adopt(struct net_listener *listener, int descriptor,
                                          const struct net_address *peer);
const struct net_listener *net_connection_listener(const struct net_connection *connection);
// The socket, to pass it to another process. -1 if the connection is closing, or
// has bytes that were not sent or not passed to its owner.
int net_connection_descriptor(struct net_connection *connection);

// Starts an accepted connection: its events go to `events` (borrowed, usually a constant table)
// with `context`.
void net_connection_begin(struct net_connection *connection,
                          const struct net_connection_events *events, void *context);
// Serves the connection before the new ones of a patient listener.
void net_connection_prefer(struct net_connection *connection);
// Serves the connection like a new one of a patient listener. Returns false if its descriptor is in
// the upper half of the process's limit, which demoted connections should leave to others.
bool net_connection_demote(struct net_connection *connection);
// Passes an open connection to another owner: all later events go to `events` with `context`.
void net_connection_hand_over(struct net_connection *connection,
                              const struct net_connection_events *events, void *context);

// The other end of an outbound connection. On a loop with a proxy, it selects the route (proxy.h).
enum net_party {
    NET_PARTY_STRANGER, // a peer or a fall-back pool: always through the proxy
    NET_PARTY_OWN,      // a receiver, collector or device: direct if its host is private
    NET_PARTY_DAEMON,   // a coin daemon, or another service that the node needs: direct
};

struct net_connect_options {
    // IP literal, or "unix:/path" (port is ignored). Through a proxy also a name, which it
    // resolves.
    const char *host;
    uint16_t port;
    enum net_party party;
    int64_t timeout_ms;    // 0 = 10 s
    size_t send_bytes_max; // as in net_listen_options
    // Connect from the address and port of this TCP listener, which has the family of `host`. A
    // second node still cannot listen there. nullptr, or if the system refuses: from any port.
    const struct net_listener *from;
};
// Connects. The first event is `connected`, or `closed` if it fails.
struct net_connection *net_connect(struct net_loop *loop, const struct net_connect_options *options,
                                   const struct net_connection_events *events, void *context);

#define NET_WRITE_OVERFLOW SIZE_MAX
// Sends bytes; copies those that the kernel does not accept at once. Returns the number of bytes
// still queued, including earlier writes. 0 means that the kernel has all of them, or that the peer
// has disconnected and `closed` follows after its last data. NET_WRITE_OVERFLOW: the queue would
// exceed send_bytes_max; the connection is reset and `closed` follows. Writing after close or reset
// does nothing and returns 0. The count may leave out a deferred write (writers.h).
size_t net_connection_write(struct net_connection *connection, const void *data, size_t size);
size_t net_connection_queued(const struct net_connection *connection);
// Sends queued bytes, then closes the connection so that the peer can read all of them (at most 3
// s). `closed` follows, no other event.
void net_connection_close(struct net_connection *connection);
// Closes the connection at once and drops queued bytes. `closed` follows, no other event.
void net_connection_reset(struct net_connection *connection);
// While paused, nothing is received, and the peer's data waits in the kernel. A close by the peer
// is noticed after resuming.
void net_connection_pause(struct net_connection *connection, bool is_paused);
// True once it is closed, reset or has failed, so that only `closed` follows.
bool net_connection_is_ending(const struct net_connection *connection);
// True if net_connection_close or net_connection_reset has ended it.
bool net_connection_was_closed_here(const struct net_connection *connection);
// For net_connect: valid after `connected`, and the address of the proxy if there is one.
const struct net_address *net_connection_peer(const struct net_connection *connection);
// True if a load balancer has passed it on, which also reports the peer's address.
bool net_connection_is_proxied(const struct net_connection *connection);

#endif
