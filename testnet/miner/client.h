// One connection to a pool as a state machine without sockets, clocks or threads: bytes in, bytes
// out, tasks and results in between. Stratum V1 and V2 differ only behind client_internal.h.
#ifndef SHOAL_TESTNET_MINER_CLIENT_H
#define SHOAL_TESTNET_MINER_CLIENT_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/time.h"
#include "testnet/miner/channel.h"
#include "testnet/miner/settings.h"

#define CLIENT_MESSAGE_MAX (256u << 10) // longest message from the pool, in bytes
#define CLIENT_OUTPUT_MAX  (1u << 20)   // limit of bytes waiting to be sent
#define CLIENT_TEXT_MAX    512

// Shared by all clients.
struct client_config {
    const struct miner_settings *settings;
    const struct env *env; // keys of Stratum V2
    struct stats *stats;
    // Prints a message of the client, or of the pool (reduced to printable ASCII).
    void (*print)(void *context, const char *text);
    void *context;
};

enum client_state {
    CLIENT_IDLE, // no connection
    CLIENT_LOGGING_IN,
    CLIENT_MINING,
    CLIENT_FAILED, // close the connection; see miner_client_error
};

struct miner_client;

// Borrows the config, which must outlive the client. `number` counts the clients from 0 and selects
// their users.
struct miner_client *miner_client_new(const struct client_config *config, size_t number);
void miner_client_free(struct miner_client *client);

// The connection to this pool is established: writes the first request to the output. Borrows the
// pool until miner_client_end. `wall` is for the pool's certificate.
void miner_client_begin(struct miner_client *client, const struct pool_address *pool,
                        struct wall_time wall, int64_t now_us);
// The connection is closed: unanswered requests will get no answer.
void miner_client_end(struct miner_client *client);
// False: close the connection.
bool miner_client_receive(struct miner_client *client, const void *data, size_t size,
                          int64_t now_us);
// Call it about once a second. False: close the connection, because the pool sends or reads
// nothing.
bool miner_client_tick(struct miner_client *client, int64_t now_us);
// Bytes to be sent; the caller consumes them.
struct buffer *miner_client_output(struct miner_client *client);

enum client_state miner_client_state(const struct miner_client *client);
// The reason why miner_client_receive or miner_client_tick returned false.
const char *miner_client_error(const struct miner_client *client);
// True if the pool asked to reconnect (client.reconnect), which is not a failure.
bool miner_client_wants_reconnect(const struct miner_client *client);
// Seconds to wait before the next connection, set by the pool, else 0.
uint32_t miner_client_pause_s(const struct miner_client *client);
// Number of unanswered submissions.
size_t miner_client_pending(const struct miner_client *client);
// True if logged in and with a job.
bool miner_client_has_work(const struct miner_client *client);
// What a device mines; `channel` counts from 0.
const struct device_channel *miner_client_channel(const struct miner_client *client,
                                                  size_t channel);
// Takes up to `count` new nonces; false if there is no work.
bool miner_client_take(struct miner_client *client, uint64_t count, struct client_task *task);
// Submits a result unless its job is outdated.
void miner_client_found(struct miner_client *client, const struct client_task *task,
                        const struct scan_hit *hit, int64_t now_us);

#endif
