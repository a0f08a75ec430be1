// Runs a daemon on an event loop: serves its RPC through node/io/http/server, with a password
// and long polls, and generates its transactions.
#ifndef SHOAL_TESTNET_DEVCHAIN_HTTP_H
#define SHOAL_TESTNET_DEVCHAIN_HTTP_H

#include <stdint.h>
#include "node/io/net/loop.h"
#include "testnet/devchain/daemon.h"

struct http_options {
    const char *bind;     // address of this machine
    uint16_t port;        // 0: any free port
    const char *password; // "user:password"; nullptr: no authentication
    int64_t tick_ms;      // interval at which traffic is created and long polls are checked
    // Called after each request, which may have changed the chain. May be nullptr.
    void (*requested)(void *context);
    void *context;
};

struct http;

// nullptr if it cannot listen on the address.
struct http *http_open(struct net_loop *loop, struct daemon *daemon,
                       const struct http_options *options);
void http_close(struct http *http);
// Checks the long polls in the next turn: the chain or the fault has changed without a request.
void http_wake(struct http *http);
// True while an answer has not been sent completely.
bool http_is_answering(const struct http *http);
uint16_t http_port(const struct http *http);

#endif
