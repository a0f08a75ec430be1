// Many small calls to one daemon, sent as one JSON-RPC batch. Daemons without batches get single
// calls, a few in parallel. Replies are delivered one by one, in any order, then `ended` is called.
#ifndef SHOAL_NODE_IO_DAEMON_MANY_H
#define SHOAL_NODE_IO_DAEMON_MANY_H

#include "node/base/error.h"
#include "node/io/daemon/daemon.h"

#define MANY_SLOTS     4
#define MANY_CALLS_MAX 256

struct many;

// One pending HTTP request with the body that it borrows.
struct many_slot {
    struct many *many;
    struct daemon_call call;
    struct buffer body;
    size_t index; // number of the call, if it is sent singly
};

struct many_spec {
    struct daemon_client *client;
    bool *has_batch; // the daemon's flag; set to false if it does not support batches
    size_t count;    // at most MANY_CALLS_MAX
    int64_t timeout_ms;
    // Writes call i with the id i.
    void (*write)(void *context, size_t i, struct json_writer *writer);
    // Receives the reply to call i, which may be an error reply. Returning false ends the run with
    // `ended`.
    bool (*take)(void *context, size_t i, const struct rpc_reply *reply);
    // Called once, after the last reply (error is nullptr) or at the first failure. `many` can then
    // be used again.
    void (*ended)(void *context, const char *error);
    void *context;
};

struct many {
    struct many_spec spec;
    struct many_slot slots[MANY_SLOTS];
    size_t next;  // next single call to send
    size_t taken; // replies so far
    bool is_seen[MANY_CALLS_MAX];
    bool is_running;
};

void many_init(struct many *many);
// `many` must not be running. False with a message in `error` if no call could be started; no
// callback follows then.
bool many_start(struct many *many, const struct many_spec *spec, struct error *error);
void many_cancel(struct many *many); // `ended` is not called
void many_clear(struct many *many);  // cancels and frees

#endif
