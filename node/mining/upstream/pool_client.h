// One connection to a pool: a socket (client_stream.h) with the Stratum client (upstream.h). Used
// by pool_connection.c.
#ifndef SHOAL_NODE_MINING_UPSTREAM_POOL_CLIENT_H
#define SHOAL_NODE_MINING_UPSTREAM_POOL_CLIENT_H

#include "node/base/telemetry/log.h"
#include "node/config/values/pool_url.h"
#include "node/io/net/loop.h"
#include "stratum/client/upstream.h"

// Each pool is asked for all 24 bits of BIP 323, because a miner of Stratum V2 may roll them.
#define POOL_CLIENT_VERSION_MASK 0x1fffffe0u

struct pool_client;

// Events never come from inside a call of these functions, and may close the client.
struct pool_client_events {
    void (*job)(void *context, const struct upstream_job *job);
    void (*answered)(void *context, const struct upstream_answer *answer);
    // The pool asks for a new connection to its own host. `port` 0: the same. This connection stays
    // usable meanwhile.
    void (*reconnect)(void *context, uint16_t port, int64_t wait_ms);
    // The last event; the client still has to be closed.
    void (*ended)(void *context, enum upstream_end end, const struct error *error);
};

struct pool_client_options {
    struct net_loop *loop;
    struct log *log;
    const struct pool_url *pool;
    const char *user, *password;
    bool is_password_secret;                 // remove the password from the pool's messages
    uint32_t number;                         // of the connection (struct upstream_options)
    double difficulty_min, difficulty_asked; // as in struct upstream_options
};

// Copies options and events. nullptr if the thread that connects cannot start.
struct pool_client *pool_client_open(const struct pool_client_options *options,
                                     const struct pool_client_events *events, void *context);
void pool_client_close(struct pool_client *client); // accepts nullptr

// As upstream_submit. Call it only after the first job.
bool pool_client_submit(struct pool_client *client, const struct upstream_share *share);
// As upstream_suggest.
double pool_client_suggest(struct pool_client *client, double difficulty);

#endif
