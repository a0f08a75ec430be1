// JSON-RPC like bitcoind's: the legacy 1.0 form and, with "jsonrpc":"2.0", the newer one. Converts
// the text of a request to the text of the answer. Independent of HTTP except for the status code.
#ifndef SHOAL_TESTNET_DEVCHAIN_RPC_H
#define SHOAL_TESTNET_DEVCHAIN_RPC_H

#include <stddef.h>
#include "node/base/bytes.h"
#include "testnet/devchain/daemon.h"

#define RPC_BODY_MAX  (72u << 20) // the largest block of Bitcoin Cash, in hex
#define RPC_REPLY_MAX (256u << 20)

struct rpc_request {
    const char *body;
    size_t size;
    struct now arrived;
};

enum rpc_outcome {
    RPC_ANSWER,
    RPC_HOLD,    // retry this request after every other request, and periodically
    RPC_SILENCE, // deliberate fault: keep the connection open and never answer
};

struct rpc_response {
    unsigned http_status;
    const char *content_type;
    struct buffer body;          // initialised by the caller
    struct mono_time held_until; // with RPC_HOLD: retry it at this time, too; or MONO_NEVER
};

// Writes a body for RPC_ANSWER only. A long poll in a batch is not held.
enum rpc_outcome rpc_handle(struct daemon *daemon, const struct rpc_request *request,
                            struct now now, struct rpc_response *reply);

#endif
