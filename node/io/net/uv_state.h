// The loop and its connections as libuv has them. For the files of node/io/net, and for those of
// node/io/http that put the sockets of libcurl and libmicrohttpd on the loop. Other layers use
// loop.h and tcp.h.
#ifndef SHOAL_NODE_IO_NET_UV_STATE_H
#define SHOAL_NODE_IO_NET_UV_STATE_H

#include <sys/queue.h>
#include <uv.h>
#include "node/base/error.h"
#include "node/io/net/loop.h"
#include "node/io/net/proxy.h"
#include "node/io/net/tcp.h"
#include "node/io/net/turn.h"

#define NET_READ_SIZE 65536

struct net_signals {
    uv_signal_t handles[3];
    net_signal_caught *caught;
    void *context;
};

// An epoll set of connections from listeners with is_patient (tcp.h).
struct net_readers {
    int epoll;
    int watched; // polled by libuv: `epoll`, or an outer epoll set that can mute it
    size_t count;
    uv_poll_t poll;
    uv_poll_cb ready; // nullptr: not open
};

// See turn.c.
struct net_turn {
    struct net_readers preferred, others;
    uv_timer_t pause;  // pause between two batches
    bool has_accepted; // a patient connection was accepted in this turn
    bool are_others_ready;
    bool is_in_batch;
    size_t batch_bytes; // in this turn
    net_batch_ended *batch_ended;
    void *batch_context;
};

struct net_loop {
    uv_loop_t uv;
    uv_prepare_t turn_end;
    net_turn_ended *turn_ended;
    void *turn_context;
    struct net_signals signals;
    bool has_signals;
    struct now now;
    bool is_running; // in net_loop_run
    bool is_firing;  // timer callbacks are running
    // Timers started by these callbacks; they fire in the next turn
    struct net_timer *overdue;
    uv_idle_t next_turn;                     // active while timers wait for the next turn
    LIST_HEAD(, net_connection) connections; // all; closed by net_loop_free
    struct net_turn turn;
    // For writers.c
    struct net_writers *writers; // nullptr until they are needed
    size_t cores_reserved;       // by awaited tasks of lanes with reserves_cores
    size_t cores;                // granted to the process
    struct mono_time cores_until;
    bool is_deferring;
    struct net_proxy proxy;
    uint8_t read_buffer[NET_READ_SIZE];
};

enum connection_state {
    CONNECTION_DIALING,
    CONNECTION_OPEN,
    CONNECTION_CLOSING, // sending queued bytes, then waiting for the peer to read them
    CONNECTION_GONE,    // the handle is being closed
};

// One connection. Its size counts for every idle miner.
struct net_connection {
    union {
        uv_handle_t handle;
        uv_stream_t stream;
        uv_tcp_t tcp;
        uv_pipe_t pipe;
    } uv;
    struct net_loop *loop;
    LIST_ENTRY(net_connection) list_entry;
    const struct net_connection_events *events; // nullptr before net_connection_begin
    void *context;
    struct net_listener *listener; // nullptr for an outbound connection
    struct net_timer *linger;      // only while closing
    const char *reason;
    size_t send_bytes_max;
    struct net_address peer;
    enum connection_state state;
    uint32_t discarded_bytes; // while closing
    bool has_peer_ended;
    bool was_closed_here;
    bool is_behind; // bytes are queued: `drained` follows
    bool is_reading;
    bool was_full; // has filled the read buffer in this turn
    // For turn.c
    bool is_patient;   // see net_listen_options
    bool is_preferred; // see net_connection_prefer
    int descriptor;
    struct net_readers *readers; // its epoll set; nullptr: none
    // For writers.c
    uint64_t deferred;   // the number of its deferred write, counted from 1; 0: none
    uint32_t unreported; // bytes of that write that were queued; 0 again after `drained`
};

// loop.c. For uv_close: frees the struct that handle->data points to.
void net_handle_free(uv_handle_t *handle);
// Sets whether this wake-up alone keeps net_loop_run running. The default is true.
void net_wake_keep_loop(struct net_wake *wake, bool keeps);

// turn.c. Returns 0 or an error of libuv; net_turn_close follows in both cases.
int net_turn_open(struct net_loop *loop);
void net_turn_close(struct net_loop *loop);
// Reads some of the connections that are not preferred.
void net_turn_end(struct net_loop *loop);
// True for the first patient connection that asks in this turn.
bool net_turn_may_accept(struct net_loop *loop);
// Reads a patient connection from now on, among the preferred ones or the others. Returns 0 or an
// error of libuv.
int net_turn_join(struct net_connection *connection);
void net_turn_leave(struct net_connection *connection); // does nothing unless it has joined

// writers.c. Copies the bytes for an idle connection. False if the caller must write them itself.
bool net_writers_defer(struct net_connection *connection, const void *data, size_t size);
// Completes the connection's deferred write, if it has one. That may end the connection. No other
// thread uses its descriptor afterwards.
void net_writers_complete(struct net_connection *connection);
void net_writers_free(struct net_writers *writers); // nullptr is allowed

// tcp.c, for listener.c and dial.c. Creates a connection that is linked into the loop, with its
// handle not initialised.
struct net_connection *net_connection_new(struct net_loop *loop, size_t send_bytes_max);
// Options of every TCP connection. Accepted sockets inherit them from the listening one.
void net_tcp_set_options(uv_tcp_t *tcp);
// Ends the connection once sent data or a keep-alive has had no answer for a minute. A machine that
// lost power does not close its connections, and the kernel would try for a quarter of an hour.
void net_tcp_limit_silence(int descriptor);
// Returns the number of bytes that the kernel has accepted, or an error of libuv. Thread-safe.
int net_tcp_send(int descriptor, const void *data, size_t size);
// Reads the peer's address. False if there is none, because the connection was reset before it was
// accepted.
bool net_connection_open(struct net_connection *connection);
// Detaches the socket of an accepted connection that has not begun. The caller owns the socket; -1
// on failure.
int net_connection_release(struct net_connection *connection);
// Takes over a connected socket, whose connection has not begun. On failure closes it and returns
// nullptr.
struct net_connection *net_connection_of_socket(struct net_loop *loop, int descriptor,
                                                size_t send_bytes_max);
// Call it when is_patient or is_preferred has changed.
void net_connection_regroup(struct net_connection *connection);
// The peer has ended its stream: lets the owner of the present batch answer what it has deferred
// (turn.h). That may close the connection.
void net_connection_settle(const struct net_connection *connection);
// Processes what was read: bytes, or the end of the connection if size is negative.
void net_connection_deliver(struct net_connection *connection, const uint8_t *data, ssize_t size);
// Acts on the result of net_tcp_send for these bytes: queues the rest, or ends the connection.
// Returns what net_connection_write does.
size_t net_connection_finish_write(struct net_connection *connection, const uint8_t *data,
                                   size_t size, int result);
// Closes the handle at once. `closed` follows with this reason, unless an earlier one is set.
void net_connection_fail(struct net_connection *connection, const char *reason);
// listener.c: called when one of its connections is freed.
void net_listener_forget(struct net_listener *listener);
// A new socket that is bound to the listener's address and port, to connect from. -1 on failure.
int net_listener_share_port(const struct net_listener *listener);
// Passes an accepted connection to the owner of the listener.
void net_listener_hand_on(struct net_connection *connection);
// Resets a connection without a valid PROXY header on a listener that requires one.
void net_listener_refuse_source(struct net_connection *connection, const char *reason);
// proxied.c: reads the PROXY header of an accepted connection, then passes the connection on.
void net_proxied_begin(struct net_connection *connection);

// unix_socket.c. Binds a new socket to this path, which has at most 107 characters. Returns 0 and
// the socket, or an error of libuv: UV_ETIMEDOUT if the disk does not respond.
int net_unix_bind(const struct net_loop *loop, const char *path, int *descriptor);
void net_unix_remove(const char *path);

// For data that libuv only reads, although its type allows writing.
static inline uv_buf_t net_borrow(const void *data, size_t size)
{
    union {
        const void *from;
        void *to;
    } cast = {.from = data};
    return uv_buf_init(cast.to, (unsigned)size);
}

// address.c
struct net_target {
    struct sockaddr_storage address;
    const char *path;   // of a unix socket; nullptr for TCP
    bool is_any_family; // "*": IPv6, or IPv4 if there is no IPv6
};
bool net_target_parse(const char *text, struct net_target *target);
void net_address_from_socket(const struct sockaddr *from, struct net_address *to);
// False for the address of a unix socket.
bool net_address_to_socket(const struct net_address *from, struct sockaddr_storage *to);
// Describes why a socket cannot "listen on" this address, or "receive datagrams on" it.
void net_describe_error(struct error *error, const char *what, const char *address, int code);

#endif
