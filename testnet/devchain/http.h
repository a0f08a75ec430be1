// The RPC over node/io/http/http_server: POST requests with a password, answers, and long polls.
#ifndef SHOAL_TESTNET_DEVCHAIN_HTTP_H
#define SHOAL_TESTNET_DEVCHAIN_HTTP_H

#include <stdbool.h>
#include <stdint.h>
#include "testnet/devchain/daemon.h"

struct http_options {
    const char *bind;     // address of this machine
    uint16_t port;        // 0: any free port
    const char *password; // "user:password"; NULL: no authentication
};

struct http;

// NULL if it cannot listen on the address.
struct http *http_open(struct daemon *daemon, const struct http_options *options);
void http_close(struct http *http);
// Runs the server for up to 100 ms.
void http_serve(struct http *http);
// True while an answer has not been sent completely.
bool http_is_answering(const struct http *http);
uint16_t http_port(const struct http *http);

#endif
