// Stratum V1 of a client: v1.c sends requests, v1_receive.c handles the messages of the pool.
#ifndef SHOAL_TESTNET_MINER_V1_H
#define SHOAL_TESTNET_MINER_V1_H

#include <stddef.h>
#include <stdint.h>

#define V1_SESSION_MAX 64

struct miner_client;

// Ids of the client's requests; submissions use the following numbers.
enum v1_request {
    V1_REQUEST_CONFIGURE = 1,
    V1_REQUEST_SUBSCRIBE,
    V1_REQUEST_AUTHORIZE,
    V1_REQUEST_EXTRANONCE,
    V1_REQUEST_SUGGEST,
    V1_REQUEST_SUBMIT = 100,
};

enum v1_step { V1_CONFIGURING, V1_SUBSCRIBING, V1_AUTHORIZING, V1_MINING };

struct v1 {
    enum v1_step step;
    char session[V1_SESSION_MAX + 1]; // for resuming the session after a reconnect
};

// Enters this step of the login and sends its request.
void v1_enter(struct miner_client *client, enum v1_step step, int64_t now_us);
// Handles one line. False: close the connection.
bool v1_handle_line(struct miner_client *client, const char *line, size_t size, int64_t now_us);

#endif
