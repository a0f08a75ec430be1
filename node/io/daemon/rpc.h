// JSON-RPC codec for coin daemons. Writes calls in the 1.0 form, which all daemons accept; reads
// replies in the 1.0 and the 2.0 form. It sends nothing and does not depend on any method.
#ifndef SHOAL_NODE_IO_DAEMON_RPC_H
#define SHOAL_NODE_IO_DAEMON_RPC_H

#include <stdint.h>
#include "node/base/json/json.h"

// Writes {"jsonrpc":"1.0","id":..,"method":..,"params":[ ; the caller writes the parameters without
// names and ends the call. For a batch, the caller puts the calls into a JSON array.
void rpc_begin_call(struct json_writer *writer, uint64_t id, const char *method);
void rpc_end_call(struct json_writer *writer);

// Error codes common to all daemons.
#define RPC_METHOD_NOT_FOUND  (-32601)
#define RPC_INVALID_PARAMETER (-8)
#define RPC_NOT_CONNECTED     (-9)
#define RPC_STILL_SYNCING     (-10)
#define RPC_DECODE_FAILED     (-22)
#define RPC_WARMING_UP        (-28)
#define RPC_EXPIRED           (-100) // Bitcoin Cash Node only
#define RPC_KNOTS_EXPIRED     (-101) // set by rpc_read_reply; Knots sends -9 or -1

#define RPC_MESSAGE_SIZE 160
struct rpc_reply {
    bool has_id; // the id is a number, stored in id
    uint64_t id;
    bool is_error;
    int64_t code;                   // error code; 0 if there is none
    char message[RPC_MESSAGE_SIZE]; // error text, from rpc_copy_safe; may be ""
    struct json_value result;       // if not is_error; may be null
};

// Copies a daemon's text for display: at most size - 1 bytes, on one line, and safe
// (base/text/text.h). Every text of a daemon that reaches a log, a message or a document passes
// through here.
void rpc_copy_safe(const char *text, char *out, size_t size);
// The same for a JSON value. Escapes are resolved if the text fits.
void rpc_read_message(struct json_value value, char out[RPC_MESSAGE_SIZE]);
// False if the value is no reply: not an object, or without result and error. `reply` is valid as
// long as the document.
bool rpc_read_reply(struct json_value value, struct rpc_reply *reply);

#define RPC_RULE_SIZE 32
// Reads the consensus rule that a daemon requires its callers to support. False if the error is
// another one.
bool rpc_read_rule(const struct rpc_reply *reply, char rule[RPC_RULE_SIZE]);
// True if this result of getnetworkinfo is from a daemon with blocksonly=1.
bool rpc_is_blocks_only(struct json_value network_info);

#endif
