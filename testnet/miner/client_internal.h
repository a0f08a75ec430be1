// Shared by client.c and the two versions of Stratum, v1*.c and v2*.c.
#ifndef SHOAL_TESTNET_MINER_CLIENT_INTERNAL_H
#define SHOAL_TESTNET_MINER_CLIENT_INTERNAL_H

#include "testnet/miner/client.h"
#include "testnet/miner/v1.h"
#include "testnet/miner/v2.h"

// What a version of Stratum does for a client.
struct client_protocol {
    // Sends the first request.
    void (*begin)(struct miner_client *client, struct wall_time wall, int64_t now_us);
    // Wipes secrets after the connection.
    void (*end)(struct miner_client *client);
    // Handles and consumes all complete messages in the input. False: close the connection.
    bool (*receive)(struct miner_client *client, int64_t now_us);
    // Continues a login whose current step has been waiting for `waited_s` seconds.
    void (*wait)(struct miner_client *client, int64_t waited_s, int64_t now_us);
    // Sends a submission; `number` counts those of the channel from 1 on.
    void (*submit)(struct miner_client *client, const struct client_task *task, uint64_t number,
                   uint32_t nonce);
};

extern const struct client_protocol client_v1;
extern const struct client_protocol client_v2;

struct miner_client {
    const struct client_config *config;
    const struct miner_settings *settings;
    const struct client_protocol *protocol; // of the current or last connection
    const struct pool_address *pool;        // pool of the current or last connection
    size_t number;
    enum client_state state;
    char error[CLIENT_TEXT_MAX];
    bool wants_reconnect;
    uint32_t pause_s;
    struct buffer input;
    struct buffer output;
    int64_t step_us;     // start of the current login step
    int64_t received_us; // time of the last message from the pool
    struct v1 v1;
    struct v2 v2;

    struct device_channel *channels; // Stratum V1 uses the first one
    size_t channels_count;
    size_t next_channel; // the next one to get a task
};

// Stores the reason and returns false.
bool client_fail(struct miner_client *client, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void client_print(struct miner_client *client, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
// The pool asked to reconnect after a pause, perhaps to another host. Returns false.
bool client_redirect(struct miner_client *client, const char *host, uint64_t pause_s);
// The user of a channel; returns `out`.
const char *client_user(const struct miner_client *client, size_t channel,
                        char out[SETTINGS_USER_SIZE]);
// Takes ownership of the job and starts it, unless it exceeds the setting coinbase1_max.
void client_set_job(struct miner_client *client, size_t channel, struct device_job *job);

#endif
