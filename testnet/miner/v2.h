// Stratum V2 of a client: v2.c does the handshake and sends requests, v2_receive.c handles the
// messages of the pool.
#ifndef SHOAL_TESTNET_MINER_V2_H
#define SHOAL_TESTNET_MINER_V2_H

#include "node/base/time.h"
#include "stratum/v2/message.h"
#include "testnet/miner/job.h"

#define V2_FUTURE_JOBS_MAX 8 // more replace the oldest

struct miner_client;

// The ids that the pool gave a channel, and the channel's jobs for the next block.
struct v2_device_channel {
    bool is_open;
    uint32_t id;
    uint32_t group_id;
    struct hash256 prev; // `prev` and `bits` apply to jobs for the current block
    uint32_t bits;
    uint32_t min_time;                                 // earliest time for shares of those jobs
    struct device_job future_jobs[V2_FUTURE_JOBS_MAX]; // oldest first
    size_t future_jobs_count;
};

struct v2 {
    bool has_keys;         // the handshake is complete
    struct wall_time wall; // when the connection began
    bool has_key;
    struct v2_key key; // for the next handshake
    struct v2_frame_cipher cipher;
    struct v2_frame_reader reader;
    struct v2_device_channel *channels; // as many as the client has
};

// Makes the key for the first handshake in advance, so that thousands of clients can connect at
// once as if each had a processor of its own.
void v2_prepare(struct miner_client *client);
// Requests all channels. False: close the connection.
bool v2_open_channels(struct miner_client *client);
// Handles one message. False: close the connection.
bool v2_handle_frame(struct miner_client *client, const struct v2_frame *frame);
void v2_channel_clear(struct v2_device_channel *channel);

#endif
